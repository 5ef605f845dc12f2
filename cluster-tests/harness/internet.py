"""Network namespaces that imitate the internet: a router, and machines with or without NAT."""

import contextlib
import os
import socket
import subprocess
import threading

from harness.local_cluster import inside

ETH_P_ALL, SO_RCVBUFFORCE = 3, 33


def shell(network, script):
    """Runs a script in the network namespace with this path, and returns its output."""
    with inside(network):
        return subprocess.run(
            ["sh", "-ec", script],
            text=True,
            check=True,
            stdout=subprocess.PIPE,
            env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"},
        ).stdout


def gateway_of(address):
    return address.rsplit(".", 1)[0] + ".1"


class Internet:
    """The router has a card `to-NAME` for each machine. `networks` has the path of each namespace:
    those of the machines, of their routers (NAME-router), and `internet`."""

    def __init__(self):
        self.prefix = f"shoal-sites-{os.getpid()}-"
        self.networks = {}
        self._add_namespace("internet")
        self.shell("internet", "sysctl -qw net.ipv4.ip_forward=1")

    def close(self):
        for name in self.networks:
            subprocess.run(["ip", "netns", "delete", self.prefix + name], check=True)

    def shell(self, name, script):
        return shell(self.networks[name], script)

    def _add_namespace(self, name):
        subprocess.run(["ip", "netns", "add", self.prefix + name], check=True)
        self.networks[name] = f"/run/netns/{self.prefix}{name}"
        self.shell(name, "ip link set lo up")

    def _connect(self, name, address, router, card):
        self._add_namespace(name)
        self.shell(
            router,
            f"""ip link add {card} up type veth peer name eth0 netns {self.prefix}{name}
            ip address add {gateway_of(address)}/24 dev {card}""",
        )
        self.shell(
            name,
            f"""ip link set eth0 up; ip address add {address}/24 dev eth0
            ip route add default via {gateway_of(address)}""",
        )

    def add_machine(self, name, public, private=None, reachable=False):
        """With `private`, the machine is behind a router that has the `public` address. If it is
        `reachable`, the router passes everything on, as a cloud does. Otherwise, it chooses random
        ports and admits only answers, as a strict router at home does."""
        if not private:
            self._connect(name, public, "internet", f"to-{name}")
            return
        router = f"{name}-router"
        self._connect(router, public, "internet", f"to-{name}")
        self._connect(name, private, router, "lan")
        self.shell(router, nat_script(private, reachable))

    @contextlib.contextmanager
    def capture(self):
        """Yields a list that gets each frame that passes the router."""
        with inside(self.networks["internet"]):
            tap = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL))
        with capturing(tap) as frames:
            yield frames


def nat_script(private, reachable):
    """Returns the commands for a router whose card eth0 leads to the internet."""
    inward = f"iifname eth0 dnat to {private}" if reachable else ""
    return f"""sysctl -qw net.ipv4.ip_forward=1
        nft 'table ip nat {{
            chain in {{ type nat hook prerouting priority -100; {inward}
            }}
            chain out {{ type nat hook postrouting priority 100
                oifname eth0 masquerade {"" if reachable else "fully-random"}
            }}
            chain own {{ type filter hook input priority 0; iifname eth0 drop; }}
        }}'"""


@contextlib.contextmanager
def capturing(tap):
    """Yields a list that gets the frames of a packet socket, and closes that."""
    frames, done = [], threading.Event()
    tap.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 64 << 20)
    tap.settimeout(0.1)

    def read():
        while True:
            with contextlib.suppress(TimeoutError):
                frames.append(tap.recv(1 << 17))
                if not done.is_set():
                    continue
            if done.is_set():
                break
        tap.setblocking(False)
        with contextlib.suppress(BlockingIOError):
            while True:
                frames.append(tap.recv(1 << 17))

    reader = threading.Thread(target=read)
    reader.start()
    try:
        yield frames
    finally:
        done.set()
        reader.join()
        tap.close()
