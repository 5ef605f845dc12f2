"""A server for tests: a container with its own disk, network card, cgroups, systemd and sshd."""
import hashlib
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from guest import CACHE, CODENAMES, apt_sources, dependencies_of, output, release_of
from harness.processes import pids_of, process_runs
from harness.waiting import until

# The name of the workstation's network namespace, and of the cgroups.
NAME = os.environ.get("SHOAL_MACHINES", "shoal-machines")
STATE = Path("/var/tmp") / NAME
GATEWAY = "10.88.0.1"
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
PACKAGES = {"systemd-sysv", "dbus", "openssh-server", "sudo", "curl", "iputils-ping"}
PASSWORD = "correct horse"

# Runs in the root folder of the new system. The user admin has a password and may use sudo.
CONFIGURE = f"""
echo '127.0.0.1 localhost' > etc/hosts
echo 'nameserver {GATEWAY}' > etc/resolv.conf
: > etc/machine-id
rm -f etc/systemd/system/timers.target.wants/* var/lib/dbus/machine-id etc/apt/apt.conf.d/99mmdebstrap
chroot . systemctl -q mask systemd-sysctl systemd-modules-load systemd-binfmt systemd-pstore \\
  console-getty systemd-remount-fs apparmor
chroot . useradd --create-home admin
echo 'admin:{PASSWORD}' | chroot . chpasswd
echo 'admin ALL=(ALL) NOPASSWD: ALL' > etc/sudoers.d/admin
ssh-keygen -q -t ed25519 -N '' -f ../key
install -D -m 600 ../key.pub root/.ssh/authorized_keys
echo "* $(cat etc/ssh/ssh_host_ed25519_key.pub)" > ../known_hosts
mke2fs -q -t ext4 -m 0 -E lazy_itable_init=0 -d . ../disk 24G
cd ../mirror
dpkg-scanpackages . > Packages
"""


def system_image(package):
    """Returns the folder of a disk image that has the dependencies of shoal's package, but not shoal.

    Its subfolder mirror/ is a repository for apt with all packages of the image."""
    packages = sorted(PACKAGES | dependencies_of(package))
    release = CODENAMES[release_of(package)]
    image = CACHE / f"container-{release}-{hashlib.sha256(f'{packages}{CONFIGURE}'.encode()).hexdigest()[:12]}"
    if image.exists():
        return image
    print(f"machine: installing Debian into {image}", file=sys.stderr)
    with tempfile.TemporaryDirectory(dir=CACHE) as work:
        root = Path(work) / "image/root"
        mirror = root.with_name("mirror")
        mirror.mkdir(parents=True)
        output("unshare", "--mount", "mmdebstrap", "--variant=apt", "--include", ",".join(packages),
               "--dpkgopt=path-exclude=/usr/share/locale/*", "--skip=essential/unlink",
               f'--customize-hook=cp "$1"/var/cache/apt/archives/*.deb "{mirror}"',
               release, root, *apt_sources(release), timeout=3600)
        output("sh", "-ec", CONFIGURE, cwd=root)
        shutil.rmtree(root)
        root.parent.rename(image)
    return image


def hierarchies():
    mounts = [line.split() for line in Path("/proc/mounts").read_text().splitlines()]
    return [Path(path) for _, path, kind, *_ in mounts if kind in ("cgroup", "cgroup2") and path.startswith("/sys/")]


def make_cgroup(path):
    path.mkdir(exist_ok=True)
    for name in ("cpuset.cpus", "cpuset.mems"):  # version 1 takes no process without them
        if (path / "tasks").exists() and (path / name).exists():
            (path / name).write_text((path.parent / name).read_text())
    return path


def cpu_weights():
    """Returns the file with the CPU weight of each machine and of the workstation, and its usual value."""
    return {file: usual for hierarchy in hierarchies() for name, usual in (("cpu.shares", 1024), ("cpu.weight", 100))
            for file in hierarchy.glob(f"{NAME}-*/{name}")}


def workstation_cgroups():
    return [each / f"{NAME}-workstation" for each in hierarchies() if list(each.glob("cpu.stat"))]


