"""The rules that admission cannot apply, because they concern several objects or the nodes. Pure.

A rule that concerns one object belongs in shoald, where the users of kubectl benefit from it too.
"""

import dataclasses
import enum
import json
import re
from collections.abc import Iterator
from typing import NamedTuple

from .objects import Json, Key, Object, at, is_built_in, map_at, of_kind, text_at, values_at
from .references import (
    ISSUER_ANNOTATIONS,
    Reference,
    declared_application,
    references_of,
    selected_by,
)


class Level(enum.IntEnum):
    NOTE = 0  # the application works nevertheless
    CHANGE = 1  # it works after a change of the object
    NEEDS = 2  # the cluster lacks something


class Finding(NamedTuple):
    level: Level
    object: Key
    field: str
    message: str


@dataclasses.dataclass
class Surroundings:
    """What the checked objects would find in the cluster."""

    # The checked objects, those that their controllers create, and those of the target.
    objects: dict[Key, Object]
    # The cluster-scoped objects and the Services of the target, or of a new cluster.
    at_target: list[Object] = dataclasses.field(default_factory=list)
    # The namespaces of the checked objects.
    namespaces: set[str] = dataclasses.field(default_factory=set)
    # None if there is no target.
    nodes: list[Object] | None = None
    # Kinds whose objects are unknown, because they could not be read.
    unread: list[str] = dataclasses.field(default_factory=list)
    # Whether the objects run in a cluster now, so that their host paths contain data.
    is_live: bool = False
    # The cluster IPs that Services have there.
    old_addresses: dict[str, Key] = dataclasses.field(default_factory=dict)


# Groups of components that shoal replaces. Their objects have no effect without the component.
TRAEFIK = "Traefik. Write an Ingress or an HTTPRoute instead, or install Traefik"
NETWORK = "another network plugin, which shoal cannot run. Write a NetworkPolicy instead"
REPLACED_GROUPS = {
    "helm.cattle.io": "the Helm controller of k3s. Install the chart with helm, or with Flux",
    "k3s.cattle.io": "k3s. Leave it out",
    "upgrade.cattle.io": "the upgrade controller of k3s. Use `shoal upgrade` instead",
    "traefik.io": TRAEFIK,
    "traefik.containo.us": TRAEFIK,
    "metallb.io": "MetalLB. Put the addresses into the ConfigMap kube-system/shoal-load-balancers",
    "longhorn.io": "Longhorn. Use `shoal storage enable` and `shoal backup` instead",
    "cilium.io": NETWORK,
    "projectcalico.org": NETWORK,
    "crd.projectcalico.org": NETWORK,
}
# The labels of every node, with the values that they can have. None stands for any value.
STANDARD_LABELS = {
    "kubernetes.io/os": {"linux"},
    "kubernetes.io/arch": {"amd64", "arm64"},
    "beta.kubernetes.io/os": {"linux"},
    "beta.kubernetes.io/arch": {"amd64", "arm64"},
}
# Paths that every node has, and that contain no data of an application.
SYSTEM_PATH = re.compile(
    r"/*$|/(proc|sys|dev|boot|lib/modules|usr|var/log|var/lib/kubelet|var/lib/containerd)(/|$)"
    r"|(/var)?/run(/|$)(?!.*(docker|k3s|rancher))"
    r"|/etc(/(localtime|timezone|os-release|machine-id|hosts|passwd|group|ssl|pki)(/.*)?)?/?$"
)
REQUIRED_AFFINITY = "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution"


def replaced_kind(each: Object) -> Finding | None:
    if each.group not in REPLACED_GROUPS:
        return None
    return Finding(Level.NEEDS, each.key, "kind", f"It needs {REPLACED_GROUPS[each.group]}.")


def seems_to_create(each: Object, name: str) -> bool:
    """For example, a Certificate names its Secret, and so does the role of a setup program."""
    if each.kind == "Job":
        return name in str(
            [*each.in_pod_spec("containers[].args"), *each.in_pod_spec("containers[].command")]
        )
    if each.kind == "Role":
        is_named = name in values_at(each.body, "rules[].resourceNames[]")
        return is_named and "create" in values_at(each.body, "rules[].verbs[]")
    if is_built_in(each.group) or each.group in REPLACED_GROUPS:
        return False
    return name.startswith(each.name) or f"'{name}'" in str(each.spec)


def may_be_generated(missing: Key, around: Surroundings) -> bool:
    return missing.kind != "PersistentVolumeClaim" and any(
        each.namespace == missing.namespace and seems_to_create(each, missing.name)
        for each in around.objects.values()
    )


