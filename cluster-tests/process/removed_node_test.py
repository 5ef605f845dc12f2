"""An operator removes a node that is permanently gone. Its name can then be used again.

removed_node_test.py SHOALD-BINARY SHOAL-BINARY [NAMES OF TESTS]
"""

import re
import shutil
import signal

from harness import group
from harness.group import shoal
from harness.shoald_node import MAPS, USAGE
from harness.waiting import PATIENCE_S, until


class RemovedNode(group.Group):
    def remove(self, name, at="n1"):
        return shoal("raft", "remove", name, *self.asked_at(at))

    def removed(self):
        output = self.remove("n3")
        # An earlier attempt succeeded, but its answer was lost.
        return output.returncode == 0 or "there is no member n3" in output.stderr

    def check_refused(self, name, why):
        output = self.remove(name)
        self.assertNotEqual(output.returncode, 0, output.stdout)
        self.assertIn(why, output.stderr)
        self.assertEqual(sorted(self.ids()), ["n1", "n2", "n3"])

    def test_a_removed_node_is_refused_and_its_name_can_be_reused(self):
        self.grow(3)
        self.write("n1", "before")
        before = self.ids()
        self.check_refused("n3", "n3 is not dead: stop it")
        self.check_refused("n1", "n1 is not dead: stop it")
        self.check_refused("n7", "there is no member n7")
        self.nodes["n3"].end(signal.SIGKILL)
        until("it is declared dead and removed", self.removed)
        until("one votes of two", lambda: len(self.voters()) == 1)
        self.assertEqual(sorted(self.ids()), ["n1", "n2"])
        self.write("n2", "without")

        node = self.nodes["n3"]
        term = self.statuses()["n1"]["term"]
        self.start("n3")  # with its old key and disk
        self.assertEqual(USAGE, node.process.wait(PATIENCE_S))
        self.assertIn("n3 is no longer a member", node.log.read_text())
        self.assertIn("n3 is no longer a member", (node.data / "removed").read_text())
        self.write("n1", "beside")
        self.assertEqual(sorted(self.ids()), ["n1", "n2"])
        self.assertEqual(self.statuses()["n1"]["term"], term)

        shutil.rmtree(node.data)
        self.start("n3")
        until("it votes again", lambda: self.voters() == ["n1", "n2", "n3"])
        until("it serves", lambda: self.link("n3").get(MAPS))
        self.assertNotEqual(self.ids()["n3"], before["n3"])
        self.assertLessEqual({"before", "without", "beside"}, self.names(self.link("n3")))

    def test_members_of_every_role_exit_when_they_return_after_their_removal(self):
        self.grow(2)
        self.start("e", "--worker", *self.flags["n2"])
        self.await_worker("e")
        self.start("w", "--witness", *self.flags["n2"])
        until("the witness votes", lambda: self.voters() == ["n1", "n2", "w"])
        for name in ("e", "w"):
            self.send(name, signal.SIGSTOP)
        for name in ("e", "w"):
            until(f"{name} is removed", lambda: self.remove(name).returncode == 0)
            self.send(name, signal.SIGCONT)
        for name in ("e", "w"):
            self.assertEqual(USAGE, self.nodes[name].process.wait(PATIENCE_S))
            self.assertIn(f"{name} is no longer a member", self.nodes[name].log.read_text())
            self.assertTrue((self.nodes[name].data / "removed").exists())
        self.assertIn("e is no longer a member", self.nodes["e"].refused(*self.flags["e"])[1])

    def test_a_reinstalled_machine_logs_the_command_to_run_and_then_joins(self):
        self.grow(3)
        before = self.ids()["n3"]
        node = self.nodes["n3"]
        node.end(signal.SIGKILL)
        shutil.rmtree(node.data)  # this also deletes its key
        node.log.unlink()
        self.start("n3")
        command = until(
            "it says what to run",
            lambda: re.search(r'shoal (raft remove n3 [^"]*)', node.log.read_text()),
        )
        until("that removes it", lambda: shoal(*command[1].split()).returncode == 0)
        until("it has joined", lambda: self.ids().get("n3", before) != before)
        until("it serves", lambda: self.link("n3").get(MAPS))


if __name__ == "__main__":
    group.main()
