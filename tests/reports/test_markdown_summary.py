"""The visible part of Markdown pages: its length, its order, and its diagram."""

import re

import pytest

from auditor.compare import Sides, compare
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import Unsupported
from auditor.reports import markdown
from auditor.reports.markdown.diagram import diagram
from tests.reports import compared, hostile, minimal, people

APP = "my-org/app"
SYNTAX = [
    'a"]; click r0 href "x"',
    "%%{init: {}}%%",
    "x direction TB",
    "fa:fa-car",
    "$$x$$",
    "#35;",
    "1. a",
    "\ufb02°°35¶ß",
]


def visible(report):
    return markdown.render(report).partition("<details>")[0]


def change(before, after):
    old, new = people.report({APP: before}), people.report({APP: after})
    return minimal.changed(new, comparison=compare(Sides(old, new, "main")))


def open_through(text):
    return people.service(1, 1, type="input", actor="outsider", outsider="Anyone on GitHub", input=text)


def with_long_fixes():
    """Return a report whose fixes fit only without some of their texts to paste."""
    report = people.report({f"my-org/app-{number}": people.service(2, 2) for number in range(6)})
    results = []
    for line in range(1, 8):
        finding = minimal.changed(minimal.finding("Too few.", "prod", line, fix="Add this."), example="key: 1\n" * 6)
        results.append(minimal.result(f"duties.rule_{line}", "fail", findings=[finding]))
    control = report.controls[PEOPLE_CONTROL]
    controls = report.controls | {result.control: control for result in results}
    return minimal.changed(report, results=[*report.results, *results], controls=controls)


def adding_long_fixes():
    new = with_long_fixes()
    old = minimal.changed(new, results=[result for result in new.results if result.status == "pass"])
    return minimal.changed(new, comparison=compare(Sides(old, new, "main")))


@pytest.mark.parametrize(
    "report",
    [
        minimal.full,
        with_long_fixes,
        adding_long_fixes,
        compared.hostile,
        lambda: compared.many(60),
        lambda: people.report({f"my-org/app-{number}": people.service(1, 1) for number in range(30)}),
    ],
)
def test_a_comment_has_at_most_40_visible_lines(report):
    """The marker of the comment is one of them."""
    assert len(visible(report()).splitlines()) < 40


def test_the_diagram_has_the_paths_before_and_after():
    page = visible(change(people.service(2, 2), people.service(1, 1)))
    assert page.startswith("## auditor: ❌ One person can now change production\n")
    assert re.findall(r'r\d\["(.*?)"\]', page) == ["Before#58; 2 people", "After#58; 1 person"]


def test_a_closed_path_is_fixed():
    page = visible(change(people.service(1, 1), people.service(2, 2)))
    assert page.startswith("## auditor: ✅ Fixed: a change to production now needs at least 2 people\n")


def test_a_fix_is_the_headline_beside_a_file_with_unknown_results():
    report = change(people.service(1, 1), people.service(2, 2))
    unread = [Unsupported(product="unknown results", files=["ci.yml"])]
    page = visible(minimal.changed(report, comparison=minimal.changed(report.comparison, unread=unread)))
    assert page.startswith("## auditor: ➖ Fixed: ")
    assert "cannot evaluate ci.yml" in page


def test_a_path_of_outsiders_that_replaces_another_is_worse():
    report = change(open_through("the title"), open_through("the comment"))
    assert [difference.change for difference in report.comparison.differences] == ["worse"]
    assert report.comparison.exit_code == 1
    assert "Anyone on GitHub can change production through the comment" in visible(report)
    assert "Fixed" not in visible(report)
    assert change(open_through("the title"), open_through("the title")).comparison.exit_code == 0


@pytest.mark.parametrize(("actor", "who"), [("outsider", "Outsiders"), ("third_party", "A third party")])
def test_a_possible_path_is_the_headline_and_the_title(actor, who):
    page = visible(change(people.service(2, 2), people.service(1, 0, type="input", actor=actor, input="a script")))
    assert page.startswith(f"## auditor: ❓ {who} may have a new path to production\n")
    assert "may be able to change production through a script**" in page


def test_the_fix_for_a_third_party_is_about_its_input():
    after = people.service(1, 0, type="input", actor="third_party", input="a script")
    fix = minimal.changed(after.fixes[0], at=after.paths[0].steps[0].at)
    page = visible(change(people.service(2, 2), minimal.changed(after, fixes=[fix])))
    assert "Pin a script to a commit" in page


@pytest.mark.parametrize("name", [*hostile.NAMES.values(), *SYNTAX], ids=[*hostile.NAMES, *range(len(SYNTAX))])
def test_names_are_text_in_a_diagram(name):
    """A name changes nothing outside of the quoted labels, which contain only words and entity codes."""

    def split(text):
        path = people.path(1, 1, type="cluster", name=text, actor="outsider", outsider=text)
        return "\n".join(diagram([(text, text, None, path)])).split('"')

    parts = split(name)
    assert parts[::2] == split("app")[::2]
    for label in parts[1::2]:
        assert re.fullmatch(r"[✓✕?]?(?:[A-Za-z0-9 /,]|(?<=[A-Za-z])[.-]|#\d+;)*", label)
        assert not re.search(r"direction |www\.|#64258;", label)
