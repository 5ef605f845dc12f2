"""The steps for the disk of this node. node/replicated/rules/daemons.hpp chooses them.

The disk's data is in the file `block`, which is a plain file or a block device.
"""

import contextlib
import json
import os
import pathlib
import re
import shutil
import stat
import uuid

from shoal_ceph import rules
from shoal_ceph.cluster import Cluster
from shoal_ceph.daemons import (
    OPTIONS,
    empty_data_folder,
    enter_daemon,
    give_to_ceph,
    keep_running,
    new_key,
)
from shoal_ceph.messages import (
    CephAccess,
    CheckMachine,
    CreateDisk,
    DaemonState,
    DiskFacts,
    DiskRecord,
    DiskSpace,
    EraseDisk,
    InspectDisk,
    PrepareDisk,
    RunDisk,
    SetDiskAside,
)
from shoal_ceph.releases import check_release, own_release
from shoal_ceph.rules import GIB
from shoal_ceph.system import (
    RECORD,
    Failure,
    opened,
    pid_of,
    read_record,
    require,
    run,
    stop_daemon,
    sync_file_system,
    write_record,
)

AVAILABLE_MEMORY_MIN = GIB
LABEL = b"bluestore block device\n"  # begins a formatted device, and is followed by the disk's UUID
UUID_LENGTH = 36


def label_uuid(device: str) -> str | None:
    """Returns the UUID of the Ceph disk on this device, or None."""
    if not os.path.exists(device) or not stat.S_ISBLK(os.stat(device).st_mode):
        raise Failure(f"{device} is not a block device; `lsblk` lists them")
    with open(device, "rb") as file:
        if file.read(len(LABEL)) != LABEL:
            return None
        return file.read(UUID_LENGTH).decode(errors="replace")


def examine_device(path: str) -> rules.Device:
    device = rules.Device(
        path=path,
        label_uuid=label_uuid(path),
        signatures=run("wipefs", "--no-act", "--noheadings", "--output", "TYPE", path).split(),
        open_error=None,
        size_bytes=0,
    )
    try:
        with opened(path, os.O_RDONLY | os.O_EXCL) as descriptor:
            device.size_bytes = os.lseek(descriptor, 0, os.SEEK_END)
    except OSError as error:
        device.open_error = str(error.strerror)
    return device


def require_empty_device(path: str) -> None:
    refusal = rules.device_refusal(examine_device(path))
    if refusal:
        raise Failure(refusal)


def check_room(volumes_dir: str, space: DiskSpace) -> None:
    """Fails unless the machine has the memory and the space for a new disk."""
    memory = pathlib.Path("/proc/meminfo").read_text()
    available = int(re.findall(r"MemAvailable:\s*(\d+)", memory)[0]) << 10
    if available < AVAILABLE_MEMORY_MIN:
        raise Failure(
            f"only {available >> 20} MiB of memory are available, but Ceph needs "
            f"{AVAILABLE_MEMORY_MIN >> 20} MiB"
        )

    if space.device:
        require_empty_device(space.device)
        return
    room = shutil.disk_usage(volumes_dir).free - space.free_bytes_min
    if room < space.file_bytes:
        raise Failure(
            f"{volumes_dir} has room for {max(room, 0) / GIB:.1f} GiB, not for "
            f"{space.file_bytes / GIB:.1f} GiB; pass a smaller --size, or --disk"
        )


def is_volume(device: str) -> bool:
    """Whether the device is a replicated volume. A read from it can hang."""
    if device.startswith(("/dev/nbd", "/dev/rbd")):
        return True
    backing = pathlib.Path("/sys/class/block", os.path.basename(device), "loop/backing_file")
    return backing.exists() and backing.read_text().endswith("/image\n")


def find_device(record: DiskRecord, named_device: str) -> str | None:
    """Returns the device that has the disk's data, or None.

    Names such as /dev/sdb can change at each start of the machine."""
    all_devices = [f"/dev/{name}" for name in os.listdir("/sys/class/block")]
    for device in [named_device, record.device, *all_devices]:
        with contextlib.suppress(Failure, OSError):
            if not is_volume(device) and label_uuid(device) == record.uuid:
                return device
    return None


def link_device(device: str) -> None:
    """udev would undo a change of the device's owner, so Ceph gets a device file of its own."""
    pathlib.Path("block").unlink(missing_ok=True)
    os.mknod("block", stat.S_IFBLK | 0o600, os.stat(device).st_rdev)
    give_to_ceph("block")


def read_uuids(access: CephAccess) -> list[str]:
    return [disk["uuid"] for disk in Cluster(access).read("osd dump")["osds"]]


def stored_disk(disk_uuid: str) -> DiskRecord | None:
    """Returns None if the record has changed since shoald has read it. shoald then decides anew."""
    record = read_record(DiskRecord)
    return record if record and record.uuid == disk_uuid else None


def write_new_record(device: str) -> None:
    write_record(DiskRecord(uuid=str(uuid.uuid4()), key=new_key(), device=device), synced=True)


def destroy_data(record: DiskRecord) -> None:
    stop_daemon("ceph-osd")
    if os.path.exists(record.device) and rules.may_wipe_device(record, label_uuid(record.device)):
        run("wipefs", "--all", record.device)
    pathlib.Path("block").unlink(missing_ok=True)
    empty_data_folder()


