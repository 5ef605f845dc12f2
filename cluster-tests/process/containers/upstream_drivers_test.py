"""The CSI and DRA drivers of Kubernetes' own tests, as pods. PROGRAMS names the folder of their
programs."""

import json
import os

import suite
from driver_suite import CLAIMS, RESOURCE, SECRET, STORAGE, VOLUMES, DriverTest, user
from harness.containers import DEFAULT, pod
from harness.waiting import until


class UpstreamDrivers(DriverTest):
    def start_driver(self, name, command):
        mounts = [
            {"name": "programs", "mountPath": "/programs"},
            {
                "name": "kubelet",
                "mountPath": "/var/lib/kubelet",
                "mountPropagation": "Bidirectional",
            },
        ]
        self.cluster.create(
            pod(
                name,
                f"exec /programs/{command}",
                {"securityContext": {"privileged": True}, "volumeMounts": mounts},
                volumes=[
                    {"name": "programs", "hostPath": {"path": os.environ["PROGRAMS"]}},
                    {"name": "kubelet", "hostPath": {"path": "/var/lib/kubelet"}},
                ],
            )
        )
        self.cluster.wait_ready(name)

    def test_csi(self):
        self.start_driver("csi", "csi_mock")
        self.post(f"{DEFAULT}/secrets", "key", stringData={"a": "b"})
        secrets = {f"node{step}SecretRef": SECRET for step in ("Stage", "Publish", "Expand")}
        self.create_bound_claim(
            "mock",
            {
                "driver": "mock.test",
                "volumeHandle": "1",
                "fsType": "xfs",
                "volumeAttributes": {"c": "d"},
                **secrets,
            },
            mountOptions=["noatime"],
        )
        self.cluster.create(user("app", "mock", securityContext={"fsGroup": 5}))
        self.attach("n1")
        uid = self.cluster.wait_ready("app")["metadata"]["uid"]
        self.wait_for(
            f"{STORAGE}/csinodes/n1",
            lambda node: (
                node["spec"]["drivers"]
                == [
                    {
                        "name": "mock.test",
                        "nodeID": "mock.test",
                        "topologyKeys": ["io.kubernetes.storage.mock/node"],
                        "allocatable": {"count": 7},
                    }
                ]
            ),
        )
        self.merge(f"{VOLUMES}/mock", spec={"capacity": {"storage": "2G"}})
        self.merge(
            f"{CLAIMS}/mock/status",
            status={"conditions": [{"type": "FileSystemResizePending", "status": "True"}]},
        )
        self.wait_for(
            f"{CLAIMS}/mock", lambda claim: claim["status"]["capacity"]["storage"] == "2G"
        )
        self.delete_pod("app")

        log = until(
            "the last call",
            lambda: self.cluster.logs("csi"),
            lambda text: "NodeUnstageVolume" in text,
        )
        calls = {
            method: json.loads(request)
            for method, request in (line.split(" ", 1) for line in log.splitlines())
        }
        target = f"/var/lib/kubelet/pods/{uid}/volumes/kubernetes.io~csi/mock/mount"
        common = {
            **calls["NodeUnstageVolume"],
            "secrets": {"a": "b"},
            "volumeCapability": {
                "mount": {"fsType": "xfs", "mountFlags": ["noatime"], "volumeMountGroup": "5"},
                "accessMode": {"mode": "SINGLE_NODE_WRITER"},
            },
        }
        stage = {**common, "publishContext": {"device": "/dev/sdb"}, "volumeContext": {"c": "d"}}
        self.assertEqual(calls["NotifyRegistrationStatus"], {"pluginRegistered": True})
        self.assertEqual(calls["NodeStageVolume"], stage)
        self.assertEqual(calls["NodePublishVolume"], {**stage, "targetPath": target})
        self.assertEqual(
            calls["NodeExpandVolume"],
            {**common, "volumePath": target, "capacityRange": {"requiredBytes": "2000000000"}},
        )
        self.assertEqual(calls["NodeUnpublishVolume"], {"volumeId": "1", "targetPath": target})

    def test_dra(self):
        self.cluster.kubectl(
            "create",
            "clusterrolebinding",
            "dra",
            "--clusterrole=cluster-admin",
            "--serviceaccount=default:default",
        )
        self.cluster.on_node("mkdir -p /var/lib/kubelet/plugins/test-driver.cdi.k8s.io")
        self.start_driver(
            "dra",
            "test-driver kubelet-plugin --node-name n1 --num-devices 1 --cdi-dir "
            "/var/lib/kubelet/cdi",
        )
        self.create_device_template("test-driver.cdi.k8s.io")("train")
        self.cluster.wait_ready("train")
        self.cluster.wait_event("train", "CDIMayBeIgnored", "test-driver.cdi.k8s.io/test=")
        self.assertIn(".json", self.cluster.on_node("ls /var/lib/kubelet/cdi"))
        self.delete_pod("train")
        self.assertEqual("", self.cluster.on_node("ls /var/lib/kubelet/cdi"))
        self.delete_pod("dra")
        self.wait_for(f"{RESOURCE}/resourceslices", lambda all: not all["items"])


if __name__ == "__main__":
    suite.main("upstream")
