# SPDX-License-Identifier: Apache-2.0
"""A page in a real browser without a screen, over the DevTools protocol
(https://chromedevtools.github.io/devtools-protocol/) through a pair of pipes."""

import base64
import contextlib
import fcntl
import json
import os
import select
import shutil
import subprocess
import time

from . import paths

PROGRAM = shutil.which("chromium")
#: The deadline for an event, in seconds. Only a failing test waits this long. A page may wait for a
#: command that runs on every member, which alone can take half a minute on a busy machine.
PATIENCE = 120.0


def wait(expression):
    """Returns a promise of whether the expression becomes true in time."""
    return f"""new Promise(done => {{
        const end = Date.now() + {PATIENCE * 800};
        const look = () => ({expression}) ? done(true) : Date.now() > end ? done(false)
            : setTimeout(look, 20);
        look(); }})"""


class Page:
    """One tab. Messages are JSON texts with a zero behind each."""

    def __init__(self, commands, events):
        self.commands, self.events = commands, events
        self.session, self.last, self.rest = None, 0, b""
        #: What the console and the browser complained of.
        self.complaints = []
        #: An expression for the document in which selectors are looked up, such as that of a frame.
        self.document = "document"

    def receive(self, end):
        while b"\0" not in self.rest:
            left = end - time.monotonic()
            assert left > 0 and select.select([self.events], [], [], left)[0], "no answer"
            more = os.read(self.events, 1 << 16)
            assert more, "the browser has ended"
            self.rest += more
        text, self.rest = self.rest.split(b"\0", 1)
        message = json.loads(text)
        if message.get("method") in (
            "Runtime.exceptionThrown",
            "Runtime.consoleAPICalled",
            "Log.entryAdded",
        ):
            self.complaints.append(message["params"])
        return message

    def send(self, method, **parameters):
        """Returns the answer, which may be an error."""
        self.last += 1
        message = {"id": self.last, "method": method, "params": parameters}
        if self.session:
            message["sessionId"] = self.session
        os.write(self.commands, json.dumps(message).encode() + b"\0")
        end = time.monotonic() + PATIENCE
        while (answer := self.receive(end)).get("id") != self.last:
            pass
        return answer

    def call(self, method, **parameters):
        answer = self.send(method, **parameters)
        assert "error" not in answer, answer
        return answer["result"]

    def open(self, address):
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        answer = self.call("Target.attachToTarget", targetId=target, flatten=True)
        self.session = answer["sessionId"]
        for domain in ("Runtime", "Log", "Page"):
            self.call(f"{domain}.enable")
        self.call("Page.navigate", url=address)

    def size(self, width, height, dark=False):
        self.call(
            "Emulation.setDeviceMetricsOverride",
            width=width,
            height=height,
            deviceScaleFactor=1,
            mobile=False,
        )
        self.call(
            "Emulation.setEmulatedMedia",
            features=[{"name": "prefers-color-scheme", "value": "dark" if dark else "light"}],
        )

    def value(self, expression):
        result = self.call(
            "Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True
        )
        assert "exceptionDetails" not in result, result
        return result["result"].get("value")

    def until(self, expression):
        """Waits in the page for what its next events bring."""
        done = self.value(wait(expression))
        assert done, f"not in time: {expression}; there is: {self.text()}"

    def text(self, selector="body"):
        """What the element shows; None if there is no such element."""
        return self.value(f"{self.find(selector)}?.innerText")

    def find(self, selector):
        """An expression for the first such element."""
        return f"{self.document}?.querySelector({json.dumps(selector)})"

    def until_shown(self, selector, text=""):
        self.until(f"{self.find(selector)}?.innerText.includes({json.dumps(text)})")

    def until_loaded(self, selector):
        """Waits for a visible element of a document that is still to be loaded. A script ends with
        the document in which it began, so the wait is repeated in each new document."""
        end = time.monotonic() + PATIENCE
        visible = f"{self.find(selector)}?.offsetWidth"
        while "error" in self.send("Runtime.evaluate", expression=wait(visible), awaitPromise=True):
            assert time.monotonic() < end, f"no document stays while waiting for {selector}"
        assert self.value(visible), f"no {selector} in {self.value('document.body.innerText')}"

    def click(self, selector, count=1):
        """With the mouse, so that it fails if the element is covered or inert. With a `count` of 2,
        it is the second click of a double click."""
        # The page can remove the element at any time, so one script finds and measures it.
        self.until(f"""window.centre = (element => {{
            if (!element)
                return null;
            element.scrollIntoView({{block: "center"}});
            const box = element.getBoundingClientRect();
            const frame = element.ownerDocument.defaultView.frameElement?.getBoundingClientRect();
            return [box.x + box.width / 2 + (frame?.x || 0),
                box.y + box.height / 2 + (frame?.y || 0)];
            }})({self.find(selector)})""")
        x, y = self.value("window.centre")
        for kind in ("mousePressed", "mouseReleased"):
            self.call(
                "Input.dispatchMouseEvent", type=kind, x=x, y=y, button="left", clickCount=count
            )

    def type(self, selector, text):
        self.click(selector)
        self.call("Input.insertText", text=text)

    def press(self, key, code):
        text = {"Enter": "\r"}.get(key, "")
        for kind in ("keyDown", "keyUp"):
            self.call(
                "Input.dispatchKeyEvent",
                type=kind,
                key=key,
                code=key,
                windowsVirtualKeyCode=code,
                text=text if kind == "keyDown" else "",
            )

    def picture(self, path, is_whole=False):
        """Of what fits the window, or of the whole page."""
        size = self.call("Page.getLayoutMetrics")["cssContentSize"]
        whole = {"clip": {**size, "scale": 1}, "captureBeyondViewport": True} if is_whole else {}
        data = self.call("Page.captureScreenshot", format="png", **whole)["data"]
        path.write_bytes(base64.b64decode(data))


def high_pipe():
    """A pipe whose numbers are none that the browser wants."""
    ends = os.pipe()
    high = [fcntl.fcntl(end, fcntl.F_DUPFD_CLOEXEC, 10) for end in ends]
    for end in ends:
        os.close(end)
    return high


@contextlib.contextmanager
def browse(address, directory, host=None):
    """Yields the page; what the browser writes goes to `directory`. With `host`, the browser has
    the network of that machine of the lab, but survives the loss of its power."""
    command_out, command_in = high_pipe()
    event_out, event_in = high_pipe()
    words = [
        *([paths.tool("host"), "plumb", str(host.pid)] if host else []),
        PROGRAM,
        "--headless=new",
        *(["--no-sandbox"] if os.geteuid() == 0 else []),
        "--disable-quic",
        "--hide-scrollbars",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--remote-debugging-pipe",
        f"--user-data-dir={directory}",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
    ]
    # The protocol wants the numbers 3 and 4.
    shell = ["bash", "-c", f'exec 3<&{command_out} 4>&{event_in} "$@"', "sh", *words]
    with (
        open(directory / "log", "wb") as log,
        subprocess.Popen(
            shell,
            pass_fds=(command_out, event_in),
            stdout=log,
            stderr=log,
            env={**os.environ, "HOME": str(directory)},
        ) as process,
    ):
        os.close(command_out)
        os.close(event_in)
        page = Page(command_in, event_out)
        try:
            page.open(address)
            yield page
        finally:
            with contextlib.suppress(Exception):
                page.session = None
                page.call("Browser.close")
            try:
                process.wait(PATIENCE)
            except subprocess.TimeoutExpired:
                process.kill()
            os.close(command_in)
            os.close(event_out)
