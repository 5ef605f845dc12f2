"""Watches and logs over WebSocket, read with the Python library websocket-client.

websocket_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import base64
import json
import re
import ssl

import websocket
from harness import group
from harness.shoald_node import MAPS

CORE = "/api/v1/namespaces/default"
TOKEN_PREFIX = "base64url.bearer.authorization.k8s.io."


class WebSockets(group.Group):
    def connect(self, path, with_certificate=True, **options):
        tls = {"context": self.client.tls} if with_certificate else {"cert_reqs": ssl.CERT_NONE}
        socket = websocket.create_connection(
            f"wss://{self.client.host}{path}",
            timeout=60,
            sslopt=tls,
            http_no_proxy=["127.0.0.1"],
            **options,
        )
        self.addCleanup(socket.shutdown)
        return socket

    def test_a_watch_sends_one_message_for_each_event(self):
        path = MAPS + "?watch=1&labelSelector=watched"
        text = self.connect(path, skip_utf8_validation=True)
        binary = self.connect(path, header=["Accept: application/vnd.kubernetes.protobuf"])
        names = [f"map-{number}" for number in range(40)]
        for name in names:  # write more than all buffers hold before reading
            self.client.call(
                "POST",
                MAPS,
                {
                    "metadata": {"name": name, "labels": {"watched": ""}},
                    "data": {"text": "line\n" * 40_000},
                },
            )
        self.assertCountEqual(
            [json.loads(text.recv())["object"]["metadata"]["name"] for _ in names], names
        )
        self.assertEqual({binary.recv()[:7] for _ in names}, {b"\n\x05ADDED"})
        ending = self.connect(MAPS + "?watch=1&labelSelector=none&timeoutSeconds=1")
        self.assertEqual(
            ending.recv_data(), (websocket.ABNF.OPCODE_CLOSE, (1000).to_bytes(2, "big"))
        )

    def test_a_token_can_be_sent_as_a_subprotocol(self):
        self.client.call("POST", CORE + "/serviceaccounts", {"metadata": {"name": "browser"}})
        self.client.call(
            "POST",
            "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
            {
                "metadata": {"name": "browser"},
                "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
                "subjects": [{"kind": "ServiceAccount", "namespace": "default", "name": "browser"}],
            },
        )
        token = self.client.call("POST", CORE + "/serviceaccounts/browser/token", {"spec": {}})[
            "status"
        ]["token"]
        offer = TOKEN_PREFIX + base64.urlsafe_b64encode(token.encode()).decode().rstrip("=")
        socket = self.connect(MAPS + "?watch=1", False, subprotocols=[offer, "other"])
        self.assertEqual(socket.getheaders()["sec-websocket-protocol"], "other")
        for offers, status in (
            ([offer], 401),
            ([TOKEN_PREFIX + "!", "other"], 401),
            (["other"], 403),
        ):
            with self.assertRaises(websocket.WebSocketBadStatusException) as refused:
                self.connect(MAPS + "?watch=1", False, subprotocols=offers)
            self.assertEqual(refused.exception.status_code, status)

    def test_a_log_of_another_node_begins_with_an_empty_message(self):
        self.grow(2)
        self.until(
            "the pod is created",
            lambda: self.client.call(
                "POST",
                CORE + "/pods",
                {
                    "metadata": {"name": "far"},
                    "spec": {"nodeName": "n2", "containers": [{"name": "main", "image": "none"}]},
                },
            ),
        )
        path = CORE + "/pods/far/log"
        self.until("it has a log", lambda: self.client.get(path) == "")
        for name, first in ("binary.k8s.io", b""), ("base64.binary.k8s.io", ""):
            socket = self.connect(path, subprotocols=[name])
            self.assertEqual(socket.recv(), first)
            self.assertEqual(socket.recv_data()[0], websocket.ABNF.OPCODE_CLOSE)
        # A log without output opens at once, and the node releases a reader that has disconnected.
        self.connect(path + "?follow=1").shutdown()
        self.until(
            "the reader is gone",
            lambda: re.search(
                r'(?m)^apiserver_longrunning_requests.*subresource="log".* 0$',
                self.link("n2").get("/metrics"),
            ),
        )


if __name__ == "__main__":
    group.main()
