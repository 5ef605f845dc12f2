"""Objects of the API: kinds, the bases of typed classes, and their JSON."""

import base64
import dataclasses
import datetime
import hashlib
import json
import re
from collections.abc import Mapping
from typing import Any, ClassVar, Self, TypeAlias

from . import _decode

Object: TypeAlias = dict[str, Any]
"""An object as the API writes it in JSON."""


@dataclasses.dataclass(frozen=True)
class Kind:
    """A kind of object, such as Kind("apps/v1", "Deployment"). shoal.kinds has the common ones."""

    api_version: str
    kind: str

    def __call__(
        self,
        name: str,
        /,
        *,
        namespace: str | None = None,
        labels: Mapping[str, str] | None = None,
        annotations: Mapping[str, str] | None = None,
        **fields: Any,
    ) -> Object:
        """Returns an object of this kind. `fields` are its top-level fields, such as spec or
        data."""
        optional = {"namespace": namespace, "labels": labels, "annotations": annotations}
        metadata = {"name": name, **{key: value for key, value in optional.items() if value}}
        metadata.update(fields.pop("metadata", {}))
        return {"apiVersion": self.api_version, "kind": self.kind, "metadata": metadata, **fields}


@dataclasses.dataclass(frozen=True)
class Member:
    """Maps an attribute of a Struct to its field in JSON."""

    attribute: str
    key: str
    decode: _decode.Decoder = _decode.text
    omit_empty: bool = True
    omit_zero: bool = False  # In most fields of the built-in kinds, 0 and false mean "unset".


class Struct:
    """The base of the dataclasses that a schema defines."""

    _members: ClassVar[tuple[Member, ...]] = ()

    @classmethod
    def from_json(cls, source: Object) -> Self:
        """Absent fields get their defaults. Unknown fields have no attributes, but an update keeps
        them.

        Raises WrongType if a value does not fit its field."""
        values = {}
        _decode.any_map(source)
        try:
            for member in cls._members:
                if (value := source.get(member.key)) is not None:
                    values[member.attribute] = _decode.part(member.decode, value, member.key)
        except _decode.WrongType as error:
            if issubclass(cls, Resource):
                name = (
                    f"{field(source, 'metadata.namespace', '')}/"
                    f"{field(source, 'metadata.name', '')}"
                )
                error.object = f"{cls.KIND.kind} {name.strip('/')}".strip()
            raise
        made = cls(**values)
        vars(made)["_source"] = source
        if isinstance(
            made, Resource
        ):  # dataclasses.replace() makes a new resource, but keeps its metadata.
            vars(made.metadata)["_resource_source"] = source
        return made

    def to_json(self) -> Object:
        result: Object = json.loads(to_text(self))
        return result

    def _fields(self) -> Object:
        fields = {}
        for member in self._members:
            value = getattr(self, member.attribute)
            if member.omit_zero and not value:
                continue
            if isinstance(value, Struct):
                value = value._fields()
            if value is not None and not (member.omit_empty and value in ("", [], {}, b"")):
                fields[member.key] = value
        return fields


@dataclasses.dataclass(kw_only=True)
class Metadata(Struct):
    name: str = ""
    namespace: str = ""
    uid: str = ""
    resource_version: str = ""
    generation: int = 0
    creation_timestamp: datetime.datetime | None = None
    deletion_timestamp: datetime.datetime | None = None
    labels: dict[str, str] = dataclasses.field(default_factory=dict)
    annotations: dict[str, str] = dataclasses.field(default_factory=dict)
    finalizers: list[str] = dataclasses.field(default_factory=list)
    owner_references: list[Object] = dataclasses.field(default_factory=list)

    _members = (
        Member("name", "name"),
        Member("namespace", "namespace"),
        Member("uid", "uid"),
        Member("resource_version", "resourceVersion"),
        Member("generation", "generation", _decode.integer),
        Member("creation_timestamp", "creationTimestamp", _decode.time),
        Member("deletion_timestamp", "deletionTimestamp", _decode.time),
        Member("labels", "labels", _decode.map_of(_decode.text)),
        Member("annotations", "annotations", _decode.map_of(_decode.text)),
        Member("finalizers", "finalizers", _decode.list_of(_decode.text)),
        Member("owner_references", "ownerReferences", _decode.list_of(_decode.any_map)),
    )

    def _fields(self) -> Object:
        return {key: value for key, value in super()._fields().items() if value}


