"""The names and constants of the sources, for code that does not depend on collectors.

Collectors are plug-ins: the name of a module in `auditor/collectors` is its registration, so it is loaded by this name.
"""

import importlib
import pkgutil
from collections.abc import Mapping
from functools import cache
from types import ModuleType

from msgspec import Struct

_PACKAGE = "auditor.collectors"
NEWER_EVIDENCE = "evidence from a newer version: run `auditor collect` again"
"""What is required for a fact type that each audit reads, but that stored evidence can lack."""


class Unsupported(str):
    """A value in `ELSEWHERE` that names a source which `auditor` cannot read."""

    __slots__ = ()


class Description(Struct, frozen=True):
    """The constants KINDS, PIPELINES and ELSEWHERE of a collector. `Collector` describes them."""

    kinds: tuple[str, ...]
    pipelines: str
    elsewhere: Mapping[str, str]


def names() -> tuple[str, ...]:
    """Return the names of all sources."""
    return _names(tuple(importlib.import_module(_PACKAGE).__path__))


@cache
def _names(folders: tuple[str, ...]) -> tuple[str, ...]:
    return tuple(sorted(info.name for info in pkgutil.iter_modules(folders)))


def load_module(name: str) -> ModuleType:
    """Return the module of a collector. Raises ModuleNotFoundError."""
    return importlib.import_module(f"{_PACKAGE}.{name}")


def describe() -> Mapping[str, Description]:
    """Return the description of each source by its name."""
    return _describe(names())


@cache
def _describe(sources: tuple[str, ...]) -> dict[str, Description]:
    return {
        name: Description(module.KINDS, getattr(module, "PIPELINES", ""), getattr(module, "ELSEWHERE", {}))
        for name, module in zip(sources, map(load_module, sources), strict=True)
    }


def readers() -> dict[str, list[str]]:
    """Return for each type of fact the sources that read it."""
    by_kind: dict[str, list[str]] = {}
    for name, source in describe().items():
        for kind in source.kinds:
            by_kind.setdefault(kind, []).append(name)
    return by_kind
