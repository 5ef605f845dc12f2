"""Reads the results of tests from what ginkgo prints while it runs them.

ginkgo can also write a report, but only at the end, and not when one of its processes has died.
"""

import re
from dataclasses import dataclass

PASSED = "PASSED"
DELIMITER = "-" * 30
HEADER = re.compile(r"[•SP] (?:\[([A-Z ]+)\] )?(?:.* )?\[([\d.]+) seconds\]")
# ginkgo marks the part of a name in which the test has failed: "[sig-node] Pods [It] should run".
MARK = re.compile(
    r"(?:^TOP-LEVEL | |^)\[(?:It|Before\w+|After\w+|JustBefore\w+|JustAfter\w+|"
    r"DeferCleanup \(\w+\))\](?= |$)"
)
TIMELINE_END = "<< Timeline"
REASON = re.compile(r"^  \[[A-Z ]+\] (.*?)^  In \[", re.MULTILINE | re.DOTALL)


@dataclass
class Result:
    name: str
    outcome: str  # PASSED, or what ginkgo calls it: FAILED, PANICKED, TIMEDOUT, SKIPPED, ...
    seconds: float
    reason: str = ""


def named_in(line, names):
    """Returns the test name with which a line begins. ginkgo appends labels to the name."""
    text = " ".join(MARK.sub("", line).split())  # a part without a name leaves two spaces
    return max(
        (name for name in names if text.startswith(" ".join(name.split()))), key=len, default=None
    )


def result_of(block, names):
    """Returns the result that a block of lines describes, or None if it describes something
    else."""
    header = HEADER.fullmatch(block[0]) if len(block) > 1 else None
    name = named_in(block[1], names) if header else None
    if not name:
        return None
    outcome = header.group(1) or PASSED
    text = "\n".join(block)
    reason = REASON.search(text, max(text.rfind(TIMELINE_END), 0)) if outcome != PASSED else None
    return Result(name, outcome, float(header.group(2)), reason.group(1).strip() if reason else "")


def read_results(lines, names):
    """Yields the result of each of the named tests as soon as it is complete."""
    block = []
    for line in lines:
        line = line.rstrip("\n")
        if line != DELIMITER:
            block.append(line)
            continue
        result = result_of(block, names)
        if result:
            yield result
        block = []
