"""A production job that deploys an image has a result for the digest, whichever tool it uses."""

import json
from pathlib import Path

import pytest

from tests.analysis.steps.effects.servers import over_ssh, results
from tests.analysis.steps.images.deployed import DIGEST, SIGNED, push
from tests.analysis.steps.images.repositories import ECR, KEY, write_files
from tests.helpers.workflows import job, step, write

PIN = "@sha256:" + "a" * 64
MANUAL = {"workflow_dispatch": {"inputs": {name: {} for name in ("image", "image_tag", "image-tag", "digest", "tag")}}}


def deploy(root: Path, *steps: dict, on: object = MANUAL) -> str | None:
    write(root, {"deploy": job(*steps, environment="production")}, on)
    return results(root, DIGEST).get("deploy")


def service(image: str, rest: str = "") -> str:
    return f'resource "google_cloud_run_v2_service" "shop" {{\n  image = {image}\n  {rest}\n}}\n'


@pytest.mark.parametrize(
    ("module", "expected"),
    [
        (service(f'"{ECR}:latest"'), "fail"),
        (service(f'"{ECR}"'), "fail"),
        (service(f'"{ECR}:1.4.0"'), "fail"),
        (service('"${aws_ecr_repository.shop.repository_url}:${var.release}"'), "fail"),
        (service(f'"{ECR}@${{var.digest}}"'), "unknown"),
        (service(f'"{ECR}:${{var.release}}"', "# the release ends with a digest"), "unknown"),
        (service("var.image"), "unknown"),
        (service("var.image") + 'module "m" {\n  image = "grafana/grafana:11.0.0"\n}\n', None),
        (service("var.image") + 'variable "image" {\n  default = "grafana/grafana:11"\n}\n', None),
        (service('"nginx:1.27"'), None),
        ("/*\n" + service(f'"{ECR}:latest"') + '*/\nresource "aws_vpc" "main" {}\n', None),
        (service(f'"{ECR}/grafana/grafana:11.0.0"'), None),
        (service('"grafana/grafana:${var.release}"'), None),
        (service('"${var.mirror}/grafana:${var.release}"'), None),
        (service('"602401143452.dkr.ecr.eu-west-1.amazonaws.com/amazon/aws-for-fluent-bit:2"'), None),
        (service(f'"{ECR}:latest"', "lifecycle { ignore_changes = [template] }"), None),
        ('resource "google_compute_instance" "shop" {\n  image = var.image\n}\n', None),
    ],
)
def test_terraform_deploys_a_first_party_image_that_no_workflow_pushes(tmp_path, module, expected):
    write_files(tmp_path, {"main.tf": module})
    assert deploy(tmp_path, step("terraform apply -auto-approve", KEY)) == expected


@pytest.mark.parametrize(("source", "expected"), [("./app", "fail"), ("./network", None)])
def test_terraform_applies_only_the_subfolders_that_it_calls(tmp_path, source, expected):
    files = {"app/main.tf": service(f'"{ECR}:latest"'), "network/main.tf": 'resource "aws_vpc" "main" {}\n'}
    write_files(tmp_path, files | {"main.tf": f'module "part" {{\n  source = "{source}"\n}}\n'})
    assert deploy(tmp_path, step("terraform apply -auto-approve", KEY)) == expected


@pytest.mark.parametrize(
    ("source", "expected"),
    [("../..//app", "fail"), ("${get_repo_root()}/app", "fail"), ("../..//network", None)],
)
def test_terragrunt_applies_the_module_in_its_source(tmp_path, source, expected):
    files = {"app/main.tf": service(f'"{ECR}:latest"'), "network/main.tf": 'resource "aws_vpc" "main" {}\n'}
    write_files(tmp_path, files | {"live/prod/terragrunt.hcl": f'terraform {{\n  source = "{source}"\n}}\n'})
    assert deploy(tmp_path, step("cd live/prod\nterragrunt apply", KEY)) == expected


FARGATE = 'new awsx.ecs.FargateService("shop", {\n  image: %s,\n});\n'


