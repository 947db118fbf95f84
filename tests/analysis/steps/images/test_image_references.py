"""Images that deployments take from other jobs, and pushes whose names or tags are not literal."""

import pytest

from tests import auditing
from tests.analysis.steps.images.references import LOGIN, deploy, push
from tests.analysis.steps.images.released import DIGEST, IMAGE, PUSH, SIGNED, TAGGED, add_file, audit, build_and_deploy
from tests.helpers.workflows import job, read_job, step, write

EXPORTED = "digests.build_exports_digest"
VERSIONS = {"push": {"tags": ["v*"]}}
COMPOSE = step('ssh deploy@shop.example "cd /srv && docker compose pull && docker compose up -d"', "SSH_KEY")


def messages(root) -> str:
    return " ".join(finding.message for result in auditing.audit(root).results for finding in result.findings)


@pytest.mark.parametrize("command", [COMPOSE, step("shipit deploy --tag $VERSION")])
@pytest.mark.parametrize(
    ("file", "outputs", "status"),
    [
        ("main", {}, "fail"),
        ("monitoring", {}, "unknown"),
        ("main", {"id": "${{ steps.push.outputs.digest }}"}, "unknown"),
    ],
)
def test_no_digest_reaches_another_workflow(tmp_path, command, file, outputs, status):
    write(tmp_path, {"build": job(push(TAGGED), outputs=outputs)}, file="image")
    deploy(tmp_path, command, file)
    assert audit(tmp_path, DIGEST) == [{"deploy": status}]


@pytest.mark.parametrize(
    ("option", "status"),
    [
        (f"--image {TAGGED}", "fail"),
        ("--image-tag=$VERSION", "fail"),
        (f"--image {IMAGE}@$ID", "unknown"),
        ("--image $REFERENCE", "unknown"),
        ("--image debian-12", None),
        ("--tag $VERSION", None),
    ],
)
def test_an_unknown_command_receives_an_image(tmp_path, option, status):
    deploy(tmp_path, step(f"shipit deploy {option}"))
    assert audit(tmp_path, DIGEST)[0].get("deploy") == status


def test_a_template_receives_the_tag_of_another_workflow(tmp_path):
    write(tmp_path, {"build": job(push(f"{IMAGE}:latest"))}, file="image")
    inputs = {"resourceGroupName": "shop", "template": "main.bicep", "parameters": "imageNameTag=latest"}
    deploy(tmp_path, step("azure/arm-deploy@v2") | {"with": inputs})
    assert audit(tmp_path, DIGEST, SIGNED) == [{"deploy": "fail"}, {"build": "fail"}]


def test_a_deployment_with_docker_pushes_nothing(tmp_path):
    build_and_deploy(tmp_path, PUSH, LOGIN, step("someone/docker-deployment@v1", "SSH_KEY"))
    assert audit(tmp_path, SIGNED) == [{"build": "fail"}]


@pytest.mark.parametrize(("verb", "expected"), [("prune", {}), ("upload", {"work": "unknown"})])
def test_a_verb_shows_what_a_command_does_with_images(tmp_path, verb, expected):
    write(tmp_path, {"work": job(LOGIN, step(f"zork image {verb}", ""))}, VERSIONS)
    assert audit(tmp_path, SIGNED) == [expected]


@pytest.mark.parametrize(("code", "status"), [("", "fail"), ("sign(name)", "unknown")])
def test_a_script_pushes_the_tag_that_it_receives(tmp_path, code, status):
    add_file(tmp_path, "build.py", f'run(["docker", "push", name])\n{code}')
    command = step("python build.py --repo registry.example --tag ${{ github.ref_name }}", "")
    write(tmp_path, {"build": job(step("actions/checkout@v4", ""), LOGIN, command)}, VERSIONS)
    assert audit(tmp_path, SIGNED) == [{"build": status}]
    assert "${image}" not in messages(tmp_path)


def test_a_stored_reference_is_no_version_but_can_be_latest(tmp_path):
    write(tmp_path, {"build": job(push("${{ secrets.IMAGE }}"))})
    exported, released = audit(tmp_path, EXPORTED, "pipelines.main_never_releases")
    assert (exported, list(released.values())) == ({}, ["unknown"])


@pytest.mark.parametrize(("prefix", "status"), [("", "pass"), ("${{ secrets.REGISTRY }}/web@", "fail")])
def test_a_digest_does_not_contain_the_secret_in_the_name(tmp_path, prefix, status):
    outputs = {"digest": prefix + "${{ steps.push.outputs.digest }}"}
    build = job(push("${{ secrets.REGISTRY }}/web:1.2.3"), outputs=outputs)
    write(tmp_path, {"build": build, "scan": job({"run": "trivy image web:1.2.3"}, needs="build")}, VERSIONS)
    assert audit(tmp_path, EXPORTED) == [{"build": status}]


def test_format_shows_the_name_and_the_tag(tmp_path):
    write(tmp_path, {"build": job(push("${{ format('r.example/{0}:{1}', 'web', github.ref_name) }}"))}, VERSIONS)
    assert "pushes `r.example/web`" in messages(tmp_path)


def test_actions_for_kaniko_push_by_default(tmp_path):
    inputs = {"image": IMAGE, "tag": "${{ github.sha }}", "tag_with_latest": True}
    write(tmp_path, {"build": job({"uses": "someone/kaniko@v1", "with": inputs})})
    assert f"publishes `{IMAGE}:latest`" in messages(tmp_path)


@pytest.mark.parametrize(("environment", "expected"), [("Production", {"build": "fail"}), ("staging", {})])
def test_an_image_of_the_production_environment_needs_a_signature(tmp_path, environment, expected):
    site = job(step("firebase deploy"), environment="production")
    write(tmp_path, {"build": job(push(f"{IMAGE}:latest"), environment=environment), "site": site})
    assert audit(tmp_path, SIGNED) == [expected]


def test_another_repository_may_deploy_an_image(tmp_path):
    inputs = {"repository": "shop/servers", "event-type": "deploy", "token": "${{ secrets.PAT }}"}
    start = job({"uses": "peter-evans/repository-dispatch@v3", "with": inputs}, needs="build")
    write(tmp_path, {"build": job(push(TAGGED)), "start": start})
    assert audit(tmp_path, SIGNED) == [{"build": "unknown"}]


def test_production_deploys_only_its_own_tag(tmp_path):
    own = f"{IMAGE}:prod-${{{{ github.sha }}}}"
    write(tmp_path, {"build": job(push(own))}, file="one")
    write(tmp_path, {"other": job(push(TAGGED), environment="sandbox")}, file="two")
    deploy(tmp_path, step(f"kubectl set image deployment/web web={own}"))
    assert audit(tmp_path, SIGNED) == [{"build": "fail"}]


def test_helm_waits_in_order_to_roll_back(tmp_path):
    assert read_job(tmp_path, "helm upgrade web shop/web --rollback-on-failure").touches[0].waits == "release"


def test_a_recursive_function_pushes_an_image(tmp_path):
    script = f'ship() {{ if zork "$1"; then ship base; fi; docker push {IMAGE}:$1; }}\nship web'
    assert {publish.tag for publish in read_job(tmp_path, script).publishes} == {"base", "web"}
