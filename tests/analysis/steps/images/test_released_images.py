"""Which images count as released, and how a deployment references them."""

import pytest

from auditor.analysis.scope.first_party import is_other_product
from auditor.collectors.github_actions.known_actions.image_tags import expand_tag_options
from tests import auditing
from tests.analysis.steps.images.released import (
    DIGEST,
    IMAGE,
    PUSH,
    SIGNED,
    TAGGED,
    WATCHED,
    add_file,
    audit,
    build_and_deploy,
)
from tests.helpers.workflows import call, job, read_job, step, write


@pytest.mark.parametrize(
    "build",
    [
        f"pack build {TAGGED} --builder some/builder --publish",
        f"pack build --path . web\ndocker tag web {TAGGED}\ndocker push {TAGGED}",
        f"depot build --project shop --push -t {TAGGED} .",
        f"buildctl build --frontend dockerfile.v0 --output type=image,name={TAGGED},push=true",
        f"gcloud builds submit --pack image={TAGGED}",
        f"docker build -t tests .\ndocker build -t web .\ndocker tag web {TAGGED}\ndocker push {TAGGED}",
        f"nix build .#image\ndocker load < result\ndocker push {TAGGED}",
    ],
)
def test_the_image_of_any_builder_is_released(tmp_path, build):
    build_and_deploy(tmp_path, build, step("shipit deploy"))
    assert audit(tmp_path, SIGNED) == [{"build": "fail"}]


@pytest.mark.parametrize("command", ["terraform apply", "ansible-playbook site.yml", "dokku/github-action@v1"])
def test_the_image_is_released_whatever_tool_deploys_it(tmp_path, command):
    build_and_deploy(tmp_path, PUSH, step(command, "DEPLOY_KEY"))
    assert audit(tmp_path, SIGNED) == [{"build": "fail"}]


def test_an_image_in_which_jobs_run_is_not_released(tmp_path):
    tests = job(step("pytest", ""), needs="build", container=TAGGED)
    build_and_deploy(tmp_path, PUSH, step("netlify deploy --prod"), test=tests)
    assert audit(tmp_path, SIGNED) == [{}]


def test_an_image_that_is_not_pushed_is_not_released(tmp_path):
    build_and_deploy(tmp_path, f"pack build {TAGGED}", step("shipit deploy"))
    assert audit(tmp_path, SIGNED) == [{}]


@pytest.mark.parametrize(("name", "expected"), [("web", {"deploy": "fail"}), ("other", {})])
def test_a_local_image_that_an_unread_deployment_receives_is_released(tmp_path, name, expected):
    action = step("someone/upload-and-deploy@v1", **{"with": {"image": name}})
    write(tmp_path, {"deploy": job(step("docker build -t web .", ""), action, environment="production")})
    assert audit(tmp_path, SIGNED) == [expected]


@pytest.mark.parametrize("name", ["dockerhub", "build"])
def test_the_image_of_an_unread_workflow_is_unknown(tmp_path, name):
    call = {"uses": f"other/ci/.github/workflows/{name}.yml@v1"}
    build_and_deploy(tmp_path, call, step(f"gcloud run deploy web --image {TAGGED}"))
    assert audit(tmp_path, SIGNED) == [{"build": "unknown"}]


def test_an_image_without_a_tag_is_deployed_by_tag(tmp_path):
    build_and_deploy(tmp_path, f"gcloud builds submit --tag {IMAGE}", step(f"gcloud run deploy web --image {IMAGE}"))
    assert audit(tmp_path, SIGNED, DIGEST) == [{"build": "fail"}, {"deploy": "fail"}]


@pytest.mark.parametrize(
    ("setting", "expected"),
    [
        (f'image = "{IMAGE}:${{var.release}}"', {"deploy": "fail"}),
        ("image = var.release", {"deploy": "fail"}),
        ("image = var.release\nlifecycle {\nignore_changes = [template[0].containers[0].image]\n}", {}),
        ('image = "redis:7"', {}),
    ],
)
def test_a_module_with_a_variable_image_deploys_the_image_of_the_run(tmp_path, setting, expected):
    add_file(tmp_path, "main.tf", f'resource "google_cloud_run_v2_service" "web" {{\n{setting}\n}}\n')
    build_and_deploy(tmp_path, PUSH, step("terraform apply", "DEPLOY_KEY"))
    assert audit(tmp_path, DIGEST) == [expected]


