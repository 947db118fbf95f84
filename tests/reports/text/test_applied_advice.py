"""Statements are true for the job that they name, and applying a fix resolves its finding."""

import re
from pathlib import Path

import pytest
import yaml
from msgspec.structs import replace

from auditor.model.report import Finding, Report
from auditor.reports import junit
from auditor.reports.common import no_production, priorities, unverified
from auditor.reports.common.answer import answer
from tests import auditing
from tests.helpers import production_jobs
from tests.helpers.workflows import MAIN, job, step, write
from tests.reports.text.screens import screen

GATED, KEYS = "duties.production_gated", "credentials.workload_identity"
PEOPLE, REQUESTS, CHECKS = "duties.two_people_at_least", "pipelines.pr_never_publishes", "pipelines.pr_validates"
SHIP = job(step("flyctl deploy", "FLY_API_TOKEN"))
UNREAD = {"uses": "other/shared/.github/workflows/java.yml@v1", "secrets": "inherit"}
PASSWORD = "KAMAL_REGISTRY_PASSWORD"


def findings(report: Report, control: str) -> list[Finding]:
    failed = (result for result in report.results if (result.control, result.status) == (control, "fail"))
    return [finding for result in failed for finding in result.findings]


@pytest.mark.parametrize("choice", [0, 1])
def test_the_answer_names_the_list_of_an_existing_scope(tmp_path, choice):
    write(tmp_path, {"go": UNREAD, "run": UNREAD})
    production = {"jobs": ["main.yml/go"]}
    (tmp_path / "auditor.yaml").write_text(yaml.safe_dump({"scope": {"production": production}}))
    answers = " ".join(each.text for question in auditing.audit(tmp_path).questions for each in question.answers)
    job, key, other = re.search(r'add `"(\S+)"` to the list `scope.production.(\w+)` .*? use `(\w+)`', answers).groups()
    production.setdefault((key, other)[choice], []).append(job)
    (tmp_path / "auditor.yaml").write_text(yaml.safe_dump({"scope": {"production": production}}))

    report = auditing.audit(tmp_path)

    assert not production_jobs.list_doubtful(report)
    assert len(production_jobs.list_deploying(report)) == 2 - choice


def configure_kamal(root: Path, image: str) -> None:
    (root / "config").mkdir()
    (root / "config/deploy.yml").write_text(f"service: shop\nimage: {image}\n")


@pytest.mark.parametrize("image", ["acme/shop", '<%= ENV["NAME"] %>'])
def test_the_fix_for_kamal_names_the_password_and_the_job_that_pushes(tmp_path, image):
    configure_kamal(tmp_path, image)
    build = job(step("kamal build push", PASSWORD))
    deploy = job(step("kamal deploy --skip-push", "SSH_KEY"), environment="production", needs="build")
    write(tmp_path, {"build": build, "deploy": deploy})
    (finding,) = findings(auditing.audit(tmp_path), PEOPLE)
    assert not re.search("IMAGE|`kamal deploy`", finding.message + finding.fix)
    assert (
        f"Store `{PASSWORD}` only in the production environment, and set this environment in job `build`" in finding.fix
    )
    write(tmp_path, {"build": {**build, "environment": "production"}, "deploy": deploy})
    assert not findings(auditing.audit(tmp_path), PEOPLE)


def test_an_environment_is_no_fix_for_a_package_that_the_workflow_token_can_write(tmp_path):
    configure_kamal(tmp_path, "ghcr.io/acme/shop")
    deploy = job(
        step("VERSION=live kamal deploy", "SSH_KEY"), environment="production", permissions={"packages": "write"}
    )
    write(tmp_path, {"deploy": deploy})
    assert "without `packages: write`" in findings(auditing.audit(tmp_path), PEOPLE)[0].fix
    write(
        tmp_path, {"deploy": job(step("VERSION=live kamal deploy", PASSWORD), environment="production", permissions={})}
    )
    assert not findings(auditing.audit(tmp_path), PEOPLE)


def test_the_fix_for_an_image_is_shown_with_the_path_that_it_closes(tmp_path):
    configure_kamal(tmp_path, "acme/shop")
    secrets = {name: f"${{{{ secrets.{name} }}}}" for name in (PASSWORD, "SSH_KEY")}
    write(tmp_path, {"deploy": job(step("VERSION=live kamal deploy", env=secrets))})
    entry = next(each for each in priorities.rank(auditing.audit(tmp_path)) if each.result.control == PEOPLE)
    assert "publishes `acme/shop` from a new branch" in entry.finding.message


def test_the_registry_password_of_kamal_is_a_stored_key(tmp_path):
    write(tmp_path, {"deploy": job(step("kamal deploy", PASSWORD), environment="production")})
    assert f"long-lived secret `{PASSWORD}`" in findings(auditing.audit(tmp_path), KEYS)[0].message


