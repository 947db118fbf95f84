"""The audit reports a check that cannot block, and a change cannot weaken the workflows of `auditor` unnoticed."""

import json
import zipfile
from datetime import UTC, datetime, timedelta
from pathlib import Path

import click
import pytest
import yaml
from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.tools.loading import find_options
from auditor.cli import audit as audit_command
from auditor.cli import check as check_command
from auditor.cli import run
from auditor.collectors.github_actions.steps.own_action import INPUTS
from auditor.compare.check.owner_reviews import requires_owner_review
from auditor.model.comparison import SettingChange
from auditor.model.evidence import Checkout
from auditor.model.gap import Gap
from auditor.reports.common.changes import weakens
from tests.compare.check.clones import check, commit, edit
from tests.compare.check.with_evidence import demo
from tests.helpers.repositories import git
from tests.helpers.workflows import write_file

CHECK, AUDIT = ".github/workflows/auditor.yml", ".github/workflows/audit.yml"
ACTION = f"uses: my-org/auditor@{'a' * 40}"
STEP, JOB, TRIGGER = f"      - {ACTION}\n", "  check:\n", "  pull_request:\n"
CHECKOUT = "      - uses: actions/checkout@v4\n"
SETTINGS = "organization: my-org\nsources:\n  repository: {path: .}\n  github_actions: {path: .github/workflows}\n"
FILES = {
    CHECK: f"on:\n{TRIGGER}  merge_group:\njobs:\n{JOB}    runs-on: ubuntu-latest\n    steps:\n{CHECKOUT}{STEP}",
    AUDIT: "on:\n  schedule: [{cron: 17 3 * * *}]\n  workflow_dispatch:\njobs:\n  audit:\n    runs-on: ubuntu-latest\n"
    "    steps:\n      - run: auditor audit\n",
    "auditor.yaml": SETTINGS,
}
FIRST = "  first:\n    if: vars.ON\n    runs-on: ubuntu-latest\n    steps: [{run: echo}]\n"
NO_DRAFT = "${{ !github.event.pull_request.draft }}"
WORKFLOWS = {
    "step continues": (STEP, f"{STEP}        continue-on-error: true\n", "the step has `continue-on-error`"),
    "job continues": (JOB, f"{JOB}    continue-on-error: ${{{{ vars.SOFT }}}}\n", "the job has `continue-on-error`"),
    "ignored": (ACTION, "run: uvx auditor check || true", "`|| true` hides the failure"),
    "container": (ACTION, "run: docker run ghcr.io/my-org/auditor auditor check --exit-zero", "`--exit-zero`"),
    "variable": (STEP, f"{STEP}        env: {{AUDITOR_EXIT_ZERO: 1}}\n", "`AUDITOR_EXIT_ZERO`"),
    "own base": (STEP, f"{STEP}        with: {{base: HEAD}}\n", "with itself"),
    "step condition": (STEP, f"{STEP}        if: github.actor != 'bo'\n", "`if` can skip the step"),
    "job condition": (JOB, f"{JOB}    if: github.actor != 'bo'\n", "`if` can skip the job"),
    "never": (JOB, f"{JOB}    if: false\n", "always skips"),
    "other event": (JOB, f"{JOB}    if: github.event_name == 'merge_group'\n", "for pull requests"),
    "needs": (JOB, f"{FIRST}{JOB}    needs: first\n", "it needs job `first`"),
    "paths": (TRIGGER, "  pull_request: {paths-ignore: [docs/**]}\n", "`paths-ignore`"),
    "types": (TRIGGER, "  pull_request: {types: [opened]}\n", "`synchronize`"),
    "branches": (TRIGGER, "  pull_request: {branches: [develop]}\n", "excludes the default branch"),
    "certain condition": (JOB, f"{JOB}    if: github.repository == 'my-org/shop'\n", ""),
    "always": (JOB, f"{FIRST}{JOB}    needs: first\n    if: always()\n", ""),
    "draft": (
        f"{TRIGGER}  merge_group:\njobs:\n{JOB}",
        f"  pull_request: {{types: [opened, synchronize, ready_for_review]}}\njobs:\n{JOB}    if: {NO_DRAFT}\n",
        "",
    ),
}
WEAKER = {
    "threshold": (CHECK, STEP, f"{STEP}        with: {{fail-on: critical}}\n", "changes from high to critical"),
    "fewer controls": (CHECK, ACTION, "run: auditor check --control 'x.*'", "now has `--control x.*`"),
    "other base": (CHECK, ACTION, "run: auditor check --base origin/${{ github.head_ref }}", "now has `--base origin/"),
    "other copy": (CHECK, "my-org/auditor", "bo/auditor", "uses `bo/auditor` instead of `my-org/auditor`"),
    "other commit": (CHECK, CHECKOUT, f"{CHECKOUT}        with: {{ref: main}}\n", "now has `ref: main`"),
    "default branch": (CHECK, TRIGGER, "  pull_request_target:\n", "checks out the default branch"),
    "no queue": (CHECK, "  merge_group:\n", "", "in the merge queue: no longer runs"),
    "no schedule": (AUDIT, "  schedule: [{cron: 17 3 * * *}]\n", "", "`auditor audit`: no longer runs"),
    "yearly": (AUDIT, "17 3 * * *", "17 3 1 1 *", "can pause for 366 days instead of 1"),
    "weekly": (AUDIT, "17 3 * * *", "17 3 * * MON", "can pause for 7 days instead of 1"),
    "no such day": (AUDIT, "17 3 * * *", "17 3 30 2 *", "starts no regular run"),
    "other rules": (AUDIT, "auditor audit", "auditor audit --store runs -c lax.yaml", "now has `--config lax.yaml`"),
    "example": (AUDIT, "auditor audit", "auditor audit --demo", "now has `--demo`"),
    "ignored": (AUDIT, "auditor audit", "auditor audit || true", "`|| true` hides the failure"),
}


