"""A local cluster with the process runtime, for tests that act from inside its nodes and pods."""
import contextlib
import ctypes
import json
import os
import signal
import subprocess
import tempfile
import time

import api

PATIENCE_S = 120
CORE = "/api/v1/namespaces/default"
SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
NETWORKING = "/apis/networking.k8s.io/v1/namespaces/default"
LIBC = ctypes.CDLL(None, use_errno=True)


def until(what, condition):
    deadline = time.monotonic() + PATIENCE_S
    while not (found := condition()):
        if time.monotonic() > deadline:
            raise AssertionError(f"not within {PATIENCE_S} s: {what}")
        time.sleep(0.05)
    return found


@contextlib.contextmanager
def inside(network):
    """Sockets and processes that this thread creates meanwhile belong to the network namespace."""
    def enter(file):
        if LIBC.setns(file.fileno(), 0) != 0:
            raise RuntimeError(f"cannot enter {file.name}: {os.strerror(ctypes.get_errno())}")

    with open("/proc/thread-self/ns/net") as own, open(network) as other:
        enter(other)
        try:
            yield
        finally:
            enter(own)


class PodCluster:
    def __init__(self, shoal, name, nodes, flags=()):
        if os.geteuid() != 0:
            raise AssertionError("network namespaces need root")
        self.program, self.name = shoal, f"{name}{os.getpid() % 100000}"
        self.state = tempfile.mkdtemp(prefix="shoal-test-")
        try:
            up = json.loads(self.shoal("up", "--nodes", str(nodes), "--runtime", "process", "--json", "--", *flags))
        except AssertionError:
            self.down()
            raise
        self.folder = os.path.dirname(up["kubeconfig"])
        self.nodes = {node["name"]: node for node in up["nodes"]}
        self.tls = api.tls_of(up["kubeconfig"])
        self.api = api.Api(self.nodes["n1"]["api"], self.tls, timeout_s=60)
        # By name: the namespaces of the nodes, of the switch between them, and of started pods.
        self.networks = {each: f"/run/netns/shoal-{self.name}-{each}" for each in [*self.nodes, "switch"]}
        self.ips = {each: node["address"] for each, node in self.nodes.items()}
        self.ips["switch"] = self.ips["n1"].rsplit(".", 1)[0] + ".1"
        until("the default ServiceAccount", lambda: self.api.get(f"{CORE}/serviceaccounts")["items"])

    def shoal(self, verb, *words):
        result = subprocess.run([self.program, verb, "--name", self.name, *words], text=True, capture_output=True,
                                env=dict(os.environ, SHOAL_LOCAL_STATE=self.state))
        if result.returncode != 0:
            raise AssertionError(f"shoal {verb}: {result.stderr}")
        return result.stdout

    def down(self):
        self.shoal("down")

    def run(self, place, *command, check=True):
        with inside(self.networks[place]):
            return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=check).stdout

    def processes(self, node):
        """The process IDs of the node's guard and of its shoald."""
        def find():
            pids = {}
            for pid in api.pids_of(f"{self.folder}/nodes/{node}/data"):
                with contextlib.suppress(OSError), open(f"/proc/{pid}/stat") as file:
                    _, name, _, parent = file.read().split()[:4]
                    pids[pid] = name, int(parent)
            return next(((parent, pid) for pid, (name, parent) in pids.items()
                         if name == "(shoald)" and pids.get(parent, [""])[0] == "(shoal-guard)"), None)

        return until(f"{node} runs below its guard", find)

    @contextlib.contextmanager
    def without_shoald(self, node):
        """Kills shoald, and delays its restart until the end of the block."""
        guard, shoald = self.processes(node)
        os.kill(guard, signal.SIGSTOP)
        try:
            os.kill(shoald, signal.SIGKILL)
            until("all threads have ended", lambda: os.listdir(f"/proc/{shoald}/task") == [str(shoald)])
            yield
        finally:
            os.kill(guard, signal.SIGCONT)

    def create(self, collection, name, spec, **metadata):
        return self.api.call("POST", collection, {"metadata": {"name": name, **metadata}, "spec": spec})

    def patch(self, path, change):
        return self.api.call("PATCH", path, change, "application/merge-patch+json")

    def wait_for_event(self, name, text):
        until(f"{name} has the Event '{text}'", lambda: any(
            event["involvedObject"]["name"] == name and text in f"{event['reason']}: {event['message']}"
            for event in self.api.get(f"{CORE}/events")["items"]))

    def start_pod(self, name, node, labels, ports=(), **spec):
        """Starts a pod that does nothing. Tests open their own sockets in its namespace."""
        word = f"{self.name}-{name}"
        container = {"name": "main", "image": "none", "command": ["sh", "-c", "sleep 3600; :", word], "ports": ports}
        self.create(f"{CORE}/pods", name, {"nodeName": node, "containers": [container], **spec}, labels=labels)
        path = f"{CORE}/pods/{name}"
        until(f"{name} runs", lambda: self.api.get(path)["status"]["phase"] == "Running")
        self.ips[name] = self.api.get(path)["status"]["podIP"]
        self.networks[name] = f"/proc/{min(until(word, lambda: api.pids_of(word)))}/ns/net"
