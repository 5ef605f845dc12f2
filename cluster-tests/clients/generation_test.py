"""Tests the parts of differential: generated values, symptoms, shrinking and saving."""

import json
import pathlib
import random
import tempfile
import unittest

from generation import schemas, values
from generation.findings import Finding, Judge, known_symptoms, save, symptoms
from generation.probes import probe_scenarios
from generation.resources import custom_resource, places_of
from generation.sequences import Sequence
from generation.steps import step
from recording.client import Answer
from recording.comparison import compare
from recording.play import Result
from recording.record import recorded_step
from recording.scenario import Scenario

METADATA = {
    "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta": {
        "properties": {"name": {"type": "string"}, "uid": {"type": "string"}}
    }
}
WIDGETS = custom_resource(schemas.DEFINITIONS[0], METADATA)
PLACES = list(places_of(WIDGETS))


class Server:
    """Returns the body of each request. It refuses those that contain the word `refused`."""

    def __init__(self, refused=None):
        self.refused = refused

    def ask(self, request, stream=False, max_events=None):
        if self.refused and self.refused.encode() in request.body:
            causes = [{"field": f"spec.items[0].{self.refused}", "reason": "FieldValueInvalid"}]
            return Answer(422, {}, {"status": "Failure", "details": {"causes": causes}})
        return Answer(200, {}, json.loads(request.body))


def scenario(*bodies, **more):
    return Scenario(
        "differential/widgets",
        {},
        [],
        [
            step(f"write {index}" + " #" * (len(bodies) > 1), "PUT", "/", body, **more)
            for index, body in enumerate(bodies)
        ],
    )


class Generation(unittest.TestCase):
    def test_places_are_found_in_lists_but_not_in_fields_of_the_server(self):
        paths = [place.path for place in PLACES]
        self.assertIn(("spec", "steps", 0, "port"), paths)
        self.assertNotIn(("metadata", "uid"), paths)

    def test_missing_parents_get_their_required_fields(self):
        made = values.with_value({}, WIDGETS.root, ("spec", "ports", 0, "port"), -1)
        self.assertEqual({"spec": {"ports": [{"name": "abc", "port": -1}]}}, made)

    def test_each_field_is_probed(self):
        names = {
            one["name"].split()[1]
            for made in probe_scenarios(PLACES, random.Random(1))
            for one in made.steps
            if "dryRun" in one.get("query", {})
        }
        self.assertEqual({".".join(map(str, place.path)) for place in PLACES}, names)

    def test_a_seed_repeats_a_sequence(self):
        one, same, other = (
            Sequence(WIDGETS, PLACES, random.Random(seed)).scenario() for seed in (1, 1, 2)
        )
        self.assertEqual(one, same)
        self.assertNotEqual(one, other)


