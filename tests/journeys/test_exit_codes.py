"""Ordinary pull requests and nights exit with 0. Dangerous ones do not, also after the loss of the run store."""

import json
import shutil
from datetime import timedelta

import pytest

from tests.safety.conftest import auditor as auditor
from tests.safety.conftest import team as team
from tests.safety.team import CONFIG, DEPLOY, EXPOSED_SECRET
from tests.servers.github import first_run, history
from tests.servers.github.deployments import later
from tests.servers.github.world import Protection

pytestmark = pytest.mark.slow
CHECKS, OWNERS = ".github/workflows/checks.yml", ".github/CODEOWNERS"
SETTINGS = """\
process: reviewed
services: {my-org/pay: {jobs: [deploy.yml/deploy]}}
controls: {select: ["duties.*", "branches.*", credentials.not_on_argv]}
"""
SIGNED = ("--reason", "Accepted until the move.", "--requested-by", "bo", "--approved-by", "eli")
MIGRATION = '      - run: npx prisma migrate deploy\n        env: {DATABASE_URL: "${{ secrets.DATABASE_URL }}"}\n'
ORDINARY_EDITS = (
    ("main.go", "// Refunds.\n"),
    ("refund/refund.go", "package refund\n"),
    ("refund/refund_test.go", "package refund\n"),
    ("tests/compose.yaml", "services: {db: {image: postgres}}\n"),
    ("go.mod", "module example.com/pay\n"),
    ("README.md", "# Pay\n"),
    ("docs/deploy.md", "Run `kubectl apply`.\n"),
    ("web/index.js", "// Checkout.\n"),
    (CHECKS, "      - run: go vet ./...\n"),
    (DEPLOY, "# Deploys each merge.\n"),
)


@pytest.fixture
def pay(team):
    """The repository on GitHub. Its ruleset requires a review from the owners of the audit's files."""
    repository = team.github.world.repositories[first_run.REPOSITORY]
    review_of(repository)["require_code_owner_review"] = True
    team.write(OWNERS, "/.github/ @my-org/payments\n/auditor.yaml @my-org/payments\n")
    team.append(CONFIG, SETTINGS)
    team.merge()
    return repository


def review_of(pay):
    return next(rule["parameters"] for rule in pay.rulesets[0].rules if rule["type"] == "pull_request")


def add(team, path, text):
    (team.append if (team.folder / path).exists() else team.write)(path, text)


def check(team, *options):
    """Check the uncommitted edits with the token of the workflow. Return the exit code and the text."""
    team.commit("change")
    job = team.start_job("pull_request") | {"GITHUB_BASE_REF": "main", "GITHUB_TOKEN": first_run.TOKENS["action"]}
    outcome = team.run("check", "--jobs", "1", *options, **job)
    return outcome.code, " ".join(outcome.out.split())


def waive(team):
    assert team.run("waive", "1", "--control", "credentials.not_on_argv", *SIGNED).code == 0


def run_night(team, event="schedule", role="owner"):
    """Audit on the next day. Return the exit code and the controls with a regression."""
    world = team.github.world
    world.now = later(world.now, timedelta(days=1))
    outcome = team.audit_in_job("--format", "json", event=event, GITHUB_TOKEN=first_run.TOKENS[role])
    return outcome.code, {each["control"] for each in json.loads(outcome.out)["regressions"]["results"]}


def start_nights(team, role="owner"):
    """Let a person start the first run. It has problems, such as the missing status check."""
    team.append(CONFIG, "fail_for: regressions\n")
    team.keep_runs()
    assert run_night(team, "workflow_dispatch", role) == (0, set())


def merge_on_github(team, pay, *approvers):
    now = team.github.world.now
    pull = history.propose(pay, "sam", "feat: change", {"refund.go": now.encode()}, now)
    pay.commits[pull.head].checks.append(
        {"name": "test", "app": "github-actions", "conclusion": "success", "completed_at": later(now)}
    )
    for approver in approvers:
        history.review(pay, pull, approver, later(now, timedelta(minutes=5)))
    history.merge(pay, pull, "sam", later(now, timedelta(minutes=9)))
    history.delete(pay, pull.branch, "sam", later(now, timedelta(minutes=10)))


@pytest.mark.usefixtures("pay")
def test_ten_ordinary_pull_requests_pass(team):
    for path, text in ORDINARY_EDITS:
        add(team, path, text)
        code, output = check(team)
        assert code == 0, f"{path}: {output}"
        team.merge()


