"""Tests that need a whole machine: cgroup v2, swap, systemd and reboots. The script `run` starts
them."""

import json
import re
import unittest

from guest import ADDRESS, Guest
from harness.containers import DEFAULT, IDLE, pod
from harness.waiting import until
from installed_node import DATA, SYSTEMD_CGROUP, InstalledNode

MI = 1 << 20
MOUNT = {"volumeMounts": [{"name": "v", "mountPath": "/v"}]}
SERVE = "echo hello > /tmp/index.html; busybox httpd -f -p 80 -h /tmp & wait"
FETCH = "for i in $(seq 20); do busybox wget -qO- http://{} 2>/dev/null && break; sleep 1; done"
# Each command prints one line for each thing that belongs to a pod.
REMAINS = f"""sleep 1; set +e
find /sys/fs/cgroup /run/systemd/transient /run/systemd/system.control \
    -name '*[-_]????[-_]????[-_]????[-_]*' -prune
systemctl list-units --all --no-legend 'shoal-*_????_*' 'cri-containerd-*'
find /run/netns {DATA}/pods /var/lib/kubelet/pods /var/log/pods /var/log/containers \
    {DATA}/pod-addresses/shoal -mindepth 1 -prune ! -name lock ! -name 'last_*' 2>&-
grep -E '{DATA}/|/var/lib/kubelet/|/run/containerd/' /proc/mounts
ip -o link show type veth | grep -v shoal-probe
pgrep -a 'containerd-shim|shoal-shim'
true"""
guest = Guest()


def limits(cpu, memory):
    return {"resources": {"limits": {"cpu": cpu, "memory": memory}}}


class NodeTest(unittest.TestCase):
    settings, containerd_settings = [], ""
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        memory = int(guest.run("grep MemTotal /proc/meminfo").split()[1]) << 10
        settings = [
            f"system-reserved = memory={memory - 400 * MI}",
            "eviction-hard = memory.available<200Mi",
            "eviction-pressure-seconds = 1",
            *cls.settings,
        ]
        cls.node = InstalledNode(guest, settings, cls.containerd_settings)
        cls.addClassCleanup(cls.node.api.close)

    def tearDown(self):
        guest.run("systemctl start containerd shoal")
        self.node.wait_node()
        self.node.delete_pods()
        until("nothing left of the pods", lambda: guest.run(REMAINS), lambda text: not text, 60)

    def start(self, manifest):
        return self.node.wait_ready(self.node.create(manifest)["metadata"]["name"])["metadata"][
            "uid"
        ]


