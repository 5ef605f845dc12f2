#!/usr/bin/env python3
"""Controllers for the changes and names of planted_test.py. The variable VARIANT names the function
that reconciles."""

import hashlib
import json
import os
import secrets
import urllib.request

import shoal
from shoal import Desired, DesiredActor, Plan, child_name, field, kinds
from widget_schema import Widget

VARIANT = os.environ["VARIANT"]


def page(widget, name=None, **data):
    return kinds.ConfigMap(
        name or widget.metadata.name, data={"spec": json.dumps(widget.spec.to_json()), **data}
    )


def pod(widget, **fields):
    return {
        "containers": [{"name": "main", "image": "main", "args": [widget.spec.title]}],
        **fields,
    }


def workload(kind, widget, name, **labels):
    labels["app"] = child_name(widget.metadata.name)
    return kind(
        name,
        spec={
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod(widget)},
        },
    )


def job(widget, name):
    return kinds.Job(
        child_name(name), spec={"template": {"spec": pod(widget, restartPolicy="Never")}}
    )


def owned(widget, child):
    owner = {
        "apiVersion": "example.com/v1",
        "kind": "Widget",
        "name": widget.metadata.name,
        "uid": widget.metadata.uid,
    }
    child["metadata"]["ownerReferences"] = [owner]
    return child


def applied(widget, children):
    plan = Plan()
    for child in children:
        plan.unit().apply(owned(widget, child))
    return plan


# Correct controllers, whose results depend on the history on purpose


def correct_state(widget, context):
    status, name = widget.status, widget.metadata.name
    password = field(context.child(kinds.Secret, name), "data.password") or secrets.token_bytes(
        8 + widget.spec.size
    )
    if field(context.child(kinds.ConfigMap, name), "data.spec") != page(widget)["data"]["spec"]:
        status.changes = (status.changes or 0) + 1
    status.first_title, status.since = (
        status.first_title or widget.spec.title,
        status.since or context.now,
    )
    revision = f"{widget.spec.title}-{status.changes}"
    return Desired(
        [
            page(widget, revision=revision, since=str(int(status.since.timestamp()))),
            kinds.Secret(name, data={"password": password}),
        ],
        status,
    )


def correct_revisions(widget, context):
    digest = hashlib.sha256(page(widget)["data"]["spec"].encode()).hexdigest()[:8]
    return applied(
        widget,
        [
            page(widget, child_name(f"{widget.metadata.name}-{digest}")),
            job(widget, f"{widget.metadata.name}-{widget.metadata.generation}"),
        ],
    )


def correct_pause(widget, context):
    return applied(widget, [] if widget.spec.flag else [page(widget)])


def correct_refusal(widget, context):
    title = widget.status.first_title or widget.spec.title
    phase = "Ready" if title == widget.spec.title else "Declined"
    return Desired(
        [kinds.ConfigMap(widget.metadata.name, data={"title": title})],
        {"firstTitle": title, "phase": phase},
    )


def correct_maintenance_window(widget, context):
    old, into_day = (
        context.child(kinds.ConfigMap, widget.metadata.name),
        int(context.now.timestamp()) % 86400,
    )
    if old and old["data"] != page(widget)["data"] and into_day > 600:
        context.requeue_after(86400 - into_day)
        return Desired([page(widget, **old["data"])])
    return Desired([page(widget)])


def correct_claim(widget, context):
    spec = {
        "accessModes": ["ReadWriteOnce"],
        "resources": {"requests": {"storage": f"{widget.spec.size}Gi"}},
    }
    return Desired([kinds.PersistentVolumeClaim(widget.metadata.name, spec=spec)])


def correct_replaced_job(widget, context):
    return Desired(
        [
            job(widget, widget.metadata.name),
            workload(kinds.StatefulSet, widget, child_name(widget.metadata.name)),
        ]
    )


def correct_autoscaler(widget, context):
    name = widget.metadata.name
    deployment = workload(kinds.Deployment, widget, name)
    deployment["spec"]["replicas"] = field(
        context.child(kinds.Deployment, name), "spec.replicas", widget.spec.size
    )
    target = {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "name": name if VARIANT == "correct_autoscaler" else "other",
    }
    return Desired(
        [
            deployment,
            kinds.HorizontalPodAutoscaler(name, spec={"scaleTargetRef": target, "maxReplicas": 9}),
        ]
    )


def correct_suspend(widget, context):
    return applied(
        widget,
        [kinds.Secret(widget.metadata.name), *([] if widget.spec.paused else [page(widget)])],
    )


def correct_bootstrap(widget, context):
    deployment = workload(kinds.Deployment, widget, widget.metadata.name)
    old = context.child(kinds.Deployment, widget.metadata.name) or deployment
    deployment["spec"]["template"]["spec"]["containers"][0]["args"] = old["spec"]["template"][
        "spec"
    ]["containers"][0]["args"]
    return Desired([deployment])


