"""`auditor explain NUMBER` states one problem, and says each thing once."""

import re

import pytest

from auditor.reports.common.presentations import Presenter
from auditor.reports.common.problem_parts import split_sentences
from auditor.reports.common.problems import list_problems
from auditor.reports.text.explanation import Explanation
from auditor.reports.text.lines import lay_out
from tests import auditing, regenerate
from tests.helpers.workflows import job, step, write
from tests.reports import minimal
from tests.reports.text.screens import flat


def explain(report, problem, *, is_whole=False):
    content = Explanation(report, problem, 80, is_whole=is_whole).lines(len(list_problems(report)))
    return "\n".join(row.plain for row in lay_out(content, 80))


def test_each_problem_of_the_demo_has_at_most_three_fixes_and_one_fits_a_screen():
    report = Presenter(regenerate.demo()).marked
    for problem in list_problems(report):
        page = explain(report, problem)
        labels = re.findall(r"(?m)^(\w+):", page)
        assert labels in (["Problem", "Risk", *["Fix"] * count] for count in (1, 2, 3))
        assert labels.count("Fix") > 1 or len(page.splitlines()) <= 29, page
        for sentence in split_sentences(problem.first_edit.fix) + split_sentences(problem.message):
            assert len(sentence) < 40 or flat(page).count(flat(sentence)) <= 1, page


@pytest.mark.parametrize(("size", "is_shown"), [(15, True), (40, False)])
def test_a_text_to_paste_is_whole_or_left_to_the_details(size, is_shown):
    finding = minimal.finding("No.", "prod", 12, fix="Add this.", example="\n".join(["key: value"] * size))
    report = minimal.make([minimal.result("duties.gate_quorum", "fail", findings=[finding])])
    (problem,) = list_problems(report)
    assert explain(report, problem).count("key: value") == size * is_shown
    assert ("To print the 40 lines to paste, add -v." in explain(report, problem)) != is_shown
    assert explain(report, problem, is_whole=True).count("key: value") == size


def test_a_guess_has_the_line_that_settles_it(tmp_path):
    write(tmp_path, {"ship": job(step("flyctl deploy", "FLY_API_TOKEN"))})
    report = auditing.audit(tmp_path)
    page = explain(report, list_problems(report)[-1])
    (tmp_path / "auditor.yaml").write_text(re.search(r"(?m)^ +(services: .*)$", page)[1])
    assert not any(each.is_guess for each in list_problems(auditing.audit(tmp_path)))
