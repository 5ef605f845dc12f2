"""Changes the members of Ceph, and reports its state.

The state comes from the disks themselves, so it does not depend on a manager daemon.
"""

import contextlib
import datetime
import json
import math
import pathlib
import tempfile
import time

import rados
import rbd

from shoal_ceph.cluster import (
    IMAGE_BYTES,
    OBJECT_BYTES,
    PLACEMENT_GROUPS,
    POOL,
    Cluster,
    image_id,
    output_of,
)
from shoal_ceph.daemons import start_manager
from shoal_ceph.probes import DEADLINE_S, READ_COUNTERS, VERY_SLOW_WRITE_MS, read_errors, time_disks
from shoal_ceph.system import BLOCK_BYTES, Failure, ext4_bytes, run

COPIES = 3
QUERIES_S = 8
PEERING_S_MAX = 60  # it normally takes about a second
WARNINGS = ["MON_CLOCK_SKEW", "MON_DISK_CRIT", "OSD_FULL", "OSD_BACKFILLFULL", "OSD_NEARFULL"]
UNCOUNTED = {"problem": "a disk does not answer, so the number of copies is unknown"}
VOLUME_BYTES_MIN = 64 << 20
# With so many entries, the list of removed snapshots is pruned, and reported as a problem.
REMOVED_SNAPSHOTS_PRUNED, REMOVED_SNAPSHOTS_REPORTED = 100, 2000


def remove_monitor(cluster, name):
    status = cluster.read("quorum_status")
    others = {each["name"] for each in status["monmap"]["mons"]} - {name}
    if 2 * len(others & set(status["quorum_names"])) > len(others):
        cluster.command("mon rm", name=name)


def purge_disk(cluster, number):
    cluster.command("osd set-group", flags="noup", who=[f"osd.{number}"])
    cluster.command("osd down", ids=[str(number)])
    cluster.command("osd purge-actual", id=number, yes_i_really_mean_it=True)


def keep_down(cluster, uuids, osd_map, disks):
    """Keeps these disks down, and lets all others start."""
    for each in osd_map["osds"]:
        disk = disks[each["osd"]]
        wanted = disk["uuid"] in uuids
        if wanted != ("noup" in each["state"]):
            cluster.command(
                "osd set-group" if wanted else "osd unset-group",
                flags="noup",
                who=[f"osd.{each['osd']}"],
            )
        if wanted and disk["up"]:
            cluster.command("osd down", ids=[str(each["osd"])])
            disk["up"] = False


def compare_images(cluster, volumes):
    """`volumes` has the uid of each volume that must have an image, and "" for the others."""

    def size_of(name):
        objects = cluster.objects_of(name)
        try:
            size = ext4_bytes(objects.read(f"rbd_data.{image_id(objects)}.{0:016x}", BLOCK_BYTES))
        except rados.ObjectNotFound:
            size = 0
        return min(max(size + -size % OBJECT_BYTES, VOLUME_BYTES_MIN), IMAGE_BYTES)

    images = set(rbd.RBD().namespace_list(cluster.objects_of("")))
    return {
        "missing": [
            {"name": name, "uid": uid}
            for name, uid in volumes.items()
            if uid and name not in images
        ],
        "unknown": [{"name": name, "bytes": size_of(name)} for name in images - volumes.keys()],
    }


def create_pool(cluster):
    # With the default of 50 tries, some data would never get its copy on a disk that is much smaller than the others.
    with tempfile.TemporaryDirectory() as folder:
        rules = pathlib.Path(folder, "rules")
        rules.write_bytes(cluster.command("osd getcrushmap"))
        run("crushtool", "-i", rules, "--set-choose-total-tries", 10000, "-o", rules)
        cluster.command("osd setcrushmap", rules.read_bytes())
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


