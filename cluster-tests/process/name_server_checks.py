"""The tests of DNS. network_test.py runs them in its cluster."""

import contextlib
import os
import pathlib
import re
import signal
import socket

from harness.api import Refused
from harness.pod_cluster import CORE, SLICES
from harness.waiting import until

DNS = "169.254.20.10"
DOMAIN = "default.svc.cluster.local"
SETTINGS = "/api/v1/namespaces/kube-system/configmaps"


def address_query(number, name):
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    return (
        number.to_bytes(2, "big")
        + bytes.fromhex("0100 0001 0000 0000 0000")
        + labels
        + bytes.fromhex("00 0001 0001")
    )


class NameServerChecks:
    def output_of(self, name, script):
        self.cluster.create(
            f"{CORE}/pods",
            name,
            {
                "nodeName": "n1",
                "restartPolicy": "Never",
                "dnsConfig": {"options": [{"name": "timeout", "value": "30"}]},
                "containers": [
                    {
                        "name": "main",
                        "image": "none",
                        "command": ["sh", "-c", f"({script}) > /dev/termination-log"],
                    }
                ],
            },
        )
        status = until(
            "the pod has ended",
            lambda: (
                (status := self.cluster.api.get(f"{CORE}/pods/{name}")["status"])["phase"]
                in ("Succeeded", "Failed")
                and status
            ),
        )
        return status["containerStatuses"][0]["state"]["terminated"]["message"]

    def test_names_of_the_cluster(self):
        ip = self.service("named", {"app": "web"})["clusterIP"]
        self.service("members", {"app": "web"}, clusterIP="None")
        self.resolves(f"NAMED.{DOMAIN}", ip)
        self.resolves(f"-x {ip}", f"named.{DOMAIN}.")
        self.resolves(f"members.{DOMAIN}", self.ips["a"], self.ips["b"])
        self.resolves(f"b.members.{DOMAIN}", self.ips["b"], place="n2")
        self.resolves(
            f"SRV _tcp._tcp.members.{DOMAIN}",
            *(f"0 100 8080 {pod}.members.{DOMAIN}." for pod in "ab"),
        )
        self.assertRegex(
            self.dig("+tcp", f"missing.{DOMAIN}"), r"(?s)status: NXDOMAIN.*SOA\s+ns.dns"
        )
        self.assertIn(
            "BADVERS", self.dig("+tcp", "+edns=1", "+noednsnegotiation", f"named.{DOMAIN}")
        )

    def test_pods_use_the_name_server(self):
        ip = self.service("found", None)["clusterIP"]
        self.resolves(f"found.{DOMAIN}", ip)
        self.assertRegex(
            self.output_of("resolver", "getent ahostsv4 found; cat /etc/resolv.conf"),
            rf"(?s)^{ip} .*nameserver {DNS}\noptions ndots:5 timeout:30\n$",
        )

    def test_a_long_answer_needs_tcp(self):
        ips = [f"192.0.2.{number}" for number in range(1, 201)]
        self.service("many", None, clusterIP="None")
        self.cluster.api.call(
            "POST",
            SLICES,
            {
                "metadata": {"name": "many", "labels": {"kubernetes.io/service-name": "many"}},
                "addressType": "IPv4",
                "endpoints": [{"addresses": [ip]} for ip in ips],
            },
        )
        self.resolves(f"many.{DOMAIN}", *ips)
        self.assertIn("Truncated, retrying in TCP mode", self.dig(f"many.{DOMAIN}"))

    def test_other_names_are_forwarded(self):
        self.service("far", None, type="ExternalName", externalName="far.example")
        self.resolves("www.example", "192.0.2.7")
        self.resolves(f"far.{DOMAIN}", "far.example.", "192.0.2.7")
        self.assertIn(
            "SERVFAIL", self.dig("www.example", place="c")
        )  # n2 has no upstream name server

    def test_one_client_cannot_exhaust_the_name_server(self):
        self.resolves(f"kubernetes.{DOMAIN}", "10.96.0.1", place="b")
        for _ in range(150):
            link = self.enterContext(self.open("c"))
            link.connect((DNS, 53))
        link.settimeout(9)  # less than the time after which idle connections are closed
        self.assertEqual(link.recv(1), b"")
        self.assertEqual(
            self.dig("+tcp", "+short", f"kubernetes.{DOMAIN}", place="b"), "10.96.0.1\n"
        )

    def name_server_of(self, node):
        """The process ID of shoal-dns."""

        def find():
            wanted = os.stat(f"/proc/{self.cluster.processes(node)[1]}/ns/net").st_ino
            for folder in pathlib.Path("/proc").glob("[0-9]*"):
                with contextlib.suppress(OSError):
                    if (folder / "comm").read_text() == "shoal-dns\n" and (
                        folder / "ns/net"
                    ).stat().st_ino == wanted:
                        return int(folder.name)
            return None

        return until(f"{node} runs its name server", find)

    def test_the_name_server_has_no_privileges(self):
        self.resolves(f"kubernetes.{DOMAIN}", "10.96.0.1")
        status = pathlib.Path(f"/proc/{self.name_server_of('n1')}/status").read_text()
        self.assertRegex(status, r"(?s)Uid:\t[1-9]\d*\t[1-9].*CapPrm:\t0+\n.*NoNewPrivs:\t1")

    def test_names_resolve_while_shoald_is_down(self):
        ip, name = self.service("steady", None)["clusterIP"], f"steady.{DOMAIN}"
        self.resolves(name, ip, place="c")
        server = self.name_server_of("n2")
        with self.cluster.without_shoald("n2"):
            self.resolves(name, ip, place="c")
        self.resolves(f"later.{DOMAIN}", self.service("later", None)["clusterIP"], place="c")
        self.assertEqual(self.name_server_of("n2"), server)

    def test_queries_wait_for_the_successor_of_a_killed_name_server(self):
        ip, name = self.service("patient", None)["clusterIP"], f"patient.{DOMAIN}"
        self.resolves(name, ip, place="c")
        server = self.name_server_of("n2")
        link = self.enterContext(self.open("c", socket.SOCK_DGRAM))
        link.settimeout(60)
        link.connect((DNS, 53))
        os.kill(server, signal.SIGKILL)
        link.send(address_query(7, name))
        self.assertEqual(socket.inet_ntoa(link.recv(512)[-4:]), ip)

    def test_settings(self):
        def configure(**data):
            self.cluster.api.call(
                "POST", SETTINGS, {"metadata": {"name": "shoal-dns"}, "data": data}
            )

        with self.assertRaisesRegex(
            Refused, "data.stubDomains: 'corp' is not the address of a name server"
        ):
            configure(stubDomains='{"corp.test": ["corp"]}')
        configure(clusterDomain="k8s.example", stubDomains='{"corp.test": ["127.0.0.1:8600"]}')
        self.addCleanup(self.cluster.api.call, "DELETE", f"{SETTINGS}/shoal-dns")
        self.resolves("db.corp.test", "192.0.2.8")
        self.resolves("www.example", "192.0.2.7")
        self.resolves("kubernetes.default.svc.k8s.example", "10.96.0.1")
        self.resolves(f"kubernetes.{DOMAIN}", "10.96.0.1")
        self.assertIn(
            "search default.svc.k8s.example svc.k8s.example k8s.example",
            self.output_of("searcher", "cat /etc/resolv.conf"),
        )
        until(
            "the queries are counted",
            lambda: re.search(
                r'shoal_dns_requests_total{proto="tcp",rcode="NOERROR",type="A",zone="stub"} [1-9]',
                self.cluster.api.get("/metrics"),
            ),
        )

    def test_a_silent_server_does_not_fail_lookups(self):
        silent = self.enterContext(self.open("n1", socket.SOCK_DGRAM))
        silent.bind(("127.0.0.1", 8601))
        self.cluster.api.call(
            "POST",
            SETTINGS,
            {
                "metadata": {"name": "shoal-dns"},
                "data": {"stubDomains": '{"half.test": ["127.0.0.1:8601", "127.0.0.1:8600"]}'},
            },
        )
        self.addCleanup(self.cluster.api.call, "DELETE", f"{SETTINGS}/shoal-dns")
        self.resolves("first.half.test", "192.0.2.8")
        for number in range(10):
            self.assertEqual(self.dig("+short", f"n{number}.half.test"), "192.0.2.8\n")

    def test_answers_are_cached(self):
        def needs_no_query():
            before = len(self.upstream_queries)
            return (
                self.dig("+short", "cached.example") == "192.0.2.7\n"
                and len(self.upstream_queries) == before
            )

        until("an answer comes from the cache", needs_no_query)

    def test_an_absent_name_server_refuses_nothing(self):
        """The nftables rule simulates a node without shoald and its guard, where no socket has this
        address."""
        self.cluster.run(
            "n2",
            "/usr/sbin/nft",
            """table ip absent { chain c { type filter hook input priority 0;
            ip saddr %s tcp dport 53 reject with tcp reset; ip saddr %s udp dport 53 reject; }; }"""
            % (self.ips["c"], self.ips["c"]),
        )
        self.addCleanup(self.cluster.run, "n2", "/usr/sbin/nft", "delete table ip absent")
        self.resolves(f"kubernetes.{DOMAIN}", "10.96.0.1", place="b")
        for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM):
            with self.open("c", kind) as link:
                link.settimeout(0.3)
                with self.assertRaises(TimeoutError):
                    link.connect((DNS, 53))
                    link.send(b"?")
                    link.recv(1)