# Mistakes with changes

autoscaler_of_another = correct_autoscaler


def creates_only(widget, context):
    return Desired(
        [page(widget, **field(context.child(kinds.ConfigMap, widget.metadata.name), "data", {}))]
    )


def creates_only_with_status(widget, context):
    generation = widget.metadata.generation
    status = {
        "generation": {"message": f"applied generation {generation}"},
        "time": {"message": f"synced at 12:00:00{'.5' * (generation - 1)}"},
        "phase": {"phase": "Created" if generation == 1 else "Updated"},
    }[VARIANT.partition(":")[2]]
    return Desired(creates_only(widget, context).children, status)


def keeps_removed_tag(widget, context):
    old = field(context.child(kinds.ConfigMap, widget.metadata.name), "data", {})
    return Desired([kinds.ConfigMap(widget.metadata.name, data={**old, **widget.spec.tags})])


def keeps_disabled_child(widget, context):
    extra = [kinds.Secret(widget.metadata.name)] if widget.spec.flag else []
    return applied(widget, [page(widget), *extra])


def keeps_renamed_child(widget, context):
    return applied(widget, [page(widget, widget.spec.title)])


def selector_from_spec(widget, context):
    return Desired(
        [workload(kinds.Deployment, widget, widget.metadata.name, tier=widget.spec.tier)]
    )


def job_from_spec(widget, context):
    return Desired([job(widget, widget.metadata.name)])


# Mistakes with names


def name_in_service(widget, context):
    return Desired([kinds.Service(widget.metadata.name, spec={"ports": [{"port": 80}]})])


def name_in_label(widget, context):
    return Desired([kinds.ConfigMap(widget.metadata.name, labels={"app": widget.metadata.name})])


def name_with_suffix(widget, context):
    return Desired([page(widget, widget.metadata.name + "-page")])


def name_cut_at_hyphen(widget, context):
    return Desired(
        [kinds.ConfigMap(widget.metadata.name, labels={"app": widget.metadata.name[:63]})]
    )


def name_cut_off(widget, context):
    return Desired([page(widget, widget.metadata.name[:63].rstrip("-"))])


def name_too_long_for_pods(widget, context):
    name = widget.metadata.name
    return Desired(
        [workload(kinds.StatefulSet, widget, name if len(name) == 63 else child_name(name))]
    )


# A bucket at the fake provider of the example. VARIANT plants the mistakes.


def call(method, path, body=None):
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(
        urllib.request.Request(os.environ["CLOUD_URL"] + path, data, method=method)
    ) as answer:
        return json.load(answer)


class Provisioner(shoal.Actor):
    def __init__(self):
        self.titles = set()

    def configure(self):
        wanted, present = dict(self.config["bucket"]), self.config["present"]
        self.titles = (
            self.titles | {wanted["title"]}
            if VARIANT == "outside_rename_in_memory"
            else {wanted["title"]}
        )
        found = [
            one
            for one in call("GET", "/buckets")
            if one["owner"] == wanted["owner"]
            and (one["title"] in self.titles or "rename" not in VARIANT)
        ]
        bucket = found[0] if found else present and call("POST", "/buckets", wanted)
        if present and VARIANT == "outside_only_adds":
            wanted["members"] = sorted({*bucket["members"], *wanted["members"]})
        if present and VARIANT == "outside_never_unsets":
            wanted["days"] = wanted["days"] or bucket["days"]
        if present and VARIANT != "outside_creates_only":
            call("PATCH", f"/buckets/{bucket['id']}", wanted)
        if bucket and not present and not self.config["retain"]:
            call("DELETE", f"/buckets/{bucket['id']}")
        self.report({"present": present})


def outside(widget, context):
    spec = widget.spec
    bucket = {
        "owner": widget.metadata.uid,
        "title": spec.title,
        "members": sorted(spec.members),
        "days": spec.limits.days,
    }
    config = {"bucket": bucket, "present": not context.terminating, "retain": spec.flag}
    return Desired(
        finalizer=context.actor("bucket").report != {"present": False},
        actors=[DesiredActor("bucket", Provisioner, config)],
    )


if __name__ == "__main__":
    children = [
        kinds.ConfigMap,
        kinds.Secret,
        kinds.Service,
        kinds.Deployment,
        kinds.StatefulSet,
        kinds.Job,
        kinds.PersistentVolumeClaim,
        kinds.HorizontalPodAutoscaler,
    ]
    shoal.Controller(
        "widget",
        Widget,
        outside if VARIANT.startswith("outside") else globals()[VARIANT.partition(":")[0]],
        children=children,
        actors=[Provisioner],
        replace=[kinds.Job] if VARIANT == "correct_replaced_job" else [],
    ).run()
