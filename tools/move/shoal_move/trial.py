"""Submits objects to a temporary shoald, and turns the answers of its admission into findings."""

import copy
from collections.abc import Iterator

from .api import Api, Refused, ignoring, in_parallel
from .findings import Finding, Level, replaced_kind
from .objects import (
    Json,
    Key,
    Object,
    defined_kind,
    drop,
    merged,
    new_object,
    of_kind,
    text_at,
    values_at,
)

# The beginnings of the warnings that mean more than a note (docs/compatibility.md).
WARNING_LEVELS = {
    "will not work as written: ": Level.CHANGE,
    "will not work in this cluster: ": Level.NEEDS,
}
# The admission of other objects depends on these kinds, so they are really created, in this order.
# All others are dry runs, which never reach the disk.
STORED_KINDS = (
    "CustomResourceDefinition",
    "Namespace",
    "ServiceCIDR",
    "StorageClass",
    "IngressClass",
    "GatewayClass",
    "PriorityClass",
    "RuntimeClass",
    "CSIDriver",
    "PersistentVolume",
    "LimitRange",
)
LOAD_BALANCER_POOL = Key("ConfigMap", "kube-system", "shoal-load-balancers")
# What to do about errors whose message does not say it, by field.
REMEDIES = {
    "spec.clusterIP": "Remove spec.clusterIP, and use the name of the Service.",
    "spec.ipFamil": "shoal has only IPv4. Remove spec.ipFamilies, and use PreferDualStack.",
}


def new_cluster() -> list[Object]:
    """Returns the default class and a node, which a cluster without controllers does not get."""
    node = new_object("v1", "Node", "node")
    node.body["metadata"] |= {
        "labels": {"shoal.dev/ingress": "true"},
        "annotations": {"shoal.dev/used-ports": "80/TCP,443/TCP,6443/TCP,10250/TCP"},
    }
    made = new_object(
        "storage.k8s.io/v1",
        "StorageClass",
        "local-path",
        provisioner="local-path.shoal.dev",
        volumeBindingMode="WaitForFirstConsumer",
    )
    return [node, made.with_annotation("storageclass.kubernetes.io/is-default-class", "true")]


def from_warning(key: Key, warning: str) -> Finding:
    for prefix, level in WARNING_LEVELS.items():
        if warning.startswith(prefix):
            field, _, message = warning.removeprefix(prefix).partition(": ")
            return Finding(level, key, field, message[:1].upper() + message[1:])
    return Finding(Level.NOTE, key, "", warning)


def from_refusal(key: Key, refusal: Refused, subject: str = "it") -> Iterator[Finding]:
    if refusal.code == 0:
        raise refusal
    level = Level.NEEDS if refusal.code == 403 else Level.CHANGE
    for cause in values_at(refusal.status, "details.causes[]") or [refusal.status]:
        field = text_at(cause, "field")
        remedies = [text for prefix, text in REMEDIES.items() if field.startswith(prefix)]
        message = f"shoal refuses {subject}: {text_at(cause, 'message').rstrip('.')}."
        yield Finding(level, key, field, " ".join([message, *remedies]))


def unknown_kind(api: Api, each: Object) -> Finding:
    # Kinds of the group "extensions" have moved to other groups.
    served = api.resource(each.kind.removesuffix(".extensions"))
    if served:
        text = f"{each.api_version} is not served. Convert the object to {served.api_version}."
        return Finding(Level.CHANGE, each.key, "apiVersion", text)
    if each.kind.startswith("PodSecurityPolicy"):
        text = "Kubernetes has removed this kind. Use the labels of Pod Security instead."
        return Finding(Level.CHANGE, each.key, "kind", text)
    text = f"It needs the definition of {each.kind}. Install the operator that provides it."
    if each.group == "gateway.networking.k8s.io":
        text = "It needs the definitions of the Gateway API. Apply them; shoal has the controller."
    return replaced_kind(each) or Finding(Level.NEEDS, each.key, "kind", text)


