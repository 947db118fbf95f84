"""Confirmations, from `auditor.yaml` to the exit code."""

import io
import itertools
import re

import msgspec
import pytest
from msgspec.structs import replace
from rich.console import Console

from auditor.analysis.questions.safe_answers import describe_check, format_confirmation
from auditor.collectors.github.repository import build_gap
from auditor.model.configuration import ConfirmationSpec, Selection, WaiverSpec
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.gap import Gap
from auditor.model.question import Answer, Topic
from auditor.readers.http.errors import RequestError
from auditor.reports import github, html, json, markdown, text
from auditor.runs.anonymize import anonymize
from tests import auditing
from tests.collect.resolve.services.organization import PAY, collect, workflow
from tests.policy.confirming import Service, confirm, list_faults, list_open, people_result
from tests.reports.text.screens import flat, screen, warnings


@pytest.fixture(scope="module")
def action(tmp_path_factory):
    """A service whose production job runs the branch of a third party's action."""
    return Service(tmp_path_factory.mktemp("action"), ref="main")


@pytest.fixture(scope="module")
def hidden(tmp_path_factory):
    """A service whose bypass list the token cannot read."""
    return Service(tmp_path_factory.mktemp("hidden"), bypass="unread")


def test_a_confirmed_result_stays_unknown_and_does_not_affect_the_exit_code(action):
    [question] = list_open(action.report)

    report = action.evaluate([confirm(question)])

    assert (action.report.exit_code, report.exit_code) == (3, 0)
    assert (people_result(report).status, people_result(report).confirmed_by) == ("unknown", [question.id])
    assert [(each.id, each.confirmation) for each in report.questions if each.state == "confirmed"] == [
        (question.id, 0)
    ]
    assert not list_faults(report)
    assert json.decode(json.render(report).encode()) == report


@pytest.mark.parametrize(
    ("changes", "message", "fix"),
    [
        ({"reason": "TODO"}, "is incomplete", "Replace the placeholders in the confirmation"),
        ({"approved_by": "pending"}, "is incomplete", "Replace the placeholders in the confirmation"),
        ({"fingerprint": ""}, "is incomplete", "Add `fingerprint`"),
        ({"approved_by": "Ada"}, "was approved by the person who requested it", "Let another person"),
        ({"expires": "2026-11-23"}, "has expired", "run `auditor confirm`"),
        ({"expires": "2027-11-25"}, "expires in more than 365 days", "within the next 365 days"),
        ({"fingerprint": "12345678"}, "has lapsed", "set `fingerprint: "),
    ],
)
def test_an_invalid_confirmation_confirms_nothing(action, changes, message, fix):
    report = action.evaluate([confirm(list_open(action.report)[0], **changes)])

    [finding] = list_faults(report)
    assert (message in finding.message, fix in finding.fix, report.exit_code) == (True, True, 3), finding
    assert "replace the existing confirmation" in list_open(report)[0].answers[-1].text


def test_a_misspelled_question_gets_a_suggestion(action):
    [question] = list_open(action.report)

    [finding] = list_faults(action.evaluate([confirm(question, question=question.id + "s")]))

    assert f"Did you mean `{question.id}`?" in finding.fix


def test_another_ref_opens_the_question_again(action, tmp_path):
    report = Service(tmp_path, ref="next").evaluate([confirm(list_open(action.report)[0])])

    assert (report.confirmations[0].state, report.exit_code) == ("lapsed", 3)


def test_an_unrelated_edit_keeps_the_confirmation(action, tmp_path):
    report = Service(tmp_path, ref="main", before=[{"run": "echo start"}]).evaluate(
        [confirm(list_open(action.report)[0])]
    )

    assert (report.confirmations[0].state, report.exit_code) == ("in force", 0)


def test_a_hidden_setting_is_confirmed_for_90_days(hidden):
    [question] = list_open(hidden.report)

    reports = [hidden.evaluate([confirm(question, expires=day)]) for day in ("2027-02-22", "2027-02-23")]

    assert [(report.confirmations[0].state, report.exit_code) for report in reports] == [
        ("in force", 0),
        ("too long", 3),
    ]


def test_each_question_of_a_result_needs_its_confirmation(tmp_path):
    service = Service(tmp_path, ref="main", bypass="unread")
    entries = [confirm(question) for question in list_open(service.report)]

    assert [service.evaluate(some).exit_code for some in (entries[:1], entries[1:], entries)] == [3, 3, 0]


