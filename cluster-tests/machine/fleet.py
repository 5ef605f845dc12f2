"""Machines in a private network without internet, and a workstation that makes a cluster of them.

`run --nodes 3` runs each fleet_*_test.py as the workstation: in its network, with its ssh settings,
and with the `shoal` of the package in PATH. The names a to d lead to the machines, and
app.example.com to the API address.
"""

import concurrent.futures
import contextlib
import itertools
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness.api import Api, tls_of
from harness.containers import is_ready
from harness.programs import ROOT
from harness.s3_server import BUCKET, CREDENTIALS
from harness.waiting import until
from machine import (
    GATEWAY,
    NAME,
    STATE,
    Machine,
    cpu_weights,
    machine_named,
    make_cgroup,
    remove_cgroup,
    workstation_cgroups,
)
from systems import output, own_architecture

NODES_MAX = 8
HOME = STATE / "home"


def in_parallel(function, items):
    with concurrent.futures.ThreadPoolExecutor(NODES_MAX) as pool:
        return list(pool.map(function, items))


def all_machines():
    return [machine_named(chr(ord("a") + i), f"10.88.0.{11 + i}") for i in range(NODES_MAX + 1)]


def start_workstation(images, packages, nodes):
    """Creates what is missing. The machines get the `images` in turn; if they have others, they are
    discarded. `packages` has a file for each architecture."""
    links = dict(zip((each.image for each in all_machines()), itertools.cycle(images)))
    if any(link.resolve() != image.resolve() for link, image in links.items()):
        stop_all()
        (STATE / "ssh").mkdir(parents=True)
        HOME.mkdir()
        for link, image in links.items():
            link.symlink_to(image)
    (STATE / "nodes").write_text(str(nodes))
    (STATE / "ssh/ssh_known_hosts").write_text(
        "".join((each / "known_hosts").read_text() for each in set(images))
    )
    (STATE / "ssh/ssh_config").write_text(
        "UserKnownHostsFile /dev/null\n"
        + "".join(
            f"Host {each.name} {each.address}\nIdentityFile {each.image}/key\n"
            for each in all_machines()
        )
        + f"Host *\nIdentityFile {images[0]}/key\n"
    )
    (STATE / "hosts").write_text(
        f"127.0.0.1 localhost\n{GATEWAY} workstation\n{Fleet.API_ADDRESS} app.example.com\n"
        + "".join(f"{each.address} {each.name}\n" for each in all_machines())
    )
    shutil.rmtree(STATE / "usr", ignore_errors=True)
    output(
        "sh",
        "-ec",
        'dpkg-deb --fsys-tarfile "$0" | tar -x ./usr/bin ./usr/lib',
        packages[own_architecture()],
        cwd=STATE,
    )
    for architecture, package in packages.items():
        shutil.copy(package, STATE / f"usr/shoal_{architecture}.deb")
    (STATE / "usr/bin/kubectl").write_text(f'#!/bin/sh\nexec {ROOT}/tools/kubectl "$@"\n')
    (STATE / "usr/bin/kubectl").chmod(0o755)
    output(ROOT / "tools/kubectl", "version", "--client")  # fetches it while there is a network
    output(ROOT / "tools/dev/seaweedfs", "version")
    if not Path("/run/netns", NAME).exists():
        output(
            "sh",
            "-ec",
            f"""ip netns add {NAME}
            ip -n {NAME} link set lo up
            ip -n {NAME} link add lan address 02:00:0a:58:00:01 up type bridge
            ip -n {NAME} address add {GATEWAY}/24 dev lan""",
        )


def fetch_postgres():
    """Builds an image from Debian's packages, which the workstation cannot reach."""
    output(ROOT / "tools/setup", "--for", "long")  # the clients
    with tempfile.TemporaryDirectory() as folder:
        output(ROOT / "tools/images", "--folder", folder, "build", "postgres")
        output("tar", "-cf", Fleet.postgres_archive, "-C", folder, ".")


