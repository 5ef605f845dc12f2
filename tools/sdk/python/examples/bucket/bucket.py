#!/usr/bin/env python3
"""Manages buckets at the provider at CLOUD_URL, which chooses their ids."""

import json
import os
import urllib.request
from typing import Any

import shoal
from bucket_schema import Bucket


def call(method: str, path: str, body: object = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(os.environ["CLOUD_URL"] + path, data, method=method)
    with urllib.request.urlopen(request, timeout=30) as answer:
        return json.load(answer)


class Provisioner(shoal.Actor):
    def configure(self) -> None:
        # An earlier instance may have ended before it learned the id, so the bucket carries the
        # object's uid.
        owner = self.config["owner"]
        found = [bucket for bucket in call("GET", "/buckets") if bucket["owner"] == owner]
        if self.config["present"]:
            bucket = found[0] if found else call("POST", "/buckets", {"owner": owner})
            call("PATCH", f"/buckets/{bucket['id']}", {"versioning": self.config["versioning"]})
            self.report({"id": bucket["id"]})
        else:
            for bucket in found:
                call("DELETE", f"/buckets/{bucket['id']}")
            self.report({"removed": True})


def reconcile(bucket: Bucket, context: shoal.Context) -> shoal.Desired:
    report = context.actor("provisioner").report or {}
    config = {
        "owner": bucket.metadata.uid,
        "present": not context.terminating,
        "versioning": bucket.spec.versioning,
    }
    return shoal.Desired(
        status=Bucket.Status(id=report["id"]) if "id" in report else None,
        finalizer="removed" not in report,
        actors=[shoal.DesiredActor("provisioner", Provisioner, config)],
    )


if __name__ == "__main__":
    shoal.Controller("bucket", Bucket, reconcile, actors=[Provisioner]).run()