class AnyRuntime:
    quota_of_705m = 70500

    def folder(self, cgroup):
        return f"/sys/fs/cgroup/shoal/{cgroup}"

    def read(self, files):
        """Returns the contents of (cgroup, file) pairs."""
        paths = " ".join(f"{self.folder(cgroup)}/{file}" for cgroup, file in files)
        return dict(zip(files, guest.run(f"cat {paths} 2>&1 || true").splitlines()))

    def wait_files(self, wanted):
        until(f"the cgroups {wanted}", lambda: self.read(wanted), wanted.__eq__, 60)

    def expose(self, name):
        self.addCleanup(self.node.api.call, "DELETE", f"{DEFAULT}/services/{name}")
        return self.node.create(
            {
                "apiVersion": "v1",
                "kind": "Service",
                "metadata": {"name": name},
                "spec": {"selector": {"app": name}, "ports": [{"port": 80}]},
            }
        )["spec"]["clusterIP"]

    def test_limits_survive_a_reload_of_systemd(self):
        script = f"cat /proc/self/oom_score_adj; {IDLE}"
        whole = "kubepods/pod" + self.start(pod("whole", script, limits("705m", "64Mi")))
        part = "kubepods/burstable/pod" + self.start(
            pod("part", app={"resources": {"requests": {"cpu": "250m"}}})
        )
        self.start(pod("rest", script))
        for name, score in ("whole", -997), ("rest", 1000):
            self.assertEqual(score, int(until("the OOM score", lambda: self.node.logs(name))))
        wanted = {
            ("kubepods", "memory.max"): str(400 * MI),
            ("kubepods", "cpu.weight"): "39",
            ("kubepods/burstable", "cpu.weight"): "10",
            ("kubepods/besteffort", "cpu.weight"): "1",
            (whole, "memory.max"): str(64 * MI),
            (whole, "cpu.max"): f"{self.quota_of_705m} 100000",
            (part, "memory.max"): "max",
            (part, "cpu.weight"): "10",
        }
        self.wait_files(wanted)
        guest.run(
            "systemctl stop shoal; systemctl daemon-reload; systemctl daemon-reexec; "
            "systemd-run --wait true"
        )
        self.assertEqual(wanted, self.read(wanted))

    def test_exceeding_the_memory_limit_kills_the_whole_container(self):
        script = "sleep 3; dd if=/dev/zero of=/dev/null bs=100M count=1; sleep 5"
        self.node.create(
            pod("hog", script, {"resources": {"limits": {"memory": "48Mi"}}}, restartPolicy="Never")
        )
        ended = self.node.wait_container("hog", lambda c: c["state"]["terminated"])["state"][
            "terminated"
        ]
        self.assertEqual(("OOMKilled", 137), (ended["reason"], ended["exitCode"]))

    def test_top(self):
        self.start(pod("busy", "exec dd if=/dev/zero of=/dev/null bs=30M", limits("500m", "64Mi")))
        until(
            "the usage",
            lambda: self.node.api.get("/apis/metrics.k8s.io/v1beta1/namespaces/default/pods/busy"),
        )
        until(
            "kubectl top",
            lambda: self.node.kubectl("top", "pod", "busy", "--no-headers").split(),
            lambda row: 50 <= int(row[1][:-1]) <= 600 and 30 <= int(row[2][:-2]) <= 40,
        )
        self.assertRegex(self.node.kubectl("top", "node"), r"n1 +[1-9]\d*m +\d+% +[1-9]\d+Mi")

    def test_eviction_for_memory(self):
        self.start(pod("bystander"))
        self.node.create(pod("hog", "dd if=/dev/zero bs=230M count=1 | sleep 999"))
        status = self.node.wait("hog", lambda status: status["reason"] == "Evicted")
        self.assertIn("low on resource: memory", status["message"])
        self.node.wait_node()
        self.node.wait_container("bystander", lambda c: c["ready"] and c["restartCount"] == 0)

    def test_pods_survive_restarts_of_the_services(self):
        self.start(pod("web", SERVE))
        fetch = FETCH.format(self.expose("web"))
        check = fetch + "; pgrep -of '^busybox httpd'"
        before = guest.run(check)
        self.assertIn("hello", before)
        for command in (
            "restart shoal",
            "restart containerd",
            "kill --kill-whom=main -s KILL shoal",
            "restart systemd-networkd",
            "stop shoal containerd",
            "start shoal containerd",
        ):
            self.assertEqual(before, guest.run(f"systemctl {command}; sleep 3; {check}"), command)
            if command.startswith("stop"):
                self.assertEqual("", guest.run("pgrep -a 'shoald|shoal-guard' || true"))
            else:
                self.node.wait_node()
        self.assertEqual("hello\n", self.node.output(pod("client", fetch)))
        self.node.wait_container("web", lambda c: c["ready"] and c["restartCount"] == 0)

    def test_pods_get_the_name_servers_behind_systemd_resolved(self):
        self.assertIn(
            "nameserver 10.0.2.3",
            self.node.output(pod("node", "cat /etc/resolv.conf", dnsPolicy="Default")),
        )

    def test_a_lease_ends_while_the_service_is_stopped(self):
        manifest = pod("unique", "exec sleep 7777")
        manifest["metadata"]["annotations"] = {"shoal.dev/lease-bound": "true"}
        self.start(manifest)
        count = "pgrep -cf '^sleep 7777' || true"
        self.assertEqual("1", guest.run(f"sleep 6; {count}"))
        self.assertEqual("0", guest.run(f"systemctl stop shoal; sleep 6; {count}"))
        guest.run("systemctl start shoal")
        self.node.wait_container("unique", lambda c: c["ready"] and c["restartCount"] > 0)

    def test_pods_and_volumes_return_after_a_reboot(self):
        self.node.create(
            {
                "apiVersion": "v1",
                "kind": "PersistentVolumeClaim",
                "metadata": {"name": "data"},
                "spec": {
                    "accessModes": ["ReadWriteOnce"],
                    "resources": {"requests": {"storage": "1Mi"}},
                },
            }
        )
        script = (
            "test -s /var/run/secrets/kubernetes.io/serviceaccount/token && echo start >> /v/f; "
            "sync /v/f; "
            f"trap 'trap \"\" TERM; echo stop >> /v/f; exit' TERM; cat /v/f; {SERVE}"
        )
        hook = {
            "lifecycle": {
                "preStop": {"exec": {"command": ["sh", "-c", "sleep 3; echo hook >> /v/f"]}}
            }
        }
        web = pod(
            "web",
            script,
            {**MOUNT, **hook, **limits("900m", "64Mi")},
            terminationGracePeriodSeconds=30,
            tolerations=[{"operator": "Exists"}],
            volumes=[{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}],
        )
        self.start(web)
        fetch = FETCH.format(self.expose("web"))
        until("the first start", lambda: self.node.logs("web"))
        earlier = guest.console.stat().st_size
        for restarts, command in enumerate(("systemctl reboot", "echo b > /proc/sysrq-trigger")):
            self.node.api.close()
            guest.reboot(command)
            if not restarts:
                self.node.wait("web", lambda status: status["reason"] == "Terminated")
                self.node.delete_pods()
                uid = self.start(web)
            self.node.wait_container("web", lambda c: c["ready"] and c["restartCount"] == restarts)
            until(
                "the data",
                lambda: self.node.logs("web"),
                lambda log: log == "start\nhook\nstop\nstart\n" + "start\n" * restarts,
            )
            self.assertEqual("hello\n", self.node.output(pod(f"client-{restarts}", fetch)))
            self.wait_files(
                {
                    (f"kubepods/pod{uid}", "memory.max"): str(64 * MI),
                    ("kubepods", "memory.max"): str(400 * MI),
                }
            )
        self.assertEqual(
            [], re.findall(rb"Waiting for process.*", guest.console.read_bytes()[earlier:])
        )


