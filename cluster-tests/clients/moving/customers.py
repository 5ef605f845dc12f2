"""The clients of the chart shop/, which keep writing while it moves."""

import contextlib
import http.client
import itertools
import random
import socket
import threading
import time
from dataclasses import dataclass

from harness.local_cluster import inside

HOST = "shop.example"
TIMEOUT_S = 5
PAUSE_S = 0.1  # between the requests of one customer
UPLOAD_BYTES = 20_000


@dataclass(frozen=True)
class Site:
    """An address that serves the shop, and the network namespace in which it exists."""

    network: str
    address: str

    def ask(self, path, body=None):
        """Returns the body of the answer, or None if the request has failed."""
        with contextlib.closing(http.client.HTTPConnection(HOST)) as link:
            try:
                with inside(self.network):
                    link.sock = socket.create_connection((self.address, 80), TIMEOUT_S)
                link.request("GET" if body is None else "POST", path, body)
                answer = link.getresponse()
                return answer.read() if answer.status == 200 else None
            except (OSError, http.client.HTTPException):
                return None


@dataclass(frozen=True)
class Receipt:
    """A write that a site has acknowledged. The time is that of the monotonic clock."""

    number: int
    site: Site
    time_s: float


def content_of_upload(number):
    return random.Random(number).randbytes(UPLOAD_BYTES)


class Customer(threading.Thread):
    """Sends writes of one type, "order" or "upload", within a `with`.

    It tries both sites in turn all the time, as clients do while a DNS record changes. So it would
    also notice if both copies accepted writes."""

    def __init__(self, action, sites):
        super().__init__(daemon=True)
        self.action, self.sites, self.receipts = action, sites, []
        self._done = threading.Event()

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self._done.set()
        self.join()

    def run(self):
        for number, site in enumerate(itertools.cycle(self.sites), 1):
            body = content_of_upload(number) if self.action == "upload" else b""
            if site.ask(f"/cgi-bin/{self.action}?{number}", body) == b"saved":
                self.receipts.append(Receipt(number, site, time.monotonic()))
            if self._done.wait(PAUSE_S):
                return

    def served_by(self, site):
        return [each for each in self.receipts if each.site == site]

    def longest_gap_s(self):
        return max(b.time_s - a.time_s for a, b in itertools.pairwise(self.receipts))
