"""Restate stored waivers and baseline entries with the IDs and fields that an audit compares.

Only `auditor upgrade` and the verification of runs in format 1 use this module. An audit itself applies a `count` to
named findings (`analysis/counted_findings.py`), and follows renames (`policy/former_subjects.py`).
"""

import re

from msgspec.structs import replace

from auditor.analysis.readiness.identities import find_former_ids
from auditor.model.configuration import Known
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.policy.former_subjects import with_ids

_PEOPLE = re.compile(r"\d{1,3}(?= (?:person|people) )")


def map_changed_ids(evidence: Evidence, report: Report) -> dict[str, str]:
    """Return the ID that a stored entry can have -> the ID of this resource in the report of the evidence."""
    ids = find_former_ids(report.readiness, {result.subject for result in report.results})
    for identity, change in evidence.schema_change.items():
        former = identity.removesuffix(change.object) + change.former_object
        if change.former_object and former not in evidence.schema_change:
            ids.setdefault(former, identity)
    return ids


def restate_entries(evidence: Evidence, report: Report) -> Evidence:
    """Return the evidence with restated waivers and baseline entries, in the same order. `report`: its evaluation."""
    ids = map_changed_ids(evidence, report)
    waivers = [with_ids(waiver, ids) for waiver in evidence.configuration.waivers]
    known = [_with_people(replace(entry, subject=ids.get(entry.subject, entry.subject))) for entry in evidence.known]
    return replace(evidence, configuration=replace(evidence.configuration, waivers=waivers), known=known)


def _with_people(entry: Known) -> Known:
    """Return an entry with `people`, if only its message contains this number."""
    if entry.control != PEOPLE_CONTROL or entry.people or not entry.findings:
        return entry
    match = _PEOPLE.match(entry.findings[0])
    return replace(entry, people=int(match[0])) if match else entry
