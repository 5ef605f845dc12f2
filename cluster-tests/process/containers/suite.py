"""Runs the tests of one file on one node, and then checks that their pods have left nothing behind.

python3 fields_test.py PATH_OF_SHOAL [arguments of unittest]
"""

import contextlib
import glob
import select
import subprocess
import sys
import unittest

from harness.containers import ContainerCluster
from harness.processes import pids_of
from harness.programs import ROOT
from harness.waiting import killed_if_late, until

# Each command prints one line for each thing that belongs to a pod. One shim without processes does
# not count: containerd itself can lose one when it deletes a task (a known race), and CRI does not
# show it.
REMAINS = """
ctr -n k8s.io containers ls -q
find /run/netns /var/lib/kubelet/pods /var/log/pods /var/log/containers -mindepth 1 -prune 2>&-
grep -E '/var/lib/kubelet/|/run/containerd/|/run/netns/cni' /proc/mounts
find /sys/fs/cgroup -path '*/{cgroup}/kubepods/*' -type d ! -name burstable ! -name besteffort ! \
    -name lease-bound -prune
ls {data}/pod-addresses/shoal | grep '^[0-9]'
ip -o link | grep ': veth'
iptables -t nat -S | grep CNI-DN-
shims=$(pgrep -d , --ns $$ --nslist net containerd-shim)
[ -z "$shims" ] || ! {{ echo "$shims" | grep -q , || pgrep -P "$shims" >/dev/null; }} ||
  ps -o pid=,args= -p "$shims"
true
"""


class ContainerTest(unittest.TestCase):
    cluster = None
    maxDiff = None

    @classmethod
    def data(cls):
        return cls.cluster.folder / "nodes/n1/data"

    @classmethod
    def pods_folder(cls, node="n1"):
        """Returns the folder that the node sees as /var/lib/kubelet/pods, without the mounts below
        it."""
        return cls.cluster.folder / "nodes" / node / "kubelet/pods"

    @classmethod
    def remains(cls):
        return cls.cluster.on_node(
            REMAINS.format(data=cls.data(), cgroup=cls.cluster.nodes["n1"]["cgroup"])
        ).strip()

    @classmethod
    def tearDownClass(cls):
        cls.cluster.delete_pods()
        until("nothing left of the pods", cls.remains, lambda text: not text)

    def program(self, name, argument):
        """Returns the PID of a program of this cluster and that of its parent."""
        for pid in pids_of(str(argument)):
            with (
                contextlib.suppress(OSError),
                open(f"/proc/{pid}/stat") as file,
            ):  # a short-lived child may have ended
                fields = file.read().split()
                if fields[1] == f"({name})":
                    return pid, int(fields[3])
        self.fail(f"{name} is not running")

    def containerd(self):
        return self.program("containerd", self.cluster.folder / "nodes/n1/containerd.toml")

    def waiting(self, name, reason):
        """Waits until the first container is waiting for this reason, and returns the message."""
        status = self.cluster.wait_container(
            name, lambda c: c["state"]["waiting"]["reason"] == reason
        )
        return status["state"]["waiting"].get("message")

    def terminated(self, name):
        return self.cluster.wait_container(name, lambda c: c["state"]["terminated"])["state"][
            "terminated"
        ]

    def start_kubectl(self, *words, node="n1", **options):
        """Returns a process that is killed after PATIENCE_S, so that no read from its pipes waits
        longer."""
        cluster = self.cluster
        process = subprocess.Popen(
            [
                ROOT / "tools/kubectl",
                "--kubeconfig",
                cluster.kubeconfig,
                "--cache-dir",
                cluster.folder / "kubectl",
                "--context",
                f"{cluster.name}-{node}",
                *words,
            ],
            **{
                "stdin": subprocess.PIPE,
                "stdout": subprocess.PIPE,
                "stderr": subprocess.PIPE,
                **options,
            },
        )
        self.addCleanup(process.__exit__, None, None, None)
        self.addCleanup(process.kill)
        self.enterContext(killed_if_late(process))
        return process

    def attached(self, process):
        """Sends empty lines through kubectl to `cat` until one comes back, and returns the process.

        containerd attaches the input of a container before its output, so the first echo may reach
        only the log."""

        def echoes():
            process.stdin.write(b"\n")
            process.stdin.flush()
            return select.select([process.stdout], [], [], 1)[0]

        until("kubectl has attached", echoes)
        return process

    def assert_prints(self, process, line):
        """Skips the empty lines of attached()."""
        self.assertEqual(next((each for each in process.stdout if each != b"\n"), b""), line)

    def assert_echoes(self, process):
        process.stdin.write(b"echo\n")
        process.stdin.flush()
        self.assert_prints(process, b"echo\n")


def main(prefix, flags=(), nodes=1, workers=0, options=()):
    with ContainerCluster(
        sys.argv.pop(1), prefix, nodes, flags, workers=workers, options=options
    ) as cluster:
        ContainerTest.cluster = cluster
        passed = unittest.main(exit=False).result.wasSuccessful()
        for log in () if passed else ("shoald.log", "containerd.log"):
            print(f"The end of {log}:\n" + (cluster.folder / "nodes/n1" / log).read_text()[-2000:])
    cgroups = glob.glob(f"/sys/fs/cgroup/*/shoal/{cluster.name}") + glob.glob(
        f"/sys/fs/cgroup/shoal/{cluster.name}"
    )
    assert not cgroups, f"shoal down has left {cgroups}"
    sys.exit(not passed)
