"""The data directory and the backup of each release open in this version, with all their objects.

    FALSE_CLOCK=false_clock.so released_data_test.py SHOALD-BINARY SHOAL-BINARY
    released_data_test.py SHOALD-BINARY SHOAL-BINARY --record VERSION
        adds the data of these programs

Never replace the archive of a published release. Its keys belong to a cluster that has existed only
for the recording.
"""

import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import sys
import tarfile
import tempfile
import time
import unittest

from harness import api, group, shoald_node
from harness.containers import DEFAULT, pod
from harness.local_cluster import output_of
from harness.shoald_node import MAPS, Node
from harness.waiting import until

ARCHIVES = pathlib.Path(__file__).resolve().parent / "testdata/releases"
NOT_KEPT = re.compile(
    r"/(reserve|LOG|LOG\.old\.\d+)$"
)  # reserved space, and the messages of RocksDB
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
DEFINITION = {
    "group": "example.com",
    "scope": "Cluster",
    "names": {"plural": "things", "kind": "Thing"},
    "versions": [
        {
            "name": "v1",
            "served": True,
            "storage": True,
            "schema": {
                "openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
            },
        }
    ],
}
OBJECTS = {
    f"{MAPS}/settings": {"data": {"color": "grün"}, "binaryData": {"bytes": "AP8="}},
    f"{DEFAULT}/secrets/db": {"stringData": {"password": "only for this test"}},
    f"{DEFAULT}/services/web": {"spec": {"selector": {"app": "web"}, "ports": [{"port": 80}]}},
    f"{DEFAULT}/persistentvolumeclaims/data": {
        "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    },
    f"{DEPLOYMENTS}/web": {
        "spec": {"selector": {"matchLabels": {"app": "web"}}, "template": pod("web")}
    },
    "/apis/rbac.authorization.k8s.io/v1/clusterroles/reader": {
        "rules": [{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]
    },
    "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/things.example.com": {
        "spec": DEFINITION
    },
    "/apis/example.com/v1/things/one": {
        "apiVersion": "example.com/v1",
        "kind": "Thing",
        "spec": {"sizes": [1, 2.5], "on": True},
    },
}


def shoal_at(node, *words):
    return output_of(group.shoal(*words, "--data-dir", node.data))


def create(link, path, fields):
    """Returns the parts of the new object that no controller changes."""
    collection, _, name = path.rpartition("/")
    stored = until(
        path, lambda: link.call("POST", collection, {"metadata": {"name": name}, **fields})
    )
    stored.pop("status", None)
    return {
        **stored,
        "metadata": {field: stored["metadata"][field] for field in ("uid", "creationTimestamp")},
    }


def await_pods(link, count):
    until(
        f"{count} pods are ready",
        lambda: link.get(f"{DEPLOYMENTS}/web")["status"]["readyReplicas"] == count,
    )


def record(version):
    with tempfile.TemporaryDirectory() as name, contextlib.ExitStack() as cleanup:
        folder, node = pathlib.Path(name), Node(name, "n1")
        cleanup.callback(node.end, signal.SIGKILL)
        link = node.start("--init").ready()
        objects = {path: create(link, path, fields) for path, fields in OBJECTS.items()}
        await_pods(link, 1)
        node.end()  # saves the state; after the kill below, later changes are only in the log
        objects[f"{MAPS}/late"] = create(node.start().ready(), f"{MAPS}/late", {"data": {"a": "b"}})
        (folder / "recovery.key").write_text(shoal_at(node, "backup", "key"))
        shoal_at(node, "backup", "now")
        node.end(signal.SIGKILL)
        (folder / "backup").mkdir()
        shutil.move(max(node.data.glob("backups/shoal-*")), folder / "backup")
        shutil.rmtree(node.data / "backups")
        (folder / "record.json").write_text(
            json.dumps(
                {
                    "programs": group.shoal("--version").stdout.strip(),
                    "time": int(time.time()),
                    "objects": objects,
                }
            )
        )
        with tarfile.open(ARCHIVES / f"{version}.tar.xz", "x:xz") as archive:
            for part in "n1", "backup", "recovery.key", "record.json":
                archive.add(
                    folder / part,
                    part,
                    filter=lambda entry: None if NOT_KEPT.search(entry.name) else entry,
                )


def without_new_fields(found, recorded):
    """A later version may fill in more defaults."""
    if isinstance(found, dict) and isinstance(recorded, dict):
        return {
            name: without_new_fields(found.get(name), value) for name, value in recorded.items()
        }
    if isinstance(found, list) and isinstance(recorded, list) and len(found) == len(recorded):
        return list(map(without_new_fields, found, recorded))
    return found


class ReleasedData(unittest.TestCase):
    def releases(self):
        """Yields the folder and the record of each. Programs get the day of the recording, so that
        no certificate has expired."""
        self.assertTrue((ARCHIVES / "0.1.0.tar.xz").exists())
        for file in sorted(ARCHIVES.glob("*.tar.xz")):
            folder = pathlib.Path(
                self.enterContext(tempfile.TemporaryDirectory(prefix=f"shoal-{file.name}-"))
            )
            shutil.unpack_archive(file, folder)
            recorded = json.loads((folder / "record.json").read_text())
            os.environ.update(
                LD_PRELOAD=os.environ["FALSE_CLOCK"],
                SHOAL_CLOCK_OFF_BY=str(recorded["time"] + 3600 - int(time.time())),
            )
            yield folder, recorded

    def check(self, node, recorded):
        self.addCleanup(node.end, signal.SIGKILL)
        link = node.start().client()
        link.tls.verify_flags |= api.NO_CHECK_TIME
        node.until(lambda: link.get("/readyz"))
        for path, wanted in recorded["objects"].items():
            self.assertEqual(
                wanted,
                without_new_fields(until(path, lambda: link.get(path)), wanted),
                recorded["programs"],
            )
        link.call(
            "PATCH", f"{DEPLOYMENTS}/web", {"spec": {"replicas": 2}}, "application/merge-patch+json"
        )
        await_pods(link, 2)
        self.assertEqual(
            len(link.get("/apis/apps/v1/namespaces/default/replicasets")["items"]),
            1,
            "the pods were rolled out again",
        )

    def test_a_node_starts_with_the_data_directory(self):
        for folder, recorded in self.releases():
            self.check(Node(folder, "n1"), recorded)

    def test_the_backup_is_restored(self):
        for folder, recorded in self.releases():
            node = Node(folder, "new")
            shoal_at(
                node,
                "backup",
                "restore",
                folder / "backup",
                "--recovery-key",
                folder / "recovery.key",
            )
            self.check(node, recorded)


if __name__ == "__main__":
    if sys.argv[3:4] == ["--record"]:
        shoald_node.SHOALD, group.SHOAL, _, release = sys.argv[1:]
        record(release)
    else:
        group.main()
