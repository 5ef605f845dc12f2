"""The first year of a cluster, with only the commands of docs/how-to/install.md and
docs/how-to/operations.md: it is founded, grows, gets new machines, is lost completely, and is
restored on another machine.

    FALSE_CLOCK=false_clock.so first_year_test.py SHOALD-BINARY SHOAL-BINARY
"""

import base64
import json
import os
import pathlib
import shutil
import signal
import tempfile
import unittest

from harness import api, group
from harness.shoald_node import USAGE, Node

TWO_DAYS_S = 2 * 24 * 3600
NODES = "/api/v1/nodes"
SECRETS = "/api/v1/namespaces/default/secrets"
SLICES = (
    "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=kubernetes.io/"
    "service-name=web"
)
REPLICAS = 6


class FirstYear(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-test-"))
        )
        self.machines, self.addresses, self.secrets = {}, iter(range(1, 255)), {}
        self.clock = self.folder / "clock"
        self.clock.write_text("%+09d" % 0)

    def shoal(self, *words, on=None):
        output = group.shoal(*words, *(("--data-dir", self.machines[on].data) if on else ()))
        self.assertEqual(0, output.returncode, f"{words}: {output.stderr}")
        return output.stdout

    def private_file(self, name, text):
        file = self.folder / name
        file.touch(0o600)
        file.write_text(text)
        return file

    def new_machine(self, name):
        machine = Node(self.folder, name, f"127.0.27.{next(self.addresses)}")
        machine.environment.update(
            LD_PRELOAD=os.environ["FALSE_CLOCK"], SHOAL_CLOCK_FILE=str(self.clock)
        )
        self.addCleanup(machine.end, signal.SIGKILL)
        self.machines[name] = machine
        return machine

    def api_of(self, name):
        """Returns a client of a node. It always uses the kubeconfig of the first day."""
        machine = self.machines[name]
        link = api.Api(f"https://{machine.host}:{machine.api_port}", self.tls)
        self.addCleanup(link.close)
        return link

    def join_flags(self, through, token):
        return (
            "--join",
            f"{self.machines[through].host}:{self.machines[through].peer_port}",
            "--token-file",
            str(token),
        )

    def join(self, name, through, token_from):
        token = self.private_file(name + ".token", self.shoal("token", "create", on=token_from))
        machine = self.new_machine(name).start(*self.join_flags(through, token))
        link = self.api_of(name)
        machine.until(lambda: name in self.ready_nodes(link))
        self.add_secret(name)

    def await_voters(self, count, on):
        def voters():
            output = group.shoal(
                "raft", "status", "-o", "json", "--data-dir", self.machines[on].data
            )
            items = json.loads(output.stdout or "{}").get("items", [])
            return (
                items
                and len(items[0]["status"].get("configuration", {}).get("voters", [])) == count
            )

        self.machines[on].until(voters)

    def lose(self, name):
        machine = self.machines.pop(name)
        machine.end(signal.SIGKILL)
        shutil.rmtree(machine.data)

    def replace(self, old, new, through):
        self.join(new, through, token_from=old)
        self.lose(old)
        # The command is refused until the cluster has noticed that the machine is gone.
        self.machines[new].until(
            lambda: (
                group.shoal("raft", "remove", old, "--data-dir", self.machines[new].data).returncode
                == 0
            )
        )
        link = self.api_of(new)
        self.machines[new].until(lambda: link.call("DELETE", f"{NODES}/{old}"))
        self.await_voters(3, on=new)

    def add_secret(self, name):
        self.secrets[name] = base64.b64encode(os.urandom(12)).decode()
        self.api_of(name).call(
            "POST", SECRETS, {"metadata": {"name": name}, "data": {"key": self.secrets[name]}}
        )

    def add_service(self, link):
        labels = {"app": "web"}
        link.call(
            "POST",
            "/apis/apps/v1/namespaces/default/deployments",
            {
                "metadata": {"name": "web"},
                "spec": {
                    "replicas": REPLICAS,
                    "selector": {"matchLabels": labels},
                    "template": {
                        "metadata": {"labels": labels},
                        "spec": {"containers": [{"name": "c", "image": "web"}]},
                    },
                },
            },
        )
        link.call(
            "POST",
            "/api/v1/namespaces/default/services",
            {"metadata": {"name": "web"}, "spec": {"selector": labels, "ports": [{"port": 80}]}},
        )

    def ready_nodes(self, link):
        return {
            node["metadata"]["name"]
            for node in link.get(NODES)["items"]
            if any(
                (one["type"], one["status"]) == ("Ready", "True")
                for one in node["status"].get("conditions", [])
            )
        }

    def await_service(self, on):
        """Waits until all replicas are ready endpoints, and all ready endpoints are on machines
        that exist."""
        link = self.api_of(on)

        def is_served():
            nodes = [
                endpoint["nodeName"]
                for each in link.get(SLICES)["items"]
                for endpoint in each.get("endpoints") or []
                if endpoint["conditions"]["ready"]
            ]
            return len(nodes) == REPLICAS and set(nodes) <= set(self.machines)

        self.machines[on].until(is_served)

    def found(self):
        first = self.new_machine("first").start("--init")
        first.ready()
        first.until((first.data / "join-token").exists)
        self.tls = api.tls_of(self.private_file("kubeconfig", self.shoal("kubeconfig", on="first")))
        self.tls.verify_flags |= api.NO_CHECK_TIME
        self.add_secret("first")

    def grow_after_two_days(self):
        expired = shutil.copy(self.machines["first"].data / "join-token", self.folder)
        with open(self.clock, "r+") as clock:
            clock.write("%+09d" % TWO_DAYS_S)
        code, output = Node(self.folder, "late").refused(*self.join_flags("first", expired))
        self.assertEqual(USAGE, code, output)
        self.join("second", through="first", token_from="first")
        self.join("third", through="second", token_from="first")
        self.await_voters(3, on="third")

    def test_a_cluster_outlives_all_of_its_machines(self):
        self.found()
        self.grow_after_two_days()
        self.replace("first", "fourth", through="third")
        self.shoal("rotate", "data-key", on="fourth")
        self.replace("second", "fifth", through="fourth")
        self.replace("third", "sixth", through="fifth")
        self.add_service(self.api_of("sixth"))
        self.await_service(on="sixth")

        key, backup = self.folder / "recovery.key", self.folder / "backup.shoal"
        self.shoal("snapshot", "new-key", key)
        self.shoal("snapshot", "save", backup, "--recovery-key", f"{key}.pub", on="sixth")
        self.shoal("snapshot", "verify", backup, "--recovery-key", key)
        for name in list(self.machines):
            self.lose(name)

        spare = self.new_machine("spare")
        self.shoal("snapshot", "restore", backup, "--recovery-key", key, on="spare")
        spare.start()
        link = self.api_of("spare")
        spare.until(lambda: self.ready_nodes(link) == {"spare"})
        self.await_service(on="spare")
        self.join("seventh", through="spare", token_from="spare")
        self.join("eighth", through="seventh", token_from="seventh")
        self.await_voters(3, on="eighth")

        for name in self.machines:
            link = self.api_of(name)
            self.assertEqual(
                self.secrets,
                {one["metadata"]["name"]: one["data"]["key"] for one in link.get(SECRETS)["items"]},
            )
            self.machines[name].until(lambda: self.ready_nodes(link) == set(self.machines))
        ranges = [
            node["spec"]["podCIDR"]
            for node in link.get(NODES)["items"]
            if "podCIDR" in node["spec"]
        ]
        self.assertCountEqual(set(ranges), ranges)


if __name__ == "__main__":
    group.main()
