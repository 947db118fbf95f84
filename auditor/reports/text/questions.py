"""The section for questions: open ones first, then confirmations and assumptions."""

from collections.abc import Iterator, Sequence

from msgspec.structs import replace
from rich.text import Text

from auditor.analysis.questions.commands import CONFIRM, list_login_commands
from auditor.analysis.questions.identities import UNLISTED
from auditor.analysis.questions.safe_answers import format_confirmation
from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import question_list, services, unapplied, unverified, view
from auditor.reports.common.question_list import Entry
from auditor.reports.common.questions import ALWAYS_ASSUMED
from auditor.reports.common.words import escape_controls, one_line
from auditor.reports.text import hints, job_question, unread_settings
from auditor.reports.text.fitting import SPACE, Need, Part, height
from auditor.reports.text.lines import EMPTY, Line, unbroken
from auditor.words import more_lines, plural

_MOST_OPEN, _MOST_NAMED, _MOST_ROWS = 3, 8, 7
"""Maximum number of open questions and of other entries on the first screen, and of rows that one of them can claim."""


def parts(report: Report, width: int, explain: str) -> Iterator[Part]:
    """Yield the questions and assumptions that the answer on the first screen depends on."""
    entries, rows = question_list.list_entries(report), services.rows(report)
    basis = [each for each in entries if each.state != "open" and each.services and not each.is_entry]
    is_met = bool(rows) and all(row.is_met for row in rows)
    basis = basis if is_met else []
    named = {each.label for each in basis}
    found = [
        _basis(basis, explain, Need.WHOLE_FIX if report.exit_code else Need.PATHS),
        [(Need.DETAIL, [Line(Text(ALWAYS_ASSUMED, "dim"), 2, 2)])] if is_met else [],
        *_declarations(report, [each for each in entries if each.label not in named], rows, width),
        *_open(report, entries, rows, width, explain),
    ]
    if (count := _count_proposals(report)) and not appendix(report):
        text = f"For read-only tokens: {plural(count, 'confirmation')} to add with `auditor confirm`"
        found.append([(Need.LIMITS, [Line(Text(text), 2, 2)])])
    if any(found):
        yield from (SPACE, *found)


def appendix(report: Report) -> list[Line]:
    """Return a few proposed confirmations, if no service fails. They follow the screen, so that they displace no
    assumption."""
    return [EMPTY, *_proposals(report)] if 0 < _count_proposals(report) <= _MOST_OPEN else []


def _count_proposals(report: Report) -> int:
    """Return the number of confirmations for other tokens. It is 0 if a service fails, and for the saved audit of a job,
    whose own token decides."""
    if not report.proposed_confirmations or report.saved_as:
        return 0
    has_failure = any(row.result.status == "fail" for row in services.rows(report))
    return 0 if has_failure else len(report.proposed_confirmations)


def _basis(entries: Sequence[Entry], explain: str, need: Need) -> Part:
    """Return the assumptions and confirmations behind a passed answer. `need` applies to all but the first."""
    groups = list(group_by(entries, lambda each: (each.state, each.text)).values())
    lines = [
        _head(replace(each, location="", results=()), each.label if each.state == "assumed" else each.title)
        for each, *_ in groups[:_MOST_NAMED]
    ]
    part: Part = []
    for count in range(1, len(lines) + 1):
        rest = len(entries) - count
        more = [Line(Text(f"{text} (all: -v)", "dim"), 2) for text in more_lines(rest)]
        part.append((Need.ANSWER if count == 1 else need, lines[:count] + more))
    if first := next((each for each in entries if each.state == "assumed"), None):
        hint = unbroken(f"To confirm one: {hints.command(explain, first.short_id)}", 2)
        part.append((max(need, Need.SPACE), [*part[-1][1], EMPTY, hint]))
    return part


def _declarations(report: Report, entries: list[Entry], rows: list[services.Row], width: int) -> Iterator[Part]:
    """Yield the guesses about what deploys production. Only one has a line to paste, because lines can conflict."""
    has_entry = bool(unverified.questions(report)) or any(each.is_essential and each.is_entry for each in entries)
    is_failed = any(row.result.status == "fail" for row in rows)
    for number, entry in enumerate(question_list.select_settled(entries, rows, _MOST_OPEN)):
        if entry.is_entry and (entry.is_essential or not has_entry):
            need = Need.CONTEXT if entry.is_essential else Need.EXTRA if is_failed else Need.LIMITS
            yield _versions(entry, width, need)[not entry.is_essential :]
            has_entry = True
        elif (entry.is_about_jobs and not number) or (entry.is_essential and len(rows) == 1):
            yield _versions(entry, width, Need.ANSWER if entry.is_about_jobs else Need.LIMITS)[:1]


