"""Pulls from a registry that needs a password, hangs or serves corrupt layers; mirrors; pushed
images; garbage collection."""

import base64
import contextlib
import functools
import gzip
import json
import os
import re
import runpy
import signal
import ssl
import threading
from types import SimpleNamespace

from harness.archives import Image, add_blob, busybox_layer, digest_of, tar_of, write_archive
from harness.containers import BUSYBOX, PODS, ContainerCluster, container, pod
from harness.programs import ROOT
from harness.waiting import until
from suite import ContainerTest, main

images = SimpleNamespace(**runpy.run_path(ROOT / "tools/images"))
REGISTRY = "127.0.0.1:5001"
CONFIGS = "/apis/shoal.dev/v1alpha1/imageconfigs"
LOGIN = base64.b64encode(b"ann:s3cret").decode()


def as_zstd(content):
    """One frame with one raw block."""
    return bytes.fromhex("28b52ffd0038") + (len(content) << 3 | 1).to_bytes(3, "little") + content


class DifficultPull(images.Pull):
    timeout = None
    hanging, abandoned = threading.Event(), threading.Event()
    stalled, requests, withheld = [], [], set()

    def do_GET(self):
        self.requests.append(self.path)
        digest = self.path.partition("?")[0].rpartition("/")[2]
        if "/thief/" in self.path and digest in self.withheld:
            self.send_error(404)
        elif "/hangs/" in self.path:
            self.hanging.set()
            self.rfile.read()
            self.abandoned.set()
        elif "/stalls/" in self.path:
            self.stalled.append(self.path)
            self.rfile.read()
        elif "/private/" in self.path and self.headers["Authorization"] != "Basic " + LOGIN:
            self.send_response(401)
            self.send_header("WWW-Authenticate", 'Basic realm="test"')
            self.end_headers()
        else:
            with contextlib.suppress(
                ConnectionError
            ):  # a pull that fails cancels its other downloads
                super().do_GET()


