"""Connections to clusters: to those of the user through kubectl, and to a temporary shoald."""

import contextlib
import http.client
import os
import secrets
import shlex
import shutil
import socket
import ssl
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .api import REQUEST_TIMEOUT_S, Api, Refused
from .objects import Failure
from .terminal import wait_until_none

START_TIMEOUT_S = 30


def spawn(command: list[str], **streams: Any) -> "subprocess.Popen[bytes]":
    """The child does not get Ctrl-C, because the cleanup needs it. It dies with the calling
    thread, even after SIGKILL."""
    return subprocess.Popen(
        ["setpriv", "--pdeathsig=KILL", "--", *command], start_new_session=True, **streams
    )


@contextlib.contextmanager
def running(command: list[str], log: Path) -> Iterator["subprocess.Popen[bytes]"]:
    with log.open("wb") as file:
        process = spawn(command, stdin=subprocess.DEVNULL, stdout=file, stderr=file)
    try:
        yield process
    finally:
        process.kill()
        process.wait()


def last_line(text: str) -> str:
    return text.strip().rpartition("\n")[2]


def check_alive(process: "subprocess.Popen[bytes]", name: str, log: Path) -> None:
    if process.poll() is not None:
        raise Failure(f"{name} has ended: {last_line(log.read_text(errors='replace'))}")


class UnixConnection(http.client.HTTPConnection):
    def __init__(self, path: Path):
        super().__init__("localhost")
        self._path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(REQUEST_TIMEOUT_S)
        self.sock.connect(str(self._path))


class Cluster(Api):
    """A cluster of the user. Requests pass through `kubectl proxy`, so that all credentials,
    plugins and proxies of a kubeconfig work."""

    def __init__(self, name: str, kubectl: list[str], proxy: Path):
        super().__init__(name, lambda: UnixConnection(proxy))
        self.kubectl = kubectl  # the program, and the flags that choose this cluster

    def command(self, *words: str) -> str:
        """Returns a command of kubectl that the user can type."""
        return shlex.join(["kubectl", *self.kubectl[1:], *words])


def ask_kubectl(command: list[str], problem: str) -> str:
    """Runs in the foreground, so that a credential plugin can ask its questions."""
    try:
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=300)
    except subprocess.TimeoutExpired:
        raise Failure(f"{problem}: kubectl does not end") from None
    if done.returncode != 0:
        raise Failure(f"{problem}: {last_line(done.stderr)}")
    return done.stdout.strip()


@contextlib.contextmanager
def connect(role: str, context: str, kubeconfig: str) -> Iterator[Cluster]:
    """`context` names a context or a kubeconfig file. If it is empty, the current context is used.
    `role` is "source" or "target"."""
    program = shutil.which(os.environ.get("KUBECTL", "kubectl"))
    if not program:
        raise Failure("kubectl is missing; install it, or set KUBECTL to its path")
    kubectl = [program] + ([f"--kubeconfig={kubeconfig}"] if kubeconfig else [])
    if os.path.isfile(context):
        kubectl = [program, f"--kubeconfig={context}"]
    else:
        # With its name, the cluster stays the same if the user switches contexts meanwhile.
        context = context or ask_kubectl(
            [*kubectl, "config", "current-context"], f"name the {role} with --to"
        )
        kubectl.append(f"--context={context}")

    ask_kubectl(
        [*kubectl, "--request-timeout=15s", "get", "--raw=/api"],
        f"cannot use the {role} {context}; check its name, address and credentials",
    )
    # The folder has the mode 0700, so no other user can reach the proxy.
    with tempfile.TemporaryDirectory(prefix="shoal-") as folder:
        proxy, log = Path(folder, "api"), Path(folder, "log")
        with running([*kubectl, "proxy", f"--unix-socket={proxy}"], log) as process:

            def pending() -> list[str]:
                check_alive(process, "kubectl proxy", log)
                return [] if proxy.exists() else ["kubectl proxy does not listen"]

            wait_until_none(pending, START_TIMEOUT_S, "Check that kubectl works.")
            yield Cluster(context, kubectl, proxy)


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


@contextlib.contextmanager
def temporary_shoald() -> Iterator[Api]:
    """Starts an empty cluster that runs no pods, but admits objects as nodes with containerd do.
    It stores its objects on this machine's disk, so send it Secrets only as dry runs."""
    own = Path(__file__).resolve().parents[1]  # in the package, this is usr/lib/shoal
    folders = os.pathsep.join([str(own), str(own.parent.parent / "bin"), *os.get_exec_path()])
    program = os.environ.get("SHOALD") or shutil.which("shoald", path=folders) or "shoald"

    with tempfile.TemporaryDirectory(prefix="shoal-") as name:
        folder, port, token = Path(name), free_port(), secrets.token_hex()
        (folder / "tokens").touch(0o600)
        (folder / "tokens").write_text(f"{token},shoal-check,shoal-check,system:masters\n")
        command = [
            program,
            *("--init", "--no-guard", "--unsafe-no-fsync", "--api-only", "--runtime=cri"),
            *("--name=check", f"--data-dir={folder}/data", f"--token-auth-file={folder}/tokens"),
            *(f"--listen-api=127.0.0.1:{port}", "--listen-peer=127.0.0.1:0"),
        ]

        def connection() -> http.client.HTTPConnection:
            tls = ssl.create_default_context(cafile=folder / "data/identity/ca.crt")
            return http.client.HTTPSConnection(
                "127.0.0.1", port, timeout=REQUEST_TIMEOUT_S, context=tls
            )

        api = Api("the temporary shoald", connection, token)
        with running(command, folder / "log") as process:

            def pending() -> list[str]:
                check_alive(process, api.name, folder / "log")
                try:
                    api.send("GET", "/api/v1/namespaces/default", retry_s=0)
                except (OSError, Refused):
                    return [f"{api.name} is not ready"]
                return []

            wait_until_none(pending, START_TIMEOUT_S, "Try again when the machine is less busy.")
            yield api
