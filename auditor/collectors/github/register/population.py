"""Determine the changes of a branch in a period, and where the three sources disagree."""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from datetime import timedelta
from typing import Literal

from auditor.collectors.github import moment
from auditor.collectors.github.changes import entries
from auditor.collectors.github.changes.activity import MERGES, NO_COMMIT, Activity, BranchUpdate
from auditor.collectors.github.changes.entries import Entry, Sources
from auditor.collectors.github.changes.history import Branches
from auditor.collectors.github.changes.pulls import Pull
from auditor.collectors.github.register.commits import BranchCommits, Commits
from auditor.collectors.github.register.lists import ActivityLog, MergedPulls
from auditor.collectors.github.repository import GithubRepository
from auditor.model.evidence import Period
from auditor.model.facts.hosting import UNKNOWN_ACTOR
from auditor.readers.text.times import format_time, parse_time

SourceName = Literal["commits", "activity", "pull requests"]
CLOCK_DIFFERENCE = timedelta(minutes=10)
"""How much the time of a merge can differ between the pull request and the activity log."""
REMOVED_SEARCH_DAYS = 90
"""How much older than its push the date of a commit can be before it counts as removed from the branch."""


@dataclass
class Change:
    """The commits that one pull request or push added to a branch."""

    entry: Entry
    """That of the last commit."""
    kind: str
    """GitHub's type of the update; "" if the activity log lacks it."""
    commits: list[str] = field(default_factory=list)
    """Newest first."""
    missing: dict[SourceName, str] = field(default_factory=dict)
    """The sources that lack the change, each with a sentence about it."""
    is_reset: bool = False
    """Whether a force push moved the branch back to one of its earlier heads."""

    @property
    def pull(self) -> Pull | None:
        return self.entry.pull

    @property
    def when(self) -> str:
        return self.pull.merged_at if self.pull is not None else self.entry.when

    @property
    def actor(self) -> str:
        """Return who merged or pushed, or "" if no source names them."""
        if self.pull is not None and not self.kind:
            return str((self.pull.value["mergedBy"] or {}).get("login") or UNKNOWN_ACTOR)
        return self.entry.actor if self.kind else ""


