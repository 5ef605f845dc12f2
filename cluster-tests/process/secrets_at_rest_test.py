"""A node's data directory must never contain the plain text of a Secret, whether the node runs or
is stopped.

secrets_at_rest_test.py SHOALD-BINARY
"""

import base64
import secrets
import shutil
import tempfile
import unittest

from harness import live_files, shoald_node

SPACE = "/api/v1/namespaces/default/"


def files_with(folder, text):
    """Returns the files that contain the text. Skips its first 8 bytes, after which packed encoding
    inserts a byte."""
    return live_files.files_with(folder, text[8:])


class SecretsAtRest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.mkdtemp(prefix="shoal-secrets-")
        self.addCleanup(shutil.rmtree, folder)
        self.node = shoald_node.Node(folder, "n1")
        self.addCleanup(self.node.end)
        self.start()

    def start(self):
        self.api = self.node.start("--init").ready()

    def test_the_value_is_in_no_file(self):
        hidden, removed, shown = (secrets.token_hex(24) for _ in range(3))
        encoded = base64.b64encode(hidden.encode()).decode()
        made = self.api.call(
            "POST",
            SPACE + "secrets",
            {"metadata": {"name": "s"}, "stringData": {"password": hidden}},
        )
        self.assertEqual(made["data"]["password"], encoded)
        again = self.api.call("PUT", SPACE + "secrets/s", made)
        self.assertEqual(
            again["metadata"]["resourceVersion"],
            made["metadata"]["resourceVersion"],
            "an update that changes nothing is no write",
        )
        self.api.call(
            "POST", SPACE + "secrets", {"metadata": {"name": "t", "annotations": {"note": removed}}}
        )
        self.api.call("DELETE", SPACE + "secrets/t")
        # As a control, the search must find the value of a ConfigMap.
        self.api.call(
            "POST", SPACE + "configmaps", {"metadata": {"name": "c"}, "data": {"note": shown}}
        )
        for moment in ("running", "stopped", "started again"):
            with self.subTest(moment=moment):
                if moment == "stopped":
                    self.node.end()
                if moment == "started again":
                    self.start()
                    read = self.api.get(SPACE + "secrets/s")
                    self.assertEqual(read["data"]["password"], encoded)
                for text in (hidden, encoded, removed):
                    self.assertEqual(files_with(self.node.data, text), [])
                self.assertTrue(files_with(self.node.data, shown))


if __name__ == "__main__":
    shoald_node.main()
