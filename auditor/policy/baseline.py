"""Compare the report with the baseline: find out which existing findings are fixed, unchanged or worse."""

from collections import Counter
from collections.abc import Iterable, Mapping
from functools import reduce
from typing import TYPE_CHECKING

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.extents import Excess, Extent, accepted_by, exceeds, find_excess, has_bounds, has_fields, measure
from auditor.analysis.outages import ReportOutages
from auditor.model.configuration import Known
from auditor.model.control import Key
from auditor.model.ids import is_within
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.model.report import Finding, KnownLine, Report, Result, State
from auditor.policy import verdict
from auditor.policy.finding_changes import changed_findings, compare_failures
from auditor.policy.upgrade.extents import ADVICE, restate, select_counted, was_accepted

if TYPE_CHECKING:
    from auditor.model.evidence import Evidence
    from auditor.policy.library import Library


def with_current_ids(
    entries: Iterable[Known], evidence: Evidence, library: Library, marks: Mapping[str, list[str]] | None = None
) -> list[Known]:
    """Return the entries with the IDs that their controls and resources have in this library and this evidence.
    `marks`: see `FormerSubjects`."""
    from auditor.policy.former_subjects import FormerSubjects
    from auditor.policy.library import aliases

    names, former = aliases(library.controls), FormerSubjects(evidence, marks)
    return [replace(former.update_finding(entry), control=names.get(entry.control, entry.control)) for entry in entries]


def record_findings(report: Report) -> dict[Key, Known]:
    """Return an entry for each finding, sorted by control, aspect and resource, so that changes of the file are easy to
    review."""
    return {
        result.key: Known(
            control=result.control,
            aspect=result.aspect,
            subject=result.subject,
            since=report.as_of[:10],
            findings=sorted(finding.message for finding in result.findings),
            people=next((finding.people for finding in result.findings), UNSET),
            outsider_paths=next((finding.outsider_paths for finding in result.findings), UNSET),
            **(measure(result.findings).as_fields() if has_fields(result.findings) else {}),
        )
        for result in sorted(report.results, key=lambda result: result.key)
        if result.status == "fail"
    }


def as_entry(line: KnownLine) -> Known:
    """Return an existing finding without its state."""
    return Known(**{name: getattr(line, name) for name in Known.__struct_fields__})


def without_fixed_messages(entry: Known, current: Known) -> Known:
    """Return the entry with only the messages that the finding still has, unless it also has others. A bounded entry
    then accepts no more than the finding."""
    if Counter(current.findings) - Counter(entry.findings):
        return entry
    is_reduced = len(current.findings) < len(entry.findings) and has_bounds(entry) and not is_worse(current, entry)
    return replace(with_extent(entry, current) if is_reduced else entry, findings=current.findings)


def with_extent(entry: Known, other: Known) -> Known:
    """Return the entry with the items, count and amount of another one."""
    return replace(entry, items=other.items, count=other.count, amount=other.amount)


def measure_like(current: Known, entry: Known) -> Known:
    """Return a finding with a count instead of its items, if this is how an entry of an earlier release has it."""
    counted = select_counted(entry.control, accepted_by(entry), current.items or ())
    if not (counted and has_bounds(entry)):
        return current
    items = [item for item in current.items or () if item not in counted]
    return replace(current, items=items or UNSET, count=min(len(current.findings), (current.count or 0) + len(counted)))


def is_worse(current: Known, entry: Known) -> bool:
    """Return whether a finding is worse than an earlier one, which an earlier release can have recorded."""
    if has_bounds(entry) and has_bounds(current):
        return exceeds(accepted_by(measure_like(current, entry)), restate(accepted_by(entry)))
    previous, now = _as_result(entry), _as_result(current)
    return compare_failures(previous, now, *changed_findings(previous, now)) == "worse"


def _as_result(entry: Known) -> Result:
    template = Finding(message="", at=At(source=""), people=entry.people, outsider_paths=entry.outsider_paths)
    findings = [replace(template, message=message) for message in entry.findings]
    control, aspect, subject = entry.key
    return Result(control=control, aspect=aspect, subject=subject, container="", status="fail", findings=findings)


