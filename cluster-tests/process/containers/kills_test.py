"""Containers survive the death of shoald, of containerd and of the agent's actors."""

import contextlib
import os
import signal
import subprocess

from harness.containers import PODS, is_ready, pod
from harness.processes import process_runs
from harness.waiting import until
from suite import ContainerTest, main

# The counter writes only while the file "go" exists, and creates a file for each number.
COUNTER = "i=0; while sleep 0.05; do test -e /v/go && echo $((i += 1)) && touch /v/$i; done"
# This wrapper of runc delays the creation of a container, but not of a sandbox, until the test
# removes the file "held-ID".
SLOW_RUNC = """#!/bin/sh
for id; do :; done
if echo "$*" | grep -q " create " &&
  grep -q container-name /run/containerd/*/k8s.io/$id/config.json; then
  touch {folder}/held-$id
  timeout 180 sh -c "while test -e {folder}/held-$id; do sleep 0.05; done"
fi
exec {folder}/runc "$@"
"""


class Kills(ContainerTest):
    def setUp(self):
        self.shared = self.cluster.folder / self.id()
        self.shared.mkdir()
        self.addCleanup(self.cluster.delete_pods)

    def start(self, name, script, app=(), **spec):
        self.cluster.create(
            pod(
                name,
                "trap exit TERM; " + script,
                {"volumeMounts": [{"name": "v", "mountPath": "/v"}], **dict(app)},
                volumes=[{"name": "v", "hostPath": {"path": str(self.shared)}}],
                **spec,
            )
        )

    @contextlib.contextmanager
    def killed(self, pid, parent):
        """Kills a process, and keeps its parent from restarting it until the block ends."""
        os.kill(parent, signal.SIGSTOP)
        try:
            os.kill(pid, signal.SIGKILL)
            until("the death", lambda: not process_runs(pid))
            yield
        finally:
            os.kill(parent, signal.SIGCONT)

    @contextlib.contextmanager
    def undisturbed(self, may_lose_exit=False):
        """Checks that containers, logs and exit codes survive the block, which must call
        meanwhile()."""
        probe = {
            "exec": {"command": ["true"]},
            "periodSeconds": 1,
            "timeoutSeconds": 60,
            "failureThreshold": 1,
        }
        self.start("counter", COUNTER, {"livenessProbe": probe})
        for name in ("go", "later"):
            self.start(
                name, f"until test -e /v/{name}; do sleep 0.1; done; exit 7", restartPolicy="Never"
            )
        before, *_ = [
            self.cluster.wait_ready(name)["status"] for name in ("counter", "go", "later")
        ]
        yield
        ended = self.terminated("go")
        if not (may_lose_exit and ended["reason"] == "ContainerStatusUnknown"):
            self.assertEqual(7, ended["exitCode"])
        (self.shared / "later").touch()
        self.assertEqual(7, self.terminated("later")["exitCode"])
        written = len(list(self.shared.iterdir()))
        lines = until(
            "new lines",
            lambda: self.cluster.logs("counter").split(),
            lambda seen: len(seen) > written,
        )
        self.assertEqual([str(i + 1) for i in range(len(lines))], lines)
        after = self.cluster.wait_ready("counter")["status"]
        self.assertEqual(before["podIP"], after["podIP"])
        self.assertEqual(
            before["containerStatuses"][0]["containerID"],
            after["containerStatuses"][0]["containerID"],
        )

    def meanwhile(self):
        """Makes one container exit and another one write to its log."""
        (self.shared / "go").touch()
        until("ten lines", (self.shared / "10").exists)

    def test_network_policies_do_not_need_containerd(self):
        def requests_go_on():
            count = len(list(self.shared.iterdir()))
            until("ten requests", lambda: len(list(self.shared.iterdir())) > count + 10)

        path = "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies"
        self.cluster.api.call(
            "POST",
            path,
            {"metadata": {"name": "own"}, "spec": {"ingress": [{"from": [{"podSelector": {}}]}]}},
        )
        self.addCleanup(self.cluster.api.call, "DELETE", f"{path}/own")
        self.start("web", "exec httpd -f -p 80 -h /etc")
        ip = self.cluster.wait_ready("web")["status"]["podIP"]
        self.start(
            "client",
            f"i=0; while sleep 0.1; do wget -qO- {ip}/hostname && touch /v/$((i += 1)); done",
        )
        requests_go_on()
        with self.killed(*self.containerd()):
            self.cluster.shoal("kill", "n1/machine/policies")
            until(
                "the failure",
                lambda: (
                    "sync_failed part=policies" in (self.data().parent / "shoald.log").read_text()
                ),
            )
            requests_go_on()

    def test_shoald(self):
        with self.undisturbed(), self.killed(*self.program("shoald", self.data())):
            self.meanwhile()
            stale = "/var/lib/kubelet/pods/deleted-meanwhile/volumes/kubernetes.io~secret/key"
            self.cluster.on_node(f"mkdir -p {stale} && mount -t tmpfs secret {stale}")
        until(
            "the folder of an unknown pod removed",
            lambda: not (self.pods_folder() / "deleted-meanwhile").exists(),
        )

    def test_shoald_stops_with_its_guard_and_is_started_again(self):
        with self.undisturbed():
            shoald, guard = self.program("shoald", self.data())
            os.kill(shoald, signal.SIGTERM)
            until("the end of the guard", lambda: not process_runs(guard))
            self.meanwhile()
            self.cluster.start_node("n1")

    def test_a_shutdown_of_the_machine_stops_the_pods_in_order(self):
        def stopping(name, hook):
            self.start(
                name,
                f"trap 'echo {name} >> /v/order; echo bye; exit' TERM; touch /v/{name}; "
                "sleep 999 & wait",
                {"lifecycle": {"preStop": {"exec": {"command": ["sh", "-c", hook]}}}},
                terminationGracePeriodSeconds=999,
                **({"priorityClassName": "system-node-critical"} if name == "critical" else {}),
            )
            self.cluster.wait_ready(name)
            until("the trap", (self.shared / name).exists)

        stopping("critical", "echo hook >> /v/order")
        stopping("normal", "until test -e /v/go; do sleep 0.1; done")
        guard = self.program("shoald", self.data())[1]
        os.kill(guard, signal.SIGPWR)
        self.cluster.wait("normal", lambda status: not is_ready({"status": status}))
        until("NotReady", lambda: not is_ready(self.cluster.api.get("/api/v1/nodes/n1")))
        self.cluster.create(pod("late", nodeName="n1"))
        self.cluster.wait("late", lambda status: status["reason"] == "NodeShutdown")
        with self.killed(*self.program("shoald", self.data())):
            self.assertFalse((self.shared / "order").exists())
            (self.shared / "go").touch()
        until("the end of the guard", lambda: not process_runs(guard))
        try:
            order = (self.shared / "order").read_text().split()
        finally:
            self.cluster.start_node("n1")  # for the following tests, too
        self.assertEqual(["normal", "hook", "critical"], order)
        status = self.cluster.wait("critical", bool)
        self.assertEqual(
            ("Failed", "Terminated", "bye\n"),
            (status["phase"], status["reason"], self.cluster.logs("critical")),
        )
        self.cluster.output(pod("afterwards", "true"))

    def test_shoald_while_pods_start(self):
        names = [f"starts-{i}" for i in range(6)]
        for name in names:
            self.cluster.create(pod(name))
        until(
            "a first container",
            lambda: list(self.cluster.folder.glob("nodes/n1/log/pods/*/app/0.log")),
        )
        self.cluster.shoal("kill", "--process", "n1")
        for name in names:
            self.cluster.wait_ready(name)
        tasks = self.cluster.on_node("ctr -n k8s.io tasks ls")
        self.assertEqual(
            2 * len(names), tasks.count("RUNNING"), "one pause and one app for each pod"
        )

    def test_shoald_while_containerd_starts_a_container(self):
        """A start must not be cancelled: containerd may then be unable to remove the container."""
        (self.shared / "slow").write_text(SLOW_RUNC.format(folder=self.shared))
        runc = self.cluster.on_node("command -v runc").strip()
        self.cluster.on_node(
            f"cd {self.shared} && cp {runc} runc && chmod +x slow && mount --bind slow {runc}"
        )
        self.addCleanup(self.cluster.on_node, f"umount -l {runc}")
        for name, kill in (("killed", signal.SIGKILL), ("stopped", signal.SIGTERM)):
            self.cluster.create(pod(name))
            (held,) = until("the start", lambda: list(self.shared.glob("held-*")))
            shoald, guard = self.program("shoald", self.data())
            os.kill(shoald, kill)
            until("the end of shoald", lambda: not process_runs(shoald))
            held.unlink()
            if kill == signal.SIGTERM:
                until("the end of the guard", lambda: not process_runs(guard))
                self.cluster.start_node("n1")
            status = self.cluster.wait_container(
                name, lambda c: c["ready"] or list(self.shared.glob("held-*"))
            )
            self.assertEqual(
                held.name.replace("held-", "containerd://"), status.get("containerID"), name
            )

    def test_containerd(self):
        self.start("deleted", "sleep 999 & wait")
        self.cluster.wait_ready("deleted")
        # At its start, containerd 1.7 removes the shims of containers that have ended, with their
        # exit codes.
        version = (
            subprocess.check_output(["containerd", "--version"], text=True).split()[2].lstrip("v")
        )
        with (
            self.undisturbed(may_lose_exit=not version.startswith("1.6.")),
            self.killed(*self.containerd()),
        ):
            self.meanwhile()
            self.cluster.api.call("DELETE", PODS + "/deleted")
            self.cluster.create(pod("new"))
            self.cluster.wait_event(
                "new", "FailedCreatePodSandBox", "cannot connect to the container runtime"
            )
            self.cluster.wait_event("counter", "Unhealthy", "Liveness probe errored")
        self.cluster.wait_ready("new")

    def test_actors(self):
        probe = {
            "httpGet": {"port": 80, "path": "/hostname"},
            "periodSeconds": 1,
            "timeoutSeconds": 60,
            "failureThreshold": 1,
        }
        self.start("web", "exec httpd -f -p 80 -h /etc", {"readinessProbe": probe})
        before = self.cluster.wait_ready("web")["status"]
        with self.undisturbed():
            for path in (
                "pods/default/counter",
                "pods/default/counter/containers/app",
                "pods/default/go",
                "pods/default/counter/containers/app/liveness",
                "pods/default/web/containers/app/readiness",
                "runtime",
                "prober",
                "agent",
                "resources",
                "static-pods",
            ):
                self.cluster.shoal("kill", f"n1/{path}")
            self.meanwhile()
        self.assertEqual(before, self.cluster.wait_ready("web")["status"])

    def test_actors_while_a_hook_runs_and_while_a_container_stops(self):
        def hook(name):
            return {
                "exec": {
                    "command": [
                        "sh",
                        "-c",
                        f"echo {name} >> /v/calls; until test -e /v/{name}; do sleep 0.1; done",
                    ]
                }
            }

        def kill_after(call, *paths):
            until(
                call,
                lambda: (
                    (self.shared / "calls").exists() and call in (self.shared / "calls").read_text()
                ),
            )
            for path in paths:
                self.cluster.shoal("kill", f"n1/{path}")
            (self.shared / call).touch()

        self.start(
            "hooks",
            "trap 'echo term >> /v/calls' TERM; until test -e /v/term; do sleep 0.1; done",
            {"lifecycle": {"postStart": hook("start"), "preStop": hook("stop")}},
            terminationGracePeriodSeconds=999,
        )
        kill_after("start", "pods/default/hooks/containers/app")
        self.cluster.wait_ready("hooks")
        self.cluster.api.call("DELETE", PODS + "/hooks")
        kill_after("stop", "pods/default/hooks/containers/app", "pods/default/hooks")
        kill_after("term", "pods/default/hooks/containers/app", "runtime")
        until("the end of the pod", lambda: not self.cluster.api.get(PODS)["items"])
        calls = (self.shared / "calls").read_text().split()
        self.assertEqual(["start", "stop"], [call for call in calls if call != "term"])

    def test_the_whole_node(self):
        self.cluster.create(pod("reboots"))
        self.cluster.wait_ready("reboots")
        self.cluster.shoal("kill", "--node", "n1")
        self.cluster.start_node("n1")
        self.cluster.wait_container("reboots", lambda c: c["restartCount"] == 1 and c["ready"])

    def test_all_processes_of_a_pod(self):
        self.cluster.create(pod("wiped"))
        self.cluster.wait_ready("wiped")
        for line in self.cluster.on_node("ctr -n k8s.io tasks ls").splitlines()[1:]:
            pid = int(line.split()[1])
            self.assertGreater(pid, 1)
            os.kill(pid, signal.SIGKILL)
        self.cluster.wait_container("wiped", lambda c: c["restartCount"] > 0 and c["ready"])

    def test_a_full_disk_delays_a_pod(self):
        pods = "/var/lib/kubelet/pods"
        until("the folders of earlier pods removed", lambda: not list(self.pods_folder().iterdir()))
        self.cluster.on_node(f"mount -t tmpfs -o nr_inodes=1 full {pods}")
        self.cluster.create(pod("cramped"))
        self.cluster.wait_event("cramped", "FailedMount", "No space left on device")
        self.cluster.on_node(f"umount -l {pods}")
        self.cluster.wait_ready("cramped")


if __name__ == "__main__":
    main("kills", ["--shutdown-max-pod-grace-period=999"])
