"""An API client for tests. It authenticates with the certificate of a kubeconfig or a token, and
keeps one connection open."""

import base64
import contextlib
import http.client
import json
import re
import select
import ssl
import tempfile
import threading

# Without a timeout of its own, a client waits longer than the 30 s after which a node answers that
# it has given up. A request that is repeated anyway gets less time, so that a wait also looks at
# other things.
AUTOMATIC, SINGLE_S, REPEATED_S = object(), 40, 5
NO_CHECK_TIME = 0x200000  # one of the verify_flags of OpenSSL, for nodes with a false clock
_THREAD = threading.local()


class Refused(Exception):
    """The server has answered with a status of 300 or higher."""

    def __init__(self, status, body):
        super().__init__(f"{status}: {body[:3000]}")
        self.status = status


class Unsure(Exception):
    """The server has not answered. The request may or may not have taken effect."""


@contextlib.contextmanager
def repeated():
    """Says that the caller repeats the requests of this block if they get no answer."""
    before, _THREAD.repeats = getattr(_THREAD, "repeats", False), True
    try:
        yield
    finally:
        _THREAD.repeats = before


def credentials_of(kubeconfig):
    """Returns the CA bundle, the client certificate and the key of a kubeconfig that shoal has
    written, as PEM."""
    with open(kubeconfig) as file:
        text = file.read()
    return [
        base64.b64decode(re.search(rf"\b{name}-data: (\S+)", text).group(1))
        for name in ("certificate-authority", "client-certificate", "client-key")
    ]


def tls_of(kubeconfig, as_admin=True):
    """Returns a TLS context with the CA bundle of a kubeconfig that shoal has written, and its
    client certificate."""
    authority, certificate, key = credentials_of(kubeconfig)
    context = ssl.create_default_context(cadata=authority.decode())
    context.check_hostname = False
    if not as_admin:
        return context
    with tempfile.NamedTemporaryFile() as pair:  # mode 0600; deleted after it is loaded
        pair.write(certificate + b"\n" + key)
        pair.flush()
        context.load_cert_chain(pair.name)
    return context


class Api:
    """A client of one node. It is not thread-safe."""

    def __init__(self, address, tls, timeout_s=AUTOMATIC, token=None):
        self.headers = {"Authorization": f"Bearer {token}"} if token else {}
        self.host = address.split("//")[1]
        self.tls, self.timeout_s = tls, timeout_s
        self.link = None

    def _timeout_s(self):
        if self.timeout_s is not AUTOMATIC:
            return self.timeout_s
        return REPEATED_S if getattr(_THREAD, "repeats", False) else SINGLE_S

    def _connection(self):
        """Like other clients, this one does not use a connection that the server has closed since
        the last request."""
        if self.link is not None and self.link.sock is not None:
            closed = select.poll()
            closed.register(self.link.sock, select.POLLIN)
            if not closed.poll(0):
                self.link.sock.settimeout(self._timeout_s())
                return self.link
        self.close()
        self.link = http.client.HTTPSConnection(
            self.host, context=self.tls, timeout=self._timeout_s()
        )
        return self.link

    def call(self, method, path, body=None, kind="application/json"):
        """Sends a request and returns the body of the response, parsed if it is JSON. Raises
        Refused or Unsure."""
        try:
            link = self._connection()
            text = None if body is None else json.dumps(body)
            link.request(
                method, path, text, {**self.headers, "Content-Type": kind} if text else self.headers
            )
            answer = link.getresponse()
            data = answer.read()
        except (OSError, http.client.HTTPException) as error:
            self.close()
            raise Unsure(f"{method} {path}: {error!r}") from error
        if answer.status >= 300:
            raise Refused(answer.status, data.decode(errors="replace"))
        parsed = "json" in (answer.getheader("Content-Type") or "")
        return json.loads(data) if parsed else data.decode()

    def get(self, path):
        return self.call("GET", path)

    def watch(self, path):
        """Yields the events of a watch, which has its own connection, until it ends. Raises Refused
        or Unsure."""
        link = http.client.HTTPSConnection(self.host, context=self.tls, timeout=self._timeout_s())
        with contextlib.closing(link):
            try:
                link.request("GET", path, headers=self.headers)
                answer = link.getresponse()
                if answer.status >= 300:
                    raise Refused(answer.status, answer.read().decode(errors="replace"))
                for line in answer:
                    yield json.loads(line)
            except (OSError, http.client.HTTPException) as error:
                raise Unsure(f"GET {path}: {error!r}") from error

    def close(self):
        if self.link is not None:
            self.link.close()
        self.link = None
