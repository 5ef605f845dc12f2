"""Nodes at several sites, with WireGuard between them, and real packets.

    encryption_test.py SHOAL-BINARY [NAMES OF TESTS]

The replicas a and b have public addresses. The replica c is behind a cloud's NAT. The workers v
and w are behind two routers at home, and have the same private address. Pod pa runs on a, and so
on.
"""

import contextlib
import itertools
import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest

from harness.api import Api, tls_of
from harness.internet import Internet, gateway_of, shell
from harness.local_cluster import inside
from harness.pod_cluster import CORE, PodCluster
from harness.processes import pids_of
from harness.waiting import CommandFailed, until
from network_test import serve

# The public address, the private one, and whether connections from outside arrive.
MACHINES = {
    "a": ("198.51.100.2", None, True),
    "b": ("203.0.113.2", None, True),
    "c": ("192.0.2.2", "10.0.0.5", True),
    "v": ("198.18.1.2", "192.168.1.20", False),
    "w": ("198.18.2.2", "192.168.1.20", False),
}
SECRET = b"a byte of a pod's traffic."
LARGE = 1 << 17
TUNNEL_PORT, PEER_PORT = 51820, 7443
NO_EVICTIONS = "nodefs.available<0,nodefs.inodesFree<0,imagefs.available<0,imagefs.inodesFree<0"


class InternetApi(Api):
    def __init__(self, network, *arguments):
        super().__init__(*arguments)
        self.network = network

    def call(self, *arguments):
        with inside(self.network):
            return super().call(*arguments)


