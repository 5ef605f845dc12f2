"""The files tidy looks at, as values: path, text, and for C++ the text without comments and
strings."""

import os
import pathlib
import re
from dataclasses import dataclass, field
from functools import cached_property

SKIPPED_FOLDERS = re.compile(r"^(\.git|\.cache|build.*|__pycache__|node_modules)$")
CODE_SUFFIXES = {".cpp", ".hpp", ".py", ".sh", ".capnp", ".cmake", ".md", ".txt", ".yaml"}
CPP_SUFFIXES = {".cpp", ".hpp"}

INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*(?P<name>[<"][^>"\n]+[>"])', re.MULTILINE)
TOKEN = re.compile(
    r"//[^\n]*|/\*.*?\*/"
    r'|R"(?P<tag>[^()\s]{0,16})\(.*?\)(?P=tag)"'
    r'|"(?:[^"\\\n]|\\.)*"'
    r"|(?<![0-9a-fA-F])'(?:[^'\\\n]|\\.)+'",
    re.DOTALL,
)


def without_comments_and_strings(text):
    """The same text with comments and string contents blanked; line numbers stay."""

    def blank(match):
        token = match.group(0)
        if token.startswith("/"):
            return re.sub(r"[^\n]", " ", token)
        return '"' + re.sub(r"[^\n]", " ", token[1:-1]) + '"'

    # The names in #include "..." are kept: rules read them from the raw text.
    return TOKEN.sub(blank, text)


def starts_like_a_script(path):
    with open(path, "rb") as file:
        return file.read(2) == b"#!"


@dataclass(frozen=True)
class SourceFile:
    path: str  # from the root, with /
    text: str

    @cached_property
    def suffix(self):
        return pathlib.PurePosixPath(self.path).suffix

    @property
    def is_cpp(self):
        return self.suffix in CPP_SUFFIXES

    @property
    def is_header(self):
        return self.suffix == ".hpp"

    @property
    def is_python(self):
        return self.suffix == ".py" or bool(re.match(r"#!.*\bpython3\b", self.text))

    @property
    def is_shell(self):
        return self.suffix == ".sh" or bool(re.match(r"#!.*\b(ba)?sh\b", self.text))

    @property
    def is_script(self):
        return self.is_python or self.is_shell

    @property
    def name(self):
        return self.path.rsplit("/", 1)[-1]

    @property
    def folder(self):
        return self.path.rsplit("/", 1)[0] if "/" in self.path else ""

    @property
    def stem(self):
        return self.path[: -len(self.suffix)] if self.suffix else self.path

    @cached_property
    def lines(self):
        return self.text.splitlines()

    @cached_property
    def code(self):
        return without_comments_and_strings(self.text)

    @cached_property
    def includes(self):
        """A list of (line number, what is included)."""
        return [
            (self.text.count("\n", 0, match.start("name")) + 1, match.group("name"))
            for match in INCLUDE.finditer(self.text)
        ]


@dataclass
class SourceTree:
    files: list = field(default_factory=list)
    paths: set = field(
        default_factory=set
    )  # of every file and folder, also those that are not read

    @staticmethod
    def read(root):
        files, paths = [], set()
        for folder, folders, names in os.walk(root):
            folders[:] = sorted(f for f in folders if not SKIPPED_FOLDERS.match(f))
            above = pathlib.PurePath(folder).relative_to(root)
            paths.update((above / name).as_posix() for name in folders + names)
            if "testdata" in above.parts:
                continue
            for name in sorted(names):
                path = pathlib.Path(folder, name)
                if path.is_symlink() or path.stat().st_size > 4_000_000:
                    continue
                if path.suffix in CODE_SUFFIXES or starts_like_a_script(path):
                    text = path.read_text(encoding="utf-8", errors="replace")
                    files.append(SourceFile(path.relative_to(root).as_posix(), text))
        return SourceTree(files, paths)

    def cpp(self):
        return [file for file in self.files if file.is_cpp]

    def code(self):
        return [file for file in self.files if file.is_cpp or file.is_script]

    def pure_folders(self):
        """Folders whose module is declared PURE. A folder without a CMakeLists.txt belongs to the
        one above it."""
        lists = {
            file.folder: re.sub(r"#[^\n]*", "", file.text)
            for file in self.files
            if file.name == "CMakeLists.txt"
        }
        return {
            folder
            for folder in {file.folder for file in self.files}
            if re.search(
                r"shoal_module\(\s*\w+\s+PURE\b",
                lists.get(folder, lists.get(folder.rpartition("/")[0], "")),
            )
        }


def fault(file, line, what, remedy):
    return f"{file.path}:{line}: {what}. {remedy}"
