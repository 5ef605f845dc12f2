"""What an import decides, for objects as a cluster returns them."""

import json
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
import yaml
from shoal_move import check, creation, pods, risks, stopping, undoing
from shoal_move.findings import Level
from shoal_move.inventory import Inventory
from shoal_move.objects import Failure, Key, Object, at, merged, new_object
from shoal_move.plan import ORIGIN_ANNOTATION, make_plan, remains

SOURCE = (pathlib.Path(__file__).with_name("testdata") / "cluster.yaml").read_text()
TARGET = """
- {apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: local-path.shoal.dev,
   metadata: {name: local-path, uid: t1,
              annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}
- {apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: replicated.shoal.dev,
   metadata: {name: replicated, uid: t2}}
"""


def plan_for(renamed=None, skipped=(), change=lambda each: each, more="[]"):
    objects = [change(Object(body)) for body in yaml.safe_load(SOURCE) + yaml.safe_load(more)]
    target = [Object(body) for body in yaml.safe_load(TARGET)]
    return make_plan(Inventory(["shop"], objects, []), target, renamed or {}, list(skipped))


def named(objects, name):
    [found] = [each for each in objects if str(each) == name]
    return found


def names(objects):
    return [str(each) for each in objects]


def stopped(each):
    if each.kind not in ("Deployment", "StatefulSet", "CronJob"):
        return each
    return Object(
        merged(each.body, stopping.stop_patch(each, now=1, successor="new")) | {"status": {}}
    )


