"""`shoal chaos run` judges the user's application, and notices deaths that no fault explains. Needs
root.

chaos_application_test.py SHOAL-BINARY
"""

import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest

from harness.local_cluster import LocalCluster
from harness.waiting import PATIENCE_S, killed_if_late, until

SHOAL = ""
SERVE = 'echo ok > /srv/d/index.html && exec busybox httpd -f -p "$IP:8080" -h /srv/d'


class CrashingCluster(LocalCluster):
    def crashes(self):
        return [
            line
            for line in super().crashes()
            if not (line.startswith(("n2/", "n4/")) and "SIGSEGV" in line)
        ]


class ChaosApplication(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = CrashingCluster(
            SHOAL, "chaosapp", 4, options=["--workers", 1], runtime="process"
        ).up()
        cls.addClassCleanup(cls.cluster.down)
        cls.api = cls.cluster.api

    def deploy(self, name, replicas, script, namespace="default"):
        container = {
            "name": "main",
            "image": "busybox:1",
            "command": ["busybox", "sh", "-c", script],
            "env": [{"name": "IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}}],
            "volumeMounts": [{"name": "d", "mountPath": "/srv/d"}],
        }
        path = f"/apis/apps/v1/namespaces/{namespace}/deployments"
        self.api.call(
            "POST",
            path,
            {
                "metadata": {"name": name},
                "spec": {
                    "replicas": replicas,
                    "selector": {"matchLabels": {"app": name}},
                    "template": {
                        "metadata": {"labels": {"app": name}},
                        "spec": {
                            "terminationGracePeriodSeconds": 1,
                            "containers": [container],
                            "volumes": [{"name": "d", "emptyDir": {}}],
                        },
                    },
                },
            },
        )
        self.addCleanup(self.api.call, "DELETE", path)
        until(
            "the pods are ready",
            lambda: self.api.get(f"{path}/{name}")["status"].get("readyReplicas") == replicas,
        )

    def run_chaos(self, day, *options, at_first_fault=lambda: None, at_lines=()):
        """Returns the report, and its verdicts by their IDs."""
        self.folder = folder = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-test-"))
        )
        (folder / "day.yaml").write_text(day)
        command = self.cluster.command(
            "chaos", "run", folder / "day.yaml", "--force", "--out", folder, "-o", "json", *options
        )
        with (
            open(folder / "report.json", "w") as output,
            subprocess.Popen(
                command,
                env=self.cluster.environment,
                text=True,
                stdout=output,
                stderr=subprocess.PIPE,
            ) as run,
            killed_if_late(run, 10 * PATIENCE_S),
        ):
            for line in run.stderr:
                print(line, end="", file=sys.stderr)
                for text, action in [("#1   killed", at_first_fault), *at_lines]:
                    if text in line:
                        action()
        report = json.loads((folder / "report.json").read_text())
        return report, {verdict["id"]: verdict for verdict in report["verdicts"]}

    def test_an_application_that_stays_dead_ends_the_run(self):
        self.deploy("fragile", 3, "busybox mkdir /srv/d/lock && " + SERVE)
        report, verdicts = self.run_chaos(
            "{limits: {pods: 1, recovery: 10s}, steps: "
            "[{repeat: 2, steps: [{fault: KillPod, pods: app=fragile, duration: 1m}]}]}"
        )
        self.assertEqual(report["result"], "violated")
        self.assertIn(
            "has 2 of 3 pods ready", verdicts["application-recovers"]["findings"][0]["summary"]
        )
        [fault] = report["timeline"]["faults"]
        self.assertIn("exit code 137", fault["deaths"][0])
        self.assertIn(
            f"killed by the Fault {fault['name']}",
            self.cluster.attempt("timeline", "deployment/fragile").stdout,
        )
        until(
            "an Event reports the crash",
            lambda: self.api.get(
                "/api/v1/namespaces/default/events?fieldSelector=reason=ContainerCrashed"
            )["items"],
        )

        three = self.folder / "three.yaml"
        three.write_text("steps: [{fault: KillPod, pods: app=fragile, count: 3, duration: 1s}]")
        until(
            "the crashed pod is no target",
            lambda: (
                "the selector matches only 2"
                in self.cluster.attempt("chaos", "run", three, "--dry-run").stderr
            ),
        )
        self.assertIn(
            "has only 2 of 3 pods ready; repair it",
            self.cluster.attempt("chaos", "shrink", self.folder).stderr,
        )
        record = self.folder / "run.json"
        record.write_text(record.read_text().replace(self.cluster.name, "staging"))
        elsewhere = subprocess.run(
            [SHOAL, "chaos", "shrink", record],
            capture_output=True,
            text=True,
            check=False,
            env={**self.cluster.environment, "KUBECONFIG": str(self.cluster.kubeconfig)},
        )
        self.assertIn("the run was recorded on staging", elsewhere.stderr)

    def test_an_error_in_the_baseline_does_not_excuse_later_ones(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-test-")))
        (folder / "probe").write_text(
            f"cd {folder}; echo >> calls; n=$(wc -l < calls); [ ! -e broken -o $((n % 3)) = 0 ]"
        )
        broken = folder / "broken"
        _, verdicts = self.run_chaos(
            "{limits: {recovery: 10s}, steps: [{fault: KillActor, node: n1, actor: controllers, "
            "duration: 1m}]}",
            "--probe",
            f"sh {folder}/probe every=500ms errors<90%",
            at_first_fault=broken.touch,
            at_lines=[
                ("measuring the baseline", broken.touch),
                ("a probe has failed", broken.unlink),
            ],
        )
        self.assertIn(
            verdicts["application-recovers"]["outcome"], ("violated", "inconclusive")
        )  # the latter under overload

    def test_one_replica_of_a_headless_service_stays_ready_but_returns_errors(self):
        self.deploy(
            "many",
            4,
            "busybox rm -f /srv/d/index.html; busybox mkdir /srv/d/once && "
            + SERVE.replace("&&", ";"),
        )
        self.api.call(
            "POST",
            "/api/v1/namespaces/default/services",
            {
                "metadata": {"name": "many"},
                "spec": {
                    "selector": {"app": "many"},
                    "clusterIP": "None",
                    "ports": [{"port": 8080}],
                },
            },
        )
        report, verdicts = self.run_chaos(
            "{limits: {recovery: 20s}, steps: [{fault: KillPod, pods: app=many, duration: 1m}]}",
            "--probe",
            "http://many/ errors<90%",
        )
        self.assertIn("each endpoint (4 worked before)", report["probeDepths"][0])
        self.assertIn(
            "the endpoint many-", verdicts["application-recovers"]["findings"][0]["summary"]
        )

    def test_faults_use_the_namespace_of_the_target_where_a_user_may_delete_a_workload(self):
        self.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": "other"}})
        for name in ("kept", "deleted"):
            self.deploy(name, 1, SERVE, "other")
        _, verdicts = self.run_chaos(
            "steps: [{fault: KillPod, pods: app=kept, duration: 1m}]",
            "--target",
            "deployment/kept",
            "-n",
            "other",
            at_first_fault=lambda: self.api.call(
                "DELETE", "/apis/apps/v1/namespaces/other/deployments/deleted"
            ),
        )
        self.assertEqual(verdicts["application-recovers"]["outcome"], "held")

    def test_a_run_does_not_begin_while_a_path_for_users_returns_server_errors(self):
        self.deploy(
            "ill",
            1,
            r"""exec busybox nc -ll -p 8080 -e busybox sh -c 'read -r request
            printf "HTTP/1.0 500 Error\r\nContent-Length: 0\r\n\r\n"; busybox sleep 1'""",
        )
        self.api.call(
            "POST",
            "/api/v1/namespaces/default/services",
            {
                "metadata": {"name": "ill"},
                "spec": {
                    "selector": {"app": "ill"},
                    "ports": [
                        {"name": "api", "port": 5000, "targetPort": 8080},
                        {"name": "tcp", "port": 99, "targetPort": 8080},
                    ],
                },
            },
        )
        run = self.cluster.attempt(
            "chaos",
            "run",
            "--target",
            "deployment/ill",
            "--force",
            "--out",
            self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-test-")),
        )
        self.assertEqual(run.returncode, 2, run.stderr)
        self.assertRegex(run.stderr, "'http://ill.default:5000/ .* fails before any fault .* 500")

    def test_crashes_without_a_fault_are_violations_and_events(self):
        def crash():
            nodes = self.cluster.status()
            for name in ("n2", "n4"):
                os.kill(nodes[name]["pid"], signal.SIGSEGV)

        _, verdicts = self.run_chaos(
            "steps: [{fault: KillActor, node: n1, actor: controllers, duration: 1m}, {wait: 15s}]",
            at_first_fault=crash,
        )
        self.assertEqual(
            sorted(
                finding["summary"].split(",")[0] for finding in verdicts["no-crashes"]["findings"]
            ),
            ["shoald on n2 ended (SIGSEGV)", "shoald on n4 ended (SIGSEGV)"],
        )
        events = "/api/v1/namespaces/default/events?fieldSelector=reason=ProcessCrashed"
        until(
            "both nodes report their crash",
            lambda: (
                {event["involvedObject"]["name"] for event in self.api.get(events)["items"]}
                == {"n2", "n4"}
            ),
        )

    def test_a_target_is_probed_through_its_service_and_its_ingress(self):
        self.deploy("shop", 2, SERVE)
        self.api.call(
            "POST",
            "/api/v1/namespaces/default/services",
            {
                "metadata": {"name": "shop"},
                "spec": {
                    "selector": {"app": "shop"},
                    "ports": [
                        {"name": "http", "port": 80, "targetPort": 8080},
                        {"name": "redis", "port": 99, "targetPort": 8080},
                    ],
                },
            },
        )
        ingresses = "/apis/networking.k8s.io/v1/namespaces/default/ingresses"
        backend = {"service": {"name": "shop", "port": {"number": 80}}}
        self.api.call(
            "POST",
            ingresses,
            {
                "metadata": {"name": "shop"},
                "spec": {
                    "tls": [{"hosts": ["shop.test"]}],
                    "rules": [
                        {
                            "host": "shop.test",
                            "http": {
                                "paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]
                            },
                        }
                    ],
                },
            },
        )
        until(
            "the Ingress has addresses",
            lambda: self.api.get(f"{ingresses}/shop")["status"]["loadBalancer"],
        )
        report, verdicts = self.run_chaos(
            "steps: [{fault: CutPodNetwork, pods: app=shop, count: all, duration: 5s}]",
            "--target",
            "deployment/shop",
        )
        self.assertEqual(
            {
                row["name"].split()[0]
                for row in report["application"]
                if 0 < row["availability"] < 1
            },
            {"http://shop.default:80/", "tcp://shop.default:99", "https://shop.test/"},
        )
        self.assertEqual(verdicts["application-recovers"]["outcome"], "held")


if __name__ == "__main__":
    SHOAL = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main()
