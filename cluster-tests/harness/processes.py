"""Finds processes of this machine, and reads what they have used."""

import os
import time

TICK_S = os.sysconf("SC_CLK_TCK")


def process_runs(pid):
    """Returns whether the process exists and is not a zombie."""
    try:
        with open(f"/proc/{pid}/stat") as file:
            return file.read().rsplit(")", 1)[1].split()[0] not in "ZX"
    except OSError:
        return False


def pids_of(word):
    """Returns the IDs of the running processes that have `word` as an argument."""
    found = set()
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{pid}/cmdline", errors="replace") as file:
                words = file.read().split("\0")
        except OSError:
            continue
        if word in words and process_runs(pid):
            found.add(int(pid))
    return found


class Process:
    """Reads the resource usage of a process from /proc."""

    def __init__(self, name, pid):
        self.name, self.pid = name, pid

    def _file(self, name):
        with open(f"/proc/{self.pid}/{name}", encoding="ascii", errors="replace") as file:
            return file.read()

    def cpu_s(self):
        """Returns the user and system time, with a resolution of 10 ms."""
        fields = self._file("stat").rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / TICK_S

    def cpu_with_children_s(self):
        """Also counts the children that have ended. The time of the process itself is exact."""
        own_clock = ~self.pid << 3 | 2  # the result of clock_getcpuclockid(), which Python lacks
        fields = self._file("stat").rpartition(")")[2].split()
        return time.clock_gettime(own_clock) + (int(fields[13]) + int(fields[14])) / TICK_S

    def program(self):
        """Returns the first 15 characters of the name of the program."""
        return self._file("comm").strip()

    def resident_mb(self, field="VmRSS"):
        """With the field RssAnon, leaves out the pages of files, which processes share and the
        kernel can drop."""
        kib = next(
            line.split()[1]
            for line in self._file("status").splitlines()
            if line.startswith(field + ":")
        )
        return int(kib) * 1024 / 1e6

    def written_bytes(self):
        """Returns the number of bytes that the process has caused to be written to the disk."""
        return next(
            int(line.split()[1])
            for line in self._file("io").splitlines()
            if line.startswith("write_bytes:")
        )

    def wakeups(self):
        """Returns the number of voluntary context switches of all threads."""
        count = 0
        for thread in os.listdir(f"/proc/{self.pid}/task"):
            for line in self._file(f"task/{thread}/status").splitlines():
                if line.startswith("voluntary_ctxt_switches:"):
                    count += int(line.split()[1])
        return count
