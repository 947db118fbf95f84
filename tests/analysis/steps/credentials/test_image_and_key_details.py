"""Images and secrets whose names alone are misleading."""

import pytest

from tests import auditing
from tests.analysis.steps.images.released import SIGNED, audit
from tests.helpers.workflows import job, statuses, step, write

IMAGE = "ghcr.io/acme/shop"


def list_jobs(root):
    return {fact.name: fact for fact in auditing.collect(root).job.values()}


@pytest.mark.parametrize(
    ("command", "secret", "status"),
    [
        ("zork login service", "ZORK", "fail"),
        ("sudo service", "ZORK", "pass"),
        ("zork", "PUBLIC_REPO_PAT", "fail"),
        ("zork", "PUBLIC_ECR_ACCESS_KEY", "fail"),
        ("zork", "DEPLOY_PUBLIC_KEY", "pass"),
        ("zork", "PUBLIC_MAP_KEY", "pass"),
        ("zork", "NEXT_PUBLIC_WALLET_PRIVATE_KEY", "fail"),
        ("zork", "NEXT_PUBLIC_MAP_ACCESS_KEY", "pass"),
    ],
)
def test_secrets_in_arguments(tmp_path, command, secret, status):
    write(tmp_path, {"go": job(step(f"{command} ${secret}", secret))})
    assert audit(tmp_path, "credentials.not_on_argv") == [{"go": status}]


@pytest.mark.parametrize("names", [["MONGO_URI", "MONGO_DB", "COLLECTION_ORDERS", "ORDER_TOPIC"], ["MONGO_DB"]])
def test_names_of_databases_are_no_credentials(tmp_path, names):
    variables = {f"TF_VAR_{name}": f"${{{{ secrets.{name} }}}}" for name in names}
    write(tmp_path, {"go": job(step("terraform apply", env=variables), environment="production")})
    assert [each.name for each in list_jobs(tmp_path)["go"].production_credentials] == names[:1]


def test_the_target_of_a_copy_is_no_credential(tmp_path):
    inputs = {"local": "out", "remote": "${{ secrets.TARGET_ADMIN }}", "password": "${{ secrets.PASSWORD }}"}
    write(tmp_path, {"deploy": job(step("someone/action-scp@v1", "", **{"with": inputs}))})
    assert [each.name for each in list_jobs(tmp_path)["deploy"].production_credentials] == ["PASSWORD"]


def test_the_key_of_any_registry_login_pushes_the_image(tmp_path):
    login = step("someone/cloud-cr-login@v1", "", **{"with": {"json-credentials": "${{ secrets.CLOUD_KEY }}"}})
    write(tmp_path, {"go": job(login, step(f"docker build --push -t {IMAGE} .", ""))})
    assert list_jobs(tmp_path)["go"].publishes[0].credential == "CLOUD_KEY"


def test_a_build_file_can_write_the_digest_to_an_output(tmp_path):
    build = step("dotnet publish /t:PublishContainer -p:ContainerRegistry=r.example", "", id="image")
    sign = step(f"cosign sign --yes {IMAGE}@${{{{ steps.image.outputs.digest }}}}", "")
    write(tmp_path, {"go": job(build, sign, environment="production")})
    assert audit(tmp_path, SIGNED) == [{"go": "unknown"}]


@pytest.mark.parametrize(("tag", "status"), [("v1.2.3", "fail"), ("$GITHUB_SHA", "unknown")])
def test_an_undecided_tag_leaves_the_other_pushes_known(tmp_path, tag, status):
    script = f"""docker build -t {IMAGE}:{tag} -t {IMAGE}:v2.0.0 .; docker push {IMAGE}:{tag}
    if [ "${{{{ vars.CHANNEL }}}}" = main ]; then docker push {IMAGE}:v2.0.0; fi"""
    write(tmp_path, {"go": job(step(script, ""))})
    assert len(list_jobs(tmp_path)["go"].publishes) == 1
    found = audit(tmp_path, "pipelines.main_never_releases", "attestations.promotion_waits", SIGNED)
    assert [set(each.values()) for each in found] == [{status}] * 3


def test_a_pulled_tag_has_the_name_of_its_image(tmp_path):
    write(tmp_path, {"go": job(step(f"docker build --push -t {IMAGE}:latest .", ""), environment="production")})
    assert [each.name for each in list_jobs(tmp_path)["go"].inputs if each.type == "image"] == [f"{IMAGE}:latest"]


@pytest.mark.parametrize("suffix", ["", "-api"])
def test_a_service_runs_the_image_with_the_most_similar_name(tmp_path, suffix):
    write(tmp_path, {"build": job(step(f"docker build --push -t {IMAGE} -t {IMAGE}-api .", ""))}, file="build")
    inputs = {"task-definition": "task.json", "service": f"shop{suffix}", "cluster": "production"}
    write(tmp_path, {"go": job(step("aws-actions/amazon-ecs-deploy-task-definition@v1", **{"with": inputs}))})
    assert list_jobs(tmp_path)["go"].touches[0].images[0].key == IMAGE + suffix


@pytest.mark.parametrize(("event", "is_named"), [("workflow_call", False), ("workflow_dispatch", True)])
def test_a_compared_input_needs_a_person_who_enters_it(tmp_path, event, is_named):
    guard = step("echo careful", "", **{"if": "inputs.environment == 'PROD'"})
    on = {event: {"inputs": {"environment": {"type": "string", "default": "DEV"}}}}
    write(tmp_path, {"go": job(guard, step("echo ${{ inputs.environment }}; flyctl deploy"))}, on)
    assert (statuses(tmp_path)["go"] == "named") == is_named
