"""The threads that run reconciles."""

import collections
import contextlib
import threading
import time
from collections.abc import Callable, Iterator

THREADS_MAX = 64
STALL_S = 0.05


class Workers:
    """Runs jobs in order on one thread, which is fastest under the interpreter's lock.

    A further thread takes over the queue while a job waits for a read, or if a job is slow."""

    def __init__(self, on_idle: Callable[[], None]) -> None:
        """`on_idle` is called when a thread stops working and no job is queued."""
        self._on_idle = on_idle
        self._changed = threading.Condition()
        self._jobs: collections.deque[Callable[[], None]] = collections.deque()
        self._threads = 0
        self._idle = 0
        self._running = 0
        self._progress_at = 0.0
        self._closed = False

    def add(self, job: Callable[[], None]) -> None:
        """The job must not raise. It starts after the next call of dispatch() at the latest."""
        self._jobs.append(job)

    def dispatch(self) -> bool:
        """Makes sure that a thread works on the queue. If it returns true, call it again within
        STALL_S."""
        with self._changed:
            if self._jobs and (
                self._running == 0 or time.monotonic() - self._progress_at >= STALL_S
            ):
                self._add_runner()
            return bool(self._jobs)

    def clear(self) -> None:
        with self._changed:
            self._jobs.clear()

    def close(self) -> None:
        with self._changed:
            self._closed = True
            self._jobs.clear()
            self._changed.notify_all()

    @contextlib.contextmanager
    def waiting(self) -> Iterator[None]:
        """Encloses the part of a job that waits for shoald."""
        with self._changed:
            self._running -= 1
            if not self._jobs or (self._running == 0 and not self._add_runner()):
                self._on_idle()
        try:
            yield
        finally:
            with self._changed:
                self._running += 1

    def _add_runner(self) -> bool:
        if self._idle:
            self._idle -= 1
            self._changed.notify()
        elif self._threads < THREADS_MAX:
            threading.Thread(target=self._work, name="reconcile", daemon=True).start()
            self._threads += 1
        else:
            return False
        self._running += 1
        self._progress_at = time.monotonic()
        return True

    def _work(self) -> None:
        while (job := self._next_job()) is not None:
            job()

    def _next_job(self) -> Callable[[], None] | None:
        with self._changed:
            while not self._jobs:
                if self._closed:
                    return None
                self._running -= 1
                self._idle += 1
                self._on_idle()
                self._changed.wait()
            self._progress_at = time.monotonic()
            return self._jobs.popleft()
