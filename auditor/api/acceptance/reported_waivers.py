"""Apply the waivers of `auditor.yaml` to a report whose evidence is not available."""

from collections.abc import Sequence
from datetime import date

import msgspec
from msgspec.structs import asdict, replace

from auditor.model.configuration import DeclaredWaiver, WaiverSpec
from auditor.model.facts.organization import CONFIRMATIONS
from auditor.model.record import group_by
from auditor.model.report import Report, Result, WaiverLine
from auditor.policy import waivers as rules


def apply_waivers(report: Report, waivers: Sequence[WaiverSpec], maximum_days: int) -> Report:
    """Return the report with these waivers instead of its own. Only `waivers` and `results` are updated."""
    today = date.fromisoformat(report.as_of[:10])
    earlier = {_identify(line): line for line in report.waivers}
    results_by_control = group_by(report.results, lambda result: result.control)
    lines = []
    for waiver in waivers:
        state = rules.find_fault(waiver, today, maximum_days) or rules.describe_validity(waiver, today)
        if line := earlier.get(_identify(waiver)):
            lines.append(replace(line, state=state) if line.is_valid else line)
        else:
            subjects = {result.subject for result in results_by_control.get(waiver.control, ())}
            matched = sorted(subject for subject in subjects if rules.matches(waiver, subject))
            lines.append(WaiverLine(**asdict(waiver), state=state, matched=matched))
    valid = {_identify(line): index for index, line in enumerate(lines) if line.is_valid}
    valid_by_control = group_by(valid.values(), lambda index: lines[index].control)

    def find_waiver(result: Result) -> int | None:
        # The audit has also followed former IDs, and compared authors. A report lacks the facts for this.
        if result.waiver is not None and (own := _identify(report.waivers[result.waiver])) in valid:
            return valid[own]
        indexes = valid_by_control.get(result.control, ())
        return next((index for index in indexes if _covers(lines[index], result)), None)

    def update(result: Result) -> Result:
        if result.status not in {"fail", "waived"}:
            return result
        index = find_waiver(result)
        return replace(result, status="fail" if index is None else "waived", waiver=index)

    return replace(report, waivers=lines, results=[update(result) for result in report.results])


def _covers(waiver: WaiverSpec, result: Result) -> bool:
    if result.subject.startswith(CONFIRMATIONS):  # an audit evaluates confirmations after it has applied the waivers
        return False
    is_named = bool(rules.matches(waiver, result.subject))
    return is_named and rules.find_uncovered(waiver, result.aspect, result.findings) is None


def _identify(waiver: WaiverSpec) -> bytes:
    """Return the keys of a waiver without its line, which changes with each edit of the file."""
    return msgspec.json.encode(
        DeclaredWaiver(**{name: getattr(waiver, name) for name in DeclaredWaiver.__struct_fields__})
    )
