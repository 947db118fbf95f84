"""Code that is not evaluated can pass a secret as an argument."""

import pytest

from tests.test_production_credentials import FLY, PUSH, audit, job, results, run, workflow

LEAK = 'tool --password "$TOKEN"'


def status(root, *steps):
    (root / "invalid.sh").write_text(f"if {LEAK}")
    report = audit(root, ship=workflow(PUSH, deploy=job({"uses": "actions/checkout@v4"}, *steps, FLY)))
    return results(report, "credentials.not_on_argv")["ship.yml/deploy"].status


@pytest.mark.parametrize(
    ("script", "shell"), [("envsubst < invalid.sh > start.sh", "bash"), ("Send-Thing -Key $env:TOKEN", "pwsh")]
)
@pytest.mark.parametrize(("later", "expected"), [(LEAK, "fail"), ('curl "$HOOK"', "unknown")])
def test_unread_code_does_not_hide_a_later_finding(tmp_path, script, shell, later, expected):
    first = run(script, TOKEN="FEED_TOKEN") | {"shell": shell}
    assert status(tmp_path, first, run(later, TOKEN="FEED_TOKEN", HOOK="SLACK_WEBHOOK")) == expected
