"""Writes through the disks below Ceph, whose heartbeats do not notice a disk that hangs or crawls.

A process that waits for such a disk cannot be killed. So these steps never write to the node's
folders themselves.
"""

import concurrent.futures
import contextlib
import fcntl
import json
import math
import os
import socket
import statistics
import subprocess
import time

import rados

from shoal_ceph.cluster import Cluster, Json, monitor_address, output_of
from shoal_ceph.daemons import daemon_folder
from shoal_ceph.messages import CephAccess, MonitorDisk, TestDisk, WatchMonitor
from shoal_ceph.system import Failure, kill_lock_holder, opened, wait_for

# These five limits are also in node/replicated/rules/sick_disks.cpp.
SLOW_WRITE_MS = 100
VERY_SLOW_WRITE_MS = 1000
DEADLINE_S = 3
SLOWER_FACTOR = 10
READ_ERRORS_MAX = 4

SMALL_WRITE_BYTES = 64 << 10
LARGE_WRITE_BYTES = 1 << 20
SLOW_S = 0.5  # a monitor's write, or a large write, is slow from this time on
CONFIRM_S = 2 * DEADLINE_S  # a disk that is slow for a shorter time is not reported
WATCH_S = 60  # after this time, shoald starts watch_monitor again
# A monitor's disk must be slow for this time to be reported, and fast to count as recovered.
MONITOR_SETTLE_S = 10
WORKS, SLOW, STOPPED = "", "slow", "stopped"  # the states of MonitorDisk
READ_COUNTERS = {"prefix": "perf dump", "format": "json"}


def write_command(size: int) -> Json:
    """The daemon writes and syncs an object on its own disk, without a copy, and deletes it."""
    return {"prefix": "bench", "count": size, "size": size, "format": "json"}


def read_errors(counters: Json) -> int:
    store = counters["bluestore"]
    count_of_ceph_16 = store.get("bluestore_read_eio", 0)
    return int(store.get("read_eio", count_of_ceph_16))


def seems_slow(seconds: list[float]) -> bool:
    """Returns whether judge_disks() could find a fault in disks with these times."""
    times_ms = [math.ceil(1000 * each) for each in seconds]
    if not times_ms:
        return False
    crawl_ms = max(SLOW_WRITE_MS, SLOWER_FACTOR * min(times_ms))
    return max(times_ms) >= min(crawl_ms, VERY_SLOW_WRITE_MS)


def time_disks(cluster: Cluster, numbers: list[int]) -> dict[int, float]:
    """Returns the median seconds of a write to each disk, at most DEADLINE_S.

    Repeats the writes while a disk seems slow."""

    def time_write(number: int) -> float:
        command = json.dumps(write_command(SMALL_WRITE_BYTES))
        began = time.monotonic()
        code, _, _ = cluster.rados.osd_command(number, command, b"")
        return min(time.monotonic() - began, DEADLINE_S) if code == 0 else DEADLINE_S

    rounds = []
    confirmed_at = time.monotonic() + CONFIRM_S
    with concurrent.futures.ThreadPoolExecutor(len(numbers) or 1) as threads:
        while True:
            rounds.append(list(threads.map(time_write, numbers)))
            medians = [statistics.median_high(times) for times in zip(*rounds)]
            if not seems_slow(medians) or time.monotonic() > confirmed_at:
                return dict(zip(numbers, medians))
            time.sleep(0.1)


def ask_own_daemon(command: Json) -> Json:
    """A disk that is down answers only at its local socket."""
    with socket.socket(socket.AF_UNIX) as admin:
        admin.settimeout(DEADLINE_S)
        admin.connect("data/admin")
        admin.sendall(json.dumps(command).encode() + b"\0")
        with admin.makefile("rb") as answer:
            length = int.from_bytes(answer.read(4), "big")
            return json.loads(answer.read(length))


def time_own_disk(size: int) -> float:
    began = time.monotonic()
    ask_own_daemon(write_command(size))
    return time.monotonic() - began


