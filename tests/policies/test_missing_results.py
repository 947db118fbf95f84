"""Controls have a result, and no false pass, if an image, a credential or a workflow is only partly known."""

import pytest

from tests import auditing
from tests.analysis.steps.credentials.jobs import FLY, OIDC, PRODUCTION, PUSH, ROLE, audit, job, run, secret
from tests.analysis.steps.credentials.jobs import workflow as flow
from tests.analysis.steps.credentials.reach import GATED, REQUESTS, SCHEDULE, SCOPED, SHIP, status
from tests.analysis.steps.images.deployed import DIGEST, IMAGE, SIGNED, push
from tests.analysis.steps.images.repositories import ECR, KEY, write_files
from tests.policies.pipelines import clone

CHECKOUT = {"uses": "actions/checkout@v4"}
TAG = {"push": {"tags": ["v*"]}}
AWS = {KEY: KEY}
REGISTER = "aws ecs register-task-definition --cli-input-json file://task.json\n"
RUN_TASK = "aws ecs run-task --task-definition shop"


def call(name: str, **keys) -> dict:
    return {"uses": f"acme/ci/.github/workflows/{name}.yml@v1", **keys}


def action(name: str, /, **inputs) -> dict:
    return {"uses": f"{name}@v2", "with": {key.replace("_", "-"): value for key, value in inputs.items()}}


def overall(report, control: str) -> str | None:
    return next((result.status for result in report.results if result.control == control), None)


def task(image: str) -> list[dict]:
    render = action("aws-actions/amazon-ecs-render-task-definition", task_definition="task.json", image=image)
    definition = "${{ steps.render.outputs.task-definition }}"
    start = action("aws-actions/amazon-ecs-deploy-task-definition", task_definition=definition, run_task=True)
    return [{**render, "id": "render"}, {**start, "env": {KEY: secret(KEY)}}]


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        (task("${{ vars.TASK_IMAGE }}"), "fail"),
        ([{**action("someone/find-build"), "id": "find"}, *task("${{ steps.find.outputs.image }}")], "unknown"),
        (task(f"{ECR}:v1"), "fail"),
        (task("postgres:17"), None),
        ([{**push("v1"), "id": "push"}, *task(IMAGE + "@${{ steps.push.outputs.digest }}")], "pass"),
        ([push("v1"), *task("postgres:17")], None),
        ([push("v1"), run(REGISTER + RUN_TASK, **AWS)], "unknown"),
        ([push("v1"), run(RUN_TASK, **AWS)], "unknown"),
        ([run(RUN_TASK, **AWS)], None),
    ],
)
def test_an_ecs_task_has_a_result_if_there_is_evidence_of_an_image(tmp_path, steps, expected):
    report = audit(tmp_path, cd=flow(PUSH, deploy=job(*steps, **PRODUCTION)))

    assert status(report, DIGEST, "cd.yml/deploy") == expected


SCRIPT = job(run("zork deploy", T="ZORK_TOKEN"), **PRODUCTION)
IMAGE_CALL = call("docker-build-push", secrets="inherit")
IMAGE_ACTION = action("someone/docker-build-push", registry_token=secret("REGISTRY_TOKEN"))


@pytest.mark.parametrize(
    ("build", "deployment", "expected"),
    [
        (IMAGE_CALL, SCRIPT, "unknown"),
        (job(IMAGE_ACTION), SCRIPT, "unknown"),
        (IMAGE_CALL, job(run("ssh app@shop.example ./update.sh", T="SSH_KEY"), **PRODUCTION), "unknown"),
        (IMAGE_CALL, job(run("curl -X POST $HOOK", HOOK="DEPLOY_HOOK"), **PRODUCTION), "unknown"),
        (IMAGE_CALL, call("deploy-production", secrets="inherit"), "unknown"),
        (IMAGE_CALL, job(run("vercel deploy --prod", VERCEL_TOKEN="VERCEL_TOKEN")), None),
        (IMAGE_CALL, job(run("aws s3 cp VERSION s3://shop/", **AWS), **PRODUCTION), None),
        (call("npm-build", secrets="inherit"), SCRIPT, None),
        (job(run("npm run build")), SCRIPT, None),
    ],
)
def test_an_unread_deployment_may_run_the_image_of_an_unread_build(tmp_path, build, deployment, expected):
    report = audit(tmp_path, cd=flow(PUSH, build=build, deploy={**deployment, "needs": "build"}))

    assert status(report, DIGEST, "cd.yml/deploy") == expected


