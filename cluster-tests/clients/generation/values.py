"""Values for the fields of a schema: ordinary ones that are probably valid, and mutations."""

import copy
import re

from generation import examples
from generation.resources import ENTRY, ITEM

REMOVED = object()
BY_TYPE = {
    "Quantity": ["2", "1500m", "0", "-1", "0.0001", "1Gi"],
    "IntOrString": [2, "25%", "http", 0, -1, "120%", "Bad Value!", 70000],
    "Time": ["2020-01-02T03:04:05Z"],
    "MicroTime": ["2020-01-02T03:04:05.000006Z"],
    "Duration": ["90s"],
    "RawExtension": [{"a": 1}, "text"],
    "JSON": ["a", 1],
}
INTEGERS = [2, 0, -1, 1, 70000, 2000000000]
ODD_TEXTS = ["", "Bad Value!", "a" * 300, "../a", "a.b/c"]


def texts(name):
    known = (text for pattern, text in examples.TEXTS if re.fullmatch(pattern, name))
    return [next(known, "abc")]


def scalars(node, name):
    """The values to try for a field that has no fields or items. The first one is ordinary."""
    schema = node.schema
    if node.type_name in BY_TYPE:
        return BY_TYPE[node.type_name]
    if schema.get("x-kubernetes-int-or-string"):
        return BY_TYPE["IntOrString"]
    if "enum" in schema:
        return [*schema["enum"], "", "Unknown1"]
    if schema.get("format") == "byte":
        return ["YWJj", ""]
    return {
        "string": texts(name) + ODD_TEXTS,
        "integer": INTEGERS,
        "number": [1.5, 0, -1],
        "boolean": [True, False],
    }.get(schema.get("type"), [{"a": 1}, {}])


def map_key(node):
    return "cpu" if node.child(ENTRY).type_name == "Quantity" else ENTRY


def ordinary(node, name):
    """An example of the type, or a value with only the required fields."""
    if node.type_name in examples.TYPES:
        return copy.deepcopy(examples.TYPES[node.type_name])
    if "example" in node.schema:
        return copy.deepcopy(node.schema["example"][0])
    if node.fields:
        return {
            field: ordinary(node.child(field), field) for field in node.schema.get("required", [])
        }
    if node.schema.get("type") == "array":
        return [ordinary(node.child(ITEM), name)]
    if node.child(ENTRY):
        return {map_key(node): ordinary(node.child(ENTRY), name)}
    return copy.deepcopy(scalars(node, name)[0])


def variants(node, name):
    """The values to try for a field. The first one is ordinary."""
    usual = ordinary(node, name)
    if "example" in node.schema:
        return node.schema["example"]
    if node.fields:
        return [usual, {}]
    is_list = node.schema.get("type") == "array"
    inner = node.child(ITEM if is_list else ENTRY)
    if not inner:
        return scalars(node, name)
    odd = variants(inner, name)[1:]
    if is_list:
        return [usual, [], usual * 2, *([value] for value in odd)]
    (key, value), *_ = usual.items()
    return [usual, {}, {"Bad Key!": value}, {"other": value}, *({key: one} for one in odd[:4])]


def item_keys(node):
    """The fields that identify the items of a list in a patch or an apply."""
    merge_key = node.schema.get("x-kubernetes-patch-merge-key")
    return node.schema.get("x-kubernetes-list-map-keys", [merge_key] if merge_key else [])


def is_merged(node):
    """Whether several writers can share the list."""
    return bool(item_keys(node)) or node.schema.get("x-kubernetes-list-type") == "set"


def numbered(value, number):
    """Another value of the same form, which is probably valid too."""
    if isinstance(value, str) and number:
        is_range = value.startswith("198.18.")
        return value.replace(".0.", f".{number}.") if is_range else value + str(number)
    return value + number if type(value) is int else value


def distinct_items(node, name, count):
    """Ordinary items for a list, with different keys."""
    item = ordinary(node.child(ITEM), name)
    if not isinstance(item, dict):
        return [numbered(item, number) for number in range(count)]
    item = {
        **{key: ordinary(node.child(ITEM).child(key), key) for key in item_keys(node)[:1]},
        **item,
    }
    keys = [key for key in [*item_keys(node), "name"] if key in item]
    return [
        {**item, **{key: numbered(item[key], number) for key in keys}} for number in range(count)
    ]


def node_at(root, path):
    for key in path:
        root = root.child(key)
    return root


def with_value(value, node, path, new, name=""):
    """A copy of `value` with `new` at the path. Missing parents get ordinary values."""
    if not path:
        return copy.deepcopy(new)
    key, child = path[0], node.child(path[0])
    name = key if key in node.fields else name
    if key == ITEM:
        first = value[0] if value else ordinary(child, name)
        return [with_value(first, child, path[1:], new, name), *value[1:]]
    if len(path) == 1 and new is REMOVED:
        return {field: held for field, held in value.items() if field != key}
    inner = value[key] if key in value else ordinary(child, name)
    if key not in value and node.type_name in examples.UNIONS:
        kept = examples.UNIONS[node.type_name]
        value = {field: held for field, held in value.items() if field in kept or key in kept}
    return {**value, key: with_value(inner, child, path[1:], new, name)}


def minimal_object(resource, name):
    """A valid object. `name` is a variable, such as ${ns}."""
    made = {"apiVersion": resource.api_version, "kind": resource.kind, "metadata": {"name": name}}
    fields = examples.kind(resource.api_version, resource.kind, name)
    return {**made, **copy.deepcopy(ordinary(resource.root, "") if fields is None else fields)}


def smaller(value):
    """Yields copies of a JSON value that lack one field or item, the outer ones first."""
    if not isinstance(value, (dict, list)):
        return
    keys = list(value) if isinstance(value, dict) else range(len(value))
    for key in keys:
        less = copy.copy(value)
        del less[key]
        yield less
    for key in keys:
        for inner in smaller(value[key]):
            less = copy.copy(value)
            less[key] = inner
            yield less
