"""A base class for tests with a cluster of `shoal up`: guards, network namespaces and real pods."""

import os
import sys
import unittest

from harness.local_cluster import LocalCluster
from harness.waiting import PATIENCE_S, until

PODS = "/api/v1/namespaces/default/pods"
SHOAL = ""


class LocalNodes(unittest.TestCase):
    runtime = "process"

    def up(self, nodes, flags=(), options=()):
        self.assertEqual(
            os.geteuid(), 0, "this test needs root, for network namespaces and cgroups"
        )
        self.cluster = LocalCluster(SHOAL, "test", nodes, self.runtime, flags, options).up()
        self.addCleanup(self.cluster.down)
        self.name, self.folder = self.cluster.name, self.cluster.folder / "nodes"
        self.links = {name: self.cluster.client(name, PATIENCE_S) for name in self.cluster.nodes}
        for link in self.links.values():
            self.addCleanup(link.close)

    def log(self, name):
        return (self.folder / name / "shoald.log").read_text()

    def until(self, what, condition):
        try:
            return until(what, condition)
        except AssertionError as error:
            logs = "".join(f"\n---- {name}\n{self.log(name)[-1200:]}" for name in self.links)
            raise AssertionError(f"{error}{logs}") from None

    def is_ready(self, name, at):
        node = self.links[at].get(f"/api/v1/nodes/{name}")
        conditions = {each["type"]: each["status"] for each in node["status"].get("conditions", [])}
        return conditions.get("Ready") == "True" and not node["spec"].get("taints")


def main():
    """Arguments: SHOAL-BINARY [NAMES OF TESTS]"""
    global SHOAL
    SHOAL = os.path.abspath(sys.argv.pop(1))
    unittest.main(module="__main__")
