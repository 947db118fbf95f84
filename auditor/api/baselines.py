"""Record existing findings in the baseline."""

import os
from collections.abc import Iterable, Mapping
from contextlib import closing, suppress
from pathlib import Path

from msgspec.structs import replace

from auditor.analysis.extents import accepted_by, has_bounds
from auditor.analysis.joined_findings import list_both_sides
from auditor.api.collection import collect_project
from auditor.api.edits import read_baseline
from auditor.api.evaluation import run_policies
from auditor.api.problems import RENUMBERED, describe_accepted, describe_remaining, find_problem
from auditor.api.projects import Project, load_project
from auditor.api.runtime import Runtime
from auditor.collect.repositories import repository_at, shorten_subject
from auditor.collect.runner import create_tasks
from auditor.collect.settings import existing_findings
from auditor.collect.unread_sources import list_unread_sources
from auditor.config import Configuration, baseline
from auditor.config.baseline import Origin
from auditor.config.editing import extend_list, replace_entries
from auditor.errors import UsageError
from auditor.evidence.context import RepositoryRoot
from auditor.model.configuration import Known
from auditor.model.control import PEOPLE_CONTROL, Key
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.policy.baseline import as_entry, record_findings, with_current_ids, without_fixed_messages
from auditor.readers.git.history import History
from auditor.readers.git.uncommitted import list_uncommitted
from auditor.readers.text.files import Unreadable, git_root
from auditor.reports.common.words import one_line, sentences
from auditor.version import full_version
from auditor.words import join_words, plural


def write_baseline(folder: Path | None, runtime: Runtime, *, update: bool, probe: bool = False) -> None:
    """Create the baseline of a folder, or remove its fixed findings if `update` is set. Raises AuditorError."""
    project = load_project(folder, runtime)
    file = project.configuration.baseline
    if file.exists() and not update:
        raise UsageError(
            f"{file}: the baseline already exists",
            "To remove fixed findings from it, run `auditor baseline --update`. To add a problem, use `--problem NUMBER`. "
            "After an upgrade of `auditor`, use `--upgrade`.",
        )
    if update and not file.exists():
        raise UsageError(f"{file}: there is no baseline to update", "To create it, run `auditor baseline`.")
    entries = (_update if update else _create)(project, runtime, probe=probe)
    controls = len({entry.control for entry in entries})
    gone = len(project.configuration.known) - len(entries)
    fixed = f" {plural(gone, 'fixed finding was', 'fixed findings were')} removed." if update else ""
    runtime.note(f"Wrote {file} with {plural(len(entries), 'finding')} of {plural(controls, 'control')}.{fixed}")


def _create(project: Project, runtime: Runtime, *, probe: bool) -> list[Known]:
    configuration = project.configuration
    # some controls evaluate this file and its code owners
    empty = read_baseline(configuration).write(baseline.render([]).encode())
    try:
        evidence = collect_completely(project, runtime, probe=probe)
        entries = _shorten(record_findings(run_policies(evidence, project.library, runtime)).values(), configuration)
        empty.write(baseline.render(entries, describe_origin(configuration, evidence)).encode())
    except BaseException:
        empty.remove()
        raise
    return entries


def _update(project: Project, runtime: Runtime, *, probe: bool) -> list[Known]:
    """Remove the fixed entries, and the fixed messages of the others."""
    configuration, file = project.configuration, project.configuration.baseline
    evidence = collect_completely(project, runtime, probe=probe)
    report = run_policies(evidence, project.library, runtime)
    current, before = record_findings(report), {line.key: as_entry(line) for line in report.baseline_entries}
    entries = {
        line.key: _reduce(entry, current[line.key], report) if line.state == "known" else entry
        for line, entry in zip(report.baseline_entries, before.values(), strict=True)
        if line.state != "mended"
    }
    origin = baseline.read(file).origin or Origin()
    if not _is_committed(file.resolve()):  # otherwise, Git shows what was removed
        fixed = dict(origin.fixed)
        shrunk = (old for key, old in before.items() if key not in entries or entries[key].findings != old.findings)
        for entry in _shorten(shrunk, configuration):
            fixed[entry.control] = sorted({*fixed.get(entry.control, ()), entry.subject})
        origin = replace(origin, fixed=fixed)
    edit_baseline(project, evidence, entries, origin)
    return list(entries.values())


def _reduce(entry: Known, current: Known, report: Report) -> Known:
    """Return an entry without what was fixed. Paths to production stay if evidence is missing, because they can be
    hidden from this run."""
    is_smaller = has_bounds(entry) and has_bounds(current) and accepted_by(entry) != accepted_by(current)
    is_partial = entry.control == PEOPLE_CONTROL and not report.services[entry.subject].exact
    if is_smaller and not is_partial:
        return replace(current, since=entry.since, line=entry.line)
    return without_fixed_messages(entry, current)


def _is_committed(file: Path) -> bool:
    if (top := git_root(file.parent)) is not None:
        with suppress(Unreadable), closing(History(top)) as clone:
            return bool((head := clone.resolve("HEAD")) and clone.files_at(head, file.relative_to(top).as_posix()))
    return False


