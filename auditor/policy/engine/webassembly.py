"""Run policies in a browser: regorus compiled to WebAssembly, with the same requests as the embedded engine.

A browser has no processes. Each instance of the WebAssembly module has its own memory, and takes the place of one.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from types import SimpleNamespace
from typing import Any

from auditor.policy.engine.embedded import VERSION, EmbeddedEngine
from auditor.policy.engine.process import ProcessDied
from auditor.policy.engine.worker import Worker

Call = Callable[[str, str, str], str]
"""Sends a method, a name and a text to an instance. The response starts with `+` for a value, `-` for the error of a
policy, or `!` if the instance crashed."""


class WebAssemblyEngine(EmbeddedEngine):
    """The engine in `verify.html`. `instantiate` creates an instance of the module."""

    def __init__(self, instantiate: Callable[[], Call]) -> None:
        super().__init__("", VERSION)
        self._instantiate = instantiate

    def identity(self) -> dict[str, str]:
        """Return name and version."""
        return {"name": "webassembly", "version": self.version()}

    def start(self) -> Any:
        """Return an instance without policies."""
        return _Instance(self._instantiate())


class _Instance:
    """An instance of the module with the interface of `Process`."""

    def __init__(self, call: Call) -> None:
        self._worker: Worker | None = Worker(SimpleNamespace(Engine=lambda: _Regorus(call)))

    @property
    def alive(self) -> bool:
        return self._worker is not None

    def request(self, header: Mapping[str, Any], payload: bytes = b"", **_: float) -> tuple[dict[str, Any], bytes]:
        """Return the response to a request. The page enforces the time limit, because a query cannot be interrupted."""
        if self._worker is None:
            raise ProcessDied("The embedded Rego engine is not running.")
        return self._worker.ask({**header, "memory": None}, payload)

    def kill(self) -> None:
        self._worker = None


class _Regorus:
    """The methods of `regorus.Engine` that an evaluation needs."""

    def __init__(self, call: Call) -> None:
        self._call = call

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
        response = self._call(method, name, text)
        if response[0] == "!":
            raise MemoryError
        if response[0] == "-":
            raise RuntimeError(response[1:])
        return response[1:]
