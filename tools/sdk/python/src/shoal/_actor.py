"""Long-lived actors, which do the work outside the cluster."""

import collections
import dataclasses
import datetime
import heapq
import inspect
import itertools
import logging
import math
import threading
import time
from collections.abc import Awaitable, Callable
from typing import Any, ClassVar, TypeAlias

from . import wire
from ._concurrency import AsyncCall, ConcurrencyLimit, jitter
from ._objects import to_text

MAILBOX_MESSAGES_MAX = 1024
PREDECESSOR_WAIT_S = 10.0
WAIT_S_MAX = 3600.0
STARVATION_S = 60.0
PERIOD_JITTER = 0.1

Duration: TypeAlias = datetime.timedelta | float
"""A number means seconds."""

log = logging.getLogger("shoal")


def seconds(duration: Duration) -> float:
    return duration.total_seconds() if isinstance(duration, datetime.timedelta) else duration


class Timer:
    def __init__(self, callback: Callable[[], object], period_s: float | None) -> None:
        self._callback: Callable[[], object] | None = callback
        self._period_s = period_s

    def cancel(self) -> None:
        self._callback = None


class Actor:
    """The base of long-lived actors. The name of the subclass is the actor's type.

    Each actor has its own thread, which calls one method or timer at a time, so they may block. An
    exception ends the actor. Its supervisor in shoald then starts a new instance, with backoff.
    Methods and callbacks may be `async def`."""

    # At most this many actors of the type are in a method or a timer at once.
    concurrency: ClassVar[int] = 10
    config: Any  # The current config.
    epoch: int  # The fencing token. It is greater than that of every earlier active process.
    path: str  # NAMESPACE/OBJECT/NAME
    stopping: threading.Event  # Set when the actor must stop. Long work should check it.
    _runner: "ActorRunner"

    def now(self) -> datetime.datetime:
        """Returns the time in UTC. Unlike the system's clock, it follows the simulated time of a
        test."""
        return datetime.datetime.fromtimestamp(self._runner.time(time.time), datetime.UTC)

    def configure(self) -> Awaitable[None] | None:
        """Called at the start, and after each change of self.config."""

    def receive(self, sender: str, message: Any) -> Awaitable[None] | None:
        """Called with a message from the actor at the path `sender`."""

    def stop(self) -> Awaitable[None] | None:
        """Called last, also after a failure. Release local resources only: another process may
        continue the work."""

    def report(self, value: object) -> None:
        """Publishes the actor's state as JSON. A changed report causes a reconcile of the
        object."""
        self._runner.report(value)

    def send(self, path: str, message: object) -> None:
        """Sends JSON to another actor of this controller. It may be lost. A bare name means one of
        the same object."""
        self._runner.send(
            path if "/" in path else f"{self.path.rpartition('/')[0]}/{path}", message
        )

    def after(self, delay: Duration, callback: Callable[[], object]) -> Timer:
        """Calls back once."""
        return self._runner.schedule(Timer(callback, None), seconds(delay))

    def every(self, period: Duration, callback: Callable[[], object]) -> Timer:
        """Calls back repeatedly. The period counts from the end of each call, and varies by a
        tenth."""
        if seconds(period) <= 0:
            raise ValueError("the period of a timer must be positive")
        return self._runner.schedule(Timer(callback, seconds(period)), seconds(period))


@dataclasses.dataclass(frozen=True)
class DesiredActor:
    """An actor that the object should have. A change of `config` (JSON) reconfigures it."""

    name: str
    type: type[Actor]
    config: object = None


@dataclasses.dataclass(frozen=True)
class ActorState:
    report: Any = None  # The last report for the config of the last decision, or None.
    failure: str = ""  # Why the actor last failed. Empty once it has reported again.


class Stopping(threading.Event):
    """While an actor waits for this event, it does not count against the concurrency of its
    type."""

    def __init__(self, sleep: Callable[[float], None]) -> None:
        super().__init__()
        self.thread: threading.Thread | None = None  # of the actor
        self._sleep = sleep

    def wait(self, timeout: float | None = None) -> bool:
        if threading.current_thread() is not self.thread:
            return super().wait(timeout)
        self._sleep(math.inf if timeout is None else timeout)
        return self.is_set()


