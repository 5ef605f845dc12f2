"""Ingresses and Gateways, with Python's HTTP client in front of the nodes and its HTTP server
behind them.

ingress_test.py SHOAL-BINARY [NAMES OF TESTS]
"""

import base64
import concurrent.futures
import contextlib
import hashlib
import http.client
import http.server
import json
import os
import re
import resource
import signal
import socket
import socketserver
import ssl
import subprocess
import sys
import threading
import time
import unittest

from harness import api
from harness.local_cluster import inside
from harness.pod_cluster import CORE, NETWORKING, SLICES, PodCluster
from harness.waiting import until

GATEWAYS = "/apis/gateway.networking.k8s.io/v1"

DEBIAN_PYTHON = "/usr/bin/python3"  # which has the package python3-grpcio
GRPC_SERVER = """
import concurrent.futures, grpc
server = grpc.server(concurrent.futures.ThreadPoolExecutor(2))
shout = grpc.stream_stream_rpc_method_handler(lambda requests, \
    _: (each.upper() for each in requests))
server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("app", {"Shout": shout})])
server.add_insecure_port("0.0.0.0:9000")
server.start()
server.wait_for_termination()
"""
# Sends the second message only after the answer to the first one.
GRPC_CLIENT = """
import grpc, queue, sys
messages = queue.Queue()
channel = grpc.insecure_channel(sys.argv[1], [("grpc.default_authority", sys.argv[2]), \
    ("grpc.enable_http_proxy", 0)])
answers = channel.stream_stream("/app/Shout")(iter(messages.get, None), timeout=60)
for word in (b"a", b"b"):
    messages.put(word)
    print(next(answers).decode())
messages.put(None)
print(answers.code())
"""


class Echo(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    paths = []

    def do_GET(self):
        if self.headers["Upgrade"]:
            return self.echo_frames()
        sent = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
        self.paths.append(self.path)
        time.sleep(float(self.headers["Sleep"] or 0))
        if self.headers["Hold"] == self.server.name:
            self.server.held.append(self.path)
            self.server.release.wait()
        body = json.dumps(
            {"pod": self.server.name, "path": self.path, "body": sent, **self.headers}
        ).encode()
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % len(body) + body)

    def echo_frames(self):
        """Serves a WebSocket with short messages."""
        key = hashlib.sha1(
            f"{self.headers['Sec-WebSocket-Key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11".encode()
        ).digest()
        self.wfile.write(
            b"HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
            b"Sec-WebSocket-Accept: %s\r\n\r\n" % base64.b64encode(key)
        )
        self.close_connection = True
        while head := self.rfile.read(6):
            payload = bytes(
                byte ^ head[2 + i % 4] for i, byte in enumerate(self.rfile.read(head[1] & 127))
            )
            self.wfile.write(bytes([head[0], len(payload)]) + payload)

    def do_PUT(self):
        """Answers with the size of the body."""
        size, buffer = 0, memoryview(bytearray(1 << 20))
        while count := self.rfile.readinto(buffer[: int(self.headers["Content-Length"]) - size]):
            size += count
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\n%010d" % size)

    def do_HEAD(self):
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\n")

    do_POST = do_GET


def self_signed(name):
    """Returns a new key and its self-signed certificate in PEM format."""
    return subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-keyout",
            "-",
            "-subj",
            "/CN=own",
            "-addext",
            f"subjectAltName={name}",
        ],
        capture_output=True,
        text=True,
        check=True,
    ).stdout


