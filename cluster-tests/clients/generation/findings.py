"""Compares the two servers, groups their differences, and shrinks and saves a scenario for each."""
import dataclasses
import hashlib
import json
import re

from generation import values
from recording.comparison import ABSENT, is_error, recorded_body
from recording.play import play
from recording.record import record, request_of
from recording.scenario import Scenario

SETUP = "setup"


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
    return re.sub(r'"(\\.|[^"\\])*"|\$\{\w+\}|-?\d+', "*", str(text))[:80]


def causes_of(body):
    causes = (body.get("details") or {}).get("causes", []) if is_error(body) else []
    return {f"{short(cause.get('field', ''))} {cause.get('reason')}" for cause in causes}


def symptoms(step, result):
    """Describes how an answer differs, without the names and values of the example."""
    expected, answer = recorded_body(step), result.answer
    if not result.differences:
        return []
    if answer is None:
        return [f"no answer to {result.request}"]
    if step["status"] == 500 and answer.status == 400:
        return []  # see docs/compatibility.md
    wanted, found = causes_of(expected), causes_of(answer.body)
    if wanted != found:
        return ([f"missing cause {cause}" for cause in sorted(wanted - found)]
                + [f"extra cause {cause}" for cause in sorted(found - wanted)])
    if step["status"] != answer.status or is_error(expected):
        error = next((body for body in (expected, answer.body) if is_error(body)), {})
        subject = ", ".join(sorted(wanted)) or general(error.get("message", result.request))
        return [f"error {step['status']}/{answer.status} {subject}"]
    return list(dict.fromkeys(map(value_symptom, result.differences[:3])))


def value_symptom(difference):
    sides = difference.expected, difference.actual
    if difference.path == "headers/warning":
        one, other = (set() if side == ABSENT else set(side) for side in sides)
        return "warning " + general(min(one ^ other, default="").removeprefix('299 - "')[-70:])
    how = "extra" if sides[0] == ABSENT else "missing" if sides[1] == ABSENT else "other"
    return f"{how} value {short(difference.path)}"


class Judge:
    def __init__(self, reference, node):
        self.reference, self.node = reference, node
        self.steps = self.equal_steps = 0

    def findings(self, scenario):
        """Sends the scenario to both servers. After a write that differs, their states differ, so
        the later steps do not count."""
        recorded = record(self.reference, scenario)
        found = []
        for index, result in enumerate(list(play(self.node, recorded, set()))):
            step = recorded.steps[index]
            own = symptoms(step, result)
            self.steps += 1
            self.equal_steps += not own
            found += [Finding(symptom, recorded, index, result.differences) for symptom in own]
            both_refused = result.answer and min(step["status"], result.answer.status) >= 400
            if result.differences and not is_probe(step) and not both_refused:
                break
        return found

    def shrunk(self, finding, attempts):
        """A finding with the same symptom, and with fewer steps and fields."""
        finding = without_needless_steps(finding)
        while attempts > 0:
            for steps in smaller_steps(finding):
                attempts -= 1
                again = self.findings(dataclasses.replace(finding.scenario, steps=steps))
                same = [one for one in again if one.symptom == finding.symptom]
                if same:
                    finding = without_needless_steps(same[0])
                if same or attempts == 0:
                    break
            else:
                break
        return finding


def without_needless_steps(finding):
    """Steps that change nothing, and those after the difference, cannot be its cause."""
    def is_needed(index, step):
        is_cause = index < finding.index and (not is_probe(step) or "capture" in step)
        return is_cause or index == finding.index or step.get("mode") == SETUP
    kept = [index for index, step in enumerate(finding.scenario.steps) if is_needed(index, step)]
    scenario = dataclasses.replace(finding.scenario,
                                   steps=[finding.scenario.steps[index] for index in kept])
    return dataclasses.replace(finding, scenario=scenario, index=kept.index(finding.index))


def smaller_steps(finding):
    """Yields the requests of the scenario without one step, then without one field of a body."""
    steps = [request_of(step) for step in finding.scenario.steps]
    for step in steps:
        if step.get("mode") == "reason":
            del step["mode"]
    own = [index for index, step in enumerate(steps) if step.get("mode") != SETUP]
    for index in reversed(own[:-1]):
        yield steps[:index] + steps[index + 1:]
    for index in reversed(own):
        for body in values.smaller(steps[index].get("body")):
            if identity(body) == identity(steps[index]["body"]):
                yield [*steps[:index], {**steps[index], "body": body}, *steps[index + 1:]]


def identity(body):
    if not isinstance(body, dict):
        return None
    return body.get("apiVersion"), body.get("kind"), (body.get("metadata") or {}).get("name")


def save(finding, folder):
    """Writes the scenario below `folder`, and returns the name of the step that differs. The probes
    of a resource share a file."""
    scenario, steps = finding.scenario, list(finding.scenario.steps)
    steps[finding.index] = step = {**finding.step, "name": f"{finding.step['name']} [{finding.tag}]"}
    setup = [one["name"] for one in steps if one is not step]
    is_shared = is_probe(step) and all(one is step or one.get("mode") == SETUP for one in steps)
    name = f"{scenario.name}-{finding.tag}"
    if is_shared and "#" not in step["name"]:
        name = scenario.name
        if (folder / f"{name}.jsonl").exists():
            saved = Scenario.read(folder / f"{name}.jsonl").steps
            probes = [one for one in saved if one["name"] not in (*setup, step["name"])]
            steps[finding.index:finding.index] = probes
    dataclasses.replace(scenario, name=name, steps=steps).write(folder / f"{name}.jsonl")
    return f"{name}: {step['name']}"


def summary(finding, saved_as):
    """A finding as JSON."""
    step = finding.step
    return {"symptom": finding.symptom, "step": saved_as,
            "request": f"{step['method']} {step['path']} {json.dumps(step.get('body', ''))}",
            "differences": [{"path": one.path, "kube-apiserver": one.expected, "shoal": one.actual}
                            for one in finding.differences[:8]]}
