"""Results for deployments that a dispatch starts, and for images that a Terraform module selects."""

import pytest

from tests.analysis.steps.effects.servers import results
from tests.helpers.workflows import job, step, write, write_file

SEND = step("gh workflow run deploy.yml", "GH_TOKEN")
RELEASE = step("googleapis/release-please-action@v4", "")
PUSHES = {"push": {"branches": ["main"], "tags": ["v*"]}}
BUILDER = (
    'module "app" {\n  source = "git::https://example.com/a.git"\n  dockerfile = "Dockerfile"\n  tag = local.tag\n}\n'
)
LOOKUP = 'data "aws_ecr_image" "app" {\n  %s = local.value\n}\n'
DIGEST = "${aws_ecr_repository.app.repository_url}@${data.aws_ecr_image.app.image_digest}"


@pytest.mark.parametrize(
    ("on", "sender", "expected"),
    [
        (PUSHES, job(SEND), "fail"),
        (PUSHES, job(SEND, environment="production"), "unknown"),
        (PUSHES, job(SEND, **{"if": "startsWith(github.ref, 'refs/tags/')"}), None),
        (PUSHES, job(RELEASE, SEND), "fail"),
        (PUSHES, job(RELEASE | {"id": "r"}, SEND | {"if": "steps.r.outputs.release_created"}), None),
        ("workflow_dispatch", job(SEND), None),
    ],
)
def test_a_dispatch_after_a_push_changes_production(tmp_path, on, sender, expected):
    write(tmp_path, {"send": sender}, on)
    write(tmp_path, {"deploy": job(step("flyctl deploy --app shop-prod"))}, "workflow_dispatch", "deploy")
    found = results(tmp_path, "pipelines.main_never_releases")
    assert {name.partition("#")[2]: status for name, status in found.items()}.get("deploy.yml") == expected


@pytest.mark.parametrize(
    ("block", "image", "expected"),
    [
        (BUILDER, "${module.app.url}:${local.tag}", "fail"),
        (BUILDER, "${module.app.url}:${local.other}", "unknown"),
        (BUILDER + LOOKUP % "image_tag", DIGEST, "fail"),
        (BUILDER + LOOKUP % "image_digest", DIGEST, "unknown"),
    ],
)
def test_a_module_selects_its_image_by_a_tag(tmp_path, block, image, expected):
    write(tmp_path, {"deploy": job(step("terraform apply -auto-approve"), environment="production")})
    write_file(tmp_path, "main.tf", f'{block}resource "aws_lambda_function" "app" {{\n  image_uri = "{image}"\n}}\n')
    assert results(tmp_path, "digests.deploy_by_digest") == {"deploy": expected}


MAIN = {"push": {"branches": ["main"]}}
CREATED = "${{ steps.release.outputs.release_created }}"
VERSION = "${{ steps.release.outputs.tag_name }}"


def use(name, **inputs):
    return {"uses": f"{name}@v4", "with": inputs}


def build(tags="acme/shop:${{ github.sha }}", **inputs):
    return use("docker/build-push-action", push=True, tags=tags, **inputs) | {"id": "build"}


def commit_manifests(edit):
    checkout = use("actions/checkout", repository="acme/gitops", ref="prod", token="${{ secrets.BOT_TOKEN }}")
    return job(build(), checkout, edit, step("git commit -am update && git push", ""))


@pytest.mark.parametrize(
    ("rules", "keys", "expected"),
    [
        (f"type=raw,value=latest\ntype=raw,value={VERSION}", {}, "fail"),
        (f"type=raw,value=latest\ntype=raw,value={VERSION},enable=${{{{ github.ref_name == 'main' }}}}", {}, "fail"),
        ("type=raw,value=latest", {"if": CREATED}, "pass"),
        (f"type=raw,value=latest,enable={CREATED}", {}, "pass"),
        (f"type=semver,value={VERSION}", {}, "pass"),
        (f"type=semver,value={VERSION}\ntype=raw,value=latest", {}, "fail"),
        (f"type=raw,value=1.2.3\ntype=raw,value=latest,enable={CREATED}", {}, "fail"),
        (f"type=sha\ntype=raw,value=1.2.3,enable={CREATED}", {}, "pass"),
        ("type=raw,value=latest,enable=${{ steps.release.outputs.releases_created }}", {}, "pass"),
        ("type=raw,value=1.2.3,enable=${{ !steps.release.outputs.release_created }}", {}, "unknown"),
    ],
)
def test_release_please_does_not_approve_an_independent_image(tmp_path, rules, keys, expected):
    names = use("docker/metadata-action", images="acme/shop", tags=rules) | {"id": "names"}
    image = build("${{ steps.names.outputs.tags }}") | keys
    write(tmp_path, {"go": job(RELEASE | {"id": "release"}, names, image)}, MAIN)
    assert list(results(tmp_path, "pipelines.main_never_releases").values()) == [expected]


