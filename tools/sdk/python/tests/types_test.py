"""Checks the type hints of the SDK, the template and the examples with mypy --strict."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from fake_shoald import SDK

MISTAKE = """from everything_schema import Library
def title_of(library: Library) -> int:
    return library.spec.title
"""


class TypesTest(unittest.TestCase):
    def test_only_a_planted_mistake_is_found(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for project in (SDK / "template", *(SDK / "examples").iterdir(), SDK.parent / "testdata"):
            shutil.copytree(project, folder, dirs_exist_ok=True)
        for schema in folder.glob("*.capnp"):
            subprocess.run(
                [sys.executable, "-B", "-m", "shoal", schema], check=True, stdout=subprocess.DEVNULL
            )
        (folder / "mistake.py").write_text(MISTAKE)
        done = subprocess.run(
            [
                sys.executable,
                "-m",
                "mypy",
                "--strict",
                "--no-error-summary",
                SDK / "src/shoal",
                *folder.glob("*.py*"),
            ],
            cwd=folder,
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertRegex(
            done.stdout + done.stderr, r'\Amistake.py:3: error: .*got "str", expected "int".*\n\Z'
        )


if __name__ == "__main__":
    unittest.main()
