"""A cluster without shoal on the workstation: install.sh, and `shoal create` and `shoal upgrade
apply` on a node."""

import functools
import http.server
import json
import shutil
import tempfile
import threading
import unittest
from pathlib import Path

from fleet import Fleet
from harness.programs import ROOT
from machine import GATEWAY
from systems import output

VERSION = "dpkg-query -W -f '${Version}' shoal"
INSTALL_SYMBOLS = f"""mkdir -p symbols/DEBIAN; version=$({VERSION})
    printf '%s\\n' 'Package: shoal-dbgsym' "Version: $version" "Depends: shoal (= $version)" \
        'Architecture: all' \\
      'Maintainer: m' 'Description: d' > symbols/DEBIAN/control
    dpkg-deb --build symbols; dpkg --install symbols.deb"""
# The names, types, modes and link targets of the package's files, without its documentation.
FILES = (
    "dpkg-query -L shoal | grep -v -e /share/doc/ -e /share/man/ | sort | "
    "xargs -d '\\n' stat -c '%A %N'"
)


class Releases(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class FromANode(unittest.TestCase):
    def setUp(self):
        self.fleet = Fleet()
        self.fleet.wipe()
        self.addCleanup(self.fleet.discard)
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.release, self.key = folder / "release", folder / "key"
        self.release.mkdir()
        output("openssl", "genpkey", "-algorithm", "ed25519", "-out", self.key)
        server = self.enterContext(
            http.server.ThreadingHTTPServer(
                (GATEWAY, 0), functools.partial(Releases, directory=self.release)
            )
        )
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        self.url = f"http://{GATEWAY}:{server.server_port}"

    def publish(self, package):
        shutil.copy(package, self.release / self.fleet.package.name)
        output(ROOT / "tools/packaging/sign-release", self.release, self.url, self.key)

    def as_admin(self, script):
        """Runs the script on the machine a, with a terminal and a forwarded agent."""
        keys = " ".join(f"{each.image}/key" for each in self.fleet.machines)
        return output(
            "ssh-agent", "sh", "-ec", f'ssh-add -q {keys}; ssh -Att admin@a "$0" >&2', script
        )

    def test_install_create_join_upgrade_and_go_back(self):
        a, b, c = machines = self.fleet.machines[:3]
        for each in machines:
            each.run(
                "cp -rT .ssh ~admin/.ssh; chown -R admin ~admin/.ssh; rm -f /etc/apt/sources.list"
            )
        # a is minimized, and cannot log in to itself, because it does not know its own host key.
        a.run(f"""printf 'path-exclude=/usr/share/%s/*\\n' doc man > /etc/dpkg/dpkg.cfg.d/excludes
            echo 'BatchMode yes' > ~admin/.ssh/config
            ssh-keyscan {b.address} {c.address} > ~admin/.ssh/known_hosts""")
        self.publish(self.fleet.package)
        download = f"curl -fsS {self.url}/install.sh"
        self.as_admin(f"{download} | sudo sh")
        with self.assertRaisesRegex(OSError, "ssh -A"):
            self.as_admin(f"unset SSH_AUTH_SOCK; shoal create admin@a admin@{b.address}")
        self.as_admin(f"shoal create admin@localhost admin@{b.address}")

        join = json.loads(a.run("shoal init -o json"))["command"].removeprefix("shoal ")
        for _ in range(2):
            self.assertIn("the node c is ready", c.run(f"{download} | sh -s {join}"))
        self.assertEqual(b.run(FILES), c.run(FILES))  # b has the package that a has rebuilt
        self.fleet.kubeconfig.parent.mkdir(exist_ok=True)
        self.fleet.kubeconfig.write_text(output("ssh", "admin@a", "sudo shoal kubeconfig"))
        self.assertIn(
            f"shoal.dev/ssh: admin@{a.address}",
            self.fleet.kubectl("get", "node", "a", "-o", "yaml"),
        )

        first = a.run(VERSION)
        b.run(INSTALL_SYMBOLS)
        self.publish(self.fleet.repackage("99"))
        self.assertIn("shoal upgrade apply", c.attempt(f"{download} | sh").stderr)
        self.as_admin(f"{download} | sh -s download && shoal upgrade apply shoal_*.deb")
        self.assertEqual([each.run(VERSION) for each in machines], ["99"] * 3)
        self.as_admin("shoal upgrade apply /var/cache/shoal/shoal-previous.deb admin@a")
        self.assertEqual([each.run(VERSION) for each in machines], [first] * 3)
        self.assertEqual(c.run("dpkg --verify shoal"), "")
