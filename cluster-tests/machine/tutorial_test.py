"""Runs the commands of docs/tutorials/platform.md, on a workstation without shoal.

The text before each block of the page says where it runs. The test does what the page asks for in
words, such as cutting the power."""

import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from fleet import Fleet, in_parallel
from harness.programs import ROOT
from harness.s3_server import CREDENTIALS, S3Server
from harness.waiting import until
from machine import GATEWAY, STATE
from systems import output

BLOCK = re.compile(r"On (`a`|the workstation).*?^```\n(.*?)^```$", re.DOTALL | re.MULTILINE)
SERVER = (
    "trap exit TERM; mkdir -p /data; echo welcome > /data/index.html; httpd -f -p 8080 -h /data & "
    "wait"
)
UBUNTU = (
    'PRETTY_NAME="Ubuntu 24.04 LTS"\nNAME=Ubuntu\nID=ubuntu\nID_LIKE=debian\nVERSION_ID="24.04"\n'
    "VERSION_CODENAME=noble"
)
PATIENCE_S = 300


class Tutorial(unittest.TestCase):
    def setUp(self):
        self.fleet = Fleet()
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.bucket = S3Server(self.folder, GATEWAY)
        self.addCleanup(self.bucket.stop)
        self.blocks = self.read_page()
        shutil.copy(self.fleet.package, self.folder)
        shutil.copy(self.fleet.busybox_archive("app:1.0", SERVER), self.folder / "app.tar")
        shutil.copy(STATE / "usr/bin/kubectl", self.folder)
        (self.folder / "exports").touch()
        (self.folder / "known_hosts").touch()
        self.environment = os.environ | {
            "PATH": f"{self.folder}:/usr/bin:/bin",
            "SSH_AUTH_SOCK": f"{self.folder}/agent",
        }
        agent = self.enterContext(
            subprocess.Popen(
                ["ssh-agent", "-D", "-a", self.folder / "agent"], stdout=subprocess.DEVNULL
            )
        )
        self.addCleanup(agent.kill)
        until("the ssh agent", (self.folder / "agent").exists)
        output(
            "ssh-add", *(each.image / "key" for each in self.fleet.machines), env=self.environment
        )

    def read_page(self):
        page = (ROOT / "docs/tutorials/platform.md").read_text()
        names = [each.name for each in self.fleet.machines]
        ours = {
            "10.0.0.100": Fleet.API_ADDRESS,
            "https://s3.example.com": self.bucket.endpoint,
            "shoal_amd64.deb": self.fleet.package.name,
            "ssh-keygen": "ssh-keygen -f known_hosts",
            "admin@a admin@b admin@c": " ".join(f"admin@{name}" for name in names),
            "in a b c": "in " + " ".join(names),
            **{f"{name}=...": f"{name}={value}" for name, value in CREDENTIALS.items()},
        }
        for example, value in ours.items():
            page = page.replace(example, value)
        blocks = BLOCK.findall(page)
        self.assertEqual(2 * len(blocks), page.count("```"), "each block must say where it runs")
        return blocks

    def install_systems(self):
        def prepare(machine):
            machine.copy(STATE / "ssh/ssh_known_hosts", "/etc/ssh/ssh_known_hosts")
            machine.run("cp -r .ssh ~admin; chown -R admin ~admin; : > /etc/apt/sources.list")

        self.fleet.wipe()
        in_parallel(prepare, self.fleet.machines)
        self.fleet.machines[1].run(
            f"echo '{UBUNTU}' > /etc/os-release"
        )  # nothing may depend on the name

    def on_workstation(self, script):
        return output(
            "bash",
            "-eo",
            "pipefail",
            "-c",
            f". ./exports\n{script}\nexport -p > exports",
            cwd=self.folder,
            env=self.environment,
            timeout=1200,
        )

    def next_block(self, part):
        """Returns the next block as a script for the workstation. It must contain `part`."""
        place, script = self.blocks.pop(0)
        self.assertIn(part, script)
        print(f"\n  {time.strftime('%T')} {part} ", end="", file=sys.stderr, flush=True)
        return (
            shlex.join(["ssh", "-A", "admin@a", "set -e\n" + script]) if place == "`a`" else script
        )

    def follow(self, part):
        return self.on_workstation(self.next_block(part))

    def repeat(self, script, pattern):
        until(
            f"{pattern} from {script}",
            lambda: self.on_workstation(script),
            re.compile(pattern).search,
            PATIENCE_S,
            every_s=1,
        )

    def machine_in(self, table):
        return next(
            each for each in self.fleet.machines if re.search(rf"Running .* {each.name} ", table)
        )

    def create_and_deploy(self):
        self.install_systems()
        self.follow("scp")
        self.follow("shoal create")
        self.assertEqual(self.follow("get nodes").count(" Ready "), len(self.fleet.machines))
        self.follow("shoal deploy")
        self.follow("kubectl scale")
        self.assertEqual(self.follow("curl"), "welcome")

    def switch_a_server_off(self):
        once = self.next_block("while sleep 0.5").replace("while sleep 0.5", "for _ in once")
        self.repeat(once, "200 app +3/3")
        lost = self.machine_in(self.on_workstation("kubectl get pods -o wide"))
        lost.power_off()
        self.repeat(f"kubectl get node {lost.name}", "NotReady")
        self.repeat(once, "200 app +3/3")
        lost.power_on()
        self.repeat(f"kubectl get node {lost.name}", " Ready ")

    def keep_data(self):
        self.follow("storage enable")
        writer = self.machine_in(self.follow("echo hello"))
        writer.power_off()
        self.repeat(self.next_block("cat /data/note"), "hello")
        writer.power_on()
        self.repeat(self.next_block("storage status"), "Healthy")

    def lose_all_servers(self):
        self.bucket.start()
        self.follow("volume backup")
        self.install_systems()
        self.follow("scp")
        self.follow("backup restore")
        self.assertRegex(self.follow("cat /data/note"), "hello$")

    def upgrade_and_clean_up(self):
        shutil.move(self.fleet.repackage("99"), self.folder / self.fleet.package.name)
        self.follow("scp")
        self.follow("upgrade apply")
        self.assertEqual(
            self.on_workstation("curl -m 60 --cacert ingress-ca.crt https://app.example.com/note"),
            "hello",
        )
        self.follow("shoal reset")
        for machine in self.fleet.machines:
            self.assertEqual(machine.run("dpkg-query -Wf '${Version}' shoal"), "99")
            self.assertEqual(
                machine.run("pgrep -l 'shoald|ceph-mon|ceph-osd|httpd|haproxy' || true"), ""
            )

    def test_the_page(self):
        self.create_and_deploy()
        self.switch_a_server_off()
        self.keep_data()
        self.lose_all_servers()
        self.upgrade_and_clean_up()
        self.assertEqual(self.blocks, [])
