"""The first screen: who can change production, which services are ready, what to fix first, and what limits the
results. Its length does not depend on the report."""

import shlex
from collections.abc import Iterator

from rich.text import Text

from auditor.model.report import Report, Result
from auditor.reports.common import changes, regressions
from auditor.reports.common.answer import totals
from auditor.reports.common.priorities import find_next, find_regression
from auditor.reports.common.problems import Problem, count_problems, list_problems
from auditor.reports.common.questions import list_open
from auditor.reports.common.readiness import readiness_of
from auditor.reports.common.service_plan import has_settings
from auditor.reports.common.words import one_line
from auditor.reports.text import (
    heading,
    hints,
    imported,
    limits,
    next_fixes,
    paths,
    questions,
    readiness,
    running_scope,
)
from auditor.reports.text.edits import list_edits
from auditor.reports.text.fitting import SPACE, Need, Part, always, fit, height
from auditor.reports.text.lines import EMPTY, Line, unbroken
from auditor.words import plural

ROWS, ROWS_FOR_ONE, COLUMNS = 40, 33, 80
"""Size of the first screen, for several repositories and for one. On a narrower terminal, it has more rows. The screen
for one repository grows up to `ROWS` if its answer and its first problems need this."""
_ROWS_WITH_NOTES = 45


