"""Creates, copies and deletes the image of a volume, and fences its writer.

An image is far larger than its file system, so these steps list the objects that exist, and never
walk through the image. Root on a worker can forge all objects of its volumes. Only a user who is
confined to that volume interprets them.
"""

import collections
import concurrent.futures
import contextlib
import dataclasses
import math
from collections.abc import Callable, Iterable
from typing import TypeVar

import rados
import rbd

from shoal_ceph import rules
from shoal_ceph.cluster import (
    FEATURES,
    IMAGE,
    IMAGE_BYTES,
    OBJECT_BYTES,
    POOL,
    Cluster,
    Objects,
    check_header,
    volume_user,
)
from shoal_ceph.messages import CephAccess, CreateImage, DeleteImage, FenceWriter, VolumeKey
from shoal_ceph.system import Failure

Item = TypeVar("Item")

THREADS = 4
# A client that was killed can only have bytes in the buffers of its sockets.
BLOCK_STOPPED_S = 3600
# Any other client may return at any time.
BLOCK_RUNNING_S = 10 * 365 * 86400
# The attributes of this object are the marks of a copy: the address of each client that has worked
# on it, and rules.COPY_COMPLETE.
COPY_STATE = "copy"


def key_of(cluster: Cluster, volume: str, epoch: int | str) -> str:
    # The monitors' profile rbd would allow the user to block other clients.
    capabilities = ["mon", "allow r", "osd", f"profile rbd pool={POOL} namespace={volume}"]
    users = cluster.read("auth get-or-create", entity=volume_user(volume, epoch), caps=capabilities)
    return str(users[0]["key"])


def block(cluster: Cluster, address: str, seconds: int) -> None:
    cluster.command("osd blocklist", blocklistop="add", addr=address, expire=float(seconds))


def remove_object(objects: Objects, name: str) -> None:
    with contextlib.suppress(rados.ObjectNotFound):
        objects.remove_object(name)


def for_each(items: Iterable[Item], work: Callable[[Item], None]) -> None:
    """Works on a few items at a time, and never holds all of them in memory."""
    with concurrent.futures.ThreadPoolExecutor(THREADS) as threads:
        running: collections.deque[concurrent.futures.Future[None]] = collections.deque()
        for item in items:
            running.append(threads.submit(work, item))
            if len(running) > THREADS:
                running.popleft().result()
        for each in running:
            each.result()


def confined_objects(cluster: Cluster, access: CephAccess, volume: str) -> Objects:
    """Opens the objects of a volume as a user who can open no others."""
    confined = dataclasses.replace(access, key=key_of(cluster, volume, "copy"))
    objects = Cluster(confined, volume_user(volume, "copy"), timeout_s=60).objects_of(volume)
    check_header(objects)
    return objects


def remove_backup_snapshots(objects: Objects, last_epoch: float) -> None:
    """A writer passes its epoch, because its successor may be making a backup."""
    with rbd.Image(objects, IMAGE) as image:
        for snapshot in list(image.list_snaps()):
            name = snapshot["name"]
            if "trash" in snapshot:  # an interrupted removal has renamed it
                name = snapshot["trash"]["original_name"]
            if rules.may_remove_snapshot(name, last_epoch):
                image.remove_snap_by_id(snapshot["id"])


def read_copy_marks(objects: Objects) -> list[str]:
    return [name for name, _ in objects.get_xattrs(COPY_STATE)]


def copy_data(request: CreateImage, source: Objects, target: Objects) -> None:
    """Each attempt reads the same snapshot, so it does not matter where an earlier one stopped."""
    with rbd.Image(source, IMAGE) as image, contextlib.suppress(rbd.ImageExists):
        image.create_snap(request.volume)

    with (
        rbd.Image(source, IMAGE, snapshot=request.volume, read_only=True) as old,
        rbd.Image(target, IMAGE) as new,
    ):

        def copy_object(offset: int) -> None:
            data = old.read(offset, OBJECT_BYTES).rstrip(b"\0")
            if not data:
                return
            if offset >= request.bytes:
                raise Failure(
                    "the source has grown beyond the size of its copy; delete the copy, and create "
                    "it again"
                )
            new.write(data, offset)

        # The name of an object with data ends in its number.
        prefix = old.block_name_prefix() + "."
        names = (each.key for each in source.list_objects() if each.key.startswith(prefix))
        for_each((int(name.removeprefix(prefix), 16) * OBJECT_BYTES for name in names), copy_object)
        new.flush()

    check_header(source)  # fails if the deletion of the source has begun


