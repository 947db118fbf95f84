"""The headings of the services and the problems. All formats for people begin with the same ones."""

from collections.abc import Sequence

from auditor.model.comparison import FAILING
from auditor.model.report import Report
from auditor.reports.common import changes, regressions, same_fix, services, view
from auditor.reports.common.answer import totals
from auditor.reports.common.problems import Problem, count_problems, select_due
from auditor.reports.common.readiness import readiness_of
from auditor.reports.common.readiness.counts import list_services
from auditor.reports.common.unapplied import count_invalid_waivers
from auditor.reports.common.words import KNOWN, one_line
from auditor.words import inflect, shorten_list


def describe_services(report: Report) -> str:
    """Return `1 of 5 ready in my-org`."""
    rows, where = list_services(readiness_of(report)), view.audited_name(report)
    if not view.has_repository(report):
        clusters = [one_line(name) for name in view.list_clusters(report)]
        where = f"{inflect(len(clusters), 'cluster')} {shorten_list(clusters, 3)}" if clusters else "this folder"
    if not rows:
        return f"none found in {where}"
    guessed = {row.name for row in services.rows(report) if row.result.assumed_jobs}
    assumed = sum(bool(row.assumed) or row.counted in guessed for row in rows)
    note = f" · {assumed:,} assumed" if assumed else ""
    return f"{sum(row.ready for row in rows):,} of {len(rows):,} ready in {where}{note}"


def describe_problems(report: Report, problems: Sequence[Problem], shown: int = 0) -> str:
    """Return `3 of 131 (-v shows all) · 2 accepted · exit code 1`. `shown`: the limit of a short format."""
    count, numbers, invalid = count_problems(problems), totals(report), count_invalid_waivers(report)
    total = f"{shown} of {count:,} (-v shows all)" if 0 < shown < count else f"{count:,}" if count else "none"
    due = len(select_due(report, problems))
    accepted = [result for result in report.results if result.status in ("waived", KNOWN)]
    others = {
        "accepted": len(same_fix.group(report, accepted)) if accepted else 0,
        inflect(invalid, "invalid waiver"): invalid,
        "as advice": due - count,
        "postponed": len(problems) - due,
        inflect(numbers.errors, "error"): numbers.errors,
        "imported": sum(len(run.findings) for run in report.imported),
    }
    texts = [f"{number:,} {name}" for name, number in others.items() if number]
    return " · ".join(filter(None, [total, _count_new(report, problems), *texts, f"exit code {report.exit_code}"]))


def _count_new(report: Report, problems: Sequence[Problem]) -> str:
    """Return the number of regressions, or else of the problems that the previous run did not have."""
    if counted := regressions.count(report):
        return counted.lower()
    comparison = changes.since_previous_run(report)
    keys = {each.key for each in comparison.differences if each.change in FAILING} if comparison else set()
    count = sum(any(result.key in keys for result in each.results) for each in problems if each.enforced)
    return f"{count:,} new" if count else ""
