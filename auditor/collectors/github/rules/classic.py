"""Read classic branch protection (GitHub Docs, REST, "Get branch protection"). The response omits settings that are
disabled."""

from collections.abc import Iterator
from dataclasses import replace
from functools import reduce
from operator import getitem
from typing import Any

from msgspec import structs

from auditor.collectors.github.api import encode_path
from auditor.collectors.github.credentials.granting import is_missing_in_plan
from auditor.collectors.github.credentials.roles import FOR_ADMINISTRATOR
from auditor.collectors.github.repository import GithubRepository, build_gap, build_gaps
from auditor.collectors.github.rules import rulesets
from auditor.collectors.github.rules.bypass_lists import describe_other_rules, list_answers
from auditor.collectors.github.rules.classic_summary import Summary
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
from auditor.model.facts.hosting import BranchRule, RequiredCheck, Reviews, RuleQuestion
from auditor.model.ids import branch_id, join_id, split_branch_id
from auditor.model.question import Topic
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument
from auditor.words import plural

NEEDS = "Administration: read"
NAME = "classic protection"
_NO_RULE = ("Branch not protected", "Branch protection has been disabled")
"""Messages with status 404 that mean that no classic rule applies."""
_REVIEWS = "required_pull_request_reviews"
_OF_ADMINISTRATORS = ALL_REQUIREMENTS - {"no force push", "no deletion"}
"""What administrators can bypass unless the rule applies to them."""
UNKNOWN_ALLOWANCE = BypassDoubt(
    "GitHub does not document whether accounts that can bypass pull requests can still do so if the rule applies to administrators.",
    "Remove these accounts from the rule (Settings, Branches), or add them to `scope.bypass_actors`.",
    code="bypass.unknown-allowance",
)


_FORCE_PUSHERS = (
    "query($owner: String!, $repository: String!, $ref: String!) {\n"
    "  repository(owner: $owner, name: $repository) { ref(qualifiedName: $ref) { branchProtectionRule { "
    "bypassForcePushAllowances(first: 100) { nodes { actor {\n"
    "    __typename ... on User { login } ... on Team { slug } ... on App { slug } } } } } } } }"
)
"""The accounts that can force-push although the rule forbids it. The REST API does not return them."""


class HiddenRule(RequestError):
    """A branch has a classic rule, of which the token can read only `summary`."""

    def __init__(self, repository: GithubRepository, branch: str, summary: Summary) -> None:
        answers = list_answers(repository, "Repository", NEEDS)
        super().__init__(
            f"GitHub shows the complete classic protection of `{branch}` only to administrators.",
            answers[0].text,
            status=404,
            source=summary.branch.source,
        )
        self.summary, self.rule = summary, _build_visible_rule(summary, branch_id(repository.name, branch))
        self.question = _build_question(repository, self.rule, summary.level)
        self.topic = Topic(
            id=self.question.id, known=self.question.known, is_hidden=True, answers=answers, part_of=FOR_ADMINISTRATOR
        )

    def read_visible(self) -> Iterator[AppliedRule | Gap]:
        """Yield the requirements that the summary proves, and gaps for the others."""
        rule, identity = self.rule, join_id(self.rule.branch, NAME)
        gaps = [*build_gaps(("branch_rule", "bypass"), rule.branch, self)]
        gaps += [build_gap("branch_rule.force_pushers", identity, self)] if rule.force_pushers is None else []
        yield from (structs.replace(gap, topic=self.topic) for gap in gaps)
        actors: tuple[BypassActor, ...] = ()
        if self.summary.level == "non_admins":
            at = self.summary.branch.at("protection", "required_status_checks", "enforcement_level")
            actors = (BypassActor("role admin", "always", _OF_ADMINISTRATORS, at),)
        yield AppliedRule(identity, rule, frozenset(list_requirements(rule)), actors, question=self.question)


