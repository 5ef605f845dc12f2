"""The API address with real packets, and `shoal node`. The switch between the nodes is the client's
machine.

api_address_test.py SHOAL-BINARY
"""

import contextlib
import os
import signal
import socket
import subprocess
import sys
import unittest

from harness import api
from harness.local_cluster import inside
from harness.pod_cluster import PodCluster
from harness.waiting import PATIENCE_S, until

SETTINGS = "/api/v1/namespaces/kube-system/configmaps"


class ApiAddress(unittest.TestCase):
    def setUp(self):
        self.cluster = PodCluster(SHOAL, "address", 3)
        self.addCleanup(self.cluster.down)
        self.tls = api.tls_of(self.cluster.kubeconfig)
        self.tls.check_hostname = True
        self.address = self.cluster.ips["n1"].rsplit(".", 1)[0] + ".200"
        self.macs = {
            node: self.cluster.run(node, "ip", "-brief", "link", "show", "eth0").split()[2]
            for node in self.cluster.nodes
        }

    def configure(self, **data):
        self.cluster.api.call("POST", SETTINGS, {"metadata": {"name": "shoal-api"}, "data": data})

    def connect(self, place="switch", name=None, timeout_s=2):
        """Returns a TLS connection to the address. The certificate must contain `name`, or else the
        address."""
        with inside(self.cluster.networks[place]):
            link = socket.create_connection((self.address, 6443), timeout=timeout_s)
        return self.enterContext(self.tls.wrap_socket(link, server_hostname=name or self.address))

    def serves(self, place="switch", name=None):
        with contextlib.suppress(OSError), self.connect(place, name) as link:
            link.sendall(b"GET /readyz HTTP/1.1\r\nHost: api\r\n\r\n")
            return link.recv(100).startswith(b"HTTP/1.1 200")
        return False

    def owner(self, other_than=None):
        """Waits until a node serves the client, and returns its name."""

        def find():
            neighbour = self.serves() and self.cluster.run(
                "switch", "ip", "neighbour", "show", self.address
            )
            return neighbour and next(
                (node for node, mac in self.macs.items() if mac in neighbour), None
            )

        return until(
            f"a node other than {other_than} has the address",
            find,
            lambda node: node and node != other_than,
        )

    def node(self, verb, *words):
        return subprocess.run(
            [self.cluster.program, "node", verb, "--name", self.cluster.name, *words],
            text=True,
            env=self.cluster.environment,
            capture_output=True,
            timeout=4 * PATIENCE_S,
            check=False,
        )

    def await_refusal(self, reason, *words):
        """The command gives another reason while a node is no voter yet, answers late, or knows no
        leader."""

        def refusal():
            done = self.node(*words)
            self.assertNotEqual(0, done.returncode, done.stdout)
            return done.stderr

        until(f"{words} is refused", refusal, lambda text: reason in text, every_s=0.2)

    def only_voter(self, asked):
        group = self.cluster.client(asked).get(f"/apis/shoal.dev/v1alpha1/raftstatuses/{asked}")[
            "status"
        ]["configuration"]
        return len(group["voters"]) == 1 and not group["joint"] and group["voters"][0]

    def check_bad_settings(self):
        for data, message in [
            ({"address": self.cluster.ips["n2"]}, "belongs to the node n2"),
            ({"address": "10.96.3.3"}, "belongs to the range of Services"),
            ({"names": "a_b"}, "neither a DNS name"),
        ]:
            with self.assertRaisesRegex(api.Refused, message):
                self.configure(**data)

    def check_hang(self):
        hanging = self.owner()
        _, shoald = self.cluster.processes(hanging)
        os.kill(shoald, signal.SIGSTOP)
        try:
            self.owner(other_than=hanging)
        finally:
            os.kill(shoald, signal.SIGCONT)
        client = self.cluster.client(hanging)
        until(
            f"{hanging} has yielded", lambda: "shoal_api_address_owned 0" in client.get("/metrics")
        )

    def check_maintenance(self):
        node = "/api/v1/nodes/n2"
        self.cluster.start_pod("bare", "n2", {}, terminationGracePeriodSeconds=0)
        self.await_refusal(
            "no controller would replace these pods: default/bare", "maintenance", "n2"
        )
        self.assertFalse(self.cluster.api.get(node)["spec"].get("unschedulable"))
        until("n2 is drained", lambda: self.node("maintenance", "n2", "--force").returncode == 0)
        self.assertEqual([], self.cluster.api.get("/api/v1/pods")["items"])
        self.assertTrue(self.cluster.api.get(node)["spec"]["unschedulable"])
        self.node("maintenance", "n2", "--end").check_returncode()
        self.assertFalse(self.cluster.api.get(node)["spec"].get("unschedulable"))

    def check_power_loss(self):
        dead = self.owner()
        watch = self.connect(timeout_s=PATIENCE_S)
        watch.sendall(b"GET /api/v1/secrets?watch=1 HTTP/1.1\r\nHost: api\r\n\r\n")
        watch.recv(1000)
        self.cluster.run(dead, "ip", "link", "set", "eth0", "down")
        self.cluster.shoal("kill", "--node", dead)
        self.owner(other_than=dead)
        with contextlib.suppress(
            ConnectionResetError
        ):  # the client sends nothing, so only the new owner can end this
            while watch.recv(1000):
                pass
        return dead

    def problem_of(self, node, asked):
        conditions = self.cluster.client(asked).get(f"/api/v1/nodes/{node}")["status"]["conditions"]
        return "".join(
            each["message"]
            for each in conditions
            if (each["type"], each["status"]) == ("MachineProblem", "True")
        )

    def test_the_address_leaves_an_owner_behind_a_firewall(self):
        self.configure(address=self.address)
        for port in (6443, 443):
            blocked = self.owner()
            self.cluster.run(
                blocked,
                "/usr/sbin/nft",
                "add table inet wall; add chain inet wall input "
                f"{{ type filter hook input priority 0; }}; add rule inet wall input tcp dport "
                f"{port} drop",
            )
            owner = self.owner(other_than=blocked)
            until(
                f"{blocked} says why",
                lambda: f"cannot use port {port}" in self.problem_of(blocked, owner),
            )
            self.cluster.run(blocked, "/usr/sbin/nft", "delete table inet wall")
            until(f"{blocked} has recovered", lambda: not self.problem_of(blocked, owner))

    def test_the_address_outlives_its_owner(self):
        self.check_bad_settings()
        self.configure(address=self.address, names="api.example.com")
        for place in self.cluster.networks:
            until(f"the address serves {place}", lambda: self.serves(place, "api.example.com"))
        self.check_maintenance()
        self.check_hang()
        dead = self.check_power_loss()
        alive = next(node for node in self.cluster.nodes if node != dead)
        self.cluster.leader()
        self.await_refusal(f"{dead} does not answer", "remove", alive)
        self.node("remove", dead).check_returncode()
        leader = until("one voter is left", lambda: self.only_voter(alive))
        self.node("remove", leader).check_returncode()
        (last,) = set(self.cluster.nodes) - {dead, leader}
        nodes = self.cluster.client(last).get("/api/v1/nodes")["items"]
        self.assertEqual([last], [node["metadata"]["name"] for node in nodes])
        self.assertEqual(last, self.owner(other_than=leader))
        self.assertIn("is the last node", self.node("remove", last).stderr)


if __name__ == "__main__":
    SHOAL = sys.argv.pop(1)
    unittest.main(warnings="ignore")
