"""Tests the runner with fake judges in a repository of its own, and the real table and page."""

import hashlib
import json
import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import time
import unittest

from judges import CTEST, GATE, JUDGES, ROOT
from page import PAGE, render_page
from results import FOLDER, git, read_result

HERE = pathlib.Path(__file__).resolve().parent
PATIENCE_S = 120
DRIVER = """
import json, pathlib, sys
import judges, runner
judges.BUILD_MINUTES_MAX = 0
table = [judges.Judge(name, minutes, "a fake", command, r"[1-9] tests", "sh {}", \
    name.startswith("gate"))
         for name, minutes, command in json.loads(sys.argv.pop(1))]
sys.exit(runner.main(pathlib.Path(sys.argv.pop(1)), table))
"""
GOOD = "echo $OUT >> build/runs; echo 3 tests"
# Starts a daemon, which is neither its child nor in its process group.
DAEMON = (
    "setsid --fork sh -c 'echo $$ > build/new; mv build/new build/daemon; exec sleep 999'; "
    "until [ -e build/daemon ]; do sleep 0.01; done"
)


class Repository(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.table, self.minutes = {"a-one": GOOD, "a-two": GOOD, "b": GOOD}, 10
        self.git("init", "-q")
        self.commit(".gitignore", "/build/\n")
        self.commit("code.cpp")

    def git(self, *words):
        subprocess.run(
            ["git", "-C", self.root, "-c", "user.name=a", "-c", "user.email=a@example.com", *words],
            check=True,
        )

    def commit(self, path, text="text"):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)
        self.git("add", "--all")
        self.git("commit", "-qm", "Change")

    def start(self, *words):
        table = json.dumps([(name, self.minutes, command) for name, command in self.table.items()])
        process = self.enterContext(
            subprocess.Popen(
                [sys.executable, "-B", "-c", DRIVER, table, self.root, *words],
                cwd=HERE,
                text=True,
                env={**os.environ, "REWRITE": "1", "SHOAL_BUILD_DIR": "other"},
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
            )
        )
        self.addCleanup(process.terminate)
        return process

    def check(self, code, *words):
        process = self.start(*words)
        output, errors = process.communicate(timeout=PATIENCE_S)
        self.assertEqual(process.returncode, code, errors)
        self.assertNotIn("Traceback", errors)
        return output + errors

    def assert_states(self, *states):
        report = json.loads(self.check(0 if set(states) == {"passed"} else 1, "--json"))
        self.assertEqual(tuple(judge["state"] for judge in report["judges"]), states)

    def runs(self):
        return [pathlib.Path(line).name for line in (self.root / "build/runs").read_text().split()]

    def daemon(self):
        file, deadline = self.root / "build/daemon", time.monotonic() + PATIENCE_S
        while not file.exists():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.01)
        return pathlib.Path("/proc", file.read_text().strip())


