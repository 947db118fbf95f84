"""Upgrade a baseline: add what this version finds in the commits for which it was written, and nothing newer.

The commits are evaluated in copies, without servers, and with their own `auditor.yaml` and time. A finding is accepted
only if files alone prove it both there and now. The Git history of the baseline shows what `--update` removed.
"""

from collections.abc import Sequence
from pathlib import Path

from msgspec.structs import replace

from auditor.api.baseline_upgrade import summary
from auditor.api.baseline_upgrade.earlier_commits import evaluate_commits, evaluate_files, list_locations
from auditor.api.baseline_upgrade.entries import Entries, keep_unfixed, merge, with_bounds
from auditor.api.baseline_upgrade.history import BaselineHistory, Start
from auditor.api.baselines import collect_completely, edit_baseline
from auditor.api.evaluation import run_policies
from auditor.api.projects import Project, load_project
from auditor.api.runtime import Runtime
from auditor.collect.runner import create_tasks
from auditor.collect.settings import existing_findings
from auditor.config import baseline
from auditor.errors import UsageError
from auditor.model.configuration import Known
from auditor.model.control import Key
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.policy.baseline import as_entry, is_worse, record_findings, with_baseline, with_current_ids
from auditor.policy.upgrade.entries import accept_as_earlier
from auditor.readers.text import memo
from auditor.readers.text.files import git_root
from auditor.version import full_version, is_same_version
from auditor.words import plural


def upgrade_baseline(folder: Path | None, runtime: Runtime, commits: Sequence[str], *, probe: bool) -> list[str]:
    """Upgrade the baseline of a folder, and return the lines to print. `commits`: the values of `--commit`. Raises
    AuditorError."""
    project = load_project(folder, runtime)
    configuration, file = project.configuration, project.configuration.baseline
    content = baseline.read(file)
    if (origin := content.origin) is None:
        raise UsageError(f"{file}: there is no baseline to upgrade", "To create it, run `auditor baseline`.")
    options = summary.repeat_options(folder, runtime, probe=probe)
    if is_same_version(origin.version, full_version()) and not commits:
        evidence = collect_completely(project, runtime, probe=probe)
        report = accept_as_earlier(run_policies(evidence, project.library, runtime), project.library)
        existing = {line.key: as_entry(line) for line in report.baseline_entries}
        outcome = f"{file} is already from this version, and was not changed."
        if (bounded := with_bounds(existing, report)) != existing:
            edit_baseline(project, evidence, bounded, origin)
            count = sum(entry != existing[key] for key, entry in bounded.items())
            outcome = f"Narrowed {plural(count, 'entry', 'entries')} of {file} to the findings of today."
        report = with_baseline(report, bounded.values())
        return [outcome, *summary.describe_unread(report), *summary.list_remaining(report, options)]
    history = BaselineHistory(configuration, content)
    starts = history.find_starts(commits)
    with memo.share_caches():
        evidence = collect_completely(project, runtime, probe=probe)
        report = accept_as_earlier(run_policies(evidence, project.library, runtime), project.library)
        upgrade = CommitComparison(project, runtime, history, starts, evidence, report)
        entries = with_bounds(upgrade.find_entries(is_selected=origin.selected), report)
    edit_baseline(project, evidence, entries, update_origin(origin, starts))
    report = with_baseline(report, entries.values())
    return [
        *summary.describe_starts(configuration, history, starts, options),
        *summary.describe_changes(file, upgrade.existing, entries, report),
        *summary.list_remaining(report, options, None if origin.selected else upgrade.list_regressions(entries)),
    ]


def update_origin(origin: baseline.Origin, starts: dict[Path, Start]) -> baseline.Origin:
    """Return the origin of a baseline after this version has evaluated these commits."""
    used = {start.folder: start.commit for start in starts.values()}
    return replace(origin, version=full_version(), commits=origin.commits | used, uncommitted=False)


