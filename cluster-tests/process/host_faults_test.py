"""The faults of processes, links and pods take effect, prove it, and end.

    host_faults_test.py SHOAL-BINARY

The effects are read from the kernel. Most faults last until the test deletes them, so that nothing
depends on the speed of the machine. faults_end checks that they also end on time.
"""

import contextlib
import itertools
import os
import subprocess
import time

from fault_effects import (
    FAULTS,
    NodeState,
    PodState,
    connects,
    create_pod,
    inject,
    sends_dns,
    text_of,
)
from harness import api, group, local_nodes, shoald_node
from harness.containers import DEFAULT, IDLE, container
from harness.local_cluster import API_PORT, PEER_PORT
from harness.processes import Process, process_runs

NUMBERS = itertools.count()
PODS = {"killed": "32Mi", "frozen": "32Mi", "cut": "32Mi", "busy": "128Mi"}


class HostFaults(local_nodes.LocalNodes):
    """The faults are injected into n2. n1 is the only voter, so it always has a quorum."""

    def begin(self, type, duration="1h", **spec):
        name = f"f{next(NUMBERS)}"
        if "pod" in spec:
            spec["pod"] = {"name": spec["pod"]}
        self.until(
            "n2 serves", lambda: self.links["n2"].get(FAULTS + "?fieldSelector=spec.node%3Dn2")
        )
        with contextlib.suppress(api.Unsure):  # on a busy machine, a kill can overtake its answer
            inject(self.links["n2"], name, type=type, node="n2", duration=duration, **spec)
        return name

    def status(self, name, accept):
        """Waits until accept(status) is true. Returns the status, with its counters as further
        fields."""

        def read():
            status = self.links["n2"].get(f"{FAULTS}/{name}")["status"]
            status.update(
                {each["name"]: each["value"] for each in status["evidence"].get("counters", [])}
            )
            return accept(status) and status

        return self.until(f"the status of {name}", read)

    def proven(self, name):
        return self.status(name, lambda status: status["effective"])

    def ended(self, name):
        return self.status(name, lambda status: status["phase"] in ("Ended", "Failed"))

    def end(self, name):
        self.proven(name)
        self.assertTrue(self.links["n2"].call("DELETE", f"{FAULTS}/{name}")["status"]["effective"])

    def check_refusals(self):
        create_pod(self.links["n1"], "host", "n2", hostNetwork=True)
        PodState(self.links["n2"], self.node, "host").filter.close()
        with self.assertRaisesRegex(api.Refused, "422.*uses the network of its node"):
            self.begin("CutPodNetwork", pod="host")
        if self.runtime == "process":
            with self.assertRaisesRegex(api.Refused, "422.*does not use containerd"):
                self.begin("KillProcess", process="containerd")

    def check_faults_that_outlive_shoald(self, pods):
        """They are all active when KillProcess ends shoald, and the next shoald ends them."""
        n1, n2 = self.cluster.network("n1"), self.cluster.network("n2")
        address = self.cluster.nodes["n2"]["address"]
        names = [
            self.begin("FreezePod", pod="frozen"),
            self.begin("CutPodNetwork", pod="cut"),
            self.begin("FailDNS", pod="busy"),
            self.begin("StressCPU", pod="busy"),
            self.begin("StressMemory", pod="busy", memory="24Mi"),
            self.begin("CutLink"),
        ]
        effects = {
            "frozen": pods["frozen"].is_frozen,
            "cut": lambda: not connects(n2, pods["cut"].ip, 80),
            "DNS": lambda: not sends_dns(pods["busy"].network),
            "stress": pods["busy"].stress_pids,
            "link": lambda: not connects(n1, address, PEER_PORT),
            "link of pods": lambda: not connects(n1, pods["busy"].ip, 80),
        }
        for what, holds in effects.items():
            self.until(what, holds)
        self.until("the API port is spared", lambda: connects(n1, address, API_PORT))
        self.until("other ports are spared", lambda: connects(n1, address, 22))
        self.until(
            "the memory is in use",
            lambda: any(Process("", pid).resident_mb() > 24 for pid in pods["busy"].stress_pids()),
        )
        for name in names:
            self.proven(name)
        self.check_kill("shoald")
        for what, holds in effects.items():
            self.assertTrue(holds(), what)
        for name in names:
            self.end(name)
        for what, holds in effects.items():
            self.until(f"the end of {what}", lambda: not holds())
        self.assertEqual(
            [each.filter.tables() for each in (self.node, *pods.values())], [[]] * (len(pods) + 1)
        )

    def check_kill(self, process):
        before = self.node.pid(process)
        status = self.ended(self.begin("KillProcess", process=process))
        self.assertEqual((status["endReason"], status["killedPid"]), ("Completed", before), status)
        self.assertEqual(status["newPid"], self.node.pid(process))
        self.assertFalse(process_runs(before))

    def check_stop(self, process):
        name = self.begin("StopProcess", process=process)
        self.until(f"{process} is stopped", lambda: self.node.is_stopped(process))
        with self.assertRaisesRegex(api.Refused, "409"):
            self.begin("PauseNode")
        self.end(name)
        self.until(f"{process} continues", lambda: not self.node.is_stopped(process))

    def check_kill_pod(self, pod):
        pids = [pid for _, pid, *_ in pod.processes()]
        self.assertTrue(self.ended(self.begin("KillPod", pod=pod.name))["effective"])
        self.until("the processes are gone", lambda: not any(map(process_runs, pids)))

    def check_until_seen(self, type, holds, **spec):
        """For faults that only their deadline can end. A busy machine may miss a short one, and
        gets a longer one."""
        for duration_s in (0.7, 3, 10, 60):
            name, seen = self.begin(type, f"{duration_s}s", **spec), False
            limit = time.monotonic() + duration_s
            while not seen and time.monotonic() < limit:
                seen = holds()
                time.sleep(0.01)
            status = self.ended(name)
            if seen and status["effective"]:
                return self.assertFalse(holds())
        self.fail(f"{type} had no effect: {status}")

    def is_paused(self):
        processes = self.node.processes().values()
        return all(state == "T" for _, state in processes) and self.node.pods_are_frozen()

    def check_slow_links(self):
        name = self.begin("DelayLink", delay="100ms")
        began = time.monotonic()
        self.until("a read through the leader", lambda: self.links["n2"].get(DEFAULT))
        self.assertGreaterEqual(time.monotonic() - began, 0.2)
        self.end(name)
        name = self.begin("FlapLink", period="1s")
        for wanted in (False, True, False):
            self.until(
                "the link flaps",
                lambda: (
                    wanted
                    == connects(
                        self.cluster.network("n1"), self.cluster.nodes["n2"]["address"], PEER_PORT
                    )
                ),
            )
        self.end(name)

    def check_cut_between_pods(self, pods):
        own, remote, other = pods["cut"], pods["busy"], pods["frozen"]
        service = self.links["n1"].call(
            "POST",
            DEFAULT + "/services",
            {
                "metadata": {"name": "busy"},
                "spec": {"selector": {"app": "busy"}, "ports": [{"port": 80}]},
            },
        )["spec"]["clusterIP"]
        self.until(
            "the endpoint",
            lambda: (
                remote.ip
                in subprocess.check_output(
                    ["nsenter", "--net=" + self.cluster.network("n2"), "nft", "list", "ruleset"],
                    text=True,
                )
            ),
        )
        with self.assertRaisesRegex(api.Refused, "422.*matches no other pod"):
            self.begin("CutPodNetwork", pod="cut", remote={"pods": "app=cut"})
        for chosen, direction in (
            ({"pod": "busy"}, "Both"),
            ({"pods": "app=busy"}, "Incoming"),
            ({"service": "busy"}, "Outgoing"),
        ):
            name = self.begin("CutPodNetwork", pod="cut", remote=chosen, direction=direction)
            self.assertFalse(connects(own.network, remote.ip, 80))
            self.assertFalse(connects(own.network, service, 80))
            self.until("other pods are spared", lambda: connects(own.network, other.ip, 80))
            self.end(name)
            self.until("the cut has ended", lambda: connects(own.network, service, 80))

    def check_volumes_and_containers(self):
        """The writer keeps a file open, and reports to another volume what happens to its
        writes."""
        script = """exec 3>>/data/log; echo x >/data/fixed
            while sleep 0.05; do
              (echo x | busybox dd >&3 && echo appended
              echo x | busybox dd of=/data/fixed conv=notrunc,fsync &&
                echo overwritten) >/out/new 2>&1
              mv /out/new /out/last
            done"""
        mounts = [{"name": name, "mountPath": "/" + name} for name in ("data", "out")]
        create_pod(
            self.links["n1"],
            "db",
            "n2",
            volumes=[{"name": each["name"], "emptyDir": {}} for each in mounts],
            securityContext={"seccompProfile": {"type": "RuntimeDefault"}}
            if self.runtime == "cri"
            else {},
            containers=[
                container("idle", IDLE, resources={"requests": {"cpu": "1m"}}),
                container("writer", script, volumeMounts=mounts),
            ],
        )
        pod = PodState(self.links["n2"], self.node, "db")
        pod.filter.close()

        def await_report(*words):
            self.until(
                f"the writer reports {words}",
                lambda: any(
                    all(word in text_of(f"/proc/{pid}/root/out/last") for word in words)
                    for _, pid, *_ in pod.processes()
                ),
            )

        for type, field in (("FailVolume", "volume"), ("KillPod", "container")):
            with self.assertRaisesRegex(api.Refused, "422.*has no running container.* wrong"):
                self.begin(type, pod="db", **{field: "wrong"})
        await_report("appended", "overwritten")
        for type, words in (
            ("FillVolume", ["No space left", "overwritten"]),
            ("FailVolume", ["/data/fixed': Input/output error"]),
        ):
            name = self.begin(type, pod="db", volume="data")
            await_report(*words)
            if type == "FailVolume":
                self.check_kill("shoald")
                self.until("n2 has caught up", lambda: self.links["n2"].get(DEFAULT + "/pods/db"))
            self.end(name)
            await_report("appended", "overwritten")
        self.assertEqual(
            self.ended(self.begin("SlowVolume", "3s", pod="db", volume="data", delay="1m"))[
                "delayedWrites"
            ],
            1,
        )
        self.assertTrue(
            self.ended(self.begin("KillPod", pod="db", container="writer"))["effective"]
        )
        self.until(
            "only the writer restarts",
            lambda: (
                [0, 1]
                == [
                    each["restartCount"]
                    for each in self.links["n1"].get(DEFAULT + "/pods/db")["status"][
                        "containerStatuses"
                    ]
                ]
            ),
        )

    def start(self):
        self.up(2)
        self.node = NodeState(self.cluster, "n2")
        self.addCleanup(self.node.filter.close)
        self.until(
            "pods can be created",
            lambda: self.links["n1"].get(DEFAULT + "/serviceaccounts/default"),
        )
        for name, memory in PODS.items():
            create_pod(self.links["n1"], name, "n2", memory)
        pods = {name: PodState(self.links["n2"], self.node, name) for name in PODS}
        for pod in pods.values():
            self.addCleanup(pod.filter.close)
        self.check_refusals()
        return pods

    def check_runtime(self, pods):
        self.check_cut_between_pods(pods)
        self.check_volumes_and_containers()
        self.check_kill_pod(pods.pop("killed"))
        self.check_until_seen("PauseNode", self.is_paused)
        self.check_faults_that_outlive_shoald(pods)


