"""Nodes without containerd, and nodes whose API has a certificate of another CA.

node_flags_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import contextlib
import os
import socket
import ssl
import subprocess

from harness import api, group, shoald_node
from harness.waiting import PATIENCE_S, until
from proxy_test import KUBECTL

PODS = "/api/v1/namespaces/default/pods"


class NodeFlagsTest(group.Group):
    def test_without_containerd_the_first_start_says_what_to_do(self):
        new = f"{self.folder}/new"
        done = subprocess.run(
            [
                shoald_node.SHOALD,
                "--init",
                "--name=new",
                f"--data-dir={new}",
                f"--cri-socket={new}/socket",
                f"--cni-config-dir={new}",
            ],
            capture_output=True,
            text=True,
            timeout=PATIENCE_S,
            check=False,
        )
        self.assertEqual(shoald_node.USAGE, done.returncode)
        self.assertIn("or pass --runtime process", done.stderr)
        self.assertFalse(os.path.exists(new))

    def test_a_small_heap_gets_no_huge_pages(self):
        with open(f"/proc/{self.nodes['n1'].process.pid}/status") as status:
            self.assertIn("THP_enabled:\t0\n", status.read())

    def test_external_ips_can_be_denied(self):
        services, node = "/api/v1/namespaces/default/services", self.nodes["n1"]
        spec = {"ports": [{"port": 80}], "externalIPs": ["192.0.2.1", "192.0.2.2"]}
        self.client.call("POST", services, {"metadata": {"name": "old"}, "spec": spec})
        node.end()
        self.assertIn(
            "no admission plugin DenyAll", node.refused("--enable-admission-plugins=DenyAll")[1]
        )
        client = self.start("n1", "--enable-admission-plugins=DenyServiceExternalIPs").ready()

        def change(*ips):
            client.call(
                "PATCH",
                f"{services}/old",
                {"spec": {"externalIPs": ips}},
                "application/merge-patch+json",
            )

        change("192.0.2.2")
        with self.assertRaisesRegex(api.Refused, "Use of external IPs is denied"):
            change("192.0.2.1", "192.0.2.2")
        with self.assertRaisesRegex(api.Refused, "Use of external IPs is denied"):
            client.call("POST", services, {"metadata": {"name": "new"}, "spec": spec})

    def test_a_node_keeps_its_runtime(self):
        node = self.nodes["n1"]
        node.end()
        words = [
            word
            for word in node.command(f"--cgroup-root=shoal-test-{os.getpid()}")
            if word not in ("--runtime", "simulated")
        ]
        node.command = lambda *more: [*words, *more]
        (node.data / "pods/old/shim").mkdir(parents=True)
        code, output = node.refused("--runtime=cri", f"--cni-config-dir={self.folder}")
        self.assertEqual(shoald_node.USAGE, code)
        self.assertIn("pods of its previous runtime", output)
        client = node.start().ready()
        node.until(lambda: "process://" in str(client.get("/api/v1/nodes/n1")))

    def test_a_node_registers_with_its_labels_taints_and_maximum_of_pods(self):
        self.grow(
            2,
            "--node-labels=disk=ssd",
            "--register-with-taints=gpu=a100:NoSchedule",
            "--provider-id=metal://7",
            "--max-pods=42",
        )
        node = until(
            "n2 has a status",
            lambda: (
                (found := self.client.get("/api/v1/nodes/n2"))["status"].get("allocatable")
                and found
            ),
        )
        self.assertEqual(
            [
                node["metadata"]["labels"]["disk"],
                node["spec"]["providerID"],
                node["status"]["allocatable"]["pods"],
            ],
            ["ssd", "metal://7", "42"],
        )
        self.assertIn(
            {"key": "gpu", "value": "a100", "effect": "NoSchedule"}, node["spec"]["taints"]
        )

    def test_the_api_of_replicas_and_workers_listens_on_both_families(self):
        tls = api.tls_of(self.nodes["n1"].data / "admin.kubeconfig")
        for name, *flags in (["replica"], ["worker", "--worker"]):
            node = shoald_node.Node(self.folder, name)
            self.addCleanup(node.end)
            words = [
                word.replace(f"127.0.0.1:{node.api_port}", f"0.0.0.0:{node.api_port}")
                for word in node.command()
            ]
            node.command = lambda *more: [*words, *more]
            node.start(*flags, *self.nodes["n1"].join_flags())
            for host in ("127.0.0.1", "[::1]"):
                with contextlib.closing(api.Api(f"https://{host}:{node.api_port}", tls)) as client:
                    node.until(lambda: client.get("/api/v1/namespaces/default"))
        kubeconfig = f"{self.folder}/ipv6.kubeconfig"
        with open(kubeconfig, "w") as file:
            subprocess.run(
                [
                    group.SHOAL,
                    "kubeconfig",
                    "--data-dir",
                    self.nodes["n1"].data,
                    "--server",
                    f"[::1]:{node.api_port}",
                ],
                stdout=file,
                check=True,
            )
        subprocess.run(
            [KUBECTL, "--kubeconfig", kubeconfig, "get", "nodes"],
            stdout=subprocess.DEVNULL,
            check=True,
        )

    def test_only_replicas_have_the_label_of_the_control_plane(self):
        self.grow(2, "--simulated-nodes=1")
        self.start("worker", "--worker", *self.nodes["n1"].join_flags())
        until(
            "all nodes are registered", lambda: len(self.client.get("/api/v1/nodes")["items"]) == 4
        )
        labelled = self.client.get(
            "/api/v1/nodes?labelSelector=node-role.kubernetes.io/control-plane"
        )["items"]
        self.assertEqual([node["metadata"]["name"] for node in labelled], ["n1", "n2"])
        self.assertNotIn("control-plane", str([node["spec"] for node in labelled]))

    def test_a_node_that_joins_has_a_certificate_for_the_cluster_ip_of_the_api(self):
        founder = self.start("founder", "--init", "--service-cluster-ip-range=10.50.0.0/16")
        founder.ready()
        joined = self.start("joined", *founder.join_flags())
        tls = api.tls_of(founder.data / "admin.kubeconfig")
        tls.check_hostname = True

        def verifies():
            try:
                with (
                    socket.create_connection((joined.host, joined.api_port)) as link,
                    tls.wrap_socket(link, server_hostname="10.50.0.1"),
                ):
                    return True
            except (ConnectionError, ssl.SSLCertVerificationError):
                return False

        self.until("the certificate names 10.50.0.1", verifies)

    def test_logs_and_the_kubeconfig_work_with_a_certificate_of_another_ca(self):
        certificate, key = f"{self.folder}/other.crt", f"{self.folder}/other.key"
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=other",
                "-out",
                certificate,
                "-keyout",
                key,
            ],
            check=True,
            capture_output=True,
        )
        cluster_only = api.tls_of(self.nodes["n1"].data / "admin.kubeconfig")
        self.client.tls.load_verify_locations(certificate)
        self.grow(2, "--tls-cert-file", certificate, "--tls-private-key-file", key)
        with self.assertRaises(api.Unsure, msg="clients get the certificate of the file"):
            api.Api("https://" + self.link("n2").host, cluster_only).get(PODS)
        pod = {
            "metadata": {"name": "far"},
            "spec": {"nodeName": "n2", "containers": [{"name": "app", "image": "any"}]},
        }
        self.until("the pod", lambda: self.client.call("POST", PODS, pod))
        self.until("its log", lambda: self.client.get(PODS + "/far/log") is not None)
        self.nodes["n1"].end()
        first = self.start(
            "n1", "--init", "--tls-cert-file", certificate, "--tls-private-key-file", key
        )
        command = [KUBECTL, "--kubeconfig", first.data / "admin.kubeconfig", "get", "--raw", PODS]
        self.until(
            "kubectl trusts n1",
            lambda: subprocess.run(command, capture_output=True, check=False).returncode == 0,
        )


if __name__ == "__main__":
    group.main()
