"""`shoal import`: the order of its steps, and what happens when one of them fails.

The application never runs in both clusters. Until the state "starting" is written to the target,
the source has the valid data, and a failure starts the application there again. From then on, the
target has the valid data, and only --undo goes back.
"""

import contextlib
import dataclasses
import shlex
import time

from . import check, creation, inventory, plan, pods, stopping, summary
from .api import in_parallel
from .clusters import Cluster
from .creation import Creation, State
from .objects import Failure, Json, Object, is_finished, of_kind
from .plan import Plan
from .terminal import agrees, counted, listed, say, show, wait_until_none
from .volumes import Volumes, remove_own_pods
from .workloads import Workloads

ADDRESS_TIMEOUT_S = 10
CLEANUP_TIMEOUT_S = 60


@dataclasses.dataclass
class Options:
    namespaces: list[str]
    storage_classes: dict[str, str]
    skipped: list[str]
    image: str
    timeout_s: float
    yes: bool
    force: bool
    dry_run: bool
    copy_only: bool
    json: bool
    # The flags that name both clusters, for the commands that the user is told.
    cluster_flags: list[str]

    def command(self, *more: str) -> str:
        namespaces = [word for name in self.namespaces for word in ("-n", name)]
        return shlex.join(["shoal", "import", *self.cluster_flags, *namespaces, *more])

    def workloads_in(self, cluster: Cluster) -> Workloads:
        return Workloads(cluster, self.namespaces, self.skipped, self.timeout_s)

    def require_consent(self, question: str, otherwise: str) -> None:
        if not self.yes and not agrees(question):
            raise Failure(otherwise)


def step(text: str) -> None:
    say(f"import: {text}")


def origins_at(source: Cluster, target: Cluster, namespaces: list[str]) -> dict[str, str]:
    """Returns the uid of each namespace at the source."""
    found = inventory.read_namespaces(source, namespaces)
    twin = target.get(found[0].key)
    if twin and twin.uid == found[0].uid:
        raise Failure(f"{source.name} and {target.name} are one cluster; name the target with --to")
    return creation.origins_of(found)


