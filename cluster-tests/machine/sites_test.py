"""Follows docs/how-to/sites.md, with three providers that are 40 ms apart, and a machine at home.

a and b have public addresses. c has a private one, which its cloud translates. d is behind a router
that admits only ssh. The paths lose 1% of all packets, and have an MTU of 1,400.
"""

import contextlib
import json
import socket
import subprocess
import sys
import time
import unittest

from fleet import Fleet, in_parallel
from harness.api import Api, tls_of
from harness.containers import is_ready
from harness.internet import ETH_P_ALL, capturing, gateway_of, nat_script, shell
from harness.waiting import NOT_YET, until
from harness.wan import Wan
from machine import NAME, STATE, Machine
from systems import output

BACKBONE = "192.0.2"
# The address of each machine's card, and the one at which the internet reaches it.
ADDRESSES = {
    "a": ("198.51.100.2", "198.51.100.2"),
    "b": ("203.0.113.2", "203.0.113.2"),
    "c": ("10.0.0.5", f"{BACKBONE}.13"),
    "d": ("192.168.1.20", f"{BACKBONE}.14"),
}
ROUTES = {"198.51.100.0/24": f"{BACKBONE}.11", "203.0.113.0/24": f"{BACKBONE}.12"}
SECRET = "what-only-pods-may-know"
APP = f"""mkdir /tmp/www; yes {SECRET} | head -n 5000 > /tmp/www/index.html; echo started
    exec httpd -f -p 8080 -h /tmp/www"""


def report(text):
    print(f"\n    {text}", end=" ", file=sys.stderr, flush=True)


