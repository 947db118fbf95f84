"""An image for another environment is a release only if production can run it."""

import pytest

from tests.analysis.production.stage_jobs import LOGIN, push
from tests.analysis.steps.effects.servers import messages, results
from tests.helpers.workflows import MAIN, job, step, write

SIGNED = "signatures.release_signs_digest"
UNREAD = {"uses": "other/docker-release@v1", "env": {"PASSWORD": "${{ secrets.DOCKERHUB_TOKEN }}"}}
COMMIT = "acme/shop:${{ github.sha }}"


def deploy(*images: str) -> dict:
    return step("\n".join(f"kubectl -n prod set image deploy/a a={image}" for image in images), "KUBECONFIG")


@pytest.mark.parametrize(
    ("steps", "environment", "on", "expected"),
    [
        ([UNREAD], "staging", MAIN, None),
        ([push(COMMIT)], "staging", MAIN, None),
        ([], "staging", MAIN, "unknown"),
        ([UNREAD | {"uses": "other/docker-promote@v1"}], "staging", MAIN, "unknown"),
        ([UNREAD], "blue", MAIN, "unknown"),
        ([UNREAD], "staging", "release", "unknown"),
    ],
)
def test_an_unread_action_for_staging_pushes_no_release(tmp_path, steps, environment, on, expected):
    write(tmp_path, {"go": job(*steps, deploy(COMMIT), environment="production")})
    start = step(f"kubectl set image deploy/a a={COMMIT}", "KUBECONFIG")
    write(tmp_path, {"team": job(UNREAD, start, environment=environment)}, on, "team")
    assert results(tmp_path, SIGNED).get("team") == expected


@pytest.mark.parametrize(("build", "expected"), [(UNREAD, "unknown"), (push(COMMIT), "pass")])
def test_an_unread_action_for_staging_can_push_latest(tmp_path, build, expected):
    write(tmp_path, {"go": job(push(COMMIT), deploy(COMMIT), environment="production")}, "workflow_dispatch")
    start = step(f"kubectl set image deploy/a a={COMMIT}", "KUBECONFIG")
    write(tmp_path, {"team": job(build, start, environment="staging")}, MAIN, "team")
    assert list(results(tmp_path, "pipelines.main_never_releases").values()) == [expected]


def test_an_unread_action_for_staging_can_push_the_image_that_production_pulls(tmp_path):
    write(tmp_path, {"go": job(deploy("acme/shop:latest"))}, "workflow_dispatch")
    write(tmp_path, {"build": job(push("acme/shop:latest"))}, MAIN, "image")
    start = step("kubectl set image deploy/a a=acme/shop:latest", "KUBECONFIG")
    write(tmp_path, {"team": job(UNREAD, start, environment="staging")}, MAIN, "team")
    assert results(tmp_path, SIGNED).get("team") == "unknown"


def test_an_environment_without_a_deployment_does_not_explain_an_unread_action(tmp_path):
    write(tmp_path, {"go": job(UNREAD, deploy(COMMIT), environment="production")})
    write(tmp_path, {"team": job(UNREAD, environment="staging")}, MAIN, "team")
    assert results(tmp_path, SIGNED)["team"] == "unknown"


@pytest.mark.parametrize(
    ("deployed", "builder", "is_release"),
    [
        ("redis:7", "image", False),
        ("redis:7", "dev", True),
        ("acme/tool:1.2.3", "image", True),
        ("docker.io/acme/tool:TAG", "image", True),
        ("${{ vars.IMAGE }}", "image", True),
    ],
)
def test_production_can_have_its_build_in_another_pipeline(tmp_path, deployed, builder, is_release):
    write(tmp_path, {"go": job(deploy("acme/shop:latest", deployed))}, "workflow_dispatch")
    write(tmp_path, {"build": job(push("acme/shop:latest"))}, MAIN, builder)
    write(tmp_path, {"tool": job(push("acme/tool:1.2.3"))}, MAIN, "staging")
    assert ("tool" in results(tmp_path, SIGNED)) == is_release


