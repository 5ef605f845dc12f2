"""Plays shoald for a controller program, over a socket pair."""

import json
import os
import pathlib
import socket
import subprocess
import sys
import tempfile

from shoal.wire import FrameReader, protocol

PATIENCE_S = 120
SDK = pathlib.Path(__file__).resolve().parent.parent
NOW_UNIX_MS = 1_767_225_600_000  # 2026-01-01T00:00:00Z


class Peer:
    """The server's end of a session. Messages are (name, fields)."""

    def __init__(self, connection):
        connection.settimeout(PATIENCE_S)
        self.socket = connection
        self._frames = FrameReader(protocol.FromProgram)
        self._received = []
        self._last_id = 0

    def send(self, **message):
        self.socket.sendall(protocol.ToProgram.new_message(**message).to_bytes())

    def receive(self):
        while not self._received:
            if not (chunk := self.socket.recv(1 << 16)):
                raise EOFError("the program has closed the session")
            for message in self._frames.feed(chunk):
                self._received.extend(message.to_dict(verbose=True).items())
        return self._received.pop(0)

    def expect(self, name):
        message = self.receive()
        assert message[0] == name, f"expected {name}, got {message}"
        return message[1]

    def ask(self, primary, children=(), **fields):
        """Opens a reconcile and returns its id."""
        self._last_id += 1
        self.send(
            reconcile={
                "id": self._last_id,
                "object": json.dumps(primary),
                "nowUnixMs": NOW_UNIX_MS,
                "children": [json.dumps(child) for child in children],
                **fields,
            }
        )
        return self._last_id

    def decide(self, primary, children=(), **fields):
        self.ask(primary, children, **fields)
        return self.expect("decision")

    def start_actor(self, actor_id, actor_type, config, epoch=1, path=None):
        self.send(
            startActor={
                "id": actor_id,
                "path": path or f"default/a/{actor_id}",
                "type": actor_type,
                "config": json.dumps(config),
                "configNumber": 1,
                "epoch": epoch,
            }
        )

    def configure_actor(self, actor_id, config, number):
        self.send(
            configureActor={"id": actor_id, "config": json.dumps(config), "configNumber": number}
        )

    def report(self):
        return json.loads(self.expect("actorReport")["report"])

    def ping(self):
        """Also shows that the program has read all earlier messages, and had sent nothing else."""
        self.send(ping=7)
        assert self.expect("pong") == 7


class Program:
    """A process that ends with the test."""

    def __init__(self, test, path, environment, **options):
        self._log = test.enterContext(tempfile.TemporaryFile("a+"))
        clean = {
            key: value
            for key, value in os.environ.items()
            if not key.startswith(("SHOAL_", "KUBERNETES_"))
        }
        self.process = subprocess.Popen(
            [sys.executable, "-B", path], env={**clean, **environment}, stderr=self._log, **options
        )
        test.addCleanup(self.kill)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def wait(self):
        return self.process.wait(PATIENCE_S)

    def log(self):
        self._log.seek(0)
        return self._log.read()


class FakeShoald(Peer):
    """Starts a program and makes it the active process."""

    def __init__(self, test, path, epoch=1, **environment):
        ours, theirs = socket.socketpair()
        super().__init__(test.enterContext(ours))
        with theirs:
            self.program = Program(
                test,
                path,
                {"SHOAL_CONTROLLER_FD": str(theirs.fileno()), **environment},
                pass_fds=[theirs.fileno()],
            )
        try:
            self.hello = self.expect("hello")
        except EOFError:
            test.fail(f"the program has ended:\n{self.program.log()}")
        self.send(welcome={"protocol": 1, "node": "n1", "messageBytesMax": 1 << 22})
        self.send(lead={"epoch": epoch})
