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
EXIT_CODES = {"passed": 0, "failed": 1, "not-tested": 2, "incomplete": 3}


class Case(unittest.TestCase):
    def setUp(self):
        # The SDK writes a file next to the program.
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())) / "widget"
        shutil.copytree(HERE / "testdata", self.folder)

    def shoal(self, variant, *words, timeout="10m"):
        """The long timeout makes the verdict independent of the speed of the machine."""
        return subprocess.run(
            [SHOAL, *words, "--timeout", timeout],
            cwd=self.folder.parent,
            text=True,
            capture_output=True,
            env={**os.environ, "VARIANT": variant},
            check=False,
        )

    def verdict(self, variant, *words, **options):
        done = self.shoal(
            variant, "controller", "test", "./widget", "-o", "json", *words, **options
        )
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
            for one in verdict["properties"]:
                self.assertEqual(one["runs"], one["planned"], one)
                self.assertTrue(one["runs"] > 0 or one["name"] == "outside-calls", one)

    def edit_scenario(self, old, new):
        file = self.folder / "scenario.yaml"
        self.assertIn(old, file.read_text())
        file.write_text(file.read_text().replace(old, new))


class Versions(Case):
    def setUp(self):
        super().setUp()
        shutil.copy(HERE.parent / "testdata/fleet.py", self.folder / "widget.py")
        shutil.copy(HERE.parent / "testdata/versions.capnp", self.folder)
        fleet = "apiVersion: test.shoal.dev/v1alpha1, kind: Fleet, metadata: {name: a}"
        (self.folder / "scenario.yaml").write_text(f"""steps:
- apply: {{{fleet}, spec: {{owner: ada}}}}
- patch: {{{fleet}, spec: {{size: 2}}}}
- expect: {{{fleet}, spec: {{size: 2}}, status: {{replicas: 2}}}}
- expect: {{kind: ConfigMap, metadata: {{name: a}}, data: {{contact: ada@example.com}}}}
""")

    def test_a_scenario_passes_through_conversions_defaults_and_validation(self):
        self.passes("")
        self.edit_scenario("size: 2", "size: 99")
        self.finds("", "bad-scenario", "grows too fast")

    def test_bad_conversions(self):
        self.finds("field", "lossy-conversion", "spec.contact of v1 ")
        self.finds("status", "lossy-conversion", "status.replicas")
        self.finds("invalid", "failing-review", "is invalid in v1")
        self.finds("zero", "lossy-conversion", "is 0, but")
        self.finds("exception", "failing-review", "AssertionError")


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

    def test_a_test_that_runs_out_of_time_does_not_pass(self):
        done = self.shoal("hangs", "controller", "test", "./widget", timeout="2s")
        self.assertEqual(done.returncode, 3, done.stdout)
        self.assertIn("INCOMPLETE", done.stdout)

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
        self.finds(
            "relies_on_two_units",
            "other-result",
            '"fault"',
            "ConfigMap a",
            flags=("--only", "crashes"),
        )


class Correct(Case):
    def test_no_alarm(self):
        variants = (
            "name_from_seed",
            "time_and_count_of_changes",
            "copies_what_the_server_chose",
            "password",
            "schedule",
            "polling",
            "grace_period",
            "unowned_object",
            "rotation",
            "fast_rotation",
            "rotation_by_polling",
            "name_from_spec",
            "refusal",
        )
        for seed, variant in enumerate(variants):
            self.passes("correct_" + variant, "--seed", str(seed))

    def test_a_workflow_that_ends_has_settled(self):
        self.passes("correct_long_workflow", "--only", "rest")
        self.passes("correct_timed_workflow", "--only", "rest")

    def test_a_fault_during_a_wait_may_delay_a_timer(self):
        self.edit_scenario(
            "actors:", "- wait: 280s\n- expect: {kind: Widget, status: {count: 5}}\nactors:"
        )
        for only in ("stale-views", "crashes", "conflicts", "lost-outcomes"):
            self.passes("correct_ticks", "--only", only)

    def test_a_timer_may_overtake_steps_that_faults_have_made_late(self):
        self.edit_scenario("- patch:", "- wait: 40s\n- patch:")
        self.passes("correct_expiry", "--only", "crashes")

    def test_the_scenario_can_allow_what_looks_like_a_mistake(self):
        self.edit_scenario(
            "actors:",
            "keeps: [{kind: ConfigMap}]\nignore: [{kind: Widget, field: status.count}]\nactors:",
        )
        self.passes("finalizer_absent_for_object", "--only", "early-deletion")
        self.passes("status_has_heartbeat", "--only", "rest")

    def test_the_examples_pass(self):
        sdk = HERE.parents[1] / "sdk/python"
        for example in ("template", "examples/backup", "examples/redis-user", "examples/bucket"):
            shutil.rmtree(self.folder)
            shutil.copytree(sdk / example, self.folder)
            self.passes(example)


