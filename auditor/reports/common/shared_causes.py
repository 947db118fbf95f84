"""One finding for each cause, in reports for people. If one setting affects many resources, such as a cluster without
admission policies, each of its production namespaces has a result. JSON and SARIF contain all of them."""

from __future__ import annotations

from collections import Counter

from msgspec.structs import replace

from auditor.model.report import Report, Result
from auditor.reports.common.shared import worst_first
from auditor.reports.common.words import KNOWN, one_line
from auditor.words import plural, shorten_list

_KINDS = frozenset({"admission_coverage", "attestation_coverage", "workload_refusal", "risk_path", "rule_file"})
"""Fact types that describe the effect of settings elsewhere: admission policies or CODEOWNERS. For other types, two
findings at one location can have different causes."""
_MOST_NAMED = 5


def merge_causes(report: Report) -> Report:
    """Return the report with one result for each control and cause, and with adjusted counts. Its description names the
    other resources. Results that a comparison lists remain."""
    compared = {difference.key for difference in report.comparison.differences} if report.comparison else set()
    groups: dict[object, list[Result]] = {}
    for result in worst_first(report, {"fail", KNOWN}):
        if result.key not in compared and _has_shared_causes(report, result):
            places = frozenset((finding.at, finding.risk) for finding in result.findings)
            cause = (result.control, result.aspect, result.container, result.status, result.enforced, places)
            groups.setdefault(cause, []).append(result)
    merged = {same[0].key: same for same in groups.values() if len(same) > 1}
    if not merged:
        return report
    dropped = {result.key for same in merged.values() for result in same[1:]}
    results = [
        _describe_others(result, merged[result.key]) if result.key in merged else result
        for result in report.results
        if result.key not in dropped
    ]
    return _recount(replace(report, results=results), [r for r in report.results if r.key in dropped])


def _has_shared_causes(report: Report, result: Result) -> bool:
    population = report.controls[result.control].reads.get("population", [])
    return bool(result.findings) and any(kind.partition(".")[0] in _KINDS for kind in population)


def _describe_others(result: Result, same: list[Result]) -> Result:
    """Return the result with a description that names the other resources with the same cause."""
    others = shorten_list([one_line(other.subject) for other in same[1:]], _MOST_NAMED)
    description = f"The same cause affects {plural(len(same) - 1, 'other resource')}: {others}."
    return replace(result, about=f"{result.about} {description}".strip())


def _recount(report: Report, dropped: list[Result]) -> Report:
    """Return the report with counts that do not include the dropped results."""
    summary = Counter(report.summary)
    prerequisites = {name: Counter(prerequisite.counts) for name, prerequisite in report.prerequisites.items()}
    for result in dropped:
        summary[result.status] -= 1
        number = str(report.controls[result.control].prerequisite or "")
        if number in prerequisites:
            prerequisites[number][result.status] -= 1
    return replace(
        report,
        summary=dict(summary),
        prerequisites={
            name: replace(prerequisite, counts=dict(prerequisites[name]))
            for name, prerequisite in report.prerequisites.items()
        },
    )
