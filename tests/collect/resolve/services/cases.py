"""Organizations with the number of people that `my-org/pay` needs: at least, and proven to be enough (0: unknown)."""

from typing import Any, NamedTuple

from tests.collect.resolve.services.organization import (
    FORBIDDEN,
    HELM,
    PAGE,
    REVIEWED,
    WITH_ROLE,
    WITH_SECRET,
    WRITERS,
    binding,
    classic,
    environment,
    github,
    pipeline,
    trust,
    workflow,
)


class Case(NamedTuple):
    answer: tuple[int, int]
    files: dict[str, Any]
    answers: dict[str, Any] | None
    scope: dict[str, Any] = {}


MAIN = pipeline()
PRODUCTION = workflow(environment="production")
SRE = {"write": [*WRITERS, "sam", "tia"], "sre": ["sam", "tia"]}
OUTSIDE = {"sre": ["sam", "tia"]}
"""Reviewers without write access."""
TWO = REVIEWED | {"approvals": 2}
OWNED = REVIEWED | {"code_owners": True, "workflows_approve": True}
MANUAL = {"workflow_dispatch": {}}
ON_TAG = {"push": {"tags": ["v*"]}}
HEAD = {"uses": "actions/checkout@v4", "with": {"ref": "${{ github.event.pull_request.head.sha }}"}}
TEST = {"stage": "test", "image": "golang", "script": ["go test ./..."]}
TOKEN = {"GH_TOKEN": "${{ secrets.GITOPS_TOKEN }}"}
WITH_TOKEN = [{**WITH_SECRET[0], "env": {"CONFIG": "${{ secrets.SHIP }}"}}]
PULL_REQUEST = [
    {"uses": "actions/checkout@v4", "with": {"repository": "my-org/gitops", "token": TOKEN["GH_TOKEN"]}},
    {"run": """yq -i '.image.tag = "${{ github.sha }}"' prod/values.yaml"""},
    {"uses": "peter-evans/create-pull-request@v7", "with": {"token": TOKEN["GH_TOKEN"]}},
]
DISPATCH = [{"run": "gh workflow run deploy.yml --repo my-org/gitops -f tag=${{ github.sha }}", "env": TOKEN}]
RECEIVER = {
    "gitops/.github/workflows/deploy.yml": workflow(
        [{"run": HELM + " --set image.tag=${{ inputs.tag }}"}],
        {"workflow_dispatch": {"inputs": {"tag": {"type": "string"}}}},
        environment="production",
    )["pay/.github/workflows/deploy.yml"]
}
CALLED = {
    "pay/.github/workflows/call.yml": {
        "on": {"push": {"branches": ["main"]}},
        "jobs": {"release": {"uses": "./.github/workflows/deploy.yml", "secrets": "inherit"}},
    }
}


def guarded(*reviewers: str, rules=REVIEWED, teams=SRE, tags=None, **settings: Any) -> dict[str, Any]:
    """Return the responses for a repository with the environment `production`."""
    return github(rules, teams, {"production": environment(reviewers, **settings)}, tags=tags)


def owners(text: str) -> dict[str, str]:
    return {"pay/.github/CODEOWNERS": text}


def pull_request_pipeline(*secrets: str) -> dict[str, Any]:
    job = TEST | {"secrets": list(secrets)}
    return {"pay/.gocdnext/pr.yaml": {"when": {"event": ["pull_request"]}, "stages": ["test"], "jobs": {"test": job}}}


def application(repository="pay", revision="main", namespace="prod", sync="{automated: {}}") -> dict[str, str]:
    text = f"""\
        apiVersion: argoproj.io/v1alpha1
        kind: Application
        metadata: {{name: pay, namespace: argocd}}
        spec:
          source: {{repoURL: "https://github.com/my-org/{repository}.git", targetRevision: {revision}, path: manifests/app}}
          destination: {{server: "https://kubernetes.default.svc", namespace: {namespace}}}
          syncPolicy: {sync}
        """
    return {f"{repository}/manifests/application.yaml": text, f"{repository}/manifests/app/pay.yaml": DEPLOYMENT}


DEPLOYMENT = """\
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: pay, namespace: prod}
    spec: {template: {spec: {containers: [{name: pay, image: "ghcr.io/my-org/pay:3d3c42e"}]}}}
    """
