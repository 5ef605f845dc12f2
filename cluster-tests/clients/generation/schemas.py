"""Schemas of custom resources. The keyword "example" lists the values to try for a field, the
ordinary one first."""

import hashlib
import json


def of_type(name, **keywords):
    return {
        "type": name,
        **{
            key.replace("x_", "x-kubernetes-").replace("_", "-"): value
            for key, value in keywords.items()
        },
    }


def record(**properties):
    return of_type("object", properties=properties)


def ruled(schema, rule, example=None, **more):
    return {
        **schema,
        "x-kubernetes-validations": [{"rule": rule, **more}],
        **({} if example is None else {"example": example}),
    }


def definition(name, plural, scope, schema, **more):
    group = f"{name}.example.com"
    version = {
        "name": "v1",
        "served": True,
        "storage": True,
        "schema": {"openAPIV3Schema": schema},
        **more,
    }
    return {
        "metadata": {"name": f"{plural}.{group}"},
        "spec": {
            "group": group,
            "scope": scope,
            "versions": [version],
            "names": {"plural": plural, "kind": plural[:-1].title()},
        },
    }


def lasting(plural, scope, fields, **more):
    """A definition that scenarios share, because kube-apiserver delays the objects of a new one
    for seconds. Its name depends on its content, so old recordings keep their own."""
    schema = record(spec=record(**fields), status=STATUS)
    digest = hashlib.sha256(json.dumps([schema, more]).encode()).hexdigest()[:6]
    return definition(f"d{digest}", plural, scope, schema, **more)


TEXT, NUMBER, WORD = of_type("string"), of_type("integer"), of_type("string", maxLength=9)
PORT = of_type(
    "object", required=["name"], properties={"name": TEXT, "port": of_type("integer", default=80)}
)
RANGE = record(low=NUMBER, high=NUMBER)
RANGES = [{"low": 1, "high": 2}, {"low": 3, "high": 2}, {"low": 1}]
WORDS = of_type("array", items=WORD, maxItems=5)
STATUS = record(replicas=NUMBER, selector=TEXT)

STRUCTURES = {
    "replicas": of_type("integer", minimum=0, maximum=9, default=1),
    "color": of_type("string", enum=["red", "green"]),
    "maybe": of_type("string", nullable=True, example=["a", None]),
    "port": {"x-kubernetes-int-or-string": True},
    "tags": of_type("array", items=TEXT, x_list_type="set", maxItems=3),
    "steps": of_type("array", items=PORT, minItems=1),
    "ports": of_type("array", items=PORT, x_list_type="map", x_list_map_keys=["name"]),
    "pairs": of_type("array", items=PORT, x_list_type="map", x_list_map_keys=["name", "port"]),
    "labels": of_type("object", additionalProperties=TEXT, maxProperties=1),
    "named": of_type("object", additionalProperties=PORT),
    "whole": of_type("object", properties={"a": TEXT, "b": NUMBER}, x_map_type="atomic"),
    "nested": of_type("object", default={}, properties={"a": of_type("string", default="b")}),
    "free": of_type(
        "object",
        x_preserve_unknown_fields=True,
        example=[{"a": 1}, {"b": {"c": [1.5, None]}}, {}, {"a": None}],
    ),
    "any": {"x-kubernetes-preserve-unknown-fields": True, "example": [{"a": 1}, "a", [1], 1.0]},
    "inner": of_type(
        "object",
        x_embedded_resource=True,
        x_preserve_unknown_fields=True,
        example=[
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}, "b": 1},
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"unknown": 1}},
            {"a": 1},
            {"apiVersion": "a/b/c", "kind": "Bad Value!"},
            {"apiVersion": 1, "kind": ""},
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "../a", "labels": {"!": "a"}}},
        ],
    ),
}

FORMATS = {
    "date-time": "2020-01-02T03:04:05Z",
    "date": "2020-01-02",
    "duration": "90s",
    "byte": "YWJj",
    "ipv4": "192.0.2.7",
    "ipv6": "2001:db8::1",
    "cidr": "192.0.2.0/24",
    "mac": "02:00:00:00:00:01",
    "email": "a@example.com",
    "hostname": "a.example.com",
    "uri": "https://example.com/a",
    "uuid": "0F8FAD5B-D9CB-469F-A165-70867728950E",
    "hexcolor": "#a0a0a0",
    "password": "a",
    "k8s-short-name": "a-b",
    "k8s-long-name": "a.b",
}
CHECKS = {
    "word": of_type("string", pattern="^[a-z]+$", minLength=2, maxLength=9),
    "ratio": of_type(
        "number",
        minimum=0,
        exclusiveMinimum=True,
        multipleOf=0.5,
        example=[1.5, 0, -1, 0.7, 2, 1e30],
    ),
    "small": of_type(
        "integer",
        format="int32",
        maximum=5,
        exclusiveMaximum=True,
        multipleOf=2,
        example=[2, 5, 6, 2.0, 2.5, -(2**40), None],
    ),
    "level": of_type("integer", enum=[1, 2], example=[1, 3, "1"]),
    "one": {
        **RANGE,
        "oneOf": [{"required": ["low"]}, {"required": ["high"]}],
        "example": [{"low": 1}, {}, RANGES[0]],
    },
    "some": {**RANGE, "anyOf": [{"required": ["low"]}, {"required": ["high"]}]},
    "all": {**TEXT, "allOf": [{"minLength": 2}, {"pattern": "^a"}], "not": {"enum": ["../a"]}},
    "filled": of_type(
        "object",
        additionalProperties=NUMBER,
        minProperties=1,
        example=[{"a": 1}, {}, {"a": None}, {"a": "b"}],
    ),
    **{
        name.replace("-", ""): of_type("string", format=name, example=[value, "", "Bad Value!"])
        for name, value in FORMATS.items()
    },
}

