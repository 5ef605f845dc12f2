"""A local cluster with the process runtime, for tests that act from inside its nodes and pods."""

import contextlib
import os
import signal
import subprocess

from harness.local_cluster import LocalCluster, inside
from harness.processes import pids_of
from harness.waiting import until

CORE = "/api/v1/namespaces/default"
SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
NETWORKING = "/apis/networking.k8s.io/v1/namespaces/default"


class PodCluster(LocalCluster):
    up_options = ()

    def __init__(self, program, name, nodes, flags=(), workers=0):
        if os.geteuid() != 0:
            raise AssertionError("network namespaces need root")
        super().__init__(
            program, name, nodes, "process", flags, ["--workers", workers, *self.up_options]
        )
        self.up()
        # By name: the namespaces of the nodes, of the switch between them, and of started pods.
        self.networks = {each: self.network(each) for each in [*self.nodes, "switch"]}
        self.ips = {each: node["address"] for each, node in self.nodes.items()}
        self.ips["switch"] = self.ips["n1"].rsplit(".", 1)[0] + ".1"

    def run(self, place, *command, check=True):
        with inside(self.networks[place]):
            return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=check).stdout

    def pids_of_node(self, node):
        return pids_of(self.data_dir(node))

    def processes(self, node):
        """The process IDs of the node's guard and of its shoald."""

        def find():
            pids = {}
            for pid in self.pids_of_node(node):
                with contextlib.suppress(OSError), open(f"/proc/{pid}/stat") as file:
                    _, name, _, parent = file.read().split()[:4]
                    pids[pid] = name, int(parent)
            return next(
                (
                    (parent, pid)
                    for pid, (name, parent) in pids.items()
                    if name == "(shoald)" and pids.get(parent, [""])[0] == "(shoal-guard)"
                ),
                None,
            )

        return until(f"{node} runs below its guard", find)

    @contextlib.contextmanager
    def without_shoald(self, node):
        """Kills shoald, and delays its restart until the end of the block."""
        guard, shoald = self.processes(node)
        os.kill(guard, signal.SIGSTOP)
        try:
            os.kill(shoald, signal.SIGKILL)
            until(
                "all threads have ended",
                lambda: os.listdir(f"/proc/{shoald}/task") == [str(shoald)],
            )
            yield
        finally:
            os.kill(guard, signal.SIGCONT)

    def create(self, collection, name, spec, **metadata):
        return self.api.call(
            "POST", collection, {"metadata": {"name": name, **metadata}, "spec": spec}
        )

    def patch(self, path, change):
        return self.api.call("PATCH", path, change, "application/merge-patch+json")

    def wait_for_event(self, name, text):
        until(
            f"{name} has the Event '{text}'",
            lambda: any(
                event["involvedObject"]["name"] == name
                and text in f"{event['reason']}: {event['message']}"
                for event in self.api.get(f"{CORE}/events")["items"]
            ),
        )

    def start_pod(self, name, node, labels, ports=(), **spec):
        """Starts a pod that does nothing. Tests open their own sockets in its namespace."""
        word = f"{self.name}-{name}"
        container = {
            "name": "main",
            "image": "none",
            "command": ["sh", "-c", "sleep 3600; :", word],
            "ports": ports,
        }
        self.create(
            f"{CORE}/pods",
            name,
            {"nodeName": node, "containers": [container], **spec},
            labels=labels,
        )
        path = f"{CORE}/pods/{name}"
        until(f"{name} runs", lambda: self.api.get(path)["status"]["phase"] == "Running")
        self.ips[name] = self.api.get(path)["status"]["podIP"]
        self.networks[name] = f"/proc/{min(until(word, lambda: pids_of(word)))}/ns/net"
