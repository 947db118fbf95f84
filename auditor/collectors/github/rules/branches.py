"""Read the production branches: the requirements of their rules, bypasses, and which checks report results."""

from collections.abc import Iterator
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.collectors.github import moment
from auditor.collectors.github.accounts.people import bypass_fact, bypass_facts, name_actor, name_declared
from auditor.collectors.github.changes import activity
from auditor.collectors.github.credentials.granting import is_missing_in_plan
from auditor.collectors.github.deployments.records import RETENTION_DAYS
from auditor.collectors.github.repository import GithubRepository, Item, build_gap, build_gaps
from auditor.collectors.github.rules import classic, rulesets
from auditor.collectors.github.rules.possible_bypasses import list_possible_bypasses, list_possible_pushers
from auditor.collectors.github.rules.rule_types import PUSHERS, AppliedRule, BypassActor
from auditor.model import Gap
from auditor.model.facts.hosting import Branch, BranchRule, RuleQuestion
from auditor.model.ids import branch_id, id_prefix
from auditor.model.record import group_by
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument

_CHECKS = (
    "statusCheckRollup { contexts(first: 100) { pageInfo { hasNextPage } nodes { __typename ... on "
    "CheckRun { name conclusion } ... on StatusContext { context } } } }"
)
_CHECK_RESULTS = (
    "query($owner: String!, $repository: String!, $branch: String!, $first: Int = 10) { "
    "repository(owner: $owner, name: $repository) {\n"
    "  pullRequests(states: MERGED, baseRefName: $branch, first: $first, "
    "orderBy: {field: UPDATED_AT, direction: DESC}) { nodes { mergedAt\n"
    f"    commits(last: 1) {{ nodes {{ commit {{ {_CHECKS} }} }} }}\n"
    "    timelineItems(first: 1, itemTypes: ADDED_TO_MERGE_QUEUE_EVENT) { nodes { __typename } } "
    f"mergeCommit {{ {_CHECKS} }} }} }} }} }}"
)
_NEEDS = "Checks: read, Commit statuses: read and Pull requests: read"
_CAN_APPROVE = "can_approve_pull_request_reviews"
_APPROVALS = frozenset({"approvals"})
_UNKNOWN_TEAM_APPROVALS = RequestError(
    "A ruleset requires a team to approve changes to all files. GitHub does not document whether this "
    "includes files whose names begin with a dot.",
    "Also require an approval for every pull request.",
    code="rule.hidden-files",
)
_UNKNOWN_LAST_PUSH_APPROVALS = RequestError(
    "A rule requires approval of the last push, but no rule requires approvals. GitHub does not document "
    "whether an approval is then required.",
    "Also require an approval for every pull request.",
    code="rule.last-push",
)


class _ExpiredChecksError(RequestError):
    """GitHub has deleted the check results of the latest merged changes."""


def read(repository: GithubRepository) -> Iterator[Item]:
    """Yield the production branches with their rules."""
    yield from repository.unlisted_branch_gaps("branch")
    for name in repository.production_branches:
        yield from _branch_facts(repository, name)


def _branch_facts(repository: GithubRepository, name: str) -> Iterator[Item]:
    identity = branch_id(repository.name, name)
    applied_rules: list[AppliedRule] = []
    is_complete = True
    for source in (classic.read_available, rulesets.read):
        try:
            for item in source(repository, name):
                if isinstance(item, Gap):
                    is_complete = is_complete and item.kind != "branch_rule"
                    yield item
                else:
                    applied_rules.append(item)
        except RequestError as error:
            is_complete = is_complete and is_missing_in_plan(error)
            yield from () if is_missing_in_plan(error) else build_gaps(("branch_rule", "bypass"), identity, error)
    rules = {
        applied_rule.identity: applied_rule.rule
        for applied_rule in applied_rules
        if isinstance(applied_rule.rule, BranchRule)
    }
    for applied_rule in applied_rules:
        if (actors := applied_rule.find_pushers()) is None:
            continue
        pushers = None
        if doubt := applied_rule.doubt:
            unread = RequestError(doubt.reason, doubt.hint, code=doubt.code, values=doubt.values)
            yield replace(build_gap("branch_rule.pushers", applied_rule.identity, unread), topic=doubt.topic)
        else:
            names = {name_actor(repository, actor) for actor in actors}
            pushers = sorted(names.union(list_possible_pushers(repository, applied_rule)))
        rules[applied_rule.identity] = replace(rules[applied_rule.identity], restricts_pushes=True, pushers=pushers)
    reports, has_expired = None, False
    try:
        reports = _find_reporting_checks(
            repository, name, has_merge_queue=any(rule.merge_queue for rule in rules.values()), is_certain=is_complete
        )
    except RequestError as error:
        has_expired = isinstance(error, _ExpiredChecksError)
        yield build_gap("branch.reports", identity, error)
    reviews = [review for rule in rules.values() for review in rule.reviews]
    has_no_approvals = not any(review.approvals for review in reviews)
    by_teams = has_no_approvals and any(applied_rule.team_approvals for applied_rule in applied_rules)
    by_last_push = has_no_approvals and any(review.last_push for review in reviews)
    if by_teams:
        yield build_gap("branch.team_approvals", identity, _UNKNOWN_TEAM_APPROVALS)
    if by_last_push:
        yield build_gap("branch.last_push_approvals", identity, _UNKNOWN_LAST_PUSH_APPROVALS)
    at = repository.rule_locations.get(name) or repository.settings.at("default_branch")
    settings = None
    if any(name == "approvals" for applied_rule in applied_rules for name, _ in applied_rule.requirements):
        try:
            settings = _read_workflow_settings(repository)
        except RequestError as error:
            yield build_gap("bypass", identity, error)
    yield (
        identity,
        Branch(
            at=at,
            origin="live",
            name=name,
            production=True,
            reports=reports,
            reports_expired=has_expired or UNSET,
            team_approvals=None if by_teams else False,
            last_push_approvals=None if by_last_push else False,
            possible_bypasses=list_possible_bypasses(repository, applied_rules),
            questions=list(_list_questions(repository, applied_rules)) or UNSET,
            read_only_token=settings.value.get("default_workflow_permissions") == "read" if settings else UNSET,
        ),
    )
    yield from rules.items()
    yield from bypass_facts(repository, identity, id_prefix(identity), applied_rules)
    if settings is not None and settings.value[_CAN_APPROVE]:  # anyone who can push a branch can write such a workflow
        workflows = BypassActor("workflows", "pull requests", _APPROVALS, settings.at(_CAN_APPROVE))
        yield from bypass_fact(repository, workflows, identity, id_prefix(identity))


