"""Three nodes on small disks that fill up: deleting objects makes room for others, and nothing is
lost.

If compactions fall far behind the writes, one may need more space than is left. shoald then ends
with code 74, and its guard starts it again, as this test does."""

import base64
import os
import random
import shutil
import signal
import subprocess
import time

from harness import api, group
from harness.privileges import needs_root
from harness.shoald_node import MAPS

DISK = "192m"  # with less, the files of one compaction do not fit between the limits
SOFT, CRITICAL = "25%", "10%"
TEXT = base64.b64encode(
    random.Random(1).randbytes(375_000)
).decode()  # cannot be compressed with LZ4
CREATES_MAX = 1000
AGAIN_S = 45  # maximum time for which a create is refused after the deletes
ROUNDS = 2
DISK_FAILED = 74
RESTARTS_MAX = 4  # the sum over all nodes
REFUSED = "Creating objects is refused until space is freed; deleting objects works."


@needs_root("mounts small disks")
class DiskSpace(group.Group):
    def start(self, name, *flags):
        data = os.path.join(self.folder, name)
        if name not in self.nodes:
            os.mkdir(data, 0o700)
            subprocess.run(
                ["mount", "-t", "tmpfs", "-o", f"size={DISK}", "shoal-test", data], check=True
            )
            self.addCleanup(subprocess.run, ["umount", data], check=True)
        return super().start(name, *flags)

    def common_flags(self, name):
        return ("--disk-soft", SOFT, "--disk-critical", CRITICAL)

    def restart_nodes(self):
        """Restarts the nodes that have exited, as the guard would."""
        for name, node in list(self.nodes.items()):
            if node.process.poll() is None:
                continue
            self.assertEqual(DISK_FAILED, node.process.returncode, node.log.read_text()[-1000:])
            self.restarts += 1
            self.assertLessEqual(self.restarts, RESTARTS_MAX, "nodes end again and again")
            self.start(name)

    def names(self, link, prefix=""):
        """Lists the names in pages, because one response with all objects would time out."""
        found, after = set(), ""
        while True:
            page = link.get(f"{MAPS}?limit=10&continue={after}")
            found |= {item["metadata"]["name"] for item in page["items"]}
            after = page["metadata"].get("continue", "")
            if not after:
                return {name for name in found if name.startswith(prefix)}

    def persist(self, what, attempt):
        """Retries attempt() until it gets an answer, and returns its result. Restarts nodes in the
        meantime."""
        results = []

        def succeeds():
            self.restart_nodes()
            results.append(attempt())
            return True

        self.until(what, succeeds, AGAIN_S)
        return results[-1]

    def exists(self, name, at="n1"):
        def read_state():
            try:
                self.link(at).get(f"{MAPS}/{name}")
            except api.Refused as error:
                if error.status != 404:
                    raise
                return False
            return True

        return self.persist(f"{at} answers", read_state)

    def change(self, method, path, body, done):
        """Sends a request until it is answered. Returns None on success, or the reason for the
        refusal. `done` is the status that a retry gets if an earlier attempt took effect."""

        def attempt():
            try:
                self.client.call(method, path, body)
            except api.Refused as error:
                if error.status in (503, 504):
                    raise
                if error.status != done:
                    self.assertEqual(429, error.status, str(error))
                    return str(error)
            return None

        return self.persist(f"{method} {path} has an answer", attempt)

    def create(self, name):
        """Also waits for all replicas. The log of such a disk keeps only three of these objects,
        and a replica that falls further behind needs a snapshot, for which a full disk has no
        room."""
        refused = self.change(
            "POST", MAPS, {"metadata": {"name": name}, "data": {"text": TEXT}}, 409
        )
        if not refused:
            for node in sorted(self.nodes.keys() - {"n1"}):
                self.persist(
                    f"{node} has caught up",
                    lambda: self.link(node).get("/api/v1/namespaces/default"),
                )
        return refused

    def fill(self, prefix):
        """Creates objects until the disks are too full, and returns their names."""
        made = []
        while (refused := self.create(f"{prefix}-{len(made)}")) is None:
            made.append(f"{prefix}-{len(made)}")
            self.assertLess(len(made), CREATES_MAX, "the disks never filled")
        self.assertIn(REFUSED, refused)
        return made

    def remove(self, name):
        self.assertIsNone(self.change("DELETE", f"{MAPS}/{name}", None, 404))

    def refill(self, prefix, count):
        """Creates `count` objects and retries those that are refused. Returns the elapsed
        seconds."""
        began = time.monotonic()
        for number in range(count):
            self.until(
                f"{prefix}-{number} of {count} is created",
                lambda: self.create(f"{prefix}-{number}") is None,
                AGAIN_S,
            )
        return time.monotonic() - began

    def test_a_node_starts_although_an_unfinished_compaction_fills_its_disk(self):
        self.restarts, node = 0, self.nodes["n1"]
        for number in range(6):
            self.assertIsNone(self.create(f"kept-{number}"))
        node.end(signal.SIGKILL)
        (node.data / "reserve").unlink()  # an earlier start has used it
        with open(node.data / "state/999999.sst", "wb") as unfinished:
            os.posix_fallocate(
                unfinished.fileno(), 0, shutil.disk_usage(node.data).free - (1 << 20)
            )
        self.assertEqual(6, len(self.names(self.start("n1").ready(), "kept-")))

    def test_creating_works_again_soon_after_half_of_the_objects_are_deleted(self):
        self.restarts = 0
        self.grow(3)
        kept = []
        for number in range(ROUNDS):
            kept += self.fill(f"round-{number}")
            gone, kept = kept[::2], kept[1::2]
            for name in gone:
                self.remove(name)
            took = self.refill(f"round-{number}-again", len(gone) // 2)
            kept += [f"round-{number}-again-{at}" for at in range(len(gone) // 2)]
            print(f"{len(gone)} objects deleted, half as many created within {took:.1f} s")
        found = self.persist("all objects are listed", lambda: self.names(self.client, "round-"))
        self.assertLessEqual(set(kept), found)
        self.restart_nodes()
        for name in self.nodes:
            self.assertTrue(self.exists(kept[-1], name), name)


if __name__ == "__main__":
    group.main()