@pytest.mark.parametrize(
    ("files", "options", "expected"),
    [
        ({"index.ts": FARGATE % f'"{ECR}:latest"'}, "", "fail"),
        ({"index.ts": FARGATE % f'"{ECR}:latest"'}, "--target urn:aws:ecs/service:Service::shop", "fail"),
        ({"index.ts": FARGATE % f'"{ECR}:latest"'}, "--target urn:aws:s3/bucket:Bucket::shop", None),
        ({"index.ts": FARGATE % '"nginx:1.27"'}, "", None),
        ({"index.ts": FARGATE % "settings.image"}, "", "unknown"),
        ({"index.ts": FARGATE % "settings.image", "Pulumi.prod.yaml": f"config:\n  shop:app: {ECR}:v1\n"}, "", "fail"),
        ({"index.ts": FARGATE % "settings.digest", "Pulumi.prod.yaml": f"config:\n  a: {ECR}:v1\n"}, "", "unknown"),
        ({"index.ts": FARGATE % f"`{ECR}:${{v}}`", "Pulumi.prod.yaml": f"config:\n  v: 1{PIN}\n"}, "", "unknown"),
        ({"index.ts": 'new aws.s3.Bucket("images", {\n  image: name,\n});\n'}, "", None),
    ],
)
def test_pulumi_deploys_the_image_in_its_program_or_configuration(tmp_path, files, options, expected):
    write_files(tmp_path, files)
    assert deploy(tmp_path, step(f"pulumi up --yes {options}", KEY)) == expected


@pytest.mark.parametrize(
    ("command", "name", "text", "expected"),
    [
        ("pulumi up", "index.ts", 'const app = new awsx.ecr.Image("a", {});\n' + FARGATE % "app.imageUri", "fail"),
        ("pulumi up", "__main__.py", 'app = docker_build.Image("a")\ngcp.cloudrunv2.Service(image=app.ref)', "fail"),
        ("pulumi up", "index.ts", '// new awsx.ecr.Image("a", {});\n' + FARGATE % '"nginx:1"', None),
        ("npx sst deploy", "sst.config.ts", 'new sst.aws.Service("a", { cluster });', "fail"),
        ("npx sst deploy", "sst.config.ts", 'cluster.addService("a", { image: { context: "api" } });', "fail"),
        ("npx sst deploy", "sst.config.ts", 'new sst.aws.Service("a", { image: "nginx:1" });', None),
        ("npx sst deploy", "sst.config.ts", 'new sst.aws.Function("a", {});', None),
    ],
)
def test_an_image_that_infrastructure_code_builds_has_no_signature(tmp_path, command, name, text, expected):
    write_files(tmp_path, {name: text})
    deploy(tmp_path, step(command, KEY))
    assert results(tmp_path, SIGNED).get("deploy") == expected


@pytest.mark.parametrize(
    ("deployment", "expected"),
    [
        (over_ssh("./deploy.sh ${{ inputs.image_tag }}"), "fail"),
        (over_ssh("./deploy.sh ${{ inputs.image }}"), None),
        (over_ssh("./deploy.sh ${{ inputs.image_tag }} ${{ inputs.digest }}"), "unknown"),
        (over_ssh("./deploy.sh ${{ inputs.tag }}"), None),
        (step("cdk deploy -c tag=${{ inputs.image-tag }}", KEY), "fail"),
        (step("cdk deploy -c imageTag=${{ github.sha }}", KEY), "fail"),
        (step("cdk deploy -c ami=${{ inputs.image_id }} -c logo=$IMAGE_URL -c base=$BASE_IMAGE_TAG", KEY), None),
        (step("sam deploy --parameter-overrides ImageTag=${{ github.sha }}", KEY), "fail"),
        (step("zork deploy", env={"DOCKER_TAG": "${{ github.sha }}", KEY: "${{ secrets.ZORK_KEY }}"}), "fail"),
        (step("vercel deploy --prod --env IMAGE_TAG=1", "VERCEL_TOKEN"), None),
        (step("terraform apply -var image_tag=${{ github.sha }}", KEY), "fail"),
    ],
)
def test_a_deployment_that_receives_an_image_deploys_it(tmp_path, deployment, expected):
    assert deploy(tmp_path, deployment) == expected


HOOK = step('curl -X POST "${{ secrets.DEPLOY_HOOK }}"', "")
AFTER_BUILD = {"workflow_run": {"workflows": [".github/workflows/build.yml"], "types": ["completed"]}}


