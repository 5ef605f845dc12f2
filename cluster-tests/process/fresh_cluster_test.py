"""`shoal chaos test` and `shoal chaos shrink` install an application in clusters of their own.
Needs root.

fresh_cluster_test.py SHOAL-BINARY
"""

import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import unittest
import xml.etree.ElementTree

from harness import archives, local_nodes
from harness.waiting import PATIENCE_S, killed_if_late, until

ROOT = pathlib.Path(__file__).resolve().parents[2]
GUIDE = dict(
    re.findall(
        r"```yaml\n# (\S+\.yaml)\n(.*?)```", (ROOT / "docs/how-to/chaos-in-ci.md").read_text(), re.S
    )
)
# The objects come before their namespace and their definition.
SHOP = """\
{apiVersion: example.test/v1, kind: Widget, metadata: {name: first, namespace: shop}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: web, image: "web:1",
        readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1}}]
---
{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop},
  spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}}
---
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed, namespace: shop},
  spec: {podSelector: {}}}
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, namespace: shop},
 spec: {rules: [{host: shop.test, http: {paths: [{path: /, pathType: Prefix,
   backend: {service: {name: web, port: {number: 80}}}}]}}]}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.test}
spec: {group: example.test, scope: Namespaced, names: {kind: Widget, plural: widgets},
       versions: [{name: v1, served: true, storage: true,
         schema: {openAPIV3Schema: {type: object}}}]}
"""
# slow ignores SIGTERM, a budget protects the only pod of db, and the port of full leaves no room
# for a second pod.
SLOW = "---\n".join(
    [
        *(
            f"""{{apiVersion: apps/v1, kind: {kind}, metadata: {{name: {name}}},
              spec: {{selector: {{matchLabels: {{app: {name}}}}}, template: {{
        metadata: {{labels: {{app: {name}}}}}, spec: {{terminationGracePeriodSeconds: {grace},
        containers: [{{name: c, image: "busybox:1", command: [sleep, "9999"],
          ports: [{ports}]}}]}}}}}}}}\n"""
            for kind, name, grace, ports in [
                ("StatefulSet", "slow", 25, ""),
                ("DaemonSet", "db", 1, ""),
                ("Deployment", "full", 1, "{containerPort: 81, hostPort: 8181}"),
            ]
        ),
        "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: db}, spec: "
        "{minAvailable: 1, selector: {matchLabels: {app: db}}}}\n",
    ]
)
GRACEFUL_DAY = """\
steps:
- {fault: DeletePod, pods: app=web, duration: 2m}
- {fault: EvictPod, pods: app=web, duration: 2m}
- {fault: DrainNode, pods: app=web, duration: 3s}
- {fault: RollingRestart, pods: app=web, duration: 2m}
"""


