"""Results for scans that can be bypassed, for tags that count as releases, and for checks that other tools start."""

import json
from itertools import pairwise

import pytest

from tests import auditing
from tests.analysis.production.commits import audit
from tests.analysis.steps.effects.servers import messages, over_ssh
from tests.helpers.workflows import job, step, write

TAGS = {"push": {"tags": ["v*"]}}
CHECKOUT = {"uses": "actions/checkout@v4"}
IMAGE = "ghcr.io/acme/shop"
BUILT = IMAGE + "@${{ needs.build.outputs.digest }}"
SCAN = {"id": "scan", "run": f"trivy image --exit-code 1 {BUILT}"}
SIGN = {"id": "sign", "run": f"cosign sign --yes {BUILT}"}
PROMOTE = {"run": f"crane copy {BUILT} {IMAGE}:$GITHUB_REF_NAME"}
SWITCH = "vars.SCAN == 'true'"
MANY_SWITCHES = " && ".join(f"vars.READY{number}" for number in range(10))


def build(tag: str) -> dict:
    push = {"id": "push", "uses": "docker/build-push-action@v6", "with": {"push": True, "tags": f"{IMAGE}:{tag}"}}
    return job(CHECKOUT, push, outputs={"digest": "${{ steps.push.outputs.digest }}"})


def when(condition: str, item: dict) -> dict:
    return item | {"if": condition} if condition else item


def scan_results(root, **jobs: dict) -> str:
    write(root, {"build": build("${{ github.sha }}"), **jobs}, TAGS)
    found = audit(root)
    return " ".join([*found["pipelines.scan_blocks"], *found["pipelines.scan_before_publish"]])


@pytest.mark.parametrize(
    ("scan", "promotion", "expected"),
    [
        ("", "", "pass pass"),
        (SWITCH, "", "fail fail"),
        ("env.SCAN == 'true'", "", "fail fail"),
        ("!contains(github.event.head_commit.message, 'urgent')", "", "fail fail"),
        (SWITCH, SWITCH, "pass pass"),
        (f"{MANY_SWITCHES} && {SWITCH}", MANY_SWITCHES, "fail fail"),
        (SWITCH, "vars.SCAN != 'true'", "fail fail"),
        (SWITCH, f"{SWITCH} || vars.FORCE", "fail fail"),
        (f"{SWITCH} || github.event_name == 'push'", "", "pass pass"),
        ("", "always()", "fail fail"),
        ("", "!cancelled()", "fail fail"),
        ("", "always() && steps.scan.outcome == 'success'", "pass fail"),
        ("", "always() && steps.sign.conclusion == 'success'", "pass pass"),
        ("", "always() && job.status == 'success'", "pass pass"),
    ],
)
def test_a_scan_must_protect_the_step_that_publishes(tmp_path, scan, promotion, expected):
    steps = when(scan, SCAN), SIGN, when(promotion, PROMOTE)
    assert scan_results(tmp_path, release=job(*steps, needs="build", env={"SCAN": "${{ vars.SCAN }}"})) == expected


@pytest.mark.parametrize(
    ("scan", "release", "expected"),
    [
        (job(when(SWITCH, SCAN)), "", "fail fail"),
        (job(when(SWITCH, SCAN)), SWITCH, "pass pass"),
        (job(when(SWITCH, SCAN), when("vars.SCAN != 'true'", SCAN | {"id": "other"})), "", "pass pass"),
        (job(when(SWITCH, SCAN), SCAN | {"id": "other"}), "", "pass pass"),
        (when(SWITCH, job(SCAN)), "", "pass pass"),
        (when(SWITCH, job(SCAN)), "!failure()", "fail fail"),
        (job(SCAN), "always()", "pass fail"),
    ],
)
def test_a_scan_must_protect_the_job_that_publishes(tmp_path, scan, release, expected):
    later = when(release, job(SIGN, PROMOTE, needs=["build", "scan"]))
    assert scan_results(tmp_path, scan=scan | {"needs": "build"}, release=later) == expected