def fetch_previous_release():
    """Unpacks its package, and installs its Python SDK, whose dependencies need a network."""
    files = Fleet.previous_files
    shutil.rmtree(files, ignore_errors=True)
    shutil.copy(
        output(ROOT / "tools/dev/release/previous_package", timeout=None), Fleet.previous_package
    )
    output("dpkg-deb", "--extract", Fleet.previous_package, files)
    output("/usr/bin/python3", "-m", "venv", files / ".venv")
    output(files / ".venv/bin/pip", "install", files / "usr/share/shoal/sdk/python")


def on_workstation(*words):
    """Returns a command line that runs a program as the workstation."""
    if not Path("/run/netns", NAME).exists():
        raise OSError("no machines are running; start them with --keep")
    script = "".join(
        f"echo $$ > {make_cgroup(path)}/cgroup.procs; " for path in workstation_cgroups()
    )
    script += f'mount --bind {STATE}/hosts /etc/hosts; mount --bind {STATE}/ssh /etc/ssh; exec "$@"'
    unset = [
        f"--unset={name}"
        for name in os.environ
        if name.lower().endswith("_proxy") or name == "KUBECONFIG"
    ]
    return [
        "nsenter",
        f"--net=/run/netns/{NAME}",
        "unshare",
        "--mount",
        "sh",
        "-ec",
        script,
        "sh",
        "env",
        *unset,
        f"HOME={HOME}",
        f"PATH={STATE}/usr/bin:{os.environ['PATH']}",
        *map(str, words),
    ]


def stop_all():
    in_parallel(Machine.discard, all_machines())
    in_parallel(remove_cgroup, workstation_cgroups())
    subprocess.run(["ip", "netns", "delete", NAME], capture_output=True, check=False)
    shutil.rmtree(STATE, ignore_errors=True)


