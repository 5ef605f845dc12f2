"""Decides what an import creates at the target, in which order, and with which changes. Pure."""

import dataclasses
from typing import NamedTuple

from . import selection, stopping
from .inventory import Inventory
from .objects import (
    Failure,
    Json,
    Key,
    Object,
    at,
    claims_of,
    is_built_in,
    is_finished,
    new_object,
    of_kind,
    values_at,
)
from .references import is_claim_of

# These kinds start nothing and attract no traffic, so they are created, in this order, while the
# application still runs at the source.
PASSIVE_KINDS = (
    "Namespace",
    "CustomResourceDefinition",
    "StorageClass",
    "IngressClass",
    "GatewayClass",
    "PriorityClass",
    "ServiceAccount",
    "ClusterRole",
    "Role",
    "ClusterRoleBinding",
    "RoleBinding",
    "Secret",
    "ConfigMap",
    "PersistentVolume",
    "PersistentVolumeClaim",
)
# These would refuse or delay the creation of other objects while their servers are not ready.
LAST_KINDS = (
    "APIService",
    "MutatingWebhookConfiguration",
    "ValidatingAdmissionPolicyBinding",
    "ValidatingWebhookConfiguration",
)
# If the target has such an object already, the application uses it.
SHARED_KINDS = (
    "Namespace",
    "CustomResourceDefinition",
    "StorageClass",
    "IngressClass",
    "GatewayClass",
    "PriorityClass",
    "ClusterRole",
)
# On each object that an import has created: the uid of its namespace at the source. A repeated
# import recognizes its own objects by it.
ORIGIN_ANNOTATION = "shoal.dev/imported-from"
DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class"
OLD_STORAGE_CLASS = "volume.beta.kubernetes.io/storage-class"
OLD_INGRESS_CLASS = "kubernetes.io/ingress.class"
LOCAL_PROVISIONER = "local-path.shoal.dev"
REPLICATED_PROVISIONER = "replicated.shoal.dev"
# The provisioners of other clusters whose volumes are on one node.
ONE_NODE_PROVISIONERS = ("local", "hostpath", "no-provisioner", "lvm", "zfs")


class Change(NamedTuple):
    object: Key
    text: str


@dataclasses.dataclass
class Plan:
    inventory: Inventory
    # What to create, in this order.
    objects: list[Object]
    # The same objects as the source has them. The classes that the import adds are not among them.
    originals: dict[Key, Object]
    left_out: dict[Key, str]
    # Those of the objects that the target has of its own, and that the application can share.
    reused: list[Key]
    changes: list[Change]
    # The classes that an import, this or an earlier one, has made in place of those of the source.
    substitutes: set[Key]
    # The claims at the source that have data, and those of them whose files are copied.
    bound_claims: list[Object]
    volumes: list[Object]
    # The workloads at the source that are stopped, including those of operators.
    workloads: list[Object]
    # The pods at the source that use one of the claims, and that only the user can stop.
    unstoppable: list[Object]

    @property
    def namespaces(self) -> list[str]:
        return self.inventory.namespaces


def rank(each: Object) -> int:
    """Custom resources come before workloads, so that an operator that moves along finds them
    complete. Pods need the variables of Services, and the defaults of LimitRanges."""
    if each.kind in PASSIVE_KINDS:
        return PASSIVE_KINDS.index(each.kind)
    order = [
        is_built_in(each.group) and not each.template and each.kind not in LAST_KINDS,
        not is_built_in(each.group),
        bool(each.template) and each.kind != "CronJob",
        each.kind == "CronJob",
        True,
    ]
    return len(PASSIVE_KINDS) + order.index(True)


def claim_templates(each: Object) -> list[Json]:
    """Returns the parts of an object that have the form of a claim."""
    if each.kind == "PersistentVolumeClaim":
        return [] if "volumeName" in each.spec else [each.body]
    found = [claim for _, claim in each.in_pod_spec("volumes[].ephemeral.volumeClaimTemplate")]
    return found + (values_at(each.spec, "volumeClaimTemplates[]") if each.template else [])


