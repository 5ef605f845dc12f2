"""No request and no object of a tenant costs a node much time or memory.

    costly_requests_test.py SHOALD-BINARY [NAMES OF TESTS]

It prints the CPU time and the memory that the node needs for each request. docs/reference/limits.md
lists the limits. SHOAL_TEST_ONLY=TEXT sends only the requests that have TEXT in their name, and
those that create objects.
"""

import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import tempfile
import unittest

import costly_requests
from costly_requests import APPS, CORE, THINGS, container, each, named, pod, template
from harness import shoald_node
from harness.processes import Process
from harness.shoald_node import Node
from harness.waiting import PATIENCE_S

# CPU time does not grow much on a busy machine. Work that grows with the square of these inputs
# takes minutes.
CPU_MAX_S = 10
GROWTH_MAX_MIB = 400


class MeasuredNode(unittest.TestCase):
    FLAGS = ()

    def setUp(self):
        folder = tempfile.mkdtemp(prefix="shoal-test-")
        self.addCleanup(shutil.rmtree, folder)
        self.node = Node(folder, "n1")
        self.addCleanup(self.node.end, signal.SIGKILL)
        self.client = self.node.start("--init", "--unsafe-no-fsync", *self.FLAGS).ready()
        self.client.timeout_s = PATIENCE_S
        self.client.close()
        self.shoald = Process("n1", self.node.process.pid)
        self.proc = pathlib.Path(f"/proc/{self.node.process.pid}")

    def peak_mib(self):
        return (
            int(re.search(r"VmHWM:\s+(\d+)", (self.proc / "status").read_text()).group(1)) // 1024
        )

    def measure(self, name, work):
        (self.proc / "clear_refs").write_text("5")  # resets the peak
        cpu_s, peak_mib = self.shoald.cpu_s(), self.peak_mib()
        outcome = work()
        cpu_s, growth_mib = self.shoald.cpu_s() - cpu_s, self.peak_mib() - peak_mib
        print(f"{cpu_s:6.2f} s {growth_mib:4} MiB  {name}: {outcome}", flush=True)
        self.assertLess(cpu_s, CPU_MAX_S)
        self.assertLess(growth_mib, GROWTH_MAX_MIB)


class Requests(MeasuredNode):
    FLAGS = ("--api-only",)

    def ask(self, request):
        link = http.client.HTTPSConnection(
            self.client.host, context=self.client.tls, timeout=PATIENCE_S
        )
        self.addCleanup(link.close)
        link.request(
            request.method,
            request.path,
            request.body,
            {"Content-Type": request.kind, "Impersonate-User": "tenant"},
        )
        answer = link.getresponse()
        text = answer.read()
        words = json.loads(text)["message"][:110] if answer.status >= 300 else ""
        self.assertIn(answer.status, [request.status] if request.status else range(500), words)
        return f"{answer.status}, {len(text)} bytes {words}"

    def attack(self, requests):
        rbac = "/apis/rbac.authorization.k8s.io/v1/"
        verbs = [
            "create",
            "get",
            "list",
            "patch",
        ]  # without `escalate`, so a new Role is compared with this one
        self.client.call(
            "POST",
            rbac + "clusterroles",
            named("tenant", rules=[{"apiGroups": ["*"], "resources": ["*"], "verbs": verbs}]),
        )
        self.client.call(
            "POST",
            rbac + "clusterrolebindings",
            named(
                "tenant",
                roleRef={"kind": "ClusterRole", "name": "tenant"},
                subjects=[{"kind": "User", "name": "tenant"}],
            ),
        )
        self.client.call("POST", CORE + "serviceaccounts", named("default"))
        for request in requests:
            if os.environ.get(
                "SHOAL_TEST_ONLY", ""
            ) not in request.name and not request.name.startswith("a "):
                continue
            if request.path.startswith(THINGS):
                self.node.until(lambda: self.client.get(THINGS + "?limit=1"))
            with self.subTest(request.name):
                self.assertLessEqual(len(request.body or ""), 3 << 20)
                self.measure(request.name, lambda: self.ask(request))

    def test_formats(self):
        self.attack(costly_requests.formats())

    def test_pods(self):
        self.attack(costly_requests.pods())

    def test_other_kinds(self):
        self.attack(costly_requests.other_kinds())

    def test_patches(self):
        self.attack(costly_requests.patches())

    def test_definitions(self):
        self.attack(costly_requests.definitions())

    def test_custom_resources(self):
        self.attack(costly_requests.custom_resources())


class Objects(MeasuredNode):
    """Objects that the API accepts, and that the scheduler, controllers and the node then work
    on."""

    def setUp(self):
        super().setUp()
        self.node.until(lambda: self.client.get(CORE + "serviceaccounts/default"))
        self.run_pod(pod("first"), '"phase": "Running"')

    def run_pod(self, body, words):
        name = self.client.call("POST", CORE + "pods", body)["metadata"]["name"]
        self.node.until(
            lambda: (
                words in json.dumps(self.client.get(f"{CORE}pods/{name}/status")["status"])
                or words
                in json.dumps(
                    self.client.get(f"{CORE}events?fieldSelector=involvedObject.name={name}")
                )
            )
        )
        return words

    def test_pods(self):
        running = '"phase": "Running"'
        doubled = each(60, lambda i: {"name": f"v{i + 1}", "value": f"$(v{i})$(v{i})"})
        self.client.call("POST", CORE + "configmaps", named("m", data={"k": "x" * 1_000_000}))
        for name, words, own, spec in (
            (
                "many-variables",
                running,
                {"env": each(10_000, lambda i: {"name": f"v{i}", "value": "$(v0)"})},
                {},
            ),
            ("open-references", running, {"args": ["$(" * 500_000]}, {}),
            ("doubled-variables", "CreateContainerConfigError", {"env": doubled}, {}),
            (
                "copied-variables",
                "CreateContainerConfigError",
                {
                    "envFrom": each(
                        1000, lambda i: {"prefix": f"p{i}", "configMapRef": {"name": "m"}}
                    )
                },
                {},
            ),
            (
                "many-containers",
                running,
                {},
                {"containers": each(128, lambda i: container(f"c{i}"))},
            ),
        ):
            with self.subTest(name):
                self.measure(name, lambda: self.run_pod(pod(name, own, **spec), words))

    def test_workloads_with_huge_numbers(self):
        huge, selector = 2**31 - 1, {"matchLabels": {"a": "b"}}
        large = template(args=["x" * 1_000_000])
        large["spec"]["schedulingGates"] = [{"name": "never"}]
        job = {"spec": {**large["spec"], "restartPolicy": "Never"}}

        def create(path, name, **spec):
            self.client.call("POST", path, named(name, spec=spec))
            self.node.until(lambda: name in json.dumps(self.client.get(CORE + "events")))
            return self.run_pod(pod(name + "-neighbour"), '"phase": "Running"')

        for name, path, spec in (
            (
                "replicas",
                APPS + "replicasets",
                {"replicas": huge, "selector": selector, "template": large},
            ),
            (
                "ordinals",
                APPS + "statefulsets",
                {
                    "replicas": huge,
                    "selector": selector,
                    "template": large,
                    "podManagementPolicy": "Parallel",
                },
            ),
            (
                "completions",
                "/apis/batch/v1/namespaces/default/jobs",
                {
                    "completions": huge,
                    "parallelism": 100_000,
                    "completionMode": "Indexed",
                    "template": job,
                },
            ),
        ):
            with self.subTest(name):
                self.measure(name, lambda: create(path, name, **spec))


if __name__ == "__main__":
    shoald_node.main()
