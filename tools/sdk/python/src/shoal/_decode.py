"""Turns JSON values into the values of typed fields, and refuses those of another type.

The API checks a value only when it is written, so a stored one may come from an older schema."""

import base64
import datetime
from collections.abc import Callable
from typing import Any, TypeAlias

Decoder: TypeAlias = Callable[[Any], Any]


class WrongType(TypeError):
    """A field of an object has a value that does not fit the field's type."""

    def __init__(self, value: Any, wanted: str) -> None:
        super().__init__(value, wanted)
        # such as .spec.ports[0]; it grows while the error passes through the enclosing values
        self.path = ""
        # Such as "Website default/blog"; empty if the value is not part of a resource.
        self.object = ""

    def __str__(self) -> str:
        value, wanted = self.args
        place = " of ".join(filter(None, (self.path.lstrip(".") or "the value", self.object)))
        found = JSON_TYPES.get(type(value), type(value).__name__)
        if isinstance(value, str) and wanted.startswith("a text"):
            found += " in another format"
        # The value itself is left out, because it may be a secret.
        return (
            f"{place} must be {wanted}, but is {found}; "
            "correct the stored value, or change the type in the schema"
        )


JSON_TYPES = {
    type(None): "null",
    bool: "a boolean",
    int: "an integer",
    float: "a number",
    str: "a text",
    list: "a list",
    dict: "a map",
}


def part(decode: Decoder, value: Any, key: str | int) -> Any:
    """Decodes the member or element with this key or index."""
    try:
        return decode(value)
    except WrongType as error:
        error.path = (f"[{key}]" if isinstance(key, int) else f".{key}") + error.path
        raise


def _scalar(wanted: str, *types: type, convert: Decoder | None = None) -> Decoder:
    def decode(value: Any) -> Any:
        try:
            if type(value) in types:  # isinstance() would take a bool for an int.
                return convert(value) if convert else value
        except (ValueError, OverflowError):
            pass
        raise WrongType(value, wanted)

    return decode


def _whole(number: float) -> int:
    if number != int(number):
        raise ValueError(number)
    return int(number)


boolean = _scalar("a boolean", bool)
integer = _scalar("an integer", int, float, convert=_whole)
number = _scalar("a number", int, float, convert=float)
text = _scalar("a text", str)
int_or_text = _scalar("an integer or a text", int, str)
quantity = _scalar("a quantity", int, float, str)
data = _scalar(
    "a text in base64",
    str,
    convert=lambda value: base64.b64decode("".join(value.splitlines()), validate=True),
)
time = _scalar("a text with a time", str, convert=datetime.datetime.fromisoformat)
any_map = _scalar("a map", dict)
any_list = _scalar("a list", list)


def anything(value: Any) -> Any:
    return value


def list_of(decode: Decoder) -> Decoder:
    return lambda values: [
        part(decode, value, index) for index, value in enumerate(any_list(values))
    ]


def map_of(decode: Decoder) -> Decoder:
    return lambda values: {key: part(decode, value, key) for key, value in any_map(values).items()}
