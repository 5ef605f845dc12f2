"""Nodes on machines that other programs have changed, with real packets.

    unclean_machines_test.py SHOAL-BINARY [NAMES OF TESTS]

tools/test --long runs only the class Handled. The others wait for periodic checks, and take about
five minutes. Pod a runs on n1, pod b on n2. The switch between the nodes is a client outside the
cluster.
cluster-tests/process/containers/node_contract_test.py has the test for the CNI files of other
programs.
"""

import contextlib
import json
import os
import pathlib
import signal
import socket
import subprocess
import sys
import tempfile
import unittest

from harness.api import Api, tls_of
from harness.local_cluster import inside, output_of
from harness.pod_cluster import CORE, NETWORKING, PodCluster
from harness.waiting import killed_if_late, until
from network_test import serve

DNS, LARGE = "169.254.20.10", 1 << 18
DOCUMENTED_PORTS = "22,80,443,6443,6444"  # a local cluster has another peer port

# Like Docker's.
FORWARD_DROP = """*filter
:FORWARD DROP
:USER -
-A FORWARD -j USER
-A USER -j RETURN
COMMIT
"""
# Like that of `ufw default reject incoming`.
ONLY_PORTS = f"""*filter
:FORWARD DROP
:user-input -
:last-input -
-A INPUT -i lo -j ACCEPT
-A INPUT -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
-A INPUT -j user-input
-A INPUT -j last-input
-A user-input -p tcp -m multiport --dports {DOCUMENTED_PORTS} -j ACCEPT
-A last-input -j REJECT
COMMIT
"""
# Like firewalld's, but it also limits the output.
ZONES = """table inet %s { %s
    chain zone { tcp dport { %s } accept; reject with icmpx admin-prohibited; }
    chain in { type filter hook input priority 10; ct state established,related accept
    iif lo accept; jump zone; }
    chain through { type filter hook forward priority 10; ct state established,related accept
    reject; }
    chain out { type filter hook output priority 10; policy drop; ct state established accept
    oif lo accept; jump zone; }
}
"""