def test_a_bypass_is_found_after_many_signatures(tmp_path):
    steps = *[{"run": SIGN["run"]}] * 60, when(SWITCH, SCAN), PROMOTE
    assert scan_results(tmp_path, release=job(*steps, needs="build")) == "fail fail"


@pytest.mark.parametrize(
    ("condition", "others", "expected"),
    [
        (SWITCH, [], "fail"),
        (SWITCH, [SIGN, PROMOTE], "pass"),
        ("!contains(github.event.head_commit.message, '[skip ci]')", [], "pass"),
    ],
)
def test_a_variable_can_turn_off_a_job_that_only_scans(tmp_path, condition, others, expected):
    assert scan_results(tmp_path, scan=when(condition, job(SCAN, *others, needs="build"))).split()[0] == expected


@pytest.mark.parametrize(
    ("names", "expected"),
    [(["notify"], "pass"), (["deploy"], "fail"), (["deploy-and-notify"], "fail"), (["notify", "deploy"], "fail")],
)
def test_a_switch_for_the_whole_release_bypasses_no_scan(tmp_path, names, expected):
    candidate, watch = f"crane copy {BUILT} {IMAGE}:$GITHUB_SHA", "kubectl -n prod rollout status deploy/shop"
    steps = {"run": candidate}, when(SWITCH, SCAN), SIGN, when(SWITCH, PROMOTE), {"run": watch}
    later = {name: job({"run": "true"}, needs=need) for need, name in pairwise(["release", *names])}
    assert scan_results(tmp_path, release=job(*steps, needs="build"), **later) == f"{expected} {expected}"


@pytest.mark.parametrize(
    ("condition", "copy", "expected"),
    [
        ("failure()", f"{IMAGE}:previous {IMAGE}:latest", "pass pass"),
        ("failure()", f"{BUILT} {IMAGE}:$GITHUB_REF_NAME", "pass fail"),
        ("success() || failure()", f"{BUILT} {IMAGE}:latest", "fail fail"),
    ],
)
def test_a_rollback_bypasses_no_scan(tmp_path, condition, copy, expected):
    steps = SCAN, SIGN, PROMOTE, when(condition, {"run": f"crane copy {copy}"})
    assert scan_results(tmp_path, release=job(*steps, needs="build")) == expected


@pytest.mark.parametrize(
    ("tag", "namespace", "fails"),
    [
        ("latest", "prod", True),
        ("main", "prod", True),
        ("latest", "staging", False),
        ("${{ github.sha }}", "prod", False),
    ],
)
def test_a_mutable_tag_of_production_is_a_release(tmp_path, tag, namespace, fails):
    deploy = step(f"kubectl -n {namespace} set image deploy/shop shop={IMAGE}:{tag}", "KUBECONFIG")
    write(tmp_path, {"build": build(tag), "deploy": job(deploy, needs="build")})
    found = audit(tmp_path)
    for control in ("pipelines.scan_before_publish", "pipelines.main_green_before_tag", "attestations.promotion_waits"):
        assert ("fail" in found.get(control, ())) == fails


@pytest.mark.parametrize(
    ("source", "target", "is_new"),
    [
        ("${{ inputs.version }}", "${{ inputs.version }}", False),
        ("${{ inputs.version }}", "latest", False),
        ("pre-${{ inputs.version }}", "${{ inputs.version }}", True),
        ("${{ github.sha }}", "${{ inputs.version }}", True),
        ("main", "latest", True),
    ],
)
def test_a_copy_of_a_release_is_no_new_release(tmp_path, source, target, is_new):
    copy = step(f"crane copy {IMAGE}:{source} {IMAGE if target == 'latest' else 'quay.io/acme/shop'}:{target}", "")
    write(tmp_path, {"copy": job(copy)}, {"workflow_dispatch": {"inputs": {"version": {"type": "string"}}}})
    assert ("fail" in audit(tmp_path).get("pipelines.main_green_before_tag", ())) == is_new


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ('curl -X POST -u "$API_TOKEN" https://ci.acme.io/rest/api/latest/queue/SHOP', "unknown"),
        ('curl -X POST -u "$API_TOKEN" https://ci.acme.io/job/shop/buildWithParameters', "unknown"),
        ("aws codepipeline start-pipeline-execution --name shop", "unknown"),
        ('curl -X POST "https://api.render.com/deploy/srv-1?key=$API_TOKEN"', "fail"),
    ],
)
def test_the_pipeline_of_another_product_may_run_a_smoke_test(tmp_path, command, expected):
    write(tmp_path, {"deploy": job(step(command, name="Deploy to production"), environment="production")})
    assert audit(tmp_path)["rollouts.smoke_and_rollback"] == {expected}


