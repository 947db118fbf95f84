"""After each step of a printed plan, a reviewed change still deploys, and each job that stopped was named."""

import io
import re
from dataclasses import dataclass, field
from pathlib import Path

import pytest
import yaml
from rich.console import Console

from auditor.model import Report
from auditor.model.control import PEOPLE_CONTROL
from auditor.reports.common import services
from auditor.reports.common.problems import list_problems
from auditor.reports.text import lines
from auditor.reports.text.service_plan import describe_plan
from tests import auditing
from tests.servers.github import first_run, gate, history, jobs, shell
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub

NAME, TOKEN, FOLDER = first_run.REPOSITORY, first_run.TOKENS["owner"], ".github/workflows"
TAGS = {"push": {"tags": ["v*"]}}
WRITES = {"contents": "write", "pull-requests": "write"}
ROLE = {
    "uses": "aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c",
    "with": {"role-to-assume": "arn:aws:iam::111111111111:role/assets", "aws-region": "us-east-1"},
}
RELEASE_PLEASE = {"uses": "googleapis/release-please-action@a02a34c4d625f9be7cb89156071d8567266a2445"}
pytestmark = pytest.mark.slow


def push(*branches):
    return {"push": {"branches": list(branches)}}


def workflow(on=None, environment="production", run="flyctl deploy --app pay-prod", *, steps=(), allow=None, **others):
    """Return a workflow whose job `job` runs a command with the secret."""
    steps = [{"uses": "actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1"}, *steps]
    steps += [{"run": run, "env": {"FLY_API_TOKEN": "${{ secrets.FLY_API_TOKEN }}"}}] if run else []
    job = {"runs-on": "ubuntu-24.04", "steps": steps} | ({"environment": environment} if environment else {})
    content = {"permissions": allow or {"contents": "read"}, "jobs": {"job": job, **others}}
    return f"on: {on or push('main')}\n{yaml.safe_dump(content)}"


@dataclass
class Setup:
    """`stops`: the workflows that lose a run. `branch`: what deploys afterward, or "" if no command may be printed."""

    deploy: str = workflow()
    others: dict[str, str] = field(default_factory=dict)
    refs: list[str] | None = None
    secret: str = "repository"
    rule: str = "ruleset"
    protected: tuple[str, ...] = ()
    has_bypass: bool = False
    stops: str = ""
    branch: str = "main"
    says: str = ""


COMMENT = {"runs-on": "ubuntu-24.04", "needs": "job", "steps": [{"run": "echo done"}]}
UNPROTECTED = {"refs": ["main"], "secret": "production", "rule": "none"}
SETUPS = {
    "plain": Setup(),
    "tag": Setup(workflow(TAGS), branch="", says="would reject tags"),
    "release": Setup(workflow({"release": {"types": ["published"]}}, ""), stops="deploy"),
    "main and tag": Setup(
        others={"worker": workflow(TAGS, run="flyctl deploy --app worker-prod")},
        refs=["*", "tag:v*"],
        secret="production",
        branch="",
        says="`worker.yml/job` could no longer deploy",
    ),
    "staging": Setup(
        others={
            "staging": workflow(push("develop"), "staging", "flyctl deploy --app pay-staging"),
            "preview": workflow("pull_request", "", "flyctl deploy --app pay-preview"),
        },
        stops="preview staging",
    ),
    "manual job for dev": Setup(
        workflow(environment=""), {"dev": workflow("workflow_dispatch", "", "flyctl deploy --app pay-dev")}, stops="dev"
    ),
    "plan in pull requests": Setup(
        workflow(run="terraform apply -auto-approve"),
        {"plan": workflow("pull_request", run="terraform plan", comment=COMMENT)},
        secret="production",
        stops="plan",
    ),
    "release-please": Setup(
        others={"release": workflow(None, "", "", steps=[RELEASE_PLEASE], allow=WRITES)}, stops="release", **UNPROTECTED
    ),
    "version push": Setup(
        others={"bump": workflow(None, "", "", steps=[{"run": "git push origin main"}], allow=WRITES)},
        stops="bump",
        **UNPROTECTED,
    ),
    "bypass": Setup(refs=["main"], secret="production", has_bypass=True),
    "protected branch": Setup(workflow(push("production")), protected=("production",), branch="production"),
    "unprotected branch": Setup(workflow(push("production")), branch="production"),
    "environment without the branch": Setup(workflow(push("production"), ""), refs=["main"], branch="production"),
    "hotfix": Setup(
        workflow(push("main", "hotfix/*")),
        refs=["main", "hotfix/*"],
        secret="production",
        stops="deploy",
        says="deletes the rule for `branch hotfix/*`",
    ),
    "merge queue": Setup(workflow("merge_group", ""), branch="", says="would reject the merge queue"),
    "role": Setup(
        workflow(None, "", steps=[ROLE, {"run": "aws s3 sync dist s3://pay-prod-assets"}], allow={"id-token": "write"})
    ),
    "nightly": Setup(
        others={"backup": workflow({"schedule": [{"cron": "0 3 * * *"}]}, "", "flyctl volumes list")}, stops="backup"
    ),
}


