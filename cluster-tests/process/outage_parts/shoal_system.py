"""A local shoal cluster with the interface that the outage benchmark needs."""

import glob
import hashlib
import json
import os
import re
import signal
import tempfile

from harness.api import Refused, Unsure, credentials_of
from harness.local_cluster import API_PORT
from harness.measuring import measured_cluster
from harness.shoald_node import FAULTS
from harness.waiting import until

from .machine import Broken, Network, now_ns

OBJECTS = "/api/v1/namespaces/default/configmaps"
READY_S = 30
# Nodes log nanoseconds of CLOCK_MONOTONIC or CLOCK_BOOTTIME. These are equal unless the machine was
# suspended.
EVENT = re.compile(r"event=(?:raft_)?(peer_refused|campaign|elected|first_commit) mono_ns=(\d+)")


class Shoal:
    kind = "shoal"

    def __init__(self, programs, nodes, flags=()):
        self.cluster = measured_cluster(f"out{os.getpid() % 100000}", nodes, programs, flags=flags)
        self.count = nodes
        self.files = None
        with open(os.path.join(programs, "shoald"), "rb") as file:
            self.build = hashlib.sha256(file.read()).hexdigest()[:12]

    @property
    def label(self):
        return "shoal"

    def start(self):
        cluster = self.cluster.up()
        self.nodes = list(cluster.nodes)
        self.addresses = {name: node["address"] for name, node in cluster.nodes.items()}
        self.network = Network(
            os.path.basename(cluster.network("switch")),
            {name: os.path.basename(cluster.network(name)) for name in self.nodes},
            {name: "p" + name[1:] for name in self.nodes},
            self.addresses,
        )
        self.write_certificates()
        self.wait_healthy()
        self.api(self.nodes[0]).call(
            "POST", OBJECTS, {"metadata": {"name": "outage"}, "data": {"n": "0"}}
        )

    def write_certificates(self):
        self.files = tempfile.TemporaryDirectory()  # mode 0700
        for name, content in zip(
            ("ca", "certificate", "key"), credentials_of(self.cluster.kubeconfig)
        ):
            with open(os.path.join(self.files.name, name), "wb") as file:
                file.write(content)

    def stop(self):
        self.cluster.attempt("down")
        if self.files:
            self.files.cleanup()

    def api(self, node, timeout_s=2):
        return self.cluster.client(node, timeout_s)

    def peers(self, node):
        """Returns the status of all members by name, as this node reports it, or None if the
        request fails."""
        try:
            items = self.api(node).get("/apis/shoal.dev/v1alpha1/peers")["items"]
        except (Refused, Unsure):
            return None
        return {item["metadata"]["name"]: item["status"] for item in items}

    def leader(self, among=None):
        for node in among or self.nodes:
            for name, status in (self.peers(node) or {}).items():
                if status["role"] == "Leader":
                    return name
        return None

    def voters(self, node):
        peers = self.peers(node) or {}
        return [name for name, status in peers.items() if status["role"] in ("Leader", "Voter")]

    def is_healthy(self):
        """Returns whether all nodes are connected, agree on the term and the leader, and have
        caught up."""
        for node in self.nodes:
            peers = self.peers(node)
            if (
                not peers
                or len(peers) < self.count
                or not all(p["connected"] for p in peers.values())
            ):
                return False
            if len({p["term"] for p in peers.values()}) > 1 or any(
                p["declaredDead"] for p in peers.values()
            ):
                return False
            if sum(p["role"] == "Leader" for p in peers.values()) != 1:
                return False
        indexes = [p["appliedIndex"] for p in peers.values()]
        return max(indexes) - min(indexes) < 50

    def wait_healthy(self):
        until("every node sees every other", self.is_healthy, timeout_s=READY_S)

    def writer_words(self, first):
        """Returns the leader and the arguments of outage-writer. The leader is its first target."""
        leader = until("a leader", self.leader, timeout_s=READY_S)
        order = [leader] + [node for node in self.nodes if node != leader]
        words = [
            word for node in order for word in ("--target", f"{self.addresses[node]}:{API_PORT}")
        ]
        for name in ("ca", "certificate", "key"):
            words += ["--" + name, os.path.join(self.files.name, name)]
        words += [
            "--method",
            "PATCH",
            "--path",
            OBJECTS + "/outage",
            "--type",
            "application/merge-patch+json",
            "--body",
            '{"data":{"n":"%n"}}',
            "--revision",
            '"resourceVersion":"',
            "--first",
            str(first),
        ]
        return leader, words

    def history(self, node, after, until_revision):
        """Returns the changes of the written object between two revisions, as (number,
        revision)."""
        found = []
        try:
            for event in self.api(node, 3).watch(
                f"{OBJECTS}?watch=1&fieldSelector=metadata.name%3Doutage"
                f"&resourceVersion={after}&timeoutSeconds=10"
            ):
                changed = event["object"]
                if "data" not in changed:
                    raise Broken(f"the history cannot be read: {changed}")
                found.append(
                    (int(changed["data"]["n"]), int(changed["metadata"]["resourceVersion"]))
                )
                if found[-1][1] >= until_revision:
                    return found
        except (Refused, Unsure) as error:
            raise Broken(f"the history cannot be read after {found[-1:]}: {error}") from error
        raise Broken(f"the history ends at {found[-1:]}, not at {until_revision}")

    def revision(self):
        leader = until("a leader", self.leader, timeout_s=READY_S)
        return int(self.api(leader).get(OBJECTS + "/outage")["metadata"]["resourceVersion"])

    def pids(self, node):
        found, cgroup = set(), self.cluster.nodes[node]["cgroup"]
        for file in glob.glob(f"/sys/fs/cgroup/**/{cgroup}/daemon/cgroup.procs", recursive=True):
            with open(file, encoding="ascii") as procs:
                found |= {int(pid) for pid in procs.read().split()}
        if not found:
            raise Broken(f"{node} has no processes")
        return sorted(found)

    def kill(self, node):
        at = json.loads(self.cluster.shoal("kill", "--node", node, "-o", "json"))
        return at["monotonic_ns"]

    def start_again(self, node):
        self.cluster.shoal("start", "--node", node)

    def stop_gently(self, node):
        """Sends SIGTERM to the guard, which forwards it and exits after shoald."""
        guard = next(pid for pid in self.pids(node) if self.program(pid) == "shoal-guard")
        at = now_ns()
        os.kill(guard, signal.SIGTERM)
        return at

    def hang_disk(self, node):
        """Makes writes to the node's log hang."""
        api = self.api(node)
        api.get(FAULTS + "?fieldSelector=spec.node=" + node)  # opens the connection
        at = now_ns()
        api.call(
            "POST",
            FAULTS,
            {
                "metadata": {"generateName": "hang-"},
                "spec": {"type": "HangDisk", "node": node, "duration": "10m"},
            },
        )
        return at

    def release_disk(self, node):
        self.api(node).call("DELETE", FAULTS + "?fieldSelector=spec.node=" + node)

    def is_down(self, node):
        try:
            return not self.pids(node)
        except Broken:
            return True

    @staticmethod
    def program(pid):
        with open(f"/proc/{pid}/comm", encoding="ascii") as file:
            return file.read().strip()

    def events(self, since_ns):
        """Returns the election events that the nodes have logged since `since_ns`, as {event:
        [times]}."""
        events = {}
        for node in self.nodes:
            with open(self.cluster.folder / "nodes" / node / "shoald.log", errors="replace") as log:
                log.seek(0, os.SEEK_END)
                log.seek(max(0, log.tell() - 65536))
                for event, stamp in EVENT.findall(log.read()):
                    if int(stamp) >= since_ns:
                        events.setdefault(event, []).append(int(stamp))
        return events
