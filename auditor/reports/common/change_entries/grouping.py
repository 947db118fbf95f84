"""Group what a comparison of two reports makes worse into one entry for each cause, the most dangerous first.

For example, a pull request removes the approval gate of a job. Two controls now fail, and one person can deploy alone.
`find` returns one `Entry` with both findings and the new path, because one edit caused them all.

An entry can contain:

- *Differences*: results that changed. Only *regressions* are included, such as new findings and new unknown results.
- *Opened paths*: new or easier ways to change production. A path is *proven* if `most`, the number of people that is
  known to be enough, is not 0. An *outsider* is a person without write access.
- *Settings*: edits of files that define the audit, such as `auditor.yaml`, which disable checks or cannot be loaded.
- *Losses*: evidence for a prerequisite, such as signed images, that the change removes.

`PEOPLE_CONTROL` counts the people that a change to production needs. Its resource is a *service*: a repository that
changes production.
"""

from collections.abc import Hashable, Iterator, Mapping
from enum import IntEnum
from typing import NamedTuple

from msgspec import Struct, UnsetType
from msgspec.structs import replace

from auditor.model.comparison import FAILING, Comparison, Difference, Edit, LostEvidence, OpenedPath, SettingChange
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES, Key
from auditor.model.facts.services import ProductionPath, Service
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.report import Report, Result
from auditor.reports.common import causes, changes, same_fix, shared
from auditor.reports.common.priorities import rank
from auditor.reports.common.problems import Problem
from auditor.reports.common.readiness import change_marks


class Entry(Struct):
    """A cause with everything that it makes worse."""

    cause: causes.Explained | None = None
    """None for an edit, and if the cause is unknown."""
    differences: list[Difference] = []
    """Regressions, the most dangerous first."""
    paths: list[tuple[Service, OpenedPath]] = []
    """Opened paths. Each `OpenedPath.path` is an index in `paths` of its service."""
    settings: list[SettingChange] = []
    losses: list[LostEvidence] = []
    resolved_by: dict[Key, Difference] = {}
    """Finding -> the finding of another control in this entry whose fix resolves it."""


class Danger(IntEnum):
    """How dangerous the content of an entry is. Lower values are first."""

    OUTSIDER = 0
    """A proven path for outsiders, or a finding that lets them in."""
    PROVEN_PATH = 1
    WEAKER_AUDIT = 2
    FINDING = 3
    """An enforced finding, or a path for outsiders that is not proven."""
    UNPROVEN = 4
    """Another path that is not proven, or a loss that affects the exit code."""
    OTHER = 5
    """Another regression, such as an unknown result, or a weaker audit that a code owner reviews."""
    ADVICE = 6
    """A regression of a control that is not enforced, or a loss that does not affect the exit code."""
    NONE = 7


class _Rank(NamedTuple):
    """The sort key of a regression or an entry. Lower values are first."""

    danger: Danger
    position: int
    """For an enforced finding, the number of its problem. For other regressions, the negated index of the severity."""
    is_secondary: bool
    """Whether it is not the main finding of its problem. For other regressions, whether the result became unknown."""


def find(report: Report, comparison: Comparison) -> list[Entry]:
    """Return the entries of a comparison in the order of `Danger`. `report` is the newer of the two reports."""
    regressions = _select_regressions(comparison)
    results = changes.results_by_key(report, regressions.values())
    # A problem contains the findings with one cause. `rank` returns the enforced ones, the most important first.
    problems = rank(report, list_new_findings(report, regressions, results, include_advice=False))
    order = _Order(report, problems)
    sorted_regressions = sorted(regressions.values(), key=order.rank_regression)

    grouping = _Grouping(report, comparison, results, problems)
    grouping.add_regressions(sorted_regressions)
    grouping.add_opened_paths()
    entries = [
        *grouping.entries.values(),
        *_list_setting_entries(comparison),
        *_list_loss_entries(report, comparison, sorted_regressions),
    ]
    _link_resolved_findings(entries, problems)
    return sorted(entries, key=order.rank_entry)


def list_new_findings(
    report: Report, differences: Mapping[Key, Difference], results: Mapping[Key, Result], *, include_advice: bool
) -> Iterator[Result]:
    """Yield the failed results of these differences, each with only its new findings.

    The results of `PEOPLE_CONTROL` are left out, because the opened paths replace them. `include_advice` marks all
    results as enforced, so that `rank` keeps them.
    """
    for key, difference in differences.items():
        if difference.change in FAILING and key in results and difference.control != PEOPLE_CONTROL:
            result = changes.with_new_findings(results[key], difference)
            findings = sorted(result.findings, key=lambda finding: not finding.risk)  # the title is the first risk
            yield replace(result, findings=findings, status="fail", enforced=result.enforced or include_advice)


