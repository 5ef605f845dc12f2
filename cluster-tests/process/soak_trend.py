"""Decides whether a figure that was sampled over time still grows."""

from collections import namedtuple
from statistics import median

GAP_MAX_S = 60

# The trend of one figure over the last third of a run. `percent` is its growth there, relative to
# its median.
Trend = namedtuple("Trend", "first middle last percent flat")


def growth_percent(values):
    """Estimates the growth of evenly sampled `values` as twice the difference between the medians
    of their halves. Outliers and the sawtooth pattern of compactions hardly affect the medians."""
    level = median(values)
    if level == 0:
        return 0.0
    half = len(values) // 2
    return 100 * 2 * (median(values[half:]) - median(values[:half])) / level


def trend_of(values, percent_max, slack=0):
    """Judges the last third of `values`. It is flat when it grows by at most `percent_max`, or by
    less than `slack`."""
    last = values[len(values) * 2 // 3 :]
    level, percent = median(last), growth_percent(last)
    flat = percent <= percent_max or level * percent / 100 < slack
    return Trend(values[0], level, values[-1], percent, flat)


def interruption_of(samples, end_s):
    """Returns why the samples do not describe one continuous run, or "". A sample is its second and
    the start times of the processes. A restart resets the figures, so it could hide their
    growth."""
    for second, start_times in samples:
        if start_times != samples[0][1]:
            return f"a node has restarted before second {second:.0f}"
    seconds = [0, *(second for second, _ in samples), end_s]
    for before, after in zip(seconds, seconds[1:]):
        if after - before > GAP_MAX_S:
            return f"a node did not answer between the seconds {before:.0f} and {after:.0f}"
    return ""
