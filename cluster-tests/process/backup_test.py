"""Scheduled backups and the support bundle. The class Bucket needs SeaweedFS, so only `tools/test
--clients` runs it.

backup_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import base64
import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import tarfile
from unittest import mock

from harness import api, group
from harness.archives import Image, write_archive
from harness.group import shoal
from harness.privileges import needs_root
from harness.s3_server import BUCKET, CREDENTIALS, S3Server, TlsBucket
from harness.shoald_node import MAPS, Node, free_port

SECRETS = "/api/v1/namespaces/default/secrets"
SYSTEM_SECRETS = "/api/v1/namespaces/kube-system/secrets"
PASSWORD = "correct-horse-battery"


class Backups(group.Group):
    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch.dict(os.environ, CREDENTIALS, no_proxy="*"))
        self.client.call(
            "POST", SECRETS, {"metadata": {"name": "db"}, "stringData": {"password": PASSWORD}}
        )
        self.key = pathlib.Path(self.folder, "recovery.key")

    def attempt(self, *words, at="n1"):
        return shoal(*words, "--data-dir", self.nodes[at].data)

    def run_shoal(self, *words, at="n1"):
        done = self.attempt(*words, at=at)
        self.assertEqual(0, done.returncode, done.stderr)
        return done.stdout

    def status(self, at="n1"):
        return json.loads(self.attempt("status", "--wait", "0s", "-o", "json", at=at).stdout)[
            "backup"
        ]

    def files(self, name):
        return sorted((self.nodes[name].data / "backups").glob("shoal-*"))

    def metric(self, name):
        return next(
            float(line.split()[1])
            for line in self.client.get("/metrics").splitlines()
            if line.startswith(name + " ")
        )

    def lose_all_machines(self):
        for node in self.nodes.values():
            node.end(signal.SIGKILL)
            shutil.rmtree(node.data)

    def restore(self, *source):
        """Restores a new machine. Returns its node, which has the Secret."""
        node = self.nodes["new"] = Node(self.folder, "new")
        self.addCleanup(node.end, signal.SIGKILL)
        self.restored = self.attempt(
            "backup", "restore", *source, "--recovery-key", self.key, at="new"
        )
        self.assertEqual(0, self.restored.returncode, self.restored.stderr)
        secret = node.start().ready().get(SECRETS + "/db")
        self.assertEqual(PASSWORD, base64.b64decode(secret["data"]["password"]).decode())
        return node

    def assert_has_no_keys(self, content):
        identity = self.nodes["n1"].data / "identity"
        pems = [self.key.read_bytes(), *(file.read_bytes() for file in identity.iterdir())]
        private = [
            pem.split(b"PRIVATE KEY-----\n")[1].splitlines()[1]
            for pem in pems
            if b"PRIVATE KEY" in pem
        ]
        self.assertGreaterEqual(len(private), 4)
        for secret in [
            *private,
            PASSWORD.encode(),
            base64.b64encode(PASSWORD.encode()),
            CREDENTIALS["AWS_SECRET_ACCESS_KEY"].encode(),
        ]:
            self.assertNotIn(secret, content)


class Nodes(Backups):
    def test_a_backup_of_any_node_survives_the_loss_of_all_machines(self):
        self.grow(2)
        self.until(
            "status asks for the key", lambda: "shoal backup key" in str(self.status()["warnings"])
        )
        self.key.write_text(self.run_shoal("backup", "key"))
        self.assertEqual([], self.status()["warnings"])
        self.until(
            "the data key is rotated", lambda: self.attempt("rotate", "data-key").returncode == 0
        )
        self.run_shoal("backup", "configure", "--keep", "1", "--keep-daily", "0")
        first, second = (
            json.loads(self.run_shoal("backup", "now", "-o", "json"))["backups"] for _ in range(2)
        )
        self.assertEqual(["n1", "n2"], [backup["node"] for backup in second])
        self.assertNotIn(first[1]["name"], [file.name for file in self.files("n2")])
        self.assertTrue(self.status()["last_good"]["restored_on_trial"])
        self.assertLess(self.metric("shoal_backup_age_seconds"), 600)
        self.nodes["n2"].end()
        self.assert_has_no_keys(self.files("n2")[0].read_bytes())
        copy = shutil.copytree(self.nodes["n2"].data / "backups", pathlib.Path(self.folder, "copy"))
        self.lose_all_machines()
        self.restore(copy)

    def test_a_bucket_behind_tls_learns_nothing_and_restores_the_cluster(self):
        server = TlsBucket(self.folder)
        self.addCleanup(server.stop)
        url, at = f"s3://{BUCKET}", ("--s3-endpoint", server.endpoint, "--s3-ca", server.ca)
        for certificate, options, reason in (
            ({}, at[:2], "issuer"),
            ({"name": "DNS:other"}, at, "subject name"),
            ({"days": 0}, at, "expired"),
        ):
            server.present(**certificate)
            self.assertRegex(shoal("backup", "list", url, *options).stderr, reason + ".*--s3-ca")
        server.present()
        self.client.call("POST", MAPS, {"metadata": {"name": "c"}, "data": {"a": "planted"}})
        archive = write_archive(
            pathlib.Path(self.folder, "app.tar"), Image({"a": "1"}).docker_files("app:1")
        )
        self.run_shoal("push", archive)
        self.until(
            "status warns of it",
            lambda: "Not in backups: the layers" in self.attempt("status").stdout,
        )
        self.until(
            "the data key is rotated", lambda: self.attempt("rotate", "data-key").returncode == 0
        )
        self.until(
            "the rotation is complete", lambda: "Complete" in self.run_shoal("rotate", "status")
        )
        (
            self.nodes["n1"].data / "identity/keys"
        ).unlink()  # as on a node that has not yet saved the new keys
        self.key.write_text(self.run_shoal("backup", "key", "--new"))
        self.run_shoal(
            "backup",
            "configure",
            "--s3-url",
            url,
            *at,
            "--interval",
            "off",
            "--keep",
            "1",
            "--keep-daily",
            "0",
        )
        good = max(server.objects)
        self.assertTrue(good.endswith(".shoal"), good)
        self.assertNotIn(b"planted", server.objects[good])

        server.stored_bytes_max = 1000
        self.assertIn("has not stored all of it", self.attempt("backup", "now").stderr)
        cut = self.files("n1")[-1].name
        plain = self.files("n1")[-1].read_bytes()
        self.until("the incomplete upload is deleted", lambda: max(server.objects) == good)
        self.lose_all_machines()
        other = ("--data-dir", pathlib.Path(self.folder, "other"))
        self.assertIn(
            "pass it with --recovery-key",
            shoal("backup", "restore", f"{url}/{good}", *at, *other).stderr,
        )
        other += ("--recovery-key", self.key)
        server.objects[cut] = server.objects[good][:1000]
        self.assertIn(
            f"{cut}: it is damaged or cut short",
            shoal("backup", "restore", f"{url}/{cut}", *at, *other).stderr,
        )
        server.objects[cut] = plain  # as an administrator may copy it there
        self.assertEqual(0, shoal("backup", "restore", f"{url}/{cut}", *at, *other).returncode)

        self.restore(f"{url}/{good}", *at)
        self.assertIn("app:1@sha256:", self.restored.stderr)
        self.until(
            "status names the lost image",
            lambda: "app:1@sha256:" in self.attempt("status", at="new").stdout,
        )
        self.until(
            "the image is pushed again",
            lambda: self.attempt("push", archive, at="new").returncode == 0,
        )
        self.assertEqual(
            [], json.loads(self.attempt("status", "-o", "json", at="new").stdout)["lost_images"]
        )

    def test_only_administrators_choose_or_get_the_key_and_settings_are_checked(self):
        self.key.write_text(self.run_shoal("backup", "key"))
        rules = [
            {"apiGroups": [""], "resources": ["*"], "verbs": ["*"]},
            {"nonResourceURLs": ["*"], "verbs": ["*"]},
        ]
        rbac = "/apis/rbac.authorization.k8s.io/v1/"
        self.client.call(
            "POST", rbac + "clusterroles", {"metadata": {"name": "core"}, "rules": rules}
        )
        self.client.call(
            "POST",
            rbac + "clusterrolebindings",
            {
                "metadata": {"name": "core"},
                "roleRef": {"kind": "ClusterRole", "name": "core"},
                "subjects": [{"kind": "User", "name": "system:anonymous"}],
            },
        )
        tenant = api.Api(
            f"https://{self.client.host}",
            api.tls_of(self.nodes["n1"].data / "admin.kubeconfig", as_admin=False),
        )
        self.addCleanup(tenant.close)
        stored = tenant.get(SYSTEM_SECRETS + "/shoal-recovery-key")
        self.assert_has_no_keys(b"".join(map(base64.b64decode, stored["data"].values())))
        settings = {"metadata": {"name": "shoal-backup"}, "stringData": {"keep": "0"}}
        for request in (
            ("POST", "/shoal/admin/recovery-key"),
            ("POST", SYSTEM_SECRETS, {**settings, "stringData": {}}),
            ("PUT", SYSTEM_SECRETS + "/shoal-recovery-key", {**stored, "data": {}}),
            ("DELETE", SYSTEM_SECRETS + "/shoal-recovery-key"),
        ):
            self.assertRaisesRegex(api.Refused, "not an administrator", tenant.call, *request)
        self.assertRaisesRegex(
            api.Refused, "keep must be", self.client.call, "POST", SYSTEM_SECRETS, settings
        )

        own = pathlib.Path(self.folder, "own.key")
        shoal("snapshot", "new-key", own)
        self.run_shoal("backup", "key", "--use", f"{own}.pub")
        self.assertEqual(3, self.attempt("backup", "key").returncode)
        self.run_shoal("backup", "now")
        self.assertEqual(
            [0, 1],
            [
                shoal("snapshot", "verify", self.files("n1")[-1], "--recovery-key", key).returncode
                for key in (own, self.key)
            ],
        )

    def test_clients_that_give_up_leave_no_export_open(self):
        key = pathlib.Path(self.folder, "own.key")
        shoal("snapshot", "new-key", key)
        for _ in range(5):  # a node allows four exports
            done = shoal(
                "snapshot",
                "save",
                f"{self.folder}/missing/backup",
                "--recovery-key",
                key,
                *self.asked_at("n1"),
            )
            self.assertIn("No such file", done.stderr)

    def test_a_bucket_that_is_down_or_hangs_does_not_stop_backups(self):
        port = free_port()
        done = self.attempt(
            "backup", "configure", "--s3-url", "s3://b", "--s3-endpoint", f"http://127.0.0.1:{port}"
        )
        self.assertEqual(1, done.returncode)
        self.assertIn("not in the bucket", done.stderr)
        self.assertIn(f"127.0.0.1:{port}", str(self.status()["warnings"]))
        with socket.create_server(("127.0.0.1", port)) as silent:
            silent.settimeout(60)
            self.attempt("backup", "now", "--timeout", "0s")
            with silent.accept()[0] as upload:
                before = self.files("n1")
                self.attempt("backup", "now", "--timeout", "0s")
                self.until(
                    "another backup",
                    lambda: (
                        {file for file in self.files("n1") if file.suffix == ".shoal"} - set(before)
                    ),
                )
                self.nodes["n1"].end(signal.SIGKILL)
                upload.settimeout(20)  # shorter than the job would wait for the server
                while upload.recv(1 << 16):  # the job ends with its node
                    pass

    def test_the_support_bundle_has_no_secrets(self):
        self.key.write_text(self.run_shoal("backup", "key"))
        self.client.call("POST", MAPS, {"metadata": {"name": "c"}, "data": {"a": "planted"}})
        self.client.call(
            "POST",
            "/apis/apps/v1/namespaces/default/replicasets",
            {
                "metadata": {
                    "name": "web",
                    "annotations": {"note": "planted"},
                    "labels": {"leak": PASSWORD},
                },
                "spec": {
                    "selector": {"matchLabels": {"a": "b"}},
                    "template": {
                        "metadata": {"labels": {"a": "b"}},
                        "spec": {
                            "containers": [
                                {
                                    "name": "app",
                                    "image": "the-image",
                                    "args": ["planted"],
                                    "env": [{"name": "A", "value": "planted"}],
                                }
                            ]
                        },
                    },
                },
            },
        )
        file = pathlib.Path(self.folder, "bundle.tar.gz")
        self.run_shoal("support-bundle", "--no-ssh", "--file", file)
        self.assertEqual(0o600, file.stat().st_mode & 0o777)
        with tarfile.open(file) as archive:
            parts = {
                entry.name.split("/", 1)[1]: archive.extractfile(entry).read()
                for entry in archive
                if entry.isfile()
            }
        self.assertIn(b"the-image", parts["objects/replicasets.json"])
        self.assertIn(b"shoal_backup_age_seconds", parts["nodes/n1/metrics.txt"])
        self.assertIn(b"Leader", parts["cluster/raft.txt"])
        self.assert_has_no_keys(b"".join(parts.values()))
        self.assertEqual([], [name for name, content in parts.items() if b"planted" in content])


@needs_root("mounts a small disk")
class Space(Backups):
    def setUp(self):
        super().setUp()
        folder = self.nodes["n1"].data / "backups"
        folder.mkdir(exist_ok=True)
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", folder], check=True)
        self.addCleanup(subprocess.run, ["umount", "-l", folder])

    def test_backups_give_way_on_a_full_disk_but_the_last_good_one_stays(self):
        for _ in range(2):
            self.run_shoal("backup", "now")
        filler = self.nodes["n1"].data / "backups/filler"
        filler.write_bytes(bytes(shutil.disk_usage(filler.parent).free - (1 << 20)))
        done = self.attempt("backup", "now")
        self.assertEqual(1, done.returncode)
        self.assertIn("too full", done.stderr)
        self.assertEqual(
            [self.status()["last_good"]["name"]], [file.name for file in self.files("n1")]
        )
        filler.unlink()
        self.run_shoal("backup", "now")


class Bucket(Backups):
    def setUp(self):
        super().setUp()
        self.server = S3Server(self.folder)
        self.addCleanup(self.server.stop)
        self.server.start()
        self.url, self.at = f"s3://{BUCKET}/prod/a", ("--s3-endpoint", self.server.endpoint)

    def stored(self):
        done = shoal("backup", "list", self.url, *self.at, "-o", "json")
        self.assertEqual(0, done.returncode, done.stderr)
        return json.loads(done.stdout)["backups"]

    def test_the_bucket_outlives_nodes_outages_and_the_cluster(self):
        self.grow(3)
        self.key.write_text(self.run_shoal("backup", "key"))
        with mock.patch.dict(os.environ, AWS_SECRET_ACCESS_KEY="wrong"):
            self.assertIn(
                "SignatureDoesNotMatch",
                self.attempt("backup", "configure", "--s3-url", self.url, *self.at).stderr,
            )
        self.assertEqual("200", self.server.send("PUT", "/prod/a/shoal-notes.txt", "not a backup"))
        self.run_shoal(
            "backup",
            "configure",
            "--s3-url",
            self.url,
            "--interval",
            "3s",
            "--keep",
            "2",
            "--keep-daily",
            "0",
        )
        first = self.stored()[0]
        self.until(
            "the schedule has replaced it",
            lambda: first["name"] not in [backup["name"] for backup in self.stored()],
        )
        self.assertEqual("200", self.server.send("GET", "/prod/a/shoal-notes.txt"))

        self.nodes["n1"].end(signal.SIGKILL)
        self.server.stop()
        self.until(
            "status shows the outage",
            lambda: "upload from n2" in self.attempt("status", at="n2").stdout,
        )
        self.server.start()
        self.until("another node uploads", lambda: self.stored()[0]["node"] != "n1", patience_s=300)

        self.lose_all_machines()
        real = [backup["name"] for backup in self.stored()]
        self.restore(self.url, *self.at)
        for _ in range(3):
            self.run_shoal("backup", "now", at="new")
        self.assertLessEqual(
            set(real),
            {backup["name"] for backup in self.stored()},
            "a rehearsal has deleted real backups",
        )
        other = pathlib.Path(self.folder, "other")
        self.assertIn(
            "several clusters",
            shoal("backup", "restore", self.url, *self.at, "--data-dir", other).stderr,
        )
        done = shoal(
            "backup",
            "restore",
            f"{self.url}/{real[0]}",
            *self.at,
            "--data-dir",
            other,
            "--recovery-key",
            self.key,
        )
        self.assertEqual(0, done.returncode, done.stderr)


if __name__ == "__main__":
    group.main()
