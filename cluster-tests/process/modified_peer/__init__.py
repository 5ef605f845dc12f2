"""Runs the program modified-peer. Messages are values in the JSON form of Cap'n Proto, which
`capnp` converts."""

import functools
import json
import pathlib
import re
import subprocess

from harness.programs import ROOT
from harness.waiting import killed_if_late, until

REPLY = {"reply": {"id": 1}}
TRANSIENT = ("ServiceUnavailable", "Timeout", "TooManyRequests")


class PeerRefused(Exception):
    """The text begins with the reason, such as Forbidden."""


@functools.cache
def convert(forms, type_, data):
    file, name = type_.split(":")
    return subprocess.run(
        ["capnp", "convert", "-I", ROOT, forms, ROOT / f"schema/{file}.capnp", name],
        input=data,
        stdout=subprocess.PIPE,
        check=True,
    ).stdout


def encode(type_, value):
    """`type_` is a file below schema/ and one of its structs, such as messages/peers:PeerMail."""
    return convert("json:binary", type_, json.dumps(value).encode())


def decode(type_, data):
    return json.loads(convert("binary:json", type_, bytes(data)))


def every_message(type_):
    """Returns an empty value for each member of a union, also for members that are added later."""
    file, name = type_.split(":")
    body = re.search(
        rf"^struct {name}\b.*?^}}", (ROOT / f"schema/{file}.capnp").read_text(), re.M | re.S
    )[0]
    return {
        member: None if of == "Void" else {}
        for member, of in re.findall(r"^ +(\w+) @\d+ :([\w.]+)", body, re.M)
    }


class ModifiedPeer:
    """Kills a node, and takes its place until close()."""

    def __init__(self, programs, node):
        node.process.kill()
        node.process.wait()
        self.process = subprocess.Popen(
            [pathlib.Path(programs, "modified-peer"), node.data],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )

    def close(self):
        self.process.kill()
        self.process.communicate()

    def send_once(self, verb, to, target, payload):
        """Returns whether the request has succeeded, and the answer or the text of the error."""
        with killed_if_late(self.process):
            self.process.stdin.write(f"{verb} {to} {target} {len(payload)}\n".encode() + payload)
            self.process.stdin.flush()
            outcome, size = self.process.stdout.readline().split()
            answer = self.process.stdout.read(int(size))
        return (True, answer) if outcome == b"ok" else (False, answer.decode())

    def send(self, verb, to, target, payload):
        """Returns the answer, or raises PeerRefused. Repeats the request while the receiver is away
        or busy."""
        ok, answer = until(
            f"{to} answers",
            lambda: self.send_once(verb, to, target, payload),
            lambda result: result[0] or not result[1].startswith(TRANSIENT),
        )
        if not ok:
            raise PeerRefused(answer)
        return answer