class Population:
    """The changes of a repository's production branches. Its methods raise RequestError."""

    def __init__(self, repository: GithubRepository, commits: Commits) -> None:
        self._repository = repository
        # The heads are read first, so that the activity log contains all updates that led to them.
        self.commits = {branch: commits.of_branch(branch) for branch in repository.production_branches}
        self.log = ActivityLog(repository)
        self.pulls = MergedPulls(repository)

    def list_changes(self, branch: str, start: str, end: str) -> list[Change]:
        """Return the changes from `start` to before `end`, oldest first."""
        changes = self._list_changes(branch, start, end)
        if any("pull requests" in change.missing for change in changes) and self.pulls.read_updated():
            return self._list_changes(branch, start, end)
        return changes

    def _list_changes(self, branch: str, start: str, end: str) -> list[Change]:
        since = format_time(parse_time(start) - CLOCK_DIFFERENCE)
        self.log.read_until(since)
        self.pulls.read_until(since)
        commits = self.commits[branch]
        sources = self._gather_sources(branch, since)
        all_updates = [*_list_first_push(sources.activity, branch), *entries.list_updates(sources, branch)]
        # A missing update has the location of the next one, and gets its own to be distinguishable.
        updates = [
            update if update.kind else replace(update, at=self._repository.settings.at())
            for update in all_updates
            if update.when >= since
        ]
        if updates and not updates[0].kind and len(updates) < len(all_updates):
            # The missing updates can be merges of an earlier month.
            previous = all_updates[-len(updates) - 1].when
            self.pulls.read_until(previous)
            sources = replace(sources, pulls=self.pulls.snapshot(previous))
        if updates:
            first = updates[0].after if updates[0].before == NO_COMMIT else updates[0].before
            is_rewritten = any(update.kind in {"force_push", ""} for update in updates)
            commits.read_until(first, moment(since, days_before=REMOVED_SEARCH_DAYS) if is_rewritten else "")
        changes: dict[tuple[str, int], Change] = {}
        for change in self._group(sources, branch, updates):
            if start <= change.when < end:
                self._compare(change, commits, since)
                change.is_reset = change.kind == "force_push" and any(
                    update.before == change.entry.commit and update.when < change.when for update in all_updates
                )
                key = change.entry.commit, change.pull.number if change.pull is not None else 0
                changes[key] = max(changes.get(key, change), change, key=lambda one: one.entry.severity)
        return sorted(changes.values(), key=lambda change: (change.when, -commits.distance(change.entry.commit)))

    def _gather_sources(self, branch: str, since: str) -> Sources:
        last_second = format_time(parse_time(self._repository.api.context.as_of) - timedelta(seconds=1))
        tips = {name: commits.tip for name, commits in self.commits.items() if commits.tip is not None}
        activity = self.log.snapshot()
        if log_start := self.log.find_start(since):
            activity = replace(activity, updates=[*activity.updates, *self._infer_updates(branch, log_start)])
        period = Period(start=since, end=last_second)
        return Sources(self._repository, period, Branches(tips, {}), activity, self.pulls.snapshot(since))

    def _infer_updates(self, branch: str, log_start: str) -> list[BranchUpdate]:
        """Return an update for each merge before the activity log begins, latest first. They reveal the commits between
        the pull requests."""
        logged = {update.after for update in self.log.snapshot().updates_of(branch)}
        merged = [
            claims[0]
            for commit, claims in self.pulls.snapshot().merged.items()
            if claims[0].value["baseRefName"] == branch and claims[0].merged_at < log_start and commit not in logged
        ]
        updates: list[BranchUpdate] = []
        for pull in sorted(merged, key=lambda pull_: (pull_.merged_at, pull_.number)):
            before = updates[-1].after if updates else pull.merge_commit
            updates.append(BranchUpdate(branch, "", before, pull.merge_commit, pull.merged_at, "", pull.at))
        return updates[::-1]

    def _group(self, sources: Sources, branch: str, updates: list[BranchUpdate]) -> Iterator[Change]:
        """Yield one change for the commits of each pull request or push."""
        kinds = {update.at: update.kind for update in updates}
        merges = {(update.when, update.actor): update.kind for update in updates if update.kind in MERGES}
        change: Change | None = None
        for entry in entries.list_entries(sources, branch, updates, self.commits[branch].history):
            kind = merges.get((entry.when, entry.actor), "") if entry.pull and entry.way else kinds.get(entry.at, "")
            if change is not None and _continues(change, entry, kind):
                change.commits.append(entry.commit)
                continue
            if change is not None:
                yield change
            change = Change(replace(entry, pull=None) if entry.last else entry, kind, [entry.commit])
        if change is not None:
            yield change

    def _compare(self, change: Change, commits: BranchCommits, since: str) -> None:
        """Record the sources that should contain a change, but do not."""
        commit = change.entry.commit
        name = f"Pull request {change.pull.number}" if change.pull is not None else f"Commit {commit[:12]}"
        if change.pull is not None and not change.kind:
            commits.read_until(commit, moment(since, days_before=REMOVED_SEARCH_DAYS))
        if commit not in commits:
            verb = "merged" if change.pull is not None else "pushed"
            change.missing["commits"] = f"{name} was {verb}, but the branch does not contain its commit."
        if not change.kind and change.when > self.log.find_start(since):
            verb = "was merged" if change.pull is not None else "is on the branch"
            change.missing["activity"] = f"{name} {verb}, but the activity log of GitHub does not show it."
        if change.kind in MERGES and change.pull is None and self.pulls.error is None:
            change.missing["pull requests"] = (
                f"The activity log of GitHub shows a merge, but no merged pull request has commit {commit[:12]}."
            )


def _list_first_push(activity: Activity, branch: str) -> list[BranchUpdate]:
    """Return the update that added the first commits of a repository, if it created this branch."""
    return [
        replace(update, kind="push")
        for update in activity.updates_of(branch)[:1]
        if update.kind == "branch_creation" and update.after in activity.first and update == activity.updates[-1]
    ]


def _continues(change: Change, entry: Entry, kind: str) -> bool:
    """Return whether the commit before those of a change belongs to it."""
    if entry.pull is None and kind == "pr_merge":
        return change.pull is None and entry.at == change.entry.at
    if entry.last != change.entry.commit:
        return False
    if kind or change.pull is None:
        return True
    # Without the activity log, only the titles distinguish the commits of a rebased pull request from a push.
    titles = [commit["message"].partition("\n")[0] for commit in reversed(change.pull.commits)]
    count = len(change.commits)
    return count < len(titles) and titles[count].startswith((entry.title or "\n").removesuffix("…"))
