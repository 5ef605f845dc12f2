"""Requests that nodes forward: to aggregated API servers, and to pods and Services.

proxy_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import base64
import http.client
import http.server
import json
import pathlib
import signal
import ssl
import subprocess
import threading

from harness import group
from harness.waiting import until
from harness.webhook_server import Webhooks, make_certificate, patched

KUBECTL = pathlib.Path(__file__).resolve().parents[2] / "tools/kubectl"
CORE = "/api/v1/namespaces/default"
RBAC = "/apis/rbac.authorization.k8s.io/v1/namespaces/default"
API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
AUTHENTICATION = "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication"
FISH = "/apis/sea.example.com/v1"
POD_IP = "127.77.0.1"
UPGRADE = {"Connection": "Upgrade", "Upgrade": "SPDY/3.1"}
DOCUMENTS = {
    FISH: {
        "kind": "APIResourceList",
        "groupVersion": "sea.example.com/v1",
        "resources": [
            {
                "name": "fishes",
                "kind": "Fish",
                "namespaced": False,
                "verbs": ["get"],
                "shortNames": ["fi"],
            }
        ],
    },
    FISH + "/fishes/cod": {
        "apiVersion": "sea.example.com/v1",
        "kind": "Fish",
        "metadata": {"name": "cod"},
    },
    "/openapi/v3": {"paths": {FISH[1:]: {}}},
}


class Echo(http.server.BaseHTTPRequestHandler):
    """Serves DOCUMENTS and /page, redirects paths that end with /moved, and describes every other
    request."""

    protocol_version = "HTTP/1.1"

    def log_message(self, *_):
        pass

    def do_GET(self):
        seen = {
            "method": self.command,
            "path": self.path,
            "body": self.rfile.read(int(self.headers.get("Content-Length", 0))).decode(),
            "headers": {name.lower(): self.headers.get_all(name) for name in self.headers},
        }
        is_page = self.path == "/page"
        body = '<a href="/next">' if is_page else json.dumps(DOCUMENTS.get(self.path, seen))
        is_moved = self.path.endswith("/moved")
        self.send_response(307 if is_moved else 200)
        if is_moved:
            self.send_header("Location", "https://elsewhere.example/")
        self.send_header("Content-Type", "text/html" if is_page else "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body.encode())

    do_HEAD = do_POST = do_PUT = do_PATCH = do_DELETE = do_OPTIONS = do_GET


class ProxyCase(group.Group):
    def serve(self, host, tls=None, handler=Echo):
        """Starts a server and returns its port."""
        server = http.server.ThreadingHTTPServer((host, 0), handler)
        server.handle_error = lambda *_: None  # nodes are killed while they have connections
        if tls:
            server.socket = tls.wrap_socket(
                server.socket, server_side=True, do_handshake_on_connect=False
            )
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server.server_address[1]

    def ask(self, path, method="GET", headers=None, body=None, at="n1"):
        """Returns the response, with its body as `text`."""
        link = http.client.HTTPSConnection(self.link(at).host, context=self.client.tls, timeout=60)
        self.addCleanup(link.close)
        link.request(method, path, body, headers or {})
        response = link.getresponse()
        response.text = response.read().decode()
        return response

    def assert_refused(self, response, status, message):
        self.assertEqual(response.status, status, response.text)
        self.assertIn(message, response.text)

    def patch(self, path, change, at="n1"):
        self.link(at).call("PATCH", path, change, "application/merge-patch+json")

    def kubectl(self, at, *words):
        done = subprocess.run(
            [
                KUBECTL,
                "--kubeconfig",
                self.nodes["n1"].data / "admin.kubeconfig",
                "--server",
                "https://" + self.link(at).host,
                "--cache-dir",
                self.folder,
                *words,
            ],
            capture_output=True,
            text=True,
            timeout=300,
            check=False,
        )
        return done.stdout + done.stderr


class AggregatedServers(ProxyCase):
    NAME = API_SERVICES + "/v1.sea.example.com"

    def await_reason(self, reason, at="n1"):
        self.until(
            reason,
            lambda: (
                [reason]
                == [
                    each["reason"]
                    for each in self.link(at).get(self.NAME)["status"].get("conditions", [])
                ]
            ),
        )

    def register(self):
        """Takes an APIService through the reasons for which it can be unavailable."""
        key, certificate = make_certificate(self.folder)
        published = self.client.get(AUTHENTICATION)["data"]
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, key)
        tls.load_verify_locations(cadata=published["requestheader-client-ca-file"])
        tls.verify_mode = ssl.CERT_REQUIRED
        port = self.serve("127.0.0.1", tls)
        self.client.call(
            "POST",
            API_SERVICES,
            {
                "metadata": {"name": "v1.sea.example.com"},
                "spec": {
                    "group": "sea.example.com",
                    "version": "v1",
                    "groupPriorityMinimum": 10,
                    "versionPriority": 10,
                    "caBundle": base64.b64encode(published["client-ca-file"].encode()).decode(),
                    "service": {"namespace": "default", "name": "hooks", "port": port},
                },
            },
        )
        self.await_reason("ServiceNotFound")
        self.client.call(
            "POST",
            CORE + "/services",
            {
                "metadata": {"name": "hooks"},
                "spec": {"type": "ExternalName", "externalName": "localhost"},
            },
        )
        self.await_reason("FailedDiscoveryCheck")  # another CA has signed the server's certificate
        self.assert_refused(self.ask(FISH + "/fishes"), 503, "service unavailable")
        self.patch(
            self.NAME, {"spec": {"caBundle": base64.b64encode(certificate.read_bytes()).decode()}}
        )
        self.await_reason("Passed")

    def test_every_node_serves_an_aggregated_api(self):
        self.grow(3)
        self.register()
        self.until("n2 knows it", lambda: FISH[1:] in self.ask("/openapi/v3", at="n2").text)
        self.assertEqual(
            self.kubectl("n2", "get", "fi", "cod", "-o", "name"), "fish.sea.example.com/cod\n"
        )
        self.assertEqual(
            self.client.get("/apis/sea.example.com")["preferredVersion"]["version"], "v1"
        )
        self.assertEqual(self.client.get("/openapi/v3" + FISH)["path"], "/openapi/v3" + FISH)

        for headers in ({}, UPGRADE):
            moved = self.ask(FISH + "/fishes/moved", headers=headers)
            self.assertEqual(
                (moved.status, moved.getheader("Location"), moved.text),
                (
                    502,
                    None,
                    "the backend attempted to redirect this request, which is not permitted",
                ),
            )
        self.assert_refused(
            self.ask(FISH + "/fishes", headers={"Impersonate-User": "eve"}), 403, "eve"
        )
        seen = json.loads(
            self.ask(
                FISH + "/fishes?a=b",
                "POST",
                body="{}",
                at="n2",
                headers={
                    "Impersonate-User": "ann",
                    "Impersonate-Group": "system:masters",
                    "Impersonate-Extra-a%2fb": "c",
                    "X-Remote-Group": "forged",
                    "Authorization": "Bearer secret",
                    "Connection": "X-Remote-User",
                },
            ).text
        )
        self.assertEqual((seen["path"], seen["body"]), (FISH + "/fishes?a=b", "{}"))
        self.assertEqual(
            {
                name: values
                for name, values in seen["headers"].items()
                if name.startswith(("x-remote", "impersonate", "authorization"))
            },
            {
                "x-remote-user": ["ann"],
                "x-remote-extra-a%2fb": ["c"],
                "x-remote-group": ["system:masters", "system:authenticated"],
            },
        )

        published, leader = self.client.get(AUTHENTICATION), until("a leader", self.leader)
        self.nodes[leader].end(signal.SIGKILL)
        other = "n3" if leader == "n2" else "n2"
        self.patch(self.NAME, {"spec": {"service": {"name": "gone"}}}, other)
        self.await_reason("ServiceNotFound", other)
        self.assertEqual(self.link(other).get(AUTHENTICATION), published)
        self.link(other).call("DELETE", self.NAME)
        self.assertEqual(self.ask(FISH, at=other).status, 404)


class Connections(ProxyCase):
    def add_pod(self, name, **spec):
        self.until(
            "the pod is created",
            lambda: self.client.call(
                "POST",
                CORE + "/pods",
                {
                    "metadata": {"name": name},
                    "spec": {"containers": [{"name": "main", "image": "none"}], **spec},
                },
            ),
        )

    def set_address(self, address):
        self.patch(
            CORE + "/pods/web/status", {"status": {"podIP": address, "podIPs": [{"ip": address}]}}
        )

    def test_the_proxy_reaches_pods_and_nothing_else(self):
        port = self.serve(POD_IP)
        self.add_pod("web", schedulerName="none")
        self.set_address(POD_IP)
        pod = f"{CORE}/pods/web:{port}/proxy"
        for method in "GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS":
            path = "/a%2Fb//c/?resourceVersion=x"
            seen = json.loads(
                self.ask(
                    pod + path, method, {"Authorization": "Bearer x", "Accept": "a/b"}, "hi"
                ).text
            )
            self.assertEqual((seen["method"], seen["path"], seen["body"]), (method, path, "hi"))
            self.assertNotIn("authorization", seen["headers"])
        self.assertEqual(self.ask(pod + "/", "HEAD").status, 200)
        self.assertEqual(self.ask(pod + "?a=b").getheader("Location"), pod + "/?a=b")
        self.assertEqual(
            self.kubectl("n1", "get", "--raw", pod + "/page"), f'<a href="{pod}/next">'
        )
        self.assert_refused(
            self.ask(CORE + "/pods/web:1/proxy/"), 503, "error trying to reach service"
        )
        for name in "web:65536", "ftp:web:80", ":", "a:b:c:d":
            self.assert_refused(self.ask(f"{CORE}/pods/{name}/proxy/"), 400, "invalid pod request")

        self.client.call(
            "POST",
            CORE + "/services",
            {
                "metadata": {"name": "web"},
                "spec": {"ports": [{"name": "www", "port": 80, "targetPort": port}]},
            },
        )
        self.assert_refused(self.ask(CORE + "/services/web:81/proxy/"), 503, "no service port 81")
        self.client.call(
            "POST",
            "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices",
            {
                "metadata": {"name": "forged", "labels": {"kubernetes.io/service-name": "web"}},
                "addressType": "FQDN",
                "ports": [{"name": "www", "port": port}],
                "endpoints": [
                    {"addresses": ["forged.localhost"], "targetRef": {"kind": "Pod", "name": "web"}}
                ],
            },
        )
        self.assert_refused(
            self.ask(CORE + "/services/web:80/proxy/"), 503, "no endpoints available"
        )
        self.set_address("127.0.0.1")
        self.assert_refused(self.ask(pod + "/"), 400, "address not allowed")

    def test_exec_is_authorized_and_admitted_once(self):
        self.grow(2)
        self.add_pod("far", nodeName="n2")
        self.until(
            "it runs", lambda: self.client.get(CORE + "/pods/far")["status"]["phase"] == "Running"
        )
        url = CORE + "/pods/far/exec?command=ls&command=a+b&stdout=1&tty=False"
        self.client.call(
            "POST",
            RBAC + "/roles",
            {
                "metadata": {"name": "read"},
                "rules": [{"apiGroups": [""], "resources": ["*"], "verbs": ["get"]}],
            },
        )
        self.client.call(
            "POST",
            RBAC + "/rolebindings",
            {
                "metadata": {"name": "read"},
                "roleRef": {"kind": "Role", "name": "read"},
                "subjects": [{"kind": "User", "name": "eve"}],
            },
        )
        self.assert_refused(
            self.ask(url, headers={"Impersonate-User": "eve", **UPGRADE}), 403, "cannot create"
        )
        self.assert_refused(self.ask(url), 400, "Upgrade request required")
        self.assertIn(
            "the simulated runtime does not support exec",
            self.kubectl("n1", "exec", "far", "--", "ls"),
        )

        hooks = Webhooks(self.folder)
        self.addCleanup(hooks.close)
        self.client.call(
            "POST",
            "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations",
            {
                "metadata": {"name": "exec"},
                "webhooks": [
                    {
                        "name": "exec.example.com",
                        "clientConfig": hooks.client_config("/exec"),
                        "sideEffects": "None",
                        "admissionReviewVersions": ["v1"],
                        "rules": [
                            {
                                "apiGroups": [""],
                                "apiVersions": ["v1"],
                                "operations": ["CONNECT"],
                                "resources": ["pods/exec"],
                            }
                        ],
                    }
                ],
            },
        )
        hooks.answers["/exec"] = lambda _: {"allowed": True}
        self.assert_refused(self.ask(url, "POST", UPGRADE), 405, "does not support exec")
        self.assertEqual(
            [request["object"] for _, request in hooks.seen],
            [
                {
                    "kind": "PodExecOptions",
                    "apiVersion": "v1",
                    "stdout": True,
                    "command": ["ls", "a b"],
                }
            ],
        )
        hooks.answers["/exec"] = lambda _: patched(
            {"op": "add", "path": "/container", "value": "other"}
        )
        self.assert_refused(self.ask(url, "POST", UPGRADE), 400, "container other is not valid")
        hooks.answers["/exec"] = lambda _: {
            "allowed": False,
            "status": {"code": 403, "message": "no shells"},
        }
        uid = self.client.get(CORE + "/pods/far")["metadata"]["uid"]
        self.assert_refused(
            self.ask(f"{url}&admittedPod={uid}", "POST", UPGRADE, at="n2"), 403, "no shells"
        )


if __name__ == "__main__":
    group.main()
