"""Deploys pods behind a Service and measures their failover when a node is killed. For tests and
benchmarks."""

import time

from harness.api import Api
from harness.containers import pod
from harness.waiting import until

SLICES = (
    "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=kubernetes.io/"
    "service-name%3Dweb"
)


def serving_nodes(api):
    """Returns the node of each ready endpoint."""
    return sorted(
        endpoint["nodeName"]
        for each in api.get(SLICES)["items"]
        for endpoint in each.get("endpoints") or []
        if endpoint["conditions"]["ready"]
    )


def deploy(cluster):
    """Returns when each node serves one pod, and therefore has the image."""
    labels = {"app": "web"}
    spread = {
        "maxSkew": 1,
        "topologyKey": "kubernetes.io/hostname",
        "whenUnsatisfiable": "DoNotSchedule",
        "nodeTaintsPolicy": "Honor",
        "labelSelector": {"matchLabels": labels},
    }
    template = {
        "metadata": {"labels": labels},
        "spec": pod("web", topologySpreadConstraints=[spread])["spec"],
    }
    cluster.api.call(
        "POST",
        "/apis/apps/v1/namespaces/default/deployments",
        {
            "metadata": {"name": "web"},
            "spec": {
                "replicas": len(cluster.nodes),
                "selector": {"matchLabels": labels},
                "template": template,
            },
        },
    )
    cluster.create(
        {
            "kind": "Service",
            "metadata": {"name": "web"},
            "spec": {"selector": labels, "ports": [{"port": 80}]},
        }
    )
    until(
        "a pod on each node",
        lambda: serving_nodes(cluster.api),
        lambda nodes: nodes == sorted(cluster.nodes),
    )


def kill(cluster, victim, observer):
    """Returns the seconds until the victim has no ready endpoints, and until all are replaced."""
    api = Api(cluster.nodes[observer]["api"], cluster.api.tls)
    assert victim in serving_nodes(api)
    began = time.monotonic()
    cluster.shoal("kill", "--node", victim)
    until("the endpoints gone", lambda: serving_nodes(api), lambda nodes: victim not in nodes)
    gone_s = time.monotonic() - began
    until(
        "the replacements ready",
        lambda: serving_nodes(api),
        lambda nodes: len(nodes) == len(cluster.nodes),
    )
    api.close()
    return {
        "endpoints_gone_s": round(gone_s, 1),
        "replacements_ready_s": round(time.monotonic() - began, 1),
    }