def test_quotation_marks_are_no_part_of_an_image_name(tmp_path):
    action = step("docker/build-push-action@v6", "", **{"with": {"push": True, "tags": f'"{IMAGE}:a"\n"{TAGGED}"'}})
    build_and_deploy(tmp_path, job(action), step("shipit deploy"))
    found = (result for result in auditing.audit(tmp_path).results if result.control == SIGNED)
    assert [finding.message for result in found for finding in result.findings] == [
        f"The pipeline pushes `{IMAGE}`, but no job signs it."
    ]


def run_image(image: str) -> dict:
    return step(f"gcloud run deploy web --image {image}")


@pytest.mark.parametrize(
    ("environment", "tag", "is_release"), [("dev", "latest", False), ("dev", "v1.2.3", True), ("prod", "latest", True)]
)
def test_an_image_that_only_another_environment_deploys_is_no_release(tmp_path, environment, tag, is_release):
    build_and_deploy(tmp_path, PUSH, run_image(TAGGED))
    image = f"{IMAGE}-team:{tag}"
    jobs = {
        "pack": job(step(f"docker buildx build --push -t {image} .", "")),
        "go": job(run_image(image), needs="pack", environment=environment),
    }
    write(tmp_path, jobs, "workflow_dispatch", "team")
    assert ("pack" in audit(tmp_path, SIGNED)[0]) == is_release


@pytest.mark.parametrize("has_other_builder", [False, True])
def test_production_may_deploy_the_image_of_staging_unless_it_can_have_another(tmp_path, has_other_builder):
    write(tmp_path, {"try": job(step(PUSH, ""), run_image(TAGGED), environment="staging")}, "workflow_dispatch", "try")
    write(tmp_path, {"go": job(step("helm upgrade web chart -n prod --set image.tag=$TAG"))}, "workflow_dispatch", "go")
    if has_other_builder:
        write(tmp_path, {"image": {"uses": "other/ci/.github/workflows/build-and-push.yml@v1"}})
    assert audit(tmp_path, SIGNED) == [{"image": "unknown"} if has_other_builder else {"try": "fail"}]


def workload(*images: str) -> str:
    return "kind: Deployment\nspec:\n  containers:\n" + "".join(f"  - image: {image}\n" for image in images)


def apply(*commands: str) -> dict:
    """Return a job that deploys the digest of its image after other commands."""
    push = step("docker/build-push-action@v6", "", id="push", **{"with": {"push": True, "tags": TAGGED}})
    deploy = f"kubectl set image deployment/web web={IMAGE}@${{{{ steps.push.outputs.digest }}}} -n prod"
    return job(push, *(step(command, "KUBECONFIG") for command in (*commands, deploy)))


@pytest.mark.parametrize(
    ("manifest", "expected"),
    [
        ("kind: Node\n", "pass"),
        (workload("redis:7", "quay.io/prometheus/exporter:v1.2"), "pass"),
        (workload("searchy/searchy-server:2.1"), "pass"),
        (workload("searchy/searchy-server:latest"), "fail"),
        (workload("redis:7", f"{IMAGE}:1.0"), "fail"),
        (workload("placeholder"), "fail"),
    ],
)
def test_only_first_party_images_need_the_digest_of_the_build(tmp_path, manifest, expected):
    add_file(tmp_path, "other.yaml", manifest)
    write(tmp_path, {"go": apply("kubectl apply -n prod -f other.yaml")})
    assert audit(tmp_path, DIGEST) == [{"go": expected}]


@pytest.mark.parametrize(("release", "expected"), [("mesh", "pass"), ("worker", "fail")])
def test_a_product_of_another_publisher_needs_no_digest(tmp_path, release, expected):
    install = f"helm repo add m https://charts.mesh.example\nhelm upgrade {release} m/mesh --version 2.0.1 -n prod"
    write(tmp_path, {"go": apply(install)})
    assert audit(tmp_path, DIGEST) == [{"go": expected}]


@pytest.mark.parametrize(("kind", "expected"), [("NetworkPolicy", "pass"), ("Application", "fail")])
def test_a_platform_resource_without_pods_is_no_rollout(tmp_path, kind, expected):
    add_file(tmp_path, "other.yml", f"kind: {kind}\nmetadata:\n  {{{{#each labels}}}}\n")
    other = step("nais/deploy/actions/deploy@v2", "", env={"RESOURCE": "other.yml", "WAIT": "false"})
    build_and_deploy(tmp_path, PUSH, other, step("nais/deploy/actions/deploy@v2", "", env={"IMAGE": TAGGED}))
    assert audit(tmp_path, WATCHED) == [{"deploy": expected}]


