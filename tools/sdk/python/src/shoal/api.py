"""Typed classes of the built-in kinds and their parts, such as api.Deployment and api.Container.

api.pyi lists them. A class is made when it is first used, because making all of them would delay
each start."""

import functools
import threading
from typing import Any

from ._schema import built_in, source

_structs = functools.cache(built_in.read)
_classes: dict[str, Any] = {"__name__": __name__}
_lock = threading.Lock()


def _define(name: str) -> None:
    if name in _classes:
        return
    struct = _structs()[name]
    for field in struct.fields:
        if inner := (field.type.element or field.type).struct:
            _define(inner.name)
    exec(source.stub([struct], "api.json") + source.tables([struct]), _classes)


def __dir__() -> list[str]:
    return list(_structs())


def __getattr__(name: str) -> Any:
    if name.startswith("_") or name not in _structs():
        raise AttributeError(f"shoal.api has no class {name}; use shoal.Kind for other kinds")
    with _lock:
        _define(name)
    return _classes[name]
