"""A cluster of `shoal up`.

with LocalCluster(path_of_shoal, "mytest", nodes=3) as cluster:
    cluster.shoal("kill", "--node", cluster.leader()["name"])
"""

import contextlib
import ctypes
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

from harness.api import AUTOMATIC, Api, Refused, Unsure, tls_of
from harness.processes import Process
from harness.waiting import PATIENCE_S, CommandFailed, until

API_PORT, PEER_PORT = 6443, 6444  # inside the network namespace of each node
LIBC = ctypes.CDLL(None, use_errno=True)
# The guard and the supervisors repair these failures, so only the logs show them. No fault may
# cause one.
CRASH = re.compile(
    r"event=check_failed|broken invariant at |signal=SIG(SEGV|ABRT|BUS|ILL|FPE)|terminate called|"
    r'event=child_died .*reason="signal (4|6|7|8|11)"|'
    r"Assertion '.*' failed|(ERROR|WARNING|FATAL): \w+Sanitizer|:\d+: runtime error: "
)
CRASHES_SHOWN = 20


class Crashed(Exception):
    """A process of a node has crashed, or an actor has broken an invariant."""


@contextlib.contextmanager
def inside(network):
    """Sockets and processes that this thread creates meanwhile belong to the network namespace."""

    def enter(file):
        if LIBC.setns(file.fileno(), 0) != 0:
            raise RuntimeError(f"cannot enter {file.name}: {os.strerror(ctypes.get_errno())}")

    with open("/proc/thread-self/ns/net") as own, open(network) as other:
        enter(other)
        try:
            yield
        finally:
            enter(own)


