"""A controller that misbehaves harms only its own objects. Its status and `shoal why` say what is
wrong."""

import json
import signal
import socket
import struct

import suite
from harness.api import tls_of
from harness.controllers import CONTROLLERS, Background
from harness.waiting import PATIENCE_S, until
from shoal.wire import FrameReader, encode


class BadInput(suite.ControllerCase):
    def setUp(self):
        super().setUp()
        self.register()

    def tearDown(self):
        restarted = [
            each["path"]
            for each in json.loads(self.cluster.shoal("tree", "-o", "json"))
            if each["restarts"] and "/case-" not in each["path"]
        ]
        self.assertEqual(restarted, [])

    def expect_why(self, *texts):
        def why():
            return self.cluster.attempt("why", "controller/" + self.name).stdout

        until(
            f"shoal why says {texts}",
            why,
            lambda said: all(text in said for text in texts),
            every_s=0.2,
        )

    def expect_failure(self, name, text):
        self.wait_for_status(
            f"{name} fails with {text}",
            lambda status: any(
                each["name"] == name and text in f"{each['reason']}: {each['message']}"
                for each in status["failing"]
            ),
        )

    def test_bad_decisions(self):
        self.controller.start("n1")
        reasons = {
            "raise": "no such colour",
            "nonsense": "InvalidDecision",
            "huge": "too large",
            "read-all": "forbidden",
            "endless": "WritesWithoutEnd",
            "hang": "NoAnswer",
        }
        for action in reasons:
            self.order(action, action)
        for action, reason in reasons.items():
            self.expect_failure(action, reason)
        self.expect_work()
        self.expect_why("no such colour", "read-all")
        for action in reasons:
            self.order(action, "copy", value="mended")
        self.wait_for_status(
            "only the unanswered one may fail",
            lambda status: all(each["name"] == "hang" for each in status.get("failing", [])),
        )

    def test_an_object_that_crashes_the_program(self):
        self.order("poison", "crash")
        command = [
            self.cluster.program,
            "controller",
            "run",
            suite.OBEDIENT,
            "--kubeconfig",
            self.cluster.kubeconfig,
        ]
        run = Background(
            command, self.folder / "run", env={**self.cluster.environment, "NAME": self.name}
        )
        self.addCleanup(run.end, signal.SIGTERM)
        run.wait_for("exited with code 9")
        self.expect_work()
        self.expect_why("poison")

    def test_a_fight(self):
        self.controller.start("n1")
        self.order("prize", "copy", value="ours")
        until("the label is written", lambda: self.value_of("prize") == "ours")

        def fight_once():
            self.api.call(
                "PATCH",
                f"{self.core}/secrets/prize?fieldManager=rival",
                {"metadata": {"labels": {"value": "theirs"}}},
                suite.MERGE,
            )
            return self.controller.status()

        (fight,) = until("a fight is reported", fight_once, lambda status: status["fights"])[
            "fights"
        ]
        self.assertEqual((fight["manager"], fight["field"]), ("rival", ".metadata.labels.value"))
        self.expect_why("rival", ".metadata.labels.value")
        self.expect_work()

    def goodbye_after(self, sent):
        """Opens a session, sends these bytes, and returns the reason of the goodbye."""
        host, port = self.cluster.nodes["n1"]["api"].removeprefix("https://").split(":")
        plain = socket.create_connection((host, int(port)), PATIENCE_S)
        with (
            tls_of(self.cluster.kubeconfig, as_admin=False).wrap_socket(plain) as link,
            link.makefile("rb") as stream,
        ):
            link.sendall(
                f"GET {CONTROLLERS}/{self.name}/session HTTP/1.1\r\nHost: shoal\r\n"
                "Connection: Upgrade\r\n"
                f"Upgrade: shoal-controller\r\nAuthorization: Bearer {self.controller.token}\r\n"
                "\r\n".encode()
            )
            self.assertIn(b" 101 ", stream.readline())
            while stream.readline().strip():
                pass
            link.sendall(sent)
            reader = FrameReader()
            while received := stream.read1():
                for message in reader.feed(received):
                    if message.which() == "goodbye":
                        return message.goodbye.reason
        return None

    def test_bad_sessions(self):
        self.controller.start("n1")
        epoch = self.wait_for_status("a replica is active", lambda status: status["active"])[
            "epoch"
        ]
        for reason, sent in {
            "ProtocolTooNew": encode(hello={"protocol": 99, "replica": "future"}),
            "MessageTooLarge": struct.pack("<II", 0, 100_000_000 // 8),
            "BadMessage": struct.pack("<II", 0, 2) + b"\xfe" * 16,
        }.items():
            self.assertEqual(self.goodbye_after(sent), reason)
            self.wait_for_status(
                reason,
                lambda status: any(each["reason"] == reason for each in status["endedSessions"]),
            )
        self.expect_work()
        self.assertEqual(self.controller.status()["epoch"], epoch)
        self.expect_why("future")


if __name__ == "__main__":
    suite.main(nodes=1)
