"""Tests join tokens, kubeconfigs, and how commands find a cluster that is not local. They must work
on every node.

access_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess

from harness import api, group
from harness.live_files import files_with
from harness.shoald_node import USAGE, Node
from harness.waiting import PATIENCE_S, until

RBAC = "/apis/rbac.authorization.k8s.io/v1"
ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts"


def shoal(*words, kubeconfig=None, before=()):
    environment = {name: value for name, value in os.environ.items() if name != "KUBECONFIG"}
    if kubeconfig:
        environment["KUBECONFIG"] = str(kubeconfig)
    return subprocess.run(
        [*before, group.SHOAL, *map(str, words)],
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        env=environment,
        check=False,
    )


class Access(group.Group):
    def must(self, *words, **how):
        done = shoal(*words, **how)
        self.assertEqual(0, done.returncode, f"{words}: {done.stderr}")
        return done.stdout

    def on(self, name, *words):
        return self.must(*words, "--data-dir", self.nodes[name].data)

    def save(self, name, text):
        file = pathlib.Path(self.folder, name)
        file.touch(0o600)
        file.write_text(text)
        return file

    def through(self, name, token):
        return "--join", f"127.0.0.1:{self.nodes[name].peer_port}", "--token-file", str(token)


class Tokens(Access):
    def token(self, at, *flags):
        made = json.loads(self.on(at, "token", "create", *flags, "-o", "json"))
        return made["id"], self.save(made["id"], made["token"])

    def listed(self, at):
        return {
            token["id"]: token["role"]
            for token in json.loads(self.on(at, "token", "list", "-o", "json"))
        }

    def check_refused(self, flags, why):
        code, output = Node(self.folder, "refused").refused(*flags)
        self.assertEqual(USAGE, code, output)
        self.assertIn(why, output)

    def test_a_token_works_through_later_members_after_the_first_node_is_gone(self):
        made = shoal("token", "create", "--data-dir", self.nodes["n1"].data)
        token = self.save("token", made.stdout)
        self.assertIn(
            f"shoal join 127.0.0.1:{self.nodes['n1'].peer_port} --token-file", made.stderr
        )
        self.start("n2", *self.through("n1", token)).ready()
        self.start("n3", *self.through("n2", token)).ready()
        self.until("three vote", lambda: len(self.voters()) == 3)
        self.nodes["n1"].end(signal.SIGKILL)
        self.start("n4", *self.through("n3", token)).ready()
        self.start("n5", *self.through("n2", self.token("n4")[1])).ready()
        kubeconfig = self.save("kubeconfig", self.on("n5", "kubeconfig"))
        self.assertIn(f"https://127.0.0.1:{self.nodes['n5'].api_port}", kubeconfig.read_text())
        self.assertRegex(self.must("raft", "status", kubeconfig=kubeconfig), "n1 +does not answer")
        until(
            "n1 is removed",
            lambda: shoal("raft", "remove", "n1", kubeconfig=kubeconfig).returncode == 0,
        )
        for folder in pathlib.Path(self.folder).glob("n[12]*"):
            self.assertEqual([], files_with(folder, made.stdout.split(".")[3]))

    def test_expired_revoked_and_rotated_tokens_are_refused(self):
        (revoked, revoked_file), (kept, kept_file) = (
            self.token("n1"),
            self.token("n1", "--ttl", "30d"),
        )
        expired, expired_file = self.token("n1", "--ttl", "1s")
        self.on("n1", "token", "revoke", revoked)
        until("it expires", lambda: expired not in self.listed("n1"))
        self.assertEqual((True, False), (kept in self.listed("n1"), revoked in self.listed("n1")))
        for file in (revoked_file, expired_file):
            self.check_refused(self.through("n1", file), "shoal token create")
        self.on("n1", "rotate", "data-key")
        self.assertEqual({}, self.listed("n1"))
        self.check_refused(self.through("n1", kept_file), "rotation of keys")
        file = pathlib.Path(self.folder, "redirected")  # shoald refuses a file that others can read
        self.must(
            "token",
            "create",
            "--data-dir",
            self.nodes["n1"].data,
            before=("sh", "-c", 'umask 022; "$@" > "$0"', file),
        )
        self.start("n2", *self.through("n1", file)).ready()
        for words in (
            ["create", "--ttl", "0s"],
            ["create", "--ttl", "366d"],
            ["create", "--role", "king"],
            ["revoke"],
        ):
            self.assertEqual(
                2, shoal("token", *words, "--data-dir", self.nodes["n1"].data).returncode, words
            )

    def test_a_token_admits_only_its_own_role(self):
        (_, for_witness), (_, for_worker) = (
            self.token("n1", "--role", "witness"),
            self.token("n1", "--role", "worker"),
        )
        self.check_refused(self.through("n1", for_witness), "admits only a witness")
        members = self.nodes["n1"].data / "identity/members"
        until("n1 has saved the members", members.exists)
        only_n1 = members.read_bytes()
        witness = self.start("w", "--witness", *self.through("n1", for_witness))
        self.until("the witness answers", lambda: "w" in self.statuses())
        self.start("e", *self.through("w", for_worker))  # without --worker, and through a witness
        self.await_worker("e")
        self.assertRegex(self.on("n1", "status"), r"\ne .* Worker")
        self.assertFalse((self.nodes["e"].data / "identity/data.key").exists())
        self.assertNotIn("event=message_refused", self.nodes["n1"].log.read_text())
        witness.end()
        (witness.data / "identity/members").write_bytes(
            only_n1
        )  # an attacker makes the witness forget its role
        code, output = witness.refused("--worker")
        self.assertEqual(USAGE, code, output)
        self.assertIn("no member lets it come back: w is a witness", output)
        self.assertFalse((witness.data / "identity/data.key").exists())


class Commands(Access):
    def common_flags(self, name):
        policy = self.save(
            "policy",
            "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: RequestResponse}]}",
        )
        return (
            "--tls-san",
            "api.example.test,192.0.2.7",
            "--audit-policy-file",
            str(policy),
            "--audit-log-path",
            f"{self.folder}/{name}.audit",
        )

    def commands(self, label):
        """Returns the commands that only administrators may run."""
        return (
            ["status"],
            ["tree"],
            ["kill", "n1/scrub"],
            ["raft", "status"],
            ["raft", "status", "--node", "n1"],
            ["upgrade", "status"],
            ["upgrade", "hold"],
            ["upgrade", "finalize"],
            ["rotate", "status"],
            ["snapshot", "save", f"{self.folder}/{label}.backup"],
            ["rebalance"],
            ["why", "pod/idle"],
            ["token", "create"],
            ["token", "list"],
            ["kubeconfig"],
        )

    def user(self, name, role):
        """Returns the kubeconfig of a service account with this ClusterRole."""
        self.client.call("POST", ACCOUNTS, {"metadata": {"name": name}})
        self.client.call(
            "POST",
            RBAC + "/clusterrolebindings",
            {
                "metadata": {"name": name},
                "roleRef": {"kind": "ClusterRole", "name": role},
                "subjects": [{"kind": "ServiceAccount", "name": name, "namespace": "default"}],
            },
        )
        token = self.client.call("POST", f"{ACCOUNTS}/{name}/token", {"spec": {}})["status"][
            "token"
        ]
        config = json.loads(self.on("n1", "kubeconfig", "-o", "json"))
        config["users"][0]["user"] = {"token": token}
        return self.save(name, json.dumps(config))

    def test_every_command_works_on_any_node_and_with_a_kubeconfig(self):
        self.grow(2)
        self.until(
            "a pod exists",
            lambda: self.client.call(
                "POST",
                "/api/v1/namespaces/default/pods",
                {
                    "metadata": {"name": "idle"},
                    "spec": {"containers": [{"name": "c", "image": "a"}]},
                },
            ),
        )
        config = self.save(
            "shoald.conf", f"# a node\nmanage-network = true\ndata-dir = {self.nodes['n2'].data}\n"
        )
        administrator = self.user("boss", "cluster-admin")
        for words in self.commands("node"):
            self.must(*words, "--config", config, kubeconfig="/flags/come/first")
        for words in self.commands("laptop"):
            self.must(*words, kubeconfig=administrator)
        self.must("status", kubeconfig=f":/missing:{administrator}")
        self.assertIn(
            "several files", shoal("status", kubeconfig=f"{config}:{administrator}").stderr
        )
        self.must("snapshot", "verify", f"{self.folder}/laptop.backup")
        self.on("n2", "snapshot", "save", f"{self.folder}/running.backup")
        self.assertIn(
            "only nodes of a local cluster",
            shoal("kill", "--node", "n2", kubeconfig=administrator).stderr,
        )
        self.assertIn(
            "ends every kubeconfig", shoal("rotate", "all", kubeconfig=administrator).stderr
        )
        self.must("kill", "--process", "n2", "--wait", "0", kubeconfig=administrator)
        self.assertEqual(-signal.SIGKILL, self.nodes["n2"].process.wait(PATIENCE_S))
        audit = pathlib.Path(self.folder, "n1.audit")
        until(
            "the request is recorded",
            lambda: "/shoal/admin/kill-process" in audit.with_name("n2.audit").read_text(),
        )
        self.assertIn("/shoal/admin/create-token", audit.read_text())
        self.assertNotRegex(audit.read_text(), "shoal-join-1|client-key-data")

    def test_other_users_are_refused(self):
        self.client.call(
            "POST",
            RBAC + "/clusterroles",
            {
                "metadata": {"name": "all-urls"},
                "rules": [{"verbs": ["*"], "nonResourceURLs": ["*"]}],
            },
        )
        for user in (self.user("tenant", "admin"), self.user("monitor", "all-urls")):
            for words in (
                *self.commands("denied"),
                ["kill", "--process", "n1"],
                ["raft", "remove", "n1"],
                ["raft", "skip", "1"],
                ["rotate", "data-key"],
                ["token", "revoke", "a"],
            ):
                if words[0] == "why":
                    continue  # it needs only the permissions of a tenant
                done = shoal(*words, kubeconfig=user)
                self.assertEqual(1, done.returncode, words)
                self.assertRegex(done.stdout + done.stderr, "forbidden|not an administrator", words)

    def test_a_kubeconfig_takes_precedence_over_the_node_of_this_machine(self):
        self.assertEqual(0, os.geteuid(), "this test needs root, for a mount namespace")
        script = (
            "[ ! -d /etc/shoal ] || mount -t tmpfs none /etc/shoal; "
            'mount -t tmpfs none /var/lib && ln -s "$0" /var/lib/shoal && exec "$@"'
        )
        machine = ("unshare", "--mount", "sh", "-c", script)
        self.assertRegex(
            self.must("status", before=(*machine, self.nodes["n1"].data)), "n1 .*Leader"
        )
        self.assertIn(
            "/missing",
            shoal("status", kubeconfig="/missing", before=(*machine, self.nodes["n1"].data)).stderr,
        )
        self.assertIn("found no cluster", shoal("status", before=(*machine, "/missing")).stderr)

    def test_the_address_of_a_local_cluster_is_not_sent_to_the_default_route(self):
        self.assertEqual(0, os.geteuid(), "this test needs root, for a network namespace")
        alone = (
            "unshare",
            "--net",
            "sh",
            "-c",
            'ip link set lo up && ip route add default dev lo && exec "$@"',
            "sh",
        )
        kubeconfig = self.save("stale", self.on("n1", "kubeconfig", "--server", "10.77.24.74"))
        for words in (
            ["tree", "--kubeconfig", kubeconfig],
            ["token", "list", "--kubeconfig", kubeconfig],
            ["upgrade", "hold", "--data-dir", self.nodes["n1"].data, "--at", "10.77.24.74:6444"],
            ["witness", "--join", "10.77.24.74:6444"],
        ):
            self.assertIn(
                "is an address of a local cluster", shoal(*words, before=alone).stderr, words
            )

    def test_certificates_include_additional_server_names(self):
        node = self.nodes["n1"]
        text = self.on("n1", "kubeconfig", "--server", "https://api.example.test:443/")
        self.assertIn("server: https://api.example.test:443\n", text)
        self.assertNotIn("tls-server-name", text)
        tls = api.tls_of(self.save("named", text))
        tls.check_hostname = True
        for name in ("api.example.test", "192.0.2.7"):
            with socket.create_connection((node.host, node.api_port)) as plain:
                tls.wrap_socket(plain, server_hostname=name).close()
        self.assertIn(
            "tls-server-name", self.on("n1", "kubeconfig", "--server", "other.example.test")
        )
        self.assertEqual(
            2, shoal("kubeconfig", "--server", "a b", "--data-dir", node.data).returncode
        )

    def test_init_creates_no_second_cluster_when_the_data_directory_is_lost(self):
        node, note = self.nodes["n1"], pathlib.Path(self.folder, "n1-cluster")
        node.until((node.data / "identity/members").exists)
        self.assertFalse(note.exists(), "a cluster of one node may begin anew")
        self.grow(2)
        until(
            "n1 has saved the members",
            lambda: b"n2" in (node.data / "identity/members").read_bytes(),
        )
        node.end()
        self.assertNotIn("event=init_flag_left", node.log.read_text())
        self.start("n1").ready()
        self.assertIn("event=init_flag_left", node.log.read_text())
        node.end()
        shutil.rmtree(node.data)
        for _ in range(2):
            code, output = node.refused(*self.common_flags("n1"), "--init")
            self.assertEqual(USAGE, code, output)
            self.assertRegex(
                output, f"n2 at 127.0.0.1:{self.nodes['n2'].peer_port}.*--join.*delete {note}"
            )
        note.unlink()
        self.start("n1").ready()
        self.until(
            "n2 warns",
            lambda: "event=stranger_at_member_address" in self.nodes["n2"].log.read_text(),
        )


if __name__ == "__main__":
    group.main()
