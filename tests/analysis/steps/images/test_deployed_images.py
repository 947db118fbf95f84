"""Results of the controls about images, for deployments and tags that do not show the image directly."""

import pytest

from auditor import config
from auditor.collect import defaults
from auditor.model.configuration import Production, Scope
from auditor.model.place import At
from tests.analysis.steps.effects.servers import messages, over_ssh, results
from tests.analysis.steps.images.deployed import (
    DIGEST,
    IMAGE,
    LOGIN,
    MANUAL,
    ON_TAGS,
    REGISTER,
    SETS_TAG,
    SIGNED,
    UPDATE,
    kubectl,
    push,
)
from tests.helpers.workflows import job, statuses, step, write

SBOM, GREEN = "attestations.sbom_attested", "pipelines.main_green_before_tag"


@pytest.mark.parametrize(("tag", "expected"), [("on-prod", "fail"), ("latest", "fail"), ("${{ github.sha }}", None)])
def test_a_restart_deploys_the_mutable_tag_that_the_run_pushed(tmp_path, tag, expected):
    restart = job(kubectl("rollout restart deployment/shop -n prod"), needs="build")
    write(tmp_path, {"build": job(push(tag)), "deploy": restart})
    assert (results(tmp_path, DIGEST).get("deploy"), results(tmp_path, SIGNED).get("build")) == (expected, expected)


@pytest.mark.parametrize(("namespace", "expected"), [("prod", "pass"), ("staging", "fail")])
def test_a_restart_adds_nothing_to_a_deployment_with_the_same_target(tmp_path, namespace, expected):
    sets = kubectl(f"set image deployment/shop app={IMAGE}@${{{{ steps.push.outputs.digest }}}} -n {namespace}")
    write(tmp_path, {"go": job(push("latest", id="push"), sets, kubectl("rollout restart deployment/shop -n prod"))})
    assert results(tmp_path, DIGEST) == {"go": expected}


@pytest.mark.parametrize(
    ("inputs", "expected"),
    [
        ({"docker-tag": "${{ github.sha }}"}, "fail"),
        ({"image": "shop", "tag": "v1"}, "fail"),
        ({"image_uri": "ghcr.io/my-org/other:1"}, "fail"),
        ({"registry": f"{IMAGE}:latest"}, "fail"),
        ({"image": f"{IMAGE}@${{{{ steps.push.outputs.digest }}}}"}, "unknown"),
        ({"image": "${{ vars.IMAGE }}", "digest": "${{ steps.push.outputs.digest }}"}, "unknown"),
        ({"base-image": "node:24", "tag": "v1"}, "fail"),
    ],
)
def test_the_inputs_of_an_unknown_action_show_its_image(tmp_path, inputs, expected):
    write(tmp_path, {"go": job(push("latest", id="push"), step("someone/zork-deploy@v1", **{"with": inputs}))})
    assert results(tmp_path, DIGEST) == {"go": expected}


@pytest.mark.parametrize(
    ("command", "files", "expected"),
    [
        ("flyctl deploy --remote-only", {}, "fail"),
        ("flyctl deploy -c fly.staging.toml", {}, None),
        ("flyctl deploy", {"fly.toml": "[build]\n  image = 'redis:8'\n"}, None),
        ("flyctl deploy --image redis:8", {}, None),
        ("flyctl secrets deploy", {}, None),
        ("flyctl -a shop deploy", {}, "fail"),
        ("azd provision", {"azure.yaml": "services:\n  web:\n    host: containerapp\n"}, None),
        ("azd deploy --from-package r.example/a:1", {"azure.yaml": "services:\n  web:\n    host: aks\n"}, None),
        ("gcloud run deploy shop --source .", {}, "fail"),
        ("gcloud functions deploy shop --source .", {}, None),
        ("az containerapp up -n shop --source=.", {}, "fail"),
        ("azd deploy", {"azure.yaml": "services:\n  web:\n    host: containerapp\n"}, "fail"),
        ("azd deploy", {"azure.yaml": "services:\n  web:\n    host: appservice\n"}, None),
    ],
)
def test_an_image_that_the_deployment_builds_is_not_signed(tmp_path, command, files, expected):
    write(tmp_path, {"go": job(step("actions/checkout@v5", ""), step(command, "DEPLOY_KEY", name="Deploy"))})
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    assert (results(tmp_path, SIGNED).get("go"), results(tmp_path, SBOM).get("go")) == (expected, expected)


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        (f'ARGS="--destination {IMAGE}:${{{{ github.ref_name }}}}"\nexecutor $ARGS', "fail"),
        ("executor $(cat arguments)", "fail"),
        ("executor --no-push $(cat arguments)", None),
    ],
)
def test_computed_arguments_do_not_hide_a_release(tmp_path, script, expected):
    write(tmp_path, {"go": job(step(script, ""))}, ON_TAGS)
    assert results(tmp_path, "attestations.promotion_waits").get("go") == expected


