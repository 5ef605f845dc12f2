"""The annotations of ingress-nginx, with a real HAProxy.

ingress_annotations_test.py SHOAL-BINARY [NAMES OF TESTS]
"""

import base64
import concurrent.futures
import hashlib
import json
import socket
import subprocess
import sys
import unittest

import ingress_test
from harness.local_cluster import inside
from harness.pod_cluster import CORE, NETWORKING
from harness.programs import ROOT
from harness.waiting import until


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def hashed(scheme, password):
    return subprocess.check_output(["openssl", "passwd", scheme, password], text=True).strip()


def nginx(annotations):
    return {
        "nginx.ingress.kubernetes.io/" + name.replace("_", "-"): value
        for name, value in annotations.items()
    }


class Annotations(ingress_test.WithBackend):
    NODES = 1

    @classmethod
    def start_backend(cls, name, _):
        cls.backend = super().start_backend(name, "n1")
        cls.cluster.create(
            f"{CORE}/services",
            "web",
            {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": 8080}]},
        )

    def ingress(self, name, host=None, path="/app", **annotations):
        backend = {"service": {"name": "web", "port": {"number": 80}}}
        rule = {
            "host": host or f"{name}.example",
            "http": {
                "paths": [{"path": path, "pathType": "ImplementationSpecific", "backend": backend}]
            },
        }
        self.cluster.create(
            f"{NETWORKING}/ingresses", name, {"rules": [rule]}, annotations=nginx(annotations)
        )
        return rule["host"]

    def annotate(self, name, **annotations):
        self.cluster.patch(
            f"{NETWORKING}/ingresses/{name}", {"metadata": {"annotations": nginx(annotations)}}
        )

    def own_address(self):
        with self.connect(80) as link:
            return link.getsockname()[0]

    def test_source_ranges(self):
        host = self.ingress("public", path="/")
        others = ",".join(f"192.0.2.{i}" for i in range(200)) + ",2001:db8::/32"
        self.ingress("ranges", host, "/admin", whitelist_source_range=others)
        self.expect(403, host, path="/admin")
        self.expect(200, host)
        for path in ("/admin/a", "//admin", "/%61dmin", "/admin.php", "/admin?a"):
            self.assertEqual(
                self.ask(host, path, headers={"X-Forwarded-For": "192.0.2.1"})[0], 403, path
            )
        self.annotate("ranges", whitelist_source_range=f"{others}, {self.own_address()}/24")
        self.expect(200, host, path="/admin")
        self.annotate("ranges", denylist_source_range=self.own_address())
        self.expect(403, host, path="/admin")

    def test_a_link_local_address_does_not_pass_a_deny_list(self):
        host = self.ingress("denied", denylist_source_range="192.0.2.1")
        self.expect(200, host)
        self.cluster.run("n1", "ip", "address", "add", "fe80::1/64", "dev", "lo", "nodad")
        with (
            inside(self.cluster.networks["n1"]),
            socket.create_connection(("fe80::1%lo", 80)) as link,
        ):
            link.sendall(f"GET /app HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
            self.assertIn(b" 403 ", link.recv(100))

    def test_passwords(self):
        def login(user, password):
            return {"Authorization": "Basic " + encoded(f"{user}:{password}")}

        host = self.ingress(
            "login", auth_type="basic", auth_secret="users", auth_realm="100% $TEAM #1"
        )
        self.expect(503, host)
        self.cluster.wait_for_event("login", "the Secret users does not exist")
        password = "a long password: 17+"
        users = {
            "apr1": hashed("-apr1", password),
            "md5": hashed("-1", password),
            "-sha512": hashed("-6", password),
            "bcrypt": "$2y$05$kVA.MaKPMiVA7qFRwDcamOJNHM2RSJtWSqYHSw.PrUIQI3Tuwar7e",
            "sha1": "{SHA}" + base64.b64encode(hashlib.sha1(password.encode()).digest()).decode(),
        }
        file = "".join(f"{user}:{hash}\n" for user, hash in users.items())
        self.cluster.api.call(
            "POST",
            f"{CORE}/secrets",
            {"metadata": {"name": "users"}, "data": {"auth": encoded(file)}},
        )
        self.expect(200, host, headers=login("apr1", password))
        for user in users:
            status, body = self.ask(host, headers=login(user, password))
            self.assertEqual(status, 200, user)
            self.assertNotIn(b"authorization", body.lower())
            for wrong in ("", "wrong", users[user]):
                self.assertEqual(self.ask(host, headers=login(user, wrong))[0], 401, user)
        self.assertEqual(self.ask(host, headers=login("stranger", password))[0], 401)
        self.assertEqual(self.ask(host)[0], 401)
        self.assertIn('realm="100% $TEAM #1"', self.last_headers["WWW-Authenticate"])
        self.annotate("login", satisfy="any", allowlist_source_range=self.own_address())
        self.expect(200, host)

    def test_an_unknown_annotation_closes_the_route(self):
        host = self.ingress("open", path="/")
        self.ingress("closed", host, "/private", auth_url="http://login.example/")
        self.expect(200, host)
        self.cluster.wait_for_event("closed", "RouteClosed")
        until("the route is closed", lambda: b"closed" in self.ask(host, "/private")[1])
        done = subprocess.run(
            [
                ROOT / "tools/kubectl",
                "--kubeconfig",
                self.cluster.kubeconfig,
                "--cache-dir",
                self.cluster.folder / "kubectl",
                "label",
                "ingress/closed",
                "a=b",
            ],
            capture_output=True,
            text=True,
            check=True,
        )
        self.assertRegex(done.stderr, "Warning: will not work as written: .* get status 503")
        self.annotate("closed", auth_url=None)
        self.expect(200, host, path="/private")

    def test_an_ingress_with_too_many_rules_gets_an_event(self):
        api, backend = self.cluster.api, {"service": {"name": "web", "port": {"number": 80}}}
        api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "large"}})
        self.addCleanup(api.call, "DELETE", "/api/v1/namespaces/large")
        paths = [{"path": f"/{i}", "pathType": "Prefix", "backend": backend} for i in range(4001)]
        uid = api.call(
            "POST",
            "/apis/networking.k8s.io/v1/namespaces/large/ingresses",
            {
                "metadata": {"name": "many", "annotations": nginx({"use_regex": "true"})},
                "spec": {"rules": [{"host": "many.example", "http": {"paths": paths}}]},
            },
        )["metadata"]["uid"]
        self.addCleanup(
            api.call, "DELETE", "/apis/networking.k8s.io/v1/namespaces/large/ingresses/many"
        )
        self.expect(503, "many.example", path="/0")
        event = until(
            "the Event",
            lambda: api.get("/api/v1/namespaces/large/events?fieldSelector=reason%3DRouteClosed")[
                "items"
            ],
        )[0]
        self.assertEqual(
            ("Ingress", uid), (event["involvedObject"]["kind"], event["involvedObject"]["uid"])
        )
        self.assertIn("too many rules", event["message"])

    def test_limits(self):
        busy, slow = (
            self.ingress("busy", limit_connections="1"),
            self.ingress("slow", limit_rpm="1"),
        )
        self.expect(200, slow)
        self.assertEqual([self.ask(slow)[0] for _ in range(6)][::5], [200, 503])
        with concurrent.futures.ThreadPoolExecutor() as pool:
            held = pool.submit(self.ask, busy, headers={"Hold": "web"})
            until("the backend holds a request", lambda: self.backend.held)
            status = self.ask(busy)[0]
            self.backend.release.set()
        self.assertEqual((held.result()[0], status), (200, 503))

    def test_redirects_and_headers(self):
        for name, annotations, path, answer in [
            (
                "moved",
                {"permanent_redirect": "https://b.example/%41"},
                "/app",
                (301, "https://b.example/%41"),
            ),
            ("root", {"app_root": "/app"}, "/", (302, "http://root.example/app")),
            ("forced", {"force_ssl_redirect": "true"}, "/app", (308, "https://forced.example/app")),
        ]:
            host = self.ingress(name, **annotations)
            until(f"{host} redirects", lambda: self.ask(host, path), answer.__eq__)
        host = self.ingress("headers", upstream_vhost="inner.example", x_forwarded_prefix="/a")
        self.expect(200, host)
        seen = {name.lower(): value for name, value in json.loads(self.ask(host)[1]).items()}
        self.assertEqual((seen["host"], seen["x-forwarded-prefix"]), ("inner.example", "/a"))

    def test_rewrites(self):
        host = self.ingress("rewrite", path="/api(/|,)?(.*)", rewrite_target="/v2/$2")
        self.expect(200, host, path="/api")
        self.assertEqual(
            json.loads(self.ask(host, "/API/a%20b%3F/c:d?e=f")[1])["path"], "/v2/a%20b%3F/c:d?e=f"
        )
        self.assertEqual(self.ask(host, "/api../secret")[0], 400)


if __name__ == "__main__":
    ingress_test.SHOAL = sys.argv.pop(1)
    unittest.main(warnings="ignore")
