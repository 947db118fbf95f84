"""Read branch rules from the rulesets of a repository or organization (GitHub Docs, REST, "Rules"). GitHub selects the
rules of a branch, so no pattern is matched here."""

import re
from collections.abc import Iterator
from typing import Any

from msgspec import UNSET

from auditor.collectors.github import moment
from auditor.collectors.github.credentials.granting import is_missing_in_plan
from auditor.collectors.github.repository import GithubRepository, build_gaps
from auditor.collectors.github.rules import bypass_lists
from auditor.collectors.github.rules.rule_types import (
    PUSHERS,
    AppliedRule,
    BypassList,
    list_requirements,
    reporting_app,
)
from auditor.collectors.github.shortcuts import list_nodes
from auditor.model import Gap
from auditor.model.facts.hosting import BranchRule, RequiredCheck, Reviews
from auditor.model.ids import branch_id, join_id
from auditor.model.place import At
from auditor.readers.http.errors import RequestError
from auditor.readers.text import redact
from auditor.readers.text.json_locations import ResponseDocument

_ALL_FILES = re.compile(r"/?(?:\*\*/)*\*\*?")
"""File patterns that match all files, or all whose names do not start with a dot. GitHub does not document which."""
_WRITERS = {1, 3, 4}
"""Roles that include every account with write access."""


def group_rules(repository: GithubRepository, branch: str) -> dict[int, list[tuple[ResponseDocument, int]]]:
    """Return for each ruleset of a branch the response and index of its rules. Raises RequestError."""
    rules: dict[int, list[tuple[ResponseDocument, int]]] = {}
    for page in repository.read_rules(branch):
        repository.rule_locations.setdefault(branch, page.at())
        for number, rule in enumerate(page.value):
            rules.setdefault(int(rule["ruleset_id"]), []).append((page, number))
    return rules


def require_plan(repository: GithubRepository, branch: str) -> None:
    """Raise RequestError if the plan has no branch rules, so that GitHub ignores those from before a downgrade."""
    try:
        group_rules(repository, branch)
    except RequestError as error:
        if is_missing_in_plan(error):
            raise


def read(repository: GithubRepository, branch: str) -> Iterator[AppliedRule | Gap]:
    """Yield one rule for each ruleset, and gaps for a ruleset that may not apply. Raises RequestError."""
    for identity, locations in sorted(group_rules(repository, branch).items()):
        try:
            detail: ResponseDocument | RequestError = read_ruleset(repository, identity)
        except RequestError as error:
            detail = error
        if isinstance(detail, ResponseDocument) and detail.value.get("enforcement", "active") != "active":
            reason = f"GitHub lists the rules of ruleset {identity} as active, but its status is {detail.value['enforcement']}."
            yield from build_gaps(
                ("branch_rule", "bypass"),
                branch_id(repository.name, branch),
                RequestError(reason, "Run the command again.", source=detail.source),
            )
        else:
            bypasses = bypass_lists.read(repository, identity, detail)
            saved = detail.value.get("updated_at") if isinstance(detail, ResponseDocument) else None
            yield build_rule(
                branch_id(repository.name, branch), identity, locations, bypasses, moment(saved) if saved else ""
            )


def build_rule(
    branch: str, identity: int, locations: list[tuple[ResponseDocument, int]], bypasses: BypassList, saved: str = ""
) -> AppliedRule:
    """Build the rule of one ruleset for a branch.

    `locations`: the response and index of each of its entries.
    """
    page, first_index = locations[0]
    owner = page.value[first_index].get("ruleset_source_type")
    rule = BranchRule(
        at=page.at(first_index),
        origin="live",
        branch=branch,
        name=bypasses.name,
        inherited_from=owner if owner in ("Organization", "Enterprise") else UNSET,
        saved=saved or UNSET,
        **_build_rule_fields(locations),
    )
    additional = {(PUSHERS, identity) for page, number in locations if page.value[number].get("type") == "update"}
    team_approvals = max(_team_approvals(locations), default=0)
    name, required = join_id(branch, f"ruleset {identity}"), frozenset(list_requirements(rule)) | additional
    return AppliedRule(name, rule, required, bypasses.actors, bypasses.doubt, team_approvals, bypasses.question)


def list_rulesets(repository: GithubRepository, target: str, page: str = "") -> list[dict[str, Any]]:
    """Return the rulesets for branches or tags, also inactive ones and those of the organization. Raises RequestError."""
    try:
        pages = repository.pages(
            "/rulesets", needs="Metadata: read", page=page, includes_parents="true", targets=target
        )
        return [entry for response in list(pages) for entry in response.value]
    except RequestError as error:
        if is_missing_in_plan(error):
            return []
        raise