FLUX = {
    "pay/manifests/app/pay.yaml": DEPLOYMENT,
    "pay/manifests/flux.yaml": """\
        apiVersion: source.toolkit.fluxcd.io/v1
        kind: GitRepository
        metadata: {name: pay, namespace: flux-system}
        spec: {url: "https://github.com/my-org/pay", ref: {branch: main}}
        ---
        apiVersion: kustomize.toolkit.fluxcd.io/v1
        kind: Kustomization
        metadata: {name: pay, namespace: flux-system}
        spec: {path: ./manifests/app, sourceRef: {kind: GitRepository, name: pay}}
        """,
}
BUILD = [
    {"uses": "docker/build-push-action@v7", "with": {"push": True, "tags": "ghcr.io/my-org/pay:${{ github.sha }}"}}
]
KEYS = REVIEWED | {"bypass": "keys"}
ANA = {"users": [{"id": 1, "login": "ana"}]}
BOT = {"apps": [{"id": 7002, "slug": "release-bot"}]}
NO_ADMIN = {"machine_accounts": ["root"]}
UNREAD_WRITERS = {f"GET /repos/my-org/pay/collaborators?{PAGE}": FORBIDDEN}
NO_MEMBERS = {f"GET /orgs/my-org/teams?{PAGE}": FORBIDDEN}
NO_OWNERS = {f"GET /orgs/my-org/members?role=admin&{PAGE}": []}


def showing(answers: dict[str, Any], *logins: str) -> dict[str, Any]:
    """Return the responses with a list of collaborators that contains only these people."""
    request = f"GET /repos/my-org/pay/collaborators?{PAGE}"
    return answers | {request: [user for user in answers[request] if user["login"] in logins]}


SRE_BYPASS = github(REVIEWED | {"bypass": "sre"}, SRE)