RELEASE = IMAGE + ":${{ github.ref_name }}"
SIGN = f"\ncosign sign --yes $(docker inspect --format '{{{{index .RepoDigests 0}}}}' {RELEASE})"


@pytest.mark.parametrize(
    ("name", "script", "expected"),
    [
        ("shop:latest", f"docker tag shop:latest {RELEASE}\ndocker push -a {IMAGE}", "fail"),
        ("shop:latest", f"docker tag shop:latest {RELEASE}\ndocker push {RELEASE}", "fail"),
        (RELEASE, f"docker push {RELEASE}", "fail"),
        (RELEASE, f"docker push --all-tags {IMAGE}", "fail"),
        ("shop:latest", "docker run shop:latest test", None),
    ],
)
def test_a_release_image_from_an_archive_needs_a_signature(tmp_path, name, script, expected):
    export = action("docker/build-push-action", tags=name, outputs="type=docker,dest=/tmp/image.tar")
    build = job(export, action("actions/upload-artifact", name="image", path="/tmp/image.tar"))
    load = [
        action("actions/download-artifact", name="image", path="/tmp"),
        run(f"docker load -i /tmp/image.tar\n{script}"),
    ]
    report = audit(tmp_path, cd=flow(TAG, build=build, publish=job(*load, needs="build")))

    for control in (SIGNED, "attestations.sbom_attested", "attestations.provenance_attested"):
        assert status(report, control, "cd.yml/publish") == expected


@pytest.mark.parametrize(
    ("name", "expected"), [("sync-staging", "unknown"), ("seed-staging", "unknown"), ("build-staging", "fail")]
)
def test_the_name_of_a_staging_job_does_not_prove_that_it_needs_a_production_secret(tmp_path, name, expected):
    other = job(run("zork", A="PROD_DB_URL"), environment="staging")

    assert status(audit(tmp_path, cd=SHIP, a=flow(SCHEDULE, **{name: other})), SCOPED, "a.yml") == expected


@pytest.mark.parametrize(
    ("key", "production", "other", "expected"),
    [
        ("secrets", secret("ROLE_ARN"), secret("ROLE_ARN"), "fail"),
        ("with", ROLE, ROLE, "fail"),
        ("with", ROLE, f"{ROLE}-web", None),
        ("with", f"{ROLE}-readonly", f"{ROLE}-readonly", None),
    ],
)
def test_the_role_of_an_unread_deployment_is_a_production_credential(tmp_path, key, production, other, expected):
    def deploy(stage: str, role: str) -> dict:
        keys = {"with": {"environment": stage}}
        keys[key] = {**keys.get(key, {}), "aws-role-arn": role}
        return flow(PUSH, ship=call("deploy", **keys, **OIDC))

    report = audit(tmp_path, a=deploy("prod", production), b=deploy("dev", other))

    assert status(report, SCOPED, "b.yml") == expected


@pytest.mark.parametrize(("name", "expected"), [("CLUSTER_DEPLOY_KEY", "fail"), ("OTHER_KEY", None)])
def test_a_pull_request_must_not_have_the_key_that_pushes_manifests(tmp_path, name, expected):
    checkout = action("actions/checkout", repository="acme/k8s", ssh_key=secret("CLUSTER_DEPLOY_KEY"))
    script = 'sed -i "s/tag: .*/tag: $GITHUB_SHA/" shop/values.yaml\ngit commit -am Update\ngit push origin main'
    tests = flow("pull_request", test=job(run("pytest", KEY=name)))
    report = audit(tmp_path, cd=flow(PUSH, production=job(checkout, run(script))), ci=tests)

    assert status(report, SCOPED, "ci.yml") == expected


@pytest.mark.parametrize(
    ("files", "remote", "expected"),
    [
        (
            {"CODEOWNERS": "* @other/web", "README.md": "github.com/acme/shop"},
            "https://github.com/acme/shop.git",
            "fail",
        ),
        ({"CODEOWNERS": "* @acme/web @other/web"}, "git@github.com:acme/shop.git", "fail"),
        ({"CODEOWNERS": "* @ACME/web @ana\n# @other/web"}, "https://github.com/acme/shop.git", "pass"),
        ({"CODEOWNERS": "* @other/web"}, "", "pass"),
        ({"CODEOWNERS": "* @acme/web"}, "git@github.com:ana/shop", "unknown"),
        (
            {"CODEOWNERS": "* @acme/web", "README.md": "ana/shop, a fork of acme/shop"},
            "git@github.com:ana/shop",
            "unknown",
        ),
        ({"CODEOWNERS": "* @acme/web", "README.md": "ana/shop-ui"}, "git@github.com:ana/shop", "unknown"),
    ],
)
def test_a_team_of_another_organization_fails_or_is_unknown_in_a_possible_fork(tmp_path, files, remote, expected):
    write_files(tmp_path, files)
    clone(tmp_path, remote)

    assert overall(auditing.audit(tmp_path), "duties.code_owners_valid") == expected


