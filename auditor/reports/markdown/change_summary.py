"""The visible part of a comparison: the verdict, the number of people, the paths before and after, one entry for each
cause, and what is fixed."""

from auditor.model.comparison import Comparison, Edit
from auditor.model.report import Report
from auditor.reports.common import causes, change_answer, change_entries, changes, unverified
from auditor.reports.common.change_entries import Entry, Summary
from auditor.reports.common.readiness import change_marks
from auditor.reports.common.shared import web_url
from auditor.reports.common.words import sentences
from auditor.reports.markdown.diagram import diagram
from auditor.reports.markdown.escaping import link, text
from auditor.reports.markdown.page import (
    LONGEST,
    MOST_LINES,
    fix_lines,
    linked_location,
    list_item,
    paragraphs,
    prose,
    quote,
    with_breaks,
)
from auditor.words import capitalize, plural, shorten, shorten_list

SIGNS = {0: "✅", 1: "❌", 3: "❓"}
"""Exit code of the comparison -> sign."""
_LEVELS = {"fails": "❌", "warns": "⚠️", "unknown": "❓"}
MOST_ACCEPTED = 5
"""Number of waivers and confirmations in the visible part."""
_MOST_ENTRIES = 7
_MOST_OTHERS = 2


def head(report: Report, comparison: Comparison, entries: list[Entry]) -> str:
    """Return at most `MOST_LINES` lines."""
    opening, closing = _opening(report, comparison), _closing(report, comparison)
    is_blocked = comparison.of_change and bool(comparison.exit_code)
    results = changes.results_by_key(report, comparison.differences)
    shown = [(entry, change_entries.summarize(report, entry, results)) for entry in entries[:_MOST_ENTRIES]]
    for count, detailed in change_entries.layouts(len(shown)):
        items = [
            line
            for number, (entry, summary) in enumerate(shown[:count], 1)
            for line in _item(report, number, entry, summary, detailed=number <= detailed)
        ]
        more = [f"The details list {plural(len(entries) - count, 'more cause')}."] * (len(entries) > count)
        causes_first = [*opening[:2], items, more, *opening[2:]]
        lines = paragraphs([*(causes_first if is_blocked else [*opening, items, more]), *closing])
        if len(lines) <= MOST_LINES:
            break
    return "\n".join(lines)


def harmless_line(report: Report, comparison: Comparison) -> str:
    """Return the only line for a harmless change."""
    sign = "➖" if change_answer.describe_limits(report, comparison) else SIGNS[0]
    return f"**auditor:** {sign} {prose(change_answer.describe_in_one_line(report, comparison))}"


def _opening(report: Report, comparison: Comparison) -> list[list[str]]:
    """Return the verdict, the numbers and the diagram."""
    answer, counts = change_answer.headline(report, comparison), changes.count_all(comparison)
    changed, unchanged = changes.headlines(comparison)
    brief, unknown = comparison.of_change, change_answer.list_unknown(report, comparison)
    if not answer:
        answer, counts = (", ".join(counts[:2]), counts[2:]) if comparison.exit_code and counts else (changed, [])
    sign = SIGNS.get(comparison.exit_code, "❌")
    if not comparison.exit_code:
        is_relaxed = any(setting.switches_off for setting in comparison.settings)
        if is_relaxed or change_answer.is_riskier(comparison):
            sign = "⚠️"
        elif comparison.unread or unknown:
            sign = "➖"
    texts = [
        describe(report, comparison, brief=brief) for describe in (change_answer.numbers, change_answer.assumptions)
    ]
    texts += change_marks.describe_marks(comparison)
    texts += [sentences([capitalize(", ".join(counts)), "" if brief else unchanged]), *unknown]
    rows = change_answer.rows(report, comparison)
    return [
        [f"## auditor: {sign} {prose(answer)}"],
        with_breaks(map(prose, texts)),
        diagram([(row.side, row.number, row.service, row.path) for row in rows]) if rows else [],
    ]


def _closing(report: Report, comparison: Comparison) -> list[list[str]]:
    """Return what is not verified, what is fixed, and what is compared."""
    warning, fixed = unverified.describe_findings(report, comparison), change_answer.describe_fixed(report, comparison)
    files = shorten_list([quote(setting.file) for setting in comparison.settings if not setting.is_applied], 3)
    settings = f" The change edits {files}, which this check did not apply." if files else ""
    accepted = changes.list_acceptances(comparison)
    listed = [f"- {text(shorten(one, LONGEST))}" for one in accepted[:MOST_ACCEPTED]]
    listed += [f"- The details list {len(accepted) - MOST_ACCEPTED} more."] * (len(accepted) > MOST_ACCEPTED)
    return [
        ["**Waivers and confirmations in this change:**", *listed] if accepted else [],
        [f"❓ **Not verified:** {prose(warning)}"] if warning else [],
        [f"✅ **Fixed:** {prose(fixed)}."] if fixed else [],
        [prose(changes.basis(report, comparison)) + settings],
    ]


def _item(report: Report, number: int, entry: Entry, summary: Summary, *, detailed: bool) -> list[str]:
    """Return an entry with its title, its changed line and its fix."""
    counts = ", ".join([*filter(None, [summary.severity]), *changes.count_differences(entry.differences)])
    lines = [f"{_LEVELS[summary.level]} **{prose(summary.title)}**" + (f" ({counts})" if counts else "")]
    where = _describe_edit(report, summary) if summary.at is not None else ""
    if summary.cause:
        url = web_url(causes.url(entry.cause.cause)) if entry.cause is not None else ""
        where = prose(summary.cause) + (f" ({link('details', url)})" if url else "")
    if not detailed or not where:
        lines.append(" ".join(filter(None, [where and f"{where}.", prose(summary.message)])))
    else:
        lines += [where, prose(summary.message)]
    lines.append(prose(summary.path))
    if detailed and summary.others:
        lines.append(f"Also: {prose(shorten_list(summary.others, _MOST_OTHERS, '; '))}.")
    fix, example = fix_lines(summary.fix, summary.example if detailed else "")
    return list_item(number, [*lines, fix], example)


def _describe_edit(report: Report, summary: Summary) -> str:
    """Return "`ci.yml:12` adds 7 lines". A comment is stored, so it quotes none of them."""
    assert summary.at is not None
    where, edit = linked_location(report, summary.at), summary.edit
    if not isinstance(edit, Edit):
        return where
    if not edit.added:
        return f"After {where}, the change removes {plural(edit.removed, 'line')}"
    if edit.added == edit.removed:
        return f"{where} changes {plural(edit.added, 'line')}"
    removal = f", and removes {plural(edit.removed, 'line')}" if edit.removed else ""
    return f"{where} adds {plural(edit.added, 'line')}{removal}"
