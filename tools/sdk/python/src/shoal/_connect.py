"""Opens sessions: the settings in the environment, TLS, and the upgrade request."""

import dataclasses
import http.client
import io
import json
import pathlib
import socket
import ssl
import urllib.parse
from collections.abc import Mapping

from .wire import SessionError

POD_SECRETS = "/var/run/secrets/kubernetes.io/serviceaccount"
CONNECT_TIMEOUT_S = 2.0
ANSWER_TIMEOUT_S = 10.0
ANSWER_BYTES_MAX = 64 * 1024


@dataclasses.dataclass(frozen=True)
class Settings:
    servers: list[str]
    token_file: str
    ca_file: str
    tls_server_name: str
    discover_servers: bool


def read_settings(environment: Mapping[str, str]) -> Settings:
    """The defaults are those of a pod. Raises ValueError for a bad URL."""
    servers = [
        url.strip() for url in environment.get("SHOAL_SERVERS", "").split(",") if url.strip()
    ]
    if not servers and (host := environment.get("KUBERNETES_SERVICE_HOST")):
        port = environment.get("KUBERNETES_SERVICE_PORT", "443")
        servers = [f"https://[{host}]:{port}" if ":" in host else f"https://{host}:{port}"]
    for url in servers:
        parts = urllib.parse.urlsplit(url)
        if parts.scheme != "https" or not parts.hostname or parts.port == 0:
            raise ValueError(f'"{url}" is not of the form https://HOST:PORT')
    return Settings(
        servers,
        environment.get("SHOAL_TOKEN_FILE") or f"{POD_SECRETS}/token",
        environment.get("SHOAL_CA_FILE") or f"{POD_SECRETS}/ca.crt",
        environment.get("SHOAL_TLS_SERVER_NAME", ""),
        environment.get("SHOAL_DISCOVER_SERVERS") != "false",
    )


def connect(settings: Settings, url: str, controller: str) -> socket.socket:
    """Returns the socket after the answer 101. Raises OSError or SessionError."""
    server = urllib.parse.urlsplit(url)
    token = pathlib.Path(settings.token_file).read_text().strip()
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.load_verify_locations(cadata=pathlib.Path(settings.ca_file).read_text())
    plain = socket.create_connection((server.hostname, server.port or 443), CONNECT_TIMEOUT_S)
    plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    connection = tls.wrap_socket(plain, server_hostname=settings.tls_server_name or server.hostname)
    try:
        connection.settimeout(ANSWER_TIMEOUT_S)
        connection.sendall(
            (
                f"GET {server.path.rstrip('/')}/apis/shoal.dev/v1alpha1/controllers/{controller}/"
                "session HTTP/1.1\r\n"
                f"Host: {server.netloc}\r\nAuthorization: Bearer {token}\r\n"
                "Connection: Upgrade\r\nUpgrade: shoal-controller\r\n\r\n"
            ).encode()
        )
        _expect_upgrade(connection)
    except BaseException:
        connection.close()
        raise
    return connection


def _expect_upgrade(connection: socket.socket) -> None:
    head = bytearray()
    while not head.endswith(b"\r\n\r\n"):  # One byte at a time, since a message may follow.
        byte = connection.recv(1)
        if not byte or len(head) > ANSWER_BYTES_MAX:
            raise SessionError("the server did not answer the upgrade request")
        head += byte
    first_line, _, headers = bytes(head).partition(b"\r\n")
    status = first_line.decode(errors="replace").partition(" ")[2]
    if not status.startswith("101"):
        raise SessionError(f"the server answered {status}: {_read_reason(connection, headers)}")


def _read_reason(connection: socket.socket, headers: bytes) -> str:
    """Returns the message of the Status object in the body."""
    try:
        length = int(http.client.parse_headers(io.BytesIO(headers)).get("Content-Length", "0"))
        with connection.makefile("rb") as body:
            return str(json.loads(body.read(min(length, ANSWER_BYTES_MAX)))["message"])
    except (OSError, ValueError, LookupError, TypeError, http.client.HTTPException):
        return "it gave no reason"
