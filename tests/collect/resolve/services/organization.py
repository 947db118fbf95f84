"""Write an organization with the service `my-org/pay` as files and recorded responses, and collect its evidence."""

import functools
from pathlib import Path
from textwrap import dedent
from typing import Any

import msgspec

from auditor.collect.resolve.audited import AuditedRepositories
from auditor.collect.resolve.hosting import Hosting
from auditor.collect.resolve.services.audit import Audit
from auditor.collect.resolve.services.counting import resolve_services
from auditor.evidence.consistency import locations
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import Evidence, Gap
from auditor.model.evidence import KINDS
from auditor.model.facts.services import Service
from tests import auditing

PAY = "my-org/pay"
PAGE = "per_page=100"
FORBIDDEN = {"status": 403, "body": {"message": "Resource not accessible by personal access token"}}
REVIEWED = {"approvals": 1, "dismisses_stale": True, "last_push": True}
WRITERS = ["ana", "ben", "cho"]
HELM = "helm upgrade pay ./chart --namespace prod"
WITH_SECRET = [
    {
        "run": 'echo "$CONFIG" > config && ' + HELM + " --kubeconfig config",
        "env": {"CONFIG": "${{ secrets.PROD_KUBECONFIG }}"},
    }
]
LOGIN = {
    "uses": "aws-actions/configure-aws-credentials@v5",
    "with": {"role-to-assume": "arn:aws:iam::111122223333:role/deploy", "aws-region": "eu-west-1"},
}
WITH_ROLE = [LOGIN, {"run": HELM}]
ON_MAIN = {"push": {"branches": ["main"]}}
_KEPT = ("POST /graphql#overview", "/branches/main/protection", "/codeowners/errors", "/installations")


def workflow(steps=WITH_SECRET, on=ON_MAIN, before=None, name="deploy.yml", **job) -> dict[str, Any]:
    """Return a workflow file with the job `deploy`. `before`: other jobs."""
    jobs = {
        name: {"runs-on": "ubuntu-24.04", "steps": [{"run": "true"}], **keys} for name, keys in (before or {}).items()
    }
    jobs["deploy"] = {"runs-on": "ubuntu-24.04", "steps": steps, **job}
    content = {"on": on, "permissions": {"contents": "read", "id-token": "write"}, "jobs": jobs}
    return {f"pay/.github/workflows/{name}": content}


def pipeline(name="main", event="push", gate=None, **job) -> dict[str, Any]:
    """Return a pipeline file of gocdnext with the job `deploy`."""
    deploy = {"stage": "deploy", "secrets": ["PROD_KUBECONFIG"], "uses": "gocdnext/helm@v1"}
    deploy["with"] = {"command": HELM.removeprefix("helm "), "kubeconfig": "${{ PROD_KUBECONFIG }}"}
    jobs = {"approve": {"stage": "gate", "approval": gate}} if gate else {}
    content = {"when": {"event": [event]}, "stages": ["gate", "deploy"], "jobs": jobs | {"deploy": deploy | job}}
    return {f"pay/.gocdnext/{name}.yaml": content}


def environment(reviewers=(), refs=("branch main",), *, self_review=True, admins=False) -> dict[str, Any]:
    """Return the settings of an environment. `refs`: None if any branch can deploy."""
    return {"reviewers": reviewers, "refs": refs, "self_review": self_review, "admins": admins}


def binding(kind: str, name: str, namespace: str = "prod") -> dict[str, str]:
    """Return a manifest that lets a user or group edit Deployments."""
    text = f"""\
        apiVersion: rbac.authorization.k8s.io/v1
        kind: Role
        metadata: {{name: emergency, namespace: {namespace}}}
        rules: [{{apiGroups: [apps], resources: [deployments], verbs: [get, patch, update]}}]
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {{name: emergency, namespace: {namespace}}}
        roleRef: {{apiGroup: rbac.authorization.k8s.io, kind: Role, name: emergency}}
        subjects: [{{apiGroup: rbac.authorization.k8s.io, kind: {kind}, name: {name}}}]
        """
    return {"cluster/manifests/access.yaml": text}


def trust(subject: str) -> dict[str, str]:
    """Return the trust policy of the role in `LOGIN`."""
    text = f"""\
        resource "aws_iam_role" "deploy" {{
          name = "deploy"
          assume_role_policy = jsonencode({{
            Statement = [{{
              Effect = "Allow"
              Action = "sts:AssumeRoleWithWebIdentity"
              Principal = {{ Federated = "arn:aws:iam::111122223333:oidc-provider/token.actions.githubusercontent.com" }}
              Condition = {{ StringLike = {{ "token.actions.githubusercontent.com:sub" = "repo:my-org/pay:{subject}" }} }}
            }}]
          }})
        }}
        """
    return {"pay/infra/trust.tf": text}


@functools.cache
def _base() -> dict[str, Any]:
    answers = msgspec.yaml.decode((auditing.FIXTURES / "base/github/answers.yaml").read_bytes())
    return {
        key: value for key, value in answers.items() if key == f"GET /repos/{PAY}" or any(part in key for part in _KEPT)
    }


