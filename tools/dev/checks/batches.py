"""Rule of batches: the sources of one library are compiled together (tools/dev/cmake/shoal.cmake),
so a name that one of them keeps to itself must not be in the way of its neighbours."""

import re
from collections import defaultdict

from functions import CONTROL
from source_tree import fault

MARK = re.compile(r"[\n{}();]")
NAMESPACE = re.compile(r"\bnamespace\b\s*(?P<name>[\w:]*)\s*$")
TYPE = re.compile(
    r"^(?:template\s*<.*>\s*)?(?:struct|class|union|enum(?:\s+(?:class|struct))?)\s+(?"
    r"P<name>\w+)\b[^()=]*$",
    re.DOTALL,
)
ALIAS = re.compile(r"^(?:template\s*<.*>\s*)?(?:using|namespace)\s+(?P<name>\w+)\s*=", re.DOTALL)
FUNCTION = re.compile(r"(?P<name>[\w:~]+)\s*(?P<arguments>\(.*\))[^()]*$", re.DOTALL)
SUITE = re.compile(r"^TEST(?:_[FP])?\((\w+),", re.MULTILINE)
VARIABLE = re.compile(r"\b(?P<name>\w+)\s*(?:\[[^\]]*\]\s*)*(?:=.*)?$", re.DOTALL)


def library_table(tree):
    """The library of each folder that tools/dev/cmake/libraries.cmake names."""
    text = "".join(
        file.text for file in tree.files if file.path == "tools/dev/cmake/libraries.cmake"
    )
    return {
        folder: row.split()[0]
        for row in re.findall(r'^ +"(.*)"', text, re.MULTILINE)
        for folder in row.split()[1:]
    }


def library_of(file, table):
    """The library of the nearest folder above the file that is in the table; its own folder when
    none is."""
    folder = file.folder
    while folder and folder not in table:
        folder = folder.rpartition("/")[0]
    return table.get(folder, file.folder)


def batch_of(file, table):
    """The sources that may share a batch: those of one library, or of its tests. A main is compiled
    alone."""
    if file.stem.endswith(("_main", "_bench")) or file.stem == "main":
        return file.path, ""
    return library_of(file, table), "_test" if file.stem.endswith("_test") else ""


def statements(code):
    """(line, namespaces, text) of each declaration that stands directly in namespaces."""
    stack, start, line = [], 0, 1
    parentheses = braces = 0  # braces within parentheses belong to default arguments
    for match in MARK.finditer(code):
        position, char = match.start(), match.group()
        if char == "\n":
            line += 1
            if re.match(r"\s*#", code[start:position]) and code[position - 1] != "\\":
                start = position + 1
        elif char in "()":
            parentheses += 1 if char == "(" else -1
        elif parentheses > 0 or braces > 0:
            braces += {"{": 1, "}": -1}.get(char, 0)
        elif char == "{":
            head = code[start:position]
            namespace = NAMESPACE.search(head)
            if all(name is not None for name in stack):
                if namespace:
                    stack.append(namespace.group("name"))
                else:
                    yield line - head.lstrip().count("\n"), tuple(stack), " ".join(head.split())
                    stack.append(None)
            else:
                stack.append(None)
            start = position + 1
        elif char == "}" and stack:
            stack.pop()
            start = position + 1
        elif char == ";":
            if all(name is not None for name in stack):
                head = code[start:position]
                yield line - head.lstrip().count("\n"), tuple(stack), " ".join(head.split())
            start = position + 1


def own_names(file):
    """(line, where, name, definition) of what this source defines for itself; a function's name has
    its arguments' types."""
    for line, namespaces, text in statements(file.code):
        where = "::".join(name for name in namespaces if name)
        unnamed = "" in namespaces
        alias, type_ = ALIAS.match(text), TYPE.match(text)
        if alias:
            yield line, where, alias.group("name"), text
        elif not unnamed and not text.startswith("static "):
            continue
        elif type_:
            yield line, where, type_.group("name"), None
        elif (
            text
            and not CONTROL.match(text)
            and not text.startswith(("using ", "friend ", "extern "))
        ):
            text = re.split(r" = (?![^()]*\))", text)[0]
            function = FUNCTION.search(text)
            if function:
                yield (
                    line,
                    where,
                    function.group("name") + types_of(function.group("arguments")),
                    None,
                )
            elif len(text.split()) > 1 and (variable := VARIABLE.search(text)):
                yield line, where, variable.group("name"), None


