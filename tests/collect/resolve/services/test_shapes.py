"""Two people are proven only for the shapes that are known to be safe. Any other shape gives one question."""

import pytest

from auditor.analysis.reconciliation.shapes.people import list_unlisted_grants
from tests.collect.resolve.services.fetched_inputs import ONE, OPEN, TWO, audit, deploy, other, steps
from tests.collect.resolve.services.organization import HELM, PAY, WITH_SECRET, interval, workflow


def count(evidence):
    """Return the number of people, and the names of the questions about it."""
    gaps = (gap for gap in evidence.gaps if (gap.kind, gap.path) == ("service.exact", PAY))
    return interval(evidence), sorted({gap.topic.id.partition("#")[2] for gap in gaps})


def expect(question):
    return (OPEN, [question]) if question else (TWO, [])


FLY = {"run": "flyctl deploy --app worker", "env": {"FLY_API_TOKEN": "${{ secrets.WORKER_TOKEN }}"}}
ENTRY = {PAY: {"jobs": ["deploy.yml/deploy"]}}


@pytest.mark.parametrize(
    ("keys", "excluded", "question"),
    [({}, [], "unlisted-jobs"), ({"environment": "staging"}, [], ""), ({}, ["build.yml/build"], "")],
)
def test_an_unlisted_deployment_needs_another_stage_or_an_exclusion(tmp_path, keys, excluded, question):
    production = {"namespaces": ["prod"], "excluded_jobs": excluded}
    files = deploy() | other({"steps": [FLY], **keys})
    assert count(audit(tmp_path, files, services=ENTRY, production=production)) == expect(question)


def test_an_unlisted_deployment_does_not_hide_that_one_person_is_enough(tmp_path):
    assert count(audit(tmp_path, workflow() | other({"steps": [FLY]}), services=ENTRY)) == (ONE, [])


@pytest.mark.parametrize(
    ("script", "question"),
    [
        ("gh pr diff 7 | git apply", "input/gh-pr-diff"),
        ("git -C . am /tmp/changes", "input/git-am"),
        ("git subtree pull --prefix lib origin next", "input/git-subtree-pull"),
        ("git apply patches/fix.patch patches/*.patch", ""),
        ("git -c core.pager=cat log -1 && gh pr diff 7 --name-only && git --version", ""),
    ],
)
def test_git_and_gh_fetch_code_only_with_listed_subcommands(tmp_path, script, question):
    assert count(audit(tmp_path, deploy(script) | {"pay/patches/fix.patch": "diff"})) == expect(question)


VAULT = {"uses": f"hashicorp/vault-action@{'a1' * 20}", "with": {"method": "jwt", "secrets": "pay config | CONFIG"}}
SCRIPT = 'aws sts assume-role-with-web-identity --role-arn "$ROLE" --web-identity-token "$TOKEN" > keys'
REQUEST = (
    'KEY=$(curl -H "Authorization: Bearer $ACTIONS_ID_TOKEN_REQUEST_TOKEN" "$ACTIONS_ID_TOKEN_REQUEST_URL&audience={}")'
)
LOGIN_QUESTION = "job/deploy.yml/deploy/login"
LOGINS = {
    "Vault": (workflow(steps(VAULT, HELM), environment="production"), LOGIN_QUESTION),
    "Vault beside a role": (deploy(VAULT), LOGIN_QUESTION),
    "script": (workflow(steps(SCRIPT, HELM), environment="production"), LOGIN_QUESTION),
    "script beside a role": (deploy(SCRIPT), LOGIN_QUESTION),
    "request beside a role": (deploy(REQUEST.format("vault")), LOGIN_QUESTION),
    "request beside a secret": (
        workflow([*steps(REQUEST.format("vault")), *WITH_SECRET], environment="production"),
        LOGIN_QUESTION,
    ),
    "JavaScript": (
        deploy({"uses": "actions/github-script@v9", "with": {"script": "core.getIDToken()"}}),
        LOGIN_QUESTION,
    ),
    "request for a signature": (deploy(REQUEST.format("sigstore")), ""),
    "secrets of the role": (deploy({"uses": "aws-actions/aws-secretsmanager-get-secrets@v2"}), ""),
    "secret of the environment": (workflow(WITH_SECRET, environment="production"), ""),
}


