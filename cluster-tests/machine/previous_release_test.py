"""A cluster of the previous release is upgraded under load, goes back, and is upgraded again. Then
new machines restore a backup of the previous release.

The last of the four machines is a worker. It runs a web application. The cluster also runs
PostgreSQL on a replicated volume, and a controller that was built with the previous SDK."""

import contextlib
import json
import os
import sys
import tempfile
import time
import unittest.mock
from pathlib import Path

import database_test
import fleet_upgrade_test
from fleet import Fleet, in_parallel
from harness.s3_server import BUCKET, CREDENTIALS, S3Server
from harness.waiting import until
from machine import GATEWAY
from systems import output

WEBSITES = "/apis/example.com/v1/namespaces/default/websites"
COMMIT_GAP_MAX_S = 5  # a move of the database would take longer


def say(text):
    print(f"previous release: {text}", file=sys.stderr)


def version_of(package):
    return output("dpkg-deb", "--field", package, "Version")


def previous_shoal():
    """While this context is active, the workstation runs the `shoal` of the previous release."""
    return unittest.mock.patch.dict(
        os.environ, PATH=f"{Fleet.previous_files}/usr/bin:{os.environ['PATH']}"
    )


class PreviousRelease(fleet_upgrade_test.WithApplication):
    @classmethod
    def setUpClass(cls):
        cls.fleet = Fleet()

    def run(self, result=None):
        return unittest.TestCase.run(self, result)  # this test leaves no cluster

    def create_cluster(self):
        fleet = self.fleet
        fleet.wipe()
        fleet.create("--package", fleet.previous_package, "--storage", "--workers", 1)
        fleet.shoal("storage", "enable", "--size", "3Gi")
        fleet.shoal("push", fleet.postgres_archive, "--as", "postgres:1")

    def deploy_controller(self):
        (self.folder / ".venv").symlink_to(self.fleet.previous_files / ".venv")
        self.fleet.shoal("controller", "new", "website", "--lang", "python", cwd=self.folder)
        self.fleet.shoal("controller", "deploy", "./website", cwd=self.folder)
        site = {"metadata": {"name": "blog"}, "spec": {"html": "first", "replicas": 0}}
        self.cluster.api.call(
            "POST", WEBSITES, {"apiVersion": "example.com/v1", "kind": "Website", **site}
        )

    def expect_controller_to_work(self):
        html = str(time.time())
        self.fleet.kubectl(
            "patch", "website/blog", "--type=merge", "-p", json.dumps({"spec": {"html": html}})
        )
        until(
            "the controller has updated the page",
            lambda: self.get("/api/v1/namespaces/default/configmaps/blog")["data"]["index.html"],
            html.__eq__,
        )

    def back_up_everything(self):
        self.fleet.shoal("volume", "backup", "--timeout", "8m")
        self.fleet.shoal("backup", "now")

    def level(self):
        return json.loads(self.fleet.shoal("upgrade", "status", "-o", "json"))["level"]

    def change_to(self, package, *flags):
        """Neither the database nor the controller may notice it."""
        say(f"changing to {version_of(package)}")
        began = time.time()
        self.fleet.shoal("upgrade", "apply", package, *flags)
        self.database.await_commit(time.time())

        installed = in_parallel(
            lambda each: each.run("dpkg-query -W -f '${Version}' shoal"), self.fleet.machines
        )
        self.assertEqual(set(installed), {version_of(package)})
        commits = list(self.database.commits)
        self.assertEqual(len({each.server for each in commits}), 1, "PostgreSQL has restarted")
        times = [began, *sorted(each.acknowledged for each in commits if each.began > began)]
        self.assertLess(max(b - a for a, b in zip(times, times[1:])), COMMIT_GAP_MAX_S)
        self.expect_controller_to_work()
        self.fleet.shoal("status", "--wait", "3m")

    def setUp(self):
        self.assertEqual(len(self.fleet.machines), 4, "run this test with --nodes 4")
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.out = Path(os.environ.get("OUT") or tempfile.mkdtemp(prefix="shoal-upgrade-"))
        say(f"the logs go to {self.out}")
        self.addCleanup(self.fleet.discard)
        self.addCleanup(database_test.check_journals, self.fleet, self.out)
        self.bucket = S3Server(self.folder, GATEWAY)
        self.addCleanup(self.bucket.stop)
        self.bucket.start()

        with previous_shoal():
            self.create_cluster()
            self.cluster = database_test.InstalledMachines(self.fleet, self.folder)
            self.addCleanup(lambda: self.cluster.api.close())
            self.database = self.enterContext(
                contextlib.closing(database_test.Database(self.cluster, "postgres:1"))
            )
            self.deploy_controller()
            self.expect_controller_to_work()
            bucket = ["--s3-url", f"s3://{BUCKET}", "--s3-endpoint", self.bucket.endpoint]
            self.fleet.shoal("backup", "configure", *bucket, env=os.environ | CREDENTIALS)

    def test_upgrade_go_back_and_upgrade_again(self):
        fleet, old_level = self.fleet, self.level()
        with self.undisturbed(node=fleet.machines[-1].name):
            with previous_shoal():
                self.change_to(fleet.package, "--hold")
            self.back_up_everything()
            self.assertEqual(self.level(), old_level)

            self.change_to(fleet.previous_package)
            with previous_shoal():
                self.back_up_everything()

            self.change_to(fleet.package)
            fleet.shoal("upgrade", "finalize")
            until("the feature level rises", self.level, lambda level: level > old_level)
            self.back_up_everything()
        self.assertTrue(self.database.is_intact())
        refused = fleet.try_shoal("upgrade", "apply", fleet.previous_package)
        self.assertEqual(refused.returncode, 1, refused.stderr)
        fleet.shoal("status", "--wait", "3m")
        print(f"two upgrades and a rollback kept {len(self.database.commits)} commits")

    def test_restore_a_backup_of_the_previous_release(self):
        saved = list(self.database.commits)
        with previous_shoal():
            self.back_up_everything()
        self.database.close()
        database_test.check_journals(self.fleet, self.out)

        self.fleet.restore_on_new_machines(self.bucket, "--storage", "--workers", 1)
        self.fleet.shoal("storage", "enable", "--new")
        self.fleet.shoal("volume", "restore", "--all", "--timeout", "8m")
        self.cluster.api.close()
        self.cluster.api = self.cluster.client("a")
        self.database.commits, self.database.volume = saved, self.cluster.volume_of("db")
        self.assertTrue(self.database.is_intact())
        self.expect_controller_to_work()
