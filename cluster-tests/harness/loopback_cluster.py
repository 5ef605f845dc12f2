"""Replicas and workers with the simulated runtime, each on its own loopback address. They need no
namespaces and no root."""

import contextlib
import os
import re
import signal
import tempfile

from harness.processes import Process
from harness.shoald_node import Node

# shoald derives the address ranges of simulated nodes from the third number of its own range. Each
# value covers this many.
NODES_PER_RANGE = 512


def total(metrics, series):
    """Returns the sum of the samples whose name and labels match the regular expression
    `series`."""
    return sum(
        float(value) for value in re.findall(rf"^{series}(?:{{.*}})? (\S+)$", metrics, re.MULTILINE)
    )


class Host(Process):
    """A running shoald. `nodes` are the names of its own Node and of those that it simulates."""

    def __init__(self, node, simulated_nodes):
        super().__init__(node.name, node.process.pid)
        self.node = node
        self.nodes = [node.name] + [
            f"{node.name}-sim-{number}" for number in range(simulated_nodes)
        ]

    def sent_bytes(self):
        """Returns the number of bytes that it has sent to other members. The program that saves
        backups is a client."""
        return total(self.metrics(), r'etcd_network_peer_sent_bytes_total\{To="(?!client/).*"\}')

    def received_bytes(self):
        return total(self.metrics(), "etcd_network_peer_received_bytes_total")

    def events(self, name):
        """Returns the rest of each line of its log that has this event."""
        return re.findall(rf"\bevent={name}\b ?(.*)", self.node.log.read_text(errors="replace"))

    def kill(self):
        self.node.end(signal.SIGKILL)


class Replica(Host):
    api = None

    def connect(self):
        """Sets `api`. Raises Refused or Unsure until the replica has registered its Node."""
        self.api = self.api or self.node.client()
        return self.api.get(f"/api/v1/nodes/{self.name}")

    def metrics(self):
        return self.api.get("/metrics")


class Worker(Host):
    def __init__(self, node, simulated_nodes, replicas):
        super().__init__(node, simulated_nodes)
        self.replicas = replicas

    def metrics(self):
        return self.replicas[0].api.get(f"/api/v1/nodes/{self.name}/proxy/metrics")


class LoopbackCluster(contextlib.ExitStack):
    """A context that kills its processes and deletes their files at its end. Remove a host from its
    list when you kill it."""

    def __init__(self, programs, prefix):
        super().__init__()
        self.program = os.path.join(programs, "shoald")
        self.folder = self.enter_context(tempfile.TemporaryDirectory(prefix=prefix))
        self.replicas, self.workers = [], []
        self.started = self.ranges = 0

    def _start(self, name, flags, simulated_nodes):
        self.started += 1
        node = Node(self.folder, name, f"127.201.{os.getpid() % 256}.{self.started}", self.program)
        self.callback(node.end, signal.SIGKILL)
        node.start(
            "--advertise",
            node.host,
            "--simulated-nodes",
            str(simulated_nodes),
            "--pod-cidr",
            f"10.244.{self.ranges}.0/24",
            *map(str, flags),
            *(self.replicas[0].node.join_flags() if self.replicas else ["--init"]),
            start_new_session=True,
        )  # like the nodes of `shoal up`
        self.ranges += 1 + simulated_nodes // NODES_PER_RANGE
        return node

    def add_replica(self, *flags, simulated_nodes=0):
        node = self._start(f"n{len(self.replicas) + 1}", flags, simulated_nodes)
        self.replicas.append(Replica(node, simulated_nodes))
        return self.replicas[-1]

    def add_worker(self, *flags, simulated_nodes=0):
        node = self._start(f"w{len(self.workers) + 1}", ("--worker", *flags), simulated_nodes)
        self.workers.append(Worker(node, simulated_nodes, self.replicas))
        return self.workers[-1]
