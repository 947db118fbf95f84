"""A likely deployment gets real results. Any other possible change of production is one question."""

import subprocess

import msgspec
import pytest

from auditor.model.configuration import Production, Scope
from tests import auditing
from tests.analysis.production.neighbors import MANUAL, PRODUCTION, call, unknown_controls
from tests.analysis.readiness.teams import Team, find_row
from tests.analysis.steps.effects.surrounding_steps import CHECKOUT, results
from tests.helpers.workflows import DECLARED, SERVER, job, statuses, step, write

SIGNED = "signatures.release_signs_digest"
MANIFEST = """apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, namespace: shop}
spec: {template: {spec: {containers: [{name: shop, image: "ghcr.io/acme/shop:1"}]}}}
"""


@pytest.mark.parametrize(
    "work", [step("transfer", "PROD_KEY"), step("npx prisma migrate deploy", "DATABASE_URL")], ids=["unread", "known"]
)
def test_a_possible_change_beside_a_deployment_is_one_question(tmp_path, work):
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {"other": job(work)}, MANUAL, "extra")
    assert unknown_controls(tmp_path, "extra.yml/other") - {"credentials.scoped"} == {"duties.production_gated"}


def test_a_deployment_without_a_target_keeps_its_service_from_being_ready(tmp_path):
    team = Team(tmp_path)
    team.edit("auditor.yaml", "namespaces: [prod]", "branches: [main]")
    worker = step("helm upgrade worker chart --set image.tag=latest", "WORKER_KUBECONFIG")
    write(tmp_path / "my-org/shop", {"worker": job(worker)}, file="worker")
    cells = find_row(auditing.audit(tmp_path)).prerequisites
    assert {name for name, cell in cells.items() if cell.mark != "unknown"} <= {"migrations"}


@pytest.mark.parametrize(
    ("app", "expected"),
    [("${{ secrets.STAGE_APP }}", "named"), ("acme-dev-shop", "assumed"), ("shop-stage", "unknown")],
)
def test_the_name_of_a_workflow_outweighs_only_weak_signs(tmp_path, app, expected):
    write(tmp_path, {"go": job(step(f"zork deploy {app}"))}, file="deploy-prod")
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize(
    ("host", "expected"), [("shop.example", "assumed"), ("www.shop.example", "assumed"), ("qa.shop.example", "no")]
)
def test_the_stage_of_one_branch_does_not_hide_another(tmp_path, host, expected):
    steps = [
        step(f'echo "SITE={name}" >> $GITHUB_ENV', "", **{"if": f"github.ref_name {operator} 'main'"})
        for name, operator in (("staging.shop.example", "!="), (host, "=="))
    ]
    write(tmp_path, {"go": job(*steps, step("aws s3 sync dist s3://$SITE", "AWS_SECRET_ACCESS_KEY"))}, "push")
    assert statuses(tmp_path) == {"go": expected}


def test_a_comparison_that_excludes_a_stage_does_not_name_it(tmp_path):
    write(tmp_path, {"go": job(step("zork deploy \"${{ vars.TARGET != 'preview' && vars.TARGET || '' }}\""))})
    assert statuses(tmp_path) == {"go": "assumed"}


@pytest.mark.parametrize(("inputs", "expected"), [({"zork-version": "4"}, "named"), ({}, "unknown")])
def test_an_action_can_log_in_for_a_later_command(tmp_path, inputs, expected):
    login = step(
        "zork/zork-action@v1", "", name="Install", **{"with": {"token": "${{ secrets.ZORK_TOKEN }}", **inputs}}
    )
    write(tmp_path, {"go": job(login, step("zork up --channel production", ""))}, file="production")
    assert statuses(tmp_path) == {"go": expected}


def test_a_migration_does_not_hide_the_containers_that_a_runner_starts(tmp_path):
    steps = [step("docker compose up -d", ""), step("npx prisma migrate deploy", "")]
    write(tmp_path, {"deploy": job(*steps, **SERVER)})
    assert statuses(tmp_path) == {"deploy": "assumed"}


@pytest.mark.parametrize(("file", "expected"), [("deploy-production", "fail"), ("update", "unknown")])
def test_the_workflow_names_the_stage_of_a_committed_manifest(tmp_path, file, expected):
    (tmp_path / "deploy").mkdir()
    (tmp_path / "deploy/shop.yaml").write_text(MANIFEST)
    script = 'sed -i "s|image: .*|image: ghcr.io/acme/shop:$GITHUB_SHA|" deploy/shop.yaml\n'
    script += "git add deploy/shop.yaml\ngit commit -m update\ngit push"
    write(tmp_path, {"go": job(CHECKOUT, step(script, ""))}, MANUAL, file)
    assert results(tmp_path, "duties.production_gated") == {expected}
    assert "unknown" not in results(tmp_path, "rollouts.watched")


@pytest.mark.parametrize(("title", "expected"), [("Update the service", "assumed"), ("Check the site", "no")])
def test_the_only_request_of_a_deployment_job_starts_the_deployment(tmp_path, title, expected):
    message = step("curl -d done ${{ secrets.SLACK_WEBHOOK }}", "")
    write(tmp_path, {"deploy": job(step("curl ${{ secrets.UPDATE_URL }}", "", name=title), message)})
    assert statuses(tmp_path) == {"deploy": expected}