class Inputs(Case):
    def test_generated_objects(self):
        only = {"flags": ("--only", "inputs")}
        self.finds(
            "input_secret_is_empty", "unhandled-input", "KeyError", "Secret login without", **only
        )
        self.finds("input_secret_is_absent", "unhandled-input", "no Secret login", **only)
        self.finds("input_text_is_empty", "unhandled-input", "IndexError", **only)
        self.finds("input_makes_invalid_child", "unhandled-input", "without spec.colour", **only)

    def test_two_objects(self):
        self.finds("name_fixed", "interference", "both ask for the child ConfigMap page")
        self.finds("selector_fixed", "interference", "Deployment a also selects")
        self.edit_scenario("actors:", "skip: [side-by-side]\nactors:")
        self.passes("name_fixed")

    def test_renewals(self):
        for variant in ("absent", "absent_for_short_life", "only_at_renewal", "in_milliseconds"):
            self.finds("timer_" + variant, "missing-timer")
        self.finds("key_never_kept", "never-settles")
        self.finds("key_from_seed", "predictable-secret", "data.key", flags=("--only", "state"))


class Outside(Case):
    """Plants mistakes in the example `bucket`."""

    CREATE = 'call("POST", "/buckets", {"owner": owner})'
    DELETE = """call("DELETE", f"/buckets/{bucket['id']}")"""
    CONFIGURE = "    def configure(self) -> None:\n"

    def plant(self, *replacements):
        shutil.rmtree(self.folder)
        shutil.copytree(HERE.parent / "python/examples/bucket", self.folder)
        program = self.folder / "bucket.py"
        for old, new in replacements:
            self.assertIn(old, program.read_text())
            program.write_text(program.read_text().replace(old, new))

    def test_a_bucket_is_created_twice(self):
        self.plant(("found[0] if found else ", ""))
        self.finds("no lookup", "created-twice", "POST /buckets", flags=("--only", "outside-calls"))
        retry = "def retry(work):\n    try: return work()\n    except OSError: return work()\n"
        self.plant((self.CREATE, f"retry(lambda: {self.CREATE})"), ("def call", retry + "def call"))
        self.finds(
            "blind retry",
            "created-twice",
            "the connection breaks",
            flags=("--only", "outside-calls"),
        )
        self.plant(
            ('{"owner": owner}', '{"owner": ""}'),
            ('{"versioning"', '{"owner": owner, "versioning"'),
        )
        self.finds("tagged too late", "created-twice", "the program is killed")

    def test_work_is_left_unfinished(self):
        self.plant(('call("PATCH"', 'found or call("PATCH"'))
        self.finds("", "other-result", "versioning", flags=("--only", "outside-calls"))

    def test_a_bucket_is_left_behind(self):
        self.plant(
            (self.DELETE, f"with contextlib.suppress(OSError): {self.DELETE}"),
            ("import os", "import os, contextlib"),
        )
        self.finds("error ignored", "outside-leak", flags=("--only", "outside-calls"))
        self.plant(
            (
                '"removed" not in report',
                '"removed" not in report and (not context.terminating or bool(bucket.status.id))',
            )
        )
        self.finds("relies on the status", "outside-leak")

    def test_a_bucket_in_use_is_removed(self):
        self.plant(("bucket.metadata.uid", "bucket.metadata.name"))
        self.finds("no namespace", "interference", "twin/photos")
        stop = (
            "    def stop(self):\n        self.config['present'] = False\n"
            "        self.configure()\n"
        )
        self.plant((self.CONFIGURE, stop + self.CONFIGURE))
        self.finds("cleans up in stop", "removed-at-stop")

    def test_an_async_actor_with_timers_and_retries_passes(self):
        self.plant(
            (
                self.CONFIGURE,
                """
    async def configure(self):
        self.timer = getattr(self, "timer", None) or self.every(45, self.attempt)

    async def attempt(self):
        try:
            self.work()
        except OSError:
            pass

    def work(self):
""",
            )
        )
        self.passes("")

    def test_a_fake_that_is_broken_or_unused(self):
        self.plant(
            (self.CONFIGURE, self.CONFIGURE + "        return self.report({'removed': True})\n")
        )
        self.edit_scenario("count: 1", "count: 0")
        self.finds("unused", "bad-scenario", "No actor has called")
        self.edit_scenario("cloud.py", "absent.py")
        self.finds("broken", "bad-scenario", "absent.py")


