"""Conversions, defaults and validation: the functions that requests of the API wait for."""

import copy
import dataclasses
import json
import logging
from collections.abc import Callable, Iterable, Sequence
from typing import Any, Generic, TypeVar

from . import wire
from ._decode import WrongType
from ._objects import Object, Resource, to_text

Other = TypeVar("Other", bound=Resource)
Primary = TypeVar("Primary", bound=Resource)
Defaults = Callable[[Primary], None]
Validate = Callable[[Primary, Primary | None], Iterable[str] | None]


@dataclasses.dataclass(frozen=True)
class Conversion(Generic[Other, Primary]):
    """Converts between another version and the primary one.

    Each function fills in its second argument, which already has the metadata of the first."""

    version: type[Other]
    to_primary: Callable[[Other, Primary], None]
    from_primary: Callable[[Primary, Other], None]


def _fill(function: Callable[..., object], *objects: Resource) -> None:
    result = function(*objects)
    if result is not None and result is not objects[-1]:
        raise TypeError(
            f"{getattr(function, '__name__', function)} must change its last argument, "
            "and return nothing"
        )


def _step(function: Callable[..., None], source: Resource, version: type[Resource]) -> Resource:
    target = version(metadata=copy.deepcopy(source.metadata))
    _fill(function, source, target)
    return target


class Reviews:
    def __init__(
        self,
        primary: Any,
        conversions: Sequence[Conversion[Any, Any]],
        defaults: Defaults[Any] | None,
        validate: Validate[Any] | None,
    ) -> None:
        self._primary, self._defaults, self._validate = primary, defaults, validate
        self._conversions = {each.version.KIND.api_version: each for each in conversions}
        if not getattr(primary, "DEFINITION", None):
            if conversions or defaults or validate:
                raise ValueError(
                    "conversions, defaults and validation need a primary kind that the program "
                    "defines"
                )
            return
        spec = primary.DEFINITION["spec"]
        others = {
            f"{spec['group']}/{each['name']}" for each in spec["versions"] if not each["storage"]
        }
        if missing := others - set(self._conversions):
            raise ValueError(
                f"{min(missing)} has no conversion; pass conversions=[shoal.Conversion(...)]"
            )
        if len(conversions) != len(others) or any(
            each.version.KIND.kind != primary.KIND.kind for each in conversions
        ):
            raise ValueError("each conversion must be for another version of the primary kind")

    def answer(self, task: str, api_version: str, texts: Sequence[str]) -> dict[str, Any]:
        """Returns the fields of the message Reviewed."""
        if task == "convert" and self._conversions:
            return {"objects": [self._converted_text(text, api_version) for text in texts]}
        try:
            new = self._primary.from_json(json.loads(texts[0]))
        except WrongType as error:
            # The API checks the schema after the defaults. It lets a stored value pass if the
            # update does not change it.
            return (
                {"objects": [texts[0], texts[0]]}
                if task == "setDefaults"
                else {"problems": [str(error)]}
            )
        if task == "setDefaults" and self._defaults:
            before = to_text(new)
            _fill(self._defaults, new)
            return {"objects": [before, to_text(new)]}
        if task == "validate" and self._validate:
            found = self._validate(new, self._old_object(texts[1]) if texts[1:] else None)
            if isinstance(found, (bool, str)):
                raise TypeError("the validation must yield its problems, or return a list of them")
            return {"problems": [str(problem) for problem in found or ()]}
        raise LookupError("the program lacks a function that its CustomResourceDefinition needs")

    def _old_object(self, text: str) -> Any:
        """An update that repairs a stored value must pass, so it is validated like a new object."""
        try:
            return self._primary.from_json(json.loads(text))
        except WrongType:
            return None

    def _converted_text(self, text: str, api_version: str) -> str:
        try:
            return to_text(self._convert(json.loads(text), api_version))
        except Exception as error:
            logging.getLogger("shoal").exception("a conversion to %s failed", api_version)
            return to_text({"failure": wire.describe_failure(error)})

    def _conversion(self, api_version: str) -> Conversion[Any, Any] | None:
        if api_version not in (*self._conversions, self._primary.KIND.api_version):
            raise LookupError(f"the program has no conversion for {api_version}")
        return self._conversions.get(api_version)

    def _convert(self, source: Object, api_version: str) -> Object:
        if first := self._conversion(source["apiVersion"]):
            typed = _step(first.to_primary, first.version.from_json(source), self._primary)
        else:
            typed = self._primary.from_json(source)
        if second := self._conversion(api_version):
            typed = _step(second.from_primary, typed, second.version)
        return {
            key: value for key, value in typed.to_json().items() if key != "status" or key in source
        }