def github(rules=REVIEWED, teams=None, environments=None, *, name="pay", keys=(), tags=None) -> dict[str, Any]:
    """Return GitHub's responses for a repository, from `rules` and `teams` as the corpus writes them.

    `rules` can be a list of rulesets. `tags`: the actors that can bypass the rules for `v*`; None if there are no rules.
    """
    teams, path = {"write": WRITERS} | (teams or {}), f"GET /repos/my-org/{name}"
    slugs = {slug: 300 + number for number, slug in enumerate(teams) if slug not in {"write", "admin"}}
    logins = sorted({"root", *(login for team in teams.values() if isinstance(team, list) for login in team)})
    users = {login: {"id": number, "login": login} for number, login in enumerate(logins, 1)}
    admins = teams.get("admin", ["root"])
    readers = {
        slug for slug in slugs if isinstance(teams[slug], list) and set(teams[slug]) - {*teams["write"], *admins}
    }
    answers = msgspec.json.decode(msgspec.json.encode(_base()).replace(b"pay", name.encode()))
    answers |= {
        f"{path}/collaborators?{PAGE}": [
            users[login]
            | {"permissions": {"pull": True, "push": True, "maintain": login in admins, "admin": login in admins}}
            for login in dict.fromkeys([*teams["write"], *admins])
        ],
        f"{path}/teams?{PAGE}": [
            {"id": number, "slug": slug, "permission": "pull" if slug in readers else "push"}
            for slug, number in slugs.items()
        ],
        f"GET /orgs/my-org/teams?{PAGE}": [{"id": number, "slug": slug} for slug, number in slugs.items()],
        f"GET /orgs/my-org/members?role=admin&{PAGE}": [users[login] for login in admins],
        f"{path}/keys?{PAGE}": [{"id": number, "read_only": False, **key} for number, key in enumerate(keys, 1)],
        f"{path}/rules/branches/main?{PAGE}": [],
        f"{path}/rulesets?includes_parents=true&targets=tag&{PAGE}": [],
    }
    for slug in slugs:
        members = teams[slug]
        answers[f"GET /orgs/my-org/teams/{slug}/members?{PAGE}"] = (
            [users[login] for login in members] if isinstance(members, list) else FORBIDDEN
        )
    rulesets = rules if isinstance(rules, list) else [rules] if rules else []
    approves = any(ruleset.get("workflows_approve", False) for ruleset in rulesets)
    answers[f"{path}/actions/permissions/workflow"] = {"can_approve_pull_request_reviews": approves}
    for number, ruleset in enumerate(rulesets, 42):
        _add_ruleset(answers, name, number, ruleset, slugs)
    if tags is not None:
        ruleset = {"id": 9, "name": "releases", "target": "tag", "enforcement": "active"}
        answers[f"{path}/rulesets?includes_parents=true&targets=tag&{PAGE}"] = [ruleset]
        answers[f"{path}/rulesets/9?includes_parents=true"] = ruleset | {
            "conditions": {"ref_name": {"include": ["refs/tags/v*"], "exclude": []}},
            "rules": [{"type": "creation"}, {"type": "update"}],
            "bypass_actors": [_actor(actor, slugs) for actor in tags],
        }
    _add_environments(answers, path, environments or {}, slugs)
    return answers


def classic(*, admins=True, allowed=None, pushers=None, custom_role="", rules=None) -> dict[str, Any]:
    """Return the responses for classic branch protection with the reviews of `REVIEWED`. `admins`: whether it applies to
    administrators. `allowed`: who can bypass pull requests. `custom_role`: the login of a writer with a custom role."""
    answers = github(rules)
    reviews = {"required_approving_review_count": 1, "dismiss_stale_reviews": True, "require_last_push_approval": True}
    answers[f"GET /repos/{PAY}/branches/main/protection"] = {
        "required_pull_request_reviews": reviews | {"bypass_pull_request_allowances": allowed or {}},
        "enforce_admins": {"enabled": admins},
        "restrictions": pushers,
    }
    for user in answers[f"GET /repos/{PAY}/collaborators?{PAGE}"]:
        if user["login"] == custom_role:
            user["role_name"] = "release manager"
    return answers


def _actor(name: str, slugs: dict[str, int]) -> dict[str, Any]:
    known = {"admin": ("RepositoryRole", 5), "keys": ("DeployKey", None), "app": ("Integration", 7002)}
    known["custom role"] = ("RepositoryRole", 17)
    actor_type, number = known.get(name) or ("Team", slugs[name])
    return {"actor_type": actor_type, "actor_id": number, "bypass_mode": "always"}


