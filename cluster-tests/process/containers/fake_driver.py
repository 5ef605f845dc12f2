"""A CSI and DRA driver for tests. Its volumes are folders, which it mounts.

    fake_driver.py FOLDER NODE

It appends each call to FOLDER/calls. A method fails while the file FOLDER/METHOD exists, with the
gRPC code in that file.
"""

import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc
from protobuf_fields import Message, field

FOLDER, NODE = Path(sys.argv[1]), sys.argv[2]
NAME = "fake.test"
ENDPOINT = "/var/lib/kubelet/plugins/fake.sock"


def is_mounted(path):
    return f" {path} " in Path("/proc/self/mounts").read_text()


def mount(source, target):
    if not is_mounted(target):
        subprocess.run(["mount", "--bind", source, target], check=True)


def unmount(path):
    if is_mounted(path):
        subprocess.run(["umount", path], check=True)


def disk(volume):
    (FOLDER / volume).mkdir(0o755, exist_ok=True)
    return FOLDER / volume


class Driver(grpc.GenericRpcHandler):
    """Each method can add to `call`, and returns the response."""

    def __init__(self, kind, name, version):
        self.name, self.info = (
            name,
            field(1, kind) + field(2, name) + field(3, ENDPOINT) + field(4, version),
        )

    def service(self, details):
        method = details.method.split("/")[-1]

        def handle(data, context):
            if (FOLDER / method).exists():
                if method == "NodePublishVolume":  # it fails halfway
                    self.NodePublishVolume(Message(data), {})
                context.abort(grpc.StatusCode[(FOLDER / method).read_text()], "the disk is on fire")
            call = {"method": method, "node": NODE}
            if method.endswith("Volume"):
                call["of"] = Message(data).text(1)
            response = getattr(self, method)(Message(data), call)
            with open(FOLDER / "calls", "a") as calls:
                calls.write(json.dumps(call) + "\n")
            return response or b""

        return grpc.unary_unary_rpc_method_handler(handle)

    def GetInfo(self, request, call):
        return self.info

    def NotifyRegistrationStatus(self, request, call):
        call.update(of=self.name, error=request.text(2))

    def NodeGetInfo(self, request, call):
        return (
            field(1, f"id-{NODE}")
            + field(2, 20)
            + field(3, field(1, field(1, f"{NAME}/rack") + field(2, NODE)))
        )

    def NodeGetCapabilities(self, request, call):
        stage, expand = 1, 3
        return b"".join(field(1, field(1, field(1, each))) for each in (stage, expand))

    def NodeStageVolume(self, request, call):
        call.update(attachment=request.map(2), secrets=request.map(5))
        mount(disk(request.text(1)), request.text(3))

    def NodeUnstageVolume(self, request, call):
        unmount(request.text(2))

    def NodePublishVolume(self, request, call):
        call.update(secrets=request.map(7), context=request.map(8))
        staging, target = request.text(3), Path(request.text(4))
        assert not staging or is_mounted(staging)
        is_block = 1 in Message(request.get(5)).fields
        target.touch() if is_block else target.mkdir(exist_ok=True)
        mount("/dev/zero" if is_block else staging or disk(request.text(1)), target)

    def NodeUnpublishVolume(self, request, call):
        unmount(request.text(2))
        if os.path.isfile(request.text(2)):
            os.unlink(request.text(2))

    def NodeExpandVolume(self, request, call):
        call.update(bytes=Message(request.get(3)).get(1))

    def NodePrepareResources(self, request, call):
        return self.answer_claim(request, call, field(1, field(4, f"{NAME}/gpu=0")))

    def NodeUnprepareResources(self, request, call):
        return self.answer_claim(request, call, b"")

    def answer_claim(self, request, call, result):
        claim = Message(request.get(1))
        call.update(of=claim.text(3))
        return field(1, field(1, claim.text(2)) + field(2, result))


def serve(path, *identity):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    server = grpc.server(ThreadPoolExecutor(4), [Driver(*identity)])
    server.add_insecure_port("unix:" + path)
    server.start()
    return server


REGISTRY = "/var/lib/kubelet/plugins_registry"
servers = [
    serve(ENDPOINT, "", "", ""),
    serve(f"{REGISTRY}/csi.sock", "CSIPlugin", NAME, "1.0.0"),
    serve(f"{REGISTRY}/dra.sock", "DRAPlugin", NAME, "v1.DRAPlugin"),
    serve(f"{REGISTRY}/bad/name.sock", "CSIPlugin", "../escape", "1.0.0"),
]
sys.stdin.read()  # exit when the test closes the pipe
for each in servers:
    each.stop(0).wait()