class WithBackend(unittest.TestCase):
    NODES = 2

    @classmethod
    def start_backend(cls, name, node):
        cls.cluster.start_pod(name, node, {"app": "web"})
        with inside(cls.cluster.networks[name]):
            server = http.server.ThreadingHTTPServer(("", 8080), Echo)
        server.socket.listen(256)
        server.name, server.held, server.handle_error = name, [], lambda *_: None
        server.release = threading.Event()  # ends the requests with the header Hold
        cls.addClassCleanup(server.release.set)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        return server

    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster = PodCluster(
            SHOAL, "ing", cls.NODES, ["--gateway-https-ports", "8443"]
        )
        cls.addClassCleanup(cluster.down)
        cls.start_backend("web", "n2")
        secrets = (
            "/api/v1/namespaces/kube-system/secrets?fieldSelector=metadata.name=shoal-ingress-ca"
        )
        authority = until("the authority exists", lambda: cluster.api.get(secrets)["items"])[0][
            "data"
        ]["tls.crt"]
        cls.trusts_cluster = ssl.create_default_context(cadata=base64.b64decode(authority).decode())

    def publish(self, name, port=(), **spec):
        """Publishes http://NAME.example/app."""
        self.cluster.create(
            f"{CORE}/services",
            name,
            {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": 8080, **dict(port)}]},
        )
        path = {
            "path": "/app",
            "pathType": "Prefix",
            "backend": {"service": {"name": name, "port": {"number": 80}}},
        }
        self.cluster.create(
            f"{NETWORKING}/ingresses",
            name,
            {"rules": [{"host": f"{name}.example", "http": {"paths": [path]}}], **spec},
        )
        return f"{name}.example"

    def connect(self, port, node="n1"):
        with inside(self.cluster.networks["switch"]):
            return socket.create_connection((self.cluster.ips[node], port), timeout=60)

    def ask(self, host, path="/app", tls=None, node="n1", body=None, headers=(), port=None):
        """Returns the status, and the body or the target of a redirect. The status is 0 if the
        connection fails."""
        with contextlib.closing(http.client.HTTPConnection(host)) as client:
            try:
                link = self.connect(port or (443 if tls else 80), node)
                client.sock = tls.wrap_socket(link, server_hostname=host) if tls else link
                client.request("POST" if body else "GET", path, body, dict(headers))
                response = client.getresponse()
                self.last_headers = response.headers
                return response.status, response.getheader("Location") or response.read()
            except OSError as error:
                return 0, str(error)

    def expect(self, status, host, **options):
        until(f"{host} answers {status}", lambda: self.ask(host, **options)[0] == status)
        self.haproxy(
            options.get("node", "n1")
        )  # until then, the previous process may get the next request

    def haproxy(self, node="n1"):
        """Waits until only one process listens on port 80. Returns its status, as in
        /proc/PID/status."""

        def find():
            pids = re.findall(
                r'"haproxy",pid=(\d+)', self.cluster.run(node, "ss", "-4Hltnp", "sport = 80")
            )
            with contextlib.suppress(OSError, ValueError):
                [pid] = pids
                with open(f"/proc/{pid}/status") as status:
                    return dict(re.findall(r"(\w+):\s*(\S+)", status.read()))

        return until("one HAProxy listens", find)

    def define_gateway_api(self):
        """Installs minimal CRDs, or the published ones if GATEWAY_API_CRDS names their file or
        folder."""
        if published := os.environ.get("GATEWAY_API_CRDS"):
            subprocess.run(
                [
                    "../../tools/kubectl",
                    "--kubeconfig",
                    f"{self.cluster.folder}/kubeconfig",
                    "create",
                    "-f",
                    published,
                ],
                check=True,
            )
        group = GATEWAYS.split("/")[2]
        version = {
            "name": "v1",
            "served": True,
            "storage": True,
            "subresources": {"status": {}},
            "schema": {
                "openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
            },
        }
        path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
        for kind, plural in {
            "GatewayClass": "gatewayclasses",
            "Gateway": "gateways",
            "HTTPRoute": "httproutes",
        }.items():
            if not published:
                self.cluster.create(
                    path,
                    f"{plural}.{group}",
                    {
                        "group": group,
                        "names": {"kind": kind, "plural": plural},
                        "versions": [version],
                        "scope": "Cluster" if kind == "GatewayClass" else "Namespaced",
                    },
                    annotations={"api-approved.kubernetes.io": "unapproved"},
                )
            until(
                f"{kind} is defined",
                lambda: (
                    "Established" in str(self.cluster.api.get(f"{path}/{plural}.{group}")["status"])
                ),
            )

    def create_accepted(self, collection, kind, **spec):
        path = f"{GATEWAYS}/{collection}"
        self.cluster.api.call(
            "POST",
            path,
            {
                "apiVersion": GATEWAYS.removeprefix("/apis/"),
                "kind": kind,
                "metadata": {"name": "main"},
                "spec": spec,
            },
        )
        until(
            f"the {kind} is accepted",
            lambda: "'reason': 'Accepted'" in str(self.cluster.api.get(f"{path}/main")),
        )


class Ingress(WithBackend):
    def test_every_node_forwards_requests(self):
        host = self.publish("plain")
        for node in self.cluster.nodes:
            self.expect(200, host, node=node)
        headers = {
            "Authorization": "Bearer x",
            "X-Forwarded-For": "192.0.2.1",
            "X-Forwarded-Proto": "https",
            "X_Forwarded_For": "192.0.2.1",
            "Own_Header": "kept",
        }
        seen = json.loads(self.ask(host, "/app/a%20b?c=d", body="x" * 500_000, headers=headers)[1])
        self.assertEqual(
            [
                seen[key]
                for key in ("path", "host", "authorization", "x-forwarded-for", "x-forwarded-proto")
            ],
            ["/app/a%20b?c=d", host, "Bearer x", self.cluster.ips["switch"], "http"],
        )
        self.assertEqual(len(seen["body"]), 500_000)
        self.assertEqual([seen.get("x_forwarded_for"), seen.get("own_header")], [None, "kept"])
        for given, status in {
            f"{host}.:80": 200,
            "[::1]:80": 404,
            f"{host}:@evil.example": 400,
            f"evil.example/.{host}": 400,
            "[::1]@evil.example": 400,
        }.items():
            self.assertEqual(self.ask(host, headers={"Host": given})[0], status, given)
        for path, status in {
            "/apple": 404,
            "/app/../admin": 400,
            "/app/%2e%2e%2fadmin": 400,
        }.items():
            self.assertEqual(self.ask(host, path)[0], status, path)
        self.assertEqual(len(self.ask(host)[1]), int(self.last_headers["Content-Length"]))
        with self.connect(80) as link:
            link.sendall(f"HEAD /app HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
            self.assertIn(b"content-length: 7\r\n", link.recv(1000))
        status = {
            "loadBalancer": {"ingress": [{"ip": self.cluster.ips[node]} for node in ("n1", "n2")]}
        }
        until(
            "the status",
            lambda: self.cluster.api.get(f"{NETWORKING}/ingresses/plain")["status"] == status,
        )
        self.cluster.patch(f"{CORE}/services/plain", {"spec": {"selector": {"app": "none"}}})
        self.expect(503, host)

    def test_connections_survive_reloads_and_restarts(self):
        host = self.publish("socket")
        self.expect(200, host)
        link = self.enterContext(self.connect(80))
        link.sendall(
            f"GET /app HTTP/1.1\r\nHost: {host}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
            f"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {'A' * 22}==\r\n\r\n".encode()
        )
        self.assertIn(b" 101 ", link.recv(1000))
        idle = self.enterContext(contextlib.closing(http.client.HTTPConnection(host)))
        idle.sock = self.connect(80)
        idle.request("GET", "/app")
        idle.getresponse().read()

        def check():
            link.sendall(b"\x81\x84\0\0\0\0ping")
            self.assertEqual((link.recv(1000), self.ask(host)[0]), (b"\x81\x04ping", 200))

        pid, other = self.haproxy()["Pid"], self.publish("reloaded")
        self.expect(200, other)
        self.cluster.patch(
            f"{NETWORKING}/ingresses/reloaded",
            {
                "metadata": {
                    "annotations": {
                        "nginx.ingress.kubernetes.io/whitelist-source-range": "192.0.2.1"
                    }
                }
            },
        )
        self.expect(403, other)
        self.assertNotEqual(self.haproxy()["Pid"], pid)
        check()
        idle.request("POST", "/app", "x")
        self.assertEqual(idle.getresponse().status, 200)
        self.cluster.shoal("kill", "n1/machine/ingress")
        check()
        with self.cluster.without_shoald("n1"):
            check()
        until("n1 serves", lambda: self.cluster.serves("n1"))
        self.cluster.api = self.cluster.client("n1", 60)
        for node in self.cluster.nodes:
            until(
                f"{node} is ready",
                lambda: "taints" not in self.cluster.api.get(f"/api/v1/nodes/{node}")["spec"],
            )
        self.expect(200, self.publish("adopted"))
        check()

    def test_haproxy_has_no_privileges_and_is_restarted(self):
        host = self.publish("killed")
        self.expect(200, host)
        before = self.haproxy()
        self.assertEqual(
            [before["Uid"] != "0", int(before["CapPrm"], 16), before["NoNewPrivs"]], [True, 0, "1"]
        )
        os.kill(int(before["Pid"]), signal.SIGKILL)
        until("a new process", lambda: self.haproxy()["Pid"] != before["Pid"])
        self.assertEqual(self.ask(host)[0], 200)

    def test_requests_are_logged_and_counted(self):
        host = self.publish("logged")
        self.expect(200, host)
        self.ask(host, "/app/last?secret", headers={"User-Agent": 'a","status":1'})

        def logged():
            with open(f"{self.cluster.data_dir('n1')}/ingress/access.log") as file:
                return [json.loads(line) for line in file if "last" in line and line.endswith("\n")]

        [entry] = until("the request is logged", logged)
        self.assertEqual(
            [
                entry[key]
                for key in ("status", "route", "service", "host", "path", "client", "user_agent")
            ],
            [
                200,
                "default/logged",
                "default/logged:80",
                host,
                "/app/last",
                self.cluster.ips["switch"],
                'a","status":1',
            ],
        )
        self.assertIn(
            'shoal_ingress_requests_total{namespace="default",route="logged",code="200"} 2',
            self.cluster.client("n1", 60).get("/metrics"),
        )

    def test_grpc(self):
        with inside(self.cluster.networks["web"]):
            server = subprocess.Popen([DEBIAN_PYTHON, "-c", GRPC_SERVER])
            self.addCleanup(server.wait)
            self.addCleanup(server.kill)
            until(
                "the server listens", lambda: socket.socket().connect_ex(("127.0.0.1", 9000)) == 0
            )
        host = self.publish("grpc", port={"targetPort": 9000, "appProtocol": "kubernetes.io/h2c"})
        until("the route exists", lambda: self.ask(host)[0] not in (404, 503))
        self.haproxy()
        self.assertEqual(
            self.cluster.run(
                "switch", DEBIAN_PYTHON, "-c", GRPC_CLIENT, f"{self.cluster.ips['n1']}:80", host
            ).split(),
            ["A", "B", "StatusCode.OK"],
        )

    def test_only_safe_requests_are_repeated(self):
        with inside(self.cluster.networks["web"]):
            hangs_up = socketserver.TCPServer(("", 9), lambda link, *_: link.recv(1000))
        threading.Thread(target=hangs_up.serve_forever, daemon=True).start()
        host = self.publish("flaky")
        self.expect(200, host)
        self.cluster.api.call(
            "POST",
            SLICES,
            {
                "metadata": {"name": "dead", "labels": {"kubernetes.io/service-name": "flaky"}},
                "addressType": "IPv4",
                "ports": [{"port": 9}],
                "endpoints": [{"addresses": [self.cluster.ips["web"]]}],
            },
        )
        self.expect(502, host, body="x")
        self.assertEqual({self.ask(host)[0] for _ in range(6)}, {200})

    def test_certificates(self):
        host = self.publish(
            "secure",
            tls=[{"hosts": ["secure.example", "kubernetes.default.svc"], "secretName": "own"}],
        )
        self.expect(200, host, tls=self.trusts_cluster)
        trusts_api = ssl.create_default_context(
            cadata=self.cluster.api.get(f"{CORE}/configmaps/kube-root-ca.crt")["data"]["ca.crt"]
        )
        self.assertIn("CERTIFICATE_VERIFY_FAILED", self.ask(host, tls=trusts_api)[1])
        self.assertEqual(self.ask(host, "/app?a"), (308, f"https://{host}/app?a"))
        for other in ("kubernetes.default.svc", "unknown.example", self.cluster.ips["n1"]):
            self.assertIn("UNRECOGNIZED_NAME", self.ask(other, tls=self.trusts_cluster)[1])
        pid, pem = self.haproxy()["Pid"], self_signed(f"DNS:{host},DNS:unknown.example")
        self.cluster.api.call(
            "POST",
            f"{CORE}/secrets",
            {"metadata": {"name": "own"}, "stringData": {"tls.crt": pem, "tls.key": pem}},
        )
        trusts_own = ssl.create_default_context(cadata=pem)
        self.expect(200, host, tls=trusts_own)
        self.assertEqual(self.haproxy()["Pid"], pid, "a new certificate needs no reload")
        self.assertIn("UNRECOGNIZED_NAME", self.ask("unknown.example", tls=trusts_own)[1])
        self.cluster.patch(f"{CORE}/secrets/own", {"stringData": {"tls.key": "broken"}})
        self.expect(200, self.publish("later"))
        self.assertEqual(self.ask(host, tls=trusts_own)[0], 200)
        trusts_own.set_alpn_protocols(["h2"])
        with trusts_own.wrap_socket(self.connect(443), server_hostname=host) as link:
            self.assertEqual(link.selected_alpn_protocol(), "h2")

        # The next owner of the host must not get this certificate by way of a broken Secret.
        other = "namespaces/kube-public"
        self.cluster.api.call("POST", f"/api/v1/{other}/secrets", {"metadata": {"name": "own"}})
        self.cluster.create(
            f"/apis/networking.k8s.io/v1/{other}/ingresses",
            "next",
            {"rules": [{"host": host}], "tls": [{"secretName": "own"}]},
        )
        self.cluster.api.call("DELETE", f"{NETWORKING}/ingresses/secure")
        until(
            "the certificate is gone",
            lambda: "UNRECOGNIZED_NAME" in self.ask(host, tls=self.trusts_cluster)[1],
        )

    def test_many_hosts_take_bounded_memory(self):
        def resident_kib():
            with open(f"/proc/{pid}/status") as status:
                return int(status.read().split("VmRSS:")[1].split()[0]) + int(
                    self.haproxy()["VmRSS"]
                )

        pid = self.cluster.processes("n1")[1]
        before = resident_kib()
        host = self.publish(
            "many", tls=[{"hosts": ["many.example", *(f"h{n}.example" for n in range(9_999))]}]
        )
        self.addCleanup(self.cluster.api.call, "DELETE", f"{NETWORKING}/ingresses/many")
        self.expect(200, host, tls=self.trusts_cluster)
        self.expect(404, "h9998.example", tls=self.trusts_cluster)
        self.assertLess(
            resident_kib() - before, 100_000, "a certificate for each host takes 180 MB"
        )

    def test_a_service_cannot_take_over_the_ports(self):
        ports = [{"name": f"p{port}", "port": port, "targetPort": 8080} for port in (80, 81)]
        ip = self.cluster.ips["n1"]
        self.cluster.create(
            f"{CORE}/services",
            "thief",
            {
                "selector": {"app": "web"},
                "ports": ports,
                "type": "LoadBalancer",
                "loadBalancerClass": "example.com/other",
            },
        )
        self.cluster.patch(
            f"{CORE}/services/thief/status", {"status": {"loadBalancer": {"ingress": [{"ip": ip}]}}}
        )
        with inside(self.cluster.networks["switch"]):
            until("the Service works", lambda: socket.socket().connect_ex((ip, 81)) == 0)
        self.assertEqual(self.ask("unknown.example")[0], 404)

    def test_an_address_that_haproxy_does_not_know_is_closed(self):
        """The address of a Gateway is in this state until HAProxy's maps have it."""
        host, address = self.publish("shared"), "198.51.100.77"
        self.expect(200, host)
        self.cluster.create(
            f"{CORE}/services",
            "early",
            {"ports": [{"port": 80}], "externalIPs": [address]},
            labels={"shoal.dev/gateway": "true"},
        )
        self.cluster.run("switch", "ip", "route", "add", address, "via", self.cluster.ips["n1"])
        self.cluster.ips["early"] = address
        until(
            "the address is closed",
            lambda: self.ask(host, node="early") == (503, b"This address has no routes"),
        )
        self.cluster.api.call(
            "POST",
            "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices",
            {
                "metadata": {"name": "early", "labels": {"kubernetes.io/service-name": "early"}},
                "addressType": "IPv4",
                "ports": [{"port": 80}],
                "endpoints": [{"addresses": [self.cluster.ips["n1"]]}],
            },
        )
        self.cluster.patch(
            f"{CORE}/services/early", {"metadata": {"labels": {"shoal.dev/gateway": None}}}
        )
        until(
            "an ordinary Service leads to the shared routes",
            lambda: self.ask(host, node="early")[0] == 200,
        )

    def test_a_large_upload_beside_many_idle_connections(self):
        host = self.publish("full")
        self.expect(200, host)
        resource.setrlimit(
            resource.RLIMIT_NOFILE, [resource.getrlimit(resource.RLIMIT_NOFILE)[1]] * 2
        )
        with inside(self.cluster.networks["switch"]):
            idle = [
                self.enterContext(
                    socket.create_connection((self.cluster.ips["n1"], 80), timeout=60)
                )
                for _ in range(10_000)
            ]
        idle[0].sendall(
            f"PUT /app HTTP/1.1\r\nHost: {host}\r\nContent-Length: {1 << 30}\r\n\r\n".encode()
        )
        piece = bytes(1 << 20)
        for _ in range(1024):
            idle[0].sendall(piece)
        for link, answer in {idle[0]: b"%d" % (1 << 30), idle[-1]: b'"web"'}.items():
            if link is idle[-1]:
                link.sendall(f"GET /app HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
            with http.client.HTTPResponse(link) as response:
                response.begin()
                self.assertIn(answer, response.read())
        self.assertLess(int(self.haproxy()["VmHWM"]), 200_000)

    def test_gateway(self):
        def rule(path, *filters, backends=({"name": "routed", "port": 80},), **more):
            return {
                "matches": [{"path": {"value": path}}],
                "filters": filters,
                "backendRefs": backends,
                **more,
            }

        self.publish("routed")
        self.define_gateway_api()
        host, pair = "gateway.example", [{"name": "Team", "value": "a"}]
        self.create_accepted("gatewayclasses", "GatewayClass", controllerName="shoal.dev/gateway")
        self.create_accepted(
            "namespaces/default/gateways",
            "Gateway",
            gatewayClassName="main",
            listeners=[
                {"name": "http", "protocol": "HTTP", "port": 80},
                {"name": "tcp", "protocol": "TCP", "port": 22},
                {
                    "name": "https",
                    "protocol": "HTTPS",
                    "port": 443,
                    "hostname": host,
                    "tls": {"certificateRefs": [{"name": "none"}]},
                },
                {
                    "name": "high",
                    "protocol": "HTTPS",
                    "port": 8443,
                    "tls": {"certificateRefs": [{"name": "none"}]},
                    "hostname": host,
                },
                {"name": "high-http", "protocol": "HTTP", "port": 8443},
            ],
        )
        rewrite = {
            "hostname": "inner.example",
            "path": {"type": "ReplacePrefixMatch", "replacePrefixMatch": "/v2"},
        }
        self.create_accepted(
            "namespaces/default/httproutes",
            "HTTPRoute",
            parentRefs=[{"name": "main"}],
            hostnames=[host],
            rules=[
                rule(
                    "/app",
                    {"type": "URLRewrite", "urlRewrite": rewrite},
                    {
                        "type": "RequestHeaderModifier",
                        "requestHeaderModifier": {"set": pair, "remove": ["Is-Admin"]},
                    },
                    {"type": "ResponseHeaderModifier", "responseHeaderModifier": {"add": pair}},
                ),
                rule(
                    "/old",
                    {
                        "type": "RequestRedirect",
                        "requestRedirect": {"scheme": "https", "statusCode": 301},
                    },
                    backends=[],
                ),
                rule(
                    "/split",
                    backends=[
                        {"name": "routed", "port": 80, "weight": 3},
                        {"name": "missing", "port": 80},
                    ],
                ),
                rule("/slow", timeouts={"request": "100ms"}),
                rule("/", matches=[{"queryParams": pair, "headers": pair}]),
            ],
        )
        for node in self.cluster.nodes:
            self.expect(200, host, node=node, tls=self.trusts_cluster)
        self.expect(200, host, tls=self.trusts_cluster, port=8443)
        self.assertEqual(
            self.ask(host, tls=self.trusts_cluster, port=8443, headers={"Host": "routed.example"})[
                0
            ],
            404,
        )
        status = f"{GATEWAYS}/namespaces/default/gateways/main"
        until(
            "only one port is missing",
            lambda: (
                re.findall(r"--gateway-\w+", str(self.cluster.api.get(status)["status"]))
                == ["--gateway-http"]
            ),
        )
        seen = json.loads(
            self.ask(host, "/app/a?b", headers={"Team": "b", "Is-Admin": "x", "Is_Admin": "x"})[1]
        )
        self.assertEqual(
            [seen.get(key) for key in ("path", "host", "team", "is-admin", "is_admin")],
            ["/v2/a?b", "inner.example", "a", None, None],
        )
        self.assertEqual(self.last_headers["Team"], "a")
        self.assertEqual(self.ask(host, "/old?a"), (301, f"https://{host}/old?a"))
        self.assertEqual(
            [self.ask(host, f"/?Team={team}", headers={"Team": "a"})[0] for team in "ab"],
            [200, 404],
        )
        self.assertEqual(self.ask(host, "/slow", headers={"Sleep": "300"})[0], 504)
        self.assertAlmostEqual(
            [self.ask(host, "/split")[0] for _ in range(400)].count(500), 100, delta=50
        )
        self.check_own_address(host)

    def check_own_address(self, host):
        """Moves the Gateway to an address of the pool."""
        cluster, gateway = self.cluster, f"{GATEWAYS}/namespaces/default/gateways/main"
        ip = cluster.ips["own"] = cluster.ips["n1"].rpartition(".")[0] + ".200"
        cluster.api.call(
            "POST",
            "/api/v1/namespaces/kube-system/configmaps",
            {"metadata": {"name": "shoal-load-balancers"}, "data": {"addresses": ip}},
        )
        cluster.patch(gateway, {"spec": {"addresses": [{"type": "IPAddress"}]}})
        until(
            "the Gateway has it",
            lambda: (
                cluster.api.get(gateway)["status"]["addresses"]
                == [{"type": "IPAddress", "value": ip}]
            ),
        )
        for options in ({}, {"tls": self.trusts_cluster, "port": 8443}):
            until("it serves the route", lambda: self.ask(host, node="own", **options)[0] == 200)
        self.assertEqual(
            json.loads(self.ask(host, node="own")[1])["x-forwarded-for"], cluster.ips["switch"]
        )
        self.assertEqual(self.ask("routed.example", node="own")[0], 404)
        for node in cluster.nodes:
            self.expect(404, host, node=node)
            for client in (node, "web"):
                with inside(cluster.networks[client]):
                    until(f"{client} reaches it", lambda: self.status_at(ip, host) == 200)

    @staticmethod
    def status_at(ip, host):
        with (
            contextlib.suppress(OSError),
            contextlib.closing(http.client.HTTPConnection(ip, timeout=5)) as client,
        ):
            client.request("GET", "/app", headers={"Host": host})
            return client.getresponse().status

    def check_api_address_leaves(self, troubled, healthy):
        def owns(node):
            with contextlib.suppress(OSError, api.Refused):
                return "shoal_api_address_owned 1" in cluster.client(node).get("/metrics")

        cluster = self.cluster
        cluster.api.call(
            "POST",
            "/api/v1/namespaces/kube-system/configmaps",
            {
                "metadata": {"name": "shoal-api"},
                "data": {"address": cluster.ips["n1"].rpartition(".")[0] + ".201"},
            },
        )
        until(f"{healthy} has the API address", lambda: owns(healthy))
        cluster.client(troubled, 60).get("/api/v1/namespaces/kube-system/configmaps/shoal-api")
        with cluster.without_shoald(healthy):
            until(f"{troubled} stands in", lambda: owns(troubled))
        until(f"{healthy} takes it back", lambda: owns(healthy) and not owns(troubled))
        cluster.api = cluster.client(healthy, 60)
        for node in cluster.nodes:
            until(
                f"{node} is ready",
                lambda: "taints" not in cluster.api.get(f"/api/v1/nodes/{node}")["spec"],
            )

    def test_a_taken_port_is_a_problem_of_the_node(self):
        def problem():
            conditions = self.cluster.api.get("/api/v1/nodes/n2")["status"]["conditions"]
            return "".join(
                each["message"] for each in conditions if each["type"] == "MachineProblem"
            )

        host = self.publish("taken", tls=[{"hosts": ["taken.example"]}])
        self.expect(200, host, node="n2", tls=self.trusts_cluster)
        pid = int(self.haproxy("n2")["Pid"])
        with self.cluster.without_shoald("n2"):
            os.kill(pid, signal.SIGKILL)
            until(
                "port 80 is free",
                lambda: not self.cluster.run("n2", "ss", "-Hltn", "sport = 80").strip(),
            )
            with inside(self.cluster.networks["n2"]):
                other_program = self.enterContext(socket.create_server(("", 80)))
        until(
            "n2 serves HTTPS", lambda: self.ask(host, node="n2", tls=self.trusts_cluster)[0] == 200
        )
        self.cluster.api = self.cluster.client("n1", 60)
        until("the Node reports it", lambda: "cannot listen at 0.0.0.0:80" in problem())
        until(
            "only n1 is listed",
            lambda: (
                self.cluster.api.get(f"{NETWORKING}/ingresses/taken")["status"]["loadBalancer"][
                    "ingress"
                ]
                == [{"ip": self.cluster.ips["n1"]}]
            ),
        )
        self.check_api_address_leaves("n2", "n1")
        other_program.close()
        self.expect(308, host, node="n2")
        until("the problem is gone", lambda: "cannot listen" not in problem())


class Failover(WithBackend):
    NODES = 3

    def hold(self, host, server, path, body=None):
        """Repeats a request until `server` has it and holds it. Returns the future of its
        answer."""

        def is_held():
            path_now = f"{path}/{len(Echo.paths)}"
            answer = self.threads.submit(
                self.ask, host, path_now, body=body, headers={"Hold": server.name}
            )
            until("the request arrives", lambda: answer.done() or path_now in server.held)
            return path_now in server.held and answer

        return until(f"{server.name} holds {path}", is_held)

    def check_unsent_requests_go_elsewhere(self):
        """One endpoint refuses connections, and one is silent."""
        ip = self.cluster.api.get(f"{CORE}/pods/web")["status"]["podIP"]
        host = self.publish("unsent")
        self.cluster.patch(f"{CORE}/services/unsent", {"spec": {"selector": {"app": "none"}}})
        with inside(self.cluster.networks["web"]):
            full = self.enterContext(socket.create_server((ip, 8082), backlog=0))
            self.enterContext(socket.create_connection(full.getsockname()))
        for port in (8081, 8082, 8080):
            self.cluster.api.call(
                "POST",
                SLICES,
                {
                    "metadata": {
                        "name": f"unsent-{port}",
                        "labels": {"kubernetes.io/service-name": "unsent"},
                    },
                    "addressType": "IPv4",
                    "ports": [{"name": "", "port": port}],
                    "endpoints": [{"addresses": [ip]}],
                },
            )
        self.expect(
            200, self.publish("after-unsent")
        )  # once this works, the node has seen all earlier slices
        self.assertEqual([self.ask(host, "/app/unsent", body="x")[0] for _ in range(3)], [200] * 3)
        self.assertEqual(Echo.paths.count("/app/unsent"), 3)

    def test_requests_when_a_machine_vanishes(self):
        self.threads = self.enterContext(concurrent.futures.ThreadPoolExecutor(8))
        self.check_unsent_requests_go_elsewhere()
        doomed, leaving = self.start_backend("doomed", "n3"), self.start_backend("leaving", "n1")
        host = self.publish("steady")
        until("n3 gets requests", lambda: "doomed" in str(self.ask(host)))
        spared = self.hold(host, leaving, "/app/spared", "x")
        self.cluster.patch(f"{CORE}/pods/leaving", {"metadata": {"labels": {"app": "none"}}})
        self.check_declared_death(host, doomed)
        self.assertEqual(self.ask(host, "/app/slow", headers={"Sleep": "1"})[0], 200)
        self.assertEqual(Echo.paths.count("/app/slow"), 1, "a slow request is not repeated")
        lost = self.hold(host, doomed, "/app/lost", "x")
        self.cluster.run("switch", "ip", "link", "set", "p3", "nomaster")
        cut = time.monotonic()
        lost.add_done_callback(
            lambda _: print(f"a POST that was sent failed after {time.monotonic() - cut:.3f} s")
        )
        times = []
        for _ in range(200):
            began = time.monotonic()
            self.assertEqual(self.ask(host)[0], 200)
            times.append(time.monotonic() - began)
        print(f"slowest request: {max(times):.3f} s; all 200 requests: {sum(times):.3f} s")
        self.assertEqual(lost.result()[0], 502)
        self.assertEqual(
            [Echo.paths.count(path) for path in doomed.held if "/get/" not in path],
            [1, 1],
            "no POST is repeated",
        )
        leaving.release.set()
        self.assertEqual(
            spared.result()[0], 200, "an endpoint that has left its Service finishes its requests"
        )

    def check_declared_death(self, host, doomed):
        """Checks that requests in flight survive when only shoald is down and its node is declared
        dead."""
        answers = [self.hold(host, doomed, "/app/post", "x"), self.hold(host, doomed, "/app/get")]
        with self.cluster.without_shoald("n3"):
            until(
                "n3 is declared dead",
                lambda: "unreachable" in str(self.cluster.api.get("/api/v1/nodes/n3")["spec"]),
            )
            self.assertFalse(concurrent.futures.wait(answers, timeout=2).done)
            doomed.release.set()
            self.assertEqual(
                [json.loads(answer.result()[1])["pod"] for answer in answers], ["doomed"] * 2
            )
            doomed.release.clear()
        until(
            "n3 is back", lambda: not self.cluster.api.get("/api/v1/nodes/n3")["spec"].get("taints")
        )
        until("n3 gets requests again", lambda: "doomed" in str(self.ask(host)))


if __name__ == "__main__":
    SHOAL = sys.argv.pop(1)
    unittest.main(warnings="ignore")