def _build_visible_rule(summary: Summary, branch: str) -> BranchRule:
    """Build a rule in which all hidden settings are off."""
    own = summary.rule
    approvals = int(own.get("requiredApprovingReviewCount") or 0)
    code_owners = own.get("requiresCodeOwnerReviews") is True
    blocks_force_push = own.get("allowsForcePushes") is False
    return BranchRule(
        at=summary.branch.at("protected"),
        origin="live",
        branch=branch,
        name=NAME,
        reviews=[Reviews(approvals=approvals, code_owners=code_owners, at=summary.at)] if approvals else [],
        checks=list(_read_checks(summary.branch, "protection")) if summary.level != "off" else [],
        linear_history=own.get("requiresLinearHistory") is True,
        blocks_force_push=blocks_force_push,
        blocks_deletion=own.get("allowsDeletions") is False,
        force_pushers=None if blocks_force_push else [],
    )


def _build_question(repository: GithubRepository, rule: BranchRule, level: str, answer: str = "") -> RuleQuestion:
    """Return the question about a rule. It contains only the settings that every reader can see."""
    branch = split_branch_id(rule.branch).name
    reviews = [(each.approvals, each.code_owners) for each in rule.reviews if each.approvals]
    checks = (len(rule.checks), level) if rule.checks else ()
    known = repr([reviews, checks, rule.linear_history, rule.blocks_force_push, rule.blocks_deletion])
    known += describe_other_rules(repository, [branch])
    return RuleQuestion(id=join_id(repository.name, f"branch/{branch}/protection"), known=known, answer=answer)


def answer_question(repository: GithubRepository, branch: str, response: ResponseDocument) -> RuleQuestion:
    """Return the question that a rule raises for accounts that cannot read it."""
    rule = _build_rule(response, branch_id(repository.name, branch), None)
    applies_to_all = is_enabled(response.value, "enforce_admins")
    approvals = plural(sum(each.approvals for each in rule.reviews), "approval")
    answer = f"The rule requires {approvals}, {'also' if applies_to_all else 'but not'} of administrators."
    answer += " Runs that cannot read it can miss changes."
    return _build_question(
        repository, rule, "everyone" if applies_to_all else "non_admins", answer * bool(repository.is_administrator)
    )


def read_protection(repository: GithubRepository, branch: str) -> ResponseDocument | None:
    """Return the classic protection rule of a branch, None if there is none. Raises HiddenRule or RequestError."""
    if repository.is_administrator is False and _has_no_rule(repository, branch):
        return None
    path = f"/branches/{encode_path(branch)}/protection"
    try:
        return repository.once(path, lambda: repository.get(path, needs=NEEDS, page="/settings/branches"))
    except RequestError as error:
        if error.status == 404 and error.message.startswith(_NO_RULE):
            return None
        is_refused = error.status in {401, 403, 404} and not is_missing_in_plan(error) and not is_missing_branch(error)
        if is_refused and _has_no_rule(repository, branch):
            return None
        raise


def is_missing_branch(error: RequestError) -> bool:
    """Return whether a request failed because the branch does not exist."""
    return error.message.startswith("Branch not found")


def _has_no_rule(repository: GithubRepository, branch: str) -> bool:
    """Return whether every reader can see that a branch has no rule. Raises HiddenRule if it has one, and RequestError
    if it does not exist."""
    try:
        summary = Summary(repository, branch)
    except RequestError as error:
        if is_missing_branch(error):
            raise
        return False
    if summary.branch.value.get("name") != branch:  # GitHub redirects the former name of a branch
        return False
    if summary.proves_rule():
        rulesets.require_plan(repository, branch)
        raise HiddenRule(repository, branch, summary)
    return summary.proves_no_rule()


def read_available(repository: GithubRepository, branch: str) -> Iterator[AppliedRule | Gap]:
    """Yield the classic protection rule of a branch, or the part that the token can read. Raises RequestError."""
    try:
        yield from read(repository, branch)
    except HiddenRule as hidden:
        repository.protected.add(branch)
        yield from hidden.read_visible()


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
            yield build_gap("branch_rule.force_pushers", join_id(branch_id(repository.name, branch), NAME), error)
    for applied_rule in build_rules(response, branch_id(repository.name, branch), force_pushers):
        yield replace(applied_rule, question=answer_question(repository, branch, response))


