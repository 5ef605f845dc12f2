#!/usr/bin/env python3
"""Runs a story: commands of real clients against a node that does not lead, and what they print.

    client_story.py up | down             the cluster all stories share
    client_story.py own RUNTIME STORY...  in a cluster of its own, for stories that change nodes
    client_story.py run STORY             REWRITE=1 writes what was printed into the story instead
    client_story.py kill-leaders STORY... in a cluster of its own, whose leader is killed
                                          again and again
    client_story.py worker STORY...         in a cluster of its own, through a worker

A story is text: blocks of "$ command" (continued by lines that begin with "> "), then "----", then
what it prints on both streams, then an empty line. "$~ command" is asked again until it fits, for a
while. A last line "exit N" states an exit code other than 0. <AGE>, <ANY>, <UID>, <TIME>, <IP>,
<HASH> stand for what differs from run to run. Runs of spaces count as one, as the width of a column
may differ too.
"""

import json
import os
import pathlib
import re
import secrets
import signal
import subprocess
import sys
import tempfile
import threading
import time
from dataclasses import dataclass, field

from harness.local_cluster import LocalCluster
from harness.programs import ROOT
from harness.waiting import until

HERE = pathlib.Path(__file__).resolve().parent
SHOAL = os.environ.get("SHOAL", str(ROOT / "tools/shoal"))
TOOLS = ("kubectl", "helm")  # scripts in tools/ that fetch the program
# Keeps the name of this run's cluster between `up`, `run` and `down`, because other clusters may
# exist.
CLUSTER_FILE = pathlib.Path(os.environ.get("CLUSTER_FILE", "/tmp/shoal-clients.name"))
PROGRAMS = os.environ.get(
    "PROGRAMS", ""
)  # a folder with clients that were built, such as client_go
AGAIN_FOR_S = 60
AGAIN_PAUSE_S = 0.2
COMMAND_TIMEOUT_S = 200
KILL_PAUSE_S = 1.5  # between two kills, so that the killed process starts again and work goes on
MASKS = {
    "UID": r"[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}",
    "TIME": r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z",
    "IP": r"\d{1,3}(?:\.\d{1,3}){3}",
    "AGE": r"(?:\d+[ydhms])+",
    "HASH": r"[a-z0-9]+",
    "ANY": r".*",
}
REWRITTEN = ("UID", "TIME", "IP")  # masks that can be recognized from the text alone
# client-go logs this when a program ends a watch in the moment in which an event arrives.
CANCELLED_WATCH = re.compile(r"I\d{4} .* reflector\.go.*watch ended with error.*context canceled")


@dataclass
class Step:
    command: str
    patient: bool
    expected: list = field(default_factory=list)
    before: list = field(default_factory=list)  # comments and empty lines


def parse(text):
    steps, before, lines = [], [], text.splitlines()
    while lines:
        line = lines.pop(0)
        if not line.startswith(("$ ", "$~ ")):
            before.append(line)
            continue
        step = Step(line.split(" ", 1)[1], line.startswith("$~"), [], before)
        before = []
        while lines and lines[0].startswith("> "):
            step.command += "\n" + lines.pop(0)[2:]
        if not lines or lines.pop(0) != "----":
            raise SystemExit(f"no ---- after: {step.command}")
        while lines and lines[0] != "":
            step.expected.append(lines.pop(0))
        steps.append(step)
    return steps


def plain(line):
    return re.sub(r"\s+", " ", line).rstrip()


def fits(expected, printed):
    if len(expected) != len(printed):
        return False
    for want, got in zip(expected, printed):
        pieces = re.split(r"<([A-Z]+)>", plain(want))
        pattern = "".join(
            MASKS.get(piece, re.escape(f"<{piece}>")) if i % 2 else re.escape(piece)
            for i, piece in enumerate(pieces)
        )
        if not re.fullmatch(pattern, plain(got)):
            return False
    return True


def printed_lines(output):
    """Returns the lines to compare. An empty line would end a block, so it is replaced by a dot."""
    lines = output.rstrip("\n").splitlines()
    if (
        "error: timed out waiting" in output
    ):  # kubectl may also log that its own deadline has ended the watch
        lines = [line for line in lines if "reflector.go" not in line]
    return [line or "." for line in lines if not CANCELLED_WATCH.match(line)]


