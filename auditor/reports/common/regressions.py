"""The words for a run with `fail_for: regressions`. Such a run has not passed, even if its exit code is 0."""

from auditor.analysis.regressions import list_unread, select_severe
from auditor.model.comparison import FAILING
from auditor.model.control import PEOPLE_CONTROL, Key
from auditor.model.regressions import Regression, Regressions
from auditor.model.report import Report, Result, needs_unconfigured_source
from auditor.reports.common.words import one_line
from auditor.words import plural, shorten_lines

NO_REGRESSION = "no regression"
"""The verdict for the exit code 0."""
NEWLY_VISIBLE = "newly visible finding"
"""The verdict for the exit code 0 if the run is the first to show that too few people can change production."""
WITHOUT_STORE = "`fail_for: regressions` applies only to runs in a run store"
_WITHOUT_START = (
    "there is no starting point to compare with, so each problem counts. To tolerate the current problems, start the "
    "workflow by hand. Outside of GitHub Actions and gocdnext, run the audit once with `--starting-point`"
)


def lacks_store(report: Report) -> bool:
    """Return whether a run fails although it has the setting, because it was not compared with a starting point."""
    return bool(report.fail_for) and report.regressions is None and report.exit_code in (1, 3)


def list_failing(report: Report) -> list[Result]:
    """Return the regressions that explain the exit code, findings first."""
    severe = select_severe(report) if report.exit_code else {}
    results = (each for each in report.results if each.key in severe and each.status in {"fail", "unknown"})
    counted = (each for each in results if not needs_unconfigured_source(each, report.gaps))
    return sorted(counted, key=lambda result: result.status != "fail")


def name_success(report: Report) -> str:
    """Return the verdict for the exit code 0. "No regression" would contradict a headline that has just become worse."""
    is_headline_new = any(control == PEOPLE_CONTROL for control, _, _ in _list_new_findings(report))
    return NEWLY_VISIBLE if is_headline_new else NO_REGRESSION


def count(report: Report) -> str:
    """Return `No regression` or `2 regressions`. Empty for a run without a starting point, or with an unknown number."""
    if report.regressions is None:
        return ""
    if number := len(list_failing(report)) + len(_list_without_result(report)):
        return plural(number, "regression")
    return "" if report.exit_code else name_success(report).capitalize()


def explain(report: Report) -> str:
    """Return the meaning of the exit code as a clause. Empty if the setting does not change it."""
    found = report.regressions
    if found is None or report.exit_code not in (0, 1, 3):
        return ""
    if found.start is None:
        return _WITHOUT_START
    if report.exit_code == 3 and found.run == "incomplete":
        meaning = "an outage can hide a regression"
    elif _is_starting_point(report, found):
        meaning = "this run is the starting point, and later runs fail for new or worse results"
    elif report.exit_code == 3 and _list_without_result(report):
        meaning = "the evidence for an earlier regression was not read"
    else:
        what = {0: "no severe result", 1: "a finding", 3: "an unknown result"}[report.exit_code]
        meaning = f"{what} is new or worse since run {found.start.run} of {one_line(found.start.as_of[:10])}"
    return ". ".join(filter(None, [meaning, _describe_first_seen(report, found), describe_starting_point(report)]))


def describe_starting_point(report: Report) -> str:
    """Return a sentence without a full stop if a run takes over a starting point, or replaces a lost one. Otherwise,
    return an empty string."""
    found = report.regressions
    if found is not None and found.taken_from:
        return f"This run takes over the starting point from run {found.taken_from}, which another job or person wrote"
    if found is not None and found.replaces:
        return (
            f"The former starting point was pruned with run {found.replaces}, so the new one tolerates earlier "
            "regressions"
        )
    return ""


def _is_starting_point(report: Report, found: Regressions) -> bool:
    return found.start is not None and found.start.as_of == report.as_of and not found.results and not found.taken_from


def _describe_first_seen(report: Report, found: Regressions) -> str:
    """Return how many new findings join the starting point, "" if none does."""
    added = {entry.key for entry in found.existing if entry.since == report.as_of[:10]}
    first_seen = (_list_new_findings(report) & added) - {entry.key for entry in found.results}
    if not first_seen or _is_starting_point(report, found):
        return ""
    return f"Another version or an edit of the rules shows {plural(len(first_seen), 'more finding')}"


def _list_new_findings(report: Report) -> set[Key]:
    """Return the findings that the report shows as new or worse than in an earlier run."""
    differences = report.comparison.differences if report.comparison is not None else []
    return {each.key for each in differences if each.change in FAILING}


def _list_without_result(report: Report) -> list[Regression]:
    """Return the regressions that fail a run, although no result shows them."""
    if not report.exit_code or not (unread := list_unread(report)):
        return []
    entries = select_severe(report)
    shown = {entries[result.key].key for result in list_failing(report)}
    return [entry for entry in unread if entry.key not in shown]


def _describe_unread(entry: Regression) -> str:
    """Return why a regression has no result, and what to do."""
    evidence = (entry.unread or [])[0]
    name = one_line(evidence.name)
    cause = {"repository": f"`{name}` was not read.", "server": f"`sources.{name}` was not read.", "file": name}
    return (
        f"It is unknown whether it is fixed. {cause[evidence.type]} Restore the source. If you have removed it for good, "
        "add a waiver for this control and resource to auditor.yaml."
    )


def list_notices(report: Report) -> list[str]:
    """Return a line for each of the first regressions."""
    entries = select_severe(report)
    lines = []
    for result in list_failing(report):
        entry = entries[result.key]
        texts = [
            *(finding.message for finding in result.findings),
            *(question.text for question in report.questions if question.id in entry.questions),
            *(reason.text if reason.gap is None else report.gaps[reason.gap].reason for reason in result.reasons),
        ]
        what = one_line(next(iter(texts), "The result is unknown."))
        what = f"It is unknown whether it is fixed. {what}" if entry.hidden else what
        lines.append(_introduce(entry, result.subject) + what)
    lines += [_introduce(entry, entry.subject) + _describe_unread(entry) for entry in _list_without_result(report)]
    return shorten_lines(lines, 3)


def _introduce(entry: Regression, subject: str) -> str:
    return f"Regression since {one_line(entry.since)} in {one_line(entry.control)} for {one_line(subject)}: "