@pytest.mark.parametrize(
    ("script", "is_production"),
    [
        ("oc tag -n tools shop:test shop:dev", False),
        ("oc tag -n tools shop:test shop:prod", True),
        ("oc tag -n tools shop:test shop:$STAGE", True),
        ("oc start-build shop -n live\noc tag -n tools other:test other:dev", True),
    ],
)
def test_the_new_tag_of_an_image_stream_names_the_stage(tmp_path, script, is_production):
    write(tmp_path, {"go": job(step(script, "OPENSHIFT_TOKEN"))})
    assert (statuses(tmp_path)["go"] != "no") == is_production
    assert not script.endswith("prod") or results(tmp_path, DIGEST) == {"go": "fail"}


def test_each_new_tag_of_an_image_stream_has_its_own_namespace(tmp_path):
    write(tmp_path, {"go": job(step("oc tag -n live shop:1 tools/shop:dev shop:test", "OPENSHIFT_TOKEN"))})
    scope = Scope(production=Production(namespaces=["live"]), places={"production.namespaces": At(source="s")})
    assert statuses(tmp_path, scope) == {"go": "scope"}


@pytest.mark.parametrize(("value", "expected"), [("sha-$(git rev-parse HEAD)", "pass"), ("$(cat VERSION)", "fail")])
def test_a_commit_in_the_output_of_a_job_is_no_release(tmp_path, value, expected):
    names = job(
        step(f'echo "tag={value}" >> $GITHUB_OUTPUT', "", id="a"), outputs={"tag": "${{ steps.a.outputs.tag }}"}
    )
    write(tmp_path, {"name": names, "build": job(push("${{ needs.name.outputs.tag }}"), needs="name")})
    assert set(results(tmp_path, "pipelines.main_never_releases").values()) == {expected}


@pytest.mark.parametrize(("key", "expected"), [("web", {"build": "fail"}), ("other", {})])
def test_production_runs_the_images_that_staging_gets_with_the_same_setting(tmp_path, key, expected):
    def deploy(namespace: str, key: str) -> dict:
        return step(f"helm upgrade shop oci://r.example/shop -n {namespace} --set {key}.image.tag=$TAG", "KUBECONFIG")

    worker = step("docker build --push -t ghcr.io/my-org/worker:${{ github.sha }} .", "")
    write(tmp_path, {"build": job(push("${{ github.sha }}"), worker, deploy("staging", "web"))})
    write(tmp_path, {"promote": job(deploy("prod", key))}, MANUAL, "promote")
    assert results(tmp_path, SIGNED) == expected


def test_a_version_for_development_is_a_release_although_production_builds_its_own(tmp_path):
    def deploy(namespace: str) -> dict:
        return kubectl(f"set image deployment/shop app={IMAGE}:1.2.3 -n {namespace}")

    write(tmp_path, {"dev": job(push("1.2.3"), deploy("dev"))}, file="deploy-dev")
    write(tmp_path, {"prod": job(push("1.2.3"), deploy("prod"))}, MANUAL, "deploy-prod")
    assert "dev" in results(tmp_path, SIGNED)


