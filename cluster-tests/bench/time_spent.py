"""Shows where a node has spent its time: in the stages of a write, and on each kind of thread."""

import collections
import glob
import math
import re

# In the order in which a write passes them. Some contain others.
STAGES = {
    "wait for seats": "apiserver_flowcontrol_request_wait_duration_seconds",
    "wait for a request actor": "shoal_request_queue_duration_seconds",
    "step of a request": "shoal_request_step_duration_seconds",
    "proposal": "shoal_proposal_duration_seconds",
    "  save in the log": "shoal_raft_save_duration_seconds",
    "  apply": "shoal_raft_apply_duration_seconds",
    "wait for a thread of the disk": "shoal_executor_queue_duration_seconds",
    "job of the disk": "shoal_executor_work_duration_seconds",
}
SAMPLE = re.compile(r"^(\w+)_(bucket|sum)(?:\{(.*)\})? (\S+)$", re.MULTILINE)
LABEL = re.compile(r'(\w+)="([^"]*)"')


def histograms(metrics):
    """Returns the sum and the buckets of each stage. Stages with several queues or threads have a
    row for each."""
    names, found = {metric: stage for stage, metric in STAGES.items()}, collections.Counter()
    for metric, part, text, value in SAMPLE.findall(metrics):
        if metric in names:
            labels = dict(LABEL.findall(text))
            found[
                names[metric],
                labels.get("executor") or labels.get("size", ""),
                float(labels["le"]) if part == "bucket" else "sum",
            ] += float(value)
    return found


def threads(pid):
    """Returns how many ns the threads of each name have run, and have waited for a core."""
    found = collections.Counter()
    for task in glob.glob(f"/proc/{pid}/task/*"):
        try:
            with (
                open(f"{task}/comm", encoding="utf-8") as name,
                open(f"{task}/schedstat", encoding="ascii") as times,
            ):
                kind, (ran, waited, turns) = name.read().strip(), map(int, times.read().split())
        except OSError:  # the thread has ended
            continue
        found.update({(kind, "ran"): ran, (kind, "waited"): waited, (kind, "turns"): turns})
    return found


class TimeSpent:
    """Measures from its creation until result() is called."""

    def __init__(self, api, pid):
        self.api, self.pid = api, pid
        self.histograms, self.threads = histograms(api.get("/metrics")), threads(pid)

    def result(self):
        times = threads(self.pid) - self.threads
        self.api.close()  # the server may have closed the idle connection
        samples = histograms(self.api.get("/metrics")) - self.histograms
        stages = {}
        for stage in STAGES:
            for part in sorted(
                {part for name, part, bound in samples if (name, bound) == (stage, math.inf)}
            ):
                count = samples[stage, part, math.inf]
                p99 = min(
                    bound
                    for (*row, bound), below in samples.items()
                    if row == [stage, part] and bound != "sum" and below >= 0.99 * count
                )
                stages[f"{stage} ({part})" if part else stage] = {
                    "count": int(count),
                    "mean_ms": round(1000 * samples[stage, part, "sum"] / count, 1),
                    "p99_below_ms": 1000 * p99 if p99 < math.inf else None,
                }
        busy = [kind for (kind, what), ns in times.most_common() if what == "ran" and ns >= 50e6]
        return {
            "stages": stages,
            "threads": {
                kind: {
                    "cpu_s": round(times[kind, "ran"] / 1e9, 2),
                    "waited_for_core_s": round(times[kind, "waited"] / 1e9, 2),
                    "turns": times[kind, "turns"],
                }
                for kind in busy
            },
        }


def lines(result):
    yield f"{'STAGE, FOR ALL USERS':<44} {'COUNT':>8} {'MEAN':>10} {'P99 BELOW':>10}"
    for name, each in result["stages"].items():
        p99 = math.inf if each["p99_below_ms"] is None else each["p99_below_ms"]
        yield f"{name:<44} {each['count']:>8} {each['mean_ms']:>7} ms {p99:>7g} ms"
    yield f"{'THREADS':<44} {'TURNS':>8} {'CPU':>10} {'WAITED FOR A CORE':>18}"
    for name, each in result["threads"].items():
        yield (
            f"{name:<44} {each['turns']:>8} {each['cpu_s']:>8} s {each['waited_for_core_s']:>16} s"
        )
