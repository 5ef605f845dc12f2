"""A small application for the stories that need little data: a Deployment with a claim and a
Secret, and a CronJob."""

import os
import secrets

import files
from harness.containers import BUSYBOX
from harness.local_cluster import is_ready
from harness.waiting import until
from story import Story

# Like a database, it writes while it stops. So a last copy that begins too early misses something.
WRITTEN_BYTES = 3 * files.MEGABYTE
SCRIPT = f"""trap 'head -c {WRITTEN_BYTES} /dev/urandom >/data/last-words; exit' TERM
sleep 9999 & wait"""


def manifest(api_version, kind, name, **fields):
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": name}, **fields}


def claim(name):
    spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "100Mi"}}}
    return manifest("v1", "PersistentVolumeClaim", name, spec=spec)


def workload(kind, name, volumes=(), **spec):
    """Returns a Deployment or a StatefulSet whose pods mount the volume "data"."""
    container = {
        "name": "app",
        "image": BUSYBOX,
        "command": ["sh", "-c", SCRIPT],
        "volumeMounts": [{"name": "data", "mountPath": "/data"}],
    }
    template = {
        "metadata": {"labels": {"app": name}},
        "spec": {"containers": [container], "volumes": volumes},
    }
    selector = {"matchLabels": {"app": name}}
    return manifest(
        "apps/v1", kind, name, spec={"selector": selector, "template": template, **spec}
    )


def notes_objects(token):
    volume = {"name": "data", "persistentVolumeClaim": {"claimName": "notes"}}
    container = {"name": "tidy", "image": BUSYBOX, "command": ["true"]}
    job = {"spec": {"template": {"spec": {"restartPolicy": "Never", "containers": [container]}}}}
    return [
        manifest("v1", "Secret", "notes", stringData={"token": token}),
        claim("notes"),
        workload("Deployment", "notes", [volume]),
        manifest("batch/v1", "CronJob", "notes", spec={"schedule": "@yearly", "jobTemplate": job}),
    ]


class NotesStory(Story):
    def install(self, namespace):
        """Starts the application in the old cluster, and gives it some data."""
        self.create_namespace(namespace)
        self.secrets.append(secrets.token_hex())
        self.old.apply(namespace, *notes_objects(self.secrets[0]))
        [self.first_pod] = self.wait_for_pods(self.old)
        (self.data(self.old) / "first-words").write_bytes(os.urandom(WRITTEN_BYTES))
        self.original_uids = self.old.uids(namespace)

    def data(self, cluster):
        return cluster.files_of(self.namespace, "notes")

    def pods(self, cluster):
        """Returns the pods of the workload. Those that copy its data may have the same labels."""
        return [
            pod
            for pod in cluster.pods(self.namespace)
            if pod["metadata"]["name"].startswith("notes-")
        ]

    def wait_for_pods(self, cluster, count=1):
        """Waits until this many pods of the application are ready, and returns their UIDs."""

        def serves(pod):
            return is_ready(pod) and "deletionTimestamp" not in pod["metadata"]

        pods = until(
            f"{count} pods are ready",
            lambda: self.pods(cluster),
            lambda pods: len(pods) == count and all(map(serves, pods)),
            every_s=0.1,
        )
        return [pod["metadata"]["uid"] for pod in pods]

    def active_parts(self, cluster):
        """Returns the kinds of the workloads that exist, and are neither stopped nor suspended."""
        return [
            each["kind"]
            for each in cluster.get(self.namespace, "deployments,cronjobs")["items"]
            if each["spec"].get("replicas") != 0 and not each["spec"].get("suspend")
        ]

    def expect_to_run_only_in(self, cluster):
        other = self.new if cluster is self.old else self.old
        self.assertEqual(self.active_parts(cluster), ["Deployment", "CronJob"])
        self.assertEqual(self.active_parts(other), [])
        self.assertEqual(self.pods(other), [])
        self.wait_for_pods(cluster)
        deleted = self.original_uids.items() - self.old.uids(self.namespace).items()
        self.assertEqual(deleted, set(), "objects of the source were deleted")

    def expect_undisturbed_source(self):
        self.expect_to_run_only_in(self.old)
        self.assertEqual(self.wait_for_pods(self.old), [self.first_pod], "the pod was replaced")

    def expect_moved(self):
        self.expect_to_run_only_in(self.new)
        original = files.describe(self.data(self.old))
        self.assertLessEqual({"first-words", "last-words"}, original.keys())
        self.assertEqual(files.describe(self.data(self.new)), original)
        old, new = (each.get(self.namespace, "secret/notes") for each in (self.old, self.new))
        self.assertEqual(new["data"], old["data"])
        until(
            "the pods that copied the data are gone",
            lambda: [len(each.pods(self.namespace)) for each in (self.old, self.new)],
            lambda counts: counts == [0, 1],
        )