def _open(report: Report, entries: list[Entry], rows: list[services.Row], width: int, explain: str) -> Iterator[Part]:
    """Yield the open questions that decide the answer or the exit code, and those that another token answers."""
    jobs = unverified.questions(report)
    about_job = job_question.find_entry(report, jobs[0], entries) if jobs else None
    versions = job_question.part(report, jobs, about_job, width) if about_job else []
    if unread_settings.are_decisive(report) and any(each.is_essential and each.is_entry for each in entries):
        versions = [(Need.DETAIL, lines) for _, lines in versions]  # the screen already has a line to paste
    yield versions
    unknown = {row.name for row in rows if row.result.status == "unknown"}
    token_step = one_line(unverified.next_step(report))
    printed = token_step if unread_settings.are_decisive(report) else None

    def weigh(entry: Entry) -> Need:
        if entry.is_setup or list_login_commands(entry.instruction):
            return Need.SETUP
        if entry.is_essential or (entry.state == "open" and entry.id.endswith(f"#{UNLISTED}")):
            return Need.ANSWER
        if report.exit_code == 3 and entry.results:
            return Need.PATHS
        if not unknown.isdisjoint(entry.services):
            return Need.CAUSE if printed else Need.PATHS
        return Need.CAUSE if report.exit_code > 1 or not rows else Need.EXTRA

    others = question_list.join_for_owner(
        [each for each in entries if each is not about_job and each.instruction != printed]
    )
    needed = sorted(
        (each for each in others if weigh(each) != Need.EXTRA), key=lambda each: min(weigh(each), Need.PATHS)
    )
    shown = question_list.select_open(needed, _MOST_OPEN)
    if not any(entry.instruction == token_step for entry in shown):  # many errors in auditor.yaml must not displace it
        shown += [entry for entry in needed if entry.is_setup and entry.instruction == token_step]
    yield from (_versions(entry, width, weigh(entry)) for entry in shown)
    first = next((each for each in shown if each.label), None)
    if first and first.id and not printed and (unknown or report.exit_code == 3):
        yield [(Need.HINT, [unbroken(f"All answers: {hints.command(explain, first.short_id)}", 2, "dim")])]


def _proposals(report: Report) -> Iterator[Line]:
    """Yield the confirmations that an administrator's run provides for other tokens."""
    action = "add or replace these `confirmations` in" if report.confirmations else "add this to"
    yield Line(Text("For read-only tokens, let two people confirm what this audit has read:"), 2, 2)
    yield unbroken(CONFIRM, 4, "bold")
    yield Line(Text(f"Or {action} auditor.yaml, and name two people:"), 2, 2)
    entries = [line for entry in report.proposed_confirmations for line in format_confirmation(entry)]
    for line in entries if report.confirmations else ["confirmations:", *entries]:
        yield unbroken(escape_controls(line), 4, "bold")


def _versions(entry: Entry, width: int, need: Need) -> Part:
    """Return an entry without and with its answer. A long version is shown only if there is room to spare,
    unless the audit needs it to be complete."""
    brief = entry if entry.state == "open" else replace(entry, location="", results=())
    versions = [_head(brief, entry.title)], [_head(brief, entry.title, entry.instruction), *_example(entry)]
    if need == Need.SETUP:
        return [(need, lines) for lines in versions]
    return [(need if height(lines, width) <= _MOST_ROWS else max(need, Need.DETAIL), lines) for lines in versions]


def _head(entry: Entry, title: str, instruction: str = "") -> Line:
    text = Text.assemble((f"{title} ", "green" if entry.state == "confirmed" else "yellow"), entry.text)
    text.append(instruction and f" {instruction}")
    location = f"Evidence: `{entry.location}`" if entry.is_command else entry.location
    text.append(entry.location and f" {location}", "cyan").append(entry.effect and f" ({entry.effect})", "dim")
    return Line(text, 2, 2, keeps_code=True)


def _example(entry: Entry) -> list[Line]:
    return [unbroken(line, 4, "bold") for line in entry.example.splitlines()]


def complete(report: Report, service: str = "") -> Iterator[Line]:
    """Yield all questions with their best answers, or those of one service."""
    entries = [each for each in question_list.list_entries(report) if not service or service in each.services]
    for state, same in group_by(question_list.merge_repeated(entries), lambda entry: entry.state).items():
        yield from (EMPTY, Line(Text(question_list.TITLES[state], "bold")))
        for entry in same:
            head = _head(replace(entry, text=f"{entry.text} {entry.detail}".strip()), f"{entry.label or '-'}:")
            head.text.append(entry.short_id and f" {entry.short_id}", "dim")
            yield head
            yield from [Line(Text(entry.instruction), 4, keeps_code=True)] if entry.instruction else []
            yield from _example(entry)
    yield from _merging_advice(report, entries)
    yield from (EMPTY, *_proposals(report)) if report.proposed_confirmations and not service else ()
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
