"""CloudNativePG runs three instances of PostgreSQL, while a client on each node inserts rows.

The primary stays the primary when its node is cut off for 6 seconds. Then it moves to the leader's
node, so the death of that node causes a failover. No acknowledged row may be lost.
"""

import platform
import re
import socket
import struct
from datetime import datetime, timezone

from addon_cluster import SLOW_S, images
from go_modules import Module
from harness.containers import DEFAULT
from harness.waiting import until

CUT_S = 6
LIBRARY = "usr/lib/postgresql/15"
PROGRAMS = (
    "initdb",
    "pg_basebackup",
    "pg_controldata",
    "pg_ctl",
    "pg_isready",
    "pg_rewind",
    "postgres",
    "psql",
)
FILES = (
    *(f"{LIBRARY}/bin/{name}" for name in PROGRAMS),
    *(f"{LIBRARY}/lib/{name}.so" for name in ("dict_snowball", "libpqwalreceiver", "plpgsql")),
)
POSTGRES_IMAGE = {
    "packages": [
        "postgresql-15",
        "postgresql-client-15",
        "tzdata",
        "libpq5",
        "libicu72",
        "libldap-2.5-0",
        "libsasl2-2",
        "libxml2",
    ],
    "folders": [f"{LIBRARY}/bin", f"{LIBRARY}/lib"],
    "programs": {path: path for path in FILES},
    "data": ["usr/share/postgresql/15", "usr/share/zoneinfo"],
    "files": {
        "etc/passwd": "postgres:x:26:26::/var/lib/postgresql:/bin/sh\n",
        "etc/group": "postgres:x:26:\n",
    },
}

# Without synchronous replication, PostgreSQL itself would lose the last rows of a dead primary.
DATABASE = """
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: {name: db}
spec:
  instances: 3
  imageName: local.test/postgresql:15
  storage: {size: 1Gi}
  affinity: {podAntiAffinityType: required}
  postgresql: {synchronous: {method: any, number: 1}}
  bootstrap: {initdb: {postInitApplicationSQL: ["create table rows (id uuid)",
    "alter table rows owner to app"]}}
"""

WRITERS = """
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: writer}
spec:
  selector: {matchLabels: {app: writer}}
  template:
    metadata: {labels: {app: writer}}
    spec:
      containers:
      - name: writer
        image: local.test/postgresql:15
        env: [{name: URI, valueFrom: {secretKeyRef: {name: db-app, key: uri}}}]
        command:
        - sh
        - -c
        - |
          while sleep 1; do
            row=`cat /proc/sys/kernel/random/uuid`
            timeout 15 psql "$URI" --quiet --command "insert into rows values ('$row')" &&
              echo "acknowledged $row"
          done
"""
CLUSTER = "/apis/postgresql.cnpg.io/v1/namespaces/default/clusters/db"
OPERATOR = "cnpg-system", "app.kubernetes.io/name=cloudnative-pg"


def install(cluster):
    module = Module("github.com/cloudnative-pg/cloudnative-pg")
    version, architecture = (
        module.version.removeprefix("v"),
        images.ARCHITECTURES[platform.machine()],
    )
    links = dict.fromkeys(["manager", f"operator/manager_{architecture}"], "/bin/cloudnative-pg")
    cluster.add_image(
        "cloudnative-pg/cloudnative-pg",
        {"folders": ["operator"], "links": links},
        [module.program("cloudnative-pg", "/cmd/manager")],
        tag=version,
    )
    cluster.add_image("postgresql", POSTGRES_IMAGE, tag="15", Env=[f"PATH=/{LIBRARY}/bin:/bin"])
    # An operator on the primary's node would not notice the cut.
    of_operator, of_primary, _ = cluster.three_voters()
    cluster.apply_on(
        of_operator, (module.folder / f"releases/cnpg-{version}.yaml").read_text(), *OPERATOR
    )
    cluster.ready_pod(*OPERATOR)
    cluster.apply_on(of_primary, DATABASE, "default", "cnpg.io/cluster=db")
    wait_healthy(cluster)
    cluster.apply(WRITERS)


