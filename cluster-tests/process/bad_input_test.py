"""Tests a node with invalid options, directories, tokens and peers, and with full disks. Each case
must end in a clear error, and no stored data may be lost.

    bad_input_test.py SHOALD-BINARY [NAMES OF TESTS]
"""

import os
import pathlib
import shutil
import signal
import socket
import ssl
import stat
import subprocess
import tempfile
import time
import unittest

from harness import api, shoald_node
from harness.live_files import read_each
from harness.privileges import needs_root
from harness.shoald_node import MAPS, PEERS, USAGE, Node
from harness.waiting import PATIENCE_S

PODS = "/api/v1/namespaces/default/pods"
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
SETS = "/apis/apps/v1/namespaces/default/replicasets"
FULL_DISK_BYTES = 48 << 20


class BadInput(unittest.TestCase):
    def setUp(self):
        self.folder = tempfile.mkdtemp(prefix="shoal-test-")
        self.addCleanup(shutil.rmtree, self.folder)

    def node(self, name):
        node = Node(self.folder, name)
        self.addCleanup(node.end, signal.SIGKILL)
        return node

    def check_refused(self, node, flags, *words):
        code, output = node.refused(*flags)
        self.assertEqual(USAGE, code, output)
        for word in words:
            self.assertIn(word, output)
        self.assertEqual(1, len(output.strip().splitlines()), output)

    def test_invalid_options_are_refused(self):
        node = self.node("n1")
        config = pathlib.Path(self.folder, "config")
        config.write_text("no-such-flag = 1\n")
        token = pathlib.Path(self.folder, "token")
        token.write_text("nonsense")
        token.chmod(0o600)
        cases = [
            (["--no-such-flag"], "no-such-flag"),
            (["--runtime", "docker"], "--runtime", "'docker'"),
            (["--name", "Not_A_Name"], "--name", "DNS label"),
            (["--listen-api", "nowhere"], "--listen-api", "address:port"),
            (["--init", "--join", "127.0.0.1:1"], "--join"),
            (["--join", "127.0.0.1:1"], "--token-file"),
            (["--join", "127.0.0.1:1", "--token-file", str(token)], "not a join token"),
            (["--join", "127.0.0.1:1", "--token-file", "/nonexistent"], "/nonexistent"),
            (["--disk-soft", "much"], "--disk-soft", "'much'"),
            (["--disk-soft", "1%", "--disk-critical", "2%"], "--disk-critical"),
            (["--config", str(config)], "no-such-flag"),
            (["--config", "/nonexistent"], "/nonexistent"),
            ([], "--init", "--join"),
        ]
        for flags, *words in cases:
            with self.subTest(flags=flags):
                if "--name" in flags:
                    node.name, plain = flags[1], node.name
                    self.check_refused(node, [], *words)
                    node.name = plain
                elif "--runtime" in flags or "--listen-api" in flags:
                    command = node.command()
                    command[command.index(flags[0]) + 1] = flags[1]
                    done = subprocess.run(
                        command, capture_output=True, text=True, timeout=PATIENCE_S, check=False
                    )
                    self.assertEqual(USAGE, done.returncode, done.stderr)
                    for word in words:
                        self.assertIn(word, done.stderr)
                else:
                    self.check_refused(node, flags, *words)

    def test_the_error_names_a_port_that_is_in_use(self):
        node = self.node("n1")
        with socket.socket() as other:
            other.bind(("127.0.0.1", node.api_port))
            other.listen()
            code, output = node.refused("--init")
        self.assertEqual(1, code, output)
        self.assertIn(str(node.api_port), output)

    def test_a_start_that_fails_while_entries_are_applied_reports_its_error(self):
        node = self.node("n1")
        node.start("--init").ready().call("POST", MAPS, {"metadata": {"name": "applied-again"}})
        node.end(signal.SIGKILL)
        # The node blocks in these pipes until the test closes them: before it applies an entry, and
        # before it serves.
        applying, certificate = node.data / "apply-fault", node.data / "certificate"
        os.mkfifo(applying)
        os.mkfifo(certificate)
        node.start(
            "--allow-faults",
            "--tls-cert-file",
            str(certificate),
            "--tls-private-key-file",
            os.devnull,
        )
        with open(applying, "w"):
            applying.unlink()
            certificate.write_text("")
            time.sleep(1)  # the node shuts down until it has to wait for the entry
        self.assertEqual(USAGE, node.process.wait(PATIENCE_S))
        self.assertIn("certificate: cannot be read, or is empty", node.log.read_text())

    def test_directories_of_a_newer_level_and_of_another_cluster_are_left_alone(self):
        one, two = self.node("n1"), self.node("n2")
        one.start("--init").ready()
        two.start("--init").ready()
        two.end()
        self.check_refused(two, one.join_flags(), "belongs to cluster")
        version = two.data / "VERSION"
        before = version.read_text()
        version.write_text(before.replace("format ", "format 9"))
        self.check_refused(two, [], "format 9", "newer")
        version.write_text(before)
        two.start("--init").ready()

    def test_a_wrong_join_token_is_refused(self):
        one, two = self.node("n1"), self.node("n2")
        client = one.start("--init").ready()
        one.until((one.data / "join-token").exists)
        parts = (one.data / "join-token").read_text().strip().split(".")
        parts[3] = "0" * len(parts[3])
        wrong = pathlib.Path(self.folder, "wrong-token")
        wrong.write_text(".".join(parts))
        wrong.chmod(0o600)
        self.check_refused(
            two,
            ["--join", f"127.0.0.1:{one.peer_port}", "--token-file", str(wrong)],
            "join token is wrong or has expired",
        )
        peers = client.get(PEERS)["items"]
        self.assertEqual(["n1"], [peer["metadata"]["name"] for peer in peers])

    def test_the_peer_port_refuses_garbage_and_unknown_clients(self):
        node = self.node("n1")
        client = node.start("--init").ready()
        for garbage in (
            b"",
            b"\0" * 4096,
            os.urandom(65536),
            b"GET / HTTP/1.1\r\n\r\n",
            b"\x16\x03\x01\xff\xff",
        ):
            with socket.create_connection(("127.0.0.1", node.peer_port), timeout=5) as link:
                try:
                    link.sendall(garbage)
                except OSError:
                    pass  # the node has already closed the connection
        stranger = ssl.create_default_context()
        stranger.check_hostname, stranger.verify_mode = False, ssl.CERT_NONE
        with self.assertRaises((OSError, ssl.SSLError, AssertionError)):
            with socket.create_connection(("127.0.0.1", node.peer_port), timeout=5) as plain:
                with stranger.wrap_socket(plain) as link:
                    link.settimeout(5)
                    link.sendall(b"\0" * 64)
                    self.assertNotEqual(b"", link.recv(1))
        client.call("POST", MAPS, {"metadata": {"name": "still-here"}})
        self.assertIsNone(node.process.poll())

    def test_oversized_requests_are_refused_and_later_requests_work(self):
        node = self.node("n1")
        client = node.start("--init").ready()
        for size in (
            4 << 20,
            16 << 20,
            64 << 20,
        ):  # the limits of a transaction, an entry and a frame
            with self.subTest(size=size), self.assertRaises((api.Refused, api.Unsure)) as refused:
                client.call(
                    "POST", MAPS, {"metadata": {"name": "large"}, "data": {"text": "x" * size}}
                )
            if isinstance(
                refused.exception, api.Refused
            ):  # otherwise the node closed the connection during the upload
                self.assertEqual(413, refused.exception.status)
        client.call("POST", MAPS, {"metadata": {"name": "small"}})
        names = [one["metadata"]["name"] for one in client.get(MAPS)["items"]]
        self.assertIn("small", names)
        self.assertNotIn("large", names)

    def test_a_torn_last_record_loses_nothing_that_was_acknowledged(self):
        node = self.node("n1")
        client = node.start("--init").ready()
        for i in range(20):
            client.call("POST", MAPS, {"metadata": {"name": f"kept-{i}"}})
        node.end(signal.SIGKILL)
        logs = sorted(node.data.glob("log/*.log"), key=lambda path: path.stat().st_mtime)
        with open(logs[-1], "ab") as file:
            file.write(os.urandom(100)[:37])  # a record that was being written at the power cut
        client = node.start("--init").ready()
        found = {one["metadata"]["name"] for one in client.get(MAPS)["items"]}
        self.assertLessEqual({f"kept-{i}" for i in range(20)}, found)
        client.call("POST", MAPS, {"metadata": {"name": "after"}})

    def test_files_are_private_and_logs_hold_no_secret(self):
        node = self.node("n1")
        client = node.start("--init").ready()
        client.call(
            "POST",
            "/api/v1/namespaces/default/secrets",
            {"metadata": {"name": "s"}, "stringData": {"key": "correct-horse-battery"}},
        )
        node.until((node.data / "join-token").exists)
        secrets = [
            (node.data / "join-token").read_text().strip().split(".")[3],
            "correct-horse-battery",
            "PRIVATE KEY",
        ]
        time.sleep(0.2)
        modes = read_each(node.data, lambda path: path.lstat().st_mode)
        self.assertEqual(
            [],
            [
                f"{path} {mode:o}"
                for path, mode in modes.items()
                if not stat.S_ISLNK(mode) and mode & 0o077
            ],
        )
        self.assertEqual(0, node.data.stat().st_mode & 0o077)
        output = node.log.read_text()
        self.assertEqual([], [secret for secret in secrets if secret in output])

    def small_disk(self, node):
        """Mounts a small tmpfs on the node's data directory."""
        node.data.mkdir()
        subprocess.run(
            ["mount", "-t", "tmpfs", "-o", f"size={FULL_DISK_BYTES}", "shoal-test", str(node.data)],
            check=True,
        )
        self.addCleanup(subprocess.run, ["umount", str(node.data)], check=True)
        self.addCleanup(node.end, signal.SIGKILL)

    def leave(self, node, free_bytes):
        """Fills the node's disk until `free_bytes` are left. Returns the file that takes up the
        space."""
        space = os.statvfs(node.data)
        ballast = node.data / "ballast"
        ballast.write_bytes(bytes(space.f_bavail * space.f_frsize - free_bytes))
        return ballast

    @needs_root("mounts a small disk")
    def test_a_full_disk_is_reported_and_acknowledged_writes_survive(self):
        node = self.node("n1")
        self.small_disk(node)
        client = node.start("--init").ready()
        kept = self.fill(client)
        self.assertGreater(kept, 5)
        output = node.log.read_text()
        if node.process.poll() is not None:
            self.assertIn("event=disk_failed", output)
        node.end(signal.SIGKILL)
        subprocess.run(
            ["mount", "-o", f"remount,size={4 * FULL_DISK_BYTES}", str(node.data)], check=True
        )
        client = node.start("--init").ready()
        names = {one["metadata"]["name"] for one in client.get(MAPS)["items"]}
        self.assertLessEqual({f"big-{i}" for i in range(kept)}, names)

    @needs_root("mounts a small disk")
    def test_a_start_on_a_full_disk_can_be_retried(self):
        node = self.node("n1")
        node.data.mkdir()
        subprocess.run(
            ["mount", "-t", "tmpfs", "-o", "size=64k", "shoal-test", str(node.data)], check=True
        )
        self.addCleanup(subprocess.run, ["umount", str(node.data)], check=True)
        code, output = node.refused("--init")
        self.assertIn("o space left on device", output)
        self.assertEqual(
            1, code
        )  # the guard retries after this code, so the node starts when space is freed
        subprocess.run(
            ["mount", "-o", f"remount,size={FULL_DISK_BYTES}", str(node.data)], check=True
        )
        self.addCleanup(node.end, signal.SIGKILL)
        node.start("--init").ready()

    @needs_root("mounts a small disk")
    def test_low_disk_space_refuses_creates_and_allows_deletes(self):
        node = self.node("n1")
        self.small_disk(node)
        client = node.start("--init").ready()
        for i in range(80):
            client.call("POST", MAPS, {"metadata": {"name": f"m-{i}"}})
        ballast = self.leave(node, FULL_DISK_BYTES // 10)
        with self.assertRaises(api.Refused) as refused:
            client.call("POST", MAPS, {"metadata": {"name": "more"}})
        output = str(refused.exception)
        for word in ("429", "MiB free", "configmaps (8"):
            self.assertIn(word, output)
        client.call("DELETE", MAPS + "/m-0")
        self.assertEqual(
            79, sum(one["metadata"]["name"].startswith("m-") for one in client.get(MAPS)["items"])
        )
        ballast.unlink()
        client.call("POST", MAPS, {"metadata": {"name": "more"}})

    @needs_root("mounts a small disk")
    def test_low_disk_space_pauses_controllers_and_critical_disk_space_makes_the_node_not_ready(
        self,
    ):
        node = self.node("n1")
        self.small_disk(node)
        client = node.start("--init", "--disk-soft", "12%", "--disk-critical", "4%").ready()
        labels = {"app": "held"}
        client.call(
            "POST",
            DEPLOYMENTS,
            {
                "metadata": {"name": "held"},
                "spec": {
                    "replicas": 0,
                    "selector": {"matchLabels": labels},
                    "template": {
                        "metadata": {"labels": labels},
                        "spec": {"containers": [{"name": "c", "image": "i"}]},
                    },
                },
            },
        )
        node.until(lambda: client.get(SETS)["items"])
        ballast = self.leave(node, FULL_DISK_BYTES // 12)
        scale = client.get(DEPLOYMENTS + "/held/scale")
        del scale["metadata"]["resourceVersion"]  # the controller may update the status meanwhile
        scale["spec"]["replicas"] = 2
        client.call("PUT", DEPLOYMENTS + "/held/scale", scale)
        node.until(lambda: client.get(SETS)["items"][0]["spec"]["replicas"] == 2)
        time.sleep(0.5)  # the controller tries to create pods and is refused
        self.assertEqual([], client.get(PODS)["items"])
        self.assertTrue(client.get("/readyz"))
        ballast.unlink()
        ballast = self.leave(node, FULL_DISK_BYTES // 40)
        with self.assertRaises(api.Refused) as refused:
            client.get("/readyz")
        self.assertIn("disk", str(refused.exception))
        node.until(lambda: "event=disk_room state=critical" in node.log.read_text())
        client.call("DELETE", MAPS + "/kube-root-ca.crt")  # no other node can take over as leader
        ballast.unlink()
        node.until(lambda: len(client.get(PODS)["items"]) == 2)

    @needs_root("mounts a small disk")
    def test_low_disk_space_on_the_leader_refuses_creates_on_every_node(self):
        leader, other = self.node("n1"), self.node("n2")
        self.small_disk(leader)
        leader.start("--init").ready()
        leader.until((leader.data / "join-token").exists)
        other.start(
            "--join",
            f"127.0.0.1:{leader.peer_port}",
            "--token-file",
            str(leader.data / "join-token"),
        )
        client = api.Api(
            f"https://127.0.0.1:{other.api_port}", api.tls_of(leader.data / "admin.kubeconfig")
        )
        self.addCleanup(client.close)
        other.until(lambda: client.get("/readyz"))
        client.call("POST", MAPS, {"metadata": {"name": "before"}})
        ballast = self.leave(leader, FULL_DISK_BYTES // 40)

        def refused():
            try:
                client.call("POST", MAPS, {"metadata": {"generateName": "more-"}})
            except api.Refused as error:
                return "429" in str(error) and "Node n1, the leader, is low on disk space" in str(
                    error
                )
            return False

        other.until(refused)
        ballast.unlink()
        other.until(lambda: client.call("POST", MAPS, {"metadata": {"name": "after"}}))

    def fill(self, client):
        """Creates ConfigMaps until a write fails. Returns the number of acknowledged writes."""
        text = os.urandom(300_000).hex()
        for i in range(2 * FULL_DISK_BYTES // len(text)):
            try:
                client.call(
                    "POST", MAPS, {"metadata": {"name": f"big-{i}"}, "data": {"text": text}}
                )
            except (api.Unsure, api.Refused):
                return i
        self.fail("the disk never filled")


if __name__ == "__main__":
    shoald_node.main()