def test_an_upload_of_static_files_deploys_no_image(tmp_path):
    build_and_deploy(tmp_path, PUSH, step("someone/deploy/actions/cdn-upload/v2@v1"))
    assert audit(tmp_path, DIGEST, WATCHED) == [{}, {"deploy": "pass"}]


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("for f in k8s/*.tpl; do envsubst < $f > ${f%.*}.yml; done\nkubectl apply -f k8s", "fail"),
        ("cat k8s/*.tpl | envsubst | kubectl apply -f -", "fail"),
        ("sed -i s/a/b/ k8s/*.tpl\ncat k8s/*.tpl | envsubst | kubectl apply -f -", "fail"),
        ("sed -i s/a/b/ */*.tpl\ncat k8s/*.tpl | envsubst | kubectl apply -f -", "unknown"),
        ("cat other/*.tpl | envsubst | kubectl apply -f -", "unknown"),
    ],
)
def test_templates_are_followed_through_patterns(tmp_path, script, expected):
    add_file(tmp_path, "k8s/web.tpl", workload("${REGISTRY}:${GITHUB_SHA}"))
    build_and_deploy(tmp_path, PUSH, step(f"export DIGEST=$(crane digest {TAGGED})\n{script}", "KUBECONFIG"))
    assert audit(tmp_path, DIGEST) == [{"deploy": expected}]


@pytest.mark.parametrize(
    ("arguments", "has_output", "expected"),
    [
        ("-c tag=prod-${{ vars.VERSION }}", False, "fail"),
        ("--image-tag ${{ github.sha }}", True, "fail"),
        ("-c release=${{ github.sha }}", False, "fail"),
        (f"-c web={TAGGED}", True, "fail"),
        ("-c release=${{ github.sha }}", True, "unknown"),
        ("-c tag=${{ needs.build.outputs.id }}", True, "unknown"),
        ("--tag team=shop", False, "unknown"),
    ],
)
def test_a_tool_that_receives_only_a_tag_deploys_no_digest(tmp_path, arguments, has_output, expected):
    push = step("docker/build-push-action@v6", "", id="push", **{"with": {"push": True, "tags": TAGGED}})
    build = job(push, outputs={"id": "${{ steps.push.outputs.digest }}"} if has_output else {})
    build_and_deploy(tmp_path, build, step(f"cdk deploy {arguments}", "AWS_SECRET_ACCESS_KEY"))
    assert audit(tmp_path, DIGEST) == [{"deploy": expected}]


def test_a_chart_that_was_not_read_affects_only_its_job(tmp_path):
    add_file(tmp_path, "chart/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n")
    add_file(tmp_path, "chart/templates/web.yaml", "{{ if }}")
    jobs = {"site": job(step("firebase deploy")), "api": job(step("helm upgrade web chart -n prod --wait"))}
    write(tmp_path, {name: {**each, "environment": "production"} for name, each in jobs.items()})
    assert audit(tmp_path, WATCHED) == [{"site": "pass", "api": "unknown"}]


@pytest.mark.parametrize(
    ("image", "built", "expected"),
    [
        ("searchy/searchy:2.1", [], True),
        ("vendor/search:2.1", ["shop/web"], True),
        ("vendor/search:2.1", [], False),
        ("vendor/search:2.1", ["*/web"], False),
        ("vendor/search:3f9a2c1", ["shop/web"], False),
    ],
)
def test_a_release_of_another_publisher_is_third_party(image, built, expected):
    assert is_other_product(image, built) == expected


@pytest.mark.parametrize(("value", "expected"), [(TAGGED, {"deploy": "fail"}), ("$(packer-id)", {}), ("ami-0a1b", {})])
def test_the_id_of_an_image_counts_only_if_it_is_a_reference(tmp_path, value, expected):
    command = step(f'terraform apply -var "web_image_id={value}"', "DEPLOY_KEY")
    write(tmp_path, {"deploy": job(command, environment="production")})
    assert audit(tmp_path, DIGEST) == [expected]


PROMOTION = "attestations.promotion_waits"


def action(name: str, inputs: dict, **keys) -> dict:
    return {"uses": f"{name}@v1", "with": inputs, **keys}


