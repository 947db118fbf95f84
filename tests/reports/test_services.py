"""Reports show how many people a change to production needs, and the paths."""

import functools
import re

import msgspec
import pytest

from auditor.errors import EvidenceError
from auditor.reports import html, json, markdown, sarif, text
from auditor.reports.common import questions, services
from auditor.reports.text import lines
from auditor.reports.text import services as text_services
from tests.reports import minimal, people

THREE = people.report(
    {"my-org/mail": people.service(1, 2), "my-org/pay": people.service(2, 2), "my-org/shop": people.service(1, 1)}
)


@functools.cache
def thousand():
    numbers = [(1, 1), (1, 2), (1, 0), (1, 3), (2, 2), (3, 3), (4, 0)]
    return people.report({f"my-org/app-{n:04}": people.service(*numbers[n % 7]) for n in range(1000)})


def plain(found):
    return "\n".join(line.plain for line in lines.lay_out(found, 100))


@pytest.mark.parametrize(
    ("least", "most", "minimum", "expected"),
    [
        (1, 1, 2, "1 person is enough"),
        (1, 2, 3, "2 people are enough"),
        (2, 2, 2, "at least 2 people"),
        (3, 0, 2, "at least 3 people"),
        (1, 2, 2, "1 or 2 people"),
        (1, 3, 2, "between 1 and 3 people"),
        (1, 0, 2, "an unknown number of people"),
    ],
)
def test_a_number_claims_only_what_is_proven(least, most, minimum, expected):
    assert services.describe_number(people.service(least, most), minimum) == expected


def test_services_are_sorted_by_number():
    assert [row.name for row in services.rows(THREE)] == ["my-org/shop", "my-org/mail", "my-org/pay"]


@pytest.mark.parametrize("render", [text.render, markdown.render, html.render])
def test_formats_for_people_show_the_numbers_and_the_cheapest_path(render):
    page = render(THREE)
    for part in (
        "1 person is enough",
        "1 or 2 people",
        "2 people, if 1 assumption holds",
        "(an administrator) pushes",
        people.SETTINGS,
    ):
        assert part in page
    assert "permissions on the CI server" in page
    assert "Always assumed: administrators do not change the rules" in page


def test_the_overview_stays_short_for_a_thousand_services():
    overview = plain(text_services.overview(thousand(), 100, "auditor explain"))
    assert len(overview.splitlines()) <= 14
    assert "my-org/app-0014 and 140 more" in overview
    assert "and 285 other services" in overview


def test_all_paths_of_an_unknown_service_are_listed_with_what_to_grant():
    page = plain(text_services.all_paths(THREE, services.rows(THREE)[1]))
    assert "1 or 2 people: Through `main/deploy`, with a bypass" in page
    assert "6 or more people: Directly in the cluster `production` (not proven)" in page
    assert "Remove the bypass. Then a change needs 2 people." in page
    assert re.search(r"Q1: The team was not read. my-org/mail \(1 result\) Q-\w{8}\n    Grant Members.", page)


def test_the_page_names_and_counts_the_administrators():
    assert f"{questions.ALWAYS_ASSUMED} GitHub has 2 administrators: ana, ben." in html.render(THREE)


def test_unread_administrators_make_the_count_a_lower_bound():
    entry = people.service(1, 1)
    unread = minimal.changed(entry, administrators=[minimal.changed(entry.administrators[0], people=[])])
    rows = services.rows(people.report({"a/b": entry, "a/c": unread}))
    assert services.describe_administrators(rows) == ["GitHub has at least 2 administrators: ana, ben."]
    assert services.describe_administrators(rows[1:]) == ["The administrators of GitHub were not read."]


@pytest.mark.slow
def test_the_table_of_a_thousand_services_is_small():
    section = html.render(thousand()).partition('<section id="services"')[2].partition("</section>")[0]
    assert len(section) < 180_000
    assert "app-0999: " in section


