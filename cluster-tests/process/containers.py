"""A local cluster with containerd, for tests. Needs root and the packages of tools/setup.

    with ContainerCluster(path_of_shoal, "mytest", nodes=2) as cluster:
        cluster.create(pod("web", "exec httpd -f -p 80", nodeName="n2"))
        address = cluster.wait_ready("web")["status"]["podIP"]
        print(cluster.output(pod("client", f"ping -c1 {address}")))
"""
import ctypes
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from api import Api, Refused, Unsure, tls_of

ROOT = Path(__file__).resolve().parents[2]
BUSYBOX = "local.test/busybox:1"
DEFAULT = "/api/v1/namespaces/default"
PODS = DEFAULT + "/pods"
IDLE = "trap exit TERM; sleep 9999 & wait"
WAIT_S = 180


def container(name, script=IDLE, **fields):
    return {"name": name, "image": BUSYBOX, "command": script and ["sh", "-c", script], **fields}


def pod(name, script=IDLE, app=None, **spec):
    """A pod whose container "app" runs a script. `app` and `spec` add or replace fields."""
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "labels": {"app": name}},
            "spec": {"containers": [container("app", script, **(app or {}))],
                     "terminationGracePeriodSeconds": 1, **spec}}


def until(what, look, accept=bool, timeout_s=WAIT_S):
    """Calls look() until accept() is true for its result, and returns that result."""
    deadline, seen = time.monotonic() + timeout_s, None
    while time.monotonic() < deadline:
        try:
            seen = look()
        except (Refused, Unsure) as error:
            seen = error
        else:
            try:
                if accept(seen):
                    return seen
            except LookupError:  # a field of the status is not set yet
                pass
        time.sleep(0.1)
    raise AssertionError(f"{what}: not within {timeout_s} s; last seen: {seen}")


