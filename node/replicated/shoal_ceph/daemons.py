"""Creates, starts and removes the monitor and the disk of this node, in .ceph/ID/mon and .ceph/ID/osd. A manager runs at times in .ceph/ID/mgr.

The daemons run as the user ceph, which owns only the folder `data`. It cannot pass the parents of that folder, so it uses
paths below its working directory.
"""

import base64
import contextlib
import glob
import json
import os
import pathlib
import shutil
import stat
import struct
import sysconfig
import time
import uuid

from shoal_ceph.cluster import Cluster, configuration, monitor_address
from shoal_ceph.releases import check_release, first_map_options, first_map_settings, own_release
from shoal_ceph.system import (
    Failure,
    await_daemon,
    enter,
    opened,
    pid_of,
    read_record,
    run,
    start_daemon,
    stop_daemon,
    sync_file_system,
    write_file,
)

HERE = "/proc/self/cwd"
OPTIONS = ["--conf", f"{HERE}/ceph.conf", "--setuser", "ceph", "--setgroup", "ceph"]
# The code that implements images. On Debian 13, the default is a relative path, which works only in the folder /.
CLASSES = f"/usr/lib/{sysconfig.get_config_var('MULTIARCH')}/rados-classes"
GIB = 1 << 30
DISK_BYTES_MIN = 2 * GIB
AVAILABLE_MEMORY_MIN = GIB
MEMORY_MAX = {
    "ceph-mon": 3 * GIB // 2,
    "ceph-osd": 4 * GIB,
}  # a daemon that needs more ends, and is started again
LABEL = b"bluestore block device\n"  # followed by the disk's UUID
STARTUP_S = 2  # a daemon that ends sooner is reported as a problem
MANAGER_LIFETIME_S, MANAGER_MEMORY_MAX = 60, GIB


def enter_daemon(request, kind):
    for other in glob.glob(f"{glob.escape(request.volumes_dir)}/.ceph/*/{kind}"):
        if other.split("/")[-2] != request.id:
            stop_daemon(f"{other}/ceph-{kind}")  # its data stays
    enter(f"{request.volumes_dir}/.ceph/{request.id}/{kind}")
    os.chmod(".", 0o755)
    own = {
        f"{kind}_data": f"{HERE}/data",
        "keyring": f"{HERE}/data/keyring",
        "run_dir": f"{HERE}/data",
        "admin_socket": f"{HERE}/data/admin",
    }  # without the socket, a disk answers no commands
    write_file(
        "ceph.conf",
        configuration(request, osd_class_dir=CLASSES, **own, **first_map_settings(request)),
        0o644,
    )
    return read_record("record.json")


def save(record):
    write_file("record.json", json.dumps(record), synced=True)


def start(request, program, name, *options):
    if not pid_of(program):
        check_release(request)
        start_daemon(
            program,
            program,
            "--foreground",
            "--id",
            name,
            *OPTIONS,
            *options,
            memory_max=MEMORY_MAX[program],
        )
        settled = time.monotonic() + STARTUP_S
        await_daemon(program, lambda: time.monotonic() > settled, 60)


def empty_data_folder():
    with contextlib.suppress(FileNotFoundError):
        shutil.rmtree("data")
    os.mkdir("data")


def give_to_ceph(*paths):
    for path in paths:
        shutil.chown(path, "ceph", "ceph")


def new_key():
    return base64.b64encode(struct.pack("<HQH", 1, 0, 16) + os.urandom(16)).decode()


def unused_keys():
    """The first leader creates these users if they are missing. Ceph 20.2.4 gives them a type of key that crashes older monitors."""
    return "".join(
        f'[client.bootstrap-{each}]\nkey = {new_key()}\ncaps mon = "allow profile bootstrap-{each}"\n'
        for each in ("mds", "mgr", "osd", "rbd", "rbd-mirror", "rgw")
    )


def in_store(*words, **options):
    """Reads or changes the database of the monitor, which must not run."""
    return run(
        "ceph-kvstore-tool",
        "rocksdb",
        f"{HERE}/data/store.db",
        *words,
        user="ceph",
        group="ceph",
        **options,
    )


def mark_as_joined():
    """A monitor without this mark starts over until its map has the same bytes as that of the others. Ceph 20.2.4 encodes the
    map differently, so beside older monitors that never ends. With the mark, a monitor compares the epochs of the maps."""
    write_file("joined", struct.pack("<Q", 1), 0o644)
    in_store("set", "monitor", "joined", "in", "joined")
    os.remove("joined")


def joining_options():
    """A marked monitor that is no member believes that it was removed. Before its first election, that is wrong."""
    is_new = not pid_of("ceph-mon") and "does not exist" in in_store(
        "exists", "monitor", "election_epoch", accept=(0, 1)
    )
    return ["--mon-force-quorum-join"] if is_new else []