def wait_healthy(cluster):
    until(
        "three healthy instances",
        lambda: cluster.api.get(CLUSTER).get("status", {}),
        lambda status: (
            (status["phase"], status["readyInstances"]) == ("Cluster in healthy state", 3)
        ),
        2 * SLOW_S,
    )


def primary(cluster):
    return cluster.ready_pod("default", "cnpg.io/instanceRole=primary")


def query(cluster, sql):
    return cluster.kubectl(
        "exec",
        primary(cluster)["metadata"]["name"],
        "-c",
        "postgres",
        "--",
        "psql",
        "app",
        "-Atc",
        sql,
    ).split()


def acknowledged(cluster, node):
    """Reads the files of the log, because the API has no logs of a dead node."""
    logs = cluster.folder.glob(f"nodes/{node}/log/pods/default_writer-*/writer/*.log")
    return {row for log in logs for row in re.findall(r"acknowledged (\S{36})", log.read_text())}


def check(cluster, _word):
    for node, old in {node: acknowledged(cluster, node) for node in cluster.live}.items():
        until(
            f"the client on {node} inserts new rows",
            lambda: len(acknowledged(cluster, node) - old) >= 3,
            timeout_s=SLOW_S,
        )
    rows = set().union(*(acknowledged(cluster, node) for node in cluster.nodes))
    lost = rows - set(query(cluster, "select id from rows"))
    assert not lost, f"{len(lost)} of {len(rows)} acknowledged rows are lost"


def wait_until_operator_is_idle(cluster):
    """A request on an open connection would outlast the cut. A new connection fails after 2 s, and
    the operator has to decide."""
    operator = cluster.ready_pod(*OPERATOR)["status"]["podIP"]
    established = re.compile(f"{struct.unpack('=I', socket.inet_aton(operator))[0]:08X}:\\w+ 01 ")
    command = (
        "exec",
        primary(cluster)["metadata"]["name"],
        "-c",
        "postgres",
        "--",
        "sh",
        "-c",
        "sleep 1; cat /proc/net/tcp*",
    )
    until(
        "the operator has no connection to the primary",
        lambda: not established.search(cluster.kubectl(*command)),
    )


def survive_cut(cluster):
    def history():
        status = cluster.api.get(CLUSTER)["status"]
        return (
            status["targetPrimary"],
            status["targetPrimaryTimestamp"],
            query(cluster, "select extract(epoch from pg_postmaster_start_time())"),
        )

    before, node = history(), primary(cluster)["spec"]["nodeName"]
    wait_until_operator_is_idle(cluster)
    cluster.cut(node, CUT_S)
    until(
        f"{node} was declared dead",
        lambda: cluster.api.get(f"{DEFAULT}/events?fieldSelector=reason%3DNodeNotReady")["items"],
        lambda events: node in [each["involvedObject"]["name"] for each in events],
    )
    check(cluster, "cut")
    wait_healthy(cluster)
    assert (after := history()) == before, f"the cut has ended the primary: {before} became {after}"


def switch_over(cluster, node):
    """Does what `kubectl cnpg promote` does."""
    (name,) = (
        pod["metadata"]["name"]
        for pod in cluster.running_pods("default", "cnpg.io/podRole=instance")
        if pod["spec"]["nodeName"] == node
    )
    status = {
        "targetPrimary": name,
        "targetPrimaryTimestamp": datetime.now(timezone.utc).isoformat(),
        "phase": "Switchover in progress",
    }
    cluster.api.call(
        "PATCH", f"{CLUSTER}/status", {"status": status}, "application/merge-patch+json"
    )
    until(
        f"{name} is the primary",
        lambda: cluster.api.get(CLUSTER)["status"]["currentPrimary"] == name,
        timeout_s=SLOW_S,
    )
    wait_healthy(cluster)


def before_kill(cluster):
    survive_cut(cluster)
    switch_over(cluster, cluster.three_voters()[-1])
    check(cluster, "switchover")
    assert primary(cluster)["spec"]["nodeName"] == cluster.three_voters()[-1], (
        "the leader has changed, so its death would cause no failover"
    )