class Adapter:
    """Fits portable objects to the target, in place.

    A class that the target lacks is created there under its old name. Charts and manifests then
    stay valid, which matters because the class of a claim cannot be changed by a later upgrade.
    """

    def __init__(self, source: dict[Key, Object], target: list[Object], renamed: dict[str, str]):
        self._source = source
        self._target = {each.key: each for each in target}
        self._renamed = renamed
        self.classes: list[Object] = []
        self.changes: list[Change] = []
        for new in renamed.values():
            if Key("StorageClass", "", new) not in self._target:
                raise Failure(f"the target has no StorageClass {new}; correct --storage-class")

    def _changed(self, each: Object, text: str) -> None:
        advice = "; set this in the chart's values before the next upgrade" if each.release else ""
        self.changes.append(Change(each.key, text + advice))

    def _add_class(self, made: Object, text: str) -> None:
        if made.key not in self._target:
            self._target[made.key] = made
            self.classes.append(made)
            self.changes.append(Change(made.key, text))

    def _substitute_for(self, name: str) -> Object:
        """Volumes that could follow their pod before keep that ability if the target has it."""
        classes = [each for each in of_kind(self._target.values(), "StorageClass") if each.uid]
        old = self._source.get(Key("StorageClass", "", name))
        if old and not any(word in old.body["provisioner"] for word in ONE_NODE_PROVISIONERS):
            for each in classes:
                if each.body["provisioner"] == REPLICATED_PROVISIONER:
                    return each
        for each in classes:
            if each.annotations.get(DEFAULT_CLASS) == "true":
                return each
        raise Failure(f"the target has no default StorageClass; use --storage-class {name}=NAME")

    def _storage_class(self, each: Object, claim: Json) -> Object:
        annotations = at(claim, "metadata.annotations") or {}
        name = annotations.get(OLD_STORAGE_CLASS, claim["spec"].get("storageClassName"))
        if name is None and each.kind != "PersistentVolumeClaim":
            return self._substitute_for("")
        if not name or name in self._renamed:
            new = self._renamed.get(name or "") or self._substitute_for("").name
            annotations.pop(OLD_STORAGE_CLASS, None)
            claim["spec"]["storageClassName"] = new
            self._changed(each, f'the storage class "{name or ""}" becomes {new}')
            name = new

        key = Key("StorageClass", "", name)
        if key not in self._target:
            model = self._substitute_for(name)
            fields = {field: value for field, value in model.body.items() if field != "metadata"}
            # A user who has chosen Retain relies on it.
            if key in self._source and self._source[key].body.get("reclaimPolicy") == "Retain":
                fields["reclaimPolicy"] = "Retain"
            is_local = model.body["provisioner"] == LOCAL_PROVISIONER
            self._add_class(
                Object(fields | {"metadata": {"name": name}}),
                f"is created as a copy of {model.name}"
                + (", so each volume is a folder on one node" if is_local else ""),
            )
        return self._target[key]

    def _adapt_claim(self, each: Object, claim: Json) -> None:
        provisioner = self._storage_class(each, claim).body["provisioner"]
        is_shared = any(mode.endswith("Many") for mode in claim["spec"].get("accessModes", []))
        if is_shared and provisioner in (LOCAL_PROVISIONER, REPLICATED_PROVISIONER):
            claim["spec"]["accessModes"] = ["ReadWriteOnce"]
            self._changed(each, "the access mode becomes ReadWriteOnce, so its pods share a node")
        if claim["spec"].pop("selector", None):
            self._changed(each, "the selector of volumes is removed")

    def adapt(self, each: Object) -> None:
        for claim in claim_templates(each):
            self._adapt_claim(each, claim)
        if each.kind == "PersistentVolumeClaim" and "volumeName" not in each.spec:
            if selection.is_declared(self._source[each.key], "volumeName"):
                self._changed(each, "spec.volumeName is removed")
        if each.kind == "Service" and each.spec.get("clusterIP", "None") != "None":
            self._changed(each, f"the fixed cluster IP {each.spec.pop('clusterIP')} is removed")

        if each.kind == "Ingress":
            name = each.spec.get("ingressClassName") or each.annotations.get(OLD_INGRESS_CLASS)
            spec = {"controller": "shoal.dev/ingress"}
            made = new_object("networking.k8s.io/v1", "IngressClass", name or "shoal", spec=spec)
            if made.name != "shoal":
                self._add_class(made, "is created, and served by the built-in Ingress")
        elif each.kind == "Gateway":
            spec = {"controllerName": "shoal.dev/gateway"}
            made = new_object(
                each.api_version, "GatewayClass", each.spec["gatewayClassName"], spec=spec
            )
            self._add_class(made, "is created, and served by the built-in Ingress")


