"""Derives api.json and api.pyi of the package from schema/kinds, for the kinds in shoal.kinds."""

import json
import pathlib

import capnp
from shoal import Kind, kinds
from shoal._schema import built_in, source

ROOT = pathlib.Path(__file__).resolve().parents[3]
VALUES = {
    "Time": "Time",
    "MicroTime": "text",
    "Duration": "text",
    "IntOrString": "IntOrString",
    "Quantity": "Quantity",
    "Json": "Json",
    "ObjectMeta": "Metadata",
    "Condition": "Condition",
}
PARSER = capnp.SchemaParser()


def load(path):
    return PARSER.load(
        str(path), imports=[str(ROOT), str(pathlib.Path(capnp.__file__).parent.parent)]
    )


API = load(ROOT / "schema/api.capnp")
API_NAMES = {node.id: node.name for node in API.schema.node.nestedNodes}


def annotations_of(declaration):
    return {API_NAMES.get(each.id): each.value for each in declaration.annotations}


class Table:
    def __init__(self):
        self.structs, self._declared, self._ids = {}, {}, {}
        roots = {}
        for path in sorted(ROOT.glob("schema/kinds/*/*.capnp")):
            file = load(path).schema
            package = annotations_of(file.node)["package"].struct.as_struct(API.Package)
            for entry in file.node.nestedNodes:
                self._declared[entry.id] = (entry.name, file.get_nested(entry.name))
                roots[Kind(f"{package.group}/{package.version}".lstrip("/"), entry.name)] = entry.id
        for kind in vars(kinds).values():
            if isinstance(kind, Kind):
                fields = self.structs[self._struct(roots[kind])]
                fields[""] = kind.api_version
                del fields["metadata"]

    def _struct(self, type_id):
        name, schema = self._declared.get(type_id) or (API_NAMES[type_id], None)
        if name in VALUES:
            return VALUES[name]
        assert self._ids.setdefault(name, type_id) == type_id, f"two structs are named {name}"
        if name not in self.structs:
            self.structs[name] = dict(
                self._field(field) for field in schema.as_struct().fields_list
            )
        return name

    def _field(self, field):
        annotations = annotations_of(field.proto)
        key = annotations["json"].text if "json" in annotations else field.proto.name
        if field.proto.which() == "group":
            return key, "?" + self._type(field.schema.fields["value"].proto.slot.type)
        name = self._type(field.proto.slot.type)
        is_optional = "optional" in annotations or (
            name in self.structs and "always" not in annotations
        )
        return key, "?" + name if is_optional or name in ("IntOrString", "Quantity") else name

    def _type(self, of):
        if of.which() != "list":
            return self._struct(of.struct.typeId) if of.which() == "struct" else str(of.which())
        element = of.list.elementType
        if element.which() == "struct" and API_NAMES.get(element.struct.typeId) == "Entry":
            return "{" + self._type(element.struct.brand.scopes[0].bind[0].type)
        return "[" + self._type(element)


def files():
    rows = (
        f"{json.dumps(name)}: {json.dumps(fields)}"
        for name, fields in sorted(Table().structs.items())
    )
    table = "{\n" + ",\n".join(rows) + "\n}\n"
    stub = source.stub(list(built_in.read(table).values()), "schema/kinds")
    return {
        "api.json": table,
        "api.pyi": stub.replace("when the controller starts", "by update_schemas").replace(
            "\n\n\n", "\n"
        ),
    }
