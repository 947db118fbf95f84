"""Every format states the open questions, and what a ✓ rests on."""

import csv
import io
import json
import re
import zipfile

import pytest
from msgspec.structs import replace

from auditor.analysis.questions import list_general
from auditor.analysis.questions.commands import ask_administrator, describe_owner_audit
from auditor.api.rendering import render
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.gap import Gap
from auditor.model.question import Answer, Assumption, Question, Topic
from auditor.model.report import Reason
from auditor.model.run import SavedAs
from auditor.reports.common.answer import answer
from tests.policy import confirming
from tests.reports import minimal, people
from tests.reports.text.screens import flat, screen

ID = "my-org/pay#input/acme/build"
FOR_PEOPLE = ("text", "markdown", "html")


def page(report, name):
    if name == "terminal":
        return flat(screen(report))
    content = render(report, name)
    if name == "xlsx":
        with zipfile.ZipFile(io.BytesIO(content)) as book:
            content = b"".join(book.read(each) for each in book.namelist() if "worksheets/sheet" in each)
    return flat(re.sub(r"<style>.*?</style>|<script>.*?</script>|</?em\b[^>]*>", "", content.decode(), flags=re.DOTALL))


def passing(count):
    assumptions = [Assumption(topic=Topic(id=f"#app/{n}"), text=f"App {n} merges nothing.") for n in range(count)]
    service = replace(people.service(2, 2), assumptions=assumptions, not_evaluated=[])
    return people.report({"my-org/pay": service})


def unknown(reason="The action is not described."):
    """Return a report in which one cause makes three results unknown."""
    topic = Topic(id=ID, answers=(Answer(type="tool", text="Describe the action.", example="tools: [build]"),))
    gaps = [Gap("job.builds", f"my-org/pay#{name}", reason, "test.unread", topic=topic) for name in "abc"]
    results = [
        minimal.result(PEOPLE_CONTROL, "unknown", gap.path, reasons=[Reason(gap=n)]) for n, gap in enumerate(gaps)
    ]
    return minimal.make(
        results, controls={PEOPLE_CONTROL: minimal.control(PEOPLE_CONTROL)}, gaps=gaps, waivers=[], exit_code=3
    )


@pytest.fixture(scope="module")
def confirmed(tmp_path_factory):
    service = confirming.Service(tmp_path_factory.mktemp("confirmed"), bypass="unread")
    return service.evaluate([confirming.confirm(question) for question in confirming.list_open(service.report)])


@pytest.mark.parametrize(
    ("count", "clause"), [(0, ""), (1, "This relies on 1 assumption."), (3, "This relies on 3 assumptions.")]
)
def test_the_headline_counts_the_assumptions(count, clause):
    found = answer(passing(count))
    assert (found.status, found.headline, found.detail) == (
        "pass",
        "A change to production needs 2 people",
        f"{clause} You require 2.".strip(),
    )


@pytest.mark.parametrize("name", FOR_PEOPLE)
def test_a_pass_names_its_assumptions_and_claims_no_more(name):
    text = page(passing(2), name)
    assert ("✓ met (2 assumptions)" if name == "text" else "This relies on 2 assumptions.") in text
    assert "App 1 merges nothing." in text
    assert text.count("accounts are not compromised") == 1
    assert not re.search(r"(?i)every (change|path)", text)


def test_each_passed_service_has_its_own_count():
    services = {"my-org/pay": passing(3).services["my-org/pay"], "my-org/site": passing(1).services["my-org/pay"]}
    report = people.report(services | {"my-org/shop": people.service(1, 1)})
    assert "✓ met (4 assumptions)" in page(report, "terminal")
    assert "if 3 assumptions hold my-org/pay ✓ 2 people, if 1 assumption holds my-org/site" in page(report, "text")


@pytest.mark.parametrize("name", ["text", "github"])
def test_one_cause_is_shown_once(name):
    text = page(unknown(), name)
    assert (text.count("The action is not described."), text.count("tools: [build]")) == (1, 1)
    assert re.search(r"Q1\b.*3 (unknown )?results", text)


def test_an_open_question_is_the_next_step_of_a_saved_audit_without_findings():
    report = replace(unknown(), saved_as=SavedAs(report="r.json"))
    assert page(report, "terminal").endswith(f"Next: auditor explain --report r.json '{ID}'")


