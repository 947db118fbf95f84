"""Refuse a configuration that would send credentials to another server than their own, before the first request."""

from __future__ import annotations

from collections.abc import Iterable

from auditor.collect.runner import Task
from auditor.config import Configuration
from auditor.errors import UsageError
from auditor.readers.http.authentication import require_recipient
from auditor.readers.http.response_store import ResponseStore


def check_logins(tasks: Iterable[Task], configuration: Configuration, answers: ResponseStore) -> None:
    """Raise UsageError with the line of the first server that the environment does not name."""
    if answers.replay or answers.offline:
        return
    for task in (task for task in tasks if task.reads_server):
        for login in task.collector.list_logins(task.options):
            try:
                require_recipient(login.url, login.credentials)
            except UsageError as error:
                location = configuration.locate("sources", task.name, login.key)
                raise UsageError(f"{location}: {error}", error.hint) from None
