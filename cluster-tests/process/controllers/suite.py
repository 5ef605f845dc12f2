"""Runs the tests of one file on one local cluster. Each test has a namespace and a controller of
the same name.

tools/sdk/with_python python3 failover_test.py PATH_OF_SHOAL [arguments of unittest]
"""

import contextlib
import itertools
import pathlib
import sys
import tempfile
import unittest

from harness.api import Refused
from harness.controllers import Registered
from harness.local_cluster import LocalCluster
from harness.waiting import until

OBEDIENT = pathlib.Path(__file__).with_name("obedient.py").resolve()
MERGE = "application/merge-patch+json"
NUMBERS = itertools.count(1)


class ControllerCase(unittest.TestCase):
    cluster = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.api, self.name = self.cluster.api, f"case-{next(NUMBERS)}"
        self.core = f"/api/v1/namespaces/{self.name}"
        self.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": self.name}})

    def register(self):
        """Registers obedient.py for the namespace of this test."""
        self.controller = Registered(
            self.cluster,
            OBEDIENT,
            self.folder,
            "--watch-namespace",
            self.name,
            environment={"NAME": self.name},
        )
        self.addCleanup(self.controller.close)

    def order(self, name, do, **data):
        body = {"metadata": {"name": name}, "data": {"do": do, **data}}
        with contextlib.suppress(Refused):
            return self.api.call("PATCH", f"{self.core}/configmaps/{name}", body, MERGE)
        return self.api.call("POST", f"{self.core}/configmaps", body)

    def value_of(self, name):
        return self.api.get(f"{self.core}/secrets/{name}")["metadata"]["labels"]["value"]

    def expect_work(self):
        """Waits until the controller has followed a new order."""
        value = str(next(NUMBERS))
        self.order("good", "copy", value=value)
        until("the controller works", lambda: self.value_of("good") == value)

    def wait_for_status(self, what, accept):
        return until(what, self.controller.status, accept, every_s=0.1)


def main(nodes):
    with LocalCluster(sys.argv.pop(1), "controllers", nodes) as ControllerCase.cluster:
        passed = unittest.main(exit=False).result.wasSuccessful()
        for log in (
            () if passed else sorted(ControllerCase.cluster.folder.glob("nodes/*/shoald.log"))
        ):
            print(f"The end of {log}:\n{log.read_text()[-2000:]}")
    sys.exit(not passed)
