"""Read the commits of production branches once, for the changes and for the authors of deployments."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from auditor.collectors.github import moment
from auditor.collectors.github.changes import history
from auditor.collectors.github.changes.connection import PAGE_INFO, read_pages
from auditor.collectors.github.changes.history import History, Tip
from auditor.collectors.github.deployments.commits import FIELDS, CommitGraph
from auditor.collectors.github.repository import GithubRepository
from auditor.readers.http.errors import RequestError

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

    def of_branch(self, branch: str) -> BranchCommits:
        """Return the commits of a branch. Raises RequestError."""
        if branch not in self._branches:
            self._branches[branch] = BranchCommits(self._repository, branch, self)
        return self._branches[branch]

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
        self.descriptions: dict[str, str] = {}
        """Commit -> its message without the first line."""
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
        self.descriptions |= {commit["oid"]: commit["messageBody"] for commit in page["nodes"]}
        self._newest_on_page = max((moment(commit["committedDate"]) for commit in page["nodes"]), default="")
        while (parents := self.history.parents.get(next(reversed(self._line)))) and parents[0] not in self._line:
            self._line[parents[0]] = len(self._line)
