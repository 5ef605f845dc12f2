"""Persistent volumes, from the claim to the deletion of their folders.

volumes_test.py SHOAL-BINARY [NAMES OF TESTS]
"""

import pathlib
import sys
import tempfile
import unittest

from harness import api
from harness.pod_cluster import CORE, PodCluster
from harness.waiting import until

CLAIMS, VOLUMES = f"{CORE}/persistentvolumeclaims", "/api/v1/persistentvolumes"
CLAIM = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}


class Volumes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = PodCluster(SHOAL, "vol", 2)
        cls.addClassCleanup(cls.cluster.down)
        cls.api = cls.cluster.api

    def create_pod(self, name, volume, script, **spec):
        container = {
            "name": "main",
            "image": "none",
            "command": ["sh", "-c", script],
            "volumeMounts": [{"name": "data", "mountPath": "/data"}],
        }
        self.cluster.create(
            f"{CORE}/pods",
            name,
            {
                "restartPolicy": "Never",
                "containers": [container],
                "volumes": [{"name": "data", **volume}],
                **spec,
            },
        )

    def output_of(self, pod):
        until(
            f"{pod} ends",
            lambda: (
                self.api.get(f"{CORE}/pods/{pod}")["status"]["phase"] in ("Succeeded", "Failed")
            ),
        )
        return self.api.get(f"{CORE}/pods/{pod}/log")

    def folder_of(self, claim):
        name = self.api.get(f"{CLAIMS}/{claim}")["spec"]["volumeName"]
        (folder,) = pathlib.Path(self.cluster.folder).glob(f"nodes/*/data-volumes/{name}")
        return folder

    def delete(self, *paths):
        for path in paths:
            self.api.call("DELETE", f"{CORE}/{path}")

    def wait_until_gone(self, volume):
        until(
            f"{volume} is gone",
            lambda: not self.api.get(f"{VOLUMES}?fieldSelector=metadata.name={volume}")["items"],
        )

    def test_data_lives_as_long_as_the_claim(self):
        volume = {"persistentVolumeClaim": {"claimName": "data"}}
        self.create_pod(
            "writer", volume, "echo kept > /data/file", securityContext={"runAsUser": 1000}
        )
        self.cluster.create(CLAIMS, "data", CLAIM)
        self.assertEqual(self.output_of("writer"), "")
        self.delete("pods/writer")
        self.create_pod(
            "reader",
            {"persistentVolumeClaim": {"claimName": "data", "readOnly": True}},
            "cat /data/file; rm /data/file 2>&1",
        )
        self.assertRegex(self.output_of("reader"), "kept\n.*Read-only file system")
        folder = self.folder_of("data")
        self.create_pod(
            "misplaced", volume, "true", nodeName="n2" if "/n1/" in str(folder) else "n1"
        )
        until(
            "the pod is refused",
            lambda: "is on another node" in str(self.api.get(f"{CORE}/events")),
        )
        self.delete("persistentvolumeclaims/data", "pods/reader", "pods/misplaced")
        self.wait_until_gone(folder.name)
        self.assertFalse(folder.exists())

    def test_a_volume_whose_folder_has_vanished_is_not_mounted(self):
        volume = {"persistentVolumeClaim": {"claimName": "lost"}}
        self.cluster.create(CLAIMS, "lost", CLAIM)
        self.create_pod("before", volume, "echo kept > /data/file")
        self.assertEqual(self.output_of("before"), "")
        folder = self.folder_of("lost")
        until(
            "the folder is recorded",
            lambda: "folder-created" in str(self.api.get(f"{VOLUMES}/{folder.name}")),
        )
        elsewhere = folder.rename(folder.with_name("elsewhere"))
        self.create_pod("after", volume, "cat /data/file")
        until(
            "the mount fails",
            lambda: any(
                event["reason"] == "FailedMount"
                and f"{folder.name} does not exist" in event["message"]
                for event in self.api.get(f"{CORE}/events")["items"]
            ),
        )
        self.assertFalse(folder.exists())
        elsewhere.rename(folder)
        self.assertEqual(self.output_of("after"), "kept\n")

    def test_an_ephemeral_volume_ends_with_its_pod_unless_it_is_retained(self):
        template = {"spec": CLAIM}
        for pod in ("brief", "retained"):
            self.create_pod(
                pod, {"ephemeral": {"volumeClaimTemplate": template}}, "touch /data/file"
            )
            self.assertEqual(self.output_of(pod), "")
        brief, retained = self.folder_of("brief-data"), self.folder_of("retained-data")
        self.cluster.patch(
            f"{VOLUMES}/{retained.name}", {"spec": {"persistentVolumeReclaimPolicy": "Retain"}}
        )
        self.api.call("DELETE", f"{VOLUMES}/{retained.name}")
        self.delete("pods/retained", "pods/brief")
        for folder in (retained, brief):
            self.wait_until_gone(folder.name)
        self.assertEqual([brief.exists(), (retained / "file").exists()], [False, True])

    def test_fs_group_applies_to_a_local_volume_but_not_to_the_targets_of_its_links(self):
        outside = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        disk = outside / "disk"
        disk.mkdir(0o700)
        (disk / "file").touch(0o600)
        (disk / "link").symlink_to(outside)
        term = {
            "matchExpressions": [
                {"key": "kubernetes.io/hostname", "operator": "In", "values": ["n2"]}
            ]
        }
        self.cluster.create(
            VOLUMES,
            "disk",
            {
                "capacity": {"storage": "1Gi"},
                "accessModes": ["ReadWriteOnce"],
                "local": {"path": str(disk)},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}},
            },
        )
        self.cluster.create(CLAIMS, "static", {**CLAIM, "storageClassName": ""})
        self.create_pod(
            "member",
            {"persistentVolumeClaim": {"claimName": "static"}},
            "echo hello > /data/file",
            securityContext={"runAsUser": 1000, "fsGroup": 2000},
        )
        self.assertEqual(self.output_of("member"), "")
        self.assertEqual([(disk / "file").read_text(), outside.stat().st_gid], ["hello\n", 0])


