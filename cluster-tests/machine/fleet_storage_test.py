"""Replicated volumes on a cluster of machines: the data survives its machine, and through the
bucket all machines."""

import json
import os
import sys
import tempfile
import time
import unittest
from pathlib import Path

from fleet import Fleet, in_parallel
from harness.s3_server import BUCKET, CREDENTIALS, S3Server
from harness.waiting import until
from machine import GATEWAY
from systems import output

# Only the documented ports are open, so shoald must open those of Ceph.
FIREWALL = """nft 'table inet admin { chain input { type filter hook input priority 0; policy drop;
    ct state established,related accept; iif lo accept
    tcp dport { 22, 80, 443, 6443, 7443 } accept; }; }'"""
REMAINS = (
    "pgrep -l 'ceph-mgr|ceph-mon|ceph-osd|qemu-nbd|nbdfuse' || grep /.replicated/ /proc/mounts || "
    "true"
)
PATIENCE_S = 300


class Storage(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.fleet = Fleet()
        self.fleet.wipe()
        self.addCleanup(self.fleet.discard)
        self.fleet.create("--storage")

    def deploy(self, *more):
        archive = self.fleet.busybox_archive(
            "app:1", "trap exit TERM; mkdir -p /data; httpd -f -p 8080 -h /data & wait"
        )
        self.fleet.shoal("deploy", archive, "--host", "app.example.com", "--port", 8080, *more)

    def deploy_and_write(self):
        self.deploy("--volume", "/data:5Gi")
        self.fleet.kubectl(
            "exec", "deployment/app", "--", "sh", "-c", "echo kept > /data/note; sync -f /data/note"
        )
        self.read()

    def read(self):
        until(
            "the application serves its file",
            lambda: output("curl", "-skm1", "https://app.example.com/note"),
            "kept".__eq__,
            PATIENCE_S,
            every_s=0.25,
        )

    def status(self):
        return json.loads(self.fleet.try_shoal("storage", "status", "-o", "json").stdout or "{}")

    def wait_state(self, state):
        return until(
            f"the storage is {state}",
            self.status,
            lambda status: status.get("state") == state,
            PATIENCE_S,
            every_s=1,
        )

    def writer(self):
        [volume] = self.status()["volumes"]
        return next(
            each
            for each in [*self.fleet.machines, self.fleet.spare]
            if each.name == volume["writer"]
        )

    def refused(self, code, reason, *words):
        done = self.fleet.try_shoal(*words)
        self.assertIn(reason, done.stderr)
        self.assertEqual(done.returncode, code)

    def test_the_data_survives_its_machine_and_then_all_machines(self):
        self.deploy()
        self.fleet.shoal("storage", "enable", "--size", "10Gi")
        self.deploy_and_write()
        self.assertEqual(self.wait_state("Healthy")["volumes"][0]["failures_without_outage"], 1)

        writer = self.writer()
        with self.fleet.measuring():
            destroyed = writer.power_off()
            self.read()
        print(f"served again after {time.monotonic() - destroyed:.1f} s, ", end="", file=sys.stderr)
        writer.discard()
        self.assertEqual(self.wait_state("Degraded")["volumes"][0]["failures_without_outage"], 0)
        self.assertIn("Replicated storage: Degraded", self.fleet.try_shoal("status").stdout)
        self.fleet.shoal("node", "remove", writer.name, "--force")
        writer.power_on()
        self.fleet.shoal(
            "create", self.writer().destination, writer.destination, "--add", "--storage"
        )
        self.wait_state("Healthy")

        server = S3Server(self.folder, GATEWAY)
        self.addCleanup(server.stop)
        server.start()
        self.fleet.shoal(
            "backup",
            "configure",
            "--s3-url",
            f"s3://{BUCKET}",
            "--s3-endpoint",
            server.endpoint,
            env=os.environ | CREDENTIALS,
        )
        self.fleet.shoal("volume", "backup", "--timeout", "5m")
        self.fleet.restore_on_new_machines(server, "--storage")
        self.refused(1, "add --new", "storage", "enable")
        self.fleet.shoal("storage", "enable", "--new")
        self.assertIn(
            "shoal volume restore default/app-data", self.fleet.shoal("why", "pvc/app-data")
        )
        self.fleet.shoal("volume", "restore", "--all", "--timeout", "5m")
        self.read()
        self.assertTrue(self.wait_state("Healthy")["healthy"])

    def test_machines_are_maintained_and_replaced_without_commands_of_ceph(self):
        fleet = self.fleet
        a, b, c = fleet.machines[:3]
        in_parallel(lambda each: each.run(FIREWALL), fleet.machines)
        self.refused(1, "smaller --size", "storage", "enable", "--size", "1Ti")
        self.refused(
            1, "not a block device", "storage", "enable", "--size", "10Gi", "--disk", "a=/dev/null"
        )
        self.assertEqual(fleet.kubectl("get", "storagepools", "-o", "name"), "")
        fleet.shoal("storage", "enable", "--size", "10Gi")
        self.refused(1, "would abandon its data", "storage", "enable", "--new")
        self.deploy_and_write()
        self.assertIn("\nshoal_storage_copies 3", fleet.kubectl("get", "--raw", "/metrics"))

        writer = self.writer()
        fleet.shoal("node", "maintenance", writer.name)
        self.read()
        writer.power_off()
        writer.power_on()
        fleet.shoal("node", "maintenance", writer.name, "--end")
        fleet.shoal("upgrade", "apply", fleet.repackage("99"), "--timeout", "5m")
        self.read()

        self.refused(3, "need three disks", "node", "remove", c.name)
        self.assertIn("has a copy of the replicated volumes", c.attempt("shoal reset").stderr)
        fleet.spare.power_on()
        fleet.create(fleet.spare.destination, "--storage", "--package", fleet.repackage("99"))
        until(
            "a fourth disk",
            self.status,
            lambda status: [each["disk"] for each in status.get("nodes", [])] == ["up"] * 4,
            PATIENCE_S,
            every_s=1,
        )
        fleet.shoal("node", "remove", c.name, "--reset")
        self.assertEqual(
            {each["node"] for each in self.wait_state("Healthy")["nodes"] if each["disk"]},
            {a.name, b.name, fleet.spare.name},
        )
        self.assertEqual(c.run(REMAINS + "; find /var/lib -maxdepth 1 -name shoal-volumes"), "")
        self.read()

        # A reset must not delete through the mount.
        writer = self.writer()
        writer.run("systemctl stop shoal; shoal reset --yes")
        self.assertEqual(writer.run(REMAINS), "")
        self.read()
        writer = self.writer()
        writer.run("dpkg --remove shoal; ls /var/lib/shoal-volumes/.ceph/*/osd/block")
        self.assertEqual(writer.run(REMAINS), "")
