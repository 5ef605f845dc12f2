"""The pods of a worker pull with the logins of the ImageConfig, and each host gets only its own."""

import base64
import contextlib
import json
import runpy
import threading
import urllib.parse
from types import SimpleNamespace

from harness.containers import pod
from harness.programs import ROOT
from harness.waiting import until
from suite import ContainerTest, main

images = SimpleNamespace(**runpy.run_path(ROOT / "tools/images"))
REGISTRY, MIRROR, GREEDY = "127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"
CONFIGS = "/apis/shoal.dev/v1alpha1/imageconfigs"
SYSTEM_SECRETS = "/api/v1/namespaces/kube-system/secrets"
TOKEN = "token-of-the-registry"
PULL_S = 20


class Host(images.Pull):
    def do_POST(self):
        self.do_GET()

    def do_GET(self):
        """Notes the passwords and tokens that the request contains."""
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        scheme, _, credential = self.headers.get("Authorization", "").partition(" ")
        if scheme == "Basic":
            credential = base64.b64decode(credential).decode().partition(":")[2]
        credential = urllib.parse.parse_qs(body).get("password", [credential])[0]
        self.server.seen.add(credential)
        with contextlib.suppress(ConnectionError):
            self.serve(credential)

    def answer(self, code, headers=(), body=b""):
        self.send_response(code)
        for header in (*headers, ("Content-Length", len(body))):
            self.send_header(*header)
        self.end_headers()
        self.wfile.write(body)

    def challenge(self, realm=None):
        text = f'Bearer realm="http://{realm}/token",service="s"' if realm else 'Basic realm="r"'
        self.answer(401, [("WWW-Authenticate", text)])

    def grant(self, token):
        self.answer(200, body=json.dumps({"token": token, "access_token": token}).encode())


class Registry(Host):
    """Exchanges its password for a token."""

    password = "of-registry"

    def serve(self, credential):
        if self.path.startswith("/token"):
            self.grant(TOKEN if credential == self.password else "anonymous")
        elif credential == TOKEN:
            images.Pull.do_GET(self)
        else:
            self.challenge(REGISTRY)


class Mirror(Host):
    def serve(self, credential):
        if credential != "of-mirror":
            self.challenge()
        elif "/mirrored" in self.path:
            images.Pull.do_GET(self)
        else:
            self.answer(404)


class Greedy(Host):
    """A mirror that tries to get the logins of the others. The name of the image says how."""

    def serve(self, _):
        trick = self.path.split("/")[2:3]
        if self.path.startswith("/token"):
            self.grant("anonymous")
        elif trick == ["own-realm"]:
            self.challenge(GREEDY)
        elif trick == ["foreign-realm"]:
            self.challenge(REGISTRY)
        elif trick == ["redirect"]:
            self.answer(307, [("Location", f"http://{REGISTRY}{self.path}")])
        elif trick == ["hangs"]:
            self.rfile.read()
        else:
            self.challenge()


def secret(name, passwords):
    auths = {host: {"username": "ann", "password": each} for host, each in passwords.items()}
    return {
        "metadata": {"name": name},
        "type": "kubernetes.io/dockerconfigjson",
        "stringData": {".dockerconfigjson": json.dumps({"auths": auths})},
    }


