"""CSI volumes and the devices of ResourceClaims, with fake_driver.py on a replica (n1) and a worker
(n2)."""

import contextlib
import json
import subprocess
from pathlib import Path

import suite
from driver_suite import (
    ATTACHMENTS,
    CLAIM,
    CLAIMS,
    RESOURCE,
    SECRET,
    STORAGE,
    VOLUMES,
    DriverTest,
    user,
)
from harness.api import Refused
from harness.containers import DEFAULT, IDLE, PODS, container, pod
from harness.waiting import until

DRIVER = "fake.test"
REMAINS = (
    "cd /var/lib/kubelet; grep /var/lib/kubelet/ /proc/mounts; find pods shoal -mindepth 1; "
    "find . -name globalmount"
)


class Drivers(DriverTest):
    @classmethod
    def setUpClass(cls):
        cls.disks = cls.cluster.folder / "driver-disks"
        cls.disks.mkdir()
        (cls.disks / "calls").touch()
        cls.drivers = {node: cls.start_driver(node) for node in cls.cluster.nodes}
        cls.post(f"{DEFAULT}/secrets", "key", stringData={"password": "sesame"})
        cls.post(
            f"{STORAGE}/csidrivers",
            DRIVER,
            spec={
                "podInfoOnMount": True,
                "fsGroupPolicy": "File",
                "volumeLifecycleModes": ["Persistent", "Ephemeral"],
                "tokenRequests": [{"audience": "vault"}],
            },
        )

    @classmethod
    def start_driver(cls, node):
        # Only Debian's own interpreter finds the package python3-grpcio.
        subprocess.run(["/usr/bin/python3", "-c", "import grpc"], check=True)
        driver = subprocess.Popen(
            [
                "nsenter",
                "-t",
                str(cls.cluster.nodes[node]["guard_pid"]),
                "-m",
                "/usr/bin/python3",
                "-B",
                Path(__file__).resolve().with_name("fake_driver.py"),
                cls.disks,
                node,
            ],
            stdin=subprocess.PIPE,
        )
        cls.addClassCleanup(lambda: driver.poll() is None and driver.communicate())
        return driver

    def tearDown(self):
        self.cluster.delete_pods()
        self.wait_for(ATTACHMENTS, lambda all: not all["items"])
        for node in self.cluster.nodes:
            until(
                f"nothing left on {node}",
                lambda: self.cluster.on_node(REMAINS, node),
                lambda text: not text,
            )

    def calls(self, of=None):
        calls = map(json.loads, (self.disks / "calls").read_text().splitlines())
        return [call for call in calls if of in (None, call.get("of"))]

    def methods(self, of):
        return " ".join(
            call["method"].removeprefix("Node").removesuffix("Volume") for call in self.calls(of)
        )

    def claim(self, name, **spec):
        self.create_bound_claim(
            name, {"driver": DRIVER, "volumeHandle": name, "nodeStageSecretRef": SECRET}, **spec
        )

    @contextlib.contextmanager
    def failing(self, method, code):
        (self.disks / method).write_text(code)
        try:
            yield
        finally:
            (self.disks / method).unlink()

    def test_registration(self):
        entry = {
            "name": DRIVER,
            "nodeID": "id-n2",
            "topologyKeys": ["fake.test/rack"],
            "allocatable": {"count": 20},
        }
        self.wait_for(f"{STORAGE}/csinodes/n2", lambda node: node["spec"]["drivers"] == [entry])
        self.assertEqual(
            self.cluster.api.get("/api/v1/nodes/n2")["metadata"]["labels"]["fake.test/rack"], "n2"
        )
        self.assertIn(
            "must be a DNS name", until("a refusal", lambda: self.calls("../escape"))[0]["error"]
        )
        self.drivers["n2"].communicate()
        self.wait_for(f"{STORAGE}/csinodes/n2", lambda node: not node["spec"]["drivers"])
        self.drivers["n2"] = self.start_driver("n2")

    def test_a_volume_follows_its_pods(self):
        self.claim("moving")
        self.cluster.create(
            user(
                "first",
                "moving",
                f"echo kept > /data/file; {IDLE}",
                {"subPath": "sub"},
                nodeName="n1",
                securityContext={"runAsUser": 1000, "fsGroup": 2000},
            )
        )
        self.attach("n1")
        until("the file", (self.disks / "moving/sub/file").exists)
        self.assertEqual(
            self.cluster.output(user("neighbor", "moving", "cat /data/sub/file", nodeName="n1")),
            "kept\n",
        )
        until(
            "the finished pod released",
            lambda: self.methods("moving"),
            "Stage Publish Publish Unpublish".__eq__,
        )
        stage = self.calls("moving")[0]
        self.assertEqual(
            [stage["secrets"], stage["attachment"]],
            [{"password": "sesame"}, {"device": "/dev/sdb"}],
        )
        self.cluster.create(
            user(
                "second",
                {"persistentVolumeClaim": {"claimName": "moving", "readOnly": True}},
                "cat /data/sub/file; touch /data/new 2>&1",
                nodeName="n2",
                restartPolicy="Never",
            )
        )
        with self.failing("NodeUnstageVolume", "INTERNAL"):
            self.cluster.api.call("DELETE", f"{PODS}/first")
            self.cluster.wait_event(
                "first", "FailedUnMount", "NodeUnstageVolume: the disk is on fire"
            )
            self.cluster.api.call("DELETE", f"{PODS}/first?gracePeriodSeconds=0")
            self.cluster.wait_event("second", "FailedMount", "still attached to another node")
        self.attach("n2")
        self.terminated("second")
        self.assertRegex(self.cluster.logs("second"), "kept\n.*Read-only")

    def test_a_restart_of_shoald(self):
        self.claim("kept")
        for name in ("stays", "goes"):
            manifest = user(
                name,
                "kept",
                "echo started >> /data/$HOSTNAME; until rm /data/exit 2>&-; do sleep 0.2; done",
                nodeName="n2",
            )
            manifest["spec"]["volumes"].append(
                {"name": "late", "configMap": {"name": "late", "optional": True}}
            )
            self.cluster.create(manifest)
        self.attach("n2")
        self.cluster.wait_ready("stays"), self.cluster.wait_ready("goes")
        with self.failing("NodeUnpublishVolume", "INTERNAL"):
            self.cluster.api.call("DELETE", f"{PODS}/goes?gracePeriodSeconds=0")
            with self.failing("NodeStageVolume", "INTERNAL"):
                self.cluster.shoal("kill", "--process", "n2")
                self.cluster.wait_event("stays", "FailedMount", "on fire")
                self.post(f"{DEFAULT}/configmaps", "late", data={"new": ""})
                until(
                    "other volumes updated",
                    lambda: list(
                        self.cluster.folder.glob(
                            "nodes/n2/kubelet/pods/*/volumes/kubernetes.io~configmap/late/new"
                        )
                    ),
                )
            until(
                "the calls repeated",
                lambda: self.methods("kept"),
                "Stage Publish Publish Stage Publish".__eq__,
            )
        until(
            "the deleted pod released",
            lambda: self.methods("kept"),
            lambda all: all.endswith("Unpublish"),
        )
        until(
            "its record removed",
            lambda: len(self.cluster.on_node("ls /var/lib/kubelet/shoal", "n2").split()) == 1,
        )
        self.cluster.shoal("kill", "n2/machine/drivers")
        until(
            "the calls repeated",
            lambda: self.methods("kept"),
            lambda all: all.endswith("Unpublish Stage Publish"),
        )
        self.assertEqual(
            self.cluster.wait_ready("stays")["status"]["containerStatuses"][0]["restartCount"], 0
        )
        (self.disks / "kept/exit").touch()
        until(
            "the next container has the volume",
            (self.disks / "kept/stays").read_text,
            "started\nstarted\n".__eq__,
        )
        self.cluster.create(user("elsewhere", "kept", nodeName="n1"))
        self.cluster.wait_event("elsewhere", "FailedMount", "still attached to node n2")
        self.delete_pod("elsewhere")

    def test_a_call_that_has_failed_halfway_is_undone(self):
        self.claim("halfway")
        with self.failing("NodePublishVolume", "INTERNAL"):
            self.cluster.create(user("halfway", "halfway", nodeName="n1"))
            self.attach("n1")
            self.cluster.wait_event(
                "halfway", "FailedMount", "NodePublishVolume: the disk is on fire"
            )
            self.tearDown()
        self.assertRegex(self.methods("halfway"), "Unpublish Unstage$")

    def test_a_volume_that_the_driver_refuses_does_not_keep_its_pod(self):
        self.claim("refused")
        with (
            self.failing("NodeStageVolume", "INVALID_ARGUMENT"),
            self.failing("NodeUnstageVolume", "INVALID_ARGUMENT"),
        ):
            self.cluster.create(user("refused", "refused", nodeName="n1"))
            self.attach("n1")
            self.cluster.wait_event(
                "refused", "FailedMount", "NodeStageVolume: the disk is on fire"
            )
            self.tearDown()

    def test_an_inline_volume(self):
        source = {
            "driver": DRIVER,
            "nodePublishSecretRef": {"name": "key"},
            "volumeAttributes": {"csi.storage.k8s.io/pod.name": "forged", "size": "1"},
        }
        self.assertEqual(
            self.cluster.output(
                user(
                    "inline",
                    {"csi": source},
                    "touch /data/file",
                    securityContext={"runAsUser": 1000, "fsGroup": 0},
                )
            ),
            "",
        )
        (call,) = (call for call in self.calls() if "size" in call.get("context", {}))
        context = {key.split("/")[-1]: value for key, value in call["context"].items()}
        self.assertEqual(
            [context["pod.name"], context["ephemeral"], call["secrets"]],
            ["inline", "true", {"password": "sesame"}],
        )
        self.assertTrue((self.disks / call["of"] / "file").exists())
        review = self.post(
            "/apis/authentication.k8s.io/v1/tokenreviews",
            "",
            spec={
                "audiences": ["vault"],
                "token": json.loads(context["serviceAccount.tokens"])["vault"]["token"],
            },
        )
        self.assertEqual(
            review["status"]["user"]["username"], "system:serviceaccount:default:default"
        )
        self.cluster.create(user("unknown", {"csi": {"driver": "other.test"}}))
        self.cluster.wait_event("unknown", "FailedMount", "no CSIDriver other.test with Ephemeral")

    def test_a_block_volume(self):
        self.claim("raw", volumeMode="Block")
        script, fields = (
            f"head -c 5 /dev/raw | wc -c; {IDLE}",
            {"volumeDevices": [{"name": "raw", "devicePath": "/dev/raw"}]},
        )
        self.cluster.create(
            pod(
                "raw",
                script,
                fields,
                nodeName="n1",
                volumes=[{"name": "raw", "persistentVolumeClaim": {"claimName": "raw"}}],
            )
        )
        self.attach("n1")
        self.cluster.patch(
            "raw/ephemeralcontainers",
            {"spec": {"ephemeralContainers": [container("debugger", script, **fields)]}},
        )
        for name in ("app", "debugger"):
            self.assertEqual(
                until(f"{name} reads", lambda: self.cluster.logs("raw", f"container={name}")), "5\n"
            )

    def test_a_generic_ephemeral_volume_of_an_external_provisioner(self):
        self.post(
            f"{STORAGE}/storageclasses",
            "fake",
            provisioner=DRIVER,
            volumeBindingMode="WaitForFirstConsumer",
        )
        self.cluster.create(
            user(
                "brief",
                {
                    "ephemeral": {
                        "volumeClaimTemplate": {"spec": {**CLAIM, "storageClassName": "fake"}}
                    }
                },
            )
        )
        path = f"{CLAIMS}/brief-data"
        claim = self.wait_for(
            path,
            lambda c: (
                c["metadata"]["annotations"]["volume.kubernetes.io/storage-provisioner"] == DRIVER
            ),
        )["metadata"]
        self.create_volume(
            "new",
            {"driver": DRIVER, "volumeHandle": "new"},
            storageClassName="fake",
            persistentVolumeReclaimPolicy="Delete",
            claimRef={key: claim[key] for key in ("name", "namespace", "uid")},
        )
        self.attach(claim["annotations"]["volume.kubernetes.io/selected-node"])
        self.cluster.wait_ready("brief")
        self.merge(f"{VOLUMES}/new", spec={"capacity": {"storage": "2Gi"}})
        self.merge(
            f"{path}/status",
            status={"conditions": [{"type": "FileSystemResizePending", "status": "True"}]},
        )
        self.wait_for(
            path,
            lambda c: (
                c["status"]["capacity"]["storage"] == "2Gi" and "conditions" not in c["status"]
            ),
        )
        self.assertEqual(self.calls("new")[-1]["bytes"], 2 << 30)
        self.delete_pod("brief")
        self.wait_for(f"{VOLUMES}/new", lambda volume: volume["status"]["phase"] == "Released")

    def test_devices(self):
        create = self.create_device_template(DRIVER)
        with self.assertRaisesRegex(Refused, "422"):
            self.merge(
                f"{RESOURCE}/namespaces/default/resourceclaimtemplates/gpu",
                spec={"metadata": {"labels": {"a": "b"}}},
            )
        first = create("train")
        self.cluster.wait_event("train", "FailedScheduling", "2 cannot allocate all claims")
        self.post(
            f"{RESOURCE}/resourceslices",
            "n2",
            spec={
                "driver": DRIVER,
                "nodeName": "n2",
                "pool": {"name": "n2", "resourceSliceCount": 1},
                "devices": [{"name": "gpu-0"}],
            },
        )
        self.assertEqual(self.cluster.wait_ready("train")["spec"]["nodeName"], "n2")
        self.cluster.wait_event("train", "CDIMayBeIgnored", "fake.test/gpu=0")
        second = create("infer")
        self.cluster.wait_event("infer", "FailedScheduling", "2 cannot allocate all claims")
        self.delete_pod("train")
        self.cluster.wait_ready("infer")
        self.assertEqual(
            [self.methods(first), self.methods(second)],
            ["PrepareResources UnprepareResources", "PrepareResources"],
        )
        self.wait_for(
            f"{RESOURCE}/resourceclaims",
            lambda all: [each["metadata"]["name"] for each in all["items"]] == [second],
        )

    def test_invalid_claims_are_refused(self):
        for fault, request, more in (
            ("requires the `resource", {"adminAccess": True}, {}),
            ("greater than zero", {"count": -1}, {}),
            (
                "compilation failed",
                {"selectors": [{"cel": {"expression": "devise.driver == 'a'"}}]},
                {},
            ),
            (
                "must be the name of a request",
                {},
                {"constraints": [{"requests": ["b"], "matchAttribute": "a.test/b"}]},
            ),
        ):
            with self.assertRaisesRegex(Refused, "422.*" + fault):
                self.post(
                    f"{RESOURCE}/namespaces/default/resourceclaims",
                    "bad",
                    spec={
                        "devices": {
                            "requests": [
                                {"name": "a", "exactly": {"deviceClassName": "gpu", **request}}
                            ],
                            **more,
                        }
                    },
                )


if __name__ == "__main__":
    suite.main("drivers", nodes=2, workers=1)
