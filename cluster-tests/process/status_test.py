"""`shoal status` while one part of a node hangs or is cut off. Needs root.

status_test.py SHOAL-BINARY [NAMES OF TESTS]
"""

import base64
import json
import os
import pathlib
import signal
import subprocess
import sys
import unittest

from harness.local_cluster import LocalCluster, inside
from harness.pod_cluster import CORE, NETWORKING
from harness.waiting import PATIENCE_S, until

SETTINGS = "/api/v1/namespaces/kube-system/configmaps"


class Status(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(LocalCluster(SHOAL, "status", 2, "cri"))

    def setUp(self):
        self.expect_health()
        self.addCleanup(self.expect_health)

    def expect_health(self):
        done = self.cluster.attempt("status", "--wait", f"{PATIENCE_S}s")
        self.assertEqual(done.returncode, 0, done.stdout)

    def expect(self, area, text, node="", code=1):
        """Waits for a finding, and returns the whole status."""

        def read():
            done = self.cluster.attempt("status", "--wait", "0s", "-o", "json")
            return done.returncode, json.loads(done.stdout)

        return until(
            f"the status says '{text}'",
            read,
            every_s=0.5,
            accept=lambda found: (
                found[0] == code
                and any(
                    (each["area"], each["node"]) == (area, node) and text in each["message"]
                    for each in found[1]["verdict"]["findings"]
                )
            ),
        )[1]

    def create(self, collection, name, **fields):
        self.cluster.api.call("POST", collection, {"metadata": {"name": name}, **fields})
        self.addCleanup(self.cluster.api.call, "DELETE", f"{collection}/{name}")

    def pause(self, program):
        """Stops the processes of this program on n2."""
        pids = subprocess.check_output(
            ["ip", "netns", "pids", os.path.basename(self.cluster.network("n2"))], text=True
        )
        named = subprocess.check_output(["pgrep", "-x", program], text=True)
        for pid in set(pids.split()) & set(named.split()):
            os.kill(int(pid), signal.SIGSTOP)
            self.addCleanup(subprocess.run, ["kill", "-CONT", pid], capture_output=True)

    def drop(self, hook, packets):
        """The switch between the nodes drops these packets."""

        def nft(script):
            with inside(self.cluster.network("switch")):
                subprocess.run(["nft", script], check=True)

        nft(
            f"table bridge test {{ chain c {{ type filter hook {hook} priority 0; {packets} drop; "
            f"}}; }}"
        )
        self.addCleanup(nft, "delete table bridge test")

    def test_containerd_hangs(self):
        self.pause("containerd")
        status = self.expect("nodes", "container-runtime", "n2")
        self.assertNotEqual(status["nodes"][1]["health"], "Healthy")

    def test_a_disk_hangs_while_nothing_writes(self):
        disk = self.cluster.folder / "nodes/n2"
        self.assertTrue(disk.is_mount(), "the node needs a disk of its own")
        subprocess.run(["fsfreeze", "--freeze", disk], check=True)
        self.addCleanup(subprocess.run, ["fsfreeze", "--unfreeze", disk], check=True)
        self.expect("nodes", "a write to the disk hangs", "n2")

    def test_haproxy_hangs(self):
        self.pause("haproxy")
        self.expect("ingress", "does not answer", "n2")

    def test_the_name_server_hangs(self):
        self.pause("shoal-dns")
        self.expect("network", "'dns'", "n2")

    def test_an_actor_hangs(self):
        self.create(
            "/apis/shoal.dev/v1alpha1/faults",
            "stop",
            spec={"type": "SuspendActor", "actor": "n2/agent", "duration": "120s"},
        )
        self.expect("nodes", "n2/agent", "n2")

    def test_the_network_drops_the_packets_of_pods(self):
        self.drop("forward", "ip daddr 10.244.0.0/14")
        self.expect("network", "vxlan = true", "n1")
        done = self.cluster.attempt(
            "deploy", "local.test/busybox:1", "--port", 8080, "--", "httpd", "-f", "-p", 8080
        )
        self.assertIn("cannot reach other nodes", done.stderr)
        self.assertEqual(done.returncode, 1)

    def test_clients_do_not_reach_the_api_address(self):
        address = self.cluster.nodes["n1"]["address"].rsplit(".", 1)[0] + ".100"
        self.create(SETTINGS, "shoal-api", data={"address": address})
        self.expect("address", "has it", code=0)
        self.drop("output", f"ip daddr {address}")
        self.expect("address", "does not serve this machine")

    def test_the_certificate_and_the_port_of_a_site(self):
        files = {name: self.cluster.folder / name for name in ("tls.crt", "tls.key")}
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-days",
                "3",
                "-subj",
                "/CN=a.test",
                "-out",
                files["tls.crt"],
                "-keyout",
                files["tls.key"],
            ],
            check=True,
            capture_output=True,
        )
        self.create(
            f"{CORE}/secrets",
            "site",
            type="kubernetes.io/tls",
            data={
                name: base64.b64encode(file.read_bytes()).decode() for name, file in files.items()
            },
        )
        path = {
            "path": "/",
            "pathType": "Prefix",
            "backend": {"service": {"name": "a", "port": {"number": 80}}},
        }
        self.create(
            f"{NETWORKING}/ingresses",
            "site",
            spec={
                "tls": [{"hosts": ["a.test"], "secretName": "site"}],
                "rules": [{"host": "a.test", "http": {"paths": [path]}}],
            },
        )
        self.expect("credentials", "default/site expires in", "n1", code=0)
        self.drop("output", f"ip daddr {self.cluster.nodes['n2']['address']} tcp dport 443")
        self.expect("ingress", "port 443", "n2")

    def test_a_kubeconfig_that_expires_soon(self):
        file = pathlib.Path(self.cluster.folder, "short")
        file.write_text(self.cluster.shoal("kubeconfig", "--ttl", "2h"))
        done = subprocess.run(
            [SHOAL, "status", "--kubeconfig", file],
            env=self.cluster.environment,
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertRegex(done.stdout, "credentials +warning +Your kubeconfig expires in")


if __name__ == "__main__":
    SHOAL = os.path.abspath(sys.argv.pop(1))
    unittest.main(warnings="ignore")
