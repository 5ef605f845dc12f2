"""Further measurements of bench/store: restart time, snapshot transfer, write amplification and
memory per object."""

import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile
import time

from harness.api import Refused, Unsure
from harness.local_cluster import PEER_PORT, inside
from harness.measuring import measured_cluster
from harness.shoald_node import RAFT, Node
from harness.waiting import until

NEVER_TWICE = 10**12  # enough keys that every write creates a new object
WAIT_S = 600
REST_CORES = 0.1  # the servers are idle when they use less CPU than this in total


def wanted(args):
    for flag, question in (
        (args.restart, restart),
        (args.snapshot_mb, snapshot),
        (args.disk, disk),
        (args.memory, memory),
    ):
        if flag:
            return question
    return None


def table(result):
    return "\n".join(f"{key:<32} {value}" for key, value in result.items())


def load_words(cluster, args, *words):
    leader = cluster.leader()
    return [
        *cluster.command("enter"),
        "--",
        os.path.join(args.programs, "shoal-store-load"),
        "shoal",
        "--address",
        f"{leader['address']}:{PEER_PORT}",
        "--node",
        leader["name"],
        "--data-dir",
        cluster.data_dir(leader["name"]),
        *map(str, words),
    ]


def load(cluster, args, *words):
    return json.loads(
        subprocess.run(
            load_words(cluster, args, *words), check=True, stdout=subprocess.PIPE, text=True
        ).stdout
    )


def fill(cluster, args, objects, value_bytes=256):
    """Creates at least `objects` objects, and returns their number."""
    made = 0
    while made < objects:
        seconds = 2 if objects - made < 50_000 else 5
        found = load(
            cluster,
            args,
            "--clients",
            256,
            "--seconds",
            seconds,
            "--keys",
            NEVER_TWICE,
            "--value-bytes",
            value_bytes,
        )
        if not found["total"]:
            raise SystemExit("store: no write was acknowledged")
        made += found["total"]
        print(f"store: {made} of {objects} objects", file=sys.stderr, flush=True)
    return made


def raft_of(cluster, node):
    """Returns the Raft status that a node reports, or None if it does not answer."""
    try:
        return cluster.client(node, timeout_s=2).get(f"{RAFT}/{node}")["status"]
    except (Refused, Unsure):
        return None


def restart(args):
    """Measures the time from killing a follower's shoald until it has applied all earlier entries
    again."""
    with measured_cluster(args.name, 3, args.programs) as cluster:
        objects = fill(cluster, args, args.restart)
        leader = cluster.leader()["name"]
        node = next(each["name"] for each in cluster.nodes.values() if each["name"] != leader)
        before = raft_of(cluster, node)["log"]["applied"]
        began = time.monotonic()
        cluster.shoal("kill", "--process", node)
        answered = None
        while time.monotonic() < began + WAIT_S:
            found = raft_of(cluster, node)
            if found and answered is None:
                answered = time.monotonic() - began
            if found and found["log"]["applied"] >= before:
                return {
                    "objects": objects,
                    "answers_after_s": round(answered, 2),
                    "has_applied_all_after_s": round(time.monotonic() - began, 2),
                }
            time.sleep(0.02)
    raise SystemExit(f"store: {node} was not back within {WAIT_S} s")


def settle(cluster):
    """Waits until the servers are idle, which means that their flushes and compactions are
    finished."""
    for _ in range(60):
        before = sum(each.cpu_s() for each in cluster.servers())
        time.sleep(1)
        if sum(each.cpu_s() for each in cluster.servers()) - before < REST_CORES:
            return


@contextlib.contextmanager
def new_node(cluster, args):
    """Runs a fourth shoald in the network namespace of n3. It joins the cluster."""
    with tempfile.TemporaryDirectory(prefix="bench-store-", dir="/var/lib") as folder:
        node = Node(
            folder, "n4", cluster.nodes["n3"]["address"], os.path.join(args.programs, "shoald")
        )
        with inside(cluster.network("n3")):
            node.start(
                "--advertise",
                node.host,
                "--pod-cidr",
                "10.244.250.0/24",
                "--join",
                f"{cluster.nodes['n1']['address']}:{PEER_PORT}",
                "--token-file",
                os.path.join(cluster.data_dir("n1"), "join-token"),
            )
        try:
            yield
        finally:
            node.end(signal.SIGKILL)


def snapshot(args):
    """Measures how long a new node takes to receive the state, and the latency of writes before and
    meanwhile."""
    value = 16 * 1024
    with measured_cluster(args.name, 3, args.programs) as cluster:
        objects = fill(cluster, args, args.snapshot_mb * 1_000_000 // value, value)
        settle(cluster)
        quiet = load(cluster, args, "--clients", 16, "--seconds", 3)
        goal = raft_of(cluster, cluster.leader()["name"])["log"]["applied"]
        began = time.monotonic()
        with new_node(cluster, args):
            busy = subprocess.Popen(
                load_words(cluster, args, "--clients", 16, "--seconds", 10),
                stdout=subprocess.PIPE,
                text=True,
            )
            took = wait_for(cluster, "n4", goal, began)
            meanwhile = json.loads(busy.communicate()[0])
    return {
        "state_mb": round(objects * value / 1e6),
        "seconds": took,
        "p99_ms_before": quiet["p99_ms"],
        "p99_ms_meanwhile": meanwhile["p99_ms"],
    }


def wait_for(cluster, node, goal, began):
    def statuses():
        return {item["metadata"]["name"]: item["status"] for item in cluster.api.get(RAFT)["items"]}

    until(
        f"{node} has the state",
        statuses,
        lambda seen: seen[node]["log"]["applied"] >= goal,
        WAIT_S,
        0.1,
    )
    return round(time.monotonic() - began, 2)


def disk(args):
    """Measures the bytes that three servers write to the disk for each byte of a value, including
    flushes."""
    with measured_cluster(args.name, 3, args.programs) as cluster:
        before = sum(p.written_bytes() for p in cluster.servers())
        made = load(cluster, args, "--clients", 256, "--seconds", 20)["total"]
        time.sleep(5)
        written = sum(p.written_bytes() for p in cluster.servers()) - before
    return {
        "writes": made,
        "payload_mb": round(made * 256 / 1e6, 1),
        "written_mb_all_three": round(written / 1e6, 1),
        "bytes_per_byte_of_one_replica": round(written / 3 / (made * 256), 2),
    }


def memory(args):
    """Measures the memory that a replica needs for 100,000 objects of 256 bytes."""
    with measured_cluster(args.name, 3, args.programs) as cluster:
        fill(cluster, args, 20_000)  # warm up the buffers whose size does not depend on the data
        time.sleep(3)
        before = [p.resident_mb() for p in cluster.servers()]
        made = fill(cluster, args, 200_000)
        time.sleep(3)
        grown = [p.resident_mb() - was for p, was in zip(cluster.servers(), before)]
    return {
        "objects": made,
        "mb_per_100000_objects": [round(each * 100_000 / made, 1) for each in grown],
        "resident_mb_before": [round(each, 1) for each in before],
    }
