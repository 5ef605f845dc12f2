"""Tests webhooks on a real node. They change and refuse objects of clients and controllers, and a
webhook that does not answer delays no other requests.

    webhooks_test.py SHOALD-BINARY [NAMES OF TESTS]
"""

import http.client
import json
import shutil
import signal
import tempfile
import threading
import unittest

from harness import api, shoald_node
from harness.shoald_node import MAPS, Node
from harness.webhook_server import Webhooks, patched

CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1"
SETS = "/apis/apps/v1/namespaces/default/replicasets"
PODS = "/api/v1/namespaces/default/pods"
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
MAPS_RULE = {
    "apiGroups": [""],
    "apiVersions": ["v1"],
    "operations": ["CREATE", "UPDATE"],
    "resources": ["configmaps"],
}


def widgets(client_config):
    """Returns the definition of a kind with two versions, which a webhook converts."""
    number, text = {"type": "integer"}, {"type": "string"}

    def version(name, stored, **fields):
        spec = {"type": "object", "properties": fields}
        return {
            "name": name,
            "served": True,
            "storage": stored,
            "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec}}},
        }

    return {
        "metadata": {"name": "widgets.example.com"},
        "spec": {
            "group": "example.com",
            "scope": "Namespaced",
            "names": {"plural": "widgets", "kind": "Widget"},
            "versions": [
                version("v1", True, size=text),
                version("v2", False, width=number, height=number),
            ],
            "conversion": {
                "strategy": "Webhook",
                "webhook": {"clientConfig": client_config, "conversionReviewVersions": ["v1"]},
            },
        },
    }


class WebhookTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.mkdtemp(prefix="shoal-test-")
        cls.addClassCleanup(shutil.rmtree, folder)
        cls.hooks = Webhooks(folder)
        cls.addClassCleanup(cls.hooks.close)
        cls.node = Node(folder, "n1")
        cls.addClassCleanup(cls.node.end, signal.SIGKILL)
        cls.node.start("--init")
        cls.client = cls.node.ready()

    def add(self, kind, path, client_config=None, **fields):
        """Adds a webhook until the end of the test. `kind` is "mutating" or "validating"."""
        name = f"{path.strip('/')}.example.com"
        hook = {
            "name": name,
            "clientConfig": client_config or self.hooks.client_config(path),
            "rules": [MAPS_RULE],
            "sideEffects": "None",
            "admissionReviewVersions": ["v1"],
            **fields,
        }
        url = f"{CONFIGURATIONS}/{kind}webhookconfigurations"
        self.client.call("POST", url, {"metadata": {"name": name}, "webhooks": [hook]})
        self.addCleanup(self.client.call, "DELETE", f"{url}/{name}")

    def create_map(self, name, client=None):
        return (client or self.client).call("POST", MAPS, {"metadata": {"name": name}})

    def events(self, path):
        """Starts a watch, and returns an iterator over its events."""
        link = http.client.HTTPSConnection(self.client.host, context=self.client.tls, timeout=60)
        self.addCleanup(link.close)
        link.request("GET", path)
        return map(json.loads, link.getresponse())

    def refused(self, name):
        with self.assertRaises(api.Refused) as caught:
            self.create_map(name)
        return caught.exception

    def test_objects_of_clients_are_changed_and_refused(self):
        self.hooks.answers["/change"] = lambda request: patched(
            {"op": "add", "path": "/data", "value": {"by": request["userInfo"]["username"]}}
        )
        self.hooks.answers["/check"] = lambda request: {
            "allowed": request["name"] != "bad",
            "status": {"message": "no", "code": 403},
        }
        self.add("mutating", "/change")
        self.add("validating", "/check")
        self.assertIn("by", self.create_map("good")["data"])
        error = self.refused("bad")
        self.assertEqual(403, error.status)
        self.assertIn(
            'admission webhook \\"check.example.com\\" denied the request: no', str(error)
        )

    def test_pods_of_a_replica_set_get_a_sidecar(self):
        sidecar = {"name": "sidecar", "image": "side"}
        self.hooks.answers["/inject"] = lambda request: patched(
            {"op": "add", "path": "/spec/containers/-", "value": sidecar}
        )
        self.add(
            "mutating",
            "/inject",
            rules=[{**MAPS_RULE, "operations": ["CREATE"], "resources": ["pods"]}],
        )
        labels = {"app": "web"}
        pod = {
            "metadata": {"labels": labels},
            "spec": {"containers": [{"name": "web", "image": "web"}]},
        }
        self.client.call(
            "POST",
            SETS,
            {
                "metadata": {"name": "web"},
                "spec": {"replicas": 3, "selector": {"matchLabels": labels}, "template": pod},
            },
        )
        self.addCleanup(self.client.call, "DELETE", f"{SETS}/web")
        pods = []

        def created():
            pods[:] = self.client.get(f"{PODS}?labelSelector=app=web")["items"]
            return len(pods) == 3

        self.node.until(created)
        for created_pod in pods:
            names = [container["name"] for container in created_pod["spec"]["containers"]]
            self.assertEqual(["web", "sidecar"], names)

    def test_a_silent_webhook_delays_only_its_own_requests(self):
        self.add(
            "validating",
            "/silent",
            timeoutSeconds=5,
            objectSelector={"matchLabels": {"slow": "yes"}},
        )
        other = api.Api(f"https://{self.node.host}:{self.node.api_port}", self.client.tls)
        self.addCleanup(other.close)
        errors = []

        def ask():
            try:
                other.call("POST", MAPS, {"metadata": {"name": "slow", "labels": {"slow": "yes"}}})
            except api.Refused as error:
                errors.append(error)

        thread = threading.Thread(target=ask)
        thread.start()
        self.node.until(lambda: any(path == "/silent" for path, _ in self.hooks.seen))
        for i in range(10):
            self.create_map(f"fast{i}")
        self.assertEqual([], errors)  # these writes did not wait for the slow one
        thread.join()
        self.assertEqual(500, errors[0].status)
        self.assertIn("context deadline exceeded", str(errors[0]))

    def test_the_failure_policy_decides_if_nobody_answers(self):
        nobody = {"url": f"https://127.0.0.1:{shoald_node.free_port()}/", "caBundle": self.hooks.ca}
        self.add("validating", "/open", nobody, failurePolicy="Ignore")
        self.create_map("open")
        self.add("validating", "/closed", nobody)
        self.assertIn("connect: connection refused", str(self.refused("closed")))

    def test_a_webhook_can_be_a_service(self):
        for name, spec in (
            ("empty", {"ports": [{"port": 443}]}),
            ("hooks", {"type": "ExternalName", "externalName": "localhost"}),
        ):
            self.client.call(
                "POST",
                "/api/v1/namespaces/default/services",
                {"metadata": {"name": name}, "spec": spec},
            )
        self.hooks.answers["/service"] = lambda _: {"allowed": False}
        reference = {
            "namespace": "default",
            "name": "hooks",
            "path": "/service",
            "port": self.hooks.port,
        }
        self.add("validating", "/service", {"caBundle": self.hooks.ca, "service": reference})
        self.assertIn("denied the request without explanation", str(self.refused("s")))
        self.add("mutating", "/empty", {"service": {"namespace": "default", "name": "empty"}})
        self.assertIn('no endpoints available for service \\"empty\\"', str(self.refused("s")))

    def test_custom_resources_are_converted(self):
        def convert(request):
            version = request["desiredAPIVersion"]
            for widget in request["objects"]:
                if version.endswith("/v2"):
                    width, height = widget["spec"].pop("size").split("x")
                    widget["spec"].update(width=int(width), height=int(height))
                else:
                    spec = widget["spec"]
                    spec["size"] = f"{spec.pop('width')}x{spec.pop('height')}"
                widget["apiVersion"] = version
            return {"convertedObjects": request["objects"], "result": {"status": "Success"}}

        self.hooks.answers["/convert"] = convert
        self.client.call("POST", DEFINITIONS, widgets(self.hooks.client_config("/convert")))
        v1, v2 = (
            f"/apis/example.com/{version}/namespaces/default/widgets" for version in ("v1", "v2")
        )
        self.node.until(lambda: self.client.get(v2))
        watch = self.events(f"{v2}?watch=true&resourceVersion=0&timeoutSeconds=60")
        self.client.call(
            "POST",
            v1,
            {
                "apiVersion": "example.com/v1",
                "kind": "Widget",
                "metadata": {"name": "a"},
                "spec": {"size": "2x3"},
            },
        )
        self.client.call(
            "POST",
            v2,
            {
                "apiVersion": "example.com/v2",
                "kind": "Widget",
                "metadata": {"name": "b"},
                "spec": {"width": 4, "height": 5},
            },
        )
        # The watch also causes conversions. They must be finished before the test counts the calls.
        self.assertEqual([2, 4], [next(watch)["object"]["spec"]["width"] for _ in range(2)])
        self.assertEqual({"width": 2, "height": 3}, self.client.get(f"{v2}/a")["spec"])
        self.assertEqual(["2x3", "4x5"], [w["spec"]["size"] for w in self.client.get(v1)["items"]])
        asked = len(self.hooks.seen)
        self.assertEqual([2, 4], [w["spec"]["width"] for w in self.client.get(v2)["items"]])
        self.assertEqual(asked + 1, len(self.hooks.seen))  # one call converts the whole list
        changed = self.client.call(
            "PATCH", f"{v2}/a", {"spec": {"width": 9}}, "application/merge-patch+json"
        )
        self.assertEqual({"width": 9, "height": 3}, changed["spec"])
        self.assertEqual("9x3", self.client.get(f"{v1}/a")["spec"]["size"])
        self.assertEqual(9, next(watch)["object"]["spec"]["width"])
        definition = self.client.get(f"{DEFINITIONS}/widgets.example.com")
        for version in definition["spec"]["versions"]:
            version["storage"] = not version["storage"]
        self.client.call("PUT", f"{DEFINITIONS}/widgets.example.com", definition)
        self.assertEqual([9, 4], [w["spec"]["width"] for w in self.client.get(v2)["items"]])
        self.client.call(
            "PUT", f"{v2}/b", self.client.get(f"{v2}/b")
        )  # this stores the object in v2
        self.hooks.answers["/convert"] = lambda _: {
            "result": {"status": "Failure", "message": "no"}
        }
        with self.assertRaises(api.Refused) as caught:
            self.client.get(f"{v2}/a")
        self.assertIn(
            "conversion webhook for example.com/v1, Kind=Widget failed: no", str(caught.exception)
        )
        self.assertEqual("9x3", self.client.get(f"{v1}/a")["spec"]["size"])
        self.assertEqual({"width": 4, "height": 5}, self.client.get(f"{v2}/b")["spec"])
        self.hooks.answers["/convert"] = convert
        self.migrate_widgets_to_v2()
        self.assertEqual(
            [{"width": 9, "height": 3}, {"width": 4, "height": 5}],
            [w["spec"] for w in self.client.get(v2)["items"]],
        )

    def migrate_widgets_to_v2(self):
        """Afterwards, the definition has neither v1 nor a webhook."""
        path = f"{DEFINITIONS}/widgets.example.com"
        self.client.call(
            "POST",
            "/apis/storagemigration.k8s.io/v1/storageversionmigrations",
            {
                "metadata": {"name": "widgets"},
                "spec": {"resource": {"group": "example.com", "resource": "widgets"}},
            },
        )
        self.node.until(lambda: self.client.get(path)["status"]["storedVersions"] == ["v2"])
        versions = [
            version
            for version in self.client.get(path)["spec"]["versions"]
            if version["name"] == "v2"
        ]
        self.client.call(
            "PATCH",
            path,
            {"spec": {"versions": versions, "conversion": None}},
            "application/merge-patch+json",
        )

    def test_a_watch_reads_objects_that_are_stored_in_a_newer_version(self):
        definition = widgets({})
        definition["metadata"]["name"], definition["spec"]["group"] = (
            "widgets.example.org",
            "example.org",
        )
        del definition["spec"]["conversion"]
        both = definition["spec"]["versions"]
        definition["spec"]["versions"] = both[:1]
        self.client.call("POST", DEFINITIONS, definition)
        v1 = "/apis/example.org/v1/namespaces/default/widgets"
        widget = {"apiVersion": "example.org/v1", "kind": "Widget", "metadata": {"name": "a"}}
        self.node.until(lambda: self.client.call("POST", v1, widget))
        watch = self.events(f"{v1}?watch=true&resourceVersion=0&timeoutSeconds=60")
        self.assertEqual("ADDED", next(watch)["type"])
        for version in both:
            version["storage"] = not version["storage"]
        self.client.call(
            "PATCH",
            f"{DEFINITIONS}/widgets.example.org",
            {"spec": {"versions": both}},
            "application/merge-patch+json",
        )
        self.client.call("PATCH", f"{v1}/a", {}, "application/merge-patch+json")
        self.assertEqual("MODIFIED", next(watch)["type"])


if __name__ == "__main__":
    shoald_node.main()
