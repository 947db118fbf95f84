"""Compare two readings of the same fact. Deleted data, late reviews and renamed accounts are no differences."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Literal, NamedTuple

from auditor.model.readings import (
    Approvals,
    ChangeRecord,
    CheckResult,
    DeploymentRecord,
    Reading,
    ReleaseRecord,
    Request,
)
from auditor.reports.words import format_time
from auditor.runs.register.words import join_names

TicketSearch = Callable[[str], list[str]]
"""Returns the tickets in a text."""
_NO_ACCOUNT = frozenset({"", "?", "ghost"})
"""Names of deleted and unknown accounts."""


class Difference(NamedTuple):
    """Two values of a fact, as parts of a sentence."""

    what: str
    first: str
    later: str


class Accounts:
    """When the name of each account was read. The readings contain no IDs of accounts."""

    def __init__(self) -> None:
        self._times: dict[str, tuple[str, str]] = {}
        """Name -> the first and the last reading with it."""

    def add(self, reading: Reading) -> None:
        """Record the accounts that merged, opened or approved something."""
        names = {name for deployment in reading.deployments for name in _approvers(deployment)}
        for span in reading.spans:
            for change in span.changes:
                names.add(change.merged_by)
                if change.approvals is not None:
                    names.update(review.by for review in change.approvals.reviews)
                    names.add(_author(change.approvals))
        for name in map(str.lower, names):
            first, last = self._times.get(name, (reading.read_at, reading.read_at))
            self._times[name] = min(first, reading.read_at), max(last, reading.read_at)

    def may_be_same(self, first: str, later: str) -> bool:
        """Return whether two names can be one account. After a rename, the former name is never read again."""
        first, later = first.lower(), later.lower()
        if first == later or first in _NO_ACCOUNT or later in _NO_ACCOUNT:
            return True
        return self._times[first][1] < self._times[later][0]


def _author(approvals: Approvals) -> str:
    return next((person.name for person in approvals.contributors if "author" in person.roles), "")


def _approvers(deployment: DeploymentRecord) -> list[str]:
    """Return the names of the approvers. Those in gocdnext differ from logins, even if they are spelled the same."""
    suffix = " (gocdnext)" if deployment.product == "gocdnext" else ""
    return sorted({approver.by + suffix for approver in deployment.approvers or ()})


def name_change(record: ChangeRecord) -> str:
    """Return the name of a change at the beginning of a sentence."""
    return f"Pull request {record.number}" if record.number else f"Commit {record.commit[:7]}"


def of_change(
    first: ChangeRecord, later: ChangeRecord, accounts: Accounts, find_tickets: TicketSearch
) -> Iterator[tuple[Literal["request", "approvals", "checks"] | None, Difference]]:
    """Yield the differences between two records of a change, each with the part that it concerns."""
    if "unknown" in {first.entered, later.entered}:
        return
    if first.number != later.number:
        ways = [f"pull request {record.number}" if record.number else "a push" for record in (first, later)]
        yield None, Difference(f"The origin of commit {first.commit[:7]}", *ways)
        return
    if first.number and first.merged_at != later.merged_at:
        yield None, Difference("The time of the merge", format_time(first.merged_at), format_time(later.merged_at))
    # the activity log names the app that performed a merge, and the pull request names the person who requested it
    is_by_app = first.merged_by.endswith("[bot]") or later.merged_by.endswith("[bot]")
    if not is_by_app and not accounts.may_be_same(first.merged_by, later.merged_by):
        yield None, Difference("The account that merged the change", first.merged_by, later.merged_by)
    if first.request is not None and later.request is not None:
        yield from (("request", entry) for entry in _of_request(first.request, later.request, find_tickets))
    if first.approvals is not None and later.approvals is not None:
        yield from (("approvals", entry) for entry in _of_approvals(first.approvals, later.approvals, accounts))
    if first.checks is not None and later.checks is not None:
        yield from (("checks", entry) for entry in _of_checks(first.checks, later.checks))


def _listed(names: Iterable[str]) -> str:
    return join_names(names) or "none"


def _of_request(first: Request, later: Request, find_tickets: TicketSearch) -> Iterator[Difference]:
    """Only the tickets of a description are compared, because bots often edit it after the merge."""
    if first.title != later.title:
        yield Difference("The title", f'"{first.title}"', f'"{later.title}"')
    tickets = [sorted(set(find_tickets(request.text))) for request in (first, later)]
    if tickets[0] != tickets[1]:
        yield Difference("The ticket in the description", *map(_listed, tickets))


def _of_approvals(first: Approvals, later: Approvals, accounts: Accounts) -> Iterator[Difference]:
    """Pushers and commit authors are not compared. GitHub deletes the former, and assigns the latter by the e-mail
    addresses that accounts have today."""
    old, new = (sorted((review.when, review.by) for review in side.reviews) for side in (first, later))
    if len(old) != len(new) or not all(
        any(when == time and accounts.may_be_same(by, name) for time, name in new) for when, by in old
    ):
        lists = [_listed(f"{by} ({format_time(when)})" for when, by in side) for side in (old, new)]
        yield Difference("The list of approvals", *lists)
    authors = _author(first), _author(later)
    if not accounts.may_be_same(*authors):
        yield Difference("The author", *authors)


def _of_checks(first: list[CheckResult], later: list[CheckResult]) -> Iterator[Difference]:
    """A check that is missing later was deleted. One that is pending later was run again."""
    for check in later:
        states = {other.state for other in first if (other.name, other.app) == (check.name, check.app)}
        if check.state != "pending" and states.isdisjoint({check.state, "pending"}):
            before = join_names(f"`{state}`" for state in sorted(states)) or "missing"
            yield Difference(f"The result of check `{check.name}`", before, f"`{check.state}`")


def of_release(first: ReleaseRecord, later: ReleaseRecord) -> Iterator[Difference]:
    """Yield the differences between two records of a release."""
    if first.commit and later.commit and first.commit != later.commit:
        yield Difference(f"The commit of release `{first.tag}`", first.commit[:12], later.commit[:12])
    if first.digest and later.digest and first.digest != later.digest:
        yield Difference(f"The digest of release `{first.tag}`", first.digest, later.digest)


def of_deployment(
    first: DeploymentRecord, later: DeploymentRecord, accounts: Accounts, *, has_ended: bool
) -> Iterator[Difference]:
    """Yield the differences between two records of a deployment."""
    name = f"the deployment to `{first.environment}` of {format_time(first.when)}"
    if first.commit and later.commit and first.commit != later.commit:
        yield Difference(f"The commit of {name}", first.commit[:12], later.commit[:12])
    if has_ended and later.outcome not in {first.outcome, "running"}:
        yield Difference(f"The outcome of {name}", f"`{first.outcome}`", f"`{later.outcome}`")
    if first.outcome == "running" or first.approvers is None or not later.approvers:
        return
    old, new = _approvers(first), _approvers(later)
    is_kept = all(any(accounts.may_be_same(by, other) for other in new) for by in old)
    if not is_kept or (len(new) > len(old) and not later.one_of):  # `one_of`: another job of the run was approved
        yield Difference(f"The list of approvers of {name}", _listed(old), _listed(new))