class Fleet:
    API_ADDRESS = "10.88.0.100"
    package = (
        STATE / f"usr/shoal_{own_architecture()}.deb"
    )  # where the workstation's `shoal create` finds it
    previous_package, previous_files = STATE / "previous.deb", STATE / "previous"
    postgres_archive = STATE / "postgres.tar"
    kubeconfig = HOME / ".kube/config"

    def __init__(self):
        *self.machines, self.spare = all_machines()[: int((STATE / "nodes").read_text()) + 1]

    def try_shoal(self, *words, timeout=900, **options):
        options.setdefault("input", "")
        return subprocess.run(
            ["shoal", *map(str, words)],
            capture_output=True,
            text=True,
            timeout=timeout,
            check=False,
            **options,
        )

    def shoal(self, *words, **options):
        """Runs shoal on the workstation and returns its output. Raises OSError if it fails."""
        return output("shoal", *map(str, words), **options)

    def kubectl(self, *words, **options):
        return output("kubectl", *map(str, words), **options)

    def api(self, machine=None, timeout_s=10):
        """Returns a client of the API address, or of one machine."""
        return Api(
            f"https://{machine.address if machine else self.API_ADDRESS}:6443",
            tls_of(self.kubeconfig),
            timeout_s,
        )

    def create(self, *more, **options):
        return self.shoal(
            "create",
            *(each.destination for each in self.machines),
            "--api-address",
            self.API_ADDRESS,
            *more,
            **options,
        )

    def add_spare(self):
        self.spare.power_on()
        self.create(self.spare.destination)

    def wait_ready(self):
        names = {each.name for each in self.machines}
        with contextlib.closing(self.api()) as api:
            until(
                f"the nodes {sorted(names)} are ready",
                lambda: {
                    node["metadata"]["name"]
                    for node in api.get("/api/v1/nodes")["items"]
                    if is_ready(node) and not node["spec"].get("taints")
                },
                names.issubset,
                every_s=0.2,
            )

    @contextlib.contextmanager
    def measuring(self):
        """Real machines have their own CPUs. For a few seconds, the host prefers them to its other
        work."""

        def multiply(factor):
            for file, usual in cpu_weights().items():
                file.write_text(str(usual * factor))

        multiply(100)
        try:
            yield
        finally:
            multiply(1)

    def discard(self):
        in_parallel(Machine.discard, all_machines())
        shutil.rmtree(HOME / ".kube", ignore_errors=True)

    def wipe(self):
        """Leaves bare machines, and a workstation that knows no cluster."""
        self.discard()
        in_parallel(Machine.power_on, self.machines)

    def restore_on_new_machines(self, server, *more):
        """Replaces all machines, restores the last backup from the S3Server, and creates the
        cluster with these further flags."""
        key = max((HOME / ".kube").glob("*recovery-key"), key=os.path.getmtime).rename(
            STATE / "recovery-key"
        )
        self.wipe()
        first = self.machines[0]
        first.copy(self.package, "/tmp/shoal.deb")
        first.copy(key, "/root/recovery.key")
        credentials = shlex.join(f"{name}={value}" for name, value in CREDENTIALS.items())
        first.run(f"""apt-get install -y /tmp/shoal.deb
            env {credentials} shoal backup restore s3://{BUCKET} --s3-endpoint {server.endpoint} \
                --recovery-key /root/recovery.key""")
        self.create(*more)

    def is_cluster(self):
        """Returns whether exactly these machines are the members of the kubeconfig's cluster."""
        script = "shoal kubeconfig | grep certificate-authority-data"
        answers = in_parallel(
            lambda each: each.attempt(f"systemctl is-enabled -q shoal; {script}"), self.machines
        )
        known = self.kubeconfig.read_text()
        return not self.spare.disk.exists() and all(
            answer.returncode == 0 and answer.stdout.split()[-1] in known for answer in answers
        )

    def ensure_cluster(self):
        """Keeps a cluster that is intact, and gives it the current package. Otherwise, creates a
        new one."""
        if self.kubeconfig.exists() and self.API_ADDRESS in self.kubeconfig.read_text():
            in_parallel(Machine.power_on, self.machines)
            in_parallel(self.install, self.machines)
            with contextlib.suppress(AssertionError):
                until(
                    "the kept cluster",
                    self.is_cluster,
                    timeout_s=0 if self.spare.disk.exists() else 15,
                    every_s=0.5,
                )
                return self.wait_ready()
        self.wipe()
        self.create()
        return self.wait_ready()

    def install(self, machine):
        """Installs the current package, unless the machine has it or has none."""
        installed = machine.attempt("dpkg-query -W -f '${Version}' shoal").stdout
        if installed not in ("", output("dpkg-deb", "--field", machine.package(), "Version")):
            machine.copy(machine.package(), "/tmp/shoal.deb")
            machine.run("dpkg --force-unsafe-io --install /tmp/shoal.deb; rm /tmp/shoal.deb")

    def repackage(self, version, edit=lambda folder: None, original=package):
        """Returns the path of a package with another version, whose unpacked files `edit` may
        change."""
        package = STATE / f"{original.stem}-{version}.deb"
        with tempfile.TemporaryDirectory() as work:
            folder = Path(work, "files")
            output("dpkg-deb", "--raw-extract", original, folder)
            output("sed", "-i", f"s/^Version: .*/Version: {version}/", folder / "DEBIAN/control")
            edit(folder)
            output("dpkg-deb", "--root-owner-group", "-Zzstd", "-z1", "--build", folder, package)
        return package

    def busybox_archive(self, name, command):
        """Returns the path of an OCI archive with the image `name`. `command` is a list, or a shell
        script."""
        archive = Path(tempfile.mkdtemp(dir=STATE), "image.tar")
        words = ["sh", "-c", command] if isinstance(command, str) else command
        with tempfile.TemporaryDirectory() as work:
            output(
                "sh",
                "-ec",
                """mkdir -p root/bin root/etc; mkdir -m 1777 root/tmp
                cp "$(command -v busybox)" root/bin
                for name in $(busybox --list); do [ $name = busybox ] ||
                  ln -s busybox root/bin/$name; done""",
                cwd=work,
            )
            output(
                sys.executable,
                ROOT / "tools/images",
                "--folder",
                "layout",
                "add",
                name,
                "root",
                "--command",
                *words,
                cwd=work,
            )
            output("tar", "-cf", archive, "-C", "layout", ".", cwd=work)
        return archive


class ClusterTest(unittest.TestCase):
    """Each test begins with a cluster of all machines but the spare one. It may see the objects of
    earlier tests."""

    @classmethod
    def setUpClass(cls):
        cls.fleet = Fleet()
        cls.fleet.ensure_cluster()

    def run(self, result=None):
        self.addCleanup(self.fleet.ensure_cluster)  # after the test's own cleanups
        return super().run(result)
