"""The report as text. On a terminal, it is one screen. Files, and terminals with `-v` or `--all`, get all details.
Only the terminal quotes source lines (`quoting`)."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from auditor.model.report import Report, Result
from auditor.reports.common.presentations import Presentation
from auditor.reports.common.priorities import Commands
from auditor.reports.common.services import Row
from auditor.reports.text import finding, first_screen, lines

if TYPE_CHECKING:
    from rich.console import Console

presentation = Presentation("marked", previous_run=True)

WIDTH = 100
"""Width of the report in a file."""
_COMMANDS = Commands()


def render(report: Report) -> str:
    """Return the complete report with 100 columns and without colors. The same report gives the same bytes, whatever
    the terminal is."""
    return "".join(pieces(report))


def pieces(report: Report) -> Iterator[str]:
    """Yield the report line by line."""
    for line in lines.lay_out(_all_lines(report, WIDTH, Commands.of(report)), WIDTH):
        yield line.plain + "\n"


def show(
    report: Report, console: Console | lines.PlainOutput, *, verbose: bool = False, commands: Commands = _COMMANDS
) -> None:
    """Print the first screen to the console. `verbose` prints all details."""
    width = lines.width_of(console)
    comparison = report.comparison
    if verbose:
        lines.show(_all_lines(report, width, commands), console, width)
        return
    if comparison is not None and comparison.decides:
        from auditor.reports.text import differences

        lines.show(differences.lines(report, comparison, width, verbose=False), console, width)
        if not comparison.whole:
            return
        lines.show([lines.EMPTY], console, width)
    width = min(width, first_screen.COLUMNS)
    lines.show(first_screen.lines(report, width, commands), console, width)


def _all_lines(report: Report, width: int, commands: Commands) -> Iterator[lines.Line]:
    """Yield all details. For a comparison, yield only the differences, unless all results were requested."""
    from auditor.reports.text import differences, full

    comparison = report.comparison
    if comparison is not None and comparison.decides:
        yield from differences.lines(report, comparison, width)
        if not comparison.whole:
            return
        yield lines.EMPTY
    yield from full.lines(report, width, commands)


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
    lines.show(finding.assumed_steps(report, results), console, width)


def show_paths(report: Report, row: Row, console: Console | lines.PlainOutput) -> None:
    """Print all paths of a service to production."""
    from auditor.reports.text import services

    lines.show(services.all_paths(report, row), console, lines.width_of(console))


def show_services(report: Report, console: Console | lines.PlainOutput) -> None:
    """Print the number of people for each service."""
    from auditor.reports.text import services

    lines.show(services.listing(report), console, lines.width_of(console))
