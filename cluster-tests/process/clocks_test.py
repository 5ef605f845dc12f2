"""Tests nodes whose clocks are wrong, differ from each other, or are set while the nodes run.

    FALSE_CLOCK=false_clock.so clocks_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""
import os
import pathlib
import signal
import ssl
import time

from harness import group

FALSE_CLOCK = os.environ.get("FALSE_CLOCK")  # the library built from false_clock.cpp
DAY_S = 24 * 3600
TOLERATION_S = 4
SKEW_S = 60
PODS = "/api/v1/namespaces/default/pods"
EVENTS = "/api/v1/namespaces/default/events"


class FalseClocks(group.Group):
    def start(self, name, *flags):
        if name not in self.nodes:
            self.nodes[name] = group.Node(self.folder, name)
            self.addCleanup(self.nodes[name].end, signal.SIGKILL)
            self.set_clock(name, self.first_offset_s(name))
            self.nodes[name].environment = dict(os.environ, LD_PRELOAD=FALSE_CLOCK or "",
                                                SHOAL_CLOCK_FILE=str(self.clock_of(name)))
        return super().start(name, *flags)

    def first_offset_s(self, name):
        return 0

    def clock_of(self, name):
        return pathlib.Path(self.folder, name + ".clock")

    def set_clock(self, name, offset_s):
        self.assertTrue(FALSE_CLOCK, "FALSE_CLOCK must name libfalse_clock.so, as ctest sets it")
        with open(self.clock_of(name), "r+b" if self.clock_of(name).exists() else "wb") as file:
            file.write(b"%+09d" % offset_s)


class Certificates(FalseClocks):
    def dates_of(self, pem):
        file = pathlib.Path(self.folder, "certificate")
        file.write_text(pem)
        found = ssl._ssl._test_decode_cert(str(file))
        return [ssl.cert_time_to_seconds(found[end]) for end in ("notBefore", "notAfter")]

    def is_served(self, offset_s):
        """Returns whether the node serves a client that shares its clock and uses the current admin.kubeconfig."""
        node = self.nodes["n1"]
        try:
            shown = ssl.get_server_certificate((node.host, node.api_port))
        except OSError:  # the node closes its connections when it changes the certificate
            return False
        begin, end = self.dates_of(shown)
        if not begin < time.time() + offset_s < end:
            return False
        tls = group.api.tls_of(node.data / "admin.kubeconfig")
        tls.verify_mode = ssl.CERT_NONE  # this process has the real time and would reject the certificate
        link = group.api.Api(f"https://{node.host}:{node.api_port}", tls)
        self.addCleanup(link.close)
        return link.get("/readyz")

    def test_certificates_are_renewed_when_the_clock_is_set(self):
        for days in (-30, 0, 400):  # 400: more than a year without a restart
            with self.subTest(days=days):
                self.set_clock("n1", days * DAY_S)
                self.until("a client is served", lambda: self.is_served(days * DAY_S))


class Durations(FalseClocks):
    def first_offset_s(self, name):
        return {"n1": 0, "n2": SKEW_S, "n3": -SKEW_S}[name]

    def events(self, reason):
        return [event["involvedObject"]["name"] for event in self.client.get(EVENTS)["items"]
                if event["reason"] == reason]

    def test_pods_leave_a_lost_node_when_their_toleration_ends(self):
        self.grow(3)
        tolerations = [{"key": f"node.kubernetes.io/{key}", "operator": "Exists", "effect": "NoExecute",
                        "tolerationSeconds": TOLERATION_S} for key in ("unreachable", "not-ready")]
        self.client.call("POST", PODS, {"metadata": {"name": "web"}, "spec": {
            "nodeName": "n3", "tolerations": tolerations, "containers": [{"name": "app", "image": "any"}]}})
        self.until("it runs", lambda: self.client.get(f"{PODS}/web")["status"]["phase"] == "Running")
        self.until("each node has reported that it is ready",
                        lambda: sorted(self.events("NodeReady")) == ["n1", "n2", "n3"])
        self.assertEqual([], self.events("NodeNotReady"))
        killed = time.monotonic()
        self.nodes["n3"].end(signal.SIGKILL)
        self.until("it is declared dead", lambda: any(
            condition["status"] == "Unknown"
            for condition in self.client.get("/api/v1/nodes/n3")["status"]["conditions"]))
        self.until("the pod is gone", lambda: not self.client.get(PODS)["items"])
        # A comparison of two clocks would evict the pod at once, or SKEW_S later. Taints have whole seconds.
        self.assertGreater(time.monotonic() - killed, TOLERATION_S - 1)
        self.assertLess(time.monotonic() - killed, SKEW_S / 2)
        self.until("the loss is reported", lambda: self.events("NodeNotReady") == ["n3"])


if __name__ == "__main__":
    group.main()