@pytest.mark.parametrize(
    ("on", "keys", "expected"),
    [
        ("pull_request_target", {"permissions": {"contents": "write"}}, "unknown"),
        ("issue_comment", {}, "unknown"),
        ("issue_comment", {"permissions": "write-all"}, "unknown"),
        ("pull_request_target", {"permissions": {"packages": "write", "issues": "write"}}, "unknown"),
        ("pull_request_target", {"permissions": {"contents": "read", "pull-requests": "write"}}, "pass"),
        ("issue_comment", {"permissions": {}}, "pass"),
        ("issue_comment", {"if": "github.event.comment.author_association == 'MEMBER'"}, "pass"),
        ("pull_request", {"permissions": {"contents": "write"}}, "pass"),
    ],
)
def test_outsiders_may_use_the_token_of_an_unread_workflow(tmp_path, on, keys, expected):
    assert status(audit(tmp_path, a=flow(on, go=call("triage", **keys))), REQUESTS, "a.yml") == expected


@pytest.mark.parametrize("name", ["jira", "checks"])
@pytest.mark.parametrize(("key", "expected"), [("JIRA_TOKEN", "unknown"), ("SLACK_WEBHOOK", "pass")])
def test_an_unread_workflow_may_pass_a_secret_as_an_argument(tmp_path, name, key, expected):
    report = audit(tmp_path, a=flow(PUSH, go=call(name, secrets={"key": secret(key)})))

    assert status(report, "credentials.not_on_argv", "a.yml") == expected


@pytest.mark.parametrize(
    ("on", "expected"),
    [
        ({"pull_request": {"branches": ["dev"]}}, "fail"),
        ({"pull_request": {"branches": ["**", "!main", "!live"]}}, "fail"),
        ({"pull_request": {"branches": ["dev"]}, "push": {"branches": ["dev"]}}, "fail"),
        ({"pull_request": {"branches": ["dev", "main"]}}, "pass"),
        ({"pull_request": {"branches": ["*"]}}, "pass"),
        ({"pull_request": {"branches": ["**"]}}, "pass"),
        ({"pull_request": {"branches": ["live"]}}, "pass"),
        ({"pull_request": {"branches": ["dev"]}, "push": None}, "pass"),
        ({"pull_request": None}, "pass"),
        ({"pull_request": {"branches-ignore": ["main", "li*"]}}, "fail"),
        ({"pull_request": {"branches-ignore": ["**"], "types": ["opened", "synchronize", "closed"]}}, "fail"),
        ({"pull_request": {"branches-ignore": ["docs/**"]}}, "pass"),
        ({"push": {"branches-ignore": ["main", "live"]}}, "pass"),
    ],
)
def test_the_checks_of_pull_requests_must_cover_the_main_branch(tmp_path, on, expected):
    clone(tmp_path)
    ship = flow({"push": {"branches": ["live"]}}, deploy=job(FLY, **PRODUCTION))

    assert overall(audit(tmp_path, ci=flow(on, test=job(run("pytest"))), cd=ship), "pipelines.roles") == expected


def test_missing_checks_of_pull_requests_fail_without_production(tmp_path):
    report = audit(tmp_path, cd=flow(PUSH, go=job(run("helm upgrade shop . -n staging", KUBECONFIG="KUBECONFIG"))))

    assert report.no_production is not None
    assert overall(report, "pipelines.roles") == "fail"


@pytest.mark.parametrize(
    ("release", "expected"),
    [
        (action("googleapis/release-please-action", token=secret("PAT")), None),
        (action("cycjimmy/semantic-release-action"), None),
        (run("npx semantic-release"), None),
        (run("npx release-it --ci"), None),
        (run("npx semantic-release --dry-run"), "fail"),
        (action("softprops/action-gh-release", tag_name="nightly"), "fail"),
        (action("helm/chart-releaser-action"), "fail"),
    ],
)
def test_the_check_belongs_in_the_workflow_of_the_release_tool(tmp_path, release, expected):
    image = flow(TAG, build=job(push("${{ github.ref_name }}")))
    report = audit(tmp_path, image=image, release=flow(PUSH, release=job(CHECKOUT, release)))

    assert status(report, "pipelines.main_green_before_tag", "image.yml") == expected


