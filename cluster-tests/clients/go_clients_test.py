"""Runs programs that use client-go and controller-runtime against a follower of a cluster of three
nodes. Their checks must also pass while the leader is killed.

    go_clients_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
        PROGRAMS names the folder of the clients
"""

import os
import pathlib
import signal
import subprocess
import time

from harness import group

PROGRAMS = os.environ["PROGRAMS"]
TIMEOUT_S = 300
# The checks run for this long; after a third of it, the leader is killed.
DISTURBED_S = 12


class GoClients(group.Group):
    def setUp(self):
        super().setUp()
        self.grow(3)
        self.leading = self.leader()
        self.at = next(name for name in self.nodes if name != self.leading)

    def run_client(self, name, *flags):
        """Starts a client whose only node is self.at."""
        founder, node = self.nodes["n1"], self.nodes[self.at]
        config = pathlib.Path(self.folder, "kubeconfig")
        text = (founder.data / "admin.kubeconfig").read_text()
        config.write_text(text.replace(f":{founder.api_port}", f":{node.api_port}"))
        log = open(pathlib.Path(self.folder, "client.log"), "w+", encoding="utf-8")
        self.addCleanup(log.close)
        client = subprocess.Popen(
            [f"{PROGRAMS}/{name}", *flags],
            stdout=log,
            stderr=log,
            env={**os.environ, "KUBECONFIG": str(config)},
        )
        self.addCleanup(client.kill)
        return client, log

    def await_success(self, client, log):
        code = client.wait(TIMEOUT_S)
        log.seek(0)
        printed = log.read()
        nodes = "".join(
            f"\n{name}: {node.log.read_text()[-1500:]}" for name, node in self.nodes.items()
        )
        self.assertEqual(code, 0, printed + nodes)
        print(printed)

    def check(self, name):
        self.await_success(*self.run_client(name))

    def check_while_the_leader_is_killed(self, name, *flags):
        client, log = self.run_client(name, f"-for={DISTURBED_S}s", *flags)
        time.sleep(DISTURBED_S / 3)
        self.assertIsNone(client.poll(), "the client has ended too early")
        self.nodes[self.leading].end(signal.SIGKILL)
        self.until("another node leads", lambda: self.leader(self.at) != self.leading)
        self.start(self.leading)
        self.await_success(client, log)

    def test_client_go(self):
        self.check("client_go")

    def test_client_go_while_the_leader_is_killed(self):
        self.check_while_the_leader_is_killed("client_go", "-within=5s")

    def test_operator(self):
        self.check("operator")

    def test_operator_while_the_leader_is_killed(self):
        self.check_while_the_leader_is_killed("operator")


if __name__ == "__main__":
    group.main()
