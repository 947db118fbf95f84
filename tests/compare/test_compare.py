"""Comparison of two reports."""

import msgspec
import pytest

from auditor.compare import Changes, Sides, compare
from auditor.model.facts.actions import Check
from auditor.model.place import At
from auditor.model.report import Finding, Reason
from tests.auditing import demo, judge
from tests.reports import minimal


@pytest.fixture(scope="module")
def report():
    return judge(demo())


def make_check(of, *, blocks=True):
    return Check(of=of, blocks=blocks, at=At(source="s000000000000"))


def compare_reports(old, new, **more):
    return {
        (difference.change, difference.control): difference
        for difference in compare(Sides(old, new, "before", **more)).differences
    }


def edit_result(report, control, **values):
    """Change the first result of a control."""
    results = list(report.results)
    number = next(number for number, result in enumerate(results) if result.control == control)
    results[number] = msgspec.structs.replace(results[number], **values)
    return msgspec.structs.replace(report, results=results)


def remove_result(report, control, subject):
    remaining = [result for result in report.results if (result.control, result.subject) != (control, subject)]
    return msgspec.structs.replace(report, results=remaining)


def test_equal_reports(report):
    comparison = compare(Sides(report, report, "before"))
    assert comparison.differences == []
    assert comparison.exit_code == 0
    assert comparison.unchanged["fail"] == sum(
        result.status == "fail" and not result.repeats for result in report.results
    )


@pytest.mark.parametrize(
    ("before", "after", "change", "code"),
    [
        ("pass", "fail", "newly failing", 1),
        ("waived", "fail", "newly failing", 1),
        ("unknown", "fail", "newly failing", 1),
        ("pass", "unknown", "newly unknown", 3),
        ("fail", "unknown", "newly unknown", 3),
        ("fail", "pass", "fixed", 0),
        ("fail", "waived", "waived", 0),
        ("unknown", "pass", "now known", 0),
    ],
)
def test_changed_status(report, before, after, change, code):
    control = "duties.gate_quorum"
    old, new = (edit_result(report, control, status=status, findings=[]) for status in (before, after))
    comparison = compare(Sides(old, new, "before"))
    assert [(difference.change, difference.before, difference.after) for difference in comparison.differences] == [
        (change, before, after)
    ]
    assert comparison.exit_code == code


def test_unconfigured_source_does_not_change_exit_code():
    """The result is listed as newly unknown. An additional gap of another kind makes it count."""
    gap = minimal.changed(minimal.GAPS[0], unconfigured=True)
    old = minimal.make([minimal.result("duties.gate_quorum", "pass", "my-org/app#prod/deploy")])
    for gaps, code in (([gap], 0), ([gap, minimal.GAPS[0]], 3)):
        reasons = [Reason(gap=number) for number in range(len(gaps))]
        results = [minimal.result("duties.gate_quorum", "unknown", "my-org/app#prod/deploy", reasons=reasons)]
        comparison = compare(Sides(old, minimal.make(results, gaps=gaps), "before"))
        assert [difference.change for difference in comparison.differences] == ["newly unknown"]
        assert comparison.exit_code == code


def test_low_severity_does_not_change_exit_code(report):
    control = next(name for name, control in report.controls.items() if control.severity == "low" and control.assessed)
    old, new = (edit_result(report, control, status=status, findings=[]) for status in ("pass", "fail"))
    assert compare(Sides(old, new, "before")).exit_code == 0


def test_changed_findings(report):
    control = "duties.gate_quorum"
    chosen = next(result for result in report.results if result.control == control and result.status == "fail")
    finding = chosen.findings[0]

    def of(*messages):
        every = [Finding(message=message, at=finding.at) for message in messages]
        return edit_result(report, control, status="fail", findings=every)

    assert compare_reports(of("a", "b"), of("b", "a")) == {}
    assert compare_reports(of("a"), of("a", "b"))["worse", control].found == [1]
    assert compare_reports(of("pushes a"), of("pushes a and b")).keys() == {("worse", control)}
    assert compare_reports(of("pushes a and b"), of("pushes a")) == {}
    assert compare_reports(of("one vote"), of("no gate")).keys() == {("fails otherwise", control)}


def test_renamed_resource_has_no_difference(report):
    control = "duties.gate_quorum"
    moved = edit_result(report, control, subject="my-org/shop#prod/renamed")
    assert compare_reports(report, moved) == {}