def missing_part(reference: Reference, found: Object) -> str:
    if found.kind in ("ConfigMap", "Secret"):
        if found.body.get("type") == "kubernetes.io/service-account-token":
            return ""
        fields = ("data", "stringData", "binaryData")
        keys = {str(key) for field in fields for key in map_at(found.body, field)}
        return next((f"key {key}" for key in reference.keys if key not in keys), "")
    if found.kind == "Service" and reference.port and found.spec.get("type") != "ExternalName":
        ports = values_at(found.spec, "ports[].port") + values_at(found.spec, "ports[].name")
        return "" if reference.port in ports else f"port {reference.port}"
    return ""


def dangling_references(each: Object, around: Surroundings) -> Iterator[Finding]:
    for reference in references_of(each):
        to, field = reference.to, reference.field
        # Admission judges the volume of a claim.
        if reference.is_optional or to.kind in (*around.unread, "PersistentVolume"):
            continue
        if found := around.objects.get(to):
            if part := missing_part(reference, found):
                yield Finding(
                    Level.CHANGE,
                    each.key,
                    field,
                    f"{to} has no {part}. Add it, or correct this reference.",
                )
        elif to.kind == "ServiceAccount" and (to.name == "default" or "subjects" in field):
            continue
        elif (to.kind, to.name) == ("ConfigMap", "kube-root-ca.crt"):
            continue
        elif each.kind == "Ingress" and to.kind == "Secret":
            text = f"{to} is missing, so shoal issues a certificate itself."
            yield Finding(Level.NOTE, each.key, field, text)
        elif to.kind in ISSUER_ANNOTATIONS.values():
            text = (
                f"It needs cert-manager with the {to.kind.partition('.')[0]} {to.name}. Install "
                'both, or use the built-in ACME client: kubernetes.io/tls-acme: "true".'
            )
            yield Finding(Level.NEEDS, each.key, field, text)
        elif may_be_generated(to, around):
            text = f"{to} is missing, but a program seems to create it."
            yield Finding(Level.NOTE, each.key, field, text)
        else:
            place = f" in the namespace {to.namespace}" if to.namespace != each.namespace else ""
            text = f"It needs {to}{place if to.namespace else ''}, which is missing."
            yield Finding(Level.NEEDS, each.key, field, text + " Create it, or correct the name.")


def service_without_pods(each: Object, around: Surroundings) -> Iterator[Finding]:
    if each.kind != "Service" or not map_at(each.spec, "selector"):
        return
    if not selected_by(each, around.objects.values()):
        neighbours = [
            other for other in around.objects.values() if other.namespace == each.namespace
        ]
        # An operator may create the pods. In a live cluster, the Service leads nowhere already.
        is_open = around.is_live or not all(is_built_in(other.group) for other in neighbours)
        text = "It needs pods with these labels, and no workload has them."
        yield Finding(Level.NOTE if is_open else Level.NEEDS, each.key, "spec.selector", text)


def matches(requirement: Json, value: str | None) -> bool:
    """Evaluates one requirement of a node selector for the value of a label."""
    values = [str(each) for each in values_at(requirement, "values[]")]
    match text_at(requirement, "operator"):
        case "In" | "NotIn" as operator:
            return (value in values) == (operator == "In")
        case "Exists" | "DoesNotExist" as operator:
            return (value is not None) == (operator == "Exists")
    return value is not None  # Gt and Lt are taken to match


def fits(term: list[Json], node: Object | None) -> bool:
    """Without a node, returns whether some node of a new cluster could match."""
    for requirement in term:
        key = text_at(requirement, "key")
        if node:
            values = {node.name if key == "metadata.name" else node.labels.get(key)}
        elif key in ("metadata.name", "kubernetes.io/hostname"):
            values = {"a name that is not known yet"}
        else:
            values = {*STANDARD_LABELS.get(key, [None])}
        if not any(matches(requirement, value) for value in values):
            return False
    return True


def node_constraints(each: Object) -> Iterator[tuple[str, list[list[Json]]]]:
    """Yields each field that restricts nodes, with its alternatives."""

    def equals(key: object, value: object) -> Json:
        return {"key": key, "operator": "In", "values": [value]}

    for field, name in each.in_pod_spec("nodeName"):
        if name:
            yield field, [[equals("metadata.name", name)]]
    for field, labels in each.in_pod_spec("nodeSelector"):
        yield field, [[equals(*pair) for pair in map_at(labels, "").items()]]
    selectors = list(each.in_pod_spec(REQUIRED_AFFINITY))
    if each.kind == "PersistentVolume" and at(each.spec, "nodeAffinity.required"):
        selectors.append(("spec.nodeAffinity", at(each.spec, "nodeAffinity.required")))
    for field, selector in selectors:
        terms = values_at(selector, "nodeSelectorTerms[]")
        yield (
            field,
            [values_at(t, "matchExpressions[]") + values_at(t, "matchFields[]") for t in terms],
        )