def types_of(arguments):
    """(const Key& key, int n = 1) as (const Key&, int): names and defaults do not tell functions
    apart."""
    depth, parts, part = 0, [], ""
    for char in arguments[1:-1]:
        depth += {"<": 1, "(": 1, ">": -1, ")": -1}.get(char, 0)
        if char == "," and depth == 0:
            parts.append(part)
            part = ""
        else:
            part += char
    parts.append(part)
    types = [re.sub(r"(?<=[\s&*>])\w+$", "", part.split("=")[0].strip()).strip() for part in parts]
    return "(" + ", ".join(types) + ")"


def headers_of_batches(tree, table):
    """The paths of the headers that the sources of each batch include, directly or not."""
    includes = {
        file.path: re.findall(r'^#include "(.*)"', file.text, re.MULTILINE) for file in tree.cpp()
    }
    found = defaultdict(set)
    for file in tree.cpp():
        seen, waiting = (
            found[batch_of(file, table)],
            [] if file.is_header else list(includes[file.path]),
        )
        while waiting:
            if (path := waiting.pop()) not in seen:
                seen.add(path)
                waiting += includes.get(path, [])
    return found


def names_of_headers(tree):
    """The paths of the headers that declare each (namespace, name) of a type or function."""
    found = defaultdict(set)
    for file in tree.cpp():
        if file.is_header:
            for _, namespaces, text in statements(file.code):
                match = ALIAS.match(text) or TYPE.match(text) or FUNCTION.search(text)
                if match and match.group("name") != "void":
                    found["::".join(namespaces), match.group("name")].add(file.path)
    return found


def declaring_headers(headers, where, name):
    """The headers whose declaration a private name would hide: in its namespace, or in an enclosing
    one."""
    parts = where.split("::")
    return set().union(
        *(headers.get(("::".join(parts[:length]), name), ()) for length in range(len(parts) + 1))
    )


def same_variables(tree):
    found = defaultdict(list)
    for file in tree.cpp():
        if file.is_header:
            for line, namespaces, text in statements(file.code):
                declared = re.split(r" = (?![^()]*\))", text)[0]
                if declared.startswith("inline ") and not FUNCTION.search(declared):
                    found["::".join(namespaces), VARIABLE.search(declared).group("name")].append(
                        (file, line)
                    )
    for (_, name), places in sorted(found.items()):
        if len({file.path for file, _ in places}) > 1:
            (first, _), (file, line) = places[0], places[-1]
            yield fault(
                file,
                line,
                f"{name} is also defined in {first.path}",
                "The linker keeps only one of them for the whole program: name it otherwise",
            )


def clashing_names(tree):
    found = defaultdict(list)
    table = library_table(tree)
    headers, included = names_of_headers(tree), headers_of_batches(tree, table)
    for file in tree.cpp():
        if not file.is_header:
            for line, where, name, alias in own_names(file):
                found[batch_of(file, table), where, name].append((file, line, alias))
                plain = name.split("(")[0]
                hidden = declaring_headers(headers, where, plain) & included[batch_of(file, table)]
                if alias is None and hidden:
                    yield fault(
                        file,
                        line,
                        f"{plain} is also declared in {min(hidden)}",
                        "A neighbour in the same batch may include that header: name it otherwise",
                    )
    for (batch, where, name), places in sorted(found.items()):
        if "(" in name:  # functions may overload each other, but not a variable or a type
            places = places + found.get((batch, where, name.split("(")[0]), [])
        files = {file.path for file, _, _ in places}
        same_alias = len({alias for _, _, alias in places}) == 1 and places[0][2] is not None
        if len(files) > 1 and not same_alias:
            file, line, _ = places[-1]
            others = ", ".join(sorted(files - {file.path}))
            yield fault(
                file,
                line,
                f"{name} is also defined in {others}",
                "These files are compiled together: share it through a header, "
                "or name what differs",
            )


def clashing_suites(tree):
    """GoogleTest needs the suites of one program to have different names, unless they are in one
    folder."""
    table = library_table(tree)
    first = {}
    for file in tree.cpp():
        for match in SUITE.finditer(file.code):
            other = first.setdefault((library_of(file, table), match.group(1)), file)
            if other.folder != file.folder:
                yield fault(
                    file,
                    file.code.count("\n", 0, match.start()) + 1,
                    f"the suite {match.group(1)} is also in {other.path}",
                    "These tests are in one program: name the suite after what it tests",
                )
