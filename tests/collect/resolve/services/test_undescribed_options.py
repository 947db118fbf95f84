"""A chosen value in an argument that a description does not mention is a question, and each answer ends it."""

import pytest

from tests.collect.resolve.services.fetched_inputs import MANUAL, OPEN, TWO, audit, deploy
from tests.collect.resolve.services.organization import collect, interval, pipeline

ROW = {"effect": "deploy", "environment": "{env}"}
SHIP = "shipctl deploy --env production"
INPUT = "${{ inputs.value }}"
VARIABLES = {
    f"GET /repos/my-org/pay/{path}variables?per_page=30": {"total_count": 0, "variables": []}
    for path in ("actions/", "actions/organization-", "environments/production/")
}


def describe(values=None, **fields):
    program = {"programs": ["shipctl", "bin/ship.py"], "values": {"env": "--env", **(values or {})}}
    return [program | {"commands": {"deploy, *": ROW | fields, "status": "observe"}}]


def list_questions(evidence):
    return {
        gap.topic.id.partition("#")[2]: gap.topic for gap in evidence.gaps if gap.topic and "#option/" in gap.topic.id
    }


def run(folder, step, tools, value=INPUT):
    step = {"run": step, "env": {"VALUE": value}} if isinstance(step, str) else step
    return audit(folder, deploy(step, on=MANUAL), VARIABLES, tools=tools)


@pytest.mark.parametrize(
    ("command", "value", "answer", "tools"),
    [
        (f'{SHIP} --branch "$VALUE"', INPUT, "`branch: --branch`", describe({"branch": "--branch"})),
        (f'{SHIP} --branch="$VALUE"', "${{ vars.BRANCH }}", "`branch: --branch`", describe({"branch": "--branch"})),
        (f'python bin/ship.py {SHIP[8:]} -b "$VALUE"', INPUT, "`b: -b`", describe({"b": "-b"})),
        (f'{SHIP} "$VALUE"', INPUT, '`notes: "{1}"`', describe(notes="{1}")),
    ],
)
def test_describing_the_argument_ends_the_question(tmp_path, command, value, answer, tools):
    evidence = run(tmp_path, command, describe(), value)
    (topic,) = list_questions(evidence).values()
    assert (interval(evidence), topic.can_confirm, answer in topic.answers[0].text) == (OPEN, True, True)
    assert interval(run(tmp_path, command, tools, value)) == TWO


@pytest.mark.parametrize(
    ("command", "value"),
    [
        (f"{SHIP} --wait", INPUT),
        (f'{SHIP} --branch "$VALUE"', "main"),
        (f'{SHIP} --commit "$VALUE"', "${{ github.sha }}"),
        ('shipctl status --branch "$VALUE"', INPUT),
    ],
)
def test_a_fixed_value_or_a_reading_command_is_no_question(tmp_path, command, value):
    assert interval(run(tmp_path, command, describe(), value)) == TWO


def test_a_value_that_becomes_a_command_has_no_further_question(tmp_path):
    evidence = run(tmp_path, f"{SHIP} --branch {INPUT}", describe())
    assert (interval(evidence), list_questions(evidence)) == ((1, 1), {})


def test_the_input_of_an_action_is_an_argument(tmp_path):
    step = {"uses": "acme/ship@" + "a1" * 20, "with": {"env": "production", "branch": INPUT}}
    assert list(list_questions(run(tmp_path, step, [{"actions": {"acme/ship": ROW}}]))) == ["option/acme/ship/branch"]
    assert not list_questions(run(tmp_path, step, [{"actions": {"acme/ship": ROW | {"notes": "{branch}"}}}]))


@pytest.mark.parametrize(
    "job",
    [
        {"uses": None, "with": None, "image": "alpine", "script": [f'{SHIP} --branch "$CI_PULL_REQUEST_BRANCH"']},
        {"uses": "acme/ship@v1", "with": {"env": "production", "branch": "${CI_PULL_REQUEST_BRANCH}"}},
    ],
)
def test_the_text_of_a_pull_request_in_gocdnext_is_a_chosen_value(tmp_path, job):
    files = pipeline(event="pull_request", **job)
    evidence = collect(tmp_path, files, tools=[*describe(), {"actions": {"acme/ship": ROW}}])
    inputs = [each for job in evidence.job.values() for each in job.inputs if each.type == "option"]
    assert [(each.name, each.option.lstrip("-")) for each in inputs] == [("CI_PULL_REQUEST_BRANCH", "branch")]


def test_a_variable_of_a_task_runner_is_an_argument(tmp_path):
    tool, command = {"programs": ["make ship"], "commands": {"*": "deploy"}}, 'make ship REF="$VALUE"'
    step = {"run": f"[[ $VALUE =~ ^[a-z]+$ ]] || exit 1\n{command}", "env": {"VALUE": INPUT}}
    assert len(list_questions(run(tmp_path, step, [tool]))) == 1
    assert not list_questions(run(tmp_path, step, [tool | {"values": {"ref": "$REF"}}]))
