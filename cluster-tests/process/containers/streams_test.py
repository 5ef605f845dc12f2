"""kubectl exec, cp, attach, port-forward, debug and top, through a node that does not run the pod.

streams_test.py SHOAL-BINARY [NAMES OF TESTS]
"""

import base64
import fcntl
import hashlib
import http.client
import json
import os
import pty
import re
import signal
import struct
import termios
import time

import websocket
from harness.containers import BUSYBOX, DEFAULT, PODS, pod
from harness.processes import pids_of
from harness.waiting import PATIENCE_S, until
from suite import ContainerTest, main

SERVER = (
    "echo started; head -c 8000000 /dev/urandom > /tmp/big; exec httpd -f -p 127.0.0.1:80 -h /tmp"
)
PROTOCOLS = {"WebSocket": "true", "SPDY": "false"}


class Streams(ContainerTest):
    @classmethod
    def setUpClass(cls):
        cls.entry, cls.host, cls.leader = cls.cluster.three_voters()
        probe = {
            "exec": {"command": ["wget", "--spider", "127.0.0.1/big"]},
            "periodSeconds": 2,
            "timeoutSeconds": 60,
        }
        cls.cluster.create(
            pod(
                "far",
                SERVER,
                {"startupProbe": {**probe, "failureThreshold": 99}},
                nodeName=cls.host,
            )
        )
        cls.cluster.wait_ready("far")

    @classmethod
    def tearDownClass(cls):
        """A node is dead now, so the check for remains of pods is left to the other files."""

    def start(self, *words, protocol="WebSocket", **files):
        return self.start_kubectl(
            *words,
            node=self.entry,
            **files,
            env={
                **os.environ,
                "KUBECTL_REMOTE_COMMAND_WEBSOCKETS": PROTOCOLS[protocol],
                "KUBECTL_PORT_FORWARD_WEBSOCKETS": PROTOCOLS[protocol],
            },
        )

    def run_kubectl(self, *words, given=b"", **options):
        process = self.start(*words, **options)
        output, errors = process.communicate(given)
        self.assertEqual(process.returncode, 0, errors)
        return output

    def assert_protocol(self, protocol, log):
        """kubectl silently falls back to SPDY, with POST, if a WebSocket fails."""
        methods = re.findall(rb'verb="(\w+)" .*status="101', log)
        self.assertEqual(methods, [b"GET" if protocol == "WebSocket" else b"POST"], log)

    def test_exec_has_input_two_outputs_and_an_exit_code(self):
        data = os.urandom(8_000_000)
        for protocol in PROTOCOLS:
            process = self.start(
                "exec",
                "-v6",
                "-i",
                "far",
                "--",
                "sh",
                "-c",
                "cat; echo a b >&2; exit 3",
                protocol=protocol,
            )
            output, errors = process.communicate(data)
            self.assertEqual(process.returncode, 3, errors)
            self.assertTrue(output == data)
            self.assertIn(b"a b\n", errors)
            self.assert_protocol(protocol, errors)
        self.assertIn(b"not found", self.start("exec", "far", "--", "missing").communicate()[1])

    def test_a_terminal_follows_the_size_of_the_window(self):
        ours, theirs = pty.openpty()
        script = (
            'for size in "30 90" "40 99"; do until [ "$(stty size)" = "$size" ]; do sleep 0.1; '
            "done; echo is $size; done"
        )
        fcntl.ioctl(ours, termios.TIOCSWINSZ, struct.pack("4H", 30, 90, 0, 0))
        process = self.start(
            "exec", "-it", "far", "--", "sh", "-c", script, stdin=theirs, stdout=theirs
        )
        os.close(theirs)
        with open(ours) as terminal:
            next(line for line in terminal if "is 30 90" in line)
            fcntl.ioctl(ours, termios.TIOCSWINSZ, struct.pack("4H", 40, 99, 0, 0))
            process.send_signal(signal.SIGWINCH)
            next(line for line in terminal if "is 40 99" in line)
            self.assertEqual(process.wait(), 0)

    def test_a_client_that_does_not_read_stops_the_command(self):
        size = 100_000_000
        process = self.start(
            "exec", "far", "--", "sh", "-c", "dd if=/dev/zero bs=100000 count=1000; touch /tmp/done"
        )
        process.stdout.peek(1)
        time.sleep(2)
        self.assertNotIn(b"done", self.run_kubectl("exec", "far", "--", "ls", "/tmp"))
        self.assertEqual(len(process.stdout.read()), size)

    def test_cp_in_both_directions(self):
        there, back = self.cluster.folder / "there", self.cluster.folder / "back"
        there.write_bytes(os.urandom(3_000_000))
        self.run_kubectl("cp", there, "far:/tmp/copy")
        self.run_kubectl("cp", "far:/tmp/copy", back)
        self.assertTrue(back.read_bytes() == there.read_bytes())

    def test_attach_and_debug(self):
        self.cluster.create(pod("cat", "exec cat", {"stdin": True}, nodeName=self.host))
        self.cluster.wait_ready("cat")
        self.assert_echoes(self.attached(self.start("attach", "-qi", "cat")))
        self.assert_echoes(
            self.attached(
                self.start(
                    "debug", "-qi", "cat", "--profile=baseline", "--image", BUSYBOX, "--", "cat"
                )
            )
        )

    def test_port_forward_reaches_the_loopback_of_the_pod(self):
        expected = self.run_kubectl("exec", "far", "--", "md5sum", "/tmp/big").split()[0].decode()
        for protocol in PROTOCOLS:
            process = self.start(
                "port-forward", "-v6", "--address=127.0.0.1", "far", ":80", protocol=protocol
            )
            address = process.stdout.readline().split()[2].decode()
            for _ in range(2):
                link = http.client.HTTPConnection(address, timeout=PATIENCE_S)
                link.request("GET", "/big")
                self.assertEqual(hashlib.md5(link.getresponse().read()).hexdigest(), expected)
            process.kill()
            self.assert_protocol(protocol, process.stderr.read())

    def messages(self, path, subprotocol, *sent):
        host = self.cluster.nodes[self.entry]["api"].split("//")[1]
        socket = websocket.create_connection(
            f"wss://{host}{PODS}/far/{path}",
            PATIENCE_S,
            subprotocols=[subprotocol],
            sslopt={"context": self.cluster.api.tls},
            http_no_proxy=["*"],
        )
        self.addCleanup(socket.shutdown)
        for message in sent:
            socket.send_binary(message)
        while (frame := socket.recv_data())[0] != websocket.ABNF.OPCODE_CLOSE:
            yield frame[1]

    def test_the_websocket_protocols_of_other_clients(self):
        messages = list(self.messages("exec?command=echo&command=hi&stdout=1", "v4.channel.k8s.io"))
        self.assertIn(b"\x01hi\n", messages)
        self.assertEqual(json.loads(messages[-1][1:])["status"], "Success")
        self.assertIn(
            b"\x01hi\n", self.messages("exec?command=echo&command=hi&stdout=1", "channel.k8s.io")
        )
        answers = self.messages(
            "portforward?ports=80", "v4.channel.k8s.io", b"\0HEAD /big HTTP/1.0\r\n\r\n"
        )
        self.assertTrue(any(b"200 OK" in message for message in answers))
        self.assertIn(b"started\n", self.messages("log", "binary.k8s.io"))
        self.assertIn(base64.b64encode(b"started\n"), self.messages("log", "base64.binary.k8s.io"))

    def test_the_proxy_of_a_service_reaches_a_pod_of_another_node(self):
        self.cluster.create(pod("web", "exec httpd -f -p 8080 -h /etc", nodeName=self.host))
        self.cluster.create(
            {
                "kind": "Service",
                "metadata": {"name": "web"},
                "spec": {
                    "selector": {"app": "web"},
                    "ports": [{"name": "www", "port": 80, "targetPort": 8080}],
                },
            }
        )
        for name in "web:www", "http:web:80":
            path = f"{DEFAULT}/services/{name}/proxy/hostname"
            until(name, lambda: self.cluster.api.get(path), lambda text: text == "web\n")

    def test_logs_are_followed_to_the_end_when_the_pod_is_deleted(self):
        self.cluster.create(
            pod(
                "leaves",
                "trap 'echo bye; exit' TERM; echo up; sleep 999 & wait",
                terminationGracePeriodSeconds=999,
                nodeName=self.host,
            )
        )
        until("the start", lambda: self.cluster.logs("leaves"))
        reader = self.start("logs", "-f", "leaves")
        self.assertEqual(b"up\n", reader.stdout.readline())
        self.run_kubectl("delete", "pod", "leaves")
        self.assertEqual((b"bye\n", 0), (reader.stdout.read(), reader.wait()))

    def test_logs_of_the_previous_run_and_of_a_period(self):
        script = "test -e /v/ran || { touch /v/ran; echo first; exit 1; }; seq 3; exec cat"
        self.cluster.create(
            pod(
                "logs",
                script,
                {"volumeMounts": [{"name": "v", "mountPath": "/v"}], "stdin": True},
                volumes=[{"name": "v", "emptyDir": {}}],
                nodeName=self.host,
            )
        )
        until("the second run", lambda: self.cluster.logs("logs"), lambda text: text == "1\n2\n3\n")
        until(
            "the lines too old",
            lambda: self.run_kubectl("logs", "logs", "--since=2s"),
            lambda text: not text,
        )
        self.assertEqual(
            b"first\n",
            self.run_kubectl("logs", "logs", "-f", "--previous", "--since=1h", "--tail=5"),
        )
        self.assertEqual(b"2\n3\n", self.run_kubectl("logs", "logs", "--since=1h", "--tail=2"))
        self.assertEqual("1\n2\n3\n", self.cluster.logs("logs", f"sinceSeconds={2**63 - 1}"))

    def test_stats_summary(self):
        path = f"/api/v1/nodes/{self.host}/proxy/stats/summary"
        summary = json.loads(self.run_kubectl("get", "--raw", path))
        (far,) = (each for each in summary["pods"] if each["podRef"]["name"] == "far")
        for part, figure in ("cpu", "usageCoreNanoSeconds"), ("memory", "workingSetBytes"):
            self.assertTrue(
                0 < far["containers"][0][part][figure] < summary["node"][part][figure], summary
            )
        self.assertGreater(summary["node"]["fs"]["availableBytes"], 0)
        self.assertEqual("eth0", far["network"]["name"])
        self.assertLess(far["network"]["rxBytes"], summary["node"]["network"]["rxBytes"])
        (token,) = until(
            "the volumes",
            lambda: [
                each
                for each in self.cluster.api.get(path)["pods"]
                if each["podRef"]["name"] == "far"
            ],
            lambda found: found[0]["volume"],
        )[0]["volume"]
        self.assertTrue(0 < token["usedBytes"] < token["capacityBytes"], token)

    def test_top(self):
        """The answer leaves out a node that needs more than a second."""
        for words, row, count in (
            (("pod", "far"), rb"\nfar +\d+m +\d+Mi", 1),
            (("node",), rb"\nn\d +[1-9]\d*m +\d+% +[1-9]\d+Mi", 3),
        ):
            until(
                f"top {words}",
                lambda: b"".join(self.start("top", *words).communicate()),
                lambda output: len(re.findall(row, output)) == count,
            )

    def test_when_the_leader_dies_a_session_continues_and_when_containerd_dies_it_fails(self):
        """Runs last, because tests are ordered by name."""
        sessions = [
            self.start("exec", "-i", "far", "--", "cat", protocol=protocol)
            for protocol in PROTOCOLS
        ]
        self.cluster.create(pod("attached", "exec cat", {"stdin": True}, nodeName=self.host))
        self.cluster.wait_ready("attached")
        sessions.append(self.attached(self.start("attach", "-qi", "attached")))
        log, forward = (
            self.start("logs", "-f", "attached"),
            self.start("port-forward", "--address=127.0.0.1", "far", ":80"),
        )
        link = http.client.HTTPConnection(
            forward.stdout.readline().split()[2].decode(), timeout=PATIENCE_S
        )
        for session in sessions:
            self.assert_echoes(session)
        self.assert_prints(log, b"echo\n")
        self.cluster.shoal("kill", "--node", self.leader)
        self.assertEqual(self.run_kubectl("exec", "far", "--", "echo", "new"), b"new\n")
        for session in sessions:
            self.assert_echoes(session)
        self.assert_prints(log, b"echo\n")
        link.request("GET", "/big")
        self.assertEqual(len(link.getresponse().read()), 8_000_000)
        for pid in pids_of(str(self.cluster.folder / f"nodes/{self.host}/containerd.toml")):
            if os.readlink(f"/proc/{pid}/exe").endswith("/containerd"):
                os.kill(pid, signal.SIGKILL)
        self.assertIn(b"before it reported an exit code", sessions[0].stderr.read())
        self.assertEqual(sessions[0].wait(), 1)


if __name__ == "__main__":
    main("streams", nodes=3)
