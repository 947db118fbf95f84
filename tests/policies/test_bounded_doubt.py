"""An unknown command makes only those results unknown that would change if it changed production."""

import pytest

from tests import auditing
from tests.helpers.workflows import job, step, write

GATE = {"duties.production_gated"}
WATCHED = {"rollouts.watched"}
DEPLOYMENT = WATCHED | {"rollouts.smoke_and_rollback"}
APPROVERS = {"duties.gate_quorum", "duties.author_excluded", "duties.gate_approvers"}
IMAGES = {"digests.deploy_by_digest", "digests.preflight_match"}
MIGRATIONS = {"migrations.forward_only", "migrations.before_deploy"}
ALL = GATE | DEPLOYMENT | APPROVERS | IMAGES | MIGRATIONS
KEY = "AWS_SECRET_ACCESS_KEY"
BUILD = job(step("docker build -t shop .", ""))


def call(name: str) -> dict:
    return {"uses": f"other/ci/.github/workflows/{name}.yml@v1", "secrets": "inherit"}


def unknown(root, name: str = "go") -> set[str]:
    results = auditing.audit(root).results
    return {result.control for result in results if result.status == "unknown" and result.subject.endswith(f"/{name}")}


@pytest.mark.parametrize(
    ("jobs", "expected"),
    [
        ({"go": job(step("python sync.py", KEY))}, GATE | DEPLOYMENT),
        ({"go": job(step("python sync.py", KEY)), "image": BUILD}, GATE | DEPLOYMENT | IMAGES),
        ({"go": job(step("python cleanup.py", KEY)), "image": BUILD}, GATE),
        ({"go": job(step("python cleanup_database.py", KEY))}, GATE | MIGRATIONS),
        ({"go": job(step("$COMMAND", KEY))}, GATE | DEPLOYMENT),
        ({"go": call("lint")}, set()),
        ({"go": call("migrate")}, GATE | APPROVERS | MIGRATIONS),
        ({"go": call("deploy")}, ALL - IMAGES - MIGRATIONS),
        ({"go": call("deploy") | {"with": {"tag": "1"}}}, ALL - MIGRATIONS),
        ({"go": call("notify-slack")}, set()),
        ({"go": call("run")}, ALL),
    ],
)
def test_controls_of_an_open_question(tmp_path, jobs, expected):
    write(tmp_path, jobs)
    assert unknown(tmp_path) & ALL == expected


@pytest.mark.parametrize(
    ("file", "on", "is_unknown"),
    [
        ("main", "push", True),
        ("staging", {"push": {"branches": ["main"]}}, False),
        ("staging", {"push": {"tags": ["v*"]}}, True),
    ],
)
def test_an_unknown_image_of_another_environment_is_no_release(tmp_path, file, on, is_unknown):
    write(tmp_path, {"go": job(step("someone/push-image@v1", "REGISTRY_TOKEN"))}, on, file)
    assert ("signatures.release_signs_digest" in unknown(tmp_path)) == is_unknown


@pytest.mark.parametrize(
    ("test", "expected"), [("", "fail"), ("OK=$(curl localhost)\necho $OK", "fail"), ("./smoke.sh", "unknown")]
)
def test_a_script_on_a_server_can_test_its_deployment(tmp_path, test, expected):
    inputs = {"with": {"key": "${{ secrets.SSH_KEY }}", "script": f"docker run -d ghcr.io/my-org/shop:1\n{test}"}}
    write(tmp_path, {"deploy": job(step("appleboy/ssh-action@v1", "", **inputs))})
    assert {result.status for result in auditing.audit(tmp_path).results if result.control in DEPLOYMENT} == {expected}


def dispatch(repository: str, event: str = "release-published", **keys) -> dict:
    inputs = {"repository": f"acme/{repository}", "event-type": event, "token": "${{ secrets.GH_PAT }}"}
    return job(step("peter-evans/repository-dispatch@v3", "", **{"with": inputs}), **keys)


@pytest.mark.parametrize(
    ("later", "expected", "affected"),
    [
        (dispatch("infra"), GATE, WATCHED),
        (dispatch("shop-docs"), set(), set()),
        (dispatch("infra", "run-renovate"), set(), set()),
        (dispatch("docs-service"), GATE, WATCHED),
        (dispatch("shop-docs", "deploy"), GATE, WATCHED),
        (dispatch("shop-docs", environment="web"), GATE, WATCHED),
        (job(step("zork frob", "ZORK_TOKEN")), GATE, DEPLOYMENT),
    ],
)
def test_a_later_job_with_an_open_question_may_wait(tmp_path, later, expected, affected):
    ship = job(step("kubectl set image deploy/shop shop=acme/shop:1 -n production", "KUBECONFIG"))
    write(tmp_path, {"ship": ship, "go": later | {"needs": "ship"}})
    assert unknown(tmp_path) & ALL == expected
    assert unknown(tmp_path, "ship") & DEPLOYMENT == affected


@pytest.mark.parametrize(("repository", "expected"), [("infra", "unknown"), ("shop-docs", "fail")])
def test_a_dispatch_may_deploy_to_staging(tmp_path, repository, expected):
    image = "ghcr.io/acme/shop:${{ github.ref_name }}"
    jobs = {
        "build": job(step(f"docker build --push -t {image} .", "")),
        "go": dispatch(repository, needs="build"),
        "ship": job(step(f"kubectl set image deploy/shop shop={image} -n production", "KUBECONFIG"), needs="go"),
    }
    write(tmp_path, jobs, {"push": {"tags": ["v*"]}})
    results = auditing.audit(tmp_path).results
    assert {result.status for result in results if result.control == "rollouts.stage_first"} == {expected}


def test_an_unread_workflow_can_look_up_the_released_digest(tmp_path):
    write(tmp_path, {"go": call("deploy") | {"with": {"image": "ghcr.io/acme/shop:v1"}}}, "workflow_dispatch")
    assert unknown(tmp_path) & IMAGES == {"digests.preflight_match"}
