"""A server that fails, or returns incomplete data, gives unknown results and no additional pass."""

from datetime import timedelta

import pytest

from auditor.errors import ConfigurationError, UsageError
from tests.servers.gocdnext.auditing import audit

OF_DEPLOYMENTS = {
    "approvals_after_evidence",
    "author_exclusion_in_force",
    "deployments_approved",
    "freezes_respected",
    "no_gate_bypass",
}
OF_GROUPS = {"approvers_staffed", "author_excluded"}


@pytest.mark.parametrize("fault", ["fail", "serve_html"])
@pytest.mark.parametrize(
    ("path", "unknown"),
    [
        ("/admin/audit", OF_DEPLOYMENTS),
        ("/admin/users", OF_GROUPS | OF_DEPLOYMENTS),
        ("/admin/groups/*", OF_GROUPS | {"no_gate_bypass"}),
        ("/projects", OF_GROUPS | OF_DEPLOYMENTS | {"auth_enabled", "definition_drift", "server_secrets_rotated"}),
        ("/projects/*/secrets", {"server_secrets_rotated"}),
        ("/projects/*/crons", {"production_manual_only"}),
        ("/projects/*/pr-head-config", {"reviewed_definition_only"}),
        ("/projects/*/environments", OF_DEPLOYMENTS),
        ("/projects/*/deployments", OF_DEPLOYMENTS),
        ("/pipelines/*", OF_GROUPS | OF_DEPLOYMENTS | {"definition_drift", "production_manual_only"}),
        ("/runs", OF_DEPLOYMENTS | {"production_manual_only"}),
        ("/runs/*", OF_DEPLOYMENTS),
    ],
)
def test_an_endpoint_that_fails_makes_its_controls_unknown(team, fault, path, unknown):
    team.deploy()
    getattr(team.server.faults, fault)(path)

    found = audit(team)

    assert found.having("fail") == []
    assert found.controls("unknown") >= unknown


def test_a_hole_in_the_audit_log_affects_only_the_deployments_in_it(team):
    team.deploy()
    start = team.day(5)
    team.deploy()
    team.server.faults.lose_events(since=start)

    found = audit(team)

    assert found.having("unknown") == sorted(f"{control} prod-2" for control in OF_DEPLOYMENTS)
    assert "contains 0 of the 2 approvals" in found.text("deployments_approved")


def test_a_freeze_without_an_end_in_the_log_is_unknown(team):
    team.server.freeze("production")
    team.server.unfreeze("production")
    team.deploy()
    team.server.faults.lose_events("environment.unfreeze")

    found = audit(team)

    assert (found.having("fail"), found.having("unknown")) == ([], ["freezes_respected prod-1"])


def test_an_approver_whose_membership_is_missing_in_the_log_is_unknown(team):
    team.server.add_member("sre", team.hire("gina"))
    team.deploy(voters=["carol", "gina"])
    team.server.remove_member("sre", team.account("gina"))
    team.server.faults.lose_events("group.*")

    assert audit(team).having("unknown") == ["no_gate_bypass prod-1"]


def test_clock_skew_is_a_gap(team):
    team.deploy()
    team.server.faults.skew = timedelta(hours=3)

    found = audit(team)

    assert found.controls("unknown") == OF_DEPLOYMENTS
    assert "The clock of gocdnext is 3 hours ahead" in found.text("no_gate_bypass")


def test_a_project_that_was_renamed_earlier_is_found_by_its_repository(team):
    team.server.freeze("prod")
    team.deploy()
    team.server.rename_project("shop")

    found = audit(team)

    assert (found.having("fail"), found.having("unknown")) == (["freezes_respected prod-1"], [])


@pytest.mark.parametrize("requests", range(3, 24, 2))
def test_a_project_that_is_renamed_while_it_is_read_hides_no_breach(team, requests):
    team.server.start_run("prod", "schedule")
    team.deploy()
    team.redeploy()
    team.server.faults.after_requests(requests, lambda: team.server.rename_project("shop"))

    found = audit(team)

    assert found.controls("fail") | found.controls("unknown") >= {"no_gate_bypass", "production_manual_only"}
    assert found.controls("fail") <= {"no_gate_bypass", "production_manual_only"}


@pytest.mark.parametrize("hide_totals", [False, True])
def test_runs_are_read_in_pages_until_the_period_starts(team, hide_totals):
    team.deploy()
    team.server.add_old_runs(1500, team.now - timedelta(days=1))
    team.server.faults.hide_totals = hide_totals

    found = audit(team)

    assert found.having("unknown") == []
    assert sum("/runs?" in str(request) for request in team.server.requests) == 5  # 36 days of hourly runs


def test_a_rejected_token_ends_the_run(team):
    with pytest.raises(UsageError, match="gocdnext rejected the credentials in GOCDNEXT_TOKEN"):
        audit(team, "gnk_sa_expired")


def test_an_unknown_project_is_a_gap(team):
    found = audit(team, gocdnext={"project": "shop"})

    assert "gocdnext has no project `shop`" in found.text("definition_drift")


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"url": "http://gocdnext.example"}, "must begin with https://"),
        ({"url": "", "admin_file": "a.json"}, "requires `url`"),
        ({"admin_file": "a.json", "admin_url": "https://proxy.example"}, "both"),
        ({"since": "1y"}, "number of days"),
    ],
)
def test_invalid_options_name_their_line(team, options, message):
    with pytest.raises(ConfigurationError, match=rf"auditor.yaml:\d+: .*{message}"):
        audit(team, gocdnext=options)


def test_a_damaged_commit_makes_only_the_authors_unknown(team):
    team.deploy()
    commit = team.commits[1]
    path = team.folder / ".git/objects" / commit[:2] / commit[2:]
    path.unlink()
    path.write_bytes(b"damaged")

    found = audit(team)

    assert found.controls("unknown") == {"author_excluded", "author_exclusion_in_force"}
    assert "freezes_respected" in found.controls("pass")


def test_a_password_in_the_url_of_a_project_is_not_in_the_evidence(team):
    team.deploy()
    team.server.project.url = "https://ci:s3cr3t-of-the-url@github.com/my-org/my-app"

    found = audit(team)

    assert found.having("unknown") == []
    assert not [source for source in found.evidence.sources.values() if "s3cr3t" in repr(source)]
