"""Services, DNS and NetworkPolicies with real packets. DNS is checked with dig.

    network_test.py SHOAL-BINARY [NAMES OF TESTS]

Pod a runs on n1, pods b and c on n2. The switch between the nodes is a client outside the cluster.
"""

import contextlib
import errno
import functools
import os
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest

from harness import api
from harness.local_cluster import inside
from harness.pod_cluster import CORE, NETWORKING, SLICES, PodCluster
from harness.processes import pids_of
from harness.waiting import until
from name_server_checks import DNS, DOMAIN, NameServerChecks

UPSTREAM = "127.0.0.53"  # in the namespace of n1
PEER_PORT = 6444
REFUSED, DROPPED = ("refused", ""), ("dropped", "")
PORTS = [
    {"name": "tcp", "port": 80, "targetPort": 8080},
    {"name": "udp", "port": 80, "targetPort": 8080, "protocol": "UDP"},
]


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


def upstream_answer(address, queries, request, _, over_tcp):
    """Resolves every name to `address`, and appends the query to a list."""
    queries.append(request)
    query = request[2:] if over_tcp else request
    question = query[12 : query.index(0, 12) + 5]
    response = (
        query[:2]
        + bytes.fromhex("8180 0001 0001 0000 0000")
        + question
        + bytes.fromhex("c00c 0001 0001 0000003c 0004")
        + socket.inet_aton(address)
    )
    return len(response).to_bytes(2, "big") + response if over_tcp else response


def ask(link, address, connect_s=0.3):
    """Returns the name of the server and the client address that it saw, or REFUSED or DROPPED."""
    try:
        link.settimeout(connect_s)
        link.connect(address)
        link.settimeout(30 if link.type == socket.SOCK_STREAM else 0.5)
        link.send(b"?")
        return tuple(link.recv(100).decode().split())
    except ConnectionRefusedError:
        return REFUSED
    except OSError:
        return DROPPED


class WithPods(unittest.TestCase):
    NODES, FLAGS = 2, []

    @classmethod
    def setUpClass(cls):
        config = cls.enterClassContext(tempfile.NamedTemporaryFile("w"))
        print(
            f"nameserver {DNS}\nnameserver 127.0.0.54\nnameserver {UPSTREAM}",
            file=config,
            flush=True,
        )
        cls.cluster = cluster = PodCluster(
            SHOAL, "net", cls.NODES, [*cls.FLAGS, "--resolv-conf", config.name]
        )
        cls.addClassCleanup(cluster.down)
        cls.ips = cluster.ips
        for name, node, app in [("a", "n1", "web"), ("b", "n2", "web"), ("c", "n2", "client")]:
            cluster.start_pod(
                name,
                node,
                {"app": app, "name": name},
                [{"name": "web", "containerPort": 8080}],
                hostname=name,
                subdomain="members",
            )
        for name in ("a", "b", "c", "n2", "switch"):
            serve(
                cluster.networks[name],
                ("", 8080),
                lambda _, client, __, name=name: f"{name} {client}".encode(),
            )
        cls.upstream_queries = []
        serve(
            cluster.networks["n1"],
            (UPSTREAM, 53),
            functools.partial(upstream_answer, "192.0.2.7", cls.upstream_queries),
        )
        serve(
            cluster.networks["n1"],
            ("127.0.0.1", 8600),
            functools.partial(upstream_answer, "192.0.2.8", []),
        )
        cluster.run("switch", "ip", "route", "add", "198.51.100.0/24", "via", cls.ips["n1"])

    def tearDown(self):
        self.assertNotRegex(
            self.cluster.api.get("/metrics"), r"shoal_node_sync_failures_total\S+ [1-9]"
        )

    def open(self, place, kind=socket.SOCK_STREAM, family=socket.AF_INET):
        with inside(self.cluster.networks[place]):
            return socket.socket(family, kind)

    def call(self, place, host, port=80, connect_s=0.3):
        with self.open(place) as link:
            return ask(link, (self.ips.get(host, host), port), connect_s)

    def expect(self, place, host, port, result):
        """`result` is REFUSED, DROPPED, or the names of the server and of the client that it
        sees."""
        wanted = (result[0], self.ips.get(result[1], ""))
        until(
            f"{place} to {host}:{port} gives {wanted}",
            lambda: self.call(place, host, port) == wanted,
        )

    def servers(self, place, ip, port=80, tries=30, connect_s=0.3):
        return {self.call(place, ip, port, connect_s)[0] for _ in range(tries)}

    def service(self, name, selector, **spec):
        return self.cluster.create(
            f"{CORE}/services", name, {"selector": selector, "ports": PORTS, **spec}
        )["spec"]

    def change(self, name, **spec):
        self.cluster.patch(f"{CORE}/services/{name}", {"spec": spec})

    def dig(self, *words, place="a"):
        return self.cluster.run(place, "dig", f"@{DNS}", "+tries=1", *words, check=False)

    def resolves(self, question, *records, place="a"):
        for transport in ("+notcp", "+tcp"):
            until(
                f"{question} is {records}",
                lambda: (
                    set(records)
                    == set(
                        self.dig("+short", transport, *question.split(), place=place).splitlines()
                    )
                ),
            )


