"""Refuse a configuration that would send credentials to another server than their own, before the first request."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from auditor.collect.runner import Task
from auditor.config import Configuration
from auditor.errors import UsageError
from auditor.readers.http.authentication import require_recipient
from auditor.readers.http.response_store import ResponseStore


def check_logins(tasks: Iterable[Task], configuration: Configuration, answers: ResponseStore) -> None:
    """Raise UsageError with the line of each server that the environment does not name."""
    if answers.replay or answers.offline:
        return
    refusals: dict[str, str] = {}
    for task in (task for task in tasks if task.reads_server):
        for use in task.collector.list_credentials(task.options):
            try:
                require_recipient(use.url, use.credentials)
            except UsageError as error:
                location = Path(configuration.locate("sources", task.name, use.key)).name  # a check reads a copy
                refusals[f"{location}: {error}"] = error.hint
    if refusals:
        raise UsageError(" ".join(refusals), " ".join(refusals.values()))
