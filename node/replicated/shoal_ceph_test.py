"""Tests the parts of shoal-ceph that need no Ceph: its messages and its rules.

With REWRITE=1, it generates shoal_ceph/messages.py from the schema.
"""

import ast
import dataclasses
import json
import math
import os
import pathlib
import re
import runpy
import unittest

HERE = pathlib.Path(__file__).resolve().parent
SCHEMA = HERE.parents[1] / "schema/messages/ceph.capnp"
PLAIN_TYPES = {"Text": "str", "Bool": "bool", "Int32": "int", "Int64": "int"}
HEADER = '''"""Generated from schema/messages/ceph.capnp, which describes each field. Do not edit.

To update this file, run `REWRITE=1 tools/test -R shoal_ceph_test`.
"""

import dataclasses
'''


def snake_case(name):
    return re.sub("[A-Z]", lambda letter: "_" + letter[0].lower(), name)


def python_type(kind):
    if found := re.fullmatch(r"List\(Mail\.Entry\(Text, (.*)\)\)", kind):
        return f"dict[str, {python_type(found[1])}]"
    if found := re.fullmatch(r"List\((.*)\)", kind):
        return f"list[{python_type(found[1])}]"
    return PLAIN_TYPES.get(kind.removeprefix("Mail.Boxed"), kind)


def read_schema():
    """Returns the Python type of each field of each struct."""
    text = re.sub("#.*", "", SCHEMA.read_text())
    structs = {}
    for struct, body in re.findall(r"^struct (\w+) \{(.*?)^\}", text, re.DOTALL | re.MULTILINE):
        structs[struct] = {}
        for name, kind, annotations in re.findall(r"(\w+) @\d+ :([^$;]*)([^;]*);", body):
            optional = " | None = None" if "$Mail.optional" in annotations else ""
            structs[struct][snake_case(name)] = python_type(kind.strip()) + optional
    return structs


def generate_messages():
    structs = read_schema()
    del structs["CephRequest"]  # its members are the steps
    classes = {}

    def add(struct):
        for kind in structs[struct].values():
            for used in re.findall(r"\w+", kind):
                if used in structs:
                    add(used)
        fields = "".join(f"    {name}: {kind}\n" for name, kind in structs[struct].items())
        classes[struct] = f"\n\n@dataclasses.dataclass(kw_only=True)\nclass {struct}:\n{fields}"

    for struct in structs:
        add(struct)
    return HEADER + "".join(classes.values())


if os.environ.get("REWRITE") == "1":
    (HERE / "shoal_ceph/messages.py").write_text(generate_messages())

from shoal_ceph import codec, messages, rules


class Messages(unittest.TestCase):
    def test_the_classes_are_those_of_the_schema(self):
        self.assertEqual((HERE / "shoal_ceph/messages.py").read_text(), generate_messages())

    def test_each_step_takes_its_request_of_the_schema(self):
        requests = {}
        for name, step in runpy.run_path(str(HERE / "shoal-ceph"))["STEPS"].items():
            module = ast.parse((HERE / f"shoal_ceph/{step.module}.py").read_text())
            (function,) = (each for each in module.body if getattr(each, "name", "") == name)
            types = {each.arg: ast.unparse(each.annotation) for each in function.args.args}
            requests[name] = types.get("request", "Void")
        self.assertEqual(requests, read_schema()["CephRequest"])

    def test_each_missing_field_is_an_error(self):
        request = {"uuid": "u", "node": "n1"}
        request["space"] = {"device": "", "file_bytes": 1, "free_bytes_min": 0}
        self.assertEqual(
            json.loads(codec.encode(codec.decode(messages.CreateDisk, request))), request
        )
        for fields in (request, request["space"]):
            for name in list(fields):
                value = fields.pop(name)
                with self.assertRaisesRegex(ValueError, rf"CreateDisk.*\.{name} is missing"):
                    codec.decode(messages.CreateDisk, request)
                fields[name] = value

    def test_a_value_of_another_type_is_an_error(self):
        request = {"remove_monitor": "", "weights": {"a": 1}, "keep_down": ["a"], "purge_disk": ""}
        request["stuck_peerings"] = []
        self.assertIsNone(codec.decode(messages.CheckPool, request).volumes)
        for change in ({"weights": {"a": True}}, {"keep_down": "a"}, {"volumes": {"a": 1}}):
            with self.assertRaisesRegex(ValueError, "has the wrong type"):
                codec.decode(messages.CheckPool, request | change)

    def test_records_keep_the_format_of_the_first_release(self):
        for kind, text in (
            (messages.MonitorRecord, '{"name": "n1.1"}'),
            (messages.DiskRecord, '{"uuid": "u", "key": "k", "device": ""}'),
            (messages.DiskRecord, '{"uuid": "u", "key": "k", "device": "/dev/sdb", "number": 0}'),
            (messages.AttachmentRecord, '{"uid": "u", "epoch": 0}'),
        ):
            self.assertEqual(codec.encode(codec.decode(kind, json.loads(text))), text)
        connected = {"uid": "u", "epoch": 0, "client": "c", "device": None}
        self.assertIsNone(codec.decode(messages.AttachmentRecord, connected).device)


