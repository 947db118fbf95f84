"""Thirty simulated days, with each role, without a breach and with one breach of each control."""

from auditor.readers.http.response_store import ResponseStore
from tests.servers.gocdnext.accounts import ADMIN, MAINTAINER, VIEWER
from tests.servers.gocdnext.auditing import CONTROLS, audit, audit_file
from tests.servers.gocdnext.team import PROD

ALL = {control.partition(".")[2] for control in CONTROLS}
NEED_ADMIN = {
    "approvals_after_evidence",
    "approvers_staffed",
    "author_excluded",
    "author_exclusion_in_force",
    "deployments_approved",
    "freezes_respected",
    "no_gate_bypass",
}
NEED_MAINTAINER = {"production_manual_only", "reviewed_definition_only"}


def ship(team, day, author="alice", **options):
    team.day(day)
    team.merge(author)
    team.release()
    return team.deploy(**options)


def test_a_month_without_a_breach_passes_and_lower_roles_only_add_unknown_results(team):
    ship(team, 2)
    ship(team, 9, "bob", voters=["dave", "frank"])

    unknown = {token: audit(team, token) for token in (ADMIN, MAINTAINER, VIEWER, "")}

    assert [found.having("fail") for found in unknown.values()] == [[]] * 4
    assert unknown[ADMIN].controls("pass") == ALL
    assert {token: found.controls("unknown") for token, found in unknown.items()} == {
        ADMIN: set(),
        MAINTAINER: NEED_ADMIN,
        VIEWER: NEED_ADMIN | NEED_MAINTAINER,
        "": ALL - {"auth_enabled"},
    }


def test_each_breach_in_thirty_days_is_reported_once(team):
    server, people = team.server, team.people
    server.project.secrets["COSIGN_PASSWORD"].updated_at = team.now.replace(month=1)
    ship(team, 2)
    ship(team, 4, "dave", voters=["dave", "erin"])  # an author approves
    second_account = server.add_user("carol@my-org.example", "Carol", provider="oidc")
    server.add_member("sre", second_account)
    ship(team, 7, voters=["carol", second_account])  # one person approves twice
    team.day(10)
    team.release()
    early = team.start_deploy()
    team.vote(early, "carol", "erin")  # before the evidence job ran
    server.run_jobs(early)
    regular = ship(team, 13)
    team.day(14)
    team.rerun_job(regular, "deploy-prod")  # again without an approval
    team.day(17)
    server.freeze("prod")  # the environment is `production`
    ship(team, 18)
    team.day(19)
    server.unfreeze("prod")
    ship(team, 22)
    team.day(27)
    server.set_cron("nightly", ["prod"])
    server.set_pr_head_config(True)
    team.apply({PROD: {"jobs": {"approve-prod": {"timeout": "never"}}}})
    for name in ("carol", "erin", "frank"):
        server.disable(people[name])
    server.disable(second_account)

    found = audit(team)

    assert found.having("unknown") == []
    assert found.having("fail") == [
        "approvals_after_evidence prod-4",
        "approvers_staffed approve-prod",
        "author_excluded deploy-prod",
        "author_exclusion_in_force prod-2",
        "definition_drift prod",
        "deployments_approved prod-3",
        "freezes_respected prod-6",
        "no_gate_bypass prod-5.2",
        "production_manual_only prod",
        "reviewed_definition_only my-app",
        "server_secrets_rotated COSIGN_PASSWORD",
    ]
    for control, text in {
        "author_exclusion_in_force": "by dave@my-org.example, who wrote commit",
        "deployments_approved": "came from 2 accounts of one person",
        "approvals_after_evidence": "before job `check-stage` finished",
        "no_gate_bypass": "was a rerun of the job by erin@my-org.example, without a new approval",
        "freezes_respected": "started during the freeze of `prod`",
    }.items():
        assert text in found.text(control)


def test_without_authentication_that_control_fails_and_no_approval_is_trusted(team):
    team.deploy()
    team.server.faults.authentication_off = True

    found = audit(team, "")

    assert found.controls("fail") == {"auth_enabled"}
    assert found.controls("unknown") == NEED_ADMIN
    assert found.controls("pass").isdisjoint(NEED_ADMIN)


def test_without_a_server_only_its_id_requires_a_control_of_the_server(team):
    def unknown(*required):
        path = team.write_config({"url": ""}, controls={"select": CONTROLS, "require": list(required)})
        return audit_file(path, "2026-11-24T14:30:00Z", "", ResponseStore(team.folder / "unused")).controls("unknown")

    assert unknown("credentials.*") == {"author_excluded"}
    assert unknown("credentials.auth_enabled") == {"author_excluded", "auth_enabled"}