class FreshCluster(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-test-"))
        )
        self.environment = {
            **os.environ,
            "SHOAL_LOCAL_STATE": str(self.folder / "state"),
            "KUBECONFIG": "/nowhere",
            "PATH": f"{ROOT}/tools:{os.environ['PATH']}",
        }
        self.cluster = ""
        (self.folder / "shop").mkdir()
        (self.folder / "shop/all.yaml").write_text(SHOP)
        (self.folder / "shop/day.yaml").write_text(GRACEFUL_DAY)
        image = archives.Image(
            {**archives.busybox_layer(), "www/index.html": "ok"},
            command=("httpd", "-f", "-p", "8080", "-h", "/www"),
        )
        archives.write_archive(self.folder / "web.tar", image.docker_files("web:1"))

    def chaos(self, *words, send=None, at="", timeout_s=10 * PATIENCE_S):
        """Returns the exit code, stdout and stderr. Sends a signal to the command's group when it
        prints `at`."""
        errors = ""
        with (
            tempfile.TemporaryFile("w+") as output,
            subprocess.Popen(
                [local_nodes.SHOAL, "chaos", *words],
                cwd=self.folder,
                env=self.environment,
                text=True,
                stdout=output,
                stderr=subprocess.PIPE,
                start_new_session=True,
            ) as run,
            killed_if_late(run, timeout_s),
        ):
            for line in run.stderr:
                print(line, end="", file=sys.stderr)
                errors += line
                if "starting the local cluster" in line:
                    self.cluster = line.split()[-1]
                if send and at in line:
                    os.killpg(run.pid, send)
                    send = None
            run.wait()
            output.seek(0)
            return run.returncode, output.read(), errors

    def remains(self):
        return [
            *(self.folder / "state").glob("chaos-*"),
            *pathlib.Path("/run/netns").glob(f"shoal-{self.cluster}-*"),
        ]

    def test_graceful_faults_hold_for_an_application_from_an_archive(self):
        code, output, _ = self.chaos(
            "test",
            "-f",
            "shop",
            "--image",
            "web.tar",
            "shop/day.yaml",
            "--out",
            "out",
            "-o",
            "json",
            "--setup",
            "shoal why deployment/web -n shop > why",
        )
        report = json.loads(output)
        print(report["reasons"])
        self.assertIn(code, (0, 3))  # the latter under overload
        self.assertEqual(
            {each["id"]: each["outcome"] for each in report["verdicts"]}["application-recovers"],
            "held",
        )
        self.assertEqual(
            [each["outcome"] for each in report["verdicts"] if each["id"].startswith("probe-")],
            ["held", "held"],
        )
        faults = json.loads((self.folder / "out/run.json").read_text())["faults"]
        self.assertEqual(
            [fault["type"] for fault in faults if fault.get("hadEffect")],
            ["DeletePod", "EvictPod", "DrainNode", "RollingRestart"],
        )
        self.assertTrue(
            list(xml.etree.ElementTree.parse(self.folder / "out/junit.xml").iter("testcase"))
        )
        self.assertIn("web", (self.folder / "why").read_text())
        self.assertEqual(self.remains(), [])

    def test_a_slow_shutdown_and_a_budget_are_no_obstacles_but_a_stuck_rollout_is_a_violation(self):
        (self.folder / "slow.yaml").write_text(SLOW)
        (self.folder / "day.yaml").write_text("""{limits: {recovery: 15s}, steps: [
            {fault: KillPod, pods: app=db, duration: 30s},
              {fault: DrainNode, pod: slow-0, duration: 1s},
            {fault: RollingRestart, pods: app=full, duration: 1s}]}""")
        code, output, _ = self.chaos(
            "test", "-f", "slow.yaml", "day.yaml", "--nodes", "1", "-o", "json"
        )
        [recovery] = [
            each for each in json.loads(output)["verdicts"] if each["id"] == "application-recovers"
        ]
        self.assertIn(code, (1, 3))  # the latter under overload
        self.assertLessEqual(len(recovery["findings"]), 1)
        self.assertIn("the rollout of full was stuck", json.dumps(recovery))

    def test_mistakes_are_found_before_a_cluster_starts(self):
        (self.folder / "bad.yaml").write_text(
            "steps: [{fault: DeletePod, workload: web, duration: 1s}]"
        )
        for words, message in [
            ([], "with -f or --setup"),
            (["-f", "missing"], "cannot read missing"),
            (["-f", "bad.yaml"], "bad.yaml: each object needs"),
            (["-f", "shop/all.yaml", "bad.yaml"], "bad.yaml: line 1"),
            (["-f", "shop/all.yaml", "--image", "web:1"], "`docker save` makes one"),
        ]:
            code, _, errors = self.chaos("test", *words)
            self.assertEqual((code, self.cluster), (2, ""))
            self.assertIn(message, errors)

    def test_an_application_that_cannot_start_is_explained(self):
        for words, message in [
            ([], "cannot pull the image web:1"),
            (["--setup", "exit 7"], "exit code 7"),
        ]:
            code, _, errors = self.chaos(
                "test", "-f", "shop", "shop/day.yaml", "--nodes", "1", "--timeout", "20s", *words
            )
            self.assertEqual((code, self.remains()), (2, []))
            self.assertIn(message, errors.splitlines()[-1])

    def test_nothing_remains_after_a_signal(self):
        words = ["test", "-f", "shop", "--image", "web.tar", "shop/day.yaml"]
        for at in ("starting the local cluster", "running the setup"):
            self.assertEqual(
                self.chaos(*words, "--setup", "sleep 9999", send=signal.SIGINT, at=at)[0], 3
            )
            self.assertEqual(self.remains(), [])
        self.assertEqual(self.chaos(*words, send=signal.SIGINT, at="drain n")[0], 3)
        self.assertEqual(self.remains(), [])
        self.assertTrue((self.folder / "report.html").exists())
        self.chaos(*words, send=signal.SIGKILL, at="waiting until")
        until("the cluster is removed", lambda: not self.remains())

    def test_the_data_loss_of_redis_sentinel_is_found_and_shrinks_to_one_fault(self):
        for name, text in GUIDE.items():
            (self.folder / name).write_text(text)
        subprocess.check_call(
            [
                ROOT / "tools/images",
                "--folder",
                self.folder / "images",
                "build",
                "pause",
                "busybox",
                "redis",
            ]
        )
        code, output, _ = self.chaos(
            "test",
            "-f",
            "sentinel.yaml",
            "--setup",
            'cp -r images "${KUBECONFIG%/*}"',
            "sentinel-day.yaml",
            timeout_s=1200,
        )
        self.assertEqual(code, 1, output)
        shrunk = json.loads(self.chaos("shrink", ".", "-o", "json", timeout_s=1500)[1])
        print(shrunk["gameDay"])
        self.assertEqual(shrunk["faults"], 1)
        self.assertIn("pod: redis-0", shrunk["gameDay"])
        self.assertGreaterEqual(shrunk["violations"], 4)


if __name__ == "__main__":
    local_nodes.main()
