"""Decides which objects of a cluster make up its applications, and removes from them what only
applies to that cluster. Pure."""

import copy
import dataclasses
import re

from . import stopping
from .findings import REPLACED_GROUPS
from .inventory import Inventory
from .objects import (
    Json,
    Key,
    Object,
    at,
    drop,
    group_of,
    is_built_in,
    is_finished,
    map_at,
    of_kind,
    text_at,
    values_at,
)

# ConfigMaps that a cluster or a service mesh puts into every namespace.
AUTOMATIC_CONFIG_MAPS = {"kube-root-ca.crt", "openshift-service-ca.crt", "istio-ca-root-cert"}
# Annotations that describe what the old cluster has done with an object.
STALE_ANNOTATION = re.compile(
    r"(pv|volume|volume\.beta|deployment|endpoints)\.kubernetes\.io/(?!storage-class)"
    r"|kubernetes\.io/service-account\.uid|cni\.projectcalico\.org/|field\.cattle\.io/"
    r"|metallb\.[a-z.]+/ip-allocated-from-pool|deprecated\.daemonset\.template\.generation"
    r"|shoal\.dev/(import|before-import)"
)
SERVICE_ACCOUNT_TOKEN = "kubernetes.io/service-account-token"


@dataclasses.dataclass
class Selection:
    # As they are at the source, but without the changes that stop them.
    objects: list[Object]
    # Objects of the namespaces that stay behind, with the reason.
    left_out: dict[Key, str]


def owner_reason(each: Object) -> str:
    """Returns why the owner of an object will create it again, or "" if it will not."""
    if not each.owners:
        return ""
    # An operator cannot generate the same password or the same data again.
    if each.kind in ("Secret", "PersistentVolumeClaim"):
        is_ephemeral = any(owner["kind"] == "Pod" for owner in each.owners)
        return "belongs to a pod" if is_ephemeral else ""
    if each.template or any(owner.get("controller") for owner in each.owners):
        return "its controller creates it again"
    return ""


def is_automatic(each: Object, objects: dict[Key, Object]) -> bool:
    """Whether the control plane creates the object by itself."""
    if each.kind == "ConfigMap":
        return each.name in AUTOMATIC_CONFIG_MAPS
    if each.kind == "ServiceAccount":
        is_customized = (
            "imagePullSecrets" in each.body or "automountServiceAccountToken" in each.body
        )
        return each.name == "default" and not (is_customized or each.annotations)
    if each.kind == "Endpoints":
        service = objects.get(each.key._replace(kind="Service"))
        return (
            not service or "selector" in service.spec or each.key[1:] == ("default", "kubernetes")
        )
    if each.kind == "EndpointSlice":
        manager = each.labels.get("endpointslice.kubernetes.io/managed-by", "")
        return manager.endswith(".k8s.io") or each.key[1:] == ("default", "kubernetes")
    return each.key == Key("Service", "default", "kubernetes")


def reason_to_leave_out(each: Object, objects: dict[Key, Object]) -> str:
    if at(each.body, "metadata.deletionTimestamp"):
        return "is being deleted"
    if stopping.is_ours(each):
        return "belongs to this import"
    if is_automatic(each, objects):
        return "the cluster creates it"
    if reason := owner_reason(each):
        return reason
    if each.kind == "Job" and (is_finished(each) or not each.spec.get("suspend")):
        return "must not run again"
    if each.kind == "Pod" and is_finished(each):
        return "must not run again"
    if each.kind == "VolumeSnapshot":
        return "snapshots are not copied"
    return ""


def network_volume(claim: Object, objects: dict[Key, Object]) -> Object | None:
    """Returns the volume of a claim if it is on an NFS server, which both clusters can mount."""
    volume = objects.get(Key("PersistentVolume", "", text_at(claim.spec, "volumeName")))
    return volume if volume and "nfs" in volume.spec else None


def is_for_namespaces(each: Object, namespaces: list[str]) -> bool:
    """Whether a cluster-scoped object belongs to an application in these namespaces."""
    if each.kind == "Namespace":
        return each.name in namespaces
    if each.kind == "PersistentVolume" or each.owners:
        return False
    if each.kind == "ClusterRoleBinding" and each.name.startswith("system:"):
        return False
    named = [
        each.annotations.get("meta.helm.sh/release-namespace"),
        *values_at(each.body, "subjects[].namespace"),
        *values_at(each.body, "webhooks[].clientConfig.service.namespace"),
        *(values_at(each.spec, "service.namespace") if each.kind == "APIService" else []),
    ]
    return any(name in namespaces for name in named)


def cluster_dependencies(each: Object, objects: dict[Key, Object]) -> list[Object]:
    """Returns the cluster-scoped objects that an object needs, apart from classes and
    definitions."""
    keys = [Key("PriorityClass", "", name) for _, name in each.in_pod_spec("priorityClassName")]
    if at(each.body, "roleRef.kind") == "ClusterRole":
        keys.append(Key("ClusterRole", "", text_at(each.body, "roleRef.name")))
    if each.kind == "PersistentVolumeClaim" and (volume := network_volume(each, objects)):
        keys.append(volume.key)
    return [
        objects[key]
        for key in keys
        if key in objects
        and not key.name.startswith(("system-", "system:"))
        and "kubernetes.io/bootstrapping" not in objects[key].labels
    ]


