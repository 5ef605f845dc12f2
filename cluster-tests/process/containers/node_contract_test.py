"""Tests the behaviour that log collectors, backup tools, service meshes and API clients expect of a
node."""

import json
import os
import signal

from harness.containers import DEFAULT, IDLE, pod
from harness.waiting import until
from suite import ContainerTest, main

POLICIES = "/apis/networking.k8s.io/v1/namespaces/{}/networkpolicies"


class NodeContract(ContainerTest):
    def test_files_and_cgroups_have_the_names_of_the_kubelet(self):
        self.cluster.create(
            {"kind": "ConfigMap", "metadata": {"name": "map"}, "data": {"key": "value"}}
        )
        self.cluster.create(
            pod(
                "web",
                f"echo hello; {IDLE}",
                {"volumeMounts": [{"name": "map", "mountPath": "/key", "subPath": "key"}]},
                volumes=[
                    {"name": "map", "configMap": {"name": "map"}},
                    {"name": "tmp", "emptyDir": {}},
                ],
                nodeName="n1",
            )
        )
        web = self.cluster.wait_ready("web")
        uid, container_id = (
            web["metadata"]["uid"],
            web["status"]["containerStatuses"][0]["containerID"].split("//")[1],
        )
        link = f"/var/log/containers/web_default_app-{container_id}.log"
        until(
            "the log",
            lambda: self.cluster.on_node(f"cat {link}"),
            lambda text: text.endswith(" stdout F hello\n"),
        )
        self.assertEqual(
            self.cluster.on_node(f"readlink {link}"), f"/var/log/pods/default_web_{uid}/app/0.log\n"
        )
        self.cluster.on_node(f"""cd /var/lib/kubelet/pods/{uid} &&
          ls volumes/kubernetes.io~configmap/map/key \\
            volumes/kubernetes.io~empty-dir/tmp \
                volumes/kubernetes.io~projected/kube-api-access-*/token \
                volume-subpaths/map/app/0""")
        self.assertIn(
            f"/kubepods/besteffort/pod{uid}/{container_id}",
            self.cluster.on_node(
                f"cat /proc/$(ctr -n k8s.io tasks ls | awk '/^{container_id}/ {{print $2}}')/cgroup"
            ),
        )
        self.assertFalse(os.path.lexists(link), "the node has written to the folder of the host")
        until(
            "n2 has no files of the pod",
            lambda: (
                not self.cluster.on_node(f"find /var/log /var/lib/kubelet -name '*{uid}'", "n2")
            ),
        )

    def test_a_claim_is_where_velero_looks_for_it(self):
        self.cluster.create(
            {
                "kind": "PersistentVolumeClaim",
                "metadata": {"name": "data"},
                "spec": {
                    "accessModes": ["ReadWriteOnce"],
                    "resources": {"requests": {"storage": "1Mi"}},
                },
            }
        )
        for name, expected in ("first", "first\n"), ("second", "first\nsecond\n"):
            self.cluster.create(
                pod(
                    name,
                    f"echo {name} >> /v/file; {IDLE}",
                    {"volumeMounts": [{"name": "v", "mountPath": "/v"}]},
                    volumes=[{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}],
                )
            )
            started = self.cluster.wait_ready(name)
            folder, node = (
                f"/var/lib/kubelet/pods/{started['metadata']['uid']}",
                started["spec"]["nodeName"],
            )
            volume = self.cluster.api.get(f"{DEFAULT}/persistentvolumeclaims/data")["spec"][
                "volumeName"
            ]
            until(
                "the file",
                lambda: self.cluster.on_node(f"cat {folder}/volumes/*/{volume}/mount/file", node),
                expected.__eq__,
            )
            self.cluster.api.call("DELETE", f"{DEFAULT}/pods/{name}")
            until(
                "the end of its folder",
                lambda: not self.cluster.on_node(f"ls -d {folder} 2>&- || true", node),
            )

    def test_the_cni_file_of_another_program_does_not_connect_pods(self):
        stray = self.cluster.folder / "nodes/n2/cni/00-left-over.conflist"
        stray.write_text(
            json.dumps(
                {
                    "cniVersion": "1.0.0",
                    "name": "other",
                    "plugins": [
                        {
                            "type": "bridge",
                            "bridge": "other0",
                            "ipam": {"type": "host-local", "subnet": "10.22.0.0/16"},
                        }
                    ],
                }
            )
        )
        self.addCleanup(stray.unlink)
        self.cluster.create(pod("connected", nodeName="n2"))
        self.assertRegex(self.cluster.wait_ready("connected")["status"]["podIP"], r"^10\.244\.2\.")

    def test_a_chained_network_plugin_survives_a_restart(self):
        path = self.cluster.folder / "nodes/n3/cni/90-shoal.conflist"
        network = json.loads(path.read_text())
        network["plugins"].append({"type": "tuning", "sysctl": {"net.core.somaxconn": "77"}})
        path.write_text(json.dumps(network))
        self.cluster.shoal("kill", "--process", "n3")
        self.assertEqual(
            self.cluster.output(pod("tuned", "cat /proc/sys/net/core/somaxconn", nodeName="n3")),
            "77\n",
        )

    def test_a_pod_keeps_the_api_while_the_shoald_of_its_node_hangs(self):
        cluster = self.cluster
        cluster.three_voters()
        until(
            "three endpoints",
            lambda: cluster.api.get(DEFAULT + "/endpoints/kubernetes")["subsets"][0]["addresses"],
            lambda addresses: len(addresses) == 3,
        )
        until(
            "n2 knows them",
            lambda: (
                cluster.on_node("nft list table ip shoal", "n2").count("10.96.0.1 . tcp . 443 . ")
                == 2
            ),
        )
        cluster.create(pod("client", nodeName="n2"))
        client = cluster.wait_ready("client")["status"]["containerStatuses"][0][
            "containerID"
        ].split("//")[1]
        # busybox cannot verify certificates, so curl of the host runs with the pod's network, files
        # and variables.
        ask = f"""pid=$(ctr -n k8s.io tasks ls | awk '/^{client}/ {{print $2}}')
            export $(tr '\\0' '\\n' < /proc/$pid/environ | grep ^KUBERNETES_SERVICE_)
            cd /proc/$pid/root/var/run/secrets/kubernetes.io/serviceaccount
            for i in $(seq 12); do nsenter -t $pid -n curl --noproxy '*' -sSf -m 60 \
                --cacert ca.crt -o /dev/null -w '%{{url}}\\n' \\
              https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/version || exit; done"""
        for pid in self.program("shoald", cluster.folder / "nodes/n2/data"):
            os.kill(pid, signal.SIGSTOP)
            self.addCleanup(os.kill, pid, signal.SIGCONT)
        self.assertEqual(cluster.on_node(ask, "n2").split(), ["https://10.96.0.1:443/version"] * 12)

    def test_policies_apply_to_the_first_packet_of_a_pod(self):
        self.cluster.create(pod("server", nodeName="n1"))
        server = self.cluster.wait_ready("server")["status"]["podIP"]
        self.cluster.api.call(
            "POST",
            POLICIES.format("default"),
            {
                "metadata": {"name": "deny"},
                "spec": {
                    "podSelector": {"matchLabels": {"app": "isolated"}},
                    "policyTypes": ["Ingress", "Egress"],
                },
            },
        )
        self.addCleanup(self.cluster.api.call, "DELETE", POLICIES.format("default") + "/deny")
        waits_s = {"isolated": 2, "free-1": 30, "free-2": 30, "free-3": 30}
        for name, wait_s in waits_s.items():  # ping does not repeat a lost packet
            self.cluster.create(
                pod(name, f"ping -c 1 -W {wait_s} {server}", nodeName="n1", restartPolicy="Never")
            )
        self.assertEqual([self.terminated(name)["exitCode"] for name in waits_s], [1, 0, 0, 0])


if __name__ == "__main__":
    main("contract", nodes=3)
