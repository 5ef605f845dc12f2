"""The life of the pool: refused disks, and nodes that join, leave and are replaced.

    pool_test.py SHOAL-BINARY [NAMES OF TESTS]
"""
import base64
import hashlib
import pathlib
import shutil
import subprocess
import sys
import unittest

from harness.local_cluster import inside
from harness.storage_cluster import POOL
from harness.waiting import until
from machines import Machines, call

WRITE = "head -c 30000000 /dev/urandom > /data/file; sha256sum /data/file"  # without a sync
READ = "sha256sum /data/file"


class Pool(unittest.TestCase):
    def start(self, nodes):
        self.cluster = Machines(SHOAL, "pool", nodes)
        self.addCleanup(self.cluster.down)
        return self.cluster

    def device(self, name):
        call("truncate", "--size", "3G", self.cluster.folder / name)
        device = call("losetup", "--find", "--show", self.cluster.folder / name)
        self.addCleanup(call, "losetup", "--detach", device)
        return device

    def await_nodes(self, *nodes):
        until(f"the pool consists of {nodes}", self.cluster.await_health, lambda status:
              sorted((each["node"], each.get("draining", False)) for each in status["disks"]) == [(each, False) for each in nodes]
              and {each["node"] for each in status["monitors"]} <= set(nodes), timeout_s=400)

    def assert_refused(self, text, *words):
        done = self.cluster.storage("enable", *words)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn(text, done.stderr)
        self.assertEqual(list(self.cluster.folder.glob("nodes/*/data-volumes/.ceph")), [])

    def test_refused_disks_stay_as_they_are(self):
        self.start(3)
        used, foreign = self.device("used"), self.device("foreign")
        call("mkfs.ext4", "-q", used)
        pathlib.Path(foreign).write_text("bluestore block device\n11111111-1111-1111-1111-111111111111\n")

        def beginning(device):
            with open(device, "rb") as file:
                return hashlib.sha256(file.read(1 << 20)).digest()

        for device, text in ((used, "signature of ext4"), (foreign, "another Ceph cluster"), ("/dev/null", "not a block device")):
            before = beginning(device)
            self.assert_refused(text, "--size", "2Gi", "--disk", f"n2={device}")
            self.assertEqual(beginning(device), before)
        self.assert_refused("has room for", "--size", "500Ti")

    def test_nodes_leave_return_and_are_replaced(self):
        cluster = self.start(4)
        device = self.device("disk")
        cluster.enable("3Gi", "--disk", f"n2={device}")
        self.await_nodes("n1", "n2", "n3", "n4")
        cluster.claim("data", "256Mi")
        written = cluster.run_on("data", WRITE, nodeName="n2")

        cluster.patch(POOL, {"spec": {"excludedNodes": ["n2"]}})
        self.await_nodes("n1", "n3", "n4")
        until("n2 has left", lambda: not call("wipefs", device) and not {"ceph-mon", "ceph-osd"} & set(cluster.programs("n2").values()), every_s=1)

        cluster.shoal("kill", "--node", "n3")
        until("a copy is missing", lambda: cluster.api.get(POOL)["status"]["health"]["copies"] == 2, every_s=0.5)
        shutil.rmtree(f"{cluster.data_dir('n3')}-volumes")
        cluster.shoal("start", "--node", "n3")
        self.await_nodes("n1", "n3", "n4")

        cluster.shoal("kill", "--node", "n4", "--wait", "60s")
        cluster.shoal("node", "remove", "n4", "--force")
        cluster.patch(POOL, {"spec": {"excludedNodes": None}})
        self.await_nodes("n1", "n2", "n3")

        # Both remaining disks and monitors are newer than the data.
        cluster.api = cluster.client("n3")
        cluster.shoal("kill", "--node", "n1")
        until("a leader", lambda: cluster.api.get(POOL))
        self.assertEqual(cluster.run_on("data", READ, nodeName="n3"), written)

    def test_the_key_of_a_volume_opens_nothing_else_and_ends_with_its_epoch(self):
        cluster = self.start(3)
        cluster.enable()
        for name in ("own", "other"):
            cluster.claim(name, "64Mi")
        own, other = cluster.volume_of("own"), cluster.volume_of("other")
        key = base64.b64decode(cluster.api.get(f"/api/v1/namespaces/kube-system/secrets/shoal-volume-{own}")["data"]["key"]).decode()

        def may(*command):
            with inside(cluster.network("n1")):
                return subprocess.run([*command, "--conf", "/dev/null", "-m", f"v2:{cluster.ips['n1']}:3300", "--id", f"{own}.0", "--key", key],
                                      capture_output=True, timeout=60, check=False).returncode == 0

        self.assertTrue(may("rbd", "info", f"shoal/{own}/image"))
        self.assertTrue(may("ceph", "osd", "blocklist", "ls"))
        self.assertFalse(may("rbd", "info", f"shoal/{other}/image"))
        self.assertFalse(may("ceph", "osd", "blocklist", "add", "192.0.2.1:0/1"))
        self.assertFalse(may("ceph", "auth", "ls"))
        cluster.run_on("own", "true")
        until("the epoch ends", lambda: cluster.writer_of(own)["epoch"] > 0)
        self.assertFalse(may("rbd", "info", f"shoal/{own}/image"))


if __name__ == "__main__":
    SHOAL = sys.argv.pop(1)
    unittest.main()
