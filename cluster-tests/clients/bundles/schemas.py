"""Schemas of custom resources, written as controller-gen writes them: without references.

Types of Kubernetes, such as PodTemplateSpec, are taken from the OpenAPI document of the server.
"""

import copy

PREFIX = "#/components/schemas/"
INT_OR_STRING = {
    "anyOf": [{"type": "integer"}, {"type": "string"}],
    "x-kubernetes-int-or-string": True,
}
# Types that controller-gen does not expand.
LEAVES = {
    "io.k8s.apimachinery.pkg.api.resource.Quantity": {
        **INT_OR_STRING,
        "pattern": r"^[+-]?([0-9]+|[0-9]+\.[0-9]*|\.[0-9]+)"
        r"([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$",
    },
    "io.k8s.apimachinery.pkg.util.intstr.IntOrString": INT_OR_STRING,
    "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta": {
        "type": "object",
        "properties": {
            "name": {"type": "string"},
            "labels": {"type": "object", "additionalProperties": {"type": "string"}},
            "annotations": {"type": "object", "additionalProperties": {"type": "string"}},
        },
    },
}
COPIED = (
    "type",
    "format",
    "enum",
    "required",
    "nullable",
    "x-kubernetes-list-type",
    "x-kubernetes-list-map-keys",
    "x-kubernetes-map-type",
)


class Types:
    """Expands the types of an OpenAPI document of the server."""

    def __init__(self, document):
        self.schemas = document["components"]["schemas"]
        self.expanded = {}

    def core(self, name, description=None):
        """The schema of a type of the group core, such as Container."""
        return described(self.named("io.k8s.api.core.v1." + name), description)

    def named(self, name):
        if name not in self.expanded:
            self.expanded[name] = copy.deepcopy(LEAVES.get(name)) or self.expand(self.schemas[name])
        return self.expanded[name]

    def expand(self, schema):
        """Returns `schema` without references. Defaults remain only for keys of lists, where a
        CustomResourceDefinition needs them."""
        references = [part["$ref"] for part in [schema, *schema.get("allOf", ())] if "$ref" in part]
        if references:
            return described(
                self.named(references[0].removeprefix(PREFIX)), schema.get("description")
            )
        result = {key: schema[key] for key in ("description", *COPIED) if key in schema}
        if "properties" in schema:
            result["properties"] = {
                name: self.expand(field) for name, field in schema["properties"].items()
            }
        for key in ("items", "additionalProperties"):
            if key in schema:
                result[key] = self.expand(schema[key])
        if "x-kubernetes-list-map-keys" in schema:
            self.complete_keys(schema, result)
        return result

    def complete_keys(self, schema, result):
        """Each key of a list must be required or have a default."""
        item = schema["items"]
        name = (item.get("$ref") or item["allOf"][0]["$ref"]).removeprefix(PREFIX)
        fields = self.schemas[name]["properties"]
        element = result["items"] = copy.deepcopy(result["items"])
        for key in schema["x-kubernetes-list-map-keys"]:
            if key in element.get("required", ()):
                continue
            if "default" in fields[key]:
                element["properties"][key]["default"] = fields[key]["default"]
            else:
                element["required"] = [*element.get("required", ()), key]


def described(schema, description):
    return {**schema, "description": description} if description else schema


def text(description, **keywords):
    return {"type": "string", "description": description, **keywords}


def integer(description, **keywords):
    return {"type": "integer", "format": "int32", "description": description, **keywords}


def boolean(description, **keywords):
    return {"type": "boolean", "description": description, **keywords}


def listed(items, description, keys=None, **keywords):
    """A list. With `keys`, its elements are merged by these fields."""
    kind = (
        {"x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": list(keys)}
        if keys
        else {"x-kubernetes-list-type": "atomic"}
    )
    return {"type": "array", "description": description, "items": items, **kind, **keywords}


def mapping(values, description, **keywords):
    return {
        "type": "object",
        "description": description,
        "additionalProperties": values,
        **keywords,
    }


def struct(description, properties, required=(), **keywords):
    schema = {"type": "object", "description": description, "properties": properties, **keywords}
    return {**schema, "required": list(required)} if required else schema


def rule(expression, message, **keywords):
    """A validation rule in CEL."""
    return {"rule": expression, "message": message, **keywords}


CONDITIONS = listed(
    struct(
        "The state of one aspect of the object.",
        {
            "type": text(
                "Name of the condition, in CamelCase.",
                maxLength=316,
                pattern=r"^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?"
                r"(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$",
            ),
            "status": text("True, False or Unknown.", enum=["True", "False", "Unknown"]),
            "observedGeneration": {
                "type": "integer",
                "format": "int64",
                "minimum": 0,
                "description": "The metadata.generation that the condition describes.",
            },
            "lastTransitionTime": text("When the status last changed.", format="date-time"),
            "reason": text(
                "Why the status last changed, in CamelCase.", minLength=1, maxLength=1024
            ),
            "message": text("Explanation for users.", maxLength=32768),
        },
        ["type", "status", "lastTransitionTime"],
    ),
    "State of the object, by aspect.",
    ["type"],
)


def definition(group, kind, versions, scope="Namespaced", names=None, **spec):
    """A CustomResourceDefinition. `versions` maps names to version(...); the first one is
    stored."""
    plural = kind.lower() + "s"
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {
            "name": f"{plural}.{group}",
            "annotations": {"controller-gen.kubebuilder.io/version": "v0.19.0"},
        },
        "spec": {
            "group": group,
            "scope": scope,
            **spec,
            "names": {
                "kind": kind,
                "listKind": kind + "List",
                "plural": plural,
                "singular": kind.lower(),
                **(names or {}),
            },
            "versions": [
                {"name": name, "served": True, "storage": index == 0, **content}
                for index, (name, content) in enumerate(versions.items())
            ],
        },
    }


def version(spec, status=None, columns=(), **content):
    """One version. `columns` are tuples of name, type and JSON path."""
    status = struct("The observed state.", {"conditions": CONDITIONS, **(status or {})})
    schema = struct(
        "An object that an operator reconciles.",
        {
            "apiVersion": text("Version of the schema of this object."),
            "kind": text("Kind of the object."),
            "metadata": {"type": "object"},
            "spec": spec,
            "status": status,
        },
        ["spec"],
    )
    return {
        "schema": {"openAPIV3Schema": schema},
        "subresources": {"status": {}},
        "additionalPrinterColumns": [
            {"name": name, "type": kind, "jsonPath": path} for name, kind, path in columns
        ],
        **content,
    }
