"""The tests of DNS. network_test.py runs them in its cluster."""
import os
import signal
import socket
import threading

from harness.pod_cluster import CORE, SLICES
from harness.waiting import until

DNS = "169.254.20.10"
DOMAIN = "default.svc.cluster.local"
SO_RCVBUFFORCE = 33


def address_query(number, name):
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    return number.to_bytes(2, "big") + bytes.fromhex("0100 0001 0000 0000 0000") + labels + bytes.fromhex("00 0001 0001")


class NameServerChecks:
    def test_names_of_the_cluster(self):
        ip = self.service("named", {"app": "web"})["clusterIP"]
        self.service("members", {"app": "web"}, clusterIP="None")
        self.resolves(f"NAMED.{DOMAIN}", ip)
        self.resolves(f"-x {ip}", f"named.{DOMAIN}.")
        self.resolves(f"members.{DOMAIN}", self.ips["a"], self.ips["b"])
        self.resolves(f"b.members.{DOMAIN}", self.ips["b"], place="n2")
        self.resolves(f"SRV _tcp._tcp.members.{DOMAIN}", *(f"0 100 8080 {pod}.members.{DOMAIN}." for pod in "ab"))
        self.assertRegex(self.dig("+tcp", f"missing.{DOMAIN}"), r"(?s)status: NXDOMAIN.*SOA\s+ns.dns")
        self.assertIn("BADVERS", self.dig("+tcp", "+edns=1", "+noednsnegotiation", f"named.{DOMAIN}"))

    def test_pods_use_the_name_server(self):
        ip = self.service("found", None)["clusterIP"]
        self.resolves(f"found.{DOMAIN}", ip)
        self.cluster.create(f"{CORE}/pods", "resolver", {
            "nodeName": "n1", "restartPolicy": "Never", "dnsConfig": {"options": [{"name": "timeout", "value": "30"}]},
            "containers": [{"name": "main", "image": "none", "command": ["sh", "-c", """
                (getent ahostsv4 found; cat /etc/resolv.conf) > /dev/termination-log"""]}]})
        status = until("the pod has ended", lambda: (status := self.cluster.api.get(f"{CORE}/pods/resolver")["status"])
                       ["phase"] in ("Succeeded", "Failed") and status)
        self.assertRegex(status["containerStatuses"][0]["state"]["terminated"]["message"],
                         rf"(?s)^{ip} .*nameserver {DNS}\noptions ndots:5 timeout:30\n$")

    def test_a_long_answer_needs_tcp(self):
        ips = [f"192.0.2.{number}" for number in range(1, 201)]
        self.service("many", None, clusterIP="None")
        self.cluster.api.call("POST", SLICES, {
            "metadata": {"name": "many", "labels": {"kubernetes.io/service-name": "many"}},
            "addressType": "IPv4", "endpoints": [{"addresses": [ip]} for ip in ips]})
        self.resolves(f"many.{DOMAIN}", *ips)
        self.assertIn("Truncated, retrying in TCP mode", self.dig(f"many.{DOMAIN}"))

    def test_other_names_are_forwarded(self):
        self.service("far", None, type="ExternalName", externalName="far.example")
        self.resolves("www.example", "192.0.2.7")
        self.resolves(f"far.{DOMAIN}", "far.example.", "192.0.2.7")
        self.assertIn("SERVFAIL", self.dig("www.example", place="c"))  # n2 has no upstream name server

    def test_one_client_cannot_exhaust_the_name_server(self):
        self.resolves(f"kubernetes.{DOMAIN}", "10.96.0.1", place="b")
        for _ in range(150):
            link = self.enterContext(self.open("c"))
            link.connect((DNS, 53))
        link.settimeout(9)  # less than the time after which idle connections are closed
        self.assertEqual(link.recv(1), b"")
        self.assertEqual(self.dig("+tcp", "+short", f"kubernetes.{DOMAIN}", place="b"), "10.96.0.1\n")

    def test_names_resolve_while_shoald_is_killed(self):
        def ask_continuously():
            while not done.wait(0.01):
                link.send(address_query(len(asked), name))
                asked.append(name)

        def receive(count):
            while len(answers) < count:
                answer = link.recv(512)
                self.assertEqual(socket.inet_ntoa(answer[-4:]), ip)
                answers.append(answer)

        ip, name = self.service("steady", None)["clusterIP"], f"steady.{DOMAIN}"
        self.resolves(name, ip, place="c")
        link, stream = self.enterContext(self.open("c", socket.SOCK_DGRAM)), self.enterContext(self.open("c"))
        link.settimeout(60), stream.settimeout(60)
        # The answers to all waiting queries arrive at once. The default buffer holds about 250.
        link.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 16 << 20)
        link.connect((DNS, 53))
        asked, answers, done = [], [], threading.Event()
        threading.Thread(target=ask_continuously, daemon=True).start()
        self.addCleanup(done.set)
        receive(10)
        with self.cluster.without_shoald("n2"):
            stream.connect((DNS, 53))
            query, count = address_query(0, name), len(asked)
            stream.sendall(len(query).to_bytes(2, "big") + query)
            until("queries wait", lambda: len(asked) > count + 10)
        self.assertEqual(socket.inet_ntoa(stream.recv(512)[-4:]), ip)
        receive(len(asked) + 10)
        guard, shoald = self.cluster.processes("n2")
        os.kill(guard, signal.SIGKILL)
        until("shoald has become the guard", lambda: self.cluster.processes("n2")[0] == shoald)
        receive(len(asked) + 10)
        numbers = [int.from_bytes(answer[:2], "big") for answer in answers]
        self.assertLessEqual(max(numbers) + 1 - len(numbers), 2, "each process can lose the query that it has just read")

    def test_an_absent_name_server_refuses_nothing(self):
        """The nftables rule simulates a node without shoald and its guard, where no socket has this address."""
        self.cluster.run("n2", "/usr/sbin/nft", """table ip absent { chain c { type filter hook input priority 0;
            ip saddr %s tcp dport 53 reject with tcp reset; ip saddr %s udp dport 53 reject; }; }""" % (self.ips["c"], self.ips["c"]))
        self.addCleanup(self.cluster.run, "n2", "/usr/sbin/nft", "delete table ip absent")
        self.resolves(f"kubernetes.{DOMAIN}", "10.96.0.1", place="b")
        for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM):
            with self.open("c", kind) as link:
                link.settimeout(0.3)
                with self.assertRaises(TimeoutError):
                    link.connect((DNS, 53))
                    link.send(b"?")
                    link.recv(1)
