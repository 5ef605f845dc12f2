"""Machines come and go by themselves: tokens that are older than their cluster, `shoal join` that
waits for members, and workers whose Node is deleted.

joining_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import json
import os
import pathlib
import socket
import subprocess
import tempfile
import unittest

from harness import group
from harness.group import shoal
from harness.privileges import needs_root
from harness.processes import pids_of
from harness.shoald_node import USAGE, Node, free_port
from harness.waiting import PATIENCE_S, until

NODES = "/api/v1/nodes"
PODS = "/api/v1/namespaces/default/pods"

# Provides what `shoal init` and `shoal join` need of the package and of systemd. $1 is a folder.
BOOT = r"""
mount -t tmpfs tmpfs /run
mount --bind "$1" /var/lib
for folder in /etc /usr/lib; do
  mkdir -p /run/upper$folder /run/work$folder
  mount -t overlay -o lowerdir=$folder,upperdir=/run/upper$folder,workdir=/run/work$folder x $folder
done
mkdir -p /run/systemd/system /run/bin /etc/shoal /usr/lib/shoal
ln -s /var/lib/shoald.conf /etc/shoal/shoald.conf
echo '#!/bin/sh
mkdir -p /var/lib/shoal-setup' > /usr/lib/shoal/clean_machine
echo '#!/bin/sh
case "$*" in
  *"enable --now shoal")
    setsid -f flock -n /run/service shoald --config /etc/shoal/shoald.conf >> /var/lib/log 2>&1 ;;
  show*) echo SubState=running ;;
  is-active*) exit 3 ;;