class Findings(unittest.TestCase):
    def test_equal_servers_have_none(self):
        self.assertEqual([], Judge(Server("b"), Server("b")).findings(scenario({"a": 1}, {"b": 1})))

    def test_a_difference_is_shrunk_to_its_cause(self):
        judge = Judge(Server("bad"), Server())
        (found,) = judge.findings(scenario({"a": 1}, {"a": 1, "x": {"bad": 1, "y": 2}}, {"bad": 2}))
        self.assertEqual("status 422/200 missing cause items.bad FieldValueInvalid", found.symptom)
        small = judge.shrunk(found, 50)
        self.assertEqual([{"x": {"bad": 1}}], [one["body"] for one in small.scenario.steps])

    def test_only_texts_for_people_are_wording(self):
        def is_wording(status, expected, *actual, mode="exact"):
            recorded = {"status": status, "response": expected, "mode": mode}
            return Finding(
                "", Scenario("", {}, [], [recorded]), 0, compare(recorded, *actual)
            ).is_wording

        error = {
            "status": "Failure",
            "reason": "Invalid",
            "message": "a",
            "details": {"causes": [{}]},
        }
        for mode in "exact", "reason":
            self.assertTrue(
                is_wording(422, error, 422, {}, {**error, "message": "b", "details": {}}, mode=mode)
            )
            self.assertFalse(
                is_wording(422, error, 422, {}, {**error, "details": {"name": "b"}}, mode=mode)
            )
        self.assertTrue(is_wording(200, {}, 200, {"warning": ["b"]}, {}))
        self.assertTrue(
            is_wording(200, {"rows": [{"cells": [1]}]}, 200, {}, {"rows": [{"cells": [2]}]})
        )
        self.assertFalse(is_wording(200, {"rows": [{"cells": [1]}]}, 200, {}, {"rows": []}))
        self.assertFalse(is_wording(422, error, 400, {}, {**error, "message": "b"}))
        self.assertFalse(is_wording(422, error, 422, {}, {**error, "reason": "BadRequest"}))
        self.assertFalse(
            is_wording(200, {"message": "a"}, 200, {"warning": ["b"]}, {"message": "b"})
        )

    def test_a_difference_that_does_not_occur_again_is_not_shrunk(self):
        judge = Judge(Server("bad"), Server())
        (found,) = judge.findings(scenario({"bad": 1}))
        judge.reference.refused = None
        self.assertIsNone(judge.shrunk(found, 50))

    def test_a_symptom_is_known_only_while_a_listed_step_shows_it(self):
        (found,) = Judge(Server("bad"), Server()).findings(scenario({"bad": 1}))
        listed = set(found.scenario.step_names())
        self.assertEqual({found.symptom}, known_symptoms(Server(), [found.scenario], listed))
        self.assertEqual(set(), known_symptoms(Server("bad"), [found.scenario], listed))
        self.assertEqual(set(), known_symptoms(Server(), [found.scenario], set()))

    def test_the_probes_of_a_resource_are_saved_in_one_file(self):
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            for word in ("one", "two", "two"):
                probe = scenario({word: 1}, query={"dryRun": "All"})
                save(Judge(Server(word), Server()).findings(probe)[0], folder)
            saved = Scenario.read(folder / "differential/widgets.jsonl")
        self.assertEqual([{"one": 1}, {"two": 1}], [one["body"] for one in saved.steps])
        self.assertEqual([422, 422], [one["status"] for one in saved.steps])

    def test_a_lost_event_has_another_symptom_than_one_that_shows_no_change(self):
        def symptoms_of(expected, actual):
            events = [
                [{"type": "MODIFIED", "object": {"a": value}} for value in side]
                for side in (expected, actual)
            ]
            watch = {"path": "/things", "stream": True, "status": 200, "response_events": events[0]}
            return symptoms(
                watch,
                Result("", "", compare(watch, 200, {}, events[1]), Answer(200, {}, events[1])),
            )

        self.assertEqual(["event of a write that changes nothing"], symptoms_of("1122", "12"))
        for expected, actual in ("123", "13"), ("12", "122"):
            self.assertEqual(["other number of events of things"], symptoms_of(expected, actual))

    def test_a_missing_manager_of_one_field_does_not_hide_that_of_another(self):
        def symptoms_of(field):
            entry = {
                "manager": "a",
                "operation": "Update",
                "fieldsV1": {"f:spec": {f"f:{field}": {}}},
            }
            write = {
                "path": "/",
                "status": 200,
                "response": {"metadata": {"managedFields": [entry]}},
            }
            return symptoms(
                write,
                Result(
                    "",
                    "",
                    compare(write, 200, {}, {"metadata": {}}),
                    Answer(200, {}, {"metadata": {}}),
                ),
            )

        self.assertEqual(["missing Update entry of object for spec.one"], symptoms_of("one"))
        self.assertNotEqual(symptoms_of("one"), symptoms_of("two"))

    def test_a_refused_field_has_one_symptom_in_all_empty_types_and_another_elsewhere(self):
        def symptoms_of(path, status=200):
            write = {"path": "/", "method": "PATCH", "status": status, "response": {}}
            error = {
                "kind": "Status",
                "status": "Failure",
                "message": f"{path}: field not declared in schema",
            }
            return symptoms(
                write, Result("", "", compare(write, 500, {}, error), Answer(500, {}, error))
            )

        known = symptoms_of(".spec.scheduling.disruptionMode.single.a")
        self.assertEqual(
            known, symptoms_of(".spec.jobTemplate.spec.scheduling.disruptionMode.all.a")
        )
        self.assertEqual(known, symptoms_of(".spec.scheduling.disruptionMode.single.a", 422))
        self.assertNotEqual(known, symptoms_of(".spec.scheduling.disruptionMode.a"))

    def test_a_status_of_the_wrong_type_explains_only_other_managers(self):
        def symptoms_of(target, metadata):
            write = {
                "path": "/",
                "status": 200,
                "body": [{"op": "move", "from": "/spec/a", "path": target}],
                "response": {"metadata": metadata},
            }
            return symptoms(
                write,
                Result(
                    "",
                    "",
                    compare(write, 200, {}, {"metadata": {}}),
                    Answer(200, {}, {"metadata": {}}),
                ),
            )

        managers = {"managedFields": [{"manager": "a", "operation": "Update"}]}
        known = ["managers after a status of the wrong type"]
        self.assertEqual(known, symptoms_of("/status", managers))
        self.assertNotEqual(known, symptoms_of("/status/a", managers))
        self.assertNotEqual(known, symptoms_of("/status", {**managers, "finalizers": ["a"]}))

    def test_messages_with_internals_of_go_are_not_compared(self):
        for message, mode in {"spec: Required value": None, "scheme.go:111": "reason"}.items():
            answer = Answer(400, {}, {"status": "Failure", "message": message})
            self.assertEqual(mode, recorded_step({}, answer).get("mode"))


if __name__ == "__main__":
    unittest.main()
