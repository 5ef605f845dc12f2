"""The conditions under which a step may destroy data. Pure.

shoald decides which step runs (node/replicated/rules/), but its facts can be seconds old. So each
step reads the facts again, and checks one of these conditions right before it acts.
"""

import dataclasses
import re
from collections.abc import Collection

from shoal_ceph.messages import DiskRecord, DiskReport, HealthReport

GIB = 1 << 30
DISK_BYTES_MIN = 2 * GIB
COPY_COMPLETE = "complete"  # the mark of a finished copy; see images.py


def may_erase_monitor(name: str, members: Collection[str]) -> bool:
    """The store of a member may be the only one that has the newest maps."""
    return name not in members


def may_remove_monitor(name: str, members: Collection[str], quorum: Collection[str]) -> bool:
    """The remaining members must have a majority without the removed one."""
    others = set(members) - {name}
    return 2 * len(others & set(quorum)) > len(others)


def may_erase_disk(record: DiskRecord, uuids_in_ceph: Collection[str]) -> bool:
    """Ceph forgets a disk only when it is purged; see may_purge_disk()."""
    return record.uuid not in uuids_in_ceph


def may_format_disk(record: DiskRecord) -> bool:
    """A disk gets its number when it is formatted, and its first data after that."""
    return record.number is None


def may_wipe_device(record: DiskRecord, label_uuid: str | None) -> bool:
    """The path in the record can lead to another device after a reboot."""
    return label_uuid == record.uuid


def may_purge_disk(disk: DiskReport, health: HealthReport) -> bool:
    """All data must have three copies, and none of them on this disk."""
    return health.settled and disk.draining and disk.groups == 0


@dataclasses.dataclass(kw_only=True)
class Device:
    path: str
    label_uuid: str | None  # of the Ceph disk that is on it
    signatures: list[str]  # of file systems, partition tables and the like
    open_error: str | None  # why it cannot be opened exclusively
    size_bytes: int  # 0 if it cannot be opened


def device_refusal(device: Device) -> str | None:
    """Returns why a new disk must not overwrite the device, or None if it may."""
    advice = f"if you no longer need its data, run `wipefs --all {device.path}`"
    if device.label_uuid:
        return f"{device.path} belongs to another Ceph cluster, or to an earlier node; {advice}"
    if device.signatures:
        return f"{device.path} is not empty: it has a signature of {device.signatures[0]}; {advice}"
    if device.open_error is not None:
        return f"{device.path} is in use: {device.open_error}"
    if device.size_bytes < DISK_BYTES_MIN:
        return (
            f"{device.path} has {device.size_bytes / GIB:.1f} GiB, "
            f"but a disk needs {DISK_BYTES_MIN // GIB} GiB"
        )
    return None


def may_format_volume(file_system_bytes: int, is_new: bool) -> bool:
    """A used volume without a superblock is damaged, and its files may still be recovered."""
    return file_system_bytes == 0 and is_new


def may_copy_into(marks: Collection[str]) -> bool:
    """Pods may have written to a copy that is complete."""
    return COPY_COMPLETE not in marks


def backup_snapshot(epoch: int) -> str:
    return f"backup:{epoch}"


def may_remove_snapshot(name: str, last_epoch: float) -> bool:
    """Other snapshots belong to unfinished copies, or to the backup of a later writer."""
    found = re.fullmatch("backup:([0-9]+)", name)
    return found is not None and int(found[1]) <= last_epoch