class Containerd(AnyRuntime):
    def test_cluster_dns(self):
        # Only systemd-resolved knows the name _gateway.
        script = "nslookup -type=a _gateway.; nc -w 9 kubernetes 443 -e true; echo API $?"
        self.assertRegex(self.node.output(pod("client", script)), r"Address: 10\.0\.2\.2\s+API 0")

    def test_resize(self):
        cgroup = "kubepods/pod" + self.start(pod("app", app=limits("700m", "64Mi")))
        for cpu, memory in (900, 96), (600, 48):
            self.node.patch(
                "app/resize",
                {
                    "spec": {
                        "containers": [
                            {
                                "name": "app",
                                "resources": dict.fromkeys(
                                    ("limits", "requests"),
                                    {"cpu": f"{cpu}m", "memory": f"{memory}Mi"},
                                ),
                            }
                        ]
                    }
                },
            )
            self.node.wait_container(
                "app",
                lambda c: c["resources"]["limits"]["cpu"] == f"{cpu}m" and c["restartCount"] == 0,
            )
            self.wait_files(
                {(cgroup, "cpu.max"): f"{cpu}00 100000", (cgroup, "memory.max"): str(memory * MI)}
            )
        guest.run("systemctl daemon-reload")
        inside = self.node.kubectl(
            "exec",
            "app",
            "--",
            "sh",
            "-c",
            "cd /sys/fs/cgroup; cat cpu.max memory.max memory.swap.max",
        )
        self.assertEqual(f"60000 100000\n{48 * MI}\n0", inside)

    def test_pods_wait_while_containerd_has_the_other_driver(self):
        self.node.configure_containerd("" if self.containerd_settings else SYSTEMD_CGROUP)
        try:
            self.node.create(pod("early"))
            self.node.wait_event("early", "FailedCreatePodSandBox", "--cgroup-driver")
        finally:
            self.node.configure_containerd(self.containerd_settings)
        self.node.wait_ready("early")


