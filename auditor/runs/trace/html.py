"""Generate a trace as an HTML file without scripts and external resources."""

from collections.abc import Iterator
from html import escape

from auditor.reports.common.shared import escape_url
from auditor.reports.common.words import SIGNS, STATUS_NAMES, format_time, one_line
from auditor.runs.trace.page import Page, Statement

_STYLE = """
:root{--bg:#fff;--ink:#15191e;--soft:#555d67;--line:#d5d9de;--link:#1a4f9c;--pass:#1c6b3f;--fail:#b3261e;--unknown:#8a5700}
@media (prefers-color-scheme:dark){:root{--bg:#131619;--ink:#e4e7ea;--soft:#a3abb4;--line:#3a4047;--link:#8fb8f6;
--pass:#74cf9b;--fail:#ff8d84;--unknown:#e6b450}}
html{color-scheme:light dark}
body{margin:0 auto;max-width:960px;padding:32px;background:var(--bg);color:var(--ink);font:15px/1.5 system-ui,sans-serif;
overflow-wrap:anywhere}
h1{font-size:24px;line-height:1.3;margin:0}
section{display:grid;grid-template-columns:130px minmax(0,1fr);gap:4px 16px;border-top:1px solid var(--line);padding:12px 0}
h2{font-size:15px;margin:0}ul{list-style:none;margin:0;padding:0}li{padding:0 0 4px 22px;text-indent:-22px}li>*{text-indent:0}
.sign{display:inline-block;width:22px}.pass{color:var(--pass)}.fail{color:var(--fail)}.unknown{color:var(--unknown)}
a{color:var(--link)}small,.soft{color:var(--soft)}small{display:block;font-size:13px}
@media (max-width:600px){section{display:block}}
"""


def render(page: Page) -> str:
    """Return the page. The same trace always gives the same content."""
    return "".join(_render_parts(page))


def _render_parts(page: Page) -> Iterator[str]:
    name = _escape(page.name)
    yield '<!doctype html>\n<html lang="en">\n<meta charset="utf-8">\n'
    yield "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">\n"
    yield '<meta name="viewport" content="width=device-width">\n'
    yield f"<title>{name}</title>\n<style>{_STYLE}</style>\n"
    yield f'<h1>{name}</h1>\n<p class="soft">As of {_escape(format_time(page.as_of))}. {page.ending}.</p>\n'
    for section in page.sections:
        yield f"<section><h2>{_escape(section.title)}</h2>\n<ul>\n"
        yield from map(_render_statement, section.statements)
        yield "</ul></section>\n"


def _render_statement(statement: Statement) -> str:
    sign = (
        f'<span class="sign {statement.state}" title="{STATUS_NAMES[statement.state]}">{SIGNS[statement.state]}</span>'
        if statement.state
        else '<span class="sign"></span>'
    )
    text = _escape(statement.text)
    is_link = statement.page.startswith("https://")
    if is_link:
        text = f'<a href="{escape(escape_url(statement.page))}" rel="noreferrer">{text}</a>'
    details = "".join(
        f"<small>{_escape(detail)}</small>"
        for detail in (
            "" if is_link and statement.place == statement.page else statement.place,
            statement.fix and f"Fix: {statement.fix}",
        )
        if detail
    )
    return f"<li>{sign}{text}{details}</li>\n"


def _escape(text: str) -> str:
    return escape(one_line(text))
