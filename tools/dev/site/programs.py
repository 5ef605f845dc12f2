"""Asks the programs for their commands, flags and schemas."""

import json
import os
import pathlib
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[3]


def output_of(program, *arguments):
    """Runs a program in the folder $SHOAL_PROGRAMS, or else in the build folder."""
    default = ROOT / os.environ.get("SHOAL_BUILD_DIR", "build") / "bin"
    path = pathlib.Path(os.environ.get("SHOAL_PROGRAMS", default)) / program
    if not path.exists():
        raise SystemExit(
            f"{path} does not exist; run: tools/build shoal_commands shoald shoal-openapi"
        )
    return subprocess.run([path, *arguments], check=True, stdout=subprocess.PIPE, text=True).stdout


def shoal():
    """The version, and the commands with their name, usage, summary, help, options and verbs."""
    return json.loads(output_of("shoal", "--help=json"))


def shoald():
    """The help and the options."""
    return json.loads(output_of("shoald", "--help=json"))


def flag_of(option):
    short = f"-{option['short']}, " if option.get("short") else ""
    return f"{short}--{option['name']} {option['value']}".strip()


def meaning_of(option):
    return option["help"] + (f" (default: {option['default']})" if option.get("default") else "")


def blocks_of(help_text):
    """Splits a help text into (is_prose, lines). Indented lines are examples or tables, and keep
    their form."""
    blocks, previous = [], None
    for line in help_text.splitlines():
        is_prose = not line.startswith(" ") if line.strip() else None
        if is_prose is not None and is_prose == previous:
            blocks[-1][1].append(line)
        elif is_prose is not None:
            blocks.append((is_prose, [line]))
        previous = is_prose
    return blocks
