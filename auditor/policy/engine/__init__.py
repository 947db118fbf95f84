"""Run Rego policies with the embedded engine or with OPA: `with open_engine(name).load(modules, data) as policies:
policies.ask(...)`.

Only this package uses a Rego engine. Both engines read JSON and return the same values. Policies are loaded and
evaluated in separate processes with limits, so that a malicious policy can only prevent its own results.
"""

import sys
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any, Protocol, Self

from msgspec import Struct

from auditor.errors import AuditorError, UsageError
from auditor.policy.engine.streaming import default_jobs, in_order

NAMES = ("embedded", "opa")
_IN_BROWSER = sys.platform == "emscripten"


class BrowserLimitation(Exception):
    """The engine in a browser cannot evaluate a policy that the embedded engine may be able to evaluate.

    This is no AuditorError, because it must neither become an `unknown` result nor count against a bundle.
    """


class Value(Struct, frozen=True):
    """The value of a control. It has not been validated."""

    subjects: list[Any]
    """IDs of the evaluated resources."""
    failures: list[Any]
    """Failures as the policy returns them."""


class QueryValue(Struct, frozen=True):
    """The value of a query. None stands for `null`."""

    value: Any


class NoValue(Struct, frozen=True):
    """The result of a query without a value, for example because the rule does not exist."""


class QueryFailure(Struct, frozen=True):
    """The error of a query. `error` is a PolicyError for a problem in a policy, an EngineError for a timeout or a
    crash, and an EvidenceError for an invalid document."""

    error: AuditorError


Outcome = QueryValue | NoValue | QueryFailure
Answers = dict[str, Value | QueryFailure]


class Policies(Protocol):
    """Loaded policies with their processes. Use as a context manager."""

    def ask(self, controls: Sequence[str], document: bytes, *, timeout: float) -> Answers:
        """Return `subjects` and `failures` of each control (`FAMILY.NAME`) for one document. Errors are returned as
        Failed and not raised.

        All controls are evaluated in one query. If it fails, each control is evaluated separately, so that only the
        cause of the error is Failed. `timeout` is the limit for each query in seconds: of processor time in the
        embedded engine, and of elapsed time in OPA. After three crashes with one document, the remaining controls are
        Failed without being evaluated.
        """

    def ask_many(
        self, controls: Sequence[str], documents: Iterable[tuple[str, bytes]], *, timeout: float, jobs: int = 0
    ) -> Iterator[tuple[str, Answers]]:
        """Call `ask` for each name and document, and yield the answers in this order. `jobs` is the number of parallel
        evaluations. 0 stands for all usable processors. Documents are read when they are needed."""

        def ask(item: tuple[str, bytes]) -> tuple[str, Answers]:
            return item[0], self.ask(controls, item[1], timeout=timeout)

        return in_order(ask, documents, default_jobs(jobs), self.close)

    def evaluate(self, reference: str, document: bytes, *, timeout: float) -> Outcome:
        """Return the value of a single query."""

    def close(self) -> None:
        """End all processes. Can be called more than once."""

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Engine(Protocol):
    """A Rego implementation."""

    name: str

    def version(self) -> str:
        """Return name and version for the report, such as `regorus 0.13.0` or `opa 1.22.2`."""

    def identity(self) -> dict[str, str]:
        """Return name, version and hash of the engine for the report: `executable_sha256` of OPA, or `module_sha256`,
        `wheel` and `wheel_sha256` of the embedded engine."""

    def load(self, modules: Mapping[str, str], data: bytes = b"{}", *, built_in: Collection[str] = ()) -> Policies:
        """Compile the modules (path -> source text) and load the data document. Raises CompileError for the first error
        in a policy, and EngineError if the engine fails.

        `built_in`: paths of the modules that are part of `auditor`. An engine can load only those rules of them that
        it needs, when it needs them."""


def open_engine(name: str, *, wait: bool = True) -> Engine:
    """Return the engine `embedded` or `opa` after checking that it is a supported version. In a browser,
    `embedded` is its WebAssembly build. Raises EngineError, or UsageError for another name.

    Without `wait`, the embedded engine starts in the background, and `Engine.load` raises the error of its self-test.
    """
    if name == "embedded" and _IN_BROWSER:
        from auditor.policy.engine.webassembly import open_webassembly

        return open_webassembly()
    if name == "embedded":
        from auditor.policy.engine.embedded import open_embedded

        return open_embedded(wait=wait)
    if name == "opa":
        from auditor.policy.engine.opa import open_opa

        return open_opa()
    raise UsageError(f"There is no engine `{name}`.", hint=f"Use one of: {', '.join(NAMES)}.")