@pytest.mark.parametrize("name", ["text", "markdown", "html"])
def test_questions_that_only_a_better_token_answers_are_one_line(name):
    owner = Answer(type="permission", text=f"Ask an owner to run {describe_owner_audit('github.com')}.")
    administrator = Answer(type="permission", text=ask_administrator("github.com"))
    answers = [[administrator], [owner], [administrator], [Answer(type="edit", text="Pin it."), owner]]
    answers.append([Answer(type="permission", text=owner.text.replace("an owner", "an owner of the enterprise"))])
    found = [
        Question(id=f"a#{n}", state="open", text=f"Setting {n} is hidden.", answers=each, results=[0])
        for n, each in enumerate(answers)
    ]
    text = page(replace(unknown(), questions=found), name)
    assert re.search(r"some GitHub settings.{0,99}Ask an owner to run .{0,50}gh auth refresh.*auditor audit", text)
    assert "Setting 3 is hidden." in text
    assert "Not read: some GitHub settings (ask an owner)" in page(replace(unknown(), questions=found), "terminal")


@pytest.mark.parametrize("name", ["sarif", "sarif-github", "csv", "xlsx", "junit", "ocsf", "oscal"])
def test_formats_for_programs_link_each_result_to_its_question(name):
    assert page(unknown(), name).count(ID) >= 3


def test_sarif_lists_the_answers():
    question = json.loads(render(unknown(), "sarif"))["runs"][0]["properties"]["questions"][0]
    assert (question["id"], question["state"], question["answers"][0]["example"]) == (ID, "open", "tools: [build]")


@pytest.mark.parametrize("name", [*FOR_PEOPLE, "github", "sarif", "csv"])
def test_a_question_stays_text(name):
    text = page(unknown("<img src=x>\x1b[31m\n::error::x"), name)
    assert "\x1b" not in text
    assert name not in ("html", "markdown") or not re.search(r"(?<!\\)<img src", text)


@pytest.mark.parametrize("name", FOR_PEOPLE)
def test_a_confirmed_service_is_neither_unknown_nor_passed(confirmed, name):
    text = page(confirmed, name)
    assert name == "text" or re.search("A change to production needs 2 people.*This relies on 1 confirmation", text)
    assert "Not read: the evidence for 1 confirmed result" in page(confirmed, "terminal")
    assert "1 confirmed" in text
    assert "Zoe has read the settings." in text
    assert not re.search(r"It is unknown|\b1 unknown", text)


def test_a_confirmed_result_raises_no_alert_and_proves_nothing(confirmed):
    assert json.loads(render(confirmed, "sarif-github"))["runs"][0]["results"] == []
    assert "::warning" not in page(confirmed, "github")
    assert "<error" not in page(confirmed, "junit")
    rows = csv.DictReader(io.StringIO(render(confirmed, "csv").decode()))
    assert [row["status"] for row in rows if row["control"] == PEOPLE_CONTROL] == ["confirmed"]
    findings = json.loads(render(confirmed, "oscal"))["assessment-results"]["results"][0].get("findings", [])
    assert PEOPLE_CONTROL not in [finding["target"]["target-id"] for finding in findings]


def test_assumptions_are_ordered_by_their_concern():
    concerns = ["general", "unmodeled", "other", "access", "deployment"]
    found = [
        Assumption(topic=Topic(id=f"#{n}"), text=f"About {each}.", concern=each) for n, each in enumerate(concerns)
    ]
    text = page(people.report({"my-org/pay": replace(people.service(2, 2), assumptions=found)}), "text")
    assert re.findall(r"About (\w+)", text) == ["deployment", "access", "other", "unmodeled"]
    assert "✓ met (4 assumptions)" in text
    assert "Copilot Auto-approval" in text


def test_what_is_always_assumed_needs_no_confirmation_but_keeps_one(tmp_path):
    service, name = confirming.Service(tmp_path), "my-org/pay#not-modeled"
    assert name not in {each.id for each in service.report.questions}
    [fingerprint] = [each.fingerprint for each in list_general(service.report) if each.id == name]
    entry = confirming.confirm(service.report.questions[0], question=name, fingerprint=fingerprint)
    report = service.evaluate([entry])
    assert [each.id for each in report.questions if each.state == "confirmed"] == [name]
    assert not confirming.list_faults(report)
