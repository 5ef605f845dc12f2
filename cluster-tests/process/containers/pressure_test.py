"""Cgroups and evictions. The node reserves almost all memory and PIDs, and keeps its pods on a
small tmpfs."""

import os
from pathlib import Path

from harness.containers import BUSYBOX, IDLE, container, pod
from harness.waiting import until
from suite import ContainerTest, main

NODE = "/api/v1/nodes/n1"
MEMORY = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
PIDS = min(int(Path("/proc/sys/kernel", name).read_text()) for name in ("pid_max", "threads-max"))
FLAGS = [
    f"--system-reserved=memory={MEMORY - (400 << 20)},pid={PIDS - 400}",
    "--eviction-pressure-seconds=3",
    "--eviction-hard=memory.available<200Mi,nodefs.available<8Mi,nodefs.inodesFree<500",
    "--eviction-soft=pid.available<200",
    "--eviction-soft-seconds=1",
]
PODS_DIR = "/var/lib/kubelet/pods"
CGROUP_V2 = Path("/sys/fs/cgroup/cgroup.controllers").exists()


def writer(name, script, volume=(), app=(), **spec):
    return pod(
        name,
        f"{script}; {IDLE}",
        {"volumeMounts": [{"name": "v", "mountPath": "/v"}], **dict(app)},
        volumes=[{"name": "v", "emptyDir": dict(volume)}],
        **spec,
    )


def fill(path, mebibytes):
    return f"dd if=/dev/zero of={path} bs=1M count={mebibytes}"


