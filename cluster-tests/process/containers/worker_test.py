"""Pods on two workers: streams, volumes, a pushed image, DNS, Services, a load balancer and a
policy; the ports of a worker."""

import contextlib
import http.client
import ssl
import subprocess

import suite
from harness.archives import Image, busybox_layer, write_archive
from harness.containers import DEFAULT, pod
from harness.waiting import PATIENCE_S, until

NETWORKING = "/apis/networking.k8s.io/v1/namespaces/default"
FETCH = "timeout 2 wget -qO- http://web.default.svc.cluster.local:8080 || echo failed"


class Worker(suite.ContainerTest):
    @classmethod
    def setUpClass(cls):
        cluster = cls.cluster
        archive = write_archive(
            cluster.folder / "site.tar",
            Image(busybox_layer(), {"index.html": "hello\n"}).docker_files("site"),
        )
        cluster.shoal("push", archive, "-n", "default")
        cluster.create(
            {"kind": "Secret", "metadata": {"name": "password"}, "stringData": {"text": "sesame"}}
        )
        cluster.create(
            pod(
                "web", "cat /index.html; exec httpd -f -p 80 -h /", {"image": "site"}, nodeName="n3"
            )
        )
        cluster.create(
            pod(
                "client",
                "exec cat",
                {"stdin": True, "volumeMounts": [{"name": "secret", "mountPath": "/secret"}]},
                nodeName="n2",
                volumes=[{"name": "secret", "secret": {"secretName": "password"}}],
            )
        )
        cluster.create(
            {
                "kind": "Service",
                "metadata": {"name": "web"},
                "spec": {"selector": {"app": "web"}, "ports": [{"port": 8080, "targetPort": 80}]},
            }
        )
        cluster.wait_ready("web"), cluster.wait_ready("client")

    def in_client(self, script, node="n1"):
        return self.cluster.kubectl("exec", "client", "--", "sh", "-c", script, node=node)

    def address(self, node):
        return self.cluster.api.get(f"/api/v1/nodes/{node}")["status"]["addresses"][0]["address"]

    def ask_kubelet(self, path, token=None):
        """Returns the status of a request to the kubelet port of n2, whose certificate it
        verifies."""
        address = self.address("n2")
        context = ssl.create_default_context(
            cadata=self.cluster.api.get(f"{DEFAULT}/configmaps/kube-root-ca.crt")["data"]["ca.crt"]
        )

        def send():
            with contextlib.closing(
                http.client.HTTPSConnection(address, 10250, context=context, timeout=PATIENCE_S)
            ) as link:
                link.request(
                    "GET", path, headers={"Authorization": f"Bearer {token}"} if token else {}
                )
                return link.getresponse().status

        return self.cluster.in_network(send)

    def test_streams_through_every_node(self):
        for node in self.cluster.nodes:
            until(
                f"logs through {node}",
                lambda: self.cluster.kubectl("logs", "web", node=node),
                "hello\n".__eq__,
            )
            until(
                f"exec through {node}",
                lambda: self.in_client("cat /secret/text", node),
                "sesame".__eq__,
            )
        self.assertEqual(
            [
                each["metadata"]["name"]
                for each in self.cluster.api.get("/api/v1/nodes/n3/proxy/pods")["items"]
            ],
            ["web"],
        )
        self.assert_echoes(self.attached(self.start_kubectl("attach", "-qi", "client")))
        forward = self.start_kubectl("port-forward", "--address=127.0.0.1", "web", ":80")
        with contextlib.closing(
            http.client.HTTPConnection(
                forward.stdout.readline().split()[2].decode(), timeout=PATIENCE_S
            )
        ) as link:
            link.request("GET", "/")
            self.assertEqual(link.getresponse().read(), b"hello\n")
        until(
            "the usage of a pod",
            lambda: self.cluster.api.get(
                "/apis/metrics.k8s.io/v1beta1/namespaces/default/pods/web"
            ),
        )

    def test_the_kubelet_port_asks_a_replica_about_the_token_of_a_pod(self):
        token = self.in_client("cat /var/run/secrets/kubernetes.io/serviceaccount/token")
        until("the worker is ready", lambda: self.ask_kubelet("/readyz") == 200)
        until(
            "refusals",
            lambda: [self.ask_kubelet("/metrics", each) for each in (None, "wrong", token)],
            [401, 401, 403].__eq__,
        )
        rbac = "/apis/rbac.authorization.k8s.io/v1"
        self.cluster.api.call(
            "POST",
            f"{rbac}/clusterroles",
            {
                "metadata": {"name": "scrape"},
                "rules": [
                    {
                        "apiGroups": [""],
                        "resources": ["nodes/metrics"],
                        "resourceNames": ["n2"],
                        "verbs": ["get"],
                    }
                ],
            },
        )
        self.cluster.api.call(
            "POST",
            f"{rbac}/clusterrolebindings",
            {
                "metadata": {"name": "scrape"},
                "roleRef": {"kind": "ClusterRole", "name": "scrape"},
                "subjects": [{"kind": "ServiceAccount", "namespace": "default", "name": "default"}],
            },
        )
        until(
            "one permission",
            lambda: [
                self.ask_kubelet(path, token)
                for path in ("/metrics", "/pods", f"{DEFAULT}/pods/client/log")
            ],
            [200, 403, 401].__eq__,
        )

    def test_a_worker_announces_the_address_of_a_load_balancer(self):
        cluster, address = self.cluster, self.address("n1").rsplit(".", 1)[0] + ".180"
        cluster.api.call(
            "POST",
            "/api/v1/namespaces/kube-system/configmaps",
            {
                "metadata": {"name": "shoal-load-balancers"},
                "data": {"addresses": f"{address}-{address}"},
            },
        )
        cluster.create(
            {
                "kind": "Service",
                "metadata": {"name": "outside"},
                "spec": {
                    "type": "LoadBalancer",
                    "externalTrafficPolicy": "Local",
                    "selector": {"app": "web"},
                    "ports": [{"port": 80}],
                },
            }
        )
        fetch = ["timeout", "2", "busybox", "wget", "-qO-", f"http://{address}"]
        until(
            "the address answers",
            lambda: cluster.in_network(
                lambda: subprocess.run(fetch, capture_output=True, text=True, check=False).stdout,
                "switch",
            ),
            "hello\n".__eq__,
        )

    def test_a_policy_selects_pods_of_another_worker(self):
        until("the Service answers", lambda: self.in_client(FETCH), "hello\n".__eq__)
        self.cluster.api.call(
            "POST",
            f"{NETWORKING}/networkpolicies",
            {
                "metadata": {"name": "friends"},
                "spec": {
                    "podSelector": {"matchLabels": {"app": "web"}},
                    "ingress": [{"from": [{"podSelector": {"matchLabels": {"friend": "yes"}}}]}],
                },
            },
        )
        self.addCleanup(self.cluster.api.call, "DELETE", f"{NETWORKING}/networkpolicies/friends")
        until("the policy blocks the client", lambda: self.in_client(FETCH), "failed\n".__eq__)
        self.cluster.patch("client", {"metadata": {"labels": {"friend": "yes"}}})
        until("the policy admits the client", lambda: self.in_client(FETCH), "hello\n".__eq__)

    def test_workers_have_no_duties(self):
        api, only_replica = self.cluster.api, [self.address("n1")]
        until("two workers", lambda: self.cluster.attempt("status").stdout.count("Worker") == 2)
        self.assertFalse((self.cluster.folder / "nodes/n2/data/admin.kubeconfig").exists())
        servers = api.get("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes")[
            "endpoints"
        ]
        self.assertEqual([each["addresses"][0] for each in servers], only_replica)
        (image,) = api.get("/apis/shoal.dev/v1alpha1/namespaces/default/pushedimages")["items"]
        self.assertEqual((image["status"]["nodes"], image["status"]["wantedCopies"]), (["n1"], 1))
        api.call(
            "PATCH",
            "/api/v1/nodes/n2",
            {"metadata": {"labels": {"shoal.dev/ingress": "true"}}},
            "application/merge-patch+json",
        )
        api.call(
            "POST",
            f"{NETWORKING}/ingresses",
            {"metadata": {"name": "web"}, "spec": {"rules": [{"host": "web.test"}]}},
        )
        addresses = until(
            "the addresses",
            lambda: api.get(f"{NETWORKING}/ingresses/web")["status"]["loadBalancer"]["ingress"],
        )
        self.assertEqual([each["ip"] for each in addresses], only_replica)

    def test_without_the_replica_services_work(self):
        cluster = self.cluster
        client = cluster.wait_ready("client")["status"]["containerStatuses"][0][
            "containerID"
        ].split("//")[1]
        until("the Service answers", lambda: self.in_client(FETCH), "hello\n".__eq__)
        cluster.shoal("kill", "--node", "n1")
        until(
            "the Service answers",
            lambda: cluster.on_node(
                f"ctr -n k8s.io tasks exec --exec-id x {client} sh -c '{FETCH}'", "n2"
            ),
            "hello\n".__eq__,
        )
        cluster.start_node("n1")
        until(
            "logs through a worker",
            lambda: cluster.kubectl("logs", "web", node="n2"),
            "hello\n".__eq__,
        )


if __name__ == "__main__":
    suite.main("worker", nodes=3, workers=2)
