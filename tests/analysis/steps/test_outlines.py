"""Facts and messages contain the outline of a command, without the literals that have no meaning for a control."""

import pytest

from auditor.analysis.reconciliation.shapes.migrations import list_schema_commands
from auditor.analysis.steps.effects.unknown_effects import suggests_deployment
from auditor.analysis.steps.outlines import outline_command, outline_requests


@pytest.mark.parametrize(
    ("command", "outline"),
    [
        ("./notify send --to ops --key=x7Kq ${{ secrets.HOOK }}", "./notify send --to … --key=… ${{ secrets.HOOK }}"),
        ("./login x7Kq92mZ wJalr/K7MDENG/bPx YWJj== pa$word", "./login …"),
        ("flyctl deploy --build-arg NPM=x7Kq", "flyctl deploy --build-arg NPM=…"),
        ("mysql -pswordfish", "mysql -p…"),
        ("aws ssm put-parameter --value otter", "aws ssm put-parameter --value …"),
        ("npm run deploy:eu1 -- otter", "npm run deploy:eu1 -- …"),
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
    assert outline_command(command) == outline


@pytest.mark.parametrize(
    "command",
    [
        "my-org/actions/ship@v1",
        "docker://alpine:3",
        "git push to release/v2",
        "python scripts/Release.py --dry-run",
        "zork ship ghcr.io/my-org/app:${{ github.sha }} ${REGISTRY}/app@${DIGEST}",
        "curl -fsS -H Authorization: Bearer ${TOKEN} https://example.com",
        "mvn sonar:sonar -Dsonar.token=${{ secrets[format('{0}_SONAR', matrix.team)] }}",
    ],
)
def test_names_images_paths_and_references_remain(command):
    assert outline_command(command) == command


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
