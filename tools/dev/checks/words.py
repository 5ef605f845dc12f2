"""Rules of words: names of files and types, debt, and names of machines that do not belong here."""

import re

from source_tree import fault

UNNAMED = "Manager|Helper|Util|Utils|Handler|Data|Info|Base"
TYPE = re.compile(
    rf"\b(?:class|struct)\s+(?P<name>{UNNAMED}|\w+(?:Manager|Helper|Utils?))\b(?!\s*::)"
)
# Written so that this file does not contain what it looks for.
DEBT = re.compile(r"\b(TO" r"DO|FIX" r"ME|XX" r"X|HA" r"CK)\b")
MACHINES = re.compile(
    r"/wor[k]/|\b(pypi|npmjs|crates|rubygems|docker|quay|gcr)[.](org|com|io)\b|registry[.]k8s[.]io"
)
MACHINES_ALLOWED = re.compile(r"^(schema|docs|cluster-tests)/")
UNSAFE_AWAIT = re.compile(
    r"(?<!operator )\bco_await\b[^;]*[{[?]|(\b(if|while|switch) "
    r"\(\W*|(\?|&&|\|\|)[^;(){]*)co_await\b"
)
# A variable that is assigned twice its own value, up to a limit.
DOUBLING = re.compile(
    r"(?<![\w.>])([\w.]+(?:->[\w.]+)*) =\s[^;{}]*?"
    r"\bstd::(?:min|clamp)(?:<\w+>)?\(\s*(?:2 \* \1|\1 \* 2),"
)
# Threads and timers may "wake up". The type journal::Wake is declared outside of these folders.
WAKE = re.compile(r"(?<!journal::)(?:(?<![A-Za-z])w|W)(?:akes?|oken)(?![a-z]|[ -]up)")
ENQUEUERS = ("actors/controllers/", "actors/scheduler/", "actors/timeline/")
OUTSIDE_NAMES = {
    "CMakeLists.txt",
    "README.md",
    "CONTRIBUTING.md",
    "CHANGELOG.md",
    "SECURITY.md",
    "LICENSE",
    "Chart.yaml",
    "NOTES.txt",
    "__init__.py",
}


def names_of_files(tree):
    for file in tree.files:
        plain = r"[a-z0-9][a-z0-9_.]*" if file.is_cpp else r"[.a-z0-9][a-z0-9_.-]*"
        name = (
            file.name.lstrip("_") if file.suffix == ".py" else file.name
        )  # Python's mark for private modules
        if file.name not in OUTSIDE_NAMES and not re.fullmatch(plain, name):
            yield fault(
                file, 1, "the file's name is not in snake_case", "Rename it: small letters and _"
            )


def names_of_types(tree):
    for file in tree.cpp():
        for number, line in enumerate(file.code.splitlines(), 1):
            match = TYPE.search(line)
            if match:
                yield fault(
                    file,
                    number,
                    f"the type {match.group('name')} has not been named yet",
                    "Say what it is in the glossary's words",
                )


def names_of_actors(tree):
    code = {file.path: file.code for file in tree.cpp()}
    for file in tree.cpp():
        if file.name.endswith("_actor.cpp"):
            name = file.name.removesuffix(".cpp").title().replace("_", "")
            if not re.search(
                rf"\b(class|struct) {name}\b[^;]*{{", file.code + code.get(file.stem + ".hpp", "")
            ):
                yield fault(
                    file,
                    1,
                    f"neither the file nor its header defines {name}",
                    "Name the file after the actor that it defines",
                )


def enqueue_not_wake(tree):
    for file in tree.files:
        if file.path.startswith(ENQUEUERS):
            for number, line in enumerate(file.lines, 1):
                if WAKE.search(line):
                    yield fault(
                        file,
                        number,
                        'objects are not "woken"',
                        'Write "enqueue" for the action, and "cause" for its reason',
                    )


def debt(tree):
    for file in tree.files:
        for number, line in enumerate(file.lines, 1):
            if DEBT.search(line):
                yield fault(
                    file,
                    number,
                    "a note of work left undone",
                    "Do it, or write an issue and say here what holds today",
                )


def machine_names(tree):
    for file in tree.files:
        if MACHINES_ALLOWED.match(file.path):
            continue
        for number, line in enumerate(file.lines, 1):
            if MACHINES.search(line):
                yield fault(
                    file,
                    number,
                    "a path or host of somebody's machine",
                    "Use a path relative to the repository, or the package manager's own defaults",
                )


def awaits(tree):
    for file in tree.cpp():
        for match in UNSAFE_AWAIT.finditer(file.code):
            yield fault(
                file,
                file.code.count("\n", 0, match.start()) + 1,
                "g++ 12 miscompiles co_await in a condition, and with a lambda or a braced "
                "initializer",
                "Give the value a name in a statement of its own",
            )


def one_backoff(tree):
    for file in tree.cpp():
        for match in DOUBLING.finditer(file.code):
            yield fault(
                file,
                file.code.count("\n", 0, match.start()) + 1,
                "a backoff is written by hand",
                "Call next_backoff() of schema/base/backoff.hpp",
            )


def pragma_once(tree):
    for file in tree.cpp():
        if file.is_header and "#pragma once" not in file.text:
            yield fault(file, 1, "a header without #pragma once", "Make it the first line")
