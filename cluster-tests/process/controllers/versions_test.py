"""A controller converts, defaults and validates its objects for the API of every node."""

import contextlib
import copy
import json
import pathlib
import shutil
import subprocess
import tempfile

import suite
from harness.api import Refused
from harness.controllers import COLLECTIONS, CONTROLLERS, Registered
from harness.programs import ROOT
from harness.waiting import until

PROGRAM = ROOT / "tools/sdk/testdata/fleet.py"
DEFINITION = COLLECTIONS["CustomResourceDefinition"] + "/fleets.test.shoal.dev"
APPLY = "application/apply-patch+yaml"


class Versions(suite.ControllerCase):
    @classmethod
    def setUpClass(cls):
        folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.controller = Registered(
            cls.cluster, PROGRAM, folder, environment={"PYTHONDONTWRITEBYTECODE": "1"}
        )

    def setUp(self):
        super().setUp()
        self.addCleanup(self.controller.close)
        self.start()

    def start(self):
        replica = self.controller.start("n2")
        replica.wait_for("is active")
        return replica

    def path(self, version, name=""):
        return f"/apis/test.shoal.dev/{version}/namespaces/{self.name}/fleets/{name}".rstrip("/")

    def apply(self, version, name, api=None, **spec):
        body = {
            "apiVersion": f"test.shoal.dev/{version}",
            "kind": "Fleet",
            "metadata": {"name": name},
            "spec": spec,
        }
        return (api or self.api).call(
            "PATCH", self.path(version, name) + "?fieldManager=test", body, APPLY
        )

    def patch(self, path, **change):
        return self.api.call("PATCH", path, change, suite.MERGE)

    def refused(self, pattern):
        return self.assertRaisesRegex(Refused, pattern)

    @contextlib.contextmanager
    def changed(self, path, **change):
        before = self.api.get(path)
        self.patch(path, **change)
        try:
            yield
        finally:
            self.patch(path, **{key: before[key] for key in change})

    def test_every_node_converts_defaults_and_validates(self):
        for node in self.cluster.nodes:
            api = self.cluster.client(node)
            self.addCleanup(api.close)
            self.apply("v1alpha1", node, api, size=0, owner="ada")
            self.assertEqual(
                api.get(self.path("v1", node))["spec"],
                {"replicas": 0, "owner": "ada", "contact": "ada@example.com"},
            )
            self.apply("v1", node, api, replicas=3, owner="ada")
            self.apply("v1alpha1", node, api, size=4, owner="ada")
            until(
                "the status", lambda: api.get(self.path("v1beta1", node))["status"]["replicas"] == 4
            )
            with self.refused("denied the request: spec.replicas: grows too fast"):
                self.apply("v1beta1", node, api, size=99, owner="ada")
        with self.refused("spec.owner: Required"):
            self.apply("v1", "ownerless")

    def test_many_watches_in_an_old_version_take_turns(self):
        self.apply("v1", "a", owner="ada")
        watches = [
            self.enterContext(
                contextlib.closing(self.api.watch(self.path("v1alpha1") + "?watch=1"))
            )
            for _ in range(700)
        ]
        self.assertEqual({next(watch)["type"] for watch in watches}, {"ADDED"})
        self.apply("v1", "a", owner="ada", replicas=2)
        self.apply("v1", "b", owner="ada")
        self.assertEqual({next(watch)["type"] for watch in watches}, {"MODIFIED"})

    def test_a_manager_keeps_its_renamed_fields(self):
        for name in "ab":
            self.apply("v1alpha1", name, owner="ada", size=5)
        self.patch(self.path("v1alpha1", "b"), spec={"size": 6})
        self.assertEqual(
            [self.apply("v1", name, owner="ada")["spec"]["replicas"] for name in "ab"], [1, 6]
        )

    def test_rules_scale_and_pod_spec(self):
        self.apply("v1", "a", owner="ada", pod={"containers": [{"name": "c", "image": "nginx"}]})
        until(
            "the child",
            lambda: self.api.get(self.core + "/configmaps/a")["data"]["images"] == "nginx",
        )
        with self.refused("image.*string"):
            self.apply("v1", "b", owner="ada", pod={"containers": [{"name": "c", "image": 5}]})
        scale = self.path("v1", "a/scale")
        self.patch(scale, spec={"replicas": 5})
        until("the scale", lambda: self.api.get(scale)["status"]["replicas"] == 5)
        for replicas, message in ((13, "unlucky"), (99, "grows too fast")):
            with self.refused(message):
                self.patch(scale, spec={"replicas": replicas})

    def test_requests_outlast_a_takeover_and_fail_without_a_program(self):
        self.apply("v1", "a", owner="ada")
        standby = self.controller.start("n3")
        standby.wait_for("connected")
        self.controller.replicas[-2].end()
        self.apply("v1alpha1", "a", owner="ada", size=2)
        standby.end()
        self.assertEqual(self.api.get(self.path("v1", "a"))["spec"]["replicas"], 2)
        with self.refused("none of its processes is active"):
            self.api.get(self.path("v1alpha1", "a"))
        with self.refused("none of its processes is active"):
            self.apply("v1", "b", owner="ada")
        self.patch(self.path("v1", "a"), metadata={"finalizers": ["example.com/hold"]})
        self.api.call("DELETE", self.path("v1", "a") + "?propagationPolicy=Foreground")
        self.patch(self.path("v1", "a"), metadata={"finalizers": None})
        self.assertEqual(self.api.get(self.path("v1"))["items"], [])

    def test_only_the_owner_of_the_kind_is_asked(self):
        self.apply("v1", "a", owner="ada")
        role = COLLECTIONS["ClusterRole"] + "/fleet-controller"
        rules = [
            rule for rule in self.api.get(role)["rules"] if rule["resources"] != ["fleets/review"]
        ]
        with self.changed(role, rules=rules), self.refused("fleets/review"):
            self.api.get(self.path("v1alpha1", "a"))
        other = {"primary": {"apiVersion": "v1", "kind": "Secret"}}
        with (
            self.changed(CONTROLLERS + "/fleet", spec=other),
            self.refused("not the storage version of Fleet"),
        ):
            self.api.get(self.path("v1alpha1", "a"))
        old = {"primary": {"apiVersion": "test.shoal.dev/v1alpha1"}}
        with self.changed(CONTROLLERS + "/fleet", spec=old):
            self.controller.replicas[-1].wait_for("OtherVersion")

    def test_stored_objects_are_migrated(self):
        self.controller.close()
        wanted = self.api.get(DEFINITION)
        versions = copy.deepcopy(wanted["spec"]["versions"])
        for version in versions:
            version["storage"] = version["name"] == "v1alpha1"
        self.patch(DEFINITION, metadata={"annotations": None}, spec={"versions": versions})
        self.apply("v1alpha1", "bad", owner="unconvertible")
        for number in range(300):
            self.apply("v1alpha1", f"f{number}", owner="ada", size=7)
        self.patch(
            DEFINITION,
            metadata={"annotations": wanted["metadata"]["annotations"]},
            spec=wanted["spec"],
        )
        self.start()
        until("the others", lambda: len(self.api.get(self.core + "/configmaps")["items"]) >= 300)
        with self.refused(f"failed for {self.name}/bad: AssertionError"):
            self.api.get(self.path("v1"))
        self.api.call("DELETE", self.path("v1alpha1", "bad"))
        until(
            "the migration", lambda: self.api.get(DEFINITION)["status"]["storedVersions"] == ["v1"]
        )
        until(
            "the statuses",
            lambda: all(
                each["status"]["replicas"] == 7 for each in self.api.get(self.path("v1"))["items"]
            ),
        )
        self.controller.close()
        self.assertEqual(
            [each["spec"]["replicas"] for each in self.api.get(self.path("v1"))["items"]], [7] * 300
        )

    def test_a_breaking_change_is_refused(self):
        self.apply("v1", "a", owner="ada", replicas=9)
        program = shutil.copy(PROGRAM, self.folder)
        schema = PROGRAM.with_name("versions.capnp").read_text()

        def command(old, new, *words):
            (self.folder / "versions.capnp").write_text(schema.replace(old, new))
            return subprocess.run(
                [
                    self.cluster.program,
                    "controller",
                    *words,
                    program,
                    "--kubeconfig",
                    self.cluster.kubeconfig,
                ],
                capture_output=True,
                text=True,
                check=False,
                timeout=120,
            )

        manifests = ("manifests", "--image", "none", "-o", "json")
        for words in (manifests, ("run",)):
            done = command("contact @3", "mail @3", *words)
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertIn('would lose "spec.contact"', done.stderr)
        # The program now stores v2, and its conversion breaks a rule.
        source = pathlib.Path(program)
        source.write_text(source.read_text().replace("old.spec.size, ", "13, "))
        newer = schema.replace('dev") $Shoal.scale', 'dev", version = "v2") $Shoal.scale').replace(
            '"v1beta1"', '"v1"'
        )
        done = command(schema, newer.replace(":AlphaFleet.Spec", ":Fleet.Spec"), *manifests)
        self.assertRegex(done.stderr, "invalid after its conversion.*unlucky")
        self.assertIn("would be invalid", command("!= 17", "!= 9", *manifests).stderr)
        self.assertTrue(json.loads(command("!= 17", "!= 18", *manifests).stdout))
        self.assertTrue(
            json.loads(command("!= 17", "!= 9", *manifests, "--allow-breaking-change").stdout)
        )


if __name__ == "__main__":
    suite.main(nodes=3)