class CgroupfsDriver(Containerd, NodeTest):
    pass


class SystemdDriver(Containerd, NodeTest):
    settings, containerd_settings = ["cgroup-driver = systemd"], SYSTEMD_CGROUP
    quota_of_705m = 71000

    def folder(self, cgroup):
        names = ["shoal", *cgroup.replace("-", "_").split("/")]
        return "/sys/fs/cgroup" + "".join(
            f"/{'-'.join(names[: end + 1])}.slice" for end in range(len(names))
        )

    def test_an_oom_kill_is_reported_although_containerd_has_missed_it(self):
        """Stops the shim of containerd until systemd has removed the cgroup of the container."""
        script = "until [ -e /dev/shm/go ]; do sleep 1; done; dd if=/dev/zero bs=100M count=1"
        self.start(pod("hog", script, limits("1", "48Mi"), restartPolicy="Never"))
        guest.run(
            """hog=$(pgrep -of '^[^ ]*sh -c until .* bs=100M'); shim=$(ps -o ppid= $hog)
            cgroup=/sys/fs/cgroup$(cut -d: -f3 /proc/$hog/cgroup)
            kill -STOP $shim; trap "kill -CONT $shim" EXIT
            touch /proc/$hog/root/dev/shm/go
            for i in $(seq 60); do [ -e $cgroup ] || exit 0; sleep 1; done; exit 1"""
        )
        status = self.node.wait_container("hog", lambda c: c["state"]["terminated"])
        self.assertEqual("OOMKilled", status["state"]["terminated"]["reason"])


class ProcessRuntime(AnyRuntime, NodeTest):
    settings = ["runtime = process"]


class Netem(NodeTest):
    settings = ["allow-faults = true"]

    def test_packets_of_one_pod_are_delayed_until_the_deadline_also_without_shoald(self):
        names = ("own", "remote", "other")
        for name in names:
            self.start(pod(name))
        ips = {
            name: self.node.api.get(f"{DEFAULT}/pods/{name}")["status"]["podIP"] for name in names
        }
        network = guest.run(
            f"for n in /run/netns/*; do nsenter --net=$n ip address | grep -qF {ips['own']}/ && "
            "echo $n; done; true"
        ).strip()

        def is_slow(name):
            """Whether the refusal of a connection takes 2 s."""
            return (
                float(
                    guest.run(
                        f"nsenter --net={network} bash -c 'TIMEFORMAT=%R; time (: "
                        f"</dev/tcp/{ips[name]}/1)' 2>&1 | tail -1 || true"
                    )
                )
                >= 2
            )

        faults = "/apis/shoal.dev/v1alpha1/faults"
        self.node.api.call(
            "POST",
            faults,
            {
                "metadata": {"name": "slow"},
                "spec": {
                    "type": "DelayPodNetwork",
                    "pod": {"name": "own"},
                    "remote": {"pod": "remote"},
                    "delay": "2s",
                    "duration": "60s",
                },
            },
        )
        self.assertEqual((is_slow("remote"), is_slow("other")), (True, False))
        until("the evidence", lambda: self.node.api.get(faults + "/slow")["status"]["effective"])
        guest.run("kill -STOP $(pidof shoal-guard shoald)")
        try:
            until("the delay ends", lambda: not is_slow("remote"))
        finally:
            guest.run("kill -CONT $(pidof shoal-guard shoald)")
        until("the qdisc is gone", lambda: "netem" not in guest.run("tc qdisc"))


