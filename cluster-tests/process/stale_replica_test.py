"""A write must be checked against the current state of the cluster, not against the replica that
receives it. A replica can lag slightly in a healthy cluster, and far after it was cut off.

    stale_replica_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import signal
import threading

from harness import group
from harness.shoald_node import MAPS
from harness.waiting import until

ROUNDS = 200
MERGE = "application/merge-patch+json"


class StaleReplica(group.Group):
    def patch(self, node, value):
        """Patches the object and returns its new resourceVersion."""
        changed = self.link(node).call("PATCH", f"{MAPS}/v", {"data": {"a": value}}, MERGE)
        self.assertEqual(value, changed["data"]["a"])
        return int(changed["metadata"]["resourceVersion"])

    def test_a_patch_back_to_an_earlier_value_is_written(self):
        self.grow(3)
        self.write("n1", "v")
        versions = [self.patch(f"n{i % 3 + 1}", "xy"[i % 2]) for i in range(ROUNDS)]
        self.assertEqual(
            sorted(set(versions)), versions, "each of these patches changes the object"
        )

    def test_an_object_created_on_one_node_can_be_deleted_on_the_next_at_once(self):
        self.grow(3)
        for i in range(ROUNDS):
            self.write(f"n{i % 3 + 1}", "v")  # the previous round has deleted it through this node
            self.link(f"n{(i + 1) % 3 + 1}").call("DELETE", f"{MAPS}/v")

    def first_after_a_pause(self, name, others_write, *request):
        """Pauses a node while others write. The first request that it handles afterwards must
        succeed."""
        answers = []
        link = self.link(name)
        asking = threading.Thread(target=lambda: answers.append(link.call(*request)))
        self.send(name, signal.SIGSTOP)
        try:
            others_write()
            asking.start()
        finally:
            self.send(name, signal.SIGCONT)
        asking.join()
        self.assertTrue(answers, f"{name} refused {request}")

    def judges_by_the_present(self, name):
        self.write(name, "v")
        self.patch(name, "1")
        other = next(each for each in self.nodes if each != name)
        self.first_after_a_pause(
            name,
            lambda: until("others write", lambda: self.write(other, "during")),
            "DELETE",
            f"{MAPS}/during",
        )
        self.assertNotIn("during", self.names(self.link(other)))
        self.first_after_a_pause(
            name,
            lambda: until("others write", lambda: self.patch(other, "2")),
            "PATCH",
            f"{MAPS}/v",
            {"data": {"a": "1"}},
            MERGE,
        )
        self.assertEqual("1", self.link(other).get(f"{MAPS}/v")["data"]["a"])

    def test_a_follower_that_was_paused(self):
        self.grow(3)
        self.judges_by_the_present(min(set(self.nodes) - {self.await_leader()}))

    def test_a_leader_that_was_paused_while_another_was_elected(self):
        self.grow(3)
        self.judges_by_the_present(self.await_leader())


if __name__ == "__main__":
    group.main()
