"""`shoal deploy` and `shoal push` on machines with Debian's containerd and without a registry."""

import json
import os
import tempfile
import unittest
from base64 import b64decode
from pathlib import Path

from fleet import ClusterTest
from harness.archives import Image, busybox_layer, write_archive
from harness.waiting import until
from systems import output

SERVE = ["httpd", "-f", "-p", "8080", "-h", "/www"]
HOST = "images.example.com"  # has no DNS record
URL = f"https://{HOST}/"


class Images(ClusterTest):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        self.namespace = f"images-{os.urandom(3).hex()}"
        self.fleet.kubectl("create", "namespace", self.namespace)
        self.addCleanup(self.fleet.kubectl, "delete", "namespace", self.namespace)

    def kubectl(self, *words):
        return self.fleet.kubectl("-n", self.namespace, *words)

    def archive(self, text, command=SERVE):
        image = Image(busybox_layer(), {"www/index.html": text}, command=command)
        return write_archive(f"{self.folder}/app.tar.gz", image.docker_files("app:latest"), "gz")

    def page(self):
        authority = self.fleet.kubectl(
            "-n",
            "kube-system",
            "get",
            "secret",
            "shoal-ingress-ca",
            "-o",
            r"jsonpath={.data.tls\.crt}",
        )
        Path(self.folder, "ca.crt").write_bytes(b64decode(authority))
        return output(
            "curl",
            "-fsS",
            "--cacert",
            f"{self.folder}/ca.crt",
            "--resolve",
            f"{HOST}:443:{self.fleet.API_ADDRESS}",
            URL,
        )

    def output_on(self, machine):
        overrides = json.dumps({"spec": {"nodeName": machine.name}})
        self.kubectl(
            "run",
            machine.name,
            "--image",
            "app",
            "--restart",
            "Never",
            "--overrides",
            overrides,
            "--",
            "cat",
            "/www/index.html",
        )
        self.kubectl(
            "wait",
            f"pod/{machine.name}",
            "--for",
            "jsonpath={.status.phase}=Succeeded",
            "--timeout",
            "120s",
        )
        return self.kubectl("logs", machine.name)

    def test_deploy_update_fail_and_undo(self):
        deploy = ["deploy", "-n", self.namespace, "--host", HOST, "--port", 8080]
        self.assertIn("kind: Ingress", self.fleet.shoal(*deploy, self.archive("one"), "--dry-run"))
        self.assertEqual("", self.kubectl("get", "deployments,pushedimages", "-o", "name").strip())
        for text in ("one", "two"):
            self.assertEqual(URL, self.fleet.shoal(*deploy, self.archive(text)).strip())
            self.assertEqual(text, self.page())
        failed = self.fleet.try_shoal(*deploy, self.archive("three", ["sh", "-c", "exit 3"]))
        self.assertEqual(1, failed.returncode)
        self.assertIn("exit code 3", failed.stderr)
        self.assertEqual("two", self.page())
        self.kubectl("rollout", "undo", "deployment/app", "--to-revision", 1)
        until("the first version", self.page, "one".__eq__)

    def test_an_image_survives_a_machine_and_reaches_a_new_one(self):
        self.fleet.shoal("push", self.archive("kept"), "-n", self.namespace)
        self.fleet.add_spare()
        self.addCleanup(self.fleet.spare.discard)
        self.addCleanup(self.fleet.shoal, "node", "remove", self.fleet.spare.name, "--force")
        first = self.fleet.machines[0]
        self.addCleanup(first.power_on)
        first.power_off()
        self.assertEqual("kept", self.output_on(self.fleet.spare).strip())

    def test_versions_that_nothing_uses_leave_the_disks(self):
        for text in ("old", "new"):
            self.fleet.shoal("push", self.archive(text), "-n", self.namespace)
        until(
            "one version",
            lambda: self.kubectl("get", "pushedimages", "-o", "name").split(),
            lambda names: len(names) == 1,
            timeout_s=180,
            every_s=1,
        )
        self.assertEqual("new", self.output_on(self.fleet.machines[1]).strip())
        self.kubectl("delete", "pushedimages", "--all")
        folder = "/var/lib/shoal/images/" + self.kubectl(
            "get", "namespace", self.namespace, "-o", "jsonpath={.metadata.uid}"
        )
        for machine in self.fleet.machines:
            until(
                f"no blobs on {machine.name}",
                lambda: machine.attempt(f"test -e {folder}").returncode,
                every_s=1,
            )


if __name__ == "__main__":
    unittest.main()
