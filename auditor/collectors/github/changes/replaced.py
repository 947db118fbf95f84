"""Find commits that a force push removed from a pull request. Their content can still be part of it, for example if
someone combined all commits into one."""

from collections import defaultdict
from collections.abc import Container, Iterable
from dataclasses import replace
from typing import Any

from auditor.collectors.github.changes.activity import NO_COMMIT, Activity, BranchUpdate
from auditor.collectors.github.changes.connection import commit_fields, query_repository
from auditor.collectors.github.changes.pulls import COMMIT_FIELDS, MAX_COMMITS, NEEDS, Pull, is_signed_by_github
from auditor.collectors.github.repository import GithubRepository
from auditor.readers.http.errors import RequestError

COMMITS_PER_QUERY = 50
COMMITS_PER_PAGE = 100
MAX_GENERATIONS = 10
"""How far the parents of replaced commits are followed. Longer lines take one request for each pull request."""


def add_replaced_commits(
    repository: GithubRepository, pulls: Iterable[Pull], activity: Activity, base: Container[str] | None = None
) -> list[Pull]:
    """Return the pull requests with their replaced commits. Only pull requests with reviews need them, because they
    determine who can review independently. `base`: the latest commits of their base branch, which saves requests."""
    pulls = list(pulls)
    finder = _Finder(pulls, activity)
    commits = _Commits(repository, COMMITS_PER_QUERY if base is None else COMMITS_PER_PAGE)
    heads = {pull.number: finder.replaced_updates(pull) for pull in pulls if pull.reviews}
    commits.read(oid for updates in heads.values() for oid in updates)
    ancestors = {} if base is None else _follow_parents(pulls, heads, commits, finder, base)
    errors = {pull.number: _deleted_error() for pull in pulls if pull.reviews and finder.lacks_replaced_commit(pull)}
    errors |= {pull.number: _unread_error(activity) for pull in pulls if pull.reviews and finder.lacks_pushes(pull)}
    for pull in pulls:
        if pull.number not in ancestors and (updates := heads.get(pull.number)):
            try:
                ancestors[pull.number] = _find_ancestors(repository, pull, commits.get(updates), finder)
            except RequestError as error:
                errors[pull.number] = error
    commits.read(oid for commit_ids in ancestors.values() for oid in commit_ids)
    return [
        _add_commits(pull, dict.fromkeys(ancestors.get(pull.number, []), "") | updates, commits, errors)
        if (updates := heads.get(pull.number)) is not None
        else pull
        for pull in pulls
    ]


def _add_commits(pull: Pull, updates: dict[str, str], commits: _Commits, errors: dict[int, RequestError]) -> Pull:
    """Add the commits to a pull request, except those that only merged the base branch. `updates`: commit -> the one
    before it, or "" if it is unknown."""
    replaced = [commit for commit in commits.get(updates) if not _is_base_merge(commit, updates[commit["oid"]])]
    error = errors.get(pull.number) or commits.error_for(updates)
    return replace(pull, replaced=replaced, replaced_error=error)


def _follow_parents(
    pulls: list[Pull], heads: dict[int, dict[str, str]], commits: _Commits, finder: _Finder, base: Container[str]
) -> dict[int, list[str]]:
    """Return what `_find_ancestors` returns, with one request for each generation of all pull requests. Those whose
    commits do not lead to `base` are omitted."""
    pending = {pull.number: pull for pull in pulls if heads.get(pull.number)}
    seen = {number: list(heads[number]) for number in pending}
    ancestors: dict[int, list[str]] = {}
    for generation in range(MAX_GENERATIONS + 1):
        wanted: list[str] = []
        for number, pull in list(pending.items()):
            own, found = {commit["oid"] for commit in pull.commits}, commits.get(seen[number])
            parents = {parent["oid"] for commit in found for parent in commit["parents"]["nodes"]}
            parents = {oid for oid in parents - own - set(seen[number]) if oid not in base}
            is_broken = len(found) < len(seen[number]) or not all(commit["parents"]["nodes"] for commit in found)
            if is_broken or parents & finder.base_commits:  # the line can be an older part of the base branch
                del pending[number]
            elif parents:
                seen[number] += sorted(parents)
                wanted += parents
            else:
                earlier = seen[number][len(heads[number]) :]
                ancestors[number] = [oid for oid in earlier if not finder.is_of_other_pull(oid, pull)]
                del pending[number]
        if len(pending) < 2 or generation == MAX_GENERATIONS:
            break
        commits.read(wanted)
    return ancestors


