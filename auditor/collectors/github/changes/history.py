"""Read the heads of the branches and their commit history."""

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from auditor.collectors.github.changes.connection import PAGE_INFO, read_pages, read_remaining_pages
from auditor.collectors.github.repository import GithubRepository
from auditor.model.place import At

NEEDS = "Contents: read"
_TIPS = (
    f'refs(refPrefix: "refs/heads/", first: $first, after: $after) {{ {PAGE_INFO} nodes {{ name target {{ '
    f"oid ... on Commit {{ committedDate }} }} }} }}"
)
_AUTHORS = "authors(first: 10) { totalCount nodes { user { login } } }"
_COMMITS = f"{PAGE_INFO} nodes {{ oid messageHeadline parents(first: 2) {{ nodes {{ oid }} }} {_AUTHORS} }}"
_LOG = f"target {{ ... on Commit {{ history(first: $first) {{ {_COMMITS} }} }} }}"


@dataclass(frozen=True, slots=True)
class Tip:
    """The head of a branch."""

    commit: str
    changed: str
    """The date in its last commit."""
    at: At


@dataclass
class History:
    """Commits by their IDs."""

    titles: dict[str, str] = field(default_factory=dict)
    """The first line of each message."""
    parents: dict[str, list[str]] = field(default_factory=dict)
    authors: dict[str, set[str]] = field(default_factory=dict)
    """The accounts of the authors; "" for an author without an account."""

    def add(self, page: dict[str, Any]) -> None:
        for commit in page["nodes"]:
            self.titles[commit["oid"]] = commit["messageHeadline"]
            self.parents[commit["oid"]] = [parent["oid"] for parent in commit["parents"]["nodes"]]
            authors = commit.get("authors") or {"totalCount": 1, "nodes": []}
            logins = {(author["user"] or {}).get("login") or "" for author in authors["nodes"]}
            self.authors[commit["oid"]] = logins | ({""} if authors["totalCount"] > len(authors["nodes"]) else set())

    def ancestors(self, commit: str, known_commits: set[str]) -> set[str]:
        """Return the commit and its ancestors, except `known_commits` and their ancestors."""
        ancestors, pending = set(), [commit]
        while pending:
            current = pending.pop()
            if current not in ancestors and current not in known_commits:
                ancestors.add(current)
                pending += self.parents.get(current, [])
        return ancestors

    def first_parent_commits(self, after: str, known: set[str]) -> list[str]:
        """Return the commits from `after` to a known one along the first parents, latest first. If the line is
        incomplete, return only `after`."""
        commits, commit = list[str](), after
        while commit not in known:
            if not self.parents.get(commit) or len(commits) > len(self.parents):  # a faulty server can list a cycle
                return [after]
            commits.append(commit)
            commit = self.parents[commit][0]
        return commits


@dataclass(frozen=True)
class Branches:
    """The branches of a repository."""

    tips: dict[str, Tip]
    """The heads by branch name."""
    logs: dict[str, dict[str, Any]]
    """The latest commits of each production branch, as a page of the API."""


def read(repository: GithubRepository) -> Branches:
    """Read all branches. Raises RequestError."""
    names = repository.production_branches
    logs = " ".join(
        f"b{number}: ref(qualifiedName: {json.dumps('refs/heads/' + name)}) {{ {_LOG} }}"
        for number, name in enumerate(names)
    )
    branches = Branches({}, {})
    for response, _ in read_pages(
        repository, f"branches:{','.join(names)}", f"{_TIPS} {logs}", "refs", needs=NEEDS, page="/branches"
    ):
        data = response.value["data"]["repository"]
        for at, ref in response.each("data", "repository", "refs", "nodes", show="name"):
            branches.tips[ref["name"]] = Tip(ref["target"]["oid"], ref["target"]["committedDate"], at)
        for number, name in enumerate(names):
            if data[f"b{number}"] is not None:
                branches.logs.setdefault(name, data[f"b{number}"]["target"]["history"])
                _remember_commits(repository, name, branches.logs[name])
    return branches


def read_history(repository: GithubRepository, branches: Branches, branch: str, until: str) -> History:
    """Return the ancestors of a branch until the commit `until`, or all of them. Raises RequestError."""
    commit_history = History()
    if branch in branches.logs:
        for page in _read_log(repository, branches, branch):
            commit_history.add(page)
            _remember_commits(repository, branch, page)
            if until in commit_history.parents or any(
                until in commit_history.parents[commit["oid"]] for commit in page["nodes"]
            ):
                break
    return commit_history


def _remember_commits(repository: GithubRepository, branch: str, page: dict[str, Any]) -> None:
    repository.branch_commits.setdefault(branch, set()).update(commit["oid"] for commit in page["nodes"])


def _read_log(repository: GithubRepository, branches: Branches, branch: str) -> Iterator[dict[str, Any]]:
    tip = branches.tips[branch].commit
    text = f"object(oid: {json.dumps(tip)}) {{ ... on Commit {{ history(first: $first, after: $after) {{ {_COMMITS} }} }} }}"
    return read_remaining_pages(
        repository, branches.logs[branch], f"history:{tip}", text, "object", "history", needs=NEEDS
    )
