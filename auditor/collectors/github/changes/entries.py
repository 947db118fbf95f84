"""Determine the commits that entered a production branch. This combines its first-parent history, GitHub's activity log
and the merged pull requests."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Literal

from auditor.collectors.github.changes import history
from auditor.collectors.github.changes.activity import (
    NO_COMMIT,
    Activity,
    BranchUpdate,
    fill_missing_updates,
)
from auditor.collectors.github.changes.history import Branches, History
from auditor.collectors.github.changes.pulls import Pull, Pulls
from auditor.collectors.github.repository import GithubRepository
from auditor.model.evidence import Period
from auditor.model.facts.hosting import UNKNOWN_ACTOR
from auditor.model.place import At

Way = Literal["pull request", "push", "force push"]
_ENTRY_WAYS: dict[str, Way] = {
    "pr_merge": "pull request",
    "merge_queue_merge": "pull request",
    "push": "push",
    "force_push": "force push",
}


@dataclass(frozen=True)
class Entry:
    """A commit that entered a branch."""

    commit: str
    when: str
    actor: str
    at: At
    way: Way | None
    """None if the sources contradict each other; `why` is then the reason."""
    why: str = ""
    pull: Pull | None = None
    title: str | None = None
    """None if unknown."""
    accounts: frozenset[str] = frozenset()
    """The accounts that pushed the commit or wrote commits of the same push; "" for an unknown account."""
    last: str = ""
    """The last commit of the same pull request or push, if it is another one."""

    @property
    def severity(self) -> int:
        """A commit can enter a branch twice, for example if a push restores it. Then the more severe way counts."""
        return ("pull request", None, "push", "force push").index(self.way)


@dataclass(frozen=True)
class Sources:
    """The data that was read for a repository."""

    hosted: GithubRepository
    period: Period
    branches: Branches
    activity: Activity
    pulls: Pulls


def read(sources: Sources, branch: str) -> Iterator[Entry]:
    """Yield the commits that entered a branch in the audit period. Raises RequestError."""
    updates = [
        update for update in list_updates(sources, branch) if sources.period.start <= update.when <= sources.period.end
    ]
    yield from list_entries(sources, branch, updates, _read_history(sources, branch, updates))


def list_entries(
    sources: Sources, branch: str, updates: list[BranchUpdate], commit_history: History
) -> Iterator[Entry]:
    """Yield the commits that these updates added, and the pull requests of the branch that none of them merged."""
    seen_commits: set[str] = set()
    merge_times = sources.hosted.merge_times
    known_commits = commit_history.ancestors(updates[0].before, set()) if updates else set()
    for update in updates:
        pull, last_commit = None, ""
        added_commits = commit_history.ancestors(update.after, known_commits)
        is_forced = update.kind == "force_push"
        commits = [update.after] if is_forced else commit_history.first_parent_commits(update.after, known_commits)
        merge_times.update({(branch, commit): "" for commit in commits})
        if _ENTRY_WAYS.get(update.kind) == "pull request":
            for commit in added_commits & commit_history.parents.keys():
                merge_times.setdefault((branch, commit), update.when)
        for commit in commits:
            merged_pull = sources.pulls.find_by_merge_commit(commit, commit_history.parents.get(commit, []))
            if merged_pull is not None:  # for a rebased pull request, only the last commit matches
                pull, last_commit = merged_pull, commit
            entry = _build_entry(update, commit, pull, commit_history, is_incomplete=sources.pulls.error is not None)
            if entry.way in {"push", "force push"}:
                entry = replace(
                    entry, accounts=_find_accounts(update, added_commits, commit_history), last=update.after
                )
            elif entry.pull is not None:
                entry = replace(entry, last=last_commit)
            yield replace(entry, last="") if entry.last == commit else entry
        known_commits |= added_commits
        seen_commits |= added_commits
    for commit, pulls in sources.pulls.merged.items():
        for pull in pulls:
            if pull.value["baseRefName"] == branch and commit not in seen_commits:
                actor = (pull.value["mergedBy"] or {}).get("login") or UNKNOWN_ACTOR
                reason = f"Pull request {pull.number} was merged, but the activity log of GitHub does not show it."
                yield Entry(commit, pull.merged_at, actor, pull.at, None, reason, pull, pull.value["title"])


def _find_accounts(update: BranchUpdate, added_commits: set[str], commit_history: History) -> frozenset[str]:
    """Return the accounts that pushed and wrote the commits of a push, with "" for unknown accounts."""
    return frozenset({update.account}.union(*(commit_history.authors.get(commit, {""}) for commit in added_commits)))


def _read_history(sources: Sources, branch: str, updates: list[BranchUpdate]) -> History:
    """Return the commits since the first update, or since the last time that the branch was replaced."""
    if not updates:
        return History()
    new_starts = [update.after for update in updates if update.kind == "force_push" or update.before == NO_COMMIT]
    return history.read_history(
        sources.hosted, sources.branches, branch, new_starts[-1] if new_starts else updates[0].before
    )


def list_updates(sources: Sources, branch: str) -> Iterator[BranchUpdate]:
    """Yield the updates of a branch, oldest first, also those that are missing in the activity log."""
    activity, tip = sources.activity, sources.branches.tips.get(branch)
    other_commits = {
        commit
        for other in sources.hosted.production_branches
        if other != branch
        for update in activity.updates_of(other)
        for commit in (update.before, update.after)
    }
    current = None if tip is None else BranchUpdate(branch, "", "", tip.commit, sources.period.end, "", tip.at)
    return fill_missing_updates(activity.updates_of(branch), current, other_commits | activity.first)


def _build_entry(
    update: BranchUpdate, commit: str, pull: Pull | None, commit_history: History, *, is_incomplete: bool
) -> Entry:
    way, reason = _ENTRY_WAYS.get(update.kind), ""
    if way is None:
        reason = "The activity log of GitHub does not show how the commit reached the branch."
    elif way == "pull request" and pull is None and not is_incomplete:
        way, reason = None, "The activity log of GitHub shows a merge, but no merged pull request has this commit."
    if way in {"push", "force push"}:  # a pull request whose commits are pushed counts as merged, too
        pull = None
    title = commit_history.titles.get(commit) if len(commit_history.parents.get(commit, ())) < 2 else None
    title = title or (pull.value["title"] if pull else None)
    at = update.at if pull is None else pull.at
    return Entry(commit, update.when, update.actor, at, way, reason, pull, title)
