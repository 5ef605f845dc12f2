"""Runs a command, and ends every process that it has started, also those that have become
daemons."""

import contextlib
import ctypes
import os
import pathlib
import signal
import subprocess
import time

PR_SET_CHILD_SUBREAPER = 36
POLL_S = 0.02
CLEANUP_S = 120  # for a script to remove its clusters and machines
KILL_S = 10  # a frozen process does not die


def descendants():
    children = {}
    for stat in pathlib.Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError, IndexError):
            parent = int(stat.read_bytes().rpartition(b")")[2].split()[1])
            children.setdefault(parent, []).append(int(stat.parent.name))
    found = [os.getpid()]
    for pid in found:
        found += children.pop(pid, [])
    return found[1:]


class ProcessTree:
    """This process adopts the orphans of the command. It must have no other children until end()
    has returned."""

    def __init__(self, command, **options):
        if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, *map(ctypes.c_ulong, (1, 0, 0, 0))) != 0:
            raise OSError("cannot adopt the orphans of a judge")
        self._first = subprocess.Popen(
            command, stdin=subprocess.DEVNULL, start_new_session=True, **options
        )

    def poll(self):
        """Waits for a moment. Returns the exit code of the command, or None while it runs."""
        time.sleep(POLL_S)
        with contextlib.suppress(ChildProcessError):
            while (ended := os.waitpid(-1, os.WNOHANG))[0]:
                if ended[0] == self._first.pid and self._first.returncode is None:
                    self._first.returncode = os.waitstatus_to_exitcode(ended[1])
        return self._first.returncode

    def interrupt(self, is_urgent):
        """Acts like Ctrl-C, and waits for the scripts to clean up, unless is_urgent() returns
        true."""
        deadline = time.monotonic() + CLEANUP_S
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self._first.pid, signal.SIGINT)
            while time.monotonic() < deadline and not is_urgent():
                self.poll()
                os.killpg(self._first.pid, 0)

    def end(self):
        """Kills all that is left. Returns the IDs of the processes that have survived."""
        deadline = time.monotonic() + KILL_S
        while (left := descendants()) and time.monotonic() < deadline:
            for pid in left:
                with contextlib.suppress(ProcessLookupError, PermissionError):
                    os.kill(pid, signal.SIGKILL)
            self.poll()
        return left