class DayTwo(Case):
    def setUp(self):
        super().setUp()
        shutil.copytree(HERE / "testdata/day_two", self.folder, dirs_exist_ok=True)

    def edit_schema(self, old, new):
        file = self.folder / "widget.capnp"
        self.assertIn(old, file.read_text())
        file.write_text(file.read_text().replace(old, new))


class Changes(DayTwo):
    ONLY = ("--only", "changes")

    def test_children(self):
        self.finds("creates_only", "ignored-change", "spec.title", "data.spec", flags=self.ONLY)
        self.finds(
            "keeps_removed_tag",
            "ignored-change",
            "spec.tags",
            "is still in one ConfigMap",
            flags=self.ONLY,
        )
        self.finds(
            "keeps_disabled_child",
            "ignored-change",
            "spec.flag",
            "Secret a still exists",
            flags=self.ONLY,
        )
        self.finds(
            "keeps_renamed_child", "ignored-change", "ConfigMap one still exists", flags=self.ONLY
        )
        self.finds(
            "selector_from_spec", "failing-change", "spec.tier", "spec.selector", flags=self.ONLY
        )
        self.finds(
            "job_from_spec", "failing-change", "spec.template", "$Shoal.immutable", flags=self.ONLY
        )

    def test_the_schema_or_the_scenario_can_rule_a_change_out(self):
        self.edit_schema("$Shoal.max(20)", "$Shoal.max(20) $Shoal.immutable")
        self.passes("job_from_spec", *self.ONLY)
        self.edit_scenario(
            "steps:", "keeps: [{kind: Secret}]\nignore: [{kind: Widget, field: spec.tier}]\nsteps:"
        )
        self.passes("selector_from_spec", *self.ONLY)
        self.passes("keeps_disabled_child", *self.ONLY)

    def test_state_that_is_kept_on_purpose(self):
        for variant in (
            "state",
            "revisions",
            "pause",
            "refusal",
            "maintenance_window",
            "claim",
            "replaced_job",
        ):
            self.passes("correct_" + variant, *self.ONLY)

    def test_an_autoscaler_owns_the_replicas_of_its_target(self):
        self.passes("correct_autoscaler", *self.ONLY)
        self.finds("autoscaler_of_another", "ignored-change", "spec.replicas", flags=self.ONLY)

    def test_a_suspended_object_may_keep_its_old_state(self):
        self.edit_schema("flag @5", "paused @5")
        verdict = self.verdict("correct_suspend", *self.ONLY)
        self.assertEqual(verdict["result"], "passed", verdict)
        self.assertIn("while the object is suspended", str(verdict["notes"]))
        self.finds("creates_only", "ignored-change", flags=self.ONLY)

    def test_the_finding_has_the_entry_that_allows_a_bootstrap_value(self):
        entry = (
            self.verdict("correct_bootstrap", *self.ONLY)["finding"]["problem"]
            .splitlines()[-1]
            .strip()
        )
        self.assertEqual(
            entry,
            'ignore: [{kind: Deployment, field: "spec.template.spec.containers[main].args[]"}]',
        )
        self.edit_scenario("steps:", entry + "\nsteps:")
        self.passes("correct_bootstrap", *self.ONLY)

    def test_numbers_in_a_message_do_not_hide_a_mistake(self):
        for status in ("generation", "time"):
            self.finds("creates_only_with_status:" + status, "ignored-change", flags=self.ONLY)

    def test_a_check_that_compares_nothing_is_incomplete(self):
        done = self.shoal(
            "creates_only_with_status:phase", "controller", "test", "./widget", *self.ONLY
        )
        self.assertEqual(done.returncode, EXIT_CODES["incomplete"], done.stdout)
        self.assertRegex(done.stdout, r"(?s)\n- +changes .*INCOMPLETE: the property `changes`")

    def test_outside_resources(self):
        example = HERE.parent / "python/examples/bucket"
        shutil.copytree(example / "fake", self.folder / "fake")
        self.edit_scenario(
            "steps:", (example / "scenario.yaml").read_text().partition("steps:")[0] + "steps:"
        )
        self.finds("outside_rename", "outside-leak", "spec.title", flags=self.ONLY)
        self.finds("outside_rename_in_memory", "outside-leak", "restart", flags=self.ONLY)
        self.finds("outside_creates_only", "ignored-change", "title = one", flags=self.ONLY)
        self.finds("outside_only_adds", "ignored-change", "spec.members", flags=self.ONLY)
        self.finds("outside_never_unsets", "ignored-change", "spec.limits", flags=self.ONLY)
        self.passes("outside", *self.ONLY)


