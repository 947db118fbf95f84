"""Advice agrees with the job and with the rest of the report."""

import pytest
import yaml

from auditor.reports import html, junit, markdown
from auditor.reports.common import shared
from auditor.reports.text import services
from tests import auditing
from tests.analysis.steps.effects.surrounding_steps import results
from tests.helpers.workflows import job, step, write
from tests.policies.advice.reading import advice


def causes(root, control):
    report = auditing.audit(root)
    return shared.unknown_reasons(report, next(result for result in report.results if result.control == control))


def test_a_path_does_not_refer_to_a_control_that_passes(tmp_path):
    write(tmp_path, {"ship": job(step("flyctl deploy", "FLY_API_TOKEN"))})
    report = auditing.audit(tmp_path)
    (service,) = report.services.values()
    *_, last = services.steps(report, service.paths[0])
    assert "credentials.scoped" not in last.text.plain
    assert all(last.text.plain in each.render(report) for each in (html, markdown))


def test_the_fix_for_the_number_of_people_says_each_thing_once(tmp_path):
    for name, event in (("api", "workflow_dispatch"), ("web", "release")):
        write(tmp_path, {name: job(step(f"flyctl deploy -a {name}-prod", "FLY_API_TOKEN"))}, event, name)
    text = advice(tmp_path, "duties.two_people_at_least")
    assert (text.count("Move `FLY_API_TOKEN`"), text.count("in the environment of")) == (1, 2)
    assert "1 or more" not in text


def test_a_job_with_an_unknown_environment_keeps_the_fixes_for_the_number_of_people(tmp_path):
    write(tmp_path, {"ship": job(step("flyctl deploy", "FLY_API_TOKEN"))})
    sync = {"uses": "acme/ci/.github/workflows/lint.yml@v1", "secrets": {"token": "${{ secrets.FLY_API_TOKEN }}"}}
    write(tmp_path, {"lint": sync}, "pull_request", "lint")
    text = advice(tmp_path, "duties.two_people_at_least")
    assert "In `lint.yml/lint`, replace `FLY_API_TOKEN`" in text
    assert "Move `FLY_API_TOKEN`" in text


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("echo ${{ inputs.text }}", "Pass `inputs.text` in `env`"),
        ("${{ inputs.text }}", "If the value is a whole command, offer fixed commands in an input of type `choice`."),
        ("echo ${{ env.TEXT }}", "Replace the expression that inserts `inputs.text`"),
        ('eval "$TEXT"', "Do not insert `inputs.text` into code that a program runs."),
        ('"$TEXT" --now', "Do not use `inputs.text` as a program."),
        ("helm list $TEXT", "Quote the variable that contains `inputs.text`"),
        ("echo ${{ steps.log.outputs.title }}", "Pass the output of `git log` in `env`"),
    ],
)
def test_the_fix_for_text_in_a_command_fits_its_origin(tmp_path, script, expected):
    log = {"id": "log", "run": 'echo "title=$(git log -1 --format=%s)" >> "$GITHUB_OUTPUT"'}
    use = {"run": script, "env": {"TEXT": "${{ inputs.text }}"}}
    steps = {"uses": "actions/checkout@v4"}, log, use, step("flyctl deploy", "FLY_API_TOKEN")
    write(tmp_path, {"ship": job(*steps)}, {"workflow_dispatch": {"inputs": {"text": {"type": "string"}}}})
    assert expected in advice(tmp_path, "duties.two_people_at_least")


def test_a_message_keeps_the_comma_in_the_name_of_a_workflow(tmp_path):
    write(tmp_path, {"test": job({"run": "pytest"})}, "push", "ci")
    workflow = tmp_path / ".github/workflows/ci.yml"
    workflow.write_text(yaml.safe_dump(yaml.safe_load(workflow.read_text()) | {"name": "Build, test"}))
    after = {"workflow_run": {"workflows": ["Build, test"], "types": ["completed"]}}
    write(tmp_path, {"ship": job(step("flyctl deploy", "FLY_API_TOKEN"))}, after)
    assert "after workflow `Build, test`," in findings(tmp_path, "pipelines.main_never_releases")[0].message


