"""The code that the shoal and etcd clusters share: commands, network namespaces, processes and the
writer."""

import contextlib
import mmap
import os
import signal
import socket
import subprocess
import tempfile
import time

from harness.local_cluster import inside
from harness.waiting import until

NOWHERE = "02:00:00:00:00:01"  # an unused MAC address; frames sent to it are dropped silently
FIRST_WRITES = 50  # writes that must be acknowledged before a fault begins
STEADY_S, STEADY_WRITES = 0.25, 20


class Broken(AssertionError):
    """The benchmark itself has failed, so the trial is invalid. Failures in the package harness
    have the same base."""


def now_ns():
    return time.clock_gettime_ns(time.CLOCK_MONOTONIC)


def run(*words, check=True):
    done = subprocess.run(
        [str(word) for word in words],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        check=False,
    )
    if check and done.returncode:
        raise Broken(f"{' '.join(map(str, words))}: {done.stderr.strip()[-500:]}")
    return done.stdout


def connect(namespace, host, port, timeout_s=2):
    with inside(f"/run/netns/{namespace}"):
        return socket.create_connection((host, port), timeout=timeout_s)


def signal_all(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


class Network:
    """Nodes on one bridge. Each node has a namespace with eth0, and a port in the namespace of the
    switch."""

    def __init__(self, switch, namespaces, ports, addresses):
        self.switch = switch  # namespace of the bridge br0 and of the writer
        self.namespaces, self.ports, self.addresses = namespaces, ports, addresses  # by node

    def unplug(self, node):
        """Detaches the node's port from the bridge. Its link stays up, so packets are dropped
        silently."""
        run("ip", "-n", self.switch, "link", "set", self.ports[node], "nomaster")

    def plug(self, node):
        run("ip", "-n", self.switch, "link", "set", self.ports[node], "master", "br0")

    def cut(self, pairs):
        """Silently drops the packets between each pair of nodes. The writer still reaches all
        nodes."""
        lines = {}
        for one, other in pairs:
            lines.setdefault(one, []).append(self.addresses[other])
            lines.setdefault(other, []).append(self.addresses[one])
        for node, gone in lines.items():
            self.batch(
                node, [f"neigh replace {to} lladdr {NOWHERE} nud permanent dev eth0" for to in gone]
            )

    def mend_pair(self, one, other):
        for node, to in ((one, other), (other, one)):
            self.batch(node, [f"neigh del {self.addresses[to]} dev eth0"])

    def mend(self):
        for node in self.namespaces:
            others = [to for name, to in self.addresses.items() if name != node]
            self.batch(node, [f"neigh del {to} dev eth0" for to in others], check=False)

    def batch(self, node, lines, check=True):
        done = subprocess.run(
            ["ip", "-force", "-n", self.namespaces[node], "-batch", "-"],
            input="\n".join(lines),
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            check=False,
        )
        if check and done.returncode:
            raise Broken(f"ip in {node}: {done.stderr.strip()}")


class Writer:
    """A running outage-writer process. It tries its targets in order."""

    def __init__(self, program, switch, words):
        with tempfile.NamedTemporaryFile() as file:
            file.write(bytes(8))
            file.flush()
            self.count = mmap.mmap(file.fileno(), 8)
            command = ["ip", "netns", "exec", switch, program, "--progress", file.name, *words]
            self.start(command)
            until("the first writes", lambda: self.acknowledged() >= FIRST_WRITES, timeout_s=15)

    def start(self, command):
        self.process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )

    def acknowledged(self):
        return int.from_bytes(self.count[:8], "little")

    def wait_resumed(self, seconds_max):
        """Waits until writes are acknowledged steadily. Returns False after `seconds_max`."""
        deadline = time.monotonic() + seconds_max
        while time.monotonic() < deadline:
            before = self.acknowledged()
            time.sleep(STEADY_S)
            if self.process.poll() is not None:
                raise Broken("the writer ended")
            if self.acknowledged() - before >= STEADY_WRITES:
                return True
        return False

    def stop(self):
        """Stops the writer. Returns its writes as (number, start, end, revision or None), and its
        connections as (start, end)."""
        text, _ = self.process.communicate()
        if self.process.returncode:
            raise Broken("the writer failed")
        writes, connections = [], []
        for line in text.splitlines():
            word, *numbers = line.split()
            numbers = list(map(int, numbers))
            if word == "w":
                number, start, end, status, revision = numbers
                writes.append((number, start, end, revision if 200 <= status < 300 else None))
            else:
                connections.append((numbers[1], numbers[2]))
        return writes, connections

    def kill(self):
        if self.process.poll() is None:
            self.process.send_signal(signal.SIGKILL)
            self.process.communicate()
