"""The faults of the machines of a StorageCluster."""

import contextlib
import fcntl
import mmap
import os
import pathlib
import signal
import struct
import subprocess
import threading

from harness.local_cluster import inside
from harness.storage_cluster import POOL, StorageCluster
from harness.waiting import until

EXT4_IOC_SHUTDOWN, WITHOUT_FLUSH = 0x8004587D, 2
FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
LOOP_SET_STATUS64, LOOP_GET_STATUS64, LOOP_INFO_BYTES, SIZE_LIMIT_OFFSET = 0x4C04, 0x4C05, 232, 32


def call(*command):
    return subprocess.check_output([str(word) for word in command], text=True).strip()


def device_of(mount):
    number = os.stat(mount).st_dev
    return "/dev/" + os.path.basename(
        os.readlink(f"/sys/dev/block/{os.major(number)}:{os.minor(number)}")
    )


def cut_power(mount):
    """Stops an ext4 on a loop device, which loses what was not synced."""
    is_own = device_of(mount).startswith("/dev/loop") and os.stat(mount).st_dev not in {
        os.stat(each).st_dev for each in ("/", "/tmp")
    }
    assert is_own, "this would shut down a file system of the host"
    folder = os.open(mount, os.O_RDONLY)
    fcntl.ioctl(folder, EXT4_IOC_SHUTDOWN, struct.pack("I", WITHOUT_FLUSH))
    os.close(folder)
    # Its last unmount would still write old metadata, possibly over a new mount. So the device
    # loses all its sectors.
    with open(device_of(mount), "r+b") as device:
        info = bytearray(fcntl.ioctl(device, LOOP_GET_STATUS64, bytes(LOOP_INFO_BYTES)))
        struct.pack_into("Q", info, SIZE_LIMIT_OFFSET, 1)
        fcntl.ioctl(device, LOOP_SET_STATUS64, info)


@contextlib.contextmanager
def hung(mount):
    """Writes to this file system wait, and their processes cannot be killed."""
    assert os.path.ismount(mount), "this would freeze the file system of the host"
    call("fsfreeze", "--freeze", mount)
    try:
        yield
    finally:
        call("fsfreeze", "--unfreeze", mount)


@contextlib.contextmanager
def crawling(mount, delay_s=1.5):
    """Writes to this file system wait for up to `delay_s`."""
    assert os.path.ismount(mount), "this would freeze the file system of the host"
    ended, folder = threading.Event(), os.open(mount, os.O_RDONLY)

    def stutter():
        while not ended.wait(0.002):
            fcntl.ioctl(folder, FIFREEZE, 0)
            ended.wait(delay_s)
            fcntl.ioctl(folder, FITHAW, 0)

    thread = threading.Thread(target=stutter)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()
        os.close(folder)


def start_with_pid(pid, command, **options):
    """Starts a daemon of Ceph with the PID of one that was killed, as can happen after a reboot."""

    def prepare():
        if os.getpid() != pid:
            os._exit(1)
        lock = os.open(f"{command[0]}.lock", os.O_RDWR)
        os.set_inheritable(lock, True)
        fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)

    def attempt():
        with contextlib.suppress(
            ChildProcessError
        ):  # this function may have started the previous one
            os.waitpid(pid, 0)
        pathlib.Path("/proc/sys/kernel/ns_last_pid").write_text(str(pid - 1))
        return subprocess.Popen(command, preexec_fn=prepare, close_fds=False, **options)

    return until(
        f"the PID {pid} is free", attempt, lambda process: process.pid == pid or not process.wait()
    )


