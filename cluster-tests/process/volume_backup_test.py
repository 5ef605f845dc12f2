"""Backups of volumes and pushed images, with restic, the replica n1 and the worker n2. The class
RealServer needs SeaweedFS, so only `tools/test --clients` runs it.

    volume_backup_test.py SHOAL-BINARY [NAMES OF TESTS]
"""

import hmac
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest

from harness import api
from harness.archives import Image, write_archive
from harness.controllers import Background
from harness.local_cluster import inside, is_ready
from harness.pod_cluster import CORE, PodCluster
from harness.s3_server import BUCKET, CREDENTIALS, S3Server, TlsBucket
from harness.waiting import PATIENCE_S, until

CLAIMS, VOLUMES = f"{CORE}/persistentvolumeclaims", "/api/v1/persistentvolumes"
CLAIM = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
SYSTEM_MAPS = "/api/v1/namespaces/kube-system/configmaps"
COMMAND = "shoal.dev/backup-command"
URL = f"s3://{BUCKET}/prod"


class VolumeBackups:
    """Subclasses define start_server(), which returns the options that name the server."""

    def setUp(self):
        self.folder = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-test-"))
        )
        self.cluster = PodCluster(SHOAL, "restic", 2, workers=1)
        self.addCleanup(self.cluster.down)
        self.cluster.environment.update(CREDENTIALS)
        self.api = self.cluster.api
        with inside(self.cluster.networks["switch"]):
            self.server_options = self.start_server(self.cluster.ips["switch"])
        self.shoal(
            "backup",
            "configure",
            "--s3-url",
            URL,
            *self.server_options,
            "--interval",
            "off",
            "--keep",
            2,
            "--keep-daily",
            0,
        )

    def shoal(self, *words, code=0):
        """Returns the output, and after an expected failure also the messages."""
        target = (
            () if "--data-dir" in words or "new-key" in words else ("--name", self.cluster.name)
        )
        done = subprocess.run(
            [SHOAL, *map(str, words), *target],
            env=self.cluster.environment,
            capture_output=True,
            text=True,
            timeout=10 * PATIENCE_S,
            check=False,
        )
        self.assertEqual(code, done.returncode, done.stdout + done.stderr)
        return done.stdout + (done.stderr if code else "")

    def trace(self, path):
        """Returns a function that lists the steps that the actor has finished since this call."""
        trace = Background(
            self.cluster.command("trace", path, "--type", "StepFinished"),
            self.folder / "-".join(["trace", *path.split("/")]),
            env=self.cluster.environment,
        )
        self.addCleanup(trace.end)
        trace.wait_for("tracing")
        return lambda: re.findall(r'"(\w+)/.*step = "(\w+)".*code = (\w+)', trace.output())

    def claims(self):
        return {
            each["claim"]: each
            for each in json.loads(self.shoal("volume", "list", "-o", "json"))["claims"]
        }

    def repository(self):
        (only,) = self.api.get(f"{SYSTEM_MAPS}?labelSelector=shoal.dev/backup-repository")["items"]
        return only

    def times(self, claim):
        return [
            each["time"]
            for each in json.loads(self.shoal("volume", "list", f"default/{claim}", "-o", "json"))
        ]

    def create_pod(self, name, claim, script, node=None, **metadata):
        container = {
            "name": "main",
            "image": "none",
            "command": ["sh", "-c", script + "; exec sleep 3600"],
            "volumeMounts": [{"name": "data", "mountPath": "/data"}],
        }
        self.cluster.create(
            f"{CORE}/pods",
            name,
            {
                "containers": [container],
                "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}],
                "nodeSelector": {"kubernetes.io/hostname": node} if node else {},
            },
            **metadata,
        )

    def output_of(self, pod):
        return until(f"{pod} prints", lambda: self.api.get(f"{CORE}/pods/{pod}/log")).strip()

    def create_data(self, name, node, **metadata):
        """Creates a claim and a pod with this name. Returns the folder of the volume."""
        self.cluster.create(CLAIMS, name, CLAIM)
        self.create_pod(name, name, f"echo planted-{name} | tee /data/file", node, **metadata)
        self.output_of(name)
        until(f"{name} is ready", lambda: is_ready(self.api.get(f"{CORE}/pods/{name}")))
        return self.folder_of(name)

    def folder_of(self, claim):
        source = self.api.get(
            f"{VOLUMES}/{self.api.get(f'{CLAIMS}/{claim}')['spec']['volumeName']}"
        )["spec"]["csi"]
        return pathlib.Path(
            self.cluster.data_dir(source["volumeAttributes"]["node"]) + "-volumes",
            source["volumeHandle"],
        )

    def restore_on_an_empty_n1(self):
        key, wrong = self.folder / "recovery.key", self.folder / "wrong.key"
        key.write_text(self.shoal("backup", "key"))
        self.shoal("snapshot", "new-key", wrong)
        for node in ("n2", "n1"):
            self.cluster.shoal("kill", "--node", node)
            shutil.rmtree(self.cluster.data_dir(node))
            shutil.rmtree(self.cluster.data_dir(node) + "-volumes")
        restore = (
            "backup",
            "restore",
            URL,
            *self.server_options,
            "--data-dir",
            self.cluster.data_dir("n1"),
            "--recovery-key",
        )
        with inside(self.cluster.networks["switch"]):
            self.assertIn("recovery key", self.shoal(*restore, wrong, code=1))
            self.shoal(*restore, key)
        self.cluster.shoal("start", "--node", "n1")
        until(
            "only n1 is ready",
            lambda: [
                (is_ready(node), "taints" in node["spec"])
                for node in self.api.get("/api/v1/nodes")["items"]
            ],
            lambda nodes: nodes == [(True, False), (False, True)],
        )

    def test_volumes_and_images_survive_the_loss_of_all_machines(self):
        self.create_data("a", "n1")
        large = os.urandom(40 << 20)
        (
            self.create_data("b", "n2", annotations={COMMAND: "cp /data/file /data/dump"}) / "large"
        ).write_bytes(large)
        self.shoal(
            "push", write_archive(self.folder / "app.tar", Image({"a": "1"}).docker_files("app:1"))
        )
        self.assertRegex(
            self.shoal("status"), r"default/b +n2 +none +no backup yet\nNot in backups: the layers"
        )
        self.assertRegex(
            self.shoal("status"), r"(?s)backups +warning.*backup of claim default/b: no backup yet"
        )
        self.assertIn('persistentvolumeclaim="b"} +Inf', self.api.get("/metrics"))
        self.shoal("volume", "backup")
        self.assertEqual(["", ""], [each["problem"] for each in self.claims().values()])
        self.assertNotIn("Not in backups", self.shoal("status"))
        self.assertRegex(self.api.get("/metrics"), r'persistentvolumeclaim="b"} \d')

        self.restore_on_an_empty_n1()
        self.assertIn(
            "may return with newer data", self.shoal("volume", "restore", "default/b", code=1)
        )
        self.api.call("DELETE", "/api/v1/nodes/n2")
        self.create_pod("reader-a", "a", "cat /data/file")
        self.create_pod("reader-b", "b", "cat /data/dump")
        self.assertRegex(
            self.shoal("why", "pod/reader-b"),
            "(?s)n2, which is gone for good.*shoal volume restore default/b",
        )
        until(
            "why names the missing folder",
            lambda: "shoal volume restore default/a" in self.shoal("why", "pod/reader-a"),
        )
        for result in ("restored", "kept"):
            self.assertEqual(
                [result] * 2,
                [
                    each["result"]
                    for each in json.loads(self.shoal("volume", "restore", "--all", "-o", "json"))
                ],
            )
        self.assertEqual(
            ["planted-a", "planted-b"], [self.output_of("reader-a"), self.output_of("reader-b")]
        )
        self.assertTrue(large == (self.folder_of("b") / "large").read_bytes())
        until(
            "the image is back",
            lambda: (
                list(pathlib.Path(self.cluster.data_dir("n1")).glob("images/*/*"))
                and self.api.get("/apis/shoal.dev/v1alpha1/pushedimages")["items"][0]["status"].get(
                    "nodes"
                )
                == ["n1"]
            ),
        )


