"""Tests the reconciles and actors of the SDK against a fake shoald."""

import json
import pathlib
import struct
import tempfile
import unittest

from fake_shoald import SDK, FakeShoald
from shoal._concurrency import ConcurrencyLimit
from shoal.wire import FrameReader, protocol

PUPPET = SDK / "tests/testdata/puppet.py"


def named(name, **metadata):
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": name, "namespace": "default", **metadata},
    }


def status_of(decision):
    return json.loads(decision["outcome"]["desired"]["status"])


class TemplateTest(unittest.TestCase):
    def test_website_yields_three_children_and_a_status(self):
        program = SDK / "template/website.py"
        shoald = FakeShoald(self, program)
        description = shoald.hello["description"]
        self.assertEqual(
            description["primary"], {"apiVersion": "example.com/v1", "kind": "Website"}
        )
        self.assertEqual(
            json.loads(description["definition"])["metadata"]["name"], "websites.example.com"
        )
        deployment = {
            **named("blog"),
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "status": {"readyReplicas": 2},
        }
        decision = shoald.decide(
            {**named("blog"), "spec": {"html": "é"}}, [named("blog"), deployment]
        )
        children = {
            child["kind"]: child
            for child in map(json.loads, decision["outcome"]["desired"]["children"])
        }
        self.assertEqual(list(children), [kind["kind"] for kind in description["children"]])
        self.assertEqual(children["ConfigMap"]["data"], {"index.html": "é"})
        self.assertEqual(children["Deployment"]["spec"]["replicas"], 1)
        self.assertEqual(
            status_of(decision), {"readyReplicas": 2, "url": "http://blog.default.svc"}
        )
        shoald.socket.close()
        self.assertEqual((shoald.program.wait(), shoald.program.log()), (0, ""))

    def test_a_program_may_have_the_name_of_a_standard_module(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "queue.py").write_text((SDK / "template/website.py").read_text())
        (folder / "website.capnp").write_text((SDK / "template/website.capnp").read_text())
        self.assertIn(
            "desired", FakeShoald(self, folder / "queue.py").decide(named("blog"))["outcome"]
        )


