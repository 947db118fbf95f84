"""The report as text. On a terminal, it is a short summary. Files, and terminals with `-v`, get all details."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain

from rich.console import Console

from auditor.model.report import Report, Result
from auditor.reports.common import changes
from auditor.reports.common.presentations import Presentation
from auditor.reports.common.services import Row
from auditor.reports.text import differences, finding, full, lines, services, summary

suffix = ".txt"
presentation = Presentation("shortened", previous_run=True)

WIDTH = 100
"""Width of the report in a file."""
EXPLAIN = "auditor explain"
"""Command that shows one finding of this report, without the control and the subject."""


def render(report: Report) -> str:
    """Return the complete report with 100 columns and without colors. The same report gives the same bytes, whatever
    the terminal is."""
    return "".join(pieces(report))


def pieces(report: Report) -> Iterator[str]:
    """Yield the report line by line."""
    for line in lines.lay_out(_all_lines(report, WIDTH), WIDTH):
        yield line.plain + "\n"


def show(report: Report, console: Console, *, verbose: bool = False, explain: str = EXPLAIN) -> None:
    """Print the summary to the console. `verbose` prints all details. `explain` is the command that shows one finding,
    without the control and the subject."""
    width = lines.width_of(console)
    output = full.lines(report, width, explain) if verbose else summary.lines(report, width, explain)
    if (new := changes.since_previous_run(report)) is not None:
        output = chain(differences.since_previous_run(report, new, verbose=verbose), [lines.EMPTY], output)
    elif report.comparison is not None:
        comparison_lines = differences.lines(report, report.comparison, width, verbose=verbose)
        output = chain(comparison_lines, [lines.EMPTY], output) if report.comparison.whole else comparison_lines
    lines.show(output, console, width)


def _all_lines(report: Report, width: int) -> Iterator[lines.Line]:
    """Yield all details. For a comparison, yield only the differences, unless all results were requested."""
    if report.comparison is None:
        return full.lines(report, width, EXPLAIN)
    if (new := changes.since_previous_run(report)) is not None:
        return chain(
            differences.since_previous_run(report, new, verbose=True), [lines.EMPTY], full.lines(report, width, EXPLAIN)
        )
    comparison_lines = differences.lines(report, report.comparison, width)
    return (
        chain(comparison_lines, [lines.EMPTY], full.lines(report, width, EXPLAIN))
        if report.comparison.whole
        else comparison_lines
    )


def show_results(report: Report, results: list[Result], console: Console) -> None:
    """Print everything that the report contains about these results. Results that differ only in the resource are one
    entry."""
    width = lines.width_of(console)
    groups: dict[object, list[Result]] = {}
    for result in results:
        findings = tuple((entry.message, entry.at, entry.whole_fix) for entry in result.findings)
        key = (result.control, result.aspect, result.status, result.waiver, result.about, result.page, findings)
        groups.setdefault((*key, tuple(result.reasons)), []).append(result)
    for number, alike in enumerate(groups.values()):
        lines.show([*([lines.EMPTY] if number else []), *finding.details(report, alike, width)], console, width)


def show_paths(report: Report, row: Row, console: Console) -> None:
    """Print all paths of a service to production."""
    lines.show(services.all_paths(report, row), console, lines.width_of(console))


def show_services(report: Report, console: Console) -> None:
    """Print the number of people for each service."""
    lines.show(services.listing(report), console, lines.width_of(console))
