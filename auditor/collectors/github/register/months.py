"""Read the changes of production branches month by month, newest first."""

from collections.abc import Iterator
from datetime import timedelta
from typing import Literal, NamedTuple

from msgspec import UNSET

from auditor.collectors.github.changes.activity import Activity
from auditor.collectors.github.changes.pulls import Pull
from auditor.collectors.github.changes.writers import actor_login
from auditor.collectors.github.register.checks import Checks, Tested
from auditor.collectors.github.register.commits import Commits
from auditor.collectors.github.register.population import Change, Population, SourceName
from auditor.collectors.github.register.requests import explain
from auditor.collectors.github.register.reviews import Reviews, describe_push
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.texts import clean_title
from auditor.model.ids import branch_id
from auditor.model.readings import (
    Approvals,
    ChangeRecord,
    CheckResult,
    Coverage,
    Mismatch,
    Reading,
    Request,
    Span,
    Unread,
    Wanted,
)
from auditor.readers.http.errors import RequestError
from auditor.readers.text.times import format_time, parse_time

SOURCE = "GitHub's pull requests, commits and activity log"


class Part(NamedTuple):
    """The time of one span: from `start` to before `end`."""

    start: str
    end: str
    branch: str


def list_parts(repository: GithubRepository, wanted: Wanted) -> list[Part]:
    """Return each month of each production branch as far as it is not stored, newest first."""
    now = repository.api.context.as_of
    parts = [
        Part(start, end, branch)
        for branch in repository.production_branches
        for start, end in list_missing(wanted.start, now, wanted.stored.get(branch_id(repository.name, branch), []))
    ]
    return sorted(parts, key=lambda part: part.start, reverse=True)


def read_months(repository: GithubRepository, parts: list[Part], commits: Commits, checks: Checks) -> Iterator[Reading]:
    """Yield a reading for each part as soon as it is complete. Raises RequestError if the branches, their commits or
    the activity log cannot be read."""
    now = repository.api.context.as_of
    for gap in repository.unlisted_branch_gaps("change"):
        raise RequestError(gap.reason, gap.hint)
    if not parts:
        return
    population = Population(repository, commits)
    for start, end, branch in parts:
        repository.api.context.progress(
            f"github: {repository.name}, changes of {start[:7]}, {repository.api.request_count} requests"
        )
        changes = population.list_changes(branch, start, end)
        span = _read_span(repository, population, checks, Part(start, end, branch), changes)
        coverage = [Coverage(topic="changes", source=SOURCE, start=start), checks.coverage(start)]
        log = population.log.snapshot()
        yield Reading(
            repository=repository.name,
            renamed_branches=_find_renamed_branches(repository, branch, log) or UNSET,
            account_ids=_find_account_ids(changes, log) or UNSET,
            read_at=now,
            spans=[span],
            coverage=coverage,
        )


def list_missing(start: str, end: str, stored: list[tuple[str, str]]) -> Iterator[tuple[str, str]]:
    """Yield the parts of the time from `start` to before `end` that are not stored, divided at the ends of months."""
    for first, last in [*sorted(stored), (end, end)]:
        while start < min(first, end):
            next_month = (parse_time(start).replace(day=1, hour=0, minute=0, second=0) + timedelta(32)).replace(day=1)
            part_end = min(format_time(next_month), first, end)
            yield start, part_end
            start = part_end
        start = max(start, last)


def _read_span(
    repository: GithubRepository, population: Population, checks: Checks, part: Part, changes: list[Change]
) -> Span:
    start, end, branch = part
    unread: dict[SourceName, Unread] = {}
    if population.pulls.error is not None:
        unread["pull requests"] = explain(repository, "The pull requests", population.pulls.error)
    if log_start := population.log.find_start(start):
        unread["activity"] = Unread(reason=f"The activity log of GitHub begins on {log_start[:10]}.", deleted=True)
    reviews = Reviews(repository, population, branch, [change.pull for change in changes if change.pull is not None])
    tested = [_find_tested(change, reviews) for change in changes]
    results = checks.read(branch, [commit for commit in tested if commit is not None])
    records = []
    for change, commit in zip(changes, tested, strict=True):
        reason = unread.get("pull requests") if change.kind else unread.get("activity")
        reason = reason or Unread(reason=f"{change.entry.why} Read on {repository.api.context.as_of[:10]}.")
        request = _find_request(change, population, branch) or _explain_removed(repository, change, reason)
        approvals: Approvals | Unread = reason
        if change.pull is not None:
            approvals = reviews.find_approvals(change.pull.number)
        elif change.entry.way in {"push", "force push"}:
            approvals = describe_push(change, population.commits[branch].history)
        records.append(
            _build_record(
                repository, change, reviews, request, approvals, reason if commit is None else results[commit]
            )
        )
    return Span(
        branch=branch,
        start=start,
        end=end,
        changes=records,
        missing_from={change.entry.commit: list(change.missing) for change in changes if change.missing},
        mismatches=[
            Mismatch(when=record.merged_at, commit=record.commit, message=message, page=record.page)
            for change, record in zip(changes, records, strict=True)
            for message in change.missing.values()
        ],
        unread=unread,
    )


