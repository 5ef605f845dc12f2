"""Makes the CustomResourceDefinition of a resource."""

import re
from collections.abc import Iterator
from typing import Any

from .model import BUILT_IN, Field, Struct, Type, versions_of

Json = dict[str, Any]

QUANTITY = r"^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$"
STRING: Json = {"type": "string"}
TIME: Json = {"type": "string", "format": "date-time"}
INT64: Json = {"type": "integer", "format": "int64"}
LEAVES: dict[str, Json] = {
    "bool": {"type": "boolean"},
    "int32": {"type": "integer", "format": "int32"},
    "int64": INT64,
    "float64": {"type": "number", "format": "double"},
    "text": STRING,
    "data": {"type": "string", "format": "byte"},
    "Time": TIME,
    "IntOrString": {"x-kubernetes-int-or-string": True},
    "Quantity": {"x-kubernetes-int-or-string": True, "pattern": QUANTITY},
    "Json": {"x-kubernetes-preserve-unknown-fields": True},
    "Condition": {
        "type": "object",
        "required": ["type", "status"],
        "properties": {
            "type": STRING,
            "status": {"type": "string", "enum": ["True", "False", "Unknown"]},
            "observedGeneration": INT64,
            "lastTransitionTime": TIME,
            "reason": STRING,
            "message": STRING,
        },
    },
    **{name: {"type": "object", "format": name} for name in BUILT_IN},
}
SCALE_PATHS = {
    "spec": "specReplicasPath",
    "status": "statusReplicasPath",
    "selector": "labelSelectorPath",
}
BOUND_SUFFIXES = {"text": "Length", "list": "Items", "Map": "Properties"}


def plural_of(kind: str) -> str:
    name = kind.lower()
    if re.search(r"[^aeiou]y$", name):
        return name[:-1] + "ies"
    return name + ("es" if name.endswith(("s", "x", "z", "ch", "sh")) else "s")


def definition(resource: Json, structs: list[Struct]) -> Json:
    """`resource` is the storage version. `shoal controller` adds the conversion and the schemas of
    built-in structs."""
    kind, plural = resource["kind"], resource["plural"]
    names = {
        "kind": kind,
        "listKind": kind + "List",
        "plural": plural,
        "singular": kind.lower(),
        **{key: resource[key] for key in ("shortNames", "categories") if resource[key]},
    }
    versions = [
        _version(struct, each["version"], each is resource)
        for struct, each in versions_of(resource, structs)
    ]
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{plural}.{resource['group']}"},
        "spec": {
            "group": resource["group"],
            "scope": "Cluster" if resource["clusterScoped"] else "Namespaced",
            "names": names,
            "versions": versions,
        },
    }


def _version(struct: Struct, name: str, is_stored: bool) -> Json:
    version: Json = {"name": name, "served": True, "storage": is_stored}
    if any(field.key == "status" for field in struct.fields):
        version["subresources"] = {"status": {}}
    if scale := struct.annotations.get("scale"):
        version["subresources"]["scale"] = {
            SCALE_PATHS[key]: path for key, path in scale.items() if path
        }
    if columns := list(_columns(struct, "")):
        age = {"name": "Age", "type": "date", "jsonPath": ".metadata.creationTimestamp"}
        version["additionalPrinterColumns"] = [*columns, age]
    root = _struct_schema(struct)
    root["properties"] = {
        "apiVersion": STRING,
        "kind": STRING,
        "metadata": {"type": "object"},
        **root["properties"],
    }
    version["schema"] = {"openAPIV3Schema": root}
    return version


def _add_rules(schema: Json, rules: list[Json]) -> None:
    for rule in rules:
        message = {"message": rule["message"]} if rule["message"] else {}
        schema.setdefault("x-kubernetes-validations", []).append({"rule": rule["cel"], **message})


def _columns(struct: Struct, prefix: str) -> Iterator[Json]:
    for field in struct.fields:
        path = f"{prefix}.{field.key}"
        if "column" in field.annotations:
            column_type = "date" if field.type.name == "Time" else _type_schema(field.type)["type"]
            yield {"name": field.annotations["column"], "type": column_type, "jsonPath": path}
        if field.type.struct:
            yield from _columns(field.type.struct, path)


def _struct_schema(struct: Struct) -> Json:
    schema: Json = {"type": "object"}
    if struct.comment:
        schema["description"] = struct.comment
    if struct.has_required_field:
        schema["required"] = [field.key for field in struct.fields if field.required]
    schema["properties"] = {
        field.key: _field_schema(field, struct.resource is not None and field.key == "status")
        for field in struct.fields
    }
    _add_rules(schema, struct.annotations.get("rule", []))
    return schema


def _type_schema(source: Type) -> Json:
    if source.struct:
        return _struct_schema(source.struct)
    if source.element and source.name == "Map":
        return {"type": "object", "additionalProperties": _type_schema(source.element)}
    if source.element:
        merge = _merged_by(["type"]) if source.element.name == "Condition" else {}
        return {"type": "array", "items": _type_schema(source.element), **merge}
    if source.name == "enum":
        return {"type": "string", "enum": source.enumerants}
    return dict(LEAVES[source.name])


def _merged_by(keys: list[str]) -> Json:
    return {"x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": keys}


def _default(field: Field) -> Any:
    """An absent struct gets the default {}, so that the defaults inside it apply."""
    inner = field.type.struct
    if inner and not field.required and not inner.has_required_field:
        return {} if any(_default(member) is not None for member in inner.fields) else None
    return field.default


def _field_schema(field: Field, is_status: bool) -> Json:
    schema, annotations = _type_schema(field.type), field.annotations
    if field.comment:
        schema["description"] = field.comment
    if (default := _default(field)) is not None and not is_status:
        schema["default"] = default
    for bound in ("min", "max"):
        if bound in annotations:
            schema[bound + BOUND_SUFFIXES.get(field.type.name, "imum")] = annotations[bound]
    schema.update({name: annotations[name] for name in ("enum", "pattern") if name in annotations})
    if "listMap" in annotations:
        schema.update(_merged_by(annotations["listMap"]))
    _add_rules(schema, annotations.get("rule", []))
    if "immutable" in annotations:
        _add_rules(schema, [{"cel": "self == oldSelf", "message": "field is immutable"}])
    return schema
