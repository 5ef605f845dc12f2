"""Tests the kit for unit tests."""

import datetime
import unittest

import shoal
from shoal import kinds, testing

SECRETS = [
    kinds.Secret("a", labels={"tier": "web"}),
    kinds.Secret("b", labels={"tier": "db", "old": ""}),
    kinds.Secret("c", namespace="team"),
    kinds.Secret("elsewhere", namespace="other"),
]


def remove_selected(order, context):
    plan = shoal.Plan()
    for secret in context.list(kinds.Secret, labels=order.pop("data")["selector"]):
        plan.unit().delete(secret)
    return plan


class Testing(unittest.TestCase):
    def test_reads_respect_kinds_namespaces_and_selectors(self):
        for selector, names in {
            "": "abc",
            "tier=web": "a",
            "tier!=web": "bc",
            "tier, !old": "a",
            "tier in (web, db),old": "b",
            "tier notin (db)": "ac",
        }.items():
            order = kinds.ConfigMap("order", namespace="team", data={"selector": selector})
            writes = testing.call(remove_selected, order, objects=SECRETS).writes
            self.assertEqual(
                [(verb, each["metadata"]["name"]) for verb, each in writes],
                [("delete", name) for name in names],
            )
            self.assertIn("data", order)

    def test_an_exception_passes_through(self):
        self.assertRaises(KeyError, testing.call, remove_selected, kinds.ConfigMap("order"))

    def test_the_result_has_each_part_of_the_decision(self):
        def reconcile(_, context):
            context.requeue_after(60)
            context.event("Seen", context.now.date().isoformat())
            return shoal.Desired(
                context.children(kinds.Secret), context.actor("bucket").report, finalizer=True
            )

        result = testing.call(
            reconcile,
            kinds.ConfigMap("order"),
            children=SECRETS[:1],
            objects=SECRETS[1:],
            actors={"bucket": shoal.ActorState({"id": 7}, "")},
        )
        self.assertEqual(
            (result.child(kinds.Secret, "a"), result.status, result.finalizer),
            (SECRETS[0], {"id": 7}, True),
        )
        self.assertEqual(
            (result.requeue_after, result.events[0]["message"]),
            (datetime.timedelta(minutes=1), "2026-01-01"),
        )
        self.assertRaisesRegex(LookupError, r"it has \['a'\]", result.child, kinds.Secret, "b")
