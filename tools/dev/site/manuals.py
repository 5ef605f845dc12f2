#!/usr/bin/env python3
"""Writes the man pages and the scripts for shell completion, from the option tables of the
programs."""

import argparse
import gzip
import pathlib
import sys

sys.dont_write_bytecode = True

import programs

COMPLETIONS = {
    "bash": "bash-completion/completions/shoal",
    "zsh": "zsh/vendor-completions/_shoal",
    "fish": "fish/vendor_completions.d/shoal.fish",
}


def roff(text):
    escaped = (
        text.replace("\\", r"\e").replace("-", r"\-").replace("'", r"\(aq").replace("`", r"\(ga")
    )
    return r"\&" + "".join(c if c.isascii() else rf"\[u{ord(c):04X}]" for c in escaped)


def paragraphs(help_text):
    lines = []
    for is_prose, block in programs.blocks_of(help_text):
        lines += (
            [".PP", *map(roff, block)] if is_prose else [".PP", ".nf", *map(roff, block), ".fi"]
        )
    return lines


def entries(heading, pairs):
    lines = [
        line for term, meaning in pairs for line in (".TP", rf"\fB{roff(term)}\fR", roff(meaning))
    ]
    return [f".SH {heading}", *lines] if lines else []


def page(name, section, command, version, see_also):
    """`command` has the form of those in programs.shoal()."""
    title = name.replace(" ", "-")
    return "\n".join(
        [
            f'.TH {title.upper()} {section} "" "shoal {version}" "shoal"',
            ".ad l",
            ".nh",
            ".SH NAME",
            rf"{title} \- {roff(command['summary'])}",
            ".SH SYNOPSIS",
            rf"\fB{roff(name)}\fR {roff(command['usage'])}",
            ".SH DESCRIPTION",
            *paragraphs(command["help"]),
            *entries(
                "COMMANDS",
                [
                    (f"shoal-{verb['name'].replace(' ', '-')}(1)", verb["summary"])
                    for verb in command.get("verbs", [])
                ],
            ),
            *entries(
                "OPTIONS",
                [
                    (programs.flag_of(each), programs.meaning_of(each))
                    for each in command.get("options", [])
                ],
            ),
            ".SH SEE ALSO",
            roff(see_also),
            "",
        ]
    )


def pages():
    """Yields (name, section, text)."""
    shoal = programs.shoal()
    version, commands = shoal["version"], shoal["commands"]
    top = {
        "summary": "Creates, inspects and repairs clusters",
        "usage": "COMMAND [ARGUMENTS]",
        "verbs": commands,
        "help": "shoal is a container orchestrator in which every node serves the Kubernetes API. "
        "This command manages "
        "its clusters. For objects such as pods, use kubectl.\n\n"
        "Most commands exit with 0 after a success, "
        "with 1 after a failure, and with 2 if the command line is wrong.",
    }
    yield "shoal", 1, page("shoal", 1, top, version, "shoald(8), kubectl(1)")
    for command in commands:
        for each in [command, *command["verbs"]]:
            name = f"shoal {each['name']}"
            yield name.replace(" ", "-"), 1, page(name, 1, each, version, "shoal(1)")
    daemon = {"summary": "Runs one node of a cluster", "usage": "[FLAGS]", **programs.shoald()}
    yield "shoald", 8, page("shoald", 8, daemon, version, "shoal(1)")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "folder", type=pathlib.Path, help="where to write them, such as /usr/local/share"
    )
    folder = parser.parse_args().folder
    files = {
        f"man/man{section}/{name}.{section}.gz": gzip.compress(text.encode(), mtime=0)
        for name, section, text in pages()
    }
    files |= {
        path: programs.output_of("shoal", "completion", shell).encode()
        for shell, path in COMPLETIONS.items()
    }
    for path, content in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_bytes(content)


if __name__ == "__main__":
    main()
