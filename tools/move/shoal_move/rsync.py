"""Copies a folder between two pods with rsync.

rsync runs in both pods, and this process relays the bytes between two `kubectl exec`. The clusters
thus need no route to each other, and no byte is written to this machine's disk.
"""

import collections
import contextlib
import functools
import io
import os
import platform
import re
import shlex
import shutil
import subprocess
import tarfile
import threading
import time
from pathlib import Path
from typing import IO, NamedTuple

from .clusters import Cluster, last_line, spawn
from .objects import Failure, Key
from .pods import CONTAINER

# Where a pod gets our files. It comes last in PATH, so the image's own rsync wins.
FOLDER = "/tmp/shoal"
# rsync starts this as its "remote shell", with the words HOST rsync ARGUMENTS. It announces the
# arguments, and then connects rsync to the streams of `kubectl exec`, which are 3 and 4. Like
# ssh, it ends when the other side ends. busybox's cat would hang here: it uses sendfile(), which
# locks the pipe while it waits for input.
REMOTE_SHELL = """#!/bin/sh
shift 2
echo "$*" >&4
exec 5<&0
dd bs=256k <&5 >&4 2>/dev/null &
exec dd bs=256k <&3 2>/dev/null 4>&- 5<&-
"""
FLAGS = [
    *("--archive", "--hard-links", "--acls", "--xattrs", "--sparse", "--numeric-ids"),
    *("--delete", "--blocking-io"),
    # Otherwise, the holes of sparse files would travel as zeros.
    *("--compress", "--compress-level=1"),
    # Compares times in nanoseconds. A database writes a file many times within a second.
    "--modify-window=-1",
    # These belong to the file system and to the old node.
    *("--exclude=/lost+found", "--filter=-x system.*", "--filter=-x security.selinux"),
]
CHANGE_PREFIX = "changed "
# rsync's exit codes if it could not read some files, or if some have vanished.
PARTIAL_CODES = (23, 24)
CHUNK_BYTES = 1 << 20
LINE_BYTES_MAX = 8192


class Place(NamedTuple):
    """A folder in the container for rsync of a pod."""

    cluster: Cluster
    pod: Key
    folder: str

    def command(self, script: str, *arguments: str) -> list[str]:
        where = [f"--namespace={self.pod.namespace}", self.pod.name, f"--container={CONTAINER}"]
        shell = ["sh", "-c", f"PATH=$PATH:{FOLDER}; {script}", "sh", *arguments]
        return [*self.cluster.kubectl, "exec", "--stdin", *where, "--", *shell]

    def run(self, script: str, timeout_s: float, content: bytes = b"") -> str:
        """Runs a script with the folder as $1, and returns its output."""
        pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        problem = f"cannot run a command in {self.pod} of {self.cluster.name}"
        with spawn(self.command(script, self.folder), **pipes) as process:
            try:
                output, errors = process.communicate(content, timeout_s)
            except subprocess.TimeoutExpired:
                raise Failure(f"{problem}: it has not ended after {timeout_s:.0f} s") from None
            finally:
                process.kill()
        if process.returncode != 0:
            raise Failure(f"{problem}: {last_line(errors.decode(errors='replace'))}")
        return output.decode(errors="replace")


def own_rsync() -> dict[str, bytes]:
    """Returns this machine's rsync with its loader and libraries, so that it runs in any image."""
    program = shutil.which("rsync")
    if not program:
        raise Failure(
            "rsync is missing; install it here, or name an image that has it with --image"
        )
    listing = subprocess.run(["ldd", program], capture_output=True, text=True, check=False).stdout
    files = {"rsync.real": Path(program).read_bytes()}
    start = f"{FOLDER}/rsync.real"
    for name, path in re.findall(r"(?:(\S+) => )?(/\S+) \(0x", listing):
        name = os.path.basename(name or path)
        files[name] = Path(path).read_bytes()
        if name.startswith("ld-"):
            start = f"{FOLDER}/{name} --library-path {FOLDER} {start}"
    return files | {"rsync": f'#!/bin/sh\nexec {start} "$@"\n'.encode()}


@functools.cache
def archive(with_rsync: bool) -> bytes:
    files = {"remote-shell": REMOTE_SHELL.encode()} | (own_rsync() if with_rsync else {})
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w:gz", compresslevel=1) as tar:
        for name, text in files.items():
            entry = tarfile.TarInfo(name)
            entry.size, entry.mode = len(text), 0o755
            tar.addfile(entry, io.BytesIO(text))
    return content.getvalue()