def create_monitor(request):
    if request.formed:  # a second first map would begin an empty cluster with the same id
        cluster = Cluster(request)
        if own_release() < (needed := cluster.read("mon dump")["min_mon_release"]):
            raise Failure(
                f"it has Ceph {own_release()}, but the other monitors need Ceph {needed}; upgrade its system, or add a node like theirs"
            )
        write_file("monmap", cluster.command("mon getmap"))
    else:
        first = [
            word
            for each in request.monitors
            for word in ("--addv", each["name"], monitor_address(each))
        ]
        run(
            "monmaptool",
            "--create",
            "--clobber",
            "--fsid",
            request.id,
            *first_map_options(request),
            *first,
            "monmap",
        )
    write_file(
        "keyring",
        f'[mon.]\nkey = {request.monitor_key}\ncaps mon = "allow *"\n[client.admin]\nkey = {request.key}\n'
        + "".join(f'caps {each} = "allow *"\n' for each in ("mon", "osd", "mgr"))
        + unused_keys(),
    )
    empty_data_folder()
    give_to_ceph("monmap", "keyring", "data")
    run(
        "ceph-mon",
        "--mkfs",
        "--admin-socket=",
        "--id",
        request.name,
        *OPTIONS,
        "--monmap",
        "monmap",
        "--keyring",
        "keyring",
    )
    os.remove("keyring")
    mark_as_joined()
    sync_file_system(".")
    save({"name": request.name})


def run_monitor(request):
    """Runs the monitor `name`, which may be empty. Another one is deleted only after Ceph has removed it."""
    name = enter_daemon(request, "mon").get("name", "")
    address = ["--public-addrv", monitor_address(vars(request))]
    if name and name != request.name:
        with contextlib.suppress(Failure):
            start(request, "ceph-mon", name, *address)  # the quorum may need it
        if any(each["name"] == name for each in Cluster(request).read("mon dump")["mons"]):
            raise Failure(f"the monitor {name} is still a member of Ceph")
        stop_daemon("ceph-mon")
        os.remove("record.json")
        shutil.rmtree("data")
    if request.name:
        check_release(request)
        if name != request.name:
            create_monitor(request)
        start(request, "ceph-mon", request.name, *address, *joining_options())
    return {"started": bool(request.name)}


def start_manager(request, cluster):
    """Starts a manager that ends by itself, unless the pool has one. It gets no modules, because they would create pools and move data."""
    if cluster.read("mgr stat")["available"]:
        return
    enter_daemon(request, "mgr")
    if pid_of("ceph-mgr"):
        return
    empty_data_folder()
    write_file(
        "data/keyring",
        cluster.command("auth get-or-create", entity="mgr.shoal", caps=["mon", "profile mgr"]),
    )
    give_to_ceph("data/keyring", "data")
    write_file("ceph-mgr.log", "")
    address = cluster.rados.get_addrs().split(":")[
        -2
    ]  # the advertised one; the firewall protects no other
    start_daemon(
        "ceph-mgr",
        "ceph-mgr",
        "--foreground",
        "--id",
        "shoal",
        *OPTIONS,
        "--no-mon-config",
        "--mgr-module-path",
        f"{HERE}/data",
        "--public-addr",
        address,
        memory_max=MANAGER_MEMORY_MAX,
        lifetime_s=MANAGER_LIFETIME_S,
    )


def owner_of(device):
    """Returns the UUID of the Ceph disk on this device, or None."""
    if not os.path.exists(device) or not stat.S_ISBLK(os.stat(device).st_mode):
        raise Failure(f"{device} is not a block device; `lsblk` lists them")
    with open(device, "rb") as file:
        return file.read(36).decode(errors="replace") if file.read(len(LABEL)) == LABEL else None


def check_device(device):
    erase = f"if you no longer need its data, run `wipefs --all {device}`"
    if owner_of(device):
        raise Failure(f"{device} belongs to another Ceph cluster, or to an earlier node; {erase}")
    if found := run("wipefs", "--no-act", "--noheadings", "--output", "TYPE", device).split():
        raise Failure(f"{device} is not empty: it has a signature of {found[0]}; {erase}")
    try:
        with opened(device, os.O_RDONLY | os.O_EXCL) as descriptor:
            size = os.lseek(descriptor, 0, os.SEEK_END)
    except OSError as error:
        raise Failure(f"{device} is in use: {error.strerror}") from error
    if size < DISK_BYTES_MIN:
        raise Failure(
            f"{device} has {size / GIB:.1f} GiB, but a disk needs {DISK_BYTES_MIN // GIB} GiB"
        )


def check_machine(request):
    check_release(request)
    memory = dict(
        line.split()[:2] for line in pathlib.Path("/proc/meminfo").read_text().splitlines()
    )
    if (available := int(memory["MemAvailable:"]) << 10) < AVAILABLE_MEMORY_MIN:
        raise Failure(
            f"only {available >> 20} MiB of memory are available, but Ceph needs {AVAILABLE_MEMORY_MIN >> 20} MiB"
        )
    if request.device:
        check_device(request.device)
    elif (room := shutil.disk_usage(request.volumes_dir).free - request.free_min) < request.bytes:
        raise Failure(
            f"{request.volumes_dir} has room for {max(room, 0) / GIB:.1f} GiB, not for {request.bytes / GIB:.1f} GiB; "
            "pass a smaller --size, or --disk"
        )


