"""Tests nodes whose clocks are wrong, differ from each other, or are set while the nodes run.

FALSE_CLOCK=false_clock.so clocks_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import json
import os
import pathlib
import signal
import ssl
import time

from harness import group

FALSE_CLOCK = os.environ.get("FALSE_CLOCK")  # the library built from false_clock.cpp
DAY_S = 24 * 3600
TOLERATION_S = 4
SKEW_S = 55  # less than the difference at which a node stands back
PODS = "/api/v1/namespaces/default/pods"
EVENTS = "/api/v1/namespaces/default/events"


class FalseClocks(group.Group):
    def start(self, name, *flags):
        if name not in self.nodes:
            self.nodes[name] = group.Node(self.folder, name)
            self.addCleanup(self.nodes[name].end, signal.SIGKILL)
            self.set_clock(name, self.first_offset_s(name))
            self.nodes[name].environment = dict(
                os.environ, LD_PRELOAD=FALSE_CLOCK or "", SHOAL_CLOCK_FILE=str(self.clock_of(name))
            )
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
        """Returns whether the node serves a client that shares its clock and uses the current
        admin.kubeconfig."""
        node = self.nodes["n1"]
        try:
            shown = ssl.get_server_certificate((node.host, node.api_port))
        except OSError:  # the node closes its connections when it changes the certificate
            return False
        begin, end = self.dates_of(shown)
        if not begin < time.time() + offset_s < end:
            return False
        tls = group.api.tls_of(node.data / "admin.kubeconfig")
        tls.verify_mode = (
            ssl.CERT_NONE
        )  # this process has the real time and would reject the certificate
        link = group.api.Api(f"https://{node.host}:{node.api_port}", tls)
        self.addCleanup(link.close)
        return link.get("/readyz")

    def test_certificates_are_renewed_when_the_clock_is_set(self):
        for days in (-30, 0, 400):  # 400: more than a year without a restart
            with self.subTest(days=days):
                self.set_clock("n1", days * DAY_S)
                self.until("a client is served", lambda: self.is_served(days * DAY_S))

    def test_an_expired_kubeconfig_is_explained(self):
        self.set_clock("n1", 400 * DAY_S)
        self.client.tls.verify_mode = ssl.CERT_NONE
        with self.assertRaisesRegex(
            group.api.Refused, "certificate has expired.*`shoal kubeconfig`"
        ):
            self.own_link("n1").get(PODS)

    def test_an_expired_token_is_explained(self):
        account = "/api/v1/namespaces/default/serviceaccounts/default"
        self.until("the account exists", lambda: self.client.get(account))
        token = self.client.call("POST", f"{account}/token", {"spec": {"expirationSeconds": 600}})[
            "status"
        ]["token"]
        self.set_clock("n1", DAY_S)
        node, tls = self.nodes["n1"], ssl.create_default_context()
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
        with self.assertRaisesRegex(group.api.Refused, "Unauthorized.*the token has expired at"):
            group.api.Api(f"https://{node.host}:{node.api_port}", tls, token=token).get(PODS)


class Backups(FalseClocks):
    def test_the_newest_backup_is_the_last_one_after_the_clock_was_set_back(self):
        folder = self.nodes["n1"].data / "backups"
        for offset_s in (0, -3600):
            self.set_clock("n1", offset_s)
            before = set(folder.glob("*.shoal"))
            self.until(
                "a backup is made",
                lambda: group.shoal("backup", "now", "--data-dir", folder.parent).returncode == 0,
            )
        newest = json.loads(group.shoal("backup", "list", folder, "-o", "json").stdout)["backups"][
            0
        ]["name"]
        self.assertIn(folder / newest, set(folder.glob("*.shoal")) - before)


class Comparison(FalseClocks):
    def problem_of(self, name, at):
        conditions = self.link(at).get(f"/api/v1/nodes/{name}")["status"]["conditions"]
        return next((each["reason"] for each in conditions if each["type"] == "ClockProblem"), None)

    def credentials_of(self, name):
        node = self.nodes[name]
        return ssl.get_server_certificate((node.host, node.api_port)), (
            node.data / "admin.kubeconfig"
        ).read_text()

    def token_from(self, name):
        return self.link(name).call(
            "POST", "/api/v1/namespaces/default/serviceaccounts/default/token", {"spec": {}}
        )

    def test_a_node_with_a_wrong_clock_stands_back(self):
        self.grow(3)
        wrong = self.await_leader()
        other = "n2" if wrong == "n1" else "n1"
        token = self.until("it issues tokens", lambda: self.token_from(wrong))["status"]["token"]
        before = self.credentials_of(wrong)
        self.set_clock(wrong, 3 * DAY_S)
        self.until("it is reported", lambda: self.problem_of(wrong, other) == "WrongClock")
        self.until("it has handed over", lambda: self.leader(other) not in (None, wrong))
        peer = self.link(other).get(f"{group.PEERS}/{wrong}")["status"]
        self.assertEqual(("WrongClock", []), (peer["health"], peer.get("controllers", [])))
        self.assertIn(
            f'shoal_member_clock_differs{{member="{wrong}"}} 1', self.link(other).get("/metrics")
        )
        for refused in (
            lambda: self.token_from(wrong),
            lambda: self.link(wrong).get("/readyz/clock"),
        ):
            self.assertRaisesRegex((group.api.Refused, group.api.Unsure), "clock", refused)
        for command in (["kubeconfig"], ["token", "create"]):
            self.assertIn(
                "ahead of the majority", group.shoal(*command, *self.asked_at(wrong)).stderr
            )
        self.assertEqual(
            before, self.credentials_of(wrong)
        )  # the change of its record has caused a check
        review = self.link(wrong).call(
            "POST", "/apis/authentication.k8s.io/v1/tokenreviews", {"spec": {"token": token}}
        )
        self.assertTrue(review["status"].get("authenticated"), review)

        self.nodes[wrong].end(signal.SIGKILL)
        self.set_clock(wrong, -3 * DAY_S)
        self.start(wrong)
        self.until(
            "it serves clients after a start with a wrong clock", lambda: self.link(wrong).get(PODS)
        )
        self.set_clock(wrong, 0)
        self.until("the report ends", lambda: self.problem_of(wrong, other) is None)
        self.until("it issues tokens again", lambda: self.token_from(wrong))

    def test_a_worker_is_compared_and_two_replicas_cannot_decide(self):
        self.grow(2)
        self.start("w1", *self.nodes["n1"].join_flags(), "--worker")
        self.await_worker("w1")
        self.set_clock("w1", -3 * DAY_S)
        self.until("the worker is reported", lambda: self.problem_of("w1", "n1") == "WrongClock")
        taints = self.client.get("/api/v1/nodes/w1")["spec"]["taints"]
        self.assertIn("shoal.dev/wrong-clock", [each["key"] for each in taints])
        self.set_clock("n2", -3 * DAY_S)
        for name in ("n1", "n2"):
            self.until(f"{name} is reported", lambda: self.problem_of(name, "n1") == "ClocksDiffer")
        self.until("n1 still issues tokens", lambda: self.token_from("n1"))


class Durations(FalseClocks):
    def first_offset_s(self, name):
        return {"n1": 0, "n2": SKEW_S, "n3": -SKEW_S}[name]

    def events(self, reason):
        return [
            event["involvedObject"]["name"]
            for event in self.client.get(EVENTS)["items"]
            if event["reason"] == reason
        ]

    def test_pods_leave_a_lost_node_when_their_toleration_ends(self):
        self.grow(3)
        tolerations = [
            {
                "key": f"node.kubernetes.io/{key}",
                "operator": "Exists",
                "effect": "NoExecute",
                "tolerationSeconds": TOLERATION_S,
            }
            for key in ("unreachable", "not-ready")
        ]
        self.client.call(
            "POST",
            PODS,
            {
                "metadata": {"name": "web"},
                "spec": {
                    "nodeName": "n3",
                    "tolerations": tolerations,
                    "containers": [{"name": "app", "image": "any"}],
                },
            },
        )
        self.until(
            "it runs", lambda: self.client.get(f"{PODS}/web")["status"]["phase"] == "Running"
        )
        self.until(
            "each node has reported that it is ready",
            lambda: sorted(self.events("NodeReady")) == ["n1", "n2", "n3"],
        )
        self.assertEqual([], self.events("NodeNotReady"))
        killed = time.monotonic()
        self.nodes["n3"].end(signal.SIGKILL)
        self.until(
            "it is declared dead",
            lambda: any(
                condition["status"] == "Unknown"
                for condition in self.client.get("/api/v1/nodes/n3")["status"]["conditions"]
            ),
        )
        self.until("the pod is gone", lambda: not self.client.get(PODS)["items"])
        # A comparison of two clocks would evict the pod at once, or SKEW_S later. Taints have whole
        # seconds.
        self.assertGreater(time.monotonic() - killed, TOLERATION_S - 1)
        self.assertLess(time.monotonic() - killed, SKEW_S / 2)
        self.until("the loss is reported", lambda: self.events("NodeNotReady") == ["n3"])


if __name__ == "__main__":
    group.main()
