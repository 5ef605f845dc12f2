"""The fields of a pod take effect in real containers. schema/kinds/core/pod_fields.cpp names these
tests."""

import json
import socket

from harness.containers import IDLE, container, pod
from harness.waiting import until
from suite import ContainerTest, main

STATUS = "grep -E '^({}):' /proc/self/status | cut -f2"
MEMORY_LIMIT = (
    "cat /sys/fs/cgroup/memory/memory.limit_in_bytes /sys/fs/cgroup/memory.max 2>/dev/null"
)


def mount(name, path, **fields):
    return {"name": name, "mountPath": path, **fields}


class Fields(ContainerTest):
    def lines(self, *arguments, **spec):
        return self.cluster.output(pod(*arguments, **spec)).splitlines()

    def test_command_environment_and_exit(self):
        script = "echo ${#BIG} $PWD; echo -n bye > /dev/termination-log; exit 3"
        big = [{"name": "BIG", "value": "x" * 100_000}]  # larger than an HTTP/2 window
        self.assertEqual(
            ["100000 /tmp"], self.lines("exits", script, {"env": big, "workingDir": "/tmp"})
        )
        ended = self.terminated("exits")
        self.assertEqual(
            (3, "Error", "bye"), (ended["exitCode"], ended["reason"], ended["message"])
        )
        self.assertRegex(ended["containerID"], "^containerd://[0-9a-f]{64}$")

    def test_a_crashed_container_restarts_and_keeps_its_previous_log(self):
        self.cluster.create(
            pod(
                "crashes", "echo why; exit 1", {"terminationMessagePolicy": "FallbackToLogsOnError"}
            )
        )
        self.waiting("crashes", "CrashLoopBackOff")
        self.cluster.wait_container(
            "crashes", lambda c: c["lastState"]["terminated"]["message"] == "why\n"
        )
        self.assertEqual("why\n", self.cluster.logs("crashes", "previous=true"))

    def test_the_previous_log_of_a_waiting_container_is_that_of_its_last_run(self):
        self.cluster.create(pod("replaced", f"echo last; {IDLE}"))
        until("the start", lambda: self.cluster.logs("replaced"))
        self.cluster.patch(
            "replaced", {"spec": {"containers": [{"name": "app", "image": "local.test/absent:1"}]}}
        )
        self.waiting("replaced", "ImagePullBackOff")
        self.assertEqual("last\n", self.cluster.logs("replaced", "previous=true"))

    def test_restart_rules_override_the_policy_of_the_pod(self):
        rule = {"action": "Restart", "exitCodes": {"operator": "In", "values": [42]}}
        once = {
            "restartPolicy": "Never",
            "restartPolicyRules": [rule],
            "volumeMounts": [mount("v", "/v")],
        }
        self.cluster.create(
            pod(
                "rules",
                "mkdir /v/ran && exit 42; exit 1",
                once,
                restartPolicy="Never",
                volumes=[{"name": "v", "emptyDir": {}}],
            )
        )
        self.cluster.create(
            pod("init", initContainers=[container("init", "exit 1", restartPolicy="Never")])
        )
        status = self.cluster.wait("rules", lambda status: status["phase"] == "Failed")
        self.assertEqual(1, status["containerStatuses"][0]["restartCount"])
        self.cluster.wait("init", lambda status: status["phase"] == "Failed")

    def test_names(self):
        lines = self.lines(
            "names",
            "hostname; cat /etc/resolv.conf /etc/hosts",
            hostname="a",
            subdomain="b",
            setHostnameAsFQDN=True,
            hostAliases=[{"ip": "192.0.2.9", "hostnames": ["alias"]}],
            dnsPolicy="None",
            dnsConfig={
                "nameservers": ["192.0.2.53"],
                "searches": ["x.test"],
                "options": [{"name": "ndots", "value": "2"}],
            },
        )
        name, address = "a.b.default.svc.cluster.local", self.cluster.wait("names", bool)["podIP"]
        self.assertEqual(
            [name, "search x.test", "nameserver 192.0.2.53", "options ndots:2"], lines[:4]
        )
        self.assertIn(f"{address}\t{name}\ta", lines)
        self.assertIn("192.0.2.9\talias", lines)

    def test_probes_and_host_ports_reach_the_pod(self):
        self.cluster.create(
            pod(
                "web",
                "exec httpd -f -p 80 -h /etc",
                {
                    "ports": [{"containerPort": 80, "hostPort": 8080}],
                    "env": [{"name": "A", "value": value} for value in "xy"],
                    "startupProbe": {
                        "exec": {"command": ["test", "$(A)", "=", "y"]},
                        "periodSeconds": 1,
                        "failureThreshold": 999,
                    },
                    "readinessProbe": {
                        "httpGet": {"port": 80, "path": "/hostname"},
                        "periodSeconds": 1,
                    },
                },
            )
        )
        node = self.cluster.wait_ready("web")["status"]["hostIP"]
        self.assertEqual(
            ["web", socket.gethostname()],
            self.lines(
                "on-host", f"wget -qO- http://{node}:8080/hostname; hostname", hostNetwork=True
            ),
        )
        for part in (
            "cni-",
            "/rootfs",
            "/sys/fs/cgroup",
            "\n10.244.",
            "veth",
            "CNI-DN-",
            "containerd-shim",
        ):
            self.assertIn(part, self.remains(), "the check for leaks does not see a running pod")

    def test_an_https_hook_falls_back_to_http_without_its_password(self):
        server = r'printf "HTTP/1.0 200 OK\r\n\r\n"; cat >> /tmp/requests'
        headers = [
            {"name": "Authorization", "value": "secret"},
            {"name": "X-Other", "value": "kept"},
        ]
        self.cluster.create(
            pod(
                "plain",
                f"touch /tmp/requests; exec nc -ll -p 80 -e sh -c '{server}'",
                {"readinessProbe": {"tcpSocket": {"port": 80}, "periodSeconds": 1}},
            )
        )
        get = {
            "scheme": "HTTPS",
            "host": self.cluster.wait_ready("plain")["status"]["podIP"],
            "port": 80,
            "httpHeaders": headers,
        }
        self.cluster.create(pod("hooked", app={"lifecycle": {"postStart": {"httpGet": get}}}))
        self.cluster.wait_event("hooked", "LifecycleHTTPFallback")
        self.cluster.wait_container("hooked", lambda c: c["ready"] and c["restartCount"] == 0)
        read = ("exec", "plain", "--", "strings", "/tmp/requests")
        self.assertNotIn(
            "secret",
            until("the request", lambda: self.cluster.kubectl(*read), lambda text: "kept" in text),
        )

    def test_a_restricted_container(self):
        own = {
            "runAsUser": 7,
            "readOnlyRootFilesystem": True,
            "allowPrivilegeEscalation": False,
            "capabilities": {"drop": ["ALL"], "add": ["CHOWN"]},
        }
        shared = {
            "runAsGroup": 8,
            "supplementalGroups": [9],
            "seccompProfile": {"type": "RuntimeDefault"},
            "sysctls": [{"name": "net.ipv4.tcp_fin_timeout", "value": "17"}],
        }
        script = (
            f"id -u; id -G; {STATUS.format('CapBnd|NoNewPrivs|Seccomp')}; touch /tmp/x 2>&1; "
            "cat /proc/sys/net/ipv4/tcp_fin_timeout; grep -c ' /proc/sys proc ro' /proc/mounts"
        )
        self.assertEqual(
            [
                "7",
                "8 9",
                "0000000000000001",
                "1",
                "2",
                "touch: /tmp/x: Read-only file system",
                "17",
                "1",
            ],
            self.lines("restricted", script, {"securityContext": own}, securityContext=shared),
        )

    def test_namespaces_of_the_node(self):
        script = "for name in ipc net pid; do readlink /proc/self/ns/$name; done"
        shared = {"hostIPC": True, "hostNetwork": True, "hostPID": True}
        first, second = (self.lines(name, script, **shared) for name in ("first", "second"))
        self.assertEqual(3, len(first))
        self.assertEqual(first, second)
        self.assertEqual(set(), set(first) & set(self.lines("alone", script)))

    def test_a_seccomp_profile_of_the_node(self):
        (self.data() / "seccomp").mkdir()
        (self.data() / "seccomp/p.json").write_text(
            json.dumps(
                {
                    "defaultAction": "SCMP_ACT_ALLOW",
                    "syscalls": [{"names": ["symlink", "symlinkat"], "action": "SCMP_ACT_ERRNO"}],
                }
            )
        )
        context = {
            "seccompProfile": {"type": "Localhost", "localhostProfile": "p.json"},
            "runAsGroup": 5,
        }
        self.assertEqual(
            ["ln: /b: Operation not permitted"],
            self.lines("filtered", "ln -s a /b", securityContext=context),
        )

    def test_a_privileged_container_shares_a_mount(self):
        mounter = container(
            "mounter",
            "mkdir /v/m; mount -t tmpfs x /v/m; echo seen > /v/m/a; mv /v/m/a /v/m/f",
            securityContext={"privileged": True},
            volumeMounts=[mount("v", "/v", mountPropagation="Bidirectional")],
        )
        app = container(
            "app",
            "until cat /v/m/f 2>/dev/null; do sleep 0.1; done; grep -c /v/m /proc/mounts",
            volumeMounts=[mount("v", "/v", mountPropagation="HostToContainer")],
        )
        self.assertEqual(
            ["seen", "1"],
            self.lines(
                "mounts", containers=[app, mounter], volumes=[{"name": "v", "emptyDir": {}}]
            ),
        )

    def test_terminal_input_and_shared_processes(self):
        script = (
            "test -t 1 && echo terminal; timeout 0.2 cat; echo code $?; test $$$$ != 1 && "
            "echo shared"
        )
        lines = self.lines(
            "tty",
            script,
            {"tty": True, "stdin": True, "stdinOnce": True},
            shareProcessNamespace=True,
        )
        self.assertLessEqual({"terminal", "code 143", "shared"}, set(lines))

    def test_a_container_beyond_its_memory_limit_is_killed(self):
        limits = {"resources": {"limits": {"memory": "32Mi"}}}
        self.assertEqual(
            [str(32 << 20)],
            self.lines(
                "hog", f"{MEMORY_LIMIT}; sleep 1; exec dd if=/dev/zero of=/dev/null bs=99M", limits
            ),
        )
        self.assertEqual(137, self.terminated("hog")["exitCode"])

    def test_resize(self):
        def resize(**resources):
            self.cluster.patch(
                "resized/resize",
                {"spec": {"containers": [{"name": "app", "resources": resources}]}},
            )

        def wait_for(cpu, memory, restarts):
            self.cluster.wait_container(
                "resized",
                lambda c: (
                    c["ready"]
                    and (cpu, memory, restarts)
                    == (
                        c["resources"]["requests"]["cpu"],
                        c["resources"]["limits"]["memory"],
                        c["restartCount"],
                    )
                ),
            )

        self.cluster.create(
            pod(
                "resized",
                f"trap exit TERM; while sleep 0.2; do {MEMORY_LIMIT}; done",
                {
                    "resources": {"requests": {"cpu": "10m"}, "limits": {"memory": "32Mi"}},
                    "resizePolicy": [{"resourceName": "cpu", "restartPolicy": "RestartContainer"}],
                },
            )
        )
        wait_for("10m", "32Mi", 0)
        resize(limits={"memory": "64Mi"})
        until("the new limit", lambda: str(64 << 20) in self.cluster.logs("resized"))
        self.cluster.shoal("kill", "n1/pods/default/resized")
        wait_for("10m", "64Mi", 0)
        resize(requests={"cpu": "20m"})
        wait_for("20m", "64Mi", 1)
        self.cluster.wait("resized", lambda status: "PodResize" not in str(status["conditions"]))

    def test_volumes_in_memory_and_sub_paths(self):
        self.cluster.create(
            {
                "kind": "Secret",
                "apiVersion": "v1",
                "metadata": {"name": "s"},
                "stringData": {"k": "v\n"},
            }
        )
        volumes = [
            {"name": "m", "emptyDir": {"medium": "Memory", "sizeLimit": "1Mi"}},
            {"name": "s", "secret": {"secretName": "s"}},
        ]
        mounts = [
            mount("m", "/m"),
            mount("m", "/sub", subPath="a/b"),
            mount("s", "/key", subPath="k"),
        ]
        script = (
            "stat -fc %T /m /key; cp /key /sub; cat /m/a/b/key; "
            "head -c 2000000 /dev/zero 2>&- > /m/f || echo full; rm /m/f"
        )
        self.assertEqual(
            ["tmpfs", "tmpfs", "v", "full"],
            self.lines("volumes", script, {"volumeMounts": mounts}, volumes=volumes),
        )

    def test_a_sub_path_cannot_leave_its_volume(self):
        self.cluster.create(
            pod(
                "escapes",
                app={"volumeMounts": [mount("v", "/v", subPath="link/new")]},
                volumes=[{"name": "v", "emptyDir": {}}],
                initContainers=[
                    container(
                        "link", f"ln -s {self.data()} /v/link", volumeMounts=[mount("v", "/v")]
                    )
                ],
            )
        )
        self.assertIn(
            "it leads out of the volume", self.waiting("escapes", "CreateContainerConfigError")
        )
        self.assertFalse((self.data() / "new").exists())

    def test_removing_a_pod_keeps_the_files_in_a_sub_path_of_the_host(self):
        host = self.cluster.folder / "host"
        self.lines(
            "writes",
            "echo kept > /v/f",
            {"volumeMounts": [mount("v", "/v", subPath="a")]},
            volumes=[{"name": "v", "hostPath": {"path": str(host), "type": "DirectoryOrCreate"}}],
        )
        self.tearDownClass()
        self.assertEqual("kept\n", (host / "a/f").read_text())

    def test_an_ephemeral_container_sees_its_target(self):
        self.cluster.create(pod("debugged"))
        self.cluster.wait_ready("debugged")
        debugger = container("debugger", "cat /proc/1/cmdline; exit 1", targetContainerName="app")
        self.cluster.patch(
            "debugged/ephemeralcontainers", {"spec": {"ephemeralContainers": [debugger]}}
        )
        self.cluster.wait(
            "debugged",
            lambda status: status["ephemeralContainerStatuses"][0]["state"]["terminated"],
        )
        self.assertIn(IDLE, self.cluster.logs("debugged", "container=debugger"))
        self.cluster.wait_ready("debugged")

    def test_a_runtime_class_selects_the_handler(self):
        self.cluster.api.call(
            "POST",
            "/apis/node.k8s.io/v1/runtimeclasses",
            {"metadata": {"name": "vm"}, "handler": "kata"},
        )
        self.cluster.create(pod("classy", runtimeClassName="vm"))
        self.cluster.wait_event(
            "classy", "FailedCreatePodSandBox", 'no runtime for "kata" is configured'
        )

    def test_a_log_is_rotated(self):
        script = "yes $(seq 300) | head -n 10000; while sleep 0.2; do echo more; done"
        uid = self.cluster.create(pod("verbose", script))["metadata"]["uid"]
        logs = self.cluster.folder / f"nodes/n1/log/pods/default_verbose_{uid}/app"
        until(
            "a second file",
            lambda: (
                (logs / "0.log.0").exists()
                and (logs / "0.log").exists()
                and "more" in (logs / "0.log").read_text()
            ),
        )
        self.assertEqual(10000, self.cluster.logs("verbose").count(" 300\n"))

    def test_bad_pods_get_the_reasons_of_kubernetes(self):
        create = self.cluster.create
        create(pod("good"))
        create(pod("no-program", app={"command": ["/missing"]}, restartPolicy="Never"))
        create(pod("no-map", volumes=[{"name": "v", "configMap": {"name": "missing"}}]))
        create(pod("root", securityContext={"runAsNonRoot": True}))
        create(pod("huge", app={"resources": {"requests": {"cpu": "9999"}}}, nodeName="n1"))
        create(
            pod(
                "bad-sysctl",
                securityContext={"sysctls": [{"name": "net.ipv4.tcp_fin_timeout", "value": "x"}]},
            )
        )
        create(
            pod(
                "stuck",
                "trap '' TERM; sleep 999",
                {"livenessProbe": {"exec": {"command": ["sleep", "999"]}, "failureThreshold": 1}},
                restartPolicy="Never",
            )
        )
        ended = self.terminated("no-program")
        self.assertEqual(("StartError", 128), (ended["reason"], ended["exitCode"]))
        self.cluster.wait_event("no-program", "Failed", "no such file or directory")
        self.cluster.wait_event("no-map", "FailedMount", 'configmap "missing" not found')
        self.assertIn("image will run as root", self.waiting("root", "CreateContainerConfigError"))
        self.cluster.wait("huge", lambda status: status["reason"] == "OutOfcpu")
        self.cluster.wait_event("bad-sysctl", "FailedCreatePodSandBox", "tcp_fin_timeout")
        self.cluster.wait_event("stuck", "Unhealthy", "Liveness probe failed: command timed out")
        self.assertEqual(137, self.terminated("stuck")["exitCode"])
        self.cluster.wait_container("good", lambda c: c["ready"] and c["restartCount"] == 0)


