"""Changes the members of Ceph as node/replicated/rules/pool.hpp has decided, and reports its state.

The state comes from the disks themselves, so it does not depend on a manager daemon.
"""

import contextlib
import dataclasses
import json
import math
import pathlib
import tempfile
import time
from typing import TypeAlias

import rados
import rbd

from shoal_ceph import rules
from shoal_ceph.cluster import (
    IMAGE_BYTES,
    OBJECT_BYTES,
    PLACEMENT_GROUPS,
    POOL,
    Cluster,
    Json,
    image_id,
    output_of,
)
from shoal_ceph.daemons import daemon_folder, start_manager
from shoal_ceph.messages import (
    CephAccess,
    CheckPool,
    DiskReport,
    HealthReport,
    MissingImage,
    MonitorReport,
    Peering,
    PoolReport,
    UnknownImage,
)
from shoal_ceph.probes import DEADLINE_S, READ_COUNTERS, VERY_SLOW_WRITE_MS, read_errors, time_disks
from shoal_ceph.system import BLOCK_BYTES, Failure, ext4_bytes, run

Disks: TypeAlias = dict[int, DiskReport]  # by number

COPIES = 3
QUERIES_S = 8  # for all placement groups together
WARNINGS = ["MON_CLOCK_SKEW", "MON_DISK_CRIT", "OSD_FULL", "OSD_BACKFILLFULL", "OSD_NEARFULL"]
UNCOUNTED = "a disk does not answer, so the number of copies is unknown"
VOLUME_BYTES_MIN = 64 << 20
BYTES_PER_WEIGHT = 1 << 40
# With so many entries, the list of removed snapshots is pruned, or reported as a problem.
REMOVED_SNAPSHOTS_PRUNED = 100
REMOVED_SNAPSHOTS_REPORTED = 2000


@dataclasses.dataclass(kw_only=True)
class Group:
    """The state of a placement group."""

    copies: int  # current ones, on running disks; at most 1 while it serves no requests
    repair_bytes: int
    settled: bool
    damaged: bool  # one of its copies differs from the others
    peering: Peering | None
    acting: list[int]  # the disks that serve it now


def remove_monitor(cluster: Cluster, name: str) -> None:
    status = cluster.read("quorum_status")
    members = [monitor["name"] for monitor in status["monmap"]["mons"]]
    if rules.may_remove_monitor(name, members, status["quorum_names"]):
        cluster.command("mon rm", name=name)


def set_weights(cluster: Cluster, weights: dict[str, int]) -> None:
    for disk in cluster.read("osd dump")["osds"]:
        if disk["uuid"] in weights:
            weight = weights[disk["uuid"]] / BYTES_PER_WEIGHT
            cluster.command("osd crush reweight", name=f"osd.{disk['osd']}", weight=weight)


def purge_disk(cluster: Cluster, uuid: str, disks: Disks, health: HealthReport) -> None:
    """Makes Ceph forget an empty disk. Its node then erases it."""
    for number, disk in list(disks.items()):
        if disk.uuid == uuid and rules.may_purge_disk(disk, health):
            cluster.command("osd set-group", flags="noup", who=[f"osd.{number}"])
            cluster.command("osd down", ids=[str(number)])
            cluster.command("osd purge-actual", id=number, yes_i_really_mean_it=True)
            del disks[number]


def keep_down(cluster: Cluster, uuids: list[str], osd_map: Json, disks: Disks) -> None:
    """Keeps these disks down, and lets all others start."""
    for entry in osd_map["osds"]:
        disk = disks[entry["osd"]]
        must_stay_down = disk.uuid in uuids
        if must_stay_down != ("noup" in entry["state"]):
            prefix = "osd set-group" if must_stay_down else "osd unset-group"
            cluster.command(prefix, flags="noup", who=[f"osd.{disk.number}"])
        if must_stay_down and disk.up:
            cluster.command("osd down", ids=[str(disk.number)])
            disk.up = False


def restart_peering(cluster: Cluster, groups: list[Group], stuck: list[Peering]) -> None:
    """Marks the disks of stuck groups down. They register again, and peering starts anew."""
    numbers = {str(number) for group in groups if group.peering in stuck for number in group.acting}
    if numbers:
        cluster.command("osd down", ids=sorted(numbers))


def create_pool(cluster: Cluster) -> None:
    # With the default of 50 tries, some data would never get its copy on a disk that is much
    # smaller than the others.
    with tempfile.TemporaryDirectory() as folder:
        placement = pathlib.Path(folder, "rules")
        placement.write_bytes(cluster.command("osd getcrushmap"))
        run("crushtool", "-i", placement, "--set-choose-total-tries", 10000, "-o", placement)
        cluster.command("osd setcrushmap", placement.read_bytes())

    # The classic strategy elects again and again while two monitors cannot reach each other.
    cluster.command("mon set election_strategy", strategy="connectivity")
    cluster.command(
        "osd pool create",
        pool=POOL,
        pg_num=PLACEMENT_GROUPS,
        pgp_num=PLACEMENT_GROUPS,
        size=COPIES,
        autoscale_mode="off",
    )


