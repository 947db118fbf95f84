"""Which steps of a pull request count as its checks, and which arguments expose a secret."""

import pytest

from auditor.analysis.steps.commands.checks.named_checks import find_named_checks
from auditor.analysis.vocabulary.secrets import is_confidential
from tests import auditing
from tests.analysis.steps.effects.servers import messages, results
from tests.helpers.workflows import job, step, write

COMPOSE = "services:\n  db: {image: 'postgres:18'}\n  web: {build: .}\n"
ARGUMENTS = "credentials.not_on_argv"


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("Run unit tests (Python 3.13)", ["tests"]),
        ("run_tests.py", ["tests"]),
        ("Lint, build and test the backend", ["lint", "tests", "build"]),
        ("Build and deploy", ["build"]),
        ("Test connection", []),
        ("Upload test results", []),
        ("Deploy to test", []),
        ("Wait for tests", []),
        ("pr-title-lint", []),
        ("Install tools for tests", []),
        ("build-info", []),
    ],
)
def test_checks_in_a_name(name, expected):
    assert find_named_checks(name) == expected


@pytest.mark.parametrize(
    ("check", "expected"),
    [
        (step("my-org/actions/unit-tests@v1", ""), {("tests", True)}),
        (step("ArtiomTr/jest-coverage-report-action@v2", ""), {("tests", True)}),
        (step("someone/pytest-coverage-comment@v1", ""), set()),
        (step("reviewdog/action-detect-secrets@v0", ""), {("secrets", False)}),
        (step("dflook/terraform-plan@v1", ""), {("build", True)}),
        (step("terraform plan", ""), {("build", True)}),
        (step("python tools/lint.py", ""), {("lint", True)}),
        (step("python tools/lint.py || true", ""), {("lint", False)}),
        (step("zork all", "", name="Run tests"), {("tests", True)}),
        (step("zork all || true", "", name="Run tests"), set()),
        (step("pytest || true\nzork all", "", name="Run tests"), {("tests", False)}),
        (step("npm install", "", name="Build app"), set()),
        (step("go test ./... | go-junit-report -set-exit-code", ""), {("tests", False), ("tests", True)}),
        (step("docker compose up -d --wait", ""), {("build", True)}),
        (step("docker compose up -d db", ""), set()),
    ],
)
def test_checks_of_a_step(tmp_path, check, expected):
    (tmp_path / "compose.yaml").write_text(COMPOSE)
    write(tmp_path, {"go": job(step("actions/checkout@v4", ""), check)}, "pull_request")
    (fact,) = auditing.collect(tmp_path).job.values()
    assert {(each.of, each.blocks) for each in fact.checks} == expected


@pytest.mark.parametrize("pushes", [{"branches": ["**", "!main"]}, {"branches-ignore": ["main"]}])
def test_pushes_to_other_branches_check_pull_requests(tmp_path, pushes):
    write(tmp_path, {"go": job(step("pytest", ""))}, {"push": pushes})
    assert messages(tmp_path, "pipelines.roles") == ""


def test_a_plan_is_no_other_purpose_of_a_production_pipeline(tmp_path):
    apply = job(step("terraform apply", "AWS_SECRET_ACCESS_KEY"), needs="plan", environment="production")
    write(tmp_path, {"plan": job(step("terraform plan", "")), "apply": apply})
    assert results(tmp_path, "duties.only_production_pipeline_deploys") == {"apply": "pass"}


@pytest.mark.parametrize("name", ["PROD_S3_BUCKET_NEW", "PERF_TEST_URL_DEV", "ClusterServerURL", "API_VERIFY_SSL"])
def test_settings_are_not_confidential(name):
    assert not is_confidential(name)


@pytest.mark.parametrize("name", ["BUCKET_KEY", "DB_TEST_URL", "TEST_DATABASE_URL", "CLUSTER_KUBECONFIG", "NEON_URL"])
def test_keys_of_a_resource_are_confidential(name):
    assert is_confidential(name)


@pytest.mark.parametrize(
    ("script", "secret", "expected"),
    [
        ("zork https://$(echo $STORAGE | grep -oP 'AccountName=\\K[^;]+').example", "STORAGE", "pass"),
        ("zork $(echo $STORAGE | grep -oP 'AccountKey=\\K[^;]+')", "STORAGE", "fail"),
        ("zork --notify $SLACK_WEBHOOK_URL", "SLACK_WEBHOOK_URL", "pass"),
        ("zork --verify $SLACK_WEBHOOK_SECRET", "SLACK_WEBHOOK_SECRET", "fail"),
    ],
)
def test_values_that_give_no_access_can_be_arguments(tmp_path, script, secret, expected):
    write(tmp_path, {"go": job(step(script, secret))})
    assert results(tmp_path, ARGUMENTS) == {"go": expected}


