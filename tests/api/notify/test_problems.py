"""A notification has one line for each problem and each new question."""

import pytest
from msgspec.structs import replace

from auditor.api.notify import forms
from auditor.api.notify.summary import summarize
from auditor.compare import Sides, compare
from auditor.model.cause import Cause
from auditor.model.question import Answer, Question
from auditor.reports.common.problems import list_problems
from tests.reports import compared, minimal

pytestmark = pytest.mark.usefixtures("any_audit_saves")

GATES = [compared.gate(f"{compared.APP}#prod/{name}") for name in "ab"]


def compare_results(old, new, **changes):
    report = minimal.make(new)
    return replace(report, comparison=replace(compare(Sides(minimal.make(old), report, "run 1")), **changes))


def render(report):
    return forms.slack_message(summarize(report))["text"]


def test_problem_with_two_changes_has_one_line():
    causes = [Cause(kind="file", text=f"{each.subject} changed", results=[each.key]) for each in GATES]
    report = compare_results([], GATES, causes=causes)
    (line,) = summarize(report).causes
    assert (line.problem.id, line.impact) == (
        list_problems(report)[0].id,
        "2 new findings, from this and 1 other change",
    )


def test_change_with_two_problems_is_named_once():
    results = [GATES[0], minimal.result("digests.plugins_pinned", "fail", "a", findings=[minimal.finding(line=40)])]
    cause = Cause(kind="file", text="The file changed", results=[each.key for each in results])
    text = render(compare_results([], results, causes=[cause]))
    assert ("2 new problems" in text, text.count("Regression"), text.count(cause.text)) == (True, 2, 1)


def test_known_problem_is_reported_only_if_it_is_worse():
    assert summarize(compare_results(GATES, GATES)) is None
    message = summarize(compare_results(GATES[:1], GATES))
    assert (message.headline, message.causes[0].worst.subject) == ("1 worse problem", GATES[1].subject)


@pytest.mark.parametrize(
    ("severity", "aspect", "label"),
    [("low", "operation", "Note"), ("high", "operation", "Regression"), ("low", "design", "Regression")],
)
def test_minor_past_event_is_no_regression(severity, aspect, label):
    report = compare_results([], [replace(GATES[0], aspect=aspect)])
    controls = {name: replace(control, severity=severity) for name, control in report.controls.items()}
    assert f"• *{label}*:" in render(replace(report, controls=controls))


def test_each_new_question_has_a_line_even_if_its_result_fails():
    report = compare_results([], GATES[:1])
    answers = [Answer(type="tool", text="Describe it.")]
    questions = [
        Question(id=name, state="open", text=f"{name} is unknown.", answers=answers, results=[0]) for name in "abc"
    ]
    differences = [replace(report.comparison.differences[0], questions=["b", "c"])]
    report = replace(report, questions=questions, comparison=replace(report.comparison, differences=differences))
    assert summarize(report).headline == "1 new problem, 2 new questions"
    assert render(report).splitlines()[2] == "• *New question*: b is unknown. Open question Q-3e23e816. Describe it."


def test_questions_about_an_unread_workflow_are_announced_once(auditor, receiver, tmp_path):
    workflow = tmp_path / ".github/workflows/deploy.yml"
    workflow.parent.mkdir(parents=True)
    (tmp_path / "auditor.yaml").write_text("organization: my-org\nstore: {place: runs}\n")
    job = "  {}:\n    runs-on: ubuntu-latest\n    environment: production\n    steps:\n      - run: {}\n"
    first = "on: push\njobs:\n" + job.format("deploy", "kubectl apply -n production -f web.yaml")
    second = first + "  ship:\n    uses: other/flows/.github/workflows/ship.yml@v1\n    secrets: inherit\n"
    webhook, counts = receiver(), []
    for day, text in ((22, first), (23, second), (24, second)):
        webhook.got.clear()
        workflow.write_text(text)
        auditor("audit", "--as-of", f"2026-11-{day}T14:30:00Z")
        counts.append(sum("question" in line for message in webhook.got for line in message["causes"]))
    assert counts == [0, 2, 0]


def test_answer_with_an_example_names_where_the_example_is():
    report = compare_results([], GATES[:1])
    answers = [Answer(type="confirmation", text="Add this confirmation.", example="confirmations: []")]
    questions = [Question(id="a", state="open", text="a is unknown.", answers=answers, results=[0])]
    differences = [replace(report.comparison.differences[0], questions=["a"])]
    report = replace(report, questions=questions, comparison=replace(report.comparison, differences=differences))
    assert "Add this confirmation. The report has the text to paste." in render(report)
