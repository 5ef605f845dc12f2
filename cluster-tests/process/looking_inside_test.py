"""shoal top, shoal trace and shoal timeline.

looking_inside_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import base64
import json
import pathlib
import re
import signal
import subprocess

from harness import group
from harness.group import shoal
from harness.waiting import until
from proxy_test import CORE, ProxyCase

APPS = "/apis/apps/v1/namespaces/default"
LIVE = "/apis/shoal.dev/v1alpha1"
TIMELINE = LIVE + "/timelines/deploy:default:web"
RBAC = "/apis/rbac.authorization.k8s.io/v1/namespaces/default"
MARKER = "hush-hush-0123456789"
EVE = {"Impersonate-User": "eve"}


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def forms_of(text):
    """The text itself, in hexadecimal, and in base64 at each of the three offsets that it can
    have."""
    return [
        text,
        text.encode().hex(),
        text.encode().hex().upper(),
        *(encoded("x" * n + text)[4:-4] for n in range(3)),
    ]


def pod_spec():
    """Has MARKER wherever a pod can get a secret."""
    container = {
        "name": "main",
        "image": "registry.example/app",
        "command": ["run", MARKER],
        "args": ["$(FROM_SECRET)"],
        "env": [
            {"name": "PLAIN", "value": MARKER},
            {
                "name": "FROM_SECRET",
                "valueFrom": {"secretKeyRef": {"name": "keys", "key": "password"}},
            },
        ],
        "volumeMounts": [
            {"name": "keys", "mountPath": "/keys"},
            {"name": "scratch", "mountPath": "/scratch", "subPathExpr": "$(FROM_SECRET)"},
        ],
        "readinessProbe": {
            "httpGet": {
                "port": 80,
                "path": "/?key=" + MARKER,
                "httpHeaders": [{"name": "Authorization", "value": MARKER}],
            }
        },
        "livenessProbe": {"exec": {"command": ["true", MARKER]}},
        "lifecycle": {"postStart": {"exec": {"command": ["true", MARKER]}}},
    }
    return {
        "containers": [container],
        "imagePullSecrets": [{"name": "login"}],
        "volumes": [
            {"name": "keys", "secret": {"secretName": "keys"}},
            {"name": "scratch", "emptyDir": {}},
        ],
    }


def deployment(spec):
    labels = {"app": "web"}
    return {
        "metadata": {"name": "web"},
        "spec": {
            "selector": {"matchLabels": labels},
            "template": {
                "metadata": {"labels": labels, "annotations": {"note": MARKER}},
                "spec": spec,
            },
        },
    }


class LookingInside(ProxyCase):
    def common_flags(self, name):
        policy = pathlib.Path(self.folder, "policy")
        if not policy.exists():
            policy.write_text(
                "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, "
                "resources: [{group: shoal.dev, resources: [actortraces]}]}]}"
            )
        return "--audit-policy-file", str(policy), "--audit-log-path", f"{self.folder}/{name}.audit"

    def access(self):
        return "--kubeconfig", self.nodes["n1"].data / "admin.kubeconfig"

    def output(self, *words):
        done = shoal(*words, *self.access())
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def create(self, path, body):
        return self.ask(path, "POST", {"Content-Type": "application/json"}, json.dumps(body))

    def must_create(self, path, body):
        self.until(f"a POST to {path}", lambda: self.create(path, body).status in (201, 409))

    def trace(self, path, *flags):
        """Returns when the trace has begun. The result returns the complete lines so far."""
        output, errors = (
            pathlib.Path(self.folder, "trace" + suffix) for suffix in (".out", ".err")
        )

        def begins():
            """A busy node may miss the deadline of the first request, which ends the command."""
            with output.open("w") as out, errors.open("w") as err:
                process = subprocess.Popen(
                    [group.SHOAL, "trace", path, "-o", "json", *flags, *self.access()],
                    stdout=out,
                    stderr=err,
                )
            self.addCleanup(process.wait)
            self.addCleanup(process.kill)
            self.until(
                "the command answers",
                lambda: "tracing" in errors.read_text() or process.poll() is not None,
            )
            return "tracing" in errors.read_text()

        self.until("the trace begins", begins)
        return lambda: [json.loads(line) for line in output.read_text().split("\n")[:-1]]

    def use_secrets(self, number):
        """Returns a new token."""
        self.must_create(
            CORE + "/secrets",
            {"metadata": {"name": f"more-{number}"}, "stringData": {"key": MARKER}},
        )
        self.assertEqual(
            self.create(
                CORE + "/secrets", {"metadata": {"name": "bad", "labels": {"a": MARKER + "!"}}}
            ).status,
            422,
        )
        token = json.loads(self.create(CORE + "/serviceaccounts/default/token", {"spec": {}}).text)[
            "status"
        ]["token"]
        for presented in token, MARKER:
            self.create(
                "/apis/authentication.k8s.io/v1/tokenreviews", {"spec": {"token": presented}}
            )
            self.ask(CORE + "/secrets", headers={"Authorization": "Bearer " + presented})
        self.ask(f"{CORE}/services/none/proxy/{MARKER}?key={MARKER}")
        self.must_create(
            CORE + "/pods",
            {
                "metadata": {"name": f"pod-{number}", "annotations": {"note": MARKER}},
                "spec": pod_spec(),
            },
        )
        return token

    def test_a_trace_of_all_actors_contains_no_secret(self):
        self.until(
            "the service account", lambda: self.client.get(CORE + "/serviceaccounts/default")
        )
        lines = self.trace("n1", "--recursive", "--rate", "10000")
        self.must_create(
            CORE + "/secrets", {"metadata": {"name": "keys"}, "data": {"password": encoded(MARKER)}}
        )
        login = json.dumps({"auths": {"registry.example": {"username": "me", "password": MARKER}}})
        self.must_create(
            CORE + "/secrets",
            {
                "metadata": {"name": "login"},
                "type": "kubernetes.io/dockerconfigjson",
                "stringData": {".dockerconfigjson": login},
            },
        )
        self.must_create(APPS + "/deployments", deployment(pod_spec()))
        # These carry the secrets. A stalled client may miss some, so the work is repeated until all
        # were seen.
        carriers = {
            "DoWrite",
            "DoRead",
            "Propose",
            "Submit",
            "RunSandbox",
            "StartContainer",
            "PodStatusReport",
        }
        tokens = []

        def all_were_traced():
            tokens.append(self.use_secrets(len(tokens)))
            path = f"{CORE}/pods/pod-{len(tokens) - 1}"
            self.until(
                "the pod runs", lambda: self.client.get(path)["status"].get("phase") == "Running"
            )
            self.client.call("DELETE", path + "?gracePeriodSeconds=0")
            return carriers <= {line.get("type") for line in lines()}

        self.until("all carriers of secrets were traced", all_were_traced)
        secrets = [MARKER, *(token.split(".")[1][:40] for token in tokens)]
        self.assertIn('namespace = "default"', "".join(line.get("content", "") for line in lines()))
        forms = [form for secret in secrets for form in forms_of(secret)]
        self.assertEqual(
            [line for line in map(json.dumps, lines()) if any(form in line for form in forms)], []
        )

    def test_three_nodes(self):
        self.grow(3)
        self.check_trace_of_another_node()
        self.must_create(
            CORE + "/services",
            {
                "metadata": {"name": "web"},
                "spec": {"selector": {"app": "web"}, "ports": [{"port": 80}]},
            },
        )
        self.must_create(
            APPS + "/deployments", deployment({"containers": [{"name": "main", "image": "none"}]})
        )
        self.until("the request leads to a ready pod", self.ready_pod_has_its_causes)
        self.until(
            "the tree shows the binding",
            lambda: re.search(
                r"scheduler +[│├└ ]+pod/web-\S+: bound to n\d",
                self.output("timeline", "deploy/web"),
            ),
        )
        self.check_permissions()
        for name in "n2", "n3":
            self.nodes[name].end(signal.SIGKILL)
        self.assertIn("Missing: n3 did not answer", self.output("timeline", "deployment/web"))
        top = json.loads(self.output("top", "*/raft", "--window", "1s", "-o", "json"))
        self.assertEqual(
            [top["silentNodes"], [row["path"] for row in top["rows"]]], [["n2", "n3"], ["n1/raft"]]
        )
        self.assertGreater(top["total"]["totalCpuSeconds"], 0)
        self.assertEqual(
            len(self.output("trace", "n1/raft", "--count", "1", "-o", "json").split('"sequence"')),
            2,
        )

    def check_trace_of_another_node(self):
        self.assertEqual(shoal("trace", "n2/nothing", *self.access()).returncode, 1)
        lines = self.trace("n2/proposer", "--type", "propose")
        names = (f"map-{number}" for number in range(1 << 30))

        def generations():
            self.write("n2", next(names))
            return {line["generation"] for line in lines() if "type" in line}

        before = max(until("a message is traced", generations))
        self.until("the kill", lambda: self.client.call("DELETE", LIVE + "/actors/n2:proposer"))
        self.until("the trace continues after the restart", lambda: max(generations()) > before)
        self.assertEqual({line["type"] for line in lines() if "type" in line}, {"Propose"})
        self.until(
            "the audit log",
            lambda: "actortraces/n2" in pathlib.Path(self.folder, "n1.audit").read_text(),
        )

    def ready_pod_has_its_causes(self):
        web = self.client.get(APPS + "/deployments/web")
        steps = {
            step["revision"]: step for step in self.client.get(TIMELINE)["status"].get("steps", [])
        }
        for step in (step for step in steps.values() if step.get("reason", "").endswith("ready")):
            writers = step["actor"]
            while "parent" in step:
                step = steps[step["parent"]]
                writers = step["actor"] + " " + writers
            if re.search(
                "^n1/api/.*/controllers/deployment/.*/controllers/replicaset/.*/scheduler n./agent",
                writers,
            ):
                return True
        # A controller that has just taken over its shard finds objects by a scan, which has no
        # cause. Try another pod.
        if web["status"].get("readyReplicas") == web["spec"]["replicas"] < 20:
            self.patch(
                APPS + "/deployments/web", {"spec": {"replicas": web["spec"]["replicas"] + 1}}
            )
        return False

    def check_permissions(self):
        self.assertEqual(self.ask(TIMELINE, headers=EVE).status, 403)
        self.must_create(
            RBAC + "/roles",
            {
                "metadata": {"name": "eve"},
                "rules": [
                    {
                        "apiGroups": ["", "apps"],
                        "resources": ["deployments", "pods"],
                        "verbs": ["get"],
                    }
                ],
            },
        )
        self.must_create(
            RBAC + "/rolebindings",
            {
                "metadata": {"name": "eve"},
                "subjects": [{"kind": "User", "name": "eve"}],
                "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "eve"},
            },
        )

        def kinds_that_eve_sees():
            steps = json.loads(self.ask(TIMELINE, headers=EVE).text)["status"]["steps"]
            self.assertEqual([step for step in steps if "user" in step], [])
            self.assertLessEqual({step["object"]["kind"] for step in steps}, {"Deployment", "Pod"})
            return {step["object"]["kind"] for step in steps}

        self.until("eve sees the pods", lambda: kinds_that_eve_sees() == {"Deployment", "Pod"})
        self.assertEqual(self.ask(LIVE + "/actortraces/n1:raft?session=s", headers=EVE).status, 403)


if __name__ == "__main__":
    group.main()
