"""Audit periods of many months: write access at the time of a review, and long activity logs."""

from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from auditor import evidence as documents
from auditor.collectors.github.changes import access, activity, approvals, connection
from auditor.model import Gap
from auditor.readers.http import client
from auditor.runs.bundle import replay
from tests.collectors.github.merges import PAY, counts, of
from tests.servers.github import compliant, history
from tests.servers.github.server import GitHub

ADMINISTRATORS = {"actor_id": 5, "actor_type": "RepositoryRole", "bypass_mode": "always"}
RELEASER = {"actor_id": compliant.RELEASER, "actor_type": "Integration", "bypass_mode": "always"}


@pytest.fixture
def made(world):
    """A repository without changes or rulesets, in which `bo` and `lou` have write access today."""
    history.people(world, "lou")
    repository = history.repository(world, PAY, {"a": b"1"})
    repository.collaborators = {"bo": "write", "lou": "write", "sam": "write"}
    return repository


def merge(made, day, *reviewers, before=lambda _: None):
    pull = history.propose(made, "bo", "feat: x", {"x": day.encode()}, f"2026-{day}T09:00:00Z")
    before(pull)
    for reviewer in reviewers:
        history.review(made, pull, reviewer, f"2026-{day}T11:00:00Z")
    history.merge(made, pull, "bo", f"2026-{day}T13:00:00Z")


def push(made, day, actor="lou", count=1):
    for number in range(count):
        commit = history.digest(day, actor, number)
        entry = {"before": history.ZERO, "after": commit, "ref": f"refs/heads/{commit}", "actor": actor}
        made.activity.append({**entry, "timestamp": f"2026-{day}T08:00:00Z", "activity_type": "branch_creation"})


@pytest.fixture
def audit(world, made, collect, monkeypatch):
    """`audit()` returns the evidence, and the reviews of the last pull request."""
    results, original = {}, approvals.review_results
    monkeypatch.setattr(approvals, "review_results", lambda *given: results.update(original(*given)) or results)

    def run(since="365d", **options):
        made.activity.sort(key=lambda entry: entry["timestamp"])
        with GitHub(world) as github:
            evidence = collect(github, since=since, repositories=[PAY], **options)
        return evidence, results[max(results)].reviews

    return run


@pytest.mark.parametrize(
    ("day", "pushes", "has_access", "proof"),
    [
        ("06-10", [], True, ""),
        ("06-10", ["06-20"], True, ""),
        ("06-10", ["06-01"], True, "pushed on 2026-06-01 and had write access on 2026-11-24"),
        ("06-10", ["01-10"], True, "pushed on 2026-01-10 and had write access on 2026-11-24"),
        ("11-01", [], True, "had write access on 2026-11-24"),
        ("06-10", ["06-01"], False, ""),
        ("11-01", ["10-30"], False, ""),
        ("06-10", ["01-10"], False, ""),
        ("11-01", ["01-10"], False, ""),
        ("06-10", ["09-01"], False, ""),
        ("06-10", ["01-10", "09-01"], False, "pushed on 2026-01-10 and pushed on 2026-09-01"),
    ],
)
def test_an_approval_needs_proof_of_access_at_its_time(made, audit, day, pushes, has_access, proof):
    """Today's access proves only recent approvals. Others need evidence from before and after the review."""
    merge(made, day, "lou")
    for pushed in pushes:
        push(made, pushed)
    if not has_access:
        del made.collaborators["lou"]
    evidence, reviews = audit()
    assert [(review.by, review.authorized, review.proof) for review in reviews] == [("lou", bool(proof) or None, proof)]
    change = of(evidence)[-1]
    assert counts(change) if proof else change.approvals is None
    reasons = [gap.reason for gap in evidence.gaps if gap.kind == "change.approvals"]
    assert ["approved by lou" in reason for reason in reasons] == ([] if proof else [True])


def test_a_push_between_review_and_merge_proves_the_access_of_a_reviewer_who_left(made, audit):
    """The pull request can be merged after their last day."""
    pull = history.propose(made, "bo", "feat: x", {"x": b""}, "2026-06-10T09:00:00Z")
    history.review(made, pull, "lou", "2026-06-10T11:00:00Z")
    push(made, "06-11")
    history.merge(made, pull, "bo", "2026-06-15T13:00:00Z")
    del made.collaborators["lou"]
    assert audit()[1][0].proof == "pushed on 2026-06-11"


def test_a_push_before_the_audit_period_is_looked_up(made, audit):
    """The first push of a reviewer is found even if the log is not read back that far."""
    push(made, "01-10")
    push(made, "02-10", "bo", 100)
    merge(made, "09-10", "lou")
    evidence, reviews = audit("90d")
    assert counts(of(evidence)[-1])
    assert reviews[0].proof.startswith("pushed on 2026-01-10")


