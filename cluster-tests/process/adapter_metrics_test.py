"""Autoscalers with custom, external and resource metrics, which an aggregated API server provides.

adapter_metrics_test.py SHOALD-BINARY SHOAL-BINARY
"""

import json
import ssl
import urllib.parse

from harness import group
from harness.webhook_server import make_certificate
from proxy_test import API_SERVICES, CORE, Echo, ProxyCase

AUTOSCALERS = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers"
SETS = "/apis/apps/v1/namespaces/default/statefulsets"
CUSTOM = "/apis/custom.metrics.k8s.io/v1beta2/namespaces/default"
EXTERNAL = "/apis/external.metrics.k8s.io/v1beta1/namespaces/default"
RESOURCE = "/apis/metrics.k8s.io/v1beta1/namespaces/default"
CONTAINERS = [
    {"name": "main", "usage": {"cpu": "1500000n", "memory": "50Ki"}},
    {"name": "side", "usage": {"cpu": "0", "memory": "10Ki"}},
]
ITEMS = {
    **{
        f"{RESOURCE}/pods?labelSelector=app={name}": [
            {"metadata": {"name": f"{name}-0"}, "window": "15s", "containers": CONTAINERS}
        ]
        for name in ("sum", "single")
    },
    f"{CUSTOM}/pods/*/load?metricLabelSelector=&labelSelector=app=pods": [
        {"describedObject": {"name": "pods-0"}, "value": "29500m"},
        {"describedObject": {"name": "other"}, "value": "1k"},
    ],
    f"{CUSTOM}/ingresses.networking.k8s.io/web/load?metricLabelSelector=": [
        {"describedObject": {"name": "web"}, "value": "20"}
    ],
    f"{EXTERNAL}/load?labelSelector=queue=mail": [{"value": "15"}, {"value": "20"}],
    f"{EXTERNAL}/idle?labelSelector=": [{"value": "0"}],
    f"{EXTERNAL}/garbage?labelSelector=": [{"value": "many"}],
}


class Adapter(Echo):
    def do_GET(self):
        items = ITEMS.get(urllib.parse.unquote(self.path))
        allowed = (
            self.headers["X-Remote-User"]
            == "system:serviceaccount:kube-system:horizontal-pod-autoscaler"
        )
        body = json.dumps({"items": items}).encode()
        self.send_response(200 if items and allowed else 404)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class AdapterMetrics(ProxyCase):
    def create(self, collection, name, **spec):
        self.client.call("POST", collection, {"metadata": {"name": name}, "spec": spec})

    def autoscale(self, name, kind, spec=None, /, **source):
        labels = {"app": name}
        self.create(
            SETS,
            name,
            selector={"matchLabels": labels},
            template={
                "metadata": {"labels": labels},
                "spec": {"containers": [{"name": "main", "image": "none"}]},
            },
        )
        self.create(
            AUTOSCALERS,
            name,
            maxReplicas=9,
            scaleTargetRef={"apiVersion": "apps/v1", "kind": "StatefulSet", "name": name},
            metrics=[
                {
                    "type": kind,
                    kind[0].lower() + kind[1:]: source
                    if "name" in source
                    else {
                        "metric": {"name": "load"},
                        "target": {"type": "AverageValue", "averageValue": "10"},
                        **source,
                    },
                }
            ],
            **(spec or {}),
        )

    def test_each_type_of_metric(self):
        key, certificate = make_certificate(self.folder)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, key)
        service = {
            "namespace": "default",
            "name": "adapter",
            "port": self.serve("127.0.0.1", tls, Adapter),
        }
        self.create(f"{CORE}/services", "adapter", type="ExternalName", externalName="localhost")
        for name, version in (path.split("/")[2:4] for path in (CUSTOM, EXTERNAL, RESOURCE)):
            self.create(
                API_SERVICES,
                f"{version}.{name}",
                group=name,
                version=version,
                service=service,
                groupPriorityMinimum=10,
                versionPriority=10,
                insecureSkipTLSVerify=True,
            )
        self.autoscale("pods", "Pods")
        self.autoscale(
            "object",
            "Object",
            target={"type": "Value", "value": "10"},
            describedObject={
                "apiVersion": "networking.k8s.io/v1",
                "kind": "Ingress",
                "name": "web",
            },
        )
        self.autoscale(
            "external",
            "External",
            metric={"name": "load", "selector": {"matchLabels": {"queue": "mail"}}},
        )
        self.autoscale(
            "idle",
            "External",
            {"minReplicas": 0, "behavior": {"scaleDown": {"stabilizationWindowSeconds": 0}}},
            metric={"name": "idle"},
        )
        memory = {"name": "memory", "target": {"type": "AverageValue", "averageValue": "20Ki"}}
        self.autoscale("sum", "Resource", **memory)
        self.autoscale(
            "single",
            "ContainerResource",
            container="side",
            **{**memory, "target": {"type": "AverageValue", "averageValue": "5Ki"}},
        )
        self.autoscale("garbage", "External", metric={"name": "garbage"})
        self.autoscale("injected", "External", metric={"name": "a b\r\nX-Remote-User: admin"})
        self.autoscale("wasteful", "External")
        self.patch(
            f"{AUTOSCALERS}/wasteful",
            {
                "spec": {
                    "metrics": [
                        {
                            "type": "External",
                            "external": {
                                "metric": {"name": f"m{number}"},
                                "target": {"type": "Value", "value": "1"},
                            },
                        }
                        for number in range(256)
                    ]
                }
            },
        )
        self.autoscale("youngest", "External", metric={"name": "one-too-many"})
        for text in (
            "more than 256 metrics",
            "New size: 3; reason: pods metric load",
            "New size: 2; reason: Ingress metric load",
            "New size: 4; reason: external metric load",
            "returned an invalid value",
            "New size: 0",
            "New size: 3; reason: memory resource",
            "New size: 2; reason: memory container resource",
            "/a%20b%0D%0AX-Remote-User%3A%20admin?labelSelector=: status 404",
        ):
            self.until(text, lambda: text in str(self.client.get(f"{CORE}/events")))
        self.assertEqual(self.client.get(f"{SETS}/external")["spec"]["replicas"], 4)
        conditions = self.client.get(f"{AUTOSCALERS}/idle")["status"]["conditions"]
        self.assertIn(
            ("ScaledToZero", "True"), [(one["type"], one["status"]) for one in conditions]
        )


if __name__ == "__main__":
    group.main()
