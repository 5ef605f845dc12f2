"""A node whose disk was wiped is restarted with its usual flags, and rejoins the cluster under its
old name.

wiped_node_test.py SHOALD-BINARY [NAMES OF TESTS]
"""

import pathlib
import shutil
import signal

from harness import group, shoald_node
from harness.shoald_node import MAPS, Node


def damage(node):
    """Flips a bit in the largest file of the node's log. Returns the file and its new content."""
    log = max(node.data.glob("log/*.log"), key=lambda path: path.stat().st_size)
    written = bytearray(log.read_bytes())
    written[len(written) // 3] ^= 0x40
    log.write_bytes(written)
    return log, bytes(written)


class WipedNode(group.Group):
    def setUp(self):
        super().setUp()
        self.grow(3)

    def common_flags(self, name):
        return (
            ()
            if name == "n1"
            else ("--identity-dir", str(pathlib.Path(self.folder, name + "-key")))
        )

    def lose(self, name, *kept):
        node = self.nodes[name]
        node.end(signal.SIGKILL)
        for path in node.data.iterdir():
            if path.name in kept:
                continue
            path.unlink() if path.is_symlink() or path.is_file() else shutil.rmtree(path)
        (self.nodes["n1"].data / "join-token").unlink(missing_ok=True)

    def check_is_back(self, name, at):
        """Restarts a node. Checks that it rejoins with a new member ID and serves the data of the
        cluster."""
        before = self.ids(at)[name]
        self.start(name)
        self.nodes[at].until(lambda: self.ids(at)[name] != before)
        self.nodes[at].until(lambda: self.voters(at) == ["n1", "n2", "n3"])
        self.write(at, f"after-{name}")
        link = self.link(name)
        self.nodes[name].until(lambda: link.get(f"{MAPS}/after-{name}"))
        self.assertIn("kept", self.names(link))

    def test_every_wiped_node_rejoins_without_a_token(self):
        self.write("n1", "kept")
        self.lose("n2")  # its whole data directory; its key is stored elsewhere
        self.check_is_back("n2", at="n1")
        self.lose(
            "n1", "identity", "admin.kubeconfig"
        )  # the first node loses only its log and state
        self.nodes["n3"].until(lambda: self.link("n3").get(MAPS))
        self.check_is_back("n1", at="n3")

    def test_an_interrupted_rejoin_is_retried(self):
        self.write("n1", "kept")
        n2 = self.nodes["n2"]
        n2.end(signal.SIGTERM)  # this saves its state; only its log is deleted
        for path in n2.data.iterdir():
            if path.name == "log":
                shutil.rmtree(path)
        for name in ("n1", "n3"):
            self.send(name, signal.SIGSTOP)
        self.start("n2")  # the other nodes cannot answer
        n2.until(lambda: list(n2.data.glob("log/*.log")))
        n2.until(
            lambda: max(path.stat().st_size for path in n2.data.glob("log/*.log"))
        )  # it saves its new ID
        n2.end(signal.SIGKILL)
        for name in ("n1", "n3"):
            self.send(name, signal.SIGCONT)
        self.check_is_back("n2", at="n1")

    def test_a_damaged_disk_is_set_aside_and_restored_from_the_other_nodes(self):
        n2 = self.nodes["n2"]
        self.write("n1", "kept")
        n2.end(signal.SIGKILL)
        log, written = damage(n2)
        self.check_is_back("n2", at="n1")
        self.assertIn("event=disk_damaged", n2.log.read_text())
        self.assertEqual(written, (n2.data / "damaged" / "log" / log.name).read_bytes())

    def test_the_damaged_disk_of_a_single_node_is_not_modified(self):
        only = Node(self.folder, "only")
        self.addCleanup(only.end, signal.SIGKILL)
        only.start("--init").ready()
        only.end(signal.SIGKILL)
        log, written = damage(only)
        code, output = only.refused("--init")
        self.assertNotEqual(0, code)
        self.assertIn("Corruption", output)
        self.assertEqual(written, log.read_bytes())


if __name__ == "__main__":
    shoald_node.main()
