"""The numbers of services that all formats print. They count the rows of the table of services.

The number of people is computed for each repository. A repository can have several services, or none.
"""

from collections.abc import Iterable
from typing import NamedTuple

from auditor.analysis.readiness import readiness_of
from auditor.model.readiness import Readiness, ReadinessRow
from auditor.model.report import Report
from auditor.words import join_words, plural


class Share(NamedTuple):
    """The part of an audit that a statement about some numbers of people applies to."""

    services: frozenset[str]
    repositories: frozenset[str]
    """Those that change production, but are no service."""
    total: int
    """Number of all services."""

    def without(self, other: Share) -> Share:
        """Return the part that `other` does not contain."""
        return Share(self.services - other.services, self.repositories - other.repositories, self.total)

    def describe(self) -> str:
        """Return `3 of 4 services`, or `3 of 4 services and 2 other repositories`."""
        texts = []
        if self.services and self.total > 1:
            texts.append(f"{len(self.services):,} of {self.total:,} services")
        elif self.services:
            texts.append("1 service")
        if self.repositories and self.services:
            texts.append(plural(len(self.repositories), "other repository", "other repositories"))
        elif self.repositories:
            texts.append(plural(len(self.repositories), "repository", "repositories"))
        return join_words(texts)

    def describe_as_others(self) -> str:
        """Return `2 other services and 1 other repository`. Empty if the share is empty."""
        texts = [plural(len(self.services), "other service")] if self.services else []
        if self.repositories:
            texts.append(plural(len(self.repositories), "other repository", "other repositories"))
        return join_words(texts) if texts else ""


def list_services(table: Readiness) -> list[ReadinessRow]:
    """Return the rows that are services."""
    return [row for row in table.shown if row.kind == "service"]


def count_services(report: Report) -> int:
    """Return the number of services."""
    return len(list_services(readiness_of(report)))


def find_share(report: Report, names: Iterable[str]) -> Share:
    """Return the rows that have the numbers of people with these keys in `Report.services`."""
    table, wanted = readiness_of(report), set(names)
    all_services = list_services(table)
    services = [row for row in all_services if row.counted and wanted & {row.counted, row.repository or row.name}]
    repositories = {row.name for row in table.shown if row.kind != "service" and row.name in wanted}
    if not services:
        repositories = wanted
    return Share(frozenset(row.name for row in services), frozenset(repositories), len(all_services))
