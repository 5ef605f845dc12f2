"""Rule of actors: in these folders, timers, results and answers are declared messages."""

import re

from includes import is_test
from source_tree import fault

FOLDERS = ("storage/replica/", "actors/controllers/", "actors/scheduler/", "node/agent/")
CLOSURE = re.compile(r"\b(later|reentry)\(|\breply_here\b")


def own_messages_are_declared(tree):
    for file in tree.cpp():
        if not file.path.startswith(FOLDERS) or is_test(file):
            continue
        for found in CLOSURE.finditer(file.code):
            yield fault(
                file,
                file.code.count("\n", 0, found.start()) + 1,
                "a closure, which no trace explains and no fault can name",
                "Declare a message, and send it with schema/actor/incarnation_ref.hpp",
            )
