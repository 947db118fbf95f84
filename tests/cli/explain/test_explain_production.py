"""`auditor explain` shows why a job counts as production, or why it does not."""

import json

import pytest

from tests.analysis.production.cases import fly
from tests.helpers.workflows import job, step, write


@pytest.fixture
def explain(auditor, tmp_path, monkeypatch):
    jobs = {
        "ship": job(fly("--app shop-prod")),
        "first": job(fly("--app shop-staging", "STAGING_TOKEN")),
        "task": job(step("zork frob", "SSH_KEY")),
        "lint": job(step("true", "")),
    }
    write(tmp_path, jobs)
    write(tmp_path, {"request": job(fly("", "OTHER_TOKEN"))}, "pull_request", "request")
    monkeypatch.chdir(tmp_path)

    def run(*arguments, code=0):
        got = auditor("explain", "--offline", *arguments)
        assert got.code == code, got.err
        return " ".join((got.out + got.err).split())

    return run


SHIP = (
    "main.yml/ship Production job: the nearest stage word names production "
    "(row `production-word`, `prod` in the arguments, .github/workflows/main.yml:14)."
)
TASK = (
    "main.yml/task Open question: it runs a command, action or workflow that may change production (row `unknown-step`,"
)


def test_each_job_has_its_reason(explain):
    output = explain("production")
    assert f"{SHIP} Basis: named" in output
    assert TASK in output
    assert "the job receives SSH_KEY" in output
    assert (
        "first Not a production job: the nearest stage word names another stage (row `other-stage-word`, `staging`"
        in output
    )
    assert "request Open question: no name shows its target (row `unknown-target`," in output
    assert "lint Not a production job: no step is known or likely to change another system." in output


def test_a_part_of_the_name_selects_the_job(explain):
    assert explain("production", "ship").count("main.yml/") == 1
    assert "There is no job or delivery `shop`. To list them" in explain("production", "shop", code=2)


@pytest.mark.parametrize(("name", "text"), [("ship", SHIP), ("task", TASK)])
def test_a_finding_and_a_question_end_with_the_reason(explain, name, text):
    assert text in explain("duties.production_gated", name)


def test_a_numbered_fix_has_the_reason(explain):
    assert SHIP in explain("1", "-v")


def test_a_report_has_no_jobs(explain, tmp_path):
    (tmp_path / "report.json").write_text(json.dumps({}))
    assert "a report does not contain the jobs" in explain("production", "--report", "report.json", code=2)
