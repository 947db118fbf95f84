"""Changes of production through Terraform modules, functions, files and unread workflows."""

import pytest

from tests import auditing
from tests.analysis.production.neighbors import PRODUCTION, WORKLOAD, call
from tests.analysis.production.results import KEY, PUSH, by_job
from tests.analysis.steps.effects.surrounding_steps import CHECKOUT, results
from tests.analysis.tools.actions import action
from tests.helpers.workflows import job, statuses, step, write

APPLY = step("terraform -chdir=infra/prod apply -auto-approve", KEY)
PACKAGE = 'source_code_hash = filebase64sha256("app.zip")'


def write_module(root, *lines):
    texts = {
        "prod": 'module "app" {\n  source = "../app"\n}\n',
        "app": "\n".join(['resource "aws_lambda_function" "app" {', *lines, "}"]),
    }
    for folder, text in texts.items():
        (root / "infra" / folder).mkdir(parents=True)
        (root / "infra" / folder / "main.tf").write_text(text)


@pytest.mark.parametrize("apply", [APPLY, action("dflook/terraform-apply@v2", path="infra/prod")])
@pytest.mark.parametrize(
    ("lines", "deploys"),
    [([PACKAGE], True), ([PACKAGE, "lifecycle { ignore_changes = [source_code_hash] }"], False), ([], False)],
)
def test_terraform_deploys_the_package_of_a_called_module(tmp_path, apply, lines, deploys):
    write_module(tmp_path, *lines)
    write(tmp_path, {"apply": job(CHECKOUT, apply, environment="production")})
    assert ("fail" in results(tmp_path, "rollouts.smoke_and_rollback")) is deploys
    assert ("pass" in results(tmp_path, "rollouts.watched")) is deploys


def test_a_package_beside_another_deployment_is_no_rollout(tmp_path):
    write_module(tmp_path, PACKAGE)
    write(tmp_path, {"apply": job(CHECKOUT, APPLY, environment="production")})
    write(tmp_path, {"ship": PRODUCTION}, file="app")
    assert by_job(tmp_path, "rollouts.smoke_and_rollback") == {"ship": "fail"}


@pytest.mark.parametrize(("options", "deploys"), [("", True), ("-target=module.task", False)])
def test_terraform_deploys_the_image_of_a_called_module(tmp_path, options, deploys):
    write_module(tmp_path, 'image_uri = "ghcr.io/acme/shop:${var.release}"')
    apply = job(CHECKOUT, APPLY, environment="production", needs="build", env={"TF_CLI_ARGS_apply": options})
    write(tmp_path, {"build": job(CHECKOUT, PUSH), "apply": apply})
    assert ("fail" in results(tmp_path, "digests.deploy_by_digest")) is deploys


@pytest.mark.parametrize(("task", "fails"), [("migrate", True), ("warm", False)])
def test_a_function_can_migrate_after_the_deployment(tmp_path, task, fails):
    update = step("aws lambda update-function-code --function-name api --zip-file fileb://app.zip", KEY)
    invoke = step(f"""aws lambda invoke --function-name api --payload '{{"task": "{task}"}}' out.json""", KEY)
    write(tmp_path, {"ship": job(update, invoke, environment="production")})
    assert ("fail" in results(tmp_path, "migrations.before_deploy")) is fails


@pytest.mark.parametrize(
    ("name", "access", "expected"),
    [
        ("create-tag", "write", "unknown"),
        ("bump-version-and-changelog", "write", "unknown"),
        ("create-tag", "read", "pass"),
        ("create-release-notes", "write", "pass"),
    ],
)
def test_an_unread_action_may_create_a_tag_but_no_image(tmp_path, name, access, expected):
    write(tmp_path, {"ship": PRODUCTION}, "workflow_dispatch")
    write(tmp_path, {"version": job(action(f"acme/{name}@v1"), permissions={"contents": access})}, file="version")
    assert results(tmp_path, "pipelines.main_never_releases") == {expected}
    assert "unknown" not in results(tmp_path, "attestations.sbom_attested")