def with_baseline(report: Report, baseline: Iterable[Known]) -> Report:
    """Return the report with the state of each existing finding. Existing findings that are not worse do not affect the
    exit code."""
    results = {entry.key: entry for entry in report.results}
    lines, worse, outages = [], {}, ReportOutages(report)
    for key, variants in group_by(baseline, lambda entry: entry.key).items():
        current = results.get(key)
        entry = _combine_entries(variants, current, report)
        state = _state(entry, current, report)
        state = "open" if state == "mended" and outages.may_hide(entry.control, entry.subject) else state
        if state == "worse" and current and (excess := _find_excess(entry, current)):
            worse[key] = _with_excess(entry, current, excess)
        lines.append(KnownLine(**{name: getattr(entry, name) for name in entry.__struct_fields__}, state=state))
    if not lines:
        return report
    report = replace(
        report,
        known=lines,
        summary={**report.summary, "known": sum(entry.state == "known" for entry in lines)},
        results=[worse.get(result.key, result) for result in report.results] if worse else report.results,
    )
    return replace(report, exit_code=verdict.decide_run(report))


def _find_excess(entry: Known, result: Result) -> Excess | None:
    return find_excess(accepted_by(entry), result.findings) if has_fields(result.findings) else None


def was_known(entry: Known, result: Result) -> bool:
    """Return whether an entry accepted a failed result in format 1, which compared messages if it had no bounds."""
    if has_bounds(entry) and has_fields(result.findings):
        return was_accepted(entry, result.findings)
    return not _has_worse_messages(entry, result)


def _has_worse_messages(entry: Known, result: Result) -> bool:
    previous = _as_result(entry)
    return compare_failures(previous, result, *changed_findings(previous, result)) == "worse"


def _with_excess(entry: Known, result: Result, excess: Excess) -> Result:
    """Return a result whose findings state what the baseline does not contain, unless they exceed a waiver."""
    text = excess.describe("Not in the baseline")
    if was_known(entry, result):
        text += f" {ADVICE}"
    findings = [
        replace(finding, unaccepted=finding.unaccepted or text) if index in excess.findings else finding
        for index, finding in enumerate(result.findings)
    ]
    return replace(result, findings=findings)


def _combine_entries(variants: list[Known], current: Result | None, report: Report) -> Known:
    """Return one entry for a result. Several can name it, such as those of pipelines that became one, or of variants.

    The variants of a chart repeat the findings of its templates. A repetition is removed, because it would count as a
    fixed finding that a new one can replace.
    """
    if len(variants) == 1:
        return variants[0]
    messages = Counter(message for entry in variants for message in entry.findings)
    if current is not None and report.containers.get(current.container) != "cluster":
        needed = Counter(finding.message for finding in current.findings)
        for entry in variants:
            needed |= Counter(entry.findings)
        messages &= needed
    combined = replace(variants[0], findings=list(messages.elements()))
    if all(entry.items or entry.amount is not UNSET for entry in variants):
        return replace(combined, **reduce(Extent.unite, map(accepted_by, variants)).as_fields())
    return replace(combined, items=UNSET, count=UNSET, amount=UNSET)  # the count of one variant does not describe all


def _state(entry: Known, current: Result | None, report: Report) -> State:
    """Return the state of an existing finding. `current` is the current result for its resource, None if there is
    none."""
    if current is None:
        evaluated = entry.control in report.controls and entry.aspect in report.controls[entry.control].assessed
        hidden = any(
            other.control == entry.control
            and other.status in {"unknown", "error"}
            and is_within(entry.subject, other.subject)
            for other in report.results
        )
        return "mended" if evaluated and not hidden else "open"
    if current.status != "fail":
        return "open" if current.status in {"unknown", "error"} else "mended"
    if _find_excess(entry, current):
        return "worse"
    is_compared = has_bounds(entry) and has_fields(current.findings)
    return "known" if is_compared or not _has_worse_messages(entry, current) else "worse"
