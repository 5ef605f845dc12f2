"""Runs `shoal controller test` on controllers with planted mistakes, and on correct ones.

  planted_test.py SHOAL [CLASS...]
"""
import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SHOAL = sys.argv.pop(1)
HERE = Path(__file__).resolve().parent
EXIT_CODES = {"passed": 0, "failed": 1, "not-tested": 2}


class Case(unittest.TestCase):
    def setUp(self):
        # The SDK writes a file next to the program.
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())) / "widget"
        shutil.copytree(HERE / "testdata", self.folder)

    def shoal(self, variant, *words, timeout="10m"):
        """The long timeout makes the verdict independent of the speed of the machine."""
        return subprocess.run([SHOAL, *words, "--timeout", timeout], cwd=self.folder.parent, text=True,
                              capture_output=True, env={**os.environ, "VARIANT": variant})

    def verdict(self, variant, *words, **options):
        done = self.shoal(variant, "controller", "test", "./widget", "-o", "json", *words, **options)
        self.assertTrue(done.stdout, done.stderr)
        verdict = json.loads(done.stdout)
        self.assertEqual(done.returncode, EXIT_CODES[verdict["result"]])
        return verdict

    def finds(self, variant, mistake, *texts, flags=(), **options):
        with self.subTest(variant):
            finding = self.verdict(variant, *flags, **options).get("finding", {})
            self.assertEqual(finding.get("mistake"), mistake, finding)
            for text in texts:
                self.assertIn(text, json.dumps(finding))

    def passes(self, variant, *words):
        with self.subTest(variant):
            verdict = self.verdict(variant, *words)
            self.assertEqual(verdict["result"], "passed", verdict.get("finding"))
            self.assertTrue(all(one["runs"] == one["planned"] > 0 for one in verdict["properties"]), verdict)

    def edit_scenario(self, old, new):
        file = self.folder / "scenario.yaml"
        self.assertIn(old, file.read_text())
        file.write_text(file.read_text().replace(old, new))


class Plain(Case):
    def test_a_correct_controller_passes(self):
        self.passes("correct_account")

    def test_random_name(self):
        self.finds("name_random", "random-name", "asks for ConfigMap page-")

    def test_status_that_never_settles(self):
        self.finds("status_counts_reconciles", "never-settles", "status.count of Widget a")

    def test_forgotten_finalizer(self):
        self.finds("finalizer_absent_for_actor", "finalizer-missing", "default/a/account")
        self.finds("finalizer_absent_for_object", "finalizer-missing", "ConfigMap a has no owner")

    def test_state_between_calls(self):
        self.finds("state_counter", "state-between-calls", "repeats the call")

    def test_the_story_is_short_and_its_command_repeats_it(self):
        first = self.shoal("finalizer_kept", "controller", "test", "./widget", "--seed", "5")
        self.assertEqual(first.returncode, 1, first.stderr)
        self.assertIn("a finalizer is never removed", first.stdout)
        self.assertIn("apply Widget a", first.stdout)
        self.assertNotIn("patch Widget a", first.stdout)
        command = shlex.split(first.stdout.splitlines()[-1])
        self.assertEqual(self.shoal("finalizer_kept", *command[1:]).stdout, first.stdout)


class Subtle(Case):
    def test_random_name(self):
        self.finds("name_chosen_at_start", "random-name", "Two fresh processes")
        self.finds("name_random_but_reused", "random-name")
        self.finds("name_from_time_of_reconcile", "random-name", "only time has passed")

    def test_status_that_never_settles(self):
        self.finds("status_has_time", "never-settles", "status.count")
        self.finds("status_has_hour_after_a_change", "never-settles", "patch Widget a")
        self.finds("status_has_heartbeat", "never-settles", "status.count")
        self.finds("actor_has_time", "never-settles", "config.at")
        self.finds("status_has_real_time", "random-value", "status.count")

    def test_forgotten_finalizer(self):
        self.finds("finalizer_kept_if_deleted_early", "finalizer-not-removed", "early-deletion")
        self.finds("finalizer_added_late", "finalizer-missing", "early-deletion")
        self.finds("finalizer_removed_early", "finalizer-missing")

    def test_state_between_calls(self):
        self.finds("state_cached_field", "state-between-calls", "data.colour")
        self.finds("state_shared_by_objects", "state-between-calls", "data.owner")
        self.finds("state_after_many_calls", "state-between-calls", "tired")

    def test_a_plan_that_a_fault_tears_apart(self):
        self.edit_scenario("- expect: {kind: ConfigMap, data: {text: two}}\n", "")
        self.finds("relies_on_two_units", "other-result", '"fault"', "ConfigMap a", flags=("--only", "crashes"))


class Correct(Case):
    def test_no_alarm(self):
        variants = ("name_from_seed", "time_and_count_of_changes", "copies_what_the_server_chose", "password",
                    "schedule", "polling", "grace_period", "unowned_object")
        for seed, variant in enumerate(variants):
            self.passes("correct_" + variant, "--seed", str(seed))

    def test_the_scenario_can_allow_what_looks_like_a_mistake(self):
        self.edit_scenario("actors:", "keeps: [{kind: ConfigMap}]\nignore: [{kind: Widget, field: status.count}]\nactors:")
        self.passes("finalizer_absent_for_object", "--only", "early-deletion")
        self.passes("status_has_heartbeat", "--only", "rest")

    def test_the_examples_pass(self):
        sdk = HERE.parents[1] / "sdk/python"
        for example in ("template", "examples/backup", "examples/redis-user"):
            shutil.rmtree(self.folder)
            shutil.copytree(sdk / example, self.folder)
            self.passes(example)


class BadInput(Case):
    def test_programs_that_fail(self):
        self.finds("wrong_text", "unmet-expectation", "Step 3", "data.text")
        self.finds("raises", "failing-reconcile", "planted")
        self.finds("reads_without_permission", "failing-reconcile", "pods")
        self.finds("crashes", "crash", "exited with code 3", "last words")
        self.finds("no_such_function", "crash", "KeyError")
        self.finds("hangs", "hang", timeout="4s")
        self.finds("sends_garbage", "nonsense")
        self.finds("sends_too_much", "nonsense")
        self.finds("asks_for_nonsense", "nonsense")

    def test_scenarios_that_cannot_be_run(self):
        self.finds("actor_without_rule", "bad-scenario", "type: Ticker, outside: nothing")
        self.edit_scenario("text: two}}\n- expect", "txet: two}}\n- expect")
        self.finds("correct", "bad-scenario", "Step 2", "txet")

    def test_command_lines(self):
        for words, message in ((["./nothing"], "nothing"), (["./widget", "--only", "luck"], "crashes"),
                               (["./widget", "--seed", "x"], "--seed"), (["./widget", "--scenario", "no.yaml"], "no.yaml")):
            done = self.shoal("correct", "controller", "test", *words)
            self.assertEqual(done.returncode, 2, words)
            self.assertIn(message, done.stderr)


if __name__ == "__main__":
    unittest.main()