def test_a_confirmation_does_not_close_a_proven_path(hidden, tmp_path):
    report = Service(tmp_path, bypass="admin").evaluate([confirm(list_open(hidden.report)[0])])

    assert (people_result(report).status, report.exit_code) == ("fail", 1)
    assert "the evidence shows a path" in list_faults(report)[0].message


def test_a_confirmation_is_unused_only_if_the_run_can_show_its_question(action, hidden, tmp_path):
    entries, pinned = [confirm(list_open(action.report)[0])], Service(tmp_path)

    reports = [pinned.evaluate(entries), pinned.evaluate(entries, only=["audit.*"]), hidden.evaluate(entries)]

    assert [report.confirmations[0].state for report in reports] == ["matches nothing", "not judged", "not judged"]
    assert [len(list_faults(report)) for report in reports] == [1, 0, 0]


@pytest.mark.parametrize(
    "hint", ["Grant the token the permission.", "Grant it to GITHUB_TOKEN.", "Grant it to the App in auditor.yaml."]
)
def test_a_missing_permission_hides_a_question_whatever_its_hint_names(action, hidden, hint):
    gap = build_gap("service.exact", PAY, RequestError("The request was refused.", hint, permission="Members: read"))
    evidence = hidden.configure([confirm(list_open(action.report)[0])])

    report = auditing.judge(replace(evidence, gaps=[gap]))

    assert (report.confirmations[0].state, list_faults(report)) == ("not judged", [])


def test_assumptions_can_be_required_to_be_confirmed(tmp_path):
    service, strict = Service(tmp_path), {PEOPLE_CONTROL: {"confirm_assumptions": True}}
    opened = service.evaluate([], parameters=strict)
    confirmed = service.evaluate([confirm(question) for question in list_open(opened)], parameters=strict)

    assert [people_result(report).status for report in (service.report, opened, confirmed)] == [
        "pass",
        "unknown",
        "unknown",
    ]
    assert [report.exit_code for report in (service.report, opened, confirmed)] == [0, 3, 0]
    assert opened.summary["unknown"] == service.report.summary["unknown"] + 1


def test_an_internal_error_cannot_be_confirmed(tmp_path, monkeypatch):
    monkeypatch.setattr("auditor.collect.resolve.services.counting.count_people", lambda _: {}["gate"])
    service = Service(tmp_path)
    [question] = list_open(service.report)
    entry = {"question": question.id, "reason": "Checked.", "requested_by": "a", "approved_by": "b"}

    report = service.evaluate([entry | {"fingerprint": "12345678", "expires": "2027-01-01"}])

    assert [answer.type for answer in question.answers] == ["edit"]
    assert (report.confirmations[0].state, report.exit_code) == ("not confirmable", 3)


def test_a_confirmation_follows_a_renamed_repository(hidden):
    [question] = list_open(hidden.report)
    entry = confirm(question, question=question.id.replace(PAY, "my-org/payments"))

    assert entry["question"] != question.id
    assert hidden.evaluate([entry], renamed={"my-org/payments": PAY}).exit_code == 0


def test_the_proposed_confirmation_is_the_same_on_the_next_day(action):
    later = auditing.judge(msgspec.structs.replace(action.evidence, as_of="2026-11-25T14:30:00Z"))

    assert list_open(later) == list_open(action.report)


def test_without_github_there_is_no_confirmation(tmp_path):
    report = auditing.judge(collect(tmp_path, workflow(environment="production")))

    [question] = [each for each in report.questions if each.id == "organization#source/github"]
    assert (question.fingerprint, question.answers[0].type) == ("", "source")


def test_public_evidence_has_no_names_and_keeps_the_states(action, hidden):
    for service, changes in itertools.product((action, hidden), ({}, {"fingerprint": "12345678"})):
        entry = confirm(list_open(service.report)[0], requested_by="Zoe Quinn", **changes)
        public = anonymize(service.configure([entry]))

        assert b"zoe" not in msgspec.json.encode(public.configuration).lower()
        assert auditing.judge(public).confirmations[0].state == ("lapsed" if changes else "in force")


def test_a_confirmation_outlasts_the_removal_of_a_name_from_its_question(hidden):
    topic = Topic(id=f"{PAY}#account/ana", known="ana can push", answers=(Answer(type="edit", text="Remove ana."),))
    gap = Gap("service.exact", PAY, "The access of ana is unknown.", "test.unread", topic=topic)
    evidence = msgspec.structs.replace(hidden.evidence, gaps=[gap])
    entry = confirm(list_open(auditing.judge(evidence))[0])

    report = auditing.judge(anonymize(msgspec.structs.replace(hidden.configure([entry]), gaps=[gap])))

    assert (report.confirmations[0].state, report.exit_code) == ("in force", 0)
    assert not re.search(rb"\bana\b", msgspec.json.encode([report.questions, report.confirmations, report.gaps]))


