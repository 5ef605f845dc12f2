"""The life of the pool: refused disks, and nodes that join, leave and are replaced.

pool_test.py SHOAL-BINARY [NAMES OF TESTS]
"""

import base64
import hashlib
import itertools
import json
import pathlib
import shutil
import signal
import subprocess
import sys
import time
import unittest

from harness.local_cluster import inside
from harness.pod_cluster import CORE
from harness.storage_cluster import CLAIMS, POOL, REPLICATED
from harness.waiting import until
from machines import Machines, call

WRITE = "head -c 30000000 /dev/urandom > /data/file; sha256sum /data/file"  # without a sync
READ = "sha256sum /data/file"


class Pool(unittest.TestCase):
    def start(self, nodes):
        self.cluster = Machines(SHOAL, "pool", nodes)
        self.addCleanup(self.cluster.down)
        return self.cluster

    def device(self, name, size="3G"):
        call("truncate", "--size", size, self.cluster.folder / name)
        device = call("losetup", "--find", "--show", self.cluster.folder / name)
        self.addCleanup(call, "losetup", "--detach", device)
        return device

    def await_nodes(self, *nodes):
        until(
            f"the pool consists of {nodes}",
            self.cluster.await_health,
            lambda status: (
                sorted((each["node"], each.get("draining", False)) for each in status["disks"])
                == [(each, False) for each in nodes]
                and {each["node"] for each in status["monitors"]} <= set(nodes)
            ),
            timeout_s=400,
        )

    def assert_refused(self, text, *words):
        done = self.cluster.storage("enable", *words)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn(text, done.stderr)
        self.assertEqual(list(self.cluster.folder.glob("nodes/*/data-volumes/.ceph")), [])

    def test_refused_disks_stay_as_they_are(self):
        self.start(3)
        used, foreign = self.device("used"), self.device("foreign")
        call("mkfs.ext4", "-q", used)
        pathlib.Path(foreign).write_text(
            "bluestore block device\n11111111-1111-1111-1111-111111111111\n"
        )

        def beginning(device):
            with open(device, "rb") as file:
                return hashlib.sha256(file.read(1 << 20)).digest()

        for device, text in (
            (used, "signature of ext4"),
            (foreign, "another Ceph cluster"),
            ("/dev/null", "not a block device"),
        ):
            before = beginning(device)
            self.assert_refused(text, "--size", "2Gi", "--disk", f"n2={device}")
            self.assertEqual(beginning(device), before)
        self.assert_refused("has room for", "--size", "500Ti")

    def test_an_interrupted_setup_continues_and_a_new_pool_erases_nothing(self):
        cluster = self.start(3)
        for reached in (lambda pool: pool, lambda pool: pool["spec"]["id"]):
            with subprocess.Popen(
                [SHOAL, "storage", "enable", "--size", "2Gi", "--name", cluster.name],
                env=cluster.environment,
                stderr=subprocess.PIPE,
                text=True,
            ) as setup:
                until("the setup has begun", lambda: cluster.api.get(POOL), reached)
                setup.send_signal(signal.SIGINT)
                self.assertIn("repeat the command", setup.communicate(timeout=60)[1])
        old = cluster.api.get(POOL)["spec"]["id"]
        cluster.enable()
        self.assertEqual(cluster.api.get(POOL)["spec"]["id"], old)
        cluster.claim("old", "64Mi")
        cluster.run_on("old", WRITE)

        self.assertEqual(cluster.storage("enable", "--new").returncode, 1)
        cluster.enable("2Gi", "--new", "--force")
        self.assertNotEqual(cluster.await_health()["id"], old)
        self.assertIn("LOST volumes: 1", cluster.storage("status").stdout)
        self.assertEqual(
            len(list(cluster.folder.glob(f"nodes/*/data-volumes/.ceph/{old}/osd/block"))), 3
        )
        cluster.claim("new", "64Mi")
        self.assertEqual(
            cluster.run_on("new", WRITE, nodeName="n1"), cluster.run_on("new", READ, nodeName="n2")
        )

    def test_nodes_leave_return_and_are_replaced(self):
        cluster = self.start(4)
        device = self.device("disk")
        cluster.enable("3Gi", "--disk", f"n2={device}")
        self.await_nodes("n1", "n2", "n3", "n4")
        cluster.claim("data", "256Mi")
        written = cluster.run_on("data", WRITE, nodeName="n2")

        cluster.patch(POOL, {"spec": {"excludedNodes": ["n2"]}})
        self.await_nodes("n1", "n3", "n4")
        until(
            "n2 has left",
            lambda: (
                not call("wipefs", device)
                and not {"ceph-mon", "ceph-osd"} & set(cluster.programs("n2").values())
            ),
            every_s=1,
        )

        cluster.shoal("kill", "--node", "n3")
        until(
            "a copy is missing",
            lambda: cluster.api.get(POOL)["status"]["health"]["copies"] == 2,
            every_s=0.5,
        )
        shutil.rmtree(f"{cluster.data_dir('n3')}-volumes")
        cluster.shoal("start", "--node", "n3")
        self.await_nodes("n1", "n3", "n4")

        cluster.shoal("kill", "--node", "n4", "--wait", "60s")
        cluster.shoal("node", "remove", "n4", "--force")
        cluster.patch(POOL, {"spec": {"excludedNodes": None}})
        self.await_nodes("n1", "n2", "n3")

        # Both remaining disks and monitors are newer than the data.
        cluster.api.close()
        cluster.api = cluster.client("n3")
        cluster.shoal("kill", "--node", "n1")
        until("a leader", lambda: cluster.api.get(POOL))
        self.assertEqual(cluster.run_on("data", READ, nodeName="n3"), written)

    def test_a_disk_returns_with_its_old_pid(self):
        cluster = self.start(3)
        cluster.enable()
        daemons = []  # only the last one, because they all have the same PID
        self.addCleanup(lambda: [(each.kill(), each.wait()) for each in daemons])

        def restart(keeps_environment, copies, timeout_s):
            cluster.await_health()
            daemons[:] = [cluster.restart_disks_with_same_pid("n1", keeps_environment)]
            restarted = time.time()
            until(
                f"the pool has {copies} copies",
                lambda: cluster.api.get(POOL)["status"]["health"],
                lambda health: health["checkedAt"] > restarted and health["copies"] >= copies,
                timeout_s,
                every_s=0.3,
            )

        restart(keeps_environment=True, copies=3, timeout_s=120)
        # Ceph 16 takes the second run without shoal's environment for the first. Peering is then
        # stuck until shoal restarts it.
        restart(keeps_environment=False, copies=3, timeout_s=120)
        restart(keeps_environment=False, copies=2, timeout_s=300)

    def test_unequal_disks_are_renamed_and_swapped(self):
        cluster = self.start(3)
        first, second = self.device("first", "100G"), self.device("second", "100G")
        name = pathlib.Path(f"/dev/{cluster.name}")
        name.symlink_to(first)
        self.addCleanup(name.unlink, missing_ok=True)
        cluster.enable("2Gi", "--disk", f"n1={name}", "--disk", f"n2={second}")
        before = {each["node"]: each["uuid"] for each in cluster.await_health()["disks"]}
        name.unlink()
        call("wipefs", "--all", "--force", second)
        for node in ("n1", "n2"):
            cluster.signal(node, signal.SIGKILL, "ceph-osd")
        until(
            "n2 misses its disk",
            lambda: "no device has the data" in str(cluster.api.get(POOL)),
            every_s=0.5,
        )
        cluster.enable("2Gi", "--disk", f"n2={self.device('new')}")
        self.await_nodes("n1", "n2", "n3")
        self.assertEqual(
            [
                each["node"]
                for each in cluster.await_health()["disks"]
                if each["uuid"] != before[each["node"]]
            ],
            ["n2"],
        )


