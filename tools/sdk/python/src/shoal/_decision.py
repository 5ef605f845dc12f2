"""The results of a reconcile function: the desired state, or an explicit plan."""

import dataclasses
from collections.abc import Sequence
from typing import Any, Self

from ._actor import DesiredActor
from ._objects import Object, Resource, Struct, to_text


@dataclasses.dataclass
class Desired:
    """Everything that the object should have. shoald writes the differences and deletes other
    children."""

    children: Sequence[Object | Resource] = ()
    status: Struct | Object | None = None  # None leaves the status unchanged.
    finalizer: bool = False  # Keeps a deleted object until a reconcile returns False.
    actors: Sequence[DesiredActor] = ()
    # Writes of objects that are not children. The status is stored after all of them.
    plan: "Plan | None" = None

    def _outcome(self) -> dict[str, Any]:
        if isinstance(self.children, (dict, Resource)):
            raise TypeError("Desired needs a list of children, not one object")
        plan = self.plan or Plan()
        if plan.actors:
            raise TypeError("pass the actors to Desired, not to its plan")
        return {
            "desired": {
                "children": [to_text(child) for child in self.children],
                "finalizer": bool(self.finalizer),
                "status": "" if self.status is None else to_text(self.status),
                **plan._outcome()["plan"],
            }
        }


class Unit:
    """Writes that are committed or refused as a whole. A uid or resourceVersion in an object is a
    precondition."""

    def __init__(self, why: str) -> None:
        self._why = why
        self._operations: list[dict[str, str]] = []

    def create(self, target: Object | Resource) -> Self:
        return self._add("create", target)

    def update(self, target: Object | Resource) -> Self:
        return self._add("update", _for_update(target))

    def update_status(self, target: Object | Resource) -> Self:
        return self._add("updateStatus", _for_update(target))

    def apply(self, target: Object | Resource) -> Self:
        """Server-side apply."""
        return self._add("apply", target)

    def delete(self, target: Object | Resource) -> Self:
        return self._add("delete", target)

    def _add(self, verb: str, target: Object | Resource) -> Self:
        self._operations.append({"verb": verb, "object": to_text(target)})
        return self


class Plan:
    """Explicit writes, for a controller that changes objects which it does not own. An empty plan
    writes nothing."""

    def __init__(self, *, actors: Sequence[DesiredActor] = ()) -> None:
        self.actors = actors
        self._units: list[Unit] = []

    def unit(self, why: str = "") -> Unit:
        """Adds a unit. Units are independent, but one with the status of the primary object needs
        all others."""
        self._units.append(Unit(why))
        return self._units[-1]

    def _outcome(self) -> dict[str, Any]:
        units = [
            {"operations": unit._operations, "why": unit._why}
            for unit in self._units
            if unit._operations
        ]
        return {"plan": {"units": units}}


def _for_update(target: Object | Resource) -> Object:
    """An update replaces the whole object, so it must repeat the fields that the class does not
    know."""
    source = vars(target.metadata).get("_resource_source") if isinstance(target, Resource) else None
    whole: Object = _with_unknown(target, source)
    return whole


def _with_unknown(value: Any, source: Any) -> Any:
    """`source` is the JSON that was read in this place. A struct that was itself read has its
    own."""
    if isinstance(value, list):
        read = {id(vars(item).get("_source")) for item in value if isinstance(item, Struct)}
        rest = (
            [old for old in source if isinstance(old, dict) and id(old) not in read]
            if isinstance(source, list)
            else []
        )
        return [_with_unknown(item, old) for item, old in zip(value, _predecessors(value, rest))]
    source = source if isinstance(source, dict) else {}
    if isinstance(value, dict):
        return {key: _with_unknown(entry, source.get(key)) for key, entry in value.items()}
    if not isinstance(value, Struct):
        return value
    source = vars(value).get("_source", source)
    written = value._fields()
    fields = {**source, **written}
    for member in value._members:
        fields[member.key] = _with_unknown(
            inner := getattr(value, member.attribute), source.get(member.key)
        )
        if member.key not in written and not (isinstance(inner, Struct) and fields[member.key]):
            del fields[member.key]
    return fields


def _predecessors(items: list[Any], rest: list[Object]) -> list[Object | None]:
    """Pairs the new structs of a list with old elements: first equal ones, then in order if the
    name or type agrees."""
    found: list[Object | None] = [None] * len(items)
    for exact in (True, False):
        for index, item in enumerate(items):
            if isinstance(item, Struct) and "_source" not in vars(item) and found[index] is None:
                fields = item._fields()
                key = next((key for key in ("name", "type") if key in fields), "")
                for old in rest:
                    if item.from_json(old) == item if exact else old.get(key) == fields.get(key):
                        found[index] = old
                        rest.remove(old)
                        break
    return found
