#!/usr/bin/env python3
"""Archives folders of BACKUP_SOURCE into BACKUP_TARGET on a schedule. README.md explains why each
is taken once."""

import datetime
import os
import pathlib
import tarfile
import time

import shoal
from backup_schema import BackupSchedule


class Archiver(shoal.Actor):
    """Keeps no state. The names of the archives, DUE.tar.gz in Unix seconds, record which backups
    exist."""

    def __init__(self) -> None:
        self.timer: shoal.Timer | None = None

    def configure(self) -> None:
        self.source = pathlib.Path(os.environ["BACKUP_SOURCE"], self.config["source"])
        self.target = pathlib.Path(os.environ["BACKUP_TARGET"], self.config["target"])
        self.target.mkdir(mode=0o700, parents=True, exist_ok=True)
        for partial in self.target.glob("*.partial"):
            if (
                int(partial.stem) <= self.epoch
            ):  # Without this file, an earlier replica cannot publish its archive.
                partial.unlink(missing_ok=True)
        if self.timer:
            self.timer.cancel()
        self.catch_up()

    def catch_up(self) -> None:
        period, keep = self.config["periodSeconds"], self.config["keep"]
        last = max(self.archives(), default=self.config["created"])
        overdue = range((last // period + 1) * period, int(time.time()) + 1, period)
        for due in overdue[-keep:]:
            if self.stopping.is_set():
                return
            self.take(due)
            last = due
        archives = self.archives()
        for due in archives[:-keep]:
            (self.target / f"{due}.tar.gz").unlink(missing_ok=True)
        self.report({"last": max(archives, default=None)})
        self.timer = self.after((last // period + 1) * period - time.time(), self.catch_up)

    def archives(self) -> list[int]:
        return sorted(
            int(file.name.removesuffix(".tar.gz")) for file in self.target.glob("*.tar.gz")
        )

    def take(self, due: int) -> None:
        partial = self.target / f"{self.epoch}.partial"
        with open(partial, "xb") as file:
            with tarfile.open(fileobj=file, mode="w:gz") as archive:
                archive.add(self.source, self.source.name)
            file.flush()
            os.fsync(file.fileno())
        try:
            os.link(
                partial, self.target / f"{due}.tar.gz"
            )  # Unlike a rename, this never replaces a file.
        except FileExistsError:
            pass  # Another replica was faster.
        partial.unlink()
        folder = os.open(self.target, os.O_RDONLY)
        try:
            os.fsync(folder)
        finally:
            os.close(folder)


def reconcile(schedule: BackupSchedule, context: shoal.Context) -> shoal.Desired:
    metadata, spec, status = schedule.metadata, schedule.spec, schedule.status
    archiver = context.actor("archiver")
    if archiver.failure:
        status.conditions = [context.condition("Ready", False, "BackupFailed", archiver.failure)]
    elif (
        archiver.report
    ):  # Reports are not stored. Without one, as after a failover, the status stays as it is.
        status.conditions = [context.condition("Ready", True, "OnSchedule")]
        if archiver.report["last"]:
            status.last_backup = datetime.datetime.fromtimestamp(
                archiver.report["last"], datetime.UTC
            )
    config = {
        "source": f"{metadata.namespace}/{spec.folder}",
        "target": f"{metadata.namespace}/{metadata.uid}",
        "periodSeconds": spec.period_seconds,
        "keep": spec.keep,
        "created": int((metadata.creation_timestamp or context.now).timestamp()),
    }
    return shoal.Desired(status=status, actors=[shoal.DesiredActor("archiver", Archiver, config)])


if __name__ == "__main__":
    shoal.Controller("backup", BackupSchedule, reconcile, actors=[Archiver]).run()
