"""The patterns of real operators: a Job that is replaced, an optional kind, and a reflector."""

import base64
import re

import suite
from harness.controllers import COLLECTIONS, Registered
from harness.waiting import until

SCHEMA = """@0xd3a1c0e5a3f29811;
using Shoal = import "/shoal.capnp";
struct Migration $Shoal.resource(group = "example.test") {
  spec @0 :Spec;
  status @1 :Status;
  struct Spec { image @0 :Text; }
  struct Status { image @0 :Text; }
}
"""
MIGRATOR = """
from migration_schema import Migration
Monitor = shoal.Kind("example.test/v1", "Monitor")

def reconcile(migration, context):
    pod = {"restartPolicy": "Never", "containers": [{"name": "c", "image": migration.spec.image}]}
    context.metric("migrations", 1, monitored=context.defined(Monitor))
    return shoal.Desired([kinds.Job("job", spec={"template": {"spec": pod}}), Monitor("job")], \
        {"image": migration.spec.image})

shoal.Controller("migrator", Migration, reconcile, children=[kinds.Job, Monitor], \
    replace=[kinds.Job], optional=[Monitor]).run()
"""
REFLECTOR = """
def reconcile(secret, context):
    plan, wanted = shoal.Plan(), context.selected and not context.terminating
    for each in context.list(kinds.Namespace, labels="target"):
        name, namespace = secret["metadata"]["name"], each["metadata"]["name"]
        copy = context.get(kinds.Secret, name, namespace=namespace)
        if wanted:
            plan.unit().apply(kinds.Secret(name, namespace=namespace, labels={"copy": "yes"}, \
                data=secret["data"]))
        elif copy:
            plan.unit().delete(copy)
    return shoal.Desired(plan=plan, finalizer=wanted)

shoal.Controller("reflector", kinds.Secret, reconcile, labels="reflect", reads=[kinds.Namespace], \
    writes=[kinds.Secret]).run()
"""
PROVISIONER = """
import asyncio

class Bucket(shoal.Actor):
    calls = 0

    async def configure(self):
        Bucket.calls += 1
        print(f"calls at once: {Bucket.calls}", flush=True)
        await asyncio.sleep(0.3)
        Bucket.calls -= 1

shoal.Controller("provisioner", kinds.ConfigMap, lambda *_: \
    shoal.Desired(actors=[shoal.DesiredActor("bucket", Bucket, {})]),
                 labels="bucket", actors=[Bucket]).run()
"""


