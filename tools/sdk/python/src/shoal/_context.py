"""The inputs of one reconcile."""

import builtins
import dataclasses
import datetime
import functools
import json
import math
from collections.abc import Callable, Mapping, Sequence
from random import Random
from typing import Any, TypeVar, overload

from . import wire
from ._actor import ActorState, Duration, seconds
from ._objects import Condition, Kind, Object, Resource, field, kind_of

R = TypeVar("R", bound=Resource)
UNIX_EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)


@dataclasses.dataclass(frozen=True)
class Request:
    """The message Reconcile. Objects are still JSON text."""

    id: int
    object: str
    children: Sequence[str]
    now_unix_ms: int
    seed: int
    actors: Mapping[str, tuple[str, str]]  # from the name to the report and the failure
    refusals: Sequence[str]
    missing_kinds: Sequence[Kind] = ()
    deselected: bool = False


class ReadRefused(Exception):
    """shoald has refused a read, for example because the service account lacks the right. The
    reconcile fails."""


def _typed(kind: Kind | type[Resource], source: Object) -> Any:
    return source if isinstance(kind, Kind) else kind.from_json(source)


class Context:
    """Everything that a reconcile may depend on. Reads come from one snapshot, and shoald watches
    what they return."""

    def __init__(self, request: Request, read: Callable[[dict[str, Any]], Sequence[str]]) -> None:
        """`read` takes the fields of the message Read and returns the objects."""
        self.object: Object = json.loads(request.object)  # The primary object, as JSON.
        self.seed = request.seed  # Depends only on the object's uid.
        self.refusals = request.refusals  # Why writes of the last decision were refused.
        self.selected = not request.deselected  # False: only its finalizer still causes reconciles.
        self._request = request
        self._read = read
        self._events: list[dict[str, Any]] = []
        self._metrics: list[dict[str, Any]] = []
        self._requeue_after_ms = 0

    @property
    def now(self) -> datetime.datetime:
        """The only clock that a reconcile may use, in UTC."""
        return UNIX_EPOCH + datetime.timedelta(milliseconds=self._request.now_unix_ms)

    @functools.cached_property
    def random(self) -> Random:
        """Yields the same numbers in every reconcile of this object. They are predictable: make no
        secrets of them."""
        return Random(self.seed)

    @property
    def terminating(self) -> bool:
        """Whether the object has been deleted and waits for its finalizers."""
        return field(self.object, "metadata.deletionTimestamp") is not None

    @overload
    def children(self, kind: Kind) -> builtins.list[Object]: ...
    @overload
    def children(self, kind: type[R]) -> builtins.list[R]: ...

    def children(self, kind: Kind | type[Resource]) -> builtins.list[Any]:
        """Returns the existing children of a kind."""
        return [_typed(kind, child) for child in self._children_of(kind_of(kind))]

    @overload
    def child(self, kind: Kind, name: str) -> Object | None: ...
    @overload
    def child(self, kind: type[R], name: str) -> R | None: ...

    def child(self, kind: Kind | type[Resource], name: str) -> Any:
        """Returns one child, or None if it does not exist."""
        named = (
            child for child in self._children_of(kind_of(kind)) if child["metadata"]["name"] == name
        )
        return next((_typed(kind, child) for child in named), None)

    @overload
    def get(self, kind: Kind, name: str, *, namespace: str | None = None) -> Object | None: ...
    @overload
    def get(self, kind: type[R], name: str, *, namespace: str | None = None) -> R | None: ...

    def get(self, kind: Kind | type[Resource], name: str, *, namespace: str | None = None) -> Any:
        """Returns an object, or None. The default namespace is that of the primary object."""
        return next(iter(self._fetch(kind, namespace, name, "")), None) if name else None

    @overload
    def list(
        self, kind: Kind, *, namespace: str | None = None, labels: Mapping[str, str] | str = ""
    ) -> builtins.list[Object]: ...
    @overload
    def list(
        self, kind: type[R], *, namespace: str | None = None, labels: Mapping[str, str] | str = ""
    ) -> builtins.list[R]: ...

    def list(
        self,
        kind: Kind | type[Resource],
        *,
        namespace: str | None = None,
        labels: Mapping[str, str] | str = "",
    ) -> builtins.list[Any]:
        """Returns the objects with these labels, or that match a selector. The namespace "" means
        all."""
        return self._fetch(kind, namespace, "", selector_text(labels))

    def defined(self, kind: Kind | type[Resource]) -> bool:
        """Whether the cluster has this optional kind of children. If not, its children are left
        out."""
        return kind_of(kind) not in self._request.missing_kinds

    def actor(self, name: str) -> ActorState:
        """Returns the state of one of the object's actors. It is empty if the actor does not
        run."""
        report, failure = self._request.actors.get(name, ("", ""))
        return ActorState(wire.parse_json(report), failure)

    def condition(
        self, type: str, status: bool | None, reason: str, message: str = ""
    ) -> Condition:
        """Returns a condition for status.conditions. Its time changes only with its status. None
        means Unknown."""
        text = "Unknown" if status is None else str(bool(status))
        since = self.now
        for old in field(self.object, "status.conditions", []):
            if (old.get("type"), old.get("status")) == (type, text):
                since = Condition.from_json(old).last_transition_time or since
        return Condition(
            type=type,
            status=text,
            reason=reason,
            message=message,
            last_transition_time=since,
            observed_generation=field(self.object, "metadata.generation"),
        )

    def event(self, reason: str, message: str, *, warning: bool = False) -> None:
        """Records an Event about the object. The reason is in CamelCase."""
        self._events.append(
            {"warning": warning, "reason": reason, "message": wire.short_text(message, 1024)}
        )

    def metric(self, name: str, value: float, /, **labels: str) -> None:
        """Sets this object's part of a gauge, or adds to a counter if the name ends in _total."""
        self._metrics.append(
            {
                "name": name,
                "value": float(value),
                "labels": [{"name": key, "value": str(text)} for key, text in labels.items()],
            }
        )

    def requeue_after(self, delay: Duration) -> None:
        """Asks for another reconcile even if nothing changes. The shortest delay wins."""
        delay_ms = max(math.ceil(seconds(delay) * 1000), 1)
        self._requeue_after_ms = min(delay_ms, self._requeue_after_ms or delay_ms)

    @functools.cached_property
    def _children(self) -> builtins.list[Object]:
        return [json.loads(child) for child in self._request.children]

    def _children_of(self, kind: Kind) -> builtins.list[Object]:
        return [
            child
            for child in self._children
            if child["kind"] == kind.kind and child["apiVersion"] == kind.api_version
        ]

    def _fetch(
        self, kind: Kind | type[Resource], namespace: str | None, name: str, selector: str
    ) -> builtins.list[Any]:
        if namespace is None:
            namespace = str(field(self.object, "metadata.namespace", ""))
        # These values may come from a user's object, and shoald ends the session at a longer one.
        if (
            len(namespace.encode()) > 253
            or len(name.encode()) > 1024
            or len(selector.encode()) > 4096
        ):
            raise ValueError("the namespace, name or label selector of a read is too long")
        read = {
            "kind": kind_message(kind),
            "namespace": namespace,
            "name": name,
            "labelSelector": selector,
        }
        return [_typed(kind, json.loads(item)) for item in self._read(read)]


def selector_text(labels: Mapping[str, str] | str) -> str:
    return (
        labels
        if isinstance(labels, str)
        else ",".join(f"{key}={value}" for key, value in labels.items())
    )


def kind_message(kind: Kind | type[Resource]) -> dict[str, str]:
    plain = kind_of(kind)
    return {"apiVersion": plain.api_version, "kind": plain.kind}
