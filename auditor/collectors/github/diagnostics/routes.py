"""The kinds of requests that read from GitHub, and the fields that their responses are expected to have."""

import re
from typing import Any

_OF_REPOSITORY = {
    "": "full_name default_branch private owner.type",
    "/actions/oidc/customization/sub": "use_default",
    "/actions/organization-secrets": "total_count secrets.*.name",
    "/actions/organization-variables": "total_count variables.*.name",
    "/actions/permissions": "enabled",
    "/actions/permissions/artifact-and-log-retention": "days",
    "/actions/permissions/fork-pr-contributor-approval": "approval_policy",
    "/actions/permissions/fork-pr-workflows-private-repos": "run_workflows_from_fork_pull_requests "
    "send_secrets_and_variables send_write_tokens_to_workflows",
    "/actions/permissions/workflow": "default_workflow_permissions can_approve_pull_request_reviews",
    "/actions/policies": "total_count policies.*.id policies.*.enforcement",
    "/actions/policies/{id}": "enforcement rules",
    "/actions/runners": "total_count runners.*.labels",
    "/actions/runs/{id}": "id event head_sha path",
    "/actions/runs/{id}/approvals": "*.state *.user *.environments",
    "/actions/secrets": "total_count secrets.*.name",
    "/actions/variables": "total_count variables.*.name",
    "/actions/workflows/{id}/runs": "total_count workflow_runs.*.id",
    "/activity": "*.ref *.before *.after *.timestamp *.activity_type *.actor",
    "/attestations/{digest}": "attestations",
    "/branches": "*.name *.protected",
    "/branches/{branch}": "protected commit.sha",
    "/branches/{branch}/protection": "enforce_admins.enabled allow_force_pushes.enabled allow_deletions.enabled",
    "/codeowners/errors": "errors.*.line",
    "/collaborators": "*.login *.role_name *.permissions",
    "/commits/{ref}": "sha",
    "/commits/{ref}/statuses": "*.context *.state",
    "/compare/{range}": "status commits",
    "/contents/{path}": "",
    "/deployments": "*.id",
    "/environments": "total_count environments.*.name environments.*.protection_rules "
    "environments.*.deployment_branch_policy environments.*.can_admins_bypass",
    "/environments/{name}/deployment-branch-policies": "total_count branch_policies.*.name branch_policies.*.type",
    "/environments/{name}/deployment_protection_rules": "custom_deployment_protection_rules.*.enabled "
    "custom_deployment_protection_rules.*.app.slug",
    "/environments/{name}/secrets": "total_count secrets.*.name",
    "/environments/{name}/variables": "total_count variables.*.name",
    "/git/trees/{ref}": "truncated tree.*.path",
    "/invitations": "*.invitee *.permissions",
    "/keys": "*.id *.read_only",
    "/pulls/{number}/files": "*.filename",
    "/releases": "*.tag_name",
    "/releases/tags/{tag}": "immutable",
    "/rules/branches/{branch}": "*.type *.ruleset_id",
    "/rulesets": "*.id *.enforcement *.source_type",
    "/rulesets/rule-suites": "*.ref *.result *.actor_name *.pushed_at",
    "/rulesets/rule-suites/{id}": "rule_evaluations.*.rule_type rule_evaluations.*.enforcement",
    "/rulesets/{id}": "enforcement conditions rules updated_at bypass_actors",
    "/rulesets/{id}/history": "*.version_id *.updated_at",
    "/rulesets/{id}/history/{version}": "state",
    "/tags": "*.name *.commit.sha",
    "/tarball/{ref}": "",
    "/teams": "*.slug *.permission",
}
_OF_ORGANIZATION = {
    "": "login plan.name two_factor_requirement_enabled",
    "/actions/oidc/customization/sub": "include_claim_keys",
    "/actions/runner-groups": "total_count runner_groups.*.visibility",
    "/actions/runner-groups/{id}/hosted-runners": "total_count runners",
    "/actions/runner-groups/{id}/repositories": "total_count repositories",
    "/actions/runner-groups/{id}/runners": "total_count runners.*.labels",
    "/attestations/{digest}": "attestations",
    "/installations": "total_count installations.*.app_slug installations.*.permissions",
    "/members": "*.login",
    "/outside_collaborators": "*.login",
    "/repos": "*.full_name *.archived",
    "/rulesets/{id}/history": "*.version_id *.updated_at",
    "/rulesets/{id}/history/{version}": "state",
    "/teams": "*.id *.slug",
    "/teams/{team}/members": "*.login",
}
ROUTES = {
    **{f"/repos/{{owner}}/{{repo}}{path}": fields for path, fields in _OF_REPOSITORY.items()},
    **{f"/orgs/{{org}}{path}": fields for path, fields in _OF_ORGANIZATION.items()},
    "/apps/{app}": "id",
    "/graphql": "data",
    "/rate_limit": "resources.core.remaining",
    "/user": "login",
    "/user/repos": "*.full_name *.archived",
    "/user/{id}": "login",
    "/users/{user}": "type",
    "/users/{user}/attestations/{digest}": "attestations",
    "/users/{user}/repos": "*.full_name *.archived",
}
"""Route -> its fields, separated by spaces. `*` stands for each entry of a list."""
_QUERY_FIELDS = (
    "isEmpty",
    "branchProtectionRule",
    "branchProtectionRules",
    "refUpdateRule",
    "bypassActors",
    "deployKeys",
    "pullRequests",
    "reviews",
    "timelineItems",
    "checkSuites",
    "statusCheckRollup",
    "deployments",
    "history",
    "refs",
    "releases",
)
"""The fields that distinguish the GraphQL queries."""
_BY_ID = {
    r"^/repositories/\d+": "/repos/-/-",
    r"^/organizations/\d+/team/": "/orgs/-/teams/",
    r"^/organizations/\d+": "/orgs/-",
    r"^/user/\d+/": "/users/-/",
}
"""Redirects and links to further pages have IDs instead of names."""


def find_route(path: str) -> str:
    """Return the key of ROUTES for the path of a request, or ""."""
    path = path.partition("?")[0]
    for pattern, named in _BY_ID.items():
        path = re.sub(pattern, named, path)
    routes = (
        route for route in ROUTES if re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", route.replace("{path}", ".*")), path)
    )
    return min(routes, key=lambda route: route.count("{"), default="")


def find_query_fields(query: str) -> list[str]:
    """Return the fields that distinguish a GraphQL query. Quoted values are ignored."""
    words = set(re.findall(r'"(?:\\.|[^"\\])*"|\w+', query))
    return [field for field in _QUERY_FIELDS if field in words]


def find_missing_fields(route: str, value: Any) -> list[str]:
    """Return the fields of a route that a decoded response lacks."""
    return [field for field in ROUTES[route].split() if not _has_field(value, field.split("."))]


def _has_field(value: Any, keys: list[str]) -> bool:
    if not keys:
        return True
    if keys[0] == "*":
        return isinstance(value, list) and all(_has_field(entry, keys[1:]) for entry in value)
    return isinstance(value, dict) and keys[0] in value and _has_field(value[keys[0]], keys[1:])
