"""The test fixtures of Kubernetes for the Pod Security Standards get the same answers from shoal.

    pod_security_test.py SHOALD-BINARY

The fixtures are part of the Go module k8s.io/pod-security-admission, in the version that the
conformance suite uses. They are pods in the files
test/testdata/LEVEL/VERSION/{pass,fail}/NAME.yaml.
"""

import http.client
import json
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import unittest

TESTS = pathlib.Path(__file__).resolve().parent.parent
from harness import shoald_node
from harness.waiting import PATIENCE_S

LABEL = "pod-security.kubernetes.io/"


def fixtures():
    module = subprocess.check_output(
        ["go", "mod", "download", "-json", "k8s.io/pod-security-admission"],
        cwd=TESTS / "conformance",
    )
    return pathlib.Path(json.loads(module)["Dir"], "test", "testdata")


class PodSecurityTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.mkdtemp(prefix="shoal-test-")
        self.addCleanup(shutil.rmtree, folder)
        node = shoald_node.Node(folder, "n1")
        self.addCleanup(node.end, signal.SIGKILL)
        self.client = node.start("--init", "--api-only", "--unsafe-no-fsync").ready()
        self.link = http.client.HTTPSConnection(
            self.client.host, context=self.client.tls, timeout=PATIENCE_S
        )
        self.addCleanup(self.link.close)

    def namespace(self, mode, level, version):
        name = f"{mode}-{level}-{version}".replace(".", "-")
        labels = {LABEL + mode: level, LABEL + mode + "-version": version}
        self.client.call(
            "POST", "/api/v1/namespaces", {"metadata": {"name": name, "labels": labels}}
        )
        self.client.call(
            "POST", f"/api/v1/namespaces/{name}/serviceaccounts", {"metadata": {"name": "default"}}
        )
        return name

    def create(self, namespace, file):
        """Returns the status code, the message of a refusal, and the warnings."""
        body = re.sub(
            r"(?m)^  name: .*", "  name: test", file.read_text()
        )  # some names are not valid
        self.link.request(
            "POST",
            f"/api/v1/namespaces/{namespace}/pods?dryRun=All&fieldValidation=Strict",
            body,
            {"Content-Type": "application/yaml"},
        )
        answer = self.link.getresponse()
        return answer.status, json.load(answer).get("message", ""), answer.getheader("Warning", "")

    def check(self, level, version, folder):
        enforcing, warning = (
            self.namespace("enforce", level, version),
            self.namespace("warn", level, version),
        )
        violates = f'PodSecurity "{level}:{version}"'
        files = sorted(folder.glob("*/*.yaml"))
        self.assertEqual({file.parent.name for file in files}, {"pass", "fail"})
        for file in files:
            with self.subTest(f"{level}:{version} {file.parent.name}/{file.name}"):
                status, message, _ = self.create(enforcing, file)
                warned_status, _, warnings = self.create(warning, file)
                fails = file.parent.name == "fail"
                if (
                    fails
                    and file.name.startswith("procmount")
                    and "`hostUsers` must be false" in message
                ):
                    continue  # validation refuses it first, as in Kubernetes
                self.assertEqual(
                    (status, violates in message), (403, True) if fails else (201, False), message
                )
                self.assertEqual(
                    (warned_status, violates in warnings.replace("\\", "")), (201, fails), warnings
                )
        return len(files)

    def test_every_level_and_version(self):
        count = 0
        for level in ("baseline", "restricted"):
            folders = sorted(
                (fixtures() / level).iterdir(), key=lambda folder: int(folder.name.split(".")[1])
            )
            count += sum(self.check(level, folder.name, folder) for folder in folders)
            count += self.check(level, "latest", folders[-1])
        print(f"{count} fixtures")
        self.assertGreater(count, 4000)


if __name__ == "__main__":
    shoald_node.main()
