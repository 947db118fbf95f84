"""Texts and groups for the causes of a comparison. All formats and notifications share them."""

from msgspec import Struct
from msgspec.structs import replace

from auditor.model.cause import RULE_KINDS, Cause, CauseKind, UpgradeRole
from auditor.model.comparison import Comparison, Difference
from auditor.reports.common.words import one_line

SHORT_HASH = 7
OTHER_VERSION = "Other version (rules may be weaker)"
POSSIBLY_UPGRADE = "the cause may also be the other version of `auditor`"


class Explained(Struct, frozen=True):
    """A cause with the differences that it explains."""

    cause: Cause
    differences: list[Difference]

    @property
    def is_upgrade(self) -> bool:
        """Return whether only another version of `auditor` explains the differences."""
        return self.cause.upgrade == "only"

    @property
    def is_summarized(self) -> bool:
        """Return whether the number of differences is enough, because one change of `auditor.yaml` restores them."""
        return bool(self.cause.fix) or (self.cause.kind == "selection" and len(self.differences) > 1)


def describe(cause: Cause) -> str:
    """Return "`gate_quorum.minimum` changed from 3 to 1 in commit 3f2a9c1, by ana (auditor.yaml:12)"."""
    place = location(cause)
    doubt = describe_doubt(cause.kind, cause.upgrade)
    return one_line(cause.text) + describe_commit(cause) + (f" ({place})" if place else "") + doubt


def describe_doubt(kind: CauseKind | None, upgrade: UpgradeRole) -> str:
    """Return the addition to a cause that another version of `auditor` may replace, else ""."""
    if upgrade != "possibly":
        return ""
    return "; it may be the other version of `auditor`" if kind == "unknown" else f"; {POSSIBLY_UPGRADE}"


def describe_commit(cause: Cause) -> str:
    """Return ` in commit 3f2a9c1, by ana`, or "" if the commit is unknown."""
    if cause.commit is None:
        return ""
    author = f", by {one_line(cause.commit.author)}" if cause.commit.author else ""
    return f" in commit {one_line(cause.commit.id[:SHORT_HASH])}{author}"


def location(cause: Cause) -> str:
    """Return `file:line`, or "" if the cause is not in a file."""
    return one_line(f"{cause.file}:{cause.line}" if cause.file and cause.line else cause.file)


def url(cause: Cause) -> str:
    """Return the URL of the commit, else that of the line, setting or event. Empty if there is none."""
    return (cause.commit.link if cause.commit else "") or cause.link


def changes_rules(cause: Cause) -> bool:
    """Return whether the cause changes the audit, and not the audited systems."""
    return cause.kind in RULE_KINDS or cause.kind == "build"


def label(cause: Cause) -> str:
    """Return the words that introduce a cause."""
    if cause.upgrade == "only" and cause.weakens:
        return OTHER_VERSION
    if cause.weakens:
        return "Rules may be weaker" if cause.kind in {"policy", "build"} else "Weaker rules"
    if cause.kind == "build":
        return "New build"
    return "Changed rules" if changes_rules(cause) else "Cause"


def split(comparison: Comparison) -> tuple[list[Explained], Comparison]:
    """Return the causes to show with their differences, and the comparison with all other differences.

    In a proposed change, each finding shows its own changed line, so only moved sources are grouped.
    """
    others = {difference.key: difference for difference in comparison.differences}
    entries = [
        Explained(cause, [others.pop(key) for key in cause.results if key in others])
        for cause in comparison.causes
        if cause.fix or not comparison.of_change
    ]
    return entries, replace(comparison, differences=list(others.values()))
