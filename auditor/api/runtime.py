"""The options and resources that all steps of a run share."""

import logging
import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from datetime import UTC
from functools import cached_property
from pathlib import Path
from typing import Self

from msgspec import Struct

from auditor import config, package_data
from auditor.errors import UsageError
from auditor.model.control import SEVERITIES, Severity
from auditor.readers.http.response_store import ResponseStore, default_folder
from auditor.readers.text import times
from auditor.workers import Workers
from auditor.workers.limits import MAX_JOBS

DEMO_AS_OF = "2026-11-24T14:30:00Z"
_SCHEDULER = r"(tcp|tls)://([\w.-]+|\[[0-9a-fA-F:.]+\]):(\d{1,5})"
_LOG = logging.getLogger("auditor")


class Runtime(Struct, kw_only=True, dict=True):
    """The options and resources of one run. Each option has the meaning of the same option of the command line.

    Each function of the API releases the resources when it returns. To share them between the steps of one run, use the
    runtime as a context manager.
    """

    config: Path | None = None
    """Configuration file (default: auditor.yaml)."""
    demo: bool = False
    """Whether to use the example organization, with its configuration, recorded responses and evaluation time."""
    contexts: Sequence[str] = ()
    """Contexts of the kubeconfig whose running clusters to read, like `--context`."""
    registries: Sequence[str] = ()
    """Hosts of the registries whose signatures and attestations to read, like `--registry`."""
    as_of: str = ""
    """Evaluation time, in RFC 3339 (default: now)."""
    offline: bool = False
    """Whether to use no servers and no cached responses."""
    replay: Path | None = None
    """Folder with recorded responses to use instead of servers."""
    record: Path | None = None
    """Folder in which to save responses (default: the cache)."""
    engine: str = "embedded"
    """Rego engine: `embedded` or `opa`."""
    jobs: int = 0
    """Parallel processes (default: usable processors)."""
    dask: str = ""
    """Address of a Dask scheduler whose workers to use."""
    controls: Sequence[str] = ()
    """Globs of the controls to evaluate (default: those in auditor.yaml, or all)."""
    fail_on: Severity | None = None
    """Lowest severity that fails the run (default: that in auditor.yaml, or `high`)."""
    allow_unknown: Sequence[str] = ()
    """Globs of the controls that may have unknown results."""
    on_note: Callable[[str], None] = _LOG.info
    """Receives information, such as the number of the saved run."""
    on_warning: Callable[[str, str], None] = lambda message, hint: _LOG.warning(f"{message} {hint}".rstrip())
    """Receives a problem that does not end the run, and the next step or ""."""
    on_progress: Callable[[str], None] = lambda _: None
    """Receives the current step, and "" after the last step of a task."""

    def __post_init__(self) -> None:
        self.config, self.replay, self.record = (
            None if path is None else Path(path) for path in (self.config, self.replay, self.record)
        )
        self.controls, self.allow_unknown = as_list(self.controls), as_list(self.allow_unknown)
        self.contexts, self.registries = as_list(self.contexts), as_list(self.registries)
        if self.demo and (self.record or self.replay):
            option = "--record" if self.record else "--replay"
            raise UsageError(
                f"--demo cannot be combined with {option}: the example has its own recorded responses.",
                f"Remove {option}.",
            )
        if not 0 <= self.jobs <= MAX_JOBS:
            raise UsageError(f"jobs {self.jobs}: out of range", f"Use a whole number from 1 to {MAX_JOBS}.")
        if self.fail_on not in {None, *SEVERITIES}:
            raise UsageError(f"fail_on {self.fail_on}: not a severity", f"Use one of {', '.join(SEVERITIES)}.")

    def __enter__(self) -> Self:
        self._scopes.append(ExitStack())
        return self

    def __exit__(self, *_: object) -> None:
        resources = self._scopes.pop()
        if not self._scopes:
            vars(self).clear()  # the next run opens its own resources
        resources.close()

    @cached_property
    def _scopes(self) -> list[ExitStack]:
        """Return one entry for each open `with` block. The outermost one owns the resources."""
        return []

    def note(self, message: str) -> None:
        """Report information."""
        self.on_note(message)

    def warn(self, message: str, hint: str = "") -> None:
        """Report a problem that does not end the run."""
        self.on_warning(message, hint)

    @contextmanager
    def steps(self, verb: str = "") -> Iterator[Callable[[str], None]]:
        """Return a function that reports the current step of a task. `verb` precedes each step. After a task
        within another one, the step of the outer task is reported again."""
        outer = self._current_step

        def report(step: str) -> None:
            self._current_step = step
            self.on_progress(step)

        try:
            yield lambda step: report(f"{verb} {step}".lstrip())
        finally:
            report(outer)

    @cached_property
    def _current_step(self) -> str:
        return ""

    def find_config(self, folder: Path | None = None) -> Path | None:
        """Return the configuration file of a folder (default: the current one). Raises ConfigurationError."""
        return config.find(folder or current_folder(), self.config)

    def time(self) -> str:
        """Return the evaluation time in UTC (RFC 3339). For a replay, the default is the time of the latest recorded
        response. Raises UsageError for an invalid time."""
        time = self.as_of or (DEMO_AS_OF if self.demo else self.responses.latest_time() if self.replay else "")
        if not time:
            return times.now()
        try:
            moment = times.parse_time(time)
        except ValueError:
            raise UsageError(f"--as-of {time}: not a valid time", "Use the format 2026-11-24T14:30:00Z.") from None
        try:
            return times.format_time(moment.astimezone(UTC))
        except OverflowError:
            raise UsageError(
                f"--as-of {time}: this time is out of range in UTC", "Use a time between the years 1 and 9999."
            ) from None

    @property
    def is_replay(self) -> bool:
        """Return whether recorded responses replace the servers."""
        return self.demo or self.replay is not None

    @cached_property
    def demo_folder(self) -> Path:
        """Return a temporary copy of the example organization."""
        return self._scopes[0].enter_context(package_data.unpacked_demo())

    @cached_property
    def responses(self) -> ResponseStore:
        """Return the store of API responses, which records the responses that the run uses. Raises UsageError."""
        replay, record = (self.demo_folder / package_data.RESPONSES, None) if self.demo else (self.replay, self.record)
        if replay and record:
            raise UsageError("--replay and --record cannot be combined.", "Remove one of the options.")
        if replay and not (replay / "requests").is_dir():
            raise UsageError(
                f"--replay {replay}: {'this folder has no recorded responses' if replay.is_dir() else 'no such folder'}",
                "To record responses, run `auditor audit --record DIR`.",
            )
        folder, is_cache = replay or record or default_folder(), not (replay or record or self.offline)
        return ResponseStore(folder, replay=bool(replay), offline=self.offline, used={}, own=is_cache)

    @cached_property
    def workers(self) -> Workers:
        """Return the processes of the run. Raises UsageError and WorkerError."""
        workers = self._scopes[0].enter_context(Workers(self.jobs, self.dask))
        if self.dask:
            _check_scheduler(self.dask, self.jobs)
            workers.executor()  # fail before the first request to another server
        return workers


def as_list[T](values: Sequence[T]) -> list[T]:
    """Return the values of an option that can be repeated. A single text is one value, not a list of characters."""
    return [values] if isinstance(values, str | Path) else list(values)  # type: ignore[list-item]


def _check_scheduler(address: str, jobs: int) -> None:
    match = re.fullmatch(_SCHEDULER, address)
    if match is None or not 0 < int(match[3]) < 65536:  # not quoted, because it can contain a password
        raise UsageError("--dask: not the address of a Dask scheduler.", "Use tls://HOST:PORT or tcp://HOST:PORT.")
    if jobs:
        raise UsageError(
            "--jobs and --dask cannot be combined.", "Remove --jobs. All workers of the scheduler are used."
        )


def current_folder() -> Path:
    """Return the current folder. Raises UsageError if it no longer exists."""
    try:
        return Path.cwd()
    except OSError as error:
        raise UsageError(
            f"Cannot read the current folder: {error.strerror or error}.", "Change to an existing folder."
        ) from None
