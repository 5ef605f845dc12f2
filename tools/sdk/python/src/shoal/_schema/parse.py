"""Reads a schema file with pycapnp."""

import os
import pathlib
import re
import resource
from typing import Any

import capnp  # type: ignore[import-untyped]

from ..wire import PACKAGE_FOLDER
from .definition import plural_of
from .model import Field, SchemaError, Struct, Type

SCALARS = ("bool", "int32", "int64", "float64", "text", "data")
TOKEN = re.compile(
    r'"(?:[^"\\]|\\.)*"|#[^\n]*|([;{}])((?:[ \t\r]*\n?(?:[ \t]*#[^\n]*(?:\n|$))+)?)|(\w+)'
)


def scan_comments(text: str) -> dict[str, str]:
    """Returns the comments of structs and fields by their paths. pycapnp does not provide them."""
    comments: dict[str, str] = {}
    scopes: list[str] = []
    words: list[str] = []
    for mark, comment, word in TOKEN.findall(text):
        if word:
            words.append(word)
        elif mark:
            name = "" if not words else words[1] if mark == "{" and len(words) > 1 else words[0]
            lines = (line.strip()[1:].strip() for line in comment.splitlines())
            comments[".".join([*scopes, name])] = " ".join(line for line in lines if line)
            scopes = [*scopes, name] if mark == "{" else scopes[:-1] if mark == "}" else scopes
            words = []
    return comments


def parse(file: pathlib.Path) -> list[Struct]:
    """Returns the structs at the top level. Raises SchemaError."""
    text = file.read_text(encoding="utf-8")
    if error := _find_compile_error(file):
        raise SchemaError(error)
    module = _load(file)
    return Reader(scan_comments(text)).read(module.schema)


def _load(file: pathlib.Path) -> Any:
    folders = [str(PACKAGE_FOLDER), str(pathlib.Path(capnp.__file__).parent.parent)]
    return capnp.SchemaParser().load(str(file.resolve()), imports=folders)


def _find_compile_error(file: pathlib.Path) -> str:
    """pycapnp aborts the process if a schema does not compile, so a child process tries first."""
    reader, writer = os.pipe()
    if (child := os.fork()) == 0:
        try:
            os.dup2(writer, 2)
            os.environ.pop("PWD", None)  # The warning about a stale value would count as an error.
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
            _load(file)
        except Exception as error:
            os.write(writer, str(error).encode())
        finally:
            os._exit(0)
    os.close(writer)
    with open(reader, errors="replace") as pipe:
        output = pipe.read()
    if os.waitpid(child, 0)[1] == 0 and not output:
        return ""
    found = re.search(r"\.capnp:(\d+): failed: (.*)", output)
    return (
        f"line {int(found[1]) + 1}: {found[2]}"
        if found
        else output or "pycapnp crashed on this file"
    )


class Reader:
    def __init__(self, comments: dict[str, str]) -> None:
        self._comments = comments
        self._shoal = capnp.SchemaParser().load(str(PACKAGE_FOLDER / "shoal.capnp"))
        self._shoal_names = {node.id: node.name for node in self._shoal.schema.node.nestedNodes}
        self._structs: dict[int, tuple[Struct, Any]] = {}
        self._enums: dict[int, list[str]] = {}

    def read(self, file: Any) -> list[Struct]:
        structs = self._declare(file, "")
        for struct, node in self._structs.values():
            if node.isGeneric or node.struct.discriminantCount:
                raise SchemaError(
                    f"{struct.path}: unions and generic structs are not supported; "
                    "use optional fields"
                )
            struct.fields = [self._field(struct, field) for field in node.struct.fields]
        return structs

    def _declare(self, scope: Any, prefix: str) -> list[Struct]:
        structs = []
        for entry in scope.node.nestedNodes:
            nested = scope.get_nested(entry.name)
            node, path = nested.node, prefix + entry.name
            if node.which() == "enum":
                self._enums[node.id] = [enumerant.name for enumerant in node.enum.enumerants]
            elif node.which() == "struct":
                annotations = self._annotations(node)
                if names := annotations.get("resource"):
                    names["kind"] = names["kind"] or entry.name
                    names["plural"] = names["plural"] or plural_of(names["kind"])
                struct = Struct(path, self._comments.get(path, ""), names, annotations=annotations)
                self._structs[node.id] = (struct, node)
                struct.nested = self._declare(nested, path + ".")
                structs.append(struct)
        return structs

    def _annotations(self, declaration: Any) -> dict[str, Any]:
        found: dict[str, Any] = {}
        for annotation in declaration.annotations:
            if name := self._shoal_names.get(annotation.id):
                value = self._annotation_value(name, annotation.value)
                found[name] = [*found.get(name, []), value] if name == "rule" else value
        return found

    def _annotation_value(self, name: str, value: Any) -> Any:
        if value.which() == "struct":
            return value.struct.as_struct(getattr(self._shoal, name.title())).to_dict(verbose=True)
        if value.which() == "list":
            return list(value.list.as_list(capnp._ListSchema(capnp.types.Text)))
        return getattr(value, str(value.which()))

    def _field(self, struct: Struct, field: Any) -> Field:
        path = f"{struct.path}.{field.name}"
        if field.which() != "slot":
            raise SchemaError(f"{path}: unions and groups are not supported; use a struct")
        field_type = self._type(field.slot.type, path)
        default = None
        if field.slot.hadExplicitDefault:
            if field_type.name not in ("bool", "int32", "int64", "float64", "text", "enum"):
                raise SchemaError(
                    f"{path}: only a number, Bool, Text or enum may have a default; remove it"
                )
            default = getattr(field.slot.defaultValue, field_type.name)
            if field_type.name == "enum":
                default = field_type.enumerants[default]
        return Field(
            field.name, field_type, self._comments.get(path, ""), default, self._annotations(field)
        )

    def _type(self, source: Any, path: str) -> Type:
        name = str(source.which())
        if name in SCALARS:
            return Type(name)
        if name == "list":
            return Type(name, element=self._element(source.list.elementType, path))
        if name not in ("enum", "struct"):
            raise SchemaError(
                f"{path}: the type {name} is not supported; use Bool, Int32, Int64, Float64, "
                "Text or a struct"
            )
        type_id = getattr(source, name).typeId
        if type_id in self._enums:
            return Type(name, enumerants=self._enums[type_id])
        if type_id in self._structs:
            return Type(name, struct=self._structs[type_id][0])
        name = self._shoal_names.get(type_id, "Resource")
        if name in ("Resource", "Rule", "Scale"):
            raise SchemaError(
                f"{path}: its type is declared in another file; move the type into this file"
            )
        if name != "Map":
            return Type(name)
        if not source.struct.brand.scopes:
            raise SchemaError(
                f"{path}: the map has no type of values; write Shoal.Map(Text), for example"
            )
        return Type(name, element=self._element(source.struct.brand.scopes[0].bind[0].type, path))

    def _element(self, source: Any, path: str) -> Type:
        element = self._type(source, path)
        if element.element:
            raise SchemaError(
                f"{path}: a list or map may not contain another one directly; put it into a struct"
            )
        return element