class ThreeSites(unittest.TestCase):
    """Each test continues with the cluster of the previous one."""

    @classmethod
    def setUpClass(cls):
        cls.fleet = Fleet()
        cls.fleet.discard()
        output("ip", "address", "replace", f"{BACKBONE}.1/24", "dev", "lan")
        for network, router in ROUTES.items():
            output("ip", "route", "replace", network, "via", router)
        with open(STATE / "hosts", "w") as file:
            file.writelines(f"{public} {name}\n" for name, (_, public) in ADDRESSES.items())
        cls.wan = cls.enterClassContext(Wan(NAME, "lan", ADDRESSES))
        cls.machines = {name: cls.add_site(name, 11 + i) for i, name in enumerate(ADDRESSES)}
        cls.addClassCleanup(in_parallel, Machine.discard, cls.machines.values())
        in_parallel(Machine.power_on, cls.machines.values())
        cls.wan.shape(round_trip_ms=40, loss=0.01, mtu=1400)

    @classmethod
    def add_site(cls, name, number):
        """Returns a machine behind a router of its own."""
        own, public = ADDRESSES[name]
        router = f"{NAME}-{name}"
        subprocess.run(["ip", "netns", "delete", router], capture_output=True, check=False)
        output("ip", "netns", "add", router)
        cls.addClassCleanup(output, "ip", "netns", "delete", router)
        link = f"link add site-to-{name} up type veth peer name eth0 netns {router}"
        output("ip", *link.split())
        cls.wan.place(f"site-to-{name}", name)
        script = f"""sysctl -qw net.ipv4.ip_forward=1
            ip link add lan up type bridge; ip address add {gateway_of(own)}/24 dev lan
            ip link set eth0 up; ip address add {BACKBONE}.{number}/24 dev eth0
            ip route add default via {BACKBONE}.1\n"""
        for network, via in ROUTES.items():
            script += "" if via.endswith(f".{number}") else f"ip route add {network} via {via}\n"
        if own != public:
            script += nat_script(own, reachable=name == "c")
        if name == "d":
            script += f"\nnft add rule ip nat in iifname eth0 tcp dport 22 dnat to {own}"
        shell(f"/run/netns/{router}", script)
        return Machine(name, own, gateway_of(own), router)

    def api(self, name):
        address = f"https://{ADDRESSES[name][1]}:6443"
        return self.enterContext(contextlib.closing(Api(address, tls_of(self.fleet.kubeconfig), 1)))

    def pods(self, api):
        """Returns the ready pods of the application."""
        listed = api.get("/api/v1/namespaces/default/pods")["items"]
        return [
            pod for pod in listed if is_ready(pod) and "deletionTimestamp" not in pod["metadata"]
        ]

    def move_app(self, selector, replicas):
        change = {"spec": {"replicas": replicas, "template": {"spec": {"nodeSelector": selector}}}}
        self.fleet.kubectl("patch", "deploy/app", "--type=merge", "-p", json.dumps(change))
        self.fleet.kubectl("rollout", "status", "deploy/app", "--timeout=180s")
        api = self.api("a")
        return until("the old pods are gone", lambda: self.pods(api), lambda p: len(p) == replicas)

    def page_at(self, name, port=443):
        """Returns the page of the application from this machine's public address, or ""."""
        url = f"{'https' if port == 443 else 'http'}://app.example.com:{port}/"
        resolve = f"app.example.com:{port}:{ADDRESSES[name][1]}"
        command = ["curl", "-sk", "-m", "20", "--noproxy", "*", "--resolve", resolve, url]
        return subprocess.run(command, capture_output=True, text=True, check=False).stdout

    def test_1_one_command_makes_an_encrypted_cluster(self):
        done = self.fleet.try_shoal("create", "root@a", "root@b", "root@c")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("their traffic will be encrypted", done.stderr)
        self.assertRegex(done.stdout, r"network +ok")
        self.assertIn(ADDRESSES["c"][1], self.machines["c"].run("grep nat- /etc/shoal/shoald.conf"))

    def test_2_a_worker_joins_from_home(self):
        self.fleet.shoal("create", "root@a", "root@d", "--add", "--workers", 1)
        archive = self.fleet.busybox_archive("app:1", APP)
        self.fleet.shoal("deploy", archive, "--host", "app.example.com", "--port", 8080)
        self.move_app({"kubernetes.io/hostname": "d"}, 1)
        self.assertIn("started", self.fleet.kubectl("logs", "deploy/app"))
        self.assertIn(SECRET, self.fleet.kubectl("exec", "deploy/app", "--", "wget", "-qO-", "app"))
        until("the metrics of d", lambda: "app-" in self.fleet.kubectl("top", "pods"), every_s=1)

    def test_3_the_wire_between_the_sites_shows_nothing(self):
        service = self.fleet.kubectl("get", "service/app", "-o", "jsonpath={.spec.clusterIP}")
        tap = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
        tap.bind(("wan-d", ETH_P_ALL))
        with capturing(tap) as frames:
            for name in "abc":
                until(f"the Ingress of {name}", lambda: SECRET in self.page_at(name))
                self.assertIn(SECRET, self.machines[name].run(f"curl -sS -m 60 {service}"))
        self.assertGreater(sum(map(len, frames)), 6 * 5000 * len(SECRET))
        self.assertFalse(any(SECRET.encode() in each for each in frames))
        with self.assertRaises(TimeoutError):
            socket.create_connection((ADDRESSES["a"][1], 10250), 2)

    def test_4_a_load_balancer_has_the_addresses_of_the_nodes(self):
        words = "expose deploy/app --name=open --type=LoadBalancer --port=8000 --target-port=8080"
        self.fleet.kubectl(*words.split())
        until(
            "the Service has the public addresses",
            lambda: self.fleet.kubectl("get", "service/open", "-o", "jsonpath={.status..ip}"),
            lambda listed: set(listed.split()) == {ADDRESSES[name][1] for name in "abc"},
        )
        for name in "abc":
            until(f"the Service at {name}", lambda: SECRET in self.page_at(name, 8000))

    def test_5_the_site_of_the_leader_is_lost(self):
        self.move_app({"kubernetes.io/hostname": None}, 8)
        nodes = json.loads(self.fleet.shoal("status", "--wait", "2m", "-o", "json"))["nodes"]
        (lost,) = (each["name"] for each in nodes if each["role"] == "Leader")
        api = self.api("b" if lost == "a" else "a")
        self.assertIn(lost, {pod["spec"]["nodeName"] for pod in self.pods(api)})

        def write():
            with contextlib.suppress(*NOT_YET):
                probe = {"metadata": {"generateName": "probe-"}}
                return api.call("POST", "/api/v1/namespaces/default/configmaps", probe)
            return None

        with self.fleet.measuring():
            began = self.wan.cut(lost)
            until("a write", write)
            report(f"writes continue after {time.monotonic() - began:.1f} s,")
            until(
                "all pods run elsewhere",
                lambda: [pod for pod in self.pods(api) if pod["spec"]["nodeName"] != lost],
                lambda pods: len(pods) == 8,
                every_s=0.2,
            )
            report(f"and the pods run elsewhere after {time.monotonic() - began:.1f} s;")
        self.wan.heal(lost)
        self.fleet.shoal("status", "--wait", "3m")

    def test_6_a_machine_returns_from_a_power_cut(self):
        self.machines["b"].power_off()
        self.machines["b"].power_on()
        self.fleet.shoal("status", "--wait", "3m")
        until("the Ingress of b", lambda: SECRET in self.page_at("b"))

    def test_7_the_doctor_names_a_closed_port(self):
        router = f"/run/netns/{NAME}-b"
        rule = "type filter hook forward priority 0; oifname lan udp dport 51820 drop"
        shell(router, f"nft 'table ip provider {{ chain c {{ {rule}; }}; }}'")
        until(
            "the doctor names the port",
            lambda: self.machines["a"].attempt("shoal doctor").stdout,
            lambda said: "open UDP port 51820" in said,
            every_s=1,
        )
        shell(router, "nft delete table ip provider")
        self.fleet.shoal("status", "--wait", "3m")

    def test_8_a_reset_removes_the_tunnel(self):
        self.fleet.shoal("node", "remove", "d", "--reset")
        left = self.machines["d"].run("ip link; ip rule; nft list tables; ps -e")
        self.assertNotRegex(left, "shoal|1150|wireguard")
        self.assertEqual(len(self.machines["a"].run("wg show shoal-wg peers").split()), 2)
