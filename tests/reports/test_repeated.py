"""Results that repeat in many repositories are shown once to people, and completely to programs."""

import re
from typing import Any

import click
import pytest
from msgspec.structs import replace

from auditor.cli import output
from auditor.compare import Sides, compare
from auditor.model.gap import Gap
from auditor.model.report import Reason, Report, Result
from auditor.reports import html, markdown, text
from auditor.reports.common import repeated
from auditor.reports.common.words import KNOWN
from tests.reports import minimal

CONTROL = "duties.gate_quorum"
NAMES = [f"app-{number:02}" for number in range(12)]


def failed(name: str, message: str = "", source: str = "", job: str = "deploy", **fields: Any) -> Result:
    message = message or f"Job `{job}` publishes `ghcr.io/my-org/{name}:v1` after 1 approval."
    finding = minimal.finding(message, source or name, fix=fields.pop("fix", f"Add a gate to {name}."))
    result = minimal.result(CONTROL, "fail", f"my-org/{name}#{job}", container=f"my-org/{name}", findings=[finding])
    return replace(result, **fields)


def organization(results: list[Result], **fields: Any) -> Report:
    return minimal.make(
        results,
        containers={f"my-org/{name}": "repository" for name in NAMES} | {minimal.CLUSTER: "cluster"},
        sources=minimal.SOURCES | {name: minimal.source(f"{name}/prod.yaml") for name in NAMES},
        **fields,
    )


def sizes(results: list[Result]) -> list[int]:
    return [len(same) for same in repeated.group(organization(results), results)]


def words(page: str) -> str:
    return " ".join(page.replace("`", "").split())


@pytest.mark.parametrize("module", [text, markdown])
def test_one_finding_with_count_examples_and_fix(module):
    page = words(module.render(organization([failed(name) for name in NAMES])))
    assert (page.count("after 1 approval"), page.count("Add a gate to")) == ((4, 3) if module is markdown else (1, 1))
    assert "11 other problems repeat these findings" in page
    assert (
        "The same finding affects 11 other resources (12 repositories in total): my-org/app-01#deploy, "
        "my-org/app-02#deploy, my-org/app-03#deploy and 8 more. To list all results, use --format csv."
    ) in page
    assert "12 findings (12 critical)" in page


def test_html_shows_each_distinct_finding_first_and_keeps_all_for_the_filters():
    results = [*(failed(name) for name in NAMES), failed(NAMES[-1], "The gate is missing.", job="zzz")]
    page = html.render(organization(results))
    visible, _, folded = page.partition('<ul class="items" data-items>')[2].partition('<details class="more">')
    assert re.findall(r'<bdi class="subject">(.*?)<', visible) == ["my-org/app-00#deploy", "my-org/app-11#zzz"]
    assert "The same finding affects 11 other resources" in visible
    assert folded.count('<li class="item fail"') == 11


def test_html_summary_states_how_many_resources_a_finding_affects():
    page = html.render(organization([failed(name) for name in NAMES]))
    summary = page.partition('<ol class="causes" data-items>')[2].partition("</ol>")[0]
    assert re.findall(r"affects (\d+) other", summary) == ["11"]


@pytest.mark.parametrize("name", ["csv", "json", "sarif"])
def test_programs_get_every_result(name, tmp_path):
    with click.Context(click.Command("report")):
        output.emit(organization([failed(name) for name in NAMES]), [output.Target(name, tmp_path / "out")])
    assert all(f"my-org/{name}:v1" in (tmp_path / "out").read_text() for name in NAMES)


@pytest.mark.parametrize(
    "change",
    [
        {"message": "Job `deploy` publishes `ghcr.io/my-org/app-11:v1` after 0 approval."},
        {"message": "Job `deploy` publishes `docker.io/library/nginx:v1` after 1 approval."},
        {"fix": "Remove the job."},
        {"status": "waived"},
        {"enforced": False},
        {"reasons": [Reason(text="In the baseline, but worse now.")]},
    ],
)
def test_a_different_result_is_not_hidden(change):
    assert sizes([*(failed(name) for name in NAMES[:-1]), failed(NAMES[-1], **change)]) == [11, 1]


def test_few_repositories_are_not_grouped():
    assert sizes([failed(name, job=f"job{number}") for name in NAMES[:9] for number in range(20)]) == [1] * 180


def test_resources_of_a_cluster_are_grouped_only_in_large_reports():
    results = [failed(name, container=minimal.CLUSTER) for name in NAMES]
    assert sizes(results) == [12]
    assert len(repeated.group(minimal.make(results), results)) == 12


def test_one_location():
    """The messages for a shared workflow contain names that are not in the ID of the resource. A line of auditor.yaml
    is no common cause."""
    results = [failed(name, f"Image `image{number}` is not signed.", "prod") for number, name in enumerate(NAMES)]
    assert "The same finding at this location affects 11 other" in words(text.render(organization(results)))
    results = [failed(name, f"`image{number}` is not signed.", "configuration") for number, name in enumerate(NAMES)]
    assert sizes(results) == [1] * 12


def test_unknown_reasons_that_name_their_repository():
    gaps = [Gap("gate", f"my-org/{n}", f"my-org/{n} was not read.", "test.unread", hint=f"Add {n}.") for n in NAMES]
    results = [failed(name, status="unknown", findings=[], reasons=[Reason(gap=NAMES.index(name))]) for name in NAMES]
    report = organization(results, gaps=gaps)
    for page in map(words, (text.render(report), markdown.render(report))):
        assert (page.count("was not read"), page.count("Add app-00."), page.count("Add app-01.")) == (1, 1, 0)
        assert re.search("and [89] more", page)


@pytest.mark.parametrize("fields", [{"status": "pass"}, {"status": "waived", "waiver": 0}, {"status": KNOWN}])
def test_accepted_results_are_shortened(fields):
    report = organization([failed(name, **fields) for name in NAMES])
    assert "my-org/app-00#deploy" in text.render(report)
    assert "app-11" not in text.render(report) + markdown.render(report)


@pytest.mark.parametrize("module", [text, markdown])
def test_a_comparison_shows_a_repeated_regression_once(module):
    old = organization([failed(name, status="pass", findings=[]) for name in NAMES])
    new = organization([failed(name) for name in NAMES])
    page = words(module.render(replace(new, comparison=compare(Sides(old, new, "old.json")))))
    times = 2 if module is markdown else 1  # in the summary, and in the folded details
    assert (page.count("after 1 approval"), page.count("Add a gate to")) == (times, times)
    assert "my-org/app-01#deploy" in page
