"""Tests the notation of stories: which output matches, and that parsing and rendering a story
preserves it."""

import unittest

from client_story import fits, parse, printed_lines, render

STORY = """# A story.
$ kubectl get cm
> --show-labels
----
NAME   AGE
a      <AGE>

$~ false
----
exit 1
"""


class Stories(unittest.TestCase):
    def test_a_story_survives_a_round_trip(self):
        self.assertEqual(STORY, render(parse(STORY)))

    def test_blocks_and_patience(self):
        first, second = parse(STORY)
        self.assertEqual("kubectl get cm\n--show-labels", first.command)
        self.assertEqual((False, True), (first.patient, second.patient))
        self.assertEqual(["exit 1"], second.expected)

    def test_masks_match_only_their_kind_of_value(self):
        self.assertTrue(fits(["a      <AGE>"], ["a  5m3s"]))
        self.assertFalse(fits(["a <AGE>"], ["a five"]))
        self.assertTrue(fits(["web-<HASH>-<HASH> 1/1"], ["web-7f9c-x2x4z   1/1"]))
        self.assertFalse(fits(["a", "b"], ["a"]))

    def test_expected_text_is_not_a_regular_expression(self):
        self.assertFalse(fits(["a.b"], ["axb"]))

    def test_a_cancelled_watch_in_the_log_of_a_client_is_left_out(self):
        log = (
            'I1224 20:05:50.535108 7 reflector.go:664] "Warning: '
            'watch ended with error" type="/v1, Kind=ConfigMap" '
            'err="unable to decode an event from the watch stream: context canceled"'
        )
        self.assertEqual(["Error: late", ".", "a"], printed_lines(f"Error: late\n\n{log}\na\n"))


if __name__ == "__main__":
    unittest.main()
