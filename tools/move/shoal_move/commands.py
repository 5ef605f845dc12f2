"""The command lines of `shoal check` and `shoal import`."""

import argparse
import contextlib
import json
import signal
import textwrap
from collections.abc import Callable
from typing import NamedTuple, NoReturn

from . import check, clusters, importing, inventory, manifests, summary, undoing
from .objects import Failure, Json
from .terminal import listed, say, show

EXIT_FAILED = 1
EXIT_USAGE = 2
EXIT_INTERRUPTED = 130


class UsageError(Exception):
    pass


class Option(NamedTuple):
    name: str
    value: str  # its name in the help; empty for a switch
    help: str
    short: str = ""
    default: str = ""
    repeated: bool = False


class Command(NamedTuple):
    name: str
    usage: str
    summary: str
    help: str
    options: list[Option]
    run: Callable[[argparse.Namespace], int]
    # The exit code after a Failure. It must differ from those that are a result.
    failure_code: int


def print_result(arguments: argparse.Namespace, result: Json, text: str) -> None:
    if arguments.output == "json":
        show(json.dumps(result, indent=2))
    elif text:
        show(text)


def run_check(arguments: argparse.Namespace) -> int:
    source_name, namespaces = getattr(arguments, "from"), list(dict.fromkeys(arguments.namespace))
    if bool(arguments.filename) == bool(source_name):
        raise UsageError("name either files with -f, or a cluster with --from")
    if arguments.filename and len(namespaces) > 1:
        raise UsageError("with -f, name at most one namespace: that of the objects without one")

    with contextlib.ExitStack() as stack:
        target = None
        if arguments.to:
            target = stack.enter_context(
                clusters.connect("target", arguments.to, arguments.kubeconfig)
            )
        if arguments.filename:
            objects, skipped = manifests.read(arguments.filename)
            report = check.check_manifests(objects, skipped, target, (namespaces or ["default"])[0])
        else:
            source = stack.enter_context(
                clusters.connect("source", source_name, arguments.kubeconfig)
            )
            report = check.check_cluster(inventory.read(source, namespaces), target)
    print_result(arguments, report.to_json(), report.to_text())
    if source_name and not report.works and arguments.output != "json":
        show("`shoal import` takes care of classes, access modes and cluster IPs itself.")
    return 0 if report.works else EXIT_FAILED


def import_options(arguments: argparse.Namespace) -> importing.Options:
    if not getattr(arguments, "from") or not arguments.namespace:
        raise UsageError("name the old cluster with --from, and a namespace with -n")
    for name in set(arguments.namespace) & {"kube-system", "kube-public", "kube-node-lease"}:
        raise UsageError(f"{name} belongs to the cluster itself, and cannot be moved")
    if arguments.undo + arguments.dry_run + arguments.copy_only > 1:
        raise UsageError("give only one of --undo, --dry-run and --copy-only")
    if not arguments.timeout.isdecimal() or int(arguments.timeout) == 0:
        raise UsageError("--timeout needs a positive number of seconds")
    if not all(each.partition("=")[2] for each in arguments.storage_class):
        raise UsageError("--storage-class needs a value such as longhorn=replicated")
    return importing.Options(
        namespaces=sorted(set(arguments.namespace)),
        storage_classes=dict(each.split("=", 1) for each in arguments.storage_class),
        skipped=arguments.skip,
        image=arguments.image,
        timeout_s=int(arguments.timeout),
        yes=arguments.yes,
        force=arguments.force,
        dry_run=arguments.dry_run,
        copy_only=arguments.copy_only,
        json=arguments.output == "json",
        cluster_flags=["--kubeconfig", arguments.kubeconfig] if arguments.kubeconfig else [],
    )


def run_undo(
    arguments: argparse.Namespace, source: clusters.Cluster, options: importing.Options
) -> None:
    undoing.require_old_copy(source, options)
    options.require_consent(
        f"Go back to {source.name}? What the new copy has written is not copied back.",
        "nothing was changed",
    )
    try:
        with clusters.connect("target", arguments.to, arguments.kubeconfig) as target:
            undoing.stop_new_copy(source, target, options)
    except undoing.Unsafe:
        raise
    except Failure as failure:
        if not options.force:
            raise Failure(
                f"{failure}. The old copy stays stopped, because the new one may still run. To "
                "start it nevertheless, add --force"
            ) from None
        say(f"warning: {failure}. The new copy may still run, with its CronJobs")
    started = [str(each) for each in undoing.start_old_copy(source, options)]
    text = f"Started in {source.name}: {listed(started, 20)}. Change the DNS records back."
    print_result(arguments, {"started": started}, text if started else "Nothing was stopped.")


def run_import(arguments: argparse.Namespace) -> int:
    options = import_options(arguments)
    with clusters.connect("source", getattr(arguments, "from"), arguments.kubeconfig) as source:
        if arguments.undo:
            run_undo(arguments, source, options)
            return 0
        with clusters.connect("target", arguments.to, arguments.kubeconfig) as target:
            options.cluster_flags += ["--from", source.name, "--to", target.name]
            result = importing.Import(source, target, options).run()
    has_moved = "undo" in result
    text = summary.result_text(result, source.name, target.name) if has_moved else ""
    print_result(arguments, result, text)
    return 0


