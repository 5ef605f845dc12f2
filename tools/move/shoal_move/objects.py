"""Objects of any kind, as JSON. Pure.

Manifests may be malformed in any way, and it is admission's task to say so. The accessors therefore
treat a value of the wrong type as absent.
"""

import dataclasses
import functools
import re
from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

Json = dict[str, Any]

# Where the pod template of each workload is. A Pod is its own template.
TEMPLATE_PATHS = {
    ("", "Pod"): "",
    ("", "ReplicationController"): "spec.template",
    ("apps", "DaemonSet"): "spec.template",
    ("apps", "Deployment"): "spec.template",
    ("apps", "ReplicaSet"): "spec.template",
    ("apps", "StatefulSet"): "spec.template",
    ("batch", "CronJob"): "spec.jobTemplate.spec.template",
    ("batch", "Job"): "spec.template",
}
# Apart from those that end in .k8s.io.
BUILT_IN_GROUPS = {"", "apps", "autoscaling", "batch", "policy"}

QUANTITY = re.compile(r"([0-9.]+(?:[eE][-+]?[0-9]+)?)(m|[kKMGTPE]i?)?")


class Failure(Exception):
    """Ends a command. The text says what happened, to which object, and what to do next."""


def at(value: object, path: str) -> Any:
    """Returns the value at a path such as "spec.replicas", or None."""
    for name in filter(None, path.split(".")):
        value = value.get(name) if isinstance(value, dict) else None
    return value


def text_at(value: object, path: str) -> str:
    found = at(value, path)
    return found if isinstance(found, str) else ""


def map_at(value: object, path: str) -> Json:
    found = at(value, path)
    return found if isinstance(found, dict) else {}


def each_at(value: object, path: str) -> Iterator[tuple[str, Any]]:
    """Yields the field path and the value of each match of a path such as "ports[].name"."""
    head, marker, rest = path.partition("[]")
    found = at(value, head)
    if not marker:
        if found is not None:
            yield head, found
    elif isinstance(found, list):
        for index, element in enumerate(found):
            for inner, match in each_at(element, rest):
                yield f"{head}[{index}]{inner}", match


def values_at(value: object, path: str) -> list[Any]:
    return [match for _, match in each_at(value, path)]


def drop(value: object, *paths: str) -> None:
    for path in paths:
        parent, _, name = path.rpartition(".")
        for holder in values_at(value, parent):
            if isinstance(holder, dict):
                holder.pop(name, None)


def merged(value: Json, patch: Json) -> Json:
    """Applies a JSON merge patch (RFC 7386). The result shares the parts that do not change."""
    result = dict(value)
    for name, change in patch.items():
        if change is None:
            result.pop(name, None)
        elif isinstance(change, dict):
            old = result.get(name)
            result[name] = merged(old if isinstance(old, dict) else {}, change)
        else:
            result[name] = change
    return result


def quantity(text: object) -> float:
    """Converts a quantity such as "10Gi" or "250m". A malformed one counts as 0."""
    match = QUANTITY.fullmatch(str(text))
    if not match:
        return 0
    number, suffix = float(match[1]), match[2]
    if suffix in (None, "m"):
        return number / 1000 if suffix else number
    base = 1024.0 if suffix.endswith("i") else 1000.0
    return float(number * base ** ("KMGTPE".index(suffix[0].upper()) + 1))


def group_of(api_version: str) -> str:
    return api_version.rpartition("/")[0]


def is_built_in(group: str) -> bool:
    return group in BUILT_IN_GROUPS or group.endswith(".k8s.io")


class Key(NamedTuple):
    """Identifies an object in any cluster. `kind` includes the group of a custom resource, so
    Knative's Service is "Service.serving.knative.dev"."""

    kind: str
    namespace: str
    name: str

    def __str__(self) -> str:
        return f"{self.kind}/{self.name}"


def qualified_kind(api_version: str, kind: str) -> str:
    group = group_of(api_version)
    return kind if is_built_in(group) else f"{kind}.{group}"


