"""Arrange a report for display. The formats share these records and texts, which change no status or count.

- `sections` and `evaluated_controls` group the results by section and by control, worst first.
- `verdict` and `explain_exit_code` state the outcome, such as "Failed" and "3 of 40 evaluated controls fail."
- `audited_name`, `production` and their neighbors describe what was audited.

A *control* is a requirement, and has one *result* for each resource that it evaluates. A result is *enforced* if it can
affect the exit code, and *advice* otherwise. A *section* is a control family, or one of the five numbered
*prerequisites* for production, such as signed images. A *container* is a repository, a cluster or the organization.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from itertools import groupby
from operator import attrgetter
from typing import NamedTuple

import msgspec

from auditor.analysis.joined_findings import list_under_other_controls
from auditor.discovery.unsupported_deployments import PARTLY_READ
from auditor.model import exit_codes
from auditor.model.control import FAMILIES, SEVERITIES, SHARED_FAMILY, Aspect, Status, family_order
from auditor.model.record import ORGANIZATION, Record, group_by
from auditor.model.report import INCONCLUSIVE, AskedControl, Finding, Report, Result, needs_unconfigured_source
from auditor.reports.common import regressions, shared
from auditor.reports.common.readiness.left_out import describe_left_out
from auditor.reports.common.words import ALL_STATUSES, CONFIRMED, KNOWN, one_line, sentences, worst_status
from auditor.words import capitalize, inflect, plural, shorten_list

_LAST_SECTION = 99
"""Position of a section that the report does not list."""
_MOST_AUDITED_NAMES = 3


class _Outcome(NamedTuple):
    """The number of results of one control that have the same status, and are all enforced or all advice."""

    status: Status
    is_enforced: bool
    number: int


class Section(Record, frozen=True, kw_only=True):
    """A prerequisite, or a control family."""

    key: str
    """Number of the prerequisite as text, or the name of the family."""
    number: int | None = None
    """Number of the prerequisite (1 to 5). None for other families."""
    title: str
    status: Status | None
    """Worst status of the enforced results. None if no enforced control was evaluated."""
    assessed: int
    """Number of evaluated controls."""
    controls: int
    """Number of all controls."""
    counts: dict[str, int]
    """Status -> number of results."""
    without_production: bool = False
    """Whether `status` is None because no production environment was found."""


class EvaluatedControl(Record, frozen=True, kw_only=True):
    """A control with its results."""

    id: str
    definition: AskedControl
    section: str
    """Key of its section."""
    status: Status
    """Worst status of the enforced results, or of all results if none is enforced."""
    enforced: bool
    counts: dict[str, int]
    """Status -> number of results."""
    results: list[Result]
    """Results, worst first."""
    shown_elsewhere: list[Result] = []
    """Further results, whose findings another control shows. `status` and `counts` include them."""


class UnevaluatedControls(Record, frozen=True, kw_only=True):
    """Controls that were not evaluated for the same reason."""

    reason: str
    controls: list[tuple[str, Aspect]]
    """ID and aspect of each control. The aspect is the type of evidence: configuration, live system or activity."""

    @property
    def count(self) -> int:
        """Return the number of controls. One with several aspects counts once."""
        return len({name for name, _ in self.controls})


# Sections and controls


def sections(report: Report) -> list[Section]:
    """Return the prerequisites, then the other built-in families, and then the user's families by name."""
    return _build_sections(report, _count_outcomes(report))


def other_families(report: Report) -> list[Section]:
    """Return the sections that are no prerequisites.

    Passed results alone do not prove a prerequisite, so only the table of services summarizes those. The controls that
    read this table are left out unless they evaluate something, because "Readiness: not applicable" would contradict it.
    """

    def is_idle_readiness(section: Section) -> bool:
        evaluated = sum(count for status, count in section.counts.items() if status != "not_applicable")
        return section.key == SHARED_FAMILY and not evaluated

    return [section for section in sections(report) if section.number is None and not is_idle_readiness(section)]


