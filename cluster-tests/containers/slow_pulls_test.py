"""A pull that has timed out beside that of another tenant is repeated in a containerd of its own."""
import threading

from images_test import REGISTRY, DifficultPull, images
from suite import ContainerTest, main
from harness.containers import pod
from harness.waiting import until


class SlowAtFirst(DifficultPull):
    """Lets the first request for the image `common` hang, and notes whether a temporary containerd runs during each."""
    node_folder = None
    temporary = []

    def do_HEAD(self):
        if "/common/" in self.path:
            self.temporary.append(any(self.node_folder.glob("containerd/shoal-pulls/*")))
            if len(self.temporary) == 1:
                return self.rfile.read()
        return super().do_HEAD()


class SlowPulls(ContainerTest):
    def test_a_pull_that_a_rival_may_have_delayed_is_repeated_in_isolation(self):
        layout = images.Layout(self.cluster.folder / "slow")
        SlowAtFirst.node_folder = self.cluster.folder / "nodes/n1"
        registry = self.cluster.in_network(lambda: images.Registry(layout, REGISTRY, SlowAtFirst))
        threading.Thread(target=registry.serve_forever, daemon=True).start()
        for name in ("common", "stalls"):
            images.build(layout, f"{name}:1", {"files": {"text": name}, "config": {"Cmd": ["cat", "/text"]}})
        api, theirs = self.cluster.api, "/api/v1/namespaces/rival"
        api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "rival"}})
        until("their account", lambda: api.get(theirs + "/serviceaccounts/default"))
        api.call("POST", theirs + "/pods", pod("stalls", None, {"image": f"{REGISTRY}/stalls:1"}))
        self.addCleanup(api.call, "DELETE", theirs)
        until("their download", lambda: DifficultPull.stalled)
        self.assertEqual("common", self.cluster.output(pod("common", None, {"image": f"{REGISTRY}/common:1"})))
        self.assertEqual([False, True], SlowAtFirst.temporary[:2])


if __name__ == "__main__":
    main("slow", ["--image-pull-seconds=15"])
