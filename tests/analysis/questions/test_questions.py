"""Each cause of an unknown result, and each assumption, is one question."""

import functools
import json

import pytest
from msgspec.structs import replace

from auditor import api
from auditor.analysis.questions import build_questions, with_results
from auditor.collectors.github.repository import build_gap
from auditor.model.gap import Gap
from auditor.model.question import Topic
from auditor.model.report import Reason
from auditor.readers.http.errors import RequestError
from auditor.reports.common.question_list import list_entries
from auditor.runs.anonymize_questions import anonymize_topic
from tests import auditing
from tests.discovery.trees import tree
from tests.helpers.repositories import git

WORKFLOW = """\
on: {push: {branches: [main]}, pull_request: {}, workflow_dispatch: {}}
jobs:
  build:
    runs-on: ubuntu-24.04
    permissions: {packages: write}
    steps:
      - uses: acme/actions/build-docker-image@v1
        with: {image: ghcr.io/my-org/pay, token: "${{ secrets.GITHUB_TOKEN }}"}
"""
ACTION = "organization#action/acme/actions/build-docker-image"


@functools.cache
def demo():
    return auditing.judge(auditing.demo())


def ask(*gaps):
    """Return the open questions of a report in which each gap makes one result unknown."""
    first = demo().results[0]
    results = [
        replace(first, subject=gap.path, status="unknown", findings=[], reasons=[Reason(gap=number)])
        for number, gap in enumerate(gaps)
    ]
    report = replace(demo(), gaps=list(gaps), results=results)
    return [question for question in build_questions(report) if question.state == "open"]


def gap(kind="job.scans", path="my-org/pay#ci.yml/build", reason="Line 7 is unknown.", line=7, **fields):
    return Gap(kind=kind, path=path, reason=reason, source="s1", line=line, **fields)


def audit(folder, **files):
    tree(folder, **{".github/workflows/ci.yml": WORKFLOW, "Dockerfile": "FROM scratch\n"} | files)
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", "https://github.com/my-org/pay.git")
    return api.audit(folder, api.Runtime(offline=True))


def test_each_unknown_result_of_the_demo_has_a_question():
    report = demo()
    asked = {index for question in report.questions if question.state != "assumed" for index in question.results}
    unknown = {index for index, result in enumerate(report.results) if result.status == "unknown"}
    assert unknown and asked == unknown
    assert len({question.id for question in report.questions}) == len(report.questions)
    assert all(question.answers for question in report.questions)


def test_variants_and_copies_join_their_original():
    (question,) = ask(
        gap("service.exact", "my-org/pay"),
        gap(path="my-org/pay#ci.yml (push)/build"),
        gap(path="my-org/pay#ci.yml (tag)/build (linux)"),
    )
    assert (question.id, question.results) == ("my-org/pay#ci.yml/build/job.scans", [0, 1, 2])
    assert question.services == ["my-org/pay"]


def test_two_causes_never_share_an_id():
    first, second = ask(gap(), gap(reason="The scanner is unknown."))
    assert first.id != second.id


def test_the_fingerprint_changes_only_with_the_subject():
    moved = gap(reason="It is unknown what line 9 runs.", line=9)
    assert ask(gap(reason="It is unknown what line 7 runs."))[0].fingerprint == ask(moved)[0].fingerprint
    main, other = (ask(gap(topic=Topic(id="#input/acme/tool", known=ref)))[0] for ref in ("main", "next"))
    assert (main.id, main.max_days) == ("my-org/pay#input/acme/tool", 365)
    assert main.fingerprint != other.fingerprint
    assert ask(moved)[0].max_days == 90


def test_a_missing_permission_is_one_question():
    def refuse(kind, path, permission):
        return build_gap(kind, path, RequestError("Refused.", f"Grant {permission}.", permission=permission))

    questions = ask(
        refuse("branch_rule", "my-org/pay", "Administration: read"),
        refuse("repository_access", "my-org/shop", "Administration: read"),
        refuse("team", "my-org/pay", "Members: read"),
    )
    assert [(question.id, question.results) for question in questions] == [
        ("organization#permission/administration-read", [0, 1]),
        ("organization#permission/members-read", [2]),
    ]