@pytest.mark.parametrize("render", [markdown.render, html.render, text.render])
def test_names_on_a_path_stay_text(render):
    name = "<script>x</script>\x1b[31m"
    step = minimal.changed(people.path(1, 1).steps[0], text=name, people=[f"{name}2"])
    page = render(people.report({"a/b": people.service(1, 1, name=name, summary=name, steps=[step], closed_by=[])}))
    assert "\x1b" not in page
    outside_of_code = re.sub("`[^`\n]*`", "", page) if render is markdown.render else page
    assert render is text.render or "<script>x" not in outside_of_code


def test_steps_are_related_locations_in_sarif():
    results = msgspec.json.decode(sarif.render(THREE))["runs"][0]["results"]
    (related,) = (result["relatedLocations"] for result in results if "relatedLocations" in result)
    assert [entry["message"]["text"][:7] for entry in related] == ["Step 1:", "Step 2:"]
    assert related[1]["physicalLocation"]["region"]["startLine"] == 41


def test_json_has_services_only_if_there_are_any():
    assert json.decode(json.render(THREE).encode()) == THREE
    assert '"services"' not in json.render(minimal.changed(minimal.full(), questions=[]))


def test_a_step_without_a_source_is_rejected():
    sources = {name: source for name, source in THREE.sources.items() if name != "rules"}
    with pytest.raises(EvidenceError, match="refers to source rules"):
        json.decode(json.render(minimal.changed(THREE, sources=sources)).encode())


def test_only_a_fix_that_changes_the_number_states_it():
    entry = people.service(1, 1)
    preparation = msgspec.structs.replace(entry.fixes[0], text="Add an approver.", least=1, most=1)
    described = services.describe_fixes(msgspec.structs.replace(entry, fixes=[preparation, *entry.fixes]))
    assert [text for _, text in described] == ["Add an approver.", "Remove the bypass. Then a change needs 2 people."]


def test_a_service_that_nobody_can_change_is_explained():
    report = people.report({"my-org/pay": msgspec.structs.replace(people.service(7, 7), most=0, paths=[], fixes=[])})
    assert "No group of up to 6 people" in plain(text_services.all_paths(report, services.rows(report)[0]))
    assert services.NO_PATH in html.render(report)


def shown_part(page, start):
    """Return the rows of a table that are visible at first, and the rest of the page."""
    shown, _, more = page.partition(start)[2].partition('<details class="more"')
    return shown, more


def many():
    """Return services whose paths differ only in the names of their jobs, and `my-org/other` with another path."""
    entries = {f"my-org/app-{n:02}": people.service(1, 2, name=f"main/deploy-{n}") for n in range(12)}
    return people.report(
        entries | {"my-org/other": people.service(1, 2, trigger="on a tag", summary="A tag deploys it.")}
    )


def test_the_page_shows_a_repeated_gap_once_and_the_others_on_demand():
    report = many()
    gaps = [minimal.changed(gap, reason=f"The rules of {gap.path} were not read.") for gap in report.gaps[:-1]]
    shown, more = shown_part(html.render(minimal.changed(report, gaps=[*gaps, report.gaps[-1]])), '<h3 id="h-gaps"')
    assert (shown.count("were not read."), shown.count("The team was not read."), more.count("were not read.")) == (
        1,
        1,
        11,
    )
    assert "The same reason affects 11 other resources (12 unknown results in total): my-org/app-01, " in shown


def test_an_input_of_a_third_party_is_listed_once():
    fields = {"type": "input", "actor": "third_party", "input": "the action `someone/setup@v1`"}
    paths = [people.path(1, 0), *(people.path(1, 0, name=f"main/deploy-{n}", **fields) for n in range(4))]
    report = people.report({"my-org/app": msgspec.structs.replace(people.service(1, 0), paths=paths)})
    page = plain(text_services.all_paths(report, services.rows(report)[0]))
    assert (page.count("someone/setup@v1"), "Other paths" in page) == (1, False)


def test_a_fix_that_leaves_the_number_unknown_promises_none():
    entry = people.service(1, 1)
    fix = msgspec.structs.replace(entry.fixes[0], least=1, most=0)
    ((_, described),) = services.describe_fixes(msgspec.structs.replace(entry, fixes=[fix]))
    assert described == "Remove the bypass. Then the number depends on evidence that could not be read."
