"""Run the slow checks of a release, called judges, and keep each result with its commit.

A run leaves out the judges that have passed on the current code, so you can interrupt it and start it again. All
judges together take most of a day. They need root, a network, Go, npm and micromamba, and an otherwise idle machine.

Commit your changes first, and leave the tree alone while a judge runs; a worktree of its own is best. A result stays
current until the code changes. Changes of prose (*.md), pictures and results do not count.

examples:
  tools/release-check --list             which judges have passed, have failed, are stale or are missing
  tools/release-check                    run all that have not passed
  tools/release-check asan fuzz-dns      run the judges whose names begin with asan-, and one fuzzer
  tools/release-check --again soak       run it even if it has passed

files:
  tools/dev/release/judges.py            the judges and their commands
  tools/dev/release/results/             the results; commit them together with the page
  docs/reference/assurance.md            the page that is generated from them
  build/release-check/JUDGE/             the log and the reports of the last run

exit codes, also of --list and --json:
  0    all selected judges have passed on the current code
  1    at least one has not
  2    an option or a name is wrong
  3    the code is not committed or has changed during the run, or another run is active
  130  interrupted
"""
import argparse
import collections
import dataclasses
import fcntl
import json
import os
import platform
import re
import shutil
import signal
import sys
import time

from page import PAGE, render_page
from process_tree import ProcessTree
from results import Result, Tree, read_result, write_atomically, write_result

LOGS = "build/release-check"
PROGRESS_EVERY_S = 60
FAILURE_LINES = 20
# These variables would make a judge test other programs, select fewer tests, or rewrite the expected results.
HIDDEN_VARIABLES = re.compile(r"SHOAL(?!_JOBS$|_MACHINES$).*|GTEST_.*|\w+SAN_OPTIONS|REWRITE|KUBECONFIG")


def say(text):
    print(f"release-check: {text}", file=sys.stderr, flush=True)


def give_up(text, code=3):
    say(text)
    sys.exit(code)


def duration(seconds):
    if seconds < 60:
        return f"{seconds:.0f} s"
    return f"{seconds / 60:.0f} min" if seconds < 7200 else f"{seconds / 3600:.1f} h"


def some_of(paths):
    return ", ".join(paths[:5]) + (f" and {len(paths) - 5} more" if len(paths) > 5 else "")


def last_lines(log, count):
    with log.open("rb") as file:
        file.seek(max(0, log.stat().st_size - 8192))
        return "\n".join(file.read().decode(errors="replace").strip().splitlines()[-count:])


def this_system():
    system = platform.freedesktop_os_release()
    return f"{system['ID'].title()} {system.get('VERSION_ID', '')}, {platform.machine()}"


def verdict_of(judge, code, log):
    """Returns whether the judge has passed, and the detail of its result. `code` is None after a timeout."""
    if code is None:
        return False, f"no end within {duration(judge.timeout_s)}"
    if code != 0:
        return False, f"exit code {code}"
    with log.open(errors="replace") as lines:
        # The last match counts, because a script may print the output of other tests before its own summary.
        proofs = [found[0] for line in lines if (found := re.search(judge.proof, line))]
    return (True, proofs[-1]) if proofs else (False, "the log does not show that anything was tested")