class ActorRunner:
    """The thread, mailbox and timers of one instance of an actor."""

    def __init__(
        self, start: Any, transmit: Callable[[bytes], None], limit: ConcurrencyLimit
    ) -> None:
        """`start` is the message StartActor. `transmit` raises ValueError if a message is too
        large."""
        self.id: int = start.id
        self.path: str = start.path
        self._epoch: int = start.epoch
        self._transmit = transmit
        self._limit = limit
        self._stepped: bool = start.stepped
        self._step_time = 0.0
        self._changed = threading.Condition()  # guards the timers, and ends waits
        self._paused = self._stepped
        self._async_call: AsyncCall | None = None
        self._newest_config: tuple[int, str] = (start.configNumber, start.config)
        self._config_number: int | None = None  # of the config that the actor has seen
        self._mailbox: collections.deque[tuple[str, str]] = collections.deque()
        self._timers: list[tuple[float, int, Timer]] = []
        self._timer_numbers = itertools.count()
        self._last_report: tuple[int | None, str] | None = None
        self._stopping = Stopping(self._sleep)
        self._abandoned = False
        self.ended = (
            threading.Event()
        )  # set once this instance and all earlier ones at its path have ended

    def start(self, actor_type: type[Actor], predecessor: "ActorRunner | None") -> None:
        threading.Thread(
            target=self._run, args=(actor_type, predecessor), name=self.path, daemon=True
        ).start()

    def configure(self, number: int, config: str) -> None:
        self._newest_config = (number, config)
        self._wake()

    def deliver(self, sender: str, body: str) -> None:
        if len(self._mailbox) < MAILBOX_MESSAGES_MAX:
            self._mailbox.append((sender, body))
            self._wake()

    def step(self, now_unix_ms: int) -> None:
        with self._changed:
            self._step_time, self._paused = now_unix_ms / 1000, False
            self._changed.notify()

    def stop(self) -> None:
        with self._changed:
            self._stopping.set()
            self._changed.notify()
            if self._async_call:
                self._async_call.cancel()

    def time(self, clock: Callable[[], float] = time.monotonic) -> float:
        return self._step_time if self._stepped else clock()

    def abandon(self) -> None:
        """Stops an actor that shoald has already forgotten."""
        self._abandoned = True
        self.stop()

    def report(self, value: object) -> None:
        report = (self._config_number, to_text(value))
        if report != self._last_report:
            self._emit(actorReport={"id": self.id, "configNumber": report[0], "report": report[1]})
            self._last_report = report

    def send(self, path: str, message: object) -> None:
        if len(path.encode()) > 1024:
            raise ValueError("the path of an actor has at most 1024 bytes")
        self._emit(actorMessage={"id": self.id, "peer": path, "body": to_text(message)})

    def schedule(self, timer: Timer, delay_s: float) -> Timer:
        if self._stepped:
            delay_s = max(delay_s, 0.001)  # A step must end.
        elif timer._period_s:
            delay_s *= jitter(1 - PERIOD_JITTER, 1 + PERIOD_JITTER)
        with self._changed:
            if len(self._timers) % 64 == 63:
                self._timers = sorted(entry for entry in self._timers if entry[2]._callback)
            heapq.heappush(self._timers, (self.time() + delay_s, next(self._timer_numbers), timer))
            self._changed.notify()
        return timer

    def _emit(self, **message: Any) -> None:
        if not self._abandoned:
            self._transmit(wire.encode(**message))

    def _run(self, actor_type: type[Actor], predecessor: "ActorRunner | None") -> None:
        failure = ""
        try:
            # Two instances may have the same epoch, so a fence cannot tell them apart.
            if predecessor and not predecessor.ended.wait(PREDECESSOR_WAIT_S):
                raise TimeoutError("the previous instance of this actor is still blocked in a call")
            self._stopping.thread = threading.current_thread()
            self._sleep(0 if self._stepped else self._limit.start_delay_s())
            if not self._stopping.is_set():
                self._live(actor_type)
        except BaseException as error:
            log.exception("the actor %s failed", self.path)
            failure = wire.describe_failure(error)
        self._limit.leave(self._wake)
        self._emit(actorEnded={"id": self.id, "failure": failure})
        if predecessor:
            predecessor.ended.wait()
        self.ended.set()

    def _live(self, actor_type: type[Actor]) -> None:
        actor = actor_type()
        actor.epoch, actor.path, actor.stopping, actor._runner = (
            self._epoch,
            self.path,
            self._stopping,
            self,
        )
        try:
            while not self._stopping.is_set():
                self._work(actor)
                self._rest(self._next_work)
        finally:
            if inspect.isawaitable(result := actor.stop()):
                AsyncCall(result).wait()

    def _wake(self) -> None:
        with self._changed:
            self._changed.notify()

    def _next_work(self) -> float:
        if self._mailbox or self._newest_config[0] != self._config_number:
            return -math.inf
        return self._timers[0][0] if self._timers else math.inf

    def _sleep(self, delay_s: float) -> None:
        end = self.time() + delay_s
        self._rest(lambda: end)

    def _rest(self, until: Callable[[], float]) -> None:
        """Lets other actors work until that time, and then waits for this one's turn. Returns early
        if it must stop."""
        self._limit.leave(self._wake)
        with self._changed:
            while not self._stopping.is_set():
                left_s = until() - self.time()
                if self._paused:
                    self._changed.wait()
                elif left_s > 0 and self._stepped:
                    self._paused = True
                    self._emit(
                        actorIdle={
                            "id": self.id,
                            "nextTimerMs": math.ceil(left_s * 1000) if left_s < 1e10 else 0,
                        }
                    )
                elif left_s > 0:
                    self._changed.wait(min(left_s, WAIT_S_MAX))
                else:
                    break
            handovers, deadline = -1, 0.0
            while not self._stopping.is_set() and not self._limit.enter(self._wake):
                if handovers != self._limit.handovers:
                    handovers, deadline = self._limit.handovers, time.monotonic() + STARVATION_S
                elif time.monotonic() >= deadline:
                    raise TimeoutError(
                        "it gets no turn, because the working actors of its type do not return; "
                        "use timers instead of loops, or raise the type's `concurrency`"
                    )
                self._changed.wait(deadline - time.monotonic())

    def _call(self, function: Callable[..., object], *arguments: object) -> None:
        if inspect.isawaitable(result := function(*arguments)):
            with self._changed:
                self._async_call = call = AsyncCall(result)
                if self._stopping.is_set():
                    call.cancel()
            call.wait()
        elif inspect.isgenerator(result) or inspect.isasyncgen(result):
            raise TypeError("the methods and timers of an actor must not use yield")

    def _work(self, actor: Actor) -> None:
        number, config = self._newest_config
        if number != self._config_number:
            self._config_number, actor.config = number, wire.parse_json(config)
            self._call(actor.configure)
            return
        if self._mailbox:
            sender, body = self._mailbox.popleft()
            self._call(actor.receive, sender, wire.parse_json(body))
        self._fire_due_timer()

    def _fire_due_timer(self) -> None:
        if self._stopping.is_set() or self._newest_config[0] != self._config_number:
            return
        with self._changed:
            if not self._timers or self._timers[0][0] > self.time():
                return
            timer = heapq.heappop(self._timers)[2]
        if timer._callback:
            self._call(timer._callback)
        if timer._callback and timer._period_s is not None:
            self.schedule(timer, timer._period_s)


