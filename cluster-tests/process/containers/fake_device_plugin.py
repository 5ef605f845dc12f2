"""A device plugin for tests. It offers fake.test/gpu, and registers again when its socket is
removed.

    fake_device_plugin.py FOLDER [discovered]

FOLDER/devices has the health of each device as JSON. Calls are appended to FOLDER/calls. Allocate
fails while FOLDER/broken exists. With `discovered`, the plugin puts its socket into
plugins_registry instead of calling Register.
"""

import json
import os
import select
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc
from protobuf_fields import Message, field

FOLDER, DISCOVERED = Path(sys.argv[1]), "discovered" in sys.argv
RESOURCE, KUBELET = "fake.test/gpu", "/var/lib/kubelet/device-plugins/kubelet.sock"
SOCKET = f"/var/lib/kubelet/{'plugins_registry' if DISCOVERED else 'device-plugins'}/gpu.sock"


def note(method, request):
    ids = [each.decode() for each in request.fields.get(1, [])]
    with open(FOLDER / "calls", "a") as calls:
        calls.write(f"{method}:{','.join(ids)}\n")
    return ids


class Plugin(grpc.GenericRpcHandler):
    def service(self, details):
        name = details.method.split("/")[-1]
        kind = (
            grpc.unary_stream_rpc_method_handler
            if name == "ListAndWatch"
            else grpc.unary_unary_rpc_method_handler
        )
        return kind(getattr(self, name), Message)

    def GetInfo(self, request, context):
        return field(1, "DevicePlugin") + field(2, RESOURCE) + field(4, "v1beta1")

    def NotifyRegistrationStatus(self, request, context):
        return b""

    def GetDevicePluginOptions(self, request, context):
        pre_start, has_preference = field(1, 1), field(2, 1)
        return pre_start + has_preference

    def ListAndWatch(self, request, context):
        sent = None
        while context.is_active():
            if (devices := json.loads((FOLDER / "devices").read_text())) != sent:
                yield b"".join(
                    field(1, field(1, name) + field(2, health)) for name, health in devices.items()
                )
            sent = devices
            time.sleep(0.1)

    def GetPreferredAllocation(self, request, context):
        return field(1, field(1, max(Message(request.get(1)).fields[1])))

    def Allocate(self, request, context):
        if (FOLDER / "broken").exists():
            context.abort(grpc.StatusCode.INTERNAL, "the fan has stopped")
        ids = note("Allocate", Message(request.get(1)))
        variable = field(1, field(1, "GPUS") + field(2, ",".join(ids)))
        mount = field(2, field(1, "/gpu-tools") + field(2, str(FOLDER)) + field(3, 1))
        devices = [
            field(3, field(1, f"/dev/{each}") + field(2, "/dev/zero") + field(3, "rw"))
            for each in ids
        ]
        return field(1, variable + mount + b"".join(devices))

    def PreStartContainer(self, request, context):
        note("PreStart", request)
        return b""


def register():
    # As in Go, the authority is the path of the socket.
    with grpc.insecure_channel("unix:" + KUBELET, [("grpc.default_authority", KUBELET)]) as channel:
        call = channel.unary_unary("/v1beta1.Registration/Register")
        call(
            field(1, "v1beta1") + field(2, "gpu.sock") + field(3, RESOURCE),
            wait_for_ready=True,
            timeout=120,
        )


def test_has_ended():
    return bool(select.select([sys.stdin], [], [], 0.1)[0])


while not test_has_ended():
    server = grpc.server(ThreadPoolExecutor(8), [Plugin()])
    server.add_insecure_port("unix:" + SOCKET)
    server.start()
    if not DISCOVERED:
        register()
    while os.path.exists(SOCKET) and not test_has_ended():
        pass
    server.stop(0).wait()
