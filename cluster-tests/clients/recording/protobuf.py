"""Converts protobuf to JSON values and back, without a schema.

A message is an object whose keys are field numbers; a field that occurs several times has a list.
The prefix of Kubernetes' envelope is an object with the key "k8s". Without a schema, text and
messages look alike: bytes with control characters count as a message if they are one.
"""

import re

MEDIA_TYPE = "application/vnd.kubernetes.protobuf"
PREFIX = b"k8s\0"
CONTROL = re.compile(rb"[\0-\x1f]")
VARINT, DOUBLE, BYTES = 0, 1, 2  # wire types


def read_varint(data, at):
    number = shift = 0
    while True:
        number |= (data[at] & 0x7F) << shift
        at, shift = at + 1, shift + 7
        if data[at - 1] < 0x80:
            return number, at


def varint(number):
    data = bytearray()
    while number >= 0x80:
        data.append(number & 0x7F | 0x80)
        number >>= 7
    return bytes(data) + bytes([number])


def read_message(data):
    """Raises LookupError if the bytes are not a message."""
    fields, at = {}, 0
    while at < len(data):
        tag, at = read_varint(data, at)
        key, wire_type = str(tag >> 3), tag & 7
        size, at = (8, at) if wire_type == DOUBLE else read_varint(data, at)
        if wire_type == VARINT:
            value = size
        elif wire_type not in (DOUBLE, BYTES) or at + size > len(data):
            raise LookupError(key)
        else:
            part, at = data[at : at + size], at + size
            key, value = (key + "d", part.hex()) if wire_type == DOUBLE else (key, decode(part))
        fields.setdefault(key, []).append(value)
    return {key: found if len(found) > 1 else found[0] for key, found in fields.items()}


def decode(data):
    try:
        if data.startswith(PREFIX):
            return {"k8s": read_message(data[len(PREFIX) :])}
        if CONTROL.search(data):
            return read_message(data)
    except LookupError:
        pass
    return data.decode(errors="surrogateescape")


def encode_field(key, value):
    if key.endswith("d"):
        return varint(int(key[:-1]) << 3 | DOUBLE) + bytes.fromhex(value)
    if isinstance(value, int):
        return varint(int(key) << 3 | VARINT) + varint(value)
    data = encode(value)
    return varint(int(key) << 3 | BYTES) + varint(len(data)) + data


def encode(value):
    if isinstance(value, str):
        return value.encode(errors="surrogateescape")
    if "k8s" in value:
        return PREFIX + encode(value["k8s"])
    return b"".join(encode_field(key, one) for key, held in value.items() for one in each(held))


def each(held):
    return held if isinstance(held, list) else [held]


def named(message, *names):
    """The fields that are set, by name. The names are in the order of their numbers."""
    return {names[int(key) - 1]: value for key, value in (message or {}).items() if value}


def decode_answer(data):
    """An error gets the form that it has in JSON, so that the same rules compare it."""
    value = decode(data)
    if not data.startswith(PREFIX) or value["k8s"].get("1", {}).get("2") != "Status":
        return value
    status = named(value["k8s"]["2"], "metadata", "status", "message", "reason", "details", "code")
    details = named(status.get("details"), "name", "group", "kind", "causes", "retry", "uid")
    if "causes" in details:
        details["causes"] = [
            named(cause, "reason", "message", "field") for cause in each(details["causes"])
        ]
    return {**status, "kind": "Status", "metadata": {}, "details": details}
