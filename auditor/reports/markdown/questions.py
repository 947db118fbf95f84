"""The questions in Markdown."""

from msgspec.structs import replace

from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import question_list
from auditor.reports.common.question_list import Entry
from auditor.reports.markdown.escaping import code, link, text
from auditor.reports.markdown.page import LONGEST, MOST_NAMES, Section, prose, quote
from auditor.words import shorten, shorten_list


def sections(report: Report) -> list[Section]:
    """Return a section for each state."""
    entries = question_list.list_entries(report)
    return [
        Section(
            question_list.TITLES[state],
            [_list_item(report, entry) for entry in question_list.merge_repeated(same)],
            count=len(same),
        )
        for state, same in group_by(entries, lambda entry: entry.state).items()
    ]


def _describe(entry: Entry) -> str:
    parts = [f"**{entry.title}**", prose(entry.text), link(quote(entry.location), entry.url) if entry.location else ""]
    parts += [f"({text(entry.effect)})"] if entry.effect else []
    parts += [code(entry.short_id)] if entry.id else []
    parts += [prose(entry.instruction), code(shorten(entry.example, LONGEST)) if entry.example else ""]
    return " ".join(filter(None, parts))


def _list_item(report: Report, entry: Entry) -> str:
    """Return an entry, with the unknown results of an open question by control."""
    results = [report.results[index] for index in entry.results] if entry.state == "open" else []
    lines = [
        f"  - {code(control)}{'' if same[0].enforced else ' (advice)'} "
        + shorten_list([code(subject) for subject in dict.fromkeys(result.subject for result in same)], MOST_NAMES)
        for control, same in group_by(results, lambda result: result.control).items()
    ]
    whole = replace(entry, text=f"{entry.text} {entry.detail}".strip())
    return "\n".join([f"- {_describe(whole)}", *lines])
