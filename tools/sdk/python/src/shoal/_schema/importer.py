"""Makes `import NAME_schema` load the file NAME.capnp from a folder on sys.path."""

import contextlib
import importlib.machinery
import os
import pathlib
import sys
import types
from collections.abc import Sequence
from importlib.abc import Loader

from .check import check
from .model import SchemaError, Struct
from .parse import parse
from .source import stub, tables

SUFFIX = "_schema"


def read(file: pathlib.Path) -> list[Struct]:
    try:
        structs = parse(file)
        check(structs)
    except SchemaError as error:
        raise SchemaError(f"{file}: {error}") from None
    return structs


def module_name(file: pathlib.Path) -> str:
    return file.stem.replace("-", "_") + SUFFIX


def write_stub(file: pathlib.Path, structs: list[Struct]) -> pathlib.Path:
    """Writes NAME_schema.pyi beside the schema, unless it is up to date."""
    target, text = file.with_name(module_name(file) + ".pyi"), stub(structs, file.name).encode()
    if not target.exists() or target.read_bytes() != text:
        target.write_bytes(text)
    return target


class SchemaLoader(Loader):
    def __init__(self, file: pathlib.Path) -> None:
        self._file = file

    def exec_module(self, module: types.ModuleType) -> None:
        structs = read(self._file)
        exec(
            compile(stub(structs, self._file.name) + tables(structs), f"<{self._file}>", "exec"),
            vars(module),
        )
        if (
            not sys.dont_write_bytecode
        ):  # Like bytecode, the stub is optional, and the folder may be read-only.
            with contextlib.suppress(OSError):
                write_stub(self._file, structs)


class SchemaFinder:
    def find_spec(
        self, name: str, path: Sequence[str] | None, target: types.ModuleType | None = None, /
    ) -> importlib.machinery.ModuleSpec | None:
        if name.endswith(SUFFIX):
            for folder in path or sys.path:
                for file in sorted(pathlib.Path(os.path.abspath(folder)).glob("*.capnp")):
                    if module_name(file) == name.rpartition(".")[2]:
                        return importlib.machinery.ModuleSpec(
                            name, SchemaLoader(file), origin=str(file)
                        )
        return None
