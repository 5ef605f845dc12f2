"""Generates scenarios. All choices come from the random generator, so a seed repeats a run.

A scenario of probes tries values of single fields in dry runs, so its steps are independent.
A sequence changes one object with requests of all types.
"""
import collections
import json

from generation import examples, values
from generation.resources import places_of
from recording.scenario import Scenario

VARIABLES = {"ns": {"prefix": "df-"}, "other": {"prefix": "do-"}}
PROBES_MAX = 60  # in one scenario
SEQUENCE_LENGTH = 14
DRY_RUN = {"dryRun": "All"}
MERGE, STRATEGIC, JSON_PATCH, APPLY = (
    {"Content-Type": f"application/{name}"} for name in
    ("merge-patch+json", "strategic-merge-patch+json", "json-patch+json", "apply-patch+yaml"))
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
META = "application/json;g=meta.k8s.io;v=v1;as="
# kube-apiserver itself writes the status of these kinds, shortly after they have changed.
RECONCILED = ("APIService", "CustomResourceDefinition", "FlowSchema")


def step(name, method, path, body=None, **more):
    return {"name": name, "method": method, "path": path,
            **({} if body is None else {"body": body}), **more}


def path_of(resource):
    name = values.minimal_object(resource, "${ns}")["metadata"].get("name", "")
    return f"{resource.collection}/{name}"


def first_steps(resource):
    steps = [step("namespace", "POST", "/api/v1/namespaces", {"metadata": {"name": "${ns}"}},
                  mode="setup")] if resource.namespaced else []
    if resource.kind == "Pod":
        steps.append(step("service account", "POST", "/api/v1/namespaces/${ns}/serviceaccounts",
                          {"metadata": {"name": "default"}}, mode="setup"))
    if resource.definition:
        steps += [step("definition", "POST", DEFINITIONS, resource.definition, mode="setup"),
                  step("served", "GET", resource.collection, mode="setup",
                       poll={"status": 200, "timeout": 20})]
    return steps


def last_steps(resource):
    """Objects that outlive the scenario could change the answers of later ones."""
    if "get" not in resource.verbs:
        return []
    steps = [step("release", "PATCH", path_of(resource), {"metadata": {"finalizers": None}},
                  headers=MERGE, mode="setup"),
             step("clean up", "DELETE", path_of(resource), mode="setup")]
    if resource.definition:
        name = resource.definition["metadata"]["name"]
        steps.append(step("undefine", "DELETE", f"{DEFINITIONS}/{name}", mode="setup"))
    return steps


def scenario_of(resource, steps):
    return Scenario(f"differential/{resource.name}", VARIABLES,
                    ["${ns}"] if resource.namespaced else [],
                    first_steps(resource) + steps + last_steps(resource))


def label(place, value):
    shown = "removed" if value is values.REMOVED else json.dumps(value)[:40]
    return f"{'.'.join(map(str, place.path))} {shown}"


def probes_of(place):
    """Yields the steps that try the values of one field."""
    resource, path = place.resource, place.path
    tried = values.variants(values.node_at(resource.root, path), path[-1])
    in_status = path[0] == "status" and "status" in resource.subresources

    def changed(name, value):
        return values.with_value(values.minimal_object(resource, name), resource.root, path, value)

    for index, value in enumerate([*tried, values.REMOVED]):
        if not in_status:
            yield step(f"create {label(place, value)}", "POST", resource.collection,
                       changed("${other}", value), query=DRY_RUN)
        if "get" in resource.verbs and (in_status or index == 0) and path != ("metadata", "name"):
            patch = {path[0]: changed("${ns}", value).get(path[0])}
            yield step(f"patch {label(place, value)}", "PATCH",
                       path_of(resource) + "/status" * in_status, patch,
                       headers=MERGE, query=DRY_RUN)


def probe_scenarios(places, random):
    """Scenarios that try each field of each type once, in one of the resources that have it."""
    by_field = collections.defaultdict(list)
    for place in places:
        if "get" not in place.resource.verbs and place.path[0] != "spec":
            continue  # of a review, only the question counts
        # The rules for metadata depend on the kind.
        own = place.path == ("metadata", "name") or place.path == ("metadata", "finalizers")
        by_field[place.resource.name if own else place.owner, place.path[-1]].append(place)
    by_resource = collections.defaultdict(list)
    for same in by_field.values():
        place, = random.choices(same, [1 / len(one.path) ** 4 for one in same])
        by_resource[place.resource.name] += [(place.resource, one) for one in probes_of(place)]
    scenarios = []
    for probes in by_resource.values():
        resource = probes[0][0]
        created = step("object", "POST", resource.collection,
                       values.minimal_object(resource, "${ns}"), mode="setup")
        settled = step("settled", "GET", path_of(resource), mode="setup", delay=1)
        before = [created] * ("get" in resource.verbs) + [settled] * (resource.kind in RECONCILED)
        for first in range(0, len(probes), PROBES_MAX):
            steps = [one for _, one in probes[first:first + PROBES_MAX]]
            scenarios.append(scenario_of(resource, before + steps))
    random.shuffle(scenarios)
    return scenarios


