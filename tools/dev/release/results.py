"""The results of the judges, and the code to which they belong.

Each judge has one JSON file with its last result. A result names its commit and the digest of the code in that commit.
It is current for every commit with the same digest, so a commit of results or of prose leaves it current."""
import dataclasses
import hashlib
import json
import os
import re
import subprocess

FOLDER = "tools/dev/release/results"
# Programs embed the pages of templates, and a slow test runs the commands of the tutorial.
PAGES_THAT_ARE_CODE = re.compile(r"(.*/)?(template|testdata)/.*|docs/tutorials/(controller|platform)\.md")


@dataclasses.dataclass(frozen=True)
class Result:
    passed: bool
    detail: str  # the judge's proof, or why it has failed
    commit: str
    code: str  # the digest
    date: str  # in UTC
    seconds: int
    system: str
    earlier_failures: int  # of this judge on the same code


def read_result(root, name):
    """Returns None if the file is missing or damaged."""
    try:
        result = Result(**json.loads((root / FOLDER / f"{name}.json").read_text()))
    except (OSError, ValueError, TypeError):
        return None
    is_intact = all(type(getattr(result, field.name)) is field.type for field in dataclasses.fields(Result))
    return result if is_intact else None


def write_result(root, name, result):
    write_atomically(root / FOLDER / f"{name}.json", json.dumps(dataclasses.asdict(result), indent=2) + "\n")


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


@dataclasses.dataclass(frozen=True)
class Tree:
    """The state of the working tree at one moment."""
    commit: str
    code: str  # the digest of the commit's code
    uncommitted: list  # paths of code
    written: dict  # the time of the last change of each file of code; it also shows a change that was undone

    @staticmethod
    def read(root):
        def git(*words):
            output = subprocess.check_output(["git", "--no-optional-locks", "-C", root, *words], text=True)
            return output.split("\0")[:-1] if "-z" in words else output.strip()

        commit = git("rev-parse", "HEAD")
        entries = {entry.partition("\t")[2]: entry for entry in git("ls-tree", "-r", "-z", commit)}
        paths = list(filter(is_code, entries))
        changed = [line[3:] for line in git("status", "--porcelain", "-z", "--no-renames", "--untracked-files=all")]
        return Tree(commit=commit,
                    code=hashlib.sha256("\0".join(entries[path] for path in paths).encode()).hexdigest()[:16],
                    uncommitted=list(filter(is_code, changed)),
                    written={path: os.lstat(root / path).st_mtime_ns for path in paths if os.path.lexists(root / path)})

    def changes_since(self, earlier):
        """Returns the paths of code that have changed since a tree without uncommitted code."""
        touched = {path for path, _ in self.written.items() ^ earlier.written.items()}
        return sorted(touched.union(self.uncommitted)) or (["HEAD"] if self.code != earlier.code else [])

    def state_of(self, result):
        if result is None:
            return "missing"
        if self.uncommitted or result.code != self.code:
            return "stale"
        return "passed" if result.passed else "failed"
