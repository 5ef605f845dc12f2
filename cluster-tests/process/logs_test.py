"""The logs tell what happened when a leader dies, an actor is killed or a process crashes.

logs_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import os
import pathlib
import shlex
import signal
import subprocess
import tempfile
import unittest

from harness import group
from harness.local_cluster import CRASH, Crashed, LocalCluster
from harness.shoald_node import MAPS, Node
from harness.waiting import until

ACTORS = "/apis/shoal.dev/v1alpha1/actors"


def events(node, /, **wanted):
    """The complete lines of the node's log that have these fields, as dictionaries."""
    lines = [line for line in node.log.read_text().split("\n")[:-1] if line.startswith("time=")]
    parsed = [dict(word.split("=", 1) for word in shlex.split(line)) for line in lines]
    return [line for line in parsed if wanted.items() <= line.items()]


class Failover(group.Group):
    def common_flags(self, name):
        return ("--log-level", "debug") if name == "n1" else ()

    def test_the_logs_tell_the_story_of_a_killed_leader(self):
        self.grow(3)
        self.check_requests_and_actors()
        old = until("there is a leader", self.leader)
        others = [node for name, node in self.nodes.items() if name != old]
        shards = until("it hosts shards", lambda: self.shards_of(self.nodes[old]))
        self.nodes[old].end(signal.SIGKILL)

        verdict = until(
            "a verdict",
            lambda: [
                line
                for node in others
                for line in events(node, event="node_declared_dead", node=old)
            ],
        )[-1]
        new = verdict["actor"].split("/")[0]
        self.assertNotIn("request", verdict)
        for node in others:
            self.until(
                "the new leader is named",
                lambda: events(node, event="leader_changed", leader=new, actor=f"{node.name}/raft"),
            )
        self.until(
            "its shards have moved",
            lambda: shards <= self.shards_of(others[0]) | self.shards_of(others[1]),
        )
        self.start(old)
        self.until(
            "it is back", lambda: any(events(node, event="node_back", node=old) for node in others)
        )
        self.until(
            "shards return",
            lambda: any(events(node, event="shard_moved", to=old) for node in others),
        )

    def check_requests_and_actors(self):
        n1, n2 = self.nodes["n1"], self.nodes["n2"]
        self.client.get(f"{MAPS}?labelSelector=confidential")
        self.until(
            "the request is logged",
            lambda: events(n1, event="request", method="GET", path=MAPS, status="200"),
        )
        self.assertRegex(events(n1, event="request")[-1]["request"], "^[0-9a-f]{16}$")
        self.client.call("DELETE", f"{ACTORS}/n2:cache")
        self.until(
            "the actor's end is logged",
            lambda: events(n2, event="actor_died", actor="n2/cache", reason="killed"),
        )
        self.assertEqual([], events(n2, level="debug"))
        for secret in ("confidential", (n1.data / "join-token").read_text().strip(), "PRIVATE KEY"):
            self.assertNotIn(secret, n1.log.read_text() + n2.log.read_text())

    @staticmethod
    def shards_of(node):
        hosted = set()
        for line in events(node):
            if line["event"] == "shard_started":
                hosted.add(line["shard"])
            if line["event"] == "shard_moved":
                hosted.discard(line["shard"])
        return hosted


class Crash(unittest.TestCase):
    def test_the_next_process_says_once_why_the_last_one_ended(self):
        node = Node(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-test-")), "n1")
        command = [
            word for word in node.command("--init", "--log-level", "warn") if word != "--no-guard"
        ]
        with open(node.log, "ab") as log:
            node.process = subprocess.Popen(command, stdout=log, stderr=log, cwd=node.data.parent)
        self.addCleanup(node.end)
        children = pathlib.Path(f"/proc/{node.process.pid}/task/{node.process.pid}/children")
        for count, number in enumerate((signal.SIGSEGV, signal.SIGKILL), 1):
            node.ready()
            os.kill(int(children.read_text().split()[0]), number)
            until(
                "the restart is logged",
                lambda: len(events(node, event="process_restarted")) >= count,
            )
        self.assertEqual(
            [("signal", "SIGSEGV"), ("signal", "SIGKILL")],
            [(line["reason"], line["signal"]) for line in events(node, event="process_restarted")],
        )
        self.assertEqual([], events(node, level="info"))

    def test_a_crash_fails_any_test_with_a_local_cluster_but_a_kill_does_not(self):
        def restart(number):
            with LocalCluster(group.SHOAL, "crash", nodes=1) as cluster:
                os.kill(cluster.nodes["n1"]["pid"], number)
                until(
                    "the restart is logged",
                    lambda: any(
                        "process_restarted" in log.read_text() for log in cluster.log_files()
                    ),
                )

        restart(signal.SIGKILL)
        with self.assertRaisesRegex(Crashed, "n1/shoald.log: .*signal=SIGSEGV"):
            restart(signal.SIGSEGV)

    def test_the_same_holds_for_the_children_of_a_node(self):
        self.assertRegex('event=child_died child=dns reason="signal 11"', CRASH)
        self.assertNotRegex('event=child_died child=dns reason="signal 9"', CRASH)


if __name__ == "__main__":
    group.main()
