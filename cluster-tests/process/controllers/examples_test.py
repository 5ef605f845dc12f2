"""The examples of the Python SDK pass `shoal controller test`, and keep their promises across
failovers."""

import datetime
import pathlib
import signal
import sys

import suite
from harness.controllers import Registered, run
from harness.waiting import until

SDK = pathlib.Path(__file__).resolve().parents[3] / "tools/sdk/python"
sys.path.append(str(SDK / "tests"))

from redis_server import RedisServer  # noqa: E402


class Examples(suite.ControllerCase):
    def start_example(self, example, **environment):
        """Starts one replica. A standby could take over too early on a busy machine."""
        self.controller = Registered(
            self.cluster,
            SDK / f"examples/{example}/{example}.py",
            self.folder,
            "--watch-namespace",
            self.name,
            environment=environment,
        )
        self.addCleanup(self.controller.close)
        return self.controller.start("n1")

    def create(self, kind, name, spec):
        path = f"/apis/example.com/v1/namespaces/{self.name}/{kind.lower()}s"
        body = {
            "apiVersion": "example.com/v1",
            "kind": kind,
            "metadata": {"name": name},
            "spec": spec,
        }
        until("the kind is served", lambda: self.api.call("POST", path, body))
        return f"{path}/{name}"

    def test_the_scenarios_pass(self):
        for example in ("redis-user", "backup"):
            run(self.cluster.program, "controller", "test", SDK / "examples" / example)

    def test_a_redis_user_follows_its_secret_and_is_removed_while_the_old_leader_is_paused(self):
        redis, name = RedisServer(self), f"{self.name}.alice"
        old = self.start_example("redis-user", REDIS_URL=redis.url)
        self.api.call(
            "POST",
            self.core + "/secrets",
            {"metadata": {"name": "alice"}, "stringData": {"password": "one"}},
        )
        user = self.create("RedisUser", "alice", {"passwordSecret": "alice"})
        until(
            "the user is ready",
            lambda: self.api.get(user),
            lambda seen: seen["status"]["conditions"][0]["status"] == "True",
        )
        self.assertTrue(redis.accepts(name, "one"))
        self.api.call(
            "PATCH", self.core + "/secrets/alice", {"stringData": {"password": "two"}}, suite.MERGE
        )
        until("the new password works", lambda: redis.accepts(name, "two"))

        old.process.send_signal(signal.SIGSTOP)
        self.controller.start("n1")
        epoch = int(redis.admin.get("shoal.redis-user.epoch"))
        self.api.call("DELETE", user)
        until("the object is gone", lambda: not self.api.get(user.rpartition("/")[0])["items"])
        self.assertGreater(int(redis.admin.get("shoal.redis-user.epoch")), epoch)
        old.process.send_signal(signal.SIGCONT)
        old.wait_for("connected to node", 2)
        self.assertEqual(redis.admin.acl_users(), ["default"])

    def test_no_backup_is_lost_or_replaced_across_a_failover(self):
        (self.folder / self.name / "photos").mkdir(parents=True)
        old = self.start_example(
            "backup", BACKUP_SOURCE=str(self.folder), BACKUP_TARGET=str(self.folder / "archives")
        )
        schedule = self.create(
            "BackupSchedule", "photos", {"folder": "photos", "periodSeconds": 1, "keep": 1000}
        )

        def unix_time(part, field):
            text = self.api.get(schedule).get(part, {}).get(field)
            return text and int(datetime.datetime.fromisoformat(text).timestamp())

        def archives():
            return {
                int(file.name.split(".")[0]): file.stat().st_mtime_ns
                for file in self.folder.glob("archives/*/*/*.gz")
            }

        until("the first backup", lambda: unix_time("status", "lastBackup"))
        old.end()
        before = archives()
        self.controller.start("n1")
        last = until(
            "the successor's backups",
            lambda: unix_time("status", "lastBackup"),
            lambda due: due > max(before) + 1,
        )
        after = archives()
        self.assertLessEqual(before.items(), after.items())
        self.assertLessEqual(
            set(range(unix_time("metadata", "creationTimestamp") + 1, last + 1)), set(after)
        )


if __name__ == "__main__":
    suite.main(nodes=1)
