"""Objects of the API: kinds, the bases of typed classes, and their JSON."""
import base64
import dataclasses
import datetime
import json
from collections.abc import Callable, Mapping
from typing import Any, ClassVar, Self, TypeAlias

Object: TypeAlias = dict[str, Any]
"""An object as the API writes it in JSON."""


@dataclasses.dataclass(frozen=True)
class Kind:
    """A kind of object, such as Kind("apps/v1", "Deployment"). shoal.kinds has the common ones."""

    api_version: str
    kind: str

    def __call__(self, name: str, /, *, namespace: str | None = None, labels: Mapping[str, str] | None = None,
                 annotations: Mapping[str, str] | None = None, **fields: Any) -> Object:
        """Returns an object of this kind. `fields` are its top-level fields, such as spec or data."""
        optional = {"namespace": namespace, "labels": labels, "annotations": annotations}
        metadata = {"name": name, **{key: value for key, value in optional.items() if value}}
        metadata.update(fields.pop("metadata", {}))
        return {"apiVersion": self.api_version, "kind": self.kind, "metadata": metadata, **fields}


@dataclasses.dataclass(frozen=True)
class Member:
    """Maps an attribute of a Struct to its field in JSON."""

    attribute: str
    key: str
    decode: Callable[[Any], Any] | None = None  # None: the JSON value is used as it is.
    omit_empty: bool = True


class Struct:
    """The base of the dataclasses that a schema defines."""

    _members: ClassVar[tuple[Member, ...]] = ()

    @classmethod
    def from_json(cls, source: Object) -> Self:
        """Absent fields get their defaults. Unknown fields have no attributes, but an update keeps them."""
        values = {}
        for member in cls._members:
            if (value := source.get(member.key)) is not None:
                values[member.attribute] = member.decode(value) if member.decode else value
        made = cls(**values)
        vars(made)["_source"] = source
        if isinstance(made, Resource):  # dataclasses.replace() makes a new resource, but keeps its metadata.
            vars(made.metadata)["_resource_source"] = source
        return made

    def to_json(self) -> Object:
        result: Object = json.loads(to_text(self))
        return result

    def _fields(self) -> Object:
        fields = {}
        for member in self._members:
            value = getattr(self, member.attribute)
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
        Member("name", "name"), Member("namespace", "namespace"), Member("uid", "uid"),
        Member("resource_version", "resourceVersion"), Member("generation", "generation"),
        Member("creation_timestamp", "creationTimestamp", datetime.datetime.fromisoformat),
        Member("deletion_timestamp", "deletionTimestamp", datetime.datetime.fromisoformat),
        Member("labels", "labels"), Member("annotations", "annotations"), Member("finalizers", "finalizers"),
        Member("owner_references", "ownerReferences"))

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
        Member("type", "type"), Member("status", "status"), Member("reason", "reason"),
        Member("message", "message", omit_empty=False), Member("observed_generation", "observedGeneration"),
        Member("last_transition_time", "lastTransitionTime", datetime.datetime.fromisoformat))


@dataclasses.dataclass(kw_only=True)
class Resource(Struct):
    """The base of the structs that have the annotation $Shoal.resource."""

    metadata: Metadata = dataclasses.field(default_factory=Metadata)

    KIND: ClassVar[Kind]
    DEFINITION: ClassVar[Object | None]  # The CustomResourceDefinition. None if the resource is foreign.

    def _fields(self) -> Object:
        return {"apiVersion": self.KIND.api_version, "kind": self.KIND.kind, **super()._fields()}


def kind_of(kind: Kind | type[Resource]) -> Kind:
    if isinstance(kind, Kind):
        return kind
    if isinstance(kind, type) and issubclass(kind, Resource):
        return kind.KIND
    raise TypeError(f'{kind!r} is not a kind; use a name of shoal.kinds, or shoal.Kind("apps/v1", "Deployment")')


def field(source: Object | None, path: str, default: Any = None) -> Any:
    """Returns the value at a path such as "status.readyReplicas", or the default if a part is absent."""
    value: Any = source
    for key in path.split("."):
        value = value.get(key) if isinstance(value, dict) else None
    return default if value is None else value


def _plain(value: object) -> Any:
    if isinstance(value, Struct):
        return value._fields()
    if isinstance(value, datetime.datetime):
        if value.tzinfo is None:
            raise ValueError(f"the time {value} has no time zone; derive it from context.now")
        return value.astimezone(datetime.UTC).replace(tzinfo=None).isoformat(timespec="seconds") + "Z"
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    if isinstance(value, Mapping):
        return dict(value)
    raise TypeError(f"a value of type {type(value).__name__} cannot be written as JSON")


to_text: Callable[[object], str] = json.JSONEncoder(separators=(",", ":"), allow_nan=False, default=_plain).encode
