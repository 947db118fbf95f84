"""Questions and assumptions about a job recommend the complete entry, and the recommended lines settle them."""

import re

import pytest
import yaml

from auditor.model.evidence import PRODUCTION_JOB
from tests import auditing
from tests.helpers.service_entries import REPOSITORY, checkout, collect, outcomes, questions
from tests.helpers.workflows import job, step, write
from tests.reports.text.screens import flat, screen

SHIP = job(step("flyctl deploy", "FLY_API_TOKEN"), environment="production")
SITE = job(step("netlify deploy --prod", "NETLIFY_AUTH_TOKEN"))
ENTRY = "services: {my-org/shop: {jobs: [main.yml/ship, main.yml/other]}}"
OTHER = f"{REPOSITORY}#main.yml/other"


def audit(root, text=None):
    if text is not None:
        (root / "auditor.yaml").write_text(text)
    return auditing.consistent_evidence(checkout(root))


def test_a_question_names_all_production_jobs_with_its_own(tmp_path):
    write(tmp_path, {"ship": SHIP, "other": job(step("./run.sh", "SSH_KEY"))})
    (question,) = questions(audit(tmp_path), OTHER)
    yes, no = re.findall(r"`((?:services|scope): [^`]+)`", question.hint)
    assert yaml.safe_load(yes) == yaml.safe_load(ENTRY)
    assert outcomes(audit(tmp_path, yes))["other"] == "listed-job"
    assert outcomes(audit(tmp_path, no))["other"] == "no"


def test_a_file_that_lists_jobs_under_scope_keeps_this_form(tmp_path):
    write(tmp_path, {"ship": SHIP, "other": job(step("./run.sh", "SSH_KEY"))})
    (question,) = questions(audit(tmp_path, "scope: {production: {jobs: [main.yml/ship]}}"), OTHER)
    assert "to the list `scope.production.jobs`" in question.hint


def test_the_line_of_an_assumed_job_removes_it(tmp_path):
    blog = job(step("helm upgrade --install blog ./chart", "KUBECONFIG"))
    write(tmp_path, {"ship": job(*SHIP["steps"]), "other": blog})
    (line,) = [each.line for each in audit(tmp_path).assumed if (each.code, each.subject) == (PRODUCTION_JOB, OTHER)]
    assert yaml.safe_load(line) == {"services": {REPOSITORY: {"jobs": ["main.yml/ship"]}}}
    assert outcomes(audit(tmp_path, line)) == {"ship": "listed-job", "other": "unlisted"}


def test_an_entry_is_not_recommended_against_a_shared_credential(tmp_path):
    write(tmp_path, {"ship": SHIP, "other": job(step("flyctl deploy --app blog", "FLY_API_TOKEN"))})
    (line,) = [each.line for each in audit(tmp_path).assumed if (each.code, each.subject) == (PRODUCTION_JOB, OTHER)]
    assert "excluded_jobs" in line


def test_the_report_has_the_question_about_unlisted_jobs(tmp_path):
    write(tmp_path, {"ship": SHIP, "other": job(step("./deploy.sh", "SSH_KEY"))})
    page = flat(screen(auditing.judge(collect(tmp_path, ["main.yml/ship"])), verbose=True))
    assert re.search(r"Q\d+: Job `?main.yml/other`? may deploy to production", page)


@pytest.mark.parametrize(
    ("scope", "otherwise"),
    [
        (None, '`scope: {production: {excluded_jobs: ["my-org/shop#main.yml/other"]}}` to auditor.yaml'),
        ({"production": {"branches": ["next"]}}, '["my-org/shop#main.yml/other"]` under `scope.production`'),
        ({"production": {"excluded_jobs": ["a/b"]}}, "to the list `scope.production.excluded_jobs`"),
    ],
)
def test_the_report_shows_both_answers_for_an_unlisted_job(tmp_path, scope, otherwise):
    write(tmp_path, {"ship": SHIP, "other": SITE})
    evidence = collect(tmp_path, ["main.yml/ship"], **({"scope": scope} if scope else {}))
    page = flat(screen(auditing.judge(evidence), verbose=True))
    assert "replace its entry under `services` in auditor.yaml with this line: `my-org/shop: {jobs: [main" in page
    assert otherwise in page


def test_the_line_for_a_platform_matches_a_job_with_brackets_in_its_name(tmp_path):
    write(tmp_path, {"ship": SHIP})
    workflow = tmp_path / ".github/workflows/main.yml"
    workflow.rename(workflow.with_name("main[eu].yml"))
    (tmp_path / "vercel.json").write_text("{}")
    (platform,) = audit(tmp_path).unsupported
    evidence = audit(tmp_path, platform.setting)
    assert evidence.service[REPOSITORY].bases == {"main[eu].yml/ship": "declared"}