@pytest.mark.parametrize(("workflow", "expected"), [("deploy", "unknown"), ("lint", "fail")])
def test_an_unread_deployment_in_needs_may_have_the_approval(tmp_path, workflow, expected):
    first = call(workflow, KEY, environment="production") if workflow == "deploy" else call(workflow, "CODECOV_TOKEN")
    write(tmp_path, {"first": first, "ship": {**PRODUCTION, "needs": "first"}})
    assert by_job(tmp_path, "duties.production_gated")["ship"] == expected


def test_an_unknown_deployment_with_a_dockerfile_builds_an_image(tmp_path):
    deploy = action("acme/host-deploy@v1", dockerfile_name="Dockerfile", api_key="${{ secrets.HOST_API_KEY }}")
    write(tmp_path, {"deploy": job(CHECKOUT, deploy, environment="production")})
    assert results(tmp_path, "attestations.sbom_attested") == {"fail"}


def test_an_environment_with_a_staging_twin_is_a_question(tmp_path):
    names = ("production", "tools", "tools-staging")
    write(tmp_path, {name: job(step("cf push", "CF_PASSWORD"), environment=name) for name in names})
    assert statuses(tmp_path)["tools"] == "unknown"


@pytest.mark.parametrize(
    ("reader", "fails"), [("paste -sd, .env", True), ("grep -v '^#' .env | xargs", True), ("wc -l .env", False)]
)
def test_a_secret_reaches_an_argument_through_a_file(tmp_path, reader, fails):
    save = {"run": 'echo "$VALUES" > .env', "env": {"VALUES": "${{ secrets.APP_SECRETS }}"}}
    write(tmp_path, {"ship": job(save, step(f"gcloud run deploy shop --set-env-vars=$({reader})", ""))})
    assert ("fail" in results(tmp_path, "credentials.not_on_argv")) is fails


@pytest.mark.parametrize(
    ("before", "is_known"),
    [([], True), ([step("configure-target", "")], False), ([step("cp live.env ci.env", "")], False)],
)
def test_a_file_sets_the_variables_of_later_steps(tmp_path, before, is_known):
    (tmp_path / "ci.env").write_text("APP=shop-staging\n")
    load, deploy = step('cat ci.env >> "$GITHUB_ENV"', ""), step('flyctl deploy --app "$APP"', "FLY_API_TOKEN")
    write(tmp_path, {"ship": job(CHECKOUT, *before, load, deploy)})
    assert (statuses(tmp_path)["ship"] == "no") is is_known


@pytest.mark.parametrize(("password", "fails"), [("REGISTRY_PASSWORD", True), ("OTHER_PASSWORD", False)])
def test_staging_must_not_push_with_the_registry_password_of_production(tmp_path, password, fails):
    for stage, secret in (("production", "REGISTRY_PASSWORD"), ("staging", password)):
        login = action("docker/login-action@v3", username="ci", password=f"${{{{ secrets.{secret} }}}}")
        build = action("docker/build-push-action@v6", push=True, tags=f"acme/shop:{stage}")
        deploy = step(f"kubectl -n {stage} set image deploy/web web=acme/shop:{stage}", f"{stage.upper()}_KUBECONFIG")
        write(tmp_path, {"ship": job(CHECKOUT, login, build, deploy)}, file=stage)
    assert ("fail" in results(tmp_path, "credentials.scoped")) is fails


@pytest.mark.parametrize(("prefix", "expected"), [("", "assumed"), ("team-", "unknown")])
def test_free_text_can_select_the_production_environment(tmp_path, prefix, expected):
    deploy = step("cf push", "CF_PASSWORD")
    write(tmp_path, {name: job(deploy, environment=name) for name in ("production", "staging")})
    manual = {"workflow_dispatch": {"inputs": {"target": {"type": "string", "required": True}}}}
    write(tmp_path, {"ship": job(deploy, environment=prefix + "${{ inputs.target }}")}, manual, "manual")
    assert statuses(tmp_path)["ship"] == expected


