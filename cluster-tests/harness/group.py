"""A group of real shoald processes on this host, for tests that kill, stop and damage its
members."""

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import unittest

from harness import api, shoald_node
from harness.shoald_node import FAULTS, MAPS, PEERS, RAFT, Node
from harness.waiting import PATIENCE_S, until

COMMAND_S = 30
SHOAL = ""


def shoal(*words):
    """Runs the command `shoal` and returns the CompletedProcess."""
    return subprocess.run(
        [SHOAL, *map(str, words)], capture_output=True, text=True, timeout=COMMAND_S, check=False
    )


class Writer(threading.Thread):
    """Creates NAME-0, NAME-1, ... one after another and remembers which were acknowledged."""

    def __init__(self, link, name):
        super().__init__(daemon=True)
        self.link, self.name, self.acknowledged = link, name, 0
        self.ending = threading.Event()
        self.start()

    def run(self):
        while not self.ending.is_set():
            try:
                self.link.call(
                    "POST", MAPS, {"metadata": {"name": f"{self.name}-{self.acknowledged}"}}
                )
            except (api.Unsure, api.Refused):
                return  # the write may have taken effect, so continuing could hide a lost write
            self.acknowledged += 1

    def end(self):
        self.ending.set()
        self.join()
        return self.acknowledged