class Machines(StorageCluster):
    """After use_own_disks(), each node has its files on its own ext4, so that a power cut can lose
    what was not synced."""

    def use_own_disks(self):
        for node in self.nodes:
            self.shoal("kill", "--node", node)
        for node in self.nodes:
            call(
                "mkfs.ext4",
                "-q",
                "-E",
                "assume_storage_prezeroed=1",
                "-d",
                self.folder / "nodes" / node,
                self.folder / f"{node}.disk",
                "8G",
            )
            self.power_on(node)
        until("all nodes serve", lambda: all(map(self.serves, self.nodes)), every_s=0.2)
        self.wait_until_usable()

    def power_off(self, *nodes):
        for node in nodes:
            self.signal(node, signal.SIGSTOP)
        for node in nodes:
            cut_power(self.folder / "nodes" / node)
            self.signal(node, signal.SIGKILL, "nbdfuse")
        for node in nodes:
            call("umount", "--lazy", self.folder / "nodes" / node)
            self.shoal("kill", "--node", node)

    def power_on(self, node):
        # Other nodes can still have the old mount, so it takes a new device.
        device = call("losetup", "--find", "--show", "--direct-io=on", self.folder / f"{node}.disk")
        try:
            call("mount", device, self.folder / "nodes" / node)
        finally:
            call("losetup", "--detach", device)  # takes effect after the last unmount
        self.shoal("start", "--node", node)

    def crashes(self):
        """down() calls this before it deletes the folders."""
        found = super().crashes()
        for node in getattr(self, "nodes", []):
            if os.path.ismount(self.folder / "nodes" / node):
                self.attempt("kill", "--node", node)
                call("umount", "--lazy", self.folder / "nodes" / node)
        return found

    def signal(self, node, number, program=None):
        """Signals all processes of a node, or those of one program. Returns their number."""
        pids = [
            pid
            for pid, name in self.programs(node).items()
            if program in (None, name) and pid != os.getpid()
        ]
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)
        return len(pids)

    @contextlib.contextmanager
    def cut(self, node, inbound=True, outbound=True, others=None):
        """Drops packets between this node and the others. Clients still reach it."""
        others = others or [each for each in self.nodes if each != node]
        senders = {node: others} if inbound else {}
        if outbound:
            senders.update({each: [node] for each in others})
        for receiver, names in senders.items():
            self.run(
                receiver,
                "nft",
                "table ip cut { chain in { type filter hook prerouting priority -400; "
                "ip saddr { %s } drop; }; }" % ", ".join(self.ips[each] for each in names),
            )
        try:
            yield
        finally:
            for receiver in senders:
                self.run(receiver, "nft", "delete table ip cut")

    @contextlib.contextmanager
    def frozen(self, volume):
        """Yields the device of a mounted volume."""
        node = until(
            "the volume is mounted",
            lambda: self.writer_of(volume),
            lambda writer: writer["phase"] == "Mounted",
        )["node"]
        guard = self.processes(node)[0]
        path = f"{self.data_dir(node)}-volumes/.replicated/{volume}/mount"
        call("fsfreeze", "--freeze", f"/proc/{guard}/root{path}")
        try:
            yield device_of(f"/proc/{guard}/root{path}")
        finally:
            call("fsfreeze", "--unfreeze", f"/proc/{guard}/root{path}")

    def restart_disks_with_same_pid(self, node, keeps_environment):
        """Kills all disks at once, so that Ceph marks none down. That of this node returns with its
        PID. The caller must kill it."""
        (pid,) = (pid for pid, name in self.programs(node).items() if name == "ceph-osd")
        command, variables = (
            pathlib.Path(f"/proc/{pid}/{each}").read_text().split("\0")[:-1]
            for each in ("cmdline", "environ")
        )
        (folder,) = (self.folder / "nodes" / node).glob("data-volumes/.ceph/*/osd")
        environment = dict(each.split("=", 1) for each in variables) if keeps_environment else None
        _, shoald = self.processes(node)
        os.kill(shoald, signal.SIGSTOP)  # it would start the disk first
        try:
            for number in signal.SIGSTOP, signal.SIGKILL:
                for each in self.nodes:
                    self.signal(each, number, "ceph-osd")
            with inside(self.network(node)):
                return start_with_pid(
                    pid,
                    command,
                    cwd=folder,
                    env=environment,
                    stdout=subprocess.DEVNULL,
                    stderr=subprocess.DEVNULL,
                )
        finally:
            os.kill(shoald, signal.SIGCONT)

    def taken_out(self):
        """Returns the nodes whose disks are taken out."""
        return [
            each["node"] for each in self.api.get(POOL)["status"]["disks"] if "takenOutAt" in each
        ]

    def damage(self, node, line):
        """Changes each chunk of the node's disk that only repeats a line. Returns their number."""
        (path,) = (self.folder / "nodes" / node).glob("data-volumes/.ceph/*/osd/block")
        count, chunk = (
            0,
            mmap.mmap(-1, 128 << 10),
        )  # a smaller one could be a part of Ceph's own log
        wanted = line * (len(chunk) // len(line))
        with open(os.open(path, os.O_RDWR | os.O_DIRECT), "r+b", buffering=0) as disk:
            while disk.readinto(chunk):
                if chunk[:] == wanted:
                    chunk[0] ^= 1
                    os.pwrite(disk.fileno(), chunk, disk.tell() - len(chunk))
                    count += 1
        return count

    def check_file_system(self, volume):
        """Returns the complaints of e2fsck."""
        with self.frozen(volume) as device:
            done = subprocess.run(
                ["e2fsck", "-fn", device], capture_output=True, text=True, check=False
            )
        return done.stdout + done.stderr if done.returncode else ""
