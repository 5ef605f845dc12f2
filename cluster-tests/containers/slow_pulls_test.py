"""A tenant's slow registry does not hold up the pulls of other tenants."""
import contextlib
import json
import threading

from images_test import REGISTRY, DifficultPull, images
from suite import ContainerTest, main
from harness.archives import Image, busybox_layer
from harness.containers import pod
from harness.waiting import until


class Slow(DifficultPull):
    node_folder = None
    temporary = []
    dripping, dropped = threading.Event(), threading.Event()

    def do_HEAD(self):
        """Lets the first two requests for the image `common` hang, and notes whether a temporary containerd runs during each."""
        if "/common/" in self.path:
            self.temporary.append(any(self.node_folder.glob("containerd/shoal-pulls/*")))
            if len(self.temporary) <= 2:
                return self.rfile.read()
        return super().do_HEAD()

    def do_GET(self):
        """Sends a layer of the image `drips` that never ends, at 5 MiB/s."""
        if "/drips/" not in self.path or self.path.rpartition("/")[2] not in self.withheld:
            return super().do_GET()
        self.send_response(200)
        self.end_headers()
        with contextlib.suppress(ConnectionError):
            while not self.dropped.wait(0.2):
                self.wfile.write(bytes(1 << 20))
                self.dripping.set()
        return self.dropped.set()


class SlowPulls(ContainerTest):
    @classmethod
    def setUpClass(cls):
        cls.layout = images.Layout(cls.cluster.folder / "slow")
        Slow.node_folder = cls.cluster.folder / "nodes/n1"
        registry = cls.cluster.in_network(lambda: images.Registry(cls.layout, REGISTRY, Slow))
        threading.Thread(target=registry.serve_forever, daemon=True).start()

    def pull_as(self, tenant, image):
        api, theirs = self.cluster.api, "/api/v1/namespaces/" + tenant
        if not any(each["metadata"]["name"] == tenant for each in api.get("/api/v1/namespaces")["items"]):
            api.call("POST", "/api/v1/namespaces", {"metadata": {"name": tenant}})
            self.addCleanup(api.call, "DELETE", theirs)
        until("their account", lambda: api.get(theirs + "/serviceaccounts/default"))
        api.call("POST", theirs + "/pods", pod(image, None, {"image": f"{REGISTRY}/{image}:1"}))

    def test_a_pull_that_a_rival_may_have_delayed_is_repeated_in_isolation(self):
        for name in ("common", "stalls"):
            images.build(self.layout, f"{name}:1", {"files": {"text": name}, "config": {"Cmd": ["cat", "/text"]}})
        self.pull_as("rival", "stalls")
        until("their download", lambda: DifficultPull.stalled)
        self.assertEqual("common", self.cluster.output(pod("common", None, {"image": f"{REGISTRY}/common:1"})))
        self.assertEqual([False, True, True], Slow.temporary[:3])

    def test_a_registry_that_keeps_sending_a_public_layer_delays_no_other_tenant_until_its_timeout(self):
        image = Image(busybox_layer(), {"text": "public"})
        layers = [self.layout.store("layer.v1.tar", each) for each in image.layers]
        config = self.layout.store("config.v1+json", json.dumps(image.config).encode())
        for name, last in (("public", layers[1]), ("drips", {**layers[1], "size": 1 << 30})):
            manifest = json.dumps({"schemaVersion": 2, "config": config, "layers": [layers[0], last]})
            entry = self.layout.store("manifest.v1+json", manifest.encode())
            self.layout.list_images({f"{name}:1": {**entry, "annotations": {images.NAME_ANNOTATION: f"{name}:1"}}})
        Slow.withheld.add(layers[1]["digest"])
        self.addCleanup(Slow.dropped.set)
        self.pull_as("dripper", "drips")
        until("their download", Slow.dripping.is_set)
        self.pull_as("dripper", "public")  # a pull of the same name must not make others wait either
        until("their second pull", lambda: any("/public/" in path for path in Slow.requests))
        self.cluster.create(pod("public", "cat /text", {"image": f"{REGISTRY}/public:1"}, restartPolicy="Never"))
        self.cluster.wait_event("public", "Pulled")
        self.assertFalse(Slow.dropped.is_set(), "the pull has waited for the end of theirs")


if __name__ == "__main__":
    main("slow", ["--image-pull-seconds=30"])
