"""The steps for the monitor of this node. node/replicated/rules/daemons.hpp chooses them."""

import contextlib
import os
import shutil
import struct

from shoal_ceph import rules
from shoal_ceph.cluster import Cluster, monitor_address
from shoal_ceph.daemons import (
    HERE,
    OPTIONS,
    empty_data_folder,
    enter_daemon,
    give_to_ceph,
    keep_running,
    new_key,
)
from shoal_ceph.messages import (
    CephAccess,
    CreateMonitor,
    DaemonState,
    EraseMonitor,
    InspectMonitor,
    MonitorFacts,
    MonitorRecord,
    RunMonitor,
)
from shoal_ceph.releases import check_release, first_map_options, own_release
from shoal_ceph.system import (
    RECORD,
    Failure,
    pid_of,
    read_record,
    require,
    run,
    stop_daemon,
    sync_file_system,
    write_file,
    write_record,
)


def is_stored(name: str) -> bool:
    return read_record(MonitorRecord) == MonitorRecord(name=name)


def read_members(access: CephAccess) -> list[str]:
    return [monitor["name"] for monitor in Cluster(access).read("mon dump")["mons"]]


def start(access: CephAccess, name: str, address: str, *options: str) -> None:
    keep_running(access, "ceph-mon", name, "--public-addrv", monitor_address(address), *options)


def in_store(*words: str, accept: tuple[int, ...] = (0,)) -> str:
    """Reads or changes the database of the monitor, which must not run."""
    store = f"{HERE}/data/store.db"
    return run("ceph-kvstore-tool", "rocksdb", store, *words, accept=accept, user="ceph")


def mark_as_joined() -> None:
    """With this mark, a monitor compares the epochs of its map and of that of the others.

    Without it, the monitor starts over until both maps have the same bytes. Ceph 20.2.4 encodes the
    map differently, so beside older monitors that would never end."""
    write_file("joined", struct.pack("<Q", 1), mode=0o644)
    in_store("set", "monitor", "joined", "in", "joined")
    os.remove("joined")


def joining_options() -> list[str]:
    """A marked monitor that is no member believes that it was removed.

    Before its first election, that is wrong."""
    if pid_of("ceph-mon"):
        return []
    answer = in_store("exists", "monitor", "election_epoch", accept=(0, 1))
    return ["--mon-force-quorum-join"] if "does not exist" in answer else []


def fetch_map(access: CephAccess) -> None:
    cluster = Cluster(access)
    needed = cluster.read("mon dump")["min_mon_release"]
    if own_release() < needed:
        raise Failure(
            f"it has Ceph {own_release()}, but the other monitors need Ceph {needed}; upgrade its "
            "system, or add a node like theirs"
        )
    write_file("monmap", cluster.command("mon getmap"))


def create_first_map(access: CephAccess) -> None:
    options = ["--create", "--clobber", "--fsid", access.id, *first_map_options(access)]
    for monitor in access.monitors:
        options += ["--addv", monitor.name, monitor_address(monitor.address)]
    run("monmaptool", *options, "monmap")


def first_keyring(access: CephAccess) -> str:
    if access.monitor_key is None:
        raise Failure("the Secret of the pool has no key for the monitors")
    lines = ["[mon.]", f"key = {access.monitor_key}", 'caps mon = "allow *"']
    lines += ["[client.admin]", f"key = {access.key}"]
    lines += [f'caps {daemon} = "allow *"' for daemon in ("mon", "osd", "mgr")]

    # Nothing uses these users, but the first leader creates them if they are missing. Ceph 20.2.4
    # would give them a type of key that crashes older monitors.
    for role in ("mds", "mgr", "osd", "rbd", "rbd-mirror", "rgw"):
        lines += [f"[client.bootstrap-{role}]", f"key = {new_key()}"]
        lines += [f'caps mon = "allow profile bootstrap-{role}"']
    return "\n".join(lines) + "\n"


def inspect_monitor(volumes_dir: str, access: CephAccess, request: InspectMonitor) -> MonitorFacts:
    enter_daemon(volumes_dir, access, "mon")
    if is_stored(request.name):
        with contextlib.suppress(Failure):  # a monitor that was removed ends at once
            start(access, request.name, request.address)
    return MonitorFacts(name=request.name, is_member=request.name in read_members(access))


def erase_monitor(volumes_dir: str, access: CephAccess, request: EraseMonitor) -> None:
    enter_daemon(volumes_dir, access, "mon")
    if not is_stored(request.name):
        return

    require(
        rules.may_erase_monitor(request.name, read_members(access)),
        f"the monitor {request.name} is still a member of Ceph",
    )
    stop_daemon("ceph-mon")
    os.remove(RECORD)
    shutil.rmtree("data")


def create_monitor(volumes_dir: str, access: CephAccess, request: CreateMonitor) -> None:
    enter_daemon(volumes_dir, access, "mon")
    if read_record(MonitorRecord):
        return
    check_release(access)

    if request.formed:  # a second first map would begin an empty cluster with the same id
        fetch_map(access)
    else:
        create_first_map(access)
    write_file("keyring", first_keyring(access))

    require(not os.path.lexists(RECORD), "the node already has a monitor")
    empty_data_folder()
    give_to_ceph("monmap", "keyring", "data")
    options = [*OPTIONS, "--admin-socket=", "--monmap", "monmap", "--keyring", "keyring"]
    run("ceph-mon", "--mkfs", "--id", request.name, *options)
    os.remove("keyring")
    mark_as_joined()

    sync_file_system(".")
    write_record(MonitorRecord(name=request.name), synced=True)


def run_monitor(volumes_dir: str, access: CephAccess, request: RunMonitor) -> DaemonState:
    enter_daemon(volumes_dir, access, "mon")
    has_monitor = is_stored(request.name)
    if has_monitor:
        check_release(access)
        start(access, request.name, request.address, *joining_options())
    return DaemonState(started=has_monitor, release=own_release())
