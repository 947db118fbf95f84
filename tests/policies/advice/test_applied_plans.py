"""Following a printed plan on the fake GitHub gives the promised number of people, and keeps the other settings."""

import io
import re
from copy import deepcopy
from dataclasses import replace
from pathlib import Path
from textwrap import indent

import msgspec
import pytest
from rich.console import Console

from auditor import collect, config, package_data
from auditor.api.runtime import DEMO_AS_OF
from auditor.model import Report
from auditor.model.facts.services import FileEdit
from auditor.readers.http.response_store import ResponseStore
from auditor.reports.common import services
from auditor.reports.common.problems import list_problems
from auditor.reports.common.service_plan import list_fixes, list_steps
from auditor.reports.text import lines
from auditor.reports.text.service_plan import describe_plan
from tests import auditing, real
from tests.policies.advice.company import COMPANY, DEPLOY, NAMES, TRUST, Company
from tests.servers.github import compliant, first_run, shell
from tests.servers.github.access import add_cli_token
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub
from tests.servers.github.world import Actors, Protection, Ruleset

ADMINISTRATORS = {"actor_type": "RepositoryRole", "actor_id": 5, "bypass_mode": "always"}
TEAM = {"actor_type": "Team", "actor_id": 300, "bypass_mode": "pull_request"}


def follow(report: Report, name: str, github: GitHub, folder: Path) -> list[str]:
    """Run the commands of a plan as they are printed for github.com, and paste its edits. Return the other steps."""
    sources = {
        key: msgspec.structs.replace(source, uri=source.uri.replace(github.url, "https://api.github.com"))
        for key, source in report.sources.items()
    }
    owner = "example-ada" if "example-ada" in github.world.users else "ada"
    report, token = msgspec.structs.replace(report, sources=sources), add_cli_token(github.world, owner, "admin:org")
    steps, others = list_steps(report, name), []
    assert steps
    row, output = next(row for row in services.rows(report) if row.name == name), io.StringIO()
    lines.show(describe_plan(report, row, "auditor explain"), Console(file=output, color_system=None), 80)
    print(output.getvalue())
    for step, text in zip(steps, re.split(r"\n\n\d+\. ", output.getvalue())[1:], strict=True):
        commands = [block for block in re.findall(r"(?m)(?:^ {5}.*\n?)+", text) if re.search(r"\bgh ", block)]
        for command in commands:
            result = shell.run(command, github, token)
            assert result.returncode == 0, result.stderr
        others += [] if commands or any(edit.example for edit in step.edits) else [text]
    edits = [edit for step in steps for edit in step.edits if edit.example]
    for edit in sorted(edits, key=lambda edit: -edit.at.line):
        paste(edit, folder / sources[edit.at.source].uri)
    return others


def paste(edit: FileEdit, path: Path) -> None:
    """Add the keys of an edit to the job or step at its line."""
    text = path.read_text().splitlines(keepends=True)
    line = text[edit.at.line - 1]
    if variable := re.search(r'write `("\$\w+")`', edit.text):
        line = re.sub(r'"\$\{\{.*?}}"', variable[1], line)
    text[edit.at.line - 1] = line + indent(edit.example, " " * (len(line) - len(line.lstrip()) + 2)) + "\n"
    path.write_text("".join(text))


def assert_promise(before: Report, after: Report, name: str) -> None:
    promised, service = list_fixes(before, name)[-1], after.services[name]
    assert (service.least, service.most) == (promised.least, promised.most), [path.summary for path in service.paths]
    assert service.most != before.services[name].most
    assert not list_steps(after, name)


def audit_demo(folder: Path) -> Report:
    """Record the responses of the fake GitHub, and evaluate them with those of the registry and the cluster."""
    settings, store = config.load(folder / config.NAME), ResponseStore(folder / package_data.RESPONSES, now=DEMO_AS_OF)
    sources = ["github", "github_actions", "gocdnext", "repository"]
    collect.collect(settings, auditing.library(), as_of=DEMO_AS_OF, only=sources, answers=store)
    return replay_demo(folder)


def replay_demo(folder: Path) -> Report:
    store = ResponseStore(folder / package_data.RESPONSES, replay=True, offline=True)
    return auditing.judge(auditing.collect(folder, responses=store))


def test_the_plans_of_the_demo(monkeypatch):
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    with package_data.unpacked_demo() as folder:  # `follow` runs the commands for github.com
        path = folder / config.NAME
        path.write_text(path.read_text().replace(compliant.DEMO_API, "https://api.github.com"))
        before, world = replay_demo(folder), compliant.packaged_demo()
    expected = deepcopy(world.repositories)
    names = [name for name in before.services if list_steps(before, name)]
    assert names == ["my-org/mail", "my-org/shop"]
    with GitHub(world, checked=False) as github, package_data.unpacked_demo() as folder:
        path = folder / config.NAME
        path.write_text(path.read_text().replace(compliant.DEMO_API, github.url))
        for name in names:
            assert not follow(before, name, github, folder)
            assert_promise(before, audit_demo(folder), name)
    shop = expected["my-org/shop"]
    shop.protections[0].enforce_admins = True
    shop.rulesets[0].bypass_actors.remove(ADMINISTRATORS)
    shop.environments.append(Environment("robot-token", 901, refs=["main"]))
    del shop.stored["secrets", "repository"]["ROBOT_TOKEN"]
    shop.stored["secrets", "robot-token"] = {"ROBOT_TOKEN": ""}
    world.repositories["my-org/shop"].rulesets[0].edits.pop()
    assert world.repositories == expected


