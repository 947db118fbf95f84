"""Waivers for single changes, such as a hotfix. They stay in `auditor.yaml` for the register of changes."""

import re
from collections.abc import Container, Iterable

from auditor.model.configuration import REGISTER, WaiverSpec
from auditor.model.control import BYPASS_CONTROL
from auditor.model.report import Report, Result

FOR_THE_REGISTER = "for the register"
"""State of a waiver whose changes have no result in this run."""
_REVIEWS = ("duties.changes_reviewed", "duties.no_direct_pushes")
CHANGE_CONTROLS = frozenset({BYPASS_CONTROL, *_REVIEWS})
_CHANGE = re.compile(r"([^@*?]+)@[^*?]+/[0-9a-f]{12}")
"""The ID of a change, with its repository."""


def is_for_register(waiver: WaiverSpec, control: str, evaluated: Iterable[str], repositories: Container[str]) -> bool:
    """Return whether a waiver names only single changes for which its control has no result. They can be older than
    the audit period, or hidden from the token. `control`: the current ID of the control, and `evaluated` its
    resources."""
    if control == REGISTER:
        return True
    subjects = {waiver.subject} if waiver.subject else set(waiver.subjects)
    return (
        control in CHANGE_CONTROLS
        and bool(subjects)
        and all((change := _CHANGE.fullmatch(subject)) and change[1] in repositories for subject in subjects)
        and subjects.isdisjoint(evaluated)
    )


def list_companions(report: Report, results: Iterable[Result]) -> list[tuple[str, str]]:
    """Return the other controls that can fail for the changes among these findings, each with its change. Only some
    tokens can read bypasses, and the register needs their waiver for skipped checks."""
    own = [(each.control, each.subject) for each in results if each.control in CHANGE_CONTROLS]
    statuses = {(each.control, each.subject): each.status for each in report.results if each.control in CHANGE_CONTROLS}
    kept = (each for each in report.waivers if each.state == FOR_THE_REGISTER and each.expires >= report.as_of[:10])
    waived = {(each.control, each.subject) for each in kept}
    waived.update(key for key, status in statuses.items() if status in {"pass", "waived"})
    companions = []
    for change in dict.fromkeys(subject for _, subject in own if _CHANGE.fullmatch(subject)):
        reviews = [control for control in _REVIEWS if (control, change) in statuses] or _REVIEWS
        companions += [(control, change) for control in (*reviews, BYPASS_CONTROL)]
    waived.update(own)
    return [key for key in companions if key not in waived]
