"""Jobs that reach their charts, databases and images through folders, clients and variables."""

import pytest

from auditor.analysis.vocabulary.secrets import gives_no_access, is_confidential
from tests.analysis.steps.effects.surrounding_steps import results
from tests.helpers.workflows import job, read_job, statuses, step, write


@pytest.mark.parametrize(
    "script",
    [
        "cd ops/shop\nhelm upgrade shop . -f live.yaml",
        "cd ops\nhelm upgrade shop ./shop -f ./shop/live.yaml",
        "(cd ops && ls)\nhelm upgrade shop ops/shop -f ops/shop/live.yaml",
    ],
)
def test_the_paths_of_helm_start_in_the_current_folder(tmp_path, script):
    (tmp_path / "ops/shop").mkdir(parents=True)
    (tmp_path / "ops/shop/Chart.yaml").write_text("name: shop")
    (tmp_path / "ops/shop/live.yaml").write_text("canary: false")
    (release,) = read_job(tmp_path, script).releases
    assert (release.written, release.values, release.settings) == ("ops/shop", ["ops/shop/live.yaml"], ["canary=false"])


@pytest.mark.parametrize(("app", "expected"), [("shop", "fail"), ("shop-staging", "not_applicable")])
def test_a_remote_migration_has_the_target_of_its_client(tmp_path, app, expected):
    scripts = ("heroku container:release web -a shop", f"heroku run 'alembic upgrade head' -a {app}")
    write(tmp_path, {"deploy": job(*(step(script, "") for script in scripts)) | {"runs-on": "self-hosted"}})
    assert results(tmp_path, "migrations.before_deploy") == {expected}


@pytest.mark.parametrize("command", ["alembic upgrade head", "'alembic upgrade head'"])
@pytest.mark.parametrize("option", ["", "-x", "--exit-code"])
def test_heroku_returns_the_exit_code_only_on_request(tmp_path, option, command):
    touches = read_job(tmp_path, f"heroku run {option} -a shop {command}").touches
    assert {touch.fails for touch in touches if touch.verb == "migrate"} == {bool(option)}


@pytest.mark.parametrize(
    ("updated", "started", "expected"),
    [("MIGRATION", "MIGRATION", "unknown"), ("WORKER", "MIGRATION", "fail"), ("WORKER", "WORKER", "not_applicable")],
)
def test_a_variable_names_the_migration_task(tmp_path, updated, started, expected):
    script = (
        f"gcloud run jobs update ${{{{ vars.{updated}_JOB }}}} --image shop:1\n"
        f"gcloud run jobs execute ${{{{ vars.{started}_JOB }}}} --wait\ngcloud run deploy shop --image shop:1"
    )
    write(tmp_path, {"deploy": job(step(script), environment="production")})
    assert results(tmp_path, "migrations.before_deploy") == {expected}


def test_an_array_with_many_optional_arguments_keeps_its_start(tmp_path):
    optional = "".join(f'if [ -f {name} ]; then args+=("--{name}=1"); fi\n' for name in "abcdefghi")
    touches = read_job(tmp_path, f'args=(shop --image=shop:1)\n{optional}gcloud run deploy "${{args[@]}}"').touches
    assert {len(touch.images) for touch in touches} == {1}


@pytest.mark.parametrize(("name", "is_key"), [("SSH_KEY_FILENAME", False), ("SSH_KEY_FILE", True)])
def test_the_name_of_a_key_file_is_no_key(name, is_key):
    assert (is_confidential(name), gives_no_access(name)) == (is_key, not is_key)


@pytest.mark.parametrize(("value", "expected"), [("$API_TOKEN", "fail"), ("1", "pass")])
def test_an_array_with_many_variants_keeps_their_arguments(tmp_path, value, expected):
    script = "".join(f"{name}=1\nif [ -f {name} ]; then {name}=2; fi\n" for name in "abc")
    script += f'args=(run deploy shop$a --cpu $b --port $c --set-env-vars "KEY={value}")\n'
    script += 'if [ -f d ]; then args+=(--quiet); else args+=(--cpu-boost); fi\ngcloud "${args[@]}"'
    write(tmp_path, {"deploy": job(step(script), environment="production")})
    assert results(tmp_path, "credentials.not_on_argv") == {expected}


@pytest.mark.parametrize(("prefix", "is_production"), [("", True), ("preview-", False)])
def test_a_payload_can_select_production(tmp_path, prefix, is_production):
    upload = step("aws s3 sync dist s3://${{ vars.BUCKET }}", "AWS_SECRET_ACCESS_KEY")
    write(tmp_path, {"deploy": job(upload, environment="production")})
    selected = job(upload, environment=prefix + "${{ github.event.client_payload.to }}")
    write(tmp_path, {"docs": selected}, "repository_dispatch", "deploy-docs")
    assert (statuses(tmp_path)["docs"] == "assumed") == is_production


@pytest.mark.parametrize(
    ("staging", "production", "expected"),
    [("a", "b", "unknown"), ("a", "a", "scope"), ("a", "${{ vars.B }}", "unknown"), ("$A", "b", "unknown")],
)
def test_each_project_of_cloudflare_pages_has_a_main_branch(tmp_path, staging, production, expected):
    command = "npx wrangler pages deploy out --branch=main --project-name="
    write(tmp_path, {"staging": job(step(command + staging)), "production": job(step(command + production))})
    assert statuses(tmp_path)["staging"] == expected


@pytest.mark.parametrize("command", ["docusaurus deploy", "gh-pages -d build", "mkdocs gh-deploy"])
@pytest.mark.parametrize("name", ["deploy-production", "deploy-staging", "production-docs"])
def test_a_site_on_github_pages_can_be_named_production(tmp_path, command, name):
    write(tmp_path, {name: job(step(command, "GH_TOKEN"))})
    assert (statuses(tmp_path)[name] == "named") == (name == "deploy-production")


@pytest.mark.parametrize(
    ("command", "fails"), [("gh issue edit 1 --add-label new", True), ("gh release create v1", False)]
)
def test_a_pipeline_that_pushes_nothing_does_not_need_the_gitops_token(tmp_path, command, fails):
    checkout = {
        "uses": "actions/checkout@v7",
        "with": {"repository": "my-org/gitops", "token": "${{ secrets.GH_TOKEN }}"},
    }
    push = step("yq -i '.image.tag = 1' prod/values.yaml\ngit commit -am release\ngit push", "")
    write(tmp_path, {"deploy": job(checkout, push)})
    write(tmp_path, {"other": job(step(command, "GH_TOKEN"))}, "issues", "other")
    assert ("fail" in results(tmp_path, "credentials.scoped")) == fails


def test_a_run_without_a_payload_may_lack_the_key_of_the_environment(tmp_path):
    upload = step("aws s3 sync dist s3://${{ vars.BUCKET }}", "AWS_SECRET_ACCESS_KEY")
    write(tmp_path, {name: job(upload, environment=name) for name in ("production", "staging")})
    selected = job(upload, environment="${{ github.event.client_payload.to }}")
    write(tmp_path, {"docs": selected}, ["repository_dispatch", "workflow_dispatch"], "deploy-docs")
    assert "fail" not in results(tmp_path, "credentials.scoped")