def evaluated_controls(report: Report) -> list[EvaluatedControl]:
    """Return every control with a result, worst first.

    Enforced controls come before advice. They are then sorted by status, severity, section and ID.
    """
    outcomes = _count_outcomes(report)
    section_positions = {section.key: position for position, section in enumerate(_build_sections(report, outcomes))}

    def rank(control: EvaluatedControl) -> tuple[bool, int, int, int, str]:
        is_advice = not control.enforced
        worst_status_first = ALL_STATUSES.index(control.status)
        highest_severity_first = -SEVERITIES.index(control.definition.severity)
        section_position = section_positions.get(control.section, _LAST_SECTION)
        return is_advice, worst_status_first, highest_severity_first, section_position, control.id

    results_by_control = group_by(report.results, attrgetter("control"))
    elsewhere = group_by(list_under_other_controls(report), attrgetter("control"))
    controls = [
        _build_control(report, name, results_by_control.get(name, []), elsewhere.get(name, []), own)
        for name, own in outcomes.items()
    ]
    return sorted(controls, key=rank)


def group_not_evaluated(report: Report) -> list[UnevaluatedControls]:
    """Return the controls that were not evaluated, grouped by reason. The most frequent reason comes first."""
    controls_by_reason: dict[str, list[tuple[str, Aspect]]] = {}
    for name, aspect, reason in shared.unevaluated_aspects(report):
        controls_by_reason.setdefault(reason, []).append((name, aspect))
    groups = [UnevaluatedControls(reason=reason, controls=controls) for reason, controls in controls_by_reason.items()]
    return sorted(groups, key=lambda group: (-group.count, group.reason))


def section_of(report: Report, control: AskedControl) -> str:
    """Return the key of the section that contains a control: its prerequisite or its family."""
    number = str(control.prerequisite or "")
    if not number and control.family == "digests":
        # These controls are about pinned actions. A prerequisite already has the title of their family.
        return "pipelines"
    return number if number in report.prerequisites else control.family


def family_title(family: str) -> str:
    """Return the title of a control family. For a user's family, it is derived from the name."""
    return FAMILIES.get(family, one_line(family).replace("_", " ").capitalize())


def count_statuses(results: Iterable[Result]) -> dict[Status, int]:
    """Return the number of results by status, worst first, without zeros."""
    counts = Counter(result.status for result in results)
    return {status: counts[status] for status in ALL_STATUSES if counts[status]}


def _count_outcomes(report: Report) -> dict[str, list[_Outcome]]:
    """Return the numbers of results for each control that has any."""
    outcomes: dict[str, list[_Outcome]] = {}
    results = (*report.results, *list_under_other_controls(report))
    counts = Counter(map(attrgetter("control", "status", "enforced"), results))
    for (name, status, is_enforced), number in counts.items():
        outcomes.setdefault(name, []).append(_Outcome(status, is_enforced, number))
    return outcomes


def _build_sections(report: Report, outcomes: dict[str, list[_Outcome]]) -> list[Section]:
    """Return the sections in their order. The report already has the totals of the prerequisites."""
    controls_by_section = group_by(report.controls, lambda name: section_of(report, report.controls[name]))
    # If no production environment was found, these controls were not evaluated, or only in part.
    skipped_controls = set(report.no_production.controls) if report.no_production else set()
    incomplete_sections = {key for key, names in controls_by_section.items() if not skipped_controls.isdisjoint(names)}

    all_sections = [
        Section(
            key=key,
            number=int(key) if key.isdigit() else None,
            title=one_line(prerequisite.title),
            status=prerequisite.status,
            assessed=prerequisite.assessed,
            controls=prerequisite.controls,
            counts=prerequisite.counts,
            without_production=key in incomplete_sections and prerequisite.status is None,
        )
        for key, prerequisite in sorted(report.prerequisites.items())
    ]
    for family in sorted(controls_by_section.keys() - report.prerequisites.keys(), key=family_order):
        names = controls_by_section[family]
        family_outcomes = [outcome for name in names for outcome in outcomes.get(name, ())]
        status = _find_worst_enforced(family_outcomes)
        # An incomplete family can fail, but must not look as if it passed.
        is_inconclusive = family in incomplete_sections and status in INCONCLUSIVE
        all_sections.append(
            Section(
                key=family,
                title=family_title(family),
                status=None if is_inconclusive else status,
                assessed=sum(bool(report.controls[name].assessed) for name in names),
                controls=len(names),
                counts=_sum_by_status(family_outcomes),
                without_production=is_inconclusive,
            )
        )
    return all_sections