@pytest.mark.parametrize(("switch", "is_unknown"), [(False, False), (True, True)])
def test_a_call_can_disable_its_push(tmp_path, switch, is_unknown):
    write(tmp_path, {"image": call("build-docker-image", "REGISTRY_TOKEN", PUBLISH=switch)})
    assert (SIGNED in unknown_controls(tmp_path, "/image")) is is_unknown


def test_an_unread_push_explains_the_deployed_image(tmp_path):
    deploy = job(step("kubectl set image deploy/shop shop=ghcr.io/acme/shop:1", "KUBECONFIG"), needs=["code", "image"])
    code = job(step("acme/actions/build-node@v1", "NPM_TOKEN"))
    write(tmp_path, {"code": code, "image": call("build-docker-image", "REGISTRY_TOKEN"), "deploy": deploy})
    assert SIGNED in unknown_controls(tmp_path, "/image") - unknown_controls(tmp_path, "/code")


@pytest.mark.parametrize("has_image", [False, True])
def test_a_possible_push_beside_a_known_one_is_one_question(tmp_path, has_image):
    image = job(step("docker build -t acme/shop:1 .\ndocker push acme/shop:1" if has_image else "true", ""))
    write(tmp_path, {"ship": PRODUCTION, "image": image, "go": job(step("zork publish", "DOCKERHUB_TOKEN"))})
    unknown = unknown_controls(tmp_path, "/go")
    assert unknown == {"duties.production_gated"} if has_image else SIGNED in unknown


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("aws ecr create-repository --repository-name shop", "no"),
        ("aws s3 cp s3://plans/old $GITHUB_WORKSPACE/old", "no"),
        ("aws s3 cp shop.tfplan s3://plans/", "scope"),
        ("tsx deploy/cli.ts plan release", "scope"),
        ("tsx deploy/cli.ts diff prod", "unknown"),
        ("tsx deploy/cli.ts validate prod", "unknown"),
        ("tsx deploy/cli.ts up prod", "scope"),
        ("zork convert", "unknown"),
    ],
)
def test_a_plan_in_the_production_environment_is_no_deployment(tmp_path, command, expected):
    steps = [step(text, "AWS_SECRET_ACCESS_KEY") for text in ("terraform plan", command)]
    write(tmp_path, {"go": job(*steps, environment="production")}, "pull_request")
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize("title", ["Sync build", "Sync and invalidate"])
def test_copying_a_build_is_a_deployment(tmp_path, title):
    write(tmp_path, {"deploy": job(step("aws s3 sync . s3://shop", "AWS_SECRET_ACCESS_KEY", name=title))})
    assert results(tmp_path, "rollouts.smoke_and_rollback") == {"fail"}


def test_a_dns_record_is_a_change(tmp_path):
    work = step("aws route53 change-resource-record-sets", "AWS_SECRET_ACCESS_KEY")
    write(tmp_path, {"go": job(work)}, MANUAL, "production")
    assert statuses(tmp_path) == {"go": "named"}


@pytest.mark.parametrize(
    "script",
    [
        'curl "${{ secrets.ENV_URL }}" > .env\nflyctl deploy -a shop-staging',
        "for file in common staging; do kubectl apply -f k8s/$file.yaml; done",
    ],
)
def test_the_preparation_of_staging_is_not_production(tmp_path, script):
    write(tmp_path, {"deploy": job(step(script))})
    assert statuses(tmp_path) == {"deploy": "no"}


def test_an_image_for_an_unknown_namespace_can_replace_that_of_production(tmp_path):
    command = "kubectl set image deploy/shop shop=acme/shop:latest -n "
    write(tmp_path, {"ship": job(step(f"{command}production", "KUBECONFIG"))})
    write(tmp_path, {"other": job(step(command + "${{ vars.NS }}", "OTHER_KUBECONFIG"))}, MANUAL, "extra")
    assert "digests.deploy_by_digest" in unknown_controls(tmp_path, "/other")


def test_one_switch_does_not_disable_another_push(tmp_path):
    write(tmp_path, {"image": call("build-docker-image", "REGISTRY_TOKEN", publish=False, docker_push=True)})
    assert SIGNED in unknown_controls(tmp_path, "/image")


@pytest.mark.parametrize(
    "url",
    [
        "api.vercel.com/v1/integrations/deploy/prj_0123456789/abcdef012345",
        "api.netlify.com/build_hooks/000000000000abcdef012345",
        "api.render.com/deploy/srv-1?key=abcdef012345",
        "portainer.example/api/stacks/webhooks/00000000-0000-0000-0000-abcdef012345",
    ],
)
def test_a_literal_hook_deploys_and_is_redacted(tmp_path, url):
    write(tmp_path, {"go": job(step(f"curl -X POST https://{url}", ""))})
    assert statuses(tmp_path) == {"go": "assumed"}
    assert b"abcdef012345" not in msgspec.json.encode(auditing.audit(tmp_path))


