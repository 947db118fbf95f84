"""Record existing findings in the baseline."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from msgspec import UNSET
from msgspec.structs import replace

from auditor.api.collection import collect_project
from auditor.api.evaluation import run_policies
from auditor.api.files import write_file
from auditor.api.problems import describe_accepted, find_problem
from auditor.api.projects import Project, load_project
from auditor.api.runtime import Runtime
from auditor.collect.repositories import repository_at, shorten_subject
from auditor.collect.runner import create_tasks
from auditor.collect.settings import existing_findings
from auditor.collect.unread_sources import list_unread_sources
from auditor.config import baseline
from auditor.config.editing import extend_list
from auditor.errors import UsageError
from auditor.evidence.context import RepositoryRoot
from auditor.model.configuration import Known
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.readers.text import files
from auditor.reports.common.words import one_line, sentences
from auditor.words import join_words, plural


def write_baseline(folder: Path | None, runtime: Runtime, *, update: bool, probe: bool = False) -> None:
    """Create the baseline of a folder, or remove its fixed findings if `update` is set. Raises AuditorError."""
    project = load_project(folder, runtime)
    configuration = project.configuration
    file = configuration.baseline
    exists = file.exists()
    if exists and not update:
        raise UsageError(
            f"{file}: the baseline already exists",
            "To remove fixed findings from it, run `auditor baseline --update`. To add a problem, use `--problem NUMBER`. "
            "To create a new one, delete the file first.",
        )
    if update and not exists:
        raise UsageError(f"{file}: there is no baseline to update", "To create it, run `auditor baseline`.")
    if not exists:
        write_file(file, [baseline.render([]).encode()])  # some controls evaluate this file and its code owners
    try:
        report = run_policies(collect_completely(project, runtime, probe=probe), project.library, runtime)
    except BaseException:
        if not exists:
            file.unlink(missing_ok=True)
        raise
    root = configuration.root.absolute()
    place = repository_at(root, root, configuration.scope.organization, named=False)
    entries = list(_unfixed_entries(report, place) if update else _failures(report, place))
    write_file(file, [baseline.render(entries).encode()])
    controls = len({entry.control for entry in entries})
    gone = len(configuration.known) - len(entries)
    fixed = f" {plural(gone, 'fixed finding was', 'fixed findings were')} removed." if update else ""
    runtime.note(f"Wrote {file} with {plural(len(entries), 'finding')} of {plural(controls, 'control')}.{fixed}")


def add_problem(folder: Path | None, name: str, runtime: Runtime, *, probe: bool) -> list[str]:
    """Add the findings of a problem to the baseline. A finding that is worse than its entry replaces the entry. Return
    the lines to print. Raises AuditorError."""
    project = load_project(folder, runtime)
    configuration, file = project.configuration, project.configuration.baseline
    report = run_policies(collect_completely(project, runtime, probe=probe), project.library, runtime)
    problem = find_problem(report, name)
    keys = {result.key for result in problem.own_results} - {line.key for line in report.known if line.state == "known"}
    if not keys:
        return [f"Problem {problem.id} is already in {file}: {problem.title}"]
    results = [result for result in report.results if result.key in keys]
    root = configuration.root.absolute()
    place = repository_at(root, root, configuration.scope.organization, named=False)
    entries = baseline.render_entries(_failures(replace(report, results=results), place))
    lines = {line.line for line in report.known if line.key in keys}
    existing = existing_findings(configuration)
    current = {line.key for line in report.known}
    replaced = [
        index
        for index, entry in enumerate(existing)
        if entry.key in keys or (entry.key not in current and entry.line in lines)  # an entry with a former ID
    ]
    with baseline.located_errors(file, "Check the file."):
        data = files.read(file) if file.exists() else baseline.render([]).encode()
    write_file(file, [extend_list(file, data, "known", entries, replaced)])
    return describe_accepted(problem, results, f"Added {plural(len(results), 'finding')} to {file}.")


def collect_completely(project: Project, runtime: Runtime, *, probe: bool) -> Evidence:
    """Collect the evidence for a baseline. Raises UsageError if a source could not be read, because the next audit
    would fail with its findings. With `--offline`, servers are left out on purpose, so they only cause a warning."""
    configuration = project.configuration
    evidence = collect_project(project, runtime, probe=probe)
    is_offline = runtime.offline and not runtime.is_replay
    servers = sorted({f"`sources.{task.name}`" for task in create_tasks(configuration) if task.reads_server})
    unread = list_unread_sources(configuration, evidence, runtime.responses)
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


def _failures(report: Report, place: RepositoryRoot) -> Iterator[Known]:
    """Yield an entry for each finding, sorted by control, aspect and resource, so that changes of the file are easy to
    review."""
    for result in sorted(report.results, key=lambda result: result.key):
        if result.status == "fail":
            yield Known(
                control=result.control,
                aspect=result.aspect,
                subject=shorten_subject(result.subject, place),
                since=report.as_of[:10],
                findings=sorted(finding.message for finding in result.findings),
                people=next((finding.people for finding in result.findings), UNSET),
                outsider_paths=next((finding.outsider_paths for finding in result.findings), UNSET),
            )


def _unfixed_entries(report: Report, place: RepositoryRoot) -> Iterator[Known]:
    """Yield the entries of the baseline that are not fixed. Fixed messages of an entry are removed."""
    results = {result.key: result for result in report.results}
    for line in report.known:
        if line.state == "mended":
            continue
        entry = Known(**{name: getattr(line, name) for name in Known.__struct_fields__})
        if line.state == "known":
            messages = [finding.message for finding in results[line.control, line.aspect, line.subject].findings]
            if not Counter(messages) - Counter(line.findings):
                entry = replace(entry, findings=sorted(messages))
        yield replace(entry, subject=shorten_subject(line.subject, place))
