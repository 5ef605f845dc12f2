"""The temporary snapshot from which the writer of a `volume` makes a backup.

The file snapshot.lock in the folder of the attachment exists while the image may have such a snapshot, or its file system may be
frozen. If no process holds the lock, shoald runs drop_snapshot.
"""

import concurrent.futures
import configparser
import contextlib
import fcntl
import os
import select
import socket
import struct
import subprocess
import threading

import rados
import rbd

from shoal_ceph.cluster import IMAGE, Cluster, checked, volume_user
from shoal_ceph.images import THREADS, backup_snapshot, remove_backup_snapshots
from shoal_ceph.mounts import (
    FIFREEZE,
    SNAPSHOT_LOCK,
    attach_loop_device,
    folder_of,
    mounted_device,
    thaw,
    thaw_mount,
)
from shoal_ceph.system import Failure, enter, opened, read_record, run, sync_file_system, wait_for

FROZEN_MAX_S, CHECK_SPACE_EVERY_S = 10, 1
CALLER = 1  # the standard output, which is a socket
# From the specification of NBD. The greeting is that of the "oldstyle" negotiation.
NBD_GREETING, NBD_REQUEST, NBD_REPLY = (
    struct.Struct(">8sQQI124x"),
    struct.Struct(">6xHQQI"),
    struct.Struct(">IIQ"),
)
NBD_OLDSTYLE_MAGIC, NBD_REPLY_MAGIC, NBD_READ_ONLY_FLAGS, NBD_CMD_READ = (
    0x420281861253,
    0x67446698,
    3,
    0,
)


class Attachment:
    """A connection to Ceph with the key of the attachment in the working directory."""

    def __init__(self, request):
        settings = configparser.ConfigParser()
        settings.read("ceph.conf")
        request.id, request.key = (settings["global"][name].strip('"') for name in ("fsid", "key"))
        self.folder = os.open(".", os.O_RDONLY)  # a later attachment has the same path
        self.epoch = read_record("record.json")["epoch"]
        self.cluster = Cluster(request, volume_user(request.volume, self.epoch), timeout_s=60)
        self.objects = checked(self.cluster.objects_of(request.volume))

    def check_space(self):
        """A snapshot keeps each block that the pods overwrite. No space is reserved for that, and a full disk stops all volumes."""
        if any(
            {"nearfull", "backfillfull", "full"} & set(each["state"])
            for each in self.cluster.read("osd dump")["osds"]
            if each["up"]
        ):
            raise Failure(
                "the storage pool has no room for the changes during a backup; see `shoal storage status`"
            )

    def create_snapshot(self):
        """Without the freeze, a file could have its new time and its old content, and later backups would skip it as unchanged."""
        remove_backup_snapshots(self.objects, self.epoch)
        sync_file_system("mount")  # shortens the freeze
        with rbd.Image(self.objects, IMAGE) as image, opened("mount") as root:
            if (
                os.fstat(root).st_dev == os.fstat(self.folder).st_dev
            ):  # this would freeze the disk of the node
                raise Failure("the volume is not mounted")
            fcntl.ioctl(root, FIFREEZE)
            deadline = threading.Timer(FROZEN_MAX_S, thaw, [root])
            try:
                deadline.start()
                image.create_snap(backup_snapshot(self.epoch))
            finally:
                deadline.cancel()
                was_frozen = thaw(root)
        if not was_frozen:
            raise Failure(
                f"Ceph has not made a snapshot within {FROZEN_MAX_S} s; see `shoal storage status`"
            )

    def remove_snapshot(self):
        remove_backup_snapshots(self.objects, self.epoch)
        os.remove(SNAPSHOT_LOCK, dir_fd=self.folder)


class Export:
    """Serves a snapshot as the file fuse/image. qemu-nbd would watch the image, which keeps its next writer from connecting."""

    def __init__(self, image):
        self.image, self.sending = image, threading.Lock()
        self.error = None  # of the first read that has failed
        self.socket, theirs = socket.socketpair()
        self.socket.sendall(
            NBD_GREETING.pack(b"NBDMAGIC", NBD_OLDSTYLE_MAGIC, image.size(), NBD_READ_ONLY_FLAGS)
        )
        with theirs:
            self.client = subprocess.Popen(
                [
                    "setpriv",
                    "--pdeathsig=KILL",
                    "nbdfuse",
                    "--readonly",
                    "fuse/image",
                    "--fd",
                    str(theirs.fileno()),
                ],
                pass_fds=[theirs.fileno()],
                stdout=subprocess.DEVNULL,
            )
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        with concurrent.futures.ThreadPoolExecutor(THREADS) as threads:
            while request := self.socket.recv(NBD_REQUEST.size, socket.MSG_WAITALL):
                command, *arguments = NBD_REQUEST.unpack(request)
                if command == NBD_CMD_READ:
                    threads.submit(self.read, *arguments)

    def read(self, cookie, offset, length):
        try:
            data = self.image.read(offset, length)
            with self.sending:
                self.socket.sendall(NBD_REPLY.pack(NBD_REPLY_MAGIC, 0, cookie) + data)
        except (rbd.Error, OSError) as error:
            self.error = self.error or error
            self.close()

    def check(self):
        if self.error or self.client.poll() is not None:
            raise Failure(
                f"the snapshot cannot be read: {self.error or 'nbdfuse has ended'}; see `shoal storage status`"
            )

    def close(self):
        """Later reads fail. Those of a removed snapshot would return zeros."""
        self.client.kill()
        self.client.wait()


def hold_snapshot(request):
    """Mounts a new snapshot at `target`/mount, prints a line, and removes the snapshot when the caller closes its socket or dies.

    The caller must have a mount namespace of its own. The mounts and the loop device end with it."""
    enter(folder_of(request), SNAPSHOT_LOCK)
    attachment = Attachment(request)
    try:
        attachment.check_space()
        attachment.create_snapshot()
        for name in ("fuse", "mount"):
            os.makedirs(f"{request.target}/{name}", exist_ok=True)
        os.chdir(request.target)
        image = rbd.Image(
            attachment.objects, IMAGE, snapshot=backup_snapshot(attachment.epoch), read_only=True
        )
        with contextlib.closing(Export(image)) as export:
            wait_for(
                lambda: mounted_device("fuse"),
                30,
                "nbdfuse does not start; the node needs /dev/fuse",
            )
            run(
                "mount",
                "-t",
                "ext4",
                "-o",
                "ro,noload,nodev,nosuid,errors=continue",
                attach_loop_device(os.O_RDONLY),
                "mount",
            )
            print("{}", flush=True)
            while not select.select([CALLER], [], [], CHECK_SPACE_EVERY_S)[0]:
                export.check()
                attachment.check_space()
            export.check()
    finally:
        with contextlib.suppress(rados.Error, rbd.Error, OSError):  # drop_snapshot repeats it
            attachment.remove_snapshot()


def drop_snapshot(request):
    """Cleans up after a hold_snapshot that was killed, on this node or on a previous writer."""
    enter(folder_of(request), SNAPSHOT_LOCK)
    thaw_mount()
    Attachment(request).remove_snapshot()
