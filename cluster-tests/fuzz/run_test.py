"""Runs all parsers on their seeds, and tests the script `run` with an engine that only prints.

The argument is the folder that contains fuzz-seeds."""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

from catalog import FUZZERS

HERE = pathlib.Path(__file__).resolve().parent
SEEDS = pathlib.Path(sys.argv.pop(1)).resolve() / "fuzz-seeds"
FINDS_CANARY = (
    'case "$*" in *-seed=1*) echo "heap-buffer-overflow, signed integer overflow"\n'
    'echo "Test unit written to ./crash-0"; exit 1;; esac\n'
)
PROGRESS = "printf '#512\\tDONE   ft: 40 corp: 7/90b lim: 4096\\n'\n"


class Fuzzers(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "fuzz-seeds").symlink_to(SEEDS)

    def run_script(self, engine, *arguments):
        (self.folder / "fuzz-engine").write_text("#!/bin/sh\n" + engine)
        (self.folder / "fuzz-engine").chmod(0o755)
        done = subprocess.run(
            [HERE / "run", "--json", "--programs", self.folder, "--cache", self.folder, *arguments],
            capture_output=True,
            text=True,
            check=False,
        )
        return done.returncode, json.loads(done.stdout or "null")

    def test_each_parser_accepts_a_seed_and_belongs_to_a_fuzzer(self):
        subprocess.run([SEEDS, self.folder / "seeds"], cwd=HERE, check=True)
        self.assertEqual(
            {folder.name for folder in (self.folder / "seeds").iterdir()}, set(FUZZERS)
        )

    def test_findings_are_reported_and_recorded(self):
        code, (result,) = self.run_script(FINDS_CANARY + PROGRESS, "dns")
        self.assertEqual((code, result["inputs"], result["finding"]), (0, 512, None))
        crash = f"{self.folder}/dns/findings/crash-1"
        report = (
            f"echo 'a.cpp:1: runtime error: overflow'; echo 'Test unit written to {crash}'; exit 1"
        )
        code, (result,) = self.run_script(FINDS_CANARY + report, "dns")
        self.assertEqual((code, result["error"], result["finding"]), (1, "overflow", crash))
        _, (history,) = self.run_script("", "--list", "dns")
        self.assertEqual(
            (history["findings"], len(history["runs"]), history["clean_seconds"]), (1, 2, 0)
        )

    def run_with_timeout(self, second_try):
        """The engine reports one timeout. `second_try` is its script for that input alone."""
        slow, mark = self.folder / "dns/findings/timeout-1", self.folder / "reported"
        mark.unlink(missing_ok=True)
        engine = (
            f'case "$*" in *timeout-1) {second_try};; esac\n{PROGRESS}[ -e {mark} ] && exit 0\n'
            f"touch {mark} {slow}; echo 'ERROR: libFuzzer: timeout'; "
            f"echo 'Test unit written to {slow}'; exit 70"
        )
        code, (result,) = self.run_script(FINDS_CANARY + engine, "dns", "--input-seconds", "1")
        return code, result["false_timeouts"], result["inputs"], slow.exists()

    def test_fuzzing_continues_after_an_input_that_only_waited(self):
        self.assertEqual(self.run_with_timeout("sleep 1.2; exit 0"), (0, 1, 1024, False))

    def test_a_timeout_is_a_finding_if_the_input_uses_the_cpu_or_fails(self):
        self.assertEqual(self.run_with_timeout("while :; do :; done"), (1, 0, 512, True))
        self.assertEqual(self.run_with_timeout("exit 1"), (1, 0, 512, True))

    def test_cpu_time_does_not_count_an_engine_that_waits(self):
        mark = self.folder / "started"
        engine = (
            f"{PROGRESS}[ -e {mark} ] || exec touch {mark}\n(ulimit -t 2; while :; do :; done); "
            "exit 0"
        )
        code, (result,) = self.run_script(
            FINDS_CANARY + engine, "dns", "--minutes", "0.025", "--cpu-time"
        )
        self.assertEqual((code, result["inputs"]), (0, 1024))

    def test_a_broken_engine_is_not_a_success(self):
        self.assertEqual(self.run_script(PROGRESS, "dns"), (3, None))
        self.assertEqual(self.run_script(FINDS_CANARY + "exit 1", "dns"), (3, None))
        self.assertEqual(self.run_script("", "unknown"), (2, None))


if __name__ == "__main__":
    unittest.main()