TESTS, TAG = step("npm test", ""), step("git tag v1.2.3\ngit push --tags", "")


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ([TESTS, TAG], "pass"),
        ([TESTS, push("1.2.3")], "pass"),
        ([TAG, TESTS], "fail"),
        ([TESTS, step("git pull origin main", ""), TAG], "fail"),
        ([TESTS, step("actions/checkout@v6", "", **{"with": {"ref": "develop"}}), TAG], "fail"),
        ([step("actions/checkout@v6", "", **{"with": {"repository": "other/tools"}}), TESTS, TAG], "fail"),
        ([TESTS, {**TAG, "if": "always()"}], "fail"),
        ([{**TESTS, "continue-on-error": True}, TAG], "fail"),
        ([{**TESTS, "if": "vars.TEST"}, TAG], "fail"),
        ([step("npm test || true", ""), TAG], "fail"),
    ],
)
def test_earlier_steps_can_test_a_release(tmp_path, steps, expected):
    write(tmp_path, {"go": job(*steps)}, MANUAL)
    assert set(results(tmp_path, GREEN).values()) == {expected}


@pytest.mark.parametrize("tag", ["1.2.3", "1.2.${{ matrix.n }}"])
@pytest.mark.parametrize(
    ("condition", "expected"), [("true", "pass"), ("matrix.n == 1", "fail"), ("matrix.n == 2", "fail")]
)
def test_each_job_of_a_matrix_tests_its_release(tmp_path, tag, condition, expected):
    steps = step("npm test", "", **{"if": condition}), push(tag)
    write(tmp_path, {"go": job(*steps, strategy={"matrix": {"n": [1, 2]}})}, MANUAL)
    assert set(results(tmp_path, GREEN).values()) == {expected}


@pytest.mark.parametrize(("operator", "expected"), [("&&", "no"), ("||", "unknown")])
def test_a_job_that_requires_the_success_of_another_receives_its_outputs(tmp_path, operator, expected):
    select = step("echo \"to=${{ inputs.to || 'staging' }}\" >> $GITHUB_OUTPUT", "", id="a")
    condition = {"if": f"always() {operator} needs.select.result == 'success'", "needs": ["select", "test"]}
    jobs = {
        "select": job(select, outputs={"to": "${{ steps.a.outputs.to }}"}),
        "test": job(TESTS),
        "go": job(kubectl("apply -k . -n ${{ needs.select.outputs.to }}"), **condition),
    }
    write(tmp_path, jobs)
    assert (statuses(tmp_path)["go"] == "no") == (expected == "no")


def test_another_tag_of_a_build_adds_no_finding(tmp_path):
    copy = step(f"crane tag {IMAGE}:${{{{ github.sha }}}} ${{{{ github.ref_name }}}}", "")
    write(tmp_path, {"go": job(push("${{ github.sha }}"), copy)}, ON_TAGS)
    assert messages(tmp_path, SBOM).count("no job attests") == 1


@pytest.mark.parametrize(
    "build",
    [
        step("az acr build -r shop ."),
        step("gcloud builds submit --config cloudbuild.yaml"),
        step("./gradlew jib"),
        step(f"docker compose build\ndocker push {IMAGE}"),
        step("docker buildx build --push $TAGS ."),
        step("ko build ./cmd"),
        step("docker/build-push-action@v6", **{"with": {"push": True}}),
    ],
)
def test_no_message_has_an_empty_image_name(tmp_path, build):
    write(tmp_path, {"go": job(build, kubectl("set image deployment/shop app=$IMAGE -n prod"))}, ON_TAGS)
    text = messages(tmp_path, SBOM) + messages(tmp_path, GREEN)
    assert "``" not in text
    assert "`:" not in text


