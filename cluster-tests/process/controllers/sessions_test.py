"""The endpoint of sessions, and the active process when real nodes fail. node/api/sessions tests
the rules of time."""

import contextlib
import json
import signal
import socket
import threading

from harness import api, group
from harness.controllers import CONTROLLERS
from harness.waiting import PATIENCE_S
from shoal.wire import FrameReader, encode, message_name

ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts"
UPGRADE = "Connection: Upgrade\r\nUpgrade: shoal-controller\r\n"
MAP_KIND = {"apiVersion": "v1", "kind": "ConfigMap"}


def open_session(node, token, name="maps", headers=UPGRADE):
    """Returns the status of the answer and the connection."""
    tls = api.tls_of(node.data.parent / "n1/admin.kubeconfig", as_admin=False)
    link = tls.wrap_socket(socket.create_connection((node.host, node.api_port), PATIENCE_S))
    credentials = f"Authorization: Bearer {token}\r\n" if token else ""
    link.sendall(
        (
            f"GET {CONTROLLERS}/{name}/session HTTP/1.1\r\nHost: a\r\n{credentials}{headers}\r\n"
        ).encode()
    )
    head = b""
    while not head.endswith(b"\r\n\r\n"):
        byte = link.recv(1)
        if not byte:
            link.close()
            raise ConnectionError("the node has closed the connection")
        head += byte
    return int(head.split()[1]), link


class Replica(threading.Thread):
    """Answers pings, and reconnects to the same node. It is named after this node."""

    def __init__(self, node, token):
        super().__init__(daemon=True)
        self.node, self.token, self.link = node, token, None
        self.epoch, self.goodbyes, self.ending = 0, [], threading.Event()
        self.start()

    def run(self):
        while not self.ending.wait(0.1):
            with contextlib.suppress(OSError):
                status, self.link = open_session(self.node, self.token)
                with self.link:
                    if status == 101 and not self.ending.is_set():
                        self.serve()
            self.epoch = 0

    def serve(self):
        self.link.sendall(
            encode(
                hello={
                    "protocol": 1,
                    "replica": self.node.name,
                    "description": {"primary": MAP_KIND},
                }
            )
        )
        reader = FrameReader()
        while received := self.link.recv(1 << 16):
            for message in reader.feed(received):
                name = message_name(message)
                if name == "goodbye":
                    self.goodbyes.append(message.goodbye.reason)
                    return
                if name == "ping":
                    self.link.sendall(encode(pong=message.ping))
                if name in ("lead", "standBy"):
                    self.epoch = message.lead.epoch if name == "lead" else 0

    def end(self):
        self.ending.set()
        with contextlib.suppress(OSError, AttributeError):
            socket.socket.shutdown(self.link, socket.SHUT_RDWR)


class Sessions(group.Group):
    def setUp(self):
        super().setUp()
        self.token = self.new_account("robot")
        self.client.call(
            "POST",
            CONTROLLERS,
            {
                "metadata": {"name": "maps"},
                "spec": {
                    "primary": MAP_KIND,
                    "serviceAccount": {"namespace": "default", "name": "robot"},
                },
            },
        )

    def new_account(self, name):
        self.client.call("POST", ACCOUNTS, {"metadata": {"name": name}})
        return self.client.call("POST", f"{ACCOUNTS}/{name}/token", {"spec": {}})["status"]["token"]

    def replica(self, node):
        replica = Replica(self.nodes[node], self.token)
        self.addCleanup(replica.end)
        return replica

    def wait_until_active(self, replica, after=0):
        name = replica.node.name
        seen = []

        def is_active():
            seen[:] = [self.link(name).get(CONTROLLERS + "/maps")["status"]]
            return (
                seen[0].get("active", {}).get("replica") == name
                and after < seen[0]["epoch"] == replica.epoch
            )

        self.until(f"the replica of {name} is active", is_active)
        return seen[0]["epoch"]

    def answer_to(self, *arguments, **options):
        status, link = open_session(self.nodes["n1"], *arguments, **options)
        link.close()
        return status

    def test_only_users_who_may_act_as_the_account_get_a_session(self):
        stranger = self.new_account("stranger")
        self.assertEqual(
            [self.answer_to(token) for token in ("", "wrong", stranger)], [403, 401, 403]
        )
        as_robot = "Impersonate-User: system:serviceaccount:default:robot\r\n"
        self.assertEqual(self.answer_to(stranger, headers=UPGRADE + as_robot), 403)
        self.assertEqual(self.answer_to(stranger, "other"), 403)  # as if it existed
        self.assertEqual(self.answer_to(self.token, headers=""), 400)
        replica = self.replica("n1")
        self.wait_until_active(replica)
        self.client.call("DELETE", ACCOUNTS + "/robot")
        self.until("the session ends", lambda: "Unauthorized" in replica.goodbyes)
        why = (
            "why",
            "controller/maps",
            "-o",
            "json",
            "--kubeconfig",
            self.nodes["n1"].data / "admin.kubeconfig",
        )
        self.until(
            "shoal why knows it",
            lambda: json.loads(group.shoal(*why).stdout)["cause"] == "NoReplica",
        )

    def test_an_invalid_controller_is_refused(self):
        with self.assertRaises(api.Refused) as caught:
            self.client.call(
                "POST",
                CONTROLLERS,
                {
                    "metadata": {"name": "deployment"},
                    "spec": {
                        "primary": {"apiVersion": "a/b/c", "kind": "a b"},
                        "children": [MAP_KIND] * 2,
                        "namespaces": ["A"],
                    },
                },
            )
        for text in (
            "a built-in controller has this name",
            "spec.primary.apiVersion",
            "spec.primary.kind",
            "spec.children[1]",
            "spec.namespaces[0]",
            "spec.serviceAccount.name",
        ):
            self.assertIn(text, str(caught.exception))

    def test_the_lead_leaves_a_node_that_is_paused_restarted_or_without_a_leader(self):
        self.grow(3)
        first = self.replica("n2")
        epoch = self.wait_until_active(first)
        second = self.replica("n3")
        self.send("n2", signal.SIGSTOP)
        epoch = self.wait_until_active(second, epoch)
        self.send("n2", signal.SIGCONT)

        self.nodes["n3"].end(signal.SIGKILL)
        second.end()
        self.start("n3")
        self.wait_until_active(first, epoch)

        first.goodbyes.clear()
        for name in ("n1", "n3"):
            self.nodes[name].end(signal.SIGKILL)
        self.until(
            "the node ends the session", lambda: {"NoLeader", "NodeStalled"} & set(first.goodbyes)
        )


if __name__ == "__main__":
    group.main()
