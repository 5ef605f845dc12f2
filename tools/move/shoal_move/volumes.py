"""Runs the pods of an import in both clusters, and copies the claims between them."""

import collections
import concurrent.futures
import functools
import time
from typing import NamedTuple

from . import pods, rsync, stopping
from .api import Api, Refused, ignoring, in_parallel
from .clusters import Cluster
from .objects import Failure, Key, Object, text_at
from .plan import Plan, users_of
from .terminal import PROGRESS_S, say, size_text, wait_until_none

PARALLEL_COPIES = 4
# A pod may be unschedulable for a moment, and a registry may fail once.
ERROR_PATIENCE_S = 20
# The copy of a running application is repeated while a round takes longer than this, so that
# little is left for the downtime.
LONG_ROUND_S = 15
ROUNDS_MAX = 3


class Route(NamedTuple):
    claim: Key
    source: rsync.Place
    target: rsync.Place


def pods_in(cluster: Api, namespaces: list[str]) -> list[Object]:
    return [pod for namespace in namespaces for pod in cluster.list_of("Pod", namespace)]


def remove_own_pods(cluster: Api, namespaces: list[str], timeout_s: float) -> None:
    """Waits until they are gone, because they hold volumes and the resources of nodes."""

    def own() -> list[Object]:
        return list(filter(stopping.is_ours, pods_in(cluster, namespaces)))

    in_parallel(cluster.delete, [pod.key for pod in own()])
    advice = f"Check the node of the pod in {cluster.name}."
    wait_until_none(lambda: [f"{pod} still exists" for pod in own()], timeout_s, advice)


def create_pod(cluster: Cluster, pod: Object, dry_run: bool = False) -> None:
    try:
        cluster.create(pod, dry_run)
    except Refused as refusal:
        # It is left from an earlier run, or from a request that was repeated.
        if refusal.code == 409:
            return
        if refusal.code != 403:
            raise
        advice = "The import needs this pod. Check your permissions, and the namespace's quotas"
        # Kubernetes marks these refusals only in their text.
        if "PodSecurity" in text_at(refusal.status, "message"):
            label = "pod-security.kubernetes.io/enforce=baseline"
            relax = cluster.command("label", "--overwrite", "namespace", pod.namespace, label)
            advice = f"The import needs a pod that runs as root. Until it is done, run: {relax}"
        raise Failure(f"{refusal}. {advice}") from None


def is_exclusive(claim: Object) -> bool:
    return "ReadWriteOncePod" in claim.spec["accessModes"]