def serve(setup: Setup, monkeypatch) -> GitHub:
    files = {f"{FOLDER}/{name}.yml": text for name, text in {"deploy": setup.deploy, **setup.others}.items()}
    monkeypatch.setattr(first_run, "FILES", files)
    monkeypatch.setenv("GITHUB_TOKEN", TOKEN)
    world = first_run.build_world("team", setup.rule)
    pay = world.repositories[NAME]
    pay.environments = [Environment("production", 71, refs=setup.refs and list(setup.refs))]
    pay.stored = {("secrets", setup.secret): {"FLY_API_TOKEN": ""}}
    pay.branches["production"] = pay.branches["main"]
    pay.workflow["can_approve_pull_request_reviews"] = setup.rule == "none"
    for name in setup.protected:
        pay.rulesets[0].conditions["ref_name"]["include"].append(f"refs/heads/{name}")
    if setup.has_bypass:
        pay.rulesets[0].bypass_actors = [{"actor_type": "RepositoryRole", "actor_id": 5, "bypass_mode": "always"}]
    return GitHub(world, checked=False)


def print_plan(report: Report, github: GitHub) -> str:
    """Return the plan as it is printed for github.com."""
    output, [row] = io.StringIO(), services.rows(report)
    lines.show(describe_plan(report, row, "auditor explain"), Console(file=output, color_system=None), 100)
    return re.sub(rf"--repo \S+/{NAME}", f"--repo {NAME}", output.getvalue().replace(f"{github.url}/", ""))


def follow(step: str, github: GitHub, folder: Path) -> None:
    """Run the commands of a step, and make the edits that need no new secret."""
    for block in re.findall(r"(?m)(?:^ {5}.*\n?)+", step):
        if re.search(r"\bgh ", block):
            result = shell.run(block, github, TOKEN)
            assert result.returncode == 0, result.stderr
    words = " ".join(step.split())
    for name, line in re.findall(r"Add this line to job `(\S+)/job`.*? (environment: \S+)", words):
        assert name == "deploy.yml"
        path = folder / FOLDER / name
        path.write_text(path.read_text().replace("  job:\n", f"  job:\n    {line}\n"))
    for name, event in re.findall(r"To start job `(\S+)/job` manually.*? of `on` with `(\w+)`", words):
        path = folder / FOLDER / name
        path.write_text(re.sub(r"^on: .*", f"on: {event}", path.read_text()))


def merge_reviewed(github: GitHub, folder: Path, branch: str) -> None:
    world, pay = github.world, github.world.repositories[NAME]
    files = {path: (folder / path).read_bytes() for path in first_run.FILES} | {"count": b"%d" % len(pay.pulls)}
    pull = history.propose(pay, "sam", "ci: follow the plan", files, world.now, base=branch)
    history.review(pay, pull, "eli", world.now)
    assert gate.can_merge(world, pay, pull, "sam")
    history.merge(pay, pull, "sam", world.now)


