"""The API address after a loss of power, upgrades under load, and `shoal node`."""

import contextlib
import http.client
import json
import signal
import subprocess
import threading
import time
import unittest

from fleet import ClusterTest
from harness.waiting import until

HOST, IMAGE = "upgraded.example.com", "upgraded:1"
# Looks a name up ten times a second, and prints a line if it fails twice in a row.
APPLICATION = """httpd -p 8080 -h /bin
    ask() { timeout 3 nslookup -type=a kubernetes.default.svc.cluster.local >/dev/null; }
    trap exit TERM
    while sleep 0.1; do ask || ask || echo lookup failed; done"""


class Load(threading.Thread):
    """Calls `request` in a loop. `failures` are the errors of calls whose one retry has failed
    too."""

    def __init__(self, request):
        super().__init__(daemon=True)
        self.request, self.failures, self.successes, self.stopping = (
            request,
            [],
            [],
            threading.Event(),
        )

    def run(self):
        while not self.stopping.wait(0.02):
            for retry in (False, True):
                try:
                    self.request()
                    self.successes.append(time.monotonic())
                    break
                except Exception as error:  # pylint: disable=broad-except
                    if retry:
                        self.failures.append(repr(error))

    def __enter__(self):
        self.start()
        until("the first request", lambda: self.successes)
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self.join()


class WithApplication(ClusterTest):
    def get(self, path, machine=None):
        with contextlib.closing(self.fleet.api(machine)) as api:
            return api.get(path)

    def owner(self):
        def owners():
            return [
                each
                for each in self.fleet.machines
                if "shoal_api_address_owned 1" in self.get("/metrics", each)
            ]

        return until("one owner of the API address", owners, lambda found: len(found) == 1)[0]

    def leader(self):
        """Waits until all nodes serve and follow the same leader. A Node stays Ready during a short
        restart."""

        def leaders():
            for each in self.fleet.machines:
                self.get("/readyz", each)
            return [
                item["status"].get("leader")
                for item in self.get("/apis/shoal.dev/v1alpha1/raftstatuses")["items"]
            ]

        names = until(
            "one leader",
            leaders,
            lambda found: found[0] and found == found[:1] * len(self.fleet.machines),
        )
        return next(each for each in self.fleet.machines if each.name == names[0])

    def deploy(self, replicas, node=None):
        self.fleet.shoal("push", self.fleet.busybox_archive(IMAGE, APPLICATION))
        self.addCleanup(self.fleet.kubectl, "delete", "deployment,service,ingress", "upgraded")
        self.fleet.kubectl("create", "deployment", "upgraded", f"--image={IMAGE}", "--replicas=0")
        spec = {"replicas": replicas, "template": {"spec": {"nodeName": node}}}
        self.fleet.kubectl("patch", "deployment/upgraded", "-p", json.dumps({"spec": spec}))
        self.fleet.kubectl("expose", "deployment", "upgraded", "--port=8080")
        self.fleet.kubectl("create", "ingress", "upgraded", f"--rule={HOST}/*=upgraded:8080")
        self.fleet.kubectl("rollout", "status", "deployment/upgraded", "--timeout=2m")

    def visit(self):
        with contextlib.closing(
            http.client.HTTPConnection(self.fleet.API_ADDRESS, timeout=5)
        ) as link:
            link.request("HEAD", "/busybox", headers={"Host": HOST})
            self.assertEqual(200, link.getresponse().status)

    def pods(self):
        pods = json.loads(self.fleet.kubectl("get", "pods", "-l", "app=upgraded", "-o", "json"))[
            "items"
        ]
        return {
            pod["metadata"]["name"]: pod["status"]["containerStatuses"][0]["containerID"]
            for pod in pods
        }

    @contextlib.contextmanager
    def undisturbed(self, node=None):
        """No request to the API, to DNS or to the Ingress fails, and no pod restarts."""
        self.deploy(replicas=1, node=node)
        before = self.pods()
        reader, writer = (self.enterContext(contextlib.closing(self.fleet.api())) for _ in range(2))

        def write():
            writer.call(
                "PATCH",
                "/api/v1/namespaces/default",
                {"metadata": {"annotations": {"at": str(time.time())}}},
                "application/merge-patch+json",
            )

        with (
            Load(lambda: reader.get("/api/v1/nodes")) as reads,
            Load(write) as writes,
            Load(self.visit) as visits,
        ):
            visits.failures.clear()  # from before the route existed
            yield
        self.assertEqual([], reads.failures + writes.failures + visits.failures)
        self.assertEqual(before, self.pods())
        self.assertEqual("", self.fleet.kubectl("logs", "deployment/upgraded").strip())


class ApiAddress(WithApplication):
    def gap_after_power_loss(self, machine):
        with Load(lambda: self.get("/api/v1/nodes")) as load:
            lost = machine.power_off()
            until("requests succeed again", lambda: load.successes[-1] > lost + 3)
        self.fleet.ensure_cluster()
        return max(later - earlier for earlier, later in zip(load.successes, load.successes[1:]))

    def test_the_gap_is_below_a_second(self):
        for role in (self.owner, self.leader):
            with self.subTest(role.__name__):
                self.assertLess(self.gap_after_power_loss(role()), 1)

    def test_the_gap_is_below_a_second_if_the_leader_has_the_address(self):
        def restart_owner():
            if self.leader() is (owner := self.owner()):
                return owner
            owner.run("systemctl restart shoal")
            if (leader := self.leader()) is not self.owner():
                leader.run("systemctl restart shoal")
            return None

        self.assertLess(
            self.gap_after_power_loss(
                until("the leader has the address", restart_owner, timeout_s=300)
            ),
            1,
        )


