"""`shoal import`: the order of its steps, and what happens when one of them fails.

The application never runs in both clusters. Until the state "starting" is written to the target,
the source has the valid data, and a failure starts the application there again. From then on, the
target has the valid data, and only --undo goes back.
"""

import collections
import contextlib
import dataclasses
import shlex
import time

from . import check, creation, inventory, plan, risks, selection, stopping, summary
from .api import in_parallel
from .clusters import Cluster
from .creation import Creation, State
from .objects import Failure, Json, Key, Object, at, defined_kind, is_built_in, of_kind
from .plan import Plan
from .terminal import agrees, counted, listed, say, show, wait_until_none
from .volumes import Volumes, remove_own_pods
from .workloads import Workloads

DEFAULT_IMAGE = "busybox:1"
ADDRESS_TIMEOUT_S = 10
CLEANUP_TIMEOUT_S = 60
WHY_NOT_READY = "`shoal why KIND/NAME` tells the reason."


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

    def _command(self, flags: list[str]) -> str:
        namespaces = [word for name in self.namespaces for word in ("-n", name)]
        return shlex.join(["shoal", "import", *self.cluster_flags, *namespaces, *flags])

    def undo_command(self) -> str:
        return self._command(["--undo"])

    def move_command(self) -> str:
        return self._command(
            [f"--skip={name}" for name in self.skipped]
            + [f"--storage-class={old}={new}" for old, new in self.storage_classes.items()]
            + ([f"--image={self.image}"] if self.image != DEFAULT_IMAGE else [])
            + (["--force"] if self.force else [])
        )

    def workloads_in(self, cluster: Cluster, successor: Cluster | None = None) -> Workloads:
        system = successor.get(Key("Namespace", "", "kube-system")) if successor else None
        return Workloads(
            cluster, self.namespaces, self.skipped, self.timeout_s, system.uid if system else ""
        )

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
        self._old = options.workloads_in(source, successor=target)
        self._new = options.workloads_in(target)
        self._origins = origins_at(source, target, options.namespaces)
        self._at_target = check.read_target(target)

    def _make_plan(self) -> Plan:
        found = inventory.read(self._source, self._options.namespaces)
        is_vital = {"Secret", "ConfigMap", *stopping.STOPPABLE_KINDS} & set(found.unread)
        if is_vital or (found.unread and not self._options.force):
            raise Failure(
                f"cannot read {listed(found.unread, 10)} in {self._source.name}. Use the "
                "credentials of an administrator, and check `kubectl get apiservices`"
                + ("" if is_vital else "; or go on without these objects with --force")
            )
        options = self._options
        return plan.make_plan(found, self._at_target, options.storage_classes, options.skipped)

    def _present(self, made: Plan) -> tuple[Json, bool]:
        """Shows the plan. Returns it, and whether the application will work."""
        skipped = [key for key, reason in made.left_out.items() if reason == "--skip"]
        found = risks.risks_of(made)
        operated = selection.groups_in_roles(of_kind(made.objects, "ClusterRole"))
        for each in of_kind(made.objects, "CustomResourceDefinition"):
            if each.spec["group"] in operated:
                resources = self._source.list_of(defined_kind(each))
                found += risks.abandoned(each, resources, made)
        report = check.check_inventory(made.inventory, made.objects, self._target, found, skipped)
        text = summary.plan_text(made, report, self._source.name, self._target.name)
        (say if self._options.json else show)(text)
        return summary.plan_json(made, report), report.works

    def run(self) -> Json:
        """Returns the result, as -o json prints it."""
        state = creation.read_state(self._target, self._origins)
        for workload in self._old.stopped_for_another_cluster():
            raise Failure(
                f"{workload} has moved to another cluster than {self._target.name}, which may have "
                "newer data. Import it from there, or first use --undo with that cluster as --to"
            )
        if state and state.phase != "undone":
            return self._resume(state)
        made = self._make_plan()
        for name in self._options.skipped:
            if not any(selection.is_skipped(each.key, [name]) for each in made.inventory.objects):
                raise Failure(
                    f"the source has no {name}; give --skip a value such as Deployment/web"
                )
        if state:
            self._require_no_remains(made)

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
                "import with --copy-only, stop the pod, and then run it again without that flag. A "
                "pod that you delete is not moved, so save its manifest if it has no controller"
            )
        options = self._options
        volumes = Volumes(self._source, self._target, made, options.image, options.timeout_s)
        volumes.check_permissions()
        self._old.check_permissions(made.workloads)
        if options.dry_run:
            return {"plan": shown}

        options.require_consent("Create the objects and copy the files?", "nothing was changed")
        try:
            final = self._move(made, volumes, was_undone=bool(state))
        except BaseException:
            self._recover()
            raise
        if not final:
            say(f"The files are copied. To move the application, run: {options.move_command()}")
            return {"plan": shown}
        return {"plan": shown} | self._start(final)

    def _move(self, made: Plan, volumes: Volumes, was_undone: bool) -> Plan | None:
        """Does all that can be undone. Returns the final plan, or None after --copy-only."""
        options = self._options
        step(f"creating the configuration and the claims in {self._target.name}")
        if was_undone:
            creation.write_state(self._target, options.namespaces, None)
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
        step(f"stopping the application. This starts it again: {options.undo_command()}")
        self._old.stop(made.workloads, made.bound_claims)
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
        self._old.require_stopped(final.workloads, final.bound_claims)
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
            say(f"If the application is stopped, start it with: {self._options.undo_command()}")
        self._remove_pods(self._source, self._target)
        say("No data was lost. Repeat the command to go on; it keeps what has been copied.")

    def _require_no_remains(self, made: Plan) -> None:
        existing = creation.origins_of(self._at_target).keys() & made.namespaces
        present = inventory.read(self._target, sorted(existing)).objects
        remains, commands = collections.defaultdict(list), []
        for each in plan.remains(made, present):
            namespace = each.namespace or made.namespaces[0]
            remains[namespace].append(str(each))
            # The operator that would remove the finalizers may have been stopped.
            if at(each.body, "metadata.finalizers") and not is_built_in(each.group):
                patch = '--patch={"metadata":{"finalizers":null}}'
                commands.append(
                    self._target.command("patch", "-n", namespace, str(each), "--type=merge", patch)
                )
        commands += [self._target.command("delete", "-n", name, *remains[name]) for name in remains]
        if commands:
            raise Failure(
                f"an earlier import was undone, and {self._target.name} still has its copy. To "
                "import again, first delete that copy. This erases all that the application has "
                "written there:\n  " + "\n  ".join(commands)
            )

    def _resume(self, state: State) -> Json:
        """Goes on with an import whose application may have run at the target."""
        options = self._options
        options.skipped, options.storage_classes = state.skipped, state.storage_classes
        self._old = options.workloads_in(self._source, successor=self._target)
        self._new = options.workloads_in(self._target)
        made = self._make_plan()
        if running := [str(each) for each in made.workloads if not stopping.is_stopped(each)]:
            raise Failure(
                f"the application has moved to {self._target.name}, but {self._source.name} runs "
                f"{listed(running)}. Stop that, or go back with: {options.undo_command()}"
            )
        if state.phase == "done":
            say("The application has been imported already. Nothing was changed.")
            self._new.await_ready(made.workloads, WHY_NOT_READY)
            return self._result(made, state.downtime_s, self._old.running_pods())
        if options.dry_run or options.copy_only:
            raise Failure(f"only the start is left to do; run: {options.move_command()}")
        return self._start(made)

    def _start(self, made: Plan) -> Json:
        options = self._options
        step(f"starting the application in {self._target.name}")
        state = State("starting", self._origins, options.skipped, options.storage_classes)
        try:
            # From here on, the import does not depend on the source.
            stopped_at, left_running = self._old.stopped_at(), self._old.running_pods()
            creation.write_state(self._target, options.namespaces, state)
            Creation(self._target, made).create_active()
            try:
                self._new.await_ready(made.workloads, WHY_NOT_READY)
            except Failure:
                # The rest of the application may serve.
                say("\n".join(summary.record_lines(self._dns_records(made))))
                raise
            downtime_s = None if stopped_at is None else round(time.time() - stopped_at, 1)
            state = state._replace(phase="done", downtime_s=downtime_s)
            creation.write_state(self._target, options.namespaces, state)
        except BaseException:
            say(f"All data is in {self._target.name}, and the old copy is stopped.")
            say("To finish the start, repeat the command.")
            say(f"To go back, run: {options.undo_command()}")
            raise
        finally:
            self._remove_pods(self._source)
        return self._result(made, downtime_s, left_running)

    def _dns_records(self, made: Plan) -> list[Json]:
        originals = list(made.originals.values())
        keys = [each.key for each in of_kind(originals, *summary.EXPOSED_KINDS)]
        records: list[Json] = []

        def pending() -> list[str]:
            at_target = dict(zip(keys, in_parallel(self._target.get, keys)))
            records[:] = summary.dns_records(originals, at_target)
            return [f"{each['host']} has no address" for each in records if not each["to"]]

        with contextlib.suppress(Failure):
            wait_until_none(pending, ADDRESS_TIMEOUT_S, "")
        return records

    def _result(self, made: Plan, downtime_s: float | None, left_running: list[Object]) -> Json:
        return {
            "downtimeSeconds": downtime_s,
            "dnsRecords": self._dns_records(made),
            "stillAtSource": list(map(str, left_running)),
            "undo": self._options.undo_command(),
        }
