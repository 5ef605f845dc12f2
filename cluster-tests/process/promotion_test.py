"""Promotes a worker that is killed before it has saved its new role.

promotion_test.py SHOALD-BINARY SHOAL-BINARY
"""

import signal

from harness import group


class Promotion(group.Group):
    def shoal_on(self, name, *words):
        return group.shoal(*words, "--data-dir", self.nodes[name].data)

    def test_a_worker_that_has_missed_its_promotion_starts_as_a_replica(self):
        worker = self.start("w1", *self.nodes["n1"].join_flags(), "--worker")
        self.await_worker("w1")
        members = worker.data / "identity/members"
        before = members.with_name("members.before")
        self.send("w1", signal.SIGSTOP)
        members.rename(before)
        members.mkdir()  # so it cannot save the members, and stays a worker
        self.send("w1", signal.SIGCONT)
        self.until(
            "it is promoted",
            lambda: (
                "waiting until w1 has a replica"
                in self.shoal_on("n1", "node", "promote", "w1", "--timeout", "1s").stderr
            ),
        )
        worker.end(signal.SIGKILL)
        members.rmdir()
        before.rename(members)

        self.start("w1")
        self.until("it ends to change its role", lambda: worker.process.poll() is not None)
        self.assertIn("event=role_changed role=replica", worker.log.read_text())
        self.start("w1")
        self.until(
            "it has a replica",
            lambda: (
                self.shoal_on(
                    "w1", "snapshot", "save", f"{self.folder}/backup", "--node", "w1"
                ).returncode
                == 0
            ),
        )


if __name__ == "__main__":
    group.main()
