"""Tests the classes and the CustomResourceDefinition that a schema gives."""

import dataclasses
import datetime
import importlib
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

import shoal
from fake_shoald import SDK
from shoal._reviews import Reviews
from shoal._schema.definition import plural_of
from shoal._schema.importer import read

SHARED = SDK.parent / "testdata"
HEADER = '@0xe41a7c93b85d20f7; using Shoal = import "/shoal.capnp";\n'
RESOURCE = '$Shoal.resource(group = "a.b")'
REFUSED = {
    "struct A { b @0 :Nothing; }": "line 2: Not defined: Nothing",
    "struct A { b @0 :UInt8; }": "A.b: the type uint8 is not supported",
    "struct A { union { b @0 :Text; c @1 :Text; } }": "A: unions",
    "struct A { b :group { c @0 :Text; } }": "A.b: unions and groups",
    "struct A(T) { b @0 :Text; }": "A: unions and generic",
    "struct A { b @0 :List(A); }": "A.b: A contains itself",
    "struct A { b @0 :List(List(Text)); }": "A.b: a list or map may not contain",
    "struct A { b @0 :Shoal.Map; }": "A.b: the map has no type",
    'struct A { b @0 :List(Text) = ["x"]; }': "A.b: only a number",
    "struct A { b @0 :Int32 = 1 $Shoal.required; }": "A.b: a required field may not",
    "struct A { b @0 :Int32 = 1 $Shoal.min(2); }": "A.b: the default is outside",
    'struct A { b @0 :Text = "x" $Shoal.enum(["y"]); }': "A.b: the default is not listed",
    "struct A { b @0 :Int32 $Shoal.min(2) $Shoal.max(1); }": "A.b: $Shoal.min is greater",
    'struct A { b @0 :Int32 $Shoal.pattern("x"); }': "A.b: $Shoal.pattern does not fit",
    'struct A { b @0 :List(C) $Shoal.listMap(["d"]); } struct C { d @0 :Text; }': (
        'A.b: the key "d"'
    ),
    'struct A { b @0 :List(C); } struct C { d @0 :Text $Shoal.column("D"); }': (
        "C.d: a field inside a list"
    ),
    'struct A { b @0 :Text; c @1 :Text $Shoal.json("b"); }': "A: two fields",
    'struct A $Shoal.resource(group = "a") {}': "A: the group must contain a dot",
    f"struct A {RESOURCE} {{ metadata @0 :Text; }}": "A: a resource gets the field metadata",
    f"struct A {RESOURCE} {{ status @0 :Text; }}": "A: the field status must be a struct",
    f"struct A {RESOURCE} {{}} struct B {{ a @0 :A; }}": "B.a: A is a resource",
    f"struct A {RESOURCE} $Shoal.scale() {{}}": (
        "A: $Shoal.scale needs a field of the type Int32 below .spec"
    ),
    f'struct A {RESOURCE} {{}} struct B $Shoal.resource(group = "a.b", kind = "A") {{}}': (
        "A: B has the same kind"
    ),
    'struct A { b @0 :Text $Shoal.rule(message = "m"); }': "A.b: $Shoal.rule needs",
}


class SchemaTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def load(self, folder, name):
        sys.path.insert(0, str(folder))
        self.addCleanup(sys.path.remove, str(folder))
        return importlib.import_module(name)

    def test_an_update_keeps_the_fields_that_the_class_does_not_know(self):
        library = self.load(SHARED, "everything_schema").Library.from_json(
            {
                "metadata": {"name": "a", "generateName": "b"},
                "new": 0,
                "status": {"visitors": 1, "new": 1},
                "spec": {"tags": ["t"], "shelves": [{"name": name, "new": name} for name in "abc"]},
            }
        )
        _, second, third = library.spec.shelves
        third.name = "d"
        spec = dataclasses.replace(
            library.spec, tags=[], shelves=[third, dataclasses.replace(second, rows=7)]
        )
        plan = shoal.Plan()
        plan.unit().update(
            dataclasses.replace(library, spec=spec, status=type(library.status)())
        ).apply(library)
        update, apply = shoal.Desired(plan=plan)._outcome()["desired"]["units"][0]["operations"]
        sent = json.loads(update["object"])
        self.assertEqual(
            (sent["new"], sent["status"], sent["metadata"]["generateName"]), (0, {"new": 1}, "b")
        )
        self.assertEqual(
            [(each["name"], each["new"]) for each in sent["spec"]["shelves"]],
            [("d", "c"), ("b", "b")],
        )
        self.assertNotIn("tags", sent["spec"])
        self.assertNotIn("new", apply["object"])

    def test_the_definitions_equal_those_of_the_cpp_sdk(self):
        goldens = sorted(SHARED.glob("*.crd.json"))
        self.assertTrue(goldens)
        for golden in goldens:
            expected = json.loads(golden.read_text())
            module = self.load(SHARED, golden.name.removesuffix(".crd.json") + "_schema")
            self.assertEqual(
                getattr(module, expected["spec"]["names"]["kind"]).DEFINITION, expected
            )

    def test_the_copied_schemas_are_up_to_date(self):
        subprocess.run(
            [sys.executable, "-B", SDK / "update_schemas", "--kinds", "--check"], check=True
        )

    def test_an_object_has_typed_fields_and_survives_a_round_trip(self):
        source = {
            "apiVersion": "test.shoal.dev/v1beta1",
            "kind": "Library",
            "metadata": {"name": "a", "generation": 2},
            "spec": {
                "title": "t",
                "floors": 0,
                "seats": 0,
                "rooms": 0,
                "open": False,
                "quiet": False,
                "fee": 2.0,
                "city": "",
                "size": "small",
                "logo": "AP8=",
                "shelves": [{"name": "s", "rows": 1}],
                "port": 0,
                "labels": {"k": "v"},
                "space": "2Gi",
                "extra": {},
                "hours": {"from": 8},
                "x-class": "c",
            },
            "status": {
                "opened": "2026-01-02T03:04:05Z",
                "conditions": [{"type": "A", "status": "True", "message": ""}],
            },
        }
        library = self.load(SHARED, "everything_schema").Library.from_json({**source, "unknown": 1})
        spec = library.spec
        self.assertEqual(
            (spec.logo, spec.shelves[0].rows, spec.hours.from_, spec.class_), (b"\0\xff", 1, 8, "c")
        )
        self.assertEqual(
            (spec.hours.until, spec.entrance, spec.tags, spec.policy), (None, None, [], "")
        )
        self.assertEqual(
            library.status.opened, datetime.datetime(2026, 1, 2, 3, 4, 5, tzinfo=datetime.UTC)
        )
        self.assertEqual(library.to_json(), source)

    def test_a_stored_value_of_another_type_is_refused_with_its_field_and_object(self):
        library = self.load(SHARED, "everything_schema").Library
        wrong = {
            "spec.floors must be an integer, but is a text": {"floors": "3"},
            "spec.floors must be an integer, but is a boolean": {"floors": True},
            "spec.floors must be an integer, but is a number": {"floors": 1.5},
            "spec.open must be a boolean, but is a text": {"open": "false"},
            "spec.title must be a text, but is an integer": {"title": 1},
            "spec.fee must be a number, but is a text": {"fee": "2"},
            "spec.logo must be a text in base64, but is a text in another format": {"logo": "?"},
            "spec.tags must be a list, but is a text": {"tags": "abc"},
            "spec.tags[1] must be a text, but is null": {"tags": ["a", None]},
            "spec.labels.k must be a text, but is a list": {"labels": {"k": []}},
            "spec.hours must be a map, but is an integer": {"hours": 8},
            "spec.shelves[0].rows must be an integer, but is a map": {"shelves": [{"rows": {}}]},
        }
        for message, spec in wrong.items():
            with self.subTest(message), self.assertRaises(shoal.WrongType) as caught:
                library.from_json({"metadata": {"namespace": "n", "name": "a"}, "spec": spec})
            self.assertIn(message.replace(" must", " of Library n/a must"), str(caught.exception))
        with self.assertRaisesRegex(
            shoal.WrongType, r"status.conditions\[0\].lastTransitionTime of Library must"
        ):
            library.from_json({"status": {"conditions": [{"lastTransitionTime": "noon"}]}})
        self.assertIs(type(library.from_json({"spec": {"floors": 3.0}}).spec.floors), int)

    def test_an_update_can_repair_a_stored_value(self):
        library = self.load(SHARED, "everything_schema").Library
        reviews = Reviews(library, [], None, lambda new, old: [f"{new.spec.floors} {old}"])
        texts = [json.dumps({"spec": {"floors": floors}}) for floors in (3, "3")]
        self.assertEqual(reviews.answer("validate", "", texts), {"problems": ["3 None"]})

    def test_a_request_with_a_value_of_the_wrong_type_is_invalid(self):
        reviews = Reviews(
            self.load(SHARED, "everything_schema").Library, [], self.fail, lambda new, old: []
        )
        text = json.dumps({"spec": {"floors": "3"}})
        self.assertEqual(reviews.answer("setDefaults", "", [text]), {"objects": [text, text]})
        self.assertIn("spec.floors", reviews.answer("validate", "", [text])["problems"][0])

    def test_a_value_without_a_form_in_json_is_refused_with_its_field(self):
        library = self.load(SHARED, "everything_schema").Library()
        library.spec.extra = {"all": [1, {2}]}
        with self.assertRaisesRegex(TypeError, r"^spec.extra.all\[1\]: a value of type set"):
            library.to_json()

    def test_names_of_children_equal_those_of_the_cpp_sdk(self):
        names = ["blog", "a" * 52, "blog.example.com", "1A", "a" * 53]
        self.assertEqual(
            [shoal.child_name(name) for name in names],
            [
                "blog",
                "a" * 52,
                "blog-example-com-bd0054cb25",
                "x1a-cf3d835a30",
                "a" * 41 + "-abe346a725",
            ],
        )

    def test_names_of_python_and_marks_in_texts_do_no_harm(self):
        (self.folder / "odd-names.capnp").write_text(
            HEADER
            + '''
            struct Any $Shoal.resource(group = "a.b", foreign = true) {
              list @0 :List(Text) ;  # """ {;
              # second

              # This line belongs to no field.
              str @1 :Text = "; # }"; podIPAddress @2 :Shoal.Map(Item);
              struct Item { int @0 :Int32; }
            }'''
        )
        [struct] = read(self.folder / "odd-names.capnp")
        self.assertEqual([field.comment for field in struct.fields], ['""" {; second', "", ""])
        odd = self.load(self.folder, "odd_names_schema").Any.from_json(
            {"podIPAddress": {"a": {"int": 1}}}
        )
        self.assertEqual(
            (odd.list, odd.str, odd.pod_ip_address["a"].int, odd.DEFINITION), ([], "; # }", 1, None)
        )

    def test_built_in_kinds_write_only_the_fields_that_are_set(self):
        pod = {
            "containers": [{"name": "c", "ports": [{"containerPort": 80, "hostIP": "::"}]}],
            "volumes": [{"name": "v", "emptyDir": {}}],
            "automountServiceAccountToken": False,
        }
        source = {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": "a"},
            "spec": {"replicas": 0, "template": {"metadata": {"labels": {"a": "b"}}, "spec": pod}},
        }
        typed = shoal.api.Deployment.from_json(source)
        self.assertEqual(
            (typed.status.ready_replicas, typed.spec.template.spec.containers[0].ports[0].host_ip),
            (0, "::"),
        )
        self.assertEqual(typed.to_json(), source)
        self.assertEqual(
            shoal.api.Secret(data={"k": b"v"}).to_json(),
            {"apiVersion": "v1", "kind": "Secret", "data": {"k": "dg=="}},
        )
        for name in dir(shoal.api):
            self.assertLessEqual(
                set(getattr(shoal.api, name)().to_json()), {"apiVersion", "kind"}, name
            )

    def test_each_version_needs_a_conversion_and_passes_through_the_primary(self):
        fleet = self.load(SHARED, "fleet")
        both = [
            shoal.Conversion(version, fleet.to_v1, fleet.from_v1)
            for version in (fleet.AlphaFleet, fleet.BetaFleet)
        ]
        with self.assertRaisesRegex(ValueError, "v1beta1 has no conversion"):
            Reviews(fleet.Fleet, both[:1], None, None)
        source = {
            "apiVersion": "test.shoal.dev/v1alpha1",
            "kind": "Fleet",
            "spec": {"size": 0, "owner": ""},
            "metadata": {"name": "a", "annotations": {"contact": "c"}},
        }
        answer = Reviews(fleet.Fleet, both, None, None).answer(
            "convert", "test.shoal.dev/v1beta1", [json.dumps(source)]
        )
        self.assertEqual(
            json.loads(answer["objects"][0]), {**source, "apiVersion": "test.shoal.dev/v1beta1"}
        )

    def test_plurals(self):
        self.assertEqual(
            [plural_of(kind) for kind in ("Box", "Policy", "Key", "Mesh", "Site")],
            ["boxes", "policies", "keys", "meshes", "sites"],
        )

    def test_an_invalid_schema_is_refused_with_the_name_of_the_field(self):
        file = self.folder / "bad.capnp"
        for text, message in REFUSED.items():
            file.write_text(HEADER + text)
            with self.subTest(text):
                with self.assertRaises(shoal.SchemaError) as caught:
                    read(file)
                self.assertIn(f"{file}: {message}", str(caught.exception))


if __name__ == "__main__":
    unittest.main()