def test_a_further_check_passes_although_the_branch_rules_are_unread(team, pay):
    pay.rulesets, pay.protections = [], [Protection("main", approvals=1, enforce_admins=True)]
    workflow = team.read(CHECKS)
    team.append(CHECKS, "      - run: ruff check .\n")
    assert (check(team)[0], check(team, "--offline")[0]) == (0, 0)
    team.merge()
    team.write(CHECKS, workflow)
    code, output = check(team, "--offline")
    assert (code, "The check cannot decide" in output) == (3, True), output


@pytest.mark.usefixtures("pay")
def test_a_secret_whose_location_is_unread_blocks_with_the_next_step(team):
    team.append(DEPLOY, MIGRATION)
    code, output = check(team)
    assert (code, "Secrets: read" in output, "`--evidence`" in output) == (3, True, True), output


@pytest.mark.usefixtures("pay")
@pytest.mark.parametrize("is_valid", [True, False], ids=["valid rules", "invalid rules"])
def test_a_pull_request_does_not_apply_its_own_waiver(team, is_valid):
    settings = team.read(CONFIG)
    team.append(CONFIG, "" if is_valid else "fail_onn: high\n")
    team.merge()
    team.write(CONFIG, settings)
    team.append(DEPLOY, EXPOSED_SECRET)
    waive(team)
    assert check(team)[0] == 1


def test_a_waiver_passes_only_if_the_check_reads_that_an_owner_must_review_it(team, pay):
    team.append(DEPLOY, EXPOSED_SECRET)
    team.merge()
    waive(team)
    assert check(team)[0] == 0
    pay.rulesets, pay.protections = [], [Protection("main", approvals=1, enforce_admins=True)]
    code, output = check(team)
    assert (code, "Require the review from code owners in a ruleset" in output) == (3, True), output
    assert check(team, "--allow-unknown", "duties.code_owner_review_required")[0] == 0


@pytest.mark.usefixtures("pay")
def test_an_unsupported_pipeline_needs_a_code_owner(team):
    team.write(".gitlab-ci.yml", "deploy: {script: ./deploy.sh}\n")
    code, output = check(team)
    assert (code, "so a code owner must review it" in output) == (3, True), output
    team.append(OWNERS, "/.gitlab-ci.yml @my-org/payments\n")
    team.merge()
    team.append(".gitlab-ci.yml", "test: {script: make}\n")
    assert check(team)[0] == 0


def test_rules_that_replace_invalid_ones_need_a_review(team, pay):
    review_of(pay)["require_code_owner_review"] = False
    settings = team.read(CONFIG)
    team.append(CONFIG, "fail_onn: high\n")
    team.merge()
    team.write(CONFIG, settings.replace(", credentials.not_on_argv", ""))
    code, output = check(team)
    assert (code, "the edit of `auditor.yaml` is unknown" in output) == (3, True), output
    review_of(pay)["require_code_owner_review"] = True
    assert check(team)[0] == 0


def test_ten_ordinary_nights_pass(team, pay):
    start_nights(team)
    for path, text in ORDINARY_EDITS:
        add(team, path, text)
        team.merge()
        merge_on_github(team, pay, "eli")
        assert run_night(team)[0] == 0, path


def turn_off_reviews(team, pay):
    review_of(pay).update(required_approving_review_count=0, require_code_owner_review=False)
    review_of(pay)["require_last_push_approval"] = False


def copy_secret(team, pay):
    pay.stored["secrets", "repository"] = {"PROD_KUBECONFIG": ""}


def expose_secret(team, pay):
    team.append(DEPLOY, EXPOSED_SECRET)
    team.merge()


@pytest.mark.parametrize(
    ("harm", "control", "earlier_role"),
    [
        (turn_off_reviews, "duties.two_people_at_least", "owner"),
        (expose_secret, "credentials.not_on_argv", "owner"),
        (merge_on_github, "duties.changes_reviewed", "owner"),
        pytest.param(copy_secret, "duties.two_people_at_least", "action", id="on the day of a better token"),
    ],
)
def test_a_dangerous_night_fails_also_after_the_loss_of_the_store(team, pay, harm, control, earlier_role):
    start_nights(team, earlier_role)
    harm(team, pay)
    code, controls = run_night(team)
    assert (code, control in controls) == (1, True)
    shutil.rmtree(team.store)
    assert [run_night(team)[0], run_night(team)[0]] == [1, 1]