@pytest.mark.parametrize(
    ("image", "digest", "signed"),
    [
        ("{uri: '${env:REPOSITORY}:${env:TAG}'}", "fail", None),
        ("{uri: '${self:custom.images.${sls:stage}}'}", "fail", None),
        ("{uri: '${ssm:/shop/image}'}", "unknown", None),
        ("{path: .}", None, "fail"),
    ],
)
def test_images_of_serverless_functions(tmp_path, image, digest, signed):
    (tmp_path / "serverless.yml").write_text(
        f"provider: {{ecr: {{images: {{shop: {image}}}}}}}\nfunctions: {{api: {{image: {{name: shop}}}}}}\n"
        f"custom: {{images: {{prod: '{IMAGE}:latest'}}}}\n"
    )
    write(tmp_path, {"go": job(step("serverless deploy --stage prod", "AWS_SECRET_ACCESS_KEY"))})
    assert (results(tmp_path, DIGEST).get("go"), results(tmp_path, SIGNED).get("go")) == (digest, signed)


@pytest.mark.parametrize(
    ("action", "inputs", "expected"),
    [
        ("my-org/actions/build-and-push@v1", {}, "unknown"),
        ("my-org/actions/build-docker-image@v1", {"github-token": "${{ github.token }}"}, "unknown"),
        ("my-org/actions/build-docker-image@v1", {}, "pass"),
        ("my-org/actions/build-and-push@v1", {"push": False}, "pass"),
    ],
)
def test_an_unknown_action_can_publish_for_pull_requests(tmp_path, action, inputs, expected):
    write(tmp_path, {"go": job(step(action, "", **{"with": inputs}))}, "pull_request")
    assert results(tmp_path, "pipelines.pr_never_publishes") == {"go": expected}


@pytest.mark.parametrize(
    "script",
    [
        "oc start-build shop --follow\noc tag shop:latest shop:prod",
        (
            "docker build -t shop:new .\naws lightsail push-container-image --image shop:new\n"
            "aws lightsail create-container-service-deployment --service-name shop"
        ),
    ],
)
def test_images_that_a_platform_stores(tmp_path, script):
    write(tmp_path, {"deploy-prod": job(step(script, "DEPLOY_TOKEN"))})
    assert results(tmp_path, SIGNED) == {"deploy-prod": "fail"}


def test_values_of_a_chart_in_an_unknown_action(tmp_path):
    inputs = {"values": f"image.repository={IMAGE},image.tag=${{{{ github.sha }}}}"}
    write(tmp_path, {"go": job(push("latest"), step("someone/zork-deploy@v1", **{"with": inputs}))})
    assert results(tmp_path, DIGEST) == {"go": "fail"}


def test_a_compose_file_in_the_folder_of_the_server(tmp_path):
    (tmp_path / "apps/shop").mkdir(parents=True)
    (tmp_path / "apps/shop/compose.yaml").write_text(f"services:\n  shop:\n    image: {IMAGE}:latest\n")
    write(tmp_path, {"deploy-prod": job(over_ssh("cd /srv/code/apps/shop\ndocker compose up -d"))})
    assert results(tmp_path, DIGEST) == {"deploy-prod": "fail"}


def test_a_fix_for_an_image_of_a_job_with_unknown_changes(tmp_path):
    write(tmp_path, {"go": job(push("1.0.0"), step("zork sync", "AWS_SECRET_ACCESS_KEY"))}, ON_TAGS)
    assert results(tmp_path, SIGNED) == {"go": "fail"}