def test_all_secrets_in_an_argument(tmp_path):
    write(tmp_path, {"go": job({"run": 'jq -n --argjson s "$ALL" .', "env": {"ALL": "${{ toJSON(secrets) }}"}})})
    assert "`toJSON(secrets)` as a command-line argument" in messages(tmp_path, ARGUMENTS)


@pytest.mark.parametrize(
    ("command", "is_missing"),
    [
        ("zork src", False),
        ("someone/zork-action@v1", False),
        ("gradle zorkAll", False),
        ("docker compose run web npm run test:ci", False),
        ("npm ci", True),
        ("zork test", True),
        ("someone/setup-zork@v1", True),
    ],
)
def test_a_linter_is_missing_only_if_no_unread_command_can_lint(tmp_path, command, is_missing):
    write(tmp_path, {"go": job(step("pytest", ""), step(command, ""))}, "pull_request")
    text = messages(tmp_path, "pipelines.pr_validates")
    assert ("No recognized linter" in text, "No recognized secret scan" in text) == (is_missing, True)


@pytest.mark.parametrize(("command", "expected"), [("zork src", "unknown"), ("ls", "fail"), ("eslint .", "pass")])
def test_a_possible_linter_does_not_pass(tmp_path, command, expected):
    others = step("pytest\ndocker build .\ntrivy fs --scanners vuln,secret --exit-code 1 .", "")
    write(tmp_path, {"go": job(step("actions/checkout@v4", ""), others, step(command, ""))}, "pull_request")
    assert list(results(tmp_path, "pipelines.pr_validates").values()) == [expected]


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ("fs .", "pass"),
        ("fs --scanners vuln .", "fail"),
        ("image shop", "fail"),
        ("fs --skip-dirs '**' .\ntrivy image --exit-code 1 shop", "fail"),
        ("fs package-lock.json", "fail"),
    ],
)
def test_trivy_scans_files_for_secrets_by_default(tmp_path, arguments, expected):
    checks = step("eslint .\npytest\ndocker build .\ntrivy " + arguments.replace(" ", " --exit-code 1 ", 1), "")
    (tmp_path / "package-lock.json").write_text("{}")
    write(tmp_path, {"go": job(step("actions/checkout@v4", ""), checks)}, "pull_request")
    assert list(results(tmp_path, "pipelines.pr_validates").values()) == [expected]


@pytest.mark.parametrize(
    ("shell", "title", "script", "status"),
    [
        ("julia {0}", "Run tests", 'include("all.jl")', "unknown"),
        ("python", "Run tests", "import os\nos.system('pytest')", "unknown"),
        ("cmd", "Build", "msbuild shop.sln\nexit /b 0", "unknown"),
        ("bash", "Run tests", "julia all.jl", "pass"),
        ("Rscript {0}", "Package", "options(warn = 1)\nrcmdcheck::rcmdcheck()", "unknown"),
        ("cmd", "Solution", "cd src\ndotnet test", "unknown"),
        ("python", "Label", "# check labels\nrun(latest, check=True)\ncheck_output(checkout)", "fail"),
    ],
)
def test_a_script_in_another_language_can_check_pull_requests(tmp_path, shell, title, script, status):
    write(tmp_path, {"all": job(step(script, "", shell=shell, name=title))}, on="pull_request")
    assert list(results(tmp_path, "pipelines.roles").values()) == [status]


R_CHECK = 'rcmdcheck::rcmdcheck(args = c("--no-manual"), error_on = "error")'


@pytest.mark.parametrize(
    ("check", "expected"),
    [
        ({"run": f"# Check\noptions(warn = 1)\n{R_CHECK}\n"}, {"build", "tests"}),
        ({"run": R_CHECK.replace("manual", "tests")}, {"build"}),
        ({"run": R_CHECK, "continue-on-error": True}, set()),
        ({"run": R_CHECK.replace('"error"', '"never"')}, set()),
        ({"run": R_CHECK.replace('"--no-manual"', "flags")}, set()),
        ({"run": f"try(\n{R_CHECK}\n)"}, set()),
        ({"run": f"if (FALSE)\n{R_CHECK}"}, set()),
        ({"run": f"options(error = traceback)\n{R_CHECK}"}, set()),
        ({"run": f"Rscript -e '{R_CHECK}'", "shell": "bash"}, {"build", "tests"}),
        ({"run": f"Rscript -e '{R_CHECK}' || true", "shell": "bash"}, set()),
    ],
)
def test_the_check_of_an_r_package(tmp_path, check, expected):
    write(tmp_path, {"deploy": job({"shell": "Rscript {0}"} | check)}, "pull_request")
    (fact,) = auditing.collect(tmp_path).job.values()
    assert {each.of for each in fact.checks if each.blocks} == expected
