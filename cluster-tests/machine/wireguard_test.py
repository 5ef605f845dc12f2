"""Runs a test of process/encryption_test.py in the virtual machine, whose kernel has WireGuard."""

import tempfile
import unittest

from guest import Guest
from harness.programs import ROOT
from systems import output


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
        # The other tests need five nodes, which overload an emulated processor.
        guest.run("cd process; python3 -B encryption_test.py /usr/bin/shoal Switch", timeout=1800)
