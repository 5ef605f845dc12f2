"""What a user must know before an import, beyond the findings of a check. Pure."""

from collections.abc import Iterator

from . import selection
from .findings import Finding, Level
from .objects import Key, Object, at, claims_of, is_down, is_finished, of_kind, text_at
from .plan import OLD_INGRESS_CLASS, Plan, descendants

# Parts of the names of controllers that usually serve the public, as the built-in Ingress does.
PUBLIC_CONTROLLERS = ("traefik", "nginx", "haproxy", "contour", "envoy", "kong", "cilium", "shoal")
# Parts of the labels and annotations of tools that undo a stop.
RECONCILERS = {
    "fluxcd.io/": "Suspend Flux for it first",
    "argoproj.io/": "Suspend Argo CD for it first",
    "objectset.rio.cattle.io/": "Tell k3s or Fleet to skip its manifest first",
}
FILE_SERVER_DRIVERS = ("nfs.csi.k8s.io", "smb.csi.k8s.io")


def of_object(each: Object) -> Iterator[tuple[Level, str]]:
    if each.kind == "Pod":
        yield (
            Level.NOTE,
            "It has no controller, so it keeps running at the source. Delete it there.",
        )
    if each.kind == "Secret" and each.body.get("type") == selection.SERVICE_ACCOUNT_TOKEN:
        yield Level.NOTE, "It gets a new token. Give that to the clients that have the old one."
    if each.kind == "PersistentVolume":
        yield Level.NOTE, "Its files stay on the NFS server, which must admit the new nodes."
        if each.spec.get("persistentVolumeReclaimPolicy") != "Retain":
            patch = '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
            text = "The old cluster would erase these files when you delete the claim there."
            yield Level.CHANGE, f"{text} First run there: kubectl patch pv {each.name} -p '{patch}'"
    for mark, advice in RECONCILERS.items() if each.template else []:
        if any(mark in key for key in each.labels | each.annotations):
            yield Level.NOTE, f"{advice}. Otherwise, the old copy may be started again."


def of_claim(claim: Object, source: dict[Key, Object]) -> Iterator[tuple[Level, str]]:
    volume = source.get(Key("PersistentVolume", "", text_at(claim.spec, "volumeName")))
    spec = volume.spec if volume else {}
    if "ReadWriteOncePod" in claim.spec["accessModes"]:
        yield Level.NOTE, "Only one pod may use it, so all of it is copied during the downtime."
    if at(spec, "csi.driver") in FILE_SERVER_DRIVERS:
        text = "Its files are on a file server, but would be copied to a new volume."
        yield Level.NEEDS, f"{text} To keep them there, create the claim yourself, and use --skip."
    pods = [pod for pod in of_kind(source.values(), "Pod") if pod.namespace == claim.namespace]
    if "hostPath" in spec and any(
        claim.name in claims_of(pod) and at(pod.spec, "securityContext.fsGroup") for pod in pods
    ):
        yield (
            Level.NOTE,
            "Its pod's fsGroup had no effect on the old volume. On the new one, it makes all files "
            "writable for that group. Remove it if a program, such as sshd, refuses such files.",
        )


def of_route(each: Object, plan: Plan, source: dict[Key, Object]) -> Iterator[tuple[Level, str]]:
    """A class may stand for a private network, a VPN or a tunnel with a login."""
    name = each.spec.get("ingressClassName") or each.annotations.get(OLD_INGRESS_CLASS)
    key = Key(f"{each.kind}Class", "", name or text_at(each.spec, "gatewayClassName"))
    if key not in plan.substitutes:
        return
    old = source.get(key)
    controller = old.spec.get("controller") or old.spec["controllerName"] if old else key.name
    is_default = old and "true" in [
        value for label, value in old.annotations.items() if label.endswith("/is-default-class")
    ]
    is_one_of_several = not is_default and len(of_kind(source.values(), key.kind)) > 1
    is_private = is_one_of_several or "internal" in key.name or "private" in key.name
    if is_private or not any(word in controller for word in PUBLIC_CONTROLLERS):
        yield (
            Level.NEEDS,
            f"Its class {key.name} may be private, but everybody who reaches the new nodes would "
            f"reach it. Install its controller first, or create {key} there with the "
            f"controller shoal.dev/{each.kind.lower()}.",
        )


def of_namespace(name: str, plan: Plan, source: dict[Key, Object]) -> Iterator[tuple[Level, str]]:
    """The risks of objects that do not move."""
    stopping = descendants(plan.workloads, plan.inventory.objects)
    for each in plan.inventory.objects:
        if each.namespace != name:
            continue
        if each.kind == "Pod" and each.uid in stopping and not is_finished(each):
            node = source.get(Key("Node", "", text_at(each.spec, "nodeName")))
            if node and is_down(node):
                text = f"{each} cannot be stopped, because its node is not ready."
                yield Level.NEEDS, f"{text} Start that node, or delete it if it is gone."
        is_hook = "helm.sh/hook" in each.annotations
        if each.kind == "Job" and each.key in plan.left_out and each.release and not is_hook:
            text = f"{each} is not moved, so the next `helm upgrade` runs it again."
            yield Level.NOTE, f"{text} Turn it off in the chart's values if that would harm."


def risks_of(plan: Plan) -> list[Finding]:
    source = {each.key: each for each in plan.inventory.objects}
    originals = plan.originals.values()
    routes = of_kind(originals, "Ingress", "Gateway")
    by_object = [
        *((each, of_object(each)) for each in originals),
        *((each, of_claim(each, source)) for each in plan.volumes),
        *((each, of_route(each, plan, source)) for each in routes),
        *(
            (each, of_namespace(each.name, plan, source))
            for each in of_kind(originals, "Namespace")
        ),
    ]
    return [
        Finding(level, each.key, "", text) for each, risks in by_object for level, text in risks
    ]


def abandoned(definition: Object, resources: list[Object], plan: Plan) -> list[Finding]:
    """`resources` are all of the source with this definition, whose operator moves."""
    others = sorted({each.namespace for each in resources} - {"", *plan.namespaces})
    text = (
        f"Its operator is stopped at the source, where the namespaces {', '.join(others)} still "
        "need it. Move them too, or install the operator in the new cluster instead."
    )
    return [Finding(Level.NEEDS, definition.key, "", text)] if others else []