def test_disk(volumes_dir: str, access: CephAccess, request: TestDisk) -> None:
    """The disk was taken out when half of its small writes took `crawl_ms`.

    Now nine in ten must be faster, so that the disk does not come and go."""
    os.chdir(daemon_folder(volumes_dir, access, "osd"))
    if read_errors(ask_own_daemon(READ_COUNTERS)) > READ_ERRORS_MAX:
        raise Failure("the disk has returned damaged data")

    slow_writes = 0
    for _ in range(request.seconds):
        crawls = 1000 * time_own_disk(SMALL_WRITE_BYTES) >= request.crawl_ms
        if crawls or time_own_disk(LARGE_WRITE_BYTES) >= SLOW_S:
            slow_writes += 1
        if slow_writes > request.seconds // 10:  # a healthy disk has a few
            raise Failure("the disk is slow")
        time.sleep(1)


def try_lock(descriptor: int) -> bool:
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def time_folder() -> float:
    """Returns the seconds of a synced write in the working directory, or DEADLINE_S if it fails.

    The writer inherits a lock, so a disk that hangs holds only one process."""
    with contextlib.suppress(Failure, subprocess.TimeoutExpired), opened(".") as folder:
        wait_for(lambda: try_lock(folder), DEADLINE_S, "the previous write has not ended")
        writer = subprocess.Popen(
            ["dd", "if=/dev/zero", "of=probe", "bs=4096", "count=1", "conv=notrunc,fsync"],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            pass_fds=[folder],
        )
        began = time.monotonic()
        if writer.wait(DEADLINE_S) == 0:
            return time.monotonic() - began
    return DEADLINE_S


def time_monitors(cluster: Cluster, names: list[str], own_name: str) -> list[float]:
    """Returns the seconds in which each of these monitors syncs a write, if it is in the quorum."""

    def read_totals(name: str) -> Json:
        answer = cluster.rados.mon_command(json.dumps(READ_COUNTERS), b"", target=name)
        return json.loads(output_of("perf dump", answer))["rocksdb"]["submit_sync_latency"]

    before = {name: read_totals(name) for name in names}
    cluster.command("config-key set", key="shoal/probe", val=own_name)

    times = []
    for name in cluster.read("quorum_status")["quorum_names"]:
        if name in names:
            after = read_totals(name)
            writes = max(after["avgcount"] - before[name]["avgcount"], 1)
            times.append((after["sum"] - before[name]["sum"]) / writes)
    return times


def time_other_monitors(access: CephAccess, own_name: str) -> float:
    """Returns the seconds in which a majority without this monitor syncs a write, or infinity."""
    others = [monitor for monitor in access.monitors if monitor.name != own_name]
    hosts = ",".join(monitor_address(monitor.address) for monitor in others)
    with contextlib.suppress(Failure, rados.Error):
        cluster = Cluster(access, mon_host_override=hosts)
        try:
            times = time_monitors(cluster, [monitor.name for monitor in others], own_name)
        finally:
            cluster.rados.shutdown()
        if 2 * len(times) > len(access.monitors):
            return max(times)
    return math.inf


def watch_monitor(volumes_dir: str, access: CephAccess, request: WatchMonitor) -> MonitorDisk:
    """Kills a monitor on a sick disk without asking shoald, which may wait for the same disk.

    Such a monitor disturbs elections. It also answers the pings of its clients, which therefore
    stay with it and miss all changes."""
    os.chdir(daemon_folder(volumes_dir, access, "mon"))
    began = last_fast = last_slow = time.monotonic()
    state = request.state
    while time.monotonic() < began + WATCH_S:
        seconds = time_folder()
        now = time.monotonic()
        if seconds < SLOW_S:
            last_fast = now
            if now - last_slow > MONITOR_SETTLE_S:
                state = WORKS
        elif now - last_fast > DEADLINE_S:
            if SLOWER_FACTOR * time_other_monitors(access, request.name) < seconds:
                state = STOPPED
            elif state != WORKS or now - last_fast > MONITOR_SETTLE_S:
                state = SLOW
            last_slow = time.monotonic()

        if state == STOPPED:
            kill_lock_holder("ceph-mon")
        if state != request.state:
            break
        time.sleep(1)
    return MonitorDisk(state=state)