def read_disks(cluster, osd_map):
    tree = cluster.read("osd tree")["nodes"]
    nodes = {
        child: each["name"].removeprefix("node-")
        for each in tree
        if each["type"] == "host"
        for child in each["children"]
    }
    weights = {each["id"]: each.get("crush_weight", 0) for each in tree}
    return {
        each["osd"]: {
            "number": each["osd"],
            "uuid": each["uuid"],
            "node": nodes.get(each["osd"], ""),
            "up": bool(each["up"]),
            "draining": not weights.get(each["osd"]),
            "groups": 0,
            "dispensable": True,
        }
        for each in osd_map["osds"]
    }


def measure_disk(cluster, disk):
    code, output, _ = cluster.rados.osd_command(disk["number"], json.dumps(READ_COUNTERS), b"")
    if code == 0:
        counters = json.loads(output)
        disk.update(
            bytes=counters["osd"]["stat_bytes"],
            usedBytes=counters["osd"]["stat_bytes_used"],
            readErrors=read_errors(counters),
        )
    return code == 0


def measure_disks(cluster, disks):
    """Returns whether all disks that are up have answered."""
    times = time_disks(cluster, [number for number, disk in disks.items() if disk["up"]])
    silent = {
        number
        for number, seconds in times.items()
        if seconds >= DEADLINE_S or not measure_disk(cluster, disks[number])
    }
    for each in cluster.read("osd dump")["osds"] if silent else []:
        if each["osd"] in silent and not each["up"]:  # Ceph has noticed by now that it is dead
            disks[each["osd"]]["up"] = False
            del times[each["osd"]]
    for number, seconds in times.items():
        disks[number]["writeMilliseconds"] = math.ceil(1000 * seconds)
    return not silent & times.keys()


def is_stuck(group):
    """Whether the disks of a placement group have tried for too long to agree on its state."""
    if not {"peering", "activating"} & set(group["state"].split("+")):
        return False
    began = datetime.datetime.strptime(
        group["recovery_state"][-1]["enter_time"], "%Y-%m-%dT%H:%M:%S.%f%z"
    )
    return time.time() - began.timestamp() > PEERING_S_MAX


def restart_peering(cluster, groups):
    """Marks the disks of stuck groups down. Their daemons then register again with the monitors, and peering starts anew."""
    if stuck := {str(number) for each in groups for number in each["stuck_disks"]}:
        cluster.command("osd down", ids=sorted(stuck))


def read_group(cluster, name, disks):
    """Returns the state of one placement group."""
    command = json.dumps({"prefix": "query", "pgid": name, "format": "json"})
    group = json.loads(output_of("query", cluster.rados.pg_command(name, command, b"")))
    states, stats = set(group["state"].split("+")), group["info"]["stats"]
    for number in group["up"]:
        disks[number]["groups"] += 1
    complete = map(int, stats["avail_no_missing"]) if "degraded" in states else group["acting"]
    holders = [disks[number] for number in complete if disks[number]["up"]]
    copies = len(holders)
    for disk in holders:
        disk["dispensable"] &= copies >= COPIES
    objects = stats["stat_sum"]["num_objects_degraded"] + stats["stat_sum"]["num_objects_misplaced"]
    return {
        "copies": copies if "active" in states and "laggy" not in states else min(copies, 1),
        "repair_bytes": objects * OBJECT_BYTES,
        "settled": copies >= COPIES and "clean" in states and not states & {"remapped", "laggy"},
        "damaged": "inconsistent" in states,
        "stuck_disks": group["acting"] if is_stuck(group) else [],
    }


