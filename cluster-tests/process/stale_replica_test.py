"""Writes are judged by the cluster's state, not by what the node that is asked remembers: a replica can be a moment
behind on a healthy cluster, and far behind when it was cut off.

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
        """The object's version after the change."""
        changed = self.link(node).call("PATCH", f"{MAPS}/v", {"data": {"a": value}}, MERGE)
        self.assertEqual(value, changed["data"]["a"])
        return int(changed["metadata"]["resourceVersion"])

    def test_a_patch_back_to_an_earlier_value_is_written(self):
        self.grow(3)
        self.write("n1", "v")
        versions = [self.patch(f"n{i % 3 + 1}", "xy"[i % 2]) for i in range(ROUNDS)]
        self.assertEqual(sorted(set(versions)), versions, "each of these patches changes the object")

    def test_what_one_node_created_the_next_one_deletes(self):
        self.grow(3)
        for i in range(ROUNDS):
            self.write(f"n{i % 3 + 1}", "v")  # was deleted at the node before
            self.link(f"n{(i + 1) % 3 + 1}").call("DELETE", f"{MAPS}/v")

    def first_after_a_pause(self, name, others_write, *request):
        """The node stands still while others write. The first request that it handles then must succeed."""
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
        self.first_after_a_pause(name, lambda: until("others write", lambda: self.write(other, "during")),
                                 "DELETE", f"{MAPS}/during")
        self.assertNotIn("during", self.names(self.link(other)))
        self.first_after_a_pause(name, lambda: until("others write", lambda: self.patch(other, "2")),
                                 "PATCH", f"{MAPS}/v", {"data": {"a": "1"}}, MERGE)
        self.assertEqual("1", self.link(other).get(f"{MAPS}/v")["data"]["a"])

    def test_a_follower_that_stood_still(self):
        self.grow(3)
        self.judges_by_the_present(next(name for name in self.nodes if name != self.leader()))

    def test_a_leader_that_stood_still_while_another_was_elected(self):
        self.grow(3)
        self.judges_by_the_present(self.leader())


if __name__ == "__main__":
    group.main()
