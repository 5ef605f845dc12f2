"""Tests how a program finds a server, upgrades the connection and reconnects."""

import json
import pathlib
import socket
import ssl
import subprocess
import tempfile
import unittest
from unittest import mock

from fake_shoald import PATIENCE_S, SDK, Peer, Program
from shoal._actor import ActorTable
from shoal._connect import read_settings
from shoal._session import Session
from shoal.wire import SessionError, encode

PUPPET = SDK / "tests/testdata/puppet.py"
UPGRADED = b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: shoal-controller\r\n\r\n"


class ConnectTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test "
            "-addext subjectAltName=DNS:kubernetes -keyout key -out ca".split(),
            cwd=self.folder,
            check=True,
            capture_output=True,
        )
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(self.folder / "ca", self.folder / "key")
        (self.folder / "token").write_text("first\n")

    def listen(self):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        listener.settimeout(PATIENCE_S)
        return listener, f"https://127.0.0.1:{listener.getsockname()[1]}"

    def start(self, url, server_name="kubernetes"):
        return Program(
            self,
            PUPPET,
            {
                "SHOAL_SERVERS": url,
                "SHOAL_TOKEN_FILE": str(self.folder / "token"),
                "SHOAL_CA_FILE": str(self.folder / "ca"),
                "SHOAL_TLS_SERVER_NAME": server_name,
            },
        )

    def accept(self, listener, answer=UPGRADED):
        peer = Peer(self.enterContext(self.tls.wrap_socket(listener.accept()[0], server_side=True)))
        request = peer.socket.recv(4096).decode()
        peer.socket.sendall(answer)
        return peer, request

    def test_it_reconnects_to_a_discovered_server_with_the_new_token_until_it_is_refused(self):
        (first, first_url), (second, second_url) = self.listen(), self.listen()
        program = self.start(first_url)
        body = json.dumps({"message": "not yours"}).encode()
        self.accept(
            first, b"HTTP/1.1 403 Forbidden\r\ncontent-length: %d\r\n\r\n%s" % (len(body), body)
        )
        peer, request = self.accept(first)
        self.assertIn(
            "GET /apis/shoal.dev/v1alpha1/controllers/puppet/session HTTP/1.1\r\n", request
        )
        self.assertIn("Authorization: Bearer first\r\n", request)
        peer.expect("hello")
        peer.send(welcome={"servers": [second_url]})
        large = {"metadata": {"name": "echo"}, "data": "x" * 3_000_000}
        self.assertEqual(json.loads(peer.decide(large)["outcome"]["desired"]["children"][0]), large)
        (self.folder / "token").write_text("second")
        first.close()
        peer.send(goodbye={"reason": "NoLeader", "retry": True})
        peer, request = self.accept(second)
        self.assertIn("Bearer second\r\n", request)
        peer.expect("hello")
        peer.send(goodbye={"reason": "ProtocolTooNew", "message": "upgrade shoald"})
        self.assertEqual(program.wait(), 1)
        self.assertRegex(
            program.log(), r"403 Forbidden: not yours(.|\n)*ProtocolTooNew: upgrade shoald"
        )
        self.assertNotIn("Bearer", program.log())

    def test_it_sends_each_new_token_once(self):
        listener, url = self.listen()
        self.start(url)
        peer, _ = self.accept(listener)
        peer.expect("hello")
        peer.send(welcome={"renewsTokens": True})
        for token in ("second", "third"):
            (self.folder / "token").write_text(token)
            peer.ping()
            self.assertEqual(peer.expect("renewToken"), {"token": token})
            peer.ping()

    def test_it_refuses_a_certificate_for_another_name(self):
        listener, url = self.listen()
        self.start(url, server_name="other")
        self.assertRaises(OSError, self.accept, listener)


class SettingsTest(unittest.TestCase):
    def test_without_settings_it_explains_how_to_run_it(self):
        program = Program(self, PUPPET, {})
        self.assertEqual(program.wait(), 2)
        self.assertIn("shoal controller run", program.log())

    def test_the_defaults_are_those_of_a_pod(self):
        settings = read_settings(
            {"KUBERNETES_SERVICE_HOST": "fd00::1", "KUBERNETES_SERVICE_PORT": "443"}
        )
        self.assertEqual(settings.servers, ["https://[fd00::1]:443"])
        self.assertEqual(settings.token_file, "/var/run/secrets/kubernetes.io/serviceaccount/token")

    def test_bad_urls_are_refused(self):
        for url in ("http://a", "a:6443", "https://a:b", "https://"):
            self.assertRaises(ValueError, read_settings, {"SHOAL_SERVERS": url})

    def test_a_silent_server_ends_the_session(self):
        ours, theirs = socket.socketpair()
        with ours, self.assertRaisesRegex(SessionError, "silent"):
            Session(theirs, dict, ActorTable({}), None).run(encode(hello={}), silence_s_max=0)

    def test_input_that_arrives_while_the_program_is_stopped_is_not_silence(self):
        ours, theirs = socket.socketpair()

        def while_stopped(connected):
            Peer(ours).send(goodbye={"reason": "Test", "message": "bye"})

        with (
            ours,
            mock.patch("shoal._probes.note_progress", while_stopped),
            self.assertRaisesRegex(SessionError, "bye"),
        ):
            Session(theirs, dict, ActorTable({}), None).run(encode(hello={}), silence_s_max=0)


if __name__ == "__main__":
    unittest.main()