class Runner:
    """Holds the lock of the repository from its creation until the process ends."""

    def __init__(self, root, judges):
        self.root, self.judges, self.interrupts = root, judges, 0
        (root / LOGS).mkdir(parents=True, exist_ok=True)
        self.lock = (root / LOGS / "lock").open("w")
        try:
            fcntl.flock(self.lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            give_up("another run is active in this tree; wait for its end")
        signal.signal(signal.SIGINT, self.note_interrupt)
        signal.signal(signal.SIGTERM, self.note_interrupt)
        if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # as under nohup
            signal.signal(signal.SIGHUP, self.note_interrupt)

    def note_interrupt(self, *_):
        self.interrupts += 1

    def write_page(self):
        write_atomically(self.root / PAGE, render_page(self.root, self.judges))

    def run_all(self, selected, again):
        tree = Tree.read(self.root)
        if tree.uncommitted:
            give_up(f"a result needs a commit; commit or remove your changes of {some_of(tree.uncommitted)}")
        due = [judge for judge in selected if again or tree.state_of(read_result(self.root, judge.name)) != "passed"]
        for index, judge in enumerate(due):
            left = duration(60 * sum(each.minutes for each in due[index:]))
            say(f"[{index + 1}/{len(due)}, about {left} left without builds] {judge.name}: {judge.command}")
            self.run_one(judge, tree)

    def run_one(self, judge, tree):
        folder = self.root / LOGS / judge.name
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(exist_ok=True)
        log, began = folder / "log", time.monotonic()
        code = self.execute(judge, log)
        if self.interrupts:
            give_up(f"interrupted; {judge.name} has no new result. The same command continues the run", 130)
        passed, detail = verdict_of(judge, code, log)
        seconds = round(time.monotonic() - began)
        if changes := Tree.read(self.root).changes_since(tree):
            give_up(f"{judge.name} has no new result ({detail}), because {some_of(changes)} changed during the run")
        earlier = read_result(self.root, judge.name)
        failures = earlier.earlier_failures + (not earlier.passed) if earlier and earlier.code == tree.code else 0
        write_result(self.root, judge.name, Result(
            passed=passed, detail=detail, commit=tree.commit, code=tree.code, seconds=seconds, system=this_system(),
            date=time.strftime("%Y-%m-%d", time.gmtime()), earlier_failures=failures))
        self.write_page()
        if passed:
            say(f"{judge.name} passed in {duration(seconds)}: {detail}")
        else:
            say(f"{judge.name} FAILED after {duration(seconds)}: {detail}. The end of {log}:\n{last_lines(log, FAILURE_LINES)}")

    def execute(self, judge, log):
        """Returns the exit code of the judge's command, or None if it was ended."""
        environment = {name: value for name, value in os.environ.items() if not HIDDEN_VARIABLES.fullmatch(name)}
        environment.update(OUT=str(log.parent), PYTHONUNBUFFERED="1")
        # Without the trap, bash ignores an interrupt if its current command ends normally.
        script = f"trap 'exit 130' INT; {judge.command}"
        with log.open("w") as output:
            processes = ProcessTree(["bash", "-euo", "pipefail", "-c", script], cwd=self.root, env=environment,
                                    stdout=output, stderr=output)
        began = shown = time.monotonic()
        try:
            while (code := processes.poll()) is None:
                now = time.monotonic()
                if self.interrupts or now - began > judge.timeout_s:
                    processes.interrupt(is_urgent=lambda: self.interrupts > 1)
                    break
                if now - shown >= PROGRESS_EVERY_S:
                    shown = now
                    say(f"{judge.name}, {duration(now - began)}: {last_lines(log, 1)[:120]}")
            return code
        finally:
            if survivors := processes.end():
                say(f"cannot end these processes of {judge.name}: {survivors}")


def print_table(rows):
    table = [("JUDGE", "STATE", "COMMIT", "TOOK", "EXPECTED", "DETAIL")]
    for row in rows:
        result = row["result"]
        last = (result["commit"][:8], duration(result["seconds"])) if result else ("-", "-")
        table.append((row["name"], row["state"], *last, duration(60 * row["expected_minutes"]),
                      result["detail"] if result else ""))
    widths = [max(map(len, column)) for column in zip(*table)]
    for cells in table:
        print("  ".join(map(str.ljust, cells, widths)).rstrip())


def report(root, selected, as_json):
    """Prints the state of the judges. Returns whether all have passed on the current code."""
    tree, rows = Tree.read(root), []
    for judge in selected:
        result = read_result(root, judge.name)
        rows.append({"name": judge.name, "group": judge.group, "state": tree.state_of(result), "about": judge.about,
                     "command": judge.command, "expected_minutes": judge.minutes,
                     "result": result and dataclasses.asdict(result)})
    counts = collections.Counter(row["state"] for row in rows)
    passed = counts["passed"] == len(rows)
    if as_json:
        print(json.dumps({"commit": tree.commit, "uncommitted": tree.uncommitted, "passed": passed, "judges": rows}, indent=2))
        return passed
    print_table(rows)
    print(f"\n{tree.commit[:8]}: " + ", ".join(f"{counts[state]} {state}" for state in ("passed", "failed", "stale", "missing")))
    if tree.uncommitted:
        print(f"No result is current, because of uncommitted changes of {some_of(tree.uncommitted)}")
    return passed


def named(judges, word):
    return [judge for judge in judges if judge.name == word] or [judge for judge in judges if judge.name.startswith(word + "-")]


def parse_arguments(judges):
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    groups = ", ".join(dict.fromkeys(judge.group for judge in judges))
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"a judge, or a group: {groups} (default: all)")
    action = parser.add_mutually_exclusive_group()
    action.add_argument("--list", action="store_true", help="only show the state of the judges")
    action.add_argument("--json", action="store_true", help="the same as JSON, with their commands and results")
    action.add_argument("--again", action="store_true", help="also run the judges that have passed")
    action.add_argument("--page", action="store_true", help="only generate the page from the results")
    options = parser.parse_intermixed_args()
    for word in options.names:
        if not named(judges, word):
            near = ", ".join(judge.name for judge in named(judges, word.partition("-")[0]))
            parser.error(f"there is no judge {word}; choose from {near or groups}")
    options.selected = list(dict.fromkeys(judge for word in options.names for judge in named(judges, word))) or judges
    return options


def main(root, judges):
    options = parse_arguments(judges)
    if options.page:
        Runner(root, judges).write_page()
        return 0
    if not (options.list or options.json):
        Runner(root, judges).run_all(options.selected, options.again)
    return 0 if report(root, options.selected, options.json) else 1
