"""Services, DNS and NetworkPolicies with real packets. DNS is checked with dig.

    network_test.py SHOAL-BINARY [NAMES OF TESTS]

Pod a runs on n1, pods b and c on n2. The switch between the nodes is a client outside the cluster.
"""
import contextlib
import os
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import unittest

import api
from pod_cluster import CORE, NETWORKING, SLICES, PodCluster, inside, until

DNS = "169.254.20.10"
DOMAIN = "default.svc.cluster.local"
UPSTREAM = "127.0.0.53"  # in the namespace of n1
REFUSED, DROPPED = ("refused", ""), ("dropped", "")
PORTS = [{"name": "tcp", "port": 80, "targetPort": 8080},
         {"name": "udp", "port": 80, "targetPort": 8080, "protocol": "UDP"}]


def serve(network, address, respond):
    """Answers each request over TCP or UDP with respond(request, client address, over_tcp)."""
    with inside(network):
        streams, datagrams = socket.create_server(address), socket.socket(type=socket.SOCK_DGRAM)
    datagrams.bind(address)

    def answer(link, client):
        with link, contextlib.suppress(OSError):
            link.sendall(respond(link.recv(4096), client[0], True))

    def accept():
        while True:
            threading.Thread(target=answer, args=streams.accept(), daemon=True).start()

    def receive():
        while True:
            request, client = datagrams.recvfrom(4096)
            datagrams.sendto(respond(request, client[0], False), client)

    for loop in (accept, receive):
        threading.Thread(target=loop, daemon=True).start()


def upstream_answer(request, _, over_tcp):
    """Every name has the address 192.0.2.7."""
    query = request[2:] if over_tcp else request
    question = query[12:query.index(0, 12) + 5]
    response = (query[:2] + bytes.fromhex("8180 0001 0001 0000 0000") + question
                + bytes.fromhex("c00c 0001 0001 0000003c 0004 c0000207"))
    return len(response).to_bytes(2, "big") + response if over_tcp else response


def ask(link, address):
    """The name of the server and the client address that it saw, or REFUSED or DROPPED."""
    try:
        link.settimeout(0.3)
        link.connect(address)
        link.settimeout(30 if link.type == socket.SOCK_STREAM else 0.5)
        link.send(b"?")
        return tuple(link.recv(100).decode().split())
    except ConnectionRefusedError:
        return REFUSED
    except OSError:
        return DROPPED


