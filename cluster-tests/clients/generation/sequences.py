"""A sequence changes one object with requests of all types, and then watches its history."""

import copy

from generation import subresources, values
from generation.resources import ITEM
from generation.steps import (
    APPLY,
    AS_PROTOBUF,
    DRY_RUN,
    IN_PROTOBUF,
    JSON_PATCH,
    MERGE,
    META,
    STRATEGIC,
    YAML,
    name_of,
    numbered,
    path_of,
    removal,
    scenario_of,
    step,
)
from recording import protobuf

SEQUENCE_LENGTH = 16
METADATA = ("labels", "annotations", "finalizers", "ownerReferences")
OPTIONS = [
    {},
    {},
    {"fieldManager": "one"},
    {"fieldManager": "two"},
    DRY_RUN,
    {"fieldValidation": "Strict"},
]
DELETE_OPTIONS = [
    None,
    None,
    {"propagationPolicy": "Background"},
    {"gracePeriodSeconds": 0},
    {"gracePeriodSeconds": 5},
    {"propagationPolicy": "Foreground"},
    {"propagationPolicy": "Orphan"},
    {"orphanDependents": False},
    {"dryRun": ["All"]},
    {"preconditions": {"uid": "other"}},
]


def pointer_to(path):
    return "".join("/" + str(key).replace("/", "~1") for key in path)


