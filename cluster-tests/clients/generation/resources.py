"""The resources to test and the fields of their objects, from the reference's own descriptions."""

import collections
import dataclasses

from generation import schemas
from recording.scenario import Request

ITEM, ENTRY = 0, "example.com/key"  # the keys in a path that stand for those of lists and maps
# Types that are not entered: the server owns their fields, or they contain themselves.
CLOSED_TYPES = ("ManagedFieldsEntry", "ListMeta")
UNORDERED = ("SelfSubjectRulesReview",)  # the order of the answer differs each time
SERVER_FIELDS = ("uid", "resourceVersion", "selfLink", "managedFields", "creationTimestamp")


@dataclasses.dataclass(frozen=True)
class Node:
    """A schema, with references resolved."""

    type_name: str  # "Container"; empty if the schema has no name
    schema: dict
    definitions: dict = dataclasses.field(repr=False)

    @classmethod
    def of(cls, schema, definitions):
        reference = schema.get("$ref") or schema.get("allOf", [{}])[0].get("$ref")
        if not reference:
            return cls("", schema, definitions)
        name = reference.rpartition("/")[2]
        return cls(name.rpartition(".")[2], definitions[name], definitions)

    @property
    def fields(self):
        return self.schema.get("properties", {})

    def child(self, key):
        """The schema of a field, of the items of a list, or of the values of a map."""
        schema = (
            self.fields.get(key)
            or self.schema.get("items")
            or self.schema.get("additionalProperties")
        )
        return Node.of(schema, self.definitions) if isinstance(schema, dict) else None


@dataclasses.dataclass(frozen=True)
class Resource:
    api_version: str
    kind: str
    plural: str
    namespaced: bool
    verbs: list
    subresources: list
    root: Node
    definition: dict = None  # the CustomResourceDefinition of a custom resource

    @property
    def name(self):
        """For example "apps-v1-deployments"."""
        group, _, version = self.api_version.rpartition("/")
        short = "custom" if self.definition else group.split(".")[0] or "core"
        return f"{short}-{version}-{self.plural}"

    @property
    def is_stored(self):
        return "get" in self.verbs

    @property
    def collection(self):
        prefix = "/apis/" if "/" in self.api_version else "/api/"
        scope = "/namespaces/${ns}" if self.namespaced else ""
        return f"{prefix}{self.api_version}{scope}/{self.plural}"


@dataclasses.dataclass(frozen=True)
class Place:
    """A field in the objects of a resource."""

    resource: Resource
    path: tuple
    owner: str  # identifies the type that has the field


def places_of(resource):
    """Each field of each type in the resource's objects, by the shortest path to it."""
    seen, waiting = set(), collections.deque([((), resource.root)])
    while waiting:
        path, node = waiting.popleft()
        if not node.fields:
            key = ITEM if node.schema.get("type") == "array" else ENTRY
            if node.child(key):
                waiting.append(((*path, key), node.child(key)))
            continue
        owner = id(node.schema)
        if owner in seen or node.type_name in CLOSED_TYPES:
            continue
        seen.add(owner)
        for name in node.fields:
            if node.type_name == "ObjectMeta" and name in SERVER_FIELDS:
                continue
            if path or name not in ("apiVersion", "kind"):
                yield Place(resource, (*path, name), f"{node.type_name}{list(node.fields)}")
                waiting.append(((*path, name), node.child(name)))


def resources_of_version(get, path, document):
    definitions = document["components"]["schemas"]
    listed = get("/" + path)
    group, _, version = listed["groupVersion"].rpartition("/")
    names = [row["name"] for row in listed["resources"]]
    for row in listed["resources"]:
        if "/" in row["name"] or "create" not in row["verbs"] or row["kind"] in UNORDERED:
            continue
        kind = {"group": group, "version": version, "kind": row["kind"]}
        name = next(
            name
            for name, schema in definitions.items()
            if kind in schema.get("x-kubernetes-group-version-kind", [])
        )
        parts = [name.partition("/")[2] for name in names if name.startswith(row["name"] + "/")]
        yield Resource(
            listed["groupVersion"],
            row["kind"],
            row["name"],
            row["namespaced"],
            row["verbs"],
            parts,
            Node.of({"$ref": name}, definitions),
        )


def custom_resource(definition, definitions):
    spec = definition["spec"]
    version = spec["versions"][0]
    schema = version["schema"]["openAPIV3Schema"]
    metadata = {"$ref": "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta"}
    root = {**schema, "properties": {**schema["properties"], "metadata": metadata}}
    return Resource(
        f"{spec['group']}/{version['name']}",
        spec["names"]["kind"],
        spec["names"]["plural"],
        spec["scope"] == "Namespaced",
        ["create", "get", "deletecollection"],
        list(version.get("subresources", {})),
        Node.of(root, definitions),
        definition,
    )


def all_resources(client):
    """Every resource of the server whose objects can be created, and some custom resources."""

    def get(path):
        return client.ask(Request("GET", path, {"Accept": "application/json"}, None, "admin")).body

    found = []
    for path, entry in sorted(get("/openapi/v3")["paths"].items()):
        if path == "api/v1" or path.startswith("apis/") and path.count("/") == 2:
            found += resources_of_version(get, path, get(entry["serverRelativeURL"]))
    definitions = found[0].root.definitions
    return found + [custom_resource(one, definitions) for one in schemas.DEFINITIONS]
