"""Each standard checker finds a planted fault with this repository's settings, and only that."""

import pathlib
import shutil
import subprocess
import tempfile
import unittest

import standard
from source_tree import SourceTree

REPOSITORY = pathlib.Path(__file__).resolve().parents[3]
SETTINGS = [".clang-format", ".clang-tidy", "CMakePresets.json", "mypy.ini", "ruff.toml"]
PROJECT = """cmake_minimum_required(VERSION 3.25)
project(planted LANGUAGES CXX)
include_directories(.)
add_library(planted node/a.cpp node/b.cpp)
add_custom_target(generated_files)
add_custom_target(sdk_test_schemas)
"""
COUNTER = """struct __attribute__((capability("mutex"))) Lock {};
struct Counter {
  Lock lock;
  int value ANNOTATION;
};
"""


class Checkers(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in SETTINGS:
            shutil.copy(REPOSITORY / name, self.root)

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)

    def complaints(self, checker, *arguments):
        return "\n".join(checker(self.root, SourceTree.read(self.root), *arguments))

    def finds(self, checker, path, good, bad, complaint):
        self.write(path, good)
        self.assertEqual("", self.complaints(checker))
        self.write(path, bad)
        self.assertIn(complaint, self.complaints(checker))

    def commit(self):
        identity = ["-c", "user.name=test", "-c", "user.email=test@local.test"]
        for arguments in (["init"], ["add", "."], [*identity, "commit", "--allow-empty", "-m."]):
            subprocess.run(["git", *arguments], cwd=self.root, capture_output=True, check=True)

    def test_clang_format_finds_and_fixes_a_layout(self):
        self.finds(standard.clang_format, "a.hpp", "int a;\n", "int  a;\n", "a.hpp:1: not format")
        standard.fix(self.root, SourceTree.read(self.root))
        self.assertEqual("", self.complaints(standard.clang_format))

    def test_ruff_reads_scripts_without_a_suffix(self):
        head = "#!/usr/bin/env python3\n"
        self.finds(standard.ruff, "run", head + "a = 1\n", head + "a = b\n", "F821")
        self.finds(standard.ruff, "run", head + "a = 1\n", head + "a=1\n", "tools/tidy --fix")
        self.finds(standard.ruff, "run", "#!/bin/sh\n", head + "#" + " a" * 50 + "\n", "E501")

    def test_ruff_limits_branches_and_not_lines(self):
        head = "def f(a):\n"
        plain, branching = "    a()\n" * 200, "    if a:\n        a()\n" * 15
        self.finds(standard.ruff, "a.py", head + plain, head + branching, "C901")

    def test_shellcheck_finds_a_missing_quote(self):
        self.finds(standard.shellcheck, "run", '#!/bin/sh\nrm "$1"\n', "#!/bin/sh\nrm $1\n", "2086")

    def test_mypy_finds_a_function_without_types(self):
        path = standard.SHIPPED_PYTHON[-1]
        self.finds(standard.mypy, path, "def f() -> None: ...", "def f(): ...", "no-untyped-def")

    def test_the_shipped_python_exists(self):
        for path in (*standard.SHIPPED_PYTHON, standard.SDK_TYPES_TEST):
            self.assertTrue((REPOSITORY / path).exists(), path)

    def test_clang_tidy_reads_what_has_changed(self):
        def check():
            paths = standard.changed_paths(self.root, standard.default_base(self.root))
            return self.complaints(standard.clang_tidy, paths)

        self.assertIsNone(standard.default_base(self.root))
        self.write("CMakeLists.txt", PROJECT)
        self.write(".gitignore", "/build*/")
        self.write("node/a.hpp", COUNTER.replace("ANNOTATION", ""))
        self.write("node/a.cpp", '#include "node/a.hpp"\nint f(Counter& c) { return c.value; }\n')
        self.write("node/b.cpp", "double half(int a) { return 1.0 + a / 2; }\n")
        self.commit()
        self.commit()
        self.assertEqual("", check())

        # A change of a header is checked through its source.
        self.write("node/a.hpp", COUNTER.replace("ANNOTATION", "__attribute__((guarded_by(lock)))"))
        self.assertRegex(check(), r"node/a.cpp:2:.*thread-safety")
        self.commit()
        self.assertRegex(check(), r"node/a.cpp:2:.*thread-safety")
        self.assertNotIn("b.cpp", check())

        both = self.complaints(standard.clang_tidy, {"node/a.cpp", "node/b.cpp"})
        self.assertRegex(both, r"(?s)node/a.cpp:2:.*node/b.cpp:1:.*integer-division")

        for path in ("node/a.cpp", "node/b.cpp"):
            self.write(path, "namespace {\nstruct Private {};\n}\n")
        self.assertEqual("", check())

        self.write("node/c.cpp", "int c;\n")
        self.assertIn("node/c.cpp:1: no target compiles", check())


if __name__ == "__main__":
    unittest.main()