def test_the_report_lists_the_assumption_about_an_unread_build_for_side_branches(tmp_path):
    report = audit(tmp_path, cd=SHIP, a=flow({"push": {"branches": ["feature/**"]}}, build=call("build", **OIDC)))

    assert status(report, GATED, "a.yml") is None
    assert [each for each in report.assumed if "a.yml/build" in each.what and "a.yml/build" in each.line]


def test_an_unread_deployment_uses_the_pushed_tag_that_it_receives(tmp_path):
    (tmp_path / "Dockerfile").write_text("FROM scratch\n")
    deployment = call("deploy-production", secrets="inherit", needs="build", **{"with": {"tag": "v7"}})

    report = audit(tmp_path, cd=flow(PUSH, build=job(push("v7"), push("latest")), deploy=deployment))

    texts = [each.message for result in report.results for each in result.findings]
    assert any(f"uses the image `{IMAGE}:v7`" in text for text in texts)
    assert not any(f"uses the image `{IMAGE}:latest`" in text for text in texts)


COMPUTED_PUSH = 'type=image,"name=ghcr.io/acme/shop",push-by-digest=true,push=${{ fromJson(vars.TAGS).any }}'


@pytest.mark.parametrize(
    ("step", "expected"),
    [
        (action("docker/build-push-action", outputs=COMPUTED_PUSH), "fail"),
        (run(f"docker buildx imagetools create $(jq -r .options tags.json) {IMAGE}@sha256:1"), "fail"),
        (action("docker/build-push-action", outputs="type=image,name=shop,push=false"), "pass"),
        (run(f"docker buildx imagetools create --dry-run $(cat options) {IMAGE}@sha256:1"), "pass"),
    ],
)
def test_a_push_with_computed_options_is_a_publication(tmp_path, step, expected):
    report = audit(tmp_path, ci=flow("pull_request", build=job(step)))

    assert status(report, REQUESTS, "ci.yml/build") == expected


@pytest.mark.parametrize(
    ("command", "expected"),
    [("production v2", "unknown"), ("${{ vars.STAGE }} v2", "unknown"), ("docker compose up -d", "fail")],
)
def test_a_forced_command_of_a_server_may_test_the_release(tmp_path, command, expected):
    step = {**run(f'ssh updater@shop.example "{command}"', KEY="SSH_KEY"), "name": "Deploy"}

    report = audit(tmp_path, cd=flow(PUSH, deploy=job(step, **PRODUCTION)))

    assert status(report, "rollouts.smoke_and_rollback", "cd.yml/deploy") == expected


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("gh release create v1 --draft", "pass"),
        ("gh release create v1 --draft=false", "fail"),
        ("gh release create v1 --draft\ngh release edit v1 --draft=false", "fail"),
        ("gh release edit v1 --draft=${{ vars.KEEP }}", "fail"),
        ("gh release edit v1 --notes Fixed", "pass"),
    ],
)
def test_a_draft_is_a_release_only_when_it_is_published(tmp_path, script, expected):
    report = audit(tmp_path, cd=flow(PUSH, notes=job(run(script))), ship=flow(TAG, deploy=SCRIPT))

    assert status(report, "pipelines.main_never_releases", "cd.yml") == expected


@pytest.mark.parametrize(("name", "expected"), [("deploy", "fail"), ("mirror", None)])
def test_a_job_that_deploys_by_copying_an_image_to_a_private_registry_needs_a_gate(tmp_path, name, expected):
    script = f"docker load -i image.tar\ndocker tag shop {ECR}:latest\ndocker push {ECR}:latest"

    report = audit(tmp_path, main=flow(PUSH, **{name: job(run(script, **AWS))}))

    assert status(report, GATED, f"main.yml/{name}") == expected


@pytest.mark.parametrize("build", [push("v1"), run("npm test")])
def test_a_commit_without_a_stage_word_is_a_question(tmp_path, build):
    checkout = action("actions/checkout", repository="acme/gitops", token=secret("GITOPS_TOKEN"))
    commit = job(checkout, run("date > shop/stamp.yaml\ngit commit -am Update\ngit push origin main"), needs="build")

    report = audit(tmp_path, main=flow(PUSH, build=job(build), bump=commit))

    assert status(report, GATED, "main.yml/bump") == "unknown"


