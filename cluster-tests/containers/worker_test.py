"""Logs, exec, DNS and Services between two workers, also while the only replica is down."""
import suite
from harness.containers import DEFAULT, pod
from harness.waiting import until


class Worker(suite.ContainerTest):
    def test_pods_of_workers(self):
        cluster = self.cluster
        self.assertEqual(cluster.shoal("status").count("Worker"), 2)
        cluster.create(pod("web", "echo hello | tee /tmp/index.html; exec httpd -f -p 80 -h /tmp", nodeName="n3"))
        cluster.create(pod("client", nodeName="n2"))
        cluster.api.call("POST", f"{DEFAULT}/services", {
            "metadata": {"name": "web"}, "spec": {"selector": {"app": "web"}, "ports": [{"port": 8080, "targetPort": 80}]}})
        cluster.wait_ready("web"), cluster.wait_ready("client")
        fetch = "timeout 5 wget -qO- http://web.default.svc.cluster.local:8080; true"
        for node in cluster.nodes:
            until(f"logs through {node}", lambda: cluster.kubectl("logs", "web", node=node), "hello\n".__eq__)
            until(f"exec through {node}", lambda: cluster.kubectl("exec", "client", "--", "sh", "-c", fetch, node=node),
                  "hello\n".__eq__)
        client = cluster.wait_ready("client")["status"]["containerStatuses"][0]["containerID"].split("//")[1]
        cluster.shoal("kill", "--node", "n1")
        until("the Service answers", lambda: cluster.on_node(f"ctr -n k8s.io tasks exec --exec-id x {client} sh -c '{fetch}'", "n2"),
              "hello\n".__eq__)
        cluster.start_node("n1")


if __name__ == "__main__":
    suite.main("worker", nodes=3, workers=2)
