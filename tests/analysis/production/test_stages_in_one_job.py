"""A job with a production environment can also deploy to another stage, with another key."""

import pytest

from tests.analysis.steps.credentials.jobs import OIDC, audit, job, login, run
from tests.analysis.steps.credentials.jobs import workflow as flow
from tests.analysis.steps.credentials.reach import REQUESTS, status

BRANCHES = {"push": {"branches": ["main", "develop"]}}
LIVE = [login(), run("aws eks update-kubeconfig --name main\nhelm upgrade shop ./chart -n shop-prod")]


def helm(namespace: str, key: str) -> dict:
    return run(f'echo "$KUBE" > kubeconfig\nhelm upgrade shop ./chart --kubeconfig kubeconfig -n {namespace}', KUBE=key)


def fly(app: str, key: str) -> dict:
    return run(f"flyctl deploy --app {app}", FLY_API_TOKEN=key)


def script(stage: str, key: str) -> dict:
    return run(f"zork deploy {stage}", DEPLOY_TOKEN=key)


SLOT = run("az webapp deploy --name shop --slot staging", AZURE_CREDENTIALS="KEY_STG")
SWAP = run("az webapp deployment slot swap --name shop --slot staging", AZURE_CREDENTIALS="SWAP")


@pytest.mark.parametrize(
    ("steps", "key", "expected"),
    [
        ([*LIVE, helm("shop-staging", "KUBECONFIG_STG")], "KUBECONFIG_STG", "pass"),
        ([helm("shop-staging", "KUBECONFIG_STG"), helm("shop", "KUBECONFIG")], "KUBECONFIG", "fail"),
        ([fly("shop-staging", "FLY_STAGING"), fly("shop", "FLY")], "FLY_STAGING", "pass"),
        ([script("staging", "STAGING_TOKEN"), script("production", "LIVE_TOKEN")], "STAGING_TOKEN", "pass"),
        ([helm("shop-staging", "KUBECONFIG_STG")], "KUBECONFIG_STG", "fail"),
        ([helm("shop-staging", "KUBECONFIG_STG"), helm("shop-prod", "KUBECONFIG_STG")], "KUBECONFIG_STG", "fail"),
        ([helm("shop-staging", "KUBECONFIG"), *LIVE], "KUBECONFIG", "fail"),
        ([helm("portal", "KUBECONFIG_DEV"), *LIVE], "KUBECONFIG_DEV", "fail"),
        ([fly("shop", "FLY"), fly("dev-portal", "FLY_DEV_PORTAL")], "FLY_DEV_PORTAL", "fail"),
        ([helm("staging --kube-context prod", "KUBECONFIG_STG"), *LIVE], "KUBECONFIG_STG", "fail"),
        ([SLOT, SWAP], "KEY_STG", "fail"),
    ],
)
def test_the_key_of_the_other_stage_is_no_production_credential(tmp_path, steps, key, expected):
    report = audit(
        tmp_path,
        cd=flow(BRANCHES, deploy=job(*steps, environment="production", **OIDC)),
        ci=flow("pull_request", test=job(run("npx vitest run", TOKEN=key))),
    )

    assert status(report, REQUESTS, "ci.yml/test") == expected


@pytest.mark.parametrize("environment", [{"environment": "production"}, {}])
@pytest.mark.parametrize(
    ("namespace", "key", "expected"),
    [
        ("shop-staging", "KUBECONFIG_STG", "pass"),
        ("shop-staging", "KUBECONFIG", "fail"),
        ("shop-prod", "KUBE_STG", "fail"),
    ],
)
def test_the_key_of_the_other_stage_is_no_stored_key_of_production(tmp_path, environment, namespace, key, expected):
    report = audit(tmp_path, cd=flow(BRANCHES, deploy=job(*LIVE, helm(namespace, key), **environment, **OIDC)))

    assert status(report, "credentials.workload_identity", "cd.yml/deploy") == expected