@dataclasses.dataclass(eq=False)
class Object:
    """The type and the name in `body` must not change, because they are cached."""

    body: Json

    def __str__(self) -> str:
        return str(self.key)

    @property
    def api_version(self) -> str:
        return text_at(self.body, "apiVersion")

    @functools.cached_property
    def group(self) -> str:
        return group_of(self.api_version)

    @functools.cached_property
    def kind(self) -> str:
        return qualified_kind(self.api_version, text_at(self.body, "kind"))

    @functools.cached_property
    def namespace(self) -> str:
        return text_at(self.body, "metadata.namespace")

    @functools.cached_property
    def name(self) -> str:
        return text_at(self.body, "metadata.name") or text_at(self.body, "metadata.generateName")

    @functools.cached_property
    def key(self) -> Key:
        return Key(self.kind, self.namespace, self.name)

    @property
    def uid(self) -> str:
        return text_at(self.body, "metadata.uid")

    @property
    def labels(self) -> Json:
        return map_at(self.body, "metadata.labels")

    @property
    def annotations(self) -> Json:
        return map_at(self.body, "metadata.annotations")

    @property
    def owners(self) -> list[Json]:
        return values_at(self.body, "metadata.ownerReferences[]")

    @property
    def spec(self) -> Json:
        return map_at(self.body, "spec")

    @functools.cached_property
    def template_path(self) -> str | None:
        return TEMPLATE_PATHS.get((self.group, self.kind))

    @functools.cached_property
    def template(self) -> Json:
        """The pod template of a workload. Empty for other kinds."""
        return {} if self.template_path is None else map_at(self.body, self.template_path)

    @functools.cached_property
    def pod_labels(self) -> Json:
        return map_at(self.template, "metadata.labels")

    @property
    def release(self) -> str:
        """The name of the Helm release that the object belongs to, if any."""
        if self.kind == "Secret" and self.labels.get("owner") == "helm":
            return str(self.labels.get("name", ""))
        return str(self.annotations.get("meta.helm.sh/release-name", ""))

    def in_pod_spec(self, path: str) -> Iterator[tuple[str, Any]]:
        """Like each_at(), below the pod spec. "containers[]" also matches init containers."""
        if self.template_path is None:
            return
        prefix = f"{self.template_path}.spec.".lstrip(".")
        yield from each_at(self.body, prefix + path)
        if path.startswith("containers[]"):
            yield from each_at(self.body, f"{prefix}initC{path[1:]}")

    def with_annotation(self, name: str, value: str | None) -> "Object":
        return Object(merged(self.body, {"metadata": {"annotations": {name: value}}}))


def new_object(api_version: str, kind: str, name: str, namespace: str = "", **rest: Any) -> Object:
    metadata = {"name": name} | ({"namespace": namespace} if namespace else {})
    return Object({"apiVersion": api_version, "kind": kind, "metadata": metadata, **rest})


def of_kind(objects: Iterable[Object], *kinds: str) -> list[Object]:
    return [each for each in objects if each.kind in kinds]


def defined_kind(definition: Object) -> str:
    """The kind of a CustomResourceDefinition, as Object.kind has it."""
    return qualified_kind(
        text_at(definition.spec, "group") + "/", text_at(definition.spec, "names.kind")
    )


def claims_of(workload: Object) -> list[str]:
    """The claims that the pod template names. Those of volumeClaimTemplates are not among them."""
    return [name for _, name in workload.in_pod_spec("volumes[].persistentVolumeClaim.claimName")]


def is_down(node: Object) -> bool:
    conditions = values_at(node.body, "status.conditions[]")
    return any(each["type"] == "Ready" and each["status"] != "True" for each in conditions)


def is_finished(pod_or_job: Object) -> bool:
    if pod_or_job.kind == "Pod":
        return at(pod_or_job.body, "status.phase") in ("Succeeded", "Failed")
    return any(
        condition["type"] in ("Complete", "Failed") and condition["status"] == "True"
        for condition in values_at(pod_or_job.body, "status.conditions[]")
    )
