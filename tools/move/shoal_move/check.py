"""`shoal check`: collects the findings about a set of objects, and reports them by application."""

import collections
import dataclasses

from . import connections, findings, references, selection, trial
from .api import Api, ignoring, in_parallel
from .clusters import temporary_shoald
from .creation import is_idle
from .findings import Finding, Level, Surroundings
from .inventory import Inventory
from .objects import Failure, Json, Key, Object, group_of, is_built_in, of_kind, values_at
from .plan import ORIGIN_ANNOTATION
from .terminal import counted, listed, wrapped

NEVER_CHECKED = [
    "whether the images can be pulled, and exist for the architecture of the nodes",
    "whether the nodes have enough CPU, memory and disk space, and which taints they have",
    "what programs, operators and webhooks do when they run",
    "the address ranges in NetworkPolicies, and host names that do not contain .svc",
]
VERDICTS = {
    Level.NOTE: ("works", "works"),
    Level.CHANGE: ("change", "works after this change"),
    Level.NEEDS: ("needs", "needs something that is missing"),
}


@dataclasses.dataclass
class Application:
    namespace: str
    name: str
    objects: int
    findings: list[Finding]

    @property
    def level(self) -> Level:
        return max((finding.level for finding in self.findings), default=Level.NOTE)


@dataclasses.dataclass
class Report:
    applications: list[Application]
    not_checked: list[str]

    @property
    def works(self) -> bool:
        return all(each.level == Level.NOTE for each in self.applications)

    def to_json(self) -> Json:
        return {
            "works": self.works,
            "applications": [
                {
                    "name": each.name,
                    "namespace": each.namespace,
                    "verdict": VERDICTS[each.level][0],
                    "objects": each.objects,
                    "findings": [
                        {
                            "level": finding.level.name.lower(),
                            "object": str(finding.object),
                            "field": finding.field,
                            "message": finding.message,
                        }
                        for finding in each.findings
                    ],
                }
                for each in self.applications
            ],
            "notChecked": self.not_checked,
        }

    def verdict_lines(self) -> list[str]:
        lines = []
        for each in self.applications:
            name = "/".join(dict.fromkeys(filter(None, [each.namespace, each.name])))
            lines.append(f"{name} ({counted(each.objects, 'object')}): {VERDICTS[each.level][1]}")
            for finding in each.findings:
                lines.append(
                    f"  {finding.level.name.lower():<7}{finding.object} {finding.field}".rstrip()
                )
                lines.append(wrapped(finding.message, 9))
        return lines

    def to_text(self) -> str:
        counts = collections.Counter(each.level for each in self.applications)
        summary = (
            f"Applications: {counts[Level.NOTE]} will work, {counts[Level.CHANGE]} after a change, "
            f"{counts[Level.NEEDS]} with something that is missing."
        )
        not_checked = [wrapped(f"- {text}", 2) for text in self.not_checked]
        return "\n".join([*self.verdict_lines(), "", "Not checked:", *not_checked, "", summary])


def report(objects: list[Object], found: list[Finding], not_checked: list[str]) -> Report:
    """Applications with problems come last, where a terminal still shows them."""
    homes = references.applications(objects)
    sizes = collections.Counter(homes.values())
    by_home = {home: Application(*home, size, []) for home, size in sizes.items()}
    # A mistake that an object makes in several fields is reported once.
    distinct = {(one.object, one.message): one for one in sorted(found, reverse=True)}
    for finding in sorted(distinct.values(), key=lambda one: (-one.level, one)):
        by_home[homes[finding.object]].findings.append(finding)
    ordered = sorted(by_home.values(), key=lambda each: (each.level, each.namespace, each.name))
    return Report(ordered, not_checked)


def read_target(target: Api) -> list[Object]:
    """Returns what the verdicts depend on: the classes, definitions, nodes and addresses."""
    if not any(kind.endswith("shoal.dev") for kind in target.discovery.kinds):
        raise Failure(f"the target {target.name} is not a shoal cluster; choose one with --to")
    kinds = [
        kind
        for kind in (*trial.STORED_KINDS, "ClusterRole", "ClusterRoleBinding", "Node", "Service")
        if kind != "LimitRange"
    ]
    objects = [each for listed in in_parallel(target.list_of, kinds) for each in listed]
    return objects + list(filter(None, [target.get(trial.LOAD_BALANCER_POOL)]))