class CommitComparison:
    """The findings of today, and their comparison with those of earlier commits."""

    def __init__(
        self,
        project: Project,
        runtime: Runtime,
        history: BaselineHistory,
        starts: dict[Path, Start],
        evidence: Evidence,
        report: Report,
    ) -> None:
        self._configuration, self._library, self._runtime = project.configuration, project.library, runtime
        self._history, self._commits = history, {top: start.commit for top, start in starts.items()}
        self._evidence, self._report = evidence, report
        self.existing = {line.key: as_entry(line) for line in self._report.baseline_entries}
        self._in_files: Entries = {}
        """The findings of today that follow from files alone, in the clones that have an earlier commit."""

    def find_entries(self, *, is_selected: bool) -> Entries:
        """Return the entries of the upgraded baseline. `is_selected`: whether it must not get further entries."""
        if not self._commits:
            return self.existing
        at_start, clones = self._evaluate_commits(self._commits)
        self._in_files, current = self._evaluate_files(clones), record_findings(self._report)
        found: Entries = {
            key: entry
            for key, entry in keep_unfixed(at_start, current).items()
            if key in self._in_files and (key in self.existing or not is_selected)
        }
        removals = list(self._history.list_removals(self._translate))
        # if this version has another ID for a removed entry, only its commit shows which finding was fixed
        found = self._without_fixed_since(found, [(commit, key[0]) for commit, key in removals if key not in at_start])
        return merge(self.existing, found, current, self._in_files, {key for _, key in removals})

    def list_regressions(self, entries: Entries) -> set[Key]:
        """Return the findings in files that these entries do not accept."""
        return {key for key, entry in self._in_files.items() if key not in entries or is_worse(entry, entries[key])}

    def _without_fixed_since(self, found: Entries, doubts: list[tuple[str, str]]) -> Entries:
        """Return the findings without those that were fixed in between and came back. `doubts`: commits of the
        baseline, each with a control whose findings it may have fixed."""
        top = self._history.top
        if top is None or top not in self._commits:
            return found
        milestones = list(self._history.list_milestones(self._commits[top]))
        for commit in sorted(self._history.select_later([*milestones, *dict(doubts)], self._commits[top])):
            affected = {
                key: entry
                for key, entry in found.items()
                if (commit in milestones or (commit, entry.control) in doubts)
                and (key not in self.existing or is_worse(entry, self.existing[key]))
            }
            if affected:
                unfixed = keep_unfixed(affected, self._evaluate_commits(self._commits | {top: commit})[0])
                found = {key: unfixed.get(key, found[key]) for key in found if key in unfixed or key not in affected}
        return found

    def _evaluate_commits(self, commits: dict[Path, str]) -> tuple[Entries, set[Path]]:
        """Return the findings of these commits with their current IDs, and the clones that were evaluated."""
        file = self._history.find_path(commits)
        entries, clones = evaluate_commits(self._configuration, commits, file, self._runtime)
        return {entry.key: entry for entry in with_current_ids(entries, self._evidence, self._library)}, clones

    def _translate(self, entries: list[Known]) -> list[Known]:
        """Return entries of the file with their current IDs."""
        written = existing_findings(replace(self._configuration, known=entries))
        return with_current_ids(written, self._evidence, self._library)

    def _evaluate_files(self, clones: set[Path]) -> Entries:
        """Return the findings of today that only files of these clones prove."""
        configuration, runtime, report = self._configuration, self._runtime, self._report
        if (runtime.is_replay or not runtime.offline) and any(
            task.reads_server for task in create_tasks(configuration)
        ):
            report = evaluate_files(configuration.root, runtime, runtime.config, report.as_of)[1]
        results = [
            result
            for result in report.results
            if (result.status, result.aspect) == ("fail", "design")
            and all(git_root(path) in clones for path in list_locations(result, report, configuration.root))
        ]
        return record_findings(replace(report, results=results))
