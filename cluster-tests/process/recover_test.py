"""Tests the permanent loss of a quorum. `shoal recover` must plan without changing any file, start
a new cluster epoch from the remaining disks, and report what is lost. The old members must then be
refused.

    recover_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
    SHOAL_RECOVERY_ROUNDS=20 recover_test.py ...      runs 20 rounds instead of two
"""

import hashlib
import json
import os
import random
import re
import shutil
import signal
import subprocess

from harness import group
from harness.group import shoal
from harness.privileges import needs_root
from harness.shoald_node import MAPS, USAGE, Node
from harness.waiting import PATIENCE_S, until

ROUNDS = int(os.environ.get("SHOAL_RECOVERY_ROUNDS", "2"))
BEFORE = 40  # writes that are acknowledged before any node is killed
DISK_BYTES = 64 << 20
ROOMS = [
    0,
    1 << 20,
    4 << 20,
]  # free bytes: none, enough to open a database, enough for half of the data
MEANWHILE_S = 0.2  # maximum time for which the writer continues before the kill


def bytes_of(folder):
    """Returns the hash, the mode and the modification time of every file below a folder, by
    name."""
    found = {}
    for path in sorted(folder.rglob("*")):
        facts = path.lstat()
        text = hashlib.sha256(path.read_bytes()).hexdigest() if path.is_file() else ""
        found[str(path)] = (text, facts.st_mode, facts.st_mtime_ns)
    return found


