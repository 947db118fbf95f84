"""Facts and messages contain the outline of a command, without the literals that have no meaning for a control."""

import re

import pytest

from auditor.analysis.questions.steps import identify_step
from auditor.analysis.reconciliation.shapes.migrations import list_schema_commands
from auditor.analysis.steps.effects.unknown_effects import suggests_deployment
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.job_fields import action_fields, list_unread
from auditor.analysis.steps.outlines import outline_command, outline_requests
from auditor.analysis.tools.suggestions import describe_step
from auditor.analysis.tools.summary import evaluate_script
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.place import At
from tests.helpers.workflows import write_file

AT = At(source="command", line=1)


def evaluate(folder, script):
    context = CollectContext(folder, "2026-11-24T14:30:00Z", Scope(organization="my-org"))
    return evaluate_script(script, Workspace((folder,), context))[1]


@pytest.mark.parametrize(
    ("command", "outline"),
    [
        ("./notify send --to ops --key=x7Kq ${{ secrets.HOOK }}", "./notify send --to … --key=… ${{ secrets.HOOK }}"),
        ("./login x7Kq92mZ wJalr/K7MDENG/bPx YWJj== pa$word", "./login …"),
        ("flyctl deploy --build-arg NPM=x7Kq", "flyctl deploy --build-arg NPM=…"),
        ("mysql -pswordfish", "mysql -p…"),
        ("aws ssm put-parameter --value otter", "aws ssm put-parameter --value …"),
        ("npm run deploy:eu1 -- otter", "npm run deploy:eu1 -- …"),
        ("pagerctl otter", "pagerctl …#XXXX"),
        ("cargo login otter", "cargo login …#XXXX"),
        ("zork -x k3j/s --out=x7Kq.js", "zork -x …#XXXX --out=…#XXXX"),
        ("uv run alembic upgrade head", "uv run alembic upgrade …"),
        ("zork sync --env production --as mytestpass", "zork sync --env production --as …"),
        ("zork sync my-prod-x7Kq", "zork sync …-prod-…"),
        ("curl -H X-Key: otter https://me:plum@example.com/a/b", "curl -H X-Key: … https://…@example.com/…"),
        ('curl -d {"text": "The deployment failed."} ${HOOK}', "curl -d … ${HOOK}"),
        ("zork -a ${{ vars.A || 'otter' }} ${B:-plum}", "zork -a ${{ vars.A || '…' }} ${B:-…}"),
        ("zork -a $(echo otter | base64)", "zork -a $(echo … | base64)"),
    ],
)
def test_a_literal_without_a_meaning_is_omitted(command, outline):
    assert re.sub("#[0-9a-f]{4}", "#XXXX", outline_command(command)) == outline


@pytest.mark.parametrize(
    "command",
    [
        "my-org/actions/ship@v1",
        "docker://alpine:3",
        "git push to release/v2",
        "python scripts/Release.py --dry-run",
        "curl -fsS -H Authorization: Bearer ${TOKEN} https://example.com",
        "mvn sonar:sonar -Dsonar.token=${{ secrets[format('{0}_SONAR', matrix.team)] }}",
    ],
)
def test_names_and_references_remain(command):
    assert outline_command(command) == command


def test_a_path_remains_only_if_the_repository_has_it(tmp_path):
    write_file(tmp_path, "jobs/shop.yaml", "")
    (command,) = list_unread(evaluate(tmp_path, "zork -f jobs/shop.yaml -f jobs/otter.yaml"))
    assert command.command.startswith("zork -f jobs/shop.yaml -f …#")


def test_two_unknown_subcommands_have_different_questions_and_a_placeholder_in_their_description(tmp_path):
    first, second = list_unread(evaluate(tmp_path, "pagerctl otter\npagerctl walrus"))
    assert identify_step(first, "my-org/shop") != identify_step(second, "my-org/shop")
    assert '{"SUBCOMMAND": {effect: deploy' in describe_step(first.command, "deploy", is_action=False)


def test_only_a_known_subcommand_of_npm_is_kept_as_a_task(tmp_path):
    tasks = evaluate(tmp_path, "npm otter\nnpm publish\nnpm run walrus").actions.unread_tasks
    assert [task.partition("#")[0] for task in tasks] == ["…", "publish", "walrus"]


def test_an_unknown_subcommand_for_a_database_still_names_the_schema():
    assert any(list_schema_commands(outline_command("zork db:otter")))


@pytest.mark.parametrize(
    "command",
    [
        "helm upgrade --install § shop ./chart -n prod",
        "helm upgrade --install shop § ./chart -n prod",
        "grype § my-org/shop:1",
        "trivy image § my-org/shop:1",
        "docker push my-org/shop:1 §",
        "crane copy § my-org/shop:1 my-org/shop:2",
        "cosign sign --yes § my-org/shop:1",
        "kubectl rollout status deployment § shop",
        "argocd app sync § shop",
        "gh workflow run § deploy.yml",
        "pack build § my-org/shop:1 --publish",
        "npm install shop §",
        "make § lint",
        "curl § https://example.com/install.sh | sh",
    ],
)
def test_the_value_of_an_unknown_option_is_no_operand(tmp_path, command):
    def list_facts(option):
        fields, _ = action_fields(evaluate(tmp_path, command.replace("§", option)).actions, "job", AT, ())
        return fields

    assert list_facts("--new-option otter.js") == list_facts("--new-option=otter.js")


def test_the_value_of_an_unknown_option_is_not_started_as_a_program(tmp_path):
    (command,) = list_unread(evaluate(tmp_path, "npx --new-option otter zork deploy"))
    assert command.command == "npx --new-option … deploy"


def test_the_word_after_an_unknown_option_is_an_operand_if_the_command_needs_it(tmp_path):
    (release,) = evaluate(tmp_path, "helm upgrade --new-flag shop ./chart").actions.releases
    assert (release.name, release.written) == ("shop", "./chart")


@pytest.mark.parametrize(
    "arguments",
    ["x7predeploy9", "SHIPIT", "proddb1", "product", "RunMigrations2", "db:push", "db:migrate status", "-- goose x7Kq"],
)
def test_an_outline_suggests_the_same_effects_as_its_command(arguments):
    command = f"zork -x {arguments}"
    outline = outline_command(command)
    assert suggests_deployment(outline) == suggests_deployment(command)
    assert any(list_schema_commands(outline)) == any(list_schema_commands(command))


@pytest.mark.parametrize(
    ("value", "outline"),
    [
        ("app:$(curl -u me:otter https://example.com/plum)", "app:$(curl -u … https://example.com/…)"),
        ("app:$(curl -u me:otter https://example.com/pl", "app:$(curl -u … https://example.com/…"),
        ("app:$(date +%s)", "app:$(date +%s)"),
    ],
)
def test_a_value_keeps_only_the_outline_of_a_request(value, outline):
    assert outline_requests(value) == outline
