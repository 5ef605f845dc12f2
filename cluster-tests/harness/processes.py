"""Finds processes of this machine, and reads what they have used."""
import os

TICK_S = os.sysconf("SC_CLK_TCK")


def process_runs(pid):
    """Whether the process is there and is no zombie."""
    try:
        with open(f"/proc/{pid}/stat") as file:
            return file.read().rsplit(")", 1)[1].split()[0] not in "ZX"
    except OSError:
        return False


def pids_of(word):
    """The processes that have `word` among the words of their command line."""
    found = set()
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{pid}/cmdline") as file:
                words = file.read().split("\0")
        except OSError:
            continue
        if word in words and process_runs(pid):
            found.add(int(pid))
    return found


class Process:
    """A server: what it has used so far."""

    def __init__(self, name, pid):
        self.name, self.pid = name, pid

    def _file(self, name):
        with open(f"/proc/{self.pid}/{name}", encoding="ascii", errors="replace") as file:
            return file.read()

    def cpu_s(self):
        """User and system time, to 10 ms."""
        fields = self._file("stat").rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / TICK_S

    def resident_mb(self):
        kib = next(line.split()[1] for line in self._file("status").splitlines() if line.startswith("VmRSS:"))
        return int(kib) * 1024 / 1e6

    def written_bytes(self):
        """What it caused to be sent to the disk, not merely to the page cache."""
        return next(int(line.split()[1]) for line in self._file("io").splitlines()
                    if line.startswith("write_bytes:"))

    def wakeups(self):
        """Times one of its threads was put to sleep and woken again."""
        count = 0
        for thread in os.listdir(f"/proc/{self.pid}/task"):
            for line in self._file(f"task/{thread}/status").splitlines():
                if line.startswith("voluntary_ctxt_switches:"):
                    count += int(line.split()[1])
        return count
