"""Read the commits of production branches once, for the changes and for the authors of deployments."""

import contextlib
import hashlib
import json
from collections.abc import Collection, Iterator
from typing import Any

from msgspec import UNSET, UnsetType

from auditor.collectors.github import moment
from auditor.collectors.github.changes import history
from auditor.collectors.github.changes.connection import PAGE_INFO, commit_fields, query_repository, read_pages
from auditor.collectors.github.changes.history import History, Tip
from auditor.collectors.github.deployments.commits import FIELDS, CommitGraph
from auditor.collectors.github.repository import GithubRepository
from auditor.model.readings import Base
from auditor.readers.http.errors import RequestError

COMMITS_PER_QUERY = 50
"""Number of deployed commits outside the production branches that one query reads, each with its nearest ancestors."""
_HISTORY = (
    f"... on Commit {{ history(first: $first, after: $after) {{ {PAGE_INFO} nodes {{ "
    f"messageHeadline messageBody {FIELDS} }} }} }}"
)


class Commits(CommitGraph):
    """The commits of a repository. `since`: from when the history of the default branch will be read anyway."""

    def __init__(self, repository: GithubRepository, since: str) -> None:
        super().__init__(repository)
        self._since = since
        self._branches: dict[str, BranchCommits] = {}
        self._dates: dict[str, str] = {}

    def of_branch(self, branch: str) -> BranchCommits:
        """Return the commits of a branch. Raises RequestError."""
        if branch not in self._branches:
            self._branches[branch] = BranchCommits(self._repository, branch, self)
        return self._branches[branch]

    def add(self, values: list[dict[str, Any]]) -> None:
        super().add(values)
        self._dates |= {value["oid"]: moment(value["committedDate"]) for value in values}

    def find_merge_time(self, commit: str, name: str) -> str:
        """Return the date of the merge commit that added a commit to a branch, "" if none did. Raises RequestError."""
        return self._dates.get(self.of_branch(name).find_merge(commit), "")

    def find_bases(self, commits: Collection[str], since: str) -> dict[str, dict[str, Base]]:
        """Return for each commit how much of each production branch it contains, as far as that can be read. Ancestors
        of commits from before `since` are not requested."""
        bases: dict[str, dict[str, Base]] = {commit: {} for commit in commits}
        branches = {}
        for name in self._repository.production_branches if commits else ():
            with contextlib.suppress(RequestError):
                branch = self.of_branch(name)
                while not all(map(branch.is_first_parent, commits)) and branch.read_page(since):
                    pass
                branches[name] = branch
        self._read_all([commit for commit in commits if commit not in self._commits])
        for name, branch in branches.items():
            known: dict[str, Base] = {}
            for commit in commits:
                with contextlib.suppress(RequestError):
                    bases[commit][name] = self._find_base(commit, branch, since, known)
        return bases

    def _find_base(self, commit: str, branch: BranchCommits, since: str, known: dict[str, Base]) -> Base:
        """Return the base of a commit, and add those of its ancestors to `known`. Raises RequestError."""
        pending = [commit]
        while pending:
            current = pending[-1]
            if current not in known and branch.is_first_parent(current):
                known[current] = Base(commit=current)
            if current in known:
                pending.pop()
                continue
            parents = self._commit(current).parents
            is_old = self._dates[current] < since
            followed = [parent for parent in parents if not is_old or parent in self._commits]
            if missing := [parent for parent in followed if parent not in known]:
                pending += missing
                continue
            found = [known[parent] for parent in followed]
            newest = min((base.commit for base in found if base.commit), key=branch.distance, default="")
            is_partial = len(followed) < len(parents) or any(base.since for base in found)
            known[current] = Base(commit=newest, since=since if is_partial else "")
        return known[commit]

    def _read_all(self, commits: list[str]) -> None:
        """Read many commits with few requests. After an error, each is requested when it is needed."""
        fields = f"history(first: 5) {{ nodes {{ {FIELDS} }} }}"
        for start in range(0, len(commits), COMMITS_PER_QUERY):
            text = commit_fields(commits[start : start + COMMITS_PER_QUERY], fields)
            name = f"ancestors:{hashlib.sha256(text.encode()).hexdigest()[:16]}"
            with contextlib.suppress(RequestError):
                values = query_repository(self._repository, name, text, needs=history.NEEDS).values()
                self.add([node for value in values if value for node in value["history"]["nodes"]])

    def _read_history(self, commit: str) -> None:
        commits = self.of_branch(self._repository.default_branch)
        while commit not in self._commits and commits.read_page(self._since):
            pass
        if commit not in self._commits:
            super()._read_history(commit)