class Machines(unittest.TestCase):
    FLAGS = []

    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster = PodCluster(SHOAL, "unclean", 2, cls.FLAGS)
        cls.addClassCleanup(cluster.down)
        cls.ips = cluster.ips
        cls.start_pod("a", "n1")
        cls.start_pod("b", "n2")
        serve(cluster.networks["n1"], ("", 8080), lambda *_: b"private")
        cls.service = cluster.create(
            f"{CORE}/services",
            "b",
            {
                "type": "NodePort",
                "selector": {"name": "b"},
                "ports": [{"port": 80, "targetPort": 8080}],
            },
        )["spec"]

    @classmethod
    def start_pod(cls, name, node):
        cls.cluster.start_pod(name, node, {"name": name})
        serve(
            cls.cluster.networks[name],
            ("", 8080),
            lambda request, _, over_tcp: bytes(LARGE) if over_tcp else request,
        )

    def shell(self, place, script, text=None):
        with inside(self.cluster.networks[place]):
            return subprocess.run(
                ["sh", "-ec", script],
                input=text,
                text=True,
                check=True,
                stdout=subprocess.PIPE,
                env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"},
            ).stdout

    def change(self, place, script, undo, text=None):
        self.shell(place, script, text)
        self.addCleanup(self.shell, place, undo)

    def iptables(self, node, tool, rules):
        self.change(
            node,
            f"{tool}-restore",
            f"for c in INPUT FORWARD; do {tool} -P $c ACCEPT; done; {tool} -F; {tool} -X",
            rules,
        )

    def nft(self, place, table, text):
        self.change(place, "nft -f -", f"nft delete table {table}", text)

    def open(self, place, kind=socket.SOCK_STREAM):
        with inside(self.cluster.networks[place]):
            link = socket.socket(type=kind)
        link.settimeout(1)
        return link

    def connects(self, place, host, port):
        with self.open(place) as link:
            return link.connect_ex((self.ips.get(host, host), port)) == 0

    def downloads(self, place, host, port=8080):
        with self.open(place) as link, contextlib.suppress(OSError):
            link.connect((self.ips.get(host, host), port))
            link.send(b"?")
            return len(link.makefile("rb").read()) == LARGE
        return False

    def segment_size(self, place, host, port):
        """A virtual switch passes segments that are too large, so a download alone does not show
        their size."""
        with self.open(place) as link:
            link.connect((self.ips[host], port))
            return link.getsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG)

    def echoes(self, place, host, size):
        with self.open(place, socket.SOCK_DGRAM) as link, contextlib.suppress(OSError):
            link.sendto(bytes(size), (self.ips[host], 8080))
            return len(link.recv(size)) == size
        return False

    def expect_a_working_network(self):
        for way in [
            ("a", "b"),
            ("b", "a"),
            ("n1", "a"),
            ("n1", "b"),
            ("a", self.service["clusterIP"], 80),
            ("b", self.service["clusterIP"], 80),
            ("switch", "n1", self.service["ports"][0]["nodePort"]),
        ]:
            until(f"the download {way}", lambda: self.downloads(*way))
        until("large datagrams", lambda: self.echoes("a", "b", 3000))
        for pod in "ab":
            until(f"{pod} reaches the API", lambda: self.connects(pod, "10.96.0.1", 443))
            until(
                f"{pod} resolves names",
                lambda: (
                    self.cluster.run(
                        pod,
                        "dig",
                        f"@{DNS}",
                        "+short",
                        "+time=1",
                        "+tries=1",
                        "b.default.svc.cluster.local",
                        check=False,
                    ).strip()
                    == self.service["clusterIP"]
                ),
            )

    def expect_condition(self, node, reason, text=""):
        def read():
            conditions = self.cluster.api.get(f"/api/v1/nodes/{node}")["status"]["conditions"]
            return [each for each in conditions if each["type"] == "MachineProblem"]

        until(
            f"{node} has the condition {reason}: {text}",
            read,
            every_s=0.2,
            accept=lambda found: (
                found[0]["reason"] == reason
                and text in found[0]["message"]
                and found[0]["status"] == str(reason != "NoProblemFound")
            ),
        )

    def doctor(self, place, *words):
        """Returns the exit code and the report."""
        with inside(self.cluster.networks[place]):
            done = subprocess.run(
                [SHOAL, "doctor", "-o", "json", *words], capture_output=True, text=True, check=False
            )
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return done.returncode, json.loads(done.stdout)

    def expect_finding(self, report, check, level, text):
        self.assertTrue(
            [
                each
                for each in report["findings"]
                if (each["check"], each["level"]) == (check, level)
                and text in each["message"] + each["fix"]
            ],
            report,
        )

    def add_card(self, node, address):
        """Connects the node to a second network, in which the switch is 192.0.2.1."""
        self.change(
            "switch",
            f"""ip link add second up type veth peer name eth1 netns {self.cluster.networks[node]}
            ip address add 192.0.2.1/24 dev second""",
            "ip link del second",
        )
        self.shell(node, f"ip link set eth1 up; ip address add {address} dev eth1")

    def add_load_balancer(self, *ips):
        self.cluster.api.call(
            "POST",
            "/api/v1/namespaces/kube-system/configmaps",
            {"metadata": {"name": "shoal-load-balancers"}, "data": {"addresses": ",".join(ips)}},
        )
        for number, _ in enumerate(ips):
            self.cluster.create(
                f"{CORE}/services",
                f"balanced-{number}",
                {
                    "type": "LoadBalancer",
                    "selector": {"name": "b"},
                    "ports": [{"port": 80, "targetPort": 8080}],
                },
            )


class Handled(Machines):
    def test_firewalls_a_narrow_path_and_a_second_card_at_once(self):
        self.iptables("n1", "iptables-legacy", FORWARD_DROP)
        self.iptables("n1", "iptables-nft", ONLY_PORTS)
        self.nft("n2", "inet zones", ZONES % ("zones", "", DOCUMENTED_PORTS))
        # The switch drops larger packets, and tells nobody.
        self.change("switch", "ip link set p2 mtu 1400", "ip link set p2 mtu 1500")
        self.add_card("n1", "192.0.2.11/24")
        pool = [f"192.0.2.{n}" for n in range(200, 206)]
        self.add_load_balancer(*pool)
        self.expect_a_working_network()
        for ip in pool:
            until(f"{ip} answers", lambda: self.connects("switch", ip, 80))
        for place in ("switch", "a", "b", "n2"):
            self.assertFalse(
                self.connects(place, "n1", 8080),
                f"the firewall still keeps {place} from other ports",
            )
        self.assertFalse(self.connects("switch", "a", 8080))
        self.expect_condition("n1", "NoProblemFound")
        code, report = self.doctor("n1", "--peer", self.ips["n2"])
        self.assertEqual(code, 0, report)
        self.expect_finding(report, "firewall", "note", "iptables-legacy")
        self.expect_finding(report, "mtu", "note", "MTU of only 140")


