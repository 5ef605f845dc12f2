"""Reads objects from files, as `kubectl apply --recursive` does."""

import math
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from .objects import Failure, Object, text_at

SUFFIXES = (".yaml", ".yml", ".json")
# Aliases can make a small file expand without end.
VALUES_MAX = 5_000_000
# Kubernetes reads these as strings: dates, "=", and numbers in base 60 such as 22:22.
NOT_TYPED = ("tag:yaml.org,2002:timestamp", "tag:yaml.org,2002:value")


class Loader(yaml.CSafeLoader):
    def resolve(self, kind: Any, value: Any, implicit: Any) -> str:
        tag = str(super().resolve(kind, value, implicit))
        if tag in NOT_TYPED or (kind is yaml.ScalarNode and ":" in value):
            return "tag:yaml.org,2002:str"
        return tag


def is_json(document: object) -> bool:
    pending, count = [document], 0
    while pending and count + len(pending) < VALUES_MAX:
        value, count = pending.pop(), count + 1
        if isinstance(value, dict):
            pending += value.values()
        elif isinstance(value, list):
            pending += value
        elif isinstance(value, bytes | set) or (isinstance(value, float) and math.isnan(value)):
            return False
    return not pending


def parse(content: bytes, origin: str) -> list[object]:
    """The errors do not quote the file, which may contain secrets."""
    try:
        documents = [each for each in yaml.load_all(content, Loader) if each is not None]
    except (yaml.YAMLError, ValueError) as error:
        mark = getattr(error, "problem_mark", None)
        place = f"{origin}, line {mark.line + 1}," if mark else origin
        advice = "; if it is a chart, use `helm template CHART | shoal check -f -`"
        raise Failure(f"{place} is not valid YAML{advice if b'{{' in content else ''}") from None
    if not all(map(is_json, documents)):
        raise Failure(f"{origin} is too large, or has values that JSON lacks")
    return documents


def flattened(documents: list[object]) -> Iterator[object]:
    for document in documents:
        items = document.get("items") if isinstance(document, dict) else document
        is_list = isinstance(document, list) or text_at(document, "kind").endswith("List")
        yield from flattened(items) if is_list and isinstance(items, list) else [document]


def files_of(path: str) -> Iterator[tuple[str, bytes]]:
    try:
        if path == "-":
            yield "the standard input", sys.stdin.buffer.read()
        elif not Path(path).is_dir():
            yield path, Path(path).read_bytes()
        else:
            for file in sorted(Path(path).rglob("*")):
                is_hidden = any(part.startswith(".") for part in file.relative_to(path).parts)
                if file.suffix in SUFFIXES and file.is_file() and not is_hidden:
                    yield str(file), file.read_bytes()
    except OSError as error:
        raise Failure(f"cannot read {error.filename}: {error.strerror}") from None


def read(paths: list[str]) -> tuple[list[Object], list[str]]:
    """Returns the objects, and a sentence about each file with documents that are none."""
    objects: list[Object] = []
    skipped: dict[str, None] = {}
    for origin, content in (file for path in paths for file in files_of(path)):
        for document in flattened(parse(content, origin)):
            version = text_at(document, "apiVersion")
            if version.startswith("kustomize.config.k8s.io/"):
                advice = "use `kubectl kustomize FOLDER | shoal check -f -`"
                skipped[f"the changes that {origin} makes; {advice}"] = None
            elif isinstance(document, dict) and version and text_at(document, "kind"):
                objects.append(Object(document))
            else:
                skipped[f"documents without an apiVersion and a kind in {origin}"] = None
    if not objects:
        names = ["the standard input" if path == "-" else path for path in paths]
        raise Failure(f"there are no objects in {', '.join(names)}; nothing was checked")
    return objects, list(skipped)
