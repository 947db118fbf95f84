"""Print the history of one control, by resource."""

from collections.abc import Iterator

from rich.text import Text

from auditor.model.cause import Cause
from auditor.model.history import IN_FORCE, History, Stretch, SubjectHistory
from auditor.model.record import group_by
from auditor.reports.common.words import ASPECT_NAMES, CONFIRMED, one_line
from auditor.reports.text.lines import EMPTY, Line
from auditor.runs.history import sparkline
from auditor.runs.history.text import MAX_ENTRIES, dated_lines, omitted_line
from auditor.runs.history.wording import describe_cause, describe_change, format_run, is_explained
from auditor.words import plural

_STATUS_TEXTS: dict[str | None, str] = {
    "pass": "passed", "fail": "failed", "waived": "was waived", "not_applicable": "was not applicable", None: "had no result",
}  # fmt: skip
_UPGRADE_TEXTS = {
    "only": "Only the version of `auditor` changed. The same state may have existed before.",
    "possibly": "The version of `auditor` changed too, and may be the cause.",
}


def lines(history: History, name: str, width: int, *, verbose: bool = False) -> Iterator[Line]:
    """Yield the history, the latest first. With `verbose`, include every resource."""
    control = history.controls[name]
    advice = "" if control.enforced else ", advisory"
    yield Line(Text.assemble((name, "bold"), f"   {one_line(control.title)}"), 0, 2)
    yield Line(Text(f"severity {control.severity}{advice}; {sparkline.format_state(control)}"), 0, 2)
    yield EMPTY
    span = sparkline.days_per_sign(sparkline.count_days(control), width - 2)
    yield Line(sparkline.draw(control.days, span), 2)
    total = plural(sparkline.count_days(control), "day")
    yield Line(
        Text(f"{history.first} to {history.last}, {total} (1 symbol is {sparkline.format_span(span)})", "dim"), 2, 2
    )
    yield sparkline.legend(control.days, counted=True)
    stored = [entry for entry in history.causes if _affects(entry.cause, name)]
    changes = [(entry.run.as_of[:10], describe_cause(entry.cause)) for entry in stored]
    changes += [
        (change.run.as_of[:10], describe_change(change))
        for change in history.redefined
        if change.name.partition(":")[0] == name and not is_explained(change, stored)
    ]
    limit = 10_000 if verbose else MAX_ENTRIES
    yield from dated_lines("Changes of this control", changes, limit)
    groups = group_by(control.subjects, lambda subject: (subject.aspect, *map(_group_key, subject.stretches)))
    aspects = len({change.aspect for change in control.subjects}) > 1
    latest_groups = sorted(
        groups.values(), key=lambda group: -max(period.last.run for period in _periods_with_findings(group[0]))
    )
    for group in latest_groups[:limit]:
        yield EMPTY
        for subject in group[:limit]:
            details = [ASPECT_NAMES[subject.aspect]] * aspects
            details += [f"formerly {one_line(former)}" for former in subject.formerly]
            yield Line(Text.assemble((one_line(subject.subject), "bold"), ("   " + ", ".join(details), "dim")), 0, 2)
        yield from omitted_line(len(group) - limit)
        for stretch in reversed(_periods_with_findings(group[0])):
            yield from _period_lines(stretch)
    if len(latest_groups) > limit:
        yield EMPTY
        yield from omitted_line(sum(map(len, latest_groups[limit:])))


def _affects(cause: Cause, control: str) -> bool:
    return control in cause.controls or any(key[0] == control for key in cause.results)


def _periods_with_findings(subject: SubjectHistory) -> list[Stretch]:
    """Return the periods in which the resource did not pass."""
    return [period for period in subject.stretches if period.status not in IN_FORCE]


def _group_key(period: Stretch) -> tuple[object, ...]:
    """Return what two resources must have in common to be listed together."""
    runs = period.first.run, period.last.run
    return period.status, period.confirmed, runs, tuple(period.found), period.upgrade, period.accepted_bypass


def _period_lines(period: Stretch) -> Iterator[Line]:
    """Yield lines such as `failed      since run 12 of 2026-11-24; run 11 of 2026-11-23 passed`."""
    if period.later is None:
        time = f"since {format_run(period.first)}"
    elif period.first == period.last:
        time = f"in {format_run(period.first)}"
    else:
        time = f"from {format_run(period.first)} to {format_run(period.last)}"
    adjacent = [
        (run, status)
        for run, status in ((period.earlier, period.before), (period.later, period.after))
        if run is not None
    ]
    if all(status is None for _, status in adjacent):
        adjacent = []
    neighbors = [f"{format_run(run)} {_STATUS_TEXTS.get(status, 'had an unknown result')}" for run, status in adjacent]
    text = "; ".join([time, ", ".join(neighbors)] if neighbors else [time])
    status = CONFIRMED if period.confirmed else period.status
    yield Line(Text.assemble((f"{sparkline.STATE_NAMES[status]:<10}  ", sparkline.COLORS.get(status, "")), text), 2, 12)
    if period.accepted_bypass:
        yield Line(Text(f"A change needs {one_line(period.accepted_bypass)}."), 14, 2)
    if period.upgrade:
        yield Line(Text(_UPGRADE_TEXTS[period.upgrade], "dim"), 14, 2)
    for message in period.found[:MAX_ENTRIES]:
        yield Line(Text(one_line(message)), 14, 2)
    for waiver in period.waivers:
        approval = (
            f"approved by {one_line(waiver.approved_by) or 'nobody'}, until {one_line(waiver.expires) or 'no date'}"
        )
        yield Line(Text(f"{one_line(waiver.reason)} ({approval})", "dim"), 14, 2)
