"""Long-lived actors, which do the work outside the cluster."""
import dataclasses
import datetime
import heapq
import itertools
import logging
import queue
import threading
import time
from collections.abc import Callable
from typing import Any, TypeAlias

from . import wire
from ._objects import to_text

MAILBOX_MESSAGES_MAX = 1024
PREDECESSOR_WAIT_S = 10.0
WAIT_S_MAX = 3600.0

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

    Each actor has its own thread, which calls one method or timer at a time, so they may block. An exception ends
    the actor. Its supervisor in shoald then starts a new instance, with backoff."""

    config: Any  # The current config.
    epoch: int  # The fencing token. It is greater than that of every earlier active process.
    path: str  # NAMESPACE/OBJECT/NAME
    stopping: threading.Event  # Set when the actor must stop. Long work should check it.
    _runner: "ActorRunner"

    def configure(self) -> None:
        """Called at the start, and after each change of self.config."""

    def receive(self, sender: str, message: Any) -> None:
        """Called with a message from the actor at the path `sender`."""

    def stop(self) -> None:
        """Called last, also after a failure. Release local resources only: another process may continue the work."""

    def report(self, value: object) -> None:
        """Publishes the actor's state as JSON. A changed report causes a reconcile of the object."""
        self._runner.report(value)

    def send(self, path: str, message: object) -> None:
        """Sends JSON to another actor of this controller. It may be lost. A bare name means one of the same object."""
        self._runner.send(path if "/" in path else f"{self.path.rpartition('/')[0]}/{path}", message)

    def after(self, delay: Duration, callback: Callable[[], object]) -> Timer:
        """Calls back once. Only the actor's own thread may set timers."""
        return self._runner.schedule(Timer(callback, None), seconds(delay))

    def every(self, period: Duration, callback: Callable[[], object]) -> Timer:
        """Calls back repeatedly. The period counts from the end of each call."""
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


class ActorRunner:
    """The thread, mailbox and timers of one instance of an actor."""

    def __init__(self, start: Any, transmit: Callable[[bytes], None]) -> None:
        """`start` is the message StartActor. `transmit` raises ValueError if a message is too large."""
        self.id: int = start.id
        self.path: str = start.path
        self._epoch: int = start.epoch
        self._transmit = transmit
        self._newest_config: tuple[int, str] = (start.configNumber, start.config)
        self._config_number: int | None = None  # of the config that the actor has seen
        self._mailbox: queue.SimpleQueue[tuple[str, str] | None] = queue.SimpleQueue()  # None ends a wait
        self._timers: list[tuple[float, int, Timer]] = []
        self._timer_numbers = itertools.count()
        self._last_report: tuple[int | None, str] | None = None
        self._stopping = threading.Event()
        self._abandoned = False
        self.ended = threading.Event()  # set once this instance and all earlier ones at its path have ended

    def start(self, actor_type: type[Actor], predecessor: "ActorRunner | None") -> None:
        threading.Thread(target=self._run, args=(actor_type, predecessor), name=self.path, daemon=True).start()

    def configure(self, number: int, config: str) -> None:
        self._newest_config = (number, config)
        if self._mailbox.empty():
            self._mailbox.put(None)

    def deliver(self, sender: str, body: str) -> None:
        if self._mailbox.qsize() < MAILBOX_MESSAGES_MAX:
            self._mailbox.put((sender, body))

    def stop(self) -> None:
        self._stopping.set()
        self._mailbox.put(None)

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
        if len(self._timers) % 64 == 63:
            self._timers = sorted(entry for entry in self._timers if entry[2]._callback)
        heapq.heappush(self._timers, (time.monotonic() + delay_s, next(self._timer_numbers), timer))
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
            if not self._stopping.is_set():
                self._live(actor_type)
        except BaseException as error:
            log.exception("the actor %s failed", self.path)
            failure = wire.describe_failure(error)
        self._emit(actorEnded={"id": self.id, "failure": failure})
        if predecessor:
            predecessor.ended.wait()
        self.ended.set()

    def _live(self, actor_type: type[Actor]) -> None:
        actor = actor_type()
        actor.epoch, actor.path, actor.stopping, actor._runner = self._epoch, self.path, self._stopping, self
        try:
            while not self._stopping.is_set():
                self._step(actor)
        finally:
            actor.stop()

    def _step(self, actor: Actor) -> None:
        number, config = self._newest_config
        if number != self._config_number:
            self._config_number, actor.config = number, wire.parse_json(config)
            actor.configure()
            return
        wait_s = self._timers[0][0] - time.monotonic() if self._timers else WAIT_S_MAX
        try:
            message = self._mailbox.get(timeout=min(max(wait_s, 0), WAIT_S_MAX))
        except queue.Empty:
            message = None
        if message and not self._stopping.is_set():
            actor.receive(message[0], wire.parse_json(message[1]))
        self._fire_due_timer()

    def _fire_due_timer(self) -> None:
        if self._stopping.is_set() or self._newest_config[0] != self._config_number:
            return
        if self._timers and self._timers[0][0] <= time.monotonic():
            timer = heapq.heappop(self._timers)[2]
            if timer._callback:
                timer._callback()
            if timer._callback and timer._period_s is not None:
                self.schedule(timer, timer._period_s)


class ActorTable:
    """The actors of a process. It outlives sessions, since a blocked actor may do so. One thread uses it."""

    def __init__(self, types: dict[str, type[Actor]]) -> None:
        self._types = types
        self._by_id: dict[int, ActorRunner] = {}
        self._by_path: dict[str, ActorRunner] = {}

    def start(self, start: Any, transmit: Callable[[bytes], None]) -> None:
        predecessor = self._by_path.get(start.path)
        if predecessor:
            predecessor.stop()
        runner = ActorRunner(start, transmit)
        try:
            if start.type not in self._types:
                raise LookupError(f'the program has no actor type "{start.type}"')
            runner.start(self._types[start.type], predecessor)
        except (LookupError, RuntimeError) as error:  # RuntimeError: no further thread can be started
            transmit(wire.encode(actorEnded={"id": runner.id, "failure": wire.describe_failure(error)}))
            return
        self._by_id[runner.id] = self._by_path[runner.path] = runner

    def find(self, actor_id: int) -> ActorRunner | None:
        return self._by_id.get(actor_id)

    def abandon_all(self) -> None:
        for runner in self._by_id.values():
            runner.abandon()
        self._by_id.clear()

    def forget_ended(self) -> None:
        self._by_id = {key: runner for key, runner in self._by_id.items() if not runner.ended.is_set()}
        self._by_path = {key: runner for key, runner in self._by_path.items() if not runner.ended.is_set()}

    def wait(self, timeout_s: float) -> None:
        deadline = time.monotonic() + timeout_s
        for runner in self._by_path.values():
            runner.ended.wait(max(deadline - time.monotonic(), 0))
