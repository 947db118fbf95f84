"""Restate stored waivers and baseline entries with the IDs and fields that an audit compares.

Only the commands that upgrade them, and the verification of runs in format 1, use this module. An audit itself follows
renames (`policy/former_subjects.py`).
"""

import re

from msgspec.structs import replace

from auditor.analysis.readiness.identities import find_moved_ids
from auditor.model.configuration import Known
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import Evidence
from auditor.model.ids import resource_id
from auditor.model.record import group_by
from auditor.model.report import KnownLine, Report, Result
from auditor.policy.baseline import was_known
from auditor.policy.former_subjects import with_ids
from auditor.policy.library import Library, aliases
from auditor.policy.upgrade.extents import was_accepted

_PEOPLE = re.compile(r"\d{1,3}(?= (?:person|people) )")


def map_changed_ids(evidence: Evidence, report: Report) -> dict[str, list[str]]:
    """Return the ID that a stored entry can have -> the IDs of this resource in the report of the evidence. A row of the
    table of services can split into several."""
    ids = find_moved_ids(report)
    for identity, change in evidence.schema_change.items():
        former = identity.removesuffix(change.object) + change.former_object
        if change.former_object and former not in evidence.schema_change:
            ids.setdefault(former, [identity])
    return ids


def restate_entries(evidence: Evidence, report: Report) -> Evidence:
    """Return the evidence with restated waivers and baseline entries, in the same order. The further entries for a
    service that splits come last. `report`: its evaluation."""
    ids = map_changed_ids(evidence, report)
    waivers = [with_ids(waiver, ids) for waiver in evidence.configuration.waivers]
    moved = [
        [replace(entry, subject=each) for each in ids.get(entry.subject, [entry.subject])] for entry in evidence.known
    ]
    known = [_with_people(first) for first, *_ in moved] + [each for _, *others in moved for each in others]
    return replace(evidence, configuration=replace(evidence.configuration, waivers=waivers), known=known)


def accept_as_earlier(report: Report, library: Library) -> Report:
    """Return the report in which entries also accept what they accepted in format 1 without listing it. Only the
    statuses of results and the states of the baseline change, and no totals."""
    current_ids = aliases(library.controls)
    valid = ((index, line) for index, line in enumerate(report.waivers) if line.is_valid)
    by_control = group_by(valid, lambda pair: current_ids.get(pair[1].control, pair[1].control))

    def waive(result: Result) -> Result:
        for index, line in by_control.get(result.control, ()) if result.status == "fail" else ():
            if resource_id(result.subject) in line.matched and was_accepted(line, result.findings):
                return replace(result, status="waived", waiver=index)
        return result

    def tolerate(line: KnownLine) -> KnownLine:
        if line.state != "worse":
            return line
        if results[line.key].status == "waived":
            return replace(line, state="mended")
        return replace(line, state="known") if was_known(line, results[line.key]) else line

    results = {result.key: waive(result) for result in report.results}
    return replace(report, results=list(results.values()), known=list(map(tolerate, report.known)))


def _with_people(entry: Known) -> Known:
    """Return an entry with `people`, if only its message contains this number."""
    if entry.control != PEOPLE_CONTROL or entry.people or not entry.findings:
        return entry
    match = _PEOPLE.match(entry.findings[0])
    return replace(entry, people=int(match[0])) if match else entry
