"""Replicas of a controller take over from each other, and its actors are actors like any other."""

import collections
import json
import time

import suite
from harness.controllers import CONTROLLERS, Background
from harness.waiting import until

TAKEOVER_S_MAX = 1
ATTEMPTS_MAX = 8  # A busy machine can delay any one takeover.
ORDERS = 6


class Failover(suite.ControllerCase):
    def setUp(self):
        super().setUp()
        self.register()
        self.count = 0

    def start_active(self, *nodes):
        replica = self.controller.start(*nodes)
        self.wait_for_status("a replica is active", lambda status: status["active"])
        return replica

    def start_standby(self, node):
        replica = self.controller.start(node)
        self.wait_for_status(
            "a standby",
            lambda status: any(
                str(replica.process.pid) in each["replica"] for each in status["standbys"]
            ),
        )
        return replica

    def tickets(self):
        return [
            (each["metadata"]["labels"]["order"], int(each["metadata"]["labels"]["number"]))
            for each in self.api.get(self.core + "/secrets?labelSelector=order")["items"]
        ]

    def start_writes(self):
        """Returns while the controller is writing."""
        self.count += 20
        for number in range(ORDERS):
            self.order(f"order-{number}", "tickets", count=str(self.count))

    def expect_each_write_once(self):
        found = until(
            "all tickets",
            self.tickets,
            lambda tickets: len(set(tickets)) >= ORDERS * self.count,
            every_s=0.1,
        )
        self.assertEqual(
            [ticket for ticket, times in collections.Counter(found).items() if times > 1], []
        )

    def check_takeover(self, *nodes):
        active, times = self.start_active(nodes[0]), []
        while len(times) < ATTEMPTS_MAX and min(times, default=TAKEOVER_S_MAX) >= TAKEOVER_S_MAX:
            standby = self.start_standby(nodes[(len(times) + 1) % len(nodes)])
            epoch = self.controller.status()["epoch"]
            self.start_writes()
            killed_at = time.monotonic()
            active.end()
            self.expect_work()
            times.append(time.monotonic() - killed_at)
            self.expect_each_write_once()
            self.wait_for_status(
                "a new epoch", lambda status: status["epoch"] > epoch and status["active"]
            )
            active = standby
        print(f"takeovers on {nodes}: {', '.join(f'{seconds:.3f} s' for seconds in times)}")
        self.assertLess(min(times), TAKEOVER_S_MAX)

    def test_a_standby_on_the_same_node_takes_over(self):
        self.check_takeover("n1")

    def test_a_standby_on_another_node_takes_over(self):
        self.check_takeover("n2", "n3")

    def test_the_program_goes_on_with_a_renewed_token_and_stops_without_one(self):
        account = self.api.get(f"{CONTROLLERS}/{self.name}")["spec"]["serviceAccount"]
        secrets = "/api/v1/namespaces/{namespace}/secrets".format(**account)

        def issue(name):
            """Deleting the Secret with this name revokes the token."""
            self.api.call("POST", secrets, {"metadata": {"name": name}})
            answer = self.api.call(
                "POST",
                "/api/v1/namespaces/{namespace}/serviceaccounts/{name}/token".format(**account),
                {"spec": {"boundObjectRef": {"apiVersion": "v1", "kind": "Secret", "name": name}}},
            )
            (self.folder / "token").write_text(answer["status"]["token"])

        issue("first")
        replica = self.start_active("n1")
        epoch = self.controller.status()["epoch"]
        issue("second")
        self.api.call("DELETE", secrets + "/first")
        self.wait_for_status(
            "a new epoch", lambda status: status["epoch"] > epoch and status["active"]
        )
        self.expect_work()
        self.api.call("DELETE", secrets + "/second")
        replica.wait_for("answered 401")
        self.wait_for_status("no process is active", lambda status: "active" not in status)

    def test_its_actors_can_be_seen_traced_and_killed(self):
        self.start_active("n1")
        self.expect_work()
        paths = [each["path"] for each in json.loads(self.cluster.shoal("tree", "-o", "json"))]
        branch = min(
            (path for path in paths if path.startswith("n1/") and path.endswith("/" + self.name)),
            key=len,
        )
        self.assertIn(branch, self.cluster.shoal("top", branch, "--once", "-o", "json"))
        trace = Background(
            self.cluster.command("trace", branch, "--recursive"),
            self.folder / "trace",
            env=self.cluster.environment,
        )
        self.addCleanup(trace.end)
        until(
            "a decision is traced",
            lambda: self.expect_work() or trace.output(),
            lambda text: "ecision" in text,
        )
        for path in branch + "/shard-0", branch:
            self.start_writes()
            until(f"{path} is killed", lambda: self.cluster.shoal("kill", path) is not None)
            self.expect_each_write_once()

    def test_the_program_moves_when_its_node_dies(self):
        until(
            "three voters",
            self.cluster.status,
            lambda nodes: all(node["role"] in ("Leader", "Voter") for node in nodes.values()),
            every_s=0.2,
        )
        self.start_active("n3", "n2")
        node = self.controller.status()["active"]["node"]
        self.start_writes()
        self.cluster.shoal("kill", "--node", node)
        self.addCleanup(until, f"{node} is back", lambda: self.cluster.serves(node))
        self.addCleanup(self.cluster.shoal, "start", "--node", node)
        self.expect_each_write_once()
        self.wait_for_status(
            "another node hosts it", lambda status: status["active"]["node"] != node
        )
        self.expect_work()


if __name__ == "__main__":
    suite.main(nodes=3)