def test_an_action_pushes_to_the_repository_of_production(tmp_path):
    push = step("actions-js/push@v1", "", **{"with": {"repository": "acme/production", "branch": "main"}})
    write(tmp_path, {"go": job(CHECKOUT, push)})
    assert statuses(tmp_path) == {"go": "scope"}


def test_an_open_question_does_not_explain_a_production_secret(tmp_path):
    write(tmp_path, {"ship": PRODUCTION})
    write(tmp_path, {"other": job(step("transfer", "PROD_KEY"))}, MANUAL, "extra")
    assert "credentials.scoped" in unknown_controls(tmp_path, "/other")


def test_a_production_job_that_passes_an_image_to_a_deployment_action_deploys(tmp_path):
    work = step("zork/deploy@v1", "ZORK_PAT", **{"with": {"image": "acme/shop:1"}})
    write(tmp_path, {"deploy": job(work)}, file="production")
    assert statuses(tmp_path) == {"deploy": "named"}


def test_a_program_on_the_server_can_name_the_deployment(tmp_path):
    write(tmp_path, {"go": job(step("ssh app@shop.example deploy", "SSH_KEY"))})
    assert results(tmp_path, "rollouts.watched") == {"unknown"}


def test_the_answer_about_an_undecided_branch_keeps_other_assumptions(tmp_path):
    script = 'if [ "$(zork mode)" = go ]; then flyctl deploy -a shop-prod; fi'
    write(tmp_path, {"deploy": job(step("flyctl deploy"))})
    write(tmp_path, {"check": job(step(script, ""))}, "pull_request", "ci")
    assert statuses(tmp_path, Scope(production=Production(jobs=["ci.yml/check"])))["deploy"] == "assumed"


@pytest.mark.parametrize(("inputs", "expected"), [({}, "fail"), ({"healthcheck": "https://shop.example"}, "pass")])
def test_a_push_to_heroku_does_not_wait_for_the_application(tmp_path, inputs, expected):
    inputs = {"heroku_api_key": "${{ secrets.HEROKU_API_KEY }}", **inputs}
    write(tmp_path, {"go": job(step("akhileshns/heroku-deploy@v3", "", **{"with": inputs}))})
    assert results(tmp_path, "rollouts.watched") == {expected}


def test_a_setup_action_can_run_commands(tmp_path):
    work = step("acme/setup-psql@v1", "", **{"with": {"commands": "psql ${{ secrets.DATABASE_URL }} -f schema.sql"}})
    write(tmp_path, {"deploy": job(work, environment="production")})
    assert statuses(tmp_path) != {"deploy": "no"}


def test_the_submodule_of_an_application_is_no_evidence_of_kubernetes(tmp_path):
    write(tmp_path, {"ship": PRODUCTION})
    (tmp_path / ".gitmodules").write_text('[submodule "agent"]\n  path = apps/agent\n  url = ../agent.git\n')
    (tmp_path / "apps/agent").mkdir(parents=True)
    for words in (["init", "-q"], ["update-index", "--add", "--cacheinfo", f"160000,{'1' * 40},apps/agent"]):
        subprocess.run(["git", *words], cwd=tmp_path, check=True)
    assert "unknown" not in results(tmp_path, "signatures.admission_policy")


@pytest.mark.parametrize(("keys", "expected"), [({}, "no"), ({"environment": "live"}, "scope")])
def test_a_new_image_repository_counts_only_for_a_declared_target(tmp_path, keys, expected):
    write(tmp_path, {"production": job(step("aws ecr create-repository --repository-name a", "AWS_KEY"), **keys)})
    assert statuses(tmp_path, DECLARED) == {"production": expected}


@pytest.mark.parametrize("keys", [{"environment": "production"}, {"name": "Production"}, {"name": "Deploy"}])
def test_a_byproduct_does_not_hide_an_unknown_command(tmp_path, keys):
    scripts = ("aws ecr create-repository --repository-name a", "zork frob")
    write(tmp_path, {"go": job(*(step(script, "AWS_SECRET_ACCESS_KEY") for script in scripts), **keys)})
    assert statuses(tmp_path) != {"go": "no"}


def test_a_possible_push_on_a_schedule_is_not_silent(tmp_path):
    image = job(step("docker build -t acme/shop:1 .\ndocker push acme/shop:1", ""))
    write(tmp_path, {"ship": PRODUCTION, "image": image})
    write(
        tmp_path, {"go": job(step("zork publish", "DOCKERHUB_TOKEN"))}, {"schedule": [{"cron": "0 0 * * *"}]}, "extra"
    )
    assert unknown_controls(tmp_path, "extra.yml")


def test_production_can_run_the_unread_image_of_staging(tmp_path):
    deploy = step("kubectl set image deploy/shop shop=acme/shop:1 -n production", "KUBECONFIG")
    write(tmp_path, {"ship": job(deploy)}, MANUAL)
    push = step("acme/docker-release-action@v1", "DOCKERHUB_TOKEN")
    write(tmp_path, {"go": job(push, environment="staging")}, file="extra")
    assert results(tmp_path, SIGNED) == {"unknown"}