def _build_control(
    report: Report, name: str, results: list[Result], shown_elsewhere: list[Result], outcomes: list[_Outcome]
) -> EvaluatedControl:
    """Return a control with its results, of which there is at least one."""
    definition = report.controls[name]
    is_enforced = any(outcome.is_enforced for outcome in outcomes)
    status = worst_status(outcome.status for outcome in outcomes if outcome.is_enforced == is_enforced)
    assert status
    return EvaluatedControl(
        id=name,
        definition=definition,
        section=section_of(report, definition),
        status=status,
        enforced=is_enforced,
        counts=_sum_by_status(outcomes),
        results=sorted(results, key=shared.rank_in_control),
        shown_elsewhere=shown_elsewhere,
    )


def _find_worst_enforced(outcomes: Iterable[_Outcome]) -> Status | None:
    """Return the worst status of the enforced results. None if there are none."""
    return worst_status(outcome.status for outcome in outcomes if outcome.is_enforced)


def _sum_by_status(outcomes: Iterable[_Outcome]) -> dict[str, int]:
    """Return the number of results by status, like `count_statuses`."""
    totals: Counter[Status] = Counter()
    for outcome in outcomes:
        totals[outcome.status] += outcome.number
    return {status: totals[status] for status in ALL_STATUSES if totals[status]}


# The results of one control


def headline(report: Report, results: Sequence[Result]) -> str:
    """Return the headline that all these results share, or else the headline of their control.

    The results must have the same control and status.
    """
    headlines = {shared.headline(report, result) for result in results}
    if len(headlines) == 1:
        return headlines.pop()
    first = results[0]
    return shared.control_headline(report.controls[first.control], first.status)


def merge_duplicates(results: Sequence[Result]) -> list[Result]:
    """Return the results of a control in their order, without duplicates.

    If the manifests and the cluster have the same findings for a resource, they become one result with both locations.
    """
    merged: dict[object, Result] = {}
    for result in results:
        messages = tuple((finding.message, finding.whole_fix) for finding in result.findings)
        # The key contains what a reader sees, except for the locations.
        key = (
            result.subject,
            result.status,
            result.enforced,
            result.waiver,
            result.about,
            messages,
            tuple(result.reasons),
        )
        duplicate = merged.get(key)
        if duplicate is None:
            merged[key] = result
            continue
        locations = {finding.at for finding in duplicate.findings}
        further = [finding for finding in result.findings if finding.at not in locations]
        merged[key] = msgspec.structs.replace(duplicate, findings=[*duplicate.findings, *further])
    return list(merged.values())


def findings_by_location(result: Result) -> list[list[Finding]]:
    """Return the findings of a result, grouped by location."""
    return [list(group) for _, group in groupby(result.findings, key=lambda finding: finding.at)]


# What was audited


def framework_title(report: Report, key: str) -> str:
    """Return the short title of a framework with its edition, or its ID if the report does not describe it."""
    description = report.frameworks.get(key)
    return one_line(f"{description.short} ({description.edition})" if description else key)


def audited_name(report: Report) -> str:
    """Return the name of the organization, or a substitute if it is not configured.

    The substitute is the only repository, or the owners of several. Without a repository, it is the running clusters.
    """
    if report.organization != ORGANIZATION:  # `ORGANIZATION` is the placeholder for a missing name
        return one_line(report.organization)
    repositories = [name for name, kind in report.containers.items() if kind == "repository"]
    if len(repositories) == 1:
        return one_line(repositories[0])
    if repositories:
        owners = sorted({name.partition("/")[0] for name in repositories})
        return one_line(shorten_list(owners, _MOST_AUDITED_NAMES))
    if report.scope.running:
        return one_line(shorten_list(list_clusters(report), _MOST_AUDITED_NAMES))
    return ORGANIZATION


