"""Files, programs and daemons of this machine.

A daemon holds a POSIX lock on the file NAME.lock. So the kernel tells shoald and later steps
whether the daemon runs, and what its PID is.
"""

import contextlib
import ctypes
import fcntl
import importlib.util
import json
import os
import pathlib
import resource
import shutil
import signal
import struct
import subprocess
import time
from collections.abc import Callable, Iterator
from typing import TypeVar

from shoal_ceph import codec

T = TypeVar("T")

LIBC = ctypes.CDLL(None, use_errno=True)
PR_SET_IO_FLUSHER = 57
FLOCK = struct.Struct("hhqqi4x")  # the kernel's struct flock: type, whence, start, length, PID
PROGRAMS = ["ceph-mon", "ceph-osd", "qemu-nbd", "nbdfuse", "mkfs.ext4"]
INHERITED_VARIABLES = ["PATH", "SHOAL_LOCAL_NODE"]
# Otherwise Ceph 16 tells the runs of a daemon apart by their PIDs, which can repeat after a reboot.
CEPH_VARIABLES = {"CEPH_USE_RANDOM_NONCE": "1"}
# When memory runs out, the kernel kills Ceph after most pods, but before shoald and its other
# children.
OOM_SCORE = -500
QUOTED_LENGTH_MAX = 300
RECORD = "record.json"

BLOCK_BYTES = 4096
EXT4_MAGIC = 0xEF53
EXT4_SUPERBLOCK_OFFSET = 1024
# The low half of the number of blocks, the magic number, and the high half.
EXT4_SUPERBLOCK = struct.Struct("<4xI48xH278xI")


class Failure(Exception):
    """Its text is for the administrator."""


class NotInstalled(Failure):
    """This node cannot run Ceph at all."""


def require(condition: bool, failure: str) -> None:
    """Guards an act that destroys data. Unlike `assert`, no option of Python disables it."""
    if not condition:
        raise Failure(failure)


def check_installation() -> None:
    if os.geteuid() != 0:
        raise NotInstalled("replicated volumes need a node that runs as root")

    missing = [program for program in PROGRAMS if not shutil.which(program)]
    for module in ("rados", "rbd"):
        if not importlib.util.find_spec(module):
            missing.append(f"python3-{module}")
    if missing:
        raise NotInstalled(
            f"{missing[0]} is missing; on this node, run `apt-get install --no-install-recommends "
            "/usr/share/shoal/shoal-storage.deb`"
        )


def end_of(output: bytes) -> str:
    """Returns the last words of a program's output, in one line."""
    return " ".join(output.decode(errors="replace").split())[-QUOTED_LENGTH_MAX:]


def run(*command: object, accept: tuple[int, ...] = (0,), user: str | None = None) -> str:
    """Returns the output of a command, whose exit code must be in `accept`."""
    done = subprocess.run(
        [str(word) for word in command],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        check=False,
        user=user,
        group=user,
    )
    if done.returncode not in accept:
        raise Failure(f"{command[0]} has exited with {done.returncode}: {end_of(done.stdout)}")
    return done.stdout.decode(errors="replace")


def wait_for(
    condition: Callable[[], T | None], timeout_s: float, failure: str, every_s: float = 0.02
) -> T:
    """Returns the first result of `condition` that is true."""
    deadline = time.monotonic() + timeout_s
    while True:
        result = condition()
        if result:
            return result
        if time.monotonic() > deadline:
            raise Failure(failure)
        time.sleep(every_s)


@contextlib.contextmanager
def opened(path: str, flags: int = os.O_RDONLY) -> Iterator[int]:
    descriptor = os.open(path, flags, 0o600)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def sync_file_system(path: str) -> None:
    with opened(path) as descriptor:
        if LIBC.syncfs(descriptor) != 0:
            reason = os.strerror(ctypes.get_errno())
            raise Failure(f"cannot flush {os.path.abspath(path)}: {reason}")


def ext4_bytes(first_block: bytes) -> int:
    """Returns the size of the file system that begins with these bytes, or 0 if it is no ext4."""
    padded = first_block.ljust(BLOCK_BYTES, b"\0")
    low, magic, high = EXT4_SUPERBLOCK.unpack_from(padded, EXT4_SUPERBLOCK_OFFSET)
    blocks: int = high << 32 | low
    return blocks * BLOCK_BYTES if magic == EXT4_MAGIC else 0


