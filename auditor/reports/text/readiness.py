"""Which services are ready: the table with its notes, or the line of a single repository."""

from collections.abc import Iterator, Sequence

from rich.text import Text

from auditor.model.readiness import Readiness, ReadinessRow
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import assumptions, questions, readiness, services
from auditor.reports.common.problems import Problem
from auditor.reports.common.readiness import COLUMNS
from auditor.reports.common.readiness.counts import list_services
from auditor.reports.common.readiness.next_step import find_next_step
from auditor.reports.common.words import one_line
from auditor.reports.text import hints, paths
from auditor.reports.text.fitting import Need, Part, always, height
from auditor.reports.text.lines import EMPTY, Line, elide
from auditor.reports.text.readiness_table import Table, sign
from auditor.words import join_words, plural, shorten_list

_MOST_WORST, _MOST_WHOLE = 5, 10
"""Maximum number of rows on the first screen: above totals, and of a complete table, which needs no totals."""
MARGIN: Part = [(Need.PATHS, [EMPTY])]
"""An empty line that precedes source lines in importance, because a screen with a table is dense."""


def is_one_repository(report: Report) -> bool:
    """Return whether a report has at most one repository and one service, which belongs to it."""
    rows = report.readiness.shown if report.readiness is not None else ()
    counts = len(report.services), sum(row.kind == "service" for row in rows)
    is_running = any(row.is_only_running for row in rows)
    return max(sum(kind == "repository" for kind in report.containers.values()), *counts) <= 1 and not is_running


def has_table(report: Report, table: Readiness) -> bool:
    """Return whether the first screen has the table instead of the line."""
    return (len(table.shown) > 1 and not is_one_repository(report)) or any(it.is_only_running for it in table.shown)


