"""Rules of locking: each mutex is one that clang's -Wthread-safety can check."""

import re

from source_tree import fault

HEADER = "schema/base/mutex.hpp"
STANDARD = re.compile(
    r"\bstd::(\w*mutex|lock_guard|(unique|scoped|shared)_lock|condition_variable(_any)?)\b"
)
# Also matches a std::unique_ptr<Mutex>, and several names in one declaration.
DECLARATION = re.compile(r"\b(?:Recursive|Shared)?Mutex>?\s+(\w+(?:\s*,\s*\w+)*)\s*[;={]")
NAMESPACE = re.compile(r"\bnamespace [\w: ]*\{$")
ANNOTATION = re.compile(r"\b(?:(?:POINTEE_)?GUARDED_BY|REQUIRES|EXCLUDES)\(([^()]*)\)")


def line_of(file, match):
    return file.code.count("\n", 0, match.start()) + 1


def only_annotated_types(tree):
    for file in tree.cpp():
        if file.path == HEADER:
            continue
        for found in STANDARD.finditer(file.code):
            yield fault(
                file,
                line_of(file, found),
                f"clang cannot check the use of {found[0]}",
                f"Use Mutex, Lock or ConditionVariable from {HEADER}",
            )


def enclosing_scope(code, position):
    """Returns the body of the class or function around `position`, or else all code."""
    open_braces = []
    for brace in re.finditer(r"[{}]", code):
        if brace[0] == "{":
            open_braces.append(brace.end())
        elif open_braces:
            start = open_braces.pop()
            if start <= position < brace.start():
                is_namespace = NAMESPACE.search(code, 0, start)
                return code if is_namespace else code[start : brace.start()]
    return code


def mutexes_are_named(tree):
    for file in tree.cpp():
        for found in DECLARATION.finditer(file.code):
            annotations = ANNOTATION.findall(enclosing_scope(file.code, found.start()))
            named = re.findall(r"\w+", " ".join(annotations))
            for name in re.findall(r"\w+", found[1]):
                if name not in named:
                    yield fault(
                        file,
                        line_of(file, found),
                        f"no annotation names the mutex {name}",
                        f"Mark its data with GUARDED_BY({name}). If it only serializes an action, "
                        f"say so in a comment, and mark that function with EXCLUDES({name})",
                    )
