"""`auditor explain --command`, and the examples of descriptions in `auditor doctor`."""

import pytest

from tests.analysis.tools.own_tools import SHIP, describe


def test_a_built_in_row_without_a_configuration(auditor):
    got = auditor("explain", "--command", "npx convox run web rake db:migrate")
    assert got.code == 0
    for part in (
        "catalog/hosting/convox.yaml:",
        "Row: run\n",
        "Runs: rake db:migrate\n",
        "{effect: change, tool: convox",
    ):
        assert part in got.out


def test_a_hook(auditor):
    assert "Hook: helm." in auditor("explain", "--command", "helm upgrade web chart").out


def test_the_row_of_a_user(auditor, tmp_path):
    describe(tmp_path, SHIP.replace("effect:", 'stores: "s3://{env}", effect:'))
    output = auditor("explain", "--command", "bin/ship --env production").out
    for part in ("tools/ship.yaml:3\n", "Stores: s3://production (no control", "environment: production"):
        assert part in output


def test_an_unknown_command_gets_a_description_and_does_not_run(auditor, tmp_path):
    output = auditor("explain", "--command", "touch ran; shipit up --env qa").out
    assert '`tools: [{programs: ["shipit"], commands: {"up": {effect: deploy, environment: "{--env}"}}}]`' in output
    assert not (tmp_path / "ran").exists()


@pytest.mark.parametrize(
    "description", ["", 'programs: [ship]\ncommands: {"*": {effect: change, name: "{--password}"}}']
)
def test_secrets_are_not_printed(auditor, tmp_path, description):
    describe(tmp_path, description)
    output = auditor("explain", "--command", "ship --password Xk29fLq8Zw1").out
    assert "[redacted]" in output
    assert "Xk29fLq8Zw1" not in output


@pytest.mark.parametrize("arguments", [(), ("--command", " "), ("--command", "helm", "upgrade")])
def test_invalid_arguments(auditor, arguments):
    assert auditor("explain", *arguments).code == 2


def test_doctor_checks_the_examples(auditor, tmp_path):
    describe(tmp_path, SHIP + "examples:\n  bin/ship --env qa: {environment: production}\n")
    assert "✕ tools/ship.yaml:5: the example has the effect {effect: deploy" in auditor("doctor", "--offline").out
