"""Download GitHub's descriptions of its API, and reduce them to what the fake server supports: `python -m
tests.servers.github.vendor` (requires npm)."""

import gzip
import hashlib
import json
import re
import subprocess
import sys
import tarfile
import tempfile
from dataclasses import replace
from pathlib import Path
from typing import Any

from graphql import parse, print_ast

HERE = Path(__file__).parent / "schemas"
OPENAPI = ("@octokit/openapi@24.0.0", "947ca03fcac48ad091aced18dae7a94ad1a75ebcdfa5d6f82dd80b3711e37c8a")
GRAPHQL = ("@octokit/graphql-schema@15.26.1", "053e74249dafce2118fd9b7ae499b067d57c5f910c57745699ac45108bc68d1e")
PATHS = """
/app /app/installations /app/installations/{installation_id}/access_tokens /installation/repositories /rate_limit /user /user/{account_id} /apps/{app_slug}
/orgs/{org} /orgs/{org}/repos /orgs/{org}/rulesets /orgs/{org}/rulesets/{ruleset_id} /orgs/{org}/teams /orgs/{org}/teams/{team_slug}/members
/orgs/{org}/outside_collaborators /repos/{owner}/{repo}/invitations
/orgs/{org}/members /orgs/{org}/installation /orgs/{org}/installations /users/{username} /users/{username}/repos
/repos/{owner}/{repo} /repos/{owner}/{repo}/installation
/repos/{owner}/{repo}/branches /repos/{owner}/{repo}/branches/{branch} /repos/{owner}/{repo}/branches/{branch}/protection
/repos/{owner}/{repo}/rules/branches/{branch} /repos/{owner}/{repo}/rulesets /repos/{owner}/{repo}/rulesets/{ruleset_id}
/repos/{owner}/{repo}/rulesets/rule-suites/{rule_suite_id}
/repos/{owner}/{repo}/rulesets/rule-suites /repos/{owner}/{repo}/codeowners/errors /repos/{owner}/{repo}/git/trees/{tree_sha}
/repos/{owner}/{repo}/contents/{path} /repos/{owner}/{repo}/collaborators /repos/{owner}/{repo}/teams /repos/{owner}/{repo}/keys
/repos/{owner}/{repo}/environments /repos/{owner}/{repo}/environments/{environment_name}/deployment-branch-policies
/repos/{owner}/{repo}/actions/permissions /repos/{owner}/{repo}/actions/permissions/workflow
/repos/{owner}/{repo}/actions/permissions/fork-pr-contributor-approval
/repos/{owner}/{repo}/actions/permissions/fork-pr-workflows-private-repos
/repos/{owner}/{repo}/actions/policies /repos/{owner}/{repo}/actions/policies/{policy_id}
/repos/{owner}/{repo}/actions/oidc/customization/sub /orgs/{org}/actions/oidc/customization/sub
/repos/{owner}/{repo}/environments/{environment_name}/deployment_protection_rules
/repos/{owner}/{repo}/deployments /repos/{owner}/{repo}/actions/runs/{run_id} /repos/{owner}/{repo}/actions/runs/{run_id}/approvals
/repos/{owner}/{repo}/actions/workflows/{workflow_id}/runs
/repos/{owner}/{repo}/activity /repos/{owner}/{repo}/commits /repos/{owner}/{repo}/commits/{ref} /repos/{owner}/{repo}/commits/{commit_sha}/pulls
/repos/{owner}/{repo}/compare/{basehead} /repos/{owner}/{repo}/commits/{ref}/check-runs /repos/{owner}/{repo}/commits/{ref}/status /repos/{owner}/{repo}/tags
/repos/{owner}/{repo}/pulls /repos/{owner}/{repo}/pulls/{pull_number} /repos/{owner}/{repo}/pulls/{pull_number}/reviews
/repos/{owner}/{repo}/pulls/{pull_number}/commits /repos/{owner}/{repo}/pulls/{pull_number}/files
/repos/{owner}/{repo}/rulesets/{ruleset_id}/history /repos/{owner}/{repo}/rulesets/{ruleset_id}/history/{version_id}
/orgs/{org}/rulesets/{ruleset_id}/history /orgs/{org}/rulesets/{ruleset_id}/history/{version_id}
/repos/{owner}/{repo}/commits/{ref}/statuses /repos/{owner}/{repo}/releases /repos/{owner}/{repo}/actions/permissions/artifact-and-log-retention
/repos/{owner}/{repo}/actions/secrets /repos/{owner}/{repo}/actions/organization-secrets /repos/{owner}/{repo}/environments/{environment_name}/secrets
/repos/{owner}/{repo}/actions/variables /repos/{owner}/{repo}/actions/organization-variables /repos/{owner}/{repo}/environments/{environment_name}/variables
/repos/{owner}/{repo}/actions/runners /orgs/{org}/actions/runner-groups /orgs/{org}/actions/runner-groups/{runner_group_id}/runners
/orgs/{org}/actions/runner-groups/{runner_group_id}/hosted-runners /orgs/{org}/actions/runner-groups/{runner_group_id}/repositories
"""
ENVIRONMENT = "/repos/{owner}/{repo}/environments/{environment_name}"
WRITES = (
    "PATCH /repos/{owner}/{repo}/branches/{branch}/protection/required_pull_request_reviews",
    "POST /repos/{owner}/{repo}/rulesets",
    "PUT /repos/{owner}/{repo}/rulesets/{ruleset_id}",
    "PUT /orgs/{org}/rulesets/{ruleset_id}",
    "PUT /repos/{owner}/{repo}/actions/permissions/workflow",
    "PUT /repos/{owner}/{repo}/actions/permissions/fork-pr-workflows-private-repos",
    f"PUT {ENVIRONMENT}",
    f"POST {ENVIRONMENT}/deployment-branch-policies",
    f"PUT {ENVIRONMENT}/secrets/{{secret_name}}",
)
"""The requests whose bodies are validated."""
SERVED = """
Query Node Actor RateLimit PageInfo Repository RepositoryOwner RepositoryConnection RepositoryEdge RepositoryPlanFeatures Organization User Bot Mannequin
Ref RefConnection GitObject Tag Commit CommitConnection CommitHistoryConnection GitActor GitActorConnection GitSignature GpgSignature Tree TreeEntry Blob
BranchProtectionRule BranchProtectionRuleConnection RequiredStatusCheckDescription RefUpdateRule Team App RepositoryCodeowners RepositoryCodeownersError
BypassForcePushAllowance BypassForcePushAllowanceConnection BypassPullRequestAllowance BypassPullRequestAllowanceConnection
ReviewDismissalAllowance ReviewDismissalAllowanceConnection PushAllowance PushAllowanceConnection
PullRequest PullRequestConnection PullRequestCommit PullRequestCommitConnection PullRequestReview PullRequestReviewConnection
PullRequestChangedFile PullRequestChangedFileConnection PullRequestTimelineItemsConnection Label LabelConnection
LabeledEvent UnlabeledEvent RepositoryRuleset RepositoryRulesetConnection RepositoryRulesetBypassActorConnection
HeadRefForcePushedEvent ReviewDismissedEvent BaseRefChangedEvent BaseRefForcePushedEvent MergedEvent AddedToMergeQueueEvent AutoMergeEnabledEvent
StatusCheckRollup StatusCheckRollupContextConnection CheckRun CheckSuite StatusContext Status RequirableByPullRequest
Deployment DeploymentConnection DeploymentStatus DeploymentStatusConnection DeployKey DeployKeyConnection
UniformResourceLocatable Workflow WorkflowRun DeploymentReview DeploymentReviewConnection Environment EnvironmentConnection
RepositoryRuleset RepositoryRulesetConnection RepositoryRulesetBypassActorConnection
CheckSuiteConnection CheckRunConnection RenamedTitleEvent Release ReleaseConnection ReleaseAsset ReleaseAssetConnection
"""
PROSE = {"description", "example", "examples", "x-github", "externalDocs", "deprecated", "x-github-breaking-changes"}


