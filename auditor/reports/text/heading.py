"""The first and last lines of every text report: the scope, the verdict, a table of the control families, and the
totals."""

from __future__ import annotations

from collections.abc import Iterator

from rich.text import Text

from auditor.model.control import Status
from auditor.model.report import Report
from auditor.reports.common import no_production, view
from auditor.reports.common.words import AFTER_NUMBER, SIGNS, format_time, tally
from auditor.reports.text.finding import status_label
from auditor.reports.text.lines import COLORS, EMPTY, Line, unbroken
from auditor.words import inflect

TABLE_TITLE = "Control family (1 to 5: prerequisites)"


def lines(report: Report, width: int) -> Iterator[Line]:
    """Yield what was audited, the verdict, and a table of the control families."""
    yield from _no_production(report)
    configuration = view.configuration_path(report)
    settings = f"with {configuration}" if configuration else "without auditor.yaml"
    description = f": {view.describe_containers(report)}, evaluated as of {format_time(report.as_of)} {settings}"
    yield Line(Text.assemble((view.audited_name(report), "bold"), description), 0, 2)
    for name, text in _scope(report):
        yield Line(Text.assemble((f"{name:<14}  ", "dim"), text), 2, 16 if width >= 60 else 2)
    yield EMPTY
    word, color, sentence = result(report)
    yield Line(Text.assemble((f"{word}: ", f"bold {color}"), sentence))
    sections = view.sections(report)
    if not report.shown_step and any(section.assessed for section in sections):
        yield from _families([section for section in sections if section.assessed or not report.only], width)


def _no_production(report: Report) -> Iterator[Line]:
    """Yield what to add to `auditor.yaml` if no production environment was found."""
    if report.no_production is not None:
        yield Line(Text(no_production.sentence(report), "bold yellow"), 0, 2)
        yield Line(Text(no_production.label(report)), 0, 2)
        yield EMPTY
        yield from (unbroken(line, 4) for line in no_production.example(report).split("\n"))
        yield EMPTY


def _scope(report: Report) -> Iterator[tuple[str, str]]:
    """Yield what counts as production, what does not, and what is not supported."""
    yield "Production", view.production(report)
    if other_namespaces := report.other_namespaces:
        noun = inflect(len(other_namespaces), "namespace")
        verb = inflect(len(other_namespaces), "receives", "receive")
        yield "Not production", f"{noun} {view.other_namespaces(report)}, which also {verb} deployments"
    if report.unsupported:
        yield "Not supported", view.describe_unsupported(report)


def result(report: Report) -> tuple[str, str, str]:
    """Return the verdict in one word, its color, and a sentence with the number of controls."""
    word, sentence = view.verdict(report)
    return word.upper(), {"Passed": "green", "Failed": "red", "Error": "red"}.get(word, "yellow"), sentence


def _families(sections: list[view.Section], width: int) -> Iterator[Line]:
    """Yield the table of control families with the number of results by status. On a narrow terminal, signs replace the
    column titles."""
    statuses = [
        status
        for status in SIGNS
        if status != "not_applicable" and any(section.counts.get(status) for section in sections)
    ]
    words: dict[str, str] = {status: AFTER_NUMBER[status].removeprefix("in ").capitalize() for status in statuses}
    signs: dict[str, str] = {status: SIGNS[status] for status in statuses}
    longest = max(len(TABLE_TITLE) - 3, *(len(section.title) for section in sections))
    wide = width >= 60
    for heads in (words, signs):
        sizes = {
            status: max(len(head), *(len(f"{section.counts.get(status, 0):,}") for section in sections))
            for status, head in heads.items()
        }
        room = width - sum(size + 2 for size in sizes.values()) - (3 + 12 + 12 if wide else 3 + 3)
        if room >= longest:
            break
    room = max(8, min(longest, room))
    title = Text(TABLE_TITLE if len(TABLE_TITLE) <= room + 3 else "Control family")
    above = "".join(f"  {heads[status]:>{sizes[status]}}" for status in statuses)
    title.truncate(room + 3, overflow="ellipsis", pad=True)
    yield Line(
        Text(f"{title.plain}{' ' * (12 if wide else 3)}{above}{'   Evaluated' if wide else ''}", "dim", no_wrap=True)
    )
    for section in sections:
        line = Text(f"{section.number or '':>1}  ", no_wrap=True)
        name = Text(section.title)
        name.truncate(room, overflow="ellipsis", pad=True)
        line.append_text(name)
        sign = _sign(section)
        line.append(f"  {sign if wide else sign[0]:<{10 if wide else 1}}", COLORS.get(section.status or "", "dim"))
        for status in statuses:
            number = section.counts.get(status, 0)
            color = COLORS[status] if number and status != "pass" else "" if number else "dim"
            line.append(f"  {f'{number:,}' if number else '-':>{sizes[status]}}", color)
        if wide:
            evaluated = f"{section.assessed} of {section.controls}" if section.controls else "no control"
            line.append(f"  {evaluated:>10}", "dim")
        yield Line(line)


def _sign(section: view.Section) -> str:
    """Return the status of a family: `✕ failed`. Returns `-` if nothing was evaluated."""
    if section.status is None:
        return "advice" if section.assessed and not section.without_production else "-"
    return status_label(section.status)


def count_controls(report: Report, status: Status, enforced: bool = True) -> tuple[int, int]:
    """Return the number of controls that have a result with this status, and the number of these results."""
    control_ids = [
        result.control for result in report.results if result.status == status and result.enforced == enforced
    ]
    return len(set(control_ids)), len(control_ids)


def totals(report: Report, width: int) -> Iterator[Line]:
    """Yield the number of results by status, and the exit code with its reason."""
    total = f"Total: {tally(report.summary)}." if report.results else "Total: no results."
    short = f"Exit code {report.exit_code} (--fail-on {report.fail_on})"
    if report.exit_code == 1 and len(total) + 1 + len(short) <= width:
        yield Line(Text.assemble(total, " ", (short, "bold")))
        return
    yield Line(Text(total), 0, 2)
    yield Line(Text.assemble((f"Exit code {report.exit_code}: ", "bold"), view.explain_exit_code(report)), 0, 2)