def test_a_registry_action_with_a_dockerfile_and_a_key_pushes_an_image(tmp_path):
    key = f"${{{{ secrets.{KEY} }}}}"
    push = action("acme/ecr-action@v1", repo="shop", tags="latest", dockerfile="Dockerfile", secret_access_key=key)
    restart = step("aws ecs update-service --cluster prod --service web --force-new-deployment", KEY)
    write(tmp_path, {"build": job(CHECKOUT, push), "ship": job(restart, needs="build")})
    assert results(tmp_path, "attestations.sbom_attested") == {"fail"}


def test_an_output_contains_the_commit_that_the_last_step_wrote_to_a_variable(tmp_path):
    name = job(step('echo "TAG=$(git rev-parse HEAD)" >> "$GITHUB_ENV"', ""), outputs={"tag": "${{ env.TAG }}"})
    build = action("docker/build-push-action@v6", push=True, tags="acme/shop:${{ needs.name.outputs.tag }}")
    write(tmp_path, {"name": name, "build": job(build, needs="name")})
    assert results(tmp_path, "pipelines.main_never_releases") == {"pass"}


@pytest.mark.parametrize(
    ("command", "file", "text", "expected"),
    [
        ("gradle jib", "build.gradle", "jib { to {\n image = 'acme/shop'\n tags = ['1.2.3']\n} }", "fail"),
        ("gradle jib", "build.gradle", "jib { to {\n image = 'acme/shop'\n tags = listTags()\n} }", "unknown"),
        ("mvn jib:build", "pom.xml", "<to><image>acme/shop:1.2.3</image></to>", "fail"),
        ("mvn jib:build", "pom.xml", "<to><image>acme/shop:${project.version}</image></to>", "fail"),
        ("mvn jib:build", "pom.xml", "<to><image>acme/shop:${tag}</image></to>", "unknown"),
        ("mvn -pl api jib:build", "pom.xml", "<to><image>acme/shop:1.2.3</image></to>", "unknown"),
    ],
)
def test_the_build_file_names_the_image_of_jib(tmp_path, command, file, text, expected):
    (tmp_path / file).write_text(text)
    write(tmp_path, {"build": job(CHECKOUT, step(command, "REGISTRY_PASSWORD"))})
    assert results(tmp_path, "attestations.sbom_attested") == {expected}


@pytest.mark.parametrize(("name", "expected"), [("next", "no"), ("api", "unknown"), ("eu", "assumed")])
def test_a_shared_key_makes_another_environment_production_only_for_a_region(tmp_path, name, expected):
    key = "CLOUDFLARE_API_TOKEN"
    write(tmp_path, {"ship": job(step("wrangler deploy", key), environment="production")}, "workflow_dispatch")
    write(tmp_path, {"other": job(step(f"wrangler deploy --env {name}", key))}, file="other")
    assert statuses(tmp_path)["other"] == expected


@pytest.mark.parametrize(("service", "expected"), [("web", "unknown"), ("web2", "no")])
def test_a_development_job_with_the_service_and_key_of_production_is_a_question(tmp_path, service, expected):
    for stage, name in (("production", "web"), ("dev", service)):
        login = action("aws-actions/configure-aws-credentials@v4", aws_secret_access_key=f"${{{{ secrets.{KEY} }}}}")
        deploy = action("aws-actions/amazon-ecs-deploy-task-definition@v2", cluster="shop", service=name)
        write(tmp_path, {stage: job(login, deploy)}, file=stage)
    assert statuses(tmp_path)["dev"] == expected


def test_a_push_to_a_branch_publishes_no_version_with_the_name_of_the_ref(tmp_path):
    build = {"uses": "docker/build-push-action@v1", "with": {"repository": "acme/shop", "tag_with_ref": True}}
    write(tmp_path, {"build": job(build)}, {"push": {"branches": ["develop"], "tags": ["*"]}})
    assert results(tmp_path, "pipelines.main_never_releases") == {"pass"}


@pytest.mark.parametrize(
    "start",
    ["export TF_VAR_image = acme/shop:$(TAG)\napply:", "apply:\n\t$(eval export TF_VAR_image=acme/shop:$(TAG))"],
)
def test_a_makefile_exports_the_image_to_terraform(tmp_path, start):
    (tmp_path / "Makefile").write_text(f"{start}\n\tterraform apply\n")
    write(tmp_path, {"ship": job(CHECKOUT, step("make apply TAG=main", KEY), environment="production")})
    assert results(tmp_path, "digests.deploy_by_digest") == {"fail"}


