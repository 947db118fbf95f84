"""Determine which resources a waiver covers, and whether it is valid. Only a valid waiver changes results.

`model/configuration.py` defines the keys of a waiver, and `policy/run_controls.py` selects the waivers of a control.
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date, timedelta
from fnmatch import fnmatchcase
from typing import Literal, NamedTuple

from msgspec.structs import replace

from auditor.analysis.extents import Excess, Measured, accepted_by, find_excess, has_bounds
from auditor.model.approvals import EXAMPLE_VALUES, PLACEHOLDERS, keep_letters, person
from auditor.model.configuration import ConfirmationSpec, WaiverSpec
from auditor.model.control import SCHEDULE_CONTROL, Aspect, Control
from auditor.model.facts.hosting import UNKNOWN_ACCOUNT
from auditor.policy.fold import SubjectResult
from auditor.policy.upgrade.extents import ADVICE, was_accepted


class ChangeAccounts(NamedTuple):
    """The accounts of a change that a waiver can name."""

    authors: Sequence[str]
    approvers: Sequence[str] | None = ()
    """Programs that approved the merged version before the merge. None if they are unknown."""


Fault = Literal["incomplete", "approved by its requester", "expired", "too long"]
SOUND = frozenset({"in force", "expires soon"})
SOON = timedelta(days=30)
Accounts = Mapping[str, ChangeAccounts]
"""Change -> its accounts."""
NO_ACCOUNTS: Accounts = {}


def matches(waiver: WaiverSpec, subject: str, accounts: Accounts = NO_ACCOUNTS) -> bool | None:
    """Return whether the waiver covers this resource.

    The resource must be the `subject` or match a pattern in `subjects`. If the waiver has `authors`, the resource must
    be a change, and all of its authors must be among them. Of its `approvers`, one must have approved the change.
    Returns None if only these accounts are unknown.
    """
    covers_subject = waiver.subject == subject if waiver.subject else matches_any(waiver.subjects or ["*"], subject)
    if not covers_subject or not names_accounts(waiver):
        return covers_subject
    if subject not in accounts:
        return False
    change = accounts[subject]
    found = {_matches_authors(waiver, change.authors), _matches_approvers(waiver, change.approvers)}
    return False if False in found else None if None in found else True


def names_accounts(waiver: WaiverSpec) -> bool:
    """Return whether a waiver depends on who wrote or approved a change."""
    return bool(waiver.authors or waiver.approvers)


def _matches_approvers(waiver: WaiverSpec, approvers: Sequence[str] | None) -> bool | None:
    if not waiver.approvers:
        return True
    globs = [glob.lower() for glob in waiver.approvers]
    return None if approvers is None else any(matches_any(globs, account.lower()) for account in approvers)


def _matches_authors(waiver: WaiverSpec, authors: Sequence[str]) -> bool | None:
    if not waiver.authors:
        return True
    globs = [glob.lower() for glob in waiver.authors]
    if not all(matches_any(globs, account.lower()) for account in authors if account != UNKNOWN_ACCOUNT):
        return False
    return None if UNKNOWN_ACCOUNT in authors or not authors else True


def matches_any(globs: Iterable[str], text: str) -> bool:
    """Return whether a text matches one of the patterns. `*` and `?` are wildcards, brackets are ordinary
    characters."""
    return any(fnmatchcase(text, glob.replace("[", "[[]")) for glob in globs)


def matching_subjects(waiver: WaiverSpec, rows: Iterable[SubjectResult], accounts: Accounts = NO_ACCOUNTS) -> list[str]:
    """Return the sorted IDs of the resources that the waiver covers."""
    return sorted({row.subject for row in rows if row.subject != "*" and matches(waiver, row.subject, accounts)})


def find_fault(entry: WaiverSpec | ConfirmationSpec, as_of: date, maximum_days: int) -> Fault | None:
    """Return why a waiver or a confirmation is invalid, whatever it covers. None if its names, reason and date are
    valid."""
    requester, approver = person(entry.requested_by), person(entry.approved_by)
    if not entry.expires or {keep_letters(entry.reason), requester[0], approver[0]} & PLACEHOLDERS:
        return "incomplete"
    values = {entry.reason.strip(), entry.requested_by.strip(), entry.approved_by.strip()}
    if values & EXAMPLE_VALUES:
        return "incomplete"
    if requester[0] == approver[0] and (requester[1] == approver[1] or "" in {requester[1], approver[1]}):
        return "approved by its requester"
    expires = date.fromisoformat(entry.expires)
    if expires < as_of:
        return "expired"
    if expires > as_of + timedelta(days=maximum_days):
        return "too long"
    return None


def describe_validity(entry: WaiverSpec | ConfirmationSpec, as_of: date) -> Literal["expires soon", "in force"]:
    """Return the state of a valid waiver or confirmation."""
    return "expires soon" if date.fromisoformat(entry.expires) <= as_of + SOON else "in force"


def state(
    waiver: WaiverSpec,
    rows: list[SubjectResult] | None,
    as_of: date,
    maximum_days: int,
    accounts: Accounts = NO_ACCOUNTS,
) -> str:
    """Return the state of a waiver, as in the fact `waiver`. `rows` are the results of its control, None if it was not
    evaluated."""
    if fault := find_fault(waiver, as_of, maximum_days):
        return fault
    if not matching_subjects(waiver, rows or [], accounts):
        unsettled = rows is None or any(
            row.status in {"unknown", "error"} or matches(waiver, row.subject, accounts) is None for row in rows
        )
        if unsettled:
            return "not judged"
        if not names_accounts(waiver) or waiver.subject:  # a bot can have no changes in this period
            return "matches nothing"
    return describe_validity(waiver, as_of)


def name(waiver: WaiverSpec) -> str:
    """Return the last part of the waiver's ID, in the form CONTROL:SUBJECT."""
    by = f" by {' '.join(waiver.authors)}" if waiver.authors else ""
    by += f" approved by {' '.join(waiver.approvers)}" if waiver.approvers else ""
    return f"{waiver.control}:{waiver.subject or ' '.join(waiver.subjects or ['*'])}{by}"


