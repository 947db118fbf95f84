"""The commands that the first screen proposes. `explain` is `auditor explain` with the options for this report."""

import re
import shlex
from collections.abc import Iterator

from rich.cells import cell_len
from rich.text import Text

from auditor.model.report import Report
from auditor.reports.common.priorities import list_saved_commands
from auditor.reports.common.problems import Problem
from auditor.reports.text.fitting import Need, Part, always
from auditor.reports.text.lines import EMPTY, Line, as_printed, lay_out, unbroken

_LONGEST = 26
"""Maximum length of a command that is repeated. A longer one is printed once, at the end."""
_SHELL_WORD = re.compile(r"""(?:'[^']*'|"[^"]*"|\S)+""")
_OF_AUDIT = re.compile(r"auditor explain((?: --demo| --offline)*)")


def command(explain: str, target: object) -> str:
    """Return the command that explains a service, a problem or a question."""
    return f"{explain if len(explain) <= _LONGEST else 'explain'} {shlex.quote(str(target))}"


def beside(line: Line, hint: str, width: int) -> list[Line]:
    """Return a line with a hint at the right edge of its last row, or below it."""
    *rows, last = lay_out([line], width)
    if last.cell_len + 2 + cell_len(hint) > width:
        rows, last = [*rows, last], Text()
    last.append(" " * (width - last.cell_len - cell_len(hint))).append(hint, "dim")
    return as_printed([*rows, last])


def everything(explain: str, width: int, *, has_edits: bool, has_settings: bool) -> Part:
    """Return how to list the edits of files, or else all problems and questions. The list of settings on GitHub follows
    if there is room."""
    options = _OF_AUDIT.fullmatch(explain)
    line = Line(Text.assemble(("All of them: ", "dim"), f"auditor audit{options[1]} -v" if options else "add -v"))
    if has_edits:
        line = Line(Text.assemble(("To do: ", "dim"), command(explain, "--edits")))
    with_settings = beside(line, f"For an owner: {command(explain, '--settings')}", width)
    return always(line) + [(Need.HINT, with_settings)] * has_settings


def long_command(explain: str, target: str, width: int) -> Iterator[Line]:
    """Yield a command that the other hints abbreviate. It continues after a backslash."""
    if len(explain) <= _LONGEST:
        return
    row = "Next:"
    for word in _SHELL_WORD.findall(f"{explain} {target}"):
        if row != "Next:" and cell_len(f"{row} {word} \\") > width:
            yield unbroken(f"{row} \\", 0, "bold")
            row = " "
        row += f" {word}"
    yield unbroken(row, 0, "bold")


def saved_commands(report: Report, problems: list[Problem]) -> list[Line]:
    """Return the commands for a saved audit. They follow the screen, because a log has no limit of rows."""
    instruction, commands = list_saved_commands(report, problems)
    return [EMPTY, Line(Text(instruction)), *(unbroken(each, 2, "bold") for each in commands)] if commands else []
