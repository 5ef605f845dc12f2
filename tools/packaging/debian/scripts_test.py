"""The scripts of the package kill no process of a container. Needs root."""

import subprocess
import unittest
from pathlib import Path

# A machine with its own processes, users and /run. `own` and `contained` have the same user and the
# same command line.
MACHINE = r"""
mount -t tmpfs none /run; mkdir -p /run/systemd/system /run/bin; PATH=/run/bin:$PATH
printf 'shoal-%s::/:/bin/false\n' dns:x:901:901 ingress:x:902:902 tunnel:x:903:903 > /run/passwd
mount --bind /run/passwd /etc/passwd
printf '#!/bin/sh\n[ "$1" != -q ]\n' > /run/bin/systemctl; printf '#!/bin/sh\n' > /run/bin/ctr
chmod +x /run/bin/*
program=(setpriv --reuid 902 bash -c 'exec -a "containerd-shim -namespace k8s.io" sleep 600')
"${program[@]}" & own=$!
unshare --pid --fork "${program[@]}" & parent=$!
until [ "$(pgrep -c -f '^containerd-shim')" = 2 ]; do read -rt 0.01 <> <(:) || true; done
contained=$(pgrep -P $parent)
(eval "$1")
# A process that got SIGKILL reports that signal, whatever follows it.
kill -TERM $own 2>/dev/null || true
wait $own || echo "own $?"
grep -qE '^(State:.[ZX]|S..Pnd:.*100$)' /proc/$contained/status || [ ! -e /proc/$contained/exe ] ||
  echo contained runs
"""
CLEAN = "cgroup_root=absent; source ./clean_machine check; setup=/run/setup; "


class Scripts(unittest.TestCase):
    def test_only_processes_of_the_machine_itself_are_killed(self):
        for step in (
            "sh ../../../debian/shoal.prerm remove",
            CLEAN + "kill_processes",
            CLEAN + "remove_containers",
        ):
            with self.subTest(step):
                done = subprocess.run(
                    [
                        "unshare",
                        "--pid",
                        "--kill-child",
                        "--mount-proc",
                        "bash",
                        "-ec",
                        MACHINE,
                        "bash",
                        step,
                    ],
                    cwd=Path(__file__).parent,
                    capture_output=True,
                    text=True,
                    timeout=300,
                    check=False,
                )
                self.assertEqual(done.stdout, "own 137\ncontained runs\n", done.stderr)


if __name__ == "__main__":
    unittest.main()
