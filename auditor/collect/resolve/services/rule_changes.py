"""Choose the rules on GitHub that a fix of a branch changes."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec.structs import replace

from auditor.analysis.people.permissions import Branch
from auditor.model.facts.hosting import BranchRule
from auditor.model.setting_change import GithubSetting


def choose_review_rule(repository: str, branch: str, rules: Mapping[str, BranchRule]) -> GithubSetting:
    """Return the rule to add reviews to. `rules`: those of the branch, by ID.

    The facts show who can bypass a ruleset only if it requires approvals, and no other rule has reviews. Otherwise, a
    new ruleset is safe. It is also used instead of that of an organization, which applies to other repositories.
    """
    new = GithubSetting(type="pull_request", repository=repository, name=branch, rule="new ruleset")
    candidates = {identity: rule for identity, rule in rules.items() if rule.reviews} or rules
    if len(candidates) != 1:
        return new
    [(identity, rule)] = candidates.items()
    existing = _locate(new, identity, rule)
    has_approvals = any(review.approvals for review in rule.reviews)
    return existing if existing.rule == "classic" or (existing.rule == "ruleset" and has_approvals) else new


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
    return tuple(_locate(change, identity, rule) for identity, rule in rules.items() if rule.reviews)


def _locate(change: GithubSetting, identity: str, rule: BranchRule) -> GithubSetting:
    _, is_ruleset, number = identity.rpartition("#ruleset ")
    if not is_ruleset:
        return replace(change, rule="classic")
    if rule.inherited_from == "Enterprise":  # the endpoints of repositories and organizations cannot change it
        return replace(change, rule="")
    return replace(change, rule="organization ruleset" if rule.inherited_from else "ruleset", ruleset=int(number))
