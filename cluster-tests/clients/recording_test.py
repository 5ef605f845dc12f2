"""Tests the parts of replay: masks, comparison modes, requests, the list of known differences."""

import datetime
import unittest

from recording import protobuf
from recording.client import Answer
from recording.comparison import compare
from recording.known import listed_steps, removable, unlisted, without_steps
from recording.masks import Mask
from recording.play import Result, is_reached
from recording.scenario import first_values, request

NOW = datetime.datetime(2026, 3, 1, 12, tzinfo=datetime.timezone.utc).timestamp()
UID = "0f8fad5b-d9cb-469f-a165-70867728950e"


def masked(value, path="/api/v1/pods", **variables):
    return Mask(variables, path, NOW).value(value)


def differences(mode, expected, actual, status=200, headers=None):
    step = {"mode": mode, "status": 200, "response_headers": {}, "response": expected}
    found = compare(step, status, headers or {}, actual)
    return [difference.path for difference in found]


class Masks(unittest.TestCase):
    def test_only_a_terminating_namespace_has_finalizers_without_order(self):
        def order(path, **more):
            return Mask({}, path, NOW).value({"finalizers": ["b", "a"], **more})["finalizers"]

        self.assertEqual(["a", "b"], order("/api/v1/namespaces/a?dryRun=All", deletionTimestamp=""))
        self.assertEqual(["b", "a"], order("/api/v1/namespaces/a"))
        self.assertEqual(["b", "a"], order("/api/v1/namespaces/a/pods", deletionTimestamp=""))

    def test_texts(self):
        for text, expected in {
            f"UID in precondition: {UID}": "UID in precondition: <uid>",
            "kube-api-access-x2x4z": "kube-api-access-<suffix>",
            "10.96.7.12": "<clusterIP>",
            "10.96.0.20": "10.96.0.20",
            "resource version: 99, current: 12": "resource version: 99, current: <rv>",
            "too old resource version: 1 (407)": "too old resource version: <rv> (<rv>)",
            '{\\"resourceVersion\\":\\"17\\"}': '{\\"resourceVersion\\":\\"<rv>\\"}',
            "80:30086/TCP,81:30085/TCP": "80:<nodePort>/TCP,81:30085/TCP",
        }.items():
            with self.subTest(text):
                self.assertEqual(expected, masked(text))

    def test_only_times_close_to_now(self):
        self.assertEqual("<time>", masked("2026-03-01T11:59:00Z"))
        self.assertEqual("<microtime>", masked("2026-03-02T11:59:00.123456Z"))
        self.assertEqual("2020-01-01T00:00:00Z", masked("2020-01-01T00:00:00Z"))
        self.assertEqual("2026-99-01T00:00:00Z", masked("2026-99-01T00:00:00Z"))

    def test_variables_longest_first_in_keys_and_values(self):
        self.assertEqual(
            {"${longer}": "in ${ns}"},
            masked({"cf-abcdef": "in cf-abc"}, ns="cf-abc", longer="cf-abcdef"),
        )
        self.assertEqual("a 12345", masked("a 12345", short="a", number="12345"))

    def test_fields(self):
        self.assertEqual(
            {"resourceVersion": "<rv>", "continue": "<continue>", "nodePort": "<nodePort>"},
            masked({"resourceVersion": "12", "continue": "abc", "nodePort": 31000}),
        )
        self.assertEqual(
            {"resourceVersion": "0", "continue": "", "nodePort": 30010},
            masked({"resourceVersion": "0", "continue": "", "nodePort": 30010}),
        )
        self.assertEqual(
            {"generateName": "web-", "name": "web-<suffix>"},
            masked({"generateName": "web-", "name": "web-x2x4z"}),
        )
        hashes = {"storageVersionHash": "tuvwx="}
        self.assertEqual(hashes, masked(hashes, "/apis/apps/v1"))
        self.assertEqual({"storageVersionHash": "<hash>"}, masked(hashes, "/apis/x.example.com/v1"))

    def test_ages_in_tables(self):
        self.assertEqual(
            {"cells": ["web", "<age>", 3, "5 minutes"]},
            masked({"cells": ["web", "3m2s", 3, "5 minutes"]}),
        )

    def test_causes_of_conflicts_have_no_order(self):
        def conflict(*fields):
            causes = [{"field": field} for field in fields]
            return {"kind": "Status", "reason": "Conflict", "details": {"causes": causes}}

        self.assertEqual(conflict("a", "b"), masked(conflict("b", "a")))


