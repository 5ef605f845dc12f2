"""The base class of the stories, which runs `shoal` as a user on a workstation would."""

import base64
import contextlib
import os
import pathlib
import signal
import subprocess
import tempfile
import threading
import time
import unittest

import clusters
from harness.programs import ROOT
from harness.waiting import PATIENCE_S, until

# The lines of progress with which the steps of `shoal import` begin.
CREATING, COPYING, STOPPING = "import: creating", "import: copying", "import: stopping"
COPYING_THE_REST, STARTING = "import: copying the rest", "import: starting"


class Command:
    """A running `shoal`, without a terminal. `progress` has the lines of its standard error so far.
    finish() sets `output`."""

    def __init__(self, words, home, environment, on_line):
        self.words, self.output, self.progress = list(map(str, words)), "", []
        self._began = time.monotonic()
        self._timed_lines = []
        self.process = subprocess.Popen(
            [clusters.shoal_program(), *self.words],
            cwd=home,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            errors="replace",
            start_new_session=True,
        )
        self._readers = [
            threading.Thread(target=self._read_output, daemon=True),
            threading.Thread(target=self._read_progress, args=(on_line,), daemon=True),
        ]
        for reader in self._readers:
            reader.start()

    def _read_output(self):
        with self.process.stdout as pipe:
            self.output = pipe.read()

    def _read_progress(self, on_line):
        with self.process.stderr as pipe:
            for line in pipe:
                on_line(line)
                self.progress.append(line)
                self._timed_lines.append(f"{time.monotonic() - self._began:6.1f} s  {line}")

    def __str__(self):
        return f"\n$ shoal {' '.join(self.words)}\n{self.timeline}{self.output}"

    @property
    def timeline(self):
        return "".join(self._timed_lines)

    @property
    def messages(self):
        return "".join(self.progress) + self.output

    def has_reached(self, step):
        return any(line.startswith(step) for line in self.progress)

    def wait_until(self, what, condition):
        """Fails if the command ends first."""
        until(what, lambda: condition() or self.process.poll() is not None)
        if self.process.poll() is not None:
            raise AssertionError(f"the command has ended before this happened: {what}{self}")

    def send(self, signal_number):
        """Like a terminal, sends the signal to the children of the command, too."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal_number)

    def finish(self, *exit_codes):
        try:
            code = self.process.wait(2 * PATIENCE_S)
        except subprocess.TimeoutExpired:
            raise AssertionError(f"the command does not end{self}") from None
        for reader in self._readers:
            reader.join(PATIENCE_S)
        if code not in exit_codes:
            raise AssertionError(f"the exit code is {code}, not one of {exit_codes}{self}")
        return self

    def kill(self):
        if self.process.poll() is None:
            self.send(signal.SIGKILL)
            self.process.wait()


class Story(unittest.TestCase):
    """Moves from `old` to `new`. After each story, it checks that the values in `secrets` have
    appeared neither in the files of the workstation nor in the messages of a command."""

    maxDiff = None

    def setUp(self):
        self.old, self.new = clusters.kubernetes(), clusters.three_nodes()
        # The home folder is also the working folder, and the one for temporary files.
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.secrets, self._leaks, self._commands = [], set(), []
        self.addCleanup(self._expect_no_leak)

    def create_namespace(self, name):
        """At the end, the namespace is deleted in both clusters, so that its pods end."""
        self.old.kubectl("create", "namespace", name)
        for cluster in (self.old, self.new):
            self.addCleanup(
                cluster.kubectl, "delete", "namespace", name, "--wait=false", "--ignore-not-found"
            )
        self.namespace = name

    def start(self, *words, on_line=lambda line: None):
        """Starts `shoal`. The kubeconfig has the contexts of both clusters, and the current one is
        that of the new cluster."""
        environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(self.home),
            "TMPDIR": str(self.home),
            "KUBECONFIG": f"{self.new.kubeconfig}:{self.old.kubeconfig}",
            "KUBECTL": str(ROOT / "tools/kubectl"),
        }

        def look(line):
            on_line(line)
            self._search_files()  # also now, because temporary files are gone at the end

        command = Command(words, self.home, environment, look)
        self._commands.append(command)
        self.addCleanup(command.kill)
        clusters.CLEANUP.callback(command.kill)  # after Ctrl-C, unittest skips its cleanups
        return command

    def start_import(self, *flags, source=None, **options):
        source = source or self.old.kubeconfig
        return self.start("import", "--from", source, "-n", self.namespace, *flags, **options)

    def move(self, *flags):
        return self.start_import("--yes", *flags).finish(0)

    def _has_secret(self, content):
        plain = [each.encode() for each in self.secrets]
        return any(each in content or base64.b64encode(each) in content for each in plain)

    def _search_files(self):
        for folder, _, names in os.walk(self.home):
            for path in (pathlib.Path(folder, name) for name in names):
                with contextlib.suppress(FileNotFoundError):
                    if path.is_file() and self._has_secret(path.read_bytes()):
                        self._leaks.add(str(path))

    def _expect_no_leak(self):
        self._search_files()
        self.assertEqual(self._leaks, set(), "these files have contained the value of a Secret")
        for command in self._commands:
            self.assertFalse(self._has_secret(command.messages.encode()), f"a Secret in{command}")
