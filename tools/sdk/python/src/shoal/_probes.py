"""Answers the probes of a pod (docs/reference/controller-protocol.md)."""

import contextlib
import socket
import threading
import time

STALL_S_MAX = 60.0
CLIENT_TIMEOUT_S = 1.0

_progress_at = time.monotonic()
_connected = False


def note_progress(*, connected: bool) -> None:
    """The thread of the session calls this in each round, and before each attempt to connect."""
    global _progress_at, _connected
    _progress_at, _connected = time.monotonic(), connected


def serve(port: int) -> None:
    """Starts a thread. Raises OSError if the port cannot be used."""
    ipv6 = socket.has_dualstack_ipv6()
    listener = socket.create_server(
        ("", port), family=socket.AF_INET6 if ipv6 else socket.AF_INET, dualstack_ipv6=ipv6
    )
    threading.Thread(target=_answer_forever, args=[listener], name="probes", daemon=True).start()


def _answer_forever(listener: socket.socket) -> None:
    while True:
        with contextlib.suppress(OSError), listener.accept()[0] as client:
            client.settimeout(CLIENT_TIMEOUT_S)
            passes = client.recv(4096).startswith(b"GET /healthz") or _connected
            status = (
                "200 OK"
                if passes and time.monotonic() - _progress_at < STALL_S_MAX
                else "503 Service Unavailable"
            )
            client.sendall(f"HTTP/1.0 {status}\r\nContent-Length: 0\r\n\r\n".encode())