def test_a_swap_deploys_the_image_of_the_slot(tmp_path):
    deploy = action("azure/webapps-deploy@v3", app_name="shop", slot_name="staging", images="ghcr.io/acme/shop:main")
    write(tmp_path, {"stage": job(CHECKOUT, PUSH, deploy)})
    swap = step("az webapp deployment slot swap -n shop -s staging", "AZURE_CREDENTIALS")
    write(tmp_path, {"swap": job(swap, environment="production")}, "workflow_dispatch", "swap")
    assert by_job(tmp_path, "digests.deploy_by_digest")["swap"] == "fail"
    assert results(tmp_path, "attestations.sbom_attested") == {"fail"}


def test_an_unread_push_for_development_is_no_release(tmp_path):
    write(tmp_path, {"ship": PRODUCTION})
    push = action("acme/build-push-image@v1", password="${{ secrets.REGISTRY_PASSWORD }}")
    write(tmp_path, {"build": job(push)}, ["pull_request", "workflow_dispatch"], "deploy-dev")
    assert "unknown" not in results(tmp_path, "attestations.sbom_attested")
    assert "pass" not in results(tmp_path, "pipelines.pr_never_publishes")


@pytest.mark.parametrize(("name", "expected"), [("ruff", "fail"), ("ruff-gitleaks", "unknown")])
def test_the_workflow_of_one_linter_scans_for_no_secrets(tmp_path, name, expected):
    write(tmp_path, {"ship": PRODUCTION})
    jobs = {"lint": call(name, "CODECOV_TOKEN"), "test": job(step("pytest", ""))}
    write(tmp_path, jobs, "pull_request", "ci")
    assert results(tmp_path, "pipelines.pr_validates") == {expected}


@pytest.mark.parametrize(
    "start",
    [
        "ifeq ($(shell hostname),a)\nexport APP = shop-production\nelse\nexport APP = shop-staging\nendif",
        "TO = staging\nexport APP = shop-$(TO)\ndeploy: select\nselect:\n\t$(eval TO=production)",
        "APP = shop-production\nexport APP ?= shop-dev",
    ],
)
def test_a_later_export_in_a_makefile_does_not_hide_production(tmp_path, start):
    (tmp_path / "Makefile").write_text(f"{start}\ndeploy:\n\tflyctl deploy --app $$APP\n")
    write(tmp_path, {"ship": job(CHECKOUT, step("make deploy", "FLY_API_TOKEN"))})
    assert statuses(tmp_path)["ship"] in {"assumed", "named", "scope"}


@pytest.mark.parametrize(("kinds", "is_rollout"), [(["Job", "ConfigMap"], False), (["Job", "Deployment"], True)])
def test_a_manifest_with_only_jobs_starts_no_rollout(tmp_path, kinds, is_rollout):
    (tmp_path / "sync.yaml").write_text("---\n".join(WORKLOAD.replace("Deployment", kind) for kind in kinds))
    write(tmp_path, {"sync": job(CHECKOUT, step("kubectl -n production apply -f sync.yaml", "KUBECONFIG"))})
    assert ("fail" in results(tmp_path, "rollouts.watched")) is is_rollout


@pytest.mark.parametrize(("source", "is_built"), [("yarn nx container web", True), ("docker pull web:main", False)])
def test_an_image_that_a_job_has_not_pulled_is_its_own_build(tmp_path, source, is_built):
    push = step(f"{source}\ndocker tag web:main acme/shop:1.2.3\ndocker push acme/shop:1.2.3", "")
    write(tmp_path, {"build": job(CHECKOUT, push)})
    assert ("fail" in results(tmp_path, "attestations.sbom_attested")) is is_built


def test_a_container_group_from_a_file_is_a_deployment(tmp_path):
    create = step("az container create -g shop-prod --file group.yml", "AZURE_CREDENTIALS")
    write(tmp_path, {"ship": job(CHECKOUT, create)})
    assert results(tmp_path, "digests.deploy_by_digest") == {"unknown"}