def test_the_settings_for_a_matrix_name_no_unused_environment(tmp_path):
    deploy = step("flyctl deploy --app ${{ matrix.app }}", "FLY_API_TOKEN")
    write(tmp_path, {"ship": job(deploy, strategy={"matrix": {"app": ["shop-staging", "shop-prod"]}})})
    text = advice(tmp_path, "duties.production_gated")
    assert "Add one environment per target to job `ship`" in text
    assert "Environments > production" not in text
    assert "NAME stands for each production value" in text


def test_the_hint_for_unknown_waiting_gives_a_pass(tmp_path):
    write(tmp_path, {"deploy": job(step("zork deploy --prod"))})
    (cause,) = causes(tmp_path, "rollouts.watched")
    assert cause.location.startswith(".github/workflows/main.yml:")
    poll = cause.hint.split("`")[1].replace("URL", "https://shop.example/version")
    write(tmp_path, {"deploy": job(step("zork deploy --prod"), step(poll, ""))})
    assert results(tmp_path, "rollouts.watched") == {"pass"}


def test_an_image_of_unknown_origin_has_a_hint(tmp_path):
    write(tmp_path, {"deploy": job(step("kubectl -n prod set image deploy/shop shop=$(zork image)", "KUBECONFIG"))})
    assert "digest" in causes(tmp_path, "digests.deploy_by_digest")[0].hint


@pytest.mark.parametrize("command", ["heroku container:release web -a shop", "aws apprunner start-deployment"])
def test_a_platform_without_a_waiting_command_is_polled(tmp_path, command):
    write(tmp_path, {"deploy": job(step(command))})
    text = advice(tmp_path, "rollouts.watched")
    assert "aws ecs" not in text
    poll = text.split("`")[-2].replace("URL", "https://shop.example/version")
    write(tmp_path, {"deploy": job(step(command), step(poll, ""))})
    assert results(tmp_path, "rollouts.watched") == {"pass"}


def test_a_calling_job_gets_no_steps(tmp_path):
    call = {"uses": "acme/ci/.github/workflows/db_migration.yml@main", "with": {"environment": "production"}}
    write(tmp_path, {"migrate_production": {**call, "secrets": {"creds": "${{ secrets.AZURE_KEY }}"}}})
    text = advice(tmp_path, "credentials.workload_identity")
    assert "called workflow" in text
    assert "jobs:" not in text


def test_a_production_job_in_any_namespace_is_told_to_add_a_gate(tmp_path):
    write(
        tmp_path,
        {
            "deploy-production": job(
                step("kubectl -n website exec deploy/api-prod -- python manage.py sync", "KUBECONFIG")
            )
        },
    )
    assert advice(tmp_path, "duties.production_gated").startswith("Add environment")


def test_the_gate_and_the_migration_get_the_same_environment(tmp_path):
    write(tmp_path, {"deploy": job(step("npx prisma migrate deploy", "PROD_DATABASE_URL"))})
    for control in ("duties.production_gated", "migrations.environment_declared"):
        assert "environment: production" in advice(tmp_path, control)


def test_a_message_for_several_locations_is_written_once(tmp_path):
    steps = [step(f"kubectl -n prod set image deploy/{name} app=acme/shop:v1", "KUBECONFIG") for name in "ab"]
    write(tmp_path, {"deploy": job(*steps)})
    report = auditing.audit(tmp_path)
    first, second = next(each.findings for each in report.results if each.control == "digests.deploy_by_digest")
    assert first.message == second.message
    assert f"{first.message} {second.message}" not in junit.render(report)


def findings(root, control):
    return [each for result in auditing.audit_control(root, control) for each in result.findings]


def call(workflow, inputs):
    return {"uses": f"./.github/workflows/{workflow}.yml", "with": inputs, "secrets": "inherit"}


def write_shared(root, calls, **fields):
    """Write a workflow that deploys, and a job that calls it for each set of inputs."""
    inputs = {name: {"type": "string"} for passed in calls.values() for name in passed}
    deploy = job(step("flyctl deploy -a ${{ inputs.to }}", "FLY_API_TOKEN")) | fields
    write(root, {"deploy": deploy}, {"workflow_call": {"inputs": inputs}}, "ship")
    write(root, {name: call("ship", passed) for name, passed in calls.items()})


