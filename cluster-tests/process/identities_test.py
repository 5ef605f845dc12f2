"""Tests authentication by an OpenID Connect provider and by a token webhook, and the audit log.

identities_test.py SHOALD-BINARY [NAMES OF TESTS]
"""

import base64
import http.client
import http.server
import json
import pathlib
import shutil
import signal
import ssl
import subprocess
import tempfile
import threading
import time
import unittest

from harness import shoald_node
from harness.shoald_node import MAPS, Node
from harness.webhook_server import Webhooks, make_certificate

WHOAMI = "/apis/authentication.k8s.io/v1/selfsubjectreviews"
POLICY = """
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
omitManagedFields: true
rules:
- {level: RequestResponse, verbs: [create], resources: [{group: "", resources: [configmaps, pods]}]}
- {level: Metadata, resources: [{group: authentication.k8s.io}]}
- {level: None}
"""


def base64url(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class SigningKey:
    def __init__(self, folder, name):
        self.name, self.path = name, pathlib.Path(folder, name + ".pem")
        subprocess.run(
            ["openssl", "genrsa", "-out", str(self.path), "2048"], check=True, capture_output=True
        )
        modulus = (
            subprocess.run(
                ["openssl", "rsa", "-in", str(self.path), "-noout", "-modulus"],
                check=True,
                capture_output=True,
                text=True,
            )
            .stdout.strip()
            .split("=")[1]
        )
        self.public = {
            "kty": "RSA",
            "use": "sig",
            "alg": "RS256",
            "kid": name,
            "n": base64url(bytes.fromhex(modulus)),
            "e": "AQAB",
        }

    def sign(self, claims):
        header = {"alg": "RS256", "kid": self.name}
        text = ".".join(base64url(json.dumps(part).encode()) for part in (header, claims))
        signature = subprocess.run(
            ["openssl", "dgst", "-sha256", "-sign", str(self.path)],
            check=True,
            input=text.encode(),
            capture_output=True,
        ).stdout
        return text + "." + base64url(signature)


class IdentityServer:
    """Publishes the keys of an issuer of tokens, and answers reviews of other tokens."""

    def __init__(self, folder):
        key, self.certificate = make_certificate(folder)
        self.keys, self.users, self.reviews = [], {}, 0
        owner = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def log_message(self, *_):
                pass

            def answer(self, document):
                body = json.dumps(document).encode()
                self.send_response(200)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def do_GET(self):
                if self.path == "/.well-known/openid-configuration":
                    self.answer({"issuer": owner.url, "jwks_uri": owner.url + "/keys"})
                else:
                    self.answer({"keys": [one.public for one in owner.keys]})

            def do_POST(self):
                review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                owner.reviews += 1
                user = owner.users.get(review["spec"]["token"])
                review["status"] = {"authenticated": user is not None, "user": user or {}}
                self.answer(review)

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.daemon_threads = True
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.certificate, key)
        self.server.socket = tls.wrap_socket(
            self.server.socket, server_side=True, do_handshake_on_connect=False
        )
        self.url = f"https://127.0.0.1:{self.server.server_address[1]}"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def authentication_config(self):
        return {
            "apiVersion": "apiserver.config.k8s.io/v1",
            "kind": "AuthenticationConfiguration",
            "jwt": [
                {
                    "issuer": {
                        "url": self.url,
                        "audiences": ["shoal"],
                        "certificateAuthority": self.certificate.read_text(),
                    },
                    "claimMappings": {
                        "username": {"claim": "sub", "prefix": "id:"},
                        "groups": {"expression": "claims.roles"},
                    },
                    "userValidationRules": [{"expression": "user.username != 'id:mallory'"}],
                }
            ],
        }

    def webhook_config(self):
        return {
            "current-context": "c",
            "contexts": [{"name": "c", "context": {"cluster": "hook"}}],
            "clusters": [
                {
                    "name": "hook",
                    "cluster": {
                        "server": self.url + "/review",
                        "certificate-authority": str(self.certificate),
                    },
                }
            ],
        }


class IdentitiesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = pathlib.Path(tempfile.mkdtemp(prefix="shoal-test-"))
        cls.addClassCleanup(shutil.rmtree, folder)
        cls.folder = folder
        cls.server = IdentityServer(folder)
        cls.addClassCleanup(cls.server.server.server_close)
        cls.addClassCleanup(cls.server.server.shutdown)
        cls.server.keys.append(SigningKey(folder, "first"))
        (folder / "authentication").write_text(json.dumps(cls.server.authentication_config()))
        (folder / "webhook").write_text(json.dumps(cls.server.webhook_config()))
        (folder / "policy").write_text(POLICY)
        cls.node = Node(folder, "n1")
        cls.addClassCleanup(cls.node.end, signal.SIGKILL)
        cls.node.start(
            "--init",
            "--authentication-config",
            str(folder / "authentication"),
            "--authentication-token-webhook-config-file",
            str(folder / "webhook"),
            "--audit-policy-file",
            str(folder / "policy"),
            "--audit-log-path",
            str(folder / "audit.log"),
        )
        cls.client = cls.node.ready()

    def token(self, key=0, **claims):
        whole = {
            "iss": self.server.url,
            "aud": "shoal",
            "exp": int(time.time()) + 600,
            "sub": "ann",
            "roles": ["dev"],
            **claims,
        }
        return self.server.keys[key].sign(whole)

    def whoami(self, token):
        """Returns the HTTP status, the audit ID, and the user that the node authenticates."""
        link = http.client.HTTPSConnection(
            self.client.host, timeout=30, context=ssl._create_unverified_context()
        )
        link.request(
            "POST",
            WHOAMI,
            json.dumps({}),
            {"Authorization": "Bearer " + token, "Content-Type": "application/json"},
        )
        answer = link.getresponse()
        body = json.loads(answer.read())
        link.close()
        return answer.status, answer.getheader("Audit-Id"), body.get("status", {})

    def event(self, wanted):
        """Waits for an audit event for which wanted(event) is true, and returns it."""
        found = []

        def poll():
            lines = (self.folder / "audit.log").read_text().rpartition("\n")[0].splitlines()
            found[:] = [event for event in map(json.loads, lines) if wanted(event)]
            return found

        self.node.until(poll)
        return found[0]

    def test_token_of_a_provider(self):
        status, request, review = self.whoami(self.token())
        self.assertEqual(status, 201)
        self.assertEqual(review["userInfo"]["username"], "id:ann")
        self.assertEqual(review["userInfo"]["groups"], ["dev", "system:authenticated"])
        event = self.event(lambda event: event["auditID"] == request)
        self.assertEqual(event["user"]["username"], "id:ann")
        self.assertEqual((event["verb"], event["stage"]), ("create", "ResponseComplete"))
        self.assertEqual(event["annotations"]["authorization.k8s.io/decision"], "allow")

    def test_refused_tokens(self):
        for claims in (
            {"aud": "others"},
            {"exp": 1},
            {"sub": "mallory"},
            {"iss": "https://127.0.0.1:1"},
        ):
            self.assertEqual(self.whoami(self.token(**claims))[0], 401, claims)
        status, request, _ = self.whoami(self.token()[:-4] + "AAAA")
        self.assertEqual(status, 401)
        event = self.event(lambda event: event["auditID"] == request)
        self.assertEqual(
            event["responseStatus"]["message"], "Authentication failed, attempted: bearer"
        )

    def test_new_key_of_a_provider(self):
        self.server.keys.append(SigningKey(self.folder, "second"))
        self.node.until(lambda: self.whoami(self.token(key=1))[0] == 201)
        self.assertEqual(self.whoami(self.token())[0], 201)

    def test_token_that_a_webhook_knows(self):
        self.server.users["opaque"] = {"username": "bob", "uid": "7", "groups": ["ops"]}
        for _ in range(2):
            status, _, review = self.whoami("opaque")
            self.assertEqual((status, review["userInfo"]["username"]), (201, "bob"))
        asked = self.server.reviews
        self.whoami("opaque")
        self.assertEqual(self.server.reviews, asked, "the answer was not remembered")
        self.assertEqual(self.whoami("unknown")[0], 401)

    def test_token_reviews_ask_other_issuers(self):
        def user_of(token, **more):
            status = self.client.call(
                "POST",
                "/apis/authentication.k8s.io/v1/tokenreviews",
                {"spec": {"token": token, **more}},
            )["status"]
            return status["user"]["username"] if status.get("authenticated") else None

        self.server.users["reviewed"] = {"username": "eve"}
        self.assertEqual(user_of(self.token()), "id:ann")
        self.assertEqual(user_of("reviewed"), "eve")
        self.assertIsNone(user_of(self.token(), audiences=["vault"]))
        self.assertIsNone(user_of(self.token(exp=1)))
        self.assertIsNone(user_of(" "), "a blank token was taken for the anonymous user")

    def test_objects_in_the_audit_log(self):
        self.client.call("POST", MAPS, {"metadata": {"name": "seen"}, "data": {"a": "b"}})
        event = self.event(lambda event: event.get("objectRef", {}).get("name") == "seen")
        self.assertEqual(event["level"], "RequestResponse")
        self.assertEqual(event["responseStatus"]["code"], 201)
        self.assertEqual(event["requestObject"]["data"], {"a": "b"})
        self.assertEqual(event["responseObject"]["data"], {"a": "b"})
        self.assertNotIn("managedFields", event["responseObject"]["metadata"])

    def test_annotations_of_admission_in_the_audit_log(self):
        hooks = Webhooks(tempfile.mkdtemp(dir=self.folder))
        self.addCleanup(hooks.close)
        hooks.answers["/note"] = lambda _: {"allowed": True, "auditAnnotations": {"scanned": "yes"}}
        admission = "/apis/admissionregistration.k8s.io/v1/validating"
        rules = [
            {
                "apiGroups": [""],
                "apiVersions": ["v1"],
                "operations": ["CREATE"],
                "resources": ["pods"],
            }
        ]
        self.client.call(
            "POST",
            admission + "webhookconfigurations",
            {
                "metadata": {"name": "w"},
                "webhooks": [
                    {
                        "name": "w.example.com",
                        "clientConfig": hooks.client_config("/note"),
                        "sideEffects": "None",
                        "admissionReviewVersions": ["v1"],
                        "rules": rules,
                        "matchConditions": [
                            {
                                "name": "c",
                                "expression": "authorizer.requestResource.check('x').allowed()",
                            }
                        ],
                    }
                ],
            },
        )
        self.client.call(
            "POST",
            admission + "admissionpolicies",
            {
                "metadata": {"name": "p"},
                "spec": {
                    "matchConstraints": {"resourceRules": rules},
                    "validations": [
                        {"expression": "true"},
                        {"expression": "false", "message": "no"},
                    ],
                    "auditAnnotations": [
                        {"key": "pod", "valueExpression": "string(object.metadata.name)"}
                    ],
                },
            },
        )
        self.client.call(
            "POST",
            admission + "admissionpolicybindings",
            {
                "metadata": {"name": "b"},
                "spec": {"policyName": "p", "validationActions": ["Audit"]},
            },
        )
        self.client.call(
            "POST",
            "/api/v1/namespaces",
            {
                "metadata": {
                    "name": "audited",
                    "labels": {"pod-security.kubernetes.io/audit": "baseline"},
                }
            },
        )
        self.node.until(
            lambda: self.client.get("/api/v1/namespaces/audited/serviceaccounts/default")
        )
        self.client.call(
            "POST",
            "/api/v1/namespaces/audited/pods",
            {
                "metadata": {"name": "noted"},
                "spec": {"hostPID": True, "containers": [{"name": "c", "image": "i"}]},
            },
        )
        notes = self.event(lambda event: event.get("objectRef", {}).get("name") == "noted")[
            "annotations"
        ]
        self.assertEqual((notes["p/pod"], notes["w.example.com/scanned"]), ("noted", "yes"))
        self.assertEqual(
            json.loads(notes["validation.policy.admission.k8s.io/validation_failure"]),
            [
                {
                    "message": "no",
                    "policy": "p",
                    "binding": "b",
                    "expressionIndex": 1,
                    "validationActions": ["Audit"],
                }
            ],
        )
        self.assertEqual(notes["pod-security.kubernetes.io/enforce-policy"], "privileged:latest")
        self.assertEqual(
            notes["pod-security.kubernetes.io/audit-violations"],
            'would violate PodSecurity "baseline:latest": host namespaces (hostPID=true)',
        )

    def test_files_with_faults(self):
        wrong = self.folder / "wrong"
        wrong.write_text("apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: All}]")
        code, text = Node(self.folder, "n2").refused(
            "--init",
            "--audit-policy-file",
            str(wrong),
            "--audit-log-path",
            str(self.folder / "n2.log"),
        )
        self.assertNotEqual(code, 0)
        self.assertIn("--audit-policy-file", text)
        self.assertIn('rules[0].level: Unsupported value: "All"', text)
        config = self.server.authentication_config()
        config["jwt"][0]["issuer"]["url"] = "https://kubernetes.default.svc.cluster.local"
        wrong.write_text(json.dumps(config))
        code, text = Node(self.folder, "n3").refused(
            "--init", "--authentication-config", str(wrong)
        )
        self.assertNotEqual(code, 0)
        self.assertIn("is the issuer of this cluster", text)


if __name__ == "__main__":
    shoald_node.main()
