"""`shoal chaos run`, `stop` and `check` on a local cluster of three replicas and a worker.

A busy machine can violate the properties that have a time limit, so this test expects only the
others to hold.

    chaos_run_test.py SHOAL-BINARY
"""

import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from xml.etree import ElementTree

from harness.local_cluster import LocalCluster
from harness.programs import ROOT
from harness.waiting import PATIENCE_S, killed_if_late, until

SHOAL = ""
FAULTS = "/apis/shoal.dev/v1alpha1/faults"
EXIT_CODES = {"held": 0, "violated": 1, "inconclusive": 3}
ENDLESS = "{fault: JumpClock, node: n1, offset: 1s, duration: 1h}"


class ChaosRun(unittest.TestCase):
    """The tests share a cluster, and run in the order of their names."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = LocalCluster(SHOAL, "chaosrun", 4, options=["--workers", 1]).up()
        cls.addClassCleanup(cls.cluster.down)
        until(
            "all replicas vote",
            lambda: (
                {node["role"] for node in cls.cluster.status().values()}
                == {"Leader", "Voter", "Worker"}
            ),
            every_s=0.2,
        )

    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="shoal-test-")
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def start(self, step, *options):
        """Starts a run. The tests pass --force, so that it also begins while a busy node is
        late."""
        day = self.folder / "day.yaml"
        day.write_text(f"limits: {{recovery: {PATIENCE_S}s}}\nsteps:\n- {step}\n")
        run = subprocess.Popen(
            self.cluster.command("chaos", "run", day, "--out", self.folder, "-o", "json", *options),
            env=self.cluster.environment,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
        )
        self.addCleanup(run.__exit__, None, None, None)
        self.addCleanup(run.kill)
        return run

    def await_line(self, run, text):
        seen = ""
        with killed_if_late(run, 4 * PATIENCE_S):
            while text not in seen:
                line = run.stderr.readline()
                self.assertTrue(line, f"the run ended or hung without saying {text!r}:\n{seen}")
                seen += line

    def finish(self, run):
        """Returns the report of a run, which must have left nothing behind."""
        output, errors = run.communicate(timeout=4 * PATIENCE_S)
        self.assertTrue(output, errors)
        report = json.loads(output)
        self.assertEqual(run.returncode, EXIT_CODES[report["result"]], errors)
        self.assertIn("<html", (self.folder / "report.html").read_text())
        until(
            "all faults have ended",
            lambda: all(
                fault["status"]["phase"] == "Ended"
                for fault in self.cluster.api.get(FAULTS)["items"]
            ),
        )
        until(
            "the workload is gone",
            lambda: (
                not [
                    each
                    for each in self.cluster.api.get("/api/v1/namespaces")["items"]
                    if "chaos" in each["metadata"]["name"]
                ]
            ),
        )
        return report

    def test_1_a_run_is_judged_and_can_be_checked_again(self):
        run = self.start(
            "{fault: KillActor, actor: proposer, moment: {handling: Propose}, after: 1s, "
            "duration: 3m}\n"
            "- {fault: CrashProcess, node: worker, actor: upstream, duration: 3m}",
            "--force",
        )
        report = self.finish(run)
        self.assertIn("crashed shoald in n4/upstream", json.dumps(report))
        outcomes = {verdict["id"]: verdict["outcome"] for verdict in report["verdicts"]}
        self.assertEqual(
            [
                outcomes[name]
                for name in ("writes-kept", "linearizable", "actors-return", "no-crashes")
            ],
            ["held"] * 4,
        )
        again = subprocess.run(
            [SHOAL, "chaos", "check", self.folder / "run.json", "-o", "json"],
            capture_output=True,
            check=False,
        )
        self.assertEqual(
            {verdict["id"]: verdict["outcome"] for verdict in json.loads(again.stdout)["verdicts"]},
            outcomes,
        )

    def test_1_an_exploration_is_shrunk_to_the_fault_that_matters(self):
        # The probe fails while a clock jumps. The limits keep the other faults harmless.
        probe = (
            f"! {ROOT}/tools/kubectl --kubeconfig {self.cluster.kubeconfig} get faults | "
            "grep -q 'JumpClock.*Active' timeout=60s"
        )
        day = self.folder / "day.yaml"
        day.write_text(
            f"limits: {{nodes: 0, recovery: {PATIENCE_S}s}}\n"
            f"steps: [{{fault: JumpClock, offset: 1s, duration: 4s}}]"
        )
        found = self.cluster.attempt(
            "chaos", "explore", day, "--probe", probe, "--force", "--out", self.folder
        )
        self.assertEqual(found.returncode, 1, found.stderr)
        self.assertIn("kinds of actors", found.stdout)
        shrunk = json.loads(
            self.cluster.shoal("chaos", "shrink", self.folder, "--force", "-o", "json")
        )
        self.assertEqual((shrunk["property"], shrunk["faults"]), ("probe-1", 1))
        self.assertIn("JumpClock", shrunk["gameDay"].partition("steps:")[2])
        self.cluster.shoal("chaos", "run", self.folder / "shrunk.yaml", "--dry-run", "--force")

    def test_2_wrong_use_changes_nothing(self):
        for step, message in (
            ("{fault: PauseNode, node: n9, duration: 1s}", "line 3: pause n9 for 1s: the selector"),
            ("{fault: FailDisk, count: all, duration: 1s}", "could destroy the quorum"),
            ("{fault: PauseNode}", "line 3: every fault needs a duration"),
        ):
            run = self.start(step)
            errors = run.communicate(timeout=4 * PATIENCE_S)[1]
            self.assertIn(message, errors)
            self.assertEqual(run.returncode, 2)
            self.assertFalse((self.folder / "run.json").exists())

    def test_3_a_signal_ends_the_faults_and_leaves_a_report(self):
        broken = self.folder / "broken"
        run = self.start(
            ENDLESS,
            "--force",
            "--probe",
            f"test ! -e {broken} timeout=1m",
            "--junit",
            self.folder / "junit.xml",
        )
        self.await_line(run, "move the clock")
        broken.touch()
        second = self.cluster.attempt(
            "chaos", "run", "--preset", "actors", "--out", self.folder / "second"
        )
        self.assertEqual(second.returncode, 2, second.stderr)
        self.assertIn("another run is active", second.stderr)
        self.await_line(run, str(broken))
        run.send_signal(signal.SIGTERM)
        self.assertIn("SIGTERM", json.dumps(self.finish(run)))
        self.assertEqual(run.returncode, 1)
        self.assertTrue(ElementTree.parse(self.folder / "junit.xml").findall(".//failure"))

    def test_4_stop_ends_a_run_between_two_faults(self):
        run = self.start(
            "{fault: KillActor, actor: scheduler, duration: 3m}\n- wait: 1h", "--force"
        )
        self.await_line(run, "killed")
        until("stop reaches a node", lambda: self.cluster.attempt("chaos", "stop").stdout)
        self.assertIn("stopped its faults", json.dumps(self.finish(run)))

    def test_4_a_power_cut_loses_only_what_was_not_synced(self):
        for cut in range(2):
            run = self.start("{fault: PowerOff, node: n3, duration: 1s}", "--force")
            path, lines = self.cluster.folder / f"nodes/n3/file-{cut}", 0
            with open(
                path, "wb", buffering=0
            ) as file:  # it also keeps the old file system alive beyond the next mount
                file.write(b"synced\n")
                os.fsync(file.fileno())
                with self.assertRaises(OSError):
                    while run.poll() is None:
                        lines += file.write(b"\n")
                        time.sleep(0.001)
                self.assertIn("discarded all unsynced writes", json.dumps(self.finish(run)))
            self.assertEqual(path.read_text().strip("\n\0"), "synced")
            self.assertLess(path.read_text().count("\n") - 1, lines)

    def test_5_a_node_is_powered_on_although_the_runner_was_killed(self):
        run = self.start("{fault: PowerOff, node: n3, duration: 1s}", "--force")
        self.await_line(run, "power off n3")
        run.kill()
        until("n3 serves again", lambda: self.cluster.serves("n3"))
        self.assertNotEqual(self.cluster.status()["n3"]["pid"], self.cluster.nodes["n3"]["pid"])


if __name__ == "__main__":
    SHOAL = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main()
