"""The clusters of the stories: three nodes on this machine, started and stopped with `shoal`."""
import json
import os
import pathlib
import ssl
import subprocess
import threading
import time
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[2]
SHOAL = os.environ.get("SHOAL", str(ROOT / "tools/shoal"))
ELECTION_TIMEOUT_S = 30
ELECTION_PAUSE_S = 0.1
READY_TIMEOUT_S = 5
KILL_PAUSE_S = 1.5  # between two kills, so that the killed process starts again and work goes on


def is_ready(node):
    anybody = ssl.create_default_context()
    anybody.check_hostname = False
    anybody.verify_mode = ssl.CERT_NONE
    try:
        with urllib.request.urlopen(f"{node['api']}/readyz", context=anybody, timeout=READY_TIMEOUT_S):
            return True
    except OSError:  # nobody listens, or the answer is 503
        return False


class Cluster:
    def __init__(self, name):
        self.name = name

    def call(self, command, *words):
        return subprocess.call([SHOAL, command, "--name", self.name, *words])

    def up(self):
        return self.call("up", "--nodes", "3", "--runtime", "process")

    def down(self):
        return self.call("down")

    def status(self):
        """The kubeconfig and the nodes. No node leads during an election."""
        done = subprocess.run([SHOAL, "status", "--name", self.name, "-o", "json"], check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        return json.loads(done.stdout)

    def follower(self):
        """A node that is ready and does not lead. Waits until there is one."""
        deadline = time.monotonic() + ELECTION_TIMEOUT_S
        while time.monotonic() < deadline:
            nodes = self.status()["nodes"]
            followers = [node for node in nodes if not node["leader"] and is_ready(node)]
            if followers and any(node["leader"] for node in nodes):
                return followers[0]
            time.sleep(ELECTION_PAUSE_S)
        raise SystemExit(f"{self.name} has had no leader, or no other node, for {ELECTION_TIMEOUT_S} s")


class EdgeCluster(Cluster):
    """Clients talk to n3, which is an edge node."""

    def call(self, command, *words):
        return super().call(command, *(["--edge-nodes", "1"] if command == "up" else []), *words)

    def follower(self):
        deadline = time.monotonic() + ELECTION_TIMEOUT_S
        while time.monotonic() < deadline:
            for node in self.status()["nodes"]:
                if node["role"] == "Edge" and is_ready(node):
                    return node
            time.sleep(ELECTION_PAUSE_S)
        raise SystemExit(f"{self.name} has had no edge node for {ELECTION_TIMEOUT_S} s")


class LeaderKills(threading.Thread):
    """Kills the process of the leader again and again, but never the node that a client talks to."""

    def __init__(self, cluster):
        super().__init__(daemon=True)
        self.cluster = cluster
        self.count = 0
        self.ended = threading.Event()
        self.lock = threading.Lock()
        self.spared = ""

    def choose_node(self):
        """The node that the next command talks to. It does not lead, and it is not killed."""
        with self.lock:
            node = self.cluster.follower()
            self.spared = node["name"]
            return node

    def run(self):
        while not self.ended.wait(KILL_PAUSE_S):
            with self.lock:
                nodes = self.cluster.status()["nodes"]
                leader = next((node["name"] for node in nodes if node["leader"]), self.spared)
                if leader != self.spared and all(node["state"] == "running" for node in nodes):
                    self.count += self.cluster.call("kill", "--process", leader) == 0

    def end(self):
        self.ended.set()
        self.join()