def has_repository(report: Report) -> bool:
    """Return whether anything of a repository was read. An empty folder is a repository without evidence."""
    repositories = {name for name, kind in report.containers.items() if kind == "repository"}
    is_read = any(source.kind == "file" and source.sha256 for source in report.sources.values())
    return bool(repositories) and (is_read or any(result.container in repositories for result in report.results))


def list_clusters(report: Report) -> list[str]:
    """Return the names of the clusters."""
    return [name for name, kind in report.containers.items() if kind == "cluster"]


def describe_containers(report: Report) -> str:
    """Return `2 repositories and 1 cluster`."""
    counts = Counter(report.containers.values())
    parts = []
    if counts["repository"]:
        parts.append(plural(counts["repository"], "repository", "repositories"))
    if counts["cluster"]:
        parts.append(plural(counts["cluster"], "cluster"))
    return " and ".join(parts) or "no repository, no cluster"


def configuration_path(report: Report) -> str:
    """Return the path of the configuration file from the root of its repository. Empty if there is none."""
    for source in report.sources.values():
        if source.kind == "configuration" and source.sha256:  # the hash is empty if nothing was read
            return one_line(shared.repository_path(report, source) or source.uri)
    return ""


def production(report: Report) -> str:
    """Return what counts as production: `namespaces prod, shop; environments prod`."""
    scope = report.scope.production
    parts = []
    for label, all_names in (("namespaces", scope.namespaces), ("environments", scope.environments)):
        names = [name for name in all_names if "$(" not in name]  # the output of a command is no name
        if names:
            parts.append(f"{label} {_format_names(names)}")
    if by_secret := report.namespaces_by_secret:
        noun = inflect(len(by_secret), "namespace")
        parts.append(f"also {noun} {_format_names(by_secret)}, because a job deploys there with a production secret")
    if left_out := describe_left_out(report.scope):
        parts.append(f"left out: {left_out}")
    return "; ".join(parts) or "not defined"


def other_namespaces(report: Report) -> str:
    """Return the namespaces that receive deployments but are not production. Empty if there are none."""
    return _format_names(report.other_namespaces)


def describe_unsupported(report: Report) -> str:
    """Return the products that were detected but cannot be evaluated: `GitHub Actions (ci.yml and 2 more)`."""
    descriptions = []
    for unsupported in report.unsupported:
        name = one_line(unsupported.product)
        if unsupported.product in PARTLY_READ:
            name += " except for images"
        descriptions.append(f"{name} ({_format_names(unsupported.files, most=1)})")
    return ", ".join(descriptions)


def _format_names(names: list[str], most: int = 8) -> str:
    return shorten_list([one_line(name) for name in names], most)


# The outcome


def verdict(report: Report) -> tuple[str, str]:
    """Return the verdict of the exit code, such as `Failed`, and sentences that explain it."""
    word, reason = shared.verdict(report).capitalize(), shared.explain_verdict(report)
    if report.exit_code == exit_codes.NOTHING:
        return word, reason
    statuses = {name: _find_worst_enforced(outcomes) for name, outcomes in _count_outcomes(report).items()}
    counts = Counter(statuses.values())  # status -> number of controls
    errors = 0 if shared.explain_errors(report) else counts["error"]  # otherwise, `reason` already counts them
    if counts["fail"]:
        failed_controls = [report.controls[name] for name, status in statuses.items() if status == "fail"]
        texts = [_describe_failures(report, failed_controls, counts["unknown"], errors)]
    elif errors:
        texts = [f"{plural(errors, 'control')} could not be evaluated"]
    elif counts["unknown"]:
        texts = _describe_unknown_results(report, counts)
    else:
        texts = _describe_success(report, counts)
    return word, sentences([*texts, reason])


