"""Import modules by the names under which earlier versions documented them."""

from __future__ import annotations

import importlib
import sys
from collections.abc import Mapping, Sequence
from importlib.machinery import ModuleSpec
from types import ModuleType

NAMES = {
    "auditor.elsewhere": "auditor.collect.baseline_evidence",
    "auditor.http.answers": "auditor.readers.http.response_store",
    "auditor.repeating": "auditor.collect.cache",
    "auditor.http": "auditor.readers.http",
    "auditor.reports.shared": "auditor.reports.common.shared",
    "auditor.reports.view": "auditor.reports.common.view",
    "auditor.reports.wording": "auditor.reports.common.shared",
    "auditor.reports.words": "auditor.reports.common.words",
    "auditor.text": "auditor.readers.text",
    "auditor.evidence.reading": "auditor.evidence.context",
    "auditor.text.reading": "auditor.evidence.context",
    "auditor.tree": "auditor.discovery.base",
}
"""Earlier name -> current name, also for the modules of a package."""

MEMBERS = {
    "auditor.elsewhere": {"Given": "BaselineEvidence"},
    "auditor.http.answers": {"Answers": "ResponseStore"},
    "auditor.repeating": {"Again": "CollectorCache"},
    "auditor.http.client": {"Client.decoded": "decode", "Unanswered": "RequestError"},
    "auditor.http.errors": {"Unanswered": "RequestError"},
}
"""Earlier name of a module -> earlier name of a member -> its current name in the same module or class."""


class Finder:
    """Finds a module by its earlier name and returns the current one."""

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        return None if current(name) is None else ModuleSpec(name, self)  # type: ignore[arg-type]

    def create_module(self, spec: ModuleSpec) -> ModuleType:
        module = importlib.import_module(current(spec.name) or "")
        _add_earlier_members(module, MEMBERS.get(spec.name, {}))
        spec.loader_state = module.__spec__
        return module

    def exec_module(self, module: ModuleType) -> None:
        assert module.__spec__ is not None
        module.__spec__ = module.__spec__.loader_state  # importing replaced it


def _add_earlier_members(module: ModuleType, members: Mapping[str, str]) -> None:
    """Make members of a module, or of its classes, available under their earlier names."""
    for path, current_name in members.items():
        class_name, _, earlier_name = path.rpartition(".")
        owner = getattr(module, class_name) if class_name else module
        setattr(owner, earlier_name, getattr(owner, current_name))


def current(name: str) -> str | None:
    """Return the current name of a module, None if it was not renamed."""
    if name in NAMES:
        return NAMES[name]
    package, _, module = name.rpartition(".")
    return f"{NAMES[package]}.{module}" if package in NAMES else None


def install() -> None:
    """Let the import system find earlier names, before it looks into the folders of their packages."""
    sys.meta_path.insert(0, Finder())