@pytest.mark.parametrize("options", [["staging", "production"], ["production", "staging"]])
def test_each_option_reaches_the_inputs_of_an_unknown_action(tmp_path, options):
    deploy = action("acme/deploy@v1", app="shop-${{ inputs.environment }}", kubeconfig="${{ secrets.KUBECONFIG }}")
    manual = {"workflow_dispatch": {"inputs": {"environment": {"type": "choice", "options": options}}}}
    write(tmp_path, {"ship": job(deploy)}, manual)
    assert results(tmp_path, "duties.production_gated") == {"fail"}


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [(" -F draft=true", "pass"), ("/1 -X PATCH -f body=a", "pass"), ("/1 -X PATCH -F draft=false", "fail")],
)
def test_a_draft_through_the_api_is_no_release(tmp_path, arguments, expected):
    write(tmp_path, {"notes": job(step(f"gh api repos/acme/shop/releases{arguments}", ""))})
    assert results(tmp_path, "pipelines.main_never_releases") == {expected}


def test_a_patch_of_an_argo_cd_application_deploys_its_image(tmp_path):
    patch = '{"spec":{"source":{"kustomize":{"images":["acme/shop:main"]}}}}'
    deploy = step(f"kubectl patch application shop -p '{patch}'", "KUBECONFIG")
    poll = "while true; do kubectl get rollout shop -o jsonpath={.status.phase} | grep Healthy && break; sleep 9; done"
    write(tmp_path, {"ship": job(deploy, step(poll, "KUBECONFIG"), environment="production")})
    assert results(tmp_path, "digests.deploy_by_digest") == {"fail"}
    assert results(tmp_path, "rollouts.watched") == {"unknown"}


def test_a_secret_that_gets_a_tag_contains_only_the_name_of_the_image(tmp_path):
    write(tmp_path, {"build": job(step("docker build -t $IMAGE:latest .\ndocker push $IMAGE", "IMAGE"))})
    assert "unknown" not in results(tmp_path, "pipelines.scan_before_publish")


def test_the_workflow_and_branch_of_production_outweigh_the_name_of_a_secret(tmp_path):
    access = {"host": "${{ secrets.STAGING_HOST }}", "key": "${{ secrets.STAGING_KEY }}"}
    deploy = action("appleboy/ssh-action@v1", script="git pull && docker compose up -d", **access)
    write(tmp_path, {"ship": job(deploy)}, {"push": {"branches": ["production"]}}, "production")
    assert statuses(tmp_path)["ship"] == "named"


@pytest.mark.parametrize("apps", [["shop-staging", "shop"], ["shop", "shop-staging"]])
def test_each_leg_reaches_the_inputs_of_an_unknown_action(tmp_path, apps):
    deploy = action("acme/deploy@v1", app="${{ matrix.app }}", kubeconfig="${{ secrets.KUBECONFIG }}")
    write(tmp_path, {"ship": job(deploy, strategy={"matrix": {"app": apps}})})
    assert results(tmp_path, "duties.production_gated") == {"fail"}


def test_an_upload_in_two_legs_is_no_copy_within_its_bucket(tmp_path):
    upload = step("aws s3 cp version.txt s3://shop-prod/", KEY)
    write(tmp_path, {"deploy": job(upload, strategy={"matrix": {"part": ["a", "b"]}})})
    assert results(tmp_path, "rollouts.watched") == {"unknown"}


@pytest.mark.parametrize(
    ("variable", "expected"), [("VITE_MAP_KEY", "pass"), ("MAP_KEY", "fail"), ("VITE_A=1,KEY", "fail")]
)
def test_a_build_argument_for_the_browser_is_public(tmp_path, variable, expected):
    write(tmp_path, {"build": job(step(f"docker build --build-arg {variable}=$MAP_KEY .", "MAP_KEY"))})
    assert results(tmp_path, "credentials.not_on_argv") == {expected}


