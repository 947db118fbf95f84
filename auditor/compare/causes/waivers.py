"""Changes of waivers."""

from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from msgspec.structs import replace

from auditor.analysis.extents import accepted_by, exceeds
from auditor.analysis.readiness.identities import find_former_ids
from auditor.compare.causes.checkouts import Checkouts
from auditor.compare.causes.context import Audits, RuleChange, format_names
from auditor.compare.facts import rename_id
from auditor.config.shared_entries import expand_values
from auditor.model.approvals import PEOPLE_FAULTS
from auditor.model.cause import Cause
from auditor.model.record import group_by
from auditor.model.report import Report, WaiverLine
from auditor.policy import waivers
from auditor.policy.former_subjects import with_ids

MOST_WITH_COMMIT = 50
"""Maximum number of changed waivers whose commit is searched. Each search reads all waivers."""
_INVALID = frozenset({"expired", "approved by its requester", "incomplete", "too long", *PEOPLE_FAULTS})
"""States in which a waiver accepts nothing."""
_DETAILS = ("reason", "requested_by", "approved_by", "items", "count", "amount")


def waiver_changes(audits: Audits) -> Iterator[RuleChange]:
    """Yield a change for each added, removed or edited waiver."""
    changed = ((old, new, *_describe(audits, old, new)) for old, new in _pairs(audits))
    for number, (old, new, verb, weakens) in enumerate(change for change in changed if change[2]):
        versions = [version for version in (old, new) if version is not None]
        text, controls = f"{describe_waiver(versions[-1])} {verb}", [versions[-1].control]
        line = new.at.line if new is not None and new.at is not None else 0
        if number < MOST_WITH_COMMIT:
            cause = audits.setting_cause(
                "waiver", text, ["waivers"], weakens=weakens, controls=controls, line=line, select=_entries_of(versions)
            )
        else:
            file = audits.configuration_file
            cause = Cause(kind="waiver", text=text, weakens=weakens, controls=controls, file=file, line=line)
        cause = replace(cause, edit="removal") if new is None else cause
        yield RuleChange(cause, waivers=[waivers.name(version) for version in versions])


class EditedWaiver(NamedTuple):
    """A waiver that was added or edited."""

    waiver: WaiverLine
    is_added: bool
    verb: str
    accepts_more: bool


def list_edited_waivers(old: Report, new: Report) -> Iterator[EditedWaiver]:
    """Yield the waivers that only the newer rules contain in this form."""
    audits = Audits(old, new, {}, None, None, Checkouts(None, old, new, current=False))
    for before, after in _pairs(audits):
        verb, accepts = _describe(audits, before, after)
        if after is not None and verb:
            yield EditedWaiver(after, before is None, verb, accepts)


def describe_waiver(waiver: WaiverLine) -> str:
    """Return "The waiver of `duties.gate_quorum` for `my-org/shop#prod`"."""
    authors = f" by {format_names(waiver.authors)}" if waiver.authors else ""
    approvers = f" with an approval by {format_names(waiver.approvers)}" if waiver.approvers else ""
    return f"The waiver of `{waiver.control}` for {format_names(_subjects(waiver))}{authors}{approvers}"


def _subjects(waiver: WaiverLine) -> list[str]:
    return [waiver.subject] if waiver.subject else waiver.subjects or ["*"]


def _list_current_subjects(audits: Audits, waiver: WaiverLine) -> list[str]:
    """Return the resources of a waiver with the IDs that they have in the newer report."""
    marks = find_former_ids(audits.old.readiness, waiver.matched)
    return [rename_id(subject, audits.renamed) for subject in _subjects(with_ids(waiver, marks))]


def _entries_of(versions: list[WaiverLine]) -> Callable[[Any], object]:
    """Return a function that selects these waivers from the value of `waivers`."""
    wanted = [(version.control, version.subject, version.subjects, version.authors) for version in versions]
    return lambda entries: [
        entry
        for entry in expand_values("waivers", entries)
        if (entry.get("control"), entry.get("subject", ""), entry.get("subjects", []), entry.get("authors", []))
        in wanted
        and entry.get("approvers", []) in [version.approvers or [] for version in versions]
    ]


def _pairs(audits: Audits) -> Iterator[tuple[WaiverLine | None, WaiverLine | None]]:
    """Yield the older and the newer version of each waiver. They have the same resources, or else the same reason."""
    covered = (result for result in audits.old.results if result.waiver is not None)
    controls = {audits.old.waivers[result.waiver or 0].control: result.control for result in covered}  # for aliases
    keys: list[Callable[[WaiverLine], object]] = [
        lambda waiver: (waivers.name(waiver), waiver.expires, waiver.reason),
        waivers.name,
        lambda waiver: (controls.get(waiver.control, waiver.control), *_list_current_subjects(audits, waiver)),
        lambda waiver: (waiver.control, waiver.reason),
    ]
    old, new = audits.old.waivers, audits.new.waivers
    for key in keys:
        earlier = group_by(old, key)
        unmatched = []
        for waiver in new:
            if same := earlier.get(key(waiver)):
                yield same.pop(0), waiver
            else:
                unmatched.append(waiver)
        old, new = [waiver for same in earlier.values() for waiver in same], unmatched
    yield from ((None, waiver) for waiver in new)
    yield from ((waiver, None) for waiver in old)


def _describe(audits: Audits, old: WaiverLine | None, new: WaiverLine | None) -> tuple[str, bool]:
    """Return what happened to a waiver, "" if nothing did, and whether it accepts more."""
    if new is None:
        return "was removed", False
    is_valid = new.state not in _INVALID
    if old is None:
        return (
            f"with the expiry date {new.expires} was added" if is_valid else f"was added, but is invalid ({new.state})"
        ), is_valid
    verbs = []
    if _is_wider(audits, old, new):
        verbs.append(f"was widened from {format_names([*_subjects(old), *old.authors, *(old.approvers or ())])}")
    elif exceeds(accepted_by(new), accepted_by(old)):
        verbs.append("was widened to accept more")
    if new.expires > old.expires:
        verbs.append(f"was extended from {old.expires or 'no date'} to {new.expires}")
    if verbs:
        return " and ".join(verbs), is_valid
    is_edited = (waivers.name(old), old.expires) != (waivers.name(new), new.expires) or any(
        getattr(old, field) != getattr(new, field) for field in _DETAILS
    )
    if is_edited and is_valid and old.state in _INVALID:
        return "was edited, and is now valid", True
    return "was edited" if is_edited else "", False


def _is_wider(audits: Audits, old: WaiverLine, new: WaiverLine) -> bool:
    """Return whether the newer waiver may cover a resource or an account that the older one did not."""
    earlier = [*_subjects(old), *_list_current_subjects(audits, old)]
    for subject in _subjects(new):
        is_glob = not new.subject and bool(set(subject) & {"*", "?"})
        if old.subject:
            covered = subject in earlier and not is_glob
        else:  # `?` matches the character `*`, but not everything that it stands for
            globs = [glob for glob in earlier if not is_glob or "?" not in glob]
            covered = subject in earlier or waivers.matches_any(globs, subject)
        if not covered:
            return True
    limits = (old.authors, new.authors), (old.approvers or [], new.approvers or [])
    return any(before and not (after and set(after) <= set(before)) for before, after in limits)
