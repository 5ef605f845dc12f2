"""A plugin for pytest: the fixture `kubeconfig` gives each test a new cluster. See README.md in the
test kit."""

import os
import pathlib
import re
import secrets
import ssl
import subprocess
import tempfile
import time
import urllib.request
from collections.abc import Iterator

import pytest

SHOALD = pathlib.Path(__file__).resolve().with_name("shoald")
NODES_MAX = 100
START_TIMEOUT_S = 60


def node_flags() -> list[str]:
    """The program kube-apiserver of the kit chooses the same flags."""
    text = os.environ.get("SHOAL_TEST_NODES") or "0"
    if not text.isdecimal() or int(text) > NODES_MAX:
        pytest.fail(
            f"SHOAL_TEST_NODES is '{text}'; set it to a number from 0 to {NODES_MAX}", pytrace=False
        )
    if int(text) == 0:
        return ["--api-only"]
    return ["--runtime=simulated", f"--simulated-nodes={int(text) - 1}", "--simulated-cpus=256"]


def is_ready(data: pathlib.Path, token: str) -> bool:
    try:
        server = re.search(r"https://[\d.:]+", (data / "admin.kubeconfig").read_text())
        if not server:
            return False
        tls = urllib.request.HTTPSHandler(
            context=ssl.create_default_context(cafile=data / "identity/ca.crt")
        )
        client = urllib.request.build_opener(tls, urllib.request.ProxyHandler({}))
        client.addheaders = [("Authorization", f"Bearer {token}")]
        for path in ("/readyz", "/api/v1/namespaces/default"):
            client.open(server[0] + path, timeout=5).close()
    except OSError:
        return False
    return True


@pytest.fixture
def kubeconfig(monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    """The path of the administrator's kubeconfig, as a string. KUBECONFIG has it too, for programs
    that the test starts."""
    with tempfile.TemporaryDirectory(prefix="shoal-kit-") as folder:
        data = pathlib.Path(folder, "data")
        tokens = pathlib.Path(folder, "tokens")
        token = secrets.token_hex()
        tokens.touch(0o600)
        tokens.write_text(f"{token},fixture,fixture,system:masters\n")
        # As in envtest, a pod needs no service account.
        shoald = subprocess.Popen(
            [
                SHOALD,
                *node_flags(),
                "--init",
                "--no-guard",
                "--unsafe-no-fsync",
                "--name=node",
                "--log-level=warn",
                f"--data-dir={data}",
                f"--token-auth-file={tokens}",
                "--listen-api=127.0.0.1:0",
                "--listen-peer=127.0.0.1:0",
                "--disable-admission-plugins=ServiceAccount",
            ]
        )
        try:
            deadline = time.monotonic() + START_TIMEOUT_S
            while not is_ready(data, token):
                if shoald.poll() is not None or time.monotonic() > deadline:
                    pytest.fail(
                        "shoald did not become ready; its messages are in the captured stderr",
                        pytrace=False,
                    )
                time.sleep(0.005)
            monkeypatch.setenv("KUBECONFIG", str(data / "admin.kubeconfig"))
            yield str(data / "admin.kubeconfig")
        finally:
            shoald.kill()
            shoald.wait()
