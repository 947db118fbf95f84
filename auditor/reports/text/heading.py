"""The lines around the findings of a text report: the scope, the table of control families, and the totals."""

from collections.abc import Iterator

from rich.text import Text

from auditor.model.control import PREREQUISITE_FAMILIES
from auditor.model.readiness import Readiness
from auditor.model.report import Report
from auditor.reports.common import answer, no_production, readiness, regressions, services, view
from auditor.reports.common.baseline import list_notices
from auditor.reports.common.problems import Problem, count_problems
from auditor.reports.common.words import AFTER_NUMBER, CONFIRMED, SIGNS, format_time
from auditor.reports.text.finding import status_label
from auditor.reports.text.lines import COLORS, EMPTY, Line, labeled, unbroken
from auditor.words import plural

TABLE_TITLE = "Control family (1 to 5: prerequisites)"


def lines(report: Report, table: Readiness, width: int) -> Iterator[Line]:
    """Yield the scope, the verdict, and a table of the control families."""
    yield from _missing_production(report)
    configuration = view.configuration_path(report)
    settings = f"with {configuration}" if configuration else "without auditor.yaml"
    yield labeled("Scope", f"{view.describe_containers(report)}, evaluated {settings} on {format_time(report.as_of)}")
    for name, text in _scope(report):
        yield Line(Text.assemble((f"{name:<14}  ", "dim"), text), 2, 16 if width >= 60 else 2)
    yield EMPTY
    word, color, sentence = result(report)
    yield Line(Text.assemble((f"{word}: ", f"bold {color}"), sentence))
    sections = view.sections(report)
    if any(section.assessed for section in sections):
        yield from _families([section for section in sections if section.assessed or not report.only], table, width)


def _missing_production(report: Report) -> Iterator[Line]:
    """Yield what to add to `auditor.yaml` if no production environment was found."""
    if report.no_production is not None:
        yield Line(Text(no_production.sentence(report), "bold yellow"), 0, 2)
        yield Line(Text(no_production.label(report)), 0, 2)
        yield EMPTY
        yield from (unbroken(line, 4) for line in no_production.example(report).split("\n"))
        yield EMPTY


def _scope(report: Report) -> Iterator[tuple[str, str]]:
    """Yield what counts as production, what the marks rest on, and what is not supported."""
    yield "Production", view.production(report)
    if process := services.describe_process(services.rows(report)):
        yield "Process", process
    if notes := readiness.describe_postponed(readiness.readiness_of(report)):
        yield "Prerequisites", notes
    if notes := readiness.describe_custom_controls(report):
        yield "Your controls", notes
    if report.unsupported:
        yield "Not supported", view.describe_unsupported(report)


def result(report: Report) -> tuple[str, str, str]:
    """Return the verdict in one word, its color, and a sentence with the number of controls."""
    word, sentence = view.verdict(report)
    return word.upper(), {"Passed": "green", "Failed": "red", "Error": "red"}.get(word, "yellow"), sentence


def _families(sections: list[view.Section], table: Readiness, width: int) -> Iterator[Line]:
    """Yield the table of control families with the number of results by status. On a narrow terminal, signs replace the
    column titles."""
    statuses = [
        status
        for status in SIGNS
        if status != "not_applicable" and any(section.counts.get(status) for section in sections)
    ]
    words: dict[str, str] = {status: AFTER_NUMBER[status].removeprefix("in ").capitalize() for status in statuses}
    signs: dict[str, str] = {status: "(✓)" if status == CONFIRMED else SIGNS[status] for status in statuses}
    longest = max(len(TABLE_TITLE) - 3, *(len(section.title) for section in sections))
    wide, status_size = width >= 60, 11 if CONFIRMED in statuses else 10
    for heads in (words, signs):
        sizes = {
            status: max(len(head), *(len(f"{section.counts.get(status, 0):,}") for section in sections))
            for status, head in heads.items()
        }
        room = width - sum(size + 2 for size in sizes.values()) - (3 + status_size + 2 + 12 if wide else 3 + 3)
        if room >= longest:
            break
    room = max(8, min(longest, room))
    corner = Text(TABLE_TITLE if len(TABLE_TITLE) <= room + 3 else "Control family")
    above = "".join(f"  {heads[status]:>{sizes[status]}}" for status in statuses)
    corner.truncate(room + 3, overflow="ellipsis", pad=True)
    yield Line(
        Text(
            f"{corner.plain}{' ' * (status_size + 2 if wide else 3)}{above}{'   Evaluated' if wide else ''}",
            "dim",
            no_wrap=True,
        )
    )
    for section in sections:
        line = Text(f"{section.number or '':>1}  ", no_wrap=True)
        name = Text(section.title)
        name.truncate(room, overflow="ellipsis", pad=True)
        line.append_text(name)
        sign, color = _sign(section, table)
        line.append(f"  {sign if wide else sign[0]:<{status_size if wide else 1}}", color)
        for status in statuses:
            number = section.counts.get(status, 0)
            color = COLORS[status] if number and status != "pass" else "" if number else "dim"
            line.append(f"  {f'{number:,}' if number else '-':>{sizes[status]}}", color)
        if wide:
            evaluated = f"{section.assessed} of {section.controls}" if section.controls else "no control"
            line.append(f"  {evaluated:>10}", "dim")
        yield Line(line)


def _sign(section: view.Section, table: Readiness) -> tuple[str, str]:
    """Return the status of a family, such as `✕ failed`, and its color. It is `-` if nothing was evaluated. A
    prerequisite has its mark from the table of services."""
    if section.status is None:
        return "advice" if section.assessed and not section.without_production else "-", "dim"
    mark = table.overall.get(PREREQUISITE_FAMILIES.get(section.number or 0, ""))
    status = section.status if mark is None else readiness.TONES[mark]
    if mark == "not_evaluated":
        return "-", "dim"
    return f"{readiness.SIGNS[mark]} partial" if mark == "partial" else status_label(status), COLORS[status]


def outcome(report: Report, problems: list[Problem]) -> Iterator[Line]:
    """Yield the totals, the reason for the exit code, and what exceeds the waivers and the baseline."""
    count = count_problems(problems)
    counts = [regressions.count(report), plural(count, "problem") if count else "", *answer.totals(report).parts]
    yield Line(Text(" · ".join(filter(None, counts))), 0, 2)
    yield Line(Text(f"Exit code {report.exit_code}: {view.explain_exit_code(report)}."), 0, 2)
    yield from (Line(Text(text, "bold yellow"), 0, 2, keeps_code=True) for text in list_notices(report))