@pytest.mark.parametrize(
    ("deployment", "on", "expected"),
    [
        (HOOK, AFTER_BUILD, "fail"),
        (over_ssh("./deploy.sh"), AFTER_BUILD, "fail"),
        (HOOK, {"push": {"branches": ["main"]}}, "unknown"),
        (over_ssh("./deploy.sh"), {"push": {"branches": ["main"]}}, "unknown"),
        (over_ssh("./deploy.sh ${{ inputs.image }}"), MANUAL, "unknown"),
        (step("vercel deploy --prod", "VERCEL_TOKEN"), AFTER_BUILD, None),
        (over_ssh("git pull\nsudo systemctl restart shop"), {"push": {"branches": ["main"]}}, None),
    ],
)
def test_a_deployment_can_pull_the_image_of_another_workflow(tmp_path, deployment, on, expected):
    write(tmp_path, {"build": job(push("latest"))}, file="build")
    assert deploy(tmp_path, deployment, on=on) == expected


@pytest.mark.parametrize(
    ("image", "runs", "expected"),
    [(f"{ECR}:v1", True, "fail"), ("postgres:17", True, None), (f"{ECR}:v1", False, None)],
)
def test_an_ecs_task_runs_the_image_that_its_job_registers(tmp_path, image, runs, expected):
    write_files(tmp_path, {"task.json": f'{{"containerDefinitions": [{{"image": "{image}"}}]}}'})
    register = "aws ecs register-task-definition --cli-input-json file://task.json\n"
    assert deploy(tmp_path, step(register + "aws ecs run-task --task-definition shop" * runs, KEY)) == expected


@pytest.mark.parametrize(("key", "expected"), [("build-dockerfile", "fail"), ("job-file", None)])
def test_a_deployment_action_builds_its_dockerfile(tmp_path, key, expected):
    deploy(tmp_path, step("someone/nomad-deploy@v1", **{"with": {key: "Dockerfile"}}))
    assert results(tmp_path, SIGNED).get("deploy") == expected


BUILDS = "await $`docker login -u a`;\nawait $`docker buildx build --push -t a/b .`;\n"


@pytest.mark.parametrize(
    ("command", "name", "text", "expected"),
    [
        ("bun run ci/deploy", "ci/deploy/index.ts", BUILDS, "fail"),
        ("node ci/deploy", "ci/deploy.js", BUILDS, "fail"),
        ("npx tsx ci/deploy/", "ci/deploy/index.ts", BUILDS, "fail"),
        ("npx zx deploy.mjs", "deploy.mjs", BUILDS, "fail"),
        ("node deploy.js", "deploy.js", 'execa("docker", ["login"]);\nexeca("docker", ["build", "--push"]);', "fail"),
        ("bun run ci/deploy --push=false", "ci/deploy/index.ts", BUILDS, None),
        ("bun run ci/deploy", "ci/other/index.ts", BUILDS, None),
        ("bun run ci/deploy", "ci/deploy/index.ts", "await $`docker build .`;\nawait $`git push`;", None),
    ],
)
def test_a_script_in_javascript_pushes_an_image(tmp_path, command, name, text, expected):
    write_files(tmp_path, {name: text})
    deploy(tmp_path, step(command, KEY))
    assert results(tmp_path, SIGNED).get("deploy") == expected


@pytest.mark.parametrize(
    ("file", "expected"),
    [
        ("e2e-tests.yml", "fail"),
        ("run-playwright.yml", "fail"),
        ("validate-contributors.yml", "fail"),
        ("cla.yml", "fail"),
        ("e2e-and-security.yml", "unknown"),
        ("external-contributor.yml", "unknown"),
        ("ci.yml", "unknown"),
        ("classes.yml", "unknown"),
    ],
)
def test_an_unread_workflow_with_another_purpose_is_no_scan(tmp_path, file, expected):
    call = {"uses": f"someone/workflows/.github/workflows/{file}@main", "secrets": "inherit"}
    write(
        tmp_path, {"check": job(step("npx eslint . && npx jest && docker build .", "")), "more": call}, "pull_request"
    )
    assert list(results(tmp_path, "pipelines.pr_validates").values()) == [expected]


