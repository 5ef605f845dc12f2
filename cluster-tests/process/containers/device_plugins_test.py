"""Device plugins, with fake_device_plugin.py."""

import json
import subprocess
from pathlib import Path

from harness.containers import IDLE, PODS, pod
from harness.waiting import until
from suite import ContainerTest, main

GPU = "fake.test/gpu"


def user(name, count=1):
    return pod(
        name,
        f"echo $GPUS $(ls /dev/gpu* /gpu-tools/devices); {IDLE}",
        {"resources": {"limits": {GPU: count}}},
    )


class DevicePlugins(ContainerTest):
    def setUp(self):
        self.folder = self.cluster.folder / self.id()
        self.folder.mkdir()
        self.addCleanup(self.cluster.delete_pods)

    def start_plugin(self, *mode):
        # Only Debian's own interpreter finds the package python3-grpcio.
        plugin = subprocess.Popen(
            [
                "nsenter",
                "-t",
                str(self.cluster.nodes["n1"]["guard_pid"]),
                "-m",
                "/usr/bin/python3",
                "-B",
                Path(__file__).resolve().with_name("fake_device_plugin.py"),
                self.folder,
                *mode,
            ],
            stdin=subprocess.PIPE,
        )
        self.addCleanup(lambda: plugin.poll() is None and plugin.communicate())
        return plugin

    def set_health(self, *healthy):
        (self.folder / "new").write_text(
            json.dumps(
                {f"gpu{i}": "Healthy" if each else "Unhealthy" for i, each in enumerate(healthy)}
            )
        )
        (self.folder / "new").rename(self.folder / "devices")

    def wait_amounts(self, capacity, allocatable):
        until(
            "the amounts",
            lambda: self.cluster.api.get("/api/v1/nodes/n1")["status"],
            lambda status: (
                [status["capacity"][GPU], status["allocatable"][GPU]]
                == [str(capacity), str(allocatable)]
            ),
        )

    def wait_device(self, name, device):
        until(
            f"{name} has {device}",
            lambda: self.cluster.logs(name),
            f"{device} /dev/{device} /gpu-tools/devices\n".__eq__,
        )

    def test_devices_stay_with_their_pods_through_restarts(self):
        self.set_health(True, True, False)
        plugin = self.start_plugin()
        self.wait_amounts(3, 2)
        self.cluster.create(user("first"))
        self.wait_device("first", "gpu1")  # the plugin prefers the last one

        (self.folder / "broken").touch()
        self.cluster.shoal("kill", "--process", "n1")
        until("the second pod", lambda: self.cluster.create(user("second")))
        self.cluster.wait_event("second", "FailedAllocateDevices", "Allocate: the fan has stopped")
        (self.folder / "broken").unlink()
        self.wait_device("second", "gpu0")

        self.cluster.create(user("third"))
        self.cluster.wait_event("third", "FailedScheduling", f"Insufficient {GPU}")
        plugin.communicate()
        self.wait_amounts(3, 0)
        self.cluster.api.call("DELETE", f"{PODS}/first")
        self.start_plugin()
        self.wait_device("third", "gpu1")
        self.set_health(True, True, True, True)
        self.wait_amounts(4, 4)
        self.assertEqual(
            (self.folder / "calls").read_text().split(),
            [f"{method}:gpu{i}" for i in (1, 0, 1) for method in ("Allocate", "PreStart")],
        )

    def test_a_plugin_can_register_like_a_driver(self):
        self.set_health(True)
        self.start_plugin("discovered")
        self.wait_amounts(1, 1)
        self.cluster.create(user("only"))
        self.wait_device("only", "gpu0")


if __name__ == "__main__":
    main("devices")
