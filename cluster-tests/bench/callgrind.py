"""Runs a node under valgrind's callgrind, and reads its counts for each function."""

import collections
import functools
import pathlib
import re
import subprocess

from harness.shoald_node import Node
from harness.waiting import PATIENCE_S

METRICS = ("instructions", "allocations")
ALLOCATOR = re.compile(
    r"(operator new|(malloc|calloc|realloc|aligned_alloc|posix_memalign|memalign)\b)"
)
# These parts of a name differ between two builds of the same function.
ACCIDENTAL = re.compile(r"'\d+$| \[clone [^]]*\]|\[abi:\w+\]|\(anonymous namespace\)::")


@functools.cache
def function_name(symbol, library):
    """Returns the name without parameters and template arguments. Code without a symbol is named
    after its file."""
    if symbol.startswith("0x"):
        return f"({pathlib.Path(library).name})"
    name = re.sub(r"operator(<=>|<<|>>|<=?|>=?|->|\(\))", "operator", ACCIDENTAL.sub("", symbol))
    count = 1
    while count:
        name, count = re.subn(r"<[^<>]*>|\([^()]*\)", "", name)
    return name.replace(" const", "").strip()


def read_profile(lines):
    """Returns {metric: {function: count}} for a profile in callgrind's format.

    A function's count excludes its callees. An allocation counts for the function that calls the
    allocator."""
    counts = {metric: collections.Counter() for metric in METRICS}
    names, library, symbol, function, callee, after_call = {}, "", "", "", "", False

    def expand(kind, text):  # the format spells a name once, and repeats only its number
        number, _, name = text.partition(" ")
        return names.setdefault((kind, number), name)

    for line in lines:
        key, _, value = line.rstrip("\n").partition("=")
        if key in ("ob", "cob"):
            name = expand("ob", value)
            library = name if key == "ob" else library
        elif key == "fn":
            symbol = expand("fn", value)
            function = function_name(symbol, library)
        elif key == "cfn":
            callee = expand("fn", value)
        elif key == "calls":
            after_call = True
            if (
                ALLOCATOR.match(callee)
                and not ALLOCATOR.match(symbol)
                and "jemalloc" not in library
            ):
                counts["allocations"][function] += int(value.split()[0])
        elif line[0] in "0123456789+-*":
            if not after_call:  # the line after a call has the cost of the callee
                counts["instructions"][function] += sum(map(int, line.split()[1:]))
            after_call = False
    return counts


class CountedNode(Node):
    """A node that counts while it is instrumented. It runs several times as fast at other times."""

    def __init__(self, folder, program):
        super().__init__(folder, "counted", program=program)
        self.folder, self.profiles = pathlib.Path(folder), 0

    def command(self, *more):
        return [
            "valgrind",
            "--tool=callgrind",
            "--instr-atstart=no",
            "--fair-sched=yes",
            f"--vgdb-prefix={self.folder}/vgdb",
            f"--callgrind-out-file={self.folder}/profile",
            *super().command(*more),
        ]

    def _control(self, *words):
        subprocess.run(
            ["vgdb", f"--vgdb-prefix={self.folder}/vgdb", f"--pid={self.process.pid}", *words],
            check=True,
            capture_output=True,
            timeout=PATIENCE_S,
        )

    def instrument(self, on):
        self._control("instrumentation", "on" if on else "off")

    def begin(self):
        self._control("zero")

    def take(self):
        """Writes the counts since begin() to a file, and returns its path."""
        self._control("dump")
        self.profiles += 1
        return self.folder / f"profile.{self.profiles}"
