"""The steps of NodeStep (actors/controllers/replicated/attachment.hpp), in the folder .replicated/VOLUME.

shoald reads record.json there. The record need not survive the machine, because the client does not either.
"""

import contextlib
import errno
import fcntl
import glob
import json
import os
import pathlib
import re
import signal
import stat
import struct
import subprocess
import tempfile

from shoal_ceph.cluster import IMAGE, POOL, Cluster, checked, configuration, volume_user
from shoal_ceph.system import (
    BLOCK_BYTES,
    LIBC,
    Failure,
    await_daemon,
    enter,
    ext4_bytes,
    opened,
    pid_of,
    read_record,
    run,
    start_daemon,
    stop_daemon,
    sync_file_system,
    wait_for,
    write_file,
)

SOCKET = "/proc/self/cwd/socket"  # the real path may be too long for a socket
SNAPSHOT_LOCK = "snapshot.lock"  # see snapshots.py
# Every node must be able to check a volume, but newer systems enable features by default that e2fsck 1.46 refuses.
EXT4_FEATURES = (
    "none,64bit,dir_index,dir_nlink,ext_attr,extent,extra_isize,filetype,flex_bg,has_journal,huge_file,large_file,"
    "metadata_csum,resize_inode,sparse_super"
)
# From the kernel's headers.
LOOP_CTL_GET_FREE, LOOP_CONFIGURE, LO_FLAGS_AUTOCLEAR, LO_FLAGS_DIRECT_IO = 0x4C82, 0x4C0A, 4, 16
FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
MNT_DETACH, UMOUNT_NOFOLLOW, CAP_SYS_RESOURCE = 2, 8, 24


def folder_of(request):
    return f"{request.volumes_dir}/.replicated/{request.volume}"


def mount_table():
    """Returns the device number, the mount point and the source of each mount. Touches no file system, so it cannot hang."""
    rows = (
        line.split(" ")
        for line in os.fsdecode(pathlib.Path("/proc/self/mountinfo").read_bytes()).split("\n")
        if line
    )
    return [
        (row[2], re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), row[4]), row[-2])
        for row in rows
    ]


def mounted_device(name):
    return next(
        (source for _, path, source in mount_table() if path == os.path.abspath(name)), None
    )


def free_nbd_device():
    """Returns None if the kernel has no NBD, or if all its devices are taken."""
    if not os.path.exists("/dev/nbd0"):
        with contextlib.suppress(Failure, FileNotFoundError):
            run("modprobe", "nbd", "nbds_max=64", "max_part=0")
    for name in sorted(glob.glob("nbd*", root_dir="/sys/block")):
        # O_EXCL fails while a container still has the file system of a previous volume.
        with contextlib.suppress(OSError), opened(f"/dev/{name}", os.O_RDONLY | os.O_EXCL):
            if not os.path.exists(f"/sys/block/{name}/pid"):
                return f"/dev/{name}"
    return None


def start_client(request):
    """Returns the NBD device, or None if the image is the file fuse/image."""
    user = volume_user(request.volume, request.epoch).removeprefix("client.")
    command = [
        "qemu-nbd",
        "--cache=none",
        "--image-opts",
        f"driver=rbd,pool={POOL},namespace={request.volume},image={IMAGE},user={user},conf=ceph.conf",
    ]
    with opened("/dev") as devices:
        fcntl.flock(devices, fcntl.LOCK_EX)
        if device := free_nbd_device():
            # Without --verbose, it would fork. It connects to its own socket after it has left this folder.
            start_daemon(
                "qemu-nbd",
                *command,
                "--socket",
                f"/run/shoal-{os.path.basename(device)}.socket",
                "--verbose",
                "--connect",
                device,
            )
            await_daemon(
                "qemu-nbd", lambda: os.path.exists(f"/sys/block/{os.path.basename(device)}/pid"), 30
            )
            return device
    start_daemon("qemu-nbd", *command, "--socket", SOCKET, "--pid-file", "pid")
    await_daemon("qemu-nbd", lambda: os.path.exists("pid"), 30)
    os.mkdir("fuse")
    start_daemon("nbdfuse", "nbdfuse", "--connections", 1, "fuse/image", "--unix", SOCKET)
    await_daemon("nbdfuse", lambda: mounted_device("fuse"), 10)
    return None