@pytest.fixture
def shop(tmp_path, monkeypatch):
    git(tmp_path, "init", "-q", "-b", "main")
    git(tmp_path, "remote", "add", "origin", "https://github.com/my-org/shop.git")
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    for name, text in FILES.items():
        write_file(tmp_path, name, text)
    commit(tmp_path, "begin")
    return tmp_path


def compare(capfd):
    code, output = check(capfd, "--control", "audit.*", "--format", "json")
    return code, json.loads(output.out)["comparison"].get("settings", [])


def list_messages(capfd):
    run(["audit", "--offline", "--no-store", "--control", "audit.check_blocks", "--format", "json"])
    results = json.loads(capfd.readouterr().out)["results"]
    assert results
    assert {result["status"] for result in results} <= {"pass", "fail"}
    return " ".join(finding["message"] for result in results for finding in result.get("findings", []))


@pytest.mark.parametrize("name", WORKFLOWS)
def test_the_audit_reports_a_check_that_cannot_fail_or_can_be_skipped(shop, capfd, name):
    old, new, expected = WORKFLOWS[name]
    edit(shop / CHECK, old, new)
    messages = list_messages(capfd)
    assert expected in messages if expected else not messages


def test_the_audit_reports_such_a_check_in_gocdnext(shop, capfd):
    job = "jobs: {auditor: {stage: check, image: auditor, script: [auditor check || true]}}"
    write_file(shop, ".gocdnext/check.yaml", f"when: {{event: [pull_request]}}\nstages: [check]\n{job}\n")
    edit(shop / "auditor.yaml", "sources:\n", "sources:\n  gocdnext: {path: .gocdnext}\n")
    assert list_messages(capfd).startswith("Pipeline `check` does not enforce `auditor check`")


@pytest.mark.parametrize("options", [[], ["--wheel", "auditor-1.0.0-py3-none-any.whl"], None])
def test_the_workflows_of_init_and_of_the_manual_pass(shop, capfd, options):
    if options is None:
        manual = (Path(__file__).parents[3] / "docs/guides/pull-requests.md").read_text()
        write_file(shop, CHECK, manual.split("```yaml\n")[1].partition("```")[0])
    else:
        zipfile.ZipFile("auditor-1.0.0-py3-none-any.whl", "w").close()
        assert run(["init", "--github-check", "--force", *options]) == 0
        capfd.readouterr()
    assert not list_messages(capfd)


def test_the_inputs_are_those_of_the_action():
    assert yaml.safe_load((Path(__file__).parents[3] / "action.yml").read_text())["inputs"].keys() == INPUTS


def test_the_catalog_lists_each_option_with_a_value():
    """Otherwise, its value would be taken for the folder."""
    parameters = (each for module in (audit_command, check_command) for each in module.command.params)
    options = (each for each in parameters if isinstance(each, click.Option) and not (each.is_flag or each.count))
    assert {name for each in options for name in each.opts} == set(find_options("auditor"))


@pytest.mark.parametrize("name", WEAKER)
def test_a_change_that_weakens_a_workflow_fails(shop, capfd, name):
    file, old, new, expected = WEAKER[name]
    edit(shop / file, old, new)
    code, (setting,) = compare(capfd)
    assert (code, setting["file"]) == (1, file)
    assert expected in setting["switches_off"][0]


