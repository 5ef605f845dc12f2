"""Rules of the layout: a namespace follows its folder, and a top-level folder is easy to survey."""

import re
from collections import defaultdict

from source_tree import fault

OPENING = re.compile(r"^namespace (?P<name>shoal[\w:]*) \{$", re.MULTILINE)
BRACE = re.compile(r"[{}]")
# These may follow the name of a folder.
INNER_NAMESPACES = {"testing", "detail", "sample"}
# The paths that may also use a namespace that is not named after one of their folders.
EXCEPTIONS = [
    (r"schema/(base|actor)/|actors/runtime/", r"shoal(::detail)?"),
    (
        r"schema/(actor|codec/mail)/bind_",
        r"shoal::mail::as",
    ),  # the generated code calls these bindings
    (r"schema/kinds/", r"shoal(::\w+)?"),  # each API group has a generated namespace
    (r"schema/(model|codec|compiler)/", r"shoal::schema(::compiler|::sample)?"),
    (r"node/(base/|[^/]+$)", r"shoal::node"),
]
# Beside its own code, a file may have forward declarations and specializations in other namespaces.
FOREIGN_LINES_MAX = 20
SUBFOLDERS_MAX = 12


def blocks(code):
    """Yields the number of lines within each namespace of shoal, its name, and the line that opens
    it."""
    for opening in OPENING.finditer(code):
        depth = 1
        for brace in BRACE.finditer(code, opening.end()):
            depth += 1 if brace.group() == "{" else -1
            if depth == 0:
                yield (
                    code.count("\n", opening.end(), brace.start()) - 1,
                    opening.group("name"),
                    code.count("\n", 0, opening.start()) + 1,
                )
                break


def is_allowed(file, namespace):
    folders, parts = set(file.folder.split("/")[1:]), namespace.split("::")[1:]
    if parts and parts[0] in folders and set(parts) <= folders | INNER_NAMESPACES:
        return True
    return any(
        re.match(path, file.path) and re.fullmatch(name, namespace) for path, name in EXCEPTIONS
    )


def namespaces_follow_folders(tree):
    for file in tree.cpp():
        found = list(blocks(file.code))
        has_own = any(is_allowed(file, name) for _, name, _ in found)
        for length, name, line in found:
            if not is_allowed(file, name) and (length > FOREIGN_LINES_MAX or not has_own):
                yield fault(
                    file,
                    line,
                    f"the namespace {name} does not follow the folder",
                    "Name it after a folder of this path, below the top-level folder",
                )


def top_level_folders(tree):
    subfolders = defaultdict(set)
    for file in tree.files:
        top, *below = file.folder.split("/")
        if top and not top.startswith("."):
            subfolders[top].update(below[:1])
    for top, names in subfolders.items():
        if len(names) > SUBFOLDERS_MAX:
            yield f"{top}/: {len(names)} subfolders. Group them into at most {SUBFOLDERS_MAX}"
        if f"{top}/README.md" not in tree.paths:
            yield f"{top}/: no README.md. Say in a few lines what its subfolders contain"
