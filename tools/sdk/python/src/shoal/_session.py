"""One session with shoald, from Hello to its end."""

import dis
import functools
import json
import logging
import pathlib
import queue
import socket
import sysconfig
import threading
import time
from collections.abc import Callable, Sequence
from typing import Any, NoReturn

from . import _debugger, _probes, wire
from ._actor import ActorTable
from ._channel import Channel
from ._context import Context, ReadRefused, Request
from ._objects import Kind, field
from ._reviews import Reviews
from ._workers import STALL_S, Workers

SILENCE_S_MAX = 10.0
TICK_S = 1.0
BATCH_DECISIONS = 16
TOKEN_BYTES_MAX = 16384

log = logging.getLogger("shoal")


class Goodbye(wire.SessionError):
    def __init__(self, reason: str, message: str, retry: bool) -> None:
        super().__init__(f"{reason}: {message}")
        self.retry = retry


class Dropped(BaseException):
    """Unwinds a reconcile whose process is no longer active. `except Exception` does not catch
    it."""


class OpenReconcile:
    def __init__(self, message: Any) -> None:
        actors = {actor.name: (actor.report, actor.failure) for actor in message.actors}
        self.request = Request(
            message.id,
            message.object,
            list(message.children),
            message.nowUnixMs,
            message.seed,
            actors,
            list(message.refusals),
            [Kind(kind.apiVersion, kind.kind) for kind in message.missingKinds],
            message.deselected,
        )
        self.answers: queue.SimpleQueue[list[str] | BaseException] = queue.SimpleQueue()
        self.reading = (
            threading.Lock()
        )  # The function may start threads, but only one read may be open.
        self.refusal: ReadRefused | None = None
        self.dropped = False

    def drop(self) -> None:
        self.dropped = True
        self.answers.put(Dropped())


