"""Compares the two servers, groups their differences, and shrinks and saves a scenario for each."""

import collections
import dataclasses
import hashlib
import itertools
import json
import re
import time

from generation import values
from recording.comparison import ABSENT, is_error, recorded_body
from recording.play import play
from recording.record import record, request_of
from recording.scenario import VARIABLE, Scenario, find

SETUP = "setup"
SHRINK_TIME_MAX_S = 20  # no further attempt begins after this time
SYMPTOMS_MAX = 3  # of the values in one answer
FIELD_OF_EMPTY_TYPE = re.compile(
    r"\.scheduling\.\w+\.(all|basic|single)\.\w+: field not declared in schema$"
)
TABLE_TEXT = re.compile(r"(/\d+/object)?/(rows/\d+/cells|columnDefinitions)\b")


@dataclasses.dataclass(frozen=True)
class Finding:
    symptom: str  # the same for steps that differ for the same reason
    scenario: Scenario  # recorded
    index: int  # of the step that differs
    differences: list

    @property
    def step(self):
        return self.scenario.steps[self.index]

    @property
    def is_wording(self):
        """Whether the status and the stored data are equal, and only a text for people differs:
        the explanation of an error, a warning, or a cell of a table."""

        def is_text(path):
            if is_error(recorded_body(self.step)):
                return path.startswith(("/message", "/details/causes", "/causes"))
            return bool(TABLE_TEXT.match(path))

        return all(one.path == "headers/warning" or is_text(one.path) for one in self.differences)

    @property
    def tag(self):
        """Identifies the symptom in the name of a saved step."""
        return hashlib.sha256(self.symptom.encode()).hexdigest()[:8]


def is_probe(step):
    """Whether the step changes nothing."""
    return "dryRun" in step.get("query", {}) or step["method"] == "GET"


def short(path):
    """The end of a field's path, which is the same wherever its type occurs."""
    parts = [part for part in re.split(r"[./]", re.sub(r"\[.*?\]|/\d+|\{.*?\}", "", path)) if part]
    return ".".join(parts[-2:])


def general(text):
    """A message without names, kinds, versions and numbers."""
    return re.sub(
        r'([\w.${}/]+ )?"(\\.|[^"\\])*"|\$\{\w+\}|\S*\bv\d\w*|\b[A-Z][a-z]\w+|-?\d+', "*", str(text)
    )[:80]


def causes_of(body):
    """The causes of an error by their field and reason, with the end of the field's path."""
    causes = (body.get("details") or {}).get("causes", []) if is_error(body) else []
    found = collections.defaultdict(list)
    for cause in causes:
        found[f"{short(cause.get('field', ''))} {cause.get('reason')}"].append(cause)
    return found


def cause_symptoms(step, wanted, found):
    def compared(causes):
        names = ("field",) if step.get("mode") == "reason" else ("field", "message")
        return {json.dumps([cause.get(name) for name in names]) for cause in causes}

    if wanted.keys() != found.keys():
        return [f"missing cause {cause}" for cause in sorted(wanted.keys() - found.keys())] + [
            f"extra cause {cause}" for cause in sorted(found.keys() - wanted.keys())
        ]

    def without_empty(texts):
        return {re.sub(r"\[\]|\{\}", "null", text) for text in texts}

    sides = {cause: (compared(wanted[cause]), compared(found[cause])) for cause in wanted}
    return [
        "empty value in a cause"
        if without_empty(one) == without_empty(other)
        else f"other cause {cause}"
        for cause, (one, other) in sides.items()
        if one != other
    ]


def without_repetitions(events):
    """The events of a watch, except those that show the same object as the one before."""

    def shown(event):
        return event["object"].get("rows", event["object"])

    return [
        event
        for before, event in zip([None, *events], events)
        if not before or event["type"] != "MODIFIED" or shown(event) != shown(before)
    ]