def list_active(repository: GithubRepository, target: str) -> list[int]:
    """Return the IDs of the active rulesets for branches or tags. Raises RequestError."""
    nodes = list_nodes(repository.shortcuts.get("allRulesets"))
    # GraphQL may list rulesets that the plan does not enforce
    if nodes and (repository.shortcuts.get("planFeatures") or {}).get("codeowners") is True:
        wanted = (target.upper(), "ACTIVE")
        return [int(one["databaseId"]) for one in nodes if (one["target"], one["enforcement"]) == wanted]
    entries = repository.once(f"rulesets {target}", lambda: list_rulesets(repository, target, page="/settings/rules"))
    return [int(one["id"]) for one in entries if one.get("enforcement") == "active" and one.get("target") == target]


def read_ruleset(repository: GithubRepository, identity: int) -> ResponseDocument:
    """Return a complete ruleset. Raises RequestError."""
    path, page = f"/rulesets/{identity}", f"/rules/{identity}"
    return repository.once(
        path, lambda: repository.get(path, needs="Metadata: read", page=page, includes_parents="true")
    )


def read_condition(detail: ResponseDocument) -> dict[str, Any]:
    """Return the condition `ref_name` of a ruleset that is listed as active. Raises RequestError."""
    condition = (detail.value.get("conditions") or {}).get("ref_name")
    if not isinstance(condition, dict) or detail.value.get("enforcement", "active") != "active":
        raise RequestError(
            "GitHub does not return the refs of a ruleset, or returns contradictory data about its status.",
            source=detail.source,
        )
    return condition


def requires_teams(parameters: dict[str, Any]) -> bool:
    """Return whether a rule for pull requests requires approvals of certain teams."""
    return any(team.get("minimum_approvals") != 0 for team in parameters.get("required_reviewers") or [])


def _build_rule_fields(locations: list[tuple[ResponseDocument, int]]) -> dict[str, Any]:
    """Return the fields of a BranchRule. Unknown types of rules are ignored, because they can only add requirements."""
    fields: dict[str, Any] = {"reviews": [], "checks": [], "workflows": []}
    for page, number in locations:
        rule = page.value[number]
        parameters = rule.get("parameters") or {}
        match rule.get("type"):
            case "pull_request":
                fields["reviews"].append(build_reviews(parameters, page.at(number)))
                if requires_teams(parameters):
                    fields["required_teams"] = True
            case "merge_queue":  # only accepts pull requests, and has its own merge method
                fields["reviews"].append(Reviews(approvals=0, at=page.at(number)))
                fields["merge_queue"] = str(parameters.get("merge_method") or "merge").lower()
            case "required_status_checks":
                for index, check in enumerate(parameters.get("required_status_checks") or []):
                    at = page.at(number, "parameters", "required_status_checks", index)
                    fields["checks"].append(
                        RequiredCheck(name=str(check["context"]), app=reporting_app(check.get("integration_id")), at=at)
                    )
            case "workflows":
                fields["workflows"] += [
                    redact.remove_secrets(str(workflow["path"])) for workflow in parameters.get("workflows") or []
                ]
            case "required_linear_history":
                fields["linear_history"] = True
            case "non_fast_forward":
                fields["blocks_force_push"] = True
            case "deletion":
                fields["blocks_deletion"] = True
    return fields


def build_reviews(parameters: dict[str, Any], at: At) -> Reviews:
    """Return the requirements of a rule for pull requests."""
    restriction = parameters.get("dismissal_restriction") or {}
    roles = {
        int(actor.get("id") or 0)
        for actor in restriction.get("allowed_actors") or []
        if actor.get("type") == "RepositoryRole"
    }
    return Reviews(
        approvals=int(parameters.get("required_approving_review_count") or 0),
        code_owners=parameters.get("require_code_owner_review") is True,
        dismisses_stale=parameters.get("dismiss_stale_reviews_on_push") is True,
        last_push=parameters.get("require_last_push_approval") is True,
        dismissal_restricted=restriction.get("enabled") is True and not roles & _WRITERS,
        merge_methods=[str(method) for method in parameters.get("allowed_merge_methods") or []],
        at=at,
    )


def _team_approvals(locations: list[tuple[ResponseDocument, int]]) -> Iterator[int]:
    """Yield the number of approvals of each team that may be required for all files."""
    for page, number in locations:
        for reviewer in (page.value[number].get("parameters") or {}).get("required_reviewers") or []:
            patterns = reviewer["file_patterns"]
            if any(map(_ALL_FILES.fullmatch, patterns)) and not any(pattern.startswith("!") for pattern in patterns):
                yield int(reviewer["minimum_approvals"])