class BranchCommits:
    """The commits of a branch. Its head is read at once, and all commits are added to `graph`. Its methods raise
    RequestError."""

    def __init__(self, repository: GithubRepository, branch: str, graph: CommitGraph) -> None:
        self._graph = graph
        self.history = History()
        self.descriptions: dict[str, tuple[str, dict[str, list[str]] | UnsetType]] = {}
        """Commit -> the trailers and the tickets of its body, as in `Request`."""
        self.tip: Tip | None = None
        self._pages: Iterator[tuple[Any, dict[str, Any]]] = iter(())
        self._line: dict[str, int] = {}
        """The first parents of the head, up to the first one that was not read, each with its distance."""
        self._newest_on_page = ""
        self._error: RequestError | None = None
        text = f"ref(qualifiedName: {json.dumps('refs/heads/' + branch)}) {{ target {{ {_HISTORY} }} }}"
        response, value = next(
            read_pages(repository, f"register-branch:{branch}", text, needs=history.NEEDS, merged=False)
        )
        if value["ref"] is not None:
            page = value["ref"]["target"]["history"]
            head = page["nodes"][0]
            self.tip = Tip(head["oid"], head["committedDate"], response.at())
            self._line[head["oid"]] = 0
            self._add(page)
            if page["pageInfo"]["hasNextPage"]:
                text = f"object(oid: {json.dumps(head['oid'])}) {{ {_HISTORY} }}"
                name, after = f"register-history:{head['oid']}", page["pageInfo"]["endCursor"]
                self._pages = read_pages(repository, name, text, "object", "history", needs=history.NEEDS, after=after)

    def __contains__(self, commit: object) -> bool:
        return commit in self.history.parents or commit in self._line

    def is_first_parent(self, commit: str) -> bool:
        """Return whether a commit is in the part of the first-parent history that was read."""
        return commit in self._line

    def find_merge(self, commit: str) -> str:
        """Return the oldest first parent that contains a commit. "" for a first parent, and for an unread commit."""
        known: set[str] = set()
        for first in reversed(self._line) if commit in self and not self.is_first_parent(commit) else ():
            known |= self.history.ancestors(first, known)
            if commit in known:
                return first
        return ""

    def distance(self, commit: str) -> int:
        """Return how many first parents a commit is away from the head. 0 if it is not one of them."""
        return self._line.get(commit, 0)

    def read_until(self, commit: str, time: str) -> None:
        """Read the history back to a commit. A force push may have removed it, so commits with a date before `time`
        end the search."""
        while commit not in self and self.read_page(time):
            pass

    def read_page(self, time: str) -> bool:
        """Read the next page, unless the last one only had commits from before `time`. Return whether there was one."""
        if self._error is not None:
            raise self._error
        try:
            item = next(self._pages, None) if self._newest_on_page >= time else None
        except RequestError as error:
            self._error = error  # otherwise, the history would seem to end here
            raise
        if item is not None:
            self._add(item[1])
        return item is not None

    def _add(self, page: dict[str, Any]) -> None:
        self.history.add(page)
        self._graph.add(page["nodes"])
        self.descriptions |= {
            commit["oid"]: (commit["messageBody"], commit.get("tickets", UNSET)) for commit in page["nodes"]
        }
        self._newest_on_page = max((moment(commit["committedDate"]) for commit in page["nodes"]), default="")
        while (parents := self.history.parents.get(next(reversed(self._line)))) and parents[0] not in self._line:
            self._line[parents[0]] = len(self._line)
