"""Count the people that a change to production needs. `permissions.py` describes the input."""

from __future__ import annotations

from msgspec import Struct

from auditor.analysis.people.permissions import Permissions, Unread
from auditor.model.facts.services import ProductionPath, ProvenFix


class Count(Struct, frozen=True, kw_only=True):
    """The result for one service. The fields are those of the fact `service`."""

    least: int
    most: int
    paths: list[ProductionPath]
    fixes: list[ProvenFix]
    unread: Unread
    """Gaps that cause the difference between `least` and `most`. Empty if there is none."""


def count_people(permissions: Permissions) -> Count:
    """Return the smallest number of people that can change the service, with all paths."""
    raise NotImplementedError
