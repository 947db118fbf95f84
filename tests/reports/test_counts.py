"""All formats print the same numbers of problems, findings, open questions and services."""

import json
import re
from html import unescape

import pytest
from msgspec.structs import replace

from auditor.analysis.joined_findings import join_sides
from auditor.analysis.readiness import readiness_of
from auditor.api.rendering import render
from auditor.reports.common.answer import answer
from tests import regenerate
from tests.reports import minimal, people
from tests.reports.text.screens import flat, screen


def read(report, name):
    """Return the words of a format."""
    page = screen(join_sides(report)) if name == "screen" else render(report, name).decode()
    return flat(unescape(re.sub(r"</?[a-z][^>]*>", " ", page)) if name == "html" else page)


@pytest.fixture(scope="module")
def with_advice():
    """Return the demo, in which one prerequisite is postponed, and another family only gives advice."""
    report = regenerate.demo()
    advised = {name for name, each in report.controls.items() if each.prerequisite == 1 or each.family == "branches"}
    controls = report.controls | {name: replace(report.controls[name], enforced=False) for name in advised}
    results = [replace(each, enforced=False) if each.control in advised else each for each in report.results]
    return replace(report, controls=controls, results=results)


@pytest.mark.parametrize("name", ["screen", "text", "markdown", "html"])
def test_formats_for_people_agree_with_the_json_report(with_advice, name):
    document = json.loads(render(with_advice, "json"))
    problems = sum(each["enforced"] for each in document["problems"])
    findings = sum(each["status"] == "fail" and each["enforced"] for each in document["results"])
    services = sum(each["kind"] == "service" for each in document["readiness"]["services"])
    assert 0 < problems < len(document["problems"])

    page = read(with_advice, name)

    assert set(re.findall(r"Problems: (?:3 of )?(\d+) ", page)) == {str(problems)}
    assert set(re.findall(r"(\d+) problems(?: ·| with)", page)) <= {str(problems)}
    assert name == "screen" or f" {findings} findings (" in page
    assert set(re.findall(r"Services: \d+ of (\d+) ready", page)) == {str(services)}
    assert set(re.findall(r"(?:\d of|all) (\d+) (?:services|repositories)", page)) <= {str(services)}


def test_the_page_lists_advice_that_it_does_not_count():
    finding = minimal.finding("The tag can move.")
    report = minimal.make([minimal.result("duties.gate_quorum", "fail", enforced=False, findings=[finding])])
    assert '<b class="number">1</b>' in render(report, "html").decode()
    assert "1 finding as advice" in answer(report).headline


@pytest.mark.parametrize(
    ("failed", "share"),
    [
        (["api", "gitops"], "1 of 2 services and 1 other repository"),
        (["gitops"], "1 repository"),
        (["api", "web"], "2 of 2 services"),
    ],
)
def test_the_headline_counts_the_services_of_the_title(failed, share):
    names = {
        name: people.service(1, 1) if name in failed else people.service(2, 2) for name in ("api", "web", "gitops")
    }
    report = people.report({f"my-org/{name}": service for name, service in names.items()})
    table = readiness_of(report)
    rows = [replace(row, kind="repository") if row.name == "my-org/gitops" else row for row in table.shown]
    report = replace(report, readiness=replace(table, rows=rows, services=rows))

    assert "Services: 0 of 2 ready" in read(report, "screen")
    for name in ("markdown", "html"):
        assert f"can change production in {share}" in read(report, name)
