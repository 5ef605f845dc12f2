"""The pods that an import runs itself. Pure.

At the source, a *reader* mounts each claim read-only. At the target, a *stand-in* takes the place
of each pod of the application. It has that pod's labels, constraints, requests and images, but runs
none of its programs. The scheduler thus puts each volume where its pod fits, and the nodes pull the
images before the downtime begins. If the pod has claims, the stand-in also receives their files.
"""

import copy
import hashlib
from typing import NamedTuple

from . import selection, stopping
from .objects import (
    Json,
    Key,
    Object,
    at,
    claims_of,
    drop,
    map_at,
    new_object,
    of_kind,
    text_at,
    values_at,
)
from .plan import Plan, users_of

# The container that runs rsync. It has each claim at /volumes/NAME.
CONTAINER = "shoal-import"
# The pods end by themselves if the command is killed and never repeated.
LIFETIME_S = 7 * 86400
PLACEMENT_FIELDS = (
    "affinity",
    "imagePullSecrets",
    "nodeName",
    "nodeSelector",
    "priorityClassName",
    "serviceAccountName",
    "tolerations",
    "topologySpreadConstraints",
)
# A ResourceQuota may require that every container has these.
COPY_RESOURCES = {
    "requests": {"cpu": "10m", "memory": "32Mi"},
    "limits": {"cpu": "1", "memory": "512Mi"},
}


ClaimName = tuple[str, str]  # with the namespace first


class StandIn(NamedTuple):
    pod: Object
    # The workload or claim that it stands for.
    purpose: Key
    # The claims whose files it receives.
    claims: list[str]
    # Whether the application would be down if such a pod could not run.
    is_vital: bool


def volume_name(claim: str) -> str:
    """The name of a claim may be too long for a volume, and may contain dots."""
    return hashlib.sha256(claim.encode()).hexdigest()[:16]


def mounts(claims: list[str], read_only: bool) -> list[Json]:
    return [
        {"name": volume_name(name), "mountPath": f"/volumes/{name}", "readOnly": read_only}
        for name in claims
    ]


def copy_container(image: str, claims: list[str], read_only: bool) -> Json:
    return {
        "name": CONTAINER,
        "image": image,
        "imagePullPolicy": "IfNotPresent",
        "command": ["sh", "-c", f"trap exit TERM; sleep {LIFETIME_S} & wait"],
        # Only root can read all files and set their owners. It needs no further privileges.
        "securityContext": {"runAsUser": 0, "runAsGroup": 0, "runAsNonRoot": False},
        "volumeMounts": mounts(claims, read_only),
    }


def own_pod(name: str, namespace: str, labels: Json, claims: list[str], spec: Json) -> Object:
    volumes = [
        {"name": volume_name(claim), "persistentVolumeClaim": {"claimName": claim}}
        for claim in claims
    ]
    pod = new_object("v1", "Pod", name, namespace)
    pod.body["spec"] = spec | {
        "volumes": volumes,
        "restartPolicy": "Never",
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "terminationGracePeriodSeconds": 1,
        # No controller sets this condition, so the pod gets no traffic.
        "readinessGates": [{"conditionType": "shoal.dev/never"}],
    }
    pod.body["metadata"] |= {
        "labels": labels | {stopping.POD_LABEL: "true", "sidecar.istio.io/inject": "false"},
        "annotations": {"linkerd.io/inject": "disabled"},
    }
    return pod


def reader(plan: Plan, claim: Object, image: str) -> Object:
    container = copy_container(image, [claim.name], read_only=True)
    neighbours = [each for each in plan.inventory.objects if each.namespace == claim.namespace]
    ranges = of_kind(neighbours, "LimitRange")
    has_defaults = any(values_at(each.spec, "limits[].default") for each in ranges)
    if of_kind(neighbours, "ResourceQuota") and not has_defaults:
        container["resources"] = COPY_RESOURCES
    spec: Json = {"containers": [container], "tolerations": [{"operator": "Exists"}]}
    # Most volumes can be attached to only one node at a time.
    for user in users_of([claim], of_kind(plan.inventory.objects, "Pod")):
        if "nodeName" in user.spec:
            spec["nodeName"] = user.spec["nodeName"]
    return own_pod(f"shoal-import-{claim.uid}", claim.namespace, {}, [claim.name], spec)


def idle_containers(workload: Object, with_requests: bool) -> list[Json]:
    """Returns containers that make the node pull the workload's images, and then fail to start."""
    containers = []
    for field, each in workload.in_pod_spec("containers[]"):
        kept = ["name", "image", "imagePullPolicy", "securityContext"]
        if with_requests and "initContainers" not in field:
            kept.append("resources")
        container = copy.deepcopy({name: each[name] for name in kept if name in each})
        drop(container, "resources.claims")
        containers.append(container | {"command": ["/shoal-import-only-pulls-this-image"]})
    return containers


def claims_of_each_pod(workload: Object) -> list[list[str]]:
    """The pods of a StatefulSet have different claims. For other kinds, one pod stands for all."""
    templates = values_at(workload.spec, "volumeClaimTemplates[].metadata.name")
    first = at(workload.spec, "ordinals.start") or 0
    count = max(workload.spec.get("replicas", 1), 1) if templates else 1
    return [
        claims_of(workload) + [f"{name}-{workload.name}-{ordinal}" for name in templates]
        for ordinal in range(first, first + count)
    ]


