"""Objects whose owners matter, and a move between two clusters of shoal."""

import clusters
from notes import NotesStory, claim, manifest, workload

DEFINITION = {
    "group": "example.com",
    "scope": "Namespaced",
    "names": {"kind": "Notebook", "plural": "notebooks"},
    "versions": [
        {
            "name": "v1",
            "served": True,
            "storage": True,
            "subresources": {"status": {}},
            "schema": {
                "openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
            },
        }
    ],
}


class Objects(NotesStory):
    def patch_source(self, path, change):
        self.old.api.call("PATCH", path, change, "application/merge-patch+json")

    def test_a_custom_resource_keeps_its_status_and_what_it_owns(self):
        self.install("operated")
        name = "notebooks.example.com"
        self.old.apply(
            "operated",
            manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", name, spec=DEFINITION),
        )
        self.old.kubectl("wait", "--for=condition=Established", f"crd/{name}")
        self.old.apply(
            "operated", manifest("example.com/v1", "Notebook", "diary", spec={"pages": 3})
        )
        path = "/apis/example.com/v1/namespaces/operated/notebooks/diary"
        self.patch_source(f"{path}/status", {"status": {"initialized": True}})
        original = self.old.api.get(path)
        owner = {"apiVersion": "example.com/v1", "kind": "Notebook", "name": "diary"}
        owner |= {"uid": original["metadata"]["uid"], "controller": True}
        owned = [
            f"/api/v1/namespaces/operated/{resource}/notes"
            for resource in ("secrets", "persistentvolumeclaims")
        ]
        for each in owned:
            self.patch_source(each, {"metadata": {"ownerReferences": [owner]}})

        self.move()

        self.expect_moved()
        copy = self.new.api.get(path)
        self.assertEqual((copy["spec"], copy["status"]), (original["spec"], original["status"]))
        for each in owned:
            self.assertEqual(
                self.new.api.get(each)["metadata"]["ownerReferences"],
                [owner | {"uid": copy["metadata"]["uid"]}],
            )

    def test_a_stateful_set_that_deletes_claims_when_it_shrinks_keeps_them(self):
        self.create_namespace("shrinking")
        policy = {"whenScaled": "Delete", "whenDeleted": "Delete"}
        stateful_set = workload(
            "StatefulSet",
            "notes",
            replicas=2,
            volumeClaimTemplates=[claim("data")],
            persistentVolumeClaimRetentionPolicy=policy,
        )
        self.old.apply("shrinking", stateful_set)
        self.wait_for_pods(self.old, 2)
        claims = ("data-notes-0", "data-notes-1")
        for name in claims:
            (self.old.files_of("shrinking", name) / "name").write_text(name)
        before = self.old.uids("shrinking")

        self.move()

        self.wait_for_pods(self.new, 2)
        self.assertEqual(self.pods(self.old), [])
        self.assertEqual(before.items() - self.old.uids("shrinking").items(), set())
        for name in claims:
            self.assertEqual((self.new.files_of("shrinking", name) / "name").read_text(), name)
            # The garbage collector would delete a claim that a deleted pod owns.
            owners = self.old.get("shrinking", f"pvc/{name}")["metadata"].get("ownerReferences", [])
            self.assertNotIn("Pod", [each["kind"] for each in owners])
        copy = self.new.get("shrinking", "statefulset/notes")
        self.assertEqual(copy["spec"]["persistentVolumeClaimRetentionPolicy"], policy)

    def test_a_namespace_moves_between_two_clusters_of_shoal(self):
        self.old = clusters.one_node()
        self.install("between")
        self.move("--to", self.new.kubeconfig)
        self.expect_moved()

        # Going back from the wrong cluster would start the old copy beside the new one.
        wrong = self.start_import("--undo", "--yes", "--to", clusters.kubernetes().kubeconfig)
        self.assertIn("has not moved to", wrong.finish(1).messages)
        self.expect_to_run_only_in(self.new)
