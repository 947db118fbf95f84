"""Read classic branch protection (GitHub Docs, REST, "Get branch protection"). The response omits settings that are
disabled."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from auditor.collectors.github.api import encode_path
from auditor.collectors.github.repository import GithubRepository, build_gap
from auditor.collectors.github.rules.rule_types import (
    ALL_REQUIREMENTS,
    LOCK,
    PUSHERS,
    REVIEW_REQUIREMENTS,
    AppliedRule,
    BypassActor,
    BypassDoubt,
    list_requirements,
    reporting_app,
)
from auditor.model import Gap
from auditor.model.facts.hosting import BranchRule, RequiredCheck, Reviews
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument

NEEDS = "Administration: read"
NAME = "classic protection"
_NO_RULE = ("Branch not protected", "Branch protection has been disabled")
"""Messages with status 404 that mean that no classic rule applies."""
_REVIEWS = "required_pull_request_reviews"
UNKNOWN_ALLOWANCE = BypassDoubt(
    "GitHub does not document whether accounts that can bypass pull requests can still do so if the rule applies to administrators.",
    "Remove these accounts from the rule (Settings, Branches), or add them to `scope.bypass_actors`.",
)


_FORCE_PUSHERS = (
    "query($owner: String!, $repository: String!, $ref: String!) {\n"
    "  repository(owner: $owner, name: $repository) { ref(qualifiedName: $ref) { branchProtectionRule { "
    "bypassForcePushAllowances(first: 100) { nodes { actor {\n"
    "    __typename ... on User { login } ... on Team { slug } ... on App { slug } } } } } } } }"
)
"""The accounts that can force-push although the rule forbids it. The REST API does not return them."""


def read_protection(repository: GithubRepository, branch: str) -> ResponseDocument | None:
    """Return the classic protection rule of a branch, None if there is none. Raises RequestError."""
    try:
        return repository.get(f"/branches/{encode_path(branch)}/protection", needs=NEEDS, page="/settings/branches")
    except RequestError as error:
        if error.status == 404 and error.message.startswith(_NO_RULE):
            return None
        if error.status == 404:  # GitHub also returns 404 without the permission
            raise RequestError(
                error.reason,
                repository.api.permission_hint(NEEDS),
                status=404,
                message=error.message,
                source=error.source,
            ) from None
        raise


def read(repository: GithubRepository, branch: str) -> Iterator[AppliedRule | Gap]:
    """Yield the classic protection rule of a branch, if there is one. Raises RequestError."""
    response = read_protection(repository, branch)
    if response is None:
        return
    repository.protected.add(branch)
    force_pushers: list[str] | None = []
    if not is_enabled(response.value, "allow_force_pushes"):
        try:
            force_pushers = _force_pushers(repository, branch)
        except RequestError as error:
            force_pushers = None
            yield build_gap("branch_rule.force_pushers", f"{repository.name}@{branch}#{NAME}", error)
    yield from build_rules(response, f"{repository.name}@{branch}", force_pushers)


def _force_pushers(repository: GithubRepository, branch: str) -> list[str]:
    response = repository.query("force pushers", _FORCE_PUSHERS, needs=NEEDS, ref=f"refs/heads/{branch}")
    rule = (response.value["data"]["repository"]["ref"] or {}).get("branchProtectionRule")
    if rule is None:
        raise RequestError(
            "GitHub does not show who can force-push.", repository.api.permission_hint(NEEDS), source=response.source
        )
    actors = [node["actor"] or {} for node in rule["bypassForcePushAllowances"]["nodes"]]
    return sorted(
        f"{str(actor.get('__typename', 'somebody')).lower()} {actor.get('login') or actor.get('slug') or ''}".rstrip()
        for actor in actors
    )


def build_rules(
    response: ResponseDocument, branch: str, force_pushers: list[str] | None = None
) -> Iterator[AppliedRule]:
    """Yield the rule in a response. Accounts that can force-push are in another response.

    If it is not documented whether the listed accounts can bypass pull requests, the requirements for pull requests are
    a separate rule.
    """
    value = response.value
    identity = f"{branch}#{NAME}"
    rule = BranchRule(
        at=response.at(),
        origin="live",
        branch=branch,
        name=NAME,
        reviews=list(read_reviews(response)),
        checks=list(_read_checks(response)),
        linear_history=is_enabled(value, "required_linear_history"),
        blocks_force_push=not is_enabled(value, "allow_force_pushes"),
        blocks_deletion=not is_enabled(value, "allow_deletions"),
        force_pushers=[] if is_enabled(value, "allow_force_pushes") else force_pushers,
    )
    additional = {LOCK: is_enabled(value, "lock_branch"), PUSHERS: isinstance(value.get("restrictions"), dict)}
    requirements = frozenset(list_requirements(rule)) | {(name, "") for name, is_on in additional.items() if is_on}
    allowances = tuple(_list_actors(response, (_REVIEWS, "bypass_pull_request_allowances"), REVIEW_REQUIREMENTS))
    if allowances and is_enabled(value, "enforce_admins"):
        reviews = frozenset(item for item in requirements if item[0] in REVIEW_REQUIREMENTS)
        yield AppliedRule(identity, rule, reviews, doubt=replace(UNKNOWN_ALLOWANCE, possible_actors=allowances))
        requirements, allowances = requirements - reviews, ()
    yield AppliedRule(identity, rule, requirements, (*_find_bypass_actors(response), *allowances))


def is_enabled(value: dict[str, Any], name: str) -> bool:
    """Return whether a setting is enabled. Raises TypeError or KeyError if it is neither enabled nor disabled, because
    some settings forbid and others allow something."""
    if name not in value:
        return False
    enabled = value[name]["enabled"]
    if not isinstance(enabled, bool):
        raise TypeError("a setting that is neither on nor off")
    return enabled


def read_reviews(response: ResponseDocument) -> Iterator[Reviews]:
    reviews = response.value.get(_REVIEWS)
    if isinstance(reviews, dict):
        yield Reviews(
            approvals=int(reviews.get("required_approving_review_count", 1)),  # omitted by servers that only support 1
            code_owners=reviews.get("require_code_owner_reviews") is True,
            dismisses_stale=reviews.get("dismiss_stale_reviews") is True,
            last_push=reviews.get("require_last_push_approval") is True,
            dismissal_restricted=isinstance(reviews.get("dismissal_restrictions"), dict),
            at=response.at(_REVIEWS),
        )


def _read_checks(response: ResponseDocument) -> Iterator[RequiredCheck]:
    required_checks = response.value.get("required_status_checks")
    if not isinstance(required_checks, dict):
        return
    checks = required_checks.get("checks")
    if isinstance(checks, list):
        for number, check in enumerate(checks):
            yield RequiredCheck(
                name=str(check["context"]),
                app=reporting_app(check.get("app_id")),
                at=response.at("required_status_checks", "checks", number),
            )
    else:  # format of servers that do not record the App
        for number, context in enumerate(required_checks.get("contexts") or []):
            yield RequiredCheck(name=str(context), at=response.at("required_status_checks", "contexts", number))


def _find_bypass_actors(response: ResponseDocument) -> Iterator[BypassActor]:
    """Yield administrators, unless the rule applies to them. Accounts with the role `maintain` can push independently
    of the list."""
    restrictions = response.value.get("restrictions")
    if isinstance(restrictions, dict):
        yield BypassActor("role maintain", "always", frozenset({PUSHERS}), response.at("restrictions"))
        yield from _list_actors(response, ("restrictions",), frozenset({PUSHERS}))
    if not is_enabled(response.value, "enforce_admins"):
        yield BypassActor(
            "role admin",
            "always",
            ALL_REQUIREMENTS - {"no force push", "no deletion"},
            response.at("enforce_admins", "enabled"),
        )


def _list_actors(
    response: ResponseDocument, path: tuple[str, ...], requirements: frozenset[str]
) -> Iterator[BypassActor]:
    """Yield the users, teams and Apps in a list."""
    value = response.value
    for segment in path:
        value = value.get(segment) or {}
    for actor_type, key in (("user", "login"), ("team", "slug"), ("app", "slug")):
        for number, actor in enumerate(value.get(f"{actor_type}s") or []):
            yield BypassActor(
                f"{actor_type} {actor['id']}",
                "always",
                requirements,
                response.at(*path, f"{actor_type}s", number),
                str(actor.get(key) or ""),
            )
