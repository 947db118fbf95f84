"""The first screen and the plan state only what is true, and each thing once."""

import re

import pytest

from auditor.reports.common import services
from auditor.reports.common.problems import list_problems
from auditor.reports.common.service_plan import list_steps
from auditor.reports.text.service_plan import describe_plan
from tests import auditing
from tests.reports.text.screens import flat, screen

WORKFLOW = """\
on: {on}
permissions: {{contents: read}}
jobs:
  deploy:
    runs-on: ubuntu-24.04
    {setting}
    steps:
      - uses: actions/checkout@v4
      - run: {run}
        env: {{FLY_API_TOKEN: "${{{{ secrets.FLY_API_TOKEN }}}}"}}
"""
PUSH = "docker build -t registry.heroku.com/shop/web . && docker push registry.heroku.com/shop/web && "


def write(root, name="deploy", on="{push: {branches: [main]}}", setting="environment: production", run="flyctl deploy"):
    file = root / f".github/workflows/{name}.yml"
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(WORKFLOW.format(on=on, setting=setting, run=run))
    return root


def test_a_long_file_name_shortens_neither_the_location_nor_the_source_line(tmp_path):
    name = "build_and_deploy_to_production_today"
    command = "kubectl set image deploy/shop shop=ghcr.io/my-org/shop:latest"
    report = auditing.audit(write(tmp_path, name, on="workflow_dispatch", run=command))
    page = screen(report, (tmp_path / f".github/workflows/{name}.yml").read_text().splitlines(), 1)
    assert f"/{name}.yml:" in page
    assert command in page


def test_a_plan_names_the_people(tmp_path):
    report = auditing.audit(write(tmp_path, setting="", run="flyctl deploy --app shop-prod"))
    assert re.search(r"1\. Any writer can deploy `\w+` alone, by ", flat(screen(report)))
    plan = describe_plan(report, services.rows(report)[0], "explain")
    assert any(line.text.plain.startswith("Who: any writer alone") for line in plan)


def test_the_same_edit_for_two_triggers_is_one_step(tmp_path):
    run = "echo started\n        if: github.event_name == 'push'\n      - run: flyctl deploy --app shop-staging"
    write(tmp_path, "staging", "{push: {branches: [dev]}, workflow_dispatch: {}}", "", run)
    report = auditing.audit(write(tmp_path, setting=""))
    steps = list_steps(report, services.rows(report)[0].name)
    (title,) = (step.title for step in steps if "staging.yml" in step.title)
    assert "(push, workflow_dispatch)" in title
    plan = describe_plan(report, services.rows(report)[0], "explain")
    assert " ".join(line.text.plain for line in plan).count("In `staging.yml") == 1


@pytest.mark.parametrize(
    ("command", "is_limited"),
    [("heroku container:release web -a shop", True), ("flyctl deploy --image registry.heroku.com/shop/web", False)],
)
def test_advice_that_the_platform_cannot_follow_says_so(tmp_path, command, is_limited):
    report = auditing.audit(write(tmp_path, run=PUSH + command))
    problem = next(each for each in list_problems(report) if report.controls[each.result.control].prerequisite == 2)
    assert ("cannot deploy a digest" in problem.fix, not problem.example) == (is_limited, is_limited)
    assert ("Deploy `IMAGE@DIGEST` instead of a tag" in flat(screen(report, verbose=True))) != is_limited
    assert "cannot deploy a digest" not in problem.finding.fix