class Plans(unittest.TestCase):
    maxDiff = None

    def test_objects_come_after_what_they_need(self):
        self.assertEqual(
            names(plan_for().objects),
            [
                "Namespace/shop",
                "CustomResourceDefinition/queues.example.com",
                "StorageClass/longhorn",
                "IngressClass/traefik",
                "Secret/queue-password",
                "PersistentVolume/archive",
                "PersistentVolumeClaim/archive",
                "PersistentVolumeClaim/data-db-0",
                "PersistentVolumeClaim/uploads",
                "Ingress/web",
                "Service/db",
                "Service/fixed",
                "Service/web",
                "Queue.example.com/queue",
                "Deployment/web",
                "StatefulSet/db",
                "CronJob/report",
                "ValidatingWebhookConfiguration/shop",
            ],
        )

    def test_only_what_cannot_be_generated_again_leaves_its_controller(self):
        self.assertEqual(
            {str(key): reason for key, reason in plan_for().left_out.items()},
            {
                "ConfigMap/kube-root-ca.crt": "the cluster creates it",
                "ReplicaSet/web-1": "its controller creates it again",
                "Pod/web-1-a": "its controller creates it again",
                "Deployment/queue": "its controller creates it again",
                "Job/migrate": "must not run again",
            },
        )

    def test_addresses_and_bindings_stay_behind(self):
        plan = plan_for()
        self.assertEqual(named(plan.objects, "Service/web").spec, {"ports": [{"port": 80}]})
        self.assertEqual(named(plan.objects, "Service/db").spec["clusterIP"], "None")
        self.assertNotIn("clusterIP", named(plan.objects, "Service/fixed").spec)
        self.assertIn(Key("Service", "shop", "fixed"), [each.object for each in plan.changes])
        claim = named(plan.objects, "PersistentVolumeClaim/uploads")
        self.assertEqual(claim.annotations, {})
        self.assertEqual(
            claim.spec, {"storageClassName": "longhorn", "accessModes": ["ReadWriteOnce"]}
        )

    def test_an_nfs_volume_is_shared_and_not_copied(self):
        plan = plan_for()
        self.assertEqual([each.name for each in plan.volumes], ["uploads", "data-db-0"])
        volume = named(plan.objects, "PersistentVolume/archive")
        self.assertEqual(volume.spec["persistentVolumeReclaimPolicy"], "Retain")
        self.assertEqual(volume.spec["claimRef"], {"namespace": "shop", "name": "archive"})

    def test_the_old_cluster_must_not_be_able_to_erase_a_shared_volume(self):
        [finding] = [each for each in risks.risks_of(plan_for()) if each.level > Level.NOTE]
        self.assertIn("kubectl patch pv archive", finding.message)

    def test_a_pod_that_cannot_be_stopped_also_blocks_an_nfs_volume(self):
        plan = plan_for(skipped=["Deployment/web", "PersistentVolumeClaim/uploads"])
        self.assertEqual(names(plan.unstoppable), ["Pod/web-1-a"])

    def test_a_workload_that_was_broken_is_not_waited_for(self):
        workloads = plan_for(change=stopped).workloads
        self.assertEqual(list(map(stopping.ready_before, workloads)), [2, 1, 0, 0])

    def test_going_back_also_stops_what_was_added_after_the_import(self):
        def deployment(name, **annotations):
            made = new_object("apps/v1", "Deployment", name, "shop")
            return Object(merged(made.body, {"metadata": {"annotations": annotations}}))

        release, imported = {"meta.helm.sh/release-name": "shop"}, {ORIGIN_ANNOTATION: "uid"}
        objects = [deployment("web", **release, **imported), deployment("added", **release)]
        objects += [deployment("replaced"), deployment("foreign")]
        self.assertEqual(undoing.new_copy(objects, [deployment("replaced")]), objects[:3])
        objects.append(
            new_object("v1", "Namespace", "shop").with_annotation(ORIGIN_ANNOTATION, "uid")
        )
        self.assertEqual(undoing.new_copy(objects, []), objects)

    def test_going_back_needs_the_originals_and_their_nodes(self):
        local = """[{apiVersion: v1, kind: PersistentVolume, metadata: {name: pvc-2}, spec: {
            nodeAffinity: {required: {nodeSelectorTerms: [{matchFields: [
                {key: metadata.name, operator: In, values: [old-1]}]}]}}}}]"""
        plan = plan_for(more=local)
        old = [each for each in plan.inventory.objects if str(each) != "Deployment/web"]

        def lost(*more):
            return [str(each) for each, _ in undoing.lost_at_source(plan.objects, [*old, *more])]

        self.assertEqual(lost(), ["PersistentVolumeClaim/data-db-0", "Deployment/web"])
        self.assertEqual(lost(new_object("v1", "Node", "old-1")), ["Deployment/web"])

    def test_a_second_import_does_not_inherit_later_revisions_or_claims(self):
        patch = {"metadata": {"annotations": {"meta.helm.sh/release-name": "shop"}}}
        plan = plan_for(change=patching("Deployment/web", patch))
        revision = new_object("v1", "Secret", "sh.helm.release.v1.shop.v2", "shop")
        revision.body["metadata"]["labels"] = {"owner": "helm", "name": "shop"}
        claims = [
            new_object("v1", "PersistentVolumeClaim", name, "shop")
            for name in ("data-db-1", "foreign")
        ]
        self.assertEqual(remains(plan, [revision, *claims]), [revision, claims[0]])

    def test_replicated_volumes_stay_replicated(self):
        made = named(plan_for().objects, "StorageClass/longhorn")
        self.assertEqual(made.body["provisioner"], "replicated.shoal.dev")
        self.assertEqual(made.annotations, {})

    def test_a_renamed_class_also_changes_in_templates(self):
        objects = plan_for({"local-path": "replicated"}).objects
        [template] = named(objects, "StatefulSet/db").spec["volumeClaimTemplates"]
        claim = named(objects, "PersistentVolumeClaim/data-db-0")
        self.assertEqual(template["spec"]["storageClassName"], "replicated")
        self.assertEqual(claim.spec["storageClassName"], "replicated")
        self.assertRaisesRegex(Failure, "no StorageClass fast", plan_for, {"local-path": "fast"})

    def test_a_skipped_workload_is_not_stopped_and_blocks_its_volume(self):
        plan = plan_for(skipped=["deployment/web"])
        self.assertEqual(
            names(plan.workloads), ["StatefulSet/db", "CronJob/report", "Deployment/queue"]
        )
        self.assertEqual(names(plan.unstoppable), ["Pod/web-1-a"])
        self.assertEqual(plan_for().unstoppable, [])

    def test_a_stopped_application_has_the_same_plan(self):
        before, after = plan_for(), plan_for(change=stopped)
        self.assertEqual(
            [each.body for each in after.objects], [each.body for each in before.objects]
        )
        self.assertEqual(names(filter(pods.was_working, after.workloads))[0], "Deployment/web")

    def test_stopping_a_stateful_set_keeps_its_claims(self):
        running = named(plan_for().workloads, "StatefulSet/db")
        policy = "persistentVolumeClaimRetentionPolicy.whenScaled"
        self.assertEqual(at(stopped(running).spec, policy), "Retain")
        self.assertEqual(stopping.as_before(stopped(running)).spec, running.spec)

    def test_a_workload_that_somebody_has_started_again_is_taken_as_it_is(self):
        again = stopped(named(plan_for().workloads, "Deployment/web"))
        again.spec["replicas"] = 7
        self.assertEqual(stopping.as_before(again).spec["replicas"], 7)

    def test_a_replica_set_does_not_inherit_the_record_of_its_deployment(self):
        deployment = stopped(named(plan_for().workloads, "Deployment/web"))
        inherited = {"kind": "ReplicaSet", "metadata": {"uid": "web-1"}}
        self.assertTrue(stopping.record_of(deployment))
        self.assertIsNone(stopping.record_of(Object(merged(deployment.body, inherited))))

    def test_the_status_of_a_custom_resource_follows_its_new_generation(self):
        queue = named(plan_for().originals.values(), "Queue.example.com/queue")
        self.assertEqual(creation.rebased_status(queue, 1), {"observedGeneration": 1, "id": "q7"})


