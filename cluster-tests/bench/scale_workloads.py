"""The workloads of the benchmark `scale`."""

ZONE = "topology.kubernetes.io/zone"
WORKLOADS_PER_NAMESPACE = 12
SAMPLED = "sampled"  # the namespace whose pods are watched
SAMPLE_EVERY = 21  # no multiple of len(MIX), so that the sample contains each of its kinds
MIX = ["Deployment"] * 3 + ["StatefulSet", "Job"] + ["Deployment"] * 5
# The fields of the status that count created pods and ready pods.
COUNTERS = {
    "Deployment": ("replicas", "readyReplicas"),
    "StatefulSet": ("replicas", "readyReplicas"),
    "Job": ("active", "ready"),
    "DaemonSet": ("currentNumberScheduled", "numberReady"),
}


class Workload:
    def __init__(self, kind, number, pods):
        self.kind, self.pods = kind, pods
        self.name = f"{kind.lower()}-{number}"
        sampled = number % SAMPLE_EVERY == 1
        self.namespace = SAMPLED if sampled else f"scale-{number // WORKLOADS_PER_NAMESPACE}"
        self.version = "batch/v1" if kind == "Job" else "apps/v1"
        self.collection = f"/apis/{self.version}/namespaces/{self.namespace}/{kind.lower()}s"
        self.path = f"{self.collection}/{self.name}"

    def manifest(self, spread, affinity):
        labels = {"app": self.name}
        selector = {"matchLabels": labels}
        pod = {
            "containers": [
                {
                    "name": "main",
                    "image": "bench:1",
                    "resources": {"requests": {"cpu": "5m", "memory": "8Mi"}},
                }
            ]
        }
        if spread and self.kind != "DaemonSet":
            pod["topologySpreadConstraints"] = [
                {
                    "maxSkew": 1,
                    "topologyKey": ZONE,
                    "whenUnsatisfiable": "DoNotSchedule",
                    "labelSelector": selector,
                }
            ]
        if affinity and self.kind != "DaemonSet":
            near = {
                "topologyKey": ZONE,
                "namespaceSelector": {},
                "labelSelector": {"matchLabels": {"app": "daemonset-0"}},
            }
            apart = {"topologyKey": "kubernetes.io/hostname", "labelSelector": selector}
            pod["affinity"] = {
                "podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [near]},
                "podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [apart]},
            }
        spec = {"template": {"metadata": {"labels": labels}, "spec": pod}}
        if self.kind == "Job":
            pod["restartPolicy"] = "Never"
            spec["template"]["metadata"]["annotations"] = {
                "shoal.dev/simulated-exit-after-ms": "86400000"
            }
            spec.update(parallelism=self.pods, completions=self.pods, backoffLimit=self.pods)
        else:
            spec["selector"] = selector
        if self.kind in ("Deployment", "StatefulSet"):
            spec["replicas"] = self.pods
        if self.kind == "StatefulSet":
            spec.update(podManagementPolicy="Parallel", serviceName=self.name)
        return {
            "apiVersion": self.version,
            "kind": self.kind,
            "metadata": {"name": self.name},
            "spec": spec,
        }

    def service(self):
        return {
            "metadata": {"name": self.name},
            "spec": {"selector": {"app": self.name}, "ports": [{"port": 80}]},
        }

    def is_created(self, api):
        return api.get(self.path)["status"].get(COUNTERS[self.kind][0], 0) >= self.pods

    def is_ready(self, api):
        return api.get(self.path)["status"].get(COUNTERS[self.kind][1], 0) >= self.pods

    def is_rolled_out(self, api):
        found = api.get(self.path)
        status = found["status"]
        return (
            status["observedGeneration"] == found["metadata"]["generation"]
            and not status.get("terminatingReplicas")
            and all(
                status.get(field) == self.pods
                for field in ("replicas", "updatedReplicas", "readyReplicas")
            )
        )


def plan_workloads(nodes, pods, replicas):
    """One DaemonSet, and workloads of at most `replicas` pods for the rest."""
    workloads = [Workload("DaemonSet", 0, nodes)]
    for number, left in enumerate(range(pods - nodes, 0, -replicas), 1):
        workloads.append(Workload(MIX[number % len(MIX)], number, min(left, replicas)))
    return workloads
