"""Helpers for the tests of drivers. The tests act as the sidecars that attach, provision and resize
volumes."""

import suite
from harness.containers import DEFAULT, IDLE, PODS, pod
from harness.waiting import until

STORAGE, RESOURCE = "/apis/storage.k8s.io/v1", "/apis/resource.k8s.io/v1"
CLAIMS, VOLUMES = f"{DEFAULT}/persistentvolumeclaims", "/api/v1/persistentvolumes"
ATTACHMENTS = f"{STORAGE}/volumeattachments"
CLAIM = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
SECRET = {"name": "key", "namespace": "default"}


def user(name, volume, script=IDLE, mount=None, **spec):
    """A pod that has a volume at /data. `volume` is the name of a claim, or a source."""
    source = {"persistentVolumeClaim": {"claimName": volume}} if isinstance(volume, str) else volume
    return pod(
        name,
        script,
        {"volumeMounts": [{"name": "data", "mountPath": "/data", **(mount or {})}]},
        volumes=[{"name": "data", **source}],
        **spec,
    )


class DriverTest(suite.ContainerTest):
    @classmethod
    def post(cls, collection, name, **fields):
        return cls.cluster.api.call("POST", collection, {"metadata": {"name": name}, **fields})

    def merge(self, path, **change):
        self.cluster.api.call("PATCH", path, change, "application/merge-patch+json")

    def wait_for(self, path, accept):
        return until(path, lambda: self.cluster.api.get(path), accept)

    def create_volume(self, name, source, **spec):
        self.post(
            VOLUMES,
            name,
            spec={
                "accessModes": CLAIM["accessModes"],
                "capacity": {"storage": "1Gi"},
                "csi": source,
                **spec,
            },
        )

    def create_bound_claim(self, name, source, volumeMode="Filesystem", **spec):
        self.create_volume(name, source, volumeMode=volumeMode, **spec)
        self.post(
            CLAIMS,
            name,
            spec={**CLAIM, "storageClassName": "", "volumeName": name, "volumeMode": volumeMode},
        )

    def attach(self, node):
        """Waits until the only attachment is one to this node, and completes it."""
        found = self.wait_for(
            ATTACHMENTS, lambda all: [each["spec"]["nodeName"] for each in all["items"]] == [node]
        )
        self.merge(
            f"{ATTACHMENTS}/{found['items'][0]['metadata']['name']}/status",
            status={"attached": True, "attachmentMetadata": {"device": "/dev/sdb"}},
        )

    def delete_pod(self, name):
        self.cluster.api.call("DELETE", f"{PODS}/{name}")
        self.wait_for(f"{PODS}?fieldSelector=metadata.name={name}", lambda all: not all["items"])

    def create_device_template(self, driver):
        """Returns a function that creates a pod with one device, and returns the name of its
        claim."""
        self.post(
            f"{RESOURCE}/deviceclasses",
            "gpu",
            spec={"selectors": [{"cel": {"expression": f"device.driver == '{driver}'"}}]},
        )
        self.post(
            f"{RESOURCE}/namespaces/default/resourceclaimtemplates",
            "gpu",
            spec={
                "spec": {
                    "devices": {
                        "requests": [{"name": "gpu", "exactly": {"deviceClassName": "gpu"}}]
                    }
                }
            },
        )

        def create(name):
            self.cluster.create(
                pod(
                    name,
                    app={"resources": {"claims": [{"name": "gpu"}]}},
                    resourceClaims=[{"name": "gpu", "resourceClaimTemplateName": "gpu"}],
                )
            )
            return self.cluster.wait(name, lambda s: s["resourceClaimStatuses"])[
                "resourceClaimStatuses"
            ][0]["resourceClaimName"]

        return create
