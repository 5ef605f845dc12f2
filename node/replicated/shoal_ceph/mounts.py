"""The steps for the attachment of a volume. node/replicated/rules/mounts.hpp chooses them.

They work in the folder .replicated/VOLUME, which has the file system at `mount`.
"""

import contextlib
import fcntl
import glob
import os
import pathlib
import re
import stat
import subprocess
import tempfile

from shoal_ceph import kernel, rules
from shoal_ceph.cluster import IMAGE, POOL, Cluster, check_header, configuration, volume_user
from shoal_ceph.messages import (
    AttachmentRecord,
    CephAccess,
    ConnectVolume,
    DiscardVolume,
    MountVolume,
    ReleaseVolume,
)
from shoal_ceph.system import (
    BLOCK_BYTES,
    RECORD,
    Failure,
    await_daemon,
    enter,
    ext4_bytes,
    kill_lock_holder,
    opened,
    read_record,
    require,
    run,
    start_daemon,
    stop_daemon,
    sync_file_system,
    wait_for,
    write_file,
    write_record,
)

SOCKET = "/proc/self/cwd/socket"  # the real path may be too long for a socket
FUSE_IMAGE = "fuse/image"
SNAPSHOT_LOCK = "snapshot.lock"  # see snapshots.py
# Every node must be able to check a volume, but newer systems enable features by default that
# e2fsck 1.46 refuses.
EXT4_FEATURES = (
    "none,64bit,dir_index,dir_nlink,ext_attr,extent,extra_isize,filetype,flex_bg,has_journal,"
    "huge_file,large_file,metadata_csum,resize_inode,sparse_super"
)
# A file system can be this much smaller than asked, because ext4 drops a last group that has no
# room for data.
EXT4_SHORTFALL_BYTES = 4 << 20
E2FSCK_SUCCESS = (0, 1)  # it has found no errors, or has corrected them
STOP_FLUSH_S = 20


def attachment_folder(volumes_dir: str, volume: str) -> str:
    return f"{volumes_dir}/.replicated/{volume}"


def start_client(request: ConnectVolume) -> str | None:
    """Returns the NBD device, or None if the image is the file FUSE_IMAGE."""
    user = volume_user(request.volume, request.epoch).removeprefix("client.")
    image = f"pool={POOL},namespace={request.volume},image={IMAGE}"
    options = f"driver=rbd,{image},user={user},conf=ceph.conf"
    command = ["qemu-nbd", "--cache=none", "--image-opts", options]

    with opened("/dev") as devices:
        fcntl.flock(devices, fcntl.LOCK_EX)  # no other step may choose the same device
        name = kernel.free_nbd_device()
        if name:
            # qemu-nbd connects to its own socket after it has left this folder. Without --verbose,
            # it would fork.
            socket = f"/run/shoal-{name}.socket"
            start_daemon(*command, "--socket", socket, "--verbose", "--connect", f"/dev/{name}")
            await_daemon("qemu-nbd", lambda: kernel.is_nbd_connected(name), timeout_s=30)
            return f"/dev/{name}"

    start_daemon(*command, "--socket", SOCKET, "--pid-file", "pid")
    await_daemon("qemu-nbd", lambda: os.path.exists("pid"), timeout_s=30)
    os.mkdir("fuse")
    start_daemon("nbdfuse", "--connections", 1, FUSE_IMAGE, "--unix", SOCKET)
    await_daemon("nbdfuse", lambda: kernel.mounted_device("fuse"), timeout_s=10)
    return None


def connect(volumes_dir: str, access: CephAccess, request: ConnectVolume) -> None:
    import rbd  # the steps that stop things must work without Ceph

    enter(attachment_folder(volumes_dir, request.volume))
    if os.path.exists(RECORD):
        return
    record = AttachmentRecord(uid=request.uid, epoch=request.epoch)
    write_record(record, synced=False)
    write_file("ceph.conf", configuration(access, key=access.key, keyring="/dev/null"))

    cluster = Cluster(access, volume_user(request.volume, request.epoch), timeout_s=30)
    objects = cluster.objects_of(request.volume)
    check_header(objects)
    image = rbd.Image(objects, IMAGE, read_only=True)
    if list(image.list_snaps()):  # the previous writer may have died during a backup
        pathlib.Path(SNAPSHOT_LOCK).touch()

    def only_watcher() -> str | None:
        """Each client that can write watches the image. Blocked and dead ones leave the list."""
        addresses: list[str] = [watcher["addr"] for watcher in image.watchers_list()]
        return addresses[0] if len(addresses) == 1 else None

    record.device = start_client(request)
    record.client = wait_for(
        only_watcher, timeout_s=20, failure="another client has the image open", every_s=0.1
    )
    write_record(record, synced=False)


def file_system_bytes(device: str) -> int:
    with opened(device) as descriptor:
        return ext4_bytes(os.pread(descriptor, BLOCK_BYTES, 0))


def is_too_small(device: str, request: MountVolume) -> bool:
    return file_system_bytes(device) < request.bytes - EXT4_SHORTFALL_BYTES


