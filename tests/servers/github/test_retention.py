"""The fake server returns checks, ruleset versions and releases, and deletes them as GitHub does."""

import copy

from tests.servers.github import checks, compliant, deployments, history, releases, rulesets
from tests.servers.github.asking import ask, query

PAY = "/repos/my-org/pay"
CHECKS = """query($oid: GitObjectID) { repository(owner: "my-org", name: "pay") { object(oid: $oid) { ... on Commit {
  statusCheckRollup { contexts(first: 9) { nodes { ... on CheckRun { conclusion } ... on StatusContext { state } } } }
  checkSuites(first: 9) { nodes { checkRuns(first: 9, filterBy: {checkType: ALL}) { nodes { conclusion } } } }
  status { contexts { state } } } } } }"""


def read_checks(github, sha):
    return query(github, CHECKS, oid=sha)["data"]["repository"]["object"]


def test_a_rerun_replaces_the_earlier_run_only_in_the_rollup(github, pay):
    head = pay.commits[pay.pulls[12].head]
    checks.run(head, compliant.CHECK, "2026-11-18T09:00:00Z", "failure", app="gocdnext")
    checks.status(head, "scan", "2026-11-18T09:00:00Z", "pending")
    checks.status(head, "scan", "2026-11-18T09:05:00Z")
    found = read_checks(github, head.sha)
    assert found["statusCheckRollup"]["contexts"]["nodes"] == [{"conclusion": "FAILURE"}, {"state": "SUCCESS"}]
    assert found["checkSuites"]["nodes"] == [
        {"checkRuns": {"nodes": [{"conclusion": "SUCCESS"}, {"conclusion": "FAILURE"}]}}
    ]
    assert found["status"] == {"contexts": [{"state": "SUCCESS"}]}


def test_a_longer_retention_keeps_only_new_checks_and_runs(github, pay):
    old, new = pay.pulls[1].head, pay.pulls[12].head
    checks.status(pay.commits[old], "scan", "2026-08-28T09:00:00Z")
    runs = [deployments.deploy(pay, "sam", "cleo", f"2026-{day}T09:00:00Z") for day in ("09-01", "11-18")]
    pay.deletes_checks, pay.retention, pay.retention_since = True, 400, "2026-11-01T00:00:00Z"
    github.world.now = "2027-06-01T00:00:00Z"
    assert read_checks(github, old) == {"statusCheckRollup": None, "checkSuites": {"nodes": []}, "status": None}
    assert read_checks(github, new)["statusCheckRollup"]
    assert [ask(github, f"{PAY}/actions/runs/{run.id}/approvals").status for run in runs] == [404, 200]
    setting = ask(github, f"{PAY}/actions/permissions/artifact-and-log-retention").body
    assert setting == {"days": 400, "maximum_allowed_days": 400}


def test_ruleset_history_covers_180_days_and_requires_write_permission(github, pay):
    rulesets.edit(pay.rulesets[0], "ada", "2026-11-03T09:00:00Z", enforcement="disabled")
    rulesets.edit(pay.rulesets[0], "ada", "2026-11-06T09:00:00Z", enforcement="active")
    github.world.organizations["my-org"].rulesets = [copy.deepcopy(pay.rulesets[0])]
    for path in (f"{PAY}/rulesets/41/history", "/orgs/my-org/rulesets/41/history"):
        states = [ask(github, f"{path}/{one['version_id']}").body["state"] for one in ask(github, path).body]
        assert [state["enforcement"] for state in states] == ["active", "disabled"]
        assert ask(github, path, compliant.AUDITOR).status == 403
    assert ask(github, f"{PAY}/rulesets/41").body["updated_at"] == "2026-11-06T09:00:00Z"
    assert ask(github, f"{PAY}/rulesets/rule-suites?time_period=year").status == 422


def test_releases_and_edits_of_pull_requests(github, pay):
    releases.publish(pay, "v2.0.0", "eli", "2026-11-18T09:00:00Z")
    history.describe(pay.pulls[12], "<!-- PAY-1 -->\nPAY-2", "2026-11-19T09:00:00Z")
    history.retitle(pay.pulls[12], "New", "bo", "2026-11-20T09:00:00Z")
    found = query(
        github,
        """{ repository(owner: "my-org", name: "pay") { releases(first: 9) { nodes { tagCommit { oid } } }
        pullRequest(number: 12) { bodyText lastEditedAt timelineItems(first: 9, itemTypes: [RENAMED_TITLE_EVENT]) {
        nodes { ... on RenamedTitleEvent { currentTitle } } } } } }""",
    )["data"]["repository"]
    assert found["releases"]["nodes"] == [{"tagCommit": {"oid": pay.branches["main"]}}]
    assert found["pullRequest"] == {
        "bodyText": "PAY-2",
        "lastEditedAt": "2026-11-19T09:00:00Z",
        "timelineItems": {"nodes": [{"currentTitle": "New"}]},
    }
    assert [one["tag_name"] for one in ask(github, f"{PAY}/releases").body] == ["v2.0.0"]


def test_the_rate_limit_starts_after_a_number_of_requests(github):
    github.exhaust(2, reset=4_000_000_000)
    responses = [ask(github, PAY) for _ in range(3)]
    assert [response.status for response in responses] == [200, 200, 403]
    assert [responses[2].headers[f"X-RateLimit-{name}"] for name in ("Remaining", "Reset")] == ["0", "4000000000"]
    assert query(github, "{ viewer { login } }")["errors"][0]["type"] == "RATE_LIMITED"
    github.refill()
    assert ask(github, PAY).status == 200
