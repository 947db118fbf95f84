"""A pytest plugin that removes costs that are the same in many tests: loading policies, templates and charts, and `fsync`."""

import atexit
import functools
import os
import threading
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from types import CodeType
from typing import Any

import jinja2
import pytest

from auditor import sources
from auditor.api import recent
from auditor.collectors.helm import render
from auditor.model.layout import Layout
from auditor.policy import library
from auditor.policy.engine import Answers, Outcome, Policies
from auditor.policy.engine.embedded import EmbeddedEngine, EmbeddedPolicies
from auditor.reports.html import templates

OWN_ENGINE = ("tests/browser/", "tests/cli/test_bad_input.py::test_a_policy_", "tests/policy/", "tests/workers/")
"""The tests that start a new engine for each audit, because they test how it starts and ends."""
SHARED_INPUTS = (
    "tests/cli/",
    "tests/collectors/github",
    "tests/collectors/gocdnext/",
    "tests/compare/",
    "tests/journeys/",
    "tests/policies/",
    "tests/reports/",
)
"""The paths whose tests share the built-in library and rendered charts, because they do not test how these load."""
MAX_KEPT_POLICIES = 4
_load_library, _render_with_sdk = library.load, render.render_with_sdk
_built_in_library = functools.cache(lambda readers: _load_library())
_renderings: dict[str, render.RenderResult] = {}
_load, _environment = EmbeddedEngine.load, templates.environment
_kept: dict[tuple[int, Hashable], EmbeddedPolicies] = {}
"""Process ID and arguments -> loaded policies, the least recently used first."""
_lock = threading.Lock()
REUSE_OF_REPORTS = {"start_keeping": recent.start_keeping, "find_audit": recent.find_audit}
"""The functions that `turn_off_reuse_of_reports` replaces, for the tests of this feature."""


def turn_off_reuse_of_reports() -> None:
    """Let `explain` audit again in this process, because many tests change a simulated server after an audit."""
    for name in REUSE_OF_REPORTS:
        setattr(recent, name, lambda *_, **__: None)


class KeptPolicies(Policies):
    """Policies whose processes keep running after an audit. They keep no answers, and evaluate each document."""

    def __init__(self, arguments: Hashable, load: Callable[[], EmbeddedPolicies]) -> None:
        self._arguments, self._load = arguments, load
        self._find()  # raises the errors of loading

    def _find(self) -> EmbeddedPolicies:
        key = os.getpid(), self._arguments  # a copy of this process must not use the same pipes
        with _lock:
            policies = _kept.pop(key, None)
            if policies is None or policies._closed:  # an interrupted audit closes them
                policies = self._load()
            _close_oldest(keep=MAX_KEPT_POLICIES - 1)
            return _kept.setdefault(key, policies)

    def ask(self, controls: Sequence[str], document: bytes, *, timeout: float) -> Answers:
        return self._find().ask(controls, document, timeout=timeout)

    def ask_many(
        self, controls: Sequence[str], documents: Iterable[tuple[str, bytes]], *, timeout: float, jobs: int = 0
    ) -> Iterator[tuple[str, Answers]]:
        return self._find().ask_many(controls, documents, timeout=timeout, jobs=jobs)

    def evaluate(self, reference: str, document: bytes, *, timeout: float) -> Outcome:
        return self._find().evaluate(reference, document, timeout=timeout)

    def close(self) -> None:
        """Keep the processes for the next audit."""


def load_once(engine: EmbeddedEngine, modules: Mapping[str, str], data: bytes = b"{}", **options: Any) -> Policies:
    """Replace `EmbeddedEngine.load`, so that audits with the same policies and parameters share their processes."""
    load = functools.partial(_load, engine, modules, data, **options)
    if options.keys() != {"built_in"}:  # audits pass exactly this option
        return load()
    settings = type(engine), engine.links, engine.guards_heads
    return KeptPolicies((tuple(modules.items()), frozenset(options["built_in"]), data, settings), load)


@atexit.register
def _close_oldest(keep: int = 0) -> None:
    own = [key for key in _kept if key[0] == os.getpid()]
    for key in own[: max(len(own) - keep, 0)]:
        _kept.pop(key).close()


def load_library_once(folders: Iterable[Path] = ()) -> library.Library:
    """Replace `library.load`, so that the built-in policies are read once. Custom policies are read each time."""
    folders = list(folders)
    return _load_library(folders) if folders else _built_in_library(repr(sources.readers()))  # tests add sources


def render_once(request: render.Request, packages: Path) -> render.RenderResult:
    """Replace `render.render_with_sdk`, so that equal charts with equal values are rendered once."""
    key = render._cache_key(request)
    if key not in _renderings:
        _renderings[key] = _render_with_sdk(request, packages)
    return _renderings[key]


@pytest.hookimpl(tryfirst=True)  # before the fixtures
def pytest_runtest_setup(item: pytest.Item) -> None:
    EmbeddedEngine.load = _load if item.nodeid.startswith(OWN_ENGINE) else load_once
    is_shared = item.nodeid.startswith(SHARED_INPUTS)
    library.load = load_library_once if is_shared else _load_library
    render.render_with_sdk = render_once if is_shared else _render_with_sdk


class CompiledTemplates(jinja2.BytecodeCache):
    """Keeps the code of the templates of one package in memory."""

    def __init__(self) -> None:
        self._code: dict[tuple[str, str], CodeType | None] = {}

    def load_bytecode(self, bucket: jinja2.bccache.Bucket) -> None:
        bucket.code = self._code.get((bucket.key, bucket.checksum))

    def dump_bytecode(self, bucket: jinja2.bccache.Bucket) -> None:
        self._code[bucket.key, bucket.checksum] = bucket.code


def pytest_configure() -> None:
    compiled = functools.cache(lambda package: CompiledTemplates())

    def environment(package: str, *layout: Layout) -> jinja2.Environment:
        created = _environment(package, *layout)
        created.bytecode_cache = compiled(package)
        return created

    templates.environment = environment
    os.fsync = lambda descriptor: None  # the files of tests need not survive a power failure