RULES = {
    "fixed": ruled(WORD, "self == oldSelf", ["abc", "other"]),
    "rising": ruled(NUMBER, "self >= oldSelf", message="must not fall"),
    "first": ruled(NUMBER, "oldSelf.hasValue() || self == 2", optionalOldSelf=True),
    "range": ruled(
        RANGE, "self.low <= self.high", RANGES, fieldPath=".low", reason="FieldValueForbidden"
    ),
    "told": ruled(
        RANGE,
        "!has(self.high) || self.low < self.high",
        RANGES,
        messageExpression="self.low > 2 ? 'much too high' : ''",
    ),
    "prefixed": ruled(WORDS, "self.all(word, word.startsWith('a'))", reason="FieldValueDuplicate"),
    "sorted": ruled(
        WORDS, "self.isSorted()", [["a", "b"], ["b", "a"]], reason="FieldValueRequired"
    ),
    "share": ruled(
        {"x-kubernetes-int-or-string": True}, "type(self) == int ? self < 100 : self == '25%'"
    ),
    "divisor": ruled(NUMBER, "10 / self > 1"),
    "amount": ruled(WORD, "quantity(self).isLessThan(quantity('1Gi'))", ["1Mi", "2Gi", "x"]),
    "wait": ruled(of_type("string", format="duration"), "self < duration('1m')", ["1s", "2m", "x"]),
    "keyed": ruled(
        of_type("object", additionalProperties=NUMBER, maxProperties=3),
        "self.exists_one(key, self[key] == 2)",
    ),
}

FIELDS = {**STRUCTURES, **CHECKS, **RULES}
COLUMNS = [
    {"name": "Color", "type": "string", "jsonPath": ".spec.color"},
    {"name": "Count", "type": "integer", "jsonPath": ".spec.replicas", "priority": 1},
    {"name": "Ports", "type": "string", "jsonPath": ".spec.ports[*].name"},
    {"name": "Tags", "type": "string", "jsonPath": ".spec.tags"},
]
SUBRESOURCES = {
    "status": {},
    "scale": {
        "specReplicasPath": ".spec.replicas",
        "statusReplicasPath": ".status.replicas",
        "labelSelectorPath": ".status.selector",
    },
}
DEFINITIONS = [
    lasting(
        "widgets",
        "Namespaced",
        STRUCTURES,
        additionalPrinterColumns=COLUMNS,
        subresources=SUBRESOURCES,
        selectableFields=[{"jsonPath": ".spec.color"}],
    ),
    lasting("gadgets", "Cluster", STRUCTURES),
    lasting("checks", "Cluster", CHECKS),
    lasting("rules", "Cluster", RULES, subresources={"status": {}}),
]

# Keywords to add to the schema of a field. Most combinations are invalid.
KEYWORDS = [
    *({"type": name} for name in ("", "object", "array", "null", "text")),
    *({"default": value} for value in (1, "a", {}, {"unknown": 1}, [])),
    {"nullable": True},
    {"uniqueItems": True},
    {"pattern": "("},
    {"format": "unknown"},
    {"format": "int32"},
    {"required": ["unknown"]},
    {"enum": [1, "a"]},
    {"items": TEXT},
    {"additionalProperties": True},
    {"additionalProperties": False},
    {"properties": {"a": {}}},
    {"additionalProperties": TEXT},
    {"$ref": "a"},
    {"anyOf": [TEXT]},
    {"not": {"default": 1}},
    {"oneOf": [{"properties": {"unknown": {"minimum": 1}}}]},
    {"allOf": [{"description": "a"}]},
    *({"x-kubernetes-list-type": name} for name in ("set", "map", "atomic", "other")),
    *({"x-kubernetes-list-map-keys": keys} for keys in (["port"], ["unknown"], ["name", "name"])),
    *({"x-kubernetes-map-type": name} for name in ("atomic", "other")),
    {"x-kubernetes-preserve-unknown-fields": False},
    {"x-kubernetes-embedded-resource": True},
    {"x-kubernetes-int-or-string": True},
    *(
        {"x-kubernetes-validations": [rule]}
        for rule in (
            {"rule": ""},
            {"rule": "1"},
            {"rule": "self == oldSelf"},
            {"rule": "false"},
            {"rule": "true", "message": " "},
            {"rule": "true", "messageExpression": "1"},
            {"rule": "true", "reason": "Other"},
            {"rule": "true", "fieldPath": ".unknown"},
            {"rule": "true", "optionalOldSelf": True},
        )
    ),
]
