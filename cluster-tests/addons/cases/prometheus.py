"""Prometheus discovers and scrapes the API, the kubelet API, kube-state-metrics and annotated pods.

kube-state-metrics runs on the leader's node, so Prometheus has to find its replacement.
"""

import json
from urllib.parse import urlencode

from addon_cluster import SLOW_S, conda_program
from go_modules import Module
from harness.waiting import until

ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"
WITH_TOKEN = {
    "scheme": "https",
    "tls_config": {"ca_file": f"{ACCOUNT}/ca.crt"},
    "authorization": {"credentials_file": f"{ACCOUNT}/token"},
}
KUBELET_PATHS = {
    "kubelet": "/metrics",
    "cadvisor": "/metrics/cadvisor",
    "resource": "/metrics/resource",
    "probes": "/metrics/probes",
}


def job(name, role, keep=None, **fields):
    """`keep` maps labels of the discovery to the values that a target must have."""
    rules = [
        {"action": "keep", "source_labels": [f"__meta_kubernetes_{label}"], "regex": value}
        for label, value in (keep or {}).items()
    ]
    return {
        "job_name": name,
        "kubernetes_sd_configs": [{"role": role}],
        "relabel_configs": rules,
        **fields,
    }


CONFIG = {
    "global": {"scrape_interval": "10s", "scrape_timeout": "10s"},
    "scrape_configs": [
        job("apiserver", "endpoints", {"service_name": "kubernetes"}, **WITH_TOKEN),
        *(
            job(name, "node", metrics_path=path, **WITH_TOKEN)
            for name, path in KUBELET_PATHS.items()
        ),
        job(
            "kube-state-metrics",
            "endpoints",
            {"service_name": "kube-state-metrics", "endpoint_ready": "true"},
        ),
        job("pods", "pod", {"pod_annotation_prometheus_io_scrape": "true", "pod_ready": "true"}),
    ],
}

MANIFESTS = """
{apiVersion: v1, kind: ServiceAccount, metadata: {name: prometheus, namespace: monitoring}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: prometheus}
rules:
- {apiGroups: [""], resources: [nodes, services, endpoints, pods], verbs: [list, watch]}
- {apiGroups: [""], resources: [nodes/metrics], verbs: [get]}
- {nonResourceURLs: [/metrics], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: prometheus}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: prometheus}
subjects: [{kind: ServiceAccount, name: prometheus, namespace: monitoring}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: prometheus, namespace: monitoring}
spec:
  selector: {matchLabels: {app: prometheus}}
  template:
    metadata: {labels: {app: prometheus}}
    spec:
      serviceAccountName: prometheus
      securityContext: {runAsUser: 65534, runAsNonRoot: true, fsGroup: 65534}
      containers:
      - name: prometheus
        image: local.test/prometheus:1
        command: [prometheus, --config.file=/config/prometheus.yml, --storage.tsdb.path=/data]
        readinessProbe: {httpGet: {path: /-/ready, port: 9090}, periodSeconds: 2,
          timeoutSeconds: 10}
        volumeMounts: [{name: config, mountPath: /config}, {name: data, mountPath: /data}]
      volumes: [{name: config, configMap: {name: prometheus}}]
  volumeClaimTemplates: [{metadata: {name: data},
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
"""

EXPORTER = """
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: NAME}
spec:
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}, annotations: {prometheus.io/scrape: "true"}}
    spec:
      containers:
      - {name: NAME, image: "local.test/busybox:1",
          command: [sh, -c, "echo exported_NAME 1 > /tmp/metrics; exec httpd -f -h /tmp"],
         ports: [{containerPort: 80}], readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 2}}
"""
QUERY = "/api/v1/namespaces/monitoring/pods/prometheus-0:9090/proxy/api/v1/query?"


def install(cluster):
    follower, _, leader = cluster.three_voters()
    module = Module("k8s.io/kube-state-metrics/v2")
    cluster.add_image(
        "kube-state-metrics/kube-state-metrics",
        programs=[module.program("kube-state-metrics")],
        tag=module.version,
        Entrypoint=["kube-state-metrics"],
    )
    cluster.apply_on(
        leader,
        cluster.kustomize(module.folder / "examples/standard"),
        "kube-system",
        "app.kubernetes.io/name=kube-state-metrics",
    )
    cluster.add_image("prometheus", programs=[conda_program("prometheus=2.34.0", "prometheus")])
    cluster.kubectl("create", "namespace", "monitoring")
    cluster.kubectl(
        "create",
        "configmap",
        "-n",
        "monitoring",
        "prometheus",
        f"--from-literal=prometheus.yml={json.dumps(CONFIG)}",
    )
    cluster.apply_on(follower, MANIFESTS, "monitoring", "app=prometheus")
    cluster.ready_pod("monitoring", "app=prometheus")


def expect(cluster, query, label, wanted):
    """Waits until the result of a query, by the values of one label, is as wanted."""

    def result():
        series = cluster.api.get(QUERY + urlencode({"query": query}))["data"]["result"]
        return {each["metric"].get(label): float(each["value"][1]) for each in series}

    until(f"{query} is {wanted}", result, lambda found: found == wanted, SLOW_S)


def check(cluster, word):
    cluster.apply(EXPORTER.replace("NAME", word))
    live, dead = len(cluster.live), set(cluster.nodes) - set(cluster.live)
    exporters = len(cluster.api.get("/apis/apps/v1/namespaces/default/daemonsets")["items"])
    expect(
        cluster,
        "sum by (job) (up)",
        "job",
        {
            "apiserver": live,
            **dict.fromkeys(KUBELET_PATHS, live),
            "kube-state-metrics": 2,
            "pods": exporters * live,
        },
    )
    expect(
        cluster,
        "count by (instance) (up == 0)",
        "instance",
        dict.fromkeys(dead, len(KUBELET_PATHS)),
    )
    expect(cluster, f"sum by (job) (exported_{word})", "job", {"pods": live})
    expect(
        cluster,
        f'count by (job) (container_memory_working_set_bytes{{container="{word}"}} > 0)',
        "job",
        {"cadvisor": live, "resource": live},
    )
    expect(
        cluster,
        f'count by (job) (prober_probe_total{{container="{word}", result="successful"}} > 0)',
        "job",
        {"probes": live},
    )
    expect(
        cluster,
        f'kube_daemonset_status_number_ready{{daemonset="{word}"}}',
        "daemonset",
        {word: live},
    )
    expect(
        cluster,
        'kube_node_status_condition{condition="Ready", status="true"}',
        "node",
        {node: node not in dead for node in cluster.nodes},
    )
    # kube-state-metrics can watch every resource that it has asked for.
    expect(
        cluster,
        '{__name__=~"kube_state_metrics_(list|watch)_total"} '
        'unless on (resource) kube_state_metrics_watch_total{result="success"}',
        "resource",
        {},
    )
