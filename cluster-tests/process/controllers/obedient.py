#!/usr/bin/env python3
"""A controller for tests, named $NAME. It does what the key "do" of each ConfigMap says."""

import os
import time

import shoal
from shoal import kinds

NAME = os.environ["NAME"]


def tickets(order, context):
    """Creates Secrets with generated names, one at a time. A repeated write would leave one too
    many."""
    labels = {"order": order["metadata"]["name"]}
    issued = len(context.list(kinds.Secret, labels=labels))
    plan = shoal.Plan()
    if issued < int(order["data"]["count"]):
        metadata = {
            "generateName": "ticket-",
            "namespace": NAME,
            "labels": {**labels, "number": str(issued)},
        }
        plan.unit().create({"apiVersion": "v1", "kind": "Secret", "metadata": metadata})
    return plan


def reconcile(order, context):
    name, action = order["metadata"]["name"], shoal.field(order, "data.do")
    value = shoal.field(order, "data.value", "")
    match action:
        case None:
            return shoal.Desired()
        case "tickets":
            return tickets(order, context)
        case "raise":
            raise ValueError("no such colour")
        case "crash":
            os._exit(9)
        case "hang":
            time.sleep(9999)
        case "nonsense":
            return shoal.Desired([kinds.Secret(name, data=["not", "a", "map"])])
        case "huge":
            return shoal.Desired([kinds.Secret(name, stringData={"key": "x" * 17_000_000})])
        case "read-all":
            context.list(kinds.Pod, namespace="")
        case "endless":
            value = shoal.field(context.child(kinds.Secret, name), "metadata.resourceVersion", "")
    return shoal.Desired([kinds.Secret(name, labels={"value": value})])


shoal.Controller(
    NAME, kinds.ConfigMap, reconcile, children=[kinds.Secret], writes=[kinds.Secret]
).run()
