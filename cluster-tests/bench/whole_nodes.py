"""Measures a whole node of shoal and one of Kubernetes, with real containers. Needs root.

Both nodes use the containerd, runc and CNI plugins of this machine, with the same chain of plugins.
The *orchestrator* is every process of a node apart from containerd, its shims and the pods. Its CPU
time includes that of the programs that it starts, such as nft and iptables."""

import contextlib
import pathlib
import time

from control_planes import NO_RATE_LIMIT, version_of
from cri_baseline import Baseline
from harness.api import Api
from harness.containers import BUSYBOX
from harness.kubernetes import KubernetesCluster
from harness.local_cluster import API_PORT, inside
from harness.measuring import measured_cluster, median
from harness.processes import Process
from harness.waiting import PATIENCE_S, until
from samples import DEPLOYMENTS, NAMESPACE, PODS

MANY_PODS, PROBE_PERIOD_S, PORT = 100, 5, 8080
SCRIPT = f"exec httpd -f -p {PORT} -h /etc"
PROBE = {"httpGet": {"path": "/hostname", "port": PORT}, "periodSeconds": PROBE_PERIOD_S}
# After a start, and after many pods, both systems have some work left, such as Events.
SETTLE_S = 10


class Node(contextlib.ExitStack):
    """A context with one node that has the image. Within it, this thread is in the network of the
    node, so no forwarder takes CPU time from either system."""

    def __enter__(self):
        try:
            network, address, tls = self.start()
            self.enter_context(inside(network))
            self.api = self.enter_context(contextlib.closing(Api(address, tls, PATIENCE_S)))
            self.deploy("pull", 1)
            self.remove_pods()
            time.sleep(SETTLE_S)
        except BaseException:
            self.close()
            raise
        return self

    def deploy(self, name, replicas, **container):
        """Creates a Deployment, and returns the seconds until its status says that it is ready."""
        labels = {"app": name}
        container.update(name="web", image=BUSYBOX, command=["sh", "-c", SCRIPT])
        pod = {"containers": [container], "terminationGracePeriodSeconds": 1}
        spec = {
            "replicas": replicas,
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod},
        }
        began = time.monotonic()
        self.api.call("POST", DEPLOYMENTS, {"metadata": {"name": name}, "spec": spec})
        for event in self.api.watch(f"{DEPLOYMENTS}?watch=1&fieldSelector=metadata.name%3D{name}"):
            if event["object"]["status"].get("readyReplicas") == replicas:
                return time.monotonic() - began
        raise AssertionError(f"{self.name} has ended the watch of the Deployment {name}")

    def add_service(self, name):
        spec = {"selector": {"app": name}, "ports": [{"port": PORT}]}
        self.api.call("POST", NAMESPACE + "/services", {"metadata": {"name": name}, "spec": spec})

    def remove_pods(self):
        self.api.call("DELETE", DEPLOYMENTS)
        until("no pod is left", lambda: not self.api.get(PODS)["items"], every_s=0.2)

    def total(self, read):
        """Sums up a figure over the processes of the orchestrator. It starts again if a helper has
        ended meanwhile, because the parent of that helper then has its CPU time."""
        while True:
            processes = self.orchestrator()
            with contextlib.suppress(OSError, StopIteration):
                return sum([read(process) for process in processes])

    def cpu_s(self):
        return self.total(Process.cpu_with_children_s)


class ShoalNode(Node):
    name = "shoal"

    def __init__(self, programs):
        super().__init__()
        self.programs = programs

    def start(self):
        self.cluster = self.enter_context(measured_cluster("bench-whole", 1, self.programs, "cri"))
        address = self.cluster.nodes["n1"]["address"]
        return self.cluster.network("n1"), f"https://{address}:{API_PORT}", self.cluster.tls

    def orchestrator(self):
        """The processes in the cgroup of the node's services, but not those of containerd."""
        cgroup = f"{self.cluster.nodes['n1']['cgroup']}/daemon/cgroup.procs"
        top = pathlib.Path("/sys/fs/cgroup")
        members = next(path for path in (top / cgroup, top / "pids" / cgroup) if path.exists())
        found = [Process(self.name, int(pid)) for pid in members.read_text().split()]
        return [process for process in found if not is_of_containerd(process)]

    def version(self):
        return f"shoal {version_of(f'{self.programs}/shoald')}"


def is_of_containerd(process):
    """The shell is the one that restarts containerd. A process that has ended is left out too: its
    parent has its CPU time."""
    try:
        return process.program() in ("containerd", "containerd-shim", "sh")
    except OSError:
        return True


class KubernetesNode(Node):
    name = "Kubernetes"

    def start(self):
        unlimited = ("kube-controller-manager", "kube-scheduler", "kubelet")
        flags = {"containerd": ["--log-level=warn"], **dict.fromkeys(unlimited, NO_RATE_LIMIT)}
        self.cluster = self.enter_context(KubernetesCluster(flags, volumes=0))
        return self.cluster.network, f"https://{self.cluster.api.host}", self.cluster.tls

    def orchestrator(self):
        return [each for each in self.cluster.servers() if each.name != "containerd"]

    def version(self):
        return f"Kubernetes {self.api.get('/version')['gitVersion'].removeprefix('v')}"


def one_pod_s(node, trials):
    seconds = []
    for trial in range(trials):
        # A kubelet looks at its containers once a second. The trials are spread over that second.
        time.sleep(1 + trial / trials)
        seconds.append(node.deploy(f"one-{trial}", 1))
    node.remove_pods()
    return median(seconds)


def measure(node, trials, idle_s):
    """Returns the figures of one node, by their name."""
    figures = {"one_pod": one_pod_s(node, trials)}
    node.add_service("many")
    time.sleep(1)
    before_s = node.cpu_s()
    figures["many_pods"] = node.deploy("many", MANY_PODS, readinessProbe=PROBE)
    figures["cpu"] = node.cpu_s() - before_s
    time.sleep(SETTLE_S)
    before_s = node.cpu_s()
    time.sleep(idle_s)
    figures["share"] = 100 * (node.cpu_s() - before_s) / idle_s
    figures["node_memory"] = node.total(Process.resident_mb)
    figures["ingress_memory"] = node.total(ingress_mb)
    return figures


def ingress_mb(process):
    return process.resident_mb() if process.program() == "haproxy" else 0


def measure_containerd_alone(programs, trials):
    """Returns the seconds in which the containers start without an orchestrator. These pods have no
    volumes, probes or status."""
    with (
        ShoalNode(programs) as node,
        contextlib.closing(Baseline(node.cluster, programs, BUSYBOX, SCRIPT)) as baseline,
    ):
        one_pod_ms = []
        for _ in range(trials):
            time.sleep(1)
            one_pod_ms += baseline.start(1)
        baseline.remove_all()
        time.sleep(1)
        many_pods_ms = max(baseline.start(MANY_PODS))
    return {"one_pod": median(one_pod_ms) / 1000, "many_pods": many_pods_ms / 1000}