@pytest.mark.parametrize(("changed", "expected"), [("ingress.annotations", "fail"), ("image", "unknown")])
def test_a_change_of_annotations_does_not_hide_the_tag_of_a_chart(tmp_path, changed, expected):
    image = '"{{ .Values.image.repository }}:{{ .Values.image.tag }}"'
    pod = "\n      containers:\n      - name: app\n        image: " + image
    files = {
        "Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
        "values.yaml": f"image: {{repository: {ECR}}}\n",
        "templates/a.yaml": f'{{{{- $_ := set .Values.{changed} "tag" .Values.other }}}}\n',
        "templates/b.yaml": "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: shop\n"
        f"spec:\n  template:\n    spec:{pod}\n",
    }
    write_files(tmp_path / "shop", files)
    deploy(tmp_path, step("helm upgrade shop ./shop -n production --reuse-values --set image.tag=$TAG", "KUBECONFIG"))
    assert results(tmp_path, "digests.chart_renders_digest") == {"shop": expected}


def test_pulumi_deploys_the_image_that_a_gocdnext_pipeline_pushes(tmp_path):
    script = [f"docker build -t {ECR}:1 .", f"docker push {ECR}:1", "pulumi up --stack production"]
    jobs = {"deploy": {"stage": "last", "image": "alpine", "secrets": [KEY], "script": script}}
    pipeline = {"name": "main", "when": {"event": ["push"]}, "stages": ["last"], "jobs": jobs}
    write_files(tmp_path, {".gocdnext/main.yaml": json.dumps(pipeline), "index.ts": FARGATE % "settings.image"})
    assert results(tmp_path, DIGEST) == {"deploy": "fail"}


@pytest.mark.parametrize(
    ("default", "value", "expected"),
    [(f"{ECR}:latest", ECR + PIN, "unknown"), ("nginx:1", f"{ECR}:v1", "fail"), (f"{ECR}:latest", "nginx:1", None)],
)
def test_a_variable_file_replaces_the_default_image(tmp_path, default, value, expected):
    module = service("var.image") + f'variable "image" {{\n  default = "{default}"\n}}\n'
    write_files(tmp_path, {"main.tf": module, "prod.tfvars": f'image = "{value}"\n'})
    assert deploy(tmp_path, step("terraform apply -var-file=prod.tfvars", KEY)) == expected


PROGRAM = """runtime: yaml
config:
  release: {type: string}
resources:
  app:
    type: kubernetes:apps/v1:Deployment
    containers:
      - image: %s
"""
BUILT, COMMIT = "${{ needs.build.outputs.digest }}", "${{ github.sha }}"


@pytest.mark.parametrize("line_end", ["\r", "\r\n"])
def test_line_ends_do_not_hide_the_image_of_pulumi(tmp_path, line_end):
    write_files(tmp_path, {"Pulumi.yaml": ("# shop\n" + PROGRAM % f"{ECR}:latest").replace("\n", line_end)})
    assert deploy(tmp_path, step("pulumi up", KEY)) == "fail"


@pytest.mark.parametrize("is_action", [True, False])
@pytest.mark.parametrize(
    ("image", "value", "expected"),
    [
        (ECR + ":${release}", COMMIT, "fail"),
        (ECR + "@${release}", BUILT, "pass"),
        ("${release}", f"{ECR}@{BUILT}", "pass"),
        ("${release}", f"{ECR}:{COMMIT}", "fail"),
        (ECR + "@${other}", BUILT, "unknown"),
        (ECR + "@${release}\nvariables:\n  release: a", BUILT, "unknown"),
        (ECR + "@${release}\n      - image: ${other}", BUILT, "unknown"),
        (ECR + "@${release}\n      - image:\n          fn::join: [a, b]", BUILT, "unknown"),
    ],
)
def test_the_configuration_that_pulumi_receives_determines_its_image(tmp_path, image, value, expected, is_action):
    write_files(tmp_path, {"Pulumi.yaml": PROGRAM % image})
    pushing = {"uses": "docker/build-push-action@v6", "id": "push", "with": {"push": True, "tags": f"{ECR}:{COMMIT}"}}
    action = {"uses": "pulumi/actions@v6", "with": {"command": "up", "config-map": f"{{release: {{value: {value}}}}}"}}
    update = action if is_action else step(f'pulumi up -c "release={value}"', KEY)
    build = job(pushing, outputs={"digest": "${{ steps.push.outputs.digest }}"})
    write(tmp_path, {"build": build, "deploy": job(update, environment="production", needs="build")})
    assert results(tmp_path, DIGEST) == {"deploy": expected}