def examine(
    objects: list[Object],
    around: Surroundings,
    target: Api | None,
    default_namespace: str = "default",
) -> list[Finding]:
    """Gives the objects their namespaces. Adds them to `around`, with what the target has."""
    at_target = around.at_target = read_target(target) if target else trial.new_cluster()
    with temporary_shoald() as api:
        trial.imitate(api, at_target)
        objects[:] = trial.with_namespaces(api, objects, default_namespace)
        found = trial.admit(api, objects)
        built_in = [*api.list_of("ClusterRole"), *api.list_of("Role"), *api.list_of("Service")]
    for each in [*objects, *at_target, *built_in]:
        around.objects.setdefault(each.key, each)

    if target:
        around.nodes = of_kind(at_target, "Node")
        named = {reference.to for each in objects for reference in references.references_of(each)}
        for key in named - around.objects.keys():
            with ignoring(403):
                if existing := target.get(key):
                    around.objects[key] = existing
    around.namespaces = {each.namespace for each in objects}
    rules = findings.RULES + connections.RULES
    return found + [one for each in objects for rule in rules for one in rule(each, around)]


def check_manifests(
    objects: list[Object], skipped: list[str], target: Api | None, namespace: str
) -> Report:
    found = examine(objects, Surroundings({}), target, namespace)
    return report(objects, found, skipped + NEVER_CHECKED + without_target(target))


def without_target(target: Api | None) -> list[str]:
    text = "what you will add to a new cluster, such as classes and labels; name it with --to"
    return [] if target else [text]


def operated_groups(objects: list[Object], namespaces: set[str] | None = None) -> set[str]:
    """Returns the API groups that service accounts, of any or of these namespaces, may write."""
    by_key = {each.key: each for each in objects}
    roles = [
        by_key.get(Key("ClusterRole", "", binding.body["roleRef"]["name"]))
        for binding in of_kind(objects, "ClusterRoleBinding")
        for namespace in values_at(binding.body, "subjects[].namespace")
        if namespaces is None or namespace in namespaces
    ]
    return selection.groups_in_roles(list(filter(None, roles)))


def missing_operators(
    inventory: Inventory, objects: list[Object], at_target: list[Object]
) -> list[Finding]:
    """Finds custom resources whose definition moves, while their operator stays behind."""
    # A custom resource that owns a workload has an operator, too.
    owners = [owner for each in inventory.objects if each.template for owner in each.owners]
    needed = operated_groups(inventory.objects) | {group_of(each["apiVersion"]) for each in owners}

    namespaces = {each.name for each in of_kind(at_target, "Namespace") if not is_idle(each)}
    present = selection.groups_in_roles(objects) | operated_groups(at_target, namespaces)
    # An earlier import may have brought a definition without its operator.
    for definition in of_kind(at_target, "CustomResourceDefinition"):
        if ORIGIN_ANNOTATION not in definition.annotations:
            present.add(definition.spec["group"])

    missing = needed - present - findings.REPLACED_GROUPS.keys()
    advice = "Install it first, or add its namespace."
    return [
        Finding(Level.NEEDS, each.key, "kind", f"It needs the operator of {each.group}. {advice}")
        for each in objects
        if each.group in missing and not is_built_in(each.group)
    ]


def check_inventory(
    inventory: Inventory,
    objects: list[Object],
    target: Api | None,
    more: list[Finding],
    skipped: list[Key],
) -> Report:
    """`objects` are the portable ones of the inventory, and `more` has findings of the caller."""
    keys = {each.key for each in objects}
    around = Surroundings(
        # Controllers will create their objects again at the target.
        objects={
            each.key: each
            for each in inventory.objects
            if each.namespace and each.key not in keys and each.key not in skipped
        },
        unread=inventory.unread,
        is_live=True,
        old_addresses={
            address: service.key
            for service in of_kind(inventory.objects, "Service")
            for address in values_at(service.spec, "clusterIPs[]")
            if service.key != Key("Service", "default", "kubernetes")
        },
    )
    found = examine(objects, around, target)
    found += missing_operators(inventory, objects, around.at_target)

    not_checked = NEVER_CHECKED + without_target(target)
    if inventory.unread:
        not_checked.insert(0, f"what could not be read: {listed(inventory.unread, 30)}")
    if inventory.system_namespaces:
        names = ", ".join(inventory.system_namespaces)
        not_checked.insert(0, f"the system's namespaces {names}; name them with -n")
    not_checked.append("cluster-scoped objects that no application in these namespaces refers to")
    return report(objects, found + more, not_checked)


def check_cluster(inventory: Inventory, target: Api | None) -> Report:
    by_key = {each.key: each for each in inventory.objects}
    chosen = selection.select(inventory, skipped=[]).objects
    objects = [selection.portable(each, by_key) for each in chosen]
    return check_inventory(inventory, objects, target, more=[], skipped=[])
