"""Run policies in a browser: regorus compiled to WebAssembly, with the same requests as the embedded engine.

A browser has no processes. Each instance of the WebAssembly module has its own limited memory, and takes the place of
one. Where the two builds can differ, this engine raises BrowserLimitation instead of returning a result.
"""

import importlib
from collections.abc import Callable, Mapping
from types import SimpleNamespace
from typing import Any

from auditor.policy.engine import BrowserLimitation
from auditor.policy.engine.embedded import VERSION, EmbeddedEngine
from auditor.policy.engine.process import Connection
from auditor.policy.engine.worker import Worker

Call = Callable[[str, str, str], str]
"""Sends a method, a name and a text to an instance. The response starts with `+` for a value, `-` for the error of a
policy, or `!` if the instance crashed."""

MISSING_FUNCTIONS = {"json.match_schema": 2, "json.verify_schema": 1, "uuid.parse": 1}
"""Built-in functions that only the embedded engine has, with their number of arguments. `auditor policy check` rejects
them, but a bundle can contain any policy."""


class WebAssemblyEngine(EmbeddedEngine):
    """The engine in `verify.html`. `instantiate` creates an instance of the module."""

    links = False

    def __init__(self, instantiate: Callable[[], Call]) -> None:
        super().__init__("", VERSION)
        self._instantiate = instantiate

    def identity(self) -> dict[str, str]:
        """Return name and version."""
        return {"name": "webassembly", "version": self.version()}

    def start(self) -> Connection:
        """Return an instance without policies."""
        return _Instance(self._instantiate())


def open_webassembly() -> WebAssemblyEngine:
    """Return the engine of the page. `auditor/browser/page/worker.js` provides the module `page`."""
    return WebAssemblyEngine(importlib.import_module("page").instantiate_regorus)


class _Instance:
    """An instance of the module. It has the methods of `regorus.Engine` that `Worker` needs for an evaluation."""

    def __init__(self, call: Call) -> None:
        self._call: Call | None = call
        self._limitation = ""
        self.alive = True
        self._worker = Worker(SimpleNamespace(Engine=lambda: self))

    def request(
        self, header: Mapping[str, Any], payload: bytes = b"", *, timeout: float
    ) -> tuple[dict[str, Any], bytes]:
        """Return the response to a request. Raises BrowserLimitation.

        `timeout` has no effect: only the page can interrupt a query, by ending its Web Worker.
        """
        forbidden = {**header.get("forbidden", {}), **MISSING_FUNCTIONS}
        reply, body = self._worker.ask({**header, "forbidden": forbidden, "memory": None}, payload)
        if reply.get("failed") in {"memory", "panic"}:
            self._limitation = "The browser does not have enough memory for the policy engine."
        if self._limitation:
            self.kill()
            raise BrowserLimitation(self._limitation)
        return reply, body

    def kill(self) -> None:
        """Release the instance, so that the browser can free its memory."""
        self._call, self.alive = None, False

    def add_extension(self, name: str, arguments: int, _refuse: object) -> None:
        self._run("forbid", name, str(arguments))

    def add_policy(self, path: str, source: str) -> None:
        self._run("add_policy", path, source)

    def add_data_json(self, data: str) -> None:
        self._run("add_data_json", "", data)

    def set_input_json(self, document: str) -> None:
        self._run("set_input_json", "", document)

    def eval_query_as_json(self, query: str) -> str:
        return self._run("eval_query_as_json", "", query)

    def _run(self, method: str, name: str, text: str) -> str:
        response = self._call(method, name, text) if self._call else "!it is not running"
        sign, value = response[0], response[1:]
        if sign == "+":
            return value
        if sign == "!":
            self._limitation = f"The policy engine of this page ran out of memory or crashed ({value})."
        for function in MISSING_FUNCTIONS:
            if function in value:  # in the message, or in the line that it quotes, such as `with uuid.parse as …`
                self._limitation = f"A policy uses `{function}`, which the policy engine of this page does not have."
        raise RuntimeError(value)
