"""Find the actors that may be able to bypass classic branch protection, although GitHub does not show it.

A custom role can include the permissions "Bypass branch protections" and "Push commits to protected branches" (GitHub
Docs, "About custom repository roles"). The permissions of custom roles are not read.
"""

from dataclasses import replace
from typing import Any, get_args

from auditor.collectors.github.accounts.people import People, name_actor
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.rules import classic
from auditor.collectors.github.rules.bypasses import find_bypasses
from auditor.collectors.github.rules.rule_types import AppliedRule, BypassActor
from auditor.model.facts.hosting import PossibleBypass, Requirement
from auditor.readers.http.errors import RequestError


def list_possible_bypasses(repository: GithubRepository, applied_rules: list[AppliedRule]) -> list[PossibleBypass]:
    """Return the additional bypasses that exist if all possible actors can bypass their rule."""
    opened = [_add_possible_actors(repository, applied_rule) for applied_rule in applied_rules]
    if opened == applied_rules:
        return []
    find_users = People(repository).resolve_actor
    certain = list(find_bypasses(applied_rules, find_users))
    return [
        PossibleBypass(
            actor=name_actor(repository, item),
            requirements=[name for name in get_args(Requirement) if name in item.requirements],
            at=item.at,
        )
        for item in find_bypasses(opened, find_users)
        if isinstance(item, BypassActor) and item not in certain
    ]


def list_possible_pushers(repository: GithubRepository, applied_rule: AppliedRule) -> list[str]:
    """Return the custom roles that may allow a push although a rule restricts who can push."""
    return [f"role {user['role_name']}" for user in _list_custom_role_users(repository, applied_rule)]


def _add_possible_actors(repository: GithubRepository, applied_rule: AppliedRule) -> AppliedRule:
    if applied_rule.doubt and applied_rule.doubt.possible_actors:
        return replace(applied_rule, bypass_actors=applied_rule.listed_actors, doubt=None)
    like_administrators = (
        replace(bypass, actor=f"user {user.get('id', user['login'])}", name=str(user["login"]))
        for bypass in applied_rule.bypass_actors
        if bypass.actor == "role admin"
        for user in _list_custom_role_users(repository, applied_rule)
    )
    return replace(applied_rule, bypass_actors=(*applied_rule.bypass_actors, *like_administrators))


def _list_custom_role_users(repository: GithubRepository, applied_rule: AppliedRule) -> list[dict[str, Any]]:
    """Return the users whose role may affect a rule. The permissions of custom roles do not affect rulesets."""
    try:
        return repository.collaborators.with_custom_role() if applied_rule.rule.name == classic.NAME else []
    except RequestError:  # the collaborators have their own gap
        return []
