"""The first report of a repository with workflows."""

import io
from typing import Any

import pytest
from rich.console import Console

from auditor.model.report import Report
from auditor.reports import html, text
from tests.reports import minimal
from tests.reports.first_report import CONTROLS, FIRST, THIRD, WORKFLOW, first_report
from tests.reports.minimal import control, finding, result, source

SECOND = result("digests.plugins_pinned", "fail", findings=[finding("by tag", "deploy")])


def summary(report: Report) -> str:
    out = io.StringIO()
    text.show(report, Console(file=out, width=100))
    return out.getvalue()


def test_critical_controls_of_later_steps_are_shown() -> None:
    critical = result("digests.deploy_by_digest", "fail", findings=[finding("a mutable tag", "deploy")])
    page = summary(first_report(FIRST, THIRD, critical))
    assert page.index("nobody approves") < page.index("a mutable tag")


def test_next_step_follows_the_first() -> None:
    """When the first step has no findings anymore, the second one is shown. The last one has nothing to summarize."""
    assert [first_report(*results).shown_step for results in ((), (FIRST, THIRD), (SECOND, THIRD), (THIRD,))] == [
        1,
        1,
        2,
        0,
    ]


def test_details_contain_everything() -> None:
    """`-v` and files are not shortened."""
    report = first_report(FIRST, SECOND, THIRD)
    assert "nothing watches" in text.render(report)


def test_page_folds_less_urgent_controls() -> None:
    page = html.render(first_report(FIRST, SECOND, THIRD))
    shown, _, folded = page.partition('id="g-later"')
    assert 'id="c-duties.production_gated"' in shown
    assert 'id="c-rollouts.watched"' in folded.partition('<details class="closed">')[2].partition("</section>")[0]
    assert 'id="c-rollouts.watched"' not in shown


@pytest.mark.parametrize(
    "fields",
    [
        {"only": ["duties.*"]},
        {"containers": {minimal.REPOSITORY: "repository", minimal.CLUSTER: "cluster"}},
        {"sources": WORKFLOW | {"configuration": source("auditor.yaml", "configuration")}},
        {"sources": WORKFLOW | {"trust": source("infra/trust.tf", collector="terraform")}},
        {"sources": {"prod": source(".gocdnext/prod.yaml", collector="gocdnext")}},
        {"controls": CONTROLS | {"charts.x": control("charts.x", reads={"population": ["chart.production"]})}},
    ],
    ids=["selection", "cluster", "configuration", "terraform", "gocdnext", "chart"],
)
def test_other_reports_are_complete(fields: dict[str, Any]) -> None:
    """Only the first report of a repository with nothing but workflows is shortened."""
    assert first_report(FIRST, THIRD, **fields).shown_step == 0
