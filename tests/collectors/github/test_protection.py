"""Missing or incomplete responses result in a gap with the reason, never in a default."""

import tempfile
from pathlib import Path

import msgspec
import pytest

from tests import answering, auditing

PAY = "GET /repos/my-org/pay"
RULESET = f"{PAY}/rulesets/42?includes_parents=true"
CHECKS = 'POST /graphql#checks {"branch":"main","owner":"my-org","repository":"pay"}'
TEAM = {RULESET: {"bypass_actors": [{"actor_id": 302, "actor_type": "Team", "bypass_mode": "always"}]}}


@pytest.fixture
def collected(tmp_path):
    """The evidence of a base in fixtures with some responses replaced, and with a scope."""

    def collect(answers, base="github", since="28d", **scope):
        folder = auditing.lay(auditing.FIXTURES / "base" / base, None, Path(tempfile.mkdtemp(dir=tmp_path)) / "tree")
        (tmp_path / "answers.yaml").write_bytes(msgspec.yaml.encode(answers))
        answering.merge(folder / "answers.yaml", tmp_path / "answers.yaml")
        if scope:
            settings = {
                "organization": "my-org",
                "scope": scope,
                "sources": {"github": {"repositories": ["my-org/pay"], "since": since}},
            }
            (folder / "auditor.yaml").write_bytes(msgspec.yaml.encode(settings))
        return auditing.collect(folder)

    return collect


def status(evidence, control):
    return {result.status for result in auditing.judge(evidence).results if result.control == control}


def gaps(evidence, kind):
    return [gap for gap in evidence.gaps if gap.kind == kind and gap.origin == "live"]


def test_a_team_without_a_name_may_be_the_declared_one(collected):
    """If the teams cannot be read and the scope lists a team, the result is unknown."""
    declared = collected(TEAM, bypass_actors=["my-org/platform"], releasers=["release-bot"])
    assert [gap.path for gap in gaps(declared, "bypass.name")] == ["my-org/pay@main#team 302"]
    assert status(declared, "branches.no_bypass") == {"unknown"}


def test_nobody_declared_needs_no_name(collected):
    """If the scope lists no actors, every bypass is a finding."""
    assert status(collected(TEAM), "branches.no_bypass") == {"fail"}


def test_a_named_team_is_declared(collected):
    """The scope uses the names in reports."""
    teams = {"GET /orgs/my-org/teams?per_page=100": [{"id": 302, "slug": "platform"}]}
    assert status(collected({**TEAM, **teams}, bypass_actors=["my-org/platform"]), "branches.no_bypass") == {"pass"}


def test_an_app_is_declared_by_its_number_too(collected):
    """This works with and without a readable name. The ID of another App does not match."""
    for number, declared, verdict in (
        (7002, "app 7002", "pass"),
        (29110, "app 29110", "pass"),
        (29110, "app 29111", "unknown"),
    ):
        listed = {
            RULESET: {"bypass_actors": [{"actor_id": number, "actor_type": "Integration", "bypass_mode": "always"}]}
        }
        assert status(collected(listed, bypass_actors=[declared], releasers=["release-bot"]), "branches.no_bypass") == {
            verdict
        }


@pytest.mark.parametrize(
    ("actor", "called"),
    [
        ({"actor_type": "EnterpriseOwner", "actor_id": None}, "enterprise owners"),
        ({"actor_type": "EnterpriseOwner", "actor_id": 0}, "enterprise owners"),
    ],
)
def test_actors_without_a_number(collected, actor, called):
    """No actor is called None."""
    assert [bypass.actor for bypass in collected({RULESET: {"bypass_actors": [actor]}}).bypass.values()] == [called]


@pytest.mark.parametrize(
    ("above", "step"),
    [
        ("Organization", "Ask an owner of the organization my-org"),
        ("Enterprise", "Ask an owner of the enterprise"),
    ],
)
def test_a_list_above_the_repository_is_shown_by_those_above(collected, above, step):
    """Bypass lists of an organization require its permission. Those of an enterprise require a token of its owner."""
    (gap,) = gaps(collected({RULESET: {"bypass_actors": None, "source_type": above, "source": "above"}}), "bypass")
    assert step in gap.hint


ALLOWED = {
    f"{PAY}/branches/main/protection": {
        "required_pull_request_reviews": {
            "bypass_pull_request_allowances": {"users": [], "teams": [{"id": 302, "slug": "platform"}], "apps": []}
        }
    }
}


