"""A comparison in the HTML report: the regressions at the top, and a mark on each row that changed."""

from collections import Counter

import msgspec

from auditor.model.comparison import Comparison, Difference, Edit
from auditor.model.record import Record
from auditor.model.report import Report, Result
from auditor.reports.common import causes, change_answer, changes, shared, unverified
from auditor.reports.common.readiness import change_marks
from auditor.reports.common.words import one_line, sentences
from auditor.reports.html.pages import anchor
from auditor.words import capitalize, plural

MARKS = {
    "newly failing": "new", "worse": "worse", "newly unknown": "new unknown", "fails otherwise": "another reason",
    "now known": "no longer unknown", "fixed": "fixed", "waived": "newly waived", "accepted": "accepted by the rules",
}  # fmt: skip
"""Type of change -> mark on the row."""
MOST_REGRESSIONS = 50
"""Maximum number of regressions at the top of a comparison. The rows below contain all of them."""
FEW_REGRESSIONS = 8
"""Maximum number of regressions at the top of an audit."""


class Regression(Record, frozen=True, kw_only=True):
    """A regression at the top of the page."""

    change: str
    """Name of the change. Empty if the title contains it."""
    control: str
    title: str
    severity: str
    enforced: bool
    message: str
    place: str
    """Location of the first finding."""
    subjects: list[tuple[str, str]]
    """Each resource and the anchor of its row. The anchor is empty if there is no row."""
    facts: list[str]
    """Changed facts that caused the regression."""


class ShownCause(Record, frozen=True, kw_only=True):
    """A cause at the top of the page, with the regressions that it explains."""

    label: str
    text: str
    link: str
    effect: str
    """Number of differences by type, as text."""
    fix: str
    regressions: list[Regression]


class ComparisonSummary(Record, frozen=True, kw_only=True):
    """The summary of a comparison at the top of the page."""

    differences: str
    """The effect on the paths to production, or else the number of differences by type."""
    needs_review: bool
    basis: str
    """What did not change, and what the report is compared with."""
    losses: list[change_marks.LossText]
    causes: list[ShownCause]
    regressions: list[Regression]
    """Regressions that are not shown with a cause."""
    more_count: int
    """Number of regressions and causes that are not shown."""
    fixed: list[Difference]
    others: list[Difference]
    by_upgrade: list[tuple[str, Difference]]
    """Differences that only another version of `auditor` causes, with their names."""

    @property
    def has_regressions(self) -> bool:
        return bool(self.regressions) or any(cause.regressions for cause in self.causes)


def describe_exit_code(comparison: Comparison) -> str:
    """Return the exit code of the command with its meaning. Unlike `auditor check`, `auditor diff` does not exit with 3."""
    if comparison.exit_code == 3 and not comparison.of_change:
        return f"0: no finding is new or worse, but {changes.outcome(comparison)}"
    return f"{comparison.exit_code}: {changes.outcome(comparison)}"


