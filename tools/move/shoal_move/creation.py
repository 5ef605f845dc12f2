"""Creates the objects of a plan at the target. Every step can be interrupted and repeated."""

import contextlib
import copy
import itertools
import json
from typing import NamedTuple

from . import selection
from .api import Api, Refused, ignoring, in_parallel
from .objects import (
    Failure,
    Json,
    Key,
    Object,
    at,
    is_built_in,
    new_object,
    of_kind,
    qualified_kind,
    values_at,
)
from .plan import LAST_KINDS, ORIGIN_ANNOTATION, PASSIVE_KINDS, SHARED_KINDS, Plan, rank
from .terminal import listed

# On each namespace, from the moment at which the application may run at the target. The volumes
# there may then have newer data than those of the source, so they are never copied again.
STATE_ANNOTATION = "shoal.dev/import"
# A repeated import replaces these.
UPDATED_KINDS = ("ConfigMap", "Secret", "Role", "RoleBinding")


class State(NamedTuple):
    phase: str  # "starting", "done" or "undone"
    # The uid at the source of each namespace that has moved together.
    origins: dict[str, str]
    # The values of --skip and --storage-class, with which a later run finishes the start.
    skipped: list[str]
    storage_classes: dict[str, str]
    downtime_s: float | None = None


def is_idle(namespace: Object) -> bool:
    """Whether an import has prepared this namespace or has been undone, so that nothing runs."""
    if STATE_ANNOTATION not in namespace.annotations:
        return ORIGIN_ANNOTATION in namespace.annotations
    return State(**json.loads(namespace.annotations[STATE_ANNOTATION])).phase == "undone"


def read_state(target: Api, origins: dict[str, str]) -> State | None:
    """Returns None if no namespace has been started at the target."""
    states = []
    for name in origins:
        namespace = target.get(Key("Namespace", "", name))
        if namespace and STATE_ANNOTATION in namespace.annotations:
            state = State(**json.loads(namespace.annotations[STATE_ANNOTATION]))
            if state.origins.get(name) != origins[name]:
                raise Failure(
                    f"the namespace {name} in {target.name} has come from another cluster"
                )
            if state.origins != origins:
                flags = " ".join(f"-n {each}" for each in state.origins)
                raise Failure(f"{name} has been imported with {flags}; name the same namespaces")
            states.append(state)
    # An interruption may have left the namespaces in different phases.
    order = ("undone", "done", "starting")
    return min(states, key=lambda state: order.index(state.phase), default=None)


def write_state(target: Api, namespaces: list[str], state: State | None) -> None:
    text = json.dumps(state._asdict()) if state else None
    for name in namespaces:
        namespace = new_object("v1", "Namespace", name)
        with contextlib.nullcontext() if state else ignoring(404):
            target.patch(namespace, {"metadata": {"annotations": {STATE_ANNOTATION: text}}})


def origins_of(namespaces: list[Object]) -> dict[str, str]:
    return {each.name: each.uid for each in of_kind(namespaces, "Namespace")}