def events_symptom(step, expected, actual):
    if without_repetitions(expected) == actual:
        return "event of a write that changes nothing"
    return f"other number of events of {step['path'].rpartition('/')[2]}"


def puts_field_into_status(step):
    """Whether the step is a JSON patch that replaces the whole status with another field."""
    return isinstance(step.get("body"), list) and any(
        isinstance(one, dict) and one.get("path") == "/status" and "from" in one
        for one in step["body"]
    )


def symptoms(step, result):
    """Describes how an answer differs, without the names and values of the example."""
    expected, answer = recorded_body(step), result.answer
    if not result.differences:
        return []
    if answer is None:
        return [f"no answer to {result.request}"]
    if step["status"] == 500 and answer.status == 400:
        return []  # see docs/compatibility.md
    if step["status"] == 500 and answer.status == 422:
        return ["422 in place of 500"]  # both refuse the request, whatever made kube-apiserver fail
    if answer.status == 406 != step["status"] and is_error(answer.body):
        return ["406 " + general(answer.body["message"])]  # whatever the request would have done
    if answer.status == 404 and step["status"] in (201, 422) and step["path"].endswith("/status"):
        return [f"creation through the status of {step['path'].split('/')[-3]}"]
    if is_error(answer.body) and FIELD_OF_EMPTY_TYPE.search(answer.body["message"]):
        return [
            "refused field in a type that has no fields"
        ]  # in any kind, and whatever else is wrong
    if puts_field_into_status(step) and all(
        "/managedFields" in one.path for one in result.differences
    ):
        return ["managers after a status of the wrong type"]  # whichever fields they own
    wanted, found = causes_of(expected), causes_of(answer.body)
    if (
        step["status"] < 300
        and found
        and all(
            cause.get("message", "").endswith('must be of type string: "array"')
            for causes in found.values()
            for cause in causes
        )
    ):
        return ["refused list in place of a string"]  # whichever field and format it is
    if step["status"] != 500 and (of_causes := cause_symptoms(step, wanted, found)):
        statuses = f"status {step['status']}/{answer.status} " * (step["status"] != answer.status)
        return [statuses + each for each in of_causes]
    if step["status"] != answer.status:
        error = next((body for body in (expected, answer.body) if is_error(body)), {})
        return [
            f"status {step['status']}/{answer.status} "
            + general(error.get("message", step["method"]))
        ]
    if sum(map(len, wanted.values())) != sum(map(len, found.values())):
        return ["repeated cause"]
    if any("/details/causes/" in one.path for one in result.differences):
        return ["order of causes"]
    if step.get("stream") and step["status"] == 200 and len(expected) != len(answer.body):
        return [events_symptom(step, expected, answer.body)]
    # The items of lists that have different lengths are not related.
    lists = tuple(one.path + "/" for one in result.differences if one.path)
    return list(
        dict.fromkeys(
            value_symptom(one, expected, answer.body)
            for one in result.differences
            if not one.path.startswith(lists)
        )
    )[:SYMPTOMS_MAX]


def owned_fields(fields, path=""):
    """The ends of the paths in the fieldsV1 of an entry of managedFields."""
    return {
        end
        for name, inner in fields.items()
        for end in owned_fields(inner, f"{path}.{name[2:]}" if name.startswith("f:") else path)
    } or {short(path)}


def managers_symptom(expected, actual):
    """Describes the entries of managedFields that only one of the servers has. A missing entry
    also names its fields, so that a known one does not hide all others."""

    def key(entry):
        return entry.get("manager"), entry.get("operation"), entry.get("subresource", "object")

    def described(entry, how):
        if entry in wanted and entry in found:
            return f"repeated {entry[1]} entry of {entry[2]}"
        fields = [owned_fields(one.get("fieldsV1", {})) for one in expected if key(one) == entry]
        return f"{how} {entry[1]} entry of {entry[2]}" + "".join(
            f" for {min(one)}" for one in fields[:1]
        )

    wanted, found = (collections.Counter(map(key, entries)) for entries in (expected, actual))
    return ", ".join(
        sorted(
            {
                described(entry, how)
                for how, entries in (("missing", wanted - found), ("extra", found - wanted))
                for entry in entries
            }
        )
    )