class OneAtATime(Machines):
    def tearDown(self):
        self.doCleanups()
        for node in self.cluster.nodes:
            self.expect_condition(node, "NoProblemFound")
            until(
                "no rule is left",
                lambda: "shoal" not in self.shell(node, "iptables-nft-save; iptables-legacy-save"),
            )
            until(
                "no packet is marked",
                lambda: "shoal-firewall" not in self.shell(node, "nft list tables"),
            )

    def test_the_forward_policy_of_docker_also_after_a_reload(self):
        for tool in ("iptables-legacy", "iptables-nft", "iptables-nft"):
            self.iptables("n2", tool, FORWARD_DROP)
            self.expect_a_working_network()
            self.assertEqual(self.shell("n2", f"{tool}-save").count("shoal"), 1)

    def test_an_explicit_rule_stays_in_force_and_is_reported(self):
        self.iptables("n2", "iptables-nft", FORWARD_DROP)
        self.expect_a_working_network()
        self.shell("n2", "iptables-nft -A FORWARD -s 10.244.0.0/16 -j DROP")
        self.expect_condition("n2", "ForwardingProblem", "iptables-save")
        self.expect_condition("n1", "PeersProblem", "pods of n2 fail")
        self.cluster.wait_for_event("n2", "does not forward")
        code, report = self.doctor("n1")
        self.assertEqual(code, 1)
        self.expect_finding(report, "nodes", "error", "n2: This machine does not forward")

    def test_a_firewall_between_the_nodes(self):
        self.nft(
            "switch",
            "bridge cloud",
            """table bridge cloud { chain c { type filter hook forward priority 0;
            ip saddr 10.244.0.0/16 drop; ip daddr 10.244.0.0/16 drop; tcp dport 443 drop; }; }""",
        )
        self.expect_condition("n1", "PeersProblem", "vxlan = true")
        self.expect_finding(
            self.doctor("n1", "--peer", self.ips["n2"])[1], "peers", "warning", "ufw allow 443/tcp"
        )

    def test_policies_do_not_stop_the_probe(self):
        self.cluster.create(
            f"{NETWORKING}/networkpolicies",
            "none",
            {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]},
        )
        self.addCleanup(self.cluster.api.call, "DELETE", f"{NETWORKING}/networkpolicies/none")
        self.nft(
            "n1",
            "ip deaf",
            f"table ip deaf {{ chain c {{ type filter hook input priority 0; ip daddr {DNS} drop; "
            f"}}; }}",
        )
        self.expect_condition("n1", "DnsProblem")
        self.assertEqual(
            [
                each["level"]
                for each in self.doctor("n2")[1]["findings"]
                if each["check"] == "nodes"
            ],
            ["error", "ok"],
        )

    def test_interfaces_with_an_mtu_of_1400(self):
        for node, port in (("n1", "p1"), ("n2", "p2")):
            self.change(node, "ip link set eth0 mtu 1400", "ip link set eth0 mtu 1500")
            self.change("switch", f"ip link set {port} mtu 1400", f"ip link set {port} mtu 1500")
            self.nft(
                node,
                "ip quiet",
                """table ip quiet { chain c { type filter hook output priority 0;
                icmp type destination-unreachable drop; }; }""",
            )
        self.assertTrue(self.downloads("a", "b"))
        self.assertLessEqual(
            self.segment_size("a", "b", 8080), 1360, "these pods are older than the change"
        )
        self.start_pod("new", "n1")
        self.assertIn("mtu 1400", self.shell("new", "ip link show eth0"))

    def test_a_path_that_narrows_and_widens(self):
        self.change("switch", "ip link set p1 mtu 1300", "ip link set p1 mtu 1500")
        self.expect_a_working_network()
        until(
            "the route has the MTU",
            lambda: "mtu 130" in self.shell("n1", "ip route show proto 115"),
        )
        for way in [
            ("a", "b", 8080),
            ("b", "a", 8080),
            ("n1", "b", 8080),
            ("n1", "n2", 6443),
            ("a", "n2", 6443),
        ]:
            until(f"small segments for {way}", lambda: self.segment_size(*way) < 1270)
        self.doCleanups()
        until(
            "the route has no MTU", lambda: "mtu" not in self.shell("n1", "ip route show proto 115")
        )

    def test_a_network_that_overlaps_the_cluster(self):
        for address, text in [
            ("10.244.1.77/16", "pod range 10.244.1.0/24"),
            ("10.96.5.1/24", "Service range 10.96.0.0/16"),
        ]:
            self.add_card("n2", address)
            self.expect_condition("n2", "RangesProblem", f"{text} overlaps the network")
            self.doCleanups()

    def test_pods_cannot_reach_the_loopback_of_their_node(self):
        self.shell(
            "a",
            """echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
            ip route del table local 127.0.0.0/8
            ip route add 127.0.0.9 via 169.254.1.1 src %s"""
            % self.ips["a"],
        )
        self.assertFalse(self.connects("a", "127.0.0.9", 8080))
        self.assertTrue(self.connects("n1", "127.0.0.9", 8080))

    def test_an_unused_address_of_a_pod_is_unreachable(self):
        self.change("n1", f"ip route add default via {self.ips['switch']}", "ip route del default")
        with self.open("n1") as link, self.assertRaisesRegex(OSError, "No route to host"):
            link.connect(("10.244.1.200", 80))