STAGES = {"staging": {"to": "staging"}, "production": {"to": "production"}}


@pytest.mark.parametrize(
    ("calls", "environment"),
    [
        (STAGES, "${{ inputs.to }}"),
        ({name: {"node-env": "production", "target": "api", "to": name} for name in STAGES}, "${{ inputs.to }}"),
        ({name: {"mode": "production", "to": name} for name in STAGES}, "${{ inputs.github-environment }}"),
        ({"staging": {"to": "shop-staging"}, "production": {"to": "shop"}}, "${{ inputs.github-environment }}"),
        (
            {"staging": {"mode": "prod", "to": "shop-staging"}, "production": {"mode": "prod", "to": "shop"}},
            "${{ inputs.github-environment }}",
        ),
        ({"production": {"to": "shop", "profile": "test"}}, "production"),
    ],
)
def test_a_called_job_takes_its_environment_from_an_input(tmp_path, calls, environment):
    write_shared(tmp_path, calls)
    (finding,) = findings(tmp_path, "duties.production_gated")
    assert finding.fix.startswith("Add one environment per target" if "$" in environment else "Add environment `prod")
    assert ("Declare input `github-environment`" in finding.fix) == ("github-environment" in environment)
    assert finding.example.endswith(f"environment: {environment}")
    assert ("workflow_call:" in finding.example) == ("github-environment" in environment)


@pytest.mark.parametrize(
    ("value", "events", "environment"),
    [
        ("inputs.stage", {}, "${{ inputs.stage }}"),
        ("inputs.stage || 'production'", {"push": {"branches": ["main"]}}, "${{ inputs.stage || 'production' }}"),
        ("inputs.stage || 'staging'", {"push": {"branches": ["main"]}}, "${{ inputs.stage || 'staging' }}"),
        ("'production'", {}, "production"),
    ],
)
def test_a_manual_start_selects_the_environment(tmp_path, value, events, environment):
    manual = {"workflow_dispatch": {"inputs": {"stage": {"type": "choice", "options": list(STAGES)}}}}
    write(tmp_path, {"deploy": job(step("flyctl deploy -a shop-${{ " + value + " }}"))}, manual | events)
    examples = {finding.example for finding in findings(tmp_path, "duties.production_gated")}
    assert examples == {f"jobs:\n  deploy:\n    environment: {environment}"}


def test_a_job_for_two_stages_keeps_the_name_of_its_secret(tmp_path):
    write_shared(tmp_path, STAGES)
    assert "a separate value of `FLY_API_TOKEN`" in advice(tmp_path, "credentials.scoped")
    assert "also deploys to other environments" in advice(tmp_path, "rollouts.smoke_and_rollback")
    write_shared(tmp_path, STAGES, environment="${{ inputs.to }}")
    assert "fail" not in results(tmp_path, "credentials.scoped")


def test_a_digest_passes_through_called_workflows(tmp_path):
    push = {"id": "push", "uses": "docker/build-push-action@v6", "with": {"push": True, "tags": "ghcr.io/my-org/a:1"}}
    build = job(push) | {"outputs": {"digest": "${{ steps.push.outputs.digest }}"}}
    command = "kubectl -n prod set image deploy/a a=ghcr.io/my-org/a:1"
    write(tmp_path, {"image": build}, "workflow_call", "build")
    write(tmp_path, {"apply": job(step(command))}, "workflow_call", "ship")
    write(tmp_path, {"build": call("build", {}), "ship": call("ship", {}) | {"needs": "build"}})
    assert results(tmp_path, "digests.deploy_by_digest") == {"fail"}
    output, passed = "${{ jobs.image.outputs.digest }}", "${{ needs.build.outputs.digest }}"
    deploy = job(step(command.replace("a:1", "a@${{ inputs.digest }}")))
    write(tmp_path, {"image": build}, {"workflow_call": {"outputs": {"digest": {"value": output}}}}, "build")
    write(tmp_path, {"apply": deploy}, {"workflow_call": {"inputs": {"digest": {"type": "string"}}}}, "ship")
    write(tmp_path, {"build": call("build", {}), "ship": call("ship", {"digest": passed}) | {"needs": "build"}})
    assert results(tmp_path, "digests.deploy_by_digest") == {"pass"}
