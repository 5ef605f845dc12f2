"""`shoal create` on a machine that lacks the dependencies of the package, so that apt has to fetch
them."""

import functools
import http.server
import threading
import unittest

from fleet import Fleet
from machine import GATEWAY, PACKAGES
from systems import dependencies_of, output

INSTALLED_BY_DEBIAN = {"iproute2"}


class Mirror(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class MissingDependencies(unittest.TestCase):
    def start_mirror(self, folder):
        """Serves Debian's packages from the workstation. Returns the URL."""
        output("sh", "-ec", "dpkg-scanpackages . > Packages", cwd=folder)
        server = http.server.ThreadingHTTPServer(
            (GATEWAY, 0), functools.partial(Mirror, directory=folder)
        )
        self.addCleanup(server.server_close)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return f"http://{GATEWAY}:{server.server_port}"

    def test_apt_updates_its_lists_and_fetches_them(self):
        fleet = Fleet()
        fleet.wipe()
        self.addCleanup(fleet.discard)
        machine = fleet.machines[0]
        needed = "\n".join(each.split()[0] for each in dependencies_of(fleet.package))
        machine.run(f"""export DEBIAN_FRONTEND=noninteractive
            apt-mark showmanual | grep -Fx "{needed}" | xargs -r apt-mark auto
            apt-mark manual {" ".join(PACKAGES | INSTALLED_BY_DEBIAN)}
            apt-get autoremove --purge -y -o APT::AutoRemove::RecommendsImportant=0 \
                -o APT::AutoRemove::SuggestsImportant=0
            rm -rf /etc/apt/sources.list.d/* /var/lib/apt/lists/*
            echo 'deb [trusted=yes] {self.start_mirror(machine.image / "mirror")} ./' > \
                /etc/apt/sources.list""")
        programs = "for name in containerd haproxy nft ceph-osd; do command -v $name || true; done"
        self.assertEqual(machine.run(programs), "")
        fleet.create()
        fleet.wait_ready()
        self.assertEqual(len(machine.run(programs).splitlines()), 3)
        fleet.create("--storage")
        self.assertIn("ceph-osd", machine.run(programs))
