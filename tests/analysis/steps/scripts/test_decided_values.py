"""Values that the files decide: checks in Dockerfiles, settings of tools, options of dispatches, Boolean commands."""

import json

import pytest

from tests import auditing
from tests.analysis.steps.effects.surrounding_steps import CHECKOUT, results
from tests.helpers.workflows import MAIN, job, statuses, step, write

BUILD = step("docker build .", "")
STAGES = "FROM node AS base\nFROM base AS test\nRUN npm test\nFROM base\n"


def only_job(root):
    (found,) = auditing.collect(root).job.values()
    return found


@pytest.mark.parametrize(
    ("dockerfile", "build", "expected"),
    [
        ("FROM node\nRUN npm run lint\nRUN npm test\n", BUILD, {"lint", "tests"}),
        (
            "FROM golang\nRUN --mount=type=cache,target=/c go vet ./... && \\\n  go test ./...\n",
            BUILD,
            {"lint", "tests"},
        ),
        ("FROM node\nRUN npm test\n", step("flyctl deploy --build-only"), {"tests"}),
        ("FROM node\nRUN npm test\n", {"uses": "docker/build-push-action@v6"}, {"tests"}),
        (STAGES, step("docker build --target test .", ""), {"tests"}),
        (STAGES, {"uses": "docker/build-push-action@v6", "with": {"target": "test"}}, {"tests"}),
        (STAGES + "COPY --from=test /a /a\n", BUILD, {"tests"}),
        (STAGES, BUILD, set()),
        ("FROM node\nRUN npm test || true\n", BUILD, set()),
        ("FROM node\nWORKDIR /app\nRUN npm run lint\nWORKDIR /app/web\nRUN npm test\n", BUILD, {"lint"}),
        ("FROM node\nWORKDIR web\nRUN npm test\n", BUILD, set()),
        ("FROM node\nRUN npm test; echo done\n", BUILD, set()),
        ("FROM node\nRUN npm run test:ignored\n", BUILD, set()),
        ('FROM node\nRUN if [ "$CHECK" ]; then npm test; fi\n', BUILD, set()),
        ("FROM node\n# RUN npm test\nCMD npm test\nRUN npm install eslint\nRUN test -f a\n", BUILD, set()),
        ("FROM maven\nRUN mvn package -DskipTests\n", BUILD, set()),
        ("FROM maven\nARG SKIP=true\nRUN mvn package -DskipTests=$SKIP\n", BUILD, set()),
        ("FROM maven\nARG OPTIONS=-DskipTests\nRUN mvn package $OPTIONS\n", BUILD, set()),
        ("FROM node AS test\nRUN npm test\n FROM node\n", BUILD, set()),
        ("FROM node\nRUN npm test \\ \n\n  || true\n", BUILD, set()),
        ("FROM node\nCOPY <<EOF /a\nRUN npm test\nEOF\nRUN npm run lint\n", BUILD, {"lint"}),
        (STAGES + "COPY --from=test /a /a\n", step("docker build --build-context test=out .", ""), set()),
        ("FROM node\nRUN npm test\n", step("docker build -f other.Dockerfile .", ""), set()),
        ("FROM node\nRUN npm test\n", {"uses": "docker/build-push-action@v6", "with": {"context": "api"}}, set()),
        ("FROM node\nRUN npm test\n", step("docker build . || true", ""), set()),
    ],
)
def test_a_build_runs_the_checks_of_the_stages_that_it_needs(tmp_path, dockerfile, build, expected):
    (tmp_path / "Dockerfile").write_text(dockerfile)
    scripts = {"lint": "eslint .", "test": "jest", "test:ignored": "jest || true"}
    (tmp_path / "package.json").write_text(json.dumps({"scripts": scripts}))
    write(tmp_path, {"check": job(CHECKOUT, build)}, "pull_request")
    assert {check.of for check in only_job(tmp_path).checks if check.blocks} - {"build"} == expected