class TokenVolumes(unittest.TestCase):
    def test_a_running_pod_gets_a_new_token_after_a_rotation(self):
        """Each pod has the name of its node. n2 is a worker, which asks n1 for tokens and writes
        through it."""
        cluster = PodCluster(SHOAL, "tok", 2, workers=1)
        self.addCleanup(cluster.down)
        pods = ("n1", "n2")
        for pod in pods:
            cluster.create(
                f"{CORE}/pods",
                pod,
                {
                    "automountServiceAccountToken": False,
                    "nodeSelector": {"kubernetes.io/hostname": pod},
                    "terminationGracePeriodSeconds": 1,
                    "volumes": [
                        {
                            "name": "token",
                            "projected": {"sources": [{"serviceAccountToken": {"path": "token"}}]},
                        },
                        {"name": "data", "ephemeral": {"volumeClaimTemplate": {"spec": CLAIM}}},
                    ],
                    "containers": [
                        {
                            "name": "main",
                            "image": "none",
                            "volumeMounts": [{"name": "token", "mountPath": "/data"}],
                            "command": [
                                "sh",
                                "-c",
                                "while cat /data/token; do echo; sleep 0.2; done",
                            ],
                        }
                    ],
                },
            )

        def valid_token(link, pod):
            token = link.get(f"{CORE}/pods/{pod}/log?tailLines=1").strip()
            review = token and link.call(
                "POST", "/apis/authentication.k8s.io/v1/tokenreviews", {"spec": {"token": token}}
            )
            return review and review["status"].get("authenticated") and token

        before = {}
        for pod in pods:
            until(
                f"{pod} runs",
                lambda: cluster.api.get(f"{CORE}/pods/{pod}")["status"]["phase"] == "Running",
            )
            before[pod] = until(f"{pod} has a token", lambda: valid_token(cluster.api, pod))
        until(
            "the worker has written an Event",
            lambda: cluster.api.get(
                f"{CORE}/events?fieldSelector=involvedObject.name=n2,reason=Started"
            )["items"],
        )
        cluster.shoal("rotate", "all")
        link = api.Api(
            cluster.nodes["n1"]["api"], api.tls_of(f"{cluster.folder}/kubeconfig"), timeout_s=60
        )
        self.addCleanup(link.close)
        for pod in pods:
            self.assertNotEqual(
                until(f"{pod} has a new token", lambda: valid_token(link, pod)), before[pod]
            )
            link.call("DELETE", f"{CORE}/pods/{pod}")
        until("the nodes have deleted their folders", lambda: not link.get(VOLUMES)["items"])


if __name__ == "__main__":
    SHOAL = sys.argv.pop(1)
    unittest.main(warnings="ignore")
