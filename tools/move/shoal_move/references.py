"""Finds the objects that an object names, and groups objects into applications. Pure."""

import collections
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from .objects import Key, Object, at, each_at, map_at, of_kind, qualified_kind, text_at, values_at

# References in a pod spec: the path of a structure, its field with the name, and the kind.
IN_POD_SPEC = [
    ("", "serviceAccountName", "ServiceAccount"),
    ("imagePullSecrets[]", "name", "Secret"),
    ("containers[].env[].valueFrom.configMapKeyRef", "name", "ConfigMap"),
    ("containers[].env[].valueFrom.secretKeyRef", "name", "Secret"),
    ("containers[].envFrom[].configMapRef", "name", "ConfigMap"),
    ("containers[].envFrom[].secretRef", "name", "Secret"),
    ("volumes[].configMap", "name", "ConfigMap"),
    ("volumes[].secret", "secretName", "Secret"),
    ("volumes[].persistentVolumeClaim", "claimName", "PersistentVolumeClaim"),
    ("volumes[].projected.sources[].configMap", "name", "ConfigMap"),
    ("volumes[].projected.sources[].secret", "name", "Secret"),
]
# The same for other kinds. The structure may name another kind or namespace.
ROUTE = [
    ("spec.parentRefs[]", "name", "Gateway"),
    ("spec.rules[].backendRefs[]", "name", "Service"),
]
WEBHOOKS = [("webhooks[].clientConfig.service", "name", "Service")]
BINDING = [("roleRef", "name", "Role"), ("subjects[]", "name", "ServiceAccount")]
IN_KIND = {
    "APIService": [("spec.service", "name", "Service")],
    "ClusterRoleBinding": BINDING,
    "CustomResourceDefinition": [
        ("spec.conversion.webhook.clientConfig.service", "name", "Service")
    ],
    "GRPCRoute": ROUTE,
    "HTTPRoute": ROUTE,
    "HorizontalPodAutoscaler": [("spec.scaleTargetRef", "name", "Deployment")],
    "Ingress": [
        ("spec.defaultBackend.service", "name", "Service"),
        ("spec.rules[].http.paths[].backend.service", "name", "Service"),
        ("spec.tls[]", "secretName", "Secret"),
    ],
    "MutatingWebhookConfiguration": WEBHOOKS,
    "PersistentVolumeClaim": [("spec", "volumeName", "PersistentVolume")],
    "RoleBinding": BINDING,
    "ValidatingWebhookConfiguration": WEBHOOKS,
}
# Controllers add these labels to the pods of a template.
ADDED_LABELS = {
    "apps.kubernetes.io/pod-index",
    "batch.kubernetes.io/job-name",
    "job-name",
    "statefulset.kubernetes.io/pod-name",
}
ISSUER_ANNOTATIONS = {
    "cert-manager.io/cluster-issuer": "ClusterIssuer.cert-manager.io",
    "cert-manager.io/issuer": "Issuer.cert-manager.io",
}
CLUSTER_SCOPED = ("ClusterIssuer.cert-manager.io", "ClusterRole", "PersistentVolume")


class Reference(NamedTuple):
    field: str
    to: Key
    keys: list[str]  # that a ConfigMap or Secret must have
    port: str | int | None  # that a Service must have
    is_optional: bool


def references_of(each: Object) -> Iterator[Reference]:
    places = [(each.in_pod_spec(path), name, kind) for path, name, kind in IN_POD_SPEC]
    places += [
        (each_at(each.body, path), name, kind) for path, name, kind in IN_KIND.get(each.kind, [])
    ]
    for matches, name_field, default_kind in places:
        for field, holder in matches:
            name = text_at(holder, name_field)
            kind = text_at(holder, "kind") or default_kind
            if not name or kind in ("User", "Group"):
                continue
            version = text_at(holder, "apiVersion") or text_at(holder, "group") + "/"
            namespace = text_at(holder, "namespace") or each.namespace
            port = at(holder, "port")
            yield Reference(
                field=f"{field.rstrip('.')}.{name_field}",
                to=Key(
                    qualified_kind(version, kind), "" if kind in CLUSTER_SCOPED else namespace, name
                ),
                keys=[
                    str(key) for key in values_at(holder, "key") + values_at(holder, "items[].key")
                ],
                port=at(port, "number") or at(port, "name") if isinstance(port, dict) else port,
                is_optional=at(holder, "optional") is True,
            )

    for annotation, kind in ISSUER_ANNOTATIONS.items() if each.kind == "Ingress" else []:
        if name := str(each.annotations.get(annotation, "")):
            to = Key(kind, "" if kind in CLUSTER_SCOPED else each.namespace, name)
            yield Reference(f"metadata.annotations[{annotation}]", to, [], None, is_optional=False)


