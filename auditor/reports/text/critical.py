"""The most severe findings in the summary: the risk, the first location and the fix of each control."""

from __future__ import annotations

from collections.abc import Iterator

from rich.cells import cell_len
from rich.text import Text

from auditor.model.report import Finding, Report, Result
from auditor.readers.text.images import shorten_digests
from auditor.readers.text.regex import compile_lazily
from auditor.reports.common import shared, view
from auditor.reports.common.words import SIGNS, one_line, split_code
from auditor.reports.text.lines import COLORS, EMPTY, Line, cut
from auditor.words import plural

_SHORTEST = 45
"""Minimum width of a message that has its location on the same line."""
_MOST_LINES = 4
"""Number of lines after which even the most important message is shortened."""
_FEW = 3
"""Maximum number of controls that all have room for long messages."""
_SENTENCE = compile_lazily(r"(?<=\.)\s+(?=[A-Z`])")


def lines(report: Report, controls: list[view.EvaluatedControl], width: int, fixes: int) -> Iterator[Line]:
    """Yield failed controls of the same severity with their first finding. The first `fixes` controls also have
    their fix. Long texts are shortened to one line, except for the first control, in a first report, and if there are
    only a few controls."""
    if not controls:
        return
    yield EMPTY
    yield Line(Text.assemble((f"{controls[0].definition.severity.upper()}: ", "bold red"), count_controls(controls)))
    for number, control in enumerate(controls):
        yield from headline(report, control, width)
        most = _MOST_LINES if number == 0 or report.shown_step or len(controls) <= _FEW else 1
        yield from _finding(report, control.results[0], width, most)
        if number < fixes:
            fix = shorten_digests(first_step(shared.fixes(report, control.results[0])[0], width - 8))
            yield Line(cut(Text.assemble(("Fix: ", "dim"), fix), most * (width - 2)), 2)


def count_findings(control: view.EvaluatedControl) -> int:
    """Return the number of resources for which a control failed or could not be evaluated."""
    return control.counts.get("fail", 0) + control.counts.get("error", 0)


def count_controls(controls: list[view.EvaluatedControl], more: str = "") -> str:
    """Return `2 controls fail (3 findings)`. `more`: a word before "controls", such as `more `."""
    number = sum(map(count_findings, controls))
    return f"{plural(len(controls), f'{more}control fails', f'{more}controls fail')} ({plural(number, 'finding')})"


def control_label(control: view.EvaluatedControl) -> str:
    """Return the ID of a control, followed by the number of its findings if there are several."""
    number = count_findings(control)
    return control.id + (f" ({number:,})" if number > 1 else "")


def headline(report: Report, control: view.EvaluatedControl, width: int) -> Iterator[Line]:
    """Yield the risk, with the ID of the control at the right margin."""
    result = control.results[0]
    text = shared.headline(report, result)
    sign, right = f"{SIGNS[result.status]} ", control_label(control)
    space = width - 2 - cell_len(text) - cell_len(right)
    start = Text.assemble((sign, COLORS[result.status]), (text, "bold"))
    if space >= 2:
        yield Line(start.append(" " * space).append(right, "cyan"))
    else:
        yield Line(start, 0, 2)
        yield Line(Text(right, "cyan"), 2, 2)


def _finding(report: Report, result: Result, width: int, most: int) -> Iterator[Line]:
    """Yield the first finding with its location, on one line if possible. The message fills about `most` lines at
    most."""
    first_finding = next(iter(result.findings), None)
    if first_finding is None:
        reason = next(iter(shared.reasons(report, result)), "")
        yield Line(cut(Text(reason), most * (width - 2)), 2)
        return
    message = one_line(result.about if shared.has_drift(result) else first_finding.message)
    where = shared.location(report, first_finding) if _can_be_opened(report, first_finding) else ""
    room = width - 4 - cell_len(where)
    if not where:
        yield Line(cut(Text(message), most * (width - 2)), 2)
    elif room >= _SHORTEST and (most == 1 or cell_len(message) <= room):
        yield Line(cut(Text(message), room).append("  ").append(where, "cyan"), 2, 2)
    else:
        yield Line(cut(Text(message), most * (width - 2)), 2)
        yield Line(Text(where, "cyan", no_wrap=True), 2)


def _can_be_opened(report: Report, finding: Finding) -> bool:
    """Return whether the location is a line of a file or a page. The audited folder and commands are not."""
    source = report.sources.get(finding.at.source)
    return source is not None and source.uri != "." and ("://" not in source.uri or bool(source.page))


def first_step(fix: str, room: int) -> str:
    """Return the first sentence of a fix. If there is enough room, return the first two."""
    prose = next((text for kind, text in split_code(fix) if kind == "prose"), "")
    sentences = _SENTENCE.split(prose)
    count = 2 if len(" ".join(sentences[:2])) <= room else 1
    return " ".join(sentences[:count]).removesuffix(":")
