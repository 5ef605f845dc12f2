"""Prints types as a schema file, with the annotations of schema/api.capnp."""

import re
import secrets

from facts import SCALARS, as_json
from known_types import alias

COLUMNS = 100
FORMATS = {
    "k8s-short-name": "dns1123-label",
    "k8s-long-name": "dns1123-subdomain",
    "k8s-ip": "ip",
    "k8s-label-key": "qualified-name",
}
ALL_VERBS = "create,delete,deletecollection,get,list,patch,update,watch"
OWN_SUBRESOURCES = ("status", "scale")


def render(facts, known, types):
    group, version = facts.package.split("/")
    kind = next((facts.gvk(name) for name in types if facts.gvk(name)), (group, version, ""))
    served_group = "" if kind[0] == "core" else kind[0]
    structs = [Struct(facts, known, types, name) for name in types]
    homes = sorted({home for struct in structs for home in struct.imports})
    prefix = facts.types[types[0]]["openapiName"].rpartition(".")[0]
    lines = [
        f"@0x{secrets.randbits(64) | 1 << 63:016x};",
        "",
        'using Api = import "/schema/api.capnp";',
    ]
    lines += [f'using {alias(home)} = import "/schema/kinds/{home}.capnp";' for home in homes]
    package = [f'group = "{served_group}",', f'version = "{version}",', f'openapi = "{prefix}");']
    lines += ["", wrapped(f'$Api.package(namespace = "{group}",', package, " " * 4)]
    return "\n".join(lines) + "\n" + "".join("\n" + struct.text for struct in structs)


def wrapped(first, pieces, indent):
    """`first` and the pieces, in lines that are not too long. A piece that is longer than a line is
    broken behind its commas."""
    lines = [first]
    for piece in pieces:
        if len(lines[-1]) + 1 + len(piece) <= COLUMNS - 2:
            lines[-1] += " " + piece
        elif len(indent) + len(piece) <= COLUMNS - 2:
            lines.append(indent + piece)
        else:
            words = re.split(r"(?<=,) ", piece)
            lines += wrapped(indent + words[0], words[1:], indent + "    ").split("\n")
    return "\n".join(lines)


class Struct:
    def __init__(self, facts, known, types, name):
        self.imports = set()
        self._known, self._types = known, types
        self._in_status = re.search(r"(Status|Condition)$", name) is not None
        row = facts.types[name]
        head = "struct " + row["type"] + (" $Api.atomic" if row["mapType"] == "atomic" else "")
        kind = facts.kind(name)
        if kind:
            head += "\n" + kind_text(kind)
        self._ordinal = 0
        body = "".join(self.field(field) for field in facts.fields(name))
        self.text = f"{head} {{\n{body}}}\n"

    def field(self, field):
        name = capnp_name(field.name)
        notes = annotations(field, self._in_status)
        if name != field.name:
            notes.append(f'$Api.json("{field.name}")')
        if field.shape == "single" and field.number and field.emit in ("present", "always-null"):
            value = (
                f"{{ unset @{self._ordinal} :Void; value @{self._ordinal + 1} "
                f":{SCALARS[field.type]}; }}"
            )
            self._ordinal += 2
            return (
                wrapped(f"  {name} :union", notes[:-1] + [f"{notes[-1]} {value}"], " " * 6) + "\n"
            )
        text = wrapped(f"  {name} @{self._ordinal} :{self.type_text(field)}", notes, " " * 6)
        self._ordinal += 1
        return text + ";\n"

    def type_text(self, field):
        element = SCALARS.get(field.type) or self.reference(field.type)
        if field.shape == "single":
            return element
        return f"List({element})" if field.shape == "list" else f"List(Api.Entry({element}))"

    def reference(self, name):
        if name in self._types:
            return name.split(" ")[1]
        stem, struct = self._known.home(name)
        self.imports.add(stem)
        return f"{alias(stem)}.{struct}"


def capnp_name(json_name):
    """x-kubernetes-list-type -> xKubernetesListType, $ref -> ref, Port -> port"""
    parts = re.findall(r"[A-Za-z0-9]+", json_name)
    name = parts[0] + "".join(part[0].upper() + part[1:] for part in parts[1:])
    return name if name[0].islower() else name[0].lower() + name[1:]


