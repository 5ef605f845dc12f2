"""A virtual machine with Debian, in QEMU without hardware acceleration.

The guest cannot open connections to anything outside. The host reaches its SSH server and its
Kubernetes API through ports on the loopback address.
"""

import json
import os
import signal
import socket
import subprocess

from harness.processes import pids_of
from harness.waiting import until
from systems import CACHE, COMMAND_TIMEOUT_S, dependencies_of, output, system_image

ADDRESS = "10.0.2.15"
GUEST_PACKAGES = [
    "linux-image-cloud-amd64",
    "systemd-sysv",
    "systemd-resolved",
    "udev",
    "openssh-server",
    "iproute2",
    "procps",
    "busybox-static",
    "zstd",
    "nfs-kernel-server",
]

# Runs in the root folder of the new system. Like Debian's installer, it provides swap.
CONFIGURE = f"""
echo n1 > etc/hostname
printf '/dev/vda / ext4 defaults\\n/dev/vdb none swap x-systemd.makefs\\n' > etc/fstab
printf '[Match]\\nName=en*\\n[Network]\\nAddress={ADDRESS}/24\\n'\
'Gateway=10.0.2.2\\nDNS=10.0.2.3\\n' \\
  > etc/systemd/network/wired.network
ln -sf ../run/systemd/resolve/stub-resolv.conf etc/resolv.conf
chroot . systemctl -q enable systemd-networkd systemd-resolved
chroot . systemctl -q disable nfs-server
truncate -s 256M ../swap
"""


def guest_image(release, package):
    return system_image(release, "amd64", GUEST_PACKAGES, CONFIGURE, dependencies_of(package))


def free_ports():
    with (
        socket.create_server(("127.0.0.1", 0)) as one,
        socket.create_server(("127.0.0.1", 0)) as other,
    ):
        return one.getsockname()[1], other.getsockname()[1]


class Guest:
    """The one guest of this checkout. Changes to its disk survive a reboot, but not stop()."""

    record = CACHE / "guest.json"
    console = CACHE / "console.log"

    def pids(self):
        return pids_of(f"file:{self.console}")

    def setting(self, name):
        if not self.pids():
            raise OSError("no guest is running; start one with --keep")
        return json.loads(self.record.read_text())[name]

    def start(self, image):
        ssh, api = free_ports()
        self.record.write_text(json.dumps({"image": str(image), "ssh": ssh, "api": api}))
        output(
            "nice",
            "-n",
            "5",
            "qemu-system-x86_64",
            "-accel",
            "tcg",
            "-m",
            "2048",
            "-nodefaults",
            "-daemonize",
            "-display",
            "none",
            "-serial",
            f"file:{self.console}",
            "-device",
            "virtio-rng-pci",
            "-kernel",
            image / "vmlinuz",
            "-initrd",
            image / "initrd.img",
            "-append",
            "root=/dev/vda console=ttyS0 mitigations=off cryptomgr.notests no_timer_check",
            "-snapshot",
            "-drive",
            f"file={image}/disk,format=raw,if=virtio",
            "-drive",
            f"file={image}/swap,format=raw,if=virtio",
            "-nic",
            f"user,model=virtio-net-pci,restrict=on,ipv6=off,"
            f"hostfwd=tcp:127.0.0.1:{ssh}-:22,hostfwd=tcp:127.0.0.1:{api}-:6443",
        )
        self.wait_for_boot()

    def stop(self):
        for pid in self.pids():
            os.kill(pid, signal.SIGKILL)
        until("the end of QEMU", lambda: not self.pids())

    def ssh(self, *words):
        """Returns a command line that must run in CACHE, because the path of a socket cannot be
        long."""
        image = self.setting("image")
        options = [
            f"UserKnownHostsFile={image}/known_hosts",
            "BatchMode=yes",
            "IdentitiesOnly=yes",
            "ConnectTimeout=20",
            "ControlMaster=auto",
            "ControlPath=ssh",
            "ControlPersist=600",
        ]
        return [
            "ssh",
            "-F",
            "none",
            "-i",
            f"{image}/key",
            "-p",
            str(self.setting("ssh")),
            *(f"-o{option}" for option in options),
            "root@127.0.0.1",
            *words,
        ]

    def run(self, script, **options):
        """Runs a shell script as root and returns its output. Raises OSError if a command fails."""
        return output(*self.ssh("set -e\n" + script), cwd=CACHE, **options)

    def copy(self, source, target):
        with open(source, "rb") as file:
            self.run(f"cat > {target}", stdin=file)

    def boot_id(self):
        command = self.ssh("cat /proc/sys/kernel/random/boot_id")
        try:
            return output(*command, cwd=CACHE, timeout=60)
        except (OSError, subprocess.TimeoutExpired):
            return None

    def wait_for_boot(self, previous=None):
        until(
            f"the boot (see {self.console})",
            self.boot_id,
            lambda id: id not in (None, previous),
            COMMAND_TIMEOUT_S,
        )
        self.run("systemctl is-system-running --wait || true")

    def reboot(self, command="systemctl reboot"):
        previous = self.boot_id()
        self.run(f"(sleep 1; {command}) > /dev/null 2>&1 &")
        subprocess.run(self.ssh("-O", "exit"), cwd=CACHE, capture_output=True, check=False)
        self.wait_for_boot(previous)