def requirement_text(requirement: Json) -> str:
    key, operator = text_at(requirement, "key"), text_at(requirement, "operator")
    values = " or ".join(map(str, values_at(requirement, "values[]")))
    return {"In": f"{key}={values}", "Exists": key}.get(
        operator, f"{key} {operator} {values}".strip()
    )


def node_selectors(each: Object, around: Surroundings) -> Iterator[Finding]:
    nodes: list[Object | None] = [None] if around.nodes is None else list(around.nodes)
    for field, terms in node_constraints(each):
        if not terms or any(fits(term, node) for term in terms for node in nodes):
            continue
        unmet = [one for one in terms[0] if not any(fits([one], node) for node in nodes)]
        wanted = " and ".join(map(requirement_text, unmet or terms[0]))
        problem = "which a new cluster lacks" if around.nodes is None else "and the target has none"
        text = f"It needs a node with {wanted}, {problem}. Label a node, or change this field."
        yield Finding(Level.NEEDS, each.key, field, text)


def host_paths(each: Object, around: Surroundings) -> Iterator[Finding]:
    volumes = list(each.in_pod_spec("volumes[].hostPath"))
    if each.kind == "PersistentVolume":
        volumes += [
            (f"spec.{name}", each.spec[name]) for name in ("hostPath", "local") if name in each.spec
        ]
    for field, volume in volumes:
        path = text_at(volume, "path")
        if SYSTEM_PATH.match(path):
            continue
        level = Level.NEEDS
        if "/k3s/containerd" in path:
            level = Level.CHANGE
            text = f"{path} exists only with k3s. Use /run/containerd/containerd.sock."
        elif re.search("docker|/rancher/|/etc/kubernetes", path):
            text = f"It needs {path}, which nodes of shoal lack. They run Debian's containerd."
        elif not around.is_live and text_at(volume, "type").endswith("OrCreate"):
            level, text = Level.NOTE, f"{path} starts empty on each node. Prefer a claim."
        else:
            text = f"It needs {path} on its node. Copy the files there yourself, or use a claim."
        yield Finding(level, each.key, field + ".path", text)


def node_features(each: Object, around: Surroundings) -> Iterator[Finding]:
    host_network = any(value for _, value in each.in_pod_spec("hostNetwork"))
    for field, port in each.in_pod_spec("containers[].ports[]"):
        number = at(port, "hostPort") or (host_network and at(port, "containerPort"))
        if number in (80, 443) and at(port, "protocol") in (None, "TCP"):
            text = (
                f"It needs the port {number} of its node, which the built-in Ingress has. Use an "
                "Ingress, or set --listen-http and --listen-https of shoald to none."
            )
            yield Finding(Level.NEEDS, each.key, field, text)

    offered = {name for node in around.nodes or [] for name in map_at(node.body, "status.capacity")}
    for field, limits in each.in_pod_spec("containers[].resources.limits"):
        for name in map_at(limits, ""):
            if "/" in str(name) and name not in offered:
                text = f"It needs a node that offers {name}. Install its device plugin."
                yield Finding(Level.NEEDS, each.key, field, text)


def class_without_controller(each: Object, around: Surroundings) -> Iterator[Finding]:
    """Admission trusts a class that exists, but it is only an object."""
    field = {
        "StorageClass": "provisioner",
        "IngressClass": "spec.controller",
        "GatewayClass": "spec.controllerName",
    }.get(each.kind, "")
    name = text_at(each.body, field) if field else ""
    if not name or "shoal.dev" in name or name == "kubernetes.io/no-provisioner":
        return
    application = declared_application(each)
    for other in around.objects.values():
        is_same_application = application and declared_application(other) == application
        if other.template and (is_same_application or name in json.dumps(other.body)):
            return
    if name not in [other.name for other in of_kind(around.objects.values(), "CSIDriver")]:
        text = f"It needs {name}, which was not found. Install it, or use a class of shoal."
        yield Finding(Level.NEEDS, each.key, field, text)


RULES = [
    dangling_references,
    service_without_pods,
    node_selectors,
    host_paths,
    node_features,
    class_without_controller,
]
