"""Reads what a result keeps from the log of a judge."""

import re

END_BYTES_MAX = 16384
LINE_LENGTH_MAX = 300
MATCHES_MAX = 50
FAILED_TEST = "|".join(
    [
        r"^\s*\d+ - (\S+) \(",  # ctest
        r"^\[  FAILED  \] ([\w/]+\.[\w/]+)",  # GoogleTest
        r"^(?:FAIL|ERROR): (.+)",  # unittest, the differential test and the simulator's marks
        r"^(?:FAIL|FAILED|PANICKED|TIMEDOUT|SKIPPED)  (.+)",  # the conformance suites
        r"^(seed \d+, \d+ nodes: \w+)",  # the simulator
        r"^storage: \[\d+/\d+\] fault=(\S+) (?!.*passed=True)",
        r"^(\S+: FAILED in [^:]+)",  # add-ons
    ]
)
REPEAT_COMMAND = r"^\s*again: (cluster-tests/[\w/ ,-]+)$"


def last_lines(log, count):
    with log.open("rb") as file:
        file.seek(max(0, log.stat().st_size - END_BYTES_MAX))
        return [
            line[:LINE_LENGTH_MAX]
            for line in file.read().decode(errors="replace").strip().splitlines()[-count:]
        ]


def matches(log, pattern):
    """Returns the match of each line that has one, or its group if the pattern has groups."""
    with log.open(errors="replace") as lines:
        return [
            found[found.lastindex or 0][:LINE_LENGTH_MAX]
            for line in lines
            if (found := re.search(pattern, line))
        ]


def failed_tests(log):
    return list(dict.fromkeys(matches(log, FAILED_TEST)))[:MATCHES_MAX]


def repeat_commands(log):
    return list(dict.fromkeys(matches(log, REPEAT_COMMAND)))[:MATCHES_MAX]
