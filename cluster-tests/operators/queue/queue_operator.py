#!/usr/bin/env python3
"""A small operator for the tests of `shoal test-operator`. It is correct unless --bug plants a
mistake.

For each Queue it keeps a Secret and a StatefulSet, and grows their volumes. Like an operator that
is built with controller-runtime, it elects a leader, listens on a fixed port, and reads from caches
that begin with resourceVersion=0.
"""

import argparse
import base64
import http.client
import json
import os
import socket
import ssl
import threading
import time

BUGS = {
    "stale-delete": "the finalizer deletes the StatefulSet by its name, regardless of its owner",
    "stale-shrink": "any other size counts as growth, also that of an old Queue",
    "crash-resize": "the StatefulSet, which tells that the volumes must grow, "
    "is deleted before they do",
    "missed-scale": "a smaller number of replicas is refused, "
    "which depends on having seen the larger one",
    "duplicate": "the Secret has a generated name, and is created unless the cache has one",
}
QUEUES = "/apis/test.shoal.dev/v1/namespaces/default/queues"
SETS = "/apis/apps/v1/namespaces/default/statefulsets"
SECRETS = "/api/v1/namespaces/default/secrets"
CLAIMS = "/api/v1/namespaces/default/persistentvolumeclaims"
LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases"
FINALIZER = "test.shoal.dev/stop"


class Refused(Exception):
    pass


class Api:
    """One connection."""

    def __init__(self):
        with open(os.environ["KUBECONFIG"]) as file:
            config = json.load(file)
        cluster = config["clusters"][0]["cluster"]
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.load_verify_locations(
            cadata=base64.b64decode(cluster["certificate-authority-data"]).decode()
        )
        self.link = http.client.HTTPSConnection(
            cluster["server"].removeprefix("https://"), context=tls
        )
        self.token = config["users"][0]["user"]["token"]

    def open(self, method, path, body=None):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        self.link.request(
            method,
            path,
            body and json.dumps(body),
            {"Authorization": f"Bearer {self.token}", "Content-Type": kind},
        )
        response = self.link.getresponse()
        if response.status >= 300:
            raise Refused(f"{method} {path}: {response.read().decode()}")
        return response

    def call(self, method, path, body=None):
        return json.load(self.open(method, path, body))


def cache_of(path, changed):
    """Returns a dictionary of objects by name, which a thread keeps current."""
    api = Api()
    listed = api.call("GET", f"{path}?resourceVersion=0")
    objects = {item["metadata"]["name"]: item for item in listed["items"]}

    def follow():
        for line in api.open(
            "GET", f"{path}?watch=true&resourceVersion={listed['metadata']['resourceVersion']}"
        ):
            event = json.loads(line)
            name = event["object"]["metadata"]["name"]
            if event["type"] == "DELETED":
                objects.pop(name)
            else:
                objects[name] = event["object"]
            changed.set()
        os._exit(1)

    threading.Thread(target=follow, daemon=True).start()
    return objects


def owned_by(child, queue):
    return any(
        owner["uid"] == queue["metadata"]["uid"]
        for owner in child["metadata"].get("ownerReferences", [])
    )


def child_metadata(queue, **more):
    owner = {
        "apiVersion": "test.shoal.dev/v1",
        "kind": "Queue",
        "controller": True,
        "name": queue["metadata"]["name"],
        "uid": queue["metadata"]["uid"],
    }
    return {"ownerReferences": [owner], **more}


def storage(queue):
    return {"resources": {"requests": {"storage": f"{queue['spec']['gibibytes']}Gi"}}}


def gibibytes(claim):
    return int(claim["spec"]["resources"]["requests"]["storage"].removesuffix("Gi"))


def stateful_set(queue):
    name = queue["metadata"]["name"]
    pod = {
        "initContainers": [{"name": "setup", "image": "queue"}],
        "containers": [
            {
                "name": "queue",
                "image": "queue",
                "resources": {"requests": {"cpu": "16"}},
                "readinessProbe": {"tcpSocket": {"port": 5672}, "initialDelaySeconds": 600},
                "volumeMounts": [{"name": "data", "mountPath": "/data"}],
            }
        ],
    }
    claim = {
        "metadata": {"name": "data"},
        "spec": {"accessModes": ["ReadWriteOnce"], **storage(queue)},
    }
    return {
        "metadata": child_metadata(queue, name=name),
        "spec": {
            "replicas": queue["spec"]["replicas"],
            "selector": {"matchLabels": {"queue": name}},
            "template": {"metadata": {"labels": {"queue": name}}, "spec": pod},
            "volumeClaimTemplates": [claim],
        },
    }


