"""Keep the report of the latest audit in the user's cache, so that `auditor explain` does not have to repeat the audit.

A stale report could hide a finding, so it is used only while everything that this machine can check is unchanged:
`conditions` lists the options, the environment and the paths, and `file_states` shows whether a file has changed. Changes
on servers cannot be noticed without requests, so a report is used only for MAX_AGE, and it records whether it depends on
a server. If anything here fails, there is no kept report, and `explain` audits again.
"""

import shutil
import time
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

import msgspec
from msgspec import Struct

from auditor.api.recent import conditions
from auditor.api.recent.file_states import FileStates
from auditor.api.runtime import Runtime, current_folder
from auditor.config import Configuration
from auditor.model.evidence import Evidence, ProductionFacts
from auditor.model.report import Report
from auditor.readers import cache_files
from auditor.readers.http.response_store import cache_folder
lazy from auditor.api.projects import omits_files
lazy from auditor.collect.runner import create_tasks

MAX_AGE = 15 * 60
"""Seconds after the start of an audit for which its report is used."""
MAX_BYTES = 64 * 1024 * 1024
MAX_RESULTS = 30_000
"""A report with more results is not encoded, because it would exceed MAX_BYTES."""
FOLDER = "reports"
_FILE = f"{FOLDER}/latest.bin"


class RecentAudit(Struct, frozen=True):
    """What `auditor explain` needs of an audit."""

    report: Report
    production: ProductionFacts
    root: str
    """The folder that paths in the report are relative to."""
    reads_servers: bool
    """Whether its results can have changed although no file has."""


class _Entry(Struct, frozen=True):
    """The content of a file in the cache."""

    settings: str
    """Hash of the version, the folder, the options and the environment."""
    started: float
    """Seconds since 1970."""
    paths: list[str]
    """The files and folders that the audit may have read."""
    digest: bytes
    """Hash of their states."""
    audit: msgspec.Raw
    """A RecentAudit. It is decoded only if it is current."""


class Keeper:
    """Keeps the report of one audit. Create it before the audit reads a file, so that an edit during the audit counts
    as a change."""

    def __init__(self, folder: Path, runtime: Runtime, *, probe: bool, reads_files: bool) -> None:
        self._started, self._is_demo = time.time(), runtime.demo
        self._settings = conditions.hash_settings(folder, runtime, probe=probe)
        self._is_offline, self._has_servers = runtime.offline or runtime.demo, False
        self._states = FileStates()
        self._states.add(conditions.list_paths(folder, runtime, reads_files=reads_files))

    def watch(self, configuration: Configuration) -> None:
        """Also watch the files that the configuration names."""
        if not self._is_demo:  # its temporary copy is deleted
            self._states.add(conditions.list_configured_paths(configuration))
        self._has_servers = any(task.reads_server for task in create_tasks(configuration))

    def keep(self, report: Report, evidence: Evidence, root: Path, written: Iterable[Path]) -> None:
        """Write the report to the cache. `written`: the files to which this audit has written its report."""
        self._states.refresh(written)
        self._states.add(conditions.list_outside_sources(report, root))
        if not self._states.is_reliable or len(report.results) > MAX_RESULTS:
            return
        # A configured server counts even if it did not respond. A file can also name one, as for a remote chart.
        has_responses = any(source.kind == "live" for source in report.sources.values())
        reads_servers = not self._is_offline and (self._has_servers or has_responses)
        with suppress(OSError, RuntimeError, UnicodeEncodeError):  # the last one: a file name that is not UTF-8
            recent = RecentAudit(report, ProductionFacts.of(evidence), str(root.absolute()), reads_servers)
            audit = msgspec.json.encode(recent)
            entry = _Entry(self._settings, self._started, self._states.paths, self._states.digest(), msgspec.Raw(audit))
            if len(audit) <= MAX_BYTES:
                cache_files.save(_FILE, msgspec.json.encode(entry))


def start_keeping(path: str | Path | None, runtime: Runtime, *, probe: bool) -> Keeper | None:
    """Return the keeper for an audit of a folder (default: the current one). None if `explain` cannot use its report."""
    folder = current_folder() if path is None else Path(path).absolute()
    _forget_audit()
    is_home = omits_files(folder, runtime)
    if _is_for_assessor(runtime) or (is_home and path is not None):  # `explain` would not read the files in this folder
        return None
    return Keeper(folder, runtime, probe=probe, reads_files=not is_home)


def _forget_audit() -> None:
    """Delete the kept report before a new audit, which can find that a server has changed."""
    with suppress(OSError, RuntimeError):  # RuntimeError: the user has no home folder
        shutil.rmtree(cache_folder() / FOLDER)


def find_audit(folder: Path, runtime: Runtime, *, probe: bool) -> tuple[RecentAudit, float] | None:
    """Return the latest audit and its age in seconds. None if it is too old, or if anything has changed."""
    if _is_for_assessor(runtime):
        return None
    with suppress(msgspec.MsgspecError):
        entry = msgspec.json.decode(cache_files.load(_FILE), type=_Entry)
        age = time.time() - entry.started
        if not 0 <= age < MAX_AGE or entry.settings != conditions.hash_settings(folder, runtime, probe=probe):
            return None
        states = FileStates()
        states.add(entry.paths)
        if states.is_reliable and states.digest() == entry.digest:
            return msgspec.json.decode(entry.audit, type=RecentAudit), age
    return None


def _is_for_assessor(runtime: Runtime) -> bool:
    """Return whether responses are recorded or replayed. Such results must not depend on the cache."""
    return bool(runtime.record or runtime.replay)
