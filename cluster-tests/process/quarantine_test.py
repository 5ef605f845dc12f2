"""Tests objects that crash or stall shoald. Each is quarantined after two failures, and the rest
goes on.

quarantine_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import json
import os
import pathlib
import re
import signal

from harness import api, group, shoald_node
from harness.group import shoal

DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
PODS = "/api/v1/namespaces/default/pods"
MERGE = "application/merge-patch+json"
POD_SPEC = {"containers": [{"name": "app", "image": "app"}], "terminationGracePeriodSeconds": 1}
FAULTS = """crash deployment-controller apps/deployments/default/crashes
throw deployment-controller apps/deployments/default/throws
spin scheduler /pods/default/spins
overflow agent /pods/default/overflows
"""


class GuardedNode(shoald_node.Node):
    watchdog_ms = 400  # the guard ends a stall after ten times as long

    def __init__(self, *arguments):
        super().__init__(*arguments)
        (self.data / "guard").mkdir(parents=True, mode=0o700)
        (self.data / "work-fault").write_text(FAULTS)

    def command(self, *more):
        own = [word for word in super().command(*more, "--allow-faults") if word != "--no-guard"]
        guard = pathlib.Path(shoald_node.SHOALD).with_name("shoal-guard")
        return [
            guard,
            "--dir",
            self.data / "guard",
            "--watchdog-ms",
            str(self.watchdog_ms),
            "--",
            *own,
        ]

    def end(self, number=signal.SIGTERM):
        return super().end(signal.SIGTERM)  # shoald would survive a guard that is killed

    def shoald_pid(self):
        pid = self.process.pid
        return int(pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()[0])


class PatientlyGuardedNode(GuardedNode):
    watchdog_ms = 30_000


class GuardedGroup(group.Group):
    node_class = GuardedNode

    def logged(self, text):
        return [
            line
            for node in self.nodes.values()
            for line in node.log.read_text().splitlines()
            if text in line
        ]

    def send_request(self, method, path, body=None, **more):
        """The answer may be lost, because the request makes the node crash."""

        def done():
            try:
                self.client.call(method, path, body, **more)
            except api.Refused as refused:
                if refused.status != {"POST": 409, "DELETE": 404}.get(method):
                    raise
            return True

        self.until(f"{method} {path}", done)


class Quarantine(GuardedGroup):
    def deploy(self, name):
        labels = {"app": name}
        self.send_request(
            "POST",
            DEPLOYMENTS,
            {
                "metadata": {"name": name},
                "spec": {
                    "selector": {"matchLabels": labels},
                    "template": {"metadata": {"labels": labels}, "spec": POD_SPEC},
                },
            },
        )

    def await_ready(self, name, replicas=1):
        self.until(
            f"{name} is ready",
            lambda: (
                self.client.get(f"{DEPLOYMENTS}/{name}")["status"].get("readyReplicas") == replicas
            ),
        )

    def message(self, path):
        conditions = self.client.get(path)["status"].get("conditions") or []
        return next((each["message"] for each in conditions if each["type"] == "Quarantined"), "")

    def await_message(self, path, pattern):
        return self.until(
            f"{path} is quarantined with {pattern}", lambda: re.search(pattern, self.message(path))
        ).string

    def test_a_deployment_that_crashes_its_controller_is_quarantined_until_it_is_released(self):
        self.grow(3)
        path = f"{DEPLOYMENTS}/crashes"
        self.deploy("crashes")
        self.await_message(path, r"deployment-controller .* \(crash on n\d, crash on n\d\)")
        self.deploy("innocent")
        self.await_ready("innocent")
        # The shard can move to another node before the previous one has recorded its strike.
        self.assertIn(len(self.logged("signal=SIGSEGV")), range(2, len(self.nodes) + 2))
        self.assertEqual(
            1, len(self.logged("event=object_quarantined object=apps/deployments/default/crashes"))
        )
        self.assertIn(
            'shoal_quarantined_objects{component="deployment-controller"} 1',
            self.client.get("/metrics"),
        )
        events = "/api/v1/namespaces/default/events?fieldSelector=reason=Quarantined,type=Warning"
        self.until("an Event", lambda: self.client.get(events)["items"])
        why = shoal(
            "why",
            "deployment/crashes",
            "-o",
            "json",
            "--kubeconfig",
            self.nodes["n1"].data / "admin.kubeconfig",
        )
        self.assertEqual("Quarantined", json.loads(why.stdout)["cause"], why.stderr)

        self.send_request("PATCH", path, {"spec": {"replicas": 2}}, kind=MERGE)
        message = self.await_message(path, "at least 1 min")
        for node in self.nodes.values():
            (node.data / "work-fault").unlink()
        key, value = message.split()[-1].split("=")
        self.send_request(
            "PATCH",
            "/api/v1/namespaces/kube-system",
            {"metadata": {"annotations": {key: value}}},
            kind=MERGE,
        )
        self.await_ready("crashes", 2)
        self.until("the condition is gone", lambda: not self.message(path))
        self.until("the release is logged", lambda: self.logged("reason=administrator"))
        self.assertEqual(
            ["changed", "administrator"],
            [
                re.search(r"reason=(\w+)", line)[1]
                for line in sorted(self.logged("event=object_released"))
            ],
        )

    def test_a_single_node_survives_stalls_overflows_and_exceptions(self):
        self.deploy("throws")
        for name in ("spins", "overflows"):
            self.send_request("POST", PODS, {"metadata": {"name": name}, "spec": POD_SPEC})
        self.await_message(f"{DEPLOYMENTS}/throws", "exception on n1, exception on n1")
        self.await_message(f"{PODS}/spins", "scheduler .*stall on n1, stall on n1")
        self.await_message(f"{PODS}/overflows", "agent .*crash on n1, crash on n1")
        self.deploy("innocent")
        self.await_ready("innocent")
        self.assertEqual([], self.logged("object=apps/deployments/default/innocent"))
        self.send_request("DELETE", f"{PODS}/overflows")
        self.until("the pod is gone", lambda: "overflows" not in json.dumps(self.client.get(PODS)))

    def test_failures_under_new_names_put_the_namespace_on_hold_until_it_is_released(self):
        def messages(reason):
            path = (
                f"/api/v1/namespaces/default/events?fieldSelector=reason={reason},"
                "involvedObject.kind=Namespace"
            )
            return [each["message"] for each in self.client.get(path)["items"]]

        for number in range(3):
            self.deploy(f"throws-{number}")
        self.until("an Event about the hold", lambda: messages("Quarantined"))
        held = "event=namespace_held objects=apps/deployments/default/"
        self.until("the hold is logged", lambda: self.logged(held))
        self.assertEqual(1, len(self.logged(held)))
        key, value = messages("Quarantined")[0].split()[-1].split("=")
        self.send_request(
            "PATCH",
            "/api/v1/namespaces/kube-system",
            {"metadata": {"annotations": {key: value}}},
            kind=MERGE,
        )
        self.until("an Event about its end", lambda: messages("Released"))


class Signals(GuardedGroup):
    node_class = PatientlyGuardedNode  # the signal must end the stall, not the guard

    def test_signals_from_outside_are_not_charged(self):
        node = self.nodes["n1"]
        for number in (signal.SIGKILL, signal.SIGSEGV):
            self.send_request("POST", PODS, {"metadata": {"name": "spins"}, "spec": POD_SPEC})
            self.until("the scheduler spins", lambda: self.spinning_thread(node.shoald_pid()))
            os.kill(self.spinning_thread(node.shoald_pid()), number)
            self.until("a restart", lambda: self.logged(f"reason=signal signal={number.name}"))
        (node.data / "work-fault").unlink()
        self.until(
            "the pod runs", lambda: self.client.get(f"{PODS}/spins")["status"]["phase"] == "Running"
        )
        self.assertEqual([], self.logged("event=object_quarantined") + self.logged("failure=crash"))

    @staticmethod
    def spinning_thread(pid):
        """Returns the thread that has computed for more than half a second. A signal to its id
        reaches it first."""
        for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
            try:
                user_ticks = int((task / "stat").read_text().rpartition(")")[2].split()[11])
            except OSError:  # the thread has ended
                continue
            if int(task.name) != pid and user_ticks > os.sysconf("SC_CLK_TCK") / 2:
                return int(task.name)
        return None


if __name__ == "__main__":
    group.main()