def member(package: str, sha256: str, name: str) -> bytes:
    """Return a file of an npm package after checking its hash."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(
            ["npm", "pack", "--silent", "--pack-destination", folder, package], check=True, stdout=subprocess.DEVNULL
        )
        path = next(Path(folder).iterdir())
        if hashlib.sha256(path.read_bytes()).hexdigest() != sha256:
            sys.exit(f"{package} is not the package that was looked at")
        with tarfile.open(path) as archive:
            held = archive.extractfile(f"package/{name}")
            assert held
            return held.read()


def plain(node: Any, *, names: bool = False) -> Any:
    """Return the schema as JSON Schema, with `nullable` as a type and without descriptions. `names`: whether the keys
    are names of properties."""
    if isinstance(node, list):
        return [plain(one) for one in node]
    if not isinstance(node, dict):
        return node
    out = {key: plain(value, names=key == "properties") for key, value in node.items() if names or key not in PROSE}
    if names or not out.pop("nullable", False):
        return out
    if "enum" in out:
        out["enum"] = [*out["enum"], None]
    if isinstance(out.get("type"), str):
        return {**out, "type": [out["type"], "null"]}
    return {"anyOf": [out, {"type": "null"}]}


def openapi(whole: dict[str, Any]) -> dict[str, Any]:
    """Return the paths with the schemas of successful responses and of `WRITES`, and all schemas that they use."""
    account = whole["components"]["schemas"]["installation"]["properties"]["account"]
    account["anyOf"] = account.pop("allOf")  # an error in the description: no account is both a user and an enterprise
    paths = {}
    for path in PATHS.split():
        for method in ("get", "post"):
            responses = whole["paths"][path].get(method, {}).get("responses", {})
            good = next((responses[code] for code in ("200", "201") if code in responses), {})
            content = good.get("content", {})
            if content and (method == "get" or path.endswith("access_tokens")):
                paths[f"{method.upper()} {path}"] = plain(
                    (content.get("application/json") or next(iter(content.values())))["schema"]
                )
    for request in WRITES:
        method, path = request.split()
        body = whole["paths"][path][method.lower()]["requestBody"]
        paths[f"body of {request}"] = plain(body["content"]["application/json"]["schema"])
    # The description lacks this key, which the client library go-github sends.
    paths[f"body of PUT {ENVIRONMENT}"]["properties"]["can_admins_bypass"] = {"type": "boolean"}
    schemas: dict[str, Any] = {}
    waiting = [paths]
    while waiting:
        for part in json.dumps(waiting.pop()).split('"#/components/schemas/')[1:]:
            name = part.partition('"')[0]
            if name not in schemas:
                schemas[name] = plain(whole["components"]["schemas"][name])
                waiting.append(schemas[name])
    return {"paths": paths, "components": {"schemas": schemas}}


def graphql(sdl: str) -> str:
    """Return the types that a query can reach, without descriptions. Types in SERVED keep all fields and arguments,
    others only their name and `id`."""
    held = {one.name.value: one for one in parse(sdl, no_location=True).definitions if hasattr(one, "name")}
    kept: dict[str, Any] = {}
    served = set(SERVED.split())
    waiting = sorted(served)
    while waiting:
        name = waiting.pop()
        if name in held and name not in kept:
            kept[name] = (
                held[name]
                if {name, name.replace("Edge", "Connection")} & served or not hasattr(held[name], "interfaces")
                else _stub(held[name], served)
            )
            waiting += sorted(set(re.findall(r"[A-Z]\w+", _text(kept[name]))))
    return "\n".join(_text(kept[name]) for name in sorted(kept))


def _stub(node: Any, served: set[str]) -> Any:
    fields = (
        tuple(one for one in node.fields or () if one.name.value in {"id", "login", "url", "resourcePath"})
        or (node.fields or ())[:1]
    )
    return replace(
        node, fields=fields, interfaces=tuple(one for one in node.interfaces or () if one.name.value in served)
    )


def _text(node: Any) -> str:
    """Return the definition on one line, without descriptions and directives."""
    return re.sub(
        r"\s+", " ", re.sub(r'""".*?"""|@\w+(\(("[^"]*"|[^")])*\))?', "", print_ast(node), flags=re.DOTALL)
    ).strip()


def write(name: str, text: str) -> None:
    (HERE / name).write_bytes(gzip.compress(text.encode(), 9, mtime=0))


if __name__ == "__main__":
    write(
        "openapi.json.gz",
        json.dumps(
            openapi(json.loads(member(*OPENAPI, "generated/api.github.com.json"))),
            sort_keys=True,
            separators=(",", ":"),
        ),
    )
    write("schema.graphql.gz", graphql(member(*GRAPHQL, "schema.graphql").decode()))
