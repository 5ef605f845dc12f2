"""Scenarios for CustomResourceDefinitions: odd schemas, and changes of a definition in use."""

import dataclasses
import json

from generation import schemas
from generation.resources import custom_resource, places_of
from generation.sequences import Sequence
from generation.steps import (
    DEFINITIONS,
    DRY_RUN,
    MERGE,
    VARIABLES,
    numbered,
    scenario_of,
    step,
    until_served,
)
from recording.scenario import Scenario

REQUESTS = 30  # in one scenario
NAME = "differential/definitions"


def schema_scenario(random):
    """Dry runs of definitions in which the schema of one field has one more keyword."""
    steps = {}
    for _ in range(REQUESTS):
        name = random.choice([*schemas.STRUCTURES, "word", "range"])
        keyword = random.choice(schemas.KEYWORDS)
        field = {key: value for key, value in schemas.FIELDS[name].items() if key != "example"}
        schema = schemas.record(spec={**field, **keyword})
        label = f"create {name} {json.dumps(keyword)}"
        steps[label] = step(
            label,
            "POST",
            DEFINITIONS,
            query=DRY_RUN,
            body=schemas.definition("${ns}", "things", "Cluster", schema),
        )
    return Scenario(NAME, VARIABLES, [], list(steps.values()))


def version_of(fields, random):
    """A definition whose schema has these fields."""
    more = random.choice(
        [{}, {"subresources": {"status": {}}}, {"subresources": schemas.SUBRESOURCES}]
    )
    spec = schemas.record(replicas=schemas.NUMBER, **fields)
    return schemas.definition(
        "${ns}", "things", "Namespaced", schemas.record(spec=spec, status=schemas.STATUS), **more
    )


def loose(schema):
    """Accepts what the schema refuses, so that an old object can be invalid later."""
    kept = (
        "type",
        "properties",
        "items",
        "additionalProperties",
        "example",
        "x-kubernetes-i",
        "x-kubernetes-p",
    )
    return {key: value for key, value in schema.items() if key.startswith(kept)}


def writes(resource, random):
    """Without POST, which kube-apiserver delays for seconds while a definition is new."""
    steps = Sequence(resource, list(places_of(resource)), random).steps(created_by_apply=True)
    return [one for one in steps if one["method"] not in ("POST", "DELETE")]


def change_scenario(types, random):
    """Writes an object, changes the schema of its version, adds another version, and goes on.
    `types` contains the schema of metadata."""
    names = random.sample(sorted(schemas.FIELDS.keys() - {"replicas"}), 3)
    fields = {name: schemas.FIELDS[name] for name in names}
    before = version_of(
        {name: random.choice([loose(one), one]) for name, one in fields.items()}, random
    )
    after = version_of(dict(random.sample(sorted(fields.items()), random.randint(2, 3))), random)
    moves = random.random() < 0.5
    old = {**after["spec"]["versions"][0], "storage": not moves}
    new = {**old, "name": "v2", "storage": moves, "deprecated": random.random() < 0.3}
    first, second = custom_resource(before, types), custom_resource(after, types)
    added = dataclasses.replace(second, api_version=second.api_version[:-1] + "2")
    path = f"{DEFINITIONS}/{before['metadata']['name']}"
    steps = [
        *writes(first, random),
        step("redefine", "PATCH", path, {"spec": {"versions": [old, new]}}, headers=MERGE),
        {**until_served(added), "name": "served again"},
        *writes(random.choice([second, added]), random),
    ]
    made = scenario_of(
        first,
        numbered(steps)
        + [
            step(
                "release",
                "PATCH",
                first.collection + "/${ns}",
                {"metadata": {"finalizers": None}},
                headers=MERGE,
                mode="status",
            ),
            step("undefine", "DELETE", path, mode="setup"),
        ],
    )
    return dataclasses.replace(made, name=NAME)
