"""A pod fills the one disk that shoald and containerd share, to the last byte. The disk is a small
tmpfs."""

import itertools
import os
import signal
import subprocess
import tempfile

from harness.containers import IDLE, container, pod
from harness.waiting import until
from suite import ContainerTest, main

NODE = "/api/v1/nodes/n1"
NUMBERS = itertools.count()


def fill_almost(path):
    """Returns a command that takes the disk below the threshold, but leaves shoald enough room to
    run."""
    return f"fallocate -l $(( $(stat -fc '%a * %S' /) - 30000000 )) {path}"


def conditions_of(node):
    return [each["type"] for each in node["status"]["conditions"] if each["status"] == "True"]


class FullDisk(ContainerTest):
    def setUp(self):
        self.cluster.delete_pods()
        self.cluster.create(
            pod("bystander", "seq 9999; exec sleep 999")
        )  # its log makes it the second largest
        self.cluster.wait_ready("bystander")

    def run_new_pod(self):
        """Returns its name and its last phase."""
        name = self.cluster.create(
            pod(f"later-{next(NUMBERS)}", "echo runs", restartPolicy="Never")
        )["metadata"]["name"]
        return name, self.cluster.wait(
            name, lambda status: status["phase"] in ("Succeeded", "Failed")
        )["phase"]

    def expect_only_eviction_of(self, name):
        self.cluster.wait(name, lambda status: status["reason"] == "Evicted")
        self.expect_recovery()

    def expect_recovery(self):
        until(
            "no pressure",
            lambda: self.cluster.api.get(NODE),
            lambda node: conditions_of(node) == ["Ready"],
        )
        name, _ = until(
            "a new pod runs", self.run_new_pod, lambda outcome: outcome[1] == "Succeeded"
        )  # the Node may be outdated
        self.assertEqual("runs\n", self.cluster.logs(name))
        status = self.cluster.wait(
            "bystander",
            lambda status: status["phase"] == "Failed" or status["containerStatuses"][0]["ready"],
        )
        self.assertEqual(
            ("Running", 0),
            (status["phase"], status["containerStatuses"][0]["restartCount"]),
            status,
        )
        self.assertNotIn("DisruptionTarget", [each["type"] for each in status["conditions"]])

    def test_only_that_pod_is_evicted_and_the_node_recovers(self):
        self.cluster.create(
            pod("filler", "sleep 2; while sleep 0.1; do cat /dev/zero >> /f 2>&-; done")
        )
        self.expect_only_eviction_of("filler")

    def test_the_layer_of_a_container_that_has_just_stopped_counts(self):
        self.cluster.create(
            pod(
                "brief",
                containers=[container("app", fill_almost("/f")), container("idle")],
                restartPolicy="Never",
            )
        )
        self.expect_only_eviction_of("brief")

    def test_a_pod_that_fills_the_disk_and_ends_costs_no_other_pod(self):
        self.cluster.create(pod("job", f"{fill_almost('/f')}; sleep 1", restartPolicy="Never"))
        self.cluster.wait("job", lambda status: status["phase"] in ("Succeeded", "Failed"))
        self.expect_recovery()

    def test_a_deleted_file_counts_while_it_is_open(self):
        self.cluster.create(
            pod("filler", f"exec 3>/f; rm /f; {fill_almost('/proc/self/fd/3')}; {IDLE}")
        )
        self.expect_only_eviction_of("filler")

    def test_a_deleted_file_cannot_keep_the_node_from_starting(self):
        self.cluster.create(
            pod(
                "filler",
                "exec 3>/f; rm /f; sleep 2; while sleep 0.1; do cat /dev/zero >&3 2>&-; done",
            )
        )
        self.expect_only_eviction_of("filler")

    def test_layers_count_before_the_runtime_has_named_their_disk(self):
        self.cluster.create(
            pod(
                "filler",
                f"until [ -e /shared/go ]; do sleep 0.1; done; {fill_almost('/f')}; {IDLE}",
                {"volumeMounts": [{"name": "shared", "mountPath": "/shared"}]},
                volumes=[{"name": "shared", "emptyDir": {}}],
            )
        )
        uid = self.cluster.wait_ready("filler")["metadata"]["uid"]
        containerd, _ = self.containerd()
        os.kill(containerd, signal.SIGSTOP)
        try:
            self.cluster.shoal("kill", "n1/resources")  # its successor does not know the disk
            (self.pods_folder() / uid / "volumes/kubernetes.io~empty-dir/shared/go").touch()
            until(
                "disk pressure",
                lambda: self.cluster.api.get(NODE),
                lambda node: "DiskPressure" in conditions_of(node),
            )
        finally:
            os.kill(containerd, signal.SIGCONT)
        self.expect_only_eviction_of("filler")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as tempfile.tempdir:
        subprocess.check_call(
            ["mount", "-t", "tmpfs", "-o", "size=400m", "small", tempfile.tempdir]
        )
        try:
            main(
                "full-disk",
                ["--eviction-hard=nodefs.available<10%", "--eviction-pressure-seconds=1"],
                options=["--shared-disk"],
            )
        finally:
            subprocess.check_call(["umount", "--lazy", tempfile.tempdir])
