"""With the process `reviewed`, a production job may run only reviewed content, and no fix needs an approval gate."""

import re

import pytest

from tests import auditing
from tests.collect.resolve.services.organization import (
    FORBIDDEN,
    PAGE,
    PAY,
    REVIEWED,
    WITH_ROLE,
    WITH_SECRET,
    collect,
    environment,
    github,
    pipeline,
    trust,
    workflow,
)
from tests.collect.resolve.services.settings import secrets

CONTROL = "duties.production_gated"
NEEDS_GATE = re.compile(r"required? reviewers|approval gate|self-review|manual", re.IGNORECASE)
DEPLOY = workflow(environment="production")
ON_TAGS = {"push": {"tags": ["v*"]}}
CHOSEN_REF = [{"uses": "actions/checkout@v5", "with": {"ref": "${{ inputs.ref }}"}}, *WITH_SECRET]


def settings(rules=REVIEWED, refs=("branch main",), reviewers=(), stored="production", tags=None, **gate):
    environments = {"production": environment(reviewers, refs, **gate)}
    answers = github(rules, {"sre": ["ana", "ben"]}, environments, tags=tags)
    return answers | secrets(**{stored: ["PROD_KUBECONFIG", "GITOPS_TOKEN"]})


def commit(publish):
    checkout = {"repository": "my-org/gitops", "token": "${{ secrets.GITOPS_TOKEN }}"}
    script = f"cd overlays/production\nkustomize edit set image pay=ghcr.io/my-org/pay@sha256:{'a' * 64}\n{publish}"
    steps = [{"uses": "actions/checkout@v5", "with": checkout}, {"run": script}]
    return workflow(steps, environment="production", env={"GH_TOKEN": "${{ secrets.GITOPS_TOKEN }}"})


PUSH = commit("git commit -am release\ngit push")
PULL_REQUEST = commit("git switch -c release\ngit commit -am release\ngit push origin release\ngh pr create --fill")
CASES = {
    "merges deploy": (DEPLOY, settings(), "pass"),
    "manual start from main": (workflow(on="workflow_dispatch", environment="production"), settings(), "pass"),
    "a bypass has its own control": (DEPLOY, settings(REVIEWED | {"bypass": "admin"}), "pass"),
    "a gate with a second person": (DEPLOY, settings(refs=None, reviewers=["sre"], self_review=False), "pass"),
    "role of the environment": (
        workflow(WITH_ROLE, environment="production") | trust("environment:production"),
        settings(),
        "pass",
    ),
    "gocdnext on pushes": (pipeline(), settings(), "pass"),
    "GitOps pull request": (PULL_REQUEST, settings() | github(name="gitops"), "pass"),
    "GitOps push by an app": (PUSH, settings() | github(REVIEWED | {"bypass": "app"}, name="gitops"), "pass"),
    "any branch": (DEPLOY, settings(refs=None), "Allow only the production branches"),
    "a gate with self-review": (DEPLOY, settings(refs=None, reviewers=["sre"]), "Allow only the production branches"),
    "no rules": (DEPLOY, settings(None), "Require a pull request with 1 approval for `main`"),
    "no approval": (DEPLOY, settings({"approvals": 0}), "Require a pull request with 1 approval for `main`"),
    "tags": (
        workflow(on=ON_TAGS, environment="production"),
        settings(refs=["tag v*"]),
        "Deploy from a production branch instead of a tag",
    ),
    "no environment": (workflow(), settings(stored="repository"), "to an environment with a branch rule"),
    "repository secret": (DEPLOY, settings(stored="repository"), "from the secrets of the repository"),
    "role for any ref": (workflow(WITH_ROLE) | trust("*"), settings(), "trust policy"),
    "chosen ref": (
        workflow(CHOSEN_REF, {"workflow_dispatch": {"inputs": {"ref": {}}}}, environment="production"),
        settings(),
        "ref",
    ),
    "gocdnext on tags": (pipeline(event="tag"), settings(), "only for the default branch"),
    "gocdnext secret in a pull request": (
        pipeline() | pipeline("pr", "pull_request", uses=None, script=["make test"], image="go", **{"with": None}),
        settings(),
        "remove `PROD_KUBECONFIG`",
    ),
    "GitOps push without rules": (PUSH, settings() | github(None, name="gitops"), "`main` in my-org/gitops"),
    "no GitHub": (DEPLOY, None, "unknown"),
    "gocdnext without GitHub": (pipeline(), None, "unknown"),
    "unread rules": (DEPLOY, settings() | {f"GET /repos/{PAY}/rules/branches/main?{PAGE}": FORBIDDEN}, "unknown"),
}
"""Files, GitHub's responses, and the status or a part of the fix."""


@pytest.mark.parametrize(("files", "answers", "expected"), CASES.values(), ids=CASES)
def test_the_review_is_the_approval(tmp_path, files, answers, expected):
    report = auditing.judge(collect(tmp_path, files, answers, process="reviewed"))
    (result,) = (result for result in report.results if result.control == CONTROL)
    assert result.status == (expected if expected in {"pass", "unknown"} else "fail")
    assert result.status != "fail" or expected in result.findings[0].fix
    assert result.status != "unknown" or any(reason.gap is not None for reason in result.reasons)
    for other in report.results:
        for finding in other.findings:
            assert not NEEDS_GATE.search(finding.whole_fix or report.controls[other.control].fix), other.control


def test_each_job_of_a_workflow_has_its_own_result(tmp_path):
    """Jobs with the same paths do not replace each other."""
    others = {"same": "production", "open": "prod", "also_open": "prod"}
    before = {job: {"steps": WITH_SECRET, "environment": name} for job, name in others.items()}
    files = workflow(before=before, environment="production")
    environments = {"production": environment(), "prod": environment(refs=None)}
    answers = github(environments=environments) | secrets(production=["PROD_KUBECONFIG"], prod=["PROD_KUBECONFIG"])
    reviews = collect(tmp_path, files, answers, process="reviewed").service[PAY].job_reviews
    assert {review.job.removeprefix("deploy.yml/"): review.reviewed for review in reviews} == {
        "deploy": True,
        "same": True,
        "open": False,
        "also_open": False,
    }


def test_the_process_changes_the_fixes_but_not_the_number(tmp_path):
    files = pipeline(gate={"approvers": ["ana", "ben", "cho"], "required": 2})
    gated, reviewed = (
        collect(tmp_path / name, files, settings(), process=name).service[PAY] for name in ("gated", "reviewed")
    )
    assert (gated.least, gated.most) == (reviewed.least, reviewed.most) == (2, 2)
    assert any("Copy the approval gate" in fix.text for fix in gated.fixes)
    assert not any("Copy the approval gate" in fix.text for fix in reviewed.fixes)
    assert reviewed.fixes[-1].text == "Require 2 approvals for pull requests into `main`."
    assert not {CONTROL, "duties.gate_quorum"} & {name for path in reviewed.paths for name in path.closed_by}