class Nfs(NodeTest):
    EXPORT = {"server": ADDRESS, "path": "/srv/nfs"}

    def setUp(self):
        guest.run("""mkdir -p /srv/nfs; rm -rf /srv/nfs/*
            echo '/srv/nfs *(rw,no_root_squash,no_subtree_check)' > /etc/exports
            systemctl start nfs-server""")

    def user(self, name, script, source=None, **mount):
        return pod(
            name,
            script,
            {"volumeMounts": [{"name": "v", "mountPath": "/v", **mount}]},
            volumes=[{"name": "v", **(source or {"nfs": self.EXPORT})}],
        )

    def test_inline_and_persistent_volumes(self):
        common, size = (
            {"accessModes": ["ReadWriteMany"], "storageClassName": ""},
            {"storage": "1Gi"},
        )
        self.node.api.call(
            "POST",
            "/api/v1/persistentvolumes",
            {
                "metadata": {"name": "nas"},
                "spec": {
                    **common,
                    "capacity": size,
                    "nfs": self.EXPORT,
                    "mountOptions": ["nfsvers=3", "noatime"],
                },
            },
        )
        self.node.create(
            {
                "apiVersion": "v1",
                "kind": "PersistentVolumeClaim",
                "metadata": {"name": "nas"},
                "spec": {**common, "resources": {"requests": size}},
            }
        )
        uid = self.start(
            self.user(
                "writer",
                f"echo hello > /v/file; {IDLE}",
                {"persistentVolumeClaim": {"claimName": "nas"}},
                subPath="part",
            )
        )
        until("the file", lambda: guest.run("cat /srv/nfs/part/file"))
        guest.run("systemctl restart shoal")
        self.node.wait_node()
        reader = self.user(
            "reader",
            "cat /v/part/file; touch /v/new 2>&1 || true",
            {"nfs": {**self.EXPORT, "readOnly": True}},
        )
        self.assertRegex(self.node.output(reader), "hello\n.*Read-only")
        [mount] = guest.run(f"grep {uid}/volumes/kubernetes.io~nfs/nas /proc/mounts").splitlines()
        self.assertIn("nodev,noatime,vers=3", mount)
        self.tearDown()
        self.assertEqual("hello", guest.run("cat /srv/nfs/part/file"))

    def test_events_say_why_a_mount_fails(self):
        self.node.create(
            self.user("missing", IDLE, {"nfs": {**self.EXPORT, "path": "/srv/nfs/later"}})
        )
        self.node.wait_event("missing", "FailedMount", "No such file or directory")
        guest.run("mv /sbin/mount.nfs /root")
        try:
            self.node.wait_event("missing", "FailedMount", "install nfs-common")
        finally:
            guest.run("mkdir /srv/nfs/later; mv /root/mount.nfs /sbin")
        self.node.wait_ready("missing")

    def test_a_server_that_does_not_answer_delays_only_its_pods(self):
        self.start(self.user("idle", IDLE))
        self.start(self.user("restarting", "sleep 7778 & wait", subPath="part"))
        guest.run("iptables -I INPUT -p tcp --dport 2049 -j DROP")
        try:
            until("the end of the container", lambda: guest.run("pkill -ef '^sleep 7778'"))
            self.node.create(self.user("late", IDLE))
            self.node.wait_event("late", "FailedMount", "did not finish within 30 s")
            self.assertEqual("fine\n", self.node.output(pod("bystander", "echo fine")))
            self.node.kubectl("delete", "pod", "idle", "--timeout=100s")
        finally:
            guest.run("iptables -D INPUT -p tcp --dport 2049 -j DROP")
        self.node.wait_ready("late")
        self.node.wait_container("restarting", lambda c: c["ready"] and c["restartCount"] == 1)


