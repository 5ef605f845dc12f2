"""Generated from schema/messages/ceph.capnp, which describes each field. Do not edit.

To update this file, run `REWRITE=1 tools/test -R shoal_ceph_test`.
"""

import dataclasses


@dataclasses.dataclass(kw_only=True)
class NamedMonitor:
    name: str
    address: str


@dataclasses.dataclass(kw_only=True)
class CephAccess:
    id: str
    monitors: list[NamedMonitor]
    key: str
    monitor_key: str | None = None
    release: int


@dataclasses.dataclass(kw_only=True)
class StepFailure:
    error: str
    not_installed: bool


@dataclasses.dataclass(kw_only=True)
class DaemonState:
    started: bool
    release: int


@dataclasses.dataclass(kw_only=True)
class MonitorRecord:
    name: str


@dataclasses.dataclass(kw_only=True)
class InspectMonitor:
    name: str
    address: str


@dataclasses.dataclass(kw_only=True)
class MonitorFacts:
    name: str
    is_member: bool


@dataclasses.dataclass(kw_only=True)
class EraseMonitor:
    name: str


@dataclasses.dataclass(kw_only=True)
class CreateMonitor:
    name: str
    formed: bool


@dataclasses.dataclass(kw_only=True)
class RunMonitor:
    name: str
    address: str


@dataclasses.dataclass(kw_only=True)
class WatchMonitor:
    name: str
    state: str


@dataclasses.dataclass(kw_only=True)
class MonitorDisk:
    state: str


@dataclasses.dataclass(kw_only=True)
class DiskRecord:
    uuid: str
    key: str
    device: str
    number: int | None = None


@dataclasses.dataclass(kw_only=True)
class DiskSpace:
    device: str
    file_bytes: int
    free_bytes_min: int


@dataclasses.dataclass(kw_only=True)
class CheckMachine:
    space: DiskSpace


@dataclasses.dataclass(kw_only=True)
class InspectDisk:
    uuid: str
    asks_ceph: bool
    searches_devices: bool
    device: str


@dataclasses.dataclass(kw_only=True)
class DiskFacts:
    uuid: str
    is_purged: bool
    is_device_gone: bool


@dataclasses.dataclass(kw_only=True)
class EraseDisk:
    uuid: str


@dataclasses.dataclass(kw_only=True)
class SetDiskAside:
    uuid: str
    space: DiskSpace


@dataclasses.dataclass(kw_only=True)
class PrepareDisk:
    space: DiskSpace


@dataclasses.dataclass(kw_only=True)
class CreateDisk:
    uuid: str
    node: str
    space: DiskSpace


@dataclasses.dataclass(kw_only=True)
class RunDisk:
    address: str
    device: str
    wanted: bool


@dataclasses.dataclass(kw_only=True)
class TestDisk:
    seconds: int
    crawl_ms: int


@dataclasses.dataclass(kw_only=True)
class Peering:
    group: str
    began: str


@dataclasses.dataclass(kw_only=True)
class CheckPool:
    remove_monitor: str
    weights: dict[str, int]
    keep_down: list[str]
    purge_disk: str
    stuck_peerings: list[Peering]
    volumes: dict[str, str] | None = None


@dataclasses.dataclass(kw_only=True)
class MonitorReport:
    name: str
    address: str
    in_quorum: bool


@dataclasses.dataclass(kw_only=True)
class DiskReport:
    number: int
    uuid: str
    node: str
    up: bool
    draining: bool
    bytes: int
    used_bytes: int
    read_errors: int
    write_milliseconds: int
    dispensable: bool
    groups: int


@dataclasses.dataclass(kw_only=True)
class HealthReport:
    copies: int
    settled: bool
    repair_bytes: int
    problem: str


@dataclasses.dataclass(kw_only=True)
class MissingImage:
    name: str
    uid: str


@dataclasses.dataclass(kw_only=True)
class UnknownImage:
    name: str
    bytes: int


@dataclasses.dataclass(kw_only=True)
class PoolReport:
    monitors: list[MonitorReport]
    disks: list[DiskReport]
    health: HealthReport
    peerings: list[Peering]
    missing: list[MissingImage]
    unknown: list[UnknownImage]


@dataclasses.dataclass(kw_only=True)
class CreateImage:
    volume: str
    source: str
    bytes: int
    epoch: int


@dataclasses.dataclass(kw_only=True)
class DeleteImage:
    volume: str
    source: str


@dataclasses.dataclass(kw_only=True)
class FenceWriter:
    volume: str
    epoch: int
    client: str
    stopped: bool


@dataclasses.dataclass(kw_only=True)
class VolumeKey:
    key: str


@dataclasses.dataclass(kw_only=True)
class AttachmentRecord:
    uid: str
    epoch: int
    client: str | None = None
    device: str | None = None
    errors_file: str | None = None
    errors: str | None = None
    mounted_bytes: int | None = None


@dataclasses.dataclass(kw_only=True)
class ConnectVolume:
    volume: str
    uid: str
    epoch: int


@dataclasses.dataclass(kw_only=True)
class MountVolume:
    volume: str
    client: str
    bytes: int
    is_new: bool
    repair: bool
    for_restore: bool


@dataclasses.dataclass(kw_only=True)
class ReleaseVolume:
    volume: str


@dataclasses.dataclass(kw_only=True)
class DiscardVolume:
    volume: str


@dataclasses.dataclass(kw_only=True)
class MonitorAddress:
    address: str


@dataclasses.dataclass(kw_only=True)
class HoldSnapshot:
    volume: str
    monitors: list[MonitorAddress]
    target: str


@dataclasses.dataclass(kw_only=True)
class DropSnapshot:
    volume: str