def erase_disk(record):
    stop_daemon("ceph-osd")
    if os.path.exists(record["device"]) and owner_of(record["device"]) == record["uuid"]:
        run("wipefs", "--all", record["device"])
    pathlib.Path("block").unlink(missing_ok=True)
    empty_data_folder()


def link_device(device):
    """udev would undo a change of the device's owner, so Ceph gets a device file of its own."""
    pathlib.Path("block").unlink(missing_ok=True)
    os.mknod("block", stat.S_IFBLK | 0o600, os.stat(device).st_rdev)
    give_to_ceph("block")


def create_disk(request, record):
    erase_disk(record)  # an earlier attempt
    check_machine(request)
    record["device"] = request.device
    save(record)
    cluster = Cluster(request)
    number = int(
        cluster.command(
            "osd new", json.dumps({"cephx_secret": record["key"]}).encode(), uuid=record["uuid"]
        )
    )
    cluster.command(
        "osd crush create-or-move",
        id=number,
        weight=0.0,
        args=[f"host=node-{request.node}", "root=default"],
    )
    if request.device:
        link_device(request.device)
    else:
        with opened("block", os.O_RDWR | os.O_CREAT) as file:
            os.posix_fallocate(file, 0, request.bytes)
    os.symlink("../block", "data/block")
    pathlib.Path("data/keyring").write_text(f"[osd.{number}]\nkey = {record['key']}\n")
    give_to_ceph("block", "data/keyring", "data")
    run(
        "ceph-osd",
        "--mkfs",
        "--no-mon-config",
        "--id",
        number,
        "--osd-uuid",
        record["uuid"],
        "--bluestore-block-size",
        0,
        *OPTIONS,
    )
    sync_file_system(".")
    record["number"] = number
    save(record)


def find_device(request, record):
    """Returns the device that has the node's data, or None. Names such as /dev/sdb can change at each start of the machine."""
    for device in [
        request.device,
        record["device"],
        *(f"/dev/{name}" for name in os.listdir("/sys/class/block")),
    ]:
        backing = pathlib.Path("/sys/class/block", os.path.basename(device), "loop/backing_file")
        with contextlib.suppress(Failure, OSError):
            is_volume = device.startswith(("/dev/nbd", "/dev/rbd")) or (
                backing.exists() and backing.read_text().endswith("/image\n")
            )
            if not is_volume and owner_of(device) == record["uuid"]:  # a volume can hang
                return device
    return None


def start_disk(request, record):
    check_release(request)  # this must not lead to the advice to delete the disk
    if record["device"]:
        if not (device := find_device(request, record)):
            raise Failure(
                f"no device has the data that was on {record['device']}; if you have replaced the disk, pass the new one to "
                "`shoal storage enable --disk` by another name, such as one in /dev/disk/by-id"
            )
        if device == request.device != record["device"]:
            record["device"] = device
            save(record)
        if not pid_of("ceph-osd"):
            link_device(device)
    try:
        start(
            request,
            "ceph-osd",
            record["number"],
            "--no-mon-config",
            "--public-addr",
            request.address,
            "--cluster-addr",
            request.address,
        )
    except Failure as error:
        raise Failure(
            f"if this disk is damaged and the pool has two other copies, delete {os.getcwd()} to get a new one; {error}"
        ) from error
    if request.device != record["device"] and request.wanted:
        raise Failure(
            f"the node already stores data in {record['device'] or 'a file'}; to change that, first add it to "
            "spec.excludedNodes of the StoragePool, and wait until it has no disk"
        )


def run_disk(request):
    """Without an `id`, only checks the machine. A disk is created once the pool has `reported` its UUID, and erased once Ceph
    has removed it. `known` lists the UUIDs that Ceph had at the last check."""
    if not request.id:
        check_machine(request)
        return {"release": own_release()}
    record = enter_daemon(request, "osd")
    if (
        record
        and record["uuid"] not in request.known
        and ("number" in record or not request.wanted)
    ):
        if all(
            each["uuid"] != record["uuid"] for each in Cluster(request).read("osd dump")["osds"]
        ):
            erase_disk(record)
            os.remove("record.json")
            record = {}
    if (
        "number" in record
        and record["device"]
        and request.device not in ("", record["device"])
        and not find_device(request, record)
    ):
        check_machine(request)
        stop_daemon("ceph-osd")
        with contextlib.suppress(FileNotFoundError):
            os.rename("data", f"replaced-{record['uuid']}")
        record = {}
    if not record and request.wanted:
        check_machine(request)
        record = {"uuid": str(uuid.uuid4()), "key": new_key(), "device": request.device}
        save(record)
    if (
        request.wanted
        and request.formed
        and "number" not in record
        and request.reported == record["uuid"]
    ):
        create_disk(request, record)
    if "number" in record:
        start_disk(request, record)
    return {"started": "number" in record, "release": own_release()}
