"""A cluster of twelve shoald processes, three of which are workers.

    workers_test.py SHOAL-BINARY
"""
import http.client
import json
import os
import re
import signal
import subprocess

from harness import group, local_nodes
from harness.live_files import files_with
from harness.local_nodes import PODS
from harness.processes import pids_of, process_runs
from harness.shoald_node import MAPS, PEERS
from harness.waiting import PATIENCE_S

ROLES = ["Worker"] * 3 + ["Leader"] + ["Learner"] * 2 + ["Voter"] * 6


class Workers(local_nodes.LocalNodes):
    def with_role(self, *roles):
        return [name for name, node in self.cluster.status().items() if node["role"] in roles]

    def upstream_of(self, worker):
        return re.findall(r"event=upstream node=(\w+)", self.log(worker))[-1]

    def check_commands_find_the_cluster(self, name):
        """The files of a node name an address that exists only in the cluster's namespaces."""
        data = self.folder / name / "data"
        for flags in (["--data-dir", data], ["--kubeconfig", data / "admin.kubeconfig"],
                      ["--kubeconfig", self.folder.parent / "kubeconfig"]):
            for words in (["status"], ["token", "list"]):
                done = subprocess.run([local_nodes.SHOAL, *words, *flags], env=self.cluster.environment,
                                      capture_output=True, text=True, check=False)
                self.assertEqual(done.returncode, 0, done.stderr)

    def test_twelve_nodes(self):
        self.up(12)
        self.until("the roles are assigned", lambda: sorted(node["role"] for node in self.cluster.status().values()) == ROLES)
        worker, other, _ = workers = self.with_role("Worker")
        for name in workers:
            self.until(f"{name} is ready", lambda: self.is_ready(name, at=name))
        self.until("a worker reaches the others", lambda: all(
            peer["status"]["connected"] for peer in self.links[worker].get(PEERS)["items"]))
        self.check_reads_see_earlier_writes(worker, other)
        self.check_pod_survives_restart(worker, other)
        self.check_death_and_return(worker, other)
        dead = self.check_loss_of_upstream(worker)
        self.check_promotion(dead, workers)

    def check_reads_see_earlier_writes(self, worker, other):
        for number, (writer, reader) in enumerate([(worker, other), (worker, "n1"), ("n1", worker)] * 10):
            body = {"metadata": {"name": f"map-{number}"}}
            made = self.links[writer].call("POST", MAPS, body)
            self.assertEqual(self.links[reader].get(f"{MAPS}/map-{number}"), made)
        for name, expected in (("n1", True), (worker, False)):
            found = [files_with(self.folder / name / "data" / database, "default/map-0") for database in ("log", "state")]
            self.assertEqual(any(found), expected)
        self.check_commands_find_the_cluster(worker)
        refused = self.cluster.attempt("snapshot", "save", self.folder / "backup", "--node", worker)
        self.assertIn("this is a worker", refused.stderr)

    def check_pod_survives_restart(self, worker, other):
        script = f"echo $WORD; sleep 1000; : {self.name}"
        link = self.links[other]
        link.call("POST", "/api/v1/namespaces/default/secrets",
                  {"metadata": {"name": "word"}, "stringData": {"WORD": "hello"}})
        self.until("the pod is accepted", lambda: link.call("POST", PODS, {"metadata": {"name": "app"}, "spec": {
            "nodeName": worker, "tolerations": [{"operator": "Exists"}],
            "containers": [{"name": "app", "image": "host", "command": ["sh", "-c", script],
                            "envFrom": [{"secretRef": {"name": "word"}}]}]}}))
        self.until("the pod writes its log", lambda: link.get(f"{PODS}/app/log") == "hello\n")
        pids = pids_of(script)
        self.cluster.shoal("kill", "--process", worker)
        first = self.until("it answers again", lambda: self.links[worker].get(f"{PODS}?resourceVersion=0"))
        self.assertEqual(len(first["items"]), 1, "it must not answer before it has the state")
        self.until("it has adopted the pod", lambda: link.get(f"{PODS}/app/log") == "hello\n")
        self.assertTrue(pids & pids_of(script))

    def check_death_and_return(self, worker, other):
        self.cluster.shoal("kill", "--node", worker)
        self.until("it is declared dead", lambda: worker in self.with_role("Dead"))
        self.assertFalse(self.is_ready(worker, at=other))
        self.cluster.shoal("start", "--node", worker)
        self.until("it is back", lambda: self.is_ready(worker, at=worker))

    def check_loss_of_upstream(self, worker):
        """No write fails, and one watch sees each write once, in order. Returns the killed node."""
        link = self.links[worker]
        watch = http.client.HTTPSConnection(link.host, context=link.tls, timeout=PATIENCE_S)
        self.addCleanup(watch.close)
        watch.request("GET", f"{MAPS}?watch=1&resourceVersion={link.get(MAPS)['metadata']['resourceVersion']}")
        events = watch.getresponse()
        writer = group.Writer(link, "written")

        def writes_continue():
            goal = writer.acknowledged + 10
            self.until("writes continue", lambda: writer.acknowledged >= goal or not writer.is_alive())
            self.assertTrue(writer.is_alive(), "a write has failed")

        pid = self.until("the upstream runs", lambda: self.cluster.status()[self.upstream_of(worker)]["pid"])
        os.kill(pid, signal.SIGSTOP)
        writes_continue()
        if process_runs(pid):  # the guard may have restarted shoald already
            os.kill(pid, signal.SIGCONT)
        self.cluster.shoal("kill", "--process", self.until("a node leads", lambda: self.with_role("Leader"))[0])
        writes_continue()
        self.until("the actor is killed", lambda: self.cluster.attempt("kill", f"{worker}/upstream").returncode == 0)
        writes_continue()
        dead = self.upstream_of(worker)
        self.cluster.shoal("kill", "--node", dead)
        writes_continue()
        for number in range(writer.end()):
            self.assertEqual(json.loads(events.readline())["object"]["metadata"]["name"], f"written-{number}")
        return dead

    def check_promotion(self, dead, workers):
        self.until("the dead replica is removed",
                   lambda: self.cluster.attempt("raft", "remove", dead, "--node", workers[-1]).returncode == 0)
        promoted, = self.until("a worker gets a replica",
                               lambda: set(workers) & set(self.with_role("Learner", "Voter")))
        self.until("it has the state", lambda: self.links[promoted].get(f"{MAPS}/written-0"))
        self.cluster.shoal("snapshot", "save", self.folder / "backup", "--node", promoted)


if __name__ == "__main__":
    local_nodes.main()
