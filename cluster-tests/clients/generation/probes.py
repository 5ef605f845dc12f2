"""Probes try the values of single fields in dry runs, so they are independent of each other."""

import collections
import json

from generation import values
from generation.steps import (
    AS_PROTOBUF,
    DRY_RUN,
    IN_PROTOBUF,
    MERGE,
    META,
    existing_object,
    path_of,
    removal,
    scenario_of,
    step,
)

COLUMN_DEPTH_MAX = 4  # tables show no field with a longer path
PROBES_MAX = 80  # in one scenario, except to complete the probes of a field


def label(place, value):
    shown = "removed" if value is values.REMOVED else json.dumps(value)[:40]
    return f"{'.'.join(map(str, place.path))} {shown}"


def target_of(resource, in_status):
    """The method, path and headers of a request that writes a whole object, or its status."""
    if in_status:
        return "PATCH", path_of(resource) + "/status", MERGE
    return "POST", resource.collection, {}


def probes_of(place):
    """Yields the steps that try the values of one field."""
    resource, path = place.resource, place.path
    node = values.node_at(resource.root, path)
    tried = values.variants(node, path[-1])
    in_status = path[0] == "status" and "status" in resource.subresources

    def changed(name, value):
        return values.with_value(values.minimal_object(resource, name), resource.root, path, value)

    for index, value in enumerate([*tried, values.REMOVED]):
        if not in_status:
            yield step(
                f"create {label(place, value)}",
                "POST",
                resource.collection,
                changed("${other}", value),
                query=DRY_RUN,
            )
        if resource.is_stored and (in_status or index == 0) and path != ("metadata", "name"):
            patch = {path[0]: changed("${ns}", value).get(path[0])}
            yield step(
                f"patch {label(place, value)}",
                "PATCH",
                path_of(resource) + "/status" * in_status,
                patch,
                headers=MERGE,
                query=DRY_RUN,
            )
    if (
        resource.is_stored
        and len(path) <= COLUMN_DEPTH_MAX
        and path != ("metadata", "generateName")
    ):
        for value in tried[:2]:
            body = changed("${ns}" if in_status else "${other}", value)
            method, where, headers = target_of(resource, in_status)
            yield step(
                f"table {label(place, value)}",
                method,
                where,
                body,
                query=DRY_RUN,
                headers={**headers, "Accept": "application/json" + META + "Table"},
            )
    if not node.fields and not resource.definition and path != ("metadata", "generateName"):
        yield from protobuf_probes(
            place, changed("${ns}" if in_status else "${other}", tried[0]), in_status
        )


def protobuf_probes(place, body, in_status):
    """Asks for the object in protobuf, and sends these bytes back."""
    resource, name = place.resource, ".".join(map(str, place.path))
    method, path, headers = target_of(resource, in_status)
    again = "PUT" if in_status else "POST"
    return [
        step(
            f"encode {name}",
            method,
            path,
            body,
            query=DRY_RUN,
            headers={**headers, **AS_PROTOBUF},
            capture={"encoded": ""},
        ),
        step(
            f"decode {name}",
            again,
            path,
            query=DRY_RUN,
            headers=IN_PROTOBUF,
            body_from={"var": "encoded"},
        ),
    ]


def scenario_of_probes(resource, steps):
    return scenario_of(resource, existing_object(resource) + steps + removal(resource))


def probe_scenarios(places, random):
    """Scenarios that try each field of each type once, in one of the resources that have it."""
    by_field = collections.defaultdict(list)
    for place in places:
        if not place.resource.is_stored and place.path[0] != "spec":
            continue  # of a review, only the question counts
        # The rules for metadata depend on the kind.
        own = place.path == ("metadata", "name") or place.path == ("metadata", "finalizers")
        by_field[place.resource.name if own else place.owner, place.path[-1]].append(place)
    by_resource = collections.defaultdict(list)
    for same in by_field.values():
        (place,) = random.choices(same, [1 / len(one.path) ** 4 for one in same])
        by_resource[place.resource.name].append(place)
    scenarios = []
    for chosen in by_resource.values():
        steps = []
        for place in chosen:
            steps += probes_of(place)
            if len(steps) >= PROBES_MAX or place is chosen[-1]:
                scenarios.append(scenario_of_probes(place.resource, steps))
                steps = []
    random.shuffle(scenarios)
    return scenarios