def test_what_an_allowance_means_for_an_enforced_rule_is_open(collected):
    """GitHub does not document it. Declared actors can have the bypass, and requirements of rulesets still apply."""
    assert status(collected(ALLOWED, "github-classic"), "branches.no_bypass") == {"unknown"}
    declared = collected(ALLOWED, "github-classic", bypass_actors=["my-org/platform"], releasers=["release-bot"])
    assert status(declared, "branches.no_bypass") == {"pass"}
    rules = msgspec.yaml.decode((auditing.FIXTURES / "base/github/answers.yaml").read_bytes())
    both = {
        f"{PAY}/rules/branches/main?per_page=100": rules[f"{PAY}/rules/branches/main?per_page=100"],
        RULESET: rules[RULESET],
    }
    assert status(collected(ALLOWED | both, "github-classic"), "branches.no_bypass") == {"pass"}


@pytest.mark.parametrize(
    ("patterns", "approvals", "verdict"),
    [
        (["**/*"], 1, "unknown"),
        (["*"], 1, "unknown"),
        (["*"], 0, "fail"),
        (["db/**"], 1, "fail"),
        (["**", "!docs/**"], 1, "fail"),
    ],
)
def test_approvals_of_a_named_team(collected, patterns, approvals, verdict):
    """They count if every change requires them. GitHub does not document this for files whose names begin with a
    dot."""
    teams = [{"minimum_approvals": approvals, "file_patterns": patterns, "reviewer": {"id": 301, "type": "Team"}}]
    reviews = {
        "required_approving_review_count": 0,
        "require_last_push_approval": False,
        "required_reviewers": teams,
    }
    rules = {f"{PAY}/rules/branches/main?per_page=100": {3: {"parameters": reviews}}}
    evidence = collected(rules)
    assert status(evidence, "branches.approvals_required") == {verdict}
    assert {result.control for result in auditing.judge(evidence).results if result.status == "unknown"} <= {
        "branches.approvals_required"
    }


def test_branches_that_cannot_be_listed_change_nothing_for_the_default_one(collected):
    """Its results are the same, and other branches are a gap."""
    refused = {
        f"{PAY}/branches?per_page=100": {"status": 403, "body": {"message": "Resource not accessible by integration"}},
        f"{PAY}/rules/branches/main?per_page=100": [],
    }
    evidence = collected(refused, production={"branches": ["release/*"]})
    results = {
        result.subject: result.status
        for result in auditing.judge(evidence).results
        if result.control == "branches.approvals_required"
    }
    assert results == {"my-org/pay": "unknown", "my-org/pay@main": "fail"}


def test_without_a_ruleset_for_tags_their_names_do_not_matter(collected):
    """Then everyone with write access can move all tags."""
    refused = {
        'POST /graphql#overview {"owner":"my-org","repository":"pay"}': {
            "data": None,
            "errors": [{"type": "FORBIDDEN", "message": "Resource not accessible by integration"}],
        }
    }
    tags = {f"{PAY}/rulesets?includes_parents=true&targets=tag&per_page=100": []}
    assert status(collected(refused | tags), "branches.tags_restricted") == {"fail"}
    assert status(collected(refused), "branches.tags_restricted") == {"unknown"}


def test_more_than_a_year_is_cut(collected):
    """GitHub keeps data for one year, which the report mentions."""
    evidence = collected({}, since="400d", releasers=["release-bot"])
    assert evidence.period.start == "2025-11-24T14:30:00Z"
    assert "365d" in [assumption.value for assumption in evidence.assumed]


def test_deploy_keys_that_cannot_be_read_are_a_doubt(collected):
    """It is unknown whether one of them has write access."""
    evidence = collected({RULESET: {"bypass_actors": [{"actor_id": None, "actor_type": "DeployKey"}]}})
    assert not evidence.bypass
    assert status(evidence, "branches.no_bypass") == {"unknown"}


def test_an_unknown_sort_of_actor_is_let_off(collected):
    """An unknown bypass mode counts as the most permissive one."""
    evidence = collected(
        {RULESET: {"bypass_actors": [{"actor_id": 9, "actor_type": "EnterpriseWizard", "bypass_mode": "magic"}]}}
    )
    assert [(bypass.actor, bypass.way) for bypass in evidence.bypass.values()] == [("EnterpriseWizard 9", "always")]


def test_a_rule_of_an_unknown_sort_changes_nothing(collected):
    """It can only add requirements."""
    rules = [{"type": "phase_of_the_moon", "parameters": {"full": True}, "ruleset_id": 42}]
    evidence = collected({f"{PAY}/rules/branches/main?per_page=100": rules}, "github-classic")
    assert status(evidence, "branches.approvals_required") == {"pass"}


def test_classic_protection_that_may_not_be_read_fails_nothing(collected):
    """Requirements of rulesets are sufficient. Others are unknown, and so are the bypasses."""
    hidden = {f"{PAY}/branches/main/protection": {"status": 404, "body": {"message": "Not Found"}}}
    assert status(collected(hidden), "branches.approvals_required") == {"pass"}


