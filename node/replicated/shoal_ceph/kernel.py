"""The mounts and the block devices of this machine."""

import contextlib
import errno
import fcntl
import glob
import os
import pathlib
import re
import stat
import struct
from typing import NamedTuple

from shoal_ceph.system import LIBC, Failure, opened, run

# From the kernel's headers.
LOOP_CTL_GET_FREE = 0x4C82
LOOP_CONFIGURE = 0x4C0A
LOOP_CONFIG = struct.Struct("II52xI240x")  # the descriptor, the size of a block, and the flags
LO_FLAGS_AUTOCLEAR = 4
LO_FLAGS_DIRECT_IO = 16
FIFREEZE = 0xC0045877
FITHAW = 0xC0045878
MNT_DETACH = 2
UMOUNT_NOFOLLOW = 8
CAP_SYS_RESOURCE = 24

SECTOR_BYTES = 512
LOOP_ATTEMPTS_MAX = 100  # other processes can take a free device first


class Mount(NamedTuple):
    device_number: str  # MAJOR:MINOR
    path: str
    source: str


def mount_table() -> list[Mount]:
    """Touches no file system, so it cannot hang."""
    mounts = []
    for line in os.fsdecode(pathlib.Path("/proc/self/mountinfo").read_bytes()).split("\n")[:-1]:
        columns = line.split(" ")
        path = re.sub(r"\\([0-7]{3})", lambda escape: chr(int(escape[1], 8)), columns[4])
        mounts.append(Mount(device_number=columns[2], path=path, source=columns[-2]))
    return mounts


def mounted_device(folder: str) -> str | None:
    path = os.path.abspath(folder)
    return next((mount.source for mount in mount_table() if mount.path == path), None)


def unmount_everywhere(folder: str) -> None:
    """Also removes the bind mounts in the folders of pods."""
    table = mount_table()
    numbers = [mount.device_number for mount in table if mount.path == os.path.abspath(folder)]
    for mount in reversed(table):
        if mount.device_number in numbers:
            LIBC.umount2(os.fsencode(mount.path), MNT_DETACH | UMOUNT_NOFOLLOW)


def freeze(root: int) -> None:
    fcntl.ioctl(root, FIFREEZE)


def thaw(root: int) -> bool:
    """Returns whether the file system of this descriptor was frozen."""
    try:
        fcntl.ioctl(root, FITHAW)
    except OSError:
        return False
    return True


def can_grow_mounted_file_system() -> bool:
    status = pathlib.Path("/proc/self/status").read_text()
    capabilities = int(re.findall(r"CapEff:\s*(\w+)", status)[0], 16)
    return bool(capabilities & (1 << CAP_SYS_RESOURCE))


def free_nbd_device() -> str | None:
    """Returns a name such as nbd0, or None if the kernel has no NBD or no free device."""
    if not os.path.exists("/dev/nbd0"):
        with contextlib.suppress(Failure, FileNotFoundError):
            run("modprobe", "nbd", "nbds_max=64", "max_part=0")

    for name in sorted(glob.glob("nbd*", root_dir="/sys/block")):
        # O_EXCL fails while a container still has the file system of a previous volume.
        with contextlib.suppress(OSError), opened(f"/dev/{name}", os.O_RDONLY | os.O_EXCL):
            if not is_nbd_connected(name):
                return name
    return None


def is_nbd_connected(name: str) -> bool:
    return os.path.exists(f"/sys/block/{name}/pid")


def free_loop_device(control: int) -> str:
    name = f"loop{fcntl.ioctl(control, LOOP_CTL_GET_FREE)}"
    if not os.path.exists(f"/dev/{name}"):  # in a container
        major, minor = pathlib.Path(f"/sys/block/{name}/dev").read_text().split(":")
        os.mknod(f"/dev/{name}", stat.S_IFBLK | 0o600, os.makedev(int(major), int(minor)))
    return f"/dev/{name}"


def attach_loop_device(file: str, access_mode: int) -> str:
    """The device exists until this process has ended and its file system is unmounted."""
    with opened("/dev/loop-control") as control, opened(file, access_mode | os.O_DIRECT) as image:
        config = LOOP_CONFIG.pack(image, SECTOR_BYTES, LO_FLAGS_AUTOCLEAR | LO_FLAGS_DIRECT_IO)
        for _ in range(LOOP_ATTEMPTS_MAX):
            path = free_loop_device(control)
            device = os.open(path, os.O_RDWR)
            try:
                fcntl.ioctl(device, LOOP_CONFIGURE, config)
                return path
            except OSError as error:
                os.close(device)
                if error.errno != errno.EBUSY:
                    raise
    raise Failure("the kernel has no free loop device")
