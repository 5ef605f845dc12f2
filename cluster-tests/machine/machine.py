"""A server for tests, with its own disk, network card, cgroups, systemd and sshd: a container, or
an emulated arm64 machine."""

import os
import shlex
import signal
import subprocess
import time
from pathlib import Path

from harness.processes import pids_of, process_runs
from harness.waiting import until
from systems import (
    COMMAND_TIMEOUT_S,
    architecture_of,
    dependencies_of,
    output,
    own_architecture,
    system_image,
)

# The name of the workstation's network namespace, and of the cgroups.
NAME = os.environ.get("SHOAL_MACHINES", "shoal-machines")
STATE = Path("/var/tmp") / NAME
GATEWAY = "10.88.0.1"
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
PACKAGES = {"systemd-sysv", "dbus", "openssh-server", "sudo", "curl", "iputils-ping"}
PASSWORD = "correct horse"

# Runs in the root folder of the new system. The user admin has a password and may use sudo.
CONFIGURE = f"""
echo 'nameserver {GATEWAY}' > etc/resolv.conf
chroot . useradd --create-home admin
echo 'admin:{PASSWORD}' | chroot . chpasswd
echo 'admin ALL=(ALL) NOPASSWD: ALL' > etc/sudoers.d/admin
"""
CONFIGURE_CONTAINER = (
    CONFIGURE
    + """
chroot . systemctl -q mask systemd-sysctl systemd-modules-load systemd-binfmt systemd-pstore \\
  console-getty systemd-remount-fs apparmor
"""
)
# The name and the address come from the kernel's command line.
CONFIGURE_EMULATED = (
    CONFIGURE
    + """
rm etc/hostname
chroot . systemctl -q enable systemd-networkd systemd-network-generator
"""
)
EMULATED_PACKAGES = PACKAGES | {"linux-image-cloud-arm64", "udev", "libnss-myhostname", "zstd"}


def image_for(release, package):
    architecture = architecture_of(package)
    if architecture == own_architecture():
        return system_image(
            release, architecture, PACKAGES, CONFIGURE_CONTAINER, dependencies_of(package)
        )
    return system_image(
        release,
        architecture,
        EMULATED_PACKAGES,
        CONFIGURE_EMULATED,
        dependencies_of(package, storage=False),
    )


def hierarchies():
    mounts = [line.split() for line in Path("/proc/mounts").read_text().splitlines()]
    return [
        Path(path)
        for _, path, kind, *_ in mounts
        if kind in ("cgroup", "cgroup2") and path.startswith("/sys/")
    ]


def make_cgroup(path):
    path.mkdir(exist_ok=True)
    for name in ("cpuset.cpus", "cpuset.mems"):  # version 1 takes no process without them
        if (path / "tasks").exists() and (path / name).exists():
            (path / name).write_text((path.parent / name).read_text())
    return path


