"""Tests wait for conditions, not for time."""
import time

from harness.api import Refused, Unsure

PATIENCE_S = 180  # only tests that hang wait that long; a busy machine can need a minute


class CommandFailed(AssertionError):
    """A command has ended with an exit code other than 0."""


def until(what, read, accept=bool, timeout_s=PATIENCE_S, every_s=0.02):
    """Calls read() until accept() is true for its result, and returns that result.

    A request that is refused or gets no answer counts as "not yet". So do a failed command and a missing file, since
    both may race with the change that is awaited, and a LookupError in accept(), which means that a field is not set
    yet. Raises AssertionError after `timeout_s`."""
    deadline = time.monotonic() + timeout_s
    while True:
        try:
            seen = read()
        except (Refused, Unsure, CommandFailed, FileNotFoundError) as error:
            seen = error
        else:
            try:
                if accept(seen):
                    return seen
            except LookupError:
                pass
        if time.monotonic() > deadline:
            raise AssertionError(f"not within {timeout_s} s: {what}; last seen: {seen}")
        time.sleep(every_s)
