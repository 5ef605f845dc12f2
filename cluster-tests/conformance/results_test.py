"""Tests how results are read from the output of ginkgo."""

import unittest

from results import Result, read_results

PODS = "[sig-node] Pods should run [Conformance]"
LONGER = "[sig-node] Pods should run [Conformance] [Slow]"
OUTPUT = """\
Running in parallel across 2 processes
------------------------------
• [0.250 seconds]
[sig-node] Pods should run [Conformance] [sig-node, Conformance]
k8s.io/kubernetes/test/e2e/node/pods.go:12

  Timeline >>
  STEP: Creating a kubernetes client @ 01/02/26 10:00:00.000
  << Timeline
------------------------------
• [FAILED] [61.000 seconds]
[sig-node] Pods [It] should run [Conformance] [Slow] [sig-node, Conformance, Slow]
k8s.io/kubernetes/test/e2e/node/pods.go:34

  Timeline >>
  [FAILED] in [It] - k8s.io/kubernetes/test/e2e/node/pods.go:40 @ 01/02/26 10:00:00.000
  << Timeline

  [FAILED] pod has no address:
  expected one
  In [It] at: k8s.io/kubernetes/test/e2e/node/pods.go:40 @ 01/02/26 10:00:00.000
------------------------------
[SynchronizedAfterSuite] PASSED [0.001 seconds]
[SynchronizedAfterSuite]
k8s.io/kubernetes/test/e2e/e2e.go:80
------------------------------
"""


def read(text, names):
    return list(read_results(text.splitlines(keepends=True), names))


class Results(unittest.TestCase):
    def test_passed_and_failed(self):
        self.assertEqual(
            [
                Result(PODS, "PASSED", 0.25),
                Result(LONGER, "FAILED", 61, "pod has no address:\n  expected one"),
            ],
            read(OUTPUT, [PODS, LONGER]),
        )

    def test_a_part_of_a_name_may_be_empty(self):
        self.assertEqual(
            read(OUTPUT, [PODS, LONGER]), read(OUTPUT.replace("Pods ", "Pods  "), [PODS, LONGER])
        )

    def test_other_tests_are_ignored(self):
        self.assertEqual([LONGER], [result.name for result in read(OUTPUT, [LONGER])])

    def test_failure_in_a_container(self):
        for place in (
            "TOP-LEVEL [BeforeEach] [sig-node] Pods should run [Conformance]",
            "[sig-node] Pods [DeferCleanup (Each)] should run [Conformance]",
        ):
            with self.subTest(place):
                block = f"• [PANICKED] [1.000 seconds]\n{place}\n{'-' * 30}\n"
                self.assertEqual([PODS], [result.name for result in read(block, [PODS])])


if __name__ == "__main__":
    unittest.main()