def patching(name, patch):
    return lambda each: Object(merged(each.body, patch)) if str(each) == name else each


class Risks(unittest.TestCase):
    def expect(self, words, **changes):
        """Only the changes cause a finding with these words."""

        def messages(plan):
            return " ".join(each.message for each in risks.risks_of(plan))

        self.assertNotIn(words, messages(plan_for()))
        self.assertIn(words, messages(plan_for(**changes)))

    def test_a_private_ingress_is_not_published(self):
        for name in ("tailscale", "nginx-internal"):
            change = patching("Ingress/web", {"spec": {"ingressClassName": name}})
            self.expect("may be private", change=change)

    def test_a_pod_on_a_dead_node(self):
        status = "status: {conditions: [{type: Ready, status: Unknown}]}"
        node = f"[{{apiVersion: v1, kind: Node, metadata: {{name: old-2}}, {status}}}]"
        self.expect("Pod/web-1-a cannot be stopped", more=node)

    def test_a_job_that_helm_would_run_again(self):
        patch = {"metadata": {"annotations": {"meta.helm.sh/release-name": "shop"}}}
        self.expect("runs it again", change=patching("Job/migrate", patch))

    def test_a_workload_that_k3s_would_start_again(self):
        patch = {"metadata": {"labels": {"objectset.rio.cattle.io/hash": "1"}}}
        self.expect("Tell k3s", change=patching("Deployment/web", patch))

    def test_volumes_that_behave_differently_after_the_copy(self):
        volume = "[{apiVersion: v1, kind: PersistentVolume, metadata: {name: pvc-1}, spec: %s}]"
        self.expect("file server", more=volume % "{csi: {driver: nfs.csi.k8s.io}}")
        change = patching("Pod/web-1-a", {"spec": {"securityContext": {"fsGroup": 1000}}})
        self.expect("fsGroup", more=volume % "{hostPath: {path: /data}}", change=change)

    def test_an_operator_that_other_namespaces_need(self):
        plan = plan_for()
        definition = named(plan.objects, "CustomResourceDefinition/queues.example.com")
        queues = [new_object("example.com/v1", "Queue", "queue", name) for name in ("shop", "blog")]
        self.assertEqual(risks.abandoned(definition, queues[:1], plan), [])
        self.assertIn("blog", risks.abandoned(definition, queues, plan)[0].message)

    def test_an_imported_definition_does_not_prove_an_operator(self):
        plan = plan_for()
        definition = named(plan.objects, "CustomResourceDefinition/queues.example.com")
        imported = definition.with_annotation(ORIGIN_ANNOTATION, "uid")
        self.assertEqual(check.missing_operators(plan.inventory, plan.objects, [definition]), [])
        self.assertEqual(len(check.missing_operators(plan.inventory, plan.objects, [imported])), 1)


