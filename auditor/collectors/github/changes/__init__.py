"""Read the changes of production branches in the audit period, and the age of other branches."""

from collections.abc import Iterator
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions.identities import build_id
from auditor.collectors.github import moment
from auditor.collectors.github.changes import activity, approvals, entries, history, pulls
from auditor.collectors.github.changes.approvals import ReviewResult
from auditor.collectors.github.changes.entries import Entry, Sources
from auditor.collectors.github.changes.replaced import add_replaced_commits
from auditor.collectors.github.repository import GithubRepository, Item, build_gap
from auditor.model import Gap
from auditor.model.facts.hosting import UNKNOWN_ACCOUNT, Branch, Change
from auditor.model.ids import branch_id
from auditor.model.question import Topic
from auditor.readers.http.errors import RequestError

MIN_DAYS = 30
"""Minimum number of days of activity to read: the age of branches is also evaluated for short audit periods."""


def read(repository: GithubRepository) -> Iterator[Item]:
    """Yield changes, and branches that are not production branches. Raises RequestError."""
    period = repository.api.context.period
    if period is None:
        return
    branches = history.read(repository)  # read first, so that the activity log contains all earlier updates
    log = activity.read(repository, min(period.start, moment(period.end, days_before=MIN_DAYS)))
    yield from _branch_facts(repository, branches, log)
    yield from repository.unlisted_branch_gaps("change")
    sources = Sources(repository, period, branches, log, pulls.read(repository, period))
    entry_by_id: dict[str, Entry] = {}
    for name in repository.production_branches:
        branch = branch_id(repository.name, name)
        if not log.is_complete:
            reason = (
                f"The activity log of GitHub begins {'on ' + log.start[:10] + ', ' if log.start else ''}after the "
                "start of the audit period."
            )
            yield Gap(
                "change",
                branch,
                reason,
                "github.short-activity-log",
                values=(log.start[:10],),
                hint="Set a shorter period in `sources.github.since`.",
                hint_type="source",
                origin="history",
            )
        try:
            for entry in entries.read(sources, name):
                identity = f"{branch}/{entry.commit[:12]}"
                earlier = entry_by_id.get(identity)
                if earlier is None or entry.severity > earlier.severity:
                    entry_by_id[identity] = entry
        except RequestError as error:
            yield build_gap("change", branch, error)
    merged_pulls = {entry.pull.number: entry.pull for entry in entry_by_id.values() if entry.pull is not None}
    reviewed = approvals.review_results(
        repository, add_replaced_commits(repository, merged_pulls.values(), log), log.updates_by_commit()
    )
    for identity, entry in entry_by_id.items():
        yield from _change_facts(repository, identity, entry, reviewed, sources.pulls.error)


def _branch_facts(repository: GithubRepository, branches: history.Branches, log: activity.Activity) -> Iterator[Item]:
    for name, tip in branches.tips.items():
        if not repository.is_production(name):
            identity, created = branch_id(repository.name, name), log.creation_time(name)
            if created is None:
                extent = "is too long to be read" if log.others_start else "does not go"
                reason = f"The activity log of GitHub {extent} back to the creation of the branch."
                yield Gap("branch.created", identity, reason, "github.unknown-branch-creation", origin="history")
            yield (
                identity,
                Branch(at=tip.at, origin="history", name=name, production=False, created=created, changed=tip.changed),
            )


def _change_facts(
    repository: GithubRepository,
    identity: str,
    entry: Entry,
    reviewed: dict[int, ReviewResult],
    pulls_error: RequestError | None,
) -> Iterator[Item]:
    """Yield the fact of a change, and a gap for each unknown field."""
    accounts = sorted({account or UNKNOWN_ACCOUNT for account in entry.accounts})
    fields: dict[str, Any] = {"people": [entry.actor], "approvals": [], "size": 0, "accounts": accounts}
    error = RequestError(entry.why or "The commit is no longer on the branch.", code="change.unknown-entry")
    if entry.pull is not None:
        review, value = reviewed[entry.pull.number], entry.pull.value
        fields = {
            "number": entry.pull.number,
            "people": review.people,
            "approvals": review.approvals,
            "size": value["additions"] + value["deletions"],
            "accounts": review.accounts,
            "program_writers": review.authorship.program_writers or UNSET,
            "program_approvers": review.program_approvers or UNSET,
            "agents": review.authorship.agents or UNSET,
            "unknown_requester": review.authorship.unknown_requester or UNSET,
        }
        error = review.error or error
    elif entry.way in {None, "pull request"}:
        fields = {**dict.fromkeys(fields), "accounts": []}
        error = pulls_error or error
    branch, _, _ = identity.rpartition("/")
    keys: list[str] | None = []
    if entry.way in {"push", "force push"}:
        try:
            keys = activity.find_deploy_keys(repository, entry.actor, entry.when)
        except RequestError as keys_error:
            keys = None
            yield build_gap("change.keys", identity, keys_error)
    change = Change(
        at=entry.at,
        origin="history",
        branch=branch,
        commit=entry.commit,
        when=entry.when,
        entered=entry.way,
        title=entry.title,
        merged_by=entry.actor,
        keys=keys,
        entered_with=entry.last and f"{branch}/{entry.last[:12]}",
        page=repository.page(f"/pull/{entry.pull.number}" if entry.pull is not None else f"/commit/{entry.commit}"),
        **fields,
    )
    for field in ("entered", "title", "people", "approvals", "size"):
        if getattr(change, field) is None:
            cause = RequestError(entry.why, code="change.unknown-entry") if field == "entered" else error
            gap = build_gap(f"change.{field}", identity, cause)
            if field == "approvals" and entry.pull is not None:
                gap = _ask_about_approver(gap, reviewed[entry.pull.number])
            yield gap
    yield identity, change


def _ask_about_approver(gap: Gap, reviewed: ReviewResult) -> Gap:
    """Return the gap of an unproven approval with a question of its own. A question about several merges would change,
    and end its confirmation, whenever one of them leaves the audit period."""
    if not reviewed.has_unproven_approver:
        return gap
    known = "\n".join((gap.code, *gap.values))
    gap = replace(gap, topic=Topic(id=build_id(gap.path, gap.kind), known=known, is_hidden=True))
    return replace(gap, cause="deleted_account") if reviewed.has_deleted_approver else gap