def make_file_system(device: str, request: MountVolume) -> None:
    # The device is full of zeros. Before version 1.47, mkfs.ext4 relies on that only for the
    # journal.
    major, minor = re.findall(r"(\d+)\.(\d+)", run("mkfs.ext4", "-V"))[0]
    is_recent = (int(major), int(minor)) >= (1, 47)
    zeroed = "assume_storage_prezeroed=1" if is_recent else "lazy_journal_init=1"
    options = ["-q", "-b", BLOCK_BYTES, "-m", 0, "-T", "default", "-O", EXT4_FEATURES]
    options += ["-e", "remount-ro", "-E", f"nodiscard,{zeroed}"]

    require(
        rules.may_format_volume(file_system_bytes(device), request.is_new),
        "the volume has lost its file system; use `shoal volume restore --to`",
    )
    run("mkfs.ext4", *options, device, request.bytes // BLOCK_BYTES)


def check_file_system(device: str, request: MountVolume) -> None:
    """Also enlarges the file system, if that is not possible after the mount."""
    grows_now = is_too_small(device, request) and not kernel.can_grow_mounted_file_system()
    try:
        run("e2fsck", "-fp" if grows_now else "-p", device, accept=E2FSCK_SUCCESS)
    except Failure as error:
        require(
            request.repair,
            f"{error}; for a repair that can lose files, run `kubectl annotate replicatedvolume "
            f"{request.volume} shoal.dev/repair=true`",
        )
        run("e2fsck", "-fy", device, accept=E2FSCK_SUCCESS)

    if grows_now:
        run("resize2fs", device, request.bytes // BLOCK_BYTES)


def mount_file_system(device: str, request: MountVolume) -> None:
    if file_system_bytes(device) == 0:
        make_file_system(device, request)
    else:
        check_file_system(device, request)
    os.makedirs("mount", exist_ok=True)
    run("mount", "-t", "ext4", "-o", "nodev,errors=remount-ro,_netdev", device, "mount")


def prepare_folders(request: MountVolume) -> None:
    # A previous writer may have left links to the files of this machine.
    for path in ("mount/data", "mount/.restic"):
        if os.path.lexists(path) and not stat.S_ISDIR(os.lstat(path).st_mode):
            os.remove(path)

    if request.is_new and not request.for_restore and not os.path.exists("mount/data"):
        previous_mask = os.umask(0)
        os.mkdir("mount/data", 0o777)
        os.umask(previous_mask)
    sync_file_system("mount")


def mount(volumes_dir: str, request: MountVolume) -> None:
    enter(attachment_folder(volumes_dir, request.volume))
    record = read_record(AttachmentRecord)
    if not record or record.client != request.client:
        raise Failure("the client has ended")

    device = kernel.mounted_device("mount")
    if not device:
        device = record.device or kernel.attach_loop_device(FUSE_IMAGE, os.O_RDWR)
        mount_file_system(device, request)

    if record.mounted_bytes is None:
        prepare_folders(request)
        errors = pathlib.Path("/sys/fs/ext4", os.path.basename(device), "errors_count")
        record.errors_file = str(errors)
        record.errors = errors.read_text()
        record.mounted_bytes = file_system_bytes(device)

    if is_too_small(device, request):
        write_record(record, synced=False)  # pods can use the volume even if it does not grow
        if not kernel.can_grow_mounted_file_system():
            raise Failure(
                "the file system grows when all its pods have been stopped, because the node lacks "
                "CAP_SYS_RESOURCE"
            )
        run("resize2fs", device, request.bytes // BLOCK_BYTES)
    record.mounted_bytes = request.bytes
    write_record(record, synced=False)


def thaw_mount() -> None:
    if kernel.mounted_device("mount"):
        with contextlib.suppress(OSError), opened("mount") as root:
            kernel.thaw(root)


def remove_mount_point(name: str) -> None:
    kernel.unmount_everywhere(name)
    # A container runtime creates the folders that it misses, and a pod may have written to them.
    if os.path.exists(name) and os.listdir(name):
        os.rename(name, tempfile.mkdtemp(prefix=".stray-", dir="../.."))
    with contextlib.suppress(FileNotFoundError):
        os.rmdir(name)


def remove_attachment() -> None:
    """The client ends first, so nothing waits for Ceph, and nothing more is written."""
    stop_daemon("nbdfuse")
    stop_daemon("qemu-nbd")
    thaw_mount()  # a frozen file system would keep its device and block its pods forever
    remove_mount_point("mount")
    remove_mount_point("fuse")

    # The lock goes last, so that no other step begins in this folder.
    for name in sorted(os.listdir(), key=lambda each: each == "step.lock"):
        os.remove(name)
    os.rmdir(os.getcwd())


def release(volumes_dir: str, request: ReleaseVolume) -> None:
    enter(attachment_folder(volumes_dir, request.volume))
    thaw_mount()
    if kernel.mounted_device("mount"):
        with contextlib.suppress(Failure, OSError):  # a file system with errors cannot be flushed
            sync_file_system("mount")
        kernel.unmount_everywhere("mount")
    remove_attachment()


def discard(volumes_dir: str, request: DiscardVolume) -> None:
    folder = attachment_folder(volumes_dir, request.volume)
    kill_lock_holder(f"{folder}/step")  # that step may wait for Ceph forever
    stop_daemon(f"{folder}/nbdfuse")
    stop_daemon(f"{folder}/qemu-nbd")
    enter(folder)
    remove_attachment()


def stop(volumes_dir: str) -> None:
    for volume in glob.glob("*", root_dir=f"{volumes_dir}/.replicated"):
        root = f"{attachment_folder(volumes_dir, volume)}/mount"
        with subprocess.Popen(["sync", "--file-system", root]) as flush:
            with contextlib.suppress(subprocess.TimeoutExpired):
                flush.wait(STOP_FLUSH_S)
            discard(volumes_dir, DiscardVolume(volume=volume))

    for lock in glob.glob(f"{glob.escape(volumes_dir)}/.ceph/*/*/ceph-*.lock"):
        stop_daemon(lock.removesuffix(".lock"))