def test_missing_result_for_unchanged_file(report):
    control = "migrations.expand_contract"
    chosen = next(result for result in report.results if result.control == control and result.status == "fail")
    assert compare_reports(report, remove_result(report, control, chosen.subject)).keys() == {
        ("no longer judged", control)
    }
    source = report.sources[chosen.findings[0].at.source]
    changed = {**report.sources, chosen.findings[0].at.source: msgspec.structs.replace(source, sha256="0" * 64)}
    edited_file = msgspec.structs.replace(remove_result(report, control, chosen.subject), sources=changed)
    assert compare_reports(report, edited_file).keys() == {("gone", control)}


def test_result_outside_audit_period(report):
    control, evidence = "migrations.expand_contract", demo()
    chosen = next(result for result in report.results if result.control == control and result.status == "fail")
    fact = evidence.schema_change[chosen.subject]
    older = msgspec.structs.replace(fact, recent=False)
    later = msgspec.structs.replace(evidence, schema_change={**dict(evidence.schema_change), chosen.subject: older})
    changes = Changes(evidence, later, {})
    assert compare_reports(report, judge(later), changes=changes).keys() >= {("out of period", control)}


def test_changed_fact_is_listed(report):
    evidence = demo()
    name = "my-org/pay#prod/approve-prod"
    gate = msgspec.structs.replace(
        evidence.gate[name], required=1, at=At(source=evidence.gate[name].at.source, line=99)
    )
    weaker = msgspec.structs.replace(evidence, gate={**dict(evidence.gate), name: gate})
    differences = compare_reports(report, judge(weaker), changes=Changes(evidence, weaker, {}))
    facts = differences["newly failing", "duties.gate_quorum"].facts
    assert [(fact.kind, fact.id, fact.field, fact.before, fact.after) for fact in facts] == [
        ("gate", name, "required", "3", "1")
    ]


@pytest.mark.parametrize(
    ("before", "after", "said"),
    [
        ([make_check("lint")], [make_check("lint", blocks=False)], ('[{"blocks":true}]', '[{"blocks":false}]')),
        (
            [make_check("lint"), make_check("tests")],
            [make_check("lint"), make_check("tests", blocks=False)],
            ('[{"blocks":true,"of":"tests"}]', '[{"blocks":false,"of":"tests"}]'),
        ),
        (
            [make_check("lint")],
            [msgspec.structs.replace(make_check("lint", blocks=False), cause="skippable")],
            ('[{"blocks":true}]', '[{"blocks":false}]'),
        ),
        ([], [make_check("lint")], ("[]", '[{"blocks":true,"of":"lint","why":""}]')),
        (
            [make_check("lint")],
            [make_check("lint"), make_check("tests")],
            (
                '[{"blocks":true,"of":"lint","why":""}]',
                '[{"blocks":true,"of":"lint","why":""},{"blocks":true,"of":"tests","why":""}]',
            ),
        ),
    ],
)
def test_changed_parts_of_records(before, after, said):
    evidence, name = demo(), "my-org/pay#pr/unit"
    old, new = (
        msgspec.structs.replace(
            evidence, job={**dict(evidence.job), name: msgspec.structs.replace(evidence.job[name], checks=checks)}
        )
        for checks in (before, after)
    )
    (change,) = Changes(old, new, {}).all_changes
    assert (change.field, change.before, change.after) == ("checks", *said)


def test_ignored_control_is_listed_once(report):
    control = "duties.gate_quorum"
    changed = msgspec.structs.replace(report.controls[control], assessed=[], reason={"design": "ignored"})
    results = [result for result in report.results if result.control != control]
    silent = msgspec.structs.replace(report, controls={**report.controls, control: changed}, results=results)
    difference = compare_reports(report, silent)["newly not assessed", control]
    assert difference.why == "ignored"


class CountingList(list):
    """A list that counts how often it is iterated."""

    times = 0

    def __iter__(self):
        self.times += 1
        return super().__iter__()


def test_old_results_are_iterated_a_constant_number_of_times():

    def times(count):
        rows = [minimal.result("duties.gate_quorum", "pass", f"my-org/app#old/{number}") for number in range(count)]
        new = [minimal.result("duties.gate_quorum", "unknown", f"my-org/app#new/{number}") for number in range(count)]
        old = minimal.changed(minimal.make([]), results=CountingList(rows))
        result = compare(Sides(old, minimal.make(new), "before")).differences
        assert [difference.change for difference in result] == ["newly unknown"] * count
        return old.results.times

    assert times(3) == times(30)