def cpu_weights():
    """Returns the file with the CPU weight of each machine and of the workstation, and its usual
    value."""
    return {
        file: usual
        for hierarchy in hierarchies()
        for name, usual in (("cpu.shares", 1024), ("cpu.weight", 100))
        for file in hierarchy.glob(f"{NAME}-*/{name}")
    }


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

    BOOT_TIMEOUT_S = 120

    def __init__(self, name, address, gateway=GATEWAY, switch=NAME):
        """`switch` is the network namespace with the bridge `lan`, to which the card leads."""
        self.name, self.address, self.gateway, self.switch = name, address, gateway, switch
        self.destination = f"root@{name}"
        self.disk = STATE / f"{name}.disk"
        self.image = STATE / f"{name}.image"  # a link to the folder of its system
        self.log = STATE / f"{name}.log"

    def package(self):
        return STATE / f"usr/shoal_{own_architecture()}.deb"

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
        legacy = Path(f"/proc/{pid}/root/run/cgroup-v1")  # see the script `boot`
        mounts = [f"--mount={legacy}"] if legacy.exists() else []
        return [
            "nsenter",
            "--target",
            str(pid),
            "--all",
            *mounts,
            "env",
            "-i",
            f"PATH={PATH}",
            "HOME=/root",
            "TERM=" + os.environ.get("TERM", "dumb"),
            *words,
        ]

    def run(self, script, **options):
        """Runs a shell script as root in /root, and returns its output. Raises OSError if a command
        fails."""
        return output(*self.command("sh", "-ec", "cd\n" + script), **options)

    def attempt(self, script, **options):
        """The same, but returns a CompletedProcess."""
        options.setdefault("input", "")
        return subprocess.run(
            self.command("sh", "-ec", "cd\n" + script),
            capture_output=True,
            text=True,
            timeout=600,
            check=False,
            **options,
        )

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
            output("cp", "--sparse=always", self.image / "disk", f"{self.disk}.new")
            os.rename(f"{self.disk}.new", self.disk)
        enter = "".join(f"echo $$ > {make_cgroup(path)}/cgroup.procs\n" for path in self.cgroups())
        with open(self.log, "w") as file:
            subprocess.run(
                ["setsid", "--fork", "sh", "-ec", enter + 'exec "$@"', "sh", *self.boot_command()],
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=file,
                cwd="/",
                check=True,
            )
        until(
            f"the boot of {self.name} (see {self.log})",
            self.has_booted,
            timeout_s=self.BOOT_TIMEOUT_S,
            every_s=0.2,
        )

    def boot_command(self):
        return [
            "unshare",
            "--mount",
            "--uts",
            "--ipc",
            "--net",
            "--pid",
            "--cgroup",
            "--fork",
            Path(__file__).with_name("boot"),
            self.disk,
            self.name,
            f"{self.address}/24",
            self.gateway,
            self.switch,
        ]

    def has_booted(self):
        pid = self.pid()
        return (
            pid
            and Path(f"/proc/{pid}/root/run/boot_id").exists()
            and self.attempt("systemctl is-active multi-user.target ssh | grep -cx active").stdout
            == "2\n"
        )

    def power_off(self):
        """Pulls the plug: no packet leaves the machine any more. Returns that moment, by
        time.monotonic().

        Unlike after a real loss of power, all writes reach the disk."""
        pid = self.pid()
        ip, port = ["ip", "-n", self.switch], f"to-{self.name}"
        # The bridge forgets the machine first. Otherwise, a SYN that arrives while the link goes
        # down reaches no other machine, so no node can rescue it, and a test would measure TCP's
        # retransmission after one second.
        unplug = f"link set {port} type bridge_slave learning off fdb_flush\nlink set {port} down\n"
        subprocess.run(
            [*ip, "-force", "-batch", "-"],
            input=unplug,
            text=True,
            capture_output=True,
            check=False,
        )
        moment = time.monotonic()
        if pid:
            os.kill(pid, signal.SIGKILL)
            until(f"the end of {self.name}", lambda: not process_runs(pid) and not self.pid())
        subprocess.run([*ip, "link", "delete", port], capture_output=True, check=False)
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


class EmulatedMachine(Machine):
    """An arm64 machine in QEMU, with Debian's kernel and cgroup v2, but without Ceph. Its commands
    need the network."""

    BOOT_TIMEOUT_S = COMMAND_TIMEOUT_S

    def package(self):
        return STATE / "usr/shoal_arm64.deb"

    def drive(self):
        return f"file={self.disk},format=raw,if=virtio,cache=unsafe"

    def pid(self):
        return next(iter(pids_of(self.drive())), None)

    def command(self, *words):
        return [
            "ssh",
            "-oBatchMode=yes",
            "-oConnectTimeout=30",
            self.destination,
            shlex.join(words),
        ]

    def boot_command(self):
        card = f"to-{self.name}"
        mac = "02:00:" + bytes(map(int, self.address.split("."))).hex(":")
        settings = (
            "root=/dev/vda rw mitigations=off cryptomgr.notests net.ifnames=0 "
            f"systemd.hostname={self.name} "
            f"ip={self.address}::{GATEWAY}:255.255.255.0::eth0:off"
        )
        # Newer CPU models authenticate pointers, which is slow to emulate.
        return [
            "sh",
            "-ec",
            f'ip tuntap add {card} mode tap; ip link set {card} master lan up; exec "$@"',
            "sh",
            "qemu-system-aarch64",
            "-machine",
            "virt",
            "-cpu",
            "cortex-a53",
            "-smp",
            "2",
            "-m",
            "2048",
            "-nodefaults",
            "-display",
            "none",
            "-serial",
            "stdio",
            "-device",
            "virtio-rng-pci",
            "-drive",
            self.drive(),
            "-kernel",
            self.image / "vmlinuz",
            "-initrd",
            self.image / "initrd.img",
            "-append",
            settings,
            "-netdev",
            f"tap,id=lan,ifname={card},script=no,downscript=no",
            "-device",
            f"virtio-net-pci,netdev=lan,mac={mac},romfile=",
        ]

    def has_booted(self):
        return self.attempt("systemctl is-active multi-user.target").returncode == 0


def machine_named(name, address):
    has_kernel = (Machine(name, address).image / "vmlinuz").exists()
    return (EmulatedMachine if has_kernel else Machine)(name, address)
