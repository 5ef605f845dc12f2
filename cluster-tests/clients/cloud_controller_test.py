"""The controllers of k8s.io/cloud-provider initialize the Nodes of a cluster, and delete those
whose machines are gone. The cloud is a folder with one file for each machine.

    cloud_controller_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
        PROGRAMS names the folder of the controller
"""

import os
import pathlib
import signal
import subprocess

from harness import group
from harness.shoald_node import USAGE
from harness.waiting import PATIENCE_S

NODES = "/api/v1/nodes"
PODS = "/api/v1/namespaces/default/pods"
TAINT = "node.cloudprovider.kubernetes.io/"


class CloudController(group.Group):
    def common_flags(self, name):
        return ("--register-with-taints", TAINT + "uninitialized=true:NoSchedule")

    def setUp(self):
        super().setUp()
        self.grow(3)
        self.cloud = pathlib.Path(self.folder, "cloud")
        self.cloud.mkdir()
        for name in self.nodes:
            (self.cloud / name).write_text("127.0.0.1")
        controller = self.enterContext(
            subprocess.Popen(
                [os.environ["PROGRAMS"] + "/cloud_controller", self.cloud],
                env={**os.environ, "KUBECONFIG": str(self.nodes["n1"].data / "admin.kubeconfig")},
            )
        )
        self.addCleanup(controller.kill)

    def nodes_in_api(self):
        return {each["metadata"]["name"]: each for each in self.client.get(NODES)["items"]}

    def taints(self, name):
        return [taint["key"] for taint in self.nodes_in_api()[name]["spec"].get("taints", [])]

    def boot(self, name):
        (self.cloud / name).write_text("127.0.0.1")
        self.start(name, "--worker", *self.flags["n2"])
        self.until(f"{name} has no taints", lambda: not self.taints(name))
        return self.nodes_in_api()[name]

    def test_workers_come_and_go_with_their_machines(self):
        first = self.boot("gone")
        self.assertEqual(first["spec"]["providerID"], "folder://gone")
        self.assertEqual(first["metadata"]["labels"]["node.kubernetes.io/instance-type"], "small")
        self.boot("off")
        containers = [{"name": "c", "image": "i"}]
        pod = {"metadata": {"name": "p"}, "spec": {"nodeName": "gone", "containers": containers}}
        self.until("the pod is created", lambda: self.client.call("POST", PODS, pod))

        self.send("gone", signal.SIGSTOP)  # like a machine that vanishes, it closes no connection
        (self.cloud / "gone").unlink()
        self.nodes["off"].end(signal.SIGKILL)
        (self.cloud / "off").write_text("")
        self.until("one has left", lambda: "gone" not in self.ids())
        self.assertNotIn("gone", self.nodes_in_api())
        self.until("the other is marked", lambda: TAINT + "shutdown" in self.taints("off"))
        self.boot("off")
        self.assertEqual(self.boot("next")["spec"]["podCIDR"], first["spec"]["podCIDR"])

        self.send("gone", signal.SIGCONT)
        self.assertEqual(self.nodes["gone"].process.wait(PATIENCE_S), USAGE)
        self.assertNotIn("gone", self.nodes_in_api())

    def test_a_replica_stays_a_member_without_its_machine(self):
        self.until("n3 is initialized", lambda: not self.taints("n3"))
        self.nodes["n3"].end(signal.SIGKILL)
        (self.cloud / "n3").unlink()
        self.until("its Node is deleted", lambda: "n3" not in self.nodes_in_api())
        self.assertIn("n3", self.ids())


if __name__ == "__main__":
    group.main()
