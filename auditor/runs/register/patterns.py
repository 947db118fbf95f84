"""A reading keeps only the tickets of a description. After an edit of `changes.ticket`, it must be read again."""

from collections.abc import Iterable

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.readings import ChangeRecord, Reading, Request, Span


def is_searched(record: ChangeRecord, pattern: str) -> bool:
    """Return whether a record has all matches of a pattern in its description."""
    request = record.request
    return not pattern or request is None or request.tickets is UNSET or pattern in request.tickets


def is_span_searched(span: Span, pattern: str) -> bool:
    """Return whether each change of a span has all matches of a pattern."""
    return all(is_searched(record, pattern) for record in span.changes)


def select_searched(readings: Iterable[Reading], pattern: str) -> list[Reading]:
    """Return the readings without the spans that must be read again."""
    return [replace(each, spans=[span for span in each.spans if is_span_searched(span, pattern)]) for each in readings]


def add_patterns(first: Request, later: Request) -> Request:
    """Return the first request with the tickets of the patterns that only the later one was read with."""
    if first.tickets is UNSET or later.tickets is UNSET:
        return first
    has_new_tickets = any(later.tickets[pattern] for pattern in later.tickets.keys() - first.tickets.keys())
    # an edit between the two readings can have added these tickets
    edited = max(first.edited, later.edited) if has_new_tickets else first.edited
    return replace(first, tickets=later.tickets | first.tickets, edited=edited)
