"""Parts of the sentences in the register."""

from collections.abc import Iterable

from auditor.model.readings import DeploymentRecord, Unread
from auditor.model.register import TestResult
from auditor.reports.common.words import format_time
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


def name_deployment(record: DeploymentRecord) -> str:
    """Return the name of a deployment at the beginning of a sentence."""
    kind = {"succeeded": "deployment", "failed": "failed deployment", "running": "running deployment"}[record.outcome]
    return f"The {kind} to `{record.environment}` on {format_time(record.when)}"


def unknown(detail: str) -> TestResult:
    """Return the result of a test whose values are unknown."""
    return TestResult(status="unknown", detail=detail)


def describe_people(requester: str, approver: str) -> str:
    """Return who an entry of `auditor.yaml` names, as a predicate. Anyone who edits the file can write any name."""
    return f"names {requester or 'no one'} as requester and {approver or 'no one'} as approver"
