"""Which jobs hold the credentials of production, and which pushes are releases."""

import pytest

from tests.analysis.steps.credentials.jobs import (
    FLY,
    PRODUCTION,
    PUSH,
    TEST,
    audit,
    job,
    not_passed,
    results,
    run,
    secret,
)
from tests.analysis.steps.credentials.jobs import workflow as flow

SCOPED, REQUESTS, KEYS = "credentials.scoped", "pipelines.pr_never_publishes", "credentials.workload_identity"
LOGIN = {"uses": "docker/login-action@v3", "with": {"username": "acme", "password": secret("HUB_TOKEN")}}
TAGS = {"push": {"tags": ["v*"]}}


def push(image: str) -> dict:
    return job(LOGIN, run(f"docker build -t {image} . && docker push {image}"))


def roll_out(namespace: str, image: str, *steps: dict, **keys: object) -> dict:
    command = f"kubectl -n {namespace} set image deploy/shop shop={image}"
    return job(*steps, run(command, KUBECONFIG=f"{namespace.upper()}_CLUSTER_KEY"), **keys)


def text(result) -> str:
    return " ".join(finding.message for finding in result.findings)


def test_a_deployment_for_another_stage_must_not_have_the_password_of_the_production_image(tmp_path):
    image, other = "acme/shop:${{ github.ref_name }}", "acme/shop-qa:${{ github.sha }}"
    report = audit(
        tmp_path,
        release=flow(TAGS, build=push(image), deploy=roll_out("prod", image, needs="build")),
        a=flow(PUSH, build=push(other), deploy=roll_out("qa", other, LOGIN, needs="build")),
    )

    assert "Job `release.yml/build` publishes" in text(results(report, SCOPED)["a.yml/deploy#HUB_TOKEN"])
    assert "long-lived secret `HUB_TOKEN`" in text(results(report, KEYS)["release.yml/build"])
    assert "a.yml/build" not in results(report, KEYS)


def test_the_message_names_the_publisher_that_production_waits_for(tmp_path):
    image = "acme/shop:${{ github.ref_name }}"
    report = audit(
        tmp_path,
        a=flow(PUSH, build=push("acme/shop:latest")),
        release=flow(TAGS, build=push(image), deploy=roll_out("prod", image, needs="build")),
        ci=flow("pull_request", test=job(LOGIN)),
    )

    assert "Job `release.yml/build` publishes" in text(results(report, REQUESTS)["ci.yml/test"])


@pytest.mark.parametrize(("name", "status"), [("SITE_TOKEN_BLUE_SEA_0A12B3C03", "fail"), ("SITE_TOKEN", "unknown")])
def test_a_secret_that_is_named_after_one_resource_has_one_value(tmp_path, name, status):
    def deploy(stage: str, **keys: str) -> dict:
        return job(run(f"pnpm swa deploy dist --env {stage}", SWA_CLI_DEPLOYMENT_TOKEN=name), **keys)

    report = audit(
        tmp_path,
        cd=flow(PUSH, staging=deploy("staging", environment="staging"), deploy=deploy("production", **PRODUCTION)),
        ci=flow("pull_request", preview=deploy("preview")),
    )

    assert not_passed(report, REQUESTS) == {"ci.yml/preview": status}
    assert not_passed(report, KEYS) == {"cd.yml/deploy": "fail"}


def test_a_second_production_environment_is_no_sign_of_a_value_for_each_stage(tmp_path):
    cd = flow(PUSH, api=job(FLY, environment="api-production"), web=job(FLY, environment="web-production"))

    report = audit(tmp_path, cd=cd, ci=flow("pull_request", check=job(TEST)))

    assert not_passed(report, SCOPED) == {"ci.yml/check#SHIP": "fail"}


def test_the_value_of_the_repository_can_publish_the_production_image(tmp_path):
    image, deploy = "acme/shop:${{ github.sha }}", "flyctl deploy --image acme/shop:${{ github.sha }} --app shop-"
    cd = flow(
        PUSH,
        build=push(image),
        staging=job(run(deploy + "staging", FLY_API_TOKEN="HUB_TOKEN"), environment="staging", needs="build"),
        deploy=job(run(deploy + "prod", FLY_API_TOKEN="HUB_TOKEN"), needs="build", **PRODUCTION),
    )

    report = audit(tmp_path, cd=cd, ci=flow("pull_request", check=job(LOGIN)))

    assert "Job `cd.yml/build` publishes" in text(results(report, REQUESTS)["ci.yml/check"])


def test_a_job_has_one_unknown_result_that_names_all_secrets(tmp_path):
    def deploy(stage: str) -> dict:
        return job(run(f"flyctl deploy -a shop-{stage}", FLY_API_TOKEN="SHIP", PAY_KEY="PAY_KEY"), environment=stage)

    check = job(run("npx vitest run", A="SHIP", B="PAY_KEY"))
    cd = flow(PUSH, staging=deploy("staging"), deploy=deploy("production"))

    report = audit(tmp_path, cd=cd, ci=flow("pull_request", check=check))

    assert not_passed(report, SCOPED) == {"ci.yml/check#PAY_KEY": "unknown"}
    assert any("`SHIP`" in gap.reason and "`PAY_KEY`" in gap.reason for gap in report.gaps)


