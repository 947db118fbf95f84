"""What the first screen has no part for, but people must act on: errors in auditor.yaml, failed sources, errors of
controls, and exceptions that no longer hold. The command prints these on stderr."""

from collections.abc import Iterator

from auditor.model.record import group_by
from auditor.model.report import Report
from auditor.reports.common import question_list, regressions, shared, unapplied, unread, view
from auditor.reports.common.baseline import list_notices
from auditor.reports.common.words import sentences
from auditor.words import plural, shorten_lines

_MOST = 3
"""Maximum number of warnings of one kind."""


def list_warnings(report: Report) -> Iterator[str]:
    """Yield each warning as sentences."""
    mistakes = (each for each in question_list.list_entries(report) if each.is_setup)
    yield from shorten_lines([_describe_mistake(each) for each in mistakes], _MOST)
    failed = (each for each in unread.list_failed(report) if each.how == unread.FAILED)
    yield from shorten_lines([f"Could not read {each.what}. {each.instruction}" for each in failed], _MOST)
    yield from shorten_lines(_list_errors(report), _MOST)
    yield from shorten_lines(list(map(unapplied.describe, unapplied.list_unapplied(report))), _MOST)
    yield from (text for text in list_notices(report) if text not in report.notices)  # those change no result today
    if report.regressions is not None or regressions.lacks_store(report):
        yield f"Exit code {report.exit_code}: {view.explain_exit_code(report)}."


def _describe_mistake(entry: question_list.Entry) -> str:
    location = f"{entry.location}: " if entry.location else ""
    return "\n  ".join([location + sentences([entry.text, entry.instruction]), *entry.example.splitlines()])


def _list_errors(report: Report) -> list[str]:
    """Return the causes of errors with what to do, the most frequent first."""
    results = (result for result in report.results if result.status == "error" and result.enforced)
    groups = group_by((shared.unknown_reasons(report, result)[0] for result in results), lambda cause: cause.reason)
    ordered = sorted(groups.values(), key=len, reverse=True)
    return [f"{plural(len(same), 'error')}: {sentences([same[0].reason, same[0].hint])}" for same in ordered]
