"""Read merged pull requests with their commits, reviews and events."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import batched
from typing import Any

from auditor.collectors.github.changes.connection import PAGE_INFO, query_repository, read_pages, read_remaining_pages
from auditor.collectors.github.repository import GithubRepository
from auditor.model.evidence import Period
from auditor.model.place import At
from auditor.readers.http.errors import RequestError

NEEDS = "Pull requests: read"
PULLS_PER_QUERY = 20
"""Number of pull requests whose merge commits one query reads."""
MAX_COMMITS = 250
_GIT = "name email user { login }"
_SIGNED = "isValid wasSignedByGitHub"
COMMIT_FIELDS = f"oid message signature {{ {_SIGNED} }} author {{ {_GIT} }} committer {{ {_GIT} }}"
REVIEW_FIELDS = (
    "id state submittedAt authorCanPushToRepository author { __typename login ... on User { name } } commit { oid }"
)
_PARTS = {
    "reviews": (
        50,
        ", states: [APPROVED, CHANGES_REQUESTED, DISMISSED]",
        REVIEW_FIELDS,
    ),
    "commits": (
        100,
        "",
        f"commit {{ {COMMIT_FIELDS} }}",
    ),
    "timelineItems": (
        50,
        ", itemTypes: [REVIEW_DISMISSED_EVENT, HEAD_REF_FORCE_PUSHED_EVENT, BASE_REF_CHANGED_EVENT]",
        "__typename ... on ReviewDismissedEvent { createdAt previousReviewState review { id } }"  # noqa: ISC004
        " ... on HeadRefForcePushedEvent { createdAt actor { __typename login } beforeCommit { oid } } ... "
        "on BaseRefChangedEvent { createdAt }",
    ),
}
"""The lists of a pull request: how many entries the first query reads, additional arguments, and fields."""
_ORDER = "orderBy: {field: UPDATED_AT, direction: DESC}"
_MERGES = f"commits(last: 50) {{ nodes {{ commit {{ oid parents(first: 2) {{ nodes {{ oid }} }} signature {{ {_SIGNED} }} }} }} }}"


def list_query(name: str, page: str = "", fields: str = "") -> str:
    """Return the query for a list of a pull request. `page`: the arguments that select the entries; by default the
    first ones. `fields` replaces the usual fields."""
    first, arguments, usual = _PARTS[name]
    return f"{name}({page or f'first: {first}'}{arguments}) {{ {PAGE_INFO} nodes {{ {fields or usual} }} }}"


def merged_query(*fields: str) -> str:
    """Return the query for the merged pull requests, with additional fields."""
    return (
        f"pullRequests(states: MERGED, first: $first, after: $after, {_ORDER}) {{ {PAGE_INFO} nodes {{"
        " number title createdAt updatedAt mergedAt baseRefName headRefOid author { "
        "__typename login } mergedBy { login } mergeCommit { oid }"
        f" {' '.join([*map(list_query, _PARTS), *fields])} }} }}"
    )


@dataclass(frozen=True)
class Pull:
    """A merged pull request."""

    at: At
    value: dict[str, Any]
    """GitHub's response."""
    reviews: list[dict[str, Any]] = field(default_factory=list)
    commits: list[dict[str, Any]] = field(default_factory=list)
    events: list[dict[str, Any]] = field(default_factory=list)
    replaced: list[dict[str, Any]] = field(default_factory=list)
    """Commits that a force push removed."""
    replaced_error: RequestError | None = None
    """Why some of them are missing."""
    error: RequestError | None = None
    """Why reviews, commits or events are missing."""

    @property
    def number(self) -> int:
        return int(self.value["number"])

    @property
    def merged_at(self) -> str:
        return str(self.value["mergedAt"])

    @property
    def merge_commit(self) -> str:
        """Return the commit with which it entered its base branch."""
        return str((self.value["mergeCommit"] or {}).get("oid") or self.value["headRefOid"])


@dataclass
class Pulls:
    """The merged pull requests of a repository."""

    merged: dict[str, list[Pull]] = field(default_factory=dict)
    """By the commit with which they entered their base branch."""
    error: RequestError | None = None
    """Why some are missing."""

    def find_by_merge_commit(self, commit: str, parents: list[str]) -> Pull | None:
        """Return the pull request that was merged as this commit. GitHub also marks other pull requests as merged if
        their commits are part of it."""
        claims = self.merged.get(commit, [])
        if len(claims) == 1:
            return claims[0]
        return next((pull for pull in claims if pull.value["headRefOid"] in parents), None)


