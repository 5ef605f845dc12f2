"""Writes through the disks below Ceph, because its heartbeats do not notice a disk that hangs or crawls.

A process that waits for such a disk cannot be killed. So these steps never write to the node's folders themselves.
"""

import concurrent.futures
import contextlib
import fcntl
import json
import math
import os
import signal
import socket
import statistics
import subprocess
import time

import rados

from shoal_ceph.cluster import Cluster, monitor_address, output_of
from shoal_ceph.system import Failure, opened, pid_of, wait_for

SLOW_S = 0.5  # a monitor's write, or a large write, is slow from this time on
SMALL_WRITE, LARGE_WRITE = 64 << 10, 1 << 20
# These limits are also in node/replicated/rules/sick_disks.cpp.
SLOW_WRITE_MS, VERY_SLOW_WRITE_MS, DEADLINE_S, SLOWER_FACTOR, READ_ERRORS_MAX = 100, 1000, 3, 10, 4
CONFIRM_S = 2 * DEADLINE_S  # a disk that is slow for a shorter time is not reported
WATCH_S = 60  # after this time, shoald starts watch_monitor again
MONITOR_SETTLE_S = (
    10  # a monitor's disk must be slow for this time to be reported, and fast to count as recovered
)
READ_COUNTERS = {"prefix": "perf dump", "format": "json"}


def write_command(size):
    """The daemon writes and syncs an object on its own disk, without a copy, and deletes it."""
    return {"prefix": "bench", "count": size, "size": size, "format": "json"}


def read_errors(counters):
    store = counters["bluestore"]
    return store.get(
        "read_eio", store.get("bluestore_read_eio")
    )  # the second name is that of Ceph 16


def seems_slow(seconds):
    """Returns whether judge_disks() could find a fault in disks with these times."""
    times = [math.ceil(1000 * each) for each in seconds]
    return any(
        each >= min(max(SLOW_WRITE_MS, SLOWER_FACTOR * min(times)), VERY_SLOW_WRITE_MS)
        for each in times
    )


def time_disks(cluster, numbers):
    """Returns the median seconds of a write to each disk, at most DEADLINE_S. Repeats the writes while a disk seems slow."""

    def time_write(number):
        began = time.monotonic()
        code, _, _ = cluster.rados.osd_command(number, json.dumps(write_command(SMALL_WRITE)), b"")
        return min(time.monotonic() - began, DEADLINE_S) if code == 0 else DEADLINE_S

    rounds, confirmed = [], time.monotonic() + CONFIRM_S
    with concurrent.futures.ThreadPoolExecutor(len(numbers) or 1) as threads:
        while True:
            rounds.append(list(threads.map(time_write, numbers)))
            medians = [statistics.median_high(times) for times in zip(*rounds)]
            if not seems_slow(medians) or time.monotonic() > confirmed:
                return dict(zip(numbers, medians))
            time.sleep(0.1)


def ask_own_daemon(command, timeout_s):
    """A disk that is down answers only at its local socket."""
    with socket.socket(socket.AF_UNIX) as admin:
        admin.settimeout(timeout_s)
        admin.connect("data/admin")
        admin.sendall(json.dumps(command).encode() + b"\0")
        with admin.makefile("rb") as answer:
            return json.loads(answer.read(int.from_bytes(answer.read(4), "big")))


def test_disk(request):
    """Fails unless the disk in `folder` works for `seconds`.

    It was taken out when half of its small writes took `crawl_ms`. Now nine in ten must be faster, so it does not come and go."""

    def time_write(size):
        began = time.monotonic()
        ask_own_daemon(write_command(size), DEADLINE_S)
        return time.monotonic() - began

    os.chdir(request.folder)
    if read_errors(ask_own_daemon(READ_COUNTERS, DEADLINE_S)) > READ_ERRORS_MAX:
        raise Failure("the disk has returned damaged data")
    slow_writes = 0
    for _ in range(request.seconds):
        slow_writes += (
            1000 * time_write(SMALL_WRITE) >= request.crawl_ms or time_write(LARGE_WRITE) >= SLOW_S
        )
        if slow_writes > request.seconds // 10:  # a healthy disk has a few
            raise Failure("the disk is slow")
        time.sleep(1)


def time_folder():
    """Returns the seconds of a synced write in the working directory, or DEADLINE_S if it fails or takes longer.

    The writer inherits a lock, so a disk that hangs holds only one process."""

    def lock(folder):
        with contextlib.suppress(BlockingIOError):
            fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return True

    with contextlib.suppress(Failure, subprocess.TimeoutExpired), opened(".") as folder:
        wait_for(lambda: lock(folder), DEADLINE_S, "the previous write has not ended")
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


def time_other_monitors(request):
    """Returns the seconds in which a majority of the monitors, without this one, syncs a write. Infinite if there is none."""

    def totals(name):
        counters = json.loads(
            output_of(
                "perf dump", cluster.rados.mon_command(json.dumps(READ_COUNTERS), b"", target=name)
            )
        )
        return counters["rocksdb"]["submit_sync_latency"]

    others = {
        each["name"]: monitor_address(each)
        for each in request.monitors
        if each["name"] != request.name
    }
    with contextlib.suppress(Failure, rados.Error):
        cluster = Cluster(request, mon_host_override=",".join(others.values()))
        try:
            before = {name: totals(name) for name in others}
            cluster.command("config-key set", key="shoal/probe", val=request.name)
            after = {
                name: totals(name)
                for name in cluster.read("quorum_status")["quorum_names"]
                if name in others
            }
        finally:
            cluster.rados.shutdown()
        if 2 * len(after) > len(request.monitors):
            return max(
                (each["sum"] - before[name]["sum"])
                / max(each["avgcount"] - before[name]["avgcount"], 1)
                for name, each in after.items()
            )
    return float("inf")


def watch_monitor(request):
    """Watches the disk of the monitor `name` in `folder`. Returns when its `state` changes:

      ""         the disk works
      "slow"     the disk hangs or crawls, but the other monitors are no better, or need this one
      "stopped"  the monitor was killed, and must not be started

    A monitor on such a disk disturbs elections. It also answers the pings of its clients, which therefore stay with it and miss all
    changes. This step kills it without asking shoald, which may wait for the same disk."""
    os.chdir(request.folder)
    began = last_fast = last_slow = time.monotonic()
    state = request.state
    while state == request.state and time.monotonic() < began + WATCH_S:
        seconds, now = time_folder(), time.monotonic()
        if seconds < SLOW_S:
            last_fast = now
            if now - last_slow > MONITOR_SETTLE_S:
                state = ""
        elif now - last_fast > DEADLINE_S:
            if SLOWER_FACTOR * time_other_monitors(request) < seconds:
                state = "stopped"
            elif state or now - last_fast > MONITOR_SETTLE_S:
                state = "slow"
            last_slow = time.monotonic()
        if state == "stopped" and (pid := pid_of("ceph-mon")):
            os.kill(pid, signal.SIGKILL)
        if state == request.state:
            time.sleep(1)
    return {"state": state}