class Upgrade(WithApplication):
    def versions(self):
        return {
            each.run("dpkg-query -W -f '${Version}' shoal").strip() for each in self.fleet.machines
        }

    def is_level_held(self):
        return json.loads(self.fleet.shoal("upgrade", "status", "-o", "json"))["held"]

    def test_an_interrupted_upgrade_is_finished_without_a_failed_request(self):
        def start_slowly(folder):
            unit = folder / "usr/lib/systemd/system/shoal.service"
            unit.write_text(
                unit.read_text().replace("ExecStart=", "ExecStartPre=/bin/sleep 4\nExecStart=", 1)
            )

        package = self.fleet.repackage("90.1", start_slowly)
        with self.undisturbed():
            with subprocess.Popen(
                ["shoal", "upgrade", "apply", package], stderr=subprocess.PIPE, text=True
            ) as first:
                self.assertTrue(any("installing" in line for line in first.stderr))
                time.sleep(1)
                first.send_signal(signal.SIGINT)
            self.assertTrue(self.is_level_held())
            self.fleet.shoal("upgrade", "apply", package)
        self.assertEqual({"90.1"}, self.versions())
        self.assertFalse(self.is_level_held())

    def test_all_nodes_go_back_if_the_last_one_fails(self):
        last = self.leader().name

        def spoil(folder):
            unit = folder / "usr/lib/systemd/system/shoal.service"
            unit.write_text(
                unit.read_text().replace(
                    "ExecStart=", f"ExecStartPre=/bin/test %H != {last}\nExecStart=", 1
                )
            )

        before = self.versions()
        with self.undisturbed():
            done = self.fleet.try_shoal("upgrade", "apply", self.fleet.repackage("90.2", spoil))
        self.assertEqual(1, done.returncode, done.stderr)
        self.assertIn("run their previous packages again", done.stderr)
        self.assertEqual(before, self.versions())
        self.assertFalse(self.is_level_held())

    def test_a_damaged_package_changes_nothing(self):
        package = self.fleet.repackage("90.3")
        package.write_bytes(package.read_bytes()[:-1000])
        self.assertIn("is damaged", self.fleet.try_shoal("upgrade", "apply", package).stderr)
        self.assertNotIn("90.3", self.versions())


class Nodes(WithApplication):
    def test_maintenance_and_the_removal_of_the_leader(self):
        self.fleet.machines[0].run(
            "systemctl restart shoal"
        )  # the first node now runs without --init
        leader = self.leader()
        others = [each for each in self.fleet.machines if each is not leader]
        self.deploy(replicas=3)
        with Load(self.visit) as visits:
            visits.failures.clear()
            self.fleet.shoal("node", "maintenance", leader.name)
            self.assertNotIn(
                leader.name,
                self.fleet.kubectl(
                    "get", "pods", "-l", "app=upgraded", "-o", "jsonpath={.items[*].spec.nodeName}"
                ).split(),
            )
            if len(others) == 2:
                refused = others[-1].attempt("shoal reset")
                self.assertEqual(1, refused.returncode, refused.stderr)
                self.assertIn(f"{leader.name} is in maintenance", refused.stderr)
            self.fleet.shoal("node", "maintenance", leader.name, "--end")
        self.assertEqual([], visits.failures)
        self.fleet.shoal("node", "remove", leader.name, "--reset")
        self.assertNotIn(
            f"node/{leader.name}", self.fleet.kubectl("get", "nodes", "-o", "name").split()
        )
        self.assertNotEqual(0, leader.attempt("test -e /var/lib/shoal").returncode)
        self.fleet.shoal("create", *(each.destination for each in (*others, leader)))


class Worker(WithApplication):
    def test_a_worker_joins_without_keys_runs_pods_and_is_upgraded_and_removed(self):
        fleet, worker = self.fleet, self.fleet.spare
        worker.power_on()
        fleet.create(worker.destination, "--workers", 1)
        fleet.create(worker.destination)  # a member keeps its role
        self.assertEqual(
            "",
            worker.run(
                "find /var/lib/shoal -name ca.key -o -name data.key -o -name admin.kubeconfig"
            ),
        )
        replicas = [each.name for each in fleet.machines]
        fleet.kubectl("cordon", *replicas)
        self.addCleanup(fleet.kubectl, "uncordon", *replicas)
        with self.undisturbed():
            self.assertEqual(
                worker.name,
                fleet.kubectl(
                    "get", "pods", "-l", "app=upgraded", "-o", "jsonpath={.items[*].spec.nodeName}"
                ),
            )
            fleet.shoal("upgrade", "apply", fleet.repackage("90.4"))
        self.assertEqual("90.4", worker.run("dpkg-query -W -f '${Version}' shoal").strip())
        self.assertEqual("here", fleet.kubectl("exec", "deployment/upgraded", "--", "echo", "here"))
        fleet.shoal("node", "remove", worker.name, "--reset")
        self.assertNotEqual(0, worker.attempt("test -e /var/lib/shoal").returncode)
        worker.discard()


if __name__ == "__main__":
    unittest.main()
