#!/usr/bin/env python3
"""A controller with conversions, defaults and validation. The variable VARIANT plants a mistake."""

import os
from collections.abc import Iterator

import shoal
from shoal import api
from versions_schema import AlphaFleet, BetaFleet, Fleet, FleetStatus

MISTAKE = os.environ.get("VARIANT")


def reconcile(fleet: Fleet, context: shoal.Context) -> shoal.Desired:
    child = api.ConfigMap(
        metadata=shoal.Metadata(name=fleet.metadata.name), data={"contact": fleet.spec.contact}
    )
    if fleet.spec.pod:
        child.data["images"] = " ".join(container.image for container in fleet.spec.pod.containers)
    return shoal.Desired([child], FleetStatus(replicas=fleet.spec.replicas))


def to_v1(old: AlphaFleet | BetaFleet, new: Fleet) -> None:
    contact = new.metadata.annotations.pop("contact", "")
    new.spec = Fleet.Spec(
        replicas=old.spec.size, owner=old.spec.owner, pod=old.spec.pod, contact=contact
    )
    assert old.spec.owner != "unconvertible"
    if MISTAKE == "invalid":
        new.spec.owner = "root"
    if MISTAKE != "status":
        new.status = old.status


def from_v1(new: Fleet, old: AlphaFleet | BetaFleet) -> None:
    old.spec = AlphaFleet.Spec(size=new.spec.replicas, owner=new.spec.owner, pod=new.spec.pod)
    old.status = new.status
    if new.spec.contact and MISTAKE != "field":
        old.metadata.annotations["contact"] = new.spec.contact
    if MISTAKE == "zero":
        old.spec.size = new.spec.replicas or 1
    if MISTAKE == "exception":
        assert new.spec.pod


def defaults(fleet: Fleet) -> None:
    fleet.spec.contact = fleet.spec.contact or f"{fleet.spec.owner}@example.com"


def validate(fleet: Fleet, old: Fleet | None) -> Iterator[str]:
    if old and fleet.spec.replicas > old.spec.replicas + 20:
        yield "spec.replicas: grows too fast"


if __name__ == "__main__":
    conversions = (
        shoal.Conversion(AlphaFleet, to_v1, from_v1),
        shoal.Conversion(BetaFleet, to_v1, from_v1),
    )
    shoal.Controller(
        "fleet",
        Fleet,
        reconcile,
        children=[api.ConfigMap],
        conversions=conversions,
        defaults=defaults,
        validate=validate,
    ).run()
