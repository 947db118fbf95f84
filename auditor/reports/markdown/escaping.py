"""Escaping for Markdown: untrusted text creates no links, mentions, HTML or markup."""

import re
from collections.abc import Iterable

from auditor.reports.common.shared import escape_url
from auditor.reports.common.words import escape_controls, escape_workflow_commands, one_line

_BREAK = "\u200b"
"""A zero-width space prevents references and mentions on GitHub and GitLab. A backslash does not, because both search
the rendered text."""
_MARKUP = re.compile(
    r"""
    (?P<copied>
        (?<![a-z0-9]) [a-z0-9]{1,20} :// \S* [^\s.,;:!?)\]'"]  # URLs
        | (?<![^\W_]) [0-9a-f]{7,40} (?![^\W_])           # commits; a digest is longer
    )
    | (?P<reference>
        @                                                 # people, teams and email addresses
        | (?<![^\W_]) (?: www (?=\.) | (?:mailto|xmpp) (?=:) )
        | (?<![^\W_]) G[HL]- (?=\d)                       # issues
        | [#!$&] (?=\d)                                   # issues, merge requests, snippets, epics
        | [%~] (?=[\w"])                                  # milestones, labels
    )
    | [\\*_\[\]#|~!$&<>`]
    """,
    re.VERBOSE | re.IGNORECASE,
)
_ESCAPED = {"&": "&amp;", "<": "&lt;", ">": "&gt;"} | {sign: "\\" + sign for sign in "\\*_[]#|~!$`"}
_REFERENCED = re.compile(r"https://github\.com/(?=[^/]+/[^/]+/(?:pull|issues|discussions)/\d)")
_LINE_START = re.compile(r"(\d{1,9}(?=[.)](?:\s|$))|(?=[-+=/]|::))")
"""The start of lists, rules, headings, GitLab quick actions and log commands."""


def text(source: str) -> str:
    """Return one line of escaped text. Text between two backticks is code."""
    parts = one_line(source).split("`")
    if len(parts) % 2 == 0:
        parts[-2:] = ["`".join(parts[-2:])]
    markdown = "".join(
        _MARKUP.sub(_escape, part) if number % 2 == 0 else code(part) for number, part in enumerate(parts)
    )
    list_marker = _LINE_START.match(markdown)
    return f"{list_marker[1]}\\{markdown[len(list_marker[1]) :]}" if list_marker else markdown


def _escape(match: re.Match[str]) -> str:
    """Return a match without its effect in Markdown. Addresses and commits become code, so that people can copy
    them."""
    if match["copied"]:
        return code(match[0])
    escaped = "".join(_ESCAPED.get(sign, sign) for sign in match[0])
    return escaped + _BREAK if match["reference"] else escaped


def code(source: str) -> str:
    """Return a code span, which is delimited by more backticks than the text contains. Returns an empty string for an
    empty text."""
    source = one_line(source)
    if not source:
        return ""
    fence = "`" * (max((len(run) for run in re.findall("`+", source)), default=0) + 1)
    pad = " " if source.startswith("`") or source.endswith("`") else ""
    return f"{fence}{pad}{source}{pad}{fence}"


def link(label: str, page: str) -> str:
    """Return the Markdown `label` as a link if `page` is a URL. Links to issues and pull requests use
    `redirect.github.com`, so that GitHub does not add a reference to them."""
    if not page.startswith(("https://", "http://")):
        return label
    return f"[{label}]({_REFERENCED.sub(r'https://redirect.github.com/', escape_url(page))})"


def code_block(source: str, language: str = "yaml") -> str:
    """Return a code block, which is delimited by more backticks than the text contains."""
    source = escape_workflow_commands(escape_controls(source))
    fence = "`" * max(3, max((len(run) for run in re.findall("`+", source)), default=0) + 1)
    return f"{fence}{language}\n{source}\n{fence}"


def table(head: Iterable[str], rows: Iterable[Iterable[str]]) -> str:
    """Return a table. The cells are Markdown without an unescaped `|`."""
    columns = list(head)
    lines = [columns, ["---"] * len(columns), *(list(row) for row in rows)]
    return "\n".join("| " + " | ".join(cells) + " |" for cells in lines)
