"""`shoal import --undo`: stops the new copy, and then starts the old one."""

from . import creation, inventory, plan, stopping
from .clusters import Cluster
from .importing import Options, origins_at, step
from .objects import Failure, Object, is_finished, of_kind
from .terminal import say
from .volumes import remove_own_pods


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
        raise Failure(f"{workload} has not moved to {target.name}; name its cluster with --to")
    state = creation.read_state(target, origins)
    remove_own_pods(target, options.namespaces, options.timeout_s)
    if not state:
        return

    step(f"stopping the application in {target.name}")
    creation.write_state(target, options.namespaces, state._replace(phase="undone"))
    objects = inventory.read(target, options.namespaces).objects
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
