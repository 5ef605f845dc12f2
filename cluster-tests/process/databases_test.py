"""The examples of docs/how-to/testing-databases.md give the verdicts that the page describes.

databases_test.py SHOAL-BINARY
"""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

from harness import local_nodes
from harness.local_cluster import output_of
from harness.waiting import PATIENCE_S

ROOT = pathlib.Path(__file__).resolve().parents[2]
FILES = dict(
    re.findall(
        r"```yaml\n# (\S+)\.yaml\n(.*?)```",
        (ROOT / "docs/how-to/testing-databases.md").read_text(),
        re.S,
    )
)


class Databases(local_nodes.LocalNodes):
    runtime = "cri"

    @classmethod
    def setUpClass(cls):
        cls.images = cls.enterClassContext(tempfile.TemporaryDirectory(prefix="shoal-test-"))
        subprocess.check_call(
            [
                ROOT / "tools/images",
                "--folder",
                cls.images,
                "build",
                "pause",
                "busybox",
                "redis",
                "postgres",
                "etcd",
            ]
        )

    def setUp(self):
        self.up(3)
        shutil.copytree(self.images, self.cluster.folder / "images", dirs_exist_ok=True)
        self.cluster.environment.update(
            KUBECONFIG=self.cluster.kubeconfig, PATH=f"{ROOT}/tools:{os.environ['PATH']}"
        )
        self.kubectl("apply", "-f", "-", text=FILES["client"])
        self.kubectl("wait", "--for=condition=Ready", "pod/client", f"--timeout={PATIENCE_S}s")

    def call(self, command, text):
        return subprocess.run(
            command,
            input=text,
            env=self.cluster.environment,
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )

    def kubectl(self, *words, text=""):
        return output_of(self.call(["kubectl", *words], text))

    def check(self, name, kept, linearizable, change=("", "")):
        self.kubectl("delete", "statefulset", name, "--ignore-not-found", "--cascade=foreground")
        self.kubectl("apply", "-f", "-", text=FILES[name].replace(*change))
        self.kubectl("rollout", "status", f"statefulset/{name}", f"--timeout={PATIENCE_S}s")
        # With --force, the run also begins while a busy node is late.
        done = self.call(
            self.cluster.command(
                "chaos", "run", "-", "--force", "--out", self.cluster.folder, "-o", "json"
            ),
            FILES[f"{name}-day"].replace(*change),
        )
        self.assertTrue(done.stdout, done.stderr)
        print(
            done.stderr,
            self.call(
                [local_nodes.SHOAL, "chaos", "check", self.cluster.folder / "run.json"], ""
            ).stdout,
            flush=True,
        )
        outcomes = {
            verdict["id"]: verdict["outcome"] for verdict in json.loads(done.stdout)["verdicts"]
        }
        self.assertEqual(
            (outcomes["database-writes-kept"], outcomes["database-linearizable"]),
            (kept, linearizable),
        )
        self.assertTrue(
            all(
                fault.get("hadEffect")
                for fault in json.loads((self.cluster.folder / "run.json").read_text())["faults"]
            )
        )

    def test_redis(self):
        self.check("redis", "violated", "violated")
        self.check("redis", "held", "held", ("everysec", "always"))

    def test_postgresql(self):
        self.check("pg", "violated", "violated")
        self.check("pg", "held", "held", ("standby_names=''", "standby_names='*'"))

    def test_etcd(self):
        self.check("etcd", "held", "held")
        self.check("etcd", "held", "violated", ("--consistency=l", "--consistency=s"))


if __name__ == "__main__":
    local_nodes.main()
