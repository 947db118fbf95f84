"""Stages that only a role, an input of a call or the arguments of a shell function show."""

import pytest

from auditor.analysis.vocabulary.purposes import stages_of_arguments, stages_of_title
from tests import auditing
from tests.analysis.steps.effects.servers import messages
from tests.helpers.workflows import job, statuses, step, write

OIDC = {"permissions": {"id-token": "write"}}
CHAINED = {"role-chaining": True}
SHARED = "${{ secrets.AWS_DEPLOY_ROLE }}"
DEPLOY = step("zork deploy", "")


def login(role: str, inputs: dict | None = None, **keys) -> dict:
    return {
        "uses": "aws-actions/configure-aws-credentials@v4",
        "with": {"role-to-assume": role, **(inputs or {})},
        **keys,
    }


def write_production(root) -> None:
    write(root, {"live": job(login(SHARED), step("zork deploy --prod", ""), **OIDC)}, file="zone")


@pytest.mark.parametrize(
    ("steps", "status"),
    [
        ([login("${{ secrets.ROLE_TEST }}", CHAINED), DEPLOY], "no"),
        ([login("arn:aws:iam::1:role/staging-deployer"), DEPLOY], "no"),
        ([login("arn:aws:iam::1:role/shop-prod", CHAINED), DEPLOY], "named"),
        ([login("arn:aws:iam::1:role/DevOps", CHAINED), DEPLOY], "assumed"),
        ([DEPLOY, login("${{ secrets.ROLE_TEST }}", CHAINED), step("npm test", "")], "assumed"),
        ([login("${{ secrets.ROLE_TEST }}", CHAINED, **{"if": "vars.TRIAL"}), DEPLOY], "assumed"),
        ([login("${{ secrets.ROLE_TEST }}", {"aws-profile": "other"}), DEPLOY], "assumed"),
        ([login("${{ vars.A && secrets.ROLE_PROD || secrets.ROLE_DEV }}", CHAINED), DEPLOY], "named"),
        ([login("${{ secrets.ROLE_TEST }}", CHAINED), step("zork deploy --prod", "")], "named"),
    ],
)
def test_the_role_in_effect_shows_the_stage(tmp_path, steps, status):
    write_production(tmp_path)
    write(tmp_path, {"go": job(login(SHARED), *steps, **OIDC)}, "workflow_dispatch")
    assert statuses(tmp_path)["go"] == status


def test_an_only_role_does_not_show_the_stage(tmp_path):
    write(tmp_path, {"go": job(login("arn:aws:iam::1:role/acme-dev"), DEPLOY, **OIDC)})
    assert statuses(tmp_path)["go"] == "assumed"


def test_the_first_role_of_a_chain_remains_a_production_credential(tmp_path):
    write_production(tmp_path)
    write(tmp_path, {"go": job(login(SHARED), login("${{ secrets.ROLE_TEST }}", CHAINED), DEPLOY, **OIDC)})
    assert "Job `go` does not change production, but can use the role" in messages(tmp_path, "credentials.scoped")


def test_a_message_prefers_a_named_production_job_to_an_assumed_one(tmp_path):
    write_production(tmp_path)
    write(tmp_path, {"go": job(login(SHARED), DEPLOY, **OIDC)}, "workflow_dispatch", "another")
    write(tmp_path, {"test": job(login(SHARED), step("npm test", ""), **OIDC)}, "pull_request", "ci")
    assert "Production job `zone.yml/live`" in messages(tmp_path, "credentials.scoped")


def test_a_role_and_its_secret_have_one_result(tmp_path):
    write_production(tmp_path)
    write(tmp_path, {"go": job(login(SHARED), step("zork frobnicate", ""), **OIDC)}, file="another")
    write(tmp_path, {"test": job(login(SHARED), step("npm test", ""), **OIDC)}, "pull_request", "ci")
    results = [each for each in auditing.audit(tmp_path).results if each.control == "credentials.scoped"]
    assert [each.status for each in results if "ci.yml" in each.subject] == ["fail"]


@pytest.mark.parametrize(
    ("inputs", "status"),
    [
        ({"branch": "env/dev/blue"}, "no"),
        ({"folder": "terraform/staging"}, "no"),
        ({"values": "envs/test.tfvars"}, "no"),
        ({"aws-account": "dev"}, "no"),
        ({"branch": "staging"}, "named"),
        ({"ref": "release/staging"}, "named"),
        ({"source-path": "env/dev/blue"}, "named"),
        ({"ecr-account": "dev"}, "named"),
        ({"folder": "apps/preview"}, "named"),
        ({"folder": "src/test"}, "named"),
        ({"folder": "env/dev", "host": "prod.example"}, "named"),
    ],
)
def test_an_input_of_a_call_counts_more_than_the_name_of_the_workflow(tmp_path, inputs, status):
    declared = {name: {"type": "string"} for name in inputs}
    write(tmp_path, {"go": job(step("zork deploy"))}, {"workflow_call": {"inputs": declared}}, "called")
    call = {"uses": "./.github/workflows/called.yml", "with": inputs, "secrets": "inherit"}
    write(tmp_path, {"own": job(step("zork deploy")), "blue": call}, file="production")
    assert statuses(tmp_path)["blue/go"] == status


@pytest.mark.parametrize("shell", ["zsh {0}", "/bin/bash -e {0}", "nix develop -c bash {0}"])
@pytest.mark.parametrize(("target", "status"), [("prod", "named"), ("staging", "no")])
def test_other_posix_shells_are_evaluated(tmp_path, shell, target, status):
    write(tmp_path, {"go": job(step(f"source tools.sh\nzork apply app {target}", "KUBECONFIG", shell=shell))})
    assert statuses(tmp_path)["go"] == status


@pytest.mark.parametrize(
    "body",
    [
        'helm "${@:2}"',
        "helm ${@:2:5}",
        'local rest=("${@:2}"); helm "${rest[@]}"',
        "local rest=(${@:2}); helm ${rest[*]}",
    ],
)
def test_a_function_passes_its_remaining_arguments(tmp_path, body):
    write(tmp_path, {"go": job(step(f"run() {{ {body}; }}\nrun chart upgrade shop . -n production", "KUBECONFIG"))})
    assert statuses(tmp_path)["go"] == "scope"


@pytest.mark.parametrize(
    ("path", "stages"), [("infra/dev/main", {"other"}), ("/dev/null", set()), ("of=/dev/sda", set())]
)
def test_a_folder_named_dev_is_no_device(path, stages):
    assert stages_of_arguments([path]) == stages


@pytest.mark.parametrize(
    ("title", "stages"),
    [
        ("Create test environment", {"other"}),
        ("reset-integration-env", {"other"}),
        ("Test environment", set()),
        ("Deploy and test environment", set()),
        ("Smoke test environment", set()),
        ("Set up CI environment", set()),
    ],
)
def test_an_activity_before_the_word_environment_names_a_stage(title, stages):
    assert stages_of_title(title) == stages
