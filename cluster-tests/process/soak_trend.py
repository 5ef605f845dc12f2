"""Decides whether a figure that was sampled over time still grows."""
from collections import namedtuple
from statistics import median

# The trend of one figure over the last third of a run. `percent` is its growth there, relative to its median.
Trend = namedtuple("Trend", "first middle last percent flat")


def growth_percent(values):
    """Estimates the growth of evenly sampled `values` as twice the difference between the medians of their halves.
    Outliers and the sawtooth pattern of compactions hardly affect the medians."""
    level = median(values)
    if level == 0:
        return 0.0
    half = len(values) // 2
    return 100 * 2 * (median(values[half:]) - median(values[:half])) / level


def trend_of(values, percent_max, slack=0):
    """Judges the last third of `values`. It is flat when it grows by at most `percent_max`, or by less than `slack`."""
    last = values[len(values) * 2 // 3:]
    level, percent = median(last), growth_percent(last)
    flat = percent <= percent_max or level * percent / 100 < slack
    return Trend(values[0], level, values[-1], percent, flat)