def remove_cgroup(path):
    """Returns whether it is gone."""
    try:
        for folder, _, _ in os.walk(path, topdown=False):
            os.rmdir(folder)
    except OSError:
        return False
    return True


class Machine:
    """Its state is on the host, so any process can use a machine that another one has started."""

    def __init__(self, name, address):
        self.name, self.address = name, address
        self.destination = f"root@{name}"
        self.disk = STATE / f"{name}.disk"

    def pid(self):
        """Returns the ID of the machine's systemd on the host, or None."""
        for parent in pids_of(str(self.disk)):
            try:
                if Path(f"/proc/{parent}/comm").read_text() == "unshare\n":
                    return int(Path(f"/proc/{parent}/task/{parent}/children").read_text())
            except (OSError, ValueError):
                pass
        return None

    def command(self, *words):
        """Returns a command line that runs a program in the machine. It needs no network."""
        if not (pid := self.pid()):
            raise OSError(f"the machine {self.name} is off")
        return ["nsenter", "--target", str(pid), "--all", "env", "-i", f"PATH={PATH}", "HOME=/root",
                "TERM=" + os.environ.get("TERM", "dumb"), *words]

    def run(self, script, **options):
        """Runs a shell script as root in /root, and returns its output. Raises OSError if a command fails."""
        return output(*self.command("sh", "-ec", "cd\n" + script), **options)

    def attempt(self, script, **options):
        """The same, but returns a CompletedProcess."""
        options.setdefault("input", "")
        return subprocess.run(self.command("sh", "-ec", "cd\n" + script), capture_output=True, text=True,
                              timeout=600, check=False, **options)

    def copy(self, source, target):
        with open(source, "rb") as file:
            self.run(f"cat > {target}", stdin=file)

    def cgroups(self):
        return [hierarchy / f"{NAME}-{self.name}" for hierarchy in hierarchies()]

    def power_on(self):
        if self.pid():
            return
        self.power_off()  # it may have shut itself down
        if not self.disk.exists():
            output("cp", "--sparse=always", STATE / "image/disk", f"{self.disk}.new")
            os.rename(f"{self.disk}.new", self.disk)
        enter = "".join(f"echo $$ > {make_cgroup(path)}/cgroup.procs\n" for path in self.cgroups())
        log = STATE / f"{self.name}.log"
        with open(log, "w") as file:
            subprocess.run(["setsid", "--fork", "sh", "-ec", enter + 'exec "$@"', "sh", "unshare", "--mount", "--uts",
                            "--ipc", "--net", "--pid", "--cgroup", "--fork", Path(__file__).with_name("boot"),
                            self.disk, self.name, f"{self.address}/24", GATEWAY, NAME],
                           stdin=subprocess.DEVNULL, stdout=file, stderr=file, cwd="/", check=True)
        until(f"the boot of {self.name} (see {log})", self.has_booted, timeout_s=60, every_s=0.1)

    def has_booted(self):
        pid = self.pid()
        return pid and Path(f"/proc/{pid}/root/run/boot_id").exists() and self.attempt(
            "systemctl is-active multi-user.target ssh | grep -cx active").stdout == "2\n"

    def power_off(self):
        """Pulls the plug: no packet leaves the machine any more. Returns that moment, by time.monotonic().

        Unlike after a real loss of power, all writes reach the disk."""
        pid = self.pid()
        link = ["ip", "-n", NAME, "link"]
        subprocess.run([*link, "set", f"to-{self.name}", "down"], capture_output=True, check=False)
        moment = time.monotonic()
        if pid:
            os.kill(pid, signal.SIGKILL)
            until(f"the end of {self.name}", lambda: not process_runs(pid) and not self.pid())
        subprocess.run([*link, "delete", f"to-{self.name}"], capture_output=True, check=False)
        for path in self.cgroups():
            until(f"the removal of {path}", lambda path=path: remove_cgroup(path))
        return moment

    def discard(self):
        """Powers the machine off. The next power_on() boots a new installation of Debian."""
        self.power_off()
        self.disk.unlink(missing_ok=True)

    def wipe(self):
        self.discard()
        self.power_on()