def value_symptom(difference, expected, actual):
    sides = difference.expected, difference.actual
    if difference.path == "headers/warning":
        one, other = (set() if side == ABSENT else set(side) for side in sides)
        text = min(one ^ other, default="").removeprefix('299 - "').replace('\\"', '"')
        text = re.sub(r'[^\s"]*spec\.[^\s"]+', lambda path: short(path[0]), text)
        return "warning " + general(text)
    if is_error(expected):
        return f"other {short(difference.path)} of {general(expected.get('message'))}"
    if difference.path.endswith("/managedFields"):
        return managers_symptom(
            *(
                [] if side == ABSENT else find(body, difference.path)
                for side, body in zip(sides, (expected, actual))
            )
        )
    how = "extra" if sides[0] == ABSENT else "missing" if sides[1] == ABSENT else "other"
    if "/k8s/" in difference.path:
        return f"{how} protobuf field {'.'.join(difference.path.split('/')[-3:])}"
    if difference.path == "/metadata/generation":  # each kind has its own rule
        return f"{how} generation of {expected.get('kind')}"
    return f"{how} value {short(difference.path)}"


def known_symptoms(node, scenarios, known):
    """The symptoms that the node shows in the steps whose names are `known`."""
    found = set()
    for scenario in scenarios:
        if known.intersection(scenario.step_names()):
            for step, result in zip(scenario.steps, list(play(node, scenario, known))):
                found.update(symptoms(step, result) if result.name in known else [])
    return found


class Judge:
    def __init__(self, reference, node):
        self.reference, self.node = reference, node
        self.steps = self.equal_steps = 0

    def findings(self, scenario):
        """Sends the scenario to both servers. If a write or the object of a sequence differs, the
        later steps do not count. Neither does the use of a captured answer that differs."""
        recorded = record(self.reference, scenario)
        found, spoiled = [], set()
        for index, result in enumerate(list(play(self.node, recorded, set()))):
            step = recorded.steps[index]
            if spoiled and spoiled & used_variables(step):
                if is_probe(step):
                    continue
                break
            own = symptoms(step, result)
            self.steps += 1
            self.equal_steps += not own
            found += [Finding(symptom, recorded, index, result.differences) for symptom in own]
            spoiled -= step.get("capture", {}).keys()
            if result.differences:
                spoiled |= step.get("capture", {}).keys()
                both_refused = result.answer and min(step["status"], result.answer.status) >= 400
                shows_state = step["name"].startswith("read") and "#" in step["name"]
                if (shows_state or not is_probe(step)) and not both_refused:
                    break
        return found

    def repeated(self, finding, steps):
        """The finding with the same symptom in a scenario with these steps, or None."""
        again = self.findings(dataclasses.replace(finding.scenario, steps=steps))
        same = next(
            (
                one
                for one in again
                if (one.symptom, one.is_wording) == (finding.symptom, finding.is_wording)
            ),
            None,
        )
        return same and without_needless_steps(same)

    def shrunk(self, finding, attempts):
        """A finding with the same symptom, and with fewer steps and fields. None if the servers
        do not differ in this way a second time: then one of them has decided by chance."""
        # This search does not share schema/base/shrink.hpp. It shrinks trees of JSON, not a list,
        # and each attempt records the scenario anew, which changes the next candidates.
        deadline = time.monotonic() + SHRINK_TIME_MAX_S
        finding = self.repeated(finding, requests_of(without_needless_steps(finding)))
        tried = 0  # smaller scenarios that have failed, and need not be tried again
        while finding and attempts > 0 and "#" in finding.step["name"]:
            steps = next(itertools.islice(smaller_steps(finding), tried, None), None)
            if steps is None or time.monotonic() >= deadline:
                break
            smaller = self.repeated(finding, steps)
            finding, tried, attempts = smaller or finding, tried + (not smaller), attempts - 1
        return finding