class Patterns(suite.ControllerCase):
    def start(self, source, prepare=lambda: None):
        program = self.folder / "program.py"
        program.write_text(
            "#!/usr/bin/env python3\nimport shoal\nfrom shoal import kinds\n" + source
        )
        program.chmod(0o755)
        self.controller = Registered(self.cluster, program, self.folder)
        self.addCleanup(self.controller.close)
        prepare()
        self.controller.start("n1")
        self.wait_for_status(
            "it runs as described",
            lambda status: (
                {"Running", "SameKinds"} <= {each["reason"] for each in status["conditions"]}
            ),
        )

    def test_a_replaced_job_and_an_optional_kind(self):
        (self.folder / "migration.capnp").write_text(SCHEMA)
        self.start(MIGRATOR)
        group = f"/apis/example.test/v1/namespaces/{self.name}"

        def set_image(image, accept):
            self.api.call("PATCH", group + "/migrations/m", {"spec": {"image": image}}, suite.MERGE)
            until(
                f"the status follows '{image}'",
                lambda: self.api.get(group + "/migrations/m")["status"],
                accept,
            )
            job = self.api.get(f"/apis/batch/v1/namespaces/{self.name}/jobs/job")
            return job["spec"]["template"]["spec"]["containers"][0]["image"]

        def expect_metric(monitored):
            line = f'controller_migrations{{controller="migrator",monitored="{monitored}"}} 1'
            until(line, lambda: line in self.api.get("/metrics"))

        self.api.call(
            "POST",
            group + "/migrations",
            {"apiVersion": "example.test/v1", "kind": "Migration", "metadata": {"name": "m"}},
        )
        self.assertEqual(set_image("one", {"image": "one"}.__eq__), "one")
        self.assertEqual(
            set_image(
                "",
                lambda status: (
                    status["image"] == "one" and "Required" in status["conditions"][0]["message"]
                ),
            ),
            "one",
        )
        self.assertEqual(set_image("two", {"image": "two"}.__eq__), "two")
        expect_metric(False)
        self.api.call(
            "POST",
            COLLECTIONS["CustomResourceDefinition"],
            {
                "metadata": {"name": "monitors.example.test"},
                "spec": {
                    "group": "example.test",
                    "scope": "Namespaced",
                    "names": {"kind": "Monitor", "plural": "monitors"},
                    "versions": [
                        {
                            "name": "v1",
                            "served": True,
                            "storage": True,
                            "schema": {"openAPIV3Schema": {"type": "object"}},
                        }
                    ],
                },
            },
        )
        expect_metric(True)
        self.api.get(group + "/monitors/job")

    def test_an_old_program_under_the_spec_of_a_new_one(self):
        self.start(
            'shoal.Controller("old", kinds.ConfigMap, lambda _, c: '
            'shoal.Desired(finalizer=c.selected), labels="old").run()'
        )
        self.api.call(
            "PATCH",
            COLLECTIONS["Controller"] + "/old",
            {"spec": {"labelSelector": None, "children": [{"apiVersion": "v1", "kind": "Secret"}]}},
            suite.MERGE,
        )
        self.wait_for_status("the spec is in force", lambda status: "ProgramDiffers" in str(status))
        self.api.call(
            "POST",
            self.core + "/configmaps",
            {"metadata": {"name": "kept", "finalizers": ["controllers.shoal.dev/old"]}},
        )
        for name in "new", "old":
            self.api.call(
                "POST",
                self.core + "/configmaps",
                {"metadata": {"name": name, "labels": {name: "yes"}}},
            )
        until(
            "it works without a permission for Secrets",
            lambda: self.api.get(self.core + "/configmaps/old")["metadata"]["finalizers"],
        )
        self.assertNotIn("finalizers", self.api.get(self.core + "/configmaps/new")["metadata"])
        self.assertIn("finalizers", self.api.get(self.core + "/configmaps/kept")["metadata"])

    def test_actors_take_turns_and_outlive_their_first_token(self):
        system = "/api/v1/namespaces/provisioner-system"

        def renew_token(name):
            """The deletion of the Secret revokes the token."""
            self.api.call("POST", system + "/secrets", {"metadata": {"name": name}})
            request = {
                "spec": {"boundObjectRef": {"apiVersion": "v1", "kind": "Secret", "name": name}}
            }
            issued = self.api.call(
                "POST", system + "/serviceaccounts/provisioner-controller/token", request
            )
            (self.folder / "token").write_text(issued["status"]["token"])

        for number in range(300):
            self.api.call(
                "POST",
                self.core + "/configmaps",
                {"metadata": {"name": f"b{number}", "labels": {"bucket": ""}}},
            )
        self.start(PROVISIONER, lambda: renew_token("first"))
        replica, epoch = self.controller.replicas[0], self.controller.status()["epoch"]
        renew_token("second")
        replica.wait_for("calls at once", 200)
        self.api.call("DELETE", system + "/secrets/first")
        replica.wait_for("calls at once", 300)
        self.assertLessEqual(max(map(int, re.findall(r"at once: (\d+)", replica.output()))), 10)
        self.assertEqual(self.controller.status()["epoch"], epoch)
        self.api.call("DELETE", system + "/secrets/second")
        replica.wait_for("Unauthorized")

    def test_a_reflector_for_2000_namespaces(self):
        for number in range(2000):
            self.api.call(
                "POST",
                "/api/v1/namespaces",
                {"metadata": {"name": f"target-{number}", "labels": {"target": "yes"}}},
            )

        def copies():
            return len(self.api.get("/api/v1/secrets?labelSelector=copy")["items"])

        self.start(REFLECTOR)
        self.api.call(
            "POST",
            self.core + "/secrets",
            {
                "metadata": {"name": "tls", "labels": {"reflect": "yes"}},
                "data": {"chain": base64.b64encode(bytes(4000)).decode()},
            },
        )
        until("each namespace has a copy", copies, lambda count: count == 2000, every_s=1)
        self.api.call(
            "PATCH", self.core + "/secrets/tls", {"metadata": {"labels": None}}, suite.MERGE
        )
        until(
            "the finalizer is removed",
            lambda: "finalizers" not in self.api.get(self.core + "/secrets/tls")["metadata"],
            every_s=0.2,
        )
        self.assertEqual(copies(), 0)
        self.assertLess(self.controller.status()["reconciles"], 20)


if __name__ == "__main__":
    suite.main(1)