def _add_ruleset(answers: dict[str, Any], name: str, number: int, rules: dict[str, Any], slugs: dict[str, int]) -> None:
    parameters = {
        "required_approving_review_count": rules.get("approvals", 0),
        "require_code_owner_review": bool(rules.get("code_owners")),
        "dismiss_stale_reviews_on_push": rules.get("dismisses_stale", False),
        "require_last_push_approval": rules.get("last_push", False),
    }
    if patterns := rules.get("team_files"):
        reviewer = {"id": 300, "type": "Team"}
        parameters["required_reviewers"] = [{"file_patterns": patterns, "minimum_approvals": 1, "reviewer": reviewer}]
    source = {"ruleset_id": number, "ruleset_source_type": "Repository", "ruleset_source": f"my-org/{name}"}
    answers[f"GET /repos/my-org/{name}/rules/branches/main?{PAGE}"].append(
        {"type": "pull_request", "parameters": parameters, **source}
    )
    ruleset = {"id": number, "name": f"main-{number}", "target": "branch", "enforcement": "active"}
    if (bypass := rules.get("bypass")) != "unread":
        ruleset["bypass_actors"] = [_actor(bypass, slugs)] if bypass else []
    answers[f"GET /repos/my-org/{name}/rulesets/{number}?includes_parents=true"] = ruleset


def _add_environments(answers: dict[str, Any], path: str, environments: dict[str, Any], slugs: dict[str, int]) -> None:
    entries = []
    for name, settings in environments.items():
        reviewers = [{"type": "Team", "reviewer": {"id": slugs[slug], "slug": slug}} for slug in settings["reviewers"]]
        rule = {
            "type": "required_reviewers",
            "prevent_self_review": not settings["self_review"],
            "reviewers": reviewers,
        }
        policy = settings["refs"] and {"protected_branches": False, "custom_branch_policies": True}
        entries.append(
            {
                "name": name,
                "can_admins_bypass": settings["admins"],
                "protection_rules": [rule],
                "deployment_branch_policy": policy,
            }
        )
        patterns = [dict(zip(("type", "name"), ref.split(), strict=True)) for ref in settings["refs"] or ()]
        answers[f"{path}/environments/{name}/deployment-branch-policies?{PAGE}"] = {
            "total_count": len(patterns),
            "branch_policies": patterns,
        }
    answers[f"{path}/environments?{PAGE}"] = {"total_count": len(entries), "environments": entries}


def collect(folder: Path, files: dict[str, Any], answers: dict[str, Any] | None = None, **scope: Any) -> Evidence:
    """Return the evidence of these files below `my-org`. `answers`: None to not read GitHub."""
    sources: dict[str, Any] = {"repository": {"path": "my-org/*"}}
    for name, content in {"pay/src/app.py": "", **files}.items():
        path = folder / "my-org" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(
            dedent(content).encode() if isinstance(content, str) else msgspec.json.format(msgspec.json.encode(content))
        )
        sources |= {"gocdnext": {"path": "my-org/*/.gocdnext"}} if "/.gocdnext/" in name else {}
        sources |= {"github_actions": {"path": "my-org/*/.github/workflows"}} if "/workflows/" in name else {}
        sources |= {"terraform": {"paths": ["my-org/pay/infra"]}} if name.endswith(".tf") else {}
        sources |= (
            {"kubernetes": {"manifests": [f"my-org/{name.partition('/')[0]}/manifests"]}}
            if "/manifests/" in name
            else {}
        )
    if answers is not None:
        names = [
            key.removeprefix("GET /repos/") for key in answers if key.startswith("GET /repos/") and key.count("/") == 3
        ]
        sources["github"] = {"repositories": names}
        (folder / "answers.yaml").write_bytes(msgspec.json.encode(answers))
    declared = {key: scope.pop(key) for key in ("process", "services", "controls", "tools") if key in scope}
    scope = {"production": {"namespaces": ["prod", "prod-mail"]}} | scope
    (folder / "auditor.yaml").write_bytes(
        msgspec.yaml.encode({"organization": "my-org", "scope": scope, "sources": sources} | declared)
    )
    evidence = auditing.collect(folder)
    assert list(auditing.inconsistencies(evidence)) == []
    for service in evidence.service.values():
        for at in locations(service):
            assert not at.line or evidence.sources[at.source].sha256, at
    return evidence


def interval(evidence: Evidence, name: str = PAY) -> tuple[int, int]:
    """Return `least` and `most` of a service."""
    return evidence.service[name].least, evidence.service[name].most


def count_again(evidence: Evidence, **changes: Any) -> tuple[dict[str, Service], list[Gap]]:
    """Return the services and their gaps for evidence with other facts or `gaps`."""
    facts = {kind: changes.get(kind, getattr(evidence, kind)) for kind in KINDS}
    live = {kind: getattr(evidence.live, kind) for kind in KINDS}
    root = Path("/nonexistent")
    places = [RepositoryRoot(name, root / fact.path, root / fact.path) for name, fact in evidence.repository.items()]
    context = CollectContext(root, evidence.as_of, evidence.scope, places=places)
    hosting = Hosting(set(evidence.hosted_repository), {}, True)
    repositories = AuditedRepositories(context, hosting, evidence.sources)
    names = {name for name, sort in evidence.containers.items() if sort == "repository"} | set(facts["repository"])
    audit = Audit(facts, live, changes.get("gaps", evidence.gaps), repositories, names)
    items = list(resolve_services(audit))
    services = dict(item for item in items if not isinstance(item, Gap) and isinstance(item[1], Service))
    return services, [item for item in items if isinstance(item, Gap)]