class WithProcesses(HostFaults):
    def test_faults_take_effect_and_end(self):
        pods = self.start()
        self.check_slow_links()
        self.check_stop("guard")
        self.check_until_seen(
            "StopProcess", lambda: self.node.is_stopped("shoald"), process="shoald"
        )
        self.check_runtime(pods)
        self.check_kill("guard")


class WithContainerd(HostFaults):
    runtime = "cri"

    def test_faults_take_effect_and_end(self):
        pods = self.start()
        self.check_stop("containerd")
        self.check_runtime(pods)
        self.proven(
            self.begin("FreezePod", pod="frozen")
        )  # it must not keep `shoal down` from killing the pod
        self.check_kill("containerd")


class OnLoopback(group.Group):
    """Two nodes without guards share an address, and their pods are simulated."""

    def common_flags(self, name):
        return ("--allow-faults",)

    def setUp(self):
        shoald_node.SHOALD = os.path.join(os.path.dirname(local_nodes.SHOAL), "shoald")
        super().setUp()

    def test_links_are_cut_without_the_packet_filter_and_other_faults_are_refused(self):
        self.grow(2)
        n1, n2 = self.link("n1"), self.link("n2")
        self.until("pods can be created", lambda: n1.get(DEFAULT + "/serviceaccounts/default"))
        create_pod(n1, "web", "n2")
        self.until("n2 knows the pod", lambda: n2.get(DEFAULT + "/pods/web"))
        for reason, spec in (
            ("is simulated", {"type": "FreezePod", "pod": {"name": "web"}}),
            ("needs shoal-guard", {"type": "StopProcess"}),
            ("share a network stack", {"type": "CutLink", "percent": 50}),
        ):
            with self.assertRaisesRegex(api.Refused, f"422.*{reason}"):
                inject(n2, "refused", node="n2", duration="1h", **spec)
        inject(n2, "cut", type="CutLink", node="n2", direction="Incoming", duration="1h")
        self.until(
            "n1 commits alone",
            lambda: n1.call("POST", shoald_node.MAPS, {"metadata": {"generateName": "during-"}}),
        )
        self.until("messages are held", lambda: n2.get(f"{FAULTS}/cut")["status"]["effective"])
        self.assertNotIn("during-", str(n2.get(shoald_node.MAPS + "?resourceVersion=0")))
        n2.call("DELETE", f"{FAULTS}/cut")
        self.until("n2 catches up", lambda: self.names(n2, "during-"))


if __name__ == "__main__":
    local_nodes.main()