class Locked(Machines):
    """A script stands in for firewall-cmd. It keeps each list in a file."""

    @classmethod
    def setUpClass(cls):
        cls.lists = folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (folder / "shoal-nodes").write_text("192.0.2.9\n")
        (folder / "firewall-cmd").write_text(f"""#!/bin/sh
            list={folder}/${{1#*=}}; shift; touch $list
            for word; do case $word in
                --add-*) echo "${{word#*=}}" >> $list;; --remove-*) sed \
                    -i "\\|^${{word#*=}}$|d" $list;; *) cat $list;;
            esac; done""")
        (folder / "firewall-cmd").chmod(0o755)
        cls.addClassCleanup(os.environ.update, PATH=os.environ["PATH"])
        os.environ["PATH"] = f"{folder}:{os.environ['PATH']}"
        super().setUpClass()

    def lock(self, table, more=""):
        """The table lasts as long as its owner."""
        with inside(self.cluster.networks["n2"]):
            owner = self.enterContext(
                subprocess.Popen(["/usr/sbin/nft", "-i"], stdin=subprocess.PIPE, text=True)
            )
        rules = ZONES % (table, "flags owner;" + more, DOCUMENTED_PORTS)
        print(rules.replace("}\n", "};").replace("\n", " "), file=owner.stdin, flush=True)

    def test_a_locked_table_is_reported(self):
        self.lock("guarded")
        self.expect_condition("n2", "FirewallProblem", "inet guarded")

    def test_a_locked_firewalld_without_the_policies_is_reported(self):
        self.lock("firewalld")
        self.expect_condition("n2", "FirewallProblem", "firewall-cmd --reload")

    def test_a_locked_firewalld_gets_the_entries_of_the_cluster(self):
        self.lock("firewalld", "chain filter_IN_policy_shoal-input { };")
        until(
            "the last list",
            (self.lists / "shoal-forward").read_text,
            lambda text: text.count("10.244.2.0/24") == 3,
        )
        self.assertEqual(
            set((self.lists / "shoal-nodes").read_text().split()), {self.ips["n1"], self.ips["n2"]}
        )
        self.assertEqual(
            (self.lists / "shoal-pods").read_text().split(), ["10.244.1.0/24", "10.244.2.0/24"]
        )


class Tunnel(Machines):
    FLAGS = ["--vxlan"]

    def test_firewalls_and_a_narrow_path(self):
        self.iptables("n1", "iptables-legacy", ONLY_PORTS)
        self.nft("n2", "inet zones", ZONES % ("zones", "", DOCUMENTED_PORTS))
        self.change("switch", "ip link set p2 mtu 1400", "ip link set p2 mtu 1500")
        self.expect_a_working_network()
        self.assertFalse(
            self.connects("b", "10.244.1.0", 8080), "the tunnel does not lead past the firewall"
        )
        self.nft(
            "switch",
            "bridge cloud",
            """table bridge cloud { chain c { type filter hook forward priority 0;
            udp dport 4789 drop; }; }""",
        )
        self.expect_condition("n1", "PeersProblem", "open UDP port 4789")