def was_working(workload: Object) -> bool:
    return stopping.ready_before(workload) > 0


def groups_of_claims(of_each_pod: list[set[ClaimName]]) -> dict[ClaimName, set[ClaimName]]:
    """Claims must be on one node if any pod, even that of a CronJob, mounts them together."""
    groups: dict[ClaimName, set[ClaimName]] = {}
    for claims in of_each_pod:
        group = claims.union(*(groups.get(claim, ()) for claim in claims))
        groups |= dict.fromkeys(group, group)
    return groups


def stand_ins(plan: Plan, image: str) -> list[StandIn]:
    operated_pods = [each for each in plan.unstoppable if selection.is_run_by_operator(each)]
    future_pods = [
        (workload, claims)
        for workload in plan.workloads + operated_pods
        for claims in claims_of_each_pod(stopping.as_before(workload))
    ]
    # The first pod of a claim decides where it goes. The claims that no pod uses come last.
    future_pods.sort(key=lambda pair: not was_working(pair[0]))
    future_pods += [(claim, [claim.name]) for claim in plan.volumes]

    copied = {(claim.namespace, claim.name) for claim in plan.volumes}
    on_nfs = {(claim.namespace, claim.name) for claim in plan.bound_claims} - copied
    groups = groups_of_claims(
        [{(each.namespace, name) for name in claims} & copied for each, claims in future_pods]
    )
    assigned: set[ClaimName] = set()
    result: list[StandIn] = []
    for each, claims in future_pods:
        group = {claim for name in claims for claim in groups.get((each.namespace, name), [])}
        received = sorted(name for _, name in group - assigned)
        assigned |= group
        is_vital = was_working(each)
        if not received and not is_vital:
            continue

        template = stopping.as_before(each).template
        spec = {
            name: value
            for name, value in map_at(template, "spec").items()
            if name in PLACEMENT_FIELDS
        }
        # The operator has yet to create the service account, and to choose a node.
        if each.owners:
            drop(spec, "serviceAccountName", "nodeName")
        spec["containers"] = idle_containers(each, with_requests=is_vital)
        # An NFS server that does not admit the new nodes must show before the downtime.
        shared = [name for name in dict.fromkeys(claims) if (each.namespace, name) in on_nfs]
        for container in spec["containers"]:
            container["volumeMounts"] = mounts(shared, read_only=True)
        if received:
            spec["containers"].insert(0, copy_container(image, received, read_only=False))
        else:
            spec["securityContext"] = map_at(template, "spec.securityContext")
        name = f"shoal-import-pod{len(result)}"
        pod = own_pod(name, each.namespace, each.pod_labels, shared + received, spec)
        result.append(StandIn(pod, each.key, received, is_vital))
    return result


class Obstacle(NamedTuple):
    text: str
    # False if the pod is merely not there yet.
    is_error: bool = False
    # Whether it only concerns an image of the application.
    is_about_image: bool = False


PULL_ERRORS = ("ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull")
ON_ITS_WAY = (None, "ContainerCreating", "PodInitializing")


def obstacle_of(pod: Object | None) -> Obstacle | None:
    """Returns None once the pod has all its images, and runs the container for rsync."""
    if not pod:
        return Obstacle("has been deleted", is_error=True)
    for condition in values_at(pod.body, "status.conditions[]"):
        if condition["type"] == "PodScheduled" and condition.get("reason") == "Unschedulable":
            return Obstacle(f"fits on no node: {condition.get('message')}", is_error=True)
    if at(pod.body, "status.phase") == "Failed" and at(pod.body, "status.reason"):
        return Obstacle(f"has failed: {at(pod.body, 'status.message')}", is_error=True)

    states = {
        each["name"]: each["state"] for each in values_at(pod.body, "status.containerStatuses[]")
    }
    for container in pod.spec["containers"]:
        state, is_ours = states.get(container["name"], {}), container["name"] == CONTAINER
        reason = at(state, "waiting.reason")
        if reason in PULL_ERRORS:
            text = f"cannot pull {container['image']}: {at(state, 'waiting.message')}"
            return Obstacle(text, is_error=True, is_about_image=not is_ours)
        if "running" in state:
            continue
        if "terminated" not in state and reason in ON_ITS_WAY:
            return Obstacle("is starting")
        if is_ours:
            return Obstacle(f"cannot run a shell in {container['image']}: {state}", is_error=True)
    return None


def trouble_with_volumes(pod: Object, events: list[Object]) -> str:
    """Only Events tell why a volume is not there. Returns the last one in parentheses, or ""."""
    messages = [
        text_at(each.body, "message")
        for each in events
        if each.body.get("reason") in ("FailedMount", "FailedAttachVolume", "ProvisioningFailed")
        and (
            at(each.body, "involvedObject.uid") == pod.uid
            or at(each.body, "involvedObject.name") in claims_of(pod)
        )
    ]
    return f" ({messages[-1]})" if messages else ""
