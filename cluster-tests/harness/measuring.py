"""The cluster of a benchmark, and the figures that all benchmarks report."""

import os

from harness.local_cluster import LocalCluster


def measured_cluster(name, nodes, programs, runtime="simulated", simulated_nodes=0, flags=()):
    """Returns a cluster that users can inspect by its name while the benchmark runs."""
    return LocalCluster(
        os.path.join(programs, "shoal"),
        name,
        nodes,
        runtime,
        flags,
        ["--simulated-nodes", simulated_nodes, "--shared-disk"],
        private=False,
    )


def median(values):
    ordered = sorted(values)
    return ordered[len(ordered) // 2]


def machine():
    """Describes the machine on which the figures were measured."""
    with open("/proc/cpuinfo", encoding="utf-8") as file:
        model = next(
            (line.partition(":")[2].strip() for line in file if line.startswith("model name")), "?"
        )
    return {
        "cores": os.cpu_count(),
        "model": model,
        "kernel": os.uname().release,
        "load_1m": round(os.getloadavg()[0], 1),
    }