@pytest.mark.parametrize(("tag", "expected"), [("1.2.3", {"push": "fail"}), ("nightly", {})])
@pytest.mark.parametrize(
    "loop",
    [
        'echo "${{ needs.name.outputs.list }}" | while read -r each; do docker push $each; done',
        'while read each; do docker push "$each"; done <<< "$LIST"',
        'for each in $LIST; do docker push "$each"; done',
    ],
)
def test_tags_are_followed_into_the_loops_of_later_jobs(tmp_path, loop, tag, expected):
    meta = action("docker/metadata-action", {"images": IMAGE, "tags": f"type=sha\n{tag}"}, id="meta")
    push = job(step(loop, ""), needs="name", env={"LIST": "${{ needs.name.outputs.list }}"})
    write(tmp_path, {"name": job(meta, outputs={"list": "${{ steps.meta.outputs.tags }}"}), "push": push})
    assert audit(tmp_path, PROMOTION) == [expected]


@pytest.mark.parametrize("reference", ["${{ vars.REFERENCE }}", f"{IMAGE}:1.2.3"])
def test_a_loaded_image_for_production_needs_a_signature_whatever_its_tag(tmp_path, reference):
    make = job(step("docker build -t web .\ndocker build --push -t registry.example/tools:abc .", ""))
    push = job(step(f"docker load < web.tar\ndocker push {reference}", ""), needs="make")
    build_and_deploy(tmp_path, push, step("shipit deploy"), make=make)
    assert audit(tmp_path, SIGNED)[0]["build"] == "fail"


@pytest.mark.parametrize(
    ("name", "inputs", "fails"),
    [
        ("image-retag", {"repository": IMAGE, "tag": "rc", "new-tags": "1.2.3"}, True),
        ("copy-image", {"src": TAGGED, "dst": f"{IMAGE}:1.2.3"}, True),
        ("docker-build-push", {"image_name": IMAGE, "tag": "1.2.3"}, True),
        ("docker-build-push", {"image_name": IMAGE, "tag": "1.2.3", "pushImage": False}, False),
        ("docker-build-push", {"image_name": IMAGE, "tag": "1.2.3", "sign": True}, False),
        ("update-image-tag", {"image": IMAGE, "tag": "rc", "new-tag": "1.2.3"}, False),
        ("push-tag", {"repository": "shop/web", "source": "main", "tag": "1.2.3"}, False),
    ],
)
def test_names_and_inputs_show_what_an_unknown_action_publishes(tmp_path, name, inputs, fails):
    write(tmp_path, {"image": job(action(f"someone/{name}", inputs, id="image"))})
    assert (audit(tmp_path, PROMOTION) == [{"image": "fail"}]) == fails


@pytest.mark.parametrize(("file", "expected"), [("staging", {}), ("image", {"build": "fail"})])
def test_the_ref_of_a_manual_build_for_staging_is_no_version(tmp_path, file, expected):
    write(tmp_path, {"build": job(step(PUSH.replace(".sha", ".ref_name"), ""))}, "workflow_dispatch", file)
    assert audit(tmp_path, PROMOTION) == [expected]


@pytest.mark.parametrize(("prefix", "expected"), [("v", {"build": "fail"}), ("b", {})])
def test_an_output_after_v_is_a_version(tmp_path, prefix, expected):
    push = step(f"docker build --push -t {IMAGE}:{prefix}${{{{ steps.read.outputs.value }}}} .", "")
    write(tmp_path, {"build": job(action("someone/read-file", {}, id="read"), push)})
    assert audit(tmp_path, PROMOTION) == [expected]


@pytest.mark.parametrize(("option", "status"), [("-p:ContainerImageTag=abc", "fail"), ("", "fail")])
def test_properties_show_the_image_of_dotnet(tmp_path, option, status):
    command = f"dotnet publish /t:PublishContainer -p:ContainerRegistry=r.example -p:ContainerRepository=web {option}"
    build_and_deploy(tmp_path, command, step("shipit deploy"))
    assert audit(tmp_path, SIGNED) == [{"build": status}]


@pytest.mark.parametrize(("option", "expected"), [("-p:ContainerRegistry=r.example", {"build": "fail"}), ("", {})])
def test_a_loop_of_powershell_can_push_an_image(tmp_path, option, expected):
    script = f"foreach ($app in (Get-ChildItem src)) {{\n  dotnet publish $app /t:PublishContainer {option}\n}}"
    build_and_deploy(tmp_path, job(step(script, "", shell="pwsh")), step("shipit deploy"))
    assert audit(tmp_path, SIGNED) == [expected]


