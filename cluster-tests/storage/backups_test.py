"""Backups of replicated volumes that are in use, with Ceph, restic and PostgreSQL.

backups_test.py SHOAL-BINARY [NAMES OF TESTS]
"""

import json
import os
import subprocess
import sys
import tempfile
import time
import unittest

from harness.local_cluster import inside
from harness.pod_cluster import CORE
from harness.postgres import postgres_pod, program_folder
from harness.s3_server import BUCKET, CREDENTIALS, TlsBucket
from harness.storage_cluster import CLAIMS, POOL, REPLICATED, StorageCluster
from harness.waiting import CommandFailed, until

SLOW = {"timeout_s": 400, "every_s": 1}
SUMS = """SELECT (SELECT sum(abalance) FROM pgbench_accounts),
    (SELECT sum(tbalance) FROM pgbench_tellers),
                 (SELECT sum(bbalance) FROM pgbench_branches), sum(delta) FROM pgbench_history"""
# These scripts run in the folder of an attachment. Each of the others continues CONNECT.
CONNECT = """import json, os, rados, rbd
volume, epoch = os.path.basename(os.getcwd()), json.load(open("record.json"))["epoch"]
with rados.Rados(f"{volume}.{epoch}", conffile="ceph.conf") as cluster, \
    cluster.open_ioctx("shoal") as objects:
    objects.set_namespace(volume)"""
COUNT_SNAPSHOTS = """
    with rbd.Image(objects, "image", read_only=True) as image:
        print(len(list(image.list_snaps())))"""
REMOVE_100_SNAPSHOTS = """
    for _ in range(100):
        objects.remove_self_managed_snap(objects.create_self_managed_snap())"""
DUMP_MAP = """
    print(cluster.mon_command(json.dumps({"prefix": "osd dump", "format": "json"}), \
        b"")[1].decode())"""