def _force_pushers(repository: GithubRepository, branch: str) -> list[str]:
    response = repository.query("force pushers", _FORCE_PUSHERS, needs=NEEDS, ref=f"refs/heads/{branch}")
    rule = (response.value["data"]["repository"]["ref"] or {}).get("branchProtectionRule")
    if rule is None:
        reason = "GitHub does not show who can force-push."
        hint = repository.api.permission_hint(NEEDS)
        raise RequestError(reason, hint, code="rule.hidden-force-pushers", source=response.source)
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
    identity = join_id(branch, NAME)
    rule = _build_rule(response, branch, force_pushers)
    additional = {LOCK: is_enabled(value, "lock_branch"), PUSHERS: isinstance(value.get("restrictions"), dict)}
    requirements = frozenset(list_requirements(rule)) | {(name, "") for name, is_on in additional.items() if is_on}
    allowances = tuple(_list_actors(response, (_REVIEWS, "bypass_pull_request_allowances"), REVIEW_REQUIREMENTS))
    if allowances and is_enabled(value, "enforce_admins"):
        reviews = frozenset(item for item in requirements if item[0] in REVIEW_REQUIREMENTS)
        yield AppliedRule(identity, rule, reviews, doubt=replace(UNKNOWN_ALLOWANCE, possible_actors=allowances))
        requirements, allowances = requirements - reviews, ()
    yield AppliedRule(identity, rule, requirements, (*_find_bypass_actors(response), *allowances))


def _build_rule(response: ResponseDocument, branch: str, force_pushers: list[str] | None) -> BranchRule:
    value = response.value
    return BranchRule(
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


def _read_checks(response: ResponseDocument, *parents: str) -> Iterator[RequiredCheck]:
    required_checks = reduce(getitem, parents, response.value).get("required_status_checks")
    if not isinstance(required_checks, dict):
        return
    checks = required_checks.get("checks")
    if isinstance(checks, list):
        for number, check in enumerate(checks):
            yield RequiredCheck(
                name=str(check["context"]),
                app=reporting_app(check.get("app_id")),
                at=response.at(*parents, "required_status_checks", "checks", number),
            )
    else:  # format of servers that do not record the App
        for number, context in enumerate(required_checks.get("contexts") or []):
            yield RequiredCheck(
                name=str(context), at=response.at(*parents, "required_status_checks", "contexts", number)
            )


def _find_bypass_actors(response: ResponseDocument) -> Iterator[BypassActor]:
    """Yield administrators, unless the rule applies to them. Accounts with the role `maintain` can push independently
    of the list."""
    restrictions = response.value.get("restrictions")
    if isinstance(restrictions, dict):
        yield BypassActor("role maintain", "always", frozenset({PUSHERS}), response.at("restrictions"))
        yield from _list_actors(response, ("restrictions",), frozenset({PUSHERS}))
    if not is_enabled(response.value, "enforce_admins"):
        yield BypassActor("role admin", "always", _OF_ADMINISTRATORS, response.at("enforce_admins", "enabled"))


def _list_actors(
    response: ResponseDocument, path: tuple[str, ...], requirements: frozenset[str]
) -> Iterator[BypassActor]:
    """Yield the users, teams and Apps in a list."""
    value = response.value
    for segment in path:
        value = value.get(segment) or {}
    for actor_type, key in (("user", "login"), ("team", "slug"), ("app", "slug")):
        for number, actor in enumerate(value.get(f"{actor_type}s") or []):
            at, name = response.at(*path, f"{actor_type}s", number), str(actor.get(key) or "")
            yield BypassActor(f"{actor_type} {actor['id']}", "always", requirements, at, name)