@pytest.mark.parametrize(("command", "is_first"), [("head -n 1", True), ("tail -n 1", False)])
def test_a_script_selects_the_first_tag(command, is_first):
    script = f'$(echo "$DOCKER_METADATA_OUTPUT_TAGS" | {command})'
    assert expand_tag_options(script, "web:a web:b") == ("web:a" if is_first else script)


@pytest.mark.parametrize(("target", "expected"), [("test", {}), ("runtime", {"image": "unknown"})])
def test_an_unknown_push_for_tests_is_no_release(tmp_path, target, expected):
    write(tmp_path, {"image": call("build-image", **{"with": {"docker-target": target}})})
    assert audit(tmp_path, SIGNED) == [expected]


@pytest.mark.parametrize(("name", "expected"), [("staging", None), ("worker", "unknown")])
def test_an_unknown_push_for_staging_is_no_release(tmp_path, name, expected):
    build_and_deploy(tmp_path, PUSH, step("shipit deploy"))
    write(tmp_path, {name: call("build-image")}, file=name)
    assert audit(tmp_path, SIGNED)[0].get(name) == expected


@pytest.mark.parametrize(("task", "expected"), [("publish", {"build": "fail"}), ("publishLocal", {})])
def test_sbt_pushes_an_unnamed_image(tmp_path, task, expected):
    build_and_deploy(tmp_path, f"sbt web/Docker/{task}", step("shipit deploy"))
    assert audit(tmp_path, SIGNED) == [expected]


def test_an_unknown_push_does_not_affect_keyless_signing(tmp_path):
    write(tmp_path, {"build": job(step(f"docker buildx bake --push\ncosign sign --yes {TAGGED}", ""))})
    assert audit(tmp_path, "signatures.key_custody") == [{"build": "pass"}]


@pytest.mark.parametrize(("trim", "tag"), [("#refs/tags/", "${GITHUB_REF_NAME}"), ("", "${GITHUB_REF}")])
def test_a_ref_without_its_prefix_is_its_name(tmp_path, trim, tag):
    assert read_job(tmp_path, f"docker push {IMAGE}:${{GITHUB_REF{trim}}}").publishes[0].tag == tag


@pytest.mark.parametrize(("field", "expected"), [("tag", {"deploy": "fail"}), ("note", {})])
def test_a_request_deploys_the_tag_of_another_pipeline(tmp_path, field, expected):
    write(tmp_path, {"build": job(step(PUSH, ""))}, file="image")
    request = step(f'curl -u "$API_TOKEN" -d "{field}=${{{{ github.sha }}}}" https://ops.example/deploy', name="Deploy")
    write(tmp_path, {"deploy": job(request, environment="production")}, "workflow_dispatch")
    assert audit(tmp_path, DIGEST) == [expected]


SEARCH = "if grep -qE 'HIGH|CRITICAL' scan.sarif; then exit 1; fi"


@pytest.mark.parametrize(
    ("options", "search", "expected"),
    [
        ("", step(SEARCH), "pass"),
        ("--severity CRITICAL", step(SEARCH), "fail"),
        ("--severity LOW", step(SEARCH), "fail"),
        ("--pkg-types os", step(SEARCH), "fail"),
        ("", step(SEARCH, **{"continue-on-error": True}), "fail"),
        ("", step(SEARCH, **{"if": "failure()"}), "fail"),
        ("", step(SEARCH.replace("HIGH|", "")), "fail"),
        ("", step(SEARCH.replace("-qE", "-q")), "fail"),
        ("", step(SEARCH.replace("exit 1", "echo found")), "fail"),
        ("", step(SEARCH.replace("scan.", "other.")), "fail"),
        ("", step(SEARCH.replace("; then", ' && [ -n "$STRICT" ]; then')), "fail"),
        ("", step("! grep -qE 'HIGH|CRITICAL' scan.sarif\necho done"), "fail"),
        ("", step(f"echo > scan.sarif\n{SEARCH}"), "fail"),
        ("", step(f"sed -i /HIGH/d scan.sarif\n{SEARCH}"), "fail"),
        ("", step(f"docker push {TAGGED}\n{SEARCH}"), "fail"),
    ],
)
def test_a_search_in_the_report_of_a_scan(tmp_path, options, search, expected):
    write(tmp_path, {"scan": job(step(f"trivy image {options} -f sarif -o scan.sarif {TAGGED}"), search)})
    assert audit(tmp_path, "pipelines.scan_blocks") == [{"scan": expected}]


