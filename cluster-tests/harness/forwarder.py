"""Makes one port of a network namespace reachable at the loopback address of the caller."""

import contextlib
import socket
import threading
import time

from harness.local_cluster import inside

CHUNK_BYTES = 256 * 1024


class Forwarder:
    """Listens at a free `port` of 127.0.0.1, and connects to the same address and port in the
    namespace. So one kubeconfig works on both sides, although no route joins them.

    `received_bytes` counts what has come out of the namespace. A test can set `bytes_per_s` to slow
    down each connection in that direction."""

    def __init__(self, network):
        self.network = network
        self.received_bytes, self.bytes_per_s = 0, None
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port = self._listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self):
        self._listener.shutdown(socket.SHUT_RDWR)  # close() alone would not end accept()
        self._listener.close()

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                threading.Thread(target=self._serve, args=(client,), daemon=True).start()

    def _serve(self, client):
        with client, contextlib.suppress(OSError):
            with inside(self.network):
                server = socket.create_connection(("127.0.0.1", self.port))
            with server:
                requests = threading.Thread(target=copy, args=(client, server), daemon=True)
                requests.start()
                copy(server, client, self._count)
                requests.join()

    def _count(self, size):
        self.received_bytes += size
        if limit := self.bytes_per_s:
            time.sleep(size / limit)


def copy(source, target, on_chunk=lambda size: None):
    """Copies one direction of a connection, and then passes its end on."""
    with contextlib.suppress(OSError):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while chunk := source.recv(CHUNK_BYTES):
            target.sendall(chunk)
            on_chunk(len(chunk))
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_WR)
