"""Masks replace the parts of an answer that differ between two runs, such as names, ids and times.

The recorded answers were masked by these rules when they were recorded, so a masked answer of
another server can be compared with them. A changed rule needs a new recording.
"""

import datetime
import functools
import json
import re

SHORTEST_VARIABLE = 5  # shorter values could be part of other words
LAST_FIXED_NODE_PORT = 30085  # the API server picks random node ports above this one
LAST_NODE_PORT = 32767
DAY_S = 86400

TIME = re.compile(r"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(\.\d+)?Z")
NAMESPACES = re.compile(r"/api/v1/namespaces(/[^/?]+(/status|/finalize)?)?(\?.*)?")
DURATION = re.compile(r"(\d+(\.\d+)?[smhdy])+")
TEXTS = [
    (re.compile(pattern), mask)
    for pattern, mask in (
        (r"\beyJ[\w-]+\.[\w-]+\.[\w-]+", "<token>"),
        (r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "<uid>"),
        (r"kube-api-access-[a-z0-9]{5}\b", "kube-api-access-<suffix>"),
        (r"\b10\.96\.(?!0\.)\d{1,3}\.\d{1,3}\b", "<clusterIP>"),
        (r"(ResourceVersion in (?:precondition|object meta): )\d+", r"\1<rv>"),
        (r"(resource version: )\d+ \(\d+\)", r"\1<rv> (<rv>)"),
        (r"(current: )\d+", r"\1<rv>"),
        (r"(ResourceVersion in record )\(\d+\)", r"\1(<rv>)"),
        (r'(resourceVersion(?:: "|\\*":\\*"))\d+', r"\1<rv>"),
        (r"RBAC: allowed by .*", "RBAC: allowed by <rule>"),
        (r"(\d:)(?:30(?:08[6-9]|09\d|[1-9]\d\d)|3[12]\d{3})(/(?:TCP|UDP|SCTP))", r"\1<nodePort>\2"),
        (r"127\.0\.0\.1:\d+", "<address>"),
    )
]


@functools.lru_cache(maxsize=1 << 14)
def without_random_parts(text):
    for pattern, mask in TEXTS:
        text = pattern.sub(mask, text)
    return text


def in_order(values):
    return sorted(values, key=lambda value: json.dumps(value, sort_keys=True))


def managed_fields_order(entry):
    names = ("manager", "operation", "apiVersion", "subresource", "fieldsV1")
    return json.dumps([entry.get(name) for name in names], sort_keys=True)


def is_generated(name, prefix):
    """Whether the API server made `name` from generateName, by adding five random characters."""
    return bool(prefix) and name.startswith(prefix) and len(name) == len(prefix) + 5


def is_system_priority_class(fields):
    name = (fields.get("metadata") or {}).get("name") or ""
    return fields.get("kind") == "PriorityClass" and name.startswith("system-")


def with_ordered_causes(fields):
    """The causes of a conflict have no fixed order."""
    causes = (fields.get("details") or {}).get("causes") if fields.get("kind") == "Status" else None
    if fields.get("reason") != "Conflict" or not causes:
        return fields
    return {**fields, "details": {**fields["details"], "causes": in_order(causes)}}


class Mask:
    """Masks one answer.

    `variables` maps names to values; a value in the answer becomes ${name}. `path` is the path of
    the request. `now` is the time of day in seconds: only times within a day of it are masked.
    """

    def __init__(self, variables, path, now):
        texts = [
            (value, f"${{{name}}}")
            for name, value in variables.items()
            if isinstance(value, str) and len(value) >= SHORTEST_VARIABLE and not value.isdigit()
        ]
        self.variables = sorted(texts, key=lambda pair: -len(pair[0]))
        self.is_custom_resource = ".example.com" in path
        # The deletion of a namespace puts its finalizers in a random order.
        self.is_namespace = bool(NAMESPACES.fullmatch(path))
        self.now = now

    def text(self, text):
        for value, name in self.variables:
            text = text.replace(value, name)
        text = without_random_parts(text)
        return TIME.sub(self.time, text) if "Z" in text else text

    def time(self, match):
        try:
            time = datetime.datetime.fromisoformat(match[1] + "+00:00").timestamp()
        except ValueError:
            return match[0]
        if abs(time - self.now) >= DAY_S:
            return match[0]
        return "<microtime>" if match[2] else "<time>"

    def value(self, value, key=""):
        """Masks a JSON value. `key` is the name of the field that contains it."""
        if isinstance(value, dict):
            if "k8s" in value:
                return self.envelope(value["k8s"])
            fields = with_ordered_causes(value)
            return {self.text(name): self.field(fields, name) for name in fields}
        if isinstance(value, list):
            masked = [self.value(item, key) for item in value]
            has_no_order = key == "managedFields" and len(masked) > 1
            return sorted(masked, key=managed_fields_order) if has_no_order else masked
        if isinstance(value, str):
            return self.string(value, key)
        is_port = key in ("nodePort", "healthCheckNodePort") and isinstance(value, int)
        if is_port and value > LAST_FIXED_NODE_PORT:
            return "<nodePort>"
        return value

    def envelope(self, envelope):
        """Masks an object in protobuf, whose fields have numbers in place of names."""
        masked = self.message(envelope)
        if masked["1"]["2"].endswith("List"):
            metadata = masked["2"]["1"]
            metadata["2"] = self.string(metadata.get("2", ""), "resourceVersion")
            metadata["3"] = self.string(metadata.get("3", ""), "continue")
        return {"k8s": masked}

    def message(self, value):
        if isinstance(value, str):
            return self.text(value)
        if isinstance(value, list):
            return [self.message(item) for item in value]
        if isinstance(value, int):
            is_port = LAST_FIXED_NODE_PORT < value <= LAST_NODE_PORT
            return "<time>" if abs(value - self.now) < DAY_S else "<nodePort>" if is_port else value
        masked = {key: self.message(field) for key, field in value.items()}
        if masked.get("5") == "<uid>" and "6" in masked:  # an ObjectMeta
            masked["6"] = self.string(masked["6"], "resourceVersion")
            if isinstance(masked.get("17"), list):
                masked["17"] = in_order(masked["17"])
            if self.is_namespace and "9" in masked and isinstance(masked.get("14"), list):
                masked["14"] = in_order(masked["14"])
        return masked

    def string(self, text, key):
        if key == "resourceVersion" and text.isdigit() and text != "0":
            return "<rv>"
        if key == "continue" and text:
            return "<continue>"
        return "<address>" if key == "serverAddress" else self.text(text)

    def field(self, fields, name):
        """Masks the field `name` of an object. Some rules depend on the object's other fields."""
        value, prefix = fields[name], fields.get("generateName")
        if name == "name" and isinstance(value, str) and is_generated(value, prefix):
            return self.text(prefix) + "<suffix>"
        if name == "finalizers" and self.is_namespace and "deletionTimestamp" in fields:
            return in_order(self.value(value))
        if name == "description" and is_system_priority_class(fields):
            return "<description>"
        if name == "storageVersionHash" and self.is_custom_resource:
            return "<hash>"
        if name == "columnDefinitions" and isinstance(value, list):
            return [{**column, "description": "<description>"} for column in value]
        if name == "cells" and isinstance(value, list):
            return [self.cell(cell) for cell in value]
        return self.value(value, name)

    def cell(self, cell):
        is_age = isinstance(cell, str) and DURATION.fullmatch(cell)
        return "<age>" if is_age else self.value(cell)
