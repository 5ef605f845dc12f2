"""Writes and reads protobuf messages by field number, for the drivers and plugins of the tests."""


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number, value):
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    value = value.encode() if isinstance(value, str) else value
    return varint(number << 3 | 2) + varint(len(value)) + value


class Message:
    def __init__(self, data):
        def number(first):
            return first if first < 128 else first & 127 | number(next(stream)) << 7

        stream, self.fields = iter(data), {}
        for first in stream:
            tag, value = number(first), number(next(stream))
            self.fields.setdefault(tag >> 3, []).append(
                bytes(next(stream) for _ in range(value)) if tag & 7 else value
            )

    def get(self, number, default=b""):
        return self.fields.get(number, [default])[0]

    def text(self, number):
        return self.get(number).decode()

    def map(self, number):
        return {each.text(1): each.text(2) for each in map(Message, self.fields.get(number, []))}
