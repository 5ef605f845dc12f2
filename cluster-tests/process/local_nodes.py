"""A base class for tests with a cluster of `shoal up`: guards, network namespaces and real pods."""
import json
import os
import pathlib
import secrets
import subprocess
import sys
import unittest

import api
from group import await_true
from shoald_node import PATIENCE_S

PODS = "/api/v1/namespaces/default/pods"
SHOAL = ""


class LocalNodes(unittest.TestCase):
    runtime = "process"

    def up(self, *words):
        self.assertEqual(os.geteuid(), 0, "this test needs root, for network namespaces and cgroups")
        self.name = f"test-{secrets.token_hex(3)}"
        self.addCleanup(self.shoal, "down")
        for _ in range(5):  # another test may choose the same ports at this moment
            done = self.shoal("up", "--json", "--runtime", self.runtime, "--timeout", PATIENCE_S, *words)
            if "Address already in use" not in done.stderr:
                break
        self.assertEqual(done.returncode, 0, done.stderr)
        made = json.loads(done.stdout)
        self.folder = pathlib.Path(made["kubeconfig"]).parent / "nodes"
        tls = api.tls_of(made["kubeconfig"])
        self.links = {node["name"]: api.Api(node["api"], tls, PATIENCE_S) for node in made["nodes"]}
        for link in self.links.values():
            self.addCleanup(link.close)

    def shoal(self, command, *words):
        return subprocess.run([SHOAL, command, "--name", self.name, *map(str, words)],
                              capture_output=True, text=True, check=False)

    def must(self, *words):
        """Runs a command of `shoal` that must succeed, and returns its output."""
        done = self.shoal(*words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def nodes(self):
        """The output of `shoal status`, by the name of the node."""
        return {node["name"]: node for node in json.loads(self.shoal("status", "-o", "json").stdout)["nodes"]}

    def log(self, name):
        return (self.folder / name / "shoald.log").read_text()

    def until(self, what, condition):
        try:
            return await_true(what, condition)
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