def groups_in_roles(objects: list[Object]) -> set[str]:
    """Returns the API groups that roles may write. An operator's role names those of its kinds."""
    return {
        group
        for role in of_kind(objects, "Role", "ClusterRole")
        for rule in values_at(role.body, "rules[]")
        if {"*", "update", "patch"} & set(rule.get("verbs", []))
        for group in rule.get("apiGroups", [])
    }


def select(inventory: Inventory, skipped: list[str]) -> Selection:
    """`skipped` has the objects that the user wants to leave out, as KIND/NAME."""
    objects = {each.key: stopping.as_before(each) for each in inventory.objects}
    chosen: dict[Key, Object] = {}
    left_out: dict[Key, str] = {}

    def consider(each: Object) -> None:
        if is_skipped(each.key, skipped):
            left_out[each.key] = "--skip"
        elif reason := reason_to_leave_out(each, objects):
            left_out[each.key] = reason
        else:
            chosen[each.key] = each

    for each in objects.values():
        if each.namespace or is_for_namespaces(each, inventory.namespaces):
            consider(each)
    for each in list(chosen.values()):
        for needed in cluster_dependencies(each, objects):
            consider(needed)

    # The definitions of the custom resources, and all those of an operator that moves along.
    operated = groups_in_roles(list(chosen.values()))
    groups = {each.group for each in chosen.values()} | {g for g in operated if not is_built_in(g)}
    for definition in of_kind(objects.values(), "CustomResourceDefinition"):
        if definition.spec["group"] in groups - REPLACED_GROUPS.keys():
            consider(definition)
    return Selection(list(chosen.values()), left_out)


def is_skipped(key: Key, skipped: list[str]) -> bool:
    kinds = (key.kind.lower(), key.kind.lower().partition(".")[0])
    return any(f"{kind}/{key.name}" == name.lower() for kind in kinds for name in skipped)


def is_declared(each: Object, *path: str) -> bool:
    """Whether a client has set this field of the spec. The server's own choices have no manager."""
    fields = [map_at(entry, "fieldsV1.f:spec") for entry in managed_fields(each)]
    return any(at(spec, ".".join(f"f:{name}" for name in path)) is not None for spec in fields)


def managed_fields(each: Object) -> list[Json]:
    """Returns the entries of the object's authors. Helm and server-side apply need them."""
    return [
        entry
        for entry in values_at(each.body, "metadata.managedFields[]")
        if "subresource" not in entry
        and entry.get("manager") not in ("k3s", "kube-controller-manager", "shoal-import")
    ]


def strip_service(service: Object, spec: Json) -> None:
    if spec.get("clusterIP") != "None" and not is_declared(service, "clusterIP"):
        drop(spec, "clusterIP")
    drop(spec, "clusterIPs", "healthCheckNodePort")
    if not is_declared(service, "ipFamilies"):
        drop(spec, "ipFamilies")
    # Clients know the ports of a NodePort Service, but not those behind a load balancer.
    if spec.get("type") != "NodePort" and "f:nodePort" not in str(managed_fields(service)):
        drop(spec, "ports[].nodePort")


def strip_pod(pod: Object, spec: Json) -> None:
    drop(spec, "priority", "preemptionPolicy", "overhead", "ephemeralContainers")
    if not is_declared(pod, "nodeName"):
        drop(spec, "nodeName")
    # Admission adds the token's volume again.
    for holder, field in [
        (spec, "volumes"),
        *((each, "volumeMounts") for each in spec["containers"] + spec.get("initContainers", [])),
    ]:
        entries = holder.get(field, [])
        holder[field] = [
            each for each in entries if not each["name"].startswith("kube-api-access-")
        ]


def strip_job(body: Json) -> None:
    if not body["spec"].get("manualSelector"):
        drop(body, "spec.selector")
        for labels in (
            map_at(body, "metadata.labels"),
            map_at(body, "spec.template.metadata.labels"),
        ):
            labels.pop("controller-uid", None)
            labels.pop("batch.kubernetes.io/controller-uid", None)


def portable(original: Object, objects: dict[Key, Object]) -> Object:
    """Returns the object as its author would submit it to another cluster."""
    body = copy.deepcopy(original.body)
    metadata = body["metadata"]
    body["metadata"] = {
        key: metadata[key] for key in ("name", "namespace", "labels") if key in metadata
    }
    body["metadata"]["annotations"] = {
        key: value for key, value in original.annotations.items() if not STALE_ANNOTATION.match(key)
    }
    drop(body, "status")

    match original.kind:
        case "Service":
            strip_service(original, body["spec"])
        case "Pod":
            strip_pod(original, body["spec"])
        case "Job":
            strip_job(body)
        case "PersistentVolumeClaim" if not network_volume(original, objects):
            drop(body, "spec.volumeName", "spec.selector", "spec.dataSource", "spec.dataSourceRef")
        case "PersistentVolume":
            # The old cluster still refers to the same files.
            body["spec"]["persistentVolumeReclaimPolicy"] = "Retain"
            drop(body, "spec.claimRef.uid", "spec.claimRef.resourceVersion")
        case "Secret" if body.get("type") == SERVICE_ACCOUNT_TOKEN:
            drop(body, "data")
        case "EndpointSlice" | "Endpoints":
            drop(body, "endpoints[].targetRef", "subsets[].addresses[].targetRef")
    return Object(body)


def is_run_by_operator(workload: Object) -> bool:
    return any(not is_built_in(group_of(owner["apiVersion"])) for owner in workload.owners)