class Names(DayTwo):
    ONLY = ("--only", "names")

    def test_invalid_names(self):
        self.finds(
            "name_in_service", "invalid-name", "a.example.com", "child_name", flags=self.ONLY
        )
        self.finds(
            "name_in_label", "invalid-name", "253 characters", "metadata.labels", flags=self.ONLY
        )
        self.finds("name_with_suffix", "invalid-name", "253 characters", flags=self.ONLY)
        self.finds("name_cut_at_hyphen", "invalid-name", "-x-x", flags=self.ONLY)
        self.finds("name_too_long_for_pods", "invalid-name", "StatefulSet", flags=self.ONLY)
        self.finds("name_cut_off", "interference", "both ask for the child", flags=self.ONLY)
        self.passes("correct_replaced_job", *self.ONLY)

    def test_the_schema_can_restrict_names(self):
        rule = """ $Shoal.rule(cel = "self.metadata.name.matches('^[a-z][-a-z0-9]{0,63}$')")"""
        self.edit_schema('"example.com")', '"example.com")' + rule)
        self.finds("name_in_service", "invalid-name", "64 characters", flags=self.ONLY)
        self.edit_schema("{0,63}", "{0,62}")
        self.passes("name_in_service", *self.ONLY)


class BadInput(Case):
    def test_programs_that_fail(self):
        self.finds("wrong_text", "unmet-expectation", "Step 3", "data.text")
        self.finds("raises", "failing-reconcile", "planted")
        self.finds("reads_without_permission", "failing-reconcile", "pods")
        self.finds("crashes", "crash", "exited with code 3", "last words")
        self.finds("no_such_function", "crash", "KeyError")
        self.finds("hangs", "hang", timeout="1m")
        self.finds("sends_garbage", "nonsense")
        self.finds("sends_too_much", "nonsense")
        self.finds("asks_for_nonsense", "nonsense")

    def test_scenarios_that_cannot_be_run(self):
        self.finds("actor_without_rule", "bad-scenario", "type: Ticker, outside: nothing")
        self.edit_scenario("text: two}}\n- expect", "txet: two}}\n- expect")
        self.finds("correct", "bad-scenario", "Step 2", "txet")

    def test_runs_are_left_when_the_time_is_up(self):
        self.assertEqual(self.verdict("correct_but_slow", timeout="5s")["result"], "incomplete")

    def test_command_lines(self):
        for words, message in (
            (["./nothing"], "nothing"),
            (["./widget", "--only", "luck"], "crashes"),
            (["./widget", "--seed", "x"], "--seed"),
            (["./widget", "--scenario", "no.yaml"], "no.yaml"),
        ):
            done = self.shoal("correct", "controller", "test", *words)
            self.assertEqual(done.returncode, 2, words)
            self.assertIn(message, done.stderr)


if __name__ == "__main__":
    unittest.main()
