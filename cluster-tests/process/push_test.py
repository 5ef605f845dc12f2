"""`shoal push` on four nodes without containers: formats, bad archives, permissions, and the loss
of a node.

python3 push_test.py PATH_OF_SHOAL [arguments of unittest]
"""

import json
import os
import pathlib
import re
import subprocess
import sys
import unittest

from harness.api import Refused
from harness.archives import Image, digest_of, tar_of, write_archive
from harness.local_cluster import LocalCluster
from harness.waiting import until

GROUP = "/apis/shoal.dev/v1alpha1"


def images(namespace):
    return f"{GROUP}/namespaces/{namespace}/pushedimages"


class Push(unittest.TestCase):
    cluster = None

    def archive(self, files, compression="", name="archive.tar"):
        return write_archive(self.cluster.folder / name, files, compression)

    def push(self, archive, *words):
        return json.loads(self.cluster.shoal("push", archive, "-o", "json", *words))

    def namespace(self, name):
        return self.cluster.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": name}})[
            "metadata"
        ]["uid"]

    def test_formats_and_names(self):
        image = Image({"a": "1"}, {"b": "2"}, {"a": "1"})
        for files, compression, name in (
            (image.docker_files("team/old:1"), "", "team/old:1"),
            (image.docker_files(), "gz", "my-app:latest"),
            (image.oci_files("r.example/new:2"), "gz", "r.example/new:2"),
            (image.oci_files("v3", Image({"c": "3"}, architecture="s390x")), "", "my-app:v3"),
        ):
            pushed = self.push(self.archive(files, compression, "My-App.tar"))
            self.assertEqual(
                ("kube-public", [name]),
                (pushed["namespace"], [each["image"] for each in pushed["images"]]),
            )
            self.assertGreaterEqual(len(pushed["images"][0]["nodes"]), 2)
        piped = subprocess.run(
            self.cluster.command("push", "-", "--as", "piped"),
            input=tar_of(image.docker_files()),
            env=self.cluster.environment,
            capture_output=True,
            check=True,
        )
        self.assertRegex(piped.stdout, rb"^piped:latest@sha256:[0-9a-f]{64}\n$")

    def test_a_pod_waits_for_an_image_that_its_node_can_run(self):
        api, pods = self.cluster.api, "/api/v1/namespaces/mixed/pods"
        self.namespace("mixed")
        own = api.get("/api/v1/nodes")["items"][0]["status"]["nodeInfo"]["architecture"]
        self.assertEqual(f"linux/{own}", api.get("/version")["platform"])
        api.call(
            "POST",
            "/api/v1/nodes",
            {
                "metadata": {"name": "other", "labels": {"kubernetes.io/arch": "s390x"}},
                "status": {"nodeInfo": {"architecture": "s390x"}},
            },
        )
        foreign = Image({"a": "1"}, architecture="s390x")
        self.push(self.archive(foreign.oci_files("mixed:1")))
        api.call("DELETE", "/api/v1/nodes/other")
        until(
            "the pod",
            lambda: api.call(
                "POST",
                pods,
                {
                    "metadata": {"name": "p"},
                    "spec": {"containers": [{"name": "c", "image": "mixed:1"}]},
                },
            ),
        )
        until(
            "the reason",
            lambda: str(api.get(f"{pods}/p")["status"]),
            lambda text: "a pushed image (s390x)" in text,
        )
        self.assertIn(
            f"mixed:1 is not built for linux/{own}",
            self.cluster.attempt("why", "pod/p", "-n", "mixed").stdout,
        )
        self.push(self.archive(Image({"a": "2"}).oci_files("mixed:1", foreign)))
        until("the node", lambda: api.get(f"{pods}/p")["spec"].get("nodeName"))

    def test_a_bad_archive_changes_nothing(self):
        owner, image = self.namespace("bad"), Image({"a": "content"})
        docker, oci = image.docker_files("bad:1"), image.oci_files("bad:1")
        layer = next(name for name, content in oci.items() if content[:2] == b"\x1f\x8b")
        cases = [
            (
                tar_of({**docker, "0/layer.tar": image.layers[0].replace(b"content", b"c0ntent")}),
                "layer 1 does not have",
            ),
            (tar_of({**oci, layer: oci[layer][::-1]}), "does not have this digest"),
            (tar_of({name: oci[name] for name in oci if name != layer}), "is missing"),
            (tar_of(docker)[:5000], "is damaged"),
            (image.layers[0], "not `docker export`"),
            (b"no archive" * 99, "not a tar archive"),
            (b"", "archive"),
            (
                tar_of(Image({"a": "1"}, architecture="s390x").docker_files("bad:1")),
                "--platform linux/",
            ),
        ]
        for content, message in cases:
            (self.cluster.folder / "bad.tar").write_bytes(content)
            done = self.cluster.attempt("push", self.cluster.folder / "bad.tar", "-n", "bad")
            self.assertEqual(1, done.returncode, done.stderr)
            self.assertIn(message, done.stderr)
        self.assertIn(
            "not found", self.cluster.attempt("push", self.archive(docker), "-n", "absent").stderr
        )
        self.assertEqual([], self.cluster.api.get(images("bad"))["items"])
        self.assertEqual([], list(self.cluster.folder.glob(f"nodes/*/data/images/{owner}")))

    def test_only_new_layers_are_sent_and_the_tag_moves_back(self):
        self.namespace("versions")
        base = {"base": os.urandom(5 << 20)}
        pushes = [
            self.push(
                self.archive(Image(base, {"v": each}).docker_files("app:1")), "-n", "versions"
            )
            for each in "121"
        ]
        self.assertEqual([True, False, False], [each["sentBytes"] > 1 << 20 for each in pushes])
        newest = max(
            self.cluster.api.get(images("versions"))["items"],
            key=lambda each: each["spec"]["sequence"],
        )
        self.assertEqual(pushes[0]["images"][0]["digest"], newest["spec"]["digest"])

    def test_a_tenant_reaches_only_its_own_blobs(self):
        api, secret = self.cluster.api, Image({"key": "secret"})
        self.namespace("ann"), self.namespace("bob")
        self.push(self.archive(secret.docker_files("app:1")), "-n", "ann")
        api.call("POST", "/api/v1/namespaces/bob/serviceaccounts", {"metadata": {"name": "ci"}})
        api.call(
            "POST",
            "/apis/rbac.authorization.k8s.io/v1/namespaces/bob/rolebindings",
            {
                "metadata": {"name": "ci"},
                "roleRef": {"kind": "ClusterRole", "name": "shoal:image-pusher"},
                "subjects": [{"kind": "ServiceAccount", "name": "ci", "namespace": "bob"}],
            },
        )
        token = api.call("POST", "/api/v1/namespaces/bob/serviceaccounts/ci/token", {"spec": {}})[
            "status"
        ]["token"]
        text = re.sub(
            r"client-certificate-data: \S+",
            f"token: {token}",
            pathlib.Path(self.cluster.kubeconfig).read_text(),
        )
        (self.cluster.folder / "bob.kubeconfig").write_text(
            re.sub(r".*client-key-data.*\n", "", text)
        )

        def as_bob(*words):
            return subprocess.run(
                [
                    self.cluster.program,
                    "push",
                    self.archive(Image({"a": "bob"}).docker_files("app:1")),
                    "--kubeconfig",
                    self.cluster.folder / "bob.kubeconfig",
                    *words,
                ],
                env=self.cluster.environment,
                capture_output=True,
                text=True,
                check=False,
            )

        self.assertEqual(0, as_bob("-n", "bob").returncode)
        for words in ((), ("-n", "ann")):
            self.assertIn("shoal:image-pusher", as_bob(*words).stderr)
        theirs = api.get(images("ann"))["items"][0]
        api.call("POST", images("bob"), {"metadata": {"name": "stolen"}, "spec": theirs["spec"]})
        status = until(
            "the nodes give up",
            lambda: api.get(images("bob") + "/stolen")["status"],
            lambda found: len(found.get("problems", [])) == 4,
        )
        self.assertNotIn("nodes", status)
        with self.assertRaises(Refused):
            api.get(
                f"{GROUP}/namespaces/bob/imageblobs/{digest_of(secret.layers[0])}?"
                f"size={len(secret.layers[0])}&offset=0"
            )

    def test_the_limit_of_a_namespace(self):
        self.namespace("greedy")
        self.cluster.api.call(
            "POST",
            GROUP + "/imageconfigs",
            {"metadata": {"name": "cluster"}, "spec": {"namespaceLimit": "1Mi"}},
        )
        self.addCleanup(self.cluster.api.call, "DELETE", GROUP + "/imageconfigs/cluster")
        archive = self.archive(Image({"a": bytes(2 << 20)}).docker_files("big:1"))
        self.assertIn(
            "their limit of 1.0 MiB", self.cluster.attempt("push", archive, "-n", "greedy").stderr
        )

    def test_without_a_node_another_one_gets_an_intact_copy(self):
        """It runs last, because it leaves a node dead."""
        owner, image = self.namespace("durable"), Image({"a": os.urandom(3 << 20)})
        name = self.push(self.archive(image.docker_files("app:1")), "-n", "durable")["images"][0][
            "object"
        ]
        holders = until(
            "three copies",
            lambda: self.cluster.api.get(f"{images('durable')}/{name}")["status"]["nodes"],
            lambda nodes: len(nodes) == 3,
        )
        (spare,), (dead, damaged, _) = (
            set(self.cluster.nodes) - set(holders),
            sorted(holders, reverse=True),
        )
        blobs = {
            node: pathlib.Path(
                self.cluster.data_dir(node), "images", owner, digest_of(image.layers[0])[7:]
            )
            for node in (spare, damaged)
        }
        blobs[spare].unlink(missing_ok=True)
        blobs[damaged].write_bytes(image.layers[0][::-1])
        self.cluster.shoal("kill", "--node", dead)
        until("a new copy", blobs[spare].exists)
        self.assertEqual(digest_of(image.layers[0]), digest_of(blobs[spare].read_bytes()))


if __name__ == "__main__":
    with LocalCluster(sys.argv.pop(1), "push", nodes=4) as Push.cluster:
        unittest.main()
