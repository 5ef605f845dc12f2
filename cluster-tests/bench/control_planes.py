"""shoal and the control plane of Kubernetes behind one interface, on loopback addresses.

A *member* is what one machine would run. Both systems sync their writes, and authorize with
RBAC."""

import contextlib
import json
import pathlib
import re
import socket
import ssl
import subprocess
import sys
import tempfile
import urllib.request

from harness.api import AUTOMATIC, Api
from harness.processes import Process
from harness.programs import ROOT
from harness.shoald_node import PEERS, Node, free_port
from harness.waiting import until
from samples import NAMESPACE

sys.path.append(str(ROOT / "cluster-tests/clients"))
from recording import reference
from recording.client import TOKENS
from recording.node import write_credentials

CONTROLLERS = ("kube-controller-manager", "kube-scheduler")
# The default rate limits would allow only 20 pods a second.
NO_RATE_LIMIT = ("--kube-api-qps=10000", "--kube-api-burst=10000")


def version_of(program):
    return re.search(r"\d+\.\d+\.\d+", subprocess.check_output([program, "--version"], text=True))[
        0
    ]


def listens(url):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", int(url.rpartition(":")[2]))) == 0


class ControlPlane(contextlib.ExitStack):
    """A context that kills its processes and deletes their files at its end. Members are numbered
    from 0."""

    def __init__(self, programs, size):
        super().__init__()
        self.programs, self.members = pathlib.Path(programs), range(size)
        self.folder = pathlib.Path(
            self.enter_context(tempfile.TemporaryDirectory(prefix="shoal-comparison-"))
        )
        self.tokens, self.key = write_credentials(self.folder)
        self.processes = {member: [] for member in self.members}
        self.tls = ssl._create_unverified_context()

    def spawn(self, member, command):
        log = self.folder / f"{pathlib.Path(command[0]).name}-{member}.log"
        self.processes[member].append(reference.spawn(command, log, self, fast=False))

    def client(self, member=0, timeout_s=AUTOMATIC):
        return self.enter_context(
            contextlib.closing(Api(self.url(member), self.tls, timeout_s, TOKENS["admin"]))
        )

    def start(self):
        """Starts all members, and waits until each serves the API."""
        for member in self.members:
            self.start_member(member)
        self.wait_until_ready()

    def wait_until_ready(self):
        for api in map(self.client, self.members):
            until(f"{self.name} is ready", lambda: api.get("/readyz") and api.get(NAMESPACE))

    def start_controllers(self):
        """Returns when the controllers work."""
        api = self.client()
        until(
            "the default service account", lambda: api.get(NAMESPACE + "/serviceaccounts/default")
        )

    def restart(self, member):
        for process in self.processes[member]:
            process.kill()
            process.wait()
        self.processes[member] = []
        self.start_member(member)
        self.wait_until_ready()

    def leader(self):
        return until(
            "a member leads",
            lambda: [
                member
                for member in self.members
                if "\netcd_server_is_leader 1" in self.store_metrics(member)
            ],
        )[0]

    def resident_mb(self):
        return sum(
            Process(self.name, each.pid).resident_mb()
            for member in self.processes.values()
            for each in member
        )


class Shoal(ControlPlane):
    name = "shoal"

    def __init__(self, programs, size):
        super().__init__(programs, size)
        self.nodes = [
            Node(self.folder, f"n{member}", program=self.programs / "shoald")
            for member in self.members
        ]

    def version(self):
        return f"shoal {version_of(self.programs / 'shoald')}"

    def url(self, member):
        return f"https://127.0.0.1:{self.nodes[member].api_port}"

    def start_member(self, member):
        joining = self.nodes[0].join_flags() if member else ["--init"]
        self.spawn(member, self.nodes[member].command("--token-auth-file", self.tokens, *joining))

    def wait_until_ready(self):
        super().wait_until_ready()
        api = self.client()
        until(
            "all nodes vote",
            lambda: [peer["status"]["role"] for peer in api.get(PEERS)["items"]],
            lambda roles: roles.count("Voter") == len(self.members) - 1 and "Leader" in roles,
        )

    def store_metrics(self, member):
        return self.client(member).get("/metrics")


class Kubernetes(ControlPlane):
    """Each kube-apiserver uses the etcd of its member, as with kubeadm."""

    name = "Kubernetes"

    def __init__(self, programs, size):
        super().__init__(programs, size)
        self.ports = [free_port() for _ in self.members]
        self.stores, self.peers = (
            [f"http://127.0.0.1:{free_port()}" for _ in self.members] for _ in range(2)
        )

    @staticmethod
    def build():
        return reference.build(optimized=True, commands=CONTROLLERS)

    def version(self):
        return (
            f"Kubernetes {version_of(self.programs / 'kube-apiserver')} with etcd "
            f"{version_of(self.programs / 'etcd')}"
        )

    def url(self, member):
        return f"https://127.0.0.1:{self.ports[member]}"

    def start_member(self, member):
        store, peer = self.stores[member], self.peers[member]
        self.spawn(
            member,
            [
                self.programs / "etcd",
                f"--name=m{member}",
                f"--data-dir={self.folder}/etcd-{member}",
                f"--listen-client-urls={store}",
                f"--advertise-client-urls={store}",
                f"--listen-peer-urls={peer}",
                f"--initial-advertise-peer-urls={peer}",
                "--initial-cluster="
                + ",".join(f"m{each}={url}" for each, url in enumerate(self.peers)),
            ],
        )
        until("etcd listens", lambda: listens(store))  # otherwise kube-apiserver would back off
        self.spawn(
            member,
            [
                self.programs / "kube-apiserver",
                *reference.server_flags(
                    store,
                    self.ports[member],
                    self.folder / f"certificates-{member}",
                    self.tokens,
                    self.key,
                ),
            ],
        )

    def start_controllers(self):
        kubeconfig = self.folder / "kubeconfig"
        kubeconfig.write_text(
            json.dumps(
                {
                    "apiVersion": "v1",
                    "kind": "Config",
                    "current-context": "bench",
                    "clusters": [
                        {
                            "name": "bench",
                            "cluster": {"server": self.url(0), "insecure-skip-tls-verify": True},
                        }
                    ],
                    "users": [{"name": "bench", "user": {"token": TOKENS["admin"]}}],
                    "contexts": [
                        {"name": "bench", "context": {"cluster": "bench", "user": "bench"}}
                    ],
                }
            )
        )
        flags = [
            f"--kubeconfig={kubeconfig}",
            "--secure-port=0",
            "--leader-elect=false",
            *NO_RATE_LIMIT,
        ]
        self.spawn(0, [self.programs / "kube-scheduler", *flags])
        self.spawn(
            0, [self.programs / "kube-controller-manager", *flags, "--node-monitor-grace-period=1h"]
        )  # no kubelet sends heartbeats
        super().start_controllers()

    def store_metrics(self, member):
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(self.stores[member] + "/metrics", timeout=10) as answer:
            return answer.read().decode()
