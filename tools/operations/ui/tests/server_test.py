"""Tests the protections of a real `shoal ui`, without a browser. Usage: server_test.py
PATH_OF_SHOAL"""

import pathlib
import socket
import stat
import sys
import unittest

from harness.local_cluster import LocalCluster
from harness.waiting import until
from ui_server import UiServer, kubeconfig_of_viewer

SHOAL = sys.argv.pop(1)
SECRET = "correct-horse"


class ServerTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(LocalCluster(SHOAL, "ui", nodes=1))
        cls.ui = cls.enterClassContext(UiServer(cls.cluster))

    def read(self, ui, target, status=200):
        """Returns the body of an answer with this status. A busy machine may cause timeouts
        first."""
        return until(
            f"{target} gets status {status}",
            lambda: ui.ask("GET", target),
            lambda got: got[0] == status,
        )[1]

    def test_it_listens_only_on_one_address_of_loopback(self):
        with self.assertRaises(ConnectionRefusedError):
            socket.create_connection(("127.0.0.2", self.ui.port)).close()

    def test_strangers_cannot_kill_an_actor(self):
        def generation():
            return self.cluster.api.get("/apis/shoal.dev/v1alpha1/actors/n1:scheduler")["status"][
                "generation"
            ]

        before, kill = until("the scheduler runs", generation), "/api/kill?path=n1/scheduler"
        self.assertEqual(self.ui.ask("POST", kill, authorization="")[0], 401)
        self.assertEqual(self.ui.ask("POST", kill, host=f"evil.example:{self.ui.port}")[0], 403)
        self.assertEqual(self.ui.ask("POST", kill, origin="http://127.0.0.1:1")[0], 403)
        self.assertEqual(self.ui.ask("GET", kill)[0], 404)
        self.assertEqual(generation(), before)
        self.ui.ask("POST", kill, origin=self.ui.origin)
        until("the owner of the token has killed it", lambda: generation() > before)

    def test_it_is_no_proxy_and_shows_no_content(self):
        self.cluster.api.call(
            "POST",
            "/api/v1/namespaces/default/secrets",
            {
                "metadata": {"name": "key", "annotations": {"copy": SECRET}},
                "stringData": {SECRET: SECRET},
            },
        )
        for route in ("objects", "relatives"):
            body = self.read(self.ui, f"/api/{route}?resource=secrets&namespace=default&name=key")
            self.assertIn('"name":"key"', body)
            self.assertNotIn(SECRET, body)
        self.read(self.ui, "/api/v1/namespaces/default/secrets/key", 404)
        self.read(self.ui, "/api/objects?resource=nodes/n1/proxy", 404)
        self.read(self.ui, "/api/relatives?resource=nodes&name=n1/proxy", 400)
        self.read(self.ui, "/api/timeline?resource=../../../../api/v1/secrets", 400)

    def test_a_page_cannot_run_a_command(self):
        status, body = self.ui.ask("POST", "/api/chaos/start?preset=actors&seconds=30&probe=true")
        self.assertEqual(status, 400)
        self.assertIn("must begin with http://", body)
        self.assertIn('"run":null', self.read(self.ui, "/api/chaos"))

    def test_it_has_only_the_permissions_of_its_user(self):
        with UiServer(self.cluster, kubeconfig_of_viewer(self.cluster)) as ui:
            self.assertNotEqual(ui.token, self.ui.token)
            self.read(ui, "/api/objects?resource=configmaps&namespace=default")
            self.read(ui, "/api/objects?resource=secrets&namespace=default", 403)
            self.read(ui, "/api/actors", 403)
            until(
                "the kill is refused",
                lambda: "forbidden" in ui.ask("POST", "/api/kill?path=n1/scheduler")[1],
            )

    def test_the_browser_gets_the_token_through_a_private_file(self):
        browser, arguments = self.cluster.folder / "browser", self.cluster.folder / "arguments"
        browser.write_text(
            f'#!/bin/sh\necho "$@" >{arguments}.new && mv {arguments}.new {arguments}\n'
        )
        browser.chmod(0o700)
        with UiServer(self.cluster, browser=browser) as ui:
            until("the browser was started", arguments.exists)
            page = pathlib.Path(arguments.read_text().strip())
            self.assertNotIn(ui.token, str(page))
            self.assertIn(ui.link, page.read_text())
            self.assertEqual(stat.S_IMODE(page.stat().st_mode), 0o600)
            self.assertEqual(ui.interrupt(), 0)
            self.assertFalse(page.exists())


if __name__ == "__main__":
    unittest.main()