@pytest.mark.parametrize(
    "deployment", [over_ssh("./release.sh"), step("zork deploy"), step("ansible-playbook deploy.yml", "SSH_KEY")]
)
@pytest.mark.parametrize(
    ("output", "expected"),
    [
        ("${{ github.sha }}", "fail"),
        ("${{ steps.a.outputs.digest }}", "unknown"),
        ("${{ steps.b.outputs.x }}", "unknown"),
    ],
)
def test_a_run_without_a_digest_deploys_a_tag(tmp_path, deployment, output, expected):
    build = job(push("${{ github.sha }}", id="a"), step("someone/inspect@v1", "", id="b"), outputs={"image": output})
    write(tmp_path, {"build": build, "deploy": job(deployment, needs="build")})
    assert results(tmp_path, DIGEST) == {"deploy": expected}


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ([push("latest"), over_ssh("docker compose pull")], None),
        ([push("latest"), over_ssh("docker compose pull\nsystemctl restart shop")], "fail"),
        ([kubectl("create job once --from=cronjob/report -n prod")], None),
        ([kubectl(f"create job once --image={IMAGE}:1 -n prod")], "fail"),
        ([step(f"""{REGISTER} --container-definitions '[{{"image": "{IMAGE}:1"}}]'\n{UPDATE}""")], "fail"),
        ([step(f"IMAGE={IMAGE}:1\n{REGISTER} --cli-input-json file://new.json\n{UPDATE}")], "fail"),
        ([step(f"IMAGE={IMAGE}@$SUM\n{REGISTER} --cli-input-json file://new.json\n{UPDATE}")], "unknown"),
    ],
)
def test_which_commands_deploy_a_tag(tmp_path, steps, expected):
    write(tmp_path, {"deploy": job(*steps)})
    assert results(tmp_path, DIGEST).get("deploy") == expected


BUILD_INPUTS = {"context": ".", "tags": f"{IMAGE}:1", "push": True}


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ([over_ssh("docker compose up -d")], "fail"),
        ([over_ssh("docker build -t shop .\ndocker run -d shop:latest")], "fail"),
        ([over_ssh("docker build -t tools .\ndocker run -d shop:latest")], None),
        ([step("flyctl deploy --build-only --push"), SETS_TAG], "fail"),
        ([step("flyctl deploy --build-only"), SETS_TAG], None),
        ([LOGIN, step("chartpress --push", ""), SETS_TAG], "fail"),
        ([step("zork --push", ""), SETS_TAG], None),
        ([step("someone/oven@v1", "", **{"with": BUILD_INPUTS}), SETS_TAG], "fail"),
        ([LOGIN, step("someone/oven@v1", "", **{"with": BUILD_INPUTS | {"sign": True}}), SETS_TAG], "unknown"),
        ([step("someone/oven@v1", "", **{"with": BUILD_INPUTS | {"push": False}}), SETS_TAG], None),
        ([step("aws codebuild start-build"), SETS_TAG], "fail"),
        ([step("aws codebuild start-build --buildspec-override sign.yml"), SETS_TAG], "unknown"),
        ([step("aws codebuild start-build --buildspec-override lint.yml"), SETS_TAG], None),
    ],
)
def test_builds_without_docker_in_the_job(tmp_path, steps, expected):
    (tmp_path / "compose.yaml").write_text("services:\n  shop:\n    build: .\n  db:\n    image: postgres:18\n")
    specification = f"phases:\n  build:\n    commands:\n    - docker push {IMAGE}\n"
    (tmp_path / "buildspec.yml").write_text(specification)
    (tmp_path / "sign.yml").write_text(f"{specification}    - cosign sign {IMAGE}\n")
    write(tmp_path, {"deploy": job(*steps)})
    assert results(tmp_path, SIGNED).get("deploy") == expected


def test_an_unknown_build_action_can_export_its_digest(tmp_path):
    build = step("someone/oven@v1", "", id="a", **{"with": BUILD_INPUTS})
    write(tmp_path, {"go": job(LOGIN, build, outputs={"digest": "${{ steps.a.outputs.digest }}"})}, ON_TAGS)
    assert results(tmp_path, "digests.build_exports_digest") == {"go": "unknown"}


@pytest.mark.parametrize(
    ("image", "expected"), [("${aws_ecr_repository.shop.repository_url}:live", "fail"), ("redis:8", None)]
)
def test_an_image_of_a_module_without_variables(tmp_path, image, expected):
    (tmp_path / "main.tf").write_text(f'resource "aws_lambda_function" "shop" {{\n  image_uri = "{image}"\n}}\n')
    write(tmp_path, {"deploy": job(push("live"), step("terraform apply", "AWS_SECRET_ACCESS_KEY"))})
    assert results(tmp_path, DIGEST).get("deploy") == expected


