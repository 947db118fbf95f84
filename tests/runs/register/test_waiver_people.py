"""The register and the bundle accept a waiver only if an audit accepts its two people."""

import json

import pytest

from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.bundle.registers import export
from tests.runs.register.year import serve  # noqa: F401 (a fixture)
from tests.servers.github import history, year

pytestmark = pytest.mark.usefixtures("any_audit_saves")

# ruff: noqa: F811

SETTINGS = f"""\
services: {{{year.REPOSITORY}: {{deployed_by: Vercel}}}}
controls: {{select: [duties.changes_reviewed]}}
waivers:
"""


@pytest.fixture
def team(serve):
    """Return a team with two merges that nobody has reviewed."""
    made = year.start()
    for day in ("18", "19"):
        pull = history.propose(
            made.repository, "bo", "fix: PAY-1", {"app.py": day.encode()}, f"2026-11-{day}T09:00:00Z"
        )
        history.merge(made.repository, pull, "ada", f"2026-11-{day}T13:00:00Z")
    return serve(made)


def append(folder, text):
    with (folder / "auditor.yaml").open("a") as file:
        file.write(text)


def waive(number, approver, expires="2026-12-31"):
    entry = {"control": "register", "subject": f"{year.REPOSITORY}#{number}", "items": ["approved"], "expires": expires}
    return f"  - {json.dumps(entry | {'reason': 'Checked', 'requested_by': 'bo', 'approved_by': approver})}\n"


def list_statuses(team, *options):
    return [row.tests["approved"].status for row in team.register("--since", "10d", *options).rows]


def test_the_waiver_of_an_unknown_approver_accepts_nothing(team, tmp_path):
    append(tmp_path, SETTINGS + waive(1, "cleo") + waive(2, "Pat Doe"))
    assert list_statuses(team) == ["waived", "fail"]  # before the first run
    assert "#2` names an unknown person" in team.outcome.err

    team.audit(year.NOW)
    rows = json.loads(export(team.run, tmp_path)["register/register.json"])["rows"]
    assert [row["tests"]["approved"]["status"] for row in rows] == ["waived", "fail"]
    checks = json.loads(team.run("verify", "evidence.zip", "--format", "json").out)["checks"]
    assert {"register", "pages"} <= {check["what"] for check in checks if check["state"] == "proven"}

    append(tmp_path, "scope: {people: {Pat Doe: [eli]}}\n")
    assert list_statuses(team, "--offline") == ["waived", "waived"]


def test_a_waiver_that_expired_before_its_approver_left_keeps_its_change(team, tmp_path):
    leavers = "scope: {leavers: {cleo: 2026-11-25}}\n"
    append(tmp_path, leavers + SETTINGS + waive(1, "cleo", "2026-11-24") + waive(2, "cleo"))
    team.audit(year.NOW)
    team.audit("2026-11-26T14:30:00Z")
    assert list_statuses(team) == ["waived", "fail"]
