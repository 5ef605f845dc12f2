"""Checks the packages that tools/package makes of $SHOAL_BUILD_DIR, or else the file $SHOAL_PACKAGE
and its neighbours."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The libraries of Ubuntu 22.04, the oldest system for which the package is made. Later systems
# provide the same names.
OLDEST = {
    "libarchive13": "3.6.0",
    "libbz2-1.0": "1.0.8",
    "libc-ares2": "1.18.1",
    "libc6": "2.35",
    "libcurl4": "7.81.0",
    "libgcc-s1": "12",
    "liblz4-1": "1.9.3",
    "libmnl0": "1.0.4-3",
    "libnghttp2-14": "1.43.0",
    "libpcre2-8-0": "10.39",
    "libssl-dev": "3.0.2",
    "libssl3": "3.0.2",
    "libstdc++6": "12",
    "libsystemd0": "249",
    "libunbound8": "1.13.1",
    "libxxhash0": "0.8.1",
    "libyaml-0-2": "0.2.2",
    "libzstd1": "1.4.8",
    "zlib1g": "1:1.2.11.dfsg",
}


def output(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def setUpModule():
    global PACKAGE, PACKAGES, FILES
    FILES = Path(unittest.enterModuleContext(tempfile.TemporaryDirectory()))
    PACKAGE = Path(
        os.environ.get("SHOAL_PACKAGE") or output(ROOT / "tools/package", FILES / "shoal_1.2.3.deb")
    )
    PACKAGES = [
        PACKAGE.with_name(PACKAGE.name.replace("shoal", name, 1))
        for name in ("shoal", "shoal-dev", "shoal-dbgsym")
    ]
    for package in PACKAGES:
        output("dpkg-deb", "--extract", package, FILES)


class Contents(unittest.TestCase):
    def test_lintian_reports_no_error(self):
        self.assertEqual(
            subprocess.call(["lintian", "--allow-root", "--fail-on", "error", *PACKAGES]), 0
        )

    def test_the_package_and_the_program_name_the_same_commit(self):
        commit = re.search(r"\.g([0-9a-f]{12})", output("dpkg-deb", "--field", PACKAGE, "Version"))[
            1
        ]
        self.assertIn(f"(commit {commit}", output(FILES / "usr/bin/shoal", "--version"))
        self.assertEqual(output("git", "-C", ROOT, "cat-file", "-t", commit), "commit")

    def test_each_program_has_its_symbols_in_the_other_package(self):
        for program in (FILES / "usr/bin").iterdir():
            if program.read_bytes().startswith(b"\x7fELF"):
                text = output("readelf", "--sections", "--notes", program)
                self.assertNotIn(".symtab", text, program)
                symbols = re.search(r"Build ID: (..)(\w+)", text).expand(
                    r"usr/lib/debug/.build-id/\1/\2.debug"
                )
                self.assertTrue(" main\n" in output("nm", "--no-sort", FILES / symbols), program)

    def test_private_libraries_are_loaded_and_have_licences(self):
        loaded = dict(re.findall(r"(\S+) => (\S+)", output("ldd", FILES / "usr/bin/shoald")))
        private = {
            name.split(".")[0] for name, path in loaded.items() if path.startswith(str(FILES))
        }
        self.assertLessEqual({"librocksdb", "libsnappy", "libjemalloc"}, private)
        self.assertFalse(private & {"libssl", "libcrypto", "libzstd"})
        self.assertIn(
            "Apache", next(FILES.glob("usr/share/shoal/licences/shoal/librocksdb*")).read_text()
        )

    def test_an_unknown_commit_is_refused(self):
        ended = subprocess.run(
            [ROOT / "tools/package", FILES / "other.deb"],
            env=os.environ | {"GIT_DIR": "/absent"},
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertIn("cannot tell the commit", ended.stderr)
        self.assertFalse((FILES / "other.deb").exists())

    def test_a_compiler_of_no_package_leads_to_the_chroot(self):
        ended = subprocess.run(
            ["unshare", "--user", ROOT / "tools/package", FILES / "other.deb"],
            env=os.environ | {"CXX": str(ROOT / "tools/build"), "SHOAL_BUILD_DIR": ""},
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertIn("a chroot needs root", ended.stderr)

    def test_bad_arguments_are_refused(self):
        for words in (
            ["--arch", "riscv64"],
            ["--arch"],
            ["a.deb", "b.deb"],
            ["--kit", "a.deb"],
            ["/tmp"],
        ):
            self.assertEqual(
                subprocess.run(
                    [ROOT / "tools/package", *words], capture_output=True, check=False
                ).returncode,
                2,
                words,
            )


class Dependencies(unittest.TestCase):
    """Only a package that was built on Debian 12 can pass."""

    def test_the_oldest_system_has_all_libraries(self):
        for package in PACKAGES:
            for name, version in re.findall(
                r"\b(z?lib[^ ,]+)(?: \(>= (.*?)\))?",
                output("dpkg-deb", "--field", package, "Depends"),
            ):
                with self.subTest(f"{name} {version}"):
                    output("dpkg", "--compare-versions", OLDEST[name], ">=", version)


if __name__ == "__main__":
    unittest.main()