@pytest.mark.parametrize(("tag", "expected"), [("1.2.3", "fail"), ("edge", "pass")])
def test_tags_that_a_branch_writes_to_the_environment(tmp_path, tag, expected):
    names = step(f'if [ -f x ]; then echo "ALL={IMAGE}:{tag}" >> $GITHUB_ENV; fi', "")
    build = step("docker/build-push-action@v6", "", **{"with": {"push": True, "tags": "${{ env.ALL }}"}})
    write(tmp_path, {"go": job(names, build)})
    assert set(results(tmp_path, "pipelines.main_never_releases").values()) == {expected}


@pytest.mark.parametrize(("rule", "expected"), [("type=ref,event=branch", None), ("type=raw,value=latest", "fail")])
def test_the_name_of_a_branch_is_no_release(tmp_path, rule, expected):
    names = step("docker/metadata-action@v5", "", id="a", **{"with": {"images": IMAGE, "tags": rule}})
    build = step("docker/build-push-action@v6", "", **{"with": {"push": True, "tags": "${{ steps.a.outputs.tags }}"}})
    write(tmp_path, {"go": job(names, build)}, MANUAL)
    assert results(tmp_path, "attestations.promotion_waits").get("go") == expected


@pytest.mark.parametrize(("on", "expected"), [(MANUAL, "pass"), (ON_TAGS, "unknown")])
def test_an_unread_push_does_not_matter_in_a_manual_workflow(tmp_path, on, expected):
    deploy = job(kubectl(f"set image deployment/shop app={IMAGE}:1 -n prod"), needs="image")
    write(tmp_path, {"image": job(step("my-org/push-image@v1", "")), "deploy": deploy}, on)
    assert results(tmp_path, "duties.only_production_pipeline_deploys") == {"deploy": expected}


@pytest.mark.parametrize(("needs", "expected"), [({}, "fail"), ({"needs": "deploy-prod"}, "unknown")])
def test_only_an_earlier_unread_job_can_check_the_digest(tmp_path, needs, expected):
    call = {"uses": "my-org/ci/.github/workflows/deploy.yml@v1", "secrets": "inherit"}
    deploy = job(kubectl(f"set image deployment/shop app={IMAGE}:1 -n prod"), **needs)
    write(tmp_path, {"deploy-prod": call, "shop": deploy})
    assert results(tmp_path, "digests.preflight_match")["shop"] == expected


@pytest.mark.parametrize(("kind", "is_evaluated"), [("KafkaTopic", False), ("KafkaConnect", True)])
def test_a_topic_has_no_image(tmp_path, kind, is_evaluated):
    (tmp_path / "orders.yaml").write_text(f"kind: {kind}\n")
    write(tmp_path, {"go": job(step("actions/checkout@v4", ""), kubectl("apply -f orders.yaml -n prod"))})
    assert ("go" in results(tmp_path, DIGEST)) == is_evaluated


@pytest.mark.parametrize(("value", "expected"), [("true", {"image": "unknown"}), ("false", {})])
def test_an_unread_action_with_an_input_for_a_scanner_may_scan(tmp_path, value, expected):
    write(tmp_path, {"image": job(step("my-org/push-image@v1", "", **{"with": {"run-trivy": value}}))})
    assert results(tmp_path, "pipelines.scan_blocks") == expected


@pytest.mark.parametrize(
    ("options", "expected"), [("", "pass"), ("--exit-on deploy-start", "fail"), ("-e deploy-start", "fail")]
)
def test_clever_cloud_waits_by_default(tmp_path, options, expected):
    write(tmp_path, {"deploy": job(step(f"clever deploy {options}", "CLEVER_TOKEN"), environment="production")})
    assert results(tmp_path, "rollouts.watched") == {"deploy": expected}