@pytest.mark.parametrize("name", ["never", "job continues"])
def test_a_disabled_check_is_reported_once(shop, capfd, name):
    tests = "on: pull_request\njobs:\n  test:\n    runs-on: ubuntu-latest\n    steps: [{run: go test ./...}]\n"
    write_file(shop, ".github/workflows/ci.yml", tests)
    commit(shop, "add tests")
    edit(shop / CHECK, *WORKFLOWS[name][:2])

    code, output = check(capfd, "--control", "audit.*", "--control", "pipelines.pr_validates", "--format", "json")

    comparison = json.loads(output.out)["comparison"]
    controls = [each["control"] for each in comparison["differences"]]
    assert (code, controls, comparison.get("settings", [])) == (1, ["audit.check_blocks"], [])


def test_harmless_edits_pass(shop, capfd):
    edit(shop / CHECK, JOB, f"{JOB}    timeout-minutes: 5\n")
    edit(shop / CHECK, "a" * 40, f"{'b' * 40}\n        with: {{fail-on: low}}")
    edit(shop / AUDIT, "auditor audit", "auditor audit --store runs")
    edit(shop / AUDIT, "17 3 * * *", "5 4 * * 1-5")
    edit(shop / CHECK, CHECKOUT, CHECKOUT + "        with: {ref: '${{ github.event.pull_request.head.sha }}'}\n")
    (shop / AUDIT).rename(shop / ".github/workflows/nightly.yml")
    assert compare(capfd) == (0, [])


@pytest.mark.parametrize(
    "base",
    [
        "origin/$GITHUB_BASE_REF",
        "origin/${{ github.base_ref }}",
        "${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha }}",
    ],
)
def test_the_target_of_the_pull_request_as_the_base_weakens_nothing(shop, capfd, base):
    edit(shop / CHECK, ACTION, f'run: auditor check --base "{base}"')
    assert compare(capfd) == (0, [])


def test_a_deletion_with_a_code_owner_is_unknown_if_the_rules_are_unread(shop, capfd):
    write_file(shop, ".github/CODEOWNERS", "/.github/ @my-org/security\n")
    commit(shop, "add owners")
    (shop / AUDIT).unlink()
    code, output = check(capfd, "--control", "audit.check_blocks")
    assert code == 3
    assert "Removed. Owned by @my-org/security, but it is unknown whether the target branch" in " ".join(
        output.out.split()
    )
    comment = check(capfd, "--control", "audit.check_blocks", "--format", "markdown")[1].out
    assert "The change weakens the audit" in comment.partition("\n")[0]


@pytest.mark.parametrize(("is_required", "code"), [(True, 0), (False, 1)])
def test_a_code_owner_excuses_a_change_only_if_the_branch_requires_the_review(is_required, code):
    evidence = demo()
    rules = {
        name: replace(rule, reviews=[replace(review, code_owners=is_required) for review in rule.reviews])
        for name, rule in evidence.branch_rule.items()
    }
    evidence = replace(evidence, branch_rule=rules, checkout=Checkout(uri="https://github.com/my-org/pay"))
    review = requires_owner_review(evidence, "origin/main")
    assert review is is_required
    assert weakens(SettingChange(file="a", change="", owners=["@a"], switches_off=["b"], owner_review=review)) == code
    assert requires_owner_review(evidence, "feature") is UNSET
    unread = replace(evidence, gaps=[Gap("branch_rule", "my-org/pay@main", "Unread.", "test.unread")])
    assert requires_owner_review(unread, "main") is (is_required or UNSET)


@pytest.mark.parametrize("name", ["text", "markdown"])
def test_the_report_lists_added_waivers_and_confirmations(shop, capfd, name):
    expires = (datetime.now(UTC) + timedelta(days=9)).date()
    signed = f"reason: <img src=x>, requested_by: bo, approved_by: cleo, expires: {expires}"
    added = f"waivers: [{{control: audit.check_blocks, subject: my-org/later, {signed}}}]\n"
    added += f"confirmations: [{{question: my-org/shop:apps, fingerprint: 3f9a1c2e, {signed}}}]\n"
    write_file(shop, "auditor.yaml", SETTINGS + added)
    code, output = check(capfd, "--control", "audit.check_blocks", "--format", name)
    text = " ".join(output.out.split())
    assert code == 1  # the waiver accepts a finding in advance, and has no owner
    assert "Added waiver of `audit.check_blocks` for `my-org/later` (covers 0 results" in text
    assert "findings, because the waiver of" in text
    assert "Added confirmation of `my-org/shop:apps`" in text
    assert text.count(f"Requested by `bo`, approved by `cleo`, expires on {expires}. Reason:") == 2
    assert ("<img" in text) == (name == "text")
