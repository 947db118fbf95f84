"""What a service runs, with the findings about it."""

from typing import NamedTuple

from auditor.model.readiness import ReadinessRow
from auditor.model.record import group_by
from auditor.model.report import Report, Result
from auditor.readers.text.images import shorten_digests
from auditor.reports.common.words import one_line


class Statement(NamedTuple):
    """A sentence about what runs."""

    text: str
    results: list[Result]
    """The findings that it states, those that are not accepted first. Empty if it is harmless."""


class Statements:
    """The sentences of the services of a report."""

    def __init__(self, report: Report) -> None:
        live = (each for each in report.results if each.findings and each.aspect == "implementation")
        self._results = {(each.control, each.subject): each for each in live}

    def of(self, row: ReadinessRow) -> list[Statement]:
        """Return the sentences of a row, and then the message of each finding that none of them states."""
        found = [
            (each.sentence or shorten_digests(result.findings[0].message), result)
            for each in row.running_findings or ()
            if (result := self._results.get((each.control, each.subject)))
        ]
        by_text = group_by(sorted(found, key=lambda pair: pair[1].status != "fail"), lambda pair: pair[0])
        texts = dict.fromkeys([*(row.running or ()), *by_text])
        return [Statement(one_line(text), [result for _, result in by_text.get(text, ())]) for text in texts]
