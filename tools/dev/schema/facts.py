"""The recorded facts about Kubernetes' API, as values. Types are named as fields.tsv names them:
`core/v1 Pod`."""

import csv
import json
from dataclasses import dataclass, field

SCALARS = {
    "string": "Text",
    "int32": "Int32",
    "int64": "Int64",
    "boolean": "Bool",
    "double": "Float64",
    "bytes": "Data",
    "Time": "Api.Time",
    "MicroTime": "Api.MicroTime",
    "Duration": "Api.Duration",
    "IntOrString": "Api.IntOrString",
    "Quantity": "Api.Quantity",
    "RawExtension": "Api.Json",
    "FieldsV1": "Api.Json",
    "apiextensions/v1 JSON": "Api.Json",
}
# A list inside a map is a message of its own in protobuf, and a struct here.
LIST_IN_MAP = "meta/v1 TextList"
TYPE_META = ("apiVersion", "kind")


@dataclass
class Field:
    name: str
    type: str  # without [] and map[string]
    shape: str  # single, list or map
    emit: str  # of emit.tsv: present, nonzero, always-...
    proto: list  # numbers from the outermost message inwards
    required: bool = False
    enum: list = field(default_factory=list)
    list_type: str = ""
    list_keys: list = field(default_factory=list)
    atomic: bool = False
    patch_strategy: str = ""
    merge_key: str = ""
    default: str = ""  # JSON
    markers: dict = field(default_factory=dict)

    @property
    def reference(self):
        """The struct it refers to; None for scalars."""
        return None if self.type in SCALARS or " " not in self.type else self.type

    @property
    def number(self):
        return self.type in ("int32", "int64", "boolean", "double")


@dataclass
class Kind:
    row: dict  # of kinds.tsv
    columns: list  # of tables.tsv
    counts_generations: bool


def rows(path):
    with open(path, newline="", encoding="utf-8") as file:
        return list(csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE))


def type_name(row):
    return f"{row['group/version']} {row['type']}"


class Facts:
    def __init__(self, folder, package):
        self.package = package
        self.types = {type_name(row): row for row in rows(folder / "types.tsv")}
        self.types[LIST_IN_MAP] = {
            "group/version": "meta/v1",
            "type": "TextList",
            "gvks": "",
            "mapType": "",
            "openapiName": "io.k8s.apimachinery.pkg.apis.meta.v1.TextList",
        }
        self._fields = {}
        for row in rows(folder / "fields.tsv"):
            self._fields.setdefault(type_name(row), {})[row["field"]] = row
        self._emit = {}
        for row in rows(folder / "emit.tsv"):
            self._emit.setdefault(row["type"].replace(".", " ", 1), []).append(row)
        self._markers = {
            (type_name(row), row["field"]): parse_markers(row["markers"])
            for row in rows(folder / "markers.tsv")
        }
        self._kinds = [
            {key.partition("(")[0]: value for key, value in row.items()}
            for row in rows(folder / "kinds.tsv")
        ]
        self._columns = rows(folder / "tables.tsv")
        observed = rows(folder / "observed-defaults.tsv")
        self._defaults = self.find_defaults(observed)
        self._generations = {
            (row["apiVersion"], row["kind"])
            for row in observed
            if row["pointer"] == "/metadata/generation"
        }

    def gvk(self, name):
        """(group, version, kind) of a served type; None for the others."""
        gvks = self.types[name]["gvks"] if name in self.types else ""
        if not gvks:
            return None
        parts = gvks.split(",")[0].split("/")
        return tuple(parts) if len(parts) == 3 and parts[0] else ("core", *parts[-2:])

    def kind_names(self):
        served = {(row["group"], row["version"], row["kind"]) for row in self._kinds}
        return [
            name
            for name in self.types
            if name.startswith(self.package + " ") and self.gvk(name) in served
        ]

    def kind(self, name):
        """What $Api.kind says of a type; None when it is no served kind."""
        gvk = self.gvk(name)
        for row in self._kinds:
            if (row["group"], row["version"], row["kind"]) == gvk:
                columns = [
                    c
                    for c in self._columns
                    if (c["group"], c["version"], c["resource"]) == (*gvk[:2], row["resource"])
                ]
                api_version = gvk[1] if gvk[0] == "core" else "/".join(gvk[:2])
                return Kind(row, columns, (api_version, gvk[2]) in self._generations)
        return None

    def fields(self, name):
        """In the order in which Kubernetes prints them."""
        out = []
        for json_name, emit in self._printed(name):
            row = self._fields.get(name, {}).get(json_name)
            if row and json_name not in (TYPE_META if self.gvk(name) else ()):
                out.append(self._field(name, row, emit))
        return out

    def _printed(self, name):
        for row in self._emit.get(name, []):
            if row["emit"] != "inline":
                yield row["field"], row["emit"]
            elif row["kind"].startswith("struct "):
                yield from self._printed(row["kind"][len("struct ") :].replace(".", " ", 1))

    def _field(self, owner, row, emit):
        kind, shape = row["fieldType"], "single"
        if kind.startswith("[]"):
            kind, shape = kind[2:], "list"
        elif kind.startswith("map[string]"):
            kind, shape = kind[len("map[string]") :].replace("[]string", LIST_IN_MAP), "map"
        return Field(
            name=row["field"],
            type=kind,
            shape=shape,
            emit=emit,
            proto=[int(number) for number in row["protoField"].split(".") if number],
            required=bool(row["required"]),
            enum=[v for v in row["enum"].split("|") if v],
            list_type=row["listType"],
            list_keys=[k for k in row["listMapKeys"].split(",") if k],
            atomic=row["mapType"] == "atomic",
            patch_strategy=row["patchStrategy"],
            merge_key=row["patchMergeKey"],
            default=self._defaults.get((owner, row["field"]), ""),
            markers=self._markers.get((owner, row["field"]), {}),
        )

    def find_defaults(self, observed):
        """(type, field) -> JSON, where the server always filled in the same value."""
        seen = {}
        for row in observed:
            if row["pointer"][-1].isdigit():
                continue
            api_version = row["apiVersion"]
            gvk = (
                *(api_version.split("/") if "/" in api_version else ("core", api_version)),
                row["kind"],
            )
            name = next((n for n in self.types if self.gvk(n) == gvk), None)
            steps = [step for step in row["pointer"].split("/")[1:] if not step.isdigit()]
            for step in steps[:-1]:
                kind = self._fields.get(name, {}).get(step, {}).get("fieldType", "")
                name = kind.removeprefix("[]").removeprefix("map[string]")
            if name in self._fields and steps[0] not in ("metadata", "status"):
                value = json.dumps(
                    json.loads(row["value"]), separators=(",", ":"), ensure_ascii=False
                )
                seen.setdefault((name, steps[-1]), set()).add(value)
        return {key: values.pop() for key, values in seen.items() if len(values) == 1}


def parse_markers(text):
    """`+k8s:beta(since: "1.37")=+k8s:minimum=1;+required` -> {"k8s:minimum": "1", "required":
    ""}"""
    out = {}
    for marker in text.split(";"):
        last = marker.split("=+")[-1].lstrip("+")
        name, _, value = last.partition("=")
        out[name] = value
    return out


def as_json(text):
    return json.dumps(text, ensure_ascii=False)
