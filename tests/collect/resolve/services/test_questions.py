"""The questions and assumptions of the number of people: their IDs, their answers, and that none is missing."""

import random

import msgspec
import pytest

from auditor.analysis.questions.doubts import Doubt, combine
from auditor.collect.resolve.services import counting
from auditor.model.record import group_by
from tests.collect.resolve.services.cases import CASES, PRODUCTION, guarded
from tests.collect.resolve.services.fetched_inputs import audit, deploy, other
from tests.collect.resolve.services.organization import (
    PAY,
    REVIEWED,
    WITH_ROLE,
    WITH_SECRET,
    collect,
    github,
    interval,
    pipeline,
    trust,
    workflow,
)

ACTION, BYPASS = "my-org#input/acme/tool", "my-org/pay#ruleset/42/bypass"
COMMIT = "1" * 40


def ask(evidence, kind="service.exact"):
    """Return the questions that the count itself raises, by their IDs."""
    doubts = [Doubt(gap.topic, gap.reason, is_open=True) for gap in evidence.gaps if gap.kind == kind and gap.topic]
    return {name: combine(same) for name, same in group_by(doubts, lambda doubt: doubt.topic.id).items()}


def assumed(evidence):
    return {each.topic.id: each for each in evidence.service[PAY].assumptions or ()}


def actions(*names, ref="main"):
    return [{"uses": f"acme/{name}@{ref}"} for name in names]


def hidden_bypass(updated="2026-01-01T00:00:00Z"):
    answers = guarded(rules=REVIEWED | {"bypass": "unread"})
    answers[f"GET /repos/{PAY}/rulesets/42?includes_parents=true"]["updated_at"] = updated
    return answers


@pytest.mark.parametrize("name", [name for name, case in CASES.items() if case.answer[0] != case.answer[1]])
def test_each_doubt_has_an_id_and_an_answer(tmp_path, name):
    case = CASES[name]

    evidence = collect(tmp_path, case.files, case.answers, **case.scope)

    originals = {gap.reason for gap in evidence.gaps if not gap.kind.startswith("service")}
    for gap in (gap for gap in evidence.gaps if gap.kind == "service.exact"):
        if gap.topic:
            assert gap.hint, gap.reason
            assert gap.topic.id.index("#") > 0
            assert " " not in gap.topic.id
        else:
            assert gap.reason in originals


def test_pinning_an_action_closes_its_question(tmp_path):
    [question] = ask(audit(tmp_path / "a", deploy(*actions("tool")))).values()
    after = audit(tmp_path / "b", deploy(*actions("tool", ref=COMMIT)))

    assert (question.id, question.answers[0].text) == (ACTION, "Pin `acme/tool@main` to a full commit SHA.")
    assert (ask(after), interval(after)) == ({}, (2, 2))


def test_the_pasted_owner_closes_the_questions_of_its_actions(tmp_path):
    files = deploy(*actions("tool", "scan"))
    example = ask(audit(tmp_path / "a", files))[ACTION].answers[1].example
    declared = msgspec.yaml.decode(example)["scope"]

    after = audit(tmp_path / "b", files, trusted_owners=[*declared["trusted_owners"], "aws-actions"])

    assert (ask(after), interval(after)) == ({}, (2, 2))


def test_the_pasted_account_closes_the_question_of_a_token(tmp_path):
    step = {"run": "gh pr review --approve 1", "env": {"GH_TOKEN": "${{ secrets.BOT_PAT }}"}}
    files = deploy() | other({"steps": [step]})
    question = ask(audit(tmp_path / "a", files))[f"{PAY}#secret/BOT_PAT/account"]
    declared = msgspec.yaml.decode(question.answers[0].example.replace("LOGIN", "reader"))["scope"]

    after = audit(tmp_path / "b", files, **declared)

    assert (ask(after), interval(after)) == ({}, (2, 2))


def test_the_permission_closes_the_question_of_a_bypass_list(tmp_path):
    before = collect(tmp_path / "a", PRODUCTION, hidden_bypass())
    after = collect(tmp_path / "b", PRODUCTION, guarded())

    assert list(ask(before)) == [BYPASS]
    assert "Ask an administrator" in next(gap.hint for gap in before.gaps if gap.kind == "service.exact")
    assert (ask(after), interval(after)) == ({}, (2, 2))


def test_a_change_of_the_subject_keeps_the_id_but_not_the_fingerprint(tmp_path):
    def find(folder, ref, updated):
        files = workflow([*actions("tool", ref=ref), *WITH_SECRET], environment="production")
        return ask(collect(tmp_path / folder, files, hidden_bypass(updated)))

    before, after = find("a", "main", "2026-01-01T00:00:00Z"), find("b", "next", "2026-02-01T00:00:00Z")

    assert before.keys() == after.keys() == {ACTION, BYPASS}
    assert all(before[name].fingerprint != after[name].fingerprint for name in before)