@pytest.mark.parametrize(
    ("command", "file", "text", "check"),
    [
        ("uv run pytest", "pyproject.toml", 'addopts = "--ff --ruff"', "linter"),
        ("bundle exec rake", "Rakefile", "task default: %i[lint spec]", "linter"),
        ("bundle exec rake", "Rakefile", "task default: %i[spec build]", "build"),
        ("npx next build", "package.json", '{"devDependencies": {"eslint": "9"}}', "linter"),
        ("mvn test", "pom.xml", "<artifactId>maven-checkstyle-plugin</artifactId>", "linter"),
        ("dotnet build", "Directory.Build.props", "<TreatWarningsAsErrors>true<", "vulnerability scan"),
    ],
)
def test_the_settings_of_a_tool_may_add_a_check(tmp_path, command, file, text, check):
    write(tmp_path, {"check": job(CHECKOUT, step(command, ""))}, "pull_request")
    for content in (text, f"# {text}"):
        (tmp_path / file).write_text(content)
        assert (f"No recognized {check}" in messages(tmp_path, "pipelines.pr_validates")) == (content != text)
        assert "No recognized secret scan" in messages(tmp_path, "pipelines.pr_validates")


@pytest.mark.parametrize(
    ("script", "runs"),
    [
        ("if [ -d tests ]; then pytest tests; else echo none; fi", True),
        ("if [ -d other ]; then pytest other; fi", False),
        ("if ! [ -d tests ]; then pytest tests; fi", False),
        ("if grep -q x flag &&\n[ -d tests ]; then pytest tests; fi", False),
        ("[ -d tests ] || pytest tests", False),
        ("if [ -f flag ] && [ -d tests ]; then pytest tests; fi", False),
    ],
)
def test_tests_run_if_their_folder_exists(tmp_path, script, runs):
    (tmp_path / "tests").mkdir()
    write(tmp_path, {"check": job(CHECKOUT, step(script, ""))}, "pull_request")
    assert ("test" not in messages(tmp_path, "pipelines.pr_validates")) == runs


@pytest.mark.parametrize(("task", "may_test"), [("codegen", False), ("typecheck", False), ("ci:generated", True)])
def test_a_generator_hides_no_missing_tests(tmp_path, task, may_test):
    write(tmp_path, {"check": job(CHECKOUT, step(f"eslint . && npm run {task}", ""))}, "pull_request")
    assert ("No recognized test" not in messages(tmp_path, "pipelines.pr_validates")) == may_test


@pytest.mark.parametrize(("line", "status"), [("pytest", "pass"), ("pytest || true", "fail"), ("ruff check", "fail")])
def test_the_tests_of_a_dockerfile_precede_its_push(tmp_path, line, status):
    (tmp_path / "Dockerfile").write_text(f"FROM python:3\nCOPY . .\nRUN {line}\n")
    write(tmp_path, {"build": build("${{ github.ref_name }}")}, TAGS)
    assert audit(tmp_path)["pipelines.main_green_before_tag"] == {status}


