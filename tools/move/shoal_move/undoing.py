"""`shoal import --undo`: stops the new copy, and then starts the old one."""

from collections.abc import Iterator

from . import creation, inventory, plan, selection, stopping
from .clusters import Cluster
from .findings import Surroundings, node_selectors
from .importing import Options, origins_at, step
from .objects import Failure, Key, Object, at, is_down, is_finished, of_kind, text_at
from .terminal import say
from .volumes import remove_own_pods


class Unsafe(Failure):
    """Going back would do harm. --force does not override this."""


def lost_at_source(imported: list[Object], old: list[Object]) -> Iterator[tuple[Object, str]]:
    """Yields the workloads and claims whose original can no longer take over, with the reason."""
    originals = {each.key: each for each in old}
    around = Surroundings({}, nodes=[node for node in of_kind(old, "Node") if not is_down(node)])
    for each in of_kind(imported, "PersistentVolumeClaim", *stopping.STOPPABLE_KINDS):
        original = originals.get(each.key)
        volume = originals.get(
            Key("PersistentVolume", "", text_at(original and original.spec, "volumeName"))
        )
        if not original:
            yield each, "no longer exists"
        elif at(original.body, "status.phase") == "Lost":
            yield each, "has lost its volume"
        elif volume and any(node_selectors(volume, around)):
            yield each, "is on a node that is gone or not ready"


def new_copy(objects: list[Object], old: list[Object]) -> list[Object]:
    """Returns the objects of the target that belong to the application. Upgrades may have added
    some, but a namespace that existed before the import may have other applications."""
    imported = [each for each in objects if plan.ORIGIN_ANNOTATION in each.annotations]
    namespaces = {each.name for each in of_kind(imported, "Namespace")}
    releases = {(each.namespace, each.release) for each in imported if each.release}
    keys = {each.key for each in imported + old}
    return [
        each
        for each in objects
        if each.key in keys
        or each.namespace in namespaces
        or (each.namespace, each.release) in releases
    ]


def stop_new_copy(source: Cluster, target: Cluster, options: Options) -> None:
    origins = origins_at(source, target, options.namespaces)
    old = options.workloads_in(source, successor=target)
    for workload in old.stopped_for_another_cluster():
        raise Unsafe(f"{workload} has not moved to {target.name}; name its cluster with --to")
    state = creation.read_state(target, origins)
    remove_own_pods(target, options.namespaces, options.timeout_s)
    if not state:
        return

    objects = inventory.read(target, options.namespaces).objects
    imported = [each for each in objects if plan.ORIGIN_ANNOTATION in each.annotations]
    imported = [each for each in imported if not each.owners or not each.template]
    for each, reason in lost_at_source(
        imported, inventory.read(source, options.namespaces).objects
    ):
        if not selection.is_skipped(each.key, options.skipped):
            raise Unsafe(
                f"in {source.name}, {each} {reason}, so nothing was stopped. To go back without "
                f"it, add --skip {each}"
            )

    step(f"stopping the application in {target.name}")
    creation.write_state(target, options.namespaces, state._replace(phase="undone"))
    ours = new_copy(objects, old.stopped())
    # Without their servers, these would refuse requests in all namespaces.
    for each in of_kind(objects, *plan.LAST_KINDS):
        if each.annotations.get(plan.ORIGIN_ANNOTATION) in origins.values():
            target.delete(each.key)
    uids = plan.descendants(ours, objects)
    # Going back is urgent, and the Jobs write only to the copy that is given up.
    for job in of_kind(objects, "Job"):
        if job.uid in uids and not is_finished(job):
            target.patch(job, {"spec": {"suspend": True}})
    for pod in of_kind(ours, "Pod"):
        if not pod.owners and not is_finished(pod):
            say(f"  warning: {pod} has no controller, so it keeps running in {target.name}")
    options.workloads_in(target).stop(plan.stoppable(ours, objects), [])


def require_old_copy(source: Cluster, options: Options) -> None:
    """Nothing may be stopped unless something can take its place."""
    workloads = options.workloads_in(source).read()
    if not any(stopping.record_of(each) or stopping.ready_pods(each) for each in workloads):
        remove_own_pods(source, options.namespaces, options.timeout_s)
        raise Failure(
            f"{source.name} has no workload that an import has stopped, so none was stopped now"
        )


def start_old_copy(source: Cluster, options: Options) -> list[Object]:
    """Returns the workloads that were stopped."""
    step(f"starting the application in {source.name}")
    old = options.workloads_in(source)
    started = old.start_again()
    remove_own_pods(source, options.namespaces, options.timeout_s)
    old.await_ready(
        started,
        f"See {source.command('get', 'events', '-A')}. If the old copy cannot run, stop it, and "
        "scale the new one up again, which still has its data.",
    )
    return started
