"""`auditor explain --command`, and the descriptions of users in `auditor doctor` and `auditor diff`."""

import re

import pytest

from tests.analysis.tools.own_tools import SETTINGS, SHIP, collect, describe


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
    assert "--password …" in output or "[redacted]" in output
    assert "Xk29fLq8Zw1" not in output


@pytest.mark.parametrize("arguments", [(), ("--command", " "), ("--command", "helm", "upgrade")])
def test_invalid_arguments(auditor, arguments):
    assert auditor("explain", *arguments).code == 2


def test_doctor_checks_the_examples(auditor, tmp_path):
    describe(tmp_path, SHIP + "examples:\n  bin/ship --env qa: {environment: production}\n")
    assert "✕ tools/ship.yaml:5: the example has the effect {effect: deploy" in auditor("doctor", "--offline").out


def test_diff_names_an_edited_description_as_the_cause(auditor, tmp_path):
    for name, description in (("old", SHIP), ("new", 'programs: [./bin/ship]\ncommands: {"*": none}')):
        collect(tmp_path, "./bin/ship --env production", description)
        (tmp_path / f"{name}.json").write_text(auditor("audit", "--offline", "--format", "json").out)
    assert "Weaker rules: `tools/ship.yaml" in auditor("diff", "old.json", "new.json").out


def test_the_description_to_complete_is_in_the_explanation_and_not_on_the_first_screen(auditor, tmp_path):
    collect(tmp_path, "./bin/ship --env production", "")
    assert "programs:" not in auditor("audit", "--offline").out
    assert '["./bin/ship"]' in auditor("explain", "--offline", "1", "-v").out


def test_an_unlisted_option_before_the_subcommand(auditor, tmp_path):
    description = "programs: [ship]\ncommands: {deploy: deploy}\n"
    describe(tmp_path, description)
    assert "`values: {other: -e}`" in auditor("explain", "--command", "ship -e qa deploy").out
    assert 'add `"sync": deploy`' in auditor("explain", "--command", "ship sync -e qa").out
    describe(tmp_path, description + "values: {other: -e}")
    assert "Row: deploy" in auditor("explain", "--command", "ship -e qa deploy").out


def test_both_versions_of_a_hint_can_be_pasted(auditor, tmp_path):
    command = ("explain", "--command", "shipit up --env qa")
    setting, row, other = auditor(*command).out.splitlines()[-1].split("`")[1::2]
    replaced = re.sub(re.escape(row).replace(r"\.\.\.", '.*"'), other, setting)
    for text, effect in ((setting, "deploy"), (replaced, "none")):
        describe(tmp_path, "", SETTINGS + text)
        assert f"Effects:\n  {{effect: {effect}" in auditor(*command).out


def test_a_missing_manifest_is_no_image(auditor):
    assert 'images: "unknown (from web.yaml)"' in auditor("explain", "--command", "kubectl apply -f web.yaml").out


@pytest.mark.parametrize(
    ("description", "assumption", "reason"),
    [
        (
            "",
            "`main.yml/go` deploys production",
            "`./bin/ship` is assumed to deploy. If this step deploys, add `tools:",
        ),
        (
            'programs: [./bin/ship]\ncommands: {"*": none}',
            "Effect of `./bin/ship`",
            "The effect of `./bin/ship` is `none`, as declared in tools/ship.yaml:2.",
        ),
    ],
)
def test_the_report_and_the_reason_name_the_assumed_effect(auditor, tmp_path, description, assumption, reason):
    collect(tmp_path, "./bin/ship deploy --env production", description)
    assert assumption in " ".join(auditor("audit", "--offline", "-v").out.split()).partition(" Assumptions ")[2]
    assert reason in " ".join(auditor("explain", "--offline", "production").out.split())
