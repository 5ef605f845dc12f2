"""The shared state of the actors of a process: the limit of each type, and the event loop for
`async def`."""

import collections
import random
import threading
import time
from collections.abc import Awaitable, Callable
from typing import Any

START_GAP_S = 0.01
START_DELAY_S_MAX = 5.0

jitter = random.SystemRandom().uniform


class ConcurrencyLimit:
    """Lets a bounded number of actors work at once, in the order of their arrival. Thread-safe.

    An actor is identified by the function that wakes it."""

    def __init__(self, count: int) -> None:
        if not isinstance(count, int) or count < 1:
            raise ValueError(
                "the concurrency of an actor type must be a whole number of at least 1"
            )
        self.handovers = 0  # to actors that have waited
        self._count = count
        self._lock = threading.Lock()
        self._working: set[Callable[[], None]] = set()
        self._waiting: collections.OrderedDict[Callable[[], None], None] = collections.OrderedDict()
        self._starts_end = 0.0

    def start_delay_s(self) -> float:
        """A single actor starts at once. Each further one widens the period over which starts are
        spread."""
        with self._lock:
            now = time.monotonic()
            period_s = min(max(self._starts_end - now, 0), START_DELAY_S_MAX)
            self._starts_end = now + period_s + START_GAP_S
        return jitter(0, period_s)

    def enter(self, wake: Callable[[], None]) -> bool:
        """Returns whether the actor may work. If not, it is woken when it may."""
        with self._lock:
            if wake in self._working or len(self._working) < self._count:
                self._working.add(wake)
                return True
            self._waiting[wake] = None
            return False

    def leave(self, wake: Callable[[], None]) -> None:
        with self._lock:
            self._working.discard(wake)
            self._waiting.pop(wake, None)
            if not self._waiting or len(self._working) == self._count:
                return
            wake_next, _ = self._waiting.popitem(last=False)
            self._working.add(wake_next)
            self.handovers += 1
        wake_next()


class AsyncCall:
    """Runs an awaitable on the one event loop of the process, so that actors can share clients."""

    _lock = threading.Lock()
    _loop: Any = None

    def __init__(self, awaitable: Awaitable[Any]) -> None:
        import asyncio  # The import takes long, and most programs do not need it.

        with self._lock:
            if AsyncCall._loop is None:
                AsyncCall._loop = asyncio.new_event_loop()
                threading.Thread(target=self._loop.run_forever, name="asyncio", daemon=True).start()
        self._done = threading.Event()
        self._error: BaseException | None = None
        self._cancelled = False

        async def run() -> None:
            try:
                await awaitable
            except BaseException as error:  # SystemExit would end the loop.
                if not (self._cancelled and isinstance(error, asyncio.CancelledError)):
                    self._error = error

        def start() -> None:
            self._task = self._loop.create_task(run())
            self._task.add_done_callback(lambda _: self._done.set())

        self._loop.call_soon_threadsafe(start)

    def cancel(self) -> None:
        if not self._cancelled:
            self._cancelled = True
            self._loop.call_soon_threadsafe(lambda: self._task.cancel())

    def wait(self) -> None:
        self._done.wait()
        if self._error:
            raise self._error
