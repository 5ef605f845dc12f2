"""Three nodes with static pods: one is drained, one is killed, and then the cluster loses its
majority."""

import json
import tempfile
from pathlib import Path

import failover
from harness.archives import Image, busybox_layer, digest_of, write_archive
from harness.containers import PODS, pod
from harness.waiting import until
from suite import ContainerTest, main


class Nodes(ContainerTest):
    folder = None  # the folder of static pod manifests, which all nodes read

    @classmethod
    def tearDownClass(cls):
        """Skips the check for remains of pods, because two nodes are dead now."""

    def write(self, version):
        """Writes the manifest. The pod logs its starts and graceful stops to a file that has its
        name."""
        note = f"{version} >> /v/$HOSTNAME"
        manifest = pod(
            "static",
            f"trap 'echo end {note}; exit' TERM; echo {version}; echo start {note}; sleep 999 & "
            "wait",
            {"volumeMounts": [{"name": "v", "mountPath": "/v"}]},
            terminationGracePeriodSeconds=60,
            volumes=[{"name": "v", "hostPath": {"path": str(self.folder)}}],
        )
        (self.folder / "pod.json").write_text(json.dumps(manifest))

    def wait_notes(self, *lines):
        notes = self.folder / "static-n1"
        until(
            "the notes",
            lambda: notes.exists() and notes.read_text().splitlines(),
            lambda seen: seen == list(lines),
        )

    def test_a_damaged_pushed_layer_is_repaired_when_a_pod_needs_it(self):
        cluster, image = self.cluster, Image(busybox_layer(), {"text": "intact"})
        cluster.shoal(
            "push", write_archive(cluster.folder / "app.tar", image.docker_files("app:1"))
        )
        owner = cluster.api.get("/api/v1/namespaces/kube-public")["metadata"]["uid"]
        blobs = {
            node: Path(cluster.data_dir(node), "images", owner, digest_of(image.layers[1])[7:])
            for node in cluster.nodes
        }
        until("three copies", lambda: all(each.exists() for each in blobs.values()))
        blobs["n2"].write_bytes(image.layers[1].replace(b"intact", b"broken"))
        self.assertEqual(
            "intact", cluster.output(pod("repaired", None, {"image": "app:1"}, nodeName="n2"))
        )
        self.assertEqual(image.layers[1], blobs["n2"].read_bytes())
        events = cluster.api.get(
            "/api/v1/namespaces/default/events?fieldSelector=involvedObject.name%3Drepaired"
        )["items"]
        self.assertEqual(
            [], [each["message"] for each in events if "cannot load" in each["message"]]
        )
        cluster.delete_pods()

    def test_a_forged_mirror_pod_takes_no_room(self):
        forged = pod("forged", app={"resources": {"requests": {"cpu": "999"}}}, nodeName="n1")
        forged["metadata"] |= {
            "annotations": {"kubernetes.io/config.mirror": "x"},
            "finalizers": ["a.test/b"],
        }
        self.cluster.create(forged)
        self.cluster.wait("forged", lambda status: status["phase"] == "Failed")
        self.cluster.output(
            pod("fits", "true", {"resources": {"requests": {"cpu": "100m"}}}, nodeName="n1")
        )
        self.cluster.patch("forged", {"metadata": {"finalizers": None}})
        self.cluster.delete_pods()

    def test_static_pods(self):
        cluster = self.cluster
        self.write("a")
        first = cluster.wait_ready("static-n1")
        self.assertEqual("Node", first["metadata"]["ownerReferences"][0]["kind"])
        self.assertEqual(
            "static-n1\n", cluster.kubectl("exec", "static-n1", "--", "hostname", node="n2")
        )
        until(
            "metrics",
            lambda: cluster.api.get(
                "/apis/metrics.k8s.io/v1beta1/namespaces/default/pods/static-n1"
            ),
        )

        cluster.shoal("kill", "n1/pods/default.static/static-n1")
        cluster.shoal("kill", "--process", "n1")
        until("the deletion", lambda: cluster.api.call("DELETE", PODS + "/static-n1"))
        until(
            "a new mirror pod",
            lambda: cluster.wait_ready("static-n1")["metadata"]["uid"] != first["metadata"]["uid"],
        )
        (self.folder / "pod.json").write_text("{")
        cluster.wait_event("n1", "InvalidStaticPod", "pod.json: yaml")
        self.assertEqual("a\n", cluster.kubectl("logs", "static-n1", node="n2"))
        self.wait_notes("start a")

        self.write("b")
        until("the new version", lambda: cluster.logs("static-n1"), lambda text: text == "b\n")
        (self.folder / "pod.json").unlink()
        self.wait_notes("start a", "end a", "start b", "end b")
        until("no mirror pods", lambda: not cluster.api.get(PODS)["items"])
        until("nothing left of the pod", self.remains, lambda text: not text)
        until(
            "its copy on n2 has ended",
            lambda: not cluster.on_node("ctr -n k8s.io tasks ls -q", "n2"),
        )
        (self.folder / "static-n1").unlink()

    def test_the_loss_of_one_node_after_another(self):
        cluster = self.cluster
        failover.deploy(cluster)
        cluster.three_voters()
        cluster.kubectl("drain", "n2", node="n3")
        self.assertEqual("", cluster.on_node("ctr -n k8s.io tasks ls -q", "n2"))
        until(
            "a replacement",
            lambda: failover.serving_nodes(cluster.api),
            lambda nodes: len(nodes) == 3 and "n2" not in nodes,
        )
        failover.kill(cluster, "n3", "n1")
        self.assertEqual(["n1"] * 3, failover.serving_nodes(cluster.api))

        cluster.shoal("kill", "--node", "n2")
        cluster.shoal("kill", "--process", "n1")
        self.write("alone")
        self.wait_notes("start alone")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        Nodes.folder = Path(folder)
        main("nodes", ["--pod-manifest-path", folder], nodes=3)
