"""Nodes that restart with another address must find each other. The test runs in its own network
namespace.

moved_nodes_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import os
import subprocess
import sys
import time

from harness import group

INSIDE = "SHOAL_TEST_IN_NAMESPACE"
NETWORK = "10.78.0."
QUIET_S = 3  # no link may open or close for this long


def ip(*words):
    subprocess.run(["ip", *words], check=True)


class MovedNodes(group.Group):
    def setUp(self):
        self.hosts = {}
        super().setUp()
        self.grow(3)
        self.write("n1", "before")

    def host_of(self, name):
        """Returns the node's next address: n1 gets 10.78.0.11 first, then 10.78.0.21, and so on."""
        turn = self.hosts[name] = self.hosts.get(name, 0) + 1
        host = f"{NETWORK}{turn}{name[1:]}"
        ip("address", "add", f"{host}/32", "dev", "lo")
        self.addCleanup(
            subprocess.run,
            ["ip", "address", "del", f"{host}/32", "dev", "lo"],
            stderr=subprocess.DEVNULL,
        )
        return host

    def stop(self, *names):
        for name in names:
            self.nodes[name].end()

    def move(self, name, *flags):
        """Starts a stopped node at its next address, and removes the previous address."""
        node = self.nodes[name]
        ip("address", "del", f"{node.host}/32", "dev", "lo")
        node.host = self.host_of(name)
        self.links.pop(name, None)
        self.start(name, *flags)

    def check_together(self, written):
        """Checks that each node accepts writes, has all objects, and knows the current addresses of
        all nodes."""
        for name in self.nodes:
            self.until(f"{name} writes", lambda: self.write(name, f"{written}-{name}"))
        wanted = {"before"} | {f"{written}-{name}" for name in self.nodes}
        for name in self.nodes:
            self.until(f"{name} has everything", lambda: wanted <= self.names(self.link(name)))
            self.until(
                f"{name} is known where it is",
                lambda: (
                    self.known_hosts(name) == {each: node.host for each, node in self.nodes.items()}
                ),
            )

    def known_hosts(self, at):
        items = self.link(at).get(group.PEERS)["items"]
        return {
            item["metadata"]["name"]: item["status"]["address"].rsplit(":", 1)[0] for item in items
        }

    def check_links_stay(self):
        """Checks that the links are stable: both nodes of a pair may connect, but they keep one
        connection."""
        self.await_links(list(self.nodes))
        before = {name: node.log.stat().st_size for name, node in self.nodes.items()}
        time.sleep(QUIET_S)
        for name, node in self.nodes.items():
            output = node.log.read_bytes()[before[name] :].decode()
            self.assertNotIn("link", output, f"{name} lost or made a link")

    def test_one_node_after_the_other_moves(self):
        for name in ("n3", "n1", "n2"):
            with self.subTest(moved=name):
                self.stop(name)
                self.move(name)
                self.check_together(f"moved-{name}")
        self.check_links_stay()

    def test_all_nodes_move_at_once_and_know_the_address_of_one(self):
        self.stop(*self.nodes)
        self.move("n1", "--init")
        for name in ("n2", "n3"):
            self.move(name, "--join", f"{self.nodes['n1'].host}:{self.nodes['n1'].peer_port}")
        self.check_together("all")
        self.check_links_stay()
        self.assertIn("n1 listens at", self.nodes["n2"].log.read_text())

    def test_all_nodes_move_and_the_one_with_a_known_address_cannot_lead(self):
        self.stop("n1")
        self.until("the others write on", lambda: self.write("n2", "without-n1"))
        self.stop("n2", "n3")
        self.move("n1", "--init")
        for name in ("n2", "n3"):
            self.move(name, "--join", f"{self.nodes['n1'].host}:{self.nodes['n1'].peer_port}")
        self.check_together("all")
        self.assertIn("without-n1", self.names(self.link("n1")))


def enter_namespace():
    """Restarts this program in a network namespace of its own."""
    if INSIDE in os.environ:
        return
    words = ["unshare", "--net", *([] if os.geteuid() == 0 else ["--map-root-user"])]
    os.environ[INSIDE] = "1"
    os.execvp(words[0], [*words, sys.executable, "-B", *sys.argv])


if __name__ == "__main__":
    enter_namespace()
    ip("link", "set", "lo", "up")
    group.main()