@pytest.mark.parametrize("seed", range(4))
@pytest.mark.parametrize("doubtful", [[], actions("tool")], ids=["passed", "unknown"])
def test_harmless_changes_keep_the_number_and_the_questions(tmp_path, doubtful, seed):
    def describe(folder, files):
        evidence = audit(tmp_path / folder, files)
        fingerprints = {name: question.fingerprint for name, question in ask(evidence).items()}
        return interval(evidence), fingerprints, {name: each.topic.known for name, each in assumed(evidence).items()}

    chance = random.Random(seed)
    added = chance.sample(["echo start", "date", "ls -l", {"uses": "actions/checkout@v4"}], 2)
    steps = [*added, *({"name": f"Step {seed}", **step} for step in doubtful)]
    job = chance.choice([{"timeout-minutes": 5}, {"concurrency": "production"}])
    files = deploy(*steps, name=chance.choice(["deploy.yml", "ship.yml"]), **job)

    before = describe("a", deploy(*doubtful))

    assert describe("b", files | other({"steps": [{"run": "echo test"}]})) == before
    assert before[0] == ((1, 2) if doubtful else (2, 2))


def test_each_of_many_doubts_is_a_question(tmp_path):
    names = [f"tool{number}" for number in range(14)]

    assert len(ask(audit(tmp_path, deploy(*actions(*names))))) == len(names)


def test_a_list_that_is_cut_cannot_be_confirmed(tmp_path, monkeypatch):
    monkeypatch.setattr(counting, "MAX_QUESTIONS", 2)

    evidence = audit(tmp_path, deploy(*actions("a", "b", "c", "d")))

    topics = [gap.topic for gap in evidence.gaps if gap.kind == "service.exact"]
    assert (len(topics), [topic.id for topic in topics if not topic.can_confirm]) == (3, [f"{PAY}#paths/more"])


def test_similar_jobs_keep_their_own_doubts(tmp_path):
    steps = [{"run": "python ./sync.py", "env": {"TOKEN": "${{ secrets.GH_PAT }}"}, "name": "Deploy"}]
    jobs = {name: {"runs-on": "ubuntu-24.04", "steps": steps} for name in ("one", "two")}
    jobs["two"] = {**jobs["two"], "steps": [{**steps[0], "run": "python ./push.py"}]}
    files = PRODUCTION | {"pay/.github/workflows/other.yml": {"on": {"push": {"branches": ["main"]}}, "jobs": jobs}}

    reasons = " ".join(gap.reason for gap in collect(tmp_path, files, guarded()).gaps if gap.kind == "service.exact")

    assert "sync.py" in reasons
    assert "push.py" in reasons


@pytest.mark.parametrize("answers", [None, guarded(rules=None)], ids=["without GitHub", "one person is enough"])
def test_a_doubt_that_decides_nothing_is_kept(tmp_path, answers):
    evidence = collect(tmp_path, workflow([*actions("tool"), *WITH_SECRET], environment="production"), answers)

    assert ACTION in ask(evidence, "service.assumptions")
    assert ACTION not in ask(evidence)


def test_the_trust_policy_replaces_its_assumption(tmp_path):
    files, name = workflow(WITH_ROLE, environment="production"), f"{PAY}#trust-policy"

    before = assumed(collect(tmp_path / "a", files, guarded()))
    after = assumed(collect(tmp_path / "b", files | trust("environment:production"), guarded()))

    assert "sources.terraform" in before[name].topic.answers[0].text
    assert name not in after


def test_unmodeled_paths_are_assumptions_only_where_they_matter(tmp_path):
    name = f"{PAY}#not-modeled"

    on_github = assumed(collect(tmp_path / "a", PRODUCTION, guarded()))
    in_gocdnext = assumed(collect(tmp_path / "b", pipeline(), github()))
    failing = assumed(collect(tmp_path / "c", pipeline(), github(None)))

    assert ["gocdnext agents" in found[name].text for found in (on_github, in_gocdnext)] == [False, True]
    assert name not in failing


def test_the_system_of_a_glob_is_an_assumption_of_each_service(tmp_path):
    evidence = collect(tmp_path, {}, github(), services={"my-org/*": {"deployed_by": "Vercel"}})

    [shared] = {each.topic.id for each in evidence.assumed if each.topic} & assumed(evidence).keys()
    assert assumed(evidence)[shared].text.startswith("Vercel deploys only `main`")


def test_jobs_with_the_same_role_share_the_question_about_its_trust_policy(tmp_path):
    files = workflow(
        WITH_ROLE, before={"other": {"steps": WITH_ROLE, "environment": "production"}}, environment="production"
    )

    evidence = collect(tmp_path, files, guarded(refs=None))

    gaps = [gap for gap in evidence.gaps if gap.topic and gap.topic.id.endswith("/trust-policy")]
    assert (len({gap.topic.id for gap in gaps}), len({gap.topic.known for gap in gaps})) == (1, 2)