class ActorTable:
    """The actors of a process. It outlives sessions, since a blocked actor may do so. One thread
    uses it."""

    def __init__(self, types: dict[str, type[Actor]]) -> None:
        self._types = types
        self._limits = {name: ConcurrencyLimit(each.concurrency) for name, each in types.items()}
        self._by_id: dict[int, ActorRunner] = {}
        self._by_path: dict[str, ActorRunner] = {}

    def start(self, start: Any, transmit: Callable[[bytes], None]) -> None:
        predecessor = self._by_path.get(start.path)
        if predecessor:
            predecessor.stop()
        try:
            if start.type not in self._types:
                raise LookupError(f'the program has no actor type "{start.type}"')
            runner = ActorRunner(start, transmit, self._limits[start.type])
            runner.start(self._types[start.type], predecessor)
        except (
            LookupError,
            RuntimeError,
        ) as error:  # RuntimeError: no further thread can be started
            transmit(
                wire.encode(actorEnded={"id": start.id, "failure": wire.describe_failure(error)})
            )
            return
        self._by_id[runner.id] = self._by_path[runner.path] = runner

    def find(self, actor_id: int) -> ActorRunner | None:
        return self._by_id.get(actor_id)

    def abandon_all(self) -> None:
        for runner in self._by_id.values():
            runner.abandon()
        self._by_id.clear()

    def forget_ended(self) -> None:
        self._by_id = {
            key: runner for key, runner in self._by_id.items() if not runner.ended.is_set()
        }
        self._by_path = {
            key: runner for key, runner in self._by_path.items() if not runner.ended.is_set()
        }

    def wait(self, timeout_s: float) -> None:
        deadline = time.monotonic() + timeout_s
        for runner in self._by_path.values():
            runner.ended.wait(max(deadline - time.monotonic(), 0))