class Network(WithPods, NameServerChecks):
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

    def test_the_label_headless_counts_on_a_slice_but_not_on_a_service(self):
        label = {"service.kubernetes.io/headless": ""}
        service = self.cluster.create(
            f"{CORE}/services", "marked", {"selector": {"name": "a"}, "ports": PORTS}, labels=label
        )
        ip = service["spec"]["clusterIP"]
        self.cluster.api.call(
            "POST",
            SLICES,
            {
                "metadata": {"name": "marked", "labels": {"kubernetes.io/service-name": "marked"}},
                "addressType": "IPv4",
                "ports": [{"name": "tcp", "port": 8080}],
                "endpoints": [{"addresses": [self.ips["b"]]}],
            },
        )
        until("both answer", lambda: self.servers("c", ip) == {"a", "b"})
        self.cluster.patch(f"{SLICES}/marked", {"metadata": {"labels": label}})
        until("only a answers", lambda: self.servers("c", ip, tries=60) == {"a"})

    def test_the_service_of_the_api(self):
        self.resolves(f"kubernetes.{DOMAIN}", "10.96.0.1")
        self.cluster.tls.check_hostname = True
        self.addCleanup(setattr, self.cluster.tls, "check_hostname", False)
        with inside(self.cluster.networks["a"]):
            for _ in range(8):
                with contextlib.closing(
                    api.Api("https://10.96.0.1:443", self.cluster.tls, 60)
                ) as client:
                    self.assertEqual(client.get("/version")["major"], "1")

    def test_node_ports_and_external_addresses(self):
        port = self.service(
            "outer", {"name": "b"}, type="LoadBalancer", externalIPs=["198.51.100.1"]
        )["ports"][0]["nodePort"]
        self.cluster.patch(
            f"{CORE}/services/outer/status",
            {"status": {"loadBalancer": {"ingress": [{"ip": "198.51.100.2"}]}}},
        )
        for address in [("n1", port), ("198.51.100.1", 80), ("198.51.100.2", 80)]:
            self.expect("switch", *address, ("b", "n1"))
        self.cluster.patch(
            f"{CORE}/services/outer",
            {
                "metadata": {
                    "annotations": {
                        "service.beta.kubernetes.io/load-balancer-source-ranges": (
                            "192.0.2.0/25, 192.0.2.128/25"
                        ),
                    }
                }
            },
        )
        self.expect("switch", "198.51.100.2", 80, DROPPED)
        self.change("outer", loadBalancerSourceRanges=[self.ips["switch"] + "/32"])
        self.expect("switch", "198.51.100.2", 80, ("b", "n1"))
        self.change("outer", externalTrafficPolicy="Local")
        self.expect("switch", "n2", port, ("b", "switch"))
        self.expect("switch", "n1", port, DROPPED)
        self.expect("a", "n1", port, ("b", "a"))
        health = self.cluster.api.get(f"{CORE}/services/outer")["spec"]["healthCheckNodePort"]
        for node, status in [("n1", b"503"), ("n2", b"200")]:
            until(
                "the health port is open",
                lambda: self.open("switch").connect_ex((self.ips[node], health)) == 0,
            )
            with self.open("switch") as link:
                link.connect((self.ips[node], health))
                link.sendall(b"GET /healthz HTTP/1.0\r\n\r\n")
                self.assertEqual(link.recv(100).split()[1], status)

    def test_a_node_cannot_join_with_an_overlapping_pod_range(self):
        with tempfile.TemporaryDirectory() as folder, inside(self.cluster.networks["switch"]):
            result = subprocess.run(
                [
                    f"{SHOAL}d",
                    "--no-guard",
                    "--runtime",
                    "simulated",
                    "--name",
                    "n9",
                    "--data-dir",
                    folder,
                    "--advertise",
                    self.ips["switch"],
                    "--pod-cidr",
                    "10.244.0.0/22",
                    "--join",
                    f"{self.ips['n1']}:6444",
                    "--token-file",
                    f"{self.cluster.folder}/nodes/n1/data/join-token",
                ],
                capture_output=True,
                text=True,
                timeout=120,
                check=False,
            )
        self.assertIn("the pod range 10.244.0.0/22 is another node's", result.stderr)

    def test_a_service_cannot_take_over_addresses_of_the_cluster(self):
        taken = self.service("victim", {"name": "b"}, type="NodePort")["ports"][0]["nodePort"]
        ports = [
            {"name": f"p{port}", "port": port, "targetPort": 8080} for port in (6443, 8080, taken)
        ]
        second_address = "198.51.100.22"
        self.cluster.run("n2", "ip", "address", "add", second_address, "dev", "lo")
        self.addCleanup(
            self.cluster.run, "n2", "ip", "address", "del", f"{second_address}/32", "dev", "lo"
        )
        self.service(
            "thief",
            {"name": "a"},
            ports=ports,
            externalIPs=[
                *(self.ips[name] for name in ("n1", "n2", "b")),
                second_address,
                "198.51.100.21",
            ],
        )
        for client in ("a", "c"):
            until("the Service works", lambda: self.call(client, "198.51.100.21", 8080)[0] == "a")
            self.assertEqual(
                [self.call(client, host, 8080)[0] for host in ("b", "n2")], ["b", "n2"]
            )
        self.assertEqual(self.call("c", second_address, 8080)[0], "n2")
        self.assertEqual(self.call("switch", "n2", 8080)[0], "n2")
        self.expect("switch", "n1", taken, ("b", "n1"))
        self.cluster.api.close()
        self.assertEqual(self.cluster.api.get("/version")["major"], "1")
        self.cluster.wait_for_event("thief", "AddressProtected")
        self.cluster.api.call("DELETE", f"{CORE}/services/thief")

    def test_a_host_port_cannot_capture_the_name_server_or_the_api(self):
        self.cluster.run(
            "n1",
            "/usr/sbin/nft",
            """table ip portmap { chain c { type nat hook prerouting priority -100;
            fib daddr type local meta l4proto { tcp, udp } th dport { 53, 6443 } dnat to %s:8080
            }; }"""
            % self.ips["a"],
        )
        self.addCleanup(self.cluster.run, "n1", "/usr/sbin/nft", "delete table ip portmap")
        self.resolves(f"kubernetes.{DOMAIN}", "10.96.0.1")
        self.cluster.api.close()
        self.assertEqual(self.cluster.api.get("/version")["major"], "1")
        self.expect("switch", "n1", 53, ("a", "switch"))
        self.cluster.create(
            f"{CORE}/pods",
            "on-api-port",
            {
                "nodeName": "n1",
                "containers": [
                    {
                        "name": "main",
                        "image": "none",
                        "ports": [{"containerPort": 80, "hostPort": 6443}],
                    }
                ],
            },
        )
        until(
            "the pod is rejected",
            lambda: (
                "shoald uses the host port 6443"
                in self.cluster.api.get(f"{CORE}/pods/on-api-port")["status"].get("message", "")
            ),
        )

    def test_pods_cannot_reach_peer_ports(self):
        for node in ("n1", "n2"):
            with self.open("switch") as link:
                link.settimeout(30)
                link.connect((self.ips[node], PEER_PORT))
            with self.open("a") as link, self.assertRaises(TimeoutError):
                link.settimeout(0.5)
                link.connect((self.ips[node], PEER_PORT))

    def test_session_affinity_lasts_as_long_as_the_endpoint(self):
        ip = self.service("sticky", {"app": "web"})["clusterIP"]
        until("both answer", lambda: self.servers("c", ip) == {"a", "b"})
        self.change("sticky", sessionAffinity="ClientIP")
        until("one answers", lambda: self.servers("c", ip) in ({"a"}, {"b"}))
        (other,) = {"a", "b"} - self.servers("c", ip)
        self.change("sticky", selector={"name": other})
        self.expect("c", ip, 80, (other, "c"))

    def test_session_affinity_survives_a_restart(self):
        def table():
            return self.cluster.run(
                "n2", "/usr/sbin/nft", "--handle", "list", "table", "ip", "shoal", check=False
            )

        ip = self.service("loyal", {"name": "a"}, sessionAffinity="ClientIP")["clusterIP"]
        self.expect("c", ip, 80, ("a", "c"))
        handle = until("the table", table).splitlines()[0]
        self.cluster.shoal("kill", "n2/machine/services")
        until("the table is replaced", lambda: table().splitlines()[:1] not in ([], [handle]))
        self.assertRegex(table(), rf"set clients-{ip}-[^}}]* {self.ips['c']} timeout 2h5")

    def test_objects_over_the_limits_get_events(self):
        ports = [{"name": f"p{port}", "port": port} for port in range(1, 1025)]
        self.service("huge", None, ports=ports, sessionAffinity="ClientIP")
        self.cluster.api.call(
            "POST",
            "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices",
            {
                "metadata": {"name": "huge", "labels": {"kubernetes.io/service-name": "huge"}},
                "addressType": "IPv4",
                "endpoints": [{"addresses": [f"192.0.2.{n}"]} for n in range(1, 5)],
            },
        )
        self.cluster.wait_for_event("huge", "LimitExceeded: Nodes omit endpoints")
        self.policy("c", ingress=[{}] * 1001)
        self.cluster.wait_for_event("c", "LimitExceeded: The policy is too large")

    def test_the_service_kube_dns(self):
        self.resolves("kube-dns.kube-system.svc.cluster.local", "10.96.0.10")
        for place in ("a", "n2"):
            for transport in ("+notcp", "+tcp"):
                until(
                    f"{place} gets an answer",
                    lambda: (
                        "10.96.0.1\n"
                        == self.cluster.run(
                            place,
                            "dig",
                            "@10.96.0.10",
                            "+short",
                            transport,
                            f"kubernetes.{DOMAIN}",
                            check=False,
                        )
                    ),
                )
        self.cluster.run("switch", "ip", "route", "add", "10.96.0.10", "via", self.ips["n1"])
        with self.open("switch") as link:
            link.settimeout(0.3)
            self.assertRaises(TimeoutError, link.connect, ("10.96.0.10", 53))

    def test_a_udp_flow_follows_the_endpoints(self):
        ip = self.service("flow", {"name": "none"})["clusterIP"]
        with self.open("c", socket.SOCK_DGRAM) as link:
            for name in ("a", "b", "refused", "a"):
                self.change("flow", selector={"name": name})
                until(name, lambda: ask(link, (ip, 80))[0] == name)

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
        change(
            ingress=[
                {
                    "from": [{"podSelector": {"matchLabels": {"app": "web"}}}],
                    "ports": [{"port": "web"}],
                }
            ]
        )
        self.expect("a", ip, 80, ("b", "a"))
        self.assertEqual([self.call("a", "b", 8081), self.call("c", "b", 8080)], [DROPPED] * 2)
        block = {"cidr": "0.0.0.0/0", "except": ["10.244.1.0/24", "10.244.1.0/25"]}
        change(ingress=[{"from": [{"ipBlock": block}], "ports": [{"port": 8000, "endPort": 9000}]}])
        self.expect("c", "b", 8080, ("b", "c"))
        self.assertEqual(self.call("a", "b", 8080), DROPPED)

    def test_a_pod_cannot_pass_a_policy_with_a_forged_address(self):
        self.policy("b", ingress=[{"from": [{"podSelector": {"matchLabels": {"name": "a"}}}]}])
        self.expect("c", "b", 8080, DROPPED)
        server, forger, honest = (
            self.enterContext(self.open(pod, socket.SOCK_DGRAM)) for pod in "bca"
        )
        server.bind(("", 9000))
        server.settimeout(30)
        forger.setsockopt(socket.SOL_IP, socket.IP_TRANSPARENT, 1)
        forger.bind((self.ips["a"], 1234))
        forger.sendto(b"forged", (self.ips["b"], 9000))
        honest.sendto(b"honest", (self.ips["b"], 9000))
        self.assertEqual(server.recv(10), b"honest")

    def test_a_reused_address_does_not_inherit_permissions(self):
        self.cluster.start_pod("old", "n1", {"name": "old"})
        self.policy("a", ingress=[{"from": [{"podSelector": {"matchLabels": {"name": "old"}}}]}])
        self.expect("c", "a", 8080, DROPPED)
        self.expect("old", "a", 8080, ("a", "old"))
        # A new interface simulates a new pod whose address is not in its status yet.
        ip = self.ips["old"]
        self.cluster.run(
            "old",
            "sh",
            "-ec",
            f"""
            ip link del eth0
            ip link add eth0 up type veth peer name vethnew netns \
                {os.path.basename(self.cluster.networks["n1"])}
            ip address add {ip} dev eth0
            ip route add default via {self.ips["n1"]} dev eth0 onlink""",
        )
        self.cluster.run(
            "n1", "sh", "-ec", f"ip link set vethnew up; ip route add {ip} dev vethnew"
        )
        self.assertEqual(self.servers("old", "a", 8080, tries=5), {"dropped"})
        self.doCleanups()
        self.expect("old", "a", 8080, ("a", "old"))

    def test_policies_for_pods_on_a_bridge(self):
        if not os.path.exists("/proc/sys/net/bridge"):
            status, output = subprocess.getstatusoutput("modprobe br_netfilter")
            self.assertEqual(status, 0, f"this test needs the kernel module br_netfilter: {output}")
        self.cluster.run(
            "n1",
            "sh",
            "-ec",
            """ip link add cni0 address 02:00:00:00:00:01 up type bridge
            ip address add 10.244.1.254/24 dev cni0
            echo 0 > /proc/sys/net/bridge/bridge-nf-call-iptables""",
        )
        self.addCleanup(self.cluster.run, "n1", "ip", "link", "del", "cni0")
        for pod in "de":
            self.cluster.start_pod(pod, "n1", {"name": pod})
            self.cluster.run(
                pod,
                "sh",
                "-ec",
                f"""
                ip link del eth0
                ip link add eth0 up type veth peer name veth{pod} netns \
                    {os.path.basename(self.cluster.networks["n1"])}
                ip address add {self.ips[pod]}/24 dev eth0
                ip route add default via 10.244.1.254""",
            )
            self.cluster.run("n1", "ip", "link", "set", f"veth{pod}", "up", "master", "cni0")
        serve(self.cluster.networks["d"], ("", 8080), lambda _, client, __: f"d {client}".encode())
        self.expect("e", "d", 8080, ("d", "e"))
        change = self.policy("d")
        for allowed, denied in ("be", "eb"):
            change(ingress=[{"from": [{"podSelector": {"matchLabels": {"name": allowed}}}]}])
            self.expect(denied, "d", 8080, DROPPED)
            self.expect(allowed, "d", 8080, ("d", allowed))

    def test_policies_change_while_the_runtime_hangs(self):
        uid = self.cluster.api.get(f"{CORE}/pods/c")["metadata"]["uid"]
        shims = pids_of(f"{self.cluster.folder}/nodes/n2/data/pods/{uid}/shim")
        self.assertTrue(shims)
        for pid in shims:
            os.kill(pid, signal.SIGSTOP)
            self.addCleanup(os.kill, pid, signal.SIGCONT)
        began = time.monotonic()
        change = self.policy("b")
        self.expect("a", "b", 8080, DROPPED)
        change(ingress=[{"from": [{"podSelector": {"matchLabels": {"name": "c"}}}]}])
        self.expect("c", "b", 8080, ("b", "c"))
        self.cluster.run("n2", "nft", "list", "chain", "ip", "shoal-policies", "forward-interfaces")
        self.assertLess(time.monotonic() - began, 28, "the runtime gives up on a shim after 30 s")

    def test_egress_policy(self):
        change = self.policy("a", policyTypes=["Egress"])
        for address in [("b", 8080), ("n1", 9), (DNS, 53)]:
            self.expect("a", *address, DROPPED)
        self.expect("b", "a", 8080, ("a", "b"))
        change(
            egress=[
                {
                    "to": [
                        {
                            "namespaceSelector": {},
                            "podSelector": {"matchLabels": {"k8s-app": "kube-dns"}},
                        }
                    ]
                },
                {
                    "to": [{"podSelector": {"matchLabels": {"name": "c"}}}],
                    "ports": [{"protocol": "TCP"}],
                },
            ]
        )
        self.resolves(f"kubernetes.{DOMAIN}", "10.96.0.1")
        self.expect("a", "c", 8080, ("c", "a"))
        self.assertEqual(self.call("a", "b", 8080), DROPPED)

    def test_ipv6_does_not_bypass_a_policy(self):
        def reaches_node(address="fd00::1"):
            with self.open("c", socket.SOCK_STREAM, socket.AF_INET6) as link:
                link.settimeout(0.5)
                return link.connect_ex((address, 9, 0, index)) == errno.ECONNREFUSED

        veth = self.cluster.run("n2", "ip", "route", "get", self.ips["c"]).split()[2]
        setting = f"/proc/sys/net/ipv6/conf/{veth}/disable_ipv6"
        self.assertEqual(
            self.cluster.run("n2", "cat", setting), "1\n", "a pod must not become the node's router"
        )
        # CNI plugins leave IPv6 enabled.
        self.cluster.run(
            "n2", "sh", "-ec", f"echo 0 > {setting}; ip address add fe80::1/64 dev {veth} nodad"
        )
        index = int(self.cluster.run("c", "ip", "-oneline", "link", "show", "eth0").split(":")[0])
        self.cluster.run("n2", "ip", "address", "add", "fd00::1/64", "dev", veth, "nodad")
        for address in ("fd00::2/64", "fe80::2/64"):
            self.cluster.run("c", "ip", "address", "add", address, "dev", "eth0", "nodad")
        until("c reaches its node", reaches_node)
        self.assertFalse(
            reaches_node("fe80::1"), "the link-local address is closed even without a policy"
        )
        self.policy("c", policyTypes=["Egress"])
        until("the policy applies", lambda: not any(reaches_node() for _ in range(3)))

    def test_the_network_repairs_itself(self):
        ip = self.service("kept", {"name": "a"})["clusterIP"]
        self.expect("c", ip, 80, ("a", "c"))
        self.cluster.run(
            "n2", "sh", "-c", "/usr/sbin/nft flush ruleset && ip route flush proto 115"
        )
        self.expect("c", ip, 80, ("a", "c"))
        for actor in ("routes", "services", "policies", "dns"):
            self.cluster.shoal("kill", f"n2/machine/{actor}")
            # The node drops a packet that meets the replacement of a table, and TCP sends it again.
            self.assertEqual(self.servers("c", ip, connect_s=30), {"a"})
        self.resolves(f"kept.{DOMAIN}", ip, place="c")
        with self.cluster.without_shoald("n2"):
            self.assertEqual(self.servers("c", ip), {"a"})
        self.resolves(f"kept.{DOMAIN}", ip, place="c")
        self.change("kept", selector={"name": "b"})
        self.expect("c", ip, 80, ("b", "c"))


