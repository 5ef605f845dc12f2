"""metrics-server reads the kubelet API of all nodes, and feeds `kubectl top` and an autoscaler. It
runs on the leader's node."""

from addon_cluster import SLOW_S
from go_modules import Module
from harness.waiting import until

# Each pod uses its limit, which is four times the target.
BUSY = """
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec:
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - {name: loop, image: "local.test/busybox:1", command: [sh, -c, "while :; do :; done"],
          resources: {limits: {cpu: 40m}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: NAME}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: NAME}
  maxReplicas: 2
  metrics: [{type: Resource, resource: {name: cpu,
    target: {type: Utilization, averageUtilization: 25}}}]
"""
AUTOSCALERS = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers"
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"


def require_metrics_server(cluster, api_service):
    """Nodes can measure pods themselves. The checks prove something only if an APIService turns
    that off."""
    cluster.kubectl("apply", "--server-side", "-f", api_service)
    cluster.apply(BUSY.replace("NAME", "early"))
    until(
        "the autoscaler waits for metrics-server",
        lambda: cluster.api.get(f"{AUTOSCALERS}/early"),
        lambda found: any(
            "/apis/metrics.k8s.io/" in each["message"] for each in found["status"]["conditions"]
        ),
    )
    cluster.kubectl("delete", "deployment,hpa", "early")


def install(cluster):
    module = Module("sigs.k8s.io/metrics-server")
    cluster.add_image(
        "metrics-server/metrics-server",
        programs=[module.program("metrics-server", "/cmd/metrics-server")],
        tag=module.version,
        Entrypoint=["metrics-server"],
    )
    require_metrics_server(cluster, module.folder / "manifests/base/apiservice.yaml")
    cluster.apply_on(
        cluster.three_voters()[-1],
        cluster.kustomize(module.folder / "manifests/overlays/release"),
        "kube-system",
        "k8s-app=metrics-server",
    )


def check(cluster, word):
    cluster.apply(BUSY.replace("NAME", word))
    until(
        "the autoscaler has added a pod",
        lambda: cluster.api.get(f"{DEPLOYMENTS}/{word}"),
        lambda found: found["status"]["readyReplicas"] == 2,
        SLOW_S,
    )
    until(
        "metrics-server measures the live nodes",
        lambda: cluster.api.get("/apis/metrics.k8s.io/v1beta1/nodes")["items"],
        lambda items: sorted(each["metadata"]["name"] for each in items) == cluster.live,
    )
    assert f"{word}-" in (top := cluster.kubectl("top", "pods")), top
    cluster.kubectl("delete", "deployment,hpa", word)