def table_parts(report: Report, table: Readiness, width: int, explain: str, *, is_whole: bool) -> Iterator[Part]:
    """Yield who is ready, the table, and what its first column rests on. `is_whole`: with all rows."""
    labels, rows = readiness.name_rows(table), services.rows(report)
    people = services.describe_people(services.minimum(report))

    def show(count: int) -> list[Line]:
        layout = Table(table.shown, count, labels, people, width, readiness.list_columns(table))
        hint = f"Why: {hints.command(explain, _choose_example(table.shown[:count], labels))}"
        return [*layout.lines(), *hints.beside(layout.legend(), hint, width)]

    if sentence := readiness.summarize(table):
        yield [(Need.ANSWER, [Line(Text(sentence, "bold"), 2)])]
    yield MARGIN
    most = len(table.shown) if is_whole or len(table.shown) <= _MOST_WHOLE else _MOST_WORST
    if is_whole:
        yield always(*show(most))
    else:
        counts = sorted({1, min(most, 3), most})
        yield always(_overall(table)) + [(Need.PATHS if n > _MOST_WORST else Need.ANSWER, show(n)) for n in counts]
    yield MARGIN
    shown = table.shown[:most]
    names = {row.counted for row in shown} if rows[1:] else set()  # the answer already describes a single repository
    who = [
        Line(Text.assemble((elide(label, width // 2), "bold"), f": {text}", _note(row)), 2, 2)
        for row, label in zip(rows, paths.name_services(rows), strict=True)
        if row.name in names and (text := row.number if row.has_exception else paths.describe_who(report, row))
    ]
    counts = [len(who)] if is_whole else list(range(1, min(len(who), _MOST_WORST) + 1))
    yield [(Need.ANSWER if count == 1 else Need.PATHS if count == 2 else Need.CAUSE, who[:count]) for count in counts]
    notes = _describe_basis(report, rows), _describe_assumed(shown, rows, labels), readiness.describe_postponed(table)
    yield from ([(Need.ANSWER, [Line(Text(text), 2, 2)])] for text in notes if text)


def _note(row: services.Row) -> str:
    return f" ({assumptions.ASSUMED_JOB})" * bool(row.result.assumed_jobs and not row.has_exception)


def _choose_example(rows: Sequence[ReadinessRow], labels: dict[str, str]) -> str:
    """Return the row to propose for `explain`: one that lacks evidence, or else one that no plan proposes."""
    row = min(rows, key=lambda row: (row.runs_no_service, "unknown" not in row.marks, row.ready, row.people == "fail"))
    return labels[row.name].removesuffix(readiness.ASSUMED) if row.kind == "service" else one_line(row.name)


def _describe_basis(report: Report, rows: Sequence[services.Row]) -> str:
    """Return what the ✓ of the first column rests on. If all services have one, the answer states this."""
    met = [row.name for row in rows if row.is_met and not row.result.accepted_bypass]
    counts = zip(questions.count_basis(report, met), ("assumption", "confirmation"), strict=True)
    basis = [plural(count, noun) for count, noun in counts if count]
    people = services.describe_people(services.minimum(report))
    return f"The ✓ for {people} rests on {join_words(basis)}." if basis and not all(row.is_met for row in rows) else ""


def _describe_assumed(shown: Sequence[ReadinessRow], rows: Sequence[services.Row], labels: dict[str, str]) -> str:
    """Return the sentence that names the rows in which a ✓ depends on an assumed job."""
    assumed = {row.name for row in rows if row.is_met and row.result.assumed_jobs}
    names = [
        labels[row.name]
        for row in shown
        if row.counted in assumed or any(cell.assumed for cell in row.prerequisites.values())
    ]
    return f"A ✓ depends on a job that is assumed to deploy production: {shorten_list(names, 3)}." if names else ""


def line_parts(table: Readiness, explain: str, problems: Sequence[Problem] = ()) -> Iterator[Part]:
    """Yield the mark of each prerequisite. For `?`, add what was not read, or at least the command that prints it."""
    if not readiness.list_columns(table):
        count = sum(bool(each.prerequisite) for each in problems)
        note = f"  {readiness.POSTPONED}" + f" ({plural(count, 'problem')})" * bool(count)
        yield always(EMPTY, Line(Text.assemble(readiness.TITLE, (note, "dim")), 0, 2))
        return
    yield always(EMPTY, _overall(table))
    reasons = {
        title: next(cell.reason for row in table.shown if (cell := row.prerequisites[family]).mark == "unknown")
        for family, title in COLUMNS.items()
        if table.overall[family] == "unknown"
    }
    if reasons:
        command = hints.command(explain, next(iter(reasons)))
        hint = Line(Text(f"To see what is missing for a ?, run: {command}", "dim"), 2, 2)
        lines = [
            Line(Text.assemble(sign("unknown"), f" {', '.join(titles)}: {one_line(reason)}"), 2, 2)
            for reason, titles in group_by(reasons, reasons.__getitem__).items()
        ]
        yield [(Need.ALWAYS, [hint]), *((Need.EXTRA, [*lines[: n + 1], hint]) for n in range(len(lines)))]


def unlisted(table: Readiness) -> Part:
    """Return what seems to deploy, but has no row."""
    texts = [readiness.describe_unlisted(table, most) for most in range(1, min(len(table.unlisted or ()), 3) + 1)]
    lines = [[Line(Text(text, "yellow"), 0, 2, keeps_code=True)] for text in texts]
    return [(Need.DETAIL if number else Need.ANSWER, each) for number, each in enumerate(lines)]


def custom_controls(report: Report) -> Part:
    """Return which marks rest on the user's controls, and which built-in controls these replace."""
    text = readiness.describe_custom_controls(report)
    return always(Line(Text(text), 2, 2, keeps_code=True)) if text else []


def next_step(report: Report, table: Readiness, problems: Sequence[Problem], width: int, explain: str) -> Part:
    """Return the fix that improves the marks of the most services."""
    found = find_next_step(report, table, problems)
    if found is None:
        return []
    helped = f"{plural(found.services, 'service')}" if len(list_services(table)) > 1 else ""
    title = Text.assemble(
        ("Next for readiness", "bold"), (f" ({COLUMNS[found.family]}{f', {helped}' * bool(helped)})", "dim")
    )
    head = hints.beside(Line(title), hints.command(explain, found.problem or COLUMNS[found.family]), width)
    step = Line(Text(f"= {one_line(found.text)}"), 2, 2, keeps_code=True)
    return [(Need.FIXES, head), (Need.SPACE if height([step], width) <= 3 else Need.DETAIL, [*head, step])]


def _overall(table: Readiness) -> Line:
    """Return the worst mark of each prerequisite."""
    text = Text(readiness.TITLE)
    if not readiness.list_columns(table):
        return Line(text.append(f"  {readiness.POSTPONED}", "dim"), 0, 2)
    for family, title in COLUMNS.items():
        mark = table.overall[family]
        is_assumed = mark == "pass" and any(row.prerequisites[family].assumed for row in table.shown)
        text.append("  ").append_text(sign(mark))
        text.append(f" {title}", "dim" * (readiness.TONES[mark] == "not_applicable"))
        text.append(" (postponed)" if family in table.postponed else " (assumed job)" * is_assumed, "yellow")
    return Line(text, 0, 2)