@pytest.mark.parametrize(("enable", "has_latest"), [("${{ inputs.absent }}", False), ("${{ vars.LATEST }}", True)])
def test_an_empty_condition_enables_no_tag(tmp_path, enable, has_latest):
    rules = {"images": IMAGE, "tags": f"type=sha\ntype=raw,value=latest,enable={enable}"}
    names = step("docker/metadata-action@v5", "", id="meta", **{"with": rules})
    build = step(
        "docker/build-push-action@v6", "", **{"with": {"push": True, "tags": "${{ steps.meta.outputs.tags }}"}}
    )
    write(tmp_path, {"build": job(names, build)})
    assert ("latest" in messages(tmp_path, "pipelines.main_never_releases")) == has_latest


def test_all_tags_of_a_loaded_image_are_pushed(tmp_path):
    def build(name: str) -> dict:
        inputs = {"tags": f"{IMAGE}-{name}:latest", "outputs": "type=docker,dest=/tmp/image.tar"}
        upload = step("actions/upload-artifact@v4", "", **{"with": {"name": name, "path": "/tmp/image.tar"}})
        return job(step("docker/build-push-action@v6", "", **{"with": inputs}), upload)

    script = f"docker load -i api/image.tar\ndocker load --input web/image.tar\ndocker push -a {IMAGE}-api"
    publish = job(step("actions/download-artifact@v4", ""), step(script), needs=["api", "web"])
    write(tmp_path, {"api": build("api"), "web": build("web"), "publish": publish})
    assert f"publishes `{IMAGE}-api:latest`" in messages(tmp_path, "pipelines.main_never_releases")


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("git show -s --format=%h", "pass"),
        ("git rev-list -1 HEAD", "pass"),
        ("echo ${{ github.event.head_commit.id }} | cut -c1-7", "pass"),
        ("git describe --tags $(git rev-list --tags -1)", "fail"),
        ("git show HEAD:VERSION", "fail"),
        ("cat VERSION", "fail"),
    ],
)
def test_a_commit_in_an_output_named_tag_is_no_release(tmp_path, command, expected):
    name = step(f'echo "tag=$({command})" >> $GITHUB_OUTPUT', "", id="name")
    write(tmp_path, {"build": job(name, push("${{ steps.name.outputs.tag }}"))})
    assert list(results(tmp_path, "pipelines.main_never_releases").values()) == [expected]


@pytest.mark.parametrize(
    ("image", "command", "expected"),
    [
        ("repository: shop, tag: main", "create-deployment 1", "fail"),
        ("repository: shop, tag: main", "update 1 --spec .do/app.yaml", "fail"),
        ("repository: shop, tag: main", "update 1 --spec other.yaml", None),
        ("repository: shop, digest: 'sha256:1'", "create-deployment 1", None),
        ("repository: redis, tag: main", "create-deployment 1", None),
    ],
)
def test_an_app_specification_shows_the_pulled_tag(tmp_path, image, command, expected):
    (tmp_path / ".do").mkdir()
    (tmp_path / ".do/app.yaml").write_text(f"services:\n- image: {{registry_type: GHCR, registry: my-org, {image}}}\n")
    write(tmp_path, {"build": job(push("main"))})
    write(tmp_path, {"go": job(step(f"doctl apps {command}"), environment="production")}, MANUAL, "deploy")
    assert results(tmp_path, "attestations.promotion_waits").get("build") == expected


@pytest.mark.parametrize(("name", "expected"), [("NAME", "fail"), ("OTHER", None)])
def test_a_secret_that_names_a_pushed_image_is_a_tag(tmp_path, name, expected):
    build = step("docker build -t ${{ secrets.NAME }} .\ndocker push ${{ secrets.NAME }}")
    write(tmp_path, {"go": job(build, over_ssh(f"docker run -d ${{{{ secrets.{name} }}}}"), environment="production")})
    assert results(tmp_path, "attestations.promotion_waits").get("go") == expected
    assert ("to a tag" in messages(tmp_path, DIGEST)) == bool(expected)


