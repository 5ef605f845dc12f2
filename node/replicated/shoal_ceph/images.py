"""Creates, copies and deletes the image of a `volume`, and fences its writer.

An image is far larger than its file system, so these steps list the objects that exist, and never walk through the image.
Root on a worker can forge all objects of its volumes. Only a user who is confined to that volume interprets them.
"""

import collections
import concurrent.futures
import contextlib
import math
import re

import rados
import rbd

from shoal_ceph.cluster import (
    FEATURES,
    IMAGE,
    IMAGE_BYTES,
    OBJECT_BYTES,
    POOL,
    Cluster,
    checked,
    volume_user,
)
from shoal_ceph.system import Failure

THREADS = 4
# A client that was killed can only have bytes in the buffers of its sockets. Any other may return at any time.
BLOCK_STOPPED_S, BLOCK_RUNNING_S = 3600, 10 * 365 * 86400
# The attributes of this object name the clients that have worked on a copy, and say whether it is complete.
COPY_STATE, COMPLETE = "copy", "complete"


def key_of(cluster, volume, epoch):
    """The monitors' profile rbd would allow the user to block other clients."""
    capabilities = ["mon", "allow r", "osd", f"profile rbd pool={POOL} namespace={volume}"]
    return cluster.read("auth get-or-create", entity=volume_user(volume, epoch), caps=capabilities)[
        0
    ]["key"]


def block(cluster, address, seconds):
    cluster.command("osd blocklist", blocklistop="add", addr=address, expire=float(seconds))


def fence(request):
    """Blocks the `client` of an `epoch`, and returns the key of the next one.

    The order matters: a monitor that accepts the new key also hands out a map that blocks the old client."""
    cluster = Cluster(request, timeout_s=3)
    if request.client:
        block(cluster, request.client, BLOCK_STOPPED_S if request.stopped else BLOCK_RUNNING_S)
    key = key_of(cluster, request.volume, request.epoch + 1)
    remove_user(cluster, volume_user(request.volume, request.epoch))
    return {"key": key}


def remove_user(cluster, user):
    cluster.command("auth rm", entity=user)


def for_each(items, work):
    with concurrent.futures.ThreadPoolExecutor(THREADS) as threads:
        running = collections.deque()
        for item in items:
            running.append(threads.submit(work, item))
            if len(running) > THREADS:
                running.popleft().result()
        for each in running:
            each.result()


def confined_objects(cluster, request, volume):
    user = volume_user(volume, "copy")
    return checked(
        Cluster(request, user, key_of(cluster, volume, "copy"), timeout_s=60).objects_of(volume)
    )


def source_objects(cluster, request):
    return confined_objects(cluster, request, request.source)


def backup_snapshot(epoch):
    return f"backup:{epoch}"


def remove_backup_snapshots(objects, last_epoch=math.inf):
    """A writer passes its epoch, because it may have been replaced by one that is making a backup."""
    with rbd.Image(objects, IMAGE) as image:
        for each in list(image.list_snaps()):
            name = (
                each["trash"]["original_name"] if "trash" in each else each["name"]
            )  # an interrupted removal has renamed it
            if (found := re.fullmatch(backup_snapshot("([0-9]+)"), name)) and int(
                found[1]
            ) <= last_epoch:
                image.remove_snap_by_id(each["id"])


def copy_data(request, source, target):
    """Each attempt reads the same snapshot, so it does not matter how far an earlier one has come."""
    with rbd.Image(source, IMAGE) as image, contextlib.suppress(rbd.ImageExists):
        image.create_snap(request.volume)
    with (
        rbd.Image(source, IMAGE, snapshot=request.volume, read_only=True) as old,
        rbd.Image(target, IMAGE) as new,
    ):
        prefix = old.block_name_prefix() + "."
        offsets = (
            int(each.key[len(prefix) :], 16) * OBJECT_BYTES
            for each in source.list_objects()
            if each.key.startswith(prefix)
        )

        def copy_object(offset):
            if data := old.read(offset, OBJECT_BYTES).rstrip(b"\0"):
                if offset >= request.bytes:
                    raise Failure(
                        "the source has grown beyond the size of its copy; delete the copy, and create it again"
                    )
                new.write(data, offset)

        for_each(offsets, copy_object)
        new.flush()
    checked(source)  # fails if its deletion has begun


def end_copy(cluster, request, objects):
    """A client registers before it looks for the mark. So each one either sees the mark, or is blocked here."""
    objects.set_xattr(COPY_STATE, COMPLETE, b"1")
    for address, _ in list(objects.get_xattrs(COPY_STATE)):
        if address not in (COMPLETE, cluster.rados.get_addrs()):
            block(cluster, address, BLOCK_RUNNING_S)
    if rbd.RBD().namespace_exists(objects, request.source):
        with (
            contextlib.suppress(rbd.ImageNotFound, rados.ObjectNotFound),
            rbd.Image(source_objects(cluster, request), IMAGE) as image,
        ):
            image.remove_snap(request.volume)


def create(request):
    """Creates an empty image, or a copy of `source`. Returns the key of the `epoch`."""
    cluster = Cluster(request, timeout_s=60)
    with contextlib.suppress(rbd.ImageExists):
        rbd.RBD().namespace_create(cluster.objects_of(""), request.volume)
    objects = cluster.objects_of(request.volume)
    try:
        rbd.RBD().create(objects, IMAGE, IMAGE_BYTES, old_format=False, features=FEATURES)
    except rbd.ImageExists:
        try:
            checked(objects)
        except rados.ObjectNotFound:  # an earlier attempt has left a name without an image
            for name in (f"rbd_id.{IMAGE}", "rbd_directory"):
                remove_object(objects, name)
            raise
    if request.source:
        objects.set_xattr(COPY_STATE, cluster.rados.get_addrs(), b"1")
        if COMPLETE not in dict(objects.get_xattrs(COPY_STATE)):
            copy_data(request, source_objects(cluster, request), objects)
        end_copy(cluster, request, objects)
    return {"key": key_of(cluster, request.volume, request.epoch)}


def remove_object(objects, name):
    with contextlib.suppress(rados.ObjectNotFound):
        objects.remove_object(name)


def delete(request):
    """`source` is set if the volume is a copy that was never finished."""
    cluster = Cluster(request, timeout_s=60)
    objects = cluster.objects_of(request.volume)
    if request.source:
        end_copy(cluster, request, objects)
    # A snapshot would keep the deleted data forever. An image that is missing or forged must not prevent the deletion.
    try:
        remove_backup_snapshots(confined_objects(cluster, request, request.volume))
    except (rados.TimedOut, rbd.Timeout):
        raise
    except (Failure, ValueError, rados.Error, rbd.Error):
        pass
    for each in cluster.read("auth ls")["auth_dump"]:
        if each["entity"].startswith(volume_user(request.volume, "")):
            remove_user(cluster, each["entity"])
    remove_object(objects, f"rbd_id.{IMAGE}")
    for_each(
        (each.key for each in objects.list_objects()), lambda name: remove_object(objects, name)
    )
    with contextlib.suppress(rbd.ImageNotFound):
        rbd.RBD().namespace_remove(cluster.objects_of(""), request.volume)
    remove_object(objects, "rbd_directory")