class Sites:
    """The nodes run without a guard, so they stay down until a test starts them again."""

    create, start_pod = PodCluster.create, PodCluster.start_pod

    def __init__(self):
        self.name = f"sites-{os.getpid()}"
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="shoal-sites-"))
        self.folder.chmod(0o755)
        self.internet = Internet()
        self.networks, self.ips, self.processes, self.flags = {}, {}, {}, {}
        self.api = None
        self.received = []  # the place and the sender of each request that a server has got

    def close(self):
        for word in (str(self.folder), self.name):
            for pid in pids_of(word):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
        for name in self.processes:
            self.kill_children(name)
        until("the cgroups are gone", self.remove_cgroups)
        self.internet.close()
        shutil.rmtree(self.folder)

    def remove_cgroups(self):
        script = f"""for root in $(find /sys/fs/cgroup -maxdepth 2 -name '{self.name}-*'); do
            find $root -name cgroup.procs -exec cat {{}} + | xargs -r kill -KILL
            find $root -depth -type d -delete || exit 1; done"""
        return (
            subprocess.run(["sh", "-c", script], capture_output=True, check=False).returncode == 0
        )

    def pids(self, name, program=None):
        listed = subprocess.check_output(["ip", "netns", "pids", self.internet.prefix + name])
        pids = []
        for pid in set(map(int, listed.split())) - {os.getpid()}:
            with contextlib.suppress(OSError):
                if program in (None, pathlib.Path(f"/proc/{pid}/comm").read_text().strip()):
                    pids.append(pid)
        return pids

    def kill_children(self, name, program=None):
        for pid in self.pids(name, program):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)

    def add(self, name, *flags, founds=False):
        public, private, reachable = MACHINES[name]
        self.internet.add_machine(name, public, private, reachable)
        self.networks.update(self.internet.networks)
        self.internet.shell(name, "sysctl -qw net.ipv4.conf.all.rp_filter=1")  # as some clouds do
        (self.folder / f"{name}-wireguard").mkdir()
        self.flags[name] = [f"--advertise={private or public}", *flags]
        if private and reachable:
            self.flags[name] += [f"--nat-address={public}", "--encrypt"]
        if name == "a":
            self.flags[name].append("--init")
        elif not founds:
            token = self.folder / "a/join-token"
            until("the token exists", token.exists)
            self.flags[name] += [f"--join={MACHINES['a'][0]}:{PEER_PORT}", f"--token-file={token}"]
        self.start(name)

    def on(self, name, *command):
        """Returns a command line for a machine. Each has its own folder for WireGuard's socket."""
        script = 'mkdir -p /run/wireguard; mount --bind "$0" /run/wireguard; exec "$@"'
        own = self.folder / f"{name}-wireguard"
        prefix = ["ip", "netns", "exec", self.internet.prefix + name]
        return [*prefix, "sh", "-ec", script, own, *command]

    def run(self, name, *command, check=True):
        done = subprocess.run(self.on(name, *command), capture_output=True, text=True, check=False)
        if check and done.returncode != 0:
            raise CommandFailed(done.stdout + done.stderr)
        return done.stdout

    def shoal(self, name, *words, **options):
        return self.run(name, SHOAL, *words, f"--data-dir={self.folder / name}", **options)

    def start(self, name, *more):
        self.flags[name] += more
        flags = [f"--name={name}", f"--data-dir={self.folder / name}", "--runtime=process"]
        flags += ["--no-guard", "--manage-network", f"--cgroup-root={self.name}-{name}"]
        flags += ["--resolv-conf=/dev/null", f"--eviction-hard={NO_EVICTIONS}"]
        with open(self.folder / f"{name}.log", "ab") as log:
            self.processes[name] = subprocess.Popen(
                self.on(name, SHOAL + "d", *flags, *self.flags[name]), stdout=log, stderr=log
            )

    def stop(self, name):
        self.processes[name].kill()
        self.processes[name].wait()

    def log(self, name):
        return (self.folder / f"{name}.log").read_text()

    def condition(self, name, kind):
        conditions = self.api.get(f"/api/v1/nodes/{name}")["status"]["conditions"]
        return {each["type"]: each for each in conditions}[kind]

    def wait_ready(self, names):
        kubeconfig = self.folder / "a/admin.kubeconfig"
        until("the kubeconfig exists", kubeconfig.exists)
        address = f"https://{MACHINES['a'][0]}:6443"
        self.api = InternetApi(self.networks["internet"], address, tls_of(kubeconfig))
        for name in names:
            until(f"{name} is ready", lambda: self.condition(name, "Ready")["status"] == "True")
            addresses = self.api.get(f"/api/v1/nodes/{name}")["status"]["addresses"]
            self.ips[name] = {each["type"]: each["address"] for each in addresses}["InternalIP"]

    def start_servers(self, name):
        """Starts the pod of a node. Both answer at port 8080: TCP with much data, UDP with the
        request."""
        self.start_pod("p" + name, name, {"name": "p" + name})
        for place in (name, "p" + name):

            def respond(request, client, over_tcp, place=place):
                self.received.append((place, request))
                return (SECRET * LARGE)[:LARGE] if over_tcp else request

            serve(self.networks[place], ("", 8080), respond)

    def open(self, place, kind=socket.SOCK_STREAM, timeout_s=2):
        with inside(self.networks[place]):
            link = socket.socket(type=kind)
        link.settimeout(timeout_s)
        return link

    def connects(self, place, host, port):
        with self.open(place) as link:
            return link.connect_ex((self.ips.get(host, host), port)) == 0

    def downloads(self, place, host, port=8080):
        with self.open(place) as link, contextlib.suppress(OSError):
            link.connect((self.ips.get(host, host), port))
            link.send(SECRET)
            return len(link.makefile("rb").read()) == LARGE
        return False

    def echoes(self, place, host, timeout_s=1):
        with self.open(place, socket.SOCK_DGRAM, timeout_s) as link, contextlib.suppress(OSError):
            link.sendto(SECRET, (self.ips[host], 8080))
            return link.recv(100) == SECRET
        return False


def is_encrypted(frame):
    """Whether a frame is not IPv4, or belongs to WireGuard, to a link between nodes, or to the
    test's own connection from the router to the API."""
    if socket.inet_aton(gateway_of(MACHINES["a"][0])) in (frame[26:30], frame[30:34]):
        return True
    if frame[12:14] != b"\x08\x00" or int.from_bytes(frame[20:22], "big") & 0x1FFF:
        return True  # a later fragment has no ports
    if frame[23] == socket.IPPROTO_ICMP:  # an error quotes the packet that has caused it
        return frame[34] == 3 and is_encrypted(frame[:14] + frame[42:])
    ports = {int.from_bytes(frame[at : at + 2], "big") for at in (34, 36)}
    return (TUNNEL_PORT if frame[23] == socket.IPPROTO_UDP else PEER_PORT) in ports


