"""The location of a finding with its source line, as a compiler prints them."""

import re

from msgspec.structs import replace
from rich.cells import cell_len
from rich.text import Text

from auditor.model.report import Finding, Report
from auditor.reports.common import shared
from auditor.reports.common.words import escape_line
from auditor.reports.text import quoting
from auditor.reports.text.lines import Line, elide, keep_end, unbroken
from auditor.words import and_more

INDENT = 3
_CODE = re.compile(r"(\b[Jj]ob )?`([^`]*)`")
_COMMENT = re.compile(r"\s+#\s.*")
_BLOCK = re.compile(r": [|>][+-]?$")
_ONLY_KEY = re.compile(r"\s*(?:- )?[\w.-]+:\s*")
_REST_OF_WORD = re.compile(r"^(?:\$\{\{[^{}]*\}\}|\S)*")
_CONTEXT = 12
"""Number of characters before the span that a shortened line tries to keep."""


def locate(report: Report, finding: Finding, width: int, *, others: int = 0, is_short: bool = False) -> list[Line]:
    """Return the `-->` line, and the source line if the file is in the checkout. `others`: the number of further
    locations. `is_short`: the location fits in one row, and an object of a cluster has no command."""
    excerpt, evidence = quoting.read_excerpt(report, finding.at), []
    if _has_quote(finding, excerpt):
        number = _find_span(finding, excerpt)[0]
        gutter = f"{number} │ "
        room = width - INDENT - len(gutter)
        quoted = Text(elide(_shorten(finding, excerpt, room), room))
        evidence = [Line(Text.assemble((gutter, "dim"), quoted, no_wrap=True), INDENT)]
        finding = replace(finding, at=replace(finding.at, line=number))
    where, more = shared.name_location(report, finding), and_more(others)
    if is_short:
        where = keep_end(where, width - INDENT - len(f"--> {more}"))
    elif (command := shared.location(report, finding)) != where:
        evidence = [unbroken(command, INDENT + 4, "dim")]
    return [Line(Text.assemble(("--> ", "dim"), (where, "cyan"), more, no_wrap=True), INDENT), *evidence]


def _shorten(finding: Finding, excerpt: quoting.Excerpt, room: int) -> str:
    """Return the source line without its indentation. The span that the finding is about and the rest of its word, such
    as the tag of an image, end within `room` columns."""
    number, start, end = _find_span(finding, excerpt)
    source = excerpt.line(number).rstrip()
    before, span, after = (
        escape_line(part.expandtabs(4)) for part in (source[:start].lstrip(), source[start:end], source[end:])
    )
    if cell_len(before + span + after) <= room:
        return before + span + after
    value = _REST_OF_WORD.findall(after)[0]
    rest = after[len(value) :]
    free = room - len("... ") - min(len(rest), len(" ..."))
    kept = max(room - cell_len(span + after) - 4, min(_CONTEXT, free - cell_len(span + value)), 0)
    if len(before) > kept + 4:
        before = "... " + before[len(before) - kept - 1 :].partition(" ")[2]
    if cell_len(span + value) > free:
        whole, head = span + value, free // 3
        return f"{before}{whole[:head]}...{whole[head + 3 - free :]}{rest}"
    return before + span + after


def _has_quote(finding: Finding, excerpt: quoting.Excerpt) -> bool:
    """Return whether a finding has a line to quote. Settings on a server and whole workflows have none."""
    line = excerpt.line(finding.at.line)
    is_whole_file = finding.at.line == 1 and not finding.at.pointer and line.startswith("name:")
    return bool(line.strip()) and not is_whole_file


def _find_span(finding: Finding, excerpt: quoting.Excerpt) -> tuple[int, int, int]:
    """Return the line, start and end of the text that a finding is about: what the message quotes, or else the rest of the line from the
    column of the finding. A script or a step can contain the quoted text in one of its next lines. An assignment is
    preferred, and the name of the job counts only as a key."""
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
    if _BLOCK.search(line) and (text := excerpt.line(number + 1).rstrip()):  # the value begins in the next line
        return number + 1, len(text) - len(text.lstrip()), len(text)
    return number, start, start + len(_COMMENT.sub("", line[start:]))