@pytest.mark.parametrize("edit", ["sed -i 's/@.*/:latest/' Pulumi.yaml", "cat other.yaml > Pulumi.yaml"])
def test_a_program_of_pulumi_that_the_job_edits_does_not_pass(tmp_path, edit):
    write_files(tmp_path, {"Pulumi.yaml": PROGRAM % (ECR + "@${release}")})
    pushing = {"uses": "docker/build-push-action@v6", "id": "push", "with": {"push": True, "tags": f"{ECR}:{COMMIT}"}}
    update = step('pulumi up -c "release=${{ steps.push.outputs.digest }}"', KEY)
    assert deploy(tmp_path, pushing, step(edit), update) in {"fail", "unknown"}


@pytest.mark.parametrize(("value", "expected"), [(COMMIT, "fail"), (f"1@{BUILT}", "unknown")])
def test_a_digest_output_that_the_job_does_not_read_cannot_reach_pulumi(tmp_path, value, expected):
    write_files(tmp_path, {"index.ts": FARGATE % f"`{ECR}:${{process.env.RELEASE}}`"})
    pushing = {"uses": "docker/build-push-action@v6", "id": "push", "with": {"push": True, "tags": f"{ECR}:{COMMIT}"}}
    build = job(pushing, outputs={"digest": "${{ steps.push.outputs.digest }}"})
    update = step("pulumi up", env={"RELEASE": value})
    write(tmp_path, {"build": build, "deploy": job(update, environment="production", needs="build")})
    assert results(tmp_path, DIGEST) == {"deploy": expected}


def test_an_unreadable_pulumi_program_can_deploy_an_image(tmp_path):
    (tmp_path / "Pulumi.yaml").write_text("name: shop\nruntime: python\n")
    (tmp_path / "__main__.py").write_bytes(b"# caf\xe9\x00\xff\nservice = aws.ecs.Service('shop', image=image)\n")

    assert deploy(tmp_path, step("pulumi up --yes", KEY)) == "unknown"


def call(name: str, **inputs: str) -> dict:
    return {"uses": f"acme/ci/.github/workflows/{name}.yml@v1", "secrets": "inherit", "with": inputs}


@pytest.mark.parametrize("has_dockerfile", [True, False])
@pytest.mark.parametrize(
    ("definition", "expected"),
    [
        (call("java-app") | {"permissions": {"packages": "write", "id-token": "write"}}, "unknown"),
        (job(step(f"kubectl -n prod set image deploy/shop app={ECR}:v1", "KUBECONFIG")), "unknown"),
        (job(step("kubectl -n prod set image deploy/cache app=redis:8", "KUBECONFIG")), None),
        (job(step(f"kubectl -n staging set image deploy/shop app={ECR}:v1", "KUBECONFIG")), None),
        (job(step("aws s3 sync dist s3://shop", KEY)), None),
    ],
)
def test_the_signature_of_an_image_without_a_known_build_is_unknown(tmp_path, definition, expected, has_dockerfile):
    write_files(tmp_path, {"Dockerfile": "FROM scratch\n"} if has_dockerfile else {})
    write(tmp_path, {"app": definition})
    for control in (SIGNED, "attestations.sbom_attested"):
        assert results(tmp_path, control).get("app") == (expected if has_dockerfile else None)


@pytest.mark.parametrize(
    ("inputs", "needs", "expected"),
    [
        ({"image": f"{ECR}:v1"}, ["build"], "fail"),
        ({"image": f"{ECR}:v1"}, [], "unknown"),
        ({"image": ECR}, ["build"], "unknown"),
        ({"image": f"{ECR}:v1", "dockerfile": "Dockerfile"}, ["build"], "unknown"),
        ({"image": f"{ECR}:v1", "pin": "${{ needs.build.outputs.digest }}"}, ["build"], "unknown"),
        ({"image": "${{ needs.build.outputs.image }}"}, ["build"], "unknown"),
        ({"image": "node:24"}, ["build"], "unknown"),
    ],
)
def test_an_unread_workflow_deploys_the_tag_that_it_receives(tmp_path, inputs, needs, expected):
    write_files(tmp_path, {"Dockerfile": "FROM scratch\n"})
    write(tmp_path, {"build": call("build"), "production": call("deploy", **inputs) | {"needs": needs}})
    write(
        tmp_path, {"rebuild": call("build"), "prod": call("deploy", **inputs) | {"needs": "rebuild"}}, MANUAL, "manual"
    )
    assert list(results(tmp_path, SIGNED).values()) == ["unknown"]
    assert results(tmp_path, DIGEST)["production"] == expected


