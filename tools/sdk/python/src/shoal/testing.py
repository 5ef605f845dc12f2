"""Calls a reconcile function in a unit test, with a few objects in place of a cluster.

    result = shoal.testing.call(reconcile, Website(spec=WebsiteSpec(html="hi")))
    assert result.child(kinds.ConfigMap, "test")["data"] == {"index.html": "hi"}

Nothing is validated, authorized or written; `shoal controller test` does that."""

import datetime
import json
import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ._actor import ActorState
from ._context import Context, Request, _typed, kind_message
from ._decision import Desired, Plan
from ._objects import Kind, Object, Resource, field, kind_of, to_text

__all__ = ["NOW", "Result", "call"]

NOW = datetime.datetime(2026, 1, 1, tzinfo=datetime.UTC)
_REQUIREMENT = re.compile(
    r"(!?)\s*([\w./-]+)(?:\s*(==?|!=)\s*([\w.-]*)|\s+(in|notin)\s*\(([^()]*)\))?"
)


class Result:
    """The decision of one reconcile. Objects are as shoald would get them."""

    def __init__(self, decision: Desired | Plan, context: Context) -> None:
        (outcome,) = decision._outcome().values()
        self._children: list[Object] = [json.loads(child) for child in outcome.get("children", ())]
        self.status: Any = getattr(decision, "status", None)  # as the function returned it
        self.finalizer: bool = outcome.get("finalizer", False)
        self.writes: list[tuple[str, Object]] = [  # the verbs and objects of the plan
            (each["verb"], json.loads(each["object"]))
            for unit in outcome["units"]
            for each in unit["operations"]
        ]
        self.actors: dict[str, Any] = {
            actor.name: json.loads(to_text(actor.config)) for actor in decision.actors
        }
        self.events = context._events  # with the keys reason, message and warning
        self.metrics = context._metrics  # with the keys name, labels and value
        self.requeue_after = datetime.timedelta(milliseconds=context._requeue_after_ms) or None

    def children(self, kind: Kind | type[Resource] | None = None) -> list[Any]:
        """Returns the desired children of one kind, or all of them."""
        if kind is None:
            return list(self._children)
        return [
            _typed(kind, child)
            for child in self._children
            if kind_message(kind).items() <= child.items()
        ]

    def child(self, kind: Kind | type[Resource], name: str) -> Any:
        """Returns a desired child, or raises LookupError."""
        named = {field(child, "metadata.name"): child for child in self.children(kind_of(kind))}
        if name not in named:
            raise LookupError(
                f"the decision has no {kind_of(kind).kind} {name!r}; it has {list(named)}"
            )
        return _typed(kind, named[name])


def call(
    reconcile: Callable[[Any, Context], Desired | Plan],
    primary: Object | Resource,
    *,
    children: Sequence[Object | Resource] = (),
    objects: Sequence[Object | Resource] = (),
    actors: Mapping[str, ActorState] | None = None,
    now: datetime.datetime = NOW,
    refusals: Sequence[str] = (),
    missing: Sequence[Kind | type[Resource]] = (),
) -> Result:
    """Runs one reconcile on copies of the arguments. An exception of the function passes through.

    Reads find the primary, its existing `children` and the other `objects`. An object without a
    namespace is found in each namespace. A primary without a name becomes default/test. `missing`
    are optional kinds that are not defined."""
    stored = [json.loads(to_text(each)) for each in (primary, *children, *objects)]
    metadata = stored[0].setdefault("metadata", {})
    if "name" not in metadata:
        metadata.update(name="test", namespace=metadata.get("namespace", "default"))
    states = {
        name: ("" if state.report is None else to_text(state.report), state.failure)
        for name, state in (actors or {}).items()
    }
    request = Request(
        id=1,
        object=to_text(stored[0]),
        children=[to_text(child) for child in children],
        now_unix_ms=round(now.timestamp() * 1000),
        seed=0,
        actors=states,
        refusals=refusals,
        missing_kinds=[kind_of(kind) for kind in missing],
        deselected=False,
    )
    context = Context(
        request, lambda read: [to_text(each) for each in stored if _is_found(each, read)]
    )
    decision = reconcile(
        primary.from_json(context.object) if isinstance(primary, Resource) else context.object,
        context,
    )
    if not isinstance(decision, (Desired, Plan)):
        raise TypeError(
            f"the reconcile function returned {type(decision).__name__}; "
            "return shoal.Desired or shoal.Plan"
        )
    return Result(decision, context)


def _is_found(candidate: Object, read: dict[str, Any]) -> bool:
    requirements = re.split(r",(?![^(]*\))", read["labelSelector"]) if read["labelSelector"] else []
    return (
        read["kind"].items() <= candidate.items()
        and all(
            read[key] in ("", field(candidate, f"metadata.{key}", read[key]))
            for key in ("namespace", "name")
        )
        and all(
            _meets(field(candidate, "metadata.labels", {}), each.strip()) for each in requirements
        )
    )


def _meets(labels: Mapping[str, str], requirement: str) -> bool:
    match = _REQUIREMENT.fullmatch(requirement)
    if not match:
        raise ValueError(f"shoal.testing cannot evaluate {requirement!r} in a label selector")
    absent, key, comparison, value, membership, values = match.groups()
    if comparison:
        return bool((labels.get(key) == value) != (comparison == "!="))
    if membership:
        return bool(
            (labels.get(key) in [each.strip() for each in values.split(",")])
            == (membership == "in")
        )
    return (key in labels) != bool(absent)