@dataclasses.dataclass(kw_only=True)
class Condition(Struct):
    """Kubernetes' standard condition. Context.condition() makes one."""

    type: str = ""
    status: str = "Unknown"
    reason: str = ""
    message: str = ""
    observed_generation: int | None = None
    last_transition_time: datetime.datetime | None = None

    _members = (
        Member("type", "type"),
        Member("status", "status"),
        Member("reason", "reason"),
        Member("message", "message", omit_empty=False),
        Member("observed_generation", "observedGeneration", _decode.integer),
        Member("last_transition_time", "lastTransitionTime", _decode.time),
    )


@dataclasses.dataclass(kw_only=True)
class Resource(Struct):
    """The base of the structs that have the annotation $Shoal.resource."""

    metadata: Metadata = dataclasses.field(default_factory=Metadata)

    KIND: ClassVar[Kind]
    DEFINITION: ClassVar[
        Object | None
    ]  # The CustomResourceDefinition. None if the resource is foreign.

    def _fields(self) -> Object:
        return {"apiVersion": self.KIND.api_version, "kind": self.KIND.kind, **super()._fields()}


def kind_of(kind: Kind | type[Resource]) -> Kind:
    if isinstance(kind, Kind):
        return kind
    if isinstance(kind, type) and issubclass(kind, Resource):
        return kind.KIND
    raise TypeError(
        f'{kind!r} is not a kind; use a name of shoal.kinds, or shoal.Kind("apps/v1", "Deployment")'
    )


def field(source: Object | None, path: str, default: Any = None) -> Any:
    """Returns the value at a path such as "status.readyReplicas", or the default if a part is
    absent."""
    value: Any = source
    for key in path.split("."):
        value = value.get(key) if isinstance(value, dict) else None
    return default if value is None else value


def child_name(text: str) -> str:
    """Returns a name that is valid for every built-in kind, for a container or a volume, and as the
    value of a label.

    A text that is such a name stays as it is. Any other gets a hash, so that different texts give
    different names. Pass the whole text, with its suffix:
    child_name(f"{site.metadata.name}-db")."""
    # CronJobs and StatefulSets allow 52 characters. The C++ SDK gives the same names.
    if re.fullmatch(r"[a-z]([-a-z0-9]{0,50}[a-z0-9])?", text):
        return text
    stem = re.sub(rb"[^a-z0-9]", b"-", text.encode().lower()).decode()
    stem = stem if stem[:1].isalpha() else "x" + stem
    return f"{stem[:41]}-{hashlib.sha256(text.encode()).hexdigest()[:10]}"


def _plain(value: object) -> Any:
    if isinstance(value, Struct):
        return value._fields()
    if isinstance(value, datetime.datetime):
        if value.tzinfo is None:
            raise ValueError(f"the time {value} has no time zone; derive it from context.now")
        return (
            value.astimezone(datetime.UTC).replace(tzinfo=None).isoformat(timespec="seconds") + "Z"
        )
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    if isinstance(value, Mapping):
        return dict(value)
    raise TypeError(f"a value of type {type(value).__name__} cannot be written as JSON")


_encode = json.JSONEncoder(separators=(",", ":"), allow_nan=False, default=_plain).encode


def to_text(value: object) -> str:
    """Returns JSON. If a part has no such form, the TypeError or ValueError names its field."""
    try:
        return _encode(value)
    except (TypeError, ValueError) as error:
        if path := _unwritable(value).lstrip("."):
            error.args = (f"{path}: {error}",)
        raise


def _unwritable(value: Any, depth_left: int = 32) -> str:
    """Returns the path of the first part that cannot be written. The depth is limited because of
    cycles."""
    value = value._fields() if isinstance(value, Struct) else value
    parts = (
        {f".{key}": inner for key, inner in value.items()}
        if isinstance(value, Mapping)
        else {f"[{index}]": inner for index, inner in enumerate(value)}
        if isinstance(value, (list, tuple))
        else {}
    )
    for step, inner in parts.items():
        try:
            _encode(inner)
        except (TypeError, ValueError):
            return step + (_unwritable(inner, depth_left - 1) if depth_left else "")
    return ""