CASES = {
    # Lists that GitHub has shortened
    "no collaborator is visible": Case((1, 1), workflow(), showing(github())),
    "no administrator is visible": Case((1, 1), MAIN, showing(github(REVIEWED | {"bypass": "admin"}), *WRITERS)),
    "one collaborator is visible": Case((2, 2), MAIN, showing(github(), "root") | NO_MEMBERS),
    "reviewers may write if the members are hidden": Case((2, 3), PRODUCTION, guarded("sre", teams=OUTSIDE) | NO_OWNERS),
    "the collaborators lack a team that bypasses": Case((1, 2), MAIN, showing(SRE_BYPASS, "root", *WRITERS)),
    "the collaborators lack an owner": Case(
        (1, 2), MAIN, showing(github(REVIEWED | {"bypass": "admin"}, {"admin": ["root", "eve"]}), "root", *WRITERS), NO_ADMIN
    ),
    "too few writers for the approvals": Case((1, 0), MAIN, github(TWO, {"write": ["ana"]})),
    "an empty team of reviewers": Case((1, 0), PRODUCTION, guarded("sre", teams={"sre": []})),
    # Branch rules
    "dismissed approvals without the last push": Case((1, 1), MAIN, github(REVIEWED | {"last_push": False})),
    "two approvals": Case((3, 3), MAIN, github(TWO)),
    "two approvals that are not dismissed": Case((2, 2), MAIN, github(TWO | {"dismisses_stale": False})),
    "rulesets add up": Case((2, 2), MAIN, github([{"approvals": 1}, {"last_push": True}])),
    "a bypass of the stricter ruleset": Case((2, 2), MAIN, github([REVIEWED, TWO | {"bypass": "admin"}])),
    "an accepted bypass": Case((1, 1), MAIN, github(REVIEWED | {"bypass": "admin"}), {"bypass_actors": ["admin"]}),
    "a team that bypasses": Case((1, 1), MAIN, github(REVIEWED | {"bypass": "sre"}, SRE)),
    "an empty team that bypasses": Case((2, 2), MAIN, github(REVIEWED | {"bypass": "sre"}, {"sre": []})),
    "an unread team that bypasses": Case((1, 2), MAIN, github(REVIEWED | {"bypass": "sre"}, {"sre": "unread"})),
    "workflows approve": Case((1, 1), MAIN, github(REVIEWED | {"workflows_approve": True})),
    "workflows may approve": Case((2, 3), MAIN, github(TWO) | {"GET /repos/my-org/pay/actions/permissions/workflow": FORBIDDEN}),
    "unread writers": Case((3, 3), MAIN, github(TWO) | UNREAD_WRITERS),
    "unread rules": Case((1, 0), MAIN, github() | {f"GET /repos/my-org/pay/rules/branches/main?{PAGE}": FORBIDDEN}),
    "no GitHub": Case((1, 0), MAIN, None),
    "a team without write access on the bypass list": Case((2, 2), MAIN, github(REVIEWED | {"bypass": "sre"}, OUTSIDE)),
    "a custom role on the bypass list": Case((1, 2), MAIN, github(REVIEWED | {"bypass": "custom role"}), {"bypass_actors": ["*"]}),
    "the last push without approvals": Case((1, 0), MAIN, github({"last_push": True})),
    "a bypass leaves the last push without approvals": Case((1, 2), MAIN, github([{"approvals": 1, "bypass": "admin"}, {"last_push": True}])),
    "a required team": Case((1, 0), MAIN, github({"approvals": 1, "team_files": ["**"]})),
    "a required team and enough approvals": Case((2, 0), MAIN, github(REVIEWED | {"team_files": ["src/**"]})),
    "a bypass of a required team": Case((1, 1), MAIN, github(REVIEWED | {"team_files": ["**"], "bypass": "admin"})),
    # Classic branch protection
    "classic protection": Case((2, 2), MAIN, classic(custom_role="ana")),
    "an accepted user may bypass pull requests": Case((1, 2), MAIN, classic(allowed=ANA), {"bypass_actors": ["ana"]}),
    "an accepted App of nobody may bypass pull requests": Case((1, 2), MAIN, classic(allowed=BOT), {"bypass_actors": ["release-bot"]}),
    "only a machine account administers": Case((2, 2), MAIN, classic(admins=False), NO_ADMIN),
    "a custom role may bypass": Case((1, 2), MAIN, classic(admins=False, custom_role="ana"), NO_ADMIN),
    "a custom role cannot bypass a ruleset": Case((2, 2), MAIN, classic(admins=False, custom_role="ana", rules=REVIEWED)),
    "only an App pushes": Case((1, 0), MAIN, classic(pushers=BOT), NO_ADMIN),
    "a custom role may push": Case((2, 0), MAIN, classic(pushers=BOT, custom_role="ana"), NO_ADMIN),
    # Accounts
    "an address is no second login": Case((2, 2), MAIN, github() | UNREAD_WRITERS, {"people": {"ana": ["ana", "ana@example.com", "oidc:ana"]}}),
    "a second account": Case((1, 1), MAIN, github(), {"people": {"ana": ["ana", "Ben"]}}),
    "a machine account of nobody": Case((2, 2), MAIN, github(), {"machine_accounts": ["cho"]}),
    "a machine account of two people": Case(
        (1, 1), MAIN, github(), {"machine_accounts": ["cho"], "people": {"ana": ["ana", "cho"], "ben": ["ben", "cho"]}}
    ),
    "an App of nobody": Case((1, 2), MAIN, github(REVIEWED | {"bypass": "app"})),
    "an App of a person": Case((1, 1), MAIN, github(REVIEWED | {"bypass": "app"}), {"people": {"ana": ["ana", "release-bot[bot]"]}}),
    "a deploy key of who added it": Case((1, 1), MAIN, github(KEYS, keys=[{"title": "ci", "added_by": "ana"}])),
    "a deploy key of an unknown holder": Case((1, 2), MAIN, github(KEYS, keys=[{"title": "ci"}])),
    "a declared deploy key": Case((1, 1), MAIN, github(KEYS, keys=[{"title": "Build server"}]), {"people": {"ana": ["deploy-key:Build server"]}}),
    # Code owners, where a workflow provides the approval
    "everything is owned": Case((2, 2), MAIN | owners("* @my-org/sre"), github(OWNED, SRE)),
    "only documentation has no owner": Case((2, 2), MAIN | {"pay/README.md": ""} | owners("/src/ @sam\n/.gocdnext/ @tia\nCODEOWNERS @tia"), github(OWNED, SRE)),
    "CODEOWNERS has no owner": Case((1, 1), MAIN | owners("/src/ @sam\n/.gocdnext/ @tia"), github(OWNED, SRE)),
    "a new CODEOWNERS has no owner": Case((1, 1), MAIN | {"pay/CODEOWNERS": "* @sam\n/.github/"}, github(OWNED, SRE)),
    "a new CODEOWNERS has an owner": Case((2, 2), MAIN | {"pay/CODEOWNERS": "* @sam\n/.github/\nCODEOWNERS @sam"}, github(OWNED, SRE)),
    "a new CODEOWNERS needs an approval": Case((2, 2), MAIN | {"pay/CODEOWNERS": "* @sam\n/.github/"}, github(REVIEWED | {"code_owners": True}, SRE)),
    "the content has no owner": Case((1, 1), MAIN | owners("/.gocdnext/ @my-org/sre\nCODEOWNERS @sam"), github(OWNED, SRE)),
    "a new pipeline has no owner": Case((1, 1), MAIN | owners("/src/ @sam\n/.gocdnext/main.yaml @sam\nCODEOWNERS @sam"), github(OWNED, SRE)),
    "an owner without write access": Case((1, 0), MAIN | owners("* @eve"), github(OWNED, SRE)),
    "unread owners do not matter": Case((2, 0), MAIN | owners("* @my-org/sre"), github(REVIEWED | {"code_owners": True}, {"sre": "unread"})),
    # Secrets and environments
    "a secret of the repository": Case((1, 1), workflow(), github(TWO)),
    "a secret of the repository without GitHub": Case((1, 1), workflow(), None),
    "an environment without GitHub": Case((1, 0), PRODUCTION, None),
    "an environment for main": Case((2, 2), PRODUCTION, guarded()),
    "an environment that does not exist": Case((1, 1), PRODUCTION, github()),
    "an environment outside of the scope": Case((1, 1), workflow(environment="live"), github()),
    "an environment of a called workflow": Case((2, 2), workflow(on={"workflow_call": {}}, environment="production") | CALLED, guarded()),
    "an environment that a variable names": Case((1, 0), workflow(environment="${{ vars.TARGET }}"), guarded()),
    "a gate on a needed job": Case((1, 1), workflow(before={"approve": {"environment": "production"}}, needs="approve"), guarded("sre", self_review=False)),
    "no self-review on any branch": Case((2, 2), PRODUCTION, guarded("sre", refs=None, self_review=False)),
    "administrators bypass the reviewers": Case((1, 1), PRODUCTION, guarded("sre", refs=None, self_review=False, admins=True)),
    "reviewers who do not write": Case((3, 3), PRODUCTION, guarded("sre", teams=OUTSIDE)),
    "unread reviewers": Case((2, 0), PRODUCTION, guarded("sre", teams={"sre": "unread"}, refs=None, self_review=False)),
    "a pattern of branches": Case((1, 2), PRODUCTION, guarded(refs=["branch main", "branch release/*"])),
    "tags without rules": Case((1, 1), PRODUCTION, guarded(refs=["branch main", "tag v*"])),
    "tags of an App": Case((2, 2), PRODUCTION, guarded(refs=["branch main", "tag v*"], tags=["app"])),
    "only tags of an App": Case((2, 0), workflow(on=ON_TAG, environment="production"), guarded(refs=["tag v*"], tags=["app"])),
    "tags of a team": Case((1, 1), workflow(on=ON_TAG, environment="production"), guarded(refs=["tag v*"], tags=["sre"])),
    "pull requests of an environment for main": Case((1, 2), workflow(on={"pull_request": {}}, environment="production"), guarded()),
    "pull_request_target with the code of the request": Case((1, 1), workflow([HEAD, *WITH_SECRET], {"pull_request_target": {}}, environment="production"), guarded()),
    "pull_request_target with the code of main": Case((2, 2), workflow(on={"pull_request_target": {}}, environment="production"), guarded()),
    "a comment deploys a pull request": Case((1, 1), workflow([{"run": "gh pr checkout 1"}, *WITH_SECRET], {"issue_comment": {}}, environment="production"), guarded()),
    "the secret is also used outside of its environment": Case(
        (1, 1), PRODUCTION | workflow([{"run": "go test ./...", "env": WITH_SECRET[0]["env"]}], name="test.yml"), guarded()
    ),
    "a secret with any name is also used outside of its environment": Case(
        (1, 1), workflow(WITH_TOKEN, environment="production") | workflow([{"run": "go test ./...", "env": WITH_TOKEN[0]["env"]}], name="test.yml"), guarded()
    ),
    "another environment has a secret with the same name": Case(
        (2, 2), workflow(WITH_TOKEN, environment="production") | workflow([{"run": "go test ./...", "env": WITH_TOKEN[0]["env"]}], name="test.yml", environment="dev"), guarded()
    ),
    "pull requests plan with the production role": Case(
        (1, 1), workflow(WITH_ROLE) | workflow([WITH_ROLE[0], {"run": "terraform plan"}], {"pull_request": {}}, name="plan.yml"), github()
    ),
    "tests of a pull request run in the production environment with its role": Case(
        (1, 1), workflow(WITH_ROLE, environment="production") | workflow([HEAD, WITH_ROLE[0], {"run": "go test ./..."}], {"pull_request_target": {}}, name="test.yml", environment="production"), guarded()
    ),
    "another CI system": Case((1, 2), PRODUCTION | {"pay/.gitlab-ci.yml": "deploy: {script: [./deploy]}"}, guarded()),
    # OIDC
    "a role without its trust policy": Case((2, 2), workflow(WITH_ROLE), github()),
    "a role without its trust policy and GitHub": Case((1, 0), workflow(WITH_ROLE), None),
    "a role for main": Case((2, 2), workflow(WITH_ROLE, MANUAL) | trust("ref:refs/heads/main"), github()),
    "a role for any branch": Case((1, 1), workflow(WITH_ROLE, environment="production") | trust("*"), guarded("sre", teams=OUTSIDE)),
    "a role for an environment": Case((3, 3), workflow(WITH_ROLE, environment="production") | trust("environment:production"), guarded("sre", teams=OUTSIDE)),
    "a role for an open environment": Case((1, 1), workflow(WITH_ROLE, environment="production") | trust("environment:production"), guarded(refs=None)),
    "a role for tags": Case((1, 1), workflow(WITH_ROLE, ON_TAG) | trust("ref:refs/tags/*"), github()),
    "an unreadable trust policy": Case((1, 0), workflow(WITH_ROLE) | {"pay/infra/trust.tf": 'resource "aws_iam_role" "a" {'}, github()),
    # gocdnext
    "pull requests receive the secret": Case((1, 1), MAIN | pull_request_pipeline("PROD_KUBECONFIG"), github()),
    "pull requests receive another production secret": Case((1, 2), MAIN | pull_request_pipeline("PROD_API_TOKEN"), github()),
    "pull requests receive no production secret": Case((2, 2), MAIN | pull_request_pipeline("SONAR_TOKEN"), github()),
    "gocdnext deploys tags": Case((1, 1), pipeline(event="tag"), github()),
    "a rejected file": Case((1, 0), pipeline(unknown_key=True), github()),
    "an unreadable file": Case((1, 2), MAIN | {"pay/.gocdnext/other.yaml": "{"}, github()),
    # Other repositories
    "a reviewed pull request elsewhere": Case((2, 2), workflow(PULL_REQUEST), github() | github(TWO, name="gitops")),
    "a pull request that its author approves": Case((1, 1), workflow(PULL_REQUEST), github() | github(name="gitops")),
    "a pull request that a code owner approves": Case(
        (2, 2),
        workflow(PULL_REQUEST) | {"gitops/CODEOWNERS": "/prod/ @sam", "gitops/prod/values.yaml": DEPLOYMENT},
        github() | github(REVIEWED | {"code_owners": True}, SRE, name="gitops"),
        {"machine_accounts": ["robot"], "credentials": {"GITOPS_TOKEN": "robot"}},
    ),
    "a pull request whose code owner one writer can remove": Case(
        (1, 1),
        workflow(PULL_REQUEST) | {"gitops/CODEOWNERS": "/prod/ @sam", "gitops/prod/values.yaml": DEPLOYMENT},
        github() | github(OWNED, SRE, name="gitops"),
        {"machine_accounts": ["robot"], "credentials": {"GITOPS_TOKEN": "robot"}},
    ),
    "a pull request into an unread repository": Case((1, 0), workflow(PULL_REQUEST), github()),
    "a dispatch to a job without reviewers": Case((1, 1), workflow(DISPATCH) | RECEIVER, github() | github(environments={"production": environment()}, name="gitops")),
    "a dispatch to a job with reviewers": Case(
        (2, 2), workflow(DISPATCH) | RECEIVER, github(teams=OUTSIDE) | github(REVIEWED, OUTSIDE, {"production": environment(["sre"])}, name="gitops")
    ),
    "an approved dispatch to an unread repository": Case((1, 0), workflow(DISPATCH, environment="production"), guarded("sre")),
    "an approved dispatch beside a deployment": Case((1, 2), workflow([*WITH_SECRET, *DISPATCH], environment="production"), guarded("sre")),
    "a dispatch for staging beside a deployment": Case((2, 2), PRODUCTION | workflow(DISPATCH, name="stage.yml", environment="staging"), guarded("sre")),
    "Argo CD": Case((2, 2), application(), github()),
    "Argo CD with manual syncs": Case((2, 0), application(sync="{}"), github()),
    "Argo CD deploys another branch": Case((1, 0), application(revision="live"), github()),
    "Flux": Case((1, 1), FLUX, github(None)),
    "an unprotected repository deploys the image": Case(
        (1, 1), PRODUCTION | workflow(BUILD, name="build.yml") | application("gitops"), guarded() | github(None, name="gitops")
    ),
    # Clusters
    "a user in the namespace": Case((1, 1), MAIN | binding("User", "dan@example.com"), github()),
    "a user in another namespace": Case((2, 2), MAIN | binding("User", "dan@example.com", "prod-mail"), github()),
}  # fmt: skip