def edit_by_hand(company: Company, step: str) -> None:
    """Follow a step that has no text to paste."""
    if "rbac.yaml" in step:
        company.replace("gitops/envs/prod/web/rbac.yaml", "name: edit", "name: view")
        return
    assert TRUST in step
    assert ":environment:FILL_IN_NAME" in step
    orders = "environment:prod" if company.orders.environments[1:] else "ref:refs/heads/main"
    company.replace(DEPLOY, "role/github-deploy", "role/github-staging")
    company.replace(TRUST, "StringLike", "StringEquals")
    company.replace(TRUST, r'"repo:acme/\*"', f'"repo:acme/infra:ref:refs/heads/main", "repo:acme/orders:{orders}"')


@pytest.mark.skipif(not COMPANY.is_dir(), reason="AUDITOR_CORPUS is not set")
@pytest.mark.parametrize("name", [f"acme/{name}" for name in NAMES])
def test_the_plans_of_a_company(tmp_path, monkeypatch, name):
    real.needs_helm()
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    company = Company(tmp_path)
    with GitHub(company.world, checked=False) as github:
        company.initialize(github.url)
        before = company.audit()
        for step in follow(before, name, github, tmp_path):
            edit_by_hand(company, step)
        assert_promise(before, company.audit(), name)


def reviews(number: int, approvals: int, *actors: dict[str, object]) -> Ruleset:
    ruleset = first_run.build_world("team", "ruleset").repositories[first_run.REPOSITORY].rulesets[0]
    parameters = ruleset.rules[-1]["parameters"]
    parameters |= dict.fromkeys(parameters, False) | {"required_approving_review_count": approvals}
    return replace(ruleset, id=number, name=f"reviews {number}", bypass_actors=list(actors))


SETTINGS = {
    "no rule": {},
    "workflows approve": {
        "workflow": {"default_workflow_permissions": "write", "can_approve_pull_request_reviews": True}
    },
    "classic without reviews": {"protections": [Protection("main", linear=True)]},
    "classic without approvals": {"protections": [Protection("main", approvals=0)]},
    "classic with allowances": {
        "protections": [Protection("main", approvals=1, allowances=Actors(["sam"], ["payments"]))]
    },
    "ruleset without reviews": {"rulesets": [Ruleset(42, "main", [{"type": "deletion"}], [ADMINISTRATORS])]},
    "ruleset without approvals": {"rulesets": [reviews(42, 0, TEAM)]},
    "ruleset with bypasses": {"rulesets": [reviews(42, 1, ADMINISTRATORS, TEAM)]},
    "named after the owner": {"rulesets": [replace(reviews(42, 1, ADMINISTRATORS), name=f"Main of {first_run.OWNER}")]},
    "both types": {"rulesets": [reviews(42, 1)], "protections": [Protection("main", approvals=1)]},
    "organization": {"inherited": [reviews(42, 1, ADMINISTRATORS)]},
    "open environment": {"environments": [Environment("production", 71, refs=["*", "main"])]},
    "shared secret": {"environments": [], "stored": {("secrets", "repository"): {"PROD_KUBECONFIG": ""}}},
    "reviewers": {"environments": [Environment("production", 71, ["payments"], self_review=True)]},
}


@pytest.mark.parametrize(
    ("case", "minimum"),
    [*((case, 2) for case in SETTINGS), ("workflows approve", 3), ("both types", 3), ("reviewers", 3)],
)
def test_the_plan_of_one_repository(tmp_path, monkeypatch, case, minimum):
    world = first_run.build_world("enterprise" if case == "reviewers" else "team", "none")
    name, settings = first_run.REPOSITORY, deepcopy(SETTINGS[case])
    for ruleset in settings.pop("inherited", []):
        ruleset.conditions["repository_name"] = {"include": ["~ALL"], "exclude": []}
        world.organizations[first_run.OWNER].rulesets.append(ruleset)
    world.repositories[name] = replace(world.repositories[name], **settings)
    monkeypatch.setenv("GITHUB_TOKEN", add_cli_token(world, "ada", "admin:org"))
    with GitHub(world, checked=False) as github:
        folder = first_run.write_checkout(tmp_path, github)
        with (folder / config.NAME).open("a") as file:
            file.write(f"controls: {{parameters: {{duties.two_people_at_least: {{minimum: {minimum}}}}}}}\n")
        before = auditing.audit(folder)
        assert not follow(before, name, github, folder)
        after = auditing.audit(folder)
    assert_promise(before, after, name)
    assert after.services[name].least >= minimum
    assert not case.startswith("classic") or not world.repositories[name].rulesets


def test_a_step_has_the_title_of_the_finding_that_it_fixes(tmp_path, monkeypatch):
    world = first_run.build_world("enterprise", "ruleset")
    world.repositories[first_run.REPOSITORY].environments = [Environment("production", 71, ["payments"], True)]
    monkeypatch.setenv("GITHUB_TOKEN", add_cli_token(world, "ada", "admin:org"))
    with GitHub(world, checked=False) as github:
        report = auditing.audit(first_run.write_checkout(tmp_path, github))
    [step] = [each for each in list_problems(report) if each.steps]
    assert step.title.startswith("Workflows can deploy unreviewed code to production")
    assert "delete it" not in step.fix