def test_a_confirmation_states_what_to_check(tmp_path):
    bypass, action = sorted(
        list_open(Service(tmp_path, ref="main", bypass="unread").report), key=lambda each: "#input/" in each.id
    )
    assert "no person, team or App can bypass these rules. Then run" in bypass.answers[-1].text
    assert "who can change or replace this input" in action.answers[-1].text
    assert "the classic branch protection requires" in describe_check(f"{PAY}#branch/main/protection")


@pytest.mark.parametrize(
    ("subject", "expires", "state"),
    [
        (f"{PAY}@main/c0c0c0c0c0c0", "2027-01-31", "for the register"),
        (f"{PAY}@main/c0c0c0c0c0c0", "2026-01-31", "for the register"),
        (f"{PAY}@main/c0c0c0c0c0c0", "2029-01-31", "too long"),
        (f"{PAY}@main/*", "2026-01-31", "expired"),
        ("my-org/other@main/c0c0c0c0c0c0", "2026-01-31", "expired"),
    ],
)
def test_the_waiver_of_a_past_change_is_kept(action, subject, expires, state):
    signed = {"reason": "INC-7", "requested_by": "ana", "approved_by": "ben", "expires": expires}

    report = action.evaluate([], waivers=[WaiverSpec(control="duties.changes_reviewed", subjects=[subject], **signed)])

    assert (report.waivers[0].state, bool(list_faults(report))) == (state, state != "for the register")


def test_the_earlier_of_two_confirmations_for_a_renamed_question_is_a_duplicate(hidden):
    entry = confirm(list_open(hidden.report)[0])
    former = entry | {"question": entry["question"].replace(PAY, "my-org/former")}

    report = hidden.evaluate([former, entry], renamed={"my-org/former": PAY})

    assert [each.is_valid or each.state for each in report.confirmations] == ["duplicate", True]
    assert "a later entry names the same question" in list_faults(report)[0].message


def test_a_confirmation_without_effect_is_reported_once_with_or_without_its_control(action):
    evidence = action.configure([confirm(list_open(action.report)[0], fingerprint="12345678")])
    ignored = replace(evidence.configuration, controls=Selection(select=[PEOPLE_CONTROL]))

    with_control, without = map(auditing.judge, (evidence, replace(evidence, configuration=ignored)))

    assert warnings(without).count("has lapsed") == 1
    for render in (markdown.render, html.render, github.render, lambda report: screen(report, verbose=True)):
        assert flat(render(without)).count("has lapsed") == 1
        assert "because its subject has changed" not in flat(render(with_control))


def test_text_to_paste_is_not_wrapped_in_a_narrow_terminal(hidden):
    proposed = msgspec.convert(confirm(list_open(hidden.report)[0]), ConfirmationSpec)
    output = io.StringIO()

    text.show(replace(hidden.report, proposed_confirmations=[proposed]), Console(file=output, width=30), verbose=True)

    rows = [row.strip() for row in output.getvalue().splitlines()]
    assert {line.strip() for line in format_confirmation(proposed)} <= set(rows)


def test_an_internal_error_is_recognized_by_its_cause(tmp_path):
    service = Service(tmp_path, ref="main")
    [question] = list_open(service.report)
    service.evidence = replace(
        service.evidence, gaps=[replace(gap, cause="internal_error") for gap in service.evidence.gaps]
    )

    assert service.evaluate([confirm(question)]).confirmations[0].state == "not confirmable"


@pytest.mark.parametrize(
    ("written", "organization", "state"),
    [
        ("organization", "my-org", "in force"),
        ("my-org", "organization", "in force"),
        ("other-org", "organization", "matches nothing"),
    ],
)
def test_a_confirmation_survives_a_change_of_organization(tmp_path, written, organization, state):
    service = Service(tmp_path, ref="main")
    [question] = list_open(service.report)
    name = question.id.partition("#")[2]
    gaps = [
        replace(gap, topic=replace(gap.topic, id=f"{organization}#{name}"))
        if gap.topic and gap.topic.id == question.id
        else gap
        for gap in service.evidence.gaps
    ]
    scope = replace(service.evidence.scope, organization=organization)
    service.evidence = replace(service.evidence, scope=scope, gaps=gaps)

    report = service.evaluate([confirm(question, question=f"{written}#{name}")])

    assert report.confirmations[0].state == state