def descendants(roots: list[Object], objects: list[Object]) -> set[str]:
    """Returns the uids of the roots and of all that they own, directly or not."""
    uids = {each.uid for each in roots}
    while more := {
        each.uid
        for each in objects
        if each.uid not in uids and any(owner["uid"] in uids for owner in each.owners)
    }:
        uids |= more
    return uids


def stoppable(roots: list[Object], objects: list[Object]) -> list[Object]:
    """Returns the workloads to stop: those among the roots, and those of their operators."""
    moving = descendants(roots, objects)
    return [
        each
        for each in of_kind(objects, *stopping.STOPPABLE_KINDS)
        if each.uid in moving and (not each.owners or selection.is_run_by_operator(each))
    ]


def users_of(volumes: list[Object], pods: list[Object]) -> list[Object]:
    """Returns the pods that can still write to one of the claims."""
    claims = {(each.namespace, each.name) for each in volumes}
    return [
        pod
        for pod in pods
        if not is_finished(pod)
        and not stopping.is_ours(pod)
        and any((pod.namespace, name) in claims for name in claims_of(pod))
    ]


def make_plan(
    inventory: Inventory, target: list[Object], renamed: dict[str, str], skipped: list[str]
) -> Plan:
    """`target` has its cluster-scoped objects. `renamed` maps old storage classes to new ones."""
    source = {each.key: each for each in inventory.objects}
    chosen = selection.select(inventory, skipped)
    claims = of_kind(chosen.objects, "PersistentVolumeClaim")
    bound = [claim for claim in claims if at(claim.body, "status.phase") == "Bound"]
    volumes = [claim for claim in bound if not selection.network_volume(claim, source)]
    for claim in volumes:
        if claim.spec.get("volumeMode") == "Block":
            raise Failure(f"{claim} is a block device, which cannot be copied; use --skip {claim}")

    objects = [selection.portable(each, source) for each in chosen.objects]
    moving_classes = [each for each in objects if each.kind.endswith("Class")]
    adapter = Adapter(source, moving_classes + target, renamed)
    for each in objects:
        adapter.adapt(each)

    native = {each.key for each in target if ORIGIN_ANNOTATION not in each.annotations}
    classes = {each.key for each in adapter.classes + target if each.kind.endswith("Class")}
    workloads = stoppable(chosen.objects, inventory.objects)
    # Jobs end by themselves.
    stopped = descendants(workloads + of_kind(inventory.objects, "Job"), inventory.objects)
    users = users_of(bound, of_kind(inventory.objects, "Pod"))
    return Plan(
        inventory=inventory,
        objects=sorted(objects + adapter.classes, key=lambda each: (rank(each), each.key)),
        originals={each.key: each for each in chosen.objects},
        left_out=chosen.left_out,
        reused=[each.key for each in objects if each.kind in SHARED_KINDS and each.key in native],
        changes=list(dict.fromkeys(adapter.changes)),
        substitutes=classes - native - {each.key for each in moving_classes},
        bound_claims=bound,
        volumes=volumes,
        workloads=workloads,
        unstoppable=[pod for pod in users if pod.uid not in stopped],
    )


def remains(plan: Plan, at_target: list[Object]) -> list[Object]:
    """Returns what the target still has of an import that was undone, and what a new import would
    not replace: the claims, the history of the releases, and all that was created at the start."""
    keys = {each.key for each in plan.objects if each.kind not in PASSIVE_KINDS}
    keys |= {each.key for each in of_kind(plan.objects, "PersistentVolumeClaim")}
    releases = {
        (each.namespace, each.release) for each in plan.objects if each.release and each.namespace
    }
    stateful_sets = of_kind(plan.objects, "StatefulSet")

    def is_left(each: Object) -> bool:
        if each.kind == "PersistentVolumeClaim" and any(
            each.namespace == owner.namespace and is_claim_of(each, owner)
            for owner in stateful_sets
        ):
            return True
        return each.key in keys or ((each.namespace, each.release) in releases and not each.owners)

    return [each for each in at_target if is_left(each) and each.key not in plan.left_out]