class Group(unittest.TestCase):
    """A base class for tests. setUp() creates a cluster with the node n1, and grow() adds more
    nodes."""

    node_class = Node

    def setUp(self):
        self.folder = tempfile.mkdtemp(prefix="shoal-test-")
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)
        self.nodes, self.flags, self.links, self.unanswered = {}, {}, {}, set()
        self.client = self.start("n1", "--init").ready()

    def start(self, name, *flags):
        """Starts or restarts a node. Without `flags`, it uses the flags of the node's previous
        start."""
        if name not in self.nodes:
            self.nodes[name] = self.node_class(self.folder, name, self.host_of(name))
            self.addCleanup(self.nodes[name].end, signal.SIGKILL)
        self.flags[name] = flags or self.flags.get(name, ())
        return self.nodes[name].start(*self.common_flags(name), *self.flags[name])

    def host_of(self, name):
        """Returns the first IP address of a node. Subclasses may override this."""
        return "127.0.0.1"

    def common_flags(self, name):
        """Returns the flags that are added to every start of a node. Subclasses may override
        this."""
        return ()

    def grow(self, count, *flags):
        first = self.nodes["n1"]
        for number in range(2, count + 1):
            self.start(f"n{number}", *first.join_flags(), *flags)
        names = sorted(f"n{number}" for number in range(1, count + 1))
        voters = names[:1] if count == 2 else names  # a cluster of two nodes has one voter
        self.until(f"{voters} vote", lambda: self.voters() == voters)
        for name in names:
            self.until(f"{name} serves", lambda: self.link(name).get(MAPS))
        self.await_links(names)

    def await_worker(self, name):
        """A worker has no kubeconfig. Its API port answers when it has registered its Node."""
        self.until(
            f"{name} passes connections on", lambda: self.link(name).get(f"/api/v1/nodes/{name}")
        )

    def await_links(self, names):
        """Waits until each of these nodes reaches the others. Followers connect to each other later
        than to the leader."""
        for name in names:
            self.until(
                f"{name} reaches {names}",
                lambda: (
                    set(names)
                    <= {
                        peer["metadata"]["name"]
                        for peer in self.link(name).get(PEERS)["items"]
                        if peer["status"]["connected"]
                    }
                ),
            )

    def until(self, what, condition, patience_s=PATIENCE_S):
        """Like waiting.until(), but a failure also shows the end of each node's log."""
        try:
            return until(what, condition, timeout_s=patience_s)
        except AssertionError as error:
            logs = [f"{name}: {node.log.read_text()[-1500:]}" for name, node in self.nodes.items()]
            raise AssertionError(f"{error}\n" + "\n----\n".join(logs)) from error

    def link(self, name):
        if name not in self.links:
            self.links[name] = self.own_link(name)
        return self.links[name]

    def own_link(self, name, timeout_s=api.AUTOMATIC):
        """Returns a new client of a node, for another thread or for a request that is expected to
        hang."""
        node = self.nodes[name]
        link = api.Api(f"https://{node.host}:{node.api_port}", self.client.tls, timeout_s)
        self.addCleanup(link.close)
        return link

    def statuses(self, at="n1"):
        """Returns the Raft status of each reachable node by name, as the API of the node `at`
        reports it."""
        items = self.link(at).get(RAFT)["items"]
        return {item["metadata"]["name"]: item["status"] for item in items}

    def leader(self, at="n1"):
        """Returns None during an election, and if the leader answers late. await_leader() waits for
        a name."""
        leading = [
            (status["term"], name)
            for name, status in self.statuses(at).items()
            if status.get("role") == "Leader"
        ]
        return max(leading)[1] if leading else None

    def await_leader(self, at="n1"):
        return until(f"{at} finds a leader", lambda: self.leader(at))

    def voters(self, at="n1"):
        statuses = self.statuses(at)
        leader = self.leader(at)
        return sorted(statuses[leader]["configuration"]["voters"]) if leader in statuses else []

    def ids(self, at="n1"):
        """Returns the member IDs by node name."""
        return {
            peer["metadata"]["name"]: peer["status"]["memberId"]
            for peer in self.link(at).get(PEERS)["items"]
        }

    def send(self, name, number):
        """Sends a signal to a node. After SIGSTOP, waits until all threads have stopped."""
        pid = self.nodes[name].process.pid
        os.kill(pid, number)
        if number == signal.SIGSTOP:
            until(
                f"{name} stands still", lambda: os.waitid(os.P_PID, pid, os.WSTOPPED | os.WNOHANG)
            )

    def create_fault(self, at, name, **spec):
        """Creates a Fault through the node `at`. By default, it lasts until it is deleted."""
        return self.link(at).call(
            "POST", FAULTS, {"metadata": {"name": name}, "spec": {"duration": "1h", **spec}}
        )

    def inject(self, name, file, text):
        """Plants a bug in a node that runs with --allow-faults. Deleting the returned file removes
        it."""
        fault = self.nodes[name].data / file
        fault.with_suffix(".new").write_text(text)
        return fault.with_suffix(".new").rename(fault)

    def write(self, at, name):
        """Creates a ConfigMap through the node `at`. Returns True, so that until() can retry it."""
        try:
            self.link(at).call("POST", MAPS, {"metadata": {"name": name}})
        except api.Unsure:
            self.unanswered.add(name)
            raise
        except api.Refused as refused:
            if (
                refused.status != 409 or name not in self.unanswered
            ):  # otherwise an earlier attempt has succeeded
                raise
        self.unanswered.discard(name)
        return True

    def names(self, link, prefix=""):
        return {
            item["metadata"]["name"]
            for item in link.get(MAPS)["items"]
            if item["metadata"]["name"].startswith(prefix)
        }

    def asked_at(self, name):
        """Returns the flags that make a `shoal` command connect to this node's peer port."""
        node = self.nodes[name]
        return ("--data-dir", node.data, "--node", name, "--at", f"{node.host}:{node.peer_port}")

    def status_of(self, name):
        """Runs `shoal raft status` against a node's peer port. Returns the exit code, the status
        and the verdict."""
        output = shoal("raft", "status", *self.asked_at(name), "-o", "json")
        if not output.stdout:  # the node has no identity yet
            return output.returncode, {}, output.stderr
        answer = json.loads(output.stdout)
        items = answer["items"]
        return output.returncode, items[0]["status"] if items else {}, answer["verdict"]


def main():
    """Arguments: SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]"""
    global SHOAL
    SHOAL = os.path.abspath(sys.argv.pop(2))
    shoald_node.main()