class Recover(group.Group):
    def data(self, names):
        return [self.nodes[name].data for name in names]

    def plan(self, names):
        """Runs `shoal recover` without --yes, checks that it changes no file, and returns the
        plan."""
        before = [bytes_of(folder) for folder in self.data(names)]
        output = shoal("recover", "-o", "json", *self.data(names))
        self.assertEqual(0, output.returncode, output.stderr)
        self.assertEqual(before, [bytes_of(folder) for folder in self.data(names)])
        answer = json.loads(output.stdout)
        self.assertFalse(answer["done"])
        return answer

    def recover(self, names):
        output = shoal("recover", "--yes", "-o", "json", *self.data(names))
        self.assertEqual(0, output.returncode, output.stderr)
        return json.loads(output.stdout)

    def check_plan(self, plan, left, lost, quorum_seen):
        self.assertEqual(quorum_seen, plan["nothing_lost"], plan["plan"])
        listed = re.search(r"voters whose disks were not looked at: ([^.]*)\.", plan["plan"])
        if quorum_seen:
            self.assertIn("Lost: nothing that was acknowledged", plan["plan"])
        else:
            self.assertEqual(
                sorted(lost), sorted(listed.group(1).replace(",", "").split()), plan["plan"]
            )
        for name in left:
            self.assertIn(str(self.nodes[name].data), plan["plan"])

    def lives_on(self, chosen, kept, acknowledged):
        """Checks that the recovered cluster has the writes of the remaining disks without gaps, and
        accepts new ones."""
        node = self.start(chosen)
        self.links.pop(chosen, None)
        link = self.link(chosen)
        node.until(lambda: link.get("/readyz"))
        found = self.names(link, "w-")
        there = sorted(int(name[2:]) for name in found)
        self.assertEqual(list(range(len(there))), there, "a hole")
        self.assertGreaterEqual(len(there), kept)
        self.assertLessEqual(
            len(there), acknowledged + 1
        )  # the last write may have been committed without an answer
        link.call("POST", MAPS, {"metadata": {"name": f"after-{len(there)}"}})
        # The node writes a kubeconfig just after its API has started, because the old one may be
        # lost.
        node.until(lambda: (node.data / "admin.kubeconfig").exists())
        code, status, _ = self.status_of(chosen)
        self.assertEqual(
            (0, "Leader", [chosen]), (code, status["role"], status["configuration"]["voters"])
        )
        return link

    def old_members_are_refused(self, names, link):
        """Restarts the old members with their old flags and ports. Each one must exit and report
        the reason."""
        for name in names:
            self.start(name)
        for name in names:
            node = self.nodes[name]
            self.assertEqual(USAGE, node.process.wait(PATIENCE_S), node.log.read_text()[-2000:])
            self.assertIn("of the cluster has ended", node.log.read_text())
        for name in names:  # they also refuse to start when no other old member runs
            code, output = self.nodes[name].refused(*self.flags[name])
            self.assertEqual(USAGE, code, output)
            self.assertNotIn("event=elected", output)
        link.call("POST", MAPS, {"metadata": {"name": f"still-{len(self.names(link))}"}})

    def returns(self, name, chosen, link):
        """Lets an old member rejoin with an empty data directory and a token, as the plan
        advises."""
        shutil.rmtree(self.nodes[name].data)
        token = self.nodes[chosen].data / "join-token"
        self.nodes[chosen].until(token.exists)
        self.start(
            name, "--join", f"127.0.0.1:{self.nodes[chosen].peer_port}", "--token-file", str(token)
        )
        until(f"{name} follows", lambda: self.status_of(name)[1].get("leader") == chosen)
        joined = self.link(name)
        until(f"{name} serves", lambda: self.names(joined) == self.names(link))

    def round(self, count, dead, seed):
        """Kills `dead` voters while a client writes, stops the others, and recovers the cluster
        from their disks."""
        dice = random.Random(seed)
        self.grow(count)
        writer = group.Writer(self.own_link("n1"), "w")
        until("enough is written", lambda: writer.acknowledged >= BEFORE)
        lost = dice.sample(sorted(self.nodes), dead)
        left = [name for name in self.nodes if name not in lost]
        kept = min(
            self.seen_by(name) for name in left
        )  # every remaining disk has at least these writes
        goes_on = dice.random() * MEANWHILE_S
        writer.join(goes_on)
        for name in lost:
            self.nodes[name].process.kill()
        writer.ending.set()  # without a quorum, its last request ends only with its node
        for name in left:
            self.nodes[name].end(dice.choice((signal.SIGKILL, signal.SIGTERM)))
        for name in lost:
            self.nodes[name].end()
        acknowledged = writer.end()
        plan = self.plan(left)
        self.check_plan(plan, left, lost, quorum_seen=dead <= count // 2)
        done = self.recover(left)
        self.assertEqual(plan["plan"], done["plan"])
        chosen = done["node"]
        self.assertIn(chosen, left)
        self.assertGreater(done["epoch"], 1)
        self.assertEqual(sorted(set(self.nodes) - {chosen}), sorted(done["ended"]))
        if dead <= count // 2:
            kept = acknowledged
        link = self.lives_on(chosen, kept, acknowledged)
        self.old_members_are_refused([name for name in self.nodes if name != chosen], link)
        self.returns(lost[0], chosen, link)

    def seen_by(self, name):
        """Returns the number of writes that a node serves. These writes are also on its disk."""
        return len(self.names(self.link(name), "w-"))

    def again(self, count, dead):
        for seed in range(1, ROUNDS + 1):
            with self.subTest(voters=count, dead=dead, seed=seed):
                if seed > 1:
                    self.doCleanups()
                    self.setUp()
                self.round(count, dead, seed)

    def test_two_of_three_voters_are_lost_permanently(self):
        self.again(3, 2)

    def test_pods_leave_lost_nodes_although_these_are_the_majority(self):
        self.grow(3)
        pods = "/api/v1/namespaces/default/pods"
        until(
            "the pod is created",
            lambda: self.client.call(
                "POST",
                pods,
                {
                    "metadata": {"name": "a"},
                    "spec": {
                        "nodeName": "n3",
                        "containers": [{"name": "main", "image": "none"}],
                        "tolerations": [
                            {"operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 1}
                        ],
                    },
                },
            ),
        )
        until("it runs", lambda: self.client.get(f"{pods}/a")["status"]["phase"] == "Running")
        for node in self.nodes.values():
            node.process.kill()
        for node in self.nodes.values():
            node.end()
        self.recover(["n1"])
        link = self.start("n1").ready()
        until("the pod is evicted", lambda: not link.get(pods)["items"])

    def test_three_of_five_voters_are_lost_permanently(self):
        self.again(5, 3)

    def test_with_the_disks_of_a_quorum_nothing_acknowledged_is_lost(self):
        self.again(3, 1)

    def test_an_old_member_stops_even_if_the_new_cluster_answers_late(self):
        self.grow(2)
        self.seen_by("n2")
        for node in self.nodes.values():
            node.end()
        self.recover(["n1"])
        self.lives_on("n1", 0, 0)
        self.nodes["n1"].process.send_signal(signal.SIGSTOP)
        try:
            self.nodes["n2"].log.write_text("")
            old = self.start("n2")
            old.until(lambda: "event=serving" in old.log.read_text())
        finally:
            self.nodes["n1"].process.send_signal(signal.SIGCONT)
        self.assertEqual(USAGE, old.process.wait(PATIENCE_S), old.log.read_text()[-2000:])

    def test_recovery_refuses_a_running_node_and_a_directory_without_a_replica(self):
        first = self.nodes["n1"]
        output = shoal("recover", "--yes", first.data)
        self.assertEqual(1, output.returncode)
        self.assertIn("a shoald uses it", output.stderr)
        self.grow(2)
        self.start("w", "--witness", *self.flags["n2"])
        until("the witness votes", lambda: self.voters() == ["n1", "n2", "w"])
        self.nodes["w"].end()
        output = shoal("recover", "--yes", self.nodes["w"].data)
        self.assertEqual(1, output.returncode)
        self.assertIn("a witness", output.stderr)
        self.assertIn("no state", output.stderr)

    @needs_root("mounts a small disk")
    def test_recovery_without_disk_space_reports_it_and_keeps_the_data(self):
        node = Node(self.folder, "only")
        node.data.mkdir(mode=0o700)
        subprocess.run(
            ["mount", "-t", "tmpfs", "-o", f"size={DISK_BYTES}", "shoal-test", str(node.data)],
            check=True,
        )
        self.addCleanup(subprocess.run, ["umount", str(node.data)], check=True)
        self.addCleanup(node.end, signal.SIGKILL)
        client = node.start("--init").ready()
        text = os.urandom(100_000).hex()
        for i in range(BEFORE):
            client.call("POST", MAPS, {"metadata": {"name": f"w-{i}"}, "data": {"text": text}})
        node.end(signal.SIGKILL)
        ballast = node.data / "ballast"
        for room in ROOMS:
            ballast.unlink(missing_ok=True)
            space = os.statvfs(node.data)
            ballast.write_bytes(bytes(space.f_bavail * space.f_frsize - room))
            before = bytes_of(node.data)
            for words in (
                ("recover", "--yes"),
                ("snapshot", "save", f"{self.folder}/backup", "--data-dir"),
            ):
                output = shoal(*words, node.data)
                self.assertEqual(1, output.returncode, f"{room}: {output.stdout}")
                self.assertIn("MiB are needed", output.stderr)
            self.assertEqual(before, bytes_of(node.data))
        needed = (
            int(re.search(r"(\d+) MiB are needed", shoal("recover", "--yes", node.data).stderr)[1])
            << 20
        )
        # The disk grows, because the size of the databases varies, and the ballast may be smaller
        # than `needed`.
        size = DISK_BYTES - ROOMS[-1] + needed
        subprocess.run(["mount", "-o", f"remount,size={size}", str(node.data)], check=True)
        output = shoal("recover", "--yes", node.data)
        self.assertEqual(0, output.returncode, output.stderr)
        ballast.unlink()
        client = node.start("--init").ready()
        self.assertLessEqual({f"w-{i}" for i in range(BEFORE)}, self.names(client))


if __name__ == "__main__":
    group.main()
