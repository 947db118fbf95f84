"""The section for questions: open ones first, then confirmations and assumptions."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec.structs import replace
from rich.text import Text

from auditor.analysis.questions.safe_answers import format_confirmation
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import question_list, services, unverified, view
from auditor.reports.common.question_list import Entry
from auditor.reports.common.questions import ALWAYS_ASSUMED
from auditor.reports.common.words import escape_controls, one_line
from auditor.reports.text import job_question
from auditor.reports.text.fitting import Need, Part, always, height
from auditor.reports.text.lines import EMPTY, Line
from auditor.words import plural

_MOST_OPEN, _MOST_NAMED, _MOST_ROWS = 3, 5, 7
"""Maximum number of open questions and of other entries on the first screen, and of rows that one of them can claim."""


def parts(report: Report, width: int) -> Iterator[Part]:
    """Yield the section for the first screen. Only its counts are on every screen."""
    entries, rows = question_list.list_entries(report), services.rows(report)
    yield [(Need.EXTRA, [EMPTY])] if entries else []
    if counted := question_list.count_open(report):
        yield always(Line(Text.assemble((counted, "yellow"), (" (answers: `auditor explain Q1`)", "dim")), 2, 2, True))
    jobs = unverified.questions(report)
    about_job = job_question.find_entry(report, jobs[0], entries) if jobs else None
    shown = question_list.select_open([each for each in entries if each is not about_job], _MOST_OPEN)
    is_blocking = any(row.result.status == "unknown" for row in rows[:1])
    has_entry = bool(jobs) or any(each.is_essential and each.is_entry for each in entries)  # only one can be pasted
    for entry in shown:
        if entry.is_essential:
            yield _versions(entry, width, Need.ANSWER, Need.ANSWER)
    yield job_question.part(report, jobs, about_job, width) if about_job else []
    for number, entry in enumerate(each for each in shown if not each.is_essential):
        need = Need.EXTRA if number else Need.CAUSE if entry.count > 2 else Need.DETAIL
        need = Need.LIMITS if is_blocking and entry.services else need
        yield _versions(entry, width, need, need if need == Need.LIMITS else max(need, Need.WHOLE_FIX))
    if counted := question_list.count_settled(report, rows):
        texts = ((Need.ALWAYS, question_list.count_settled(report, [])), (Need.ANSWER, counted))
        yield [(need, [Line(Text.assemble((text, "yellow"), (" (all: -v)", "dim")), 2, 2)]) for need, text in texts]
    is_failed = any(row.result.status == "fail" for row in rows)
    for number, entry in enumerate(question_list.select_settled(entries, rows, _MOST_NAMED)):
        need = Need.LIMITS if entry.is_about_jobs and not number else Need.EXTRA if is_failed else Need.DETAIL
        if entry.is_essential:
            need = Need.LIMITS if is_failed and not entry.example else Need.ANSWER
        has_answer = entry.is_entry and (entry.is_essential or not has_entry)
        has_entry = has_entry or has_answer
        if entry.is_entry and not entry.is_essential:  # a platform
            need = Need.EXTRA if is_failed else Need.LIMITS
            yield _versions(entry, width, need, need)[1:] if has_answer else []
        else:
            yield _versions(entry, width, need, need)[: 1 + has_answer]
    if any(row.is_met for row in rows):
        yield [(Need.EXTRA if is_failed else Need.LIMITS, [Line(Text(ALWAYS_ASSUMED, "dim"), 2, 2)])]
    if count := len(report.proposed_confirmations):
        text = f"For read-only tokens: {plural(count, 'confirmation')} to paste (print: -v)"
        brief, whole = (Need.EXTRA, Need.EXTRA) if is_failed else (Need.ANSWER, Need.LIMITS)
        yield [(brief, [Line(Text(text), 2, 2)]), (whole, list(_proposals(report)))][: 1 if is_failed else 2]


def _proposals(report: Report) -> Iterator[Line]:
    """Yield the confirmations that an administrator's run provides for other tokens."""
    action = "add or replace these `confirmations` in" if report.confirmations else "add this to"
    yield Line(Text(f"For read-only tokens, {action} auditor.yaml, and name two people:"), 2, 2)
    entries = [line for entry in report.proposed_confirmations for line in format_confirmation(entry)]
    for line in entries if report.confirmations else ["confirmations:", *entries]:
        yield Line(Text(escape_controls(line), "bold"), 4, 2)


def _versions(entry: Entry, width: int, for_text: Need, for_answer: Need) -> Part:
    """Return an entry without and with its answer. A long version is shown only if there is room to spare."""
    brief = entry if entry.state == "open" else replace(entry, location="", results=())
    whole = [_head(brief, entry.title, entry.instruction), *_example(entry)]
    versions = ((for_text, [_head(brief, entry.title)]), (for_answer, whole))
    return [(need if height(lines, width) <= _MOST_ROWS else max(need, Need.DETAIL), lines) for need, lines in versions]


def _head(entry: Entry, title: str, instruction: str = "") -> Line:
    text = Text.assemble((f"{title} ", "green" if entry.state == "confirmed" else "yellow"), entry.text)
    text.append(instruction and f" {instruction}")
    text.append(entry.location and f" {entry.location}", "cyan").append(entry.effect and f" ({entry.effect})", "dim")
    return Line(text, 2, 2, keeps_code=True)


def _example(entry: Entry) -> list[Line]:
    return [Line(Text(line, "bold"), 4, 2) for line in entry.example.splitlines()]


def complete(report: Report, service: str = "") -> Iterator[Line]:
    """Yield all questions with their best answers, or those of one service."""
    entries = [each for each in question_list.list_entries(report) if not service or service in each.services]
    for state, same in group_by(question_list.merge_repeated(entries), lambda entry: entry.state).items():
        yield from (EMPTY, Line(Text(question_list.TITLES[state], "bold")))
        for entry in same:
            yield _head(replace(entry, text=f"{entry.text} {entry.detail}".strip()), f"{entry.label or '-'}:")
            yield from [Line(Text(entry.instruction), 4, keeps_code=True)] if entry.instruction else []
            yield from _example(entry)
    yield from _merging_advice(report, entries)
    yield from (EMPTY, *_proposals(report)) if report.proposed_confirmations and not service else ()
    for line in () if service else report.confirmations:
        if not line.is_valid:
            text = f"The confirmation of `{one_line(line.question)}` has no effect: {line.state}."
            yield Line(Text.assemble(("Not applied: ", "yellow"), text), 0, 2)


def _merging_advice(report: Report, entries: Sequence[Entry]) -> Iterator[Line]:
    """Yield what to consider before pasting the lines of the answers."""
    keys = [entry.example.partition(":")[0] for entry in entries]
    for key, exists in (("scope", report.scope.places), ("services", False)):
        if keys.count(key) + bool(exists) > 1:
            yield Line(Text(f"auditor.yaml can have only one `{key}`, so merge the lines that you add."), 2, 2)
    if "sources" in keys and not view.configuration_path(report):
        advice = "Run `auditor init` before you change `sources`. With this key, only the listed sources are read."
        yield Line(Text(advice), 2, 2)
