"""A lease-bound pod never runs twice, whatever happens to its node.

    fencing_test.py SHOAL-BINARY [Fencing | FencingWithContainerd]

Each fault hits a node of its own, all at the same time. Every node runs a StatefulSet whose pod writes its uid into a
file of this machine, again and again. If two pods ran at the same time, their uids would alternate.
"""
import itertools
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

from fault_effects import FAULTS, inject
from harness import api, local_nodes
from harness.local_nodes import PODS
from harness.processes import process_runs

SETS = "/apis/apps/v1/namespaces/default/statefulsets"
ANNOTATION = "shoal.dev/lease-bound"
IMAGE = "local.test/busybox:1"
MERGE = "application/merge-patch+json"
# n1 to n3 have replicas; the others are workers. The pods of n1 and n2 must survive.
FENCED = {"cut": "n7", "stopped": "n4", "stopped-with-guard": "n5", "killed-with-guard": "n6",
          "frozen": "n3"}
SURVIVORS = {"restarted": "n1", "new-guard": "n2"}


class Fencing(local_nodes.LocalNodes):
    def create_set(self, name, node, annotations=None, **spec):
        script = f"while :; do echo $POD >> /out/{name}; sleep 0.1; done"
        preferred = {"weight": 100, "preference": {"matchExpressions": [
            {"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}]}}
        self.links["n1"].call("POST", SETS, {"metadata": {"name": name}, "spec": {
            "selector": {"matchLabels": {"app": name}},
            "template": {"metadata": {"labels": {"app": name}, "annotations": annotations or {}}, "spec": {
                "affinity": {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [preferred]}},
                "volumes": [{"name": "out", "hostPath": {"path": str(self.out)}}], **spec,
                "containers": [{"name": "app", "image": IMAGE, "command": ["sh", "-c", script],
                                "env": [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.uid"}}}],
                                "volumeMounts": [{"name": "out", "mountPath": "/out"}]}]}}}})

    def runs(self, name):
        """Returns the length of each run of consecutive lines from the same pod."""
        file = self.out / name
        return [len(list(lines)) for _, lines in itertools.groupby(file.read_text().split() if file.exists() else [])]

    def pod(self, name):
        return self.until(f"{name} is read", lambda: self.links["n1"].get(f"{PODS}/{name}-0"))

    def restarts(self, name):
        return self.pod(name)["status"]["containerStatuses"][0]["restartCount"]

    def set_port(self, node, state):
        subprocess.run(["ip", "-n", f"shoal-{self.name}-switch", "link", "set", f"p{node[1:]}", state], check=True)

    def start_pods(self):
        self.out = pathlib.Path(tempfile.mkdtemp(prefix="shoal-test-"))
        self.addCleanup(shutil.rmtree, self.out)
        self.up(7, ["--lease-bound-statefulsets"], ["--workers", 4])
        self.until("three nodes vote", lambda: [node["role"] for node in self.cluster.status().values()].count("Voter") == 2)
        for node in self.links:
            self.until(f"{node} is ready", lambda: self.is_ready(node, at="n1"))
        for name, node in {**FENCED, **SURVIVORS}.items():
            self.create_set(name, node)
        self.create_set("unfenced", "n7", {ANNOTATION: "false"})
        self.create_set("staying", "n7", {ANNOTATION: "true"}, tolerations=[{"operator": "Exists"}])
        for name, node in {**FENCED, **SURVIVORS, "unfenced": "n7", "staying": "n7"}.items():
            self.until(f"{name} runs", lambda: self.runs(name))
            self.assertEqual(self.pod(name)["spec"]["nodeName"], node)

    def check_annotation_is_validated(self):
        for path, value in (("cut-0", None), ("unfenced-0", "true")):
            with self.assertRaisesRegex(api.Refused, "cannot be changed"):
                self.links["n1"].call("PATCH", f"{PODS}/{path}", {"metadata": {"annotations": {ANNOTATION: value}}}, MERGE)
        with self.assertRaisesRegex(api.Refused, "lease-bound must be"):
            self.links["n1"].call("POST", PODS, {"metadata": {"name": "wrong", "annotations": {ANNOTATION: "yes"}},
                                                 "spec": {"containers": [{"name": "app", "image": IMAGE}]}})

    def test_pods_never_run_twice(self):
        self.start_pods()
        self.check_annotation_is_validated()
        nodes = self.cluster.status()
        self.assertTrue(all(node["pid"] and node["guard_pid"] for node in nodes.values()), nodes)
        for node, which in (("n1", "pid"), ("n2", "guard_pid")):
            starts = self.log(node).count("event=serving")
            os.kill(nodes[node][which], signal.SIGKILL)
            self.until(f"{node} has restarted", lambda: self.log(node).count("event=serving") > starts)
            # Otherwise the next fault would cost the quorum.
            self.until(f"{node} has caught up", lambda: self.is_ready(node, at=node))
        replaced = self.cluster.status()["n2"]
        self.assertEqual((replaced["state"], replaced["guard_pid"]), ("running", nodes["n2"]["pid"]))
        killed = [nodes["n6"]["guard_pid"], nodes["n6"]["pid"]]
        stopped = [nodes["n5"]["guard_pid"], nodes["n5"]["pid"], nodes["n4"]["pid"]]
        self.set_port("n7", "down")
        self.set_port("n4", "down")  # the guard may take the stopped shoald for a busy loop and restart it
        inject(self.links["n3"], "freeze", type="FreezePod", node="n3", pod={"name": "frozen-0"}, duration="1h")
        inject(self.links["n3"], "cut", type="CutLink", node="n3", duration="1h")
        for pid in stopped + killed:
            os.kill(pid, signal.SIGSTOP)
        for pid in killed:
            os.kill(pid, signal.SIGKILL)
        for name in FENCED:
            self.until(f"{name} is replaced", lambda: sum(self.runs(name)[1:]) >= 5)
        self.assertNotIn("deletionTimestamp", self.pod("unfenced")["metadata"])
        self.assertEqual(len(self.runs("unfenced")), 1, "a pod without a lease is not replaced")
        self.links["n1"].call("DELETE", f"{PODS}/unfenced-0?gracePeriodSeconds=0")
        self.until("a pod that is deleted by force runs twice", lambda: len(self.runs("unfenced")) > 2)

        written = self.runs("staying")
        for fault in ("freeze", "cut"):  # the old pod must not write when it is thawed
            self.links["n3"].call("DELETE", f"{FAULTS}/{fault}")
        self.set_port("n7", "up")
        self.set_port("n4", "up")
        for pid in filter(process_runs, stopped):
            os.kill(pid, signal.SIGCONT)
        self.cluster.shoal("kill", "--node", "n6")  # `shoal start` expects that containerd has ended too
        self.cluster.shoal("start", "--node", "n6")
        for node in FENCED.values():
            self.until(f"{node} is back", lambda: self.is_ready(node, at=node))
        self.until("a pod that was not replaced starts again",
                   lambda: self.restarts("staying") > 0 and self.runs("staying") > written)
        for name in FENCED:
            self.assertEqual(len(self.runs(name)), 2, name)
        for name in SURVIVORS:
            self.assertEqual((len(self.runs(name)), self.restarts(name)), (1, 0), name)


class FencingWithContainerd(Fencing):
    runtime = "cri"


if __name__ == "__main__":
    local_nodes.main()
