"""An import is interrupted, repeated and undone."""

import shlex
import signal

from notes import WRITTEN_BYTES, NotesStory, workload
from story import COPYING, COPYING_THE_REST, CREATING, STARTING, STOPPING

SLOW_BYTES_PER_S = WRITTEN_BYTES / 6
INTERRUPTED = 130
SCRATCH = {"name": "data", "emptyDir": {}}


class Repeating(NotesStory):
    def interrupt(self, step, signal_number):
        """Starts an import, and sends the signal while that step is in the middle of the data. The
        source answers slowly from the previous step on, so that the signal is not late."""
        link = self.old.forwarder
        previous = {COPYING: CREATING, COPYING_THE_REST: STOPPING}[step]

        def slow_down(line):
            if line.startswith(previous):
                link.bytes_per_s = SLOW_BYTES_PER_S

        command = self.start_import("--yes", on_line=slow_down)
        try:
            command.wait_until(step, lambda: command.has_reached(step))
            enough = link.received_bytes + WRITTEN_BYTES / 3
            command.wait_until("a part is copied", lambda: link.received_bytes > enough)
            command.send(signal_number)
        finally:
            link.bytes_per_s = None
        command.finish(INTERRUPTED if signal_number == signal.SIGINT else -signal_number)
        self.assertFalse(command.has_reached(STARTING), command)

    def test_after_ctrl_c_the_source_runs_and_the_import_can_be_repeated(self):
        self.install("interrupted")
        obsolete = self.data(self.old) / "obsolete"
        obsolete.write_text("deleted between two attempts")
        self.interrupt(COPYING, signal.SIGINT)
        self.expect_undisturbed_source()

        self.interrupt(COPYING_THE_REST, signal.SIGINT)
        self.expect_to_run_only_in(self.old)

        self.assertTrue((self.data(self.new) / obsolete.name).exists())
        obsolete.unlink()
        (self.data(self.old) / "first-words").write_text("replaced")
        self.move()
        self.expect_moved()

    def test_after_a_kill_the_import_can_be_repeated(self):
        self.install("killed")
        self.interrupt(COPYING, signal.SIGKILL)
        self.expect_undisturbed_source()

        self.interrupt(COPYING_THE_REST, signal.SIGKILL)
        self.assertEqual([self.active_parts(each) for each in (self.old, self.new)], [[], []])

        # The source is stopped now, but the copy must start as the original was.
        self.move()
        self.expect_moved()

    def test_neither_a_repetition_nor_undo_overwrites_new_data(self):
        self.install("repeated")
        self.move()
        self.expect_moved()
        pods = self.wait_for_pods(self.new)
        new_data = {"first-words": "changed after the move", "news": "written after the move"}
        for name, text in new_data.items():
            (self.data(self.new) / name).write_text(text)

        def expect_new_data():
            found = {name: (self.data(self.new) / name).read_text() for name in new_data}
            self.assertEqual(found, new_data)

        self.move()
        self.expect_to_run_only_in(self.new)
        self.assertEqual(self.wait_for_pods(self.new), pods, "the pod was replaced")
        expect_new_data()

        self.start_import("--undo", "--force").finish(1)  # without consent
        self.expect_to_run_only_in(self.new)

        self.move("--undo")
        self.expect_to_run_only_in(self.old)
        self.assertEqual((self.data(self.old) / "first-words").stat().st_size, WRITTEN_BYTES)
        expect_new_data()

        # The message has the command that deletes the new copy. After that, the import works again.
        refusal = self.start_import("--yes").finish(1)
        expect_new_data()
        words = shlex.split(refusal.progress[-1])
        self.new.kubectl(*words[words.index("delete") :])
        self.move()
        self.expect_moved()

    def test_a_later_run_remembers_what_was_skipped_and_does_not_wait_for_what_was_broken(self):
        self.install("partly")
        broken, skipped = (
            workload("Deployment", name, [SCRATCH]) for name in ("broken", "skipped")
        )
        broken["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] = {
            "exec": {"command": ["false"]}
        }
        self.old.apply("partly", broken, skipped)

        self.assertIn("has no", self.start_import("--skip", "Deployment/typo").finish(1).messages)
        advice = self.move("--copy-only", "--skip", "Deployment/skipped").messages
        self.assertIn("--skip=Deployment/skipped", advice)
        self.assertNotIn("STILL RUN", self.move("--skip", "Deployment/skipped").messages)
        repeated = self.move().messages
        self.assertIn("imported already", repeated)
        self.assertNotIn("STILL RUN", repeated)
        moved = [
            each["metadata"]["name"] for each in self.new.get("partly", "deployments")["items"]
        ]
        self.assertEqual(moved, ["broken", "notes"])
        self.assertEqual(self.old.get("partly", "deployment/skipped")["spec"]["replicas"], 1)

        # A repeat says that the application runs only if it does.
        self.new.kubectl("cordon", "--selector=kubernetes.io/hostname")
        try:
            self.new.kubectl("delete", "--namespace=partly", "pods", "--all")
            self.assertIn("is not ready", self.start_import("--timeout=2").finish(1).messages)
        finally:
            self.new.kubectl("uncordon", "--selector=kubernetes.io/hostname")

        # Without its original, the new copy is all that there is.
        self.old.kubectl("delete", "--namespace=partly", "deployment/notes")
        refusal = self.start_import("--undo", "--yes", "--force").finish(1)
        self.assertIn("Deployment/notes no longer exists", refusal.messages)
        self.wait_for_pods(self.new)
