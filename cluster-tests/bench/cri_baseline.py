"""Starts pods with containerd and the CNI plugins alone, on the first node of a local cluster."""

import subprocess
import sys

PROGRAM = "shoal-cri-baseline"


class Baseline:
    """Each pod has one container, which runs a shell script. The node must have the image."""

    def __init__(self, cluster, programs, image, script):
        node = cluster.nodes["n1"]
        self.child = subprocess.Popen(
            [
                f"{programs}/{PROGRAM}",
                f"/proc/{node['pid']}/root/run/containerd/containerd.sock",
                cluster.folder,
                f"/{node['cgroup']}/baseline",
                image,
                script,
            ],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )

    def start(self, count):
        """Returns the milliseconds that each pod took."""
        print(count, file=self.child.stdin, flush=True)
        line = self.child.stdout.readline() or sys.exit("the baseline has failed")
        return [float(word) for word in line.split()]

    def remove_all(self):
        self.start(0)

    def close(self):
        self.child.communicate()