class Images(ContainerTest):
    @classmethod
    def setUpClass(cls):
        cls.layout = images.Layout(cls.cluster.folder / "difficult")
        registry = cls.cluster.in_network(
            lambda: images.Registry(cls.layout, REGISTRY, DifficultPull)
        )
        threading.Thread(target=registry.serve_forever, daemon=True).start()

    def publish(self, name, text, command=("cat", "/text")):
        return images.build(
            self.layout, f"{name}:1", {"files": {"text": text}, "config": {"Cmd": command}}
        )

    def pod_of(self, name, image, policy="IfNotPresent", script=None, **spec):
        return pod(
            name, script, {"image": f"{REGISTRY}/{image}:1", "imagePullPolicy": policy}, **spec
        )

    def test_pull_policies(self):
        self.publish("moves", "old\n")
        self.cluster.create(self.pod_of("never", "moves", "Never"))
        self.waiting("never", "ErrImageNeverPull")
        self.cluster.create(self.pod_of("first", "moves", script="sleep 999"))
        status = self.cluster.wait_container("first", lambda c: c["ready"])
        self.assertEqual(
            f"{REGISTRY}/moves@" + self.layout.images()["moves:1"]["digest"], status["imageID"]
        )
        self.cluster.wait_event("first", "Pulling")
        self.cluster.wait_event("first", "Pulled", "Successfully pulled image")
        self.publish("moves", "new\n")
        self.assertEqual("old\n", self.cluster.output(self.pod_of("cached", "moves")))
        self.assertEqual("new\n", self.cluster.output(self.pod_of("always", "moves", "Always")))

    def test_an_image_as_a_volume(self):
        for name, image in (("volume", "local.test/pause:1"), ("no-volume", "local.test/absent:1")):
            self.cluster.create(
                pod(
                    name,
                    "head -c4 /v/passwd; touch /v/x 2>/dev/null",
                    {"volumeMounts": [{"name": "v", "mountPath": "/v", "subPath": "etc"}]},
                    restartPolicy="Never",
                    volumes=[{"name": "v", "image": {"reference": image}}],
                )
            )
        self.assertIn('"local.test/absent:1"', self.waiting("no-volume", "ImagePullBackOff"))
        if re.search(
            r"://v?(1|2\.[01])\.",
            self.cluster.api.get("/api/v1/nodes/n1")["status"]["nodeInfo"][
                "containerRuntimeVersion"
            ],
        ):
            self.assertIn("need containerd 2.2", self.waiting("volume", "CreateContainerError"))
        else:
            self.assertEqual(
                (1, "root"), (self.terminated("volume")["exitCode"], self.cluster.logs("volume"))
            )

    def test_credentials(self):
        self.publish("private", "inside\n")
        self.cluster.create(self.pod_of("anonymous", "private"))
        self.cluster.wait_event("anonymous", "Failed", "failed to resolve ")
        logins = {
            f"{REGISTRY}/private": {"username": "ann", "password": "outdated"},
            REGISTRY: {"auth": LOGIN},
        }
        self.cluster.create(
            {
                "apiVersion": "v1",
                "kind": "Secret",
                "metadata": {"name": "login"},
                "type": "kubernetes.io/dockerconfigjson",
                "stringData": {".dockerconfigjson": json.dumps({"auths": logins})},
            }
        )
        secrets = [{"name": "missing"}, {"name": "login"}]
        self.assertEqual(
            "inside\n",
            self.cluster.output(self.pod_of("known", "private", imagePullSecrets=secrets)),
        )
        self.cluster.wait_event("known", "FailedToRetrieveImagePullSecret", "(missing)")

    def test_a_private_image_is_only_for_pods_with_its_login(self):
        def set_password(path, password, method="POST"):
            logins = json.dumps({"auths": {REGISTRY: {"username": "ann", "password": password}}})
            self.cluster.api.call(
                method,
                path + "/secrets" + "/owner" * (method == "PUT"),
                {
                    "metadata": {"name": "owner"},
                    "type": "kubernetes.io/dockerconfigjson",
                    "stringData": {".dockerconfigjson": logins},
                },
            )

        manifest = self.publish("private/owned", "owned\n")
        name, secrets, default = (
            f"{REGISTRY}/private/owned",
            [{"name": "owner"}],
            "/api/v1/namespaces/default",
        )
        set_password(default, "s3cret")
        self.cluster.create(
            self.pod_of("owner", "private/owned", script="sleep 999", imagePullSecrets=secrets)
        )
        self.cluster.wait_ready("owner")
        records = next((self.cluster.folder / "nodes/n1").glob("**/registries/pull-records"))
        self.assertEqual(0o600, records.stat().st_mode & 0o777)
        set_password(default, "rotated", "PUT")  # the registry does not accept it
        self.cluster.shoal("kill", "--process", "n1")
        until("the restart", lambda: self.cluster.serves("n1"))
        self.cluster.api.close()
        thief = self.tenant("guesser")
        set_password(thief, "guess")
        names = [
            name + ":1",
            name + "@" + self.layout.images()["private/owned:1"]["digest"],
            manifest["config"]["digest"],
        ]
        attempts = [
            container(f"c{i}-{policy.lower()}", image=image, imagePullPolicy=policy)
            for i, image in enumerate(names)
            for policy in ("Never", "IfNotPresent")
        ]
        self.cluster.api.call(
            "POST", thief + "/pods", pod("guess", containers=attempts, imagePullSecrets=secrets)
        )

        def refused():
            statuses = self.cluster.api.get(thief + "/pods/guess")["status"].get(
                "containerStatuses", []
            )
            return len(attempts) == sum(
                c["state"].get("waiting", {}).get("reason")
                in (
                    ["ErrImageNeverPull"]
                    if "never" in c["name"]
                    else ["ErrImagePull", "ImagePullBackOff"]
                )
                for c in statuses
            )

        until("all attempts refused", refused)
        self.assertEqual(
            "owned\n",
            self.cluster.output(
                self.pod_of("rotated", "private/owned", "Never", imagePullSecrets=secrets)
            ),
        )

    def serve_layers(self, name, image, layers, diff_ids=None):
        """Serves the configuration of `image` with other layers, or with other diff IDs. Returns
        the manifest."""
        config = (
            {**image.config, "rootfs": {"type": "layers", "diff_ids": diff_ids}}
            if diff_ids
            else image.config
        )
        manifest = json.dumps(
            {
                "schemaVersion": 2,
                "layers": layers,
                "config": self.layout.store("config.v1+json", json.dumps(config).encode()),
            }
        )
        self.serve(name, manifest)
        return manifest

    def run_privately(self, name, image):
        """Runs the image in a new namespace, from a repository that needs a login. Returns its
        layers."""
        victim = self.tenant(name)
        layers = [
            self.layout.store("layer.v1.tar+gzip", gzip.compress(each)) for each in image.layers
        ]
        self.serve_layers("private/" + name, image, layers)
        self.cluster.api.call(
            "POST",
            victim + "/secrets",
            {
                "metadata": {"name": "login"},
                "type": "kubernetes.io/dockerconfigjson",
                "stringData": {
                    ".dockerconfigjson": json.dumps({"auths": {REGISTRY: {"auth": LOGIN}}})
                },
            },
        )
        self.run_in(victim, f"{REGISTRY}/private/{name}:1", imagePullSecrets=[{"name": "login"}])
        return layers

    def assert_present_but_refused(self, image):
        name = "left-" + image.rpartition("/")[2]
        self.cluster.create(self.pod_of(name, image, "Never", "cat /text", restartPolicy="Never"))
        state = self.cluster.wait_container(
            name,
            lambda c: (
                "terminated" in c["state"] or c["state"]["waiting"]["reason"] == "ErrImageNeverPull"
            ),
        )["state"]
        self.assertIn("waiting", state, "the pod has run")
        self.assertIn(
            f"{REGISTRY}/{image}:1", self.cluster.on_node("ctr -n k8s.io images ls -q").split()
        )

    def test_a_failed_pull_plants_no_image(self):
        # The name makes this test run before the node has used a login.
        self.assertEqual(
            [],
            [
                file
                for file in self.data().glob("registries/pull-records")
                if "registry " in file.read_text()
            ],
        )
        secret = Image(busybox_layer(), {"text": "later\n"})
        self.serve_layers("planted", secret, [])
        self.cluster.create(self.pod_of("plants", "planted"))
        self.cluster.wait_event("plants", "Failed", "mismatched image rootfs")
        self.cluster.api.call("DELETE", PODS + "/plants")
        self.run_privately("later", secret)
        self.assert_present_but_refused("planted")

    def test_a_registry_must_deliver_the_private_layers_that_it_names(self):
        secret = Image(busybox_layer(), {"text": "base\n"}, {"text": "secret\n"})
        layers = self.run_privately("kept", secret)

        DifficultPull.withheld.add(layers[2]["digest"])
        diff_ids, junk = (
            secret.config["rootfs"]["diff_ids"],
            self.layout.store("layer.v1.tar", tar_of({"junk": "x"})),
        )
        chain_id = functools.reduce(
            lambda parent, each: digest_of(f"{parent} {each}".encode()), diff_ids
        )
        claims = {
            "same-id": (layers, None),
            "same-blob": (layers[::2], diff_ids[::2]),
            "same-chain": ([junk], [chain_id]),
        }
        # containerd copies the digest of a layer into a label.
        claims["forged-label"] = (
            [{**junk, "digest": f"{junk['digest']},containerd.io/uncompressed={chain_id}"}],
            [chain_id],
        )
        claims["false-size"] = (
            [{**junk, "size": 1 << 50}],
            [chain_id],
        )  # must not make proofs fail for lack of space
        for name, claim in claims.items():
            if (
                name == "forged-label"
            ):  # a configuration that two repositories name would need a proof anyway
                secret.config = {**secret.config, "author": name}
            self.serve_layers("thief/" + name, secret, *claim)
            self.cluster.create(
                self.pod_of(name, "thief/" + name, script="cat /text", restartPolicy="Never")
            )
        for name in claims:
            with self.subTest(name):
                state = self.cluster.wait_container(
                    name,
                    lambda c: (
                        "terminated" in c["state"]
                        or "must deliver" in c["state"]["waiting"]["message"]
                    ),
                )["state"]
                self.assertIn("waiting", state, "the pod has run")
            self.cluster.api.call("DELETE", f"{PODS}/{name}")
        self.serve_layers("honest", secret, layers[:2], diff_ids[:2])
        self.assertEqual(
            "base\n", self.cluster.output(self.pod_of("honest", "honest", script="cat /text"))
        )
        self.assert_present_but_refused("thief/same-chain")

        def downloads_of_a_new_layer():
            name = f"fresh-{len(DifficultPull.requests)}"
            layer = self.publish(name, name)["layers"][-1]["digest"]
            self.cluster.create(
                pod(name, None, {"image": f"localhost:5001/{name}:1"}, restartPolicy="Never")
            )
            self.cluster.wait_event(name, "Pulled")
            return sum(layer in path for path in DifficultPull.requests)

        until("a pull that needs no proof", downloads_of_a_new_layer, lambda count: count == 1)

    def test_credentials_for_a_name_without_a_registry(self):
        config = self.cluster.folder / "nodes/n1/containerd.toml"
        config.write_text(config.read_text().replace(':5000"]', f':5000", "http://{REGISTRY}"]'))
        os.kill(self.containerd()[0], signal.SIGKILL)
        self.publish("private/short", "short\n")
        app = {"image": "private/short:1"}
        self.cluster.create(pod("short-anonymous", None, app))
        host = re.search(
            r'"([^"]+)/private/short:1"', self.waiting("short-anonymous", "ImagePullBackOff")
        )[1]
        logins = {f"https://index.{host}/v1/": {"auth": LOGIN}}
        self.cluster.create(
            {
                "kind": "Secret",
                "metadata": {"name": "default-registry"},
                "type": "kubernetes.io/dockerconfigjson",
                "stringData": {".dockerconfigjson": json.dumps({"auths": logins})},
            }
        )
        self.assertEqual(
            "short\n",
            self.cluster.output(
                pod("short", None, app, imagePullSecrets=[{"name": "default-registry"}])
            ),
        )

    def test_bad_images(self):
        layer = self.layout.blob(self.publish("corrupt", "corrupt")["layers"][0]["digest"])
        layer.write_bytes(layer.read_bytes()[::-1])
        self.publish("no-command", "", command=None)
        images.build(self.layout, "long-user:1", {"config": {"User": "x" * 1025}})
        for name in ("missing", "corrupt", "no-command", "UPPER", "long-user"):
            self.cluster.create(self.pod_of(name.lower(), name))
        self.assertIn("not found", self.waiting("missing", "ImagePullBackOff"))
        self.cluster.wait_event("missing", "BackOff", "Back-off pulling image")
        self.assertIn("unexpected commit digest", self.waiting("corrupt", "ImagePullBackOff"))
        self.assertIn("no command specified", self.waiting("no-command", "CreateContainerError"))
        self.waiting("upper", "InvalidImageName")
        self.cluster.wait_event("long-user", "Failed", "USER of at most")
        self.cluster.patch("missing", {"spec": {"containers": [{"name": "app", "image": BUSYBOX}]}})
        self.cluster.wait_event("missing", "Started")

    def test_a_hanging_registry_delays_neither_other_pulls_nor_the_deletion(self):
        self.cluster.create(self.pod_of("hangs", "hangs"))
        until("the pull", DifficultPull.hanging.is_set)
        self.publish("other", "fine\n")
        self.assertEqual("fine\n", self.cluster.output(self.pod_of("other", "other")))
        self.cluster.api.call("DELETE", PODS + "/hangs")
        until("the pull cancelled", DifficultPull.abandoned.is_set)

    def tenant(self, name):
        """Creates a namespace, and returns its path."""
        self.cluster.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
        path = "/api/v1/namespaces/" + name
        self.addCleanup(self.cluster.api.call, "DELETE", path)
        until(
            "its service account", lambda: self.cluster.api.get(path + "/serviceaccounts/default")
        )
        return path

    def test_the_hanging_pulls_of_one_pod_leave_room_for_others(self):
        many = [container(f"c{i}", image=f"{REGISTRY}/stalls/{i}:1") for i in range(32)]
        self.cluster.create(pod("many", containers=many))
        self.addCleanup(self.cluster.api.call, "DELETE", PODS + "/many")
        until("their pulls", lambda: len(DifficultPull.stalled) >= 4)
        self.publish("beside", "fine\n")
        self.assertEqual("fine\n", self.cluster.output(self.pod_of("beside", "beside")))

    def test_a_mirror_with_a_private_ca_and_a_password(self):
        key, certificate = self.cluster.folder / "mirror.key", self.cluster.folder / "mirror.crt"
        self.cluster.run(
            *"openssl req -x509 -newkey ed25519 -nodes -subj /CN=mirror".split(),
            "-addext",
            f"subjectAltName=IP:{self.address()}",
            "-keyout",
            key,
            "-out",
            certificate,
        )
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, key)
        mirror = self.cluster.in_network(
            lambda: images.Registry(self.layout, "0.0.0.0:5002", DifficultPull)
        )
        mirror.socket = tls.wrap_socket(mirror.socket, server_side=True)
        threading.Thread(target=mirror.serve_forever, daemon=True).start()
        self.publish("private/mirrored", "private\n"), self.publish("mirrored", "short\n")
        self.cluster.output(pod("needs-the-sandbox-image", "true"))
        everything = {
            "host": "*",
            "mirrors": [f"https://{self.address()}:5002"],
            "mirrorsOnly": True,
        }
        self.cluster.api.call(
            "POST", CONFIGS, {"metadata": {"name": "cluster"}, "spec": {"registries": [everything]}}
        )
        self.addCleanup(self.cluster.api.call, "DELETE", CONFIGS + "/cluster")
        self.cluster.create(pod("untrusted", None, {"image": "far.example/mirrored:1"}))
        self.cluster.wait_event("untrusted", "Failed", "unknown authority")
        self.cluster.api.call("DELETE", PODS + "/untrusted")
        registries = [{**everything, "ca": certificate.read_text()}]
        self.cluster.api.call(
            "PATCH",
            CONFIGS + "/cluster",
            {"spec": {"registries": registries}},
            "application/merge-patch+json",
        )
        self.assertEqual(
            "short\n", self.cluster.output(pod("mirrored", None, {"image": "mirrored:1"}))
        )
        self.cluster.create(
            {
                "kind": "Secret",
                "metadata": {"name": "far"},
                "type": "kubernetes.io/dockerconfigjson",
                "stringData": {
                    ".dockerconfigjson": json.dumps(
                        {"auths": {f"{self.address()}:5002": {"auth": LOGIN}}}
                    )
                },
            }
        )
        app = {"image": "far.example/private/mirrored:1"}
        self.assertEqual(
            "private\n",
            self.cluster.output(
                pod("mirrored-private", None, app, imagePullSecrets=[{"name": "far"}])
            ),
        )

    def address(self):
        return self.cluster.api.get("/api/v1/nodes/n1")["status"]["addresses"][0]["address"]

    def push(self, files, *words):
        return self.cluster.shoal(
            "push", write_archive(self.cluster.folder / "pushed.tar", files), *words
        ).strip()

    def test_a_pushed_image_replaces_the_registry(self):
        old = self.push(Image(busybox_layer(), {"text": "old\n"}).docker_files("pushed"))
        other = Image({"text": "other\n"}, architecture="s390x")
        self.push(Image(busybox_layer(), {"text": "new\n"}).oci_files("pushed:latest", other))
        self.cluster.create(
            pod("pushed-old", "cat /text; sleep 999", {"image": old, "imagePullPolicy": "Never"})
        )
        self.assertEqual("new\n", self.cluster.output(pod("pushed-new", None, {"image": "pushed"})))
        until("the old version", lambda: self.cluster.logs("pushed-old") == "old\n")

    def test_deploy_waits_for_the_answer_of_the_application(self):
        image = Image(
            busybox_layer(), {"index.html": "hello"}, command=["httpd", "-f", "-p", "8080"]
        )
        archive = write_archive(self.cluster.folder / "site.tar", image.docker_files())
        self.addCleanup(
            self.cluster.api.call, "DELETE", "/apis/apps/v1/namespaces/default/deployments"
        )
        done = self.cluster.attempt(
            "deploy", archive, "--host", "localhost", "--port", 8080, "--replicas", 1, "--no-tls"
        )
        self.assertEqual("http://localhost/\n", done.stdout, done.stderr)
        self.assertIn(f"{self.address()} answers with status 200", done.stderr)

    def run_in(self, namespace, image, **spec):
        """Starts a pod, and returns its imageID."""
        self.cluster.api.call("POST", namespace + "/pods", pod("app", app={"image": image}, **spec))
        return until(
            "their container",
            lambda: self.cluster.api.get(namespace + "/pods/app")["status"],
            lambda status: status["phase"] == "Running",
        )["containerStatuses"][0]["imageID"]

    def test_a_registry_cannot_claim_pushed_layers_by_their_digests(self):
        theirs = self.tenant("victim")
        secret = Image(busybox_layer(), *({"text": f"secret {each}"} for each in range(3)))
        diff_ids, files = (
            secret.config["rootfs"]["diff_ids"],
            {"oci-layout": '{"imageLayoutVersion": "1.0.0"}'},
        )
        forms = [("", bytes), ("", bytes), ("+gzip", gzip.compress), ("+zstd", as_zstd)]
        layers = [
            add_blob(files, "layer.v1.tar" + media, encode(each))
            for (media, encode), each in zip(forms, secret.layers)
        ]
        root = add_blob(
            files,
            "manifest.v1+json",
            {
                "schemaVersion": 2,
                "layers": layers,
                "config": add_blob(files, "config.v1+json", secret.config),
            },
        )
        pushed = self.push(
            {**files, "index.json": json.dumps({"schemaVersion": 2, "manifests": [root]})},
            "-n",
            "victim",
            "--as",
            "theirs:1",
        )
        image_id = self.run_in(theirs, "theirs:1")

        junk = [self.layout.store("layer.v1.tar", tar_of({"junk": str(each)})) for each in range(6)]
        # A first layer that depends only on the namespace would give no protection.
        unpacked = [
            digest_of(bytes(1024) + self.cluster.api.get(theirs)["metadata"]["uid"].encode()),
            *diff_ids,
        ]
        chain_id = functools.reduce(
            lambda parent, each: digest_of(f"{parent} {each}".encode()), unpacked
        )
        claims = {f"blob-{i}": ([layers[i]], [diff_ids[i]]) for i in (1, 2, 3)}
        claims.update({"diff-ids": (junk[:5], unpacked), "chain-id": (junk[5:], [chain_id])})
        for name, (claimed, ids) in claims.items():
            config = json.dumps(
                {**secret.config, "rootfs": {"type": "layers", "diff_ids": ids}}
            ).encode()
            manifest = {
                "schemaVersion": 2,
                "layers": claimed,
                "config": self.layout.store("config.v1+json", config),
            }
            self.serve(name, json.dumps(manifest))
            self.cluster.create(self.pod_of(name, name, restartPolicy="Never"))
        for name in claims:
            with self.subTest(name):
                state = self.cluster.wait_container(
                    name,
                    lambda c: (
                        "terminated" in c["state"] or "Pull" in c["state"]["waiting"]["reason"]
                    ),
                )["state"]
                self.assertIn("waiting", state, "the pull has succeeded")
                self.assertIn(
                    "not found" if name.startswith("blob") else "wrong diff id",
                    state["waiting"]["message"],
                )
        self.assertEqual(pushed.partition("@")[2], image_id)

    def serve(self, name, manifest):
        entry = self.layout.store("manifest.v1+json", manifest.encode())
        self.layout.list_images(
            {f"{name}:1": {**entry, "annotations": {images.NAME_ANNOTATION: f"{name}:1"}}}
        )

    def test_a_tenant_cannot_get_the_pushed_image_of_another_one(self):
        api, theirs = self.cluster.api, self.tenant("other")
        secret = Image(busybox_layer(), {"text": "secret\n"})
        self.push(secret.docker_files("theirs:1"), "-n", "other")
        self.run_in(theirs, "theirs:1")
        # Only root on the node knows this name, this manifest and this id.
        uid = api.get(theirs)["metadata"]["uid"]
        inner, _, digest = next(
            line.split()[:3]
            for line in self.cluster.on_node("ctr -n k8s.io images ls").splitlines()
            if uid in line
        )
        manifest = self.cluster.on_node(f"ctr -n k8s.io content get {digest}")
        image_id = json.loads(manifest)["config"]["digest"]
        for number, guess in enumerate(("theirs:1", image_id, image_id[7:15], inner)):
            self.cluster.create(
                pod(f"guess-{number}", None, {"image": guess, "imagePullPolicy": "Never"})
            )
            self.waiting(f"guess-{number}", "ErrImageNeverPull")
        self.serve("stolen", manifest)
        api.call(
            "POST",
            CONFIGS,
            {
                "metadata": {"name": "cluster"},
                "spec": {"registries": [{"host": REGISTRY, "plainHTTP": True}]},
            },
        )
        self.addCleanup(api.call, "DELETE", CONFIGS + "/cluster")
        self.cluster.create(self.pod_of("stolen", "stolen"))
        self.cluster.wait_event("stolen", "Failed", "an image that was pushed")
        # containerd would reuse the unpacked layers that this image claims to have.
        forged = Image(busybox_layer(), {"text": "anything"})
        forged.config = secret.config
        self.push(forged.oci_files("forged:1"), "-n", "default")
        self.cluster.create(pod("forged", None, {"image": "forged:1"}))
        self.cluster.wait_event("forged", "Failed", "wrong diff id")

    def test_unused_images_are_removed(self):
        # The other tests need a node that keeps its images.
        self.publish("once", "once\n")
        with ContainerCluster(
            self.cluster.program, "unused", 1, ["--image-gc-threshold=0", "--image-gc-seconds=3"]
        ) as cluster:
            registry = cluster.in_network(
                lambda: images.Registry(self.layout, REGISTRY, DifficultPull)
            )
            threading.Thread(target=registry.serve_forever, daemon=True).start()
            cluster.create(pod("stays"))
            cluster.wait_ready("stays")
            # Its user is longer than any message of CRI. A cancelled pull can leave such an image,
            # too.
            images.build(self.layout, "huge:1", {"config": {"User": "x" * (17 << 20)}})
            cluster.on_node(f"ctr -n k8s.io images pull --plain-http {REGISTRY}/huge:1")
            cluster.output(self.pod_of("once", "once"))
            left = until(
                "the image removed",
                lambda: cluster.on_node("ctr -n k8s.io images ls -q"),
                lambda names: "/once" not in names and "/huge" not in names,
            )
        self.assertIn(BUSYBOX, left.split())
        self.assertIn("/pause:3.", left)


if __name__ == "__main__":
    main("images", ["--image-gc-seconds=3600", "--image-pull-seconds=80"])