@pytest.mark.parametrize(
    ("lines", "status"),
    [
        ("COPY pom.xml .\nRUN mvn verify\nCOPY src src\nRUN mvn package -DskipTests", "fail"),
        ("COPY src src\nRUN mvn verify\nCOPY . .", "pass"),
    ],
)
def test_a_dockerfile_must_test_the_code(tmp_path, lines, status):
    (tmp_path / "Dockerfile").write_text(f"FROM maven\n{lines}\n")
    write(tmp_path, {"build": build("${{ github.ref_name }}")}, TAGS)
    assert audit(tmp_path)["pipelines.main_green_before_tag"] == {status}


def list_checks(root, *steps: dict) -> set[str]:
    write(root, {"check": job(CHECKOUT, *steps)}, "pull_request")
    (found,) = auditing.collect(root).job.values()
    return {check.of for check in found.checks if check.blocks}


@pytest.mark.parametrize(
    ("lines", "inputs", "is_tested"),
    [
        ("ARG O\nRUN mvn package $O", {"build-args": "A=1\nO=-B -DskipTests"}, False),
        ("ARG O\nRUN mvn package $O", {"build-args": "O=${{ vars.OPTIONS }}"}, False),
        ("ARG O\nRUN mvn package $O", {"build-args": "${{ vars.ARGUMENTS }}"}, False),
        ('ARG O\nENV A=1 B="-B $O"\nRUN mvn package $B', {"build-args": "O=-DskipTests"}, False),
        ("ARG MAVEN_ARGS\nRUN mvn package", {"build-args": "MAVEN_ARGS=-DskipTests"}, False),
        ("ARG MAVEN_ARGS\nRUN mvn package", {"build-args": "MAVEN_ARGS=${{ vars.OPTIONS }}"}, False),
        ('ARG O="-x test"\nRUN gradle build $O', {}, False),
        ("ARG O\nRUN mvn package $O", {"build-args": "O=-B"}, True),
        ("ARG O\nRUN mvn package $O", {}, True),
        ("ARG V\nRUN mvn package -Drevision=$V", {"build-args": "V=${{ github.ref_name }}"}, True),
        ("FROM base AS full\nRUN mvn package", {"target": "base"}, False),
        ("FROM base AS full\nRUN mvn package", {"target": "${{ vars.FAST && 'base' || 'full' }}"}, False),
        ("FROM base AS full\nRUN mvn package", {"target": "${{ vars.TARGET || 'full' }}"}, False),
        ("FROM base AS full\nRUN mvn package", {"target": "full"}, True),
        ("RUN mvn package\nFROM base", {"build-contexts": "base=out"}, False),
    ],
)
def test_inputs_of_a_build_can_skip_its_tests(tmp_path, lines, inputs, is_tested):
    (tmp_path / "Dockerfile").write_text(f"FROM maven AS base\n{lines}\n")
    assert ("tests" in list_checks(tmp_path, {"uses": "docker/build-push-action@v6", "with": inputs})) == is_tested


@pytest.mark.parametrize("rest", ["tsc --noEmit", "jest", "node --test", "./run.js", "diff a b"])
def test_a_script_that_only_lints_is_no_test(tmp_path, rest):
    scripts = {"lint": "eslint .", "test": f"npm run lint && {rest}"}
    (tmp_path / "package.json").write_text(json.dumps({"scripts": scripts}))
    assert ("tests" in list_checks(tmp_path, step("npm test", ""))) == (rest != "tsc --noEmit")


@pytest.mark.parametrize(("option", "expected"), [("--build", {"build"}), ("--no-build", set())])
def test_a_deployment_to_netlify_can_build(tmp_path, option, expected):
    assert list_checks(tmp_path, step(f"npx netlify deploy {option}")) == expected


@pytest.mark.parametrize("command", ["test", "test || true", "code test", "iac test", "test --file=web/yarn.lock"])
def test_monitoring_can_follow_a_scan_of_the_same_target(tmp_path, command):
    write(tmp_path, {"build": build("1.0.0"), "scan": job(CHECKOUT, step(f"snyk {command}"), step("snyk monitor"))})
    assert audit(tmp_path)["pipelines.scan_blocks"] == {"pass" if command == "test" else "fail"}