STAGING = job(step("flyctl deploy --config fly.staging.toml", "STAGING_TOKEN"))


@pytest.mark.parametrize(
    ("advice", "name", "fixed"),
    [
        ("its own preview", "preview", job(step("flyctl deploy --app pr-${{ github.event.number }}", "PREVIEW_TOKEN"))),
        ("an environment with required reviewers", "staging", {**STAGING, "environment": "staging"}),
        ("`if: github.event_name == 'push'`", "staging", {**STAGING, "if": "github.event_name == 'push'"}),
    ],
)
def test_each_fix_for_a_pull_request_in_staging_works(tmp_path, advice, name, fixed):
    events = {"pull_request": None, **MAIN}
    write(tmp_path, {"ship": {**SHIP, "environment": "production"}})
    write(tmp_path, {"staging": STAGING}, events, "other")
    assert advice in findings(auditing.audit(tmp_path), REQUESTS)[0].fix
    write(tmp_path, {name: fixed}, events, "other")
    assert not findings(auditing.audit(tmp_path), REQUESTS)


def test_only_a_staging_file_means_that_no_production_was_found(tmp_path):
    write(tmp_path, {"deploy": STAGING})
    report = auditing.audit(tmp_path)
    assert "Not read: production (set scope.production)\n" in screen(report)
    assert screen(replace(report, exit_code=4)).endswith("Next: auditor audit -v\n")
    assert "No production environment found." in screen(report, verbose=True)
    (tmp_path / "auditor.yaml").write_text(no_production.example(report))
    assert findings(auditing.audit(tmp_path), GATED)


def test_documentation_needs_no_production(tmp_path):
    write(tmp_path, {"docs": STAGING})
    assert auditing.audit(tmp_path).no_production is None


def test_a_host_is_no_name_for_an_environment(tmp_path):
    inputs = {"host": "ssh.example.com", "key": "${{ secrets.SSH_KEY }}", "script": "docker compose up -d"}
    deploy = job({"uses": "appleboy/ssh-action@v1", "with": inputs})
    write(tmp_path, {"deploy": deploy})
    (finding,) = findings(auditing.audit(tmp_path), GATED)
    added = yaml.safe_load(finding.example)["jobs"]["deploy"]
    assert added == {"environment": "production"}
    write(tmp_path, {"deploy": deploy | added})
    assert unverified.jobs(auditing.audit(tmp_path))


def test_a_summary_contains_a_message_once(tmp_path):
    write(tmp_path, {"ship": job(step("flyctl deploy -a api"), step("flyctl deploy -a web"))})
    report = auditing.audit(tmp_path)
    result = next(each for each in report.results if each.control == "pipelines.main_never_releases")
    assert len(result.findings) == 2
    assert junit._message(report, result).count("changes production with `flyctl`") == 1


LABELED = "contains(github.event.pull_request.labels.*.name, 'safe')"


@pytest.mark.parametrize(
    ("conditions", "types", "needs_label"),
    [
        ([LABELED], ["labeled", "synchronize"], True),
        (["true"], ["labeled"], True),
        ([f"!{LABELED}"], ["synchronize"], False),
        ([f"{LABELED} || github.event.pull_request.draft"], ["synchronize"], False),
        ([LABELED, "true"], ["synchronize"], False),
    ],
)
def test_the_answer_names_a_label_only_if_every_outsider_needs_it(tmp_path, conditions, types, needs_label):
    inputs = {"ref": "refs/pull/${{ github.event.number }}/head", "allow-unsafe-pr-checkout": True}
    steps = {"uses": "actions/checkout@v4", "with": inputs}, step("npm test", "FLY_API_TOKEN")
    jobs = {f"test-{number}": job(*steps, **{"if": text}) for number, text in enumerate(conditions)}
    write(tmp_path, {"ship": SHIP})
    write(tmp_path, jobs, {"pull_request_target": {"types": types}}, "other")
    who = "whose pull request gets the required label" if needs_label else "who can read the repository"
    assert answer(auditing.audit(tmp_path)).emphasis.startswith(f"anyone {who}")


@pytest.mark.parametrize(
    ("condition", "expected"),
    [
        ("!contains(github.event.head_commit.message, 'skip')", []),
        ("contains(github.event.head_commit.message, 'test')", ["No recognized test runs"]),
        ("!contains(github.event.pull_request.title, 'skip')", ["The tests cannot reliably"]),
    ],
)
def test_pull_requests_have_no_head_commit_that_could_skip_a_check(tmp_path, condition, expected):
    jobs = {"test": job(step("pytest", ""), **{"if": condition}), "lint": job(step("ruff check", ""))}
    write(tmp_path, jobs, {"pull_request": None, **MAIN})
    messages = [each.message for each in findings(auditing.audit(tmp_path), CHECKS) if " test" in each.message]
    assert [" ".join(message.split()[:4]) for message in messages] == expected