class ReconcileTest(unittest.TestCase):
    def setUp(self):
        self.shoald = FakeShoald(self, PUPPET)

    def test_a_mistake_fails_only_its_reconcile_and_prints_a_traceback(self):
        for name, error in {
            "raise": "ZeroDivisionError",
            "exit": "SystemExit: bye",
            "none": "returned NoneType",
            "set": "type set cannot be written",
            "huge": "too large",
            "undeclared": "not declared",
        }.items():
            self.assertIn(error, self.shoald.decide(named(name))["outcome"]["error"])
        self.assertIn("desired", self.shoald.decide(named("fine"))["outcome"])
        self.assertRegex(
            self.shoald.program.log(), r"reconcile of default/raise failed\nTraceback(.|\n)*1 / 0"
        )

    def test_a_plan_has_units_events_actors_and_the_shortest_delay(self):
        decision = self.shoald.decide(named("plan"))
        [unit] = decision["outcome"]["plan"]["units"]
        self.assertEqual(
            [
                (operation["verb"], json.loads(operation["object"])["kind"])
                for operation in unit["operations"]
            ],
            [("create", "Secret"), ("delete", "ConfigMap")],
        )
        self.assertEqual(decision["requeueAfterMs"], 1500)
        self.assertEqual(
            decision["events"], [{"warning": True, "reason": "Moved", "message": "to a Secret"}]
        )
        self.assertEqual(decision["actors"], [{"name": "a", "type": "Puppet", "config": '{"x":1}'}])

    def test_the_context_has_the_inputs(self):
        old = [
            {"type": name, "status": "True", "lastTransitionTime": "2020-01-01T00:00:00Z"}
            for name in ("Same", "Changed")
        ]
        primary = {
            **named("inputs", deletionTimestamp="2025-01-01T00:00:00Z"),
            "status": {"conditions": old},
        }
        decisions = [
            self.shoald.decide(
                primary, seed=seed, refusals=["no"], actors=[{"name": "a", "report": "[1]"}]
            )
            for seed in (1, 1, 2)
        ]
        first, second, third = map(status_of, decisions)
        self.assertTrue(decisions[0]["outcome"]["desired"]["finalizer"])
        self.assertEqual(first, second)
        self.assertNotEqual(first["random"], third["random"])
        self.assertEqual(
            [first[key] for key in ("now", "refusals", "report", "absent")],
            ["2026-01-01T00:00:00Z", ["no"], [1], None],
        )
        self.assertEqual(
            [condition["lastTransitionTime"][:4] for condition in first["conditions"]],
            ["2020", "2026"],
        )

    def test_reads_overlap_and_may_be_answered_in_any_order(self):
        ids = [self.shoald.ask(named("read")) for _ in range(20)]
        reads = [self.shoald.expect("read") for _ in ids]
        self.assertEqual(
            {(read["namespace"], read["name"]) for read in reads}, {("default", "one")}
        )
        for number in reversed(ids):
            self.shoald.send(objects={"reconcile": number})
            read = self.shoald.expect("read")
            self.assertEqual(
                (read["reconcile"], read["namespace"], read["labelSelector"]),
                (number, "", "a=b,c=d"),
            )
            self.shoald.send(objects={"reconcile": number, "items": [json.dumps({"n": number})]})
            self.assertEqual(
                status_of(self.shoald.expect("decision")), {"found": [None, [{"n": number}]]}
            )

    def test_more_reconciles_than_threads_can_read(self):
        open_ids = {self.shoald.ask(named("read")) for _ in range(500)}
        while open_ids:
            name, fields = self.shoald.receive()
            if name == "read":
                self.shoald.send(objects={"reconcile": fields["reconcile"]})
            else:
                open_ids.remove(fields["reconcile"])

    def test_a_refused_read_fails_the_reconcile_even_if_it_is_caught(self):
        self.shoald.ask(named("swallow"))
        self.shoald.send(
            objects={"reconcile": self.shoald.expect("read")["reconcile"], "error": "forbidden"}
        )
        self.assertEqual(
            self.shoald.expect("decision")["outcome"], {"error": "ReadRefused: forbidden"}
        )

    def test_a_hanging_reconcile_stalls_no_other_and_no_exit(self):
        before, _, after = (self.shoald.ask(named(name)) for name in ("fine", "hang", "fine"))
        self.assertEqual(
            {self.shoald.expect("decision")["reconcile"] for _ in range(2)}, {before, after}
        )
        self.shoald.ping()
        self.shoald.program.process.terminate()
        self.assertEqual(self.shoald.program.wait(), 0)

    def test_a_standby_drops_its_reconciles(self):
        dropped = self.shoald.ask(named("swallow"))
        self.shoald.expect("read")
        self.shoald.send(standBy=None)
        self.shoald.send(objects={"reconcile": dropped})
        self.shoald.send(lead={"epoch": 2})
        self.assertEqual(self.shoald.decide(named("fine"))["reconcile"], dropped + 1)
        self.shoald.ping()

    def test_large_messages_pass_and_unknown_ones_are_ignored(self):
        newer = bytearray(protocol.ToProgram.new_message(standBy=None).to_bytes())
        struct.pack_into("<H", newer, 16, 999)
        self.shoald.socket.sendall(newer)
        large = {**named("echo"), "data": {"a": "x" * 3_000_000}}
        self.assertEqual(
            json.loads(self.shoald.decide(large)["outcome"]["desired"]["children"][0]), large
        )

    def test_a_bad_frame_ends_the_program_with_a_message(self):
        self.shoald.socket.sendall(b"HTTP/1.1 400 Bad Request\r\n")
        self.assertEqual(self.shoald.program.wait(), 1)
        self.assertRegex(self.shoald.program.log(), r"^puppet: the session has ended: .* segments")