def read_monitors(cluster: Cluster) -> list[MonitorReport]:
    status = cluster.read("quorum_status")
    return [
        MonitorReport(
            name=monitor["name"],
            address=monitor["public_addr"].split(":")[0],
            in_quorum=monitor["name"] in status["quorum_names"],
        )
        for monitor in status["monmap"]["mons"]
    ]


def read_disks(cluster: Cluster, osd_map: Json) -> Disks:
    """Returns what the monitors know. measure_disks() and read_group() add the rest."""
    nodes: dict[int, str] = {}
    weights: dict[int, float] = {}
    for item in cluster.read("osd tree")["nodes"]:
        weights[item["id"]] = item.get("crush_weight", 0)
        if item["type"] == "host":
            nodes.update(dict.fromkeys(item["children"], item["name"].removeprefix("node-")))

    return {
        entry["osd"]: DiskReport(
            number=entry["osd"],
            uuid=entry["uuid"],
            node=nodes.get(entry["osd"], ""),
            up=bool(entry["up"]),
            draining=not weights.get(entry["osd"]),
            bytes=0,
            used_bytes=0,
            read_errors=0,
            write_milliseconds=0,
            dispensable=True,
            groups=0,
        )
        for entry in osd_map["osds"]
    }


def read_counters(cluster: Cluster, disk: DiskReport) -> bool:
    """Returns whether the disk has answered."""
    code, output, _ = cluster.rados.osd_command(disk.number, json.dumps(READ_COUNTERS), b"")
    if code != 0:
        return False
    counters = json.loads(output)
    disk.bytes = counters["osd"]["stat_bytes"]
    disk.used_bytes = counters["osd"]["stat_bytes_used"]
    disk.read_errors = read_errors(counters)
    return True


def measure_disks(cluster: Cluster, disks: Disks) -> bool:
    """Returns whether all disks that are up have answered."""
    silent = set()
    running = [number for number, disk in disks.items() if disk.up]
    for number, seconds in time_disks(cluster, running).items():
        disks[number].write_milliseconds = math.ceil(1000 * seconds)
        has_answered = seconds < DEADLINE_S and read_counters(cluster, disks[number])
        if not has_answered:
            silent.add(number)
    if not silent:
        return True

    # Ceph may have noticed by now that such a disk is dead, and does not hang.
    for entry in cluster.read("osd dump")["osds"]:
        number = entry["osd"]
        if number in silent and not entry["up"]:
            disks[number].up = False
            disks[number].write_milliseconds = 0
            silent.remove(number)
    return not silent


def read_group(cluster: Cluster, name: str, disks: Disks) -> Group:
    """Also counts the group in `groups` and `dispensable` of its disks."""
    command = json.dumps({"prefix": "query", "pgid": name, "format": "json"})
    group = json.loads(output_of("query", cluster.rados.pg_command(name, command, b"")))
    states = set(group["state"].split("+"))
    stats = group["info"]["stats"]

    complete = map(int, stats["avail_no_missing"]) if "degraded" in states else group["acting"]
    holders = [disks[number] for number in complete if disks[number].up]
    has_all_copies = len(holders) >= COPIES
    for disk in holders:
        disk.dispensable &= has_all_copies
    for number in group["up"]:
        disks[number].groups += 1

    peering = None
    if states & {"peering", "activating"}:
        peering = Peering(group=name, began=group["recovery_state"][-1]["enter_time"])
    serves = "active" in states and "laggy" not in states
    totals = stats["stat_sum"]
    objects_to_copy = totals["num_objects_degraded"] + totals["num_objects_misplaced"]
    return Group(
        copies=len(holders) if serves else min(len(holders), 1),
        repair_bytes=objects_to_copy * OBJECT_BYTES,
        settled=has_all_copies and "clean" in states and not states & {"remapped", "laggy"},
        damaged="inconsistent" in states,
        peering=peering,
        acting=group["acting"],
    )


def read_groups(cluster: Cluster, pool: Json, disks: Disks) -> list[Group]:
    """Ends at the first group that does not answer in time."""
    groups = []
    deadline = time.monotonic() + QUERIES_S
    with contextlib.suppress(Failure):
        for number in range(pool["pg_num"]):
            groups.append(read_group(cluster, f"{pool['pool']}.{number:x}", disks))
            if time.monotonic() > deadline:
                break
    return groups


