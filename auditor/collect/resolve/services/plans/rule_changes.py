"""Choose the rules on GitHub that a fix of a branch changes."""

from collections.abc import Mapping

from msgspec.structs import replace

from auditor.analysis.people.permissions import Branch
from auditor.analysis.settings.rules import locate_rule
from auditor.model.facts.hosting import BranchRule
from auditor.model.setting_change import GithubSetting


def with_rule(branch: Branch, rule: GithubSetting) -> Branch:
    """Return a branch whose fixes change this rule. The ways around reviews are read only if reviews are required, so
    the fix for the first approval also closes them."""
    implied = []
    if not branch.pull_request and rule.rule == "classic":
        implied.append(replace(rule, type="bypass", values=("role admin",), is_implied=True))
    if not branch.approvals:
        implied.append(GithubSetting(type="workflow_approvals", repository=rule.repository, is_implied=True))
    return replace(branch, setting=rule, implied=tuple(implied))


def remove_actor(
    repository: str, branch: str, rules: Mapping[str, BranchRule], actor: str
) -> tuple[GithubSetting, ...]:
    """Return the changes that remove an actor from all rules with reviews."""
    change = GithubSetting(type="bypass", repository=repository, name=branch, values=(actor,))
    if len(rules) > 1 and actor.startswith("user "):  # the user may only be a member of the listed teams and roles
        return (change,)
    return tuple(locate_rule(change, identity, rule) for identity, rule in rules.items() if rule.reviews)
