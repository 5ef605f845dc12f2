"""Prints what a cold build cost, and fails if the programs exceed their budget.

    build_costs.py COSTS.tsv       written by tools/dev/checks/measure

The unit is the mean CPU time for one fixed source file, so the budget does not depend on the
machine's speed.
"""

import re
import statistics
import sys

# The mean of two cold builds with g++ 12, which cost 816 and 846 units. Lower the baseline when the
# programs become cheaper; to stay within the budget, remove something.
BASELINE_UNITS = 831
BUDGET_UNITS = BASELINE_UNITS * 1.15
SHOWN_MAX = 10
# Objects that only tests and benchmarks need.
FOR_TESTS = re.compile(
    r"^cluster-tests/|/(\w*_tests|test_\w+|lib\w*testing|libgolden|shoal-bench-\w+)\.dir/"
)


def main(path):
    with open(path, encoding="utf-8") as file:
        rows = [(float(seconds), name) for seconds, name in map(str.split, file)]
    unit = statistics.mean(seconds for seconds, name in rows if name == "reference")
    objects = sorted((row for row in rows if row[1] != "reference"), reverse=True)
    tests = sum(seconds for seconds, name in objects if FOR_TESTS.search(name))
    programs = sum(seconds for seconds, _ in objects) - tests
    for seconds, name in objects[:SHOWN_MAX]:
        print(f"build: {seconds:6.1f} s  {name.rpartition('/')[2].removesuffix('.o')}")
    print(
        f"build: {programs:.0f} CPU-seconds for the programs and {tests:.0f} for the tests, "
        f"in {len(objects)} objects"
    )
    print(
        f"build: the programs cost {programs / unit:.0f} units of {unit:.2f} s; "
        f"the budget is {BUDGET_UNITS:.0f}"
    )
    if programs / unit > BUDGET_UNITS:
        sys.exit(
            "build: the programs exceed their budget. Remove code, "
            "or thin the headers that the batches above include"
        )


if __name__ == "__main__":
    main(sys.argv[1])