def annotations(field, in_status):
    out = []
    if field.proto:
        out.append(f"$Api.proto({field.proto[-1]})")
    if len(field.proto) > 1:
        outer = sum(number << 8 * place for place, number in enumerate(reversed(field.proto[:-1])))
        out.append(f"$Api.embed({outer if outer < 256 else hex(outer)})")
    out += presence(field, in_status)
    out += merging(field)
    markers = field.markers
    if "k8s:immutable" in markers:
        out.append("$Api.immutable")
    if field.default and field.default != '""' and field.name != "metadata":
        out.append(f"$Api.default({as_json(field.default)})")
    if field.enum:
        out.append("$Api.enum([" + ", ".join(as_json(value) for value in field.enum) + "])")
    if markers.get("k8s:format") in FORMATS:
        out.append(f'$Api.format("{FORMATS[markers["k8s:format"]]}")')
    for limit, marks in (("min", ("k8s:minimum",)), ("max", ("k8s:maximum", "k8s:maxItems"))):
        out += [f"$Api.{limit}({markers[mark]})" for mark in marks if mark in markers]
    return out


def presence(field, in_status):
    """When it is printed, whether it can be unset, and whether it may be empty."""
    out = []
    unset = (
        field.emit in ("present", "always-null") and field.shape == "single" and not field.number
    )
    if unset and (not field.reference or field.emit == "always-null"):
        out.append("$Api.optional")
    if field.emit.startswith("always"):
        out.append("$Api.always")
    if field.required:
        refused = not in_status and field.shape == "single" and field.type == "string"
        out.append(
            "$Api.required"
            if refused or "k8s:required" in field.markers and not field.number
            else "$Api.listed"
        )
    return out


def merging(field):
    out = []
    if field.list_type == "map":
        out.append("$Api.listMap([" + ", ".join(as_json(key) for key in field.list_keys) + "])")
    if field.list_type == "set":
        out.append("$Api.set")
    if field.atomic:
        out.append("$Api.atomic")
    if "merge" in field.patch_strategy.split(","):
        out.append(f'$Api.patchMergeKey("{field.merge_key}")')
    if field.patch_strategy == "replace":
        out.append("$Api.patchReplace")
    if "retainKeys" in field.patch_strategy.split(","):
        out.append("$Api.retainKeys")
    return out


def kind_text(kind):
    row = kind.row
    subresources = [parse_subresource(text) for text in row["subresources"].split("; ") if text]
    values = [f'plural = "{row["resource"]}"']
    for key, column in (("short", "shortNames"), ("categories", "categories")):
        if row[column]:
            values.append(
                f"{key} = [" + ", ".join(f'"{name}"' for name in row[column].split(",")) + "]"
            )
    if row["namespaced"] == "false":
        values.append("clusterScoped = true")
    if row["verbs"] != ALL_VERBS:
        values.append(f'verbs = "{row["verbs"]}"')
    if not kind.counts_generations and "update" in row["verbs"]:
        values.append("generation = false")
    if any(name == "status" for name, _ in subresources):
        values.append("status = true")
    if any(name == "scale" for name, _ in subresources):
        values.append(
            'scale = (specReplicas = ".spec.replicas", statusReplicas = ".status.replicas", '
            'selector = ".spec.selector")'
        )
    others = [text for name, text in subresources if name not in OWN_SUBRESOURCES]
    values = [value + "," for value in values[:-1]] + values[-1:]
    text = wrapped("    $Api.kind(" + values[0], values[1:], " " * 6)
    for key, entries in (
        ("subresources", others),
        ("columns", [column_text(c) for c in kind.columns]),
    ):
        if entries:
            text += f",\n      {key} = [\n        " + ",\n        ".join(entries) + "]"
    return text + ")"


def parse_subresource(text):
    """`eviction=policy/v1/Eviction:create` -> (name, its text)"""
    name, _, rest = text.partition("=")
    kind, _, verbs = rest.partition(":")
    *group_version, kind = kind.split("/")
    where = (
        f', group = "{group_version[0]}", version = "{group_version[1]}"' if group_version else ""
    )
    return name, f'(name = "{name}", kind = "{kind}"{where}, verbs = "{verbs}")'


def column_text(column):
    text = f'(name = "{column["name"]}"'
    for key, usual in (("type", "string"), ("format", "")):
        if column[key] != usual:
            text += f', {key} = "{column[key]}"'
    if column["priority"] != "0":
        text += f", priority = {column['priority']}"
    return text + ")"
