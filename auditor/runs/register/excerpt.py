"""Reduce the readings to what the register of one period needs, for an evidence bundle.

A deployment can take a change of the period to production together with later ones. Other changes therefore keep their
place in the history of the branch: their number, commits and time. They lose their texts, people and checks.
"""

from collections.abc import Iterator, Mapping, Sequence

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.descriptions import search_tickets, select_trailers
from auditor.model.ids import local_name
from auditor.model.readings import ChangeRecord, DeploymentRecord, Reading, Request, Span
from auditor.model.register import RegisterSettings
from auditor.runs.register.facts import combine
from auditor.runs.register.intervals import Interval
from auditor.runs.register.shipping import Shipping


def select_period(readings: Sequence[Reading], settings: RegisterSettings, period: Interval) -> list[Reading]:
    """Return readings that give the same register for a period, but for no other. Raises ConfigurationError."""
    excerpt = _Excerpt(readings, settings, period)
    return [excerpt.reduce(reading) for reading in readings]


class _Excerpt:
    """What belongs to a period. Two readings of an event can differ, so it is identified by its commit or its ID."""

    def __init__(self, readings: Sequence[Reading], settings: RegisterSettings, period: Interval) -> None:
        self._period = period
        changes = [record for reading in readings for span in reading.spans for record in span.changes]
        within = (record for record in changes if self._contains(record.merged_at))
        self._commits = {commit for record in within for commit in (record.commit, *record.commits)}
        deployments = (record for reading in readings for record in reading.deployments)
        self._deployments = {local_name(record.id) for record in deployments if self._contains(record.when)}
        self._deployments.update(map(local_name, self._list_tested_deployments(readings, settings.renamed)))
        requests = (record.request for record in changes if record.commit in self._commits)
        self._requests = _reduce_texts([request for request in requests if request is not None], settings.ticket)

    def _contains(self, time: str) -> bool:
        return self._period[0] <= time < self._period[1]

    def _list_tested_deployments(self, readings: Sequence[Reading], renamed: Mapping[str, str]) -> Iterator[str]:
        """Yield the IDs of the deployments that test F evaluates for the changes of the period."""
        for repository in combine(readings, renamed):
            for branch in repository.branches.values():
                line = branch.line()
                shipping = Shipping(repository, branch, line)
                indexes = (index for index, change in enumerate(line) if self._contains(change.record.merged_at))
                for route in (route for index in indexes for route in shipping.deployments(index)):
                    yield from (each.record.id for each in (route.first, *route.attempts, *route.uncertain) if each)

    def reduce(self, reading: Reading) -> Reading:
        """Return a reading without the details of other periods."""
        return replace(
            reading,
            spans=list(map(self._reduce_span, reading.spans)),
            bypasses=[each for each in reading.bypasses if each.commit in self._commits],
            deployments=list(map(self._reduce_deployment, reading.deployments)),
        )

    def _reduce_span(self, span: Span) -> Span:
        mismatches = [each for each in span.mismatches if self._contains(each.when)]
        return replace(span, changes=list(map(self._reduce_change, span.changes)), mismatches=mismatches)

    def _reduce_change(self, record: ChangeRecord) -> ChangeRecord:
        if record.commit not in self._commits:
            return ChangeRecord(
                commit=record.commit,
                commits=record.commits,
                number=record.number,
                entered=record.entered,
                merged_at=record.merged_at,
                merged_by="",
                page="",
            )
        request = record.request
        if request is not None and request.tickets is UNSET and request.text:
            return replace(record, request=self._requests[request])
        return record

    def _reduce_deployment(self, record: DeploymentRecord) -> DeploymentRecord:
        if local_name(record.id) in self._deployments or record.commit in self._commits:
            return record
        return replace(record, approvers=None, bypass="", unread=None)


def _reduce_texts(requests: Sequence[Request], pattern: str) -> dict[Request, Request]:
    """Return each request that has a whole text with only its tickets and trailers. The store never changes a reading,
    so it still has the descriptions that were read before the collector reduced them."""
    whole = [request for request in requests if request.tickets is UNSET and request.text]
    found = search_tickets(pattern, (request.text for request in whole)) if pattern and whole else {}
    texts = {each.text: "\n".join([*found.get(each.text, ()), select_trailers(each.text)]) for each in whole}
    found_again = search_tickets(pattern, texts.values()) if found else {}
    reduced = {}
    for request in whole:
        text, tickets = texts[request.text], found.get(request.text)
        # a pattern that depends on the words around a ticket does not match the ticket alone
        if tickets and tickets != found_again[text]:
            reduced[request] = replace(request, text=select_trailers(request.text), tickets={pattern: tickets})
        else:
            reduced[request] = replace(request, text=text)
    return reduced
