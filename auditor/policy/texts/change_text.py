"""Describe a change: its pull request, and who wrote, approved and merged it."""

from auditor.model.facts.hosting import Approval, Change
from auditor.model.titles import is_outline

BOT = "[bot]"


def describe_change(change: Change) -> str:
    """Return `#12 Refunds, by dana, approved by ben, merged by lee on 2026-11-12`."""
    parts, authors, approvals = [title(change)], writers(change), approvers(change)
    parts += [f"by {' and '.join(authors)}"] if authors and (change.number or authors != [change.merged_by]) else []
    if change.number and approvals is not None:
        proof = f" according to run {change.approvals_from_run}" if change.approvals_from_run else ""
        parts.append(f"approved by {' and '.join(approvals)}{proof}" if approvals else "not approved")
    action = "merged" if change.entered == "pull request" else "pushed"
    parts.append(f"{action} by {pusher(change)} on {change.when[:10]}")
    return ", ".join(parts)


def title(change: Change) -> str:
    """Return `#12 Refunds`, or `#12` if the evidence has only the outline of the title."""
    identifier = f"#{change.number}" if change.number else change.commit[:12]
    if is_outline(change.title):
        return identifier
    return f"{identifier} {(change.title or '').removesuffix(f' (#{change.number})')}".rstrip()


def writers(change: Change) -> list[str]:
    """Return the authors, without the second account name of a bot."""
    people = change.people or []
    return [name for name in people if f"{name}{BOT}" not in people]


def approvers(change: Change) -> list[str] | None:
    """Return who approved it, with the reason if an approval does not count; None if not all reviews were read."""
    return (
        None
        if change.approvals is None
        else [_approval(approval, change.people or []) for approval in change.approvals]
    )


def pusher(change: Change) -> str:
    """Return who pushed it. For a push with a deploy key, GitHub names the person who added the key."""
    account = change.merged_by or "an unknown account"
    if change.keys is None:
        return f"{account} or a deploy key that {account} added"
    return f"{account} or the deploy key {' or '.join(change.keys)} that {account} added" if change.keys else account


def _approval(approval: Approval, people: list[str]) -> str:
    dependent = (
        "also an author" if approval.cause or approval.by.lower() in people else "also an author, or not a person"
    )
    marks = [
        mark
        for mark, applies in (
            ("not a person" if approval.by.endswith(BOT) else dependent, not approval.independent),
            ("before the last change", not approval.current),
            ("no longer in the organization", approval.left),
        )
        if applies
    ]
    return f"{approval.by} ({', '.join(marks)})" if marks else approval.by
