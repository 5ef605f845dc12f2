"""The messages of the controller protocol and their framing. Controllers do not need this
module."""

import json
import pathlib
import struct
from collections.abc import Iterator
from typing import Any

import capnp  # type: ignore[import-untyped]

PROTOCOL_VERSION = 1
SEGMENTS_MAX = 512
MESSAGE_BYTES_MAX = 1 << 30  # of a message from shoald
PACKAGE_FOLDER = pathlib.Path(__file__).parent
MALFORMED = (capnp.KjException, UnicodeDecodeError)  # raised by the fields of a reader

protocol: Any = capnp.SchemaParser().load(str(PACKAGE_FOLDER / "external.capnp"))


class SessionError(Exception):
    """A session could not be opened, or has broken. Another session may work."""


def encode(**message: Any) -> bytes:
    """Returns a framed FromProgram, for example encode(pong=7)."""
    framed: bytes = protocol.FromProgram.new_message(**message).to_bytes()
    return framed


def short_text(text: str, bytes_max: int = 4096) -> str:
    """Returns the beginning of a text, as valid UTF-8."""
    return text.encode(errors="replace")[:bytes_max].decode(errors="ignore")


def describe_failure(error: BaseException) -> str:
    return short_text(f"{type(error).__name__}: {error}")


def parse_json(text: str) -> Any:
    """The protocol writes "no value" as an empty text."""
    return json.loads(text) if text else None


def message_name(message: Any) -> str:
    """Returns the member of the union that is set, or "" if it is newer than this SDK."""
    try:
        return str(message.which())
    except capnp.KjException:
        return ""


class FrameReader:
    """Splits a stream into messages of one type."""

    def __init__(self, message_type: Any = protocol.ToProgram) -> None:
        self._type = message_type
        self._buffer = bytearray()

    def feed(self, received: bytes) -> Iterator[Any]:
        """Yields a pycapnp reader for each message that is now complete. Raises SessionError for a
        bad frame."""
        self._buffer += received
        while (segments := self._take_segments()) is not None:
            yield self._type.from_segments(segments, traversal_limit_in_words=MESSAGE_BYTES_MAX)

    def _take_segments(self) -> list[bytes] | None:
        buffer = self._buffer
        if len(buffer) < 8:
            return None
        count = int.from_bytes(buffer[:4], "little") + 1
        if count > SEGMENTS_MAX:
            raise SessionError(f"the server sent a frame with {count} segments; is it shoald?")
        start = (count // 2 + 1) * 8
        if len(buffer) < start:
            return None
        sizes = struct.unpack_from(f"<{count}I", buffer, 4)
        end = start + 8 * sum(sizes)
        if end > MESSAGE_BYTES_MAX:
            raise SessionError(f"the server announced a message of {end} bytes")
        if len(buffer) < end:
            return None
        segments = []
        for words in sizes:
            segments.append(bytes(buffer[start : start + 8 * words]))
            start += 8 * words
        del buffer[:end]
        return segments
