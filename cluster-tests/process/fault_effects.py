"""Injects faults into a local cluster, and reads their effects from the kernel, without asking
shoald."""

import contextlib
import os
import pathlib
import socket
import struct

from harness.containers import PODS, is_ready, pod
from harness.local_cluster import inside
from harness.waiting import until

FAULTS = "/apis/shoal.dev/v1alpha1/faults"
CGROUPS = pathlib.Path("/sys/fs/cgroup")
PROGRAMS = {"shoald": "shoald", "guard": "shoal-guard", "containerd": "containerd"}
NETLINK_NETFILTER, NFPROTO_INET, GET_TABLES, GET_ELEMENTS = 12, 1, 0xA01, 0xA0D


def inject(api, name, **spec):
    return api.call(
        "POST",
        FAULTS,
        {
            "apiVersion": "shoal.dev/v1alpha1",
            "kind": "Fault",
            "metadata": {"name": name},
            "spec": spec,
        },
    )


def create_pod(api, name, node, memory="64Mi", **spec):
    """Creates a pod that does nothing."""
    api.call(
        "POST",
        PODS,
        pod(name, app={"resources": {"limits": {"memory": memory}}}, nodeName=node, **spec),
    )


def text_of(path):
    """Returns an empty text if the process or cgroup is gone."""
    try:
        with open(path) as file:
            return file.read()
    except OSError:
        return ""


def processes_in(cgroup):
    """Returns (start time, pid, program, state, parent) of the live processes below a cgroup, the
    oldest first."""
    found = []
    for folder, _, _ in os.walk(cgroup):
        for pid in text_of(f"{folder}/cgroup.procs").split():
            head, _, rest = text_of(f"/proc/{pid}/stat").rpartition(")")
            fields = rest.split()
            if fields and fields[0] not in "ZX":
                found.append(
                    (int(fields[19]), int(pid), head.partition("(")[2], fields[0], int(fields[1]))
                )
    return sorted(found)


def hierarchy(controller):
    return CGROUPS / controller if (CGROUPS / controller).exists() else CGROUPS


def is_frozen(cgroup):
    """Whether this cgroup itself was told to freeze. `cgroup` is relative to the root."""
    folder = hierarchy("freezer") / cgroup
    return "1\n" in (text_of(folder / "freezer.self_freezing"), text_of(folder / "cgroup.freeze"))


class PacketFilter:
    """The nftables of a network namespace. Running nft would be too slow for polling."""

    def __init__(self, network):
        with inside(network):
            self.link = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER)

    def close(self):
        self.link.close()

    def _dump(self, kind, *texts):
        """Sends the texts as attributes 1, 2, ... Returns the attributes of each answer by type."""
        body = struct.pack("BBH", NFPROTO_INET, 0, 0)
        for number, text in enumerate(texts, 1):
            body += struct.pack("HH", len(text) + 5, number) + text + bytes(4 - len(text) % 4)
        self.link.send(struct.pack("IHHII", len(body) + 16, kind, 0x301, 0, 0) + body)
        answers = []
        while True:
            data = self.link.recv(65536)
            while data:
                size, kind = struct.unpack_from("IH", data)
                if kind in (2, 3):  # an error, or the end
                    return answers
                rest, data = data[20:size], data[size + 3 & ~3 :]
                answers.append({})
                while rest:
                    size, number = struct.unpack_from("HH", rest)
                    answers[-1][number & 0x3FFF], rest = rest[4:size], rest[size + 3 & ~3 :]

    def tables(self):
        names = [table[1].rstrip(b"\0") for table in self._dump(GET_TABLES)]
        return [name for name in names if name.startswith(b"shoal-fault-")]

    def is_dropping(self):
        return any(
            answer.get(3)
            for name in self.tables()
            for answer in self._dump(GET_ELEMENTS, name, b"active")
        )


class NodeState:
    def __init__(self, cluster, name):
        self.name, self.cgroup = name, f"shoal/{cluster.name}/{name}"
        self.filter = PacketFilter(cluster.network(name))

    def processes(self):
        """Returns {"shoald": (pid, state), ...}. A child has the name of its parent for a moment,
        so the oldest counts."""
        all = processes_in(hierarchy("pids") / self.cgroup / "daemon")[::-1]
        return {
            name: (pid, state)
            for name, program in PROGRAMS.items()
            for _, pid, its, state, _ in all
            if its == program
        }

    def pid(self, process):
        return self.processes().get(process, (0, ""))[0]

    def is_stopped(self, process):
        return self.processes().get(process, (0, ""))[1] == "T"

    def pods_are_frozen(self):
        return is_frozen(f"{self.cgroup}/kubepods")

    def has_frozen_or_stressed_pod(self):
        root = hierarchy("pids")
        pods = root / self.cgroup / "kubepods"
        return any(
            is_frozen(os.path.relpath(folder, root)) for folder, _, _ in os.walk(pods)
        ) or any(program == "shoal-stress" for _, _, program, _, _ in processes_in(pods))


class PodState:
    """Waits until the pod is ready."""

    def __init__(self, api, node, name):
        found = until(f"{name} is ready", lambda: api.get(f"{PODS}/{name}"), is_ready)
        self.name, self.ip = name, found["status"]["podIP"]
        self.cgroup = f"{node.cgroup}/kubepods/burstable/pod{found['metadata']['uid']}"
        self.network = f"/proc/{self.processes()[0][1]}/ns/net"
        self.filter = PacketFilter(self.network)

    def processes(self):
        return processes_in(hierarchy("pids") / self.cgroup)

    def stress_pids(self):
        return [pid for _, pid, program, _, _ in self.processes() if program == "shoal-stress"]

    def is_frozen(self):
        return is_frozen(self.cgroup)


def connects(network, address, port):
    """Returns whether a TCP packet gets an answer, which may be a refusal."""
    with inside(network), socket.socket() as link:
        link.settimeout(0.2)
        with contextlib.suppress(ConnectionRefusedError):
            try:
                link.connect((address, port))
            except TimeoutError:
                return False
        return True


def sends_dns(network):
    with inside(network), socket.socket(type=socket.SOCK_DGRAM) as link:
        try:
            return link.sendto(b"query", ("127.0.0.1", 53)) > 0
        except PermissionError:
            return False
