"""The options `--jobs` and `--dask`."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

import click

from auditor.cli import common
from auditor.errors import UsageError
from auditor.workers import Workers

MAX_JOBS = 1024
_ADDRESS = r"(tcp|tls)://([\w.-]+|\[[0-9a-fA-F:.]+\]):(\d{1,5})"


def _save(context: click.Context, parameter: click.Parameter, value: Any) -> None:
    context.meta[f"auditor.{parameter.name}"] = value


def jobs_option(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--jobs`."""
    return common.option(
        "--jobs",
        metavar="N",
        type=common.WholeNumber(1, MAX_JOBS),
        callback=_save,
        expose_value=False,
        help="Parallel processes (default: usable processors).",
    )(command)


def options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--jobs` and `--dask`."""
    dask = common.option(
        "--dask", metavar="URL", callback=_save, expose_value=False, help="Dask scheduler whose workers to use."
    )
    return jobs_option(dask(command))


def of_command() -> Workers:
    """Return the workers of this command, which are closed with it. Raises UsageError and WorkerError."""
    context = click.get_current_context()
    if common.setting("workers") is None:
        jobs, address = common.setting("jobs") or 0, common.setting("dask") or ""
        if address:
            _check_scheduler(address, jobs)
        context.meta["auditor.workers"] = context.with_resource(Workers(jobs, address))
    workers: Workers = common.setting("workers")
    if workers.scheduler:
        workers.executor()  # fail before the first request to another server
    return workers


def _check_scheduler(address: str, jobs: int) -> None:
    match = re.fullmatch(_ADDRESS, address)
    if match is None or not 0 < int(match[3]) < 65536:  # not quoted, because it can contain a password
        raise UsageError("--dask: not the address of a Dask scheduler.", "Use tls://HOST:PORT or tcp://HOST:PORT.")
    if jobs:
        raise UsageError(
            "--jobs and --dask cannot be combined.", "Remove --jobs. All workers of the scheduler are used."
        )
