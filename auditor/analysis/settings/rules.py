"""Choose the one rule of a branch that all its fixes change, in plans and in findings."""

from collections.abc import Iterable, Mapping, Sequence

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.questions.accepted_bypasses import is_declared
from auditor.model.facts.hosting import Branch, BranchRule, Bypass
from auditor.model.ids import rsplit_id
from auditor.model.setting_change import REVIEW_TYPES, GithubSetting, KeptBypass


def find_kept(branch: Branch | None, bypasses: Iterable[Bypass], declared: Sequence[str]) -> tuple[KeptBypass, ...]:
    """Return the `declared` actors that can bypass the reviews of a branch today. A declaration alone gives no one a
    bypass, because it applies to all repositories."""
    if branch is not None and any(question.hidden_actors for question in branch.questions or ()):
        # The hidden list still decides, because an actor must be able to bypass every rule.
        return tuple(KeptBypass(actor=actor) for actor in sorted(declared))
    return tuple(
        KeptBypass(actor=each.actor, needs_pull_request=each.way == "pull requests")
        for each in sorted(bypasses, key=lambda each: each.actor)
        if is_declared(declared, each.actor) and not {"pull request", "approvals"}.isdisjoint(each.lets_off)
    )


def choose_rule(change: GithubSetting, rules: Mapping[str, BranchRule], kept: tuple[KeptBypass, ...]) -> GithubSetting:
    """Return a new requirement with the rule to add it to. `rules`: those of the branch, by ID. `kept`: the bypass list
    of a new ruleset.

    The facts show who can bypass a ruleset only if it requires approvals, and no other rule has reviews. Otherwise, a
    new ruleset is safe. It is also used instead of that of an organization, which applies to other repositories. A
    classic rule gets only reviews, because a request for its other settings replaces the whole rule.
    """
    new = replace(change, rule="new ruleset", kept=kept or UNSET)
    candidates = {identity: rule for identity, rule in rules.items() if rule.reviews} or rules
    if len(candidates) != 1:
        return new
    [(identity, rule)] = candidates.items()
    existing = locate_rule(change, identity, rule)
    if existing.rule == "classic":
        return existing if change.type in REVIEW_TYPES else new
    return existing if existing.rule == "ruleset" and any(review.approvals for review in rule.reviews) else new


def locate_rule(change: GithubSetting, identity: str, rule: BranchRule) -> GithubSetting:
    """Return a change of the rule with this ID."""
    rule_name = rsplit_id(identity).name
    if not rule_name.startswith("ruleset "):
        return replace(change, rule="classic")
    if rule.inherited_from == "Enterprise":  # the endpoints of repositories and organizations cannot change it
        return replace(change, rule="")
    number = int(rule_name.removeprefix("ruleset "))
    return replace(change, rule="organization ruleset" if rule.inherited_from else "ruleset", ruleset=number)
