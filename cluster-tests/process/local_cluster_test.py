"""Tests `shoal up`, `kill` and `down` with stand-ins for shoald and its guard, and checks that
nothing is left behind.

local_cluster_test.py SHOAL-BINARY [NAMES OF TESTS]
"""

import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import unittest

from harness.privileges import needs_root
from harness.processes import process_runs
from harness.waiting import until

HERE = pathlib.Path(__file__).resolve().parent
SHOAL, STANDIN = "", ()  # see the end of the file
NOBODY = 65534


def shoal(*words, state, as_nobody=False, check=True):
    environment = dict(os.environ, SHOAL_LOCAL_STATE=state)
    identity = {"user": NOBODY, "group": NOBODY, "extra_groups": []} if as_nobody else {}
    result = subprocess.run(
        [SHOAL, *words], env=environment, capture_output=True, text=True, check=False, **identity
    )
    if check and result.returncode != 0:
        raise AssertionError(f"shoal {' '.join(words)}: {result.returncode}\n{result.stderr}")
    return result


def connects(port):
    """Returns whether a node accepts the forwarded connection. The forwarder closes it if the node
    refuses."""
    with socket.create_connection(("127.0.0.1", port), timeout=5) as link:
        link.settimeout(0.3)
        try:
            return link.recv(1) != b""
        except (TimeoutError, socket.timeout):
            return True
        except ConnectionResetError:
            return False


def port_of(node):
    return int(node["api"].rsplit(":", 1)[1])


def traces(name):
    """Returns the namespaces, cgroups, mounts and processes that remain of the cluster with this
    name."""
    found = [str(path) for path in pathlib.Path("/run/netns").glob(f"shoal-{name}-*")]
    found += [str(path) for path in pathlib.Path("/sys/fs/cgroup").glob(f"*/shoal/{name}")]
    found += [str(path) for path in pathlib.Path("/sys/fs/cgroup").glob(f"shoal/{name}")]
    found += [
        line
        for line in pathlib.Path("/proc/mounts").read_text().splitlines()
        if f"/{name}/" in line
    ]
    for folder in pathlib.Path("/proc").glob("[0-9]*"):
        try:
            words = (folder / "cmdline").read_bytes().replace(b"\0", b" ").decode(errors="replace")
            environment = (folder / "environ").read_bytes()
        except OSError:
            continue
        if f"/{name}/nodes/".encode() in environment or f"--name {name}" in words:
            found.append(words)
    return found


class LocalCluster(unittest.TestCase):
    as_nobody = False

    def setUp(self):  # `shoal up` waits at most 20 s; a stand-in is ready within 1 s
        self.name = f"t{os.getpid() % 100000}"
        self.folder = tempfile.mkdtemp(prefix="shoal-test-")
        if self.as_nobody:
            os.chown(self.folder, NOBODY, NOBODY)
        self.up = json.loads(
            self.shoal("up", "--nodes", "3", "--json", "--timeout", "20", *STANDIN).stdout
        )

    def tearDown(self):
        self.shoal("down")
        self.assertEqual([], traces(self.name))
        self.assertFalse(os.path.exists(self.folder))  # the last cluster removes the state folder

    def shoal(self, *words, **options):
        command = [words[0], "--name", self.name, *map(str, words[1:])]
        return shoal(*command, state=self.folder, as_nobody=self.as_nobody, **options)

    def node(self, name):
        found = json.loads(self.shoal("status", "--wait", "0s", "-o", "json", check=False).stdout)[
            "nodes"
        ]
        return next(node for node in found if node["name"] == name)

    def pod_of(self, name):
        return int(
            pathlib.Path(self.folder, self.name, "nodes", name, "data", "pod.pid").read_text()
        )

    def test_up_prints_every_node_and_each_answers(self):
        self.assertEqual(["n1", "n2", "n3"], [node["name"] for node in self.up["nodes"]])
        self.assertEqual([True, False, False], [node["leader"] for node in self.up["nodes"]])
        for node in self.up["nodes"]:
            self.assertTrue(process_runs(node["pid"]) and process_runs(node["guard_pid"]))
            self.assertTrue(connects(port_of(node)))
        self.assertEqual(0o600, os.stat(self.up["kubeconfig"]).st_mode & 0o777)

    def test_a_second_cluster_of_the_same_name_is_refused(self):
        again = self.shoal("up", *STANDIN, check=False)
        self.assertEqual(1, again.returncode)
        self.assertIn("is up", again.stderr)

    def test_two_clusters_with_different_names_coexist(self):
        second = self.name + "b"
        words = ["up", "--name", second, "--nodes", "1", "--json", "--timeout", "20", *STANDIN]
        up = json.loads(shoal(*map(str, words), state=self.folder, as_nobody=self.as_nobody).stdout)
        self.assertTrue(connects(port_of(up["nodes"][0])))
        shoal("down", "--name", second, state=self.folder, as_nobody=self.as_nobody)
        self.assertEqual([], traces(second))
        self.assertTrue(connects(port_of(self.up["nodes"][0])))

    def test_a_killed_process_restarts_and_its_pod_keeps_running(self):
        before, pod = self.node("n2"), self.pod_of("n2")
        self.shoal("kill", "--process", "n2", "--wait", "0")
        until("a new shoald", lambda: self.node("n2")["pid"] not in (0, before["pid"]))
        self.assertEqual(before["guard_pid"], self.node("n2")["guard_pid"])
        until("its API", lambda: connects(port_of(before)))
        self.assertTrue(process_runs(pod))

    def test_a_killed_node_stays_down_and_the_others_answer(self):
        dead, pod = self.node("n1"), self.pod_of("n1")
        self.shoal("kill", "--node", "n1", "--wait", "0")
        self.assertFalse(
            process_runs(dead["pid"]) or process_runs(dead["guard_pid"]) or process_runs(pod)
        )
        self.assertEqual("killed", self.node("n1")["state"])
        self.assertFalse(connects(port_of(dead)))
        self.assertTrue(connects(port_of(self.node("n2"))))
        # The address of the cluster leads to a live node, even if the forwarder tries the dead one
        # first.
        self.assertTrue(connects(port_of(dead) - 1))

    def test_the_next_command_cleans_up_after_a_killed_run(self):
        shutil.rmtree(pathlib.Path(self.folder, self.name), ignore_errors=True)  # mount points stay
        os.kill(self.up["nodes"][0]["guard_pid"], signal.SIGKILL)
        words = ["--nodes", "1", "--json", "--timeout", "20", *STANDIN]
        again = json.loads(self.shoal("up", *words).stdout)
        self.assertTrue(connects(port_of(again["nodes"][0])))
        for node in self.up["nodes"]:
            self.assertFalse(process_runs(node["guard_pid"]))
        pathlib.Path(self.folder, self.name, "cluster.json").write_text("{")
        self.shoal("down")
        self.assertEqual([], traces(self.name))

    def test_an_unknown_runtime_is_refused_at_once(self):
        result = shoal(
            "up", "--name", self.name + "c", "--runtime", "docker", state=self.folder, check=False
        )
        self.assertEqual(2, result.returncode)
        self.assertIn("cri, process or simulated", result.stderr)

    def test_unknown_nodes_and_missing_arguments_are_reported(self):
        for words in (["kill", "--node", "n9"], ["kill", "--process", "n9"]):
            result = self.shoal(*words, check=False)
            self.assertEqual(1, result.returncode)
            self.assertIn("no node 'n9'", result.stderr)
        self.assertEqual(2, self.shoal("kill", check=False).returncode)


