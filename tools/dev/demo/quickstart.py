"""The measured part of tools/quickstart: up, apply, ask, kill, measure. Everything is built
already."""

import argparse
import json
import os
import shutil
import subprocess
import sys

from harness.local_cluster import LocalCluster, output_of
from harness.programs import ROOT
from harness.waiting import until
from timeline import NO_ANSWER, PODS, Watcher, Writer, is_ready

NODES = 3
REPLICAS = 6
READY_TIMEOUT_S = 120
HEAL_TIMEOUT_S = 60
POLL_PAUSE_S = 0.1
VISITS = "http://web/api/visits"
ENDPOINT_SLICES = (
    "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
    "?labelSelector=kubernetes.io%2Fservice-name%3Dweb"
)


class StepFailed(AssertionError):
    """A step of the demonstration has failed. Failures in the package harness have the same
    base."""


def say(line):
    print(f"quickstart: {line}", file=sys.stderr, flush=True)


def run(*words):
    return output_of(subprocess.run(words, capture_output=True, text=True, check=False))


class Demonstration:
    """Six web servers that are programs of this machine."""

    runtime = "process"

    def __init__(self, name):
        self.cluster = LocalCluster(ROOT / "tools/shoal", name, NODES, self.runtime, private=False)

    def kubectl(self, *words):
        return run(ROOT / "tools/kubectl", "--kubeconfig", self.cluster.kubeconfig, *words)

    def start(self):
        print(self.cluster.up().messages, end="", file=sys.stderr)
        self.api = self.cluster.failover_client()

    def deploy(self):
        say("applying tools/dev/demo/web.yaml")
        self.kubectl("apply", "-f", ROOT / "tools/dev/demo/web.yaml")

    def visit(self, killed=None):
        """Checks the tiers behind the web servers. This application has none."""

    def ready_pods(self):
        return [pod for pod in self.api.get(PODS)["items"] if is_ready(pod)]

    def wait_ready(self):
        until(
            f"{REPLICAS} pods ready",
            lambda: len(self.ready_pods()),
            lambda count: count == REPLICAS,
            READY_TIMEOUT_S,
            POLL_PAUSE_S,
        )

    def endpoints(self):
        """Returns ADDRESS:PORT of each ready endpoint of the Service, by the UID of its pod."""
        if os.geteuid() != 0:
            # Without root, pods have loopback addresses, which cannot be endpoints.
            pods = self.ready_pods()
            return {pod["metadata"]["uid"]: pod["status"]["podIP"] + ":8080" for pod in pods}
        found = {}
        for piece in self.api.get(ENDPOINT_SLICES)["items"]:
            port = next(
                (port["port"] for port in piece.get("ports") or [] if port.get("port")), None
            )
            for endpoint in piece.get("endpoints") or []:
                if port and endpoint.get("conditions", {}).get("ready"):
                    found[endpoint["targetRef"]["uid"]] = f"{endpoint['addresses'][0]}:{port}"
        return found

    def served(self):
        """Returns the number of pods that answer a request from inside the cluster's network."""
        endpoints = self.endpoints()
        answered = self.cluster.shoal(
            "enter", "--", sys.executable, ROOT / "tools/dev/demo/ask.py", *endpoints.values()
        ).split()
        return sum(endpoint in answered for endpoint in endpoints.values())

    def wait_served(self):
        return until(
            f"answers from {REPLICAS} pods",
            self.served,
            lambda count: count == REPLICAS,
            HEAL_TIMEOUT_S,
            POLL_PAUSE_S,
        )

    def kill_leader(self):
        """Kills the leader's node and waits for the recovery. Returns its name, the time, the
        Writer and the Watcher."""
        leader = self.cluster.leader()["name"]
        known = {pod["metadata"]["uid"] for pod in self.api.get(PODS)["items"]}
        writer = Writer(self.cluster)
        writer.start()
        until("the first writes", lambda: len(writer.acknowledged) > 50, timeout_s=HEAL_TIMEOUT_S)
        watcher = Watcher(self.cluster, leader, REPLICAS, known)
        # Before the kill all six are ready, on the dying node too: the watcher starts after it.
        killed = json.loads(self.cluster.shoal("kill", "--node", leader, "-o", "json"))
        killed_at = killed["monotonic_ns"] / 1e9  # the clock time.monotonic() reads as well
        watcher.start()
        watcher.join(HEAL_TIMEOUT_S)
        writer.ended.set()
        watcher.ended.set()
        writer.join()
        return leader, killed_at, writer, watcher