def run(command, environment, folder):
    process = subprocess.Popen(
        ["bash", "-c", command],
        cwd=folder,
        env=environment,
        text=True,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    )
    try:
        output, _ = process.communicate(timeout=COMMAND_TIMEOUT_S)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)  # the processes that the command has started, too
        output = process.communicate()[0] + f"no end within {COMMAND_TIMEOUT_S} s"
    return printed_lines(output) + ([f"exit {process.returncode}"] if process.returncode else [])


def run_step(step, environment, folder):
    deadline = time.monotonic() + (AGAIN_FOR_S if step.patient else 0)
    while True:
        printed = run(step.command, environment, folder)
        if fits(step.expected, printed) or time.monotonic() >= deadline:
            return printed
        time.sleep(AGAIN_PAUSE_S)


def rewritten(line):
    for name in REWRITTEN:
        line = re.sub(MASKS[name], f"<{name}>", line)
    return line


def render(steps):
    text = []
    for step in steps:
        text += step.before
        first, *more = step.command.splitlines()
        text += [("$~ " if step.patient else "$ ") + first, *("> " + line for line in more), "----"]
        text += step.expected
    return "\n".join(text) + "\n"


def cluster_named(name, runtime="process", options=()):
    """The cluster is not private, because several processes share one."""
    return LocalCluster(SHOAL, name, 3, runtime, options=options, private=False)


def random_name(prefix):
    return f"{prefix}-{secrets.token_hex(3)}"


def node_for_clients(cluster):
    """Waits for a leader and for another node that is ready, and returns that node. It is a worker
    if one exists."""

    def find():
        nodes = list(cluster.status().values())
        workers = [node for node in nodes if node["role"] == "Worker"]
        ready = [
            node for node in workers or nodes if not node["leader"] and cluster.serves(node["name"])
        ]
        return any(node["leader"] for node in nodes) and ready

    return until(f"{cluster.name} has a leader and another ready node", find, every_s=0.1)[0]


class LeaderKills(threading.Thread):
    """Kills the process of the leader repeatedly, but never the node that a client talks to."""

    def __init__(self, cluster):
        super().__init__(daemon=True)
        self.cluster = cluster
        self.count = 0
        self.ended = threading.Event()
        self.lock = threading.Lock()
        self.spared = ""

    def choose_node(self):
        """Returns the node that the next command talks to. It does not lead, and it is not
        killed."""
        with self.lock:
            node = node_for_clients(self.cluster)
            self.spared = node["name"]
            return node

    def run(self):
        while not self.ended.wait(KILL_PAUSE_S):
            with self.lock:
                nodes = self.cluster.status().values()
                leader = next((node["name"] for node in nodes if node["leader"]), self.spared)
                if leader != self.spared and all(node["state"] == "running" for node in nodes):
                    self.count += self.cluster.attempt("kill", "--process", leader).returncode == 0

    def end(self):
        self.ended.set()
        self.join()


class Session:
    """The environment of a story: its programs, and its own kubeconfig for one node."""

    def __init__(self, cluster, folder, story):
        self.folder = folder
        self.cluster = cluster
        self.kubeconfig = folder / "kubeconfig"
        (folder / "bin").mkdir()
        for tool in TOOLS:
            (folder / "bin" / tool).write_text(f'#!/bin/sh\nexec "{ROOT}/tools/{tool}" "$@"\n')
            (folder / "bin" / tool).chmod(0o755)
        (folder / "bin/shoal").write_text(f'#!/bin/sh\nexec "{os.path.abspath(SHOAL)}" "$@"\n')
        (folder / "bin/shoal").chmod(0o755)
        space = f"story-{story.stem.replace('_', '-')}"
        self.environment = dict(
            os.environ,
            KUBECONFIG=str(self.kubeconfig),
            HOME=str(folder),
            NAMESPACE=space,
            PATH=f"{folder / 'bin'}:{PROGRAMS}:{HERE}:{os.environ['PATH']}",
            CHARTS=str(HERE / "charts"),
            SHOAL_NO_BUILD="1",
            LC_ALL="C",
        )
        self.must_run(
            f"kubectl --kubeconfig {cluster.kubeconfig} config view --raw -o json > kubeconfig"
        )
        self.talk_to(node_for_clients(cluster))
        self.must_run(
            f"kubectl delete namespace {space} --ignore-not-found && "
            f"kubectl create namespace {space}"
        )
        for path in (
            "serviceaccounts/default",
            "configmaps/kube-root-ca.crt",
        ):  # controllers create them
            until(
                f"{space} has {path}", lambda: cluster.api.get(f"/api/v1/namespaces/{space}/{path}")
            )

    def talk_to(self, node):
        config = json.loads(self.kubeconfig.read_text())
        config["current-context"] = f"{self.cluster.name}-{node['name']}"
        for context in config["contexts"]:
            context["context"]["namespace"] = self.environment["NAMESPACE"]
        self.kubeconfig.write_text(json.dumps(config))
        self.environment["SERVER"] = node["api"]

    def must_run(self, command):
        printed = run(command, self.environment, self.folder)
        if printed and printed[-1].startswith("exit "):
            raise SystemExit(f"{command}:\n" + "\n".join(printed))


