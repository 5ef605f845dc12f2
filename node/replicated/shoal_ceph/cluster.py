"""The settings of Ceph, and the connection to it."""

import json
from typing import Any, TypeAlias

from shoal_ceph.messages import CephAccess
from shoal_ceph.system import Failure

# Ceph's bindings and the JSON of its commands have no types.
Json: TypeAlias = Any
Objects: TypeAlias = Any  # a rados.Ioctx: the objects of one namespace

POOL = "shoal"
IMAGE = "image"  # the only image in the namespace of a volume
PLACEMENT_GROUPS = 32  # also in node/replicated/rules/pool.hpp
IMAGE_BYTES = 1 << 44
OBJECT_BYTES = 4 << 20
FEATURES = 1  # only layering
MONITOR_PORT = 3300  # the ports are also in schema/kinds/replicated/replicated_names.hpp

SETTINGS: dict[str, object] = {
    # All connections are authenticated and encrypted.
    **{
        f"ms_{each}_mode": "secure"
        for each in ("cluster", "service", "client", "mon_cluster", "mon_service", "mon_client")
    },
    "ms_bind_msgr1": "false",
    "ms_bind_port_min": 6800,
    "ms_bind_port_max": 6831,
    "auth_allow_insecure_global_id_reclaim": "false",
    # Failures are noticed within seconds.
    "mon_lease": 1,
    "mon_election_timeout": 1,
    "mon_tick_interval": 1,
    "paxos_propose_interval": 0.1,
    "paxos_min_wait": 0.01,
    "osd_heartbeat_interval": 1,
    "osd_heartbeat_grace": 3,
    "osd_mon_report_interval": 1,
    "osd_mon_heartbeat_interval": 2,
    "mon_osd_adjust_heartbeat_grace": "false",
    "osd_max_markdown_count": 100,
    "ms_max_backoff": 1,
    "mon_client_ping_interval": 0.5,
    "mon_client_ping_timeout": 2,
    "mon_client_hunt_interval": 0.5,
    "mon_client_hunt_interval_backoff": 1,
    "mon_client_hunt_parallel": 3,
    "objecter_timeout": 1,
    "objecter_tick_interval": 0.5,
    "osd_client_watch_timeout": 8,
    # The daemons stay small.
    "bluestore_cache_autotune": "false",
    "bluestore_cache_size": 64 << 20,
    "rbd_cache": "false",
    "rbd_io_scheduler": "none",
    "bluestore_rocksdb_options_annex": "write_buffer_size=16777216,max_total_wal_size=67108864",
    "osd_min_pg_log_entries": 250,
    "osd_max_pg_log_entries": 500,
    "osd_pg_log_dups_tracked": 1000,
    "osd_client_message_size_cap": 64 << 20,
    "mon_memory_autotune": "false",
    "rocksdb_cache_size": 16 << 20,
    # shoal decides where data goes, because Ceph would fill the other disks.
    "mon_osd_down_out_interval": 0,
    "osd_crush_update_on_start": "false",
    "osd_class_update_on_start": "false",
    "osd_scrub_auto_repair": "true",
    "mon_data_avail_crit": 1,
    "mon_clock_drift_allowed": 0.3,
    "osd_op_queue": "wpq",
    # This test of new placement rules may take only as long as mon_lease.
    "mon_osd_crush_smoke_test": "false",
    # Virtual disks often claim to rotate. That would slow down repairs and the removal of
    # snapshots.
    "osd_recovery_sleep_hdd": 0,
    "osd_snap_trim_sleep_hdd": 0,
    # These plugins are not needed, and crash on the default CPU model of QEMU.
    "osd_erasure_code_plugins": "",
    # Only errors are logged, and nothing is written outside the daemon's folder.
    "log_to_file": "false",
    "log_to_stderr": "false",
    "mon_cluster_log_to_file": "false",
    "admin_socket": "",
    "crash_dir": "",
    "log_max_recent": 10,
    **{
        f"debug_{each}": "0/0"
        for each in ("osd", "bluestore", "bluefs", "rocksdb", "mon", "paxos", "auth", "optracker")
    },
}


def monitor_address(ip_address: str) -> str:
    return f"[v2:{ip_address}:{MONITOR_PORT}]"


def settings_for(access: CephAccess) -> dict[str, object]:
    hosts = ",".join(monitor_address(monitor.address) for monitor in access.monitors)
    return {**SETTINGS, "fsid": access.id, "mon_host": hosts}


def configuration(access: CephAccess, **more: str) -> str:
    """Returns the text of a ceph.conf."""
    settings = settings_for(access) | more
    return "[global]\n" + "".join(f'{name} = "{value}"\n' for name, value in settings.items())


def volume_user(volume: str, epoch: int | str) -> str:
    return f"client.{volume}.{epoch}"


class Cluster:
    """A connection as `user`, whose key is in `access`. Each call fails after `timeout_s`."""

    def __init__(
        self, access: CephAccess, user: str = "client.admin", timeout_s: int = 10, **more: str
    ) -> None:
        import rados  # the steps that stop things must work without Ceph

        settings = {
            **settings_for(access),
            "key": access.key,
            "keyring": "/dev/null",
            "client_mount_timeout": 5,
            "rados_mon_op_timeout": timeout_s,
            "rados_osd_op_timeout": timeout_s,
            **more,
        }
        texts = {name: str(value) for name, value in settings.items()}
        self.rados = rados.Rados(name=user, conf=texts)
        try:
            self.rados.connect()
        except rados.TimedOut as error:
            raise Failure(
                f"no majority of Ceph's monitors answers at port {MONITOR_PORT}"
            ) from error

    def command(self, prefix: str, data: bytes = b"", **arguments: object) -> bytes:
        """Sends a command to the monitors, and returns its output."""
        command = json.dumps({"prefix": prefix, **arguments})
        return output_of(prefix, self.rados.mon_command(command, data))

    def read(self, prefix: str, **arguments: Any) -> Json:
        """Like command(), for an output in JSON."""
        return json.loads(self.command(prefix, format="json", **arguments))

    def objects_of(self, volume: str) -> Objects:
        objects = self.rados.open_ioctx(POOL)
        objects.set_namespace(volume)
        return objects


def image_id(objects: Objects) -> str:
    content: bytes = objects.read(f"rbd_id.{IMAGE}")
    return content[4:].decode()  # the id follows its length


def check_header(objects: Objects) -> None:
    """Call this before librbd opens an image, because its writer can change the header.

    With a parent or a migration in the header, librbd would open other images or local files."""
    import rados

    with rados.ReadOpCtx() as read:
        values, _ = objects.get_omap_vals_by_keys(read, ("features", "parent", "migration"))
        objects.operate_read_op(read, f"rbd_header.{image_id(objects)}")
        if dict(values) != {"features": FEATURES.to_bytes(8, "little")}:
            raise Failure(
                "somebody has changed the header of the image; use `shoal volume restore --to`"
            )


def output_of(prefix: str, answer: tuple[int, bytes, str]) -> bytes:
    code, output, text = answer
    if code != 0:
        raise Failure(f"Ceph's command '{prefix}' has failed: {text or code}")
    return output
