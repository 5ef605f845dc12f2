"""Rule of statements: a condition only asks, so it contains no std::exchange."""

import re

from source_tree import fault

EXCHANGE = re.compile(r"\bstd::exchange\(")
# `&&` after a type, as in `auto&& name`, has no space before it.
LOGICAL_OPERATOR = re.compile(r"\s&&\s|\|\||\?")


def skip_outwards(code, position, step):
    """Goes in the direction `step` to the end of the enclosing brackets or statement.

    Returns the position of that end, and the code on the way without nested brackets.
    """
    opening, closing = ("([{", ")]}") if step > 0 else (")]}", "([{")
    depth, seen = 0, []
    while 0 <= position < len(code):
        character = code[position]
        if depth == 0 and (character in closing or character == ";"):
            break
        if depth == 0 and step < 0 and ends_block(code, position):
            break
        depth += (character in opening) - (character in closing)
        if depth == 0:
            seen.append(character)
        position += step
    return position, "".join(seen[::step])


def ends_block(code, position):
    """Whether a brace that ends a block, and not an initializer, is at `position`."""
    return code[position] == "}" and code[position + 1 : position + 2] == "\n"


def is_in_condition(code, position):
    """Whether the expression at `position` is, or is a part of, a condition."""
    start, end = position, position
    while True:
        start, before = skip_outwards(code, start - 1, -1)
        end, after = skip_outwards(code, end, +1)
        # The branches of `a ? b : c` are not conditions.
        operand = re.split(r"[,?]|\s:\s", before)[-1] + " " + re.split(r",|\s:\s", after)[0]
        if LOGICAL_OPERATOR.search(operand):
            return True
        if start < 0 or code[start] in "{}":
            return False
        if code[start] == ";":
            return is_in_head(code, start)
        if re.search(r"\b(if|while|for|switch)\s*$", code[max(0, start - 20) : start]):
            return not is_loop_initializer(code, start)
        end += 1


def is_loop_initializer(code, parenthesis):
    """The first part of a `for`, and the range of a range-based one, are not conditions."""
    return code[:parenthesis].rstrip().endswith("for")


def is_in_head(code, semicolon):
    """Whether the semicolon is between the parentheses of an `if` or a `for`."""
    position = semicolon
    while position >= 0 and code[position] == ";":
        position, _ = skip_outwards(code, position - 1, -1)
    return position >= 0 and code[position] == "("


def no_exchange_in_conditions(tree):
    for file in tree.cpp():
        for found in EXCHANGE.finditer(file.code):
            if is_in_condition(file.code, found.start()):
                yield fault(
                    file,
                    file.code.count("\n", 0, found.start()) + 1,
                    "std::exchange hides an assignment in a condition",
                    "Test the variable, and assign it in a statement of its own",
                )
