"""The content of a schema file, as plain values."""

import dataclasses
from collections.abc import Iterator
from typing import Any

BUILT_IN = (
    "PodSpec",
    "PodTemplateSpec",
    "Container",
    "ResourceRequirements",
)  # their classes are in shoal.api


class SchemaError(Exception):
    """A schema file is invalid. The message names the file and the field."""


@dataclasses.dataclass
class Type:
    # bool, int32, int64, float64, text, data, enum, struct, list, or a struct of shoal.capnp such
    # as Time
    name: str
    element: "Type | None" = None  # of a list or Map
    struct: "Struct | None" = None
    enumerants: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class Field:
    name: str
    type: Type
    comment: str
    default: Any  # None: it has none
    annotations: dict[str, Any]  # by their names in shoal.capnp

    @property
    def key(self) -> str:
        return str(self.annotations.get("json", self.name))

    @property
    def required(self) -> bool:
        return "required" in self.annotations


@dataclasses.dataclass
class Struct:
    path: str  # Library.Spec
    comment: str
    resource: dict[str, Any] | None  # the arguments of $Shoal.resource
    fields: list[Field] = dataclasses.field(default_factory=list)
    nested: list["Struct"] = dataclasses.field(default_factory=list)
    annotations: dict[str, Any] = dataclasses.field(default_factory=dict)

    @property
    def name(self) -> str:
        return self.path.rpartition(".")[2]

    @property
    def has_required_field(self) -> bool:
        return any(field.required for field in self.fields)


def versions_of(
    resource: dict[str, Any], structs: list[Struct]
) -> list[tuple[Struct, dict[str, Any]]]:
    """Returns the structs of a kind, each with its arguments of $Shoal.resource."""
    return [
        (struct, struct.resource)
        for struct in flatten(structs)
        if struct.resource
        and all(struct.resource[key] == resource[key] for key in ("group", "kind"))
    ]


def flatten(structs: list[Struct]) -> Iterator[Struct]:
    for struct in structs:
        yield struct
        yield from flatten(struct.nested)
