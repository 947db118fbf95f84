"""Every role of a chain counts, for the production job and for the other jobs."""

import pytest

from tests.analysis.steps.credentials.jobs import HELM, OIDC, PUSH, audit, job, login, run, secret
from tests.analysis.steps.credentials.jobs import workflow as flow
from tests.analysis.steps.credentials.reach import REQUESTS, status

HUB, PLAN = "arn:aws:iam::111111111111:role/hub", "arn:aws:iam::111111111111:role/plan"
MIDDLE, LAST = "arn:aws:iam::222222222222:role/middle", "arn:aws:iam::222222222222:role/deployer"
OTHER, STAGING = "arn:aws:iam::333333333333:role/deployer", "arn:aws:iam::333333333333:role/staging"
DEPLOY = run(HELM)
BUILD = run("docker build -t $I . && docker push $I".replace("$I", "2.dkr.ecr.eu-west-1.amazonaws.com/shop:1"))


def assume(role: str, inputs: dict) -> dict:
    return login(role) | {"with": login(role)["with"] | inputs}


def chain(role: str) -> dict:
    return assume(role, {"role-chaining": True})


def with_key(role: str, key: str) -> dict:
    return assume(role, {"aws-access-key-id": secret(f"{key}_ID"), "aws-secret-access-key": secret(key)})


@pytest.mark.parametrize(
    ("production", "request_steps", "expected"),
    [
        ([login(HUB), chain(LAST), DEPLOY], [login(LAST)], "fail"),
        ([login(HUB), chain(LAST), run("zork deploy")], [login(PLAN), chain(LAST)], "fail"),
        ([login(LAST), DEPLOY], [login(PLAN), chain(LAST)], "fail"),
        ([login(HUB), chain(LAST), DEPLOY], [login(HUB)], "fail"),
        ([login(HUB), chain(MIDDLE), chain(LAST), DEPLOY], [login(MIDDLE)], "fail"),
        ([login(HUB), chain(secret("TARGET")), DEPLOY], [login(PLAN), chain(secret("TARGET"))], "fail"),
        ([login(MIDDLE), chain("deployer"), DEPLOY], [login(LAST)], "fail"),
        ([with_key(LAST, "A"), DEPLOY], [with_key(LAST, "B")], "fail"),
        ([login(HUB), chain(LAST), run("kamal deploy", SSH_PRIVATE_KEY="BOX")], [login(LAST)], "fail"),
        ([login(HUB), chain(LAST), BUILD, login(MIDDLE), DEPLOY], [login(LAST)], "fail"),
        ([login(HUB), chain(LAST), DEPLOY], [login(PLAN), chain(OTHER)], "pass"),
        ([login(HUB), DEPLOY, chain(LAST)], [login(LAST)], "pass"),
        ([login(HUB), chain(OTHER), login(LAST), DEPLOY], [login(OTHER)], "pass"),
        ([login(HUB), chain(STAGING) | {"if": "vars.TRIAL"}, chain(LAST), DEPLOY], [login(STAGING)], "pass"),
        ([with_key("deployer", "A"), DEPLOY], [with_key("deployer", "B")], "pass"),
    ],
)
def test_a_pull_request_must_not_assume_a_role_of_the_production_chain(tmp_path, production, request_steps, expected):
    report = audit(
        tmp_path,
        cd=flow(PUSH, deploy=job(*production, **OIDC)),
        ci=flow("pull_request", test=job(*request_steps, run("npx vitest run"), **OIDC)),
    )

    assert status(report, REQUESTS, "ci.yml/test") == expected


def sts(role: str) -> str:
    return f'KEYS=$(aws sts assume-role --role-arn "{role}" --role-session-name ci)\n'


def google(name: str) -> dict:
    inputs = {"workload_identity_provider": "pool", "service_account": f"{name}@shop.iam.gserviceaccount.com"}
    return {"uses": "google-github-actions/auth@v3", "with": inputs}


CHECKOUT = {"uses": "actions/checkout@v4"}
ACCOUNT = "ship@shop.iam.gserviceaccount.com"
AS_ACCOUNT = f" --impersonate-service-account={ACCOUNT}"
CONFIGURE = run(f"gcloud config set auth/impersonate_service_account {ACCOUNT}")
CLOUD_RUN = "gcloud run deploy shop-prod --source ."
APPLY = {"run": "terraform apply -var-file prod.tfvars", "env": {"GOOGLE_IMPERSONATE_SERVICE_ACCOUNT": ACCOUNT}}


@pytest.mark.parametrize(
    ("production", "request_steps", "expected"),
    [
        ([login(HUB), run(sts(LAST)), DEPLOY], [login(LAST)], "fail"),
        ([login(HUB), run(sts(LAST) + HELM)], [login(LAST)], "fail"),
        ([login(LAST), DEPLOY], [login(PLAN), run(sts(LAST))], "fail"),
        ([login(HUB), run(sts("$R"), R="TARGET"), DEPLOY], [login(secret("TARGET"))], "fail"),
        ([run(sts(LAST) + "sam deploy", AWS_SECRET_ACCESS_KEY="A")], [login(LAST)], "fail"),
        ([login(HUB), run(sts(LAST)), DEPLOY], [login(PLAN), run(sts(OTHER))], "pass"),
        ([login(HUB), CHECKOUT, run("sh aws.sh")], [login(LAST)], "pass"),
        ([login(HUB), run(sts(OTHER)), login(LAST), DEPLOY], [login(OTHER)], "pass"),
        ([login(HUB), run(sts(STAGING)), DEPLOY], [login(STAGING)], "pass"),
        ([google("hub"), run(CLOUD_RUN + AS_ACCOUNT)], [google("ship")], "fail"),
        ([login(HUB), CHECKOUT, run("sh aws.sh"), DEPLOY], [login(LAST)], "fail"),
        ([google("hub"), CONFIGURE, DEPLOY], [google("ship")], "fail"),
        ([google("hub"), APPLY], [google("ship")], "fail"),
        ([google("ship"), run(CLOUD_RUN)], [google("plan"), CONFIGURE], "fail"),
        ([google("hub"), CHECKOUT, run("sh google.sh")], [google("ship")], "pass"),
        ([google("hub"), run(CLOUD_RUN + AS_ACCOUNT)], [google("plan")], "pass"),
    ],
)
def test_a_script_continues_the_chain(tmp_path, production, request_steps, expected):
    (tmp_path / "aws.sh").write_text(f"{HELM}\n{sts(LAST)}")
    (tmp_path / "google.sh").write_text(f"gcloud storage ls{AS_ACCOUNT}\n{CLOUD_RUN}")
    test_a_pull_request_must_not_assume_a_role_of_the_production_chain(tmp_path, production, request_steps, expected)
