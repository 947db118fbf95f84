"""Compare two readings of the same fact. Deleted data, deleted and renamed accounts, recorded edits of the title and
late reviews are no differences."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Literal, NamedTuple

from msgspec import UNSET

from auditor.model.facts.hosting import DELETED_REVIEWER, GHOST
from auditor.model.readings import (
    Approvals,
    ChangeRecord,
    CheckResult,
    DeploymentRecord,
    ReleaseRecord,
)
from auditor.reports.common.words import format_time
from auditor.runs.register.accounts import AccountComparison
from auditor.runs.register.words import join_names

Part = Literal["request", "approvals", "checks"]
type TicketSearch = Callable[[ChangeRecord], list[str] | None]
"""Returns the tickets in the description of a change, or None if they are unknown."""


class Difference(NamedTuple):
    """Two values of a fact, as parts of a sentence."""

    what: str
    first: str
    later: str
    hint: str = ""


def _of_account(what: str, first: str, later: str, accounts: AccountComparison) -> Iterator[Difference]:
    if accounts.find_replaced([first], [later]):
        yield Difference(what, first, later, accounts.explain([first], [later]))


def _author(approvals: Approvals) -> str:
    return next((person.name for person in approvals.contributors if "author" in person.roles), "")


def _approvers(deployment: DeploymentRecord) -> list[str]:
    return sorted({approver.by for approver in deployment.approvers or ()})


def name_change(record: ChangeRecord) -> str:
    """Return the name of a change at the beginning of a sentence."""
    return f"Pull request {record.number}" if record.number else f"Commit {record.commit[:7]}"


def of_change(
    first: ChangeRecord,
    later: ChangeRecord,
    compare: Callable[[Part | None], AccountComparison],
    find_tickets: TicketSearch,
) -> Iterator[tuple[Part | None, Difference]]:
    """Yield the differences between two records of a change, each with the part that it concerns. `compare`
    returns the accounts for a part."""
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
    if not is_by_app:
        what = "The account that merged the change"
        yield from ((None, entry) for entry in _of_account(what, first.merged_by, later.merged_by, compare(None)))
    is_earlier = compare(None).known.is_earlier
    yield from (("request", entry) for entry in _of_request(first, later, find_tickets, is_earlier=is_earlier))
    if first.approvals is not None and later.approvals is not None:
        found = _of_approvals(first.approvals, later.approvals, later.deleted_reviewers or (), compare("approvals"))
        yield from (("approvals", entry) for entry in found)
    if first.checks is not None and later.checks is not None:
        yield from (("checks", entry) for entry in _of_checks(first.checks, later.checks))


def _listed(names: Iterable[str]) -> str:
    return join_names(names) or "none"


def _of_request(
    first: ChangeRecord, later: ChangeRecord, find_tickets: TicketSearch, *, is_earlier: bool
) -> Iterator[Difference]:
    """Only the tickets of a description are compared, because bots often edit it after the merge."""
    if first.request is None or later.request is None:
        return
    is_edited = later.request.edited and not later.request.title_kept and not is_earlier
    if first.request.title != later.request.title and not is_edited:
        yield Difference("The title", f'"{first.request.title}"', f'"{later.request.title}"')
    if first.request.tickets is UNSET and first.request.text and later.request.tickets is not UNSET:
        return  # a stored text can be shortened, while `tickets` is from the whole description
    old, new = find_tickets(first), find_tickets(later)
    if old is not None and new is not None and sorted(old) != sorted(new):
        yield Difference("The ticket in the description", _listed(sorted(old)), _listed(sorted(new)))


def _of_approvals(
    first: Approvals, later: Approvals, deleted: Sequence[str], accounts: AccountComparison
) -> Iterator[Difference]:
    """Pushers and commit authors are not compared. GitHub deletes the former, and assigns the latter by the e-mail
    addresses that accounts have today. `deleted`: the times of the later reviews by deleted accounts."""
    old, new = (sorted((review.when, review.by) for review in side.reviews) for side in (first, later))
    hidden = Counter(deleted) - Counter(when for when, by in new if by == DELETED_REVIEWER)
    hidden &= Counter(when for when, _ in old) - Counter(when for when, _ in new)
    new = sorted([*new, *((when, DELETED_REVIEWER) for when in hidden.elements())])
    times = [when for when, _ in old]
    has_same_times = times == [when for when, _ in new]
    groups = [[[by for when, by in side if when == time] for side in (old, new)] for time in times]
    hints = [accounts.explain(gone, now) for was, now in groups if (gone := accounts.find_replaced(was, now))]
    if hints or not has_same_times:
        lists = [_listed(f"{by} ({format_time(when)})" for when, by in side) for side in (old, new)]
        yield Difference("The list of approvals", lists[0], lists[1], hints[0] if has_same_times else "")
    yield from _of_account("The author", _author(first), _author(later), accounts)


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
    first: DeploymentRecord, later: DeploymentRecord, accounts: AccountComparison, *, has_ended: bool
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
    # GitHub shows all deleted accounts as one login.
    deleted = [GHOST] * (len(old) - len(new)) if GHOST in new and not accounts.known.is_earlier else []
    replaced = accounts.find_replaced(old, new + deleted)
    if replaced or (len(new) > len(old) and not later.one_of):  # `one_of`: another job of the run was approved
        hint = accounts.explain(replaced, new) if len(new) == len(old) else ""
        yield Difference(f"The list of approvers of {name}", _listed(old), _listed(new), hint)
