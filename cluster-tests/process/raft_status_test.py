"""Checks that `shoal raft status` and the API report the true state of Raft: with a leader, without
a quorum, with stopped nodes, and with a node that lags.

    raft_status_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import itertools
import json
import signal

from harness import group
from harness.group import shoal
from harness.shoald_node import FAULTS, MAPS
from harness.waiting import until

SAME_ON_ALL = ("term", "leader")


class RaftStatus(group.Group):
    def setUp(self):
        super().setUp()
        self.grow(3, "--allow-faults")

    def others(self, name):
        return [other for other in self.nodes if other != name]

    def settled(self, name):
        """Waits until a node has applied its whole log, and returns the result of status_of()."""

        def poll():
            code, status, verdict = self.status_of(name)
            done = status["log"]["applied"] == status["log"]["committed"] == status["log"]["last"]
            return (code, status, verdict) if done else None

        return until(f"{name} has applied its log", poll)

    def test_every_node_reports_the_same_status_over_the_api_and_its_peer_port(self):
        def reports():
            """Returns nothing if a busy node has caused an election meanwhile, or was late."""
            before = self.statuses()
            leader = self.leader()
            found = {name: (*self.settled(name), self.statuses(at=name)) for name in self.nodes}
            calm = (
                self.statuses()[leader]["term"] == before[leader]["term"]
                and before[leader]["role"] == "Leader"
            )
            complete = all(
                set(through_api) == set(self.nodes) for *_, through_api in found.values()
            )
            # A follower that misses heartbeats forgets its leader for a moment, also without a new
            # term.
            seen = [
                one
                for _, status, _, through_api in found.values()
                for one in (status, *through_api.values())
            ]
            followed = all(
                one["leader"] and len(one["configuration"]["voters"]) == 3 for one in seen
            )
            return (
                calm
                and complete
                and followed
                and "hears 3 of 3" in found[leader][2]
                and (leader, found)
            )

        leader, found = until("all nodes report within one term", reports)
        for name, (code, status, verdict, through_api) in found.items():
            self.assertEqual(0, code, verdict)
            self.assertEqual(leader, status["leader"])
            self.assertEqual(name == leader, status["role"] == "Leader", status)
            self.assertEqual(["n1", "n2", "n3"], sorted(status["configuration"]["voters"]))
            if name == leader:
                self.assertIn(
                    f"{name} leads term {status['term']} and hears 3 of 3 voters", verdict
                )
            else:
                self.assertIn(
                    f"{name} follows {leader}, the leader of term {status['term']}", verdict
                )
            for other in through_api.values():
                self.assertEqual(
                    [status[field] for field in SAME_ON_ALL],
                    [other[field] for field in SAME_ON_ALL],
                )

    def check_nobody_leads(self, name, answering):
        """Checks that the node, its API and the command all report that there is no leader."""

        def leaderless():
            code, status, verdict = self.status_of(name)
            return (code, status, verdict) if status.get("leader") == "" else None

        code, status, verdict = until(f"{name} knows that nobody leads", leaderless)
        self.assertEqual(1, code)
        self.assertNotEqual("Leader", status["role"])
        self.assertIn("hears no leader and cannot accept writes", verdict)
        self.assertIn("shoal recover --help", verdict)
        through_api = self.statuses(at=name)
        self.assertEqual(set(answering), set(through_api))
        self.assertNotIn("Leader", [one["role"] for one in through_api.values()])
        with self.assertRaises((group.api.Refused, group.api.Unsure)):
            self.own_link(name, 1).call("POST", MAPS, {"metadata": {"name": "never"}})

    def test_no_leader_is_reported_without_a_quorum(self):
        leader = self.await_leader()
        for dead in self.others(leader):
            self.nodes[dead].end(signal.SIGKILL)
            code, status, verdict = self.status_of(dead)
            self.assertEqual((1, {}), (code, status))
        self.check_nobody_leads(leader, [leader])  # even the former leader must report this
        for dead in self.others(leader):
            self.start(dead)
        until("somebody leads", lambda: self.leader(at=leader))
        # The two restarted nodes may elect a leader before they have reached this node.
        until(f"{leader} knows it", lambda: self.status_of(leader)[0] == 0)

    def test_stopped_nodes_do_not_count_towards_the_quorum(self):
        leader = self.await_leader()
        stopped = self.others(leader)
        for name in stopped:
            self.send(name, signal.SIGSTOP)
        self.check_nobody_leads(leader, [leader])
        output = shoal("raft", "status", *self.asked_at(stopped[0]))
        self.assertEqual(1, output.returncode)
        self.assertIn("does not answer", output.stdout)
        for name in stopped:
            self.send(name, signal.SIGCONT)
        until("somebody leads", lambda: self.leader(at=leader))
        for name in self.nodes:
            until(f"{name} knows it", lambda: self.status_of(name)[0] == 0)

    def test_a_paused_leader_soon_stops_reporting_itself_as_leader(self):
        # Both come from one report. After a further election, the term could be that of the
        # successor.
        term, old = until(
            "a node leads",
            lambda: max(
                (
                    (status["term"], name)
                    for name, status in self.statuses().items()
                    if status["role"] == "Leader"
                ),
                default=None,
            ),
        )
        asked = self.others(old)[0]
        self.send(old, signal.SIGSTOP)
        new = until("another leads", lambda: self.leader(at=asked))
        self.assertNotEqual(old, new)
        self.until("it writes", lambda: self.write(new, "meanwhile"))
        self.assertNotIn(old, self.statuses(at=asked))
        self.send(old, signal.SIGCONT)

        def knows_later_leader():  # on a busy machine, there may be yet another election
            status = self.status_of(old)[1]
            return status.get("leader") and status["term"] > term

        self.until("the old one knows the leader of a later term", knows_later_leader)
        until(
            "it serves what was written meanwhile",
            lambda: "meanwhile" in self.names(self.link(old)),
        )

    def test_a_lagging_node_reports_its_lag(self):
        leader = self.await_leader()
        name = next(
            each for each in self.others(leader) if each != "n1"
        )  # n1 runs without --allow-faults
        self.create_fault(name, "hang", type="HangDisk", node=name)
        for i in range(20):
            self.until(f"m-{i} is written", lambda: self.write(leader, f"m-{i}"))

        def reports():
            """On a busy machine, the other healthy node may lead by now."""
            _, ahead, _ = self.settled(self.leader(at=leader) or leader)
            code, behind, _ = self.status_of(name)
            return ahead["role"] == "Leader" and code == 0 and (ahead, behind)

        ahead, behind = until("the lagging node still hears the leader", reports)
        for word in ("applied", "saved"):
            self.assertLess(behind["log"][word] + 15, ahead["log"][word])
        peer = next(one for one in ahead["peers"] if one["name"] == name)
        self.assertEqual(ahead["log"]["last"] - peer["match"], peer["lag"])
        self.assertGreater(peer["lag"], 15)
        self.link(name).call("DELETE", FAULTS)
        until(
            "it has caught up",
            lambda: self.status_of(name)[1]["log"]["applied"] >= ahead["log"]["applied"],
        )

    def follower_with(self, fault, **fields):
        """Injects a fault into a follower other than n1, which setUp() has started without
        --allow-faults."""
        name = next(each for each in ("n2", "n3") if each != self.await_leader())
        self.create_fault("n1", "disk", type=fault, node=name, **fields)
        return name

    def await_finding(self, at, state, text):
        """Writes, and asks one node for `shoal status`, until the verdict has this finding. Returns
        its node."""
        numbers = itertools.count()

        def find():
            self.write("n1", f"{state}-{next(numbers)}")
            status = shoal(
                "status",
                "--kubeconfig",
                self.nodes[at].data / "admin.kubeconfig",
                "--wait",
                "0s",
                "-o",
                "json",
            )
            return [
                each
                for each in json.loads(status.stdout)["verdict"]["findings"]
                if each["state"] == state and text in each["message"]
            ]

        return self.until(f"the status says '{text}'", find)[0]["node"]

    def test_shoal_status_warns_of_a_slow_disk(self):
        slow = self.follower_with("SlowDisk", delay="300ms")
        self.assertEqual(slow, self.await_finding("n1", "warning", "much slower"))

    def test_shoal_status_asks_the_leader_if_the_disk_of_its_node_hangs(self):
        hung = self.follower_with("HangDisk")
        self.await_finding("n1", "failed", "stalled")
        self.await_finding(hung, "ok", "The leader has a quorum")


if __name__ == "__main__":
    group.main()
