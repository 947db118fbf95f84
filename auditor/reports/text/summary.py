"""The short text report: the verdict, the critical findings with their fixes, and where to change the others. If there
are no critical findings, some of high severity have their fixes. The length does not depend on the number of
repositories."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from rich.text import Text

from auditor.model.report import Report, Result
from auditor.reports.common import first_steps, view
from auditor.reports.common.words import one_line
from auditor.reports.text import by_location, critical, heading, imported, other_results, services
from auditor.reports.text.lines import EMPTY, Line, lay_out, unbroken

LENGTH = 85
"""Maximum number of lines, without the overview of the services."""
FEWEST = 3
"""Number of the most severe findings that always have their fix, even if the summary exceeds `LENGTH`."""


def lines(report: Report, width: int, explain: str) -> Iterator[Line]:
    """Yield the summary. `explain` is the command that shows one finding, without its control and subject."""
    failed = [
        control
        for control in view.evaluated_controls(report)
        if control.enforced
        and control.status in ("fail", "error")
        and not first_steps.is_later(report, control.definition)
    ]
    worst = sorted(
        (control for control in failed if control.definition.severity == "critical"),
        key=lambda control: control.definition.step,
    )
    high = [control for control in failed if control.definition.severity == "high"]
    others = [control for control in failed if control.definition.severity in ("medium", "low")]
    more = ""
    if high and not worst:
        more = "more "
        worst = view.fix_first(high, FEWEST)
        high = [control for control in high if control not in worst]
    top = [*heading.lines(report, width), *other_results.unverified_gates(report)]
    bottom = [
        *_lower_severity_lines(others),
        *other_results.lines(report),
        *_deferred_control_lines(report),
        *imported.lines(report, imported.FEW),
        *_next_command_lines([*worst, *high, *others], explain),
        *heading.totals(report, width),
    ]
    room = LENGTH - _length([*top, *bottom], width)
    fewest = list(critical.lines(report, worst, width, FEWEST))
    located = list(by_location.lines(report, high, width, max(room - _length(fewest, width) - 3, 1), more))
    room -= _length(located, width)
    shown = fewest
    for most in range(FEWEST + 1, len(worst) + 1):
        longer = list(critical.lines(report, worst, width, most))
        if _length(longer, width) > room:
            break
        shown = longer
    yield from [*top, *services.overview(report, width, explain), *shown, *located, *bottom]


def _length(lines: list[Line], width: int) -> int:
    return sum(1 for _ in lay_out(lines, width))


def _lower_severity_lines(controls: list[view.EvaluatedControl]) -> Iterator[Line]:
    """Yield the number of failed controls with medium and low severity. If there are only a few, also yield their
    IDs."""
    if controls:
        names = ": " + ", ".join(map(critical.control_label, controls)) if len(controls) <= 3 else ""
        yield Line(Text.assemble(("MEDIUM and LOW: ", "bold red"), critical.count_controls(controls), names), 0, 2)


def _deferred_control_lines(report: Report) -> Iterator[Line]:
    """Yield the number of less urgent controls that the first report of a repository does not show."""
    if summary := first_steps.summarize_later(report):
        yield Line(Text.assemble(("LATER: ", "bold"), f"{summary} To show them, add --all."), 0, 2)


def _next_command_lines(failed: list[view.EvaluatedControl], explain: str) -> Iterator[Line]:
    """Yield the command that shows all details, and an example of the command for one finding."""
    yield EMPTY
    hint = " For one finding and its fix, run for example:" if failed else ""
    yield Line(Text(f"For all details, add -v.{hint}", "dim"), 0, 2)
    if failed:
        yield unbroken(command_for(failed[0].results[0], explain), 2)


def command_for(result: Result, explain: str) -> str:
    """Return the shell command that shows this result. `explain` is its beginning."""
    subject = one_line(result.subject)
    return f"{explain} {result.control} {'-- ' if subject.startswith('-') else ''}{shlex.quote(subject)}"