def list_parts(problems: list[Problem]) -> list[Problem]:
    """Return one record for each separate edit of the problems. A problem with one edit is its own part."""
    return [part for problem in problems for part in problem.parts or [problem]]


def rate_path(path: ProductionPath) -> Danger:
    """Return how dangerous an opened path is."""
    is_proven = bool(path.most)
    if path.actor == "outsider":
        return Danger.OUTSIDER if is_proven else Danger.FINDING
    return Danger.PROVEN_PATH if is_proven else Danger.UNPROVEN


def is_blocking(report: Report, difference: Difference) -> bool:
    """Return whether a difference is a new or worse finding that affects the exit code."""
    control = report.controls.get(difference.control)
    if control is None or difference.change not in FAILING:
        return False
    return control.enforced and SEVERITIES.index(control.severity) >= SEVERITIES.index(report.fail_on)


def _select_regressions(comparison: Comparison) -> dict[Key, Difference]:
    """Return the regressions, except for numbers of people that became unknown because a path was closed."""
    # Without its proven path, a number is often unknown. The summary states this with the fix.
    improved_services = {
        change.service
        for change in comparison.services
        if change.closed and not change.opened and not comparison.exit_code
    }
    regressions = {}
    for difference in comparison.differences:
        follows_from_fix = (
            difference.control == PEOPLE_CONTROL
            and difference.before == "fail"
            and difference.after == "unknown"
            and difference.subject in improved_services
        )
        if difference.is_regression and not follows_from_fix:
            regressions[difference.key] = difference
    return regressions


class _Order:
    """The sort keys of regressions and entries."""

    def __init__(self, report: Report, problems: list[Problem]) -> None:
        self._report = report
        self._problem_count = len(problems)
        outsider_keys = {problem.result.key for problem in problems if problem.tier == "outsider"}
        self._finding_ranks: dict[Key, _Rank] = {}
        for problem in problems:
            for result in problem.results:
                danger = Danger.OUTSIDER if result.key in outsider_keys else Danger.FINDING
                is_secondary = result is not problem.result
                self._finding_ranks[result.key] = _Rank(danger, problem.number, is_secondary)

    def rank_regression(self, difference: Difference) -> _Rank:
        """Return the sort key of a regression."""
        if difference.key in self._finding_ranks:
            return self._finding_ranks[difference.key]
        if difference.control == PEOPLE_CONTROL and difference.change in FAILING:
            return _Rank(Danger.FINDING, position=self._problem_count + 1, is_secondary=False)  # after all problems
        is_unknown = difference.change == "newly unknown"
        control = self._report.controls.get(difference.control)
        if control is None:
            return _Rank(Danger.OTHER, position=0, is_secondary=is_unknown)
        danger = Danger.OTHER if control.enforced else Danger.ADVICE
        return _Rank(danger, position=-SEVERITIES.index(control.severity), is_secondary=is_unknown)

    def rank_entry(self, entry: Entry) -> _Rank:
        """Return the sort key of an entry: its worst danger, and then the position of its first regression."""
        if entry.differences:
            first = self.rank_regression(entry.differences[0])
        else:
            first = _Rank(Danger.NONE, position=0, is_secondary=False)

        dangers = [first.danger]
        dangers += [rate_path(service.paths[opened.path]) for service, opened in entry.paths]
        dangers += [Danger.WEAKER_AUDIT if changes.weakens(setting) else Danger.OTHER for setting in entry.settings]
        dangers += [Danger.UNPROVEN if loss.regression else Danger.ADVICE for loss in entry.losses]
        if entry.cause is not None and entry.cause.cause.weakens:
            dangers.append(Danger.WEAKER_AUDIT)

        if first.danger <= Danger.FINDING:
            return _Rank(min(dangers), first.position, first.is_secondary)
        # The position is a negated severity. The offset puts it after the numbers of all problems.
        offset = self._problem_count + len(SEVERITIES)
        return _Rank(min(dangers), offset + first.position, is_secondary=False)


