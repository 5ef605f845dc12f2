"""A cluster of three replicas and one worker, whose pod outlasts everything that happens to the
worker.

workers_test.py SHOAL-BINARY
"""

import contextlib
import itertools
import os
import re
import signal
import subprocess

from harness import local_nodes
from harness.local_nodes import PODS
from harness.processes import pids_of, process_runs

WORKER = "n4"
OWN_ACTORS = ("n4/upstream", "n4/writes", "n4/certificates", "n4/api/relay")


class Workers(local_nodes.LocalNodes):
    numbers = itertools.count()

    def role(self):
        return self.cluster.status()[WORKER]["role"]

    def upstream(self):
        return re.findall(r"event=upstream node=(\w+)", self.log(WORKER))[-1]

    def run_pod(self):
        """Runs a pod that prints a Secret, through the worker's own API port. Returns its name and
        its processes."""
        name, link = f"app-{next(self.numbers)}", self.links[WORKER]
        script = f"echo $WORD; sleep 1000; : {self.name} {name}"
        manifest = {
            "metadata": {"name": name},
            "spec": {
                "nodeName": WORKER,
                "tolerations": [{"operator": "Exists"}],
                "containers": [
                    {
                        "name": "app",
                        "image": "host",
                        "command": ["sh", "-c", script],
                        "envFrom": [{"secretRef": {"name": "word"}}],
                    }
                ],
            },
        }
        self.until(
            f"{name} is accepted",
            lambda: (
                link.get(f"{PODS}?fieldSelector=metadata.name%3D{name}")["items"]
                or link.call("POST", PODS, manifest)
            ),
        )
        self.until(
            f"{name} runs", lambda: link.get(f"{PODS}/{name}")["status"]["phase"] == "Running"
        )
        self.until(f"{name} writes its log", lambda: link.get(f"{PODS}/{name}/log") == "hello\n")
        return script, pids_of(script)

    def check_survived(self, script, pids):
        self.run_pod()  # so the node has its state again, and writes
        self.assertTrue(pids & pids_of(script))

    def check_commands_find_the_cluster(self):
        """The files of a node name an address that exists only in the cluster's namespaces."""
        data = self.folder / "n1" / "data"
        for flags in (["--data-dir", data], ["--kubeconfig", data / "admin.kubeconfig"]):
            self.until(
                f"{flags} works",
                lambda: (
                    subprocess.run(
                        [local_nodes.SHOAL, "token", "list", *flags],
                        env=self.cluster.environment,
                        capture_output=True,
                        check=False,
                    ).returncode
                    == 0
                ),
            )

    def test_the_life_of_a_worker(self):
        self.up(4, options=["--workers", 1])
        self.until(
            "three nodes vote",
            lambda: (
                sorted(node["role"] for node in self.cluster.status().values())
                == ["Leader", "Voter", "Voter", "Worker"]
            ),
        )
        self.check_commands_find_the_cluster()
        secrets = "/api/v1/namespaces/default/secrets"
        self.until(
            "the Secret is accepted",
            lambda: (
                self.links["n1"].get(secrets)["items"]
                or self.links["n1"].call(
                    "POST", secrets, {"metadata": {"name": "word"}, "stringData": {"WORD": "hello"}}
                )
            ),
        )

        self.cluster.shoal("kill", "--node", WORKER)
        self.until(
            "it is declared dead",
            lambda: self.role() == "Dead" and not self.is_ready(WORKER, at="n1"),
        )
        self.cluster.shoal("start", "--node", WORKER)
        self.until("it is back", lambda: self.is_ready(WORKER, at=WORKER))

        pod = self.run_pod()
        self.cluster.shoal("kill", "--process", WORKER)
        self.check_survived(*pod)

        for path in OWN_ACTORS:
            self.until(
                f"{path} is killed", lambda: self.cluster.attempt("kill", path).returncode == 0
            )
        self.check_survived(*pod)

        paused = self.upstream()
        pid = self.until("the upstream runs", lambda: self.cluster.status()[paused]["pid"])
        os.kill(pid, signal.SIGSTOP)
        # It may have left earlier, and may be back if the guard has restarted shoald.
        self.until(
            "it leaves its upstream", lambda: self.upstream() != paused or not process_runs(pid)
        )
        self.links[WORKER].close()  # its connection may lead to the paused replica
        self.check_survived(*pod)
        with contextlib.suppress(ProcessLookupError):  # the guard may have restarted shoald already
            os.kill(pid, signal.SIGCONT)

        self.cluster.shoal("kill", "--node", self.upstream())
        self.check_survived(*pod)

        self.until(
            "it is promoted",
            lambda: self.cluster.attempt("node", "promote", WORKER).returncode == 0,
        )
        self.until(
            "it has a replica",
            lambda: (
                self.cluster.attempt(
                    "snapshot", "save", self.folder / "backup", "--node", WORKER
                ).returncode
                == 0
            ),
        )
        self.check_survived(*pod)


if __name__ == "__main__":
    local_nodes.main()
