"""The results of a reconcile function: the desired state, or an explicit plan."""
import dataclasses
from collections.abc import Sequence
from typing import Any, Self

from ._actor import DesiredActor
from ._objects import Object, Resource, Struct, to_text


@dataclasses.dataclass
class Desired:
    """Everything that the object should have. shoald writes the differences and deletes other children."""

    children: Sequence[Object | Resource] = ()
    status: Struct | Object | None = None  # None leaves the status unchanged.
    finalizer: bool = False  # Keeps a deleted object until a reconcile returns False.
    actors: Sequence[DesiredActor] = ()

    def _outcome(self) -> dict[str, Any]:
        if isinstance(self.children, (dict, Resource)):
            raise TypeError("Desired needs a list of children, not one object")
        return {"desired": {"children": [to_text(child) for child in self.children], "finalizer": bool(self.finalizer),
                            "status": "" if self.status is None else to_text(self.status)}}


class Unit:
    """Writes that are committed or refused as a whole. A uid or resourceVersion in an object is a precondition."""

    def __init__(self, why: str) -> None:
        self._why = why
        self._operations: list[dict[str, str]] = []

    def create(self, target: Object | Resource) -> Self:
        return self._add("create", target)

    def update(self, target: Object | Resource) -> Self:
        return self._add("update", target)

    def update_status(self, target: Object | Resource) -> Self:
        return self._add("updateStatus", target)

    def apply(self, target: Object | Resource) -> Self:
        """Server-side apply."""
        return self._add("apply", target)

    def delete(self, target: Object | Resource) -> Self:
        return self._add("delete", target)

    def _add(self, verb: str, target: Object | Resource) -> Self:
        self._operations.append({"verb": verb, "object": to_text(target)})
        return self


class Plan:
    """Explicit writes, for a controller that changes objects which it does not own. An empty plan writes nothing."""

    def __init__(self, *, actors: Sequence[DesiredActor] = ()) -> None:
        self.actors = actors
        self._units: list[Unit] = []

    def unit(self, why: str = "") -> Unit:
        """Adds a unit. Units are independent of each other."""
        self._units.append(Unit(why))
        return self._units[-1]

    def _outcome(self) -> dict[str, Any]:
        units = [{"operations": unit._operations, "why": unit._why} for unit in self._units if unit._operations]
        return {"plan": {"units": units}}
