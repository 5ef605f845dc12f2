"""Claims, snapshots and backups of the class replicated, with Ceph on three replicas and the worker
n4.

claims_test.py SHOAL-BINARY [NAMES OF TESTS]
"""

import base64
import json
import os
import pathlib
import signal
import socket
import subprocess
import sys
import tempfile
import unittest

from harness.local_cluster import inside
from harness.pod_cluster import CORE, SLICES
from harness.s3_server import BUCKET, CREDENTIALS, TlsBucket
from harness.storage_cluster import CLAIMS, POOL, REPLICATED, StorageCluster
from harness.waiting import until

SNAPSHOT_GROUP = "snapshot.storage.k8s.io"
SNAPSHOTS = f"/apis/{SNAPSHOT_GROUP}/v1/namespaces/default/volumesnapshots"
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
WORKER = "n4"
SLOW = {"timeout_s": 180, "every_s": 0.3}


class ReplicatedVolumes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = StorageCluster(SHOAL, "claims", 4, workers=1)
        cls.addClassCleanup(cls.cluster.down)
        cls.api = cls.cluster.api
        cls.cluster.enable()

    def setUp(self):
        self.label_worker("true")

    def label_worker(self, value):
        self.cluster.patch(
            f"/api/v1/nodes/{WORKER}",
            {"metadata": {"labels": {"node-restriction.kubernetes.io/replicated-volumes": value}}},
        )

    def tearDown(self):
        for collection in (DEPLOYMENTS, f"{CORE}/pods", SNAPSHOTS, CLAIMS):
            self.api.call("DELETE", collection)
        until(
            "all images are deleted",
            lambda: self.api.get(REPLICATED)["items"],
            lambda items: not items,
            **SLOW,
        )

    def shoal(self, *words, code=0):
        done = subprocess.run(
            [SHOAL, *map(str, words), "--name", self.cluster.name],
            env={**self.cluster.environment, **CREDENTIALS},
            capture_output=True,
            text=True,
            timeout=600,
            check=False,
        )
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done.stderr if code else done.stdout

    def read(self, claim):
        return self.cluster.run_on(claim, "cat /data/file").strip()

    def start_writer(self, claim, text):
        """Starts a pod on the worker that writes the text, and keeps running."""
        script = f"echo {text} >/data/file && sync -f /data/file && echo written && exec sleep 3600"
        container = {
            "name": "main",
            "image": "none",
            "command": ["sh", "-c", script],
            "volumeMounts": [{"name": "data", "mountPath": "/data"}],
        }
        self.cluster.create(
            f"{CORE}/pods",
            claim,
            {
                "nodeName": WORKER,
                "containers": [container],
                "terminationGracePeriodSeconds": 1,
                "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}],
            },
        )

    def hold(self, claim, text):
        self.start_writer(claim, text)
        until(
            f"{claim} is written",
            lambda: "written" in self.api.get(f"{CORE}/pods/{claim}/log"),
            **SLOW,
        )

    def await_idle(self, claim):
        volume = self.cluster.volume_of(claim)
        until(
            f"{claim} has no writer",
            lambda: self.cluster.writer_of(volume),
            lambda writer: "phase" not in writer,
            **SLOW,
        )

    def secretly(self, step, claim):
        """Carries out a step in Ceph, and tells no node."""
        pool, volume = self.api.get(POOL)["status"], self.cluster.volume_of(claim)
        key = self.api.get(f"/api/v1/namespaces/kube-system/secrets/shoal-pool-{pool['id']}")[
            "data"
        ]["key"]
        request = {
            **pool,
            **self.cluster.writer_of(volume),
            "volume": volume,
            "release": 0,
            "source": "",
            "stopped": False,
            "key": base64.b64decode(key).decode(),
        }
        with inside(self.cluster.networks["n1"]):
            subprocess.run(
                [f"{SHOAL}-ceph", step, "."],
                input=json.dumps(request),
                text=True,
                stdout=subprocess.DEVNULL,
                check=True,
            )

    def test_a_worker_without_the_label_gets_no_volume(self):
        self.label_worker(None)
        self.cluster.claim("private", "64Mi")
        volume = self.cluster.volume_of("private")
        self.start_writer("private", "text")
        self.cluster.wait_for_event(
            "private", "needs a node with the package shoal-storage and the label"
        )
        self.assertEqual({"epoch": 0}, self.cluster.writer_of(volume))

    def reaches(self, place, address, port):
        with inside(self.cluster.networks[place]), socket.socket() as client:
            client.settimeout(1)
            return client.connect_ex((address, port)) == 0

    def test_only_nodes_that_may_mount_reach_ceph(self):
        cluster, server = self.cluster, self.cluster.ips["n1"]
        pods = [f"on-{node}" for node in ("n1", "n2", WORKER)]
        for pod in pods:
            cluster.start_pod(pod, pod.removeprefix("on-"), {}, terminationGracePeriodSeconds=1)
        ports = [{"name": f"port-{port}", "port": port} for port in (3300, 6800, 6443)]
        service = cluster.create(f"{CORE}/services", "ceph", {"type": "NodePort", "ports": ports})[
            "spec"
        ]
        self.api.call(
            "POST",
            SLICES,
            {
                "metadata": {"name": "ceph", "labels": {"kubernetes.io/service-name": "ceph"}},
                "addressType": "IPv4",
                "endpoints": [{"addresses": [server]}],
                "ports": ports,
            },
        )
        until(
            "the Service leads to another port of the node",
            lambda: self.reaches("on-n2", service["clusterIP"], 6443),
        )
        for each in service["ports"][:2]:
            until(
                "a worker with the label reaches Ceph",
                lambda: self.reaches(WORKER, server, each["port"]),
            )
            for place in [*pods, "switch"]:
                self.assertFalse(self.reaches(place, server, each["port"]), place)
                self.assertFalse(self.reaches(place, cluster.ips["n3"], each["nodePort"]), place)
            for place in [*pods, "n2"]:
                self.assertFalse(self.reaches(place, service["clusterIP"], each["port"]), place)
        for user, output in (("0", "open\n"), ("65534", "")):
            self.assertEqual(
                output,
                cluster.run(
                    "n2",
                    "setpriv",
                    "--reuid",
                    user,
                    "timeout",
                    "3",
                    "bash",
                    "-c",
                    f": </dev/tcp/{server}/3300 && echo open",
                    check=False,
                ),
            )
        listeners = [
            line.split()[3]
            for line in cluster.run("n1", "ss", "-Hltnp").splitlines()
            if "ceph-" in line
        ]
        self.assertEqual({server}, {each.rpartition(":")[0] for each in listeners})
        self.label_worker(None)
        until(
            "a worker without the label does not",
            lambda: not self.reaches(WORKER, server, 3300),
            every_s=0.5,
        )

    def test_a_node_reaches_ceph_from_another_of_its_addresses(self):
        other = "192.0.2.1"
        self.cluster.run("n2", "ip", "address", "add", f"{other}/32", "dev", "lo")
        self.addCleanup(self.cluster.run, "n2", "ip", "address", "del", f"{other}/32", "dev", "lo")
        for server in ("n1", "n2"):
            with inside(self.cluster.networks["n2"]):
                socket.create_connection(
                    (self.cluster.ips[server], 3300), timeout=10, source_address=(other, 0)
                ).close()

    def test_the_daemons_have_a_memory_limit(self):
        pids = {name: pid for pid, name in self.cluster.programs("n1").items()}
        for name in ("ceph-mon", "ceph-osd"):
            self.assertRegex(
                pathlib.Path(f"/proc/{pids[name]}/limits").read_text(), r"Max data size +\d+"
            )

    def test_a_rollout_has_one_writer_and_a_full_or_stalled_volume_is_reported(self):
        self.cluster.claim("app", "64Mi")
        script = """exec 9>/data/lock; flock -n 9 || touch /data/overlap
                    cat /dev/zero >/data/large; truncate --size -2M /data/large
                    while sleep 1; do touch /data/file; sync /data/file; done"""
        container = {
            "name": "main",
            "image": "none",
            "command": ["sh", "-c", script],
            "volumeMounts": [{"name": "data", "mountPath": "/data"}],
        }
        self.cluster.create(
            DEPLOYMENTS,
            "app",
            {
                "selector": {"matchLabels": {"app": "app"}},
                "template": {
                    "metadata": {"labels": {"app": "app"}},
                    "spec": {
                        "nodeName": WORKER,
                        "containers": [container],
                        "terminationGracePeriodSeconds": 3,
                        "volumes": [
                            {"name": "data", "persistentVolumeClaim": {"claimName": "app"}}
                        ],
                    },
                },
            },
        )
        until(
            "the volume is nearly full",
            lambda: self.shoal("why", "deployment/app"),
            lambda text: "claim app is nearly full" in text,
            **SLOW,
        )
        self.assertIn("default/app is nearly full", self.cluster.storage("status").stdout)
        self.assertRegex(self.api.get("/metrics"), r"shoal_storage_volume_used_ratio\S+ (0\.9|1)")

        self.cluster.patch(
            f"{DEPLOYMENTS}/app", {"spec": {"template": {"metadata": {"labels": {"version": "2"}}}}}
        )
        until(
            "only the new pod runs",
            lambda: (
                [
                    (each["metadata"]["labels"].get("version"), each["status"]["phase"])
                    for each in self.api.get(f"{CORE}/pods")["items"]
                ]
                == [("2", "Running")]
            ),
            **SLOW,
        )
        self.cluster.wait_for_event("app", "ExclusiveVolume")

        volume = self.cluster.volume_of("app")
        epoch = self.cluster.writer_of(volume)["epoch"]
        disks = [
            pid
            for node in ("n1", "n2", "n3")
            for pid, name in self.cluster.programs(node).items()
            if name == "ceph-osd"
        ]
        for pid in disks:
            os.kill(pid, signal.SIGSTOP)
        try:
            until(
                "the volume is stalled",
                lambda: "default/app does not answer" in self.cluster.storage("status").stdout,
                timeout_s=180,
                every_s=2,
            )
        finally:
            for pid in disks:
                os.kill(pid, signal.SIGCONT)
        until(
            "the volume answers",
            lambda: not self.api.get(f"{REPLICATED}/{volume}")["status"].get("stalled"),
            **SLOW,
        )
        self.assertEqual(
            epoch, self.cluster.writer_of(volume)["epoch"], "a client that waits for Ceph must stay"
        )
        self.api.call("DELETE", f"{DEPLOYMENTS}/app")
        self.assertNotIn("overlap", self.cluster.run_on("app", "ls /data"))

    def test_a_hung_client_is_replaced(self):
        self.cluster.claim("hung", "64Mi")
        self.hold("hung", "kept")
        volume = self.cluster.volume_of("hung")
        # A kernel with NBD needs no nbdfuse.
        for program in ["qemu-nbd", *{"nbdfuse"} & set(self.cluster.programs(WORKER).values())]:
            epoch = self.cluster.writer_of(volume)["epoch"]
            (client,) = (
                pid for pid, name in self.cluster.programs(WORKER).items() if name == program
            )
            os.kill(client, signal.SIGSTOP)
            until(
                f"{program} is replaced",
                lambda: self.cluster.writer_of(volume),
                lambda writer: writer["epoch"] > epoch and writer.get("phase") == "Mounted",
                **SLOW,
            )
        self.cluster.run_on(
            "hung", "test -e /data/file && touch /data/new && sync /data/new", nodeName=WORKER
        )

    def test_a_size_is_enforced_and_grows_while_the_pool_has_room(self):
        self.cluster.claim("small", "64Mi")
        self.assertIn(
            "No space left",
            self.cluster.run_on("small", "echo kept >/data/file; ! fallocate -l 80M /data/large"),
        )
        self.await_idle("small")
        self.cluster.patch(
            f"{CLAIMS}/small", {"spec": {"resources": {"requests": {"storage": "1Ti"}}}}
        )
        self.cluster.wait_for_event("small", "VolumeResizeFailed: the storage pool is full")
        self.cluster.patch(
            f"{CLAIMS}/small", {"spec": {"resources": {"requests": {"storage": "128Mi"}}}}
        )
        until(
            "only the file system must grow",
            lambda: (
                self.api.get(f"{CLAIMS}/small")["status"]["conditions"][0]["type"]
                == "FileSystemResizePending"
            ),
        )
        self.assertEqual(
            "kept\n",
            self.cluster.run_on(
                "small", "fallocate -l 80M /data/large; cat /data/file", nodeName=WORKER
            ),
        )
        until(
            "the claim has grown",
            lambda: self.api.get(f"{CLAIMS}/small")["status"]["capacity"]["storage"] == "128Mi",
        )

        self.cluster.claim("all", str(self.api.get(POOL)["status"]["capacityBytes"] - (64 << 20)))
        self.cluster.wait_for_event("all", "ProvisioningFailed: the storage pool is full")
        self.api.call("DELETE", f"{CLAIMS}/small")
        self.cluster.volume_of("all")

    def test_clones_and_snapshots_show_one_instant_and_outlive_their_source(self):
        self.cluster.claim("source", "64Mi")
        self.hold("source", "first")
        self.api.call(
            "POST",
            SNAPSHOTS,
            {
                "apiVersion": f"{SNAPSHOT_GROUP}/v1",
                "kind": "VolumeSnapshot",
                "metadata": {"name": "first"},
                "spec": {"source": {"persistentVolumeClaimName": "source"}},
            },
        )
        until(
            "the snapshot is ready",
            lambda: self.api.get(f"{SNAPSHOTS}/first")["status"],
            lambda status: status["readyToUse"],
            **SLOW,
        )
        self.api.call("DELETE", f"{CORE}/pods/source")
        self.cluster.run_on("source", "echo second >/data/file", nodeName="n1")
        self.cluster.claim(
            "clone", "128Mi", dataSource={"kind": "PersistentVolumeClaim", "name": "source"}
        )
        self.cluster.volume_of("clone")
        self.api.call("DELETE", f"{CLAIMS}/source")
        self.assertEqual(
            "second\n", self.cluster.run_on("clone", "fallocate -l 80M /data/large; cat /data/file")
        )
        self.cluster.claim(
            "earlier",
            "64Mi",
            dataSource={"apiGroup": SNAPSHOT_GROUP, "kind": "VolumeSnapshot", "name": "first"},
        )
        self.assertEqual("first", self.read("earlier"))

    def test_used_and_idle_volumes_are_saved_and_restored(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-test-")))
        with inside(self.cluster.networks["switch"]):
            server = TlsBucket(folder, self.cluster.ips["switch"])
        self.addCleanup(server.stop)
        self.shoal(
            "backup",
            "configure",
            "--s3-url",
            f"s3://{BUCKET}/prod",
            "--s3-endpoint",
            server.endpoint,
            "--s3-ca",
            server.ca,
            "--interval",
            "off",
            "--keep",
            1,
            "--keep-daily",
            0,
        )
        self.cluster.claim("db", "64Mi")
        self.hold("db", "used")
        self.shoal("volume", "backup")
        self.secretly("fence", "db")
        self.assertIn("can no longer write to the volume", self.shoal("volume", "backup", code=1))
        self.shoal("volume", "restore", "default/db", "--to", "copy")
        self.assertEqual("used", self.read("copy"))
        self.api.call("DELETE", f"{CLAIMS}/copy")
        self.api.call("DELETE", f"{CORE}/pods/db")
        self.cluster.run_on("db", "echo idle >/data/file")
        self.await_idle("db")
        self.shoal("volume", "backup", "default/db")
        self.await_idle("db")
        self.assertEqual(
            1,
            len(json.loads(self.shoal("volume", "list", "default/db", "-o", "json"))),
            "the retention spans nodes",
        )

        self.secretly("delete", "db")
        self.cluster.wait_for_event("db", "shoal volume restore default/db")
        for result in ("restored", "kept"):
            self.assertEqual(
                [result],
                [
                    each["result"]
                    for each in json.loads(self.shoal("volume", "restore", "--all", "-o", "json"))
                ],
            )
        self.assertEqual("idle", self.read("db"))


if __name__ == "__main__":
    SHOAL = os.path.abspath(sys.argv.pop(1))
    unittest.main()
