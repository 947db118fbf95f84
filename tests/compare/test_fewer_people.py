"""Comparisons report services whose changes need fewer people than before."""

import pytest

from auditor.api.notify import wording
from auditor.api.notify.summary import summarize
from auditor.compare import Changes, Sides, compare
from auditor.compare.changed_lines import add_locations
from auditor.compare.edits import find_edits
from auditor.model.configuration import Known
from auditor.policy.baseline import with_baseline
from auditor.reports import html, markdown, text
from auditor.reports.common import annotations
from tests import auditing
from tests.helpers import patching
from tests.reports import minimal, people

RULESET = "GET /repos/my-org/pay/rulesets/42?includes_parents=true"
GATED = {"trigger": "manually", "approvals": 2}
REASON = "`main/deploy` now starts on a push, without a gate"


def compared(before, after, minimum=2):
    old, new = (people.report({"my-org/app": entry}, minimum) for entry in (before, after))
    return minimal.changed(new, comparison=compare(Sides(old, new, "main")))


@pytest.mark.parametrize(
    ("before", "after", "numbers", "exit_code"),
    [
        ((2, 2), (1, 1), "from 2 people to 1", 1),
        ((3, 3), (2, 2), "from 3 people to 2", 0),
        ((1, 0), (1, 1), "from an unknown number of people to 1", 1),
        ((1, 2), (1, 1), "from 1 or 2 people to 1", 1),
        ((3, 0), (2, 2), "from at least 3 people to 2", 0),
        ((3, 3), (1, 2), "from 3 people to at most 2", 3),
    ],
)
def test_a_lower_number_is_a_regression_only_below_the_minimum(before, after, numbers, exit_code):
    comparison = compared(people.service(*before, **GATED), people.service(*after)).comparison
    assert [(entry.text, entry.regression) for entry in comparison.fewer_people] == [
        (f"{numbers}: {REASON}", exit_code == 1)
    ]
    assert comparison.exit_code == exit_code


@pytest.mark.parametrize(
    ("before", "after"), [((1, 1), (1, 1)), ((1, 1), (2, 2)), ((1, 0), (2, 2)), ((2, 3), (2, 2)), ((2, 2), (1, 0))]
)
def test_a_number_that_is_not_proven_to_be_lower_is_not_listed(before, after):
    assert compared(people.service(*before), people.service(*after)).comparison.fewer_people == []


def test_fewer_approvals_are_named():
    report = compared(people.service(3, 3, approvals=2), people.service(2, 2, approvals=1))
    assert report.comparison.fewer_people[0].text.endswith("with 1 approval instead of 2")


def test_a_change_outside_of_the_job_points_to_the_new_step():
    steps = people.path(2, 2).steps[1:]
    (entry,) = compared(people.service(2, 2, steps=steps), people.service(1, 1)).comparison.fewer_people
    assert entry.text.startswith("from 2 people to 1: an administrator pushes to `main`")
    assert entry.at == people.RULE


@pytest.mark.parametrize("before", [2, 3])
def test_all_formats_use_the_same_sentence(before):
    report = compared(people.service(before, before, **GATED), people.service(before - 1, before - 1))
    sentence = f"from {before} people to {before - 1}: {REASON} (.gocdnext/prod.yaml:41)"
    message = "".join(span.text for line in wording.lines(summarize(report)) for span in line)
    (annotation,) = annotations.annotate(report, report.comparison)
    assert sentence in " ".join(text.render(report).split())
    assert sentence.replace("`", "") in message
    assert sentence.replace("`", "") in markdown.render(report).replace("`", "")
    assert sentence in annotation.text
    assert (annotation.level, annotation.line) == ("error" if before == 2 else "notice", 41)
    assert f"from {before} people to {before - 1}" in html.render(report)


def test_the_annotation_is_at_the_changed_line():
    report = compared(people.service(2, 2, **GATED), people.service(1, 1))
    lines = ["key: value"] * 50
    edits = {"prod": find_edits("\n".join(lines), "\n".join([*lines[:6], "key: other", *lines[7:]]))}
    comparison = add_locations(report.comparison, report, edits.get)
    (annotation,) = annotations.annotate(report, comparison)
    assert annotation.line == 7
    assert "(.gocdnext/prod.yaml:7)" in annotation.text


@pytest.mark.parametrize(("number", "state", "changes"), [(2, "known", []), (1, "worse", ["worse"])])
def test_a_finding_is_worse_only_with_a_lower_number(number, state, changes):
    """Other people or another path with the same number are the same finding."""
    before = people.service(2, 2, summary="`ana` pushes.")
    report = compared(before, people.service(number, number, summary="`ana` pushes. `ben` merges."), minimum=3)
    (old,) = people.report({"my-org/app": before}, 3).results
    messages = [finding.message for finding in old.findings]
    known = Known(
        control=old.control, aspect=old.aspect, subject=old.subject, since="2026-11-01", findings=messages, people=2
    )
    assert [difference.change for difference in report.comparison.differences] == changes
    assert with_baseline(report, [known]).known[0].state == state


@pytest.mark.slow
def test_the_number_shares_the_cause_of_the_control_that_it_repeats(tmp_path):
    """Here, a setting on GitHub changes."""
    base, traps = auditing.FIXTURES / "base/github-actions", auditing.FIXTURES / "traps/github_actions"
    before = auditing.collect(auditing.lay(base, traps / "85-administrator", tmp_path / "before"))
    folder = auditing.lay(base, traps / "85-administrator", tmp_path / "after")
    patching.patch_folder(folder, {"answers.yaml": {RULESET: {"bypass_actors": []}}})
    fixed = auditing.collect(folder)
    sides = Sides(auditing.judge(fixed), auditing.judge(before), "run 1", changes=Changes(fixed, before, {}))
    comparison = compare(sides)
    (cause,) = comparison.causes
    assert {control for control, _, _ in cause.results} == {"branches.no_bypass", "duties.two_people_at_least"}
    assert "to 1: an administrator bypasses the rules of `main`" in comparison.fewer_people[0].text