class Protections(ContainerTest):
    """containerd 2 applies these fields. Older versions would ignore them, so the node must refuse
    the pod."""

    def lines_unless_refused(self, manifest, field):
        info = self.cluster.api.get("/api/v1/nodes/n1")["status"]["nodeInfo"]
        if not info["containerRuntimeVersion"].startswith("containerd://1."):
            return self.cluster.output(manifest).splitlines()
        name = self.cluster.create(manifest)["metadata"]["name"]
        self.cluster.wait_event(name, "FailedCreatePodSandBox", field)
        self.assertIn("cannot be applied", self.waiting(name, "ContainerCreating"))
        return None

    def test_a_user_namespace(self):
        script = (
            "xargs < /proc/self/uid_map; touch /v/f; stat -c %u /v/f; "
            "grep -c ' /proc/' /proc/mounts"
        )
        app = {"securityContext": {"procMount": "Unmasked"}, "volumeMounts": [mount("v", "/v")]}
        manifest = pod(
            "users", script, app, hostUsers=False, volumes=[{"name": "v", "emptyDir": {}}]
        )
        if lines := self.lines_unless_refused(manifest, "spec.hostUsers"):
            self.assertRegex(lines[0], r"^0 \d{10} 65536$")
            self.assertEqual(["0", "0"], lines[1:])

    def test_strict_groups_and_recursive_read_only_mounts(self):
        strict = {"runAsUser": 0, "runAsGroup": 5, "supplementalGroupsPolicy": "Strict"}
        manifest = pod("strict", "id -G", securityContext=strict)
        self.assertIn(
            self.lines_unless_refused(manifest, "supplementalGroupsPolicy"), (None, ["5"])
        )
        app = {"volumeMounts": [mount("v", "/v", readOnly=True, recursiveReadOnly="Enabled")]}
        manifest = pod(
            "recursive",
            "grep ' /v/shm ' /proc/mounts | grep -c ' rw,'",
            app,
            volumes=[{"name": "v", "hostPath": {"path": "/dev"}}],
        )
        self.assertIn(self.lines_unless_refused(manifest, "recursiveReadOnly"), (None, ["0"]))


if __name__ == "__main__":
    main("fields")