def write_file(path: str, content: bytes | str, mode: int = 0o600, synced: bool = False) -> None:
    """Replaces a file of the working directory atomically."""
    with open(f"{path}.new", "wb") as file:
        file.write(content if isinstance(content, bytes) else content.encode())
        file.flush()
        os.fchmod(file.fileno(), mode)
        if synced:
            os.fsync(file.fileno())

    os.rename(f"{path}.new", path)
    if synced:
        with opened(".") as folder:
            os.fsync(folder)


def read_record(kind: type[T]) -> T | None:
    """Returns the record of the working directory, or None if it has none."""
    try:
        text = pathlib.Path(RECORD).read_text()
    except FileNotFoundError:
        return None
    return codec.decode(kind, json.loads(text))


def write_record(record: object, *, synced: bool) -> None:
    write_file(RECORD, codec.encode(record), synced=synced)


def enter(folder: str, lock_file: str = "step.lock") -> None:
    """Makes this the working directory, and waits until no other step works in it."""
    while True:
        os.makedirs(folder, exist_ok=True)
        os.chdir(folder)
        lock = os.open(lock_file, os.O_RDWR | os.O_CREAT, 0o600)
        fcntl.lockf(lock, fcntl.LOCK_EX)
        if os.fstat(lock).st_nlink > 0:  # the other step may have removed the folder
            return


def pid_of(name: str) -> int | None:
    """Returns the process that holds NAME.lock, or None."""
    with contextlib.suppress(FileNotFoundError), opened(f"{name}.lock") as lock:
        answer = fcntl.fcntl(lock, fcntl.F_GETLK, FLOCK.pack(fcntl.F_WRLCK, 0, 0, 0, 0))
        kind, *_, pid = FLOCK.unpack(answer)
        if kind != fcntl.F_UNLCK and pid > 0:
            return int(pid)
    return None


def limit_memory(bytes_max: int) -> None:
    """Sets a resource limit, because a cgroup would take the daemon out of the node's service.

    The limit also counts the unused parts of the daemon's stacks."""
    resource.setrlimit(resource.RLIMIT_DATA, (bytes_max, bytes_max))
    with contextlib.suppress(PermissionError):  # without CAP_SYS_RESOURCE, the score cannot fall
        pathlib.Path("/proc/self/oom_score_adj").write_text(str(OOM_SCORE))


def start_daemon(*command: object, memory_max: int | None = None, lifetime_s: int = 0) -> None:
    """The daemon has the name of its program, and writes to NAME.log.

    If it has a `lifetime_s`, the kernel ends it after that time."""
    name = command[0]
    inherited = {each: os.environ[each] for each in INHERITED_VARIABLES if each in os.environ}
    with opened(f"{name}.lock", os.O_RDWR | os.O_CREAT) as lock, open(f"{name}.log", "ab") as log:

        def prepare() -> None:
            fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            # The daemon's allocations must not wait for the writeback that it serves. This call
            # fails in some containers.
            LIBC.prctl(PR_SET_IO_FLUSHER, *map(ctypes.c_ulong, (1, 0, 0, 0)))
            if memory_max:
                limit_memory(memory_max)
            signal.alarm(lifetime_s)

        subprocess.Popen(
            [str(word) for word in command],
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            pass_fds=[lock],
            env=inherited | CEPH_VARIABLES,
            start_new_session=True,
            preexec_fn=prepare,
        )


def await_daemon(name: str, is_ready: Callable[[], object], timeout_s: int) -> None:
    """Fails if the daemon ends before it is ready."""
    wait_for(
        lambda: not pid_of(name) or is_ready(),
        timeout_s,
        f"{name} is not ready after {timeout_s} s; see `shoal storage status`",
    )
    if not pid_of(name):
        log = pathlib.Path(f"{name}.log").read_bytes()
        raise Failure(f"{name} has ended: {end_of(log)}")


def kill_lock_holder(name: str) -> int | None:
    """Returns the process that held NAME.lock. Does not wait for its end."""
    pid = pid_of(name)
    if pid:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    return pid


def stop_daemon(name: str) -> None:
    pid = kill_lock_holder(name)
    if pid:
        wait_for(
            lambda: not pid_of(name), timeout_s=20, failure=f"{name} (process {pid}) does not end"
        )