class Network(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        config = cls.enterClassContext(tempfile.NamedTemporaryFile("w"))
        print(f"nameserver {DNS}\nnameserver 127.0.0.54\nnameserver {UPSTREAM}", file=config, flush=True)
        cls.cluster = cluster = PodCluster(SHOAL, "net", 2, [
            "--resolv-conf", config.name, "--default-unreachable-toleration-seconds", "600",
            "--default-not-ready-toleration-seconds", "600"])
        cls.addClassCleanup(cluster.down)
        cls.ips = cluster.ips
        for name, node, app in [("a", "n1", "web"), ("b", "n2", "web"), ("c", "n2", "client")]:
            cluster.start_pod(name, node, {"app": app, "name": name}, [{"name": "web", "containerPort": 8080}],
                              hostname=name, subdomain="members")
        for name in ("a", "b", "c", "n2", "switch"):
            serve(cluster.networks[name], ("", 8080), lambda _, client, __, name=name: f"{name} {client}".encode())
        serve(cluster.networks["n1"], (UPSTREAM, 53), upstream_answer)
        cluster.run("switch", "ip", "route", "add", "198.51.100.0/24", "via", cls.ips["n1"])

    def tearDown(self):
        self.assertNotRegex(self.cluster.api.get("/metrics"), r"shoal_node_sync_failures_total\S+ [1-9]")

    def open(self, place, kind=socket.SOCK_STREAM):
        with inside(self.cluster.networks[place]):
            return socket.socket(type=kind)

    def call(self, place, host, port=80):
        with self.open(place) as link:
            return ask(link, (self.ips.get(host, host), port))

    def expect(self, place, host, port, result):
        """`result` is REFUSED, DROPPED, or the names of the server and of the client that it sees."""
        wanted = (result[0], self.ips.get(result[1], ""))
        until(f"{place} to {host}:{port} gives {wanted}", lambda: self.call(place, host, port) == wanted)

    def servers(self, place, ip):
        return {self.call(place, ip)[0] for _ in range(30)}

    def service(self, name, selector, **spec):
        return self.cluster.create(f"{CORE}/services", name, {"selector": selector, "ports": PORTS, **spec})["spec"]

    def change(self, name, **spec):
        self.cluster.patch(f"{CORE}/services/{name}", {"spec": spec})

    def dig(self, *words, place="a"):
        return self.cluster.run(place, "dig", f"@{DNS}", "+tries=1", *words, check=False)

    def resolves(self, question, *records, place="a"):
        for transport in ("+notcp", "+tcp"):
            until(f"{question} is {records}", lambda: set(records) == set(
                self.dig("+short", transport, *question.split(), place=place).splitlines()))

    def test_only_traffic_that_leaves_the_cluster_is_masqueraded(self):
        self.expect("a", "b", 8080, ("b", "a"))
        self.expect("a", "n2", 8080, ("n2", "a"))
        self.expect("a", "switch", 8080, ("switch", "n1"))

    def test_cluster_ip(self):
        ip = self.service("web", {"app": "web"})["clusterIP"]
        self.expect("c", ip, 80, ("a", "c"))
        for place in ("a", "c", "n1"):
            until(f"{place} reaches both endpoints", lambda: self.servers(place, ip) == {"a", "b"})
        self.expect("c", ip, 81, REFUSED)
        self.change("web", internalTrafficPolicy="Local")
        until("only the local endpoint answers", lambda: self.servers("c", ip) == {"b"})
        self.change("web", selector={"app": "none"})
        for place in ("c", "n1"):
            self.expect(place, ip, 80, REFUSED)

    def test_the_service_of_the_api(self):
        self.resolves(f"kubernetes.{DOMAIN}", "10.96.0.1")
        self.cluster.tls.check_hostname = True
        self.addCleanup(setattr, self.cluster.tls, "check_hostname", False)
        with inside(self.cluster.networks["a"]):
            for _ in range(8):
                with contextlib.closing(api.Api("https://10.96.0.1:443", self.cluster.tls, 60)) as client:
                    self.assertEqual(client.get("/version")["major"], "1")

    def test_node_ports_and_external_addresses(self):
        port = self.service("outer", {"name": "b"}, type="LoadBalancer",
                            externalIPs=["198.51.100.1"])["ports"][0]["nodePort"]
        self.cluster.patch(f"{CORE}/services/outer/status",
                           {"status": {"loadBalancer": {"ingress": [{"ip": "198.51.100.2"}]}}})
        for address in [("n1", port), ("198.51.100.1", 80), ("198.51.100.2", 80)]:
            self.expect("switch", *address, ("b", "n1"))
        self.change("outer", loadBalancerSourceRanges=["192.0.2.0/24"])
        self.expect("switch", "198.51.100.2", 80, DROPPED)
        self.change("outer", loadBalancerSourceRanges=[self.ips["switch"] + "/32"])
        self.expect("switch", "198.51.100.2", 80, ("b", "n1"))
        self.change("outer", externalTrafficPolicy="Local")
        self.expect("switch", "n2", port, ("b", "switch"))
        self.expect("switch", "n1", port, DROPPED)
        self.expect("a", "n1", port, ("b", "a"))
        health = self.cluster.api.get(f"{CORE}/services/outer")["spec"]["healthCheckNodePort"]
        for node, status in [("n1", b"503"), ("n2", b"200")]:
            until("the health port is open", lambda: self.open("switch").connect_ex((self.ips[node], health)) == 0)
            with self.open("switch") as link:
                link.connect((self.ips[node], health))
                link.sendall(b"GET /healthz HTTP/1.0\r\n\r\n")
                self.assertEqual(link.recv(100).split()[1], status)

    def test_a_node_cannot_join_with_an_overlapping_pod_range(self):
        with tempfile.TemporaryDirectory() as folder, inside(self.cluster.networks["switch"]):
            result = subprocess.run(
                [f"{SHOAL}d", "--no-guard", "--runtime", "simulated", "--name", "n9", "--data-dir", folder,
                 "--advertise", self.ips["switch"], "--pod-cidr", "10.244.0.0/22", "--join", f"{self.ips['n1']}:6444",
                 "--token-file", f"{self.cluster.folder}/nodes/n1/data/join-token"],
                capture_output=True, text=True, timeout=120)
        self.assertIn("the pod range 10.244.0.0/22 is another node's", result.stderr)

    def test_a_service_cannot_take_over_a_node_port_or_the_api(self):
        taken = self.service("victim", {"name": "b"}, type="NodePort")["ports"][0]["nodePort"]
        ports = [{"name": f"p{port}", "port": port, "targetPort": 8080} for port in (6443, 81, taken)]
        self.service("thief", {"name": "a"}, externalTrafficPolicy="Local", externalIPs=[self.ips["n1"]], ports=ports)
        self.expect("switch", "n1", 81, ("a", "switch"))
        self.expect("switch", "n1", taken, ("b", "n1"))
        self.cluster.api.close()
        self.assertEqual(self.cluster.api.get("/version")["major"], "1")

    def test_session_affinity_lasts_as_long_as_the_endpoint(self):
        ip = self.service("sticky", {"app": "web"})["clusterIP"]
        until("both answer", lambda: self.servers("c", ip) == {"a", "b"})
        self.change("sticky", sessionAffinity="ClientIP")
        until("one answers", lambda: self.servers("c", ip) in ({"a"}, {"b"}))
        other, = {"a", "b"} - self.servers("c", ip)
        self.change("sticky", selector={"name": other})
        self.expect("c", ip, 80, (other, "c"))

    def test_a_udp_flow_follows_the_endpoints(self):
        ip = self.service("flow", {"name": "none"})["clusterIP"]
        with self.open("c", socket.SOCK_DGRAM) as link:
            for name in ("a", "b", "refused", "a"):
                self.change("flow", selector={"name": name})
                until(name, lambda: ask(link, (ip, 80))[0] == name)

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
        self.assertIn("SERVFAIL", self.dig("www.example", place="c"))  # n2 has no upstream

    def test_one_client_cannot_exhaust_the_name_server(self):
        self.resolves(f"kubernetes.{DOMAIN}", "10.96.0.1", place="b")
        for _ in range(150):
            link = self.enterContext(self.open("c"))
            link.connect((DNS, 53))
        link.settimeout(9)  # less than the time after which idle connections are closed
        self.assertEqual(link.recv(1), b"")
        self.assertEqual(self.dig("+tcp", "+short", f"kubernetes.{DOMAIN}", place="b"), "10.96.0.1\n")

    def policy(self, pod, **spec):
        """Returns a function that changes the new policy."""
        path = f"{NETWORKING}/networkpolicies"
        self.cluster.create(path, pod, {"podSelector": {"matchLabels": {"name": pod}}, **spec})
        self.addCleanup(self.expect, "a", "b", 8080, ("b", "a"))
        self.addCleanup(self.cluster.api.call, "DELETE", f"{path}/{pod}")
        return lambda **change: self.cluster.patch(f"{path}/{pod}", {"spec": change})

    def test_ingress_policy(self):
        ip = self.service("guarded", {"name": "b"})["clusterIP"]
        change = self.policy("b")
        self.expect("a", "b", 8080, DROPPED)
        self.expect("c", ip, 80, DROPPED)
        self.expect("b", "a", 8080, ("a", "b"))
        self.assertEqual(self.call("n2", "b", 8080)[0], "b", "probes come from the node")
        change(ingress=[{"from": [{"podSelector": {"matchLabels": {"app": "web"}}}], "ports": [{"port": "web"}]}])
        self.expect("a", ip, 80, ("b", "a"))
        self.assertEqual([self.call("a", "b", 8081), self.call("c", "b", 8080)], [DROPPED] * 2)
        block = {"cidr": "0.0.0.0/0", "except": ["10.244.1.0/24", "10.244.1.0/25"]}
        change(ingress=[{"from": [{"ipBlock": block}], "ports": [{"port": 8000, "endPort": 9000}]}])
        self.expect("c", "b", 8080, ("b", "c"))
        self.assertEqual(self.call("a", "b", 8080), DROPPED)

    def test_a_pod_cannot_pass_a_policy_with_a_forged_address(self):
        self.policy("b", ingress=[{"from": [{"podSelector": {"matchLabels": {"name": "a"}}}]}])
        self.expect("c", "b", 8080, DROPPED)
        server, forger, honest = (self.enterContext(self.open(pod, socket.SOCK_DGRAM)) for pod in "bca")
        server.bind(("", 9000))
        server.settimeout(30)
        forger.setsockopt(socket.SOL_IP, socket.IP_TRANSPARENT, 1)
        forger.bind((self.ips["a"], 1234))
        forger.sendto(b"forged", (self.ips["b"], 9000))
        honest.sendto(b"honest", (self.ips["b"], 9000))
        self.assertEqual(server.recv(10), b"honest")

    def test_egress_policy(self):
        change = self.policy("a", policyTypes=["Egress"])
        for address in [("b", 8080), ("n1", 9), (DNS, 53)]:
            self.expect("a", *address, DROPPED)
        self.expect("b", "a", 8080, ("a", "b"))
        change(egress=[{"to": [{"namespaceSelector": {}, "podSelector": {"matchLabels": {"k8s-app": "kube-dns"}}}]},
                       {"to": [{"podSelector": {"matchLabels": {"name": "c"}}}], "ports": [{"protocol": "TCP"}]}])
        self.resolves(f"kubernetes.{DOMAIN}", "10.96.0.1")
        self.expect("a", "c", 8080, ("c", "a"))
        self.assertEqual(self.call("a", "b", 8080), DROPPED)

    def test_the_network_repairs_itself(self):
        ip = self.service("kept", {"name": "a"})["clusterIP"]
        self.expect("c", ip, 80, ("a", "c"))
        self.cluster.run("n2", "sh", "-c", "/usr/sbin/nft flush ruleset && ip route flush proto 115")
        self.expect("c", ip, 80, ("a", "c"))
        for actor in ("routes", "services", "policies", "dns"):
            self.cluster.shoal("kill", f"n2/machine/{actor}")
            self.assertEqual(self.servers("c", ip), {"a"})
        self.resolves(f"kept.{DOMAIN}", ip, place="c")
        os.kill(self.cluster.nodes["n2"]["pid"], signal.SIGKILL)
        self.assertEqual(self.servers("c", ip), {"a"})
        self.resolves(f"kept.{DOMAIN}", ip, place="c")
        self.change("kept", selector={"name": "b"})
        self.expect("c", ip, 80, ("b", "c"))


if __name__ == "__main__":
    SHOAL = sys.argv.pop(1)
    unittest.main(warnings="ignore")