class KernelNbd(unittest.TestCase):
    """Runs the steps of shoal-ceph by hand, with one monitor and one disk, because the machine is
    slow."""

    VOLUMES, POOL = "/var/tmp/volumes", "11111111-2222-4333-8444-555555555555"
    KEY = "AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA=="
    FOLDER = f"{VOLUMES}/.replicated/v"

    def step(self, step, **more):
        request = {
            "id": self.POOL,
            "key": self.KEY,
            "monitor_key": self.KEY,
            "release": 0,
            "monitors": [{"name": "n1.1", "address": ADDRESS}],
            "address": ADDRESS,
            "volume": "v",
            "repair": False,
            **more,
        }
        return json.loads(
            guest.run(f"echo '{json.dumps(request)}' | shoal-ceph {step} {self.VOLUMES}")
        )

    def repeat(self, step, **more):
        return until(step, lambda: self.step(step, **more), lambda _: True, 300)

    def setUp(self):
        guest.run(f"systemctl stop shoal; mkdir {self.VOLUMES}")
        self.addCleanup(guest.run, f"shoal-ceph stop {self.VOLUMES}; rm -r {self.VOLUMES}")
        self.repeat("create_monitor", name="n1.1", formed=False)
        self.repeat("run_monitor", name="n1.1")
        space = {"device": "", "file_bytes": 2 << 30, "free_bytes_min": 0}
        self.repeat("prepare_disk", space=space)
        folder = f"{self.VOLUMES}/.ceph/{self.POOL}/osd"
        record = json.loads(guest.run(f"cat {folder}/record.json"))
        self.repeat("create_disk", uuid=record["uuid"], node="n1", space=space)
        self.repeat("run_disk", device="", wanted=True)
        # In Ceph 16, a placement group with one disk stays "laggy" forever once its read lease has
        # expired, so the lease must outlast the test. A real pool serves requests only with two
        # disks or more.
        for command in (
            "config set osd osd_pool_default_read_lease_ratio 1000",
            "osd crush reweight osd.0 1",
            "osd pool create shoal 1",
            "osd pool set shoal min_size 1",
        ):
            guest.run(
                f"ceph --conf {folder}/ceph.conf --keyring /dev/null --key {self.KEY} {command}"
            )

    def attach(self, epoch, key):
        self.step("connect", uid="u", epoch=epoch, key=key)
        client = json.loads(guest.run(f"cat {self.FOLDER}/record.json"))["client"]
        self.step("mount", client=client, bytes=64 * MI, is_new=epoch == 0, for_restore=False)
        self.assertRegex(guest.run(f"findmnt -no SOURCE {self.FOLDER}/mount"), r"^/dev/nbd\d+$")
        return client

    def test_a_volume_is_mounted_enlarged_and_fenced(self):
        write = (
            f"dd if=/dev/zero of={self.FOLDER}/mount/data/{{}} bs=1M count={{}} conv=fsync".format
        )
        client = self.attach(0, self.repeat("create", source="", bytes=64 * MI, epoch=0)["key"])
        reserve = f"fallocate -l 100M {self.FOLDER}/mount/data/large"
        self.assertRaisesRegex(OSError, "No space left", guest.run, reserve)
        self.step("mount", client=client, bytes=256 * MI, is_new=False, for_restore=False)
        guest.run(reserve)
        # A write outlasts the kernel's timeout for requests.
        guest.run(f"""dmesg --clear; disk=$(pidof ceph-osd); kill -STOP $disk; {write("kept", 1)} &
            until dmesg | grep -E 'nbd.*(stuck|timed out)'; do sleep 1; done; kill -CONT $disk
            wait $!""")
        key = self.repeat("fence", epoch=0, client=client, stopped=False)["key"]
        self.assertRaisesRegex(OSError, "Input/output error|Read-only", guest.run, write("late", 1))
        self.step("discard")
        self.attach(1, key)
        self.assertEqual(guest.run(f"ls {self.FOLDER}/mount/data").split(), ["kept", "large"])
        self.step("release")
        until("all devices are free", lambda: not guest.run("cat /sys/block/nbd*/pid || true"))
