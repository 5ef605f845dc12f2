"""The controller as a program: its description, and the loop that keeps it connected."""

import inspect
import logging
import math
import os
import random
import re
import signal
import socket
import sys
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from typing import Any, NoReturn, TypeVar, overload

from . import _debugger, _probes, wire
from ._actor import Actor, ActorTable, DesiredActor
from ._connect import Settings, connect, read_settings
from ._context import Context, kind_message, selector_text
from ._decision import Desired, Plan
from ._objects import Kind, Object, Resource, to_text
from ._reviews import Conversion, Defaults, Reviews, Validate
from ._session import Goodbye, Session

VERSION = "0.2.0"  # that of shoal; tools/dev/site/site_test.py compares them
BACKOFF_S_MIN = 0.05
BACKOFF_S_MAX = 2.0
STOP_ACTORS_S = 1.0
USAGE = """This program is the controller "{name}". It needs a cluster or a test to connect to:
  shoal controller test {program}    tests it without a cluster
  shoal controller run {program}     runs it against the cluster of your kubeconfig
  shoal controller deploy {program}  runs it in pods of that cluster
To connect it yourself, set SHOAL_SERVERS, SHOAL_TOKEN_FILE and SHOAL_CA_FILE."""

R = TypeVar("R", bound=Resource)
Kinds = Sequence[Kind | type[Resource]]

log = logging.getLogger("shoal")


