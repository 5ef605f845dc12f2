"""Nodes serve the series that tools/packaging/monitoring and the rules and dashboards of
kube-prometheus-stack use."""

import json
import re
import subprocess

from harness.containers import DEFAULT, IDLE, pod
from harness.programs import ROOT
from harness.waiting import until
from suite import ContainerTest, main

MONITORING = ROOT / "tools/packaging/monitoring"
OF_POD, OF_CLAIM = (
    {"namespace": "default", "pod": "web"},
    {"namespace": "default", "persistentvolumeclaim": "data"},
)
# For each path, the series that version 88 of the chart reads, with the labels that it selects or
# groups by. The test of NodeStats covers container_fs_*, which needs a disk, and
# docs/how-to/monitoring.md lists the missing series.
STANDARD = {
    "/metrics/cadvisor": [
        (
            "container_cpu_usage_seconds_total container_cpu_cfs_periods_total "
            "container_cpu_cfs_throttled_periods_total "
            "container_memory_working_set_bytes container_memory_rss container_memory_cache "
            "container_memory_swap",
            {**OF_POD, "container": "app", "image": "local.test/busybox:1"},
        ),
        (
            " ".join(
                f"container_network_{way}_{what}_total"
                for way in ("receive", "transmit")
                for what in ("bytes", "packets", "packets_dropped")
            ),
            {**OF_POD, "interface": "eth0"},
        ),
    ],
    "/metrics/probes": [
        (
            "prober_probe_total",
            {**OF_POD, "container": "app", "probe_type": "Readiness", "result": "successful"},
        )
    ],
    "/metrics": [
        (
            " ".join(
                "kubelet_volume_stats_" + each
                for each in (
                    "capacity_bytes",
                    "available_bytes",
                    "used_bytes",
                    "inodes",
                    "inodes_free",
                    "inodes_used",
                )
            ),
            OF_CLAIM,
        ),
        ("kubelet_node_name", {"node": "n1"}),
        ("kubelet_running_containers", {"container_state": "running"}),
        (
            "kubelet_runtime_operations_total kubelet_runtime_operations_errors_total "
            "kubelet_runtime_operations_duration_seconds_bucket",
            {"operation_type": "run_podsandbox"},
        ),
        (
            "apiserver_request_sli_duration_seconds_bucket",
            {"verb": "POST", "resource": "pods", "le": "1"},
        ),
        (
            "kubelet_running_pods kubelet_pod_start_duration_seconds_bucket "
            "kubelet_pod_worker_duration_seconds_bucket "
            "kubelet_cgroup_manager_duration_seconds_bucket "
            "kubelet_pleg_relist_duration_seconds_bucket "
            "kubelet_pleg_relist_interval_seconds_bucket "
            "storage_operation_duration_seconds_bucket volume_manager_total_volumes "
            "kubernetes_build_info apiserver_request_total workqueue_depth workqueue_adds_total "
            "workqueue_queue_duration_seconds_bucket",
            {},
        ),
    ],
}


class Monitoring(ContainerTest):
    @classmethod
    def setUpClass(cls):
        cls.cluster.api.call(
            "POST",
            f"{DEFAULT}/persistentvolumeclaims",
            {
                "metadata": {"name": "data"},
                "spec": {
                    "accessModes": ["ReadWriteOnce"],
                    "resources": {"requests": {"storage": "1Gi"}},
                },
            },
        )
        cls.cluster.create(
            pod(
                "web",
                f"head -c 3000000 /dev/zero > /data/file; touch /ready; {IDLE}",
                {
                    "resources": {"limits": {"cpu": "500m"}},
                    "volumeMounts": [{"name": "a", "mountPath": "/data"}],
                    "readinessProbe": {
                        "exec": {"command": ["ls", "/ready"]},
                        "periodSeconds": 1,
                        "timeoutSeconds": 60,
                    },
                },
                volumes=[{"name": "a", "persistentVolumeClaim": {"claimName": "data"}}],
                nodeSelector={"kubernetes.io/hostname": "n1"},
            )
        )
        cls.cluster.wait_ready("web")

    def page(self, path, node="n1"):
        return self.cluster.api.get(f"/api/v1/nodes/{node}/proxy{path}")

    def values(self, page, name, labels):
        return [
            float(found[2])
            for found in re.finditer(rf"^{name}(\{{.*\}}|) (\S+)", page, re.MULTILINE)
            if all(f'{key}="{value}"' in found[1] for key, value in labels.items())
        ]

    def test_the_series_of_the_standard_dashboards(self):
        def missing(path):
            page = self.page(path)
            return [
                name
                for names, labels in STANDARD[path]
                for name in names.split()
                if not self.values(page, name, labels)
            ]

        for path in STANDARD:
            until(f"no series of {path} is missing", lambda: missing(path), lambda names: not names)
            checked = subprocess.run(
                [ROOT / "tools/dev/promtool", "check", "metrics"],
                input=self.page(path),
                capture_output=True,
                text=True,
                check=False,
            )
            # 3: lint warnings about the names of Kubernetes and etcd.
            self.assertIn(checked.returncode, (0, 3), checked.stderr)
        page = self.page("/metrics")
        self.assertEqual(
            [
                round(each / 1e6)
                for each in self.values(page, "kubelet_volume_stats_used_bytes", OF_CLAIM)
            ],
            [3],
        )
        self.assertEqual(self.values(page, "kubelet_running_pods", {}), [1])
        self.assertGreater(
            self.values(self.page("/metrics/cadvisor"), "container_memory_rss", OF_POD)[0], 0
        )

    def test_the_series_of_our_alerts_and_dashboard(self):
        queries = re.findall(r"expr: (.*)", (MONITORING / "alerts.yaml").read_text())
        queries += [
            target["expr"]
            for panel in json.loads((MONITORING / "dashboard.json").read_text())["panels"]
            for target in panel["targets"]
        ]
        names = set(re.findall(r"\b[a-z]+_[a-z_]+\b(?!\()", " ".join(queries)))
        self.assertIn("etcd_server_has_leader", names)
        names -= {"exported_namespace", "shoal_volume_backup_age_seconds"}  # a label; no bucket
        names -= {
            "shoal_storage_copies",
            "shoal_storage_problem",
            "shoal_storage_volume_used_ratio",
        }  # no pool

        def missing():  # only one node runs the scheduler
            pages = self.page("/metrics") + self.page("/metrics", "n2")
            return [name for name in names if not self.values(pages, name, {})]

        until("no series is missing", missing, lambda names: not names)


if __name__ == "__main__":
    main("monitoring", nodes=2)