def _find_tested(change: Change, reviews: Reviews) -> Tested | None:
    """Return the commit whose checks count for a change. None if its pull request is unknown."""
    pull, commit = change.pull, change.entry.commit
    if pull is None and change.entry.way not in {"push", "force push"}:
        return None
    push = reviews.pushes.get(commit)
    if pull is None:
        return Tested(commit, min(push.when, change.when) if push else change.when, change.when)
    is_queued = change.kind == "merge_queue_merge" if change.kind else bool(pull.value["queued"]["nodes"])
    head = pull.value["headRefOid"]
    push = reviews.pushes.get(head)
    return Tested(commit if is_queued else head, push.when if push else pull.value["createdAt"], pull.merged_at)


def _find_request(change: Change, population: Population, branch: str) -> Request | None:
    if change.pull is not None:
        return _describe_pull(change.pull)
    commits = population.commits[branch]
    if change.entry.way not in {"push", "force push"} or change.entry.commit not in commits.history.titles:
        return None
    if change.is_reset:  # the message and its ticket belong to an earlier change
        return Request(title=f"Reset the branch to commit {change.entry.commit[:12]}", text="")
    title, *earlier = (clean_title(commits.history.titles.get(commit, "")) for commit in change.commits)
    trailers, tickets = commits.descriptions[change.entry.commit]
    return Request(title=title, text="\n".join(filter(None, [trailers, *earlier])), tickets=tickets)


def _describe_pull(pull: Pull) -> Request:
    value = pull.value
    renamed = max((event["createdAt"] for event in value["renamed"]["nodes"]), default="")
    edited = max(value["lastEditedAt"] or "", renamed)
    return Request(
        title=clean_title(value["title"]),
        text=value["body"] or "",
        tickets=value.get("tickets", UNSET),
        head_branch=clean_title(value["headRefName"]),
        edited=edited if edited > pull.merged_at else "",
        title_kept=renamed <= pull.merged_at,
    )


def _explain_removed(repository: GithubRepository, change: Change, otherwise: Unread) -> Unread:
    """Return why the title of a change is unknown."""
    if change.entry.way not in {"push", "force push"}:
        return otherwise
    return Unread(
        reason=f"The commit was no longer on the branch on {repository.api.context.as_of[:10]}.", deleted=True
    )


def _build_record(
    repository: GithubRepository,
    change: Change,
    reviews: Reviews,
    request: Request | Unread,
    approvals: Approvals | Unread,
    checks: list[CheckResult] | Unread,
) -> ChangeRecord:
    number = change.pull.number if change.pull is not None else 0
    lacks_pull = change.entry.way == "pull request" and not number  # a later reading can still identify it
    fields: dict[Literal["request", "approvals", "checks"], object] = {
        "request": request,
        "approvals": approvals,
        "checks": checks,
    }
    return ChangeRecord(
        commit=change.entry.commit,
        commits=change.commits,
        number=number,
        entered="unknown" if lacks_pull else change.entry.way or "unknown",
        merged_at=change.when,
        merged_by=change.actor,
        page=repository.page(f"/pull/{number}" if number else f"/commit/{change.entry.commit}"),
        request=None if isinstance(request, Unread) else request,
        approvals=None if isinstance(approvals, Unread) else approvals,
        late_reviews=reviews.list_late_reviews(number, "APPROVED") if number else [],
        late_comments=(number and reviews.list_late_reviews(number, "COMMENTED")) or UNSET,
        deleted_reviewers=(change.pull and _list_deleted_reviewers(change.pull)) or UNSET,
        checks=None if isinstance(checks, Unread) else checks,
        unread={name: value for name, value in fields.items() if isinstance(value, Unread)},
    )


def _find_account_ids(changes: list[Change], log: Activity) -> dict[str, int]:
    """Return the IDs of the accounts that opened, reviewed, merged or pushed these changes, by login."""
    actors = {change.actor for change in changes}
    ids = {update.actor: update.actor_id for update in log.updates if update.actor in actors}
    for pull in filter(None, (change.pull for change in changes)):
        reviews = [*pull.reviews, *((pull.value.get("commented") or {}).get("nodes") or ())]
        accounts = [pull.value["author"], pull.value["mergedBy"], *(review["author"] for review in reviews if review)]
        ids |= {actor_login(each): each["databaseId"] for each in accounts if each and each.get("databaseId")}
    return {login: int(identity) for login, identity in sorted(ids.items()) if identity}


def _list_deleted_reviewers(pull: Pull) -> list[str]:
    """Return the times of the reviews before the merge whose accounts were deleted."""
    return sorted(
        review["submittedAt"]
        for review in pull.reviews
        if not review["author"] and review["submittedAt"] <= pull.merged_at
    )


def _find_renamed_branches(repository: GithubRepository, branch: str, log: Activity) -> dict[str, str]:
    """Return the former names of a production branch, each with its current name."""
    names = {update.branch for update in log.updates_of(branch)}
    return dict.fromkeys(sorted(names.difference(repository.production_branches)), branch)
