"""One unknown step or one secret is one question, whatever the number of jobs, and one answer settles it."""

import pytest

from auditor import api
from auditor.api.problems import find_question
from auditor.compare.new_questions import find_new_questions
from tests.discovery.trees import tree
from tests.helpers.repositories import git

DEPLOY = """\
on: {push: {branches: [main]}}
jobs:
  deploy:
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - {run: flyctl deploy, env: {FLY_API_TOKEN: "${{ secrets.FLY_API_TOKEN }}"}}
      - {run: npx prisma migrate deploy, env: {DATABASE_URL: "${{ secrets.PROD_DATABASE_URL }}"}}
"""
EVERY_PUSH, RELEASE = "[push, pull_request]", "{push: {branches: [main]}}"
CASES = {
    "production": (EVERY_PUSH, "run: frob sync", "FLY_API_TOKEN", "production"),
    "command": (RELEASE, "run: shipit deploy", "SHIP_TOKEN", "rollouts.watched"),
    "action": (RELEASE, f"uses: acme/deploy@{'a' * 40}", "DEPLOY_TOKEN", "rollouts.watched"),
}


def write_job(name, step, secret, environment=""):
    steps = f'[{{{step}, env: {{{secret}: "${{{{ secrets.{secret} }}}}"}}}}]'
    return f"  {name}: {{runs-on: ubuntu-24.04, {f'environment: {environment}, ' * bool(environment)}steps: {steps}}}\n"


def audit(folder, on, *jobs):
    tree(
        folder, **{".github/workflows/cd.yml": DEPLOY, ".github/workflows/ci.yml": f"on: {on}\njobs:\n{''.join(jobs)}"}
    )
    if not (folder / ".git").exists():
        (folder / "auditor.yaml").write_text("organization: my-org\n")
        git(folder, "init", "-q", "-b", "main")
        git(folder, "remote", "add", "origin", "https://github.com/my-org/pay.git")
    return api.audit(folder, api.Runtime(offline=True))


def audit_case(folder, case, names):
    on, step, secret, topic = CASES[case]
    environment = "" if topic == "production" else "tools"  # a job behind an approval gate is assumed to be production
    return audit(folder, on, *(write_job(name, step, secret, environment) for name in names))


def list_open(report, word="#ci.yml/"):
    return [each for each in report.questions if each.state == "open" and word in each.id]


def confirm(folder, question):
    terms = {"reason": "Read the code", "requested_by": "ada", "approved_by": "bo", "accept": lambda _: True}
    return api.confirm([question.id], api.Runtime(offline=True), folder=folder, **terms).added


@pytest.mark.parametrize("case", CASES)
def test_one_description_settles_a_step_for_all_jobs(tmp_path, case):
    report = audit_case(tmp_path, case, "ab")
    [question] = list_open(report)
    other = f"my-org/pay#ci.yml/b/{CASES[case][3]}"
    assert question.text.endswith(f"`{other}` has the same cause.")
    assert report.questions[find_question(report, other) - 1] == question

    description = question.answers[0].example.replace("ENVIRONMENT", "production").replace("ALWAYS_OR_NEVER", "always")
    (tmp_path / "auditor.yaml").write_text(f"organization: my-org\n{description}\n")

    assert list_open(audit_case(tmp_path, case, "ab")) == []


@pytest.mark.parametrize("case", ["production", "command"])
def test_one_confirm_covers_only_the_jobs_that_it_names(tmp_path, case):
    ids = [f"my-org/pay#ci.yml/{name}/{CASES[case][3]}" for name in "abcd"]
    [question] = list_open(audit_case(tmp_path, case, "ab"))

    assert confirm(tmp_path, question) == ids[:2]

    report = audit_case(tmp_path, case, "abcd")
    assert [each.id for each in report.questions if each.state == "confirmed"] == ids[:2]
    assert [(each.id, ids[3] in each.text) for each in list_open(report)] == [(ids[2], True)]


def test_a_further_job_of_an_open_question_is_a_regression(tmp_path):
    old, new = audit_case(tmp_path, "command", "a"), audit_case(tmp_path, "command", "ab")

    assert [each.question for each in find_new_questions(old, new)] == list_open(new)
    assert find_new_questions(new, new) == find_new_questions(new, old) == []


def test_other_commands_are_other_questions(tmp_path):
    jobs = (write_job(name, f"run: frob sync-{name}", "FLY_API_TOKEN") for name in "ab")

    assert len(list_open(audit(tmp_path, EVERY_PUSH, *jobs))) == 2


def test_one_secret_is_one_question(tmp_path):
    on = EVERY_PUSH + '\nenv: {FLY_API_TOKEN: "${{ secrets.FLY_API_TOKEN }}"}'
    jobs = ["  a: {runs-on: ubuntu-24.04, steps: [run: pytest]}\n", write_job("b", "run: pytest", "FLY_API_TOKEN")]
    staging = write_job("staging", "run: flyctl deploy", "FLY_API_TOKEN", "staging")
    [question] = list_open(audit(tmp_path, on, *jobs, staging), "#secret/")

    added = confirm(tmp_path, question)

    assert sorted(added) == [f"my-org/pay#secret/FLY_API_TOKEN/{name}" for name in ("access", "same-as-production")]
    assert list_open(audit(tmp_path, on, *jobs, staging), "#secret/") == []
