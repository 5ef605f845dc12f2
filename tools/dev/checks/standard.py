"""Runs the standard checkers on a source tree. Their settings are in the root of that tree.

Each function returns the checker's complaints as a list of texts, which is empty if it has none.
"""

import collections
import concurrent.futures
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys

# Debian 12 and 13 both have this version. Other versions format and warn differently.
CLANG_FORMAT = "clang-format-19"
CLANG_TIDY = "clang-tidy-19"
# Runs Python with the pinned versions of ruff and mypy.
PYTHON = [pathlib.Path(__file__).resolve().parents[2] / "sdk/with_python", "python3", "-B"]

# The Python that ships, apart from the SDK. Its template and examples import modules that are
# generated from schemas, so types_test.py checks those.
SHIPPED_PYTHON = [
    "node/replicated/shoal-ceph",
    "node/replicated/shoal_ceph",
    "tools/images",
    "tools/move/shoal-move",
    "tools/move/shoal_move",
    "tools/packaging/kit/shoal_kit.py",
]
SDK_TYPES_TEST = "tools/sdk/python/tests/types_test.py"

# Sources that clang-tidy reads in one run, because most of its time goes into shared headers.
GROUP_BYTES_MAX = 512 * 1024
DIAGNOSTIC = re.compile(r"^(?=\S+:\d+:\d+: (?:warning|error): )", re.MULTILINE)


def run(root, *command):
    """Returns the output of the command if it fails."""
    if not shutil.which(command[0]):
        return [f"tidy: {command[0]} is missing. Run tools/setup --for tests"]
    done = subprocess.run(
        command, cwd=root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
    )
    if done.returncode == 0:
        return []
    return [done.stdout.strip() or f"tidy: {command[0]} ended with code {done.returncode}"]


def run_on(root, files, *command):
    return run(root, *command, *(file.path for file in files)) if files else []


def python_files(tree):
    return [file for file in tree.files if file.is_python]


def fix(root, tree):
    """Formats all files, and applies the safe fixes of ruff. What remains is reported later."""
    run_on(root, tree.cpp(), CLANG_FORMAT, "-i")
    run_on(root, python_files(tree), *PYTHON, "-m", "ruff", "check", "--fix")
    run_on(root, python_files(tree), *PYTHON, "-m", "ruff", "format")


def clang_format(root, tree):
    complaints = run_on(root, tree.cpp(), CLANG_FORMAT, "--dry-run", "--Werror")
    paths = re.findall(r"^(\S+):\d+:\d+: .*clang-format-violations", "".join(complaints), re.M)
    return [f"{path}:1: not formatted. Run tools/tidy --fix" for path in paths] or complaints


def ruff(root, tree):
    files = python_files(tree)
    options = ["--quiet", "--output-format=concise"]
    formatting = run_on(root, files, *PYTHON, "-m", "ruff", "format", "--check", *options)
    complaints = [f"{text}\nRun tools/tidy --fix" for text in formatting]
    return complaints + run_on(root, files, *PYTHON, "-m", "ruff", "check", *options)


def shellcheck(root, tree):
    files = [file for file in tree.files if file.is_shell]
    options = ["--format=gcc", "--external-sources", "--source-path=SCRIPTDIR"]
    return run_on(root, files, "shellcheck", *options)


def mypy(root, tree):
    complaints = []
    paths = [path for path in SHIPPED_PYTHON if path in tree.paths]
    if paths:
        complaints += run(root, *PYTHON, "-m", "mypy", "--config-file=mypy.ini", *paths)
    if SDK_TYPES_TEST in tree.paths:
        complaints += run(root, *PYTHON, SDK_TYPES_TEST)
    return complaints


def git(root, *arguments):
    """Returns the lines that git prints, or None if it fails."""
    done = subprocess.run(
        ["git", *arguments], cwd=root, capture_output=True, text=True, check=False
    )
    return done.stdout.splitlines() if done.returncode == 0 else None


def default_base(root):
    """Returns the commit before the current branch, or else before the last commit. Returns HEAD
    in a clone without earlier commits, and None outside of a repository."""
    for arguments in (
        ["merge-base", "origin/main", "HEAD~"],
        ["rev-parse", "HEAD~"],
        ["rev-parse", "HEAD"],
    ):
        if lines := git(root, *arguments):
            return lines[0]
    return None


def changed_paths(root, base):
    """Returns the files that differ from the commit `base`, or None if git does not know it."""
    changed = git(root, "diff", "--name-only", "--relative", base, "--")
    if changed is None:
        return None
    return {*changed, *git(root, "ls-files", "--others", "--exclude-standard")}


def sources_for(tree, paths):
    """Returns the sources among `paths`, and for each header one source that includes it."""
    includers = collections.defaultdict(list)
    for file in tree.cpp():
        for _, name in file.includes:
            includers[name.strip('"')].append(file.path)

    def source_of(header):
        # The source beside a header defines its functions, so it is the best choice.
        own = header.removesuffix(".hpp") + ".cpp"
        reached = [header]
        for path in reached:
            if path.endswith(".cpp"):
                return path
            new = [each for each in includers[path] if each not in reached]
            reached += sorted(new, key=lambda each: each != own)
        return None

    return {source_of(file.path) for file in tree.cpp() if file.path in paths} - {None}


def groups_of(root, sources):
    """Splits the sources into lists that compile together: those of one target of the build."""
    by_target = collections.defaultdict(list)
    for entry in json.loads((root / "build-editor/compile_commands.json").read_text()):
        path = os.path.relpath(entry["file"], root)
        if path in sources:
            target = re.search(r"CMakeFiles/([^/]+)\.dir/", entry["command"])[1]
            by_target[target].append(path)

    groups = []
    for paths in by_target.values():
        filled = GROUP_BYTES_MAX
        for path in paths:
            if filled >= GROUP_BYTES_MAX:
                groups.append([])
                filled = 0
            groups[-1].append(path)
            filled += (root / path).stat().st_size
    return groups


def clang_tidy(root, tree, paths):
    """Checks the C++ files among `paths`, also with clang's -Wthread-safety."""
    sources = sources_for(tree, paths)
    print(f"tidy: clang-tidy reads {len(sources)} sources", file=sys.stderr)
    if not sources:
        return []
    failure = run(root, "cmake", "--preset", "editor")
    failure = failure or run(root, "cmake", "--build", "--preset", "editor")
    if failure:
        return failure

    def check(group):
        includes = [f"--extra-arg=-include{root / path}" for path in group[:-1]]
        outputs = run(root, CLANG_TIDY, "-p", "build-editor", "--quiet", *includes, group[-1])
        if len(group) > 1 and "[clang-diagnostic-error]" in "".join(outputs):
            # Private names may clash between sources that the build compiles in different batches.
            half = len(group) // 2
            return check(group[:half]) + check(group[half:])
        return outputs

    groups = groups_of(root, sources)
    complaints = [
        f"{path}:1: no target compiles this source. Add it to a module or a program"
        for path in sources.difference(*groups)
    ]
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for number, outputs in enumerate(pool.map(check, groups), 1):
            if number % 10 == 0:
                print(
                    f"tidy: clang-tidy has read {number} of {len(groups)} groups", file=sys.stderr
                )
            for output in outputs:
                # Many groups report the same line of a header. The caller removes equal texts.
                output = re.sub(
                    r"(?m)^(\d+ \w+.* generated\.|Error while processing .*)$", "", output
                )
                diagnostics = DIAGNOSTIC.split(output.replace(f"{root}/", ""))
                complaints += [text.strip() for text in diagnostics if text.strip()]
    return complaints