@pytest.mark.parametrize(
    ("settings", "image"),
    [
        ("<% require 'dotenv'; a = {b: 1} %>\nimage: my-org/shop\nservers:\n  - <%= ENV['A'] %>\n", "my-org/shop"),
        ("x: &r {server: ghcr.io}\nimage: >-\n  my-org/shop\nregistry: *r\n", "ghcr.io/my-org/shop"),
        ("image: my-org/shop\nregistry:\n  options:\n    server: other.example\n", "my-org/shop"),
        ("image: my-org/shop\nregistry:\n  server: <%= ENV.fetch('A') { 'b: c' } %>\n", "${image}"),
        ("image: [<%= name %>", "${image}"),
        ("image: my-org/shop\n<%= File.read('more.yml') %>\nservice: shop\n", "my-org/shop"),
        ("<% if a %>\nimage: my-org/a\n<% else %>\nimage: my-org/b\n<% end %>\n", "${image}"),
        ("image: <% if a %>my-org/a<% else %>my-org/b<% end %>\n", "${image}"),
    ],
)
def test_the_configuration_of_kamal_is_yaml_with_tags(tmp_path, settings, image):
    (tmp_path / "config").mkdir()
    (tmp_path / "config/deploy.yml").write_text(settings)
    write(tmp_path, {"deploy": job(CHECKOUT, step("kamal deploy"))})
    assert [each.image for each in only_job(tmp_path).publishes] == [image]


@pytest.mark.parametrize(
    ("rule", "on", "tags"),
    [
        ("type=match,pattern=shop-(.*),group=1", {"push": {"tags": ["*"]}}, [("{{match}}", "release")]),
        (r"type=match,pattern=\d+\.\d+\.\d+", {"push": {"tags": ["*"]}}, [("{{match}}", "release")]),
        (r"type=match,pattern=v(\d.\d).\d,group=1", {"push": {"tags": ["*"]}}, [("{{major}}.{{minor}}", "moving")]),
        ("type=sha\ntype=semver,pattern={{version}},value=${{ github.ref_name }}", MAIN, [("sha-{{sha}}", "commit")]),
    ],
)
def test_the_pattern_and_value_of_a_rule_determine_its_tag(tmp_path, rule, on, tags):
    names = {"images": "ghcr.io/my-org/shop", "tags": rule, "flavor": "latest=false"}
    build = {"uses": "docker/build-push-action@v6", "with": {"push": True, "tags": "${{ steps.a.outputs.tags }}"}}
    write(tmp_path, {"image": job({"uses": "docker/metadata-action@v5", "id": "a", "with": names}, build)}, on)
    assert [(each.tag, each.tag_kind) for each in only_job(tmp_path).publishes] == tags


def test_a_step_can_replace_the_branches_of_semantic_release(tmp_path):
    (tmp_path / ".releaserc").write_text("branches: [stable]")
    steps = step("cp ci/main.yml .releaserc", ""), step("npx semantic-release", "")
    write(tmp_path, {"release": job(CHECKOUT, *steps)})
    assert only_job(tmp_path).tag_creations


@pytest.mark.parametrize(
    ("between", "deploys"),
    [
        ({"run": "npm ci\ndocker build ."}, False),
        ({"uses": "actions/setup-node@v4"}, False),
        ({"run": "dotnet run --project tools"}, True),
        ({"run": "cargo xtask decide"}, True),
        ({"run": "yarn decide"}, True),
        ({"run": "semantic-release"}, True),
        ({"run": 'source "$RUNNER_TEMP/a.sh"'}, True),
        ({"run": 'echo LIVE=true >> "${GITHUB_ENV:-/dev/null}"'}, True),
        ({"run": "echo LIVE=true >> ${{ github.env }}"}, True),
        ({"run": 'exec >> "$GITHUB_ENV"\necho LIVE=true'}, True),
        ({"run": 'cat a.env >> "$GITHUB_ENV"'}, True),
        ({"uses": "nick-fields/retry@v3", "with": {"command": 'echo LIVE=true >> "$GITHUB_ENV"'}}, True),
        ({"uses": "cycjimmy/semantic-release-action@v4"}, True),
    ],
)
@pytest.mark.parametrize("is_copied", [False, True])
def test_a_variable_is_unknown_after_a_step_that_can_set_it(tmp_path, between, deploys, is_copied):
    first, copy = ({"run": f'echo "{line}" >> "$GITHUB_ENV"'} for line in ("LIVE=false", "COPY=$LIVE"))
    last = {**step("flyctl deploy --app shop-prod"), "if": f"env.{'COPY' if is_copied else 'LIVE'} == 'true'"}
    write(tmp_path, {"deploy": job(CHECKOUT, first, between, copy, last)})
    assert any(touch.tool == "flyctl" for touch in only_job(tmp_path).touches or ()) == deploys


