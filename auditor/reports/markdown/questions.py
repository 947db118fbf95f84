"""The questions in Markdown."""

from msgspec.structs import replace

from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import question_list, services
from auditor.reports.common.question_list import Entry
from auditor.reports.markdown.escaping import code, link, text
from auditor.reports.markdown.page import LONGEST, MOST_NAMES, Section, Shown, prose, quote
from auditor.words import shorten, shorten_list

_MOST_OPEN, _MOST_NAMED = 2, 2
"""Maximum number of open questions, and of other entries, before the folded details."""


def summary(report: Report, rows: list[services.Row]) -> list[tuple[list[str], Shown]]:
    """Return the counts with the first entries, and a shorter version with those that a reader must not miss."""
    entries = question_list.list_entries(report)
    settled = [each for each in question_list.select_settled(entries, rows, 5) if each.is_essential or each.is_entry]
    opened = question_list.select_open(question_list.join_for_owner(entries), _MOST_OPEN)
    shown = [*opened[:_MOST_OPEN], *settled[:_MOST_NAMED]]
    answered = next((each for each in shown if each.is_entry), None)  # two lines with `services:` cannot both be pasted
    chosen = [(each, each is answered or (each.state == "open" and not each.is_entry)) for each in shown]
    counts = filter(None, [question_list.count_open(report), question_list.count_settled(report, rows)])
    counted = " ".join(f"{prose(count)}." for count in counts)
    return [
        (
            [counted, *(_describe(each, has_answer=has_answer) for each, has_answer in version)],
            {(each.label, part) for each, has_answer in version for part in (each.text, each.instruction * has_answer)},
        )
        for version in (chosen, [pair for pair in chosen if pair[0].is_essential])
    ]


def sections(report: Report, shown: Shown) -> list[Section]:
    """Return a section for each state. Of a question in the visible part, it has only the further details."""
    entries = question_list.list_entries(report)
    return [
        Section(
            question_list.TITLES[state],
            [_list_item(report, entry, shown) for entry in question_list.merge_repeated(same)],
            count=len(same),
        )
        for state, same in group_by(entries, lambda entry: entry.state).items()
    ]


def _describe(entry: Entry, *, has_answer: bool = True) -> str:
    parts = [f"**{entry.title}**", prose(entry.text), link(quote(entry.location), entry.url) if entry.location else ""]
    parts += [f"({text(entry.effect)})"] if entry.effect else []
    parts += [code(entry.short_id)] if entry.id else []
    if has_answer:
        parts += [prose(entry.instruction), code(shorten(entry.example, LONGEST)) if entry.example else ""]
    return " ".join(filter(None, parts))


def _list_item(report: Report, entry: Entry, shown: Shown) -> str:
    """Return an entry, with the unknown results of an open question by control."""
    results = [report.results[index] for index in entry.results] if entry.state == "open" else []
    lines = [
        f"  - {code(control)}{'' if same[0].enforced else ' (advice)'} "
        + shorten_list([code(subject) for subject in dict.fromkeys(result.subject for result in same)], MOST_NAMES)
        for control, same in group_by(results, lambda result: result.control).items()
    ]
    if is_above := (entry.label, entry.text) in shown:
        entry = replace(entry, text="See above.", location="")
    has_answer = not (is_above and (entry.label, entry.instruction) in shown)
    whole = replace(entry, text=f"{entry.text} {entry.detail}".strip())
    return "\n".join([f"- {_describe(whole, has_answer=has_answer)}", *lines])
