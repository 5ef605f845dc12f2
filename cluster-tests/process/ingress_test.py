"""Ingresses, with Python's HTTP client in front of the nodes and its HTTP server behind them.

    ingress_test.py SHOAL-BINARY [NAMES OF TESTS]
"""
import contextlib
import http.client
import http.server
import json
import socket
import ssl
import subprocess
import sys
import threading
import unittest

from pod_cluster import CORE, NETWORKING, SLICES, PodCluster, inside, until


class Echo(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        if self.headers["Upgrade"]:
            self.wfile.write(b"HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
            self.wfile.write(self.rfile.readline().upper())
            return
        sent = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
        body = json.dumps({"path": self.path, "body": sent, **self.headers}).encode()
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % len(body) + body)

    do_POST = do_GET


class Ingress(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster = PodCluster(SHOAL, "ing", 2, ["--listen-http", "0.0.0.0:80", "--listen-https", "0.0.0.0:443"])
        cls.addClassCleanup(cluster.down)
        cluster.start_pod("web", "n2", {"app": "web"})
        with inside(cluster.networks["web"]):
            server = http.server.ThreadingHTTPServer(("", 8080), Echo)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        authority = cluster.api.get("/api/v1/namespaces/kube-system/configmaps/kube-root-ca.crt")["data"]["ca.crt"]
        cls.trusts_cluster = ssl.create_default_context(cadata=authority)

    def publish(self, name, **spec):
        """Publishes http://NAME.example/app."""
        self.cluster.create(f"{CORE}/services", name, {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": 8080}]})
        path = {"path": "/app", "pathType": "Prefix", "backend": {"service": {"name": name, "port": {"number": 80}}}}
        self.cluster.create(f"{NETWORKING}/ingresses", name, {"rules": [{"host": f"{name}.example", "http": {"paths": [path]}}], **spec})
        return f"{name}.example"

    def connect(self, port, node="n1"):
        with inside(self.cluster.networks["switch"]):
            return socket.create_connection((self.cluster.ips[node], port), timeout=60)

    def ask(self, host, path="/app", tls=None, node="n1", body=None, headers=()):
        """The status, and the body or the target of a redirect. 0: the connection has failed."""
        with contextlib.closing(http.client.HTTPConnection(host)) as client:
            try:
                link = self.connect(443 if tls else 80, node)
                client.sock = tls.wrap_socket(link, server_hostname=host) if tls else link
                client.request("POST" if body else "GET", path, body, dict(headers))
                response = client.getresponse()
                return response.status, response.getheader("Location") or response.read()
            except OSError as error:
                return 0, str(error)

    def expect(self, status, host, **options):
        until(f"{host} answers {status}", lambda: self.ask(host, **options)[0] == status)

    def test_every_node_forwards_requests(self):
        host = self.publish("plain")
        for node in self.cluster.nodes:
            self.expect(200, host, node=node)
        headers = {"Authorization": "Bearer x", "X-Forwarded-For": "192.0.2.1", "X-Forwarded-Proto": "https"}
        seen = json.loads(self.ask(host, "/app/a%20b?c=d", body="x" * 500_000, headers=headers)[1])
        self.assertEqual([seen[key] for key in ("path", "host", "authorization", "x-forwarded-for", "x-forwarded-proto")],
                         ["/app/a%20b?c=d", host, "Bearer x", self.cluster.ips["switch"], "http"])
        self.assertEqual(len(seen["body"]), 500_000)
        for path, status in {"/apple": 404, "/app/../admin": 400, "/app/%2e%2e%2fadmin": 400}.items():
            self.assertEqual(self.ask(host, path)[0], status, path)
        self.assertEqual(self.ask(host, headers={"Content-Length": "2000000"})[0], 413)
        status = {"loadBalancer": {"ingress": [{"ip": self.cluster.ips[node]} for node in ("n1", "n2")]}}
        until("the status", lambda: self.cluster.api.get(f"{NETWORKING}/ingresses/plain")["status"] == status)
        self.cluster.patch(f"{CORE}/services/plain", {"spec": {"selector": {"app": "none"}}})
        self.expect(503, host)

    def test_an_upgraded_connection_and_a_restart(self):
        host = self.publish("socket")
        self.expect(200, host)
        upgrade = f"GET /app HTTP/1.1\r\nHost: {host}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n"
        with self.connect(80) as link:
            link.sendall(upgrade.encode())
            self.assertIn(b" 101 ", link.recv(1000))
            link.sendall(b"ping\n")
            self.assertEqual(link.recv(1000), b"PING\n")
            self.cluster.shoal("kill", "n1/machine/ingress")
            self.assertEqual(link.recv(1000), b"")
        self.expect(200, host)

    def test_only_safe_requests_are_repeated(self):
        host = self.publish("flaky")
        self.expect(200, host)
        self.cluster.api.call("POST", SLICES, {
            "metadata": {"name": "dead", "labels": {"kubernetes.io/service-name": "flaky"}}, "addressType": "IPv4",
            "ports": [{"port": 9}], "endpoints": [{"addresses": [self.cluster.ips["web"]]}]})
        self.expect(502, host, body="x")
        self.assertEqual({self.ask(host)[0] for _ in range(6)}, {200})

    def test_certificates(self):
        host = self.publish("secure", tls=[{"hosts": ["secure.example", "kubernetes.default.svc"], "secretName": "own"}])
        self.expect(200, host, tls=self.trusts_cluster)
        self.assertEqual(self.ask(host, "/app?a"), (308, f"https://{host}/app?a"))
        for other in ("kubernetes.default.svc", "unknown.example", self.cluster.ips["n1"]):
            self.assertIn("UNRECOGNIZED_NAME", self.ask(other, tls=self.trusts_cluster)[1])
        pem = subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "-", "-subj", "/CN=own",
                              "-addext", f"subjectAltName=DNS:{host}"], capture_output=True, text=True, check=True).stdout
        self.cluster.api.call("POST", f"{CORE}/secrets", {"metadata": {"name": "own"}, "stringData": {"tls.crt": pem, "tls.key": pem}})
        trusts_own = ssl.create_default_context(cadata=pem)
        self.expect(200, host, tls=trusts_own)
        self.cluster.patch(f"{CORE}/secrets/own", {"stringData": {"tls.key": "broken"}})
        self.expect(200, self.publish("later"))
        self.assertEqual(self.ask(host, tls=trusts_own)[0], 200)
        trusts_own.set_alpn_protocols(["h2"])
        with trusts_own.wrap_socket(self.connect(443), server_hostname=host) as link:
            self.assertEqual(link.selected_alpn_protocol(), "h2")


if __name__ == "__main__":
    SHOAL = sys.argv.pop(1)
    unittest.main(warnings="ignore")
