"""The temporary snapshot from which the writer of a volume makes a backup.

The file snapshot.lock in the folder of the attachment exists while the image may have such a
snapshot, or its file system may be frozen. If no process holds the lock, shoald runs drop_snapshot.
"""

import concurrent.futures
import configparser
import contextlib
import os
import select
import socket
import struct
import subprocess
import threading

import rados
import rbd

from shoal_ceph import kernel, rules
from shoal_ceph.cluster import IMAGE, Cluster, check_header, volume_user
from shoal_ceph.images import THREADS, remove_backup_snapshots
from shoal_ceph.messages import (
    AttachmentRecord,
    CephAccess,
    DropSnapshot,
    HoldSnapshot,
    NamedMonitor,
)
from shoal_ceph.mounts import FUSE_IMAGE, SNAPSHOT_LOCK, attachment_folder, thaw_mount
from shoal_ceph.system import Failure, enter, opened, read_record, run, sync_file_system, wait_for

FROZEN_MAX_S = 10
CHECK_SPACE_EVERY_S = 1
FULL_STATES = {"nearfull", "backfillfull", "full"}
CALLER = 1  # the standard output, which is a socket

# From the specification of NBD. The greeting is that of the "oldstyle" negotiation.
NBD_GREETING = struct.Struct(">8sQQI124x")  # a text, the magic number, the size, and the flags
NBD_REQUEST = struct.Struct(">6xHQQI")  # the command, a cookie, the offset, and the length
NBD_REPLY = struct.Struct(">IIQ")  # the magic number, an error, and the cookie
NBD_OLDSTYLE_MAGIC = 0x420281861253
NBD_REPLY_MAGIC = 0x67446698
NBD_READ_ONLY_FLAGS = 3
NBD_CMD_READ = 0


class Attachment:
    """A connection to Ceph with the key of the attachment in the working directory."""

    def __init__(self, volume: str, monitors: list[NamedMonitor]) -> None:
        settings = configparser.ConfigParser()
        settings.read("ceph.conf")
        access = CephAccess(
            id=settings["global"]["fsid"].strip('"'),
            key=settings["global"]["key"].strip('"'),
            monitors=monitors,
            release=0,
        )
        self.folder = os.open(".", os.O_RDONLY)  # a later attachment has the same path
        record = read_record(AttachmentRecord)
        if not record:
            raise Failure("the volume is not attached")

        self.epoch = record.epoch
        self.snapshot = rules.backup_snapshot(self.epoch)
        self.cluster = Cluster(access, volume_user(volume, self.epoch), timeout_s=60)
        self.objects = self.cluster.objects_of(volume)
        check_header(self.objects)

    def check_space(self) -> None:
        """A snapshot keeps each block that the pods overwrite.

        No space is reserved for that, and a full disk stops all volumes."""
        for disk in self.cluster.read("osd dump")["osds"]:
            if disk["up"] and FULL_STATES & set(disk["state"]):
                raise Failure(
                    "the storage pool has no room for the changes during a backup; see "
                    "`shoal storage status`"
                )

    def create_snapshot(self) -> None:
        """Freezes the file system meanwhile.

        Otherwise a file could have its new time and its old content, and later backups would skip
        it as unchanged."""
        remove_backup_snapshots(self.objects, self.epoch)
        sync_file_system("mount")  # shortens the freeze

        with rbd.Image(self.objects, IMAGE) as image, opened("mount") as root:
            is_disk_of_node = os.fstat(root).st_dev == os.fstat(self.folder).st_dev
            if is_disk_of_node:
                raise Failure("the volume is not mounted")

            kernel.freeze(root)
            deadline = threading.Timer(FROZEN_MAX_S, kernel.thaw, [root])
            try:
                deadline.start()
                image.create_snap(self.snapshot)
            finally:
                deadline.cancel()
                was_frozen = kernel.thaw(root)

        if not was_frozen:
            raise Failure(
                f"Ceph has not made a snapshot within {FROZEN_MAX_S} s; see `shoal storage status`"
            )

    def remove_snapshot(self) -> None:
        remove_backup_snapshots(self.objects, self.epoch)
        os.remove(SNAPSHOT_LOCK, dir_fd=self.folder)


