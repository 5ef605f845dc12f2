"""Tests members with a clock that is wrong by years, or with a disk that is too small. Each node
must report the problem and must never return wrong data.

    FALSE_CLOCK=false_clock.so harsh_places_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import os
import re
import signal
import subprocess

from harness import group
from harness.privileges import needs_root
from harness.shoald_node import DISK_FAILED, MAPS, Node
from harness.waiting import until

FALSE_CLOCK = os.environ.get("FALSE_CLOCK")  # the library built from false_clock.cpp
YEAR_S = 365 * 24 * 3600
TURNS = 4  # leader changes; at least two of the three nodes get to lead
SMALL_BYTES, LARGE_BYTES = 24 << 20, 256 << 20
STATE_BYTES = 40 << 20


class WrongClocks(group.Group):
    def off_by(self, name, years):
        """Shifts a node's wall clock from its next start on. Its monotonic clock is not
        affected."""
        self.assertTrue(FALSE_CLOCK, "FALSE_CLOCK must name libfalse_clock.so, as ctest sets it")
        node = self.nodes[name]
        node.environment = dict(
            os.environ, LD_PRELOAD=FALSE_CLOCK, SHOAL_CLOCK_OFF_BY=str(years * YEAR_S)
        )

    def led_by(self, name):
        """Returns the leader that a node reports. Uses the peer port, because a wrong clock makes
        the API's certificate invalid."""
        return self.status_of(name)[1].get("leader")

    def change_leader(self):
        """Stops the leader until the cluster has elected another one."""
        leader = until("somebody leads", lambda: self.led_by("n1"))
        asked = "n2" if leader == "n1" else "n1"
        self.send(leader, signal.SIGSTOP)
        try:
            until("another leads", lambda: self.led_by(asked) not in (None, "", leader))
        finally:
            self.send(leader, signal.SIGCONT)
        until(
            "all follow one",
            lambda: len({self.led_by(each) for each in self.nodes} - {None, ""}) == 1,
        )

    def version(self, link):
        return int(link.get(MAPS)["metadata"]["resourceVersion"])

    def test_leaders_whose_clocks_differ_by_years_lose_no_writes_and_revisions_never_decrease(self):
        self.grow(3)
        self.client.call("POST", MAPS, {"metadata": {"name": "before"}})
        for name, years in (("n2", 9), ("n3", -9)):
            self.nodes[name].end(signal.SIGTERM)
            self.off_by(name, years)
            self.start(name)
            until(f"{name} follows", lambda: self.led_by(name))
        versions = [self.version(self.client)]
        for turn in range(TURNS):
            self.change_leader()
            for i in range(20):
                self.client.call("POST", MAPS, {"metadata": {"name": f"turn-{turn}-{i}"}})
            versions.append(self.version(self.client))
        self.assertEqual(sorted(set(versions)), versions)
        wanted = {"before"} | {f"turn-{turn}-{i}" for turn in range(TURNS) for i in range(20)}
        self.assertLessEqual(wanted, self.names(self.client))
        for name in ("n2", "n3"):  # check again with correct clocks
            self.nodes[name].end(signal.SIGKILL)
            self.nodes[name].environment = dict(os.environ)
            self.start(name)
            until(f"{name} serves", lambda: wanted <= self.names(self.link(name)))
        self.client.call("POST", MAPS, {"metadata": {"name": "after"}})

    def test_clients_reject_a_certificate_that_was_issued_with_a_wrong_clock(self):
        self.nodes["n1"].end(signal.SIGTERM)
        self.off_by("n1", -9)
        self.start("n1")
        node = self.nodes["n1"]
        node.until(lambda: node.log.read_text().count("event=serving") == 2)
        link = group.api.Api(f"https://127.0.0.1:{node.api_port}", self.client.tls)
        with self.assertRaisesRegex(group.api.Unsure, "certificate (has expired|is not yet valid)"):
            link.get(MAPS)


@needs_root("mounts a small disk")
class SmallDisk(group.Group):
    def mount(self, node, size):
        options = f"size={size}" if not os.path.ismount(node.data) else f"remount,size={size}"
        node.data.mkdir(mode=0o700, exist_ok=True)
        subprocess.run(
            ["mount", "-t", "tmpfs", "-o", options, "shoal-test", str(node.data)], check=True
        )

    def test_a_joining_node_reports_a_lack_of_space_for_the_snapshot_and_joins_when_space_is_freed(
        self,
    ):
        text = os.urandom(250_000).hex()
        count = STATE_BYTES // len(text)
        for i in range(count):
            self.client.call(
                "POST", MAPS, {"metadata": {"name": f"big-{i}"}, "data": {"text": text}}
            )
        joiner = self.nodes["n2"] = Node(self.folder, "n2")
        self.mount(joiner, SMALL_BYTES)
        self.addCleanup(subprocess.run, ["umount", str(joiner.data)], check=True)
        self.addCleanup(joiner.end, signal.SIGKILL)
        token = self.nodes["n1"].data / "join-token"
        self.start(
            "n2", "--join", f"127.0.0.1:{self.nodes['n1'].peer_port}", "--token-file", str(token)
        )
        until(
            "it says that its disk is full",
            lambda: re.search("[Nn]o space left", joiner.log.read_text()),
        )
        self.client.call("POST", MAPS, {"metadata": {"name": "others-go-on"}})
        self.assertEqual(["n1"], self.voters())
        # The node may exit at any moment.
        status = until(
            "it answers or exits",
            lambda: self.status_of("n2")[1],
            lambda found: found or joiner.process.poll() is not None,
        )
        if status:
            self.assertLess(status["log"]["applied"], self.statuses()["n1"]["log"]["committed"])
            with self.assertRaises((group.api.Refused, group.api.Unsure)):
                self.own_link("n2", 2).get(MAPS)
        self.mount(joiner, LARGE_BYTES)
        wanted = {f"big-{i}" for i in range(count)} | {"others-go-on"}
        first = joiner.process

        def has_everything():
            if joiner.process is first and first.poll() is not None:
                self.start("n2")  # as the guard would
            return wanted <= self.names(self.link("n2"))

        until("it has everything", has_everything)

    def test_a_follower_with_a_full_disk_exits_and_the_others_continue(self):
        follower = self.nodes["n3"] = Node(self.folder, "n3")
        self.mount(follower, 2 * SMALL_BYTES)
        self.addCleanup(subprocess.run, ["umount", str(follower.data)], check=True)
        self.addCleanup(follower.end, signal.SIGKILL)
        self.grow(3)
        ballast = follower.data / "ballast"
        space = os.statvfs(follower.data)
        ballast.write_bytes(bytes(space.f_bavail * space.f_frsize))
        text = os.urandom(100_000).hex()
        wanted = set()

        def stopped():  # the node exits when a page of its log does not fit
            name = f"m-{len(wanted)}"
            self.client.call("POST", MAPS, {"metadata": {"name": name}, "data": {"text": text}})
            wanted.add(name)
            return follower.process.poll() is not None

        until("it stops", stopped)
        self.assertEqual(DISK_FAILED, follower.process.poll(), follower.log.read_text()[-2000:])
        self.assertIn("event=disk_failed", follower.log.read_text())
        code, output = follower.refused(
            *self.flags["n3"]
        )  # restart as the guard would, while the disk is still full
        self.assertEqual(1, code, output)
        self.assertIn("o space left on device", output)
        ballast.unlink()
        self.start("n3")
        until("it has everything", lambda: wanted <= self.names(self.link("n3")))


if __name__ == "__main__":
    group.main()
