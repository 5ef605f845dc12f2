"""A recorded scenario: its variables, and the requests that its steps send.

The scenarios were recorded with kube-apiserver 1.37.2 and etcd, without controllers and kubelets.
Each one is a file of JSON lines. The first line contains the name, the variables, and the
namespaces to delete at the end. Each further line is a step with these fields:

method, path, query, headers   the request. ${name} stands for a variable in all strings.
body, body_text                the body, as a JSON value or as text
body_from                      a captured object as the body, after the edits "set" and "remove". It
                               is sent as protobuf if it was received as protobuf; see protobuf.py.
body_fill                      a long body: prefix, count times unit, suffix
body_gzip                      compress the body
auth                           the user: admin (default), limited, none, or token:VALUE
delay                          seconds to wait before the request
poll                           repeat the request until the answer has this status and these values
stream, max_events             read watch events, at most max_events; "stream" can name the type of
                               the last one
capture                        variables to set from the answer, by JSON pointer
mode                           how to compare the answer; see comparison.py
status, response_headers       the recorded status code and masked headers
response                       the recorded body, masked; response_events are those of a watch, and
                               response_text is a body that is not JSON
"""

import copy
import gzip
import json
import random
import re
import string
import urllib.parse
from dataclasses import dataclass

from recording import protobuf

RANDOM_CHARACTERS = string.ascii_lowercase + string.digits
RANDOM_LENGTH = 8
VARIABLE = re.compile(r"\$\{(\w+)\}")


@dataclass(frozen=True)
class Request:
    method: str
    path: str
    headers: dict
    body: bytes  # None: the request has no body
    user: str  # admin, limited, none, or token:VALUE


@dataclass(frozen=True)
class Scenario:
    name: str  # topic/name
    variables: dict  # name -> value; {"prefix": TEXT} stands for TEXT and random characters
    namespaces: list  # deleted at the end
    steps: list

    @classmethod
    def read(cls, file):
        header, *steps = [json.loads(line) for line in file.read_bytes().splitlines()]
        return cls(header["scenario"], header["vars"], header.get("cleanup_namespaces", []), steps)

    def write(self, file):
        header = {
            "scenario": self.name,
            "vars": self.variables,
            "cleanup_namespaces": self.namespaces,
        }
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(
            "".join(
                json.dumps(line, separators=(",", ":")) + "\n" for line in [header, *self.steps]
            )
        )

    @property
    def topic(self):
        return self.name.split("/")[0]

    def step_names(self):
        return [f"{self.name}: {step['name']}" for step in self.steps]


def read_scenarios(folder):
    """Discovery is first, because it was recorded with an empty store."""
    scenarios = [Scenario.read(file) for file in sorted(folder.glob("*/*.jsonl"))]
    return sorted(scenarios, key=lambda scenario: scenario.topic != "discovery")


def first_values(variables):
    """The values of a scenario's variables before its first step. Each run has new random names."""

    def value(given):
        if not isinstance(given, dict):
            return given
        return given["prefix"] + "".join(random.choices(RANDOM_CHARACTERS, k=RANDOM_LENGTH))

    return {name: value(given) for name, given in variables.items()}


def fill(value, variables):
    """Replaces ${name} in all strings of a JSON value, keys included."""
    if isinstance(value, str):
        if "$" not in value:
            return value
        return VARIABLE.sub(lambda match: str(variables.get(match[1], match[0])), value)
    if isinstance(value, list):
        return [fill(item, variables) for item in value]
    if isinstance(value, dict):
        return {fill(name, variables): fill(field, variables) for name, field in value.items()}
    return value


def pointer_keys(pointer):
    return [key.replace("~1", "/").replace("~0", "~") for key in pointer.split("/")[1:]]


def find(value, pointer):
    """What a JSON pointer leads to. Raises LookupError if there is nothing."""
    for key in pointer_keys(pointer):
        if not isinstance(value, (dict, list)):
            raise LookupError(pointer)
        value = value[int(key) if isinstance(value, list) else key]
    return value


def change(value, pointer, new=None, remove=False):
    """Sets or removes the field that a JSON pointer leads to. Creates missing parents."""
    *keys, last = pointer_keys(pointer)
    for key in keys:
        value = value[int(key)] if isinstance(value, list) else value.setdefault(key, {})
    if isinstance(value, list):
        if last == "-":
            value.append(new)
            return
        last = int(last)
    if not remove:
        value[last] = new
    elif isinstance(value, list) or last in value:
        del value[last]


def edited(edits, variables):
    """A captured object with the step's edits."""
    value = copy.deepcopy(variables[edits["var"]])
    if not isinstance(value, dict) or value.get("status") == "Failure":
        raise LookupError(f"no object was captured as {edits['var']}")
    for pointer in edits.get("remove", []):
        change(value, pointer, remove=True)
    for pointer, new in edits.get("set", {}).items():
        change(value, pointer, fill(new, variables))
    return value


def body_text(step, variables):
    """The text that the step sends, or None. Bytes that are not UTF-8 are lone surrogates."""
    if "body_text" in step:
        return fill(step["body_text"], variables)
    if "body_fill" in step:
        parts = step["body_fill"]
        return fill(parts["prefix"], variables) + parts["unit"] * parts["count"] + parts["suffix"]
    if "body_from" in step:
        value = edited(step["body_from"], variables)
        if "k8s" in value:
            return protobuf.encode(value).decode(errors="surrogateescape")
        return json.dumps(value, separators=(",", ":"))
    if "body" in step:
        return json.dumps(fill(step["body"], variables), separators=(",", ":"))
    return None


def request(step, variables):
    """The request of a step."""
    path, text = fill(step["path"], variables), body_text(step, variables)
    if step.get("query"):
        path += "?" + urllib.parse.urlencode(fill(step["query"], variables), doseq=True)
    headers = fill(step.get("headers") or {}, variables)
    given = {name.lower() for name in headers}
    if "accept" not in given:
        headers["Accept"] = "application/json"
    if text is not None and "content-type" not in given:
        headers["Content-Type"] = "application/json"
    headers = {name: value for name, value in headers.items() if value is not None}
    body = None if text is None else text.encode(errors="surrogateescape")
    if step.get("body_gzip"):
        body = gzip.compress(body)
    return Request(step["method"], path, headers, body, fill(step.get("auth", "admin"), variables))
