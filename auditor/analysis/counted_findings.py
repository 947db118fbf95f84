"""Decide what a waiver or baseline entry accepts if it does not name the objects of its findings.

Such an entry has a `count`, or an item without its parts. It also accepts other objects, until it is narrowed.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from msgspec import UnsetType

from auditor.analysis.extents import Extent, Measured, accepted_by, has_fields, is_listed, measure
from auditor.model.configuration import KnownFailure
from auditor.model.control import PEOPLE_CONTROL, is_built_in
from auditor.model.report import Result

_NEVER_COUNTED = frozenset(
    {
        PEOPLE_CONTROL,
        "audit.cluster_matches_files",
        "branches.no_bypass",
        "branches.tags_restricted",
        "credentials.no_direct_access",
        "credentials.workload_identity",
        "digests.plugins_pinned",
        "duties.environments_guarded",
        "signatures.no_exceptions",
    }
)
"""Controls whose items only `items` can accept, because each of them is a different risk."""
_PARTLY_COUNTED = {
    "attestations.running_images_attested": "invalid-attestation: ",
    "rollouts.deployments_forbidden": "weak-policy: ",
}
"""Control -> start of its only items that a `count` accepts."""
_WITH_PARTS = frozenset({"rollouts.deployments_forbidden", "signatures.no_exceptions"})
"""Controls for which an entry counts as unbounded if it does not name each item in full."""


class _Unnamed(NamedTuple):
    amount: float | UnsetType
    items: Sequence[str] = ()


def is_countable(control: str, item: str) -> bool:
    """Return whether a `count` accepts a finding with this item. It never does for a custom control."""
    return is_built_in(control) and control not in _NEVER_COUNTED and item.startswith(_PARTLY_COUNTED.get(control, ""))


def hide_counted_items(control: str, accepted: Extent, findings: Sequence[Measured]) -> list[Measured]:
    """Return the findings without the items for which an extent has only a count."""
    return [_Unnamed(each.amount) if _is_counted(control, accepted, each) else each for each in findings]


def _is_counted(control: str, accepted: Extent, finding: Measured) -> bool:
    return bool(select_counted(control, accepted, finding.items or ()))


def select_counted(control: str, accepted: Extent, items: Iterable[str]) -> set[str]:
    """Return the items that only the count of an extent can accept."""
    countable = (item for item in items if is_countable(control, item)) if accepted.others else ()
    return {item for item in countable if not is_listed(item, accepted.items)}


def can_be_narrowed(control: str, accepted: Extent | None, findings: Sequence[Measured]) -> bool:
    """Return whether an entry would also accept other objects than those of its findings. `accepted` is None if the
    entry is unbounded."""
    if accepted is None or any(_is_counted(control, accepted, each) for each in findings):
        return True
    items = measure(findings).items if control in _WITH_PARTS else frozenset()
    return any(is_listed(item, accepted.items - items) for item in items)


def can_be_bounded(entry: KnownFailure, result: Result) -> bool:
    """Return whether a baseline entry can be narrowed to the fields of a result, because it contains its messages."""
    is_unchanged = not Counter(finding.message for finding in result.findings) - Counter(entry.findings)
    is_wider = can_be_narrowed(entry.control, accepted_by(entry), result.findings)
    return is_unchanged and is_wider and has_fields(result.findings)
