"""The section for questions: open ones first, then confirmations and assumptions."""

from collections.abc import Iterator, Sequence

from rich.text import Text

from auditor.analysis.questions.commands import CONFIRM
from auditor.analysis.questions.safe_answers import format_confirmation
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import question_list, unapplied, view
from auditor.reports.common.question_list import Entry
from auditor.reports.common.words import escape_controls
from auditor.reports.text.lines import EMPTY, Line, unbroken


def proposals(report: Report) -> Iterator[Line]:
    """Yield the confirmations that an administrator's run provides for other tokens."""
    if not report.proposed_confirmations:
        return
    yield EMPTY
    action = "add or replace these `confirmations` in" if report.confirmations else "add this to"
    yield Line(Text("For read-only tokens, let two people confirm what this audit has read:"), 2, 2)
    yield unbroken(CONFIRM, 4, "bold")
    yield Line(Text(f"Or {action} auditor.yaml, and name two people:"), 2, 2)
    entries = [line for entry in report.proposed_confirmations for line in format_confirmation(entry)]
    for line in entries if report.confirmations else ["confirmations:", *entries]:
        yield unbroken(escape_controls(line), 4, "bold")


def _head(entry: Entry) -> Line:
    label = f"{entry.label or '-'}: ", "green" if entry.state == "confirmed" else "yellow"
    text = Text.assemble(label, f"{entry.text} {entry.detail}".strip())
    location = f"Evidence: `{entry.location}`" if entry.is_command else entry.location
    text.append(entry.location and f" {location}", "cyan").append(entry.effect and f" ({entry.effect})", "dim")
    return Line(text.append(entry.short_id and f" {entry.short_id}", "dim"), 2, 2, keeps_code=True)


def complete(report: Report, service: str = "") -> Iterator[Line]:
    """Yield all questions with their best answers, or those of one service."""
    entries = [each for each in question_list.list_entries(report) if not service or service in each.services]
    for state, same in group_by(question_list.merge_repeated(entries), lambda entry: entry.state).items():
        yield from (EMPTY, Line(Text(question_list.TITLES[state], "bold")))
        for entry in same:
            yield _head(entry)
            yield from [Line(Text(entry.instruction), 4, keeps_code=True)] if entry.instruction else []
            yield from (unbroken(line, 4, "bold") for line in entry.example.splitlines())
    yield from _merging_advice(report, entries)
    yield from () if service else proposals(report)
    for text in () if service else unapplied.describe_unreported(report):
        yield Line(Text.assemble((f"{unapplied.TITLE}: ", "yellow"), text), 0, 2)


def _merging_advice(report: Report, entries: Sequence[Entry]) -> Iterator[Line]:
    """Yield what to consider before pasting the lines of the answers."""
    keys = [entry.example.partition(":")[0] for entry in entries]
    for key, exists in (("scope", report.scope.places), ("services", False)):
        if keys.count(key) + bool(exists) > 1:
            yield Line(Text(f"auditor.yaml can have only one `{key}`, so merge the lines that you add."), 2, 2)
    if "sources" in keys and not view.configuration_path(report):
        advice = "Run `auditor init` before you change `sources`. With this key, only the listed sources are read."
        yield Line(Text(advice), 2, 2)