SHARED_OPTIONS = [
    Option("from", "CONTEXT", "the old cluster: a context of kubectl, or a kubeconfig file"),
    Option("kubeconfig", "FILE", "the file with the contexts; the default is that of kubectl"),
    Option("output", "FORMAT", "json", short="o"),
]
CHECK = Command(
    name="check",
    usage="(-f PATH... | --from CONTEXT) [--to CONTEXT] [-n NAMESPACE]... [-o json]",
    summary="Says which applications of another cluster would work on shoal",
    help="""\
It needs no root and no shoal cluster, and only reads the source. It submits the objects to a
temporary shoald, and checks their references, node selectors and host paths. For each
application, it says "works", "works after this change", or what it needs.
The exit code is 0 if all applications work, 1 if not, and 2 if the check has failed.

  shoal check -f manifests/
  helm template app ./chart --include-crds | shoal check -f -
  shoal check --from k3s
  shoal check --from k3s --to shoal -n shop -o json
""",
    options=[
        Option(
            "filename", "PATH", "a file, a folder, or - for the standard input", "f", repeated=True
        ),
        Option(
            "namespace",
            "NAME",
            "with --from, check only these; with -f, the default",
            "n",
            repeated=True,
        ),
        Option("to", "CONTEXT", "the shoal cluster to judge by; the default is a new one"),
        *SHARED_OPTIONS,
    ],
    run=run_check,
    failure_code=EXIT_USAGE,
)
IMPORT = Command(
    name="import",
    usage="--from CONTEXT [--to CONTEXT] -n NAMESPACE... [--dry-run | --copy-only | --undo]",
    summary="Moves an application with its data from another cluster",
    help="""\
It shows a plan, copies the volumes while the application runs, stops the application at the
source, copies the rest, compares checksums, and starts it at the target. It asks before it
begins, and again before it stops anything. It deletes nothing of yours at the source.
The files pass through this machine, which needs kubectl and rsync.
After Ctrl-C or a failure, repeat the command to go on.

  shoal import --from k3s -n shop --dry-run
  shoal import --from k3s -n shop --storage-class local-path=replicated
  shoal import --from k3s -n shop --undo
""",
    options=[
        Option("namespace", "NAME", "to move; several move together", "n", repeated=True),
        Option("to", "CONTEXT", "the shoal cluster; the default is kubectl's current context"),
        *SHARED_OPTIONS,
        Option("dry-run", "", "only show the plan"),
        Option("copy-only", "", "copy the volumes, but leave the application running"),
        Option("undo", "", "stop the new copy, and start the old one again"),
        Option("yes", "", "do not ask", "y"),
        Option(
            "force",
            "",
            "go on despite findings; with --undo, even if the new copy cannot be stopped",
        ),
        Option("skip", "KIND/NAME", "neither move nor stop this object", repeated=True),
        Option("storage-class", "OLD=NEW", "give claims another class", repeated=True),
        Option(
            "image",
            "IMAGE",
            "of the pods that copy; needs a shell and tar",
            default=importing.DEFAULT_IMAGE,
        ),
        Option("timeout", "SECONDS", "the longest wait for a pod, or for data", default="600"),
    ],
    run=run_import,
    failure_code=EXIT_FAILED,
)
COMMANDS = {each.name: each for each in (CHECK, IMPORT)}


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise UsageError(message)


def parse(command: Command, words: list[str]) -> argparse.Namespace:
    parser = Parser(add_help=False, allow_abbrev=False)
    for option in command.options:
        names = [f"--{option.name}"] + ([f"-{option.short}"] if option.short else [])
        if not option.value:
            parser.add_argument(*names, action="store_true")
        elif option.repeated:
            parser.add_argument(*names, action="extend", nargs="+", default=[])
        else:
            parser.add_argument(*names, default=option.default)
    arguments = parser.parse_args(words)
    if arguments.output not in ("", "json"):
        raise UsageError("the only format of -o is json")
    return arguments


def help_text(command: Command) -> str:
    lines = [f"shoal {command.name} {command.usage}", "", f"{command.summary}.", "", command.help]
    for each in command.options:
        flag = f"{f'-{each.short}, ' if each.short else ''}--{each.name} {each.value}"
        text = each.help + (f" (default: {each.default})" if each.default else "")
        lines.append(
            textwrap.fill(text, 100, initial_indent=f"  {flag:<26}", subsequent_indent=" " * 28)
        )
    return "\n".join(lines)


def description(command: Command) -> Json:
    """The form is that of commands_json() in tools/cli/self_description.cpp."""
    fields = ("name", "short", "value", "help", "default")
    options = [{name: getattr(each, name) for name in fields} for each in command.options]
    texts = {name: getattr(command, name) for name in ("name", "usage", "summary", "help")}
    return texts | {"options": options, "verbs": []}


def main(words: list[str]) -> int:
    """Takes the arguments of shoal, which also asks for descriptions and completions."""
    if words == ["--help=json"]:
        show(json.dumps({"commands": [description(each) for each in COMMANDS.values()]}))
        return 0
    if words[:1] == ["--complete"]:
        for each in COMMANDS[words[1]].options if words[-1].startswith("-") else []:
            if f"--{each.name}".startswith(words[-1]):
                show(f"--{each.name}\t{each.help}")
        return 0
    if not words or words[0] not in COMMANDS:
        say("run this program as `shoal check` or `shoal import`")
        return EXIT_USAGE

    command = COMMANDS[words[0]]
    if {"--help", "-h"} & set(words):
        show(help_text(command))
        return 0
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    # Under nohup, the loss of the terminal must not end the import.
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:
        signal.signal(signal.SIGHUP, signal.default_int_handler)
    try:
        return command.run(parse(command, words[1:]))
    except UsageError as error:
        say(f"{error}\nusage: shoal {command.name} {command.usage}")
        return EXIT_USAGE
    except (Failure, OSError) as failure:
        say(f"{command.name}: {failure}")
        return command.failure_code
    except KeyboardInterrupt:
        say(f"{command.name}: interrupted")
        return EXIT_INTERRUPTED