class SitesTest(unittest.TestCase):
    @classmethod
    def open_sites(cls):
        cls.sites = Sites()
        cls.addClassCleanup(cls.sites.close)
        return cls.sites

    def run(self, result=None):
        before = len(result.failures + result.errors)
        super().run(result)
        if len(result.failures + result.errors) > before:
            for name in self.sites.processes:
                print(f"--- {name}\n{self.sites.log(name)[-2500:]}", file=sys.stderr)

    def change(self, place, script, undo):
        shell(self.sites.networks[place], script)
        self.addCleanup(shell, self.sites.networks[place], undo)

    def expect_ways(self, ways):
        for way in ways:
            until(f"the download {way}", lambda: self.sites.downloads(*way))

    def expect_doctor(self, text, name="a"):
        until(
            f"the doctor says '{text}'",
            lambda: self.sites.shoal(name, "doctor", check=False),
            lambda said: text in said,
            every_s=0.5,
        )

    @contextlib.contextmanager
    def only_encrypted(self):
        with self.sites.internet.capture() as frames:
            yield frames
        self.assertEqual([each[:60].hex() for each in frames if not is_encrypted(each)][:3], [])
        self.assertFalse(any(SECRET in each for each in frames))


class Encrypted(SitesTest):
    @classmethod
    def setUpClass(cls):
        sites = cls.open_sites()
        sites.add("a", "--encrypt")
        sites.add("b")  # learns from the cluster that it must encrypt
        sites.add("c")
        sites.wait_ready("abc")
        for name in "vw":
            sites.add(name, "--worker")
        sites.wait_ready("vw")
        for name in MACHINES:
            sites.start_servers(name)
        ports = [{"port": 80, "targetPort": 8080}]
        spec = {"type": "NodePort", "selector": {"name": "pw"}, "ports": ports}
        cls.service = sites.create(f"{CORE}/services", "pw", spec)["spec"]

    def setUp(self):
        self.expect_ways([("pa", "pb"), ("pa", "pw"), ("pb", "pc"), ("pv", "pw")])

    def test_all_ways_work_and_the_wire_shows_nothing(self):
        places = [*MACHINES, *("p" + name for name in MACHINES)]
        node_port = self.service["ports"][0]["nodePort"]
        with self.only_encrypted() as frames:
            self.expect_ways(itertools.permutations(places, 2))
            self.expect_ways((place, self.service["clusterIP"], 80) for place in places)
            self.expect_ways(("pa", name, node_port) for name in MACHINES)
        self.assertGreater(sum(map(len, frames)), 80 * LARGE)
        self.expect_ways(("internet", MACHINES[name][0], node_port) for name in "abc")

    def test_the_status_is_healthy(self):
        until("the verdict is good", lambda: self.sites.shoal("a", "status"), every_s=0.5)
        kubeconfig = f"--kubeconfig={self.sites.folder}/a/admin.kubeconfig"
        outside = self.sites.on("a", SHOAL, "status", "--wait=1m", kubeconfig)
        outside[3] = self.sites.internet.prefix + "internet"
        subprocess.run(outside, check=True)
        self.assertIn(f"https://{MACHINES['c'][0]}:", self.sites.shoal("c", "kubeconfig"))
        self.sites.shoal("c", "status", "--wait=1m")
        self.assertEqual((self.sites.folder / "w/tunnel.key").stat().st_mode & 0o777, 0o600)

    def test_logs_and_metrics_come_from_behind_nat(self):
        container = {"name": "main", "image": "none", "command": ["sh", "-c", "echo hi; sleep 999"]}
        self.sites.create(f"{CORE}/pods", "talks", {"nodeName": "w", "containers": [container]})
        until("the log", lambda: "hi" in str(self.sites.api.get(f"{CORE}/pods/talks/log")))
        until("the metrics", lambda: self.sites.api.get("/api/v1/nodes/w/proxy/stats/summary"))

    def test_a_node_reaches_the_public_address_of_one_behind_nat(self):
        for place in ("b", "pb"):
            self.assertTrue(self.sites.connects(place, MACHINES["c"][0], 6443), place)
        self.assertFalse(self.sites.connects("pb", MACHINES["c"][0], PEER_PORT))

    def test_a_stranger_reaches_only_the_public_ports(self):
        sites = self.sites
        self.assertTrue(sites.connects("b", "a", 10250))
        self.assertTrue(sites.connects("internet", "a", 6443))
        self.assertFalse(sites.connects("internet", "a", 10250))
        routes = [f"{each} via {sites.ips['a']}" for each in (sites.ips["pa"], "10.96.0.0/16")]
        self.change(
            "internet",
            "; ".join(f"ip route add {each}" for each in routes),
            "; ".join(f"ip route delete {each}" for each in routes),
        )
        self.assertFalse(sites.connects("internet", "pa", 8080))
        self.assertFalse(sites.connects("internet", self.service["clusterIP"], 80))

    def test_nobody_can_send_from_the_addresses_of_another_node(self):
        sites = self.sites
        route = f"{sites.ips['pa']} via {sites.ips['a']}"
        self.change("internet", f"ip route add {route}", f"ip route delete {route}")
        sites.stop("w")  # root on the worker removes its rules
        self.addCleanup(sites.start, "w")
        shell(sites.networks["w"], "nft flush ruleset")
        forgeries = itertools.product(("w", "internet"), ("b", "pb", "pv"), ("a", "pa"))
        for sender, source, target in [*forgeries, ("w", "pa", "pv"), ("w", "w", "pa")]:
            with sites.open(sender, socket.SOCK_DGRAM) as link, contextlib.suppress(OSError):
                link.setsockopt(socket.SOL_IP, socket.IP_TRANSPARENT, 1)
                link.bind((sites.ips[source], 0))
                link.sendto(f"from {source}".encode(), (sites.ips[target], 8080))
        until("the honest packet arrives", lambda: ("pa", b"from w") in sites.received)
        self.assertTrue(sites.echoes("pa", "pv") and sites.echoes("pb", "a"))
        claimed = {request for _, request in sites.received if request.startswith(b"from ")}
        self.assertEqual(claimed, {b"from w"})

    def test_without_its_device_a_node_sends_nothing(self):
        sites = self.sites
        sites.stop("b")
        self.assertTrue(sites.echoes("pb", "pa"), "the tunnel outlives shoald")
        shell(sites.networks["b"], "ip link delete shoal-wg")
        with self.only_encrypted():
            for way in itertools.product(("b", "pb"), ("a", "pa", "c", "pw")):
                self.assertFalse(sites.echoes(*way, timeout_s=0.1), way)
        sites.start("b")
        self.expect_ways([("pb", "pa"), ("pw", "pb")])

    def test_a_restarted_tunnel_is_reachable_long_before_wireguard_notices(self):
        sites = self.sites
        endpoints = sites.folder / "b/tunnel.endpoints"
        until("b has saved the address of w", lambda: MACHINES["w"][0] in endpoints.read_text())
        for lost, way in [("b", ("pa", "pb")), ("b", ("pw", "pb")), ("w", ("pb", "pw"))]:
            self.expect_ways([way])
            index = shell(sites.networks[lost], "ip -o link show shoal-wg").split(":")[0]
            began = time.monotonic()
            shell(sites.networks[lost], "ip link delete shoal-wg")
            until(f"{way} works again", lambda: sites.echoes(*way, timeout_s=0.05))
            took_s = time.monotonic() - began
            print(f"{way} works {took_s:.2f} s after {lost} has lost its device", file=sys.stderr)
            self.assertNotIn(f"{index}: shoal-wg", shell(sites.networks[lost], "ip -o link"))
            self.assertLess(took_s, 8)  # the Sync looks for the kernel's device every 5 s

    def test_a_tunnel_that_hangs_is_replaced(self):
        """With the kernel's module, no process can hang."""
        for pid in self.sites.pids("b", "wireguard-go"):
            os.kill(pid, signal.SIGSTOP)
        self.expect_ways([("pa", "pb")])

    def test_the_doctor_names_a_blocked_port(self):
        rules = f"type filter hook forward priority 0; ip daddr {MACHINES['b'][0]} udp dport 51820"
        self.change(
            "internet",
            f"nft 'table ip cloud {{ chain c {{ {rules} drop; }}; }}'",
            "nft delete table ip cloud",
        )
        self.expect_doctor("open UDP port 51820")

    def test_a_path_that_drops_large_packets_works_and_is_named(self):
        rules = "type filter hook forward priority 0; meta l4proto udp meta length > 1400"
        self.change(
            "internet",
            f"nft 'table ip narrow {{ chain c {{ {rules} drop; }}; }}'",
            "nft delete table ip narrow",
        )
        self.expect_doctor("set the MTU of eth0 to 1")
        self.expect_ways([("pa", "pb"), ("b", "c"), ("pv", "pw"), ("a", "pw")])

    def test_the_doctor_names_overlapping_ranges(self):
        self.change(
            "b",
            "ip link add lan up type veth peer name other; ip link set other up\n"
            "ip address add 10.0.0.9/24 dev lan",
            "ip link delete lan",
        )
        self.expect_doctor("move one site to another private range")
        self.expect_ways([("b", "c")])

    def test_a_clock_that_has_jumped_back_is_named_and_cured(self):
        sites = self.sites
        key = sites.folder / "w/tunnel.key"
        before = key.read_text()
        os.utime(key, (time.time() + 3600,) * 2)
        self.expect_doctor("has jumped back")
        sites.stop("w")
        sites.start("w")
        until("w has a new key", lambda: key.read_text() != before)
        own = until(
            "the key is in use",
            lambda: sites.run("w", "wg", "show", "shoal-wg", "dump"),
            lambda dump: before[:40] not in dump,
        ).split()[1]
        until("a has the key", lambda: own in sites.run("a", "wg", "show", "shoal-wg", "peers"))
        self.expect_ways([("pa", "pw"), ("pv", "pw")])