def unknown_health(problem: str) -> HealthReport:
    return HealthReport(copies=0, settled=False, repair_bytes=0, problem=problem)


def read_health(cluster: Cluster, groups: list[Group]) -> HealthReport:
    checks = cluster.read("health")["checks"]
    problems = [
        "Ceph reports: " + checks[name]["summary"]["message"] for name in WARNINGS if name in checks
    ]
    if any(group.damaged for group in groups):
        problems.append(
            "a disk has returned damaged data; see the kernel logs of the nodes, and replace that "
            "disk"
        )
    return HealthReport(
        copies=min(group.copies - int(group.damaged) for group in groups),
        settled=all(group.settled and not group.damaged for group in groups),
        repair_bytes=sum(group.repair_bytes for group in groups),
        problem="; ".join(problems),
    )


def volume_bytes(cluster: Cluster, name: str) -> int:
    """Returns a valid size for a volume that holds the file system of this image."""
    objects = cluster.objects_of(name)
    try:
        size = ext4_bytes(objects.read(f"rbd_data.{image_id(objects)}.{0:016x}", BLOCK_BYTES))
    except rados.ObjectNotFound:
        size = 0
    rounded_up = size + -size % OBJECT_BYTES
    return min(max(rounded_up, VOLUME_BYTES_MIN), IMAGE_BYTES)


def compare_images(cluster: Cluster, volumes: dict[str, str], report: PoolReport) -> None:
    # A slow disk must not hide the report that names it.
    with contextlib.suppress(rados.TimedOut, rbd.Timeout):
        images = set(rbd.RBD().namespace_list(cluster.objects_of("")))
        report.unknown = [
            UnknownImage(name=name, bytes=volume_bytes(cluster, name))
            for name in images - volumes.keys()
        ]
        report.missing = [
            MissingImage(name=name, uid=uid)
            for name, uid in volumes.items()
            if uid and name not in images
        ]


def prune_removed_snapshots(
    volumes_dir: str, access: CephAccess, cluster: Cluster, osd_map: Json
) -> str:
    """Returns a problem, or "".

    A removed snapshot stays in the map until a manager tells the monitors that its data is gone."""
    entries = sum(len(pool["snaps"]) for pool in osd_map["removed_snaps_queue"])
    if entries >= REMOVED_SNAPSHOTS_PRUNED:
        with contextlib.suppress(Failure, OSError, rados.Error):  # the next check repeats it
            start_manager(volumes_dir, access, cluster)

    if entries < REMOVED_SNAPSHOTS_REPORTED:
        return ""
    return (
        f"Ceph still lists {entries} removed snapshots, which costs memory; if the number does not "
        "fall, check that the replicas have the package ceph-mgr, and read "
        f"{daemon_folder(volumes_dir, access, 'mgr')}/ceph-mgr.log there"
    )


def check_pool(volumes_dir: str, access: CephAccess, request: CheckPool) -> PoolReport:
    cluster = Cluster(access, timeout_s=DEADLINE_S)
    if request.remove_monitor:
        remove_monitor(cluster, request.remove_monitor)
    if request.weights:
        set_weights(cluster, request.weights)

    osd_map = cluster.read("osd dump")
    disks = read_disks(cluster, osd_map)
    keep_down(cluster, request.keep_down, osd_map, disks)
    all_answer = measure_disks(cluster, disks)

    pool = next((each for each in osd_map["pools"] if each["pool_name"] == POOL), None)
    groups = read_groups(cluster, pool, disks) if pool and all_answer else []
    restart_peering(cluster, groups, request.stuck_peerings)
    if not pool:
        health = unknown_health(problem="")
        if sum(not disk.draining for disk in disks.values()) >= COPIES:
            create_pool(cluster)
    elif len(groups) < pool["pg_num"]:
        health = unknown_health(UNCOUNTED)
    else:
        health = read_health(cluster, groups)
    purge_disk(cluster, request.purge_disk, disks, health)

    report = PoolReport(
        monitors=read_monitors(cluster),
        disks=list(disks.values()),
        health=health,
        peerings=[group.peering for group in groups if group.peering],
        missing=[],
        unknown=[],
    )
    if health.copies >= 2 and request.volumes is not None:
        compare_images(cluster, request.volumes, report)

    # The start of a manager writes to this node's disk, which must not hold up the report that the
    # disk hangs.
    all_are_fast = all(disk.write_milliseconds < VERY_SLOW_WRITE_MS for disk in report.disks)
    if health.settled and all_are_fast:
        problem = prune_removed_snapshots(volumes_dir, access, cluster, osd_map)
        health.problem = health.problem or problem
    return report
