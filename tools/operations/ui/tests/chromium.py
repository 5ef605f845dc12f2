"""Drives a headless Chromium through its DevTools protocol, over a pipe.

with Chromium() as browser:
    browser.open("file:///tmp/report.html")
    browser.click("button", "Whole run")
"""

import base64
import fcntl
import json
import os
import select
import shutil
import subprocess
import tempfile

from harness.waiting import PATIENCE_S, until

# The browser can resolve no name, so it reaches nothing but this machine. Its sandbox does not work
# for root.
FLAGS = [
    "--headless",
    "--no-sandbox",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--disable-background-networking",
    "--no-first-run",
    "--no-proxy-server",
    "--hide-scrollbars",
    "--remote-debugging-pipe",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
]
FIND = "[...document.querySelectorAll({})].find((each) => each.textContent.includes({}))"


class Chromium:
    """`errors` collects exceptions and errors of the console, and `requests` the addresses that
    pages have loaded."""

    def __enter__(self):
        if not shutil.which("chromium"):
            raise AssertionError("chromium is not installed; run tools/setup --for clients")
        self.errors, self.requests = [], []
        self._profile = tempfile.mkdtemp(prefix="shoal-chromium-")
        (their_input, self._output), (self._input, their_output) = os.pipe(), os.pipe()

        def use_descriptors_3_and_4():
            for target, source in enumerate(
                [fcntl.fcntl(fd, fcntl.F_DUPFD, 5) for fd in (their_input, their_output)], 3
            ):
                os.dup2(source, target)

        self._process = subprocess.Popen(
            ["chromium", *FLAGS, f"--user-data-dir={self._profile}"],
            close_fds=False,
            preexec_fn=use_descriptors_3_and_4,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        os.close(their_input)
        os.close(their_output)
        self._buffer, self._last_id, self._session = b"", 0, None
        target = self.send("Target.createTarget", url="about:blank")["targetId"]
        self._session = self.send("Target.attachToTarget", targetId=target, flatten=True)[
            "sessionId"
        ]
        for domain in ("Runtime", "Log", "Page", "Network"):
            self.send(f"{domain}.enable")
        self.send("Emulation.setFocusEmulationEnabled", enabled=True)
        self.emulate(1280, 900)
        return self

    def __exit__(self, *_):
        os.close(self._output)  # the browser ends when its pipe closes
        try:
            self._process.wait(PATIENCE_S)
        finally:
            self._process.kill()
            os.close(self._input)
            shutil.rmtree(self._profile, ignore_errors=True)

    def _receive(self):
        while b"\0" not in self._buffer:
            data = select.select([self._input], [], [], PATIENCE_S)[0] and os.read(
                self._input, 1 << 20
            )
            if not data:
                raise AssertionError("Chromium has ended or does not answer")
            self._buffer += data
        text, _, self._buffer = self._buffer.partition(b"\0")
        return json.loads(text)

    def _note(self, method, event):
        if method == "Runtime.exceptionThrown":
            details = event["exceptionDetails"]
            self.errors.append(details.get("exception", {}).get("description", details["text"]))
        elif method == "Log.entryAdded" and event["entry"]["level"] == "error":
            self.errors.append(f"{event['entry']['text']} {event['entry'].get('url', '')}")
        elif method == "Network.requestWillBeSent":
            self.requests.append(event["request"]["url"])

    def send(self, method, **parameters):
        self._last_id += 1
        command = {"id": self._last_id, "method": method, "params": parameters}
        if self._session:
            command["sessionId"] = self._session
        os.write(self._output, json.dumps(command).encode() + b"\0")
        while (message := self._receive()).get("id") != self._last_id:
            self._note(message.get("method"), message.get("params"))
        if "error" in message:
            raise AssertionError(f"{method}: {message['error']}")
        return message["result"]

    def evaluate(self, expression):
        answer = self.send(
            "Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True
        )
        if "exceptionDetails" in answer:
            raise AssertionError(f"{expression}: {answer['result'].get('description')}")
        return answer["result"].get("value")

    def emulate(self, width, height, scheme="light", scale=1):
        self.send(
            "Emulation.setDeviceMetricsOverride",
            width=width,
            height=height,
            deviceScaleFactor=scale,
            mobile=False,
        )
        self.send(
            "Emulation.setEmulatedMedia",
            features=[{"name": "prefers-color-scheme", "value": scheme}],
        )

    def open(self, address):
        """Loads the page anew, also if only the fragment differs."""
        for each in ("about:blank", address):
            self.send("Page.navigate", url=each)
            until("the page has loaded", lambda: self.evaluate("document.readyState") == "complete")

    def texts(self, selector):
        return self.evaluate(
            f"[...document.querySelectorAll({json.dumps(selector)})].map((each) => "
            "each.textContent)"
        )

    def wait_for(self, selector, text=""):
        """Waits until an element contains the text, and returns the whole text of that element."""
        found = until(
            f"{selector} shows {text!r}",
            lambda: (self.texts(selector), self.errors),
            lambda seen: any(text in each for each in seen[0]),
            every_s=0.1,
        )
        return next(each for each in found[0] if text in each)

    def middle_of(self, selector, text=""):
        """Waits for an element, scrolls to it, and returns its position."""
        element = FIND.format(json.dumps(selector), json.dumps(text))
        return until(
            f"{selector} with {text!r} exists",
            lambda: self.evaluate(f"""{{
            {element}?.scrollIntoView({{block: "center"}});
            const box = {element}?.getBoundingClientRect();
            box && {{x: box.x + box.width / 2, y: box.y + box.height / 2}};
        }}"""),
            every_s=0.1,
        )

    def mouse(self, kind, **parameters):
        self.send("Input.dispatchMouseEvent", type=kind, **parameters)

    def click(self, selector, text=""):
        """Waits for an element and activates it. A live page may move it at any time, so this uses
        no position."""
        element = FIND.format(json.dumps(selector), json.dumps(text))
        until(
            f"{selector} with {text!r} exists",
            lambda: self.evaluate(
                f"{{ const found = {element}; found?.focus(); found?.click(); Boolean(found); }}"
            ),
            every_s=0.1,
        )

    def click_with_mouse(self, selector, text=""):
        position = self.middle_of(selector, text)
        for kind in ("mousePressed", "mouseReleased"):
            self.mouse(kind, button="left", clickCount=1, **position)

    def press(self, *keys):
        for key in keys:
            for kind in ("rawKeyDown", "keyUp"):
                self.send("Input.dispatchKeyEvent", type=kind, key=key)

    def type(self, selector, text):
        """Replaces the text of a field."""
        self.click(selector)
        self.evaluate("document.activeElement.select()")
        self.send("Input.insertText", text=text)

    def screenshot(self, path):
        """Saves the visible part of the page as a PNG file."""
        with open(path, "wb") as file:
            file.write(base64.b64decode(self.send("Page.captureScreenshot")["data"]))