def test_an_unknown_action_is_one_question_that_its_first_answer_closes(tmp_path):
    report = audit(tmp_path / "before")
    (question,) = [each for each in report.questions if each.state == "open" and "acme" in each.text]
    assert (question.id, question.answers[0].type, len(question.results) > 1) == (ACTION, "tool", True)
    line = question.answers[0].example.replace("REGISTRY/NAME:TAG", "{image}:v1")
    answered = audit(tmp_path / "after", **{"auditor.yaml": line})
    assert [each.id for each in answered.questions if each.state == "open" and "acme" in each.text] == []


def test_a_service_counts_only_the_assumptions_of_its_number():
    counted = {each.id for each in demo().questions if each.state == "assumed" and each.services}
    assert "my-org/site#other-system" in counted
    assert "organization#other-namespaces" in {each.id for each in demo().questions} - counted


def test_questions_follow_their_results(step):
    report = demo()
    selected = with_results(report, report.results[::-step])
    kept = {result.key for result in selected.results}
    assert {selected.results[index].key for index in selected.questions[0].results} == kept & {
        report.results[index].key for index in report.questions[0].results
    }


def test_a_missing_permission_is_named_unless_the_server_states_another_cause():
    def text(reason):
        error = RequestError(reason, message=reason, permission="Members: read")
        return ask(build_gap("team", "my-org/pay", error))[0].text

    assert "lacks `Members: read`" in text("Resource not accessible by integration.")
    assert text("SAML is enforced.") == "SAML is enforced."


@pytest.mark.parametrize("environment", ["", "environment: web"], ids=["with a reason", "without"])
def test_an_assumed_job_is_an_assumption_that_its_first_answer_closes(tmp_path, environment):
    workflow = f"""\
on: {{push: {{branches: [main]}}}}
jobs:
  ship:
    runs-on: ubuntu-24.04
    {environment}
    steps: [{{run: flyctl deploy, env: {{FLY_API_TOKEN: "${{{{ secrets.FLY_API_TOKEN }}}}"}}}}]
"""

    def list_about_job(name, **files):
        report = audit(tmp_path / name, **{".github/workflows/deploy.yml": workflow}, **files)
        return [question for question in report.questions if question.id.endswith("/assumed-production")]

    (question,) = list_about_job("before")
    assert question.services
    assert "jobs: [deploy.yml/ship]" in question.answers[0].example
    assert list_about_job("after", **{"auditor.yaml": question.answers[0].example}) == []


def test_an_assumed_job_has_one_entry_and_its_second_answer_states_the_opposite(tmp_path):
    job = {
        "runs-on": "ubuntu-24.04",
        "steps": [{"run": "flyctl deploy", "env": {"FLY_API_TOKEN": "${{ secrets.FLY }}"}}],
    }
    workflow = {"on": {"push": {"branches": ["main"]}}, "jobs": {"ship": job}}
    report = audit(tmp_path, **{".github/workflows/ci.yml": json.dumps(workflow)})

    (question,) = [each for each in report.questions if each.id.endswith("/assumed-production")]
    assert question.answers[1].text.startswith("If the job does not change production, ")
    assert [each.id for each in list_entries(report) if each.is_entry] == [question.id]


def test_jobs_with_the_same_credential_share_a_question_until_another_job_gets_it(tmp_path):
    def find(*names):
        env = {"FLY_API_TOKEN": "${{ secrets.FLY_API_TOKEN }}"}
        job = {"runs-on": "ubuntu-24.04", "steps": [{"run": "pytest", "env": env}]}
        ship = job | {"environment": "production", "steps": [{"run": "flyctl deploy", "env": env}]}
        staging = ship | {"environment": "staging"}
        files = {
            ".github/workflows/ci.yml": json.dumps({"on": "pull_request", "jobs": dict.fromkeys(names, job)}),
            ".github/workflows/cd.yml": json.dumps({"on": "push", "jobs": {"staging": staging, "ship": ship}}),
        }
        (question,) = [each for each in audit(tmp_path / names[-1], **files).questions if "FLY_API_TOKEN" in each.text]
        return question

    one, two = find("lint"), find("lint", "test")

    assert one.id == two.id == "my-org/pay#secret/FLY_API_TOKEN/same-as-production"
    assert one.fingerprint != two.fingerprint


def test_public_evidence_has_no_names_in_the_text_of_a_topic():
    topic = anonymize_topic(
        Topic(id="#step/notify", text="`notify ana` is unknown."), lambda it: it.replace("ana", "P1")
    )

    assert topic.text == "`notify P1` is unknown."