def register(access: CephAccess, record: DiskRecord, node: str) -> int:
    """Returns the disk's number in Ceph. It has no weight yet, so it gets no data."""
    cluster = Cluster(access)
    secrets = json.dumps({"cephx_secret": record.key}).encode()
    number = int(cluster.command("osd new", secrets, uuid=record.uuid))
    location = [f"host=node-{node}", "root=default"]
    cluster.command("osd crush create-or-move", id=number, weight=0.0, args=location)
    return number


def format_disk(record: DiskRecord, number: int, space: DiskSpace) -> None:
    if space.device:
        require_empty_device(space.device)
        link_device(space.device)
    else:
        with opened("block", os.O_RDWR | os.O_CREAT) as file:
            os.posix_fallocate(file, 0, space.file_bytes)

    os.symlink("../block", "data/block")
    pathlib.Path("data/keyring").write_text(f"[osd.{number}]\nkey = {record.key}\n")
    give_to_ceph("block", "data/keyring", "data")
    options = [*OPTIONS, "--no-mon-config", "--bluestore-block-size", "0"]
    run("ceph-osd", "--mkfs", "--id", number, "--osd-uuid", record.uuid, *options)
    sync_file_system(".")


def follow_device(record: DiskRecord, named_device: str) -> None:
    """Lets `block` and the record follow a device whose name has changed."""
    device = find_device(record, named_device)
    if not device:
        raise Failure(
            f"no device has the data that was on {record.device}; if you have replaced the disk, "
            "pass the new one to `shoal storage enable --disk` by another name, such as one in "
            "/dev/disk/by-id"
        )
    if device == named_device and device != record.device:
        record.device = device
        write_record(record, synced=True)
    if not pid_of("ceph-osd"):
        link_device(device)


def check_machine(volumes_dir: str, request: CheckMachine) -> DaemonState:
    release = own_release()
    check_room(volumes_dir, request.space)
    return DaemonState(started=False, release=release)


def inspect_disk(volumes_dir: str, access: CephAccess, request: InspectDisk) -> DiskFacts:
    enter_daemon(volumes_dir, access, "osd")
    facts = DiskFacts(uuid=request.uuid, is_purged=False, is_device_gone=False)
    if request.asks_ceph:
        facts.is_purged = request.uuid not in read_uuids(access)

    record = stored_disk(request.uuid)
    if record and request.searches_devices:
        facts.is_device_gone = find_device(record, request.device) is None
    return facts


def erase_disk(volumes_dir: str, access: CephAccess, request: EraseDisk) -> None:
    enter_daemon(volumes_dir, access, "osd")
    record = stored_disk(request.uuid)
    if not record:
        return

    require(rules.may_erase_disk(record, read_uuids(access)), "Ceph still has this node's disk")
    destroy_data(record)
    os.remove(RECORD)


def set_disk_aside(volumes_dir: str, access: CephAccess, request: SetDiskAside) -> None:
    enter_daemon(volumes_dir, access, "osd")
    record = stored_disk(request.uuid)
    if not record:
        return
    check_release(access)
    check_room(volumes_dir, request.space)

    require(find_device(record, request.space.device) is None, "the device of the disk is back")
    stop_daemon("ceph-osd")
    with contextlib.suppress(FileNotFoundError):
        os.rename("data", f"replaced-{record.uuid}")
    write_new_record(request.space.device)


def prepare_disk(volumes_dir: str, access: CephAccess, request: PrepareDisk) -> None:
    enter_daemon(volumes_dir, access, "osd")
    if read_record(DiskRecord):
        return
    check_release(access)
    check_room(volumes_dir, request.space)
    write_new_record(request.space.device)


def create_disk(volumes_dir: str, access: CephAccess, request: CreateDisk) -> None:
    enter_daemon(volumes_dir, access, "osd")
    record = stored_disk(request.uuid)
    if not record or not rules.may_format_disk(record):
        return  # the step of a previous shoald has finished meanwhile

    destroy_data(record)  # of an earlier attempt
    check_release(access)
    check_room(volumes_dir, request.space)
    record.device = request.space.device
    write_record(record, synced=True)

    number = register(access, record, request.node)
    format_disk(record, number, request.space)
    record.number = number
    write_record(record, synced=True)


def run_disk(volumes_dir: str, access: CephAccess, request: RunDisk) -> DaemonState:
    enter_daemon(volumes_dir, access, "osd")
    record = read_record(DiskRecord)
    if not record or record.number is None:
        return DaemonState(started=False, release=own_release())

    check_release(access)  # a failure must not lead to the advice below
    if record.device:
        follow_device(record, request.device)
    addresses = ["--public-addr", request.address, "--cluster-addr", request.address]
    try:
        keep_running(access, "ceph-osd", record.number, "--no-mon-config", *addresses)
    except Failure as error:
        raise Failure(
            "if this disk is damaged and the pool has two other copies, delete "
            f"{os.getcwd()} to get a new one; {error}"
        ) from error

    if request.wanted and request.device != record.device:
        raise Failure(
            f"the node already stores data in {record.device or 'a file'}; to change that, first "
            "add it to spec.excludedNodes of the StoragePool, and wait until it has no disk"
        )
    return DaemonState(started=True, release=own_release())
