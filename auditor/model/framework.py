"""Compliance frameworks, and the clauses that controls are related to.

The mapping is information only and never changes a result. It states which evidence is relevant to a clause. Whether a
clause is met is decided by the assessor, so there is no relationship `satisfies`.
"""

from typing import Literal

from auditor.model.record import Record

Relationship = Literal["supports", "partially_supports", "evidence_for"]


class Clause(Record, frozen=True, kw_only=True):
    """A clause of a framework."""

    text: str
    """Content of the clause, in our own words."""
    families: dict[str, Relationship]
    """Control family -> relationship between the clause and those controls of the family that name it. Other controls
    of the family are not related to the clause."""


class Framework(Record, frozen=True, kw_only=True):
    """One edition of a framework."""

    title: str
    """Full name."""
    short: str
    """Short name for columns and labels."""
    edition: str
    """Edition or version."""
    url: str
    """URL of the publisher."""
    clauses: dict[str, Clause]
    """Clauses, by the ID that the publisher uses."""
