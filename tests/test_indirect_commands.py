"""Commands that run in containers, behind launchers, as tasks or on servers."""

from __future__ import annotations

import pytest

from tests.test_ordinary_deployments import WATCHED, messages, over_ssh, results
from tests.test_production_jobs import job, statuses, step, write

KEY = "AWS_SECRET_ACCESS_KEY"


@pytest.mark.parametrize(
    ("name", "command", "status"),
    [
        ("deploy", "docker compose run --rm tools up", "assumed"),
        ("go", "docker compose -f ops/tools.yml --env-file .env run --rm terraform apply", "assumed"),
        ("go", "docker compose run --rm terraform plan", "no"),
        ("go", "docker-compose run --rm tools npx cdk deploy", "assumed"),
        ("go", "docker compose run --rm tools zork", "unknown"),
        ("go", "docker compose run --rm builder sh -c 'zork deploy'", "assumed"),
        ("go", "docker compose run --rm app pytest", "no"),
        ("deploy", "docker exec tools zork up", "assumed"),
        ("deploy", "docker exec tools ls", "no"),
        ("deploy", "docker container run --rm tools", "assumed"),
        ("deploy", "docker run --entrypoint ./up.sh example/terraform", "assumed"),
        ("deploy", "docker compose -f a.yml -f b.yml up", "assumed"),
    ],
)
def test_a_container_with_a_credential_is_never_harmless(tmp_path, name, command, status):
    write(tmp_path, {name: job(step(command, KEY))})
    assert statuses(tmp_path) == {name: status}