class Modes(unittest.TestCase):
    def test_exact(self):
        self.assertEqual([], differences("exact", {"a": 1, "b": 2}, {"b": 2, "a": 1}))
        self.assertEqual(["/a", "/b"], differences("exact", {"a": None}, {"b": 1}))
        self.assertEqual(["/a/1"], differences("exact", {"a": [1, 2]}, {"a": [1, 3]}))
        self.assertEqual(["/a"], differences("exact", {"a": [1]}, {"a": [1, 2]}))
        self.assertEqual(["/a"], differences("exact", {"a": True}, {"a": 1}))
        self.assertEqual(["status"], differences("exact", {}, {}, status=201))
        self.assertEqual(
            ["headers/warning"], differences("exact", {}, {}, headers={"warning": ["w"]})
        )

    def test_reason_ignores_the_message_of_an_error(self):
        def error(reason, message, field):
            causes = [{"reason": "FieldValueInvalid", "field": field, "message": message}]
            return {
                "kind": "Status",
                "status": "Failure",
                "reason": reason,
                "message": message,
                "details": {"causes": causes},
            }

        expected = error("Invalid", "one", "spec")
        self.assertEqual([], differences("reason", expected, error("Invalid", "two", "spec")))
        self.assertEqual(
            ["/causes/0/1"], differences("reason", expected, error("Invalid", "one", "data"))
        )
        self.assertEqual(["/reason"], differences("reason", expected, error("Gone", "one", "spec")))

    def test_subset_finds_items_by_name(self):
        expected = {"items": [{"name": "b", "x": 1}]}
        more = {"items": [{"name": "a"}, {"name": "b", "x": 1}], "y": 1}
        self.assertEqual([], differences("subset", expected, more))
        self.assertEqual(
            ["/items/b/x"], differences("subset", expected, {"items": [{"name": "b", "x": 2}]})
        )
        self.assertEqual(["/items/b"], differences("subset", expected, {"items": []}))

    def test_shape_compares_types(self):
        expected = {"a": [{"b": 1}], "c": ""}
        self.assertEqual([], differences("shape", expected, {"a": [{"b": 2.5}], "c": "c", "d": 1}))
        self.assertEqual(["/a/0/b", "/c"], differences("shape", expected, {"a": [{"b": ""}]}))
        self.assertEqual(["/a"], differences("shape", expected, {"a": [], "c": ""}))

    def test_status_and_setup(self):
        self.assertEqual([], differences("status", {"a": 1}, {}))
        self.assertEqual(["status"], differences("status", {}, {}, status=404))
        self.assertEqual([], differences("setup", {}, {}, status=409))
        self.assertEqual(["status"], differences("setup", {}, {}, status=500))


