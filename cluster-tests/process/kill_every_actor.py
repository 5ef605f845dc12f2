"""Kills every actor once while a client writes. Then kills shoald itself, whose pods must keep
running.

kill_every_actor.py SHOAL-BINARY
"""

import os
import re
import sys
import threading
import time
import unittest

from harness import api
from harness.local_cluster import LocalCluster
from harness.processes import pids_of
from harness.waiting import PATIENCE_S, until

SHOAL = ""
MAPS = "/api/v1/namespaces/default/configmaps"
PODS = "/api/v1/namespaces/default/pods"
OBJECT_ACTOR = re.compile(r"[^/]+/controllers/[^/]+/(?!shard-)")
DEPLOYMENT = "/apis/apps/v1/namespaces/default/deployments/kept"
RAFT = "/apis/shoal.dev/v1alpha1/raftstatuses"
ACTORS = "/apis/shoal.dev/v1alpha1/actors"
REPLACED_S = 4  # longer than the delay before the pods of a dead node are replaced
POLL_QUICKLY_EVERY_S = 0.002
WRITE_EVERY_S = 0.005
RETRY_EVERY_S = 0.01
PASSING = {409, 429, 500, 503, 504}  # statuses after which a client retries
TALKER = "import itertools, time\nfor i in itertools.count(): print('line', i); time.sleep(0.002)"


def pod(name, node, *command, restart="Always"):
    container = {"name": "main", "image": "none", "command": list(command)}
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name},
        "spec": {
            "nodeName": node,
            "restartPolicy": restart,
            "terminationGracePeriodSeconds": 1,
            "containers": [container],
        },
    }


def deployment(replicas, *command):
    labels = {"app": "kept"}
    probe = {
        "exec": {"command": ["true"]},
        "periodSeconds": 2,
        "timeoutSeconds": 60,
        "failureThreshold": 1,
    }
    container = {
        "name": "main",
        "image": "none",
        "command": list(command),
        "readinessProbe": probe,
        "livenessProbe": probe,
    }
    template = {
        "metadata": {"labels": labels},
        "spec": {"terminationGracePeriodSeconds": 1, "containers": [container]},
    }
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "kept"},
        "spec": {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template},
    }


class Writer(threading.Thread):
    """Creates ConfigMaps one after another. Each attempt has a unique label and the server
    generates the name, so an attempt that takes effect twice leaves two objects."""

    def __init__(self, client):
        super().__init__(daemon=True)
        self.client, self.stopped, self.error = client, threading.Event(), None
        self.acknowledged, self.attempts = {}, 0
        self.pause_max_s, self.last = 0.0, time.monotonic()

    def run(self):
        try:
            while not self.stopped.wait(WRITE_EVERY_S):
                self.write()
        except Exception as error:  # the test thread raises it
            self.error = error

    def write(self):
        while True:
            self.attempts += 1
            attempt = f"a{self.attempts}"
            body = {"metadata": {"generateName": "w-", "labels": {"attempt": attempt}}}
            try:
                made = self.client.call("POST", MAPS, body)
            except api.Unsure:
                pass
            except api.Refused as error:
                if error.status not in PASSING:
                    raise
            else:
                self.acknowledged[attempt] = made["metadata"]["uid"]
                break
            if self.stopped.wait(RETRY_EVERY_S):
                return
        now = time.monotonic()
        self.pause_max_s = max(self.pause_max_s, now - self.last)
        self.last = now

    def stop(self):
        self.stopped.set()
        self.join(PATIENCE_S)


