"""Debian's PostgreSQL on a replicated volume, and clients that record each commit."""

import collections
import contextlib
import shlex
import socket
import subprocess
import threading
import time

from harness.local_cluster import inside
from harness.postgres import PORT, postgres_pod, program_folder
from harness.waiting import CommandFailed, until

# pgbench's own transaction, with one more row. The line is printed only after the server has
# acknowledged the commit.
TRANSACTION = r"""
\set account random(1, 100000)
\set delta random(-5000, 5000)
\set id random(1, 4000000000000000000)
BEGIN;
UPDATE pgbench_accounts SET abalance = abalance + :delta WHERE aid = :account;
UPDATE pgbench_branches SET bbalance = bbalance + :delta WHERE bid = 1;
INSERT INTO commits VALUES (:id)
  RETURNING extract(epoch FROM pg_postmaster_start_time()) AS server,
    extract(epoch FROM now()) AS began \gset
COMMIT;
\shell echo committed :id :server :began
"""
# A machine that loses power closes no connection. Without probes, a client that awaits an answer
# notices that after two hours.
CONNECTION = "dbname=postgres keepalives_idle=1 keepalives_interval=1"
# `server` is the time at which it has started. All times are from the clock of this machine.
Commit = collections.namedtuple("Commit", "id node server began acknowledged")


class Database:
    """Each node has a client that connects whenever it can. So a server that was replaced still
    gets requests."""

    def __init__(self, cluster, image=None):
        self.cluster, self.commits, self.clients, self.stopping = cluster, [], {}, threading.Event()
        cluster.claim("db", "1Gi")
        cluster.create(
            "/apis/apps/v1/namespaces/default/deployments",
            "db",
            {
                "selector": {"matchLabels": {"app": "db"}},
                "template": {
                    "metadata": {"labels": {"app": "db"}},
                    "spec": postgres_pod(
                        "db", "-c max_wal_size=64MB -c shared_buffers=16MB", image
                    ),
                },
            },
        )
        self.volume = cluster.volume_of("db")
        until("PostgreSQL answers", lambda: self.query("SELECT 1"), timeout_s=600, every_s=1)
        self.client("pgbench", "--initialize")
        self.query(
            "CREATE TABLE commits (id bigint PRIMARY KEY); CREATE EXTENSION amcheck; CHECKPOINT"
        )
        (cluster.folder / "transaction.sql").write_text(TRANSACTION)
        self.threads = [
            threading.Thread(target=self._load, args=[node], daemon=True) for node in cluster.nodes
        ]
        for each in self.threads:
            each.start()

    def close(self):
        self.stopping.set()
        for each in self.threads:
            while each.is_alive():
                self.reconnect(*self.clients)
                each.join(0.1)

    def reconnect(self, *nodes):
        for node in nodes:
            if node in self.clients:
                self.clients[node].kill()

    def node(self):
        return self.cluster.writer_of(self.volume)["node"]

    def _command(self, nodes, program, *words, connection=CONNECTION):
        return [
            f"{program_folder()}/{program}",
            "--host",
            ",".join(self.cluster.ips[node] for node in nodes),
            "--username",
            "postgres",
            *map(str, words),
            connection,
        ]

    def client(self, program, *words, timeout_s=600):
        command = self._command([self.node()], program, *words)
        with inside(self.cluster.network("switch")):
            done = subprocess.run(
                ["timeout", "--verbose", str(timeout_s), *command],
                capture_output=True,
                text=True,
                check=False,
            )
        if done.returncode:
            raise CommandFailed(f"{program}: {done.stdout}{done.stderr}")
        return done.stdout

    def query(self, text, **options):
        return self.client(
            "psql", "--no-psqlrc", "--tuples-only", "--no-align", "--command", text, **options
        ).split()

    def probe(self):
        """Returns a probe for `shoal chaos` that succeeds if the server answers, on any node.

        The pod stays ready while PostgreSQL handles a crash. Without the probe, a run takes that
        for a recovery, and no longer blames the fault if the server exits some seconds later."""
        psql = self._command(
            self.cluster.ips,
            "psql",
            "--no-psqlrc",
            "--command=SELECT 1",
            connection=f"{CONNECTION} connect_timeout=2",
        )
        command = ["nsenter", f"--net={self.cluster.network('switch')}", *psql]
        return f"{shlex.join(command)} gap<6m timeout=15s"

    def _load(self, node):
        command = self._command(
            [node],
            "pgbench",
            "--no-vacuum",
            "--client",
            2,
            "--rate",
            20,
            "--time",
            86400,
            "--random-seed=rand",
            "--file",
            self.cluster.folder / "transaction.sql",
        )
        with inside(self.cluster.network("switch")):
            while not self.stopping.wait(0.1):
                with contextlib.suppress(OSError):
                    socket.create_connection((self.cluster.ips[node], PORT), 1).close()
                    with subprocess.Popen(
                        command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True
                    ) as self.clients[node]:
                        for line in self.clients[node].stdout:
                            if line.startswith("committed "):
                                _, number, server, began = line.split()
                                self.commits.append(
                                    Commit(number, node, float(server), float(began), time.time())
                                )

    def await_commit(self, since, new_server=False):
        """Returns the first commit that has begun after a time, or whose server has."""
        return until(
            "PostgreSQL commits",
            lambda: next(
                (
                    each
                    for each in self.commits
                    if (each.server if new_server else each.began) > since
                ),
                None,
            ),
            timeout_s=400,
            every_s=0.2,
        )

    def lost_rows(self):
        acknowledged = {each.id for each in list(self.commits)}
        return len(acknowledged - set(self.query("SELECT id FROM commits")))

    def second_writers(self):
        """Counts the commits that have begun on a server after the start of its successor."""
        commits = list(self.commits)
        servers = sorted({each.server for each in commits})
        successors = dict(zip(servers, servers[1:]))
        return sum(each.began > successors.get(each.server, each.began) for each in commits)

    def damage(self):
        """Returns the complaints of pg_amcheck, or about the balances."""
        try:
            self.client("pg_amcheck", "--heapallindexed")
        except CommandFailed as error:
            return str(error)
        balanced = self.query(
            "SELECT (SELECT sum(abalance) FROM pgbench_accounts) = (SELECT sum(bbalance) FROM "
            "pgbench_branches)"
        )
        return "" if balanced == ["t"] else "the balances differ"

    def is_intact(self):
        """Waits for the server, makes all checks, and prints their results."""
        until("PostgreSQL answers", lambda: self.query("SELECT 1"), timeout_s=600, every_s=1)
        lost, twice, damage = self.lost_rows(), self.second_writers(), self.damage()
        print(
            f"PostgreSQL: {len(self.commits)} commits, {lost} lost, {twice} by a replaced server; "
            f"{damage or 'no damage'}"
        )
        return bool(self.commits) and not (lost or twice or damage)
