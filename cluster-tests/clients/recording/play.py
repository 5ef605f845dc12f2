"""Plays the steps of a scenario against a server and compares each answer with the recorded one."""

import http.client
import json
import time
from dataclasses import dataclass

from recording.client import Answer
from recording.comparison import Difference, compare
from recording.masks import Mask
from recording.scenario import Request, fill, find, first_values, request

POLL_PAUSE_S = 0.1
# How long to poll for a state when the step is known to differ: what it waits for does not happen.
KNOWN_POLL_S = 0.3


@dataclass(frozen=True)
class Result:
    name: str  # topic/name: step
    request: str
    differences: list  # empty if the answer equals the recorded one
    answer: Answer = None  # masked; None if there was no answer


def is_reached(poll, answer):
    """Whether the answer shows the state that the step waits for."""
    if answer.status != poll["status"]:
        return False
    try:
        return all(
            find(answer.body, pointer) == value for pointer, value in poll.get("match", {}).items()
        )
    except LookupError:
        return False


def ask(client, step, asked, is_known):
    """Sends a step's request and returns the answer. If the step waits for a state, repeats the
    request until the state is reached or the time is up."""
    poll = step.get("poll")
    patience_s = 0 if not poll else KNOWN_POLL_S if is_known else poll["timeout"]
    deadline = time.monotonic() + patience_s
    while True:
        answer = client.ask(asked, step.get("stream", False), step.get("max_events"))
        if not poll or is_reached(poll, answer) or time.monotonic() >= deadline:
            return answer
        time.sleep(POLL_PAUSE_S)


def masked_headers(headers, mask):
    masked = {
        name: sorted(map(mask.text, value)) if isinstance(value, list) else mask.text(value)
        for name, value in headers.items()
    }
    return {**masked, "etag": "<etag>"} if "etag" in masked else masked


def masked_answer(client, step, values, is_known=False):
    """Sends a step's request, and adds the captured values to `values`."""
    asked = request(step, values)
    answer = ask(client, step, asked, is_known)
    mask = Mask(values, asked.path, time.time())
    masked = Answer(answer.status, masked_headers(answer.headers, mask), mask.value(answer.body))
    for name, pointer in step.get("capture", {}).items():
        try:
            values[name] = find(answer.body, pointer)
        except LookupError:
            values[name] = "<not captured>"
    return masked


def compared_answer(client, step, values, is_known):
    """Returns the answer and its differences. A delay lets the caches and controllers of
    kube-apiserver catch up. A node has no such caches, so only a read has to wait, and only until
    its answer is equal."""
    if step.get("mode") == "setup" and "delay" in step:
        time.sleep(step["delay"])
    deadline = time.monotonic() + step.get("delay", 0) * (step["method"] == "GET")
    while True:
        is_last = time.monotonic() >= deadline
        answer = masked_answer(client, step, values, is_known)
        differences = compare(step, answer.status, answer.headers, answer.body)
        if is_last or not differences:
            return answer, differences
        time.sleep(POLL_PAUSE_S)


def play(client, scenario, known):
    """Yields the result of each step. `known` contains the names of the steps that may differ."""
    values = first_values(scenario.variables)
    for step, name in zip(scenario.steps, scenario.step_names()):
        answer = None
        try:
            answer, differences = compared_answer(client, step, values, name in known)
        except (OSError, http.client.HTTPException) as error:
            client.close()
            differences = [Difference("status", step["status"], f"no answer: {error!r}")]
        except (LookupError, AttributeError, TypeError) as error:
            # The request is made from an earlier answer, which does not have the expected form.
            differences = [Difference("request", "can be made from earlier answers", repr(error))]
        yield Result(name, f"{step['method']} {step['path']}", differences, answer)
    clean_up(client, scenario, values)


def clean_up(client, scenario, values):
    for namespace in scenario.namespaces:
        try:
            delete_namespace(client, fill(namespace, values))
        except (OSError, http.client.HTTPException):
            client.close()  # names are random, so a namespace that is left does no harm


def delete_namespace(client, name):
    """Deletes a namespace without the namespace controller, which does not run."""
    path = f"/api/v1/namespaces/{name}"
    headers = {"Accept": "application/json", "Content-Type": "application/json"}
    namespace = client.ask(Request("DELETE", path, headers, None, "admin")).body
    if isinstance(namespace, dict) and namespace.get("kind") == "Namespace":
        namespace["spec"]["finalizers"] = []
        body = json.dumps(namespace).encode()
        client.ask(Request("PUT", f"{path}/finalize", headers, body, "admin"))
