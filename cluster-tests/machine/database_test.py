"""PostgreSQL on a replicated volume of installed machines loses no commit: in trials, in a restore,
and under drawn faults.

The trials and the checks are those of cluster-tests/storage. The journals and the report go to
$OUT, or to a new folder."""

import contextlib
import os
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from fleet import Fleet, in_parallel
from harness.local_cluster import CRASH
from harness.programs import ROOT
from harness.s3_server import BUCKET, CREDENTIALS, S3Server
from machine import GATEWAY
from systems import output

sys.path.append(str(ROOT / "cluster-tests/storage"))
from database import Database
from machines import Machines, cut_power
from trials import FAILOVERS, OTHERS, trial

TRIALS = [
    *FAILOVERS,
    *(name for name in OTHERS if "-at-" not in name),
    *[name for name in OTHERS if "-at-" in name][::3],
]
EXPLORE_MINUTES = 20
GAME_DAY = """\
name: installed machines
limits: {recovery: 6m}
steps:
- {fault: PauseNode, pods: app=db, duration: 20s}
- {fault: CutLink, pods: app=db, duration: 30s}
- {fault: KillActor, actor: machine/ceph-*, count: 4, duration: 12s}
- {fault: SlowVolume, pods: app=db, volume: data, delay: 50ms, duration: 3s}
"""


class InstalledMachines(Machines):
    """Has the functions of Machines that the trials need, for the cluster of a Fleet."""

    def __init__(self, fleet, folder):
        self.fleet, self.folder = fleet, folder
        self.nodes = {each.name: each for each in fleet.machines}
        self.ips = {each.name: each.address for each in fleet.machines}
        self.api = self.client("a")

    def client(self, node):
        return self.fleet.api(self.nodes[node], timeout_s=60)

    def wait_until_usable(self):
        self.fleet.wait_ready()

    def data_dir(self, _):
        return "/var/lib/shoal"

    def network(self, place):
        return f"/proc/{'self' if place == 'switch' else self.nodes[place].pid()}/ns/net"

    def run(self, node, *command):
        if self.nodes[node].pid():  # the packet filter of a machine without power is gone
            output(*self.nodes[node].command(*command))

    def programs(self, node):
        found, network = {}, os.readlink(self.network(node))
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if os.readlink(process / "ns/net") == network:
                    found[int(process.name)] = (process / "comm").read_text().strip()
        return found

    def pids_of_node(self, node):
        return list(self.programs(node))

    def power_off(self, *nodes):
        for node in nodes:
            self.signal(node, signal.SIGSTOP)
        for node in nodes:
            cut_power(f"/proc/{self.nodes[node].pid()}/root")
            self.signal(node, signal.SIGKILL)
        in_parallel(lambda node: self.nodes[node].power_off(), nodes)

    def power_on(self, node):
        self.nodes[node].power_on()
        empty = self.nodes[node].run("find /var/lib/containerd -path '*/fs/bin/*' -type f -empty")
        assert not empty, f"the loss of power has damaged an image on {node}: {empty}"


def check_journals(fleet, folder):
    """Appends the journal of each machine to a file in the folder. Fails if one shows a crash."""
    crashes = []
    for machine in filter(lambda each: each.pid(), fleet.machines):
        journal = machine.run("journalctl --no-pager --output short-precise", errors="replace")
        with open(folder / f"{machine.name}.log", "a") as file:
            print(journal, file=file)
        crashes += filter(CRASH.search, journal.splitlines())
    assert not crashes, crashes


class Postgres(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.out = Path(os.environ.get("OUT") or tempfile.mkdtemp(prefix="shoal-database-"))
        print(f"the logs go to {self.out}", file=sys.stderr)
        self.fleet = Fleet()
        self.fleet.wipe()
        self.addCleanup(self.fleet.discard)
        self.addCleanup(check_journals, self.fleet, self.out)
        self.fleet.create("--storage", "--set", "allow-faults=true")
        self.fleet.shoal("storage", "enable", "--size", "3Gi")
        self.fleet.shoal("push", self.fleet.postgres_archive, "--as", "postgres:1")
        in_parallel(
            lambda each: each.run("sync -f /"), self.fleet.machines
        )  # the dpkg of these machines does not sync
        self.cluster = InstalledMachines(self.fleet, self.folder)
        self.addCleanup(lambda: self.cluster.api.close())
        self.database = self.enterContext(contextlib.closing(Database(self.cluster, "postgres:1")))

    def restore_from_a_backup_under_load(self):
        server = S3Server(self.folder, GATEWAY)
        self.addCleanup(server.stop)
        server.start()
        saved = list(self.database.commits)
        self.fleet.shoal(
            "backup",
            "configure",
            "--s3-url",
            f"s3://{BUCKET}",
            "--s3-endpoint",
            server.endpoint,
            env=os.environ | CREDENTIALS,
        )
        self.fleet.shoal("volume", "backup", "--timeout", "8m")
        self.database.close()
        check_journals(self.fleet, self.out)
        self.fleet.restore_on_new_machines(server, "--storage")
        self.fleet.shoal("storage", "enable", "--new")
        self.fleet.shoal("volume", "restore", "--all", "--timeout", "8m")
        self.cluster.api.close()
        self.cluster.api = self.cluster.client("a")
        self.database.commits, self.database.volume = saved, self.cluster.volume_of("db")

    def test_trials_and_a_restore(self):
        for number, fault in enumerate(TRIALS, 1):
            result = trial(self.cluster, self.database, fault)
            print(
                f"[{number}/{len(TRIALS)}] {fault} on {result['node']}: "
                f"the next commit came after {result['seconds']} s",
                file=sys.stderr,
            )
            self.assertTrue(result["passed"], result)
        self.restore_from_a_backup_under_load()
        self.assertTrue(self.database.is_intact())
        self.assertEqual(self.cluster.check_file_system(self.database.volume), "")
        print(f"{len(TRIALS)} trials and a restore kept {len(self.database.commits)} commits")

    def test_explore(self):
        self.fleet.shoal("push", self.fleet.busybox_archive("busybox:1", ["sh"]))
        self.cluster.await_health()
        explore = ["shoal", "chaos", "explore", "-", "--for", f"{EXPLORE_MINUTES}m"]
        done = subprocess.run(
            [*explore, "--probe", self.database.probe(), "--out", self.out],
            input=GAME_DAY,
            text=True,
            check=False,
        )
        self.assertTrue(self.database.is_intact())
        self.assertEqual(done.returncode, 0)
