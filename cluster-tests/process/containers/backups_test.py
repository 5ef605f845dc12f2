"""The backup command of a pod, with containerd."""

import suite
from harness.containers import DEFAULT, pod
from harness.local_cluster import inside
from harness.s3_server import BUCKET, CREDENTIALS, TlsBucket
from harness.waiting import until

CLAIMS = f"{DEFAULT}/persistentvolumeclaims"


class Backups(suite.ContainerTest):
    def test_the_command_ends_when_its_claim_is_deleted(self):
        cluster = self.cluster
        with inside(cluster.network("switch")):
            bucket = TlsBucket(
                cluster.folder, cluster.nodes["n1"]["address"].rsplit(".", 1)[0] + ".1"
            )
        self.addCleanup(bucket.stop)
        cluster.api.call(
            "POST",
            CLAIMS,
            {
                "metadata": {"name": "db"},
                "spec": {
                    "accessModes": ["ReadWriteOnce"],
                    "resources": {"requests": {"storage": "1Gi"}},
                },
            },
        )
        db = pod(
            "db",
            "exec sleep 3600",
            {"volumeMounts": [{"name": "data", "mountPath": "/data"}]},
            volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": "db"}}],
        )
        db["metadata"]["annotations"] = {"shoal.dev/backup-command": '["sleep", "3001"]'}
        cluster.create(db)
        cluster.wait_ready("db")
        cluster.environment.update(CREDENTIALS)
        cluster.run(
            cluster.program,
            "backup",
            "configure",
            "--name",
            cluster.name,
            "--s3-url",
            f"s3://{BUCKET}/prod",
            "--s3-endpoint",
            bucket.endpoint,
            "--s3-ca",
            bucket.ca,
        )

        def processes():
            return cluster.kubectl("exec", "db", "--", "ps")

        until("the command runs", processes, lambda text: "sleep 3001" in text, every_s=0.5)
        cluster.api.call("DELETE", f"{CLAIMS}/db")
        cluster.api.call(
            "PATCH",
            f"{CLAIMS}/db",
            {"metadata": {"finalizers": None}},
            "application/merge-patch+json",
        )
        until(
            "the command has ended", processes, lambda text: "sleep 3001" not in text, every_s=0.5
        )


if __name__ == "__main__":
    suite.main("backups")