@pytest.mark.parametrize(
    ("bypass", "token", "reviewers", "is_proven"),
    [
        ([], compliant.ADMINISTRATOR, ["lou"], True),
        ([RELEASER], compliant.ADMINISTRATOR, ["lou"], True),
        ([ADMINISTRATORS], compliant.ADMINISTRATOR, ["lou"], False),
        ([], compliant.AUDITOR, ["lou"], False),
        ([], compliant.ADMINISTRATOR, ["lou", "sam"], False),
    ],
)
def test_a_ruleset_proves_the_access_of_a_reviewer_who_never_pushes(made, audit, bypass, token, reviewers, is_proven):
    """GitHub counted the approval if the ruleset needed it, and the bypass list is readable and contains no person."""
    made.rulesets = [compliant.ruleset()]
    made.rulesets[0].bypass_actors = bypass
    merge(made, "06-10", *reviewers)
    evidence, reviews = audit(token=token)
    assert (of(evidence)[-1].approvals is not None) == is_proven
    assert reviews[0].proof == ("gave an approval that ruleset main required on 2026-06-10" if is_proven else "")


def test_a_ruleset_proves_the_last_review_of_a_former_member(made, audit):
    """GitHub counted the approval, although the reviewer never pushed again."""
    made.rulesets = [compliant.ruleset()]
    made.rulesets[0].bypass_actors = []
    merge(made, "06-10", "lou")
    del made.collaborators["lou"]
    assert audit()[1][0].proof == "gave an approval that ruleset main required on 2026-06-10"


def test_a_ruleset_that_changed_after_the_merge_proves_nothing(made, audit):
    """The ruleset of the fake server was last changed on January 5."""
    made.rulesets = [compliant.ruleset()]
    made.activity[0]["timestamp"] = "2026-01-01T09:00:00Z"
    merge(made, "01-03", "lou")
    evidence, reviews = audit()
    assert (of(evidence)[-1].approvals, reviews[0].authorized) == (None, None)


def test_long_lists_are_read_beyond_the_limit_of_other_lists(made, audit, monkeypatch):
    """The activity log has a limit of its own."""
    monkeypatch.setattr(client, "MAX_PAGES", 2)
    push(made, "02-01")
    merge(made, "03-01", "lou")
    push(made, "04-01", "bo", 300)
    evidence, _ = audit()
    assert [counts(change) for change in of(evidence) if change.number] == [True]


def test_pull_requests_and_commits_can_have_more_than_200_pages():
    """Their lists end only at a much higher limit."""

    def query(*_, after, **__):
        number = int(after or 0) + 1
        page = {"pageInfo": {"hasNextPage": number < 500, "endCursor": str(number)}}
        return SimpleNamespace(value={"data": {"repository": page}})

    assert len(list(connection.read_pages(SimpleNamespace(query=query), "pulls", "", needs=""))) == 500


def test_beyond_the_limit_only_pushes_to_other_branches_are_missing(made, audit, monkeypatch):
    """All changes are listed once, and findings remain. An approval is unknown if its reviewer may have pushed."""
    monkeypatch.setattr(activity, "MAX_PAGES", 2)
    merge(made, "03-01", "lou", before=lambda pull: history.amend(made, pull, "bo", {"y": b"1"}, pull.created_at))
    made.activity[-2]["actor"] = "lou"
    merge(made, "03-02")
    compliant.push(made, "bo", {"z": b"1"}, "fix: z", "2026-03-03T09:00:00Z")
    push(made, "02-01")
    push(made, "04-01", "bo", 300)
    push(made, "05-01")
    merge(made, "06-01", "lou")
    evidence, _ = audit()
    changes = of(evidence)[-4:]
    assert [(change.number, change.entered) for change in changes] == [
        (1, "pull request"),
        (2, "pull request"),
        (0, "push"),
        (3, "pull request"),
    ]
    assert (changes[0].approvals, changes[1].approvals, counts(changes[3])) == (None, [], True)
    assert not [gap for gap in evidence.gaps if gap.kind in {"change", "change.entered"}]


def test_evidence_of_earlier_versions_matches_its_responses(world, made, collect, tmp_path):
    """Earlier versions accepted today's access without a lookup, and reported older bypasses as a gap. `verify` must
    not report this as a manipulation."""
    push(made, "02-01", "sam")
    merge(made, "06-10", "lou")
    merge(made, "06-11", "lou", "sam")
    with GitHub(world) as github, pytest.MonkeyPatch.context() as patch:
        patch.setattr(access, "RECENT_DAYS", 400)
        earlier = collect(github, since="365d", repositories=[PAY])
    reason = "GitHub keeps records of bypassed rules for one month, so those before 2026-10-27 are missing."
    gaps = [*earlier.gaps, Gap("bypass_use", PAY, reason, "recorded", origin="history")]
    next(tmp_path.glob("answers-*")).rename(tmp_path / replay.ANSWERS)
    (tmp_path / replay.FILES).mkdir()
    (tmp_path / "auditor.yaml").rename(tmp_path / replay.FILES / "auditor.yaml")
    (tmp_path / replay.EVIDENCE).write_bytes(b"".join(documents.pieces(replace(earlier, gaps=gaps))))
    result = replay.replay(tmp_path)
    assert (result.error, result.examples, len(result.not_compared)) == ("", [], 1)
