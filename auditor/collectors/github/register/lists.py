"""The activity log and the merged pull requests. Each list is read from the newest entry, and only as far as it is
needed."""

from collections import defaultdict
from collections.abc import Iterator

from auditor.collectors.github import moment
from auditor.collectors.github.changes import activity, pulls
from auditor.collectors.github.changes.activity import NO_COMMIT, Activity, BranchUpdate
from auditor.collectors.github.changes.connection import read_pages
from auditor.collectors.github.changes.pulls import Pull, Pulls
from auditor.collectors.github.repository import GithubRepository
from auditor.readers.http.errors import RequestError

DRAFT_DAYS = 30
"""How long before a pull request was opened the pushes to its branch are searched."""
_ID = "__typename ... on User { databaseId } ... on Bot { databaseId }"
_REVIEWER_IDS = pulls.list_query("reviews", fields=f"author {{ {_ID} }}")
_DETAILS = (
    f"body lastEditedAt headRefName author {{ {_ID} }} mergedBy {{ {_ID} }} "
    f"{_REVIEWER_IDS} "
    "renamed: timelineItems(last: 1, itemTypes: RENAMED_TITLE_EVENT) { nodes { ... on RenamedTitleEvent { createdAt } } } "
    "queued: timelineItems(last: 1, itemTypes: ADDED_TO_MERGE_QUEUE_EVENT) { nodes { __typename } } "
    f"commented: reviews(last: 20, states: COMMENTED) {{ nodes {{ {pulls.REVIEW_FIELDS} author {{ {_ID} }} }} }}"
)


class _UpdateList:
    """The activity log, or the part of it with one branch or account."""

    def __init__(self, repository: GithubRepository, **selection: str) -> None:
        self.updates: list[BranchUpdate] = []
        """Latest first."""
        self.is_all = False
        self._pages = activity.read_pages(repository, **selection)

    def reaches(self, time: str) -> bool:
        """Return whether all updates since `time` that GitHub has were read."""
        return self.is_all or (bool(self.updates) and self.updates[-1].when < time)

    def read_page(self) -> None:
        page = next(self._pages, None)
        self.updates += page or []
        self.is_all = page is None

    def read_until(self, time: str) -> None:
        while not self.reaches(time):
            self.read_page()


class ActivityLog:
    """The activity log of a repository. Its methods raise RequestError."""

    def __init__(self, repository: GithubRepository) -> None:
        self._repository = repository
        self._all = _UpdateList(repository)
        self._by_branch: dict[str, _UpdateList] = {}
        self._by_account: dict[str, _UpdateList] = {}

    def snapshot(self) -> Activity:
        """Return the updates that were read."""
        updates = self._all.updates
        last = updates[-1].when if updates else ""
        known = {update.key for update in updates if update.when == last}
        earlier = [
            update
            for listed in self._by_branch.values()
            for update in listed.updates
            if update.when <= last and update.key not in known
        ]
        updates = updates + sorted(earlier, key=lambda update: update.when, reverse=True)
        first = [update.after for update in updates[-1:] if self._begins_with_repository()]
        return Activity(updates, is_complete=self._all.is_all, first=frozenset(first))

    def find_start(self, time: str) -> str:
        """Return when the log begins if GitHub has deleted updates since `time`, otherwise ""."""
        updates, settings = self._all.updates, self._repository.settings.value
        if not self._all.is_all or self._begins_with_repository() or (settings.get("created_at") or "") >= time:
            return ""
        if updates:
            return updates[-1].when if updates[-1].when >= time else ""
        return "" if "" < (settings.get("pushed_at") or "") < time else self._repository.api.context.as_of

    def read_until(self, time: str) -> None:
        """Read all updates since `time`, and the one before them of each production branch."""
        self._all.read_until(time)
        for branch in self._repository.production_branches:
            updates = self.snapshot().updates_of(branch)
            if not self._all.is_all and not (updates and updates[0].when < time):
                self._of_branch(updates[0].branch if updates else branch).read_until(time)

    def read_pushes(self, merged: list[Pull]) -> None:
        """Read the pushes to the branches of these pull requests. Further pages of the whole log are read as long as
        that takes fewer requests than reading the log of each branch."""
        pages = 0
        while (merged := self._lacking_pushes(merged)) and pages < len(merged) - 1:
            self._all.read_page()
            pages += 1
        for pull in merged:
            listed = self._of_branch(pull.value["headRefName"])
            while not listed.reaches(_earliest_push(pull)) and not _has_first_push(pull, listed.updates):
                listed.read_page()

    def read_account(self, login: str, time: str) -> list[BranchUpdate]:
        """Return the updates by an account, back to the last one before `time`."""
        if self._all.is_all:
            return []
        if login not in self._by_account:
            self._by_account[login] = _UpdateList(self._repository, actor=login)
        self._by_account[login].read_until(time)
        return self._by_account[login].updates

    def _lacking_pushes(self, merged: list[Pull]) -> list[Pull]:
        by_branch: dict[str, list[BranchUpdate]] = defaultdict(list)
        for update in self._all.updates:
            by_branch[update.branch].append(update)
        return [
            pull
            for pull in merged
            if not self._all.reaches(_earliest_push(pull))
            and not _has_first_push(pull, by_branch[pull.value["headRefName"]])
        ]

    def _of_branch(self, branch: str) -> _UpdateList:
        if branch not in self._by_branch:
            self._by_branch[branch] = _UpdateList(self._repository, ref=f"refs/heads/{branch}")
        return self._by_branch[branch]

    def _begins_with_repository(self) -> bool:
        """Return whether the oldest update created the default branch of a new repository."""
        if not (self._all.is_all and self._all.updates):
            return False
        first = self._all.updates[-1]
        created = self._repository.settings.value.get("created_at") or ""
        return first.before == NO_COMMIT and (
            first.branch == self._repository.default_branch or created >= moment(first.when, days_before=1)
        )