def end_copy(cluster: Cluster, access: CephAccess, volume: str, source: str) -> None:
    """Ends the work of all clients on a copy, and only then removes the snapshot that they read.

    A client adds its address before it looks for the mark. So each one either sees the mark, or is
    blocked here."""
    objects = cluster.objects_of(volume)
    objects.set_xattr(COPY_STATE, rules.COPY_COMPLETE, b"1")
    for mark in read_copy_marks(objects):
        if mark not in (rules.COPY_COMPLETE, cluster.rados.get_addrs()):
            block(cluster, mark, BLOCK_RUNNING_S)

    if rbd.RBD().namespace_exists(objects, source):
        with (
            contextlib.suppress(rbd.ImageNotFound, rados.ObjectNotFound),
            rbd.Image(confined_objects(cluster, access, source), IMAGE) as image,
        ):
            image.remove_snap(volume)


def create_empty_image(objects: Objects) -> None:
    """Keeps an image that exists."""
    with contextlib.suppress(rbd.ImageExists):
        rbd.RBD().create(objects, IMAGE, IMAGE_BYTES, old_format=False, features=FEATURES)
        return
    try:
        check_header(objects)
    except rados.ObjectNotFound:
        # An earlier attempt has left a name without an image. The next attempt can succeed.
        remove_object(objects, f"rbd_id.{IMAGE}")
        remove_object(objects, "rbd_directory")
        raise


def create(access: CephAccess, request: CreateImage) -> VolumeKey:
    cluster = Cluster(access, timeout_s=60)
    with contextlib.suppress(rbd.ImageExists):
        rbd.RBD().namespace_create(cluster.objects_of(""), request.volume)
    objects = cluster.objects_of(request.volume)
    create_empty_image(objects)

    if request.source:
        objects.set_xattr(COPY_STATE, cluster.rados.get_addrs(), b"1")
        if rules.may_copy_into(read_copy_marks(objects)):
            copy_data(request, confined_objects(cluster, access, request.source), objects)
        end_copy(cluster, access, request.volume, request.source)
    return VolumeKey(key=key_of(cluster, request.volume, request.epoch))


def delete(access: CephAccess, request: DeleteImage) -> None:
    cluster = Cluster(access, timeout_s=60)
    if request.source:
        end_copy(cluster, access, request.volume, request.source)

    # A snapshot would keep the deleted data forever.
    try:
        confined = confined_objects(cluster, access, request.volume)
        remove_backup_snapshots(confined, last_epoch=math.inf)
    except (rados.TimedOut, rbd.Timeout):
        raise
    except (Failure, ValueError, rados.Error, rbd.Error):
        pass  # an image that is missing or forged must not prevent the deletion

    for user in cluster.read("auth ls")["auth_dump"]:
        if user["entity"].startswith(volume_user(request.volume, epoch="")):
            cluster.command("auth rm", entity=user["entity"])

    # The name goes first, so that nobody opens an image that lacks some of its data.
    objects = cluster.objects_of(request.volume)
    remove_object(objects, f"rbd_id.{IMAGE}")
    names = (each.key for each in objects.list_objects())
    for_each(names, lambda name: remove_object(objects, name))
    with contextlib.suppress(rbd.ImageNotFound):
        rbd.RBD().namespace_remove(cluster.objects_of(""), request.volume)
    remove_object(objects, "rbd_directory")


def fence(access: CephAccess, request: FenceWriter) -> VolumeKey:
    """The block comes first, so a monitor that accepts the new key has a map with the block."""
    cluster = Cluster(access, timeout_s=3)
    if request.client:
        block(cluster, request.client, BLOCK_STOPPED_S if request.stopped else BLOCK_RUNNING_S)
    key = key_of(cluster, request.volume, request.epoch + 1)
    cluster.command("auth rm", entity=volume_user(request.volume, request.epoch))
    return VolumeKey(key=key)
