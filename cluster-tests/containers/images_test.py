"""Pulls from a registry that needs a password, hangs or serves corrupt layers; garbage collection."""
import base64
import json
import os
import re
import runpy
import signal
import threading
from types import SimpleNamespace

from suite import ContainerTest, main
from harness.containers import BUSYBOX, PODS, pod
from harness.programs import ROOT
from harness.waiting import until

images = SimpleNamespace(**runpy.run_path(ROOT / "tools/images"))
REGISTRY = "127.0.0.1:5001"
LOGIN = base64.b64encode(b"ann:s3cret").decode()


class DifficultPull(images.Pull):
    timeout = None
    hanging, abandoned = threading.Event(), threading.Event()

    def do_GET(self):
        if "/hangs/" in self.path:
            self.hanging.set()
            self.rfile.read()
            self.abandoned.set()
        elif "/private/" in self.path and self.headers["Authorization"] != "Basic " + LOGIN:
            self.send_response(401)
            self.send_header("WWW-Authenticate", 'Basic realm="test"')
            self.end_headers()
        else:
            super().do_GET()


class Images(ContainerTest):
    @classmethod
    def setUpClass(cls):
        cls.layout = images.Layout(cls.cluster.folder / "difficult")
        registry = cls.cluster.in_network(lambda: images.Registry(cls.layout, REGISTRY, DifficultPull))
        threading.Thread(target=registry.serve_forever, daemon=True).start()

    def publish(self, name, text, command=("cat", "/text")):
        return images.build(self.layout, f"{name}:1", {"files": {"text": text}, "config": {"Cmd": command}})

    def pod_of(self, name, image, policy="IfNotPresent", script=None, **spec):
        return pod(name, script, {"image": f"{REGISTRY}/{image}:1", "imagePullPolicy": policy}, **spec)

    def test_pull_policies(self):
        self.publish("moves", "old\n")
        self.cluster.create(self.pod_of("never", "moves", "Never"))
        self.waiting("never", "ErrImageNeverPull")
        self.cluster.create(self.pod_of("first", "moves", script="sleep 999"))
        status = self.cluster.wait_container("first", lambda c: c["ready"])
        self.assertEqual(f"{REGISTRY}/moves@" + self.layout.images()["moves:1"]["digest"], status["imageID"])
        self.cluster.wait_event("first", "Pulling")
        self.cluster.wait_event("first", "Pulled", "Successfully pulled image")
        self.publish("moves", "new\n")
        self.assertEqual("old\n", self.cluster.output(self.pod_of("cached", "moves")))
        self.assertEqual("new\n", self.cluster.output(self.pod_of("always", "moves", "Always")))

    def test_an_image_as_a_volume(self):
        for name, image in (("volume", "local.test/pause:1"), ("no-volume", "local.test/absent:1")):
            self.cluster.create(pod(name, "head -c4 /v/passwd; touch /v/x 2>/dev/null",
                                    {"volumeMounts": [{"name": "v", "mountPath": "/v", "subPath": "etc"}]},
                                    restartPolicy="Never", volumes=[{"name": "v", "image": {"reference": image}}]))
        self.assertIn('"local.test/absent:1"', self.waiting("no-volume", "ImagePullBackOff"))
        if "://1." in self.cluster.api.get("/api/v1/nodes/n1")["status"]["nodeInfo"]["containerRuntimeVersion"]:
            self.assertIn("need containerd 2.2", self.waiting("volume", "CreateContainerError"))
        else:
            self.assertEqual((1, "root"), (self.terminated("volume")["exitCode"], self.cluster.logs("volume")))

    def test_credentials(self):
        self.publish("private", "inside\n")
        self.cluster.create(self.pod_of("anonymous", "private"))
        self.cluster.wait_event("anonymous", "Failed", "failed to resolve reference")
        logins = {f"{REGISTRY}/private": {"username": "ann", "password": "outdated"}, REGISTRY: {"auth": LOGIN}}
        self.cluster.create({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "login"},
                             "type": "kubernetes.io/dockerconfigjson",
                             "stringData": {".dockerconfigjson": json.dumps({"auths": logins})}})
        secrets = [{"name": "missing"}, {"name": "login"}]
        self.assertEqual("inside\n", self.cluster.output(self.pod_of("known", "private", imagePullSecrets=secrets)))
        self.cluster.wait_event("known", "FailedToRetrieveImagePullSecret", "(missing)")

    def test_credentials_for_a_name_without_a_registry(self):
        config = self.cluster.folder / "nodes/n1/containerd.toml"
        config.write_text(config.read_text().replace(':5000"]', f':5000", "http://{REGISTRY}"]'))
        os.kill(self.containerd()[0], signal.SIGKILL)
        self.publish("private/short", "short\n")
        app = {"image": "private/short:1"}
        self.cluster.create(pod("short-anonymous", None, app))
        host = re.search(r'"([^"]+)/private/short:1"', self.waiting("short-anonymous", "ImagePullBackOff"))[1]
        logins = {f"https://index.{host}/v1/": {"auth": LOGIN}}
        self.cluster.create({"kind": "Secret", "metadata": {"name": "default-registry"}, "type": "kubernetes.io/dockerconfigjson",
                             "stringData": {".dockerconfigjson": json.dumps({"auths": logins})}})
        self.assertEqual("short\n", self.cluster.output(pod("short", None, app, imagePullSecrets=[{"name": "default-registry"}])))

    def test_bad_images(self):
        layer = self.layout.blob(self.publish("corrupt", "corrupt")["layers"][0]["digest"])
        layer.write_bytes(layer.read_bytes()[::-1])
        self.publish("no-command", "", command=None)
        for name in ("missing", "corrupt", "no-command", "UPPER"):
            self.cluster.create(self.pod_of(name.lower(), name))
        self.assertIn("not found", self.waiting("missing", "ImagePullBackOff"))
        self.cluster.wait_event("missing", "BackOff", "Back-off pulling image")
        self.assertIn("unexpected commit digest", self.waiting("corrupt", "ImagePullBackOff"))
        self.assertIn("no command specified", self.waiting("no-command", "CreateContainerError"))
        self.waiting("upper", "InvalidImageName")
        self.cluster.patch("missing", {"spec": {"containers": [{"name": "app", "image": BUSYBOX}]}})
        self.cluster.wait_event("missing", "Started")

    def test_a_hanging_registry_delays_neither_other_pulls_nor_the_deletion(self):
        self.cluster.create(self.pod_of("hangs", "hangs"))
        until("the pull", DifficultPull.hanging.is_set)
        self.publish("other", "fine\n")
        self.assertEqual("fine\n", self.cluster.output(self.pod_of("other", "other")))
        self.cluster.api.call("DELETE", PODS + "/hangs")
        until("the pull cancelled", DifficultPull.abandoned.is_set)

    def test_unused_images_are_removed(self):
        self.cluster.create(pod("stays"))
        self.cluster.wait_ready("stays")
        self.publish("once", "once\n")
        self.cluster.output(self.pod_of("once", "once"))
        left = until("the image removed", lambda: self.cluster.on_node("ctr -n k8s.io images ls -q"),
                     lambda names: "/once" not in names)
        self.assertLessEqual({BUSYBOX, "local.test/pause:1"}, set(left.split()))


if __name__ == "__main__":
    main("images", ["--image-gc-threshold=0", "--image-gc-seconds=3"])