class ActorTest(unittest.TestCase):
    def setUp(self):
        self.shoald = FakeShoald(self, PUPPET)
        self.gate = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "gate")

    def test_config_messages_timers_and_stop(self):
        self.shoald.start_actor(1, "Puppet", {}, epoch=5)
        self.assertEqual(self.shoald.report(), {"epoch": 5, "config": {}})
        self.shoald.send(actorMessage={"id": 1, "peer": "x/y/z", "body": "[1]"})
        self.assertEqual(self.shoald.report(), ["x/y/z", [1]])
        self.shoald.configure_actor(1, {"send": "sibling", "timers": True}, 2)
        self.assertEqual(
            self.shoald.expect("actorMessage"),
            {"id": 1, "peer": "default/a/sibling", "body": '{"from":"default/a/1"}'},
        )
        self.assertEqual(self.shoald.expect("actorReport")["configNumber"], 2)
        self.assertEqual([self.shoald.report() for _ in range(4)], [1, 2, 3, "done"])
        self.shoald.send(stopActor={"id": 1})
        self.assertEqual(self.shoald.report(), "stopped")
        self.assertEqual(self.shoald.expect("actorEnded"), {"id": 1, "failure": ""})

    def test_a_failure_is_reported(self):
        self.shoald.start_actor(1, "Puppet", {"fail": True})
        self.assertEqual(self.shoald.report(), "stopped")
        self.assertEqual(
            self.shoald.expect("actorEnded"), {"id": 1, "failure": "RuntimeError: planted"}
        )
        self.shoald.start_actor(2, "Unknown", {})
        self.assertIn('no actor type "Unknown"', self.shoald.expect("actorEnded")["failure"])

    def test_async_methods_run_fail_and_are_cancelled(self):
        self.shoald.start_actor(1, "Waiter", 0)
        self.shoald.send(actorMessage={"id": 1})
        self.assertEqual([self.shoald.report(), self.shoald.report()], [1, "stopped"])
        self.assertEqual(self.shoald.expect("actorEnded")["failure"], "SystemExit: planted")
        self.shoald.start_actor(2, "Waiter", 3600)
        self.shoald.report()
        self.shoald.send(stopActor={"id": 2})
        self.assertEqual(self.shoald.report(), "stopped")
        self.assertEqual(self.shoald.expect("actorEnded")["failure"], "")

    def test_the_concurrency_is_bounded(self):
        for actor_id in range(1, 31):
            self.shoald.start_actor(actor_id, "Waiter", 0.05)
        self.assertLessEqual(max(self.shoald.report() for _ in range(30)), 3)

    def test_an_actor_that_gets_no_turn_fails(self):
        shoald = FakeShoald(self, PUPPET, STARVATION_S="0.05")
        for actor_id in (1, 2, 3):
            shoald.start_actor(actor_id, "Waiter", 3600)
            shoald.report()
        shoald.start_actor(4, "Waiter", 0)
        self.assertIn("gets no turn", shoald.expect("actorEnded")["failure"])

    def test_only_a_burst_of_starts_is_delayed(self):
        limit = ConcurrencyLimit(1)
        delays = [limit.start_delay_s() for _ in range(2000)]
        self.assertEqual(delays[0], 0)
        self.assertEqual({int(delay) for delay in delays}, {0, 1, 2, 3, 4})

    def test_a_sleeping_actor_lets_others_work_and_follows_the_time_of_a_test(self):
        self.shoald.start_actor(1, "Sleeper", {})
        self.shoald.report()
        self.shoald.send(startActor={"id": 2, "type": "Sleeper", "stepped": True})
        for now_unix_ms, report in ((0, "asleep"), (3_600_000, "1970-01-01T01:00:00Z")):
            self.shoald.send(stepActor={"id": 2, "nowUnixMs": now_unix_ms})
            self.assertEqual(self.shoald.report(), report)
            self.assertEqual(self.shoald.expect("actorIdle"), {"id": 2, "nextTimerMs": 3_600_000})

    def test_a_blocked_actor_stalls_only_its_own_successor(self):
        self.shoald.start_actor(1, "Puppet", {"block": str(self.gate)}, path="default/a/same")
        self.assertEqual(self.shoald.report(), "blocked")
        self.shoald.send(lead={"epoch": 2})
        self.shoald.start_actor(2, "Puppet", {}, epoch=2, path="default/a/same")
        self.shoald.start_actor(3, "Puppet", {}, epoch=2)
        self.assertEqual(self.shoald.expect("actorReport")["id"], 3)
        self.shoald.decide(named("fine"))
        self.shoald.ping()
        self.gate.touch()
        self.assertEqual(self.shoald.expect("actorReport")["id"], 2)


class FramingTest(unittest.TestCase):
    def test_messages_may_arrive_one_byte_at_a_time(self):
        large = protocol.ToProgram.new_message(reconcile={"object": "x" * 20_000})
        self.assertGreater(len(large.to_segments()), 1)
        stream, frames = (
            large.to_bytes() + protocol.ToProgram.new_message(ping=3).to_bytes(),
            FrameReader(),
        )
        first, second = [message for byte in stream for message in frames.feed(bytes([byte]))]
        self.assertEqual((first.reconcile.object, second.ping), ("x" * 20_000, 3))


if __name__ == "__main__":
    unittest.main()
