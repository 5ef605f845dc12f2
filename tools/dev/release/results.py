"""The results of the judges, and the code to which they belong.

Each judge has one JSON file with its last result. A result of the gate holds for one package. That
of a scheduled judge holds until the judge runs again."""

import dataclasses
import hashlib
import json
import os
import re
import subprocess

FOLDER = "tools/dev/release/results"
# Programs embed the pages of templates, and a slow test runs the commands of the tutorial.
PAGES_THAT_ARE_CODE = re.compile(
    r"(.*/)?(template|testdata)/.*|docs/tutorials/(controller|platform)\.md"
)
TEST_CODE = re.compile(
    r"(cluster-tests|tools/dev/release|\.github)/.*|.*/testdata/.*|.*_test\.\w+"
    r"|tools/(test|dev/tsan_suppressions|(operations/ui|sdk/python)/tests/.*)"
)


@dataclasses.dataclass(frozen=True)
class Result:
    passed: bool
    detail: str  # the judge's proof, or why it has failed
    commit: str  # of the package, if the judge tests one
    commit_count: int  # of that commit and its ancestors
    package: str  # its SHA-256, or empty
    code: str  # the digest of the tree, which has the tests
    date: str  # in UTC
    seconds: int
    system: str
    earlier_failures: int  # of this judge on the same code
    failed_tests: list  # their names
    log_end: list  # the last lines of the log, if the judge has failed
    # All drawn inputs with which the judge has ever failed: {"command", "commit", "open"}. The
    # judge repeats the open ones.
    failed_inputs: list


def state_of(judge, result, checksum):
    """`checksum` is that of the package at the gate."""
    if result is None or (judge.in_gate and result.package != checksum):
        return "missing"
    return "passed" if result.passed else "failed"


def read_result(root, name):
    """Returns None if the file is missing or damaged."""
    try:
        result = Result(**json.loads((root / FOLDER / f"{name}.json").read_text()))
    except (OSError, ValueError, TypeError):
        return None
    is_intact = all(
        type(getattr(result, field.name)) is field.type for field in dataclasses.fields(Result)
    )
    return result if is_intact else None


def write_result(root, name, result):
    write_atomically(
        root / FOLDER / f"{name}.json", json.dumps(dataclasses.asdict(result), indent=2) + "\n"
    )


def write_atomically(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    draft = path.with_name(f".{path.name}.swp")  # git ignores it
    with draft.open("w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    draft.replace(path)


def is_code(path):
    if path.startswith((FOLDER + "/", "docs/images/")):
        return False
    return not path.endswith(".md") or bool(PAGES_THAT_ARE_CODE.fullmatch(path))


def git(root, *words):
    output = subprocess.check_output(["git", "--no-optional-locks", "-C", root, *words], text=True)
    return output.split("\0")[:-1] if "-z" in words else output.strip()


def count_commits(root, commit):
    return int(git(root, "rev-list", "--count", commit))


def product_changes_since(root, commit):
    """Returns the paths that would make a package of HEAD behave differently from one of that
    commit."""
    return [
        path
        for path in git(root, "diff", "--name-only", "--no-renames", "-z", commit, "HEAD")
        if is_code(path) and not TEST_CODE.fullmatch(path)
    ]


@dataclasses.dataclass(frozen=True)
class Tree:
    """The state of the working tree at one moment."""

    commit: str
    code: str  # the digest of the commit's code
    uncommitted: list  # paths of code
    # the time of the last change of each file of code; it also shows a change that was undone
    written: dict

    @staticmethod
    def read(root):
        commit = git(root, "rev-parse", "HEAD")
        entries = {
            entry.partition("\t")[2]: entry for entry in git(root, "ls-tree", "-r", "-z", commit)
        }
        paths = list(filter(is_code, entries))
        changed = [
            line[3:]
            for line in git(
                root, "status", "--porcelain", "-z", "--no-renames", "--untracked-files=all"
            )
        ]
        return Tree(
            commit=commit,
            code=hashlib.sha256("\0".join(entries[path] for path in paths).encode()).hexdigest()[
                :16
            ],
            uncommitted=list(filter(is_code, changed)),
            written={
                path: os.lstat(root / path).st_mtime_ns
                for path in paths
                if os.path.lexists(root / path)
            },
        )

    def changes_since(self, earlier):
        """Returns the paths of code that have changed since a tree without uncommitted code."""
        touched = {path for path, _ in self.written.items() ^ earlier.written.items()}
        return sorted(touched.union(self.uncommitted)) or (
            ["HEAD"] if self.code != earlier.code else []
        )
