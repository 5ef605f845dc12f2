"""Reads all that a cluster has for some namespaces. Sends only GET requests."""

import dataclasses

from .api import Api, Refused, Resource, in_parallel
from .objects import Failure, Key, Object, defined_kind, values_at

# Records of the past, and state that its writers create again.
TRANSIENT_KINDS = {
    "CSIStorageCapacity",
    "ControllerRevision",
    "Event",
    "Lease",
    "PodCertificateRequest",
}
# The built-in kinds outside of namespaces that an application can bring along or depend on.
CLUSTER_KINDS = {
    "APIService",
    "CSIDriver",
    "ClusterRole",
    "ClusterRoleBinding",
    "CustomResourceDefinition",
    "GatewayClass",
    "IngressClass",
    "MutatingWebhookConfiguration",
    "Node",
    "PersistentVolume",
    "PriorityClass",
    "RuntimeClass",
    "StorageClass",
    "ValidatingAdmissionPolicy",
    "ValidatingAdmissionPolicyBinding",
    "ValidatingWebhookConfiguration",
}
# Without these, nothing can be said about an application.
ESSENTIAL_KINDS = {"Deployment", "PersistentVolumeClaim", "Pod", "Service", "StatefulSet"}
# Namespaces of a distribution, and of add-ons for which shoal has a built-in replacement.
SYSTEM_NAMESPACES = {
    "calico-apiserver",
    "calico-system",
    "cilium-secrets",
    "ingress-nginx",
    "kube-flannel",
    "kube-node-lease",
    "kube-public",
    "kube-system",
    "local-path-storage",
    "longhorn-system",
    "metallb-system",
    "tigera-operator",
    "traefik",
}
HELM_CHART = "HelmChart.helm.cattle.io"
# The HelmCharts that k3s and RKE2 install themselves.
DISTRIBUTION_CHARTS = ("traefik", "rke2-")


@dataclasses.dataclass
class Inventory:
    namespaces: list[str]
    # The Namespaces, all objects in them, and the candidates among the cluster-scoped objects.
    objects: list[Object]
    # Kinds that the user may not list, and API groups that do not answer.
    unread: list[str]
    # Those of SYSTEM_NAMESPACES that exist and were left out.
    system_namespaces: list[str] = dataclasses.field(default_factory=list)


def is_wanted(resource: Resource) -> bool:
    if not {"list", "create"} <= set(resource.verbs) or resource.kind in TRANSIENT_KINDS:
        return False
    is_custom = resource.kind != resource.bare_kind
    if resource.namespaced or resource.kind in CLUSTER_KINDS:
        return True
    # shoal's own cluster-scoped kinds describe the cluster, and not an application.
    return is_custom and not resource.kind.endswith("shoal.dev")


def storage_versions(definitions: list[Object]) -> dict[str, str]:
    """Maps kinds to the version in which they are stored, which needs no conversion webhook."""
    return {
        defined_kind(each): (f"{each.spec['group']}/{version['name']}")
        for each in definitions
        for version in values_at(each.spec, "versions[]")
        if version.get("storage") and version.get("served")
    }


def read_namespaces(source: Api, names: list[str]) -> list[Object]:
    namespaces = []
    for name in names:
        namespace = source.get(Key("Namespace", "", name))
        if not namespace:
            raise Failure(f"{source.name} has no namespace {name}; choose another one with -n")
        namespaces.append(namespace)
    return namespaces


def read(source: Api, names: list[str]) -> Inventory:
    """Without names, reads all namespaces but SYSTEM_NAMESPACES."""
    # The APIs of metrics have no objects to move.
    unread = {name for name in source.discovery.unavailable if "metrics.k8s.io/" not in name}

    def list_of(kind: str, namespace: str = "", api_version: str = "") -> list[Object]:
        try:
            return source.list_of(kind, namespace, api_version)
        except Refused as refusal:
            if kind in ESSENTIAL_KINDS or refusal.code not in (403, 404, 405, 500, 503):
                raise
            unread.add(kind)
            return []

    try:
        namespaces = read_namespaces(source, names) if names else source.list_of("Namespace")
        definitions = list_of("CustomResourceDefinition")
        versions = storage_versions(definitions)
        requests = [
            (kind, namespace, versions.get(kind, ""))
            for kind, (preferred, *_) in source.discovery.kinds.items()
            if is_wanted(preferred) and kind != "CustomResourceDefinition"
            for namespace in (names if names and preferred.namespaced else [""])
        ]
        lists = in_parallel(lambda request: list_of(*request), requests)
    except Refused as refusal:
        if refusal.code != 403:
            raise
        raise Failure(f"{refusal}. Use credentials that may read the whole namespace") from None

    system = set() if names else SYSTEM_NAMESPACES & {each.name for each in namespaces}
    namespaces = [each for each in namespaces if each.name not in system]
    objects = [
        each
        for listed in lists
        for each in listed
        if each.namespace not in system
        or (each.kind == HELM_CHART and not each.name.startswith(DISTRIBUTION_CHARTS))
    ]
    return Inventory(
        namespaces=[each.name for each in namespaces],
        objects=namespaces + definitions + objects,
        unread=sorted(unread),
        system_namespaces=sorted(system),
    )
