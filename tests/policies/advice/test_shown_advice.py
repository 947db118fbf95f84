"""Messages quote only what the files contain, and fixes work without the text that the first screen omits."""

from pathlib import Path

import pytest

from auditor.analysis.people.permissions import UNNAMED_GATE
from auditor.analysis.people.words import quote
from auditor.reports.common.priorities import rank
from auditor.reports.common.unread import list_unread
from tests import auditing
from tests.helpers.source_lines import line_at
from tests.helpers.workflows import job, step, write
from tests.policies.advice.reading import FLY, advice

SMOKE = "rollouts.smoke_and_rollback"
CHECKOUT = {"uses": "actions/checkout@v4"}


def ssh(command: str, host: str = "app.example.com") -> str:
    return f"ssh deploy@{host} '{command}'"


SAVE, RESTORE = "rsync -a --delete /srv/app/ /srv/app.previous/", "rsync -a --delete /srv/app.previous/ /srv/app/"
COPY, RESTART = "rsync -az ./ deploy@app.example.com:/srv/app/", "systemctl restart app"
BACKUP, SWAPPED = "aws s3 sync --delete s3://site s3://backup", "aws s3 sync --delete s3://backup s3://site"
UPLOAD = "aws s3 sync dist s3://site --delete --region eu-west-1"
ROLLBACKS = {
    "service": ([ssh(SAVE), COPY, ssh(RESTART)], ssh(f"{RESTORE} && {RESTART}"), "pass"),
    "service without a restart": ([ssh(SAVE), COPY, ssh(RESTART)], ssh(RESTORE), "fail"),
    "files": ([ssh(SAVE), COPY], ssh(RESTORE), "pass"),
    "files and a script": ([ssh(SAVE), COPY, ssh("./restart.sh")], ssh(RESTORE), "fail"),
    "files on another server": ([ssh(SAVE), COPY], ssh(RESTORE, "b.example.com"), "fail"),
    "bucket": ([BACKUP, UPLOAD], SWAPPED, "pass"),
    "backup of the new version": ([UPLOAD, BACKUP], SWAPPED, "fail"),
    "no backup": ([UPLOAD], SWAPPED, "fail"),
    "wrong direction": ([BACKUP, UPLOAD], BACKUP, "fail"),
    "dry run": ([BACKUP, UPLOAD], f"{SWAPPED} --dryrun", "fail"),
}


@pytest.mark.parametrize("name", ROLLBACKS)
def test_a_restored_backup_is_a_rollback(tmp_path: Path, name: str) -> None:
    commands, rollback, status = ROLLBACKS[name]
    steps = [step(command, "DEPLOY_KEY") for command in (*commands, "curl -fsS https://app.example.com/")]
    write(tmp_path, {"deploy": job(*steps, step(rollback, "DEPLOY_KEY") | {"if": "failure()"}, environment="prod")})
    assert [result.status for result in auditing.audit(tmp_path).results if result.control == SMOKE] == [status]


@pytest.mark.parametrize(
    ("command", "expected"), [(ssh(RESTART), "APP.previous"), (UPLOAD, "s3://BACKUP"), ("zorp deploy", "`unknown`")]
)
def test_the_fix_for_a_rollback_states_what_it_needs(tmp_path: Path, command: str, expected: str) -> None:
    write(tmp_path, {"deploy": job(step(command, "DEPLOY_KEY"), environment="prod")})
    assert expected in advice(tmp_path, SMOKE)


def test_a_finding_that_reaches_production_shows_the_action_of_the_third_party(tmp_path: Path) -> None:
    write(tmp_path, {"deploy": job(CHECKOUT, {"uses": "other/setup@v1"}, FLY)})
    report = auditing.audit(tmp_path)
    [problem] = (each for each in rank(report) if each.result.control == "digests.plugins_pinned")
    assert "An action's owner can change production" in problem.title
    assert "other/setup@v1" in line_at(tmp_path, report, problem.finding.at)
    assert "v7" not in advice(tmp_path, "digests.plugins_pinned")


def test_a_downloaded_script_does_not_make_trusted_actions_urgent(tmp_path: Path) -> None:
    write(tmp_path, {"deploy": job(CHECKOUT, step("curl -fsS https://get.example.com/x.sh | sh"), FLY)})
    tiers = {entry.result.control: entry.tier for entry in rank(auditing.audit(tmp_path))}
    assert tiers["digests.plugins_pinned"] == "hygiene"


def test_a_path_names_the_job_that_restores_the_cache(tmp_path: Path) -> None:
    cached = {"uses": "actions/setup-node@v4", "with": {"cache": "npm"}}
    upload, download = ({"uses": f"actions/{verb}-artifact@v4"} for verb in ("upload", "download"))
    build, lint = job(CHECKOUT, cached, upload), job(CHECKOUT, cached, step("echo ${{ vars.TEXT }}"))
    write(tmp_path, {"lint": lint, "build": build, "deploy": job(download, FLY, needs="build", environment="prod")})
    (service,) = auditing.audit(tmp_path).services.values()
    assert any("the cache of `actions/setup-node` in job `build`" in path.summary for path in service.paths)
    methods = [path.method for path in service.paths if path.method and "the cache of" in path.summary]
    assert methods
    assert all(method.endswith(", through the cache of `actions/setup-node`") for method in methods)


def test_an_assumption_names_the_action_that_sends_the_request(tmp_path: Path) -> None:
    hook = {"uses": "other/webhook-action@v1", "with": {"url": "${{ secrets.DEPLOY_HOOK_URL }}"}}
    write(tmp_path, {"deploy": job(hook, environment="prod")})
    values = [each.describe() for each in auditing.audit(tmp_path).assumed]
    assert any(value.startswith("`other/webhook-action` is assumed to deploy") for value in values)


def test_a_gate_without_a_name_is_not_quoted() -> None:
    assert quote(UNNAMED_GATE) == "an environment"


def test_a_deployment_tool_is_not_called_unsupported(tmp_path: Path) -> None:
    write(tmp_path, {"deploy": job(step("pulumi up --stack prod", "PULUMI_ACCESS_TOKEN"))})
    (tmp_path / "Pulumi.yaml").write_text("name: shop\nruntime: yaml\n")
    assert {each.what: each.how for each in list_unread(auditing.audit(tmp_path))}["Pulumi"] == "limited support"