class ContainerCluster:
    """`flags` are passed to every shoald. `prefix` has at most 12 characters."""

    def __init__(self, program, prefix, nodes=1, flags=(), runtime="cri", edge_nodes=0):
        self.program, self.name = os.path.abspath(program), f"{prefix}-{os.getpid()}"
        self.up = ["--nodes", str(nodes), "--runtime", runtime, "--timeout", str(WAIT_S), "--json",
                   "--edge-nodes", str(edge_nodes), "--", *flags]

    def __enter__(self):
        signal.signal(signal.SIGTERM, lambda *_: os.kill(os.getpid(), signal.SIGINT))
        self.state = tempfile.mkdtemp(prefix="shoal-containers-")
        try:
            started = until("free ports", self.try_start)
            self.kubeconfig = started["kubeconfig"]
            self.folder = Path(self.kubeconfig).parent
            self.nodes = {node["name"]: node for node in started["nodes"]}
            self.api = Api(self.nodes["n1"]["api"], tls_of(self.kubeconfig), timeout_s=30)
            until("the default service account", lambda: self.api.get(DEFAULT + "/serviceaccounts/default"))
            for node in self.nodes:
                until(f"{node} ready", lambda: self.api.get(f"/api/v1/nodes/{node}"),
                      lambda found: is_ready(found) and not found["spec"].get("taints"))
        except BaseException:
            self.__exit__(*sys.exc_info())
            raise
        return self

    def try_start(self):
        try:
            return json.loads(self.shoal("up", *self.up))
        except AssertionError as error:  # another test may have chosen the same ports at this moment
            if "Address already in use" not in str(error):
                raise

    def __exit__(self, *_):
        self.shoal("down")
        shutil.rmtree(self.state, ignore_errors=True)

    def run(self, *command, **options):
        result = subprocess.run(command, capture_output=True, text=True, timeout=4 * WAIT_S,
                                env={**os.environ, "SHOAL_LOCAL_STATE": self.state}, **options)
        assert result.returncode == 0, f"{command}: exit code {result.returncode}\n{result.stderr}"
        return result.stdout

    def shoal(self, verb, *words):
        return self.run(self.program, verb, "--name", self.name, *words)

    def kubectl(self, *words, node="n1", **options):
        """Runs kubectl against the API of one node and returns its output."""
        return self.run(ROOT / "tools/kubectl", "--kubeconfig", self.kubeconfig, "--cache-dir",
                        self.folder / "kubectl", "--context", f"{self.name}-{node}", *words, **options)

    def on_node(self, script, node="n1"):
        """Runs a shell script in the network and mount namespaces of a node. `ctr` works there."""
        return self.run("nsenter", "-t", str(self.nodes[node]["guard_pid"]), "-m", "-n", "sh", "-c", script)

    def in_network(self, function, node="n1"):
        """Calls a function in the network namespace of a node. Its sockets stay in that namespace."""
        def enter_and_call():
            with open(f"/run/netns/shoal-{self.name}-{node}") as namespace:
                assert ctypes.CDLL(None).setns(namespace.fileno(), 0) == 0
            return function()

        with ThreadPoolExecutor(1) as thread:
            return thread.submit(enter_and_call).result()

    def start_node(self, node):
        self.shoal("start", "--node", node)
        api = Api(self.nodes[node]["api"], self.api.tls)
        until(f"{node} ready", lambda: api.get("/readyz"))
        api.close()
        self.api.close()
        self.nodes = {each["name"]: each for each in json.loads(self.shoal("status", "-o", "json"))["nodes"]}

    def three_voters(self):
        """Waits until three nodes vote. Returns their names, that of the leader last."""
        def roles():
            items = self.api.get("/apis/shoal.dev/v1alpha1/raftstatuses")["items"]
            return sorted((item["status"].get("role", ""), item["metadata"]["name"]) for item in items)

        found = until("three voters", roles, lambda all: [role for role, _ in all] == ["Follower", "Follower", "Leader"])
        return [name for _, name in found]

    def create(self, manifest):
        """Creates a Pod, ConfigMap, Secret or Service in the namespace "default"."""
        return self.api.call("POST", f"{DEFAULT}/{manifest['kind'].lower()}s", manifest)

    def patch(self, path, patch):
        """`path` is the name of a pod, optionally followed by a subresource."""
        return self.api.call("PATCH", f"{PODS}/{path}", patch, "application/strategic-merge-patch+json")

    def delete_pods(self):
        self.api.call("DELETE", PODS)
        until("all pods deleted", lambda: self.api.get(PODS)["items"], lambda items: not items)

    def wait(self, name, accept):
        """Waits until accept(status) is true for a pod, and returns that status."""
        return until(f"pod {name}", lambda: self.api.get(f"{PODS}/{name}")["status"], accept)

    def wait_container(self, name, accept):
        """Like wait(), for the status of the pod's first container."""
        return self.wait(name, lambda status: accept(status["containerStatuses"][0]))["containerStatuses"][0]

    def wait_ready(self, name):
        self.wait(name, lambda status: is_ready({"status": status}))
        return self.api.get(f"{PODS}/{name}")

    def logs(self, name, query=""):
        return self.api.get(f"{PODS}/{name}/log?{query}")

    def wait_event(self, name, reason, text=""):
        def events():
            found = self.api.get(f"{DEFAULT}/events?fieldSelector=involvedObject.name%3D{name}")
            return [(each["reason"], each["message"]) for each in found["items"]]

        until(f"Event {reason}: {text}", events, lambda seen: any(r == reason and text in m for r, m in seen))

    def output(self, manifest):
        """Runs a pod once and returns the log of its container "app"."""
        name = self.create({**manifest, "spec": {**manifest["spec"], "restartPolicy": "Never"}})["metadata"]["name"]
        self.wait_container(name, lambda status: status["state"]["terminated"])
        return self.logs(name, "container=app")


def is_ready(pod_or_node):
    return any(each["type"] == "Ready" and each["status"] == "True"
               for each in pod_or_node["status"].get("conditions", []))