class ThreeTiers(Demonstration):
    """The web servers, an API and redis, in containers."""

    runtime = "cri"
    visits = 0

    def deploy(self):
        say("building the images nginx and redis from Debian packages")
        images = self.cluster.folder / "images"
        run(ROOT / "tools/images", "--folder", images, "build", "nginx", "redis")
        say(
            "applying tools/dev/demo/three_tiers.yaml; redis avoids the leader, "
            "because its volume cannot move"
        )
        manifest, leader = ROOT / "tools/dev/demo/three_tiers.yaml", self.cluster.leader()["name"]
        self.kubectl("cordon", leader)
        self.kubectl("apply", "-f", manifest, "--selector", "app=redis")
        self.redis_node = self.wait_pod("redis-0", is_ready)["spec"]["nodeName"]
        self.kubectl("uncordon", leader)
        self.kubectl("apply", "-f", manifest)

    def wait_pod(self, name, accept):
        return until(
            f"the pod {name}",
            lambda: self.api.get(f"/api/v1/namespaces/default/pods/{name}"),
            accept,
            READY_TIMEOUT_S,
            POLL_PAUSE_S,
        )

    def visit(self, killed=None):
        if killed == self.redis_node:
            say(f"{killed} had become the leader and has the volume of redis; starting it again")
            self.cluster.shoal("start", "--node", killed)
        self.kubectl(
            "run",
            "visitor",
            "--image",
            "local.test/busybox:1",
            "--restart",
            "Never",
            "--",
            "sh",
            "-c",
            f"until timeout 5 wget -qO- {VISITS} 2>/dev/null; do sleep 0.2; done",
        )
        self.wait_pod("visitor", lambda pod: pod["status"]["phase"] == "Succeeded")
        answer = self.kubectl("logs", "visitor").strip().rpartition("\n")[2]
        self.kubectl("delete", "pod", "visitor")
        say(f"{VISITS} answers through nginx, the API and redis: {answer}")
        before, self.visits = self.visits, json.loads(answer)["visits"]
        if self.visits <= before:
            raise StepFailed(f"redis has lost its data: it had counted {before} visits before")


def choose_runtime():
    if os.geteuid() == 0 and shutil.which("containerd"):
        return "cri"
    say("containers need root and containerd; using --runtime process, without isolation")
    return "process"


def milliseconds(seconds):
    return None if seconds is None else round(seconds * 1000, 1)


def measure(demonstration):
    say(f"starting {NODES} nodes")
    demonstration.start()
    demonstration.deploy()
    demonstration.wait_ready()
    say(f"{REPLICAS} pods ready; {demonstration.wait_served()} of them answer")
    demonstration.visit()
    leader, killed_at, writer, watcher = demonstration.kill_leader()
    before, after = writer.outage(killed_at)
    seen = {step: at - killed_at for step, at in watcher.seen.items()}
    rows = [
        ("last write acknowledged", before),
        (f"{leader}, the leading node, killed", 0.0),
        ("first write acknowledged", after),
        (f"{leader} declared dead", seen.get("declared_dead")),
        ("first replacement bound", seen.get("replacement_bound")),
        (f"all {REPLICAS} ready again", seen.get("all_ready")),
    ]
    for what, at in rows:
        say(f"{'never' if at is None else f'{at * 1000:9.1f} ms':>12}  {what}")
    missing = [what for what, at in rows if at is None]
    if missing:
        raise StepFailed(f"did not happen within {HEAL_TIMEOUT_S} s: {'; '.join(missing)}")
    served = demonstration.wait_served()
    demonstration.wait_ready()
    demonstration.visit(killed=leader)
    return {
        "nodes": NODES,
        "pods_ready": len(demonstration.ready_pods()),
        "served": served,
        "killed": leader,
        "write_outage_ms": milliseconds(after - before),
        "declared_dead_ms": milliseconds(seen["declared_dead"]),
        "replacement_bound_ms": milliseconds(seen["replacement_bound"]),
        "all_ready_ms": milliseconds(seen["all_ready"]),
        "kubeconfig": demonstration.cluster.kubeconfig,
    }


def main():
    parser = argparse.ArgumentParser(prog="tools/quickstart")
    parser.add_argument("--name", default="quickstart", help=argparse.SUPPRESS)
    parser.add_argument(
        "--json", action="store_true", help="print the figures as one JSON object, last"
    )
    parser.add_argument("--runtime", choices=["cri", "process"])
    arguments = parser.parse_args()
    containers = (arguments.runtime or choose_runtime()) == "cri"
    try:
        figures = measure((ThreeTiers if containers else Demonstration)(arguments.name))
    except (AssertionError, subprocess.TimeoutExpired, KeyError, *NO_ANSWER) as error:
        say(f"failed: {error}")
        say(
            f"tools/shoal status --name {arguments.name} shows the cluster; "
            "tools/quickstart --stop removes it"
        )
        if containers:
            say("if this machine cannot run containers, try tools/quickstart --runtime process")
        return 1
    say("the cluster is up. Try:")
    for line in (
        f"export KUBECONFIG={figures['kubeconfig']}",
        "tools/kubectl get pods -o wide",
        f"tools/shoal tree --name {arguments.name}",
        "tools/quickstart --stop",
    ):
        say(f"  {line}")
    if arguments.json:
        print(json.dumps(figures))
    return 0


if __name__ == "__main__":
    sys.exit(main())
