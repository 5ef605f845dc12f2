"""Tests the sandbox that `shoal doctor` starts. The registry of the cluster lacks containerd's
sandbox image."""

import concurrent.futures
import json
import os
import signal

from harness.containers import pod
from suite import ContainerTest, main


class Doctor(ContainerTest):
    def finding(self, prefix="", flags=""):
        report = json.loads(
            self.cluster.on_node(f"{prefix} {self.cluster.program} doctor -o json {flags} || true")
        )
        return "\n".join(
            f"{each['level']}: {each['message']}"
            for each in report["findings"]
            if each["check"] == "containerd"
        )

    def test_a_machine_without_a_node_keeps_no_image(self):
        settings = self.cluster.folder / "planned.conf"
        settings.write_text(f"cni-config-dir = {self.cluster.folder}/nodes/n1/cni\n")
        self.cluster.on_node("ctr -n k8s.io images ls -q | xargs -r ctr -n k8s.io images rm")
        self.assertRegex(self.finding("unshare --net", f"--config {settings}"), "^ok: .* sandbox$")
        self.assertEqual(self.cluster.on_node("ctr -n k8s.io images ls -q") + self.remains(), "")

    def test_ok_needs_a_sandbox_that_has_run(self):
        self.cluster.on_node("mount --bind /bin/false $(command -v runc)")
        broken = self.finding()
        self.cluster.on_node("umount $(command -v runc)")
        self.assertRegex(broken, "^error: containerd cannot run a sandbox: .*runc")
        self.assertRegex(self.finding(), "^ok: ")
        self.assertEqual(self.remains(), "")

    def test_a_missing_import_does_not_pass_for_the_default_settings(self):
        config = self.cluster.folder / "nodes/n1/containerd.toml"
        self.addCleanup(config.write_text, config.read_text())
        config.write_text('imports = ["/absent.toml"]\n' + config.read_text())
        self.assertRegex(self.finding(), "error: .*/absent.toml")

    def test_containerd_hangs(self):
        pid = self.containerd()[0]
        os.kill(pid, signal.SIGSTOP)
        self.addCleanup(os.kill, pid, signal.SIGCONT)
        self.assertRegex(self.finding(), "^error: containerd cannot run a sandbox: ")

    def test_several_doctors_beside_a_starting_pod(self):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            findings = [pool.submit(self.finding) for _ in range(3)]
            self.assertEqual(self.cluster.output(pod("beside", "echo ran")), "ran\n")
        for each in findings:
            self.assertRegex(each.result(), "^ok: ")


if __name__ == "__main__":
    main("doctor")
