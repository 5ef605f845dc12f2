"""Files, programs and daemons of this machine.

A daemon holds a POSIX lock on the file NAME.lock. So the kernel tells shoald and later steps whether it runs, and its PID.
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

LIBC = ctypes.CDLL(None, use_errno=True)
PR_SET_IO_FLUSHER = 57
PROGRAMS = ["ceph-mon", "ceph-osd", "qemu-nbd", "nbdfuse", "mkfs.ext4"]
INHERITED_VARIABLES = ["PATH", "SHOAL_LOCAL_NODE"]
# Otherwise Ceph 16 tells the runs of a daemon apart by their PIDs, which can be equal after a reboot.
CEPH_VARIABLES = {"CEPH_USE_RANDOM_NONCE": "1"}
# When memory runs out, the kernel kills Ceph after most pods, but before shoald and its other children.
OOM_SCORE = -500
QUOTED_LENGTH_MAX = 300
EXT4_MAGIC, BLOCK_BYTES = 0xEF53, 4096


class Failure(Exception):
    """Its text is for the administrator."""


class NotInstalled(Failure):
    """This node cannot run Ceph at all."""


def check_installation():
    if os.geteuid() != 0:
        raise NotInstalled("replicated volumes need a node that runs as root")
    missing = [each for each in PROGRAMS if not shutil.which(each)]
    missing += [
        f"python3-{each}" for each in ("rados", "rbd") if not importlib.util.find_spec(each)
    ]
    if missing:
        raise NotInstalled(
            f"{missing[0]} is missing; on this node, run `apt-get install --no-install-recommends "
            "/usr/share/shoal/shoal-storage.deb`"
        )


def end_of(output):
    return " ".join(output.decode(errors="replace").split())[-QUOTED_LENGTH_MAX:]


def run(*command, accept=(0,), **options):
    """Returns the output of a command, whose exit code must be in `accept`."""
    done = subprocess.run(
        [str(word) for word in command],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        check=False,
        **options,
    )
    if done.returncode not in accept:
        raise Failure(f"{command[0]} has exited with {done.returncode}: {end_of(done.stdout)}")
    return done.stdout.decode(errors="replace")


def wait_for(condition, timeout_s, failure, every_s=0.02):
    deadline = time.monotonic() + timeout_s
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise Failure(failure)
        time.sleep(every_s)
    return result


@contextlib.contextmanager
def opened(path, flags=os.O_RDONLY):
    descriptor = os.open(path, flags, 0o600)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def sync_file_system(path):
    with opened(path) as descriptor:
        if LIBC.syncfs(descriptor) != 0:
            raise Failure(
                f"cannot flush {os.path.abspath(path)}: {os.strerror(ctypes.get_errno())}"
            )


def ext4_bytes(first_block):
    """Returns the size of the file system that begins with these bytes, or 0 if it is no ext4."""
    low, magic, high = struct.unpack_from(
        "<4xI48xH278xI", first_block.ljust(BLOCK_BYTES, b"\0"), 1024
    )
    return (high << 32 | low) * BLOCK_BYTES if magic == EXT4_MAGIC else 0


def write_file(path, content, mode=0o600, synced=False):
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


def read_record(path):
    """Returns {} if the file does not exist."""
    return json.loads(pathlib.Path(path).read_text()) if os.path.exists(path) else {}


def enter(folder, lock_file="step.lock"):
    """Makes this the working directory, and waits until no other step works in it."""
    while True:
        os.makedirs(folder, exist_ok=True)
        os.chdir(folder)
        lock = os.open(lock_file, os.O_RDWR | os.O_CREAT, 0o600)
        fcntl.lockf(lock, fcntl.LOCK_EX)
        if os.fstat(lock).st_nlink:  # the other step may have removed the folder
            return


def pid_of(name):
    """Returns the process that holds NAME.lock, or None."""
    with contextlib.suppress(FileNotFoundError), opened(f"{name}.lock") as lock:
        kind, *_, pid = struct.unpack(
            "hhqqi4x",
            fcntl.fcntl(lock, fcntl.F_GETLK, struct.pack("hhqqi4x", fcntl.F_WRLCK, 0, 0, 0, 0)),
        )
        return pid if kind != fcntl.F_UNLCK and pid > 0 else None
    return None


def limit_memory(bytes_max):
    """A cgroup would take the daemon out of the node's service. This limit also counts the unused parts of its stacks."""
    resource.setrlimit(resource.RLIMIT_DATA, (bytes_max, bytes_max))
    with contextlib.suppress(PermissionError):  # without CAP_SYS_RESOURCE, the score cannot fall
        pathlib.Path("/proc/self/oom_score_adj").write_text(str(OOM_SCORE))


def start_daemon(name, *command, memory_max=None, lifetime_s=0, **options):
    """The daemon writes to NAME.log. If it has a `lifetime_s`, the kernel ends it after that time."""
    with opened(f"{name}.lock", os.O_RDWR | os.O_CREAT) as lock, open(f"{name}.log", "ab") as log:

        def prepare():
            fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            # Its allocations must not wait for the writeback that it serves. This fails in some containers.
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
            env={each: os.environ[each] for each in INHERITED_VARIABLES if each in os.environ}
            | CEPH_VARIABLES,
            start_new_session=True,
            preexec_fn=prepare,
            **options,
        )


def await_daemon(name, is_ready, timeout_s):
    wait_for(
        lambda: not pid_of(name) or is_ready(),
        timeout_s,
        f"{name} is not ready after {timeout_s} s; see `shoal storage status`",
    )
    if not pid_of(name):
        raise Failure(f"{name} has ended: {end_of(pathlib.Path(f'{name}.log').read_bytes())}")


def stop_daemon(name):
    if pid := pid_of(name):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
        wait_for(lambda: not pid_of(name), 20, f"{name} (process {pid}) does not end")
