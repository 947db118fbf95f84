"""Parts of the sentences in the register."""

from __future__ import annotations

from collections.abc import Iterable

from auditor.model.readings import Unread
from auditor.model.register import TestResult
from auditor.words import join_words


def join_names(names: Iterable[str]) -> str:
    """Return `a, b and c`, without duplicates."""
    return join_words(list(dict.fromkeys(names)))


def join_code(names: Iterable[str]) -> str:
    """Return names in backticks, as in `join_names`."""
    return join_names(f"`{name}`" for name in names)


def explain(unread: Unread | None, default: str = "The value could not be read.") -> str:
    """Return why a value is unknown, and what to do about it."""
    return default if unread is None else f"{unread.reason} {unread.hint}".strip()


def unknown(detail: str) -> TestResult:
    """Return the result of a test whose values are unknown."""
    return TestResult(status="unknown", detail=detail)