class FakeJudges(Repository):
    def test_a_run_continues_with_what_has_not_passed(self):
        self.check(0, "a")
        self.assert_states("passed", "passed", "missing")
        self.assertRegex(self.check(1, "--list"), r"\nb +missing")
        self.check(0)
        self.check(0, "--again", "a-two")
        self.assertEqual(self.runs(), ["a-one", "a-two", "b", "a-two"])

    def test_an_unknown_name_shows_the_choices(self):
        self.assertIn("choose from a, b", self.check(2, "c"))
        self.assertIn("choose from a-one, a-two", self.check(2, "a-three"))

    def test_a_judge_needs_both_its_exit_code_and_its_proof(self):
        self.table.update({"a-one": "echo 3 tests; false | cat", "a-two": "echo 0 tests"})
        self.check(1)
        self.assert_states("failed", "failed", "passed")
        self.assertEqual((self.root / "build/release-check/a-two/log").read_text(), "0 tests\n")
        self.assertIn("1 passed, 2 failed, and 0 did not run", (self.root / PAGE).read_text())
        self.table["a-one"] = GOOD
        self.check(0, "a-one")
        self.assertIn(
            "passed: 3 tests (earlier failures on this code: 1)", (self.root / PAGE).read_text()
        )

    def test_variables_of_the_user_do_not_change_a_judge(self):
        self.table = {"a": 'test -z "${REWRITE:-}${SHOAL_BUILD_DIR:-}"; echo 1 tests'}
        self.check(0)

    def test_a_result_outlasts_changes_of_code_and_shows_its_age(self):
        self.check(0)
        self.commit("one.cpp")
        self.commit("two.cpp")
        self.check(0, "--again", "b")
        self.assert_states("passed", "passed", "passed")
        self.assertRegex((self.root / PAGE).read_text(), r"`a-two`.* \| 2 \| .*\n.*`b`.* \| 0 \| ")

    def test_a_failure_keeps_the_names_of_the_tests_and_the_end_of_the_log(self):
        self.table = {
            "a": r"echo '[  FAILED  ] Raft.votes (3 ms)'; seq 99; "
            r"printf '\t 12 - raft_test (Failed)\n%s/x\n' $PWD; exit 8",
            "b": "echo 'no | space'; exit 3",
        }
        self.check(1)
        result = read_result(self.root, "a")
        self.assertEqual(
            (result.failed_tests, result.log_end[-3::2]), (["Raft.votes", "raft_test"], ["99", "x"])
        )
        self.assertRegex(
            (self.root / PAGE).read_text(),
            r": Raft.votes, raft_test \|.*\n.*exit code 3: no / space",
        )

    def test_new_inputs_do_not_hide_one_that_has_failed(self):
        self.commit("cluster-tests/sim", 'echo "again: cluster-tests/sim $1"; [ "$1" != 7 ]')
        for seed in 7, 8:
            self.table = {"a": f"sh cluster-tests/sim {seed}; echo 1 tests"}
            self.check(1)
            self.assertIn("repeat with `cluster-tests/sim 7`", (self.root / PAGE).read_text())
        self.commit("cluster-tests/sim", "true")
        self.check(0)
        self.assertEqual(
            [(each["command"], each["open"]) for each in read_result(self.root, "a").failed_inputs],
            [("cluster-tests/sim 7", False)],
        )

    def test_uncommitted_code_has_no_results(self):
        self.check(0, "b")
        (self.root / "new.cpp").touch()
        self.assertIn("new.cpp", self.check(3))
        self.assert_states("missing", "missing", "passed")

    def test_a_change_during_the_run_discards_the_result_even_if_it_is_undone(self):
        os.utime(self.root / "code.cpp", (1, 1))
        self.table = {"a": "printf other > code.cpp; printf text > code.cpp; echo 1 tests"}
        self.assertIn("code.cpp changed during the run", self.check(3))
        self.assert_states("missing")

    def test_a_damaged_result_is_missing(self):
        self.check(0)
        good = (self.root / FOLDER / "b.json").read_text()
        for name, text in (
            ("a-one", good[:40]),
            ("a-two", "[]"),
            ("b", good.replace("true", '"no"')),
        ):
            (self.root / FOLDER / f"{name}.json").write_text(text)
        self.assert_states("missing", "missing", "missing")

    def test_an_interrupt_lets_the_judge_clean_up_and_ends_all_its_processes(self):
        self.table["a-two"] = (
            f"trap 'touch build/cleaned; exit 0' INT; echo 1 tests; {DAEMON}; while :; "
            "do sleep 0.01; done"
        )
        for number in signal.SIGINT, signal.SIGTERM:
            process = self.start()
            daemon = self.daemon()
            self.assertIn("another run is active", self.check(3))
            process.send_signal(number)
            self.assertEqual(process.wait(PATIENCE_S), 130)
            self.assertFalse(daemon.exists())
            self.assert_states("passed", "missing", "missing")
            (self.root / "build/cleaned").unlink()
            (self.root / "build/daemon").unlink()

    def test_an_interrupt_ends_a_judge_whose_current_command_succeeds(self):
        command = f"trap 'exit 0' INT; {DAEMON}; while :; do sleep 0.01; done"
        self.table = {"a": f"sh -c {shlex.quote(command)}; touch build/continued"}
        process = self.start()
        self.daemon()
        process.terminate()
        self.assertEqual(process.wait(PATIENCE_S), 130)
        self.assertFalse((self.root / "build/continued").exists())

    def test_a_judge_leaves_no_daemon_behind(self):
        self.table = {"a": f"{DAEMON}; echo 1 tests"}
        self.check(0)
        self.assertFalse(self.daemon().exists())

    def test_a_judge_that_hangs_fails(self):
        self.table, self.minutes = {"a": "echo 1 tests; while :; do sleep 0.01; done"}, 0.001
        self.assertIn("no end within", self.check(1))
        self.assert_states("failed")


