"""Faults of disks and clocks in real processes, with and without a quorum."""

import calendar
import contextlib
import json
import signal
import time

from harness import api, group, shoald_node
from harness.local_cluster import is_ready
from harness.shoald_node import FAULTS, MAPS, PEERS

CLOCK_EVENTS = "/api/v1/namespaces/default/events?fieldSelector=reason=ClockFault"


class GuardedNode(shoald_node.Node):
    def command(self, *more):
        return [word for word in super().command(*more) if word != "--no-guard"]

    def end(self, number=signal.SIGTERM):
        return super().end(signal.SIGTERM)  # shoald would survive a guard that is killed


class Faults(group.Group):
    node_class = GuardedNode

    def common_flags(self, name):
        return () if name == "closed" else ("--allow-faults",)

    def fault(self, at, name):
        return self.link(at).get(f"{FAULTS}/{name}")["status"]

    def refused(self, status, text, *arguments, **spec):
        with self.assertRaises(api.Refused) as caught:
            self.create_fault(*arguments, **spec)
        self.assertEqual(status, caught.exception.status, caught.exception)
        self.assertIn(text, str(caught.exception))

    def test_faults_begin_and_end_without_a_quorum(self):
        self.grow(3)
        for name in ("n2", "n3"):
            self.create_fault("n1", f"hang-{name}", type="HangDisk", node=name)
        self.refused(409, "already exists", "n3", "hang-n3", type="HangDisk", node="n1")
        impatient = self.own_link("n1", 0.3)

        def a_write_hangs():
            with self.assertRaises((api.Unsure, api.Refused)):
                impatient.call("POST", MAPS, {"metadata": {"generateName": "lost-"}})
            return any(self.fault("n1", f"hang-{name}")["effective"] for name in ("n2", "n3"))

        self.until("a write hangs", a_write_hangs)
        self.create_fault("n3", "short", type="JumpClock", node="n2", offset="1s", duration="100ms")
        self.until(
            "the deadline ends a fault",
            lambda: self.fault("n1", "short").get("endReason") == "Deadline",
        )
        self.until(
            "one node ends all faults",
            lambda: (
                self.link("n3").call("DELETE", FAULTS)
                and all(
                    "faultsStoppedAt" in peer["status"]
                    for peer in self.link("n1").get(PEERS)["items"]
                )
            ),
        )
        self.until(
            "writes work again",
            lambda: self.link("n1").call("POST", MAPS, {"metadata": {"generateName": "after-"}}),
        )

    def test_workers_get_faults_and_only_the_target_needs_the_flag(self):
        for name in ("closed", "worker"):
            self.start(name, *self.nodes["n1"].join_flags(), "--worker")
        self.until(
            "n1 reaches the workers",
            lambda: (
                {"closed": False, "worker": True, "n1": True}
                == {
                    peer["metadata"]["name"]: peer["status"]["faultsAllowed"]
                    for peer in self.link("n1").get(PEERS)["items"]
                    if peer["status"]["connected"]
                }
            ),
        )
        self.refused(403, "--allow-faults", "n1", "a", type="JumpClock", node="closed", offset="1s")
        self.refused(422, "no log", "n1", "a", type="HangDisk", node="worker")
        self.until(
            "the worker has seen its Node",
            lambda: is_ready(self.link("n1").get("/api/v1/nodes/worker")),
        )
        self.create_fault("n1", "a", type="JumpClock", node="worker", offset="20h", duration="5m")
        self.until(
            "the target logs the user",
            lambda: (
                "event=fault_created fault=a type=JumpClock user="
                in self.nodes["worker"].log.read_text()
            ),
        )
        self.until(
            "an idle worker reads the wrong clock",
            lambda: any(
                calendar.timegm(time.strptime(event["firstTimestamp"], "%Y-%m-%dT%H:%M:%SZ"))
                > time.time() + 36000
                for event in self.link("n1").get(CLOCK_EVENTS)["items"]
            ),
        )
        self.assertEqual(
            "Deleted", self.link("n1").call("DELETE", f"{FAULTS}/a")["status"]["endReason"]
        )

    def test_a_failing_disk_loses_nothing_and_its_fault_survives_the_restarts(self):
        self.write("n1", "before")
        with contextlib.suppress(
            api.Unsure
        ):  # on a busy machine, the process may exit before it has answered
            self.create_fault("n1", "fail", type="FailDisk", node="n1")

        def write_fails():
            link = self.own_link("n1", 0.3)
            with contextlib.suppress(api.Unsure, api.Refused):
                link.call("POST", MAPS, {"metadata": {"generateName": "during-"}})
            return "event=disk_failed" in self.nodes["n1"].log.read_text()

        self.until("a write fails", write_fails)
        self.until("the fault is stopped", lambda: self.link("n1").call("DELETE", FAULTS))
        self.until("the data is there", lambda: "before" in self.names(self.link("n1")))
        self.until("the evidence is kept", lambda: self.fault("n1", "fail")["effective"])

    def test_a_misspelled_type_of_message_is_refused(self):
        self.refused(
            422,
            "did you mean Propose?",
            "n1",
            "typo",
            type="DropMessages",
            actor="n1/proposer",
            message="Propse",
        )

    def test_kills_and_crashes_of_actors_report_their_recovery(self):
        access = "--kubeconfig", self.nodes["n1"].data / "admin.kubeconfig"
        self.until(
            "the namespace",
            lambda: self.link("n1").get("/api/v1/namespaces/default/serviceaccounts/default"),
        )
        self.until(
            "the actor runs",
            lambda: (
                self.link("n1").get("/apis/shoal.dev/v1alpha1/actors/n1:controllers:job:shard-0")[
                    "status"
                ]["state"]
                == "running"
            ),
        )
        killed = json.loads(
            group.shoal("kill", "n1/controllers/job", "--wait", "60s", "-o", "json", *access).stdout
        )
        self.assertIn("n1/controllers/job/shard-0", [actor["path"] for actor in killed["actors"]])
        for actor in killed["actors"]:
            self.assertGreater(actor["generation"], actor["generationBefore"])
            self.assertTrue(
                0 < actor["detectSeconds"] <= actor["restartSeconds"] <= actor["workSeconds"], actor
            )

        self.create_fault(
            "n1",
            "crash",
            type="CrashProcess",
            actor="n1/controllers/deployment",
            moment={"beforeWrite": 1},
        )
        labels = {"app": "web"}
        self.until(
            "a Deployment is created",
            lambda: self.link("n1").call(
                "POST",
                "/apis/apps/v1/namespaces/default/deployments",
                {
                    "metadata": {"generateName": "web-"},
                    "spec": {
                        "selector": {"matchLabels": labels},
                        "template": {
                            "metadata": {"labels": labels},
                            "spec": {"containers": [{"name": "main", "image": "none"}]},
                        },
                    },
                },
            ),
        )
        self.until(
            "the next process completes the fault",
            lambda: self.fault("n1", "crash").get("endReason") == "Completed",
        )
        self.assertIn(
            "crashed shoald in n1/controllers/deployment/shard-0",
            self.fault("n1", "crash")["evidence"]["summary"],
        )
        self.until(
            "the controller makes its write",
            lambda: self.link("n1").get("/apis/apps/v1/replicasets")["items"],
        )
        self.assertIn(
            "A new shoald", group.shoal("kill", "--process", "n1", "--wait", "60s", *access).stdout
        )
        self.assertNotIn("object_charged", self.nodes["n1"].log.read_text())

    def test_a_clock_fault_changes_only_the_time_of_the_node(self):
        def offset_s():
            made = self.link("n1").call("POST", MAPS, {"metadata": {"generateName": "time-"}})
            return (
                calendar.timegm(
                    time.strptime(made["metadata"]["creationTimestamp"], "%Y-%m-%dT%H:%M:%SZ")
                )
                - time.time()
            )

        self.create_fault(
            "n1", "jump", type="JumpClock", node="n1", offset="10m", clock="Both", duration="5m"
        )
        self.until("the node is ahead", lambda: offset_s() > 500)
        self.assertEqual("Active", self.fault("n1", "jump")["phase"], "its deadline must not jump")
        self.assertTrue(self.link("n1").call("DELETE", f"{FAULTS}/jump")["status"]["effective"])
        self.until("the time is correct again", lambda: abs(offset_s()) < 100)

    def test_tokens_are_issued_and_checked_by_the_true_clock(self):
        link, accounts = self.link("n1"), "/api/v1/namespaces/default/serviceaccounts"
        link.call("POST", accounts, {"metadata": {"name": "timely"}})

        def issue():
            return link.call(
                "POST", f"{accounts}/timely/token", {"spec": {"expirationSeconds": 3600}}
            )["status"]

        earlier = issue()["token"]
        for name, offset in (("ahead", "20h"), ("behind", "-20h")):
            self.create_fault("n1", name, type="JumpClock", node="n1", offset=offset, duration="5m")
            self.until("the clock is wrong", lambda name=name: self.fault("n1", name)["effective"])
            expires = calendar.timegm(
                time.strptime(issue()["expirationTimestamp"], "%Y-%m-%dT%H:%M:%SZ")
            )
            self.assertAlmostEqual(expires, time.time() + 3600, delta=1800)
            review = link.call(
                "POST", "/apis/authentication.k8s.io/v1/tokenreviews", {"spec": {"token": earlier}}
            )
            self.assertTrue(review["status"].get("authenticated"), review)
            link.call("DELETE", f"{FAULTS}/{name}")


if __name__ == "__main__":
    group.main()