class Import:
    def __init__(self, source: Cluster, target: Cluster, options: Options):
        self._source, self._target, self._options = source, target, options
        self._old = options.workloads_in(source)
        self._new = options.workloads_in(target)
        self._origins = origins_at(source, target, options.namespaces)
        self._at_target = check.read_target(target)

    def _make_plan(self) -> Plan:
        found = inventory.read(self._source, self._options.namespaces)
        is_vital = {"Secret", "ConfigMap", *stopping.STOPPABLE_KINDS} & set(found.unread)
        if is_vital or (found.unread and not self._options.force):
            raise Failure(
                f"cannot read {listed(found.unread, 10)} in {self._source.name}. Use the "
                "credentials of an administrator"
                + ("" if is_vital else ", or go on without these objects with --force")
            )
        options = self._options
        return plan.make_plan(found, self._at_target, options.storage_classes, options.skipped)

    def _present(self, made: Plan) -> tuple[Json, bool]:
        """Shows the plan. Returns it, and whether the application will work."""
        skipped = [key for key, reason in made.left_out.items() if reason == "--skip"]
        report = check.check_inventory(
            made.inventory, made.objects, self._target, made.findings, skipped
        )
        text = summary.plan_text(made, report, self._source.name, self._target.name)
        (say if self._options.json else show)(text)
        return summary.plan_json(made, report), report.works

    def run(self) -> Json:
        """Returns the result, as -o json prints it."""
        state = creation.read_state(self._target, self._origins)
        made = self._make_plan()
        if state:
            return self._resume(made, state)

        shown, works = self._present(made)
        Creation(self._target, made).check_names()
        if not works and not self._options.force:
            raise Failure(
                "the check has found problems, so nothing was changed. Solve them, leave the "
                "objects out with --skip, or accept them with --force"
            )
        if made.unstoppable and not self._options.copy_only:
            raise Failure(
                f"{made.unstoppable[0]} uses a volume, and the import cannot stop it. Run the "
                "import with --copy-only, stop the pod, and then run it again without that flag"
            )
        options = self._options
        volumes = Volumes(self._source, self._target, made, options.image, options.timeout_s)
        volumes.check_permissions()
        self._old.check_permissions(made.workloads)
        if options.dry_run:
            return {"plan": shown}

        options.require_consent("Create the objects and copy the files?", "nothing was changed")
        try:
            final = self._move(made, volumes)
        except BaseException:
            self._recover()
            raise
        if not final:
            say(f"The files are copied. To move the application, run: {options.command()}")
            return {"plan": shown}
        return {"plan": shown} | self._start(final)

    def _move(self, made: Plan, volumes: Volumes) -> Plan | None:
        """Does all that can be undone. Returns the final plan, or None after --copy-only."""
        options = self._options
        step(f"creating the configuration and the claims in {self._target.name}")
        early = Creation(self._target, made)
        early.create_passive()
        early.rehearse()
        step("placing the volumes and pulling the images")
        volumes.prepare(options.force)
        step(f"copying {counted(len(made.volumes), 'volume')} while the application runs")
        volumes.copy_while_running()
        if options.copy_only:
            self._remove_pods(self._source, self._target)
            return None

        options.require_consent(
            f"Stop the application in {self._source.name} now?",
            "the application was not stopped. A later run copies only what has changed",
        )
        step(f"stopping the application. This starts it again: {options.command('--undo')}")
        self._old.stop(made.workloads, made.volumes)
        # The objects may have changed during the first copy.
        final = self._make_plan()
        for before, after in ((made.volumes, final.volumes), (made.workloads, final.workloads)):
            if {each.uid for each in before} != {each.uid for each in after}:
                raise Failure("claims or workloads have come or gone meanwhile; run it again")
        Creation(self._target, final).create_passive()

        step("copying the rest")
        volumes.copy_rest()
        step("verifying the checksums of all files")
        volumes.verify()
        remove_own_pods(self._target, options.namespaces, options.timeout_s)
        self._old.require_stopped(final.workloads, final.volumes)
        return final

    def _remove_pods(self, *clusters: Cluster) -> None:
        for cluster in clusters:
            try:
                remove_own_pods(cluster, self._options.namespaces, CLEANUP_TIMEOUT_S)
            except Failure as failure:
                command = cluster.command("delete", "pods", "-A", "-l", stopping.POD_LABEL)
                say(f"  warning: {failure}. Remove the pods of the import with: {command}")

    def _recover(self) -> None:
        """Runs after a failure or Ctrl-C, while the source still has the valid data."""
        step("cleaning up")
        try:
            # Another run of the import may have started the application at the target meanwhile.
            # If the target does not answer, it has not started anything for this run.
            state = None
            with contextlib.suppress(Failure):
                state = creation.read_state(self._target, self._origins)
            if not state and self._old.start_again():
                say(f"The application has been started again in {self._source.name}.")
        except Failure as failure:
            say(f"  warning: {failure}")
            say(f"If the application is stopped, start it with: {self._options.command('--undo')}")
        self._remove_pods(self._source, self._target)
        say("No data was lost. Repeat the command to go on; it keeps what has been copied.")

    def _resume(self, made: Plan, state: State) -> Json:
        """Goes on with an import whose application may have run at the target."""
        is_stopped = all(map(stopping.is_stopped, made.workloads))
        if state.phase == "undone" or not is_stopped:
            raise Failure(
                f"the application has been started in {self._target.name}, and then again in "
                f"{self._source.name}, so both may have new data. To import it once more, first "
                f"run: {self._target.command('delete', 'namespace', *self._options.namespaces)}"
            )
        if state.phase == "done":
            say("The application has been imported already. Nothing was changed.")
            return self._result(made, state.downtime_s)
        if self._options.dry_run or self._options.copy_only:
            raise Failure(f"only the start is left to do; run: {self._options.command()}")
        return self._start(made)

    def _start(self, made: Plan) -> Json:
        options = self._options
        step(f"starting the application in {self._target.name}")
        try:
            stopped_at = self._old.stopped_at()
            creation.write_state(self._target, State("starting", self._origins))
            Creation(self._target, made).create_active()
            vital = [each.key for each in made.workloads if pods.was_working(each)]
            self._new.await_ready(vital, "`shoal why KIND/NAME` tells the reason.")
            downtime_s = None if stopped_at is None else round(time.time() - stopped_at, 1)
            creation.write_state(self._target, State("done", self._origins, downtime_s))
        except BaseException:
            say(f"All data is in {self._target.name}, and the old copy is stopped.")
            say("To finish the start, repeat the command.")
            say(f"To go back, run: {options.command('--undo')}")
            raise
        finally:
            self._remove_pods(self._source)
        return self._result(made, downtime_s)

    def _result(self, made: Plan, downtime_s: float | None) -> Json:
        originals = list(made.originals.values())
        keys = [each.key for each in of_kind(originals, *summary.EXPOSED_KINDS)]
        records: list[Json] = []

        def pending() -> list[str]:
            at_target = dict(zip(keys, in_parallel(self._target.get, keys)))
            records[:] = summary.dns_records(originals, at_target)
            return [f"{each['host']} has no address" for each in records if not each["to"]]

        with contextlib.suppress(Failure):
            wait_until_none(pending, ADDRESS_TIMEOUT_S, "")
        undo = self._options.command("--undo")
        return {"downtimeSeconds": downtime_s, "dnsRecords": records, "undo": undo}


def stop_new_copy(source: Cluster, target: Cluster, options: Options) -> None:
    origins = origins_at(source, target, options.namespaces)
    state = creation.read_state(target, origins)
    remove_own_pods(target, options.namespaces, options.timeout_s)
    if not state:
        return
    options.require_consent(
        f"Stop the application in {target.name}? What it has written there is not copied back.",
        "nothing was changed",
    )
    step(f"stopping the application in {target.name}")
    creation.write_state(target, state._replace(phase="undone"))
    objects = inventory.read(target, options.namespaces).objects
    imported = [each for each in objects if plan.ORIGIN_ANNOTATION in each.annotations]
    workloads = plan.stoppable(imported, objects)
    # Going back is urgent, and the Jobs write only to the copy that is given up.
    for job in of_kind(objects, "Job"):
        if not is_finished(job):
            target.patch(job, {"spec": {"suspend": True}})
    options.workloads_in(target).stop(workloads, [])


def start_old_copy(source: Cluster, options: Options) -> list[Object]:
    """Returns the workloads that were stopped."""
    step(f"starting the application in {source.name}")
    old = options.workloads_in(source)
    started = old.start_again()
    remove_own_pods(source, options.namespaces, options.timeout_s)
    vital = [each.key for each in started if each.kind != "CronJob"]
    old.await_ready(vital, f"See {source.command('get', 'events', '-A')}")
    return started