@pytest.mark.parametrize("name", ["sync-staging", "seed", "sync-prod-to-staging"])
@pytest.mark.parametrize(("key", "expected"), [("PROD_DB_URL", "unknown"), ("STAGING_DB_URL", None)])
def test_a_staging_job_of_the_production_pipeline_may_not_need_its_secret(tmp_path, name, key, expected):
    other = job(run("zork fetch", A=key), environment="staging")
    report = audit(tmp_path, cd=flow(PUSH, deploy=job(FLY, **PRODUCTION), **{name: other}))

    assert status(report, SCOPED, f"cd.yml/{name}") == expected


@pytest.mark.parametrize(
    ("line", "is_invalid"),
    [("\tserver: ghcr.io", True), ("\tserver: <%= host %>", True), ("  server: ghcr.io", False), ("<%= a %> b", False)],
)
def test_an_invalid_kamal_file_is_a_gap(tmp_path, line, is_invalid):
    write_files(tmp_path, {"config/deploy.yml": f"image: acme/shop\nregistry:\n{line}\n"})
    report = audit(tmp_path, cd=flow(PUSH, deploy=job(run("kamal deploy", SSH_KEY="SSH_KEY"))))

    assert any("config/deploy.yml:3" in gap.reason for gap in report.gaps) == is_invalid
    assert status(report, GATED, "cd.yml/deploy") == "fail"


@pytest.mark.parametrize("is_one_job", [True, False])
@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("nix build .#image && docker load < result", "fail"),
        ("nix-build -o shop image.nix\ndocker load -i ./shop", "fail"),
        ("nix build .#tools\ndocker load < vendor.tar", None),
        ("nix build .#tools\nrm result\ncurl -o result https://example.com/a.tar\ndocker load < result", None),
        ("nix build .#tools\nmv vendor.tar result\ndocker load < result", None),
        ("nix build .#image\ncp result copy.tar\ndocker load < result", "fail"),
        ("nix build --no-link .#tools\ndocker load < result", None),
    ],
)
def test_a_deployed_image_that_nix_builds_needs_a_signature(tmp_path, script, expected, is_one_job):
    image = f"{IMAGE}:${{{{ github.sha }}}}"
    steps, jobs = [run(script)], {}
    if not is_one_job:
        upload = action("actions/upload-artifact", name="image", path="shop.tgz")
        jobs["build"] = job(*steps, run("docker save shop:latest | gzip > shop.tgz"), upload)
        steps = [action("actions/download-artifact", name="image"), run("docker load < shop.tgz")]
    publish = job(*steps, run(f"docker tag shop:latest {image}\ndocker push {image}"), needs=list(jobs))
    deploy = job(run(f"kubectl -n prod set image deploy/a a={image}", KUBECONFIG="SHIP"), needs="publish")
    report = audit(tmp_path, cd=flow(PUSH, **jobs, publish=publish, deploy=deploy))

    assert status(report, SIGNED, "cd.yml") == expected


def test_an_action_that_commits_corrections_does_not_hide_missing_tests(tmp_path):
    report = audit(tmp_path, ci=flow("pull_request", lint=job(run("npx eslint ."), action("autofix-ci/action"))))

    (result,) = (each for each in report.results if each.control == "pipelines.pr_validates")
    assert any("No recognized test" in finding.message for finding in result.findings)


def test_an_unread_workflow_does_not_hide_the_tag_of_a_manifest_that_a_job_applies(tmp_path):
    (tmp_path / "k8s").mkdir()
    for name in ("applied", "other"):
        (tmp_path / "k8s" / f"{name}.yaml").write_text(
            f"apiVersion: batch/v1\nkind: Job\nmetadata: {{name: {name}, namespace: prod}}\n"
            "spec: {template: {spec: {containers: [{name: a, image: 111122223333.dkr.ecr.eu-west-1.amazonaws.com/a}]}}}"
        )
    call = {"uses": "acme/ci/.github/workflows/deploy.yml@main", "secrets": "inherit"}
    apply = job(action("actions/checkout"), run("kubectl -n prod create -f k8s/applied.yaml", KUBECONFIG="SHIP"))
    report = audit(tmp_path, cd=flow(PUSH, production=call), task=flow("workflow_dispatch", go=apply))

    found = (each for each in report.results if each.control == "digests.workloads_by_digest")
    assert {each.subject.rpartition("/")[2]: each.status for each in found} == {"applied": "fail", "other": "unknown"}
