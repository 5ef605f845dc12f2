"""The objects that several benchmarks create."""

import json

NAMESPACE = "/api/v1/namespaces/default"
MAPS, PODS = NAMESPACE + "/configmaps", NAMESPACE + "/pods"
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
JSON_HEADERS = ("Content-Type: application/json", "Accept: application/json")
WEB_SERVER = {
    "name": "web",
    "image": "example.com/web:1.0",
    "ports": [{"name": "http", "containerPort": 8080}],
    "env": [{"name": f"SETTING_{i}", "value": f"value-{i}"} for i in range(4)],
    "resources": {"requests": {"cpu": "100m", "memory": "64Mi"}, "limits": {"memory": "128Mi"}},
    "readinessProbe": {"httpGet": {"path": "/ready", "port": "http"}},
}
POD = json.dumps(
    {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"generateName": "web-", "labels": {"app": "web", "tier": "front"}},
        "spec": {"containers": [WEB_SERVER]},
    }
).encode()


def config_map(metadata):
    return json.dumps(
        {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": metadata,
            "data": {"value": "x" * 200},
        }
    ).encode()


def deployment(replicas):
    labels = {"app": "bench"}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "bench", "namespace": "default"},
        "spec": {
            "replicas": replicas,
            "selector": {"matchLabels": labels},
            "template": {
                "metadata": {"labels": labels},
                "spec": {"containers": [{"name": "main", "image": "bench"}]},
            },
        },
    }


def node_without_agent(name):
    return {
        "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
        "status": {
            "capacity": {"cpu": "32", "memory": "256Gi", "pods": "110"},
            "conditions": [{"type": "Ready", "status": "True"}],
        },
    }