def evaluates_changes(control: Control) -> bool:
    """Return whether the control evaluates changes, so that a waiver can depend on their authors."""
    return any(kind.partition(".")[0] == "change" for kind in control.subjects)


def apply_waivers(
    rows: list[SubjectResult], aspect: Aspect, waivers: Mapping[int, WaiverSpec], accounts: Accounts = NO_ACCOUNTS
) -> list[tuple[SubjectResult, int | None]]:
    """Return each result with the index of the valid waiver that covers it. The index is None if the result did not
    fail or no waiver covers it. The failures of a result that exceeds its waivers state what is new."""
    return [_apply(row, aspect, waivers, accounts) if row.status == "fail" else (row, None) for row in rows]


def _apply(
    row: SubjectResult, aspect: Aspect, waivers: Mapping[int, WaiverSpec], accounts: Accounts
) -> tuple[SubjectResult, int | None]:
    excess: Excess | None = None
    can_upgrade = False
    for number, waiver in waivers.items():
        if matches(waiver, row.subject, accounts):
            excess = find_uncovered(waiver, aspect, row.failures)
            if excess is None:
                return row, number
            can_upgrade |= was_accepted(waiver, row.failures)
    if excess is None:
        return row, None
    text = excess.describe("Not covered by the waiver")
    if can_upgrade:
        text += f" {ADVICE}"
    failures = (replace(each, unaccepted=text) if n in excess.findings else each for n, each in enumerate(row.failures))
    return replace(row, failures=tuple(failures)), None


def find_uncovered(waiver: WaiverSpec, aspect: Aspect, findings: Sequence[Measured]) -> Excess | None:
    """Return what the findings of a resource have beyond a waiver, None if it accepts all of them."""
    return None if lists_events(waiver, aspect) else find_excess(accepted_by(waiver), findings)


def lists_events(waiver: WaiverSpec, aspect: Aspect) -> bool:
    """Return whether a waiver needs no bounds, because it names past events exactly, or by their accounts."""
    has_pattern = any("*" in subject or "?" in subject for subject in waiver.subjects)
    names_events = is_past_event(waiver.control, aspect) and not has_pattern
    return not has_bounds(waiver) and (names_accounts(waiver) or names_events)


def is_past_event(control: str, aspect: Aspect) -> bool:
    """Return whether the findings of a resource cannot grow. The schedule is one resource for all runs."""
    return aspect == "operation" and control != SCHEDULE_CONTROL