class Overlay(WithPods):
    NODES, FLAGS = 3, ["--vxlan"]

    def test_pods_need_no_support_from_the_network(self):
        self.cluster.run(
            "n2",
            "/usr/sbin/nft",
            """table ip cloud { chain c { type filter hook prerouting priority -400;
            iifname eth0 ip saddr 10.244.0.0/16 drop; iifname eth0 ip daddr 10.244.0.0/16 drop; }
            }""",
        )
        self.expect("a", "b", 8080, ("b", "a"))
        self.expect("a", "n2", 8080, ("n2", "n1"))
        spec = self.service("far", {"name": "b"}, type="NodePort")
        for place, *address in [
            ("n1", spec["clusterIP"], 80),
            ("switch", "n1", spec["ports"][0]["nodePort"]),
        ]:
            until(f"{place} reaches b", lambda: self.call(place, *address) == ("b", "10.244.1.0"))
        serve(self.cluster.networks["b"], ("", 8090), lambda *_: bytes(1 << 20))
        with self.open("a") as link:
            link.settimeout(60)
            link.connect((self.ips["b"], 8090))
            self.assertLessEqual(link.getsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG), 1410)
            link.send(b"?")
            self.assertEqual(len(link.makefile("rb").read()), 1 << 20)
        self.cluster.run("n2", "ip", "link", "del", "shoal-vxlan")
        self.expect("a", "b", 8080, ("b", "a"))

    def test_a_host_port_cannot_capture_the_tunnel(self):
        self.cluster.run(
            "n2",
            "/usr/sbin/nft",
            """table ip portmap { chain c { type nat hook prerouting priority -100;
            fib daddr type local udp dport 4789 dnat to %s; }; }"""
            % self.ips["c"],
        )
        self.addCleanup(self.cluster.run, "n2", "/usr/sbin/nft", "delete table ip portmap")
        until("a reaches b", lambda: self.servers("a", "b", 8080, tries=5) == {"b"})

    def test_only_nodes_can_send_into_the_tunnel(self):
        self.expect("a", "b", 8080, ("b", "a"))
        server = self.enterContext(self.open("b", socket.SOCK_DGRAM))
        server.bind(("", 9000))
        server.settimeout(30)
        a, b, n2 = (socket.inet_aton(self.ips[name]) for name in ("a", "b", "n2"))
        frame = bytes.fromhex("08000000 00007300 0273") + n2 + bytes.fromhex("020000000001 0800")
        header = bytes.fromhex("45000022 00000000 4011")
        checksum = (-int.from_bytes(header + a + b, "big") % 0xFFFF).to_bytes(2, "big")
        packet = frame + header + checksum + a + b + bytes.fromhex("0001 2328 000e 0000")
        ports = self.cluster.create(
            f"{CORE}/services", "detour", {"type": "NodePort", "ports": PORTS}
        )["spec"]["ports"]
        self.cluster.api.call(
            "POST",
            SLICES,
            {
                "metadata": {"name": "detour", "labels": {"kubernetes.io/service-name": "detour"}},
                "addressType": "IPv4",
                "ports": [
                    {"name": "tcp", "port": 8080},
                    {"name": "udp", "port": 4789, "protocol": "UDP"},
                ],
                "endpoints": [{"addresses": [self.ips["n2"]]}],
            },
        )
        self.expect("a", "n2", ports[0]["nodePort"], ("n2", "n1"))
        with self.open("a", socket.SOCK_DGRAM) as link:
            link.sendto(packet + b"detour", (self.ips["n2"], ports[1]["nodePort"]))
        for place in ("switch", "a", "c", "n1"):
            with self.open(place, socket.SOCK_DGRAM) as link:
                link.sendto(packet + place.ljust(6).encode(), (self.ips["n2"], 4789))
        self.assertEqual(server.recv(10).strip(), b"n1")

    def check_announcements_without_a_leader(self, ip):
        """n3 announces `ip` before and afterwards."""

        def senders(seconds):
            """Returns the nodes that answer ARP requests for the address or announce it."""
            with inside(self.cluster.networks["switch"]):
                link = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(0x806))
            self.cluster.run("switch", "ip", "neighbour", "flush", "to", ip)
            self.call("switch", ip)
            time.sleep(seconds)
            found = set()
            with link, contextlib.suppress(BlockingIOError):
                while packet := link.recv(100, socket.MSG_DONTWAIT):
                    if packet[14:18] == socket.inet_aton(ip):
                        found.add(by_mac[packet[8:14].hex(":")])
            return found

        by_mac = {
            self.cluster.run(node, "ip", "-brief", "link", "show", "eth0").split()[2]: node
            for node in self.cluster.nodes
        }
        for node in ("n2", "n3"):
            self.cluster.run(
                node,
                "/usr/sbin/nft",
                """table ip cut {
                chain i { type filter hook input priority 0; iifname eth0 meta l4proto tcp drop; }
                chain o { type filter hook output priority 0; oifname eth0 meta l4proto tcp drop
                }; }""",
            )
        pid = self.cluster.nodes["n3"]["pid"]
        os.kill(pid, signal.SIGKILL)
        until("the process has ended", lambda: not os.path.exists(f"/proc/{pid}"))
        until("n3 answers without a quorum", lambda: senders(0.1) == {"n3"})
        others = ", ".join(mac for mac, node in by_mac.items() if node != "n3")
        self.cluster.run(
            "n3",
            "/usr/sbin/nft",
            """table netdev apart {
            chain i { type filter hook ingress device eth0 priority 0; ether saddr { %s } drop; }
            }"""
            % others,
        )
        self.cluster.run("n2", "/usr/sbin/nft", "delete table ip cut")
        until("a successor answers", lambda: senders(0.1) - {"n3"})
        # n3 hears no announcement. After the pause, a request does not look like a retry.
        until("n3 leaves the answer to it", lambda: senders(0.1) in ({"n1"}, {"n2"}), every_s=6)
        self.cluster.run("n3", "/usr/sbin/nft", "delete table netdev apart")
        until("n3 yields to its successor", lambda: senders(0.1) in ({"n1"}, {"n2"}))
        self.assertNotIn("n3", senders(6))
        self.cluster.run("n3", "/usr/sbin/nft", "delete table ip cut")
        until("n3 has the address again", lambda: senders(0.1) == {"n3"})
        until(
            "n3 is ready", lambda: "taints" not in self.cluster.api.get("/api/v1/nodes/n3")["spec"]
        )
        time.sleep(3)  # its successor must have seen an answer
        # The successor does not wait until n3 is declared dead, which never happens here.
        self.cluster.run(
            "n3",
            "/usr/sbin/nft",
            """table arp deaf {
            chain o { type filter hook output priority 0; arp saddr ip %s drop; }; }"""
            % self.ips["n3"],
        )
        until("the successor answers", lambda: senders(0.1) - {"n3"})
        self.assertNotIn("taints", self.cluster.api.get("/api/v1/nodes/n3")["spec"])
        self.cluster.run("n3", "/usr/sbin/nft", "delete table arp deaf")
        until("n3 has the address again", lambda: senders(0.1) == {"n3"})

    def test_the_address_of_a_load_balancer_moves_between_nodes(self):
        pool = [self.ips["switch"] + str(n) for n in range(80, 100)]
        self.cluster.api.call(
            "POST",
            "/api/v1/namespaces/kube-system/configmaps",
            {
                "metadata": {"name": "shoal-load-balancers"},
                "data": {"addresses": f"{pool[0]}-{pool[-1]}"},
            },
        )
        self.service(
            "local",
            {"name": "a"},
            type="LoadBalancer",
            externalTrafficPolicy="Local",
            loadBalancerIP=pool[0],
        )
        self.expect("switch", pool[0], 80, ("a", "switch"))
        self.change("local", selector={"name": "b"})
        self.expect("switch", pool[0], 80, ("b", "switch"))
        self.assertEqual(
            self.call("switch", pool[0], 8080), DROPPED, "ports of the node are not exposed"
        )
        self.ips["n3-tunnel"] = "10.244.3.0"
        self.service("any", {"name": "a"}, type="LoadBalancer")
        for ip in pool[1:]:
            self.change("any", loadBalancerIP=ip)
            until(f"{ip} answers", lambda: self.call("switch", ip)[0] == "a")
            if self.call("switch", ip) == ("a", self.ips["n3-tunnel"]):
                break
        else:
            self.fail("n3 announces no address")
        thief = self.service(
            "a-thief", {"name": "b"}, externalIPs=[ip], externalTrafficPolicy="Local"
        )
        until("n3 has the rules", lambda: self.call("n3", thief["clusterIP"])[0] == "b")
        self.expect("switch", ip, 80, ("a", "n3-tunnel"))
        self.check_announcements_without_a_leader(ip)
        began = time.monotonic()
        self.cluster.shoal("kill", "--node", "n3")
        self.cluster.run("n3", "ip", "link", "set", "eth0", "down")
        until("another node has the address", lambda: self.call("switch", ip)[0] == "a")
        print(f"the address has moved after {time.monotonic() - began:.1f} s")


if __name__ == "__main__":
    SHOAL = sys.argv.pop(1)
    unittest.main(warnings="ignore")