class LocalCluster:
    """The cluster runs between up() and down(), or within a `with`.

    `flags` are passed to every shoald, and `options` to `shoal up`. The name of a private cluster
    is `name` (at most 12 characters) with the ID of this process, and only commands with its
    `environment` find it. Other clusters keep their name, so that users can run `shoal` on them;
    up() replaces one that an earlier run has left behind."""

    def __init__(
        self, program, name, nodes=3, runtime="simulated", flags=(), options=(), private=True
    ):
        self.program, self.private = os.path.abspath(program), private
        self.name = f"{name}-{os.getpid()}" if private else name
        self.environment = dict(os.environ)
        self._words = [
            "--nodes",
            nodes,
            "--runtime",
            runtime,
            "--timeout",
            PATIENCE_S,
            "--json",
            *options,
            "--",
            *flags,
        ]

    def __enter__(self):
        return self.up()

    def __exit__(self, *_):
        self.down()

    def up(self):
        """Starts the cluster. Sets `messages`, the standard error of `shoal up`, and the same
        attributes as attach()."""
        if self.private:
            self.environment["SHOAL_LOCAL_STATE"] = tempfile.mkdtemp(prefix="shoal-test-")
        else:
            self.attempt("down")
        try:
            for _ in range(5):  # another test may choose the same ports at this moment
                done = self.attempt("up", *self._words)
                if "Address already in use" not in done.stderr:
                    break
            self.messages = done.stderr
            self._read(output_of(done))
            self.wait_until_usable()
        except BaseException:
            self.down()
            raise
        return self

    def attach(self):
        """Uses a cluster that another process has started, and that is not private. Sets
        `kubeconfig`, `folder`, `tls`, `nodes` (by name) and `api` (a client of n1)."""
        self._read(self.attempt("status", "--wait", "0s", "-o", "json").stdout)
        return self

    def _read(self, description):
        cluster = json.loads(description)
        self.kubeconfig = cluster["kubeconfig"]
        self.folder = pathlib.Path(self.kubeconfig).parent
        self.nodes = {node["name"]: node for node in cluster["nodes"]}
        self.tls = tls_of(self.kubeconfig)
        self.api = self.client("n1", timeout_s=60)

    def wait_until_usable(self):
        """`shoal up` waits only for the API. Pods also need their service account, and nodes that
        have registered."""
        if "--api-only" in self._words:
            return
        until(
            "the default service account",
            lambda: self.api.get("/api/v1/namespaces/default/serviceaccounts/default"),
        )
        for node in self.nodes:
            until(
                f"{node} is ready",
                lambda: self.api.get(f"/api/v1/nodes/{node}"),
                lambda found: (
                    is_ready(found)
                    and not any(
                        taint["key"].endswith("/not-ready")
                        for taint in found["spec"].get("taints", [])
                    )
                ),
            )

    def down(self):
        """Removes the cluster. Then raises Crashed if its logs showed a crash."""
        try:
            crashes = self.crashes()
        finally:
            if hasattr(self, "api"):
                self.api.close()
            self.shoal("down")
            if self.private:
                shutil.rmtree(self.environment["SHOAL_LOCAL_STATE"], ignore_errors=True)
        if crashes:
            raise Crashed(
                "\n".join(
                    [f"the logs of the cluster {self.name} show a crash:", *crashes[:CRASHES_SHOWN]]
                )
            )

    def log_files(self):
        return sorted(self.folder.glob("nodes/*/*.log")) if hasattr(self, "folder") else []

    def copy_logs(self, folder):
        for log in self.log_files():
            shutil.copy(log, f"{folder}/{log.parent.name}-{log.name}")

    def crashes(self):
        """Returns the lines of the logs that show a crash."""
        return [
            f"{log.parent.name}/{log.name}: {line}"
            for log in self.log_files()
            for line in log.read_text(errors="replace").splitlines()
            if CRASH.search(line)
        ]

    def command(self, verb, *words):
        """Returns the command line of `shoal VERB` for this cluster. Tests watch the recovery from
        a kill themselves."""
        if verb == "kill" and "--wait" not in words:
            words += ("--wait", 0)
        return [self.program, verb, "--name", self.name, *map(str, words)]

    def attempt(self, verb, *words):
        """Runs `shoal VERB`, which may fail, and returns the CompletedProcess."""
        return subprocess.run(
            self.command(verb, *words),
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=4 * PATIENCE_S,
            check=False,
        )

    def shoal(self, verb, *words):
        """Runs `shoal VERB`, which must succeed, and returns its output."""
        return output_of(self.attempt(verb, *words))

    def status(self):
        """Returns the nodes of `shoal status` by name. No node leads during an election."""
        return {
            node["name"]: node
            for node in json.loads(self.attempt("status", "--wait", "0s", "-o", "json").stdout)[
                "nodes"
            ]
        }

    def leader(self):
        """Waits until a node leads, and returns its status."""
        return until(
            "a node leads",
            lambda: [node for node in self.status().values() if node["leader"]],
            every_s=0.2,
        )[0]

    def client(self, node, timeout_s=AUTOMATIC):
        return Api(self.nodes[node]["api"], self.tls, timeout_s)

    def failover_client(self, timeout_s=5):
        """Returns a client of the kubeconfig's first address, which forwards each connection to a
        live node."""
        server = re.search(r"\bserver: (\S+)", pathlib.Path(self.kubeconfig).read_text()).group(1)
        return Api(server, self.tls, timeout_s)

    def serves(self, node):
        """Returns whether a node answers that it is ready."""
        with (
            contextlib.suppress(Refused, Unsure),
            contextlib.closing(self.client(node, 5)) as client,
        ):
            return bool(client.get("/readyz"))
        return False

    def servers(self):
        """Returns the shoald processes that up() has started."""
        return [Process(name, node["pid"]) for name, node in self.nodes.items()]

    def data_dir(self, node):
        return f"{self.folder}/nodes/{node}/data"

    def network(self, place):
        """Returns the network namespace of a node, or of the "switch" between the nodes."""
        return f"/run/netns/shoal-{self.name}-{place}"


def is_ready(pod_or_node):
    return any(
        each["type"] == "Ready" and each["status"] == "True"
        for each in pod_or_node["status"].get("conditions", [])
    )


def output_of(done):
    """Returns the output of a CompletedProcess. Raises CommandFailed if it has failed."""
    if done.returncode != 0:
        raise CommandFailed(
            f"{' '.join(map(str, done.args))}: exit code {done.returncode}\n{done.stderr}"
        )
    return done.stdout
