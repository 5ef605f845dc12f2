"""A virtual machine with Debian, in QEMU without hardware acceleration.

The guest cannot open connections to anything outside. The host reaches its SSH server and its
Kubernetes API through ports on the loopback address.
"""
import hashlib
import json
import os
import platform
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

from harness.processes import pids_of
from harness.programs import ROOT
from harness.waiting import CommandFailed, until

CACHE = ROOT / ".cache/machine"
ADDRESS = "10.0.2.15"
COMMAND_TIMEOUT_S = 600
CODENAMES = {"12": "bookworm", "13": "trixie"}
GUEST_PACKAGES = ["linux-image-cloud-amd64", "systemd-sysv", "systemd-resolved", "udev", "openssh-server",
                  "iproute2", "procps", "busybox-static", "zstd", "nfs-kernel-server"]

# Runs in the root folder of the new system. Like Debian's installer, it provides swap.
CONFIGURE = f"""
echo n1 > etc/hostname
echo '127.0.0.1 localhost' > etc/hosts
printf '/dev/vda / ext4 defaults\\n/dev/vdb none swap x-systemd.makefs\\n' > etc/fstab
printf '[Match]\\nName=en*\\n[Network]\\nAddress={ADDRESS}/24\\nGateway=10.0.2.2\\nDNS=10.0.2.3\\n' \\
  > etc/systemd/network/wired.network
ln -sf ../run/systemd/resolve/stub-resolv.conf etc/resolv.conf
chroot . systemctl -q enable systemd-networkd systemd-resolved
chroot . systemctl -q disable nfs-server
rm etc/systemd/system/timers.target.wants/*
ssh-keygen -q -t ed25519 -N '' -f ../key
install -D -m 600 ../key.pub root/.ssh/authorized_keys
echo "* $(cat etc/ssh/ssh_host_ed25519_key.pub)" > ../known_hosts
cp vmlinuz initrd.img ..
mke2fs -q -t ext4 -d . ../disk 6G
truncate -s 256M ../swap
"""


class Failed(CommandFailed, OSError):
    """until() repeats a command that raises it."""


def output(*command, timeout=COMMAND_TIMEOUT_S, stdin=subprocess.DEVNULL, **options):
    result = subprocess.run(command, capture_output=True, text=True, timeout=timeout, stdin=stdin, **options)
    if result.returncode != 0:
        raise Failed(f"{command[0]} ... {command[-1]}: exit code {result.returncode}\n"
                     f"{result.stdout[-2000:]}{result.stderr[-2000:]}")
    return result.stdout.strip()


def prepare_host(virtual):
    if os.geteuid() != 0 or (virtual and platform.machine() != "x86_64"):
        raise OSError("this test needs root on Debian, and the virtual machine needs amd64")
    for purpose in ["machines", "qemu"] if virtual else ["machines"]:
        if subprocess.run([ROOT / "tools/setup", "--for", purpose], stdout=sys.stderr, check=False).returncode != 0:
            raise OSError("packages are missing; install those that tools/setup has named")
    CACHE.mkdir(mode=0o700, parents=True, exist_ok=True)


def own_release():
    return platform.freedesktop_os_release().get("VERSION_ID")


def release_of(package):
    """Returns the number of the Debian release for which the package was built."""
    release = output("dpkg-deb", "--field", package, "Debian-Release")
    if release not in CODENAMES:
        raise OSError(f"{package} was not built on Debian {' or '.join(CODENAMES)}")
    return release


def apt_sources(codename):
    """Returns the sources of this host, changed to another release."""
    lines = output("apt-get", "indextargets", "--format", "deb $(REPO_URI) $(RELEASE) main",
                   "Origin: Debian", "Component: main").splitlines()
    if not lines:
        raise OSError("apt knows no source of Debian packages; run: apt-get update")
    own = platform.freedesktop_os_release()["VERSION_CODENAME"]
    return sorted({line.replace(f" {own}", f" {codename}") for line in lines})


