"""Each type of fault takes effect and ends on an installed node with cgroup v2. The script `run`
starts these tests.

The node must show evidence for each fault. Where cgroups matter, the tests also ask the kernel."""

import contextlib
import itertools
import re
import sys

from guest import ADDRESS
from harness.api import Refused, Unsure
from harness.containers import DEFAULT, pod
from harness.programs import ROOT
from harness.waiting import until
from installed_node import SYSTEMD_CGROUP
from machine_test import MOUNT, NodeTest, guest

FAULTS = "/apis/shoal.dev/v1alpha1/faults"
TYPES = re.findall(
    r'"(\w+)"',
    re.search(
        r'\[\s*"KillActor".*?\]', (ROOT / "schema/kinds/chaos/fault.capnp").read_text(), re.DOTALL
    )[0],
)
NUMBERS = itertools.count()

# The pod writes, and sends packets to port 53, so that each fault has something to disturb.
BUSY = (
    f"trap exit TERM; while :; do echo x >> /v/log; busybox nc -w 1 {ADDRESS} 53 </dev/null; "
    "sleep 1; done"
)
POD = {"pod": {"name": "busy"}}
OF_PODS = {
    "FreezePod": POD,
    "StressCPU": POD,
    "StressMemory": {**POD, "memory": "16Mi"},
    "CutPodNetwork": POD,
    "FailDNS": POD,
    "DelayPodNetwork": {**POD, "delay": "100ms"},
    "SlowVolume": {**POD, "volume": "v", "delay": "100ms"},
    "FillVolume": {**POD, "volume": "v"},
    "FailVolume": {**POD, "volume": "v"},
    "PauseNode": {"duration": "15s"},
    "KillPod": POD,
}
PROPOSER, SUBMIT = {"actor": "n1/proposer"}, {"actor": "n1/raft", "message": "Submit"}
OF_THE_NODE = {
    "KillActor": {"actor": "n1/scheduler"},
    "SuspendActor": PROPOSER,
    "SlowActor": {**PROPOSER, "delay": "50ms"},
    "SpinActor": {"actor": "n1/scheduler"},
    "CrashProcess": PROPOSER,
    "DropMessages": SUBMIT,
    "DelayMessages": {**SUBMIT, "delay": "50ms"},
    "DuplicateMessages": SUBMIT,
    "KillProcess": {},
    "StopProcess": {"duration": "15s"},
    "SlowDisk": {"delay": "50ms"},
    "HangDisk": {},
    "FillDisk": {},
    "FailDisk": {"duration": "30s"},
    "JumpClock": {"offset": "1m"},
    "DriftClock": {"driftPercent": 50},
}
OF_LINKS = {"DelayLink": {"delay": "50ms"}, "FlapLink": {}, "CutLink": {}}

# These commands print something exactly while the fault is active. $POD is the pod's cgroup.
FROZEN = "grep 'frozen 1' $POD/cgroup.events"
STRESSED = "for pid in $(pidof shoal-stress); do grep -rx --include cgroup.procs $pid $POD; done"
TRACED = (
    "for pid in $(cat $(find $POD -name cgroup.procs)); do grep '^TracerPid:.[1-9]' "
    "/proc/$pid/status; done"
)
FILTERED = "nft list tables | grep shoal-fault"
IN_THE_KERNEL = {
    "FreezePod": FROZEN,
    "PauseNode": FROZEN,
    "StressCPU": STRESSED,
    "StressMemory": STRESSED,
    "SlowVolume": TRACED,
    "FillVolume": TRACED,
    "FailVolume": TRACED,
    "DelayPodNetwork": "tc qdisc | grep netem",
    "StopProcess": "pgrep --runstates T -x shoald",
    "CutLink": FILTERED,
    "FlapLink": FILTERED,
}

# A second node in a network namespace, as the other end of links.
START_PEER = f"""ip netns add peer
    ip link add to-peer up type veth peer name eth0 netns peer
    ip address add 10.0.3.1/24 dev to-peer
    ip -n peer address add 10.0.3.2/24 dev eth0
    for link in lo eth0; do ip -n peer link set $link up; done
    ip -n peer route add default via 10.0.3.1
    (umask 077; shoal token create --role worker > token)
    systemd-run --collect --unit peer ip netns exec peer shoald --name n2 \
        --data-dir /var/tmp/peer/data --runtime simulated \\
      --worker --advertise 10.0.3.2 --join {ADDRESS}:7443 --token-file $PWD/token"""
