"""An API-only node with the settings of the recorded server."""

import subprocess
import sys

from harness.shoald_node import Node
from recording.client import TOKEN_FILE, Client

REQUEST_TIMEOUT_S = 60


def write_credentials(folder):
    """Writes the file of static tokens and the key that signs service account tokens. Returns both
    paths."""
    tokens, key = folder / "tokens", folder / "service-account.key"
    tokens.touch(mode=0o600)
    tokens.write_text(TOKEN_FILE)
    subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True, capture_output=True)
    return tokens, key


def start_node(programs, folder, cleanup):
    """Returns a Node that is ready, and a Client. The ExitStack `cleanup` ends both."""
    tokens, key = write_credentials(folder)
    node = Node(folder, "n1", program=f"{programs}/shoald")
    cleanup.callback(node.end)
    admin = node.start(
        "--init",
        "--api-only",
        "--token-auth-file",
        tokens,
        "--service-account-issuer",
        "https://kubernetes.default.svc",
        "--service-account-signing-key-file",
        key,
    ).client()
    node.until(lambda: admin.get("/api/v1/namespaces/default/services/kubernetes"))
    admin.close()
    client = Client(f"https://{node.host}:{node.api_port}", REQUEST_TIMEOUT_S)
    cleanup.callback(client.close)
    return node, client


def exit_if_ended(node):
    if node.process.poll() is not None:
        sys.exit(
            f"The node ended with code {node.process.returncode}. End of its log:\n"
            f"{node.log_tail()}"
        )