class Controller:
    """Calls `reconcile` for each object of the primary kind, and again when anything that it has
    read changes.

    `children` are the kinds that it owns, `reads` further kinds that it reads, and `writes` further
    kinds that its plans change. `shoal controller` derives the permissions from these lists.

    Of the kinds of children, those in `optional` need not be defined, and those in `replace` are
    deleted and created again if an update is impossible. `labels` selects the primary objects."""

    @overload
    def __init__(
        self,
        name: str,
        primary: type[R],
        reconcile: Callable[[R, Context], Desired | Plan],
        *,
        children: Kinds = (),
        reads: Kinds = (),
        writes: Kinds = (),
        optional: Kinds = (),
        replace: Kinds = (),
        labels: Mapping[str, str] | str = "",
        conversions: Sequence[Conversion[Any, R]] = (),
        defaults: Defaults[R] | None = None,
        validate: Validate[R] | None = None,
        actors: Sequence[type[Actor]] = (),
    ) -> None: ...
    @overload
    def __init__(
        self,
        name: str,
        primary: Kind,
        reconcile: Callable[[Object, Context], Desired | Plan],
        *,
        children: Kinds = (),
        reads: Kinds = (),
        writes: Kinds = (),
        optional: Kinds = (),
        replace: Kinds = (),
        labels: Mapping[str, str] | str = "",
        actors: Sequence[type[Actor]] = (),
    ) -> None: ...

    def __init__(
        self,
        name: str,
        primary: Kind | type[Resource],
        reconcile: Callable[[Any, Context], Desired | Plan],
        *,
        children: Kinds = (),
        reads: Kinds = (),
        writes: Kinds = (),
        optional: Kinds = (),
        replace: Kinds = (),
        labels: Mapping[str, str] | str = "",
        conversions: Sequence[Conversion[Any, Any]] = (),
        defaults: Defaults[Any] | None = None,
        validate: Validate[Any] | None = None,
        actors: Sequence[type[Actor]] = (),
    ) -> None:
        if not re.fullmatch(r"[a-z0-9]([-a-z0-9]{0,50}[a-z0-9])?", name):
            raise ValueError(
                f'"{name}" cannot name a controller; use at most 52 lower-case letters, '
                "digits and hyphens"
            )
        for kind in map(kind_message, (*optional, *replace)):
            if kind not in map(kind_message, children):
                raise ValueError(
                    f"{kind['kind']} is in optional or replace, so it must also be in children"
                )
        self.name = name
        self._primary = primary
        self._reviews = Reviews(primary, conversions, defaults, validate)
        self._reconcile = reconcile
        self._actor_types = {actor.__name__: actor for actor in actors}
        self._actors = ActorTable(self._actor_types)
        definition = getattr(primary, "DEFINITION", None)
        self._hello = wire.encode(
            hello={
                "protocol": wire.PROTOCOL_VERSION,
                "sdk": f"python/{VERSION}",
                "replica": f"{socket.gethostname()}-{os.getpid()}",
                "description": {
                    "name": name,
                    "primary": kind_message(primary),
                    "actorTypes": list(self._actor_types),
                    "definition": to_text(definition) if definition else "",
                    "children": [kind_message(kind) for kind in children],
                    "probes": True,
                    "setsDefaults": bool(defaults),
                    "validates": bool(validate),
                    "optionalChildren": [kind_message(kind) for kind in optional],
                    "replacedChildren": [kind_message(kind) for kind in replace],
                    "labelSelector": selector_text(labels),
                    "reads": [kind_message(kind) for kind in reads],
                    "writes": [kind_message(kind) for kind in writes],
                },
            }
        )

    def run(self) -> NoReturn:
        """Connects as the environment says, and serves until the process is stopped or shoald
        refuses it for good."""
        descriptor = os.environ.pop("SHOAL_CONTROLLER_FD", "")
        logging.basicConfig(
            level=logging.WARNING if descriptor else logging.INFO,
            format="%(asctime)s %(levelname)s %(message)s",
        )
        if threading.current_thread() is threading.main_thread():
            signal.signal(signal.SIGTERM, signal.default_int_handler)
        try:
            if descriptor:
                self._serve_inherited(descriptor)
            self._serve_cluster(self._settings())
        except KeyboardInterrupt:
            sys.exit(0)
        finally:
            self._actors.wait(STOP_ACTORS_S)

    def _settings(self) -> Settings:
        try:
            settings = read_settings(os.environ)
        except ValueError as error:
            sys.exit(f"{self.name}: SHOAL_SERVERS is invalid: {error}")
        if not settings.servers:
            print(USAGE.format(name=self.name, program=sys.argv[0]), file=sys.stderr)
            sys.exit(2)
        return settings

    def _serve_inherited(self, descriptor: str) -> NoReturn:
        try:
            connection = socket.socket(fileno=int(descriptor))
        except (ValueError, OSError) as error:
            sys.exit(f"{self.name}: SHOAL_CONTROLLER_FD does not name a socket: {error}")
        connection.set_inheritable(False)
        try:
            Session(connection, self._decide, self._actors, self._reviews).run(
                self._hello, silence_s_max=math.inf
            )
        except (EOFError, OSError):
            pass
        except wire.SessionError as error:
            sys.exit(f"{self.name}: the session has ended: {error}")
        sys.exit(0)

    def _serve_cluster(self, settings: Settings) -> NoReturn:
        _debugger.watch()
        if port := os.environ.get("SHOAL_PROBE_PORT"):
            try:
                _probes.serve(int(port))
            except (OSError, ValueError, OverflowError) as error:
                sys.exit(f"{self.name}: cannot listen on SHOAL_PROBE_PORT={port}: {error}")
        discovered: list[str] = []
        logged: dict[str, str] = {}  # the last failure of each server
        backoff_s = BACKOFF_S_MIN
        while True:
            for url in dict.fromkeys(settings.servers + discovered):
                started_at = time.monotonic()
                failure, servers = self._attempt(settings, url)
                if servers is not None and time.monotonic() - started_at > BACKOFF_S_MAX:
                    backoff_s = BACKOFF_S_MIN
                    logged.clear()
                if servers and settings.discover_servers:
                    discovered = servers
                if logged.get(url) != failure:
                    logged[url] = failure
                    log.warning("no session with %s: %s; trying again", url, failure)
            time.sleep(random.SystemRandom().uniform(backoff_s / 2, backoff_s))
            backoff_s = min(2 * backoff_s, BACKOFF_S_MAX)

    def _attempt(self, settings: Settings, url: str) -> tuple[str, list[str] | None]:
        """Runs one session. Returns why it ended, and the servers that it learned, or None if it
        never opened."""
        session = None
        _probes.note_progress(connected=False)
        try:
            session = Session(
                connect(settings, url, self.name),
                self._decide,
                self._actors,
                self._reviews,
                settings.token_file,
            )
            session.run(self._hello)
        except (EOFError, OSError, ValueError, wire.SessionError) as error:
            if isinstance(error, Goodbye) and not error.retry:
                sys.exit(f"{self.name}: {url} has refused this program: {error}")
            return str(
                error
            ) or "the server closed the connection", session.servers if session else None

    def _decide(self, context: Context) -> dict[str, Any]:
        primary = (
            context.object
            if isinstance(self._primary, Kind)
            else self._primary.from_json(context.object)
        )
        result = self._reconcile(primary, context)
        if inspect.iscoroutine(result):
            result.close()
            raise TypeError(
                "the reconcile function must not be `async def`; "
                "work that waits belongs in an actor"
            )
        if not isinstance(result, (Desired, Plan)):
            raise TypeError(
                f"the reconcile function returned {type(result).__name__}; "
                "return shoal.Desired or shoal.Plan"
            )
        return {
            "outcome": result._outcome(),
            "requeueAfterMs": context._requeue_after_ms,
            "events": context._events,
            "metrics": context._metrics,
            "actors": [self._actor_message(actor) for actor in result.actors],
        }

    def _actor_message(self, actor: DesiredActor) -> dict[str, str]:
        type_name = actor.type.__name__
        if self._actor_types.get(type_name) is not actor.type:
            raise LookupError(
                f"the actor type {type_name} is not declared; pass actors=[{type_name}] to "
                "shoal.Controller"
            )
        return {"name": actor.name, "type": type_name, "config": to_text(actor.config)}
