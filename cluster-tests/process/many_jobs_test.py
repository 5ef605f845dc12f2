"""10,000 Jobs at once: each runs exactly one pod, and a Deployment still starts.

many_jobs_test.py SHOALD-BINARY SHOAL-BINARY
"""

import time
from concurrent.futures import ThreadPoolExecutor

from harness import group

JOBS = "/apis/batch/v1/namespaces/default/jobs"
DEPLOYMENTS = "/apis/apps/v1/namespaces/kube-public/deployments"
COUNT, CLIENTS, PATIENCE_S = 10_000, 8, 900
CONTAINERS = [{"name": "main", "image": "none"}]


class ManyJobs(group.Group):
    def common_flags(self, name):
        return "--simulated-nodes", "100", "--unsafe-no-fsync"

    def patient_link(self):
        link = self.own_link("n1")
        link.timeout_s = PATIENCE_S
        return link

    def create_jobs(self, first):
        link = self.patient_link()
        for number in range(first, COUNT, CLIENTS):
            link.call(
                "POST",
                JOBS,
                {
                    "metadata": {"name": f"job-{number}"},
                    "spec": {
                        "template": {"spec": {"restartPolicy": "Never", "containers": CONTAINERS}}
                    },
                },
            )

    def test_all_jobs_complete_and_a_deployment_still_starts(self):
        link, labels, began = self.patient_link(), {"app": "web"}, time.monotonic()
        with ThreadPoolExecutor(CLIENTS) as clients:
            list(clients.map(self.create_jobs, range(CLIENTS)))
        created = time.monotonic()
        link.call(
            "POST",
            DEPLOYMENTS,
            {
                "metadata": {"name": "web"},
                "spec": {
                    "selector": {"matchLabels": labels},
                    "template": {
                        "metadata": {"labels": labels},
                        "spec": {"containers": CONTAINERS},
                    },
                },
            },
        )
        self.until(
            "the Deployment is ready",
            lambda: link.get(f"{DEPLOYMENTS}/web")["status"].get("readyReplicas"),
        )
        ready = time.monotonic()
        self.until(
            "all Jobs succeed",
            lambda: (
                time.sleep(2)
                or not link.get(f"{JOBS}?fieldSelector=status.successful%3D0&limit=1")["items"]
            ),
            PATIENCE_S,
        )
        print(
            f"created in {created - began:.1f} s, Deployment ready {ready - created:.1f} s later, "
            f"all succeeded after {time.monotonic() - began:.1f} s"
        )
        self.assertEqual(
            link.get("/api/v1/namespaces/default/pods?limit=1")["metadata"]["remainingItemCount"],
            COUNT - 1,
        )


if __name__ == "__main__":
    group.main()
