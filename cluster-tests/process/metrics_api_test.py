"""metrics.k8s.io and the kubelet API, with pods whose usage the simulated runtime takes from
annotations.

metrics_api_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import http.client
import re
import socket
import ssl

from harness import group
from harness.shoald_node import free_port
from harness.waiting import until
from proxy_test import API_SERVICES, CORE, ProxyCase

RBAC = "/apis/rbac.authorization.k8s.io/v1"
METRICS = "/apis/metrics.k8s.io/v1beta1"


class MetricsApi(ProxyCase):
    def await_top(self, pattern, *words):
        self.until(
            pattern,
            lambda: re.fullmatch(pattern, self.kubectl("n1", "top", *words, "--no-headers")),
        )

    def port_of(self, node):
        status = until(
            node,
            lambda: (
                (found := self.client.get(f"/api/v1/nodes/{node}")["status"]).get("addresses")
                and found
            ),
        )
        return status["daemonEndpoints"]["kubeletEndpoint"]["Port"]

    def test_top_shows_the_pods_of_another_node(self):
        self.grow(2)
        for name, amount in ("small", "150"), ("large", "400"):
            self.until(
                "the pod is created",
                lambda: self.client.call(
                    "POST",
                    CORE + "/pods",
                    {
                        "metadata": {
                            "name": name,
                            "labels": {"size": name},
                            "annotations": {
                                "shoal.dev/simulated-cpu-milli": amount,
                                "shoal.dev/simulated-memory-mib": amount,
                            },
                        },
                        "spec": {
                            "nodeName": "n2",
                            "containers": [{"name": "main", "image": "none"}],
                        },
                    },
                ),
            )
        self.await_top(r"n2 +5\d\dm +\d+% +550Mi.*\n", "node", "n2")
        self.await_top(r"small +main +1\d\dm +150Mi *\n", "pod", "--containers", "-l", "size=small")
        self.assertEqual(self.client.get(METRICS + "/namespaces/kube-system/pods")["items"], [])

    def test_the_kubelet_api_of_another_node(self):
        self.grow(2, "--simulated-nodes", "1")
        for node in ("n2", "n2-sim-0"):
            self.until(
                "the pod is created",
                lambda: self.client.call(
                    "POST",
                    CORE + "/pods",
                    {
                        "metadata": {
                            "name": node,
                            "annotations": {"shoal.dev/simulated-memory-mib": "1"},
                        },
                        "spec": {
                            "nodeName": node,
                            "containers": [{"name": "main", "image": "none"}],
                        },
                    },
                ),
            )
            until("the node", lambda: self.client.get(f"/api/v1/nodes/{node}"))
            proxy = f"/api/v1/nodes/{node}:10250/proxy"
            (pod,) = until(
                "it is measured",
                lambda: self.client.get(proxy + "/stats/summary")["pods"],
                lambda pods: pods[0]["memory"]["workingSetBytes"],
            )
            self.assertEqual(
                [pod["podRef"]["name"], pod["memory"]["workingSetBytes"]], [node, 1 << 20]
            )
            self.assertEqual(
                [each["metadata"]["name"] for each in self.client.get(proxy + "/pods/")["items"]],
                [node],
            )
            for page in ("resource", "cadvisor"):
                self.assertRegex(
                    self.ask(f"{proxy}/metrics/{page}").text,
                    rf'\ncontainer_memory_working_set_bytes{{container="main",.*pod="{node}"}} '
                    rf"1048576 \d{{13}}\n",
                )
        for path, status, text in (
            ("n2/proxy/healthz", 200, "ok"),
            ("https:n2-sim-0:/proxy/metrics", 200, "shoal_build_info"),
            ("n2/proxy/../../../secrets", 404, "/stats/summary"),
            ("n2/proxy", 404, "/pods"),
            ("n2:22/proxy/pods", 404, "only the port"),
            ("n9/proxy/pods", 404, "not found"),
        ):
            response = self.ask("/api/v1/nodes/" + path)
            self.assertEqual((response.status, text in response.text), (status, True), path)
        self.assertEqual(self.ask(proxy + "/pods", "POST").status, 405)
        self.assert_refused(
            self.ask(proxy + "/pods", headers={"Impersonate-User": "eve"}), 403, "nodes/proxy"
        )
        self.nodes["n2"].end()
        self.assert_refused(self.ask(proxy + "/healthz"), 503, "node n2-sim-0")

    def account_with(self, subresource, node):
        """Returns the token of a new service account that may get this subresource of one node."""
        name = {"name": f"{subresource}-{node}"}
        self.client.call("POST", CORE + "/serviceaccounts", {"metadata": name})
        self.client.call(
            "POST",
            RBAC + "/clusterroles",
            {
                "metadata": name,
                "rules": [
                    {
                        "verbs": ["get"],
                        "apiGroups": [""],
                        "resources": [f"nodes/{subresource}"],
                        "resourceNames": [node],
                    }
                ],
            },
        )
        self.client.call(
            "POST",
            RBAC + "/clusterrolebindings",
            {
                "metadata": name,
                "roleRef": {"kind": "ClusterRole", **name},
                "subjects": [{"kind": "ServiceAccount", "namespace": "default", **name}],
            },
        )
        return self.client.call(
            "POST", f"{CORE}/serviceaccounts/{name['name']}/token", {"spec": {}}
        )["status"]["token"]

    def test_the_port_of_the_kubelet_api(self):
        def ask(path, token=None, method="GET", tls=None, **headers):
            link = http.client.HTTPSConnection(
                "127.0.0.9", port, context=tls or trusts_cluster, timeout=60
            )
            self.addCleanup(link.close)
            link.request(
                method, path, None, {"Authorization": f"Bearer {token}", **headers} if token else {}
            )
            response = link.getresponse()
            return response.status, response.read().decode()

        port = free_port()
        self.grow(2, "--listen-kubelet", f"127.0.0.9:{port}", "--simulated-nodes", "1")
        self.assertEqual([self.port_of(node) for node in ("n1", "n2", "n2-sim-0")], [0, port, 0])
        self.assertEqual(self.ask(f"/api/v1/nodes/n2:{port}/proxy/healthz").text, "ok")
        trusts_cluster = ssl.create_default_context(
            cadata=until("the CA", lambda: self.client.get(CORE + "/configmaps/kube-root-ca.crt"))[
                "data"
            ]["ca.crt"]
        )
        elsewhere = self.account_with("proxy", "n1")
        tokens = {
            each: self.account_with(each, "n2")
            for each in ("stats", "metrics", "log", "pods", "healthz", "proxy")
        }
        self.link("n2").get(
            RBAC + "/clusterrolebindings"
        )  # this read waits until n2 has the bindings

        for path, status, allowed in (
            ("/stats/summary?only_cpu_and_memory=true", 200, {"stats"}),
            ("/metrics", 200, {"metrics"}),
            ("/metrics/resource", 200, {"metrics"}),
            ("/metrics/cadvisor", 200, {"metrics"}),
            ("/pods/", 200, {"pods", "proxy"}),
            ("/healthz", 200, {"healthz", "proxy"}),
            ("/logs/", 404, {"log"}),
            ("/metrics/../pods", 404, {"metrics"}),
            ("/metricsx", 404, {"proxy"}),
            ("/api/v1/secrets", 404, {"proxy"}),
        ):
            self.assertEqual(
                {each: ask(path, token)[0] for each, token in tokens.items()},
                {each: status if each in allowed else 403 for each in tokens},
                path,
            )
        self.assertRegex(ask("/stats/summary", tls=self.client.tls)[1], r'"nodeName": ?"n2"')
        self.assertEqual(
            [ask("/healthz", token)[0] for token in (None, "wrong", elsewhere)], [401, 401, 403]
        )
        self.assertEqual(
            [
                ask("/pods", tokens["pods"], "POST")[0],
                ask("/pods", None, "POST", self.client.tls)[0],
            ],
            [403, 405],
        )
        self.assertIn(
            "nodes/pods",
            ask("/pods", tokens["stats"], **{"Impersonate-User": "kubernetes-admin"})[1],
        )
        self.client.call("DELETE", CORE + "/serviceaccounts/pods-n2")
        until("the token is void", lambda: ask("/pods", tokens["pods"])[0] == 401)

    def test_a_node_runs_without_its_kubelet_port_if_that_is_taken(self):
        port = free_port()
        with socket.create_server(("127.0.0.1", port)):
            self.grow(2, "--listen-kubelet", f"127.0.0.1:{port}")
            self.assertEqual(self.port_of("n2"), 0)
        self.assertIn("event=kubelet_port_taken", self.nodes["n2"].log.read_text())

    def test_bad_requests_and_a_metrics_server_that_takes_over(self):
        for path, status in (
            ("/namespaces/default/pods/none", 404),
            ("/namespaces/default/nodes", 404),
            ("/other", 404),
            ("/pods?watch=1", 405),
            ("/pods?labelSelector=(", 400),
        ):
            self.assertEqual(self.ask(METRICS + path).status, status, path)
        self.assert_refused(
            self.ask(METRICS + "/pods", headers={"Impersonate-User": "eve"}), 403, "cannot list"
        )
        self.client.call(
            "POST",
            API_SERVICES,
            {
                "metadata": {"name": "v1beta1.metrics.k8s.io"},
                "spec": {
                    "group": "metrics.k8s.io",
                    "version": "v1beta1",
                    "groupPriorityMinimum": 100,
                    "versionPriority": 100,
                    "service": {"namespace": "kube-system", "name": "metrics-server"},
                },
            },
        )
        self.assert_refused(self.ask(METRICS + "/pods"), 503, "service unavailable")
        self.assertEqual(
            [each["version"] for each in self.client.get("/apis/metrics.k8s.io")["versions"]],
            ["v1beta1"],
        )


if __name__ == "__main__":
    group.main()
