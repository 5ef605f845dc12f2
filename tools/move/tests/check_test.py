"""`shoal check -f`, with a real shoald. Takes the path of shoal as its argument.

Each NAME.yaml in testdata/check has its report in NAME.txt. REWRITE=1 writes the reports again.
"""

import json
import os
import pathlib
import subprocess
import sys
import unittest

SHOAL = sys.argv.pop(1)
CASES = pathlib.Path(__file__).with_name("testdata") / "check"


def check(*words, text=""):
    command = [SHOAL, "check", *map(str, words)]
    return subprocess.run(command, input=text, capture_output=True, text=True, check=False)


class Reports(unittest.TestCase):
    maxDiff = None

    def test_the_cases(self):
        for case in sorted(CASES.glob("*.yaml")):
            with self.subTest(case.name):
                done, expected = check("-f", case), case.with_suffix(".txt")
                if os.environ.get("REWRITE"):
                    expected.write_text(done.stdout)
                self.assertEqual(done.stdout + done.stderr, expected.read_text())
                self.assertEqual(done.returncode, 0 if case.stem == "works" else 1)

    def test_json_has_a_verdict_for_each_application(self):
        report = json.loads(check("-f", CASES / "k3s.yaml", "-o", "json").stdout)
        verdicts = {each["name"]: each["verdict"] for each in report["applications"]}
        self.assertEqual((verdicts["blog"], verdicts["files"]), ("change", "needs"))
        self.assertFalse(report["works"])

    def test_input_that_cannot_be_checked_is_an_error_without_its_text(self):
        bomb = "a0: &a0 [x]\n" + "".join(f"a{n + 1}: &a{n + 1} [*a{n}, *a{n}]\n" for n in range(40))
        for text in ("", "just: values", "password: [hunter2\n  x: }", "a: &a [*a]", bomb):
            done = check("-f", "-", text=text)
            self.assertEqual((done.returncode, done.stdout), (2, ""), done.stderr)
            self.assertRegex(done.stderr, "^check: .*standard input")
            self.assertNotIn("hunter2", done.stderr)

    def test_wrong_command_lines(self):
        for words in ([], ["-f", "x", "--from", "y"], ["-f", "x", "-o", "yaml"], ["--fast"]):
            done = check(*words)
            self.assertEqual(done.returncode, 2)
            self.assertIn("usage: shoal check", done.stderr)


if __name__ == "__main__":
    unittest.main()