@needs_root("creates network namespaces")
class AsRoot(LocalCluster):
    def test_each_node_has_its_own_network_namespace_and_cgroups(self):
        networks = {os.readlink(f"/proc/{node['pid']}/ns/net") for node in self.up["nodes"]}
        self.assertEqual(3, len(networks - {os.readlink("/proc/self/ns/net")}))
        for node in self.up["nodes"]:
            groups = pathlib.Path(f"/proc/{node['pid']}/cgroup").read_text()
            self.assertIn(node["cgroup"] + "/daemon", groups)
        top = self.node("n1")["cgroup"].split("/")[0]
        weights = {
            file.read_text().strip()
            for name in ("cpu.shares", "cpu.weight")
            for file in pathlib.Path("/sys/fs/cgroup").glob(f"**/{top}/{name}")
        }
        self.assertTrue(
            weights & {"16384", "1600"}, weights
        )  # a busy machine does not starve the cluster
        out = self.shoal("enter", "--node", "n3", "--", "cat", "/proc/net/fib_trie").stdout
        self.assertIn(self.node("n3")["address"], out)

    def test_a_killed_node_refuses_connections_at_once(self):
        self.shoal("kill", "--node", "n2", "--wait", "0")
        address = self.node("n2")["address"]
        program = (
            f"import socket,time; t=time.monotonic()\ntry: socket.create_connection(('{address}',"
            "6443))\n"
            "except ConnectionRefusedError: print(time.monotonic()-t)"
        )
        out = self.shoal("enter", "--node", "n1", "--", sys.executable, "-c", program).stdout
        self.assertLess(float(out), 0.9)  # TCP retransmits an unanswered SYN after 1 s


@needs_root("gives up root itself")
class WithoutRoot(LocalCluster):
    as_nobody = True

    def test_each_node_has_its_own_address(self):
        self.assertEqual(3, len({node["address"] for node in self.up["nodes"]}))
        self.assertEqual([""] * 3, [node["cgroup"] for node in self.up["nodes"]])


class FailedStart(unittest.TestCase):
    def test_up_quotes_the_log_of_a_first_node_that_never_serves(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-test-")))
        for program in (HERE / "standin").iterdir():
            (folder / program.name).write_text("#!/bin/sh\necho the reason\nexec sleep 60\n")
            (folder / program.name).chmod(0o755)
        done = shoal(
            "up",
            "--name",
            f"f{os.getpid()}",
            "--programs",
            folder,
            "--runtime",
            "process",
            "--timeout",
            "3",
            state=folder / "state",
            check=False,
        )
        self.assertRegex(done.stderr, r"not within 3 s. The last lines of its log:\s+the reason")


del LocalCluster  # only its two subclasses run its tests

if __name__ == "__main__":
    # The user nobody may be unable to enter the repository, for example in /root.
    with tempfile.TemporaryDirectory(prefix="shoal-programs-") as copies:
        program = pathlib.Path(sys.argv.pop(1)).resolve()
        os.mkdir(f"{copies}/bin")
        SHOAL = shutil.copy(program, f"{copies}/bin")
        if (libraries := program.parents[1] / "lib/shoal/lib").is_dir():  # those of a package
            shutil.copytree(libraries, f"{copies}/lib/shoal/lib")
        STANDIN = (
            "--programs",
            shutil.copytree(HERE / "standin", f"{copies}/standin"),
            "--runtime",
            "process",
        )
        subprocess.run(["chmod", "-R", "a+rX", copies], check=True)
        unittest.main()