class BeforeTheNode(Machines):
    """The switch is the machine without a node."""

    def test_doctor_finds_ports_networks_and_missing_peers(self):
        self.change(
            "switch", "ip address add 10.96.0.7/24 dev br0", "ip address del 10.96.0.7/24 dev br0"
        )
        with inside(self.cluster.networks["switch"]):
            self.enterContext(socket.create_server(("", 6443)))
        code, report = self.doctor(
            "switch",
            "--advertise",
            self.ips["switch"],
            "--peer",
            self.ips["switch"] + "99",
            "--peer",
            "198.51.100.1",
            "--service-cluster-ip-range",
            "10.96.0.0/16",
        )
        self.assertEqual((code, report["ok"], report["mtu"]), (1, False, 1500))
        self.assertIn("10.96.0.0/24", report["networks"])
        self.expect_finding(report, "ports", "error", "python3 listens at TCP port 6443")
        self.expect_finding(report, "ranges", "error", "overlaps the network 10.96.0.0/24 of br0")
        self.expect_finding(report, "peers", "error", "does not answer at TCP port 6443, 7443")
        self.expect_finding(report, "peers", "error", "no route to 198.51.100.1")


class Joining(Machines):
    def stop_name_server(self):
        """It outlives its shoald."""
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if (process / "comm").read_text() == "shoal-dns\n" and (
                    process / "ns/net"
                ).samefile(self.cluster.networks["switch"]):
                    os.kill(int(process.name), signal.SIGKILL)

    def test_a_node_joins_over_a_narrow_path(self):
        self.addCleanup(self.stop_name_server)
        self.shell("n1", "ip link set eth0 gso_max_segs 1")
        self.shell("switch", "ip link set br0 mtu 1499 gso_max_segs 1; ip link set p1 mtu 1200")
        folder = self.enterContext(tempfile.TemporaryDirectory())
        with inside(self.cluster.networks["switch"]):
            node = self.enterContext(
                subprocess.Popen(
                    [
                        f"{SHOAL}d",
                        "--no-guard",
                        "--runtime=simulated",
                        "--name=late",
                        f"--data-dir={folder}",
                        "--manage-network",
                        "--listen-http=none",
                        "--listen-https=none",
                        "--advertise",
                        self.ips["switch"],
                        "--join",
                        f"{self.ips['n1']}:6444",
                        "--token-file",
                        f"{self.cluster.data_dir('n1')}/join-token",
                    ],
                    stderr=subprocess.DEVNULL,
                )
            )
        self.addCleanup(node.terminate)
        self.expect_condition("late", "NoProblemFound")


class OtherRanges(unittest.TestCase):
    def test_later_nodes_get_their_ranges_from_that_of_the_first(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        holder = self.enterContext(
            subprocess.Popen(
                ["unshare", "-n", "sh", "-c", "ip link set lo up; echo; cat"],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
            )
        )
        with killed_if_late(holder):
            self.assertEqual(holder.stdout.readline(), b"\n")
        self.enterContext(inside(f"/proc/{holder.pid}/ns/net"))

        def start(number, *flags):
            ip = f"127.0.0.{number}"
            node = self.enterContext(
                subprocess.Popen(
                    [
                        f"{SHOAL}d",
                        "--no-guard",
                        "--runtime=simulated",
                        f"--name=n{number}",
                        f"--data-dir={folder}/{number}",
                        f"--listen-api={ip}:6443",
                        f"--listen-peer={ip}:7443",
                        *flags,
                    ],
                    stderr=subprocess.DEVNULL,
                )
            )
            self.addCleanup(node.kill)

        def ranges():
            kubeconfig = subprocess.run(
                [SHOAL, "kubeconfig", f"--data-dir={folder}/1"],
                capture_output=True,
                text=True,
                check=False,
            )
            (folder / "kubeconfig").write_text(output_of(kubeconfig))
            with contextlib.closing(
                Api("https://127.0.0.1:6443", tls_of(folder / "kubeconfig"), 5)
            ) as api:
                return [node["spec"].get("podCIDR") for node in api.get("/api/v1/nodes")["items"]]

        start(1, "--init", "--cluster-cidr=172.24.0.0/14")
        until("the token", (folder / "1/join-token").read_text)
        start(2, "--join=127.0.0.1:7443", f"--token-file={folder}/1/join-token")
        until(
            "both ranges",
            ranges,
            lambda found: found == ["172.24.0.0/24", "172.24.1.0/24"],
            every_s=0.2,
        )


if __name__ == "__main__":
    SHOAL = os.path.abspath(sys.argv.pop(1))
    unittest.main(warnings="ignore")
