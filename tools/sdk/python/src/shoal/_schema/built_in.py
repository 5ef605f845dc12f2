"""Reads api.json, which describes the built-in kinds. tools/sdk/python/update_schemas writes it.

It maps the name of each struct to its fields, and each field to a type: `[T` is a list, `{T` a map,
and `?T` a value for which "unset" differs from "empty". The entry "" of a kind has its group and
version."""

import json

from ..wire import PACKAGE_FOLDER
from .model import Field, Struct, Type


def read(text: str = "") -> dict[str, Struct]:
    table = json.loads(text or (PACKAGE_FOLDER / "api.json").read_text())
    structs = {name: Struct(name, "", None) for name in table}

    def type_of(name: str) -> Type:
        if name[0] in "[{":
            return Type("list" if name[0] == "[" else "Map", element=type_of(name[1:]))
        return Type("struct", struct=structs[name]) if name in structs else Type(name)

    for name, fields in table.items():
        if "" in fields:
            group, _, version = fields.pop("").rpartition("/")
            structs[name].resource = {
                "group": group,
                "version": version,
                "kind": name,
                "foreign": True,
            }
        for key, type_name in fields.items():
            annotations = {"nullable" if type_name[0] == "?" else "omitZero": None}
            structs[name].fields.append(
                Field(key, type_of(type_name.lstrip("?")), "", None, annotations)
            )
    return structs