@pytest.mark.parametrize(
    ("tag", "images", "status"),
    [
        ("latest", [BUILT], "not_applicable"),
        ("latest", [IMAGE + ":${{ github.sha }}"], "fail"),
        ("latest", [BUILT, IMAGE + ":$TAG"], "fail"),
        ("latest", [IMAGE + f"@$(crane digest {IMAGE}:latest)"], "fail"),
        ("latest", ["ghcr.io/acme/other@sha256:" + "a" * 64], "fail"),
        ("production-latest", [IMAGE + ":${STAGE}-latest"], "fail"),
        ("production-latest", [BUILT], "not_applicable"),
    ],
)
def test_a_mutable_tag_is_no_release_if_production_uses_the_digest(tmp_path, tag, images, status):
    steps = [step(f"kubectl -n production set image deploy/shop shop={image}", "KUBECONFIG") for image in images]
    write(tmp_path, {"build": build(tag), "ship": job(*steps, needs="build", environment="production")})
    assert audit(tmp_path)["pipelines.scan_before_publish"] == {status}


@pytest.mark.parametrize(("events", "status"), [({"release": None}, "fail"), ({}, "not_applicable")])
def test_the_ref_of_a_release_is_a_version_beside_pushes(tmp_path, events, status):
    write(tmp_path, {"build": build("${{ github.ref_name }}")}, {"push": {"branches": ["main"]}, **events})
    assert audit(tmp_path)["pipelines.scan_before_publish"] == {status}


@pytest.mark.parametrize(
    "keys",
    [{}, {"depends_on": ["app"]}, {"depends_on": {"app": {}}}, {"links": ["app:a"]}, {"network_mode": "service:app"}],
)
def test_compose_starts_only_named_services_and_their_dependencies(tmp_path, keys):
    services = {"app": {"image": f"{IMAGE}:latest"}, "edge": {"image": "nginx:1", **keys}}
    (tmp_path / "compose.yaml").write_text(json.dumps({"services": services}))
    write(tmp_path, {"ship": job(over_ssh("docker compose up -d edge"), environment="production")})
    assert audit(tmp_path)["digests.deploy_by_digest"] == {"fail" if keys else "not_applicable"}


@pytest.mark.parametrize("name", ["ecr-repository", "repository"])
def test_the_version_for_an_image_repository_is_a_tag(tmp_path, name):
    action = step("acme/deploy-action@v1") | {"with": {name: "shop", "version": "${{ inputs.version }}"}}
    write(tmp_path, {"ship": job(action, environment="production")}, {"workflow_dispatch": {"inputs": {"version": {}}}})
    assert (audit(tmp_path)["digests.deploy_by_digest"] == {"fail"}) == (name != "repository")


def test_a_finding_names_the_key_of_kustomize(tmp_path):
    script = "yq -i '.images[0].newTag = \"v1\"' prod/kustomization.yaml\ngit commit -am Deploy\ngit push"
    write(tmp_path, {"ship": job(CHECKOUT, step(script), environment="production")})
    assert "newTag`" in messages(tmp_path, "digests.deploy_by_digest")


@pytest.mark.parametrize("pattern", ["**/*", "release/*"])
def test_a_program_that_runs_for_each_branch_may_test(tmp_path, pattern):
    on = {"branches": ["main", pattern]}
    write(tmp_path, {"build": build("1.0.0")}, TAGS)
    write(tmp_path, {"ci": job(CHECKOUT, step("cargo run -p tool", ""))}, {"push": on}, "ci")
    write(tmp_path, {"lint": job(CHECKOUT, step("ruff check", ""))}, "pull_request", "lint")
    assert ("No recognized test" in messages(tmp_path, "pipelines.pr_validates")) == (pattern != "**/*")


@pytest.mark.parametrize("name", ["scripts/verify-env.ts", "scripts/check-e2e.ts", "scripts/test.ts", "verify"])
def test_a_file_that_verifies_something_else_is_no_test(tmp_path, name):
    assert ("tests" in list_checks(tmp_path, step(f"bun {name}", ""))) == ("env" not in name)
