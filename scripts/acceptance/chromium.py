"""Headless Chromium with a mouse and a keyboard, driven through the DevTools protocol on a pipe."""
import base64
import fcntl
import json
import os
import pathlib
import select
import signal
import subprocess
import time
from typing import Any

# Only a failure takes this long.
PATIENCE = 90
KEYS = {"Tab": 9, "Enter": 13, "Escape": 27, " ": 32}


class Chromium:
    """One page. `problems` collects its errors, and `requests` the URLs that it asks for."""

    def __init__(self, profile: pathlib.Path) -> None:
        commands, self.writer = os.pipe()
        self.reader, answers = os.pipe()
        # Chromium expects its ends of the pipes as descriptors 3 and 4.
        ends = [fcntl.fcntl(end, fcntl.F_DUPFD, 10) for end in (commands, answers)]
        self.process = subprocess.Popen(
            ["bash", "-c", f'exec "$@" 3<&{ends[0]} 4>&{ends[1]}', "bash", os.environ.get("TERN_CHROMIUM", "chromium"),
             "--headless", "--no-sandbox", "--disable-gpu", "--hide-scrollbars", "--no-first-run",
             "--disable-extensions", "--disable-background-networking", "--disable-component-update",
             "--remote-debugging-pipe", f"--user-data-dir={profile}", "about:blank"],
            pass_fds=ends, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, start_new_session=True)
        for end in (commands, answers, *ends):
            os.close(end)
        self.unread = b""
        self.calls = 0
        self.session: dict[str, str] = {}
        self.problems: list[str] = []
        self.requests: list[str] = []
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        self.session = self.call("Target.attachToTarget", targetId=target, flatten=True)
        for domain in ("Page", "Runtime", "Log", "Network"):
            self.call(f"{domain}.enable")
        self.call("Emulation.setFocusEmulationEnabled", enabled=True)
        self.screen(1280, 900)

    def close(self) -> None:
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        os.close(self.reader)
        os.close(self.writer)

    def send(self, method: str, **parameters: Any) -> int:
        self.calls += 1
        message = {"id": self.calls, "method": method, "params": parameters, **self.session}
        os.write(self.writer, json.dumps(message).encode() + b"\0")
        return self.calls

    def call(self, method: str, **parameters: Any) -> Any:
        number = self.send(method, **parameters)
        while (message := self.receive()).get("id") != number:
            self.notice(message.get("method", ""), message.get("params", {}))
        assert "error" not in message, f"{method}: {message['error']}"
        return message["result"]

    def receive(self) -> Any:
        while b"\0" not in self.unread:
            assert select.select([self.reader], [], [], PATIENCE)[0], "chromium does not answer"
            part = os.read(self.reader, 1 << 20)
            assert part, "chromium has ended"
            self.unread += part
        line, _, self.unread = self.unread.partition(b"\0")
        return json.loads(line)

    def notice(self, event: str, details: Any) -> None:
        if event == "Runtime.exceptionThrown":
            self.problems.append(json.dumps(details["exceptionDetails"]))
        elif event == "Log.entryAdded" and details["entry"]["source"] != "network":
            self.problems.append(details["entry"]["text"])
        elif event == "Network.requestWillBeSent":
            self.requests.append(details["request"]["url"])
        elif event == "Page.javascriptDialogOpening":
            self.send("Page.handleJavaScriptDialog", accept=True)

    def screen(self, width: int, height: int, scheme: str = "light") -> None:
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)
        self.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])

    def open(self, url: str) -> None:
        self.call("Page.navigate", url=url)

    def value(self, expression: str) -> Any:
        """The value of a JavaScript expression, in which `$` and `$$` select one element and all."""
        result = self.call("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True,
                           includeCommandLineAPI=True)
        assert "exceptionDetails" not in result, f"{expression}: {result['result'].get('description')}"
        return result["result"].get("value")

    def wait(self, expression: str, shown: str = "document.body.innerText") -> Any:
        """Waits until an expression is true, and returns its value. A failure prints the value of `shown`."""
        deadline = time.monotonic() + PATIENCE
        while not (value := self.value(expression)):
            if time.monotonic() > deadline:
                raise AssertionError(f"never true: {expression}\n{self.problems}\n{self.value(shown)[:4000]}")
            time.sleep(0.05)
        return value

    def read(self, selector: str, pattern: str = ".") -> str:
        """Waits for a visible element whose text matches, and returns the text."""
        texts = (f"$$({json.dumps(selector)}).filter((e) => e.closest('svg') || e.getClientRects().length)"
                 ".map((e) => e.textContent)")
        return str(self.wait(f"{texts}.find((text) => new RegExp({json.dumps(pattern)}).test(text))",
                             shown=f"`The texts: ${{JSON.stringify({texts}, null, 1)}}\\n${{document.body.innerText}}`"))

    def click(self, selector: str) -> None:
        """Clicks an element, and again if the page moved it from under the mouse; a miss has no effect."""
        for _ in range(5):
            self.value(f"""window.hasHit = false; window.guard?.abort(); window.guard = new AbortController();
                addEventListener("click", (event) => {{
                    window.hasHit = Boolean(event.target.closest({json.dumps(selector)}));
                    if (!window.hasHit) {{ event.stopPropagation(); event.preventDefault(); }}
                }}, {{capture: true, once: true, signal: window.guard.signal}})""")
            self.click_once(selector)
            if self.value("window.hasHit"):
                return
        raise AssertionError(f"five clicks missed {selector}")

    def click_once(self, selector: str) -> None:
        """Clicks a point of an element that nothing else covers."""
        x, y = self.wait(f"""(() => {{
            const e = $({json.dumps(selector)});
            if (!e) return null;
            e.scrollIntoView({{block: "center"}});
            const box = e.getBoundingClientRect(), shares = [.5, .4, .6, .3, .7];
            return shares.flatMap((u) => shares.map((v) => [box.left + u * box.width, box.top + v * box.height]))
                .find((point) => e.contains(document.elementFromPoint(...point)));
        }})()""")
        for kind in ("mousePressed", "mouseReleased"):
            self.call("Input.dispatchMouseEvent", type=kind, x=x, y=y, button="left", clickCount=1)

    def press(self, key: str, shift: bool = False) -> None:
        text = {"Enter": "\r", " ": " "}.get(key, "")
        for kind in ("keyDown", "keyUp"):
            self.call("Input.dispatchKeyEvent", type=kind, key=key, windowsVirtualKeyCode=KEYS[key],
                      text=text if kind == "keyDown" else "", modifiers=8 if shift else 0)

    def activate(self, selector: str) -> None:
        """Reaches an element with Tab or Shift-Tab, and presses Enter."""
        self.wait(f"Boolean($({json.dumps(selector)}))")
        for _ in range(100):
            position = self.value(f"document.activeElement.compareDocumentPosition($({json.dumps(selector)}))")
            if position == 0:
                return self.press("Enter")
            self.press("Tab", shift=bool(position & 2))
        raise AssertionError(f"Tab does not reach {selector}")

    def screenshot(self, path: pathlib.Path, down_to: str = "main") -> None:
        """Saves the page from its top to the bottom of an element."""
        width, height = self.value(f"[innerWidth, $({json.dumps(down_to)}).getBoundingClientRect().bottom + scrollY + 12]")
        clip = {"x": 0, "y": 0, "width": width, "height": height, "scale": 1}
        picture = self.call("Page.captureScreenshot", clip=clip, captureBeyondViewport=True)
        path.write_bytes(base64.b64decode(picture["data"]))
