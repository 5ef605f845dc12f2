"""Output, questions and waiting. Results go to stdout, and everything else to stderr."""

import contextlib
import re
import shutil
import sys
import textwrap
import time
from collections.abc import Callable

from .objects import Failure

# The names and messages of a cluster must not control the user's terminal.
CONTROLS = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f\ud800-\udfff]")
POLL_S = 0.2
PROGRESS_S = 5


def escaped(text: str) -> str:
    return CONTROLS.sub(lambda match: f"\\u{ord(match[0]):04x}", text)


def show(text: str) -> None:
    print(escaped(text), flush=True)


def say(text: str) -> None:
    """Never fails: the cleanup must go on when the terminal has gone."""
    with contextlib.suppress(OSError):
        print(escaped(text), file=sys.stderr, flush=True)


def wrapped(text: str, indent: int) -> str:
    """Indents the text, and on a terminal also wraps it."""
    margin = " " * indent
    if not sys.stdout.isatty():
        return margin + text
    width = min(shutil.get_terminal_size().columns, 120)
    return textwrap.fill(
        text,
        width,
        initial_indent=margin,
        subsequent_indent=margin,
        break_long_words=False,
        break_on_hyphens=False,
    )


def counted(count: int, noun: str) -> str:
    return f"{count} {noun}" + ("" if count == 1 else "s")


def size_text(size_bytes: float) -> str:
    if size_bytes >= 1 << 30:
        return f"{size_bytes / (1 << 30):.1f} GiB"
    return f"{size_bytes / (1 << 20):.1f} MiB"


def listed(names: list[str], shown_max: int = 5) -> str:
    more = f" and {len(names) - shown_max} more" if len(names) > shown_max else ""
    return ", ".join(names[:shown_max]) + more


def agrees(question: str) -> bool:
    if not sys.stdin.isatty():
        raise Failure("there is no terminal to ask for your consent; give it with --yes")
    print(escaped(question), "[y/N] ", end="", file=sys.stderr, flush=True)
    return sys.stdin.readline().strip().lower() in ("y", "yes")


def wait_until_none(pending: Callable[[], list[str]], timeout_s: float, advice: str) -> None:
    """Polls `pending`, which describes all that is still missing, until it returns nothing."""
    start = reported = time.monotonic()
    while missing := pending():
        now = time.monotonic()
        if now - start > timeout_s:
            raise Failure(f"after {timeout_s:.0f} s, {listed(missing)}. {advice}")
        if now - reported > PROGRESS_S:
            say(f"  waiting: {listed(missing, 3)}")
            reported = now
        time.sleep(POLL_S)
