"""A cluster with amd64 and arm64 machines. Needs `--nodes 3 --debian 12,12,12:arm64`."""

import json
import subprocess
import unittest

from fleet import Fleet
from harness.archives import Image, busybox_layer, write_archive
from harness.waiting import until
from machine import STATE
from systems import output

SERVER = ["sh", "-c", "trap exit TERM; busybox uname -m > /index.html; httpd -f -p 8080 & wait"]


def image_from(machine, architecture):
    busybox = subprocess.check_output(
        machine.command("cat", "/bin/busybox"), stdin=subprocess.DEVNULL
    )
    return Image(
        busybox_layer() | {"bin/busybox": busybox}, command=SERVER, architecture=architecture
    )


class Architectures(unittest.TestCase):
    def deploy(self, name, image, *others):
        """Returns the nodes of its pods."""
        archive = write_archive(STATE / "app.tar", image.oci_files(f"{name}:1", *others))
        self.fleet.shoal(
            "deploy", archive, "--host", f"{name}.example.com", "--port", 8080, "--replicas", 3
        )
        pods = json.loads(self.fleet.kubectl("get", "pods", "-o", "json"))["items"]
        return {pod["spec"]["nodeName"] for pod in pods if pod["metadata"]["name"].startswith(name)}

    def assert_each_ingress_serves(self, **answers):
        for machine in self.fleet.machines:
            for name, answer in answers.items():
                curl = [
                    "curl",
                    "-fsSkm30",
                    "--connect-to",
                    f"::{machine.address}:",
                    f"https://{name}.example.com",
                ]
                until(
                    f"{answer} from {name} through {machine.name}",
                    lambda: output(*curl),
                    answer.__eq__,
                    every_s=0.5,
                )

    def test_create_deploy_and_upgrade(self):
        fleet = self.fleet = Fleet()
        fleet.wipe()
        self.assertEqual(
            [each.run("uname -m") for each in fleet.machines],
            ["x86_64", "x86_64", "aarch64"],
            __doc__,
        )
        a, _, c = fleet.machines
        refused = fleet.try_shoal("create", a.destination, c.destination, "--package", a.package())
        self.assertIn("needs a package for arm64", refused.stderr)
        self.assertNotEqual(a.attempt("command -v shoal").returncode, 0)
        fleet.create(
            "--set", "election-timeout-ms=5000", timeout=1800
        )  # the emulated machine is slow
        fleet.wait_ready()

        amd64, arm64 = image_from(a, "amd64"), image_from(c, "arm64")
        self.assertEqual(self.deploy("both", amd64, arm64), {"a", "b", "c"})
        self.assertEqual(self.deploy("arm", arm64), {"c"})
        self.assertEqual(self.deploy("amd", amd64), {"a", "b"})
        self.assert_each_ingress_serves(arm="aarch64", amd="x86_64")

        packages = [fleet.repackage("99", original=each.package()) for each in (a, c)]
        refused = fleet.try_shoal("upgrade", "apply", packages[0])
        self.assertIn("arm64", refused.stderr)
        self.assertNotIn("99", self.versions())
        fleet.shoal("upgrade", "apply", *packages, "--timeout", "10m", timeout=1800)
        self.assertEqual(self.versions(), {"99"})
        self.assert_each_ingress_serves(arm="aarch64", amd="x86_64")

    def versions(self):
        return {each.run("dpkg-query -Wf '${Version}' shoal") for each in self.fleet.machines}