@pytest.mark.parametrize(
    ("action", "expected"),
    [
        (build("acme/shop:stable"), "fail"),
        (build("acme/shop:stable") | {"if": CREATED}, "pass"),
        (build("acme/shop:edge"), "pass"),
        (build("acme/shop:1.2.3"), "fail"),
        (build("${{ steps.login.outputs.registry }}/shop:latest"), "fail"),
        (build(f"acme/shop:{VERSION}"), "pass"),
        (build(f"acme/shop:{VERSION},acme/shop:latest"), "unknown"),
        (step("git tag v1.2.3 && git push --tags", ""), "fail"),
        (step("git tag v1.2.3 && git push --tags", "") | {"if": CREATED}, "pass"),
    ],
)
def test_release_please_does_not_approve_an_independent_tag(tmp_path, action, expected):
    write(tmp_path, {"go": job(RELEASE | {"id": "release"}, action)}, MAIN)
    deployment = job(step("kubectl set image -n prod deployment/shop shop=acme/shop:stable"))
    write(tmp_path, {"deploy": deployment}, "workflow_dispatch", "deploy")
    assert list(results(tmp_path, "pipelines.main_never_releases").values()) == [expected]


@pytest.mark.parametrize(("keys", "expected"), [({}, "fail"), ({"if": "needs.first.outputs.new"}, "pass")])
def test_release_please_does_not_approve_an_independent_job(tmp_path, keys, expected):
    first = job(RELEASE | {"id": "release"}, outputs={"new": CREATED})
    write(tmp_path, {"first": first, "go": job(build("acme/shop:latest"), needs="first", **keys)}, MAIN)
    assert list(results(tmp_path, "pipelines.main_never_releases").values()) == [expected]


@pytest.mark.parametrize("command", ["flyctl deploy --app shop-prod", "zork deploy --prod"])
@pytest.mark.parametrize(
    ("keys", "expected"),
    [
        ({}, "fail"),
        ({"if": "github.ref_name == 'main'"}, "fail"),
        ({"if": CREATED}, "pass"),
        ({"if": "steps.release.outputs['web--release_created'] == 'true'"}, "pass"),
        ({"if": "!steps.release.outputs.release_created"}, "unknown"),
        ({"if": "steps.release.outputs.releases_created == 'true'"}, "pass"),
        ({"if": "steps.release.outputs.releases_created"}, "unknown"),
        ({"if": "steps.release.outputs.pr"}, "unknown"),
        ({"if": "contains(github.event.head_commit.message, 'release')"}, "unknown"),
    ],
)
def test_release_please_approves_only_steps_that_require_a_release(tmp_path, command, keys, expected):
    staging = step("flyctl deploy --app shop-staging")
    write(tmp_path, {"go": job(RELEASE | {"id": "release"}, staging, step(command) | keys)}, MAIN)
    assert list(results(tmp_path, "pipelines.main_never_releases").values()) == [expected]


@pytest.mark.parametrize(("keys", "expected"), [({}, "fail"), ({"if": "needs.first.outputs.new"}, "pass")])
def test_release_please_approves_only_calls_that_require_a_release(tmp_path, keys, expected):
    first = job(RELEASE | {"id": "release"}, outputs={"new": VERSION})
    call = {"uses": "./.github/workflows/inner.yml", "secrets": "inherit", "needs": "wait"}
    write(tmp_path, {"first": first, "wait": job(step("ls", ""), needs="first", **keys), "go": call}, MAIN)
    write(tmp_path, {"deploy": job(step("flyctl deploy --app shop-prod"))}, "workflow_call", "inner")
    assert list(results(tmp_path, "pipelines.main_never_releases").values()) == [expected]


def test_staging_can_share_a_script_with_a_release(tmp_path):
    write_file(tmp_path, "ship.sh", 'flyctl deploy --app "shop-$1"\n')
    steps = use("actions/checkout"), step("sh ship.sh staging"), step("sh ship.sh prod") | {"if": CREATED}
    write(tmp_path, {"go": job(RELEASE | {"id": "release"}, *steps)}, MAIN)
    assert "fail" not in results(tmp_path, "pipelines.main_never_releases").values()


def test_an_unread_edit_may_commit_a_digest(tmp_path):
    write(tmp_path, {"go": commit_manifests(use("acme/actions/edit", value="${{ github.sha }}"))}, MAIN)
    assert results(tmp_path, "digests.deploy_by_digest") == {"go": "unknown"}


@pytest.mark.parametrize(("branches", "fails"), [(["main", "staging"], True), (["main"], False)])
def test_side_branches_do_not_need_the_token_for_manifests(tmp_path, branches, fails):
    write(tmp_path, {"go": commit_manifests(use("acme/actions/edit"))}, MAIN)
    image = build(secrets="TOKEN=${{ secrets.BOT_TOKEN }}")
    write(tmp_path, {"image": job(image)}, {"push": {"branches": branches}}, "image")
    assert ("fail" in results(tmp_path, "credentials.scoped").values()) == fails
