#!/usr/bin/env python3
"""Controllers for planted_test.py. The variable VARIANT names the function that reconciles."""

import base64
import functools
import hashlib
import itertools
import os
import random
import secrets
import socket
import time

import shoal
from shoal import Desired, DesiredActor, Plan, field, kinds
from widget_schema import Widget

SESSION = int(os.environ["SHOAL_CONTROLLER_FD"])
SUFFIX = secrets.token_hex(4)
CALLS = itertools.count()
MEMORY = {}


class Account(shoal.Actor):
    def configure(self):
        raise AssertionError("the scenario plays this actor")


class Ticker(Account):
    pass


def page(widget, name=None, **data):
    return kinds.ConfigMap(name or widget.metadata.name, data={"text": widget.spec.text, **data})


def stored(context, name, default):
    return field(context.object, "status." + name, default)


def seconds(context):
    return int(context.now.timestamp())


def account(present):
    return [DesiredActor("account", Account, {"present": present})]


def is_removed(context):
    return context.terminating and context.actor("account").report == {"present": False}


def with_finalizers(context, finalizers):
    return {**context.object, "metadata": {**context.object["metadata"], "finalizers": finalizers}}


# Correct controllers, many of which look like a mistake.


def correct(widget, context):
    return Desired([page(widget)], {"note": widget.spec.text})


def correct_but_slow(widget, context):
    time.sleep(0.05)
    return correct(widget, context)


def correct_name_from_seed(widget, context):
    return Desired([page(widget, f"page-{context.random.randrange(10**9)}")])


def correct_time_and_count_of_changes(widget, context):
    text, _, since = stored(context, "note", "").partition("@")
    changed = text != widget.spec.text
    note = f"{widget.spec.text}@{context.now.isoformat() if changed else since}"
    return Desired([page(widget)], {"note": note, "count": stored(context, "count", 0) + changed})


def correct_copies_what_the_server_chose(widget, context):
    name = shoal.child_name(widget.metadata.name)
    service, child = (
        context.child(kinds.Service, name),
        context.child(kinds.ConfigMap, widget.metadata.name),
    )
    chosen = [
        field(service, "spec.clusterIP"),
        field(child, "metadata.uid"),
        field(child, "metadata.resourceVersion"),
    ]
    return Desired(
        [page(widget), kinds.Service(name, spec={"ports": [{"port": 80}]})], {"note": str(chosen)}
    )


def correct_password(widget, context):
    password = field(
        context.child(kinds.Secret, widget.metadata.name), "data.password"
    ) or secrets.token_hex(8)
    return Desired(
        [
            page(widget, hash=hashlib.sha256(password.encode()).hexdigest()),
            kinds.Secret(widget.metadata.name, data={"password": password}),
        ]
    )


def correct_schedule(widget, context):
    due = seconds(context) // 300 * 300
    context.requeue_after(due + 300 - seconds(context))
    return Desired(
        [page(widget, shoal.child_name(f"{widget.metadata.name}-{due}"))], {"count": due}
    )


def correct_ticks(widget, context):
    """Counts minutes. Each begins when the last one was counted, so delays add up."""
    count, last = stored(context, "count", 0), int(stored(context, "note", seconds(context)))
    if seconds(context) >= last + 60:
        count, last = count + 1, seconds(context)
    if count < 5:
        context.requeue_after(last + 60 - seconds(context))
    return Desired(
        [page(widget)],
        {"count": min(count, 5), "note": str(last)} if stored(context, "count", 0) < 5 else None,
    )


def correct_expiry(widget, context):
    left = widget.metadata.creation_timestamp.timestamp() + 69 - seconds(context)
    if left > 0:
        context.requeue_after(left)
    return Desired([page(widget)] if left > 0 else [], {"note": widget.spec.text})


def correct_polling(widget, context):
    context.requeue_after(random.uniform(20, 30))
    context.event("Checked", f"call {next(CALLS)}")
    return correct(widget, context)


def correct_long_workflow(widget, context):
    return Desired([page(widget)], {"count": min((widget.status.count or 0) + 1, 150)})


