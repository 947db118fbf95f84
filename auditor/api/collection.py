"""Collect the evidence of a project."""

import contextlib
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

from auditor import collect as collecting
from auditor.api.projects import Project, load_project
from auditor.api.runtime import Runtime, as_list
from auditor.collect.defaults import without_servers
from auditor.collect.runner import create_tasks
from auditor.config import Configuration
from auditor.errors import UsageError
from auditor.evidence.context import StoredWords
from auditor.model.evidence import Assumed, Evidence
from auditor.readers.text import memo
lazy from auditor.api.reviews import open_stored_runs
lazy from auditor.api.store.approvals import find_stored_changes
lazy from auditor.api.store.permissions import find_last_reads
lazy from auditor.collect.access.snapshots import StoredRuns
lazy from auditor.collect.github_responses import RunCache, kept
lazy from auditor.model.facts.hosting import Change


def collect(
    folder: str | Path | None = None,
    runtime: Runtime | None = None,
    *,
    sources: Sequence[str] = (),
    probe: bool = False,
) -> Evidence:
    """Collect the evidence of a folder (default: the current one), like `auditor collect`.

    `sources`: names of the sources to read (default: all). `probe`: test whether clusters reject unsigned images. A
    source that cannot be read becomes a gap in the evidence. Raises AuditorError.
    """
    with runtime or Runtime() as run, memo.share_caches():
        return collect_project(load_project(folder, run), run, sources=as_list(sources), probe=probe)


def collect_project(
    project: Project,
    runtime: Runtime,
    *,
    sources: Sequence[str] = (),
    probe: bool = False,
    cache: RunCache | None = None,
    store: str = "",
    use_store: bool = True,
    stored_words: StoredWords = "known",
    keeps_titles: bool = False,
) -> Evidence:
    """Collect the evidence with the time and the responses of this run. Access reviews and leavers are checked with the
    run store in `store` or in auditor.yaml. Without `use_store`, it is only read if it is a folder.

    If a server that auditor.yaml does not configure rejects the credentials, report a note and read only files.
    Tentative sources are left out unless they show another system that deploys.
    """

    def open_runs() -> StoredRuns:
        return open_stored_runs(project.configuration, runtime, store, local=not use_store)

    def has_store() -> bool:
        return use_store and not runtime.is_replay and bool(store or project.configuration.store)

    def find_changes(wanted: Mapping[str, Change]) -> Mapping[str, Change]:
        return find_stored_changes(wanted, project.configuration, runtime.time(), store) if has_store() else {}

    def find_permitted(uris: Collection[str]) -> Mapping[str, str]:
        if not has_store():
            return {}
        return find_last_reads(uris, project.configuration, runtime, store)

    def read(configuration: Configuration, assumed: Sequence[Assumed]) -> Evidence:
        with runtime.steps("Reading") as progress:
            return collecting.collect(
                configuration,
                project.library,
                as_of=runtime.time(),
                only=sources,
                progress=progress,
                assumed=assumed,
                answers=runtime.responses,
                probe=probe,
                reader=reader,
                stored_runs=open_runs,
                find_permitted=find_permitted,
                find_changes=find_changes,
                stored_words=stored_words,
                keeps_titles=keeps_titles,
            )

    reader = collecting.Reader(workers=runtime.workers, note=runtime.note)
    try:
        with _keeping_responses(project.configuration, runtime, cache):
            evidence = read(project.configuration, project.assumed)
    except UsageError as error:
        reduced = without_servers(project.configuration, project.assumed)
        if reduced is None:
            raise
        evidence = read(*reduced)
        runtime.note(f"{error} The settings of the repository were not read. {error.hint}".rstrip())
        return evidence
    if project.configuration.tentative_sources and not any(each.deployed_by for each in evidence.service.values()):
        reduced = without_servers(project.configuration, project.assumed)
        return read(*reduced) if reduced else evidence
    return evidence


def _keeping_responses(
    configuration: Configuration, runtime: Runtime, cache: RunCache | None
) -> contextlib.AbstractContextManager[None]:
    """Return a context that keeps GitHub's responses in the store, unless a folder for responses is set."""
    answers = runtime.responses
    if cache is None or not answers.own or all(task.name != "github" for task in create_tasks(configuration)):
        return contextlib.nullcontext()
    return kept(cache, answers)
