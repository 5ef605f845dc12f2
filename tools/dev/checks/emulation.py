"""Rule of the list of tests that qemu-user cannot run: each entry names a test that exists.

Only a scheduled judge uses that list, so nothing else notices soon that a test was renamed.
"""

import fnmatch
import re

from source_tree import fault

LIST = "tools/dev/cmake/emulation.cmake"
ENTRY = re.compile(r"\b[A-Z]\w*\.[\w*]+")
TEST = re.compile(r"\bTEST(?:_F)?\(\s*(\w+),\s*(\w+)")


def excluded_tests_exist(tree):
    tests = [".".join(names) for file in tree.cpp() for names in TEST.findall(file.code)]
    for file in tree.files:
        if file.path != LIST:
            continue
        for number, line in enumerate(file.lines, 1):
            for entry in ENTRY.findall(line.partition("#")[0]):
                if not fnmatch.filter(tests, entry):
                    yield fault(
                        file, number, f"no test matches {entry}", "Rename the entry, or remove it"
                    )
