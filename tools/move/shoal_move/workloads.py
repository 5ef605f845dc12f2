"""Stops and starts the workloads of some namespaces in one cluster."""

import time

from . import plan, selection, stopping
from .api import FIELD_MANAGER, in_parallel
from .clusters import Cluster
from .objects import Failure, Object, at, is_finished, of_kind, values_at
from .terminal import wait_until_none

RUNNING_KINDS = (*stopping.STOPPABLE_KINDS, "Job", "Pod")


class Workloads:
    """`skipped` has the objects that are neither stopped nor waited for, as KIND/NAME.
    `successor` goes into the records of the workloads."""

    def __init__(
        self,
        cluster: Cluster,
        namespaces: list[str],
        skipped: list[str],
        timeout_s: float,
        successor: str,
    ):
        self._cluster, self._namespaces, self._timeout_s = cluster, namespaces, timeout_s
        self._skipped, self._successor = skipped, successor

    def _skipped_uids(self, objects: list[Object]) -> set[str]:
        roots = [each for each in objects if selection.is_skipped(each.key, self._skipped)]
        return plan.descendants(roots, objects)

    def read(self) -> list[Object]:
        """Returns all workloads, Jobs and pods, as they are now."""
        requests = [(kind, namespace) for kind in RUNNING_KINDS for namespace in self._namespaces]
        lists = in_parallel(lambda request: self._cluster.list_of(*request), requests)
        return [each for listed in lists for each in listed]

    def check_permissions(self, workloads: list[Object]) -> None:
        """Changes nothing."""
        self._patch(workloads, dry_run=True)

    def _patch(self, workloads: list[Object], dry_run: bool = False) -> None:
        # One after another, so that no patch is still on its way when the cleanup begins.
        for each in workloads:
            if not stopping.is_stopped(each):
                patch = stopping.stop_patch(each, time.time(), self._successor)
                self._cluster.patch(each, patch, dry_run=dry_run)

    def _stop(self, workloads: list[Object]) -> None:
        keys = {each.key for each in workloads}
        self._patch([each for each in self.read() if each.key in keys])

    def _still_running(self, workloads: list[Object], volumes: list[Object]) -> list[Object]:
        """Returns the pods of the workloads, and those that use the volumes."""
        objects = self.read()
        keys = {each.key for each in workloads}
        current = [each for each in objects if each.key in keys]
        for each in current:
            if not stopping.is_stopped(each):
                raise Failure(
                    f"{each} has been started again in {self._cluster.name}. Pause the operator, "
                    "autoscaler or GitOps tool that controls it"
                )
        owned = plan.descendants(current, objects) - self._skipped_uids(objects)
        pods = [pod for pod in of_kind(objects, "Pod") if not is_finished(pod)]
        return [pod for pod in pods if pod.uid in owned or plan.users_of(volumes, [pod])]

    def _await_end(self, workloads: list[Object], volumes: list[Object]) -> None:
        wait_until_none(
            lambda: [f"{pod} still runs" for pod in self._still_running(workloads, volumes)],
            self._timeout_s,
            f"Check the pod and its node in {self._cluster.name}.",
        )

    def stop(self, workloads: list[Object], volumes: list[Object]) -> None:
        """Returns when no pod of the workloads runs, and no pod uses one of the volumes. Jobs run
        to their end first."""
        self._stop(of_kind(workloads, "CronJob"))

        def active_jobs() -> list[str]:
            objects = self.read()
            unwanted = self._skipped_uids(objects)
            return [
                f"{job} has not finished"
                for job in of_kind(objects, "Job")
                if not (is_finished(job) or job.spec.get("suspend") or job.uid in unwanted)
            ]

        advice = "Wait longer with --timeout, or ignore it with --skip."
        wait_until_none(active_jobs, self._timeout_s, advice)

        # An operator would start its workloads again, so those come when it has stopped.
        independent = [each for each in workloads if not selection.is_run_by_operator(each)]
        self._stop(independent)
        if len(independent) < len(workloads):
            self._await_end(independent, [])
            self._stop(workloads)
        self._await_end(workloads, volumes)

    def require_stopped(self, workloads: list[Object], volumes: list[Object]) -> None:
        for pod in self._still_running(workloads, volumes):
            raise Failure(f"{pod} runs in {self._cluster.name}, although it was stopped")

    def running_pods(self) -> list[Object]:
        """Apart from the skipped ones, and those of the import."""
        objects = self.read()
        skipped = self._skipped_uids(objects)
        pods = [pod for pod in of_kind(objects, "Pod") if pod.uid not in skipped]
        return [pod for pod in pods if not is_finished(pod) and not stopping.is_ours(pod)]

    def stopped(self) -> list[Object]:
        """Returns the workloads that an import has stopped."""
        return [each for each in self.read() if stopping.record_of(each)]

    def stopped_for_another_cluster(self) -> list[Object]:
        records = [(each, stopping.record_of(each)) for each in self.read()]
        return [
            each
            for each, record in records
            if record and record.successor not in ("", self._successor)
        ]

    def stopped_at(self) -> float | None:
        """Returns when an import has stopped the first workload that serves, in Unix time."""
        records = [stopping.record_of(each) for each in self.read() if each.kind != "CronJob"]
        return min((record.at for record in records if record), default=None)

    def start_again(self) -> list[Object]:
        """Starts all that an import has stopped, and returns it."""

        def start(workload: Object) -> None:
            started = self._cluster.patch(workload, stopping.start_patch(workload))
            # Otherwise, the next server-side apply would conflict with our patches.
            entries = values_at(started.body, "metadata.managedFields[]")
            others = [entry for entry in entries if entry.get("manager") != FIELD_MANAGER]
            self._cluster.patch(workload, {"metadata": {"managedFields": others}})

        stopped = self.stopped()
        in_parallel(start, stopped)
        return stopped

    def await_ready(self, before: list[Object], advice: str) -> None:
        """Waits until each workload has as many ready pods as it had `before`."""

        def pending() -> list[str]:
            current = {each.key: each for each in self.read()}
            return [
                f"{each} is not ready"
                for each in before
                if not has_ready_pods(current.get(each.key), stopping.ready_before(each))
            ]

        wait_until_none(pending, self._timeout_s, advice)


def has_ready_pods(workload: Object | None, count: int) -> bool:
    """The workload may want fewer, as a DaemonSet does in a smaller cluster."""
    if not workload or count == 0:
        return count == 0
    status = workload.body.get("status", {})
    if status.get("observedGeneration", 0) < at(workload.body, "metadata.generation"):
        return False
    wanted = workload.spec.get("replicas", status.get("desiredNumberScheduled"))
    return stopping.ready_pods(workload) >= min(count, int(wanted))