class Sequence:
    """The requests for one object. Each public method returns the steps of one operation."""

    def __init__(self, resource, places, random):
        self.resource, self.random, self.path = resource, random, path_of(resource)
        self.minimal = values.minimal_object(resource, "${ns}")
        usable = [place for place in places if place.path[0] != "metadata" or len(place.path) == 2
                  and place.path[1] in ("labels", "annotations", "finalizers")]
        # Few fields, so that several managers write the same ones.
        self.places = random.choices(usable, [1 / len(one.path) ** 3 for one in usable], k=5)

    def _object(self):
        made = self.minimal
        for place in self.random.sample(self.places, self.random.randint(1, 2)):
            tried = values.variants(values.node_at(self.resource.root, place.path), place.path[-1])
            value = self.random.choice([tried[0]] * 6 + tried[1:2] * 2 + tried[2:3])
            made = values.with_value(made, self.resource.root, place.path, value)
        return made

    def _target(self, body):
        to_status = "status" in body and "status" in self.resource.subresources
        return self.path + "/status" * (to_status and self.random.random() < 0.7)

    def _options(self):
        return self.random.choice([{}, {}, {"fieldManager": "one"}, {"fieldManager": "two"},
                                   DRY_RUN, {"fieldValidation": "Strict"}])

    def create(self):
        headers = self.random.choice([{}, {"Content-Type": "application/yaml"}])
        return [step("create", "POST", self.resource.collection, self._object(), headers=headers,
                     query=self._options())]

    def update(self):
        body = self._object()
        versioned = {**body, "metadata": {**body["metadata"], "resourceVersion": "${version}"}}
        return [step("read", "GET", self.path, capture={"version": "/metadata/resourceVersion"}),
                step("update", "PUT", self._target(body),
                     self.random.choice([body, versioned, versioned]), query=self._options())]

    def patch(self):
        body = self._object()
        name, headers = self.random.choice([("merge", MERGE), ("strategic", STRATEGIC)])
        return [step(f"{name} patch", "PATCH", self._target(body), body, headers=headers,
                     query=self._options())]

    def json_patch(self):
        place = self.random.choice(self.places)
        value = values.ordinary(values.node_at(self.resource.root, place.path), place.path[-1])
        pointer = "".join("/" + str(key).replace("/", "~1") for key in place.path)
        operation = self.random.choice(["add", "add", "replace", "remove", "test"])
        return [step("json patch", "PATCH", self.path,
                     [{"op": operation, "path": pointer, "value": value}], headers=JSON_PATCH)]

    def apply(self):
        body = self._object()
        query = {"fieldManager": self.random.choice(["one", "two", "kubectl"]),
                 "force": self.random.choice(["false", "true"])}
        return [step("apply", "PATCH", self._target(body), body, headers=APPLY, query=query)]

    def scale(self):
        if "scale" not in self.resource.subresources:
            return self.apply()
        body = {"apiVersion": "autoscaling/v1", "kind": "Scale",
                "metadata": {"name": "${ns}"}, "spec": {"replicas": self.random.randint(-1, 3)}}
        method, headers = self.random.choice([("PUT", {}), ("PATCH", MERGE), ("PATCH", APPLY)])
        return [step("scale", method, self.path + "/scale", body, headers=headers,
                     query={"fieldManager": self.random.choice(["one", "scaler"])})]

    def read(self):
        name = self.minimal["metadata"]["name"]
        query = {"fieldSelector": f"metadata.name={name}", **self.random.choice(examples.QUERIES)}
        path, suffix = self.random.choice([(self.path, ""), (self.resource.collection, "List")])
        accept = self.random.choice(["application/json", META + "Table", META + "Table",
                                     META + "PartialObjectMetadata" + suffix])
        return [step("read", "GET", path, query=query if suffix else {}, headers={"Accept": accept})]

    def delete(self):
        options = self.random.choice(examples.DELETE_OPTIONS)
        return [step("delete", "DELETE", self.path, options)]

    def scenario(self):
        operations = {self.create: 1, self.update: 3, self.patch: 4, self.json_patch: 2,
                      self.apply: 6, self.scale: 2, self.read: 4}
        chosen = self.random.choices(list(operations), operations.values(), k=SEQUENCE_LENGTH)
        steps = [one for operation in [self.create, self.apply, *chosen, self.delete, self.read]
                 for one in operation()]
        return scenario_of(self.resource, [{**one, "name": f"{one['name']} #{index}"}
                                           for index, one in enumerate(steps)])


def generate(resources, random):
    """Yields probes and sequences in turn, without end."""
    places = {resource.name: list(places_of(resource)) for resource in resources}
    stored = [one for one in resources if "get" in one.verbs and one.kind not in RECONCILED]
    turns = []
    while True:
        for scenario in probe_scenarios([one for own in places.values() for one in own], random):
            yield scenario
            turns = turns or random.sample(stored, len(stored))
            if turns:
                resource = turns.pop()
                yield Sequence(resource, places[resource.name], random).scenario()
