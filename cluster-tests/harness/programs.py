"""Finds the programs that a script starts. They are built if necessary, unless the user names a
folder."""

import os
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
NODE = ("shoald", "shoal-dns", "shoal-guard", "shoal-shim", "shoal-backup")
CLUSTER = (*NODE, "shoal")


def add_programs_flag(parser, names):
    """Adds the flag --programs, whose value is the `folder` of find_programs()."""
    parser.add_argument(
        "--programs",
        metavar="FOLDER",
        help=f"where {', '.join(names)} are (default: they are built)",
    )


def find_programs(folder, names, release=False):
    """Returns the folder that contains the programs `names`. If `folder` is None, builds them and
    returns the build folder. Exits with a message if a program is missing or cannot be built.
    Benchmarks ask for a `release` build, and get a warning if the programs come from another."""
    script = os.path.basename(sys.argv[0])
    if folder is None:
        flags = ["--quiet", "--release"] if release else ["--quiet"]
        if (
            subprocess.run(
                [os.path.join(ROOT, "tools/build"), *flags, *names], check=False
            ).returncode
            != 0
        ):
            sys.exit(f"{script}: cannot build {', '.join(names)}; see the messages above")
        folder = os.path.join(
            ROOT, os.environ.get("SHOAL_BUILD_DIR", "build-release" if release else "build"), "bin"
        )
    missing = [name for name in names if not os.access(os.path.join(folder, name), os.X_OK)]
    if missing:
        sys.exit(
            f"{script}: {', '.join(missing)} not found in {folder}; "
            f"build with tools/build {' '.join(missing)}"
        )
    if release and (kind := build_type(folder)) not in ("Release", None):
        print(
            f"{script}: {folder} is a {kind} build, so the figures say nothing about a release",
            file=sys.stderr,
        )
    return os.path.abspath(folder)


def optimized_programs():
    """Builds the shoald that a release ships, and returns its folder."""
    built = subprocess.run(
        [ROOT / "tools/dev/optimize"], stdout=subprocess.PIPE, text=True, check=False
    )
    if built.returncode != 0:
        sys.exit(
            f"{os.path.basename(sys.argv[0])}: cannot build the optimized shoald; "
            "see the messages above"
        )
    return built.stdout.strip()


def build_type(folder):
    """Returns CMake's build type of a folder with programs, or None if it is not in a build
    folder."""
    cache = pathlib.Path(folder).resolve().parent / "CMakeCache.txt"
    return (
        re.search(r"^CMAKE_BUILD_TYPE:\w+=(.*)", cache.read_text(), re.MULTILINE)[1]
        if cache.exists()
        else None
    )