class Logins(ContainerTest):
    @classmethod
    def setUpClass(cls):
        cls.layout, cls.hosts = images.Layout(cls.cluster.folder / "logins"), {}
        for address, handler in ((REGISTRY, Registry), (MIRROR, Mirror), (GREEDY, Greedy)):
            cls.hosts[address] = cls.cluster.in_network(
                lambda: images.Registry(cls.layout, address, handler), "n2"
            )
            threading.Thread(target=cls.hosts[address].serve_forever, daemon=True).start()

    def setUp(self):
        for host in self.hosts.values():
            host.seen = set()

    def create(self, path, manifest):
        self.cluster.api.call("POST", path, manifest)
        self.addCleanup(self.cluster.api.call, "DELETE", f"{path}/{manifest['metadata']['name']}")

    def configure(self, mirrors, namespaces=("default",)):
        entry = {
            "host": REGISTRY,
            "plainHTTP": True,
            "mirrors": ["http://" + each for each in mirrors],
            "logins": [{"secretName": "logins", "namespaces": namespaces}],
        }
        self.create(CONFIGS, {"metadata": {"name": "cluster"}, "spec": {"registries": [entry]}})

    def pod_of(self, name, image=None, policy="IfNotPresent", **spec):
        """Without `image`, it publishes a new one that prints its name."""
        if not image:
            recipe = {"files": {"text": name}, "config": {"Cmd": ["cat", "/text"]}}
            images.build(self.layout, name + ":1", recipe)
        app = {"image": f"{REGISTRY}/{image or name}:1", "imagePullPolicy": policy}
        return pod(name, None, app, nodeName="n2", **spec)

    def assert_runs(self, name, image=None, **options):
        self.assertEqual(self.cluster.output(self.pod_of(name, image, **options)), image or name)

    def seen(self, address):
        return self.hosts[address].seen - {"", "anonymous"}

    def test_each_host_gets_only_its_own_login(self):
        passwords = {REGISTRY: "of-registry", MIRROR: "of-mirror", GREEDY: "of-greedy"}
        self.create(SYSTEM_SECRETS, secret("logins", passwords))
        self.configure([GREEDY, MIRROR])
        self.assert_runs("mirrored")
        self.assertEqual(self.hosts[REGISTRY].seen, set())
        for trick in ("basic", "own-realm"):
            self.assert_runs(trick)
        self.assertEqual(self.seen(REGISTRY), {"of-registry", TOKEN})
        for trick in ("foreign-realm", "redirect"):
            self.assert_runs(trick)
        self.assertEqual(self.seen(GREEDY), {"of-greedy"})
        self.assertEqual(self.seen(MIRROR), {"of-mirror"})

    def test_the_logins_of_a_pod_follow_the_same_rule(self):
        self.configure([GREEDY, MIRROR])
        own = secret("own", {REGISTRY: "of-registry", MIRROR: "of-mirror"})
        self.create("/api/v1/namespaces/default/secrets", own)
        for name in ("of-pod", "mirrored-of-pod"):
            self.assert_runs(name, imagePullSecrets=[{"name": "own"}])
        self.assert_runs(
            "again", "mirrored-of-pod", policy="Never", imagePullSecrets=[{"name": "own"}]
        )
        self.assertEqual(self.hosts[GREEDY].seen, {""})
        self.assertEqual(self.seen(MIRROR), {"of-mirror"})

    def test_only_the_named_namespaces_may_use_a_login(self):
        self.create(SYSTEM_SECRETS, secret("logins", {REGISTRY: "of-registry"}))
        self.configure([])
        self.assert_runs("kept")
        self.assert_runs("cached", "kept", policy="Never")
        self.create("/api/v1/namespaces", {"metadata": {"name": "other"}})
        pods = "/api/v1/namespaces/other/pods"
        thief = self.pod_of("thief", "kept")
        until("the pod is created", lambda: self.cluster.api.call("POST", pods, thief))
        until(
            "its pull fails, although the node has the image",
            lambda: json.dumps(self.cluster.api.get(pods + "/thief")["status"]),
            lambda status: "without a login" in status,
        )
        self.cluster.api.call("DELETE", pods + "/thief")
        until("the pod is gone", lambda: not self.cluster.api.get(pods)["items"])

    def test_a_missing_secret_is_named_and_a_new_password_applies_to_the_next_pull(self):
        self.configure([], ["*"])
        self.cluster.create(self.pod_of("early"))
        self.cluster.wait_event("early", "Failed", "the Secret logins in kube-system is missing")
        self.create(SYSTEM_SECRETS, secret("logins", {REGISTRY: "of-registry"}))
        self.assert_runs("first")
        self.addCleanup(setattr, Registry, "password", Registry.password)
        Registry.password = "changed"
        changed = secret("logins", {REGISTRY: "changed"})
        self.cluster.api.call("PUT", SYSTEM_SECRETS + "/logins", changed)
        self.assert_runs("second")
        self.assert_runs("first-again", "first", policy="Never")
        self.cluster.delete_pods()

    def test_a_mirror_that_hangs_only_delays_a_pull(self):
        self.create(SYSTEM_SECRETS, secret("logins", {REGISTRY: "of-registry"}))
        self.configure([GREEDY])
        self.assert_runs("hangs")


if __name__ == "__main__":
    main("logins", [f"--image-pull-seconds={PULL_S}"], nodes=2, workers=1)