CALL = {"uses": "my-org/ci/.github/workflows/deploy.yml@v1", "secrets": "inherit"}
SELECTED = {**CALL, "with": {"environment": "${{ inputs.environment }}"}}
PRODUCTION = job(step("flyctl deploy --app shop-prod"))


@pytest.mark.parametrize(
    ("value", "jobs", "passes"),
    [
        ("qa", {"deploy": SELECTED}, True),
        ("qa", {"deploy": {**PRODUCTION, "if": "inputs.environment == 'prod'"}}, True),
        ("prod", {"deploy": SELECTED}, False),
        ("$TARGET", {"deploy": SELECTED}, False),
        ("qa", {"deploy": SELECTED, "always": PRODUCTION}, False),
        ("qa", {"deploy": {**CALL, "with": {"environment": "prod"}}}, False),
    ],
)
def test_a_dispatch_starts_only_the_jobs_for_its_option(tmp_path, value, jobs, passes):
    inputs = {"environment": {"type": "choice", "options": ["qa", "prod"]}}
    write(tmp_path, jobs, {"workflow_dispatch": {"inputs": inputs}}, "deploy")
    write(tmp_path, {"start": job(step(f"gh workflow run deploy.yml -f environment={value}", "GH_TOKEN"))})
    assert (results(tmp_path, "pipelines.production_manual_only") == {"pass"}) == passes


def test_a_dispatch_from_staging_to_production_starts_production(tmp_path):
    write(tmp_path, {"deploy": PRODUCTION}, {"workflow_dispatch": {"inputs": {"source_env": {}, "to": {}}}}, "deploy")
    script = "gh workflow run deploy.yml -f source_env=staging -f to=production"
    write(tmp_path, {"start": job(step(script, "GH_TOKEN"))})
    assert [each.environment for one in auditing.collect(tmp_path).job.values() for each in one.dispatches] == [
        "production"
    ]


def test_the_option_of_one_input_does_not_select_that_of_another(tmp_path):
    options = {"environment": ["qa", "dev"], "target": ["prod", "qa"]}
    inputs = {name: {"type": "choice", "options": values} for name, values in options.items()}
    jobs = {"deploy": {**PRODUCTION, "if": "inputs.target == 'prod'"}}
    write(tmp_path, jobs, {"workflow_dispatch": {"inputs": inputs}}, "deploy")
    write(tmp_path, {"start": job(step("gh workflow run deploy.yml -f environment=qa", "GH_TOKEN"))})
    assert "fail" in results(tmp_path, "pipelines.production_manual_only")


@pytest.mark.parametrize(
    ("script", "status"),
    [
        ("${{ vars.A == 'b' }} && echo yes", "no"),
        ("TAG=$(${{ github.actor != 'a' }} && echo latest || echo next)", "no"),
        ("if ${{ github.ref_name == 'live' }}; then flyctl deploy --app shop-prod; fi", "no"),
        ("${{ github.ref_name == 'live' }} && flyctl deploy --app shop-prod\necho done", "no"),
        ("if ${{ github.ref_name == 'main' }}; then flyctl deploy --app shop-prod; fi", "named"),
        ("${{ vars.COMMAND }}", "assumed"),
        ("bundle exec cap staging deploy", "no"),
        ("cap production deploy", "named"),
        ("if ${{ needs.a.result == 'failure' }}; then flyctl deploy --app shop-prod; fi", "named"),
    ],
)
def test_a_comparison_is_no_program_and_a_stage_is_a_target(tmp_path, script, status):
    write(tmp_path, {"deploy": job(step(script, "SSH_KEY"))})
    assert statuses(tmp_path) == {"deploy": status}