def lines(report: Report, width: int, explain: str, used_rows: int = 0) -> Iterator[Line]:
    """Yield the first screen. `explain` is the command that shows one finding, without its argument. `used_rows` is the
    number of rows that other messages of the command fill."""
    problems, table = list_problems(report), readiness_of(report)
    has_table = readiness.has_table(report, table)
    has_line = not has_table and not running_scope.is_all_unread(report)
    line = list(readiness.line_parts(table, explain, problems)) if has_line else []
    is_dense = has_table or len(line) > 1  # the hint for a `?` takes the place of an empty row
    parts = [
        *_opening(report, _first_regression(report, problems, explain), width),
        *(readiness.table_parts(report, table, width, explain, is_whole=False) if has_table else ()),
        *([readiness.custom_controls(report), readiness.unlisted(table)] if has_table else ()),
        *running_scope.parts(report),
        *questions.parts(report, width, explain),
        _no_production(report),
        *next_fixes.parts(report, [each for each in problems if each.enforced], width, explain),
        *(line or [readiness.MARGIN]),
        [] if has_table else readiness.custom_controls(report),
        readiness.next_step(report, table, problems, width, explain),
        [] if has_table else readiness.unlisted(table),
        running_scope.propose_context(report, table),
        *limits.parts(report),
        *_previous_run(report, width),
        [] if is_dense and report.comparison is None else SPACE,
        _other_regressions(report),
        limits.errors(report),
        imported.part(report, width),
        *_closing(report, problems, width, explain),
    ]
    most_rows = min(ROWS, _ROWS_WITH_NOTES - used_rows)
    rows = min(ROWS_FOR_ONE, most_rows) if readiness.is_one_repository(report) else most_rows
    rows, most_rows = (count * max(COLUMNS, width) // width for count in (rows, most_rows))
    yield from fit(parts, width, rows, spare_rows=most_rows - rows)
    yield from questions.appendix(report)
    yield from hints.saved_commands(report, problems)


def _opening(report: Report, news: list[Line], width: int) -> Iterator[Part]:
    """Yield what was audited, the first regression, and the answer."""
    title = heading.title(report, has_time=False)
    yield [(Need.CONTEXT if height([title], width) <= 2 else Need.EXTRA, [title])]
    yield SPACE
    yield from (always(*news), SPACE) if news else ()
    yield running_scope.unread_clusters(report)
    yield from paths.parts(report, width)


def _first_regression(report: Report, problems: list[Problem], explain: str) -> list[Line]:
    """Return the first regression that fails the run, and the command that explains it."""
    found = _list_regressions(report)[:1]
    if target := find_regression(report, problems):
        found.append(unbroken(hints.command(explain, target), 2, "bold"))
    return found


def _other_regressions(report: Report) -> Part:
    """Return the further regressions. They follow the problems, so that the answer stays near the top."""
    others = _list_regressions(report)[1:]
    return [(Need.ANSWER, others[:count]) for count in range(1, len(others) + 1)]


def _list_regressions(report: Report) -> list[Line]:
    return [Line(Text(text, "bold red"), 0, 2, keeps_code=True) for text in regressions.list_notices(report)]


def _no_production(report: Report) -> Part:
    """Return what to add to `auditor.yaml` if no production environment was found."""
    if report.no_production is None:
        return []
    what = "namespace" if report.no_production.only_namespaces else "environment"
    short = f"No production {what} found. Set `scope.production` in auditor.yaml."
    whole = list(heading.missing_production(report))[:-1]
    return [
        (Need.ALWAYS, [Line(Text(short, "bold yellow"), 2)]),
        (Need.ANSWER, [EMPTY, *whole]),
    ]


def _wrappable(line: Line) -> Line:
    """Return the line so that it is wrapped."""
    text = line.text.copy()
    text.no_wrap = False
    return Line(text, line.indent, 6) if line.text.no_wrap else line


def _previous_run(report: Report, width: int) -> Iterator[Part]:
    """Yield what changed since the previous run: the totals, and as many of the changes as fit."""
    if (comparison := changes.since_previous_run(report)) is None:
        return
    from auditor.reports.text import differences

    first, *details = (
        line if height([line], width) == 1 else _wrappable(line)
        for line in differences.since_previous_run(report, comparison, verbose=False)
    )
    more = Line(Text("To list all changes, add -v.", "dim"), 2)
    yield SPACE
    yield [
        (Need.ALWAYS, [Line(Text("To compare with the previous run, add -v."))]),
        (Need.ANSWER if height([first], width) <= 3 else Need.DETAIL, [first]),
        *(
            (Need.LIMITS if count <= 2 else Need.DETAIL, [first, *details[:count], *[more] * (count < len(details))])
            for count in range(1, len(details) + 1)
        ),
    ]


def _closing(report: Report, problems: list[Problem], width: int, explain: str) -> Iterator[Part]:
    """Yield the totals, the reason for the exit code unless they explain it, and how to see more."""
    numbers, enforced = totals(report), count_problems(problems)
    asked = len(list_open(report))
    found = f"{plural(enforced, 'problem')} ({plural(numbers.findings, 'finding')})"
    counts = [
        (len(problems) - enforced, f"{len(problems) - enforced:,} postponed"),
        (numbers.errors, plural(numbers.errors, "error")),
        (numbers.existing, plural(numbers.existing, "existing finding")),
        (numbers.waived, f"{numbers.waived:,} waived"),
        (numbers.confirmed, f"{numbers.confirmed:,} confirmed"),
        (asked, plural(asked, "open question")),
    ]
    others = [text for count, text in counts if count]
    none = (
        "No new problems" if numbers.existing else "No problems found" if report.exit_code or asked else "No problems"
    )
    none = "" if running_scope.list_unread_clusters(report) else none
    texts = [regressions.count(report), found if enforced else none, *others, f"exit code {report.exit_code}"]
    yield always(Line(Text(" · ".join(filter(None, texts))), 0, 2))
    if report.regressions is not None:
        yield always(heading.exit_code(report))
    elif (
        report.exit_code > 1
        or regressions.lacks_store(report)
        or (report.exit_code == 0 and (enforced or numbers.unknown))
    ):
        yield [(Need.LIMITS, [heading.exit_code(report)])]
    elsewhere = {*regressions.list_notices(report), *report.notices}
    yield always(*(line for line in heading.notices(report) if line.text.plain not in elsewhere))
    for notice in report.notices:  # these announce future changes, so today's fixes come first
        yield [(Need.EXTRA, [Line(Text(notice, "yellow"), 0, 2, keeps_code=True)])]
    if enforced or others:
        yield hints.everything(explain, width, has_edits=bool(list_edits(report)), has_settings=has_settings(report))
    if not report.saved_as and (target := find_next(report, problems)):  # otherwise, it follows the screen
        yield always(*hints.long_command(explain, shlex.quote(target), width))


def command_for(result: Result, explain: str) -> str:
    """Return the shell command that shows this result. `explain` is its beginning."""
    subject = one_line(result.subject)
    return f"{explain} {result.control} {'-- ' if subject.startswith('-') else ''}{shlex.quote(subject)}"
