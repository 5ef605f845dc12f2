"""Addresses in a network that does not follow ARP: external addresses, load balancers without a
pool, and a floating API address. The switch between the nodes is the provider's router, and the
client.

external_addresses_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import contextlib
import json
import os
import pathlib
import socket
import sys
import tempfile
import unittest

from harness import api, shoald_node
from harness.local_cluster import inside
from harness.pod_cluster import CORE, NETWORKING, PodCluster
from harness.processes import pids_of
from harness.waiting import until
from network_test import serve

SETTINGS = "/api/v1/namespaces/kube-system/configmaps"
MERGE = "application/merge-patch+json"


def addresses_of(client, node):
    status = client.get(f"/api/v1/nodes/{node}")["status"]
    return [(each["type"], each["address"]) for each in status["addresses"]]


def write_addresses(client, node, addresses):
    """As a cloud controller does."""
    listed = [{"type": kind, "address": address} for kind, address in addresses]
    client.call("PATCH", f"/api/v1/nodes/{node}/status", {"status": {"addresses": listed}}, MERGE)


class Told(unittest.TestCase):
    def test_a_node_changes_only_its_own_addresses(self):
        node = shoald_node.Node(self.enterContext(tempfile.TemporaryDirectory()), "a")
        self.addCleanup(node.end)

        def expect(client, *wanted):
            until(f"{wanted}", lambda: sorted(addresses_of(client, "a")) == sorted(wanted))

        own = ("InternalIP", "127.0.0.1"), ("Hostname", "a")
        told = "ExternalIP", "203.0.113.1"
        client = node.start("--init", "--external-address", told[1]).ready()
        expect(client, *own, told)
        cloud = ("InternalIP", "10.1.1.1"), ("ExternalIP", "203.0.113.9"), ("ExternalDNS", "a.test")
        write_addresses(client, "a", cloud)
        expect(client, *own, told, *cloud)
        node.end()
        client = node.start("--external-address", "203.0.113.2").ready()
        expect(client, *own, ("ExternalIP", "203.0.113.2"), *cloud)
        node.end()
        expect(
            node.start("--advertise", "127.0.0.2").ready(),
            ("InternalIP", "127.0.0.2"),
            own[1],
            *cloud,
        )


class LoadBalancers(unittest.TestCase):
    """n1 and the worker n4 have a public address on their card, n2 is behind 1:1 NAT, and n3 has no
    public address. Pod a runs on n3, and pod b on n4."""

    N1, N2, N4 = "203.0.113.1", "203.0.113.2", "203.0.113.4"

    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster = PodCluster(SHOAL, "balance", 4, workers=1)
        cls.addClassCleanup(cluster.down)
        for node, address in ("n1", cls.N1), ("n4", cls.N4):
            cluster.run(node, "ip", "address", "add", f"{address}/32", "dev", "eth0")
            cluster.run("switch", "ip", "route", "add", address, "via", cluster.ips[node])
        cluster.run("switch", "ip", "route", "add", cls.N2, "via", cluster.ips["n2"])
        cluster.run(
            "switch",
            "/usr/sbin/nft",
            "add table ip cloud; add chain ip cloud out { type nat hook output priority -100; }; "
            f"add rule ip cloud out ip daddr {cls.N2} dnat to {cluster.ips['n2']}",
        )
        write_addresses(
            cluster.api, "n2", [*addresses_of(cluster.api, "n2"), ("ExternalIP", cls.N2)]
        )
        for name, node in ("a", "n3"), ("b", "n4"):
            cluster.start_pod(name, node, {"name": name})
            serve(
                cluster.networks[name],
                ("", 8080),
                lambda _, client, __, name=name: f"{name} {client}".encode(),
            )

    def service(self, name, port, pod="a", protocol="TCP", **spec):
        ports = [{"port": port, "targetPort": 8080, "protocol": protocol}]
        self.cluster.create(
            f"{CORE}/services",
            name,
            {"type": "LoadBalancer", "selector": {"name": pod}, "ports": ports, **spec},
        )

    def expect_published(self, path, *wanted):
        def read():
            status = self.cluster.api.get(path)["status"]["loadBalancer"]
            return tuple(each["ip"] for each in status.get("ingress", []))

        until(f"{path} has {wanted}", read, lambda found: found == wanted)

    def call(self, host, port, place="switch", kind=socket.SOCK_STREAM):
        with inside(self.cluster.networks[place]):
            link = socket.socket(type=kind)
        with link, contextlib.suppress(OSError):
            link.settimeout(1)
            link.connect((host, port))
            link.send(b"GET / HTTP/1.0\r\n\r\n")
            return link.recv(100).decode()
        return ""

    def expect(self, answer, *target):
        until(
            f"{target} answers {answer}",
            lambda: self.call(*target),
            lambda text: text.startswith(answer),
        )

    def test_an_ingress_publishes_the_external_addresses_and_no_tenant_takes_them(self):
        self.cluster.create(f"{NETWORKING}/ingresses", "web", {"rules": [{"host": "web.test"}]})
        self.expect_published(f"{NETWORKING}/ingresses/web", self.N1, self.N2)
        self.service("thief", 80, type="ClusterIP", externalIPs=[self.N1])
        self.cluster.wait_for_event("thief", "AddressProtected")
        for node, pod in ("n3", "a"), ("n4", "b"):
            self.cluster.run(node, "ip", "route", "add", self.N1, "via", self.cluster.ips["n1"])
            self.expect("HTTP/1.", self.N1, 80, pod)

    def test_a_port_belongs_to_the_first_service(self):
        self.service("first", 5432)
        self.expect_published(f"{CORE}/services/first", self.N1, self.N2)
        for address in self.N1, self.N2:
            self.expect("a ", address, 5432)
        self.service("a-second", 5432, "b")
        self.cluster.wait_for_event("a-second", "default/first has port 5432/TCP")
        self.assertRegex(self.call(self.N1, 5432), "^a ")
        self.cluster.api.call("DELETE", f"{CORE}/services/first")
        self.expect("b ", self.N2, 5432)

    def test_the_policy_local_keeps_the_address_of_the_client(self):
        self.service("local", 5000, "b", externalTrafficPolicy="Local")
        self.expect_published(f"{CORE}/services/local", self.N4)
        self.expect(f"b {self.cluster.ips['switch']}", self.N4, 5000)
        self.cluster.patch(f"{CORE}/services/local", {"spec": {"selector": {"name": "a"}}})
        self.expect_published(f"{CORE}/services/local", self.cluster.ips["n3"])

    def test_source_ranges_apply(self):
        self.service("closed", 5001, loadBalancerSourceRanges=[self.cluster.ips["n3"] + "/32"])
        self.expect("a ", self.cluster.ips["n1"], 5001, "n3")
        self.assertEqual("", self.call(self.N1, 5001))

    def test_the_name_server_of_pods_does_not_take_port_53(self):
        self.service("resolver", 53, protocol="UDP")
        self.expect("a ", self.N1, 53, "switch", socket.SOCK_DGRAM)

    def test_the_ports_of_the_machine_stay_with_it(self):
        for port, why in (22, "for ssh"), (80, "uses port 80/TCP"), (6443, "uses port 6443/TCP"):
            self.service(f"port-{port}", port)
            self.cluster.wait_for_event(f"port-{port}", why)
            self.expect_published(f"{CORE}/services/port-{port}")
        self.assertRegex(self.call(self.N1, 80), "^HTTP/1.")
        serve(self.cluster.networks["n1"], ("", 9100), lambda *_: b"machine")
        self.service("metrics", 9100)
        self.expect("a ", self.N2, 9100)
        self.assertEqual("machine", self.call(self.N1, 9100))
        self.expect_published(f"{CORE}/services/metrics", self.N2)
        # A program that starts later gets its port too.
        serve(self.cluster.networks["n2"], ("", 9100), lambda *_: b"machine")
        self.expect("machine", self.N2, 9100)


# The provider routes the address to the node that calls it. Files make it fail or hang for a node.
PROVIDER = """#!/bin/sh
cd "${0%/*}"
echo "$2" >> calls
[ ! -e "hangs-$2" ] || sh -c 'sleep 3600; :' "$PWD/hanging"
[ ! -e "fails-$2" ] || { echo "the token has expired" >&2; exit 7; }
exec nsenter --net=switch ip route replace "$1" via "$(cat "address-$2")"
"""


class FloatingAddress(unittest.TestCase):
    ADDRESS = "198.51.100.7"  # in no subnet of the nodes

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        command = self.folder / "provider"
        command.write_text(PROVIDER)
        command.chmod(0o700)
        flags = [f"--api-address-command={command}", "--api-address-timeout-seconds=5"]
        self.cluster = PodCluster(SHOAL, "floating", 3, flags)
        self.addCleanup(self.cluster.down)
        switch = self.enterContext(open(self.cluster.networks["switch"]))
        (self.folder / "switch").symlink_to(f"/proc/{os.getpid()}/fd/{switch.fileno()}")
        for node in self.cluster.nodes:
            (self.folder / f"address-{node}").write_text(self.cluster.ips[node])
        self.tls = api.tls_of(self.cluster.kubeconfig)
        self.tls.check_hostname = True

    def owner(self, other_than=None):
        """Waits until the address serves the API, and returns the node to which it leads."""

        def find():
            with contextlib.suppress(OSError), inside(self.cluster.networks["switch"]):
                link = socket.create_connection((self.ADDRESS, 6443), timeout=1)
                self.tls.wrap_socket(link, server_hostname=self.ADDRESS).close()
                route = self.cluster.run("switch", "ip", "route", "show", self.ADDRESS).split()
                return next(node for node in self.cluster.nodes if self.cluster.ips[node] in route)
            return None

        return until("the address has moved", find, lambda node: node not in (None, other_than))

    def expect_status(self, text, code):
        def read():
            done = self.cluster.attempt("status", "--wait", "0s", "-o", "json")
            findings = json.loads(done.stdout)["verdict"]["findings"]
            return done.returncode, [each for each in findings if each["area"] == "address"]

        until(
            f"the status says '{text}'",
            read,
            lambda found: found[0] == code and any(text in each["message"] for each in found[1]),
            every_s=0.3,
        )

    def configure(self):
        settings = {"metadata": {"name": "shoal-api"}, "data": {"address": self.ADDRESS}}
        self.cluster.api.call("POST", SETTINGS, settings)

    def test_the_address_outlives_its_owner(self):
        self.expect_status("has no effect", 0)
        self.configure()
        dead = self.owner()
        self.expect_status(f"{dead} has it", 0)
        self.cluster.run(dead, "ip", "link", "set", "eth0", "down")
        successor = self.owner(other_than=dead)
        self.cluster.run(dead, "ip", "link", "set", "eth0", "up")
        self.cluster.run(
            dead, "ip", "route", "replace", "default", "via", self.cluster.ips["switch"]
        )
        self.expect_status(f"{successor} has it", 0)
        calls = (self.folder / "calls").read_text().split()
        self.assertNotIn(dead, calls[calls.index(successor) :])

    def test_a_command_that_fails_or_hangs_is_reported_and_another_node_tries(self):
        for name in "fails-n1", "hangs-n2", "fails-n3":
            (self.folder / name).touch()
        self.configure()
        self.expect_status("exit code 7 (the token has expired)", 1)
        self.expect_status("did not end in time", 1)
        (self.folder / "fails-n3").unlink()
        self.assertEqual("n3", self.owner())
        self.expect_status("n3 has it", 0)
        self.assertFalse(pids_of(f"{self.folder}/hanging"))


if __name__ == "__main__":
    SHOAL = sys.argv.pop(2)
    shoald_node.main()
