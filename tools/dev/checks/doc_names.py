"""Rules of names in the pages: what a page names in backticks exists in the tree.

A page is README.md, CONTRIBUTING.md, SECURITY.md or a file below docs/ other than a decision.
Blocks of commands and output are not read."""

import fnmatch
import posixpath
import re

from source_tree import fault

PAGE = re.compile(r"^((README|CONTRIBUTING|SECURITY)\.md|docs/(?!decisions/).+\.md)$")
BLOCK = re.compile(r"^ *```.*?^ *```|^(?: {4}|\t).*?$", re.DOTALL | re.MULTILINE)
SPAN = re.compile(r"`([^`]+)`")
SOURCE_NAME = re.compile(r"[\w*][\w*./-]*\.(cpp|hpp|py|capnp|cmake)")
PATH = re.compile(r"[\w.*-]+(/[\w.*-]+)+/?|[\w.-]+/")
# `Type::name`, `name()`, `Type::name()`, with or without arguments
CODE_NAME = re.compile(r"(?P<scope>(?:\w+::)*)(?P<name>\w+)(?P<call>\(.*\))?")
LINK = re.compile(r"\]\((?P<file>[^)#:\s]*)(?:#(?P<heading>[^)\s]+))?\)")
OPTION = re.compile(r"(?:-D|\b)(SHOAL_[A-Z_]+)\b")  # of CMake, or a variable of the environment


def spans(page):
    """(line, text) of what stands in backticks, outside blocks."""
    text = BLOCK.sub(lambda block: re.sub(r"[^\n]", " ", block.group()), page.text)
    line, seen = 1, 0
    for span in SPAN.finditer(text):
        line += text.count("\n", seen, span.start())
        seen = span.start()
        yield line, " ".join(span.group(1).split())


def is_path(word, folders):
    """Whether a word can only be a path of this tree: node/n1 is also what kubectl calls a node."""
    top, _, rest = word.partition("/")
    return (
        PATH.fullmatch(word) is not None
        and top in folders
        and rest != ""
        and not (top == "node" and "/" not in rest)
    )


def exists(word, paths):
    """Whether the tree has this path, or a file whose path ends in it."""
    word = word.rstrip("/")
    if "*" in word:
        return any(
            fnmatch.fnmatchcase(path, word) or fnmatch.fnmatchcase(path, "*/" + word)
            for path in paths
        )
    return word in paths or any(path.endswith("/" + word) for path in paths)


def files_in_pages(tree):
    folders = {path.split("/", 1)[0] for path in tree.paths if "/" in path}
    for page in tree.files:
        if PAGE.match(page.path):
            for line, text in spans(page):
                for word in text.split():
                    named = SOURCE_NAME.fullmatch(word) or is_path(word, folders)
                    if named and not exists(word, tree.paths):
                        yield fault(
                            page,
                            line,
                            f"`{word}` does not exist",
                            "Name the file that has this part now, or remove the sentence",
                        )


def mentions(file, names):
    """Whether the code of one file has all of these words."""
    return all(name in file.text for name in names) and all(
        re.search(rf"\b{name}\b", file.code) for name in names
    )


def code_names_in_pages(tree):
    sources = [
        file for file in tree.files if file.is_cpp or file.suffix in (".capnp", ".py", ".cmake")
    ]
    known = {}
    for page in tree.files:
        if PAGE.match(page.path):
            for line, text in spans(page):
                match = CODE_NAME.fullmatch(text)
                if match is None or not (match["scope"] or match["call"]):
                    continue
                names = tuple(match["scope"].split("::")[-2:-1]) + (match["name"],)
                if names not in known:
                    known[names] = any(mentions(file, names) for file in sources)
                if not known[names]:
                    yield fault(
                        page,
                        line,
                        f"no source has `{text}`",
                        "Write the name that the code has now; name functions of others without ()",
                    )


def options_in_pages(tree):
    for page in tree.files:
        if PAGE.match(page.path):
            for line, text in enumerate(page.lines, 1):
                for name in OPTION.findall(text):
                    if not any(name in file.text for file in tree.files if file.suffix != ".md"):
                        yield fault(
                            page,
                            line,
                            f"nothing reads {name}",
                            "Write the option that there is now, or remove the sentence",
                        )


def anchors(page):
    """What # may name in a page: its headings as GitHub writes them in links."""
    text = re.sub(r"^```.*?^```", "", page.text, flags=re.DOTALL | re.MULTILINE)
    for heading in re.findall(r"^#+ +(.+?) *$", text, re.MULTILINE):
        yield re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


def links_in_pages(tree):
    pages = {file.path: file for file in tree.files if file.suffix == ".md"}
    for page in pages.values():
        for line, text in enumerate(page.lines, 1):
            for link in LINK.finditer(text):
                target = (
                    posixpath.normpath(posixpath.join(page.folder, link["file"]))
                    if link["file"]
                    else page.path
                )
                if target not in tree.paths:
                    yield fault(
                        page,
                        line,
                        f"the link to {link['file']} leads nowhere",
                        "Link to a page that exists",
                    )
                elif (
                    link["heading"]
                    and target in pages
                    and link["heading"] not in anchors(pages[target])
                ):
                    yield fault(
                        page,
                        line,
                        f"{target} has no heading #{link['heading']}",
                        "Link to a heading that the page has now",
                    )
