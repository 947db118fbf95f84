"""The test "requested": a change refers to a ticket, or is a standard change."""

from collections.abc import Iterable

from auditor.analysis.descriptions import search_tickets
from auditor.model.readings import ChangeRecord, Reading
from auditor.model.register import RegisterSettings, TestResult
from auditor.policy.waivers import matches_any
from auditor.runs.register.facts import Change
from auditor.runs.register.patterns import is_searched
from auditor.runs.register.words import explain, join_names, unknown

_NOT_CONFIGURED = TestResult(
    status="not_applicable",
    detail=r"No ticket pattern is configured. Add one to auditor.yaml, such as `changes: {ticket: 'PAY-\d+'}`.",
)
_OTHER_PATTERN = (
    "The description was read before `changes.ticket` had its current value. The next audit reads it again, and so does "
    "`auditor changes`."
)


class Tickets:
    """The settings under `changes`. Raises ConfigurationError if the pattern cannot be searched."""

    def __init__(self, settings: RegisterSettings, readings: Iterable[Reading] = ()) -> None:
        """Search all texts of the readings at once, because each search starts a process."""
        self._pattern = settings.ticket
        self._standard = [account.lower() for account in settings.standard]
        self._found: dict[str, list[str]] = {}
        records = (record for reading in readings for span in reading.spans for record in span.changes)
        if self._pattern:
            self._search_all(text for record in records for text in _places(record).values())

    def _search_all(self, texts: Iterable[str]) -> None:
        self._found |= search_tickets(self._pattern, texts)

    def search(self, record: ChangeRecord) -> dict[str, list[str]]:
        """Return the tickets in each text of a change that has any, by the name of the text."""
        places = _places(record) if self._pattern else {}
        if missing := [text for text in places.values() if text not in self._found]:
            self._search_all(missing)
        found = {place: self._found[text] for place, text in places.items()}
        if record.request is not None and record.request.tickets and self._pattern:
            place = "description" if record.number else "commit message"
            found[place] = list(dict.fromkeys([*found[place], *record.request.tickets.get(self._pattern, ())]))
        return {place: tickets for place, tickets in found.items() if tickets}

    def in_description(self, record: ChangeRecord) -> list[str] | None:
        """Return the tickets in the description of a pull request. None if it was read with another pattern."""
        return self.search(record).get("description", []) if is_searched(record, self._pattern) else None

    def of_change(self, record: ChangeRecord) -> list[str] | None:
        """Return the tickets of a change. None if they are unknown."""
        if record.request is None:
            return None
        found = list(dict.fromkeys(ticket for tickets in self.search(record).values() for ticket in tickets))
        return found if found or is_searched(record, self._pattern) else None

    def evaluate(self, change: Change) -> TestResult:
        """Return whether a change was requested."""
        if not self._pattern:
            return _NOT_CONFIGURED
        record, request = change.record, change.record.request
        found = self.search(record)
        edited = request.edited if request is not None else ""
        unedited = {"branch name", *(["title"] if request is not None and request.title_kept else [])}
        for place, tickets in found.items():
            if not edited or place in unedited:
                detail = f"The {place} refers to {join_names(tickets)}."
                return TestResult(status="pass", detail=detail, origin=change.origin("request"))
        if names := self._standard_authors(record):
            detail = f"A standard change by {join_names(names)} needs no ticket."
            return TestResult(status="pass", detail=detail, origin=change.origin("approvals"), cause="standard")
        if request is None:
            return unknown(explain(record.unread.get("request")))
        for place, tickets in found.items():
            return unknown(
                f"The {place} refers to {join_names(tickets)}, but the pull request was edited on {edited[:10]}, after "
                f"the merge. It was first read on {change.origin('request').on}."
            )
        if not is_searched(record, self._pattern):
            return unknown(_OTHER_PATTERN)
        if self._standard and record.approvals is None and record.number:
            reason = explain(record.unread.get("approvals"))
            return unknown(f"There is no ticket, and it is unknown whether this is a standard change. {reason}")
        if record.entered == "unknown":
            return unknown("The commit message refers to no ticket, and it is unknown whether it had a pull request.")
        where = "title, description or branch name" if record.number else "commit message"
        detail = f"No ticket in the {where} matches `{self._pattern}`."
        return TestResult(status="fail", detail=detail, origin=change.origin("request"))

    def _standard_authors(self, record: ChangeRecord) -> list[str]:
        """Return the contributors of a standard change, and nothing for other changes."""
        people = record.approvals.contributors if record.approvals is not None else []
        is_standard = all(person.has_account and matches_any(self._standard, person.name.lower()) for person in people)
        # anyone can write another account into a commit, so an account must also have opened or pushed the change
        is_proven = any({"author", "pusher"}.intersection(person.roles) for person in people)
        return [person.name for person in people] if is_standard and is_proven else []


def _places(record: ChangeRecord) -> dict[str, str]:
    """Return the texts that can contain a ticket, by their names."""
    request = record.request
    if request is None:
        return {}
    if not record.number:
        return {"commit message": f"{request.title}\n{request.text}"}
    return {"title": request.title, "description": request.text, "branch name": request.head_branch}
