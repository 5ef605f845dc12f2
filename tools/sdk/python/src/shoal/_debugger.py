"""Notices debuggers, and keeps the reconciles of several objects from competing for pdb's
prompt."""

import contextlib
import sys
import threading
from collections.abc import Iterator

_used = threading.Event()
_prompt = threading.RLock()
_thread = threading.local()  # `on_end` exists while the thread reconciles


def watch() -> None:
    """Unlike sys.breakpointhook, an audit hook leaves the choice of the debugger to the user."""
    sys.addaudithook(_audit)


def is_attached() -> bool:
    return _used.is_set() or "pydevd" in sys.modules  # the debugger of VS Code and PyCharm


@contextlib.contextmanager
def reconciling() -> Iterator[None]:
    """A reconcile that reaches a breakpoint keeps the prompt until it ends."""
    with contextlib.ExitStack() as _thread.on_end:
        yield


def _audit(event: str, _: object) -> None:
    if event in ("builtins.breakpoint", "pdb.Pdb"):
        _used.set()
        if hasattr(_thread, "on_end"):
            _thread.on_end.enter_context(_prompt)