class Backups(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = StorageCluster(SHOAL, "saved", 3)
        cls.addClassCleanup(cls.cluster.down)
        cls.api = cls.cluster.api
        cls.cluster.enable()

    def setUp(self):
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-test-"))
        with inside(self.cluster.network("switch")):
            self.server = TlsBucket(folder, self.cluster.ips["switch"])
        self.addCleanup(self.server.stop)
        self.shoal(
            "backup",
            "configure",
            "--s3-url",
            f"s3://{BUCKET}/prod",
            "--s3-endpoint",
            self.server.endpoint,
            "--s3-ca",
            self.server.ca,
            "--interval",
            "off",
        )

    def tearDown(self):
        for collection in (f"{CORE}/pods", CLAIMS):
            self.api.call("DELETE", collection)
        until(
            "all images are deleted",
            lambda: self.api.get(REPLICATED)["items"],
            lambda items: not items,
            **SLOW,
        )

    def start(self, *command, **options):
        process = self.enterContext(
            subprocess.Popen(
                list(map(str, command)),
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                text=True,
                env={**self.cluster.environment, **CREDENTIALS},
                **options,
            )
        )
        self.addCleanup(process.kill)
        return process

    def output_of(self, process):
        output, errors = process.communicate(timeout=600)
        if process.returncode:
            raise CommandFailed(output + errors)
        return output.strip()

    def start_shoal(self, *words):
        return self.start(SHOAL, *words, "--name", self.cluster.name)

    def shoal(self, *words):
        return self.output_of(self.start_shoal(*words))

    def start_client(self, node, program, *words):
        with inside(self.cluster.network("switch")):
            return self.start(
                f"{program_folder()}/{program}",
                "--host",
                self.cluster.ips[node],
                "--username",
                "postgres",
                *words,
                "postgres",
            )

    def query(self, node, text):
        return self.output_of(
            self.start_client(
                node, "psql", "--no-psqlrc", "--tuples-only", "--no-align", "--command", text
            )
        )

    def start_database(self, claim, node):
        self.cluster.create(
            f"{CORE}/pods",
            claim,
            {**postgres_pod(claim, "-c max_wal_size=32MB -c shared_buffers=4MB"), "nodeName": node},
        )
        until(f"{claim} answers", lambda: self.query(node, "SELECT 1"), **SLOW)

    def attachment(self, volume):
        return (
            f"{self.cluster.data_dir(self.cluster.writer_of(volume)['node'])}-volumes/.replicated/"
            f"{volume}"
        )

    def fsfreeze(self, option, volume):
        """Returns whether it has changed a volume on n2."""
        path = f"/proc/{self.cluster.processes('n2')[0]}/root{self.attachment(volume)}/mount"
        self.assertNotEqual(
            os.stat(f"{path}/data").st_dev,
            os.stat(f"{path}/..").st_dev,
            "this would freeze the file system of the host",
        )
        return subprocess.call(["fsfreeze", option, f"{path}/data"], stderr=subprocess.DEVNULL) == 0

    def ask_ceph(self, volume, script):
        folder = self.attachment(volume)
        with inside(self.cluster.network("n1")):
            process = self.start("/usr/bin/python3", "-c", CONNECT + script, cwd=folder)
        return self.output_of(process)

    def snapshots_of(self, volume):
        return int(self.ask_ceph(volume, COUNT_SNAPSHOTS))

    def mount_on_n2(self, claim):
        """Creates a claim and an idle pod. Returns the name of the volume."""
        self.cluster.claim(claim, "64Mi")
        volume = self.cluster.volume_of(claim)
        container = {
            "name": "main",
            "image": "none",
            "command": ["sleep", "3600"],
            "volumeMounts": [{"name": "data", "mountPath": "/data"}],
        }
        self.cluster.create(
            f"{CORE}/pods",
            claim,
            {
                "nodeName": "n2",
                "containers": [container],
                "terminationGracePeriodSeconds": 1,
                "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}],
            },
        )
        until(
            "the volume is mounted",
            lambda: self.cluster.writer_of(volume)["phase"] == "Mounted",
            **SLOW,
        )
        return volume

    def test_a_busy_database_is_restored_with_correct_sums(self):
        self.cluster.claim(
            "db", str(self.api.get(POOL)["status"]["capacityBytes"] * 2 // 3)
        )  # a second one would not fit
        self.start_database("db", "n1")
        self.output_of(self.start_client("n1", "pgbench", "--initialize"))
        # restic cannot buffer this table. So it reads the log only after some uploads, and long
        # after pgbench's tables.
        self.query(
            "n1",
            "CREATE EXTENSION amcheck; CREATE EXTENSION pgcrypto;"
            "CREATE TABLE ballast AS SELECT gen_random_bytes(1000) FROM generate_series(1, 80000)",
        )
        load = self.start_client(
            "n1", "pgbench", "--no-vacuum", "--client", 2, "--rate", 30, "--time", 3600
        )

        def upload_slowly(key):
            if "/data/" in key:
                time.sleep(2)
                self.query("n1", "CHECKPOINT")

        self.server.before_upload = upload_slowly
        committed = []
        for _ in range(2):  # the second one is incremental
            committed.append(
                until(
                    "pgbench commits",
                    lambda: int(self.query("n1", "SELECT count(*) FROM pgbench_history")),
                    **SLOW,
                )
            )
            self.shoal("volume", "backup", "default/db")
        self.assertIsNone(load.poll())
        load.kill()
        self.assertEqual(0, self.snapshots_of(self.cluster.volume_of("db")))

        backups = json.loads(self.shoal("volume", "list", "default/db", "-o", "json"))
        targets = {"n2": ("--class", "local-path", "--node", "n2"), "n3": ("--size", "400Mi")}
        for backup, rows, (node, options) in zip(backups, committed, targets.items(), strict=True):
            self.shoal(
                "volume",
                "restore",
                "default/db",
                "--to",
                f"on-{node}",
                "--at",
                backup["time"],
                *options,
            )
            self.start_database(f"on-{node}", node)
            sums = self.query(node, SUMS).split("|")
            self.assertEqual(4 * sums[:1], sums)
            self.assertLessEqual(
                rows, int(self.query(node, "SELECT count(*) FROM pgbench_history"))
            )
            self.output_of(self.start_client(node, "pg_amcheck", "--heapallindexed"))

    def test_a_local_claim_with_a_sparse_file_becomes_replicated(self):
        self.cluster.claim("moved", "1Gi", storageClassName="local-path")
        self.cluster.run_on("moved", "truncate -s 10G /data/file; echo end >>/data/file")
        self.shoal("volume", "backup", "default/moved")
        self.api.call("DELETE", f"{CLAIMS}/moved")
        until("the claim is gone", lambda: not self.api.get(CLAIMS)["items"])
        self.shoal("volume", "restore", "default/moved", "--class", "replicated", "--size", "64Mi")
        self.shoal("volume", "backup", "default/moved")
        self.shoal(
            "volume", "restore", "default/moved", "--to", "again", "--at", "2200-01-01T00:00:00Z"
        )
        self.assertEqual("end\n", self.cluster.run_on("again", "tail -c4 /data/file"))
        self.assertEqual(
            2 * [64 << 20], [each["spec"]["bytes"] for each in self.api.get(REPLICATED)["items"]]
        )

    def test_a_crash_leaves_no_snapshot_and_nothing_frozen(self):
        volume = self.mount_on_n2("files")
        for victims in (
            ["shoal-backup"],
            ["shoal-ceph", "shoal-backup"],
            ["qemu-nbd", "shoal-ceph", "shoal-backup"],
        ):
            with self.subTest(victims), self.server.stalled() as is_uploading:
                backup = self.start_shoal("volume", "backup", "default/files")
                until("the job uploads", is_uploading, **SLOW)
                self.assertEqual(1, self.snapshots_of(volume))
                if "shoal-ceph" in victims:  # as if it died while it took the snapshot
                    self.assertTrue(self.fsfreeze("--freeze", volume))
                for pid, name in self.cluster.programs("n2").items():
                    if name in victims:
                        subprocess.call(["kill", "-KILL", str(pid)])
            backup.communicate(timeout=600)
            until("the snapshot is gone", lambda: self.snapshots_of(volume) == 0, **SLOW)
            until(
                "only the pod's client is left",
                lambda: list(self.cluster.programs("n2").values()).count("nbdfuse") <= 1,
                **SLOW,
            )
            self.assertFalse(self.fsfreeze("--unfreeze", volume), "it was still frozen")

    def test_ceph_forgets_removed_snapshots(self):
        volume = self.mount_on_n2("often")
        for _ in range(2):  # the second manager replaces one that has ended
            self.ask_ceph(volume, REMOVE_100_SNAPSHOTS)
            osd_map = until(
                "the list is pruned",
                lambda: json.loads(self.ask_ceph(volume, DUMP_MAP)),
                lambda found: sum(len(each["snaps"]) for each in found["removed_snaps_queue"]) < 50,
                **SLOW,
            )
            self.assertEqual(["shoal"], [each["pool_name"] for each in osd_map["pools"]])
            until(
                "the manager has ended",
                lambda: all(
                    "ceph-mgr" not in self.cluster.programs(node).values()
                    for node in ("n1", "n2", "n3")
                ),
                **SLOW,
            )
        self.assertFalse(self.cluster.await_health()["health"].get("problem"))
        self.shoal("volume", "backup", "default/often")


if __name__ == "__main__":
    SHOAL = os.path.abspath(sys.argv.pop(1))
    unittest.main()