def _earliest_push(pull: Pull) -> str:
    return moment(pull.value["createdAt"], days_before=DRAFT_DAYS)


def _has_first_push(pull: Pull, updates: list[BranchUpdate]) -> bool:
    """Return whether the latest updates of a branch go back to the first push of a pull request. After a force push,
    only the creation of the branch proves this."""
    commits = {commit["oid"] for commit in pull.commits}
    is_rewritten = False
    for update in updates:
        if update.when > pull.merged_at or update.kind == "branch_deletion":
            continue
        is_rewritten |= update.kind == "force_push"
        if update.kind == "branch_creation" and update.when <= pull.value["createdAt"]:
            return True
        if not is_rewritten and update.after in commits and update.before not in {*commits, NO_COMMIT}:
            return True
    return False


class MergedPulls:
    """The merged pull requests of a repository, which GitHub orders by their last update. The list is never taken from
    stored responses, because edits and reviews change it without a push."""

    def __init__(self, repository: GithubRepository) -> None:
        self.error: RequestError | None = None
        """Why some are missing."""
        self._repository = repository
        self._by_number: dict[int, Pull] = {}
        self._pages = self._read_pages()
        self._updated = "9"
        """The last update of the last pull request that was read; "" at the end of the list."""
        self._started = ""
        """The last update of the first pull request."""

    def snapshot(self, since: str = "") -> Pulls:
        """Return those that were read and merged since a time."""
        merged = Pulls(error=self.error)
        for pull in self._by_number.values():
            if pull.merged_at >= since:
                merged.merged.setdefault(pull.merge_commit, []).append(pull)
        return merged

    def read_until(self, time: str) -> None:
        """Read all pull requests that were merged since `time`."""
        try:
            while self.error is None and self._updated >= time:
                self._updated = next(self._pages, "")
        except RequestError as error:
            self.error = error

    def read_updated(self) -> bool:
        """Read the pull requests that an update has moved to the pages that were already read. Return whether there
        were any. Raises RequestError."""
        count, started = len(self._by_number), self._started
        if self.error is None:
            next((updated for updated in self._read_pages() if updated <= started), "")
        return len(self._by_number) > count

    def _read_pages(self) -> Iterator[str]:
        """Read the pages, and yield the last update of the last pull request on each."""
        text = pulls.merged_query(_DETAILS)
        for response, page in read_pages(
            self._repository, "register-pulls", text, "pullRequests", needs=pulls.NEEDS, first=50, merged=False
        ):
            for at, value in response.each("data", "repository", "pullRequests", "nodes", show="title"):
                self._started = max(self._started, value["updatedAt"])
                if value["number"] not in self._by_number:
                    self._by_number[value["number"]] = pulls.read_pull(self._repository, at, value)
            yield page["nodes"][-1]["updatedAt"] if page["nodes"] else ""
