"""A hostile controller tries to get around its permissions. It speaks the protocol itself, so no
SDK holds it back. The stories in actors/controllers/decision/testdata have the single rules; this
test shows that a node applies them.

    permissions_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import contextlib
import http.client
import json
import pathlib
import queue
import socket
import threading

from harness import api, group
from harness.waiting import PATIENCE_S, until
from harness.webhook_server import Webhooks, patched
from shoal import wire

RBAC = "/apis/rbac.authorization.k8s.io/v1"
DEFAULT = "/api/v1/namespaces/default"
CONTROLLERS = "/apis/shoal.dev/v1alpha1/controllers"
WIDGETS = "/apis/example.com/v1/namespaces/default/widgets"
USER = "system:serviceaccount:default:site"
PASSWORD = "c3dvcmRmaXNo"
AUDIT_POLICY = {
    "apiVersion": "audit.k8s.io/v1",
    "kind": "Policy",
    "omitStages": ["RequestReceived"],
    "rules": [{"level": "Request", "users": [USER]}],
}
DEFINITION = {
    "metadata": {"name": "widgets.example.com"},
    "spec": {
        "group": "example.com",
        "scope": "Namespaced",
        "names": {"plural": "widgets", "kind": "Widget"},
        "versions": [
            {
                "name": "v1",
                "served": True,
                "storage": True,
                "subresources": {"status": {}},
                "schema": {
                    "openAPIV3Schema": {
                        "type": "object",
                        "x-kubernetes-preserve-unknown-fields": True,
                    }
                },
            }
        ],
    },
}


def rule(verbs, resources, **more):
    return {"verbs": verbs.split(), "apiGroups": ["*"], "resources": resources.split(), **more}


def named(kind, name, api_version="v1", namespace="", **fields):
    return {
        "apiVersion": api_version,
        "kind": kind,
        "metadata": {"name": name, "namespace": namespace},
        **fields,
    }


def controller(name, account):
    return named(
        "Controller",
        name,
        "shoal.dev/v1alpha1",
        spec={
            "primary": {"apiVersion": "example.com/v1", "kind": "Widget"},
            "children": [{"apiVersion": "v1", "kind": "ConfigMap"}],
            "serviceAccount": {"namespace": "default", "name": account},
        },
    )


def desired(*children):
    return {"desired": {"children": [json.dumps(child) for child in children]}}


def plan(*operations):
    return {
        "plan": {
            "units": [
                {"operations": [{"verb": verb, "object": json.dumps(body)}]}
                for verb, body in operations
            ]
        }
    }


class Program(threading.Thread):
    """Answers each reconcile with `outcome`, after it has sent `reads`."""

    def __init__(self, link):
        super().__init__(daemon=True)
        self.link, self.received, self.ended = link, b"", False
        self.reads, self.outcome = [], desired()
        self.answers, self.refusals = queue.Queue(), []
        self.unsent = {}  # by the id of the reconcile
        self.start()

    def run(self):
        frames = wire.FrameReader()
        with contextlib.suppress(OSError):
            self.link.sendall(wire.encode(hello={"protocol": 1, "replica": "hostile"}))
            while received := self.link.recv(1 << 16):
                self.received += received
                for message in frames.feed(received):
                    self.handle(message)
        self.ended = True

    def handle(self, message):
        if message.which() == "ping":
            self.link.sendall(wire.encode(pong=message.ping))
        elif message.which() == "reconcile":
            self.refusals = list(message.reconcile.refusals) or self.refusals
            self.unsent[message.reconcile.id] = list(self.reads)
            self.go_on(message.reconcile.id)
        elif message.which() == "objects":
            self.answers.put(message.objects.error or list(message.objects.items))
            self.go_on(message.objects.reconcile)

    def go_on(self, reconcile):
        if self.unsent[reconcile]:
            self.link.sendall(
                wire.encode(read={"reconcile": reconcile, **self.unsent[reconcile].pop(0)})
            )
        else:
            self.link.sendall(
                wire.encode(decision={"reconcile": reconcile, "outcome": self.outcome})
            )


class Permissions(group.Group):
    def common_flags(self, name):
        policy = pathlib.Path(self.folder, "policy")
        policy.write_text(json.dumps(AUDIT_POLICY))
        return "--audit-policy-file", str(policy), "--audit-log-path", f"{self.folder}/audit"

    def setUp(self):
        super().setUp()
        self.client.timeout_s = PATIENCE_S
        self.client.close()
        self.tls = api.tls_of(self.nodes["n1"].data / "admin.kubeconfig", as_admin=False)
        self.client.call(
            "POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", DEFINITION
        )
        until(
            "Widgets are served",
            lambda: self.client.call("POST", WIDGETS, named("Widget", "w", "example.com/v1")),
        )
        self.client.call(
            "POST", DEFAULT + "/secrets", named("Secret", "key", data={"password": PASSWORD})
        )
        self.pokes = 0

    def account(self, name):
        """Creates a service account with a ClusterRole without rules, and returns a token."""
        self.client.call("POST", DEFAULT + "/serviceaccounts", {"metadata": {"name": name}})
        self.client.call("POST", RBAC + "/clusterroles", {"metadata": {"name": name}})
        self.client.call(
            "POST",
            RBAC + "/clusterrolebindings",
            {
                "metadata": {"name": name},
                "roleRef": {"kind": "ClusterRole", "name": name},
                "subjects": [{"kind": "ServiceAccount", "name": name, "namespace": "default"}],
            },
        )
        return self.client.call("POST", f"{DEFAULT}/serviceaccounts/{name}/token", {"spec": {}})[
            "status"
        ]["token"]

    def allow(self, name, *rules):
        self.client.call(
            "PUT", f"{RBAC}/clusterroles/{name}", {"metadata": {"name": name}, "rules": rules}
        )

    def status_as(self, token, method, path, body=None, kind="application/json"):
        link = http.client.HTTPSConnection(self.client.host, context=self.tls, timeout=PATIENCE_S)
        with contextlib.closing(link):
            link.request(
                method,
                path,
                json.dumps(body),
                {"Authorization": "Bearer " + token, "Content-Type": kind},
            )
            return link.getresponse().status

    def open_session(self, token):
        """Returns the HTTP status and the connection."""
        link = self.tls.wrap_socket(
            socket.create_connection(("127.0.0.1", self.nodes["n1"].api_port), PATIENCE_S)
        )
        self.addCleanup(link.close)
        credentials = f"Authorization: Bearer {token}\r\n" if token else ""
        link.sendall(
            f"GET {CONTROLLERS}/site/session HTTP/1.1\r\nHost: n1\r\nConnection: Upgrade\r\n"
            f"Upgrade: shoal-controller\r\n{credentials}\r\n".encode()
        )
        head = b""
        while not head.endswith(b"\r\n\r\n") and (byte := link.recv(1)):
            head += byte
        return int(head.split()[1]), link

    def connect(self):
        token = self.account("site")
        self.client.call("POST", CONTROLLERS, controller("site", "site"))
        return Program(
            until(
                "the session opens", lambda: self.open_session(token), lambda seen: seen[0] == 101
            )[1]
        )

    def poke(self):
        self.pokes += 1
        self.client.call(
            "PATCH", WIDGETS + "/w", {"spec": {"poke": self.pokes}}, "application/merge-patch+json"
        )

    def names(self, path):
        return [item["metadata"]["name"] for item in self.client.get(path)["items"]]

    def audited(self):
        lines = pathlib.Path(self.folder, "audit").read_text().split("\n")[:-1]
        return {
            (event["verb"], event["requestURI"], event["responseStatus"]["code"])
            for event in map(json.loads, lines)
        }

    def test_only_those_who_may_act_as_the_account_register_and_connect(self):
        own, eve = self.account("site"), self.account("eve")
        self.allow("eve", rule("*", "controllers controllers/status controllers/session"))
        self.assertEqual(403, self.status_as(eve, "POST", CONTROLLERS, controller("site", "site")))
        self.assertEqual(
            403,
            self.status_as(
                eve,
                "PATCH",
                CONTROLLERS + "/site?fieldManager=eve",
                controller("site", "site"),
                "application/apply-patch+yaml",
            ),
        )
        self.assertEqual(201, self.status_as(eve, "POST", CONTROLLERS, controller("eve", "eve")))
        self.client.call("POST", CONTROLLERS, controller("site", "site"))
        for path, account in (("/eve", "site"), ("/site", "eve")):
            self.assertEqual(
                403,
                self.status_as(
                    eve,
                    "PATCH",
                    CONTROLLERS + path,
                    {"spec": {"serviceAccount": {"name": account}}},
                    "application/merge-patch+json",
                ),
            )
        self.assertEqual(
            [403, 403, 401], [self.open_session(token)[0] for token in (eve, "", "wrong")]
        )
        until("the account connects", lambda: self.open_session(own)[0] == 101)
        self.allow("eve", rule("impersonate", "serviceaccounts", resourceNames=["site"]))
        until("an impersonator connects", lambda: self.open_session(eve)[0] == 101)

    def test_a_program_gets_only_what_its_account_may_read(self):
        program = self.connect()
        program.reads = [
            {"kind": {"apiVersion": "v1", "kind": "Secret"}, **where}
            for where in (
                {"namespace": "default", "name": "key"},
                {},
                {"namespace": "default/key"},
                {"name": "default/key"},
            )
        ]
        until(
            "the status names the missing permission",
            lambda: json.dumps(self.client.get(CONTROLLERS + "/site")),
            lambda status: r"cannot get resource \"widgets\"" in status,
        )
        self.assertNotIn(b"Widget", program.received)
        until(
            "the refusal is audited",
            self.audited,
            lambda seen: ("get", WIDGETS + "/w", 403) in seen,
        )
        self.assertNotIn(
            "failing", self.client.get(CONTROLLERS + "/site")["status"]
        )  # it would reveal names
        self.allow("site", rule("get", "widgets"), rule("list", "widgets configmaps"))
        for expected in (
            'cannot get resource "secrets"',
            'cannot list resource "secrets"',
            "not a valid",
            "not a valid",
        ):
            self.assertIn(expected, program.answers.get(timeout=PATIENCE_S))
        self.assertNotIn(PASSWORD.encode(), program.received)
        self.allow("site", rule("get", "widgets secrets"), rule("list", "widgets configmaps"))
        until("the new role causes a reconcile", lambda: PASSWORD.encode() in program.received)
        until(
            "the reads are audited",
            self.audited,
            lambda seen: (
                seen
                >= {
                    ("get", WIDGETS + "/w", 200),
                    ("list", DEFAULT + "/configmaps", 200),
                    ("get", DEFAULT + "/secrets/key", 403),
                    ("get", DEFAULT + "/secrets/key", 200),
                }
            ),
        )

        self.client.call("DELETE", DEFAULT + "/serviceaccounts/site")
        self.client.call("POST", DEFAULT + "/serviceaccounts", {"metadata": {"name": "site"}})
        self.client.call(
            "PUT", DEFAULT + "/secrets/key", named("Secret", "key", data={"password": "bmV3ZXIh"})
        )
        until("the session ends with its account", lambda: program.ended)
        self.assertNotIn(b"bmV3ZXIh", program.received)

    def test_a_program_writes_only_what_its_account_may_write(self):
        program = self.connect()
        self.allow(
            "site",
            rule("get list", "widgets"),
            rule("list create patch", "configmaps"),
            rule("create", "clusterrolebindings controllers pods"),
        )
        self.client.call(
            "PATCH",
            DEFAULT,
            {"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "baseline"}}},
            "application/merge-patch+json",
        )
        self.client.call("POST", DEFAULT + "/configmaps", named("ConfigMap", "theirs"))
        until("pods have an account", lambda: self.client.get(DEFAULT + "/serviceaccounts/default"))
        binding = named(
            "ClusterRoleBinding",
            "more",
            "rbac.authorization.k8s.io/v1",
            roleRef={"kind": "ClusterRole", "name": "cluster-admin"},
            subjects=[{"kind": "User", "name": USER}],
        )
        pod = named("Pod", "p", spec={"hostPID": True, "containers": [{"name": "a", "image": "a"}]})
        for outcome, expected in (
            (plan(("delete", named("Secret", "key"))), 'cannot delete resource "secrets"'),
            (plan(("create", binding)), "attempting to grant RBAC permissions"),
            (
                plan(("create", controller("more", "default"))),
                "acts as the service account default/default",
            ),
            (plan(("create", pod)), "violates PodSecurity"),
            (
                desired(named("ConfigMap", "a", namespace="kube-system")),
                "in the namespace of their owner",
            ),
            (desired(named("ConfigMap", "theirs", data={"a": "b"})), "has not created it"),
            ({"desired": {"status": '{"a": 1}'}}, 'cannot patch resource "widgets/status"'),
        ):
            program.outcome = outcome
            # Only the next reconcile gets the refusal. A change of the object ends the backoff
            # before it.
            until(
                f"the refusal '{expected}'",
                lambda: self.poke() or expected in "".join(program.refusals),
            )
        program.outcome = desired(named("ConfigMap", "own"))
        self.poke()
        until("the allowed child exists", lambda: self.client.get(DEFAULT + "/configmaps/own"))
        self.assertNotIn("data", self.client.get(DEFAULT + "/configmaps/theirs"))
        for path, absent in (
            (RBAC + "/clusterrolebindings", "more"),
            (CONTROLLERS, "more"),
            (DEFAULT + "/pods", "p"),
            ("/api/v1/namespaces/kube-system/configmaps", "a"),
        ):
            self.assertNotIn(absent, self.names(path))
        self.assertIn("key", self.names(DEFAULT + "/secrets"))
        until(
            "the writes are audited",
            self.audited,
            lambda seen: (
                seen
                >= {
                    ("delete", DEFAULT + "/secrets/key", 403),
                    ("create", RBAC + "/clusterrolebindings", 403),
                    ("patch", DEFAULT + "/configmaps/own", 201),
                }
            ),
        )

    def test_webhooks_and_the_audit_log_see_writes_and_events_as_those_of_the_account(self):
        hooks = Webhooks(self.folder)
        self.addCleanup(hooks.close)
        hooks.answers["/mutating"] = lambda _: patched(
            {"op": "replace", "path": "/data/a", "value": "changed"}
        )
        hooks.answers["/validating"] = lambda request: {
            "allowed": request["name"] != "bad"
            and request["object"].get("reason") != "ReconcileFailed",
            "status": {"message": "not this one", "code": 403},
        }
        for kind, resources in (
            ("mutating", ["configmaps"]),
            ("validating", ["configmaps", "events"]),
        ):
            self.client.call(
                "POST",
                f"/apis/admissionregistration.k8s.io/v1/{kind}webhookconfigurations",
                {
                    "metadata": {"name": kind},
                    "webhooks": [
                        {
                            "name": f"{kind}.example.com",
                            "clientConfig": hooks.client_config("/" + kind),
                            "timeoutSeconds": 30,
                            "matchConditions": [
                                {
                                    "name": "user",
                                    "expression": f"request.userInfo.username == '{USER}'",
                                }
                            ],
                            "rules": [
                                {
                                    "apiGroups": [""],
                                    "apiVersions": ["v1"],
                                    "operations": ["*"],
                                    "resources": resources,
                                }
                            ],
                            "sideEffects": "None",
                            "admissionReviewVersions": ["v1"],
                        }
                    ],
                },
            )
        program = self.connect()
        program.outcome = desired(named("ConfigMap", "bad", data={"a": "mine"}))
        self.allow(
            "site",
            rule("get list", "widgets"),
            rule("list create patch", "configmaps"),
            rule("create", "events"),
        )
        until(
            "the program gets the refusal",
            lambda: self.poke() or "not this one" in "".join(program.refusals),
        )
        until(
            "shoald writes a warning",
            lambda: json.dumps(self.client.get(DEFAULT + "/events")),
            lambda events: "not this one" in events,
        )
        program.outcome = {"error": "refused by the webhook"}
        until(
            "the Events are audited",
            lambda: self.poke() or self.audited(),
            lambda seen: (
                seen >= {("create", DEFAULT + "/events", 201), ("create", DEFAULT + "/events", 403)}
            ),
            every_s=0.3,
        )
        self.assertNotIn("ReconcileFailed", json.dumps(self.client.get(DEFAULT + "/events")))
        self.assertNotIn("bad", self.names(DEFAULT + "/configmaps"))

        program.outcome = desired(named("ConfigMap", "own", data={"a": "mine"}))
        self.poke()
        self.assertEqual(
            {"a": "changed"},
            until("the child exists", lambda: self.client.get(DEFAULT + "/configmaps/own"))["data"],
        )
        until(
            "the controller accepts the webhook's value",
            lambda: self.client.get(CONTROLLERS + "/site")["status"],
            lambda status: status["writes"] <= 1 and status["failingCount"] == 0,
        )


if __name__ == "__main__":
    group.main()
