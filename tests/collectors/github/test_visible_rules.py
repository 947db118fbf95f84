"""What tokens without the role admin prove about branch rules."""

import re

import msgspec
import pytest

from auditor.runs.anonymize import anonymize
from tests import auditing
from tests.policy.confirming import list_open, people_result
from tests.servers.github import compliant, first_run, resolvers, views
from tests.servers.github.server import GitHub
from tests.servers.github.world import Actors, Protection


@pytest.fixture
def audit(tmp_path_factory):
    return lambda world, role: auditing.judge(first_run.collect(tmp_path_factory.mktemp("audit"), world, role))


def build(protection):
    world = first_run.build_world("team", protection)
    return world, world.repositories[first_run.REPOSITORY]


def statuses(report):
    return {each.control: each.status for each in report.results if each.subject == "my-org/pay@main"}


@pytest.mark.parametrize("role", ["reader", "action"])
def test_an_open_branch_fails(audit, role):
    report = audit(build("none")[0], role)
    assert (people_result(report).status, statuses(report)["branches.pull_request_required"]) == ("fail", "fail")


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"approvals": None},
        {"last_push": False, "dismiss_stale": False},
        {"enforce_admins": False},
        {"enforce_admins": False, "checks": [("test", None)]},
        {"allowances": Actors(users=["sam"])},
        {"force_pushers": Actors(users=["eli"]), "checks": [("test", 15368)], "linear": True},
    ],
    ids="-".join,
)
def test_a_writer_never_contradicts_the_owner_about_a_classic_rule(audit, changes):
    world, pay = build("classic")
    vars(pay.protections[0]).update(changes)
    owner, writer = audit(world, "owner"), audit(world, "writer")

    known = {item for item in statuses(writer).items() if item[1] != "unknown"}
    assert {("branches.no_deletion", "pass")} <= known <= set(statuses(owner).items())
    shows_exemption = {"enforce_admins", "checks"} <= changes.keys()
    assert people_result(writer).status == ("fail" if shows_exemption else "unknown")
    assert people_result(owner).status == "pass" or not owner.proposed_confirmations


def test_the_own_bypass_proves_a_path(audit):
    world, pay = build("ruleset")
    pay.rulesets[0].bypass_actors = [{"actor_id": 300, "actor_type": "Team", "bypass_mode": "pull_request"}]
    assert [people_result(audit(world, role)).status for role in ("writer", "reader")] == ["fail", "unknown"]


def test_the_own_bypass_is_anonymized(tmp_path):
    world, pay = build("ruleset")
    pay.rulesets[0].bypass_actors = [{"actor_id": 300, "actor_type": "Team", "bypass_mode": "always"}]
    evidence = first_run.collect(tmp_path, world, "writer")
    [bypass] = evidence.bypass.values()
    public = msgspec.json.encode(anonymize(evidence), enc_hook=lambda x: str(x) if isinstance(x, str) else dict(x))
    assert not re.findall(rf"\b(?:{bypass.name}|{bypass.actor})\b.{{0,80}}", public.decode())


def test_a_protected_branch_without_visible_rules_is_not_open(audit, monkeypatch):
    branch = views.branch
    monkeypatch.setattr(views, "branch", lambda *a, **k: branch(*a, **k) | {"protection": {"enabled": False}})
    monkeypatch.setattr(resolvers, "_update_rule", lambda *_: None)
    assert people_result(audit(build("classic")[0], "writer")).status == "unknown"


def test_the_fingerprint_does_not_depend_on_the_time_zone(audit):
    world, pay = build("ruleset")
    pay.rulesets[0].created_at = "2026-01-05T09:00:00.120Z"
    [proposed] = audit(world, "owner").proposed_confirmations
    pay.rulesets[0].created_at = "2026-01-05T10:00:00.120+01:00"
    [asked] = list_open(audit(world, "app"))
    assert (asked.id, asked.fingerprint) == (proposed.question, proposed.fingerprint)


def test_an_accepted_bypass_of_tag_rules_has_a_confirmation(world, collect):
    options = {"repositories": ["my-org/pay"], "scope": "scope: {releasers: [release-bot]}"}
    with GitHub(world) as github:
        owner, app = (
            auditing.judge(collect(github, t, **options)) for t in (compliant.ADMINISTRATOR, compliant.AUDITOR)
        )
    [asked] = (each for each in list_open(app) if "#ruleset/" in each.id)
    proposed = {(each.question, each.fingerprint): each.reason for each in owner.proposed_confirmations}
    assert proposed[asked.id, asked.fingerprint] == "The bypass list has 1 actor."


def test_a_member_cannot_list_classic_patterns_and_does_not_request_the_rule(world, collect):
    world.repositories["my-org/pay"].protections.append(Protection("release/*", approvals=1))
    with GitHub(world) as github:
        evidence = collect(github, compliant.READER, scope="scope: {production: {branches: ['release/*']}}")
        assert "/protection" not in str(github.log)
    assert evidence.ref_rules["my-org/pay#refs/heads"].complete is None