@pytest.mark.parametrize(
    ("command", "action", "expected"),
    [
        ("echo done", "upload-artifact", "pass"),
        ("gzip scan.sarif", "upload-artifact", "fail"),
        ("", "checkout", "fail"),
    ],
)
def test_a_search_in_a_removed_report_finds_nothing(tmp_path, command, action, expected):
    scan = step(f"trivy image -f sarif -o scan.sarif {TAGGED}\n{command}")
    write(tmp_path, {"scan": job(scan, step(f"actions/{action}@v4"), step(SEARCH))})
    assert audit(tmp_path, "pipelines.scan_blocks") == [{"scan": expected}]


@pytest.mark.parametrize(
    ("script", "is_scanned"),
    [
        ("docker build -t @:1.0.0 .; trivy image @:1.0.0; docker push @:1.0.0", True),
        ("docker build -t web .; trivy image web; docker tag web @:1.0.0; docker push @:1.0.0", True),
        ("docker build -t @:1.0.0 .; docker push @:1.0.0; trivy image @:1.0.0", False),
        ("trivy image @:1.0.0; docker build -t @:1.0.0 .; docker push @:1.0.0", False),
        ("docker build -t @:1.0.0 .; trivy image @:0.9.0; docker push @:1.0.0", False),
        ("docker build -t @:1.0.0 -t @:ci .; trivy image @:ci; docker push @:1.0.0", True),
        ("docker build -t @:1.0.0 .; trivy image @:1.0.0; docker build -t @:1.0.0 web; docker push @:1.0.0", False),
        ("docker build -t @:ci tests; docker build -t @:1.0.0 .; trivy image @:ci; docker push @:1.0.0", False),
        (
            (
                "docker build -t @:1.0.0 .; docker tag @:1.0.0 @:$(cat v); echo V=$(cat v) >> $GITHUB_ENV; "
                "trivy image @:${{ env.V }}; docker push @:1.0.0"
            ),
            True,
        ),
        ("docker build -t db .; docker build -t @:1.0.0 .; trivy image db; docker push @:1.0.0", False),
    ],
)
def test_a_scan_between_build_and_push(tmp_path, script, is_scanned):
    write(tmp_path, {"image": job(*map(step, script.replace("@", IMAGE).split("; ")))}, "release")
    results = auditing.audit(tmp_path).results
    for control in ("attestations.promotion_waits", "pipelines.scan_before_publish"):
        text = " ".join(each.message for result in results if result.control == control for each in result.findings)
        assert "signed" in text
        assert ("is scanned" not in text) == is_scanned


@pytest.mark.parametrize(
    ("handler", "keys", "expected"),
    [
        (step("acme/notify-team@v1", "SLACK_BOT_TOKEN"), {}, "fail"),
        (step("acme/notify-team@v1", "ZORK_TOKEN"), {}, "unknown"),
        (step("acme/rollback-and-notify@v1", "SLACK_BOT_TOKEN"), {}, "unknown"),
        (step("acme/zork@v1", "SLACK_BOT_TOKEN"), {}, "unknown"),
        (step("acme/recover-and-notify@v1", ""), {"permissions": {"id-token": "write"}}, "unknown"),
        (step("acme/recover-and-notify@v1", ""), {"runs-on": "self-hosted"}, "unknown"),
    ],
)
def test_a_message_after_a_failed_smoke_test(tmp_path, handler, keys, expected):
    jobs = {
        "deploy": job(step("acme/zork-deploy@v1", "ZORK_TOKEN"), environment="production"),
        "smoke": job(step("curl -f https://shop.example/health", ""), needs="deploy"),
        "last": job(handler, needs="smoke", **{"if": "failure()"}) | keys,
    }
    write(tmp_path, jobs)
    assert audit(tmp_path, "rollouts.smoke_and_rollback")[0]["deploy"] == expected


