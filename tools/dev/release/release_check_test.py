"""Tests the runner with fake judges in a repository of its own, and the real table and page."""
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

from judges import JUDGES, ROOT
from page import PAGE, render_page
from results import FOLDER

HERE = pathlib.Path(__file__).resolve().parent
PATIENCE_S = 120
DRIVER = """
import json, pathlib, sys
import judges, runner
judges.BUILD_MINUTES_MAX = 0
table = [judges.Judge(name, minutes, "a fake", command, r"[1-9] tests") for name, minutes, command in json.loads(sys.argv.pop(1))]
sys.exit(runner.main(pathlib.Path(sys.argv.pop(1)), table))
"""
GOOD = "echo $OUT >> build/runs; echo 3 tests"
# Starts a daemon, which is neither its child nor in its process group.
DAEMON = "setsid --fork sh -c 'echo $$ > build/new; mv build/new build/daemon; exec sleep 999'; until [ -e build/daemon ]; do sleep 0.01; done"


class FakeJudges(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.table, self.minutes = {"a-one": GOOD, "a-two": GOOD, "b": GOOD}, 10
        self.git("init", "-q")
        self.commit(".gitignore", "/build/\n")
        self.commit("code.cpp")

    def git(self, *words):
        subprocess.run(["git", "-C", self.root, "-c", "user.name=a", "-c", "user.email=a@example.com", *words], check=True)

    def commit(self, path, text="text"):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)
        self.git("add", "--all")
        self.git("commit", "-qm", "Change")

    def start(self, *words):
        table = json.dumps([(name, self.minutes, command) for name, command in self.table.items()])
        process = self.enterContext(subprocess.Popen(
            [sys.executable, "-B", "-c", DRIVER, table, self.root, *words], cwd=HERE, text=True,
            env={**os.environ, "REWRITE": "1", "SHOAL_BUILD_DIR": "other"}, stdout=subprocess.PIPE, stderr=subprocess.PIPE))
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
        self.assertIn("passed: 3 tests (earlier failures on this code: 1)", (self.root / PAGE).read_text())

    def test_variables_of_the_user_do_not_change_a_judge(self):
        self.table = {"a": 'test -z "${REWRITE:-}${SHOAL_BUILD_DIR:-}"; echo 1 tests'}
        self.check(0)

    def test_only_changes_of_code_make_a_result_stale(self):
        self.check(0)
        self.commit("README.md")
        self.assert_states("passed", "passed", "passed")
        self.commit("sdk/template/README.md")
        self.check(0, "b")
        self.assert_states("stale", "stale", "passed")
        self.assertIn("from 2 different versions", (self.root / PAGE).read_text())

    def test_uncommitted_code_has_no_results(self):
        self.check(0, "b")
        (self.root / "new.cpp").touch()
        self.assertIn("new.cpp", self.check(3))
        self.assert_states("missing", "missing", "stale")

    def test_a_change_during_the_run_discards_the_result_even_if_it_is_undone(self):
        os.utime(self.root / "code.cpp", (1, 1))
        self.table = {"a": "printf other > code.cpp; printf text > code.cpp; echo 1 tests"}
        self.assertIn("code.cpp changed during the run", self.check(3))
        self.assert_states("missing")

    def test_a_damaged_result_is_missing(self):
        self.check(0)
        good = (self.root / FOLDER / "b.json").read_text()
        for name, text in ("a-one", good[:40]), ("a-two", "[]"), ("b", good.replace("true", '"no"')):
            (self.root / FOLDER / f"{name}.json").write_text(text)
        self.assert_states("missing", "missing", "missing")

    def test_an_interrupt_lets_the_judge_clean_up_and_ends_all_its_processes(self):
        self.table["a-two"] = f"trap 'touch build/cleaned; exit 0' INT; echo 1 tests; {DAEMON}; while :; do sleep 0.01; done"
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


class RealJudges(unittest.TestCase):
    def test_the_page_shows_the_results(self):
        self.assertEqual((ROOT / PAGE).read_text(), render_page(ROOT, JUDGES), "run tools/release-check --page")

    def test_each_result_belongs_to_one_judge(self):
        names = {judge.name for judge in JUDGES}
        self.assertEqual(len(names), len(JUDGES))
        self.assertLessEqual({path.stem for path in (ROOT / FOLDER).glob("*.json")}, names)

    def test_the_scripts_exist(self):
        for judge in JUDGES:
            for path in re.findall(r"\b(?:tools|cluster-tests)/[\w/.-]+", judge.command):
                self.assertTrue(os.access(ROOT / path, os.R_OK if path.endswith(".py") else os.X_OK), path)

    def test_each_group_leaves_time_for_builds_in_a_job_of_six_hours(self):
        for group in {judge.group for judge in JUDGES}:
            self.assertLessEqual(sum(judge.minutes for judge in JUDGES if judge.group == group), 180, group)


if __name__ == "__main__":
    unittest.main()