class Pods(unittest.TestCase):
    def test_each_volume_is_received_where_its_pod_fits(self):
        web, db = pods.stand_ins(plan_for(), "busybox")
        self.assertEqual((web.claims, db.claims), (["uploads"], ["data-db-0"]))
        self.assertEqual(db.pod.spec["nodeSelector"], {"disk": "fast"})
        self.assertEqual(
            [each["image"] for each in db.pod.spec["containers"]], ["busybox", "postgres"]
        )
        [mount] = web.pod.spec["containers"][1]["volumeMounts"]
        self.assertEqual((mount["mountPath"], mount["readOnly"]), ("/volumes/archive", True))
        self.assertNotIn("serve", json.dumps(db.pod.body))

    def test_claims_that_a_cron_job_mounts_together_share_a_node(self):
        volumes = [
            {"persistentVolumeClaim": {"claimName": name}} for name in ("uploads", "data-db-0")
        ]
        job = {"spec": {"template": {"spec": {"volumes": volumes}}}}
        plan = plan_for(change=patching("CronJob/report", {"spec": {"jobTemplate": job}}))
        claims = [each.claims for each in pods.stand_ins(plan, "busybox")]
        self.assertEqual(claims, [["data-db-0", "uploads"], []])

    def test_a_reader_takes_the_defaults_of_a_limit_range(self):
        quota = "- {apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: shop}}\n"
        limits = quota.replace(
            "ResourceQuota", "LimitRange, spec: {limits: [{default: {cpu: 1m}}]}"
        )
        for more, has_own in ((quota, True), (quota + limits, False)):
            plan = plan_for(more=more)
            [container] = pods.reader(plan, plan.volumes[0], "busybox").spec["containers"]
            self.assertEqual("resources" in container, has_own)

    def test_a_reader_cannot_write_and_runs_beside_the_application(self):
        plan = plan_for()
        spec = pods.reader(plan, plan.volumes[0], "busybox").spec
        self.assertEqual(spec["nodeName"], "old-2")
        self.assertTrue(spec["containers"][0]["volumeMounts"][0]["readOnly"])

    def test_the_reason_for_a_missing_volume_comes_from_an_event(self):
        pod = pods.stand_ins(plan_for(), "busybox")[0].pod
        about = {"involvedObject": {"name": "uploads", "uid": "claim"}}
        event = Object({"reason": "ProvisioningFailed", "message": "the pool is full", **about})
        self.assertEqual(pods.trouble_with_volumes(pod, [event]), " (the pool is full)")

    def test_an_image_that_cannot_be_pulled_is_an_obstacle(self):
        pod = pods.stand_ins(plan_for(), "busybox")[1].pod

        def obstacle(state):
            statuses = [
                {"name": pods.CONTAINER, "state": {"running": {}}},
                {"name": "db", "state": state},
            ]
            return pods.obstacle_of(Object(pod.body | {"status": {"containerStatuses": statuses}}))

        self.assertIsNone(obstacle({"terminated": {"reason": "StartError"}}))
        self.assertFalse(obstacle({"waiting": {"reason": "ContainerCreating"}}).is_error)
        self.assertTrue(obstacle({"waiting": {"reason": "ImagePullBackOff"}}).is_error)


if __name__ == "__main__":
    unittest.main()
