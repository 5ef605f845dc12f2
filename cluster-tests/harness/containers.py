"""A local cluster with containerd, for tests. Needs root and the packages of tools/setup.

with ContainerCluster(path_of_shoal, "mytest", nodes=2) as cluster:
    cluster.create(pod("web", "exec httpd -f -p 80", nodeName="n2"))
    address = cluster.wait_ready("web")["status"]["podIP"]
    print(cluster.output(pod("client", f"ping -c1 {address}")))
"""

import os
import signal
import subprocess

from harness.local_cluster import LocalCluster, inside, is_ready, output_of
from harness.programs import ROOT
from harness.waiting import PATIENCE_S, until

BUSYBOX = "local.test/busybox:1"
DEFAULT = "/api/v1/namespaces/default"
PODS = DEFAULT + "/pods"
IDLE = "trap exit TERM; sleep 9999 & wait"


def container(name, script=IDLE, **fields):
    return {"name": name, "image": BUSYBOX, "command": script and ["sh", "-c", script], **fields}


def pod(name, script=IDLE, app=None, **spec):
    """A pod whose container "app" runs a script. `app` and `spec` add or replace fields."""
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "labels": {"app": name}},
        "spec": {
            "containers": [container("app", script, **(app or {}))],
            "terminationGracePeriodSeconds": 1,
            **spec,
        },
    }


class ContainerCluster(LocalCluster):
    def __init__(self, program, name, nodes=1, flags=(), runtime="cri", workers=0, options=()):
        super().__init__(program, name, nodes, runtime, flags, ["--workers", workers, *options])

    def __enter__(self):
        signal.signal(signal.SIGTERM, lambda *_: os.kill(os.getpid(), signal.SIGINT))
        return self.up()

    def wait_until_usable(self):
        super().wait_until_usable()
        for node in self.nodes:
            until(
                f"{node} has no taints",
                lambda: not self.api.get(f"/api/v1/nodes/{node}")["spec"].get("taints"),
            )

    def run(self, *command, **options):
        return output_of(
            subprocess.run(
                command,
                capture_output=True,
                text=True,
                timeout=4 * PATIENCE_S,
                env=self.environment,
                check=False,
                **options,
            )
        )

    def kubectl(self, *words, node="n1", **options):
        """Runs kubectl against the API of one node and returns its output."""
        return self.run(
            ROOT / "tools/kubectl",
            "--kubeconfig",
            self.kubeconfig,
            "--cache-dir",
            self.folder / "kubectl",
            "--context",
            f"{self.name}-{node}",
            *words,
            **options,
        )

    def on_node(self, script, node="n1"):
        """Runs a shell script in the network and mount namespaces of a node. `ctr` works there."""
        return self.run(
            "nsenter", "-t", str(self.nodes[node]["guard_pid"]), "-m", "-n", "sh", "-c", script
        )

    def in_network(self, function, node="n1"):
        """Calls a function in the network namespace of a node. Its sockets stay in that
        namespace."""
        with inside(self.network(node)):
            return function()

    def start_node(self, node):
        self.shoal("start", "--node", node)
        until(f"{node} ready", lambda: self.serves(node))
        self.api.close()
        self.nodes = self.status()

    def three_voters(self):
        """Waits until three nodes vote. Returns their names, that of the leader last."""

        def roles():
            items = self.api.get("/apis/shoal.dev/v1alpha1/raftstatuses")["items"]
            return sorted(
                (item["status"].get("role", ""), item["metadata"]["name"]) for item in items
            )

        found = until(
            "three voters",
            roles,
            lambda all: [role for role, _ in all] == ["Follower", "Follower", "Leader"],
        )
        return [name for _, name in found]

    def create(self, manifest):
        """Creates a Pod, ConfigMap, Secret or Service in the namespace "default"."""
        return self.api.call("POST", f"{DEFAULT}/{manifest['kind'].lower()}s", manifest)

    def patch(self, path, patch):
        """`path` is the name of a pod, optionally followed by a subresource."""
        return self.api.call(
            "PATCH", f"{PODS}/{path}", patch, "application/strategic-merge-patch+json"
        )

    def delete_pods(self):
        self.api.call("DELETE", PODS)
        until("all pods deleted", lambda: self.api.get(PODS)["items"], lambda items: not items)

    def wait(self, name, accept):
        """Waits until accept(status) is true for a pod, and returns that status."""
        return until(f"pod {name}", lambda: self.api.get(f"{PODS}/{name}")["status"], accept)

    def wait_container(self, name, accept):
        """Like wait(), for the status of the pod's first container."""
        return self.wait(name, lambda status: accept(status["containerStatuses"][0]))[
            "containerStatuses"
        ][0]

    def wait_ready(self, name):
        self.wait(name, lambda status: is_ready({"status": status}))
        return self.api.get(f"{PODS}/{name}")

    def logs(self, name, query=""):
        return self.api.get(f"{PODS}/{name}/log?{query}")

    def wait_event(self, name, reason, text=""):
        def events():
            found = self.api.get(f"{DEFAULT}/events?fieldSelector=involvedObject.name%3D{name}")
            return [(each["reason"], each["message"]) for each in found["items"]]

        until(
            f"Event {reason}: {text}",
            events,
            lambda seen: any(r == reason and text in m for r, m in seen),
        )

    def output(self, manifest):
        """Runs a pod once and returns the log of its container "app"."""
        name = self.create({**manifest, "spec": {**manifest["spec"], "restartPolicy": "Never"}})[
            "metadata"
        ]["name"]
        self.wait_container(name, lambda status: status["state"]["terminated"])
        return self.logs(name, "container=app")