def equip(place: Place, timeout_s: float) -> None:
    """Makes sure that the pod can run rsync."""
    machine, *found = place.run("uname -m; command -v rsync || true", timeout_s).split()
    if not found and machine != platform.machine():
        raise Failure(
            f"the node of {place.pod} in {place.cluster.name} is {machine}, so it cannot run this "
            "machine's rsync. Name an image with rsync 3.2 or later and a shell with --image"
        )
    unpack = f"mkdir -p {FOLDER} && tar -xzf - -C {FOLDER} && rsync --version"
    place.run(unpack, timeout_s, archive(with_rsync=not found))


class Outcome(NamedTuple):
    # The number of files that were created, changed or deleted.
    changes: int
    # Why some files were not copied; empty if all were.
    incomplete: str


class Transfer:
    """One run of rsync. Other threads may read `moved_bytes` and call cancel()."""

    def __init__(self, source: Place, target: Place, flags: list[str], silence_s: float):
        self._source, self._target, self._silence_s = source, target, silence_s
        self._flags = [*FLAGS, *flags, f"--timeout={silence_s:.0f}"]
        self._processes: list[subprocess.Popen[bytes]] = []
        self._threads: list[threading.Thread] = []
        self._complaints: collections.deque[str] = collections.deque(maxlen=20)
        self._changes = 0
        self._active_at = time.monotonic()
        self._cancelled = threading.Event()
        self.moved_bytes = 0

    def cancel(self) -> None:
        self._cancelled.set()

    def _in_background(self, function: "functools.partial[None]") -> None:
        self._threads.append(threading.Thread(target=function, daemon=True))
        self._threads[-1].start()

    def _start(self, command: list[str]) -> tuple[IO[bytes], IO[bytes]]:
        """Returns the input and the output of the command."""
        pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        process = spawn(command, pipesize=CHUNK_BYTES // 4, **pipes)
        self._processes.append(process)
        assert process.stdin and process.stdout and process.stderr
        self._in_background(functools.partial(self._read_messages, process.stderr))
        return process.stdin, process.stdout

    def _read_messages(self, stream: IO[bytes]) -> None:
        with stream:
            while line := stream.readline(LINE_BYTES_MAX).decode(errors="replace"):
                if line.startswith(CHANGE_PREFIX):
                    self._changes += 1
                elif line.strip():
                    self._complaints.append(line.strip())

    def _relay(self, source: IO[bytes], target: IO[bytes]) -> None:
        assert isinstance(source, io.BufferedReader)
        with contextlib.suppress(OSError), source, target:
            while chunk := source.read1(CHUNK_BYTES):
                target.write(chunk)
                target.flush()
                self.moved_bytes += len(chunk)
                self._active_at = time.monotonic()

    def _connect_sender(self, to_receiver: IO[bytes], from_receiver: IO[bytes]) -> None:
        """Runs until the sender has ended, because a child dies with the thread that starts it."""
        arguments = shlex.split(from_receiver.readline(LINE_BYTES_MAX).decode(errors="replace"))
        if arguments[:2] != ["--server", "--sender"]:
            with to_receiver, from_receiver:
                return
        to_sender, from_sender = self._start(self._source.command('exec rsync "$@"', *arguments))
        self._in_background(functools.partial(self._relay, from_receiver, to_sender))
        self._relay(from_sender, to_receiver)
        self._processes[-1].wait()

    def _await(self, process: "subprocess.Popen[bytes]") -> int | None:
        # rsync notices silence itself, unless the connection of kubectl hangs.
        while not self._cancelled.is_set() and time.monotonic() < self._active_at + self._silence_s:
            with contextlib.suppress(subprocess.TimeoutExpired):
                return process.wait(0.2)
        self._complaints.appendleft(f"no data has moved for {self._silence_s:.0f} s")
        return None

    def run(self) -> Outcome:
        self._active_at = time.monotonic()
        command = self._target.command(
            'exec 3<&0 4>&1; rsync "$@" </dev/null >&2',
            *self._flags,
            f"--rsh={FOLDER}/remote-shell",
            f"--out-format={CHANGE_PREFIX}%i",
            f"source:{self._source.folder}/",
            f"{self._target.folder}/",
        )
        try:
            self._in_background(functools.partial(self._connect_sender, *self._start(command)))
            code = self._await(self._processes[0])
            # The last messages of both sides are still in the pipes.
            for thread in self._threads if code is not None else []:
                thread.join(2)
        finally:
            for process in self._processes:
                process.kill()
                process.wait()

        # A change that was not counted would pass for a verified copy.
        if code == 0 and self._threads[0].is_alive():
            raise Failure("the report of rsync is incomplete")
        reason = "; ".join(list(self._complaints)[:3]) or f"rsync has ended with the code {code}"
        if code != 0 and code not in PARTIAL_CODES:
            raise Failure(reason)
        return Outcome(self._changes, reason if code else "")
