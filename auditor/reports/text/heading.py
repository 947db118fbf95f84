"""The lines around the findings of a text report: the scope, the table of control families, and the totals."""

from collections.abc import Iterator

from rich.text import Text

from auditor.model.control import PREREQUISITE_FAMILIES
from auditor.model.place import At
from auditor.model.readiness import Readiness
from auditor.model.report import Report
from auditor.reports.common import answer, no_production, readiness, regressions, services, shared, unverified, view
from auditor.reports.common.baseline import list_notices
from auditor.reports.common.problems import Problem, count_problems
from auditor.reports.common.readiness.counts import count_services
from auditor.reports.common.words import AFTER_NUMBER, CONFIRMED, SIGNS, format_time, one_line
from auditor.reports.text.finding import status_label
from auditor.reports.text.fitting import first_that_fits
from auditor.reports.text.lines import COLORS, EMPTY, Line, unbroken
from auditor.words import inflect, plural

TABLE_TITLE = "Control family (1 to 5: prerequisites)"


def title(report: Report, *, has_time: bool = True) -> Line:
    """Return what was audited, and when."""
    name, rows = view.audited_name(report), services.rows(report)
    containers = [each for each, kind in report.containers.items() if kind == "repository"]
    count = count_services(report)
    details = [plural(count, "service")] if count > 1 else []
    if len(containers) == 1 and (rows or "cluster" not in report.containers.values()):
        name = one_line(containers[0])
    else:
        details = details or [view.describe_containers(report)]
    if report.scope.running and not containers:
        details = [plural(count, "service"), inflect(len(view.list_clusters(report)), "running cluster")]
    if rows and all(row.service.process == "reviewed" for row in rows):
        details.append("process: reviewed")
    if unverified.needs_settings(report) and not any(
        shared.is_live(report, At(source=each)) for each in report.sources
    ):
        details.append("files only")
    time = format_time(report.as_of)
    details.append(time if has_time else time.partition(" ")[0])
    return Line(Text.assemble((name, "bold"), (f" · {' · '.join(details)}", "dim")), 0, 2)


def lines(report: Report, table: Readiness, width: int) -> Iterator[Line]:
    """Yield the scope, the verdict, and a table of the control families."""
    yield from missing_production(report)
    configuration = view.configuration_path(report)
    settings = f"with {configuration}" if configuration else "without auditor.yaml"
    yield Line(Text.assemble(("Scope", "bold"), f": {view.describe_containers(report)}, evaluated {settings}"), 0, 2)
    for name, text in _scope(report):
        yield Line(Text.assemble((f"{name:<14}  ", "dim"), text), 2, 16 if width >= 60 else 2)
    yield EMPTY
    word, color, sentence = result(report)
    yield Line(Text.assemble((f"{word}: ", f"bold {color}"), sentence))
    sections = view.sections(report)
    if any(section.assessed for section in sections):
        yield from _families([section for section in sections if section.assessed or not report.only], table, width)


def missing_production(report: Report) -> Iterator[Line]:
    """Yield what to add to `auditor.yaml` if no production environment was found."""
    if report.no_production is not None:
        yield Line(Text(no_production.sentence(report), "bold yellow"), 0, 2)
        yield Line(Text(no_production.label(report)), 0, 2)
        yield EMPTY
        yield from (unbroken(line, 4) for line in no_production.example(report).split("\n"))
        yield EMPTY


def _scope(report: Report) -> Iterator[tuple[str, str]]:
    """Yield what counts as production, and what is not supported."""
    yield "Production", view.production(report)
    if process := services.describe_process(services.rows(report)):
        yield "Process", process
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


def totals(report: Report, problems: list[Problem], width: int) -> Line:
    """Return the numbers of problems and results, and the exit code. Severities are left out of a long line."""
    numbers = answer.totals(report)
    findings, *others = numbers.parts
    critical = numbers.severities.get("critical")
    shorter = plural(numbers.findings, "finding") + (f" ({critical:,} critical)" if critical else "")
    count = count_problems(problems)
    counts = [regressions.count(report), plural(count, "problem") if count else ""]
    start = "".join(f"{text} · " for text in counts if text)
    texts = [start + " · ".join([first, *others, f"exit code {report.exit_code}"]) for first in (findings, shorter)]
    return Line(Text(first_that_fits(texts, width) or texts[0]), 0, 2)


def notices(report: Report) -> list[Line]:
    """Return what exceeds the waivers and the baseline, and the commands that update them."""
    return [Line(Text(text, "bold yellow"), 0, 2, keeps_code=True) for text in list_notices(report)]


def exit_code(report: Report) -> Line:
    """Return the reason for the exit code."""
    return Line(Text(f"Exit code {report.exit_code}: {view.explain_exit_code(report)}."), 0, 2)
