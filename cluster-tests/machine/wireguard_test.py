"""Runs tests of process/encryption_test.py in the virtual machine, whose kernel has WireGuard."""

import tempfile
import unittest

from guest import Guest
from harness.programs import ROOT
from systems import output

TESTS = [
    "Switch",
    "Encrypted.test_all_ways_work_and_the_wire_shows_nothing",
    "Encrypted.test_nobody_can_send_from_the_addresses_of_another_node",
    "Encrypted.test_without_its_device_a_node_sends_nothing",
]


class KernelModule(unittest.TestCase):
    def test_the_module_does_what_wireguard_go_does(self):
        guest = Guest()
        with tempfile.NamedTemporaryFile() as archive:
            output("tar", "-cf", archive.name, "-C", ROOT / "cluster-tests", "harness", "process")
            guest.copy(archive.name, "tests.tar")
        # Without the program, the tests can only pass with the module.
        program = guest.run("command -v wireguard-go")
        guest.run(f"systemctl stop shoal; mv {program} hidden; tar -xf tests.tar")
        self.addCleanup(guest.run, f"mv hidden {program}")
        run = f"cd process; python3 -B encryption_test.py /usr/bin/shoal {' '.join(TESTS)}"
        guest.run(run, timeout=3600)
