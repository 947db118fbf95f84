"""What the entries and results that were written for format 1 stood for, where they do not name their findings.

An audit accepts only what an entry lists. These rules find the entries that `auditor upgrade` can complete, and compare
a result with that of a release which gave it fewer fields.
"""

import math
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from msgspec import UnsetType

from auditor.analysis.extents import Excess, Extent, Measured, accepted_by, find_excess, has_bounds, is_listed, measure
from auditor.model.configuration import DeclaredWaiver, KnownFailure
from auditor.model.facts.services import OUTSIDER
from auditor.policy.items.repeated import is_countable

ADVICE = "To list today's findings in this entry, run `auditor upgrade`."
_WITH_PARTS = frozenset({"rollouts.deployments_forbidden", "signatures.no_exceptions"})
"""Controls whose entries were written without the last part of each item."""


class _Unnamed(NamedTuple):
    amount: float | UnsetType
    items: Sequence[str] = ()


def was_accepted(entry: DeclaredWaiver | KnownFailure, findings: Sequence[Measured]) -> bool:
    """Return whether an entry accepted these findings. Without bounds, it accepted all except paths for outsiders."""
    if not has_bounds(entry):
        return not any(item.startswith(OUTSIDER) for item in measure(findings).items)
    return find_earlier_excess(entry.control, accepted_by(entry), findings) is None


def find_earlier_excess(control: str, earlier: Extent, findings: Sequence[Measured]) -> Excess | None:
    """Return what findings have beyond an extent whose count can stand for items. None if they are not worse."""
    counted = [
        _Unnamed(each.amount) if select_counted(control, earlier, each.items or ()) else each for each in findings
    ]
    return find_excess(restate(earlier), counted)


def restate(earlier: Extent) -> Extent:
    """Return an extent with no limit for a missing amount, and with today's spelling of `NAMESPACE|PATTERN`."""
    places = (item.partition("|") for item in earlier.items if "|" in item)
    items = earlier.items | {f"{pattern} in namespace {namespace}" for namespace, _, pattern in places}
    return Extent(items, earlier.others, math.inf if earlier.amount is None else earlier.amount)


def select_counted(control: str, earlier: Extent, items: Iterable[str]) -> set[str]:
    """Return the items for which an extent has only its count."""
    countable = (item for item in items if is_countable(control, item)) if earlier.others else ()
    return {item for item in countable if not is_listed(item, earlier.items)}


def needs_bounds(entry: DeclaredWaiver | KnownFailure, findings: Sequence[Measured]) -> bool:
    """Return whether an entry does not name the findings that it accepted."""
    accepted = accepted_by(entry)
    if not has_bounds(entry) or find_excess(accepted, findings):
        return True
    items = measure(findings).items if entry.control in _WITH_PARTS else frozenset()
    return any(is_listed(item, accepted.items - items) for item in items)