class Export:
    """Serves the snapshot of an attachment as the file FUSE_IMAGE.

    qemu-nbd would watch the image, which keeps its next writer from connecting."""

    def __init__(self, attachment: Attachment) -> None:
        self.image = rbd.Image(
            attachment.objects, IMAGE, snapshot=attachment.snapshot, read_only=True
        )
        self.sending = threading.Lock()  # keeps the replies of the threads apart
        self.error: Exception | None = None  # of the first read that has failed

        self.socket, theirs = socket.socketpair()
        size = self.image.size()
        greeting = NBD_GREETING.pack(b"NBDMAGIC", NBD_OLDSTYLE_MAGIC, size, NBD_READ_ONLY_FLAGS)
        self.socket.sendall(greeting)
        with theirs:
            command = ["nbdfuse", "--readonly", FUSE_IMAGE, "--fd", str(theirs.fileno())]
            self.client = subprocess.Popen(
                ["setpriv", "--pdeathsig=KILL", *command],
                pass_fds=[theirs.fileno()],
                stdout=subprocess.DEVNULL,
            )
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self) -> None:
        with concurrent.futures.ThreadPoolExecutor(THREADS) as threads:
            while True:
                request = self.socket.recv(NBD_REQUEST.size, socket.MSG_WAITALL)
                if not request:
                    return
                command, cookie, offset, length = NBD_REQUEST.unpack(request)
                if command == NBD_CMD_READ:
                    threads.submit(self.read, cookie, offset, length)

    def read(self, cookie: int, offset: int, length: int) -> None:
        try:
            data = self.image.read(offset, length)
            with self.sending:
                self.socket.sendall(NBD_REPLY.pack(NBD_REPLY_MAGIC, 0, cookie) + data)
        except (rbd.Error, OSError) as error:
            self.error = self.error or error
            self.close()

    def check(self) -> None:
        if self.error or self.client.poll() is not None:
            reason = self.error or "nbdfuse has ended"
            raise Failure(f"the snapshot cannot be read: {reason}; see `shoal storage status`")

    def close(self) -> None:
        """Makes later reads fail. Those of a removed snapshot would return zeros."""
        self.client.kill()
        self.client.wait()


def mount_export() -> None:
    wait_for(
        lambda: kernel.mounted_device("fuse"),
        timeout_s=30,
        failure="nbdfuse does not start; the node needs /dev/fuse",
    )
    device = kernel.attach_loop_device(FUSE_IMAGE, os.O_RDONLY)
    run("mount", "-t", "ext4", "-o", "ro,noload,nodev,nosuid,errors=continue", device, "mount")


def wait_for_caller(timeout_s: float) -> bool:
    """Returns whether the caller has closed its socket."""
    readable, _, _ = select.select([CALLER], [], [], timeout_s)
    return bool(readable)


def hold_snapshot(volumes_dir: str, request: HoldSnapshot) -> None:
    """The caller must have its own mount namespace. The mounts and the loop device end with it."""
    enter(attachment_folder(volumes_dir, request.volume), SNAPSHOT_LOCK)
    monitors = [NamedMonitor(name="", address=monitor.address) for monitor in request.monitors]
    attachment = Attachment(request.volume, monitors)
    try:
        attachment.check_space()
        attachment.create_snapshot()
        for name in ("fuse", "mount"):
            os.makedirs(f"{request.target}/{name}", exist_ok=True)
        os.chdir(request.target)

        with contextlib.closing(Export(attachment)) as export:
            mount_export()
            print("{}", flush=True)
            while not wait_for_caller(CHECK_SPACE_EVERY_S):
                export.check()
                attachment.check_space()
            export.check()
    finally:
        with contextlib.suppress(rados.Error, rbd.Error, OSError):  # drop_snapshot repeats it
            attachment.remove_snapshot()


def drop_snapshot(volumes_dir: str, access: CephAccess, request: DropSnapshot) -> None:
    enter(attachment_folder(volumes_dir, request.volume), SNAPSHOT_LOCK)
    thaw_mount()
    Attachment(request.volume, access.monitors).remove_snapshot()