def read(repository: GithubRepository, period: Period) -> Pulls:
    """Read the pull requests that were merged in the audit period into any branch, because branches may have been
    renamed since."""
    pulls, text = Pulls(), merged_query("additions deletions headRefName")
    try:
        for response, page in read_pages(
            repository, "pulls", text, "pullRequests", needs=NEEDS, page="/pulls?q=is:merged", first=50
        ):
            for at, value in response.each("data", "repository", "pullRequests", "nodes", show="title"):
                if period.start <= value["mergedAt"] <= period.end:
                    pull = read_pull(repository, at, value)
                    pulls.merged.setdefault(pull.merge_commit, []).append(pull)
            if any(value["updatedAt"] < period.start for value in page["nodes"]):
                break
    except RequestError as error:
        pulls.error = error
    return pulls


def read_pull(repository: GithubRepository, at: At, value: dict[str, Any]) -> Pull:
    """Return a pull request with all pages of its lists."""
    parts: dict[str, list[dict[str, Any]]] = {}
    try:
        for name in _PARTS:
            if value[name] is None:
                raise RequestError(f"GitHub returned the pull request without its list `{name}`.")
            text = (
                f"pullRequest(number: {int(value['number'])}) {{ {list_query(name, 'first: $first, after: $after')} }}"
            )
            list_pages = read_remaining_pages(
                repository, value[name], f"{name}:{value['number']}", text, "pullRequest", name, needs=NEEDS
            )
            parts[name] = [node for page in list_pages for node in page["nodes"]]
    except RequestError as error:
        return Pull(at, value, error=error)
    if not all(review and review["submittedAt"] for review in parts["reviews"]):
        return Pull(at, value, error=RequestError("GitHub returned a review of the pull request without its time."))
    if len(parts["commits"]) >= MAX_COMMITS:
        reason = f"GitHub lists only {MAX_COMMITS} commits of a pull request, so the authors of the others are unknown."
        return Pull(at, value, error=RequestError(reason, code="change.too-many-commits"))
    return Pull(at, value, parts["reviews"], [node["commit"] for node in parts["commits"]], parts["timelineItems"])


def add_descriptions(repository: GithubRepository, pulls: list[Pull]) -> Iterator[Pull]:
    """Yield the pull requests with their descriptions, which are too long to read for all. Raises RequestError."""
    for batch in batched(pulls, PULLS_PER_QUERY, strict=False):
        text = " ".join(f"p{pull.number}: pullRequest(number: {pull.number}) {{ body }}" for pull in batch)
        name = f"descriptions:{','.join(str(pull.number) for pull in batch)}"
        values = query_repository(repository, name, text, needs=NEEDS)
        yield from (replace(pull, value=pull.value | (values[f"p{pull.number}"] or {})) for pull in batch)


def find_base_merges(repository: GithubRepository, pulls: list[Pull]) -> set[str]:
    """Return the commits with which GitHub merged the base branch into these pull requests. Raises RequestError."""
    batches = batched(pulls, PULLS_PER_QUERY, strict=False)
    return {commit for batch in batches for commit in _find_base_merges(repository, batch)}


def _find_base_merges(repository: GithubRepository, pulls: Sequence[Pull]) -> set[str]:
    text = " ".join(f"p{pull.number}: pullRequest(number: {pull.number}) {{ {_MERGES} }}" for pull in pulls)
    name = f"merges:{','.join(str(pull.number) for pull in pulls)}"
    try:
        values = query_repository(repository, name, text, needs=NEEDS, merged=True)
    except RequestError as error:
        if not error.too_large or len(pulls) == 1:
            raise
        half = len(pulls) // 2
        return _find_base_merges(repository, pulls[:half]) | _find_base_merges(repository, pulls[half:])
    merges: set[str] = set()
    for pull in pulls:
        pull_commits = {commit["oid"] for commit in pull.commits}
        nodes = values[f"p{pull.number}"]["commits"]["nodes"]
        merges |= {node["commit"]["oid"] for node in nodes if _is_base_merge(node["commit"], pull_commits)}
    return merges


def _is_base_merge(commit: dict[str, Any], pull_commits: set[str]) -> bool:
    """Return whether a commit only merges the base branch. A parent that is not part of the pull request belongs to the
    base branch. The name of GitHub as the committer can be forged, but its signature cannot."""
    parents = [parent["oid"] for parent in commit["parents"]["nodes"]]
    return (
        len(parents) == 2
        and parents[0] in pull_commits
        and parents[1] not in pull_commits
        and is_signed_by_github(commit)
    )


def is_signed_by_github(commit: dict[str, Any]) -> bool:
    """Return whether GitHub signed the commit. It only signs what the author's account did on GitHub."""
    signature = commit.get("signature") or {}
    return signature.get("isValid") is True and signature.get("wasSignedByGitHub") is True