esac' > /run/bin/systemctl
chmod +x /usr/lib/shoal/clean_machine /run/bin/systemctl
echo booted
exec sleep infinity
"""


class Machine:
    """Has its own files and processes, and shares the loopback interface with the others."""

    def __init__(self, test, name):
        self.test, self.name, self.folder = test, name, test.folder / name
        self.address = f"127.0.0.1:{free_port()}"
        self.folder.mkdir()
        self.config = self.folder / "shoald.conf"
        self.config.write_text(
            f"no-guard = true\nruntime = simulated\nlisten-peer = {self.address}\n"
            f"listen-api = 127.0.0.1:{free_port()}\n"
        )
        self.holder = self.spawn(
            *"unshare --mount --pid --kill-child --mount-proc sh -ec".split(),
            BOOT,
            "-",
            self.folder,
        )
        test.assertEqual(self.holder.stdout.readline(), "booted\n")

    def spawn(self, *command, **options):
        process = self.test.enterContext(
            subprocess.Popen(command, stdout=subprocess.PIPE, text=True, **options)
        )
        self.test.addCleanup(process.kill)
        return process

    def start(self, *words):
        """Starts `shoal` with these words. What it prints goes to said()."""
        if words[0] in ("init", "join"):
            words += ("--skip-checks", "--advertise=127.0.0.1", "--node-name", self.name)
        namespaces = f"/proc/{self.holder.pid}/ns"
        path = f"/run/bin:{os.path.dirname(group.SHOAL)}:{os.environ['PATH']}"
        with open(self.folder / "said", "w") as said:
            return self.spawn(
                *("nsenter", f"--mount={namespaces}/mnt", f"--pid={namespaces}/pid_for_children"),
                *("env", "PATH=" + path, "shoal", *words),
                stderr=said,
            )

    def said(self):
        return (self.folder / "said").read_text()

    def finish(self, process, code=0):
        printed = process.communicate(timeout=4 * PATIENCE_S)[0]
        self.test.assertEqual(process.returncode, code, self.said())
        return printed

    def run(self, *words, code=0):
        return self.finish(self.start(*words), code)


def prepare(folder, name, *flags):
    """Adds a token to the file `tokens`, and returns the path of the token itself."""
    made = shoal("token", "prepare", pathlib.Path(folder, "tokens"), *flags)
    assert made.returncode == 0, made.stderr
    path = pathlib.Path(folder, name + "-token")
    path.touch(0o600)
    path.write_text(made.stdout)
    return path


@needs_root("gives each machine its own files")
class OnePhase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.tokens = self.folder / "tokens"

    def test_all_machines_start_at_once_and_the_first_one_last(self):
        for_nodes = prepare(self.folder, "node")
        for_workers = prepare(self.folder, "worker", "--role=worker")
        self.assertEqual(self.tokens.stat().st_mode & 0o777, 0o600)
        a, b, w, late = (Machine(self, name) for name in ("a", "b", "w", "late"))
        hangs = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        hanging = f"127.0.0.1:{hangs.getsockname()[1]}"
        replica = b.start("join", hanging, b.address, a.address, "--token-file", for_nodes)
        # The worker knows only a member that has yet to join.
        by_name = b.address.replace("127.0.0.1", "localhost")
        worker = w.start("join", by_name, "--token-file", for_workers, "-o", "json")
        for each in (b, w):
            until(f"{each.name} waits", lambda: "waiting for a member" in each.said())

        init = ("init", "--tokens", self.tokens, "--service-cluster-ip-range=10.200.0.0/20")
        printed = a.run(*init, "--set=tls-san=x.test", "--set=tls-san=y.test", "--set=max-pods=7")
        self.assertNotIn("shoal-join", printed + a.said(), "cloud-init would log it")
        self.assertIn("the node b is ready", b.finish(replica))
        self.assertTrue(json.loads(w.finish(worker))["worker"])
        self.assertFalse((w.folder / "shoal/identity/data.key").exists())
        for each in (b, w):
            config = each.config.read_text()
            self.assertIn("service-cluster-ip-range = 10.200.0.0/20\n", config)
            self.assertIn("tls-san = x.test\ntls-san = y.test\n", config)
            self.assertNotIn("max-pods", config)

        a.run("token", "revoke", for_workers.read_text())
        a.run(*init)
        late.run("join", a.address, "--token-file", for_workers, "--timeout=1s", code=1)
        self.assertIn("was revoked", late.said())
        w.run("join", a.address, "--token-file", for_workers)  # it is a node already

        # Only a token that was prepared may still become valid.
        token = a.run("token", "create").strip()
        a.run("token", "revoke", token)
        late.run("join", a.address, b.address, "--token", token, code=1)
        self.assertIn("no member accepts the token", late.said())

    def test_a_wrong_secret_gets_no_settings(self):
        token = prepare(self.folder, "node").read_text().strip().split(".")
        a, b = Machine(self, "a"), Machine(self, "b")
        a.run("init", "--tokens", self.tokens)
        token[3] = "guess"
        b.run("join", a.address, "--token", ".".join(token), code=1)
        self.assertIn("no member accepts the token", b.said())

    def test_expired_tokens_create_no_cluster_and_join_none(self):
        token, a = prepare(self.folder, "node", "--ttl=1s"), Machine(self, "a")
        a.run("join", a.address, "--token-file", token, code=1)  # waits until it has expired
        self.assertIn("has expired", a.said())
        a.run("init", "--tokens", self.tokens, code=1)
        self.assertIn("has expired", a.said())
        self.assertFalse((a.folder / "shoal").exists())
        self.assertIn("name a new one", shoal("token", "prepare", self.tokens).stderr)


class PreparedTokens(group.Group):
    def at(self, name, *words):
        done = shoal(*words, "--data-dir", self.nodes[name].data)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def join(self, name, member, token, *flags):
        address = f"127.0.0.1:{self.nodes[member].peer_port}"
        return self.start(name, "--join", address, "--token-file", str(token), *flags)

    def await_log(self, name, text):
        self.until(f"{name} logs '{text}'", lambda: text in self.nodes[name].log.read_text())

    def test_a_token_works_from_its_import_until_a_rotation(self):
        token, tokens = prepare(self.folder, "worker", "--role=worker"), f"{self.folder}/tokens"
        self.join("early", "n1", token)
        self.await_log("early", "A prepared token works only after")
        self.at("n1", "token", "import", tokens)
        self.await_worker("early")

        self.at("n1", "rotate", "data-key")
        self.join("late", "n1", token)
        self.await_log("late", "rotation of keys")
        self.at("n1", "token", "import", tokens)
        self.await_worker("late")
        self.assertFalse((self.nodes["late"].data / "identity/data.key").exists())

    def test_the_holder_of_a_token_cannot_pose_as_its_cluster(self):
        token = prepare(self.folder, "worker", "--role=worker")
        # The holder can make up every part of the cluster's half but its key.
        forged = pathlib.Path(self.folder, "tokens")
        forged.write_text(forged.read_text().rpartition(".")[0] + "." + "x" * 64)
        self.at("n1", "token", "import", forged)
        self.join("victim", "n1", token)
        self.await_log("victim", "cannot prove that it belongs to the cluster")
        self.assertEqual(list(self.ids()), ["n1"])


class ProcessNode(Node):
    def command(self, *more):
        words = ["process" if word == "simulated" else word for word in super().command(*more)]
        return [*words, "--eviction-hard=nodefs.available<0"]


class DeletedNode(group.Group):
    node_class = ProcessNode

    def test_a_live_worker_leaves_and_stops_its_pods(self):
        worker = self.start("w", "--worker", *self.nodes["n1"].join_flags())
        self.await_worker("w")
        command = ["sh", "-c", "trap exit TERM; while sleep 0.1; do :; done", f"{self.folder}/pod"]
        containers = [{"name": "c", "image": "i", "command": command}]
        pod = {"metadata": {"name": "p"}, "spec": {"nodeName": "w", "containers": containers}}
        self.until("the pod is created", lambda: self.client.call("POST", PODS, pod))
        self.until("it runs", lambda: pids_of(f"{self.folder}/pod"))
        self.client.call("DELETE", NODES + "/w")
        self.assertEqual(worker.process.wait(PATIENCE_S), USAGE)
        self.assertEqual(list(pids_of(f"{self.folder}/pod")), [])
        self.assertIn("w is no longer a member", (worker.data / "removed").read_text())
        self.assertEqual(list(self.ids()), ["n1"])
        names = [each["metadata"]["name"] for each in self.client.get(NODES)["items"]]
        self.assertEqual(names, ["n1"])

    def test_a_replica_registers_again(self):
        path = NODES + "/n1"
        before = self.until("it has a Node", lambda: self.client.get(path))["metadata"]["uid"]
        self.client.call("DELETE", path)
        self.until("it has a new one", lambda: self.client.get(path)["metadata"]["uid"] != before)


if __name__ == "__main__":
    group.main()