class Requests(unittest.TestCase):
    def test_variables_and_defaults(self):
        step = {
            "method": "POST",
            "path": "/api/v1/namespaces/${ns}/pods",
            "query": {"dryRun": ["All", "x y"]},
            "body": {"name": "${ns}"},
        }
        made = request(step, {"ns": "one"})
        self.assertEqual("/api/v1/namespaces/one/pods?dryRun=All&dryRun=x+y", made.path)
        self.assertEqual(b'{"name":"one"}', made.body)
        json_type = "application/json"
        self.assertEqual({"Accept": json_type, "Content-Type": json_type}, made.headers)

    def test_an_edited_answer(self):
        captured = {"spec": {"a": 1, "b": [1, 2]}}
        edits = {
            "var": "object",
            "remove": ["/spec/a", "/spec/b/0"],
            "set": {"/spec/b/-": 3, "/x~1y": "${ns}"},
        }
        step = {"method": "PUT", "path": "/", "body_from": edits}
        made = request(step, {"object": captured, "ns": "one"})
        self.assertEqual(b'{"spec":{"b":[2,3]},"x/y":"one"}', made.body)
        self.assertEqual({"spec": {"a": 1, "b": [1, 2]}}, captured)

    def test_random_names_have_a_fixed_length(self):
        values = first_values({"ns": {"prefix": "cf-"}, "fixed": "x"})
        self.assertRegex(values["ns"], "^cf-[a-z0-9]{8}$")
        self.assertEqual("x", values["fixed"])

    def test_a_step_waits_for_a_status_and_values(self):
        poll = {"status": 200, "match": {"/conditions/1/status": "True"}}
        reached = {"conditions": [{}, {"status": "True"}]}
        self.assertTrue(is_reached(poll, Answer(200, {}, reached)))
        self.assertFalse(is_reached(poll, Answer(404, {}, reached)))
        self.assertFalse(is_reached(poll, Answer(200, {}, {"conditions": [{}]})))


class Protobuf(unittest.TestCase):
    POD = (
        b"k8s\0\n\t\n\x02v1\x12\x03Pod\x12\x15\n\x05\n\x03web\x10\xac\x02\x10\x01"
        b"\x1a\x02\xff\x00\x22\x03\na\n"
    )

    def test_bytes_survive_decoding_and_encoding(self):
        value = protobuf.decode(self.POD)
        self.assertEqual(
            {"1": {"1": "web"}, "2": [300, 1], "3": "\udcff\0", "4": "\na\n"}, value["k8s"]["2"]
        )
        step = {"method": "PUT", "path": "/", "body_from": {"var": "pod"}}
        self.assertEqual(self.POD, request(step, {"pod": value}).body)

    def test_an_error_has_the_form_of_json(self):
        status = {"2": "Failure", "3": "", "5": {"4": {"1": "Why", "3": "spec"}}, "6": 422}
        data = protobuf.encode({"k8s": {"1": {"1": "v1", "2": "Status"}, "2": status}})
        self.assertEqual(
            {
                "kind": "Status",
                "metadata": {},
                "status": "Failure",
                "code": 422,
                "details": {"causes": [{"reason": "Why", "field": "spec"}]},
            },
            protobuf.decode_answer(data),
        )

    def test_masks_find_metadata_by_its_numbers(self):
        def pod(uid, version, seconds):
            metadata = {"5": uid, "6": version, "8": {"1": seconds}}
            return {"k8s": {"1": {"2": "Pod"}, "2": {"1": metadata, "2": {"6": "12"}}}}

        self.assertEqual(pod("<uid>", "<rv>", "<time>"), masked(pod(UID, "12", int(NOW))))


class KnownDifferences(unittest.TestCase):
    LIST = (
        "# About this list.\n\n# Reason one.\na/b: create\na/b: create #2\n\n"
        "# Reason two.\na/c: get\n"
    )

    def test_steps(self):
        self.assertEqual(["a/b: create", "a/b: create #2", "a/c: get"], listed_steps(self.LIST))

    def test_a_step_must_be_in_the_list_exactly_if_it_differs(self):
        results = [
            Result("a/b: create", "", []),
            Result("a/b: get", "", ["difference"]),
            Result("a/c: get", "", ["difference"]),
        ]
        known = {"a/b: create", "a/c: get", "a/z: renamed"}
        self.assertEqual([results[1]], unlisted(results, known))
        self.assertEqual({"a/b: create"}, removable(results, known, is_complete=False))
        self.assertEqual(
            {"a/b: create", "a/z: renamed"}, removable(results, known, is_complete=True)
        )

    def test_removing_the_last_step_of_a_block_removes_its_comment(self):
        self.assertEqual(self.LIST, without_steps(self.LIST, set()))
        self.assertEqual(
            "# About this list.\n\n# Reason one.\na/b: create #2\n",
            without_steps(self.LIST, {"a/b: create", "a/c: get"}),
        )


if __name__ == "__main__":
    unittest.main()
