"""Test F under the process `reviewed`, for other systems, and for changes outside the known paths."""

import pytest
from msgspec import UNSET

from auditor.model.configuration import ServiceEntry, WaiverSpec
from auditor.model.readings import Base, Unread
from auditor.reports.common import register as formats
from auditor.reports.common.register import summary, wording
from auditor.runs.assessment import changes
from auditor.runs.register import planning
from tests.runs.register.samples import REPOSITORY, approvals, at, build, change, commit, deployment, reading, review

VERCEL = {REPOSITORY: ServiceEntry(deployed_by="Vercel")}
UNREVIEWED = change(approvals=approvals())


def ungated(day=11, of=10, **fields):
    return deployment(day, of, by=(), **{"required": 0, "ancestry": "branch"} | fields)


def by_platform(day=11, of=10, **fields):
    return ungated(day, of, **{"creator": "vercel[bot]"} | fields)


def outside(**fields):
    """Return the deployment of a commit that is based on the change of day 10."""
    return by_platform(12, 99, **{"ancestry": "none", "bases": {"main": Base(commit=commit(10))}} | fields)


def waiver(control, subject):
    people = {"requested_by": "ann", "approved_by": "olga", "expires": "2026-07-01"}
    return WaiverSpec(control=control, subject=subject, reason="The incident required it.", **people)


def results(register):
    return [row.tests["deployed_with_approval"].status for row in register.rows]


def facts(register):
    return dict(summary.facts(register))


@pytest.mark.parametrize(
    ("settings", "status", "title"),
    [
        ({}, "fail", "Deployed with approval"),
        ({"process": "reviewed"}, "pass", "Deployed as reviewed"),
        ({"services": {"my-org/*": ServiceEntry(process="reviewed")}}, "pass", "Deployed as reviewed"),
        (
            {"process": "reviewed", "services": {REPOSITORY: ServiceEntry(process="gated")}},
            "fail",
            "Deployed with approval",
        ),
    ],
)
def test_the_process_of_the_service_selects_the_test(settings, status, title):
    register = build(reading(change(), deployments=[ungated()]), **settings)
    assert (results(register), wording.tests_of(register)["deployed_with_approval"].title) == ([status], title)
    assert title.encode() in formats.render(register, "html")


@pytest.mark.parametrize("changed", [UNREVIEWED, change(approvals=approvals(review(current=False)))])
def test_a_missing_review_fails_test_f_but_is_listed_once(changed):
    register = build(reading(changed, deployments=[ungated()]), process="reviewed")
    assert (results(register), len(summary.deviations(register))) == (["fail"], 1)


def test_the_waiver_of_a_review_covers_its_deployment():
    waivers = [waiver("duties.changes_reviewed", f"{REPOSITORY}@main/{commit(10)[:12]}")]
    register = build(reading(UNREVIEWED, deployments=[ungated()]), process="reviewed", waivers=waivers)
    assert (results(register), register.rows[0].status) == (["waived"], "waived")


def test_adopting_reviewed_discloses_the_earlier_changes():
    register = build(reading(change(), deployments=[ungated()], process="reviewed"), process="reviewed")
    assert "first recorded on 2026-06-20. 1 change from before the declaration" in facts(register)["Process"]


def test_adopting_reviewed_keeps_the_bypass_of_a_gate():
    bypassed = ungated(required=1, bypass="started although a reviewer had rejected it")
    assert results(build(reading(change(), deployments=[bypassed]), process="reviewed")) == ["fail"]


@pytest.mark.parametrize(
    ("first", "then", "expected"), [("gated", "reviewed", ["fail", "pass"]), ("reviewed", "gated", ["pass", "fail"])]
)
def test_a_change_keeps_the_process_that_was_declared_at_its_merge(first, then, expected):
    readings = [
        reading(day=5, process=first),
        reading(change(), day=13, deployments=[ungated()], process=then),
        reading(change(), change(15), deployments=[ungated(16, 15)], process=then),
    ]
    register = build(*readings, process=then)
    assert results(register) == expected
    assert f"first recorded on 2026-06-13. 1 change is tested as `{first}`" in facts(register)["Process"]
    assert wording.tests_of(register)["deployed_with_approval"].title == "Deployed as approved or reviewed"


@pytest.mark.parametrize(("process", "status"), [(UNSET, "not_applicable"), ("reviewed", "pass")])
def test_reviewers_on_github_do_not_hold_back_a_platform(process, status):
    recorded = by_platform(required=1, bypass="was recorded without a workflow run, so it had no approval")
    register = build(reading(change(), change(15), deployments=[recorded]), services=VERCEL, process=process)
    assert (results(register), register.marked) == ([status, "pending"], [])
    assert register.rows[0].deployments[0].system == "Vercel"


@pytest.mark.parametrize("record", [ungated(), by_platform(environment="other", creator="railway-app[bot]")])
def test_an_entry_covers_neither_jobs_nor_other_systems(record):
    services = {REPOSITORY: ServiceEntry(deployed_by="Vercel", environment="PROD")}
    assert results(build(reading(change(), deployments=[record]), services=services)) == ["fail"]


