"""The four parts with which each audit begins: services, problems, what was not read, and the next step.

Each part has a fixed limit, so nothing competes for room. The complete report has the same parts without limits.
"""

import re
from collections.abc import Iterator, Sequence

from rich.cells import cell_len
from rich.text import Text

from auditor.model.report import NotRead, Report
from auditor.reports.common import headings, priorities
from auditor.reports.common.priorities import FIRST, Commands
from auditor.reports.common.problems import Problem, list_problems
from auditor.reports.common.unread import describe, list_unread
from auditor.reports.text import service_table, snippet
from auditor.reports.text.lines import EMPTY, Line, as_printed, command, elide, elide_middle, height, labeled, lay_out

ROWS, COLUMNS = 33, 80
_ROWS_OF_TEXT = 2
"""Maximum number of rows of a message, and of a fix."""
_NOT_READ = "Not read"
_CUT = " ..."
_CODE_OR_END = re.compile(r"`[^`]*`|(?P<end>\. (?=[A-Z`])|: )")
"""Matches the end of a statement, and code, which contains none."""
_NAME = re.compile(r"`[^`]*`")
_SHORTEST_STATEMENT, _LONGEST_NAME = 45, 40
"""In characters. A shorter beginning, such as "The file is rejected by GitHub.", needs the sentence after it."""


def lines(report: Report, width: int, commands: Commands) -> list[Line]:
    """Return the screen. It has at most `ROWS` rows, unless the terminal is narrow or the next command is long."""
    problems, unread = list_problems(report), list_unread(report)
    shown = priorities.select_shown(report, problems)
    screen = [
        labeled("Services", elide(headings.describe_services(report), width - len("Services: "))),
        *service_table.lines(report, width),
        EMPTY,
        labeled("Problems", headings.describe_problems(report, problems, FIRST)),
        *(line for problem in shown for line in (*_describe_problem(report, problem, width), EMPTY)),
        *([] if shown else [EMPTY]),
        labeled(_NOT_READ, _summarize_unread(unread, width - len(f"{_NOT_READ}: "))),
        *command("Next", priorities.find_next(report, problems, unread, commands), width),
    ]
    return screen if height(screen, width) <= ROWS else [line for line in screen if line is not EMPTY]


def closing(report: Report, problems: Sequence[Problem], width: int, commands: Commands) -> Iterator[Line]:
    """Yield the last two parts without limits."""
    unread = list_unread(report)
    yield labeled(_NOT_READ, "" if unread else "nothing")
    for entry in unread:
        yield Line(Text.assemble("- ", (describe(entry), "bold"), f". {entry.instruction}".rstrip()), 2, 2, True)
    step = priorities.find_next(report, problems, unread, commands)
    yield from command("Next", "auditor doctor" if step.endswith(" -v") else step, width)  # these are the details


def numbered(problem: Problem, message: str, width: int) -> list[Line]:
    """Return the rows of a message after the number of its problem."""
    number = Text.assemble((f"{problem.number}. ", "bold red" if problem.enforced else "bold"))
    first, *others = lay_out([Line(Text(message, "bold"), len(number))], width)
    return as_printed([number + first[len(number) :], *others])


def _describe_problem(report: Report, problem: Problem, width: int) -> Iterator[Line]:
    yield from _limit(numbered(problem, _shorten(problem, width), width), width)
    yield from snippet.locate(report, problem.finding, width, others=len(problem.other_places), is_short=True)
    fix = _label_fix(problem.short_fix)
    yield from _limit(
        _label_fix(_shorten_names(problem.short_fix)) if height(fix, width) > _ROWS_OF_TEXT else fix, width
    )


def _label_fix(text: str) -> list[Line]:
    return [Line(Text.assemble(("Fix: ", "bold green"), text), snippet.INDENT)]


def _shorten_names(text: str) -> str:
    return _NAME.sub(lambda name: elide_middle(name[0], _LONGEST_NAME), text)


def _shorten(problem: Problem, width: int) -> str:
    """Return the message without the last sentences or details for which there is no room, and then with
    shorter names. A short beginning states too little, so it keeps what follows."""

    def is_long(text: str) -> bool:
        return bool(numbered(problem, text, width)[_ROWS_OF_TEXT:])

    message = problem.message
    ends = [match.start() for match in _CODE_OR_END.finditer(message) if match["end"]]
    for end in reversed(ends):
        if is_long(message) and end >= _SHORTEST_STATEMENT:
            message = f"{message[:end]}."
    return _shorten_names(message) if is_long(message) else message


def _limit(text: list[Line], width: int) -> list[Line]:
    """Return the first rows of a text. A narrow terminal gets more rows for the same text."""
    rows, most = list(lay_out(text, width)), -(-_ROWS_OF_TEXT * COLUMNS // width)
    if rows[most:]:
        last = rows[most - 1]
        while last.cell_len > width - len(_CUT):
            words, space, _ = last.plain.rpartition(" ")
            last = last[: len(words) if space and words.strip() else -1]
        rows[most - 1] = last.append(_CUT)
    return as_printed(rows[:most])


def _summarize_unread(unread: Sequence[NotRead], room: int) -> str:
    """Return as many entries as fit in one line, and the number of the others."""
    texts = [describe(entry) for entry in unread]
    for count in range(min(len(texts), room), 0, -1):
        others = [f"{len(texts) - count:,} more"] if texts[count:] else []
        if cell_len(text := ", ".join([*texts[:count], *others])) <= room:
            return text
    others = [f"{len(texts) - 1:,} more"] if texts[1:] else []
    return ", ".join([elide(texts[0], room - len(", ".join(["", *others]))), *others]) if texts else "nothing"
