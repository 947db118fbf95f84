"""A tab of Chromium or Firefox with the same methods, so that one test runs in both."""

import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from tests.reports.html.browsing import LAPTOP, browsers, firefox_session

PHONE = {"width": 390, "height": 844}
"""Firefox widens its window to 500 pixels, which has the same layout."""
_VISIBLE = "(selector) => [...document.querySelectorAll(selector)].filter((each) => each.checkVisibility())"


class Tab:
    """Clicks and keys are real input. `run` calls a JavaScript function with one argument."""

    run: Callable[..., Any]

    def texts(self, selector: str) -> list[str]:
        """Return the texts of the visible elements."""
        found = self.run(f"(selector) => ({_VISIBLE})(selector).map((each) => each.innerText)", selector)
        return [" ".join(text.split()) for text in found]

    def wait_for(self, selector: str, start: str) -> str:
        """Return the text of the first visible element as soon as it begins with `start`."""
        deadline = time.monotonic() + 30
        while not (text := "".join(self.texts(selector)[:1])).startswith(start):
            assert time.monotonic() < deadline, f"{selector}: {text!r}"
            time.sleep(0.02)
        return text


class ChromiumTab(Tab):
    def __init__(self, browser: Any) -> None:
        self._page = browser.new_page()
        self.run, self.back = self._page.evaluate, self._page.go_back

    def open(self, url: str, size: dict[str, int] = LAPTOP) -> None:
        self._page.set_viewport_size(size)
        for each in ("about:blank", url):
            self._page.goto(each)

    def click(self, selector: str) -> None:
        self._page.locator(selector).first.click()

    def type(self, selector: str, text: str) -> None:
        self._page.locator(selector).press_sequentially(text)

    def paste(self, selector: str) -> None:
        self._page.locator(selector).press("Control+v")


class FirefoxTab(Tab):
    _CONTROL = "\ue009"
    """WebDriver's code for this key."""

    def __init__(self, request: Callable[[str, object], Any]) -> None:
        self._request = request

    def run(self, function: str, argument: Any = None) -> Any:
        return self._request("execute/sync", {"script": f"return ({function})(arguments[0])", "args": [argument]})

    def back(self) -> None:
        self._request("back", {})

    def open(self, url: str, size: dict[str, int] = LAPTOP) -> None:
        self._request("window/rect", size)
        for each in ("about:blank", url):
            self._request("url", {"url": each})

    def click(self, selector: str) -> None:
        self._request(f"{self._find(selector)}/click", {})

    def type(self, selector: str, text: str) -> None:
        self._request(f"{self._find(selector)}/value", {"text": text})

    def paste(self, selector: str) -> None:
        self.type(selector, f"{self._CONTROL}v")

    def _find(self, selector: str) -> str:
        [identity] = self._request("element", {"using": "css selector", "value": selector}).values()
        return f"element/{identity}"


def tabs(name: str, folder: Path) -> Iterator[Tab]:
    """Yield a tab of `chromium` or `firefox`, and close the browser afterwards."""
    if name == "chromium":
        yield from map(ChromiumTab, browsers())
    else:
        with firefox_session(folder) as request:
            yield FirefoxTab(request)