class Pressure(ContainerTest):
    @classmethod
    def setUpClass(cls):
        cls.cluster.on_node(f"mount -t tmpfs -o size=32m,nr_inodes=1000 small {PODS_DIR}")
        cls.cluster.create(pod("bystander"))
        cls.cluster.wait_ready("bystander")

    @classmethod
    def remains(cls):
        return "\n".join(
            line for line in super().remains().splitlines() if not line.startswith("small ")
        )

    def tearDown(self):
        until(
            "no pressure",
            lambda: self.cluster.api.get(NODE)["status"]["conditions"],
            lambda conditions: (
                [each["type"] for each in conditions if each["status"] == "True"] == ["Ready"]
            ),
        )
        self.wait_taints()
        self.assertEqual(
            0,
            self.cluster.wait_ready("bystander")["status"]["containerStatuses"][0]["restartCount"],
        )

    def wait_taints(self, *names):
        until(
            "the taints",
            lambda: [each["key"] for each in self.cluster.api.get(NODE)["spec"].get("taints", [])],
            lambda keys: keys == [f"node.kubernetes.io/{name}-pressure" for name in names],
        )

    def evicted(self, name, text):
        status = self.cluster.wait(name, lambda status: status["phase"] == "Failed")
        self.assertEqual("Evicted", status["reason"])
        self.assertIn(text, status["message"])
        self.cluster.wait_event(name, "Evicted", text)
        return status

    def wait_setting(self, cgroup, v1, v2):
        file, value = v2 if CGROUP_V2 else v1
        path = Path(
            "/sys/fs/cgroup",
            "" if CGROUP_V2 else file.split(".")[0],
            self.cluster.nodes["n1"]["cgroup"],
            cgroup,
            file,
        )
        until(path, lambda: path.read_text().split()[0], lambda text: text == str(value))

    def test_cgroups(self):
        def start(name, **spec):
            self.cluster.create(pod(name, f"cat /proc/self/oom_score_adj; {IDLE}", **spec))
            return self.cluster.wait_ready(name)["metadata"]["uid"]

        whole = start("whole", resources={"limits": {"cpu": "300m", "memory": "40Mi"}})
        burstable = start(
            "burstable",
            app={"resources": {"requests": {"cpu": "250m"}, "limits": {"memory": "100Mi"}}},
        )
        for cgroup, limit in (
            ("kubepods", 400 << 20),
            (f"kubepods/pod{whole}", 40 << 20),
            (f"kubepods/burstable/pod{burstable}", 100 << 20),
        ):
            self.wait_setting(cgroup, ("memory.limit_in_bytes", limit), ("memory.max", limit))
        self.wait_setting(f"kubepods/pod{whole}", ("cpu.cfs_quota_us", 30000), ("cpu.max", 30000))
        self.wait_setting("kubepods/burstable", ("cpu.shares", 256), ("cpu.weight", 10))
        self.wait_setting("kubepods/besteffort", ("cpu.shares", 2), ("cpu.weight", 1))
        score = until("the OOM score", lambda: self.cluster.logs("burstable"))
        self.assertEqual(min(999, 1000 - 1000 * (100 << 20) // MEMORY), int(score))
        self.assertEqual("200Mi", self.cluster.api.get(NODE)["status"]["allocatable"]["memory"])
        for cores in 1, 2, 1:
            limits = {"resources": {"limits": {"cpu": cores}}}
            self.cluster.patch(
                "burstable/resize", {"spec": {"containers": [{"name": "app", **limits}]}}
            )
            self.wait_setting(
                f"kubepods/burstable/pod{burstable}",
                ("cpu.cfs_quota_us", cores * 100000),
                ("cpu.max", cores * 100000),
            )
            self.cluster.wait_container(
                "burstable", lambda c: c["resources"]["limits"]["cpu"] == str(cores)
            )

    def test_memory(self):
        self.cluster.create(writer("memory", fill("/v/f", 220), {"medium": "Memory"}))
        status = self.evicted(
            "memory", "The node was low on resource: memory. Threshold quantity: 200Mi"
        )
        self.assertIn("TerminationByKubelet", [each.get("reason") for each in status["conditions"]])
        self.cluster.wait_event("n1", "EvictionThresholdMet", "Attempting to reclaim memory")
        self.cluster.wait_event("n1", "NodeHasSufficientMemory")

    def test_pids(self):
        self.cluster.create(
            pod(
                "pids",
                "trap 'sleep 2; exit 5' TERM; for i in $(seq 220); do sleep 999 & done; wait",
                terminationGracePeriodSeconds=30,
            )
        )
        self.evicted("pids", "low on resource: pids")
        self.assertEqual(
            5, self.terminated("pids")["exitCode"], "a soft threshold grants the grace period"
        )
        self.cluster.wait_event("n1", "NodeHasSufficientPID")

    def test_an_eviction_continues_after_a_restart(self):
        self.cluster.create(
            pod(
                "job",
                "trap 'killall sleep; echo stopping; sleep 20; exit 0' TERM; for i in $(seq 220); "
                "do sleep 999 & done; wait",
                terminationGracePeriodSeconds=30,
                restartPolicy="Never",
            )
        )
        until("the signal", lambda: self.cluster.logs("job"))
        until(
            "the record", lambda: self.cluster.on_node(f"grep -ls pids {PODS_DIR}/*/evicted; true")
        )
        self.cluster.shoal("kill", "--process", "n1")
        self.evicted("job", "low on resource: pids")

    def test_a_full_disk(self):
        self.cluster.create(writer("disk", fill("/v/f", 40)))
        self.evicted("disk", "low on resource: ephemeral-storage")

    def test_inodes(self):
        self.cluster.create(writer("inodes", "cd /v; touch $(seq 600)"))
        self.evicted("inodes", "low on resource: inodes")

    def test_storage_limits(self):
        def limit(size):
            return {"resources": {"limits": {"ephemeral-storage": size}}}

        self.cluster.create(writer("volume", fill("/v/f", 2), {"sizeLimit": "1Mi"}))
        self.cluster.create(writer("total", fill("/v/f", 2), app=limit("1Mi")))
        self.cluster.create(
            pod(
                "layer",
                containers=[
                    container("app", f"{fill('/f', 2)}; {IDLE}", **limit("1Mi")),
                    container("other", **limit("9Mi")),
                ],
            )
        )
        for name, file in ("hosts", "/etc/hosts"), ("message", "/dev/termination-log"):
            self.cluster.create(writer(name, fill(file, 2), app=limit("1Mi")))
        deep = "/v" + "/d" * 300
        self.cluster.create(
            writer("deep", f"mkdir -p {deep}; {fill(deep + '/f', 2)}", {"sizeLimit": "1Mi"})
        )
        self.evicted("deep", "exceeds the limit")
        until(
            "the files deleted", lambda: not self.cluster.on_node(f"find {PODS_DIR} -name d -prune")
        )
        self.evicted("volume", 'Usage of EmptyDir volume "v" exceeds the limit "1Mi"')
        for name in "total", "hosts", "message":
            self.evicted(name, "exceeds the total limit of containers 1Mi")
        self.evicted("layer", 'Container app exceeded its local ephemeral storage limit "1Mi"')

    def test_the_node_lists_its_images(self):
        until(
            "the image",
            lambda: self.cluster.api.get(NODE)["status"].get("images", []),
            lambda images: any(
                BUSYBOX in each["names"] and each["sizeBytes"] > 0 for each in images
            ),
        )

    def test_under_lasting_pressure_only_critical_pods_run(self):
        self.cluster.delete_pods()
        self.cluster.on_node(fill(f"{PODS_DIR}/foreign", 28))
        self.wait_taints("disk")
        self.cluster.shoal("kill", "n1/resources")
        self.cluster.create(
            pod("bystander", nodeName="n1", priorityClassName="system-node-critical")
        )
        self.cluster.create(pod("refused", nodeName="n1"))
        self.evicted("refused", "The node had condition: [DiskPressure]")
        self.cluster.wait_ready("bystander")
        self.cluster.on_node(f"rm {PODS_DIR}/foreign")


if __name__ == "__main__":
    main("pressure", FLAGS)
