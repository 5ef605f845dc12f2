"""What the daemons of Ceph have in common, and the manager, which runs only at times.

Each daemon has the folder .ceph/ID/KIND, where KIND is mon, osd or mgr. It runs as the user ceph,
which owns only the subfolder `data`. That user cannot pass the parents of the folder, so all paths
begin at the working directory.
"""

import base64
import contextlib
import glob
import os
import shutil
import struct
import sysconfig
import time

from shoal_ceph.cluster import Cluster, configuration
from shoal_ceph.messages import CephAccess
from shoal_ceph.releases import check_release, first_map_settings
from shoal_ceph.rules import GIB
from shoal_ceph.system import await_daemon, enter, pid_of, start_daemon, stop_daemon, write_file

HERE = "/proc/self/cwd"
OPTIONS = ["--conf", f"{HERE}/ceph.conf", "--setuser", "ceph", "--setgroup", "ceph"]
# The code that implements images. On Debian 13, the default is a relative path, which works only in
# the folder /.
CLASSES = f"/usr/lib/{sysconfig.get_config_var('MULTIARCH')}/rados-classes"
# A daemon that needs more memory ends, and is started again.
MEMORY_MAX = {"ceph-mon": 3 * GIB // 2, "ceph-osd": 4 * GIB, "ceph-mgr": GIB}
STARTUP_S = 2  # a daemon that ends sooner is reported as a problem
MANAGER_LIFETIME_S = 60


def daemon_folder(volumes_dir: str, access: CephAccess, kind: str) -> str:
    return f"{volumes_dir}/.ceph/{access.id}/{kind}"


def enter_daemon(volumes_dir: str, access: CephAccess, kind: str) -> None:
    """Locks and configures the daemon's folder. Stops that of another pool, whose data stays."""
    folder = daemon_folder(volumes_dir, access, kind)
    for other in glob.glob(f"{glob.escape(volumes_dir)}/.ceph/*/{kind}"):
        if other.split("/")[-2] != access.id:
            stop_daemon(f"{other}/ceph-{kind}")

    enter(folder)
    os.chmod(".", 0o755)
    settings = {
        "osd_class_dir": CLASSES,
        f"{kind}_data": f"{HERE}/data",
        "keyring": f"{HERE}/data/keyring",
        "run_dir": f"{HERE}/data",
        "admin_socket": f"{HERE}/data/admin",  # without the socket, a disk answers no commands
        **first_map_settings(access),
    }
    write_file("ceph.conf", configuration(access, **settings), mode=0o644)


def keep_running(access: CephAccess, program: str, name: object, *options: str) -> None:
    """Starts a monitor or a disk, unless it runs."""
    if pid_of(program):
        return
    check_release(access)

    command = [program, "--foreground", "--id", name, *OPTIONS, *options]
    start_daemon(*command, memory_max=MEMORY_MAX[program])
    settled_at = time.monotonic() + STARTUP_S
    await_daemon(program, lambda: time.monotonic() > settled_at, timeout_s=60)


def empty_data_folder() -> None:
    with contextlib.suppress(FileNotFoundError):
        shutil.rmtree("data")
    os.mkdir("data")


def give_to_ceph(*paths: str) -> None:
    for path in paths:
        shutil.chown(path, "ceph", "ceph")


def new_key() -> str:
    """Ceph's format is the type 1 (AES), a time, the length, and the secret."""
    secret = os.urandom(16)
    return base64.b64encode(struct.pack("<HQH", 1, 0, len(secret)) + secret).decode()


def start_manager(volumes_dir: str, access: CephAccess, cluster: Cluster) -> None:
    """Starts a manager that ends by itself, unless the pool has one."""
    if cluster.read("mgr stat")["available"]:
        return
    enter_daemon(volumes_dir, access, "mgr")
    if pid_of("ceph-mgr"):
        return

    empty_data_folder()  # it has only the key of the previous manager
    keyring = cluster.command("auth get-or-create", entity="mgr.shoal", caps=["mon", "profile mgr"])
    write_file("data/keyring", keyring)
    give_to_ceph("data/keyring", "data")
    write_file("ceph-mgr.log", "")

    # This is the advertised address. The firewall protects no other.
    address = cluster.rados.get_addrs().split(":")[-2]
    command = ["ceph-mgr", "--foreground", "--id", "shoal", *OPTIONS, "--no-mon-config"]
    command += ["--public-addr", address]
    # The manager gets no modules, because they would create pools and move data.
    command += ["--mgr-module-path", f"{HERE}/data"]
    start_daemon(*command, memory_max=MEMORY_MAX["ceph-mgr"], lifetime_s=MANAGER_LIFETIME_S)
