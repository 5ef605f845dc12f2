"""Puts the machines of one bridge into sites that are far apart. It needs root, but no netem.

    with Wan("shoal-demo-switch", "br0", ["a", "b", "c"]) as wan:
        wan.place("p1", "a")
        wan.place("p2", "b")
        wan.shape(round_trip_ms=40, loss=0.01, mtu=1400)
        wan.cut("b")

Each site is a bridge `site-NAME` in the network namespace of the original bridge. A relay, which
is this file run as a program, passes Ethernet frames between these bridges through tap devices.
What stays on the original bridge is the site HOME. It reaches every site that is not cut, without
delay or loss, so a test's own clients see only what the distance does to the cluster.

All sites are one Ethernet segment. For routed sites or NAT, place the port of a router in a site.
"""

import contextlib
import fcntl
import heapq
import itertools
import json
import os
import random
import select
import struct
import subprocess
import sys
import time

HOME = "home"
ETHERNET_HEADER, IPV4 = 14, b"\x08\x00"
DONT_FRAGMENT, MORE_FRAGMENTS = 0x4000, 0x2000
TUNSETIFF, IFF_TAP, IFF_NO_PI = 0x400454CA, 0x0002, 0x1000
FRAMES_IN_FLIGHT_MAX = 20_000  # like a full queue of a router, the relay drops the rest


class Wan:
    """`namespace` is a name of `ip netns`. The name of a site has at most 10 characters."""

    def __init__(self, namespace, bridge, sites):
        self.namespace, self.sites = namespace, list(sites)
        self._bridges = {HOME: bridge, **{site: f"site-{site}" for site in sites}}
        self._ports = set()
        self._relay = subprocess.Popen(
            ["ip", "netns", "exec", namespace, sys.executable, __file__, *self._bridges],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            start_new_session=True,  # its own share of the processors keeps the delays accurate
        )
        self._tell()  # the tap devices exist when it answers
        for site, name in self._bridges.items():
            if site != HOME:
                self._ip(f"link add {name} up type bridge")
            self._ip(f"link set wan-{site} master {name} up")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        """Returns all ports to the original bridge, and removes the sites."""
        for port in self._ports:
            self._ip(f"link set {port} master {self._bridges[HOME]}", check=False)
        self._relay.communicate()
        for site in self.sites:
            self._ip(f"link delete {self._bridges[site]}", check=False)

    def place(self, port, site):
        """Moves a port of the bridge to a site. Repeat that if a machine's boot creates it anew."""
        self._ip(f"link set {port} master {self._bridges[site]}")
        self._ports.add(port)
        self._tell(forget=True)

    def shape(self, round_trip_ms=0, loss=0.0, mtu=1500, black_hole=False, between=None):
        """Describes the paths between all sites, or `between` the given ones.

        `loss` is the share of packets that is lost in each direction. Like a router, a path
        fragments an IPv4 packet above its `mtu`, or reports the MTU to the sender. A `black_hole`
        drops it silently."""
        path = {"delay_s": round_trip_ms / 2000, "loss": loss, "mtu": mtu, "black_hole": black_hole}
        pairs = itertools.permutations(between or self.sites, 2)
        self._tell(paths=[[*ends, path] for ends in pairs])

    def cut(self, site):
        """Silently drops all that enters or leaves a site. Returns that time.monotonic()."""
        self._tell(cut=[site])
        return time.monotonic()

    def heal(self, site):
        self._tell(heal=[site])

    def counters(self):
        """Returns how many frames between sites were `passed`, `lost` and `too_large`."""
        return self._tell()

    def _tell(self, **order):
        print(json.dumps(order), file=self._relay.stdin, flush=True)
        answer = self._relay.stdout.readline()
        if not answer:
            raise OSError(f"the relay in the network namespace {self.namespace} has ended")
        return json.loads(answer)

    def _ip(self, words, check=True):
        subprocess.run(
            ["ip", "-n", self.namespace, *words.split()],
            check=check,
            stderr=None if check else subprocess.DEVNULL,
        )


def with_checksum(data, offset):
    """Returns an IPv4 header or an ICMP message with the checksum at `offset`."""
    data = data[:offset] + b"\0\0" + data[offset + 2 :]
    checksum = 0xFFFF - (int.from_bytes(data, "big") % 0xFFFF or 0xFFFF)
    return data[:offset] + checksum.to_bytes(2, "big") + data[offset + 2 :]