class Gate(Repository):
    def setUp(self):
        super().setUp()
        self.table = {
            "gate-one": 'echo $OUT >> build/runs; sh "$PROGRAMS/shoal"',
            "gate-two": 'sh "$PROGRAMS/shoal"',
            "a": "false",
        }
        self.file = self.root / "build/shoal.deb"
        self.pack("echo 1 tests")

    def pack(self, script, name="shoal", suffix=""):
        self.packed = git(self.root, "rev-parse", "HEAD")[:12]
        control = (
            f"Package: {name}\nVersion: 1+0.g{self.packed}{suffix}\nArchitecture: all\n"
            "Maintainer: a\nDescription: a\n"
        )
        folder = self.root / "build/files"
        for path, text in ("DEBIAN/control", control), ("usr/bin/shoal", script):
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_text(text)
        subprocess.run(
            ["dpkg-deb", "--nocheck", "--build", folder, self.file], check=True, capture_output=True
        )

    def gate(self, code, *words):
        return self.check(code, "--gate", self.file, *words)

    def assert_verdict(self, verdict):
        page = (self.root / PAGE).read_text()
        self.assertRegex(
            page, rf"^# Assurance\n\n\*\*The gate {verdict} on the commit {self.packed}"
        )

    def test_it_continues_after_a_change_of_tests_and_records_the_checksum(self):
        self.gate(0, "gate-one")
        self.assert_verdict("has not passed")
        self.commit("code_test.cpp")
        self.commit("README.md")
        self.gate(0)
        self.assert_verdict("has passed")
        self.assertEqual(self.runs(), ["gate-one"])
        self.assertIn(
            hashlib.sha256(self.file.read_bytes()).hexdigest(), (self.root / PAGE).read_text()
        )

    def test_results_do_not_count_for_other_bytes_of_the_same_commit(self):
        self.gate(0)
        self.pack("echo 2 tests")
        self.assertIn("0 passed, 0 failed, 2 missing", self.gate(1, "--list"))
        self.assertIn("2 tests", self.gate(0, "gate-two"))
        self.assert_verdict("has not passed")

    def test_a_package_that_changes_during_the_run_gets_no_result(self):
        self.pack('echo >> "$PACKAGE"; echo 1 tests')
        self.assertIn("shoal.deb changed during the run", self.gate(3))
        self.assertIsNone(read_result(self.root, "gate-one"))

    def test_only_a_package_of_this_code_is_judged(self):
        self.commit("tools/dev/tsan_suppressions")
        self.commit("tools/operations/ui/tests/server.py")
        self.gate(0)
        self.commit("sdk/template/README.md")
        self.assertIn("differs from HEAD in sdk/template/README.md", self.gate(2))
        self.pack("", suffix=".modified.1")
        self.assertIn("commit your changes", self.gate(2))
        self.pack("", name="shoal-dev")
        self.assertIn("is not the package shoal", self.gate(2))
        self.assertIn("is not the package shoal", self.check(2, "--gate", ""))
        self.assertIn("add --gate", self.check(2, "gate-one"))

    def test_no_package_is_built_that_would_be_refused(self):
        self.table["a"] = self.table["gate-two"]
        self.commit("README.md")
        (self.root / "README.md").write_text("other")
        self.assertIn("commit README.md, or name a file", self.check(3))

    def test_the_age_of_a_scheduled_result_is_that_of_its_package(self):
        self.table["a"] = self.table["gate-two"]
        self.commit("other.cpp")
        self.assertRegex(self.check(0, "--package", self.file), rf"passed +{self.packed[:8]} +1 ")


class RealJudges(unittest.TestCase):
    def test_the_page_shows_the_results(self):
        page = (ROOT / PAGE).read_text()
        head, commits = re.search(r"at the commit (\w+), number (\d+)", page).groups()
        self.assertEqual(
            page, render_page(ROOT, JUDGES, head, int(commits)), "run tools/release-check --page"
        )

    def test_the_gate_tests_the_package_within_five_hours_in_parts_of_one(self):
        self.assertTrue(all(judge.tests_package and judge.minutes <= 60 for judge in GATE))
        self.assertLessEqual(sum(judge.minutes for judge in GATE), 300)

    def test_the_gate_has_each_test_of_three_machines(self):
        words = {word for judge in GATE for word in judge.command.split()}
        self.assertLessEqual(
            {path.stem for path in ROOT.glob("cluster-tests/machine/fleet_*_test.py")}, words
        )

    def test_each_result_belongs_to_one_judge(self):
        names = {judge.name for judge in JUDGES}
        self.assertEqual(len(names), len(JUDGES))
        self.assertLessEqual({path.stem for path in (ROOT / FOLDER).glob("*.json")}, names)

    def test_the_proof_of_tests_matches_what_the_installed_ctest_prints(self):
        for command, is_proof in (("true", True), ("false", False)):
            with tempfile.TemporaryDirectory() as folder:
                pathlib.Path(folder, "CTestTestfile.cmake").write_text(f"add_test(one {command})\n")
                ended = subprocess.run(
                    ["ctest"], cwd=folder, capture_output=True, text=True, check=False
                )
            self.assertEqual(bool(re.search(CTEST, ended.stdout, re.MULTILINE)), is_proof)

    def test_the_scripts_exist(self):
        for judge in JUDGES:
            for path in re.findall(r"\b(?:tools|cluster-tests)/[\w/.-]+", judge.command):
                self.assertTrue(
                    os.access(ROOT / path, os.R_OK if path.endswith(".py") else os.X_OK), path
                )

    def test_each_group_leaves_time_for_builds_in_a_job_of_six_hours(self):
        for group in {judge.group for judge in JUDGES}:
            self.assertLessEqual(
                sum(judge.minutes for judge in JUDGES if judge.group == group), 180, group
            )


if __name__ == "__main__":
    unittest.main()
