"""Tests report.html in Chromium. Usage: report_test.py PATH_OF_SHOAL"""

import json
import pathlib
import re
import sys
import tempfile
import unittest

from chromium import Chromium
from harness.local_cluster import LocalCluster
from harness.programs import ROOT
from harness.waiting import until

SHOAL = sys.argv.pop(1)
SAMPLE = ROOT / "tools/chaos/verdict/testdata/sample_report.json"
DOCUMENT = re.compile(r'(?<=id="document">).*?(?=</script>)', re.DOTALL)
HOSTILE = "</script><img src=x onerror=alert(1)>" + "W" * 80
KEYWORDS = {"result", "outcome", "end", "state", "started"}


def with_hostile_texts(value, key=""):
    if isinstance(value, dict):
        return {name: with_hostile_texts(each, name) for name, each in value.items()}
    if isinstance(value, list):
        return [with_hostile_texts(each, key) for each in value]
    return value + HOSTILE if isinstance(value, str) and key not in KEYWORDS else value


class ReportTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        with LocalCluster(SHOAL, "report", nodes=3) as cluster:
            done = cluster.attempt(
                "chaos", "run", "--preset", "actors", "--for", "10s", "--out", cls.folder
            )
        assert (cls.folder / "report.html").exists(), done.stderr
        cls.page = (cls.folder / "report.html").read_text()
        cls.browser = cls.enterClassContext(Chromium())

    def setUp(self):
        self.sample = json.loads(SAMPLE.read_text())

    def tearDown(self):
        errors, self.browser.errors = self.browser.errors, []
        self.assertEqual(errors, [])
        self.assertEqual(
            [url for url in self.browser.requests if not url.startswith(("file:", "data:"))], []
        )

    def show(self, document):
        """Opens the page of the real run, with another document."""
        path = self.folder / "other.html"
        path.write_text(
            DOCUMENT.sub(lambda _: json.dumps(document).replace("<", "\\u003c"), self.page, count=1)
        )
        self.browser.open(path.as_uri())
        self.browser.wait_for(".lane-labels", "Leader")

    def visible(self):
        """Returns the start and the length of the visible range, in seconds."""
        start, end = [
            60 * int(minutes) + float(seconds)
            for minutes, seconds in re.findall(r"(\d+):([\d.]+)", self.browser.texts("output")[0])
        ]
        return start, end - start

    def show_two_minutes(self):
        self.sample["timeline"]["durationMs"] = 120_000
        self.show(self.sample)
        self.assertEqual(self.visible(), (0, 120))
        return self.browser.middle_of(".plot")

    def test_the_report_of_a_real_run_shows_all_parts_in_order(self):
        self.browser.open((self.folder / "report.html").as_uri())
        document = json.loads(DOCUMENT.search(self.page).group())
        self.browser.wait_for("h1", document["result"].capitalize())
        self.assertEqual(self.browser.texts("h2"), ["Verdicts", "Recovery", "Timeline"])
        self.assertEqual(len(self.browser.texts("#verdicts .verdict")), len(document["verdicts"]))
        self.assertEqual(len(self.browser.texts("#recovery tbody tr")), len(document["recovery"]))
        self.assertLessEqual(
            {"n1", "n2", "n3", "Leader", "Faults", "Requests"},
            set(self.browser.texts(".lane-labels div")),
        )
        self.assertNotRegex(self.browser.texts("main")[0], "undefined|NaN|null")

    def test_a_violation_comes_first_with_its_witness(self):
        finding = {
            "atMs": 60_000,
            "summary": "It broke.",
            "witness": [{"atMs": 59_999.6, "text": "call 7"}],
        }
        for verdict in self.sample["verdicts"]:
            verdict["outcome"] = "held"
        self.sample["verdicts"][-1].update(
            outcome="violated", title="The last one", findings=[finding]
        )
        self.show_two_minutes()
        self.assertEqual(self.browser.texts("#verdicts h3")[0], "The last one")
        self.assertEqual(self.browser.texts(".witness li"), ["1:00.000call 7"])
        self.browser.click("button", "in the timeline")
        self.assertEqual(self.visible(), (55, 10))

    def test_the_application_comes_first(self):
        self.show(self.sample)
        self.assertEqual(self.browser.texts("h2")[0], "Application")
        self.assertRegex(
            self.browser.texts("#application tbody tr")[0], r"http://web/.*95\.00%.*2\.8 s"
        )
        self.assertTrue(self.browser.texts("#verdicts .verdict p")[0].startswith("Application"))

    def test_keys_zoom_pan_and_select_faults(self):
        self.show_two_minutes()
        self.browser.evaluate("document.querySelector('.plot').focus()")
        for keys, expected in (
            (["+"], (30, 60)),
            (["ArrowRight"], (42, 60)),
            (["ArrowLeft"] * 9, (0, 60)),
            (["-", "-"], (0, 120)),
            (["+", "0"], (0, 120)),
        ):
            self.browser.press(*keys)
            self.assertEqual(self.visible(), expected, keys)
        self.browser.press("n", "n", "p")
        first = min(self.sample["timeline"]["faults"], key=lambda fault: fault["fromMs"])
        self.browser.wait_for(".fault-details", first["description"][1:])

    def test_the_mouse_zooms_pans_and_explains(self):
        middle = self.show_two_minutes()
        self.browser.mouse("mouseMoved", **middle)
        self.browser.wait_for(".tooltip", "Leader")
        self.browser.mouse("mouseWheel", deltaX=0, deltaY=-100, modifiers=2, **middle)  # with Ctrl
        start, length = until("the wheel has zoomed", self.visible, lambda seen: seen[1] < 100)
        self.browser.mouse("mousePressed", button="left", clickCount=1, **middle)
        for kind in ("mouseMoved", "mouseReleased"):
            self.browser.mouse(kind, button="left", x=middle["x"] - 100, y=middle["y"])
        self.assertGreater(self.visible()[0], start + 5)
        self.assertAlmostEqual(self.visible()[1], length, delta=1)
        self.browser.click("button", "Whole run")
        self.browser.click_with_mouse(".fault .target")
        self.browser.wait_for(".fault-details", "Lasted")

    def test_two_fingers_zoom(self):
        middle = self.show_two_minutes()
        for kind, distance in (("touchStart", 40), ("touchMove", 80), ("touchMove", 160)):
            self.browser.send(
                "Input.dispatchTouchEvent",
                type=kind,
                touchPoints=[
                    {"id": 1 + side, "x": middle["x"] + side * distance, "y": middle["y"]}
                    for side in (-1, 1)
                ],
            )
        self.browser.send("Input.dispatchTouchEvent", type="touchEnd", touchPoints=[])
        until("a quarter of the run is visible", self.visible, lambda seen: abs(seen[1] - 30) <= 1)

    def test_hostile_texts_stay_text_and_fit_a_phone(self):
        self.addCleanup(self.browser.emulate, 1280, 900)
        self.browser.emulate(360, 700, "dark")
        self.show(with_hostile_texts(self.sample))
        self.browser.click("summary", "Evidence of")
        self.browser.click("button.link")
        self.browser.wait_for(".fault-details", HOSTILE)
        self.assertEqual(self.browser.texts("main img"), [])
        self.assertEqual(self.browser.evaluate("document.documentElement.scrollWidth"), 360)

    def test_a_run_without_records_has_a_report(self):
        self.sample.update(
            verdicts=[], recovery=[], result="inconclusive", reasons=["nothing happened"]
        )
        self.sample["timeline"].update(
            durationMs=0,
            nodes=[],
            leader=[],
            faults=[],
            probes=[],
            violations=[],
            requests={"ok": [], "failed": [], "p50Ms": [], "worstMs": []},
        )
        self.show(self.sample)
        self.browser.wait_for("#recovery", "No fault has been injected")
        self.browser.click_with_mouse(".plot")
        self.browser.press("+", "n")


if __name__ == "__main__":
    unittest.main()