def correct_timed_workflow(widget, context):
    step = min(int((context.now - widget.metadata.creation_timestamp).total_seconds()) // 300, 40)
    if step < 40:
        context.requeue_after(300)
    return Desired([page(widget)], {"count": step})


def correct_account(widget, context):
    return Desired(
        [page(widget)], finalizer=not is_removed(context), actors=account(not context.terminating)
    )


def correct_grace_period(widget, context):
    left = (
        widget.metadata.deletion_timestamp.timestamp() + 7200 - seconds(context)
        if context.terminating
        else 1
    )
    if context.terminating and left > 0:
        context.requeue_after(min(left, 10))
    return Desired([page(widget)], finalizer=left > 0)


def correct_unowned_object(widget, context):
    plan, name = Plan(), widget.metadata.name
    held = "example.com/page" in field(context.object, "metadata.finalizers", [])
    others = [
        one for one in field(context.object, "metadata.finalizers", []) if one != "example.com/page"
    ]
    if not context.terminating:
        plan.unit().apply(page(widget)) if held else plan.unit().update(
            with_finalizers(context, others + ["example.com/page"])
        )
    elif existing := context.get(kinds.ConfigMap, name):
        plan.unit().delete(existing)
    elif held:
        plan.unit().update(with_finalizers(context, others))
    return plan


# Random names


def name_random(widget, context):
    return Desired([page(widget, "page-" + secrets.token_hex(4))])


def name_chosen_at_start(widget, context):
    return Desired([page(widget, f"{widget.metadata.name}-{SUFFIX}")])


def name_random_but_reused(widget, context):
    existing = [child["metadata"]["name"] for child in context.children(kinds.ConfigMap)]
    return Desired([page(widget, existing[0] if existing else "page-" + secrets.token_hex(4))])


def name_from_time_of_reconcile(widget, context):
    return Desired([page(widget, f"page-{seconds(context) // 60}")])


# A status that never settles


def status_counts_reconciles(widget, context):
    return Desired([page(widget)], {"count": stored(context, "count", 0) + 1})


def status_has_time(widget, context):
    return Desired([page(widget)], {"count": seconds(context)})


def status_has_hour_after_a_change(widget, context):
    return Desired(
        [page(widget)], {"count": seconds(context) // 3600 if widget.metadata.generation > 1 else 0}
    )


def status_has_heartbeat(widget, context):
    last = stored(context, "count", 0)
    context.requeue_after(30)
    return Desired(
        [page(widget)], {"count": seconds(context) if seconds(context) - last >= 60 else last}
    )


def actor_has_time(widget, context):
    actors = account(not context.terminating)
    if not context.terminating:
        actors = [
            DesiredActor("account", Account, {"present": True, "at": context.now.isoformat()})
        ]
    return Desired([page(widget)], finalizer=not is_removed(context), actors=actors)


def status_has_real_time(widget, context):
    return Desired([page(widget)], {"count": int(time.time())})


# Forgotten finalizers


def finalizer_kept(widget, context):
    return Desired([page(widget)], finalizer=True)


def finalizer_kept_if_deleted_early(widget, context):
    was_ready = stored(context, "note", "") or (
        "ready" if context.actor("account").report == {"present": True} else ""
    )
    return Desired(
        [page(widget)],
        {"note": was_ready},
        not (was_ready and is_removed(context)),
        account(not context.terminating),
    )


def finalizer_absent_for_actor(widget, context):
    return Desired([page(widget)], actors=account(not context.terminating))


def finalizer_absent_for_object(widget, context):
    plan = Plan()
    plan.unit().apply(page(widget))
    return plan


def finalizer_added_late(widget, context):
    needed = bool(field(context.object, "metadata.finalizers") or context.actor("account").report)
    return Desired(
        [page(widget)],
        finalizer=needed and not is_removed(context),
        actors=account(not context.terminating),
    )


def finalizer_removed_early(widget, context):
    return Desired(
        [page(widget)], finalizer=not context.terminating, actors=account(not context.terminating)
    )


def actor_without_rule(widget, context):
    return Desired([page(widget)], actors=[DesiredActor("ticker", Ticker, {})])


# State between calls


def state_counter(widget, context):
    return Desired([page(widget)], {"count": next(CALLS)})


def state_cached_field(widget, context):
    return Desired(
        [page(widget, colour=MEMORY.setdefault(widget.metadata.name, widget.spec.colour))]
    )


def state_shared_by_objects(widget, context):
    return Desired([page(widget, owner=MEMORY.setdefault("owner", widget.metadata.name))])


def state_after_many_calls(widget, context):
    return Desired([page(widget)], {"note": "tired" if next(CALLS) > 100 else "awake"})


# Keys that are renewed


def rotation(
    widget,
    context,
    period_s=30 * 86400,
    make=secrets.token_bytes,
    delay=lambda left_s, renewed: left_s,
):
    key, due = (
        field(context.child(kinds.Secret, widget.metadata.name), "data.key"),
        stored(context, "count", 0),
    )
    if renewed := not key or seconds(context) >= due:
        key, due = make(16), seconds(context) + period_s
    if delay_s := delay(due - seconds(context), renewed):
        context.requeue_after(delay_s)
    return Desired(
        [page(widget), kinds.Secret(widget.metadata.name, data={"key": key})], {"count": due}
    )


correct_rotation = rotation
correct_fast_rotation = functools.partial(rotation, period_s=15)
correct_rotation_by_polling = functools.partial(rotation, delay=lambda left_s, renewed: 3600)
timer_absent = functools.partial(rotation, delay=lambda left_s, renewed: None)
timer_absent_for_short_life = functools.partial(timer_absent, period_s=600)
timer_only_at_renewal = functools.partial(
    rotation, delay=lambda left_s, renewed: renewed and left_s
)
timer_in_milliseconds = functools.partial(rotation, delay=lambda left_s, renewed: left_s * 1000)
key_never_kept = functools.partial(rotation, period_s=0)


def key_from_seed(widget, context):
    return rotation(widget, context, make=context.random.randbytes)


# Two objects, and other inputs


def server(widget, labels):
    name, pod = widget.metadata.name, {"containers": [{"name": "server", "image": "server"}]}
    spec = {
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": pod},
    }
    return Desired([page(widget), kinds.Deployment(name, spec=spec)])


def correct_name_from_spec(widget, context):
    return Desired([page(widget, hashlib.sha256(widget.spec.colour.encode()).hexdigest()[:8])])


def name_fixed(widget, context):
    return Desired([page(widget, "page")])


def selector_fixed(widget, context):
    return server(widget, {"app": "widget"})


def correct_refusal(widget, context):
    if not field(context.get(kinds.Secret, "login"), "data.user"):
        raise ValueError("the Secret has no user")
    return correct(widget, context)


def input_secret_is_empty(widget, context):
    secret = context.get(kinds.Secret, "login")
    return Desired(
        [page(widget, user=base64.b64decode(secret["data"]["user"]).decode() if secret else "")]
    )


def input_secret_is_absent(widget, context):
    return Desired([page(widget, type=context.get(kinds.Secret, "login")["type"])])


def input_text_is_empty(widget, context):
    return Desired([page(widget, initial=widget.spec.colour[0])])


def input_makes_invalid_child(widget, context):
    return Desired([page(widget, f"{widget.metadata.name}-{widget.spec.colour}")])


# Other mistakes


def relies_on_two_units(widget, context):
    """A Secret says that the page is written, but another unit writes it."""
    plan, name = Plan(), widget.metadata.name
    if (
        field(context.get(kinds.Secret, name), "metadata.labels.written") != widget.spec.text
        and not context.terminating
    ):
        owner = {
            "apiVersion": "example.com/v1",
            "kind": "Widget",
            "name": name,
            "uid": widget.metadata.uid,
        }
        for child in (kinds.Secret(name, labels={"written": widget.spec.text}), page(widget)):
            child["metadata"]["ownerReferences"] = [owner]
            plan.unit().apply(child)
    return plan


def wrong_text(widget, context):
    return Desired([page(widget, text="other")])


def reads_without_permission(widget, context):
    context.get(kinds.Pod, "a")
    return correct(widget, context)


def raises(widget, context):
    raise KeyError("planted")


def crashes(widget, context):
    if widget.spec.text == "two":
        os.write(2, b"last words\n")
        os._exit(3)
    return correct(widget, context)


def hangs(widget, context):
    while True:
        os.write(1, b"waiting\n" * 100)
        time.sleep(0.01)


def sends_garbage(widget, context):
    socket.socket(fileno=os.dup(SESSION)).sendall(b"\xff" * 64)
    return correct(widget, context)


def sends_too_much(widget, context):
    socket.socket(fileno=os.dup(SESSION)).sendall(
        bytes(4) + (100_000_000 // 8).to_bytes(4, "little")
    )
    return correct(widget, context)


def asks_for_nonsense(widget, context):
    return Desired([{"kind": 7}])


if __name__ == "__main__":
    shoal.Controller(
        "widget",
        Widget,
        globals()[os.environ["VARIANT"]],
        actors=[Account, Ticker],
        children=[kinds.ConfigMap, kinds.Secret, kinds.Service, kinds.Deployment],
        writes=[kinds.ConfigMap, Widget],
    ).run()
