"""An API-only node with the settings of the recorded server."""
import socket
import subprocess
import sys
import time

from recording.client import TOKEN_FILE, Client
from recording.scenario import Request

START_TIMEOUT_S = 120
REQUEST_TIMEOUT_S = 60
LOG_LENGTH_MAX = 2000


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def wait_until_ready(process, address, log, path):
    """Returns a client as soon as the server answers `path`. Otherwise ends the server and exits."""
    client = Client(f"https://{address}", REQUEST_TIMEOUT_S)
    deadline = time.monotonic() + START_TIMEOUT_S
    while time.monotonic() < deadline and process.poll() is None:
        try:
            if client.ask(Request("GET", path, {}, None, "admin")).status == 200:
                return client
        except OSError:
            client.close()
        time.sleep(0.1)
    process.kill()
    process.wait()
    sys.exit(f"{process.args[0]} did not become ready within {START_TIMEOUT_S} s. End of its log:\n"
             + log.read_text()[-LOG_LENGTH_MAX:])


def start_node(programs, folder, role=("--name", "n1", "--init"), peer=None):
    """Starts a node with the settings of the recorded server. Returns its process and a client."""
    tokens, log, key = folder / "tokens", folder / "log", folder / "service-account.key"
    tokens.touch(mode=0o600)
    tokens.write_text(TOKEN_FILE)
    subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True, capture_output=True)
    api = f"127.0.0.1:{free_port()}"
    command = [f"{programs}/shoald", "--data-dir", folder / "data", *role,
               "--no-guard", "--api-only", "--runtime", "simulated", "--listen-api", api,
               "--listen-peer", peer or f"127.0.0.1:{free_port()}", "--token-auth-file", tokens,
               "--service-account-issuer", "https://kubernetes.default.svc",
               "--service-account-signing-key-file", key]
    with log.open("w") as output:
        node = subprocess.Popen(command, stdout=output, stderr=subprocess.STDOUT)
    return node, wait_until_ready(node, api, log, "/api/v1/namespaces/default/services/kubernetes")


def start_edge_node(programs, folder, cleanup):
    """Like start_node, for an edge node. The ExitStack `cleanup` ends the node with the replica."""
    peer, own = f"127.0.0.1:{free_port()}", folder / "replica"
    own.mkdir()
    replica, client = start_node(programs, own, peer=peer)
    client.close()
    cleanup.callback(replica.wait)
    cleanup.callback(replica.terminate)
    token = own / "data/join-token"
    deadline = time.monotonic() + START_TIMEOUT_S
    while not token.exists() and time.monotonic() < deadline:
        time.sleep(0.1)
    return start_node(programs, folder, ("--name", "n2", "--edge", "--join", peer, "--token-file", token))
