"""Run the slow checks, called judges, and keep each result with its commit.

The gate is the judges that a package must pass to be released. They start only the programs of that
file, and their results record its checksum. The gate takes at most five hours on two cores, and
none of its judges more than one. The other judges run on a schedule, and take most of a day. Their
results stay valid when the code changes.

A run leaves out the judges that have passed, so you can interrupt it and start it again. Judges
need root, a network, Go, npm and micromamba, and an otherwise idle machine. Commit your changes
first, and leave the tree alone while a judge runs; a worktree of its own is best. Changes of prose
(*.md), pictures and results do not count.

examples:
  tools/package --optimize                 build the FILE once; each build has another checksum
  tools/release-check --gate FILE          run the gate, or continue it
  tools/release-check --gate FILE --list   which parts of the gate this file has passed
  tools/release-check --gate FILE tests    run the parts whose names begin with tests-
  tools/release-check --list               the results of the scheduled judges, and their ages
  tools/release-check asan chaos-hour      run a group of scheduled judges, and a single one
  tools/release-check --again soak         run it even if it has passed

files:
  tools/dev/release/judges.py            the judges and their commands
  tools/dev/release/results/             the results; commit them together with the page
  docs/reference/assurance.md            the page that is generated from them
  build/release-check/JUDGE/             the log and the reports of the last run

exit codes, also of --list and --json:
  0    all selected judges have passed
  1    at least one has not
  2    an option, a name or the package is wrong
  3    the code is not committed, it or the package has changed during the run, or another run is
       active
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
import subprocess
import sys
import time

from judge_log import failed_tests, last_lines, matches, repeat_commands
from package import BadPackage, Package
from page import PAGE, render_page
from process_tree import ProcessTree
from results import (
    Result,
    Tree,
    count_commits,
    git,
    product_changes_since,
    read_result,
    state_of,
    write_atomically,
    write_result,
)

LOGS = "build/release-check"
UNPACKED = "build/judged-package"
PROGRESS_EVERY_S = 60
FAILURE_LINES = 40
# These variables would make a judge test other programs, select fewer tests, or rewrite the
# expected results.
HIDDEN_VARIABLES = re.compile(
    r"SHOAL(?!_JOBS$|_MACHINES$).*|GTEST_.*|\w+SAN_OPTIONS|REWRITE|KUBECONFIG"
)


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


def clean_environment():
    return {
        name: value for name, value in os.environ.items() if not HIDDEN_VARIABLES.fullmatch(name)
    }


def this_system():
    system = platform.freedesktop_os_release()
    return f"{system['ID'].title()} {system.get('VERSION_ID', '')}, {platform.machine()}"


def verdict_of(judge, code, log):
    """Returns whether the judge has passed, and the detail of its result. `code` is None after a
    timeout."""
    if code is None:
        return False, f"no end within {duration(judge.timeout_s)}"
    if code != 0:
        return False, some_of(failed_tests(log)) or ": ".join(
            [f"exit code {code}", *last_lines(log, 1)]
        )
    # The last match counts, because a script may print the output of other tests before its own
    # summary.
    proofs = matches(log, judge.proof)
    return (
        (True, proofs[-1]) if proofs else (False, "the log does not show that anything was tested")
    )


def failed_inputs_after(earlier, passed, commands, commit):
    """A run begins with the open inputs, so it closes them if it passes."""
    if passed:
        return [{**each, "open": False} for each in earlier]
    known = {each["command"] for each in earlier if each["open"]}
    return [
        *earlier,
        *(
            {"command": each, "commit": commit, "open": True}
            for each in commands
            if each not in known
        ),
    ]


class Runner:
    """Holds the lock of the repository from its creation until the process ends."""

    def __init__(self, root, judges, package=None):
        self.root, self.judges, self.package, self.interrupts = root, judges, package, 0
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

    def without_paths(self, text):
        return text.replace(f"{self.root}/", "").replace(
            os.path.expanduser("~/.cache/"), "~/.cache/"
        )

    def write_page(self):
        head = git(self.root, "rev-parse", "HEAD")
        write_atomically(
            self.root / PAGE,
            render_page(self.root, self.judges, head, count_commits(self.root, head)),
        )

    def run_all(self, selected, again):
        tree = Tree.read(self.root)
        if tree.uncommitted:
            give_up(
                "a result needs a commit; commit or remove your changes of "
                f"{some_of(tree.uncommitted)}"
            )
        checksum = self.package and self.package.sha256
        due = [
            judge
            for judge in selected
            if again or state_of(judge, read_result(self.root, judge.name), checksum) != "passed"
        ]
        if not due:
            say("these judges have passed already; --again runs them once more")
        if not self.package and any(judge.tests_package for judge in due):
            self.package = self.build_package()
        for index, judge in enumerate(due):
            left = duration(60 * sum(each.minutes for each in due[index:]))
            say(
                f"[{index + 1}/{len(due)}, about {left} left without builds] {judge.name}: "
                f"{judge.command}"
            )
            self.run_one(judge, tree)

    def build_package(self):
        if changed := git(self.root, "diff", "--name-only", "-z", "HEAD"):
            give_up(
                f"a package needs a commit; commit {some_of(changed)}, "
                "or name a file with --package"
            )
        say("building the package as a release does; --package names a file instead")
        built = subprocess.run(
            [self.root / "tools/package", "--optimize", "--no-sdk", self.root / f"{UNPACKED}.deb"],
            env=clean_environment(),
            stdout=subprocess.PIPE,
            text=True,
            check=False,
        )
        if built.returncode != 0 or self.interrupts:
            give_up(
                "the package was not built; see the messages above", 130 if self.interrupts else 1
            )
        return Package.read(self.root, built.stdout.strip())

    def run_one(self, judge, tree):
        folder = self.root / LOGS / judge.name
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(exist_ok=True)
        earlier = read_result(self.root, judge.name)
        inputs = earlier.failed_inputs if earlier else []
        repeated = [judge.repeat.format(each["command"]) for each in inputs if each["open"]]
        log, began = folder / "log", time.monotonic()
        code = self.execute(judge, "; ".join([*repeated, judge.command]), log)
        if self.interrupts:
            flag = (
                f" with {'--gate' if judge.in_gate else '--package'} {self.package.file}"
                if self.package
                else ""
            )
            give_up(
                f"interrupted; {judge.name} has no new result. To continue, "
                f"run this script again{flag}",
                130,
            )
        passed, detail = verdict_of(judge, code, log)
        seconds = round(time.monotonic() - began)
        changes = Tree.read(self.root).changes_since(tree)
        if judge.tests_package and not self.package.is_unchanged():
            changes.append(str(self.package.file))
        if changes:
            give_up(
                f"{judge.name} has no new result ({detail}), because {some_of(changes)} changed "
                "during the run"
            )
        commit, checksum = (
            (self.package.commit, self.package.sha256) if judge.tests_package else (tree.commit, "")
        )
        log_end = (
            [] if passed else [self.without_paths(line) for line in last_lines(log, FAILURE_LINES)]
        )
        write_result(
            self.root,
            judge.name,
            Result(
                passed=passed,
                detail=self.without_paths(detail),
                commit=commit,
                commit_count=count_commits(self.root, commit),
                package=checksum,
                code=tree.code,
                seconds=seconds,
                system=this_system(),
                date=time.strftime("%Y-%m-%d", time.gmtime()),
                earlier_failures=earlier.earlier_failures + (not earlier.passed)
                if earlier and earlier.code == tree.code
                else 0,
                failed_tests=[] if passed else failed_tests(log),
                log_end=log_end,
                failed_inputs=failed_inputs_after(
                    inputs, passed, repeat_commands(log) if judge.repeat else [], commit
                ),
            ),
        )
        self.write_page()
        if passed:
            say(f"{judge.name} passed in {duration(seconds)}: {detail}")
        else:
            say(
                "\n".join(
                    [
                        f"{judge.name} FAILED after {duration(seconds)}: {detail}. "
                        f"The end of {log}:",
                        *log_end,
                    ]
                )
            )

    def execute(self, judge, command, log):
        """Returns the exit code of the judge's command, or None if it was ended."""
        environment = clean_environment()
        environment.update(OUT=str(log.parent), PYTHONUNBUFFERED="1")
        if judge.tests_package:
            environment.update(
                PACKAGE=str(self.package.file),
                PROGRAMS=str(self.package.unpack(self.root / UNPACKED)),
            )
        # Without the trap, bash ignores an interrupt if its current command ends normally.
        script = f"trap 'exit 130' INT; {command}"
        with log.open("w") as output:
            processes = ProcessTree(
                ["bash", "-euo", "pipefail", "-c", script],
                cwd=self.root,
                env=environment,
                stdout=output,
                stderr=output,
            )
        began = shown = time.monotonic()
        try:
            while (code := processes.poll()) is None:
                now = time.monotonic()
                if self.interrupts or now - began > judge.timeout_s:
                    processes.interrupt(is_urgent=lambda: self.interrupts > 1)
                    break
                if now - shown >= PROGRESS_EVERY_S:
                    shown = now
                    say(
                        f"{judge.name}, {duration(now - began)}: "
                        f"{''.join(last_lines(log, 1))[:120]}"
                    )
            return code
        finally:
            if survivors := processes.end():
                say(f"cannot end these processes of {judge.name}: {survivors}")