def connect(request):
    """Starts a client with the `key` of an `epoch`, and records its address."""
    import rbd

    enter(folder_of(request))
    if os.path.exists("record.json"):
        return
    record = {"uid": request.uid, "epoch": request.epoch}
    write_file("record.json", json.dumps(record))
    write_file("ceph.conf", configuration(request, key=request.key, keyring="/dev/null"))
    cluster = Cluster(request, volume_user(request.volume, request.epoch), timeout_s=30)
    image = rbd.Image(checked(cluster.objects_of(request.volume)), IMAGE, read_only=True)
    if list(image.list_snaps()):  # the previous writer may have died during a backup
        pathlib.Path(SNAPSHOT_LOCK).touch()
    device = start_client(request)

    # Each client that can write watches the image. Blocked and dead ones vanish from the list.
    def only_watcher():
        addresses = [each["addr"] for each in image.watchers_list()]
        return len(addresses) == 1 and addresses[0]

    client = wait_for(only_watcher, 20, "another client has the image open", every_s=0.1)
    write_file("record.json", json.dumps({**record, "client": client, "device": device}))


def attach_loop_device(access=os.O_RDWR):
    """The device exists until this process has ended and its file system is unmounted."""
    with (
        opened("/dev/loop-control") as control,
        opened("fuse/image", access | os.O_DIRECT) as image,
    ):
        for _ in range(100):
            name = f"loop{fcntl.ioctl(control, LOOP_CTL_GET_FREE)}"
            if not os.path.exists(f"/dev/{name}"):  # in a container
                number = os.makedev(
                    *map(int, pathlib.Path(f"/sys/block/{name}/dev").read_text().split(":"))
                )
                os.mknod(f"/dev/{name}", stat.S_IFBLK | 0o600, number)
            device = os.open(f"/dev/{name}", os.O_RDWR)
            try:
                fcntl.ioctl(
                    device,
                    LOOP_CONFIGURE,
                    struct.pack("II52xI240x", image, 512, LO_FLAGS_AUTOCLEAR | LO_FLAGS_DIRECT_IO),
                )
                return f"/dev/{name}"
            except OSError as error:
                os.close(device)
                if error.errno != errno.EBUSY:
                    raise
    raise Failure("the kernel has no free loop device")


def file_system_bytes(device):
    with opened(device) as descriptor:
        return ext4_bytes(os.pread(descriptor, BLOCK_BYTES, 0))


def grows_while_mounted():
    capabilities = re.search(r"CapEff:\s*(\w+)", pathlib.Path("/proc/self/status").read_text())[1]
    return int(capabilities, 16) >> CAP_SYS_RESOURCE & 1


def is_too_small(device, request):
    return file_system_bytes(device) < request.bytes - (
        4 << 20
    )  # ext4 drops a last group that has no room for data


def make_file_system(device, size):
    """The device must be full of zeros. Before version 1.47, mkfs.ext4 can rely on that only for the journal."""
    version = tuple(map(int, re.search(r"(\d+)\.(\d+)", run("mkfs.ext4", "-V")).groups()))
    zeroed = "assume_storage_prezeroed=1" if version >= (1, 47) else "lazy_journal_init=1"
    run(
        "mkfs.ext4",
        "-q",
        "-b",
        BLOCK_BYTES,
        "-m",
        0,
        "-T",
        "default",
        "-O",
        EXT4_FEATURES,
        "-e",
        "remount-ro",
        "-E",
        f"nodiscard,{zeroed}",
        device,
        size // BLOCK_BYTES,
    )


