"""A lease-bound pod never runs twice, whatever happens to its node.

    fencing_test.py SHOAL-BINARY [Fencing | FencingWithContainerd]

Each fault hits a node of its own, all at the same time. Every node runs a StatefulSet whose pod
writes its uid into a file of this machine, again and again. If two pods ran at the same time, their
uids would alternate.
"""

import itertools
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import time

from fault_effects import FAULTS, inject
from harness import api, local_nodes
from harness.local_nodes import PODS
from harness.processes import process_runs

SETS = "/apis/apps/v1/namespaces/default/statefulsets"
ANNOTATION = "shoal.dev/lease-bound"
IMAGE = "local.test/busybox:1"
MERGE = "application/merge-patch+json"
# n1 to n3 have replicas; the others are workers. The pods of n1 and n2 must survive.
FENCED = {
    "cut": "n7",
    "stopped": "n4",
    "stopped-with-guard": "n5",
    "killed-with-guard": "n6",
    "frozen": "n3",
}
SURVIVORS = {"restarted": "n1", "new-guard": "n2"}
QUICK_RESTART_S = 3  # a lease lasts 5 s, and is renewed twice a second


class Fencing(local_nodes.LocalNodes):
    def create_set(self, name, node, annotations=None, **spec):
        script = f"while :; do echo $POD >> /out/{name}; sleep 0.1; done"
        preferred = {
            "weight": 100,
            "preference": {
                "matchExpressions": [
                    {"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}
                ]
            },
        }
        self.links["n1"].call(
            "POST",
            SETS,
            {
                "metadata": {"name": name},
                "spec": {
                    "selector": {"matchLabels": {"app": name}},
                    "template": {
                        "metadata": {"labels": {"app": name}, "annotations": annotations or {}},
                        "spec": {
                            "affinity": {
                                "nodeAffinity": {
                                    "preferredDuringSchedulingIgnoredDuringExecution": [preferred]
                                }
                            },
                            "volumes": [{"name": "out", "hostPath": {"path": str(self.out)}}],
                            **spec,
                            "containers": [
                                {
                                    "name": "app",
                                    "image": IMAGE,
                                    "command": ["sh", "-c", script],
                                    "env": [
                                        {
                                            "name": "POD",
                                            "valueFrom": {
                                                "fieldRef": {"fieldPath": "metadata.uid"}
                                            },
                                        }
                                    ],
                                    "volumeMounts": [{"name": "out", "mountPath": "/out"}],
                                }
                            ],
                        },
                    },
                },
            },
        )

    def runs(self, name):
        """Returns the uid and the length of each run of consecutive lines from the same pod."""
        file = self.out / name
        lines = (
            file.read_text().split("\n")[:-1] if file.exists() else []
        )  # the last line may be incomplete
        return [(uid, len(list(same))) for uid, same in itertools.groupby(lines)]

    def writers(self, name):
        return [uid for uid, _ in self.runs(name)]

    def pod(self, name):
        return self.until(f"{name} is read", lambda: self.links["n1"].get(f"{PODS}/{name}-0"))

    def incarnation(self, name):
        """Returns the uid of the pod and its number of restarts."""
        pod = self.links["n1"].get(f"{PODS}/{name}-0")
        return pod["metadata"]["uid"], pod["status"]["containerStatuses"][0]["restartCount"]

    def await_pods(self):
        """Waits until each pod writes on its node, and returns their incarnations.

        On a busy machine, a node can be late without any fault. The scheduler then avoids it, or
        its leases expire."""

        def incarnations():
            found = {}
            for name, node in {**FENCED, **SURVIVORS, "unfenced": "n7", "staying": "n7"}.items():
                pod = self.links["n1"].get(f"{PODS}/{name}-0")
                if pod["spec"]["nodeName"] != node:
                    if self.is_ready(node, at="n1") and "deletionTimestamp" not in pod["metadata"]:
                        self.links["n1"].call("DELETE", f"{PODS}/{name}-0?gracePeriodSeconds=1")
                    return None
                found[name] = self.incarnation(name)
                is_running = "running" in pod["status"]["containerStatuses"][0]["state"]
                if (
                    not is_running
                    or "deletionTimestamp" in pod["metadata"]
                    or self.writers(name)[-1] != found[name][0]
                ):
                    return None
            return found

        return self.until("each pod runs on its node", incarnations)

    def survives_restart(self, name, which):
        """Kills a process of the pod's node. Returns False if the restart took so long that the
        lease may have expired."""
        node = SURVIVORS[name]
        before = self.await_pods()[name]
        old = self.cluster.status()[node]
        starts, began = self.log(node).count("event=serving"), time.monotonic()
        self.assertTrue(old[which], old)
        os.kill(old[which], signal.SIGKILL)
        self.until(f"{node} has restarted", lambda: self.log(node).count("event=serving") > starts)
        # Otherwise the next fault would cost the quorum.
        self.until(f"{node} has caught up", lambda: self.is_ready(node, at=node))
        was_quick = time.monotonic() - began < QUICK_RESTART_S
        if which == "guard_pid":
            replaced = self.cluster.status()[node]
            self.assertEqual((replaced["state"], replaced["guard_pid"]), ("running", old["pid"]))
        length = self.runs(name)[-1][1]
        # 50 lines take as long as a lease; after a quick restart, the end of the test checks that
        if not was_quick:
            self.until(
                f"{name} goes on",
                lambda: self.runs(name)[-1][1] > length + 50 or self.incarnation(name) != before,
            )
        survived = self.until(f"{name} is read", lambda: self.incarnation(name)) == before
        self.assertTrue(survived or not was_quick, f"{name} did not survive a quick restart")
        return survived

    def set_port(self, node, state):
        subprocess.run(
            ["ip", "-n", f"shoal-{self.name}-switch", "link", "set", f"p{node[1:]}", state],
            check=True,
        )

    def start_pods(self):
        self.out = pathlib.Path(tempfile.mkdtemp(prefix="shoal-test-"))
        self.addCleanup(shutil.rmtree, self.out)
        self.up(7, ["--lease-bound-statefulsets"], ["--workers", 4])
        self.until(
            "three nodes vote",
            lambda: [node["role"] for node in self.cluster.status().values()].count("Voter") == 2,
        )
        for node in self.links:
            self.until(f"{node} is ready", lambda: self.is_ready(node, at="n1"))
        for name, node in {**FENCED, **SURVIVORS}.items():
            self.create_set(name, node)
        self.create_set("unfenced", "n7", {ANNOTATION: "false"})
        self.create_set("staying", "n7", {ANNOTATION: "true"}, tolerations=[{"operator": "Exists"}])
        self.await_pods()

    def check_annotation_is_validated(self):
        for path, value in (("cut-0", None), ("unfenced-0", "true")):
            with self.assertRaisesRegex(api.Refused, "cannot be changed"):
                self.links["n1"].call(
                    "PATCH",
                    f"{PODS}/{path}",
                    {"metadata": {"annotations": {ANNOTATION: value}}},
                    MERGE,
                )
        with self.assertRaisesRegex(api.Refused, "lease-bound must be"):
            self.links["n1"].call(
                "POST",
                PODS,
                {
                    "metadata": {"name": "wrong", "annotations": {ANNOTATION: "yes"}},
                    "spec": {"containers": [{"name": "app", "image": IMAGE}]},
                },
            )

    def test_pods_never_run_twice(self):
        self.start_pods()
        self.check_annotation_is_validated()
        for name, which in (("restarted", "pid"), ("new-guard", "guard_pid")):
            self.until(f"{name} survives a restart", lambda: self.survives_restart(name, which))
        before = self.await_pods()
        nodes = self.cluster.status()
        self.assertTrue(all(node["pid"] and node["guard_pid"] for node in nodes.values()), nodes)
        killed = [nodes["n6"]["guard_pid"], nodes["n6"]["pid"]]
        stopped = [nodes["n5"]["guard_pid"], nodes["n5"]["pid"], nodes["n4"]["pid"]]
        self.set_port("n7", "down")
        self.set_port(
            "n4", "down"
        )  # the guard may take the stopped shoald for a busy loop and restart it
        inject(
            self.links["n3"],
            "freeze",
            type="FreezePod",
            node="n3",
            pod={"name": "frozen-0"},
            duration="1h",
        )
        inject(self.links["n3"], "cut", type="CutLink", node="n3", duration="1h")
        for pid in stopped + killed:
            os.kill(pid, signal.SIGSTOP)
        for pid in killed:
            os.kill(pid, signal.SIGKILL)
        for name in FENCED:
            self.until(
                f"{name} is replaced",
                lambda: self.writers(name)[-1] != before[name][0] and self.runs(name)[-1][1] >= 5,
            )
        self.assertNotIn("deletionTimestamp", self.pod("unfenced")["metadata"])
        self.assertEqual(
            self.writers("unfenced")[-1],
            before["unfenced"][0],
            "a pod without a lease is not replaced",
        )
        self.links["n1"].call("DELETE", f"{PODS}/unfenced-0?gracePeriodSeconds=0")
        self.until(
            "a pod that is deleted by force runs twice",
            lambda: self.writers("unfenced").count(before["unfenced"][0]) > 1,
        )

        written = self.runs("staying")[-1][1]
        for fault in ("freeze", "cut"):  # the old pod must not write when it is thawed
            self.links["n3"].call("DELETE", f"{FAULTS}/{fault}")
        self.set_port("n7", "up")
        self.set_port("n4", "up")
        for pid in filter(process_runs, stopped):
            os.kill(pid, signal.SIGCONT)
        self.cluster.shoal(
            "kill", "--node", "n6"
        )  # `shoal start` expects that containerd has ended too
        self.cluster.shoal("start", "--node", "n6")
        for node in FENCED.values():
            self.until(f"{node} is back", lambda: self.is_ready(node, at=node))
        self.until(
            "a pod that was not replaced starts again",
            lambda: (
                self.incarnation("staying")[1] > before["staying"][1]
                and self.runs("staying")[-1][1] > written
            ),
        )
        for name in (*FENCED, *SURVIVORS):
            writers = self.writers(name)
            self.assertEqual(
                len(writers), len(set(writers)), f"two pods of {name} ran at the same time"
            )
        for name in SURVIVORS:
            self.assertEqual(
                self.until(f"{name} is read", lambda: self.incarnation(name)), before[name], name
            )


class FencingWithContainerd(Fencing):
    runtime = "cri"


if __name__ == "__main__":
    local_nodes.main()
