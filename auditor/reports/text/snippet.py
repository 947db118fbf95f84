"""A source line with a marked span, as a compiler prints it."""

import re

from msgspec.structs import replace
from rich.cells import cell_len
from rich.text import Text

from auditor.model.report import Finding, Report
from auditor.reports.common import shared
from auditor.reports.common.words import escape_line
from auditor.reports.text import quoting
from auditor.reports.text.lines import Line, elide

_CODE = re.compile(r"(\b[Jj]ob )?`([^`]*)`")
_ASCII_END = re.compile(r"(?<![ -~])[ -~]*$")
_COMMENT = re.compile(r"\s+#\s.*")
_ONLY_KEY = re.compile(r"\s*(?:- )?[\w.-]+:\s*")
_REST_OF_WORD = re.compile(r"^(?:\$\{\{[^{}]*\}\}|\S)*")
_CONTEXT = 12
"""Number of characters before the span that a shortened line tries to keep."""


def gutter(finding: Finding) -> int:
    """Return the width of the column with line numbers."""
    return max(len(str(finding.at.line + quoting.CONTEXT)), 2)


def location(report: Report, finding: Finding, width: int) -> list[Line]:
    """Return the line that names the file or the page of a finding, with the number of the line that `quote` shows."""
    excerpt, size = quoting.read_excerpt(report, finding.at), gutter(finding)
    if _has_quote(finding, excerpt):
        finding = replace(finding, at=replace(finding.at, line=_find_span(finding, excerpt)[0]))
    where = shared.location(report, finding)
    text = Text.assemble(("┌─ ", "dim"), (where, "cyan"))
    if _is_command(report, finding, where):
        text.no_wrap = True
    elif size + 4 + cell_len(where) > width:  # a link only works on one line
        return [Line(Text(where, "cyan"))]
    return [Line(text, size + 1, 3)]


def quote(report: Report, finding: Finding, width: int, label: str = "") -> list[Line]:
    """Return the line of a finding, and the marks below it with a label."""
    excerpt = quoting.read_excerpt(report, finding.at)
    if not _has_quote(finding, excerpt):
        return [Line(Text(label), gutter(finding) + 1)] if label else []
    size = gutter(finding)
    room = width - size - 3
    number, before, span, after = _shorten(finding, excerpt, room)
    shown = Text(elide(escape_line(before + span + after), room))
    offset = cell_len(before)
    marks = "^" * max(min(cell_len(span), room - offset), 1)
    shown.stylize("bold", len(before), len(before) + len(span))
    bar = (f"{'':>{size}} │ ", "dim")
    lines = [Line(Text.assemble((f"{number:>{size}} │ ", "dim"), shown, no_wrap=True))]
    marked = Text.assemble(bar, " " * offset, (marks, "bold red"), no_wrap=True)
    if label and marked.cell_len + 1 + cell_len(label) <= width:
        return [*lines, Line(marked.append(f" {label}"))]
    return [*lines, Line(marked), *([Line(Text(label), size + 1, keeps_code=True)] if label else [])]


def _shorten(finding: Finding, excerpt: quoting.Excerpt, room: int) -> tuple[int, str, str, str]:
    """Return the number of the line, and its text before, in and after the span. The span and the rest of its word,
    such as the tag of an image, end within `room` columns."""
    number, start, end = _find_span(finding, excerpt)
    source = excerpt.line(number).rstrip()
    before, span, after = (
        escape_line(part.expandtabs(4)) for part in (source[:start], source[start:end], source[end:])
    )
    if not before.isascii():  # terminals differ in the width of emoji, and some print escape sequences instead
        before = "..." + "".join(_ASCII_END.findall(before))
    if cell_len(before + span + after) > room:
        before = before.lstrip()
    if cell_len(before + span + after) <= room:
        return number, before, span, after
    value = _REST_OF_WORD.findall(after)[0]
    rest = after[len(value) :]
    free = room - len("... ") - min(len(rest), len(" ..."))
    kept = max(room - cell_len(span + after) - 4, min(_CONTEXT, free - cell_len(span + value)), 0)
    if len(before) > kept + 4:
        before = "... " + before[len(before) - kept - 1 :].partition(" ")[2]
    if cell_len(span + value) > free:
        whole, head = span + value, free // 3
        return number, before, f"{whole[:head]}...{whole[head + 3 - free :]}", rest
    return number, before, span, after


def _is_command(report: Report, finding: Finding, where: str) -> bool:
    """Return whether a location is a command. It must stay on one line, so that people can paste it."""
    return shared.is_live(report, finding.at) and " " in where


def _has_quote(finding: Finding, excerpt: quoting.Excerpt) -> bool:
    """Return whether a finding has a line to quote. Settings on a server and whole workflows have none."""
    line = excerpt.line(finding.at.line)
    is_whole_file = finding.at.line == 1 and not finding.at.pointer and line.startswith("name:")
    return bool(line.strip()) and not is_whole_file


def _find_span(finding: Finding, excerpt: quoting.Excerpt) -> tuple[int, int, int]:
    """Return the line, start and end of the text to mark: what the message quotes, or else the rest of the line from the
    column of the finding. A script or a step can contain the quoted text in one of its next lines. An assignment is
    preferred, and the name of the job is marked only as a key."""
    line, number = excerpt.line(finding.at.line).rstrip(), finding.at.line
    indent = len(line) - len(line.lstrip())
    start = finding.at.column - 1 if indent < finding.at.column <= len(line) else indent
    is_key = bool(_ONLY_KEY.fullmatch(line))
    names = [name for is_job, name in _CODE.findall(finding.message) if len(name) > 1 and (is_key or not is_job)]
    names.sort(key=len, reverse=True)
    following = [] if is_key else excerpt.lines[number - excerpt.start + 1 :]
    for offset, text in enumerate([line, *following]):
        for name in names:
            is_distinct = not offset or (len(text) - len(text.lstrip()) >= indent and not name.isalpha())
            word = rf"(?<![\w.-]){re.escape(name)}(?![\w-])"
            if is_distinct and name in text and (match := re.search(f"{word}(?==)", text) or re.search(word, text)):
                return number + offset, match.start(), match.end()
    return number, start, start + len(_COMMENT.sub("", line[start:]))