class Sequence:
    """The requests for one object. Each public method returns the steps of one operation."""

    def __init__(self, resource, places, random):
        self.resource, self.random, self.path = resource, random, path_of(resource)
        self.minimal = values.minimal_object(resource, "${ns}")
        usable = [
            place.path
            for place in places
            if place.path[0] != "metadata" or len(place.path) == 2 and place.path[1] in METADATA
        ]
        merged = [path for path in usable if values.is_merged(self._node(path))]
        # Few fields, so that several managers write the same ones.
        self.fields = self._some(usable, 4) + self._some(merged, 2)

    def _some(self, paths, count):
        weights = [1 / len(path) ** 3 / (4 if path[0] == "metadata" else 1) for path in paths]
        return self.random.choices(paths, weights, k=count) if paths else []

    def _node(self, path):
        return values.node_at(self.resource.root, path)

    def _value(self, path):
        node = self._node(path)
        if values.is_merged(node):
            items = values.distinct_items(node, path[-1], 3)
            return self.random.sample(items, self.random.choice([0, 1, 1, 2, 2, 3]))
        tried = values.variants(node, path[-1])
        return self.random.choice([tried[0]] * 5 + [values.numbered(tried[0], 1)] * 2 + tried[1:3])

    def _with(self, made, path, value):
        return values.with_value(made, self.resource.root, path, value)

    def _object(self):
        made = self.minimal
        for path in self.random.sample(self.fields, self.random.randint(1, 2)):
            made = self._with(made, path, self._value(path))
        return made

    def _target(self, top_fields):
        chance = 0.7 if "status" in top_fields else 0.1
        to_status = "status" in self.resource.subresources and self.random.random() < chance
        return self.path + "/status" * to_status

    def _options(self):
        return self.random.choice(OPTIONS)

    def _accept(self, suffix):
        types = ["application/json"] * 2 + [protobuf.MEDIA_TYPE] * (not self.resource.definition)
        media = self.random.choice(types)
        table = "application/json" + META + "Table"
        return {
            "Accept": self.random.choice(
                [media, media, table, media + META + "PartialObjectMetadata" + suffix]
            )
        }

    def create(self):
        return [
            step(
                "create",
                "POST",
                self.resource.collection,
                self._object(),
                headers=self.random.choice([{}, YAML]),
                query=self._options(),
            )
        ]

    def update(self):
        body = self._object()
        versioned = {**body, "metadata": {**body["metadata"], "resourceVersion": "${version}"}}
        return [
            step("read", "GET", self.path, capture={"version": "/metadata/resourceVersion"}),
            step(
                "update",
                "PUT",
                self._target(body),
                self.random.choice([body, versioned, versioned]),
                query=self._options(),
            ),
        ]

    def edit(self):
        """Reads the object, and writes it back with one change."""
        path = self.random.choice(self.fields)
        edits = self.random.choice(
            [{"set": {pointer_to(path): self._value(path)}}] * 3
            + [{"remove": [pointer_to(path)]}, {"remove": ["/metadata/managedFields"]}, {}]
        )
        if ITEM in path:
            edits = {}
        return [
            step("read", "GET", self.path, capture={"object": ""}),
            step(
                "edit",
                "PUT",
                self._target(path[:1]),
                query=self._options(),
                body_from={"var": "object", **edits},
            ),
        ]

    def edit_in_protobuf(self):
        if self.resource.definition:
            return self.edit()
        label = {"/k8s/2/1/11": {"1": "edited", "2": self.random.choice("ab")}}
        return [
            step("read", "GET", self.path, headers=AS_PROTOBUF, capture={"object": ""}),
            step(
                "edit in protobuf",
                "PUT",
                self.path,
                headers=IN_PROTOBUF,
                body_from={"var": "object", "set": label},
            ),
        ]

    def patch(self):
        body = self._object()
        if self.random.random() < 0.25:
            body = self._with(body, self.random.choice(self.fields), None)
        name, headers = self.random.choice([("merge", MERGE), ("strategic", STRATEGIC)])
        return [
            step(
                f"{name} patch",
                "PATCH",
                self._target(body),
                body,
                headers=headers,
                query=self._options(),
            )
        ]

    def directive(self):
        """A strategic merge patch with a directive for a list or an object."""
        path = self.random.choice(self.fields)
        node, name, value = self._node(path), path[-1], self._value(path)
        keys = values.item_keys(node)[:1]
        if isinstance(value, dict):
            changes = [
                {name: {**value, "$patch": "replace"}},
                {name: {"$patch": "delete"}},
                {name: {**value, "$retainKeys": list(value)}},
            ]
        elif isinstance(value, list) and keys:
            named = [{key: item.get(key) for key in keys} for item in value]
            changes = [
                {name: [*value, {"$patch": "replace"}]},
                {name: [{**item, "$patch": "delete"} for item in named]},
                {f"$setElementOrder/{name}": named, name: value[:1]},
            ]
        elif values.is_merged(node):
            changes = [
                {f"$deleteFromPrimitiveList/{name}": value},
                {f"$setElementOrder/{name}": value},
            ]
        else:
            return self.patch()
        body = copy.deepcopy(self._with(self.minimal, path, values.REMOVED))
        parent = body
        for key in path[:-1]:
            parent = parent[key]
        parent.update(self.random.choice(changes))
        return [step("directive", "PATCH", self._target(path[:1]), body, headers=STRATEGIC)]

    def json_patch(self):
        path, source = self.random.choices(self.fields, k=2)
        value, pointer = self._value(path), pointer_to(path)
        if isinstance(value, list) and value and self.random.random() < 0.6:
            value, pointer = value[0], pointer + self.random.choice(["/-", "/0", "/1", "/-1"])
        name = self.random.choice(
            ["add", "add", "add", "replace", "remove", "test", "copy", "move"]
        )
        argument = {"from": pointer_to(source)} if name in ("copy", "move") else {"value": value}
        return [
            step(
                "json patch",
                "PATCH",
                self._target(path[:1]),
                [{"op": name, "path": pointer, **argument}],
                headers=JSON_PATCH,
            )
        ]

    def apply(self):
        body = self._object()
        if self.random.random() < 0.15:
            body = {key: body[key] for key in ("apiVersion", "kind", "metadata")}
        query = {
            "fieldManager": self.random.choice(["one", "two", "kubectl"]),
            "force": self.random.choice(["false", "true"]),
        }
        return [step("apply", "PATCH", self._target(body), body, headers=APPLY, query=query)]

    def subresource(self):
        known = [name for name in self.resource.subresources if name in subresources.REQUESTS]
        if not known:
            return self.apply()
        return subresources.REQUESTS[self.random.choice(known)](self.path, self.random)

    def _by_name(self):
        return {"fieldSelector": f"metadata.name={name_of(self.resource)}"}

    def read(self):
        if self.random.random() < 0.5:
            return [step("read", "GET", self._target([]), headers=self._accept(""))]
        return [
            step(
                "list",
                "GET",
                self.resource.collection,
                query=self._by_name(),
                headers=self._accept("List"),
            )
        ]

    def delete(self):
        return [step("delete", "DELETE", self.path, self.random.choice(DELETE_OPTIONS))]

    def watch(self):
        if self.resource.kind == "Namespace":
            return []  # it stays until the scenario has ended
        query = {
            **self._by_name(),
            "watch": "true",
            "resourceVersion": "${before}",
            "timeoutSeconds": "2",
        }
        return [
            step(
                "watch",
                "GET",
                self.resource.collection,
                query=query,
                stream="DELETED",
                headers=self._accept(""),
            )
        ]

    def steps(self, created_by_apply=False):
        special = set(self.resource.subresources) & set(subresources.REQUESTS)
        operations = {
            self.create: 1,
            self.update: 2,
            self.edit: 3,
            self.edit_in_protobuf: 1,
            self.patch: 4,
            self.directive: 3,
            self.json_patch: 3,
            self.apply: 8,
            self.subresource: 5 * len(special),
            self.read: 3,
            self.delete: 1,
        }
        chosen = self.random.choices(list(operations), operations.values(), k=SEQUENCE_LENGTH)
        first = step("create", "POST", self.resource.collection, self.minimal)
        if created_by_apply or self.random.random() < 0.5:
            first = step(
                "apply",
                "PATCH",
                self.path,
                self.minimal,
                headers=APPLY,
                query={"fieldManager": "one"},
            )
        return [
            first,
            *(one for operation in [*chosen, self.delete, self.read] for one in operation()),
        ]

    def scenario(self):
        # The watch includes the creation, so that each later event has one to be compared with.
        before = step(
            "before",
            "GET",
            self.resource.collection,
            query=self._by_name(),
            mode="setup",
            capture={"before": "/metadata/resourceVersion"},
        )
        steps = [before, *numbered(self.steps()), *removal(self.resource), *numbered(self.watch())]
        return scenario_of(self.resource, steps)
