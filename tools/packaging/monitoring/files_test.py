"""Checks the alert rules and the queries of the dashboard with promtool."""

import json
import os
import re
import subprocess
import tempfile
import textwrap
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent


class Files(unittest.TestCase):
    maxDiff = None

    def promtool(self, *words):
        done = subprocess.run(
            [HERE.parents[1] / "dev/promtool", *words],
            capture_output=True,
            text=True,
            cwd=HERE,
            check=False,
        )
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_each_alert_fires_for_its_fault_only(self):
        self.promtool("check", "rules", "--lint-fatal", "alerts.yaml")
        self.promtool("test", "rules", "testdata/alerts.yaml")
        self.assertEqual(
            re.findall(r"alert: (\w+)", (HERE / "alerts.yaml").read_text()),
            re.findall(r'alertname="(\w+)"', (HERE / "testdata/alerts.yaml").read_text()),
        )

    def test_the_queries_of_the_dashboard_are_valid(self):
        rules = [
            {
                "record": f"panel_{panel['id']}_{target['refId']}",
                "expr": target["expr"].replace("$__rate_interval", "5m"),
            }
            for panel in json.loads((HERE / "dashboard.json").read_text())["panels"]
            for target in panel["targets"]
        ]
        with tempfile.NamedTemporaryFile("w") as file:
            print(
                json.dumps({"groups": [{"name": "dashboard", "rules": rules}]}),
                file=file,
                flush=True,
            )
            self.promtool("check", "rules", file.name)

    def test_the_values_contain_the_alerts(self):
        values, rules = HERE / "kube-prometheus-stack.yaml", (HERE / "alerts.yaml").read_text()
        wanted = values.read_text().partition("    groups:")[0] + textwrap.indent(
            rules[rules.index("groups:") :], "    "
        )
        if os.environ.get("REWRITE"):
            values.write_text(wanted)
        self.assertEqual(values.read_text(), wanted, "REWRITE=1 copies the alerts")


if __name__ == "__main__":
    unittest.main()
