"""`auditor explain SERVICE` prints the steps that lead to the required number of people."""

import pytest

from auditor.cli import run
from auditor.model.control import PEOPLE_CONTROL
from auditor.reports import json
from tests import auditing
from tests.collect.resolve.services.organization import REVIEWED, WITH_SECRET, collect, environment, github, workflow
from tests.reports import people
from tests.servers.github.rest import PLAN

PRODUCTION = {"production": environment()}
DEPLOY = workflow(environment="production")


@pytest.fixture
def explain(tmp_path, monkeypatch, capfd):
    """Return a function that prints the plan of a service in a stored report."""
    monkeypatch.chdir(tmp_path)

    def command(report, name="pay", code=0, options=()):
        (tmp_path / "report.json").write_text(json.render(report))
        assert run(["explain", name, "--report", "report.json", *options]) == code
        return " ".join("".join(capfd.readouterr()).split())

    return command


@pytest.fixture
def plan(tmp_path, explain):
    """Return a function that prints the plan for some files and responses."""

    def command(files, answers, minimum=2, name="pay", options=()):
        evidence = collect(tmp_path, files, answers, controls={"parameters": {PEOPLE_CONTROL: {"minimum": minimum}}})
        return explain(auditing.judge(evidence), name, options=options)

    return command


def assert_order(output, *texts):
    positions = [output.index(text) for text in texts]
    assert positions == sorted(positions), output


@pytest.mark.parametrize(
    ("name", "code", "expected"),
    [
        ("shop", 0, "1. Remove the bypass."),
        ("My-Org/Shop", 0, "Then a change needs 2 people."),
        ("my-org/pay", 0, "No step is needed to require 2 people."),
        ("other/pay", 0, "The number of people depends on open questions."),
        ("pay", 2, "Use the full name:"),
        ("shpo", 2, "The services are: my-org/pay, my-org/shop"),
        ("duties.two_people", 2, "There is no control `duties.two_people`."),
    ],
)
def test_a_service_has_a_short_and_a_full_name(explain, name, code, expected):
    numbers = {"my-org/pay": (2, 2), "my-org/shop": (1, 1), "other/pay": (1, 2)}
    report = people.report({name: people.service(*number) for name, number in numbers.items()})
    assert expected in explain(report, name, code)


@pytest.mark.parametrize("minimum", [2, 3])
def test_the_rules_of_a_branch_are_one_step(plan, minimum):
    output = plan(DEPLOY, github({"approvals": 0, "bypass": "admin"}, None, PRODUCTION), minimum)
    assert_order(
        output, "1 step.", "1. Change the rules of `main`.", "gh api", f"Then a change needs {minimum} people."
    )
    assert output.count("for pull requests into") == 1


def test_a_secret_is_deleted_after_the_jobs_use_its_protected_environment(plan):
    output = plan(workflow() | workflow(name="second.yml"), github({"approvals": 1}))
    assert_order(
        output,
        "2 steps",
        "deployment-branch-policies",
        "gh secret set PROD_KUBECONFIG",
        "job `deploy.yml/deploy`. environment: production",
        "job `second.yml/deploy`. environment: production",
        "actions/secrets/PROD_KUBECONFIG",
        "2. Change the rules of `main`.",
    )


def test_all_keys_of_a_job_move_and_an_unknown_plan_needs_no_reviewers(plan):
    second = WITH_SECRET[0] | {"env": {"CONFIG": "${{ secrets.EU_KUBECONFIG }}"}}
    output = plan(workflow([*WITH_SECRET, second]), None)
    assert_order(output, "1. Move `EU_KUBECONFIG`, `PROD_KUBECONFIG`", "environment: prod", "delete the old")
    assert "reviewers" not in output
    assert_order(output, "Open questions:", "GitHub were not read", "The number assumes:")


def test_outsiders_are_stopped_first(plan):
    steps = [{"run": 'echo "${{ github.event.issue.title }}"', "env": {"KEY": "${{ secrets.PROD_KUBECONFIG }}"}}]
    files = DEPLOY | workflow(steps, on="issues", name="triage.yml", environment="production")
    output = plan(files, github({"approvals": 1}, None, PRODUCTION))
    assert_order(output, "1. Pass", "EVENT_TITLE: ${{ github.event.issue.title }}", "2. Change the rules")


def test_one_person_is_not_locked_out(plan):
    output = plan(DEPLOY, github({"approvals": 0}, {"write": ["ana"], "admin": ["ana"]}, PRODUCTION), 3)
    assert_order(output, "Too few people", "1. Make sure that at least 3 people have write access.", "2. Change")


def test_the_free_plan_cannot_require_a_review(plan):
    answers = github(None)
    upgrade = {"status": 403, "body": {"message": PLAN}}
    answers |= {key: upgrade for key in answers if "/rules" in key or "/protection" in key}
    overview = next(body for key, body in answers.items() if "#overview" in key)
    overview["data"]["repository"]["planFeatures"]["codeowners"] = False
    output = plan(workflow(), answers)
    assert "You cannot require 2 people on your GitHub plan." in output
    assert output.count("GitHub Team or Pro") == 1


def test_no_number_is_promised_while_a_question_remains(plan):
    output = plan(workflow(), github(REVIEWED | {"bypass": "unread"}))
    assert "Then a change needs" not in output
    assert "bypass" in output.partition("Open questions")[2]


def test_a_problem_has_its_controls_and_its_step(plan):
    output = plan(DEPLOY, github({"approvals": 1}, None, PRODUCTION), name="1", options=["-v"])
    assert "branches.stale_approvals_dismissed" in output
    assert_order(output, "This is step 1 of 1 in the plan of my-org/pay.", "branches.last_push_approved")
    assert output.endswith("Next: auditor explain --report report.json my-org/pay")
