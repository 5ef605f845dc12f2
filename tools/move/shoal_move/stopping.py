"""How workloads are stopped and started again without deleting anything. Pure.

The patch that stops a workload also records, in an annotation, the patch that starts it again. The
cluster thus has all that a repeated or undone import needs, and the workstation keeps no state.
"""

import json
from typing import NamedTuple

from .objects import Json, Object, at, merged

BEFORE_ANNOTATION = "shoal.dev/before-import"
# Marks the pods that an import runs itself.
POD_LABEL = "shoal.dev/import"
# No node has this label, so a DaemonSet that selects it has no pods.
NO_NODE_LABEL = "shoal.dev/stopped-by-import"
SCALED_KINDS = ("Deployment", "StatefulSet", "ReplicaSet", "ReplicationController")
STOPPABLE_KINDS = (*SCALED_KINDS, "DaemonSet", "CronJob")


def is_ours(pod: Object) -> bool:
    return pod.kind == "Pod" and POD_LABEL in pod.labels


def is_stopped(workload: Object) -> bool:
    if workload.kind == "CronJob":
        return bool(workload.spec.get("suspend"))
    if workload.kind == "DaemonSet":
        return NO_NODE_LABEL in (at(workload.template, "spec.nodeSelector") or {})
    return workload.spec.get("replicas") == 0


class Record(NamedTuple):
    """The content of BEFORE_ANNOTATION."""

    uid: str  # of the workload; a Deployment copies its annotations to its ReplicaSets
    at: float  # in seconds since 1970
    spec: Json  # the patch that starts the workload again
    ready: int  # how many pods were ready
    # The uid of the namespace kube-system in the cluster that takes over. Empty after --undo.
    successor: str


def record_of(workload: Object) -> Record | None:
    """Returns a record if an import has stopped the workload, and nobody has started it since."""
    if workload.kind not in STOPPABLE_KINDS or BEFORE_ANNOTATION not in workload.annotations:
        return None
    record = Record(**json.loads(workload.annotations[BEFORE_ANNOTATION]))
    return record if record.uid == workload.uid and is_stopped(workload) else None


def ready_pods(workload: Object) -> int:
    if workload.kind not in STOPPABLE_KINDS or is_stopped(workload):
        return 0
    return int(
        at(workload.body, "status.readyReplicas") or at(workload.body, "status.numberReady") or 0
    )


def ready_before(workload: Object) -> int:
    """As many pods must become ready elsewhere. A workload that was broken may stay broken."""
    record = record_of(workload)
    return record.ready if record else ready_pods(workload)


def stop_patch(workload: Object, now: float, successor: str) -> Json:
    """The workload must not be stopped already."""
    stop: Json
    start: Json
    if workload.kind == "CronJob":
        stop, start = {"suspend": True}, {"suspend": False}
    elif workload.kind == "DaemonSet":
        stop = {"template": {"spec": {"nodeSelector": {NO_NODE_LABEL: "true"}}}}
        start = {"template": {"spec": {"nodeSelector": {NO_NODE_LABEL: None}}}}
    else:
        stop, start = {"replicas": 0}, {"replicas": workload.spec.get("replicas", 1)}

    # With this policy, scaling a StatefulSet down would delete its data.
    retention = "persistentVolumeClaimRetentionPolicy"
    if at(workload.spec, f"{retention}.whenScaled") == "Delete":
        stop |= {retention: {"whenScaled": "Retain"}}
        start |= {retention: {"whenScaled": "Delete"}}
    record = json.dumps(Record(workload.uid, now, start, ready_pods(workload), successor)._asdict())
    return {"metadata": {"annotations": {BEFORE_ANNOTATION: record}}, "spec": stop}


def start_patch(workload: Object) -> Json:
    record = record_of(workload)
    patch: Json = {"metadata": {"annotations": {BEFORE_ANNOTATION: None}}}
    return patch | {"spec": record.spec} if record else patch


def as_before(each: Object) -> Object:
    """Returns the object as it was before an import stopped it."""
    return Object(merged(each.body, start_patch(each))) if record_of(each) else each
