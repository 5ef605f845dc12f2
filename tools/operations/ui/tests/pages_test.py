"""Tests the pages of `shoal ui` in Chromium, with a real cluster. Usage: pages_test.py
PATH_OF_SHOAL"""

import json
import sys
import unittest

from chromium import Chromium
from harness.local_cluster import LocalCluster
from harness.waiting import until
from ui_server import RBAC, UiServer, kubeconfig_of_viewer

SHOAL = sys.argv.pop(1)
HOSTILE = "<img src=x onerror=alert(1)>\"'&amp;#?"
FAULTS = "/apis/shoal.dev/v1alpha1/faults"


def deployment(name, **pod):
    return {
        "metadata": {"name": name},
        "spec": {
            "replicas": 2,
            "selector": {"matchLabels": {"app": name}},
            "template": {
                "metadata": {"labels": {"app": name}},
                "spec": {"containers": [{"name": "app", "image": "app"}], **pod},
            },
        },
    }


class PageTest(unittest.TestCase):
    """Each subclass has a cluster of its own."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(LocalCluster(SHOAL, "pages", nodes=3))
        cls.ui = cls.enterClassContext(UiServer(cls.cluster))
        cls.browser = cls.enterClassContext(Chromium())
        for each in (deployment("web"), deployment("stuck", nodeSelector={"disk": "tape"})):
            cls.cluster.api.call("POST", "/apis/apps/v1/namespaces/default/deployments", each)

    def setUp(self):
        self.cluster.api.close()  # the node may have closed the idle connection
        self.browser.open(self.ui.link)
        self.browser.wait_for("#status", "Live")

    def tearDown(self):
        errors, self.browser.errors = self.browser.errors, []
        # The console also lists each error of a route, which the pages handle.
        self.assertEqual(
            [error for error in errors if not ("Failed to load" in error and "/api/" in error)], []
        )
        self.assertEqual(
            [url for url in self.browser.requests if not url.startswith("http://127.0.0.1:")], []
        )

    def visit(self, page):
        self.browser.open(f"{self.ui.origin}/#/{page}")


class HealthyClusterTest(PageTest):
    def test_the_cluster_page_shows_nodes_links_and_hosts(self):
        self.browser.wait_for("h1", "Survives 1 more failure")
        self.browser.wait_for(".nodes .badge", "Leader")
        self.browser.wait_for("figcaption", "All links are up.")
        self.browser.wait_for(".pods a", "default/web-")
        self.assertNotIn(self.ui.token, self.browser.evaluate("location.href"))
        self.browser.click(".chip", "scheduler")
        self.browser.wait_for("#selected", "SchedulerActor")

    def test_the_cluster_page_shows_external_controllers(self):
        path = "/apis/shoal.dev/v1alpha1/controllers"
        self.cluster.api.call(
            "POST",
            path,
            {
                "metadata": {"name": "maps"},
                "spec": {
                    "primary": {"apiVersion": "v1", "kind": "ConfigMap"},
                    "serviceAccount": {"namespace": "default", "name": "default"},
                },
            },
        )
        self.addCleanup(self.cluster.api.call, "DELETE", path + "/maps")
        self.browser.wait_for(".external .badge", "NoReplica")
        self.browser.wait_for(".external p", "Reconciles ConfigMap · 0 standbys")
        self.browser.click(".external a", "maps")
        self.browser.wait_for("h1", "maps")

    def test_the_cluster_page_shows_replicated_volumes(self):
        for plural, name, spec in (
            ("storagepools", "replicated", {"fileBytes": 2 << 30}),
            ("replicatedvolumes", "v", {"bytes": 1 << 30}),
        ):
            path = f"/apis/shoal.dev/v1alpha1/{plural}"
            self.cluster.api.call("POST", path, {"metadata": {"name": name}, "spec": spec})
            self.addCleanup(self.cluster.api.call, "DELETE", f"{path}/{name}")
        self.browser.wait_for(".storage", "Disabled")
        self.browser.wait_for(".storage .badge", "Unknown")

    def test_search_and_keys_find_an_actor(self):
        self.visit("actors")
        self.browser.wait_for("[role=treeitem]", "scheduler")
        self.browser.type("input[type=search]", "N2/ raftactor")
        keys = "[...document.querySelectorAll('[role=treeitem]')].map((row) => row.dataset.key)"
        until(
            "only the match and its parent remain",
            lambda: self.browser.evaluate(keys) == ["n2", "n2/raft"],
        )
        self.browser.click("[role=tree]")
        self.browser.press("ArrowDown", "ArrowDown")
        self.browser.wait_for(".panel h2", "n2/raft")
        until("Raft has a rate", lambda: self.browser.texts("#selected .number:not(.zero)"))
        self.browser.type("input[type=search]", "no such actor")
        self.browser.wait_for(".tree", "No actor matches")

    def test_the_kill_button_shows_the_recovery(self):
        self.visit("actors?path=n3/agent")
        self.browser.wait_for(".panel", "Restarts0")
        self.browser.click("button.danger")
        self.assertRegex(
            self.browser.wait_for(".recovery", "Recovered in"),
            r"Restarted[\d.]+ .?s.*Generation 1 → 2",
        )
        self.browser.wait_for(".panel", "Restarts1")

    def test_the_object_page_explains_a_deployment(self):
        self.visit("object")
        self.browser.click("tbody a", "stuck")
        self.browser.wait_for(".relative", "ReplicaSet")
        self.browser.wait_for(".why-part", "selector")
        self.browser.wait_for(".step", "Pod stuck-")
        pod = until(
            "a pod is listed",
            lambda: [name for name in self.browser.texts(".relative a") if name.count("-") == 2],
        )[0]
        self.browser.click(".relative a", pod)
        self.browser.wait_for("h1", pod)
        self.browser.wait_for(".relative:first-child", "Deploymentstuck")
        self.visit("object?resource=pods&namespace=default&name=missing")
        self.browser.wait_for(".empty", "Not found")

    def test_hostile_names_stay_text(self):
        owner = {"apiVersion": "example.com/v1", "kind": HOSTILE, "name": HOSTILE, "uid": "1"}
        self.cluster.api.call(
            "POST",
            f"{RBAC}/clusterroles",
            {"metadata": {"name": HOSTILE, "ownerReferences": [owner]}},
        )
        self.visit("object?resource=clusterroles.rbac.authorization.k8s.io")
        self.browser.click("tbody a", HOSTILE)
        self.browser.wait_for("h1", HOSTILE)
        self.browser.wait_for(".relative", HOSTILE + HOSTILE)
        self.browser.wait_for(".step", HOSTILE)
        self.assertEqual(self.browser.texts("main img"), [])

    def test_no_page_is_wider_than_a_phone(self):
        self.addCleanup(self.browser.emulate, 1280, 900)
        self.browser.emulate(360, 700, "dark")
        for page, selector in (
            ("cluster", ".pods li"),
            ("actors?path=n1/raft", ".kill"),
            ("object", "tbody a"),
            ("chaos", "form"),
            ("object?resource=deployments.apps&namespace=default&name=stuck", ".step"),
        ):
            self.visit(page)
            self.browser.wait_for(selector)
            self.assertEqual(
                self.browser.evaluate("document.documentElement.scrollWidth"), 360, page
            )

    def test_the_pages_need_the_token_and_explain_missing_permissions(self):
        with UiServer(self.cluster, kubeconfig_of_viewer(self.cluster)) as ui:
            self.browser.open(ui.origin)
            self.browser.wait_for("main", "This page is locked")
            self.browser.evaluate(f"location.href = {json.dumps(ui.link)}")
            self.browser.wait_for("h1", " leads")
            self.browser.click("nav a", "Actors")
            self.browser.wait_for("main", "You may not read the actors")
        self.browser.wait_for("#banner", "shoal ui does not answer")

    def test_spare_failures_follow_the_configuration(self):
        def spare(voters, down=(), stalled=(), outgoing="", cut=""):
            peers = [
                {
                    "metadata": {"name": name},
                    "status": {
                        "role": "Leader" if name == "a" else "Voter",
                        "term": 1,
                        "connected": name not in down,
                        "stalled": name in stalled,
                    },
                }
                for name in "abcdefg"
            ]
            group = {
                "index": 1,
                "voters": list(voters),
                "votersOutgoing": list(outgoing),
                "witnesses": [],
                "learners": [],
            }
            views = [{"node": "a", "peers": peers, "raft": [{"status": {"configuration": group}}]}]
            if cut:
                views.append(
                    {
                        "node": cut[0],
                        "raft": [],
                        "peers": [{"metadata": {"name": cut[1]}, "status": {"connected": False}}],
                    }
                )
            answer = {"views": views}
            return self.browser.evaluate(
                f"import('./cluster_model.js').then((m) => m.summarize({json.dumps(answer)}).spare)"
            )

        self.assertEqual(
            [spare(voters) for voters in ("a", "ab", "abc", "abcd", "abcde")], [0, 0, 1, 1, 2]
        )
        self.assertEqual(spare("abcde", down="bfg", stalled="c"), 0)
        self.assertEqual(spare("abc", down="bc"), -1)
        self.assertEqual(spare("abc", down="d", outgoing="abd"), 0)
        self.assertEqual([spare(voters, cut="bc") for voters in ("abc", "abcde")], [0, 2])


class ChaosPageTest(PageTest):
    def test_a_run_grows_stops_and_saves_its_report(self):
        self.visit("chaos")
        self.browser.type("input[name=probe]", "rm -rf /")
        self.browser.click("button", "Start run")
        self.browser.wait_for("[role=alert]", "must begin with http://")
        self.browser.evaluate("document.querySelector('input[name=probe]').value = ''")
        self.browser.type("input[name=seed]", "7")
        self.browser.click("button", "Start run")
        self.browser.wait_for(".report h1", "Running")
        self.browser.wait_for("#recovery tbody", "Actor")
        self.assertEqual(self.ui.ask("POST", "/api/chaos/start?preset=actors&seconds=30")[0], 409)
        self.browser.click("button", "Stop run")
        self.browser.wait_for(".progress", "Finished")
        self.browser.wait_for(".report .notice", "this report is partial")
        until(
            "no fault is left",
            lambda: (
                self.cluster.api.get(f"{FAULTS}?fieldSelector=status.phase%3DActive")["items"] == []
            ),
        )
        [folder] = self.ui.folder.iterdir()
        self.assertEqual(
            sorted(file.name for file in folder.iterdir()), ["report.html", "run.json"]
        )


class FailingClusterTest(PageTest):
    def test_the_pages_follow_a_cluster_that_loses_its_quorum(self):
        self.cluster.api.call(
            "POST",
            FAULTS,
            {
                "metadata": {"name": "cut"},
                "spec": {"type": "CutLink", "node": "n2", "peers": ["n3"], "duration": "10m"},
            },
        )
        self.browser.wait_for("figcaption", "Down: n2 – n3.")
        self.browser.wait_for("main h3", "CutLink on n2")
        self.cluster.api.call("DELETE", f"{FAULTS}/cut")
        self.browser.wait_for("figcaption", "All links are up.")
        self.browser.wait_for(".pods a", "default/web-")

        self.cluster.shoal("kill", "--node", "n1")
        self.browser.wait_for("h1", "Survives no more failures")
        self.cluster.shoal("kill", "--node", "n2")
        self.browser.wait_for("h1", "No quorum")
        self.browser.wait_for("#banner", "the replica of n3")
        self.browser.wait_for(".next-steps", "Start or reconnect n1 and n2.")
        self.browser.wait_for(".hero", "Since about")
        advice = self.cluster.attempt("doctor").stdout
        self.assertIn("the state of the nodes is unknown", advice)
        self.assertNotIn("has found no problem", advice)
        self.assertEqual(self.browser.texts(".host .chip"), [])
        self.assertEqual(
            self.browser.texts(".host:is([data-key=n1], [data-key=n2]) .mark.good"), []
        )
        self.visit("object?resource=deployments.apps&namespace=default&name=stuck")
        for selector, text in (
            ("#banner", "may be out of date"),
            (".relative", "Pod"),
            (".why-part", "Restore the quorum"),
            (".chains", ""),
        ):
            self.browser.wait_for(selector, text)
        self.visit("actors?path=n3/proposer")
        self.browser.wait_for("main .notice", "The actors of n1 and n2 are missing.")
        self.browser.click("button.danger")
        self.browser.wait_for(".recovery", "Generation")

        self.browser.click("nav a", "Cluster")
        self.browser.wait_for("h1", "No quorum")
        self.cluster.shoal("kill", "--node", "n3")
        self.browser.wait_for("#banner", "No node answers.")
        self.browser.wait_for(".nodes", "n3")
        for node in ("n1", "n2", "n3"):
            self.cluster.shoal("start", "--node", node)
        self.browser.wait_for("h1", "Survives 1 more failure")


if __name__ == "__main__":
    unittest.main()