def summarize(report: Report, comparison: Comparison) -> ComparisonSummary:
    """Return the summary of a comparison."""
    current = changes.results_by_key(report)
    room = MOST_REGRESSIONS if comparison.decides else FEW_REGRESSIONS
    hidden = 0

    def regressions(differences: list[Difference]) -> list[Regression]:
        nonlocal room, hidden
        wrong = changes.group_repeated(report, (one for one in differences if one.is_regression), current)
        groups = changes.merge_unknown(report, wrong)
        shown = groups[:room]
        room, hidden = room - len(shown), hidden + len(groups) - len(shown)
        return [
            _regression(report, merged[0]) if len(merged) == 1 else _unknown_regression(report, merged)
            for merged in shown
        ]

    entries, ungrouped = causes.split(comparison)
    shown_causes = [
        ShownCause(
            label="" if entry.cause.kind == "unknown" else causes.label(entry.cause),
            text=causes.describe(entry.cause),
            link=shared.web_url(causes.url(entry.cause)),
            effect=", ".join(changes.count_differences(entry.differences)) or "No result changed",
            fix=entry.cause.fix,
            regressions=[] if entry.is_summarized else regressions(entry.differences),
        )
        for entry in entries[:MOST_REGRESSIONS]
    ]
    other_regressions = regressions(ungrouped.differences)
    others = [difference for difference in comparison.differences if not difference.is_regression]
    differences, unchanged = changes.headlines(comparison)
    answer = change_answer.headline(report, comparison)
    notes = [capitalize(differences) if answer else "", unchanged, unverified.describe_findings(report, comparison)]
    notes += [change_answer.assumptions(report, comparison)] * comparison.decides
    notes += change_marks.describe_marks(comparison) * comparison.decides
    return ComparisonSummary(
        differences=answer.replace("`", "") or differences,
        needs_review=change_answer.needs_review(comparison),
        basis=sentences([*notes, *change_answer.list_unknown(report, comparison), changes.basis(report, comparison)]),
        losses=[change_marks.describe_losses(report, group) for group in change_marks.group_losses(comparison)],
        causes=shown_causes,
        regressions=other_regressions,
        more_count=hidden + len(entries) - len(shown_causes),
        fixed=[difference for difference in others if difference.change == difference.shown_as == "fixed"],
        others=[difference for difference in others if difference.change != "fixed" and difference.upgrade != "only"],
        by_upgrade=[(changes.describe_type(one), one) for one in others if one.upgrade == "only"],
    )


def marks(comparison: Comparison | None) -> dict[str, str]:
    """Return the mark of each changed row, by its anchor."""
    differences = comparison.differences if comparison is not None else []
    return {
        _anchor(one): changes.describe_type(one) if one.upgrade == "only" else MARKS[one.change]
        for one in differences
        if one.change in MARKS
    }


def regressions_by_control(comparison: Comparison | None) -> dict[str, int]:
    """Return the number of regressions by control."""
    differences = comparison.differences if comparison is not None else []
    return Counter(difference.control for difference in differences if difference.is_regression)


def _anchor(difference: Difference) -> str:
    """Return the anchor of the row that a difference belongs to."""
    placeholder = Result(
        control=difference.control, aspect=difference.aspect, subject=difference.subject, container="", status="pass"
    )
    return anchor(placeholder)


def _unknown_regression(report: Report, groups: list[changes.Group]) -> Regression:
    """Return new unknown results of several controls that have the same reason."""
    _, result = groups[0][0]
    controls = len(changes.count_by_control(groups))
    gaps = changes.causes(report, result) if result is not None else []
    members = [pair for group in groups for pair in group]
    return msgspec.structs.replace(
        _regression(report, members),
        change="",
        title=f"{plural(len(members), 'new unknown result')} of {plural(controls, 'control')}",
        message=sentences(text for cause in gaps for text in (cause.reason, cause.hint)),
        facts=[],
    )


def _regression(report: Report, group: list[tuple[Difference, Result | None]]) -> Regression:
    """Return a regression with all its resources."""
    difference, result = group[0]
    control = report.controls.get(difference.control)
    message, location = difference.why, ""
    if result is not None and result.findings:
        finding = changes.with_new_findings(result, difference).findings[0]
        message = finding.message
        location = (
            shared.evidence_location(report, difference.at) if difference.at else shared.location(report, finding)
        )
    elif result is not None:
        message = " ".join(shared.short_reasons(report, result))
    facts = [] if isinstance(difference.edit, Edit) else difference.facts  # the edited line is the cause
    return Regression(
        change=changes.describe_type(difference),
        control=difference.control,
        title=changes.title(report, difference, result) if control is not None else difference.control,
        severity=control.severity if control is not None else "",
        enforced=control is None or control.enforced,
        message=message,
        place=location,
        subjects=[(member.subject, _anchor(member) if current is not None else "") for member, current in group],
        facts=[fact.describe(one_line) for fact in facts],
    )