class Volumes:
    """Call prepare(), copy_while_running(), and copy_rest() when the source has stopped."""

    def __init__(self, source: Cluster, target: Cluster, plan: Plan, image: str, timeout_s: float):
        self._source, self._target, self._plan, self._timeout_s = source, target, plan, timeout_s
        self._readers = {claim.key: pods.reader(plan, claim, image) for claim in plan.volumes}
        self._stand_ins = pods.stand_ins(plan, image)
        self._receivers = {
            Key("PersistentVolumeClaim", each.pod.namespace, name): each.pod.key
            for each in self._stand_ins
            for name in each.claims
        }
        self._routes: list[Route] = []

    def check_permissions(self) -> None:
        """Changes nothing."""
        for pod in {each.namespace: each for each in self._readers.values()}.values():
            create_pod(self._source, pod, dry_run=True)

    def _await_pods(self, cluster: Cluster, wanted: list[pods.StandIn], force: bool) -> None:
        failing_since: dict[Key, float] = {}
        wanted = list(wanted)

        start = time.monotonic()

        @functools.cache
        def events(namespace: str, period: int) -> list[Object]:
            """Reads them once in each period, and not in the first."""
            with ignoring(403):
                return cluster.list_of("Event", namespace) if period else []
            return []

        def pending() -> list[str]:
            current = {pod.key: pod for pod in pods_in(cluster, self._plan.namespaces)}
            missing = []
            for each in list(wanted):
                obstacle = pods.obstacle_of(current.get(each.pod.key))
                if not obstacle:
                    continue
                text = f"in {cluster.name}, the pod for {each.purpose} {obstacle.text}"
                if not obstacle.is_error:
                    period = int((time.monotonic() - start) / PROGRESS_S)
                    text += pods.trouble_with_volumes(
                        current[each.pod.key], events(each.pod.namespace, period)
                    )
                missing.append(text)
                if not obstacle.is_error:
                    failing_since.pop(each.pod.key, None)
                    continue
                since = failing_since.setdefault(each.pod.key, time.monotonic())
                is_dispensable = obstacle.is_about_image or not each.claims
                if is_dispensable and (force or not each.is_vital):
                    say(f"  warning: {text}")
                    wanted.remove(each)
                elif time.monotonic() - since > ERROR_PATIENCE_S:
                    raise Failure(text)
            return missing

        wait_until_none(pending, self._timeout_s, f"See {cluster.command('get', 'events', '-A')}")

    def _connect(self, claims: list[Object]) -> list[Route]:
        readers = [
            pods.StandIn(self._readers[claim.key], claim.key, [claim.name], is_vital=True)
            for claim in claims
        ]
        in_parallel(lambda each: create_pod(self._source, each.pod), readers)
        self._await_pods(self._source, readers, force=False)

        routes = [
            Route(
                claim.key,
                rsync.Place(self._source, self._readers[claim.key].key, f"/volumes/{claim.name}"),
                rsync.Place(self._target, self._receivers[claim.key], f"/volumes/{claim.name}"),
            )
            for claim in claims
        ]
        in_parallel(lambda route: rsync.equip(route.source, self._timeout_s), routes)
        self._check_space(routes)
        self._routes += routes
        return routes

    def _check_space(self, routes: list[Route]) -> None:
        """Volumes of the class local-path share the file system of their node."""

        def used_bytes(place: rsync.Place) -> int:
            # du complains about files that vanish.
            return 1024 * int(place.run('du -sk "$1" || true', self._timeout_s).split()[0])

        def measure(route: Route) -> tuple[str, int, int]:
            device, _, _, free_kb, *_ = (
                route.target.run('df -Pk "$1"', self._timeout_s).splitlines()[-1].split()
            )
            pod = self._target.get(route.target.pod)
            disk = f"{device} of the node {pod.spec.get('nodeName') if pod else ''}"
            return disk, 1024 * int(free_kb), used_bytes(route.source) - used_bytes(route.target)

        needed: collections.Counter[str] = collections.Counter()
        for route, (disk, free_bytes, more_bytes) in zip(routes, in_parallel(measure, routes)):
            needed[disk] += more_bytes
            if needed[disk] > free_bytes:
                raise Failure(
                    f"the target is too full for {route.claim}: {disk} has {size_text(free_bytes)} "
                    f"of free space, and needs {size_text(needed[disk])}. Free some space, or "
                    "enlarge the claim there"
                )
        if routes:
            say(f"  {size_text(max(sum(needed.values()), 0))} to copy")

    def prepare(self, force: bool) -> None:
        """With `force`, only the pods that receive files must start."""
        for cluster in (self._source, self._target):
            remove_own_pods(cluster, self._plan.namespaces, self._timeout_s)
        for each in self._stand_ins:
            create_pod(self._target, each.pod)
        self._await_pods(self._target, self._stand_ins, force)
        places = [rsync.Place(self._target, pod, "/") for pod in set(self._receivers.values())]
        in_parallel(lambda place: rsync.equip(place, self._timeout_s), places)
        self._connect([claim for claim in self._plan.volumes if not is_exclusive(claim)])

    def _copy(self, routes: list[Route], flags: list[str]) -> list[rsync.Outcome]:
        """Returns when the files are on the target's disk."""
        # rsync would overwrite what such a pod has written.
        for pod in users_of(self._plan.volumes, pods_in(self._target, self._plan.namespaces)):
            raise Failure(f"{pod} already uses a claim in {self._target.name}; stop it first")

        transfers = [
            rsync.Transfer(each.source, each.target, flags, self._timeout_s) for each in routes
        ]

        def copy(index: int) -> rsync.Outcome:
            try:
                outcome = transfers[index].run()
            except Failure as failure:
                raise Failure(f"cannot copy {routes[index].claim}: {failure}") from None
            if outcome.changes:
                routes[index].target.run('sync -f "$1" || sync', self._timeout_s)
            return outcome

        start = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(1) as background:
            try:
                all_done = background.submit(in_parallel, copy, range(len(routes)), PARALLEL_COPIES)
                while not concurrent.futures.wait([all_done], PROGRESS_S).done:
                    moved = sum(each.moved_bytes for each in transfers)
                    say(f"  {size_text(moved)} in {time.monotonic() - start:.0f} s")
                return all_done.result()
            finally:
                for each in transfers:
                    each.cancel()

    @staticmethod
    def _require_complete(routes: list[Route], outcomes: list[rsync.Outcome]) -> None:
        for route, outcome in zip(routes, outcomes):
            if outcome.incomplete:
                raise Failure(f"cannot copy all of {route.claim}: {outcome.incomplete}")

    def copy_while_running(self) -> None:
        """Files may change and vanish meanwhile, so an incomplete round is no error."""
        for round_ in range(ROUNDS_MAX):
            if round_ > 0:
                say("  again, for what has changed meanwhile")
            start = time.monotonic()
            self._copy(self._routes, ["--inplace"])
            if time.monotonic() - start < LONG_ROUND_S:
                return

    def copy_rest(self) -> None:
        self._connect([claim for claim in self._plan.volumes if is_exclusive(claim)])
        self._require_complete(self._routes, self._copy(self._routes, ["--inplace"]))

    def verify(self) -> None:
        """Compares the checksums of all files, and repairs those that have changed without a new
        size or time. Succeeds only after a round without any difference."""
        routes = self._routes
        for _ in range(ROUNDS_MAX):
            outcomes = self._copy(routes, ["--checksum"])
            self._require_complete(routes, outcomes)
            routes = [route for route, outcome in zip(routes, outcomes) if outcome.changes]
            if not routes:
                return
        raise Failure(
            f"the copy of {routes[0].claim} keeps differing; find what still writes to it"
        )