class Session:
    """run() handles all input on the calling thread. The code of the controller runs on other
    threads."""

    def __init__(
        self,
        connection: socket.socket,
        decide: Callable[[Context], dict[str, Any]],
        actors: ActorTable,
        reviews: Reviews,
        token_file: str = "",
    ) -> None:
        """Takes over the socket. `decide` returns the fields of the message Decision."""
        self.servers: list[str] = []  # of other nodes
        self._channel = Channel(connection)
        self._decide = decide
        self._actors = actors
        self._token_file = token_file
        self._sent_token = ""
        self._workers = Workers(self._channel.flush)
        self._reviews = reviews
        self._reviewers = Workers(
            self._channel.flush
        )  # A request of the API must not queue behind reconciles.
        self._open: dict[int, OpenReconcile] = {}
        self._message_bytes_max = wire.MESSAGE_BYTES_MAX
        self._decisions = 0
        self._welcomed = False
        self._on_message: dict[str, Callable[[Any], None]] = {
            "welcome": self._welcome,
            "lead": self._lead,
            "standBy": self._stand_by,
            "reconcile": self._reconcile,
            "objects": self._objects,
            "ping": self._ping,
            "goodbye": self._goodbye,
            "startActor": self._start_actor,
            "stepActor": self._step_actor,
            "review": self._review,
            "configureActor": self._configure_actor,
            "actorMessage": self._actor_message,
            "stopActor": self._stop_actor,
        }

    def run(self, hello: bytes, silence_s_max: float = SILENCE_S_MAX) -> NoReturn:
        """Ends only with an exception: EOFError, OSError, SessionError or Goodbye."""
        frames = wire.FrameReader()
        self._channel.queue(hello)
        heard_at = tidied_at = time.monotonic()
        try:
            while True:
                received = self._channel.exchange(
                    STALL_S if self._workers.dispatch() | self._reviewers.dispatch() else TICK_S
                )
                now = time.monotonic()
                _probes.note_progress(connected=self._welcomed)
                if not received and now - heard_at > silence_s_max:
                    received = self._channel.exchange(0)  # A debugger may have stopped this thread.
                if received:
                    heard_at = now
                    self._handle(frames, received)
                elif now - heard_at > silence_s_max:
                    raise wire.SessionError(f"the server has been silent for {silence_s_max:g} s")
                if now - tidied_at > 10 * TICK_S:
                    tidied_at = now
                    self._actors.forget_ended()
        finally:
            _probes.note_progress(connected=False)
            self._drop_all()
            self._workers.close()
            self._reviewers.close()
            self._channel.close()

    def _handle(self, frames: wire.FrameReader, received: bytes) -> None:
        try:
            for message in frames.feed(received):
                if name := wire.message_name(message):
                    self._on_message[name](getattr(message, name))
        except wire.MALFORMED as error:
            raise wire.SessionError(f"the server sent a malformed message: {error}") from error

    def _drop_all(self) -> None:
        self._workers.clear()
        for reconcile in self._open.copy().values():
            reconcile.drop()
        self._open = {}
        self._actors.abandon_all()

    def _welcome(self, welcome: Any) -> None:
        self._welcomed = True
        self.servers = list(welcome.servers)
        self._message_bytes_max = welcome.messageBytesMax or wire.MESSAGE_BYTES_MAX
        if not welcome.renewsTokens:
            self._token_file = ""
        log.info("connected to node %s", welcome.node)

    def _lead(self, lead: Any) -> None:
        self._drop_all()
        self._report_debugger()
        log.info("this replica is active, in epoch %d", lead.epoch)

    def _stand_by(self, _: None) -> None:
        self._drop_all()
        log.info("this replica is a standby")

    def _ping(self, number: int) -> None:
        self._channel.queue(wire.encode(pong=number))
        if self._token_file:
            self._renew_token()
        self._report_debugger()

    def _report_debugger(self) -> None:
        if _debugger.is_attached():
            self._channel.queue(wire.encode(debugging=None))

    def _renew_token(self) -> None:
        try:
            token = pathlib.Path(self._token_file).read_text().strip()
        except (OSError, ValueError):
            return  # The file is being replaced.
        if token != self._sent_token and len(token) <= TOKEN_BYTES_MAX:
            self._sent_token = token
            self._channel.queue(wire.encode(renewToken={"token": token}))

    def _goodbye(self, goodbye: Any) -> None:
        raise Goodbye(goodbye.reason, goodbye.message, goodbye.retry)

    def _reconcile(self, message: Any) -> None:
        reconcile = self._open[message.id] = OpenReconcile(message)
        self._workers.add(functools.partial(self._answer, reconcile))

    def _review(self, review: Any) -> None:
        self._reviewers.add(
            functools.partial(
                self._answer_review,
                review.id,
                str(review.task),
                review.apiVersion,
                list(review.objects),
            )
        )

    def _objects(self, objects: Any) -> None:
        if reconcile := self._open.get(objects.reconcile):
            reconcile.answers.put(
                ReadRefused(objects.error) if objects.error else list(objects.items)
            )

    def _start_actor(self, start: Any) -> None:
        self._actors.start(start, self._transmit)

    def _configure_actor(self, message: Any) -> None:
        if runner := self._actors.find(message.id):
            runner.configure(message.configNumber, message.config)

    def _actor_message(self, message: Any) -> None:
        if runner := self._actors.find(message.id):
            runner.deliver(message.peer, message.body)

    def _step_actor(self, message: Any) -> None:
        if runner := self._actors.find(message.id):
            runner.step(message.nowUnixMs)

    def _stop_actor(self, message: Any) -> None:
        if runner := self._actors.find(message.id):
            runner.stop()
        else:
            self._transmit(wire.encode(actorEnded={"id": message.id}))

    # The methods below run on the threads of reconciles and actors.

    def _checked(self, message: bytes) -> bytes:
        if len(message) > self._message_bytes_max:
            raise ValueError(
                f"the message is too large: it has {len(message)} bytes, "
                f"and shoald accepts {self._message_bytes_max}"
            )
        return message

    def _transmit(self, message: bytes) -> None:
        self._channel.queue(self._checked(message))
        self._channel.flush()

    def _answer(self, reconcile: OpenReconcile) -> None:
        request = reconcile.request
        try:
            with _debugger.reconciling():
                decision = self._decide(Context(request, functools.partial(self._read, reconcile)))
            if reconcile.refusal:  # A decision that lacks an input could delete children.
                raise reconcile.refusal
            message = self._checked(wire.encode(decision={"reconcile": request.id, **decision}))
        except Dropped:
            return
        except BaseException as error:
            log.exception("the reconcile of %s failed", _name_of(request))
            message = wire.encode(
                decision={
                    "reconcile": request.id,
                    "outcome": {"error": wire.describe_failure(error)},
                    "accidental": _is_accidental(error),
                }
            )
        if reconcile.dropped:
            return
        self._open.pop(request.id, None)
        self._channel.queue(message)
        self._decisions += 1
        if self._decisions % BATCH_DECISIONS == 0:
            self._channel.flush()

    def _answer_review(self, id: int, task: str, api_version: str, objects: list[str]) -> None:
        try:
            self._transmit(
                wire.encode(reviewed={"id": id, **self._reviews.answer(task, api_version, objects)})
            )
        except BaseException as error:
            log.exception("the review (%s) failed", task)
            self._transmit(wire.encode(reviewed={"id": id, "error": wire.describe_failure(error)}))

    def _read(self, reconcile: OpenReconcile, read: dict[str, Any]) -> Sequence[str]:
        with reconcile.reading:
            if reconcile.dropped:
                raise Dropped
            if self._open.get(reconcile.request.id) is not reconcile:
                raise RuntimeError("a Context can read only while its reconcile runs")
            self._channel.queue(wire.encode(read={"reconcile": reconcile.request.id, **read}))
            with self._workers.waiting():
                answer = reconcile.answers.get()
        if isinstance(answer, ReadRefused):
            reconcile.refusal = answer
        if isinstance(answer, BaseException):
            raise answer
        return answer


def _is_accidental(error: BaseException) -> bool:
    """An error is deliberate if it comes from a `raise` or an `assert` outside of Python's library
    and its packages."""
    last = error.__traceback__
    while last and last.tb_next:
        last = last.tb_next
    if not last or isinstance(error, ReadRefused):
        return False
    code = last.tb_frame.f_code
    libraries = (
        sysconfig.get_path("stdlib"),
        sysconfig.get_path("purelib"),
        str(pathlib.Path(__file__).parent) + "/",
    )
    return dis.opname[
        code.co_code[last.tb_lasti]
    ] != "RAISE_VARARGS" or code.co_filename.startswith(libraries)


def _name_of(request: Request) -> str:
    try:
        primary = json.loads(request.object)
    except (ValueError, RecursionError):
        return "an object"
    return f"{field(primary, 'metadata.namespace', '')}/{field(primary, 'metadata.name')}".lstrip(
        "/"
    )
