"""Read the activity log of branches (GitHub Docs, REST, "List repository activities"). Its times and accounts are
recorded by GitHub, so that the author of a commit cannot change them."""

import functools
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from auditor.collectors.github import moment
from auditor.collectors.github.repository import GithubRepository
from auditor.model.facts.hosting import UNKNOWN_ACTOR
from auditor.model.place import At
from auditor.readers.text.json_locations import ResponseDocument

NO_COMMIT = "0" * 40
MERGES = frozenset({"pr_merge", "merge_queue_merge"})
"""The kinds of updates that merge pull requests."""
MAX_PAGES = 1000
"""Limit for the log of all branches, and for that of each production branch. A page has 100 entries."""
_HEADS = "refs/heads/"


@dataclass(frozen=True, slots=True)
class BranchUpdate:
    """An update of a branch from one commit to another."""

    branch: str
    kind: str
    """GitHub's `activity_type`; "" for an update that is missing in the log, but follows from others."""
    before: str
    after: str
    when: str
    actor: str
    at: At
    actor_id: int = 0

    @property
    def account(self) -> str:
        """Return the account of `actor`, or "" if GitHub names none."""
        return "" if self.actor == UNKNOWN_ACTOR else self.actor

    @property
    def key(self) -> tuple[str, ...]:
        """Return what identifies the update in different lists."""
        return self.branch, self.before, self.after, self.when


@dataclass(frozen=True)
class Activity:
    """The activity log of a repository."""

    updates: list[BranchUpdate]
    """The updates of branches, latest first."""
    is_complete: bool
    """Whether the log contains all updates since the requested time."""
    first: frozenset[str] = frozenset()
    """The first commit of a repository that was created after this time."""
    others_start: str = ""
    """If the log was too long: the time until which only the updates of production branches were read."""

    @property
    def start(self) -> str:
        return self.updates[-1].when if self.updates else ""

    def creation_time(self, branch: str) -> str | None:
        """Return when a branch was last created; "" if that was before the requested time, None if it is unknown."""
        return self._creation_times.get(branch) or ("" if self.is_complete and not self.others_start else None)

    @functools.cached_property
    def _creation_times(self) -> dict[str, str]:
        return {move.branch: move.when for move in reversed(self.updates) if move.kind == "branch_creation"}

    def updates_by_commit(self) -> dict[str, BranchUpdate]:
        """Return for each commit the first update that made it the head of a branch."""
        return {update.after: update for update in self.updates}

    def updates_of(self, branch: str) -> list[BranchUpdate]:
        """Return the updates of a branch, oldest first, including those under its previous name."""
        renamed = {move.before: move.branch for move in self.updates if move.kind == "branch_deletion"}
        names, updates = {branch}, []
        for move in self.updates:
            if move.branch in names:
                updates.append(move)
                if move.kind == "branch_creation" and move.after in renamed:
                    names.add(renamed[move.after])
        return updates[::-1]


def read(repository: GithubRepository, since: str) -> Activity:
    """Return all updates of branches since a time. Beyond `MAX_PAGES`, only those of production branches are read. Raises
    RequestError."""
    updates: list[BranchUpdate] = []
    for number, page in enumerate(read_pages(repository), start=1):
        updates += page
        if updates and updates[-1].when < since:
            return Activity(updates, is_complete=True)
        if number == MAX_PAGES and updates:
            return _add_production_updates(repository, Activity(updates, is_complete=False), since)
    settings = repository.settings.value
    if (settings.get("created_at") or "") >= since:
        return Activity(updates, is_complete=True, first=frozenset(move.after for move in updates[-1:]))
    return Activity(updates, is_complete=not updates and "" < (settings.get("pushed_at") or "") < since)


def _add_production_updates(repository: GithubRepository, latest: Activity, since: str) -> Activity:
    """Complete the latest part of the log with the earlier updates of production branches, also under their previous
    names. Raises RequestError."""
    branches = repository.production_branches
    names = {*branches, *(update.branch for branch in branches for update in latest.updates_of(branch))}
    known = {update.key for update in latest.updates}
    earlier: list[BranchUpdate] = []
    for name in sorted(names):
        for page in read_pages(repository, ref=_HEADS + name):
            earlier += [update for update in page if update.when <= latest.start and update.key not in known]
            if page and page[-1].when < since:
                break
    earlier.sort(key=lambda update: update.when, reverse=True)
    oldest = _list_updates(repository.get("/activity", needs="Contents: read", direction="asc", per_page=1))
    is_new = (repository.settings.value.get("created_at") or "") >= since
    return Activity(
        latest.updates + earlier,
        is_complete=is_new or any(update.when < since for update in oldest),
        first=frozenset(update.after for update in oldest if is_new),
        others_start=latest.start,
    )


def read_pages(repository: GithubRepository, **selection: str) -> Iterator[list[BranchUpdate]]:
    """Yield the pages of the log, latest first. Raises RequestError."""
    pages = repository.pages("/activity", needs="Contents: read", page="/activity", max_pages=MAX_PAGES, **selection)
    return map(_list_updates, pages)


def _list_updates(page: ResponseDocument) -> list[BranchUpdate]:
    return [
        BranchUpdate(
            entry["ref"].removeprefix(_HEADS),
            entry["activity_type"],
            entry["before"],
            entry["after"],
            moment(entry["timestamp"]),
            (entry.get("actor") or {}).get("login") or UNKNOWN_ACTOR,
            at,
            (entry.get("actor") or {}).get("id") or 0,
        )
        for at, entry in page.each(show="timestamp")
    ]


def find_deploy_keys(repository: GithubRepository, pusher: str, when: str) -> list[str]:
    """Return the titles of the deploy keys that may have been used for a push. GitHub names the account that added a
    key as the actor. Raises RequestError."""
    if pusher == UNKNOWN_ACTOR or pusher.endswith("[bot]"):
        return []
    return sorted(
        str(key["title"])
        for _, key in repository.writing_keys(with_disabled=True)
        if str(key.get("added_by", pusher)).lower() == pusher.lower() and moment(key["created_at"]) <= when
    )


def fill_missing_updates(
    updates: Iterable[BranchUpdate], tip: BranchUpdate | None, other_commits: set[str]
) -> Iterator[BranchUpdate]:
    """Yield the updates of one branch that added commits, oldest first. If an update does not start at the result of
    the previous one, yield an additional update with an empty `kind`.

    Recreating a branch counts as a force push. If a branch is created from a commit that no other production branch had
    (`other_commits`), the origin of the commit is unknown. `tip`: the current head of the branch, as an update with an
    empty `kind`.
    """
    current_commit, known_commits = "", set()
    for update in updates:
        match update.kind:
            case "branch_deletion":
                continue
            case "branch_creation" if current_commit and current_commit != update.after:
                yield replace(update, kind="force_push", before=current_commit)
            case "branch_creation" if not current_commit and update.after not in other_commits:
                yield replace(update, kind="")
            case "branch_creation":
                pass
            case _:
                if current_commit and current_commit != update.before:
                    yield replace(update, kind="", before=current_commit, after=update.before)
                yield update
        current_commit = update.after
        known_commits.add(current_commit)
    if tip is not None and current_commit and tip.after not in known_commits:
        yield replace(tip, before=current_commit)
