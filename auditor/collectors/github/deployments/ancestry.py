"""Find the production branches and the tags of a deployed commit (GitHub Docs, REST, "Compare two commits").

The `ref` of a deployment record is not used, because its creator can choose any value.
"""

from functools import partial
from itertools import islice

from auditor.analysis.scope.declared import matches_any
from auditor.collectors.github.comparisons import IS_CONTAINED, UNRELATED, build_comparison
from auditor.collectors.github.credentials.granting import is_missing_in_plan
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.rules import rulesets
from auditor.collectors.github.rules.tags import covers
from auditor.collectors.github.settings import tag_commits
from auditor.readers.http.errors import RequestError

NEEDS = "Contents: read"
MAX_COMPARISONS = 100


class Ancestry:
    """The branches and tags of a repository. Commits in `repository.branch_commits` need no request, and at most `limit`
    others are compared. All methods raise RequestError."""

    def __init__(self, repository: GithubRepository, limit: int = MAX_COMPARISONS) -> None:
        self._repository, self._left = repository, limit
        self._declared = [repository.service.branch] if repository.service else []

    def list_candidates(self, commit: str, time: str) -> list[str]:
        """Return the production branches, except those into which a commit was merged only after a time."""
        repository = self._repository
        return [
            name for name in repository.production_branches if repository.merge_times.get((name, commit), "") <= time
        ]

    def list_branches(self, commit: str, time: str) -> list[str]:
        """Return production branches that contained a commit at a time, always including the `branch` in `services` if
        it did. A later force push changes nothing. Requests for other branches end with the first match."""
        repository = self._repository
        names, known = self.list_candidates(commit, time), repository.branch_commits
        found = [name for name in names if commit in known.get(name, ()) or (name, commit) in repository.merge_times]
        for group in ([name for name in names if matches_any(self._declared, name)], [] if found else names):
            if set(found).isdisjoint(group):
                found += islice((name for name in group if self._contains(name, commit)), 1)
        if not found and (gap := next(repository.unlisted_branch_gaps("branch"), None)):
            raise RequestError(
                gap.reason, gap.hint, code=gap.code, values=gap.values, hint_type=gap.hint_type, source=gap.source
            )
        return found

    def list_tags(self, commit: str) -> list[str]:
        """Return the tags that point to a commit."""
        repository = self._repository
        newest = tag_commits(repository.overview)
        found = [name for name, commits in newest.items() if commits[0] == commit]
        listed = (repository.overview.value["data"]["repository"].get("refs") or {}).get("nodes") or []
        if found or len(newest) >= len(listed):  # otherwise, the commits of older tags are missing
            return sorted(found)
        return repository.once("tags", self._read_tags).get(commit, [])

    def has_protected_tag(self, commit: str) -> bool:
        """Return whether a commit has a tag whose creation and update active rulesets restrict."""
        tags = self.list_tags(commit)
        try:
            numbers = rulesets.list_active(self._repository, "tag") if tags else []
        except RequestError as error:
            if is_missing_in_plan(error):
                return False
            raise
        details = [rulesets.read_ruleset(self._repository, number) for number in numbers]
        for tag in tags:
            applied = (detail for detail in details if covers(rulesets.read_condition(detail), f"refs/tags/{tag}"))
            if {"creation", "update"} <= {rule.get("type") for one in applied for rule in one.value.get("rules") or ()}:
                return True
        return False

    def _contains(self, branch: str, commit: str) -> bool:
        return self._repository.once(f"compare {branch} {commit}", partial(self._compare, branch, commit))

    def _compare(self, branch: str, commit: str) -> bool:
        if self._left <= 0:
            reason = "Too many deployed commits are outside the recent history of the production branches."
            hint = "Set a shorter period in `sources.github.since`."
            raise RequestError(reason, hint, code="deployment.too-many-comparisons", hint_type="source")
        self._left -= 1
        head = self._repository.read_branch(branch).value["commit"]["sha"]  # a tag can have the name of the branch
        path = f"/{build_comparison(str(head), commit)}"
        try:
            return IS_CONTAINED[self._repository.get(path, needs=NEEDS).value["status"]]
        except RequestError as error:
            if error.message.startswith(UNRELATED):
                return False
            raise

    def _read_tags(self) -> dict[str, list[str]]:
        by_commit: dict[str, list[str]] = {}
        for page in self._repository.pages("/tags", needs=NEEDS, page="/tags"):
            for tag in page.value:
                by_commit.setdefault(tag["commit"]["sha"], []).append(str(tag["name"]))
        return by_commit
