"""A local cluster with the process runtime, for tests of the class replicated."""

import contextlib
import pathlib
import shutil
import subprocess
import time

from harness.pod_cluster import CORE, PodCluster
from harness.waiting import until

POOL = "/apis/shoal.dev/v1alpha1/storagepools/replicated"
REPLICATED = "/apis/shoal.dev/v1alpha1/replicatedvolumes"
CLAIMS = f"{CORE}/persistentvolumeclaims"


class StorageCluster(PodCluster):
    up_options = ("--shared-disk",)

    def storage(self, *words):
        """Runs `shoal storage`, which may fail, and returns the CompletedProcess."""
        return subprocess.run(
            [self.program, "storage", *words, "--name", self.name],
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )

    def enable(self, size="2Gi", *words):
        done = self.storage("enable", "--size", size, *words)
        assert done.returncode == 0, done.stderr

    def await_health(self, timeout_s=300):
        """Waits for a new check that finds three copies and three monitors. Returns the status of
        the pool."""
        began = time.time()
        return until(
            "the pool is healthy",
            lambda: self.api.get(POOL)["status"],
            lambda status: (
                status["health"]["checkedAt"] >= began - 1
                and status["health"]["settled"]
                and [each["inQuorum"] for each in status["monitors"]] == 3 * [True]
            ),
            timeout_s,
            every_s=0.3,
        )

    def copy_logs(self, folder):
        """Also saves the state of the pool and the logs of Ceph, because shoald's log does not say
        why a volume hangs."""
        super().copy_logs(folder)
        for node in self.nodes:
            for log in pathlib.Path(f"{self.data_dir(node)}-volumes").glob(".ceph/*/*/ceph-*.log"):
                shutil.copy(log, f"{folder}/{node}-{log.name}")
        status = self.storage("status", "-o", "json")
        pathlib.Path(folder, "pool.json").write_text(status.stdout or status.stderr)

    def claim(self, name, size, **spec):
        self.create(
            CLAIMS,
            name,
            {
                "storageClassName": "replicated",
                "accessModes": ["ReadWriteOnce"],
                "resources": {"requests": {"storage": size}},
                **spec,
            },
        )

    def volume_of(self, claim):
        """Waits until the claim is bound, and returns the name of its ReplicatedVolume."""
        name = until(
            f"{claim} is bound",
            lambda: self.api.get(f"{CLAIMS}/{claim}")["spec"]["volumeName"],
            every_s=0.2,
        )
        return self.api.get(f"/api/v1/persistentvolumes/{name}")["spec"]["csi"]["volumeHandle"]

    def writer_of(self, volume):
        return self.api.get(f"{REPLICATED}/{volume}")["status"]["writer"]

    def run_on(self, claim, script, timeout_s=300, **spec):
        """Runs a script in a pod that has the claim at /data. It must succeed. Returns its
        output."""
        name = f"run-{time.monotonic_ns()}"
        container = {
            "name": "main",
            "image": "none",
            "command": ["sh", "-ec", script],
            "volumeMounts": [{"name": "data", "mountPath": "/data"}],
        }
        self.create(
            f"{CORE}/pods",
            name,
            {
                "restartPolicy": "Never",
                "containers": [container],
                **spec,
                "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}],
            },
        )
        status = until(
            f"{name} ends",
            lambda: self.api.get(f"{CORE}/pods/{name}")["status"],
            lambda status: status["phase"] in ("Succeeded", "Failed"),
            timeout_s,
            every_s=0.2,
        )
        output = self.api.get(f"{CORE}/pods/{name}/log")
        self.api.call("DELETE", f"{CORE}/pods/{name}")
        assert status["phase"] == "Succeeded", output
        return output

    def programs(self, node):
        """Returns the names of the processes in the network namespace of a node, by PID."""
        found = {}
        for pid in subprocess.check_output(
            ["ip", "netns", "pids", pathlib.Path(self.network(node)).name], text=True
        ).split():
            with contextlib.suppress(OSError):
                found[int(pid)] = pathlib.Path(f"/proc/{pid}/comm").read_text().strip()
        return found