def too_large_report(frame, mtu):
    """Returns the frame of the ICMP message "fragmentation needed", in the receiver's name."""
    packet = frame[ETHERNET_HEADER:]
    message = with_checksum(struct.pack("!BBHHH", 3, 4, 0, 0, mtu) + packet[:128], 2)
    header = struct.pack("!BBHIBBH", 0x45, 0, 20 + len(message), 0, 64, 1, 0)
    header += packet[16:20] + packet[12:16]
    return frame[6:12] + frame[:6] + IPV4 + with_checksum(header, 10) + message


def fragments_of(frame, mtu):
    packet = frame[ETHERNET_HEADER:]
    header_size = (packet[0] & 15) * 4
    header, payload = packet[:header_size], packet[header_size:]
    step = (mtu - header_size) // 8 * 8
    for start in range(0, len(payload), step):
        part = payload[start : start + step]
        position = int.from_bytes(header[6:8], "big") + start // 8
        if start + step < len(payload):
            position |= MORE_FRAGMENTS
        fields = struct.pack("!H2sH", header_size + len(part), header[4:6], position)
        yield frame[:ETHERNET_HEADER] + with_checksum(header[:2] + fields + header[8:], 10) + part


class Relay:
    """A learning switch with a tap device for each site."""

    def __init__(self, sites):
        self.taps = {site: os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK) for site in sites}
        for site, tap in self.taps.items():
            name = f"wan-{site}".encode()
            fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH22x", name, IFF_TAP | IFF_NO_PI))
        self.paths = {}  # by (from, to); frames pass at once where there is none
        self.cut = set()
        self.site_of = {}  # by MAC address
        self.in_flight = []  # a heap of (arrival, sequence, site, frame)
        self.sequence = itertools.count()
        self.counters = {"passed": 0, "lost": 0, "too_large": 0}

    def run(self):
        """Ends with its standard input, and so with the test."""
        sites = {tap: site for site, tap in self.taps.items()}
        while True:
            wait_s = max(0, self.in_flight[0][0] - time.monotonic()) if self.in_flight else None
            for ready in select.select([sys.stdin, *sites], [], [], wait_s)[0]:
                if ready is not sys.stdin:
                    self.receive(sites[ready])
                elif order := sys.stdin.readline():
                    self.obey(**json.loads(order))
                else:
                    return
            while self.in_flight and self.in_flight[0][0] <= time.monotonic():
                self.deliver(*heapq.heappop(self.in_flight)[2:])

    def obey(self, paths=(), cut=(), heal=(), forget=False):
        self.paths.update({(source, target): path for source, target, path in paths})
        self.cut = self.cut.union(cut).difference(heal)
        if forget:
            self.site_of.clear()
        print(json.dumps(self.counters), flush=True)

    def receive(self, source):
        with contextlib.suppress(BlockingIOError):
            for _ in range(64):  # then the other sites get their turn
                frame = os.read(self.taps[source], 65536)
                self.site_of[frame[6:12]] = source
                known = self.site_of.get(frame[:6])
                for target in [known] if known else self.taps:
                    if target != source and source not in self.cut:
                        self.forward(source, target, frame)

    def forward(self, source, target, frame):
        path = self.paths.get((source, target))
        if not path:
            self.deliver(target, frame)
            return
        for part in self.fit(source, path, frame):
            if random.random() < path["loss"] or len(self.in_flight) >= FRAMES_IN_FLIGHT_MAX:
                self.counters["lost"] += 1
                continue
            self.counters["passed"] += 1
            arrival = time.monotonic() + path["delay_s"]
            heapq.heappush(self.in_flight, (arrival, next(self.sequence), target, part))

    def fit(self, source, path, frame):
        """Returns what remains of a frame on a path with a small MTU."""
        if len(frame) - ETHERNET_HEADER <= path["mtu"]:
            return [frame]
        self.counters["too_large"] += 1
        if path["black_hole"] or frame[12:14] != IPV4:
            return []
        if int.from_bytes(frame[20:22], "big") & DONT_FRAGMENT:
            self.deliver(source, too_large_report(frame, path["mtu"]))
            return []
        return fragments_of(frame, path["mtu"])

    def deliver(self, site, frame):
        if site not in self.cut:
            with contextlib.suppress(OSError):  # the device is not up yet
                os.write(self.taps[site], frame)


if __name__ == "__main__":
    os.nice(-10)
    Relay(sys.argv[1:]).run()
