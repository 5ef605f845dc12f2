"""Clients that misbehave get clear errors, use bounded memory, and do not disturb other clients.

    hostile_clients_test.py SHOALD-BINARY [NAMES OF TESTS]

The tests of actors/net/http cover the timeouts, and webhooks_test.py a webhook that never answers.
"""

import gzip
import http.client
import json
import pathlib
import re
import resource
import shutil
import signal
import socket
import ssl
import struct
import tempfile
import unittest

from harness import api, shoald_node
from harness.shoald_node import MAPS, Node
from harness.waiting import PATIENCE_S

MIB = 1 << 20
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
POLICIES = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies"
YAML, JSON_PATCH = "application/yaml", "application/json-patch+json"
H2_STREAMS_MAX, ANONYMOUS_CONNECTIONS_MAX = 250, 1024
H2_PREFACE, H2_INITIAL_WINDOW_SIZE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", 4
H2_HEADERS, H2_SETTINGS, H2_END_STREAM, H2_END_HEADERS = 1, 4, 1, 4


def h2_frame(kind, flags, stream, payload=b""):
    return struct.pack(">I", len(payload))[1:] + struct.pack(">BBI", kind, flags, stream) + payload


def h2_get(stream, path):
    fields = {":method": "GET", ":scheme": "https", ":authority": "shoal", ":path": path}
    block = "".join(
        f"\0{chr(len(name))}{name}{chr(len(value))}{value}" for name, value in fields.items()
    )
    return h2_frame(H2_HEADERS, H2_END_STREAM | H2_END_HEADERS, stream, block.encode())


def varint(value):
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + varint(value >> 7)


def deep_definition():
    """A CustomResourceDefinition in protobuf:
    spec.versions.schema.openAPIV3Schema.not.not.not..."""
    message = b""
    for number in reversed([2, 2, 7, 4, 1] + [28] * 20_000):
        message = varint(number << 3 | 2) + varint(len(message)) + message
    return b"k8s\0" + message


class HostileClientsTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.mkdtemp(prefix="shoal-test-")
        self.addCleanup(shutil.rmtree, folder)
        self.node = Node(folder, "n1")
        self.addCleanup(self.node.end, signal.SIGKILL)
        self.client = self.node.start("--init", "--api-only", "--unsafe-no-fsync").ready()
        self.client.timeout_s = PATIENCE_S
        self.client.close()
        self.client.call("POST", MAPS, {"metadata": {"name": "m"}})
        self.peak_before = self.peak_mib()

    def peak_mib(self):
        status = pathlib.Path(f"/proc/{self.node.process.pid}/status").read_text()
        return int(re.search(r"VmHWM:\s+(\d+)", status).group(1)) // 1024

    def check_unharmed(self, growth_mib):
        """Checks that a new client can write and watch, and that peak memory has grown by less than
        `growth_mib`."""
        events = self.ask("GET", MAPS + "?watch=1&fieldSelector=metadata.name=polite")
        self.assertEqual(self.ask("POST", MAPS, '{"metadata": {"name": "polite"}}').status, 201)
        self.assertEqual(json.loads(events.readline())["type"], "ADDED")
        growth = self.peak_mib() - self.peak_before
        print(f"{self.id()}: {growth} MiB")
        self.assertLess(growth, growth_mib)

    def check_refused(self, words, *request, **more):
        with self.subTest(body=request[2][:60]):
            answer = self.ask(*request, **more)
            self.assertIn(answer.status, (400, 413, 422))
            message = json.load(answer)["message"]
            self.assertTrue(re.search(words, message), message[:200])

    def ask(self, method, path, body=None, kind="application/json", headers=None):
        link = http.client.HTTPSConnection(
            self.client.host, context=self.client.tls, timeout=PATIENCE_S
        )
        self.addCleanup(link.close)
        link.request(method, path, body, {"Content-Type": kind, **(headers or {})})
        return link.getresponse()

    def connect(self, tls):
        plain = socket.create_connection(("127.0.0.1", self.node.api_port), PATIENCE_S)
        return self.enterContext(tls.wrap_socket(plain))

    def open_watches(self, path, count):
        """Opens `count` watches on one HTTP/2 connection, and never reads their events."""
        tls = api.tls_of(self.node.data / "admin.kubeconfig")
        tls.set_alpn_protocols(["h2"])
        self.connect(tls).sendall(
            H2_PREFACE
            + h2_frame(H2_SETTINGS, 0, 0)
            + b"".join(h2_get(2 * i + 1, path) for i in range(count))
        )

    def await_watches(self, count):
        def total(name):
            return sum(
                map(
                    float,
                    re.findall(rf"^{name}{{.*}} (\S+)$", self.client.get("/metrics"), re.MULTILINE),
                )
            )

        # The request for the metrics is then the only one whose answer has not begun.
        self.node.until(
            lambda: (
                total("apiserver_longrunning_requests") == count
                and total("apiserver_flowcontrol_current_executing_requests") == 1
            )
        )

    def test_ten_thousand_idle_watches(self):
        for done in range(H2_STREAMS_MAX, 10_001, H2_STREAMS_MAX):
            self.open_watches("/api/v1/namespaces/default/secrets?watch=1", H2_STREAMS_MAX)
            self.await_watches(done)
        self.check_unharmed(150)

    def test_watches_that_do_not_read_a_long_history(self):
        watch = (
            MAPS
            + "?watch=1&resourceVersion="
            + self.client.get(MAPS)["metadata"]["resourceVersion"]
        )
        for _ in range(40):
            self.client.call(
                "POST", MAPS, {"metadata": {"generateName": "m-"}, "data": {"a": "x" * 1_000_000}}
            )
        self.peak_before = self.peak_mib()
        self.open_watches(watch, 15)
        self.await_watches(15)
        self.check_unharmed(250)
        events = self.ask("GET", watch)
        self.assertEqual(
            len({json.loads(events.readline())["object"]["metadata"]["name"] for _ in range(41)}),
            41,
        )

    def test_anonymous_clients_that_never_finish_their_bodies(self):
        request = (
            f"POST {MAPS} HTTP/1.1\r\nHost: shoal\r\nContent-Length: {3 * MIB}\r\n\r\n".encode()
        )
        tls = ssl._create_unverified_context()
        links = []
        for _ in range(200):
            links.append(self.connect(tls))
            try:
                links[-1].sendall(request + bytes(3 * MIB - 1))
            except OSError:
                pass  # refused while it was sending
        large = {"metadata": {"name": "large"}, "data": {"a": "x" * 1_000_000}}
        self.assertEqual(self.ask("POST", MAPS, json.dumps(large)).status, 201)
        self.check_unharmed(100)

    def test_anonymous_connections_that_read_nothing(self):
        resource.setrlimit(
            resource.RLIMIT_NOFILE, [resource.getrlimit(resource.RLIMIT_NOFILE)[1]] * 2
        )
        tls = ssl._create_unverified_context()
        tls.set_alpn_protocols(["h2"])
        no_window = h2_frame(H2_SETTINGS, 0, 0, struct.pack(">HI", H2_INITIAL_WINDOW_SIZE, 0))
        for _ in range(ANONYMOUS_CONNECTIONS_MAX + 50):
            self.connect(tls).sendall(H2_PREFACE + no_window + h2_get(1, "/version"))
        self.check_unharmed(150)

    def test_one_connection_that_reads_no_large_objects(self):
        self.client.call(
            "POST", MAPS, {"metadata": {"name": "large"}, "data": {"a": "x" * 1_000_000}}
        )
        self.open_watches(MAPS + "/large", H2_STREAMS_MAX)
        self.open_watches(MAPS + "?watch=1", H2_STREAMS_MAX)
        self.await_watches(H2_STREAMS_MAX)
        self.check_unharmed(200)

    def test_huge_headers(self):
        self.assertEqual(self.ask("GET", MAPS, headers={"X-Large": "x" * 70_000}).status, 431)
        self.assertEqual(
            self.ask("GET", MAPS, headers={f"X-{i}": "x" * 10 for i in range(5000)}).status, 431
        )
        self.check_unharmed(50)

    def test_deep_nesting(self):
        depth, deep = 100_000, "deep|depth|recursion"
        nested = '{"a":' * depth + "1" + "}" * depth
        self.check_refused(deep, "POST", MAPS, nested)
        self.check_refused(deep, "PATCH", MAPS + "/m", nested, "application/merge-patch+json")
        self.check_refused(deep, "POST", MAPS, "a: " + "[" * depth + "]" * depth, YAML)
        chain = "a0: &a0 x\n" + "".join(
            f"a{i + 1}: &a{i + 1} {'[' * 90}*a{i}{']' * 90}\n" for i in range(140)
        )
        self.check_refused(deep, "POST", MAPS, chain, YAML)
        self.check_refused(
            deep, "POST", DEFINITIONS, deep_definition(), "application/vnd.kubernetes.protobuf"
        )
        for expression in (
            "(" * 40_000 + "true" + ")" * 40_000,
            "1+" * 40_000 + "1",
            "object" + ".a" * 40_000,
        ):
            policy = {
                "metadata": {"name": "p"},
                "spec": {"validations": [{"expression": expression}]},
            }
            self.check_refused(deep, "POST", POLICIES, json.dumps(policy))
        self.check_unharmed(250)

    def test_small_bodies_that_expand(self):
        bomb = gzip.compress(b" " * MIB) * 1000
        self.check_refused(
            "invalid character", "POST", MAPS, bomb, headers={"Content-Encoding": "gzip"}
        )
        laughs = "a0: &a0 x\n" + "".join(
            f"a{i + 1}: &a{i + 1} [*a{i}, *a{i}, *a{i}]\n" for i in range(40)
        )
        self.check_refused("aliasing", "POST", MAPS, laughs, YAML)
        anchors = f"a: &a {'x' * 10_000}\nb: {'&b [' * 90}{'*a,' * 1000}{']' * 90}"
        self.check_refused("aliasing", "POST", MAPS, anchors, YAML)
        copies = [{"op": "copy", "from": "/metadata", "path": f"/metadata/{i}"} for i in range(40)]
        self.check_refused("too large", "PATCH", MAPS + "/m", json.dumps(copies), JSON_PATCH)
        self.check_unharmed(400)


if __name__ == "__main__":
    shoald_node.main()
