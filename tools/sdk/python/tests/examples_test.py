"""Tests the examples against a fake shoald, which decides exactly when each replica acts.

cluster-tests/process/controllers/examples_test.py runs them against a cluster."""

import json
import os
import pathlib
import select
import signal
import socket
import tarfile
import tempfile
import time
import unittest

import redis
from fake_shoald import PATIENCE_S, SDK, FakeShoald
from redis_server import RedisServer

REDIS_USER = SDK / "examples/redis-user/redis-user.py"
BACKUP = SDK / "examples/backup/backup.py"
PRESENT, ABSENT = (
    {"name": "alice", "rules": ["on", ">sesame", "+ping"]},
    {"name": "alice", "rules": None},
)


def relay_until(marker, client, server):
    """Passes bytes in both directions. Returns the client's first chunk with the marker, without
    passing it."""
    while ready := select.select([client, server], [], [], PATIENCE_S)[0]:
        if not (chunk := ready[0].recv(65536)):
            return b""
        if ready[0] is client and marker in chunk:
            return chunk
        (server if ready[0] is client else client).sendall(chunk)
    raise TimeoutError


class RedisUserTest(unittest.TestCase):
    def setUp(self):
        self.redis = RedisServer(self)

    def remove_as_successor(self):
        successor = FakeShoald(self, REDIS_USER, epoch=2, REDIS_URL=self.redis.url)
        successor.start_actor(1, "Account", ABSENT, epoch=2)
        self.assertEqual(successor.report(), {"rules": None})

    def expect_fenced(self, old):
        self.assertRegex(
            old.expect("actorEnded")["failure"], "^Fenced: the server has seen epoch 2"
        )
        self.assertEqual(self.redis.admin.acl_users(), ["default"])

    def test_a_user_has_only_its_keys_and_the_finalizer_stays_until_it_is_removed(self):
        shoald = FakeShoald(self, REDIS_USER, REDIS_URL=self.redis.url)
        user = {
            "metadata": {"namespace": "team", "name": "alice"},
            "spec": {"passwordSecret": "alice"},
        }
        shoald.ask(user)
        shoald.send(
            objects={
                "reconcile": shoald.expect("read")["reconcile"],
                "items": ['{"data":{"password":"c2VzYW1l"}}'],
            }
        )
        shoald.start_actor(
            1, "Account", json.loads(shoald.expect("decision")["actors"][0]["config"])
        )
        created = [{"name": "account", "report": json.dumps(shoald.report())}]
        with self.redis.log_in("team.alice", "sesame") as alice:
            alice.set("team:a", 1)
            for command in (
                ["SET", "shoal.redis-user.epoch", 9],
                ["GET", "other:a"],
                ["FLUSHALL"],
                ["ACL", "LIST"],
            ):
                self.assertRaises(
                    redis.exceptions.NoPermissionError, alice.execute_command, *command
                )

        user["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z"
        for actors in ([], created):
            decision = shoald.decide(user, actors=actors)
            self.assertTrue(decision["outcome"]["desired"]["finalizer"])
        shoald.configure_actor(1, json.loads(decision["actors"][0]["config"]), 2)
        removed = [{"name": "account", "report": json.dumps(shoald.report())}]
        self.assertEqual(self.redis.admin.acl_users(), ["default"])
        self.assertFalse(shoald.decide(user, actors=removed)["outcome"]["desired"]["finalizer"])

    def test_a_paused_old_leader_cannot_write(self):
        old = FakeShoald(self, REDIS_USER, REDIS_URL=self.redis.url)
        old.start_actor(1, "Account", PRESENT)
        old.report()
        self.assertTrue(self.redis.accepts("alice", "sesame"))
        old.program.process.send_signal(signal.SIGSTOP)
        os.waitpid(old.program.process.pid, os.WUNTRACED)
        old.configure_actor(1, PRESENT, 2)
        self.remove_as_successor()
        old.program.process.send_signal(signal.SIGCONT)
        self.expect_fenced(old)

    def test_a_write_that_is_delayed_after_the_check_of_the_epoch_is_refused(self):
        listener = self.enterContext(
            socket.create_server(str(self.redis.folder / "slow"), family=socket.AF_UNIX)
        )
        listener.settimeout(PATIENCE_S)
        old = FakeShoald(
            self,
            REDIS_USER,
            REDIS_URL=f"unix://{listener.getsockname()}?socket_timeout={PATIENCE_S}",
        )
        old.start_actor(1, "Account", PRESENT)
        with listener.accept()[0] as client, socket.socket(socket.AF_UNIX) as server:
            server.connect(self.redis.path)
            delayed = relay_until(b"SETUSER", client, server)
            self.remove_as_successor()
            server.sendall(delayed)
            self.assertEqual(relay_until(b"SETUSER", client, server), b"")
        self.expect_fenced(old)


class BackupTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "photos").mkdir()
        (self.folder / "photos/a").write_text("a")
        self.target = self.folder / "archives"
        # No further backup becomes due during the test.
        self.period = next(period for period in range(10**6, 10**7) if -time.time() % period > 3600)
        self.newest = int(time.time()) // self.period * self.period

    def start(self, epoch, overdue, keep=1000):
        shoald = FakeShoald(
            self, BACKUP, epoch, BACKUP_SOURCE=str(self.folder), BACKUP_TARGET=str(self.folder)
        )
        shoald.start_actor(
            1,
            "Archiver",
            {
                "source": "photos",
                "target": "archives",
                "periodSeconds": self.period,
                "keep": keep,
                "created": self.newest - overdue * self.period,
            },
            epoch,
        )
        return shoald

    def archives(self):
        """Returns the identity of each archive by the number of periods since it was due."""
        return {
            (self.newest - int(file.name.split(".")[0])) // self.period: (
                file.stat().st_ino,
                file.stat().st_mtime_ns,
            )
            for file in self.target.glob("*.tar.gz")
        }

    def test_no_backup_is_lost_or_published_twice_if_the_old_leader_is_paused_in_the_middle(self):
        old = self.start(1, overdue=100)
        while not self.archives() and not select.select([old.socket], [], [], 0.001)[0]:
            pass
        old.program.process.send_signal(signal.SIGSTOP)
        os.waitpid(old.program.process.pid, os.WUNTRACED)
        before = self.archives()
        self.assertEqual(self.start(2, overdue=100).report(), {"last": self.newest})
        after = self.archives()
        old.program.process.send_signal(signal.SIGCONT)
        old.receive()  # It fails or finishes, depending on where it was paused.
        self.assertEqual(self.archives(), after)
        self.assertEqual(sorted(after), list(range(100)))
        self.assertLessEqual(before.items(), after.items())
        for file in self.target.glob("*.tar.gz"):
            with tarfile.open(file) as archive:
                self.assertEqual(archive.extractfile("photos/a").read(), b"a")

    def test_only_the_newest_are_kept(self):
        self.start(1, overdue=50, keep=3).report()
        self.assertEqual(sorted(self.archives()), [0, 1, 2])
        self.start(2, overdue=50, keep=2).report()
        self.assertEqual(sorted(self.archives()), [0, 1])


if __name__ == "__main__":
    unittest.main()
