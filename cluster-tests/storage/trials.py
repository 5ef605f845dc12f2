"""The faults below PostgreSQL on a replicated volume, and the checks after each."""

import contextlib
import functools
import random
import signal
import time
import unittest.mock

from harness.pod_cluster import CORE
from harness.storage_cluster import POOL, REPLICATED
from harness.waiting import until
from machines import crawling, hung

PAUSE_S = 30
PHASES = ["Releasing", "Fencing", "Assigned", "Connected", "Mounted"]


# Each fault gets the cluster, the database and its node. It repairs the machines, and returns the
# seconds until a commit.


def outage(database, began, new_server=True):
    return database.await_commit(began, new_server).acknowledged - began


def longest_gap(database, began):
    # A fault may hold up most objects, but not the current log. If the pod moves, the old server
    # never answers.
    until(
        "a checkpoint", lambda: database.query("SELECT pg_switch_wal(); CHECKPOINT", timeout_s=20)
    )
    until(
        "PostgreSQL commits steadily",
        lambda: sum(each.began > began for each in database.commits) > 300,
        every_s=0.2,
    )
    times = [began, *(each.acknowledged for each in database.commits if each.acknowledged > began)]
    return max(after - before for before, after in zip(times, times[1:]))


def power_cut(cluster, database, node):
    client = database.clients[node]
    with cluster.cut(node):  # a machine without power does not refuse connections
        began = time.time()
        cluster.power_off(node)
        seconds = outage(database, began)
    cluster.power_on(node)
    until(f"the client of {node} has left the old server", lambda: client.poll() is not None)
    return seconds


def power_cut_of_all(cluster, database, _):
    cluster.power_off(*cluster.nodes)
    began = time.time()
    for node in cluster.nodes:
        cluster.power_on(node)
    return outage(database, began)


def cut(cluster, database, node, **directions):
    with cluster.cut(node, **directions):
        return outage(database, time.time())


def break_link(of_writer, cluster, database, node):
    """Two nodes cannot reach each other, but both reach the third."""
    first, second = random.sample([each for each in cluster.nodes if each != node], 2)
    other, third = (node, second) if of_writer else (second, node)
    # Only the third node is sure to reach the leader.
    with (
        contextlib.closing(cluster.client(third)) as api,
        unittest.mock.patch.object(cluster, "api", api),
        cluster.cut(first, others=[other]),
    ):
        return longest_gap(database, time.time())


def sicken_disk(sickness, role, cluster, database, node):
    """The disk below Ceph and shoald is sick on the writer, on the node that checks the pool, or on
    another one."""
    checker = cluster.api.get(POOL)["status"]["host"]
    victim = {
        "writer": node,
        "checker": checker,
        "other": min(set(cluster.nodes) - {node, checker}),
    }[role]
    healthy = cluster.client(min(set(cluster.nodes) - {victim}))
    with (
        sickness(cluster.folder / "nodes" / victim),
        unittest.mock.patch.object(cluster, "api", healthy),
    ):
        began = time.time()
        until(
            f"the disk of {victim} is not used",
            lambda: cluster.api.get(POOL)["status"]["disks"],
            lambda disks: [each["node"] for each in disks if not each.get("up")] == [victim],
            every_s=0.5,
        )
        seconds = longest_gap(database, began)
        status = until(
            "the status names it",
            lambda: cluster.storage("status"),
            lambda done: f"the disk of {victim}" in done.stdout,
            every_s=1,
        )
        assert status.returncode == 1, status.stdout
        return seconds


def slow_down_all_disks(cluster, database, _):
    with contextlib.ExitStack() as faults:
        for node in cluster.nodes:
            faults.enter_context(crawling(cluster.folder / "nodes" / node, delay_s=0.6))
        for _ in range(PAUSE_S):
            time.sleep(1)
            (taken_out,) = until("the API answers", lambda: [cluster.taken_out()])
            assert not taken_out, f"the disk of {taken_out} was taken out"
    return outage(database, time.time(), new_server=False)


