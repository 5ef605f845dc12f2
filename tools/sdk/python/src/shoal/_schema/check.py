"""Refuses a schema that gives no valid CustomResourceDefinition."""

import math
import re
from collections.abc import Iterator
from typing import Any

from .model import Field, SchemaError, Struct, Type, flatten, versions_of

NUMBERS = ("int32", "int64", "float64")
BOUNDED = (*NUMBERS, "text", "list", "Map")
FITTING_TYPES = {
    "min": BOUNDED,
    "max": BOUNDED,
    "enum": ("text",),
    "pattern": ("text",),
    "listMap": ("list",),
    "column": (*NUMBERS, "bool", "text", "enum", "Time"),
}


def check(structs: list[Struct]) -> None:
    for struct in flatten(structs):
        for problem in (
            *_struct_problems(struct),
            *_scale_problems(struct),
            *_version_problems(struct, structs),
        ):
            raise SchemaError(f"{struct.path}: {problem}")
        for field in struct.fields:
            for problem in _field_problems(field):
                raise SchemaError(f"{struct.path}.{field.name}: {problem}")
        _check_contents(struct, [struct.path], False)


def _rule_problems(annotations: dict[str, Any]) -> Iterator[str]:
    if not all(rule["cel"] for rule in annotations.get("rule", [])):
        yield "$Shoal.rule needs an expression in `cel`"


def _scale_problems(struct: Struct) -> Iterator[str]:
    for name, path in struct.annotations.get("scale", {}).items():
        if struct.resource is None:
            yield "$Shoal.scale is for a resource"
        part, wanted = (
            ".spec" if name == "spec" else ".status",
            "text" if name == "selector" else "int32",
        )
        found = Type("struct", struct=struct)
        for key in path.split(".")[1:]:
            fields = found.struct.fields if found.struct else []
            found = next((field.type for field in fields if field.key == key), Type(""))
        if (path or name != "selector") and not (
            path.startswith(part + ".") and found.name == wanted
        ):
            yield (
                f"$Shoal.scale needs a field of the type {wanted.title()} below {part}, "
                f"and {path} is not one"
            )


def _version_problems(struct: Struct, structs: list[Struct]) -> Iterator[str]:
    if (own := struct.resource) is None:
        return
    if not re.fullmatch("[A-Z][A-Za-z0-9]*", own["kind"]):
        yield "the kind must be a name in CamelCase"
    for other, resource in versions_of(own, structs):
        if other is not struct and resource["version"] == own["version"]:
            yield f"{other.path} has the same kind and version"
        if any(resource[key] != own[key] for key in ("plural", "clusterScoped", "foreign")):
            yield f"plural, clusterScoped and foreign must be the same as in {other.path}"


def _struct_problems(struct: Struct) -> Iterator[str]:
    yield from _rule_problems(struct.annotations)
    keys = [field.key for field in struct.fields]
    for key in keys:
        if keys.count(key) > 1:
            yield f'two fields have the name "{key}" in JSON; rename one'
    if struct.resource is None:
        return
    if "." not in struct.resource["group"]:
        yield (
            'the group must contain a dot; write $Shoal.resource(group = "example.com"), '
            "for example"
        )
    for field in struct.fields:
        if {field.key, field.name} & {"apiVersion", "kind", "metadata"}:
            yield f"a resource gets the field {field.key} by itself; remove it"
        if field.key == "status" and not field.type.struct:
            yield "the field status must be a struct"


def _field_problems(field: Field) -> Iterator[str]:
    annotations = field.annotations
    yield from _rule_problems(annotations)
    for name in annotations:
        if name in FITTING_TYPES and field.type.name not in FITTING_TYPES[name]:
            yield f"$Shoal.{name} does not fit the type of this field; remove it"
    low, high = annotations.get("min", -math.inf), annotations.get("max", math.inf)
    if low > high:
        yield "$Shoal.min is greater than $Shoal.max"
    if field.default is not None:
        if field.required:
            yield "a required field may not have a default; remove one of the two"
        if (
            not low
            <= (len(field.default) if isinstance(field.default, str) else field.default)
            <= high
        ):
            yield "the default is outside of $Shoal.min and $Shoal.max"
        if isinstance(field.default, float) and not math.isfinite(field.default):
            yield "the default must be a finite number"
        if field.default not in annotations.get("enum", [field.default]):
            yield "the default is not listed in $Shoal.enum"
    element = field.type.element.struct if field.type.element else None
    for key in annotations.get("listMap", []):
        if not element or not any(
            f.key == key and (f.required or f.default is not None) for f in element.fields
        ):
            yield (
                f'the key "{key}" of $Shoal.listMap must be a field of the elements that is '
                "required or has a default"
            )


def _check_contents(struct: Struct, enclosing: list[str], repeated: bool) -> None:
    for field in struct.fields:
        path = f"{struct.path}.{field.name}"
        if repeated and "column" in field.annotations:
            raise SchemaError(
                f"{path}: a field inside a list or map cannot be a column; remove $Shoal.column"
            )
        if inner := (field.type.element or field.type).struct:
            if inner.path in enclosing:
                raise SchemaError(
                    f"{path}: {inner.path} contains itself; use Shoal.Json for recursive data"
                )
            if inner.resource is not None:
                raise SchemaError(f"{path}: {inner.path} is a resource; use the struct of its spec")
            _check_contents(
                inner, [*enclosing, inner.path], repeated or field.type.element is not None
            )
