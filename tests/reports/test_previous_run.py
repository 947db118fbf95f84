"""An audit with a run store. The comparison with the previous run is shown, but does not affect the exit code."""

import re

import pytest

from auditor import api
from auditor.model.history import Irregular, Line, Past, Seen
from auditor.model.report import KnownLine
from auditor.reports import formats, html, markdown, text
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.changes import without_previous_run
from tests.reports import compared, minimal


def _beside():
    """Return a report with two new findings, a fixed finding and a new unknown result since the previous run."""
    return compared.report(whole=True, decides=False)


@pytest.mark.parametrize("name", sorted(set(formats()) - {"html", "json", "markdown", "text"}))
def test_formats_for_programs_do_not_depend_on_the_run_store(name):
    assert api.render(_beside(), name) == api.render(without_previous_run(_beside()), name)


@pytest.mark.parametrize(
    ("form", "verdict"),
    [(text, "FAILED: "), (markdown, "## auditor: ❌ Failed"), (html, '<em class="fail">Failed</em>')],
)
def test_formats_for_people_show_the_verdict_and_the_changes(form, verdict):
    page = form.render(_beside())
    assert verdict in page
    assert "New since main at 0123456789ab of 2026-11-24" in page.replace("`", "")
    assert "Compared with" not in page


def test_existing_finding_stays_existing():
    """It only becomes a failure if the comparison determines the exit code."""
    report = _beside()
    result = next(result for result in report.results if result.status == "fail")
    messages = [finding.message for finding in result.findings]
    entry = KnownLine(
        control=result.control, subject=result.subject, since="2026-11-01", findings=messages, state="known"
    )
    assert "known" in {result.status for result in mark_existing(minimal.changed(report, known=[entry])).results}


def test_history_chart_works_without_colors():
    """Each status has its own height, and there is a text with the same content. A control without earlier runs has no
    chart."""
    line = Line(since="2026-11-24", days=[("pass", 3), ("not observed", 1), ("unknown", 1), ("fail", 2)])
    missed = Irregular(what="missed", run=Seen(run=5, as_of="2026-11-22T02:00:00Z"), count=1)
    past = Past(
        first="2026-11-18",
        runs=7,
        irregular=[missed],
        controls={"duties.gate_quorum": line, "digests.plugins_pinned": Line(since="", days=[])},
    )
    page = html.render(minimal.changed(_beside(), history=past))
    [drawn] = re.findall(r'<span class="past">.*?</span>', page)
    assert "<title>7 days: failed on 2 days, unknown on 1 day, no run on 1 day</title>" in drawn
    heights = {
        name: re.search(r"v(\d+)", path)[1] for name, path in re.findall(r'<path class="(\w+)" d="(.*?)"', drawn)
    }
    assert len(set(heights.values())) == len(heights) == 3
    assert drawn.endswith("failed since 2026-11-24</span>")
    assert len(drawn) < 500
    assert "7 stored; 1 missing since 2026-11-18" in page