def _list_questions(repository: GithubRepository, applied_rules: list[AppliedRule]) -> Iterator[RuleQuestion]:
    """Yield the question of each rule, with the declared actors that an administrator's token has read."""
    for question, parts in group_by(applied_rules, lambda each: each.question).items():
        if question and question.answer and repository.api.context.scope.bypass_actors:
            actors = (actor for each in parts for actor in each.listed_actors if actor.requirements != {PUSHERS})
            yield replace(question, declared_actors=name_declared(repository, actors))
        elif question:
            yield question


def _read_workflow_settings(repository: GithubRepository) -> ResponseDocument:
    """Return what the token of workflows can do. Raises RequestError."""
    response = repository.get("/actions/permissions/workflow", needs="Administration: read", page="/settings/actions")
    if not isinstance(response.value.get(_CAN_APPROVE), bool):
        reason = "GitHub does not return whether workflows can approve pull requests."
        raise RequestError(reason, code="rule.unknown-workflow-approvals", source=response.source)
    return response


def _read_before_rename(repository: GithubRepository, branch: str) -> list[dict[str, Any]]:
    """Return the latest changes that were merged under a former name of a branch. Raises RequestError."""
    period = repository.api.context.period
    try:
        updates = activity.read(repository, period.start).updates_of(branch) if period else []
        for name in dict.fromkeys(update.branch for update in reversed(updates) if update.branch != branch):
            response = repository.query("checks", _CHECK_RESULTS, needs=_NEEDS, first=10, branch=name)
            if changes := response.value["data"]["repository"]["pullRequests"]["nodes"]:
                return list(changes)
    except RequestError as error:
        if error.is_transient:
            raise
    return []


def _find_reporting_checks(
    repository: GithubRepository, branch: str, *, has_merge_queue: bool, is_certain: bool
) -> list[str]:
    """Return the checks that reported a result for the latest merged changes. Skipped checks do not count. Raises
    RequestError.

    - `has_merge_queue`: changes are merged by a merge queue, so the results for its own commits count.
    - `is_certain`: False if that is unknown. Then both results count.
    """
    response = repository.query("checks", _CHECK_RESULTS, needs=_NEEDS, first=10, branch=branch)
    changes = response.value["data"]["repository"]["pullRequests"]["nodes"]
    if not changes and branch == repository.default_branch:
        changes = _read_before_rename(repository, branch)
    if not changes:
        reason = "No pull request was merged yet, so there are no check results."
        raise RequestError(reason, code="check.no-merges", source=response.source)
    heads = [] if has_merge_queue else [node["commit"] for change in changes for node in change["commits"]["nodes"]]
    if has_merge_queue or not is_certain:
        queued = [change["mergeCommit"] or {} for change in changes if _was_queued(change)]
        if has_merge_queue and not any(commit.get("statusCheckRollup") for commit in queued):
            reason = "GitHub shows no check results for the commits of the merge queue."
            raise RequestError(reason, code="check.no-queue-results", source=response.source)
        heads += queued
    contexts = [(head.get("statusCheckRollup") or {}).get("contexts") or {} for head in heads]
    if any((checks.get("pageInfo") or {}).get("hasNextPage") for checks in contexts):
        reason = "A change has more than 100 check results."
        raise RequestError(reason, code="check.too-many-results", source=response.source)
    now = repository.api.context.as_of
    last_merge = max(change.get("mergedAt") or now for change in changes)  # earlier recordings lack the time
    if last_merge < moment(now, days_before=RETENTION_DAYS) and not any(checks.get("nodes") for checks in contexts):
        raise _ExpiredChecksError(
            f"The latest pull request was merged on {last_merge[:10]}, and GitHub deletes check results after "
            f"{RETENTION_DAYS} days.",
            "Run the audit again after the next merge.",
            source=response.source,
        )
    results = (check for checks in contexts for check in checks.get("nodes") or [])
    return sorted({_check_name(check) for check in results if check.get("conclusion") != "SKIPPED"})


def _was_queued(change: dict[str, Any]) -> bool:
    """Return whether a pull request was added to the merge queue. `totalCount` ignores the filter for the type of
    event, but earlier recordings contain nothing else."""
    events = change.get("timelineItems") or {}
    return bool(events.get("nodes", events.get("totalCount")))


def _check_name(check: dict[str, Any]) -> str:
    return str(check.get("name") or check.get("context"))
