"""Records a scenario: sends its requests to the reference, and adds the answers to its steps."""

import dataclasses
import http.client
import re
import time

from recording.comparison import fits_setup, is_error
from recording.play import clean_up, masked_answer
from recording.scenario import first_values

ANSWER_FIELDS = ("status", "response_headers", "response", "response_events", "response_text")
MESSAGE_LENGTH_MAX = 1500
# Names of Go's types and source files, values that Go prints from its internal structures, and
# messages of the parser of CEL.
GO_INTERNALS = re.compile(
    r'"[A-Z][A-Za-z]+":(null|true|false|[-\d\[{"])|map\[|&\w+\.|Go struct|'
    r"Go value|[*(]core\.|\.go:\d|converting \(|@@ -|patch: Invalid value: |"
    r"JSON Patch: |Syntax error: |got &|\(\*\w+\.|Key: /(?!registry)"
)


def has_stable_message(error):
    """The causes of an invalid custom resource have no fixed order."""
    message, details = error.get("message", ""), error.get("details") or {}
    is_custom = ".example.com" in details.get("group", "")
    return not (
        len(message) > MESSAGE_LENGTH_MAX
        or GO_INTERNALS.search(message)
        or is_custom
        and len(details.get("causes", [])) > 1
    )


def request_of(step):
    return {name: value for name, value in step.items() if name not in ANSWER_FIELDS}


def recorded_step(step, answer):
    made = {**request_of(step), "status": answer.status, "response_headers": answer.headers}
    if step.get("mode") == "setup" and not fits_setup(answer.status):
        del made["mode"]  # a server that accepts the request would go on with another state
    if made.get("mode") in ("status", "setup"):
        return made
    if "mode" not in made and is_error(answer.body) and not has_stable_message(answer.body):
        made["mode"] = "reason"
    is_stream = step.get("stream") and answer.status == 200
    is_text = isinstance(answer.body, str)
    name = "response_events" if is_stream else "response_text" if is_text else "response"
    return {**made, name: answer.body}


def record(client, scenario):
    """Returns the scenario with the answers of the server. It lacks the steps whose requests
    cannot be made from the earlier answers, and those that make the server panic."""
    values, steps = first_values(scenario.variables), []
    for step in scenario.steps:
        if "delay" in step:
            time.sleep(step["delay"])
        try:
            steps.append(recorded_step(step, masked_answer(client, step, values)))
        except (LookupError, AttributeError, TypeError, ValueError):
            continue
        except http.client.RemoteDisconnected:
            client.close()
    clean_up(client, scenario, values)
    return dataclasses.replace(scenario, steps=steps)
