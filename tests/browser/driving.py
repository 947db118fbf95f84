"""Exchange messages with the Web Worker of `verify.html`, without the user interface."""

import base64
import contextlib
import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from tests.reports.html.browsing import Page, browsers, firefox_session

SCRIPT = """
const decode = (text) => Uint8Array.fromBase64(text);
const started = (async () => {
  const parts = {};
  for (const element of document.querySelectorAll("[data-part]")) {
    const stream = new Blob([decode(element.textContent)]).stream().pipeThrough(new DecompressionStream("gzip"));
    parts[element.dataset.part] = new Uint8Array(await new Response(stream).arrayBuffer());
  }
  const worker = new Worker(URL.createObjectURL(new Blob([parts["worker.js"]], { type: "text/javascript" })));
  const [first] = await exchange(worker, { parts });
  if (!first.ready) throw new Error(first.error);
  return worker;
})();
function exchange(worker, message) {
  return new Promise((resolve) => {
    const messages = [];
    worker.onmessage = ({ data }) => messages.push(data) && (data.progress || data.check || resolve(messages));
    worker.postMessage(message);
  });
}
window.send = async ({ files, message }) => {
  for (const [role, [name, text, copies]] of Object.entries(files)) {
    message[role] = new File(Array(copies).fill(new Blob([decode(text)])), name);
  }
  return JSON.stringify(await exchange(await started, message));
};
"""


class Worker:
    """A running worker."""

    def __init__(self, evaluate: Callable[[Any], str]) -> None:
        self._evaluate = evaluate

    def verify(self, bundle: bytes, name: str = "evidence.zip", copies: int = 1, **others: bytes) -> list[Any]:
        """Return the messages for a bundle, which is repeated `copies` times. `others`: `key` and `authorities`."""
        files = {"bundle": (name, base64.b64encode(bundle).decode(), copies)}
        files |= {role: (f"{role}.pem", base64.b64encode(data).decode(), 1) for role, data in others.items()}
        return json.loads(self._evaluate({"files": files, "message": {"key": None, "authorities": None}}))

    def call(self, name: str) -> Any:
        """Return the message for a function of `reading`."""
        return json.loads(self._evaluate({"files": {}, "message": {"call": name, "id": 1, "arguments": []}}))[-1]


def write_harness(page: Path, folder: Path) -> Path:
    """Write a page with only the parts of `verify.html`."""
    parts = re.findall(r'<script type="text/plain" data-part=[^<]*</script>', page.read_text())
    assert parts
    path = folder / "worker.html"
    path.write_text(f"<!doctype html><meta charset=utf-8>{''.join(parts)}<script>{SCRIPT}</script>")
    return path


@contextlib.contextmanager
def in_chromium(harness: Path) -> Iterator[Worker]:
    for browser in browsers():
        page = Page(browser, harness)
        yield Worker(lambda request, page=page: page.evaluate("request => send(request)", request))


@contextlib.contextmanager
def in_firefox(harness: Path) -> Iterator[Worker]:
    with firefox_session(harness.parent) as request:
        request("url", {"url": harness.as_uri()})
        script = "window.send(JSON.parse(arguments[0])).then(arguments[1], (error) => arguments[1](String(error)))"
        yield Worker(lambda sent: request("execute/async", {"script": script, "args": [json.dumps(sent)]}))
