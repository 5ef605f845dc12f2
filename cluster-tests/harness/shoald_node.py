"""Runs one shoald process on this host. Also defines constants that the process tests share."""

import contextlib
import os
import pathlib
import random
import signal
import socket
import subprocess
import sys
import time
import unittest

from harness import api
from harness.waiting import NOT_YET, PATIENCE_S

MAPS = "/api/v1/namespaces/default/configmaps"
PEERS = "/apis/shoal.dev/v1alpha1/peers"
FAULTS = "/apis/shoal.dev/v1alpha1/faults"
RAFT = "/apis/shoal.dev/v1alpha1/raftstatuses"
DISK_FAILED = 74  # exit code after a disk error, which a restart by the guard may fix
USAGE = 78  # exit code after an error that a restart cannot fix
SHOALD = ""


def free_port():
    """Returns a port between those of `shoal up` and of outgoing connections, and reserves it until
    this process ends.

    The reservation is an abstract socket. It keeps other tests from choosing the port while the
    node is not running."""
    for port in random.sample(range(23_000, 32_000), 1000):
        with socket.socket(socket.AF_UNIX) as reservation, socket.socket() as probe:
            try:
                reservation.bind(f"\0shoal-test-port-{port}")
                probe.bind(("", port))  # nodes use several loopback addresses
            except OSError:
                continue
            reservation.detach()
            return port
    raise OSError("found no free port")


class Node:
    """One shoald without a guard. It listens on reserved ports. The default `program` is the one
    that main() got."""

    def __init__(self, folder, name, host="127.0.0.1", program=None):
        self.host, self.program = host, program
        self.name, self.data = name, pathlib.Path(folder, name)
        self.log = pathlib.Path(folder, name + ".log")
        self.api_port = free_port()
        self.peer_port = free_port()
        self.process = self.link = None
        self.environment = dict(os.environ)

    def command(self, *more):
        return [
            self.program or SHOALD,
            "--no-guard",
            "--name",
            self.name,
            "--data-dir",
            str(self.data),
            "--runtime",
            "simulated",
            "--listen-api",
            f"{self.host}:{self.api_port}",
            "--listen-peer",
            f"{self.host}:{self.peer_port}",
            *more,
        ]

    def start(self, *more, **options):
        """Starts shoald with these further flags. `options` are passed to Popen."""
        if self.process is not None and self.process.poll() is None:
            raise AssertionError(f"{self.name} runs already, and nobody would end it")
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(
                self.command(*more), stdout=log, stderr=log, env=self.environment, **options
            )
        return self

    def join_flags(self):
        """Returns the flags with which another node joins through this one, which has founded the
        cluster."""
        token = self.data / "join-token"
        self.until(token.exists)
        return "--join", f"{self.host}:{self.peer_port}", "--token-file", str(token)

    def log_tail(self):
        return self.log.read_text(errors="replace")[-2000:]

    def refused(self, *more):
        """Runs shoald until it exits, and returns the exit code and the standard error."""
        done = subprocess.run(
            self.command(*more), capture_output=True, text=True, timeout=PATIENCE_S, check=False
        )
        return done.returncode, done.stderr

    def client(self):
        kubeconfig = self.data / "admin.kubeconfig"
        self.until(kubeconfig.exists)
        if self.link is not None:
            self.link.close()
        self.link = api.Api(f"https://{self.host}:{self.api_port}", api.tls_of(kubeconfig))
        return self.link

    def ready(self):
        client = self.client()
        self.until(lambda: client.get("/readyz"))
        self.until(lambda: client.get("/api/v1/namespaces/default"))
        return client

    def until(self, condition):
        """Like waiting.until(), but it fails at once if the process has ended."""
        deadline = time.monotonic() + PATIENCE_S
        while True:
            with contextlib.suppress(*NOT_YET), api.repeated():
                if condition():
                    return
            if time.monotonic() > deadline or (self.process and self.process.poll() is not None):
                raise AssertionError(f"{self.name} is not ready:\n{self.log_tail()}")
            time.sleep(0.02)

    def end(self, number=signal.SIGTERM):
        if self.link is not None:
            self.link.close()
        if self.process is not None and self.process.poll() is None:
            self.process.send_signal(number)
            self.process.wait(PATIENCE_S)
        return self.process.returncode if self.process else None


def main():
    """Arguments: SHOALD-BINARY [NAMES OF TESTS]"""
    global SHOALD
    SHOALD = os.path.abspath(sys.argv.pop(1))
    unittest.main(module="__main__")
