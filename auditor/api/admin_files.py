"""Collect the responses that only an administrator of a server can read."""

from collections.abc import Sequence
from pathlib import Path

from auditor import config
from auditor.api.projects import folder_to_audit
from auditor.api.runtime import Runtime
from auditor.collect.runner import Task, create_tasks
from auditor.collect.settings import check_logins
from auditor.errors import UsageError
from auditor.evidence.context import CollectContext
from auditor.readers.text import times

_URL_HINT = "Add `sources: {gocdnext: {url: https://HOST}}` to auditor.yaml, and use `--source gocdnext`."


def collect_admin_file(folder: Path | None, sources: Sequence[str], runtime: Runtime) -> tuple[str, bytes]:
    """Return the name of the source and the content of its `admin_file`. This needs no checkout. Raises UsageError."""
    as_of = runtime.time()
    if times.parse_time(as_of) > times.parse_time(times.now()):
        raise UsageError(f"--admin-only: the audit log cannot be read until {as_of}.", "Remove --as-of.")
    path = runtime.find_config(folder_to_audit(folder))
    if path is None:
        raise UsageError("--admin-only: there is no auditor.yaml with the URL of the server.", _URL_HINT)
    configuration = config.load(path)
    task = _find_admin_task(create_tasks(configuration, sources), path, as_of)
    assert task.collector.collect_admin_file is not None
    check_logins([task], configuration, runtime.responses)
    context = CollectContext(configuration.root, as_of, configuration.scope, answers=runtime.responses)
    return task.name, task.collector.collect_admin_file(task.options, context)


def _find_admin_task(tasks: list[Task], path: Path, as_of: str) -> Task:
    """Return the task of the only server, with the longest audit period. Raises UsageError."""
    servers = [task for task in tasks if task.reads_server and task.collector.collect_admin_file is not None]
    urls = sorted({task.options.url.rstrip("/") for task in servers})
    if not urls:
        raise UsageError(f"--admin-only: the selected sources in {path} contain no gocdnext server.", _URL_HINT)
    if len(urls) > 1:
        raise UsageError(
            f"--admin-only: {path} contains several gocdnext servers: {', '.join(urls)}.",
            "Write a configuration for each server, and select it with --config.",
        )
    return min(servers, key=lambda task: task.options.period(as_of).start)
