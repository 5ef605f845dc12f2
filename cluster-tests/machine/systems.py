"""Disk images with Debian and the dependencies of shoal's package, but without shoal."""

import contextlib
import fcntl
import hashlib
import platform
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from harness.programs import ROOT
from harness.waiting import CommandFailed

CACHE = ROOT / ".cache/machine"
COMMAND_TIMEOUT_S = 600
INSTALLATION_TIMEOUT_S = 7200
CODENAMES = {"12": "bookworm", "13": "trixie", "testing": "forky"}

# These scripts run in the root folder of the system. Its parent is the folder of the image.
BEFORE_INSTALLATION = """
mkdir -p etc/initramfs-tools/conf.d
echo MODULES=list > etc/initramfs-tools/conf.d/small
mkdir -p usr/share/initramfs-tools/modules.d
printf 'virtio_pci\\nvirtio_blk\\next4\\n' > usr/share/initramfs-tools/modules.d/virtio
"""
AFTER_INSTALLATION = """
echo '127.0.0.1 localhost' > etc/hosts
rm -f etc/apt/apt.conf.d/99mmdebstrap
ssh-keygen -q -t ed25519 -N '' -f ../key
install -D -m 600 ../key.pub root/.ssh/authorized_keys
echo "* $(cat etc/ssh/ssh_host_ed25519_key.pub)" > ../known_hosts
[ ! -e vmlinuz ] || cp vmlinuz initrd.img ..
mke2fs -q -t ext4 -m 0 -E lazy_itable_init=0 -d . ../disk 24G
"""
# Installs the dependencies in $0. It changes a copy of the disk, because machines may be using the
# original.
SATISFY = """
cp --sparse=always ../disk ../disk.new
mount -o loop,nobarrier ../disk.new .
cd "$PWD"
mount --rbind /dev dev
mount -t proc proc proc
mount -t tmpfs tmpfs var/lib/apt/lists
mount --bind ../mirror var/cache/apt/archives
for file in resolv.conf hosts; do mv etc/$file etc/$file.own; cp /etc/$file etc; done
printf '#!/bin/sh\\nexit 101\\n' > usr/sbin/policy-rc.d  # packages must not start their services
chmod +x usr/sbin/policy-rc.d
export DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8 TMPDIR=/tmp
chroot . apt-get update --error-on=any -o Acquire::Languages=none
chroot . apt-get satisfy -y --no-install-recommends "$0"
for file in resolv.conf hosts; do mv etc/$file.own etc/$file; done
rm -f usr/sbin/policy-rc.d etc/systemd/system/timers.target.wants/* var/lib/dbus/machine-id
: > etc/machine-id
cd ..
umount --recursive root
mv disk.new disk
"""


class Failed(CommandFailed, OSError):
    """until() repeats a command that raises it."""


def output(*command, timeout=COMMAND_TIMEOUT_S, stdin=subprocess.DEVNULL, **options):
    result = subprocess.run(
        command,
        capture_output=True,
        text=True,
        timeout=timeout,
        stdin=stdin,
        check=False,
        **options,
    )
    if result.returncode != 0:
        raise Failed(
            f"{command[0]} ... {command[-1]}: exit code {result.returncode}\n"
            f"{result.stdout[-2000:]}{result.stderr[-2000:]}"
        )
    return result.stdout.strip()


@contextlib.contextmanager
def turn(path):
    with open(path, "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print(f"machine: waiting for another run that holds {path}", file=sys.stderr)
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def own_architecture():
    return output("dpkg", "--print-architecture")


def architecture_of(package):
    return output("dpkg-deb", "--field", package, "Architecture")


def dependencies_of(package, storage=True):
    """Returns relations such as `libc6 (>= 2.34)`. With `storage`, also those of the package
    shoal-storage."""
    needs = output("dpkg-deb", "--show", "--showformat", "${Depends}, ${Recommends}", package)
    if storage:
        needs += (
            ", "
            + re.search(
                "Depends: (.*)", (ROOT / "tools/packaging/debian/storage.control").read_text()
            )[1]
        )
    return {each.strip() for each in needs.split(",")} - {""}


def apt_sources(codename):
    """Returns the sources of this host, changed to another release."""
    lines = output(
        "apt-get",
        "indextargets",
        "--format",
        "$(REPO_URI) $(RELEASE) main",
        "Origin: Debian",
        "Component: main",
    ).splitlines()
    if not lines:
        raise OSError(
            "apt knows no source of Debian packages; this test needs Debian, after apt-get update"
        )
    own = platform.freedesktop_os_release()["VERSION_CODENAME"]
    # The index of testing expires after a week, and a mirror may be older. apt still checks its
    # signature.
    start = "deb [check-valid-until=no] " if codename == CODENAMES["testing"] else "deb "
    return sorted({start + line.replace(f" {own}", f" {codename}") for line in lines})


def install_debian(image, codename, architecture, packages, configure):
    print(f"machine: installing Debian into {image}", file=sys.stderr)
    with tempfile.TemporaryDirectory(dir=CACHE) as work:
        root = Path(work) / "image/root"
        mirror = root.with_name("mirror")
        mirror.mkdir(parents=True)
        # In a namespace of its own, an interrupted installation leaves no mounts behind.
        output(
            "unshare",
            "--mount",
            "mmdebstrap",
            "--variant=apt",
            "--arch",
            architecture,
            "--include",
            ",".join(["mount", "passwd", *packages]),
            "--dpkgopt=path-exclude=/usr/share/locale/*",
            "--dpkgopt=force-unsafe-io",
            "--skip=essential/unlink,check/qemu",
            f'--setup-hook=cd "$1"{BEFORE_INSTALLATION}',
            f'--customize-hook=cp "$1"/var/cache/apt/archives/*.deb "{mirror}"',
            codename,
            root,
            *apt_sources(codename),
            timeout=INSTALLATION_TIMEOUT_S,
        )
        output("sh", "-ec", configure + AFTER_INSTALLATION, cwd=root)
        shutil.rmtree(root)
        root.mkdir()
        root.with_name("satisfied").touch()
        root.parent.rename(image)


def system_image(release, architecture, packages, configure, dependencies):
    """Returns a folder with the file `disk`, the keys of ssh, and all installed packages in
    mirror/.

    `configure` is a script that runs in the root folder of the new system. New `dependencies` are
    added to an existing image."""
    digest = hashlib.sha256(f"{sorted(packages)}{configure}".encode()).hexdigest()[:12]
    image = CACHE / f"{CODENAMES[release]}-{architecture}-{digest}"
    with turn(f"{image}.lock"):
        if not image.exists():
            install_debian(image, CODENAMES[release], architecture, packages, configure)
        satisfied = set((image / "satisfied").read_text().splitlines())
        if not dependencies <= satisfied:
            print(f"machine: installing the dependencies into {image}", file=sys.stderr)
            output(
                "unshare",
                "--mount",
                "sh",
                "-ec",
                SATISFY,
                ", ".join(sorted(dependencies)),
                cwd=image / "root",
                timeout=INSTALLATION_TIMEOUT_S,
            )
            (image / "satisfied").write_text("\n".join(satisfied | dependencies))
    return image
