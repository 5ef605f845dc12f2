"""Saves a cluster while a client writes, verifies the file, and restores it into a new cluster.
Altered and truncated files must be refused, and watches from the old cluster must be told to start
again.

    snapshot_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import http.client
import json
import pathlib
import shutil
import signal
import subprocess

from harness import group
from harness.group import shoal
from harness.privileges import needs_root
from harness.shoald_node import MAPS, PEERS, USAGE, Node
from harness.waiting import PATIENCE_S, until

BEFORE = 60
GONE = 410


def watch_from(link, version):
    """Resumes a watch at `version`. Returns the code of its error, or the type of its first
    event."""
    channel = http.client.HTTPSConnection(link.host, context=link.tls, timeout=60)
    try:
        channel.request("GET", f"{MAPS}?watch=1&resourceVersion={version}&timeoutSeconds=50")
        answer = channel.getresponse()
        if answer.status != 200:
            return answer.status
        line = answer.readline()
        event = json.loads(line) if line else {"type": "NOTHING"}
        return event["object"]["code"] if event["type"] == "ERROR" else event["type"]
    finally:
        channel.close()


class Snapshot(group.Group):
    def path(self, name):
        return pathlib.Path(self.folder, name)

    def save(self, name, file):
        output = shoal("snapshot", "save", file, *self.asked_at(name), "-o", "json")
        self.assertEqual(0, output.returncode, output.stderr)
        return json.loads(output.stdout)

    def refused(self, command, file, *words):
        """Checks that a command refuses the file with a one-line error that names it. Returns the
        error."""
        output = shoal("snapshot", command, file, *words)
        self.assertEqual(1, output.returncode, output.stdout)
        self.assertIn(file.name, output.stderr)
        self.assertEqual(1, len(output.stderr.strip().splitlines()), output.stderr)
        return output.stderr

    def test_a_snapshot_of_any_node_during_writes_can_be_restored_into_a_new_cluster(self):
        self.grow(3)
        writer = group.Writer(self.own_link("n2"), "w")
        until("enough is written", lambda: writer.acknowledged >= BEFORE)
        saved = {}
        for name in self.nodes:
            began = writer.acknowledged
            file = self.path(name + ".shoal")
            saved[name] = (began, self.save(name, file))
            self.assertEqual(
                saved[name][1], json.loads(shoal("snapshot", "verify", file, "-o", "json").stdout)
            )
        self.assertTrue(writer.is_alive(), "a write failed while the state was saved")
        old_version = self.client.get(MAPS)["metadata"]["resourceVersion"]
        self.assertEqual("ADDED", watch_from(self.client, int(old_version) - 1))
        writer.end()
        for node in self.nodes.values():
            node.end(signal.SIGKILL)
        for name, (began, summary) in saved.items():
            with self.subTest(
                saved=name
            ):  # each restore must invalidate the watches of the previous one
                old_version = self.check_restored(name, began, summary, old_version)

    def check_restored(self, name, began, summary, old_version):
        """Restores with the identity of n1, but under the name of the saved node. Returns the last
        version."""
        node = Node(self.folder, name)
        self.addCleanup(node.end, signal.SIGKILL)
        node.api_port = self.nodes["n1"].api_port
        old, node.data = self.nodes["n1"].data, self.path("of-" + name)
        node.data.mkdir(mode=0o700)
        shutil.copytree(old / "identity", node.data / "identity")
        shutil.copy2(old / "VERSION", node.data / "VERSION")
        output = shoal("snapshot", "restore", self.path(name + ".shoal"), "--data-dir", node.data)
        self.assertEqual(0, output.returncode, output.stderr)
        node.start("--init")
        link = group.api.Api(f"https://127.0.0.1:{node.api_port}", self.client.tls)
        self.addCleanup(link.close)
        node.until(lambda: link.get("/readyz"))
        found = link.get(MAPS)
        there = sorted(
            int(item["metadata"]["name"][2:])
            for item in found["items"]
            if item["metadata"]["name"].startswith("w-")
        )
        self.assertEqual(list(range(len(there))), there, "a hole")
        self.assertGreaterEqual(len(there), began)
        self.assertGreater(int(found["metadata"]["resourceVersion"]), summary["revision"])
        self.assertEqual(GONE, watch_from(link, old_version))
        self.assertEqual(GONE, watch_from(link, summary["revision"]))
        node.until(
            lambda: [peer["metadata"]["name"] for peer in link.get(PEERS)["items"]] == [name]
        )
        last = link.call("POST", MAPS, {"metadata": {"name": "after"}})["metadata"][
            "resourceVersion"
        ]
        node.end(signal.SIGKILL)
        return last

    def restore(self, node):
        """Starts a restore that uses only the recovery key, and returns its process."""
        return subprocess.Popen(
            [
                group.SHOAL,
                "snapshot",
                "restore",
                self.path("backup"),
                "--recovery-key",
                self.path("backup.key"),
                "--data-dir",
                node.data,
                "-o",
                "json",
            ],
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )

    def test_old_members_that_reach_the_restored_node_exit_unless_they_have_a_leader(self):
        self.grow(3)
        self.save("n1", self.path("backup"))
        n1, n2, n3 = self.nodes.values()
        n1.end(signal.SIGKILL)
        shutil.rmtree(n1.data)
        self.assertRegex(
            self.restore(n1).communicate()[1], f"(?s)second cluster.*n3 at 127.0.0.1:{n3.peer_port}"
        )
        self.start("n1").ready()
        self.until("n2 warns", lambda: "event=second_cluster" in n2.log.read_text())
        self.until("the old cluster still works", lambda: self.write("n2", "newer"))
        n3.end(signal.SIGKILL)
        self.assertEqual(USAGE, n2.process.wait(PATIENCE_S))
        self.assertIn("of the cluster has ended", n2.log.read_text())
        code, output = n3.refused()
        self.assertEqual(USAGE, code, output)
        self.assertNotIn("event=serving", output)

    def test_an_old_member_exits_if_it_joins_the_restored_node_with_its_old_disk(self):
        self.grow(2)
        self.save("n1", self.path("backup"))
        for node in self.nodes.values():
            node.end(signal.SIGKILL)
        spare = Node(self.folder, "spare")
        self.addCleanup(spare.end, signal.SIGKILL)
        self.restore(spare).communicate()
        spare.start().ready()
        code, output = self.nodes["n2"].refused("--join", f"{spare.host}:{spare.peer_port}")
        self.assertEqual(USAGE, code, output)
        self.assertIn("it needs an empty data directory", output)

    def test_two_restores_at_once_become_clusters_that_do_not_mix(self):
        self.save("n1", self.path("backup"))
        self.nodes["n1"].end(signal.SIGKILL)
        a, b = (self.nodes.setdefault(name, Node(self.folder, name)) for name in "ab")
        attempts = [self.restore(node) for node in (a, b, b)]
        for attempt in attempts:
            attempt.communicate()
        self.assertEqual(
            [0, 0, 1], sorted(attempt.returncode for attempt in attempts), "one fills a directory"
        )
        for node in (a, b):
            self.addCleanup(node.end, signal.SIGKILL)
            self.start(node.name).until((node.data / "join-token").exists)
        through_a, through_b = (("--join", f"{node.host}:{node.peer_port}") for node in (a, b))
        code, output = Node(self.folder, "c").refused(
            *through_b, "--token-file", a.data / "join-token"
        )
        self.assertEqual(USAGE, code, output)
        self.assertIn("the join token is wrong", output)
        self.start("c", *through_a, "--token-file", a.data / "join-token").ready()
        self.nodes["c"].end()
        self.start("c", *through_b, "--token-file", b.data / "join-token").ready()
        self.write("c", "of-a")
        self.assertEqual([{"of-a"}, set()], [self.names(self.link(name), "of-") for name in "ab"])
        self.assertEqual(["b"], list(self.ids("b")))

    def test_altered_and_truncated_files_are_refused(self):
        for i in range(BEFORE):
            self.client.call(
                "POST", MAPS, {"metadata": {"name": f"w-{i}"}, "data": {"k": "v" * 4000}}
            )
        good = self.path("good.shoal")
        self.save("n1", good)
        whole = good.read_bytes()
        spoiled = {"empty": b"", "no-snapshot": b"PK" + whole[2:], "longer": whole + b"\0"}
        for part in (9, len(whole) // 3, len(whole) // 2, len(whole) - 9, len(whole) - 1):
            spoiled[f"cut-{part}"] = whole[:part]
            spoiled[f"altered-{part}"] = whole[:part] + bytes([whole[part] ^ 4]) + whole[part + 1 :]
        newer = bytearray(whole)
        newer[8] = 4  # the format level; 3 is an encrypted backup
        spoiled["newer"] = bytes(newer)
        for name, content in spoiled.items():
            with self.subTest(file=name):
                file = self.path(name)
                file.write_bytes(content)
                self.refused("verify", file)
                target = self.path("into-" + name)
                self.refused("restore", file, "--data-dir", target)
                left = [path.name for path in target.rglob("*")] if target.exists() else []
                self.assertEqual([], left, "nothing may look like a data directory")
        self.assertIn("newer program", self.refused("verify", self.path("newer")))
        self.assertIn(
            "already exists", shoal("snapshot", "save", good, *self.asked_at("n1")).stderr
        )
        self.assertIn(
            "already exists",
            shoal("snapshot", "restore", good, "--data-dir", self.nodes["n1"].data).stderr,
        )
        self.assertEqual(2, shoal("snapshot", "restore", good, "--data-dir", "").returncode)
        self.assertEqual(whole, good.read_bytes())

    @needs_root("mounts a small disk")
    def test_a_restore_without_enough_space_writes_nothing(self):
        self.save("n1", self.path("backup"))
        disk = self.path("disk")
        disk.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4m", "shoal-test", disk], check=True)
        self.addCleanup(subprocess.run, ["umount", disk], check=True)
        output = shoal(
            "snapshot",
            "restore",
            self.path("backup"),
            "--recovery-key",
            self.path("backup.key"),
            "--data-dir",
            disk / "data",
        )
        self.assertIn("has 4 MiB free", output.stderr)
        self.assertEqual([], list(disk.iterdir()))

    def test_the_configuration_of_a_node_names_the_directory_to_save_and_to_restore(self):
        node, config = self.nodes["n1"], self.path("shoald.conf")
        config.write_text(f"data-dir = {node.data}\n")
        self.write("n1", "kept")
        node.end()
        output = shoal("snapshot", "save", self.path("backup"), "--config", config)
        self.assertIn("is stopped", output.stderr)
        shutil.rmtree(node.data)
        output = shoal(
            "snapshot",
            "restore",
            self.path("backup"),
            "--recovery-key",
            self.path("backup.key"),
            "--config",
            config,
        )
        self.assertEqual(0, output.returncode, output.stderr)
        self.assertIn("kept", self.names(self.start("n1").ready()))

    def test_only_a_restored_node_may_change_its_name(self):
        first = self.nodes["n1"]
        first.until((first.data / "identity" / "members").exists)
        first.end()
        first.name = "other"
        code, output = first.refused()
        self.assertEqual(USAGE, code, output)
        self.assertIn("start it with --name n1", output)

    def test_a_backup_of_a_node_that_cannot_catch_up_comes_with_a_warning(self):
        self.grow(2)

        def save_again():
            self.path("good").unlink(missing_ok=True)
            return shoal("snapshot", "save", self.path("good"), *self.asked_at("n2"))

        until(
            "a current backup",
            save_again,
            lambda done: done.returncode == 0 and "may lack" not in done.stderr,
        )
        self.nodes["n1"].end(signal.SIGKILL)  # for a moment, n2 still takes n1 for its leader
        output = shoal("snapshot", "save", self.path("stale"), *self.asked_at("n2"))
        self.assertEqual(0, output.returncode, output.stderr)
        self.assertIn("may lack the newest writes", output.stderr)
        self.assertRegex(output.stdout, r"saved +\d{4}-.*\nepoch +1\n")

    def test_a_failed_save_leaves_no_file(self):
        self.grow(2)
        self.nodes["n2"].end(signal.SIGKILL)
        file = self.path("never.shoal")
        self.assertEqual(1, shoal("snapshot", "save", file, *self.asked_at("n2")).returncode)
        self.assertEqual([], list(self.path(".").glob("never*")))
        # A stopped node is saved from its disk.
        self.assertEqual(
            0, shoal("snapshot", "save", file, "--data-dir", self.nodes["n2"].data).returncode
        )
        self.assertEqual(0, shoal("snapshot", "verify", file).returncode)

    def test_former_members_return_to_a_restored_cluster_with_their_pod_ranges(self):
        """These are the steps of `shoal create --from-backup`."""

        def ranges():
            return {
                node["metadata"]["name"]: node["spec"].get("podCIDR")
                for node in self.link("n1").get("/api/v1/nodes")["items"]
            }

        def must(*words):
            done = shoal(*words)
            self.assertEqual(done.returncode, 0, done.stderr)

        self.grow(3)
        self.until("all nodes have a range", lambda: len(set(ranges().values()) - {None}) == 3)
        before, first, backup = ranges(), self.nodes["n1"], f"{self.folder}/backup"
        must("snapshot", "save", backup, "--data-dir", first.data)
        for node in self.nodes.values():
            node.end()
            for part in ("log", "state"):
                shutil.rmtree(node.data / part)
        must("backup", "restore", backup, "--data-dir", first.data)
        self.start("n1").ready()
        for name in ("n3", "n2"):
            self.start(name, *first.join_flags()).ready()
        self.until("all nodes vote", lambda: self.voters() == ["n1", "n2", "n3"])
        self.until("the nodes have their ranges", lambda: ranges() == before)


if __name__ == "__main__":
    group.main()