@pytest.mark.parametrize(("deployed", "is_release"), [("acme/tool:1.2.3", True), ("redis:7", False)])
def test_production_can_build_one_image_and_run_another_from_staging(tmp_path, deployed, is_release):
    write(tmp_path, {"go": job(push(COMMIT), deploy(COMMIT, deployed))})
    write(tmp_path, {"tool": job(push("acme/tool:1.2.3"))}, MAIN, "staging")
    assert ("tool" in results(tmp_path, SIGNED)) == is_release


def test_another_repository_can_call_a_workflow_to_publish_a_release(tmp_path):
    write(tmp_path, {"go": job(LOGIN, push(COMMIT), deploy(COMMIT))})
    on = {"workflow_call": {"inputs": {"version": {"type": "string", "required": True}}}}
    write(tmp_path, {"tool": job(LOGIN, push("acme/tool:${{ inputs.version }}"))}, on, "tool")
    assert "tool" in results(tmp_path, SIGNED)


def add_tag(source: str, tag: str) -> dict:
    return {"run": f"docker buildx imagetools create --tag acme/shop:{tag} {source}"}


@pytest.mark.parametrize(
    ("source", "is_signed", "builds", "expected"),
    [
        ("acme/shop:${{ vars.TESTED }}", True, [], "unknown"),
        ("acme/shop:main", False, [], "fail"),
        ("acme/shop-next:${{ vars.TESTED }}", True, [], "fail"),
        ("acme/shop:main", True, [push("acme/shop:main")], "fail"),
    ],
)
def test_a_copied_tag_can_have_the_signature_of_another_pipeline(tmp_path, source, is_signed, builds, expected):
    sign = [{"run": "cosign sign --yes acme/shop:main"}] if is_signed else []
    write(tmp_path, {"image": job(push("acme/shop:main"), *sign)}, MAIN, "image")
    jobs = {"first": job(LOGIN, *builds), "go": job(add_tag(source, "1.2.3"), needs="first")}
    write(tmp_path, jobs, "workflow_dispatch")
    assert results(tmp_path, SIGNED)["go"] == expected


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("T=qa_$(date +%s)", None),
        ("T=test-runner-$(cat a)", "fail"),
        ("T=dev-portal-v$(cat a)", "fail"),
        ("T=prod_$(date +%s)", "fail"),
        ("T=$(cat test/name)", "fail"),
        ("if [ -f a ]; then T=$(cat a); else T=qa_$(date +%s); fi", "fail"),
        ("T=$(cat a); [ -f b ] && T=qa_$(date +%s)", "fail"),
        ("case $A in a) T=v$(cat a);; *) T=qa_$(date +%s);; esac", "fail"),
    ],
)
def test_an_output_whose_value_names_another_environment_is_no_release_tag(tmp_path, script, expected):
    name = {"id": "name", "run": f'{script}\necho "tag=$T" >> "$GITHUB_OUTPUT"'}
    write(tmp_path, {"go": job(name, add_tag("acme/shop:main", "${{ steps.name.outputs.tag }}"))}, "workflow_dispatch")
    assert results(tmp_path, SIGNED).get("go") == expected


@pytest.mark.parametrize(("first", "named"), [("shop-base", "shop"), ("database", "database")])
def test_a_finding_names_a_base_image_last(tmp_path, first, named):
    login = {"run": "docker login ghcr.io -u ci -p ${{ github.token }}"}
    restart = step("aws ecs update-service --service shop --force-new-deployment", "AWS_SECRET_ACCESS_KEY")
    jobs = {
        "first": job(login, push(f"ghcr.io/${{{{ github.repository_owner }}}}/{first}:latest")),
        "second": job(login, push("ghcr.io/${{ github.repository_owner }}/shop:latest"), needs="first"),
        "go": job(restart, needs="second", environment="production"),
    }
    write(tmp_path, jobs)
    assert f"/{named}:latest`" in messages(tmp_path, "duties.two_people_at_least")
