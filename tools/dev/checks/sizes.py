"""Limits on the size of files and classes, and on the width of lines.

Sizes count words of code: names, keywords and numbers. Comments, strings and line breaks are free,
so nobody gains by squeezing code. clang-tidy and ruff limit the complexity of functions.
"""

import collections
import io
import re
import tokenize

from functions import functions
from source_tree import fault

# About 600 lines of our C++.
FILE_WORDS_MAX = 2400
CLASS_WORDS_MAX = 2700
LINE_COLUMNS_MAX = 100
WORD = re.compile(r"\w+")
CLASS = re.compile(r"^(?:class|struct) (?P<name>\w+)\b[^;(){]*\{$.*?^\};", re.MULTILINE | re.DOTALL)


def count_words(code):
    return len(WORD.findall(code))


def words_in_file(file):
    if file.is_cpp:
        return count_words(file.code)
    if file.is_python:
        tokens = tokenize.generate_tokens(io.StringIO(file.text).readline)
        return sum(token.type in (tokenize.NAME, tokenize.NUMBER) for token in tokens)
    return sum(count_words(line) for line in file.lines if not line.lstrip().startswith("#"))


def large_files(tree):
    for file in tree.code():
        if len(file.text) < 2 * FILE_WORDS_MAX:  # too short to hold that many words
            continue
        words = words_in_file(file)
        if words > FILE_WORDS_MAX:
            yield fault(
                file,
                1,
                f"{words} words of code, {FILE_WORDS_MAX} are the limit",
                "Find the second topic in it, and give that a file of its own",
            )


def large_classes(tree):
    """A class consists of its definition, and of its functions in all files of its folder."""
    words_outside = collections.Counter()  # by folder and class
    for file in tree.cpp():
        for function in functions(file.code):
            owner, separator, _ = function.name.partition("::")
            if separator:
                words_outside[file.folder, owner] += count_words(function.code)

    for file in tree.cpp():
        for match in CLASS.finditer(file.code):
            name = match["name"]
            words = count_words(match.group()) + words_outside[file.folder, name]
            if words > CLASS_WORDS_MAX:
                yield fault(
                    file,
                    file.code.count("\n", 0, match.start()) + 1,
                    f"{name} has {words} words of code, {CLASS_WORDS_MAX} are the limit",
                    "Give a part of it its own state and name",
                )


def long_lines(tree):
    """clang-format leaves some long lines as they are, such as comments and raw strings."""
    for file in tree.cpp():
        for number, line in enumerate(file.lines, 1):
            # A path or a digest cannot be broken.
            if len(line) > LINE_COLUMNS_MAX and len(line.split()) > 2:
                yield fault(
                    file,
                    number,
                    f"{len(line)} columns, {LINE_COLUMNS_MAX} are the limit",
                    "Break the comment or the string",
                )