def check_groups(cluster, pool, disks):
    """Returns the health of the pool, and restarts the peering of groups that are stuck."""
    groups, deadline = [], time.monotonic() + QUERIES_S
    try:
        for number in range(pool["pg_num"]):
            groups.append(read_group(cluster, f"{pool['pool']}.{number:x}", disks))
            if time.monotonic() > deadline:
                raise Failure()
    except Failure:
        return UNCOUNTED
    finally:
        restart_peering(cluster, groups)
    checks = cluster.read("health")["checks"]
    problems = [
        "Ceph reports: " + checks[name]["summary"]["message"] for name in WARNINGS if name in checks
    ]
    if any(each["damaged"] for each in groups):
        problems.append(
            "a disk has returned damaged data; see the kernel logs of the nodes, and replace that disk"
        )
    return {
        "copies": min(each["copies"] - each["damaged"] for each in groups),
        "settled": all(each["settled"] and not each["damaged"] for each in groups),
        "repairBytes": sum(each["repair_bytes"] for each in groups),
        "problem": "; ".join(problems),
    }


def prune_removed_snapshots(request, cluster, osd_map):
    """Each removed snapshot stays in the map until a manager tells the monitors that its data is gone. Returns a problem, or ""."""
    entries = sum(len(each["snaps"]) for each in osd_map["removed_snaps_queue"])
    if entries >= REMOVED_SNAPSHOTS_PRUNED:
        with contextlib.suppress(Failure, OSError, rados.Error):  # the next check repeats it
            start_manager(request, cluster)
    if entries < REMOVED_SNAPSHOTS_REPORTED:
        return ""
    return (
        f"Ceph still lists {entries} removed snapshots, which costs memory; if the number does not fall, check that the replicas "
        f"have the package ceph-mgr, and read {request.volumes_dir}/.ceph/{request.id}/mgr/ceph-mgr.log there"
    )


def check_pool(request):
    """Carries out the PoolChanges of node/replicated/rules/pool.hpp, and returns an Observation."""
    cluster = Cluster(request, timeout_s=DEADLINE_S)
    if request.remove_monitor:
        remove_monitor(cluster, request.remove_monitor)
    for disk in cluster.read("osd dump")["osds"] if request.weights else []:
        if disk["uuid"] in request.weights:
            cluster.command(
                "osd crush reweight",
                name=f"osd.{disk['osd']}",
                weight=request.weights[disk["uuid"]] / (1 << 40),
            )
    osd_map = cluster.read("osd dump")
    disks = read_disks(cluster, osd_map)
    keep_down(cluster, request.keep_down, osd_map, disks)
    all_answer = measure_disks(cluster, disks)
    health = {}
    if pool := next((each for each in osd_map["pools"] if each["pool_name"] == POOL), None):
        health = check_groups(cluster, pool, disks) if all_answer else UNCOUNTED
    elif sum(not each["draining"] for each in disks.values()) >= COPIES:
        create_pool(cluster)
    for disk in list(disks.values()):
        if (
            disk["uuid"] == request.purge_disk
            and health.get("settled")
            and disk["draining"]
            and not disk["groups"]
        ):
            purge_disk(cluster, disks.pop(disk["number"])["number"])
    status = cluster.read("quorum_status")
    monitors = [
        {
            "name": each["name"],
            "node": each["name"].rpartition(".")[0],
            "address": each["public_addr"].split(":")[0],
            "inQuorum": each["name"] in status["quorum_names"],
        }
        for each in status["monmap"]["mons"]
    ]
    images = {}
    if health.get("copies", 0) >= 2 and request.volumes is not None:  # None: the list is incomplete
        with contextlib.suppress(
            rados.TimedOut, rbd.Timeout
        ):  # a slow disk must not hide the report that names it
            images = compare_images(cluster, request.volumes)
    # The start of a manager writes to this node's disk, which must not hold up the report that it hangs.
    if health.get("settled") and all(
        each.get("writeMilliseconds", 0) < VERY_SLOW_WRITE_MS for each in disks.values()
    ):
        problem = prune_removed_snapshots(request, cluster, osd_map)
        health["problem"] = health["problem"] or problem
    return {
        "monitors": monitors,
        "disks": list(disks.values()),
        "health": health,
        **images,
        "shares": {each["uuid"]: each["groups"] / PLACEMENT_GROUPS for each in disks.values()},
    }
