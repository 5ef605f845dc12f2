"""Follows docs/tutorials/controller.md in an empty folder, with the extracted packages of
tools/package.

    python3 tutorial_test.py PATH_OF_SHOAL cpp|python [NAME_OF_ANOTHER_TUTORIAL]

It runs each block of the type sh. A comment `<!-- test: WORD -->` before a block changes that: cpp
and python restrict it to that language, background leaves it running, and interrupt first sends
Ctrl-C to the one in the background.
"""

import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time

from harness.controllers import Background, run
from harness.programs import ROOT
from harness.waiting import PATIENCE_S

BLOCK = re.compile(r"(?:<!-- test: (\w+) -->\n)?```sh\n(.*?)```", re.DOTALL)


def extract_packages(shoal, scratch):
    """Returns the folder that stands for /."""
    given = os.environ.get("SHOAL_PACKAGE")
    main = pathlib.Path(given or scratch / "shoal.deb")
    if not given:
        build = os.path.relpath(pathlib.Path(shoal).resolve().parents[1], ROOT)
        run(
            ROOT / "tools/package",
            main,
            env={**os.environ, "SHOAL_NO_BUILD": "1", "SHOAL_BUILD_DIR": build},
        )
    for package in main, main.with_name(main.name.replace("shoal", "shoal-dev", 1)):
        run("dpkg-deb", "--extract", package, scratch / "root")
    kubectl = scratch / "root/usr/bin/kubectl"
    kubectl.write_text(
        f'#!/bin/sh\nKUBECACHEDIR={scratch}/kubectl exec {ROOT}/tools/kubectl "$@"\n'
    )
    kubectl.chmod(0o755)
    return scratch / "root"


def follow(page, language, scratch, root, environment):
    variables, running = scratch / "variables", None
    variables.touch()
    options = {"cwd": scratch / "empty", "env": environment}
    try:
        for word, text in BLOCK.findall((ROOT / f"docs/tutorials/{page}.md").read_text()):
            if word not in ("", language, "background", "interrupt"):
                continue
            print(text, end="", flush=True)
            if word == "background":
                running = Background(
                    ["bash", "-c", f". {variables}\nexec {text}"], scratch / "run.log", **options
                )
                running.wait_for("is active on")
                continue
            if word == "interrupt":
                assert running.end(signal.SIGINT) == 0
            script = (
                f". {variables}\n"
                + text.replace(" /usr/", f" {root}/usr/")
                + f"export -p >{variables}"
            )
            began = time.monotonic()
            subprocess.run(
                ["bash", "-eo", "pipefail", "-c", script],
                check=True,
                stdin=subprocess.DEVNULL,
                timeout=4 * PATIENCE_S,
                **options,
            )
            print(f"---- {time.monotonic() - began:.1f} s", flush=True)
        assert running.process.poll() == 0, "the tutorial has not stopped `shoal controller run`"
    finally:
        if running:
            running.end(signal.SIGTERM)
            print("The output of `shoal controller run`:\n" + running.output())


def main(shoal, language, page="controller"):
    with tempfile.TemporaryDirectory() as folder:
        scratch = pathlib.Path(folder)
        (scratch / "empty").mkdir()
        root = extract_packages(shoal, scratch)
        environment = {
            **os.environ,
            "PATH": f"{root}/usr/bin:{os.environ['PATH']}",
            "SHOAL_LOCAL_STATE": str(scratch / "clusters"),
        }
        try:
            follow(page, language, scratch, root, environment)
        finally:
            run(root / "usr/bin/shoal", "down", "--name", "tutorial", env=environment)


if __name__ == "__main__":
    main(*sys.argv[1:])
