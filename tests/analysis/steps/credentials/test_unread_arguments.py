"""Code that is not evaluated can pass a secret as an argument."""

import pytest

from auditor.analysis.steps.files.workspace import MAX_SCRIPT
from tests import auditing
from tests.analysis.steps.credentials.jobs import FLY, PUSH, audit, job, results, run, workflow

LEAK = 'tool --password "$TOKEN"'


def status(root, *steps):
    (root / "invalid.sh").write_text(f"if {LEAK}")
    report = audit(root, ship=workflow(PUSH, deploy=job({"uses": "actions/checkout@v4"}, *steps, FLY)))
    return results(report, "credentials.not_on_argv")["ship.yml/deploy"].status


@pytest.mark.parametrize(
    ("script", "shell"), [("envsubst < invalid.sh > start.sh", "bash"), ("Send-Thing -Key $env:TOKEN", "pwsh")]
)
@pytest.mark.parametrize(("later", "expected"), [(LEAK, "fail"), ('curl "$HOOK"', "unknown")])
def test_unread_code_does_not_hide_a_later_finding(tmp_path, script, shell, later, expected):
    first = run(script, TOKEN="FEED_TOKEN") | {"shell": shell}
    assert status(tmp_path, first, run(later, TOKEN="FEED_TOKEN", HOOK="SLACK_WEBHOOK")) == expected


@pytest.mark.parametrize("script", ["bash invalid.sh", ". ./invalid.sh", "make go", "./large.sh"])
@pytest.mark.parametrize(
    ("name", "expected"), [("FEED_TOKEN", "unknown"), ("SLACK_WEBHOOK", "pass"), ("GITHUB_TOKEN", "pass")]
)
def test_a_called_script_can_use_each_variable_of_its_step(tmp_path, script, name, expected):
    (tmp_path / "Makefile").write_text("go:\n\t./invalid.sh\n")
    (tmp_path / "large.sh").write_text("#" * MAX_SCRIPT + f"\n{LEAK}")
    assert status(tmp_path, run(script, TOKEN=name)) == expected


@pytest.mark.parametrize(("value", "expected"), [("${{ secrets.FEED_TOKEN }}", "unknown"), ("none", "pass")])
def test_the_script_of_an_action_can_be_invalid(tmp_path, value, expected):
    step = {"uses": "azure/cli@v2", "with": {"inlineScript": f"if tool --password {value}"}}
    assert status(tmp_path, step) == expected


@pytest.mark.parametrize(
    ("script", "name", "expected"),
    [
        ("envsubst < start.tpl | bash", "FEED_TOKEN", "unknown"),
        ("envsubst < start.tpl > start.sh; bash start.sh", "FEED_TOKEN", "unknown"),
        ("envsubst < start.tpl > start; bash start", "FEED_TOKEN", "unknown"),
        ("envsubst '$TOKEN' < start.tpl | bash", "FEED_TOKEN", "unknown"),
        ("KEY=${{ secrets.FEED_TOKEN }} envsubst < start.tpl | bash", "HOST", "unknown"),
        ("envsubst '$TAG' < start.tpl > start.sh", "FEED_TOKEN", "pass"),
        ("envsubst < start.tpl | bash", "HOST", "pass"),
        ("envsubst < app.tpl > app.yaml", "FEED_TOKEN", "pass"),
        ("envsubst < app.tpl > .env; source .env", "FEED_TOKEN", "pass"),
    ],
)
def test_a_missing_script_template_can_contain_a_secret(tmp_path, script, name, expected):
    assert status(tmp_path, run(script, TOKEN=name)) == expected


@pytest.mark.parametrize(
    ("reader", "expected"),
    [
        ("ssh host bash -s", "fail"),
        ("ssh host 'sudo sh'", "fail"),
        ("docker exec -i app sh", "fail"),
        ("ssh host 'cat > notes'", "pass"),
    ],
)
def test_a_shell_on_another_machine_runs_the_template(tmp_path, reader, expected):
    (tmp_path / "start.tpl").write_text(LEAK)
    assert status(tmp_path, run(f"envsubst < start.tpl | {reader}", TOKEN="FEED_TOKEN")) == expected


def test_each_secret_of_a_gocdnext_job_can_reach_a_template(tmp_path):
    (tmp_path / ".gocdnext").mkdir()
    start = "{stage: a, image: alpine, secrets: [FEED_TOKEN], script: ['envsubst < start.tpl | sh']}"
    (tmp_path / ".gocdnext/ship.yaml").write_text(f"name: ship\nstages: [a]\njobs:\n  start: {start}\n")
    assert [each.disclosures for each in auditing.collect(tmp_path).job.values()] == [None]