def used_variables(step):
    return {*VARIABLE.findall(json.dumps(request_of(step))), step.get("body_from", {}).get("var")}


def without_needless_steps(finding):
    """Steps that change nothing, and those after the difference, cannot be its cause."""
    kept, needed = [], set()
    for index, step in reversed(list(enumerate(finding.scenario.steps))):
        captured = step.get("capture", {}).keys()
        changes = not is_probe(step) and step["status"] < 400
        is_cause = index < finding.index and (changes or needed & captured)
        if is_cause or index == finding.index or step.get("mode") == SETUP:
            kept.insert(0, index)
            needed = needed - captured | used_variables(step)
    scenario = dataclasses.replace(
        finding.scenario, steps=[finding.scenario.steps[index] for index in kept]
    )
    return dataclasses.replace(finding, scenario=scenario, index=kept.index(finding.index))


def requests_of(finding):
    return [
        {
            name: value
            for name, value in request_of(step).items()
            if (name, value) != ("mode", "reason")
        }
        for step in finding.scenario.steps
    ]


def smaller_steps(finding):
    """Yields the requests of the scenario without one step, then without one field of a body.
    A step stays as it is if the next one waits for its effect."""
    steps = requests_of(finding)
    awaited = {index - 1 for index, step in enumerate(steps) if "poll" in step}
    own = [
        index
        for index, step in enumerate(steps)
        if step.get("mode") != SETUP and index not in awaited
    ]
    for index in reversed(own[:-1]):
        if "capture" not in steps[index]:
            yield steps[:index] + steps[index + 1 :]
    for index in reversed(own):
        for body in values.smaller(steps[index].get("body")):
            if identity(body) == identity(steps[index]["body"]):
                yield [*steps[:index], {**steps[index], "body": body}, *steps[index + 1 :]]


def identity(body):
    if not isinstance(body, dict):
        return None
    return body.get("apiVersion"), body.get("kind"), (body.get("metadata") or {}).get("name")


def without_answer(step):
    """Of a step that only prepares the one that differs, the status is enough."""
    mode = SETUP if step.get("mode") == SETUP else "status"
    return {**request_of(step), "mode": mode, "status": step["status"]}


def save(finding, folder):
    """Writes the scenario below `folder`, and returns the name of the step that differs. The probes
    of a resource share a file."""
    scenario, steps = finding.scenario, list(map(without_answer, finding.scenario.steps))
    steps[finding.index] = step = {
        **finding.step,
        "name": f"{finding.step['name']} [{finding.tag}]",
    }
    setup = [one["name"] for one in steps if one is not step]
    is_shared = is_probe(step) and all(one is step or one.get("mode") == SETUP for one in steps)
    name = f"{scenario.name}-{finding.tag}"
    if is_shared and "#" not in step["name"]:
        name = scenario.name
        if (folder / f"{name}.jsonl").exists():
            saved = Scenario.read(folder / f"{name}.jsonl").steps
            probes = [one for one in saved if one["name"] not in (*setup, step["name"])]
            steps[finding.index : finding.index] = probes
    dataclasses.replace(scenario, name=name, steps=steps).write(folder / f"{name}.jsonl")
    return f"{name}: {step['name']}"


def summary(finding, saved_as):
    """A finding as JSON."""
    step = finding.step
    return {
        "symptom": finding.symptom,
        "step": saved_as,
        "request": f"{step['method']} {step['path']} {json.dumps(step.get('body', ''))}",
        "differences": [
            {"path": one.path, "kube-apiserver": one.expected, "shoal": one.actual}
            for one in finding.differences[:8]
        ],
    }
