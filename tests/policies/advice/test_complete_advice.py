"""Advice has all its parts, and works if it is followed literally."""

import re

import pytest
import yaml

from auditor.config import answers
from auditor.model.report import Report
from auditor.reports.common import priorities, view
from auditor.reports.common.problems import Problem
from tests import auditing
from tests.collect.resolve.services.cases import ON_TAG, guarded
from tests.collect.resolve.services.organization import PAY, collect, workflow
from tests.helpers import production_jobs
from tests.helpers.workflows import MAIN, job, step, write

GATED, KEYS = "duties.production_gated", "credentials.workload_identity"
SHIP = job(step("flyctl deploy", "FLY_API_TOKEN"))


def entry(report: Report, control: str) -> Problem:
    return next(each for each in priorities.rank(report) if each.result.control == control)


@pytest.mark.parametrize(
    ("command", "secret", "permissions"),
    [
        ("aws s3 sync out s3://site", "AWS_SECRET_ACCESS_KEY", {"contents": "read"}),
        ("gcloud app deploy", "GOOGLE_CREDENTIALS", {"contents": "write"}),
        ("az webapp deploy -n site", "AZURE_CREDENTIALS", {"contents": "read", "packages": "write"}),
    ],
)
def test_pasted_login_passes_and_keeps_permissions(tmp_path, command, secret, permissions):
    write(tmp_path, {"ship": job(step(command, secret), permissions=permissions)})
    advice = entry(auditing.audit(tmp_path), KEYS)
    pasted = yaml.safe_load(re.sub(r"FILL_IN_\w+", "value", advice.example))["jobs"]["ship"]
    assert "`id-token: write`" in advice.fix
    assert pasted["permissions"] == permissions | {"id-token": "write"}
    write(tmp_path, {"ship": job(*pasted["steps"], step(command, ""), permissions=pasted["permissions"])})
    assert KEYS in auditing.controls_with(auditing.audit(tmp_path), "pass")


@pytest.mark.parametrize(
    ("on", "allowed"),
    [
        (MAIN, "production branches"),
        ({"push": {"tags": ["r*"]}}, "the tags `r*`"),
        ({"push": {"tags": ["r[0-9]+"]}}, "your release tags"),
        ({"release": {"types": ["published"]}}, "your release tags"),
        ({"push": {"tags": ["r*"], "branches": ["main"]}}, "production branches and the tags `r*`"),
    ],
)
def test_gate_allows_what_starts_the_job(tmp_path, on, allowed):
    write(tmp_path, {"ship": SHIP}, on)
    fix = entry(auditing.audit(tmp_path), GATED).fix
    assert f"allow only {allowed}." in fix
    assert ("tag ruleset" in fix) == (on != MAIN)


def test_gate_covers_each_job_and_secret(tmp_path):
    write(tmp_path, {"api": SHIP, "edge": job(step("wrangler deploy", "CLOUDFLARE_API_TOKEN"))})
    write(tmp_path, {"web": SHIP}, file="other")
    advice = entry(auditing.audit(tmp_path), GATED)
    assert [list(each["jobs"]) for each in yaml.safe_load_all(advice.example)] == [["api", "edge"], ["web"]]
    assert "`CLOUDFLARE_API_TOKEN`" in advice.fix


def test_gate_names_each_user_of_a_secret_once(tmp_path):
    write(tmp_path, {"api": SHIP, "edge": SHIP, "web": SHIP})
    write(tmp_path, {"plan": SHIP}, "pull_request", file="other")
    fix = entry(auditing.audit(tmp_path), GATED).fix
    assert fix.removesuffix(" `other.yml/plan` can then not read `FLY_API_TOKEN`.").count("`other.yml/plan`") == 1
    assert " For `" not in fix


@pytest.mark.parametrize("text", ["fail_on: high", "scope: {}", "scope: {hotfix_labels: [urgent]}"])
def test_answers_do_not_repeat_scope(tmp_path, text):
    write(tmp_path, {"ship": SHIP, "odd": job(step("zork sync", "ZORK_TOKEN"))})
    (tmp_path / "auditor.yaml").write_text(text)
    report = auditing.audit(tmp_path)
    assert production_jobs.list_doubtful(report)
    printed = str([gap.hint for gap in report.gaps])
    assert ("scope: {" not in printed) == ("under `scope`" in printed) == text.startswith("scope")


def test_entry_can_be_a_mapping():
    hint = answers.adapt_hint("Add them to auditor.yaml: `scope: {signers: [{name: a}]}`.", {"signers"})
    assert hint == "Add `{name: a}` to the list `scope.signers` in auditor.yaml."


def test_unpinned_action_does_not_fail_a_prerequisite(tmp_path):
    write(tmp_path, {"ship": job(step("actions/checkout@v4", ""), step("wrangler deploy"))})
    report = auditing.audit(tmp_path)
    assert "digests.plugins_pinned" in auditing.controls_with(report, "fail")
    assert not report.prerequisites["2"].counts["fail"]
    assert [section.title for section in view.sections(report)].count("Digest pinning") == 1


def test_branch_of_a_fork_is_explained(tmp_path):
    control = "duties.only_production_pipeline_deploys"
    on = {"workflow_run": {"workflows": ["Check"], "branches": ["main"]}}
    write(tmp_path, {"ship": SHIP}, on)
    check = {"name": "Check", "on": ["push", "pull_request"], "jobs": {"test": job(step("pytest", ""))}}
    (tmp_path / ".github/workflows/check.yml").write_text(yaml.safe_dump(check))
    advice = entry(auditing.audit(tmp_path), control)
    assert "a fork's branch `main`" in advice.finding.message
    write(tmp_path, {"ship": SHIP | {"if": advice.fix.split("`")[1]}}, on)
    assert control in auditing.controls_with(auditing.audit(tmp_path), "pass")


@pytest.mark.parametrize("is_protected", [False, True])
def test_protected_tags_with_reviewers_need_two_people(tmp_path, is_protected):
    settings = guarded("sre", refs=["tag v*"], tags=["sre"], self_review=False) if is_protected else guarded(refs=None)
    service = collect(tmp_path, workflow(on=ON_TAG, environment="production"), settings).service[PAY]
    assert service.least == 1 + is_protected
    assert any("tag ruleset" in fix.text and "Enterprise" in fix.text for fix in service.fixes)