class _Grouping:
    """Collects the entries for regressions and opened paths. Those with the same key have the same cause."""

    def __init__(
        self, report: Report, comparison: Comparison, results: Mapping[Key, Result], problems: list[Problem]
    ) -> None:
        self._report = report
        self._comparison = comparison
        self._results = results
        self._main_controls = {result.key: problem.result.control for problem in problems for result in problem.results}
        """Finding -> the control of the main finding of its problem."""
        self._file_causes = {key: cause for cause in comparison.causes if cause.kind == "file" for key in cause.results}
        """Result -> the changed file that caused its difference."""
        self._entry_keys_by_resource: dict[str, Hashable] = {}
        """Resource -> the key of the entry with its first regression."""
        self.entries: dict[Hashable, Entry] = {}

        self._known_causes, _ = causes.split(comparison)
        self._cause_indexes: dict[Key, int] = {}
        """Result -> the index of its cause in `_known_causes`."""
        for index, explained in enumerate(self._known_causes):
            cause = explained.cause
            if cause.kind != "unknown":
                self._cause_indexes.update(dict.fromkeys(cause.results, index))
            # Weaker rules, and moved sources (the causes with a fix), have an entry even without a regression.
            # A proposed change has such a cause for weaker rules only together with a regression.
            if (cause.weakens and not explained.is_upgrade) or cause.fix:
                self.entries[index] = Entry(explained)

    def add_regressions(self, regressions: list[Difference]) -> None:
        """Add each regression to the entry of its cause."""
        failed_results = [
            self._results[difference.key]
            for difference in regressions
            if difference.change in FAILING and difference.key in self._results
        ]
        # A finding that a service lacks a prerequisite follows from another finding, and joins the entry of that one.
        underlying_findings = same_fix.find_underlying_findings(self._report, failed_results)
        entry_keys: dict[Key, Hashable] = {}
        for difference in sorted(regressions, key=lambda difference: difference.key in underlying_findings):
            if difference.key in underlying_findings:  # these are last, so the entry exists
                entry_key, cause = entry_keys[underlying_findings[difference.key]], None
            else:
                entry_key, cause = self._identify_cause(difference)
            self.entries.setdefault(entry_key, Entry(cause)).differences.append(difference)
            self._entry_keys_by_resource.setdefault(difference.subject, entry_key)
            entry_keys[difference.key] = entry_key

    def _identify_cause(self, difference: Difference) -> tuple[Hashable, causes.Explained | None]:
        """Return the key of the entry for a regression, and the cause to show with it."""
        if difference.key in self._cause_indexes:
            index = self._cause_indexes[difference.key]
            return index, self._known_causes[index]
        if difference.at is not None:
            return _identify_edit(difference.at, difference.edit), None
        file_cause = self._file_causes.get(difference.key)
        if file_cause is not None and difference.change != "newly unknown":
            return file_cause.file, causes.Explained(file_cause, [])
        if difference.change in FAILING:
            # The key is a control, so a problem that repeats in many repositories is one entry.
            return self._main_controls.get(difference.key, difference.control), None
        # The remaining results are unknown or no longer evaluated. Those with the same reason are one entry.
        if difference.why:
            return difference.why, None
        result = self._results.get(difference.key)
        reasons = None if result is None else tuple(shared.short_reasons(self._report, result))
        return reasons, None

    def add_opened_paths(self) -> None:
        """Add each opened path to the entry of its edit, or else of its job, or else of its service."""
        entry_keys = self._entry_keys_by_resource
        for change in self._comparison.services:
            service = self._report.services.get(change.service)
            if service is None:
                continue
            for opened in change.opened:
                job = join_id(change.service, service.paths[opened.path].name)
                if opened.at:
                    entry_key = _identify_edit(opened.at, opened.edit)
                elif job in entry_keys:
                    entry_key = entry_keys[job]
                else:
                    entry_key = entry_keys.get(change.service, job)
                self.entries.setdefault(entry_key, Entry()).paths.append((service, opened))


def _identify_edit(at: At, edit: Edit | UnsetType) -> Hashable:
    """Return a key that is equal for all lines of one edit: its file and its first line."""
    first_line = edit.start if isinstance(edit, Edit) else at.line
    return at.source, first_line


def _list_setting_entries(comparison: Comparison) -> list[Entry]:
    """Return one entry for all files that can no longer be loaded, or else one for each file that disables checks."""
    broken = [setting for setting in comparison.settings if setting.breaks]
    if broken:
        return [Entry(settings=broken)]
    return [Entry(settings=[setting]) for setting in comparison.settings if setting.switches_off]


def _list_loss_entries(report: Report, comparison: Comparison, regressions: list[Difference]) -> list[Entry]:
    """Return the entries for lost evidence, unless the same files already cause a finding that blocks the change."""
    files = {key: cause.file for cause in comparison.causes if cause.kind == "file" for key in cause.results}
    blocking_files = {
        files[difference.key]
        for difference in regressions
        if difference.key in files and is_blocking(report, difference)
    }
    entries = []
    for losses in change_marks.group_losses(comparison):
        lost_files = losses[0].files
        if not lost_files or not blocking_files.issuperset(lost_files):
            entries.append(Entry(losses=losses))
    return entries


def _link_resolved_findings(entries: list[Entry], problems: list[Problem]) -> None:
    """Fill `resolved_by` of each entry."""
    # Finding -> the finding whose fix resolves it
    main_keys = {result.key: part.result.key for part in list_parts(problems) for result in part.results}
    for entry in entries:
        differences = {difference.key: difference for difference in entry.differences}
        for key, difference in differences.items():
            main = differences.get(main_keys.get(key, key))
            if main is not None and main.control != difference.control:
                entry.resolved_by[key] = main
