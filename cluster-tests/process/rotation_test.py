"""`shoal rotate` replaces the data key and the certificate authority while nodes fail.

rotation_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import base64
import contextlib
import http.client
import json
import pathlib
import shutil
import signal
import ssl

from harness import api, group
from harness.group import shoal
from harness.shoald_node import MAPS
from harness.waiting import PATIENCE_S, until

CORE = "/api/v1/namespaces/default"
SECRETS = f"{CORE}/secrets"
RECOVERY_KEY = "/api/v1/namespaces/kube-system/secrets/shoal-recovery-key"


class RotationTest(group.Group):
    def rotate(self, at, *words):
        done = shoal("rotate", *words, *self.asked_at(at), "-o", "json")
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def join(self, name):
        token = pathlib.Path(
            self.folder, "new-token"
        )  # the rotation has invalidated the first token
        token.touch(0o600)
        token.write_text(shoal("token", "create", *self.asked_at("n1")).stdout)
        self.start(name, "--join", f"127.0.0.1:{self.nodes['n1'].peer_port}", "--token-file", token)

    def create_secrets(self, count):
        until(
            "the recovery key exists", lambda: self.client.get(RECOVERY_KEY)
        )  # the counts below include it
        for i in range(count):
            self.client.call(
                "POST", SECRETS, {"metadata": {"name": f"s{i}"}, "stringData": {"value": str(i)}}
            )
        return self.secrets("n1")

    def secrets(self, at):
        """Returns the first answer without retrying it: a node must never omit a Secret because it
        lacks a key."""
        items = until(f"{at} answers", lambda: self.link(at).get(SECRETS))["items"]
        return {one["metadata"]["uid"]: one["data"] for one in items}

    def test_a_rotation_survives_the_leader_and_reaches_absent_and_new_nodes(self):
        self.grow(3)
        expected = self.create_secrets(150)
        first = self.rotate("n2", "data-key")
        self.assertEqual((first["phase"], first["secretsCurrent"]), ("Complete", 151))
        leader = self.await_leader()
        other = next(name for name in self.nodes if name != leader)
        begun = self.rotate(other, "data-key", "--timeout", "0")
        self.nodes[leader].end(signal.SIGKILL)
        self.until(
            "the next leader completes it",
            lambda: self.rotate(other, "status")["secretsCurrent"] == 151,
        )
        last = self.rotate(other, "data-key")
        self.assertEqual(len({one["dataKey"] for one in (first, begun, last)}), 3)
        self.start(leader)
        self.assertEqual(self.secrets(leader), expected)
        self.join("n4")
        for name in self.nodes:
            self.assertEqual(self.secrets(name), expected, name)
            self.assertEqual(self.rotate(name, "status"), last, name)

    def test_a_new_cluster_rotates_as_soon_as_it_is_ready(self):
        self.assertEqual(self.rotate("n1", "data-key")["phase"], "Complete")

    def test_snapshots_and_identities_from_before_and_after_a_rotation_fit_together(self):
        node, folder = self.nodes["n1"], pathlib.Path(self.folder)
        expected = self.create_secrets(3)
        for age in ("old", "new"):
            self.rotate("n1", "data-key")
            self.assertEqual(
                shoal("snapshot", "save", folder / f"{age}.shoal", *self.asked_at("n1")).returncode,
                0,
            )
            shutil.copytree(node.data / "identity", folder / age)
        for snapshot, identity in (("old", "new"), ("new", "old")):
            node.end()
            shutil.rmtree(node.data)
            shutil.copytree(folder / identity, node.data / "identity")
            restored = shoal(
                "snapshot", "restore", folder / f"{snapshot}.shoal", "--data-dir", node.data
            )
            self.assertEqual(restored.returncode, 0, restored.stderr)
            self.start("n1").ready()
            self.assertEqual(self.secrets("n1"), expected)
            self.assertEqual(self.rotate("n1", "data-key")["secretsCurrent"], 4)

    def connect(self, name, tls):
        link = api.Api(f"https://127.0.0.1:{self.nodes[name].api_port}", tls, group.COMMAND_S)
        self.addCleanup(link.close)
        return link

    def ca_step(self, step, authorities):
        """Returns the administrator's credentials after the step."""
        bundle = self.rotate("n1", "ca", step)["caBundle"]
        self.assertEqual(bundle.count("BEGIN CERTIFICATE"), authorities)
        tls = api.tls_of(self.nodes["n1"].data / "admin.kubeconfig")
        link = self.connect("n2", tls)
        self.until(
            "pods get the bundle",
            lambda: link.get(MAPS + "/kube-root-ca.crt")["data"]["ca.crt"] == bundle,
        )
        return tls

    def test_the_authority_is_replaced_without_restarts(self):
        self.grow(3)
        original = self.client.tls
        early = shoal("rotate", "ca", "finish", *self.asked_at("n1"))
        self.assertEqual(early.returncode, 1)
        self.assertIn("shoal rotate ca start", early.stderr)
        trusts_both = self.ca_step("start", 2)
        self.connect("n1", original).get(MAPS)
        self.nodes["n3"].end(signal.SIGKILL)
        renewed = self.ca_step("switch", 2)
        kept = self.connect("n1", trusts_both)
        kept.get(MAPS)
        with self.assertRaisesRegex(api.Unsure, "CERTIFICATE_VERIFY_FAILED"):
            self.connect("n1", original).get(MAPS)
        final = self.ca_step("finish", 1)
        self.connect("n1", renewed).get(MAPS)
        with self.assertRaises((api.Refused, api.Unsure)):
            kept.get(MAPS)
        refused = http.client.HTTPSConnection(
            self.link("n1").host, context=trusts_both, timeout=PATIENCE_S
        )
        self.addCleanup(refused.close)
        refused.request("GET", MAPS)
        answer = refused.getresponse()
        # On a kept connection, a node that learns an authority late would refuse its clients
        # forever.
        self.assertEqual((answer.status, answer.getheader("Connection")), (401, "close"))
        self.start("n3")
        self.join("n4")
        for name in self.nodes:
            link = self.connect(name, final)
            self.until(f"{name} uses the new authority", lambda: link.get(MAPS))

    def accepts(self, link, token):
        review = link.call(
            "POST", "/apis/authentication.k8s.io/v1/tokenreviews", {"spec": {"token": token}}
        )
        return review["status"].get("authenticated", False)

    def new_token(self, link):
        return link.call("POST", f"{CORE}/serviceaccounts/default/token", {"spec": {}})["status"][
            "token"
        ]

    def test_service_account_tokens_follow_the_authority(self):
        self.grow(2)
        self.until("the account exists", lambda: self.client.get(f"{CORE}/serviceaccounts/default"))
        old = self.new_token(self.client)
        self.ca_step("start", 2)
        link = self.connect("n1", self.ca_step("switch", 2))
        new = self.new_token(link)
        self.assertEqual([self.accepts(link, token) for token in (old, new)], [True, True])
        self.assertEqual(len(link.get("/openid/v1/jwks")["keys"]), 2)
        link = self.connect("n1", self.ca_step("finish", 1))
        self.assertEqual([self.accepts(link, token) for token in (old, new)], [False, True])
        self.assertEqual(len(link.get("/openid/v1/jwks")["keys"]), 1)

    def test_the_procedure_for_a_stolen_machine(self):
        """Follows docs/how-to/key-rotation.md."""
        self.grow(3)
        self.until("the account exists", lambda: self.client.get(f"{CORE}/serviceaccounts/default"))
        self.client.call(
            "POST",
            SECRETS,
            {
                "type": "kubernetes.io/service-account-token",
                "metadata": {
                    "name": "legacy",
                    "annotations": {"kubernetes.io/service-account.name": "default"},
                },
            },
        )

        def legacy_token(link):
            return base64.b64decode(
                link.get(f"{SECRETS}/legacy").get("data", {}).get("token", "")
            ).decode()

        stolen_tls = self.client.tls
        stolen_tokens = [
            self.new_token(self.client),
            until("a token", lambda: legacy_token(self.client)),
        ]
        stolen_tls.check_hostname, stolen_tls.verify_mode = False, ssl.CERT_NONE
        spy = http.client.HTTPSConnection(
            self.link("n2").host, context=stolen_tls, timeout=PATIENCE_S
        )
        self.addCleanup(spy.close)
        spy.request("GET", f"{SECRETS}?watch=true")
        watch = spy.getresponse()
        self.nodes["n3"].end(signal.SIGKILL)

        self.until(
            "n3 is removed",
            lambda: shoal("raft", "remove", "n3", *self.asked_at("n1")).returncode == 0,
        )
        bundle = self.rotate("n1", "all")["caBundle"]

        with contextlib.suppress(http.client.IncompleteRead, ConnectionError, ssl.SSLError):
            watch.read()  # times out if the watch stays open
        for name in ("n1", "n2"):
            self.until(
                f"{name} has the new keys",
                lambda: self.rotate(name, "status")["caBundle"] == bundle,
            )
            link = self.connect(name, api.tls_of(self.nodes["n1"].data / "admin.kubeconfig"))
            with self.assertRaisesRegex(api.Refused, "401"):
                self.connect(name, stolen_tls).get(MAPS)
            self.assertEqual([self.accepts(link, token) for token in stolen_tokens], [False, False])
            self.assertTrue(self.accepts(link, self.new_token(link)))
            self.until("the Secret has a new token", lambda: self.accepts(link, legacy_token(link)))

    def test_workers_follow_rotations_without_keys(self):
        for name in ("n2", "n3"):
            self.start(name, "--worker", *self.nodes["n1"].join_flags())
            self.await_worker(name)
        self.create_secrets(3)
        self.nodes["n3"].end(signal.SIGKILL)
        self.assertEqual(self.rotate("n1", "data-key")["secretsCurrent"], 4)
        for step, authorities in (("start", 2), ("switch", 2), ("finish", 1)):
            tls = self.ca_step(step, authorities)
        self.start("n3")
        for name in ("n2", "n3"):
            link = self.connect(name, tls)
            self.until(
                f"{name} has a new certificate",
                lambda: link.get(f"/api/v1/nodes/{name}/proxy/metrics"),
            )
            self.assertFalse((self.nodes[name].data / "identity/keys").exists())


if __name__ == "__main__":
    group.main()
