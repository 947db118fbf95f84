"""Texts about the changes with a bypass and the emergency changes, and about their later review."""

from collections import Counter

from auditor.model.register import LaterReview, MarkedChange, Register
from auditor.reports.common.words import sentences
from auditor.words import plural

TITLE = "Bypasses and emergency changes"
REVIEW_NAMES: dict[LaterReview, str] = {
    "none": "no later review",
    "unknown": "later review unknown",
    "waiver": "covered by a waiver",
    "commented": "reviewed afterwards with a comment",
    "approved": "approved afterwards",
    "approved before": "approved before the merge",
}


def by_row(register: Register) -> dict[str, MarkedChange]:
    """Return the marks by the ID of their change."""
    return {mark.row: mark for mark in register.marked or ()}


def label(mark: MarkedChange) -> str:
    """Return `bypass`, `emergency change`, or both."""
    return ", ".join(name for name, text in (("bypass", mark.bypass), ("emergency change", mark.emergency)) if text)


def describe(mark: MarkedChange) -> str:
    """Return why a change is marked, and its later review."""
    return sentences([mark.bypass, mark.emergency, mark.review_detail])


def summarize(register: Register) -> str:
    """Return the number of marked changes, and of each type of review."""
    if register.marked is None:
        return "Not recorded."
    bypasses = plural(sum(bool(mark.bypass) for mark in register.marked), "change")
    emergencies = plural(sum(bool(mark.emergency) for mark in register.marked), "emergency change")
    counts = Counter(mark.review for mark in register.marked)
    reviews = ", ".join(f"{name}: {counts[review]:,}" for review, name in REVIEW_NAMES.items() if counts[review])
    complete = {source.repository for source in register.sources if source.topic == "bypasses" and not source.missing}
    is_partial = not complete or any(branch.repository not in complete for branch in register.completeness)
    untitled = sum(row.title is None for row in register.rows)
    return sentences(
        [
            f"{bypasses} with a bypass and {emergencies} found" + (f" ({reviews})" if reviews else ""),
            "There can be more bypasses, because GitHub's records do not cover the whole period" if is_partial else "",
            f"The title of {plural(untitled, 'change')} is unknown" if untitled else "",
        ]
    )


def describe_method(register: Register) -> str:
    """Return what counts as a bypass, as an emergency change and as a later review."""
    pattern = register.emergency_pattern
    name = f"matches `{pattern}`" if pattern else "has a prefix such as `hotfix` or `emergency:` (`changes.emergency`)"
    return (
        "A bypass is marked if GitHub recorded it, if the known rules of that time did not allow the change or were "
        f"switched off, or if a deployment skipped its approval gate. The title or branch name of an emergency change {name}. "
        "A later review is a review of the pull request by another person, also if GitHub recorded it as a comment. "
        "Reviews more than 14 days after the merge can be missing, and reviews in other systems are not read."
    )
