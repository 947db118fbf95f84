"""Read what every reader can see of classic branch protection: the summary in the branch (GitHub Docs, REST, "Get a
branch"), and the part of the rule that applies to the account of the token (GraphQL, `RefUpdateRule`)."""

from typing import Any

from auditor.collectors.github.credentials.granting import is_missing_in_plan
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.rules import rulesets
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument

_OWN_RULE = (
    "query($owner: String!, $repository: String!, $ref: String!) {\n"
    "  repository(owner: $owner, name: $repository) { ref(qualifiedName: $ref) { refUpdateRule { "
    "requiredApprovingReviewCount requiresCodeOwnerReviews requiresLinearHistory allowsForcePushes allowsDeletions } } } }"
)


class Summary:
    """The visible part of the classic rule of a branch. Raises RequestError.

    - `rule`: the fields of `RefUpdateRule`. Empty if GitHub does not return them.
    - `level`: whom the required checks apply to: `everyone`, `non_admins`, or `off` without such checks.
    """

    def __init__(self, repository: GithubRepository, branch: str) -> None:
        self._repository, self._name = repository, branch
        self.branch = repository.read_branch(branch)
        self._protection = self.branch.value.get("protection") or {}
        self.level = str((self._protection.get("required_status_checks") or {}).get("enforcement_level") or "off")
        self.rule: dict[str, Any] = {}
        self.at = self.branch.at("protected")
        try:
            response = read_own_rule(repository, branch)
        except RequestError as error:
            if error.unrecorded and repository.files:  # a recording can have the branch only for its commit
                raise
            return
        if rule := (response.value["data"]["repository"]["ref"] or {}).get("refUpdateRule"):
            self.rule, self.at = rule, response.at("data", "repository", "ref", "refUpdateRule")

    def proves_no_rule(self) -> bool:
        """Return whether the branch has no classic rule. `protected` is also true for a ruleset."""
        if self.rule or self.level != "off" or self._protection.get("enabled") is True:
            return False
        if self.branch.value.get("protected") is False:
            return True
        try:
            return self._protection.get("enabled") is False and bool(rulesets.group_rules(self._repository, self._name))
        except RequestError as error:
            return is_missing_in_plan(error)

    def proves_rule(self) -> bool:
        """Return whether the branch has a classic rule."""
        return bool(self.rule) or self._protection.get("enabled") is True


def read_own_rule(repository: GithubRepository, branch: str) -> ResponseDocument:
    """Return the response with the `RefUpdateRule` of a branch. Raises RequestError."""
    ref = f"refs/heads/{branch}"
    return repository.once(
        f"own rule {ref}", lambda: repository.query("own rule", _OWN_RULE, needs="Contents: read", ref=ref)
    )