@pytest.mark.parametrize(
    ("start", "expected"),
    [
        (over_ssh("systemctl --user start shop"), "fail"),
        (over_ssh("systemctl restart nginx"), None),
        (over_ssh("systemctl restart docker"), None),
        (step("ssh app@other.example systemctl start shop", "SSH_KEY"), None),
    ],
)
def test_a_unit_starts_the_images_that_compose_has_pulled(tmp_path, start, expected):
    (tmp_path / "compose.yaml").write_text(f"services:\n  web:\n    image: {IMAGE}:latest\n")
    write(tmp_path, {"go": job(over_ssh("docker compose pull"), start, environment="production")})
    assert results(tmp_path, DIGEST).get("go") == expected


@pytest.mark.parametrize(("test", "expected"), [("", "fail"), ("curl -f http://localhost:3000/health", "pass")])
def test_a_restart_deploys_the_code_of_an_earlier_step(tmp_path, test, expected):
    steps = over_ssh("git pull"), over_ssh(f"pm2 restart shop\n{test}")
    write(tmp_path, {"review": job(*steps, environment="production")})
    assert results(tmp_path, "rollouts.watched") == {"review": expected}


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("echo start\nif ! ${{ secrets.COMMAND }}; then exit 1; fi", "unknown"),
        ("${{ secrets.COMMAND }}\nsystemctl restart shop", "fail"),
        ("systemctl restart shop\n${{ secrets.PHP }} artisan up", "fail"),
        ("systemctl restart shop\n${{ secrets.CLEANUP }}", "fail"),
    ],
)
def test_a_stored_command_may_test_the_deployment(tmp_path, script, expected):
    copy = step("scp -r dist app@shop.example:/srv", "SSH_KEY")
    write(tmp_path, {"deploy": job(copy, over_ssh(script), environment="production")})
    assert results(tmp_path, "rollouts.smoke_and_rollback") == {"deploy": expected}


@pytest.mark.parametrize(("suffix", "count"), [("worker", 2), ("rc", 1)])
def test_the_step_that_releases_a_version_also_releases_its_variants(tmp_path, suffix, count):
    call = {"workflow_call": {"inputs": {"tag": {"type": "string"}}}}
    write(tmp_path, {"push": job(push("${{ inputs.tag }}"))}, call, "push")
    tags = {"web": "${{ github.ref_name }}", "other": f"${{{{ github.ref_name }}}}-{suffix}"}
    jobs = {name: {"uses": "./.github/workflows/push.yml", "with": {"tag": tag}} for name, tag in tags.items()}
    write(tmp_path, jobs, ON_TAGS)
    assert messages(tmp_path, "pipelines.scan_before_publish").count(IMAGE) == count


@pytest.mark.parametrize(("value", "expected"), [("none", "fail"), ("${{ steps.push.outputs.digest }}", "pass")])
def test_a_later_deployment_of_a_mutable_tag_needs_the_digest(tmp_path, value, expected):
    deploy = job(kubectl(f"set image deployment/shop app={IMAGE}:latest -n prod"), needs="build")
    write(tmp_path, {"build": job(push("latest", id="push"), outputs={"value": value}), "deploy": deploy})
    assert results(tmp_path, "digests.build_exports_digest") == {"build": expected}


@pytest.mark.parametrize("tag", ["${{ github.sha }}", "latest"])
def test_the_tag_at_the_end_of_an_argument_is_deployed(tmp_path, tag):
    deploy = step("someone/zork-deploy@v1", **{"with": {"args": f"deploy --set web=shop:{tag} --follow"}})
    write(tmp_path, {"go": job(push("${{ github.sha }}"), push("latest"), deploy, environment="production")})
    sources = config.from_sources(tmp_path, {"github_actions": {"path": ".github/workflows"}}, Scope())
    facts = [item[1] for item in defaults._pipeline_facts(sources, None) if isinstance(item, tuple)]
    assert [touch.images[0].trace.text for fact in facts for touch in getattr(fact, "touches", ())] == [tag]
