"""Determine the commits between two deployments, and their authors. One query returns 100 commits, so it serves many
deployments."""

import heapq
import json
from dataclasses import dataclass
from typing import Any

from auditor.collectors.github import moment
from auditor.collectors.github.changes.connection import read_pages
from auditor.collectors.github.changes.history import NEEDS
from auditor.collectors.github.repository import GithubRepository
from auditor.model.facts.hosting import UNKNOWN_ACCOUNT
from auditor.readers.http.errors import RequestError

MAX_COMMITS = 1000
"""Maximum number of commits that are compared for one deployment."""
FIELDS = (
    "oid committedDate committer { name } parents(first: 10) { totalCount nodes { oid } } "
    "authors(first: 10) { totalCount nodes { name email user { login } } }"
)


@dataclass(frozen=True, slots=True)
class _Commit:
    order: int
    """A number that is lower for later commits."""
    parents: tuple[str, ...]
    authors: frozenset[str]


class CommitGraph:
    """The commits of a repository. They are read when they are needed."""

    def __init__(self, repository: GithubRepository) -> None:
        self._repository = repository
        self._commits: dict[str, _Commit] = {}
        self._errors: dict[str, RequestError] = {}

    def authors(self, commit: str) -> frozenset[str]:
        """Return the logins of a commit's authors, with `?` for people without a known account. Raises RequestError."""
        return self._commit(commit).authors

    def added_commits(self, base: str, head: str) -> list[str]:
        """Return the commits that `head` contains and `base` does not, latest first. `base` can be empty. Raises
        RequestError.

        The dates of commits only determine the order of the search. Wrong dates can add commits, but never hide any.
        """
        if base == head:
            return []
        in_base = {head: False} | ({base: True} if base else {})
        queue = sorted((self._commit(commit).order, not old, commit) for commit, old in in_base.items())
        visited: dict[str, None] = {}
        while any(not in_base[commit] for *_, commit in queue):
            if len(visited) >= MAX_COMMITS:
                reason = f"The deployment differs from the previous one in more than {MAX_COMMITS:,} commits."
                raise RequestError(reason, code="deployment.too-many-commits")
            *_, commit = heapq.heappop(queue)
            visited[commit] = None
            for parent in self._commits[commit].parents:
                if parent not in in_base or (in_base[commit] and not in_base[parent]):
                    in_base[parent] = in_base[commit]
                    heapq.heappush(queue, (self._commit(parent).order, not in_base[parent], parent))
        return [commit for commit in visited if not in_base[commit]]

    def _commit(self, commit: str) -> _Commit:
        if commit not in self._commits and commit not in self._errors:
            try:
                self._read_history(commit)
            except RequestError as error:
                self._errors[commit] = error
        if commit not in self._commits:
            reason = f"GitHub does not have commit {commit[:12]} anymore."
            deleted = RequestError(reason, code="deployment.deleted-commit", values=(commit[:12],))
            raise self._errors.setdefault(commit, deleted)
        return self._commits[commit]

    def _read_history(self, commit: str) -> None:
        """Read a commit and its nearest ancestors. Raises RequestError."""
        text = (
            f"object(oid: {json.dumps(commit)}) {{ ... on Commit {{ history(first: $first, after: $after) {{ "
            f"nodes {{ {FIELDS} }} }} }} }}"
        )
        _, repository = next(read_pages(self._repository, f"deployed:{commit}", text, needs=NEEDS))
        self.add(repository["object"]["history"]["nodes"] if repository["object"] else [])

    def add(self, values: list[dict[str, Any]]) -> None:
        """Add commits that were read with `FIELDS`."""
        for value in values:
            self._commits[value["oid"]] = _Commit(
                order=-int("".join(filter(str.isdigit, moment(value["committedDate"])))),
                parents=tuple(parent["oid"] for parent in value["parents"]["nodes"]),
                authors=self._parse_authors(value),
            )

    def _parse_authors(self, value: dict[str, Any]) -> frozenset[str]:
        """Return the authors of a commit. A merge on GitHub has none: it names the person who merged."""
        parents, authors = value["parents"], value["authors"]
        if parents["totalCount"] > 1 and (value["committer"] or {}).get("name") == "GitHub":
            logins = set[str]()
        else:
            logins = {
                author["user"]["login"] if author["user"] else UNKNOWN_ACCOUNT
                for author in authors["nodes"]
                if author["user"] or not self._is_program(author["name"] or "", author["email"] or "")
            }
        is_truncated = any(part["totalCount"] > len(part["nodes"]) for part in (parents, authors))
        return frozenset(logins | ({UNKNOWN_ACCOUNT} if is_truncated else set()))

    def _is_program(self, name: str, address: str) -> bool:
        """Return whether an author without an account is a program."""
        return address.lower().startswith(("noreply@", "no-reply@")) or any(
            map(self._repository.accounts.is_machine, (name, address))
        )