def tell(story, cluster, kills=None):
    steps = parse(story.read_text())
    with tempfile.TemporaryDirectory() as folder:
        session = Session(cluster, pathlib.Path(folder), story)
        for step in steps:
            if kills:
                session.talk_to(kills.choose_node())
            printed = run_step(step, session.environment, folder)
            if fits(step.expected, printed):
                continue
            if os.environ.get("REWRITE"):
                step.expected = [rewritten(line) for line in printed]
                continue
            print(
                f"{story.name}: $ {step.command}\n--- expected\n"
                + "\n".join(step.expected)
                + "\n--- printed\n"
                + "\n".join(printed)
            )
            return 1
    if os.environ.get("REWRITE"):
        story.write_text(render(steps))
    return 0


def tell_in_own_cluster(runtime, stories):
    subprocess.check_call(
        [ROOT / "tools/kubectl", "--help"], stdout=subprocess.DEVNULL
    )  # fetches it
    with cluster_named(random_name("own"), runtime) as cluster:
        return max(tell(pathlib.Path(story), cluster) for story in stories)


def tell_while_leaders_die(stories):
    """Runs the stories while the leader is killed repeatedly. Clients must notice nothing but a
    delay."""
    with cluster_named(random_name("kills")) as cluster:
        kills = LeaderKills(cluster)
        kills.start()
        failed = sum(tell(story, cluster, kills) for story in stories)
        kills.end()
    print(f"{len(stories)} stories, {failed} failed; the leader was killed {kills.count} times")
    return 1 if failed or kills.count == 0 else 0


def tell_through_worker(stories):
    with cluster_named(random_name("worker"), options=["--workers", 1]) as cluster:
        until("n3 is a worker", lambda: cluster.status()["n3"]["role"] == "Worker", every_s=0.1)
        failed = sum(tell(story, cluster) for story in stories)
    print(f"{len(stories)} stories through a worker, {failed} failed")
    return 1 if failed else 0


def start_cluster():
    if subprocess.call([ROOT / "tools/kubectl", "--help"], stdout=subprocess.DEVNULL) != 0:
        print("The stories need kubectl, and tools/kubectl could not fetch it.")
        return 1
    if CLUSTER_FILE.exists():  # left by an interrupted run
        stop_cluster()
    CLUSTER_FILE.write_text(random_name("clients"))
    shared_cluster().up()
    return 0


def shared_cluster():
    return cluster_named(CLUSTER_FILE.read_text().strip())


def stop_cluster():
    cluster = shared_cluster()
    CLUSTER_FILE.unlink()
    try:
        cluster.attach()  # so that down() finds the logs
    except (OSError, ValueError):
        print("The cluster has not started completely, so its logs are not checked.")
    cluster.down()
    return 0


def main(words):
    if words[:1] == ["up"]:
        return start_cluster()
    if words[:1] == ["own"] and len(words) > 2:
        return tell_in_own_cluster(words[1], words[2:])
    if words[:1] == ["down"]:
        return stop_cluster()
    if words[:1] == ["run"] and len(words) == 2:
        return tell(pathlib.Path(words[1]), shared_cluster().attach())
    if words[:1] == ["kill-leaders"] and len(words) > 1:
        return tell_while_leaders_die([pathlib.Path(word) for word in words[1:]])
    if words[:1] == ["worker"] and len(words) > 1:
        return tell_through_worker([pathlib.Path(word) for word in words[1:]])
    print(__doc__)
    return 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
