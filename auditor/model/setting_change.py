"""A change of one setting on GitHub, from which reports build a link and a command."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.record import Record

SettingType = Literal[
    "pull_request",
    "approvals",
    "dismisses_stale",
    "last_push",
    "bypass",
    "ref_rules",
    "workflow_approvals",
    "private_forks",
    "self_review",
    "environment_bypass",
    "environment_branches",
    "secret",
    "code_owners",
    "dismissals",
    "checks",
    "deletion",
    "non_fast_forward",
    "required_linear_history",
    "squash",
]
REVIEW_TYPES = frozenset({"pull_request", "approvals", "dismisses_stale", "last_push", "code_owners", "dismissals"})
REQUIREMENT_TYPES = REVIEW_TYPES | {"checks", "deletion", "non_fast_forward", "required_linear_history"}
"""The types that add a requirement to a branch."""
RuleType = Literal["", "classic", "ruleset", "organization ruleset", "new ruleset"]


class KeptBypass(Record, frozen=True, kw_only=True):
    """An actor in `scope.bypass_actors` that a new ruleset must not stop."""

    actor: str
    """The actor, written as in `bypass.actor`."""
    needs_pull_request: bool = False
    """Whether the actor can bypass the rules only when merging a pull request."""


class GithubSetting(Record, frozen=True, kw_only=True):
    """A change of one setting on GitHub."""

    type: SettingType
    """`pull_request`, `approvals`, `dismisses_stale`, `last_push`, `code_owners`, `checks`: require this for a branch;
    `dismissals`: let only administrators dismiss reviews; `deletion`, `non_fast_forward`, `required_linear_history`: add
    this rule of GitHub; `bypass`: remove an actor that can bypass a rule; `ref_rules`: restrict branches or tags;
    `environment_branches`: allow only some branches; `secret`: move secrets of the repository to an environment;
    `squash`: allow only squash merging. The other types turn a permission off."""
    repository: str
    """Name of the repository, such as `my-org/pay`."""
    name: str = ""
    """Name of the branch or environment. For `ref_rules`, a pattern such as `refs/tags/v*`."""
    rule: RuleType = ""
    """The rule to change. Empty if it is unknown, or if the setting is not part of a rule. `new ruleset` is the
    ruleset `auditor: NAME`, which only the first command for a branch creates."""
    ruleset: int = 0
    """ID of the existing ruleset."""
    kept: tuple[KeptBypass, ...] | UnsetType = UNSET
    """For `new ruleset`, its bypass list. Missing if the list is empty."""
    values: tuple[str, ...] = ()
    """The number of approvals, the actor, the types of rules, the branches, or the names of the secrets or status
    checks. Empty for a status check that has not reported yet, and for branches that are not known."""
    is_shared: bool = False
    """Whether the organization stores a secret. No command deletes it, because other repositories may need it."""
    is_implied: bool = False
    """Whether the fix does not name this change, but works only with it."""