@pytest.mark.parametrize(
    ("built", "saved", "expected"), [("", ":latest", True), (":latest", ":latest", True), ("", ":old", False)]
)
def test_all_tags_of_a_loaded_image(tmp_path, built, saved, expected):
    save = step(f"docker build -t {IMAGE}{built} .\ndocker save {IMAGE}{saved} | gzip > web.tgz")
    upload = step("actions/upload-artifact@v4", **{"with": {"name": "web", "path": "web.tgz"}})
    download = step("actions/download-artifact@v4", **{"with": {"name": "web"}})
    push = step(f"docker load -i web.tgz\ndocker push --all-tags {IMAGE}")
    write(tmp_path, {"build": job(save, upload), "push": job(download, push, needs="build")}, "workflow_dispatch")
    findings = (each for result in auditing.audit(tmp_path).results for each in result.findings)
    assert any(f"publishes `{IMAGE}:latest`" in each.message for each in findings) == expected


@pytest.mark.parametrize(
    ("first", "source", "is_release"),
    [
        ("ls", ":prod-previous", False),
        ("ls", ":staging", True),
        ("ls", ":staging-previous", True),
        (PUSH, ":prod-previous", True),
    ],
)
def test_restoring_the_previous_image_is_no_release(tmp_path, first, source, is_release):
    write(tmp_path, {"a": job(step(first), step(f"crane tag {IMAGE}{source} prod-latest"))}, "workflow_dispatch")
    assert bool(audit(tmp_path, "pipelines.main_green_before_tag")[0]) == is_release


@pytest.mark.parametrize(("field", "output"), [(".Config.Labels.hash", "fail"), (".RepoDigests", "pass")])
def test_a_label_is_no_digest(tmp_path, field, output):
    value = f"$(docker inspect {IMAGE}:1.0.0 --format '{{{{ {field} }}}}')"
    build = step(f'docker build --push -t {IMAGE}:1.0.0 .\necho "v={value}" >> $GITHUB_OUTPUT', id="b")
    scan = job(step(f"trivy image {IMAGE}:1.0.0"), needs="build")
    write(tmp_path, {"build": job(build, outputs={"v": "${{ steps.b.outputs.v }}"}), "scan": scan}, "release")
    assert audit(tmp_path, "digests.build_exports_digest") == [{"build": output}]


@pytest.mark.parametrize(("names", "expected"), [("v", "fail"), ("d", "unknown"), ("vd", "unknown"), ("n", "unknown")])
def test_an_unread_action_receives_the_pushed_tag_from_an_output(tmp_path, names, expected):
    values = {"v": "$TAG", "d": f"$(crane digest {IMAGE}:$TAG)", "n": "$(cat name)"}
    lines = [f'echo "{name}={value}" >> $GITHUB_OUTPUT' for name, value in values.items()]
    script = "\n".join([f"TAG=$(cat hash)\ndocker build --push -t {IMAGE}:$TAG .", *lines])
    build = job(step(script, id="b"), outputs={name: f"${{{{ steps.b.outputs.{name} }}}}" for name in values})
    deploy = step("acme/zork-deploy@v1", **{"with": {name: f"${{{{ needs.build.outputs.{name} }}}}" for name in names}})
    write(tmp_path, {"build": build, "deploy": job(deploy, needs="build", environment="production")})
    assert audit(tmp_path, DIGEST) == [{"deploy": expected}]


@pytest.mark.parametrize(
    ("setting", "expected"),
    [
        ("newTag: $(GIT_COMMIT_SHA)", "fail"),
        ("newTag: latest", "unknown"),
        ("newTag: $(TAG_AND_DIGEST)", "unknown"),
        ("newTag: $(GIT_COMMIT_SHA)@$(PIN)", "unknown"),
    ],
)
def test_an_unread_workflow_fills_the_tag_in_a_kustomization(tmp_path, setting, expected):
    kustomization = f"resources: [web.yaml]\nimages:\n  - name: web\n    newName: shop.azurecr.io/web\n    {setting}\n"
    pod = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, namespace: prod}\n"
    pod += "spec: {template: {spec: {containers: [{name: a, image: web}]}}}"
    (tmp_path / "prod").mkdir()
    for name, text in {
        "Dockerfile": "FROM scratch",
        "prod/kustomization.yaml": kustomization,
        "prod/web.yaml": pod,
    }.items():
        (tmp_path / name).write_text(text)
    write(tmp_path, {"production": call("kustomize-deploy", secrets={"key": "${{ secrets.KUBECONFIG }}"})})
    assert audit(tmp_path, DIGEST)[0]["production"] == expected
    assert list(audit(tmp_path, "digests.workloads_by_digest")[0].values()) == [expected]
