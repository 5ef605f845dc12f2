"""The budget of the build counts the programs, in units that do not depend on the machine."""

import contextlib
import io
import tempfile
import unittest

import build_costs


def check(unit, programs):
    with tempfile.NamedTemporaryFile("w") as costs, contextlib.redirect_stdout(io.StringIO()):
        costs.write(
            f"{unit}\treference\n{programs * unit}\tnode/CMakeFiles/libnode.dir/libnode_0.cpp.o\n"
            "99999\tnode/CMakeFiles/node_tests.dir/node_tests_0.cpp.o\n"
        )
        costs.flush()
        build_costs.main(costs.name)


class Budget(unittest.TestCase):
    def test_the_limit_is_15_percent_on_fast_and_slow_machines(self):
        for unit in (0.5, 3):
            check(unit, build_costs.BASELINE_UNITS * 1.14)
            with self.assertRaises(SystemExit):
                check(unit, build_costs.BASELINE_UNITS * 1.16)


if __name__ == "__main__":
    unittest.main()
