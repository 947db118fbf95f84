"""Jobs whose start or environment depends on the output of an earlier job."""

import pytest

from tests import auditing
from tests.helpers.workflows import MAIN, job, statuses, step, write

OUTPUTS = {"go": "${{ steps.a.outputs.go }}"}
GO, SET = "needs.plan.outputs.go == 'true'", "echo go=true >> $GITHUB_OUTPUT"
DEPLOY = step("flyctl deploy", "FLY_API_TOKEN")
DIFF = f"git diff --quiet HEAD^ || {SET}"
FOR_REQUESTS = {"credentials.scoped", "duties.only_production_pipeline_deploys", "pipelines.pr_never_publishes"}


@pytest.mark.parametrize(
    ("script", "condition", "status"),
    [
        ("node choose.js", GO, "unknown"),
        ("node choose.js", "needs.plan.outputs.go != 'never'", "unknown"),
        (f"if node choose.js; then {SET}; else echo go=false >> $GITHUB_OUTPUT; fi", GO, "unknown"),
        ("node choose.js", f"{GO} || github.event_name == 'pull_request'", "fail"),
        (SET, GO, "fail"),
        (DIFF, GO, "fail"),
        ("bash compare.sh", GO, "fail"),
        ("dorny/paths-filter@v3", GO, "fail"),
    ],
)
def test_start_by_a_pull_request(tmp_path, script, condition, status):
    (tmp_path / "compare.sh").write_text(DIFF)
    plan = job(step("actions/checkout@v4", ""), step(script, "", id="a"), outputs=OUTPUTS)
    wait = job(step("sleep 1", ""), needs="plan", **{"if": condition})
    write(tmp_path, {"plan": plan, "wait": wait, "deploy": job(DEPLOY, needs="wait")}, {**MAIN, "pull_request": {}})
    report = auditing.audit(tmp_path)
    assert auditing.controls_with(report, status) >= FOR_REQUESTS
    assert auditing.controls_with(report, "fail") >= {"duties.production_gated", "credentials.workload_identity"}


def test_choice_in_a_computed_matrix(tmp_path):
    choose = step('echo "go=[\\"$TO\\"]" >> $GITHUB_OUTPUT', "", id="a", env={"TO": "${{ inputs.to }}"})
    matrix = {"to": "${{ fromJson(needs.plan.outputs.go) }}"}
    deploy = job(DEPLOY, needs="plan", strategy={"matrix": matrix}, environment="${{ matrix.to }}")
    on = {"workflow_dispatch": {"inputs": {"to": {"type": "choice", "options": ["qa", "production"]}}}}
    write(tmp_path, {"plan": job(choose, outputs=OUTPUTS), "deploy": deploy}, on)
    assert [name for name, status in statuses(tmp_path).items() if status != "no"] == ["deploy (production)"]
