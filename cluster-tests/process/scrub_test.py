"""Corrupts the disk of a running follower and of a running leader. Each node must detect the
damage, exit, and restore its data from the other nodes.

    scrub_test.py SHOALD-BINARY [NAMES OF TESTS]
"""

import os
import signal

import wiped_node_test
from harness import shoald_node
from harness.shoald_node import DISK_FAILED, MAPS
from harness.waiting import PATIENCE_S

COUNT = 40  # ConfigMaps in one batch of writes


class Scrub(wiped_node_test.WipedNode):
    # Do not repeat the tests of the base class.
    test_every_wiped_node_rejoins_without_a_token = None
    test_an_interrupted_rejoin_is_retried = None
    test_a_damaged_disk_is_set_aside_and_restored_from_the_other_nodes = None
    test_the_damaged_disk_of_a_single_node_is_not_modified = None

    def common_flags(self, name):
        return ("--scrub-interval-seconds", "1", *super().common_flags(name))

    def write_maps(self, at, first):
        for i in range(first, first + COUNT):
            name = {"name": f"map-{i}"}
            self.link(at).call("POST", MAPS, {"metadata": name, "data": {"text": "x" * 2000}})
        self.written = first + COUNT

    def flush_all(self):
        """Restarts all nodes. A graceful stop flushes the state to SST files, and the next start
        flushes the log."""
        for name, node in self.nodes.items():
            node.end(signal.SIGTERM)
            self.start(name)
            node.until(lambda: self.link(name).get("/readyz"))
            node.until(lambda: len(self.voters(name)) == 3)

    def flip(self, name, database):
        files = (self.nodes[name].data / database).glob("*.sst")
        victim = max(files, key=lambda path: path.stat().st_size)
        with open(victim, "r+b") as file:
            file.seek(victim.stat().st_size // 3)
            byte = file.read(1)[0]
            file.seek(-1, os.SEEK_CUR)
            file.write(bytes([byte ^ 0x40]))

    def check_is_found_and_mended(self, name, database):
        node = self.nodes[name]
        other = next(one for one in self.nodes if one != name)
        before = self.ids(other)[name]
        self.flip(name, database)
        self.assertEqual(DISK_FAILED, node.process.wait(PATIENCE_S))
        self.assertIn("event=disk_failed", node.log.read_text())
        self.nodes[other].until(lambda: self.leader(other) not in (None, name))
        self.write_maps(other, self.written)
        self.start(name)
        node.until(lambda: self.ids(other)[name] != before)
        node.until(lambda: self.voters(other) == ["n1", "n2", "n3"])
        self.assertIn("event=disk_damaged", node.log.read_text())
        node.until(lambda: len(self.link(name).get(f"{MAPS}?limit=1000")["items"]) >= self.written)

    def test_a_running_follower_and_a_running_leader_detect_and_repair_damage(self):
        self.write_maps("n1", 0)
        self.flush_all()
        leader = self.await_leader()
        follower = next(name for name in self.nodes if name != leader)
        page = self.link(follower).get("/metrics")
        self.assertIn("shoal_scrub_bytes_total", page)
        self.check_is_found_and_mended(follower, "state")
        third = next(name for name in self.nodes if name not in (leader, follower))
        self.check_is_found_and_mended(self.await_leader(third), "log")


if __name__ == "__main__":
    shoald_node.main()