@pytest.mark.parametrize(
    ("name", "image", "expected"),
    [
        ("k8s/app-production.tmpl", f"{ECR}:__TAG__", "fail"),
        ("config/k8s/production/app.tpl", "${REGISTRY}:${TAG}", "fail"),
        ("k8s/prod.tpl", f"{ECR}:__TAG__@__PIN__", "unknown"),
        ("k8s/prod.tpl", "${IMAGE}", "unknown"),
        ("k8s/prod.tpl", "redis:${TAG}", "unknown"),
        ("k8s/app-staging.tmpl", f"{ECR}:__TAG__", "unknown"),
        ("examples/prod.tmpl", f"{ECR}:__TAG__", "unknown"),
        ("tools/debug-pod.tmpl", f"{ECR}:__TAG__", "unknown"),
    ],
)
def test_an_unread_workflow_fills_the_tag_in_a_manifest_template(tmp_path, name, image, expected):
    template = f"apiVersion: v1\nkind: Pod\nspec:\n  containers:\n    - image: {image}\n"
    write_files(tmp_path, {"Dockerfile": "FROM scratch\n", name: template})
    write(tmp_path, {"production": call("deploy", commit="${{ github.sha }}")})
    assert results(tmp_path, DIGEST)["production"] == expected


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ([push("v1")], "unknown"),
        ([push("v1"), step("aws ecs update-service --cluster prod --service shop --force-new-deployment", KEY)], None),
        ([step("npm test", "")], None),
    ],
)
def test_an_ecs_task_may_run_the_image_of_another_workflow(tmp_path, steps, expected):
    write(tmp_path, {"build": job(*steps)}, file="build")
    assert deploy(tmp_path, step("aws ecs run-task --task-definition shop", KEY)) == expected


@pytest.mark.parametrize(
    ("name", "tag", "other", "fails"),
    [
        ("staging", "v2", "build-image", False),
        ("staging", "v1", "build-image", True),
        ("staging", "v2", "lint", True),
        ("build", "v2", "build-image", True),
    ],
)
def test_an_unread_build_can_replace_the_image_of_staging(tmp_path, name, tag, other, fails):
    sets = "kubectl -n {} set image deploy/shop app=ghcr.io/my-org/shop:{}"
    write(tmp_path, {name: job(push("v1"), step(sets.format("staging", "v1"), "KUBE_STAGING"))}, file="first")
    write(tmp_path, {"other": call(other)}, file="second")
    deploy(tmp_path, step(sets.format("prod", tag), "KUBECONFIG"))
    assert (results(tmp_path, SIGNED).get(name) == "fail") == fails


@pytest.mark.parametrize(
    ("image", "ignored", "expected"),
    [
        ("var.image", "tags", "unknown"),
        ("var.image", "site_config[0].ip_restriction", "unknown"),
        ("var.image", "tags, site_config", None),
        ("var.image", "site_config.0.application_stack", None),
        ("var.image", "site_config[0].application_stack[0].docker_image_name", None),
        ('"grafana/grafana:11.0.0"', "tags", None),
    ],
)
def test_the_image_of_an_azure_web_app(tmp_path, image, ignored, expected):
    stack = f"  site_config {{\n    application_stack {{\n      docker_image_name = {image}\n    }}\n  }}\n"
    lifecycle = f"  lifecycle {{ ignore_changes = [{ignored}] }}\n"
    write_files(tmp_path, {"main.tf": f'resource "azurerm_linux_web_app" "shop" {{\n{stack}{lifecycle}}}\n'})
    assert deploy(tmp_path, step("terraform apply", "ARM_CLIENT_SECRET")) == expected


def test_waiting_for_another_service_does_not_cover_a_web_app(tmp_path):
    app = 'resource "azurerm_linux_web_app" "shop" {\n  docker_image_name = var.image\n}\n'
    write_files(tmp_path, {"main.tf": app + 'resource "helm_release" "proxy" {}\n'})
    deploy(tmp_path, step("terraform apply", "ARM_CLIENT_SECRET"))
    assert results(tmp_path, "rollouts.watched") == {"deploy": "unknown"}
