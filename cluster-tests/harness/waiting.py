"""Tests wait for conditions, not for time."""

import contextlib
import json
import threading
import time

from harness.api import Refused, Unsure, repeated

PATIENCE_S = 180  # only tests that hang wait that long; a busy machine can need a minute


class CommandFailed(AssertionError):
    """A command has ended with an exit code other than 0."""


# These errors may race with the change that is awaited: a request is refused or gets no answer, a
# command fails or prints nothing, a file is missing, or a field is not set yet.
NOT_YET = (Refused, Unsure, CommandFailed, json.JSONDecodeError, FileNotFoundError, LookupError)


def until(what, read, accept=bool, timeout_s=PATIENCE_S, every_s=0.02):
    """Calls read() until accept() is true for its result, and returns that result.

    The errors NOT_YET of read() count as "not yet", and so does a LookupError in accept(). Raises
    AssertionError after `timeout_s`."""
    deadline = time.monotonic() + timeout_s
    while True:
        try:
            with repeated():
                seen = read()
        except NOT_YET as error:
            seen = f"{type(error).__name__}: {error}"
        else:
            try:
                if accept(seen):
                    return seen
            except LookupError:
                pass
        if time.monotonic() > deadline:
            raise AssertionError(f"not within {timeout_s} s: {what}; last seen: {seen}")
        time.sleep(every_s)


@contextlib.contextmanager
def killed_if_late(process, timeout_s=PATIENCE_S):
    """Kills the process if the block takes longer than `timeout_s`. This ends a read from its
    pipes."""
    limit = threading.Timer(timeout_s, process.kill)
    limit.start()
    try:
        yield
    finally:
        limit.cancel()
