"""bench/compare reads the profiles of callgrind correctly."""

import unittest

from callgrind import function_name, read_profile

PROFILE = """\
events: Ir
summary: 165

ob=(1) /bin/shoald
fn=(1) shoal::(anonymous namespace)::plan(int)
0 10
cob=(2) /lib/libjemalloc.so.2
cfn=(2) operator new(unsigned long)
calls=3 0
0 90
+2 5
cfn=(3) shoal::(anonymous namespace)::plan(int)'2
calls=1 0
* 60

fn=(3)
0 20
cob=(2)
cfn=(2)
calls=1 0
0 40

ob=(2)
fn=(2)
0 100
cfn=(4) malloc
calls=4 0
0 30

fn=(5) 0x0000000000012340
0 30
"""


class Callgrind(unittest.TestCase):
    def test_instructions_count_once_for_the_function_that_runs_them(self):
        self.assertEqual(
            read_profile(PROFILE.splitlines(keepends=True))["instructions"],
            {"shoal::plan": 35, "operator new": 100, "(libjemalloc.so.2)": 30},
        )

    def test_allocations_count_once_for_the_caller_of_the_allocator(self):
        self.assertEqual(
            read_profile(PROFILE.splitlines(keepends=True))["allocations"], {"shoal::plan": 4}
        )

    def test_names_lose_their_parameters(self):
        self.assertEqual(
            function_name("a::B<c<d>, e (f)>::g[abi:cxx11](h<i>) const [clone .isra.0]", ""),
            "a::B::g",
        )


if __name__ == "__main__":
    unittest.main()
