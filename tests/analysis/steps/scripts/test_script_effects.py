"""Results for jobs with guards, redirected output, install hooks and long arguments."""

import pytest

from tests import auditing
from tests.analysis.production.commits import audit
from tests.analysis.steps.effects.servers import messages
from tests.helpers.workflows import MAIN, job, statuses, step, write


@pytest.mark.parametrize(
    "script", ["exit 1", ". generated.sh; exit 1", "f() { exit 0; }; trap f EXIT; exit 1", "exit 256"]
)
def test_a_guard_that_can_succeed_stops_no_job(tmp_path, script):
    guard = job({"if": "github.event_name == 'pull_request'", "run": script})
    deploy = job(step("flyctl deploy --app shop-prod", "FLY_API_TOKEN"), needs="guard")
    write(tmp_path, {"guard": guard, "deploy": deploy}, MAIN | {"pull_request": None})
    assert ("fail" in audit(tmp_path)["pipelines.pr_never_publishes"]) == (script != "exit 1")


@pytest.mark.parametrize(
    ("start", "expected"),
    [
        ('exec >> "$GITHUB_ENV"', "scope"),
        ('exec >> "$LOG"', "no"),
        ('(exec >> "$GITHUB_ENV")', "no"),
        ('exec 3>&1 >> "$GITHUB_ENV"; exec >&3', "no"),
    ],
)
def test_redirected_output_selects_the_stage(tmp_path, start, expected):
    steps = step(f"{start}; echo TO=prod", ""), step("helm upgrade shop ./chart -n $TO")
    write(tmp_path, {"go": job(*steps, env={"TO": "staging"})})
    assert statuses(tmp_path) == {"go": expected}


@pytest.mark.parametrize(
    ("hook", "command", "is_unread"),
    [
        ("husky && patch-package", "npm ci", False),
        ("node scripts/postinstall.js", "yarn", True),
        ("node scripts/deploy.js", "npm ci", True),
        ("node scripts/postinstall.js", "npm run postinstall", True),
        ("node scripts/postinstall.js", "yarn postinstall", True),
    ],
)
def test_an_install_hook_that_sets_up_tools_causes_no_doubt(tmp_path, hook, command, is_unread):
    (tmp_path / "package.json").write_text(f'{{"scripts": {{"postinstall": "{hook}"}}}}')
    write(tmp_path, {"go": job({"uses": "actions/checkout@v4"}, step(command))})
    assert [bool(each.unread) for each in auditing.collect(tmp_path).job.values()] == [is_unread]


@pytest.mark.parametrize("secret", ["", "NPM_TOKEN", "GITHUB_TOKEN", "PROD_BACKEND_BASE_URL"])
def test_an_install_hook_without_a_deployment_key_causes_no_doubt(tmp_path, secret):
    (tmp_path / "package.json").write_text('{"scripts": {"postinstall": "node scripts/postinstall.js"}}')
    write(tmp_path, {"go": job({"uses": "actions/checkout@v4"}, step("yarn", secret), step("echo done"))})
    assert [each.unread for each in auditing.collect(tmp_path).job.values()] == [[]]


@pytest.mark.parametrize("separator", [",", "|"])
def test_the_quote_of_a_long_list_contains_the_secret(tmp_path, separator):
    settings = separator.join([*["REGION=europe"] * 30, "KEY=$API_TOKEN"])
    write(
        tmp_path,
        {
            "go": job(
                {"run": f'gcloud run deploy shop-prod --set-env-vars "{settings}"'},
                env={"API_TOKEN": "${{ secrets.API_TOKEN }}"},
            )
        },
    )
    assert "KEY=${API_TOKEN}" in messages(tmp_path, "credentials.not_on_argv")


@pytest.mark.parametrize(
    "secret", ["SONAR_TOKEN", "SONAR_AWS_KEY", "DISCORD_NPM_TOKEN", "LICENSE_SIGNING_KEY", "CYPRESS_PASSWORD"]
)
def test_the_key_of_a_cloud_or_registry_is_not_only_for_reports(tmp_path, secret):
    write(tmp_path, {"go": job(step("someone/scan@v1", secret), permissions={})}, "pull_request_target")
    assert audit(tmp_path)["pipelines.pr_never_publishes"] == {"pass" if secret == "SONAR_TOKEN" else "unknown"}
