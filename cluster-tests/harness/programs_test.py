"""A script that starts programs of this repository must fail and name the program if one is
missing."""

import os
import subprocess
import sys
import tempfile
import unittest

from privileges import needs_root

TESTS = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
SCRIPTS = {
    "process/outage": (["--fault", "kill-node"], "outage-writer"),
    "addons/run": ([], "shoal"),
    "bench/api": ([], "shoal"),
    "bench/idle": ([], "shoal"),
    "bench/isolation": ([], "shoal"),
    "bench/pods": ([], "shoal"),
    "bench/store": ([], "shoal-store-load"),
    "clients/replay": ([], "shoald"),
}


@needs_root("runs process/outage")
class Programs(unittest.TestCase):
    def test_a_script_exits_and_names_the_missing_program(self):
        for script, (words, program) in SCRIPTS.items():
            with self.subTest(script), tempfile.TemporaryDirectory() as empty:
                ended = subprocess.run(
                    [
                        sys.executable,
                        "-B",
                        os.path.join(TESTS, script),
                        *words,
                        "--programs",
                        empty,
                    ],
                    check=False,
                    capture_output=True,
                    text=True,
                )
                self.assertEqual(ended.returncode, 1, ended.stderr)
                self.assertIn(program, ended.stderr)
                self.assertIn(f" not found in {empty}", ended.stderr)


if __name__ == "__main__":
    unittest.main()
