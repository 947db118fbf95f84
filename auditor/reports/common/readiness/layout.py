"""The table of services for documents: HTML, Markdown and the evidence bundle."""

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from auditor.analysis.questions import accepted_bypasses
from auditor.model.readiness import Mark, Readiness, ReadinessRow
from auditor.reports.common import readiness, services
from auditor.reports.common.assumptions import ASSUMED_JOB
from auditor.words import capitalize, join_words

HEADINGS = ("Service", "Ready", "People", *map(capitalize, readiness.COLUMNS.values()))
_SHORTFALLS: dict[Mark, str] = {
    "fail": "Lacks",
    "partial": "Not fully met:",
    "unknown": "Evidence missing for",
    "not_evaluated": "Not evaluated:",
}


class Line(NamedTuple):
    """A row with its texts."""

    row: ReadinessRow
    label: str
    people: str
    """Number of people, such as `2 people`."""
    has_prerequisites: bool = True
    """Whether the table has the verdict and the marks of the prerequisites."""

    @property
    def marks(self) -> Sequence[Mark]:
        """Return the marks that the table shows."""
        return self.row.marks if self.has_prerequisites else self.row.marks[:1]

    @property
    def verdict(self) -> str:
        """Return whether the service is ready. It is `not proven` if only evidence is missing."""
        if self.row.kind != "service":
            return "no service"
        if self.row.ready:
            return "ready"
        return "not proven" if self.row.is_unproven else "not ready"

    @property
    def shortfall(self) -> str:
        """Return why a service is not ready, such as "Lacks signatures and digests." Empty for other rows."""
        if self.row.ready or self.row.kind != "service":
            return ""
        columns = list(zip(("separation of duties", *readiness.COLUMNS.values()), self.row.marks, strict=True))
        texts = []
        for mark, start in _SHORTFALLS.items():
            names = [name for name, own in columns if own == mark]
            if set(self.row.marks[1:]) == {mark}:
                names[-len(readiness.COLUMNS) :] = ["all five prerequisites"]
            texts += [f"{start} {join_words(names)}."] if names else []
        return " ".join(texts) or "A change does not need a second person."


def count_people(rows: Iterable[services.Row]) -> dict[str, str]:
    """Return the number of people of each service, short enough for a cell."""
    return {row.name: _describe_number(row) + f" ({ASSUMED_JOB})" * bool(row.result.assumed_jobs) for row in rows}


def _describe_number(row: services.Row) -> str:
    least, most = row.service.least, row.service.most
    if row.service.open_paths:
        return "an outsider"
    if bypass := row.result.accepted_bypass:
        return services.add_updates(accepted_bypasses.describe_number(bypass), row.update_bots, has_bypass=True)
    if row.is_met:
        number = services.add_updates(services.describe_people(least), row.update_bots, has_bypass=False)
        return number + " (confirmed)" * bool(row.result.confirmed_by)
    number = services.describe_interval(least, most) if most or least > 1 else "unknown"
    return accepted_bypasses.add_exception(number, row.result.confirmed_bypass)


def list_lines(table: Readiness, people: Mapping[str, str]) -> list[Line]:
    """Return the rows in their order. `people` is the result of `count_people`."""
    labels, has_prerequisites = readiness.name_rows(table), bool(readiness.list_columns(table))
    return [
        Line(row, labels[row.name], people.get(row.counted, readiness.MEANINGS[row.people]), has_prerequisites)
        for row in table.shown
    ]


def list_legend(lines: Iterable[Line]) -> list[str]:
    """Return an entry such as `✓ met` for each sign in these rows."""
    return readiness.list_legend(mark for line in lines for mark in line.marks)