class RealServer(VolumeBackups, unittest.TestCase):
    def start_server(self, host):
        server = S3Server(self.folder, host)
        self.addCleanup(server.stop)
        return "--s3-endpoint", server.start().endpoint

    def test_restic_alone_opens_a_repository_with_the_documented_password(self):
        self.create_data("db", "n2")
        self.shoal("volume", "backup")
        repository = self.repository()
        text = (
            f"restic {repository['metadata']['name'].rsplit('-', 1)[1]} "
            f"{repository['data']['salt']}"
        )
        key = pathlib.Path(self.cluster.data_dir("n1"), "identity/data.key").read_bytes()
        folder = json.loads(self.shoal("volume", "list", "default/db", "-o", "json"))[0]["folder"]
        environment = {
            **self.cluster.environment,
            "no_proxy": "*",
            "NO_PROXY": "*",
            "RESTIC_PASSWORD": hmac.digest(key, text.encode(), "sha256").hex(),
            "RESTIC_REPOSITORY": f"s3:{self.server_options[1]}/{BUCKET}/prod/{folder}",
        }
        with inside(self.cluster.networks["switch"]):
            self.assertEqual(
                b"planted-db\n",
                subprocess.check_output(
                    ["restic", "--no-cache", "dump", "latest", "/data/file"], env=environment
                ),
            )
            config = json.loads(
                subprocess.check_output(["restic", "--no-cache", "cat", "config"], env=environment)
            )
        self.assertEqual(config["version"], 1, "restic 0.12 must be able to open it")


