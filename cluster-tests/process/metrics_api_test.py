"""metrics.k8s.io and the kubelet API, with pods whose usage the simulated runtime takes from annotations.

    metrics_api_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""
import re

import group
from proxy_test import API_SERVICES, CORE, ProxyCase

METRICS = "/apis/metrics.k8s.io/v1beta1"


class MetricsApi(ProxyCase):
    def await_top(self, pattern, *words):
        self.await_true(pattern, lambda: re.fullmatch(pattern, self.kubectl("n1", "top", *words, "--no-headers")))

    def test_top_shows_the_pods_of_another_node(self):
        self.grow(2)
        for name, amount in ("small", "150"), ("large", "400"):
            self.await_true("the pod is created", lambda: self.client.call("POST", CORE + "/pods", {
                "metadata": {"name": name, "labels": {"size": name}, "annotations": {
                    "shoal.dev/simulated-cpu-milli": amount, "shoal.dev/simulated-memory-mib": amount}},
                "spec": {"nodeName": "n2", "containers": [{"name": "main", "image": "none"}]}}))
        self.await_top(r"n2 +5\d\dm +\d+% +550Mi.*\n", "node", "n2")
        self.await_top(r"small +main +1\d\dm +150Mi *\n", "pod", "--containers", "-l", "size=small")
        self.assertEqual(self.client.get(METRICS + "/namespaces/kube-system/pods")["items"], [])

    def test_the_kubelet_api_of_another_node(self):
        self.grow(2, "--simulated-nodes", "1")
        for node in ("n2", "n2-sim-0"):
            self.await_true("the pod is created", lambda: self.client.call("POST", CORE + "/pods", {
                "metadata": {"name": node, "annotations": {"shoal.dev/simulated-memory-mib": "1"}},
                "spec": {"nodeName": node, "containers": [{"name": "main", "image": "none"}]}}))
            port = group.await_true("the port", lambda: self.client.get(
                f"/api/v1/nodes/{node}")["status"]["daemonEndpoints"]["kubeletEndpoint"]["Port"])
            proxy = f"/api/v1/nodes/{node}:{port}/proxy"
            pod, = group.await_true("it is measured", lambda: self.client.get(proxy + "/stats/summary")["pods"])
            self.assertEqual([pod["podRef"]["name"], pod["memory"]["workingSetBytes"]], [node, 1 << 20])
            self.assertEqual([each["metadata"]["name"] for each in self.client.get(proxy + "/pods/")["items"]], [node])
            for page in ("resource", "cadvisor"):
                self.assertRegex(self.ask(f"{proxy}/metrics/{page}").text,
                                 rf'\ncontainer_memory_working_set_bytes{{container="main",.*pod="{node}"}} 1048576 \d{{13}}\n')
        for path, status, text in (("n2/proxy/healthz", 200, "ok"), ("https:n2-sim-0:/proxy/metrics", 200, "shoal_build_info"),
                                   ("n2/proxy/../../../secrets", 404, "/stats/summary"), ("n2/proxy", 404, "/pods"),
                                   ("n2:22/proxy/pods", 404, "port 10250"), ("n9/proxy/pods", 404, "not found")):
            response = self.ask("/api/v1/nodes/" + path)
            self.assertEqual((response.status, text in response.text), (status, True), path)
        self.assertEqual(self.ask(proxy + "/pods", "POST").status, 405)
        self.assert_refused(self.ask(proxy + "/pods", headers={"Impersonate-User": "eve"}), 403, "nodes/proxy")
        self.nodes["n2"].end()
        self.assert_refused(self.ask(proxy + "/healthz"), 503, "node n2-sim-0")

    def test_bad_requests_and_a_metrics_server_that_takes_over(self):
        for path, status in (("/namespaces/default/pods/none", 404), ("/namespaces/default/nodes", 404),
                             ("/other", 404), ("/pods?watch=1", 405), ("/pods?labelSelector=(", 400)):
            self.assertEqual(self.ask(METRICS + path).status, status, path)
        self.assert_refused(self.ask(METRICS + "/pods", headers={"Impersonate-User": "eve"}), 403, "cannot list")
        self.client.call("POST", API_SERVICES, {"metadata": {"name": "v1beta1.metrics.k8s.io"}, "spec": {
            "group": "metrics.k8s.io", "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100,
            "service": {"namespace": "kube-system", "name": "metrics-server"}}})
        self.assert_refused(self.ask(METRICS + "/pods"), 503, "service unavailable")
        self.assertEqual([each["version"] for each in self.client.get("/apis/metrics.k8s.io")["versions"]], ["v1beta1"])


if __name__ == "__main__":
    group.main()
