"""An unlisted job counts if it has the command and the target of a listed job, whatever its key is."""

import pytest

from tests.helpers.service_entries import collect, outcomes
from tests.helpers.workflows import job, write, write_file

FLY = "flyctl deploy --remote-only"
ACTION = {"uses": "cloudflare/wrangler-action@v3"}


def fly(secret="FLY_HOTFIX_TOKEN", run=FLY, env=None, **keys):
    return {"run": run, "env": {"FLY_API_TOKEN": f"${{{{ secrets.{secret} }}}}", **(env or {})}, **keys}


def wrangler(secret, **inputs):
    return ACTION | {"with": {"apiToken": f"${{{{ secrets.{secret} }}}}", **inputs}}


def aws(role, region="eu-west-1"):
    inputs = {"role-to-assume": f"arn:aws:iam::{role}", "aws-region": region}
    login = {"uses": "aws-actions/configure-aws-credentials@v4", "with": inputs}
    return job(login, {"run": "aws ecs update-service --service shop"}, permissions={"id-token": "write"})


def update_function(prefix, function="shop", archive="app.zip", *, logs_in=False):
    keys = {"AWS_ACCESS_KEY_ID": f"{prefix}KEY_ID", "AWS_SECRET_ACCESS_KEY": f"{prefix}KEY"}
    env = {name: f"${{{{ secrets.{secret} }}}}" for name, secret in keys.items()}
    step = {"run": f"aws lambda update-function-code --function-name {function} --zip-file fileb://{archive}"}
    inputs = {name.lower().replace("_", "-"): value for name, value in env.items()}
    login = {"uses": "aws-actions/configure-aws-credentials@v4", "with": inputs}
    return job(login, step) if logs_in else job(step | {"env": env})


def kubectl(secret):
    return job({"run": "kubectl apply -f app.yaml", "env": {"KUBECONFIG": f"${{{{ secrets.{secret} }}}}"}})


SHIP, ROLE = job(fly("FLY_API_TOKEN")), aws("111111111111:role/ship")
STORED = {"FLY_APP": "${{ vars.APP }}"}
SAME = {
    "other token": (SHIP, job(fly())),
    "earlier test": (SHIP, job({"run": "npm test"}, fly(name="Hotfix"))),
    "same folder": (job(fly("FLY_API_TOKEN", f"cd api\n{FLY}")), job(fly(**{"working-directory": "api"}))),
    "action": (job(wrangler("CF_API_TOKEN")), job(wrangler("HOTFIX_TOKEN"))),
    "key with an ID": (update_function(""), update_function("ONCALL_")),
    "login with such a key": (update_function("", logs_in=True), update_function("ONCALL_", logs_in=True)),
    "role of the same account": (ROLE, aws("111111111111:role/hotfix")),
}
OTHER = {
    "argument": (SHIP, job(fly(run=f"{FLY} --app blog"))),
    "configuration file": (SHIP, job(fly(run=f"{FLY} -c blog.toml"))),
    "copied file": (SHIP, job({"run": "cp blog.toml fly.toml"}, fly())),
    "edited file": (SHIP, job({"run": "sed -i s/shop/blog/ fly.toml"}, fly())),
    "variable of the step": (SHIP, job(fly(env={"FLY_APP": "blog"}))),
    "variable of the job": (SHIP, job(fly(), env={"FLY_APP": "blog"})),
    "exported variable": (SHIP, job(fly(run=f"export FLY_APP=blog\n{FLY}"))),
    "variable of an earlier step": (SHIP, job({"run": "echo FLY_APP=blog >> $GITHUB_ENV"}, fly())),
    "variable of the environment": (job(fly("FLY_API_TOKEN", env=STORED)), job(fly(env=STORED))),
    "environment": (SHIP, job(fly(), environment="blog")),
    "working directory": (SHIP, job(fly(**{"working-directory": "blog"}))),
    "changed directory": (SHIP, job(fly(run=f"cd blog\n{FLY}\ncd .."))),
    "other repository": (SHIP, job({"uses": "actions/checkout@v4", "with": {"repository": "my-org/blog"}}, fly())),
    "stage in the secret": (SHIP, job(fly("FLY_STAGING_TOKEN"))),
    "stage in the name": (SHIP, job(fly(), name="Deploy to staging")),
    "input": (job(wrangler("CF_API_TOKEN")), job(wrangler("HOTFIX_TOKEN", workingDirectory="blog"))),
    "function": (update_function(""), update_function("ONCALL_", "blog")),
    "account": (ROLE, aws("222222222222:role/ship")),
    "region": (ROLE, aws("111111111111:role/hotfix", "us-east-1")),
    "cluster": (kubectl("KUBECONFIG"), kubectl("TOOLS_KUBECONFIG")),
}


def find_outcome(root, listed, other):
    write(root, {"ship": listed | {"environment": "production"}, "other": other})
    for name, application in (("fly", "shop"), ("blog", "blog")):
        write_file(root, f"{name}.toml", f'app = "{application}"\n')
    return outcomes(collect(root, ["main.yml/ship"]))["other"]


@pytest.mark.parametrize("name", SAME)
def test_the_same_command_and_target_count(tmp_path, name):
    assert find_outcome(tmp_path, *SAME[name]) == "unlisted-same-command"


@pytest.mark.parametrize("name", OTHER)
def test_another_target_does_not_count(tmp_path, name):
    assert find_outcome(tmp_path, *OTHER[name]) in {"assumed", "no", "question", "unlisted"}


def test_other_code_for_the_same_function_is_a_question(tmp_path):
    assert find_outcome(tmp_path, update_function(""), update_function("ONCALL_", archive="fix.zip")) == "question"


@pytest.mark.parametrize(("branch", "counts"), [("hotfix", True), ("beta", False), ("staging", False)])
def test_the_branch_can_name_another_stage(tmp_path, branch, counts):
    write(tmp_path, {"ship": SHIP})
    write(tmp_path, {"other": job(fly())}, {"push": {"branches": [branch]}}, "second")
    assert (outcomes(collect(tmp_path, ["main.yml/ship"]))["other"] == "unlisted-same-command") == counts


PIPELINE = """\
name: release
stages: [run]
jobs:
  ship: {stage: run, image: alpine, secrets: [SHOP_TOKEN], script: ["FLY_API_TOKEN=$SHOP_TOKEN flyctl deploy"]}
  hotfix: {stage: run, image: alpine, secrets: [FLY_API_TOKEN], script: [flyctl deploy]}
  blog: {stage: run, image: alpine, secrets: [FLY_ACCESS_TOKEN], variables: {FLY_APP: blog}, script: [flyctl deploy]}
"""


def test_the_row_applies_to_gocdnext(tmp_path):
    write_file(tmp_path, ".gocdnext/release.yaml", PIPELINE)
    found = outcomes(collect(tmp_path, ["release/ship"]))
    assert found == {"ship": "listed-job", "hotfix": "unlisted-same-command", "blog": "unlisted"}