def print_table(rows):
    table = [("JUDGE", "STATE", "COMMIT", "COMMITS-AGO", "TOOK", "EXPECTED", "DETAIL")]
    for row in rows:
        result = row["result"]
        last = (
            (result["commit"][:8], str(row["commits_ago"]), duration(result["seconds"]))
            if result
            else ("-", "-", "-")
        )
        table.append(
            (
                row["name"],
                row["state"],
                *last,
                duration(60 * row["expected_minutes"]),
                result["detail"] if result else "",
            )
        )
    widths = [max(map(len, column)) for column in zip(*table)]
    for cells in table:
        print("  ".join(map(str.ljust, cells, widths)).rstrip())


def report(root, selected, package, as_json):
    """Prints the state of the judges. `package` is the one at the gate, or None. Returns whether
    all have passed."""
    rows, commits = [], count_commits(root, "HEAD")
    for judge in selected:
        result = read_result(root, judge.name)
        state = state_of(judge, result, package and package.sha256)
        result = None if state == "missing" else result
        rows.append(
            {
                "name": judge.name,
                "group": judge.group,
                "state": state,
                "about": judge.about,
                "command": judge.command,
                "expected_minutes": judge.minutes,
                "commits_ago": result and max(0, commits - result.commit_count),
                "result": result and dataclasses.asdict(result),
            }
        )
    counts = collections.Counter(row["state"] for row in rows)
    passed = counts["passed"] == len(rows)
    if as_json:
        print(
            json.dumps(
                {"package": package and package.sha256, "passed": passed, "judges": rows}, indent=2
            )
        )
        return passed
    print_table(rows)
    subject = (
        f"{package.file.name} of the commit {package.commit[:8]}, SHA-256 {package.sha256}"
        if package
        else "Scheduled judges"
    )
    print(
        f"\n{subject}: "
        + ", ".join(f"{counts[state]} {state}" for state in ("passed", "failed", "missing"))
    )
    return passed