@pytest.mark.parametrize(("files", "question"), LOGINS.values(), ids=LOGINS)
def test_an_environment_does_not_protect_a_key_that_the_oidc_token_fetches(tmp_path, files, question):
    assert count(audit(tmp_path, files)) == expect(question)


PUBLISH = {"run": "npm publish", "env": {"NODE_AUTH_TOKEN": "${{ secrets.NPM_TOKEN }}"}}
LIBRARY = {
    "tools/.github/workflows/build.yml": other({"steps": [PUBLISH]})["pay/.github/workflows/build.yml"],
    "tools/package.json": '{"name": "@my-org/tools"}',
    "tools/pyproject.toml": '[project]\nname = "my_tools"',
}
DEPENDS = {"pay/package.json": '{"dependencies": {"@my-org/tools": "^1.0.0"}}'}
TOO_LARGE = "#" * 600_000
PACKAGES = {
    "argument": ("npm install -g @my-org/tools@latest", {}, "package/@my-org/tools"),
    "dependency": ("npm install", DEPENDS, "package/@my-org/tools"),
    "list": ("python -m pip install -r r.txt", {"pay/r.txt": "My.Tools>=1  # ours"}, "package/my-tools"),
    "image": ("docker build .", {"pay/Dockerfile": "FROM python\nRUN ls && pip install my-tools"}, "package/my-tools"),
    "included list": (
        "pip install -r a/r.txt",
        {"pay/a/r.txt": "-r r.txt\n-r b", "pay/a/b": "my-tools"},
        "package/my-tools",
    ),
    "large lock file": ("npm install", DEPENDS | {"pay/package-lock.json": TOO_LARGE}, ""),
    "lock file": ("npm install", DEPENDS | {"pay/package-lock.json": "{}"}, ""),
    "hash": ("pip install -r r.txt", {"pay/r.txt": "my-tools==1 --hash=sha256:1"}, ""),
    "third party": ("pip install requests", {}, ""),
}


@pytest.mark.parametrize(("script", "files", "question"), PACKAGES.values(), ids=PACKAGES)
def test_production_installs_no_package_that_one_person_can_upload(tmp_path, script, files, question):
    assert count(audit(tmp_path, deploy(script) | LIBRARY | files)) == expect(question)


@pytest.mark.parametrize("path", ["pay/r.txt", "tools/pyproject.toml"])
def test_an_unreadable_file_can_name_any_package(tmp_path, path):
    files = deploy("pip install -r r.txt") | LIBRARY | {"pay/r.txt": "requests", path: TOO_LARGE}
    people, questions = count(audit(tmp_path, files))
    assert (people, any(each.startswith("package/") for each in questions)) == (OPEN, True)


@pytest.mark.parametrize(
    ("default", "policy", "is_safe"),
    [
        ("role:readonly", "# Teams\ng, my-org:all, role:readonly", True),
        ("role:viewer", "p, role:viewer, *, get, *, allow\np, role:viewer, exec, create, *, deny", True),
        ("", "p, role:dev, applications, *, staging/*, allow\ng, my-org:dev, role:dev", True),
        ("role:admin", "", False),
        ("", "g, my-org:ops, role:admin\np, role:admin, logs, get, *, allow", False),
        ("", "p, dana, applications, sync, */*, allow", False),
        ("", "p, dana", False),
    ],
)
def test_a_grant_of_argo_cd_is_safe_only_if_it_changes_nothing_in_production(default, policy, is_safe):
    assert any(list_unlisted_grants(default, policy)) != is_safe