@pytest.mark.parametrize("case", SETUPS)
def test_a_plan_stops_only_the_jobs_that_it_names(tmp_path, monkeypatch, case):
    setup, stopped = SETUPS[case], set()
    with serve(setup, monkeypatch) as github:
        world, pay, folder = github.world, github.world.repositories[NAME], first_run.write_checkout(tmp_path, github)
        report = auditing.audit(folder)
        print(plan := print_plan(report, github))
        assert setup.says in " ".join(plan.split())
        if not setup.branch:
            assert not re.search(r"\bgh ", plan)
            return
        for step in re.split(r"\n\n\d+\. ", plan)[1:]:
            before = jobs.list_working(world, pay)
            follow(step, github, folder)
            for branch in sorted({"main", setup.branch}):
                merge_reviewed(github, folder, branch)
            after = jobs.list_working(world, pay)
            assert ("deploy.yml/job", f"refs/heads/{setup.branch}") in after
            jobs.assert_named(before - after, step)
            stopped |= {run.job for run in before - after}
        for name in re.findall(r"Give job `(\S+)/job` a secret", plan):
            path = folder / FOLDER / name
            path.write_text(path.read_text().replace("secrets.FLY_API_TOKEN", "secrets.STAGING_TOKEN"))
        assert auditing.collect(folder).service[NAME].least == 2
    assert not gate.can_push(world, pay, setup.branch, "ada")
    assert [each.name for each in pay.environments] == ["production"]
    assert {name.partition(".")[0] for name in stopped} == set(setup.stops.split())
    effects = [each for fix in report.services[NAME].fixes for each in fix.effects or ()]
    assert {name for each in effects if each.type == "stops_jobs" for name in each.names} == stopped
    fixes = " ".join(part.fix for problem in list_problems(report) for part in problem.parts or [problem])
    assert not [each.text for each in effects if each.text not in fixes]


def test_a_job_for_two_stages_is_divided_first(tmp_path, monkeypatch):
    text = workflow(None, "", "flyctl deploy --app pay-${{ matrix.stage }}")
    text = text.replace("  job:\n", "  job:\n    strategy: {matrix: {stage: [staging, prod]}}\n")
    with serve(Setup(text), monkeypatch) as github:
        plan = print_plan(auditing.audit(first_run.write_checkout(tmp_path, github)), github)
    assert "add this line only there" in " ".join(plan.split())


def test_a_new_trigger_gives_the_withheld_command(tmp_path, monkeypatch):
    with serve(SETUPS["main and tag"], monkeypatch) as github:
        folder = first_run.write_checkout(tmp_path, github)
        for _ in range(2):
            follow(plan := print_plan(auditing.audit(folder), github), github, folder)
        assert "deletes the rules for `branch *`, `tag v*`" in " ".join(plan.split())
        assert auditing.collect(folder).service[NAME].least == 2


@pytest.mark.parametrize(("on", "status"), [(push("production"), "unknown"), (TAGS, "unknown"), (push("main"), "pass")])
def test_a_deployment_that_cannot_run_gives_no_pass(tmp_path, monkeypatch, on, status):
    with serve(Setup(workflow(on), refs=["main"], secret="production"), monkeypatch) as github:
        [result] = auditing.audit_control(first_run.write_checkout(tmp_path, github), PEOPLE_CONTROL)
        assert bool(jobs.list_working(github.world, github.world.repositories[NAME])) == (status == "pass")
    assert result.status == status


def test_a_removed_bypass_names_the_job_that_pushes_with_a_token(tmp_path, monkeypatch):
    bump = workflow(None, "", "", steps=[{"run": "git push origin main"}])
    bump = bump.replace("90b1\n", "90b1\n      with: {token: '${{ secrets.PAT }}'}\n")
    with serve(
        Setup(others={"bump": bump}, refs=["main"], secret="production", has_bypass=True), monkeypatch
    ) as github:
        [fix] = auditing.collect(first_run.write_checkout(tmp_path, github)).service[NAME].fixes
    assert "`bump.yml/job` can then not push to `main`" in fix.text


def test_a_setting_for_forks_names_the_job_that_loses_its_token(tmp_path, monkeypatch):
    label = workflow("pull_request", "", "", allow=WRITES)
    with serve(Setup(others={"label": label}, **UNPROTECTED), monkeypatch) as github:
        names = ("run_workflows_from_fork_pull_requests", "send_write_tokens_to_workflows")
        github.world.repositories[NAME].actions_settings["forks"] = dict.fromkeys(names, True)
        fixes = auditing.collect(first_run.write_checkout(tmp_path, github)).service[NAME].fixes
    assert "`label.yml/job` can then not use write tokens" in " ".join(fix.text for fix in fixes)


@pytest.mark.parametrize("secret", ["organization", "repository"])
def test_a_secret_of_the_organization_warns_about_other_repositories(tmp_path, monkeypatch, secret):
    with serve(Setup(secret=secret), monkeypatch) as github:
        fixes = auditing.collect(first_run.write_checkout(tmp_path, github)).service[NAME].fixes
    assert any("does not list these jobs" in fix.text for fix in fixes) == (secret == "organization")