class Operator:
    def __init__(self, bug, pause):
        self.bug, self.pause, self.api, self.changed = bug, pause, Api(), threading.Event()
        self.api.call(
            "POST", LEASES, {"metadata": {"name": "queue-operator"}}
        )  # fails if there is another leader
        self.queues, self.sets, self.secrets = (
            cache_of(path, self.changed) for path in (QUEUES, SETS, SECRETS)
        )
        self.found_at_start = set(self.queues)

    def run(self):
        while True:
            self.changed.clear()
            try:
                for queue in list(self.queues.values()):
                    self.reconcile(queue)
                self.changed.wait()
            except Refused as error:
                print(error)
                self.changed.wait(1)
            time.sleep(0.02)

    def patch(self, path, seen, change, subresource=""):
        """Fails unless the object is still as it was seen."""
        metadata = {
            **change.get("metadata", {}),
            "resourceVersion": seen["metadata"]["resourceVersion"],
        }
        self.api.call(
            "PATCH",
            f"{path}/{seen['metadata']['name']}{subresource}",
            {**change, "metadata": metadata},
        )

    def delete_set(self, current, policy):
        self.api.call(
            "DELETE",
            f"{SETS}/{current['metadata']['name']}",
            {"propagationPolicy": policy, "preconditions": {"uid": current["metadata"]["uid"]}},
        )

    def reconcile(self, queue):
        current = self.sets.get(queue["metadata"]["name"])
        if "deletionTimestamp" in queue["metadata"]:
            if current and (owned_by(current, queue) or self.bug == "stale-delete"):
                self.delete_set(current, "Background")
            return self.patch(QUEUES, queue, {"metadata": {"finalizers": None}})
        if "finalizers" not in queue["metadata"]:
            return self.patch(QUEUES, queue, {"metadata": {"finalizers": [FINALIZER]}})
        self.keep_secret(queue)
        if not current:
            return self.api.call("POST", SETS, stateful_set(queue))
        if owned_by(current, queue) and "deletionTimestamp" not in current["metadata"]:
            self.update(queue, current)

    def keep_secret(self, queue):
        if any(owned_by(secret, queue) for secret in list(self.secrets.values())):
            return
        naming = {"generateName" if self.bug == "duplicate" else "name": queue["metadata"]["name"]}
        self.api.call(
            "POST",
            SECRETS,
            {
                "metadata": child_metadata(queue, **naming),
                "stringData": {"password": os.urandom(8).hex()},
            },
        )

    def update(self, queue, current):
        size, wanted = gibibytes(current["spec"]["volumeClaimTemplates"][0]), queue["spec"]
        if size < wanted["gibibytes"] or (
            size > wanted["gibibytes"] and self.bug == "stale-shrink"
        ):
            steps = [lambda: self.grow_claims(queue), lambda: self.delete_set(current, "Orphan")]
            for step in reversed(steps) if self.bug == "crash-resize" else steps:
                step()
            return
        replicas = current["spec"]["replicas"]
        if replicas < wanted["replicas"] or (
            replicas > wanted["replicas"] and self.bug != "missed-scale"
        ):
            return self.patch(SETS, current, {"spec": {"replicas": wanted["replicas"]}})
        status = {"ready": current["status"].get("readyReplicas", 0)}
        if queue.get("status") != status:
            if queue["metadata"]["name"] not in self.found_at_start:
                time.sleep(self.pause)
            self.patch(QUEUES, queue, {"status": status}, "/status")

    def grow_claims(self, queue):
        for claim in self.api.call(
            "GET", f"{CLAIMS}?labelSelector=queue%3D{queue['metadata']['name']}"
        )["items"]:
            if gibibytes(claim) < queue["spec"]["gibibytes"]:
                self.api.call(
                    "PATCH", f"{CLAIMS}/{claim['metadata']['name']}", {"spec": storage(queue)}
                )


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--bug", choices=BUGS, help="; ".join(f"{name}: {text}" for name, text in BUGS.items())
    )
    parser.add_argument(
        "--port", type=int, default=8080, help="stands for the port of its metrics; 0: any"
    )
    parser.add_argument(
        "--pause",
        type=float,
        default=0,
        help="seconds before each status of a Queue that is newer than the process",
    )
    arguments = parser.parse_args()
    with socket.create_server(("127.0.0.1", arguments.port)):
        Operator(arguments.bug, arguments.pause).run()
