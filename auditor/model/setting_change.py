"""A change of one setting on GitHub, from which reports build a link and a command."""

from typing import Literal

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
]
RuleType = Literal["", "classic", "ruleset", "organization ruleset", "new ruleset"]


class GithubSetting(Record, frozen=True, kw_only=True, omit_defaults=True):
    """A change of one setting on GitHub."""

    type: SettingType
    """`pull_request`, `approvals`, `dismisses_stale`, `last_push`: require this for a branch; `bypass`: remove an actor
    that can bypass a rule; `ref_rules`: restrict branches or tags; `environment_branches`: allow only some branches;
    `secret`: move secrets of the repository to an environment. The other types turn a permission off."""
    repository: str
    """Name of the repository, such as `my-org/pay`."""
    name: str = ""
    """Name of the branch or environment. For `ref_rules`, a pattern such as `refs/tags/v*`."""
    rule: RuleType = ""
    """The rule to change. Empty if it is unknown, or if the setting is not part of a rule."""
    ruleset: int = 0
    """ID of the existing ruleset."""
    values: tuple[str, ...] = ()
    """The number of approvals, the actor, the types of rules, the branches, or the names of the secrets."""
    is_shared: bool = False
    """Whether the organization stores a secret. No command deletes it, because other repositories may need it."""
    is_implied: bool = False
    """Whether the fix does not name this change, but works only with it."""