def prepare_file_system(device, request):
    if not file_system_bytes(device):
        if not request.is_new:
            raise Failure("the volume has lost its file system; use `shoal volume restore --to`")
        make_file_system(device, request.bytes)
        return
    grow_now = is_too_small(device, request) and not grows_while_mounted()
    try:
        run("e2fsck", "-fp" if grow_now else "-p", device, accept=(0, 1))
    except Failure as error:
        if not request.repair:
            raise Failure(
                f"{error}; for a repair that can lose files, run `kubectl annotate replicatedvolume {request.volume} "
                "shoal.dev/repair=true`"
            ) from error
        run("e2fsck", "-fy", device, accept=(0, 1))
    if grow_now:
        run("resize2fs", device, request.bytes // BLOCK_BYTES)


def prepare_folders(request):
    # A previous writer may have left links to the files of this machine.
    for path in ("mount/data", "mount/.restic"):
        if os.path.lexists(path) and not stat.S_ISDIR(os.lstat(path).st_mode):
            os.remove(path)
    if request.is_new and not request.for_restore and not os.path.exists("mount/data"):
        os.umask(0)
        os.mkdir("mount/data", 0o777)
        os.umask(0o077)
    sync_file_system("mount")


def mount(request):
    """Mounts the file system through the recorded `client`, and gives it the size `bytes`."""
    enter(folder_of(request))
    record = read_record("record.json")
    if record.get("client") != request.client:
        raise Failure("the client has ended")
    if not (device := mounted_device("mount")):
        device = record["device"] or attach_loop_device()
        prepare_file_system(device, request)
        os.makedirs("mount", exist_ok=True)
        run("mount", "-t", "ext4", "-o", "nodev,errors=remount-ro,_netdev", device, "mount")
    if "mounted_bytes" not in record:
        prepare_folders(request)
        errors = pathlib.Path("/sys/fs/ext4", os.path.basename(device), "errors_count")
        record.update(errors_file=str(errors), errors=errors.read_text())
    if is_too_small(device, request):
        write_file(
            "record.json", json.dumps({"mounted_bytes": file_system_bytes(device), **record})
        )
        if not grows_while_mounted():
            raise Failure(
                "the file system grows when all its pods have been stopped, because the node lacks CAP_SYS_RESOURCE"
            )
        run("resize2fs", device, request.bytes // BLOCK_BYTES)
    write_file("record.json", json.dumps({**record, "mounted_bytes": request.bytes}))


def unmount_everywhere(name):
    """Also removes the bind mounts in the folders of pods."""
    table = mount_table()
    numbers = [number for number, path, _ in table if path == os.path.abspath(name)]
    for number, path, _ in reversed(table):
        if number in numbers:
            LIBC.umount2(os.fsencode(path), MNT_DETACH | UMOUNT_NOFOLLOW)


def thaw(root):
    """Returns whether the file system of this descriptor was frozen."""
    with contextlib.suppress(OSError):
        fcntl.ioctl(root, FITHAW)
        return True
    return False


def thaw_mount():
    if mounted_device("mount"):
        with contextlib.suppress(OSError), opened("mount") as root:
            thaw(root)


def remove_attachment():
    """The client ends first, so nothing waits for Ceph, and nothing more is written."""
    stop_daemon("nbdfuse")
    stop_daemon("qemu-nbd")
    thaw_mount()  # a frozen file system would keep its device and block its pods forever
    for name in ("mount", "fuse"):
        unmount_everywhere(name)
        if os.path.exists(name) and os.listdir(
            name
        ):  # a container runtime creates the folders that it misses
            os.rename(name, tempfile.mkdtemp(prefix=".stray-", dir="../.."))
        with contextlib.suppress(FileNotFoundError):
            os.rmdir(name)
    for name in sorted(os.listdir(), key=lambda each: each == "step.lock"):
        os.remove(name)
    os.rmdir(os.getcwd())


def release(request):
    enter(folder_of(request))
    thaw_mount()
    if mounted_device("mount"):
        with contextlib.suppress(Failure, OSError):  # a file system with errors cannot be flushed
            sync_file_system("mount")
        unmount_everywhere("mount")
    remove_attachment()


def discard(request):
    folder = folder_of(request)
    if step := pid_of(f"{folder}/step"):  # it may wait for Ceph forever
        with contextlib.suppress(ProcessLookupError):
            os.kill(step, signal.SIGKILL)
    for daemon in ("nbdfuse", "qemu-nbd"):
        stop_daemon(f"{folder}/{daemon}")
    enter(folder)
    remove_attachment()


def stop(request):
    for request.volume in glob.glob("*", root_dir=f"{request.volumes_dir}/.replicated"):
        with subprocess.Popen(["sync", "--file-system", f"{folder_of(request)}/mount"]) as flush:
            with contextlib.suppress(subprocess.TimeoutExpired):
                flush.wait(20)
            discard(request)
    for lock in glob.glob(f"{glob.escape(request.volumes_dir)}/.ceph/*/*/ceph-*.lock"):
        stop_daemon(lock.removesuffix(".lock"))
