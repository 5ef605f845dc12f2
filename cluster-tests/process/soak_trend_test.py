"""Tests how cluster-tests/process/soak decides whether a figure is flat."""

import random
import unittest

from soak_trend import growth_percent, interruption_of, trend_of

PERCENT_MAX = 10


def series(value_at, seconds=180):
    return [value_at(second) for second in range(seconds)]


class Trend(unittest.TestCase):
    def test_a_figure_that_grows_all_the_time_is_not_flat(self):
        found = trend_of(series(lambda t: 100 + t), PERCENT_MAX)
        self.assertFalse(found.flat)
        self.assertAlmostEqual(found.percent, 24, delta=2)

    def test_growth_before_the_last_third_does_not_count(self):
        self.assertTrue(trend_of(series(lambda t: min(t, 110)), PERCENT_MAX).flat)

    def test_noise_and_a_sawtooth_are_flat(self):
        chance = random.Random(1)
        self.assertTrue(trend_of(series(lambda t: 100 + chance.uniform(-10, 10)), PERCENT_MAX).flat)
        self.assertTrue(trend_of(series(lambda t: 100 + t % 15 * 3), PERCENT_MAX).flat)

    def test_noise_does_not_hide_growth(self):
        chance = random.Random(1)
        self.assertFalse(
            trend_of(series(lambda t: 100 + t + chance.uniform(-20, 20)), PERCENT_MAX).flat
        )

    def test_growth_within_the_slack_is_flat(self):
        files = series(lambda t: 20 + t // 60)
        self.assertTrue(trend_of(files, 0, slack=5).flat)
        self.assertFalse(trend_of(series(lambda t: 20 + t), 0, slack=5).flat)

    def test_a_series_of_zeros_has_no_growth(self):
        self.assertEqual(growth_percent(series(lambda t: 0)), 0)


class Interruption(unittest.TestCase):
    steady = series(lambda t: (t, [1, 2, 3]))

    def test_a_few_samples_may_be_missing(self):
        self.assertEqual(interruption_of(self.steady[::20], 180), "")

    def test_a_restart_is_reported(self):
        self.assertIn(
            "restarted before second 180", interruption_of([*self.steady, (180, [1, 9, 3])], 180)
        )

    def test_a_node_that_stays_down_is_reported(self):
        self.assertIn("between the seconds 89 and 180", interruption_of(self.steady[:90], 180))


if __name__ == "__main__":
    unittest.main()