def test_a_pull_request_must_not_pass_all_secrets(tmp_path):
    call = {"uses": "other/ci/.github/workflows/e2e-tests.yml@v1", "secrets": "inherit"}

    report = audit(tmp_path, cd=flow(PUSH, deploy=job(FLY)), ci=flow("pull_request", call=call))

    assert "passes all secrets" in text(results(report, REQUESTS)["ci.yml/call"])


@pytest.mark.parametrize(("namespace", "status"), [("preproduction", "fail"), ("pre-prod", "fail"), ("dev", "pass")])
def test_preproduction_is_staging(tmp_path, namespace, status):
    check = job(run(f"kubectl -n {namespace} apply -f app.yaml", KUBECONFIG="OTHER"))

    report = audit(tmp_path, cd=flow(PUSH, deploy=job(FLY)), ci=flow("pull_request", check=check))

    assert results(report, REQUESTS)["ci.yml/check"].status == status


@pytest.mark.parametrize(("event", "is_evaluated"), [(PUSH, False), ("pull_request", True)])
def test_a_workflow_that_follows_only_pushes_does_not_run_for_pull_requests(tmp_path, event, is_evaluated):
    call = {"uses": "other/ci/.github/workflows/deploy.yml@v1", "secrets": "inherit"}
    after = flow({"workflow_run": {"workflows": ["CI"], "types": ["completed"]}}, deploy=call)

    report = audit(tmp_path, ci={"name": "CI"} | flow(event, test=job(TEST)), cd=after)

    assert ("cd.yml/deploy" in results(report, REQUESTS)) == is_evaluated


@pytest.mark.parametrize(("runner", "status"), [("self-hosted", "unknown"), ("ubuntu-24.04", "pass")])
def test_a_test_on_the_runner_of_production_may_read_its_key(tmp_path, runner, status):
    deploy, check = job(FLY) | {"runs-on": "self-hosted"}, job(run("npx vitest run")) | {"runs-on": runner}

    report = audit(tmp_path, cd=flow(PUSH, deploy=deploy), ci=flow("pull_request", check=check))

    assert results(report, REQUESTS)["ci.yml/check"].status == status


@pytest.mark.parametrize(("command", "status"), [("gh release create v1.0.0", "pass"), ("gh issue list", "fail")])
def test_a_release_may_use_the_token_that_pushes_the_production_branch(tmp_path, command, status):
    checkout = {"uses": "actions/checkout@v5", "with": {"token": secret("BOT_TOKEN")}}
    cd = flow(TAGS, deploy=job(checkout, run("git push --force origin HEAD:production")))

    report = audit(tmp_path, cd=cd, other=flow(PUSH, other=job(run(command, GH_TOKEN="BOT_TOKEN"))))

    assert results(report, SCOPED)["other.yml/other#BOT_TOKEN"].status == status


@pytest.mark.parametrize(
    ("body", "is_url"),
    [('{"url": "https://shop.example", "key": "KEY"}', False), ('{"url": "https://shop.example/?key=KEY"}', True)],
)
def test_a_secret_beside_a_url_is_not_in_the_url(tmp_path, body, is_url):
    command = f"curl -d '{body.replace('KEY', secret('API_KEY'))}' https://api.example"

    report = audit(tmp_path, ci=flow(PUSH, call=job(run(command))))

    [result] = results(report, "credentials.not_on_argv").values()
    assert (result.status, "in a URL" in text(result)) == ("fail", is_url)


@pytest.mark.parametrize(
    ("tag", "is_deployed", "is_release"),
    [
        ("branch-${{ inputs.tag }}", False, False),
        ("${{ inputs.branch }}", False, False),
        ("edge", False, False),
        ("edge", True, True),
        ("latest", False, True),
    ],
)
def test_a_manual_push_of_a_branch_is_no_release_unless_it_is_deployed(tmp_path, tag, is_deployed, is_release):
    image, version = f"acme/shop:{tag}", "acme/shop:${{ github.ref_name }}"
    on = {"workflow_dispatch": {"inputs": {"tag": {"type": "string"}, "branch": {"type": "string"}}}}
    jobs = {"deploy": roll_out("prod", image, needs="build")} if is_deployed else {}

    report = audit(
        tmp_path,
        manual=flow(on, build=push(image), **jobs),
        release=flow(TAGS, build=push(version), deploy=roll_out("prod", version, needs="build")),
    )

    assert ("manual.yml/build" in results(report, "signatures.release_signs_digest")) == is_release


def test_the_proven_fix_for_kamal_is_no_waiver(tmp_path):
    (tmp_path / "config").mkdir()
    (tmp_path / "config/deploy.yml").write_text("service: shop\nimage: acme/shop\n")
    deploy = run("kamal deploy --skip-push --version latest", SSH_KEY="SSH_KEY")

    report = audit(tmp_path, cd=flow(PUSH, deploy=job(deploy)), image=flow(PUSH, build=push("acme/shop:latest")))

    fixes = [fix for service in report.services.values() for fix in service.fixes]
    assert any("Other branches then cannot publish the image" in fix.text for fix in fixes)
    assert all(fix.control != "digests.deploy_by_digest" for fix in fixes)