class KillEveryActor(unittest.TestCase):
    def setUp(self):
        self.cluster = LocalCluster(SHOAL, "kills", 3, "process").up()
        self.addCleanup(self.cluster.down)
        self.nodes = self.cluster.nodes
        # Kill the actors of the leader, because the loss of its Raft actor disturbs the cluster
        # most.
        self.victim = self.cluster.leader()["name"]
        self.asked, self.other = [name for name in sorted(self.nodes) if name != self.victim]
        self.api = self.client(self.asked)

    def client(self, node, timeout_s=api.AUTOMATIC):
        client = self.cluster.client(node, timeout_s)
        self.addCleanup(client.close)
        return client

    def status_of(self, name):
        return self.api.get(f"{PODS}/{name}").get("status", {})

    def runs(self, name):
        """Returns whether the pod runs and all its containers are ready."""
        status = self.status_of(name)
        containers = status.get("containerStatuses", [])
        return bool(containers) and all(one["ready"] for one in containers)

    def make_deployment(self, replicas):
        word = f"{self.cluster.name}-kept"
        body = deployment(replicas, "sh", "-c", "while :; do sleep 1; done", word)
        self.api.call("POST", DEPLOYMENT.rsplit("/", 1)[0], body)
        until("all pods ready", lambda: self.ready_replicas() == replicas)
        return word

    def ready_replicas(self):
        return self.api.get(DEPLOYMENT).get("status", {}).get("readyReplicas", 0)

    def pods(self):
        """Returns the uid, the node and the restart counts of each pod. None of them may change."""
        found = {}
        for one in self.api.get(PODS)["items"]:
            starts = [c["restartCount"] for c in one["status"].get("containerStatuses", [])]
            ready = [c for c in one["status"]["conditions"] if c["type"] == "Ready"]
            meta = one["metadata"]
            found[meta["name"]] = (meta["uid"], one["spec"]["nodeName"], starts, ready)
        return found

    def actors(self):
        return {actor["status"]["path"]: actor["status"] for actor in self.api.get(ACTORS)["items"]}

    def kill_actor(self, path):
        """Kills an actor and waits until it runs again. Returns the elapsed seconds."""
        before = until("seen", lambda: self.actors().get(path))
        killed_at = time.monotonic()
        self.cluster.shoal("kill", path)

        def back():
            now = self.actors().get(path)
            if now is None or now["state"] != "running":
                return False
            newer = now["restarts"] > before["restarts"] or now["generation"] > before["generation"]
            return newer or now["ageSeconds"] < time.monotonic() - killed_at

        until(f"{path} is back, was {before}", back)
        return time.monotonic() - killed_at

    def victims(self):
        """Returns the actors to kill: all actors of the victim except its root, and the controllers
        of all nodes.

        The actor of a single object stops when it is idle, so only those of this test's Deployment
        are included."""
        name = DEPLOYMENT.rsplit("/", 1)[1]
        return [
            path
            for path in sorted(self.actors())
            if (path.startswith(self.victim + "/") or "/controllers" in path)
            and (name in path or not OBJECT_ACTOR.match(path))
        ]

    def check_writes(self, writer):
        if writer.error is not None:
            raise writer.error
        found = {}
        for one in self.client(self.other).get(MAPS + "?labelSelector=attempt")["items"]:
            attempt = one["metadata"]["labels"]["attempt"]
            found.setdefault(attempt, []).append(one["metadata"]["uid"])
        twice = {attempt: uids for attempt, uids in found.items() if len(uids) > 1}
        self.assertEqual({}, twice, "attempts that were carried out more than once")
        lost = [
            attempt for attempt, uid in writer.acknowledged.items() if found.get(attempt) != [uid]
        ]
        self.assertEqual([], lost, "acknowledged writes that are not there")

    def test_every_actor_restarts_and_no_write_is_lost_or_duplicated(self):
        word = self.make_deployment(6)
        pods, pids = self.pods(), pids_of(word)
        self.assertEqual(6, len(pods))
        writer = Writer(self.client(self.asked, 5))
        writer.start()
        victims = self.victims()
        services = [
            "api/listener",
            f"links/{self.asked}",
            "peer-listener",
            "webhooks",
            "proxy",
            "disk/log",
            "disk/apply",
            "log",
            "guard-watch",
            "epoch-check",
        ]
        self.assertLessEqual({f"{self.victim}/{service}" for service in services}, set(victims))
        times = {path: self.kill_actor(path) for path in victims}
        until("a write after the last kill", lambda: writer.last > time.monotonic() - 1)
        writer.stop()
        self.assertLessEqual(
            {"runtime", "prober", "main", "readiness", "liveness"},
            {path.rsplit("/", 1)[1] for path in times},
        )
        slowest = max(times, key=times.get)
        print(
            f"{len(times)} actors killed, the slowest back after {times[slowest] * 1000:.0f} ms: "
            f"{slowest}; {len(writer.acknowledged)} writes acknowledged in {writer.attempts} "
            "attempts, "
            f"longest pause {writer.pause_max_s * 1000:.0f} ms",
            file=sys.stderr,
        )
        self.check_writes(writer)
        time.sleep(REPLACED_S)  # a node that counted as dead for a while would lose its pods
        self.assertEqual(pods, self.pods())
        self.assertEqual(pids, pids_of(word))
        # Check that all actors still work: one more pod passes through controllers, scheduler and
        # agents.
        more = {"spec": {"replicas": 7}}
        self.api.call("PATCH", DEPLOYMENT, more, "application/merge-patch+json")
        until("a seventh pod", lambda: self.ready_replicas() == 7)

    def test_shoald_restarts_without_disturbing_its_pods(self):
        node, quitter, talker = (
            self.victim,
            f"{self.cluster.name}-quitter",
            f"{self.cluster.name}-talker",
        )
        script = "trap 'exit 7' USR1; while :; do sleep 0.01; done"
        quits = pod("quitter", node, "sh", "-c", script, quitter, restart="Never")
        self.api.call("POST", PODS, quits)
        self.api.call("POST", PODS, pod("talker", node, "python3", "-uc", TALKER, talker))
        until("both run", lambda: self.runs("quitter") and self.runs("talker"))
        pids = pids_of(talker)
        outage_s = self.kill_process(node, lambda: self.tell_to_quit(quitter))
        print(
            f"shoald of {node} killed: its API away for {outage_s * 1000:.0f} ms", file=sys.stderr
        )
        until("its end is reported", lambda: self.status_of("quitter").get("phase") == "Failed")
        state = self.status_of("quitter")["containerStatuses"][0]
        ended = state["state"]["terminated"]
        self.assertEqual((7, 0), (ended["exitCode"], state["restartCount"]), ended)
        until("the other is as before", lambda: self.runs("talker"))
        self.assertEqual(0, self.status_of("talker")["containerStatuses"][0]["restartCount"])
        self.assertEqual(pids, pids_of(talker))

        def log():
            return self.api.get(f"{PODS}/talker/log").splitlines()

        written = len(until("its log", log))
        lines = until("lines from after the restart", log, lambda seen: len(seen) > written + 100)
        self.assertEqual([f"line {i}" for i in range(len(lines))], lines)

    def test_links_and_listeners_restart_without_an_election_or_a_verdict(self):
        def ready():
            return [
                (one["status"], one["lastTransitionTime"])
                for node in self.api.get("/api/v1/nodes")["items"]
                for one in node["status"].get("conditions", [])
                if one["type"] == "Ready"
            ]

        def terms():
            return [one["status"]["term"] for one in self.api.get(RAFT)["items"]]

        until("all nodes are ready", lambda: [status for status, _ in ready()] == ["True"] * 3)
        before = terms(), ready()
        for node, peer in (
            (self.victim, self.asked),
            (self.asked, self.victim),
            (self.other, self.victim),
        ):
            client = self.client(node)
            for service in (f"links/{peer}", "peer-listener", "api/listener"):
                self.kill_actor(f"{node}/{service}")
                until(
                    f"{node} serves a write",
                    lambda: client.call("POST", MAPS, {"metadata": {"generateName": "a-"}}),
                )
        self.assertEqual(before, (terms(), ready()))

    def tell_to_quit(self, word):
        for pid in pids_of(word):
            with open(f"/proc/{pid}/comm") as file:
                if file.read().strip() == "sh":
                    os.kill(pid, 10)

    def shoald_of(self, node):
        """Returns the process ID of the node's shoald, or 0 if its guard has no child."""
        guard = self.nodes[node]["guard_pid"]
        with open(f"/proc/{guard}/task/{guard}/children") as file:
            return int((file.read().split() or ["0"])[0])

    def kill_process(self, node, meanwhile):
        """Kills a node's shoald. Returns the longest gap between two answers of its API, in
        seconds."""
        before = self.nodes[node]["pid"]
        client, last = self.client(node, 5), [0.0]
        done, gap = threading.Event(), [0.0]

        def look():
            while not done.is_set():
                try:
                    client.get("/readyz")
                    now = time.monotonic()
                    gap[0] = max(gap[0], now - (last[0] or now))
                    last[0] = now
                except (api.Unsure, api.Refused):
                    client.close()
                time.sleep(POLL_QUICKLY_EVERY_S)

        looker = threading.Thread(target=look, daemon=True)
        looker.start()
        until("its API is looked at", lambda: last[0])
        self.cluster.shoal("kill", "--process", node)
        meanwhile()

        until("a new shoald", lambda: self.shoald_of(node) not in (0, before))
        new_at = time.monotonic()
        until("its API answers", lambda: last[0] > new_at)
        done.set()
        looker.join(PATIENCE_S)
        return gap[0]


if __name__ == "__main__":
    SHOAL = os.path.abspath(sys.argv.pop(1))
    unittest.main()
