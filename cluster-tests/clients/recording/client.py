"""An HTTP client that sends the requests of a recording exactly as they were recorded."""

import gzip
import http.client
import json
import ssl
import urllib.parse
from dataclasses import dataclass
from typing import Any

from recording import protobuf
from recording.comparison import HEADERS

USER_AGENT = "corpus/1.0"  # kube-apiserver derives the field manager of writes from it
TOKENS = {"admin": "ADMIN_TOKEN", "limited": "LIMITED_TOKEN", "none": ""}
# For the server's --token-auth-file. The answers contain the names of users and groups.
TOKEN_FILE = (
    'ADMIN_TOKEN,admin,admin-uid,"system:masters"\n'
    'LIMITED_TOKEN,limited,limited-uid,"corpus-group"\n'
)


@dataclass(frozen=True)
class Answer:
    status: int
    headers: dict  # only those that are compared; the values of "warning" are a list
    body: Any  # a JSON value, a list of watch events, or text


class Client:
    """Keeps one connection open. A request fails with OSError or HTTPException when the server
    sends nothing for `timeout_s`."""

    def __init__(self, url, timeout_s):
        self.address = urllib.parse.urlsplit(url).netloc
        self.timeout_s = timeout_s
        self.tls = ssl._create_unverified_context()
        self.connection = None

    def close(self):
        if self.connection:
            self.connection.close()
        self.connection = None

    def ask(self, request, stream=False, max_events=None):
        """Sends a request. With `stream`, reads watch events until the server ends the answer or
        `max_events` have arrived. If `stream` is a type of events, the first one is the last."""
        reused = self.connection is not None
        try:
            answer = self.send(request)
        except (http.client.RemoteDisconnected, ConnectionError):
            self.close()
            if not reused:
                raise
            answer = self.send(request)  # the server had closed the idle connection
        headers = compared_headers(answer)
        if stream and answer.status == 200:
            events = read_events(answer, max_events, stream)
            self.close()
            return Answer(answer.status, headers, events)
        data = answer.read()
        if answer.will_close:
            self.close()
        if headers.get("content-encoding") == "gzip":
            data = gzip.decompress(data)
        if is_protobuf(answer):
            return Answer(answer.status, headers, protobuf.decode_answer(data))
        return Answer(answer.status, headers, parsed(data.decode(errors="replace")))

    def send(self, request):
        if self.connection is None:
            self.connection = http.client.HTTPSConnection(
                self.address, timeout=self.timeout_s, context=self.tls
            )
        self.connection.putrequest(request.method, request.path, skip_accept_encoding=True)
        headers = {"User-Agent": USER_AGENT, **request.headers}
        token = TOKENS.get(request.user, request.user.removeprefix("token:"))
        if token:
            headers["Authorization"] = f"Bearer {token}"
        if request.body is not None or request.method in ("POST", "PUT", "PATCH"):
            headers["Content-Length"] = str(len(request.body or b""))
        for name, value in headers.items():
            self.connection.putheader(name, value)
        self.connection.endheaders()
        try:
            self.connection.send(request.body or b"")
        except ConnectionError:
            pass  # a server may refuse a large body before it has read all of it
        return self.connection.getresponse()


def is_protobuf(answer):
    return answer.headers.get("content-type", "").startswith(protobuf.MEDIA_TYPE)


def read_event(answer):
    """Returns None at the end of the answer."""
    if not is_protobuf(answer):
        line = answer.readline()
        return parsed(line.decode()) if line else None
    size = answer.read(4)
    if not size:
        return None
    event = protobuf.read_message(answer.read(int.from_bytes(size, "big")))
    return {"type": event["1"], "object": event["2"]}


def read_events(answer, max_events, last_type):
    events = []
    while len(events) != max_events and (event := read_event(answer)) is not None:
        events.append(event)
        if isinstance(event, dict) and event.get("type") == last_type:
            break
    return events


def compared_headers(answer):
    """The value of "warning" is a sorted list, because the header can occur several times."""
    headers = {name: answer.headers[name] for name in HEADERS if name in answer.headers}
    if "warning" in headers:
        headers["warning"] = sorted(answer.headers.get_all("warning"))
    return headers


def parsed(text):
    if text[:1] in ("{", "["):
        try:
            return json.loads(text)
        except ValueError:
            pass
    return text
