"""Compares a masked answer with the recorded one. Each recorded step has one of these modes:

exact   (default) status, headers and body are equal; the order of keys has no meaning
reason  like exact, but of an error only the fields that a program can rely on, not its message
subset  everything that was recorded is present and equal; the answer may contain more
shape   everything that was recorded is present and has the same JSON type
status  only the status code is equal
setup   the step prepares others: it succeeded, or there was nothing to do (404, 409)
"""

from dataclasses import dataclass
from typing import Any

HEADERS = (
    "content-type",
    "warning",
    "content-encoding",
    "location",
    "etag",
    "www-authenticate",
    "allow",
)
ABSENT = "<absent>"
JSON_TYPES = {
    dict: "object",
    list: "list",
    str: "string",
    bool: "bool",
    int: "number",
    float: "number",
    type(None): "null",
}


@dataclass(frozen=True)
class Difference:
    path: str  # a JSON pointer into the body, "status", or "headers/NAME"
    expected: Any
    actual: Any


def field_difference(path, name, expected, actual):
    return Difference(f"{path}/{name}", expected.get(name, ABSENT), actual.get(name, ABSENT))


def object_name(value):
    """The name by which an item of a list is found, or None."""
    if not isinstance(value, dict):
        return None
    metadata = value.get("metadata")
    name = value.get("name", metadata.get("name") if isinstance(metadata, dict) else None)
    return name if isinstance(name, str) else None


def by_name(values):
    """The items of a list by name, or by index unless all of them have a name."""
    names = [object_name(value) for value in values]
    return dict(zip(names, values)) if None not in names else dict(enumerate(values))


def value_differences(expected, actual, path="", subset=False):
    if isinstance(expected, dict) and isinstance(actual, dict):
        names = list(expected) + [name for name in actual if name not in expected and not subset]
        for name in names:
            if name in expected and name in actual:
                yield from value_differences(expected[name], actual[name], f"{path}/{name}", subset)
            else:
                yield field_difference(path, name, expected, actual)
    elif isinstance(expected, list) and isinstance(actual, list):
        if subset:
            yield from value_differences(by_name(expected), by_name(actual), path, subset)
            return
        if len(expected) != len(actual):
            yield Difference(path, f"{len(expected)} items", f"{len(actual)} items")
        for index, (one, other) in enumerate(zip(expected, actual)):
            yield from value_differences(one, other, f"{path}/{index}")
    elif expected != actual or isinstance(expected, bool) != isinstance(actual, bool):
        yield Difference(path, expected, actual)


def shape_differences(expected, actual, path=""):
    types = JSON_TYPES[type(expected)], JSON_TYPES[type(actual)]
    if types[0] != types[1]:
        yield Difference(path, *types)
    elif isinstance(expected, dict):
        for name, field in expected.items():
            if name in actual:
                yield from shape_differences(field, actual[name], f"{path}/{name}")
            else:
                yield Difference(f"{path}/{name}", JSON_TYPES[type(field)], ABSENT)
    elif isinstance(expected, list) and expected:
        if actual:
            yield from shape_differences(expected[0], actual[0], f"{path}/0")
        else:
            yield Difference(path, "items", "an empty list")


def is_error(body):
    return isinstance(body, dict) and body.get("status") == "Failure"


def reason(body):
    """The fields of an error that programs rely on. Other bodies stay as they are."""
    if not is_error(body):
        return body
    details = body.get("details") or {}
    causes = [[cause.get("reason"), cause.get("field")] for cause in details.get("causes") or []]
    return {
        "reason": body.get("reason"),
        "code": body.get("code"),
        "details": {name: details.get(name) for name in ("kind", "group", "name")},
        "causes": sorted(causes, key=str),
    }


def header_differences(expected, actual, mode):
    for name in HEADERS:
        if mode == "reason" and name == "warning":
            continue
        if expected.get(name) != actual.get(name):
            yield field_difference("headers", name, expected, actual)


def recorded_body(step):
    """The recorded body, or None if the step has none."""
    names = ("response_events", "response", "response_text")
    return next((step[name] for name in names if name in step), None)


def fits_setup(status):
    return 200 <= status < 300 or status in (404, 409)


def compare(step, status, headers, body):
    """The differences between the recorded step and a masked answer."""
    mode = step.get("mode", "exact")
    if mode == "setup":
        return [] if fits_setup(status) else [Difference("status", "2xx, 404 or 409", status)]
    differences = [] if status == step["status"] else [Difference("status", step["status"], status)]
    if mode == "status":
        return differences
    differences += header_differences(step.get("response_headers") or {}, headers, mode)
    expected = recorded_body(step)
    if expected is None:
        return differences
    if mode == "shape":
        return differences + list(shape_differences(expected, body))
    if mode == "reason" and is_error(expected):
        expected, body = reason(expected), reason(body)
    return differences + list(value_differences(expected, body, subset=mode == "subset"))