@pytest.mark.parametrize(("setting", "is_built"), [("Dockerfile: Dockerfile", True), ("BuildMethod: esbuild", False)])
def test_sam_builds_the_image_of_a_function(tmp_path, setting, is_built):
    (tmp_path / "template.yml").write_text(f"Resources:\n  Api:\n    Metadata:\n      {setting}\n")
    write(tmp_path, {"ship": job(CHECKOUT, step("sam build\nsam deploy", KEY), environment="production")})
    assert ("fail" in results(tmp_path, "attestations.sbom_attested")) is is_built


@pytest.mark.parametrize(("secret", "expected"), [("TEST_FLY_TOKEN", "no"), ("FLY_TOKEN", "named")])
def test_the_workflow_and_its_secrets_outweigh_the_title_of_a_step(tmp_path, secret, expected):
    write(tmp_path, {"ship": job(step("flyctl deploy", secret, name="Deploy Prod"))}, file="deploy-dev")
    assert statuses(tmp_path)["ship"] == expected


def test_a_file_in_the_folder_of_aws_is_no_login(tmp_path):
    login = action("aws-actions/configure-aws-credentials@v4", role_to_assume="arn:aws:iam::123456789012:role/shop")
    deploy = step("sam deploy --config-file .aws/prod.toml --parameter-overrides Map=$MAP_API_KEY", "MAP_API_KEY")
    write(tmp_path, {"ship": job(login, deploy, permissions={"id-token": "write"})})
    assert results(tmp_path, "credentials.workload_identity") == {"pass"}


def test_a_digest_in_a_patch_does_not_hide_a_later_tag(tmp_path):
    build = {**action("docker/build-push-action@v6", push=True, tags="acme/shop:main"), "id": "build"}
    patch = '{"kustomize":{"images":["acme/shop@${{ steps.build.outputs.digest }}", "acme/worker:main"]}}'
    deploy = step(f"kubectl patch application shop -p '{patch}'", "KUBECONFIG")
    write(tmp_path, {"ship": job(build, deploy, environment="production")})
    assert results(tmp_path, "digests.deploy_by_digest") == {"fail"}


def test_a_module_with_only_outputs_does_not_hide_an_unknown_module(tmp_path):
    (tmp_path / "outputs.tf").write_text('output "name" { value = "shop" }\n')
    apply = step("terraform -chdir=${{ vars.MODULE }} apply", KEY)
    write(tmp_path, {"apply": job(CHECKOUT, apply, environment="production")})
    assert statuses(tmp_path)["apply"] != "no"


def test_an_unreadable_serverless_configuration_may_build_an_image(tmp_path):
    (tmp_path / "serverless.yml").write_text("functions: [")
    write(tmp_path, {"ship": job(CHECKOUT, step("serverless deploy --stage prod", KEY))})
    assert results(tmp_path, "attestations.sbom_attested") == {"unknown"}


RESET = "docker exec app php bin/console doctrine:database:drop --force"


@pytest.mark.parametrize(
    ("reset", "keys", "fails"),
    [
        (step(RESET, ""), {}, False),
        (step(RESET, "APP_SETTINGS"), {}, True),
        (step(RESET, ""), {"runs-on": "self-hosted"}, True),
        (step(RESET, ""), {"permissions": {"id-token": "write"}}, True),
        (step(RESET, ""), {"environment": "production"}, True),
        (step(RESET, ""), {"env": {"DATABASE_URL": "${{ vars.ADDRESS }}"}}, True),
        (step("RAILS_ENV=production rails db:rollback", ""), {}, True),
        (step("flyway -configFiles=eu.conf clean", ""), {}, True),
        (step('echo "${{ vars.SETTINGS }}" > .env\nprisma migrate reset', ""), {}, True),
        (step("goose postgres postgres://db.example/shop down", ""), {}, True),
    ],
)
def test_a_job_without_credentials_resets_its_own_database(tmp_path, reset, keys, fails):
    write(tmp_path, {"go": job(step("docker run -d mysql:8", ""), reset, **keys)}, "pull_request")
    found = {(each.control, each.status) for each in auditing.audit(tmp_path).results}
    assert (("migrations.forward_only", "fail") in found) is fails
