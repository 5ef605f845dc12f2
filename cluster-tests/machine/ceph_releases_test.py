"""Replicated volumes on machines with Ceph 20, 18, 16 and 18. Needs `--nodes 3 --debian
testing,13,12,13`.

The monitor with the lowest address leads first, so the newer release writes the maps that the older
one must read."""

import json
import os
import tempfile
import unittest

from fleet import Fleet
from harness.s3_server import BUCKET, CREDENTIALS, S3Server
from harness.waiting import until
from machine import GATEWAY


class CephReleases(unittest.TestCase):
    def setUp(self):
        self.fleet = Fleet()
        self.fleet.wipe()
        self.fleet.spare.power_on()
        self.bucket = S3Server(self.enterContext(tempfile.TemporaryDirectory()), GATEWAY)
        self.addCleanup(self.bucket.stop)

    def create(self, names):
        self.fleet.shoal(
            "create",
            *(f"root@{name}" for name in names),
            "--api-address",
            Fleet.API_ADDRESS,
            "--storage",
        )

    def assert_has_no_disk(self, name, reason):
        until(
            reason,
            lambda: self.fleet.try_shoal("storage", "status").stdout,
            lambda text: reason in text,
            every_s=1,
        )
        nodes = self.fleet.kubectl("get", "storagepools", "-o", "jsonpath={..disks[*].node}")
        self.assertEqual(set(nodes.split()), set("abcd") - {name})

    def write_and_back_up_on(self, names):
        """Each node uses its own releases of Ceph's client, e2fsck and restic on what the previous
        one has written."""
        fleet = self.fleet
        archive = fleet.busybox_archive("app:1", "trap exit TERM; httpd -f -p 8080 & wait")
        fleet.shoal(
            "deploy", archive, "--host", "app.example.com", "--port", 8080, "--volume", "/data:1Gi"
        )
        fleet.shoal(
            "backup",
            "configure",
            "--s3-url",
            f"s3://{BUCKET}",
            "--s3-endpoint",
            self.bucket.start().endpoint,
            env=os.environ | CREDENTIALS,
        )
        for name in names:
            pod = {"spec": {"nodeSelector": {"kubernetes.io/hostname": name}}}
            fleet.kubectl("patch", "deployment/app", "-p", json.dumps({"spec": {"template": pod}}))
            fleet.kubectl("rollout", "status", "deployment/app", "--timeout", "5m")
            fleet.kubectl(
                "exec", "deployment/app", "--", "sh", "-c", f"printf {name} >> /data/note"
            )
            fleet.shoal("volume", "backup", "--timeout", "5m")
        self.assertEqual(fleet.kubectl("exec", "deployment/app", "--", "cat", "/data/note"), names)
        # The e2fsck of Ubuntu 22.04 refuses this feature, which the mkfs.ext4 of testing enables by
        # default.
        writer = next(each for each in fleet.machines if each.name == names[-1])
        self.assertNotIn(
            "orphan_file", writer.run("dumpe2fs -h /var/lib/shoal-volumes/.replicated/*/fuse/image")
        )

    def replace_monitor(self, machine):
        """The new monitor must join a quorum that has another release."""

        def quorum():
            return set(
                self.fleet.kubectl(
                    "get", "storagepools", "-o", "jsonpath={..monitors[?(@.inQuorum)].name}"
                ).split()
            )

        before = until("three monitors", quorum, lambda names: len(names) == 3, every_s=1)
        [old] = [name for name in before if name.startswith(machine.name)]
        machine.run(
            "cd /var/lib/shoal-volumes/.ceph/*/mon; ceph --conf ceph.conf --name mon. "
            f"--admin-socket= mon rm {old}"
        )
        until(
            f"the successor of {old}",
            quorum,
            lambda names: len(names) == 3 and old not in names,
            every_s=1,
        )

    def test_a_node_that_is_too_old_only_mounts_volumes(self):
        self.create("abc")
        self.assertIn(
            "c: it has Ceph 16, but",
            self.fleet.try_shoal("storage", "enable", "--size", "3Gi").stderr,
        )
        self.assertEqual(self.fleet.kubectl("get", "storagepools", "-o", "name"), "")
        self.create("abcd")
        self.fleet.shoal("storage", "enable", "--size", "3Gi", "--timeout", "5m")
        self.assert_has_no_disk("c", "needs Ceph 18 to 20")
        self.write_and_back_up_on("acb")
        for machine in self.fleet.machines[:2]:
            self.replace_monitor(machine)

    def test_a_node_that_is_too_new_only_mounts_volumes(self):
        self.create("bcd")
        self.fleet.shoal("storage", "enable", "--size", "3Gi", "--timeout", "5m")
        self.create("bcda")
        self.assert_has_no_disk("a", "needs Ceph 16 to 18")
        self.write_and_back_up_on("cab")
