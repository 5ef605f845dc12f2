"""A pod fills the one disk that shoald and containerd share, to the last byte. The disk is a small tmpfs."""
import subprocess
import tempfile

from suite import ContainerTest, main
from harness.containers import container, pod
from harness.waiting import until


def has_recovered(node):
    return [each["type"] for each in node["status"]["conditions"] if each["status"] == "True"] == ["Ready"]


class FullDisk(ContainerTest):
    def test_only_that_pod_is_evicted_and_the_node_recovers(self):
        self.cluster.create(pod("bystander", "seq 9999; exec sleep 999"))
        self.cluster.wait_ready("bystander")
        self.cluster.create(pod("filler", "sleep 2; while sleep 0.1; do cat /dev/zero >> /f 2>&-; done"))
        self.cluster.wait("filler", lambda status: status["reason"] == "Evicted")
        until("no pressure", lambda: self.cluster.api.get("/api/v1/nodes/n1"), has_recovered)
        self.assertEqual("again\n", self.cluster.output(pod("later", "echo again")))
        self.cluster.wait_container("bystander", lambda c: c["ready"] and c["restartCount"] == 0)

    def test_the_layer_of_a_container_that_has_just_stopped_counts(self):
        self.cluster.create(pod("innocent", "seq 99999; exec sleep 999"))
        self.cluster.wait_ready("innocent")
        fill = "fallocate -l $(( $(stat -fc '%a * %S' /) - 30000000 )) /f"
        self.cluster.create(pod("brief", containers=[container("app", fill), container("idle")], restartPolicy="Never"))
        self.cluster.wait("brief", lambda status: status["reason"] == "Evicted")
        self.assertEqual("Running", self.cluster.wait("innocent", bool)["phase"])


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as tempfile.tempdir:
        subprocess.check_call(["mount", "-t", "tmpfs", "-o", "size=400m", "small", tempfile.tempdir])
        try:
            main("full-disk", ["--eviction-hard=nodefs.available<10%", "--eviction-pressure-seconds=1"])
        finally:
            subprocess.check_call(["umount", "--lazy", tempfile.tempdir])