def _describe_failures(report: Report, failed_controls: list[AskedControl], unknown: int, errors: int) -> str:
    """Return "3 of 40 evaluated controls fail, 1 of them critical. 4 others have an unknown result."."""
    failed = len(failed_controls)
    if report.exit_code in (exit_codes.OK, exit_codes.UNKNOWN):  # the findings do not fail the run
        verb = inflect(failed, "has findings", "have findings")
    else:
        verb = inflect(failed, "fails", "fail")
    text = f"{failed} of {_describe_evaluated(report)} {verb}"
    critical = sum(control.severity == "critical" for control in failed_controls)
    if critical and failed > 1:
        text += f", {critical} of them critical"
    text += "."
    if unknown:
        text += f" {plural(unknown, 'other')} {inflect(unknown, 'has', 'have')} an unknown result."
    if errors:
        text += f" {plural(errors, 'other')} could not be evaluated."
    return text


def _describe_unknown_results(report: Report, counts: Counter[Status | None]) -> list[str]:
    """Return the sentences for a run in which no control fails, but some have unknown results."""
    unknown = counts["unknown"]
    texts = [
        f"{unknown} of {_describe_evaluated(report)} {inflect(unknown, 'has', 'have')} an unknown result",
        "No control has new findings" if counts[KNOWN] else "No control fails",
    ]
    if report.exit_code == exit_codes.OK and report.regressions is None:
        texts.append(capitalize(_explain_unknown(report)))
    return texts


def _describe_success(report: Report, counts: Counter[Status | None]) -> list[str]:
    """Return the sentences for a run without new findings and unknown results. They count what was accepted."""
    evaluated, _ = shared.count_evaluated(report)
    texts = []
    if without_error := evaluated - counts["error"]:
        if counts["error"]:
            texts.append(f"No new finding in {plural(without_error, 'control')} without an error")
        else:
            texts.append(f"No new finding in {_describe_evaluated(report)}")
    labels: dict[Status, str] = {
        KNOWN: "only existing findings",
        "waived": "only waived findings",
        CONFIRMED: "confirmed results",
    }
    for status, label in labels.items():
        if count := counts[status]:
            texts.append(f"{plural(count, 'control')} {inflect(count, 'has', 'have')} {label}")
    return texts


def _describe_evaluated(report: Report) -> str:
    """Return `40 evaluated controls`."""
    evaluated, _ = shared.count_evaluated(report)
    return plural(evaluated, "evaluated control")


def explain_exit_code(report: Report) -> str:
    """Return the meaning of the exit code, as the rest of a sentence."""
    if meaning := regressions.explain(report):  # `fail_for: regressions` gives the exit codes other meanings
        return meaning
    has_existing_findings = any(entry.state == "known" for entry in report.known)
    finding = "new finding" if has_existing_findings else "finding"
    level = f"severity {shared.name_severities(report.fail_on)}"
    meanings = {
        exit_codes.OK: f"no {finding} with {level}, and {_explain_unknown(report)}",
        exit_codes.FAILED: f"at least one finding with {level}",
        exit_codes.ERROR: "a control could not be evaluated",
        exit_codes.UNKNOWN: f"no {finding} with {level}, but at least one unknown result",
        exit_codes.NOTHING: _explain_nothing_evaluated(report),
    }
    meaning = meanings.get(report.exit_code, "not defined")
    if regressions.lacks_store(report):
        meaning += f". {regressions.WITHOUT_STORE}"
    return meaning


def _explain_nothing_evaluated(report: Report) -> str:
    """Return why nothing was evaluated, as a clause."""
    if report.no_production is not None:
        return "no production environment was found"
    if any(needs_unconfigured_source(result, report.gaps) for result in report.results):
        return "all results need a source that is not configured"
    return "there was nothing to evaluate"


def _explain_unknown(report: Report) -> str:
    """Return why unknown results do not affect the exit code, as a clause."""
    results = [result for result in report.results if result.status == "unknown" and result.enforced]
    if not results:
        return "no unknown result"
    unconfigured = sum(needs_unconfigured_source(result, report.gaps) for result in results)
    if unconfigured == len(results):
        return "unknown results need a source that is not configured"
    if unconfigured:
        return "unknown results are accepted or less severe, or need a source that is not configured"
    return "unknown results are accepted or less severe"