def first_pod(workload: Object) -> Object:
    """Returns a pod as its controller would create it. Some rules apply only to pods."""
    template: Json = copy.deepcopy(workload.template)
    spec = template.get("spec", {})
    # Another rule looks for the service account.
    drop(spec, "serviceAccountName", "serviceAccount")
    claims = values_at(workload.spec, "volumeClaimTemplates[].metadata.name")
    spec["volumes"] = [
        *(volume for volume in values_at(spec, "volumes[]") if volume["name"] not in claims),
        *({"name": name, "persistentVolumeClaim": {"claimName": name}} for name in claims),
    ]
    return new_object("v1", "Pod", "pod", workload.namespace, spec=spec)


def submit(api: Api, each: Object, dry_run: bool) -> list[Finding]:
    if not api.resource(each.kind, each.api_version):
        return [unknown_kind(api, each)]
    body = copy.deepcopy(each.body)
    # The files may be the output of `kubectl get`.
    drop(body, "metadata.resourceVersion", "metadata.managedFields")
    if each.kind == "Pod":
        drop(body, "spec.serviceAccountName", "spec.serviceAccount")
    # No webhook runs here.
    if each.kind == "CustomResourceDefinition":
        drop(body, "spec.conversion")
    try:
        found = [
            from_warning(each.key, text) for text in api.create(Object(body), dry_run).warnings
        ]
    except Refused as refusal:
        return [] if refusal.code == 409 else list(from_refusal(each.key, refusal))

    if each.template and each.kind != "Pod":
        try:
            api.create(first_pod(each), dry_run=True)
        except Refused as refusal:
            found += from_refusal(each.key, refusal, "its pods")
    return found


def store(api: Api, objects: list[Object]) -> list[Finding]:
    found = []
    for kind in STORED_KINDS:
        chosen = of_kind(objects, kind)
        results = in_parallel(lambda each: submit(api, each, dry_run=False), chosen)
        found += [finding for result in results for finding in result]
        if kind == "CustomResourceDefinition":
            api.await_kinds([each for each, result in zip(chosen, results) if not is_bad(result)])
        if kind == "Namespace":
            create_namespaces(api, {each.namespace for each in objects} - {""})
    return found


def is_bad(findings: list[Finding]) -> bool:
    return any(finding.level > Level.NOTE for finding in findings)


def create_namespaces(api: Api, names: set[str]) -> None:
    """A malformed name is reported later, for the objects that use it."""
    for name in names:
        with ignoring(400, 404, 409, 422):
            api.create(new_object("v1", "Namespace", name))
        with ignoring(400, 404, 409, 422):
            api.create(new_object("v1", "ServiceAccount", "default", name))


def with_namespaces(api: Api, objects: list[Object], default: str) -> list[Object]:
    """Gives each namespaced object a namespace, and takes it from the others."""
    cluster_scoped = {
        defined_kind(each)
        for each in of_kind(objects, "CustomResourceDefinition")
        if each.spec.get("scope") == "Cluster"
    }

    def placed(each: Object) -> Object:
        resource = api.resource(each.kind)
        is_global = each.kind in cluster_scoped or (resource and not resource.namespaced)
        namespace = None if is_global else each.namespace or default
        return Object(merged(each.body, {"metadata": {"namespace": namespace}}))

    return list(map(placed, objects))


def imitate(api: Api, target_objects: list[Object]) -> None:
    """Gives the temporary cluster the classes, definitions and addresses of the target."""
    store(api, [each for each in target_objects if each.kind in STORED_KINDS])
    for each in target_objects:
        if each.kind == "Node" or each.key == LOAD_BALANCER_POOL:
            submit(api, each, dry_run=False)


def admit(api: Api, objects: list[Object]) -> list[Finding]:
    found = store(api, objects)
    others = [each for each in objects if each.kind not in STORED_KINDS]
    for each in others:
        if each.key == LOAD_BALANCER_POOL:
            submit(api, each, dry_run=False)
    results = in_parallel(lambda each: submit(api, each, dry_run=True), others, threads=2)
    return found + [finding for result in results for finding in result]