class SmallServer(VolumeBackups, unittest.TestCase):
    def start_server(self, host):
        self.server = TlsBucket(self.folder, host)
        self.addCleanup(self.server.stop)
        return "--s3-endpoint", self.server.endpoint, "--s3-ca", self.server.ca

    def test_a_busy_stateful_set_continues_after_its_node_is_removed(self):
        script = (
            "cd /data; echo $(($(cat starts 2>/dev/null) + 1)) > next; mv next starts; cat starts; "
            "while :; do mkdir -p $(seq -f tmp/%g/a 200); rm -r tmp; done"
        )
        container = {
            "name": "main",
            "image": "none",
            "command": ["sh", "-c", script],
            "volumeMounts": [{"name": "data", "mountPath": "/data"}],
        }
        self.cluster.patch("/api/v1/nodes/n1", {"spec": {"unschedulable": True}})
        self.cluster.create(
            "/apis/apps/v1/namespaces/default/statefulsets",
            "db",
            {
                "selector": {"matchLabels": {"app": "db"}},
                "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": CLAIM}],
                "template": {
                    "metadata": {"labels": {"app": "db"}},
                    "spec": {"containers": [container]},
                },
            },
        )
        self.assertEqual("1", self.output_of("db-0"))
        self.cluster.patch("/api/v1/nodes/n1", {"spec": {"unschedulable": False}})
        self.shoal("volume", "backup")
        self.cluster.shoal("kill", "--node", "n2")
        until("why names the node", lambda: "only on node n2" in self.shoal("why", "pvc/data-db-0"))
        self.shoal("node", "remove", "n2", "--force")
        self.shoal("rotate", "data-key")
        self.shoal("backup", "key", "--new")
        until(
            "why names the command",
            lambda: "volume restore default/data-db-0" in self.shoal("why", "sts/db"),
            every_s=1,
        )
        self.shoal("volume", "restore", "default/data-db-0")
        self.assertEqual("2", self.output_of("db-0"))
        self.shoal("volume", "backup")
        self.assertEqual(2, len(self.times("data-db-0")))

    def test_an_interrupted_restore_brings_back_an_older_backup(self):
        folder = self.create_data("db", "n1")
        (folder / "link").symlink_to("/etc")
        os.chown(folder, 70, 71)
        self.shoal("backup", "configure", "--interval", "720h")
        until(
            "the scheduled backup",
            lambda: self.claims()["default/db"]["bytes"],
            every_s=1,
            timeout_s=4 * PATIENCE_S,
        )
        for text in ("second", "third"):
            (folder / "file").write_text(text)
            self.shoal("volume", "backup", "default/db")
        second, _ = self.times("db")
        self.assertIn("never replaces data", self.shoal("volume", "restore", "default/db", code=1))

        restore = ("volume", "restore", "default/db", "--to", "old", "--node", "n2", "--at", second)
        self.server.is_down = True
        self.assertIn("status 503", self.shoal(*restore, code=1))
        self.create_pod("reader", "old", "cat /data/file; echo")
        self.cluster.wait_for_event("reader", "does not exist")
        self.server.is_down = False
        with subprocess.Popen(
            [SHOAL, *restore, "--name", self.cluster.name],
            env=self.cluster.environment,
            stderr=subprocess.PIPE,
            text=True,
        ) as command:
            self.assertIn("restoring default/old", command.stderr.readline())
            command.send_signal(signal.SIGINT)
        copy = self.folder_of("old")
        until(
            "the restore has begun",
            lambda: (copy.parent / ".restic/restore").exists() or copy.exists(),
        )
        os.kill(self.cluster.processes("n2")[1], signal.SIGKILL)
        self.assertEqual("second", self.output_of("reader"))
        self.assertEqual(
            (70, 71, "/etc"), (copy.stat().st_uid, copy.stat().st_gid, os.readlink(copy / "link"))
        )

    def test_the_job_on_a_worker_follows_no_links(self):
        (self.create_data("db", "n2") / "link").symlink_to("/etc")
        is_uploading = self.enterContext(self.server.stalled())
        self.shoal("backup", "configure", "--interval", "720h")
        until("the job uploads", is_uploading, timeout_s=4 * PATIENCE_S)
        job = subprocess.check_output(
            ["pgrep", "-xP", str(self.cluster.processes("n2")[1]), "shoal-backup"], text=True
        ).strip()
        seen = pathlib.Path(f"/proc/{job}/cwd/data")
        self.assertEqual("planted-db\n", (seen / "file").read_text())
        self.assertRaisesRegex(OSError, "symbolic links", (seen / "link/passwd").read_text)
        os.kill(int(job), signal.SIGKILL)
        until("the failure is reported", lambda: "signal 9" in self.repository()["data"]["error"])

    def test_sleeping_commands_delay_no_other_claim_and_a_deletion_stops_a_job(self):
        sleepers = [f"sleeper-{number}" for number in range(4)]
        for name in sleepers:
            self.create_data(name, "n2", annotations={COMMAND: "sleep 3000"})
        self.shoal("backup", "configure", "--interval", "720h")
        until(
            "all commands run",
            lambda: [each["job"] for each in self.claims().values()] == 4 * ["command"],
            every_s=1,
        )
        self.assertRegex(self.shoal("volume", "list"), r"sleeper-0 +n2 +none +1Gi +command for \d")
        self.shoal("backup", "configure", "--interval", "off")
        folder = self.create_data("db", "n2")
        self.shoal("volume", "backup", "default/db")

        (folder / "file").write_text("new")
        with self.server.stalled() as is_uploading:
            self.shoal("backup", "configure", "--interval", "30s")
            until("the job uploads", is_uploading, timeout_s=4 * PATIENCE_S)
            self.api.call("DELETE", f"{CLAIMS}/db")
            self.api.call("DELETE", f"{CORE}/pods/db?gracePeriodSeconds=0")
            find_job = ["pgrep", "-xP", str(self.cluster.processes("n2")[1]), "shoal-backup"]
            until(
                "the job has ended",
                lambda: subprocess.call(find_job, stdout=subprocess.DEVNULL) == 1,
                every_s=0.5,
            )

    def test_sparse_files_and_metadata_return_and_changes_are_shown(self):
        folder = self.create_data("db", "n1")
        self.cluster.patch(
            f"{CLAIMS}/db",
            {
                "metadata": {
                    "labels": {"app": "db"},
                    "annotations": {"meta.helm.sh/release-name": "db"},
                }
            },
        )
        with open(folder / "sparse", "wb") as file:
            file.seek(1 << 40)
            file.write(b"end")
        os.link(folder / "sparse", folder / "same")
        os.setxattr(folder / "sparse", "user.color", b"red")
        os.chown(folder, 70, 71)
        os.mkfifo(folder / "pipe")
        (folder / "link").symlink_to("/etc")
        for before_upload, changed in (
            (lambda key: (folder / "file").write_text(key), True),
            (lambda key: None, False),
        ):
            self.server.before_upload = before_upload
            self.shoal("volume", "backup")
            self.assertEqual(
                changed, "changed while they were read" in self.claims()["default/db"]["problem"]
            )
        self.assertEqual(1, self.shoal("volume", "list", "default/db").count("changed while"))

        self.shoal("volume", "restore", "default/db", "--to", "copy", "--node", "n2")
        copy, metadata = self.folder_of("copy"), self.api.get(f"{CLAIMS}/copy")["metadata"]
        self.assertEqual(
            ("db", "db"),
            (metadata["labels"]["app"], metadata["annotations"]["meta.helm.sh/release-name"]),
        )
        self.assertNotIn("volume.kubernetes.io/selected-node", metadata["annotations"])
        for name in (".", "sparse", "pipe", "link"):
            for fact in ("st_mode", "st_uid", "st_nlink", "st_size", "st_mtime_ns"):
                self.assertEqual(
                    getattr((folder / name).lstat(), fact),
                    getattr((copy / name).lstat(), fact),
                    (name, fact),
                )
        self.assertEqual(b"red", os.getxattr(copy / "sparse", "user.color"))
        self.assertEqual(b"\0end", subprocess.check_output(["tail", "-c4", copy / "sparse"]))

    def test_an_empty_volume_displaces_nothing_and_damage_is_not_restored(self):
        file = self.create_data("db", "n1") / "file"
        self.shoal("backup", "configure", "--keep", 1)
        for size in (0, 4 << 20, 1 << 20, 0):
            file.write_bytes(os.urandom(size))
            if size == 0:
                file.unlink()
            self.shoal("volume", "backup")
            self.cluster.patch(
                f"{SYSTEM_MAPS}/{self.repository()['metadata']['name']}", {"data": {"read": "0"}}
            )  # a day passes
        full, _ = self.times("db")
        key, pack = max(self.server.objects.items(), key=lambda each: len(each[1]))
        self.assertEqual(1, len(pack) >> 20, "the larger file is pruned")
        for path in ("pods/db?gracePeriodSeconds=0", "persistentvolumeclaims/db"):
            self.api.call("DELETE", f"{CORE}/{path}")
        until("the claim is listed as deleted", lambda: "deleted" in self.shoal("volume", "list"))

        restore = ("volume", "restore", "default/db", "--at", full)
        self.server.objects[key] = pack[:1000] + bytes(100) + pack[1100:]
        self.assertIn("restic restore has failed", self.shoal(*restore, code=1))
        self.assertFalse(self.folder_of("db").exists())
        self.server.objects[key] = pack
        self.shoal(*restore, "--node", "n2")
        self.assertEqual(1 << 20, (self.folder_of("db") / "file").stat().st_size)

    def test_failed_backups_are_reported_and_displace_nothing(self):
        folder = self.create_data(
            "db", "n2", annotations={COMMAND: '["test", "!", "-e", "/data/broken"]'}
        )
        change = {"metadata": {"name": "db", "annotations": {COMMAND: "id"}}}
        for path in ("db", "db/status"):
            self.assertRaisesRegex(
                api.Refused, COMMAND, self.cluster.patch, f"{CORE}/pods/{path}", change
            )
        self.assertRaisesRegex(
            api.Refused,
            COMMAND,
            self.api.call,
            "POST",
            f"{CORE}/pods/db/binding",
            {**change, "target": {"name": "n1"}},
        )
        volume_steps, state_steps = self.trace("n2/volume-backups"), self.trace("n1/backups")
        self.shoal("volume", "backup")
        phases = ["command", "waiting", "working", "reporting"]
        until(
            "the trace shows each phase of the order",
            volume_steps,
            lambda steps: steps == [("persistentvolume", phase, "ok") for phase in phases],
        )
        until(
            "the trace shows the backup of the state",
            state_steps,
            lambda steps: {("backup", "save", "ok"), ("backup", "upload", "ok")} <= set(steps),
        )
        good = self.times("db")
        self.assertNotIn(b"planted", b"".join(self.server.objects.values()))

        def assert_fails(reason):
            self.assertIn(reason, self.shoal("volume", "backup", code=1))
            self.assertIn(reason, self.claims()["default/db"]["problem"])
            self.assertEqual(good, self.times("db"))

        (folder / "broken").touch()
        assert_fails("the backup command of pod db has exited with 1")
        (folder / "broken").unlink()
        self.server.is_down = True
        assert_fails("status 503")
        self.server.is_down = False
        elsewhere = folder.rename(folder.with_name("elsewhere"))
        assert_fails("does not exist")
        folder.mkdir()
        assert_fails("an empty folder has replaced")
        elsewhere.rename(folder)
        del self.server.objects[
            min(
                (key for key in self.server.objects if "/data/" in key),
                key=lambda key: len(self.server.objects[key]),
            )
        ]
        assert_fails("restic check has failed")


if __name__ == "__main__":
    SHOAL = os.path.abspath(sys.argv.pop(1))
    unittest.main()