def named(judges, word):
    return [judge for judge in judges if judge.name == word] or [
        judge for judge in judges if judge.name.startswith(word + "-")
    ]


def parse_arguments(judges):
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument(
        "names",
        nargs="*",
        metavar="NAME",
        help="a judge, or the beginning of names; see --list (default: all)",
    )
    files = parser.add_mutually_exclusive_group()
    files.add_argument(
        "--gate",
        metavar="PACKAGE",
        help="choose the judges of the gate, for this file of tools/package",
    )
    files.add_argument(
        "--package",
        metavar="FILE",
        help="the package for the scheduled judges (default: it is built)",
    )
    action = parser.add_mutually_exclusive_group()
    action.add_argument("--list", action="store_true", help="only show the state of the judges")
    action.add_argument(
        "--json", action="store_true", help="the same as JSON, with their commands and results"
    )
    action.add_argument("--again", action="store_true", help="also run the judges that have passed")
    action.add_argument(
        "--page", action="store_true", help="only generate the page from the results"
    )
    options = parser.parse_intermixed_args()
    choices = [judge for judge in judges if judge.in_gate == (options.gate is not None)]
    for word in options.names:
        if named(choices, word):
            continue
        if named(judges, word):
            parser.error(
                f"{word} is not a part of the gate"
                if options.gate
                else f"{word} is a part of the gate; add --gate PACKAGE"
            )
        near = [judge.name for judge in named(choices, word.partition("-")[0])] or dict.fromkeys(
            judge.group for judge in choices
        )
        parser.error(f"there is no judge {word}; choose from {', '.join(near)}")
    options.selected = (
        list(dict.fromkeys(judge for word in options.names for judge in named(choices, word)))
        or choices
    )
    return options


def check(root, judges, options):
    gated = None if options.gate is None else Package.read(root, options.gate)
    package = gated if options.package is None else Package.read(root, options.package)
    if not (options.list or options.json):
        # The unit tests are built from the tree, so they say nothing about a package with other
        # code.
        if gated and (changes := product_changes_since(root, gated.commit)):
            raise BadPackage(
                f"{gated.file} is from the commit {gated.commit[:8]}, "
                f"which differs from HEAD in {some_of(changes)}; "
                "build it again, or check out that commit"
            )
        Runner(root, judges, package).run_all(options.selected, options.again)
    return report(root, options.selected, gated, options.json)


def main(root, judges):
    options = parse_arguments(judges)
    if options.page:
        Runner(root, judges).write_page()
        return 0
    try:
        return 0 if check(root, judges, options) else 1
    except BadPackage as error:
        say(error)
        return 2
