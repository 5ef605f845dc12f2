"""The importer, on a few facts about two made-up kinds."""

import pathlib
import tempfile
import unittest

import capnp_text
from facts import Facts, parse_markers
from known_types import KnownTypes

FACTS = {
    "kinds.tsv": [
        "group|version|kind|resource|singular|shortNames|categories|namespaced|verbs|"
        "subresources(...)",
        "zoo.example|v1|Cage|cages|cage|cg|all|true|"
        "create,delete,deletecollection,get,list,patch,update,watch|status=Cage:get,patch,update",
    ],
    "types.tsv": [
        "group/version|type|openapiName|gvks|mapType|fieldCount",
        "zoo/v1|Cage|io.zoo.v1.Cage|zoo.example/v1/Cage||3",
        "zoo/v1|CageSpec|io.zoo.v1.CageSpec|||2",
    ],
    "fields.tsv": [
        "group/version|type|field|fieldType|required|nullable|default|enum|listType|listMapKeys|"
        "mapType|patchStrategy"
        "|patchMergeKey|protoField|protoLabel|protoType|union",
        "zoo/v1|Cage|kind|string||||||||||||",
        "zoo/v1|Cage|spec|zoo/v1 CageSpec||||||||||2||",
        "zoo/v1|CageSpec|animals|[]string|||||set|||merge||1.3||",
        "zoo/v1|CageSpec|places|int32||||||||||2||",
        "zoo/v1|CageSpec|x-type|string|required|||Big;Small||||||4||",
    ],
    "emit.tsv": [
        "type|field|kind|emit",
        "zoo/v1.Cage|kind|string|nonzero",
        "zoo/v1.Cage|spec|struct zoo/v1.CageSpec|always-struct",
        "zoo/v1.CageSpec|places|int32|present",
        "zoo/v1.CageSpec|x-type|string|always-zero",
        "zoo/v1.CageSpec|animals|slice|nonzero",
    ],
    "tables.tsv": [
        "group|version|resource|index|name|type|format|priority",
        "zoo.example|v1|cages|0|Name|string|name|0",
    ],
    "markers.tsv": [
        "group/version|type|field|markers",
        'zoo/v1|CageSpec|places|+k8s:beta(since: "1.37")=+k8s:minimum=1',
    ],
    "observed-defaults.tsv": [
        "apiVersion|kind|scenario:step|pointer|value",
        "zoo.example/v1|Cage|x|/metadata/generation|1",
        "zoo.example/v1|Cage|x|/spec/places|4",
    ],
}
EXPECTED = """\
struct Cage
    $Api.kind(plural = "cages", short = ["cg"], categories = ["all"], status = true,
      columns = [
        (name = "Name", format = "name")]) {
  spec @0 :CageSpec $Api.proto(2) $Api.always;
}

struct CageSpec {
  places :union $Api.proto(2) $Api.default("4") $Api.min(1) { unset @0 :Void; value @1 :Int32; }
  xType @2 :Text $Api.proto(4) $Api.always $Api.required $Api.enum(["Big", "Small"])
      $Api.json("x-type");
  animals @3 :List(Text) $Api.proto(3) $Api.embed(1) $Api.set $Api.patchMergeKey("");
}
"""


class Import(unittest.TestCase):
    def test_structs_carry_what_the_facts_say(self):
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            for file, lines in FACTS.items():
                # Within a cell, a semicolon stands for the bar that separates allowed values.
                text = "\n".join(lines).replace("|", "\t").replace("Big;Small", "Big|Small")
                (folder / file).write_text(text + "\n", encoding="utf-8")
            facts = Facts(folder, package="zoo/v1")
            known = KnownTypes(folder, facts)
            self.assertEqual(facts.kind_names(), ["zoo/v1 Cage"])
            text = capnp_text.render(facts, known, ["zoo/v1 Cage", "zoo/v1 CageSpec"])
        self.assertEqual(text[text.index("struct") :], EXPECTED)
        self.assertIn(
            '$Api.package(namespace = "zoo", group = "zoo.example", version = "v1",', text
        )

    def test_only_the_last_part_of_a_marker_counts(self):
        self.assertEqual(
            parse_markers("+required;+k8s:alpha(x)=+k8s:maxItems=3"),
            {"required": "", "k8s:maxItems": "3"},
        )


if __name__ == "__main__":
    unittest.main()
