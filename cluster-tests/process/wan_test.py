"""Checks with real packets that the paths of wan.py are what a test has asked for."""

import contextlib
import os
import socket
import subprocess
import threading
import time
import unittest

from harness.local_cluster import inside
from harness.waiting import until
from harness.wan import Wan

IP_MTU_DISCOVER, IP_PMTUDISC_DONT, IP_MTU = 10, 0, 14
FAR = ("10.0.0.2", 9000)


class Paths(unittest.TestCase):
    def setUp(self):
        self.prefix = f"shoal-wan-{os.getpid()}"
        for name in ("switch", "1", "2"):
            subprocess.run(["ip", "netns", "add", f"{self.prefix}-{name}"], check=True)
            self.addCleanup(subprocess.run, ["ip", "netns", "delete", f"{self.prefix}-{name}"])
        switch = f"{self.prefix}-switch"
        script = f"""ip -n {switch} link add br0 up type bridge
            for n in 1 2; do
                ip -n {switch} link add p$n master br0 up type veth peer eth0 netns {self.prefix}-$n
                ip -n {self.prefix}-$n address add 10.0.0.$n/24 dev eth0
                ip -n {self.prefix}-$n link set eth0 up
            done"""
        subprocess.run(["sh", "-ec", script], check=True)
        self.wan = Wan(switch, "br0", ["a", "b"])
        self.addCleanup(self.wan.close)
        self.wan.place("p1", "a")
        self.wan.place("p2", "b")
        self.near, self.far = self.open(1), self.open(2)
        self.far.bind(FAR)
        self.near.connect(FAR)
        until("the sites are connected", lambda: self.arrives(b"hello"))

    def open(self, machine, kind=socket.SOCK_DGRAM):
        with inside(f"/run/netns/{self.prefix}-{machine}"):
            link = socket.socket(type=kind)
        self.addCleanup(link.close)
        link.settimeout(0.3 if kind == socket.SOCK_DGRAM else 60)
        return link

    def arrives(self, datagram):
        with contextlib.suppress(OSError):
            self.near.send(datagram)
            while self.far.recv(65536) != datagram:
                pass
            return True
        return False

    def test_each_direction_takes_half_of_the_round_trip(self):
        self.wan.shape(round_trip_ms=80)

        def one_way_s():
            began = time.monotonic()
            self.arrives(os.urandom(8))
            return time.monotonic() - began

        self.assertGreaterEqual(until("an undisturbed try", one_way_s, lambda s: s < 0.06), 0.04)

    def test_a_share_of_the_packets_is_lost(self):
        self.wan.shape(loss=0.2)
        for _ in range(400):
            self.near.send(b"x")
        seen = until("all is counted", self.wan.counters, lambda now: sum(now.values()) >= 400)
        self.assertTrue(30 < seen["lost"] < 150, seen)

    def test_tcp_learns_the_mtu(self):
        self.wan.shape(mtu=1400)
        listener, sender = self.open(2, socket.SOCK_STREAM), self.open(1, socket.SOCK_STREAM)
        listener.bind(FAR)
        listener.listen()
        sender.connect(FAR)
        text = os.urandom(100_000)
        threading.Thread(target=sender.sendall, args=[text]).start()
        with listener.accept()[0] as receiver, receiver.makefile("rb") as file:
            self.assertEqual(text, file.read(len(text)))
        self.assertEqual(1400, sender.getsockopt(socket.IPPROTO_IP, IP_MTU))

    def test_large_datagrams_are_fragmented_unless_the_path_is_a_black_hole(self):
        self.near.setsockopt(socket.IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DONT)
        self.wan.shape(mtu=1400)
        until("the fragments arrive", lambda: self.arrives(os.urandom(4000)))
        self.wan.shape(mtu=1400, black_hole=True)
        self.assertFalse(self.arrives(os.urandom(1373)))
        until("a datagram that just fits arrives", lambda: self.arrives(os.urandom(1372)))

    def test_a_cut_site_is_silent_until_it_is_healed(self):
        self.wan.cut("b")
        self.assertFalse(self.arrives(b"cut"))
        self.wan.heal("b")
        until("a datagram arrives", lambda: self.arrives(b"healed"))


if __name__ == "__main__":
    unittest.main()
