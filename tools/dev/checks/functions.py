"""Finds C++ functions without a parser: by braces, outside comments and strings."""

import re
from dataclasses import dataclass

SCOPE = re.compile(r"\b(namespace|class|struct|union|enum|extern)\b[^()]*$")
MARK = re.compile(r"[\n{};]")
CONTROL = re.compile(r"^\s*(if|for|while|switch|catch|else|do|try)\b")


@dataclass(frozen=True)
class Function:
    name: str
    code: str  # its head and its body


def is_function_head(head):
    """Whether the text before a { (since the last ; { or }) reads like a function's head."""
    if CONTROL.match(head) or SCOPE.search(head):
        return False
    return ")" in head and not head.rstrip().endswith("=")


def functions(code):
    """Functions of a text whose comments and strings are blanked. Lambdas count in their
    function."""
    found = []
    stack = []  # (is function, position of its head, head)
    head_start = 0
    inside = 0
    for match in MARK.finditer(code):
        position, char = match.start(), match.group()
        if char == "\n":
            start = head_start
            if code[start:position].lstrip().startswith("#") and code[position - 1] != "\\":
                head_start = position + 1
        elif char == "{":
            head = code[head_start:position]
            is_function = inside == 0 and is_function_head(head)
            stack.append((is_function, head_start, head))
            inside += is_function
            head_start = position + 1
        elif char == "}":
            if stack:
                is_function, start, head = stack.pop()
                if is_function:
                    inside -= 1
                    found.append(Function(name_of(head), code[start : position + 1]))
            head_start = position + 1
        elif char == ";":
            head_start = position + 1
    return found


def name_of(head):
    match = re.search(r"([~\w:]+)\s*\(", head)
    return match.group(1) if match else "a function"