def test_nothing_merged_yet_leaves_checks_unknown(collected):
    """Without merged changes, it is unknown which checks report results."""
    evidence = collected({CHECKS: {"data": {"repository": {"pullRequests": {"nodes": []}}}}})
    assert [gap.reason[:26] for gap in gaps(evidence, "branch.reports")] == ["No pull request was merged"]
    assert status(evidence, "branches.required_checks") == {"unknown"}


def test_code_owners_that_one_answer_denies_and_another_knows_are_unknown(collected):
    """404 can also mean that the token has no access."""
    evidence = collected(
        {f"{PAY}/codeowners/errors": {"status": 404, "body": {"message": "Not Found"}, "errors": None}}
    )
    assert gaps(evidence, "hosted_code_owners")
    assert status(evidence, "duties.code_owners_valid") == {"unknown"}


def test_declared_branches_are_production_too(collected):
    """Existing branches match by name or glob."""
    branches = {f"{PAY}/branches?per_page=100": [{"name": "main"}, {"name": "release/1"}, {"name": "topic"}]}
    evidence = collected(branches, production={"branches": ["release/*", "gone"]})
    assert [branch.name for branch in evidence.branch.values() if branch.production] == ["main", "release/1"]


def settled(evidence):
    return {
        (result.control, result.subject): result.status
        for result in auditing.judge(evidence).results
        if result.status in {"pass", "fail", "not_applicable"}
    }


TRAPS = auditing.changing(answering.NAME, "github/GH-BP-*")


@pytest.mark.slow
@pytest.mark.parametrize("trap", TRAPS[::8], ids=lambda trap: trap.name)
@pytest.mark.parametrize(
    "refusal",
    [(403, "Resource not accessible by integration"), (404, "Not Found")],
    ids=lambda refusal: str(refusal[0]),
)
def test_no_refused_answer_settles_anything(trap, refusal, tmp_path):
    """If a single request fails, results either stay the same or become unknown."""
    about = msgspec.yaml.decode((trap / "trap.yaml").read_bytes())
    folder = auditing.lay(auditing.FIXTURES / "base" / about["base"], trap, tmp_path / "tree")
    answers = msgspec.yaml.decode((folder / "answers.yaml").read_bytes())
    responses = answering.recorded(folder)
    before = settled(auditing.collect(folder, responses=responses))
    wrong, changed = [], 0
    for question in answers:
        refused = {"status": refusal[0], "body": {"message": refusal[1]}}
        answering.keep(responses, {question: refused})
        after = settled(auditing.collect(folder, responses=responses))
        answering.keep(responses, {question: answers[question]})
        changed += after != before
        wrong += [
            (question, *row, before.get(row), status) for row, status in after.items() if before.get(row) != status
        ]
    assert not wrong, "\n".join(map(str, wrong[:20]))
    assert 0 < changed < len(answers)


def test_rules_of_one_branch_say_nothing_of_another(collected):
    """If the rules of a second production branch cannot be read, the results of the first one do not change."""
    branches = {f"{PAY}/branches?per_page=100": [{"name": "main"}, {"name": "release/1"}]}
    found = {
        result.subject: result.status
        for result in auditing.judge(collected(branches, production={"branches": ["release/*"]})).results
        if result.control == "branches.squash_only"
    }
    assert found == {"my-org/pay@main": "pass", "my-org/pay@release/1": "unknown"}


def test_what_people_write_holds_no_secrets(collected):
    """Reports contain titles, names and error messages without tokens."""
    token = "ghp_" + "a1B2" * 9
    branches = 'POST /graphql#branches:main {"after":null,"owner":"my-org","repository":"pay"}'
    evidence = collected({
        f"{PAY}/codeowners/errors": {"errors": [{"line": 3, "kind": "Unknown owner", "source": f"* @a # {token}"}]},
        f"{PAY}/branches/main/protection": {"status": 403, "body": {"message": f"not with {token}"}},
        RULESET: {"name": token, "bypass_actors": None},
        CHECKS: {"errors": [{"message": token}]},
        branches: {"data": {"repository": {"b0": {"target": {"history": {"nodes": {0: {"messageHeadline": token}}}}}}}},
    })  # fmt: skip
    report = msgspec.json.encode(auditing.judge(evidence))
    assert report.count(b"[redacted]") >= 4
    assert token.encode() not in report
    assert "…" in {change.title for change in evidence.change.values()}


def test_a_code_owners_file_with_thousands_of_errors(collected):
    """The first errors are listed individually, the others are counted."""
    errors = [{"line": number, "kind": "Unknown owner", "source": "* @gone"} for number in range(1, 3001)]
    evidence = collected({f"{PAY}/codeowners/errors": {"errors": errors}})
    (file,) = evidence.hosted_code_owners.values()
    assert len(file.errors) == 201
    assert file.errors[-1].message == "2800 more errors"