STOP_PEER = "systemctl stop peer || true; ip netns delete peer; rm -rf /var/tmp/peer"


class Faults:
    settings = ["allow-faults = true"]
    cgroup = ""

    def write(self):
        return self.node.api.call(
            "POST", DEFAULT + "/configmaps?timeout=2s", {"metadata": {"generateName": "load-"}}
        )

    def status_after_a_write(self, name):
        with contextlib.suppress(Refused, Unsure):
            self.write()
        return self.node.api.get(f"{FAULTS}/{name}")["status"]

    def await_kernel(self, type, is_active):
        if type in IN_THE_KERNEL:
            until(
                f"the kernel shows {'the effect' if is_active else 'the end'} of {type}",
                lambda: guest.run(f"POD={self.cgroup}; ({IN_THE_KERNEL[type]}) || true"),
                lambda text: bool(text) == is_active,
                every_s=0.5,
            )

    def check(self, type, spec):
        """A fault needs a duration if it keeps the node from answering. The test ends the others,
        except for kills."""
        name, api = f"f{next(NUMBERS)}", self.node.api
        until(
            "n1 allows faults",
            lambda: api.get("/apis/shoal.dev/v1alpha1/peers/n1")["status"]["faultsAllowed"],
            every_s=0.5,
        )
        self.await_kernel(type, False)
        with contextlib.suppress(Unsure):  # a kill can overtake its answer
            api.call(
                "POST",
                FAULTS,
                {
                    "metadata": {"name": name},
                    "spec": {"type": type, "node": "n1", "duration": "10m", **spec},
                },
            )
        try:
            self.await_kernel(type, True)
            ends_itself = "duration" in spec or type.startswith(("Kill", "Crash"))
            status = until(
                f"the evidence of {type}",
                lambda: self.status_after_a_write(name),
                lambda found: found["effective"] and (found["phase"] == "Ended") == ends_itself,
                every_s=0.5,
            )
        finally:
            until(f"{type} is ended", lambda: api.call("DELETE", FAULTS), every_s=0.5)
        until(
            f"{type} has ended",
            lambda: api.get(f"{FAULTS}/{name}")["status"],
            lambda found: found["phase"] == "Ended",
            every_s=0.5,
        )
        self.await_kernel(type, False)
        until("the node commits again", self.write, every_s=0.5)
        print(f"\n  {type}: {status['evidence']['summary']}", end=" ", file=sys.stderr)

    def check_all(self, faults):
        self.assertEqual(guest.run("stat --file-system --format %T /sys/fs/cgroup"), "cgroup2fs")
        for type, spec in faults.items():
            with self.subTest(type):
                self.check(type, spec)

    def test_faults_of_pods(self):
        uid = self.start(pod("busy", BUSY, MOUNT, volumes=[{"name": "v", "emptyDir": {}}]))
        self.cgroup = guest.run(f"find /sys/fs/cgroup -name '*pod{uid.replace('-', '?')}*' -prune")
        self.check_all(OF_PODS)
        self.node.wait_container(
            "busy", lambda status: status["restartCount"] == 1 and status["ready"]
        )


class SystemdDriver(Faults, NodeTest):
    settings, containerd_settings = [*Faults.settings, "cgroup-driver = systemd"], SYSTEMD_CGROUP

    def test_no_type_is_left_out(self):
        self.assertCountEqual(TYPES, [*OF_PODS, *OF_THE_NODE, *OF_LINKS])

    def test_faults_of_the_node(self):
        self.check_all(OF_THE_NODE)

    def test_systemd_restarts_killed_services(self):
        for process in "containerd", "guard":
            self.check("KillProcess", {"process": process})

    def test_faults_of_links(self):
        try:
            guest.run(START_PEER)
            until("n2 has joined", lambda: self.node.api.get("/api/v1/nodes/n2"), every_s=0.5)
            self.check_all(OF_LINKS)
        finally:
            guest.run(STOP_PEER)
        guest.run("shoal node remove n2 --force")


class CgroupfsDriver(Faults, NodeTest):
    pass


class ProcessRuntime(Faults, NodeTest):
    settings = [*Faults.settings, "runtime = process"]