@pytest.mark.parametrize("process", [UNSET, "reviewed"])
def test_a_system_without_records_gives_an_assumption(process):
    services = {REPOSITORY: ServiceEntry(deployed_by="<b>CircleCI", branch="main")}
    register = build(reading(change(), deployments=[]), services=services, process=process)
    assert (results(register), register.rows[0].status, summary.unknowns(register)) == (["not_applicable"], "pass", [])
    assert "Assumed: <b>CircleCI deploys only `main`" in facts(register)["Other systems"]
    assert b"not recorded by <b>CircleCI" in formats.render(register, "csv")
    assert b"<b>CircleCI" not in formats.render(register, "html")


@pytest.mark.parametrize(
    ("entry", "status"),
    [
        (ServiceEntry(deployed_by="Vercel", environment="Prodution"), "unknown"),
        (ServiceEntry(jobs=["deploy.yml/deploy"]), "unknown"),
        (ServiceEntry(), "not_applicable"),
    ],
)
def test_missing_records_are_unknown_if_the_entry_expects_them(entry, status):
    assert results(build(reading(change(), deployments=[]), services={REPOSITORY: entry})) == [status]


@pytest.mark.parametrize("settings", [{}, {"services": VERCEL}, {"services": VERCEL, "process": "reviewed"}])
def test_a_commit_on_no_production_branch_is_a_deviation(settings):
    register = build(reading(change(), deployments=[deployment(), outside()]), **settings)
    [(row, test, _)] = summary.deviations(register)
    assert (row.id, test.failure) == (f"{REPOSITORY}#deployments/12", "Deployed outside the known paths")
    assert facts(register)["Changes"].startswith("1 change to `main` of my-org/pay, and 1 deployment")
    assert all(formats.render(register, name) for name in ("text", "html", "xlsx", "csv"))


@pytest.mark.parametrize(
    ("fields", "process", "expected"),
    [
        ({"ancestry": Unread(reason="The token cannot read it.")}, "gated", ["unknown"]),
        ({"ancestry": "tag"}, "gated", []),
        ({"ancestry": "tag"}, "reviewed", ["unknown"]),
        ({"outcome": "failed"}, "reviewed", []),
        ({"creator": UNSET}, "gated", []),
        ({"creator": UNSET}, "reviewed", ["fail"]),
        ({"creator": UNSET, "unknown_workflow": "test.yml"}, "gated", ["fail"]),
        ({"creator": None}, "gated", ["unknown"]),
        ({"creator": UNSET, "ancestry": UNSET}, "reviewed", ["unknown"]),
        ({"commit": commit(10)}, "reviewed", []),
    ],
)
def test_which_deployments_get_a_row(fields, process, expected):
    register = build(reading(change(), deployments=[deployment(), outside(**fields)]), process=process)
    assert results(register) == ["pass", *expected]


def test_a_later_merge_does_not_undo_an_outside_change():
    first = reading(change(), day=13, deployments=[deployment(), outside(commit=commit(15))])
    later = reading(change(), change(15), deployments=[outside(commit=commit(15), ancestry="branch")])
    assert f"{REPOSITORY}#deployments/12" in [entry.row.id for entry in summary.deviations(build(first, later))]


@pytest.mark.parametrize(("control", "status"), [("no_gate_bypass", "waived"), ("deployments_approved", "fail")])
def test_an_outside_change_needs_its_own_waiver(control, status):
    waivers = [waiver(f"duties.{control}", f"{REPOSITORY}#deployments/12")]
    assert results(build(reading(change(), deployments=[deployment(), outside()]), waivers=waivers))[1] == status


@pytest.mark.parametrize("ancestry", [UNSET, Unread(reason="The token cannot read it.")])
def test_a_record_is_read_again_until_its_ancestry_is_known(ancestry):
    earlier = reading(change(), day=15, deployments=[ungated(ancestry=ancestry, creator=ancestry and "vercel[bot]")])
    later = reading(change(), deployments=[by_platform()])
    assert not planning.plan([earlier], [], {}, at(1), at(20)).settled_deployments
    assert planning.plan([earlier, later], [], {}, at(1), at(20)).settled_deployments
    assert results(build(earlier, later, services=VERCEL)) == ["not_applicable"]


def test_the_changes_of_a_repository_without_production_are_counted_and_not_tested():
    services = {REPOSITORY: ServiceEntry(production=False)}
    register = build(reading(UNREVIEWED, deployments=[], production=False), services=services)
    assert (register.rows, register.completeness) == ([], [])
    assert facts(register)["Not production"].endswith(f"for {REPOSITORY}. 1 change there is not tested.")
    assert formats.render(register, "html")
    assert "1 untested change in repositories" in next(changes._limits(register))
    deployed = build(reading(UNREVIEWED, deployments=[ungated()], production=False), services=services)
    assert ([row.status for row in deployed.rows], "Not production" in facts(deployed)) == (["fail"], False)


def test_a_later_declaration_without_production_keeps_the_earlier_deviations():
    earlier = reading(UNREVIEWED, day=12, deployments=[])
    later = reading(UNREVIEWED, change(15), deployments=[], production=False)
    register = build(earlier, later, services={REPOSITORY: ServiceEntry(production=False)})
    assert [row.status for row in register.rows] == ["fail"]
    assert facts(register)["Not production"].endswith("1 change there is not tested.")
