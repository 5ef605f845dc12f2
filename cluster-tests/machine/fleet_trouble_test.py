"""The trouble of one node is not an outage: a machine gets another address, or two nodes lose only
each other."""

import contextlib
import http.client
import itertools
import json
import unittest

from fleet_upgrade_test import Load, WithApplication
from harness.waiting import until
from machine import GATEWAY
from systems import output

LOAD_BALANCER_POOL = "10.88.0.200-10.88.0.219"


def succeeds(request):
    try:
        request()
    except (OSError, AssertionError, http.client.HTTPException):
        return False
    return True


class Trouble(WithApplication):
    writes = itertools.count()

    def status_of(self, machine):
        nodes = json.loads(self.fleet.try_shoal("status", "--wait", "0s", "-o", "json").stdout)[
            "nodes"
        ]
        return next((node for node in nodes if node["name"] == machine.name), {})

    def write(self):
        with contextlib.closing(self.fleet.api(timeout_s=5)) as api:
            api.call(
                "PATCH",
                "/api/v1/namespaces/default",
                {"metadata": {"annotations": {"trouble": str(next(self.writes))}}},
                "application/merge-patch+json",
            )


class OtherAddress(Trouble):
    def boot(self, machine, address):
        machine.power_off()
        machine.address = address
        machine.power_on()

    def wait_healthy_at(self, machine, address):
        until(
            f"{machine.name} is healthy at {address}",
            lambda: self.status_of(machine),
            lambda seen: (
                (seen["health"], seen["state"], seen["api"])
                == ("Healthy", "running", f"https://{address}:6443")
            ),
        )

    def load_balancers(self):
        """Returns the addresses of so many load balancers that each node announces some."""
        self.fleet.kubectl(
            "-n",
            "kube-system",
            "create",
            "configmap",
            "shoal-load-balancers",
            f"--from-literal=addresses={LOAD_BALANCER_POOL}",
        )
        self.addCleanup(
            self.fleet.kubectl, "-n", "kube-system", "delete", "configmap", "shoal-load-balancers"
        )
        self.addCleanup(self.fleet.kubectl, "delete", "service", "-l", "trouble")
        for i in range(8):
            self.fleet.kubectl(
                "expose",
                "deployment",
                "upgraded",
                f"--name=balanced-{i}",
                "--port=8080",
                "--type=LoadBalancer",
                "--labels=trouble=yes",
            )
        return until(
            "their addresses",
            lambda: [
                each["status"]["loadBalancer"]["ingress"][0]["ip"]
                for each in self.get("/api/v1/namespaces/default/services?labelSelector=trouble")[
                    "items"
                ]
            ],
        )

    def reach(self, address):
        with contextlib.closing(http.client.HTTPConnection(address, 8080, timeout=2)) as link:
            link.request("HEAD", "/busybox")
            self.assertEqual(200, link.getresponse().status)

    def test_a_machine_that_boots_with_another_address_serves_the_addresses_of_the_cluster(self):
        self.deploy(replicas=3)
        balanced = self.load_balancers()
        moved = self.fleet.machines[-1]
        self.addCleanup(self.wait_healthy_at, moved, moved.address)
        self.addCleanup(self.boot, moved, moved.address)
        self.boot(moved, "10.88.0.61")
        self.wait_healthy_at(moved, "10.88.0.61")
        self.assertIn("event=address_changed", moved.run("journalctl -b -u shoal"))
        self.assertIn("The address has changed", moved.attempt("shoal doctor").stdout)
        others = self.fleet.machines[:-1]
        for each in others:
            self.addCleanup(each.run, "systemctl start shoal")
            each.run("systemctl stop shoal")
        until("the API address serves the site", lambda: succeeds(self.visit))
        for each in others:
            each.run("systemctl start shoal")
        until("the API address takes writes", lambda: succeeds(self.write))
        for address in balanced:
            until(
                f"{address} answers", lambda address=address: succeeds(lambda: self.reach(address))
            )
        self.assertEqual(
            "10.88.0.61",
            self.get(f"/api/v1/nodes/{moved.name}")["status"]["addresses"][0]["address"],
        )

    def test_a_node_stands_back_while_its_machine_is_in_another_network(self):
        owner = self.owner()

        def set_address(address):
            owner.run(f"""ip address flush dev eth0; ip address add {address}/24 dev eth0
                ip route replace default via {GATEWAY} dev eth0 onlink""")

        self.addCleanup(self.wait_healthy_at, owner, owner.address)
        self.addCleanup(set_address, owner.address)
        set_address("10.99.0.5")
        until(
            "the reason",
            lambda: "this machine has neither its address" in owner.run("journalctl -b -u shoal"),
        )
        until("the status", lambda: self.status_of(owner)["health"] == "Dead")
        until("the API address takes writes", lambda: succeeds(self.write))


class TwoNodesAndAWitness(Trouble):
    def replace_with_witness(self, machine, node):
        self.fleet.shoal("node", "remove", machine.name, "--reset")
        machine.run(
            f"shoal join {node.address} --token " + node.run("shoal token create --role witness")
        )
        until(
            "the witness votes",
            lambda: self.get("/apis/shoal.dev/v1alpha1/raftstatuses")["items"],
            lambda items: all(
                len(each["status"]["configuration"]["voters"]) == 3 for each in items
            ),
        )

    def set_cut(self, nodes, state):
        """Isolated ports of a bridge reach all other ports, but not each other."""
        for each in nodes:
            output(
                "ip", "link", "set", f"to-{each.name}", "type", "bridge_slave", "isolated", state
            )

    def test_writes_continue_when_the_nodes_lose_only_each_other(self):
        *nodes, witness = self.fleet.machines[:3]
        for each in self.fleet.machines[3:]:
            self.fleet.shoal("node", "remove", each.name, "--reset")
        self.replace_with_witness(witness, nodes[0])

        def owners():
            return [
                each.name
                for each in nodes
                if "shoal_api_address_owned 1" in self.get("/metrics", each)
            ]

        for _ in range(2):  # the second time, the leader has the address before the cut
            self.set_cut(nodes, "on")
            until(
                "one node is stalled",
                lambda: {self.status_of(each)["health"] for each in nodes},
                lambda seen: "Stalled" in seen,
            )
            with Load(self.write) as load:
                load.failures.clear()
                until("many writes", lambda: len(load.successes) > 100)
            self.assertEqual([], load.failures)
            self.assertEqual(1, len(owners()))
            self.set_cut(nodes, "off")
            until(
                "both nodes are healthy",
                lambda: {self.status_of(each)["health"] for each in nodes} == {"Healthy"},
            )


if __name__ == "__main__":
    unittest.main()
