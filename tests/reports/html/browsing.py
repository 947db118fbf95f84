"""Opens HTML reports in headless Chromium or Firefox, for browser tests."""

import contextlib
import json
import re
import subprocess
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, Self

from tests.real import tool

ROOM = {"width": 1280, "height": 900}
LAPTOP = {"width": 1440, "height": 900}


def browsers() -> Iterator[Any]:
    """Yield a running browser and close it afterwards."""
    program = tool("chromium-headless-shell")
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        running = playwright.chromium.launch(executable_path=program, args=["--no-sandbox"])
        yield running
        running.close()


@contextlib.contextmanager
def firefox_session(folder: Path) -> Iterator[Callable[[str, object], Any]]:
    """Start Firefox, and yield a function that sends it a WebDriver command. The log is written to `folder`."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    firefox = tool("firefox")
    command = [tool("geckodriver"), "--host", "127.0.0.1", "--port", "0", "--websocket-port", "0"]
    with (folder / "geckodriver.log").open("w") as log:
        driver = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=log, text=True)
    with driver, contextlib.ExitStack() as cleanup:
        cleanup.callback(driver.terminate)
        address = re.search(r"127\.0\.0\.1:\d+", driver.stdout.readline())[0]

        def request(path: str, body: object, method: str = "POST") -> Any:
            headers = {"Content-Type": "application/json"}
            sent = urllib.request.Request(f"http://{address}{path}", json.dumps(body).encode(), headers, method=method)
            with opener.open(sent) as response:
                return json.load(response)["value"]

        options = {"binary": str(firefox.resolve()), "args": ["-headless"], "log": {"level": "fatal"}}
        wanted = {"moz:firefoxOptions": options, "timeouts": {"script": 600_000}}
        session = f"/session/{request('/session', {'capabilities': {'alwaysMatch': wanted}})['sessionId']}"
        cleanup.callback(request, session, {}, "DELETE")
        yield lambda name, body: request(f"{session}/{name}", body)


class Page:
    """An open page. `messages` contains console output, dialogs and requests to other addresses."""

    def __init__(self, browser: Any, path: Path, fragment: str = "", **settings: Any) -> None:
        self.messages: list[str] = []
        self.context = browser.new_context(**({"viewport": ROOM} | settings))
        self.page = self.context.new_page()
        self.page.on("console", lambda message: self.messages.append(message.text))
        self.page.on("pageerror", lambda error: self.messages.append(str(error)))
        self.page.on("dialog", lambda dialog: self.messages.append(f"dialog {dialog.message}"))
        self.page.on(
            "request",
            lambda request: self.messages.append(request.url) if not request.url.startswith(path.as_uri()) else None,
        )
        self.page.goto(path.as_uri() + fragment)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, error: object, *_: object) -> None:
        """Fail if there were any messages."""
        self.context.close()
        assert error or self.messages == []

    def count(self, selector: str) -> int:
        return int(self.page.locator(selector + " >> visible=true").count())

    def evaluate(self, script: str, argument: Any = None) -> Any:
        return self.page.evaluate(script, argument)
