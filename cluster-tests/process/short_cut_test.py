"""Cuts a node off for some seconds. Only replaceable pods may be replaced
(docs/reference/failover.md)."""

import pathlib
import shutil
import subprocess
import tempfile

from harness import local_nodes
from harness.local_nodes import PODS

APPS = "/apis/apps/v1/namespaces/default"
STAYING = {"bare", "job", "stateful", "recreate"}


class ShortCut(local_nodes.LocalNodes):
    def template(self, name, **spec):
        """Returns a template for pods that prefer n3. Each pod logs its starts, hooks and SIGTERMs
        to its own file."""
        note = f">> {self.out}/$POD"
        script = f"trap 'sleep 3; echo term {note}; exit' TERM; echo start {note}; sleep 999 & wait"
        preferred = {
            "weight": 100,
            "preference": {
                "matchExpressions": [
                    {"key": "kubernetes.io/hostname", "operator": "In", "values": ["n3"]}
                ]
            },
        }
        return {
            "metadata": {"labels": {"app": name}},
            "spec": {
                "affinity": {
                    "nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [preferred]}
                },
                **spec,
                "volumes": [{"name": "out", "hostPath": {"path": str(self.out)}}],
                "containers": [
                    {
                        "name": "app",
                        "image": "host",
                        "command": ["sh", "-c", script],
                        "env": [
                            {
                                "name": "POD",
                                "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}},
                            }
                        ],
                        "volumeMounts": [{"name": "out", "mountPath": str(self.out)}],
                        "lifecycle": {
                            "preStop": {"exec": {"command": ["sh", "-c", f"echo hook {note}"]}}
                        },
                    }
                ],
            },
        }

    def create_workloads(self):
        link = self.links["n1"]
        for kind, name, more in (
            ("deployments", "web", {}),
            ("statefulsets", "stateful", {}),
            ("deployments", "recreate", {"strategy": {"type": "Recreate"}}),
        ):
            link.call(
                "POST",
                f"{APPS}/{kind}",
                {
                    "metadata": {"name": name},
                    "spec": {
                        "selector": {"matchLabels": {"app": name}},
                        "template": self.template(name),
                        **more,
                    },
                },
            )
        link.call(
            "POST",
            "/apis/batch/v1/namespaces/default/jobs",
            {
                "metadata": {"name": "job"},
                "spec": {
                    "backoffLimit": 0,
                    "template": self.template("job", restartPolicy="Never"),
                },
            },
        )
        bare = self.template("bare")
        bare["metadata"]["name"] = "bare"
        self.until("the pod is accepted", lambda: link.call("POST", PODS, bare))

    def pods(self):
        return {pod["metadata"]["name"]: pod for pod in self.links["n1"].get(PODS)["items"]}

    def ready_pods(self):
        return {
            name: pod
            for name, pod in self.pods().items()
            if any(
                each["type"] == "Ready" and each["status"] == "True"
                for each in pod["status"].get("conditions", [])
            )
        }

    def notes(self, pod):
        return (self.out / pod).read_text().split()

    def set_port(self, *words):
        subprocess.run(
            ["ip", "-n", f"shoal-{self.name}-switch", "link", "set", "p3", *words], check=True
        )

    def test_only_the_pod_of_the_replica_set_is_replaced_and_it_stops_gracefully(self):
        self.out = pathlib.Path(tempfile.mkdtemp(prefix="shoal-test-"))
        self.addCleanup(shutil.rmtree, self.out)
        self.up(3)
        self.until(
            "three nodes vote",
            lambda: [node["role"] for node in self.cluster.status().values()].count("Voter") == 2,
        )
        self.until("n3 is ready", lambda: self.is_ready("n3", at="n1"))
        self.create_workloads()
        self.until(
            "all pods are ready",
            lambda: len(self.ready_pods()) == len(list(self.out.iterdir())) == 5,
        )
        before = self.pods()
        self.assertEqual({"n3"}, {pod["spec"]["nodeName"] for pod in before.values()})
        (old,) = (
            name for name, pod in before.items() if pod["metadata"]["labels"]["app"] not in STAYING
        )

        self.set_port("nomaster")
        self.until(
            "the old pod is superseded", lambda: "deletionTimestamp" in self.pods()[old]["metadata"]
        )
        (replacement,) = self.ready_pods()
        # Delete the object, as would happen after a longer cut.
        self.links["n1"].call("DELETE", f"{PODS}/{old}?gracePeriodSeconds=0")
        self.set_port("master", "br0")

        self.until(
            "the old pod has had its grace period",
            lambda: self.notes(old) == ["start", "hook", "term"],
        )
        kept = set(before) - {old} | {replacement}
        self.until(
            "the other pods are ready", lambda: set(self.ready_pods()) == set(self.pods()) == kept
        )
        self.assertEqual(
            {name: ["start"] for name in kept}, {name: self.notes(name) for name in kept}
        )
        events = f"/api/v1/namespaces/default/events?fieldSelector=involvedObject.name%3D{old}"
        self.until(
            "the old pod has Events",
            lambda: (
                {"Replacing", "Superseded"}
                <= {event["reason"] for event in self.links["n1"].get(events)["items"]}
            ),
        )


if __name__ == "__main__":
    local_nodes.main()