class Switch(SitesTest):
    def test_a_running_cluster_begins_to_encrypt_and_revokes_a_removed_node(self):
        sites = self.open_sites()
        for name in "ab":
            sites.add(name, "--vxlan")
        sites.wait_ready("ab")
        for name in "ab":
            sites.start_servers(name)
        self.expect_ways([("pa", "pb")])
        with sites.internet.capture() as frames:
            self.expect_ways([("pa", "pb")])
        self.assertTrue(any(SECRET in each for each in frames), "the capture sees plain text")
        self.expect_doctor("is not encrypted")

        sites.add("w", "--worker")
        until("w is refused", lambda: "encrypt the cluster" in sites.log("w"))
        sites.stop("w")

        pods = json.dumps([each["status"] for each in sites.api.get(f"{CORE}/pods")["items"]])
        with sites.open("pa", timeout_s=60) as kept:
            kept.connect((sites.ips["pb"], 8080))
            sites.stop("a")
            sites.start("a", "--encrypt")
            for name in "ab":
                until(f"{name} has a tunnel", lambda: "shoal-wg" in sites.run(name, "ip", "link"))
                until("VXLAN is gone", lambda: "shoal-vxlan" not in sites.run(name, "ip", "link"))
            with self.only_encrypted():
                self.expect_ways([("pa", "pb"), ("b", "pa")])
                kept.send(SECRET)
                self.assertEqual(len(kept.makefile("rb").read()), LARGE)
        sites.wait_ready("ab")
        for pod in sites.api.get(f"{CORE}/pods")["items"]:
            self.assertIn(json.dumps(pod["status"]["containerStatuses"][0]["state"]), pods)

        # The cluster remembers, even if no node has the flag.
        sites.flags["a"].remove("--encrypt")
        sites.stop("a")
        sites.start("a")
        sites.start("w")
        sites.wait_ready("abw")
        sites.start_servers("w")
        self.expect_ways([("pw", "pa")])
        key = sites.run("w", "wg", "show", "shoal-wg", "public-key")
        sites.stop("w")
        sites.shoal("a", "node", "remove", "w", "--force")
        until("the key is revoked", lambda: key not in sites.run("a", "wg", "show", "all", "peers"))
        self.assertFalse(sites.echoes("pw", "pa"))

        # A restore on a new machine keeps none of the members.
        backup, key = sites.folder / "backup", sites.folder / "backup.key"
        sites.shoal("a", "snapshot", "save", backup)
        restored = f"--data-dir={sites.folder}/v"
        sites.run("a", SHOAL, "backup", "restore", backup, f"--recovery-key={key}", restored)
        sites.add("v", founds=True)
        until("v has a tunnel", lambda: "shoal-wg" in sites.run("v", "ip", "link"))


if __name__ == "__main__":
    SHOAL = os.path.abspath(sys.argv.pop(1))
    unittest.main(warnings="ignore")