class Rules(unittest.TestCase):
    RECORD = messages.DiskRecord(uuid="own", key="", device="/dev/sdb")

    def test_a_member_keeps_its_store(self):
        self.assertFalse(rules.may_erase_monitor("a", members=["a", "b"]))
        self.assertTrue(rules.may_erase_monitor("a", members=["b", "c"]))

    def test_a_monitor_stays_if_the_quorum_needs_it(self):
        self.assertTrue(rules.may_remove_monitor("a", members=list("abc"), quorum=list("bc")))
        self.assertFalse(rules.may_remove_monitor("a", members=list("abc"), quorum=list("ab")))
        self.assertFalse(rules.may_remove_monitor("a", members=["a"], quorum=["a"]))

    def test_a_disk_is_erased_only_after_ceph_has_forgotten_it(self):
        self.assertFalse(rules.may_erase_disk(self.RECORD, ["other", "own"]))
        self.assertTrue(rules.may_erase_disk(self.RECORD, ["other"]))

    def test_a_disk_is_formatted_only_once(self):
        self.assertTrue(rules.may_format_disk(self.RECORD))
        self.assertFalse(rules.may_format_disk(dataclasses.replace(self.RECORD, number=0)))

    def test_only_a_device_with_the_own_label_is_wiped(self):
        self.assertTrue(rules.may_wipe_device(self.RECORD, "own"))
        self.assertFalse(rules.may_wipe_device(self.RECORD, "other"))
        self.assertFalse(rules.may_wipe_device(self.RECORD, None))

    def test_only_an_empty_disk_of_a_settled_pool_is_purged(self):
        zeros = {field.name: field.type() for field in dataclasses.fields(messages.DiskReport)}
        empty = messages.DiskReport(**zeros | {"draining": True})
        settled = messages.HealthReport(copies=3, settled=True, repair_bytes=0, problem="")
        self.assertTrue(rules.may_purge_disk(empty, settled))
        self.assertFalse(rules.may_purge_disk(empty, dataclasses.replace(settled, settled=False)))
        self.assertFalse(rules.may_purge_disk(dataclasses.replace(empty, groups=1), settled))
        self.assertFalse(rules.may_purge_disk(dataclasses.replace(empty, draining=False), settled))

    def test_only_an_empty_and_unused_device_is_taken(self):
        device = rules.Device(
            path="/dev/sdb", label_uuid=None, signatures=[], open_error=None, size_bytes=2 << 30
        )
        self.assertIsNone(rules.device_refusal(device))
        for change, reason in (
            ({"label_uuid": "other"}, "belongs to another Ceph cluster"),
            ({"signatures": ["ext4"]}, "has a signature of ext4"),
            ({"open_error": "busy"}, "is in use: busy"),
            ({"size_bytes": (2 << 30) - 1}, "a disk needs 2 GiB"),
        ):
            self.assertIn(reason, rules.device_refusal(dataclasses.replace(device, **change)))

    def test_only_a_new_volume_without_a_file_system_is_formatted(self):
        self.assertTrue(rules.may_format_volume(file_system_bytes=0, is_new=True))
        self.assertFalse(rules.may_format_volume(file_system_bytes=0, is_new=False))
        self.assertFalse(rules.may_format_volume(file_system_bytes=1 << 26, is_new=True))

    def test_a_complete_copy_is_not_overwritten(self):
        self.assertTrue(rules.may_copy_into(["10.0.0.1:0/1"]))
        self.assertFalse(rules.may_copy_into(["10.0.0.1:0/1", "complete"]))

    def test_the_snapshots_of_copies_and_of_later_writers_stay(self):
        self.assertTrue(rules.may_remove_snapshot(rules.backup_snapshot(9), last_epoch=9))
        self.assertFalse(rules.may_remove_snapshot(rules.backup_snapshot(10), last_epoch=9))
        self.assertFalse(rules.may_remove_snapshot("pvc-1", last_epoch=math.inf))


if __name__ == "__main__":
    unittest.main()
