"""What an import tells the user before and after its work. Pure."""

import collections
from collections.abc import Iterable

from .check import Report
from .objects import Json, Key, Object, at, of_kind, values_at
from .plan import Plan
from .terminal import counted, listed

# The kinds that have addresses, and the routes that lead host names to a Gateway.
EXPOSED_KINDS = ("Ingress", "Gateway", "Service")
ROUTE_KINDS = ("HTTPRoute", "GRPCRoute")
EXTERNAL_DNS = "external-dns.alpha.kubernetes.io/hostname"


def by_kind(keys: Iterable[Key]) -> dict[str, list[str]]:
    names = collections.defaultdict(list)
    for key in keys:
        names[key.kind].append(key.name)
    return names


def created_keys(plan: Plan) -> list[Key]:
    return [each.key for each in plan.objects if each.key not in plan.reused]


def plan_json(plan: Plan, report: Report) -> Json:
    def entry(key: Key, **more: str) -> Json:
        return {"object": str(key), "namespace": key.namespace, **more}

    return {
        "create": [entry(key) for key in created_keys(plan)],
        "reuse": [entry(key) for key in plan.reused],
        "change": [entry(each.object, change=each.text) for each in plan.changes],
        "copy": [entry(each.key) for each in plan.volumes],
        "stop": [entry(each.key) for each in plan.workloads],
        "leaveOut": [entry(key, reason=reason) for key, reason in plan.left_out.items()],
        "check": report.to_json(),
    }


def plan_text(plan: Plan, report: Report, source: str, target: str) -> str:
    reasons = collections.defaultdict(list)
    for key, reason in plan.left_out.items():
        reasons[reason].append(key)
    sections = {
        f"Create in {target}": [
            f"{kind}: {listed(names)}" for kind, names in by_kind(created_keys(plan)).items()
        ],
        f"Use as they are in {target}": [str(key) for key in plan.reused],
        "Change": [f"{each.object}: {each.text}" for each in plan.changes],
        "Leave out": [
            f"{kind}: {listed(names, 3)} ({reason})"
            for reason, keys in reasons.items()
            for kind, names in by_kind(keys).items()
        ],
        "Copy the files of": [
            f"{each} ({at(each.spec, 'resources.requests.storage')} claimed)"
            for each in plan.volumes
        ],
        f"Stop in {source}": [str(each) for each in plan.workloads],
        "Stop yourself, after a run with --copy-only": [str(each) for each in plan.unstoppable],
        "Check": report.verdict_lines(),
    }
    lines = [f"Plan: move {counted(len(plan.objects), 'object')} from {source} to {target}."]
    for heading, entries in sections.items():
        if entries:
            lines += ["", f"{heading}:", *(f"  {entry}" for entry in entries)]
    return "\n".join(lines) + "\n"


def addresses_of(each: Object | None) -> list[str]:
    paths = ["loadBalancer.ingress[].ip", "loadBalancer.ingress[].hostname", "addresses[].value"]
    return [found for path in paths for found in values_at(each and each.body, f"status.{path}")]


def names_of(each: Object, routes: list[Object]) -> list[str]:
    """Returns the host names that lead to an object. For one without any, returns its own name."""
    if each.kind == "Service":
        if each.spec.get("type") != "LoadBalancer":
            return []
        hosts = [host.strip() for host in each.annotations.get(EXTERNAL_DNS, "").split(",")]
    else:
        hosts = values_at(each.spec, "rules[].host") + values_at(each.spec, "listeners[].hostname")
    for route in routes if each.kind == "Gateway" else []:
        if each.name in values_at(route.spec, "parentRefs[].name"):
            hosts += values_at(route.spec, "hostnames[]")
    return list(dict.fromkeys(filter(None, hosts))) or [str(each)]


def dns_records(originals: list[Object], at_target: dict[Key, Object | None]) -> list[Json]:
    routes = of_kind(originals, *ROUTE_KINDS)
    records = {
        name: {"host": name, "from": addresses_of(each), "to": addresses_of(at_target[each.key])}
        for each in of_kind(originals, *EXPOSED_KINDS)
        for name in names_of(each, routes)
    }
    return list(records.values())


def result_text(result: Json, source: str, target: str) -> str:
    downtime = result["downtimeSeconds"]
    lines = [f"The application runs in {target}, and its workloads are stopped in {source}."]
    if running := result["stillAtSource"]:
        lines.append(f"These pods STILL RUN in {source}; stop them yourself: {listed(running, 20)}")
    if downtime is None:
        lines.append("There was no downtime, because no workload had to be stopped.")
    else:
        lines.append(
            f"Downtime: {downtime:.1f} s, plus the time until clients use the new addresses."
        )
    lines += record_lines(result["dnsRecords"])
    return "\n".join([*lines, "", "To start the old copy again:", f"  {result['undo']}"])


def record_lines(records: list[Json]) -> list[str]:
    lines = ["", "Change these DNS records:"] if records else []
    for record in records:
        old = f" (was {', '.join(record['from'])})" if record["from"] else ""
        new = ", ".join(record["to"]) or "no address yet; `shoal why` tells the reason"
        lines.append(f"  {record['host']} -> {new}{old}")
    return lines
