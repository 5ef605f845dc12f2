"""`kubectl get` in a loop while a machine loses power."""

import subprocess
import unittest

from fleet_upgrade_test import Load, WithApplication
from harness.waiting import until


class PowerLoss(WithApplication):
    def gap_after_power_loss(self, machine):
        """Returns the longest time between two answers, and how often kubectl has paused by itself.

        A request that the lost machine has received cannot be saved. kubectl repeats it, always
        after one second."""
        failures, pauses = [], []

        def get():
            done = subprocess.run(
                ["kubectl", "get", "nodes", "-v=4"],
                capture_output=True,
                text=True,
                timeout=60,
                check=False,
            )
            pauses.extend(line for line in done.stderr.splitlines() if "Retry-After" in line)
            if done.returncode != 0:
                failures.append(done.stderr)

        with self.fleet.measuring(), Load(get) as load:
            until("the loop runs", lambda: len(load.successes) > 3)
            lost = machine.power_off()
            until("kubectl gets answers again", lambda: load.successes[-1] > lost + 3)
        self.fleet.ensure_cluster()
        self.assertEqual([], failures)
        return max(
            later - earlier
            for earlier, later in zip(load.successes, load.successes[1:])
            if later > lost
        ), len(pauses)

    def other(self):
        busy = {self.owner().name, self.leader().name}
        return next(each for each in self.fleet.machines if each.name not in busy)

    def test_no_command_fails_and_the_gap_is_below_a_second(self):
        for role in (self.owner, self.leader, self.other):
            with self.subTest(role.__name__):
                machine = role()
                pauses_max = 1 if machine.name == self.owner().name else 0
                gap_s, pauses = self.gap_after_power_loss(machine)
                print(f"{role.__name__}: gap {gap_s:.2f} s with {pauses} pauses", flush=True)
                self.assertLessEqual(pauses, pauses_max)
                self.assertLess(gap_s - pauses, 1)


if __name__ == "__main__":
    unittest.main()
