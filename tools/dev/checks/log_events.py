"""Rule of the log: docs/reference/logs.md lists exactly the events that the code logs, with their
levels and fields."""

import re
from collections import defaultdict

from includes import is_test
from source_tree import fault

PAGE = "docs/reference/logs.md"
CALL = re.compile(r"\b(?:log_(?P<level>info|warning|error)|SHOAL_LOG_DEBUG)\(")
EVENT = re.compile(r'\s*"(\w+)"')
FIELD = re.compile(r'\{\s*"(\w+)"\s*,')
ROW = re.compile(
    r"\| `(?P<event>\w+)` \| (?P<level>debug|info|warning|error) \|(?P<fields>[^|]*)\|"
)


def arguments(file, start):
    """The text from `start` to the parenthesis that closes the call."""
    depth, end = 1, start
    while depth and end < len(file.code):
        depth += {"(": 1, ")": -1}.get(file.code[end], 0)
        end += 1
    return file.text[start:end]


def calls(tree):
    """(file, line, level, arguments) of each call that logs."""
    for file in tree.cpp():
        if not is_test(file) and file.folder != "schema/base/log":
            for call in CALL.finditer(file.code):
                line = file.code.count("\n", 0, call.start()) + 1
                yield file, line, call["level"] or "debug", arguments(file, call.end())


def events_are_documented(tree):
    logged, places = defaultdict(set), {}
    for file, line, level, text in calls(tree):
        event = EVENT.match(text)
        if event is None:
            yield fault(
                file,
                line,
                "the name of a log event is not a literal",
                "Write one call for each event",
            )
            continue
        logged[event[1], level].update(FIELD.findall(text))
        places.setdefault((event[1], level), (file, line))
    documented = {}
    for page in (file for file in tree.files if file.path == PAGE):
        for line, text in enumerate(page.lines, 1):
            if row := ROW.match(text):
                documented[row["event"], row["level"]] = set(re.findall(r"`(\w+)`", row["fields"]))
                if (row["event"], row["level"]) not in logged:
                    yield fault(
                        page,
                        line,
                        f"no code logs {row['event']} as {row['level']}",
                        "Remove the row",
                    )
    for (event, level), fields in logged.items():
        if documented.get((event, level)) != fields:
            names = ", ".join(f"`{name}`" for name in sorted(fields))
            yield fault(
                *places[event, level],
                f"{PAGE} does not describe this event",
                f"Give it the row: | `{event}` | {level} | {names} | MEANING |",
            )