class Images(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Machines(SHOAL, "images", 3)
        cls.addClassCleanup(cls.cluster.down)
        cls.cluster.enable("3Gi")
        cls.admin = cls.user("admin", "shoal-pool-" + cls.cluster.api.get(POOL)["spec"]["id"])

    @classmethod
    def user(cls, name, secret):
        key = base64.b64decode(
            cls.cluster.api.get(f"/api/v1/namespaces/kube-system/secrets/{secret}")["data"]["key"]
        ).decode()
        return [
            "--conf",
            "/dev/null",
            "-m",
            f"v2:{cls.cluster.ips['n1']}:3300",
            "--id",
            name,
            "--key",
            key,
        ]

    def ceph(self, user, *command, check=True):
        with inside(self.cluster.network("n1")):
            return subprocess.run(
                [*command, *user], capture_output=True, text=True, timeout=120, check=check
            )

    def volume(self, claim, size="64Mi"):
        self.cluster.claim(claim, size)
        return self.cluster.volume_of(claim)

    def hold(self, claim):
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
                "nodeName": "n1",
                "containers": [container],
                "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}],
            },
        )

    def await_status(self, volume, text):
        until(
            f"{volume} says '{text}'",
            lambda: str(self.cluster.api.get(f"{REPLICATED}/{volume}")["status"]),
            lambda status: text in status,
            every_s=0.2,
        )

    def test_a_key_opens_only_its_volume_and_ends_with_its_epoch(self):
        own, other = self.volume("own"), self.volume("other")
        user = self.user(f"{own}.0", f"shoal-volume-{own}")
        self.ceph(user, "rbd", "info", f"shoal/{own}/image")
        self.ceph(user, "ceph", "osd", "blocklist", "ls")
        for command in (
            f"rbd info shoal/{other}/image",
            "ceph osd blocklist add 192.0.2.1:0/1",
            "ceph auth ls",
        ):
            self.assertNotEqual(
                self.ceph(user, *command.split(), check=False).returncode, 0, command
            )
        self.cluster.run_on("own", "true")
        until("the epoch ends", lambda: self.cluster.writer_of(own)["epoch"] > 0)
        self.assertNotEqual(
            self.ceph(user, "rbd", "info", f"shoal/{own}/image", check=False).returncode, 0
        )

    def test_the_daemons_are_in_the_tree_and_outlive_their_actors_and_shoald(self):
        def pid_of(program):
            return {name: pid for pid, name in self.cluster.programs("n2").items()}.get(program)

        def await_actors():
            until(
                "the daemons are in the tree",
                lambda: json.loads(self.cluster.shoal("tree", "-o", "json")),
                lambda actors: (
                    {f"n2/machine/ceph-daemons/{kind}" for kind in ("mon", "osd")}
                    <= {actor["path"] for actor in actors}
                ),
                every_s=0.5,
            )

        await_actors()
        before = {kind: pid_of(f"ceph-{kind}") for kind in ("mon", "osd")}
        for actor in ("machine/ceph-osd", "machine/ceph-daemons/osd", "machine"):
            self.cluster.shoal("kill", f"n2/{actor}")
            await_actors()
        for number in (signal.SIGTERM, signal.SIGKILL):
            shoald = pid_of("shoald")
            self.cluster.signal("n2", number, "shoald")
            if number == signal.SIGTERM:
                until("the node has stopped", lambda: not pid_of("shoal-guard"), every_s=0.5)
                self.cluster.shoal("start", "--node", "n2")
            until("shoald is back", lambda: pid_of("shoald") not in (None, shoald), every_s=0.5)
            await_actors()
        self.assertEqual({kind: pid_of(f"ceph-{kind}") for kind in before}, before)

        for kind, pid in before.items():
            self.cluster.signal("n2", signal.SIGKILL, f"ceph-{kind}")
            until(f"a new {kind} runs", lambda: pid_of(f"ceph-{kind}") not in (None, pid))
        self.cluster.await_health()

    def test_a_trace_shows_the_steps_of_a_volume(self):
        volume = self.volume("traced")
        self.hold("traced")
        self.await_status(volume, "Mounted")
        command = self.cluster.command("trace", "n1/machine/ceph-mounts", "--for", "120s")
        with subprocess.Popen(
            command, env=self.cluster.environment, stdout=subprocess.PIPE, text=True
        ) as trace:
            trace.stdout.readline()  # the trace has begun
            self.cluster.api.call("DELETE", f"{CORE}/pods/traced?gracePeriodSeconds=1")
            wanted = f'object = "replicatedvolume/{volume}", step = "release"'
            types = (line.split()[1].rstrip(",") for line in trace.stdout if wanted in line)
            steps = list(itertools.islice(types, 3))
            trace.kill()
        self.assertEqual(steps, ["StepDecided", "StepStarted", "StepFinished"])

    def test_an_image_with_a_forged_header_is_not_opened(self):
        volume = self.volume("forged")
        rados = [self.admin, "rados", "-p", "shoal", "-N", volume]
        (header,) = (
            each
            for each in self.ceph(*rados, "ls").stdout.split()
            if each.startswith("rbd_header.")
        )
        self.ceph(*rados, "setomapval", header, "migration", "forged")
        self.hold("forged")
        self.await_status(volume, "changed the header")
        self.cluster.api.call("DELETE", f"{CORE}/pods/forged")

    def test_objects_follow_the_images_when_the_state_is_older(self):
        volume = self.volume("vanished")
        rados = [self.admin, "rados", "-p", "shoal", "-N", volume]
        self.ceph(*rados, "rm", *self.ceph(*rados, "ls").stdout.split())
        self.ceph(self.admin, "rbd", "namespace", "remove", f"shoal/{volume}")
        self.ceph(self.admin, "rbd", "namespace", "create", "shoal/newer")
        self.await_status(volume, "deleted")
        self.await_status("newer", "'pool'")
        self.cluster.api.call("DELETE", f"{REPLICATED}/newer")
        until(
            "its image is gone",
            lambda: "newer" not in self.ceph(self.admin, "rbd", "namespace", "ls", "shoal").stdout,
            every_s=1,
        )

    def test_a_file_system_with_errors_is_checked_and_repaired(self):
        volume = self.volume("damaged")
        self.hold("damaged")
        self.await_status(volume, "Mounted")
        written = self.cluster.run_on("damaged", WRITE + "; sync -f /data", nodeName="n1")
        with self.cluster.frozen(volume) as device:
            block = int(call("debugfs", "-R", "bmap lost+found 0", device))
        rados = [self.admin, "rados", "-p", "shoal", "-N", volume]
        first = min(
            each for each in self.ceph(*rados, "ls").stdout.split() if each.startswith("rbd_data.")
        )
        (self.cluster.folder / "garbage").write_bytes(4096 * b"x")
        self.ceph(
            *rados, "put", first, self.cluster.folder / "garbage", "--offset", str(4096 * block)
        )
        pathlib.Path("/sys/fs/ext4", pathlib.Path(device).name, "trigger_fs_error").write_text(
            "a test"
        )
        self.await_status(volume, "shoal.dev/repair=true")
        self.cluster.patch(
            f"{REPLICATED}/{volume}", {"metadata": {"annotations": {"shoal.dev/repair": "true"}}}
        )
        self.assertEqual(
            self.cluster.run_on("damaged", "touch /data/new; " + READ, nodeName="n1"), written
        )

    def test_a_copy_that_waits_for_space_keeps_its_source(self):
        self.volume("filler", "1500Mi")
        source = self.volume("source", "256Mi")
        written = self.cluster.run_on("source", WRITE)
        self.cluster.claim(
            "copy", "256Mi", dataSource={"kind": "PersistentVolumeClaim", "name": "source"}
        )
        until(
            "the copy is ordered",
            lambda: any(
                each["spec"].get("source") == source
                for each in self.cluster.api.get(REPLICATED)["items"]
            ),
        )
        self.cluster.api.call("DELETE", f"{CLAIMS}/source")
        until(
            "the source is deleted",
            lambda: self.cluster.api.get(f"{REPLICATED}/{source}")["metadata"]["deletionTimestamp"],
        )
        self.cluster.api.call("DELETE", f"{CLAIMS}/filler")
        self.assertEqual(self.cluster.run_on("copy", READ), written)


if __name__ == "__main__":
    SHOAL = sys.argv.pop(1)
    unittest.main()
