"""The report as text. On a terminal, it is one screen. Files, and terminals with `-v` or `--all`, get all details.
Only the terminal quotes source lines (`quoting`)."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from auditor.model.report import Report, Result
from auditor.reports.common.presentations import Presentation
from auditor.reports.common.services import Row
from auditor.reports.text import finding, limits, lines, summary

if TYPE_CHECKING:
    from rich.console import Console

suffix = ".txt"
presentation = Presentation("marked", previous_run=True)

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


def show(
    report: Report,
    console: Console | lines.PlainOutput,
    *,
    verbose: bool = False,
    explain: str = EXPLAIN,
    used_rows: int = 0,
) -> None:
    """Print the first screen to the console. `verbose` prints all details. `explain` is the command that shows one
    finding, without its arguments. `used_rows` is the number of rows that other messages of the command fill."""
    width = lines.width_of(console)
    comparison = report.comparison
    if verbose:
        lines.show(_all_lines(report, width, explain), console, width)
        return
    if comparison is not None and comparison.decides:
        from auditor.reports.text import differences

        lines.show(differences.lines(report, comparison, width, verbose=False), console, width)
        if not comparison.whole:
            return
        lines.show([lines.EMPTY], console, width)
    width = min(width, WIDTH if console.file.isatty() else summary.COLUMNS)
    lines.show(summary.lines(report, width, explain, used_rows), console, width)


def _all_lines(report: Report, width: int, explain: str = EXPLAIN) -> Iterator[lines.Line]:
    """Yield all details. For a comparison, yield only the differences, unless all results were requested."""
    from auditor.reports.text import differences, full

    comparison = report.comparison
    if comparison is not None and comparison.decides:
        yield from differences.lines(report, comparison, width)
        if not comparison.whole:
            return
        yield lines.EMPTY
    yield from full.lines(report, width, explain)


def show_results(report: Report, results: list[Result], console: Console | lines.PlainOutput) -> None:
    """Print everything that the report contains about these results. Results that differ only in the resource are one
    entry."""
    width = lines.width_of(console)
    groups: dict[object, list[Result]] = {}
    for result in results:
        findings = tuple((entry.message, entry.at, entry.whole_fix) for entry in result.findings)
        key = (result.control, result.aspect, result.status, result.waiver, result.about, result.page, findings)
        groups.setdefault((*key, tuple(result.reasons), bool(result.assumed_jobs)), []).append(result)
    for number, alike in enumerate(groups.values()):
        lines.show([*([lines.EMPTY] if number else []), *finding.details(report, alike, width)], console, width)
    lines.show(limits.assumed_steps(report, results), console, width)


def show_paths(report: Report, row: Row, console: Console | lines.PlainOutput) -> None:
    """Print all paths of a service to production."""
    from auditor.reports.text import services

    lines.show(services.all_paths(report, row), console, lines.width_of(console))


def show_services(report: Report, console: Console | lines.PlainOutput) -> None:
    """Print the number of people for each service."""
    from auditor.reports.text import services

    lines.show(services.listing(report), console, lines.width_of(console))
