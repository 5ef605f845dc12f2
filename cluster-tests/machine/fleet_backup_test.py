"""Backups of a cluster of machines: on by default, in S3, and restored after the loss of all
machines."""

import json
import os
import tarfile
import tempfile
from pathlib import Path

from fleet import ClusterTest
from harness.s3_server import BUCKET, CREDENTIALS, S3Server
from harness.waiting import until
from machine import GATEWAY


class Backups(ClusterTest):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_each_machine_makes_backups_without_any_setup(self):
        until(
            "each machine has a good backup",
            lambda: {
                backup["node"]
                for backup in json.loads(self.fleet.shoal("backup", "list", "-o", "json"))[
                    "backups"
                ]
                if backup["restored_on_trial"]
            },
            {machine.name for machine in self.fleet.machines}.issubset,
            every_s=1,
        )
        self.assertRegex(self.fleet.shoal("status", "--wait", "1m"), r"Last good backup: \w+ ago")

    def test_the_support_bundle_has_the_log_of_each_machine(self):
        self.fleet.shoal("support-bundle", "--file", self.folder / "bundle.tar.gz")
        with tarfile.open(self.folder / "bundle.tar.gz") as archive:
            parts = {
                entry.name.split("/", 1)[1]: archive.extractfile(entry).read()
                for entry in archive
                if entry.isfile()
            }
        self.assertIsNone(parts.get("problems.txt"))
        for machine in self.fleet.machines:
            self.assertIn(b"event=serving", parts[f"nodes/{machine.name}/shoald.log"])

    def test_the_bucket_and_the_key_of_create_restore_a_cluster_that_has_lost_all_machines(self):
        server = S3Server(self.folder, GATEWAY)
        self.addCleanup(server.stop)
        server.start()
        self.addCleanup(self.fleet.try_shoal, "backup", "configure", "--s3-url", "off")
        self.fleet.kubectl("create", "secret", "generic", "survivor", "--from-literal=a=kept")
        self.addCleanup(lambda: self.fleet.kubectl("delete", "secret", "survivor"))
        self.fleet.shoal(
            "backup",
            "configure",
            "--s3-url",
            f"s3://{BUCKET}",
            "--s3-endpoint",
            server.endpoint,
            env=os.environ | CREDENTIALS,
        )
        self.fleet.restore_on_new_machines(server)
        self.fleet.wait_ready()
        self.assertEqual(
            "kept",
            self.fleet.kubectl(
                "get", "secret", "survivor", "-o", "go-template={{.data.a | base64decode}}"
            ),
        )
