"""Which secrets and images other stages and branches may share with production."""

import pytest

from tests.analysis.steps.credentials.jobs import PRODUCTION, PUSH, audit, job, run
from tests.analysis.steps.credentials.jobs import workflow as flow
from tests.analysis.steps.credentials.reach import SCOPED, SHIP, status


def deploy(stage, name):
    return run(f"sls deploy --stage {stage}", AWS_SECRET_ACCESS_KEY=f"AWS_{stage.upper()}_KEY", PAY_KEY=name)


@pytest.mark.parametrize(
    ("name", "fails"),
    [
        ("STRIPE_PROD_KEY", True),
        ("STRIPE_KEY", False),
        ("STRIPE_NON_PROD_KEY", False),
        ("STRIPE_LIVE_KEY", True),
        ("MAINNET_PRIVATE_KEY", True),
        ("PROD_LIVE_CHAT_KEY", True),
        ("LIVE_CHAT_API_KEY", False),
        ("MAINNET_RPC_URL", False),
    ],
)
def test_a_deployment_to_another_stage_must_not_get_a_secret_named_after_production(tmp_path, name, fails):
    report = audit(tmp_path, a=flow(PUSH, go=job(deploy("prod", name))), b=flow(PUSH, go=job(deploy("dev", name))))

    assert (status(report, SCOPED, f"b.yml/go#{name}") == "fail") == fails


@pytest.mark.parametrize(("name", "expected"), [("STRIPE_PROD_KEY", "fail"), ("STRIPE_DEV_KEY", "pass")])
def test_a_step_for_a_side_branch_must_not_get_a_secret_named_after_production(tmp_path, name, expected):
    steps = [
        deploy("dev", name) | {"if": "github.ref == 'refs/heads/dev'"},
        deploy("prod", "STRIPE_PROD_KEY") | {"if": "github.ref == 'refs/heads/main'"},
    ]
    report = audit(tmp_path, cd=flow({"push": {"branches": ["dev", "main"]}}, go=job(*steps)))

    assert status(report, SCOPED, "cd.yml/go#STRIPE_PROD_KEY") == expected


@pytest.mark.parametrize(
    ("on", "keys", "expected"),
    [("push", {}, "fail"), (PUSH, {}, "pass"), ("push", {"if": "github.ref == 'refs/heads/main'"}, "pass")],
)
def test_an_image_does_not_justify_the_deployment_key_on_every_branch(tmp_path, on, keys, expected):
    steps = [run("flyctl auth docker", FLY_API_TOKEN="SHIP"), run("docker build --push -t registry.fly.io/shop:db .")]
    report = audit(tmp_path, cd=SHIP, db=flow(on, image=job(*steps, **keys)))

    assert status(report, SCOPED, "db.yml/image#SHIP") == expected


@pytest.mark.parametrize(
    ("staged", "built", "deployed", "expected"),
    [
        ("acme/shop-stg", "acme/shop", "acme/shop", "pass"),
        ("acme/shop-stg", "acme/shop", "acme/shop-stg", "fail"),
        ("acme/dev-portal", "acme/dev-portal", "acme/dev-portal", "fail"),
        ("acme/staging/shop", "acme/prod/shop", "acme/prod/shop", "pass"),
        ("acme/dev-portal", "acme/shop", "acme/shop", "fail"),
        ("acme/code-sandbox", "acme/shop", "acme/shop", "fail"),
        ("acme-dev/tool", "acme-dev/shop", "acme-dev/shop", "fail"),
    ],
)
def test_latest_of_a_separate_image_for_staging_is_no_release(tmp_path, staged, built, deployed, expected):
    build = "docker build --push -t eu-docker.pkg.dev/{} .".format
    start = run(f"kubectl set image deploy/a a=eu-docker.pkg.dev/{deployed}:$GITHUB_SHA", KUBECONFIG="SHIP")
    report = audit(
        tmp_path,
        cd=flow("workflow_dispatch", go=job(run(build(f"{built}:$GITHUB_SHA")), start, **PRODUCTION)),
        staging=flow(PUSH, staging=job(run(build(f"{staged}:latest")))),
    )

    assert status(report, "pipelines.main_never_releases", "staging.yml") == expected