def damage_disk(cluster, database, node):
    """Damages one copy of a file on another volume, and reads the file."""
    claim, text = f"damaged-{time.monotonic_ns()}", f"{random.getrandbits(60):015x}"
    # Five reads must fail, and Ceph reads only the primary copy of each object of 4 MiB. A disk can
    # be the primary for as few as 6 of the 32 placement groups; of 128 objects, it then serves
    # fewer than five once in ten million trials.
    cluster.claim(claim, "768Mi")
    written = cluster.run_on(
        claim, f"yes {text} | head -c 512M > /data/file; sync -f /data; md5sum /data/file"
    )
    until(
        "its cache is gone",
        lambda: "phase" not in cluster.writer_of(cluster.volume_of(claim)),
        every_s=0.5,
    )
    assert cluster.damage(node, f"{text}\n".encode())
    began = time.time()
    assert cluster.run_on(claim, "md5sum /data/file") == written
    until(
        f"the disk of {node} is taken out",
        cluster.taken_out,
        lambda nodes: nodes == [node],
        every_s=0.5,
    )
    seconds = longest_gap(database, began)
    assert f"the disk of {node} has returned damaged data" in cluster.storage("status").stdout
    cluster.api.call("DELETE", f"{CORE}/persistentvolumeclaims/{claim}")
    until(
        "the damaged data is deleted",
        lambda: len(cluster.api.get(REPLICATED)["items"]) == 1,
        every_s=0.5,
    )
    cluster.signal(node, signal.SIGKILL, "ceph-osd")
    return seconds


def pause(cluster, database, node):
    began = time.time()
    cluster.signal(node, signal.SIGSTOP)
    try:
        seconds = outage(database, began)
        time.sleep(max(began + PAUSE_S - time.time(), 0))
    finally:
        cluster.signal(node, signal.SIGCONT)
    return seconds


def lose_shoald(cluster, database, node):
    """The old server still reaches Ceph and its clients, so only the fence stops it."""
    with cluster.without_shoald(node):
        seconds = outage(database, time.time())
        database.await_commit(time.time() + 1)
    return seconds


def kill(program, cluster, database, node):
    assert cluster.signal(node, signal.SIGKILL, program), f"{program} does not run on {node}"
    return outage(database, time.time(), new_server=program == "qemu-nbd")


def kill_while_moving(program, phase, cluster, database, node):
    """Moves the pod. When the writer reaches the phase, kills the program on all nodes."""
    version = cluster.api.get(REPLICATED)["metadata"]["resourceVersion"]
    cluster.patch(f"/api/v1/nodes/{node}", {"spec": {"unschedulable": True}})
    moved = time.time()
    cluster.api.call("DELETE", f"{CORE}/pods")
    next(
        event
        for event in cluster.api.watch(f"{REPLICATED}?watch=1&resourceVersion={version}")
        if event["object"]["status"]["writer"].get("phase") == phase
    )
    for each in cluster.nodes:
        cluster.signal(each, signal.SIGKILL, program)
    seconds = outage(database, moved)
    until(
        f"{node} takes pods",
        lambda: cluster.patch(f"/api/v1/nodes/{node}", {"spec": {"unschedulable": False}}),
    )
    return seconds


DAEMONS = ["shoald", "ceph-mon", "ceph-osd", "qemu-nbd"]
FAILOVERS = {
    "power-cut": power_cut,
    "cut": cut,
    "cut-inbound": functools.partial(cut, outbound=False),
    "cut-outbound": functools.partial(cut, inbound=False),
    "pause": pause,
    "lose-shoald": lose_shoald,
}
OTHERS = {
    "power-cut-of-all": power_cut_of_all,
    "break-own-link": functools.partial(break_link, True),
    "break-other-link": functools.partial(break_link, False),
    **{f"kill-{each}": functools.partial(kill, each) for each in DAEMONS},
    **{
        f"kill-{each}-at-{phase.lower()}": functools.partial(kill_while_moving, each, phase)
        for each in DAEMONS
        for phase in PHASES
    },
}
SICK_DISKS = {
    **{
        f"{sickness.__name__}-disk-of-{role}": functools.partial(sicken_disk, sickness, role)
        for sickness in (hung, crawling)
        for role in ("other", "checker", "writer")
    },
    "all-disks-crawl": slow_down_all_disks,
    "damaged-disk": damage_disk,
}
FAULTS = {**FAILOVERS, **OTHERS, **SICK_DISKS}


def trial(cluster, database, fault):
    database.await_commit(time.time())
    node = database.node()
    seconds = FAULTS[fault](cluster, database, node)
    cluster.wait_until_usable()
    cluster.await_health(timeout_s=900)  # a disk that was often sick returns late
    database.await_commit(time.time())
    until(
        "only the writer has a client",
        lambda: (
            [each for each in cluster.nodes if "qemu-nbd" in cluster.programs(each).values()]
            == [database.node()]
        ),
        every_s=0.3,
    )
    findings = {
        "lost_rows": database.lost_rows(),
        "second_writers": database.second_writers(),
        "pg_amcheck": database.damage(),
        "e2fsck": cluster.check_file_system(database.volume),
    }
    return {
        "fault": fault,
        "node": node,
        "seconds": round(seconds, 1),
        **findings,
        "passed": not any(findings.values()),
    }
