"""Batched reads and writes of a session's socket."""

import collections
import os
import select
import socket
import ssl
import threading

from .wire import SessionError

CHUNK_BYTES = 256 * 1024
UNSENT_BYTES_MAX = 256 * 1024 * 1024
WOULD_BLOCK = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)


class Channel:
    """Owns a socket. Any thread may queue messages. One thread calls exchange(), since TLS is not
    thread-safe."""

    def __init__(self, connection: socket.socket) -> None:
        connection.setblocking(False)
        self._socket = connection
        self._queued: collections.deque[bytes] = collections.deque()
        self._unsent = bytearray()
        self._flush_reader, self._flush_writer = os.pipe()
        self._lock = threading.Lock()  # guards the pipe and the two flags
        self._flush_requested = False
        self._closed = False

    def queue(self, message: bytes) -> None:
        """Adds a message to the next batch. Messages for a closed channel are dropped."""
        if not self._closed:
            self._queued.append(message)

    def flush(self) -> None:
        """Makes exchange() send the batch now."""
        with self._lock:
            if self._queued and not self._flush_requested and not self._closed:
                self._flush_requested = True
                os.write(self._flush_writer, b"!")

    def exchange(self, timeout_s: float) -> bytes:
        """Sends the batch, waits for input or a flush, and returns the input. Raises EOFError at
        its end."""
        self._write()
        if received := self._read_buffered():
            return received
        poll = select.poll()
        poll.register(self._socket, select.POLLIN | (select.POLLOUT if self._unsent else 0))
        poll.register(self._flush_reader, select.POLLIN)
        ready = dict(poll.poll(timeout_s * 1000))
        if self._flush_reader in ready:
            with self._lock:
                self._flush_requested = False
                os.read(self._flush_reader, 1)
        return self._read() if self._socket.fileno() in ready else b""

    def close(self) -> None:
        with self._lock:
            self._closed = True
            os.close(self._flush_reader)
            os.close(self._flush_writer)
        self._socket.close()

    def _write(self) -> None:
        for _ in range(len(self._queued)):
            self._unsent += self._queued.popleft()
        if len(self._unsent) > UNSENT_BYTES_MAX:
            raise SessionError("the server does not read the messages of this program")
        try:
            while self._unsent:
                del self._unsent[: self._socket.send(self._unsent[:CHUNK_BYTES])]
        except WOULD_BLOCK:
            pass
        except OSError:
            # The next reads return the server's Goodbye, or report the failure.
            self._unsent.clear()

    def _read_buffered(self) -> bytes:
        """poll() does not see the input that TLS has already decrypted."""
        return (
            self._read()
            if isinstance(self._socket, ssl.SSLSocket) and self._socket.pending()
            else b""
        )

    def _read(self) -> bytes:
        received = bytearray()
        try:
            while len(received) < CHUNK_BYTES:
                chunk = self._socket.recv(64 * 1024)
                if not chunk:
                    raise EOFError
                received += chunk
        except WOULD_BLOCK:
            pass
        except (EOFError, OSError):
            if not received:  # Otherwise the next read fails again.
                raise
        return bytes(received)
