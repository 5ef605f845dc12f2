"""Tests `shoal test-operator` with single plans. The script `run` checks the whole search.
Argument: SHOAL-BINARY"""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

HERE = Path(__file__).resolve().parent
OPERATOR = [sys.executable, "-S", HERE / "queue/queue_operator.py", "--port", "0"]
RESIZE = HERE / "queue/resize.yaml"
CRASH = "kill-after,step=3,verb=delete,kind=statefulsets.apps,nth=1"
STALE = "stale,step=3,from=3,kind=queues.test.shoal.dev,nth=0"
SHOAL = ""

EXEC_SCENARIO = """
operator:
  env: {CONFIG: $(KUBECONFIG)}
  exec: [{command: status, stdout: fine, exitCode: 3}]
steps:
- apply: {apiVersion: v1, kind: Pod, metadata: {name: db},
    spec: {containers: [{name: db, image: db}]}}
- expect:
  - {kind: ConfigMap, metadata: {name: websocket-true}, data: {answer: fine 3}}
  - {kind: ConfigMap, metadata: {name: websocket-false}, data: {answer: fine 3}}
  within: 5m
"""
EXEC_OPERATOR = """
kubectl="$0 --kubeconfig $CONFIG --cache-dir $CONFIG.cache"
until $kubectl exec db -- true; do sleep 1; done
for websocket in true false; do
  answer=$(KUBECTL_REMOTE_COMMAND_WEBSOCKETS=$websocket $kubectl exec db -- db status)
  $kubectl create configmap websocket-$websocket --from-literal "answer=$answer $?"
done
exec sleep 600
"""


class TestOperator(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def shoal(self, scenario, command, *options):
        return subprocess.run(
            [
                SHOAL,
                "test-operator",
                "--scenario",
                scenario,
                "--logs",
                self.folder,
                "--jobs",
                "3",
                "--quiet-period",
                "500ms",
                *options,
                "--",
                *command,
            ],
            capture_output=True,
            text=True,
            check=False,
        )

    def test_reports_a_bug_only_if_it_is_there(self):
        with ThreadPoolExecutor() as pool:
            wrong = pool.submit(
                self.shoal, RESIZE, [*OPERATOR, "--bug", "stale-shrink"], "--plan", STALE
            )
            right = self.shoal(RESIZE, OPERATOR, "--plan", STALE, "--plan", CRASH, "-o", "json")
        wrong = wrong.result()
        self.assertEqual(wrong.returncode, 1, wrong)
        self.assertIn("statefulsets.apps default/mail: was deleted", wrong.stdout)
        self.assertIn(f"--plan {STALE} -- ", wrong.stdout)
        self.assertEqual(len(list(self.folder.glob("*/*/operator.log"))), 1)
        self.assertEqual(right.returncode, 0, right)
        report = json.loads(right.stdout)
        self.assertEqual(
            (report["tried"], report["findings"], report["withoutEffect"]), (2, [], [])
        )

    def test_pods_answer_exec(self):
        (self.folder / "exec.yaml").write_text(EXEC_SCENARIO)
        done = self.shoal(
            self.folder / "exec.yaml",
            ["sh", "-c", EXEC_OPERATOR, HERE.parents[1] / "tools/kubectl"],
            "--list",
        )
        self.assertEqual(done.returncode, 0, done)
        self.assertIn("lose-answer,step=1,verb=create,kind=configmaps,nth=2\n", done.stdout)

    def test_bad_input(self):
        for code, message, command, options in [
            (2, "cannot run ./missing", ["./missing"], []),
            (2, "needs exactly the keys step, kind", OPERATOR, ["--plan", "delay,step=1"]),
            (2, "names a step that does not write", OPERATOR, ["--plan", "down,step=2"]),
            (2, "'flood' is not a fault", OPERATOR, ["--faults", "flood"]),
            (
                3,
                "the operator exited with code 7. Its last output:\nno licence",
                ["sh", "-c", "echo no licence; exit 7"],
                [],
            ),
        ]:
            with self.subTest(message):
                done = self.shoal(RESIZE, command, *options)
                self.assertEqual((done.returncode, done.stdout), (code, ""), done)
                self.assertIn(message, done.stderr)


if __name__ == "__main__":
    SHOAL = os.path.abspath(sys.argv.pop(1))
    unittest.main()