def _find_ancestors(
    repository: GithubRepository, pull: Pull, heads: list[dict[str, Any]], finder: _Finder
) -> list[str]:
    """Return the other commits that the pull request contained before its force pushes. Raises RequestError.

    One push can add several commits, and for forks, the pushes are unknown. The commits below a head are requested only if
    its parents are unknown.
    """
    own = {commit["oid"] for commit in [*pull.commits, *heads]}
    ancestors: dict[str, None] = {}
    for head in reversed(heads):
        parents = {parent["oid"] for parent in head["parents"]["nodes"]}
        if head["oid"] not in ancestors and parents - own - finder.base_commits:
            ancestors |= dict.fromkeys(_list_added_commits(repository, pull.merge_commit, head["oid"]))
    return [
        oid
        for oid in ancestors
        if oid not in own and oid not in finder.base_commits and not finder.is_of_other_pull(oid, pull)
    ]


def _list_added_commits(repository: GithubRepository, base: str, head: str) -> list[str]:
    """Return the commits that are reachable from `head`, but not from `base`. Raises RequestError."""
    commits: list[str] = []
    for page in range(1, MAX_COMMITS // COMMITS_PER_PAGE + 2):
        path = f"/compare/{base}...{head}?per_page={COMMITS_PER_PAGE}&page={page}"
        response = repository.get(path, needs="Contents: read")
        commits += [str(commit["sha"]) for commit in response.value["commits"]]
        if len(commits) >= response.value["total_commits"] or not response.value["commits"]:
            break
    if len(commits) < response.value["total_commits"]:
        raise RequestError(
            f"A force push removed {response.value['total_commits']} commits from the pull request. At most {MAX_COMMITS} are read.",
            code="change.too-many-removed-commits",
        )
    return commits


def _deleted_error() -> RequestError:
    reason = "GitHub does not return a commit that a force push removed, so its authors are unknown."
    return RequestError(reason, code="change.deleted-commit")


def _unread_error(activity: Activity) -> RequestError:
    reason = (
        f"The activity log is too long to read the pushes to other branches before {activity.others_start[:10]}. It is "
        "unknown whether the reviewer pushed to the pull request."
    )
    hint = "Set a shorter period in `sources.github.since`."
    values = (activity.others_start[:10],)
    return RequestError(reason, hint, code="github.long-activity-log", values=values, hint_type="source")


class _Finder:
    """The updates of all branches, to find those that belong to a pull request."""

    def __init__(self, pulls: list[Pull], activity: Activity) -> None:
        self._by_branch: dict[str, list[BranchUpdate]] = defaultdict(list)
        self._positions: dict[int, int] = {}
        """`id` of an update -> its index among those of its branch."""
        self._others_start = activity.others_start
        for update in reversed(activity.updates):
            self._positions[id(update)] = len(self._by_branch[update.branch])
            self._by_branch[update.branch].append(update)
        self._heads: dict[str, list[BranchUpdate]] = defaultdict(list)
        for update in activity.updates:
            self._heads[update.after].append(update)
        self._first = activity.updates_by_commit()
        self._merged = {pull.value["headRefOid"] for pull in pulls}
        self._pulls: dict[str, set[int]] = defaultdict(set)
        for pull in pulls:
            for commit in pull.commits:
                self._pulls[commit["oid"]].add(pull.number)
        bases = {pull.value["baseRefName"] for pull in pulls}
        self.base_commits = {
            oid for update in activity.updates if update.branch in bases for oid in (update.before, update.after)
        }
        """Commits that were the head of a branch into which pull requests are merged."""

    def is_of_other_pull(self, oid: str, pull: Pull) -> bool:
        """Return whether the commit was merged with another pull request, for example if this one was based on it."""
        return not self._pulls.get(oid, set()) <= {pull.number}

    def lacks_pushes(self, pull: Pull) -> bool:
        """Return whether pushes to the pull request may be in the part of the activity log that was not read."""
        if not self._others_start:
            return False
        if (pull.value.get("createdAt") or "") <= self._others_start:
            return True
        start = next((update.before for update in self._own_updates(pull)), NO_COMMIT)
        return start != NO_COMMIT and start not in self.base_commits and start not in self._first

    def lacks_replaced_commit(self, pull: Pull) -> bool:
        """Return whether a force push removed a commit that GitHub does not name."""
        return not self._own_updates(pull) and any(
            event["__typename"] == "HeadRefForcePushedEvent" and not event.get("beforeCommit") for event in pull.events
        )

    def replaced_updates(self, pull: Pull) -> dict[str, str]:
        """Return the commits that were the head of the pull request before a force push, with the previous head.

        The activity log also contains pushes before the pull request was opened. For forks, only the events of the pull
        request are known.
        """
        current = {commit["oid"] for commit in pull.commits}
        pushed = {
            commit["oid"]: ""
            for event in pull.events
            if event["__typename"] == "HeadRefForcePushedEvent" and (commit := event.get("beforeCommit"))
        }
        updates = self._own_updates(pull)
        last = max((number for number, update in enumerate(updates) if update.kind == "force_push"), default=0)
        pushed |= {update.after: update.before for update in updates[:last]}
        return {oid: before for oid, before in pushed.items() if oid not in current and oid != NO_COMMIT}

    def _own_updates(self, pull: Pull) -> list[BranchUpdate]:
        """Return the updates of the head branch that belong to this pull request, oldest first."""
        base, head = pull.value["baseRefName"], pull.value["headRefOid"]
        final = next((update for update in self._heads[head] if update.branch != base), None)
        if final is None:
            return []
        updates, end = self._by_branch[final.branch], self._positions[id(final)] + 1
        for number in reversed(range(end)):
            update = updates[number]
            if self._belongs_to_other_changes(update, pull):
                return updates[number + 1 : end]
            if update.kind == "branch_creation" and update.when <= (pull.value.get("createdAt") or update.when):
                return updates[number:end]
        return updates[:end]

    def _belongs_to_other_changes(self, update: BranchUpdate, pull: Pull) -> bool:
        """Return whether the branch was merged with this commit, or reset to a commit of another branch."""
        is_merged = update.after != pull.value["headRefOid"] and update.after in self._merged
        return is_merged or self._first[update.after].branch != update.branch


class _Commits:
    """The authors, messages and parents of commits."""

    def __init__(self, repository: GithubRepository, batch_size: int) -> None:
        self._repository, self._batch_size = repository, batch_size
        self._by_oid: dict[str, dict[str, Any] | None] = {}
        self._error: RequestError | None = None

    def read(self, oids: Iterable[str]) -> None:
        """Read these commits, several with each request."""
        wanted = sorted(set(oids) - set(self._by_oid))
        try:
            for start in range(0, len(wanted), self._batch_size):
                self._by_oid |= _read_commits(self._repository, wanted[start : start + self._batch_size])
        except RequestError as error:
            if error.too_large and self._batch_size > 1:
                self._batch_size //= 2
                self.read(wanted)
            else:
                self._error = error

    def get(self, oids: Iterable[str]) -> list[dict[str, Any]]:
        """Return those of the commits that could be read."""
        return [commit for oid in oids if (commit := self._by_oid.get(oid)) is not None]

    def error_for(self, oids: Iterable[str]) -> RequestError | None:
        """Return why some of the commits could not be read."""
        unread = [oid for oid in oids if self._by_oid.get(oid) is None]
        if not unread:
            return None
        return _deleted_error() if all(oid in self._by_oid for oid in unread) else self._error


def _read_commits(repository: GithubRepository, oids: list[str]) -> dict[str, dict[str, Any] | None]:
    """Return commits by their IDs, and None for those that GitHub has deleted. Raises RequestError."""
    text = commit_fields(oids, f"{COMMIT_FIELDS} parents(first: 2) {{ nodes {{ oid }} }}")
    name = f"replaced:{','.join(oid[:12] for oid in oids)}"
    commits = query_repository(repository, name, text, needs=NEEDS, merged=True)
    return {oid: commits.get(f"c{number}") for number, oid in enumerate(oids)}


def _is_base_merge(commit: dict[str, Any], before: str) -> bool:
    """Return whether GitHub merged another branch into the previous head, as its button "Update branch" does."""
    parents = [parent["oid"] for parent in commit["parents"]["nodes"]]
    return len(parents) == 2 and before in {parents[0], ""} and is_signed_by_github(commit)