def selected_by(service: Object, objects: Iterable[Object]) -> list[Object]:
    """Returns the workloads whose pods the Service selects."""
    labels = map_at(service.spec, "selector")
    selector = {key: value for key, value in labels.items() if key not in ADDED_LABELS}.items()
    return [
        each
        for each in objects
        if labels
        and each.template
        and each.namespace == service.namespace
        and selector <= each.pod_labels.items()
    ]


def is_claim_of(claim: Object, stateful_set: Object) -> bool:
    prefix, _, ordinal = claim.name.rpartition("-")
    templates = values_at(stateful_set.spec, "volumeClaimTemplates[].metadata.name")
    return ordinal.isdigit() and any(prefix == f"{name}-{stateful_set.name}" for name in templates)


def links(objects: list[Object]) -> Iterator[tuple[Key, Key]]:
    """Yields pairs of objects that belong together."""
    by_namespace = collections.defaultdict(list)
    for each in objects:
        by_namespace[each.namespace].append(each)
        # Many applications share a Gateway, a role, an issuer or a pull secret.
        for reference in references_of(each):
            is_shared = reference.to.kind in (
                "Gateway",
                "ClusterRole",
                *ISSUER_ANNOTATIONS.values(),
            )
            if not is_shared and "imagePullSecrets" not in reference.field:
                yield each.key, reference.to

    for neighbours in by_namespace.values():
        for service in of_kind(neighbours, "Service"):
            yield from ((service.key, each.key) for each in selected_by(service, neighbours))
        for each in of_kind(neighbours, "StatefulSet"):
            claims = of_kind(neighbours, "PersistentVolumeClaim")
            yield from ((each.key, claim.key) for claim in claims if is_claim_of(claim, each))


def declared_application(each: Object) -> str:
    labels = ("app.kubernetes.io/instance", "release", "app.kubernetes.io/part-of")
    return each.release or next((str(each.labels[key]) for key in labels if key in each.labels), "")


def applications(objects: list[Object]) -> dict[Key, tuple[str, str]]:
    """Maps each object to the namespace and the name of its application.

    An application is a Helm release, or a workload with all that it names or that leads to it. The
    other objects of a namespace form an application with the name of the namespace.
    """
    by_key = {each.key: each for each in objects}
    groups = {each.key: [each] for each in objects}
    names = {each.key: declared_application(each) for each in objects}
    for pair in links(objects):
        if pair[1] not in groups or groups[pair[0]] is groups[pair[1]]:
            continue
        small, large = sorted(pair, key=lambda key: len(groups[key]))
        first, second = names[groups[small][0].key], names[groups[large][0].key]
        if not first or not second or first == second:
            group = groups[large]
            names[group[0].key] = first or second
            for member in groups[small]:
                group.append(member)
                groups[member.key] = group

    homes = {names[each.key]: each.namespace for each in objects if each.namespace}
    result = {}
    for key, group in groups.items():
        if group[0].key != key:
            continue
        workloads = [each for each in group if each.template or each.kind == "Ingress"]
        main = min(workloads, key=lambda each: each.kind != "Deployment", default=by_key[key])
        name = names[key] or (main.name if workloads else "")
        namespace = main.name if main.kind == "Namespace" else main.namespace
        namespace = namespace or (homes.get(name, "") if name else "")
        for member in group:
            result[member.key] = (namespace, name or namespace or "cluster")
    return result
