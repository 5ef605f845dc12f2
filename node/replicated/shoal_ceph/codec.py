"""Converts the classes of messages.py to and from JSON, like node/base/message_json does in C++."""

import dataclasses
import json
import types
import typing
from typing import Any, TypeVar

Message = TypeVar("Message")


def decode(kind: type[Message], value: object) -> Message:
    """Raises ValueError for a field that is missing or has another type. Ignores unknown fields."""
    return typing.cast(Message, decode_value(kind, value, kind.__name__))


def decode_value(kind: Any, value: Any, path: str) -> object:
    origin, parameters = typing.get_origin(kind), typing.get_args(kind)
    if origin is types.UnionType:  # an optional field
        return None if value is None else decode_value(parameters[0], value, path)
    if value is None:
        raise ValueError(f"{path} is missing")

    json_type = dict if dataclasses.is_dataclass(kind) else origin or kind
    if type(value) is not json_type:
        raise ValueError(f"{path} has the wrong type")

    if origin is list:
        return [decode_value(parameters[0], each, path) for each in value]
    if origin is dict:
        return {key: decode_value(parameters[1], each, path) for key, each in value.items()}
    if json_type is dict:
        fields = {
            field.name: decode_value(field.type, value.get(field.name), f"{path}.{field.name}")
            for field in dataclasses.fields(kind)
        }
        return kind(**fields)
    return value


def encode(message: object) -> str:
    """Omits the optional fields that are not set."""

    def set_fields(value: object) -> dict[str, object]:
        return {name: each for name, each in vars(value).items() if each is not None}

    return json.dumps(message, default=set_fields)