def build_package_on(release, package, flags):
    """Builds the package in a chroot with that release of Debian. The objects stay in build-debianRELEASE/."""
    system = CACHE / f"builder-{release}"
    if not system.exists():
        print(f"machine: installing Debian into {system}", file=sys.stderr)
        with tempfile.TemporaryDirectory(dir=CACHE) as work:
            output("unshare", "--mount", "mmdebstrap", "--variant=apt", "--include=ca-certificates", CODENAMES[release],
                   f"{work}/root", *apt_sources(CODENAMES[release]), timeout=3600)
            Path(work, "root").rename(system)
    script = f"""mkdir -p source
        mount --bind "$0" source
        mount --rbind /dev dev
        mount -t proc proc proc
        cp --remove-destination /etc/resolv.conf /etc/hosts etc
        printf '#!/bin/sh\\nexit 101\\n' > usr/sbin/policy-rc.d  # packages must not start their services
        chmod +x usr/sbin/policy-rc.d
        export SHOAL_BUILD_DIR=build-debian{release} HOME=/root TMPDIR=/tmp LC_ALL=C.UTF-8
        chroot . /source/tools/setup
        chroot . /source/tools/package {" ".join(flags)} "/source/$1" """
    if subprocess.call(["unshare", "--mount", "sh", "-ec", script, ROOT, package.relative_to(ROOT)], cwd=system,
                       stdin=subprocess.DEVNULL, stdout=sys.stderr) != 0:
        raise OSError(f"cannot build the package on Debian {release}; see the messages above")
    return package


def dependencies_of(package):
    """Includes those of the package shoal-storage."""
    storage = re.search("Depends: (.*)", (ROOT / "tools/packaging/debian/storage.control").read_text())[1]
    needs = output("dpkg-deb", "--show", "--showformat", "${Depends}, ${Recommends}, " + storage, package)
    return set(re.findall(r"(?:^|, )([^ ,]+)", needs))


def system_image(package):
    """Returns the folder of a system image that has the dependencies of shoal's package, but not shoal."""
    packages = ",".join(sorted({*GUEST_PACKAGES, *dependencies_of(package)}))
    release = CODENAMES[release_of(package)]
    image = CACHE / f"{release}-{hashlib.sha256((packages + CONFIGURE).encode()).hexdigest()[:12]}"
    if image.exists():
        return image
    print(f"machine: installing Debian into {image}", file=sys.stderr)
    with tempfile.TemporaryDirectory(dir=CACHE) as work:
        root = Path(work) / "image/root"
        root.parent.mkdir()
        # In a namespace of its own, an interrupted installation leaves no mounts behind.
        output("unshare", "--mount", "mmdebstrap", "--variant=apt", "--include", packages, release, root,
               *apt_sources(release), timeout=3600)
        output("sh", "-ec", CONFIGURE, cwd=root)
        shutil.rmtree(root)
        root.parent.rename(image)
    return image


def free_ports():
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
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
        output("nice", "-n", "5", "qemu-system-x86_64", "-accel", "tcg", "-m", "2048", "-nodefaults", "-daemonize",
               "-display", "none", "-serial", f"file:{self.console}", "-device", "virtio-rng-pci",
               "-kernel", image / "vmlinuz", "-initrd", image / "initrd.img",
               "-append", "root=/dev/vda console=ttyS0 mitigations=off cryptomgr.notests no_timer_check",
               "-snapshot", "-drive", f"file={image}/disk,format=raw,if=virtio",
               "-drive", f"file={image}/swap,format=raw,if=virtio",
               "-nic", f"user,model=virtio-net-pci,restrict=on,ipv6=off,"
                       f"hostfwd=tcp:127.0.0.1:{ssh}-:22,hostfwd=tcp:127.0.0.1:{api}-:6443")
        self.wait_for_boot()

    def stop(self):
        for pid in self.pids():
            os.kill(pid, signal.SIGKILL)
        until("the end of QEMU", lambda: not self.pids())

    def ssh(self, *words):
        """Returns a command line that must run in CACHE, because the path of a socket cannot be long."""
        image = self.setting("image")
        options = [f"UserKnownHostsFile={image}/known_hosts", "BatchMode=yes", "IdentitiesOnly=yes",
                   "ConnectTimeout=20", "ControlMaster=auto", "ControlPath=ssh", "ControlPersist=600"]
        return ["ssh", "-F", "none", "-i", f"{image}/key", "-p", str(self.setting("ssh")),
                *(f"-o{option}" for option in options), "root@127.0.0.1", *words]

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
        until(f"the boot (see {self.console})", self.boot_id, lambda id: id not in (None, previous), COMMAND_TIMEOUT_S)
        self.run("systemctl is-system-running --wait || true")

    def reboot(self, command="systemctl reboot"):
        previous = self.boot_id()
        self.run(f"(sleep 1; {command}) > /dev/null 2>&1 &")
        subprocess.run(self.ssh("-O", "exit"), cwd=CACHE, capture_output=True)
        self.wait_for_boot(previous)