def edit_baseline(project: Project, evidence: Evidence, entries: Mapping[Key, Known], origin: Origin) -> bool:
    """Replace the content of the baseline, and return whether it changed. Entries keep their positions and comments,
    unless the list is not in block style. Raises AuditorError."""
    configuration, file = project.configuration, project.configuration.baseline
    remaining = dict(zip(entries, _shorten(entries.values(), configuration), strict=True))
    whole = baseline.render(remaining.values(), origin).encode()
    changed = {}
    written = evidence.known[: len(configuration.known)]  # an upgrade can add entries
    for index, current in enumerate(with_current_ids(written, evidence, project.library)):
        text = baseline.render_entries([remaining.pop(current.key)] if current.key in remaining else [])
        if text != baseline.render_entries([configuration.known[index]]):
            changed[index] = text
    edited = read_baseline(configuration)
    old = edited.data or b""
    others = None if baseline.decode(old).origin == origin else baseline.render_origin(origin)
    if not (changed or remaining or others is not None):
        return False
    data = replace_entries(old, "known", changed, others)
    if data and remaining:
        data = extend_list(file, data, "known", baseline.render_entries(remaining.values()))
    edited.write(data or whole)
    return True


def add_problem(folder: Path | None, name: str, runtime: Runtime, *, probe: bool) -> list[str]:
    """Add the findings of a problem to the baseline. A finding that is worse than its entry replaces the entry. Return
    the lines to print. Raises AuditorError."""
    project = load_project(folder, runtime)
    configuration, file = project.configuration, project.configuration.baseline
    evidence = collect_completely(project, runtime, probe=probe)
    report = run_policies(evidence, project.library, runtime)
    problem = find_problem(report, name)
    keys = {result.key for result in list_both_sides(report, problem.own_results)}
    keys -= {line.key for line in report.known if line.state == "known"}
    if not keys:
        return [f"Problem {problem.id} is already in {file}: {problem.title}"]
    results = [result for result in report.results if result.key in keys]
    entries = baseline.render_entries(
        _shorten(record_findings(replace(report, results=results)).values(), configuration)
    )
    lines = {line.line for line in report.known if line.key in keys}
    existing = existing_findings(configuration)
    current = {line.key for line in report.known}
    replaced = [
        index
        for index, entry in enumerate(existing)
        if entry.key in keys or (entry.key not in current and entry.line in lines)  # an entry with a former ID
    ]
    edited = read_baseline(configuration)
    if (data := edited.data) is None:
        data = baseline.render([], replace(describe_origin(configuration, evidence), selected=True)).encode()
    edited.write(extend_list(file, data, "known", entries, replaced))
    counted = [result for result in results if result.repeats not in keys]
    accepted = describe_accepted([(problem, counted)], f"Added {plural(len(counted), 'finding')} to {file}.")
    return [*accepted, *describe_remaining([problem]), RENUMBERED]


def collect_completely(project: Project, runtime: Runtime, *, probe: bool) -> Evidence:
    """Collect the evidence for a baseline. Raises UsageError if a source could not be read, because the next audit
    would fail with its findings. With `--offline`, servers are left out on purpose, so they only cause a warning."""
    configuration = project.configuration
    evidence = collect_project(project, runtime, probe=probe)
    is_offline = runtime.offline and not runtime.is_replay
    servers = sorted({f"`sources.{task.name}`" for task in create_tasks(configuration) if task.reads_server})
    unread = list_unread_sources(configuration, evidence)
    if first := next((each for each in unread if not (is_offline and each.is_server)), None):
        without = "To record only the findings in files, add --offline." if first.is_server else ""
        raise UsageError(
            f"{configuration.baseline} was not written, because `sources.{first.name}` could not be read"
            f"{f' for {one_line(first.place)}' if first.place else ''}: {one_line(first.reason)}",
            sentences([first.hint or "To check the sources, run `auditor doctor`.", without]),
        )
    if is_offline and servers:
        runtime.warn(
            f"Because of --offline, no findings of {join_words(servers)} are added or removed.",
            "An audit without --offline can fail with them. To accept one, run `auditor baseline --problem NUMBER`.",
        )
    return evidence


def describe_origin(configuration: Configuration, evidence: Evidence) -> Origin:
    """Return this version, and the commits of the clones from which files were read."""
    root, file = configuration.root.resolve(), configuration.baseline.resolve()
    sources = (source for source in evidence.sources.values() if source.kind in {"file", "configuration"})
    paths = [path for source in sources if (path := root / source.uri).exists() and path.resolve() != file]
    own, folders = git_root(root), {root, *(path if path.is_dir() else path.parent for path in paths)}
    commits, uncommitted = {}, False
    for top in {top for folder in folders if (top := git_root(folder)) is not None}:
        with suppress(Unreadable), closing(History(top)) as clone:
            if head := clone.resolve("HEAD"):
                commits["." if top == own else Path(os.path.relpath(top, root)).as_posix()] = head
            if top == git_root(file.parent):
                differing = (
                    each.path
                    for each in list_uncommitted(top, paths)
                    if each.path != file and each.state != "unreadable"
                )
                uncommitted = not head or any(git_root(path.parent) == top for path in differing)
    return Origin(version=full_version(), commits=commits, uncommitted=uncommitted)


def locate(configuration: Configuration) -> RepositoryRoot:
    """Return the repository to which the resources in the baseline are relative."""
    root = configuration.root.absolute()
    return repository_at(root, root, configuration.scope.organization, named=False)


def _shorten(entries: Iterable[Known], configuration: Configuration) -> list[Known]:
    """Return the entries as the file contains them."""
    place = locate(configuration)
    return [replace(entry, subject=shorten_subject(entry.subject, place)) for entry in entries]