class Creation:
    def __init__(self, target: Api, plan: Plan):
        self._target, self._plan = target, plan
        self._origins = origins_of(plan.inventory.objects)

    def _origin_of(self, key: Key) -> str:
        name = key.name if key.kind == "Namespace" else key.namespace
        return self._origins.get(name) or min(self._origins.values())

    def _marked(self, each: Object) -> Object:
        return each.with_annotation(ORIGIN_ANNOTATION, self._origin_of(each.key))

    def _is_ours(self, existing: Object) -> bool:
        # Every namespace has this service account, to which ours only adds.
        if (existing.kind, existing.name) == ("ServiceAccount", "default"):
            return True
        return existing.annotations.get(ORIGIN_ANNOTATION) in self._origins.values()

    def check_names(self) -> None:
        """Changes nothing."""
        wanted = [each.key for each in self._plan.objects if each.kind not in SHARED_KINDS]
        existing = filter(None, in_parallel(self._target.get, wanted))
        if taken := [str(each) for each in existing if not self._is_ours(each)]:
            raise Failure(
                f"{self._target.name} already has {listed(taken, 20)}. Nothing was changed. "
                "Delete each such object there, or keep it with --skip KIND/NAME"
            )

    def _create(self, each: Object) -> Object | None:
        """Returns None if the target has an object of its own that serves the purpose."""
        try:
            return Object(self._target.create(self._marked(each)).body)
        except Refused as refusal:
            existing = self._target.get(each.key) if refusal.code == 409 else None
            if not existing:
                raise Failure(f"cannot create {each}: {refusal}") from None
        if self._is_ours(existing):
            return self._update(existing, each)
        if each.kind not in SHARED_KINDS:
            raise Failure(f"{self._target.name} already has {each}; delete it there")
        return None

    def _update(self, existing: Object, each: Object) -> Object:
        """Brings an object of an earlier run up to date."""
        if each.kind == "Namespace":
            return self._target.patch(existing, {"metadata": {"labels": each.labels}})
        if each.kind == "ServiceAccount":
            secrets = values_at(each.body, "imagePullSecrets[]")
            secrets += [
                one for one in values_at(existing.body, "imagePullSecrets[]") if one not in secrets
            ]
            return self._target.patch(existing, each.body | {"imagePullSecrets": secrets})
        # The claim of the earlier run has been deleted, and the new one has another uid.
        if each.kind == "PersistentVolume" and at(existing.body, "status.phase") == "Released":
            return self._target.patch(existing, {"spec": {"claimRef": {"uid": None}}})
        if each.kind in UPDATED_KINDS and at(each.body, "type") != selection.SERVICE_ACCOUNT_TOKEN:
            return self._target.replace(self._marked(each))
        return existing

    def _restore(self, each: Object) -> None:
        """Creates an object, and adds what a create cannot set."""
        created, original = self._create(each), self._plan.originals.get(each.key)
        if not created or not original:
            return
        resource = self._target.resource(each.kind, each.api_version)
        # An operator may keep facts in the status that it cannot find out again. If it has written
        # a status already, that is the newer one.
        if resource and not is_built_in(each.group) and "status" in original.body:
            if not any(is_status_entry(entry) for entry in entries_of(created)):
                status = rebased_status(original, at(created.body, "metadata.generation"))
                subresource = "/status" if resource.has_status else ""
                self._target.patch(created, {"status": status}, subresource)
        # A create makes us the manager of all fields, and Helm's next apply would conflict.
        if authors := selection.managed_fields(original):
            self._target.patch(created, {"metadata": {"managedFields": authors}})

    def _restore_all(self, objects: list[Object]) -> None:
        for _, group in itertools.groupby(objects, rank):
            batch = list(group)
            in_parallel(self._restore, batch)
            self._target.await_kinds(of_kind(batch, "CustomResourceDefinition"))

    def _restore_owners(self, each: Object) -> None:
        """Owners have new uids. A reference with the old one would get the object deleted."""
        original = self._plan.originals.get(each.key)
        references = []
        for owner in original.owners if original else []:
            kind = qualified_kind(owner["apiVersion"], owner["kind"])
            for key in (Key(kind, each.namespace, owner["name"]), Key(kind, "", owner["name"])):
                if key in self._plan.originals and (created := self._target.get(key)):
                    references.append(owner | {"uid": created.uid})
        if references and self._target.get(each.key):
            self._target.patch(each, {"metadata": {"ownerReferences": references}})

    def create_passive(self) -> None:
        """Creates or updates what starts nothing."""
        self._restore_all([each for each in self._plan.objects if each.kind in PASSIVE_KINDS])
        # Pods are refused until it exists, and its controller may be slower than we are.
        for namespace in self._plan.namespaces:
            with ignoring(409):
                self._target.create(new_object("v1", "ServiceAccount", "default", namespace))

    def _active(self) -> list[Object]:
        return [each for each in self._plan.objects if each.kind not in PASSIVE_KINDS]

    def rehearse(self) -> None:
        """Submits the other objects as dry runs, which also reach the target's webhooks."""

        def rehearse(each: Object) -> None:
            try:
                with ignoring(409):
                    self._target.create(each, dry_run=True)
            except Refused as refusal:
                raise Failure(
                    f"cannot create {each}: {refusal}. Change it, or use --skip"
                ) from None

        in_parallel(rehearse, self._active())

    def create_active(self) -> None:
        """Starts the application."""
        first = [
            each for each in self._active() if not each.template and each.kind not in LAST_KINDS
        ]
        self._restore_all(first)
        # An operator must find its Secrets and claims owned when it starts.
        in_parallel(self._restore_owners, self._plan.objects)
        self._restore_all([each for each in self._active() if each not in first])
        # Now the workloads exist, too.
        in_parallel(self._restore_owners, self._plan.objects)


def entries_of(each: Object) -> list[Json]:
    return values_at(each.body, "metadata.managedFields[]")


def is_status_entry(entry: Json) -> bool:
    return "f:status" in entry.get("fieldsV1", {})


def rebased_status(original: Object, generation: int) -> object:
    """Generations start at 1 again. An operator that compares them must not miss later changes."""
    status = copy.deepcopy(original.body["status"])
    old = at(original.body, "metadata.generation")
    for holder in [status, *values_at(status, "conditions[]")]:
        if isinstance(at(holder, "observedGeneration"), int):
            holder["observedGeneration"] = generation if holder["observedGeneration"] == old else 0
    return status
