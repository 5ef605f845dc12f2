"""API priority and fairness: a user who floods a node does not starve another one.

    fairness_test.py SHOALD-BINARY [NAMES OF TESTS]

A webhook holds each write until the test lets it pass, so the results do not depend on speed.
"""

import concurrent.futures
import http.client
import json
import re
import shutil
import signal
import tempfile
import threading
import unittest

from harness import shoald_node
from harness.shoald_node import MAPS, Node
from harness.waiting import PATIENCE_S
from harness.webhook_server import Webhooks

FLOW = "/apis/flowcontrol.apiserver.k8s.io/v1/"
HAND, QUEUE_LENGTH = 2, 10


class FairnessTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.mkdtemp(prefix="shoal-test-")
        self.addCleanup(shutil.rmtree, folder)
        self.pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(64))
        self.passes = threading.Semaphore(0)
        self.hooks = Webhooks(folder)
        self.addCleanup(self.hooks.close)
        self.hooks.answers["/hold"] = lambda _: {"allowed": self.passes.acquire(timeout=PATIENCE_S)}
        self.node = Node(folder, "n1")
        self.addCleanup(self.node.end, signal.SIGKILL)
        self.client = self.node.start("--init", "--max-requests-inflight", "1").ready()
        self.client.call(
            "POST",
            "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
            {
                "metadata": {"name": "tenants"},
                "subjects": [{"kind": "Group", "name": "tenants"}],
                "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
            },
        )
        self.client.call(
            "POST",
            "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
            {
                "metadata": {"name": "hold"},
                "webhooks": [
                    {
                        "name": "hold.example.com",
                        "clientConfig": self.hooks.client_config("/hold"),
                        "sideEffects": "None",
                        "admissionReviewVersions": ["v1"],
                        "timeoutSeconds": 30,
                        "objectSelector": {"matchLabels": {"hold": "yes"}},
                        "rules": [
                            {
                                "apiGroups": [""],
                                "apiVersions": ["v1"],
                                "operations": ["CREATE"],
                                "resources": ["configmaps"],
                            }
                        ],
                    }
                ],
            },
        )
        self.schema = self.client.call(
            "POST",
            FLOW + "flowschemas",
            {
                "metadata": {"name": "tenants"},
                "spec": {
                    "priorityLevelConfiguration": {"name": "tenants"},
                    "distinguisherMethod": {"type": "ByUser"},
                    "rules": [
                        {
                            "subjects": [{"kind": "Group", "group": {"name": "tenants"}}],
                            "resourceRules": [
                                {
                                    "verbs": ["*"],
                                    "apiGroups": ["*"],
                                    "resources": ["*"],
                                    "namespaces": ["*"],
                                }
                            ],
                        }
                    ],
                },
            },
        )

    def add_level(self, response):
        """Creates the priority level of the tenants, with one seat."""
        return self.client.call(
            "POST",
            FLOW + "prioritylevelconfigurations",
            {
                "metadata": {"name": "tenants"},
                "spec": {
                    "type": "Limited",
                    "limited": {
                        "nominalConcurrencyShares": 1,
                        "borrowingLimitPercent": 0,
                        "limitResponse": response,
                    },
                },
            },
        )

    def ask(self, user, method, path, body=None):
        link = http.client.HTTPSConnection(
            self.client.host, context=self.client.tls, timeout=PATIENCE_S
        )
        self.addCleanup(link.close)
        link.request(
            method,
            path,
            body,
            {
                "Impersonate-User": user,
                "Impersonate-Group": "tenants",
                "Content-Type": "application/json",
            },
        )
        return link.getresponse()

    def write(self, user):
        body = json.dumps({"metadata": {"generateName": "m-", "labels": {"hold": "yes"}}})
        return self.pool.submit(self.ask, user, "POST", MAPS, body)

    def metric(self, name):
        lines = rf'^apiserver_flowcontrol_{name}{{.*priority_level="tenants".*}} (\S+)$'
        return sum(map(float, re.findall(lines, self.client.get("/metrics"), re.MULTILINE)))

    def test_a_flood_does_not_starve_another_user(self):
        level = self.add_level(
            {"type": "Queue", "queuing": {"handSize": HAND, "queueLengthLimit": QUEUE_LENGTH}}
        )
        room = HAND * QUEUE_LENGTH
        flood = [self.write("flooder") for _ in range(1 + room)]
        self.node.until(lambda: self.metric("current_inqueue_requests") == room)
        refused = self.write("flooder").result()
        self.assertEqual((refused.status, refused.getheader("Retry-After")), (429, "1"))
        polite = self.write("polite")
        self.node.until(lambda: self.metric("current_inqueue_requests") == room + 1)
        self.client.call("DELETE", "/apis/shoal.dev/v1alpha1/actors/n1:api:queues")
        self.passes.release(room + 2)
        self.assertEqual({one.result().status for one in [*flood, polite]}, {201})
        order = [request["userInfo"]["username"] for _, request in self.hooks.seen]
        self.assertLessEqual(
            order.index("polite"), 1 + HAND, "it waits for one request of each other queue"
        )
        for answer in (refused, polite.result()):
            self.assertEqual(
                answer.getheader("X-Kubernetes-PF-FlowSchema-UID"), self.schema["metadata"]["uid"]
            )
            self.assertEqual(
                answer.getheader("X-Kubernetes-PF-PriorityLevel-UID"), level["metadata"]["uid"]
            )
        self.assertEqual(self.metric("rejected_requests_total"), 1)
        self.assertEqual(self.metric("current_executing_seats"), 0)

    def test_a_level_without_queues_rejects_and_watches_keep_no_seat(self):
        self.add_level({"type": "Reject"})
        self.assertEqual(self.ask("ann", "GET", MAPS + "?watch=1").status, 200)
        held = self.write("ann")
        self.node.until(lambda: self.hooks.seen)
        self.assertEqual(self.ask("bob", "GET", MAPS).status, 429)
        self.assertEqual(
            self.ask("bob", "GET", "/api/v1/nodes").status, 200, "this has another level"
        )
        self.passes.release()
        self.assertEqual(held.result().status, 201)
        self.assertEqual(self.ask("bob", "GET", MAPS).status, 200)


if __name__ == "__main__":
    shoald_node.main()
