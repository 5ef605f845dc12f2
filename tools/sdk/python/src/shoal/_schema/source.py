"""Writes the Python source of a schema's classes. The SDK runs it, and type checkers read it as the
stub."""

import keyword
import re
import textwrap

from .definition import definition
from .model import BUILT_IN, Field, Struct, Type, flatten

# The aliases keep a field named `list` or `datetime` from hiding these names.
HEADER = """# Generated from {file} when the controller starts, \
for editors and type checkers. Do not edit.
from __future__ import annotations

import builtins as _builtins
import dataclasses as _dataclasses
import datetime as _datetime
import typing as _typing

import shoal._decode as _decode
import shoal._objects as _shoal
import shoal.api as _api
"""
HINTS = {
    "bool": "_builtins.bool",
    "int32": "_builtins.int",
    "int64": "_builtins.int",
    "float64": "_builtins.float",
    "text": "_builtins.str",
    "data": "_builtins.bytes",
    "Time": "_datetime.datetime",
    "Json": "_typing.Any",
    "IntOrString": "_builtins.int | _builtins.str",
    "Quantity": "_builtins.int | _builtins.str",
    "Condition": "_shoal.Condition",
    "Metadata": "_shoal.Metadata",
    **{name: f"_api.{name}" for name in BUILT_IN},
}
DECODERS = {
    "bool": "_decode.boolean",
    "int32": "_decode.integer",
    "int64": "_decode.integer",
    "float64": "_decode.number",
    "text": "_decode.text",
    "enum": "_decode.text",
    "data": "_decode.data",
    "Time": "_decode.time",
    "Json": "_decode.anything",
    "IntOrString": "_decode.int_or_text",
    "Quantity": "_decode.quantity",
    **{name: HINTS[name] + ".from_json" for name in ("Condition", "Metadata", *BUILT_IN)},
}
EMPTY = {"text": '""', "enum": '""', "data": 'b""'}
ZERO = {
    "bool": "False",
    "int32": "0",
    "int64": "0",
    "float64": "0.0",
    "IntOrString": "0",
    "Quantity": "0",
}


def stub(structs: list[Struct], file_name: str) -> str:
    return HEADER.format(file=file_name) + "".join(f"\n\n{_class(struct)}" for struct in structs)


def tables(structs: list[Struct]) -> str:
    """Returns the statements that give the classes of stub() their behaviour."""
    lines = []
    for struct in flatten(structs):
        members = [
            f"_shoal.Member({_attribute(field)!r}, {field.key!r}, {_decoder(field.type)}, "
            f"{_omit_empty(field)}, "
            f"{'omitZero' in field.annotations})"
            for field in struct.fields
        ]
        if (resource := struct.resource) is not None:
            members.insert(0, "_shoal.Member('metadata', 'metadata', _shoal.Metadata.from_json)")
            api_version = f"{resource['group']}/{resource['version']}".lstrip("/")
            lines.append(f"{struct.path}.KIND = _shoal.Kind({api_version!r}, {resource['kind']!r})")
            lines.append(
                f"{struct.path}.DEFINITION = "
                f"{None if resource['foreign'] else definition(resource, structs)!r}"
            )
        lines.append(f"{struct.path}._members = tuple([{', '.join(members)}])")
    return "\n".join(lines)


def _class(struct: Struct) -> str:
    body = [repr(struct.comment)] if struct.comment else []
    body += [_class(nested) for nested in struct.nested]
    for field in struct.fields:
        hint, default = _declaration(field)
        body += [
            f"{_attribute(field)}: {hint} = {default}",
            *([repr(field.comment)] if field.comment else []),
        ]
    base = "Struct" if struct.resource is None else "Resource"
    return (
        f"@_dataclasses.dataclass(kw_only=True)\nclass {struct.name}(_shoal.{base}):\n"
        + textwrap.indent("\n".join(body or ["pass"]), "    ")
        + "\n"
    )


def _attribute(field: Field) -> str:
    name = re.sub(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})", "_", field.name).lower()
    return name + "_" if keyword.iskeyword(name) or name in ("from_json", "to_json") else name


def _declaration(field: Field) -> tuple[str, str]:
    """Returns the type hint and the default."""
    source, hint = field.type, _hint(field.type)
    if "nullable" in field.annotations:
        return f"{hint} | None", "None"
    if field.default is not None:
        return hint, repr(field.default)
    if source.element:
        return (
            hint,
            "_dataclasses.field(default_factory="
            f"_builtins.{'list' if source.name == 'list' else 'dict'})",
        )
    always_present = source.name == "Metadata" or (source.name in BUILT_IN and field.required)
    if always_present or (
        source.struct and (field.required or not source.struct.has_required_field)
    ):
        return hint, f"_dataclasses.field(default_factory=lambda: {hint}())"
    if source.name in EMPTY:
        return hint + (' | _typing.Literal[""]' if source.name == "enum" else ""), EMPTY[
            source.name
        ]
    if (field.required or "omitZero" in field.annotations) and source.name in ZERO:
        return hint, ZERO[source.name]
    return f"{hint} | None", "None"


def _omit_empty(field: Field) -> bool:
    if "nullable" in field.annotations:
        return False
    return (
        not field.required
        and field.default is None
        and field.type.name not in ("Json", "IntOrString")
    )


def _hint(source: Type) -> str:
    if source.element:
        container = (
            "_builtins.list[{}]" if source.name == "list" else "_builtins.dict[_builtins.str, {}]"
        )
        return container.format(_hint(source.element))
    if source.name == "enum":
        return f"_typing.Literal{source.enumerants!r}"
    return source.struct.path if source.struct else HINTS[source.name]


def _decoder(source: Type) -> str:
    if source.element:
        function = "list_of" if source.name == "list" else "map_of"
        return f"_decode.{function}({_decoder(source.element)})"
    return f"{source.struct.path}.from_json" if source.struct else DECODERS[source.name]
