"""A front proxy authenticates users and names them in headers (--requestheader-*).

front_proxy_test.py SHOALD-BINARY [NAMES OF TESTS]
"""

import contextlib
import http.client
import json
import pathlib
import shutil
import signal
import ssl
import subprocess
import tempfile
import unittest

from harness import shoald_node
from harness.shoald_node import USAGE, Node
from harness.waiting import PATIENCE_S

HEADERS = {"X-User": "ann", "X-Uid": "7", "X-Group": "dev", "X-Extra-Example.com%2Fteam": "red"}


class FrontProxyTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix="shoal-test-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        cls.proxies, cls.users = cls.issue("proxies", "/CN=ca"), cls.issue("users", "/CN=users")
        node = Node(cls.folder, "n1")
        cls.addClassCleanup(node.end, signal.SIGKILL)
        cls.client = node.start(
            "--init",
            f"--client-ca-file={cls.users[0]}",
            f"--requestheader-client-ca-file={cls.proxies[0]}",
            "--requestheader-allowed-names=gateway",
            "--requestheader-username-headers=X-Other,X-User",
            "--requestheader-uid-headers=X-Uid",
            "--requestheader-group-headers=X-Group",
            "--requestheader-extra-headers-prefix=X-Extra-",
        ).ready()

    @classmethod
    def issue(cls, name, subject, authority=None):
        """Returns the files of a certificate and its key."""
        pair = cls.folder / f"{name}.crt", cls.folder / f"{name}.key"
        signer = ["-CA", authority[0], "-CAkey", authority[1]] if authority else []
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:prime256v1",
                "-nodes",
                "-subj",
                subject,
                "-out",
                pair[0],
                "-keyout",
                pair[1],
                *signer,
            ],
            check=True,
            capture_output=True,
        )
        return pair

    def whoami(self, subject, authority, headers):
        """Returns the user that the node authenticates, or the HTTP status of the error."""
        tls = ssl._create_unverified_context()
        if subject:
            certificate, key = self.issue("client", subject, authority)
            # Anybody can append a CA's certificate to the chain, so it must not grant anything.
            certificate.write_text(certificate.read_text() + self.proxies[0].read_text())
            tls.load_cert_chain(certificate, key)
        with contextlib.closing(
            http.client.HTTPSConnection(self.client.host, context=tls, timeout=PATIENCE_S)
        ) as link:
            link.request("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}", headers)
            answer = link.getresponse()
            return (
                json.load(answer)["status"]["userInfo"] if answer.status == 201 else answer.status
            )

    def test_the_proxy_names_the_user(self):
        self.assertEqual(
            self.whoami("/CN=gateway", self.proxies, HEADERS),
            {
                "username": "ann",
                "uid": "7",
                "groups": ["dev", "system:authenticated"],
                "extra": {"example.com/team": ["red"]},
            },
        )

    def test_headers_of_other_clients_have_no_effect(self):
        self.assertEqual(self.whoami(None, None, HEADERS), 403)
        self.assertEqual(self.whoami("/CN=gateway", self.users, HEADERS)["username"], "gateway")
        self.assertEqual(self.whoami("/CN=gateway", self.issue("forged", "/CN=ca"), HEADERS), 401)
        self.assertEqual(self.whoami("/CN=other", self.proxies, HEADERS), 401)

    def test_the_certificate_of_a_proxy_does_not_authenticate_a_user(self):
        self.assertEqual(self.whoami("/O=system:masters/CN=gateway", self.proxies, {}), 401)

    def test_dangerous_and_useless_flags_are_refused(self):
        shared = [
            f"--client-ca-file={self.users[0]}",
            f"--requestheader-client-ca-file={self.users[0]}",
        ]
        for flags, advice in (
            (["--requestheader-group-headers=X"], "--requestheader-client-ca-file"),
            (shared, "--requestheader-username-headers"),
            ([*shared, "--requestheader-username-headers=X"], "--requestheader-allowed-names"),
        ):
            code, output = Node(self.folder, "n2").refused("--init", *flags)
            self.assertEqual(code, USAGE, output)
            self.assertIn(advice, output)


if __name__ == "__main__":
    shoald_node.main()
